//! A `read_committed` consumer cannot pass an open transaction, so the time that it is blocked does not count as a
//! stall.

use super::PollContext;
use super::track::PartitionReading;
use crate::model::At;

/// Whether an open transaction blocks a commit. `to_end` counts the offsets from the commit to the log end, and `open`
/// those from the last stable offset to the log end.
pub(crate) fn is_blocked_by_transaction(to_end: u64, open: u64, without_records: u64) -> bool {
    // A consumer may commit before it has passed the marker of the transaction before.
    open > 0 && to_end.checked_sub(open).is_some_and(|readable| readable <= without_records)
}

impl PartitionReading<'_> {
    /// Records that an open transaction holds back `open` records. Returns when a transaction last blocked the current
    /// commit.
    pub(super) fn observe_transaction(&mut self, open: u64, context: &PollContext<'_>) -> Option<At> {
        let to_end = self
            .offset
            .zip(self.poll.facts.end)
            .and_then(|(offset, (end, _))| end.checked_sub(offset)?.try_into().ok());
        if to_end.is_some_and(|to_end| is_blocked_by_transaction(to_end, open, self.poll.without_records.unwrap_or(0)))
        {
            self.track.anomalies.to_mut().blocked_by_transaction_at = Some(context.poll.now);
        }
        self.track.anomalies.blocked_by_transaction_at
    }
}
