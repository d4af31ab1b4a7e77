//! The histories of all groups, and one feed of what happened in any of them.

mod classic;
mod draft;
mod epochs;
pub(super) mod finished;
pub(super) mod gap;
pub(super) mod group;
pub(super) mod members;
mod observed;
pub(super) mod polled;
pub(super) mod polled_state;
mod transition;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use foldhash::HashMap;

use super::cost::{HourlyCost, Pace};
use super::event::{GroupEvent, GroupEventKind};
use super::frequency::{Frequency, HOUR, Storm};
use super::rebalance::{Ongoing, Rebalance};
use super::restart::{Planned, RollingRestart};
use crate::model::{At, Event, Evidence, FlatGroup, GroupDefaults, Name, Wall};
use finished::{Finished, KEPT};
use gap::HistoryGap;
use group::{GroupHistory, ReadAt};
use polled::Poll;

/// The most lines in the feed.
const FEED: usize = 1000;
/// The most deleted groups whose history is kept, in case the name comes back.
const DELETED: usize = 1000;
/// The least time that a coordinator's clock must be ahead to be reported.
const SKEW: Duration = Duration::from_secs(1);

/// The place of a line in the feed: by time, then by place in the log. The times of different coordinators are from
/// different clocks. They only order the lines for people to read.
type EventOrder = (Wall, Option<(i32, i64)>, u8, Name, Option<Name>);

/// The histories of all groups.
#[derive(Debug, Clone, Default)]
pub struct History {
    /// The newest offset that was read in each partition of `__consumer_offsets`.
    positions: BTreeMap<i32, i64>,
    /// The latest event of each partition, by its time and then its offset.
    latest: BTreeMap<i32, (Wall, i64)>,
    /// The highest offset that was read before a partition went back, for each partition that did.
    anew: BTreeMap<i32, i64>,
    /// Whether the selection has changed, so that those positions do not hold for every group.
    is_reselected: bool,
    groups: HashMap<Name, Box<GroupHistory>>,
    defaults: GroupDefaults,
    /// The session timeouts of groups with their own configuration, in milliseconds.
    session_timeouts: BTreeMap<Name, i32>,
    feed: BTreeMap<EventOrder, Arc<GroupEvent>>,
    /// The number of older lines that the feed has dropped.
    forgotten: usize,
    /// Groups with changes since the last call of [`Self::take_changed`].
    changed: BTreeSet<Name>,
    /// The feed as of the last call of [`Self::feed`], newest first.
    shown: Arc<Vec<Arc<GroupEvent>>>,
    stale: bool,
}

/// A group's history as of a moment, for a view.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Summary {
    /// Whether the history comes from polls ([`Evidence::Admin`]) or from the log.
    pub evidence: Evidence,
    pub frequency: Frequency,
    /// What the rebalances of the last hour cost; `None` if no partition paused or moved.
    pub cost: Option<HourlyCost>,
    /// The newest rebalances, if they belong to a rolling restart. Then there is no storm.
    pub restart: Option<RollingRestart>,
    /// Whether the counts of the last 5 minutes and the last hour are lower bounds. They are if polls may have missed some,
    /// if the history has gaps or does not reach back an hour, or if the log cannot be read at the moment.
    pub lower_bound: bool,
    /// All rebalances since `since`.
    pub total: usize,
    /// Whether `total` is a lower bound, because the group is older than its history or events are missing.
    pub total_lower_bound: bool,
    /// Why events are missing, if they are.
    pub missing: Option<HistoryGap>,
    /// When the history begins: at the group's first event or poll, or where lagtop began to read the log. `None` if
    /// nothing is known of the group.
    pub since: Option<Wall>,
    /// How far the coordinator's clock is ahead of ours, at least.
    pub clock_ahead: Option<Duration>,
    pub ongoing: Option<Ongoing>,
    /// Newest first, at most 500.
    pub list: Arc<Vec<Arc<Rebalance>>>,
    /// Other events of the group, newest first, at most 100.
    pub side: Arc<Vec<Arc<GroupEvent>>>,
}

