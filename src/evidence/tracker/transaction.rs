//! A `read_committed` consumer cannot pass an open transaction. That time is no silence of its own.

use super::Context;
use super::track::Reading;
use crate::model::At;

/// Whether a commit stands at the last stable offset. `to_end` counts from the commit, and `open` from that offset.
pub(crate) fn is_held(to_end: u64, open: u64, without_records: u64) -> bool {
    // A consumer may commit before it has passed the marker of the transaction before.
    open > 0 && to_end.checked_sub(open).is_some_and(|readable| readable <= without_records)
}

impl Reading<'_> {
    /// Takes in the records of an open transaction. Returns when one last held the present commit.
    pub(super) fn follow_transaction(&mut self, open: u64, context: &Context<'_>) -> Option<At> {
        let to_end = self
            .offset
            .zip(self.poll.facts.end)
            .and_then(|(offset, (end, _))| end.checked_sub(offset)?.try_into().ok());
        if to_end.is_some_and(|to_end| is_held(to_end, open, self.poll.without_records.unwrap_or(0))) {
            self.track.anomalies.to_mut().held_at = Some(context.poll.now);
        }
        self.track.anomalies.held_at
    }
}
