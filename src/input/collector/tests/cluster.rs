//! A scripted cluster. Its offsets follow from the time, so the true lag is known at every moment. A script decides how
//! long each request takes, and whether it fails.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::future::join_all;
use tokio::sync::mpsc;

use crate::input::collector::poll::{Feed, OpenLog};
use crate::input::kafka::records::offsets::OffsetCommitValue;
use crate::input::kafka::records::{Key, OffsetKey, Value};
use crate::input::kafka::{
    Batch, CallError, ClientErrors, ClusterClient, ClusterMetadata, CommittedOffset, ConnectError, Counts, GroupList,
    Limits, ListedGroup, Log, Message, OffsetSpec, Offsets, Position, Record, Resource, ResourceConfigs, ShareOffset,
    Single, Timed, TimedRecord, TopicAnswer,
};
use crate::model::{
    At, Broker, Description, FlatGroup, GroupKind, GroupState, Member, Name, Partition, Presence, Topic, Wall,
};
use crate::support::clock::Clock;

/// The records that each partition receives in a second.
pub(super) const RATE: i64 = 100;
/// For how many seconds producers have written when the collector starts.
pub(super) const BEFORE: i64 = 1800;
const BROKERS: [i32; 3] = [1, 2, 3];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Api {
    Metadata,
    ListGroups,
    FindCoordinator,
    DescribeGroups,
    OffsetFetch,
    ListOffsets,
    DescribeConfigs,
    Fetch,
}

/// What happens to one request: the broker reads its data after `before`, and the answer arrives `after` that.
#[derive(Debug, Clone, Default)]
pub(super) struct Fate {
    pub before: Duration,
    pub after: Duration,
    pub error: Option<CallError>,
}

/// Gets the API, the broker and the time of each request.
pub(super) type Script = Box<dyn FnMut(Api, i32, At) -> Fate + Send>;

/// How a group commits, once a second.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Pace {
    /// What was written this many seconds ago.
    Behind(i64),
    /// What was written this many seconds before the collector started.
    Stopped(i64),
    /// The same, by a consumer that was never a member, and whose commits are older than the log's history.
    Forgotten(i64),
    /// Like `Stopped(from)`, until a batch ends at `second` and the group is like `Stopped(to)`.
    OneBatch { from: i64, to: i64, second: i64 },
    /// Its member subscribes to the topic, and never commits.
    Never,
}

#[derive(Debug, Clone)]
pub(super) struct Reader {
    pub id: Name,
    pub coordinator: i32,
    pub topic: Name,
    pub pace: Pace,
    pub kind: GroupKind,
    /// Whether a member has all partitions.
    pub has_member: bool,
}

impl Reader {
    pub(super) fn new(id: &str, coordinator: i32, topic: &str, pace: Pace) -> Self {
        Self { id: id.into(), coordinator, topic: topic.into(), pace, kind: GroupKind::Classic, has_member: false }
    }

    pub(super) fn commit(&self, at: At) -> Option<i64> {
        match self.pace {
            Pace::Behind(seconds) => Some(end(At((at.0 / 1000 - seconds) * 1000))),
            Pace::Stopped(seconds) | Pace::Forgotten(seconds) => Some(end(At(-seconds * 1000))),
            Pace::OneBatch { from, to, second } => Some(end(At(-1000 * if at.0 < second * 1000 { from } else { to }))),
            Pace::Never => None,
        }
    }
}

/// Where every log ends at a time.
pub(super) fn end(at: At) -> i64 {
    RATE * BEFORE + RATE * at.0 / 1000
}

pub(super) struct Scripted {
    pub clock: Clock,
    pub readers: Vec<Reader>,
    /// The number of partitions of each topic. Their leaders take turns.
    pub partitions: i32,
    /// The offset of the first record in `__consumer_offsets` that is not too old, or `None` without that topic.
    pub log_base: Option<i64>,
    /// When all commits are deleted, and from when on Metadata says that their topics are.
    pub deletion: Option<(At, At)>,
    pub script: Mutex<Script>,
    pub throttles: Mutex<BTreeMap<i32, Duration>>,
    /// What the client has measured of all brokers. The script must add that delay itself.
    pub answer_time: Duration,
    /// The partitions of each search by time.
    pub searches: Mutex<Vec<Vec<(Name, i32)>>>,
    errors: ClientErrors,
}

