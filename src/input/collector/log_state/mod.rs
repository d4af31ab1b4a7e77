//! What was read from the coordinator logs: the groups, the events, and which partitions can be trusted now.
//!
//! `group` applies the records. `classic` applies those of classic groups, `member` those of members of other groups,
//! and `shares` those of `__share_group_state`. `past` keeps older commits until they are reported. `render` turns the
//! result into facts. `topics` has the names of topic ids. `start` decides where reading starts, and `trust` knows how
//! far each partition was read. `verify` checks the result against polls.
//! The demo reads its simulated logs with the same code.

mod classic;
mod group;
mod member;
mod membership;
mod past;
mod render;
mod shares;
pub(crate) mod start;
mod topics;
mod trust;
mod verify;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use foldhash::HashMap;

use crate::input::collector::wall_now;
use crate::input::kafka::records::{Key, Value, partition_of};
use crate::input::kafka::{Log, Message, Position, Record};
use crate::model::{
    At, CommitTable, Commits, Description, Event, GroupKind, GroupState, LogGap, Name, ShareOffsets, Wall, What,
};

pub(super) use group::Sequence;
use group::{LogGroup, Surroundings};
pub(super) use past::GroupTrail;
use past::PastCommits;
use render::ListedFacts;
use shares::ShareLog;
use topics::Held;
pub(super) use topics::TopicNames;
use trust::Trust;

/// The longest time that an event waits for the name of a new topic.
const NAMED_AFTER: Duration = Duration::from_secs(15);

/// Returns the log end offset of a partition, if it is known.
type LogEnds<'a> = dyn Fn(&Name, i32) -> Option<i64> + 'a;

/// The groups and events of the coordinator logs.
#[derive(Debug, Default)]
pub(crate) struct LogState {
    trust: Trust,
    groups: HashMap<Name, Box<LogGroup>>,
    shares: ShareLog,
    pub names: TopicNames,
    events: VecDeque<Waiting>,
    /// Groups whose members, state or epochs changed since the last call.
    dirty: BTreeSet<Name>,
    /// What groups committed before reading started.
    past: PastCommits,
    /// Partitions that were read from their first record.
    complete: BTreeSet<i32>,
    /// Since when all records of the other partitions were read. `None` until the first record shows it.
    begins: BTreeMap<i32, Option<Wall>>,
    /// The number of partitions of `__consumer_offsets`, or 0 before the first reader.
    partition_count: i32,
    pub partitioner: Partitioner,
    sequence: Sequence,
}

/// How brokers map groups to partitions of `__consumer_offsets`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Partitioner {
    /// No record was read yet.
    #[default]
    Unknown,
    /// Every record was where Apache Kafka would put it.
    JavaHash,
    Other,
}

/// An event that waits for the names of the topics in it.
#[derive(Debug)]
struct Waiting {
    event: Event,
    /// The partitions that the event names by topic id, if an id has no name yet.
    held: Option<Held>,
    since: Instant,
}

impl LogState {
    /// Starts to read `__consumer_offsets`, perhaps again. Topic names stay, and so do share groups,
    /// whose log has its own reader.
    pub(crate) fn begin(&mut self, plan: &start::Plan) {
        let known = std::mem::take(self);
        *self = Self {
            partition_count: plan.partition_count() as i32,
            names: known.names,
            shares: known.shares,
            partitioner: known.partitioner,
            sequence: known.sequence,
            ..Self::default()
        };
        self.add(Log::Groups, plan);
    }

    /// Starts to read `__share_group_state`, perhaps again.
    pub(crate) fn begin_shares(&mut self, plan: &start::Plan) {
        self.shares = ShareLog::new(plan);
    }

    /// Starts to read more partitions.
    pub(super) fn add(&mut self, log: Log, plan: &start::Plan) {
        self.trust_mut(log).add(plan);
        if log == Log::Groups {
            self.begins.extend(plan.begins());
        }
        match log {
            Log::Groups if plan.whole => self.complete.extend(plan.from.keys()),
            Log::Groups => self.complete.extend(&plan.complete),
            Log::Shares => self.shares.found(plan),
        }
    }

