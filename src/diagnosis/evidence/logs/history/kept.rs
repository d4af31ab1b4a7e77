//! How much of a log retention keeps, judging by the moves of its start. That needs no right to read the configuration.
//!
//! Retention deletes whole segments, so a log keeps up to one segment more than its limit. No step of the start is shorter
//! than a segment. The limit is therefore at least what a step has left, less the shortest step.

use std::time::Duration;

use super::LogHistory;
use crate::model::At;

/// What the moves of a log's start have shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Kept {
    /// The records that a move has left.
    pub records: u64,
    /// The most records that a segment can have.
    pub shortest_step: u64,
    /// The least age at which records are deleted; `None` if lagtop cannot date the start of the log.
    pub time: Option<Duration>,
    /// The highest age that the last deleted record can have had; `None` if it has no date.
    pub deleted_within: Option<Duration>,
    /// Whether two moves have shown this. A single one may be a call of DeleteRecords.
    pub is_repeated: bool,
}

/// The last two moves of a log's start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Deletions {
    last: Kept,
    before: Option<Kept>,
}

impl LogHistory {
    /// Notes that the start has moved from `from` to `to`, between `unmoved_at` and `moved_at`.
    pub(super) fn observe_deletion(&mut self, (unmoved_at, from): (At, i64), (moved_at, to): (At, i64)) {
        let before = self.deletions.as_ref().map(|deletions| deletions.last);
        let step = to.abs_diff(from);
        let shortest_step = before.map_or(step, |kept| kept.shortest_step.min(step));
        let records = self.end_at(unmoved_at).and_then(|end| u64::try_from(end.saturating_sub(to)).ok()).unwrap_or(0);
        let after_first_segment = self.write_time_of(to.saturating_add_unsigned(shortest_step));
        let time = after_first_segment.filter(|it| it.earliest.is_some()).map(|it| unmoved_at.since(it.latest));
        let deleted_within = self.write_time_of(to - 1).and_then(|written| Some(moved_at.since(written.earliest?)));
        let last = Kept { records, shortest_step, time, deleted_within, is_repeated: false };
        self.deletions = Some(Box::new(Deletions { last, before }));
    }

    /// `None` until the start has moved. Of the last two moves, the one that kept more counts, so that one call of
    /// DeleteRecords does not pass for a shorter limit.
    pub(crate) fn kept(&self) -> Option<Kept> {
        let Deletions { last, before } = *self.deletions.as_deref()?;
        Some(before.map_or(last, |before| Kept {
            records: last.records.max(before.records),
            shortest_step: last.shortest_step,
            time: last.time.max(before.time),
            deleted_within: last.deleted_within.zip(before.deleted_within).map(|(last, before)| last.max(before)),
            is_repeated: true,
        }))
    }

    /// The offsets per second by which the start has advanced lately; `None` before its second step.
    pub(crate) fn start_speed(&self) -> Option<f64> {
        let starts = &self.start_offsets;
        let ((first, from), (last, to)) = (starts.oldest()?, starts.newest()?);
        let steps = starts.iter().zip(starts.iter().skip(1)).filter(|(before, after)| before.1 < after.1).count();
        (steps >= 2).then(|| to.abs_diff(from) as f64 / last.since(first).as_secs_f64().max(0.001))
    }
}
