//! A shortcut for a group that keeps up: computes the metrics of its assignment without building the plan input, which
//! would give the same values.

use crate::assign::metrics::{Load, Metrics};
use crate::diagnosis::evidence::{Drain, DrainView, MemberForecast, Outlook, PartitionLag, Workload};
use crate::diagnosis::view::packed::layout::GroupLayout;
use crate::diagnosis::view::{GroupView, PartitionView};
use crate::model::GroupState;

/// A shortcut for a stable group without a backlog: sets its idle member count, balance metrics and drain time, and
/// returns true. Returns false for any other group, and if a member's maximum consume rate was measured.
pub(super) fn summarize_if_keeping_up(group: &mut GroupView, layout: &GroupLayout, workloads: &[Workload]) -> bool {
    let membership = layout.membership;
    let is_settled = group.kind.is_consumer() && group.state == GroupState::Stable && membership.member_count > 0;
    let is_known = membership.knows_all_assignments
        && membership.undecodable_assignment_count == 0
        && layout.has_no_double_assignment;
    if !is_settled || !is_known || workloads.iter().any(|workload| workload.capacity.is_some()) {
        return false;
    }
    let (mut loads, mut largest_partition) = (vec![Load::default(); membership.member_count], 0);
    for partition in &group.partitions {
        let Some(lag) = lag_if_only_in_flight_records(partition) else { return false };
        if let Some(load) = partition.owner.and_then(|owner| loads.get_mut(owner)) {
            (load.partitions, load.lag) = (load.partitions + 1, load.lag + u128::from(lag));
            largest_partition = largest_partition.max(lag);
        }
    }
    group.idle = membership.idle_member_count;
    group.metrics = Some(Metrics::of_loads(loads, largest_partition.into()));
    group.drains = Some(DrainView {
        group: MemberForecast { drain: Drain::Done, assumed: false },
        of: membership.member_count,
        ahead: [Some(Outlook::default()); 2],
        ..DrainView::default()
    });
    true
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
