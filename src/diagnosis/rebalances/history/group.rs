//! The history of one group, built from its events. This file has what both protocols share. `classic` handles
//! generations, and `epochs` handles epochs.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use super::draft::PendingRebalance;
use super::finished::{FinishedRebalances, rebalance_event, update_departure_evidence};
use super::members::{MembersById, SubscribedTopics, TrackedMember, all_assigned_partitions};
use super::polled::PollHistory;
use crate::diagnosis::rebalances::cause::DepartureTime;
use crate::diagnosis::rebalances::moves::{self, GroupAssignment, MemberAssignment, UnassignedPartitions};
use crate::diagnosis::rebalances::{
    Certainty, DepartedMember, DepartureEvidence, GroupEvent, GroupEventKind, HistoryGap, MemberIdentity, Moves, Pace,
    Rebalance,
};
use crate::model::{At, Departure, Event, GroupDefaults, GroupKind, MemberEpoch, Name, PartitionTable, Wall, What};

/// The most events other than rebalances that the history of one group keeps.
const MAX_NON_REBALANCE_EVENTS: usize = 100;
/// The most departed members of a group that are remembered in order to recognise their return.
const MAX_REMEMBERED_DEPARTURES: usize = 200;
/// Commits that move backwards within this time are reported as one event, because a reset changes many partitions at
/// once.
const OFFSET_RESET_MERGE_WINDOW: Duration = Duration::from_secs(5);

/// When lagtop read an event: `at` is the time since the start of the frame stream, and `wall` is the collector's wall
/// clock.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct ReadAt {
    pub at: At,
    pub wall: Option<Wall>,
}

/// The rebalances and other events of one group, and the state that is needed to interpret its next record.
#[derive(Debug, Clone, Default)]
pub(super) struct GroupHistory {
    pub(super) kind: Option<GroupKind>,
    /// The group settings in the brokers' configuration.
    pub(super) broker_defaults: GroupDefaults,
    /// The partition of `__consumer_offsets` that has the group's records.
    pub(super) offsets_topic_partition: Option<i32>,
    /// The offset of the group's last event in `__consumer_offsets`.
    pub(super) last_event_offset: Option<i64>,
    /// Why events of the group are missing, and up to which time; `None` if the history has no gap.
    pub(super) missing_events_until: Option<(HistoryGap, Wall)>,
    /// The time of the group's first event that lagtop has read from `__consumer_offsets`.
    pub(super) first_event_at: Option<Wall>,
    /// The latest timestamp among the group's events.
    pub(super) newest_event_at: Option<Wall>,
    /// Whether lagtop has read the group's records from the group's creation on.
    pub(super) covers_group_creation: bool,
    /// Whether every member is known. The records that lagtop has read must cover the group's creation, or a whole
    /// rebalance, in which each member gets a record.
    pub(super) knows_all_members: bool,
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
    pub(super) topic_metadata_hash: Option<i64>,
    pub(super) pending_rebalance: PendingRebalance,
    pub(super) finished_rebalances: FinishedRebalances,
    /// The group's events other than rebalances, oldest first.
    pub(super) non_rebalance_events: VecDeque<Arc<GroupEvent>>,
    recent_departures: VecDeque<RememberedDeparture>,
    /// The members whose records were deleted by the newest record batch in `__consumer_offsets`. They are kept because
    /// a change of the group's type deletes all members and writes them again.
    pub(super) members_removed_in_last_batch: Vec<(TrackedMember, Departure)>,
    /// The members that left when the group changed to the classic protocol. The next generation reports their
    /// departure.
    pub(super) left_during_downgrade_to_classic: BTreeMap<Name, Departure>,
    /// The group's state at its deletion; `None` while the group exists. A change of type deletes the group's records
    /// and writes them again, so the state may be needed.
    state_at_deletion: Option<DeletedGroup>,
    pub(super) polled: PollHistory,
    /// When lagtop read the group's newest event.
    pub(super) last_read_at: ReadAt,
    pub(super) last_stable_rates: Option<Pace>,
}

/// A member that left and may come back.
#[derive(Debug, Clone)]
struct RememberedDeparture {
    who: Arc<MemberIdentity>,
    left_at: Wall,
    rejoin_deadline: Wall,
}

