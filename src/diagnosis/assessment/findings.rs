//! Passes a group's view to the rules in [`crate::diagnosis::verdict`], which rate each partition and member. The severity of the
//! whole group is decided afterwards, by [`super::assess`].

use std::collections::BTreeSet;
use std::time::Duration;

use super::late_records::LateRecords;
use super::own_limit::mark_partitions_critical;
use super::{AssessmentContext, drain_times};
use crate::assign::client::is_cooperative;
use crate::diagnosis::evidence::{HiddenTopic, NoDrain, PartitionEvidence};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::membership::departed_last_subscriber;
use crate::diagnosis::tuning::{COMPLETE, MAX_COOPERATIVE_REJOIN_DELAY};
use crate::diagnosis::verdict::incident::{Incidents, JudgedPartition};
use crate::diagnosis::verdict::{
    GroupSigns, Grouped, Hidden, Judgement, JudgementContext, Membership, Owner, PartitionSigns, Reason,
    RebalanceDuration, Rebalancing, Remark, Unread, is_quiet, judge, judge_after_last_subscriber_left, judge_group,
    judge_member,
};
use crate::diagnosis::view::{GroupView, MemberView, PartitionView};
use crate::model::{At, GroupKind, GroupState, Name, Wall};

/// Runs the verdict rules on each partition of a group, and stores the results. Returns the context that the rules
/// used, such as the rebalance state. The partitions must already have their lags and rates.
pub(crate) fn prepare_and_judge_partitions(
    group: &mut GroupView,
    membership: Membership,
    job_time: Duration,
    conditions: &AssessmentContext<'_>,
) -> JudgementContext {
    let now = conditions.now;
    let wall = conditions
        .monitoring_started_at
        .map(|zero| zero.at(now).plus(group.rebalances.clock_ahead.unwrap_or_default()));
    if group.runs_on_schedule() {
        group.rebalances.frequency.storm = None;
    }
    let between_rounds = wall.and_then(|wall| time_between_cooperative_rounds(group, wall));
    let is_calm =
        group.rebalances.frequency.storm.is_some() && wall.is_some_and(|wall| is_stable_without_backlog(group, wall));
    let rebalancing = ongoing_rebalance_duration(group);
    let at = JudgementContext {
        now,
        rebalancing,
        may_rebalance_await_job: rebalancing.is_some_and(|(lasting, _)| lasting < job_time),
        wait_for_second_cooperative_round: between_rounds,
        has_rebalance_storm_subsided: is_calm,
        membership,
    };
    judge_partitions(group, at);
    at
}

/// Adds to each partition's judgement any earlier problem from which the partition has not yet recovered.
pub(super) fn carry_over_unresolved_problems(
    group: &mut GroupView,
    evidence: &[PartitionEvidence],
    late: &LateRecords,
    hidden_topics: &[HiddenTopic],
    incidents: &mut Incidents,
    now: At,
) {
    // A new collector may not have read the commits yet.
    if !group.progress_read {
        return;
    }
    let has_failed_recovery = incidents.phase.failure().is_some();
    let judged = group.partitions.iter().zip(evidence).enumerate().map(|(index, (row, evidence))| JudgedPartition {
        topic: &row.topic,
        partition: row.partition,
        commit: row.commit,
        evidence,
        judgement: &row.judgement,
        is_held_by_failed_recovery: has_failed_recovery && late.contains(index),
    });
    for (index, unresolved) in incidents.update_troubled_partitions(judged, hidden_topics, now) {
        group.partitions[index].unresolved = Some(unresolved);
        group.partitions[index].judgement.override_with_unresolved_verdict(unresolved);
    }
}

/// Whether all partitions that seem late do so only by an interpolated record age. This applies to moments before
/// lagtop started, which are reconstructed from historical commits.
pub(crate) fn is_late_only_by_interpolated_age(group: &GroupView, evidence: &[PartitionEvidence]) -> bool {
    let is_troubled =
        |judgement: &Judgement| judgement.severity <= Severity::Warn || judgement.verdict == Verdict::CatchingUp;
    let mut troubled = group.partitions.iter().zip(evidence).filter(|(row, _)| is_troubled(&row.judgement)).peekable();
    troubled.peek().is_some() && troubled.all(|(_, evidence)| evidence.is_late_only_by_interpolation)
}

/// Whether a group is Stable, has not rebalanced for a minute, and has no backlog.
fn is_stable_without_backlog(group: &GroupView, now: Wall) -> bool {
    group.state == GroupState::Stable
        && group.rebalances.list.first().is_none_or(|last| now.since(last.ended) > COMPLETE)
        && group.partitions.iter().all(|row| row.signs.owner_trend.is_none())
}

