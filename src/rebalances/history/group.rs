//! The history of one group, built from its events. This file has what both protocols share. `classic.rs` handles
//! generations, and `epochs.rs` handles epochs.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use super::draft::Draft;
use super::finished::{Finished, line, update};
use super::gap::HistoryGap;
use super::members::{Roster, Topics, TrackedMember, all_held};
use super::polled::Polled;
use crate::model::{At, Departure, Event, GroupDefaults, GroupKind, MemberEpoch, Name, PartitionTable, Wall, What};
use crate::rebalances::cause::{Certainty, DepartureEvidence, DepartureTime};
use crate::rebalances::cost::Pace;
use crate::rebalances::event::{GroupEvent, GroupEventKind};
use crate::rebalances::moves::{self, Free, Held, Holding};
use crate::rebalances::rebalance::{DepartedMember, MemberIdentity, Moves};

/// The most other events that are kept.
const SIDE: usize = 100;
/// The most departed members whose return is expected.
const EXPECTED: usize = 200;
/// Commits that move back within this time are one event.
const RESET: Duration = Duration::from_secs(5);

/// When lagtop read an event: the stream's time, and the wall clock of the process that writes the stream.
#[derive(Debug, Clone, Copy, Default)]
pub struct ReadAt {
    pub at: At,
    pub wall: Option<Wall>,
}

/// The history of one group.
#[derive(Debug, Clone, Default)]
pub(super) struct GroupHistory {
    pub(super) kind: Option<GroupKind>,
    /// The group settings in the brokers' configuration.
    pub(super) defaults: GroupDefaults,
    /// The partition of `__consumer_offsets` that has the group's records.
    pub(super) partition: Option<i32>,
    /// The offset of its last event there.
    pub(super) offset: Option<i64>,
    /// Why events are missing, and up to which time.
    pub(super) missing: Option<(HistoryGap, Wall)>,
    /// Time of the first event.
    pub(super) since: Option<Wall>,
    /// The newest time of an event.
    pub(super) newest: Option<Wall>,
    /// Whether the log covers the group from its creation.
    pub(super) complete: bool,
    /// Whether every member is known. For that the log must cover the group's creation, or a whole rebalance, in which
    /// each member gets a record.
    pub(super) members_known: bool,
    pub(super) members: Roster,
    pub(super) topics: Topics,
    /// What members had when the last rebalance ended, for all members whose partitions may have changed since.
    pub(super) before: BTreeMap<Name, Holding>,
    pub(super) free: Free,
    /// Classic.
    pub(super) generation: Option<i32>,
    pub(super) protocol: Option<Name>,
    /// KIP-848, share, streams.
    pub(super) epoch: Option<i32>,
    pub(super) assignment_epoch: Option<i32>,
    pub(super) hash: Option<i64>,
    pub(super) draft: Draft,
    pub(super) finished: Finished,
    /// Oldest first.
    pub(super) side: VecDeque<Arc<GroupEvent>>,
    expected: VecDeque<Expected>,
    /// Members whose records the newest batch deleted. If the group's type changed, the batch writes the remaining
    /// members anew.
    pub(super) removed: Vec<(TrackedMember, Departure)>,
    /// Members that left when the group changed to the classic protocol. The next generation reports them.
    pub(super) leaving: BTreeMap<Name, Departure>,
    /// The group as it was when it was deleted. A change of type deletes the group's records and writes them again.
    deleted: Option<Deleted>,
    pub(super) polled: Polled,
    /// When the newest event was read.
    pub(super) read: ReadAt,
    pub(super) pace: Option<Pace>,
}

/// A member that left and may come back.
#[derive(Debug, Clone)]
struct Expected {
    who: Arc<MemberIdentity>,
    left: Wall,
    until: Wall,
}

#[derive(Debug, Clone)]
struct Deleted {
    wall: Wall,
    members: Roster,
    /// Members whose records were deleted just before, in the same batch.
    removed: Vec<(TrackedMember, Departure)>,
    epoch: Option<i32>,
}

