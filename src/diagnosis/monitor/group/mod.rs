//! Builds the view of one group from its newest data, up to its verdict.
//!
//! `partitions` and `pairing` collect the offsets, and `adapters` passes them to the earlier stages. `members`,
//! `keeping_up` and `hidden` each fill in a part of the view. `context` holds the input that all groups share, and
//! `unpacking` completes a packed view.

pub(super) mod adapters;
pub(super) mod context;
mod hidden;
mod keeping_up;
mod members;
pub(super) mod pairing;
pub(super) mod partitions;
mod unpacking;

use std::sync::Arc;
use std::time::Duration;

use super::facts::GroupFacts;
use super::hidden_groups;
use super::memory::GroupMemory;
use crate::diagnosis::assessment::{self, drain_times, findings};
use crate::diagnosis::cause::lag_rise;
use crate::diagnosis::evidence::{LagTotals, MemberForecast, NoDrain, StartPosition, TimeLag, Workload};
use crate::diagnosis::plan::{Answered, Basis, Facts, Question};
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::rebalances::idle::AssignmentState;
use crate::diagnosis::rebalances::{IdleReason, typical_rebalance_duration};
use crate::diagnosis::verdict::{Hidden, JudgementContext};
use crate::diagnosis::view::lag_curve::LagChart;
use crate::diagnosis::view::packed::layout::GroupLayout;
use crate::diagnosis::view::{GroupView, MemberView, PartitionView, RebalanceView, VerdictSince, sums};
use crate::model::{Evidence, FlatGroup, GroupKind, GroupState, Name, Problem, Scope, Snapshot};
use context::GroupBuildContext;
use members::{member_views, set_rates_and_capacities};
use partitions::PolledPartitions;

/// How much of a group's view to build.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DetailLevel {
    /// Build everything, including the member rows and the input for planning a better assignment.
    Complete,
    /// For a group without a backlog, skip the member rows and the input for assignment planning. The group's totals
    /// and verdict do not need them.
    Summary,
}

/// A group's view with its verdict, and the values that [`add_members_and_row_verdicts`] needs to complete the view
/// later.
pub(super) struct BuiltGroup {
    pub view: GroupView,
    pub workloads: Vec<Workload>,
    pub judgement_context: JudgementContext,
}

