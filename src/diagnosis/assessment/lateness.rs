//! The one definition of late records, and the trend of a late backlog. This file only compares offsets and ages with a
//! limit. Excuses are applied afterwards.

use std::time::Duration;

use super::judged::JudgedRow;
use crate::diagnosis::evidence::{AgeTrend, Direction, PartitionEvidence, PartitionLag, TimeLag};
use crate::diagnosis::rank::Verdict;

/// The records that a group has not read in some partitions, and the age of the oldest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct UnreadRecords {
    pub records: u128,
    pub oldest_record_age: TimeLag,
}

impl UnreadRecords {
    /// The unread records of one partition. Unlike the lag, they include the records of an abandoned topic, and those
    /// that arrived in a partition without a commit.
    pub(super) fn of(evidence: &PartitionEvidence) -> Self {
        Self {
            records: evidence.lag.behind().unwrap_or(evidence.unread_records_without_commit).into(),
            oldest_record_age: evidence.time_lag,
        }
    }

    /// Adds the record counts, and keeps the greater age.
    pub(super) fn combine(self, other: Self) -> Self {
        Self {
            records: self.records + other.records,
            oldest_record_age: TimeLag::longest([self.oldest_record_age, other.oldest_record_age]),
        }
    }
}

/// Whether a partition's unread records exceed the limit on their age or number. Ordered from best to worst.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Lateness {
    /// The partition has no unread records, as far as lagtop knows.
    NothingWaits,
    OnTime,
    /// The age of the oldest unread record is unknown, or only a lower bound is known that is within the limit.
    #[default]
    Unknown,
    /// The age is not known to exceed the limit, but its estimate (lag ÷ produce rate) does. Without an excuse this is
    /// a warning. It is never critical.
    Estimated,
    Late(BacklogTrend),
}

/// How the backlog of a late partition develops. Ordered from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum BacklogTrend {
    Draining,
    Steady,
    Undecided,
    Growing,
    /// The committed offset does not advance.
    Stopped,
}

impl Lateness {
    pub(super) fn is_late(self) -> bool {
        matches!(self, Self::Late(_))
    }

    /// Classifies a partition as late if its oldest unread record is older than `limit`, or if it has more than
    /// `max_records` unread records (the `--lag` setting).
    pub(super) fn of(row: JudgedRow<'_>, limit: Duration, max_records: Option<u64>) -> Self {
        let has_no_record = match row.lag {
            PartitionLag::TopicGone
            | PartitionLag::PartitionGone
            | PartitionLag::PastEnd { .. }
            | PartitionLag::NoCommit { held: Some(0) }
            | PartitionLag::NotInitialised { held: Some(0) } => true,
            PartitionLag::NoCommit { .. } => row.time_lag == TimeLag::Unknown && row.signs.group_committed,
            lag => lag.behind().is_some_and(|records| records <= row.without_records),
        };
        let UnreadRecords { records, oldest_record_age: age } = UnreadRecords::of(&row);
        if has_no_record || row.lag_may_be_transaction_marker {
            Self::NothingWaits
        } else if row.signs.awaits_fetch {
            Self::Unknown
        } else if age.at_least() > Some(limit) || max_records.is_some_and(|max| records > max.into()) {
            Self::Late(BacklogTrend::of(row))
        } else if row.rates.in_flight || age.is_at_most(limit) {
            Self::OnTime
        } else if row.lag.behind().and_then(|lag| age.estimate_from_produce_rate(lag.into(), row.rates.written))
            > Some(limit)
        {
            Self::Estimated
        } else {
            Self::Unknown
        }
    }
}

impl BacklogTrend {
    fn of(row: JudgedRow<'_>) -> Self {
        match (row.judgement.verdict, row.signs.age_trend, row.signs.owner_trend) {
            (Verdict::Stopped | Verdict::Stalled, ..) => Self::Stopped,
            (_, Some(AgeTrend::Growing), _) => Self::Growing,
            (_, Some(AgeTrend::Steady(_)), _) => Self::Steady,
            (.., Some(Direction::Falling)) => Self::Draining,
            _ => Self::Undecided,
        }
    }
}
