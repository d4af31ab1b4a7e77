//! The view of one group, built from its facts.

use std::sync::Arc;
use std::time::Duration;

use super::context::BuildContext;
use super::members::{is_reconciling, members};
use super::memory::GroupMemory;
use super::pairing::LatePartitions;
use super::plan::{Answered, Basis, Facts, LazyPlan, Question};
use super::preferences::Preferences;
use super::view::{GroupView, MemberView, PartitionView, RebalanceView};
use super::{forecasts, hidden, partitions, progress, verdicts};
use crate::health::idle::AssignmentState;
use crate::health::{IdleReason, LagTotals, PartitionFacts};
use crate::model::{Description, Evidence, Group, GroupKind, GroupState, Name, Problem, Scope, Snapshot};

/// The members and partitions of a group as one poll has them, and the facts that decide the state of each partition.
pub(super) struct Rows {
    pub partitions: Vec<PartitionView>,
    pub known: Vec<PartitionFacts>,
    members: Vec<MemberView>,
}

impl Rows {
    pub(super) fn of(group: &Group, late: &mut LatePartitions, context: &BuildContext<'_>) -> Self {
        let nothing = Description::default();
        let description = group.description.as_ref().unwrap_or(&nothing);
        let (mut partitions, known) = partitions::gather(group, description, context, late);
        Self { members: members(description, &mut partitions), partitions, known }
    }
}

/// Adds a poll to what is remembered of a group, and returns its view with its verdicts.
pub(super) fn build(
    (id, group): (&Name, &Group),
    Rows { mut partitions, known, mut members }: Rows,
    rebalances: RebalanceView,
    memory: &mut GroupMemory,
    context: &BuildContext<'_>,
) -> (GroupView, verdicts::JudgedAt) {
    let BuildContext { facts, preferences, .. } = *context;
    let nothing = Description::default();
    let description = group.description.as_ref().unwrap_or(&nothing);
    let evidence =
        progress::observe(&mut memory.tracker, (id, group, description), (&partitions, known), &rebalances, context);
    progress::show(&evidence, group, &mut partitions, &mut members);
    let totals = totals(&partitions);
    for member in &mut members {
        let held = member.partitions.iter().flatten().filter_map(|place| partitions.get(*place));
        member.totals = self::totals(held);
    }
    let gap = if context.past.is_some() { Duration::MAX } else { memory.tracker.longest_gap(context.fresh) };
    memory.lags.record(totals.behind(), &partitions, gap, preferences.keep);
    let trend = memory.lags.trend();
    let mut view = GroupView {
        id: id.clone(),
        kind: group.kind.clone(),
        state: state(group),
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
        commits_at: group.commits_at,
        progress_read: if group.kind == GroupKind::Share { group.share.is_some() } else { group.commits_at.is_some() },
        probes: group.probes.clone(),
        configs: group.configs.clone(),
        totals,
        trend: trend.values,
        trend_gaps: trend.gaps,
        lived_since: memory.lived_since,
        trend_span: trend.span,
        last_commit_age: evidence.last_commit_age,
        skipped: memory.tracker.skipped,
        rebalances,
        thresholds: preferences.thresholds.of(id),
        storm: preferences.storm,
        problems: problems(id, &partitions, facts),
        ..GroupView::default()
    };
    view.hidden = hidden::hidden(&view, group, description, facts);
    // No member is idle while assignments are being made.
    if !view.state.is_assigning() {
        view.idle = members.iter().filter(|member| member.is_idle()).count();
    }
    view.rates = progress::rates(partitions.iter());
    let assigns = (group.kind.is_consumer() || group.kind == GroupKind::Streams) && !members.is_empty();
    // The past needs no plans.
    if assigns && context.past.is_none() {
        let capacity = members.iter().filter_map(|member| Some((member.id.clone(), member.capacity?))).collect();
        let facts = Facts {
            kind: &group.kind,
            description,
            snapshot: facts,
            partitions: &partitions,
            reset: preferences.thresholds.reset_of(id).unwrap_or(preferences.reset),
            reconciling: members.iter().any(|member| member.reconciling),
            capacity: &capacity,
            rebalance: progress::rebalance_time(&view.rebalances),
        };
        let basis = Basis::of(&facts);
        judge(&mut view, basis, &mut members, preferences);
    }
    super::lag_rise::record(&mut memory.flow, &partitions, view.skipped, preferences.keep);
    view.members = members;
    view.partitions = partitions;
    if view.members.is_empty() {
        forecasts::of_standalone(&mut view, evidence.standalone);
    }
    let judged_at = verdicts::judge_all(&mut view, &mut memory.incidents, context);
    let span = view.incident().and_then(|incident| incident.verdicts.last());
    memory.standing = memory.standing.then(view.judgement.verdict, span.map_or(context.now, |span| span.at));
    view.standing = memory.standing;
    (view, judged_at)
}

