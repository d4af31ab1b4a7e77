//! What a sticky assignor makes of a scale-out depends on things that lagtop cannot know: new members join one after the
//! other, each with a rebalance, and their random ids decide the order of Java's hash tables. A number of members that
//! separates two busy partitions in one order may do so by luck. So it must also work in several other orders.

use crate::assign::{Assignment, Assignor, GroupInput, MemberInput};
use crate::model::Name;

/// A number of members that fails in one order of three passes this many more by luck only one time in five.
const OTHER_ORDERS: u64 = 4;
/// The rebalances of one order, times the members of the group. Beyond about 50 members, new ones join in batches.
const MAX_WORK: usize = 2500;

/// Assignments that the members of `grown` may get if those after the first `present` join in turn. There are none if the
/// order makes no difference to this assignor.
pub(in crate::plan) fn other_orders(
    grown: &GroupInput,
    present: usize,
    assignor: Assignor,
) -> impl Iterator<Item = Assignment> {
    let orders = if grown.members.len() > present && assignor.depends_on_hash_order() { OTHER_ORDERS } else { 0 };
    (0..orders).filter_map(move |seed| joining_in_turn(grown, present, assignor, seed))
}

/// `seed` decides the ids of the new members.
fn joining_in_turn(grown: &GroupInput, present: usize, assignor: Assignor, seed: u64) -> Option<Assignment> {
    let with_other_id = |member: &MemberInput| {
        let id = xxhash_rust::xxh3::xxh3_64_with_seed(member.id.raw().as_bytes(), seed);
        MemberInput { id: Name::new(format!("{id:016x}")), ..member.clone() }
    };
    let (mut group, newcomers) = (grown.clone(), &grown.members[present..]);
    group.members.truncate(present);
    let rebalances = (MAX_WORK / grown.members.len()).max(2);
    for batch in newcomers.chunks(newcomers.len().div_ceil(rebalances)) {
        group.members.extend(batch.iter().map(with_other_id));
        let assignment = assignor.assign(&group).ok()?;
        for (member, owned) in group.members.iter_mut().zip(assignment.members) {
            member.owned = owned;
        }
    }
    Some(Assignment::current(&group))
}
