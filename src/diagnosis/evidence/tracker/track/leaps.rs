//! Commits that pass a backlog faster than reading explains, although the consumer had a valid offset.
//!
//! A member's speed is shared by its partitions, so its steps are judged by their sum. A member that reads 6 records a
//! second and passes 375 in each of 20 partitions has passed 7,500.

use std::ops::Range;
use std::time::Duration;

use super::PartitionReading;
use super::resets::MAX_LAG_TO_RESET_RATIO;
use super::skips::{CommitStep, PassedBacklog, ReadingSpeed};
use super::trouble::ReadingStep;
use crate::diagnosis::evidence::ledger::{SkipReason, UnreadKind};
use crate::diagnosis::evidence::tracker::PollContext;
use crate::diagnosis::tuning::{MIN_LEAP_RECORDS, MIN_LEAP_SPEED_FACTOR, MIN_SKIP_STEP_FACTOR};

impl PassedBacklog {
    pub(in crate::diagnosis::evidence::tracker) fn of(readings: &[PartitionReading<'_>]) -> Self {
        let mut passed = Self::default();
        for reading in readings {
            let Some(records) = reading.commit_step.and_then(|step| reading.backlog_passed_in(step)) else { continue };
            let last_step = reading.track.lagging_or_unassigned_state.last_step_on_backlog;
            passed.records = passed.records.saturating_add(records);
            passed.previous_speed += last_step.map_or(0.0, ReadingStep::records_per_second);
        }
        passed
    }
}

impl PartitionReading<'_> {
    /// The size of a step forward, unless it leaves so much that it is more like the commit of a consumer that is behind.
    fn backlog_passed_in(&self, step: CommitStep) -> Option<u64> {
        let records = u64::try_from(step.to.saturating_sub(step.from)).ok()?;
        (!step.is_first_commit && records > self.lag_in_records() / MAX_LAG_TO_RESET_RATIO).then_some(records)
    }

    /// Whether a group that was stopped before a gap in lagtop's reads has passed more since than it was ever seen to read
    /// in such a time. A step from deleted offsets has an explanation of its own.
    pub(super) fn may_be_reset_in_gap(&self, step: CommitStep, speed: ReadingSpeed) -> bool {
        step.gap.is_some_and(|gap| {
            gap.follows_stop && speed.passed.records as f64 > speed.peak_throughput * gap.length.as_secs_f64()
        }) && self.backlog_passed_in(step).is_some()
            && self.poll.facts.start <= Some(step.from)
    }

    /// A commit that passes most of an old backlog at once.
    pub(super) fn leap(
        &self,
        step: CommitStep,
        speed: ReadingSpeed,
        context: &PollContext<'_>,
    ) -> Option<(UnreadKind, Range<i64>)> {
        let (advance, passed, records) = (self.commit_advance?, speed.passed, step.to.abs_diff(step.from));
        let passes_old_backlog = passed.records >= MIN_LEAP_RECORDS
            && records > self.lag_in_records()
            && !self.poll.is_compacted
            && context.commits_read_at.since(self.log.write_time_of(step.from)?.latest)
                > context.poll.thresholds.time_lag;
        if !passes_old_backlog {
            return None;
        }
        // A new owner has shown no speed, and may be the cure. So only what hardly any consumer can read is suspect: a
        // script may have reset the offsets and started the consumers between two polls.
        if step.has_new_owner {
            let unmeasured = ReadingSpeed { capacity: None, ..speed };
            let time = self.longest_reading_time(step, context);
            if Some(passed.records) > self.most_offsets_read(time, unmeasured, MIN_SKIP_STEP_FACTOR) {
                return Some((UnreadKind::PossiblySkipped(SkipReason::OffsetReset), step.from..step.to));
            }
        }
        let elapsed = advance.time.longest_record_wait.max(Duration::from_secs(1));
        let usual_records = passed.previous_speed.max(speed.peak_throughput) * elapsed.as_secs_f64();
        if passed.previous_speed == 0.0 || passed.records as f64 <= MIN_LEAP_SPEED_FACTOR * usual_records {
            return None;
        }
        // A sudden recovery looks the same, unless lagtop saw that the backlog began without a slowdown.
        let speed = ReadingSpeed { capacity: speed.kept_up_with.and(speed.capacity), ..speed };
        let is_certain =
            self.most_offsets_read(elapsed, speed, MIN_LEAP_SPEED_FACTOR).is_some_and(|most| passed.records > most)
                && !self.log.may_be_aborted(step.from..step.to);
        let read = speed.throughput.unwrap_or(0.0) * elapsed.as_secs_f64() * records as f64 / passed.records as f64;
        Some((UnreadKind::skipped(SkipReason::Leap, is_certain), step.from..step.to.saturating_sub(read as i64)))
    }
}
