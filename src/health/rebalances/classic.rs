//! Classic groups. Each generation that synced has a record with all its members, and a rebalance is the difference
//! between two of these records.
//!
//! If the first record is not the group's creation, the history starts there, and the record is not a rebalance. If a
//! generation repeats, a static member came back (`GroupMetadataManager`, KIP-345).

use std::collections::BTreeMap;
use std::sync::Arc;

use super::cause::{CauseKind, Certainty, DepartureEvidence, DepartureTime};
use super::cost::Change;
use super::draft::Draft;
use super::group::{GroupHistory, departure_of};
use super::members::TrackedMember;
use super::moves::{self, Held, Holding};
use super::rebalance::{GroupEvent, GroupEventKind, MemberIdentity, Moves, Rebalance};
use crate::assign::client::is_cooperative;
use crate::model::{Departure, Event, EventMember, Generation, GroupKind, Name, PartitionTable, Wall};

impl GroupHistory {
    pub(super) fn fold_generation(&mut self, event: &Event, record: &Generation, out: &mut Vec<GroupEvent>) {
        let changed_type = kind(record).is_some_and(|kind| self.is_kind(event, &kind, out));
        let now = record.members.iter().map(|member| {
            let held = member.held.as_ref().map(PartitionTable::from);
            (member.id.clone(), TrackedMember { held, settled: true, ..TrackedMember::new(member) })
        });
        let now: BTreeMap<Name, TrackedMember> = now.collect();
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
    fn restarted(&mut self, event: &Event, now: &BTreeMap<Name, TrackedMember>, out: &mut Vec<GroupEvent>) {
        let back: Vec<Arc<MemberIdentity>> = now
            .values()
            .filter(|known| !self.members.contains_key(&known.who.id) && self.same_instance(&known.who).is_some())
            .map(|known| Arc::clone(&known.who))
            .collect();
        if back.is_empty() {
            self.happened(event, GroupEventKind::StaticRestarted(None), out);
        }
        for who in back {
            self.happened(event, GroupEventKind::StaticRestarted(Some(who)), out);
        }
    }

    fn same_instance(&self, who: &MemberIdentity) -> Option<&TrackedMember> {
        who.instance_id.as_ref()?;
        self.members.values().find(|known| known.who.instance_id == who.instance_id)
    }

    fn rebalance(
        &mut self,
        event: &Event,
        record: &Generation,
        from: i32,
        now: &BTreeMap<Name, TrackedMember>,
        out: &mut Vec<GroupEvent>,
    ) {
        self.draft = Draft::default();
        let left = record.joined_at.filter(|joined| *joined <= event.wall).unwrap_or(event.wall);
        let instances: Vec<&Name> = now.values().filter_map(|known| known.who.instance_id.as_ref()).collect();
        let stays = |who: &MemberIdentity| {
            now.contains_key(&who.id) || who.instance_id.as_ref().is_some_and(|instance| instances.contains(&instance))
        };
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
            self.depart(event, &told.unwrap_or_else(|| departure_of(known)), Some(known), gone);
        }
        for departure in unknown {
            self.depart(event, &departure, None, gone);
        }
        for member in &record.members {
            self.compare(event, member, now, out);
        }
        let assignor = |protocol: &Option<Name>| protocol.clone().filter(|protocol| !protocol.is_empty());
        let (was, is) = (assignor(&self.protocol), assignor(&record.protocol));
        if was.is_some() && is.is_some() && was != is {
            self.draft.cause(CauseKind::Assignor { from: was, to: is.clone() }, Certainty::Certain, event.wall);
        }
        let cooperative = is.as_ref().is_some_and(is_cooperative);
        let was_free = self.free.is_handed_out(now.values().map(|known| &known.held));
        let moves = self.handed_over(event, now);
        self.free.forget_unless(|topic| subscribed(now, topic));
        // This is a cause even if there are others, since partitions that were given up must be assigned again.
        let second_round = cooperative && was_free;
        if second_round {
            self.draft.cause(CauseKind::SecondRound, Certainty::Likely, event.wall);
        }
        self.expired(event, record, now, left);
        let before = self.list.back().map(|before| before.ended);
        let took = self.polled.took(event, record.joined_at, before, self.read);
        let ended = event.wall;
        let compare = Change { second_round, ..self.regrouped(record, from, now, ended) }.compare();
        let cost = compare.map(|compare| compare.cost(moves.as_ref(), took, self.pace));
        let draft = std::mem::take(&mut self.draft);
        let rebalance = Rebalance {
            log: Some(event.log),
            began: ended.minus(took.known()),
            ended,
            took,
            from: Some(from),
            to: Some(record.generation),
            missed: u32::try_from(i64::from(record.generation) - i64::from(from) - 1).unwrap_or(0),
            bumps: 0,
            causes: draft.causes,
            beside: draft.beside,
            joined: draft.joined,
            gone: draft.gone,
            moves,
            cost,
            emptied: now.is_empty(),
            partial: false,
        };
        self.push(&event.group, rebalance, out);
    }

