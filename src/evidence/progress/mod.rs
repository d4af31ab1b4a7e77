//! The model of progress: one estimate per consumer, from which its rates, trend, capacity and drain time follow.
//!
//! A consumer is a member, or all unassigned partitions of a group. Clients work through one partition's fetch before
//! the next, so only the sum over a consumer's partitions is steady. That sum is sampled at commits, never between
//! them, which removes the sawtooth from the lag.
//!
//! `series` keeps the samples, `window` chooses which of them count, and this file draws the conclusions. `bounds`
//! gives the speed while commits may be ahead of the work, and `cost` finds partitions whose records take longer.

mod bounds;
mod cost;
mod series;
mod window;

use std::time::Duration;

use super::{Direction, Rate};
use crate::assign::client::CommitBatch;
use crate::model::At;
use crate::tuning::{
    BATCH_GROWTH_FACTOR, CAPACITY_LIFETIME, COMMIT_GRACE, DEFAULT_MAX_POLL_RECORDS, MAX_ASSUMED_COMMIT_INTERVAL,
    MAX_UNBATCHED_COMMIT_INTERVAL, MIN_RARE_COMMIT_INTERVAL, PATIENCE, RECENT_RATE_WINDOW, RELATIVE_RATE_NOISE,
};
use bounds::SpeedBounds;
pub(crate) use cost::RecordCostFit;
use series::CommitSeries;
pub(crate) use series::{CommitTime, Offsets};
use window::RateWindow;

/// The consume rate, capacity and lag trend of one consumer, measured from its commits. Methods identify a partition by
/// its index in the slice of offsets that was passed with each commit.
#[derive(Debug, Clone, Default)]
pub(crate) struct ConsumerProgress {
    series: CommitSeries,
    window: Option<RateWindow>,
    /// The usual time from commit to commit.
    commit_interval: Option<Duration>,
    /// The lower and upper bound of the consume rate; set only if commits may include unprocessed records, so that the
    /// exact rate is unknown.
    bounds: Option<SpeedBounds>,
    /// The consumer's capacity in records per second, and when the capacity was measured.
    capacity: Option<(f64, At)>,
    /// The upper bound of the capacity in records per second, if the capacity is only the midpoint of two bounds.
    capacity_upper_bound: Option<f64>,
    has_backlog: bool,
    /// Whether the consumer is a member of a KIP-848 group. That Java client commits on a background thread, so a
    /// commit may include the batch that is still being processed.
    pub commits_in_background: bool,
    /// Whether the offsets of some of the consumer's partitions are unknown. Its throughput then does not show its
    /// capacity.
    pub has_unknown_offsets: bool,
}

/// One partition's produce rate, consume rate and lag trend, over the window in which its consumer's rates are
/// measured.
#[derive(Debug, Clone, Copy)]
pub(crate) struct PartitionRateEstimate {
    pub written: Rate,
    pub consumed: Rate,
    /// The records in two commits of average size.
    pub two_steps: u64,
    pub direction: Direction,
}

impl PartitionRateEstimate {
    /// Returns this estimate with a newer produce rate, and with the lag trend that follows from that rate.
    pub(crate) fn with_input(self, written: Rate) -> Self {
        let error = RELATIVE_RATE_NOISE * self.consumed.per_second;
        Self { written, direction: Direction::of_change(written.per_second - self.consumed.per_second, error), ..self }
    }
}

impl ConsumerProgress {
    /// A new consumer that is expected to commit once per `commit_interval`, like the other members of its group.
    pub(crate) fn with_commit_interval(commit_interval: Option<Duration>) -> Self {
        Self { commit_interval, ..Self::default() }
    }

    /// Discards the samples and starts again from these offsets, because the old ones are not comparable with them. The
    /// capacity and the commit interval are kept. `at_commit` is true if the offsets were committed exactly at the time
    /// `at`.
    pub(crate) fn restart(&mut self, at: At, at_commit: bool, offsets: &[Offsets]) {
        self.series.restart(at, at_commit, offsets);
        (self.window, self.bounds) = (None, None);
    }

