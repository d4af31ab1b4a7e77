//! Producers and consumers that behave like real clients, and the frames that a collector would send about them.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use fastrand::Rng;
use lagtop::frame::{Frame, Hello, Stamped};
use lagtop::model::{
    At, Column, Commit, Commits, Description, Group, GroupKind, GroupPast, GroupState, Listing, Member, Name,
    Partition, Past, PastCommit, Presence, Progress, Snapshot, Topic, TopicOffsets, Wall,
};
use lagtop::monitor::Monitor;
use lagtop::monitor::view::GroupView;

const TICK_MS: i64 = 250;
const TICK_SECONDS: f64 = 0.25;
const EPOCH: Wall = Wall(1_800_000_000_000);

/// When a consumer commits.
#[derive(Debug, Clone, Copy)]
pub(super) enum CommitStyle {
    /// All partitions, every so many seconds, as the Java client and checkpointing jobs do.
    All(i64),
    /// The partitions that advanced, every so many seconds, as librdkafka does.
    Advanced(i64),
    /// The partitions of each batch, which takes at most so many seconds.
    Batch(i64),
}

#[derive(Debug, Default)]
pub(super) struct Log {
    pub start: i64,
    pub end: i64,
    /// The consumer never gets past its position.
    pub stuck: bool,
    position: i64,
    pub commits: Vec<(At, i64)>,
    /// The end after each tick.
    ends: Vec<i64>,
}

#[derive(Debug, Default)]
pub(super) struct Consumer {
    /// Records per second.
    pub capacity: f64,
    partitions: Vec<usize>,
    /// Fetched records, as partitions with the offset that they reach. They are handed out in this order.
    buffer: VecDeque<(usize, i64)>,
    credit: f64,
    last_commit_ms: i64,
}

#[allow(clippy::struct_excessive_bools)] // each is a setting of its own
pub(super) struct Simulation {
    pub rng: Rng,
    pub logs: Vec<Log>,
    pub consumers: Vec<Consumer>,
    /// Records per second that each consumer receives.
    pub input: f64,
    /// Producers write once in this many seconds; 0 is all the time.
    pub burst_seconds: i64,
    pub style: CommitStyle,
    /// The most records of one partition in a fetch.
    pub fetch_records: i64,
    /// Whether lagtop reads `__consumer_offsets`, and so knows when commits were made.
    pub reads_log: bool,
    /// The consumers assign themselves.
    pub standalone: bool,
    /// Whether the consumers run, and how often they have restarted.
    pub running: bool,
    pub restarts: u32,
    /// Records carry timestamps from days ago.
    pub event_time: bool,
    pub poll_seconds: i64,
    now_ms: i64,
    polls: u64,
    monitor: Monitor,
}

impl Simulation {
    /// A random group whose members can read `headroom` times what they receive, give or take a tenth.
    pub(super) fn new(seed: u64, headroom: f64) -> Self {
        let mut rng = Rng::with_seed(seed);
        let (members, each) = (rng.usize(1..=3), rng.usize(2..=4));
        let input = [8.0, 40.0, 300.0, 5000.0][rng.usize(..4)];
        let consumers = (0..members).map(|member| Consumer {
            capacity: input * headroom * (0.9 + 0.2 * rng.f64()),
            partitions: (member * each..(member + 1) * each).collect(),
            last_commit_ms: -rng.i64(0..5000),
            ..Consumer::default()
        });
        let consumers = consumers.collect();
        let mut monitor = Monitor::default();
        monitor.fold(Frame::Hello(Hello { started: EPOCH, ..Hello::default() }));
        Self {
            logs: (0..members * each).map(|_| Log { commits: vec![(At(0), 0)], ..Log::default() }).collect(),
            consumers,
            input,
            burst_seconds: rng.i64(0..=2),
            style: [CommitStyle::All(5), CommitStyle::Advanced(5), CommitStyle::Batch(rng.i64(1..12))][rng.usize(..3)],
            fetch_records: input as i64 * [2, 30, 600][rng.usize(..3)],
            reads_log: rng.bool(),
            standalone: false,
            running: true,
            restarts: 0,
            event_time: false,
            poll_seconds: [2, 4][rng.usize(..2)],
            now_ms: 0,
            polls: 0,
            monitor,
            rng,
        }
    }

