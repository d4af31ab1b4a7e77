//! The window of whole commit cycles that a consumer's rates are measured over.
//!
//! A short window follows a change quickly, and a long one is exact. So the window starts short, and reaches back for as
//! long as the rates were the same. If bursts or pauses recur, it covers whole periods of them.

use std::time::Duration;

use super::bounds::SpeedBounds;
use super::series::Sample;
use crate::evidence::Direction;
use crate::tuning::{
    BATCHES_FOR_CAPACITY, BURST, BURST_EDGE, CHANCE, CHANGE_OF_PACE, FALLS_WITHIN, JITTER, LONGEST_WINDOW, MIN_BURSTS,
    MIN_COMMITS, MIN_PAUSES, MIN_RATE_ERROR, RECENT_WINDOW, SHORTEST,
};

/// A range of samples, by index.
#[derive(Debug, Clone, Copy)]
pub(super) struct Span {
    pub first: usize,
    pub last: usize,
    pub length: Duration,
}

impl Span {
    fn new(samples: &[Sample], first: usize, last: usize) -> Self {
        Self { first, last, length: samples[last].at.since(samples[first].at) }
    }

    fn seconds(self) -> f64 {
        self.length.as_secs_f64().max(0.001)
    }

    fn input(self, samples: &[Sample]) -> f64 {
        (samples[self.last].written - samples[self.first].written).max(0.0) / self.seconds()
    }

    fn throughput(self, samples: &[Sample]) -> f64 {
        (samples[self.last].consumed - samples[self.first].consumed) / self.seconds()
    }

    /// The median throughput of all pairs of its samples (Theil–Sen). A commit that is a batch ahead does not shift it.
    fn median_throughput(self, samples: &[Sample]) -> f64 {
        let pairs = (self.first..self.last).flat_map(|from| (from + 1..=self.last).map(move |to| (from, to)));
        let mut rates: Vec<f64> = pairs.map(|(from, to)| samples[from].pace_to(&samples[to])).collect();
        rates.sort_unstable_by(f64::total_cmp);
        rates.get(rates.len() / 2).copied().unwrap_or_default()
    }

    fn commits(self, samples: &[Sample]) -> u32 {
        samples[self.last].commits.wrapping_sub(samples[self.first].commits)
    }

    /// Whether it has so many records that a commit which is `lead` ahead hardly changes its throughput.
    pub(super) fn outweighs(self, lead: f64, samples: &[Sample]) -> bool {
        samples[self.last].consumed - samples[self.first].consumed >= BATCHES_FOR_CAPACITY * lead
    }

    fn is_enough(self, samples: &[Sample]) -> bool {
        self.length >= RECENT_WINDOW || (self.length >= SHORTEST && self.commits(samples) >= MIN_COMMITS)
    }

    /// Whether its rates are those of `other`, within `tolerance` and what timing, chance and `jitter` explain.
    fn agrees(self, other: Self, samples: &[Sample], tolerance: f64, jitter: f64, with_input: bool) -> bool {
        let slack = tolerance + (1.0 + samples[self.last].error) / self.seconds();
        let (input, throughput) = (other.input(samples), other.throughput(samples));
        let chance = CHANCE * (input / self.seconds()).sqrt();
        (self.throughput(samples) - throughput).abs() <= (slack * throughput).max(JITTER.1 * jitter / self.seconds())
            && (!with_input || (self.input(samples) - input).abs() <= slack * input + chance)
    }

    /// The root mean square of how far a figure strays from a straight line through the span.
    fn scatter(self, samples: &[Sample], figure: impl Fn(&Sample) -> f64) -> f64 {
        let (first, within) = (&samples[self.first], &samples[self.first..=self.last]);
        let slope = (figure(&samples[self.last]) - figure(first)) / self.seconds();
        let residual = |sample| figure(sample) - figure(first) - slope * sample.at.since(first.at).as_secs_f64();
        (within.iter().map(|sample| residual(sample).powi(2)).sum::<f64>() / within.len() as f64).sqrt()
    }
}

