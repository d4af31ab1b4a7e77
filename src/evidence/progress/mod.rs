//! The model of progress: one estimate per consumer, from which its rates, trend, capacity and drain time follow.
//!
//! A consumer is a member, or all unassigned partitions of a group. Clients work through one partition's fetch before
//! the next, so only the sum over a consumer's partitions is steady. That sum is sampled at commits, never between them,
//! which removes the sawtooth from the lag.
//!
//! `series` keeps the samples, `window` chooses which of them count, `bounds` stands in while commits may be ahead of the
//! work, and this file draws the conclusions.

mod bounds;
mod cost;
mod series;
mod window;

use std::time::Duration;

use super::{Direction, Rate};
use crate::assign::client::CommitBatch;
use crate::model::At;
use crate::tuning::{
    BATCH_MARGIN, BATCHED_CYCLE, CAPACITY_LIFETIME, COMMIT_GRACE, LONG_CYCLE, LONGEST_CYCLE, PATIENCE, POLL_BATCH,
    RATE_NOISE, RECENT_WINDOW,
};
use bounds::SpeedBounds;
pub(crate) use cost::CostFit;
use series::Series;
pub(crate) use series::{CommitTime, Offsets};
use window::Window;

/// The progress of one consumer. Partitions are addressed by their index in the offsets that it is given.
#[derive(Debug, Clone, Default)]
pub(crate) struct ConsumerProgress {
    series: Series,
    window: Option<Window>,
    /// The usual time from commit to commit.
    cycle: Option<Duration>,
    /// Set if the window rests on them.
    bounds: Option<SpeedBounds>,
    /// Records per second, and when that was measured.
    capacity: Option<(f64, At)>,
    /// How high that may be, if it is only the middle of two bounds.
    capacity_at_most: Option<f64>,
    behind: bool,
    /// A member of a KIP-848 group. Its Java client commits on a thread of its own, with or without the batch in hand.
    pub commits_in_background: bool,
    /// Some of its partitions could not be read, so its throughput says nothing about its capacity.
    pub is_partial: bool,
}

/// One partition's part of the estimate.
#[derive(Debug, Clone, Copy)]
pub(crate) struct PartitionEstimate {
    pub written: Rate,
    pub consumed: Rate,
    /// The records in two commits of average size.
    pub two_steps: u64,
    pub direction: Direction,
}

impl PartitionEstimate {
    /// The same with a newer input rate.
    pub(crate) fn with_input(self, written: Rate) -> Self {
        let error = RATE_NOISE * self.consumed.per_second;
        Self { written, direction: Direction::of_change(written.per_second - self.consumed.per_second, error), ..self }
    }
}

impl ConsumerProgress {
    /// A new consumer that is expected to commit once per `cycle`, as the others of its group do.
    pub(crate) fn with_cycle(cycle: Option<Duration>) -> Self {
        Self { cycle, ..Self::default() }
    }

    /// Starts a new series, because the old offsets cannot be compared with these. Capacity and cycle stay. `at_commit`
    /// says whether the offsets were committed at `at`, not at some time before.
    pub(crate) fn restart(&mut self, at: At, at_commit: bool, offsets: &[Offsets]) {
        self.series.restart(at, at_commit, offsets);
        (self.window, self.bounds) = (None, None);
    }

    /// Adds a commit that advanced at least one partition, and renews the estimate.
    pub(crate) fn commit(&mut self, time: CommitTime, offsets: &[Offsets]) {
        self.series.push(time, offsets, self.cycle.map(late_after));
        self.cycle = self.series.cycle().or(self.cycle);
        self.behind = self.series.newest().is_some_and(|sample| sample.behind);
        let (samples, lead) = (self.series.samples(), self.commit_lead());
        self.window = Window::choose(samples, lead);
        let has_enough = self.window.is_some_and(|window| window.output_span.outweighs(lead, samples));
        self.bounds = if has_enough || lead == 0.0 { None } else { self.bounds_of_busy_member() };
        if let Some(bounds) = self.bounds {
            (self.window, self.behind) = (Some(Window::within(bounds, samples)), true);
        }
        let is_exact = has_enough || self.bounds.is_some_and(SpeedBounds::are_narrow);
        let Some(window) = self.window.filter(|_| is_exact) else { return };
        if window.saturated && !self.is_partial {
            // A surplus within the noise would give a drain time to a lag that does not fall.
            let level = window.direction() == Direction::Flat && window.throughput < (1.0 + RATE_NOISE) * window.input;
            let capacity = if level { window.throughput.min(window.input) } else { window.throughput };
            self.capacity = Some((capacity, time.at));
            self.capacity_at_most = self.bounds.map(|bounds| bounds.most);
        } else if self.capacity.is_some_and(|(capacity, _)| window.throughput > (1.0 + RATE_NOISE) * capacity) {
            self.capacity = None;
        }
    }