    /// Adds a commit that advanced at least one partition, and renews the estimate.
    pub(crate) fn commit(&mut self, time: CommitTime, offsets: &[Offsets]) {
        self.series.push(time, offsets, self.commit_interval.map(late_after));
        self.commit_interval = self.series.commit_interval().or(self.commit_interval);
        self.has_backlog = self.series.newest().is_some_and(|sample| sample.has_backlog);
        let (samples, lead) = (self.series.samples(), self.max_records_committed_ahead());
        self.window = RateWindow::ending_at_newest_sample(samples, lead);
        let has_enough = self.window.is_some_and(|window| window.output_span.is_large_relative_to_lead(lead, samples));
        self.bounds = if has_enough || lead == 0.0 { None } else { self.speed_bounds_if_busy() };
        if let Some(bounds) = self.bounds {
            (self.window, self.has_backlog) = (Some(RateWindow::from_speed_bounds(bounds, samples)), true);
        }
        let is_exact = has_enough || self.bounds.is_some_and(SpeedBounds::are_precise_enough);
        if !is_exact {
            return;
        }
        let Some(window) = self.window else { return };
        if window.is_saturated_throughout && !self.has_unknown_offsets {
            // A surplus within the noise would give a drain time to a lag that does not fall.
            let level =
                window.direction() == Direction::Flat && window.throughput < (1.0 + RELATIVE_RATE_NOISE) * window.input;
            let capacity = if level { window.throughput.min(window.input) } else { window.throughput };
            self.capacity = Some((capacity, time.at));
            self.capacity_upper_bound = self.bounds.map(|bounds| bounds.max_speed);
        } else if self.capacity.is_some_and(|(capacity, _)| window.throughput > (1.0 + RELATIVE_RATE_NOISE) * capacity)
        {
            self.capacity = None;
        }
    }

    /// The bounds on the consume rate of a member that works as fast as it can. A member that keeps up gets `None`,
    /// because its commits only reflect the produce rate.
    fn speed_bounds_if_busy(&self) -> Option<SpeedBounds> {
        let samples = self.series.samples();
        SpeedBounds::of(samples).filter(|bounds| {
            RateWindow::from_speed_bounds(*bounds, samples).direction() == Direction::Rising
                || (self.is_saturated() && bounds.are_precise_enough())
        })
    }

    /// Whether the produce rate exceeds even the highest consume rate that is consistent with the consumer's commits.
    pub(crate) fn is_slower_than_input(&self) -> bool {
        self.bounds.is_some() && self.direction() == Some(Direction::Rising)
    }

    /// How long one batch takes for a member that commits in the background; zero for other consumers. Such a member
    /// can commit the same offset twice, and then seems silent for two batches.
    pub(crate) fn background_batch_time(&self) -> Duration {
        let step = self.commits_in_background.then(|| self.series.longest_recent_commit_interval());
        step.filter(|step| *step > MAX_UNBATCHED_COMMIT_INTERVAL).unwrap_or_default().min(PATIENCE)
    }

    /// Takes the capacity from an earlier estimate for the same consumer, unless this estimate already has a capacity.
    pub(crate) fn inherit_capacity(&mut self, earlier: &Self) {
        if self.capacity.is_none() {
            (self.capacity, self.capacity_upper_bound) = (earlier.capacity, earlier.capacity_upper_bound);
        }
    }

    pub(crate) fn commit_interval(&self) -> Option<Duration> {
        self.commit_interval
    }

    /// By how many records a commit may be ahead of what the consumer has processed.
    pub(crate) fn max_records_committed_ahead(&self) -> f64 {
        if !self.commits_in_background || self.commit_interval <= Some(MAX_UNBATCHED_COMMIT_INTERVAL) {
            return 0.0;
        }
        self.largest_recent_batch()
    }

    /// The most records that one of the consumer's last four polls can have returned.
    fn largest_recent_batch(&self) -> f64 {
        let steps = self.series.samples().windows(2).rev().take(4).map(|pair| pair[1].consumed - pair[0].consumed);
        steps.fold(0.0, f64::max).min(DEFAULT_MAX_POLL_RECORDS)
    }

    pub(crate) fn commits_rarely(&self) -> bool {
        self.commit_interval.is_some_and(|commit_interval| commit_interval >= MIN_RARE_COMMIT_INTERVAL)
    }

    /// How long after a commit the next commit is late; `None` before the second commit.
    pub(crate) fn late_after(&self) -> Option<Duration> {
        let pause = self.window.map_or(Duration::ZERO, |window| window.longest_recurring_pause);
        self.commit_interval.map(|commit_interval| {
            late_after(commit_interval).max(pause + pause / 2).max(late_after(self.background_batch_time()))
        })
    }

    /// How long the consumer may need to process the batch that it fetched after its last commit. `batch` says whether
    /// the client commits per poll or per fetch. `waiting` yields each partition's unread records at the time of that
    /// fetch, because past commits do not show how large a batch can get.
    pub(crate) fn expected_batch_time(&self, batch: CommitBatch, waiting: impl Iterator<Item = f64>) -> Duration {
        let (records, longest) = match batch {
            CommitBatch::Poll if self.is_saturated() => (self.largest_recent_batch(), PATIENCE),
            CommitBatch::Poll => (waiting.sum::<f64>().min(DEFAULT_MAX_POLL_RECORDS), PATIENCE),
            CommitBatch::Fetch => (waiting.fold(0.0, f64::max), MAX_ASSUMED_COMMIT_INTERVAL),
        };
        let seconds =
            self.throughput().filter(|pace| *pace > 0.0).map_or(0.0, |pace| BATCH_GROWTH_FACTOR * records / pace);
        Duration::from_secs_f64(seconds.clamp(0.0, longest.as_secs_f64()))
    }

