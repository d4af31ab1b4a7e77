//! How long a consumer has not committed, and when its next commit is due.
//!
//! This is one of two silences. The other is that of a partition which its working owner passes over: see `commit_stall`.
//!
//! A consumer that delays records on purpose seems to hang when records arrive after a quiet time. It is STOPPED until
//! its first commit, unless the user gives it a limit of its own.

use std::time::Duration;

use super::{ConsumerKind, ConsumerState, ConsumerTracker};
use crate::diagnosis::evidence::tracker::PollContext;
use crate::diagnosis::evidence::tracker::track::PartitionReading;
use crate::diagnosis::tuning::{
    BATCH_GROWTH_FACTOR, COMMIT_GRACE, COMMIT_PAUSES_UNTIL_OVERDUE, FIRST_COMMIT_OVERDUE_AFTER, LEARNED_WAIT_RETENTION,
    MAX_ASSUMED_COMMIT_INTERVAL, MIN_COMMIT_OVERDUE_TIME, MISSED_TIMER_COMMITS_UNTIL_OVERDUE,
    OVERDUE_AFTER_OLD_COMMITS, PATIENCE, SHORTEST,
};
use crate::model::At;

#[derive(Debug, Clone, Copy)]
pub(in crate::diagnosis::evidence::tracker) struct Silence {
    /// The time since a committed offset last advanced in any of the consumer's partitions, under any owner.
    pub lasted: Duration,
    /// How long a silence its rhythm and its client's batch explain; `None` before its second commit.
    pub next_commit_late_after: Option<Duration>,
    /// Whether records have waited for longer than that. Its rates and forecasts are then void.
    pub is_stalled: bool,
    /// Whether it is a member that has committed nothing that arrived in the last [`PATIENCE`], although such records
    /// wait. Its silence may then have begun long before lagtop started, or before the member did.
    pub has_only_old_commits: bool,
}

impl Silence {
    pub(in crate::diagnosis::evidence::tracker) fn measure(
        readings: &[PartitionReading<'_>],
        consumer: &ConsumerTracker,
        kind: ConsumerKind,
        context: &PollContext<'_>,
    ) -> Self {
        let (progress, seen) = (&consumer.progress, context.commits_read_at);
        let lasted = readings.iter().map(|reading| reading.track.commit_unchanged_for(seen)).min().unwrap_or_default();
        let is_member = matches!(kind, ConsumerKind::Member | ConsumerKind::StaticMember);
        let next_commit_late_after = progress.next_commit_late_after().map(|usual| {
            if !is_member || lasted <= usual {
                return usual;
            }
            let Some(batch) = consumer.program.reading.batch else { return usual };
            // It took the batch before its next commit was due.
            let taken = seen.minus(lasted).plus(progress.commit_interval().unwrap_or_default().max(SHORTEST));
            let waiting = |reading: &PartitionReading<'_>| {
                Some(reading.log.end_at(taken)?.saturating_sub(reading.committed_offset?) as f64)
            };
            usual.max(progress.expected_batch_time(batch, readings.iter().filter_map(waiting)))
        });
        let has_only_old_commits = is_member && has_only_old_commits(readings, context);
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
            None if has_only_old_commits => OVERDUE_AFTER_OLD_COMMITS,
            None => FIRST_COMMIT_OVERDUE_AFTER,
        };
        let stalled_after = if is_member { stalled_after.max(context.job_time) } else { stalled_after };
        let is_stalled =
            lasted >= stalled_after && readings.iter().any(|reading| reading.track.stalled_for(seen) >= stalled_after);
        Self { lasted, next_commit_late_after, is_stalled, has_only_old_commits }
    }

    /// For how long after a commit the consumer counts as working at its measured pace.
    pub(in crate::diagnosis::evidence::tracker) fn explained_time(self) -> Duration {
        self.next_commit_late_after.unwrap_or(MIN_COMMIT_OVERDUE_TIME)
    }
}

fn has_only_old_commits(readings: &[PartitionReading<'_>], context: &PollContext<'_>) -> bool {
    let now = context.poll.now;
    // A consumer that delays its records by five minutes commits them just after that time.
    let is_old = |reading: &PartitionReading<'_>| reading.time_lag.at_least() > Some(FIRST_COMMIT_OVERDUE_AFTER);
    let has_recent_commit = |reading: &PartitionReading<'_>| {
        let written = reading.committed_offset.and_then(|offset| reading.log.write_time_of(offset.checked_sub(1)?));
        written.is_some_and(|written| written.earliest.is_some() && now.since(written.latest) < PATIENCE)
    };
    // The records that piled up while the group had no members say nothing about those that have just come.
    let has_just_come_back = |reading: &PartitionReading<'_>| {
        reading.track.anomalies.owner_changes.is_some_and(|changes| changes.follows_unassigned_time)
    };
    readings.iter().any(|reading| reading.committed_offset.is_some() && is_old(reading))
        && !readings.iter().any(|reading| has_recent_commit(reading) || has_just_come_back(reading))
}

