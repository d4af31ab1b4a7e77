//! The few facts about members, partitions and plans that scenes vary.

use std::time::Duration;

use crate::assign::Assignor;
use crate::diagnosis::evidence::{
    CommitSigns, Drain, MemberForecast, PartitionEvidence, PartitionLag, PartitionRates, PartitionView, Rate, TimeLag,
};
use crate::diagnosis::evidence::{LossDeadline, Retention};
use crate::diagnosis::forecast::{LagSum, MemberView};
use crate::diagnosis::plan::{Outcome, PlanOption, PlannedChange};
use crate::diagnosis::rebalances::IdleReason;
use crate::model::At;
use crate::model::Name;

/// The best other assignment that the group can have.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Plan {
    pub assignor: Assignor,
    pub moves: usize,
    /// The largest lag of a member, now and under the plan.
    pub largest: (u128, u128),
    pub drain: Drain,
    /// Whether the plan is worth its moves.
    pub gains: bool,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Member {
    /// What the member is called on screens.
    pub label: Name,
    /// Why it has no partitions, if it has none.
    pub idle: Option<IdleReason>,
    /// Whether that assumes that all members subscribe to the same topics.
    pub idle_assumed: bool,
    /// Its throughput while it had a backlog, in records per second.
    pub capacity: Option<f64>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Partition {
    pub topic: Name,
    pub number: i32,
    pub lag: PartitionLag,
    /// The index of the member that has it.
    pub owner: Option<usize>,
    pub commit: Option<i64>,
    pub start: Option<i64>,
    pub end: Option<i64>,
    /// Last stable offset.
    pub stable: Option<i64>,
    /// How long a transaction has been open.
    pub open_for: TimeLag,
    /// Records per second.
    pub written: Option<f64>,
    pub consumed: Option<f64>,
    pub time_to_loss: Option<Duration>,
    pub retention: Retention,
}

impl Member {
    pub(super) fn to_view(&self) -> MemberView {
        let Self { ref label, idle, idle_assumed, capacity } = *self;
        MemberView { id: label.clone(), idle, idle_assumed, capacity, ..MemberView::default() }
    }
}

impl Partition {
    pub(super) fn to_view(&self) -> PartitionView {
        let Self { number: partition, lag, owner, commit, start, end, stable, open_for, time_to_loss, .. } = *self;
        let [written, consumed] =
            [self.written, self.consumed].map(|rate| Some(Rate { per_second: rate?, ..Rate::default() }));
        PartitionView {
            topic: self.topic.clone(),
            partition,
            owner,
            commit,
            start,
            end,
            stable,
            evidence: PartitionEvidence {
                lag,
                open_transaction_age: open_for,
                signs: CommitSigns {
                    loss_deadline: time_to_loss.map(|time| LossDeadline::From(At(0).plus(time))),
                    ..CommitSigns::default()
                },
                rates: PartitionRates { written, consumed, ..PartitionRates::default() },
                ..PartitionEvidence::default()
            },
            ..PartitionView::default()
        }
    }
}

/// The options of leaving a group with this drain time as it is, and of applying its plan.
pub(super) fn options(drain: Drain, plan: Option<&Plan>) -> Vec<PlanOption> {
    let forecast = |drain| MemberForecast { drain, assumed: false };
    let exact = |records| LagSum { records, is_lower_bound: false };
    let largest_lag = plan.map_or(0, |plan| plan.largest.0);
    let leave = PlanOption { drain: forecast(drain), largest_member_lag: exact(largest_lag), ..PlanOption::default() };
    let plan = plan.filter(|plan| plan.gains).map(|plan| PlanOption {
        change: PlannedChange::Assignor(plan.assignor, 0),
        drain: forecast(plan.drain),
        largest_member_lag: exact(plan.largest.1),
        moved_partition_count: plan.moves,
        is_based_on_rates: true,
        outcome: Outcome::Helps,
        ..PlanOption::default()
    });
    std::iter::once(leave).chain(plan).collect()
}