#[derive(Debug, Clone)]
struct DeletedGroup {
    deleted_at: Wall,
    members: MembersById,
    /// Members whose records were deleted just before, in the same batch.
    members_removed_in_same_batch: Vec<(TrackedMember, Departure)>,
    epoch: Option<i32>,
}

impl GroupHistory {
    /// Applies an event from `__consumer_offsets` to the group's history, and appends the resulting user-visible events
    /// to `out`. A user-visible event replaces an earlier one with the same time and log position. `seen` is when
    /// lagtop read the event.
    pub(super) fn apply_event(&mut self, event: &Event, seen: ReadAt, out: &mut Vec<GroupEvent>) {
        let first_of_batch = self.newest_event_at != Some(event.wall);
        if first_of_batch {
            self.members_removed_in_last_batch.clear();
        }
        (self.offsets_topic_partition, self.last_event_offset) = (Some(event.log.0), Some(event.log.1));
        self.last_read_at = seen;
        self.first_event_at.get_or_insert(event.wall);
        self.newest_event_at = self.newest_event_at.max(Some(event.wall));
        match &event.what {
            What::Generation(generation) => self.apply_generation(event, generation, out),
            What::GroupEpoch { kind, epoch, hash } => {
                // The group's first bump may be written after its cause, in another batch.
                self.discard_compaction_leftovers(first_of_batch && *epoch > 2);
                self.apply_group_epoch(event, kind, *epoch, *hash, out);
            }
            What::AssignmentEpoch { epoch } => {
                self.assignment_epoch = Some(*epoch);
                self.finish_rebalance_if_reconciled(event, out);
            }
            What::Member(member) => {
                self.discard_compaction_leftovers(first_of_batch);
                self.apply_member_metadata(event, member, out);
            }
            What::MemberEpoch { member, epoch, settled, held: assigned, unnamed } => {
                self.discard_compaction_leftovers(first_of_batch);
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
                self.discard_compaction_leftovers(first_of_batch);
                self.apply_member_departure(event, departure);
            }
            What::GroupGone => self.apply_group_deletion(event, out),
            What::CommitBack { topic, partition, from, to } => {
                self.apply_commit_rewind(event, (topic, *partition), (*from, *to), out);
            }
            What::WentOn { member } => {
                self.amend_last_departure(event, member, DepartureEvidence::record_commit_by_next_owner, out);
            }
            What::Undecodable => self.fall_back_to_polls(event.wall),
        }
    }

    /// Makes polls the source of the history, as for a group without the log. The records before the one that was
    /// written at `undecodable_at` may be hours old, so they say nothing about the group's present.
    fn fall_back_to_polls(&mut self, undecodable_at: Wall) {
        self.mark_events_missing(HistoryGap::Undecodable, undecodable_at);
        (self.first_event_at, self.newest_event_at) = (None, None);
        self.polled.continue_after_log(std::mem::take(&mut self.finished_rebalances));
    }

    /// Discards the rebalance causes that were collected from earlier record batches, as long as no group epoch is
    /// known. Those records are only what log compaction has left of old rebalances.
    fn discard_compaction_leftovers(&mut self, first_of_batch: bool) {
        if self.epoch.is_none() && self.state_at_deletion.is_none() && first_of_batch {
            self.pending_rebalance = PendingRebalance::default();
        }
    }

