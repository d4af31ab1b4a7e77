//! How long the records of a partition have waited when they are committed, and the level at which that has settled.

use std::time::Duration;

use crate::diagnosis::tuning::{
    AGE_LEVEL_HOLD_TIME, AGE_MARGIN, MAX_TIME_TO_STEADY_AGE, MIN_COMMIT_OVERDUE_TIME, MIN_TIME_TO_STEADY_AGE,
    RELATIVE_RATE_NOISE,
};
use crate::model::At;

/// The age of a record, with the margin of error of that age.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(in crate::diagnosis::evidence::tracker) struct RecordAge {
    pub time: Duration,
    /// The margin of error: two ages that differ by less count as equal.
    pub margin_of_error: Duration,
}

impl RecordAge {
    /// Creates an age of the length `time`. `gap` is the time between the two log end samples around the record, and
    /// sets the margin of error.
    pub(in crate::diagnosis::evidence::tracker) fn from_age_and_sample_gap(time: Duration, gap: Duration) -> Self {
        Self { time, margin_of_error: AGE_MARGIN.max(gap / 2) }
    }

    /// The lowest and the highest likely age of the record, given the gap between the samples of the log end. The fixed
    /// minimum margin of error is left out.
    pub(in crate::diagnosis::evidence::tracker) fn likely_min_and_max(self) -> (Duration, Duration) {
        let error = self.margin_of_error.saturating_sub(AGE_MARGIN).min(self.time.mul_f64(RELATIVE_RATE_NOISE));
        (self.time.saturating_sub(error), self.time + error)
    }
}

/// Tracks how old a partition's records are when they are committed, to detect a time lag that stays at a steady level.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::diagnosis::evidence::tracker) struct TimeLagPlateau {
    level: RecordAge,
    /// When the time lag reached its current level.
    level_since: At,
    /// When a commit last confirmed the current level of the time lag, by covering a record that was about that old.
    level_confirmed_at: At,
    /// The last level of the time lag that lasted long enough to count as steady; `None` if the time lag has fallen
    /// below it.
    steady_time_lag: Option<Duration>,
    /// Whether the time lag's level has been rising (true) or falling, and since when it has moved in that direction.
    is_rising_and_since: (bool, At),
    /// Whether the partition's backlog was seen to grow, and its time lag has yet to stay level for long.
    pub has_backlog_grown: bool,
}

impl TimeLagPlateau {
    /// Starts tracking with this record age as the level of the time lag, without assuming a trend.
    pub(in crate::diagnosis::evidence::tracker) fn starting_at(age: RecordAge, now: At) -> Self {
        Self {
            steady_time_lag: None,
            level: age,
            level_since: now,
            level_confirmed_at: now,
            is_rising_and_since: (true, now),
            has_backlog_grown: false,
        }
    }

    /// Updates the level of the time lag after a commit. `wait` is the age of the oldest record that the commit
    /// covered, and `pause` is the time between commits.
    pub(in crate::diagnosis::evidence::tracker) fn observe_committed_record_age(
        &mut self,
        wait: RecordAge,
        pause: Duration,
        now: At,
    ) {
        let level = self.level.time;
        let (is_higher, is_lower) =
            (wait.time > level + wait.margin_of_error, wait.time + wait.margin_of_error < level);
        if 2 * wait.margin_of_error < self.level.margin_of_error {
            // Waits may have risen within the margin of the old level.
            (self.level, self.level_since, self.level_confirmed_at) = (wait, now, now);
        } else if is_higher || (is_lower && now.since(self.level_confirmed_at) > AGE_LEVEL_HOLD_TIME.max(2 * pause)) {
            if self.is_rising_and_since.0 != is_higher || now.since(self.level_since) > MAX_TIME_TO_STEADY_AGE {
                self.is_rising_and_since = (is_higher, now);
            }
            (self.level, self.level_since, self.level_confirmed_at) = (wait, now, now);
        } else if !is_lower {
            self.level_confirmed_at = now;
        }
        let took =
            self.level_since.since(self.is_rising_and_since.1).clamp(MIN_TIME_TO_STEADY_AGE, MAX_TIME_TO_STEADY_AGE);
        // In an overload, the age also stands still for a while whenever the input has been low.
        let took = if self.has_backlog_grown { took.max(self.level.time) } else { took };
        // An age that is known roughly must hold for longer. An exact wait below the level does not confirm rough ones.
        let must_hold = took.max(wait.margin_of_error.max(self.level.margin_of_error).div_f64(RELATIVE_RATE_NOISE));
        if !is_lower && self.level_confirmed_at.since(self.level_since) >= must_hold {
            self.steady_time_lag = Some(self.level.time);
            self.has_backlog_grown &= now.since(self.level_since) < MAX_TIME_TO_STEADY_AGE;
        }
        self.steady_time_lag =
            self.steady_time_lag.filter(|steady_age| self.level.time + wait.margin_of_error >= *steady_age);
    }

    /// The level at which the time lag has settled, if that is above the limit `time_lag` and still holds. It holds
    /// while the current time lag `age` exceeds it by at most the commit interval `pause` plus some slack.
    pub(in crate::diagnosis::evidence::tracker) fn steady_time_lag_above_limit(
        &self,
        age: RecordAge,
        pause: Duration,
        time_lag: Duration,
    ) -> Option<Duration> {
        // With a whole limit as slack, an age of 15 min could double and still be called steady.
        let slack = |level: Duration| time_lag.min(MIN_COMMIT_OVERDUE_TIME.max(level.mul_f64(RELATIVE_RATE_NOISE)));
        self.steady_time_lag
            .filter(|level| *level + age.margin_of_error > time_lag && age.time <= *level + pause + slack(*level))
    }
}
