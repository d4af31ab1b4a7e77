//! The one history of a group's lag, its oldest record's age and its log ends. Three things read it:
//!
//! | reader | what it takes |
//! | --- | --- |
//! | [`chart`] | the lag of the last ten minutes |
//! | [`flow`], for the rise of the lag and the effect of a change | the records written and read |
//! | the floor, in `assessment` | the [peaks](Peak) of the last [`DETAILED_SPAN`] |
//!
//! Each poll adds a sample. A full history drops the one that says least, so that even an old burst keeps its exact time.

mod chart;
mod flow;
#[cfg(test)]
mod tests;

use std::time::Duration;

use super::{PartitionLag, PartitionView};
use crate::model::At;
pub(crate) use chart::LagChart;
pub(crate) use flow::{Flow, ProduceConsumeRates};

/// The most samples of one group. Each takes 48 bytes.
const MAX_SAMPLES: usize = 128;
const MAX_GAPS: usize = 32;
/// The floor looks back this far. Within it, no sample is dropped that would leave a step beyond [`MAX_DETAILED_STEP`].
pub(crate) const DETAILED_SPAN: Duration = Duration::from_mins(11);
pub(crate) const MAX_DETAILED_STEP: Duration = Duration::from_secs(20);
/// Partitions drop out while their broker is away. After this time, the history goes on without them.
const MAX_WAIT_FOR_PARTITIONS: Duration = Duration::from_secs(300);

/// The highest age and number of the records that a group was meant to read, in some time.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct Peak {
    seconds: f32,
    records: f32,
}

impl Peak {
    pub(crate) fn new(age: Duration, records: u64) -> Self {
        Self { seconds: age.as_secs_f32(), records: records as f32 }
    }

    pub(crate) fn age(self) -> Duration {
        Duration::try_from_secs_f32(self.seconds).unwrap_or(Duration::MAX)
    }

    pub(crate) fn records(self) -> u64 {
        self.records as u64
    }

    pub(crate) fn max(self, other: Self) -> Self {
        Self { seconds: self.seconds.max(other.seconds), records: self.records.max(other.records) }
    }
}

#[derive(Debug, Clone, Copy, Default)]
struct Sample {
    at: At,
    /// The total lag, as screens show it.
    lag: i64,
    end_offset_sum: f64,
    /// What the flow adds to that lag: the records that expired unread, less those that only wait for a regular commit.
    lag_correction: f32,
    /// How many records the group's commits have jumped over so far.
    skipped_records: f32,
    /// Since the sample before. It is zero unless the floor has noted one.
    peak: Peak,
    /// Whether rates may be taken between this sample and the others that have the flag.
    is_in_flow: bool,
}

/// What one poll has found, summed over the group's partitions.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct HistoryPoll {
    pub at: At,
    pub lag: i64,
    /// The partitions that lagtop may read, but could not.
    pub unread_partitions: usize,
    /// The partitions that `end_offset_sum` and `flow_lag` cover.
    pub summed_partitions: usize,
    pub end_offset_sum: f64,
    pub flow_lag: f64,
    pub skipped_records: u64,
    /// Whether a consumer that commits rarely is between two commits, where it would seem to read nothing.
    pub awaits_commit: bool,
    pub commit_sum: i64,
    pub rewound_at: Option<At>,
}

impl HistoryPoll {
    /// `None` without a total `lag` that fits a sample. `skipped_records` is the group's running total.
    pub(crate) fn of(partitions: &[PartitionView], lag: Option<u128>, skipped_records: u64) -> Option<Self> {
        let at = partitions.iter().filter_map(|row| row.end_at).max()?;
        let mut poll = Self { at, lag: lag?.try_into().ok()?, skipped_records, ..Self::default() };
        let mut has_overdue_lag = false;
        for row in partitions {
            poll.unread_partitions += usize::from(row.has_failed_read());
            poll.commit_sum = poll.commit_sum.wrapping_add(row.commit.unwrap_or(0));
            poll.rewound_at = poll.rewound_at.max(row.signs.rewound.map(|rewound| rewound.at));
            poll.awaits_commit |= row.rates.awaits_commit;
            has_overdue_lag |= row.lag.records() > Some(0) && !row.rates.awaits_commit;
            // Records that retention deleted were not read, so they still count as lag.
            let unread = match row.lag {
                PartitionLag::Expired { lost, readable } => Some(lost.saturating_add(readable)),
                _ => row.lag_excluding_commit_delay(),
            };
            if let Some((end, unread)) = row.end.zip(unread) {
                poll.summed_partitions += 1;
                poll.end_offset_sum += end as f64;
                poll.flow_lag += unread as f64;
            }
        }
        poll.awaits_commit &= !has_overdue_lag;
        Some(poll)
    }
}

