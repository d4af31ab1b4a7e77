//! When a group that is behind begins to lose records: the earliest deadline of its partitions.

use std::time::Duration;

use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::{LossDeadline, ObservedGroup, PartitionLag, PartitionView};
use crate::diagnosis::rank::Severity;
use crate::model::At;

/// A group in trouble whose deadline is this close comes first in lists.
const SOON: Duration = Duration::from_hours(1);

/// `None` if the group is not behind.
pub(super) fn of_group(group: &ObservedGroup, now: At) -> Option<LossDeadline<At>> {
    let is_behind =
        |row: &&PartitionView| row.time_lag.at_least() > Some(group.thresholds.time_lag) || row.owner.is_none();
    let of_partition = |row: &PartitionView| match row.lag {
        PartitionLag::Expired { readable: 1.., .. } => Some(LossDeadline::From(now)),
        _ => row.signs.loss_deadline,
    };
    group.partitions.iter().filter(is_behind).filter_map(of_partition).reduce(LossDeadline::earlier)
}

/// A job between two runs has a deadline too, but is expected back before it.
pub(super) fn is_soon(group: &AssessedGroup, deadline: Option<LossDeadline<At>>, now: At) -> bool {
    group.judgement.severity <= Severity::Warn
        && deadline.and_then(LossDeadline::time).is_some_and(|at| at.since(now) <= SOON)
}
