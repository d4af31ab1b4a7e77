//! The one place that fills the released [`GroupView`] from the results of the stages.

use std::time::Duration;

use super::context::GroupBuildContext;
use super::facts::GroupFacts;
use super::memory::GroupMemory;
use crate::diagnosis::assessment::Assessment;
use crate::diagnosis::cause::PreparedCause;
use crate::diagnosis::forecast::GroupForecast;
use crate::diagnosis::plan::PreparedPlan;
use crate::diagnosis::verdict::PartitionFindings;
use crate::diagnosis::view::lag_curve::LagChart;
use crate::diagnosis::view::{Diagnosis, GroupView, ObservedGroup};
use crate::model::Evidence;

/// What each stage has found about one group in one poll.
pub(super) struct StageResults {
    pub observed: ObservedGroup,
    pub forecast: GroupForecast,
    pub findings: PartitionFindings,
    pub assessment: Assessment,
    pub plan: PreparedPlan,
    pub cause: PreparedCause,
}

/// The fields that are only shown, and that no stage reads. `likely_time_lag` is that of the evidence.
pub(super) fn displayed_facts(
    observed: &ObservedGroup,
    likely_time_lag: Option<Duration>,
    facts: &GroupFacts,
    memory: &GroupMemory,
    context: &GroupBuildContext<'_>,
) -> GroupView {
    let description = &facts.members_and_assignments.outline;
    // Nothing shows the curves of the past.
    let chart = if context.backfill_step_commits.is_some() { LagChart::default() } else { memory.lag_curve.to_chart() };
    let least_time_lag = observed.time_lag.at_least().unwrap_or_default();
    let diagnosis = Diagnosis {
        ownership: context.rules.settings_for_group(&observed.id).ownership.clone(),
        likely_excess_over_time_lag: likely_time_lag.unwrap_or_default().saturating_sub(least_time_lag),
        ..Diagnosis::default()
    };
    GroupView {
        evidence: description.evidence,
        stored_hash: description.stored_hash,
        topology_epoch: description.topology_epoch,
        log_gap: description.log_gap,
        last_generation: description.evidence == Evidence::Log && description.state.is_between_generations(),
        commits_at: facts.commits_fetched_at,
        probes: facts.probes_at_committed_offsets.clone(),
        configs: facts.configs.clone(),
        trend: chart.total_lags,
        trend_gaps: chart.missing_data_bitmask,
        trend_span: chart.span,
        skipped: memory.evidence_tracker.ledger.running_total().lost(),
        lazy_advice: diagnosis.into_shell(),
        ..GroupView::default()
    }
}

impl StageResults {
    /// `displayed` supplies the fields that no stage reads or finds.
    pub(super) fn into_view(self, mut displayed: GroupView) -> GroupView {
        let Self { observed, forecast, findings, assessment, plan, cause } = self;
        let mut partitions = observed.partitions;
        let mut raised = assessment.raised_verdicts.judgements.into_iter();
        for (row, by_rules) in partitions.iter_mut().zip(findings.by_partition) {
            row.judgement = raised.next().flatten().unwrap_or(by_rules);
        }
        for (index, unresolved) in assessment.raised_verdicts.unresolved {
            partitions[index].unresolved = Some(unresolved);
        }
        let mut members = forecast.members;
        for (row, member) in members.iter_mut().zip(assessment.members.by_member) {
            row.judgement = member.judgement;
            row.direction = member.direction;
            row.drain = member.drain;
            row.drain_range = member.drain_range;
        }
        let diagnosis = Diagnosis {
            start_position: observed.start_position,
            consumers: forecast.consumers,
            reasoning: assessment.reasoning,
            cause: cause.inputs,
            ..std::mem::take(displayed.diagnosis_mut())
        };
        GroupView {
            id: observed.id,
            kind: observed.kind,
            state: observed.state,
            assignor: observed.assignor,
            coordinator: observed.coordinator,
            epoch: observed.epoch,
            assignment_epoch: observed.assignment_epoch,
            simple: observed.simple,
            described_at: observed.described_at,
            progress_read: observed.progress_read,
            rebalances: observed.rebalances,
            totals: observed.totals,
            time_lag: observed.time_lag,
            rates: observed.rates,
            last_commit_age: observed.last_commit_age,
            lived_since: observed.lived_since,
            no_past: observed.no_past,
            thresholds: observed.thresholds,
            storm: observed.storm,
            problems: observed.problems,
            hidden: observed.hidden,
            partitions,
            members,
            idle: forecast.idle_member_count,
            metrics: forecast.metrics,
            direction: assessment.members.direction,
            drains: assessment.members.drains,
            drain_range: assessment.members.drain_range,
            judgement: assessment.judgement,
            standing: assessment.standing,
            incident_list: assessment.incidents,
            basis: plan.basis,
            lazy_plan: plan.lazy_plan,
            lag_rise: cause.lag_rise,
            changes: cause.changes,
            lazy_advice: diagnosis.into_shell(),
            ..displayed
        }
    }
}
