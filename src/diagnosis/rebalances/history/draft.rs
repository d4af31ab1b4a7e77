//! A rebalance in the making: what has happened since the last one ended.

use std::sync::Arc;

use super::members::TrackedMember;
use crate::diagnosis::rebalances::{
    Cause, CauseKind, Certainty, DepartedMember, MemberIdentity, Members, Moves, Rebalance, Took,
};
use crate::model::{Event, Name, Wall};

/// A pending rebalance: the causes, joins and departures that have been collected since the group's last rebalance
/// ended. Collecting starts before the rebalance does, because the coordinator writes the causes before it bumps the
/// group epoch.
#[derive(Debug, Clone, Default)]
pub(super) struct PendingRebalance {
    /// The start of the rebalance; `None` if the epoch has not been bumped yet.
    pub start: Option<RebalanceStart>,
    pub epoch_bumps: u32,
    pub causes: Vec<Cause>,
    /// Events that triggered no rebalance: static members that went away or came back.
    pub non_triggering_events: Vec<Cause>,
    pub joined: Members<Arc<MemberIdentity>>,
    pub departed: Members<DepartedMember>,
    /// For each member in the list of departed members, the time at which the coordinator deleted the member's records.
    departure_times: Vec<Wall>,
}

/// The record, the time and the group epoch at which a rebalance began.
#[derive(Debug, Clone, Copy)]
pub(super) struct RebalanceStart {
    pub offsets_topic_position: (i32, i64),
    pub wall: Wall,
    /// The group epoch before the rebalance.
    pub previous_group_epoch: i32,
}

/// The most causes that one rebalance lists.
const MAX_LISTED_CAUSES: usize = 50;

impl PendingRebalance {
    pub(super) fn add_joined(&mut self, who: Arc<MemberIdentity>, certainty: Certainty, wall: Wall) {
        self.add_cause(CauseKind::Joined { first: Arc::clone(&who), members: 1 }, certainty, wall);
        self.joined.push(who);
    }

    pub(super) fn add_departed(&mut self, gone: DepartedMember, wall: Wall) {
        let (first, why) = (Arc::clone(&gone.who), gone.why.clone());
        self.add_cause(CauseKind::Left { first, members: 1, why }, Certainty::Certain, wall);
        self.departed.push(gone);
        if self.departure_times.len() < self.departed.list.len() {
            self.departure_times.push(wall);
        }
    }

    pub(super) fn add_cause(&mut self, kind: CauseKind, certainty: Certainty, wall: Wall) {
        if self.start.is_none() {
            self.drop_earlier_non_triggering_events(wall);
        }
        let merged =
            self.causes.iter_mut().any(|known| known.certainty == certainty && known.kind.merge_if_same_event(&kind));
        if !merged && self.causes.len() < MAX_LISTED_CAUSES {
            self.causes.push(Cause { kind, certainty, wall });
        }
    }

    /// Adds an event that triggers no rebalance by itself, such as the return of a static member.
    pub(super) fn add_non_triggering_event(&mut self, kind: CauseKind, wall: Wall) {
        if self.start.is_none() {
            self.drop_earlier_non_triggering_events(wall);
        }
        if self.non_triggering_events.len() < MAX_LISTED_CAUSES {
            self.non_triggering_events.push(Cause { kind, certainty: Certainty::Certain, wall });
        }
    }

    /// Adds a cause if the assignor has changed. An empty group has no assignor, which does not count as a change.
    pub(super) fn add_cause_if_assignor_changed(&mut self, before: Option<&Name>, now: Option<&Name>, wall: Wall) {
        if before.zip(now).is_some_and(|(before, now)| before != now && !before.is_empty() && !now.is_empty()) {
            self.add_cause(CauseKind::Assignor { from: before.cloned(), to: now.cloned() }, Certainty::Certain, wall);
        }
    }

    /// Adds a cause if a member's subscription has changed. An unknown subscription does not count as a change.
    pub(super) fn add_cause_if_subscription_changed(
        &mut self,
        before: &TrackedMember,
        now: &TrackedMember,
        wall: Wall,
    ) {
        if let Some((added, removed)) = before.added_and_removed_topics(now) {
            let kind = CauseKind::Subscription { first: Arc::clone(&now.who), members: 1, added, removed };
            self.add_cause(kind, Certainty::Certain, wall);
        }
    }

    /// Turns the pending rebalance into a finished one. The caller fills in the epochs, the position in
    /// `__consumer_offsets` and the cost.
    pub(super) fn finish(self, ended: Wall, took: Took, moves: Option<Moves>) -> Rebalance {
        let Self { epoch_bumps: bumps, causes, non_triggering_events: beside, joined, departed: gone, .. } = self;
        let began = ended.minus(took.known());
        Rebalance { began, ended, took, bumps, causes, beside, joined, gone, moves, ..Rebalance::default() }
    }

    /// Marks all joins as certain. Call this once all members are known, because a member's first record then proves
    /// that the member is new.
    pub(super) fn mark_joins_as_certain(&mut self) {
        for cause in self.causes.iter_mut().filter(|cause| matches!(cause.kind, CauseKind::Joined { .. })) {
            cause.certainty = Certainty::Certain;
        }
    }

    /// Removes and returns the recorded departure of a static member that has only restarted under a new member id.
    /// `back` is the member's new identity, and `wall` is when it rejoined. Only a departure at that same time counts
    /// as a restart, because a member that left earlier was expelled.
    pub(super) fn undo_static_departure(&mut self, back: &MemberIdentity, wall: Wall) -> Option<DepartedMember> {
        let is_same_member =
            |(gone, left): (&DepartedMember, &Wall)| gone.who.instance_id == back.instance_id && *left == wall;
        let index = self.departed.list.iter().zip(&self.departure_times).position(is_same_member)?;
        self.departure_times.remove(index);
        let gone = self.departed.list.remove(index);
        self.departed.count -= 1;
        let rest = self.departed.list.first().cloned();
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

    /// Makes a static member's return the cause of the rebalance, if there is no other cause and the member returned
    /// with the first bump of the epoch.
    pub(super) fn use_static_rejoin_as_fallback_cause(&mut self) {
        if !self.causes.is_empty() {
            return;
        }
        let Some(begun) = self.start else { return };
        let is_trigger = |cause: &Cause| matches!(cause.kind, CauseKind::StaticBack(_)) && cause.wall == begun.wall;
        if let Some(index) = self.non_triggering_events.iter().position(is_trigger) {
            self.causes.push(self.non_triggering_events.remove(index));
        }
    }

    /// Marks the rebalance as begun, because the event bumped the group epoch. `from` is the group epoch before the
    /// bump.
    pub(super) fn begin(&mut self, event: &Event, from: i32) {
        self.start =
            Some(RebalanceStart { offsets_topic_position: event.log, wall: event.wall, previous_group_epoch: from });
        self.drop_earlier_non_triggering_events(event.wall);
    }

    /// Drops the assignor changes, and the leaves and rejoins of static members, whose timestamp differs from `wall`.
    /// Such events do not bump the group epoch, so earlier ones do not belong to this rebalance.
    fn drop_earlier_non_triggering_events(&mut self, wall: Wall) {
        self.causes.retain(|cause| !matches!(cause.kind, CauseKind::Assignor { .. }) || cause.wall == wall);
        self.non_triggering_events.retain(|cause| cause.wall == wall);
    }
}