    /// Notes that the reader of `log` has ended, and frees what it had read.
    pub(super) fn stop(&mut self, log: Log) {
        self.trust_mut(log).stop();
        if log == Log::Groups {
            (self.groups, self.past) = Default::default();
            if self.partitioner == Partitioner::Unknown {
                // The reader never got a record, so groups lose nothing.
                self.partition_count = 0;
            }
        }
    }

    pub(super) fn trust(&self, log: Log) -> &Trust {
        match log {
            Log::Groups => &self.trust,
            Log::Shares => &self.shares.trust,
        }
    }

    pub(super) fn trust_mut(&mut self, log: Log) -> &mut Trust {
        match log {
            Log::Groups => &mut self.trust,
            Log::Shares => &mut self.shares.trust,
        }
    }

    /// Takes a message from the reader of `log`. `end` returns the log end offsets that are known.
    pub(crate) fn take(&mut self, log: Log, message: Message, end: &LogEnds<'_>) {
        match message {
            Message::Records(records) => self.take_records(log, records, end),
            Message::CaughtUp(ended) => {
                for (partition, position) in ended {
                    self.trust_mut(log).on_end_of_partition(partition, position);
                }
            }
            Message::Positions(positions) => {
                for (partition, (position, watermark)) in positions {
                    self.trust_mut(log).on_position(partition, position, watermark);
                }
            }
            Message::Failed(_) => self.stop(log),
        }
    }

    fn take_records(&mut self, log: Log, records: Vec<Record>, end: &LogEnds<'_>) {
        let now = wall_now();
        for record in records {
            let (Record::Group { at, .. } | Record::Share { at, .. }) = record;
            let Some(live) = self.trust_mut(log).on_record(at.partition, at.offset) else { continue };
            match record {
                Record::Group { at, key, value } => {
                    if let Some(begin @ None) = self.begins.get_mut(&at.partition) {
                        *begin = Some(at.wall);
                    }
                    if !live && !key.group_id().is_some_and(|group| self.is_undecodable(group)) {
                        self.past.read(&key, value.as_ref(), at.wall, now);
                    }
                    self.apply(at, live, &key, value, end);
                }
                Record::Share { at, key, value } => self.shares.apply(at, &key, value),
            }
        }
    }

    /// Applies a record. It is `live` if it was written after reading started.
    fn apply(&mut self, at: Position, live: bool, key: &Key, value: Option<Value>, end: &LogEnds<'_>) {
        if let (Key::OffsetCommit(key), Some(Value::OffsetCommit(value))) = (key, &value)
            && let Some(id) = value.topic_id
        {
            self.names.learn(id, &key.topic);
        }
        if let Some(Value::ShareGroupStatePartitionMetadata(value)) = &value {
            for topic in value.initializing_topics.iter().chain(&value.initialized_topics) {
                self.names.learn(topic.topic_id, &topic.topic_name);
            }
        }
        let Some(name) = key.group_id() else { return };
        let group = self.groups.entry(name.clone()).or_default();
        if group.partition.replace(at.partition).is_none() {
            group.complete = self.complete.contains(&at.partition);
            self.dirty.insert(name.clone());
            if partition_of(name.raw(), self.partition_count) != Some(at.partition) {
                self.partitioner = Partitioner::Other;
            } else if self.partitioner == Partitioner::Unknown {
                self.partitioner = Partitioner::JavaHash;
            }
        }
        if group.undecodable {
            return;
        }
        if matches!(value, Some(Value::Unknown { .. })) {
            group.undecodable = true;
            // Commits without their members would be replayed as those of a group that had none.
            self.past.remove(name);
            let what = What::Undecodable;
            let event = Event { group: name.clone(), wall: at.wall, log: (at.partition, at.offset), what };
            self.events.push_back(Waiting { event, held: None, since: Instant::now() });
            return;
        }
        let tombstone = value.is_none();
        // Only the current log end offsets are known. They say nothing about older records.
        let end = |topic: &Name, partition: i32| end(topic, partition).filter(|_| live);
        let around = Surroundings { names: &self.names, end: &end, wall: at.wall };
        let what = group.apply(key, value, &around);
        let held = what.as_ref().and_then(|_| group.named_by_id.take()).filter(|_| live);
        let changed = if matches!(key, Key::OffsetCommit(_) | Key::LegacyOffsetCommit(_)) {
            &mut group.commits_changed
        } else {
            group.note_members(at.wall);
            self.dirty.insert(name.clone());
            &mut group.members_changed
        };
        if live {
            self.sequence.0 += 1;
            *changed = self.sequence;
        }
        if tombstone && group.is_hollow() {
            self.groups.remove(name);
            self.past.remove(name);
            self.dirty.insert(name.clone());
        }
        if let Some(what) = what {
            let event = Event { group: name.clone(), wall: at.wall, log: (at.partition, at.offset), what };
            let held = held.filter(|held| !self.names.knows(held));
            self.events.push_back(Waiting { event, held, since: Instant::now() });
        }
    }

