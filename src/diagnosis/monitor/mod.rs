//! Answers: what is the [`View`] after this frame? The monitor keeps the newest data of the cluster and a memory of each
//! group, and passes the groups with news to the [pipeline](super::pipeline).
//!
//! | entry | subject |
//! | --- | --- |
//! | `delta` | how a partial snapshot changes the stored data |
//! | `refresh` | the pass over the changed groups after a snapshot |
//! | `metadata` | metadata changes, and the group hashes of KIP-1101 |
//! | `past` | replays the history from before the start, or from an outage |
//! | `timestamps` | checks the history that the timestamps of records give |
//! | `resume` | saves state for the next process, and continues from saved state |
//! | `selection` | groups that leave the selection and return |
//! | `narrowing` | leaves out the groups of a recording that are not selected |
//! | `succession` | groups that expire, or that a group with a newer generated id replaces |
//! | `hidden_groups` | groups that leave the list because an ACL hides them |
//! | `member_names` | puts the names of hosts on their members |
//! | `recorded_limits` | the form of the user's settings in a recording |
//! | `parallel` | spreads work on many groups over threads |
//!
//! # Example
//!
//! lagtop polls every 2 s. A partial snapshot moves the log end offset of orders-0 from 1,000 to 1,040, and confirms
//! that the group `billing` is still at offset 900. The monitor rebuilds `billing`, whose lag rises from 100 to 140.
//! Groups that the snapshot does not concern keep their views. If `billing` is packed and off screen, and has been
//! stopped with old records waiting and without commits for 30 s, the group is at rest: the monitor only adds the 40
//! records, and rebuilds the group every 30 s, which is one poll in 15.

mod delta;
mod hidden_groups;
mod member_names;
pub(crate) mod metadata;
mod narrowing;
mod parallel;
mod past;
pub(crate) mod recorded_limits;
mod refresh;
mod resume;
mod selection;
mod shared_causes;
mod succession;
mod timestamps;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use foldhash::HashMap;

use crate::diagnosis::cause::shared_cause::search::SharedCauseTracker;
use crate::diagnosis::cause::what_changed::Outage;
use crate::diagnosis::evidence::freshness::freshness_limit_after;
use crate::diagnosis::evidence::history::ProduceConsumeRates;
use crate::diagnosis::evidence::limits::rule_book::{GroupRule, RuleBook};
use crate::diagnosis::evidence::logs;
use crate::diagnosis::pipeline::adapters::PollTimes;
use crate::diagnosis::pipeline::context::GroupBuildContext;
use crate::diagnosis::pipeline::facts::GroupsById;
use crate::diagnosis::pipeline::memory::GroupMemory;
use crate::diagnosis::pipeline::{Pipeline, adapters, events};
use crate::diagnosis::rebalances::{History, Reach, ReadAt};
use crate::diagnosis::view::{Caption, ClusterView, Feed, Switched, View};
use crate::model::frame::{Extent, Frame, Gap, Level, Note, Stamped};
use crate::model::{At, Name, NoPast, Past, Snapshot, What};
use refresh::{RebuiltGroupCallback, RefreshPass};

pub use super::pipeline::preferences::Preferences;
pub(crate) use narrowing::GroupFilter;
pub(crate) use resume::SavedState;