    pub(super) fn setup(&self) -> String {
        let Self { input, style, reads_log, poll_seconds, burst_seconds, now_ms, .. } = self;
        format!("at {now_ms} ms, {input}/s per {burst_seconds} s, {style:?}, log {reads_log}, polls {poll_seconds} s")
    }

    /// Writes the input of this many seconds at once.
    pub(super) fn write(&mut self, seconds: f64) {
        let mean = seconds * self.input * self.consumers.len() as f64 / self.logs.len() as f64;
        for log in &mut self.logs {
            log.end += (mean + mean.sqrt().min(mean) * (2.0 * self.rng.f64() - 1.0) + self.rng.f64()) as i64;
        }
    }

    /// Lets time pass without a poll.
    pub(super) fn run(&mut self, seconds: i64) {
        for _ in 0..seconds * 1000 / TICK_MS {
            self.now_ms += TICK_MS;
            let every_ms = (self.burst_seconds * 1000).max(TICK_MS);
            if self.now_ms % every_ms == 0 {
                self.write(every_ms as f64 / 1000.0);
            }
            self.logs.iter_mut().for_each(|log| log.ends.push(log.end));
            for consumer in self.consumers.iter_mut().filter(|_| self.running) {
                consumer.credit =
                    consumer.credit.fract() + consumer.capacity * TICK_SECONDS * (0.8 + 0.4 * self.rng.f64());
                consumer.consume(&mut self.logs, self.fetch_records);
                consumer.commit(&mut self.logs, self.style, self.now_ms);
            }
        }
    }

    /// Runs until every consumer has reached the end of its logs, and returns how many seconds that took.
    pub(super) fn run_until_drained(&mut self) -> f64 {
        let (mut behind, mut seconds): (Vec<usize>, f64) = ((0..self.consumers.len()).collect(), 0.0);
        while !behind.is_empty() {
            self.run(1);
            seconds += 1.0;
            let lag = |index: &usize| self.logs[*index].end - self.logs[*index].position;
            behind.retain(|it| self.consumers[*it].partitions.iter().map(lag).sum::<i64>() as f64 > 2.0 * self.input);
        }
        seconds
    }

    /// Polls for this many seconds, checks the invariants, and returns the group after each poll.
    pub(super) fn watch(&mut self, seconds: i64) -> Vec<Arc<GroupView>> {
        let polls = (0..(seconds / self.poll_seconds).max(1)).map(|_| {
            self.run(self.poll_seconds);
            let at = At(self.now_ms);
            if self.polls == 0 && self.now_ms > 120_000 {
                self.monitor.fold(Frame::Past(Stamped { at, body: self.past() }));
            }
            self.polls += 1;
            self.monitor.fold(Frame::Full(Stamped { at, body: self.snapshot() }));
            let group = self.monitor.view().groups.remove(0);
            super::assert_consistent(&group);
            let age = group.time_lag.at_least().unwrap_or_default().as_millis() as i64;
            assert!(self.event_time || age <= self.now_ms, "no record is older than its topic");
            group
        });
        polls.collect()
    }

    /// What the collector finds out about the time before its first poll.
    fn past(&self) -> Past {
        let ends = |log: &Log| {
            let times = [3600, 900, 300, 120, 60].map(|age| self.now_ms - 1000 * age);
            let end = |at: i64| if self.event_time { log.end } else { log.ends[(at / TICK_MS) as usize] };
            times.into_iter().filter(|at| *at >= 0).map(|at| (At(at), end(at))).collect()
        };
        let commits = |log: &Log| {
            let (mut trail, mut moved) = (Vec::new(), (At(0), 0));
            for &(at, offset) in &log.commits {
                let since = if offset == moved.1 { at } else { std::mem::replace(&mut moved, (at, offset)).0 };
                let commit = PastCommit { at, offset, count: 1, pause_ms: (at.0 - since.0) as u32 };
                commit.add_to(&mut trail, At(self.now_ms), 1);
            }
            trail
        };
        let group = GroupPast { commits: self.by_partition(commits), ..GroupPast::default() };
        let groups = self.reads_log.then(|| ("g".into(), group)).into_iter().collect();
        Past { ends: self.by_partition(ends), groups, coordinators: EPOCH, ..Past::default() }
    }

