//! The history of one group, built from its events. This file has what both protocols share. `classic` handles
//! generations, and `epochs` handles epochs.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use super::draft::RebalanceDraft;
use super::finished::{FinishedRebalances, rebalance_event, update_departures};
use super::members::{MembersById, SubscribedTopics, TrackedMember, all_assigned_partitions};
use super::polled::PollHistory;
use crate::model::{At, Departure, Event, GroupDefaults, GroupKind, MemberEpoch, Name, PartitionTable, Wall, What};
use crate::rebalances::cause::DepartureTime;
use crate::rebalances::moves::{self, GroupAssignment, MemberAssignment, UnassignedPartitions};
use crate::rebalances::{
    Certainty, DepartedMember, DepartureEvidence, GroupEvent, GroupEventKind, HistoryGap, MemberIdentity, Moves, Pace,
};

/// The most events other than rebalances that the history of one group keeps.
const MAX_OTHER_EVENTS: usize = 100;
/// The most departed members of a group that are remembered in order to recognise their return.
const MAX_EXPECTED_RETURNS: usize = 200;
/// Commits that move backwards within this time are reported as one event, because a reset changes many partitions at
/// once.
const OFFSET_RESET_WINDOW: Duration = Duration::from_secs(5);

/// When lagtop read an event: `at` is the time since the start of the frame stream, and `wall` is the collector's wall
/// clock.
#[derive(Debug, Clone, Copy, Default)]
pub struct ReadAt {
    pub at: At,
    pub wall: Option<Wall>,
}

/// The rebalances and other events of one group, and the state that is needed to interpret its next record.
#[derive(Debug, Clone, Default)]
pub(super) struct GroupHistory {
    pub(super) kind: Option<GroupKind>,
    /// The group settings in the brokers' configuration.
    pub(super) defaults: GroupDefaults,
    /// The partition of `__consumer_offsets` that has the group's records.
    pub(super) log_partition: Option<i32>,
    /// The offset of the group's last event in `__consumer_offsets`.
    pub(super) log_offset: Option<i64>,
    /// Why events of the group are missing, and up to which time; `None` if the history has no gap.
    pub(super) gap: Option<(HistoryGap, Wall)>,
    /// The time of the group's first event that lagtop has read from `__consumer_offsets`.
    pub(super) first_event_at: Option<Wall>,
    /// The latest timestamp among the group's events.
    pub(super) newest_event_at: Option<Wall>,
    /// Whether lagtop has read the group's records from the group's creation on.
    pub(super) covers_creation: bool,
    /// Whether every member is known. The records that lagtop has read must cover the group's creation, or a whole
    /// rebalance, in which each member gets a record.
    pub(super) members_known: bool,
    pub(super) members: MembersById,
    pub(super) topics: SubscribedTopics,
    /// The assignments at the end of the last rebalance, by member id, of all members whose partitions may have changed
    /// since.
    pub(super) previous_assignments: BTreeMap<Name, MemberAssignment>,
    pub(super) unassigned: UnassignedPartitions,
    /// The current generation of a classic group.
    pub(super) generation: Option<i32>,
    /// The assignor that a classic group has chosen. Kafka calls it the protocol.
    pub(super) classic_assignor: Option<Name>,
    /// The current group epoch of a KIP-848, share or streams group.
    pub(super) epoch: Option<i32>,
    pub(super) assignment_epoch: Option<i32>,
    /// The hash of the subscribed topics' metadata (KIP-1101).
    pub(super) group_hash: Option<i64>,
    pub(super) draft: RebalanceDraft,
    pub(super) finished: FinishedRebalances,
    /// The group's events other than rebalances, oldest first.
    pub(super) other_events: VecDeque<Arc<GroupEvent>>,
    expected_returns: VecDeque<ExpectedReturn>,
    /// The members whose records were deleted by the newest record batch in `__consumer_offsets`. They are kept because
    /// a change of the group's type deletes all members and writes them again.
    pub(super) removed_in_batch: Vec<(TrackedMember, Departure)>,
    /// The members that left when the group changed to the classic protocol. The next generation reports their
    /// departure.
    pub(super) left_during_downgrade: BTreeMap<Name, Departure>,
    /// The group's state at its deletion; `None` while the group exists. A change of type deletes the group's records
    /// and writes them again, so the state may be needed.
    deleted: Option<DeletedGroup>,
    pub(super) polled: PollHistory,
    /// When lagtop read the group's newest event.
    pub(super) last_read_at: ReadAt,
    pub(super) pace: Option<Pace>,
}

/// A member that left and may come back.
#[derive(Debug, Clone)]
struct ExpectedReturn {
    who: Arc<MemberIdentity>,
    left: Wall,
    until: Wall,
}

