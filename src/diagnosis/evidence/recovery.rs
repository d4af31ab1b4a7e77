//! The state of a recovery: [`MemberPhase`] for each consumer, and [`GroupPhase`] for the incident of a whole group.
//! Verdicts, excuses and advice are all derived from these two. `tracker/phase.rs` has the steps of a member.
//!
//! A member's phase ends with that member. The group's phase outlasts restarts, rewinds and rebalances, so it is what
//! holds a group to its forecast.
//!
//! # Example
//!
//! A group pages with a backlog of 6,000 records. Its members then gain 20 records a second for a minute, which suspends
//! the page. Each new low of the backlog renews the promise. If the lowest was 4,000, and a minute later more than 3,400
//! records wait (plus what commits can hide), the promise is broken. The page returns, and stays until another recovery
//! has brought the backlog below 4,000.
//!
//! # Limits
//!
//! No recovery begins while rebalances recur, or while records arrive in new partitions without an owner. A dip in a
//! growing backlog looks like the start of a recovery, so the verdict can be CATCHING UP for up to a minute while the group
//! stays critical.

use std::time::Duration;

use super::Drain;
use super::drain_time::Demand;
use crate::diagnosis::tuning::RECOVERS_AFTER;
use crate::model::At;

/// A forecast is missed if the backlog falls at less than this share of its pace. Early forecasts are rough.
const MIN_SHARE_OF_FORECAST_GAIN: f64 = 0.5;

/// How far one consumer has got with its backlog.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) enum MemberPhase {
    /// It has no backlog, or nothing shows that the backlog drains.
    #[default]
    NoRecovery,
    Stalled,
    /// It commits again after a stall, and its new speed is not measured yet.
    Checking,
    /// It is clearly faster than it was, but its rates still include the slow time.
    SpedUp {
        since: At,
        speed_before: f32,
    },
    /// A change of its pace has led to no recovery. This lasts as long as the backlog, so that a speed that swings is
    /// waited for only once.
    NotEnough,
    Recovering(RecoveryCourse),
}

impl MemberPhase {
    pub(crate) fn recovery(self) -> Option<RecoveryCourse> {
        if let Self::Recovering(course) = self { Some(course) } else { None }
    }
}

/// A member's recovery that is under way.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct RecoveryCourse {
    pub began: At,
    /// Whether it has held for [`RECOVERS_AFTER`], or for the usual time between commits if that is longer.
    pub is_confirmed: bool,
    /// The consumer's lowest speed under this backlog, if it is clearly faster now.
    pub speed_before: Option<f32>,
    /// Whether its late partitions have all been seen to gain. After that, one that waits for its turn follows its owner.
    pub has_reached_all_partitions: bool,
    /// The longest that one of them has waited for its commit.
    pub longest_turn: Duration,
    pub forecast: DrainForecast,
}

/// What a member's recovery means for one of its partitions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RecoveryShare {
    pub is_confirmed: bool,
    /// Whether the owner's forecast has its backlog gone within `--drain-within`.
    pub is_in_time: bool,
    /// How long the owner's backlog still takes. Set only once this partition is seen to gain, too.
    pub drains_in: Option<Duration>,
}

/// A backlog, and the rates at which it is expected to drain, in records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct DrainForecast {
    pub made_at: At,
    pub backlog: f64,
    pub throughput: f64,
    pub input: f64,
}

impl DrainForecast {
    /// How long the backlog still takes; [`Duration::MAX`] if the rates are too rough to show a surplus.
    pub(crate) fn time_left(self, now: At) -> Duration {
        let demand = Demand { backlog: self.backlog, input: Some(self.input), speed_limit: None };
        match demand.drain_time_at(self.throughput) {
            Drain::In(time) => time.saturating_sub(now.since(self.made_at)),
            Drain::Done => Duration::ZERO,
            _ => Duration::MAX,
        }
    }

    /// The largest backlog with which the forecast still counts as coming true.
    pub(crate) fn allowed_backlog(self, now: At) -> f64 {
        let promised_gain = (self.throughput - self.input) * now.since(self.made_at).as_secs_f64();
        self.backlog - MIN_SHARE_OF_FORECAST_GAIN * promised_gain
    }
}

/// The backlog of all of a group's consumers in one poll.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct GroupBacklog {
    /// The unread records, without those that only wait for a regular commit.
    pub records: u64,
    /// By how many records chance, uncommitted work and a recurring burst of input may inflate that figure.
    pub imprecision: f64,
    /// The records per second that the recovering members are forecast to read.
    pub throughput: f64,
    /// The records per second that those members are forecast to receive.
    pub input: f64,
    /// Whether a member with a backlog has no verdict on its pace yet, as after a rebalance.
    pub has_unmeasured_member: bool,
}

