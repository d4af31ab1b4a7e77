//! The histories of all groups, and the feed: one list of the events in any of them.
//!
//! | file | subject |
//! | --- | --- |
//! | `group` | the history of one group: what all protocols share |
//! | `classic`, `epochs` | how generations and group epochs become rebalances |
//! | `polled`, `polled_state`, `observed` | what polls show of rebalances, commits and durations |
//! | `transition` | the step between two assignments, from two generations or two polls |
//! | `members` | the current members and their topics |
//! | `draft`, `finished` | the next rebalance, and those that have ended |
//! | `naming` | puts the names of hosts on members afterwards |
//! | `gap` | why a part of a history is missing |
//! | `summary` | a group's history at one moment, for a view |

mod classic;
mod draft;
mod epochs;
pub(super) mod finished;
pub(super) mod gap;
pub(super) mod group;
pub(super) mod members;
mod naming;
mod observed;
pub(super) mod polled;
pub(super) mod polled_state;
pub(super) mod summary;
mod transition;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use foldhash::HashMap;

use super::{GroupEvent, GroupEventKind, HistoryGap, Pace, Poll, ReadAt};
use crate::model::{Event, FlatGroup, GroupDefaults, Name, Wall, What};
use finished::FinishedRebalances;
use group::GroupHistory;

/// The most events that are kept in the combined event list of all groups.
const MAX_KEPT_EVENTS_OF_ALL_GROUPS: usize = 1000;
/// The most deleted groups whose history is kept, in case a group with the same name appears.
const MAX_DELETED_GROUPS: usize = 1000;

/// The sort key of an event in the combined event list of all groups: its time, its position in `__consumer_offsets`,
/// its kind, its group, and the member or topic that it is about. Different coordinators have different clocks, so this
/// order is only for display.
type EventSortKey = (Wall, Option<(i32, i64)>, u8, Name, Option<Name>);

/// The rebalances and other events of all groups.
#[derive(Debug, Clone, Default)]
pub(crate) struct History {
    /// The newest offset that lagtop has read in each partition of `__consumer_offsets`.
    last_read_offset_by_partition: BTreeMap<i32, i64>,
    /// The time and offset of the latest event in each partition of `__consumer_offsets`.
    latest_event_by_partition: BTreeMap<i32, (Wall, i64)>,
    /// For each partition of `__consumer_offsets` that was truncated, the highest offset that lagtop had read before.
    offsets_before_truncation: BTreeMap<i32, i64>,
    /// Whether the set of watched groups has changed. A newly watched group may then have unread events below
    /// `last_read_offset_by_partition`.
    has_group_selection_changed: bool,
    groups: HashMap<Name, Box<GroupHistory>>,
    broker_defaults: GroupDefaults,
    /// The session timeouts of groups with their own configuration, in milliseconds.
    session_timeout_ms_by_group: BTreeMap<Name, i32>,
    feed: BTreeMap<EventSortKey, Arc<GroupEvent>>,
    /// The number of old events that were dropped from the combined event list of all groups to limit its size.
    dropped_old_event_count: usize,
    /// Groups with changes since the last call of [`Self::take_changed`].
    changed_groups: BTreeSet<Name>,
    /// The events of all groups, newest first, cached at the last call of [`Self::feed`].
    cached_events_of_all_groups: Arc<Vec<Arc<GroupEvent>>>,
    is_event_cache_stale: bool,
}

impl History {
    /// Moves one group's history out of another [`History`] into this one. Call this if the other has seen more of the
    /// group.
    pub(crate) fn move_group_history_from(&mut self, group: &Name, other: &mut Self) {
        self.groups.extend(other.groups.remove_entry(group));
        self.changed_groups.insert(group.clone());
    }

    /// Sets the group settings from the brokers' configuration.
    pub(crate) fn set_defaults(&mut self, defaults: GroupDefaults) {
        if self.broker_defaults == defaults {
            return;
        }
        self.broker_defaults = defaults;
        let mut out = Vec::new();
        for (name, group) in &mut self.groups {
            group.set_broker_defaults(
                name,
                with_group_session_timeout(defaults, self.session_timeout_ms_by_group.get(name)),
                &mut out,
            );
        }
        self.add_to_events_of_all_groups(out);
    }

