//! Whether the records of a partition are late, and which way its backlog goes.

use crate::health::evidence::Limit;
use crate::health::verdict::{Distance, Position, Silence, Uncommitted};
use crate::health::{AgeTrend, Direction, Reason, TimeLag, Verdict};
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

    /// `row` has the findings of the rules, which know what an offset may hold instead of a record.
    pub(super) fn of(row: &PartitionView, limit: Limit) -> Self {
        let has_no_record = row.judgement.reasons.iter().any(|finding| match finding.reason {
            Reason::Distance(Distance::CaughtUp)
            | Reason::Unreadable(_)
            | Reason::Unused(_)
            | Reason::Position(Position::PastEnd { .. })
            // A client that commits one too low has read it.
            | Reason::Silence(Silence::LastRecord { .. }) => true,
            Reason::Uncommitted(Uncommitted::NoCommit { .. }) => row.time_lag == TimeLag::Unknown,
            _ => false,
        });
        if has_no_record || row.control_record {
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
