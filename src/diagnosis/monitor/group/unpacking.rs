//! Rebuilds the complete view of a [packed](crate::diagnosis::view::packed) group. This repeats steps of the first build, so the
//! methods cannot be in [`crate::diagnosis::view`].

use std::sync::Arc;

use crate::diagnosis::view::packed::UnpackInputs;
use crate::diagnosis::view::{GroupView, View};
use crate::model::Name;

impl GroupView {
    /// Restores the members, partitions and assignment planning input of a group that is stored in compact (packed)
    /// form. Does nothing for any other group.
    pub(crate) fn unpack(&mut self) {
        let Some(packed) = self.packed.take() else { return };
        self.partitions = packed.unpack_partitions();
        let UnpackInputs { group_description: group, layout, metadata, workloads, judgement_context: judged_at } =
            packed.unpack_inputs;
        super::add_members_and_row_verdicts(self, (&group, &layout), &workloads, &metadata, judged_at);
        // Sorting by gain makes plans, which then lack the owner of each row.
        self.lazy_plan.clear_cached_results();
    }

    /// The complete view of the group, with members and partitions. A group that is stored in compact (packed) form
    /// builds that view once and caches it.
    pub(crate) fn unpacked(self: &Arc<Self>) -> &Arc<Self> {
        self.packed.as_ref().map_or(self, |packed| packed.cached_unpacked_view.get_or_init(|| self.to_unpacked()))
    }

    /// The complete view of the group, which is not cached, so that a pass over all groups does not keep them all in
    /// memory.
    pub(crate) fn to_unpacked(self: &Arc<Self>) -> Arc<Self> {
        let mut group = Arc::clone(self);
        if group.packed.is_some() {
            Arc::make_mut(&mut group).unpack();
        }
        group
    }
}

impl View {
    /// The complete view of the group with this id, including members and partitions.
    pub fn group(&self, id: &Name) -> Option<&Arc<GroupView>> {
        let index = self.groups.binary_search_by(|group| group.id.cmp(id)).ok()?;
        self.groups.get(index).map(GroupView::unpacked)
    }
}

#[cfg(test)]
mod tests;