impl GroupHistory {
    /// Adds a new event. Lines for the feed go to `out`. A line with the same place as an earlier one replaces it.
    pub(super) fn fold(&mut self, event: &Event, seen: ReadAt, out: &mut Vec<GroupEvent>) {
        let first_of_batch = self.newest != Some(event.wall);
        if first_of_batch {
            self.removed.clear();
        }
        (self.partition, self.offset) = (Some(event.log.0), Some(event.log.1));
        self.read = seen;
        self.since.get_or_insert(event.wall);
        self.newest = self.newest.max(Some(event.wall));
        match &event.what {
            What::Generation(generation) => self.fold_generation(event, generation, out),
            What::GroupEpoch { kind, epoch, hash } => {
                // The group's first bump may be written after its cause, in another batch.
                self.forget_compacted(first_of_batch && *epoch > 2);
                self.fold_epoch(event, kind, *epoch, *hash, out);
            }
            What::AssignmentEpoch { epoch } => {
                self.assignment_epoch = Some(*epoch);
                self.finish_if_settled(event, out);
            }
            What::Member(member) => {
                self.forget_compacted(first_of_batch);
                self.fold_member(event, member, out);
            }
            What::MemberEpoch { member, epoch, settled, held, unnamed } => {
                self.forget_compacted(first_of_batch);
                self.fold_member_epoch(event, member, *epoch, *settled, &all_held(held, unnamed), out);
            }
            What::MemberGone(departure) => {
                self.forget_compacted(first_of_batch);
                self.fold_gone(event, departure);
            }
            What::GroupGone => self.fold_deleted(event, out),
            What::CommitBack { topic, partition, from, to } => {
                self.fold_commit_back(event, (topic, *partition), (*from, *to), out);
            }
            What::WentOn { member } => self.learn(event, member, DepartureEvidence::goes_on, out),
        }
    }

    /// Drops the records of earlier batches if there is no epoch yet. They are what compaction has left of old bumps.
    fn forget_compacted(&mut self, first_of_batch: bool) {
        if self.epoch.is_none() && self.deleted.is_none() && first_of_batch {
            self.draft = Draft::default();
        }
    }

    /// Sets the type of the group, and returns whether it has changed.
    pub(super) fn is_kind(&mut self, event: &Event, kind: &GroupKind, out: &mut Vec<GroupEvent>) -> bool {
        let from = self.kind.replace(kind.clone());
        let deleted = self.deleted.take();
        let Some(from) = from.filter(|from| from != kind) else { return false };
        let deletion = deleted.as_ref().filter(|deleted| deleted.wall == event.wall);
        let what = GroupEventKind::TypeChanged { from, to: kind.clone() };
        match (deletion, self.side.pop_back()) {
            // If both are in one batch of records, this is the same group, not a new one with the same name.
            (Some(_), Some(last)) if last.what == GroupEventKind::Deleted => {
                self.side(GroupEvent { what, ..(*last).clone() }, out);
            }
            (_, last) => {
                self.side.extend(last);
                self.happened(event, what, out);
            }
        }
        let (was, removed, epoch) = match deleted {
            // A new group with the same name.
            Some(deleted) if deleted.wall != event.wall => return true,
            Some(deleted) => (deleted.members, deleted.removed, deleted.epoch),
            None => (BTreeMap::new(), Vec::new(), self.epoch.or(self.generation)),
        };
        let mut now = std::mem::take(&mut self.members);
        self.reset();
        // The batch writes its members again. Members that were there stay, and keep their partitions.
        for (id, known) in was {
            let rewritten = now.remove(&id).map(|member| TrackedMember { held: known.held.clone(), ..member });
            self.add(rewritten.unwrap_or(known));
        }
        for member in now.into_values() {
            self.add(member);
        }
        if matches!(kind, GroupKind::Classic) {
            for (known, departure) in removed {
                self.expect_no_more(&known.who);
                self.leaving.insert(known.who.id.clone(), departure);
                self.add(known);
            }
        }
        // The group's generation continues as its epoch, and the other way round.
        (self.generation, self.epoch, self.assignment_epoch) = (epoch, epoch, epoch);
        true
    }

