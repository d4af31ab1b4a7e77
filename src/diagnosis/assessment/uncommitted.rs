//! Records in partitions without a commit. Unless the group's start is known, they may or may not be meant for it.

use std::collections::BTreeSet;

use crate::diagnosis::evidence::{ObservedGroup, PartitionLag, PartitionView, StartPosition};
use crate::diagnosis::verdict::{Reason, Uncommitted};

/// Whether a partition of a group that is not dormant has records but no committed offset.
pub(super) fn has_records_without_commit(row: &PartitionView) -> bool {
    matches!(row.lag, PartitionLag::NoCommit { held: Some(1..) }) && !row.signs.duty.is_dormant()
}

/// A partition with records whose owner has no commit at all, although the group has read elsewhere in that topic. A
/// member that hung in a backfill before lagtop started leaves no other trace.
pub(super) fn partition_of_member_without_commit(group: &ObservedGroup) -> Option<usize> {
    let is_in_doubt = |row: &PartitionView| row.owner.is_some() && has_records_without_commit(row);
    if group.start_position != StartPosition::Unknown || !group.partitions.iter().any(is_in_doubt) {
        return None;
    }
    let committed = group.partitions.iter().filter(|row| row.commit.is_some());
    let (owners, topics): (BTreeSet<_>, BTreeSet<_>) = committed.map(|row| (row.owner, &row.topic)).unzip();
    group
        .partitions
        .iter()
        .position(|row| is_in_doubt(row) && !owners.contains(&row.owner) && topics.contains(&row.topic))
}

pub(super) fn missing_commit(row: &PartitionView) -> Reason {
    let held = if let PartitionLag::NoCommit { held } = row.lag { held } else { None };
    Uncommitted::NoCommit { held: held.map(Into::into) }.into()
}