impl Scripted {
    pub(super) fn new(readers: Vec<Reader>, script: impl FnMut(Api, i32, At) -> Fate + Send + 'static) -> Self {
        Self {
            clock: Clock::simulated(),
            readers,
            partitions: 3,
            log_base: None,
            deletion: None,
            script: Mutex::new(Box::new(script)),
            throttles: Mutex::default(),
            answer_time: Duration::ZERO,
            searches: Mutex::default(),
            errors: ClientErrors::default(),
        }
    }

    /// A cluster whose every answer takes `answer_time`.
    pub(super) fn distant(readers: Vec<Reader>, answer_time: Duration) -> Self {
        let fate = Fate { before: answer_time / 2, after: answer_time / 2, error: None };
        Self { answer_time, ..Self::new(readers, move |_, _, _| fate.clone()) }
    }

    async fn ask<T>(&self, api: Api, broker: i32, read: impl FnOnce(At) -> T) -> Result<T, CallError> {
        const NETWORK: Duration = Duration::from_millis(2);
        let Fate { before, after, error } = self.script.lock().unwrap()(api, broker, self.clock.now());
        tokio::time::sleep(before + NETWORK).await;
        let answer = read(self.clock.now());
        tokio::time::sleep(after + NETWORK).await;
        error.map_or(Ok(answer), Err)
    }

    /// One request about many items.
    fn batch<'a, I: Sync, T: Send>(
        &'a self,
        api: Api,
        broker: i32,
        items: &'a [I],
        read: impl Fn(&I, At) -> T + Send + Sync + 'a,
    ) -> Batch<'a, T> {
        Box::pin(async move {
            if items.is_empty() {
                return Vec::new();
            }
            let answer = self.ask(api, broker, |at| items.iter().map(|item| Ok(read(item, at))).collect()).await;
            answer.unwrap_or_else(|error| items.iter().map(|_| Err(error.clone())).collect())
        })
    }

    pub(super) fn reader(&self, id: &Name) -> &Reader {
        self.readers.iter().find(|reader| reader.id == *id).unwrap()
    }

    fn coordinator(&self, groups: &[Name]) -> i32 {
        groups.first().map_or(1, |id| self.reader(id).coordinator)
    }

    fn topic(&self, name: &Name) -> TopicAnswer {
        let count = match name.raw() {
            _ if self.deletion.is_some_and(|(_, known)| self.clock.now() >= known) => return TopicAnswer::Gone,
            name if name != Log::Groups.topic() => self.partitions,
            _ if self.log_base.is_some() => 1,
            _ => return TopicAnswer::Gone,
        };
        let partitions = BROKERS.iter().cycle().take(count as usize);
        let partitions = partitions.map(|id| Partition { leader: Some(*id), ..Partition::default() }).collect();
        TopicAnswer::Described(Box::new(Topic { presence: Presence::Present, partitions, ..Topic::default() }))
    }

    /// Share groups commit nothing.
    fn committers(&self) -> Vec<&Reader> {
        self.readers
            .iter()
            .filter(|it| it.kind == GroupKind::Classic && !matches!(it.pace, Pace::Forgotten(_)))
            .collect()
    }

    /// Each second, the log gets a record for each partition of each group.
    fn log_end(&self, at: At) -> i64 {
        self.log_base.unwrap() + (at.0 / 1000 + 1) * self.committers().len() as i64 * i64::from(self.partitions)
    }

    fn log_record(&self, offset: i64, started: Wall) -> Record {
        let (index, partitions) = (offset - self.log_base.unwrap(), i64::from(self.partitions));
        let readers = self.committers();
        let reader = readers[(index / partitions) as usize % readers.len()];
        let at = At(index / partitions / readers.len() as i64 * 1000);
        let key =
            OffsetKey { group: reader.id.clone(), topic: reader.topic.clone(), partition: (index % partitions) as i32 };
        let value = OffsetCommitValue {
            offset: reader.commit(at).unwrap(),
            leader_epoch: None,
            metadata: Name::default(),
            commit_timestamp: started.at(at).0,
            expire_timestamp: None,
            topic_id: None,
        };
        let at = Position { partition: 0, offset, wall: started.at(at) };
        Record::Group { at, key: Key::OffsetCommit(key), value: Some(Value::OffsetCommit(value)) }
    }

    /// Reads `__consumer_offsets` with one fetch after the other.
    pub(super) fn open_log(self: Arc<Self>) -> OpenLog {
        let started = self.clock.wall().minus(self.clock.elapsed());
        Box::new(move |_, from, _, _| {
            let (cluster, (sender, messages)) = (Arc::clone(&self), mpsc::channel(16));
            let mut next = from[&0].max(cluster.log_base.unwrap());
            tokio::spawn(async move {
                while !sender.is_closed() {
                    match cluster.ask(Api::Fetch, 1, |at| cluster.log_end(at)).await {
                        Ok(end) => {
                            let records = (next..end).map(|offset| cluster.log_record(offset, started)).collect();
                            next = end;
                            let _ = sender.send(Message::Records(records)).await;
                            let _ = sender.send(Message::CaughtUp([(0, Some(end))].into())).await;
                        }
                        Err(error) if error.is_denied() => _ = sender.send(Message::Failed(error)).await,
                        Err(_) => {}
                    }
                    tokio::time::sleep(Duration::from_millis(450)).await;
                }
            });
            Ok(Box::new(ScriptedFeed { messages, counts: Counts::default() }))
        })
    }
}

