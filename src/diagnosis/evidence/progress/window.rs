//! The window of whole commit cycles that a consumer's rates are measured over.
//!
//! A short window follows a change quickly, and a long one is exact. So the window starts short, and reaches back for
//! as long as the rates were the same. If bursts or pauses recur, it covers whole periods of them.
//!
//! Those bursts are seconds or a few minutes apart, as from a producer that flushes by the clock. They belong to the
//! present input, which would otherwise swing between zero and a multiple of the mean. Longer cycles are found in the
//! history of each log, and give the second rate of a workload.

use std::time::Duration;

use super::bounds::ConsumeRateBounds;
use super::series::CommitSample;
use super::speed::SpeedRange;
use crate::diagnosis::evidence::Direction;
use crate::diagnosis::tuning::{
    BURST_STEP_INPUT_FACTOR, COMMIT_JITTER_FACTOR, COMMIT_JITTER_SAMPLES, DEFAULT_COMMIT_INTERVAL,
    FALLING_LAG_LOOKBACK, MAX_ABRUPT_RATE_CHANGE, MAX_GRADUAL_RATE_CHANGE, MAX_LULL_INPUT_FACTOR, MAX_RATE_WINDOW,
    MIN_BATCHES_FOR_CAPACITY, MIN_BURST_INPUT_FACTOR, MIN_COMMITS_IN_SHORT_WINDOW, MIN_RATE_ERROR,
    MIN_RECURRING_BURSTS, MIN_RECURRING_PAUSES, NOISE_STANDARD_DEVIATIONS, RECENT_RATE_WINDOW, SHORTEST,
};

/// A range of samples, by index.
#[derive(Debug, Clone, Copy)]
pub(super) struct SampleRange {
    pub first: usize,
    pub last: usize,
    pub length: Duration,
}

impl SampleRange {
    fn new(samples: &[CommitSample], first: usize, last: usize) -> Self {
        Self { first, last, length: samples[last].at.since(samples[first].at) }
    }

    fn seconds(self) -> f64 {
        self.length.as_secs_f64().max(0.001)
    }

    fn produce_rate(self, samples: &[CommitSample]) -> f64 {
        (samples[self.last].total_records_produced - samples[self.first].total_records_produced).max(0.0)
            / self.seconds()
    }

    fn throughput(self, samples: &[CommitSample]) -> f64 {
        (samples[self.last].total_records_consumed - samples[self.first].total_records_consumed) / self.seconds()
    }

    /// The median throughput over all pairs of samples in the range (Theil–Sen). One commit that is a batch ahead does
    /// not shift the median.
    fn median_throughput(self, samples: &[CommitSample]) -> f64 {
        let pairs = (self.first..self.last).flat_map(|from| (from + 1..=self.last).map(move |to| (from, to)));
        let mut rates: Vec<f64> = pairs.map(|(from, to)| samples[from].throughput_until(&samples[to])).collect();
        rates.sort_unstable_by(f64::total_cmp);
        rates.get(rates.len() / 2).copied().unwrap_or_default()
    }

    fn commit_count(self, samples: &[CommitSample]) -> u32 {
        samples[self.last].total_commits.wrapping_sub(samples[self.first].total_commits)
    }

    /// Whether so many records were consumed in the range that committed but unprocessed records hardly distort the
    /// consume rate. `lead` is the highest possible number of such records.
    pub(super) fn dwarfs_unprocessed_records(self, lead: f64, samples: &[CommitSample]) -> bool {
        samples[self.last].total_records_consumed - samples[self.first].total_records_consumed
            >= MIN_BATCHES_FOR_CAPACITY * lead
    }

    fn is_long_enough_to_measure_rates(self, samples: &[CommitSample]) -> bool {
        self.length >= RECENT_RATE_WINDOW
            || (self.length >= SHORTEST && self.commit_count(samples) >= MIN_COMMITS_IN_SHORT_WINDOW)
    }

    /// Whether the consumer worked on a backlog from the first sample to the last.
    fn is_saturated(self, samples: &[CommitSample]) -> bool {
        samples[self.first + 1..=self.last].iter().all(|sample| sample.is_saturated_throughout)
    }

