//! How far a plan's drain time may be off, given how well the capacities of its members are known.

use std::time::Duration;

use super::{PlanView, PlannedMember};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::forecast::MemberLoads;

/// The lowest and the highest factor by which a member's real capacity may differ from its measured capacity.
const MEASURED_CAPACITY_FACTOR_RANGE: (f64, f64) = (0.96, 1.04);
/// The lowest and the highest factor by which an unmeasured member's capacity may differ from the assumed one. The
/// range leans upwards, because only members that fell behind are measured, and those tend to be slow.
const ASSUMED_CAPACITY_FACTOR_RANGE: (f64, f64) = (0.95, 1.2);

/// The shortest and the longest likely drain time. The longest is [`Duration::MAX`] if the lag may never drain.
pub(crate) type DrainRange = (Duration, Duration);

impl MemberLoads {
    /// The shortest and the longest likely drain time of a plan whose members have these loads. A member drains with
    /// its spare capacity, so at a load of 90 %, a capacity that is 5 % higher cuts the time by a third.
    pub(crate) fn drain_range(&self, plan: &PlanView) -> Option<DrainRange> {
        let Drain::In(_) = plan.drains.group.drain else { return None };
        let pause = plan.drains.rebalance.unwrap_or_default();
        let of_member = |(index, member): (usize, &PlannedMember)| {
            let (Drain::In(time), Some(load)) = (member.drain.drain, self.load_of_member(index)) else { return None };
            let (slower, faster) =
                if load.is_capacity_assumed { ASSUMED_CAPACITY_FACTOR_RANGE } else { MEASURED_CAPACITY_FACTOR_RANGE };
            let at = |capacity: f64| {
                let seconds = time.as_secs_f64() * (1.0 - load.produce_rate_over_capacity)
                    / (capacity - load.produce_rate_over_capacity);
                Duration::try_from_secs_f64(seconds).map_or(Duration::MAX, |time| time.saturating_add(pause))
            };
            Some((at(faster), at(slower)))
        };
        plan.members.iter().enumerate().filter_map(of_member).reduce(|a, b| (a.0.max(b.0), a.1.max(b.1)))
    }
}
