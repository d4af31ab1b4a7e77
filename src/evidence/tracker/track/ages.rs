//! How long the records of a partition have waited when they are committed, and the level at which that has settled.

use std::time::Duration;

use crate::model::At;
use crate::tuning::{
    AGE_LEVEL_HOLD_TIME, AGE_MARGIN, MAX_TIME_TO_STEADY_AGE, MIN_COMMIT_OVERDUE_TIME, MIN_TIME_TO_STEADY_AGE,
    RELATIVE_RATE_NOISE,
};

/// The age of a record, with the margin of error of that age.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(in crate::evidence::tracker) struct RecordAge {
    pub time: Duration,
    /// The margin of error: two ages that differ by less count as equal.
    pub margin: Duration,
}

impl RecordAge {
    /// An age that is known to within the time `gap` between two samples of the log.
    pub(in crate::evidence::tracker) fn new(time: Duration, gap: Duration) -> Self {
        Self { time, margin: AGE_MARGIN.max(gap / 2) }
    }

    /// The lowest and the highest likely age. The range leaves out the margin that all ages have.
    pub(in crate::evidence::tracker) fn range(self) -> (Duration, Duration) {
        let error = self.margin.saturating_sub(AGE_MARGIN).min(self.time.mul_f64(RELATIVE_RATE_NOISE));
        (self.time.saturating_sub(error), self.time + error)
    }
}

/// The level of the ages at which a partition's records are committed, and whether that level is steady.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::evidence::tracker) struct AgeLevel {
    level: RecordAge,
    /// When the current level was set.
    level_since: At,
    /// When a committed record was last as old as the current level.
    level_confirmed_at: At,
    /// The last age level that lasted long enough to be steady; `None` if the ages have fallen below that level since.
    steady_age: Option<Duration>,
    /// Whether the latest changes of the level were rises, and when the first change in that direction was.
    level_trend: (bool, At),
    /// Whether the partition's backlog was seen to grow, and no age level has lasted long since.
    pub has_grown: bool,
}

impl AgeLevel {
    /// Starts at this age level, without assuming a trend.
    pub(in crate::evidence::tracker) fn starting_at(age: RecordAge, now: At) -> Self {
        Self {
            steady_age: None,
            level: age,
            level_since: now,
            level_confirmed_at: now,
            level_trend: (true, now),
            has_grown: false,
        }
    }

    /// Records the age of the oldest record that a commit passed. Commits are usually `pause` apart.
    pub(in crate::evidence::tracker) fn record_age(&mut self, wait: RecordAge, pause: Duration, now: At) {
        let level = self.level.time;
        let (is_higher, is_lower) = (wait.time > level + wait.margin, wait.time + wait.margin < level);
        if 2 * wait.margin < self.level.margin {
            // Waits may have risen within the margin of the old level.
            (self.level, self.level_since, self.level_confirmed_at) = (wait, now, now);
        } else if is_higher || (is_lower && now.since(self.level_confirmed_at) > AGE_LEVEL_HOLD_TIME.max(2 * pause)) {
            if self.level_trend.0 != is_higher || now.since(self.level_since) > MAX_TIME_TO_STEADY_AGE {
                self.level_trend = (is_higher, now);
            }
            (self.level, self.level_since, self.level_confirmed_at) = (wait, now, now);
        } else if !is_lower {
            self.level_confirmed_at = now;
        }
        let took = self.level_since.since(self.level_trend.1).clamp(MIN_TIME_TO_STEADY_AGE, MAX_TIME_TO_STEADY_AGE);
        // In an overload, the age also stands still for a while whenever the input has been low.
        let took = if self.has_grown { took.max(self.level.time) } else { took };
        // An age that is known roughly must hold for longer. An exact wait below the level does not confirm rough ones.
        let must_hold = took.max(wait.margin.max(self.level.margin).div_f64(RELATIVE_RATE_NOISE));
        if !is_lower && self.level_confirmed_at.since(self.level_since) >= must_hold {
            self.steady_age = Some(self.level.time);
            self.has_grown &= now.since(self.level_since) < MAX_TIME_TO_STEADY_AGE;
        }
        self.steady_age = self.steady_age.filter(|steady_age| self.level.time + wait.margin >= *steady_age);
    }

    /// The steady age level, if that level is above `time_lag`, and `age` exceeds it by at most one commit `pause` and
    /// some slack.
    pub(in crate::evidence::tracker) fn steady_level(
        &self,
        age: RecordAge,
        pause: Duration,
        time_lag: Duration,
    ) -> Option<Duration> {
        // With a whole limit as slack, an age of 15 min could double and still be called steady.
        let slack = |level: Duration| time_lag.min(MIN_COMMIT_OVERDUE_TIME.max(level.mul_f64(RELATIVE_RATE_NOISE)));
        self.steady_age.filter(|level| *level + age.margin > time_lag && age.time <= *level + pause + slack(*level))
    }
}