    /// Whether this range and `other` have the same consume rate, within noise and the relative `tolerance`. `jitter`
    /// is how many records a commit may be off by. If `with_input` is true, the produce rates must match too.
    fn has_similar_rates(
        self,
        other: Self,
        samples: &[CommitSample],
        tolerance: f64,
        jitter: f64,
        with_input: bool,
    ) -> bool {
        let slack = tolerance + (1.0 + samples[self.last].time_uncertainty_seconds) / self.seconds();
        let (input, throughput) = (other.produce_rate(samples), other.throughput(samples));
        let chance = NOISE_STANDARD_DEVIATIONS * (input / self.seconds()).sqrt();
        (self.throughput(samples) - throughput).abs()
            <= (slack * throughput).max(COMMIT_JITTER_FACTOR * jitter / self.seconds())
            && (!with_input || (self.produce_rate(samples) - input).abs() <= slack * input + chance)
    }

    /// The root mean square deviation of a value from the straight line between the range's first and last sample. The
    /// function `figure` extracts that value from a sample.
    fn deviation_from_line(self, samples: &[CommitSample], figure: impl Fn(&CommitSample) -> f64) -> f64 {
        let (first, within) = (&samples[self.first], &samples[self.first..=self.last]);
        let slope = (figure(&samples[self.last]) - figure(first)) / self.seconds();
        let residual = |sample| figure(sample) - figure(first) - slope * sample.at.since(first.at).as_secs_f64();
        (within.iter().map(|sample| residual(sample).powi(2)).sum::<f64>() / within.len() as f64).sqrt()
    }
}

/// A consumer's produce rate and consume rate in records per second, and the samples that they were measured over.
#[derive(Debug, Clone, Copy)]
pub(super) struct RateWindow {
    pub consume_rate_samples: SampleRange,
    /// The samples that the produce rate is measured over. They differ from the samples for the consume rate only if
    /// records arrive in recurring bursts.
    pub produce_rate_samples: SampleRange,
    /// The mean time from one of those bursts to the next.
    pub burst_period: Option<Duration>,
    pub commit_count: u32,
    pub produce_rate: f64,
    pub consume_rate: f64,
    /// The estimated consume rate divided by the simple average rate between the window's first and last commit.
    pub consume_rate_correction_factor: f64,
    /// The uncertainty of the produce rate minus the consume rate, in records per second.
    pub lag_change_rate_error: f64,
    /// Whether the consumer worked on a backlog for the whole window.
    pub is_saturated_throughout: bool,
    /// Whether the lag has not fallen in the most recent part of the window.
    has_lag_stopped_falling: bool,
    /// The longest of the consumer's recurring pauses; zero if its pauses do not recur.
    pub longest_recurring_pause: Duration,
}

