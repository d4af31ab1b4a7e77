//! Which partitions a group has, and their owners and leaders. The layout changes with rebalances and metadata, but not
//! with offsets, so most polls reuse it.

use std::collections::BTreeSet;

use super::Retention;
use crate::diagnosis::rebalances::member_name::NameForm;
use crate::model::{FlatGroup, FlatMember, GroupKind, Name, PartitionTable, Presence, TopicSet};

/// A group's topics and partitions, with the owner and the leader of each partition.
#[derive(Debug, PartialEq)]
pub(crate) struct GroupLayout {
    /// The topics that the group commits to, is assigned or subscribes to, sorted by name. Each has at least one
    /// partition.
    pub topics: Box<[TopicLayout]>,
    /// The number of the group's topics on which lagtop lacks the DESCRIBE permission.
    pub unauthorized_topic_count: usize,
    /// The topics that the members subscribe to; `None` if there are no members, or if a subscription is not known.
    pub subscribed_topics: Option<TopicSet>,
    pub membership: Membership,
    /// The shortest form of each member's name that is unique in the group, in the order of the members.
    pub member_name_forms: Box<[NameForm]>,
}

#[derive(Debug, PartialEq)]
pub(crate) struct TopicLayout {
    pub name: Name,
    pub presence: Presence,
    pub is_compacted: bool,
    pub retention: Retention,
    pub has_subscriber: Option<bool>,
    /// The partitions that exist, and any others that the group's commits or assignments name, sorted by number.
    pub partitions: Box<[PartitionLayout]>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct PartitionLayout {
    pub number: i32,
    pub exists: bool,
    pub leader: Option<i32>,
    pub owner: Option<u32>,
}

impl PartitionLayout {
    /// The index of the member to which the partition is assigned. If several members claim the partition, the last
    /// wins.
    pub(crate) fn owner(self) -> Option<usize> {
        self.owner.map(|owner| owner as usize)
    }
}

impl GroupLayout {
    pub(crate) fn partition_count(&self) -> usize {
        self.topics.iter().map(|topic| topic.partitions.len()).sum()
    }

    /// All partitions of the group, each with its topic, sorted by topic and number.
    pub(crate) fn partitions(&self) -> impl Iterator<Item = (&TopicLayout, PartitionLayout)> {
        self.topics.iter().flat_map(|topic| topic.partitions.iter().map(move |partition| (topic, *partition)))
    }

    pub(crate) fn has_any_topic(&self, topics: &BTreeSet<&Name>) -> bool {
        self.topics.iter().any(|topic| topics.contains(&topic.name))
    }
}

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
    /// The number of members whose assignment cannot be decoded.
    pub undecodable_assignment_count: usize,
    /// The number of members that speak the classic protocol in a group of a newer one.
    pub classic_member_count: usize,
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
            all.undecodable_assignment_count += usize::from(member.undecodable.is_some());
            all.classic_member_count += usize::from(member.log.as_ref().is_some_and(|log| log.classic_protocol));
            all.knows_all_assignments &= assignment.is_some();
            all.has_topics_known_only_by_id |= member.unnamed.is_some();
        }
        all
    }
}
