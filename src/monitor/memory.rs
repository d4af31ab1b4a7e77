//! What the monitor remembers about a group between snapshots.

use super::events::Reported;
use super::lag_curve::LagCurve;
use super::pairing::LatePartitions;
use super::plan::HeldFigures;
use super::rest::Rest;
use super::standing::VerdictSince;
use crate::health::evidence::Tracker;
use crate::health::incident::Incidents;
use crate::health::lag_rise::FlowHistory;
use crate::model::At;

#[derive(Debug, Clone, Default)]
pub(super) struct GroupMemory {
    pub lags: LagCurve,
    /// When the description was last checked for rebalances.
    pub polled: Option<At>,
    pub flow: FlowHistory,
    pub late: LatePartitions,
    pub tracker: Tracker,
    pub incidents: Incidents,
    /// Where a backfill began.
    pub lived_since: Option<At>,
    pub standing: VerdictSince,
    pub events: Reported,
    pub plan: Option<HeldFigures>,
    pub rest: Option<Box<Rest>>,
}
