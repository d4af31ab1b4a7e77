//! Adds to the results of the stages what is only shown.

use super::context::GroupBuildContext;
use super::facts::GroupFacts;
use super::memory::GroupMemory;
use crate::diagnosis::cause::ExplainedGroup;
use crate::diagnosis::evidence::history::LagChart;
use crate::diagnosis::view::GroupView;
use crate::model::Evidence;

pub(super) fn view_of(
    group: ExplainedGroup,
    facts: &GroupFacts,
    memory: &GroupMemory,
    context: &GroupBuildContext<'_>,
) -> GroupView {
    let description = &facts.members_and_assignments.outline;
    // Nothing shows the curves of the past.
    let LagChart { total_lags, missing_data_bitmask, span } =
        if context.backfill_step_commits.is_some() { LagChart::default() } else { memory.backlog_history.chart() };
    GroupView {
        evidence: description.evidence,
        stored_hash: description.stored_hash,
        topology_epoch: description.topology_epoch,
        log_gap: description.log_gap,
        last_generation: description.evidence == Evidence::Log && description.state.is_between_generations(),
        commits_at: facts.commits_fetched_at,
        probes: facts.probes_at_committed_offsets.clone(),
        trend: total_lags,
        trend_gaps: missing_data_bitmask,
        trend_span: span,
        skipped: memory.evidence_tracker.ledger.running_total().lost(),
        ownership: context.rules.settings_for_group(&group.id).ownership.clone(),
        explained: group,
        ..GroupView::default()
    }
}