impl Summary {
    /// Whether it changes as time passes, even if nothing happens.
    pub fn moves_on(&self) -> bool {
        self.frequency.per_hour > 0
            || self.frequency.not_stable_share.is_some_and(|share| share > 0.0)
            || self.ongoing.is_some()
            || (self.lower_bound && (self.evidence == Evidence::Log || !self.total_lower_bound))
    }
}

/// The time of a summary, and what else is known of the group then.
#[derive(Debug, Clone, Copy)]
pub struct Asked {
    pub at: At,
    /// Our own clock; `None` if not known.
    pub wall: Option<Wall>,
    pub storm: Storm,
    /// Whether the log covers this group.
    pub told_by_log: bool,
    /// How far back the log was read.
    pub reach: Reach,
    /// Whether the log cannot be read at the moment.
    pub gap: bool,
    /// Whether evidence newer than the log shows that the group is not rebalancing.
    pub at_rest: bool,
}

/// How far back the coordinator log was read.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Reach {
    /// Unknown, because the log is not read to its end yet or was cut.
    #[default]
    Unknown,
    /// Every record since then.
    Since(Wall),
    /// Every record from the first one on, except those that compaction has removed.
    Whole,
}

impl History {
    /// Takes a group from a history that has seen more of it.
    pub(crate) fn take_over(&mut self, group: &Name, other: &mut Self) {
        self.groups.extend(other.groups.remove_entry(group));
        self.changed.insert(group.clone());
    }

    /// Sets the group settings from the brokers' configuration.
    pub fn set_defaults(&mut self, defaults: GroupDefaults) {
        if self.defaults == defaults {
            return;
        }
        self.defaults = defaults;
        let mut out = Vec::new();
        for (name, group) in &mut self.groups {
            group.set_defaults(name, with_own(defaults, self.session_timeouts.get(name)), &mut out);
        }
        self.publish(out);
    }

    /// Sets the session timeout in a group's own configuration, in milliseconds. It comes before the brokers' default.
    pub fn set_session_timeout(&mut self, group: &Name, own: Option<i32>) {
        let before = match own {
            Some(own) => self.session_timeouts.insert(group.clone(), own),
            None => self.session_timeouts.remove(group),
        };
        let Some(known) = (before != own).then(|| self.groups.get_mut(group)).flatten() else { return };
        let mut out = Vec::new();
        known.set_defaults(group, with_own(self.defaults, own.as_ref()), &mut out);
        self.publish(out);
    }

    /// Adds an event, unless it was added before. A new collector sends its part of the log again.
    pub fn event(&mut self, event: &Event, seen: ReadAt) {
        if !self.is_news(event) {
            return;
        }
        let (partition, offset) = event.log;
        if self.is_new_in_partition(event)
            && let Some(newest) = self.positions.insert(partition, offset).filter(|newest| offset <= *newest)
        {
            let anew = self.anew.entry(partition).or_insert(newest);
            *anew = newest.max(*anew);
            self.miss_latest(partition);
        }
        let latest = self.latest.entry(partition).or_insert((event.wall, offset));
        *latest = (event.wall, offset).max(*latest);
        let defaults = with_own(self.defaults, self.session_timeouts.get(&event.group));
        let group = self.groups.entry(event.group.clone()).or_default();
        if !group.polled.finished.list.is_empty() {
            // From here on the log covers the group, and replaces what polls saw.
            group.polled.finished = Finished::default();
            let polled = |line: &GroupEvent| {
                line.log.is_none() && line.group == event.group && matches!(line.what, GroupEventKind::Rebalance(_))
            };
            self.feed.retain(|_, line| !polled(line));
            self.stale = true;
        }
        group.defaults = defaults;
        let mut out = Vec::new();
        group.fold(event, seen, &mut out);
        self.changed.insert(event.group.clone());
        self.publish(out);
    }

