//! Whether the records of a partition are late, and which way its backlog goes.

use super::excuse::may_owe_nothing;
use crate::health::evidence::Limit;
use crate::health::{AgeTrend, Direction, PartitionLag, TimeLag, Verdict};
use crate::monitor::view::PartitionView;

/// The worst comes last.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Lateness {
    /// No record is known to wait that a consumer could read.
    NothingWaits,
    OnTime,
    /// The age is not known, or only a lower bound within the limit.
    #[default]
    Unknown,
    Late(Trend),
}

/// The worst comes last.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Trend {
    Draining,
    Steady,
    Undecided,
    Growing,
    /// Its commit does not move.
    Stopped,
}

impl Lateness {
    pub(super) fn is_late(self) -> bool {
        matches!(self, Self::Late(_))
    }

    pub(super) fn of(row: &PartitionView, limit: Limit) -> Self {
        let has_no_record = match row.lag {
            PartitionLag::TopicGone
            | PartitionLag::PartitionGone
            | PartitionLag::PastEnd { .. }
            | PartitionLag::NoCommit { held: Some(0) }
            | PartitionLag::NotInitialised { held: Some(0) } => true,
            PartitionLag::NoCommit { .. } => row.time_lag == TimeLag::Unknown && row.signs.group_committed,
            lag => lag.records().is_some_and(|records| records <= row.without_records),
        };
        if has_no_record || row.control_record || may_owe_nothing(row) {
            Self::NothingWaits
        } else if row.rates.in_flight || row.time_lag.is_at_most(limit.time()) {
            Self::OnTime
        } else if row.time_lag.at_least() > Some(limit.time()) {
            Self::Late(Trend::of(row))
        } else {
            Self::Unknown
        }
    }
}

impl Trend {
    fn of(row: &PartitionView) -> Self {
        match (row.judgement.verdict, row.signs.age_trend, row.signs.owner_trend) {
            (Verdict::Stopped | Verdict::Stalled, ..) => Self::Stopped,
            (_, Some(AgeTrend::Growing), _) => Self::Growing,
            (_, Some(AgeTrend::Steady(_)), _) => Self::Steady,
            (.., Some(Direction::Falling)) => Self::Draining,
            _ => Self::Undecided,
        }
    }
}
