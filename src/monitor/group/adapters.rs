//! Hands a group's facts to the first two stages, which know nothing of frames: its rebalance history and its tracker.

use std::time::Duration;

use super::context::BuildContext;
use crate::evidence::{GroupEvidence, GroupPoll, PartitionLag, PartitionPoll};
use crate::model::Snapshot;
use crate::model::{At, Evidence, GroupKind, GroupState, LogGap, LogProgress, Name, Wall};
use crate::monitor::facts::GroupFacts;
use crate::monitor::memory::GroupMemory;
use crate::rebalances::membership::has_lost_listener_for_good;
use crate::rebalances::{Asked, Committed, GroupEventKind, History, Pace, Poll, Reach};
use crate::view::{GroupView, PartitionView, RebalanceView, seen_at};

/// The times of the last two polls. A fact that did not change was still true at the poll before the newest.
#[derive(Debug, Clone, Copy, Default)]
pub(in crate::monitor) struct Polls {
    count: u64,
    /// When the newest poll asked for group states or, if that is not known, when it was reported.
    newest: Option<At>,
    before: Option<At>,
    /// When group states were last asked for, and when the answer came.
    asked: Option<(At, At)>,
}

impl Polls {
    pub(in crate::monitor) fn told(&mut self, count: u64, at: At, asked: Option<(At, At)>) {
        match asked {
            // If a coordinator does not answer, `asked` stays the same, and the poll says nothing about its groups.
            Some((first, _)) if self.asked != asked => {
                let before = self.newest.filter(|newest| *newest < first);
                *self = Self { count, newest: Some(first), before, asked };
            }
            None if count != self.count => {
                *self = Self { count, newest: Some(at), before: self.newest, asked: None };
            }
            _ => self.count = count,
        }
    }

    /// Until when, at least, the facts from before `at` were true.
    fn unchanged_until(self, at: At) -> Option<At> {
        // If polls ask for states, the newest poll is the one that is reported now.
        if self.asked.is_some() || self.newest == Some(at) { self.before } else { self.newest }
    }
}

/// What the newest description says, unless it was used before. A group at rest has no `rows`.
pub(crate) fn poll<'a>(
    (id, group): (&'a Name, &'a GroupFacts),
    rows: Option<&[PartitionPoll<'a>]>,
    memory: &mut GroupMemory,
    polls: Polls,
    context: &BuildContext<'_>,
) -> Option<Poll<'a>> {
    let BuildContext { now, started, fresh, .. } = *context;
    let description = group.outline()?;
    let by_log = description.evidence == Evidence::Log;
    // The log is always current. Only the state of a classic group comes from a poll.
    let (asked, at) = match polls.asked.filter(|_| matches!(group.kind, GroupKind::Classic | GroupKind::Other(_))) {
        Some(states) if by_log => states,
        _ if by_log => (now, now),
        _ => {
            let told = group.described_at?;
            (group.description_asked_at.filter(|asked| *asked <= told).unwrap_or(told), told)
        }
    };
    if memory.polled.is_some_and(|polled| polled >= at) {
        return None;
    }
    memory.polled = Some(at);
    let wall = started.unwrap_or_default().at(at);
    let alone = !by_log && matches!(description.log_gap, None | Some(LogGap::Failed));
    let commits = rows.into_iter().flatten().filter_map(|row| {
        let lag_waiting = PartitionLag::of(&row.facts, now, fresh).records().map(|lag| lag > 0);
        let (topic, partition, offset) = (row.topic, row.partition, row.facts.commit?);
        Some(Committed { topic, partition, offset, lag_waiting })
    });
    Some(Poll {
        group: id,
        kind: &group.kind,
        state: group.state(),
        description,
        asked,
        at,
        wall,
        // With the log, the collector only reports changes. Without it, each group is described at a time of its own.
        unchanged_until: polls.unchanged_until(now).filter(|_| by_log),
        alone,
        commits: (alone && group.commits.is_some() && rows.is_some()).then(|| commits.collect()),
    })
}

/// How fast a group consumes while it is at rest. `None` if it is not, or if a rate is not known.
pub(crate) fn pace(group: &GroupView, at: At) -> Option<Pace> {
    let known = |partition: &PartitionView| partition.rates.consumed.is_some() || partition.owner.is_none();
    if group.state != GroupState::Stable || !group.partitions.iter().all(known) {
        return None;
    }
    let written = group.rates.written.map_or(0.0, |rate| rate.per_second);
    let lag = u64::try_from(group.totals.lag).unwrap_or(u64::MAX);
    Some(Pace { at, consumed: group.rates.consumed?.per_second, written, lag })
}

