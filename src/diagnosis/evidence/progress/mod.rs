//! The model of progress: one estimate per consumer, from which its rates, trend, capacity and drain time follow.
//!
//! A consumer is a member, or all unassigned partitions of a group. Clients work through one partition's fetch before
//! the next, so only the sum over a consumer's partitions is steady. That sum is sampled at commits, never between
//! them, which removes the sawtooth from the lag.
//!
//! `series` keeps the samples, `window` chooses which of them count, and this file draws the conclusions. `bounds`
//! gives the speed while commits may be ahead of the work, `speed` says how exact a speed is, and `cost` finds
//! partitions whose records take longer.

mod bounds;
mod cost;
mod series;
mod speed;
mod window;

use std::time::Duration;

use super::{Direction, Rate};
use crate::assign::program::reading::CommitBatch;
use crate::diagnosis::tuning::{
    BATCH_GROWTH_FACTOR, CAPACITY_LIFETIME, COMMIT_GRACE, COMMIT_INTERVAL_SAMPLES, DEFAULT_MAX_POLL_RECORDS,
    MAX_ASSUMED_COMMIT_INTERVAL, MAX_UNBATCHED_COMMIT_INTERVAL, MIN_RARE_COMMIT_INTERVAL, PATIENCE, RECENT_RATE_WINDOW,
    RELATIVE_RATE_NOISE,
};
use crate::model::At;
use bounds::ConsumeRateBounds;
pub(crate) use cost::ProcessingTimeRegression;
use series::CommitSeries;
pub(crate) use series::{CommitTime, Offsets};
pub(crate) use speed::{SpeedMeasurement, SpeedRange};
use window::RateWindow;

const MIN_COMMITS_FOR_EXACT_SPEED: u32 = 4;

/// The consume rate, capacity and lag trend of one consumer, measured from its commits. Methods identify a partition by
/// its index in the slice of offsets that was passed with each commit.
#[derive(Debug, Clone, Default)]
pub(crate) struct ConsumerProgress {
    series: CommitSeries,
    rate_window: Option<RateWindow>,
    /// The usual time from commit to commit.
    commit_interval: Option<Duration>,
    /// The lower and upper bound of the consume rate; set only if commits may include unprocessed records, so that the
    /// exact rate is unknown.
    consume_rate_bounds: Option<ConsumeRateBounds>,
    capacity: Option<Capacity>,
    /// The commits since sampling began.
    commits_seen: u32,
    has_backlog: bool,
    /// Whether the consumer is a member of a KIP-848 group. That Java client commits on a background thread, so a
    /// commit may include the batch that is still being processed.
    pub commits_in_background: bool,
    /// Whether the offsets of some of the consumer's partitions are unknown. Its throughput then does not show its
    /// capacity.
    pub has_unknown_offsets: bool,
}

/// A consumer's throughput when it last had a backlog.
#[derive(Debug, Clone, Copy)]
struct Capacity {
    per_second: f64,
    range: SpeedRange,
    /// How many commits it was measured over.
    commit_count: u32,
    measured_at: At,
}

/// One partition's produce rate, consume rate and lag trend, over the window in which its consumer's rates are
/// measured.
#[derive(Debug, Clone, Copy)]
pub(crate) struct PartitionRateEstimate {
    pub produce_rate: Rate,
    pub consume_rate: Rate,
    /// The records in two commits of average size.
    pub records_in_two_commits: u64,
    pub lag_trend: Direction,
}