    /// Sets the session timeout from a group's own configuration, in milliseconds. This timeout overrides the brokers'
    /// default.
    pub(crate) fn set_session_timeout(&mut self, group: &Name, own: Option<i32>) {
        let before = match own {
            Some(own) => self.session_timeout_ms_by_group.insert(group.clone(), own),
            None => self.session_timeout_ms_by_group.remove(group),
        };
        if before == own {
            return;
        }
        let Some(known) = self.groups.get_mut(group) else { return };
        let mut out = Vec::new();
        known.set_broker_defaults(group, with_group_session_timeout(self.broker_defaults, own.as_ref()), &mut out);
        self.add_to_events_of_all_groups(out);
    }

    /// Adds an event from `__consumer_offsets`. A repeated event is ignored, because a restarted collector sends its
    /// events again.
    pub(crate) fn event(&mut self, event: &Event, seen: ReadAt) {
        if !self.is_news(event) {
            return;
        }
        let (partition, offset) = event.log;
        if self.is_unseen_in_offsets_partition(event)
            && let Some(newest) =
                self.last_read_offset_by_partition.insert(partition, offset).filter(|newest| offset <= *newest)
        {
            let before_truncation = self.offsets_before_truncation.entry(partition).or_insert(newest);
            *before_truncation = newest.max(*before_truncation);
            self.mark_truncated_events_missing(partition);
        }
        let latest = self.latest_event_by_partition.entry(partition).or_insert((event.wall, offset));
        *latest = (event.wall, offset).max(*latest);
        let defaults =
            with_group_session_timeout(self.broker_defaults, self.session_timeout_ms_by_group.get(&event.group));
        let group = self.groups.entry(event.group.clone()).or_default();
        if !group.polled.finished_rebalances.list.is_empty() && event.what != What::Undecodable {
            // From here on the log covers the group, and replaces what polls saw.
            group.polled.finished_rebalances = FinishedRebalances::default();
            let polled = |line: &GroupEvent| {
                line.log.is_none() && line.group == event.group && matches!(line.what, GroupEventKind::Rebalance(_))
            };
            self.feed.retain(|_, line| !polled(line));
            self.is_event_cache_stale = true;
        }
        group.broker_defaults = defaults;
        let mut out = Vec::new();
        group.apply_event(event, seen, &mut out);
        self.changed_groups.insert(event.group.clone());
        self.add_to_events_of_all_groups(out);
    }

    /// Whether the history has not seen this event yet.
    pub(crate) fn is_news(&self, event: &Event) -> bool {
        // Its partition may have been read for other groups while this one was not selected.
        let is_next = |group: &GroupHistory| {
            group.last_event_offset < Some(event.log.1) && group.newest_event_at <= Some(event.wall)
        };
        self.is_unseen_in_offsets_partition(event)
            || (self.has_group_selection_changed && self.groups.get(&event.group).is_none_or(|group| is_next(group)))
    }

    /// Records that the set of watched groups has changed, so that older events of newly watched groups are accepted.
    pub(crate) fn mark_group_selection_changed(&mut self) {
        self.has_group_selection_changed = true;
    }

    /// Records that a group's events up to `until` are missing, because the group was not watched for a time.
    pub(crate) fn record_gap_while_unwatched(&mut self, name: &Name, until: Wall) {
        if let Some(group) = self.groups.get_mut(name) {
            group.missing_events_until = Some((HistoryGap::Skipped, until));
            self.changed_groups.insert(name.clone());
        }
    }

    /// Notes that no poll will see this group for a while, so the next one cannot date the changes that it finds.
    pub(crate) fn mark_unwatched(&mut self, name: &Name) {
        if let Some(group) = self.groups.get_mut(name) {
            group.polled.mark_unwatched();
        }
    }

    /// Whether an event is new in its partition of `__consumer_offsets`. After a truncation, an offset that was read
    /// before can have a new event. Such an event is new if it is later than all others of its partition.
    fn is_unseen_in_offsets_partition(&self, event: &Event) -> bool {
        let (partition, offset) = event.log;
        let Some((newest, (wall, at))) =
            self.last_read_offset_by_partition.get(&partition).zip(self.latest_event_by_partition.get(&partition))
        else {
            return true;
        };
        if offset > *newest
            && self
                .offsets_before_truncation
                .get(&partition)
                .is_none_or(|before_truncation| offset > *before_truncation)
        {
            return true;
        }
        // All records of a batch have the same time.
        event.wall > *wall || (event.wall == *wall && offset > *newest && offset > *at)
    }