/// What one poll shows about a group's recovery.
#[derive(Debug, Clone, Copy)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct RecoveryPoll {
    pub now: At,
    pub backlog: GroupBacklog,
    pub is_late: bool,
    /// Whether the late records may wait on purpose, so that there is nothing to recover from.
    pub may_wait_on_purpose: bool,
    /// Whether the members' recoveries are confirmed, and cover every late partition that pages.
    pub is_confirmed: bool,
    /// Whether a late partition has dropped out of its owner's recovery.
    pub has_partition_left_behind: bool,
    /// Whether the group has been critical for this backlog.
    pub has_paged: bool,
    /// Whether the user gave the group a limit of its own.
    pub has_own_limit: bool,
}

/// How far a group has got with the backlog of its latest incident.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) enum GroupPhase {
    /// The group has caught up since, or there was no incident.
    #[default]
    Cleared,
    InTrouble {
        failure: Option<FailedRecovery>,
    },
    /// The members' forecast suspends the page, unless an earlier `failure` has left ground to regain.
    Recovering {
        /// The forecast as of the backlog's lowest point.
        promise: DrainForecast,
        failure: Option<FailedRecovery>,
    },
}

/// A recovery that missed its forecast.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct FailedRecovery {
    /// The lowest backlog that it reached, in records. The next recovery must get below that to suspend the page.
    pub lowest_backlog: u64,
    /// Whether it opens the group's page. A backfill that has never paged may stumble once.
    pub opens_page: bool,
}

impl GroupPhase {
    /// The failed recovery that keeps the group's late records critical.
    pub(crate) fn failure(self) -> Option<FailedRecovery> {
        self.last_failure().filter(|failure| failure.opens_page)
    }

    fn last_failure(self) -> Option<FailedRecovery> {
        match self {
            Self::Cleared => None,
            Self::InTrouble { failure } | Self::Recovering { failure, .. } => failure,
        }
    }

    pub(crate) fn promise(self) -> Option<DrainForecast> {
        if let Self::Recovering { promise, .. } = self { Some(promise) } else { None }
    }

    pub(crate) fn next(self, poll: &RecoveryPoll) -> Self {
        let GroupBacklog { records, throughput, input, .. } = poll.backlog;
        let latest = DrainForecast { made_at: poll.now, backlog: records as f64, throughput, input };
        // The user's own limit is exact, so a group that has broken one promise must be within it. Otherwise each run of
        // an overloaded job that gains a little would end the page, and its next pause begin a new one.
        let must_be_on_time = poll.has_own_limit && poll.is_late;
        let not_regained = self.last_failure().filter(|failure| must_be_on_time || records >= failure.lowest_backlog);
        match self {
            Self::Cleared => self,
            _ if poll.may_wait_on_purpose => Self::InTrouble { failure: None },
            Self::InTrouble { .. } if !poll.is_late => Self::InTrouble { failure: not_regained },
            Self::InTrouble { .. } if poll.is_confirmed && !poll.has_partition_left_behind => {
                Self::Recovering { promise: latest, failure: not_regained }
            }
            Self::InTrouble { .. } => self,
            Self::Recovering { promise, .. } => {
                let promise = renewed_promise(promise, latest);
                // A job whose run only gets back within its limit still owes the rest, if it is late again.
                if poll.is_late && is_broken(promise, poll) {
                    // Each round of a restart loop has a higher low than the last, so none regains its ground. A cure
                    // need only make up for the last round.
                    let lowest_backlog = promise.backlog as u64;
                    let opens_page = poll.has_paged || not_regained.is_some();
                    return Self::InTrouble { failure: Some(FailedRecovery { lowest_backlog, opens_page }) };
                }
                Self::Recovering { promise, failure: not_regained }
            }
        }
    }
}

/// Only a new low moves a promise on. Its pace follows the members' forecasts, but between two lows it can only fall, as
/// when one of the members has finished.
fn renewed_promise(promise: DrainForecast, latest: DrainForecast) -> DrainForecast {
    let is_new_low = latest.backlog < promise.backlog;
    let gain = |forecast: DrainForecast| forecast.throughput - forecast.input;
    // New members have no forecast yet.
    let has_new_pace = latest.throughput > 0.0 && (is_new_low || gain(latest) < gain(promise));
    let pace = if has_new_pace { latest } else { promise };
    let low = if is_new_low { latest } else { promise };
    DrainForecast { throughput: pace.throughput, input: pace.input, ..low }
}