impl RateWindow {
    /// The window that ends at the newest sample; `None` if there are too few commits. `max_records_committed_ahead` is
    /// how many records a commit may include that are still unprocessed.
    pub(super) fn ending_at_newest_sample(samples: &[CommitSample], max_records_committed_ahead: f64) -> Option<Self> {
        let newest = samples.last()?;
        let backlog_from = samples.iter().rposition(|sample| !sample.has_backlog).unwrap_or(0);
        let pauses: Vec<usize> =
            (backlog_from + 1..samples.len()).filter(|index| samples[*index].follows_commit_pause).collect();
        // A pause is marked at the commit that ends it. So the next one is due after a run, not after a whole period.
        let runs = pauses.windows(2).map(|pair| SampleRange::new(samples, pair[0], pair[1] - 1));
        let stop_and_go = range_spanning_recurring_events(samples, &pauses, runs, MIN_RECURRING_PAUSES);
        let burst_starts = produce_burst_start_indices(samples, backlog_from);
        let periods = burst_starts.windows(2).map(|pair| SampleRange::new(samples, pair[0], pair[1]));
        let bursts = range_spanning_recurring_events(samples, &burst_starts, periods, MIN_RECURRING_BURSTS);
        let output_span =
            stop_and_go.or_else(|| range_of_steady_rates(samples, bursts.is_none(), max_records_committed_ahead))?;
        let input_span = bursts.unwrap_or(output_span);
        let is_saturated_throughout = output_span.is_saturated(samples);
        let (input, committed) = (input_span.produce_rate(samples), output_span.throughput(samples));
        let is_uneven = max_records_committed_ahead > 0.0 && is_saturated_throughout && stop_and_go.is_none();
        let throughput = if is_uneven { output_span.median_throughput(samples) } else { committed };
        let step = |first: usize| SampleRange::new(samples, first, first + 1);
        // A burst began somewhere between two samples.
        let burst_error = bursts.map_or(0.0, |span| input * step(span.last).seconds() / 2.0 / span.seconds());
        let deviation_from_line = output_span.deviation_from_line(samples, |sample| {
            sample.total_records_consumed - if bursts.is_some() { 0.0 } else { sample.total_records_produced }
        });
        let timing = throughput * (0.5 + newest.time_uncertainty_seconds / 2.0);
        // A long window is slow to show that a fall has ended.
        let earlier =
            samples[output_span.first..].iter().rfind(|sample| newest.at.since(sample.at) >= FALLING_LAG_LOOKBACK);
        let has_stopped_falling = bursts.or(stop_and_go).is_none()
            && earlier.is_some_and(|earlier| {
                newest.total_records_consumed - earlier.total_records_consumed
                    <= newest.total_records_produced - earlier.total_records_produced
            });
        let longest_recurring_pause = stop_and_go.and_then(|_| pauses.iter().map(|pause| step(pause - 1).length).max());
        Some(Self {
            consume_rate_samples: output_span,
            produce_rate_samples: input_span,
            burst_period: bursts.map(|span| span.length / (burst_starts.len() as u32 - 1)),
            commit_count: output_span.commit_count(samples),
            produce_rate: input,
            consume_rate: throughput,
            consume_rate_correction_factor: if committed > 0.0 { throughput / committed } else { 1.0 },
            lag_change_rate_error: (2.0 * deviation_from_line).max(timing).max(max_records_committed_ahead).max(1.0)
                / output_span.seconds()
                + burst_error
                + MIN_RATE_ERROR * throughput,
            is_saturated_throughout,
            has_lag_stopped_falling: has_stopped_falling,
            longest_recurring_pause: longest_recurring_pause.unwrap_or_default(),
        })
    }

    /// The window of a member that was busy throughout, and whose speed is only known within these bounds.
    pub(super) fn from_consume_rate_bounds(bounds: ConsumeRateBounds, samples: &[CommitSample]) -> Self {
        let span = SampleRange::new(samples, bounds.first_sample_index, samples.len() - 1);
        let (committed, throughput) = (span.throughput(samples), bounds.speed.middle());
        Self {
            consume_rate_samples: span,
            produce_rate_samples: span,
            burst_period: None,
            commit_count: span.commit_count(samples),
            produce_rate: span.produce_rate(samples),
            consume_rate: throughput,
            consume_rate_correction_factor: if committed > 0.0 { throughput / committed } else { 1.0 },
            lag_change_rate_error: bounds.speed.error() + MIN_RATE_ERROR * throughput,
            is_saturated_throughout: true,
            has_lag_stopped_falling: false,
            longest_recurring_pause: Duration::ZERO,
        }
    }

    /// The speeds that fit the window. A commit follows its work by up to one tick of the client's timer, lagtop sees it
    /// up to a poll later, and it may include `records_ahead` that are not processed yet.
    pub(super) fn speed_range(&self, samples: &[CommitSample], records_ahead: f64) -> SpeedRange {
        let span = self.consume_rate_samples;
        let tick = (span.length / self.commit_count.max(1)).min(DEFAULT_COMMIT_INTERVAL).as_secs_f64();
        let delay = tick.max(samples[span.last].time_uncertainty_seconds);
        SpeedRange::around(self.consume_rate, (self.consume_rate * delay).max(records_ahead) / span.seconds())
    }

    pub(super) fn lag_trend(&self) -> Direction {
        match Direction::of_change(self.produce_rate - self.consume_rate, self.lag_change_rate_error) {
            Direction::Falling if self.has_lag_stopped_falling => Direction::Flat,
            direction => direction,
        }
    }
}

