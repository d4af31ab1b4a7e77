//! What decides the verdict on a partition: current facts, and the history of its commit and of its log.

use std::ops::Deref;
use std::time::Duration;

use super::{JudgementContext, Records};
use crate::diagnosis::evidence::{Direction, PartitionLag, PartitionView, Rate, Thresholds};
use crate::diagnosis::rank::Severity;

/// Whether a partition is assigned to a member, and if not, why.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Owner {
    /// The partition is assigned to a member.
    Member,
    /// The partition is unassigned although the group is not rebalancing. `subscribed` means that a member subscribes
    /// to the topic, or that not all subscriptions are known.
    Nobody { subscribed: bool },
    /// The group has no members. `ever` means that the group has had members before.
    NoMembers { ever: bool },
    /// The group is rebalancing, or the owner cannot be known.
    #[default]
    Unsettled,
}

/// A partition's row, to which this dereferences, with the facts about its group that the rules need.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RuleInput<'a> {
    pub row: &'a PartitionView,
    pub ownership: Owner,
    /// A lower bound on the time since the group last committed in any partition.
    pub last_commit_age: Duration,
    pub thresholds: Thresholds,
    pub context: JudgementContext,
}

impl Deref for RuleInput<'_> {
    type Target = PartitionView;

    fn deref(&self) -> &PartitionView {
        self.row
    }
}

impl RuleInput<'_> {
    /// The number of records between the commit and the log end offset, even if the lag is measured only up to the last
    /// stable offset.
    pub(super) fn records_to_log_end(&self) -> u64 {
        self.raw().and_then(|raw| u64::try_from(raw).ok()).unwrap_or(0)
    }

    /// The largest lag that is normal between two commits of a consumer that keeps up; `None` if the current lag is
    /// larger than that.
    pub(super) fn in_flight_limit(&self) -> Option<u64> {
        self.rates.in_flight.then(|| self.rates.two_steps.max(self.lag.records()).unwrap_or(0))
    }

    /// The partition's lag: the records that the group has not read.
    pub(super) fn unread_records(&self) -> Records {
        Records { count: self.lag.records().unwrap_or(0).into(), doubtful: self.doubtful.into() }
    }

    /// Whether the partition's oldest unread record is known to be older than `--time-lag`.
    pub(super) fn exceeds_time_lag_limit(&self) -> bool {
        self.time_lag.at_least() > Some(self.thresholds.time_lag)
    }

    /// An estimate of the time lag: the lag divided by the produce rate; `None` if the age of the oldest unread record
    /// is known. The estimate can be far too high after a burst of records, so it keeps a group from being OK, but
    /// never makes it critical.
    pub(super) fn time_lag_estimated_from_produce_rate(&self) -> Option<Duration> {
        self.time_lag.estimate_from_produce_rate(self.unread_records().count, self.rates.written)
    }

    /// Whether the partition is known to exceed `--time-lag` or `--lag`. Below these limits, only a loss of records is
    /// critical.
    pub(super) fn exceeds_lag_or_time_lag_limit(&self) -> bool {
        self.exceeds_time_lag_limit()
            || self.thresholds.lag.is_some_and(|most| self.unread_records().count > most.into())
    }

    /// The severity of a committed offset that has stopped advancing. `lasting` is how long the offset has been
    /// unchanged.
    pub(super) fn severity_of_stalled_commit(&self, lasting: Duration) -> Severity {
        if self.exceeds_lag_or_time_lag_limit() || lasting > self.thresholds.time_lag {
            Severity::Critical
        } else {
            Severity::Warn
        }
    }

    /// Whether the lag rises or falls. The trend of the owner's total lag counts if it is known, because a consumer
    /// reads its partitions in turns, which makes the lag of each swing.
    pub(super) fn owner_or_partition_lag_trend(&self) -> Direction {
        self.signs.owner_trend.unwrap_or(self.lag_trend)
    }
}

/// Whether a partition is known to have no lag and a produce rate (`written`) of zero, so that its owner has nothing to
/// do there.
pub(crate) fn is_quiet(lag: PartitionLag, written: Option<Rate>) -> bool {
    let read = lag.records() == Some(0) || lag == PartitionLag::NoCommit { held: Some(0) };
    read && written.is_some_and(|rate| rate.per_second <= 0.0)
}
