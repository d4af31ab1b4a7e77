//! Producers and consumers that behave like real clients. The simulation knows how long records really wait.
//!
//! | file | subject |
//! | --- | --- |
//! | `consumer` | how a client fetches, works and commits |
//! | `observer` | the frames that a collector would send, and the monitor that folds them |
//! | `workload` | whole workloads from a seed: traffic, deployments, faults |
//! | `pinned` | the stored workloads of regression tests |
//! | `score` | verdicts held against the truth |
//! | `follow` | advice held against the truth, by following it |
//! | `incident` | whole incidents, from the page through a fix to the recovery |
//! | `headroom` | the headroom after a short stop, held against the truth |
//! | `relapse` | disturbances that recur, and fixes that are of no use |
//! | `witness` | a lagtop with handicaps, held against one that sees everything |
//! | `skewed_group` | groups with uneven lag, their clients and their assignors |
//! | `skew` | the first step for those, held against the truth |

mod consumer;
pub(crate) mod follow;
pub(crate) mod headroom;
pub(crate) mod incident;
pub(crate) mod observer;
mod pinned;
pub(crate) mod relapse;
pub(crate) mod score;
pub(crate) mod skew;
mod skewed_group;
pub(crate) mod witness;
pub(crate) mod workload;

use fastrand::Rng;
use lagtop::internal::model::At;
use serde::{Deserialize, Serialize};

pub(crate) use consumer::{CommitStyle, Consumer};
pub(crate) use observer::Observer;

const TICK_MS: i64 = 250;
const TICK_SECONDS: f64 = 0.25;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Log {
    pub start: i64,
    pub end: i64,
    /// Its input and the cost of its records, as multiples of the usual ones.
    pub weight: f64,
    pub cost: f64,
    /// The consumer never gets past its position.
    pub stuck: bool,
    /// The assignor leaves it out.
    pub unowned: bool,
    position: i64,
    pub commits: Vec<(At, i64)>,
    /// The end after each tick.
    ends: Vec<i64>,
}

impl Log {
    fn commit(&self) -> (At, i64) {
        self.commits[self.commits.len() - 1]
    }
}

#[derive(Clone, Serialize, Deserialize)]
#[allow(clippy::struct_excessive_bools)] // each is a setting of its own
pub(crate) struct Simulation {
    #[serde(skip)]
    pub rng: Rng,
    pub logs: Vec<Log>,
    pub consumers: Vec<Consumer>,
    /// Records per second for each of the first `shares` consumers.
    pub input: f64,
    shares: usize,
    /// Producers write once in this many seconds; 0 is all the time.
    pub burst_seconds: i64,
    pub style: CommitStyle,
    /// The most records of one partition in a fetch.
    pub fetch_records: i64,
    /// Consumers leave each record alone for this many seconds.
    pub delay_seconds: i64,
    /// The share of its time that a consumer spends on single records that take up to 40 s.
    pub slow_records: f64,
    /// The most work per second that all consumers together get done.
    pub shared_limit: f64,
    /// The consumers assign themselves.
    pub standalone: bool,
    /// Whether the consumers run, and how often they have restarted.
    pub running: bool,
    /// When the members last ran.
    #[serde(default)]
    last_ran_ms: i64,
    pub restarts: u32,
    /// Records carry timestamps from days ago.
    pub event_time: bool,
    /// Whether lagtop reads `__consumer_offsets`, and so knows when commits were made.
    pub reads_log: bool,
    pub poll_seconds: i64,
    /// Nobody consumes until then.
    rebalancing_until_ms: i64,
    joined: u32,
    now_ms: i64,
    #[serde(skip)]
    pub observer: Observer,
}

impl Simulation {
    /// A random group whose members can read `headroom` times what they receive, give or take a tenth.
    pub(crate) fn new(seed: u64, headroom: f64) -> Self {
        let mut rng = Rng::with_seed(seed);
        let (members, each) = (rng.usize(1..=3), rng.usize(2..=4));
        let input = [8.0, 40.0, 300.0, 5000.0][rng.usize(..4)];
        let capacities = (0..members).map(|_| input * headroom * (0.9 + 0.2 * rng.f64())).collect();
        Self::of(rng, capacities, members * each, input)
    }

    pub(crate) fn of(mut rng: Rng, capacities: Vec<f64>, partitions: usize, input: f64) -> Self {
        let mut simulation = Self {
            logs: vec![Log { commits: vec![(At(0), 0)], weight: 1.0, cost: 1.0, ..Log::default() }; partitions],
            consumers: Vec::new(),
            input,
            shares: capacities.len(),
            burst_seconds: rng.i64(0..=2),
            style: [CommitStyle::All(5), CommitStyle::Advanced(5), CommitStyle::Batch(rng.i64(1..12))][rng.usize(..3)],
            fetch_records: input as i64 * [2, 30, 600][rng.usize(..3)],
            delay_seconds: 0,
            slow_records: 0.0,
            shared_limit: f64::MAX,
            standalone: false,
            running: true,
            last_ran_ms: 0,
            restarts: 0,
            event_time: false,
            reads_log: rng.bool(),
            poll_seconds: [2, 4][rng.usize(..2)],
            rebalancing_until_ms: 0,
            joined: 0,
            now_ms: 0,
            observer: Observer::default(),
            rng,
        };
        for capacity in capacities {
            simulation.join(capacity);
        }
        simulation.rebalancing_until_ms = 0;
        simulation
    }

