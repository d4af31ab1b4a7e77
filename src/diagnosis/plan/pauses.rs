//! Which partitions would pause while a group moves to a plan.

use crate::assign::{Assignor, Protocol};
use crate::diagnosis::forecast::Basis;
use crate::model::figures::plural;

/// How many partitions pause, and over how many rebalances, when a group switches to a plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Pauses {
    /// The number of partitions that no member reads during the switch.
    pub partitions: usize,
    /// The number of partitions that are assigned in the whole group.
    pub of: usize,
    /// The number of rebalances. A cooperative assignor needs two: one revokes partitions, and one assigns them.
    pub rebalances: usize,
}

impl Basis {
    /// How many partitions stop being consumed during a switch to `assignor` that moves `moves` partitions. `None` if
    /// nothing moves, or if lagtop does not know how the group's assignor works.
    pub(in crate::diagnosis::plan) fn partition_pauses_for_switch(
        &self,
        assignor: Assignor,
        moves: usize,
    ) -> Option<Pauses> {
        let of: usize = self.input.members.iter().map(|member| member.owned.len()).sum();
        if moves == 0 || of == 0 {
            return None;
        }
        let own = self.assignor.as_ref().and_then(|name| Assignor::of_group(Protocol::Classic, name.raw()));
        // A custom assignor rebalances like the current one, which stays in the strategy list during the switch.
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
    /// Describes the pauses in a sentence for the notes of a plan.
    pub(in crate::diagnosis::plan) fn to_sentence(self) -> String {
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
