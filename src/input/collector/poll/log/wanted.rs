//! Which partitions of the coordinator logs the selected groups need.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use crate::input::collector::log_state::Partitioner;
use crate::input::collector::log_state::start::{FAVOURED, Limits, Plan};
use crate::input::collector::poll::state::ClusterState;
use crate::input::kafka::Log;
use crate::input::kafka::records::partition_of;
use crate::model::Name;
use crate::model::frame::order::{History, LogMode};

/// The size of a commit record without the names of its group and topic, and the usual size of those.
const COMMIT_BYTES: usize = 70;
const NAME_BYTES: usize = 40;

/// How much history may be read. Nearly all records are commits, so their size follows from the names.
pub(super) fn limits(history: History, state: &ClusterState) -> Limits {
    let (mut commits, mut name_bytes) = (0, 0);
    for (name, group) in state.groups.iter() {
        for (topic, rows) in group.commits().iter().flat_map(|commits| commits.topics()) {
            commits += rows.len();
            name_bytes += rows.len() * (name.raw().len() + topic.raw().len());
        }
    }
    let record_bytes = (COMMIT_BYTES + name_bytes.checked_div(commits).unwrap_or(NAME_BYTES)) as i64;
    Limits { history, record_bytes, follows: state.settings.interval_ms > 0, favoured: in_trouble(state) }
}

/// The partitions with the groups that are worst off: those that the user named, those that rebalance, and then by lag.
fn in_trouble(state: &ClusterState) -> BTreeSet<i32> {
    let lag =
        |group| state.lagging(group).flat_map(|(_, commits)| commits).map(|it| it.records).reduce(i64::saturating_add);
    let mut lags: Vec<_> = state.groups.iter().filter_map(|(name, group)| Some((name, lag(group)?))).collect();
    lags.sort_by_key(|(_, lag)| Reverse(*lag));
    let rebalancing = state.groups.iter().filter(|(_, it)| it.outline().is_some_and(|it| it.state.is_assigning()));
    let groups = state.selection.named_groups().chain(rebalancing.map(|(name, _)| name.clone()));
    let mut partitions = BTreeSet::new();
    for group in groups.chain(lags.into_iter().map(|(name, _)| name.clone())) {
        if partitions.len() < FAVOURED {
            partitions.extend(partition_of(group.raw(), partition_count(Log::Groups, state)));
        }
    }
    partitions
}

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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::CommitTable;
    use crate::model::{Column, Commit, Partition, TopicOffsets};

    #[test]
    fn the_largest_lags_are_favoured_and_the_names_give_the_size_of_a_record() {
        let mut state = ClusterState::none();
        let partition = Partition { leader: Some(1), ..Partition::default() };
        state.partitions =
            [("t".into(), vec![partition.clone()]), (Log::Groups.topic().into(), vec![partition; 50])].into();
        let end = Some(Column { values: vec![Some(100)], ..Column::default() });
        state.published.offsets.insert("t".into(), TopicOffsets { end, ..TopicOffsets::default() });
        for number in 0..9 {
            let mut commits = CommitTable::default();
            commits.insert(&"t".into(), 0, Commit { offset: 100 - number, ..Commit::default() });
            state.groups.entry(&Name::from(format!("group-{number}"))).set_commits(commits);
        }
        let Limits { favoured, record_bytes, .. } = limits(History::default(), &state);
        let worst = (4..9).filter_map(|number| partition_of(&format!("group-{number}"), 50)).collect();
        assert_eq!((favoured, record_bytes), (worst, 78));
    }
}
