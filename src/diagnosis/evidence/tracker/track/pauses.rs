//! What a commit shows about the rhythm of its consumer, and about how long records wait.

use std::time::Duration;

use super::ages::{RecordAge, TimeLagPlateau};
use super::{PartitionReading, PartitionTrack};
use crate::diagnosis::evidence::TimeLag;
use crate::diagnosis::evidence::tracker::PollContext;
use crate::diagnosis::tuning::{
    AGE_MARGIN, COMMIT_PAUSE_TOLERANCE_FACTOR, MAX_FIRST_PAUSE_FACTOR, MIN_OVERTAKING_LEAD, MIN_RARE_COMMIT_INTERVAL,
};

/// What one poll shows about the commits of a partition's owner, over all its partitions.
#[derive(Debug, Clone, Copy)]
pub(in crate::diagnosis::evidence::tracker) struct OwnerPace {
    /// How long they had all stood still before this poll.
    pub commit_pause: Duration,
    pub was_just_saturated: bool,
    pub is_lag_rising: bool,
    pub max_committed_unprocessed_records: u64,
}

impl PartitionTrack {
    /// Whether the last commit left no more than arrives before an auto-commit.
    pub(in crate::diagnosis::evidence::tracker) fn has_last_commit_reached_log_end(&self) -> bool {
        self.time_lag_seconds_after_commit.is_some_and(|age| age <= AGE_MARGIN.as_secs_f32())
    }

    pub(in crate::diagnosis::evidence::tracker) fn was_last_commit_pause_long(&self) -> bool {
        self.recent_commit_pause_seconds.is_some_and(|[last, _]| last >= MIN_RARE_COMMIT_INTERVAL.as_secs_f32())
    }
}

impl PartitionReading<'_> {
    /// Whether late records may be committed but not yet processed. Java's KIP-848 client commits on a background
    /// thread, often right after `poll` has returned up to 500 records.
    pub(in crate::diagnosis::evidence::tracker) fn may_have_committed_unprocessed(
        &self,
        owner: OwnerPace,
        context: &PollContext<'_>,
    ) -> bool {
        let (group, lead) = (context.poll, owner.max_committed_unprocessed_records);
        if lead == 0 {
            return false;
        }
        let Some(offset) = self.committed_offset else { return false };
        let first_in_batch = self.log.write_time_of(offset.saturating_sub_unsigned(lead));
        first_in_batch.is_some_and(|written| group.now.since(written.estimate) > group.thresholds.time_lag)
    }

    /// Updates the partition's usual time lag and commit interval from a new commit. If the commit cleared the lag,
    /// returns the interval before it, capped against outliers, for the group's usual commit interval.
    pub(in crate::diagnosis::evidence::tracker) fn learn_from_commit(
        &mut self,
        owner: OwnerPace,
        context: &PollContext<'_>,
    ) -> Option<Duration> {
        let advance = self.commit_advance?;
        let may_be_ahead = self.may_have_committed_unprocessed(owner, context);
        let (group, track) = (context.poll, &mut *self.track);
        let since_commit = group.now.since(advance.time.at);
        track.time_lag_seconds_after_commit = match (self.time_lag, self.oldest_unread_record_age) {
            (TimeLag::None, _) => Some(0.0),
            (_, Some(age)) if self.commit_write_time?.earliest.is_some() => {
                Some(age.time.saturating_sub(since_commit).as_secs_f32())
            }
            _ => self.lag_may_be_transaction_marker.then_some(0.0),
        };
        if let Some(written) = advance.first_write_time {
            // A moment of the past has many commits. The last of them shows the wait.
            let covers_several_commits = advance.time.commits_since_last_seen > 1;
            let wait = match self.oldest_unread_record_age {
                Some(age) if covers_several_commits => {
                    RecordAge { time: age.time.saturating_sub(since_commit) + advance.preceding_commit_pause, ..age }
                }
                None if covers_several_commits => {
                    RecordAge::from_age_and_sample_gap(advance.preceding_commit_pause, Duration::ZERO)
                }
                _ => RecordAge::from_age_and_sample_gap(advance.time.at.since(written.estimate), written.uncertainty()),
            };
            if track.lagging_or_unassigned_state.time_lag_plateau.is_some() || wait.time > 2 * AGE_MARGIN {
                let ages = &mut track.lagging_or_unassigned_state.to_mut().time_lag_plateau;
                // A lower bound grows with the time watched. Beyond the threshold, that would pass for a rising age.
                let is_old_bound = written.earliest.is_none() && wait.time > group.thresholds.time_lag;
                if !advance.has_moved_before || is_old_bound {
                    *ages = Some(TimeLagPlateau::starting_at(wait, group.now));
                }
                let ages = ages.get_or_insert(TimeLagPlateau::starting_at(RecordAge::default(), group.now));
                ages.observe_committed_record_age(wait, advance.preceding_commit_pause, group.now);
            }
        }
        // Waiting for its turn is no pause of the consumer.
        let backlog = &track.lagging_or_unassigned_state.backlog;
        let pause = if owner.was_just_saturated && !backlog.is_passed_over_by_owner() {
            advance.preceding_commit_pause.min(owner.commit_pause)
        } else if backlog.is_next_to_be_read() {
            // A sink commits its partitions one by one. Only a longer wait would have shown that as passing over.
            advance.preceding_commit_pause.min(owner.commit_pause + MIN_OVERTAKING_LEAD)
        } else {
            advance.preceding_commit_pause
        };
        // Nor is the time before it got the partition. Otherwise a nightly job would be allowed to hang for a day, and
        // a member that hung would teach a longer rhythm to the whole group.
        let pause = advance.time_since_handover.map_or(pause, |owned_for| pause.min(owned_for));
        // A part of a pause shows no more than that pauses can be long.
        if !advance.is_pause_fully_observed && pause < MIN_RARE_COMMIT_INTERVAL {
            return None;
        }
        // While an owner begins to fall behind, each partition still catches up in its turn.
        let waited_shortly = advance.preceding_commit_pause > 2 * owner.commit_pause
            && advance.preceding_commit_pause <= group.thresholds.time_lag;
        if waited_shortly && owner.is_lag_rising {
            track.time_lag_seconds_after_commit = None;
        }
        if !track.last_commit_caught_up(pause, group.thresholds.time_lag) {
            // One commit does not show a rhythm.
            track.recent_commit_pause_seconds =
                track.recent_commit_pause_seconds.or(advance.has_moved_before.then_some([0.0; 2]));
            return None;
        }
        let before = track.recent_commit_pause_seconds.map(|[last, before]| Duration::from_secs_f32(last.max(before)));
        track.recent_commit_pause_seconds =
            Some([pause.as_secs_f32(), track.recent_commit_pause_seconds.unwrap_or_default()[0]]);
        // An overloaded consumer that commits each batch ahead reaches the end of its log, too. But its batches, and so
        // its pauses, get longer each time, while those of a sink stay the same.
        if may_be_ahead && before.is_some_and(|before| pause > before.mul_f64(COMMIT_PAUSE_TOLERANCE_FACTOR)) {
            track.time_lag_seconds_after_commit = None;
            return None;
        }
        // One long pause among short ones was a fault.
        let counted_pauses = before.map_or(pause, |before| pause.min(2 * before));
        track.capped_commit_pause_seconds = [counted_pauses.as_secs_f32(), track.capped_commit_pause_seconds[0]];
        Some(if before.is_some() {
            counted_pauses
        } else {
            counted_pauses.min(MAX_FIRST_PAUSE_FACTOR * group.thresholds.time_lag)
        })
    }
}