    /// Sets the type of the group, and returns whether the type has changed.
    pub(super) fn update_kind(&mut self, event: &Event, kind: &GroupKind, out: &mut Vec<GroupEvent>) -> bool {
        let from = self.kind.replace(kind.clone());
        let deleted = self.state_at_deletion.take();
        let Some(from) = from.filter(|from| from != kind) else { return false };
        let deletion = deleted.as_ref().filter(|deleted| deleted.deleted_at == event.wall);
        let what = GroupEventKind::TypeChanged { from, to: kind.clone() };
        match (deletion, self.non_rebalance_events.pop_back()) {
            // If both are in one batch of records, this is the same group, not a new one with the same name.
            (Some(_), Some(last)) if last.what == GroupEventKind::Deleted => {
                self.push_non_rebalance_event(GroupEvent { what, ..(*last).clone() }, out);
            }
            (_, last) => {
                self.non_rebalance_events.extend(last);
                self.record_non_rebalance_event(event, what, out);
            }
        }
        let (was, removed, epoch) = match deleted {
            // A new group with the same name.
            Some(deleted) if deleted.deleted_at != event.wall => return true,
            Some(deleted) => (deleted.members, deleted.members_removed_in_same_batch, deleted.epoch),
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
                self.forget_departure(&known.who);
                self.left_during_downgrade_to_classic.insert(known.who.id.clone(), departure);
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
        (self.generation, self.epoch, self.assignment_epoch, self.topic_metadata_hash) = (None, None, None, None);
        self.classic_assignor = None;
        self.pending_rebalance = PendingRebalance::default();
        self.left_during_downgrade_to_classic.clear();
    }

    /// Records that the group's events are missing up to the given time, and forgets the group's members and epochs
    /// until new events show them again.
    pub(super) fn mark_events_missing(&mut self, why: HistoryGap, until: Wall) {
        self.clear_current_state();
        self.state_at_deletion = None;
        self.members_removed_in_last_batch.clear();
        self.recent_departures.clear();
        (self.covers_group_creation, self.knows_all_members) = (false, false);
        self.missing_events_until =
            Some((why, self.missing_events_until.map_or(until, |(_, before)| before.max(until))));
    }

    fn apply_group_deletion(&mut self, event: &Event, out: &mut Vec<GroupEvent>) {
        let members = std::mem::take(&mut self.members);
        let removed = std::mem::take(&mut self.members_removed_in_last_batch);
        let epoch = self.epoch.or(self.generation);
        self.clear_current_state();
        self.state_at_deletion =
            Some(DeletedGroup { deleted_at: event.wall, members, members_removed_in_same_batch: removed, epoch });
        (self.covers_group_creation, self.knows_all_members) = (true, true);
        self.record_non_rebalance_event(event, GroupEventKind::Deleted, out);
    }

    /// Whether the group is deleted and has not been created again.
    pub(super) fn is_deleted(&self) -> bool {
        self.state_at_deletion.is_some()
    }

    fn apply_commit_rewind(
        &mut self,
        event: &Event,
        (topic, partition): (&Name, i32),
        (from, to): (i64, i64),
        out: &mut Vec<GroupEvent>,
    ) {
        let by = u64::try_from(from.saturating_sub(to)).unwrap_or(0);
        if let Some(last) = self.non_rebalance_events.back_mut()
            && last.log.is_some_and(|(log, _)| log == event.log.0)
            && event.wall.since(last.wall) <= OFFSET_RESET_MERGE_WINDOW
            && let GroupEvent { what: GroupEventKind::CommitsBack { partitions, records, .. }, .. } =
                Arc::make_mut(last)
        {
            *partitions += 1;
            *records = records.saturating_add(by);
            out.push((**last).clone());
            return;
        }
        let topic = topic.clone();
        self.record_non_rebalance_event(
            event,
            GroupEventKind::CommitsBack { partitions: 1, records: by, topic, partition, from, to },
            out,
        );
    }

    /// Adds an event other than a rebalance to the group's history, and appends it to `out`.
    pub(super) fn record_non_rebalance_event(
        &mut self,
        event: &Event,
        what: GroupEventKind,
        out: &mut Vec<GroupEvent>,
    ) {
        self.push_non_rebalance_event(
            GroupEvent { group: event.group.clone(), wall: event.wall, log: Some(event.log), what },
            out,
        );
    }

    pub(super) fn push_non_rebalance_event(&mut self, happening: GroupEvent, out: &mut Vec<GroupEvent>) {
        if self.non_rebalance_events.len() == MAX_NON_REBALANCE_EVENTS {
            self.non_rebalance_events.pop_front();
        }
        self.non_rebalance_events.push_back(Arc::new(happening.clone()));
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
        let why = DepartureEvidence::from_departure(
            &departure,
            left,
            assigned,
            away,
            (&self.broker_defaults, self.kind.as_ref()),
        );
        let left = left.wall;
        // A member of a classic group polls to rejoin for each generation. If that rules out a slow poll, a namesake that joins
        // later must not count as its return from one.
        let has_rejoined = |last: &&Arc<Rebalance>| last.to == self.generation && !last.joined.list.contains(&who);
        let last_generation = self.finished_rebalances.list.back().filter(has_rejoined);
        let has_polled = self.kind == Some(GroupKind::Classic)
            && known.is_some()
            && last_generation.is_some_and(|last| why.only_seems_evicted(left.since(last.began)));
        self.recent_departures.retain(|expected| expected.rejoin_deadline >= left);
        if !has_polled {
            if self.recent_departures.len() == MAX_REMEMBERED_DEPARTURES {
                self.recent_departures.pop_front();
            }
            self.recent_departures.push_back(RememberedDeparture {
                who: Arc::clone(&who),
                left_at: left,
                rejoin_deadline: left.plus(why.max_time_to_rejoin()),
            });
        }
        self.pending_rebalance.add_departed(DepartedMember { who, why }, event.wall);
    }

    /// Adds a member's join to the pending rebalance. If a member with the same client id and host left recently, the
    /// join becomes evidence for why that member left.
    pub(super) fn record_join(&mut self, event: &Event, who: &Arc<MemberIdentity>, out: &mut Vec<GroupEvent>) {
        let certainty = if self.knows_all_members { Certainty::Certain } else { Certainty::Likely };
        self.pending_rebalance.add_joined(Arc::clone(who), certainty, event.wall);
        let returns = |expected: &RememberedDeparture| {
            expected.who.has_same_client_id_and_host(who) && event.wall <= expected.rejoin_deadline
        };
        let Some(index) = self.recent_departures.iter().rposition(returns) else { return };
        let Some(expected) = self.recent_departures.remove(index) else { return };
        let after = event.wall.since(expected.left_at);
        self.amend_last_departure(event, &expected.who.id, |why| why.record_rejoin(after), out);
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
        if self.pending_rebalance.departed.list.iter().any(is_this_member) {
            let PendingRebalance { causes, departed: gone, .. } = &mut self.pending_rebalance;
            update_departure_evidence(&mut gone.list, causes, amend_this_member);
            return;
        }
        let left = self
            .finished_rebalances
            .list
            .iter_mut()
            .rev()
            .find(|rebalance| rebalance.gone.list.iter().any(is_this_member));
        if let Some(rebalance) = left {
            let changed = Arc::make_mut(rebalance);
            update_departure_evidence(&mut changed.gone.list, &mut changed.causes, amend_this_member);
            out.push(rebalance_event(&event.group, rebalance));
        }
    }

    /// Sets the group settings from the brokers' configuration. The settings may arrive after the departures that they
    /// explain, so those are judged again.
    pub(super) fn set_broker_defaults(&mut self, group: &Name, defaults: GroupDefaults, out: &mut Vec<GroupEvent>) {
        self.broker_defaults = defaults;
        if let Some(kind) = &self.polled.kind {
            self.polled.finished_rebalances.apply_broker_defaults(group, kind, &defaults, out);
        }
        if let Some(kind) = &self.kind {
            update_departure_evidence(
                &mut self.pending_rebalance.departed.list,
                &mut self.pending_rebalance.causes,
                |_, why| why.apply_broker_defaults(&defaults, kind),
            );
            self.finished_rebalances.apply_broker_defaults(group, kind, &defaults, out);
        }
    }

    /// Forgets the departure of a static member that has only restarted under another member id.
    pub(super) fn forget_departure(&mut self, who: &MemberIdentity) {
        self.recent_departures.retain(|expected| expected.who.id != who.id);
    }

    /// The partitions that moved since the last rebalance ended.
    pub(super) fn moves_since_last_rebalance(&mut self) -> Option<Moves> {
        let touched = self.previous_assignments.keys().filter_map(|id| self.members.get(id));
        let now: Vec<MemberAssignment> = touched.map(TrackedMember::member_assignment).collect();
        let before: Vec<MemberAssignment> = self.previous_assignments.values().cloned().collect();
        if self.kind != Some(GroupKind::Share) {
            let assigned = self.members.values().map(TrackedMember::partition_count).sum();
            return moves::moves_between(&before, &now, &GroupAssignment::Exclusive(assigned), &mut self.unassigned);
        }
        let assigned = self.members.values().flat_map(|known| &known.assigned).flat_map(PartitionTable::iter);
        let each =
            assigned.flat_map(|(topic, partitions)| partitions.iter().map(|partition| (topic.clone(), *partition)));
        moves::moves_between(&before, &now, &GroupAssignment::Shared(each.collect()), &mut self.unassigned)
    }
}
