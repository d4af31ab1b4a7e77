//! A broker that answers from a [`Run`], at once. It keeps no coordinator log.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use uuid::Uuid;

use super::run::{Log, Run, TOPIC};
use super::scenario::TICK;
use crate::input::kafka::{
    Batch, CallError, ClientErrors, ClusterClient, ClusterMetadata, CommittedOffset, GroupList, Limits, ListedGroup,
    OffsetSpec, Offsets, Resource, ResourceConfigs, ShareOffset, Single, Timed, TimedRecord, TopicAnswer,
};
use crate::model::{
    Broker, Description, FlatGroup, GroupKind, GroupState, Member, Name, Partition, Presence, Topic, Wall,
};

const ID: i32 = 1;

pub(super) struct SimulatedBroker {
    run: Mutex<Run>,
    /// The wall clock at the time 0 of the run.
    began: Wall,
    errors: ClientErrors,
}

fn state_of(run: &Run) -> GroupState {
    if run.is_running() { GroupState::Stable } else { GroupState::Empty }
}

fn logs_of<'a>(run: &'a Run, topic: &'a Name) -> impl Iterator<Item = &'a Log> {
    run.logs.iter().filter(move |log| log.topic == topic.raw() && !(run.is_topic_deleted && log.topic == TOPIC))
}

impl SimulatedBroker {
    pub(super) fn new(run: Run, began: Wall) -> Self {
        Self { run: Mutex::new(run), began, errors: ClientErrors::default() }
    }

    pub(super) fn run(&self) -> MutexGuard<'_, Run> {
        self.run.lock().unwrap()
    }

    fn answer<'a, I, T: Send + 'a>(&self, items: &[I], read: impl Fn(&I, &Run) -> T) -> Batch<'a, T> {
        let answers = items.iter().map(|item| Ok(read(item, &self.run()))).collect();
        Box::pin(std::future::ready(answers))
    }

    fn topic(&self, name: &Name) -> TopicAnswer {
        let run = self.run();
        let partitions: Vec<_> =
            logs_of(&run, name).map(|_| Partition { leader: Some(ID), ..Partition::default() }).collect();
        if partitions.is_empty() {
            return TopicAnswer::Gone;
        }
        let id = Some(Uuid::from_u128(if name.raw() == TOPIC { 100 + u128::from(run.recreations) } else { 10 }));
        TopicAnswer::Described(Box::new(Topic { presence: Presence::Present, id, partitions, ..Topic::default() }))
    }
}

impl ClusterClient for SimulatedBroker {
    fn metadata<'a>(&'a self, topics: Option<&'a [Name]>) -> Single<'a, ClusterMetadata> {
        Box::pin(std::future::ready(Ok(ClusterMetadata {
            brokers: [(ID, Broker::default())].into(),
            topics: topics.into_iter().flatten().map(|name| (name.clone(), self.topic(name))).collect(),
            ..ClusterMetadata::default()
        })))
    }

