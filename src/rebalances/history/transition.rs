//! The step from one complete assignment to the next. Two classic generations show one, and so do two polls.

use std::collections::BTreeMap;

use super::draft::Draft;
use super::members::{Roster, TrackedMember};
use crate::assign::client::is_cooperative;
use crate::model::{Name, PartitionTable, Wall};
use crate::rebalances::cause::{CauseKind, Certainty};
use crate::rebalances::cost::Change;
use crate::rebalances::moves::{self, Extent, Free, Held, Holding};
use crate::rebalances::rebalance::Moves;

pub(super) struct Transition<'a> {
    pub change: Change<'a>,
    pub moves: Option<Moves>,
    /// The partitions of each topic, before and after.
    extents: [BTreeMap<Name, Extent>; 2],
}

impl<'a> Transition<'a> {
    /// Brings `free` up to date. `assignor` is the one that made the new assignment.
    pub(super) fn new(before: &'a Roster, now: &'a Roster, assignor: Option<&'a Name>, free: &mut Free) -> Self {
        let held = |members: &'a Roster| members.values().map(|member| &member.held);
        let change = Change {
            before: before.values().map(|member| (&*member.who, member.held.as_ref())).collect(),
            now: now.values().collect(),
            assignor,
            second_round: assignor.is_some_and(is_cooperative) && (free.awaits_rejoin || free.is_handed_out(held(now))),
            generation: None,
        };
        let was = moves::extents(held(before), free);
        let assigned = Held::Each(now.values().map(TrackedMember::partitions).sum());
        let moves = moves::between(&differing(before, now), &differing(now, before), &assigned, free);
        free.awaits_rejoin = !free.is_empty() && before.values().any(|member| must_revoke(member, now, free));
        Self { change, moves, extents: [was, moves::extents(held(now), free)] }
    }

    /// Adds the causes that only the assignments show. Those of the members must be in the draft already: without any
    /// other cause, a different number of assigned partitions is a likely one.
    pub(super) fn add_causes(&self, draft: &mut Draft, wall: Wall) {
        let ([before, now], is_untold) = (&self.extents, draft.causes.is_empty());
        for (topic, was, is) in before.iter().filter_map(|(topic, was)| Some((topic.clone(), was, now.get(topic)?))) {
            if let Some((from, to)) = was.grown(*is) {
                draft.cause(CauseKind::Partitions { topic, from, to }, Certainty::Certain, wall);
            } else if is_untold && was.count != is.count {
                draft.cause(CauseKind::Partitions { topic, from: was.count, to: is.count }, Certainty::Likely, wall);
            }
        }
        // This is a cause even if there are others, since partitions that were given up must be assigned again.
        if self.change.second_round {
            draft.cause(CauseKind::SecondRound, Certainty::Likely, wall);
        }
    }
}

/// Whether a member has lost a partition of a topic to which it is known to subscribe. It gives up those of other topics
/// before it joins, which needs no further round.
fn must_revoke(before: &TrackedMember, now: &Roster, free: &Free) -> bool {
    let Some(subscribed) = now.get(&before.who.id).and_then(|member| member.subscription.as_ref()) else {
        return false;
    };
    let mut topics = before.held.iter().flat_map(PartitionTable::iter);
    topics.any(|(topic, partitions)| subscribed.contains(topic) && free.contains_any(topic, partitions))
}

/// What members of `these` have, if it differs from what they have in `others` or cannot be decoded.
fn differing(these: &Roster, others: &Roster) -> Vec<Holding> {
    let differs = |member: &&TrackedMember| {
        member.held.is_none() || others.get(&member.who.id).is_none_or(|other| other.held != member.held)
    };
    these.values().filter(differs).map(TrackedMember::holding).collect()
}
