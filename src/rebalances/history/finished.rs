//! The rebalances of a group that have ended, in bounded memory. The log has one such list, and polls have another.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::model::{GroupDefaults, GroupKind, Name};
use crate::rebalances::cause::{Cause, CauseKind, Certainty, DepartureEvidence};
use crate::rebalances::event::{GroupEvent, GroupEventKind};
use crate::rebalances::rebalance::{DepartedMember, MemberIdentity, Rebalance};

/// The most rebalances that are kept.
pub(crate) const KEPT: usize = 500;
/// The most members and moves that a group's rebalances list together. Beyond that, older ones keep only their counts.
const DETAILS: usize = 20_000;

#[derive(Debug, Clone, Default)]
pub(super) struct Finished {
    /// Oldest first.
    pub list: VecDeque<Arc<Rebalance>>,
    /// The members and moves in that list.
    details: usize,
    /// The number of all rebalances, including those that are no longer listed.
    pub total: usize,
}

impl Finished {
    pub(super) fn push(&mut self, group: &Name, mut rebalance: Rebalance, out: &mut Vec<GroupEvent>) {
        if rebalance.causes.is_empty() {
            let untold = Cause { kind: CauseKind::Untold, certainty: Certainty::Certain, wall: rebalance.began };
            rebalance.causes.push(untold);
        }
        // A reader that comes back repeats what polls have counted meanwhile.
        while let Some(polled) = self.list.back().filter(|last| last.log.is_none() && rebalance.log.is_some()) {
            (self.total, self.details) = (self.total - 1, self.details - polled.details());
            self.list.pop_back();
        }
        if self.list.len() == KEPT {
            self.details -= self.list.pop_front().map_or(0, |oldest| oldest.details());
        }
        self.total += 1;
        self.details += rebalance.details();
        for old in self.list.iter_mut().filter(|old| old.details() > 0) {
            if self.details <= DETAILS {
                break;
            }
            self.details -= old.details();
            Arc::make_mut(old).thin();
        }
        rebalance.causes.shrink_to_fit();
        rebalance.moves.iter_mut().for_each(|moves| moves.list.shrink_to_fit());
        let rebalance = Arc::new(rebalance);
        out.push(line(group, &rebalance));
        self.list.push_back(rebalance);
    }

    /// Judges the departures again, now that the brokers' session timeout is known.
    pub(super) fn set_defaults(
        &mut self,
        group: &Name,
        kind: &GroupKind,
        defaults: &GroupDefaults,
        out: &mut Vec<GroupEvent>,
    ) {
        for rebalance in &mut self.list {
            let mut changed = Rebalance::clone(rebalance);
            if update(&mut changed.gone.list, &mut changed.causes, |_, why| why.times_out(defaults, kind)) {
                *rebalance = Arc::new(changed);
                out.push(line(group, rebalance));
            }
        }
    }
}

/// Updates departures both in the list and in the causes. Returns whether any of them changed.
pub(super) fn update(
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

/// The line in the feed for a rebalance.
pub(in crate::rebalances) fn line(group: &Name, rebalance: &Arc<Rebalance>) -> GroupEvent {
    let what = GroupEventKind::Rebalance(Arc::clone(rebalance));
    // Like every list of rebalances, the feed shows when they began.
    GroupEvent { group: group.clone(), wall: rebalance.began, log: rebalance.log, what }
}
