//! The total lag of a group over time. A period in which lagtop could not read the lag is a gap.

use std::time::Duration;

use crate::diagnosis::evidence::{PartitionLag, PartitionView, Samples, trend};
use crate::model::At;

/// The number of points in a group's lag chart.
const CHART_POINTS: u32 = 60;
/// The longest period that a group's lag chart covers.
const CHART_SPAN: Duration = Duration::from_secs(600);
/// The most lag samples that are kept for one group. A sample takes 16 bytes.
const MAX_LAG_SAMPLES_KEPT: usize = 256;
/// The most periods without lag data that are remembered for one group.
const MAX_DATA_GAPS_KEPT: usize = 32;

#[derive(Debug, Clone, Default)]
pub(crate) struct LagCurve {
    pub samples: Samples,
    /// The periods without data, each as the times of the last sample before the gap and the first sample after the
    /// gap.
    periods_without_data: Vec<(At, At)>,
    /// The number of partitions whose lag was unknown in the last sample.
    partitions_with_unknown_lag: usize,
}

/// A group's total lag at evenly spaced times, oldest first.
#[derive(Default)]
pub(crate) struct LagChart {
    pub total_lags: Vec<u64>,
    pub span: Duration,
    /// A bit mask: bit `n` is set if `values[n]` lies in a period without data.
    pub missing_data_bitmask: u64,
}

impl LagCurve {
    /// Adds `lag`, the total lag of `partitions`, as a sample. Skips the sample if more partitions have an unknown lag
    /// than last time. An interval longer than `max_interval` is recorded as a gap, and `keep` is how long samples are
    /// kept.
    pub(crate) fn record_total_lag(
        &mut self,
        lag: Option<u128>,
        partitions: &[PartitionView],
        max_interval: Duration,
        keep: Duration,
    ) {
        let is_missing = |partition: &PartitionView| {
            matches!(partition.lag, PartitionLag::Stale { .. } | PartitionLag::NoLeader | PartitionLag::Unknown)
                && !partition.denied
        };
        let unread_partitions = partitions.iter().filter(|partition| is_missing(partition)).count();
        // A sum over fewer partitions would look like a fall of the lag.
        if unread_partitions > self.partitions_with_unknown_lag && self.samples.newest().is_some() {
            return;
        }
        // Leave out a sum that does not fit into a sample: the trend would show it capped.
        let lag = lag.and_then(|lag| i64::try_from(lag).ok());
        let Some((lag, at)) = lag.zip(partitions.iter().filter_map(|partition| partition.end_at).max()) else { return };
        let before = self.samples.iter().rfind(|(before, _)| *before < at).map(|(before, _)| before);
        if self.samples.newest().is_some_and(|(newest, _)| newest >= at) {
            self.periods_without_data.retain(|(_, until)| *until < at);
        }
        if let Some(before) = before.filter(|before| at.since(*before) > max_interval) {
            self.periods_without_data.drain(..(self.periods_without_data.len() + 1).saturating_sub(MAX_DATA_GAPS_KEPT));
            self.periods_without_data.push((before, at));
        }
        self.partitions_with_unknown_lag = unread_partitions;
        self.samples.push(at, lag, keep, MAX_LAG_SAMPLES_KEPT);
    }

    /// Adds a sample of the total lag without checking for missing data. The total must cover the same partitions as
    /// the last sample. `keep` is how long samples are kept.
    pub(crate) fn record_lag_without_gap_check(&mut self, at: At, lag: Option<u128>, keep: Duration) {
        if let Some(lag) = lag.and_then(|lag| i64::try_from(lag).ok()) {
            self.samples.push(at, lag, keep, MAX_LAG_SAMPLES_KEPT);
        }
    }

    pub(crate) fn to_chart(&self) -> LagChart {
        let (values, span) =
            (trend::spark(&self.samples, CHART_SPAN, CHART_POINTS), trend::known(&self.samples, CHART_SPAN));
        let mut gaps = 0;
        if !self.periods_without_data.is_empty()
            && let Some((newest, _)) = self.samples.newest()
        {
            for (back, index) in (0..).zip((0..values.len()).rev()) {
                let at = newest.minus(span / (CHART_POINTS - 1) * back);
                gaps |=
                    u64::from(self.periods_without_data.iter().any(|(from, until)| *from < at && at < *until)) << index;
            }
        }
        LagChart { total_lags: values, span, missing_data_bitmask: gaps }
    }
}
