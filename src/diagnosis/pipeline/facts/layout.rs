//! Derives the [`GroupLayout`] of a group from its commits, assignments and subscriptions.

use std::collections::{BTreeMap, BTreeSet};

use super::GroupFacts;
use crate::diagnosis::evidence::Retention;
use crate::diagnosis::evidence::layout::Membership;
use crate::diagnosis::evidence::layout::{GroupLayout, PartitionLayout, TopicLayout};
use crate::diagnosis::rebalances::member_name::{NameParts, shortest_unique_name_forms};
use crate::model::{CommitTable, Name, PartitionTable, Presence, Topic, TopicSet};

impl GroupLayout {
    pub(crate) fn of(group: &GroupFacts, metadata: &BTreeMap<Name, Topic>) -> Self {
        let outline = &group.members_and_assignments.outline;
        let knows_subscriptions =
            !outline.members.is_empty() && outline.members.iter().all(|member| member.subscription.is_some());
        let subscribed: Option<TopicSet> = knows_subscriptions
            .then(|| outline.subscriptions().flatten().collect::<BTreeSet<_>>().into_iter().cloned().collect());
        let topics = referenced_partitions(group).into_iter();
        let topics = topics.map(|(name, named)| TopicLayout::of(name, named, metadata.get(name), subscribed.as_ref()));
        let mut topics: Vec<TopicLayout> = topics.collect();
        let denied_topic_count = topics.iter().filter(|topic| topic.presence == Presence::Denied).count();
        topics.retain(|topic| group.kind.reads_partitions() && !topic.partitions.is_empty());
        for (member, owner) in group.members_and_assignments.members().zip(0..) {
            for (name, numbers) in member.assigned() {
                let Ok(topic) = topics.binary_search_by(|topic| topic.name.cmp(name)) else { continue };
                let partitions = &mut topics[topic].partitions;
                for number in numbers {
                    if let Ok(index) = partitions.binary_search_by_key(number, |partition| partition.number) {
                        partitions[index].owner = Some(owner);
                    }
                }
            }
        }
        let membership = Membership::from_group(&group.kind, &group.members_and_assignments);
        let names = outline.members.iter().map(|member| {
            NameParts::new(
                &member.id,
                member.instance_id.as_ref(),
                &member.client_id,
                &member.host,
                member.host_name.as_ref(),
            )
        });
        Self {
            topics: topics.into(),
            unauthorized_topic_count: denied_topic_count,
            subscribed_topics: subscribed,
            membership,
            member_name_forms: shortest_unique_name_forms(&names.collect::<Vec<_>>()).into(),
        }
    }
}

impl TopicLayout {
    fn of(name: &Name, mut numbers: Vec<i32>, topic: Option<&Topic>, subscribed: Option<&TopicSet>) -> Self {
        let existing = topic.map_or(&[][..], |topic| &topic.partitions);
        let range = 0..existing.len() as i32;
        numbers.retain(|number| !range.contains(number));
        numbers.extend(range);
        numbers.sort_unstable();
        numbers.dedup();
        let partitions = numbers.iter().map(|&number| {
            let found = usize::try_from(number).ok().and_then(|index| existing.get(index));
            PartitionLayout {
                number,
                exists: found.is_some(),
                leader: found.and_then(|partition| partition.leader),
                owner: None,
            }
        });
        Self {
            name: name.clone(),
            presence: topic.map_or(Presence::Unknown, |topic| topic.presence),
            is_compacted: topic.is_some_and(|topic| topic.compacted == Some(true)),
            retention: topic.map_or_default(Retention::of),
            has_subscriber: subscribed.map(|topics| topics.binary_search(name).is_ok()),
            partitions: partitions.collect(),
        }
    }
}

/// The group's topics, each with the partition numbers that occur in its commits and assignments. A number may repeat.
fn referenced_partitions(group: &GroupFacts) -> BTreeMap<&Name, Vec<i32>> {
    let mut topics: BTreeMap<&Name, Vec<i32>> = BTreeMap::new();
    for (topic, commits) in group.commits.iter().flat_map(CommitTable::topics) {
        topics.entry(topic).or_default().extend(commits.iter().map(|(number, _)| number));
    }
    let tables =
        group.members_and_assignments.members().flat_map(|member| [member.assignment, member.target]).flatten();
    for (topic, numbers) in tables.flat_map(PartitionTable::iter) {
        topics.entry(topic).or_default().extend(numbers);
    }
    for (topic, shared) in group.share_group_offsets.iter().flat_map(|share| &share.topics) {
        topics.entry(topic).or_default().extend(shared.keys());
    }
    for topic in group.members_and_assignments.outline.topics() {
        topics.entry(topic).or_default();
    }
    topics
}