    /// Whether an event is new.
    pub fn is_news(&self, event: &Event) -> bool {
        // Its partition may have been read for other groups while this one was not selected.
        let is_next = |group: &GroupHistory| group.offset < Some(event.log.1) && group.newest <= Some(event.wall);
        self.is_new_in_partition(event)
            || (self.is_reselected && self.groups.get(&event.group).is_none_or(|group| is_next(group)))
    }

    /// Notes that the selection has changed.
    pub(crate) fn reselect(&mut self) {
        self.is_reselected = true;
    }

    /// Notes that a group was not selected for a time, whose events up to `until` were not read afterwards.
    pub(crate) fn skipped_while_deselected(&mut self, name: &Name, until: Wall) {
        if let Some(group) = self.groups.get_mut(name) {
            group.missing = Some((HistoryGap::Skipped, until));
            self.changed.insert(name.clone());
        }
    }

    /// The log may have gone back, so an offset that was read before can have a new event. It is new if it is later than
    /// all others of its partition.
    fn is_new_in_partition(&self, event: &Event) -> bool {
        let (partition, offset) = event.log;
        let Some((newest, (wall, at))) = self.positions.get(&partition).zip(self.latest.get(&partition)) else {
            return true;
        };
        if offset > *newest && self.anew.get(&partition).is_none_or(|anew| offset > *anew) {
            return true;
        }
        // All records of a batch have the same time.
        event.wall > *wall || (event.wall == *wall && offset > *newest && offset > *at)
    }

    /// Notes that a partition of the log went back to `offset`. The records from there on are lost, and new ones take
    /// their offsets.
    pub fn cut(&mut self, partition: i32, offset: i64) {
        let Some(newest) = self.positions.get_mut(&partition) else { return };
        *newest = (*newest).min(offset - 1);
        self.anew.remove(&partition);
        self.miss_latest(partition);
    }

    /// Notes that events of a partition are missing up to `until`, because lagtop did not continue to read where it had
    /// stopped.
    pub fn skipped(&mut self, partition: i32, until: Wall) {
        self.miss(partition, HistoryGap::Skipped, until);
    }

    /// Marks the events of a partition that went back as missing, up to the latest one that was read.
    fn miss_latest(&mut self, partition: i32) {
        let until = self.latest.get(&partition).map(|(wall, _)| *wall).unwrap_or_default();
        self.miss(partition, HistoryGap::Cut, until);
    }

    fn miss(&mut self, partition: i32, why: HistoryGap, until: Wall) {
        for (name, group) in self.groups.iter_mut().filter(|(_, group)| group.partition == Some(partition)) {
            group.miss(why, until);
            self.changed.insert(name.clone());
        }
    }

    /// Notes that events of these groups were dropped before they got here. `newest` is the time of the last one.
    pub fn dropped(&mut self, groups: &[Name], newest: Wall) {
        for name in groups {
            self.groups.entry(name.clone()).or_default().miss(HistoryGap::Dropped, newest);
            self.changed.insert(name.clone());
        }
    }

    /// Adds a poll of a group.
    pub fn poll(&mut self, poll: &Poll<'_>) {
        self.poll_flat(poll, &Arc::new(FlatGroup::new(poll.kind.clone(), poll.description.clone())));
    }

    /// The same with the assignments of `described`. The description in `poll` needs none.
    pub(crate) fn poll_flat(&mut self, poll: &Poll<'_>, described: &Arc<FlatGroup>) {
        let group = self.groups.entry(poll.group.clone()).or_default();
        group.defaults = with_own(self.defaults, self.session_timeouts.get(poll.group));
        let mut out = Vec::new();
        group.poll(poll, described, &mut out);
        self.publish(out);
    }

    /// Notes how fast a group consumes while it is at rest.
    pub fn pace(&mut self, name: &Name, pace: Pace) {
        if let Some(group) = self.groups.get_mut(name) {
            group.pace = Some(pace);
        }
    }

