//! KIP-848, share and streams groups.
//!
//! A rebalance begins when the group epoch gets ahead of the assignment epoch. It ends when the two are equal, and
//! every member has reached that epoch and has nothing left to do (`MemberState` 0). A group without members has
//! nothing to wait for. Bumps in between belong to the same rebalance.
//!
//! The cause of a bump is written before it, in the same batch of records (`GroupMetadataManager`).

use std::sync::Arc;

use super::group::GroupHistory;
use super::members::TrackedMember;
use crate::diagnosis::rebalances::cost::MembersBeforeAndAfter;
use crate::diagnosis::rebalances::{CauseKind, Certainty, GroupEvent, GroupEventKind, Rebalance, Took, Waiting};
use crate::model::{Departure, Event, EventMember, GroupKind, MemberEpoch, Name, PartitionTable};

impl GroupHistory {
    pub(super) fn apply_group_epoch(
        &mut self,
        event: &Event,
        kind: &GroupKind,
        epoch: i32,
        hash: Option<i64>,
        out: &mut Vec<GroupEvent>,
    ) {
        let changed_type = self.update_kind(event, kind, out);
        let known = self.epoch;
        // The first epoch is 1, or 2 on newer brokers (4.4). Epoch 2 is the first one only if no member was there
        // before.
        let first = epoch <= 1 || (epoch == 2 && self.pending_rebalance.joined.count == self.members.len());
        let begins_here =
            known.is_none() && (first || self.covers_group_creation) && self.missing_events_until.is_none();
        if begins_here {
            (self.covers_group_creation, self.knows_all_members) = (true, true);
            self.pending_rebalance.mark_joins_as_certain();
            self.record_non_rebalance_event(event, GroupEventKind::Created, out);
        }
        if known.is_some_and(|known| epoch < known) {
            // The group was deleted and created again, and the tombstone is compacted away.
            self.assignment_epoch = None;
            (self.covers_group_creation, self.knows_all_members) = (false, false);
            let old: Vec<Name> =
                self.members.iter().filter(|(_, known)| known.epoch.is_some()).map(|(id, _)| id.clone()).collect();
            for id in &old {
                self.remove_member(id);
            }
            self.previous_assignments.clear();
            self.unassigned.clear();
        }
        self.update_topic_metadata_hash(event, hash, changed_type);
        self.epoch = Some(epoch);
        if known == Some(epoch) {
            return;
        }
        if self.pending_rebalance.start.is_none() && self.assignment_epoch.is_none_or(|assigned| epoch > assigned) {
            let before = known.filter(|known| *known < epoch).unwrap_or(epoch.saturating_sub(1));
            // Every member has got a record since the last rebalance began.
            if self.finished_rebalances.list.back().is_some_and(|last| last.bumps > 0) {
                self.knows_all_members = true;
                self.pending_rebalance.mark_joins_as_certain();
            }
            self.pending_rebalance.begin(event, before);
        }
        self.pending_rebalance.epoch_bumps += 1;
        if self.members.is_empty() && self.knows_all_members {
            self.finish_rebalance(event, out);
        }
    }

    /// Stores the new hash of the subscribed topics' metadata (KIP-1101). If the hash changed although the group
    /// subscribes to the same topics, records a metadata change as a cause of the rebalance.
    fn update_topic_metadata_hash(&mut self, event: &Event, hash: Option<i64>, changed_type: bool) {
        let (topics_changed, topics_known) = self.topics.take_changed_and_complete_flags();
        let from = std::mem::replace(&mut self.topic_metadata_hash, hash);
        if from == hash || self.epoch.is_none() || changed_type || topics_changed {
            return;
        }
        // Older brokers store no hash. A subscribed topic that does not exist has no part in it.
        let certain = topics_known && self.knows_all_members && !self.members.is_empty();
        let certainty = if certain { Certainty::Certain } else { Certainty::Likely };
        self.pending_rebalance.add_cause(CauseKind::Metadata { from, to: hash }, certainty, event.wall);
    }

    pub(super) fn apply_member_metadata(&mut self, event: &Event, member: &EventMember, out: &mut Vec<GroupEvent>) {
        let mut known = TrackedMember::new(member);
        let before =
            self.remove_member(&member.id).or_else(|| self.take_member_with_same_instance_id(event, member, out));
        let Some(before) = before else {
            if self.knows_all_members || self.epoch.is_none() {
                self.save_previous_assignment(&known);
            }
            let who = Arc::clone(&known.who);
            self.add_member(known);
            self.record_join(event, &who, out);
            return;
        };
        (known.epoch, known.has_reconciled, known.epoch_before_static_leave) =
            (before.epoch, before.has_reconciled, before.epoch_before_static_leave);
        known.assigned.clone_from(&before.assigned);
        if !before.who.client_id.is_empty() {
            self.pending_rebalance.add_cause_if_subscription_changed(&before, &known, event.wall);
        }
        if before.assignor != known.assignor && !before.who.client_id.is_empty() {
            let (from, to) = (before.assignor, known.assignor.clone());
            self.pending_rebalance.add_cause(CauseKind::Assignor { from, to }, Certainty::Certain, event.wall);
        }
        self.add_member(known);
    }