    /// The members before and after the rebalance that this record ends.
    fn regrouped<'a>(
        &'a self,
        record: &'a Generation,
        from: i32,
        now: &'a BTreeMap<Name, TrackedMember>,
        ended: Wall,
    ) -> Change<'a> {
        Change {
            before: self.members.values().map(|known| (&*known.who, known.held.as_ref())).collect(),
            now: now.values().collect(),
            generation: Some(from),
            kind: self.kind.as_ref(),
            assignor: record.protocol.as_ref(),
            second_round: false,
            ended,
            read: self.read,
        }
    }

    /// Notes how a member of the new generation differs from the one before.
    fn compare(
        &mut self,
        event: &Event,
        member: &EventMember,
        now: &BTreeMap<Name, TrackedMember>,
        out: &mut Vec<GroupEvent>,
    ) {
        let Some(known) = now.get(&member.id) else { return };
        let who = Arc::clone(&known.who);
        let same = self.members.get(&member.id).or_else(|| self.same_instance(&who)).cloned();
        let Some(before) = same else {
            self.members_known = true;
            self.arrive(event, &who, out);
            return;
        };
        if before.who.id != who.id {
            self.draft.beside(CauseKind::StaticBack(Arc::clone(&who)), event.wall);
        }
        if let Some((added, removed)) = before.resubscribed(known) {
            let kind = CauseKind::Subscription { first: who, members: 1, added, removed };
            self.draft.cause(kind, Certainty::Certain, event.wall);
        }
    }

    /// Adds static members whose session had expired as a likely cause. A static member that comes back in time starts
    /// no new generation. So if nothing else explains this one, its session had expired, unless its last commit is too
    /// recent.
    fn expired(&mut self, event: &Event, record: &Generation, now: &BTreeMap<Name, TrackedMember>, left: Wall) {
        if !self.draft.causes.is_empty() {
            return;
        }
        let mut expired = Vec::new();
        for known in now.values().filter(|known| !self.members.contains_key(&known.who.id)) {
            let Some(before) = self.same_instance(&known.who) else { continue };
            let told = record.gone.iter().find(|departure| departure.member.id == before.who.id).cloned();
            let mut departure = told.unwrap_or_else(|| departure_of(before));
            let member = &mut departure.member;
            member.session_timeout_ms = member.session_timeout_ms.or(before.session_timeout_ms);
            let why = DepartureEvidence::of(&departure, left.into(), None, false, (&self.defaults, self.kind.as_ref()));
            if !why.was_alive() {
                expired.push(Arc::clone(&before.who));
            }
        }
        for who in expired {
            self.draft.cause(CauseKind::StaticExpired(who), Certainty::Likely, event.wall);
        }
    }

    /// The partitions that moved. If a topic has more partitions than before, that is added as a cause. Without any
    /// other cause, a different number of assigned partitions is a likely one.
    fn handed_over(&mut self, event: &Event, now: &BTreeMap<Name, TrackedMember>) -> Option<Moves> {
        let differs = |known: &&TrackedMember, others: &BTreeMap<Name, TrackedMember>| {
            others.get(&known.who.id).is_none_or(|other| other.held != known.held || known.held.is_none())
        };
        let holding = |known: &TrackedMember| -> Holding { (Arc::clone(&known.who), known.held.clone()) };
        let before: Vec<Holding> = self.members.values().filter(|known| differs(known, now)).map(holding).collect();
        let after: Vec<Holding> = now.values().filter(|known| differs(known, &self.members)).map(holding).collect();
        let was = moves::extents(self.members.values().map(|known| &known.held), &self.free);
        let held = Held::Each(now.values().map(TrackedMember::partitions).sum());
        let moves = moves::between(&before, &after, &held, &mut self.free);
        let is = moves::extents(now.values().map(|known| &known.held), &self.free);
        self.draft.resized(was, &is, event.wall);
        moves
    }
}

/// Whether a member subscribes to a topic. A member with an unknown subscription may do so, and counts.
fn subscribed(members: &BTreeMap<Name, TrackedMember>, topic: &Name) -> bool {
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
