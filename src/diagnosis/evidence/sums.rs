//! The time lag and the rates of several partitions together.

use super::{PartitionView, Rates};
use crate::diagnosis::evidence::{LagTotals, PartitionLag, Rate, TimeLag};

/// The age of the oldest unread record in these partitions, including partitions without a committed offset.
pub(crate) fn longest_time_lag<'a>(partitions: impl Iterator<Item = &'a PartitionView>) -> TimeLag {
    let has_time_lag = |partition: &&PartitionView| match partition.lag {
        PartitionLag::NoCommit { .. } => partition.time_lag != TimeLag::Unknown,
        lag => lag.records().is_some(),
    };
    TimeLag::longest(partitions.filter(has_time_lag).map(|partition| partition.time_lag))
}

/// The sums of the write and consume rates of these partitions. A sum is `None` if a partition that may have traffic
/// lacks that rate, because the sum would be too low.
pub(crate) fn total_rates<'a>(partitions: impl IntoIterator<Item = &'a PartitionView, IntoIter: Clone>) -> Rates {
    let partitions = partitions.into_iter();
    let sum = |rate_of: fn(&PartitionView) -> Option<Rate>| {
        let is_missing = |partition: &PartitionView| rate_of(partition).is_none() && may_have_traffic(partition);
        let total = Rate::sum(partitions.clone().map(rate_of))?;
        if partitions.clone().any(is_missing) { None } else { Some(total) }
    };
    Rates { written: sum(|partition| partition.rates.written), consumed: sum(|partition| partition.rates.consumed) }
}

/// Whether the partition may have traffic, so that a sum of rates would be too low without the partition's rate.
pub(crate) fn may_have_traffic(partition: &PartitionView) -> bool {
    let is_quiet =
        partition.time_lag == TimeLag::None && partition.rates.written.is_none_or(|rate| rate.per_second <= 0.0);
    matches!(partition.lag, PartitionLag::Unknown | PartitionLag::Stale { .. })
        || (partition.lag.records().is_some() && !is_quiet)
}

impl LagTotals {
    /// Whether some partition has no lag to count, not even a stale one.
    pub(crate) fn has_unknown(&self) -> bool {
        self.unknown + self.no_leader > 0
    }
}

/// The total lag of these partitions.
pub(crate) fn lag_totals<'a>(partitions: impl IntoIterator<Item = &'a PartitionView>) -> LagTotals {
    let mut totals = LagTotals::default();
    for partition in partitions {
        totals.add(&partition.lag);
        totals.doubt(partition.doubtful);
    }
    totals
}
