//! The monitor: folds frames into a [`View`]. It is pure. All times come from the frames, so a replay gives the same
//! view.

mod advice;
mod breakdown;
mod events;
mod forecasts;
mod group;
mod hidden;
mod lag_rise;
mod logs;
mod members;
pub mod metadata;
mod partitions;
mod past;
pub mod plan;
mod progress;
mod rebalances;
mod standing;
mod timestamps;
mod verdicts;
pub mod view;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use crate::assign::Assignor;
use crate::frame::{Frame, Gap, Level, Note, Stamped};
use crate::health::freshness::fresh;
use crate::health::rebalances::{History, Reach, ReadAt, Storm};
use crate::health::{Rules, Samples, Verdict};
use crate::model::{At, GroupPast, Name, NoPast, Past, Snapshot, Wall};
use advice::LazyAdvice;
use group::Around;
use rebalances::Polls;
use standing::VerdictSince;
use view::{Caption, Feed, GroupView, View};

pub use plan::{Question, QuestionError, Reset, what_if};

/// The user's settings for the view.
#[derive(Debug, Clone)]
pub struct Preferences {
    /// What a partition without a commit counts for in a plan.
    pub reset: Reset,
    /// The assignor whose plan is shown next to the current assignment.
    pub assignor: Assignor,
    /// How many rebalances, in what time, are a storm.
    pub storm: Storm,
    /// The thresholds above which a group lags.
    pub thresholds: Rules,
    /// How far back the history of lags, ends and commits reaches.
    pub keep: Duration,
    /// Whether to say what would help.
    pub advice: bool,
    /// The time within which a lag should be gone. Advice says how many members that takes.
    pub drain_within: Duration,
}

impl Default for Preferences {
    fn default() -> Self {
        Self {
            reset: Reset::default(),
            assignor: Assignor::default(),
            storm: Storm::default(),
            thresholds: Rules::default(),
            keep: KEEP,
            advice: true,
            drain_within: DRAIN_WITHIN,
        }
    }
}

/// How far back the history reaches by default.
pub const KEEP: Duration = Duration::from_secs(3600);
/// The time within which a lag should be gone, by default.
pub const DRAIN_WITHIN: Duration = Duration::from_secs(1800);

/// Views by group id.
type Groups = BTreeMap<Name, Arc<GroupView>>;

/// Folds frames into views.
#[derive(Debug, Clone, Default)]
pub struct Monitor {
    preferences: Preferences,
    facts: Snapshot,
    memory: BTreeMap<Name, GroupMemory>,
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
    view: View,
}

/// What the monitor remembers about a group between snapshots.
#[derive(Debug, Clone, Default)]
struct GroupMemory {
    /// Samples of the total lag, and a hash of the partitions that it covers.
    lags: Samples,
    summed: u64,
    /// When the description was last checked for rebalances.
    polled: Option<At>,
    flow: crate::health::lag_rise::FlowHistory,
    progress: progress::GroupProgress,
    /// Since when the past is known that the monitor has lived through, and since when its last verdict holds.
    lived_since: Option<At>,
    standing: Option<VerdictSince>,
    events: events::Told,
    /// The figures of the current assignment, and their input. The same facts need no new figures.
    answered: Option<(Arc<plan::Basis>, plan::Answered)>,
}

impl Monitor {
    pub fn new(preferences: Preferences) -> Self {
        let view = View { assignor: preferences.assignor, ..View::default() };
        Self { preferences, view, ..Self::default() }
    }

    /// The view as of the newest frame.
    pub fn view(&self) -> View {
        self.view.clone()
    }

    /// The time of the view.
    pub fn now(&self) -> At {
        self.view.now
    }

    /// The newest facts as a full snapshot.
    pub fn facts(&self) -> Frame {
        Frame::Full(Stamped { at: self.view.now, body: self.facts.clone() })
    }

