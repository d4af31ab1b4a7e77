//! Hands a group's view to the rules, which rate its partitions and members. `assessment` decides on the group.

use std::collections::BTreeSet;
use std::time::Duration;

use super::{Conditions, drain_times, mark_late_rows};
use crate::assign::client::is_cooperative;
use crate::evidence::PartitionEvidence;
use crate::model::{At, GroupKind, GroupState, Name, Wall};
use crate::rank::{Severity, Verdict};
use crate::rebalances::membership::lost_listener;
use crate::tuning::{COMPLETE, SECOND_ROUND_WITHIN};
use crate::verdict::incident::{Incidents, Judged};
use crate::verdict::{
    GroupSigns, Grouped, Hidden, JudgedAt, Judgement, Lasting, Membership, Owner, PartitionSigns, Reason, Rebalancing,
    Remark, Unread, is_quiet, judge, judge_group, judge_member, judge_without_listener,
};
use crate::view::{GroupView, MemberView, PartitionView};

/// Lets the rules rate the partitions of a group whose rows have their evidence.
pub(crate) fn begin(group: &mut GroupView, membership: Membership, conditions: &Conditions<'_>) -> JudgedAt {
    let now = conditions.now;
    let wall = conditions.started.map(|zero| zero.at(now).plus(group.rebalances.clock_ahead.unwrap_or_default()));
    if group.runs_on_schedule() {
        group.rebalances.frequency.storm = None;
    }
    let between_rounds = wall.and_then(|wall| between_rounds(group, wall));
    let is_calm = group.rebalances.frequency.storm.is_some() && wall.is_some_and(|wall| is_calm(group, wall));
    let at = JudgedAt { now, rebalancing: rebalancing(group), between_rounds, is_calm, membership };
    judge_partitions(group, at);
    at
}

/// Gives each partition the trouble that it has not recovered from.
pub(super) fn carry_unresolved(
    group: &mut GroupView,
    evidence: &[PartitionEvidence],
    incidents: &mut Incidents,
    now: At,
) {
    // A new collector may not have read the commits yet.
    if !group.progress_read {
        return;
    }
    let judged = group.partitions.iter().zip(evidence).map(|(row, evidence)| Judged {
        topic: &row.topic,
        partition: row.partition,
        commit: row.commit,
        evidence,
        judgement: &row.judgement,
    });
    for (index, unresolved) in incidents.review_partitions(judged, now) {
        group.partitions[index].unresolved = Some(unresolved);
        group.partitions[index].judgement.carry(unresolved);
    }
}

/// Whether partitions seem to be late at a moment of the past, and no sample of a log shows that any was.
pub(crate) fn is_only_interpolated(group: &GroupView, evidence: &[PartitionEvidence]) -> bool {
    let is_troubled = |it: &Judgement| it.severity <= Severity::Warn || it.verdict == Verdict::CatchingUp;
    let mut troubled = group.partitions.iter().zip(evidence).filter(|(it, _)| is_troubled(&it.judgement)).peekable();
    troubled.peek().is_some() && troubled.all(|(_, it)| it.is_interpolated)
}

/// Whether a group has been Stable for a while, and has no backlog.
fn is_calm(group: &GroupView, now: Wall) -> bool {
    group.state == GroupState::Stable
        && group.rebalances.list.first().is_none_or(|last| now.since(last.ended) > COMPLETE)
        && group.partitions.iter().all(|it| it.signs.owner_trend.is_none())
}

/// Restores the verdicts on the rows of a group that was judged before.
pub(crate) fn judge_rows(group: &mut GroupView, at: JudgedAt) {
    judge_partitions(group, at);
    mark_late_rows(group, &group.assessment().beyond_own_limit.clone());
    for row in &mut group.partitions {
        row.unresolved.into_iter().for_each(|unresolved| row.judgement.carry(unresolved));
    }
    judge_members(group, at);
    drain_times::finish(group, group.judgement.verdict);
}

fn judge_partitions(group: &mut GroupView, at: JudgedAt) {
    for index in 0..group.partitions.len() {
        let row = &group.partitions[index];
        let signs = partition_signs(group, row, at);
        let has_lost_listener = signs.owner == (Owner::Nobody { subscribed: false })
            && row.lag.records() > Some(0)
            && lost_listener(&row.topic, row.partition, &group.rebalances).is_some();
        group.partitions[index].judgement =
            if has_lost_listener { judge_without_listener(&signs) } else { judge(&signs) };
    }
}