    /// The events since the last call, in the order of each log partition. If an event has a topic id without a known
    /// name, it briefly waits for the name, and all later events wait with it.
    pub(crate) fn take_events(&mut self) -> Vec<Event> {
        let ready = |waiting: &Waiting| {
            waiting.held.as_ref().is_none_or(|held| self.names.knows(held)) || waiting.since.elapsed() > NAMED_AFTER
        };
        let count = self.events.iter().take_while(|waiting| ready(waiting)).count();
        let ready: Vec<Waiting> = self.events.drain(..count).collect();
        ready.into_iter().map(|Waiting { event, held, .. }| self.names.name_topics(event, held.as_ref())).collect()
    }

    /// Whether an event waits for the name of a topic id.
    pub(super) fn wants_names(&self) -> bool {
        self.events.iter().any(|waiting| waiting.held.as_ref().is_some_and(|held| !self.names.knows(held)))
    }

    /// Groups that appeared, or whose members, state or epochs changed, since the last call.
    pub(super) fn take_dirty(&mut self) -> BTreeSet<Name> {
        std::mem::take(&mut self.dirty)
    }

    pub(super) fn sequence(&self) -> Sequence {
        self.sequence
    }

    pub(super) fn group(&self, group: &Name) -> Option<&LogGroup> {
        self.groups.get(group).map(Box::as_ref)
    }

    pub(super) fn group_mut(&mut self, group: &Name) -> &mut LogGroup {
        self.groups.entry(group.clone()).or_default()
    }

    /// Whether there is something to send before the next poll.
    pub(super) fn has_news(&self) -> bool {
        !self.dirty.is_empty() || self.events.front().is_some_and(|first| first.held.is_none())
    }

    /// The partition that has a group's records. For a group without records it is a guess, if one is possible.
    pub(super) fn partition(&self, group: &Name) -> Option<i32> {
        let guess =
            || partition_of(group.raw(), self.partition_count).filter(|_| self.partitioner != Partitioner::Other);
        self.groups.get(group).and_then(|known| known.partition).or_else(guess)
    }

    /// Why the log may lack the newest records of this group. `None` if it does not, or if it was never read.
    pub(super) fn gap(&self, group: &Name) -> Option<LogGap> {
        match self.group(group) {
            Some(LogGroup { undecodable: true, .. }) => Some(LogGap::Failed),
            Some(LogGroup { partition: Some(partition), .. }) => self.trust.gap(*partition),
            _ => self.trust.gap(self.partition(group)?),
        }
    }

    /// Whether a record of this group could not be decoded.
    pub(super) fn is_undecodable(&self, group: &Name) -> bool {
        self.group(group).is_some_and(|known| known.undecodable)
    }

    /// Whether the group's partition was read from its first record.
    pub(super) fn is_complete(&self, group: &Name) -> bool {
        self.partition(group).is_some_and(|partition| self.complete.contains(&partition))
    }

    /// The kind of a group, once a record contains it. If all its records were read and all are commits, it is a
    /// classic group without members, because that is how its coordinator treats it.
    pub(crate) fn kind(&self, group: &Name) -> Option<&GroupKind> {
        let known = self.groups.get(group)?;
        match &known.kind {
            GroupKind::Unknown if known.commits.is_empty() || !known.complete => None,
            GroupKind::Unknown => Some(&GroupKind::Classic),
            told => Some(told),
        }
    }

