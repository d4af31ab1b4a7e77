//! How the rows of a packed group have changed while it was at rest.

use std::sync::Arc;
use std::time::Duration;

use crate::evidence::{PartitionLag, Rate, TimeLag};
use crate::model::At;
use crate::view::PartitionView;

/// The logs of a topic in one poll. All groups at rest share them.
#[derive(Debug, PartialEq)]
pub(crate) struct TopicLogs {
    pub read_at: At,
    pub starts: Vec<Option<i64>>,
    pub ends: Vec<i64>,
    pub written: Vec<Option<Rate>>,
    pub written_in_all: Option<Rate>,
}

/// What has changed in the rows of a group.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct RowUpdate {
    /// In the order of the rows.
    pub topics: Vec<Arc<TopicLogs>>,
    pub elapsed: Duration,
}

impl RowUpdate {
    /// Brings rows up to date that were built when the group came to rest.
    pub(crate) fn apply(&self, rows: &mut [PartitionView]) {
        for (rows, logs) in rows.chunk_by_mut(|a, b| a.topic == b.topic).zip(&self.topics) {
            for (row, (end, written)) in rows.iter_mut().zip(logs.ends.iter().zip(&logs.written)) {
                if let PartitionLag::Known(records) | PartitionLag::Expired { readable: records, .. } = &mut row.lag {
                    *records += row.end.map_or(0, |before| end.abs_diff(before));
                }
                (row.end, row.end_at, row.rates.written) = (Some(*end), Some(logs.read_at), *written);
                row.time_lag = older(row.time_lag, self.elapsed);
                let signs = &mut row.signs;
                for time in [&mut signs.watched, &mut signs.silent, &mut signs.stalled_for] {
                    *time += if time.is_zero() { Duration::ZERO } else { self.elapsed };
                }
            }
        }
    }
}

pub(crate) fn older(age: TimeLag, by: Duration) -> TimeLag {
    match age {
        TimeLag::Known { time, error } => TimeLag::Known { time: time + by, error },
        TimeLag::MoreThan(time) => TimeLag::MoreThan(time + by),
        TimeLag::None | TimeLag::Unknown => age,
    }
}
