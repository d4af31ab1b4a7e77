//! Groups that come and go: a group that the group of a newer instance has replaced, and a group that returns
//! after its offsets had expired.

use std::collections::{BTreeMap, BTreeSet};

use super::Monitor;
use crate::diagnosis::evidence::{DeletedGroup, GroupUsage};
use crate::diagnosis::pipeline::facts::GroupFacts;
use crate::model::group_id::around_instance;
use crate::model::{At, GroupState, Name};

/// The most expired groups that the monitor remembers.
const MAX_EXPIRED_GROUPS_KEPT: usize = 1000;

/// The groups that most recently disappeared from the cluster with unconsumed records, each with the time and with its
/// usage history, which is restored if the group returns.
#[derive(Debug, Clone, Default)]
pub(super) struct ExpiredGroups(BTreeMap<Name, (At, DeletedGroup)>);

impl ExpiredGroups {
    pub(super) fn insert(&mut self, id: &Name, group: DeletedGroup, now: At) {
        if self.0.len() >= MAX_EXPIRED_GROUPS_KEPT
            && let Some(oldest) = self.0.iter().min_by_key(|(_, (at, _))| *at).map(|(id, _)| id.clone())
        {
            self.0.remove(&oldest);
        }
        self.0.insert(id.clone(), (now, group));
    }

    pub(super) fn take(&mut self, id: &Name) -> Option<DeletedGroup> {
        self.0.remove(id).map(|(_, group)| group)
    }
}

impl Monitor {
    /// Marks an empty group as a leftover if a newer group reads the same topics, and the two ids differ only in their
    /// instance. Checks only the groups in `touched`, which have new data.
    pub(super) fn mark_superseded_groups(&mut self, touched: &BTreeSet<Name>) {
        let tracker = |id: &Name| self.group_memories.get(id).map(|memory| &memory.evidence_tracker);
        let usage = |id: &Name| tracker(id).map(|tracker| &tracker.usage);
        let is_candidate = |(id, group): &(&Name, &GroupFacts)| {
            group.state() == GroupState::Empty && tracker(id).is_none_or(|tracker| !tracker.learned.is_leftover)
        };
        let empty = touched.iter().filter_map(|id| Some((id, &**self.groups.get(id)?))).filter(is_candidate);
        let mut candidates = empty.filter_map(|(id, group)| Some((id, around_instance(id)?, group))).peekable();
        if candidates.peek().is_none() {
            return;
        }
        let topics = |group: &GroupFacts| -> Vec<Name> {
            group.layout(&self.cluster_state).topics.iter().map(|topic| topic.name.clone()).collect()
        };
        let mut newest = BTreeMap::new();
        for (id, group) in
            self.groups.iter().filter(|(_, group)| !group.members_and_assignments.outline.members.is_empty())
        {
            let Some(stem) = around_instance(id) else { continue };
            let appeared = usage(id).and_then(GroupUsage::first_seen_at).unwrap_or(self.wall_now());
            let known = newest.entry((stem, topics(group))).or_insert(appeared);
            *known = appeared.max(*known);
        }
        let superseded = candidates.filter(|(id, stem, group)| {
            newest
                .get(&(*stem, topics(group)))
                .is_some_and(|at| tracker(id).is_none_or(|tracker| tracker.may_be_replaced_by_group_seen_at(*at)))
        });
        for id in superseded.map(|(id, ..)| id).collect::<Vec<_>>() {
            self.group_memories.entry(id.clone()).or_default().evidence_tracker.learned.is_leftover = true;
            self.require_full_rebuild(id);
        }
    }
}
