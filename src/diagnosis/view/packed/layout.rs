//! Which partitions a group has, and their owners and leaders. The layout changes with rebalances and metadata, but not
//! with offsets, so most polls reuse it.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::diagnosis::rebalances::member_name::NameForm;
use crate::diagnosis::verdict::Membership;
use crate::model::{Name, Presence, TopicSet};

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
    /// Whether every partition is assigned to at most one member.
    pub has_no_double_assignment: bool,
}

#[derive(Debug, PartialEq)]
pub(crate) struct TopicLayout {
    pub name: Name,
    pub presence: Presence,
    pub is_compacted: bool,
    /// The topic's `retention.ms`; `None` unless the topic is known to delete records by age.
    pub retention: Option<Duration>,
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
