//! The step from one complete assignment to the next. Two classic generations show one, and so do two polls.

use std::collections::BTreeMap;

use super::draft::PendingRebalance;
use super::members::{MembersById, TrackedMember};
use crate::assign::client::is_cooperative;
use crate::diagnosis::rebalances::cost::MembersBeforeAndAfter;
use crate::diagnosis::rebalances::moves::{
    self, GroupAssignment, MemberAssignment, TopicCoverage, UnassignedPartitions,
};
use crate::diagnosis::rebalances::{CauseKind, Certainty, Moves};
use crate::model::{Name, PartitionTable, Wall};

pub(super) struct AssignmentTransition<'a> {
    pub members: MembersBeforeAndAfter<'a>,
    pub moves: Option<Moves>,
    /// How many partitions of each topic the group covered before the rebalance and after it.
    topic_coverage_before_and_after: [BTreeMap<Name, TopicCoverage>; 2],
}

impl<'a> AssignmentTransition<'a> {
    /// Compares the assignments before and after a rebalance, and updates `unassigned` with the partitions that were
    /// revoked or assigned again. `assignor` is the name of the assignor that made the new assignment.
    pub(super) fn new(
        before: &'a MembersById,
        now: &'a MembersById,
        assignor: Option<&'a Name>,
        unassigned: &mut UnassignedPartitions,
    ) -> Self {
        let assigned = |members: &'a MembersById| members.values().map(|member| &member.assigned);
        let members = MembersBeforeAndAfter {
            before: before.values().map(|member| (&*member.who, member.assigned.as_ref())).collect(),
            after: now.values().collect(),
            assignor,
            is_second_cooperative_round: assignor.is_some_and(is_cooperative)
                && (unassigned.awaits_second_cooperative_round || unassigned.is_any_reassigned(assigned(now))),
            generation_before: None,
        };
        let was = moves::topic_coverage(assigned(before), unassigned);
        let group_assignment = GroupAssignment::Exclusive(now.values().map(TrackedMember::partition_count).sum());
        let moves = moves::moves_between(
            &changed_assignments(before, now),
            &changed_assignments(now, before),
            &group_assignment,
            unassigned,
        );
        unassigned.awaits_second_cooperative_round = !unassigned.is_empty()
            && before.values().any(|member| needs_second_cooperative_round(member, now, unassigned));
        Self {
            members,
            moves,
            topic_coverage_before_and_after: [was, moves::topic_coverage(assigned(now), unassigned)],
        }
    }

    /// Adds the rebalance causes that only the assignments show: added partitions, and a second cooperative round. Call
    /// this after adding the causes that concern members, because a different number of assigned partitions counts as a
    /// likely cause only if there is no other cause.
    pub(super) fn add_causes(&self, draft: &mut PendingRebalance, wall: Wall) {
        let ([before, now], has_no_other_cause) = (&self.topic_coverage_before_and_after, draft.causes.is_empty());
        for (topic, was, is) in before.iter().filter_map(|(topic, was)| Some((topic.clone(), was, now.get(topic)?))) {
            if let Some((from, to)) = was.partition_counts_if_grown(*is) {
                draft.add_cause(CauseKind::Partitions { topic, from, to }, Certainty::Certain, wall);
            } else if has_no_other_cause && was.partition_count != is.partition_count {
                draft.add_cause(
                    CauseKind::Partitions { topic, from: was.partition_count, to: is.partition_count },
                    Certainty::Likely,
                    wall,
                );
            }
        }
        // This is a cause even if there are others, since partitions that were given up must be assigned again.
        if self.members.is_second_cooperative_round {
            draft.add_cause(CauseKind::SecondRound, Certainty::Likely, wall);
        }
    }
}

/// Whether a member has lost a partition of a topic to which it still subscribes, so that a second round must follow. A
/// member revokes the partitions of other topics before it joins, which needs no further round.
fn needs_second_cooperative_round(
    before: &TrackedMember,
    now: &MembersById,
    unassigned: &UnassignedPartitions,
) -> bool {
    let Some(subscribed) = now.get(&before.who.id).and_then(|member| member.subscription.as_ref()) else {
        return false;
    };
    let mut topics = before.assigned.iter().flat_map(PartitionTable::iter);
    topics.any(|(topic, partitions)| subscribed.contains(topic) && unassigned.contains_any(topic, partitions))
}

/// The assignments in the first set of members that differ from the same member's assignment in the second set, or that
/// cannot be decoded.
fn changed_assignments(these: &MembersById, others: &MembersById) -> Vec<MemberAssignment> {
    let differs = |member: &&TrackedMember| {
        member.assigned.is_none() || others.get(&member.who.id).is_none_or(|other| other.assigned != member.assigned)
    };
    these.values().filter(differs).map(TrackedMember::member_assignment).collect()
}
