//! What an old backlog has really done, whatever its rates predict.

use crate::health::tuning::{DRAINS_FOR, RECOVERY};
use crate::health::{Direction, TimeLag};
use crate::model::At;

/// The records of a group that are not in flight.
#[derive(Debug, Clone, Copy)]
pub(crate) struct GroupBacklog {
    /// The age of the oldest.
    pub oldest: TimeLag,
    pub trend: Direction,
    pub overdue: Overdue,
    /// The group is rebalancing, or was a moment ago.
    pub has_new_owners: bool,
    /// Not even the records in flight have waited for long, unless commits are rare.
    pub is_gone: bool,
}

/// The partitions that are more than `--time-lag` behind.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Overdue {
    pub partitions: usize,
    pub lag: u128,
    /// The same without the records that only a rare commit makes wait.
    pub lag_at_commits: u128,
    /// One of them has just been committed.
    pub has_commit: bool,
    /// They could not be read for a part of the time that their records have waited.
    pub had_outage: bool,
}

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Course {
    /// The number of overdue partitions. Lags of other partitions cannot be compared.
    partitions: usize,
    /// The highest lag while the group was in trouble; 0 if it was not.
    peak: u128,
    is_at_peak: bool,
    /// The lag at a recent commit, and how many such marks in a row were no lower than the one before.
    mark: Option<(At, u128)>,
    rises: u8,
}

impl Course {
    pub(super) fn follow(&mut self, overdue: Overdue, is_troubled: bool, now: At) {
        let Overdue { partitions, lag, lag_at_commits, has_commit, .. } = overdue;
        if partitions != self.partitions {
            *self = Self { partitions, ..Self::default() };
        }
        self.peak = if is_troubled { self.peak.max(lag) } else { self.peak };
        self.is_at_peak = self.peak > 0 && lag_at_commits >= self.peak;
        if has_commit && self.mark.is_none_or(|(at, _)| now.since(at) >= DRAINS_FOR) {
            let before = self.mark.replace((now, lag_at_commits));
            let has_risen = before.is_some_and(|(_, before)| lag_at_commits >= before);
            self.rises = if has_risen { self.rises.saturating_add(1) } else { 0 };
        }
    }

    pub(super) fn has_fallen_to(&self, overdue: Overdue) -> bool {
        overdue.lag as f64 <= (1.0 - RECOVERY.1) * self.peak as f64
    }

    /// Whether it is as high as ever, or keeps rising. One rise may be a burst.
    pub(super) fn contradicts_draining(&self) -> bool {
        self.is_at_peak || self.rises >= 2
    }
}