    /// Handles a static member that rejoins under a new member id: removes and returns the state of its old member id.
    /// `None` if no earlier member has the same instance id.
    fn take_member_with_same_instance_id(
        &mut self,
        event: &Event,
        member: &EventMember,
        out: &mut Vec<GroupEvent>,
    ) -> Option<TrackedMember> {
        let back = TrackedMember::new(member).who;
        back.instance_id.as_ref()?;
        let gone = self.pending_rebalance.undo_static_departure(&back, event.wall);
        let still_there = self.members.values().find(|known| known.who.is(&back)).map(|known| known.who.id.clone());
        let old = match (gone, still_there) {
            (Some(gone), _) => {
                self.forget_departure(&gone.who);
                gone.who.id.clone()
            }
            (None, Some(id)) => id,
            (None, None) => return None,
        };
        let known = self.remove_member(&old);
        // What the old id had before now belongs to the new id.
        let assigned = self
            .previous_assignments
            .remove(&old)
            .or_else(|| known.as_ref().map(|known| (Arc::clone(&back), known.assigned.clone())));
        let assigned = assigned.and_then(|(_, assigned)| assigned);
        self.previous_assignments.entry(back.id.clone()).or_insert_with(|| (Arc::clone(&back), assigned.clone()));
        self.pending_rebalance.add_non_triggering_event(CauseKind::StaticBack(Arc::clone(&back)), event.wall);
        self.record_non_rebalance_event(event, GroupEventKind::StaticRestarted(Some(Arc::clone(&back))), out);
        Some(known.unwrap_or_else(|| TrackedMember { assigned, ..TrackedMember::new(member) }))
    }

    pub(super) fn apply_member_epoch(
        &mut self,
        event: &Event,
        id: &Name,
        epoch: MemberEpoch,
        settled: bool,
        assigned: &PartitionTable,
        out: &mut Vec<GroupEvent>,
    ) {
        let mut known = if let Some(known) = self.members.get(id) {
            known.clone()
        } else {
            let known = TrackedMember::with_only_id(id);
            if self.knows_all_members {
                self.save_previous_assignment(&known);
            }
            self.add_member(known.clone());
            known
        };
        if known.assigned.as_ref() != Some(assigned)
            && (self.knows_all_members || self.previous_assignments.contains_key(id) || known.epoch.is_some())
        {
            self.save_previous_assignment(&known);
        }
        if epoch == MemberEpoch::AWAY && known.epoch != Some(MemberEpoch::AWAY) {
            let who = Arc::clone(&known.who);
            self.pending_rebalance.add_non_triggering_event(CauseKind::StaticAway(Arc::clone(&who)), event.wall);
            self.record_non_rebalance_event(event, GroupEventKind::StaticAway(who), out);
            known.epoch_before_static_leave = known.epoch;
        }
        (known.epoch, known.has_reconciled, known.assigned) = (Some(epoch), settled, Some(assigned.clone()));
        self.members.insert(id.clone(), known);
        self.finish_rebalance_if_reconciled(event, out);
    }

    pub(super) fn apply_member_departure(&mut self, event: &Event, departure: &Departure) {
        let known = self.remove_member(&departure.member.id);
        if let Some(known) = &known {
            self.save_previous_assignment(known);
            self.members_removed_in_last_batch.push((known.clone(), departure.clone()));
        }
        self.record_departure(event, departure, known.as_ref(), event.wall.into());
    }

    /// The members that an ongoing rebalance waits for: they have not reached the group epoch, or are still
    /// reconciling.
    pub(in crate::diagnosis::rebalances) fn unreconciled_members(&self) -> Vec<Waiting> {
        let behind = self.members.values().filter(|known| !known.has_reconciled_at_epoch(self.epoch));
        behind
            .map(|known| Waiting { who: Arc::clone(&known.who), epoch: known.epoch, settled: known.has_reconciled })
            .collect()
    }

    pub(super) fn finish_rebalance_if_reconciled(&mut self, event: &Event, out: &mut Vec<GroupEvent>) {
        let settled = |known: &TrackedMember| known.has_reconciled_at_epoch(self.epoch);
        if self.pending_rebalance.start.is_some()
            && self.assignment_epoch == self.epoch
            && !self.members.is_empty()
            && self.members.values().all(settled)
        {
            self.finish_rebalance(event, out);
        }
    }

    /// The members before and after the rebalance that is ending. `from` is the group epoch before that rebalance.
    fn members_before_and_after(&self, from: i32) -> MembersBeforeAndAfter<'_> {
        let same = self.members.iter().filter(|(id, _)| !self.previous_assignments.contains_key(*id));
        let same = same.map(|(_, known)| (&*known.who, known.assigned.as_ref()));
        let changed = self.previous_assignments.values().map(|(who, assigned)| (&**who, assigned.as_ref()));
        MembersBeforeAndAfter {
            before: same.chain(changed).collect(),
            after: self.members.values().collect(),
            generation_before: Some(from),
            assignor: None,
            is_second_cooperative_round: false,
        }
    }

    fn finish_rebalance(&mut self, event: &Event, out: &mut Vec<GroupEvent>) {
        let mut draft = std::mem::take(&mut self.pending_rebalance);
        draft.use_static_rejoin_as_fallback_cause();
        let Some(begun) = draft.start else { return };
        let took = if self.knows_all_members && event.wall >= begun.wall {
            Took::Exact(event.wall.since(begun.wall))
        } else {
            Took::AtLeast(event.wall.since(begun.wall))
        };
        let mut rebalance = Rebalance {
            log: Some(begun.offsets_topic_position),
            from: Some(begun.previous_group_epoch),
            to: self.epoch,
            emptied: self.members.is_empty(),
            partial: !self.knows_all_members,
            ..draft.finish(event.wall.max(begun.wall), took, self.moves_since_last_rebalance())
        };
        let change = self.members_before_and_after(begun.previous_group_epoch);
        rebalance.cost = self
            .kind
            .as_ref()
            .and_then(|kind| change.rebalance_cost(&rebalance, kind, self.last_read_at, self.last_stable_rates));
        self.previous_assignments.clear();
        if self.members.is_empty() {
            self.unassigned.clear();
        }
        self.finished_rebalances.push(&event.group, rebalance, out);
    }
}