#[derive(Debug, Clone)]
struct DeletedGroup {
    wall: Wall,
    members: MembersById,
    /// Members whose records were deleted just before, in the same batch.
    removed: Vec<(TrackedMember, Departure)>,
    epoch: Option<i32>,
}

impl GroupHistory {
    /// Applies an event from `__consumer_offsets` to the group's history, and appends the resulting user-visible events
    /// to `out`. A user-visible event replaces an earlier one with the same time and log position. `seen` is when
    /// lagtop read the event.
    pub(super) fn apply_event(&mut self, event: &Event, seen: ReadAt, out: &mut Vec<GroupEvent>) {
        let first_of_batch = self.newest_event_at != Some(event.wall);
        if first_of_batch {
            self.removed_in_batch.clear();
        }
        (self.log_partition, self.log_offset) = (Some(event.log.0), Some(event.log.1));
        self.last_read_at = seen;
        self.first_event_at.get_or_insert(event.wall);
        self.newest_event_at = self.newest_event_at.max(Some(event.wall));
        match &event.what {
            What::Generation(generation) => self.apply_generation(event, generation, out),
            What::GroupEpoch { kind, epoch, hash } => {
                // The group's first bump may be written after its cause, in another batch.
                self.discard_compacted_draft(first_of_batch && *epoch > 2);
                self.apply_group_epoch(event, kind, *epoch, *hash, out);
            }
            What::AssignmentEpoch { epoch } => {
                self.assignment_epoch = Some(*epoch);
                self.finish_if_settled(event, out);
            }
            What::Member(member) => {
                self.discard_compacted_draft(first_of_batch);
                self.apply_member_metadata(event, member, out);
            }
            What::MemberEpoch { member, epoch, settled, held: assigned, unnamed } => {
                self.discard_compacted_draft(first_of_batch);
                self.apply_member_epoch(
                    event,
                    member,
                    *epoch,
                    *settled,
                    &all_assigned_partitions(assigned, unnamed),
                    out,
                );
            }
            What::MemberGone(departure) => {
                self.discard_compacted_draft(first_of_batch);
                self.apply_member_departure(event, departure);
            }
            What::GroupGone => self.apply_group_deletion(event, out),
            What::CommitBack { topic, partition, from, to } => {
                self.apply_commit_rewind(event, (topic, *partition), (*from, *to), out);
            }
            What::WentOn { member } => {
                self.amend_last_departure(event, member, DepartureEvidence::record_successor_progress, out);
            }
        }
    }

    /// Discards the rebalance causes that were collected from earlier record batches, as long as no group epoch is
    /// known. Those records are only what log compaction has left of old rebalances.
    fn discard_compacted_draft(&mut self, first_of_batch: bool) {
        if self.epoch.is_none() && self.deleted.is_none() && first_of_batch {
            self.draft = RebalanceDraft::default();
        }
    }

    /// Sets the type of the group, and returns whether the type has changed.
    pub(super) fn update_kind(&mut self, event: &Event, kind: &GroupKind, out: &mut Vec<GroupEvent>) -> bool {
        let from = self.kind.replace(kind.clone());
        let deleted = self.deleted.take();
        let Some(from) = from.filter(|from| from != kind) else { return false };
        let deletion = deleted.as_ref().filter(|deleted| deleted.wall == event.wall);
        let what = GroupEventKind::TypeChanged { from, to: kind.clone() };
        match (deletion, self.other_events.pop_back()) {
            // If both are in one batch of records, this is the same group, not a new one with the same name.
            (Some(_), Some(last)) if last.what == GroupEventKind::Deleted => {
                self.add_other_event(GroupEvent { what, ..(*last).clone() }, out);
            }
            (_, last) => {
                self.other_events.extend(last);
                self.record_event(event, what, out);
            }
        }
        let (was, removed, epoch) = match deleted {
            // A new group with the same name.
            Some(deleted) if deleted.wall != event.wall => return true,
            Some(deleted) => (deleted.members, deleted.removed, deleted.epoch),
            None => (BTreeMap::new(), Vec::new(), self.epoch.or(self.generation)),
        };
        let mut now = std::mem::take(&mut self.members);
        self.clear_current_state();
        // The batch writes its members again. Members that were there stay, and keep their partitions.
        for (id, known) in was {
            let rewritten = now.remove(&id).map(|member| TrackedMember { assigned: known.assigned.clone(), ..member });
            self.add_member(rewritten.unwrap_or(known));
        }
        for member in now.into_values() {
            self.add_member(member);
        }
        if matches!(kind, GroupKind::Classic) {
            for (known, departure) in removed {
                self.stop_expecting_return(&known.who);
                self.left_during_downgrade.insert(known.who.id.clone(), departure);
                self.add_member(known);
            }
        }
        // The group's generation continues as its epoch, and the other way round.
        (self.generation, self.epoch, self.assignment_epoch) = (epoch, epoch, epoch);
        true
    }

