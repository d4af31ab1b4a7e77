//! One pass over the groups after a snapshot. Each group is built, judged and published before the next one. That way
//! its data is read from memory once, and its old view is freed in time for the next group to reuse the memory.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::vec;

use foldhash::HashMap;

use super::resume::UnlistedGroups;
use super::selection::GroupSelectionTracker;
use super::succession::ExpiredGroups;
use crate::diagnosis::pipeline::Pipeline;
use crate::diagnosis::pipeline::facts::GroupsById;
use crate::diagnosis::pipeline::memory::GroupMemory;
use crate::diagnosis::view::GroupView;
use crate::model::Name;

/// A callback that receives each group as soon as the group is rebuilt, before the view is complete.
pub(crate) type RebuiltGroupCallback<'a> = &'a mut dyn FnMut(&Arc<GroupView>);

/// The inputs and the state of one pass over the groups after a snapshot.
pub(super) struct RefreshPass<'a> {
    pub pipeline: Pipeline<'a>,
    pub groups: &'a GroupsById,
    pub groups_on_screen: &'a [Name],
    /// Whether the snapshot completes a poll. Other snapshots bring only changes from the coordinator log.
    pub snapshot_completes_poll: bool,
    /// Whether the snapshot before had every selected group, so that any other one is new.
    pub knew_all_groups: bool,
    pub expired_groups: &'a mut ExpiredGroups,
    pub unlisted_groups: &'a mut UnlistedGroups,
    pub selection: &'a GroupSelectionTracker,
}

impl RefreshPass<'_> {
    /// Returns the groups of the new view, sorted by id like `previous`. `touched` names the groups that have new data
    /// or are gone, and `new_metadata` the groups whose metadata view changed.
    pub(super) fn run(
        mut self,
        previous: Vec<Arc<GroupView>>,
        memories: &mut HashMap<Name, Box<GroupMemory>>,
        (touched, new_metadata): (&BTreeSet<Name>, &BTreeSet<Name>),
        on_group: RebuiltGroupCallback<'_>,
    ) -> Vec<Arc<GroupView>> {
        let new_history = self.pipeline.history.take_changed();
        // The time since a rebalance changes a verdict, too.
        let is_ageing = |view: &&Arc<GroupView>| {
            self.snapshot_completes_poll && !touched.contains(&view.id) && view.rebalances.moves_on()
        };
        let ageing: Vec<Name> = previous.iter().filter(is_ageing).map(|view| view.id.clone()).collect();
        let named: BTreeSet<&Name> = touched.iter().chain(new_metadata).chain(&new_history).chain(&ageing).collect();
        let mut groups = Vec::with_capacity(previous.len());
        let mut previous = previous.into_iter();
        for id in named {
            let before = advance_to_group(id, &mut previous, &mut groups);
            if !touched.contains(id) {
                let Some(mut view) = before else { continue };
                if new_metadata.contains(id) {
                    let view = Arc::make_mut(&mut view);
                    view.drop_derived_views();
                    view.metadata = (self.pipeline.group_metadata)(id);
                }
                if (new_history.contains(id) || ageing.binary_search(id).is_ok())
                    && let Some((group, memory)) = self.groups.get(id).zip(memories.get_mut(id))
                    && self.pipeline.rebalance_summary(id, group, &view.rebalances) != view.rebalances
                {
                    memory.require_verdict();
                    view = self.pipeline.diagnose(id, group, Some(view), memory);
                    on_group(&view);
                }
                groups.push(view);
                continue;
            }
            if let Some((id, group)) = self.groups.get_key_value(id) {
                let memory = memories.entry(id.clone()).or_default();
                if before.is_none()
                    && let Some(deleted) = self.expired_groups.take(id)
                {
                    memory.evidence_tracker.continue_deleted_group(deleted);
                }
                if before.is_none() && self.knew_all_groups {
                    memory.evidence_tracker.note_appearance(self.pipeline.view.now);
                }
                if new_history.contains(id) || new_metadata.contains(id) {
                    memory.require_verdict();
                } else if memory.inactive_group_offsets.is_some() && self.is_on_screen(id) {
                    memory.inactive_group_offsets = None;
                }
                let view = self.pipeline.diagnose(id, group, before, memory);
                on_group(&view);
                groups.push(view);
                continue;
            }
            if self.selection.is_deselected(id) {
                continue;
            }
            // A new collector knows no groups until it has listed them. Their incidents must outlast that.
            let cluster_state = self.pipeline.context.cluster_state;
            if cluster_state.progress.is_none_or(|progress| progress.all_seen)
                && cluster_state.listing.is_none_or(|listing| listing.complete)
                && let Some(memory) = memories.remove(id)
            {
                self.unlisted_groups.remember_if_critical(
                    id,
                    &memory,
                    self.pipeline.view.started.unwrap_or_default(),
                    self.pipeline.view.now,
                );
                if let Some(deleted) = memory.evidence_tracker.into_deleted_group() {
                    self.expired_groups.insert(id, deleted, self.pipeline.view.now);
                }
            }
            if before.is_some() {
                self.pipeline.history.gone(id, self.pipeline.view.wall(self.pipeline.view.now));
                self.pipeline.history.set_session_timeout(id, None);
            }
        }
        groups.extend(previous);
        // The views already have what the polls added to the history. They get the new events in the next pass.
        self.pipeline.history.take_changed();
        self.pipeline.events.into_iter().for_each(|event| self.pipeline.history.add(event));
        groups
    }

    fn is_on_screen(&self, id: &Name) -> bool {
        self.groups_on_screen.binary_search(id).is_ok()
    }
}

/// Advances the sorted iterator `groups` to the group with this id, and returns that group if it is present. The
/// skipped groups are appended to `passed`.
fn advance_to_group(
    id: &Name,
    groups: &mut vec::IntoIter<Arc<GroupView>>,
    passed: &mut Vec<Arc<GroupView>>,
) -> Option<Arc<GroupView>> {
    // A poll names nearly every group.
    if groups.as_slice().first()?.id < *id {
        let count = groups.as_slice().partition_point(|group| group.id < *id);
        passed.extend(groups.take(count));
    }
    if groups.as_slice().first()?.id == *id { groups.next() } else { None }
}
