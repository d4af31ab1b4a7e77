//! Half an hour of a group with one member, in which every offset that it passes unread is known. Its speed, its start
//! position, retention, a stop, added partitions, a deletion, a gap in the polls and lagtop's start are drawn
//! independently.

use std::ops::Range;

use fastrand::Rng;
use lagtop::internal::frame::{Frame, Stamped};
use lagtop::internal::model::{
    At, Cluster, Column, Commit, Commits, Description, Group, GroupKind, GroupState, Listing, Member, Name, Partition,
    Presence, Progress, Snapshot, Topic, TopicOffsets,
};

/// The seconds between two polls, and between two commits. All times are seconds since the first record.
pub(super) const TICK: i64 = 5;
pub(super) const DURATION: i64 = 1800;
pub(super) const TOPIC: &str = "orders";
const FIRST_PARTITIONS: usize = 2;
const ADDED_PARTITIONS: usize = 2;

#[derive(Debug, Clone, Copy)]
pub(super) struct Retention {
    kept_for: i64,
    checked_every: i64,
}

#[derive(Debug, Clone)]
pub(super) struct Scenario {
    /// The records per tick and partition.
    pub input: i64,
    /// The member's speed, as a percentage of the input of the first partitions.
    speed_percent: i64,
    /// How many records of a partition the member holds, and still reads after retention has deleted them.
    pub prefetch: i64,
    pub starts_at_end: bool,
    /// Whether the user has told lagtop where the group starts.
    pub is_start_given: bool,
    retention: Option<Retention>,
    stopped: Range<i64>,
    /// From when partitions are added until the member finds them.
    added_partitions_wait: Option<Range<i64>>,
    /// When the topic is deleted. That ends the run.
    deleted_at: Option<i64>,
    pub watched_from: i64,
    pub gap: Range<i64>,
}

impl Scenario {
    pub(super) fn draw(seed: u64) -> Self {
        let rng = &mut Rng::with_seed(seed);
        let time = |rng: &mut Rng, seconds: Range<i64>| rng.i64(seconds) / TICK * TICK;
        let period = |rng: &mut Rng, length: Range<i64>| {
            let from = time(rng, 300..1100);
            rng.bool().then(|| from..from + time(rng, length))
        };
        let input = rng.i64(20..200);
        Self {
            input,
            speed_percent: [40, 70, 300, 100_000][rng.usize(..4)],
            prefetch: input * rng.i64(0..4),
            starts_at_end: rng.bool(),
            is_start_given: rng.bool(),
            retention: (rng.u8(..3) > 0)
                .then(|| Retention { kept_for: time(rng, 90..300), checked_every: time(rng, 20..120) }),
            stopped: period(rng, 60..600).unwrap_or_default(),
            added_partitions_wait: period(rng, 10..300),
            deleted_at: (rng.u8(..4) == 0).then(|| time(rng, 900..1500)),
            watched_from: if rng.bool() { 0 } else { time(rng, 200..900) },
            gap: period(rng, 60..400).unwrap_or_default(),
        }
    }
}

/// Offsets that the member has passed without reading them.
#[derive(Debug, Clone)]
pub(super) struct Jump {
    pub at: i64,
    pub offsets: Range<i64>,
    /// What it read in that partition before its next commit. No commit shows where the jump ended and that began.
    pub uncommitted_work: i64,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Log {
    pub start: i64,
    pub end: i64,
    pub commit: Option<i64>,
    /// Where the records that the group ought to read begin, until it has a commit.
    first_due: i64,
    /// The offsets that the member has fetched and not read. `None` while it does not own the partition.
    fetched: Option<Range<i64>>,
    pub jumps: Vec<Jump>,
}

impl Log {
    /// Reads at most `budget` records, and commits.
    fn read(&mut self, budget: i64, scenario: &Scenario, now: i64) {
        let commit = self.commit.unwrap_or(self.first_due);
        let fetched = self.fetched.take().unwrap_or(commit..commit);
        let from_memory = budget.min(fetched.end - fetched.start);
        let mut position = fetched.start + from_memory;
        let is_out_of_range = fetched.end < self.start || self.commit.is_none();
        if is_out_of_range && position < fetched.end {
            self.fetched = Some(position..fetched.end);
            self.commit = Some(position);
            return;
        }
        let jumped = is_out_of_range.then_some(position..if scenario.starts_at_end { self.end } else { self.start });
        position = jumped.as_ref().map_or(position, |offsets| offsets.end);
        let from_log = (budget - from_memory).min(self.end - position);
        position += from_log;
        let read = from_memory + from_log;
        self.jumps.extend(jumped.map(|offsets| Jump { at: now, offsets, uncommitted_work: read }));
        self.fetched = Some(position..self.end.min(position + scenario.prefetch));
        self.commit = Some(position);
    }
}

pub(super) struct Run {
    pub scenario: Scenario,
    pub now: i64,
    pub logs: Vec<Log>,
}

impl Run {
    pub(super) fn new(scenario: Scenario) -> Self {
        Self { scenario, now: 0, logs: vec![Log { commit: Some(0), ..Log::default() }; FIRST_PARTITIONS] }
    }

