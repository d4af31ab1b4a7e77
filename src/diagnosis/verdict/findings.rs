//! The entry point of this stage: applies the rules to each partition of a group. The verdicts on members and on the
//! group are combined later, after the assessment has raised some of these.

use std::time::Duration;

use super::{Judgement, Owner, RuleInput, judge};
use crate::diagnosis::evidence::{ObservedGroup, PartitionView, RebalanceDuration, Thresholds};
use crate::diagnosis::tuning::COMPLETE;
use crate::model::{At, GroupState, Wall};

/// The time at which a group is judged, and the state of its rebalances then. A packed group keeps this, so that its rows
/// can be judged again.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct JudgementContext {
    pub now: At,
    /// This includes the wait for the second round of a cooperative rebalance.
    pub rebalancing: RebalanceDuration,
    /// Whether a rebalance storm seems to be over, although the number of recent rebalances is still at the threshold
    /// of `--storm` or above.
    pub has_rebalance_storm_subsided: bool,
    /// Whether the rebalance is younger than the jobs of the group's workers, and so may only wait for one to finish.
    pub may_rebalance_await_job: bool,
}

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
        rebalancing: rebalancing.or(group.wait_for_second_cooperative_round),
        may_rebalance_await_job: rebalancing.is_some_and(|(lasting, _)| lasting < job_time),
        has_rebalance_storm_subsided: group.rebalances.frequency.storm.is_some()
            && wall.is_some_and(|wall| is_stable_without_backlog(group, wall)),
    };
    PartitionFindings::in_context(group, context)
}

impl PartitionFindings {
    pub(crate) fn in_context(group: &ObservedGroup, context: JudgementContext) -> Self {
        let judge_partition = |row: &PartitionView| {
            judge(&RuleInput {
                row,
                ownership: partition_ownership(group, row, context),
                last_commit_age: group.last_commit_age,
                thresholds: Thresholds {
                    time_lag: group.thresholds.time_lag + row.time_lag_limit.retry_delay(),
                    ..group.thresholds
                },
                context,
            })
        };
        Self { context, by_partition: group.partitions.iter().map(judge_partition).collect() }
    }
}

/// Whether a partition is assigned to a member and, if not, why.
fn partition_ownership(group: &ObservedGroup, partition: &PartitionView, at: JudgementContext) -> Owner {
    match group.state {
        _ if partition.owner.is_some() => Owner::Member,
        _ if group.described_at.is_none() || at.rebalancing.is_some() => Owner::Unsettled,
        GroupState::Empty | GroupState::Dead => Owner::NoMembers { ever: !group.simple },
        _ if group.membership.member_count == 0 => Owner::NoMembers { ever: !group.simple },
        // lagtop does not know the full assignment of every member.
        _ if !group.membership.knows_all_assignments || group.membership.has_topics_known_only_by_id => {
            Owner::Unsettled
        }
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