/// A consumer's rates in records per second.
#[derive(Debug, Clone, Copy)]
pub(super) struct Window {
    pub output_span: Span,
    /// The same span, unless the input comes in recurring bursts (`has_bursts`).
    pub input_span: Span,
    pub has_bursts: bool,
    pub commits: u32,
    pub input: f64,
    pub throughput: f64,
    /// `throughput` divided by the rate between the first and the last commit.
    pub correction: f64,
    /// The uncertainty of `input − throughput`.
    pub error: f64,
    /// The consumer worked on a backlog all the time.
    pub saturated: bool,
    /// The lag has not fallen in its last part.
    has_stalled: bool,
    /// The longest of its recurring pauses.
    pub usual_pause: Duration,
}

impl Window {
    /// The window that ends at the newest sample; `None` if there are too few commits. Each commit may be
    /// `commit_lead` records ahead.
    pub(super) fn choose(samples: &[Sample], commit_lead: f64) -> Option<Self> {
        let newest = samples.last()?;
        let backlog_from = samples.iter().rposition(|sample| !sample.behind).unwrap_or(0);
        let pauses: Vec<usize> =
            (backlog_from + 1..samples.len()).filter(|index| samples[*index].after_pause).collect();
        let stop_and_go = whole_periods(samples, &pauses, MIN_PAUSES);
        let bursts = whole_periods(samples, &burst_starts(samples, backlog_from), MIN_BURSTS);
        let output_span = stop_and_go.or_else(|| steady_span(samples, bursts.is_none(), commit_lead))?;
        let input_span = bursts.unwrap_or(output_span);
        let saturated = samples[output_span.first + 1..=output_span.last].iter().all(|sample| sample.saturated);
        let (input, committed) = (input_span.input(samples), output_span.throughput(samples));
        let is_uneven = commit_lead > 0.0 && saturated && stop_and_go.is_none();
        let throughput = if is_uneven { output_span.median_throughput(samples) } else { committed };
        let step = |first: usize| Span::new(samples, first, first + 1);
        // A burst began somewhere between two samples.
        let burst_error = bursts.map_or(0.0, |span| input * step(span.last).seconds() / 2.0 / span.seconds());
        let scatter = output_span
            .scatter(samples, |sample| sample.consumed - if bursts.is_some() { 0.0 } else { sample.written });
        let timing = throughput * (0.5 + newest.error / 2.0);
        // A long window is slow to show that a fall has ended.
        let earlier = samples[output_span.first..].iter().rfind(|it| newest.at.since(it.at) >= FALLS_WITHIN);
        let has_stalled = bursts.or(stop_and_go).is_none()
            && earlier.is_some_and(|it| newest.consumed - it.consumed <= newest.written - it.written);
        let usual_pause = stop_and_go.and_then(|_| pauses.iter().map(|pause| step(pause - 1).length).max());
        Some(Self {
            output_span,
            input_span,
            has_bursts: bursts.is_some(),
            commits: output_span.commits(samples),
            input,
            throughput,
            correction: if committed > 0.0 { throughput / committed } else { 1.0 },
            error: (2.0 * scatter).max(timing).max(commit_lead).max(1.0) / output_span.seconds()
                + burst_error
                + MIN_RATE_ERROR * throughput,
            saturated,
            has_stalled,
            usual_pause: usual_pause.unwrap_or_default(),
        })
    }

