//! What a commit shows about the rhythm of its consumer, and about how long records wait.

use std::time::Duration;

use super::Reading;
use super::ages::{Age, Ages};
use crate::evidence::tracker::Context;
use crate::evidence::tracker::consumer::ConsumerState;
use crate::evidence::{Direction, TimeLag};
use crate::tuning::{AGE_MARGIN, FIRST_PAUSE, LONG_CYCLE, OVERTAKEN_BY, RHYTHM_MARGIN};

impl Reading<'_> {
    /// Whether late records may still be in the batch that its commit covers. Java's KIP-848 client commits on a thread of
    /// its own, often right after `poll` has handed out up to 500 records.
    pub(in crate::evidence::tracker) fn may_be_ahead_of_work(
        &self,
        owner: &ConsumerState<'_>,
        context: &Context<'_>,
    ) -> bool {
        let (group, lead) = (context.poll, owner.commit_lead());
        let Some(offset) = self.offset.filter(|_| lead > 0) else { return false };
        let first_in_batch = self.log.written(offset.saturating_sub_unsigned(lead));
        first_in_batch.is_some_and(|written| group.now.since(written.estimate) > group.thresholds.time_lag)
    }

    /// Learns from a commit how long records wait and how long the consumer pauses. If the commit caught up, returns how
    /// much of its pause counts for the whole group.
    pub(in crate::evidence::tracker) fn learn_pause(
        &mut self,
        owner: &ConsumerState<'_>,
        context: &Context<'_>,
    ) -> Option<Duration> {
        let advance = self.advance?;
        let may_be_ahead = self.may_be_ahead_of_work(owner, context);
        let (group, track) = (context.poll, &mut *self.track);
        let since_commit = group.now.since(advance.time.at);
        track.left = match (self.time_lag, self.age) {
            (TimeLag::None, _) => Some(0.0),
            (_, Some(age)) if self.log.written(self.offset?)?.earliest.is_some() => {
                Some(age.time.saturating_sub(since_commit).as_secs_f32())
            }
            _ => self.control_record.then_some(0.0),
        };
        if let Some(written) = self.log.written(advance.from) {
            // A moment of the past has many commits. The last of them shows the wait.
            let wait = match self.age.filter(|_| advance.time.commits > 1) {
                Some(age) => Age { time: age.time.saturating_sub(since_commit) + advance.pause, ..age },
                None if advance.time.commits > 1 => Age::new(advance.pause, Duration::ZERO),
                None => Age::new(advance.time.at.since(written.estimate), written.gap()),
            };
            if track.trouble.ages.is_some() || wait.time > 2 * AGE_MARGIN {
                let ages = &mut track.trouble.to_mut().ages;
                // A lower bound grows with the time watched. Beyond the threshold, that would pass for a rising age.
                let is_old_bound = written.earliest.is_none() && wait.time > group.thresholds.time_lag;
                if !advance.is_repeated || is_old_bound {
                    *ages = Some(Ages::starting_at(wait, group.now));
                }
                let ages = ages.get_or_insert(Ages::starting_at(Age::default(), group.now));
                ages.record(wait, advance.pause, group.now);
            }
        }
        // Waiting for its turn is no pause of the consumer.
        let in_turn = track.trouble.backlog.is_first_in_line();
        let pause = if in_turn { advance.pause.min(owner.last_pause + OVERTAKEN_BY) } else { advance.pause };
        // Nor is the time in which it was away. Otherwise a nightly job would be allowed to hang for a day.
        let pause = advance.after_absence.map_or(pause, |present| pause.min(present));
        // A part of a pause shows no more than that pauses can be long.
        if !advance.is_whole_pause && pause < LONG_CYCLE {
            return None;
        }
        // While an owner begins to fall behind, each partition still catches up in its turn.
        let waited_shortly = advance.pause > 2 * owner.last_pause && advance.pause <= group.thresholds.time_lag;
        if waited_shortly && owner.trend == Some(Direction::Rising) {
            track.left = None;
        }
        if !track.had_caught_up(pause, group.thresholds.time_lag) {
            // One commit does not show a rhythm.
            track.pauses = track.pauses.or(advance.is_repeated.then_some([0.0; 2]));
            return None;
        }
        let before = track.pauses.map(|[last, before]| Duration::from_secs_f32(last.max(before)));
        track.pauses = Some([pause.as_secs_f32(), track.pauses.unwrap_or_default()[0]]);
        // An overloaded consumer that commits each batch ahead reaches the end of its log, too. But its batches, and so
        // its pauses, get longer each time, while those of a sink stay the same.
        if may_be_ahead && before.is_some_and(|before| pause > before.mul_f64(RHYTHM_MARGIN)) {
            track.left = None;
            return None;
        }
        // One long pause among short ones was a fault.
        let counted = before.map_or(pause, |before| pause.min(2 * before));
        track.counted = [counted.as_secs_f32(), track.counted[0]];
        Some(if before.is_some() { counted } else { counted.min(FIRST_PAUSE * group.thresholds.time_lag) })
    }
}
