//! The rebalances of a group that have ended, in bounded memory. A group has one such list from
//! `__consumer_offsets`, and another from polls.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::diagnosis::rebalances::{
    Cause, CauseKind, Certainty, DepartedMember, DepartureEvidence, GroupEvent, GroupEventKind, MemberIdentity,
    Rebalance,
};
use crate::model::{GroupDefaults, GroupKind, Name, Wall};

/// The most rebalances that the history of one group keeps.
pub(crate) const MAX_REBALANCES: usize = 500;
/// The most entries (joined members, departed members and partition moves) that are kept across all rebalances of a
/// group. Beyond this limit, older rebalances keep only their counts.
const MAX_KEPT_MEMBER_AND_MOVE_ENTRIES: usize = 20_000;

#[derive(Debug, Clone, Default)]
pub(super) struct FinishedRebalances {
    /// The rebalances that are kept, oldest first.
    pub list: VecDeque<Arc<Rebalance>>,
    /// The number of entries (joined members, departed members and partition moves) across all kept rebalances.
    member_and_move_entry_count: usize,
    /// The number of all rebalances, including those that are no longer listed.
    pub count_including_dropped: usize,
}

impl FinishedRebalances {
    pub(super) fn push(&mut self, group: &Name, mut rebalance: Rebalance, out: &mut Vec<GroupEvent>) {
        if rebalance.causes.is_empty() {
            let untold = Cause { kind: CauseKind::Untold, certainty: Certainty::Certain, wall: rebalance.began };
            rebalance.causes.push(untold);
        }
        // A reader that comes back repeats what polls have counted meanwhile.
        while let Some(polled) = self.list.back().filter(|last| last.log.is_none() && rebalance.log.is_some()) {
            (self.count_including_dropped, self.member_and_move_entry_count) = (
                self.count_including_dropped - 1,
                self.member_and_move_entry_count - polled.member_and_move_entry_count(),
            );
            self.list.pop_back();
        }
        if self.list.len() == MAX_REBALANCES {
            self.member_and_move_entry_count -=
                self.list.pop_front().map_or(0, |oldest| oldest.member_and_move_entry_count());
        }
        self.count_including_dropped += 1;
        self.member_and_move_entry_count += rebalance.member_and_move_entry_count();
        for old in self.list.iter_mut().filter(|old| old.member_and_move_entry_count() > 0) {
            if self.member_and_move_entry_count <= MAX_KEPT_MEMBER_AND_MOVE_ENTRIES {
                break;
            }
            self.member_and_move_entry_count -= old.member_and_move_entry_count();
            Arc::make_mut(old).drop_member_and_move_lists();
        }
        rebalance.causes.shrink_to_fit();
        rebalance.moves.iter_mut().for_each(|moves| moves.list.shrink_to_fit());
        let rebalance = Arc::new(rebalance);
        out.push(rebalance_event(group, &rebalance));
        self.list.push_back(rebalance);
    }

    /// Forgets the rebalances that ended before `since`, and no longer counts them.
    pub(super) fn forget_before(&mut self, since: Wall) {
        self.list.retain(|rebalance| rebalance.ended >= since);
        self.member_and_move_entry_count =
            self.list.iter().map(|rebalance| rebalance.member_and_move_entry_count()).sum();
        self.count_including_dropped = self.list.len();
    }

    /// Infers again why members left, now that the brokers' session timeout is known.
    pub(super) fn apply_broker_defaults(
        &mut self,
        group: &Name,
        kind: &GroupKind,
        defaults: &GroupDefaults,
        out: &mut Vec<GroupEvent>,
    ) {
        for rebalance in &mut self.list {
            let mut changed = Rebalance::clone(rebalance);
            if update_departure_evidence(&mut changed.gone.list, &mut changed.causes, |_, why| {
                why.apply_broker_defaults(defaults, kind)
            }) {
                *rebalance = Arc::new(changed);
                out.push(rebalance_event(group, rebalance));
            }
        }
    }
}

/// Calls a closure to update the evidence for why each member left, both in the list of departed members and in the
/// rebalance's causes. Returns whether any evidence changed.
pub(super) fn update_departure_evidence(
    gone: &mut [DepartedMember],
    causes: &mut [Cause],
    mut update: impl FnMut(&MemberIdentity, &mut DepartureEvidence) -> bool,
) -> bool {
    let mut changed = false;
    for gone in gone.iter_mut() {
        changed |= update(&gone.who, &mut gone.why);
    }
    for cause in causes.iter_mut() {
        if let CauseKind::Left { first, why, .. } = &mut cause.kind {
            changed |= update(first, why);
        }
    }
    changed
}

/// Wraps a rebalance in an event, for the list of events across all groups.
pub(in crate::diagnosis::rebalances) fn rebalance_event(group: &Name, rebalance: &Arc<Rebalance>) -> GroupEvent {
    let what = GroupEventKind::Rebalance(Arc::clone(rebalance));
    // Like every list of rebalances, the feed shows when they began.
    GroupEvent { group: group.clone(), wall: rebalance.began, log: rebalance.log, what }
}
