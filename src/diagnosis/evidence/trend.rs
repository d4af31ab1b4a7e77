//! Whether a lag is rising or falling.

use std::time::Duration;

use super::Samples;

/// Whether a lag is rising, falling or level.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Direction {
    Rising,
    Falling,
    Flat,
    /// There are too few commits or polls to show a direction.
    #[default]
    Unknown,
}

impl Direction {
    /// Classifies a change of the lag as rising or falling. It counts as flat if its size is within the margin `error`.
    pub(crate) fn of_change(change: f64, error: f64) -> Self {
        if change > error {
            Self::Rising
        } else if change < -error {
            Self::Falling
        } else {
            Self::Flat
        }
    }
}

/// The time that the samples of a lag cover, but at most `window`.
pub(crate) fn known(lag: &Samples, window: Duration) -> Duration {
    let ends = lag.oldest().zip(lag.newest());
    ends.map_or(Duration::ZERO, |((oldest, _), (newest, _))| newest.since(oldest).min(window))
}

/// The values for a sparkline, oldest first: the lag at evenly spaced times. `cells` is the number of values, and
/// `window` is the longest period that they may cover.
pub(crate) fn spark(lag: &Samples, window: Duration, cells: u32) -> Vec<u64> {
    let Some((newest, value)) = lag.newest() else { return Vec::new() };
    let whole = |value: f64| (value + 0.5) as u64;
    let length = known(lag, window);
    if length.is_zero() || cells < 2 {
        return vec![whole(value as f64)];
    }
    let step = length / (cells - 1);
    let mut values = Vec::with_capacity(cells as usize);
    values.extend(lag.interpolate_backwards(newest, step).take(cells as usize).flatten().map(whole));
    values.reverse();
    values
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::model::At;

    pub(crate) fn samples(values: impl IntoIterator<Item = (i64, i64)>) -> Samples {
        let mut ring = Samples::default();
        let all = Duration::from_hours(24);
        for (seconds, lag) in values {
            ring.push(At(seconds * 1000), lag, all, 128);
        }
        ring
    }

    #[test]
    fn a_spark_has_equal_steps_of_time() {
        let ring = samples([(0, 0), (10, 100), (40, 100)]);
        assert_eq!(spark(&ring, Duration::from_secs(600), 5), [0, 100, 100, 100, 100]);
        assert_eq!(spark(&ring, Duration::from_secs(36), 4), [40, 100, 100, 100]);
        assert_eq!(spark(&samples([(5, 7)]), Duration::from_secs(60), 8), [7]);
        assert!(spark(&Samples::default(), Duration::from_secs(60), 8).is_empty());
    }
}