/// Recomputes the judgements of the partitions and members of an already assessed group, such as one that was restored
/// from its compact storage form. Returns the reason if the group can have no drain time.
pub(crate) fn rejudge_partitions_and_members(group: &mut GroupView, at: JudgementContext) -> Option<NoDrain> {
    judge_partitions(group, at);
    mark_partitions_critical(group, &group.severity_assessment().partitions_over_user_set_limit.clone());
    for row in &mut group.partitions {
        row.unresolved.into_iter().for_each(|unresolved| row.judgement.override_with_unresolved_verdict(unresolved));
    }
    let worsening = group.severity_assessment().worsening_partition;
    mark_partitions_critical(group, worsening.as_slice());
    judge_members(group, at);
    drain_times::set_trends_and_drain_ranges(group, group.judgement.verdict)
}

fn judge_partitions(group: &mut GroupView, at: JudgementContext) {
    for index in 0..group.partitions.len() {
        let row = &group.partitions[index];
        let signs = partition_facts_for_rules(group, row, at);
        let has_lost_listener = signs.owner == (Owner::Nobody { subscribed: false })
            && row.lag.records() > Some(0)
            && departed_last_subscriber(&row.topic, row.partition, &group.rebalances).is_some();
        let judgement = if has_lost_listener { judge_after_last_subscriber_left(&signs) } else { judge(&signs) };
        group.partitions[index].judgement =
            if at.may_rebalance_await_job { judgement.with_rebalance_awaiting_job() } else { judgement };
    }
}

/// Judges the members, and returns the findings about the whole group.
pub(super) fn judge_members(group: &mut GroupView, at: JudgementContext) -> Judgement {
    if at.wait_for_second_cooperative_round.is_some() {
        group.idle = 0;
        group.members.iter_mut().for_each(|member| member.idle = None);
    }
    let judged: Vec<Judgement> =
        group.members.iter().map(|member| member_judgement(group, member, at.rebalancing())).collect();
    for (member, judgement) in group.members.iter_mut().zip(judged) {
        member.judgement = judgement;
    }
    let quiet = members_with_idle_partitions(group, at.membership.member_count);
    for first in &quiet {
        if let Some(member) = group.members.get_mut(*first) {
            member.judgement.note(Remark::NothingArrives { members: 1, first: *first });
        }
    }
    let mut signs = group_facts_for_rules(group, &quiet, at);
    let past_storm = if at.has_rebalance_storm_subsided { signs.storm.take() } else { None };
    let mut judgement =
        judge_group(&signs, (0..group.partitions.len()).filter_map(|index| partition_lag_and_judgement(group, index)));
    if let Some((count, window)) = past_storm {
        judgement.add_note(Rebalancing::Storm { count, window }.into());
    }
    for reason in judgement.reasons.iter().map(|finding| finding.reason) {
        if let Reason::Remark(remark @ Remark::Uneven { member, .. }) = reason
            && let Some(member) = group.members.get_mut(member)
        {
            member.judgement.note(remark);
        }
    }
    judgement
}

/// Collects the facts about one partition that the verdict rules read.
fn partition_facts_for_rules(group: &GroupView, partition: &PartitionView, at: JudgementContext) -> PartitionSigns {
    let (now, rebalancing) = (at.now, at.rebalancing());
    PartitionSigns {
        now,
        lag: partition.lag,
        owner: partition_ownership(group, partition, at),
        control_record: partition.control_record,
        doubtful: partition.doubtful,
        without_records: partition.without_records,
        to_end: partition.raw().and_then(|raw| u64::try_from(raw).ok()).unwrap_or(0),
        open_transaction: partition.open_transaction,
        open_for: partition.open_for,
        time_lag: partition.time_lag,
        direction: partition.direction,
        written: partition.rates.written,
        in_flight: partition
            .rates
            .in_flight
            .then(|| partition.rates.two_steps.max(partition.lag.records()).unwrap_or(0)),
        commit: partition.signs,
        group_commits: partition.signs.group_committed,
        rebalancing,
        thresholds: group.thresholds,
    }
}

/// The index, lag and judgement of a partition, in the form that the rules for members and groups take.
fn partition_lag_and_judgement(group: &GroupView, index: usize) -> Option<Grouped<'_>> {
    group.partitions.get(index).map(|partition| (index, &partition.lag, &partition.judgement))
}

/// Judges a member by the judgements of its assigned partitions.
fn member_judgement(group: &GroupView, member: &MemberView, rebalancing: RebalanceDuration) -> Judgement {
    match &member.partitions {
        _ if !group.kind.reads_partitions() => Judgement::unknown(Unread::NoOffsets),
        // A member without partitions waits for its assignment.
        Some(assigned) if assigned.is_empty() && group.state.is_assigning() => {
            judge_group(&GroupSigns { rebalancing, ..GroupSigns::of_member() }, [])
        }
        Some(assigned) if !assigned.is_empty() || member.others() == 0 => {
            let denied = assigned.iter().filter_map(|index| group.partitions.get(*index)).filter(|row| row.denied);
            let topics: BTreeSet<&Name> = denied.map(|partition| &partition.topic).collect();
            let hidden = (!topics.is_empty()).then_some(Hidden::Topics(topics.len()));
            judge_member(assigned.iter().filter_map(|index| partition_lag_and_judgement(group, *index)), hidden)
        }
        // The member's assignment is unknown, was not selected, or names its topics only by id.
        _ => {
            let undecodable = if member.partitions.is_none() { member.undecodable } else { None };
            Judgement::unknown(undecodable.map_or(Unread::NotRead, |bytes| Unread::NotDecodable { bytes }))
        }
    }
}

