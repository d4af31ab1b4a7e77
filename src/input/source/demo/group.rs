//! A simulated group. Its clients join, leave, crash, take too long, consume and commit. `classic` and `epochs` have the
//! two ways in which a coordinator shares out partitions. The real assignors decide who gets what.

use fastrand::Rng;

use super::cast::{GroupRole, Protocol, RACKS};
use super::classic::Classic;
use super::cluster::Cluster;
use super::epochs::Epochs;
use super::ids;
use super::log::CoordinatorLog;
use super::records::{ById, Records, Who};
use super::{TICK, Time};
use crate::assign::{Assignment, Assignor, GroupInput, MemberInput, Protocol as Assigning, TopicInput, TopicPartition};
use crate::input::kafka::records::offsets::OffsetCommitValue;
use crate::input::kafka::records::{Key, OffsetKey, Value};
use crate::model::Name;

/// How much later each member acts than the one before, so that they do not all act at the same time.
const STAGGER: Time = 1000;

pub(super) struct Group {
    pub role: &'static GroupRole,
    pub name: Name,
    /// The protocol that the group has now.
    pub protocol: Protocol,
    /// Indexes into [`Cluster::topics`].
    pub topics: Vec<usize>,
    /// The group's position in each partition, by index in [`Group::topics`].
    pub marks: Vec<Vec<Mark>>,
    pub members: Vec<Member>,
    /// Records per second that each member can process.
    pub speed: i64,
    /// Clients that will join: when, which, and by which protocol.
    pub coming: Vec<(Time, u32, Protocol)>,
    pub classic: Classic,
    pub epochs: Epochs,
}

#[derive(Clone, Copy, Default)]
pub(super) struct Mark {
    pub commit: Option<i64>,
    /// The next offset that the owner reads.
    pub position: i64,
}

/// A client, as long as its coordinator counts it as a member.
pub(super) struct Member {
    pub slot: u32,
    pub id: Name,
    /// The partitions that it reads, including those that it has to give up.
    pub held: Vec<TopicPartition>,
    pub state: Client,
    /// When it last asked for records.
    pub polled: Time,
    /// Classic: whether it has joined the next generation, the one that it is in, and the one before.
    pub joined: bool,
    pub generation: Option<i32>,
    pub joined_from: Option<i32>,
    /// KIP-848: the partitions that it should have, those that it has to give up, its epoch, and whether it waits.
    pub target: Vec<TopicPartition>,
    pub revoking: Vec<TopicPartition>,
    pub epoch: i32,
    pub waits: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Client {
    Works,
    /// It processes one batch until this time. Meanwhile it sends heartbeats, but neither polls nor commits.
    Busy(Time),
    /// It is dead. Its session ends at this time.
    Dead(Time),
}

/// What is around a group.
pub(super) struct Around<'a> {
    pub now: Time,
    pub cluster: &'a Cluster,
    pub log: &'a mut CoordinatorLog,
    pub random: &'a mut Rng,
}

impl Group {
    /// A group that has read everything and has no members yet.
    pub(super) fn new(role: &'static GroupRole, cluster: &Cluster) -> Self {
        let topics = cluster.topics.iter().enumerate().filter(|(_, topic)| role.topics.contains(&topic.role.name));
        let topics: Vec<usize> = topics.map(|(place, _)| place).collect();
        let mark = |end: i64| Mark { commit: Some(end), position: end };
        let marks = topics.iter().map(|place| cluster.topics[*place].logs.iter().map(|log| mark(log.end)).collect());
        Self {
            role,
            name: Name::new(role.name),
            protocol: role.protocol,
            marks: marks.collect(),
            topics,
            members: Vec::new(),
            speed: role.speed,
            coming: Vec::new(),
            classic: Classic::default(),
            epochs: Epochs::default(),
        }
    }

