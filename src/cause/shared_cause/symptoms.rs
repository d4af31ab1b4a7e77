//! From a group's view to the symptoms that the search for shared causes reads.

use std::collections::BTreeSet;

use super::{Affected, Commits, Symptoms};
use crate::assessment::Ground;
use crate::cause::lag_rise::RiseCause;
use crate::evidence::{PartitionLag, Rate, TimeLag};
use crate::model::{At, Name, Wall};
use crate::rank::{Severity, Verdict};
use crate::tuning::OVERTAKEN_BY;
use crate::verdict::rules;
use crate::view::host;
use crate::view::{GroupView, PartitionView};

/// `None` for a group that is well. `started` is our wall clock at the stream's time 0.
pub(crate) fn of(group: &GroupView, now: At, started: Option<Wall>) -> Option<Symptoms> {
    if group.assessment().ground == Ground::Starved {
        return Some(Symptoms { is_starved: true, ..Symptoms::default() });
    }
    let may_wait = group.time_lag.at_least() >= Some(OVERTAKEN_BY) || group.totals.no_leader > 0;
    if !may_wait || group.is_dormant() || group.judgement.verdict == Verdict::CatchingUp {
        return None;
    }
    let (affected, others): (Vec<_>, Vec<_>) = group.partitions.iter().partition(|it| is_affected(it));
    affected.first()?;
    let is_in_trouble = group.judgement.severity <= Severity::Warn;
    let is_proven_stop =
        is_in_trouble && matches!(group.judgement.verdict, Verdict::Stopped | Verdict::Stalled | Verdict::Rebalancing);
    let opened = group.incident().map(|incident| incident.began);
    // A group that was late before it stood still may only be in a long batch.
    let stopped = affected.iter().filter_map(|it| stopped_since(it, now)).min();
    let stopped = stopped.filter(|at| is_proven_stop || opened.is_none_or(|opened| opened >= *at));
    let rise = group.lag_rise.as_ref().filter(|_| stopped.is_none() && !is_proven_stop);
    let commits = match group.last_commit_age >= OVERTAKEN_BY {
        true if is_proven_stop || stopped.is_some() => Commits::StandStill,
        _ if group.partitions.iter().any(|it| it.signs.has_moved) => Commits::Move,
        _ => Commits::Unseen,
    };
    let (hosts, well_hosts) = hosts(group, &affected);
    let partitions = affected.iter().map(|it| Affected {
        topic: it.topic.clone(),
        partition: it.partition,
        leader: it.leader,
        stopped_at: it.commit.filter(|_| stands_still(it)),
    });
    Some(Symptoms {
        is_in_trouble,
        is_proven_stop,
        is_starved: false,
        onset: stopped.or_else(|| Some(started?.when(rise.filter(|it| it.before.is_some())?.began))),
        commits,
        // A consumer that assigns itself is no member, and depends on the brokers like one.
        has_members: !group.members.is_empty() || group.simple,
        has_more_input: rise.is_some_and(|it| matches!(it.cause, RiseCause::InputUp | RiseCause::Burst)),
        coordinator: group.coordinator,
        partitions: partitions.collect(),
        well_leaders: others
            .iter()
            .filter(|it| is_read(it.rates.consumed, it.time_lag))
            .filter_map(|it| it.leader)
            .collect(),
        hosts,
        well_hosts,
    })
}

/// Whether a monitor that has watched for longer could find symptoms in a group. In a preview, the age of records that arrived
/// since its last sample is unknown. Those are young, so only an unknown lag counts.
pub(crate) fn may_have_any(group: &GroupView) -> bool {
    group.time_lag.at_least() >= Some(OVERTAKEN_BY)
        || group.totals.at_least()
        || group.assessment().ground == Ground::Starved
}

/// Whether records are being read. A first look has no rates, but a young lag shows it, too.
pub(crate) fn is_read(consumed: Option<Rate>, age: TimeLag) -> bool {
    consumed.is_some_and(|rate| rate.per_second > 0.0)
        || matches!(age, TimeLag::Known { time, .. } if time < OVERTAKEN_BY)
}

fn stands_still(partition: &PartitionView) -> bool {
    partition.signs.stalled_for >= OVERTAKEN_BY && !partition.rates.in_flight && !partition.signs.in_turn
}

fn is_affected(partition: &PartitionView) -> bool {
    // All readers stop at an open transaction, and neither that record nor its broker is at fault.
    if partition.judgement.lead().is_some_and(|lead| *lead.reason.declaration() == rules::OPEN_TRANSACTION) {
        return false;
    }
    let (severity, verdict) = partition.judgement.rank();
    let is_late = severity <= Severity::Warn
        && verdict != Verdict::Rewound
        && partition.time_lag.at_least() >= Some(OVERTAKEN_BY);
    let waits = is_late || (stands_still(partition) && partition.signs.run_period.is_none());
    matches!(partition.lag, PartitionLag::NoLeader) || (waits && partition.leader.is_some())
}

/// If its commit has not moved since lagtop began to watch, the age of its oldest record shows when it stopped.
fn stopped_since(partition: &PartitionView, now: At) -> Option<At> {
    match partition.time_lag {
        _ if partition.signs.has_moved => stands_still(partition).then(|| now.minus(partition.signs.stalled_for)),
        TimeLag::Known { time, .. } => Some(now.minus(time)),
        _ => None,
    }
}

/// The hosts of the members with an affected partition, and of the others. A group without members has its last ones.
fn hosts(group: &GroupView, affected: &[&PartitionView]) -> (Vec<Name>, Vec<Name>) {
    if group.members.is_empty() {
        let last = group.rebalances.list.iter().find(|it| it.gone.count > 0);
        return (last.iter().flat_map(|it| &it.gone.list).filter_map(|it| host(&it.who.host)).collect(), Vec::new());
    }
    let owners: BTreeSet<usize> = affected.iter().filter_map(|it| it.owner).collect();
    let of = |is_affected: bool| {
        let members = group.members.iter().enumerate().filter(|(_, it)| !it.is_idle());
        members
            .filter(|(index, _)| owners.contains(index) == is_affected)
            .filter_map(|(_, it)| host(&it.host))
            .collect()
    };
    (of(true), of(false))
}
