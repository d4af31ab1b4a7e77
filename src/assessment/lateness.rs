//! The one definition of late records, and which way their backlog goes. It reads offsets and ages, and excuses nothing.

use std::time::Duration;

use crate::evidence::{AgeTrend, Direction, PartitionEvidence, PartitionLag, TimeLag};
use crate::rank::Verdict;
use crate::view::PartitionView;

/// The records that a group has not read in some partitions, and the age of the oldest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Waiting {
    pub records: u128,
    pub age: TimeLag,
}

impl Waiting {
    /// Unlike a lag, it counts an abandoned topic, and what has arrived in a partition without a commit.
    pub(super) fn of(evidence: &PartitionEvidence) -> Self {
        Self { records: evidence.lag.behind().unwrap_or(evidence.uncommitted).into(), age: evidence.time_lag }
    }

    pub(super) fn and(self, other: Self) -> Self {
        Self { records: self.records + other.records, age: TimeLag::longest([self.age, other.age]) }
    }
}

/// The worst comes last.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Lateness {
    /// No record is known to wait.
    NothingWaits,
    OnTime,
    /// The age is not known, or only a lower bound within the limit.
    #[default]
    Unknown,
    /// The same, but lag ÷ input is beyond the limit. That needs an excuse, and never pages.
    Estimated,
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

    /// Compares a partition with a limit on the age, and with `--lag`.
    pub(super) fn of(row: &PartitionView, evidence: &PartitionEvidence, limit: Duration, most: Option<u64>) -> Self {
        let has_no_record = match row.lag {
            PartitionLag::TopicGone
            | PartitionLag::PartitionGone
            | PartitionLag::PastEnd { .. }
            | PartitionLag::NoCommit { held: Some(0) }
            | PartitionLag::NotInitialised { held: Some(0) } => true,
            PartitionLag::NoCommit { .. } => row.time_lag == TimeLag::Unknown && row.signs.group_committed,
            lag => lag.behind().is_some_and(|records| records <= row.without_records),
        };
        let Waiting { records, age } = Waiting::of(evidence);
        if has_no_record || row.control_record {
            Self::NothingWaits
        } else if age.at_least() > Some(limit) || most.is_some_and(|most| records > most.into()) {
            Self::Late(Trend::of(row))
        } else if row.rates.in_flight || age.is_at_most(limit) {
            Self::OnTime
        } else if row.lag.behind().and_then(|lag| age.estimate(lag.into(), row.rates.written)) > Some(limit) {
            Self::Estimated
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
