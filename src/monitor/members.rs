//! The members of a group: their assignments and their targets.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::view::{MemberView, PartitionView};
use crate::health::Judgement;
use crate::health::member_name::unique_forms;
use crate::model::{Description, GroupKind, Member, Name, TopicPartitions};

/// What the verdict on a group needs of its members.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Membership {
    pub count: usize,
    /// The most partitions that one member has, the index of the first such member, and the sum over all.
    pub most: usize,
    pub largest: usize,
    pub owned: usize,
    pub undecodable: usize,
    pub knows_assignments: bool,
    /// Some member has partitions of a topic that is only known by id.
    pub has_unnamed: bool,
}

impl Membership {
    pub(super) fn of(kind: &GroupKind, members: &[Member]) -> Self {
        let mut all = Self { count: members.len(), knows_assignments: true, ..Self::default() };
        for (place, member) in members.iter().enumerate() {
            let owned = member.others() + if kind.reads_partitions() { assigned(member) } else { 0 };
            // In a share group, several members can have the same partition.
            if owned > all.most && *kind != GroupKind::Share {
                (all.most, all.largest) = (owned, place);
            }
            all.owned += owned;
            all.undecodable += usize::from(member.undecodable.is_some());
            all.knows_assignments &= member.assignment.is_some();
            all.has_unnamed |= member.unnamed.is_some();
        }
        all
    }
}

/// The number of a member's partitions in the selected topics.
pub(super) fn assigned(member: &Member) -> usize {
    member.assignment.iter().flatten().map(|(_, numbers)| numbers.len()).sum()
}

pub(super) fn set_owners(description: &Description, partitions: &mut [PartitionView]) {
    for (owner, member) in description.members.iter().enumerate() {
        for (topic, numbers) in member.assignment.iter().flatten() {
            let range = range_of(topic, partitions);
            let rows = &mut partitions[range];
            for number in numbers {
                if let Some(index) = index_of(*number, rows) {
                    rows[index].owner = Some(owner);
                }
            }
        }
    }
}

/// The members of the group, without their figures.
pub(super) fn members(description: &Description, partitions: &[PartitionView]) -> Vec<MemberView> {
    let blank = MemberView::default();
    let member = |member: &Member| {
        let held = member.assignment.as_ref().map(|topics| places(topics, partitions));
        let target = member.target.as_ref().filter(|_| held.is_some());
        let awaits = target.map(|target| {
            let is_reached = member.assignment.as_ref() == Some(target);
            let mut awaits = if is_reached { Vec::new() } else { places(target, partitions) };
            awaits.retain(|place| held.as_ref().is_none_or(|held| held.binary_search(place).is_err()));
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
    let mut members: Vec<MemberView> = description.members.iter().map(member).collect();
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
        let range = range_of(topic, partitions);
        let found = numbers.iter().filter_map(|number| index_of(*number, &partitions[range.clone()]));
        places.extend(found.map(|index| range.start + index));
    }
    places.sort_unstable();
    places
}

fn range_of(topic: &Name, partitions: &[PartitionView]) -> Range<usize> {
    let first = partitions.partition_point(|known| known.topic < *topic);
    first..first + partitions[first..].partition_point(|known| known.topic == *topic)
}

/// The index of a partition among those of its topic. Mostly that is its number.
fn index_of(number: i32, rows: &[PartitionView]) -> Option<usize> {
    let dense = usize::try_from(number).ok().filter(|index| rows.get(*index).is_some_and(|it| it.partition == number));
    dense.or_else(|| rows.binary_search_by_key(&number, |it| it.partition).ok())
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
