//! One group in the coordinator log: what each record changes, and the events that follow from it.

use std::collections::BTreeMap;
use std::time::Duration;

use super::membership::{Classic, LogMember, OwnedSince};
use super::topics::{Held, TopicNames};
use crate::input::kafka::records::streams_group::StreamsGroupTopologyValue;
use crate::input::kafka::records::{Key, Value};
use crate::model::{Commit, CommitTable, Departure, EventMember, GroupKind, Name, Wall, What};

/// How soon another member commits the partitions of one that left. The remaining members first join again, and Java
/// consumers then commit every 5 s (`auto.commit.interval.ms`).
const WENT_ON: Duration = Duration::from_secs(15);

/// The number of records that were read live. It tells whether a record arrived before or after a request was sent.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Sequence(pub(super) u64);

/// What the log says about one group.
#[derive(Debug, Default)]
pub(crate) struct LogGroup {
    /// The partition of the log that has its records, or `None` if none was read.
    pub partition: Option<i32>,
    /// The newest live record about its members, and the newest live commit.
    pub members_changed: Sequence,
    pub commits_changed: Sequence,
    /// Whether one of its records could not be decoded.
    pub undecodable: bool,
    /// Whether its partition was read from the first record.
    pub complete: bool,
    pub kind: GroupKind,
    pub(super) classic: Option<Classic>,
    pub epoch: Option<i32>,
    pub hash: Option<i64>,
    pub assignment_epoch: Option<i32>,
    pub(super) members: BTreeMap<Name, LogMember>,
    /// Topics that each regex matched.
    pub regexes: BTreeMap<Name, Vec<Name>>,
    pub topology: Option<StreamsGroupTopologyValue>,
    /// Streams groups: the topology epoch for which the coordinator found all topics, as of the newest group epoch.
    pub validated_topology: Option<i32>,
    pub commits: CommitTable,
    /// Whether a poll has filled in what lies before the part of the log that was read.
    pub backfilled: bool,
    /// The partitions that the last event names by topic id.
    pub named_by_id: Option<Held>,
    /// Since when it has no members, if a record has that.
    pub empty_since: Option<Wall>,
    /// Members that left a short while ago, when no log end offset was known.
    pub(super) departed: Vec<RecentDeparture>,
}

/// A member that left, and the commits of its partitions.
#[derive(Debug)]
pub(super) struct RecentDeparture {
    id: Name,
    wall: Wall,
    commits: BTreeMap<(Name, i32), i64>,
}

/// What is needed to apply a record, besides the group.
pub(super) struct Surroundings<'a> {
    pub names: &'a TopicNames,
    /// Log end offsets, where they are known.
    pub end: &'a dyn Fn(&Name, i32) -> Option<i64>,
    /// When the record was written.
    pub wall: Wall,
}

impl LogGroup {
    /// Applies one record. Returns the event that follows from it.
    pub(super) fn apply(&mut self, key: &Key, value: Option<Value>, around: &Surroundings<'_>) -> Option<What> {
        match (key, value) {
            (Key::OffsetCommit(key) | Key::LegacyOffsetCommit(key), value) => {
                let commit = match value {
                    Some(Value::OffsetCommit(value) | Value::LegacyOffsetCommit(value)) => {
                        value.next_offset().map(|offset| Commit {
                            offset,
                            leader_epoch: value.leader_epoch,
                            committed_at: Some(around.wall),
                        })
                    }
                    _ => None,
                };
                self.commit(&key.topic, key.partition, commit, around.wall)
            }
            (Key::GroupMetadata(_), Some(Value::GroupMetadata(value))) => Some(self.generation(value, around)),
            (Key::GroupMetadata(_), None) => self.classic.take().is_some().then_some(What::GroupGone),
            (Key::ConsumerGroupMetadata(_), Some(Value::ConsumerGroupMetadata(value))) => {
                Some(self.bumped(GroupKind::Consumer, value.epoch, value.metadata_hash))
            }
            (Key::ShareGroupMetadata(_), Some(Value::ShareGroupMetadata(value))) => {
                Some(self.bumped(GroupKind::Share, value.epoch, value.metadata_hash))
            }
            (Key::StreamsGroupMetadata(_), Some(Value::StreamsGroupMetadata(value))) => {
                self.validated_topology = value.validated_topology_epoch.filter(|epoch| *epoch >= 0);
                Some(self.bumped(GroupKind::Streams, value.epoch, value.metadata_hash))
            }
            (Key::ConsumerGroupMetadata(_) | Key::ShareGroupMetadata(_) | Key::StreamsGroupMetadata(_), None) => {
                self.epoch = None;
                self.assignment_epoch = None;
                self.hash = None;
                self.members.clear();
                Some(What::GroupGone)
            }
            (
                Key::ConsumerGroupTargetAssignmentMetadata(_)
                | Key::ShareGroupTargetAssignmentMetadata(_)
                | Key::StreamsGroupTargetAssignmentMetadata(_),
                Some(
                    Value::ConsumerGroupTargetAssignmentMetadata(value)
                    | Value::ShareGroupTargetAssignmentMetadata(value)
                    | Value::StreamsGroupTargetAssignmentMetadata(value),
                ),
            ) => {
                self.assignment_epoch = Some(value.assignment_epoch);
                Some(What::AssignmentEpoch { epoch: value.assignment_epoch })
            }
            (Key::ConsumerGroupRegularExpression(key), value) => {
                match value {
                    Some(Value::ConsumerGroupRegularExpression(value)) => {
                        self.regexes.insert(key.regular_expression.clone(), value.topics);
                    }
                    _ => _ = self.regexes.remove(&key.regular_expression),
                }
                None
            }
            (Key::StreamsGroupTopology(_), value) => {
                self.topology = match value {
                    Some(Value::StreamsGroupTopology(value)) => Some(value),
                    _ => None,
                };
                None
            }
            (key, value) => self.apply_member(key, value, around),
        }
    }

