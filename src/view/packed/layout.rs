//! Which partitions a group has, and who owns and leads them. That changes with rebalances and metadata, but not with
//! offsets, so most polls find it ready.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::model::{Name, Presence, TopicSet};
use crate::verdict::Membership;

#[derive(Debug, PartialEq)]
pub(crate) struct Layout {
    /// Those that the group commits to, owns or subscribes to, sorted by name. Each has a partition.
    pub topics: Box<[TopicLayout]>,
    /// How many of the topics that the group names lagtop may not describe.
    pub denied_topics: usize,
    /// The topics that the members subscribe to; `None` if there are no members, or if a subscription is not known.
    pub subscribed: Option<TopicSet>,
    pub membership: Membership,
    /// No partition is assigned twice.
    pub is_exclusive: bool,
}

#[derive(Debug, PartialEq)]
pub(crate) struct TopicLayout {
    pub name: Name,
    pub presence: Presence,
    pub is_compacted: bool,
    /// `retention.ms`, if it is known to delete records.
    pub retention: Option<Duration>,
    pub subscribed: Option<bool>,
    /// Those that exist, and others that the group names, in ascending order.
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
    /// The index of the last member that has it.
    pub(crate) fn owner(self) -> Option<usize> {
        self.owner.map(|owner| owner as usize)
    }
}

impl Layout {
    pub(crate) fn partition_count(&self) -> usize {
        self.topics.iter().map(|topic| topic.partitions.len()).sum()
    }

    /// Sorted by topic and number.
    pub(crate) fn partitions(&self) -> impl Iterator<Item = (&TopicLayout, PartitionLayout)> {
        self.topics.iter().flat_map(|topic| topic.partitions.iter().map(move |partition| (topic, *partition)))
    }

    pub(crate) fn has_any(&self, topics: &BTreeSet<&Name>) -> bool {
        self.topics.iter().any(|topic| topics.contains(&topic.name))
    }
}