/// Judges the current assignment, explains why members are idle, and notes what a plan is made from. If the assignment
/// of a member cannot be decoded, lagtop does not know who owns what and judges nothing.
fn judge(view: &mut GroupView, basis: Basis, members: &mut [MemberView], preferences: &Preferences) {
    let told = members.iter().all(|member| member.undecodable.is_none());
    let Answered { metrics, drains, members: forecasts } = basis.now();
    let assumed = members.iter().any(|member| member.subscription.is_none());
    let (count, active) = (members.len(), members.iter().map(MemberView::active_tasks).sum());
    for (place, member) in members.iter_mut().enumerate() {
        member.drain = forecasts.get(place).copied().filter(|_| told).unwrap_or_default();
        if member.is_idle() && !view.state.is_assigning() {
            let at = standing(view, member);
            let reason = match &member.log {
                Some(log) if view.kind == GroupKind::Streams => {
                    IdleReason::of_tasks(&log.tasks.clone().unwrap_or_default(), count, active, at)
                }
                _ if basis.assigns_tasks() => IdleReason::of_unknown_tasks(count, basis.tasks(), at),
                _ => IdleReason::of(&basis.input, place, at),
            };
            member.idle = Some(reason);
            member.idle_assumed = assumed && reason.needs_subscriptions();
        }
    }
    if !told {
        return;
    }
    // During a rebalance there may be no assignment to judge.
    if !view.state.is_assigning() || !basis.current().is_empty() {
        view.metrics = Some(metrics);
        view.drains = Some(drains);
    }
    // Streams groups have no plan and take no what-if questions, since they do not assign single partitions.
    view.basis = view.kind.is_consumer().then(|| Arc::new(basis));
    view.lazy_plan = LazyPlan::of(Question::of(preferences.assignor));
}

/// How far a member without partitions is in the group's rebalance.
fn standing(view: &GroupView, member: &MemberView) -> AssignmentState {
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

/// The group's state. librdkafka does not know Assigning and Reconciling: they follow from current and target
/// assignment.
pub(super) fn state(group: &Group) -> GroupState {
    let Some(description) = &group.description else { return group.listed_state.unwrap_or_default() };
    let described = description.state;
    if described != GroupState::Unknown || group.kind != GroupKind::Consumer || description.members.is_empty() {
        return described;
    }
    if description.members.iter().any(is_reconciling) { GroupState::Reconciling } else { GroupState::Assigning }
}

/// The total lag of these partitions.
fn totals<'a>(partitions: impl IntoIterator<Item = &'a PartitionView>) -> LagTotals {
    let mut totals = LagTotals::default();
    for partition in partitions {
        totals.add(&partition.lag);
        totals.doubt(partition.doubtful);
    }
    totals
}

fn problems(id: &Name, partitions: &[PartitionView], facts: &Snapshot) -> Vec<Problem> {
    let concerns = |problem: &&Problem| match &problem.scope {
        Scope::Group(group) => group == id,
        Scope::Topic(topic) | Scope::Partition(topic, _) => {
            partitions.binary_search_by(|it| it.topic.cmp(topic)).is_ok()
        }
        Scope::Cluster | Scope::Broker(_) => false,
    };
    facts.problems.iter().flatten().filter(concerns).cloned().collect()
}
