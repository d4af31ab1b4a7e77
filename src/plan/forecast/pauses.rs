//! Which partitions would pause while a group moves to a plan.

use crate::assign::{Assignor, Protocol};
use crate::model::figures::plural;
use crate::plan::Basis;

/// What a group goes through to get to a plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Pauses {
    /// The partitions that no member reads meanwhile.
    pub partitions: usize,
    pub of: usize,
    /// A cooperative assignor takes partitions away in one rebalance, and assigns them in a second one.
    pub rebalances: usize,
}

impl Basis {
    /// The pauses for a plan with this many moves. `None` if nothing moves, or if lagtop does not know how the group's
    /// assignor works.
    pub(in crate::plan) fn pauses(&self, assignor: Assignor, moves: usize) -> Option<Pauses> {
        let of: usize = self.input.members.iter().map(|member| member.owned.len()).sum();
        if moves == 0 || of == 0 {
            return None;
        }
        let own = self.assignor.as_ref().and_then(|name| Assignor::of_group(Protocol::Classic, name.raw()));
        // An assignor of one's own takes over the way of the present one, which stays in the list during the switch.
        let way = if assignor.is_built_in() { Some(assignor) } else { own };
        match (self.protocol?, way) {
            (Protocol::Consumer, _) => Some(Pauses { partitions: moves, of, rebalances: 1 }),
            (Protocol::Classic, Some(Assignor::CooperativeSticky | Assignor::LagBalanced)) => {
                Some(Pauses { partitions: moves, of, rebalances: 2 })
            }
            (Protocol::Classic, Some(_)) => Some(Pauses { partitions: of, of, rebalances: 1 }),
            _ => None,
        }
    }
}

impl Pauses {
    /// For the notes of a plan.
    pub(in crate::plan) fn words(self) -> String {
        let Self { partitions, of, rebalances } = self;
        match rebalances {
            1 if partitions >= of => format!("all {} pause during the rebalance", plural(of, "partition")),
            1 => format!("only the {partitions} of {} that move pause", plural(of, "partition")),
            _ => format!(
                "only the {partitions} of {} that move pause; the move takes {rebalances} rebalances",
                plural(of, "partition")
            ),
        }
    }
}
