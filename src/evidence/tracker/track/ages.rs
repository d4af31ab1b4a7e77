//! How long the records of a partition have waited when they are committed, and the level at which that has settled.

use std::time::Duration;

use crate::model::At;
use crate::tuning::{AGE_MARGIN, AGE_WINDOW, LEAST_PATIENCE, RATE_NOISE, STEADY_AFTER};

/// The age of a record.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(in crate::evidence::tracker) struct Age {
    pub time: Duration,
    /// A smaller difference from another age means nothing.
    pub margin: Duration,
}

impl Age {
    /// An age that is known to within the time `gap` between two samples of the log.
    pub(in crate::evidence::tracker) fn new(time: Duration, gap: Duration) -> Self {
        Self { time, margin: AGE_MARGIN.max(gap / 2) }
    }

    /// The least and the most that it is likely to be, beyond the margin that all ages have.
    pub(in crate::evidence::tracker) fn range(self) -> (Duration, Duration) {
        let error = self.margin.saturating_sub(AGE_MARGIN).min(self.time.mul_f64(RATE_NOISE));
        (self.time.saturating_sub(error), self.time + error)
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::evidence::tracker) struct Ages {
    level: Age,
    /// When the level was set, and when a wait last reached it.
    level_since: At,
    level_seen: At,
    /// The last level that held for long, unless waits have been shorter since.
    settled: Option<Duration>,
    /// The direction of the last changes of the level, and when the first of them was.
    run: (bool, At),
    /// Its backlog was seen to grow, and no level has held for long since.
    pub has_grown: bool,
}

impl Ages {
    /// Starts at an age that says nothing about a trend.
    pub(in crate::evidence::tracker) fn starting_at(age: Age, now: At) -> Self {
        Self { settled: None, level: age, level_since: now, level_seen: now, run: (true, now), has_grown: false }
    }

    /// Adds the wait of the oldest record that a commit passed. Commits are usually `pause` apart.
    pub(in crate::evidence::tracker) fn record(&mut self, wait: Age, pause: Duration, now: At) {
        let level = self.level.time;
        let (is_higher, is_lower) = (wait.time > level + wait.margin, wait.time + wait.margin < level);
        if 2 * wait.margin < self.level.margin {
            // Waits may have risen within the margin of the old level.
            (self.level, self.level_since, self.level_seen) = (wait, now, now);
        } else if is_higher || (is_lower && now.since(self.level_seen) > AGE_WINDOW.max(2 * pause)) {
            if self.run.0 != is_higher || now.since(self.level_since) > STEADY_AFTER.1 {
                self.run = (is_higher, now);
            }
            (self.level, self.level_since, self.level_seen) = (wait, now, now);
        } else if !is_lower {
            self.level_seen = now;
        }
        let took = self.level_since.since(self.run.1).clamp(STEADY_AFTER.0, STEADY_AFTER.1);
        // In an overload, the age also stands still for a while whenever the input has been low.
        let took = if self.has_grown { took.max(self.level.time) } else { took };
        // An age that is known roughly must hold for longer. An exact wait below the level does not confirm rough ones.
        let must_hold = took.max(wait.margin.max(self.level.margin).div_f64(RATE_NOISE));
        if !is_lower && self.level_seen.since(self.level_since) >= must_hold {
            self.settled = Some(self.level.time);
            self.has_grown &= now.since(self.level_since) < STEADY_AFTER.1;
        }
        self.settled = self.settled.filter(|settled| self.level.time + wait.margin >= *settled);
    }

    /// The level at which waits have settled beyond `time_lag`, if `age` is within a `pause` and some slack of it.
    pub(in crate::evidence::tracker) fn steady(
        &self,
        age: Age,
        pause: Duration,
        time_lag: Duration,
    ) -> Option<Duration> {
        // With a whole limit as slack, an age of 15 min could double and still be called steady.
        let slack = |level: Duration| time_lag.min(LEAST_PATIENCE.max(level.mul_f64(RATE_NOISE)));
        self.settled.filter(|level| *level + age.margin > time_lag && age.time <= *level + pause + slack(*level))
    }
}
