//! KIP-848, share and streams groups. The coordinator computes a target assignment for each group epoch, and the members
//! reconcile with it one by one, at their heartbeats (`CurrentAssignmentBuilder`).

use super::cast::Protocol;
use super::group::{Around, Client, Group, Member};
use super::records::Current;
use super::{TICK, Time};
use crate::assign::TopicPartition;
use crate::input::kafka::records::consumer_group::ClassicMemberMetadata;
use crate::input::kafka::records::share_state::{
    Key as ShareKey, SharePartitionKey, ShareSnapshotValue, Value as ShareValue,
};
use crate::input::kafka::records::{GroupKey, Key};

/// `group.consumer.heartbeat.interval.ms`.
const HEARTBEAT: Time = 5000;
/// `group.consumer.assignment.interval.ms`.
const ASSIGNMENTS: Time = 1000;

#[derive(Default)]
pub(super) struct Epochs {
    /// The group epoch, and the one that the target assignment is for.
    pub group: i32,
    assigned: i32,
    assigned_at: Option<Time>,
    /// The stored group hash, and `Cluster::version` when it was computed.
    hash: i64,
    version: u64,
}

impl Group {
    /// A new member has joined.
    pub(super) fn admit(&mut self, around: &mut Around<'_>) {
        if self.epochs.group == 0 && self.protocol == Protocol::Streams {
            let topology = self.records().topology(self.topic_names(around.cluster));
            around.log.write(around.now, topology);
        }
        let Some(member) = self.members.last() else { return };
        let record = self.records().member(&self.who(member), self.topic_names(around.cluster), None);
        around.log.write(around.now, record);
        self.bump(around);
        self.reconcile(around);
        self.heartbeat(self.members.len() - 1, around);
    }

    /// A member has left.
    pub(super) fn dismiss(&mut self, member: &Member, around: &mut Around<'_>) {
        self.records().gone(&member.id).into_iter().for_each(|record| around.log.write(around.now, record));
        self.bump(around);
    }

    /// Starts a new group epoch.
    fn bump(&mut self, around: &mut Around<'_>) {
        self.epochs.group += 1;
        self.epochs.version = around.cluster.version;
        self.epochs.hash = if self.members.is_empty() { 0 } else { around.cluster.hash(&self.topics) };
        let record = self.records().epoch(self.epochs.group, self.epochs.hash);
        around.log.write(around.now, record);
    }

    /// Computes the assignment of a new epoch, and lets the members send their heartbeats.
    pub(super) fn reconcile(&mut self, around: &mut Around<'_>) {
        let is_due = self.epochs.assigned_at.is_none_or(|at| around.now - at >= ASSIGNMENTS);
        if self.epochs.group > self.epochs.assigned && is_due {
            self.retarget(around);
        }
        for place in 0..self.members.len() {
            let Member { state, ref revoking, .. } = self.members[place];
            // A client that has given up partitions says so at once.
            let every = if revoking.is_empty() { HEARTBEAT } else { 2 * TICK };
            if state == Client::Works && self.is_due(place, around.now, every) {
                self.heartbeat(place, around);
            }
        }
    }

    fn retarget(&mut self, around: &mut Around<'_>) {
        let plan = self.assign(around.cluster);
        for (place, mut target) in plan.members.into_iter().enumerate() {
            target.sort_unstable();
            if self.members[place].target != target || self.members[place].epoch == 0 {
                let record = self.records().target(&self.members[place].id, &self.by_id(&target, around.cluster));
                around.log.write(around.now, record);
            }
            self.members[place].target = target;
        }
        (self.epochs.assigned, self.epochs.assigned_at) = (self.epochs.group, Some(around.now));
        let record = self.records().assigned(self.epochs.assigned, around.log.wall(around.now));
        around.log.write(around.now, record);
    }

