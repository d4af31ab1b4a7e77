//! The classic protocol. A change makes all members join again, and then the leader's assignment is handed out. With an
//! eager assignor, members give up all partitions before they join. With a cooperative one they keep them, and those that
//! have to give up some join a second time.

use super::Time;
use super::cluster::Cluster;
use super::group::{Around, Client, Group, Member};
use crate::assign::TopicPartition;
use crate::input::kafka::records::classic::{GroupMetadataValue, MemberMetadata};
use crate::input::kafka::records::{Bytes, GroupKey, Key, Value};
use crate::model::Name;

/// Members learn of a rebalance with their next heartbeat.
const HEARTBEAT: Time = 3000;
/// How long the leader and the coordinator need to hand out an assignment.
const SYNC: Time = 500;
/// `group.initial.rebalance.delay.ms`.
const FIRST: Time = 3000;

#[derive(Default)]
pub(super) struct Classic {
    pub generation: i32,
    pub phase: Phase,
    /// When all members had joined the generation.
    joined_at: Time,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Phase {
    #[default]
    Stable,
    /// PreparingRebalance, at least until this time.
    Joining(Time),
    /// CompletingRebalance, until this time.
    Syncing(Time),
}

impl Group {
    pub(super) fn is_at_rest(&self) -> bool {
        self.classic.phase == Phase::Stable
    }

    fn is_cooperative(&self) -> bool {
        self.role.assignor == "cooperative-sticky"
    }

    /// Starts a rebalance, because a member came, left or saw new partitions.
    pub(super) fn disturb(&mut self, around: &mut Around<'_>) {
        if self.members.is_empty() {
            (self.classic.phase, self.classic.joined_at) = (Phase::Stable, around.now);
            self.classic.generation += 1;
            return self.write_generation(around);
        }
        if matches!(self.classic.phase, Phase::Joining(_)) {
            return;
        }
        for member in &mut self.members {
            member.joined = member.generation.is_none();
        }
        let delay = if self.members.iter().all(|member| member.joined) { FIRST } else { 0 };
        self.classic.phase = Phase::Joining(around.now + delay);
    }

    /// Goes on with a rebalance.
    pub(super) fn regroup(&mut self, around: &mut Around<'_>) {
        match self.classic.phase {
            Phase::Joining(until) => {
                for place in 0..self.members.len() {
                    let Member { state, joined, .. } = self.members[place];
                    if state == Client::Works && !joined && self.is_due(place, around.now, HEARTBEAT) {
                        self.join_again(place, around);
                    }
                }
                if around.now >= until && self.members.iter().all(|member| member.joined) {
                    (self.classic.phase, self.classic.joined_at) = (Phase::Syncing(around.now + SYNC), around.now);
                }
            }
            Phase::Syncing(until) if around.now >= until => self.sync(around),
            Phase::Stable | Phase::Syncing(_) => {}
        }
    }

    fn join_again(&mut self, place: usize, around: &mut Around<'_>) {
        self.commit(place, around);
        let is_cooperative = self.is_cooperative();
        let member = &mut self.members[place];
        if !is_cooperative {
            member.held.clear();
        }
        (member.joined, member.joined_from) = (true, member.generation);
    }

    /// Ends a rebalance and hands out its assignment.
    fn sync(&mut self, around: &mut Around<'_>) {
        self.classic.phase = Phase::Stable;
        self.classic.generation += 1;
        let before: Vec<Vec<TopicPartition>> = self.members.iter().map(|member| member.held.clone()).collect();
        let mut again = false;
        for (place, mut target) in self.assign(around.cluster).members.into_iter().enumerate() {
            if before[place].iter().any(|tp| !target.contains(tp)) {
                self.commit(place, around);
                again = true;
            }
            // Partitions that another member still has are assigned in the next round.
            let others = || before.iter().enumerate().filter(|(other, _)| *other != place).map(|(_, held)| held);
            target.retain(|tp| !others().any(|held| held.contains(tp)));
            self.take(place, target, around.cluster);
            self.members[place].generation = Some(self.classic.generation);
        }
        self.write_generation(around);
        if again {
            self.disturb(around);
        }
    }

    /// Writes the record of the current generation.
    pub(super) fn write_generation(&mut self, around: &mut Around<'_>) {
        let is_empty = self.members.is_empty();
        let value = GroupMetadataValue {
            protocol_type: Name::new("consumer"),
            generation: self.classic.generation,
            protocol: (!is_empty).then(|| Name::new(self.role.assignor)),
            leader: self.members.first().map(|member| member.id.clone()),
            current_state_timestamp: Some(around.log.wall(self.classic.joined_at).0),
            members: self.members.iter().map(|member| self.metadata(member, around.cluster)).collect(),
        };
        let key = Key::GroupMetadata(GroupKey { group: self.name.clone() });
        around.log.write(around.now, (key, Some(Value::GroupMetadata(value))));
    }

    fn metadata(&self, member: &Member, cluster: &Cluster) -> MemberMetadata {
        let who = self.who(member);
        let topic = |place: usize| cluster.topics[self.topics[place]].role.name;
        let mut subscription = Wire::new();
        subscription.count(self.topics.len());
        (0..self.topics.len()).for_each(|place| subscription.text(topic(place)));
        // No user data, no owned partitions, and no rack. The generation is -1 for a new member.
        subscription.number(-1);
        subscription.count(0);
        subscription.number(member.joined_from.unwrap_or(-1));
        subscription.0.extend((-1i16).to_be_bytes());
        let mut assignment = Wire::new();
        let topics = member.held.chunk_by(|a, b| a.topic == b.topic);
        assignment.count(topics.clone().count());
        for same in topics {
            assignment.text(topic(same[0].topic as usize));
            assignment.count(same.len());
            for tp in same {
                assignment.number(tp.partition as i32);
            }
        }
        assignment.number(-1);
        MemberMetadata {
            member_id: who.id,
            group_instance_id: who.instance,
            client_id: who.client,
            client_host: who.host,
            rebalance_timeout: Some(who.longest_poll_ms),
            session_timeout: (self.role.session * 1000) as i32,
            subscription: Bytes(subscription.0),
            assignment: Bytes(assignment.0),
        }
    }
}

/// What consumers send each other (`ConsumerProtocolSubscription` and `ConsumerProtocolAssignment`, version 3).
struct Wire(Vec<u8>);

impl Wire {
    fn new() -> Self {
        Self(3i16.to_be_bytes().to_vec())
    }

    fn number(&mut self, number: i32) {
        self.0.extend(number.to_be_bytes());
    }

    fn count(&mut self, count: usize) {
        self.number(count as i32);
    }

    fn text(&mut self, text: &str) {
        self.0.extend((text.len() as i16).to_be_bytes());
        self.0.extend(text.as_bytes());
    }
}
