//! Whether a backlog keeps rising, whatever its rates predict. Partitions take turns, so only their sum shows that.

use crate::health::tuning::DRAINS_FOR;
use crate::model::At;

/// The partitions that are more than `--time-lag` behind.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Overdue {
    pub partitions: usize,
    /// Without the records that only a rare commit makes wait.
    pub lag: u128,
    /// One of them has just been committed.
    pub has_commit: bool,
}

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Rises {
    /// Lags of another number of partitions cannot be compared.
    partitions: usize,
    /// The lag at a recent commit, and how many such marks in a row were no lower than the one before.
    mark: Option<(At, u128)>,
    count: u8,
}

impl Rises {
    pub(super) fn follow(&mut self, Overdue { partitions, lag, has_commit }: Overdue, now: At) {
        if partitions != self.partitions {
            *self = Self { partitions, ..Self::default() };
        }
        if has_commit && self.mark.is_none_or(|(at, _)| now.since(at) >= DRAINS_FOR) {
            let has_risen = self.mark.replace((now, lag)).is_some_and(|(_, before)| lag >= before);
            self.count = if has_risen { self.count.saturating_add(1) } else { 0 };
        }
    }

    /// One rise may be a burst.
    pub(super) fn go_on(&self) -> bool {
        self.count >= 2
    }
}