    /// Forgets the current state of the group, but not its history.
    fn reset(&mut self) {
        self.members.clear();
        self.topics = Topics::default();
        self.before.clear();
        self.free.clear();
        (self.generation, self.epoch, self.assignment_epoch, self.hash) = (None, None, None, None);
        self.protocol = None;
        self.draft = Draft::default();
        self.leaving.clear();
    }

    /// Notes that events up to `until` are missing. The current state of the group is unknown until new events show it.
    pub(super) fn miss(&mut self, why: HistoryGap, until: Wall) {
        self.reset();
        self.deleted = None;
        self.removed.clear();
        self.expected.clear();
        (self.complete, self.members_known) = (false, false);
        self.missing = Some((why, self.missing.map_or(until, |(_, before)| before.max(until))));
    }

    fn fold_deleted(&mut self, event: &Event, out: &mut Vec<GroupEvent>) {
        let members = std::mem::take(&mut self.members);
        let removed = std::mem::take(&mut self.removed);
        let epoch = self.epoch.or(self.generation);
        self.reset();
        self.deleted = Some(Deleted { wall: event.wall, members, removed, epoch });
        (self.complete, self.members_known) = (true, true);
        self.happened(event, GroupEventKind::Deleted, out);
    }

    /// Whether the group is deleted and has not been created again.
    pub(super) fn is_deleted(&self) -> bool {
        self.deleted.is_some()
    }

    fn fold_commit_back(
        &mut self,
        event: &Event,
        (topic, partition): (&Name, i32),
        (from, to): (i64, i64),
        out: &mut Vec<GroupEvent>,
    ) {
        let by = u64::try_from(from.saturating_sub(to)).unwrap_or(0);
        if let Some(last) = self.side.back_mut()
            && last.log.is_some_and(|(log, _)| log == event.log.0)
            && event.wall.since(last.wall) <= RESET
            && let GroupEvent { what: GroupEventKind::CommitsBack { partitions, records, .. }, .. } =
                Arc::make_mut(last)
        {
            *partitions += 1;
            *records = records.saturating_add(by);
            out.push((**last).clone());
            return;
        }
        let topic = topic.clone();
        self.happened(
            event,
            GroupEventKind::CommitsBack { partitions: 1, records: by, topic, partition, from, to },
            out,
        );
    }

    /// Adds an event that is not a rebalance.
    pub(super) fn happened(&mut self, event: &Event, what: GroupEventKind, out: &mut Vec<GroupEvent>) {
        self.side(GroupEvent { group: event.group.clone(), wall: event.wall, log: Some(event.log), what }, out);
    }

    pub(super) fn side(&mut self, happening: GroupEvent, out: &mut Vec<GroupEvent>) {
        if self.side.len() == SIDE {
            self.side.pop_front();
        }
        self.side.push_back(Arc::new(happening.clone()));
        out.push(happening);
    }

    pub(super) fn add(&mut self, known: TrackedMember) {
        self.topics.add(&known);
        self.members.insert(known.who.id.clone(), known);
    }

    pub(super) fn remove(&mut self, id: &Name) -> Option<TrackedMember> {
        let known = self.members.remove(id)?;
        self.topics.remove(&known);
        Some(known)
    }

    /// Remembers what a member has before that changes.
    pub(super) fn touch(&mut self, known: &TrackedMember) {
        self.before.entry(known.who.id.clone()).or_insert_with(|| known.holding());
    }