    /// Forgets the group's members, epochs and assignments, but keeps its past rebalances.
    fn clear_current_state(&mut self) {
        self.members.clear();
        self.topics = SubscribedTopics::default();
        self.previous_assignments.clear();
        self.unassigned.clear();
        (self.generation, self.epoch, self.assignment_epoch, self.group_hash) = (None, None, None, None);
        self.classic_assignor = None;
        self.draft = RebalanceDraft::default();
        self.left_during_downgrade.clear();
    }

    /// Records that the group's events are missing up to the given time, and forgets the group's members and epochs
    /// until new events show them again.
    pub(super) fn mark_events_missing(&mut self, why: HistoryGap, until: Wall) {
        self.clear_current_state();
        self.deleted = None;
        self.removed_in_batch.clear();
        self.expected_returns.clear();
        (self.covers_creation, self.members_known) = (false, false);
        self.gap = Some((why, self.gap.map_or(until, |(_, before)| before.max(until))));
    }

    fn apply_group_deletion(&mut self, event: &Event, out: &mut Vec<GroupEvent>) {
        let members = std::mem::take(&mut self.members);
        let removed = std::mem::take(&mut self.removed_in_batch);
        let epoch = self.epoch.or(self.generation);
        self.clear_current_state();
        self.deleted = Some(DeletedGroup { wall: event.wall, members, removed, epoch });
        (self.covers_creation, self.members_known) = (true, true);
        self.record_event(event, GroupEventKind::Deleted, out);
    }

    /// Whether the group is deleted and has not been created again.
    pub(super) fn is_deleted(&self) -> bool {
        self.deleted.is_some()
    }

    fn apply_commit_rewind(
        &mut self,
        event: &Event,
        (topic, partition): (&Name, i32),
        (from, to): (i64, i64),
        out: &mut Vec<GroupEvent>,
    ) {
        let by = u64::try_from(from.saturating_sub(to)).unwrap_or(0);
        if let Some(last) = self.other_events.back_mut()
            && last.log.is_some_and(|(log, _)| log == event.log.0)
            && event.wall.since(last.wall) <= OFFSET_RESET_WINDOW
            && let GroupEvent { what: GroupEventKind::CommitsBack { partitions, records, .. }, .. } =
                Arc::make_mut(last)
        {
            *partitions += 1;
            *records = records.saturating_add(by);
            out.push((**last).clone());
            return;
        }
        let topic = topic.clone();
        self.record_event(
            event,
            GroupEventKind::CommitsBack { partitions: 1, records: by, topic, partition, from, to },
            out,
        );
    }

    /// Adds an event other than a rebalance to the group's history, and appends it to `out`.
    pub(super) fn record_event(&mut self, event: &Event, what: GroupEventKind, out: &mut Vec<GroupEvent>) {
        self.add_other_event(
            GroupEvent { group: event.group.clone(), wall: event.wall, log: Some(event.log), what },
            out,
        );
    }

    pub(super) fn add_other_event(&mut self, happening: GroupEvent, out: &mut Vec<GroupEvent>) {
        if self.other_events.len() == MAX_OTHER_EVENTS {
            self.other_events.pop_front();
        }
        self.other_events.push_back(Arc::new(happening.clone()));
        out.push(happening);
    }

    pub(super) fn add_member(&mut self, known: TrackedMember) {
        self.topics.add(&known);
        self.members.insert(known.who.id.clone(), known);
    }

    pub(super) fn remove_member(&mut self, id: &Name) -> Option<TrackedMember> {
        let known = self.members.remove(id)?;
        self.topics.remove(&known);
        Some(known)
    }

    /// Saves a member's assignment before its first change since the last rebalance, so that the moves can be computed
    /// later.
    pub(super) fn save_previous_assignment(&mut self, known: &TrackedMember) {
        self.previous_assignments.entry(known.who.id.clone()).or_insert_with(|| known.member_assignment());
    }

    /// Adds a member's departure to the pending rebalance, and remembers the member in order to recognise it if it
    /// rejoins.
    pub(super) fn record_departure(
        &mut self,
        event: &Event,
        departure: &Departure,
        known: Option<&TrackedMember>,
        left: DepartureTime,
    ) {
        let mut departure = departure.clone();
        let member = &mut departure.member;
        if let Some(known) = known {
            member.rebalance_timeout_ms = member.rebalance_timeout_ms.or(known.rebalance_timeout_ms);
            member.session_timeout_ms = member.session_timeout_ms.or(known.session_timeout_ms);
        }
        let has_identity = !member.client_id.is_empty() || !member.host.is_empty();
        let who = match known {
            Some(known) if !has_identity => Arc::clone(&known.who),
            _ => Arc::new(MemberIdentity::from(&*member)),
        };
        let listed =
            member.held.as_ref().map(|assigned| assigned.values().chain(member.unnamed.values()).map(Vec::len).sum());
        let assigned = known.filter(|known| known.assigned.is_some()).map(TrackedMember::partition_count).or(listed);
        let away = known.is_some_and(|known| known.epoch == Some(MemberEpoch::AWAY));
        let why = DepartureEvidence::of(&departure, left, assigned, away, (&self.defaults, self.kind.as_ref()));
        let left = left.wall;
        let until = left.plus(why.return_window());
        self.expected_returns.retain(|expected| expected.until >= left);
        if self.expected_returns.len() == MAX_EXPECTED_RETURNS {
            self.expected_returns.pop_front();
        }
        self.expected_returns.push_back(ExpectedReturn { who: Arc::clone(&who), left, until });
        self.draft.add_departed(DepartedMember { who, why }, event.wall);
    }

