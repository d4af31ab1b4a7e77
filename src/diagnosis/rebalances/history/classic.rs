//! Classic groups. Each generation that synced has a record with all its members, and a rebalance is the difference
//! between two of these records.
//!
//! If the first record is not the group's creation, the history starts there, and the record is not a rebalance. If a
//! generation repeats, a static member came back (`GroupMetadataManager`, KIP-345).

use std::sync::Arc;

use super::draft::PendingRebalance;
use super::finished::update_departure_evidence;
use super::group::GroupHistory;
use super::members::{MembersById, TrackedMember, find_same_member, restarted_static_members};
use super::transition::AssignmentTransition;
use crate::diagnosis::rebalances::cause::{DepartureTime, timeout_from_millis};
use crate::diagnosis::rebalances::cost::MembersBeforeAndAfter;
use crate::diagnosis::rebalances::{
    CauseKind, Certainty, DepartureEvidence, GroupEvent, GroupEventKind, MemberIdentity, Rebalance,
};
use crate::model::{Departure, Event, Generation, GroupKind, Name, PartitionTable, Wall};

impl GroupHistory {
    pub(super) fn apply_generation(&mut self, event: &Event, record: &Generation, out: &mut Vec<GroupEvent>) {
        let changed_type = group_kind_of(record).is_some_and(|kind| self.update_kind(event, &kind, out));
        let now = record.members.iter().map(|member| {
            let assigned = member.held.as_ref().map(PartitionTable::from);
            (member.id.clone(), TrackedMember { assigned, has_reconciled: true, ..TrackedMember::new(member) })
        });
        let now: MembersById = now.collect();
        let creation = record.generation == 0 && record.members.is_empty();
        let begins_here = self.covers_group_creation || (record.generation == 1 && self.missing_events_until.is_none());
        match self.generation {
            None if creation => self.record_non_rebalance_event(event, GroupEventKind::Created, out),
            None if begins_here => self.record_classic_rebalance(event, record, 0, &now, out),
            // Earlier records are compacted, or lagtop starts to read here.
            None => {}
            Some(last) if record.generation > last => self.record_classic_rebalance(event, record, last, &now, out),
            Some(last) if record.generation == last && changed_type => {}
            Some(last) if record.generation == last => self.report_static_restarts(event, &now, out),
            // The group was deleted and created again, and the tombstone is compacted away.
            Some(_) => {
                self.unassigned.clear();
                self.covers_group_creation = false;
            }
        }
        if !changed_type {
            self.left_during_downgrade_to_classic.clear();
        }
        self.covers_group_creation |= creation || (self.generation.is_none() && record.generation == 1);
        self.knows_all_members = true;
        self.generation = Some(record.generation);
        self.classic_assignor.clone_from(&record.protocol);
        let leaving = std::mem::replace(&mut self.members, now);
        if changed_type {
            // Members that left with the change of type still belong to this generation. The next record ends it.
            for id in self
                .left_during_downgrade_to_classic
                .keys()
                .filter(|id| !self.members.contains_key(*id))
                .cloned()
                .collect::<Vec<_>>()
            {
                self.members.extend(leaving.get(&id).map(|known| (id, known.clone())));
            }
        }
        if self.members.is_empty() {
            self.unassigned.clear();
        }
    }

    /// Reports the static members that came back under a new member id within the same generation.
    fn report_static_restarts(&mut self, event: &Event, now: &MembersById, out: &mut Vec<GroupEvent>) {
        let back: Vec<_> =
            restarted_static_members(&self.members, now).map(|[_, member]| Arc::clone(&member.who)).collect();
        if back.is_empty() {
            self.record_non_rebalance_event(event, GroupEventKind::StaticRestarted(None), out);
        }
        for who in back {
            self.record_non_rebalance_event(event, GroupEventKind::StaticRestarted(Some(who)), out);
        }
    }

