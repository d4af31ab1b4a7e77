//! The `evidence` step of the pipeline: passes a poll's offsets to the group's tracker, and puts the group together from
//! its facts and from what the tracker returns.

use std::collections::BTreeMap;
use std::time::Duration;

use super::context::GroupBuildContext;
use super::facts::GroupFacts;
use super::memory::GroupMemory;
use super::partitions::PolledPartitions;
use super::{adapters, first_look, hidden};
use crate::assign::client::is_cooperative;
use crate::diagnosis::evidence::history::HistoryPoll;
use crate::diagnosis::evidence::{
    Duty, GroupEvidence, Hidden, ObservedGroup, PartitionLag, PartitionPoll, PartitionView, RebalanceDuration,
    StartPosition, TimeLag, runs_on_schedule, sums,
};
use crate::diagnosis::rebalances::RebalanceSummary;
use crate::diagnosis::tuning::MAX_COOPERATIVE_REJOIN_DELAY;
use crate::model::{GroupKind, GroupState, Name, NoPast, Problem, Scope, Snapshot, Wall};

pub(super) fn gather_evidence(
    id: &Name,
    facts: &GroupFacts,
    polled: PolledPartitions<'_>,
    rebalances: RebalanceSummary,
    memory: &mut GroupMemory,
    context: &GroupBuildContext<'_>,
) -> (ObservedGroup, GroupEvidence) {
    let GroupBuildContext { cluster_state, preferences, .. } = *context;
    let settings = context.rules.settings_for_group(id);
    let description = &facts.members_and_assignments.outline;
    // This comes first, because the tracker forgets the lag of a log that is gone.
    observe_missing_topics(facts, &polled.partition_polls, memory, context);
    let (evidence, mut of_partitions) =
        adapters::update_tracker(memory, (id, facts), &polled.partition_polls, &rebalances, context);
    first_look::mark_unfetched_commits(facts, &polled.partition_polls, &mut of_partitions, memory, context);
    let start_position = match (context.configured_reset(id), settings.auto_offset_reset_duration) {
        (Some(reset), _) => StartPosition::Given(reset),
        (None, Some(duration)) => memory.evidence_tracker.start_position.resolve_reset_by_duration(
            duration,
            &polled.partition_polls,
            evidence.rebalanced_at.unwrap_or(context.now),
        ),
        (None, None) => memory.evidence_tracker.start_position,
    };
    let partitions = polled.into_rows(&of_partitions);
    let totals = sums::lag_totals(&partitions);
    let longest_poll_gap = if context.backfill_step_commits.is_some() {
        Duration::MAX
    } else {
        memory.evidence_tracker.longest_normal_poll_gap(context.max_data_age)
    };
    let skipped = memory.evidence_tracker.ledger.running_total().lost_or_possibly_skipped();
    if let Some(poll) = HistoryPoll::of(&partitions, totals.behind(), skipped) {
        memory.backlog_history.record(&poll, longest_poll_gap, preferences.keep);
    }
    let mut problems = problems_of_group(id, &partitions, cluster_state);
    problems.extend(facts.unlisted_since.map(|since| hidden::unlisted_group_problem(id, since)));
    // lagtop saw the commits of a backlog that has vanished, and nothing was denied since.
    let hidden = hidden::hidden_by_acls(&problems, facts, &memory.hidden_topics, cluster_state)
        .filter(|hidden| *hidden != Hidden::Commits || memory.vanished_backlogs.list.is_empty());
    let rebalance_clock = context
        .stream_started_at
        .map(|started| started.at(context.now).plus(rebalances.clock_ahead.unwrap_or_default()));
    let group = ObservedGroup {
        id: id.clone(),
        kind: facts.kind.clone(),
        state: facts.state(),
        assignor: description.assignor.clone(),
        coordinator: description.coordinator,
        // A negative epoch means none: only admin calls have reported the group.
        epoch: description.epoch.filter(|epoch| *epoch >= 0),
        assignment_epoch: description.assignment_epoch,
        simple: description.simple,
        described_at: facts.described_at,
        configs: facts.configs.clone(),
        progress_read: if facts.kind == GroupKind::Share {
            facts.share_group_offsets.is_some()
        } else {
            facts.commits_fetched_at.is_some()
        },
        membership: facts.layout(cluster_state).membership,
        wait_for_second_cooperative_round: rebalance_clock
            .and_then(|now| time_between_cooperative_rounds(facts, &rebalances, &partitions, now)),
        rebalances: without_storm_of_job(rebalances, &partitions),
        totals,
        time_lag: match sums::longest_time_lag(partitions.iter()) {
            // A partition that was not read may have older records.
            TimeLag::Known { time, .. } if totals.at_least() => TimeLag::MoreThan(time),
            TimeLag::None if totals.at_least() => TimeLag::Unknown,
            time_lag => time_lag,
        },
        rates: sums::total_rates(&partitions),
        last_commit_age: evidence.last_commit_age,
        stopped_by: evidence.stopped_by,
        was_found_stopped: partitions.first().is_some_and(|row| row.signs.duty == Duty::FoundStopped),
        lost_in_dropped_topics: if totals.lost > 0 { lost_in_dropped_topics(&partitions) } else { 0 },
        start_position,
        configured_program: settings.program,
        lived_since: memory.backfilled_since,
        no_past: topics_without_history(context.topics_without_history, &partitions),
        thresholds: settings.thresholds,
        storm: preferences.storm,
        problems,
        hidden,
        partitions,
    };
    (group, evidence)
}

