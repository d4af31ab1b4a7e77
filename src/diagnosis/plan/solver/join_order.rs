//! The result of a scale-out under a sticky assignor depends on things that lagtop cannot know. New members join one
//! after another, each with a rebalance, and their random ids decide the order of Java's hash tables. A member count
//! may separate two busy partitions in one order by luck, so it must also work in several other orders.

use crate::assign::{Assignment, Assignor, GroupInput, MemberInput};
use crate::model::Name;

/// Under a sticky assignor, the assignment depends on the order in which new members join. A scale-out must also work
/// in this many additional simulated orders, so that it does not pass by luck.
const EXTRA_JOIN_ORDERS_TRIED: u64 = 4;
/// The work budget for simulating new members that join one by one: the number of rebalances times the group size.
/// Beyond about 50 members, new members join in batches to stay within it.
const MAX_SIMULATED_JOINS_TIMES_MEMBERS: usize = 2500;

/// The assignments that result from different join orders. The first `present` members of `grown` are already in the
/// group, and the others join one by one. Empty if the order does not matter to the assignor.
pub(in crate::diagnosis::plan) fn assignments_by_join_order(
    grown: &GroupInput,
    present: usize,
    assignor: Assignor,
) -> impl Iterator<Item = Assignment> {
    let orders =
        if grown.members.len() > present && assignor.depends_on_hash_order() { EXTRA_JOIN_ORDERS_TRIED } else { 0 };
    (0..orders).filter_map(move |seed| assignment_after_joins(grown, present, assignor, seed))
}

/// Simulates new members joining a group, and returns the final assignment. The first `present` members of `grown` are
/// already in the group. `seed` decides the ids of the others.
fn assignment_after_joins(grown: &GroupInput, present: usize, assignor: Assignor, seed: u64) -> Option<Assignment> {
    let with_other_id = |member: &MemberInput| {
        let id = xxhash_rust::xxh3::xxh3_64_with_seed(member.id.raw().as_bytes(), seed);
        MemberInput { id: Name::new(format!("{id:016x}")), ..member.clone() }
    };
    let (mut group, newcomers) = (grown.clone(), &grown.members[present..]);
    group.members.truncate(present);
    let rebalances = (MAX_SIMULATED_JOINS_TIMES_MEMBERS / grown.members.len()).max(2);
    for batch in newcomers.chunks(newcomers.len().div_ceil(rebalances)) {
        group.members.extend(batch.iter().map(with_other_id));
        let assignment = assignor.assign(&group).ok()?;
        for (member, owned) in group.members.iter_mut().zip(assignment.members) {
            member.owned = owned;
        }
    }
    Some(Assignment::current(&group))
}
