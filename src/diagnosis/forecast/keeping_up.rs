//! A shortcut for a group that keeps up: computes the metrics of its assignment without building its basis, which
//! would give the same values.

use super::idle::can_have_idle_members;
use super::{ForecastInput, GroupForecast};
use crate::assign::metrics::{Load, Metrics};
use crate::diagnosis::evidence::{Drain, DrainView, MemberForecast, Outlook, PartitionLag, PartitionView};
use crate::model::GroupState;

/// The forecast of a stable group without a backlog, which has no member rows and no basis. `None` for any other group,
/// and if a member's capacity was measured.
pub(crate) fn forecast_if_keeping_up(input: ForecastInput<'_>) -> Option<GroupForecast> {
    let ForecastInput { group, layout, workloads, .. } = input;
    let membership = layout.membership;
    let is_settled = group.kind.is_consumer() && group.state == GroupState::Stable && membership.member_count > 0;
    let is_known = membership.knows_all_assignments
        && membership.undecodable_assignment_count == 0
        && layout.has_no_double_assignment;
    if !is_settled || !is_known || workloads.iter().any(|workload| workload.capacity.is_some()) {
        return None;
    }
    let mut loads = vec![Load::default(); membership.member_count];
    let mut largest_partition = 0;
    for partition in &group.partitions {
        let lag = lag_if_only_in_flight_records(partition)?;
        if let Some(load) = partition.owner.and_then(|owner| loads.get_mut(owner)) {
            load.partitions += 1;
            load.lag += u128::from(lag);
            largest_partition = largest_partition.max(lag);
        }
    }
    Some(GroupForecast {
        idle_member_count: if can_have_idle_members(group) { membership.idle_member_count } else { 0 },
        metrics: Some(Metrics::of_loads(loads, largest_partition.into())),
        drains: Some(DrainView {
            group: MemberForecast { drain: Drain::Done, assumed: false },
            of: membership.member_count,
            ahead: [Some(Outlook::default()); 2],
            ..DrainView::default()
        }),
        ..GroupForecast::default()
    })
}

/// The partition's lag, if it consists only of recent records that the consumer is about to commit; `None` if the
/// partition has a backlog, no leader or an unknown lag.
fn lag_if_only_in_flight_records(partition: &PartitionView) -> Option<u64> {
    match partition.lag {
        _ if partition.leader.is_none() => None,
        PartitionLag::Known(lag) => (lag == 0 || partition.rates.in_flight).then_some(lag),
        PartitionLag::NoCommit { held: Some(0) } | PartitionLag::Abandoned { .. } => Some(0),
        _ => None,
    }
}