fn lost_in_dropped_topics(partitions: &[PartitionView]) -> u128 {
    let dropped = partitions.iter().filter(|row| row.signs.duty == Duty::Unsubscribed);
    dropped.map(|row| if let PartitionLag::Expired { lost, .. } = row.lag { lost.into() } else { 0 }).sum()
}

/// Notes the topics whose commits have disappeared, because an ACL hides them or because they were deleted.
fn observe_missing_topics(
    facts: &GroupFacts,
    partitions: &[PartitionPoll<'_>],
    memory: &mut GroupMemory,
    context: &GroupBuildContext<'_>,
) {
    let GroupBuildContext { cluster_state, now, .. } = *context;
    let Some(commits) = facts.commits.as_ref().filter(|_| context.backfill_step_commits.is_none()) else { return };
    hidden::update_hidden_topics(memory, commits, cluster_state, now);
    let GroupMemory { vanished_backlogs, incidents, evidence_tracker, .. } = memory;
    let started = context.stream_started_at.unwrap_or_default();
    vanished_backlogs.observe(incidents, evidence_tracker, partitions, &cluster_state.topics, started, now);
}

/// The members of a job come and go by design. Only the evidence shows that a group is one.
fn without_storm_of_job(mut rebalances: RebalanceSummary, partitions: &[PartitionView]) -> RebalanceSummary {
    if (rebalances.frequency.storm.is_some() || rebalances.is_in_rhythm) && runs_on_schedule(partitions) {
        (rebalances.frequency.storm, rebalances.is_in_rhythm) = (None, false);
    }
    rebalances
}

fn time_between_cooperative_rounds(
    facts: &GroupFacts,
    rebalances: &RebalanceSummary,
    partitions: &[PartitionView],
    now: Wall,
) -> RebalanceDuration {
    let first = rebalances.list.first().filter(|first| now.since(first.ended) <= MAX_COOPERATIVE_REJOIN_DELAY)?;
    let assignor = facts.members_and_assignments.outline.assignor.as_ref()?;
    let is_cooperative = facts.kind == GroupKind::Classic && is_cooperative(assignor);
    let is_revoked = |partition: &PartitionView| partition.owner.is_none() && partition.subscribed != Some(false);
    let has_revoked = first.moves.as_ref()?.dropped > 0 && partitions.iter().any(is_revoked);
    (is_cooperative && has_revoked && facts.state() == GroupState::Stable).then(|| (now.since(first.began), true))
}

/// The topics of `partitions` whose offset history could not be reconstructed, each with the reason. `all` lists every
/// such topic in the cluster.
fn topics_without_history(all: &BTreeMap<Name, NoPast>, partitions: &[PartitionView]) -> Vec<(Name, NoPast)> {
    if all.is_empty() {
        return Vec::new();
    }
    let topics = partitions.chunk_by(|a, b| a.topic == b.topic);
    topics.filter_map(|same| all.get_key_value(&same[0].topic)).map(|(topic, why)| (topic.clone(), *why)).collect()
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