    /// A heartbeat of one member. The coordinator compares the metadata hash and returns the assignment.
    fn heartbeat(&mut self, place: usize, around: &mut Around<'_>) {
        if self.epochs.version != around.cluster.version {
            self.epochs.version = around.cluster.version;
            if around.cluster.hash(&self.topics) != self.epochs.hash {
                self.bump(around);
            }
        }
        let gives_up = !self.members[place].revoking.is_empty();
        if gives_up {
            self.commit(place, around);
            let Member { held, revoking, .. } = &mut self.members[place];
            held.retain(|tp| !revoking.contains(tp));
            revoking.clear();
        }
        let Member { epoch: previous, waits, ref held, ref target, .. } = self.members[place];
        if previous == self.epochs.assigned && !waits && !gives_up {
            return;
        }
        let extra: Vec<TopicPartition> = held.iter().copied().filter(|tp| !target.contains(tp)).collect();
        if extra.is_empty() || self.protocol == Protocol::Share {
            let is_taken = |tp: &TopicPartition| {
                let others = self.members.iter().enumerate().filter(|(other, _)| *other != place);
                self.protocol != Protocol::Share && others.into_iter().any(|(_, other)| other.held.contains(tp))
            };
            let (taken, free): (Vec<_>, Vec<_>) = target.iter().copied().partition(is_taken);
            self.take(place, free, around.cluster);
            self.members[place].waits = !taken.is_empty();
            self.members[place].epoch = self.epochs.assigned;
        } else {
            // It keeps its epoch until it has given up what others should get.
            self.members[place].revoking = extra;
        }
        self.write_current(place, previous, around);
    }

    fn write_current(&self, place: usize, previous: i32, around: &mut Around<'_>) {
        let Member { held, revoking, epoch, waits, id, .. } = &self.members[place];
        let kept: Vec<TopicPartition> = held.iter().copied().filter(|tp| !revoking.contains(tp)).collect();
        let state = if revoking.is_empty() { i8::from(*waits) * 2 } else { 1 };
        let current = Current {
            epoch: *epoch,
            previous,
            state,
            assigned: self.by_id(&kept, around.cluster),
            revoking: self.by_id(revoking, around.cluster),
        };
        around.log.write(around.now, self.records().current(id, &current));
    }

    /// The first KIP-848 client has joined a classic group. The coordinator converts the group in one batch, and the
    /// other members go on with the classic protocol.
    pub(super) fn upgrade(&mut self, around: &mut Around<'_>) {
        let Some(new) = self.members.pop() else { return };
        around.log.write(around.now, (Key::GroupMetadata(GroupKey { group: self.name.clone() }), None));
        self.protocol = Protocol::Consumer;
        let epoch = self.classic.generation;
        let (hash, version) = (around.cluster.hash(&self.topics), around.cluster.version);
        self.epochs = Epochs { group: epoch, assigned: epoch, assigned_at: None, hash, version };
        for member in &mut self.members {
            member.epoch = epoch;
            member.target.clone_from(&member.held);
        }
        self.write_converted(around);
        self.members.push(new);
        self.admit(around);
    }

    fn write_converted(&self, around: &mut Around<'_>) {
        let Around { now, cluster, log, .. } = around;
        let (records, now) = (self.records(), *now);
        let session_timeout_ms = (self.role.session * 1000) as i32;
        for member in &self.members {
            let classic = ClassicMemberMetadata { session_timeout_ms, supported_protocols: Vec::new() };
            log.write(now, records.member(&self.who(member), self.topic_names(cluster), Some(classic)));
        }
        log.write(now, records.epoch(self.epochs.group, self.epochs.hash));
        for member in &self.members {
            log.write(now, records.target(&member.id, &self.by_id(&member.target, cluster)));
        }
        log.write(now, records.assigned(self.epochs.assigned, log.wall(now)));
        for place in 0..self.members.len() {
            self.write_current(place, self.epochs.group, around);
        }
    }

    /// The share coordinator stores how far the group has read.
    pub(super) fn acknowledge(&mut self, around: &mut Around<'_>) {
        for (marks, place) in self.marks.iter_mut().zip(&self.topics) {
            let topic = &around.cluster.topics[*place];
            for (partition, mark) in (0..).zip(marks) {
                mark.commit = Some(mark.position);
                let key = SharePartitionKey { group: self.name.clone(), topic_id: topic.id, partition };
                let wall = around.log.wall(around.now).0;
                let value = ShareSnapshotValue {
                    snapshot_epoch: 0,
                    state_epoch: 0,
                    leader_epoch: 0,
                    start_offset: Some(mark.position),
                    create_timestamp: wall,
                    write_timestamp: wall,
                    state_batches: Vec::new(),
                    delivery_complete_count: Some(0),
                };
                around.log.write_share(around.now, ShareKey::ShareSnapshot(key), ShareValue::ShareSnapshot(value));
            }
        }
    }
}