/// The range up to the newest sample in which the rates did not change. The range never includes a pause.
fn range_of_steady_rates(
    samples: &[CommitSample],
    with_input: bool,
    max_records_committed_ahead: f64,
) -> Option<SampleRange> {
    let last = samples.len().checked_sub(1)?;
    let mut span = SampleRange::new(samples, last, last);
    let (mut recent, jitter) = (None, commit_jitter_in_records(samples).max(max_records_committed_ahead));
    let is_short = |span: SampleRange| {
        span.length < MAX_RATE_WINDOW || !span.dwarfs_unprocessed_records(max_records_committed_ahead, samples)
    };
    while span.first > 0 && is_short(span) && !samples[span.first].follows_commit_pause {
        let (longer, added) =
            (SampleRange::new(samples, span.first - 1, last), SampleRange::new(samples, span.first - 1, span.first));
        let backlog_began = samples[last].is_saturated_throughout && !samples[span.first].is_saturated_throughout;
        let burst = with_input
            && added.produce_rate(samples)
                > BURST_STEP_INPUT_FACTOR * span.produce_rate(samples).max(span.throughput(samples));
        if (backlog_began || burst) && span.is_long_enough_to_measure_rates(samples) {
            break;
        }
        if span.length >= RECENT_RATE_WINDOW {
            // The added step shows an abrupt change, and the recent part a gradual one.
            let recent = *recent.get_or_insert(span);
            if !samples[last].has_backlog
                || !added.has_similar_rates(span, samples, MAX_ABRUPT_RATE_CHANGE, jitter, with_input)
                || !recent.has_similar_rates(longer, samples, MAX_GRADUAL_RATE_CHANGE, jitter, with_input)
            {
                break;
            }
        }
        span = longer;
    }
    // Under a backlog, the time between two commits was all work, so the second commit already shows a speed.
    let shows_speed = span.length >= SHORTEST && span.is_saturated(samples) && max_records_committed_ahead == 0.0;
    (shows_speed || span.is_long_enough_to_measure_rates(samples)).then_some(span)
}

/// By how many records the size of recent commits has fluctuated. The KIP-848 Java client commits in the background, so
/// a batch may land in one commit or the next. A lasting change of the consume rate does not count.
fn commit_jitter_in_records(samples: &[CommitSample]) -> f64 {
    let recent = samples.windows(4).rev().take(COMMIT_JITTER_SAMPLES);
    let steady = recent.take_while(|four| {
        four[1..].iter().all(|sample| sample.is_saturated_throughout && !sample.follows_commit_pause)
    });
    let swings = steady.map(|four| {
        let [before, pace, after] = [0, 1, 2].map(|index| four[index].throughput_until(&four[index + 1]));
        (pace - before.max(after)).max(before.min(after) - pace) * four[2].at.since(four[1].at).as_secs_f64()
    });
    swings.fold(0.0, f64::max)
}

/// The indices of the samples after which the produce rate jumped from well below its mean to well above. The search
/// starts at the index `from`.
fn produce_burst_start_indices(samples: &[CommitSample], from: usize) -> Vec<usize> {
    let last = samples.len() - 1;
    let mean = SampleRange::new(samples, from, last).produce_rate(samples);
    let input = |index: usize| SampleRange::new(samples, index, index + 1).produce_rate(samples);
    let mut quiet = false;
    let starts = (from..last).filter(|index| {
        quiet |= input(*index) < MAX_LULL_INPUT_FACTOR * mean;
        input(*index) > MIN_BURST_INPUT_FACTOR * mean && std::mem::take(&mut quiet)
    });
    starts.collect()
}

/// The range of samples from the first to the last of some recurring bursts or pauses, whose sample indices are in
/// `events`. `None` if there are fewer than `least`, or the next one is overdue by the earlier `gaps` between them.
fn range_spanning_recurring_events(
    samples: &[CommitSample],
    events: &[usize],
    gaps: impl Iterator<Item = SampleRange>,
    least: usize,
) -> Option<SampleRange> {
    let span = SampleRange::new(samples, *events.first()?, *events.last()?);
    let longest_gap = gaps.map(|gap| gap.length).max()?;
    let since = SampleRange::new(samples, span.last, samples.len() - 1).length;
    (events.len() >= least && since <= longest_gap + longest_gap / 4 + 2 * SHORTEST).then_some(span)
}
