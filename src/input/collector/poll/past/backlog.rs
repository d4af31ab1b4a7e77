//! The partitions in which records wait for a group.

use std::collections::BTreeSet;

use super::Log;
use crate::input::collector::poll::group_table::GroupEntry;
use crate::input::collector::poll::state::ClusterState;
use crate::input::kafka::OffsetSpec;
use crate::model::{FlatGroup, Name, Presence};

/// Records that wait in one partition.
pub(super) struct Backlog {
    pub log: Log,
    /// The offset of the oldest.
    pub from: i64,
    pub records: i64,
}

/// Whether the group's positions, and the ends of their logs, are known.
pub(super) fn is_known(group: &GroupEntry, state: &ClusterState) -> bool {
    let is_read = |topic: &Name| state.presence(topic.raw()) != Presence::Unknown && state.ends_are_known(topic);
    (group.commits().is_some() || group.share_offsets().is_some()) && group.topics().iter().all(is_read)
}

/// The records in all these backlogs.
pub(super) fn total(backlogs: &[Backlog]) -> i64 {
    backlogs.iter().map(|backlog| backlog.records).fold(0, i64::saturating_add)
}

/// A group's backlogs. Where it subscribes or is assigned but has never committed, the whole log may be waiting.
pub(super) fn of(group: &GroupEntry, state: &ClusterState) -> Vec<Backlog> {
    let subscribed: BTreeSet<&Name> = group.description().into_iter().flat_map(FlatGroup::topics).collect();
    let mut backlogs = Vec::new();
    for topic in group.topics() {
        let [starts, ends] = [OffsetSpec::Earliest, OffsetSpec::Latest].map(|spec| state.offsets(topic, spec));
        let position = |partition| match group.share_offsets() {
            Some(share) => share.topics.get(topic)?.get(&partition)?.position(),
            None => {
                group.commits()?.get(topic, partition).map(|it| it.offset).or(subscribed.contains(topic).then_some(0))
            }
        };
        let backlog = |(partition, end): (i32, &Option<i64>)| {
            let start = starts.and_then(|starts| starts.get(partition)).map_or(0, |(start, _)| start);
            let (from, end) = (position(partition)?.max(start), (*end)?);
            (from < end).then(|| Backlog { log: (topic.clone(), partition), from, records: end - from })
        };
        backlogs.extend((0..).zip(ends.into_iter().flat_map(|ends| &ends.values)).filter_map(backlog));
    }
    backlogs
}

/// All partitions of a group's topics.
pub(super) fn logs(group: &GroupEntry, state: &ClusterState) -> Vec<Log> {
    let count = |topic: &Name| state.offsets(topic, OffsetSpec::Latest).map_or(0, |ends| ends.values.len());
    let of_topic =
        |topic: &Name| (0..).take(count(topic)).map(|partition| (topic.clone(), partition)).collect::<Vec<_>>();
    group.topics().iter().flat_map(of_topic).collect()
}
