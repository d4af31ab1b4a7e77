//! Combines the verdicts on a group's partitions into those on its members, and into the findings about the whole group.
//! [`super::assess`] derives the group's severity from those.

use std::collections::BTreeSet;

use super::judged::JudgedGroup;
use crate::diagnosis::evidence::{Hidden, ObservedGroup, PartitionView};
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::verdict::{
    GroupSigns, Grouped, Judgement, Reason, Rebalancing, Remark, Unread, is_quiet, judge_group, judge_member,
};
use crate::model::{GroupKind, Missing, Name};

pub(super) struct CombinedFindings {
    /// In the order of the members.
    pub by_member: Vec<Judgement>,
    pub of_group: Judgement,
}

pub(super) fn combine_findings(group: &JudgedGroup<'_>) -> CombinedFindings {
    let mut by_member: Vec<Judgement> =
        group.forecast.members.iter().map(|member| member_judgement(group, member)).collect();
    let quiet = members_with_idle_partitions(group);
    for &first in &quiet {
        if let Some(judgement) = by_member.get_mut(first) {
            judgement.note(Remark::NothingArrives { members: 1, first });
        }
    }
    let mut signs = group_facts_for_rules(group, &quiet);
    let past_storm = if group.findings.context.has_rebalance_storm_subsided { signs.storm.take() } else { None };
    let partitions = (0..group.partitions.len()).filter_map(|index| partition_lag_and_judgement(group, index));
    let mut of_group = judge_group(&signs, partitions);
    if let Some((count, window)) = past_storm {
        of_group.add_note(Rebalancing::Storm { count, window }.into());
    }
    for finding in &of_group.reasons {
        if let Reason::Remark(remark @ Remark::Uneven { member, .. }) = finding.reason
            && let Some(judgement) = by_member.get_mut(member)
        {
            judgement.note(remark);
        }
    }
    CombinedFindings { by_member, of_group }
}

/// The index, lag and judgement of a partition, in the form that the rules for members and groups take.
fn partition_lag_and_judgement<'a>(group: &'a JudgedGroup<'_>, index: usize) -> Option<Grouped<'a>> {
    group.partitions.get(index).map(|partition| (index, &partition.lag, group.row(index).judgement))
}

/// Judges a member by the judgements of its assigned partitions.
fn member_judgement(group: &JudgedGroup<'_>, member: &MemberView) -> Judgement {
    let rebalancing = group.findings.context.rebalancing;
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
fn group_facts_for_rules(group: &JudgedGroup<'_>, quiet: &[usize]) -> GroupSigns {
    let rebalancing = group.findings.context.rebalancing;
    GroupSigns {
        described: is_read_enough_to_judge(group),
        reads_partitions: group.kind.reads_partitions(),
        needs_log: group.kind == GroupKind::ShareOrStreams,
        members: group.membership.member_count,
        idle: if rebalancing.is_some() { 0 } else { group.forecast.idle_member_count },
        nothing_arrives: quiet.first().map(|first| (quiet.len(), *first)),
        most: group.membership.max_partitions_per_member,
        largest: group.membership.member_index_with_most_partitions,
        owned: group.membership.assigned_partition_count,
        rebalancing,
        storm: group.rebalances.frequency.count_in_storm(group.storm).map(|count| (count, group.storm.window)),
        undecodable: group.membership.undecodable_assignment_count,
        lacks_history: group.problems.iter().any(|problem| problem.missing == Missing::GroupRecords),
        problems: group.problems.len(),
        hidden: group.hidden,
    }
}

/// Whether lagtop has read enough of a group to judge it. A group without partitions counts only after its commits were
/// fetched, because the commits may name partitions.
fn is_read_enough_to_judge(group: &ObservedGroup) -> bool {
    let nothing = group.kind.reads_partitions() && group.partitions.is_empty();
    group.described_at.is_some() && (group.progress_read || !nothing)
}

/// The indexes of members whose partitions all receive nothing, while other partitions do receive records.
fn members_with_idle_partitions(group: &ObservedGroup) -> Vec<usize> {
    let arrives = |partition: &PartitionView| partition.rates.written.is_some_and(|rate| rate.per_second > 0.0);
    if group.kind == GroupKind::Share || group.partitions.iter().all(arrives) || !group.partitions.iter().any(arrives) {
        return Vec::new();
    }
    let mut are_quiet = vec![None; group.membership.member_count];
    for partition in &group.partitions {
        if let Some(all) = partition.owner.and_then(|owner| are_quiet.get_mut(owner)) {
            *all = Some(all.unwrap_or(true) && is_quiet(partition.lag, partition.rates.written));
        }
    }
    (0..are_quiet.len()).filter(|member| are_quiet[*member] == Some(true)).collect()
}
