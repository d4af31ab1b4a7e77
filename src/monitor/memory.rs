//! What the monitor remembers about a group between snapshots.

use super::events::Reported;
use super::pairing::LatePartitions;
use super::plan::PlanMemory;
use super::progress::GroupProgress;
use super::standing::VerdictSince;
use crate::health::Samples;
use crate::health::lag_rise::FlowHistory;
use crate::model::At;

#[derive(Debug, Clone, Default)]
pub(super) struct GroupMemory {
    /// Samples of the total lag, and a hash of the partitions that it covers.
    pub lags: Samples,
    pub summed: u64,
    /// When the description was last checked for rebalances.
    pub polled: Option<At>,
    pub flow: FlowHistory,
    pub progress: GroupProgress,
    pub late: LatePartitions,
    /// Where a backfill began, and since when its last verdict holds.
    pub lived_since: Option<At>,
    pub standing: Option<VerdictSince>,
    pub events: Reported,
    pub plan: PlanMemory,
}