    fn record_classic_rebalance(
        &mut self,
        event: &Event,
        record: &Generation,
        from: i32,
        now: &MembersById,
        out: &mut Vec<GroupEvent>,
    ) {
        self.pending_rebalance = PendingRebalance::default();
        let left = record.joined_at.filter(|joined| *joined <= event.wall).unwrap_or(event.wall);
        let stays = |who: &MemberIdentity| find_same_member(who, now).is_some();
        let known: Vec<TrackedMember> = self.members.values().filter(|known| !stays(&known.who)).cloned().collect();
        let unknown = |departure: &&Departure| {
            let who = MemberIdentity::from(&departure.member);
            !self.members.contains_key(&who.id) && !stays(&who)
        };
        let unknown: Vec<Departure> = record.gone.iter().filter(unknown).cloned().collect();
        let gone = DepartureTime { left_with_others: known.len() + unknown.len() > 1, ..left.into() };
        for known in &known {
            let recorded = record.gone.iter().find(|departure| departure.member.id == known.who.id).cloned();
            let recorded = recorded.or_else(|| self.left_during_downgrade_to_classic.remove(&known.who.id));
            self.record_departure(event, &recorded.unwrap_or_default(), Some(known), gone);
        }
        for departure in unknown {
            self.record_departure(event, &departure, None, gone);
        }
        for member in record.members.iter().filter_map(|member| now.get(&member.id)) {
            self.record_member_join_or_change(event, member, out);
        }
        let mut draft = std::mem::take(&mut self.pending_rebalance);
        draft.add_cause_if_assignor_changed(self.classic_assignor.as_ref(), record.protocol.as_ref(), event.wall);
        let transition = AssignmentTransition::new(&self.members, now, record.protocol.as_ref(), &mut self.unassigned);
        transition.add_causes(&mut draft, event.wall);
        self.unassigned.retain_topics(|topic| may_have_subscriber(now, topic));
        // A static member that comes back in time starts no new generation. So if nothing else explains this one, its
        // session had expired, unless its last commit is too recent.
        if draft.causes.is_empty() {
            for [former, _] in restarted_static_members(&self.members, now)
                .filter(|[former, _]| !self.left_before_session_could_expire(former, record, left))
            {
                draft.add_cause(CauseKind::StaticExpired(Arc::clone(&former.who)), Certainty::Likely, event.wall);
            }
        }
        let before = self.finished_rebalances.list.back().map(|before| before.ended);
        let took = self.polled.classic_rebalance_duration(event, record.joined_at, before, self.last_read_at);
        // The coordinator waits for as long as the most patient member asks it to.
        let patience =
            self.members.values().filter_map(|member| timeout_from_millis(member.rebalance_timeout_ms)).max();
        if patience.is_some_and(|patience| took.duration_plus_error_margin() >= patience) {
            update_departure_evidence(&mut draft.departed.list, &mut draft.causes, |_, why| {
                why.record_rebalance_timeout();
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
        let change = MembersBeforeAndAfter { generation_before: Some(from), ..transition.members };
        rebalance.cost = self
            .kind
            .as_ref()
            .and_then(|kind| change.rebalance_cost(&rebalance, kind, self.last_read_at, self.last_stable_rates));
        self.finished_rebalances.push(&event.group, rebalance, out);
    }

    /// Compares a member of the new generation with the previous generation, and records in the pending rebalance
    /// whether the member joined, restarted, or changed its subscription.
    fn record_member_join_or_change(&mut self, event: &Event, member: &TrackedMember, out: &mut Vec<GroupEvent>) {
        let Some(before) = find_same_member(&member.who, &self.members) else {
            self.knows_all_members = true;
            return self.record_join(event, &member.who, out);
        };
        if before.who.id != member.who.id {
            self.pending_rebalance.add_non_triggering_event(CauseKind::StaticBack(Arc::clone(&member.who)), event.wall);
        }
        self.pending_rebalance.add_cause_if_subscription_changed(before, member, event.wall);
    }

    /// Whether a member's last commit was so recent that its session cannot have expired. `left` is when the member
    /// left the group.
    fn left_before_session_could_expire(&self, member: &TrackedMember, record: &Generation, left: Wall) -> bool {
        let mut departure =
            record.gone.iter().find(|gone| gone.member.id == member.who.id).cloned().unwrap_or_default();
        departure.member.session_timeout_ms = departure.member.session_timeout_ms.or(member.session_timeout_ms);
        DepartureEvidence::from_departure(
            &departure,
            left.into(),
            None,
            false,
            (&self.broker_defaults, self.kind.as_ref()),
        )
        .left_before_session_could_expire()
    }
}

/// Whether any member subscribes to the topic. A member with an unknown subscription counts as a subscriber.
fn may_have_subscriber(members: &MembersById, topic: &Name) -> bool {
    members.values().any(|known| known.subscription.as_ref().is_none_or(|topics| topics.contains(topic)))
}

/// The group's type according to a generation's record; `None` if the group has had no member yet.
fn group_kind_of(record: &Generation) -> Option<GroupKind> {
    match record.protocol_type.raw() {
        "" => None,
        "consumer" => Some(GroupKind::Classic),
        _ => Some(GroupKind::Other(record.protocol_type.clone())),
    }
}
