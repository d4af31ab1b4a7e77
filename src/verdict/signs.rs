//! What decides the verdict on a partition: current facts, and the history of its commit and of its log.

use std::time::Duration;

use super::Records;
use crate::evidence::{CommitSigns, Direction, PartitionLag, Rate, Thresholds, TimeLag};
use crate::model::At;
use crate::rank::Severity;

/// The owner of a partition, if it is known.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Owner {
    /// The partition is assigned to a member.
    Member,
    /// The partition is unassigned although the group is at rest. `subscribed` means that a member subscribes to its
    /// topic, or that not all subscriptions are known.
    Nobody { subscribed: bool },
    /// The group has no members. `ever` means that it had some before.
    NoMembers { ever: bool },
    /// The group is rebalancing, or the owner cannot be known.
    #[default]
    Unsettled,
}

/// Everything that decides the verdict on a partition.
#[derive(Debug, Clone, Copy, Default)]
pub struct PartitionSigns {
    pub now: At,
    pub lag: PartitionLag,
    pub owner: Owner,
    /// Whether the lag is a single record that may be a transaction marker.
    pub control_record: bool,
    /// Records of the lag that may not exist.
    pub doubtful: u64,
    /// The number of offsets after the commit that have no committed record, according to a read at that place.
    pub without_records: u64,
    /// Records between the commit and the end, even if the lag ends at the last stable offset.
    pub to_end: u64,
    /// Records between the last stable offset and the end, which an open transaction holds back.
    pub open_transaction: u64,
    /// How long the oldest of them has been waiting.
    pub open_for: TimeLag,
    pub time_lag: TimeLag,
    pub direction: Direction,
    pub written: Option<Rate>,
    /// The most records that can be in flight between two commits. This is set if the lag is no larger.
    pub in_flight: Option<u64>,
    pub commit: CommitSigns,
    /// Whether any partition of the group has a commit.
    pub group_commits: bool,
    /// How long the group has been rebalancing, and whether it may be longer.
    pub rebalancing: Option<(Duration, bool)>,
    pub thresholds: Thresholds,
}

impl PartitionSigns {
    /// Records that the group has not read.
    pub(super) fn waiting(&self) -> Records {
        Records { count: self.lag.records().unwrap_or(0).into(), doubtful: self.doubtful.into() }
    }

    /// Whether its oldest record is known to be older than `--time-lag`.
    pub(super) fn is_late(&self) -> bool {
        self.time_lag.at_least() > Some(self.thresholds.time_lag)
    }

    /// Lag ÷ input, unless the age is known. That is no age: a burst of 40 minutes' input may be seconds old. So it keeps
    /// a group from being OK, but never pages.
    pub(super) fn estimate(&self) -> Option<Duration> {
        self.time_lag.estimate(self.waiting().count, self.written)
    }

    /// Whether it is known to exceed `--time-lag` or `--lag`. Below the limits, only loss is critical.
    pub(super) fn is_over_limit(&self) -> bool {
        self.is_late() || self.thresholds.lag.is_some_and(|most| self.waiting().count > most.into())
    }

    /// The severity of a commit that has stood still for this long.
    pub(super) fn severity_of_stop(&self, lasting: Duration) -> Severity {
        if self.is_over_limit() || lasting > self.thresholds.time_lag { Severity::Critical } else { Severity::Warn }
    }

    /// The trend that decides: the owner's, since a single partition's lag rises and falls with its turns.
    pub(super) fn direction(&self) -> Direction {
        self.commit.owner_trend.unwrap_or(self.direction)
    }
}

/// Whether a partition is known to be read to its end and to get no new records. Its owner has nothing to do there.
pub fn is_quiet(lag: PartitionLag, written: Option<Rate>) -> bool {
    let read = lag.records() == Some(0) || lag == PartitionLag::NoCommit { held: Some(0) };
    read && written.is_some_and(|rate| rate.per_second <= 0.0)
}