/// The summary of the group's rebalances so far. It shares the lists that have not changed with `before`.
pub(crate) fn summary(
    history: &History,
    (id, group): (&Name, &GroupFacts),
    before: &RebalanceView,
    reach: Reach,
    context: &BuildContext<'_>,
) -> RebalanceView {
    let description = group.outline();
    let asked = Asked {
        at: context.now,
        wall: context.started.map(|zero| zero.at(context.now)),
        storm: context.preferences.storm,
        told_by_log: description.is_some_and(|description| description.evidence == Evidence::Log),
        reach,
        gap: description.is_some_and(|description| description.log_gap.is_some()),
        at_rest: matches!(group.state(), GroupState::Stable | GroupState::Empty),
    };
    history.summary(id, asked, before)
}

/// A history with this many records may have hit its size limit. Then it does not reach back as far as was asked for.
const CUT: u64 = 1_900_000;

/// How far back the coordinator log was read.
pub(in crate::monitor) fn reach(log: &LogProgress, started: Option<Wall>) -> Reach {
    if log.partitions == 0 || log.caught_up < log.partitions {
        return Reach::Unknown;
    }
    if log.whole {
        return Reach::Whole;
    }
    let Some((back, started)) = log.history_ms.filter(|_| log.read < CUT).zip(started) else { return Reach::Unknown };
    Reach::Since(started.at(log.observed_at).minus(Duration::from_millis(back)))
}

/// What the newest facts and all earlier ones show.
pub(crate) fn observe(
    memory: &mut GroupMemory,
    (id, group): (&Name, &GroupFacts),
    partitions: &[PartitionPoll<'_>],
    rebalances: &RebalanceView,
    context: &BuildContext<'_>,
) -> GroupEvidence {
    let BuildContext { facts, now, started, fresh, preferences, rules, past, .. } = *context;
    let settings = rules.of(id);
    let seen = commits_seen_at(group, facts);
    let rebalances_now = started.map(|zero| zero.at(now).plus(rebalances.clock_ahead.unwrap_or_default()));
    if past.is_none() {
        memory.first_watched.get_or_insert(now);
        follow_listeners(&mut memory.lost_listeners, partitions, rebalances, rebalances_now.unwrap_or_default());
    }
    // As for a dormant group, time alone decides only where nothing shows that someone misses the records.
    let is_missed = |topic: &Name| {
        settings.is_named
            || settings.has_own_limit
            || memory.incidents.is_critical_in(topic)
            || memory.lost_listeners.contains(topic)
    };
    // Only partitions without a commit need it, and few groups have any.
    let events = if partitions.iter().any(|partition| partition.commit.is_none()) { &rebalances.side[..] } else { &[] };
    let created = events.iter().find(|event| matches!(event.what, GroupEventKind::Created));
    let created = created.map(|event| event.wall.minus(rebalances.clock_ahead.unwrap_or_default()));
    let poll = GroupPoll {
        id,
        kind: &group.kind,
        description: &group.described.outline,
        is_described: group.outline().is_some(),
        knows_assignments: group.layout(facts).membership.knows_assignments,
        knows_commits: group.commits.is_some(),
        now,
        seen,
        fresh,
        started,
        rebalances: &rebalances.list,
        rebalances_now,
        created: started.zip(created).map(|(zero, created)| zero.when(created)),
        is_deploying: rebalances.restart.is_some(),
        is_past: past.is_some(),
        thresholds: settings.thresholds,
        limit: settings.limit(),
        is_named: settings.is_named,
        has_lasting_incident: memory.has_lasting_incident(now),
        may_abandon: &|topic| settings.has_abandoned_after || !is_missed(topic),
        keep: preferences.keep,
        drain_within: preferences.drain_within,
    };
    memory.tracker.observe(&poll, partitions)
}

/// Adds the topics that have lost their listener, and removes those that have a subscriber again.
fn follow_listeners(lost: &mut Vec<Name>, partitions: &[PartitionPoll<'_>], rebalances: &RebalanceView, now: Wall) {
    for of_topic in partitions.chunk_by(|a, b| a.topic == b.topic) {
        let topic = of_topic[0].topic;
        let has_lost_listener =
            |poll: &PartitionPoll<'_>| has_lost_listener_for_good(topic, poll.partition, rebalances, now);
        match of_topic[0].facts.subscribed {
            Some(true) => lost.retain(|known| known != topic),
            Some(false) if !lost.contains(topic) && of_topic.iter().any(has_lost_listener) => lost.push(topic.clone()),
            _ => {}
        }
    }
}

/// When a group's commits were last known to be current.
pub(in crate::monitor) fn commits_seen_at(group: &GroupFacts, facts: &Snapshot) -> Option<At> {
    let log = facts.log.as_ref();
    match &group.share {
        // The progress of share groups is in a log of its own.
        Some(share) if group.kind == GroupKind::Share => {
            Some(share.at.max(log.and_then(|log| log.shares_at).unwrap_or_default()))
        }
        _ => seen_at(group.commits_at, group.follows_log(), log),
    }
}
