//! What an old backlog has really done, whatever its rates predict.

use std::time::Duration;

use crate::health::tuning::{DRAINS_FOR, RECOVERY, USUAL_PEAK};
use crate::health::{Direction, Drain, TimeLag};
use crate::model::At;

/// The records of a group that are not in flight.
#[derive(Debug, Clone, Copy)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct GroupBacklog {
    /// The age of the oldest.
    pub oldest: TimeLag,
    pub trend: Direction,
    pub drain: Drain,
    pub overdue: Overdue,
    /// The group is rebalancing, or was a moment ago.
    pub has_new_owners: bool,
    /// Records wait in a partition that its new owner has not committed yet.
    pub awaits_new_owner: bool,
    /// A partition only shares the trend of its owner: its own commit was never seen to move.
    pub has_unmoved: bool,
    /// Not even the records in flight have waited for long, unless commits are rare.
    pub is_gone: bool,
}

impl GroupBacklog {
    /// Whether its oldest record has waited longer than in any usual peak.
    pub(super) fn is_old(&self, threshold: Duration) -> bool {
        self.oldest.at_least().is_some_and(|age| age > threshold.mul_f64(USUAL_PEAK))
    }

    /// The same, or its age is not known well enough to rule that out.
    pub(super) fn may_be_old(&self, threshold: Duration) -> bool {
        !self.oldest.is_at_most(threshold.mul_f64(USUAL_PEAK))
    }

    pub(super) fn is_nearly_gone(&self) -> bool {
        self.drain == Drain::Done || matches!(self.drain, Drain::In(time) if time <= DRAINS_FOR)
    }
}

/// The partitions that are more than `--time-lag` behind.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Overdue {
    pub partitions: usize,
    /// The age of their oldest record, at least.
    pub age: Duration,
    pub lag: u128,
    /// The same without the records that only a rare commit makes wait.
    pub lag_at_commits: u128,
    /// One of them has just been committed.
    pub has_commit: bool,
    /// They could not be read for a part of the time that their records have waited.
    pub had_outage: bool,
}

/// Whether a lag or an age differs from a higher one by more than a few quick commits explain.
pub(super) fn is_clearly_below(low: f64, high: f64) -> bool {
    low <= (1.0 - RECOVERY.1) * high
}

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Course {
    /// The newest figures. Lags of another number of partitions cannot be compared with them.
    now: Overdue,
    /// The highest lag and age while the group was in trouble; 0 if it was not.
    peak: (u128, Duration),
    /// The lag at a recent commit, and how many such marks in a row were no lower than the one before.
    mark: Option<(At, u128)>,
    rises: u8,
}

impl Course {
    pub(super) fn follow(&mut self, overdue: Overdue, is_troubled: bool, now: At) {
        let Overdue { partitions, age, lag, lag_at_commits, has_commit, .. } = overdue;
        if partitions != self.now.partitions {
            *self = Self::default();
        }
        self.now = overdue;
        if is_troubled {
            self.peak = (self.peak.0.max(lag), self.peak.1.max(age));
        }
        if has_commit && self.mark.is_none_or(|(at, _)| now.since(at) >= DRAINS_FOR) {
            let before = self.mark.replace((now, lag_at_commits));
            let has_risen = before.is_some_and(|(_, before)| lag_at_commits >= before);
            self.rises = if has_risen { self.rises.saturating_add(1) } else { 0 };
        }
    }

    /// Whether it is clearly below its peak. The lag alone also falls after a burst, while the oldest records stay.
    pub(super) fn has_fallen(&self) -> bool {
        is_clearly_below(self.now.lag as f64, self.peak.0 as f64)
            && is_clearly_below(self.now.age.as_secs_f64(), self.peak.1.as_secs_f64())
    }

    /// Whether it is as high as ever, or keeps rising. One rise may be a burst.
    pub(super) fn contradicts_draining(&self) -> bool {
        (1..=self.now.lag_at_commits).contains(&self.peak.0) || self.rises >= 2
    }
}
