//! A step of a commit that reading does not explain. What it has passed depends on the log start at that time, which
//! lagtop may read only later. So a jump holds all other facts of its time, and can be judged afterwards.

use std::ops::Range;

use super::{SkipReason, UnreadKind};
use crate::model::At;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Jump {
    pub from: i64,
    pub to: i64,
    /// `to`, without what the consumer has probably read in the same step.
    pub unread_until: i64,
    /// `None` if the consumer cannot have started over at the end of the log.
    pub start_at_end: Option<StartAtEnd>,
    /// When the new commit was read.
    pub at: At,
}

/// What decides whether a consumer without a valid offset has started at the end, or has read the log quickly.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct StartAtEnd {
    pub reason: SkipReason,
    /// The most offsets that it can have passed by reading. `None` if there is no such bound.
    pub most_read: Option<u64>,
    /// Its lag after the jump.
    pub lag: u64,
}

/// The offsets in one step that were not read.
#[derive(Default)]
pub(crate) struct UnreadOffsets {
    pub gone: Range<i64>,
    pub skipped: Option<(UnreadKind, Range<i64>)>,
}

impl Jump {
    /// What the jump has passed, if the consumer had no valid offset and the log began at `first_readable`.
    pub(crate) fn unread_offsets(&self, first_readable: i64) -> UnreadOffsets {
        let passed = first_readable..self.unread_until;
        let skipped = self.start_at_end.filter(|_| !passed.is_empty()).and_then(|start| {
            let records = passed.end.abs_diff(passed.start);
            let is_certain = start.most_read.is_some_and(|most| records > most);
            // After a long hang, every readable offset is beyond where the log ended before.
            let is_nearer_to_end = records > start.lag;
            (is_certain || is_nearer_to_end).then(|| (UnreadKind::skipped(start.reason, is_certain), passed))
        });
        UnreadOffsets { gone: self.from..first_readable.min(self.unread_until), skipped }
    }
}
