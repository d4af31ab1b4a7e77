//! How much of a log retention keeps, judging by the moves of its start. That needs no right to read the configuration.
//!
//! Retention deletes whole segments, so a log keeps up to one segment more than its limit. No step of the start is shorter
//! than a segment. The limit is therefore at least what the last step has left, less the shortest step.

use std::time::Duration;

use super::LogHistory;
use crate::model::At;

/// What the last move of a log's start has shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Kept {
    /// The records that the move has left.
    pub records: u64,
    /// The most records that a segment can have.
    pub shortest_step: u64,
    /// The least age at which records are deleted; `None` if lagtop cannot date the start of the log.
    pub time: Option<Duration>,
}

impl LogHistory {
    /// Notes that the start has moved from `from` to `to`, at some time after `unmoved_at`.
    pub(super) fn observe_deletion(&mut self, (unmoved_at, from): (At, i64), to: i64) {
        let step = to.abs_diff(from);
        let shortest_step = self.kept.as_ref().map_or(step, |kept| kept.shortest_step.min(step));
        let records = self.end_at(unmoved_at).and_then(|end| u64::try_from(end.saturating_sub(to)).ok()).unwrap_or(0);
        let after_first_segment = self.write_time_of(to.saturating_add_unsigned(shortest_step));
        let time = after_first_segment.filter(|it| it.earliest.is_some()).map(|it| unmoved_at.since(it.latest));
        self.kept = Some(Box::new(Kept { records, shortest_step, time }));
    }

    /// `None` until the start has moved.
    pub(crate) fn kept(&self) -> Option<Kept> {
        self.kept.as_deref().copied()
    }
}