    fn list_groups(&self) -> Single<'_, GroupList> {
        let group = ListedGroup { id: "shop".into(), kind: GroupKind::Classic, state: state_of(&self.run()) };
        Box::pin(std::future::ready(Ok(GroupList { groups: vec![group], errors: Vec::new() })))
    }

    fn coordinators<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Option<i32>> {
        self.answer(groups, |_, _| Some(ID))
    }

    fn describe_groups<'a>(&'a self, groups: &'a [(Name, GroupKind)]) -> Batch<'a, Arc<FlatGroup>> {
        self.answer(groups, |_, run| {
            let mut assignment: BTreeMap<Name, BTreeSet<i32>> = BTreeMap::new();
            for log in run.known_logs() {
                assignment.entry(log.topic.into()).or_default().insert(log.partition);
            }
            let member = Member {
                id: Name::new(format!("consumer-shop-1-{}", run.now >= run.scenario.stopped.end)),
                client_id: "consumer-shop-1".into(),
                subscription: Some(assignment.keys().cloned().collect()),
                assignment: Some(assignment.into_iter().map(|(topic, of)| (topic, of.into_iter().collect())).collect()),
                ..Member::default()
            };
            let members = run.is_running().then_some(member).into_iter().collect();
            let description =
                Description { coordinator: Some(ID), state: state_of(run), members, ..Description::default() };
            Arc::new(FlatGroup::new(GroupKind::Classic, description))
        })
    }

    fn committed_offsets<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Offsets<CommittedOffset>> {
        self.answer(groups, |_, run| {
            let mut topics: BTreeMap<Name, Vec<CommittedOffset>> = BTreeMap::new();
            for (log, offset) in run.logs.iter().filter_map(|log| Some((log, log.commit?))) {
                let commit = CommittedOffset { partition: log.partition, offset, leader_epoch: None };
                topics.entry(log.topic.into()).or_default().push(commit);
            }
            Offsets { topics: topics.into_iter().collect(), failed: Vec::new() }
        })
    }

    fn share_offsets<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Offsets<ShareOffset>> {
        self.answer(groups, |_, _| unreachable!("it is no share group"))
    }

    fn list_offsets<'a>(&'a self, _: i32, partitions: &'a [(Name, i32)], spec: OffsetSpec) -> Batch<'a, i64> {
        let run = self.run();
        let offset = |(topic, partition): &(Name, i32)| {
            let log = logs_of(&run, topic).nth(*partition as usize).ok_or_else(CallError::no_leader)?;
            Ok(match spec {
                OffsetSpec::Earliest => log.start,
                OffsetSpec::Stable => log.stable_end(),
                OffsetSpec::Latest => log.end,
            })
        };
        Box::pin(std::future::ready(partitions.iter().map(offset).collect()))
    }

    fn are_tiered<'a>(&'a self, _: i32, partitions: &'a [(Name, i32)]) -> Batch<'a, bool> {
        Box::pin(std::future::ready(vec![Ok(false); partitions.len()]))
    }

    /// Everything is in tiered storage, so that lagtop reads no record.
    fn local_log_starts<'a>(&'a self, _: i32, partitions: &'a [(Name, i32)]) -> Batch<'a, i64> {
        self.answer(partitions, |_, _| i64::MAX)
    }

    fn find_records<'a>(&'a self, _: i32, wanted: &'a [((Name, i32), Timed)]) -> Batch<'a, Option<TimedRecord>> {
        self.answer(wanted, |((topic, partition), timed), run| {
            let log = logs_of(run, topic).nth(*partition as usize)?;
            let wall = |second: i64| Wall(self.began.0 + 1000 * second);
            let (second, offset) = match timed {
                Timed::Newest => (log.ends.last()?.0, log.end - 1),
                Timed::Since(time) => {
                    let index = log.ends.iter().position(|(at, end)| wall(*at) >= *time && *end > log.start)?;
                    (log.ends[index].0, log.ends[..index].last().map_or(0, |(_, end)| *end).max(log.start))
                }
            };
            Some(TimedRecord { offset, time: wall(second) })
        })
    }

    fn describe_configs<'a>(&'a self, _: &'a [(Resource, &'a [&'a str])]) -> Single<'a, ResourceConfigs> {
        Box::pin(std::future::ready(Ok(ResourceConfigs::new())))
    }

    fn cluster_id(&self) -> Option<Name> {
        None
    }

    fn errors(&self) -> &ClientErrors {
        &self.errors
    }

    fn limits(&self) -> Limits {
        let request_timeout = Duration::from_secs(2 * TICK as u64);
        Limits { round_trip: Duration::from_millis(4), request_timeout, max_groups_per_poll: None }
    }

    fn throttles(&self) -> BTreeMap<i32, Duration> {
        BTreeMap::new()
    }

    fn answer_times(&self) -> BTreeMap<i32, Duration> {
        BTreeMap::new()
    }
}
