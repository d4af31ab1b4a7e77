//! Commits that leap over records: after retention, by a reset, or by a seek.

use std::ops::Range;

use super::trouble::SkippedOffsets;
use super::{CommitAdvance, PartitionReading};
use crate::evidence::PartitionLag;
use crate::evidence::tracker::{PollContext, Skip, SkipCause};
use crate::model::Evidence;
use crate::tuning::{
    MAX_ASSUMED_COMMIT_INTERVAL, MIN_JOB_RUN_TIME, MIN_LEAP_RECORDS, MIN_LEAP_SPEED_FACTOR, MIN_SKIP_STEP_FACTOR,
};

impl PartitionReading<'_> {
    /// Detects whether the commit skipped records instead of reading them. `throughput` is the consumer's current rate
    /// and `peak_throughput` its highest, in records per second.
    pub(in crate::evidence::tracker) fn detect_skip(
        &mut self,
        throughput: Option<f64>,
        peak_throughput: f64,
        context: &PollContext<'_>,
    ) {
        let was_expired = self.track.lagging_or_unassigned_state.is_commit_expired;
        let is_expired = matches!(self.lag, PartitionLag::Expired { .. });
        if is_expired != was_expired && self.lag.records().is_some() {
            self.track.lagging_or_unassigned_state.to_mut().is_commit_expired = is_expired;
        }
        let Some((advance, offset)) = self.commit_advance.zip(self.committed_offset) else { return };
        let (step, lag) = (offset.abs_diff(advance.previous_offset), self.lag_in_records());
        let elapsed = advance.time.longest_record_wait.as_secs_f64().max(1.0);
        let reading_for = match advance.time_since_assigned_again() {
            Some(owned_for) if advance.is_first_commit => owned_for.as_secs_f64().max(1.0),
            _ => elapsed,
        };
        let read = throughput.unwrap_or(0.0) * reading_for;
        let pace =
            self.track.lagging_or_unassigned_state.consume_rate_at_last_commit.map(|pace| pace.max(peak_throughput));
        // A single expired offset may be a transaction marker, which a running consumer has passed. A new owner has to
        // start at the commit, and so falls off the log all the same.
        let has_lost_one_offset = self.poll.facts.start == Some(advance.previous_offset.saturating_add(1));
        let may_skip_rest = !context.resumes_at_oldest && self.may_have_jumped_to_end(advance, offset, context);
        let has_fallen_off_log =
            was_expired && (!has_lost_one_offset || (may_skip_rest && advance.time_since_assigned_again().is_some()));
        let cause = if has_fallen_off_log && step as f64 > MIN_SKIP_STEP_FACTOR * read {
            Some(SkipCause::Retention)
        } else if self.is_offset_reset(advance, context) {
            Some(SkipCause::Reset)
        } else {
            let leapt = if advance.is_first_commit && advance.follows_unassigned_time {
                // Added partitions wait for a rebalance. With `auto.offset.reset=latest`, their first owner then begins
                // at the end. Its other partitions show how fast it has ever been.
                !context.resumes_at_oldest
                    && step as f64 > MIN_SKIP_STEP_FACTOR * throughput.unwrap_or(0.0).max(peak_throughput) * reading_for
            } else {
                pace.is_some_and(|pace| step as f64 > MIN_LEAP_SPEED_FACTOR * pace * elapsed)
                    && step >= MIN_LEAP_RECORDS
            };
            // The offsets of a compacted log have holes.
            let was_old = || {
                self.log.write_time_of(advance.previous_offset).is_some_and(|written| {
                    context.commits_read_at.since(written.latest) > context.poll.thresholds.time_lag
                })
            };
            (leapt && step > lag && was_old() && !self.poll.is_compacted).then_some(SkipCause::Leap)
        };
        // Nobody knows when a new owner began to read.
        let pace =
            (lag > step && cause.is_none() && advance.time_since_handover.is_none()).then_some(step as f64 / elapsed);
        if pace.is_some() || self.track.lagging_or_unassigned_state.consume_rate_at_last_commit.is_some() {
            self.track.lagging_or_unassigned_state.to_mut().consume_rate_at_last_commit = pace;
        }
        if let Some(cause) = cause {
            let until = match (cause, self.poll.facts.start) {
                _ if self.is_offset_reset(advance, context) => offset,
                (SkipCause::Retention, Some(start)) if !may_skip_rest => start.min(offset),
                _ => offset.saturating_sub(read as i64),
            };
            // A consumer that starts at the end also skips what was there before lagtop began to watch.
            let from = match self.poll.facts.start {
                Some(start) if advance.is_first_commit && cause == SkipCause::Leap => {
                    start.min(advance.previous_offset)
                }
                _ => advance.previous_offset,
            };
            self.record_skip(from..until.max(from), cause, context);
        }
    }

    /// A consumer whose offset has expired goes on at the start or at the end of the log, as `auto.offset.reset` says.
    /// If it then commits less than where the log ended before that choice, it chose the start.
    fn may_have_jumped_to_end(&self, advance: CommitAdvance, offset: i64, context: &PollContext<'_>) -> bool {
        let since_choice = advance.time_since_assigned_again().unwrap_or(advance.time.longest_record_wait);
        // A poll sees the new owner only some time after it has joined.
        let before_choice = context.commits_read_at.minus(since_choice + context.poll.max_fresh_age);
        self.log.end_at(before_choice).is_none_or(|end| offset >= end)
    }

    /// Detects whether the first commit after the group's offsets expired skipped records. `unread` is the range of
    /// offsets that were unread at the expiry. Short logs are ignored, because a consumer can read them before its
    /// first commit.
    pub(in crate::evidence::tracker) fn detect_skip_after_expiry(
        &mut self,
        unread: &Range<i64>,
        context: &PollContext<'_>,
    ) {
        let Some(offset) = self.committed_offset.filter(|offset| *offset >= unread.end) else { return };
        let start = self.poll.facts.start.unwrap_or(unread.start);
        if context.resumes_at_oldest {
            if start > unread.start {
                self.record_skip(unread.start..start, SkipCause::Retention, context);
            }
        } else if offset.abs_diff(start) >= MIN_LEAP_RECORDS {
            self.record_skip(unread.start..offset, SkipCause::Reset, context);
        }
    }

    fn record_skip(&mut self, offsets: Range<i64>, cause: SkipCause, context: &PollContext<'_>) {
        let records = offsets.end.abs_diff(offsets.start);
        let is_start_at_end =
            cause == SkipCause::Leap && self.commit_advance.is_some_and(|advance| advance.is_first_commit);
        (self.skipped_records, self.commit_advance, self.has_offset_discontinuity) = (records, None, true);
        let earlier = self.track.anomalies.skip;
        let records = records.saturating_add(earlier.map_or(0, |earlier| earlier.skip.records));
        // One reset must also bring back what is left of an earlier skip.
        let still_in_log = earlier.filter(|earlier| Some(earlier.until) > self.poll.facts.start);
        let from = still_in_log.map_or(offsets.start, |earlier| earlier.from.min(offsets.start));
        let skip = Skip { records, cause, at: context.commits_read_at };
        self.track.anomalies.to_mut().skip = Some(SkippedOffsets { skip, from, until: offsets.end, is_start_at_end });
    }

    /// Whether the commit looks like an offset reset by an admin tool, because it moved while the group had no members.
    fn is_offset_reset(&self, advance: CommitAdvance, context: &PollContext<'_>) -> bool {
        let (group, track) = (context.poll, &self.track);
        let unseen = context.commits_read_at.since(context.previous_read_at.unwrap_or(context.commits_read_at));
        let sees_every_run = group.description.evidence == Evidence::Log || unseen <= MIN_JOB_RUN_TIME;
        // Otherwise this may be the first commit that lagtop sees of a consumer that assigns itself.
        let had_stopped = track.owner.is_some() || advance.preceding_commit_pause > MAX_ASSUMED_COMMIT_INTERVAL;
        track.commit_count_while_unassigned() == 1
            && group.kind.is_consumer()
            && group.description.members.is_empty()
            && !group.description.simple
            && had_stopped
            && sees_every_run
            // The last commit of a member may arrive a poll later than the news that it has left.
            && group.time_since_rebalance().is_none_or(|ago| ago > unseen + unseen.min(MIN_JOB_RUN_TIME))
    }
}
