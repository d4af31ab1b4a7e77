//! The monitor: folds frames into a [`View`]. It is pure. All times come from the frames, so a replay gives the same
//! view.

mod events;
mod facts;
mod group;
mod memory;
pub mod metadata;
mod parallel;
mod past;
mod preferences;
pub(crate) mod recorded_limits;
mod refresh;
mod rest;
mod resume;
mod selection;
mod succession;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use foldhash::HashMap;

use crate::cause::shared_cause::search::SharedCauses;
use crate::cause::shared_cause::symptoms;
use crate::evidence::freshness::fresh_after;
use crate::evidence::limits::rule_book::RuleBook;
use crate::evidence::logs;
use crate::frame::{Extent, Frame, Gap, Level, Note, Stamped};
use crate::model::{At, GroupPast, Name, NoPast, Past, Snapshot, Wall, What};
use crate::rebalances::{History, Reach, ReadAt};

use crate::view::{Caption, ClusterView, Feed, RebalanceView, Switched, View};
use facts::GroupTable;
use facts::timestamps;
use group::adapters;
use group::adapters::Polls;
use group::context::BuildContext;
use memory::GroupMemory;
use refresh::{OnGroup, Refresh};

pub use crate::released::monitor::{Question, QuestionError, Reset, plan, view, what_if};
pub use crate::tuning::DRAIN_WITHIN;
pub use preferences::{KEEP, Preferences};
pub(crate) use resume::SavedState;

/// Folds frames into views.
#[derive(Debug, Clone, Default)]
pub struct Monitor {
    /// Its rules for single groups are in `rules`.
    preferences: Preferences,
    rules: Arc<RuleBook>,
    /// Everything but the groups.
    facts: Snapshot,
    groups: GroupTable,
    /// The groups that the metadata watch must look at when they are rebuilt.
    unwatched: BTreeSet<Name>,
    memory: HashMap<Name, Box<GroupMemory>>,
    expired: succession::ExpiredGroups,
    unlisted: resume::Unlisted,
    selection: selection::Selection,
    /// See [`Self::adopt_at`].
    to_adopt: Option<(At, Arc<SavedState>)>,
    shared_causes: SharedCauses,
    logs: logs::Logs,
    /// What is known of the past and not taken in yet. It waits for the snapshot that it belongs to.
    past: Past,
    /// Topics whose past is not known, and why.
    no_past: BTreeMap<Name, NoPast>,
    timestamps: timestamps::TimestampCheck,
    history: History,
    watch: metadata::MetadataWatch,
    /// How far back the coordinator log was read by the time lagtop had caught up with it.
    reach: Reach,
    /// The number of finished polls, and the times of the last two.
    polls: Polls,
    /// Set if groups are packed: the brokers and the topics, which they share.
    packing: Option<Arc<Snapshot>>,
    /// The groups that a screen shows, sorted.
    on_screen: Vec<Name>,
    view: View,
}

impl Monitor {
    pub fn new(preferences: Preferences) -> Self {
        let rules = Arc::new(RuleBook::from(&preferences.thresholds));
        Self::with_rules(preferences, rules)
    }

    /// The same with rules that replace those of the preferences.
    pub(crate) fn with_rules(mut preferences: Preferences, rules: Arc<RuleBook>) -> Self {
        // Playback makes many copies of a monitor.
        preferences.thresholds.rules = Vec::new();
        let view = View { assignor: preferences.assignor, ..View::default() };
        Self { preferences, rules, view, ..Self::default() }
    }

    /// The same monitor, but its views have [`packed`] groups.
    pub(crate) fn packing(self) -> Self {
        Self { packing: Some(Arc::new(metadata_of(&self.facts))), ..self }
    }

    /// Sets the groups that a screen shows, sorted. They never [`rest`].
    pub(crate) fn set_on_screen(&mut self, groups: &[Name]) {
        groups.clone_into(&mut self.on_screen);
    }

    /// The view as of the newest frame.
    pub fn view(&self) -> View {
        self.view.clone()
    }

    pub(crate) fn shared_causes(&self) -> &SharedCauses {
        &self.shared_causes
    }

