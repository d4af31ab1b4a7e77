//! A rebalance in the making: what has happened since the last one ended.

use std::sync::Arc;

use super::members::TrackedMember;
use crate::model::{Event, Name, Wall};
use crate::rebalances::cause::{Cause, CauseKind, Certainty};
use crate::rebalances::rebalance::{DepartedMember, MemberIdentity, Members, Moves, Rebalance, Took};

/// What is known so far of the next rebalance. Its causes are written before the epoch is bumped, in the same batch of
/// records. So a draft exists before its rebalance begins.
#[derive(Debug, Clone, Default)]
pub(super) struct Draft {
    /// Where it began; `None` if it has not begun yet.
    pub begun: Option<Begun>,
    pub bumps: u32,
    pub causes: Vec<Cause>,
    /// What happened at the same time but triggered nothing: static members that went away or came back.
    pub beside: Vec<Cause>,
    pub joined: Members<Arc<MemberIdentity>>,
    pub gone: Members<DepartedMember>,
    /// When the records of each member listed in `gone` were deleted.
    left: Vec<Wall>,
}

/// Where a rebalance began.
#[derive(Debug, Clone, Copy)]
pub(super) struct Begun {
    pub log: (i32, i64),
    pub wall: Wall,
    /// The group epoch before it.
    pub from: i32,
}

/// The most causes that are listed.
const CAUSES: usize = 50;

impl Draft {
    pub(super) fn joined(&mut self, who: Arc<MemberIdentity>, certainty: Certainty, wall: Wall) {
        self.cause(CauseKind::Joined { first: Arc::clone(&who), members: 1 }, certainty, wall);
        self.joined.push(who);
    }

    pub(super) fn gone(&mut self, gone: DepartedMember, wall: Wall) {
        let (first, why) = (Arc::clone(&gone.who), gone.why.clone());
        self.cause(CauseKind::Left { first, members: 1, why }, Certainty::Certain, wall);
        self.gone.push(gone);
        if self.left.len() < self.gone.list.len() {
            self.left.push(wall);
        }
    }

    pub(super) fn cause(&mut self, kind: CauseKind, certainty: Certainty, wall: Wall) {
        if self.begun.is_none() {
            self.drop_alone(wall);
        }
        let merged = self.causes.iter_mut().any(|known| known.certainty == certainty && known.kind.merge(&kind));
        if !merged && self.causes.len() < CAUSES {
            self.causes.push(Cause { kind, certainty, wall });
        }
    }

    /// Adds something that triggers no rebalance by itself.
    pub(super) fn beside(&mut self, kind: CauseKind, wall: Wall) {
        if self.begun.is_none() {
            self.drop_alone(wall);
        }
        if self.beside.len() < CAUSES {
            self.beside.push(Cause { kind, certainty: Certainty::Certain, wall });
        }
    }

    /// Adds another assignor as a cause. A group without members has none.
    pub(super) fn compare_assignors(&mut self, before: Option<&Name>, now: Option<&Name>, wall: Wall) {
        if before.zip(now).is_some_and(|(before, now)| before != now && !before.is_empty() && !now.is_empty()) {
            self.cause(CauseKind::Assignor { from: before.cloned(), to: now.cloned() }, Certainty::Certain, wall);
        }
    }

    /// Adds another subscription of a member as a cause. Unknown subscriptions do not count.
    pub(super) fn compare_subscriptions(&mut self, before: &TrackedMember, now: &TrackedMember, wall: Wall) {
        if let Some((added, removed)) = before.resubscribed(now) {
            let kind = CauseKind::Subscription { first: Arc::clone(&now.who), members: 1, added, removed };
            self.cause(kind, Certainty::Certain, wall);
        }
    }

    /// The rebalance, as far as the draft knows it.
    pub(super) fn finish(self, ended: Wall, took: Took, moves: Option<Moves>) -> Rebalance {
        let Self { bumps, causes, beside, joined, gone, .. } = self;
        let began = ended.minus(took.known());
        Rebalance { began, ended, took, bumps, causes, beside, joined, gone, moves, ..Rebalance::default() }
    }

    /// Notes that the log is complete, so that all members that seemed to join did join.
    pub(super) fn all_told(&mut self) {
        for cause in self.causes.iter_mut().filter(|cause| matches!(cause.kind, CauseKind::Joined { .. })) {
            cause.certainty = Certainty::Certain;
        }
    }

    /// Takes back the departure of a static member, and returns it, if the member is back under another id. Both are in
    /// the same batch of records, so they have the same time. A member that left earlier was expelled, and joins again.
    pub(super) fn is_back(&mut self, back: &MemberIdentity, wall: Wall) -> Option<DepartedMember> {
        let is_it = |(gone, left): (&DepartedMember, &Wall)| gone.who.instance_id == back.instance_id && *left == wall;
        let place = self.gone.list.iter().zip(&self.left).position(is_it)?;
        self.left.remove(place);
        let gone = self.gone.list.remove(place);
        self.gone.count -= 1;
        let rest = self.gone.list.first().cloned();
        self.causes.retain_mut(|cause| match (&mut cause.kind, &rest) {
            (CauseKind::Left { .. }, None) => false,
            (CauseKind::Left { first, members, why }, Some(rest)) => {
                (*members, *first, *why) = (*members - 1, Arc::clone(&rest.who), rest.why.clone());
                true
            }
            _ => true,
        });
        Some(gone)
    }

    /// Makes a static member's return the cause if there is no other and it came with the first bump.
    pub(super) fn settle_causes(&mut self) {
        let Some(begun) = self.begun.filter(|_| self.causes.is_empty()) else { return };
        let is_trigger = |cause: &Cause| matches!(cause.kind, CauseKind::StaticBack(_)) && cause.wall == begun.wall;
        if let Some(place) = self.beside.iter().position(is_trigger) {
            self.causes.push(self.beside.remove(place));
        }
    }

    /// Begins the rebalance. The group epoch was bumped, and is now ahead of the assignment.
    pub(super) fn begin(&mut self, event: &Event, from: i32) {
        self.begun = Some(Begun { log: event.log, wall: event.wall, from });
        self.drop_alone(event.wall);
    }

    /// Drops a new assignor, and static members that went or came back, if they did not come with the bump. They do not
    /// bump the epoch by themselves.
    fn drop_alone(&mut self, wall: Wall) {
        self.causes.retain(|cause| !matches!(cause.kind, CauseKind::Assignor { .. }) || cause.wall == wall);
        self.beside.retain(|cause| cause.wall == wall);
    }
}
