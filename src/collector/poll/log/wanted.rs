//! Which partitions of the coordinator logs the selected groups need.

use std::collections::BTreeSet;

use crate::collector::log_state::Partitioner;
use crate::collector::log_state::start::Plan;
use crate::collector::poll::state::ClusterState;
use crate::frame::order::LogMode;
use crate::kafka::Log;
use crate::kafka::records::partition_of;
use crate::model::Name;

/// Whether a log should be read. The share log is needed only where no request returns a share group's lag.
pub(super) fn is_wanted(log: Log, state: &ClusterState) -> bool {
    state.settings.log != LogMode::Off && (log == Log::Groups || state.needs_share_log)
}

fn partition_count(log: Log, state: &ClusterState) -> i32 {
    state.partitions.get(log.topic()).map_or(0, Vec::len) as i32
}

/// The partitions with selected groups. Java's hash is the first guess; once it has proved wrong, all are wanted.
pub(super) fn partitions(log: Log, state: &ClusterState) -> BTreeSet<i32> {
    let count = partition_count(log, state);
    if log == Log::Shares || state.selection.has_all_groups() || state.log.partitioner == Partitioner::Other {
        return (0..count).collect();
    }
    let groups = state.groups.names().cloned().chain(state.selection.named_groups());
    let mut partitions: BTreeSet<i32> = groups.filter_map(|group| partition_of(group.raw(), count)).collect();
    if partitions.is_empty() && state.settings.log == LogMode::Require {
        // Only a fetch shows whether the log can be read.
        partitions.insert(0);
    }
    partitions
}

/// The groups that no request describes, with their partitions.
fn undescribable(state: &ClusterState) -> impl Iterator<Item = (&Name, i32)> {
    let groups = state.groups.iter().filter(|(_, group)| !group.is_describable(state.is_batched));
    groups.filter_map(|(name, _)| Some((name, partition_of(name.raw(), partition_count(Log::Groups, state))?)))
}

/// The partitions to read from their first record, because only the log describes a group in them.
pub(super) fn whole_partitions(state: &ClusterState) -> BTreeSet<i32> {
    undescribable(state).map(|(_, partition)| partition).collect()
}

/// Whether the reader has skipped records of a group that only the log describes.
pub(super) fn needs_older_records(plan: &Plan, state: &ClusterState) -> bool {
    let is_cut = |partition: &i32| plan.from.contains_key(partition) && !plan.complete.contains(partition);
    undescribable(state).any(|(_, partition)| is_cut(&partition))
}
