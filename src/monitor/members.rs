//! The members of a group: their assignments and their targets.

use std::ops::Range;

use super::view::{MemberView, PartitionView};
use crate::health::Judgement;
use crate::health::member_name::unique_forms;
use crate::model::{FlatGroup, FlatMember, GroupKind, Name, PartitionTable};

/// What the verdict on a group needs of its members.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Membership {
    pub count: usize,
    /// The most partitions that one member has, the index of the first such member, and the sum over all.
    pub most: usize,
    pub largest: usize,
    pub owned: usize,
    /// The members without partitions.
    pub idle: usize,
    pub undecodable: usize,
    pub knows_assignments: bool,
    /// Some member has partitions of a topic that is only known by id.
    pub has_unnamed: bool,
}

impl Membership {
    pub(super) fn of(kind: &GroupKind, group: &FlatGroup) -> Self {
        let mut all = Self { count: group.members().len(), knows_assignments: true, ..Self::default() };
        for (place, FlatMember { outline: member, assignment, .. }) in group.members().enumerate() {
            let owned = member.others()
                + assignment.filter(|_| kind.reads_partitions()).map_or(0, PartitionTable::partition_count);
            // In a share group, several members can have the same partition.
            if owned > all.most && *kind != GroupKind::Share {
                (all.most, all.largest) = (owned, place);
            }
            all.owned += owned;
            all.idle += usize::from(owned == 0);
            all.undecodable += usize::from(member.undecodable.is_some());
            all.knows_assignments &= assignment.is_some();
            all.has_unnamed |= member.unnamed.is_some();
        }
        all
    }
}

/// The members of the group, without their figures.
pub(super) fn members(group: &FlatGroup, partitions: &[PartitionView]) -> Vec<MemberView> {
    let blank = MemberView::default();
    let member = |flat: FlatMember<'_>| {
        let member = flat.outline;
        let held = flat.assignment.map(|topics| places(topics, partitions));
        let target = flat.target.filter(|_| held.is_some());
        let awaits = target.map(|target| {
            let is_reached = flat.assignment == Some(target);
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
            reconciling: flat.is_reconciling(),
            awaits,
            log: member.log.clone(),
            judgement: Judgement::default(),
            ..blank
        }
    };
    let mut members: Vec<MemberView> = group.members().map(member).collect();
    let forms = unique_forms(&members.iter().map(MemberView::name_parts).collect::<Vec<_>>());
    for (member, form) in members.iter_mut().zip(forms) {
        member.name_form = form;
    }
    members
}

/// The indexes of `topics` in the group's list of partitions.
fn places(topics: &PartitionTable, partitions: &[PartitionView]) -> Vec<usize> {
    let mut places = Vec::with_capacity(topics.partition_count());
    for (topic, numbers) in topics.iter() {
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