/// The facts that decide the verdict on a group. `quiet` has the indexes of members whose partitions receive nothing.
fn group_facts_for_rules(group: &GroupView, quiet: &[usize], at: JudgementContext) -> GroupSigns {
    let (
        Membership {
            member_count: count,
            max_partitions_per_member: most,
            member_index_with_most_partitions: largest,
            assigned_partition_count: owned,
            undecodable_assignment_count: undecodable,
            ..
        },
        rebalancing,
    ) = (at.membership, at.rebalancing());
    GroupSigns {
        described: is_read_enough_to_judge(group),
        reads_partitions: group.kind.reads_partitions(),
        needs_log: group.kind == GroupKind::ShareOrStreams,
        members: count,
        idle: if rebalancing.is_some() { 0 } else { group.idle },
        nothing_arrives: quiet.first().map(|first| (quiet.len(), *first)),
        most,
        largest,
        owned,
        rebalancing,
        storm: group.rebalance_count_in_storm().map(|count| (count, group.storm.window)),
        undecodable,
        problems: group.problems.len(),
        hidden: group.hidden,
    }
}

/// Whether lagtop has read enough of a group to judge it. A group without partitions counts only after its commits were
/// fetched, because the commits may name partitions.
fn is_read_enough_to_judge(group: &GroupView) -> bool {
    let nothing = group.kind.reads_partitions() && group.partitions.is_empty();
    group.described_at.is_some() && (group.progress_read || !nothing)
}

/// How long the group has been rebalancing; `None` if it is not.
fn ongoing_rebalance_duration(group: &GroupView) -> RebalanceDuration {
    let moving = group.state.is_assigning() || group.state == GroupState::Reconciling;
    let ongoing = group.rebalances.ongoing.as_ref();
    moving.then(|| ongoing.map_or((Duration::ZERO, true), |ongoing| (ongoing.lasting, ongoing.at_least)))
}

/// How long a cooperative group has been rebalancing, if it has revoked partitions in a first round and awaits the
/// second. The broker reports such a group as Stable.
fn time_between_cooperative_rounds(group: &GroupView, now: Wall) -> RebalanceDuration {
    let first = group.rebalances.list.first().filter(|first| now.since(first.ended) <= MAX_COOPERATIVE_REJOIN_DELAY)?;
    let is_cooperative = group.kind == GroupKind::Classic && is_cooperative(group.assignor.as_ref()?);
    let is_revoked = |partition: &PartitionView| partition.owner.is_none() && partition.subscribed != Some(false);
    let has_revoked = first.moves.as_ref()?.dropped > 0 && group.partitions.iter().any(is_revoked);
    (is_cooperative && has_revoked && group.state == GroupState::Stable).then(|| (now.since(first.began), true))
}

/// Whether a partition is assigned to a member and, if not, why.
fn partition_ownership(group: &GroupView, partition: &PartitionView, at: JudgementContext) -> Owner {
    match group.state {
        _ if partition.owner.is_some() => Owner::Member,
        _ if group.described_at.is_none() || at.rebalancing().is_some() => Owner::Unsettled,
        GroupState::Empty | GroupState::Dead => Owner::NoMembers { ever: !group.simple },
        _ if at.membership.member_count == 0 => Owner::NoMembers { ever: !group.simple },
        // lagtop does not know the full assignment of every member.
        _ if !at.membership.knows_all_assignments || at.membership.has_topics_known_only_by_id => Owner::Unsettled,
        GroupState::Stable => Owner::Nobody { subscribed: partition.subscribed.unwrap_or(true) },
        _ => Owner::Unsettled,
    }
}

/// The indexes of members whose partitions all receive nothing, while other partitions do receive records.
fn members_with_idle_partitions(group: &GroupView, members: usize) -> Vec<usize> {
    let arrives = |partition: &PartitionView| partition.rates.written.is_some_and(|rate| rate.per_second > 0.0);
    if group.kind == GroupKind::Share || group.partitions.iter().all(arrives) || !group.partitions.iter().any(arrives) {
        return Vec::new();
    }
    let mut are_quiet = vec![None; members];
    for partition in &group.partitions {
        if let Some(all) = partition.owner.and_then(|owner| are_quiet.get_mut(owner)) {
            *all = Some(all.unwrap_or(true) && is_quiet(partition.lag, partition.rates.written));
        }
    }
    (0..members).filter(|member| are_quiet[*member] == Some(true)).collect()
}