/// The longest job that a group has finished. A worker that commits after each record shows no rhythm: it is silent for
/// as long as the record takes.
#[derive(Debug, Clone, Copy)]
pub(in crate::diagnosis::evidence::tracker) struct LongestJob {
    took: Duration,
    finished_at: At,
}

impl LongestJob {
    /// The job that a member has finished in this poll, if that took longer than a commit may always take. A member that
    /// resumes after a fault commits all that has piled up, and not a single record.
    pub(in crate::diagnosis::evidence::tracker) fn finished_by(
        readings: &[PartitionReading<'_>],
        owner: &ConsumerState<'_>,
        context: &PollContext<'_>,
    ) -> Option<Self> {
        let mut advanced = readings.iter().filter(|reading| reading.commit_advance.is_some());
        let (Some(reading), None) = (advanced.next(), advanced.next()) else { return None };
        let took = reading.wait_for_single_record()?.min(owner.commit_pause_before_this_poll);
        let is_watched = reading.poll.owner_member_index.is_some() && !context.poll.is_history_replay;
        (is_watched && (MIN_COMMIT_OVERDUE_TIME / 2..=MAX_ASSUMED_COMMIT_INTERVAL).contains(&took))
            .then_some(Self { took, finished_at: context.poll.now })
    }

    /// The longer of two jobs. Like all that lagtop learns, a job is forgotten after a week.
    pub(in crate::diagnosis::evidence::tracker) fn longest(
        earlier: Option<Self>,
        latest: Option<Self>,
        now: At,
    ) -> Option<Self> {
        let earlier = earlier.filter(|job| now.since(job.finished_at) <= LEARNED_WAIT_RETENTION);
        earlier.into_iter().chain(latest).max_by_key(|job| job.took)
    }

    /// How long the next job may take.
    pub(in crate::diagnosis::evidence::tracker) fn allowed_time(self) -> Duration {
        self.took.mul_f64(BATCH_GROWTH_FACTOR) + COMMIT_GRACE
    }
}

/// How long a consumer's silence may last before it is a fault. This is longer than the time after which a commit is
/// late, because a page must allow for a rebalance, or a batch that is slower than the ones before.
///
/// A client commits all its partitions by one rhythm, so one time holds for all of them. They must have learned from
/// this poll's commits, or a pause that has just proven harmless would still count as too long.
pub(in crate::diagnosis::evidence::tracker) fn overdue_after(
    readings: &[PartitionReading<'_>],
    owner: &ConsumerState<'_>,
    context: &PollContext<'_>,
) -> Duration {
    let (kind, late_after) = (owner.consumer_kind, owner.silence.next_commit_late_after);
    let own_pause = readings.iter().filter_map(|reading| reading.track.usual_commit_pause()).max();
    let usual_pause = own_pause.unwrap_or_default().max(context.usual_commit_pause);
    let any = |holds: &dyn Fn(&PartitionReading<'_>) -> bool| readings.iter().any(holds);
    let by_rhythm = match (own_pause, late_after) {
        (Some(_), _) if owner.tracker.program.reading.commits_by_timer => {
            (usual_pause * MISSED_TIMER_COMMITS_UNTIL_OVERDUE + COMMIT_GRACE).clamp(MIN_COMMIT_OVERDUE_TIME, PATIENCE)
        }
        (Some(_), _) => (usual_pause * COMMIT_PAUSES_UNTIL_OVERDUE).clamp(MIN_COMMIT_OVERDUE_TIME, PATIENCE),
        // No rhythm would explain such a lag, so there is no need to wait until the rhythm is known.
        (None, Some(_)) if any(&|reading| reading.lag_exceeds_any_commit_interval(context.poll.now)) => {
            MIN_COMMIT_OVERDUE_TIME
        }
        (None, _) if owner.silence.has_only_old_commits => OVERDUE_AFTER_OLD_COMMITS,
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
    by_rhythm.max(2 * usual_pause).max(by_batches).max(context.job_time).max(late_after.unwrap_or_default())
}