struct ScriptedFeed {
    messages: mpsc::Receiver<Message>,
    counts: Counts,
}

impl Feed for ScriptedFeed {
    fn messages(&mut self) -> &mut mpsc::Receiver<Message> {
        &mut self.messages
    }

    fn counts(&self) -> &Counts {
        &self.counts
    }

    fn bytes_per_record(&self) -> u64 {
        100
    }

    fn add(&self, _: &BTreeMap<i32, i64>) -> Result<(), ConnectError> {
        unreachable!("the log has one partition")
    }
}

impl ClusterClient for Scripted {
    fn metadata<'a>(&'a self, topics: Option<&'a [Name]>) -> Single<'a, ClusterMetadata> {
        Box::pin(self.ask(Api::Metadata, 1, move |_| ClusterMetadata {
            brokers: BROKERS.map(|id| (id, Broker::default())).into(),
            topics: topics.into_iter().flatten().map(|name| (name.clone(), self.topic(name))).collect(),
            ..ClusterMetadata::default()
        }))
    }

    fn list_groups(&self) -> Single<'_, GroupList> {
        Box::pin(async {
            let answers = join_all(BROKERS.map(|id| self.ask(Api::ListGroups, id, move |_| id))).await;
            let listed = self.readers.iter().filter(|reader| answers.contains(&Ok(reader.coordinator)));
            let row = |reader: &Reader| ListedGroup {
                id: reader.id.clone(),
                kind: reader.kind.clone(),
                state: GroupState::Empty,
            };
            Ok(GroupList {
                groups: listed.map(row).collect(),
                errors: answers.iter().cloned().filter_map(Result::err).collect(),
            })
        })
    }

    fn coordinators<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Option<i32>> {
        self.batch(Api::FindCoordinator, 1, groups, |id, _| Some(self.reader(id).coordinator))
    }

    fn describe_groups<'a>(&'a self, groups: &'a [(Name, GroupKind)]) -> Batch<'a, Arc<FlatGroup>> {
        self.batch(Api::DescribeGroups, self.reader(&groups[0].0).coordinator, groups, |(id, _), _| {
            let Reader { coordinator, topic, pace, kind, has_member, .. } = self.reader(id);
            let mut description = Description { coordinator: Some(*coordinator), ..Description::default() };
            if *pace == Pace::Never || *has_member {
                let subscription = Some([topic.clone()].into_iter().collect());
                let assigned = has_member.then(|| (topic.clone(), (0..self.partitions).collect()));
                let assignment = Some(assigned.into_iter().collect());
                description.members = vec![Member { subscription, assignment, ..Member::default() }];
                description.state = GroupState::Stable;
            } else {
                (description.state, description.simple) =
                    (GroupState::Empty, matches!(pace, Pace::Behind(_) | Pace::Forgotten(_)));
            }
            Arc::new(FlatGroup::new(kind.clone(), description))
        })
    }

    fn committed_offsets<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Offsets<CommittedOffset>> {
        self.batch(Api::OffsetFetch, self.coordinator(groups), groups, |id, at| {
            let reader = self.reader(id);
            let rows = |offset| {
                (0..self.partitions).map(move |partition| CommittedOffset { partition, offset, leader_epoch: None })
            };
            let is_deleted = self.deletion.is_some_and(|(deleted, _)| at >= deleted);
            let commit = if is_deleted { None } else { reader.commit(at) };
            let topics = commit.map(|offset| (reader.topic.clone(), rows(offset).collect()));
            Offsets { topics: topics.into_iter().collect(), failed: Vec::new() }
        })
    }

    fn share_offsets<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Offsets<ShareOffset>> {
        self.batch(Api::OffsetFetch, self.coordinator(groups), groups, |id, at| {
            let (reader, start) = (self.reader(id), self.reader(id).commit(at));
            let rows = (0..self.partitions).map(|partition| ShareOffset {
                partition,
                start,
                lag: start.map(|start| end(at) - start),
            });
            Offsets { topics: vec![(reader.topic.clone(), rows.collect())], failed: Vec::new() }
        })
    }

    fn list_offsets<'a>(&'a self, leader: i32, partitions: &'a [(Name, i32)], spec: OffsetSpec) -> Batch<'a, i64> {
        self.batch(Api::ListOffsets, leader, partitions, move |(topic, _), at| match spec {
            OffsetSpec::Earliest => 0,
            _ if topic.raw() == Log::Groups.topic() => self.log_end(at),
            _ => end(at),
        })
    }

    fn are_tiered<'a>(&'a self, _: i32, partitions: &'a [(Name, i32)]) -> Batch<'a, bool> {
        Box::pin(std::future::ready(vec![Ok(false); partitions.len()]))
    }

    /// Everything is in tiered storage, so that lagtop reads no record.
    fn local_log_starts<'a>(&'a self, _: i32, partitions: &'a [(Name, i32)]) -> Batch<'a, i64> {
        Box::pin(async { vec![Ok(i64::MAX); partitions.len()] })
    }

    fn find_records<'a>(&'a self, leader: i32, wanted: &'a [((Name, i32), Timed)]) -> Batch<'a, Option<TimedRecord>> {
        self.searches.lock().unwrap().push(wanted.iter().map(|(log, _)| log.clone()).collect());
        let (wall, now) = (self.clock.wall(), self.clock.now());
        self.batch(Api::ListOffsets, leader, wanted, move |((topic, _), timed), _| {
            if topic.raw() == Log::Groups.topic() {
                return Some(TimedRecord { offset: self.log_base?, time: wall });
            }
            let offset = match timed {
                Timed::Since(time) => end(now.minus(wall.since(*time))).max(0),
                Timed::Newest => end(now) - 1,
            };
            Some(TimedRecord { offset, time: Wall(wall.0 - (end(now) - offset) * 1000 / RATE) })
        })
    }

    fn describe_configs<'a>(&'a self, _: &'a [(Resource, &'a [&'a str])]) -> Single<'a, ResourceConfigs> {
        Box::pin(self.ask(Api::DescribeConfigs, 1, |_| ResourceConfigs::new()))
    }

    fn cluster_id(&self) -> Option<Name> {
        None
    }

    fn errors(&self) -> &ClientErrors {
        &self.errors
    }

    fn limits(&self) -> Limits {
        Limits {
            round_trip: Duration::from_millis(4),
            request_timeout: Duration::from_secs(12),
            max_groups_per_poll: None,
        }
    }

    fn throttles(&self) -> BTreeMap<i32, Duration> {
        self.throttles.lock().unwrap().clone()
    }

    fn answer_times(&self) -> BTreeMap<i32, Duration> {
        BROKERS.map(|id| (id, self.answer_time)).into()
    }
}
