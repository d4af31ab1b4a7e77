//! Where a group stands with its backlog, and whether that has paged. [`Recovery::next`] makes every transition.
//!
//! This state outlasts members, restarts, rewinds and rebalances, so it is what holds a group to its forecast.
//!
//! # Example
//!
//! A group pages with a backlog of 6,000 records. Its members then gain 20 records a second for a minute, which suspends
//! the page. Each new low of the backlog renews the promise. If the lowest was 4,000, and a minute later more than 3,400
//! records wait (plus what commits can hide), the promise is broken. The page returns, and stays until another recovery
//! has brought the backlog below 4,000. A gain that would take longer than `--drain-within` suspends no page.
//!
//! # Limits
//!
//! No recovery begins while rebalances recur, or while records arrive in new partitions without an owner. A dip in a
//! growing backlog looks like the start of a recovery, so the verdict can be CATCHING UP for up to a minute while the group
//! stays critical.

mod member;
mod promise;
#[cfg(test)]
mod tests;

use std::time::Duration;

use crate::model::At;
pub(crate) use member::{MemberPhase, RecoveryCourse, RecoveryShare};
pub(crate) use promise::{DrainForecast, GroupBacklog, Promise};

/// `has_paged` says that the group has been critical for its present backlog. `ground_to_regain` is the lowest backlog,
/// in records, of a recovery that failed. The next one must get below that to suspend the page.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) enum Recovery {
    #[default]
    Clear,
    InTrouble {
        has_paged: bool,
    },
    Recovering {
        has_paged: bool,
        promise: Promise,
        ground_to_regain: Option<u64>,
    },
    Failed {
        has_paged: bool,
        ground_to_regain: u64,
    },
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum RecoveryEvent<'a> {
    /// A poll has read all offsets of the group.
    Polled(&'a RecoveryPoll),
    Warned,
    /// A rule, the user's limit or the floor has made the group critical.
    Critical,
    /// The group is healthy, and its records are young.
    CaughtUp,
}

/// What one poll shows about a group's late records.
#[derive(Debug, Clone, Copy, Default)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct RecoveryPoll {
    pub now: At,
    pub drain_within: Duration,
    pub backlog: GroupBacklog,
    /// False for the interpolated backlogs of the past. They may make a promise, but neither break nor redeem one.
    pub is_measured: bool,
    pub is_late: bool,
    /// Whether the late records all keep a steady age.
    pub is_steady: bool,
    /// False if the late records are spared, as those of a backfill or of a fixed delay are.
    pub must_be_on_time: bool,
    /// Whether the user gave the group a limit of its own.
    pub has_own_limit: bool,
    /// Whether the members' recoveries are confirmed, and cover every late partition that pages.
    pub is_confirmed: bool,
    /// Whether a late partition has dropped out of its owner's recovery.
    pub has_partition_left_behind: bool,
    /// Whether every late partition is expected to be on time within `drain_within`.
    pub drains_in_time: bool,
}

impl RecoveryPoll {
    fn forecast(&self) -> DrainForecast {
        let GroupBacklog { records, throughput, input, .. } = self.backlog;
        DrainForecast { made_at: self.now, backlog: records as f64, throughput, input }
    }

    /// The user's own limit is exact, so a group that has broken one promise must be within it. Otherwise each run of an
    /// overloaded job that gains a little would end the page, and its next pause begin a new one.
    fn regains(&self, ground: u64) -> bool {
        self.is_measured && self.backlog.records < ground && !(self.has_own_limit && self.is_late)
    }
}

impl Recovery {
    pub(crate) fn next(self, event: RecoveryEvent<'_>) -> Self {
        use RecoveryEvent::{CaughtUp, Critical, Polled, Warned};
        let poll = match (event, self) {
            (Polled(poll), _) => poll,
            (CaughtUp, _) => return Self::Clear,
            (Warned, Self::Clear) => return Self::InTrouble { has_paged: false },
            (Warned, _) | (Critical, Self::Failed { has_paged: true, .. }) => return self,
            // A stumble before the page does not prolong it.
            (Critical, Self::Recovering { has_paged, promise, ground_to_regain }) => {
                let (promise, ground) =
                    (Promise { in_time_at: None, ..promise }, ground_to_regain.filter(|_| has_paged));
                return Self::Recovering { has_paged: true, promise, ground_to_regain: ground };
            }
            (Critical, _) => return Self::InTrouble { has_paged: true },
        };
        let has_paged = self.has_paged();
        let ground_to_regain = self.ground_to_regain().filter(|ground| !poll.regains(*ground));
        let recovers = poll.is_late && poll.is_confirmed && !poll.has_partition_left_behind;
        match self {
            // A drain that was never a warning is held to its forecast, too. The next poll sums up its backlog.
            Self::Clear if recovers => Self::InTrouble { has_paged },
            Self::Clear => self,
            // The incident of a consumer that waits on purpose never closes, but what it once paged for is over.
            _ if poll.is_steady && !poll.must_be_on_time => Self::InTrouble { has_paged: false },
            // Each round of a restart loop has a higher low than the last, so none regains its ground. A cure need only
            // make up for the last round. A backfill that has never paged may stumble once.
            Self::Recovering { promise, .. } if promise.is_broken_by(poll) => Self::Failed {
                has_paged: has_paged || ground_to_regain.is_some(),
                ground_to_regain: poll.backlog.records.min(promise.low.backlog as u64),
            },
            Self::Recovering { promise, .. } => {
                Self::Recovering { has_paged, promise: promise.renewed_by(poll), ground_to_regain }
            }
            _ if recovers => Self::Recovering { has_paged, promise: Promise::made_in(poll), ground_to_regain },
            _ if !poll.is_late && ground_to_regain.is_none() => Self::InTrouble { has_paged },
            _ => self,
        }
    }

    pub(crate) fn has_paged(self) -> bool {
        match self {
            Self::Clear => false,
            Self::InTrouble { has_paged } | Self::Recovering { has_paged, .. } | Self::Failed { has_paged, .. } => {
                has_paged
            }
        }
    }

    /// Whether the group's late records are critical, whatever the rules find in them.
    pub(crate) fn is_page_open(self) -> bool {
        let is_suspended =
            self.promise().is_some_and(|it| it.in_time_at.is_some()) && self.ground_to_regain().is_none();
        self.has_paged() && !is_suspended
    }

    /// Whether the page is open because a recovery missed its forecast.
    pub(crate) fn pages_for_failure(self) -> bool {
        self.has_paged() && self.ground_to_regain().is_some()
    }

    pub(crate) fn ground_to_regain(self) -> Option<u64> {
        match self {
            Self::Clear | Self::InTrouble { .. } => None,
            Self::Recovering { ground_to_regain, .. } => ground_to_regain,
            Self::Failed { ground_to_regain, .. } => Some(ground_to_regain),
        }
    }

    pub(crate) fn promise(self) -> Option<Promise> {
        if let Self::Recovering { promise, .. } = self { Some(promise) } else { None }
    }

    /// The time until which a drain excuses the group's late records.
    pub(crate) fn drain_deadline(self, drain_within: Duration, now: At) -> At {
        self.promise().map_or(now.plus(drain_within), |promise| promise.deadline(drain_within, now))
    }
}
