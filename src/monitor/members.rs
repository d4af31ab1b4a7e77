//! The members of a group: their assignments and their targets.

use std::collections::{BTreeMap, BTreeSet};

use super::view::{MemberView, PartitionView};
use crate::health::Judgement;
use crate::health::member_name::unique_forms;
use crate::model::{Description, Member, Name, TopicPartitions};

/// The members of the group. Also sets the owner of each partition.
pub(super) fn members(description: &Description, partitions: &mut [PartitionView]) -> Vec<MemberView> {
    let blank = MemberView::default();
    let member = |(place, member): (usize, &Member)| {
        let held = member.assignment.as_ref().map(|topics| {
            let places = places(topics, partitions);
            for held in &places {
                partitions[*held].owner = Some(place);
            }
            places
        });
        let target = member.target.as_ref().filter(|_| held.is_some());
        let awaits = target.map(|target| {
            let mut awaits = places(target, partitions);
            awaits.retain(|place| !held.iter().flatten().any(|held| held == place));
            awaits
        });
        MemberView {
            id: member.id.clone(),
            instance_id: member.instance_id.clone(),
            client_id: member.client_id.clone(),
            host: member.host.clone(),
            rack: member.rack.clone(),
            subscription: member.subscription.clone(),
            partitions: held,
            undecodable: member.undecodable,
            elsewhere: member.elsewhere,
            unnamed: member.unnamed.clone(),
            reconciling: is_reconciling(member),
            awaits,
            log: member.log.clone(),
            judgement: Judgement::default(),
            ..blank
        }
    };
    let mut members: Vec<MemberView> = description.members.iter().enumerate().map(member).collect();
    let forms = unique_forms(&members.iter().map(MemberView::name_parts).collect::<Vec<_>>());
    for (member, form) in members.iter_mut().zip(forms) {
        member.name_form = form;
    }
    members
}

/// The indexes of `topics` in the group's list of partitions.
fn places(topics: &TopicPartitions, partitions: &[PartitionView]) -> Vec<usize> {
    let mut places = Vec::with_capacity(topics.values().map(Vec::len).sum());
    for (topic, numbers) in topics {
        let first = partitions.partition_point(|known| known.topic < *topic);
        let count = partitions[first..].partition_point(|known| known.topic == *topic);
        let of_topic = &partitions[first..first + count];
        let found = numbers.iter().filter_map(|number| of_topic.binary_search_by_key(number, |it| it.partition).ok());
        places.extend(found.map(|index| first + index));
    }
    places.sort_unstable();
    places
}

/// KIP-848: whether a member's assignment differs from its target.
pub(super) fn is_reconciling(member: &Member) -> bool {
    let held = |topics: &Option<TopicPartitions>| {
        let topics = topics.iter().flatten().filter(|(_, partitions)| !partitions.is_empty());
        topics.map(|(topic, partitions)| (topic.clone(), partitions.clone())).collect::<BTreeMap<_, _>>()
    };
    let unnamed = member.unnamed.as_ref().is_some_and(|unnamed| unnamed.target != unnamed.held);
    member.target.is_some()
        && (unnamed || (member.target != member.assignment && held(&member.target) != held(&member.assignment)))
}

/// The topics that the members subscribe to; `None` if there are no members, or if a subscription is not known.
pub(super) fn subscribed(description: &Description) -> Option<BTreeSet<&Name>> {
    let members = &description.members;
    let known = !members.is_empty() && members.iter().all(|member| member.subscription.is_some());
    known.then(|| description.subscriptions().flatten().collect())
}