    /// Runs for one tick, which ends at `around.now`.
    pub(super) fn advance(&mut self, around: &mut Around<'_>) {
        self.follow_topics(around);
        self.welcome(around);
        self.lose(around);
        match self.protocol {
            Protocol::Classic => self.regroup(around),
            Protocol::Consumer | Protocol::Share | Protocol::Streams => self.reconcile(around),
            Protocol::Standalone => {}
        }
        for place in 0..self.members.len() {
            if self.members[place].state != Client::Works {
                continue;
            }
            self.members[place].polled = around.now;
            self.consume(place, around.cluster);
            if self.is_due(place, around.now, self.role.commits_every * 1000) {
                self.commit(place, around);
            }
        }
    }

    /// Whether a member does now what it does once in this time.
    pub(super) fn is_due(&self, place: usize, now: Time, every: Time) -> bool {
        (now + Time::from(self.members[place].slot) * STAGGER).rem_euclid(every) < TICK
    }

    /// Topics may have more partitions than before. The consumers of a classic group notice that and join again.
    fn follow_topics(&mut self, around: &mut Around<'_>) {
        let mut grew = false;
        for (marks, place) in self.marks.iter_mut().zip(&self.topics) {
            let logs = &around.cluster.topics[*place].logs;
            grew |= marks.len() < logs.len();
            // `auto.offset.reset=earliest`.
            marks.extend(logs.iter().skip(marks.len()).map(|log| Mark { commit: None, position: log.start }));
        }
        if grew && self.protocol == Protocol::Classic {
            self.disturb(around);
        }
    }

    /// Starts a client. `protocol` is that of its `group.protocol`.
    pub(super) fn start(&mut self, slot: u32, protocol: Protocol, around: &mut Around<'_>) {
        let there = self.members.iter().position(|member| member.slot == slot);
        if let Some(place) = there.filter(|_| self.role.is_static) {
            return self.restart(place, around);
        }
        let id = self.new_id(slot, protocol, around.random);
        self.members.push(Member {
            slot,
            id,
            held: Vec::new(),
            state: Client::Works,
            polled: around.now,
            joined: true,
            generation: None,
            joined_from: None,
            target: Vec::new(),
            revoking: Vec::new(),
            epoch: 0,
            waits: false,
        });
        match self.protocol {
            Protocol::Standalone => self.hold_all(),
            Protocol::Classic if protocol == Protocol::Consumer => self.upgrade(around),
            Protocol::Classic => self.disturb(around),
            Protocol::Consumer | Protocol::Share | Protocol::Streams => self.admit(around),
        }
    }

    /// A static member is back before its session has ended. It has another id, and the same partitions.
    fn restart(&mut self, place: usize, around: &mut Around<'_>) {
        let id = self.new_id(self.members[place].slot, self.protocol, around.random);
        let member = &mut self.members[place];
        (member.id, member.state, member.polled) = (id, Client::Works, around.now);
        let held = member.held.clone();
        self.resume(&held, around.cluster);
        self.write_generation(around);
    }

    /// A new member id. Classic: the client id or instance id, and a UUID. KIP-848: a UUID that the client made.
    fn new_id(&self, slot: u32, protocol: Protocol, random: &mut Rng) -> Name {
        match protocol {
            Protocol::Classic | Protocol::Standalone => {
                Name::new(format!("{}-{}", self.client_id(slot), ids::uuid(random)))
            }
            Protocol::Consumer | Protocol::Share | Protocol::Streams => ids::kafka_uuid(random),
        }
    }

    /// A client closes: it commits and leaves.
    pub(super) fn stop(&mut self, slot: u32, around: &mut Around<'_>) {
        if let Some(place) = self.members.iter().position(|member| member.slot == slot) {
            self.commit(place, around);
            self.leave(place, around);
        }
    }

    /// Something happens to a client.
    pub(super) fn set(&mut self, slot: u32, state: Client) {
        self.members.iter_mut().filter(|member| member.slot == slot).for_each(|member| member.state = state);
    }