    fn by_partition<T>(&self, of: impl Fn(&Log) -> T) -> BTreeMap<Name, BTreeMap<i32, T>> {
        [("t".into(), (0..).zip(self.logs.iter().map(of)).collect())].into()
    }

    fn snapshot(&self) -> Snapshot {
        let at = At(self.now_ms);
        let column = |of: fn(&Log) -> i64| {
            Some(Column { at, values: self.logs.iter().map(|log| Some(of(log))).collect(), ..Column::default() })
        };
        let joined = self.running && !self.standalone;
        let members = self.consumers.iter().enumerate().filter(|_| joined).map(|(index, consumer)| Member {
            id: Name::new(format!("c{index}-{}", self.restarts)),
            assignment: Some([("t".into(), consumer.partitions.iter().map(|it| *it as i32).collect())].into()),
            ..Member::default()
        });
        let commits = self.by_partition(|log| {
            let (at, offset) = log.commits[log.commits.len() - 1];
            Commit { offset, committed_at: self.reads_log.then(|| EPOCH.at(at)), ..Commit::default() }
        });
        let description = Description {
            state: if joined { GroupState::Stable } else { GroupState::Empty },
            simple: self.standalone,
            members: members.collect(),
            ..Description::default()
        };
        let group = Group {
            kind: GroupKind::Classic,
            description: Some(description),
            described_at: Some(at),
            commits: Some(Commits { topics: commits }),
            commits_at: Some(at),
            ..Group::default()
        };
        let partitions = vec![Partition { leader: Some(1), ..Partition::default() }; self.logs.len()];
        let offsets =
            TopicOffsets { start: column(|log| log.start), end: column(|log| log.end), ..TopicOffsets::default() };
        let interval_ms = self.poll_seconds as u64 * 1000;
        Snapshot {
            listing: Some(Listing { complete: true, ..Listing::default() }),
            progress: Some(Progress { polls: self.polls, all_seen: true, interval_ms, ..Progress::default() }),
            topics: [("t".into(), Topic { presence: Presence::Present, partitions, ..Topic::default() })].into(),
            offsets: [("t".into(), offsets)].into(),
            groups: [("g".into(), group)].into(),
            ..Snapshot::default()
        }
    }
}

impl Consumer {
    fn consume(&mut self, logs: &mut [Log], fetch_records: i64) {
        while self.credit >= 1.0 {
            if self.buffer.is_empty() {
                let all = self.partitions.iter().map(|index| (*index, &logs[*index]));
                let unread = all.filter(|(_, log)| !log.stuck && log.position < log.end);
                self.buffer.extend(unread.map(|(index, log)| (index, log.end.min(log.position + fetch_records))));
            }
            let Some(&(index, until)) = self.buffer.front() else { return };
            let records = (until - logs[index].position).min(self.credit as i64);
            logs[index].position += records;
            self.credit -= records as f64;
            if logs[index].position == until {
                self.buffer.pop_front();
            }
        }
    }

    fn commit(&mut self, logs: &mut [Log], style: CommitStyle, now_ms: i64) {
        let (CommitStyle::All(seconds) | CommitStyle::Advanced(seconds) | CommitStyle::Batch(seconds)) = style;
        let batch_done = matches!(style, CommitStyle::Batch(_)) && self.buffer.is_empty();
        if !batch_done && now_ms - self.last_commit_ms < 1000 * seconds {
            return;
        }
        self.last_commit_ms = now_ms;
        for index in &self.partitions {
            let log = &mut logs[*index];
            if matches!(style, CommitStyle::All(_)) || log.commits.last().is_some_and(|(_, last)| *last < log.position)
            {
                log.commits.push((At(now_ms), log.position));
            }
        }
    }
}