/// Turns the collector's stream of frames (snapshots and events) into the [`View`] that screens and reports show.
#[derive(Debug, Clone, Default)]
pub struct Monitor {
    /// The user's settings, without the rules for single groups, which are in `rules`.
    preferences: Preferences,
    rules: Arc<RuleBook>,
    /// The newest data of the cluster: brokers, topics, offsets and problems. The groups are in `groups`.
    cluster_state: Snapshot,
    groups: GroupsById,
    /// The groups whose subscription and metadata hash (KIP-1101) must be checked for changes at their next rebuild.
    groups_needing_metadata_check: BTreeSet<Name>,
    group_memories: HashMap<Name, Box<GroupMemory>>,
    hidden_groups: hidden_groups::HiddenGroups,
    expired_groups: succession::ExpiredGroups,
    unlisted_groups: resume::UnlistedGroups,
    selection: selection::GroupSelectionTracker,
    narrowing: Option<narrowing::Narrowing>,
    /// A saved state that will replace what the monitor has learned about its groups, and the time at which that
    /// happens. See [`Self::schedule_saved_state`].
    saved_state_to_apply_later: Option<(At, Arc<SavedState>)>,
    shared_causes: SharedCauseTracker,
    logs: logs::LogHistories,
    /// Historical offsets and commits that have arrived, and that the monitor applies with the next snapshot.
    unapplied_historical_offsets: Past,
    /// The topics whose history could not be reconstructed, each with the reason.
    topics_without_history: BTreeMap<Name, NoPast>,
    record_timestamp_validator: timestamps::RecordTimestampValidator,
    rebalance_and_event_history: History,
    metadata_watch: metadata::MetadataWatch,
    /// How far back the coordinator log was read by the time lagtop had caught up with it.
    coordinator_log_coverage: Reach,
    /// The number of finished polls, and the times of the last two polls.
    poll_times: PollTimes,
    /// The broker and topic metadata that is shared by all groups stored in compact (packed) form; `None` if this
    /// monitor does not use that form.
    metadata_for_packed_groups: Option<Arc<Snapshot>>,
    /// The sorted ids of the groups that a screen shows.
    groups_on_screen: Vec<Name>,
    view: View,
}

impl Monitor {
    pub fn new(preferences: Preferences) -> Self {
        Self::with_group_rules(preferences, Vec::new())
    }

    /// For each key, the last of the `rules` that matches a group and sets the key wins.
    pub fn with_group_rules(preferences: Preferences, rules: Vec<GroupRule>) -> Self {
        let rules = Arc::new(RuleBook::new(preferences.thresholds, rules, Vec::new()));
        Self::with_rules(preferences, rules)
    }

    /// Creates a monitor that shares its rules with others.
    pub(crate) fn with_rules(preferences: Preferences, rules: Arc<RuleBook>) -> Self {
        let view = View { assignor: preferences.assignor, ..View::default() };
        Self { preferences, rules, view, ..Self::default() }
    }

    /// Makes the monitor store its groups in [packed](crate::diagnosis::view::packed) form, which saves memory and time.
    #[must_use]
    pub fn with_packed_groups(self) -> Self {
        Self { metadata_for_packed_groups: Some(Arc::new(brokers_and_topics_of(&self.cluster_state))), ..self }
    }

    /// Sets the sorted ids of the groups that are on screen. These groups are always rebuilt in full, even if they are
    /// inactive (see `pipeline::rest`).
    pub(crate) fn set_groups_on_screen(&mut self, groups: &[Name]) {
        groups.clone_into(&mut self.groups_on_screen);
    }

    /// The view as of the newest frame.
    pub fn view(&self) -> View {
        self.view.clone()
    }

    pub(crate) fn shared_causes(&self) -> &SharedCauseTracker {
        &self.shared_causes
    }

    /// The time of the newest frame, counted from the start of the frame stream.
    pub(crate) fn now(&self) -> At {
        self.view.now
    }

    /// The newest data of the cluster and its groups, as a frame with a full snapshot.
    pub fn facts(&self) -> Frame {
        let listed = self.groups.iter().filter(|(_, group)| group.unlisted_since.is_none());
        let groups = listed.map(|(id, group)| (id.clone(), group.to_model())).collect();
        Frame::Full(Stamped { at: self.view.now, body: Snapshot { groups, ..self.cluster_state.clone() } })
    }

