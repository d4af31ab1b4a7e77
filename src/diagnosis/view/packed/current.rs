//! The lags and ages of a group between two of its turns. They replace those in its rows, members and totals. All else,
//! such as verdicts, rates and plans, stays that of the last turn.

use std::sync::Arc;

use super::compact::{Compact, PackedTimeLag};
use crate::diagnosis::evidence::sums::{lag_totals, longest_time_lag};
use crate::diagnosis::evidence::{PartitionLag, PartitionView, TimeLag};
use crate::diagnosis::view::GroupView;
use crate::model::At;

/// One partition in the newest poll.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct CurrentLag {
    commit: i64,
    end: i64,
    end_at: At,
    records: u64,
    age: PackedTimeLag,
}

impl CurrentLag {
    /// `None` if the age does not fit the compact form.
    pub(crate) fn new(commit: i64, (end, end_at): (i64, At), records: u64, age: TimeLag) -> Option<Self> {
        Some(Self { commit, end, end_at, records, age: Compact::pack(age)? })
    }
}

/// `lags` has `None` for an empty partition without a commit.
pub(super) fn write_into_rows(lags: &[Option<CurrentLag>], rows: &mut [PartitionView]) {
    for (row, lag) in rows.iter_mut().zip(lags) {
        let Some(lag) = lag else { continue };
        if row.commit != Some(lag.commit) {
            // Both describe the offsets right after the old commit.
            (row.without_records, row.lag_may_be_transaction_marker) = (0, false);
        }
        (row.commit, row.end, row.end_at) = (Some(lag.commit), Some(lag.end), Some(lag.end_at));
        (row.lag, row.time_lag) = (PartitionLag::Known(lag.records), lag.age.unpack());
        (row.is_unpaired, row.doubtful) = (false, row.doubtful.min(lag.records));
    }
}

impl GroupView {
    /// `lags` is in the order of the partitions.
    pub(crate) fn set_current_lags(&mut self, lags: Arc<[Option<CurrentLag>]>) {
        let known = || lags.iter().flatten();
        self.totals.lag = known().map(|lag| u128::from(lag.records)).sum();
        self.totals.doubtful = self.totals.doubtful.min(self.totals.lag);
        self.time_lag = TimeLag::longest(known().map(|lag| lag.age.unpack()));
        self.drop_derived_views();
        if let Some(packed) = &mut self.packed {
            packed.end_offsets_read_at = known().map(|lag| lag.end_at).max();
            packed.current_lags = Some(lags);
            return;
        }
        let group = &mut self.assessed;
        write_into_rows(&lags, &mut group.observed.partitions);
        for member in &mut group.members {
            let owned = member.partitions.iter().flatten().filter_map(|index| group.observed.partitions.get(*index));
            (member.totals, member.time_lag) = (lag_totals(owned.clone()), longest_time_lag(owned));
        }
        // Advice quotes the lags, and must not depend on the poll in which a screen first asked for it.
        self.forget_advice();
    }
}
