//! Updates for the rows of a packed group at rest: a group without members, whose commits and verdict do not change.

use std::sync::Arc;
use std::time::Duration;

use crate::diagnosis::evidence::{PartitionLag, PartitionView, Rate, TimeLag};
use crate::model::At;

/// The offsets and write rates of a topic's partitions in one poll. Each list is indexed by partition number.
#[derive(Debug, PartialEq)]
pub(crate) struct PolledTopic {
    pub read_at: At,
    pub start_offsets: Vec<Option<i64>>,
    pub end_offsets: Vec<i64>,
    pub produce_rates: Vec<Option<Rate>>,
    pub total_produce_rate: Option<Rate>,
}

/// The changes to a packed group's partition rows since the rows were built.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PartitionRowsUpdate {
    /// The newest offsets and write rates of each topic, in the order of the group's rows.
    pub topics: Vec<Arc<PolledTopic>>,
    /// The time that has passed since the rows were built.
    pub time_since_rows_built: Duration,
}

impl PartitionRowsUpdate {
    /// Writes the newest log end offsets and write rates into `rows`, and increases their lags and ages to match.
    pub(crate) fn apply(&self, rows: &mut [PartitionView]) {
        for (rows, logs) in rows.chunk_by_mut(|a, b| a.topic == b.topic).zip(&self.topics) {
            for (row, (end, written)) in rows.iter_mut().zip(logs.end_offsets.iter().zip(&logs.produce_rates)) {
                if let PartitionLag::Known(records) | PartitionLag::Expired { readable: records, .. } =
                    &mut row.evidence.lag
                {
                    *records += row.end.map_or(0, |before| end.abs_diff(before));
                }
                (row.end, row.end_at, row.rates.written) = (Some(*end), Some(logs.read_at), *written);
                row.time_lag = add_elapsed_to_time_lag(row.time_lag, self.time_since_rows_built);
                let signs = &mut row.signs;
                for time in [&mut signs.watched, &mut signs.silent, &mut signs.stalled_for] {
                    *time += if time.is_zero() { Duration::ZERO } else { self.time_since_rows_built };
                }
            }
        }
    }
}

/// Increases a time lag (`age`) by an elapsed time (`by`) in which nothing was consumed.
pub(crate) fn add_elapsed_to_time_lag(age: TimeLag, by: Duration) -> TimeLag {
    match age {
        TimeLag::Known { time, error } => TimeLag::Known { time: time + by, error },
        TimeLag::MoreThan(time) => TimeLag::MoreThan(time + by),
        TimeLag::None | TimeLag::Unknown => age,
    }
}