    fn welcome(&mut self, around: &mut Around<'_>) {
        let now = around.now;
        let (due, later) = std::mem::take(&mut self.coming).into_iter().partition(|(at, ..)| *at <= now);
        self.coming = later;
        for (_, slot, protocol) in due {
            // A coordinator converts a group only while it is at rest.
            if self.protocol == Protocol::Classic && protocol == Protocol::Consumer && !self.is_at_rest() {
                self.coming.push((now, slot, protocol));
            } else {
                self.start(slot, protocol, around);
            }
        }
    }

    /// Members whose session has ended are removed. One that did not poll in time leaves, and joins again later.
    fn lose(&mut self, around: &mut Around<'_>) {
        let longest = self.role.longest_poll * 1000;
        for place in (0..self.members.len()).rev() {
            let Member { slot, state, polled, .. } = self.members[place];
            match state {
                Client::Dead(end) if around.now >= end => self.leave(place, around),
                Client::Busy(until) if around.now >= until => self.members[place].state = Client::Works,
                Client::Busy(until) if around.now - polled >= longest => {
                    self.coming.push((until, slot, self.protocol));
                    self.leave(place, around);
                }
                _ => {}
            }
        }
    }

    fn leave(&mut self, place: usize, around: &mut Around<'_>) {
        let member = self.members.remove(place);
        match self.protocol {
            Protocol::Classic => self.disturb(around),
            Protocol::Consumer | Protocol::Share | Protocol::Streams => self.dismiss(&member, around),
            Protocol::Standalone => {}
        }
    }

    fn hold_all(&mut self) {
        let topics = self.marks.iter().enumerate();
        let all = topics.flat_map(|(topic, marks)| {
            (0..marks.len()).map(move |number| TopicPartition { topic: topic as u32, partition: number as u32 })
        });
        let all: Vec<TopicPartition> = all.collect();
        self.members.iter_mut().for_each(|member| member.held.clone_from(&all));
    }

    /// Runs the group's assignor.
    pub(super) fn assign(&self, cluster: &Cluster) -> Assignment {
        let protocol = match self.protocol {
            Protocol::Classic => Assigning::Classic,
            Protocol::Share => Assigning::Share,
            _ => Assigning::Consumer,
        };
        // A group that was converted has the coordinator's default.
        let assignor = Assignor::of_group(protocol, self.role.assignor).filter(|_| self.protocol == self.role.protocol);
        assignor.unwrap_or(Assignor::Uniform).assign(&self.input(cluster)).unwrap_or_default()
    }

    fn input(&self, cluster: &Cluster) -> GroupInput {
        let topic = |place: &usize| {
            let topic = &cluster.topics[*place];
            let (name, partitions) = (topic.name.clone(), Some(topic.logs.len() as u32));
            TopicInput { name, id: Some(topic.id), partitions, ..TopicInput::default() }
        };
        let member = |member: &Member| MemberInput {
            id: member.id.clone(),
            instance_id: self.role.is_static.then(|| Name::new(self.client_id(member.slot))),
            topics: (0..self.topics.len() as u32).collect(),
            owned: if self.protocol == Protocol::Classic { member.held.clone() } else { member.target.clone() },
            generation: member.generation,
            ..MemberInput::default()
        };
        GroupInput {
            members: self.members.iter().map(member).collect(),
            topics: self.topics.iter().map(topic).collect(),
            ..GroupInput::default()
        }
    }

    /// Sets the partitions of a member.
    pub(super) fn take(&mut self, place: usize, mut partitions: Vec<TopicPartition>, cluster: &Cluster) {
        partitions.sort_unstable();
        let before = std::mem::replace(&mut self.members[place].held, partitions.clone());
        partitions.retain(|tp| !before.contains(tp));
        self.resume(&partitions, cluster);
    }

