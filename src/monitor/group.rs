//! The view of one group, built from its facts.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

use super::context::BuildContext;
use super::members::{is_reconciling, members};
use super::memory::GroupMemory;
use super::plan::{Answered, Basis, Facts, LazyPlan, Question};
use super::preferences::Preferences;
use super::progress::GroupPoll;
use super::view::{GroupView, MemberView, PartitionView};
use super::{forecasts, hidden, partitions, progress};
use crate::health::idle::AssignmentState;
use crate::health::{IdleReason, LagTotals, trend};
use crate::model::{At, Description, Evidence, Group, GroupKind, GroupState, Name, Problem, Scope, Snapshot};

/// The number of points in a group's trend, and the time that they span.
const TREND: u32 = 60;
const SPAN: Duration = Duration::from_secs(600);
/// The most samples of a group's lag that are kept, of 16 bytes each.
const LAGS: usize = 256;

pub(super) fn build(id: &Name, group: &Group, memory: &mut GroupMemory, context: &BuildContext<'_>) -> GroupView {
    let BuildContext { facts, rebalance, preferences, .. } = *context;
    let nothing = Description::default();
    let description = group.description.as_ref().unwrap_or(&nothing);
    let (mut partitions, known) = partitions::gather(group, description, context, &mut memory.late);
    let mut members = members(description, &mut partitions);
    let abandoned_after = preferences.thresholds.of(id).abandoned_after;
    memory.progress.take(&GroupPoll { id, group, context, abandoned_after }, known, &mut partitions, &mut members);
    let totals = totals(&partitions);
    for member in &mut members {
        let held = member.partitions.iter().flatten().filter_map(|place| partitions.get(*place));
        member.totals = self::totals(held);
    }
    // A sum over other partitions cannot be compared with the old one.
    let summed = summed(&partitions);
    if summed != memory.summed || memory.progress.begins {
        memory.lags.clear();
        memory.summed = summed;
    }
    if let Some((behind, read_at)) = totals.behind().zip(ends_read_at(&partitions, facts)) {
        // Leave out a sum that does not fit into a sample: the trend would show it capped.
        if let Ok(behind) = i64::try_from(behind) {
            memory.lags.push(read_at, behind, preferences.keep, LAGS);
        }
    }
    let mut view = GroupView {
        id: id.clone(),
        kind: group.kind.clone(),
        state: state(group, description),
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
        trend: trend::spark(&memory.lags, SPAN, TREND),
        lived_since: memory.lived_since,
        trend_span: trend::known(&memory.lags, SPAN),
        last_commit_age: memory.progress.last_commit_age,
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
        let facts = Facts {
            kind: &group.kind,
            description,
            snapshot: facts,
            partitions: &partitions,
            reset: preferences.thresholds.reset_of(id).unwrap_or(preferences.reset),
            reconciling: members.iter().any(|member| member.reconciling),
            capacity: &memory.progress.capacity,
            rebalance,
        };
        let basis = Basis::of(&facts);
        judge(&mut view, basis, &mut members, preferences);
    }
    super::lag_rise::record(&mut memory.flow, &partitions, preferences.keep);
    view.members = members;
    view.partitions = partitions;
    if let Some(progress) = memory.progress.standalone().filter(|_| view.members.is_empty()) {
        forecasts::of_standalone(&mut view, progress, context.now);
    }
    view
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

/// A hash of the partitions that the total includes.
fn summed(partitions: &[PartitionView]) -> u64 {
    let mut hasher = DefaultHasher::new();
    for topic in partitions.chunk_by(|a, b| a.topic == b.topic) {
        let mut known = topic.iter().filter(|partition| partition.lag.records().is_some()).peekable();
        if known.peek().is_some() {
            topic[0].topic.hash(&mut hasher);
            known.for_each(|partition| partition.partition.hash(&mut hasher));
        }
    }
    hasher.finish()
}

/// When log end offsets were last read. The lag is a sample from that moment.
fn ends_read_at(partitions: &[PartitionView], facts: &Snapshot) -> Option<At> {
    let mut topics: Vec<&Name> = partitions.iter().map(|partition| &partition.topic).collect();
    topics.dedup();
    topics.into_iter().filter_map(|topic| Some(facts.offsets.get(topic)?.end.as_ref()?.at)).max()
}

/// The group's state. librdkafka does not know Assigning and Reconciling: they follow from current and target
/// assignment.
fn state(group: &Group, description: &Description) -> GroupState {
    let described = match group.description {
        Some(_) => description.state,
        None => group.listed_state.unwrap_or_default(),
    };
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