    /// Notes that a member left, and expects its return from now on.
    pub(super) fn depart(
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
        let told = !member.client_id.is_empty() || !member.host.is_empty();
        let who = known
            .filter(|_| !told)
            .map_or_else(|| Arc::new(MemberIdentity::from(&*member)), |known| Arc::clone(&known.who));
        let listed = member.held.as_ref().map(|held| held.values().chain(member.unnamed.values()).map(Vec::len).sum());
        let held = known.filter(|known| known.held.is_some()).map(TrackedMember::partitions).or(listed);
        let away = known.is_some_and(|known| known.epoch == Some(MemberEpoch::AWAY));
        let why = DepartureEvidence::of(&departure, left, held, away, (&self.defaults, self.kind.as_ref()));
        let left = left.wall;
        let until = left.plus(why.return_window());
        self.expected.retain(|expected| expected.until >= left);
        if self.expected.len() == EXPECTED {
            self.expected.pop_front();
        }
        self.expected.push_back(Expected { who: Arc::clone(&who), left, until });
        self.draft.gone(DepartedMember { who, why }, event.wall);
    }

    /// Notes that a member joined. It may be one that left a while ago.
    pub(super) fn arrive(&mut self, event: &Event, who: &Arc<MemberIdentity>, out: &mut Vec<GroupEvent>) {
        let certainty = if self.members_known { Certainty::Certain } else { Certainty::Likely };
        self.draft.joined(Arc::clone(who), certainty, event.wall);
        let returns = |expected: &Expected| expected.who.resembles(who) && event.wall <= expected.until;
        let Some(place) = self.expected.iter().rposition(returns) else { return };
        let Some(expected) = self.expected.remove(place) else { return };
        let after = event.wall.since(expected.left);
        self.learn(event, &expected.who.id, |why| why.is_back(after), out);
    }

    /// Adds evidence to the last departure of the member with this id.
    fn learn(&mut self, event: &Event, id: &Name, learn: impl Fn(&mut DepartureEvidence), out: &mut Vec<GroupEvent>) {
        let is_it = |gone: &DepartedMember| gone.who.id == *id;
        let update_it = |who: &MemberIdentity, why: &mut DepartureEvidence| {
            let is_it = who.id == *id;
            if is_it {
                learn(why);
            }
            is_it
        };
        if self.draft.gone.list.iter().any(is_it) {
            let Draft { causes, gone, .. } = &mut self.draft;
            update(&mut gone.list, causes, update_it);
            return;
        }
        let left = self.finished.list.iter_mut().rev().find(|rebalance| rebalance.gone.list.iter().any(is_it));
        if let Some(rebalance) = left {
            let changed = Arc::make_mut(rebalance);
            update(&mut changed.gone.list, &mut changed.causes, update_it);
            out.push(line(&event.group, rebalance));
        }
    }

    /// Sets the group settings from the brokers' configuration. They may arrive after events that they explain.
    pub(super) fn set_defaults(&mut self, group: &Name, defaults: GroupDefaults, out: &mut Vec<GroupEvent>) {
        self.defaults = defaults;
        if let Some(kind) = &self.polled.kind {
            self.polled.finished.set_defaults(group, kind, &defaults, out);
        }
        if let Some(kind) = &self.kind {
            update(&mut self.draft.gone.list, &mut self.draft.causes, |_, why| why.times_out(&defaults, kind));
            self.finished.set_defaults(group, kind, &defaults, out);
        }
    }

    /// Stops expecting the return of this member. It is a static one that is back under another id.
    pub(super) fn expect_no_more(&mut self, who: &MemberIdentity) {
        self.expected.retain(|expected| expected.who.id != who.id);
    }

    /// The partitions that moved since the last rebalance ended.
    pub(super) fn moves(&mut self) -> Option<Moves> {
        let touched = self.before.keys().filter_map(|id| self.members.get(id));
        let now: Vec<Holding> = touched.map(TrackedMember::holding).collect();
        let before: Vec<Holding> = self.before.values().cloned().collect();
        if self.kind != Some(GroupKind::Share) {
            let held = self.members.values().map(TrackedMember::partitions).sum();
            return moves::between(&before, &now, &Held::Each(held), &mut self.free);
        }
        let held = self.members.values().flat_map(|known| &known.held).flat_map(PartitionTable::iter);
        let each = held.flat_map(|(topic, partitions)| partitions.iter().map(|partition| (topic.clone(), *partition)));
        moves::between(&before, &now, &Held::Together(each.collect()), &mut self.free)
    }
}