    /// Whether the log has nothing left about the group.
    pub(super) fn is_hollow(&self) -> bool {
        self.classic.is_none() && self.epoch.is_none() && self.members.is_empty() && self.commits.is_empty()
    }

    /// Notes since when the group has no members. `wall` is the time of a record about it.
    pub(super) fn note_members(&mut self, wall: Wall) {
        let simple = self.classic.as_ref().is_some_and(|classic| classic.simple);
        let is_empty = !simple && !self.has_members();
        self.empty_since = self.empty_since.or(Some(wall)).filter(|_| is_empty);
    }

    pub(super) fn has_members(&self) -> bool {
        match &self.classic {
            Some(classic) => !classic.members.is_empty(),
            None => !self.members.is_empty(),
        }
    }

    /// Since when each partition has its current owner.
    pub(super) fn held_since(&self) -> BTreeMap<Name, BTreeMap<i32, Wall>> {
        let mut held: BTreeMap<_, BTreeMap<_, _>> = BTreeMap::new();
        let classic = self.classic.iter().flat_map(|classic| &classic.members).map(|member| &member.since);
        for since in classic.chain(self.members.values().map(|member| &member.since)) {
            for (topic, partition, wall) in since.iter() {
                held.entry(topic.clone()).or_default().insert(*partition, *wall);
            }
        }
        held
    }

    fn bumped(&mut self, kind: GroupKind, epoch: i32, hash: i64) -> What {
        self.kind = kind.clone();
        self.classic = None;
        self.epoch = Some(epoch);
        self.hash = Some(hash).filter(|hash| *hash != 0);
        What::GroupEpoch { kind, epoch, hash: self.hash }
    }

    fn commit(&mut self, topic: &Name, partition: i32, commit: Option<Commit>, wall: Wall) -> Option<What> {
        let Some(commit) = commit else {
            self.commits.remove(topic, partition);
            return None;
        };
        let to = commit.offset;
        match self.commits.insert(topic, partition, commit).map(|before| before.offset) {
            Some(from) if to < from => Some(What::CommitBack { topic: topic.clone(), partition, from, to }),
            _ => self.went_on(topic, partition, to, wall),
        }
    }

    /// A member that left, with its last commit and whether there was more to read. `since` is since
    /// when it had each partition.
    pub(super) fn departure(
        &mut self,
        member: EventMember,
        since: &OwnedSince,
        around: &Surroundings<'_>,
    ) -> Departure {
        let held = member.held.iter().flatten();
        let held = held.flat_map(|(topic, numbers)| numbers.iter().map(move |number| (topic, *number)));
        let mut last_commit = None;
        let mut lag_waiting = None;
        let mut offsets = BTreeMap::new();
        for (topic, partition) in held {
            let Some(commit) = self.commits.get(topic, partition) else { continue };
            // An older commit came from the member that had the partition before.
            let since = since.get(topic, partition);
            let own = commit.committed_at.filter(|at| since.is_none_or(|since| *at > since));
            last_commit = last_commit.max(own);
            if let Some(end) = (around.end)(topic, partition) {
                lag_waiting = Some(lag_waiting.unwrap_or(false) || commit.offset < end);
            }
            offsets.insert((topic.clone(), partition), commit.offset);
        }
        if lag_waiting.is_none() && !offsets.is_empty() {
            let (id, wall) = (member.id.clone(), around.wall);
            self.departed.retain(|departed| wall.since(departed.wall) <= WENT_ON);
            self.departed.push(RecentDeparture { id, wall, commits: offsets });
        }
        Departure { member, last_commit, lag_waiting }
    }

    /// Notes a commit. It is an event if a member that left a short while ago had the partition and another
    /// one continues from there.
    fn went_on(&mut self, topic: &Name, partition: i32, to: i64, wall: Wall) -> Option<What> {
        // Thousands of commits arrive each second, and members rarely leave.
        if self.departed.is_empty() {
            return None;
        }
        self.departed.retain(|departed| wall.since(departed.wall) <= WENT_ON);
        let key = (topic.clone(), partition);
        let further = |departed: &RecentDeparture| departed.commits.get(&key).is_some_and(|from| *from < to);
        let place = self.departed.iter().position(further)?;
        Some(What::WentOn { member: self.departed.remove(place).id })
    }
}
