//! Whether a lag is rising or falling.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::Samples;

/// The time over which the direction of a lag is judged.
pub const WINDOW: Duration = Duration::from_secs(60);
/// The shortest history that shows a direction.
const LEAST: Duration = Duration::from_secs(10);
/// The number of samples in each half of the window.
const POINTS: usize = 8;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Direction {
    Rising,
    Falling,
    Flat,
    /// There are too few commits or polls to tell.
    #[default]
    Unknown,
}

impl Direction {
    /// The direction of a lag that changes by `change`, give or take `error`.
    pub(crate) fn of_change(change: f64, error: f64) -> Self {
        if change > error {
            Self::Rising
        } else if change < -error {
            Self::Falling
        } else {
            Self::Flat
        }
    }

    /// The direction of the lag over the last `window`.
    ///
    /// This compares the median of the newer half with the median of the older half. They must differ by more than 2 %
    /// of the larger one. Lag goes up and down with each commit, so a single step must not decide.
    #[deprecated(note = "takes the commit sawtooth for a trend; use `GroupView::direction`")]
    #[allow(deprecated)]
    pub fn of(lag: &Samples, window: Duration) -> Self {
        Self::of_sum(&[lag], window)
    }

    /// The direction of the sum of several lags, over the time in which all of them are known.
    ///
    /// A consumer that commits rarely may hide the direction for a moment. If the lag seems flat, twice the window
    /// decides.
    #[deprecated(note = "takes the commit sawtooth for a trend; use `MemberView::direction`")]
    pub fn of_sum(lags: &[&Samples], window: Duration) -> Self {
        match Self::within(lags, window) {
            Self::Flat => Self::within(lags, 2 * window),
            direction => direction,
        }
    }

    fn within(lags: &[&Samples], window: Duration) -> Self {
        let oldest = lags.iter().filter_map(|lag| lag.oldest()).map(|(at, _)| at).max();
        let newest = lags.iter().filter_map(|lag| lag.newest()).map(|(at, _)| at).max();
        let Some((oldest, newest)) = oldest.zip(newest) else { return Self::Unknown };
        let length = newest.since(oldest).min(window);
        if length < LEAST {
            return Self::Unknown;
        }
        let step = length / (2 * POINTS as u32 - 1);
        let mut values = [0.0; 2 * POINTS];
        for lag in lags {
            for (sum, value) in values.iter_mut().zip(lag.backwards(newest, step)) {
                let Some(value) = value else { return Self::Unknown };
                *sum += value;
            }
        }
        let (newer, older) = values.split_at_mut(POINTS);
        let (now, then) = (median(newer), median(older));
        let margin = now.max(then) / 50.0;
        if now > then + margin {
            Self::Rising
        } else if then > now + margin {
            Self::Falling
        } else {
            Self::Flat
        }
    }
}

fn median(values: &mut [f64]) -> f64 {
    values.sort_unstable_by(f64::total_cmp);
    let middle = values.len() / 2;
    f64::midpoint(values[middle - 1], values[middle])
}

/// How much of the last `window` is known.
pub fn known(lag: &Samples, window: Duration) -> Duration {
    let ends = lag.oldest().zip(lag.newest());
    ends.map_or(Duration::ZERO, |((oldest, _), (newest, _))| newest.since(oldest).min(window))
}

/// The lag at `cells` evenly spaced times over the last `window`, or over the part of it that is known. Oldest first.
pub fn spark(lag: &Samples, window: Duration, cells: u32) -> Vec<u64> {
    let Some((newest, value)) = lag.newest() else { return Vec::new() };
    let whole = |value: f64| (value + 0.5) as u64;
    let length = known(lag, window);
    if length.is_zero() || cells < 2 {
        return vec![whole(value as f64)];
    }
    let step = length / (cells - 1);
    let mut values = Vec::with_capacity(cells as usize);
    values.extend(lag.backwards(newest, step).take(cells as usize).flatten().map(whole));
    values.reverse();
    values
}

#[cfg(test)]
#[allow(deprecated)]
mod tests {
    use super::*;
    use crate::model::At;

    fn samples(values: impl IntoIterator<Item = (i64, i64)>) -> Samples {
        let mut ring = Samples::default();
        let all = Duration::from_secs(86_400);
        for (seconds, lag) in values {
            ring.push(At(seconds * 1000), lag, all, 128);
        }
        ring
    }

    #[test]
    fn direction_is_that_of_the_window() {
        assert_eq!(Direction::of(&Samples::default(), WINDOW), Direction::Unknown);
        for (last, direction) in [(0, Direction::Unknown), (9, Direction::Unknown), (10, Direction::Flat)] {
            assert_eq!(Direction::of(&samples((0..=last).map(|second| (second, 7))), WINDOW), direction, "{last} s");
        }
        let ring = samples((0..60).map(|step| (2 * step, if step < 30 { 1000 - step } else { 100 + 5 * step })));
        assert_eq!(Direction::of(&ring, Duration::from_secs(50)), Direction::Rising);
        assert_eq!(Direction::of(&ring, Duration::from_secs(600)), Direction::Falling);
        // Less than 2 % is flat.
        assert_eq!(Direction::of(&samples((0..30).map(|step| (2 * step, 1000 + step / 2))), WINDOW), Direction::Flat);
        // Less than 10 s of history shows nothing.
        assert_eq!(Direction::of(&samples([(0, 0), (9, 1000)]), WINDOW), Direction::Unknown);
    }

    #[test]
    fn one_falling_step_does_not_hide_a_growing_lag() {
        // 100 records arrive every second, and a commit every 10 s takes off 800.
        let lag = |second: i64| 5000 + 100 * second - 800 * (second / 10);
        let ring = samples((0..=60).map(|second| (second, lag(second))));
        assert!(lag(60) < lag(59));
        assert_eq!(Direction::of(&ring, WINDOW), Direction::Rising);
        let falling = samples((0..=60).map(|second| (second, 9000 + 100 * second - 1300 * (second / 10))));
        assert_eq!(Direction::of(&falling, WINDOW), Direction::Falling);
    }

    #[test]
    fn rare_commits_do_not_hide_a_falling_lag() {
        // The lag falls by 18 a second. Polls every 10 s see commits every 17 s, so half a minute may seem to bring
        // nothing.
        let lag = |second: i64| 20_000 + 50 * second - 68 * (second - second % 17);
        for end in 12..40 {
            let ring = samples((0..=end).map(|poll| (10 * poll, lag(10 * poll))));
            assert_eq!(Direction::of(&ring, WINDOW), Direction::Falling, "after {} s", 10 * end);
        }
    }

    #[test]
    fn a_spark_has_equal_steps_of_time() {
        let ring = samples([(0, 0), (10, 100), (40, 100)]);
        assert_eq!(spark(&ring, Duration::from_secs(600), 5), [0, 100, 100, 100, 100]);
        assert_eq!(spark(&ring, Duration::from_secs(36), 4), [40, 100, 100, 100]);
        assert_eq!(spark(&samples([(5, 7)]), WINDOW, 8), [7]);
        assert!(spark(&Samples::default(), WINDOW, 8).is_empty());
    }
}