    /// The description of a group that the log covers.
    pub(crate) fn description(&self, group: &Name, listed_state: Option<GroupState>) -> Option<Description> {
        let known = self.groups.get(group)?;
        let coordinator = self.partition(group).and_then(|partition| self.trust.leader(partition));
        Some(known.description(&self.names, &ListedFacts { listed_state, coordinator }))
    }

    /// The commits of a group that the log covers.
    pub(crate) fn commits(&self, group: &Name) -> Option<Commits> {
        self.groups.get(group).map(|known| known.commits.to_model())
    }

    /// See [`ShareLog::offsets`].
    pub(crate) fn share(&self, group: &Name, incomplete: bool, at: At) -> Option<ShareOffsets> {
        self.shares.offsets(group, &self.names, incomplete, at)
    }

    /// Where the next reader must start in each partition, so that no event is lost: at the first event that is still
    /// waiting, or at the next offset.
    pub(crate) fn resume(&self) -> BTreeMap<i32, i64> {
        let mut resume = self.trust.positions();
        for waiting in &self.events {
            let (partition, offset) = waiting.event.log;
            resume.entry(partition).and_modify(|next| *next = offset.min(*next));
        }
        resume
    }

    /// Takes the leader of each partition. A partition without a leader cannot be read. `heard` is when all
    /// the others were last read.
    pub(crate) fn set_leaders(&mut self, log: Log, leaders: impl IntoIterator<Item = Option<i32>>, heard: At) {
        self.trust_mut(log).set_leaders(leaders);
        if log == Log::Shares {
            self.shares.follow_lost(heard);
        }
    }

    /// See [`Trust::progress`].
    pub(crate) fn progress(&self) -> (usize, usize, Vec<i32>) {
        self.trust.progress()
    }

    /// Since when the records of every partition were read. `None` if that is not known yet, or if none was left out.
    pub(super) fn reaches_back_to(&self) -> Option<Wall> {
        self.begins.values().try_fold(None, |latest, begin| Some(latest.max(Some((*begin)?))))?
    }

    /// Takes the commits of a group whose history is read. If no record had any, they are older than that history.
    pub(super) fn recall_unchanged(&mut self, group: &Name, commits: &CommitTable) {
        if let Some(begin) = self.partition(group).and_then(|partition| *self.begins.get(&partition)?) {
            self.past.had(group, commits, begin);
        }
    }

    /// See [`PastCommits::has_paused`].
    pub(super) fn has_paused(&self, group: &Name, limit: Duration) -> bool {
        self.past.has_paused(group, limit)
    }

    /// Groups with commits from before the log was read to its end. They were not taken yet.
    pub(super) fn with_past(&self) -> impl Iterator<Item = &Name> {
        self.past.groups()
    }

    /// Partitions in which a group committed further than once, while its past is not taken yet.
    pub(super) fn moved_lately(&self, group: &Name) -> impl Iterator<Item = (Name, i32)> {
        self.past.moved(group)
    }

    /// What the log says about a group's past. It is forgotten here.
    pub(super) fn take_past(&mut self, group: &Name) -> GroupTrail {
        let commits = self.past.remove(group);
        let known = self.group(group);
        let held = known.map_or_default(LogGroup::held_since);
        GroupTrail { commits, held, empty: known.and_then(|known| known.empty_since) }
    }

    /// Marks all groups as changed, because a topic id got its name and any group may have that topic.
    pub(super) fn mark_all(&mut self) {
        let by_id = self.groups.iter().filter(|(_, group)| !group.members.is_empty());
        self.dirty.extend(by_id.map(|(name, _)| name.clone()));
    }

    /// Forgets what no tombstone removes of a group that no longer exists.
    pub(super) fn forget(&mut self, group: &Name) {
        if self.is_undecodable(group) {
            self.groups.remove(group);
        }
        self.past.remove(group);
        self.shares.forget(group);
    }
}

#[cfg(test)]
mod tests;