    /// The corrected lag trend, if the lag seems to rise only because of one burst of records that is over. The
    /// function `input` returns the produce rate over most of the last commit interval.
    pub(crate) fn trend_after_burst(&self, input: impl FnOnce() -> Option<f64>) -> Option<Direction> {
        let window = self.window.filter(|window| window.direction() == Direction::Rising && !window.has_bursts)?;
        let input = input().filter(|input| *input < window.input / 2.0)?;
        if input < (1.0 - RELATIVE_RATE_NOISE) * window.throughput {
            return Some(Direction::Falling);
        }
        // Without a backlog, the throughput was only a lower bound.
        (!window.is_saturated_throughout).then_some(Direction::Unknown)
    }

    /// The longest time between two successive samples in the rate window.
    pub(crate) fn longest_sample_gap(&self) -> Duration {
        let samples = self
            .window
            .and_then(|window| self.series.samples().get(window.output_span.first..=window.output_span.last));
        samples.unwrap_or_default().windows(2).map(|pair| pair[1].at.since(pair[0].at)).max().unwrap_or_default()
    }

    /// The time since the consumer's last commit, or since sampling began if it has not committed yet.
    pub(crate) fn time_since_commit(&self, now: At) -> Duration {
        self.series.newest().map_or(Duration::ZERO, |sample| now.since(sample.at))
    }

    /// Whether the consumer's last commit left a backlog.
    pub(crate) fn is_behind(&self) -> bool {
        self.has_backlog
    }

    /// Whether the consumer has worked on a backlog for the whole rate window.
    pub(crate) fn is_saturated(&self) -> bool {
        self.window.is_some_and(|window| window.is_saturated_throughout)
    }

    /// The produce rate, in records per second, that the consumer is proven to keep up with; `None` unless its lag is
    /// flat.
    pub(crate) fn sustained_input_rate(&self) -> Option<f64> {
        let window = self.window.filter(|window| window.direction() == Direction::Flat)?;
        // Under a backlog or over a few commits, "level" may only mean that the rates are too rough to tell apart. The
        // highest of many rough rates is always too high, so only their lower bound counts.
        let doubt = if self.has_backlog || window.output_span.length < RECENT_RATE_WINDOW { window.error } else { 0.0 };
        Some((window.throughput - doubt).min(window.input)).filter(|rate| *rate > 0.0)
    }

    /// The records per second that the consumer reads; `None` if there are too few commits, or some offsets are
    /// unknown.
    pub(crate) fn throughput(&self) -> Option<f64> {
        if self.has_unknown_offsets { None } else { self.window.map(|window| window.throughput) }
    }

    /// The consumer's most recent throughput under a backlog, in records per second; `None` once that has expired.
    pub(crate) fn capacity(&self, now: At) -> Option<f64> {
        self.capacity.filter(|(_, at)| now.since(*at) <= CAPACITY_LIFETIME).map(|(capacity, _)| capacity)
    }

    /// The upper bound of the consumer's capacity in records per second; `None` unless the capacity is a rough
    /// estimate.
    pub(crate) fn capacity_upper_bound(&self) -> Option<f64> {
        self.capacity.and(self.capacity_upper_bound)
    }

    /// The trend of the consumer's total lag; `None` if there are too few commits.
    pub(crate) fn direction(&self) -> Option<Direction> {
        self.window.map(|window| window.direction())
    }

    /// The uncertainty of the rate at which the consumer's lag changes, as a fraction of that rate.
    pub(crate) fn relative_error(&self) -> Option<f64> {
        self.window.map(|window| window.error / (window.throughput - window.input).abs().max(f64::EPSILON))
    }

    /// One partition's rates over the consumer's rate window. The rates of all partitions add up to the consumer's
    /// rates.
    pub(crate) fn partition(&self, partition: usize) -> Option<PartitionRateEstimate> {
        let window = self.window?;
        let at = |sample| self.series.offsets(sample, partition);
        let records = at(window.output_span.last)?.commit.saturating_sub(at(window.output_span.first)?.commit);
        let arrived = at(window.input_span.last)?.end.saturating_sub(at(window.input_span.first)?.end);
        let mut consumed = Rate::of(records, window.output_span.length);
        consumed.per_second *= window.throughput_correction;
        let written = Rate::of(arrived.max(0), window.input_span.length);
        let share = (written.per_second + consumed.per_second) / (window.input + window.throughput).max(f64::EPSILON);
        Some(PartitionRateEstimate {
            written,
            consumed,
            two_steps: records.unsigned_abs().saturating_mul(2) / u64::from(window.commits.max(1)),
            direction: Direction::of_change(written.per_second - consumed.per_second, window.error * share),
        })
    }
}

/// How long after a commit the next commit is late, for a consumer with this commit interval.
fn late_after(commit_interval: Duration) -> Duration {
    commit_interval.saturating_mul(2).saturating_add(COMMIT_GRACE)
}
