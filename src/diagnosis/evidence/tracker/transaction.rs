//! A `read_committed` consumer cannot pass an open transaction, so the time that it is blocked does not count as a
//! stall.

use super::PollContext;
use super::track::PartitionReading;
use crate::model::At;

/// Whether an open transaction keeps the consumer from advancing. `to_end` counts the offsets from the commit to the
/// log end, `open` those from the last stable offset to the log end, and `without_records` those after the commit that
/// hold no committed record.
pub(crate) fn is_blocked_by_transaction(to_end: u64, open: u64, without_records: u64) -> bool {
    // A consumer may commit before it has passed the marker of the transaction before.
    open > 0 && to_end.checked_sub(open).is_some_and(|readable| readable <= without_records)
}

impl PartitionReading<'_> {
    /// Notes whether an open transaction blocks the consumer now, and returns when one last blocked the current commit.
    /// `open` is the number of records that the transaction holds back.
    pub(super) fn observe_transaction(&mut self, open: u64, context: &PollContext<'_>) -> Option<At> {
        let to_end = self
            .committed_offset
            .zip(self.poll.facts.end)
            .and_then(|(offset, (end, _))| end.checked_sub(offset)?.try_into().ok());
        if to_end.is_some_and(|to_end| {
            is_blocked_by_transaction(to_end, open, self.poll.recordless_offsets_after_commit.unwrap_or(0))
        }) {
            self.track.anomalies.to_mut().blocked_by_transaction_at = Some(context.poll.now);
        }
        self.track.anomalies.blocked_by_transaction_at
    }
}