    /// The time of the view.
    pub fn now(&self) -> At {
        self.view.now
    }

    /// The newest facts as a full snapshot.
    pub fn facts(&self) -> Frame {
        let groups = self.groups.iter().map(|(id, group)| (id.clone(), group.to_model())).collect();
        Frame::Full(Stamped { at: self.view.now, body: Snapshot { groups, ..self.facts.clone() } })
    }

    /// The total lag of a group in records, as far back as it is known, oldest first. The older, the further apart.
    pub fn lags(&self, group: &Name) -> impl Iterator<Item = (At, i64)> + '_ {
        self.memory.get(group).into_iter().flat_map(|memory| memory.lags.samples.iter())
    }

    /// The input and output rates of a group over time, oldest first.
    pub(crate) fn flows(&self, group: &Name) -> Vec<(At, crate::cause::lag_rise::Flow)> {
        self.memory.get(group).map(|memory| memory.flow.flows()).unwrap_or_default()
    }

    /// Takes in one frame.
    pub fn fold(&mut self, frame: Frame) {
        self.fold_streaming(frame, &mut |_| {});
    }

    /// Takes in one frame, and hands out each group as soon as it is rebuilt. Whoever keeps a view can then drop the old
    /// groups one by one, so that there are never two whole views.
    pub(crate) fn fold_streaming(&mut self, mut frame: Frame, on_group: OnGroup<'_>) {
        // The collector selects by globs, and cannot tell which rule wins.
        if self.rules.selects_owners() {
            frame.retain_groups(|id| self.rules.selects(id));
        }
        match frame {
            Frame::Event(event) if !self.rules.selects(&event.body.group) => {}
            Frame::Hello(hello) => {
                if self.view.started.is_none() {
                    self.view.started = Some(hello.started);
                }
                self.view.cluster.name = hello.cluster;
                self.view.cluster.simulated = hello.simulated;
                self.watch.set_pseudonyms(hello.pseudonyms);
            }
            Frame::Full(Stamped { at, mut body }) => {
                self.compare_cluster(&body, at);
                self.follow_selection(&mut body, Extent::Full, at);
                self.groups.clear();
                let groups = std::mem::take(&mut body.groups).into_iter();
                self.groups.extend(groups.map(|(id, group)| (id, Box::new(group.into()))));
                self.facts = body;
                self.invalidate_metadata();
                let all: BTreeSet<Name> = self.groups.keys().chain(self.memory.keys()).cloned().collect();
                self.unwatched.clone_from(&all);
                self.logs.take(&self.facts, self.facts.topics.keys(), self.preferences.keep);
                // The logs of deselected groups show how old their records are.
                if self.facts.progress.is_none_or(|progress| progress.all_seen)
                    && !self.selection.has_deselected_groups()
                {
                    self.logs.tidy(&self.facts);
                }
                self.apply_history(at);
                self.refresh(at, &all, None, on_group);
            }
            Frame::Partial(Stamped { at, mut body }) => {
                self.compare_cluster(&body, at);
                self.follow_selection(&mut body, Extent::Partial, at);
                let mut touched = self.touched(&body);
                let topics: BTreeSet<Name> = body.topics.keys().cloned().collect();
                let read: BTreeSet<Name> = body.offsets.keys().chain(&topics).cloned().collect();
                // A single look has no interval. With librdkafka it takes many polls, and reads each group once.
                let ends_timed_poll = body.progress.is_some_and(|progress| progress.interval_ms > 0);
                self.apply(body);
                self.logs.take(&self.facts, &read, self.preferences.keep);
                for id in self.apply_history(at) {
                    self.wake(&id);
                    touched.insert(id);
                }
                if ends_timed_poll {
                    touched.extend(self.overdue(at, &touched));
                }
                self.refresh(at, &touched, Some(&topics), on_group);
            }
            // Events are shown with the next snapshot, because thousands arrive each second while a history is read.
            Frame::Event(Stamped { at, body }) => {
                let wall = self.view.wall(at);
                if self.history.is_news(&body) {
                    self.watch.event(&body, at, wall);
                    if body.what == What::GroupGone {
                        self.selection.forget_deleted(&body.group);
                    }
                    self.unwatched.extend(self.groups.contains_key(&body.group).then(|| body.group.clone()));
                }
                self.history.event(&body, ReadAt { at, wall });
            }
            Frame::Past(Stamped { body, .. }) => self.past.add(body),
            Frame::Note(Stamped { body: Note { text, shows: Some(screen), .. }, .. }) => {
                self.view.caption = Some(Caption { text, screen });
            }
            Frame::Note(Stamped { body, .. }) => {
                match body.gap {
                    Some(Gap::Dropped { groups, newest }) => self.history.dropped(&groups, newest),
                    Some(Gap::Cut { partition, offset }) => self.history.cut(partition, offset),
                    Some(Gap::Before { until }) => self.reach = Reach::Since(until),
                    Some(Gap::Skipped { partition, until }) => {
                        self.history.skipped(partition, until);
                        // How far back the log reaches must be found out again after the gap.
                        (self.reach, self.facts.log) = (Reach::Unknown, None);
                        self.watch_all();
                    }
                    None => {}
                }
                match body.level {
                    Level::Fatal => self.view.feed = Feed::Failed { cause: body.text },
                    Level::Warning => tracing::warn!("{}", body.text),
                    Level::Info => tracing::info!("{}", body.text),
                }
            }
            Frame::Interrupted(Stamped { at, body }) => self.interrupted(at, body),
        }
    }

    /// Starts over if the news is from another cluster, going by its id. Nothing known about the old cluster holds for
    /// the new one.
    fn compare_cluster(&mut self, news: &Snapshot, at: At) {
        let to = news.cluster.as_ref().and_then(|cluster| cluster.id.clone());
        let Some((from, to)) = self.view.cluster.id.take().zip(to.clone()).filter(|(from, to)| from != to) else {
            self.view.cluster.id = to.or_else(|| self.facts.cluster.as_ref()?.id.clone());
            return;
        };
        let View { started, feed, cluster, .. } = std::mem::take(&mut self.view);
        let blank = Self::with_rules(std::mem::take(&mut self.preferences), Arc::clone(&self.rules));
        *self = Self { packing: self.packing.as_ref().map(|_| Arc::default()), ..blank };
        self.view.now = at;
        self.view.started = started;
        self.view.feed = feed;
        self.view.cluster = ClusterView { controller: None, nodes: Arc::default(), ..cluster };
        self.view.switched = Some(Switched { from: from.clone(), to: to.clone(), at });
        self.history.other_cluster(self.view.wall(at).unwrap_or_default(), from, to);
    }

    /// Marks the view as stale, because the source is interrupted.
    fn interrupted(&mut self, at: At, cause: Name) {
        let since = if let Feed::Stale { since, .. } = self.view.feed { since } else { at };
        self.view.now = self.view.now.max(at);
        self.view.feed = Feed::Stale { since, cause };
        self.selection.is_interrupted = true;
    }

    /// Takes in the end of the source: a recording has ended, or a failure will not pass.
    pub fn ended(&mut self, failure: Option<Name>) {
        self.refresh(self.view.now, &BTreeSet::new(), Some(&BTreeSet::new()), &mut |_| {});
        match failure {
            Some(cause) => self.view.feed = Feed::Failed { cause },
            None if !matches!(self.view.feed, Feed::Failed { .. }) => self.view.feed = Feed::Ended,
            None => {}
        }
    }

    /// Whether other groups could change the view of the selected ones: as their successors, or by sharing a cause. Every
    /// cause that depends on other groups needs two with symptoms.
    pub(crate) fn may_depend_on_other_groups(&self, is_selected: &dyn Fn(&Name) -> bool) -> bool {
        let unwell = || self.view.groups.iter().filter(|group| symptoms::may_have_any(group));
        (unwell().any(|group| is_selected(&group.id)) && unwell().count() > 1)
            || self.groups.iter().any(|(id, group)| succession::may_have_successor(id, group) && is_selected(id))
    }

    /// Whether some commit is past the end of its log. Only another poll shows if that lasts.
    pub fn unconfirmed_past_end(&self) -> bool {
        self.memory.values().any(|memory| memory.tracker.has_unconfirmed)
    }

    /// Takes in what is known of the past, as of `now`. Returns the groups that it is about.
    fn apply_history(&mut self, now: At) -> BTreeSet<Name> {
        self.resume_groups(now);
        self.adopt_if_due(now);
        let mut past = std::mem::take(&mut self.past);
        past.ends.retain(|topic, _| self.no_past.get(topic) != Some(&NoPast::Older));
        let disproved = self.timestamps.review(&mut past, &self.logs, now);
        let mut touched = self.retract(&disproved);
        let Past { ends, unknown, groups, coordinators } = past;
        touched.extend(self.readers(&ends.keys().collect()).cloned());
        self.logs.apply_history(&ends);
        self.no_past.retain(|topic, _| !ends.contains_key(topic));
        self.no_past.extend(unknown);
        self.backfill(&groups, coordinators, now);
        self.date_resumed_records();
        touched.extend(groups.into_keys());
        touched
    }

    /// Forgets what followed from the timestamps of these topics, each up to a time. Returns the groups that read them.
    fn retract(&mut self, topics: &[(Name, At)]) -> BTreeSet<Name> {
        for (topic, watched_since) in topics {
            self.logs.forget_before(topic, *watched_since);
        }
        let readers: BTreeSet<Name> = self.readers(&topics.iter().map(|(topic, _)| topic).collect()).cloned().collect();
        for reader in &readers {
            if let Some(memory) = self.memory.get_mut(reader).filter(|memory| memory.lived_since.is_some()) {
                let tracker = memory.tracker.for_replay();
                let incidents =
                    memory.resumed_incidents(self.view.started).map(|(_, resumed)| resumed).unwrap_or_default();
                **memory = GroupMemory { polled: memory.polled, tracker, incidents, ..GroupMemory::default() };
            }
        }
        readers
    }

    /// Replays the historical commits of groups to backfill their lags and verdicts.
    fn backfill(&mut self, groups: &BTreeMap<Name, GroupPast>, coordinators: Wall, now: At) {
        let Self { facts, logs, preferences, rules, view, memory, history, reach, .. } = self;
        let fresh = fresh_after(facts.progress.unwrap_or_default());
        let context = BuildContext { facts, logs, now, started: view.started, fresh, preferences, rules, past: None };
        let with_memory = groups.iter().filter_map(|(id, past)| {
            let (group, none) = (&**self.groups.get(id)?, RebalanceView::default());
            let rebalances = adapters::summary(history, (id, group), &none, *reach, &context).list;
            let backfill =
                past::Backfill { id, past, coordinators, group, group_count: self.groups.len(), rebalances, context };
            Some((backfill, memory.remove(id).unwrap_or_default()))
        });
        let mut backfills: Vec<_> = with_memory.collect();
        for event in past::run_all(&mut backfills) {
            history.add(event);
        }
        memory.extend(backfills.into_iter().map(|(backfill, memory)| (backfill.id.clone(), memory)));
    }

    /// Rebuilds the view as of `at`. `touched` are the groups with news, and `topics` the topics with news (`None`
    /// means any).
    fn refresh(&mut self, at: At, touched: &BTreeSet<Name>, topics: Option<&BTreeSet<Name>>, on_group: OnGroup<'_>) {
        self.view.now = at;
        let polls_before = self.view.progress.polls;
        self.show_cluster();
        let ends_poll = topics.is_none() || self.view.progress.polls != polls_before;
        let new_metadata = self.watch_metadata(touched, topics);
        self.find_successors(touched);
        let previous = std::mem::take(&mut self.view.groups);
        let Self { facts, logs, preferences, rules, view, watch, no_past, history, memory, .. } = self;
        let (started, fresh) = (view.started, fresh_after(view.progress));
        let context = BuildContext { facts, logs, now: at, started, fresh, preferences, rules, past: None };
        let refresh = Refresh {
            context,
            groups: &self.groups,
            view,
            watch,
            no_past,
            polls: self.polls,
            reach: self.reach,
            packing: self.packing.as_ref(),
            on_screen: &self.on_screen,
            topic_cache: BTreeMap::new(),
            ends_poll,
            expired: &mut self.expired,
            unlisted: &mut self.unlisted,
            selection: &self.selection,
            shared_causes: &mut self.shared_causes,
            history,
            events: Vec::new(),
        };
        view.groups = refresh.run(previous, memory, (touched, &new_metadata), on_group);
        // A single look has no interval, and may end with any snapshot.
        if ends_poll || view.progress.interval_ms == 0 {
            self.shared_causes.search(view).into_iter().for_each(|event| self.history.add_of_cluster(event));
        }
        if ends_poll {
            self.history.tidy(|name| self.groups.contains_key(name));
        }
        self.show_events();
    }

    /// Copies what is shown unchanged: the cluster, the collector's progress, and problems.
    fn show_cluster(&mut self) {
        let (facts, view) = (&self.facts, &mut self.view);
        if let Some(cluster) = &facts.cluster {
            view.cluster.id.clone_from(&cluster.id);
            view.cluster.controller = cluster.controller;
            if *view.cluster.nodes != cluster.brokers {
                view.cluster.nodes = Arc::new(cluster.brokers.clone());
            }
            if *view.cluster.fetch_quotas != *cluster.fetch_quotas {
                view.cluster.fetch_quotas = cluster.fetch_quotas.as_slice().into();
            }
            self.history.set_defaults(cluster.group_defaults);
        }
        view.listing = facts.listing;
        view.progress = facts.progress.unwrap_or_default();
        view.log.clone_from(&facts.log);
        view.problems = Arc::new(facts.problems.clone().unwrap_or_default());
        // `--owner` gives the collector the globs of the owner's rules, and a rule need not have a group in each cluster.
        if self.rules.selects_owners() && !self.groups.is_empty() {
            Arc::make_mut(&mut view.problems).retain(|problem| !problem.is_unmatched_pattern());
        }
        if facts.listing.is_some() {
            view.feed = Feed::Live;
        }
        let asked = facts.log.as_ref().and_then(|log| log.states);
        self.polls.told(view.progress.polls, view.now, asked);
        if let (Reach::Unknown, Some(log)) = (self.reach, &facts.log) {
            self.reach = adapters::reach(log, view.started);
            self.check_returned_groups();
        }
    }

    /// Looks for metadata changes. Returns the groups whose metadata view changed.
    fn watch_metadata(&mut self, touched: &BTreeSet<Name>, topics: Option<&BTreeSet<Name>>) -> BTreeSet<Name> {
        let at = self.view.now;
        let groups: BTreeSet<Name> = self.unwatched.intersection(touched).cloned().collect();
        self.unwatched.retain(|id| !groups.contains(id));
        let look = metadata::Look { at, wall: self.view.wall(at), topics, groups: &groups };
        let explained = self.watch.update(&self.facts, &self.groups, look);
        // One group's hash can reveal a rack.
        if !Arc::ptr_eq(&self.view.topics, self.watch.topics()) {
            self.watch_all();
        }
        let told = self.view.metadata_feed.first().map_or(0, |line| line.change.number);
        self.view.metadata_feed = self.watch.feed();
        events::metadata(&self.view.metadata_feed, told).for_each(|line| self.history.add(line));
        self.view.topics = Arc::clone(self.watch.topics());
        self.view.observed = Arc::clone(self.watch.observed());
        explained
    }

    /// The group that the client's file or `replay --open` names.
    pub(crate) fn own_group(&self) -> Option<Name> {
        self.rules.own_group().map(|own| own.id.clone())
    }

    /// The brokers, and the replicas and offsets of the topics. A view has only those that a group reads.
    pub(crate) fn logs(&self) -> Snapshot {
        Snapshot { offsets: self.facts.offsets.clone(), ..metadata_of(&self.facts) }
    }

    fn show_events(&mut self) {
        self.view.events = self.history.feed();
        self.view.events_forgotten = self.history.forgotten();
    }
}

fn metadata_of(facts: &Snapshot) -> Snapshot {
    Snapshot { cluster: facts.cluster.clone(), topics: facts.topics.clone(), ..Snapshot::default() }
}

#[cfg(test)]
mod tests;