impl PartitionRateEstimate {
    /// Returns this estimate with a newer produce rate, and with the lag trend that follows from that rate.
    pub(crate) fn with_produce_rate(self, written: Rate) -> Self {
        let error = RELATIVE_RATE_NOISE * self.consume_rate.per_second;
        Self {
            produce_rate: written,
            lag_trend: Direction::of_change(written.per_second - self.consume_rate.per_second, error),
            ..self
        }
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
    pub(crate) fn restart_sampling(&mut self, at: At, at_commit: bool, offsets: &[Offsets]) {
        self.series.restart(at, at_commit, offsets);
        self.commits_seen = at_commit.into();
        (self.rate_window, self.consume_rate_bounds) = (None, None);
    }

    /// Adds a commit that advanced at least one partition, and renews the estimate.
    pub(crate) fn observe_commit(&mut self, time: CommitTime, offsets: &[Offsets]) {
        self.series.push(time, offsets, self.commit_interval.map(next_commit_late_after));
        self.commits_seen = self.commits_seen.saturating_add(1);
        self.commit_interval = self.series.commit_interval().or(self.commit_interval);
        self.has_backlog = self.series.newest_sample().is_some_and(|sample| sample.has_backlog);
        let (samples, lead) = (self.series.samples(), self.max_committed_unprocessed_records());
        self.rate_window = RateWindow::ending_at_newest_sample(samples, lead);
        let has_enough = self
            .rate_window
            .is_some_and(|window| window.consume_rate_samples.dwarfs_unprocessed_records(lead, samples));
        self.consume_rate_bounds =
            if has_enough || lead == 0.0 { None } else { self.consume_rate_bounds_if_saturated() };
        if let Some(bounds) = self.consume_rate_bounds {
            (self.rate_window, self.has_backlog) = (Some(RateWindow::from_consume_rate_bounds(bounds, samples)), true);
        }
        let is_exact = has_enough || self.consume_rate_bounds.is_some_and(|bounds| bounds.speed.is_narrow());
        if !is_exact {
            return;
        }
        let Some(window) = self.rate_window else { return };
        if window.is_saturated_throughout && !self.has_unknown_offsets {
            // A surplus within the noise would give a drain time to a lag that does not fall.
            let level = window.lag_trend() == Direction::Flat
                && window.consume_rate < (1.0 + RELATIVE_RATE_NOISE) * window.produce_rate;
            let capacity = if level { window.consume_rate.min(window.produce_rate) } else { window.consume_rate };
            let range =
                self.consume_rate_bounds.map_or_else(|| window.speed_range(samples, lead), |bounds| bounds.speed);
            self.capacity =
                Some(Capacity { per_second: capacity, range, commit_count: window.commit_count, measured_at: time.at });
        } else if self
            .capacity
            .is_some_and(|capacity| window.consume_rate > (1.0 + RELATIVE_RATE_NOISE) * capacity.per_second)
        {
            self.capacity = None;
        }
    }

    /// The bounds on the consume rate of a member that works as fast as it can. A member that keeps up gets `None`,
    /// because its commits only reflect the produce rate.
    fn consume_rate_bounds_if_saturated(&self) -> Option<ConsumeRateBounds> {
        let samples = self.series.samples();
        ConsumeRateBounds::from_commit_samples(samples).filter(|bounds| {
            RateWindow::from_consume_rate_bounds(*bounds, samples).lag_trend() == Direction::Rising
                || (self.is_saturated() && bounds.speed.is_narrow())
        })
    }

    /// Whether the produce rate exceeds even the highest consume rate that is consistent with the consumer's commits.
    pub(crate) fn is_slower_than_producers(&self) -> bool {
        self.consume_rate_bounds.is_some() && self.lag_trend() == Some(Direction::Rising)
    }

    /// How long one batch takes for a member that commits in the background; zero for other consumers. Such a member
    /// can commit the same offset twice, and then seems silent for two batches.
    pub(crate) fn batch_time_with_background_commits(&self) -> Duration {
        let step = self.commits_in_background.then(|| self.series.longest_recent_commit_interval());
        step.filter(|step| *step > MAX_UNBATCHED_COMMIT_INTERVAL).unwrap_or_default().min(PATIENCE)
    }

    /// Takes the capacity from an earlier estimate for the same consumer, unless this estimate already has a capacity.
    pub(crate) fn inherit_capacity(&mut self, earlier: &Self) {
        self.capacity = self.capacity.or(earlier.capacity);
    }

    pub(crate) fn commit_interval(&self) -> Option<Duration> {
        self.commit_interval
    }

    /// By how many records a commit may be ahead of what the consumer has processed.
    pub(crate) fn max_committed_unprocessed_records(&self) -> f64 {
        if !self.commits_in_background || self.commit_interval <= Some(MAX_UNBATCHED_COMMIT_INTERVAL) {
            return 0.0;
        }
        self.largest_recent_batch()
    }

    /// The most records that one of the consumer's last four polls can have returned.
    fn largest_recent_batch(&self) -> f64 {
        self.largest_recent_step().min(DEFAULT_MAX_POLL_RECORDS)
    }

    /// The most records between two of the consumer's last five samples.
    fn largest_recent_step(&self) -> f64 {
        let steps = self
            .series
            .samples()
            .windows(2)
            .rev()
            .take(4)
            .map(|pair| pair[1].total_records_consumed - pair[0].total_records_consumed);
        steps.fold(0.0, f64::max)
    }

    pub(crate) fn commits_rarely(&self) -> bool {
        self.commit_interval.is_some_and(|commit_interval| commit_interval >= MIN_RARE_COMMIT_INTERVAL)
    }

    /// How long after a commit the next commit is late; `None` before the second commit.
    pub(crate) fn next_commit_late_after(&self) -> Option<Duration> {
        let pause = self.rate_window.map_or(Duration::ZERO, |window| window.longest_recurring_pause);
        self.commit_interval.map(|commit_interval| {
            next_commit_late_after(commit_interval)
                .max(pause + pause / 2)
                .max(next_commit_late_after(self.batch_time_with_background_commits()))
        })
    }

    /// How long the consumer may need to process the batch that it fetched after its last commit. `batch` says whether
    /// the client commits per poll or per fetch. `waiting` yields each partition's unread records at the time of that
    /// fetch, because past commits do not show how large a batch can get.
    pub(crate) fn expected_batch_time(&self, batch: CommitBatch, waiting: impl Iterator<Item = f64>) -> Duration {
        // A poll returns only what is left of a fetch, so a few small batches do not show a lower `max.poll.records`.
        let knows_batch_size = self.is_saturated() && self.commits_seen as usize >= COMMIT_INTERVAL_SAMPLES;
        let (records, longest) = match batch {
            CommitBatch::Poll if knows_batch_size => (self.largest_recent_batch(), PATIENCE),
            CommitBatch::Poll => (waiting.sum::<f64>().min(DEFAULT_MAX_POLL_RECORDS), PATIENCE),
            // A member that has worked on its backlog in smaller steps limits its polls, as with `PollRecords`.
            CommitBatch::AllFetches if self.is_saturated() => (self.largest_recent_step(), MAX_ASSUMED_COMMIT_INTERVAL),
            CommitBatch::AllFetches => (waiting.sum(), MAX_ASSUMED_COMMIT_INTERVAL),
            CommitBatch::Fetch => (waiting.fold(0.0, f64::max), MAX_ASSUMED_COMMIT_INTERVAL),
        };
        let seconds =
            self.throughput().filter(|pace| *pace > 0.0).map_or(0.0, |pace| BATCH_GROWTH_FACTOR * records / pace);
        Duration::from_secs_f64(seconds.clamp(0.0, longest.as_secs_f64()))
    }

    /// The corrected lag trend, if the lag seems to rise only because of one burst of records that is over. The
    /// function `input` returns the produce rate over most of the last commit interval.
    pub(crate) fn lag_trend_after_produce_burst(&self, input: impl FnOnce() -> Option<f64>) -> Option<Direction> {
        let window = self
            .rate_window
            .filter(|window| window.lag_trend() == Direction::Rising && window.burst_period.is_none())?;
        let input = input().filter(|input| *input < window.produce_rate / 2.0)?;
        if input < (1.0 - RELATIVE_RATE_NOISE) * window.consume_rate {
            return Some(Direction::Falling);
        }
        // Without a backlog, the throughput was only a lower bound.
        (!window.is_saturated_throughout).then_some(Direction::Unknown)
    }

    /// The mean time between the bursts that the rate window spans; `None` if the input comes evenly.
    pub(crate) fn burst_period(&self) -> Option<Duration> {
        self.rate_window?.burst_period
    }

    /// The longest time between two successive samples in the rate window.
    pub(crate) fn longest_sample_gap(&self) -> Duration {
        let samples = self.rate_window.and_then(|window| {
            self.series.samples().get(window.consume_rate_samples.first..=window.consume_rate_samples.last)
        });
        samples.unwrap_or_default().windows(2).map(|pair| pair[1].at.since(pair[0].at)).max().unwrap_or_default()
    }

    /// The time since the consumer's last commit, or since sampling began if it has not committed yet.
    pub(crate) fn time_since_commit(&self, now: At) -> Duration {
        self.series.newest_sample().map_or(Duration::ZERO, |sample| now.since(sample.at))
    }

    /// Whether the consumer's last commit left a backlog.
    pub(crate) fn is_behind(&self) -> bool {
        self.has_backlog
    }

    /// Whether the consumer has worked on a backlog between its last two samples.
    pub(crate) fn was_just_saturated(&self) -> bool {
        self.series.newest_sample().is_some_and(|sample| sample.is_saturated_throughout)
    }

    /// Whether the consumer has worked on a backlog for the whole rate window.
    pub(crate) fn is_saturated(&self) -> bool {
        self.rate_window.is_some_and(|window| window.is_saturated_throughout)
    }

    /// The produce rate, in records per second, that the consumer is proven to keep up with; `None` unless its lag is
    /// flat.
    pub(crate) fn sustained_produce_rate(&self) -> Option<f64> {
        let window = self.rate_window.filter(|window| window.lag_trend() == Direction::Flat)?;
        // Under a backlog or over a few commits, "level" may only mean that the rates are too rough to tell apart. The
        // highest of many rough rates is always too high, so only their lower bound counts.
        let doubt = if self.has_backlog || window.consume_rate_samples.length < RECENT_RATE_WINDOW {
            window.lag_change_rate_error
        } else {
            0.0
        };
        Some((window.consume_rate - doubt).min(window.produce_rate)).filter(|rate| *rate > 0.0)
    }

    /// The records per second that the consumer reads; `None` if there are too few commits, or some offsets are
    /// unknown.
    pub(crate) fn throughput(&self) -> Option<f64> {
        if self.has_unknown_offsets { None } else { self.rate_window.map(|window| window.consume_rate) }
    }

    /// The consumer's most recent throughput under a backlog, in records per second; `None` once that has expired.
    pub(crate) fn capacity(&self, now: At) -> Option<f64> {
        self.unexpired_capacity(now).map(|capacity| capacity.per_second)
    }

    fn unexpired_capacity(&self, now: At) -> Option<Capacity> {
        self.capacity.filter(|capacity| now.since(capacity.measured_at) <= CAPACITY_LIFETIME)
    }

    pub(crate) fn speed_measurement(&self, now: At) -> SpeedMeasurement {
        let capacity = self.unexpired_capacity(now);
        // A sink commits when its buffer is full, so one commit can hold the work of the step before it.
        let exact = capacity.filter(|capacity| {
            capacity.range.is_narrow() && capacity.commit_count >= MIN_COMMITS_FOR_EXACT_SPEED && !self.commits_rarely()
        });
        SpeedMeasurement {
            commits: self.commits_seen,
            range: capacity.map(|capacity| capacity.range),
            exact_at: exact.map(|capacity| capacity.measured_at),
        }
    }

    /// The trend of the consumer's total lag; `None` if there are too few commits.
    pub(crate) fn lag_trend(&self) -> Option<Direction> {
        self.rate_window.map(|window| window.lag_trend())
    }

    /// The trend of the consumer's total lag, if it also receives `unsampled_produce_rate` records per second in
    /// partitions that are not in the samples; `None` if there are too few commits.
    pub(crate) fn lag_trend_including(&self, unsampled_produce_rate: f64) -> Option<Direction> {
        self.lag_trend_at(self.rate_window?.produce_rate + unsampled_produce_rate)
    }

    /// The trend of the consumer's total lag if it receives `input` records per second.
    pub(crate) fn lag_trend_at(&self, input: f64) -> Option<Direction> {
        let mut window = self.rate_window?;
        window.produce_rate = input;
        Some(window.lag_trend())
    }

    /// The uncertainty of the rate at which the consumer's lag changes, as a fraction of that rate.
    pub(crate) fn relative_error_of_lag_change_rate(&self) -> Option<f64> {
        self.rate_window.map(|window| {
            window.lag_change_rate_error / (window.consume_rate - window.produce_rate).abs().max(f64::EPSILON)
        })
    }

    /// One partition's rates over the consumer's rate window. The rates of all partitions add up to the consumer's
    /// rates.
    pub(crate) fn partition_rates(&self, partition: usize) -> Option<PartitionRateEstimate> {
        let window = self.rate_window?;
        let at = |sample| self.series.offsets(sample, partition);
        let records =
            at(window.consume_rate_samples.last)?.commit.saturating_sub(at(window.consume_rate_samples.first)?.commit);
        let arrived =
            at(window.produce_rate_samples.last)?.end.saturating_sub(at(window.produce_rate_samples.first)?.end);
        let mut consumed = Rate::from_records_in_window(records, window.consume_rate_samples.length);
        consumed.per_second *= window.consume_rate_correction_factor;
        let written = Rate::from_records_in_window(arrived.max(0), window.produce_rate_samples.length);
        let share =
            (written.per_second + consumed.per_second) / (window.produce_rate + window.consume_rate).max(f64::EPSILON);
        Some(PartitionRateEstimate {
            produce_rate: written,
            consume_rate: consumed,
            records_in_two_commits: records.unsigned_abs().saturating_mul(2) / u64::from(window.commit_count.max(1)),
            lag_trend: Direction::of_change(
                written.per_second - consumed.per_second,
                window.lag_change_rate_error * share,
            ),
        })
    }
}

/// How long after a commit the next commit is late, for a consumer with this commit interval.
fn next_commit_late_after(commit_interval: Duration) -> Duration {
    commit_interval.saturating_mul(2).saturating_add(COMMIT_GRACE)
}
