//! An hour of a group with two members. Its client, its start, its input and its fault are drawn independently.

use std::collections::VecDeque;
use std::f64::consts::TAU;

use fastrand::Rng;
use lagtop::frame::Frame;
use lagtop::model::{At, Description, Member, Name};

use super::MINUTE;
use super::logs::{Log, frame};

/// All times here are seconds since the first record.
const POLL_INTERVAL: i64 = 10;
const NEW_GROUP_JOINS_AT: i64 = 10 * MINUTE;
const TOPIC: &str = "orders";
const MEMBERS: usize = 2;
const PARTITIONS_PER_MEMBER: usize = 3;
/// The most records of one partition in a fetch.
const FETCH_RECORDS: i64 = 2000;

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Client {
    /// Reads in turns, and also commits the partitions that have not advanced.
    Java,
    /// Reads in turns, and commits only what has advanced.
    Librdkafka,
    /// Commits when it has finished one partition's part of a fetch.
    KafkaJs,
    /// Commits when it has finished a whole fetch.
    FranzGo,
    /// Has a handler for each partition.
    Sarama,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Start {
    CaughtUp,
    Behind,
    NewAtEarliest,
    NewAtLatest,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Input {
    Even,
    Skewed,
    Bursts,
    Waves,
    /// It ends before a new group joins.
    Backfill,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Fault {
    AllDead,
    OneHung,
    OneStuckPartition,
    /// The members read this share of the mean input.
    Slow {
        percent: i64,
    },
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Scenario {
    pub client: Client,
    pub start: Start,
    pub input: Input,
    pub fault: Option<Fault>,
    pub fault_at: i64,
    /// When lagtop starts.
    pub watched_from: i64,
    /// The mean records per poll interval and partition.
    pub mean_input: i64,
}

impl Scenario {
    pub(super) fn draw(seed: u64) -> Self {
        fn one_of<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
            choices[rng.usize(..choices.len())]
        }
        let rng = &mut Rng::with_seed(seed);
        let faults =
            [Fault::AllDead, Fault::OneHung, Fault::OneStuckPartition, Fault::Slow { percent: rng.i64(20..=80) }];
        Self {
            client: one_of(rng, &[Client::Java, Client::Librdkafka, Client::KafkaJs, Client::FranzGo, Client::Sarama]),
            start: one_of(rng, &[Start::CaughtUp, Start::Behind, Start::NewAtEarliest, Start::NewAtLatest]),
            input: one_of(rng, &[Input::Even, Input::Skewed, Input::Bursts, Input::Waves, Input::Backfill]),
            fault: (rng.u8(..5) > 0).then(|| one_of(rng, &faults)),
            // Half of the faults come before a new group's first commit.
            fault_at: NEW_GROUP_JOINS_AT + if rng.bool() { 0 } else { rng.i64(1..15) * MINUTE },
            mean_input: rng.i64(100..300),
            watched_from: if rng.bool() { 0 } else { 30 * MINUTE },
        }
    }

    fn is_new(self) -> bool {
        matches!(self.start, Start::NewAtEarliest | Start::NewAtLatest)
    }

    fn arrivals(self, partition: usize, now: i64) -> i64 {
        let factor = match self.input {
            Input::Even => 1.0,
            Input::Skewed => [2.0, 0.8, 0.2][partition % PARTITIONS_PER_MEMBER],
            Input::Bursts if now / MINUTE % 10 == 2 => 10.0,
            Input::Waves => 1.0 + 0.5 * (TAU * now as f64 / (20 * MINUTE) as f64).sin(),
            Input::Backfill if now < NEW_GROUP_JOINS_AT - MINUTE => 2.0,
            Input::Bursts | Input::Backfill => 0.0,
        };
        (factor * self.mean_input as f64) as i64
    }
}

pub(super) struct Run {
    scenario: Scenario,
    pub now: i64,
    logs: Vec<Log>,
    /// The next offset to process in each partition.
    positions: Vec<i64>,
    /// What each member has fetched and not finished: partitions, each with the offset at which its part ends.
    fetched: [VecDeque<(usize, i64)>; MEMBERS],
}

impl Run {
    pub(super) fn new(scenario: Scenario) -> Self {
        let backlog =
            if scenario.start == Start::Behind { 20 * MINUTE / POLL_INTERVAL * scenario.mean_input } else { 0 };
        let log = |_| Log { topic: TOPIC, ends: vec![(0, backlog)], commit: (!scenario.is_new()).then_some(0) };
        let logs: Vec<Log> = (0..MEMBERS * PARTITIONS_PER_MEMBER).map(log).collect();
        Self { scenario, now: 0, positions: vec![0; logs.len()], logs, fetched: Default::default() }
    }

    fn fault(&self) -> Option<Fault> {
        self.scenario.fault.filter(|_| self.now >= self.scenario.fault_at)
    }

    fn member_count(&self) -> usize {
        let has_joined = !self.scenario.is_new() || self.now >= NEW_GROUP_JOINS_AT;
        if has_joined && self.fault() != Some(Fault::AllDead) { MEMBERS } else { 0 }
    }

    /// How long the oldest record has waited that the group is meant to process.
    pub(super) fn age(&self) -> i64 {
        self.logs.iter().zip(&self.positions).map(|(log, position)| log.age_of(*position, self.now)).max().unwrap_or(0)
    }

    pub(super) fn has_commits(&self) -> bool {
        self.logs.iter().any(|log| log.commit.is_some())
    }

    pub(super) fn next_frame(&mut self) -> Frame {
        self.now += POLL_INTERVAL;
        for (partition, log) in self.logs.iter_mut().enumerate() {
            log.ends.push((self.now, log.end() + self.scenario.arrivals(partition, self.now)));
            if self.scenario.start == Start::NewAtLatest && self.now <= NEW_GROUP_JOINS_AT {
                self.positions[partition] = log.end();
            }
        }
        for member in usize::from(self.fault() == Some(Fault::OneHung))..self.member_count() {
            self.consume(member);
        }
        let members = (0..self.member_count()).map(|member| self.describe(member)).collect();
        let description = Description { members, assignor: Some("range".into()), ..Description::default() };
        frame(At(1000 * self.now), 1000 * POLL_INTERVAL as u64, &self.logs, description)
    }

    fn consume(&mut self, member: usize) {
        let Scenario { client, mean_input, .. } = self.scenario;
        let percent = if let Some(Fault::Slow { percent }) = self.fault() { percent } else { 250 };
        let per_partition = mean_input * percent / 100;
        let is_stuck = self.fault() == Some(Fault::OneStuckPartition);
        let partitions = partitions_of(member).filter(|partition| !is_stuck || *partition > 0);
        let Self { logs, positions, fetched, .. } = self;
        if client == Client::Sarama {
            for partition in partitions {
                if positions[partition] < logs[partition].end() {
                    positions[partition] = logs[partition].end().min(positions[partition] + per_partition);
                    logs[partition].commit = Some(positions[partition]);
                }
            }
            return;
        }
        let (mut budget, fetched) = (per_partition * PARTITIONS_PER_MEMBER as i64, &mut fetched[member]);
        while budget > 0 {
            if fetched.is_empty() {
                let unread = partitions.clone().filter(|partition| positions[*partition] < logs[*partition].end());
                fetched.extend(
                    unread
                        .map(|partition| (partition, logs[partition].end().min(positions[partition] + FETCH_RECORDS))),
                );
            }
            let Some(&(partition, until)) = fetched.front() else { break };
            let records = budget.min(until - positions[partition]);
            (positions[partition], budget) = (positions[partition] + records, budget - records);
            let is_finished = positions[partition] == until;
            if is_finished {
                fetched.pop_front();
            }
            let commits = |other: &usize| match client {
                Client::Java => true,
                Client::Librdkafka | Client::Sarama => *other == partition,
                Client::KafkaJs => *other == partition && is_finished,
                Client::FranzGo => fetched.is_empty(),
            };
            for committed in partitions.clone().filter(commits) {
                logs[committed].commit = Some(positions[committed]);
            }
        }
    }

    fn describe(&self, member: usize) -> Member {
        let client_id = match self.scenario.client {
            Client::Java => "consumer-shop-1",
            Client::Librdkafka => "rdkafka",
            Client::KafkaJs => "kafkajs",
            Client::FranzGo => "kgo",
            Client::Sarama => "sarama",
        };
        Member {
            id: Name::new(format!("{client_id}-{member}")),
            client_id: client_id.into(),
            subscription: Some([Name::new(TOPIC)].into_iter().collect()),
            assignment: Some(
                [(TOPIC.into(), partitions_of(member).map(|partition| partition as i32).collect())].into(),
            ),
            ..Member::default()
        }
    }
}

fn partitions_of(member: usize) -> std::ops::Range<usize> {
    member * PARTITIONS_PER_MEMBER..(member + 1) * PARTITIONS_PER_MEMBER
}
