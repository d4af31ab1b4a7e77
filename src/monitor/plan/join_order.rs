//! What a sticky assignor makes of a scale-out depends on things that lagtop cannot know: new members join one after the
//! other, each with a rebalance, and their random ids decide the order of Java's hash tables. A number of members that
//! separates two busy partitions in one order may do so by luck. So it must also work in a second order.

use crate::assign::{Assignment, Assignor, GroupInput, MemberInput};
use crate::model::Name;

/// A larger scale-out joins in this many batches, which keeps the cost of a large group down.
const MAX_REBALANCES: usize = 8;

/// The assignment if the members of `grown` after the first `present` join in turn, and with other ids. `None` if that
/// makes no difference to this assignor.
pub(super) fn joining_in_turn(grown: &GroupInput, present: usize, assignor: Assignor) -> Option<Assignment> {
    let newcomers = grown.members.get(present..)?;
    if newcomers.is_empty() || !assignor.depends_on_hash_order() {
        return None;
    }
    let with_other_id = |member: &MemberInput| {
        let id = xxhash_rust::xxh3::xxh3_64(member.id.raw().as_bytes());
        MemberInput { id: Name::new(format!("{id:016x}")), ..member.clone() }
    };
    let mut group = grown.clone();
    group.members.truncate(present);
    for batch in newcomers.chunks(newcomers.len().div_ceil(MAX_REBALANCES)) {
        group.members.extend(batch.iter().map(with_other_id));
        let assignment = assignor.assign(&group).ok()?;
        for (member, owned) in group.members.iter_mut().zip(assignment.members) {
            member.owned = owned;
        }
    }
    Some(Assignment::current(&group))
}
