//! The ages and rates of several partitions together.

use super::{PartitionView, Rates};
use crate::evidence::{PartitionLag, Rate, TimeLag};

/// The age of the oldest record that waits in these partitions, with or without a commit.
pub(crate) fn time_lag<'a>(partitions: impl Iterator<Item = &'a PartitionView>) -> TimeLag {
    let counts = |it: &&PartitionView| match it.lag {
        PartitionLag::NoCommit { .. } => it.time_lag != TimeLag::Unknown,
        lag => lag.records().is_some(),
    };
    TimeLag::longest(partitions.filter(counts).map(|partition| partition.time_lag))
}

/// The sum of the rates of these partitions. A sum over only some of those with records is no rate.
pub(crate) fn rates<'a>(partitions: impl IntoIterator<Item = &'a PartitionView, IntoIter: Clone>) -> Rates {
    let partitions = partitions.into_iter();
    let sum = |of: fn(&PartitionView) -> Option<Rate>| {
        let is_missing = |it: &PartitionView| of(it).is_none() && may_be_busy(it);
        Rate::sum(partitions.clone().map(of)).filter(|_| !partitions.clone().any(is_missing))
    };
    Rates { written: sum(|partition| partition.rates.written), consumed: sum(|partition| partition.rates.consumed) }
}

/// Whether a sum of rates is too low without that of this partition.
pub(super) fn may_be_busy(partition: &PartitionView) -> bool {
    let is_quiet = partition.time_lag == TimeLag::None && partition.rates.written.is_none_or(|it| it.per_second <= 0.0);
    matches!(partition.lag, PartitionLag::Unknown | PartitionLag::Stale { .. })
        || (partition.lag.records().is_some() && !is_quiet)
}
