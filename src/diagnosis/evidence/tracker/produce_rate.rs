//! A partition's input from its log end offsets alone, for when its consumer's commits give no window to measure in.

use super::PollContext;
use super::track::PartitionReading;
use crate::diagnosis::evidence::{LogHistory, Rate};
use crate::diagnosis::tuning::{INPUT_RATE_WINDOW, SHORTEST};
use crate::model::At;

/// A partition's recent produce rate, from its log end offsets alone. It is used when there are too few commits.
pub(crate) fn recent_produce_rate(log: &LogHistory, now: At) -> Option<Rate> {
    /// The fewest records, written at once into a new log, that count as an initial load and not as ordinary traffic.
    const MIN_INITIAL_LOAD_RECORDS: i64 = 100;
    // Filling a new topic is no rate, so a window must begin after the first sample that has those records. The
    // search of the past dates the very first record by itself, so this asks for the second.
    let first_records = log.write_time_of(1).filter(|written| written.earliest.is_some()).map(|written| written.latest);
    let filled = first_records.filter(|at| *at <= now && log.end_at(*at) >= Some(MIN_INITIAL_LOAD_RECORDS));
    let mut windows =
        [INPUT_RATE_WINDOW, SHORTEST].into_iter().filter(|span| filled.is_none_or(|at| now.since(at) >= *span));
    windows.find_map(|span| log.produce_rate_in_window_ending_at(span, now))
}

impl PartitionReading<'_> {
    /// The partition's produce rate from its log end offsets alone, for when there are too few commits. If the log has
    /// too little history but still ends at its owner's unchanged commit, the rate is zero.
    pub(super) fn produce_rate_from_log_history(&self, context: &PollContext<'_>) -> Option<Rate> {
        recent_produce_rate(self.log, context.poll.now).or_else(|| {
            let ((end, _), window) = (self.poll.facts.end?, self.track.commit_unchanged_for(context.commits_read_at));
            let is_at_end = self.poll.owner_member_index.is_some()
                && !context.poll.is_history_replay
                && end == self.committed_offset.unwrap_or(0);
            (is_at_end && window >= SHORTEST).then_some(Rate { per_second: 0.0, window })
        })
    }
}
