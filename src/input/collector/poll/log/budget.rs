//! The bandwidth that `--coordinator-log auto` may spend on following a log.

use std::time::Duration;

use tokio::time::Instant;

pub(super) const BYTES_PER_SECOND: f64 = 1e6;
/// The time over which the rate is averaged, so that a burst of commits does not end the reading.
const WINDOW: Duration = Duration::from_secs(30);

/// Measures how fast the selected partitions grow. Unlike the bytes fetched, that depends neither on the history at
/// the start nor on a quota.
pub(super) struct Budget {
    window_start: Instant,
    appended_before: i64,
}

impl Budget {
    pub(super) fn new(now: Instant) -> Self {
        Self { window_start: now, appended_before: 0 }
    }

    /// The rate in bytes a second, if a window has ended above the budget. `appended` counts records since the start.
    pub(super) fn excess(&mut self, appended: i64, bytes_per_record: u64, now: Instant) -> Option<f64> {
        let elapsed = Some(now.duration_since(self.window_start)).filter(|elapsed| *elapsed >= WINDOW)?;
        let rate = (appended - self.appended_before) as f64 * bytes_per_record as f64 / elapsed.as_secs_f64();
        *self = Self { window_start: now, appended_before: appended };
        (rate > BYTES_PER_SECOND).then_some(rate)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_burst_fits_and_a_whole_window_above_the_budget_does_not() {
        let start = Instant::now();
        let mut budget = Budget::new(start);
        assert_eq!(budget.excess(200_000, 100, start + WINDOW / 30), None);
        assert_eq!(budget.excess(300_000, 100, start + WINDOW), None);
        assert_eq!(budget.excess(900_000, 100, start + 2 * WINDOW), Some(2e6));
    }
}
