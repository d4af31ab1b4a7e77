//! An hour of a group with two members. Its client, its start, its input and its fault are drawn independently.

use std::collections::VecDeque;
use std::f64::consts::TAU;

use fastrand::Rng;
use lagtop::internal::frame::Frame;
use lagtop::internal::model::{At, Description, Member, Name};

use super::MINUTE;
use super::logs::{Log, frame};

/// All times here are seconds since the first record.
pub(super) const POLL_INTERVAL: i64 = 10;
const NEW_GROUP_JOINS_AT: i64 = 10 * MINUTE;
/// How long the members hang before a recovery that will fail.
const HANG: i64 = 10 * MINUTE;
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
    /// The members are down for so many seconds, and then run for so many. They read four fifths of the mean input.
    RestartLoop {
        down: i64,
        up: i64,
    },
    /// After a hang, the members seek back to the offsets of the hang at this interval.
    RewindLoop {
        every: i64,
    },
    /// After a hang, the members gain for so many seconds, and then read nine tenths of the mean input.
    BriefRecovery {
        lasting: i64,
    },
    /// After a hang, the members gain, but one partition sticks after so many seconds.
    StuckInRecovery {
        after: i64,
    },
}

impl Fault {
    /// A fault during which the members gain on their backlog from time to time.
    pub(super) fn draw_relapse(seed: u64) -> Self {
        let rng = &mut Rng::with_seed(seed);
        let mut seconds = |polls: std::ops::Range<i64>| POLL_INTERVAL * rng.i64(polls);
        match seed % 4 {
            0 => Self::RestartLoop { down: seconds(4..12), up: seconds(9..20) },
            1 => Self::RewindLoop { every: seconds(10..30) },
            2 => Self::BriefRecovery { lasting: seconds(9..20) },
            _ => Self::StuckInRecovery { after: seconds(9..20) },
        }
    }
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
    /// The positions when the fault began.
    positions_at_fault: Vec<i64>,
}

impl Run {
    pub(super) fn new(scenario: Scenario) -> Self {
        let backlog =
            if scenario.start == Start::Behind { 20 * MINUTE / POLL_INTERVAL * scenario.mean_input } else { 0 };
        let log = |_| Log { topic: TOPIC, ends: vec![(0, backlog)], commit: (!scenario.is_new()).then_some(0) };
        let logs: Vec<Log> = (0..MEMBERS * PARTITIONS_PER_MEMBER).map(log).collect();
        Self {
            scenario,
            now: 0,
            positions: vec![0; logs.len()],
            logs,
            fetched: Default::default(),
            positions_at_fault: Vec::new(),
        }
    }

    fn fault(&self) -> Option<Fault> {
        self.scenario.fault.filter(|_| self.now >= self.scenario.fault_at)
    }

    fn member_count(&self) -> usize {
        let has_joined = !self.scenario.is_new() || self.now >= NEW_GROUP_JOINS_AT;
        let are_down = match self.fault() {
            Some(Fault::AllDead) => true,
            Some(Fault::RestartLoop { down, up }) => self.time_since_fault() % (down + up) < down,
            _ => false,
        };
        if has_joined && !are_down { MEMBERS } else { 0 }
    }

    fn time_since_fault(&self) -> i64 {
        self.now - self.scenario.fault_at
    }

    /// The members' speed as a percentage of the mean input.
    fn speed_percent(&self) -> i64 {
        let since_hang = self.time_since_fault() - HANG;
        match self.fault() {
            Some(Fault::Slow { percent }) => percent,
            Some(Fault::RestartLoop { down, up }) => 80 * (down + up) / up,
            Some(Fault::RewindLoop { .. } | Fault::BriefRecovery { .. } | Fault::StuckInRecovery { .. })
                if since_hang < 0 =>
            {
                0
            }
            Some(Fault::BriefRecovery { lasting }) if since_hang >= lasting => 90,
            _ => 250,
        }
    }