/// Builds a group's view, including its verdict, from the newest poll, and records that poll in `memory`.
pub(super) fn build_group_view(
    (id, group): (&Name, &GroupFacts),
    polled: PolledPartitions<'_>,
    rebalances: RebalanceView,
    memory: &mut GroupMemory,
    (context, detail): (&GroupBuildContext<'_>, DetailLevel),
) -> BuiltGroup {
    let GroupBuildContext { cluster_state, preferences, rules, .. } = *context;
    let settings = rules.settings_for_group(id);
    let (description, layout) = (&group.members_and_assignments.outline, group.layout(cluster_state));
    if let Some(commits) = &group.commits
        && context.backfill_step_commits.is_none()
    {
        hidden::update_hidden_topics(memory, commits, cluster_state, context.now);
        // This comes first, because the tracker forgets the lag of a log that is gone.
        let GroupMemory { vanished_backlogs, incidents, evidence_tracker, .. } = memory;
        let started = context.stream_started_at.unwrap_or_default();
        let topics = &cluster_state.topics;
        vanished_backlogs.observe(incidents, evidence_tracker, &polled.partition_polls, topics, started, context.now);
    }
    let evidence = adapters::gather_evidence(memory, (id, group), &polled.partition_polls, &rebalances, context);
    let start = match (context.configured_reset(id), settings.auto_offset_reset_duration) {
        (Some(reset), _) => StartPosition::Given(reset),
        (None, Some(duration)) => memory.evidence_tracker.start_position.resolve_reset_by_duration(
            duration,
            &polled.partition_polls,
            evidence.rebalanced_at.unwrap_or(context.now),
        ),
        (None, None) => memory.evidence_tracker.start_position,
    };
    let partitions = polled.into_rows(&evidence.partitions);
    let totals = lag_totals(&partitions);
    let gap = if context.backfill_step_commits.is_some() {
        Duration::MAX
    } else {
        memory.evidence_tracker.longest_normal_poll_gap(context.max_data_age)
    };
    memory.lag_curve.record_total_lag(totals.behind(), &partitions, gap, preferences.keep);
    lag_rise::record_lag_sample(
        &mut memory.produce_and_consume_history,
        &partitions,
        memory.evidence_tracker.ledger.running_total().lost_or_possibly_skipped(),
        preferences.keep,
    );
    // Nothing shows the curves of the past.
    let trend = if context.backfill_step_commits.is_some() { LagChart::default() } else { memory.lag_curve.to_chart() };
    let time_lag = match sums::longest_time_lag(partitions.iter()) {
        // A partition that was not read may have older records.
        TimeLag::Known { time, .. } if totals.at_least() => TimeLag::MoreThan(time),
        time_lag => time_lag,
    };
    let mut view = GroupView {
        id: id.clone(),
        kind: group.kind.clone(),
        state: group.state(),
        evidence: description.evidence,
        assignor: description.assignor.clone(),
        coordinator: description.coordinator,
        // A negative epoch means none: only admin calls have reported the group.
        epoch: description.epoch.filter(|epoch| *epoch >= 0),
        assignment_epoch: description.assignment_epoch,
        stored_hash: description.stored_hash,
        topology_epoch: description.topology_epoch,
        log_gap: description.log_gap,
        simple: description.simple,
        last_generation: description.evidence == Evidence::Log && description.state.is_between_generations(),
        described_at: group.described_at,
        commits_at: group.commits_fetched_at,
        progress_read: if group.kind == GroupKind::Share {
            group.share_group_offsets.is_some()
        } else {
            group.commits_fetched_at.is_some()
        },
        probes: group.probes_at_committed_offsets.clone(),
        configs: group.configs.clone(),
        totals,
        time_lag,
        trend: trend.total_lags,
        trend_gaps: trend.missing_data_bitmask,
        lived_since: memory.backfilled_since,
        trend_span: trend.span,
        last_commit_age: evidence.last_commit_age,
        skipped: memory.evidence_tracker.ledger.running_total().lost(),
        rebalances,
        thresholds: settings.thresholds,
        storm: preferences.storm,
        problems: problems_of_group(id, &partitions, cluster_state),
        rates: sums::total_rates(&partitions),
        partitions,
        ..GroupView::default()
    };
    view.problems.extend(group.unlisted_since.map(|since| hidden_groups::problem(id, since)));
    view.hidden = hidden::hidden_by_acls(&view, group, &memory.hidden_topics, cluster_state);
    // lagtop saw those commits, and nothing was denied since.
    if view.hidden == Some(Hidden::Commits) && !memory.vanished_backlogs.list.is_empty() {
        view.hidden = None;
    }
    let (membership, workloads) = (layout.membership, evidence.workloads);
    view.lazy_plan.start_without_commit = start;
    view.set_likely_time_lag(evidence.likely_time_lag);
    view.lazy_advice.consumers.configured_library = settings.client_framework;
    let keeps_up = detail == DetailLevel::Summary && keeping_up::summarize_if_keeping_up(&mut view, layout, &workloads);
    if !keeps_up {
        add_members(&mut view, (&group.members_and_assignments, layout), &workloads);
    }
    let mut basis = None;
    // The past needs no plans.
    if context.backfill_step_commits.is_none() {
        let input = plan_input(&view, &group.members_and_assignments, &workloads, cluster_state);
        memory.consumer_observations.observe(&mut view, input.as_ref(), context.now);
        basis = input.and_then(|input| evaluate_assignment(&mut view, input));
    }
    if basis.is_some() || view.metrics.is_some() {
        view.lazy_plan.question = Question::of(preferences.assignor);
    }
    if membership.member_count == 0 {
        drain_times::set_standalone_drain_time(&mut view, &evidence.standalone_workload);
    }
    let conditions = context.assessment_context();
    let judged_at = findings::prepare_and_judge_partitions(&mut view, membership, evidence.job_time, &conditions);
    let is_estimate = context.backfill_step_commits.is_some()
        && findings::is_late_only_by_interpolated_age(&view, &evidence.partitions);
    if is_estimate && memory.incidents.open_incident().is_none() {
        // An estimate opens no incident, so this moment stays UNKNOWN.
        memory.verdict_since = VerdictSince::default();
        memory.incidents.record_observation_gap();
    } else {
        assessment::assess(
            &mut view,
            &evidence.partitions,
            evidence.backlog,
            judged_at,
            &mut memory.for_assessment(),
            &conditions,
        );
        memory.incidents.record_group_verdict(&view.judgement, view.time_lag, context.now, preferences.keep);
        view.incident_list = memory.incidents.list();
    }
    let no_drain = view.severity_assessment().no_drain;
    hand_over_to_plan(&mut view, basis, no_drain);
    if keeps_up && view.judgement.verdict != Verdict::Ok {
        add_members_and_row_verdicts(
            &mut view,
            (&group.members_and_assignments, layout),
            &workloads,
            cluster_state,
            judged_at,
        );
    }
    let span = view.incident().and_then(|incident| incident.verdicts.last());
    memory.verdict_since = memory.verdict_since.then(view.judgement.verdict, span.map_or(context.now, |span| span.at));
    view.standing = memory.verdict_since;
    BuiltGroup { view, workloads, judgement_context: judged_at }
}

/// Completes a group view that has only its totals and verdict: adds the members, the input for assignment planning,
/// and the verdict of each partition and member. `workloads` has one entry for each member, and `metadata` the
/// brokers and topics.
pub(crate) fn add_members_and_row_verdicts(
    view: &mut GroupView,
    described: (&FlatGroup, &GroupLayout),
    workloads: &[Workload],
    metadata: &Snapshot,
    judged_at: JudgementContext,
) {
    add_members(view, described, workloads);
    let basis = plan_input(view, described.0, workloads, metadata).and_then(|input| evaluate_assignment(view, input));
    let no_drain = findings::rejudge_partitions_and_members(view, judged_at);
    hand_over_to_plan(view, basis, no_drain);
}

/// Gives the plan stage its input, once the group is assessed. Plans must not show a drain time that the group itself
/// does not show, so they get its reason, `no_drain`.
fn hand_over_to_plan(view: &mut GroupView, basis: Option<Basis>, no_drain: Option<NoDrain>) {
    view.basis = basis.map(|mut basis| {
        basis.pace.none = no_drain;
        Arc::new(basis)
    });
}

fn add_members(view: &mut GroupView, (described, layout): (&FlatGroup, &GroupLayout), workloads: &[Workload]) {
    let partitions = &view.partitions;
    let mut members = member_views(described, layout, partitions);
    set_rates_and_capacities(workloads, partitions, &mut members);
    for member in &mut members {
        member.totals = lag_totals(member.partitions.iter().flatten().filter_map(|index| partitions.get(*index)));
    }
    // No member is idle while assignments are being made.
    if !view.state.is_assigning() {
        view.idle = members.iter().filter(|member| member.is_idle()).count();
    }
    view.lazy_advice.consumers.member_progress = workloads.iter().map(|workload| workload.progress).collect();
    view.members = members;
}

/// The input of forecasts and plans; `None` for a group without member rows, or one that assigns no partitions.
fn plan_input(view: &GroupView, described: &FlatGroup, workloads: &[Workload], metadata: &Snapshot) -> Option<Basis> {
    let (members, partitions) = (&view.members, &view.partitions);
    if members.is_empty() || !(view.kind.is_consumer() || view.kind == GroupKind::Streams) {
        return None;
    }
    let capacity = members.iter().filter_map(|member| Some((member.id.clone(), member.capacity?))).collect();
    let mut basis = Basis::from_flat_group(
        described,
        &Facts {
            kind: &view.kind,
            description: &described.outline,
            snapshot: metadata,
            partitions,
            reset: view.lazy_plan.start_without_commit.auto_offset_reset(),
            reconciling: members.iter().any(|member| member.reconciling),
            capacity: &capacity,
            rebalance: typical_rebalance_duration(&view.rebalances, &described.outline.members),
        },
    );
    if view.lazy_plan.start_without_commit == StartPosition::Oldest
        && basis.uncommitted.iter().any(|(_, records)| *records > 0)
    {
        basis.assumptions.push("the group's first commits lie among records that were there before it".to_owned());
    }
    Some(basis.with_expected_input(workloads, partitions))
}

/// Computes the balance metrics and drain forecasts of the current assignment, explains why members are idle, and
/// returns `basis` if the group can have a plan. If a member's assignment cannot be decoded, only the idle members are
/// explained.
fn evaluate_assignment(view: &mut GroupView, basis: Basis) -> Option<Basis> {
    let mut members = std::mem::take(&mut view.members);
    let are_assignments_decoded = members.iter().all(|member| member.undecodable.is_none());
    let Answered { metrics, drains, members: forecasts } = basis.now_with_limits(view.partition_speed_limits());
    let assumed = members.iter().any(|member| member.subscription.is_none());
    let (count, active) = (members.len(), members.iter().map(MemberView::active_tasks).sum());
    for (index, member) in members.iter_mut().enumerate() {
        member.drain = if are_assignments_decoded {
            forecasts.get(index).copied().unwrap_or_default()
        } else {
            MemberForecast::default()
        };
        if member.is_idle() && !view.state.is_assigning() {
            let at = assignment_state(view, member);
            let reason = match &member.log {
                Some(log) if view.kind == GroupKind::Streams => {
                    IdleReason::of_tasks(&log.tasks.clone().unwrap_or_default(), count, active, at)
                }
                _ if basis.assigns_tasks() => IdleReason::of_unknown_tasks(count, basis.tasks(), at),
                _ => IdleReason::of(&basis.input, index, at),
            };
            let is_waiting = reason == IdleReason::LeftOut && has_new_unassigned_partitions(view, member);
            let reason = if is_waiting { IdleReason::AWAITS_METADATA_REFRESH } else { reason };
            member.idle = Some(reason);
            member.idle_assumed = assumed && reason.needs_subscriptions();
        }
    }
    view.members = members;
    if !are_assignments_decoded {
        return None;
    }
    // During a rebalance there may be no assignment to judge.
    if !view.state.is_assigning() || !basis.current().is_empty() {
        view.metrics = Some(metrics);
        view.drains = Some(drains);
    }
    // Streams groups have no plan and take no what-if questions, since they do not assign single partitions.
    view.kind.is_consumer().then_some(basis)
}

/// Whether a topic that this member of a classic group subscribes to has owners for its first partitions, but not for
/// its last. Clients see added partitions only at their next metadata refresh, which may take five minutes.
fn has_new_unassigned_partitions(view: &GroupView, member: &MemberView) -> bool {
    let is_subscribed =
        |topic: &Name| member.subscription.as_ref().is_none_or(|topics| topics.binary_search(topic).is_ok());
    let mut topics = view.partitions.chunk_by(|a, b| a.topic == b.topic);
    view.kind == GroupKind::Classic
        && topics.any(|rows| match rows {
            [first, .., last] => first.owner.is_some() && last.owner.is_none() && is_subscribed(&first.topic),
            _ => false,
        })
}

/// How far a member without partitions has progressed in the group's rebalance.
fn assignment_state(view: &GroupView, member: &MemberView) -> AssignmentState {
    let epoch = member.log.as_ref().and_then(|log| log.epoch).map(|epoch| epoch.0);
    let awaits = member.awaits.as_ref().map_or(0, Vec::len);
    let behind = epoch.zip(view.assignment_epoch).is_some_and(|(epoch, assignment)| (0..assignment).contains(&epoch));
    match view.state {
        _ if awaits > 0 => AssignmentState::Awaits(awaits),
        GroupState::Stable => AssignmentState::Settled,
        GroupState::NotReady => AssignmentState::NotReady,
        // The member has reached its target, which is empty, even if others have not reached theirs.
        GroupState::Reconciling if epoch.is_some() && epoch == view.epoch => AssignmentState::Settled,
        GroupState::Reconciling | GroupState::Assigning if behind || epoch == Some(0) => AssignmentState::Joined,
        _ => AssignmentState::Rebalancing,
    }
}

/// The total lag of these partitions.
fn lag_totals<'a>(partitions: impl IntoIterator<Item = &'a PartitionView>) -> LagTotals {
    let mut totals = LagTotals::default();
    for partition in partitions {
        totals.add(&partition.lag);
        totals.doubt(partition.doubtful);
    }
    totals
}

fn problems_of_group(id: &Name, partitions: &[PartitionView], cluster_state: &Snapshot) -> Vec<Problem> {
    let concerns = |problem: &&Problem| match &problem.scope {
        Scope::Group(group) => group == id,
        Scope::Topic(topic) | Scope::Partition(topic, _) => {
            partitions.binary_search_by(|partition| partition.topic.cmp(topic)).is_ok()
        }
        Scope::Cluster | Scope::Broker(_) => false,
    };
    cluster_state.problems.iter().flatten().filter(concerns).cloned().collect()
}