    /// A client begins to read these partitions where the group has committed, so it may read some records again.
    fn resume(&mut self, partitions: &[TopicPartition], cluster: &Cluster) {
        for tp in partitions {
            let log = &cluster.topics[self.topics[tp.topic as usize]].logs[tp.partition as usize];
            let mark = &mut self.marks[tp.topic as usize][tp.partition as usize];
            mark.position = mark.commit.unwrap_or(log.start);
        }
    }

    /// Reads for one tick. Every partition with records left gets an equal share of the member's speed.
    fn consume(&mut self, place: usize, cluster: &Cluster) {
        let mut waiting: Vec<(i64, TopicPartition)> = Vec::new();
        for tp in &self.members[place].held {
            let log = &cluster.topics[self.topics[tp.topic as usize]].logs[tp.partition as usize];
            let mark = &mut self.marks[tp.topic as usize][tp.partition as usize];
            // Skip what retention has deleted.
            mark.position = mark.position.max(log.start);
            let left = log.readable(self.role.reads_committed) - mark.position;
            if left > 0 && cluster.hung.is_none_or(|broker| log.leader != Some(broker)) {
                waiting.push((left, *tp));
            }
        }
        waiting.sort_unstable();
        let mut budget = self.speed * TICK / 1000;
        for (place, (left, tp)) in waiting.iter().enumerate() {
            let read = (*left).min(budget / (waiting.len() - place) as i64);
            budget -= read;
            self.marks[tp.topic as usize][tp.partition as usize].position += read;
        }
    }

    pub(super) fn commit(&mut self, place: usize, around: &mut Around<'_>) {
        if self.protocol == Protocol::Share {
            return self.acknowledge(around);
        }
        for tp in &self.members[place].held {
            let topic = &around.cluster.topics[self.topics[tp.topic as usize]];
            let mark = &mut self.marks[tp.topic as usize][tp.partition as usize];
            mark.commit = Some(mark.position);
            let key = OffsetKey { group: self.name.clone(), topic: topic.name.clone(), partition: tp.partition as i32 };
            let value = OffsetCommitValue {
                offset: mark.position,
                leader_epoch: Some(0),
                metadata: Name::default(),
                commit_timestamp: around.log.wall(around.now).0,
                expire_timestamp: None,
                topic_id: Some(topic.id),
            };
            around.log.write(around.now, (Key::OffsetCommit(key), Some(Value::OffsetCommit(value))));
        }
    }

    pub(super) fn client_id(&self, slot: u32) -> String {
        format!("{}-{}", self.role.client, slot + 1)
    }

    pub(super) fn who(&self, member: &Member) -> Who {
        let client = Name::new(self.client_id(member.slot));
        // The third part of the address is the group's place in the alphabet of the cast.
        let net = super::cast::GROUPS.iter().position(|role| role.name == self.role.name).unwrap_or(0) + 1;
        let has_rack = self.protocol == Protocol::Consumer;
        Who {
            id: member.id.clone(),
            instance: self.role.is_static.then(|| client.clone()),
            client,
            host: Name::new(format!("/10.0.{net}.{}", 17 + member.slot)),
            rack: has_rack.then(|| Name::new(RACKS[member.slot as usize % RACKS.len()])),
            longest_poll_ms: (self.role.longest_poll * 1000) as i32,
        }
    }

    pub(super) fn topic_names(&self, cluster: &Cluster) -> Vec<Name> {
        self.topics.iter().map(|place| cluster.topics[*place].name.clone()).collect()
    }

    /// The same partitions by topic id.
    pub(super) fn by_id(&self, partitions: &[TopicPartition], cluster: &Cluster) -> ById {
        let mut sorted = partitions.to_vec();
        sorted.sort_unstable();
        let topic = |same: &[TopicPartition]| {
            let topic = &cluster.topics[self.topics[same[0].topic as usize]];
            (topic.id, same.iter().map(|tp| tp.partition as i32).collect())
        };
        sorted.chunk_by(|a, b| a.topic == b.topic).map(topic).collect()
    }

    pub(super) fn records(&self) -> Records<'_> {
        Records { protocol: self.protocol, group: &self.name }
    }
}
