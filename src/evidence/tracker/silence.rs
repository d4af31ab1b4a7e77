//! How long a consumer has not committed, and when its next commit is due.
//!
//! This is one of two silences. The other is that of a partition which its working owner passes over: see `backlog`.

use std::time::Duration;

use super::PollContext;
use super::consumer::{ConsumerKind, ConsumerState, ConsumerTracker};
use super::track::PartitionReading;
use crate::tuning::{
    COMMIT_PAUSES_UNTIL_OVERDUE, FIRST_COMMIT_OVERDUE_AFTER, MAX_ASSUMED_COMMIT_INTERVAL, MIN_COMMIT_OVERDUE_TIME,
    PATIENCE, SHORTEST,
};

#[derive(Debug, Clone, Copy)]
pub(super) struct Silence {
    /// The time since a committed offset last advanced in any of the consumer's partitions, under any owner.
    pub lasted: Duration,
    /// How long a silence its rhythm and its client's batch explain; `None` before its second commit.
    pub next_commit_late_after: Option<Duration>,
    /// Whether records have waited for longer than that. Its rates and forecasts are then void.
    pub is_stalled: bool,
}

impl Silence {
    pub(super) fn measure(
        readings: &[PartitionReading<'_>],
        consumer: &ConsumerTracker,
        kind: ConsumerKind,
        context: &PollContext<'_>,
    ) -> Self {
        let (progress, seen) = (&consumer.progress, context.commits_read_at);
        let lasted = readings.iter().map(|reading| reading.track.commit_unchanged_for(seen)).min().unwrap_or_default();
        let is_member = matches!(kind, ConsumerKind::Member | ConsumerKind::StaticMember);
        let next_commit_late_after = progress.next_commit_late_after().map(|usual| {
            let Some(batch) = consumer.client.reading_model().batch.filter(|_| is_member && lasted > usual) else {
                return usual;
            };
            // It took the batch before its next commit was due.
            let taken = seen.minus(lasted).plus(progress.commit_interval().unwrap_or_default().max(SHORTEST));
            let waiting = |reading: &PartitionReading<'_>| {
                Some(reading.log.end_at(taken)?.saturating_sub(reading.committed_offset?) as f64)
            };
            usual.max(progress.expected_batch_time(batch, readings.iter().filter_map(waiting)))
        });
        let stalled_after = match next_commit_late_after {
            _ if kind == ConsumerKind::Nobody => SHORTEST,
            Some(late) => late.max(context.usual_commit_pause),
            // A consumer that was seen to commit once works, and its second batch may be as long as any.
            None if readings.iter().any(|reading| reading.lag_exceeds_any_commit_interval(context.poll.now))
                && readings.iter().all(|reading| reading.track.commit_moved_at.is_none()) =>
            {
                2 * SHORTEST
            }
            None if kind == ConsumerKind::Group => MAX_ASSUMED_COMMIT_INTERVAL,
            None => FIRST_COMMIT_OVERDUE_AFTER,
        };
        let is_stalled =
            lasted >= stalled_after && readings.iter().any(|reading| reading.track.stalled_for(seen) >= stalled_after);
        Self { lasted, next_commit_late_after, is_stalled }
    }

    /// For how long after a commit the consumer counts as working at its measured pace.
    pub(super) fn explained_time(self) -> Duration {
        self.next_commit_late_after.unwrap_or(MIN_COMMIT_OVERDUE_TIME)
    }
}

/// How long a consumer's silence may last before it is a fault. This is longer than the time after which a commit is
/// late, because a page must allow for a rebalance, or a batch that is slower than the ones before.
///
/// A client commits all its partitions by one rhythm, so one time holds for all of them. They must have learned from
/// this poll's commits, or a pause that has just proven harmless would still count as too long.
pub(super) fn overdue_after(
    readings: &[PartitionReading<'_>],
    owner: &ConsumerState<'_>,
    context: &PollContext<'_>,
) -> Duration {
    let (kind, late_after) = (owner.consumer_kind, owner.silence.next_commit_late_after);
    let own_pause = readings.iter().filter_map(|reading| reading.track.usual_commit_pause()).max();
    let usual_pause = own_pause.unwrap_or_default().max(context.usual_commit_pause);
    let any = |holds: &dyn Fn(&PartitionReading<'_>) -> bool| readings.iter().any(holds);
    let by_rhythm = match (own_pause, late_after) {
        (Some(_), _) => (usual_pause * COMMIT_PAUSES_UNTIL_OVERDUE).clamp(MIN_COMMIT_OVERDUE_TIME, PATIENCE),
        // No rhythm would explain such a lag, so there is no need to wait until the rhythm is known.
        (None, Some(_)) if any(&|reading| reading.lag_exceeds_any_commit_interval(context.poll.now)) => {
            MIN_COMMIT_OVERDUE_TIME
        }
        (None, Some(_)) => PATIENCE,
        // A job that assigns itself its partitions commits at its checkpoints, and has no poll interval to keep.
        (None, None) if kind == ConsumerKind::Group && any(&|reading| reading.has_standalone_consumer(context)) => {
            MAX_ASSUMED_COMMIT_INTERVAL
        }
        (None, None) => FIRST_COMMIT_OVERDUE_AFTER,
    };
    // The partitions remember this, because a new owner's batches take as long as those of the old one.
    let batch_times =
        readings.iter().map(|reading| reading.track.lagging_or_unassigned_state.backlog.longest_batch_time());
    let by_batches = (2 * batch_times.max().unwrap_or_default()).min(MAX_ASSUMED_COMMIT_INTERVAL);
    by_rhythm.max(2 * usual_pause).max(by_batches).max(late_after.unwrap_or_default())
}
