//! Rebuilds the complete view of a [packed](crate::diagnosis::view::packed) group. That view has kept the conclusions of
//! its poll, so the stages only repeat their work on the rows, and learn nothing.

use std::mem::take;
use std::sync::Arc;

use crate::diagnosis::forecast::{self, ForecastInput, GroupForecast};
use crate::diagnosis::verdict::PartitionFindings;
use crate::diagnosis::view::{GroupView, View};
use crate::model::Name;

impl GroupView {
    /// Restores the members, partitions and assignment planning input of a group that is stored in compact (packed)
    /// form. Does nothing for any other group.
    fn unpack(&mut self) {
        let Some(packed) = self.packed.take() else { return };
        let inputs = &packed.unpack_inputs;
        let mut group = take(&mut self.assessed);
        group.partitions = packed.partitions();
        let consumers = take(&mut group.consumers);
        let forecast = if group.membership.member_count == 0 {
            let standalone_drain_range = group.drain_range;
            GroupForecast { drains: group.drains, standalone_drain_range, consumers, ..GroupForecast::default() }
        } else {
            let input = ForecastInput {
                group: &group,
                description: &inputs.group_description,
                layout: &inputs.layout,
                workloads: &inputs.workloads,
                standalone_workload: None,
                metadata: &inputs.metadata,
            };
            forecast::repeat_forecast(input, consumers)
        };
        let findings = PartitionFindings::in_context(&group, inputs.judgement_context);
        self.assessed = group.with_rows(forecast, findings);
        // The packed view has found no plan.
        self.lazy_plan.clear_cached_results();
    }

    /// By how many records the plan lowers the largest member lag, whether or not the group is packed.
    pub(crate) fn listed_gain(&self) -> Option<i128> {
        let Some(packed) = &self.packed else { return self.gain() };
        *packed.gain.get_or_init(|| {
            let mut whole = self.clone();
            whole.unpack();
            whole.gain()
        })
    }

    /// The complete view of the group, with members and partitions. A group that is stored in compact (packed) form
    /// builds that view once and caches it.
    pub(crate) fn unpacked(self: &Arc<Self>) -> &Arc<Self> {
        self.packed.as_ref().map_or(self, |packed| packed.unpacked_view.get_or_init(|| self.to_unpacked()))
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
    /// The same view with the complete views of all its groups.
    #[must_use]
    pub fn unpacked(self) -> Self {
        Self { groups: self.groups.iter().map(GroupView::to_unpacked).collect(), ..self }
    }

    /// The complete view of the group with this id, including members and partitions.
    pub fn group(&self, id: &Name) -> Option<&Arc<GroupView>> {
        let index = self.groups.binary_search_by(|group| group.id.cmp(id)).ok()?;
        self.groups.get(index).map(GroupView::unpacked)
    }
}