fn is_broken(promise: DrainForecast, poll: &RecoveryPoll) -> bool {
    // A rebalance pauses a group, and the next step after a fix often causes one. A burst of input has the same effect.
    // The group gets a minute to make up for either, unless it has lost more than it can read in that time.
    let is_recent = poll.now.since(promise.made_at) < RECOVERS_AFTER;
    let grace = if is_recent { promise.throughput * RECOVERS_AFTER.as_secs_f64() } else { 0.0 };
    let allowed = promise.allowed_backlog(poll.now) + grace + poll.backlog.imprecision;
    let records = poll.backlog.records as f64;
    // The imprecision can hide a slow loss for minutes. It is no excuse once every member's own rates have refuted its
    // forecast.
    let is_withdrawn = poll.backlog.throughput == 0.0 && !poll.backlog.has_unmeasured_member;
    poll.has_partition_left_behind
        || records > allowed.max(0.0)
        || (is_withdrawn && !is_recent && records > promise.backlog)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The lowest backlog to regain after each poll, given as a second and a backlog. The members read 120 records a
    /// second and receive 100, and their recovery is always confirmed.
    fn ground_to_regain<const N: usize>(has_paged: bool, polls: [(i64, u64); N]) -> [Option<u64>; N] {
        let mut phase = GroupPhase::InTrouble { failure: None };
        polls.map(|(second, records)| {
            phase = phase.next(&RecoveryPoll {
                now: At(1000 * second),
                backlog: GroupBacklog { records, throughput: 120.0, input: 100.0, ..GroupBacklog::default() },
                is_late: true,
                may_wait_on_purpose: false,
                is_confirmed: true,
                has_partition_left_behind: false,
                has_paged,
                has_own_limit: false,
            });
            phase.failure().map(|failure| failure.lowest_backlog)
        })
    }

    #[test]
    fn a_missed_forecast_brings_the_page_back_until_the_ground_is_regained() {
        let polls = [(0, 6000), (100, 4000), (159, 4500), (160, 4500), (170, 4400), (190, 4000), (192, 3999)];
        assert_eq!(ground_to_regain(true, polls), [None, None, None, Some(4000), Some(4000), Some(4000), None]);
    }

    #[test]
    fn imprecise_commits_do_not_uphold_a_forecast_that_all_members_have_withdrawn() {
        let promise = DrainForecast { made_at: At(0), backlog: 6000.0, throughput: 120.0, input: 100.0 };
        let is_broken_with = |throughput, has_unmeasured_member| {
            let poll = RecoveryPoll {
                now: At(70_000),
                backlog: GroupBacklog {
                    records: 6100,
                    imprecision: 1500.0,
                    throughput,
                    input: 0.0,
                    has_unmeasured_member,
                },
                is_late: true,
                may_wait_on_purpose: false,
                is_confirmed: false,
                has_partition_left_behind: false,
                has_paged: true,
                has_own_limit: false,
            };
            is_broken(promise, &poll)
        };
        assert!(is_broken_with(0.0, false));
        assert!(!is_broken_with(0.0, true) && !is_broken_with(40.0, false));
    }

    #[test]
    fn a_rewind_breaks_the_promise_at_once() {
        assert_eq!(ground_to_regain(true, [(0, 6000), (2, 15_000)]), [None, Some(6000)]);
    }

    #[test]
    fn each_failure_sets_the_ground_for_the_next_recovery() {
        let polls = [(0, 6000), (60, 9000), (70, 8800), (130, 7600), (190, 11_000), (200, 10_800), (400, 7000)];
        assert_eq!(ground_to_regain(true, polls)[3..], [Some(6000), Some(7600), Some(7600), None]);
    }

    #[test]
    fn under_its_own_limit_a_group_that_failed_once_must_be_on_time() {
        let failure = Some(FailedRecovery { lowest_backlog: 6000, opens_page: true });
        let failure_after = |is_late| {
            let poll = RecoveryPoll {
                now: At(0),
                backlog: GroupBacklog { records: 3000, throughput: 120.0, input: 100.0, ..GroupBacklog::default() },
                is_late,
                may_wait_on_purpose: false,
                is_confirmed: true,
                has_partition_left_behind: false,
                has_paged: true,
                has_own_limit: true,
            };
            GroupPhase::InTrouble { failure }.next(&poll).failure()
        };
        assert_eq!([true, false].map(failure_after), [failure, None]);
    }

    #[test]
    fn a_group_that_never_paged_does_so_after_its_second_failure_in_a_row() {
        let twice = [(0, 6000), (60, 9000), (70, 8800), (130, 12_000)];
        assert_eq!(ground_to_regain(false, twice), [None, None, None, Some(8800)]);
        let with_new_low_between = [(0, 6000), (60, 9000), (70, 5000), (130, 12_000)];
        assert_eq!(ground_to_regain(false, with_new_low_between), [None; 4]);
    }
}
