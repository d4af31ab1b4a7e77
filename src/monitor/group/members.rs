//! The members of a group: their assignments and their targets.

use std::ops::Range;

use crate::evidence::Speed;
use crate::model::{FlatGroup, FlatMember, Name, PartitionTable};
use crate::plan::rounded;
use crate::rebalances::member_name::unique_forms;
use crate::verdict::Judgement;
use crate::view::sums::{rates, time_lag};
use crate::view::{MemberView, PartitionView};

/// The members of the group, without their figures.
pub(crate) fn members(group: &FlatGroup, partitions: &[PartitionView]) -> Vec<MemberView> {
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

/// Gives the members their figures.
pub(super) fn show_speeds(speeds: &[Speed], partitions: &[PartitionView], members: &mut [MemberView]) {
    for (member, speed) in members.iter_mut().zip(speeds) {
        let held = member.partitions.iter().flatten().filter_map(|place| partitions.get(*place));
        (member.time_lag, member.rates) = (time_lag(held.clone()), rates(held.clone()));
        // A member that waits on purpose has a backlog, and still does not work at its limit.
        let mut backlogs = held.filter(|it| it.signs.age_trend.is_some()).peekable();
        let may_wait = backlogs.peek().is_some() && backlogs.all(|it| it.may_wait);
        member.capacity = speed.capacity.filter(|_| !may_wait).map(rounded);
        member.capacity_at_least = speed.throughput.filter(|_| member.capacity.is_none()).map(rounded);
        (member.kept_up_with, member.drain_error) = (speed.kept_up_with.map(rounded), speed.drain_error);
    }
}
