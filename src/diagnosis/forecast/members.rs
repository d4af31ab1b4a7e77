//! The rows of a group's members: their assignments, targets, lags, rates and capacities.

use std::ops::Range;

use super::{ForecastInput, rounded};
use crate::diagnosis::evidence::layout::GroupLayout;
use crate::diagnosis::evidence::sums::{lag_totals, longest_time_lag, total_rates};
use crate::diagnosis::evidence::{PartitionView, Workload};
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::rebalances::member_name::NameForm;
use crate::model::{FlatGroup, FlatMember, Name, PartitionTable};

/// Builds a row for each member, with everything but its drain time and its verdict.
pub(super) fn member_rows(input: ForecastInput<'_>) -> Vec<MemberView> {
    let partitions = &input.group.partitions;
    let mut members = rows_with_assignments(input.description, input.layout, partitions);
    set_rates_and_capacities(input.workloads, partitions, &mut members);
    for member in &mut members {
        member.totals = lag_totals(member.partitions.iter().flatten().filter_map(|index| partitions.get(*index)));
    }
    members
}

fn rows_with_assignments(group: &FlatGroup, layout: &GroupLayout, partitions: &[PartitionView]) -> Vec<MemberView> {
    let member = |(flat, name_form): (FlatMember<'_>, &NameForm)| {
        let member = flat.outline;
        let assigned = flat.assignment.map(|topics| partition_indexes(topics, partitions));
        let target = if assigned.is_some() { flat.target } else { None };
        let awaits = target.map(|target| {
            let is_reached = flat.assignment == Some(target);
            let mut awaits = if is_reached { Vec::new() } else { partition_indexes(target, partitions) };
            awaits.retain(|index| assigned.as_ref().is_none_or(|assigned| assigned.binary_search(index).is_err()));
            awaits
        });
        MemberView {
            id: member.id.clone(),
            instance_id: member.instance_id.clone(),
            client_id: member.client_id.clone(),
            host: member.host.clone(),
            host_name: member.host_name.clone(),
            name_form: *name_form,
            rack: member.rack.clone(),
            subscription: member.subscription.clone(),
            partitions: assigned,
            undecodable: member.undecodable,
            elsewhere: member.elsewhere,
            unnamed: member.unnamed.clone(),
            reconciling: flat.is_reconciling(),
            awaits,
            log: member.log.clone(),
            ..MemberView::default()
        }
    };
    group.members().zip(&layout.member_name_forms).map(member).collect()
}

/// The sorted indexes into `partitions` of the partitions that `topics` lists.
fn partition_indexes(topics: &PartitionTable, partitions: &[PartitionView]) -> Vec<usize> {
    let mut indexes = Vec::with_capacity(topics.partition_count());
    for (topic, numbers) in topics.iter() {
        let range = row_range_of_topic(topic, partitions);
        let found = numbers.iter().filter_map(|number| row_index_of_partition(*number, &partitions[range.clone()]));
        indexes.extend(found.map(|index| range.start + index));
    }
    indexes.sort_unstable();
    indexes
}

fn row_range_of_topic(topic: &Name, partitions: &[PartitionView]) -> Range<usize> {
    let first = partitions.partition_point(|known| known.topic < *topic);
    first..first + partitions[first..].partition_point(|known| known.topic == *topic)
}

/// The index of partition `number` among the `rows` of its topic. The index usually equals the number.
fn row_index_of_partition(number: i32, rows: &[PartitionView]) -> Option<usize> {
    let dense =
        usize::try_from(number).ok().filter(|index| rows.get(*index).is_some_and(|row| row.partition == number));
    dense.or_else(|| rows.binary_search_by_key(&number, |row| row.partition).ok())
}

/// Sets the time lag, the rates and the capacity of each member. `workloads` is in the order of `members`.
fn set_rates_and_capacities(workloads: &[Workload], partitions: &[PartitionView], members: &mut [MemberView]) {
    for (member, workload) in members.iter_mut().zip(workloads) {
        let assigned = member.partitions.iter().flatten().filter_map(|index| partitions.get(*index));
        (member.time_lag, member.rates) = (longest_time_lag(assigned.clone()), total_rates(assigned.clone()));
        // A member that waits on purpose has a backlog, and still does not work at its limit.
        let mut backlogs = assigned.filter(|row| row.signs.age_trend.is_some()).peekable();
        let may_wait = backlogs.peek().is_some() && backlogs.all(|row| row.may_delay_records_on_purpose);
        member.capacity = if may_wait { None } else { workload.capacity.map(rounded) };
        member.capacity_at_least = if member.capacity.is_none() { workload.throughput.map(rounded) } else { None };
        (member.kept_up_with, member.drain_error) =
            (workload.kept_up_with.map(rounded), workload.drain_rate_relative_error);
    }
}
