//! By how much the timestamps of a log's records precede their arrival, as in a mirror or a backfill. Retention counts from
//! the timestamps, so such records expire that much sooner.

use std::time::Duration;

use super::LogHistory;
use crate::model::At;

/// A timestamp that is closer to its record's arrival is explained by `linger.ms` and by the clocks.
const MIN_TIMESTAMP_LAG: Duration = Duration::from_secs(2);
const MAX_MEASUREMENTS: usize = 16;

/// Log end offsets, ascending, each with the highest lag that was measured there or later.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct TimestampLags(Vec<(i64, Duration)>);

impl LogHistory {
    /// Notes the newest timestamp among the records before the offset `end`.
    pub(crate) fn observe_newest_timestamp(&mut self, timestamp: At, end: i64) {
        let Some(arrived) = self.write_time_of(end.saturating_sub(1)) else { return };
        let Some(earliest) = arrived.earliest else { return };
        let is_old = earliest.since(timestamp) > MIN_TIMESTAMP_LAG;
        let lag = if is_old { arrived.latest.since(timestamp) } else { Duration::ZERO };
        let TimestampLags(lags) = &mut **self.timestamp_lags.get_or_insert_default();
        lags.retain(|(_, earlier)| *earlier > lag);
        // The last entry then stands for more offsets, which errs on the early side.
        let lag = if lags.len() == MAX_MEASUREMENTS { lags.pop().map_or(lag, |(_, higher)| higher) } else { lag };
        lags.push((end, lag));
    }

    /// The highest lag among the records from this offset on; `None` if none was measured.
    pub(crate) fn timestamp_lag_from(&self, offset: i64) -> Option<Duration> {
        let TimestampLags(lags) = self.timestamp_lags.as_deref()?;
        lags.iter().find(|(end, _)| *end > offset).or(lags.last()).map(|(_, lag)| *lag)
    }
}
