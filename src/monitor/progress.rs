//! Hands a group's poll to its tracker, and adds up the rates and ages of its partitions.

use std::time::Duration;

use super::context::BuildContext;
use super::group_facts::GroupFacts;
use super::memory::GroupMemory;
use super::plan::rounded;
use super::view::{MemberView, PartitionView, Rates, RebalanceView, seen_at};
use crate::health::evidence::{GroupEvidence, GroupPoll, PartitionPoll, Speed};
use crate::health::membership::has_lost_listener_for_good;
use crate::health::rebalances::{GroupEventKind, Took};
use crate::health::{PartitionLag, Rate, TimeLag};
use crate::model::{At, GroupKind, Member, Name, Snapshot, Wall};

/// What the newest facts and all earlier ones show.
pub(super) fn observe(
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

/// Gives the members their figures.
pub(super) fn show_speeds(speeds: &[Speed], partitions: &[PartitionView], members: &mut [MemberView]) {
    for (member, speed) in members.iter_mut().zip(speeds) {
        let held = member.partitions.iter().flatten().filter_map(|place| partitions.get(*place));
        (member.time_lag, member.rates) = (time_lag(held.clone()), rates(held.clone()));
        // A member that waits on purpose has a backlog, and still does not work at its limit.
        let mut backlogs = held.filter(|it| it.signs.age_trend.is_some()).peekable();
        let may_wait = backlogs.peek().is_some() && backlogs.all(|it| it.may_wait);
        member.capacity = speed.capacity.filter(|_| !may_wait).map(rounded);
        member.capacity_at_least = speed.throughput.filter(|_| member.capacity.is_none()).map(rounded);
        (member.kept_up_with, member.drain_error) = (speed.kept_up_with.map(rounded), speed.drain_error);
    }
}

/// When a group's commits were last known to be current.
pub(super) fn commits_seen_at(group: &GroupFacts, facts: &Snapshot) -> Option<At> {
    let log = facts.log.as_ref();
    match &group.share {
        // The progress of share groups is in a log of its own.
        Some(share) if group.kind == GroupKind::Share => {
            Some(share.at.max(log.and_then(|log| log.shares_at).unwrap_or_default()))
        }
        _ => seen_at(group.commits_at, group.follows_log(), log),
    }
}

/// The age of the oldest record that waits in these partitions, with or without a commit.
pub(super) fn time_lag<'a>(partitions: impl Iterator<Item = &'a PartitionView>) -> TimeLag {
    let counts = |it: &&PartitionView| match it.lag {
        PartitionLag::NoCommit { .. } => it.time_lag != TimeLag::Unknown,
        lag => lag.records().is_some(),
    };
    TimeLag::longest(partitions.filter(counts).map(|partition| partition.time_lag))
}

/// The sum of the rates of these partitions. A sum over only some of those with records is no rate.
pub(super) fn rates<'a>(partitions: impl IntoIterator<Item = &'a PartitionView, IntoIter: Clone>) -> Rates {
    let partitions = partitions.into_iter();
    let sum = |of: fn(&PartitionView) -> Option<Rate>| {
        let is_missing = |it: &PartitionView| of(it).is_none() && may_be_busy(it);
        Rate::sum(partitions.clone().map(of)).filter(|_| !partitions.clone().any(is_missing))
    };
    Rates { written: sum(|partition| partition.rates.written), consumed: sum(|partition| partition.rates.consumed) }
}

/// Whether a sum of rates is too low without that of this partition.
pub(super) fn may_be_busy(partition: &PartitionView) -> bool {
    let is_quiet = partition.time_lag == TimeLag::None && partition.rates.written.is_none_or(|it| it.per_second <= 0.0);
    matches!(partition.lag, PartitionLag::Unknown | PartitionLag::Stale { .. })
        || (partition.lag.records().is_some() && !is_quiet)
}

/// How long the group's rebalances usually take: the median of the exact times or, if there are none, of all.
///
/// The start of an empty group is a wait for members to arrive. It says nothing about static members, for whose restart
/// nobody waits.
pub(super) fn rebalance_time(rebalances: &RebalanceView, members: &[Member]) -> Option<Duration> {
    let is_static = members.iter().all(|member| member.instance_id.is_some());
    let times = |exact: bool| {
        let took = rebalances.list.iter().filter(|it| !is_static || it.cost.is_some()).map(|it| it.took);
        let took = took.filter(move |took| !(exact && took.is_lower_bound()));
        let mut times: Vec<Duration> = took.map(Took::known).collect();
        times.sort_unstable();
        times.get(times.len() / 2).copied()
    };
    times(true).or_else(|| times(false))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::health::rebalances::{Cost, Rebalance};

    #[test]
    fn the_start_of_a_group_is_no_pause_for_static_members() {
        let took =
            |seconds, cost| Rebalance { took: Took::Exact(Duration::from_secs(seconds)), cost, ..Rebalance::default() };
        let (start, join) = (took(4, None), took(1, Some(Cost::default())));
        let pause = |list: &[&Rebalance], instances: [Option<&str>; 2]| {
            let list = list.iter().map(|it| Arc::new(Rebalance::clone(it))).collect::<Vec<_>>().into();
            let members = instances.map(|id| Member { instance_id: id.map(Name::new), ..Member::default() });
            rebalance_time(&RebalanceView { list, ..RebalanceView::default() }, &members).map(|it| it.as_secs())
        };
        assert_eq!(pause(&[&start], [Some("a"), None]), Some(4));
        assert_eq!(pause(&[&start], [Some("a"), Some("b")]), None);
        assert_eq!(pause(&[&join, &start], [Some("a"), Some("b")]), Some(1));
    }
}
