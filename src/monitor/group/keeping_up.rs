//! The figures of the assignment of a group that keeps up. They are those that the input of a plan would give, which is
//! not built then.

use crate::assign::metrics::{Load, Metrics};
use crate::evidence::DrainView;
use crate::evidence::Outlook;
use crate::evidence::{Drain, MemberForecast, PartitionLag, Speed};
use crate::model::GroupState;
use crate::view::packed::layout::Layout;
use crate::view::{GroupView, PartitionView};

/// Sets the idle members, the metrics and the drain time of a stable group without a backlog, in which no capacity is
/// known. Returns whether it is one.
pub(super) fn summarize(group: &mut GroupView, layout: &Layout, speeds: &[Speed]) -> bool {
    let membership = layout.membership;
    let is_settled = group.kind.is_consumer() && group.state == GroupState::Stable && membership.count > 0;
    let is_known = membership.knows_assignments && membership.undecodable == 0 && layout.is_exclusive;
    if !is_settled || !is_known || speeds.iter().any(|speed| speed.capacity.is_some()) {
        return false;
    }
    let (mut loads, mut largest_partition) = (vec![Load::default(); membership.count], 0);
    for partition in &group.partitions {
        let Some(lag) = lag_in_flight(partition) else { return false };
        if let Some(load) = partition.owner.and_then(|owner| loads.get_mut(owner)) {
            (load.partitions, load.lag) = (load.partitions + 1, load.lag + u128::from(lag));
            largest_partition = largest_partition.max(lag);
        }
    }
    group.idle = membership.idle;
    group.metrics = Some(Metrics::of_loads(loads, largest_partition.into()));
    group.drains = Some(DrainView {
        group: MemberForecast { drain: Drain::Done, assumed: false },
        of: membership.count,
        ahead: [Some(Outlook::default()); 2],
        ..DrainView::default()
    });
    true
}

/// The lag of a partition that exists and has no backlog.
fn lag_in_flight(partition: &PartitionView) -> Option<u64> {
    match partition.lag {
        _ if partition.leader.is_none() => None,
        PartitionLag::Known(lag) => (lag == 0 || partition.rates.in_flight).then_some(lag),
        PartitionLag::NoCommit { held: Some(0) } | PartitionLag::Abandoned { .. } => Some(0),
        _ => None,
    }
}
