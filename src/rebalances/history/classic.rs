//! Classic groups. Each generation that synced has a record with all its members, and a rebalance is the difference
//! between two of these records.
//!
//! If the first record is not the group's creation, the history starts there, and the record is not a rebalance. If a
//! generation repeats, a static member came back (`GroupMetadataManager`, KIP-345).

use std::sync::Arc;

use super::draft::Draft;
use super::finished::update;
use super::group::GroupHistory;
use super::members::{Roster, TrackedMember, counterpart, restarted};
use super::transition::Transition;
use crate::model::{Departure, Event, Generation, GroupKind, Name, PartitionTable, Wall};
use crate::rebalances::cause::{CauseKind, Certainty, DepartureEvidence, DepartureTime, timeout};
use crate::rebalances::cost::Change;
use crate::rebalances::event::{GroupEvent, GroupEventKind};
use crate::rebalances::rebalance::{MemberIdentity, Rebalance};

impl GroupHistory {
    pub(super) fn fold_generation(&mut self, event: &Event, record: &Generation, out: &mut Vec<GroupEvent>) {
        let changed_type = kind(record).is_some_and(|kind| self.is_kind(event, &kind, out));
        let now = record.members.iter().map(|member| {
            let held = member.held.as_ref().map(PartitionTable::from);
            (member.id.clone(), TrackedMember { held, settled: true, ..TrackedMember::new(member) })
        });
        let now: Roster = now.collect();
        let creation = record.generation == 0 && record.members.is_empty();
        let begins_here = self.complete || (record.generation == 1 && self.missing.is_none());
        match self.generation {
            None if creation => self.happened(event, GroupEventKind::Created, out),
            None if begins_here => self.rebalance(event, record, 0, &now, out),
            // Earlier records are compacted, or lagtop starts to read here.
            None => {}
            Some(last) if record.generation > last => self.rebalance(event, record, last, &now, out),
            Some(last) if record.generation == last && changed_type => {}
            Some(last) if record.generation == last => self.restarted(event, &now, out),
            // The group was deleted and created again, and the tombstone is compacted away.
            Some(_) => {
                self.free.clear();
                self.complete = false;
            }
        }
        if !changed_type {
            self.leaving.clear();
        }
        self.complete |= creation || (self.generation.is_none() && record.generation == 1);
        self.members_known = true;
        self.generation = Some(record.generation);
        self.protocol.clone_from(&record.protocol);
        let leaving = std::mem::replace(&mut self.members, now);
        if changed_type {
            // Members that left with the change of type still belong to this generation. The next record ends it.
            for id in self.leaving.keys().filter(|id| !self.members.contains_key(*id)).cloned().collect::<Vec<_>>() {
                self.members.extend(leaving.get(&id).map(|known| (id, known.clone())));
            }
        }
        if self.members.is_empty() {
            self.free.clear();
        }
    }

    /// Reports the static members that came back in the same generation.
    fn restarted(&mut self, event: &Event, now: &Roster, out: &mut Vec<GroupEvent>) {
        let back: Vec<_> = restarted(&self.members, now).map(|[_, member]| Arc::clone(&member.who)).collect();
        if back.is_empty() {
            self.happened(event, GroupEventKind::StaticRestarted(None), out);
        }
        for who in back {
            self.happened(event, GroupEventKind::StaticRestarted(Some(who)), out);
        }
    }