    /// Records that a partition of `__consumer_offsets` was truncated at `offset`. The records from there on are lost,
    /// and new records take their offsets.
    pub(crate) fn cut(&mut self, partition: i32, offset: i64) {
        let Some(newest) = self.last_read_offset_by_partition.get_mut(&partition) else { return };
        *newest = (*newest).min(offset - 1);
        self.offsets_before_truncation.remove(&partition);
        self.mark_truncated_events_missing(partition);
    }

    /// Records that events in a partition of `__consumer_offsets` are missing up to `until`, because lagtop did not
    /// continue to read where it had stopped.
    pub(crate) fn skipped(&mut self, partition: i32, until: Wall) {
        self.mark_events_missing(partition, HistoryGap::Skipped, until);
    }

    /// Marks the events of a truncated partition of `__consumer_offsets` as missing, up to the latest event that was
    /// read.
    fn mark_truncated_events_missing(&mut self, partition: i32) {
        let until = self.latest_event_by_partition.get(&partition).map_or_default(|(wall, _)| *wall);
        self.mark_events_missing(partition, HistoryGap::Cut, until);
    }

    fn mark_events_missing(&mut self, partition: i32, why: HistoryGap, until: Wall) {
        for (name, group) in
            self.groups.iter_mut().filter(|(_, group)| group.offsets_topic_partition == Some(partition))
        {
            group.mark_events_missing(why, until);
            self.changed_groups.insert(name.clone());
        }
    }

    /// Records that the collector dropped events of these groups. `newest` is the time of the last dropped event.
    pub(crate) fn dropped(&mut self, groups: &[Name], newest: Wall) {
        for name in groups {
            self.groups.entry(name.clone()).or_default().mark_events_missing(HistoryGap::Dropped, newest);
            self.changed_groups.insert(name.clone());
        }
    }

    /// Adds what one poll showed of a group. Polls measure the duration of classic rebalances, and are the only source
    /// of rebalances if `__consumer_offsets` cannot be read. The members' assignments come from `described`.
    pub(crate) fn apply_poll(&mut self, poll: &Poll<'_>, described: &Arc<FlatGroup>) {
        let group = self.groups.entry(poll.group.clone()).or_default();
        group.broker_defaults =
            with_group_session_timeout(self.broker_defaults, self.session_timeout_ms_by_group.get(poll.group));
        let mut out = Vec::new();
        group.apply_poll(poll, described, &mut out);
        let has_recorded = !out.is_empty();
        self.add_to_events_of_all_groups(out);
        self.name_members_after_poll(poll.group, has_recorded);
    }

    /// Records how fast a group consumes while it is stable, to estimate the cost of its next rebalance.
    pub(crate) fn pace(&mut self, name: &Name, pace: Pace) {
        if let Some(group) = self.groups.get_mut(name) {
            group.last_stable_rates = Some(pace);
        }
    }

    /// Records that the brokers no longer list a group.
    pub(crate) fn gone(&mut self, name: &Name, wall: Option<Wall>) {
        // A log that covers the group reports its deletion.
        if let Some(wall) = wall
            && self.groups.get(name).is_some_and(|group| group.first_event_at.is_none())
        {
            self.groups.remove(name);
            self.add_to_events_of_all_groups(vec![GroupEvent {
                group: name.clone(),
                wall,
                log: None,
                what: GroupEventKind::Deleted,
            }]);
        }
    }

    /// Adds an event that lagtop derived itself, such as a new verdict, to the group's history and to the combined
    /// event list of all groups.
    pub(crate) fn add(&mut self, line: GroupEvent) {
        let group = self.groups.entry(line.group.clone()).or_default();
        let mut out = Vec::new();
        group.push_non_rebalance_event(line, &mut out);
        self.add_to_events_of_all_groups(out);
    }