    /// The window of a member that was busy throughout, and whose speed is only known within these bounds.
    pub(super) fn within(bounds: SpeedBounds, samples: &[Sample]) -> Self {
        let span = Span::new(samples, bounds.first, samples.len() - 1);
        let (committed, throughput) = (span.throughput(samples), bounds.middle());
        Self {
            output_span: span,
            input_span: span,
            has_bursts: false,
            commits: span.commits(samples),
            input: span.input(samples),
            throughput,
            correction: if committed > 0.0 { throughput / committed } else { 1.0 },
            error: bounds.error() + MIN_RATE_ERROR * throughput,
            saturated: true,
            has_stalled: false,
            usual_pause: Duration::ZERO,
        }
    }

    pub(super) fn direction(&self) -> Direction {
        match Direction::of_change(self.input - self.throughput, self.error) {
            Direction::Falling if self.has_stalled => Direction::Flat,
            direction => direction,
        }
    }
}

/// The span up to the newest sample in which the rates did not change. It never includes a pause.
fn steady_span(samples: &[Sample], with_input: bool, commit_lead: f64) -> Option<Span> {
    let last = samples.len().checked_sub(1)?;
    let mut span = Span::new(samples, last, last);
    let (mut recent, jitter) = (None, commit_jitter(samples).max(commit_lead));
    let is_short = |span: Span| span.length < LONGEST_WINDOW || !span.outweighs(commit_lead, samples);
    while span.first > 0 && is_short(span) && !samples[span.first].after_pause {
        let (longer, added) =
            (Span::new(samples, span.first - 1, last), Span::new(samples, span.first - 1, span.first));
        let backlog_began = samples[last].saturated && !samples[span.first].saturated;
        let burst = with_input && added.input(samples) > BURST * span.input(samples).max(span.throughput(samples));
        if (backlog_began || burst) && span.is_enough(samples) {
            break;
        }
        if span.length >= RECENT_WINDOW {
            // The added step shows an abrupt change, and the recent part a gradual one.
            let recent = *recent.get_or_insert(span);
            if !samples[last].behind
                || !added.agrees(span, samples, CHANGE_OF_PACE.0, jitter, with_input)
                || !recent.agrees(longer, samples, CHANGE_OF_PACE.1, jitter, with_input)
            {
                break;
            }
        }
        span = longer;
    }
    span.is_enough(samples).then_some(span)
}

/// By how many records commits have lately run ahead and fallen back. The KIP-848 Java client commits in the background,
/// so a batch may land in one commit or the next. A lasting change of pace does not count.
fn commit_jitter(samples: &[Sample]) -> f64 {
    let recent = samples.windows(4).rev().take(JITTER.0);
    let steady = recent.take_while(|four| four[1..].iter().all(|sample| sample.saturated && !sample.after_pause));
    let swings = steady.map(|four| {
        let [before, pace, after] = [0, 1, 2].map(|index| four[index].pace_to(&four[index + 1]));
        (pace - before.max(after)).max(before.min(after) - pace) * four[2].at.since(four[1].at).as_secs_f64()
    });
    swings.fold(0.0, f64::max)
}

/// The samples since `from` after which the input went from well below its mean to well above it.
fn burst_starts(samples: &[Sample], from: usize) -> Vec<usize> {
    let last = samples.len() - 1;
    let mean = Span::new(samples, from, last).input(samples);
    let input = |index: usize| Span::new(samples, index, index + 1).input(samples);
    let mut quiet = false;
    let starts = (from..last).filter(|index| {
        quiet |= input(*index) < BURST_EDGE.0 * mean;
        input(*index) > BURST_EDGE.1 * mean && std::mem::take(&mut quiet)
    });
    starts.collect()
}

/// The span from the first to the last of at least `least` events, unless the next one is overdue.
fn whole_periods(samples: &[Sample], events: &[usize], least: usize) -> Option<Span> {
    let span = Span::new(samples, *events.first()?, *events.last()?);
    let period = events.windows(2).map(|pair| Span::new(samples, pair[0], pair[1]).length).max()?;
    let since = Span::new(samples, span.last, samples.len() - 1).length;
    (events.len() >= least && since <= period + period / 4 + 2 * SHORTEST).then_some(span)
}
