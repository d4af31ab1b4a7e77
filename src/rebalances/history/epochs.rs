//! KIP-848, share and streams groups.
//!
//! A rebalance begins when the group epoch gets ahead of the assignment epoch. It ends when the two are equal, and
//! every member has reached that epoch and has nothing left to do (`MemberState` 0). A group without members has
//! nothing to wait for. Bumps in between belong to the same rebalance.
//!
//! The cause of a bump is written before it, in the same batch of records (`GroupMetadataManager`).

use std::sync::Arc;

use crate::rebalances::cause::{CauseKind, Certainty};
use crate::rebalances::cost::Change;

use super::group::GroupHistory;
use super::members::TrackedMember;
use crate::model::{Departure, Event, EventMember, GroupKind, MemberEpoch, Name, PartitionTable};
use crate::rebalances::event::{GroupEvent, GroupEventKind};
use crate::rebalances::rebalance::{Rebalance, Took, Waiting};

impl GroupHistory {
    pub(super) fn fold_epoch(
        &mut self,
        event: &Event,
        kind: &GroupKind,
        epoch: i32,
        hash: Option<i64>,
        out: &mut Vec<GroupEvent>,
    ) {
        let changed_type = self.is_kind(event, kind, out);
        let known = self.epoch;
        // The first epoch is 1, or 2 on newer brokers (4.4). Epoch 2 is the first one only if no member was there
        // before.
        let first = epoch <= 1 || (epoch == 2 && self.draft.joined.count == self.members.len());
        let begins_here = known.is_none() && (first || self.complete) && self.missing.is_none();
        if begins_here {
            (self.complete, self.members_known) = (true, true);
            self.draft.all_told();
            self.happened(event, GroupEventKind::Created, out);
        }
        if known.is_some_and(|known| epoch < known) {
            // The group was deleted and created again, and the tombstone is compacted away.
            self.assignment_epoch = None;
            (self.complete, self.members_known) = (false, false);
            let old: Vec<Name> =
                self.members.iter().filter(|(_, known)| known.epoch.is_some()).map(|(id, _)| id.clone()).collect();
            for id in &old {
                self.remove(id);
            }
            self.before.clear();
            self.free.clear();
        }
        self.judge_hash(event, hash, changed_type);
        self.epoch = Some(epoch);
        if known == Some(epoch) {
            return;
        }
        if self.draft.begun.is_none() && self.assignment_epoch.is_none_or(|assigned| epoch > assigned) {
            let before = known.filter(|known| *known < epoch).unwrap_or(epoch.saturating_sub(1));
            // Every member has got a record since the last rebalance began.
            if self.finished.list.back().is_some_and(|last| last.bumps > 0) {
                self.members_known = true;
                self.draft.all_told();
            }
            self.draft.begin(event, before);
        }
        self.draft.bumps += 1;
        if self.members.is_empty() && self.members_known {
            self.finish(event, out);
        }
    }

    /// Adds changed metadata as a cause if the group hash changed but the topics are the same.
    fn judge_hash(&mut self, event: &Event, hash: Option<i64>, changed_type: bool) {
        let (topics_changed, topics_known) = self.topics.take_changed();
        let from = std::mem::replace(&mut self.hash, hash);
        if from == hash || self.epoch.is_none() || changed_type || topics_changed {
            return;
        }
        // Older brokers store no hash. A subscribed topic that does not exist has no part in it.
        let certain = topics_known && self.members_known && !self.members.is_empty();
        let certainty = if certain { Certainty::Certain } else { Certainty::Likely };
        self.draft.cause(CauseKind::Metadata { from, to: hash }, certainty, event.wall);
    }

    pub(super) fn fold_member(&mut self, event: &Event, member: &EventMember, out: &mut Vec<GroupEvent>) {
        let mut known = TrackedMember::new(member);
        let before = self.remove(&member.id).or_else(|| self.replaced(event, member, out));
        let Some(before) = before else {
            if self.members_known || self.epoch.is_none() {
                self.touch(&known);
            }
            let who = Arc::clone(&known.who);
            self.add(known);
            self.arrive(event, &who, out);
            return;
        };
        (known.epoch, known.settled, known.left_at) = (before.epoch, before.settled, before.left_at);
        known.held.clone_from(&before.held);
        if !before.who.client_id.is_empty() {
            self.draft.compare_subscriptions(&before, &known, event.wall);
        }
        if before.assignor != known.assignor && !before.who.client_id.is_empty() {
            let (from, to) = (before.assignor, known.assignor.clone());
            self.draft.cause(CauseKind::Assignor { from, to }, Certainty::Certain, event.wall);
        }
        self.add(known);
    }

