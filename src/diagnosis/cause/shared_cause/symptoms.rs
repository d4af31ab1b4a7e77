//! Reduces a group's view to the symptoms that the search for shared causes compares.

use std::collections::BTreeSet;

use super::{AffectedPartition, CommitProgress, Symptoms};
use crate::diagnosis::assessment::{AssessedGroup, JudgedRow, SeverityReason};
use crate::diagnosis::cause::lag_rise::{LagRise, RiseCause};
use crate::diagnosis::evidence::{PartitionLag, PartitionView, Rate, TimeLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::member_name::host_without_leading_slash;
use crate::diagnosis::tuning::MIN_OVERTAKING_LEAD;
use crate::diagnosis::verdict::rules;
use crate::model::{At, Name, Wall};

/// Returns the group's symptoms, or `None` if the group is healthy. `started` is the wall-clock time at which
/// monitoring began.
pub(crate) fn symptoms_of_group(
    group: &AssessedGroup,
    lag_rise: Option<&LagRise>,
    now: At,
    started: Option<Wall>,
) -> Option<Symptoms> {
    let AssessedGroup { judgement, reasoning, .. } = group;
    if reasoning.severity_reason == SeverityReason::Starved {
        return Some(Symptoms { reads_topic_under_min_isr: true, ..Symptoms::default() });
    }
    let may_wait = group.time_lag.at_least() >= Some(MIN_OVERTAKING_LEAD) || group.totals.no_leader > 0;
    if !may_wait || judgement.is_dormant() || judgement.verdict == Verdict::CatchingUp {
        return None;
    }
    let (affected, others): (Vec<_>, Vec<_>) = group.rows().partition(|row| is_partition_in_trouble(*row));
    affected.first()?;
    let is_in_trouble = judgement.severity <= Severity::Warn;
    let has_provably_stopped =
        is_in_trouble && matches!(judgement.verdict, Verdict::Stopped | Verdict::Stalled | Verdict::Rebalancing);
    let opened = group.incident().map(|incident| incident.began);
    // A group that was late before it stood still may only be in a long batch.
    let stopped = affected.iter().filter_map(|partition| commit_stalled_since(partition, now)).min();
    let stopped = stopped.filter(|at| has_provably_stopped || opened.is_none_or(|opened| opened >= *at));
    let rise = if stopped.is_none() && !has_provably_stopped { lag_rise } else { None };
    let commits = match group.last_commit_age >= MIN_OVERTAKING_LEAD {
        true if has_provably_stopped || stopped.is_some() => CommitProgress::StandStill,
        _ if group.partitions.iter().any(|partition| partition.signs.has_moved) => CommitProgress::Move,
        _ => CommitProgress::Unseen,
    };
    let (hosts, healthy_hosts) = affected_and_healthy_hosts(group, &affected);
    let partitions = affected.iter().map(|partition| AffectedPartition {
        topic: partition.topic.clone(),
        partition: partition.partition,
        leader: partition.leader,
        stopped_at_offset: if is_commit_stalled(partition) { partition.commit } else { None },
    });
    Some(Symptoms {
        is_in_trouble,
        has_provably_stopped,
        reads_topic_under_min_isr: false,
        trouble_began_at: stopped
            .or_else(|| Some(started?.when(rise.filter(|rise| rise.rates_before.is_some())?.began))),
        commit_progress: commits,
        // A consumer that assigns itself is no member, and depends on the brokers like one.
        has_members: !group.members.is_empty() || group.simple,
        has_input_risen: rise.is_some_and(|rise| matches!(rise.cause, RiseCause::InputUp | RiseCause::Burst)),
        coordinator: group.coordinator,
        affected_partitions: partitions.collect(),
        leaders_of_healthy_partitions: others
            .iter()
            .filter(|partition| is_being_consumed(partition.rates.consumed, partition.time_lag))
            .filter_map(|partition| partition.leader)
            .collect(),
        hosts_of_affected_members: hosts,
        healthy_hosts,
    })
}

/// Whether records are being consumed: the consume rate is positive, or the oldest unread record is recent. The second
/// test is needed because the first poll has no rates yet.
pub(crate) fn is_being_consumed(consumed: Option<Rate>, age: TimeLag) -> bool {
    consumed.is_some_and(|rate| rate.per_second > 0.0)
        || matches!(age, TimeLag::Known { time, .. } if time < MIN_OVERTAKING_LEAD)
}

fn is_commit_stalled(partition: &PartitionView) -> bool {
    partition.signs.stalled_for >= MIN_OVERTAKING_LEAD && !partition.rates.in_flight && !partition.signs.in_turn
}

fn is_partition_in_trouble(partition: JudgedRow<'_>) -> bool {
    // All readers stop at an open transaction, and neither that record nor its broker is at fault.
    if partition.judgement.lead().is_some_and(|lead| *lead.reason.rule_definition() == rules::OPEN_TRANSACTION) {
        return false;
    }
    let (severity, verdict) = partition.judgement.rank();
    let is_late = severity <= Severity::Warn
        && verdict != Verdict::Rewound
        && partition.time_lag.at_least() >= Some(MIN_OVERTAKING_LEAD);
    let waits = is_late || (is_commit_stalled(&partition) && partition.signs.run_period.is_none());
    matches!(partition.lag, PartitionLag::NoLeader) || (waits && partition.leader.is_some())
}

/// When the partition's commit stopped advancing. If it has not moved since lagtop began to watch, the age of the
/// oldest unread record gives the time.
fn commit_stalled_since(partition: &PartitionView, now: At) -> Option<At> {
    match partition.time_lag {
        _ if partition.signs.has_moved => is_commit_stalled(partition).then(|| now.minus(partition.signs.stalled_for)),
        TimeLag::Known { time, .. } => Some(now.minus(time)),
        _ => None,
    }
}

/// Returns the hosts of the members with an affected partition, and the hosts of the other active members. For an empty
/// group, the members that left last count as affected.
fn affected_and_healthy_hosts(group: &AssessedGroup, affected: &[JudgedRow<'_>]) -> (Vec<Name>, Vec<Name>) {
    if group.members.is_empty() {
        let last = group.rebalances.list.iter().find(|rebalance| rebalance.gone.count > 0);
        return (
            last.iter()
                .flat_map(|rebalance| &rebalance.gone.list)
                .filter_map(|gone| host_without_leading_slash(gone.who.named_host()))
                .collect(),
            Vec::new(),
        );
    }
    let owners: BTreeSet<usize> = affected.iter().filter_map(|partition| partition.owner).collect();
    let of = |is_affected: bool| {
        let members = group.members.iter().enumerate().filter(|(_, member)| !member.is_idle());
        members
            .filter(|(index, _)| owners.contains(index) == is_affected)
            .filter_map(|(_, member)| host_without_leading_slash(member.named_host()))
            .collect()
    };
    (of(true), of(false))
}