    /// Adds an event that says that lagtop reads another cluster from now on.
    pub(crate) fn other_cluster(&mut self, wall: Wall, from: Name, to: Name) {
        let what = GroupEventKind::OtherCluster { from, to };
        self.add_cluster_event(GroupEvent { group: Name::default(), wall, log: None, what });
    }

    /// Adds an event to the combined event list of all groups, but to no group's history. This is for events about the
    /// cluster, or about a group that is not watched.
    pub(crate) fn add_cluster_event(&mut self, event: GroupEvent) {
        self.add_to_events_of_all_groups(vec![event]);
    }

    /// Limits the histories of deleted groups to the newest 1,000. The closure `there` says whether a group still
    /// exists, in which case its history is always kept.
    pub(crate) fn tidy(&mut self, there: impl Fn(&Name) -> bool) {
        let deleted = self.groups.iter().filter(|(name, group)| group.is_deleted() && !there(name));
        let mut deleted: Vec<(Option<Wall>, Name)> =
            deleted.map(|(name, group)| (group.newest_event_at, name.clone())).collect();
        if deleted.len() <= MAX_DELETED_GROUPS {
            return;
        }
        deleted.sort_unstable();
        for (_, name) in deleted.iter().take(deleted.len() - MAX_DELETED_GROUPS) {
            self.groups.remove(name);
        }
    }

    fn add_to_events_of_all_groups(&mut self, lines: Vec<GroupEvent>) {
        for line in lines {
            self.is_event_cache_stale = true;
            self.changed_groups.insert(line.group.clone());
            // An event must get the same sort key as the one that it replaces.
            let (tag, who) = match &line.what {
                GroupEventKind::Rebalance(_) => (1, None),
                GroupEventKind::StaticRestarted(who) => (2, who.as_ref().map(|who| who.id.clone())),
                GroupEventKind::StaticAway(who) => (2, Some(who.id.clone())),
                GroupEventKind::Created => (3, None),
                GroupEventKind::CommitsBack { .. } => (4, None),
                GroupEventKind::Deleted | GroupEventKind::TypeChanged { .. } => (5, None),
                GroupEventKind::Verdict { .. } => (6, None),
                GroupEventKind::TopicLeft { topic } => (7, Some(topic.clone())),
                GroupEventKind::Metadata { subject, .. } => (8, Some(subject.clone())),
                GroupEventKind::SharedCause { name, has_ended: true, .. } => (11, Some(Name::new(name))),
                GroupEventKind::SharedCause { name, .. } => (12, Some(Name::new(name))),
                GroupEventKind::Unwatched => (13, None),
                GroupEventKind::OtherCluster { .. } => (9, None),
                GroupEventKind::Skipped { .. } => (10, None),
            };
            self.feed.insert((line.wall, line.log, tag, line.group.clone(), who), Arc::new(line));
            if self.feed.len() > MAX_KEPT_EVENTS_OF_ALL_GROUPS {
                self.feed.pop_first();
                self.dropped_old_event_count += 1;
            }
        }
    }

    /// The events of all groups, newest first, at most 1000.
    pub(crate) fn feed(&mut self) -> Arc<Vec<Arc<GroupEvent>>> {
        if std::mem::take(&mut self.is_event_cache_stale) {
            self.cached_events_of_all_groups = Arc::new(self.feed.values().rev().cloned().collect());
        }
        Arc::clone(&self.cached_events_of_all_groups)
    }

    /// The number of old events that were dropped from the combined event list of all groups to limit its size.
    pub(crate) fn forgotten(&self) -> usize {
        self.dropped_old_event_count
    }

    /// Returns the groups whose history changed since the last call.
    pub(crate) fn take_changed(&mut self) -> BTreeSet<Name> {
        std::mem::take(&mut self.changed_groups)
    }
}

/// The brokers' group defaults, with the session timeout overridden by the group's own configuration. `own` is the
/// group's timeout in milliseconds, if it has one.
fn with_group_session_timeout(defaults: GroupDefaults, own: Option<&i32>) -> GroupDefaults {
    let Some(own) = own.copied() else { return defaults };
    GroupDefaults {
        consumer_session_timeout_ms: Some(own),
        share_session_timeout_ms: Some(own),
        streams_session_timeout_ms: Some(own),
        ..defaults
    }
}
