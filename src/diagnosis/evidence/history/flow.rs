//! How many records a group has received and read over time, as its history shows.

use std::time::Duration;

use super::{BacklogHistory, Sample};
use crate::model::At;

/// The produce rate of a group's partitions and the group's consume rate, in records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct ProduceConsumeRates {
    pub produce_rate: f64,
    pub consume_rate: f64,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct FlowSample {
    pub at: At,
    /// The unread records, without those that only wait for a regular commit.
    pub lag: f64,
    end_offset_sum: f64,
    passed_records: f64,
}

impl FlowSample {
    fn of(sample: &Sample) -> Self {
        let Sample { at, end_offset_sum, .. } = *sample;
        Self { at, lag: sample.flow_lag(), end_offset_sum, passed_records: sample.passed_records() }
    }

    pub(crate) fn seconds_until(self, later: Self) -> f64 {
        later.at.since(self.at).as_secs_f64().max(0.001)
    }

    pub(crate) fn rates_until(self, later: Self) -> ProduceConsumeRates {
        let seconds = self.seconds_until(later);
        ProduceConsumeRates {
            produce_rate: (later.end_offset_sum - self.end_offset_sum) / seconds,
            consume_rate: (later.passed_records - self.passed_records) / seconds,
        }
    }
}

/// The samples of a history between which rates may be taken, oldest first.
#[derive(Debug, Clone, Default)]
pub(crate) struct Flow {
    pub samples: Vec<FlowSample>,
    /// When one of the group's commits last moved back.
    pub rewound_at: Option<At>,
}

impl BacklogHistory {
    /// Leaves out the samples within the `outages`, but never the newest. This averages the rates over each, so that the
    /// records which producers buffered and then sent at once do not look like a burst.
    pub(crate) fn flow(&self, outages: impl Iterator<Item = (At, At)>) -> Flow {
        let mut samples = Vec::with_capacity(self.samples.len());
        samples.extend(self.samples.iter().filter(|sample| sample.is_in_flow).map(FlowSample::of));
        let newest = samples.last().map(|sample| sample.at);
        for (from, until) in outages {
            samples.retain(|sample| sample.at <= from || sample.at >= until || Some(sample.at) == newest);
        }
        Flow { samples, rewound_at: self.rewound_at }
    }
}

impl Flow {
    /// Returns the mean produce and consume rates over successive spans of at least a minute, which smooths the jumps
    /// at commits. Each span gives two points: one at its start and one at its end.
    pub(crate) fn mean_rates_over_time(&self) -> Vec<(At, ProduceConsumeRates)> {
        let mut ends = self.samples.clone();
        ends.dedup_by(|next, kept| next.at.since(kept.at) < Duration::from_secs(60));
        ends.windows(2).flat_map(|span| [span[0].at, span[1].at].map(|at| (at, span[0].rates_until(span[1])))).collect()
    }

    /// The mean records per second that the group read in the whole commit intervals between `from` and `until`. `None` if
    /// the history covers less than a minute of that time, or has no whole interval.
    pub(crate) fn mean_consume_rate(&self, from: At, until: At) -> Option<f64> {
        self.mean_consume_rate_over(crate::diagnosis::tuning::COMPLETE, from, until)
    }

    /// The same if the history covers at least the time `least`.
    pub(crate) fn mean_consume_rate_over(&self, least: Duration, from: At, until: At) -> Option<f64> {
        let read = |at: At| {
            let later = self.samples.partition_point(|sample| sample.at <= at);
            let sample = *self.samples.get(later.checked_sub(1)?)?;
            let since = self.samples.get(later).map_or(0.0, |next| sample.rates_until(*next).consume_rate);
            Some(sample.passed_records + since * at.since(sample.at).as_secs_f64())
        };
        let (from, until) = (from.max(self.samples.first()?.at), until.min(self.samples.last()?.at));
        if until.since(from) < least {
            return None;
        }
        let (from, until) = self.whole_commit_intervals(from, until)?;
        Some((read(until)? - read(from)?) / until.since(from).as_secs_f64()).filter(|rate| *rate >= 0.0)
    }

    /// Narrows a time to run from commit to commit. The wait for the first commit may be the end of an earlier fault, and
    /// the work since the last one is not committed yet. A silence of more than two intervals at the end is a stop, and
    /// stays.
    fn whole_commit_intervals(&self, from: At, until: At) -> Option<(At, At)> {
        let advances = self.samples.windows(2).filter(|pair| pair[0].rates_until(pair[1]).consume_rate > 0.0);
        let commits: Vec<At> = advances.map(|pair| pair[1].at).filter(|at| from < *at && *at <= until).collect();
        let Some((first, last)) = commits.first().zip(commits.last()) else { return Some((from, until)) };
        let longest_interval = commits.windows(2).map(|pair| pair[1].since(pair[0])).max()?;
        Some((*first, if until.since(*last) > 2 * longest_interval { until } else { *last }))
    }
}
