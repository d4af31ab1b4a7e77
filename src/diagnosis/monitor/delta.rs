//! Applies a partial snapshot: updates the stored data, drops what was derived from the old data, and finds the groups
//! that must be rebuilt.
//!
//! An update from the coordinator log rebuilds only the groups that the update names.

use std::collections::{BTreeSet, btree_map};
use std::sync::Arc;

use super::{Monitor, brokers_and_topics_of};
use crate::diagnosis::evidence::freshness::freshness_limit_after;
use crate::diagnosis::pipeline::adapters;
use crate::diagnosis::pipeline::facts::GroupChangeExtent;
use crate::model::{At, Name, Snapshot};

impl Monitor {
    /// Applies a partial snapshot to the stored data, and drops the cached values that were derived from the replaced
    /// data.
    pub(super) fn apply_partial_snapshot(&mut self, mut delta: Snapshot) {
        for id in std::mem::take(&mut delta.gone_groups) {
            self.groups.remove(&id);
            self.require_full_rebuild(&id);
            self.groups_needing_metadata_check.insert(id);
        }
        for (id, newer) in std::mem::take(&mut delta.groups) {
            let changed = if let Some(group) = self.groups.get_mut(&id) {
                group.apply(newer)
            } else {
                self.groups.insert(id.clone(), Box::new(newer.into()));
                GroupChangeExtent::Members
            };
            match changed {
                GroupChangeExtent::ReadTimesOnly => {}
                GroupChangeExtent::OffsetsOrConfig => self.require_full_rebuild(&id),
                GroupChangeExtent::Members => {
                    self.require_full_rebuild(&id);
                    self.groups_needing_metadata_check.insert(id);
                }
            }
        }
        if delta.problems.is_some() {
            self.require_full_rebuild_of_all_groups();
        }
        if delta
            .log
            .as_ref()
            .is_some_and(|log| log.whole != self.cluster_state.log.as_ref().is_none_or(|known| known.whole))
        {
            self.queue_all_groups_for_metadata_check();
        }
        let has_new_metadata = !delta.topics.is_empty()
            || delta.cluster.as_ref().is_some_and(|cluster| cluster.brokers != *self.view.cluster.nodes);
        self.cluster_state.apply(delta);
        if has_new_metadata {
            self.invalidate_metadata();
        }
    }

    /// Makes the next poll rebuild this group in full, with a new verdict. Otherwise, polls only adjust the lags of a
    /// group that rests.
    pub(super) fn require_full_rebuild(&mut self, id: &Name) {
        self.group_memories.get_mut(id).into_iter().for_each(|memory| memory.require_verdict());
    }

    /// The groups that no longer read these topics, and wait to learn whether one of them was deleted or denied.
    pub(super) fn groups_with_vanished_backlog_in(&self, topics: &BTreeSet<Name>) -> Vec<Name> {
        if topics.is_empty() {
            return Vec::new();
        }
        let concerned = self.group_memories.iter().filter(|(_, memory)| {
            let vanished = memory.vanished_backlogs.list.iter().map(|backlog| &backlog.topic);
            let mut missing = vanished.chain(memory.hidden_topics.iter().map(|topic| &topic.name));
            missing.any(|topic| topics.contains(topic))
        });
        concerned.map(|(id, _)| id.clone()).collect()
    }

    fn require_full_rebuild_of_all_groups(&mut self) {
        self.group_memories.values_mut().for_each(|memory| memory.require_verdict());
    }

    pub(super) fn queue_all_groups_for_metadata_check(&mut self) {
        self.groups_needing_metadata_check.extend(self.groups.keys().cloned());
    }

    /// Drops the cached values that were derived from the metadata of brokers and topics.
    pub(super) fn invalidate_metadata(&mut self) {
        self.groups.values_mut().for_each(|group| group.invalidate_layout());
        self.require_full_rebuild_of_all_groups();
        self.queue_all_groups_for_metadata_check();
        self.metadata_for_packed_groups
            .iter_mut()
            .for_each(|metadata| *metadata = Arc::new(brokers_and_topics_of(&self.cluster_state)));
    }

    /// The groups that occur in the partial snapshot `delta`, or that read a topic in it. If the snapshot has a new
    /// list of problems, such as failed requests, all groups are returned.
    pub(super) fn groups_affected_by(&self, delta: &Snapshot) -> BTreeSet<Name> {
        let topics: BTreeSet<&Name> = delta.topics.keys().chain(delta.offsets.keys()).collect();
        let named = delta.groups.keys().chain(&delta.gone_groups);
        if delta.problems.is_some() {
            return named.chain(self.groups.keys()).cloned().collect();
        }
        named.chain(self.groups_reading(&topics)).cloned().collect()
    }

    /// The groups whose committed offsets were last read too long ago, as happens while no broker answers. These groups
    /// need a rebuild even without new data. The groups in `touched` are rebuilt anyway, and are left out.
    pub(super) fn groups_with_stale_commits(&self, now: At, touched: &BTreeSet<Name>) -> Vec<Name> {
        let max_data_age = freshness_limit_after(self.cluster_state.progress.unwrap_or_default());
        let overdue = self.groups.iter().filter(|(id, group)| {
            !touched.contains(*id)
                && adapters::commits_confirmed_at(group, &self.cluster_state)
                    .is_some_and(|seen| now.since(seen) > max_data_age)
                && self
                    .group_memories
                    .get(*id)
                    .is_some_and(|memory| memory.evidence_tracker.is_stale(now, max_data_age))
        });
        overdue.map(|(id, _)| id.clone()).collect()
    }

    /// The groups that read any of these topics.
    pub(super) fn groups_reading<'a>(&'a self, topics: &BTreeSet<&Name>) -> impl Iterator<Item = &'a Name> {
        // Most updates from the coordinator log name no topic, and need no pass over the groups.
        let groups = if topics.is_empty() { btree_map::Iter::default() } else { self.groups.iter() };
        groups.filter(|(_, group)| group.layout(&self.cluster_state).has_any_topic(topics)).map(|(id, _)| id)
    }
}