    fn rebalance(&mut self, event: &Event, record: &Generation, from: i32, now: &Roster, out: &mut Vec<GroupEvent>) {
        self.draft = Draft::default();
        let left = record.joined_at.filter(|joined| *joined <= event.wall).unwrap_or(event.wall);
        let stays = |who: &MemberIdentity| counterpart(who, now).is_some();
        let known: Vec<TrackedMember> = self.members.values().filter(|known| !stays(&known.who)).cloned().collect();
        let unknown = |departure: &&Departure| {
            let who = MemberIdentity::from(&departure.member);
            !self.members.contains_key(&who.id) && !stays(&who)
        };
        let unknown: Vec<Departure> = record.gone.iter().filter(unknown).cloned().collect();
        let gone = DepartureTime { held_up: known.len() + unknown.len() > 1, ..left.into() };
        for known in &known {
            let told = record.gone.iter().find(|departure| departure.member.id == known.who.id).cloned();
            let told = told.or_else(|| self.leaving.remove(&known.who.id));
            self.depart(event, &told.unwrap_or_default(), Some(known), gone);
        }
        for departure in unknown {
            self.depart(event, &departure, None, gone);
        }
        for member in record.members.iter().filter_map(|member| now.get(&member.id)) {
            self.compare(event, member, out);
        }
        let mut draft = std::mem::take(&mut self.draft);
        draft.compare_assignors(self.protocol.as_ref(), record.protocol.as_ref(), event.wall);
        let transition = Transition::new(&self.members, now, record.protocol.as_ref(), &mut self.free);
        transition.add_causes(&mut draft, event.wall);
        self.free.forget_unless(|topic| subscribed(now, topic));
        // A static member that comes back in time starts no new generation. So if nothing else explains this one, its
        // session had expired, unless its last commit is too recent.
        if draft.causes.is_empty() {
            for [former, _] in restarted(&self.members, now).filter(|[it, _]| !self.was_alive(it, record, left)) {
                draft.cause(CauseKind::StaticExpired(Arc::clone(&former.who)), Certainty::Likely, event.wall);
            }
        }
        let before = self.finished.list.back().map(|before| before.ended);
        let took = self.polled.took(event, record.joined_at, before, self.read);
        // The coordinator waits for as long as the most patient member asks it to.
        let patience = self.members.values().filter_map(|member| timeout(member.rebalance_timeout_ms)).max();
        if patience.is_some_and(|patience| took.longest() >= patience) {
            update(&mut draft.gone.list, &mut draft.causes, |_, why| {
                why.outlasted_rebalance();
                true
            });
        }
        let mut rebalance = Rebalance {
            log: Some(event.log),
            from: Some(from),
            to: Some(record.generation),
            missed: u32::try_from(i64::from(record.generation) - i64::from(from) - 1).unwrap_or(0),
            emptied: now.is_empty(),
            ..draft.finish(event.wall, took, transition.moves)
        };
        let change = Change { generation: Some(from), ..transition.change };
        rebalance.cost = self.kind.as_ref().and_then(|kind| change.cost(&rebalance, kind, self.read, self.pace));
        self.finished.push(&event.group, rebalance, out);
    }

    /// Notes how a member of the new generation differs from the one before.
    fn compare(&mut self, event: &Event, member: &TrackedMember, out: &mut Vec<GroupEvent>) {
        let Some(before) = counterpart(&member.who, &self.members) else {
            self.members_known = true;
            return self.arrive(event, &member.who, out);
        };
        if before.who.id != member.who.id {
            self.draft.beside(CauseKind::StaticBack(Arc::clone(&member.who)), event.wall);
        }
        self.draft.compare_subscriptions(before, member, event.wall);
    }

    /// Whether a member committed so shortly before it `left` that its session cannot have expired.
    fn was_alive(&self, member: &TrackedMember, record: &Generation, left: Wall) -> bool {
        let mut departure = record.gone.iter().find(|it| it.member.id == member.who.id).cloned().unwrap_or_default();
        departure.member.session_timeout_ms = departure.member.session_timeout_ms.or(member.session_timeout_ms);
        DepartureEvidence::of(&departure, left.into(), None, false, (&self.defaults, self.kind.as_ref())).was_alive()
    }
}

/// Whether a member subscribes to a topic. A member with an unknown subscription may do so, and counts.
fn subscribed(members: &Roster, topic: &Name) -> bool {
    members.values().any(|known| known.subscription.as_ref().is_none_or(|topics| topics.contains(topic)))
}

/// The group's type according to its record; `None` if the group has had no member yet.
fn kind(record: &Generation) -> Option<GroupKind> {
    match record.protocol_type.raw() {
        "" => None,
        "consumer" => Some(GroupKind::Classic),
        _ => Some(GroupKind::Other(record.protocol_type.clone())),
    }
}
