//! Builds the whole view of a [packed](crate::view::packed) group again. That takes the steps that first built it.

use std::sync::Arc;

use crate::model::Name;
use crate::view::packed::Sources;
use crate::view::{GroupView, View};

impl GroupView {
    /// Builds the whole view.
    pub(crate) fn unpack(&mut self) {
        let Some(packed) = self.packed.take() else { return };
        self.partitions = packed.partitions();
        let Sources { group, metadata, speeds, judged_at, .. } = packed.sources;
        super::complete(self, &group, &speeds, &metadata, judged_at);
        // Sorting by gain makes plans, which then lack the owner of each row.
        self.lazy_plan.forget();
    }

    /// The group with its rows, which it keeps from now on.
    pub(crate) fn unpacked(self: &Arc<Self>) -> &Arc<Self> {
        self.packed.as_ref().map_or(self, |packed| packed.unpacked.get_or_init(|| self.to_unpacked()))
    }

    /// The same without keeping them, for a pass over all groups.
    pub(crate) fn to_unpacked(self: &Arc<Self>) -> Arc<Self> {
        let mut group = Arc::clone(self);
        if group.packed.is_some() {
            Arc::make_mut(&mut group).unpack();
        }
        group
    }
}

impl View {
    pub fn group(&self, id: &Name) -> Option<&Arc<GroupView>> {
        let place = self.groups.binary_search_by(|group| group.id.cmp(id)).ok()?;
        self.groups.get(place).map(GroupView::unpacked)
    }
}

#[cfg(test)]
mod tests;
