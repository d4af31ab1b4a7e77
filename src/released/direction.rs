//! The direction of a lag from its samples alone.

use std::time::Duration;

use crate::diagnosis::evidence::{Direction, Samples};

/// The shortest history that shows a direction.
const LEAST: Duration = Duration::from_secs(10);
/// The number of samples in each half of the window.
const POINTS: usize = 8;

impl Direction {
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
            for (sum, value) in values.iter_mut().zip(lag.interpolate_backwards(newest, step)) {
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

#[cfg(test)]
#[allow(deprecated)]
mod tests {
    use super::*;
    use crate::diagnosis::evidence::trend::WINDOW;
    use crate::diagnosis::evidence::trend::tests::samples;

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
}