    /// Notes that a group is no longer listed.
    pub fn gone(&mut self, name: &Name, wall: Option<Wall>) {
        // A log that covers the group reports its deletion.
        if let Some(wall) = wall.filter(|_| self.groups.get(name).is_some_and(|group| group.since.is_none())) {
            self.groups.remove(name);
            self.publish(vec![GroupEvent { group: name.clone(), wall, log: None, what: GroupEventKind::Deleted }]);
        }
    }

    /// Adds an event that comes neither from the log nor from a poll of the members.
    pub fn add(&mut self, line: GroupEvent) {
        let group = self.groups.entry(line.group.clone()).or_default();
        let mut out = Vec::new();
        group.side(line, &mut out);
        self.publish(out);
    }

    /// Notes that lagtop reads another cluster from here on.
    pub fn other_cluster(&mut self, wall: Wall, from: Name, to: Name) {
        let what = GroupEventKind::OtherCluster { from, to };
        self.add_of_cluster(GroupEvent { group: Name::default(), wall, log: None, what });
    }

    /// Adds an event that belongs to no group, or to none that is watched.
    pub(crate) fn add_of_cluster(&mut self, event: GroupEvent) {
        self.publish(vec![event]);
    }

    /// Forgets the oldest deleted groups, except those in `there`.
    pub fn tidy(&mut self, there: impl Fn(&Name) -> bool) {
        let deleted = self.groups.iter().filter(|(name, group)| group.is_deleted() && !there(name));
        let mut deleted: Vec<(Option<Wall>, Name)> =
            deleted.map(|(name, group)| (group.newest, name.clone())).collect();
        if deleted.len() <= DELETED {
            return;
        }
        deleted.sort_unstable();
        for (_, name) in deleted.iter().take(deleted.len() - DELETED) {
            self.groups.remove(name);
        }
    }

