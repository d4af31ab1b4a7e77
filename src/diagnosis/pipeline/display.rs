//! Adds to the results of the stages what is only shown.

use std::time::Duration;

use super::context::GroupBuildContext;
use super::facts::GroupFacts;
use super::memory::GroupMemory;
use crate::diagnosis::cause::ExplainedGroup;
use crate::diagnosis::view::GroupView;
use crate::diagnosis::view::lag_curve::LagChart;
use crate::model::{At, Evidence};

/// Adds the total lag of a view that was updated without a new verdict to its curve.
pub(super) fn extend_lag_curve(view: &mut GroupView, read_at: At, memory: &mut GroupMemory, keep: Duration) {
    memory.lag_curve.record_lag_without_gap_check(read_at, view.totals.behind(), keep);
    let trend = memory.lag_curve.to_chart();
    (view.trend, view.trend_span, view.trend_gaps) = (trend.total_lags, trend.span, trend.missing_data_bitmask);
}

/// `likely_time_lag` is that of the group's evidence.
pub(super) fn view_of(
    group: ExplainedGroup,
    likely_time_lag: Option<Duration>,
    facts: &GroupFacts,
    memory: &GroupMemory,
    context: &GroupBuildContext<'_>,
) -> GroupView {
    let description = &facts.members_and_assignments.outline;
    // Nothing shows the curves of the past.
    let LagChart { total_lags, missing_data_bitmask, span } =
        if context.backfill_step_commits.is_some() { LagChart::default() } else { memory.lag_curve.to_chart() };
    let least_time_lag = group.time_lag.at_least().unwrap_or_default();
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
        likely_excess_over_time_lag: likely_time_lag.unwrap_or_default().saturating_sub(least_time_lag),
        explained: group,
        ..GroupView::default()
    }
}
