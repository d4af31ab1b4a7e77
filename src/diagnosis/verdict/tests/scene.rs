//! The facts that the rules read about a partition, side by side, so that a test can vary one of them in one line.

use std::time::Duration;

use crate::diagnosis::evidence::{
    CommitSigns, Direction, PartitionEvidence, PartitionLag, PartitionRates, PartitionView, Rate, RebalanceDuration,
    Thresholds, TimeLag,
};
use crate::diagnosis::verdict::{self, Judgement, JudgementContext, Owner, RuleInput};
use crate::model::At;

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Scene {
    pub now: At,
    pub lag: PartitionLag,
    pub owner: Owner,
    pub control_record: bool,
    /// The records between the commit and the log end.
    pub to_end: i64,
    pub open_transaction: u64,
    pub open_for: TimeLag,
    pub time_lag: TimeLag,
    pub direction: Direction,
    pub written: Option<Rate>,
    pub consumed: Option<Rate>,
    /// The records of two commits, if the lag is only in flight.
    pub in_flight: Option<u64>,
    pub commit: CommitSigns,
    pub group_commits: bool,
    pub last_commit_age: Duration,
    pub rebalancing: RebalanceDuration,
    pub thresholds: Thresholds,
}

pub(super) fn judge(scene: &Scene) -> Judgement {
    let Scene { now, rebalancing, written, consumed, in_flight, .. } = *scene;
    let evidence = PartitionEvidence {
        lag: scene.lag,
        lag_may_be_transaction_marker: scene.control_record,
        records_behind_open_transaction: scene.open_transaction,
        open_transaction_age: scene.open_for,
        time_lag: scene.time_lag,
        lag_trend: scene.direction,
        rates: PartitionRates {
            written,
            consumed,
            in_flight: in_flight.is_some(),
            two_steps: in_flight,
            ..PartitionRates::default()
        },
        signs: CommitSigns { group_committed: scene.group_commits, ..scene.commit },
        ..PartitionEvidence::default()
    };
    verdict::judge(&RuleInput {
        row: &PartitionView { commit: Some(0), end: Some(scene.to_end), evidence, ..PartitionView::default() },
        ownership: scene.owner,
        last_commit_age: scene.last_commit_age,
        thresholds: scene.thresholds,
        context: JudgementContext { now, rebalancing, ..JudgementContext::default() },
    })
}
