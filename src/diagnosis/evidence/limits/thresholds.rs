//! The thresholds above which a group lags. The rule book can change them for some groups.

use std::time::Duration;

use crate::diagnosis::tuning::DORMANT_AFTER;

/// The thresholds above which a group lags.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Thresholds {
    /// The lag in records above which a partition lags, whatever its time lag; `None` if only the time lag counts.
    pub lag: Option<u64>,
    /// The time lag above which a partition lags.
    pub time_lag: Duration,
    /// How long a topic without subscribers must go without a commit to count as abandoned.
    pub abandoned_after: Duration,
}

impl Default for Thresholds {
    fn default() -> Self {
        Self { lag: None, time_lag: Duration::from_secs(60), abandoned_after: DORMANT_AFTER }
    }
}
