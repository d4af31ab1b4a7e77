//! What decides the verdict on a partition: current facts, and the history of its commit and of its log.

use std::time::Duration;

use super::Records;
use crate::diagnosis::evidence::{CommitSigns, Direction, PartitionLag, Rate, Thresholds, TimeLag};
use crate::diagnosis::rank::Severity;
use crate::model::At;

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

/// Everything that decides the verdict on a partition.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct PartitionSigns {
    pub now: At,
    pub lag: PartitionLag,
    pub owner: Owner,
    /// Whether the lag is a single record that may be a transaction marker.
    pub control_record: bool,
    /// How many records of the lag may not exist, because the topic is compacted or they may be transaction markers.
    pub doubtful: u64,
    /// How many offsets after the commit have no committed record. lagtop finds this out by fetching at the commit.
    pub without_records: u64,
    /// The number of records between the commit and the log end offset, even if the lag is measured only up to the last
    /// stable offset.
    pub to_end: u64,
    /// Records between the last stable offset and the end, which an open transaction holds back.
    pub open_transaction: u64,
    /// How long the oldest record of the open transaction has been waiting.
    pub open_for: TimeLag,
    pub time_lag: TimeLag,
    pub direction: Direction,
    pub written: Option<Rate>,
    /// The largest lag that is normal between two commits of a consumer that keeps up; `None` if the current lag is
    /// larger than that.
    pub in_flight: Option<u64>,
    pub commit: CommitSigns,
    /// Whether any partition of the group has a commit.
    pub group_commits: bool,
    /// A lower bound on the time since the group last committed in any partition.
    pub last_commit_age: Duration,
    /// How long the group has been rebalancing, and whether that duration is only a lower bound.
    pub rebalancing: Option<(Duration, bool)>,
    pub thresholds: Thresholds,
}

impl PartitionSigns {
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
        self.time_lag.estimate_from_produce_rate(self.unread_records().count, self.written)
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
        self.commit.owner_trend.unwrap_or(self.direction)
    }
}

/// Whether a partition is known to have no lag and a produce rate (`written`) of zero, so that its owner has nothing to
/// do there.
pub(crate) fn is_quiet(lag: PartitionLag, written: Option<Rate>) -> bool {
    let read = lag.records() == Some(0) || lag == PartitionLag::NoCommit { held: Some(0) };
    read && written.is_some_and(|rate| rate.per_second <= 0.0)
}
