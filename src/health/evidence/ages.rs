//! How long the records of a partition have waited when they are committed: the highest wait so far, and the level at
//! which waits have settled.

use std::time::Duration;

use crate::health::tuning::{AGE_MARGIN, AGE_WINDOW, GROWS_FOR, RATE_NOISE, STEADY_AFTER};
use crate::model::At;

/// The age of a record.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(super) struct Age {
    pub time: Duration,
    /// A smaller difference from another age means nothing.
    pub margin: Duration,
}

impl Age {
    /// An age that is known to within the time `gap` between two samples of the log.
    pub(super) fn new(time: Duration, gap: Duration) -> Self {
        Self { time, margin: AGE_MARGIN.max(gap / 2) }
    }

    fn exceeds(self, other: Self) -> bool {
        self.time > other.time + self.margin.max(other.margin)
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Ages {
    /// The highest wait, and when it was reached.
    peak: (Age, At),
    /// When waits first and last passed the peak before them, in their present rise.
    passed: Option<(At, At)>,
    level: Age,
    /// When the level was set, and when a wait last reached it.
    level_since: At,
    level_seen: At,
    /// The last level that held for long, unless waits have been shorter since.
    settled: Option<Duration>,
    /// The direction of the last changes of the level, and when the first of them was.
    run: (bool, At),
    /// The highest wait since it last caught up.
    episode: Duration,
}

impl Ages {
    /// Starts at an age that says nothing about a trend.
    pub(super) fn starting_at(age: Age, now: At) -> Self {
        Self {
            peak: (age, now),
            passed: None,
            settled: None,
            level: age,
            level_since: now,
            level_seen: now,
            run: (true, now),
            episode: age.time,
        }
    }

    /// Adds the wait of the oldest record that a commit passed. Commits are usually `pause` apart.
    pub(super) fn record(&mut self, wait: Age, pause: Duration, now: At, keep: Duration) {
        self.episode = self.episode.max(wait.time);
        if wait.exceeds(self.peak.0) {
            let first =
                self.passed.filter(|(_, last)| now.since(*last) <= STEADY_AFTER.1).map_or(now, |(first, _)| first);
            (self.peak, self.passed) = ((wait, now), Some((first, now)));
        } else if now.since(self.peak.1) > keep {
            self.peak = (Age { time: wait.time.max(self.level.time), ..wait }, now);
        }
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
        // An age that is known roughly must hold for longer.
        if self.level_seen.since(self.level_since) >= took.max(wait.margin.max(self.level.margin).div_f64(RATE_NOISE)) {
            self.settled = Some(self.level.time);
        }
        self.settled = self.settled.filter(|settled| self.level.time + wait.margin >= *settled);
    }

    /// Notes that the backlog drains. From now on, only peaks up to `usual` or the present age count.
    pub(super) fn drains(&mut self, age: Age, usual: Duration) {
        let limit = Age { time: usual.max(age.time), margin: AGE_MARGIN.max(age.margin) };
        if self.peak.0.time + self.peak.0.margin > limit.time + limit.margin {
            self.peak.0 = limit;
        }
    }

    /// Notes that the backlog is gone. Returns the highest wait since the last time.
    pub(super) fn caught_up(&mut self, usual: Duration, now: At) -> Duration {
        self.drains(Age::default(), usual);
        (self.settled, self.level_since, self.run.1) = (None, now, now);
        std::mem::take(&mut self.episode)
    }

    /// Whether the age is beyond its earlier peaks, or a commit showed that just now. A single slow record causes
    /// one step up, so that only counts if the backlog has been `rising_since` long.
    pub(super) fn passes_peaks(&self, age: Age, rising_since: At, now: At) -> bool {
        let recent = self.passed.filter(|(_, last)| now.since(*last) <= STEADY_AFTER.1);
        let keeps_passing = |(first, last): (At, At)| {
            let last = if age.exceeds(self.peak.0) { now } else { last };
            now.since(last) <= AGE_WINDOW && last.since(first) >= GROWS_FOR
        };
        let has_passed = age.exceeds(self.peak.0) || recent.is_some_and(|(_, last)| last >= rising_since);
        recent.is_some_and(keeps_passing)
            || (has_passed && now.since(rising_since) >= STEADY_AFTER.0)
            || age.time > self.peak.0.time + self.peak.0.margin + GROWS_FOR
    }

    /// The level at which waits have settled beyond `time_lag`, if `age` is within `time_lag` and a `pause` of it.
    pub(super) fn steady(&self, age: Age, pause: Duration, time_lag: Duration) -> Option<Duration> {
        self.settled.filter(|level| *level + age.margin > time_lag && age.time <= *level + pause + time_lag)
    }

    /// Whether it has only seen short waits for `keep`.
    pub(super) fn is_forgettable(&self) -> bool {
        self.peak.0.time <= 2 * AGE_MARGIN
    }
}