    /// The static member that this one continues under a new id. Its records were deleted just before.
    fn replaced(&mut self, event: &Event, member: &EventMember, out: &mut Vec<GroupEvent>) -> Option<TrackedMember> {
        let back = TrackedMember::new(member).who;
        back.instance_id.as_ref()?;
        let gone = self.draft.is_back(&back, event.wall);
        let still_there = self.members.values().find(|known| known.who.is(&back)).map(|known| known.who.id.clone());
        let old = match (gone, still_there) {
            (Some(gone), _) => {
                self.expect_no_more(&gone.who);
                gone.who.id.clone()
            }
            (None, Some(id)) => id,
            (None, None) => return None,
        };
        let known = self.remove(&old);
        // What the old id had before now belongs to the new id.
        let held =
            self.before.remove(&old).or_else(|| known.as_ref().map(|known| (Arc::clone(&back), known.held.clone())));
        let held = held.and_then(|(_, held)| held);
        self.before.entry(back.id.clone()).or_insert_with(|| (Arc::clone(&back), held.clone()));
        self.draft.beside(CauseKind::StaticBack(Arc::clone(&back)), event.wall);
        self.happened(event, GroupEventKind::StaticRestarted(Some(Arc::clone(&back))), out);
        Some(known.unwrap_or_else(|| TrackedMember { held, ..TrackedMember::new(member) }))
    }

    pub(super) fn fold_member_epoch(
        &mut self,
        event: &Event,
        id: &Name,
        epoch: MemberEpoch,
        settled: bool,
        held: &PartitionTable,
        out: &mut Vec<GroupEvent>,
    ) {
        let mut known = if let Some(known) = self.members.get(id) {
            known.clone()
        } else {
            let known = TrackedMember::unnamed(id);
            if self.members_known {
                self.touch(&known);
            }
            self.add(known.clone());
            known
        };
        if known.held.as_ref() != Some(held)
            && (self.members_known || self.before.contains_key(id) || known.epoch.is_some())
        {
            self.touch(&known);
        }
        if epoch == MemberEpoch::AWAY && known.epoch != Some(MemberEpoch::AWAY) {
            let who = Arc::clone(&known.who);
            self.draft.beside(CauseKind::StaticAway(Arc::clone(&who)), event.wall);
            self.happened(event, GroupEventKind::StaticAway(who), out);
            known.left_at = known.epoch;
        }
        (known.epoch, known.settled, known.held) = (Some(epoch), settled, Some(held.clone()));
        self.members.insert(id.clone(), known);
        self.finish_if_settled(event, out);
    }

    pub(super) fn fold_gone(&mut self, event: &Event, departure: &Departure) {
        let known = self.remove(&departure.member.id);
        if let Some(known) = &known {
            self.touch(known);
            self.removed.push((known.clone(), departure.clone()));
        }
        self.depart(event, departure, known.as_ref(), event.wall.into());
    }

    /// The members that have not reached the group's epoch, or are not done there.
    pub(in crate::rebalances) fn waits_for(&self) -> Vec<Waiting> {
        let behind = self.members.values().filter(|known| !known.is_settled(self.epoch));
        behind
            .map(|known| Waiting { who: Arc::clone(&known.who), epoch: known.epoch, settled: known.settled })
            .collect()
    }

    pub(super) fn finish_if_settled(&mut self, event: &Event, out: &mut Vec<GroupEvent>) {
        let settled = |known: &TrackedMember| known.is_settled(self.epoch);
        if self.draft.begun.is_some()
            && self.assignment_epoch == self.epoch
            && !self.members.is_empty()
            && self.members.values().all(settled)
        {
            self.finish(event, out);
        }
    }

    /// The members before and after the rebalance that ends with this event.
    fn change(&self, from: i32) -> Change<'_> {
        let same = self.members.iter().filter(|(id, _)| !self.before.contains_key(*id));
        let same = same.map(|(_, known)| (&*known.who, known.held.as_ref()));
        let changed = self.before.values().map(|(who, held)| (&**who, held.as_ref()));
        Change {
            before: same.chain(changed).collect(),
            now: self.members.values().collect(),
            generation: Some(from),

            assignor: None,
            second_round: false,
        }
    }

    fn finish(&mut self, event: &Event, out: &mut Vec<GroupEvent>) {
        let mut draft = std::mem::take(&mut self.draft);
        draft.settle_causes();
        let Some(begun) = draft.begun else { return };
        let took = if self.members_known && event.wall >= begun.wall {
            Took::Exact(event.wall.since(begun.wall))
        } else {
            Took::AtLeast(event.wall.since(begun.wall))
        };
        let mut rebalance = Rebalance {
            log: Some(begun.log),
            from: Some(begun.from),
            to: self.epoch,
            emptied: self.members.is_empty(),
            partial: !self.members_known,
            ..draft.finish(event.wall.max(begun.wall), took, self.moves())
        };
        let change = self.change(begun.from);
        rebalance.cost = self.kind.as_ref().and_then(|kind| change.cost(&rebalance, kind, self.read, self.pace));
        self.before.clear();
        if self.members.is_empty() {
            self.free.clear();
        }
        self.finished.push(&event.group, rebalance, out);
    }
}