    /// A partition without a commit owes the group nothing that was deleted before lagtop first looked.
    pub(super) fn begin_at_log_starts(&mut self) {
        self.logs.iter_mut().for_each(|log| log.first_due = log.start);
    }

    pub(super) fn is_topic_deleted(&self) -> bool {
        self.scenario.deleted_at.is_some_and(|at| self.now >= at)
    }

    pub(super) fn is_running(&self) -> bool {
        !self.scenario.stopped.contains(&self.now)
    }

    fn owned_partitions(&self) -> usize {
        let is_unaware = self.scenario.added_partitions_wait.as_ref().is_some_and(|wait| wait.contains(&self.now));
        match (self.is_running(), is_unaware) {
            (false, _) => 0,
            (true, true) => FIRST_PARTITIONS,
            (true, false) => self.logs.len(),
        }
    }

    pub(super) fn tick(&mut self) {
        self.now += TICK;
        if self.is_topic_deleted() {
            return;
        }
        let Scenario { input, speed_percent, retention, .. } = self.scenario;
        if self.scenario.added_partitions_wait.as_ref().is_some_and(|wait| wait.start == self.now) {
            self.logs.resize(FIRST_PARTITIONS + ADDED_PARTITIONS, Log::default());
        }
        let owned = self.owned_partitions();
        // A member commits only a while after it has joined, so a poll sees it first.
        let has_just_joined = self.now == self.scenario.stopped.end;
        let has_just_found_partitions =
            self.scenario.added_partitions_wait.as_ref().is_some_and(|wait| wait.end == self.now);
        let budget = FIRST_PARTITIONS as i64 * input * speed_percent / 100 / owned.max(1) as i64;
        for (partition, log) in self.logs.iter_mut().enumerate() {
            log.end += input;
            if let Some(Retention { kept_for, checked_every }) = retention
                && self.now % checked_every == 0
            {
                log.start = log.start.max(log.end - input * kept_for / TICK);
            }
            if partition >= owned {
                log.fetched = None;
            } else if !(has_just_joined || (has_just_found_partitions && partition >= FIRST_PARTITIONS)) {
                log.read(budget, &self.scenario, self.now);
            }
        }
    }

    /// What a collector without the coordinator log would send.
    pub(super) fn frame(&self) -> Frame {
        let at = At(1000 * self.now);
        let logs = if self.is_topic_deleted() { &[][..] } else { &self.logs };
        let owned = 0..self.owned_partitions().min(logs.len()) as i32;
        let member = Member {
            id: Name::new(format!("consumer-shop-1-{}", self.now >= self.scenario.stopped.end)),
            client_id: "consumer-shop-1".into(),
            subscription: Some([Name::new(TOPIC)].into_iter().collect()),
            assignment: Some([(TOPIC.into(), owned.collect())].into()),
            ..Member::default()
        };
        let (state, members) =
            if self.is_running() { (GroupState::Stable, vec![member]) } else { (GroupState::Empty, Vec::new()) };
        let commits = (0..)
            .zip(logs)
            .filter_map(|(partition, log)| Some((partition, Commit { offset: log.commit?, ..Commit::default() })));
        let commits = (!logs.is_empty()).then(|| (TOPIC.into(), commits.collect()));
        let group = Group {
            kind: GroupKind::Classic,
            description: Some(Description { state, members, ..Description::default() }),
            described_at: Some(at),
            commits: Some(Commits { topics: commits.into_iter().collect() }),
            commits_at: Some(at),
            ..Group::default()
        };
        let topic = Topic {
            observed_at: at,
            presence: if logs.is_empty() { Presence::Gone } else { Presence::Present },
            partitions: vec![Partition { leader: Some(1), ..Partition::default() }; logs.len()],
            ..Topic::default()
        };
        let column = |of: fn(&Log) -> i64| {
            Some(Column { at, values: logs.iter().map(|log| Some(of(log))).collect(), ..Column::default() })
        };
        let offsets = TopicOffsets { start: column(|log| log.start), end: column(|log| log.end), stable: None };
        let polls = (self.now / TICK) as u64;
        let body = Snapshot {
            cluster: Some(Cluster::default()),
            listing: Some(Listing { complete: true, ..Listing::default() }),
            progress: Some(Progress { polls, all_seen: true, interval_ms: 1000 * TICK as u64, ..Progress::default() }),
            topics: [(TOPIC.into(), topic)].into(),
            offsets: [(TOPIC.into(), offsets)].into(),
            groups: [("shop".into(), group)].into(),
            ..Snapshot::default()
        };
        Frame::Full(Stamped { at, body })
    }
}
