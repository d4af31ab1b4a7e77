//! The moments between the first poll of a group and lagtop's first fetch at its commits.
//!
//! A consumer with `read_committed` never commits the aborted transactions at the end of a log. By their offsets and
//! timestamps, they look like records that have waited for hours. Only a fetch tells the two apart.

use std::time::Duration;

use super::context::GroupBuildContext;
use super::facts::GroupFacts;
use super::memory::GroupMemory;
use crate::diagnosis::evidence::{PartitionEvidence, PartitionLag, PartitionPoll, PartitionView};
use crate::diagnosis::verdict::incident::Incidents;
use crate::model::probe::MIN_QUIET_TIME;

/// The longest that a verdict waits for the fetch. A collector usually answers within a second. In older recordings it
/// fetches only after it has watched a commit for 30 s, and says nothing if it may not.
const MAX_WAIT_FOR_FETCH: Duration = Duration::from_secs(45);

/// Marks the partitions whose trouble rests only on offsets that were written before lagtop looked, and that it has not
/// fetched yet. `evidence` is in the order of `polls`.
pub(super) fn mark_unfetched_commits(
    facts: &GroupFacts,
    polls: &[PartitionPoll<'_>],
    evidence: &mut [PartitionEvidence],
    memory: &GroupMemory,
    context: &GroupBuildContext<'_>,
) {
    let watched = memory.first_live_poll_at.map_or_default(|first| context.now.since(first));
    if facts.offset_ranges_without_records.is_some()
        || context.backfill_step_commits.is_some()
        || watched > MAX_WAIT_FOR_FETCH
        // The previous process has seen that trouble for itself.
        || memory.incidents_from_previous_process(context.stream_started_at).is_some()
    {
        return;
    }
    for (poll, evidence) in polls.iter().zip(evidence) {
        let (signs, age) = (&evidence.signs, evidence.time_lag.at_least());
        let is_late = age > Some(evidence.time_lag_limit.max_time_lag()) || signs.silent > signs.patience;
        let is_being_read = signs.moves || signs.in_turn || evidence.rates.in_flight;
        evidence.signs.awaits_fetch = poll.owner_member_index.is_some()
            && matches!(evidence.lag, PartitionLag::Known(2..))
            && is_late
            && age > Some(watched)
            && !is_being_read
            && poll.log.is_some_and(|log| !log.grew_in_window_ending_at(MIN_QUIET_TIME, context.now));
    }
}

/// Whether all the trouble that `incidents` remember is in such partitions. It then comes from a replay of the past, and
/// counts only once the fetch has found a record.
pub(super) fn are_incidents_unproven(incidents: &Incidents, partitions: &[PartitionView]) -> bool {
    // This runs for every group in every poll, and nearly none waits for a fetch.
    if !partitions.iter().any(|row| row.signs.awaits_fetch) {
        return false;
    }
    let is_troubled = |row: &&PartitionView| incidents.unrecovered_verdict_of(&row.topic, row.partition).is_some();
    let mut troubled = partitions.iter().filter(is_troubled).peekable();
    troubled.peek().is_some() && troubled.all(|row| row.signs.awaits_fetch)
}