    /// The known history of a group's total lag in records, oldest first. Older samples are further apart.
    pub(crate) fn lags(&self, group: &Name) -> impl Iterator<Item = (At, i64)> + '_ {
        self.group_memories.get(group).into_iter().flat_map(|memory| memory.backlog_history.lags())
    }

    /// The produce and consume rates of a group over time, oldest first.
    pub(crate) fn produce_and_consume_rate_history(&self, group: &Name) -> Vec<(At, ProduceConsumeRates)> {
        let outages =
            Outage::spans(&self.shared_causes.broker_history.troubles.outages, self.view.started.unwrap_or_default());
        self.group_memories
            .get(group)
            .map_or_default(|memory| memory.backlog_history.flow(outages).mean_rates_over_time())
    }

    /// Applies one frame, and updates the view.
    pub fn fold(&mut self, frame: Frame) {
        self.apply_frame_with_callback(frame, &mut |_| {});
    }

    /// Applies one frame, and passes each group to `on_group` as soon as the group is rebuilt. A caller that keeps a
    /// view can then drop the old groups one by one, so that two complete views never exist at once.
    pub(crate) fn apply_frame_with_callback(&mut self, mut frame: Frame, on_group: RebuiltGroupCallback<'_>) {
        if self.narrowing.is_some() || self.rules.has_owner_filter() {
            frame.retain_groups(|id| self.judges(id));
        }
        match frame {
            Frame::Event(event) if !self.judges(&event.body.group) => {}
            Frame::Hello(hello) => {
                if self.view.started.is_none() {
                    self.view.started = Some(hello.started);
                }
                self.view.cluster.name = hello.cluster;
                self.view.cluster.simulated = hello.simulated;
                self.metadata_watch.set_pseudonyms(hello.pseudonyms);
            }
            Frame::Full(Stamped { at, mut body }) => {
                self.reset_if_other_cluster(&body, at);
                self.detect_selection_change(&mut body, Extent::Full, at);
                self.forget_listed_groups(&body);
                self.name_members_in_history(&body.member_names);
                member_names::name_members(&mut body.groups, &body.member_names);
                let groups = std::mem::take(&mut body.groups).into_iter();
                self.groups.extend(groups.map(|(id, group)| (id, Box::new(group.into()))));
                self.cluster_state = body;
                self.invalidate_metadata();
                let all: BTreeSet<Name> = self.groups.keys().chain(self.group_memories.keys()).cloned().collect();
                self.groups_needing_metadata_check.clone_from(&all);
                self.logs.record_log_offsets(
                    &self.cluster_state,
                    self.cluster_state.topics.keys(),
                    self.preferences.keep,
                );
                // The logs of deselected groups show how old their records are.
                if self.cluster_state.progress.is_none_or(|progress| progress.all_seen)
                    && !self.selection.has_deselected_groups()
                {
                    self.logs.forget_unpolled_topics(&self.cluster_state);
                }
                self.apply_history(at);
                self.refresh(at, &all, None, on_group);
            }
            Frame::Partial(Stamped { at, mut body }) => {
                self.reset_if_other_cluster(&body, at);
                self.detect_selection_change(&mut body, Extent::Partial, at);
                self.name_members_in_history(&body.member_names);
                self.name_members_in(&mut body);
                let mut touched = self.groups_affected_by(&body);
                self.keep_hidden_groups(&mut body, at);
                touched.extend(body.gone_groups.iter().cloned());
                let topics: BTreeSet<Name> = body.topics.keys().cloned().collect();
                touched.extend(self.groups_with_vanished_backlog_in(&topics));
                let read: BTreeSet<Name> = body.offsets.keys().chain(&topics).cloned().collect();
                // A one-off read has no interval. With librdkafka it takes many polls, and reads each group once.
                let ends_timed_poll = body.progress.is_some_and(|progress| progress.interval_ms > 0);
                self.apply_partial_snapshot(body);
                self.logs.record_log_offsets(&self.cluster_state, &read, self.preferences.keep);
                for id in self.apply_history(at) {
                    self.require_full_rebuild(&id);
                    touched.insert(id);
                }
                if ends_timed_poll {
                    touched.extend(self.groups_with_stale_commits(at, &touched));
                }
                self.refresh(at, &touched, Some(&topics), on_group);
            }
            // Events are shown with the next snapshot, because thousands arrive each second while a history is read.
            Frame::Event(Stamped { at, mut body }) => {
                self.name_members_in_event(&mut body);
                let wall = self.view.wall(at);
                if self.rebalance_and_event_history.is_news(&body) {
                    self.metadata_watch.event(&body, at, wall);
                    if body.what == What::GroupGone {
                        self.selection.forget_deleted(&body.group);
                    }
                    self.groups_needing_metadata_check
                        .extend(self.groups.contains_key(&body.group).then(|| body.group.clone()));
                }
                self.rebalance_and_event_history.event(&body, ReadAt { at, wall });
            }
            Frame::Past(Stamped { body, .. }) => self.unapplied_historical_offsets.add(body),
            Frame::Note(Stamped { body: Note { text, shows: Some(screen), .. }, .. }) => {
                self.view.caption = Some(Caption { text, screen });
            }
            Frame::Note(Stamped { body, .. }) => {
                match body.gap {
                    Some(Gap::Dropped { groups, newest }) => self.rebalance_and_event_history.dropped(&groups, newest),
                    Some(Gap::Cut { partition, offset }) => self.rebalance_and_event_history.cut(partition, offset),
                    Some(Gap::Before { until }) => self.coordinator_log_coverage = Reach::Since(until),
                    Some(Gap::Skipped { partition, until }) => {
                        self.rebalance_and_event_history.skipped(partition, until);
                        // How far back the log reaches must be found out again after the gap.
                        (self.coordinator_log_coverage, self.cluster_state.log) = (Reach::Unknown, None);
                        self.queue_all_groups_for_metadata_check();
                    }
                    None => {}
                }
                match body.level {
                    Level::Fatal => self.view.feed = Feed::Failed { cause: body.text },
                    Level::Warning => tracing::warn!("{}", body.text),
                    Level::Info => tracing::info!("{}", body.text),
                }
            }
            Frame::Interrupted(Stamped { at, body }) => self.mark_source_interrupted(at, body),
        }
    }

    /// Resets the monitor if the snapshot has another cluster id, because nothing known about the old cluster applies.
    fn reset_if_other_cluster(&mut self, snapshot: &Snapshot, at: At) {
        let to = snapshot.cluster.as_ref().and_then(|cluster| cluster.id.clone());
        let Some((from, to)) = self.view.cluster.id.take().zip(to.clone()).filter(|(from, to)| from != to) else {
            self.view.cluster.id = to.or_else(|| self.cluster_state.cluster.as_ref()?.id.clone());
            return;
        };
        let View { started, feed, cluster, .. } = std::mem::take(&mut self.view);
        let blank = Self::with_rules(std::mem::take(&mut self.preferences), Arc::clone(&self.rules));
        *self = Self {
            metadata_for_packed_groups: self.metadata_for_packed_groups.as_ref().map(|_| Arc::default()),
            ..blank
        };
        self.view.now = at;
        self.view.started = started;
        self.view.feed = feed;
        self.view.cluster = ClusterView { controller: None, nodes: Arc::default(), ..cluster };
        self.view.switched = Some(Switched { from: from.clone(), to: to.clone(), at });
        self.rebalance_and_event_history.other_cluster(self.view.wall(at).unwrap_or_default(), from, to);
    }

    /// Marks the view as stale, because the source is interrupted.
    fn mark_source_interrupted(&mut self, at: At, cause: Name) {
        let since = if let Feed::Stale { since, .. } = self.view.feed { since } else { at };
        self.view.now = self.view.now.max(at);
        self.view.feed = Feed::Stale { since, cause };
        self.selection.is_source_interrupted = true;
    }

    /// Records that the data source has ended. `failure` is the cause of a permanent error; `None` means that a
    /// recording has reached its end.
    pub(crate) fn ended(&mut self, failure: Option<Name>) {
        self.refresh(self.view.now, &BTreeSet::new(), Some(&BTreeSet::new()), &mut |_| {});
        match failure {
            Some(cause) => self.view.feed = Feed::Failed { cause },
            None if !matches!(self.view.feed, Feed::Failed { .. }) => self.view.feed = Feed::Ended,
            None => {}
        }
    }

    /// Whether a committed offset is past its log end offset, and another poll is needed to confirm that.
    pub(crate) fn unconfirmed_past_end(&self) -> bool {
        self.group_memories.values().any(|memory| memory.evidence_tracker.may_have_commit_past_log_end)
    }

    /// Rebuilds the view as of `at`. `touched` names the groups with new data, and `topics` the topics whose metadata
    /// may have changed (`None` means all topics).
    fn refresh(
        &mut self,
        at: At,
        touched: &BTreeSet<Name>,
        topics: Option<&BTreeSet<Name>>,
        on_group: RebuiltGroupCallback<'_>,
    ) {
        self.view.now = at;
        let polls_before = self.view.progress.polls;
        let knew_all_groups = self.view.progress.all_seen
            && self.view.listing.is_some_and(|listing| listing.complete)
            && !self.selection.has_changed();
        self.copy_cluster_to_view();
        let ends_poll = topics.is_none() || self.view.progress.polls != polls_before;
        let new_metadata = self.detect_metadata_changes(touched, topics);
        self.mark_superseded_groups(touched);
        let previous = std::mem::take(&mut self.view.groups);
        let Self {
            cluster_state,
            logs,
            preferences,
            rules,
            view,
            metadata_watch,
            topics_without_history,
            rebalance_and_event_history: history,
            group_memories,
            ..
        } = self;
        let (started, max_data_age) = (view.started, freshness_limit_after(view.progress));
        let context = GroupBuildContext {
            cluster_state,
            partition_offset_histories: logs,
            topics_without_history,
            now: at,
            stream_started_at: started,
            max_data_age,
            preferences,
            rules,
            backfill_step_commits: None,
        };
        let pipeline = Pipeline {
            bootstrap_address: view.cluster.bootstrap_address(),
            context,
            view,
            group_metadata: &|id| metadata_watch.of(id).cloned().unwrap_or_default(),
            poll_times: self.poll_times,
            coordinator_log_coverage: self.coordinator_log_coverage,
            metadata_for_packed_groups: self.metadata_for_packed_groups.as_ref(),
            topic_cache: BTreeMap::new(),
            shared_causes: &mut self.shared_causes,
            history,
            events: Vec::new(),
        };
        let refresh = RefreshPass {
            pipeline,
            knew_all_groups,
            groups: &self.groups,
            groups_on_screen: &self.groups_on_screen,
            snapshot_completes_poll: ends_poll,
            expired_groups: &mut self.expired_groups,
            unlisted_groups: &mut self.unlisted_groups,
            selection: &self.selection,
        };
        view.groups = refresh.run(previous, group_memories, (touched, &new_metadata), on_group);
        // A one-off read has no interval, and may end with any snapshot.
        if ends_poll || view.progress.interval_ms == 0 {
            for event in shared_causes::find_and_assign(&mut self.shared_causes, view) {
                self.rebalance_and_event_history.add_cluster_event(event);
            }
        }
        if ends_poll {
            self.rebalance_and_event_history.tidy(|name| self.groups.contains_key(name));
        }
        self.copy_events_to_view();
    }

    /// Copies the brokers, the collector's progress and the problems into the view.
    fn copy_cluster_to_view(&mut self) {
        let (cluster_state, view) = (&self.cluster_state, &mut self.view);
        if let Some(cluster) = &cluster_state.cluster {
            view.cluster.id.clone_from(&cluster.id);
            view.cluster.controller = cluster.controller;
            if *view.cluster.nodes != cluster.brokers {
                view.cluster.nodes = Arc::new(cluster.brokers.clone());
            }
            if *view.cluster.fetch_quotas != *cluster.fetch_quotas {
                view.cluster.fetch_quotas = cluster.fetch_quotas.as_slice().into();
            }
            self.rebalance_and_event_history.set_defaults(cluster.group_defaults);
        }
        view.listing = cluster_state.listing;
        view.progress = cluster_state.progress.unwrap_or_default();
        view.log.clone_from(&cluster_state.log);
        view.problems = Arc::new(cluster_state.problems.clone().unwrap_or_default());
        // `--owner` gives the collector the globs of the owner's rules, and a rule need not match in every cluster.
        if self.rules.has_owner_filter() && !self.groups.is_empty() {
            Arc::make_mut(&mut view.problems).retain(|problem| !problem.is_unmatched_pattern());
        }
        if cluster_state.listing.is_some() {
            view.feed = Feed::Live;
        }
        let asked = cluster_state.log.as_ref().and_then(|log| log.states);
        self.poll_times.record_poll(view.progress.polls, view.now, asked);
        if let (Reach::Unknown, Some(log)) = (self.coordinator_log_coverage, &cluster_state.log) {
            self.coordinator_log_coverage = adapters::coordinator_log_coverage(log, view.started);
            self.mark_history_gaps_of_reselected();
        }
    }

    /// Detects metadata changes, and adds their events. Returns the groups whose metadata view changed.
    fn detect_metadata_changes(&mut self, touched: &BTreeSet<Name>, topics: Option<&BTreeSet<Name>>) -> BTreeSet<Name> {
        let at = self.view.now;
        let groups: BTreeSet<Name> = self.groups_needing_metadata_check.intersection(touched).cloned().collect();
        self.groups_needing_metadata_check.retain(|id| !groups.contains(id));
        let look = metadata::Look { at, wall: self.view.wall(at), topics, groups: &groups };
        let explained = self.metadata_watch.update(&self.cluster_state, &self.groups, look);
        // One group's hash can reveal a rack.
        if !Arc::ptr_eq(&self.view.topics, self.metadata_watch.topics()) {
            self.queue_all_groups_for_metadata_check();
        }
        let last_reported = self.view.metadata_feed.first().map_or(0, |line| line.change.number);
        self.view.metadata_feed = self.metadata_watch.feed();
        events::metadata_events(&self.view.metadata_feed, last_reported)
            .for_each(|line| self.rebalance_and_event_history.add(line));
        self.view.topics = Arc::clone(self.metadata_watch.topics());
        self.view.observed = Arc::clone(self.metadata_watch.observed());
        explained
    }

    /// The id of the group that the user's client properties file or `replay --open` names.
    pub(crate) fn group_to_open_at_start(&self) -> Option<Name> {
        self.rules.properties_file_group().map(|own| own.id.clone())
    }

    /// A snapshot of the brokers, and of the replicas and offsets of all known topics, including those that no group
    /// reads.
    pub(crate) fn logs(&self) -> Snapshot {
        Snapshot { offsets: self.cluster_state.offsets.clone(), ..brokers_and_topics_of(&self.cluster_state) }
    }

    fn copy_events_to_view(&mut self) {
        self.view.events = self.rebalance_and_event_history.feed();
        self.view.events_forgotten = self.rebalance_and_event_history.forgotten();
    }
}

fn brokers_and_topics_of(cluster_state: &Snapshot) -> Snapshot {
    Snapshot { cluster: cluster_state.cluster.clone(), topics: cluster_state.topics.clone(), ..Snapshot::default() }
}

#[cfg(test)]
mod tests;