    /// The seconds that the slower member needs for its backlog if the input is even; `None` if it does not gain.
    pub(super) fn drain_time(&self) -> Option<f64> {
        let gain_per_poll =
            PARTITIONS_PER_MEMBER as i64 * self.scenario.mean_input * (self.speed_percent() - 100) / 100;
        let backlog_of = |member| -> i64 {
            partitions_of(member).map(|partition| self.logs[partition].end() - self.positions[partition]).sum()
        };
        let backlog = (0..MEMBERS).map(backlog_of).max()?;
        (gain_per_poll > 0).then(|| (POLL_INTERVAL * backlog) as f64 / gain_per_poll as f64)
    }

    /// The age of the oldest record that is not committed, and the number of such records. `None` while a partition has
    /// no commit.
    pub(super) fn age_and_lag(&self) -> Option<(i64, i64)> {
        let ages: Option<Vec<i64>> = self.logs.iter().map(|log| Some(log.age_of(log.commit?, self.now))).collect();
        Some((ages?.into_iter().max()?, self.logs.iter().map(Log::unread).sum()))
    }

    /// Drops what the members have fetched, and lets them go on from these offsets.
    fn seek(&mut self, offsets: Vec<i64>) {
        for (log, offset) in self.logs.iter_mut().zip(&offsets) {
            log.commit = log.commit.and(Some(*offset));
        }
        self.positions = offsets;
        self.fetched = Default::default();
    }

    /// How long the oldest record has waited that the group is meant to process.
    pub(super) fn age(&self) -> i64 {
        self.logs.iter().zip(&self.positions).map(|(log, position)| log.age_of(*position, self.now)).max().unwrap_or(0)
    }

    pub(super) fn has_commits(&self) -> bool {
        self.logs.iter().any(|log| log.commit.is_some())
    }

    pub(super) fn step(&mut self) {
        self.now += POLL_INTERVAL;
        for (partition, log) in self.logs.iter_mut().enumerate() {
            log.ends.push((self.now, log.end() + self.scenario.arrivals(partition, self.now)));
            if self.scenario.start == Start::NewAtLatest && self.now <= NEW_GROUP_JOINS_AT {
                self.positions[partition] = log.end();
            }
        }
        if self.time_since_fault() == 0 {
            self.positions_at_fault = self.positions.clone();
        }
        let since_hang = self.time_since_fault() - HANG;
        if matches!(self.fault(), Some(Fault::RewindLoop { every }) if since_hang > 0 && since_hang % every == 0) {
            self.seek(self.positions_at_fault.clone());
        }
        for member in usize::from(self.fault() == Some(Fault::OneHung))..self.member_count() {
            self.consume(member);
        }
    }

    /// The polls until the next step, of a collector that polls every `interval` seconds.
    pub(super) fn polls(&self, interval: i64) -> impl Iterator<Item = Frame> {
        let members = (0..self.member_count()).map(|member| self.describe(member)).collect();
        let description = Description { members, assignor: Some("range".into()), ..Description::default() };
        let seconds = (self.now..self.now + POLL_INTERVAL).filter(move |second| second % interval == 0);
        seconds.map(move |second| frame(At(1000 * second), 1000 * interval as u64, &self.logs, description.clone()))
    }

    fn consume(&mut self, member: usize) {
        let Scenario { client, mean_input, .. } = self.scenario;
        let per_partition = mean_input * self.speed_percent() / 100;
        if per_partition == 0 {
            return;
        }
        let is_stuck = match self.fault() {
            Some(Fault::OneStuckPartition) => true,
            Some(Fault::StuckInRecovery { after }) => self.time_since_fault() >= HANG + after,
            _ => false,
        };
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
        let run = match self.fault() {
            Some(Fault::RestartLoop { down, up }) => 1 + self.time_since_fault() / (down + up),
            _ => 0,
        };
        Member {
            id: Name::new(format!("{client_id}-{member}-{run}")),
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