    /// A sink that keeps up has bounds, too, but those are of its input.
    fn bounds_of_busy_member(&self) -> Option<SpeedBounds> {
        let samples = self.series.samples();
        SpeedBounds::of(samples).filter(|bounds| {
            Window::within(*bounds, samples).direction() == Direction::Rising
                || (self.is_saturated() && bounds.are_narrow())
        })
    }

    /// Whether even the highest speed that its commits allow is below its input.
    pub(crate) fn is_outrun(&self) -> bool {
        self.bounds.is_some() && self.direction() == Some(Direction::Rising)
    }

    /// How long a batch takes, if its commits may be ahead. A commit that is ahead and then an exact one have the same
    /// offset, so such a member is silent for two batches.
    pub(crate) fn background_batch(&self) -> Duration {
        let step = self.commits_in_background.then(|| self.series.longest_recent_step());
        step.filter(|step| *step > BATCHED_CYCLE).unwrap_or_default().min(PATIENCE)
    }

    /// Keeps the capacity of an earlier estimate for the same consumer, unless this one has its own.
    pub(crate) fn inherit_capacity(&mut self, earlier: &Self) {
        if self.capacity.is_none() {
            (self.capacity, self.capacity_at_most) = (earlier.capacity, earlier.capacity_at_most);
        }
    }

    pub(crate) fn cycle(&self) -> Option<Duration> {
        self.cycle
    }

    /// By how many records a commit may be ahead of what the consumer has processed.
    pub(crate) fn commit_lead(&self) -> f64 {
        if !self.commits_in_background || self.cycle <= Some(BATCHED_CYCLE) {
            return 0.0;
        }
        self.recent_batch()
    }

    /// The most records that one of its last polls can have returned.
    fn recent_batch(&self) -> f64 {
        let steps = self.series.samples().windows(2).rev().take(4).map(|pair| pair[1].consumed - pair[0].consumed);
        steps.fold(0.0, f64::max).min(POLL_BATCH)
    }

    pub(crate) fn commits_rarely(&self) -> bool {
        self.cycle.is_some_and(|cycle| cycle >= LONG_CYCLE)
    }

    /// How long after a commit the next one is late; `None` before the second commit.
    pub(crate) fn late_after(&self) -> Option<Duration> {
        let pause = self.window.map_or(Duration::ZERO, |window| window.usual_pause);
        self.cycle.map(|cycle| late_after(cycle).max(pause + pause / 2).max(late_after(self.background_batch())))
    }

    /// How long the batch that it took after its last commit may last. `waiting` has the records that each partition
    /// offered then. The commits of a consumer that kept up show nothing of the size that its batches can reach.
    pub(crate) fn batch_time(&self, batch: CommitBatch, waiting: impl Iterator<Item = f64>) -> Duration {
        let (records, longest) = match batch {
            CommitBatch::Poll if self.is_saturated() => (self.recent_batch(), PATIENCE),
            CommitBatch::Poll => (waiting.sum::<f64>().min(POLL_BATCH), PATIENCE),
            CommitBatch::Fetch => (waiting.fold(0.0, f64::max), LONGEST_CYCLE),
        };
        let seconds = self.throughput().filter(|pace| *pace > 0.0).map_or(0.0, |pace| BATCH_MARGIN * records / pace);
        Duration::from_secs_f64(seconds.clamp(0.0, longest.as_secs_f64()))
    }