    /// The total lag of a group in records, as far back as it is known, oldest first. The older, the further apart.
    pub fn lags(&self, group: &Name) -> impl Iterator<Item = (At, i64)> + '_ {
        self.memory.get(group).into_iter().flat_map(|memory| memory.lags.iter())
    }

    /// The input and output rates of a group over time, oldest first.
    pub(crate) fn flows(&self, group: &Name) -> Vec<(At, crate::health::lag_rise::Flow)> {
        self.memory.get(group).map(|memory| memory.flow.flows()).unwrap_or_default()
    }

    /// Takes in one frame.
    pub fn fold(&mut self, frame: Frame) {
        match frame {
            Frame::Hello(hello) => {
                if self.view.started.is_none() {
                    self.view.started = Some(hello.started);
                }
                self.view.cluster.name = hello.cluster;
                self.view.cluster.simulated = hello.simulated;
                self.watch.set_pseudonyms(hello.pseudonyms);
            }
            Frame::Full(Stamped { at, body }) => {
                self.compare_cluster(&body, at);
                self.facts = Snapshot::default();
                self.facts.apply(body);
                let all = self.facts.groups.keys().chain(self.memory.keys()).cloned().collect();
                self.logs.take(&self.facts, self.facts.topics.keys(), self.preferences.keep);
                self.logs.tidy(&self.facts);
                self.recall(at);
                self.refresh(at, &all, None);
            }
            Frame::Partial(Stamped { at, body }) => {
                self.compare_cluster(&body, at);
                let mut touched = self.touched(&body);
                let topics: BTreeSet<Name> = body.topics.keys().cloned().collect();
                let read: BTreeSet<Name> = body.offsets.keys().chain(&topics).cloned().collect();
                self.facts.apply(body);
                self.logs.take(&self.facts, &read, self.preferences.keep);
                touched.extend(self.recall(at));
                self.refresh(at, &touched, Some(&topics));
            }
            // Events are shown with the next snapshot, because thousands arrive each second while a history is read.
            Frame::Event(Stamped { at, body }) => {
                let wall = self.view.wall(at);
                if self.history.is_news(&body) {
                    self.watch.event(&body, at, wall);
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
        let preferences = std::mem::take(&mut self.preferences);
        *self = Self::new(preferences);
        self.view.now = at;
        self.view.started = started;
        self.view.feed = feed;
        self.view.cluster = view::ClusterView { controller: None, nodes: Arc::default(), ..cluster };
        self.view.switched = Some(view::Switched { from: from.clone(), to: to.clone(), at });
        self.history.other_cluster(self.view.wall(at).unwrap_or_default(), from, to);
    }

    /// Marks the view as stale, because the source is interrupted.
    fn interrupted(&mut self, at: At, cause: Name) {
        let since = if let Feed::Stale { since, .. } = self.view.feed { since } else { at };
        self.view.now = self.view.now.max(at);
        self.view.feed = Feed::Stale { since, cause };
    }

    /// Takes in the end of the source: a recording has ended, or a failure will not pass.
    pub fn ended(&mut self, failure: Option<Name>) {
        self.refresh(self.view.now, &BTreeSet::new(), Some(&BTreeSet::new()));
        match failure {
            Some(cause) => self.view.feed = Feed::Failed { cause },
            None if !matches!(self.view.feed, Feed::Failed { .. }) => self.view.feed = Feed::Ended,
            None => {}
        }
    }

    /// Whether some commit is past the end of its log. Only another poll shows if that lasts.
    pub fn unconfirmed_past_end(&self) -> bool {
        self.memory.values().any(|memory| memory.progress.unconfirmed)
    }

    /// Takes in what is known of the past, as of `now`. Returns the groups that it is about.
    fn recall(&mut self, now: At) -> BTreeSet<Name> {
        let mut past = std::mem::take(&mut self.past);
        past.ends.retain(|topic, _| self.no_past.get(topic) != Some(&NoPast::Older));
        let disproved = self.timestamps.review(&mut past, &self.logs, now);
        let mut touched = self.retract(&disproved);
        let Past { ends, unknown, groups, coordinators } = past;
        touched.extend(self.readers(&ends.keys().collect()).cloned());
        self.logs.recall(&ends, self.preferences.keep);
        self.no_past.retain(|topic, _| !ends.contains_key(topic));
        self.no_past.extend(unknown);
        for (name, past) in groups {
            self.relive(&name, &past, coordinators, now);
            touched.insert(name);
        }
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
                let standing = Some(VerdictSince::default());
                *memory = GroupMemory { polled: memory.polled, standing, ..GroupMemory::default() };
            }
        }
        readers
    }

    /// Lives through the past of a group.
    fn relive(&mut self, id: &Name, past: &GroupPast, coordinators: Wall, now: At) {
        let Self { facts, logs, preferences, view, memory, .. } = self;
        let Some(group) = facts.groups.get(id) else { return };
        let fresh = fresh(Duration::from_millis(facts.progress.unwrap_or_default().interval_ms));
        let standing = view.group(id).map(|group| group.standing).unwrap_or_default();
        let life = past::Life { id, past, coordinators, group, facts, logs, now, fresh, preferences };
        life.relive(memory.entry(id.clone()).or_default(), standing);
    }

    /// The groups that a partial snapshot has news about.
    fn touched(&self, news: &Snapshot) -> BTreeSet<Name> {
        let topics: BTreeSet<&Name> = news.topics.keys().chain(news.offsets.keys()).collect();
        let named = news.groups.keys().chain(&news.gone_groups);
        if news.problems.is_some() {
            return named.chain(self.view.groups.iter().map(|group| &group.id)).cloned().collect();
        }
        named.chain(self.readers(&topics)).cloned().collect()
    }

    /// The groups that read any of these topics.
    fn readers<'a>(&'a self, topics: &BTreeSet<&Name>) -> impl Iterator<Item = &'a Name> {
        let reads = |group: &GroupView| {
            group.partitions.chunk_by(|a, b| a.topic == b.topic).any(|same| topics.contains(&same[0].topic))
        };
        let groups = self.view.groups.iter().filter(|_| !topics.is_empty());
        groups.filter(move |group| reads(group)).map(|group| &group.id)
    }

    /// Rebuilds the view as of `at`. `touched` are the groups with news, and `topics` the topics with news (`None`
    /// means any).
    fn refresh(&mut self, at: At, touched: &BTreeSet<Name>, topics: Option<&BTreeSet<Name>>) {
        self.view.now = at;
        self.show_cluster();
        let explained = self.watch_metadata(touched, topics);
        let groups = self.view.groups.drain(..).map(|group| (group.id.clone(), group)).collect();
        let groups = self.build_groups(groups, touched);
        let groups = self.judge_groups(groups, touched, &explained);
        self.view.groups = groups.into_values().collect();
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
            self.history.set_defaults(cluster.group_defaults);
        }
        view.listing = facts.listing;
        view.progress = facts.progress.unwrap_or_default();
        view.log.clone_from(&facts.log);
        view.problems = Arc::new(facts.problems.clone().unwrap_or_default());
        if facts.listing.is_some() {
            view.feed = Feed::Live;
        }
        let asked = facts.log.as_ref().and_then(|log| log.states);
        self.polls.told(view.progress.polls, view.now, asked);
        if let (Reach::Unknown, Some(log)) = (self.reach, &facts.log) {
            self.reach = rebalances::reach(log, view.started);
        }
    }

    /// Looks for metadata changes. Returns the groups whose metadata view changed.
    fn watch_metadata(&mut self, touched: &BTreeSet<Name>, topics: Option<&BTreeSet<Name>>) -> BTreeSet<Name> {
        let at = self.view.now;
        let look = metadata::Look { at, wall: self.view.wall(at), topics, groups: touched };
        let explained = self.watch.look(&self.facts, look);
        let told = self.view.metadata_feed.first().map_or(0, |line| line.change.number);
        self.view.metadata_feed = self.watch.feed();
        events::metadata(&self.view.metadata_feed, told).for_each(|line| self.history.add(line));
        self.view.topics = Arc::clone(self.watch.topics());
        self.view.observed = Arc::clone(self.watch.observed());
        explained
    }

    /// Rebuilds the groups with news, and drops those that are gone.
    fn build_groups(&mut self, mut groups: Groups, touched: &BTreeSet<Name>) -> Groups {
        let (facts, preferences) = (&self.facts, &self.preferences);
        let (now, started) = (self.view.now, self.view.started);
        let fresh = fresh(Duration::from_millis(self.view.progress.interval_ms));
        for name in touched {
            let before = groups.get(name);
            let Some(group) = facts.groups.get(name) else {
                if groups.remove(name).is_some() {
                    self.history.gone(name, self.view.wall(now));
                    self.history.set_session_timeout(name, None);
                }
                self.memory.remove(name);
                continue;
            };
            self.history.set_session_timeout(name, group.session_timeout_ms());
            let memory = self.memory.entry(name.clone()).or_default();
            let rebalance = progress::rebalance_time(before.map(|group| &**group));
            let around = Around { facts, logs: &self.logs, now, started, fresh, rebalance, preferences, past: None };
            let mut view = group::build(name, group, memory, &around);
            if let Some(poll) = rebalances::poll(group, &view, memory, self.polls, now, started) {
                self.history.poll(&poll);
            }
            if let Some(before) = before {
                view.rebalances = before.rebalances.clone();
                view.standing = before.standing;
            }
            view.standing = memory.standing.take().unwrap_or(view.standing);
            view.no_past = past::unknown(&self.no_past, &view.partitions);
            view.metadata = self.watch.of(name).cloned().unwrap_or_default();
            groups.insert(name.clone(), Arc::new(view));
        }
        groups
    }

    /// Judges the groups with news. The time since a rebalance counts as news, too.
    fn judge_groups(&mut self, mut groups: Groups, touched: &BTreeSet<Name>, explained: &BTreeSet<Name>) -> Groups {
        let (at, storm) = (self.view.now, self.preferences.storm);
        let wall = self.view.wall(at);
        let changed = self.history.take_changed();
        let advises = self.preferences.advice && !advice::is_new_cluster(&self.view);
        for (name, group) in &mut groups {
            let is_new = touched.contains(name);
            if explained.contains(name) && !is_new {
                Arc::make_mut(group).metadata = self.watch.of(name).cloned().unwrap_or_default();
            }
            if !is_new && !changed.contains(name) && !group.rebalances.moves_on() {
                continue;
            }
            let summary = rebalances::summary(&self.history, group, at, wall, self.reach, storm);
            if !is_new && summary == group.rebalances {
                continue;
            }
            let group = Arc::make_mut(group);
            group.rebalances = summary;
            verdicts::judge_all(group, at, wall, storm, self.preferences.thresholds.of(name));
            if let Some(pace) = rebalances::pace(group, at) {
                self.history.pace(name, pace);
            }
            let healthy_job = group.runs_on_schedule() && group.judgement.verdict == Verdict::Ok;
            group.lazy_advice = if advises && !healthy_job {
                LazyAdvice::of(group, &self.facts.topics, &self.view, &self.preferences)
            } else {
                LazyAdvice::default()
            };
            group.standing = group.standing.then(group.judgement.verdict, at);
            let described = self.facts.groups.get(name).and_then(|group| group.description.as_ref());
            if let (Some(memory), Some(started)) = (self.memory.get_mut(name), self.view.started) {
                group.lag_rise = lag_rise::explain(&memory.flow, group, started);
                memory.events.look(group, described, at, started).for_each(|line| self.history.add(line));
            }
        }
        groups
    }

    fn show_events(&mut self) {
        self.history.tidy(|name| self.facts.groups.contains_key(name));
        self.view.events = self.history.feed();
        self.view.events_forgotten = self.history.forgotten();
    }
}

#[cfg(test)]
mod tests;
