//! The entry point of this stage: applies the rules to each partition of a group. The verdicts on members and on the
//! group are combined later, after the assessment has raised some of these.

use std::time::Duration;

use super::{
    Judgement, JudgementContext, Owner, PartitionSigns, RebalanceDuration, judge, judge_after_last_subscriber_left,
};
use crate::diagnosis::rebalances::membership::departed_last_subscriber;
use crate::diagnosis::tuning::COMPLETE;
use crate::diagnosis::view::{ObservedGroup, PartitionView};
use crate::model::{At, GroupState, Wall};

/// What the rules find in a group's partitions in one poll.
#[derive(Debug)]
pub(crate) struct PartitionFindings {
    pub context: JudgementContext,
    /// In the order of the group's partitions.
    pub by_partition: Vec<Judgement>,
}

/// `job_time` is how long a worker of the group may be busy with one record, and `started` the wall clock at time 0.
pub(crate) fn judge_partitions(
    group: &ObservedGroup,
    job_time: Duration,
    started: Option<Wall>,
    now: At,
) -> PartitionFindings {
    let wall = started.map(|started| started.at(now).plus(group.rebalances.clock_ahead.unwrap_or_default()));
    let rebalancing = ongoing_rebalance_duration(group);
    let context = JudgementContext {
        now,
        rebalancing,
        may_rebalance_await_job: rebalancing.is_some_and(|(lasting, _)| lasting < job_time),
        wait_for_second_cooperative_round: group.wait_for_second_cooperative_round,
        has_rebalance_storm_subsided: group.rebalances.frequency.storm.is_some()
            && wall.is_some_and(|wall| is_stable_without_backlog(group, wall)),
        membership: group.membership,
    };
    PartitionFindings::in_context(group, context)
}

impl PartitionFindings {
    pub(crate) fn in_context(group: &ObservedGroup, context: JudgementContext) -> Self {
        let judge_partition = |row: &PartitionView| {
            let signs = partition_facts_for_rules(group, row, context);
            let has_lost_listener = signs.owner == (Owner::Nobody { subscribed: false })
                && row.lag.records() > Some(0)
                && departed_last_subscriber(&row.topic, row.partition, &group.rebalances).is_some();
            let judgement = if has_lost_listener { judge_after_last_subscriber_left(&signs) } else { judge(&signs) };
            if context.may_rebalance_await_job { judgement.with_rebalance_awaiting_job() } else { judgement }
        };
        Self { context, by_partition: group.partitions.iter().map(judge_partition).collect() }
    }
}

/// Collects the facts about one partition that the verdict rules read.
fn partition_facts_for_rules(group: &ObservedGroup, partition: &PartitionView, at: JudgementContext) -> PartitionSigns {
    let (now, rebalancing) = (at.now, at.rebalancing());
    PartitionSigns {
        now,
        lag: partition.lag,
        owner: partition_ownership(group, partition, at),
        control_record: partition.control_record,
        doubtful: partition.doubtful,
        without_records: partition.without_records,
        to_end: partition.raw().and_then(|raw| u64::try_from(raw).ok()).unwrap_or(0),
        open_transaction: partition.open_transaction,
        open_for: partition.open_for,
        time_lag: partition.time_lag,
        direction: partition.direction,
        written: partition.rates.written,
        in_flight: partition
            .rates
            .in_flight
            .then(|| partition.rates.two_steps.max(partition.lag.records()).unwrap_or(0)),
        commit: partition.signs,
        group_commits: partition.signs.group_committed,
        last_commit_age: group.last_commit_age,
        rebalancing,
        thresholds: group.thresholds,
    }
}

/// Whether a partition is assigned to a member and, if not, why.
fn partition_ownership(group: &ObservedGroup, partition: &PartitionView, at: JudgementContext) -> Owner {
    match group.state {
        _ if partition.owner.is_some() => Owner::Member,
        _ if group.described_at.is_none() || at.rebalancing().is_some() => Owner::Unsettled,
        GroupState::Empty | GroupState::Dead => Owner::NoMembers { ever: !group.simple },
        _ if at.membership.member_count == 0 => Owner::NoMembers { ever: !group.simple },
        // lagtop does not know the full assignment of every member.
        _ if !at.membership.knows_all_assignments || at.membership.has_topics_known_only_by_id => Owner::Unsettled,
        GroupState::Stable => Owner::Nobody { subscribed: partition.subscribed.unwrap_or(true) },
        _ => Owner::Unsettled,
    }
}

/// How long the group has been rebalancing; `None` if it is not.
fn ongoing_rebalance_duration(group: &ObservedGroup) -> RebalanceDuration {
    let moving = group.state.is_assigning() || group.state == GroupState::Reconciling;
    let ongoing = group.rebalances.ongoing.as_ref();
    moving.then(|| ongoing.map_or((Duration::ZERO, true), |ongoing| (ongoing.lasting, ongoing.at_least)))
}

/// Whether a group is Stable, has not rebalanced for a minute, and has no backlog.
fn is_stable_without_backlog(group: &ObservedGroup, now: Wall) -> bool {
    group.state == GroupState::Stable
        && group.rebalances.list.first().is_none_or(|last| now.since(last.ended) > COMPLETE)
        && group.partitions.iter().all(|row| row.signs.owner_trend.is_none())
}
