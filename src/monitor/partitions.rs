//! The partitions of a group, and the newest facts about each.

use std::collections::BTreeMap;

use super::context::BuildContext;
use super::members::subscribed;
use super::pairing::{self, LatePartitions};
use super::view::PartitionView;
use crate::health::{Judgement, PartitionFacts};
use crate::model::{Column, Description, Group, GroupKind, Name, Presence, SharePartition};

/// The partitions of every topic that the group commits to, owns or subscribes to, with their offsets. The second list
/// has the facts that decide the state of each partition, except for its history and its owner.
pub(super) fn gather(
    group: &Group,
    description: &Description,
    context: &BuildContext<'_>,
    late: &mut LatePartitions,
) -> (Vec<PartitionView>, Vec<PartitionFacts>) {
    if !group.kind.reads_partitions() {
        return Default::default();
    }
    let BuildContext { facts, now, fresh, .. } = *context;
    let confirmed = pairing::confirmed(group, facts);
    late.expire(now, fresh);
    let committed_only = facts.progress.is_some_and(|progress| progress.read_committed);
    let subscribed = subscribed(description);
    // The group's commits, or a share group's progress, were not read yet. That is not the same as "no commit".
    let unread = match group.kind {
        GroupKind::Share => group.share.as_ref().is_none_or(|share| share.incomplete),
        _ => group.commits.is_none(),
    };
    let topics = numbers(group, description, context);
    let total = topics.values().map(|numbers| numbers.count as usize + numbers.missing.len()).sum();
    let (mut partitions, mut known) = (Vec::with_capacity(total), Vec::with_capacity(total));
    let blank = PartitionView::default();
    for (name, numbers) in topics {
        let commits = group.commits.as_ref().and_then(|commits| commits.topics.get(name));
        let topic = facts.topics.get(name);
        let offsets = facts.offsets.get(name);
        let ends = offsets.and_then(|offsets| offsets.end.as_ref());
        let confirmed = confirmed.filter(|_| !late.is_in_step(confirmed, ends, facts));
        let read = |column: Option<&Column>, partition| column.and_then(|column| column.get(partition));
        let subscribed = subscribed.as_ref().map(|topics| topics.contains(name));
        let numbers = numbers.ascending();
        // An atomic increment between two rows would wait until the first one is written to memory.
        for (row_topic, number) in vec![name.clone(); numbers.len()].into_iter().zip(numbers) {
            let partition = topic.and_then(|topic| topic.partitions.get(usize::try_from(number).ok()?));
            let commit = commits.and_then(|commits| commits.get(&number));
            let presence = topic.map_or(Presence::Unknown, |topic| topic.presence);
            // The offsets of a deleted log mean nothing.
            let gone = presence == Presence::Gone || (presence == Presence::Present && partition.is_none());
            let offsets = offsets.filter(|_| !gone);
            let start = read(offsets.and_then(|offsets| offsets.start.as_ref()), number).map(|(start, _)| start);
            let end = read(ends.filter(|_| !gone), number);
            let stable = read(offsets.and_then(|offsets| offsets.stable.as_ref()), number).filter(|_| end.is_some());
            let share = share_facts(group, name, number);
            let told = if share.is_some() { group.share.as_ref().map(|share| share.at) } else { group.commits_at };
            let mut facts = PartitionFacts {
                presence,
                exists: partition.is_some(),
                has_leader: partition.is_some_and(|partition| partition.leader.is_some()),
                commit: commit.map(|commit| commit.offset),
                told,
                confirmed,
                start,
                end,
                unanswered: end.is_some_and(|(_, at)| ends.is_some_and(|ends| !ends.answers(at))),
                stable: stable.filter(|_| committed_only),
                share,
                unread,
                subscribed,
                ..PartitionFacts::default()
            };
            let doubtful = confirmed.map_or(0, |(asked, _)| {
                late.pair((name, number), &mut facts, now, fresh);
                late.doubt((name, number), &facts, asked, context)
            });
            partitions.push(PartitionView {
                topic: row_topic,
                partition: number,
                commit: facts.commit,
                start,
                end: end.map(|(end, _)| end),
                end_at: end.map(|(_, at)| at),
                stable: stable.map(|(stable, _)| stable),
                doubtful,
                share,
                leader: partition.and_then(|partition| partition.leader),
                denied: presence == Presence::Denied,
                subscribed,
                judgement: Judgement::default(),
                ..blank
            });
            known.push(facts);
        }
    }
    (partitions, known)
}

/// The partition numbers of a topic: those that exist, and others that the group names.
struct PartitionNumbers {
    count: i32,
    missing: Vec<i32>,
}

impl PartitionNumbers {
    fn ascending(self) -> Vec<i32> {
        let mut all = self.missing;
        all.extend(0..self.count);
        all.sort_unstable();
        all.dedup();
        all
    }
}

/// The partition numbers of each of the group's topics.
fn numbers<'a>(
    group: &'a Group,
    description: &'a Description,
    context: &BuildContext<'_>,
) -> BTreeMap<&'a Name, PartitionNumbers> {
    let mut topics = BTreeMap::new();
    let mut add = |topic: &'a Name, named: &mut dyn Iterator<Item = &i32>| {
        let PartitionNumbers { count, missing } = topics.entry(topic).or_insert_with(|| {
            let count = context.facts.topics.get(topic).map_or(0, |topic| topic.partitions.len() as i32);
            PartitionNumbers { count, missing: Vec::new() }
        });
        missing.extend(named.filter(|number| !(0..*count).contains(*number)));
    };
    for (topic, commits) in group.commits.iter().flat_map(|commits| &commits.topics) {
        add(topic, &mut commits.keys());
    }
    for member in &description.members {
        for (topic, assigned) in member.assignment.iter().chain(&member.target).flatten() {
            add(topic, &mut assigned.iter());
        }
    }
    for (topic, shared) in group.share.iter().flat_map(|share| &share.topics) {
        add(topic, &mut shared.keys());
    }
    for topic in description.subscriptions().flatten().chain(description.topology_topics.iter().flatten()) {
        add(topic, &mut std::iter::empty());
    }
    topics
}

/// The progress of a share group, which the share coordinator keeps. Share groups commit nothing.
fn share_facts(group: &Group, topic: &Name, partition: i32) -> Option<SharePartition> {
    let shared = || group.share.as_ref()?.topics.get(topic)?.get(&partition).copied();
    (group.kind == GroupKind::Share).then(|| shared().unwrap_or_default())
}
