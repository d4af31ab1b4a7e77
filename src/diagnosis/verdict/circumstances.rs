//! What the rules need to know about a group besides the figures of its partitions. A packed group keeps these values,
//! so that its rows can be judged again.

use std::time::Duration;

use crate::model::{At, FlatGroup, FlatMember, GroupKind, PartitionTable};

/// The figures about a group's members that its verdict depends on.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Membership {
    pub member_count: usize,
    /// The most partitions that one member owns.
    pub max_partitions_per_member: usize,
    /// The index of the member that owns the most partitions. In a tie, the first such member counts.
    pub member_index_with_most_partitions: usize,
    /// The number of partitions that all members own together.
    pub assigned_partition_count: usize,
    /// The number of members without partitions.
    pub idle_member_count: usize,
    /// The number of members whose assignment cannot be decoded.
    pub undecodable_assignment_count: usize,
    /// Whether the assignment of every member is known.
    pub knows_all_assignments: bool,
    /// Whether some member owns partitions of a topic of which only the id is known.
    pub has_topics_known_only_by_id: bool,
}

impl Membership {
    pub(crate) fn from_group(kind: &GroupKind, group: &FlatGroup) -> Self {
        let mut all = Self { member_count: group.members().len(), knows_all_assignments: true, ..Self::default() };
        for (index, FlatMember { outline: member, assignment, .. }) in group.members().enumerate() {
            let in_assignment =
                if kind.reads_partitions() { assignment.map_or(0, PartitionTable::partition_count) } else { 0 };
            let owned = member.others() + in_assignment;
            // In a share group, several members can have the same partition.
            if owned > all.max_partitions_per_member && *kind != GroupKind::Share {
                (all.max_partitions_per_member, all.member_index_with_most_partitions) = (owned, index);
            }
            all.assigned_partition_count += owned;
            all.idle_member_count += usize::from(owned == 0);
            all.undecodable_assignment_count += usize::from(member.undecodable.is_some());
            all.knows_all_assignments &= assignment.is_some();
            all.has_topics_known_only_by_id |= member.unnamed.is_some();
        }
        all
    }
}

/// How long a rebalance has lasted, and whether that duration is only a lower bound; `None` without a rebalance.
pub(crate) type RebalanceDuration = Option<(Duration, bool)>;

/// The time at which a group is judged, and the state of its rebalances and members at that time.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct JudgementContext {
    pub now: At,
    pub rebalancing: RebalanceDuration,
    /// How long the group has been waiting for the second round of a cooperative rebalance; `None` if it is not
    /// waiting.
    pub wait_for_second_cooperative_round: RebalanceDuration,
    /// Whether a rebalance storm seems to be over, although the number of recent rebalances is still at the threshold
    /// of `--storm` or above.
    pub has_rebalance_storm_subsided: bool,
    /// Whether the rebalance is younger than the jobs of the group's workers, and so may only wait for one to finish.
    pub may_rebalance_await_job: bool,
    pub membership: Membership,
}

impl JudgementContext {
    pub(crate) fn rebalancing(self) -> RebalanceDuration {
        self.rebalancing.or(self.wait_for_second_cooperative_round)
    }
}