    pub(crate) fn setup(&self) -> String {
        let Self { input, style, reads_log, poll_seconds, burst_seconds, now_ms, .. } = self;
        format!("at {now_ms} ms, {input}/s per {burst_seconds} s, {style:?}, log {reads_log}, polls {poll_seconds} s")
    }

    pub(crate) fn seconds(&self) -> i64 {
        self.now_ms / 1000
    }

    pub(crate) fn join(&mut self, capacity: f64) {
        self.joined += 1;
        self.consumers.push(Consumer::new(self.joined, capacity, self.now_ms - self.rng.i64(0..5000)));
        self.rebalance();
    }

    pub(crate) fn leave(&mut self, member: usize) {
        self.consumers.remove(member).give_up(&mut self.logs, self.now_ms);
        self.rebalance();
    }

    /// Stops all consumers for a moment, and deals the partitions as the range assignor does.
    pub(crate) fn rebalance(&mut self) {
        self.consumers.iter_mut().for_each(|consumer| consumer.give_up(&mut self.logs, self.now_ms));
        let (partitions, members) = (self.logs.len(), self.consumers.len());
        for (index, consumer) in self.consumers.iter_mut().enumerate() {
            consumer.partitions = range(partitions, members, index).filter(|it| !self.logs[*it].unowned).collect();
        }
        self.rebalancing_until_ms = self.now_ms + self.rng.i64(500..4000);
    }

    /// Resets every commit to the start of its log, and restarts the consumers.
    pub(crate) fn reset_to_earliest(&mut self) {
        self.rebalance();
        self.restarts += 1;
        for log in &mut self.logs {
            log.position = log.start;
            log.commits.push((At(self.now_ms), log.start));
        }
    }

    /// Writes the input of this many seconds at once.
    pub(crate) fn write(&mut self, seconds: f64) {
        let mean = seconds * self.input * self.shares as f64 / self.logs.len() as f64;
        for log in &mut self.logs {
            log.end += poisson(&mut self.rng, mean * log.weight);
        }
    }

    /// Lets time pass without a poll.
    pub(crate) fn run(&mut self, seconds: i64) {
        for _ in 0..seconds * 1000 / TICK_MS {
            self.now_ms += TICK_MS;
            let every_ms = (self.burst_seconds * 1000).max(TICK_MS);
            if self.now_ms % every_ms == 0 {
                self.write(every_ms as f64 / 1000.0);
            }
            self.logs.iter_mut().for_each(|log| log.ends.push(log.end));
            if self.running {
                self.last_ran_ms = self.now_ms;
            }
            if self.running && self.now_ms >= self.rebalancing_until_ms {
                self.work();
            }
        }
    }

    /// Runs until every consumer has reached the end of its logs, and returns how many seconds that took.
    pub(crate) fn run_until_drained(&mut self) -> f64 {
        let (mut behind, mut seconds): (Vec<usize>, f64) = ((0..self.consumers.len()).collect(), 0.0);
        while !behind.is_empty() {
            self.run(1);
            seconds += 1.0;
            let lag = |index: &usize| self.logs[*index].end - self.logs[*index].position;
            behind.retain(|it| self.consumers[*it].partitions.iter().map(lag).sum::<i64>() as f64 > 2.0 * self.input);
        }
        seconds
    }

    /// For how many seconds the oldest record has waited that is not committed yet.
    pub(crate) fn age(&self) -> i64 {
        let ticks = |log: &Log| log.ends.len() - log.ends.partition_point(|end| *end <= log.commit().1);
        self.logs.iter().map(ticks).max().unwrap_or(0) as i64 * TICK_MS / 1000
    }

    /// Starts the consumers as new members.
    pub(crate) fn start(&mut self) {
        (self.running, self.restarts) = (true, self.restarts + 1);
    }

    /// For how many seconds the oldest record of a partition has waited that is not processed yet.
    fn waited(&self, partition: usize) -> i64 {
        let log = &self.logs[partition];
        (log.ends.len() - log.ends.partition_point(|end| *end <= log.position)) as i64 * TICK_MS / 1000
    }
}

/// The partitions of one member under the range assignor.
fn range(partitions: usize, members: usize, member: usize) -> std::ops::Range<usize> {
    let first = |member: usize| partitions / members * member + member.min(partitions % members);
    first(member)..first(member + 1)
}

/// The number of random arrivals with this mean.
fn poisson(rng: &mut Rng, mean: f64) -> i64 {
    if mean > 30.0 {
        let normal: f64 = (0..12).map(|_| rng.f64()).sum::<f64>() - 6.0;
        return (mean + normal * mean.sqrt()).round().max(0.0) as i64;
    }
    let (limit, mut product, mut count) = ((-mean).exp(), rng.f64(), 0);
    while product > limit {
        (product, count) = (product * rng.f64(), count + 1);
    }
    count
}