#[derive(Debug, Clone, Default)]
pub(crate) struct BacklogHistory {
    /// Oldest first.
    samples: Vec<Sample>,
    /// The peaks of the state file, and of samples that a replay of the past has replaced. A replay measures none.
    carried_peaks: Vec<(At, Peak)>,
    /// The times of the samples before and after each period in which lagtop could not read the lag.
    gaps: Vec<(At, At)>,
    unread_partitions: usize,
    /// The number of partitions that the samples of the flow cover.
    partitions_in_flow: usize,
    commit_sum: i64,
    /// When one of the group's commits last moved back.
    rewound_at: Option<At>,
}

impl BacklogHistory {
    /// Adds a poll in place of any samples from its time on. A step beyond `max_step` is a gap. Samples expire after `keep`.
    pub(crate) fn record(&mut self, poll: &HistoryPoll, max_step: Duration, keep: Duration) {
        self.rewound_at = self.rewound_at.max(poll.rewound_at);
        // A sum over fewer partitions would look like a fall of the lag.
        let may_still_return = |last: &Sample| poll.at.since(last.at) < MAX_WAIT_FOR_PARTITIONS;
        if poll.unread_partitions > self.unread_partitions && self.samples.last().is_some_and(may_still_return) {
            return;
        }
        self.unread_partitions = poll.unread_partitions;
        let has_new_commits = std::mem::replace(&mut self.commit_sum, poll.commit_sum) != poll.commit_sum;
        let replaced = self.forget_from(poll.at);
        self.gaps.retain(|(_, until)| *until < poll.at);
        if let Some(before) = self.samples.last().filter(|before| poll.at.since(before.at) > max_step) {
            self.gaps.drain(..(self.gaps.len() + 1).saturating_sub(MAX_GAPS));
            self.gaps.push((before.at, poll.at));
        }
        let follows_commit = has_new_commits || !poll.awaits_commit || replaced.is_in_flow;
        let sample = Sample {
            at: poll.at,
            lag: poll.lag,
            end_offset_sum: poll.end_offset_sum,
            lag_correction: (poll.flow_lag - poll.lag as f64) as f32,
            skipped_records: poll.skipped_records as f32,
            peak: replaced.peak,
            is_in_flow: follows_commit && self.admit_to_flow(poll),
        };
        self.push(sample, keep);
    }

    /// Adds a poll in which the commits were unchanged, and the logs grew by this many records.
    pub(crate) fn record_standstill(&mut self, at: At, new_records: u64, keep: Duration) {
        let Some(last) = self.samples.last().copied() else { return };
        let peak = self.forget_from(at).peak;
        let (lag, end_offset_sum) =
            (last.lag.saturating_add_unsigned(new_records), last.end_offset_sum + new_records as f64);
        self.push(Sample { at, lag, end_offset_sum, peak, ..last }, keep);
    }