    fn publish(&mut self, lines: Vec<GroupEvent>) {
        for line in lines {
            self.stale = true;
            self.changed.insert(line.group.clone());
            // A line must get the same place as the one that it replaces.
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
                GroupEventKind::OtherCluster { .. } => (9, None),
                GroupEventKind::Skipped { .. } => (10, None),
            };
            self.feed.insert((line.wall, line.log, tag, line.group.clone(), who), Arc::new(line));
            if self.feed.len() > FEED {
                self.feed.pop_first();
                self.forgotten += 1;
            }
        }
    }

    /// The events of all groups, newest first, at most 1000.
    pub fn feed(&mut self) -> Arc<Vec<Arc<GroupEvent>>> {
        if std::mem::take(&mut self.stale) {
            self.shown = Arc::new(self.feed.values().rev().cloned().collect());
        }
        Arc::clone(&self.shown)
    }

    /// The number of older lines that the feed has dropped.
    pub fn forgotten(&self) -> usize {
        self.forgotten
    }

    /// The groups with changes since the last call.
    pub fn take_changed(&mut self) -> BTreeSet<Name> {
        std::mem::take(&mut self.changed)
    }

    /// A group's history as of a moment. Lists that have not changed are shared with `before`.
    pub fn summary(&self, name: &Name, asked: Asked, before: &Summary) -> Summary {
        let Some(group) = self.groups.get(name) else { return Summary::default() };
        let by_log = asked.told_by_log || group.since.is_some();
        let first = group.since.or(group.polled.since);
        let since = match asked.reach {
            Reach::Since(read) if by_log => Some(first.map_or(read, |first| first.min(read))),
            _ => first,
        };
        let newest = if by_log { group.newest } else { None };
        let now = asked.wall.max(newest).unwrap_or_default();
        let ahead = asked.wall.zip(newest).map(|(wall, newest)| newest.since(wall));
        let &Finished { ref list, total, .. } = if by_log { &group.finished } else { &group.polled.finished };
        let ongoing = if asked.at_rest { None } else { group.ongoing(asked.at, now) };
        let lasting = ongoing.as_ref().map(|ongoing| now.minus(ongoing.lasting));
        let mut frequency =
            Frequency::of(list.iter().map(|rebalance| &**rebalance), lasting, now, since.unwrap_or(now), asked.storm);
        let recent = list.iter().rev().take_while(|rebalance| now.since(rebalance.began) < asked.storm.window).count();
        let Planned { excused, restart } = Planned::among(list.range(list.len() - recent..).map(|it| &**it));
        frequency.storm =
            frequency.storm.map(|count| count.saturating_sub(excused)).filter(|it| *it >= asked.storm.count);
        let from_the_beginning = by_log && (group.complete || asked.reach == Reach::Whole);
        let reaches_back = from_the_beginning || since.is_some_and(|since| now.since(since) >= HOUR);
        let missing = group.missing.filter(|_| by_log);
        let missing_lately = missing.is_some_and(|(_, until)| now.since(until) < HOUR);
        let overflown = list.len() == KEPT && list.front().is_some_and(|oldest| now.since(oldest.began) < HOUR);
        Summary {
            evidence: if by_log { Evidence::Log } else { Evidence::Admin },
            frequency,
            cost: HourlyCost::of(list.iter().map(|rebalance| &**rebalance), now),
            restart,
            lower_bound: !(by_log || group.polled.is_exact())
                || asked.gap
                || !reaches_back
                || overflown
                || missing_lately,
            total,
            total_lower_bound: if by_log {
                !group.complete || missing.is_some() || list.back().is_some_and(|last| last.log.is_none())
            } else {
                !group.polled.is_exact()
            },
            missing: missing.map(|(why, _)| why),
            since,
            clock_ahead: ahead.filter(|ahead| *ahead >= SKEW),
            ongoing,
            list: shared(&before.list, list.iter().rev()),
            side: shared(&before.side, group.side.iter().rev()),
        }
    }
}

/// The list `before` if it has not changed, or else a new one.
fn shared<'a, T: 'a>(
    before: &Arc<Vec<Arc<T>>>,
    now: impl ExactSizeIterator<Item = &'a Arc<T>> + Clone,
) -> Arc<Vec<Arc<T>>> {
    let same = before.len() == now.len() && before.iter().zip(now.clone()).all(|(a, b)| Arc::ptr_eq(a, b));
    if same { Arc::clone(before) } else { Arc::new(now.cloned().collect()) }
}

impl GroupHistory {
    /// The current rebalance, if there is one.
    fn ongoing(&self, at: At, now: Wall) -> Option<Ongoing> {
        if let Some(begun) = self.draft.begun {
            return Some(Ongoing {
                began: Some(begun.wall),
                lasting: now.since(begun.wall),
                at_least: !self.members_known,
                from: Some(begun.from),
                to: self.epoch,
                bumps: self.draft.bumps,
                causes: self.draft.causes.clone(),
                beside: self.draft.beside.clone(),
                joined: self.draft.joined.clone(),
                gone: self.draft.gone.clone(),
                waits_for: self.waits_for(),
            });
        }
        let (first, at_least) = self.polled.rebalancing()?;
        // The epochs show that it is over.
        if self.epoch.is_some() && self.assignment_epoch == self.epoch {
            return None;
        }
        Some(Ongoing { lasting: at.since(first), at_least, from: self.generation, ..Ongoing::default() })
    }
}

/// The settings of a group with the session timeout of its own configuration, if it has one.
fn with_own(defaults: GroupDefaults, own: Option<&i32>) -> GroupDefaults {
    let Some(own) = own.copied() else { return defaults };
    GroupDefaults {
        consumer_session_timeout_ms: Some(own),
        share_session_timeout_ms: Some(own),
        streams_session_timeout_ms: Some(own),
        ..defaults
    }
}