/// Judges the members, and returns the findings about the whole group.
pub(super) fn judge_members(group: &mut GroupView, at: JudgedAt) -> Judgement {
    if at.between_rounds.is_some() {
        group.idle = 0;
        group.members.iter_mut().for_each(|member| member.idle = None);
    }
    let judged: Vec<Judgement> =
        group.members.iter().map(|member| of_member(group, member, at.rebalancing())).collect();
    for (member, judgement) in group.members.iter_mut().zip(judged) {
        member.judgement = judgement;
    }
    let quiet = nothing_arrives(group, at.membership.count);
    for first in &quiet {
        if let Some(member) = group.members.get_mut(*first) {
            member.judgement.note(Remark::NothingArrives { members: 1, first: *first });
        }
    }
    let mut signs = group_signs(group, &quiet, at);
    let past_storm = signs.storm.take_if(|_| at.is_calm);
    let mut judgement = judge_group(&signs, (0..group.partitions.len()).filter_map(|place| grouped(group, place)));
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

fn partition_signs(group: &GroupView, partition: &PartitionView, at: JudgedAt) -> PartitionSigns {
    let (now, rebalancing) = (at.now, at.rebalancing());
    PartitionSigns {
        now,
        lag: partition.lag,
        owner: owner(group, partition, at),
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

/// A partition with its index in the group and its verdict.
fn grouped(group: &GroupView, place: usize) -> Option<Grouped<'_>> {
    group.partitions.get(place).map(|partition| (place, &partition.lag, &partition.judgement))
}

fn of_member(group: &GroupView, member: &MemberView, rebalancing: Lasting) -> Judgement {
    match &member.partitions {
        _ if !group.kind.reads_partitions() => Judgement::unknown(Unread::NoOffsets),
        // A member without partitions waits for its assignment.
        Some(held) if held.is_empty() && group.state.is_assigning() => {
            judge_group(&GroupSigns { rebalancing, ..GroupSigns::of_member() }, [])
        }
        Some(held) if !held.is_empty() || member.others() == 0 => {
            let denied = held.iter().filter_map(|place| group.partitions.get(*place)).filter(|held| held.denied);
            let topics: BTreeSet<&Name> = denied.map(|partition| &partition.topic).collect();
            let hidden = (!topics.is_empty()).then_some(Hidden::Topics(topics.len()));
            judge_member(held.iter().filter_map(|place| grouped(group, *place)), hidden)
        }
        // What it holds is not known, was not selected, or is only known by topic id.
        _ => {
            let undecodable = member.undecodable.filter(|_| member.partitions.is_none());
            Judgement::unknown(undecodable.map_or(Unread::NotRead, |bytes| Unread::NotDecodable { bytes }))
        }
    }
}

/// The facts that decide the verdict on a group. `quiet` has the indexes of members whose partitions receive nothing.
fn group_signs(group: &GroupView, quiet: &[usize], at: JudgedAt) -> GroupSigns {
    let (Membership { count, most, largest, owned, undecodable, .. }, rebalancing) = (at.membership, at.rebalancing());
    GroupSigns {
        described: is_read(group),
        reads_partitions: group.kind.reads_partitions(),
        needs_log: group.kind == GroupKind::ShareOrStreams,
        members: count,
        idle: if rebalancing.is_some() { 0 } else { group.idle },
        nothing_arrives: quiet.first().map(|first| (quiet.len(), *first)),
        most,
        largest,
        owned,
        rebalancing,
        storm: group.storm_count().map(|count| (count, group.storm.window)),
        undecodable,
        problems: group.problems.len(),
        hidden: group.hidden,
    }
}

/// Whether members, state and partitions were read. A group only counts as reading nothing if its commits were read.
fn is_read(group: &GroupView) -> bool {
    let nothing = group.kind.reads_partitions() && group.partitions.is_empty();
    group.described_at.is_some() && (group.progress_read || !nothing)
}

/// How long the group has been rebalancing; `None` if it is not.
fn rebalancing(group: &GroupView) -> Lasting {
    let moving = group.state.is_assigning() || group.state == GroupState::Reconciling;
    let ongoing = group.rebalances.ongoing.as_ref();
    moving.then(|| ongoing.map_or((Duration::ZERO, true), |ongoing| (ongoing.lasting, ongoing.at_least)))
}

/// The same for a cooperative group that has revoked partitions in a first round. It is Stable until the second.
fn between_rounds(group: &GroupView, now: Wall) -> Lasting {
    let first = group.rebalances.list.first().filter(|first| now.since(first.ended) <= SECOND_ROUND_WITHIN)?;
    let is_cooperative = group.kind == GroupKind::Classic && is_cooperative(group.assignor.as_ref()?);
    let is_revoked = |partition: &PartitionView| partition.owner.is_none() && partition.subscribed != Some(false);
    let has_revoked = first.moves.as_ref()?.dropped > 0 && group.partitions.iter().any(is_revoked);
    (is_cooperative && has_revoked && group.state == GroupState::Stable).then(|| (now.since(first.began), true))
}

fn owner(group: &GroupView, partition: &PartitionView, at: JudgedAt) -> Owner {
    match group.state {
        _ if partition.owner.is_some() => Owner::Member,
        _ if group.described_at.is_none() || at.rebalancing().is_some() => Owner::Unsettled,
        GroupState::Empty | GroupState::Dead => Owner::NoMembers { ever: !group.simple },
        _ if at.membership.count == 0 => Owner::NoMembers { ever: !group.simple },
        // lagtop does not know everything that the members hold.
        _ if !at.membership.knows_assignments || at.membership.has_unnamed => Owner::Unsettled,
        GroupState::Stable => Owner::Nobody { subscribed: partition.subscribed.unwrap_or(true) },
        _ => Owner::Unsettled,
    }
}

/// The indexes of members whose partitions all receive nothing, while other partitions do receive records.
fn nothing_arrives(group: &GroupView, members: usize) -> Vec<usize> {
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