    /// The total lag over time, oldest first.
    pub(crate) fn lags(&self) -> impl Iterator<Item = (At, i64)> + '_ {
        self.samples.iter().map(|sample| (sample.at, sample.lag))
    }

    /// Notes a peak in the newest sample.
    pub(crate) fn note_peak(&mut self, peak: Peak) {
        if let Some(newest) = self.samples.last_mut() {
            newest.peak = newest.peak.max(peak);
        }
    }

    pub(crate) fn carry_peaks(&mut self, peaks: impl Iterator<Item = (At, Peak)>) {
        self.carried_peaks.extend(peaks);
    }

    /// The peaks that were noted or carried, in no particular order.
    pub(crate) fn peaks(&self) -> impl Iterator<Item = (At, Peak)> + '_ {
        self.samples.iter().filter_map(Sample::noted_peak).chain(self.carried_peaks.iter().copied())
    }

    /// Removes the samples from this time on. Returns the one that had exactly this time, or else a blank one.
    fn forget_from(&mut self, at: At) -> Sample {
        while let Some(later) = self.samples.pop_if(|sample| sample.at > at) {
            self.carried_peaks.extend(later.noted_peak());
        }
        self.samples.pop_if(|sample| sample.at == at).unwrap_or_default()
    }

    /// Whether the poll's sums count for the flow. If they do not continue the earlier ones, the flow begins anew.
    fn admit_to_flow(&mut self, poll: &HistoryPoll) -> bool {
        if let Some(last) = self.samples.iter().rfind(|sample| sample.is_in_flow) {
            if poll.summed_partitions < self.partitions_in_flow && poll.at.since(last.at) < MAX_WAIT_FOR_PARTITIONS {
                return false;
            }
            // A replay of the past counts its skips from zero.
            let has_fallen =
                poll.end_offset_sum < last.end_offset_sum || (poll.skipped_records as f32) < last.skipped_records;
            if has_fallen || poll.summed_partitions != self.partitions_in_flow {
                self.samples.iter_mut().for_each(|sample| sample.is_in_flow = false);
            }
        }
        self.partitions_in_flow = poll.summed_partitions;
        true
    }

    fn push(&mut self, sample: Sample, keep: Duration) {
        // The floor needs its time, however little the user keeps.
        let expired = self.samples.iter().take_while(|old| sample.at.since(old.at) > keep.max(DETAILED_SPAN)).count();
        self.samples.drain(..expired);
        self.carried_peaks.retain(|(at, _)| sample.at.since(*at) <= DETAILED_SPAN);
        if self.samples.len() >= MAX_SAMPLES {
            self.drop_least_informative_sample(sample.at);
        }
        self.samples.push(sample);
    }

    /// Drops the sample that its neighbours predict best (Visvalingam's algorithm).
    fn drop_least_informative_sample(&mut self, now: At) {
        let detailed_from = now.minus(DETAILED_SPAN);
        let loss = |[before, sample, after]: &[Sample; 3]| {
            let is_detailed = after.at > detailed_from;
            let (first, second) = ((sample.at.0 - before.at.0) as f64, (after.at.0 - sample.at.0) as f64);
            if is_detailed && first + second > MAX_DETAILED_STEP.as_millis() as f64 {
                return f64::INFINITY;
            }
            let area =
                |of: fn(&Sample) -> f64| ((of(sample) - of(before)) * second - (of(after) - of(sample)) * first).abs();
            let in_flow =
                if sample.is_in_flow { area(|it| it.end_offset_sum) + area(Sample::passed_records) } else { 0.0 };
            let in_chart = if is_detailed { area(|it| it.lag as f64) } else { 0.0 };
            // This spreads the samples of a straight line evenly.
            in_flow + in_chart + 1e-6 * first * second
        };
        let losses = self.samples.array_windows().map(loss).enumerate();
        let Some((before, _)) = losses.min_by(|a, b| a.1.total_cmp(&b.1)) else { return };
        let dropped = self.samples.remove(before + 1);
        self.samples[before + 1].peak = self.samples[before + 1].peak.max(dropped.peak);
    }
}

impl Sample {
    fn noted_peak(&self) -> Option<(At, Peak)> {
        (self.peak != Peak::default()).then_some((self.at, self.peak))
    }

    fn flow_lag(&self) -> f64 {
        self.lag as f64 + f64::from(self.lag_correction)
    }

    /// A running total of the records that the group has read.
    fn passed_records(&self) -> f64 {
        self.end_offset_sum - self.flow_lag() - f64::from(self.skipped_records)
    }
}
