//! Rebuilds the complete view of a [packed](crate::diagnosis::view::packed) group. That view has kept the conclusions of
//! its poll, so the stages only repeat their work on the rows, and learn nothing.

use std::mem::take;
use std::sync::Arc;

use super::fill::StageResults;
use crate::diagnosis::assessment::Assessment;
use crate::diagnosis::cause::PreparedCause;
use crate::diagnosis::forecast::{self, ForecastInput, GroupForecast};
use crate::diagnosis::plan::PreparedPlan;
use crate::diagnosis::verdict::PartitionFindings;
use crate::diagnosis::view::{GroupView, ObservedGroup, PackedRows, View};
use crate::model::Name;

impl GroupView {
    /// Restores the members, partitions and assignment planning input of a group that is stored in compact (packed)
    /// form. Does nothing for any other group.
    pub(crate) fn unpack(&mut self) {
        let Some(packed) = self.packed.take() else { return };
        let mut view = take(self);
        let inputs = &packed.unpack_inputs;
        let observed = view.take_observed_group(&packed);
        let consumers = take(&mut view.diagnosis_mut().consumers);
        let mut forecast = if observed.membership.member_count == 0 {
            let standalone_drain_range = view.drain_range;
            GroupForecast { drains: view.drains, standalone_drain_range, consumers, ..GroupForecast::default() }
        } else {
            let input = ForecastInput {
                group: &observed,
                description: &inputs.group_description,
                layout: &inputs.layout,
                workloads: &inputs.workloads,
                standalone_workload: None,
                metadata: &inputs.metadata,
            };
            forecast::repeat_forecast(input, consumers)
        };
        let findings = PartitionFindings::in_context(&observed, inputs.judgement_context);
        let conclusions = Assessment {
            judgement: take(&mut view.judgement),
            reasoning: take(&mut view.diagnosis_mut().reasoning),
            incidents: view.incident_list.take(),
            standing: view.standing,
            ..Assessment::default()
        };
        let assessment = conclusions
            .with_raised_verdicts(&observed, &forecast, &findings)
            .with_members(&observed, &forecast, &findings);
        // Sorting by gain makes plans, which then lack the owner of each row.
        view.lazy_plan.clear_cached_results();
        let basis = forecast.basis.take().map(|basis| assessment.basis_for_plans(basis));
        let plan = PreparedPlan { basis, lazy_plan: take(&mut view.lazy_plan) };
        let cause = PreparedCause {
            lag_rise: view.lag_rise.take(),
            changes: take(&mut view.changes),
            inputs: take(&mut view.diagnosis_mut().cause),
        };
        *self = StageResults { observed, forecast, findings, assessment, plan, cause }.into_view(view);
    }

    fn take_observed_group(&mut self, packed: &PackedRows) -> ObservedGroup {
        let context = packed.unpack_inputs.judgement_context;
        ObservedGroup {
            id: take(&mut self.id),
            kind: take(&mut self.kind),
            state: self.state,
            assignor: self.assignor.take(),
            coordinator: self.coordinator,
            epoch: self.epoch,
            assignment_epoch: self.assignment_epoch,
            simple: self.simple,
            described_at: self.described_at,
            progress_read: self.progress_read,
            membership: context.membership,
            rebalances: take(&mut self.rebalances),
            wait_for_second_cooperative_round: context.wait_for_second_cooperative_round,
            partitions: packed.unpack_partitions(),
            totals: self.totals,
            time_lag: self.time_lag,
            rates: self.rates,
            last_commit_age: self.last_commit_age,
            start_position: self.diagnosis().start_position,
            configured_program: self.diagnosis().consumers.configured_program,
            lived_since: self.lived_since,
            no_past: take(&mut self.no_past),
            thresholds: self.thresholds,
            storm: self.storm,
            problems: take(&mut self.problems),
            hidden: self.hidden,
        }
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
