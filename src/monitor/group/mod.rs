//! The view of one group, built from its facts.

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
use super::memory::GroupMemory;
use crate::assessment::{self, drain_times, findings};
use crate::cause::lag_rise;
use crate::evidence::{LagTotals, Reset, Speed, Start, TimeLag};
use crate::model::{Evidence, FlatGroup, GroupKind, GroupState, Name, Problem, Scope, Snapshot};
use crate::plan::{Answered, Basis, Facts, Question};
use crate::rank::Verdict;
use crate::rebalances::idle::AssignmentState;
use crate::rebalances::{IdleReason, rebalance_time};
use crate::verdict::JudgedAt;
use crate::view::lag_curve::Trend;
use crate::view::{GroupView, MemberView, PartitionView, RebalanceView, VerdictSince, sums};
use context::BuildContext;
use members::{members, show_speeds};
use partitions::PolledPartitions;

/// How much of a view is wanted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    Whole,
    /// A group that keeps up needs neither members nor the input of a plan for its figures and its verdict.
    Figures,
}

/// A group that was just judged, with what [`complete`] needs.
pub(super) struct Built {
    pub view: GroupView,
    pub speeds: Vec<Speed>,
    pub judged_at: JudgedAt,
}

/// Adds a poll to what is remembered of a group, and returns its view with its verdicts.
pub(super) fn build(
    (id, group): (&Name, &GroupFacts),
    polled: PolledPartitions<'_>,
    rebalances: RebalanceView,
    memory: &mut GroupMemory,
    (context, detail): (&BuildContext<'_>, Detail),
) -> Built {
    let BuildContext { facts, preferences, rules, .. } = *context;
    let settings = rules.of(id);
    let (description, layout) = (&group.described.outline, group.layout(facts));
    let evidence = adapters::observe(memory, (id, group), &polled.polls, &rebalances, context);
    let start = match (settings.reset, settings.reset_by_duration) {
        (Some(reset), _) => Start::Given(reset),
        (None, Some(duration)) => {
            memory.tracker.start.by_duration(duration, &polled.polls, evidence.rebalanced_at.unwrap_or(context.now))
        }
        (None, None) if rules.has_default_reset || preferences.reset != Reset::default() => {
            Start::Given(preferences.reset)
        }
        (None, None) => memory.tracker.start,
    };
    let partitions = polled.into_rows(&evidence.partitions);
    let totals = totals(&partitions);
    let gap = if context.past.is_some() { Duration::MAX } else { memory.tracker.longest_gap(context.fresh) };
    memory.lags.record(totals.behind(), &partitions, gap, preferences.keep);
    lag_rise::record(&mut memory.flow, &partitions, memory.tracker.skipped, preferences.keep);
    // Nothing shows the curves of the past.
    let trend = if context.past.is_some() { Trend::default() } else { memory.lags.trend() };
    let time_lag = match sums::time_lag(partitions.iter()) {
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
        commits_at: group.commits_at,
        progress_read: if group.kind == GroupKind::Share { group.share.is_some() } else { group.commits_at.is_some() },
        probes: group.probes.clone(),
        configs: group.configs.clone(),
        totals,
        time_lag,
        trend: trend.values,
        trend_gaps: trend.gaps,
        lived_since: memory.lived_since,
        trend_span: trend.span,
        last_commit_age: evidence.last_commit_age,
        skipped: memory.tracker.skipped,
        rebalances,
        thresholds: settings.thresholds,
        storm: preferences.storm,
        problems: problems(id, &partitions, facts),
        rates: sums::rates(&partitions),
        partitions,
        ..GroupView::default()
    };
    view.hidden = hidden::hidden(&view, group, facts);
    let (membership, speeds) = (layout.membership, evidence.members);
    view.lazy_plan.start = start;
    view.lazy_advice.consumers.named = settings.stack;
    let keeps_up = detail == Detail::Figures && keeping_up::summarize(&mut view, layout, &speeds);
    if !keeps_up {
        // The past needs no plans.
        add_members(&mut view, &group.described, &speeds, context.past.is_none().then_some(facts));
    }
    if view.basis.is_some() || view.metrics.is_some() {
        view.lazy_plan.question = Question::of(preferences.assignor);
    }
    if membership.count == 0 {
        drain_times::of_standalone(&mut view, evidence.standalone);
    }
    let conditions = context.conditions();
    let judged_at = findings::begin(&mut view, membership, &conditions);
    let is_estimate = context.past.is_some() && findings::is_only_interpolated(&view, &evidence.partitions);
    if is_estimate && memory.incidents.open().is_none() {
        // An estimate opens no incident, so this moment stays UNKNOWN.
        memory.standing = VerdictSince::default();
        memory.incidents.lose_sight();
    } else {
        assessment::assess(&mut view, &evidence.partitions, judged_at, &mut memory.for_assessment(), &conditions);
        memory.incidents.record(&view.judgement, view.time_lag, context.now, preferences.keep);
        view.incident_list = memory.incidents.list();
    }
    if keeps_up && view.judgement.verdict != Verdict::Ok {
        complete(&mut view, &group.described, &speeds, facts, judged_at);
    }
    let span = view.incident().and_then(|incident| incident.verdicts.last());
    memory.standing = memory.standing.then(view.judgement.verdict, span.map_or(context.now, |span| span.at));
    view.standing = memory.standing;
    Built { view, speeds, judged_at }
}

/// Gives a group that was judged before its members, the input of its plan, and the verdicts on its rows. Only the
/// brokers and the topics of `metadata` count.
pub(crate) fn complete(
    view: &mut GroupView,
    described: &FlatGroup,
    speeds: &[Speed],
    metadata: &Snapshot,
    judged_at: JudgedAt,
) {
    add_members(view, described, speeds, Some(metadata));
    findings::judge_rows(view, judged_at);
}

fn add_members(view: &mut GroupView, described: &FlatGroup, speeds: &[Speed], metadata: Option<&Snapshot>) {
    let partitions = &view.partitions;
    let mut members = members(described, partitions);
    show_speeds(speeds, partitions, &mut members);
    for member in &mut members {
        member.totals = totals(member.partitions.iter().flatten().filter_map(|place| partitions.get(*place)));
    }
    // No member is idle while assignments are being made.
    if !view.state.is_assigning() {
        view.idle = members.iter().filter(|member| member.is_idle()).count();
    }
    let assigns = (view.kind.is_consumer() || view.kind == GroupKind::Streams) && !members.is_empty();
    if let Some(metadata) = metadata.filter(|_| assigns) {
        let capacity = members.iter().filter_map(|member| Some((member.id.clone(), member.capacity?))).collect();
        let mut basis = Basis::of_flat(
            described,
            &Facts {
                kind: &view.kind,
                description: &described.outline,
                snapshot: metadata,
                partitions,
                reset: view.lazy_plan.start.reset(),
                reconciling: members.iter().any(|member| member.reconciling),
                capacity: &capacity,
                rebalance: rebalance_time(&view.rebalances, &described.outline.members),
            },
        );
        if view.lazy_plan.start == Start::Oldest && basis.uncommitted.iter().any(|(_, records)| *records > 0) {
            basis.assumptions.push("the group's first commits lie among records that were there before it".to_owned());
        }
        judge(view, basis, &mut members);
    }
    view.members = members;
}

/// Judges the current assignment, explains why members are idle, and notes what a plan is made from. If the assignment
/// of a member cannot be decoded, lagtop does not know who owns what and judges nothing.
fn judge(view: &mut GroupView, basis: Basis, members: &mut [MemberView]) {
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
            let is_waiting = reason == IdleReason::LeftOut && has_unnoticed_partitions(view, member);
            let reason = if is_waiting { IdleReason::AWAITS_METADATA } else { reason };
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
}

/// Whether a topic of a classic member has owners for its first partitions, but none for its last. The clients see added
/// partitions at their next metadata refresh, which may take five minutes, so the assignor has not dealt those yet.
fn has_unnoticed_partitions(view: &GroupView, member: &MemberView) -> bool {
    let is_subscribed =
        |topic: &Name| member.subscription.as_ref().is_none_or(|topics| topics.binary_search(topic).is_ok());
    let mut topics = view.partitions.chunk_by(|a, b| a.topic == b.topic);
    view.kind == GroupKind::Classic && topics.any(|rows| {
        matches!(rows, [first, .., last] if first.owner.is_some() && last.owner.is_none() && is_subscribed(&first.topic))
    })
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