    /// The trend, if the window only shows a rise because of a single burst that is over. `input` gives the rate over
    /// most of the last commit cycle.
    pub(crate) fn trend_after_burst(&self, input: impl FnOnce() -> Option<f64>) -> Option<Direction> {
        let window = self.window.filter(|window| window.direction() == Direction::Rising && !window.has_bursts)?;
        let input = input().filter(|input| *input < window.input / 2.0)?;
        if input < (1.0 - RATE_NOISE) * window.throughput {
            return Some(Direction::Falling);
        }
        // Without a backlog, the throughput was only a lower bound.
        (!window.saturated).then_some(Direction::Unknown)
    }

    /// The longest time from one sample of its window to the next.
    pub(crate) fn longest_step(&self) -> Duration {
        let samples = self.window.and_then(|it| self.series.samples().get(it.output_span.first..=it.output_span.last));
        samples.unwrap_or_default().windows(2).map(|pair| pair[1].at.since(pair[0].at)).max().unwrap_or_default()
    }

    /// The time since the last commit, or since the series began.
    pub(crate) fn since_commit(&self, now: At) -> Duration {
        self.series.newest().map_or(Duration::ZERO, |sample| now.since(sample.at))
    }

    /// Whether its last commit left a backlog.
    pub(crate) fn is_behind(&self) -> bool {
        self.behind
    }

    /// Whether it has worked on a backlog for the whole window.
    pub(crate) fn is_saturated(&self) -> bool {
        self.window.is_some_and(|window| window.saturated)
    }

    /// The records per second that it surely keeps up with, if its lag is level.
    pub(crate) fn level_rate(&self) -> Option<f64> {
        let window = self.window.filter(|window| window.direction() == Direction::Flat)?;
        // Under a backlog or over a few commits, "level" may only mean that the rates are too rough to tell apart. The
        // highest of many rough rates is always too high, so only their lower bound counts.
        let doubt = if self.behind || window.output_span.length < RECENT_WINDOW { window.error } else { 0.0 };
        Some((window.throughput - doubt).min(window.input)).filter(|rate| *rate > 0.0)
    }

    /// Records per second that it consumes.
    pub(crate) fn throughput(&self) -> Option<f64> {
        self.window.filter(|_| !self.is_partial).map(|window| window.throughput)
    }

    /// Its most recent throughput with a backlog, in records per second.
    pub(crate) fn capacity(&self, now: At) -> Option<f64> {
        self.capacity.filter(|(_, at)| now.since(*at) <= CAPACITY_LIFETIME).map(|(capacity, _)| capacity)
    }

    /// The upper bound of a capacity that is only roughly known.
    pub(crate) fn capacity_at_most(&self) -> Option<f64> {
        self.capacity.and(self.capacity_at_most)
    }

    /// The trend of its total lag; `None` if there are too few commits.
    pub(crate) fn direction(&self) -> Option<Direction> {
        self.window.map(|window| window.direction())
    }

    /// The uncertainty of the rate at which its lag changes, as a fraction of that rate.
    pub(crate) fn relative_error(&self) -> Option<f64> {
        self.window.map(|window| window.error / (window.throughput - window.input).abs().max(f64::EPSILON))
    }

    /// A partition's rates over the consumer's window. They add up to the consumer's.
    pub(crate) fn partition(&self, partition: usize) -> Option<PartitionEstimate> {
        let window = self.window?;
        let at = |sample| self.series.offsets(sample, partition);
        let records = at(window.output_span.last)?.commit.saturating_sub(at(window.output_span.first)?.commit);
        let arrived = at(window.input_span.last)?.end.saturating_sub(at(window.input_span.first)?.end);
        let mut consumed = Rate::of(records, window.output_span.length);
        consumed.per_second *= window.correction;
        let written = Rate::of(arrived.max(0), window.input_span.length);
        let share = (written.per_second + consumed.per_second) / (window.input + window.throughput).max(f64::EPSILON);
        Some(PartitionEstimate {
            written,
            consumed,
            two_steps: records.unsigned_abs().saturating_mul(2) / u64::from(window.commits.max(1)),
            direction: Direction::of_change(written.per_second - consumed.per_second, window.error * share),
        })
    }
}

fn late_after(cycle: Duration) -> Duration {
    cycle.saturating_mul(2).saturating_add(COMMIT_GRACE)
}