    /// Adds a member's join to the pending rebalance. If a member with the same client id and host left recently, the
    /// join becomes evidence for why that member left.
    pub(super) fn record_join(&mut self, event: &Event, who: &Arc<MemberIdentity>, out: &mut Vec<GroupEvent>) {
        let certainty = if self.members_known { Certainty::Certain } else { Certainty::Likely };
        self.draft.add_joined(Arc::clone(who), certainty, event.wall);
        let returns = |expected: &ExpectedReturn| expected.who.resembles(who) && event.wall <= expected.until;
        let Some(index) = self.expected_returns.iter().rposition(returns) else { return };
        let Some(expected) = self.expected_returns.remove(index) else { return };
        let after = event.wall.since(expected.left);
        self.amend_last_departure(event, &expected.who.id, |why| why.record_return(after), out);
    }

    /// Finds the latest departure of the member with this id, and lets a closure amend the evidence for why the member
    /// left.
    fn amend_last_departure(
        &mut self,
        event: &Event,
        id: &Name,
        amend: impl Fn(&mut DepartureEvidence),
        out: &mut Vec<GroupEvent>,
    ) {
        let is_this_member = |gone: &DepartedMember| gone.who.id == *id;
        let amend_this_member = |who: &MemberIdentity, why: &mut DepartureEvidence| {
            let is_this_member = who.id == *id;
            if is_this_member {
                amend(why);
            }
            is_this_member
        };
        if self.draft.gone.list.iter().any(is_this_member) {
            let RebalanceDraft { causes, gone, .. } = &mut self.draft;
            update_departures(&mut gone.list, causes, amend_this_member);
            return;
        }
        let left = self.finished.list.iter_mut().rev().find(|rebalance| rebalance.gone.list.iter().any(is_this_member));
        if let Some(rebalance) = left {
            let changed = Arc::make_mut(rebalance);
            update_departures(&mut changed.gone.list, &mut changed.causes, amend_this_member);
            out.push(rebalance_event(&event.group, rebalance));
        }
    }

    /// Sets the group settings from the brokers' configuration. The settings may arrive after the departures that they
    /// explain, so those are judged again.
    pub(super) fn set_defaults(&mut self, group: &Name, defaults: GroupDefaults, out: &mut Vec<GroupEvent>) {
        self.defaults = defaults;
        if let Some(kind) = &self.polled.kind {
            self.polled.finished.set_defaults(group, kind, &defaults, out);
        }
        if let Some(kind) = &self.kind {
            update_departures(&mut self.draft.gone.list, &mut self.draft.causes, |_, why| {
                why.apply_broker_defaults(&defaults, kind)
            });
            self.finished.set_defaults(group, kind, &defaults, out);
        }
    }

    /// Forgets the departure of a static member that has only restarted under another member id.
    pub(super) fn stop_expecting_return(&mut self, who: &MemberIdentity) {
        self.expected_returns.retain(|expected| expected.who.id != who.id);
    }

    /// The partitions that moved since the last rebalance ended.
    pub(super) fn moves(&mut self) -> Option<Moves> {
        let touched = self.previous_assignments.keys().filter_map(|id| self.members.get(id));
        let now: Vec<MemberAssignment> = touched.map(TrackedMember::member_assignment).collect();
        let before: Vec<MemberAssignment> = self.previous_assignments.values().cloned().collect();
        if self.kind != Some(GroupKind::Share) {
            let assigned = self.members.values().map(TrackedMember::partition_count).sum();
            return moves::between(&before, &now, &GroupAssignment::Exclusive(assigned), &mut self.unassigned);
        }
        let assigned = self.members.values().flat_map(|known| &known.assigned).flat_map(PartitionTable::iter);
        let each =
            assigned.flat_map(|(topic, partitions)| partitions.iter().map(|partition| (topic.clone(), *partition)));
        moves::between(&before, &now, &GroupAssignment::Shared(each.collect()), &mut self.unassigned)
    }
}
