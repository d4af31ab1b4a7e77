//! Commits that leap over records: after retention, by a reset, or by a seek.

use std::ops::Range;

use super::{Advance, Reading};
use crate::evidence::PartitionLag;
use crate::evidence::tracker::{Context, Skip, SkipCause};
use crate::model::Evidence;
use crate::tuning::{EXPIRED_LEAP, LEAP, LONGEST_CYCLE, SHORTEST_RUN};

impl Reading<'_> {
    /// Tells a leap of the commit from reading. Its consumer reads `throughput` records per second now,
    /// and has read at most `fastest`.
    pub(in crate::evidence::tracker) fn find_skip(
        &mut self,
        throughput: Option<f64>,
        fastest: f64,
        context: &Context<'_>,
    ) {
        let was_expired = self.track.trouble.expired;
        let is_expired = matches!(self.lag, PartitionLag::Expired { lost: 2.., .. });
        if is_expired != was_expired && self.lag.records().is_some() {
            self.track.trouble.to_mut().expired = is_expired;
        }
        let Some((advance, offset)) = self.advance.zip(self.offset) else { return };
        let (step, lag) = (offset.abs_diff(advance.from), self.records());
        let elapsed = advance.time.waited.as_secs_f64().max(1.0);
        let reading_for =
            advance.after_absence.filter(|_| advance.is_first).map_or(elapsed, |it| it.as_secs_f64().max(1.0));
        let read = throughput.unwrap_or(0.0) * reading_for;
        let pace = self.track.trouble.pace.map(|pace| pace.max(fastest));
        let cause = if was_expired && step as f64 > EXPIRED_LEAP * read {
            Some(SkipCause::Retention)
        } else if self.is_reset(advance, context) {
            Some(SkipCause::Reset)
        } else {
            let leapt = if advance.is_first && advance.after_absence.is_some() {
                // Added partitions wait for a rebalance. With `auto.offset.reset=latest`, their first owner then begins
                // at the end. Its other partitions show how fast it has ever been.
                step as f64 > EXPIRED_LEAP * throughput.unwrap_or(0.0).max(fastest) * reading_for
            } else {
                pace.is_some_and(|pace| step as f64 > LEAP.0 * pace * elapsed) && step >= LEAP.1
            };
            // The offsets of a compacted log have holes.
            let was_old = || {
                self.log
                    .written(advance.from)
                    .is_some_and(|it| context.seen.since(it.latest) > context.poll.thresholds.time_lag)
            };
            (leapt && step > lag && was_old() && !self.poll.is_compacted).then_some(SkipCause::Leap)
        };
        // Nobody knows when a new owner began to read.
        let pace = (lag > step && cause.is_none() && !advance.is_new_owner).then_some(step as f64 / elapsed);
        if pace.is_some() || self.track.trouble.pace.is_some() {
            self.track.trouble.to_mut().pace = pace;
        }
        if let Some(cause) = cause {
            let records = if cause == SkipCause::Reset { step } else { step.saturating_sub(read as u64) };
            self.skip(records, cause, context);
        }
    }

    /// Compares the first commit after its offsets expired with what was `unread` then. A consumer that begins at the
    /// start of a short log gets to the end before its first commit, too.
    pub(in crate::evidence::tracker) fn find_skip_after_expiry(&mut self, unread: &Range<i64>, context: &Context<'_>) {
        let Some(offset) = self.offset.filter(|offset| *offset >= unread.end) else { return };
        let start = self.poll.facts.start.unwrap_or(unread.start);
        if offset.abs_diff(start) >= LEAP.1 {
            self.skip(offset.abs_diff(unread.start), SkipCause::Reset, context);
        }
    }

    fn skip(&mut self, records: u64, cause: SkipCause, context: &Context<'_>) {
        (self.skipped, self.advance, self.discontinuous) = (records, None, true);
        let anomalies = self.track.anomalies.to_mut();
        let records = records.saturating_add(anomalies.skip.map_or(0, |earlier| earlier.records));
        anomalies.skip = Some(Skip { records, cause, at: context.seen });
    }

    /// Whether a tool moved the commit: the group's members have left, and none was back in between.
    fn is_reset(&self, advance: Advance, context: &Context<'_>) -> bool {
        let (group, track) = (context.poll, &self.track);
        let unseen = context.seen.since(context.seen_before.unwrap_or(context.seen));
        let sees_every_run = group.description.evidence == Evidence::Log || unseen <= SHORTEST_RUN;
        // Otherwise this may be the first commit that lagtop sees of a consumer that assigns itself.
        let had_stopped = track.owner.is_some() || advance.pause > LONGEST_CYCLE;
        track.advances_alone() == 1
            && group.kind.is_consumer()
            && group.description.members.is_empty()
            && !group.description.simple
            && had_stopped
            && sees_every_run
            // The last commit of a member may arrive a poll later than the news that it has left.
            && group.since_rebalance().is_none_or(|ago| ago > unseen + unseen.min(SHORTEST_RUN))
    }
}
