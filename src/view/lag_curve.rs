//! The total lag of a group over time. A time in which it could not be read is a gap.

use std::time::Duration;

use super::PartitionView;
use crate::evidence::{PartitionLag, Samples, trend};
use crate::model::At;

/// The number of points in a group's trend, and the time that they span.
const POINTS: u32 = 60;
const SPAN: Duration = Duration::from_secs(600);
/// The most samples that are kept, of 16 bytes each, and the most gaps.
const MAX_SAMPLES: usize = 256;
const MAX_GAPS: usize = 32;

#[derive(Debug, Clone, Default)]
pub(crate) struct LagCurve {
    pub samples: Samples,
    /// From the last sample before each gap to the first one after it.
    gaps: Vec<(At, At)>,
    /// How many partitions the last sample left out.
    missing: usize,
}

/// The curve at evenly spaced times, oldest first.
#[derive(Default)]
pub(crate) struct Trend {
    pub values: Vec<u64>,
    pub span: Duration,
    /// Bit `n` is set if value `n` lies in a gap.
    pub gaps: u64,
}

impl LagCurve {
    /// Adds the total `lag` of these partitions, unless it leaves out more than the last one did. Samples more than `fresh` apart have a gap
    /// between them.
    pub(crate) fn record(&mut self, lag: Option<u128>, partitions: &[PartitionView], fresh: Duration, keep: Duration) {
        let is_missing = |it: &PartitionView| {
            matches!(it.lag, PartitionLag::Stale { .. } | PartitionLag::NoLeader | PartitionLag::Unknown) && !it.denied
        };
        // Leave out a sum that does not fit into a sample: the trend would show it capped.
        let missing = partitions.iter().filter(|it| is_missing(it)).count();
        let lag = lag
            .and_then(|lag| i64::try_from(lag).ok())
            .filter(|_| missing <= self.missing || self.samples.newest().is_none());
        let Some((lag, at)) = lag.zip(partitions.iter().filter_map(|partition| partition.end_at).max()) else { return };
        let before = self.samples.iter().rfind(|(before, _)| *before < at).map(|(before, _)| before);
        if self.samples.newest().is_some_and(|(newest, _)| newest >= at) {
            self.gaps.retain(|(_, until)| *until < at);
        }
        if let Some(before) = before.filter(|before| at.since(*before) > fresh) {
            self.gaps.drain(..(self.gaps.len() + 1).saturating_sub(MAX_GAPS));
            self.gaps.push((before, at));
        }
        self.missing = missing;
        self.samples.push(at, lag, keep, MAX_SAMPLES);
    }

    /// Adds a total over the same partitions as the last one, without a gap.
    pub(crate) fn extend(&mut self, at: At, lag: Option<u128>, keep: Duration) {
        if let Some(lag) = lag.and_then(|lag| i64::try_from(lag).ok()) {
            self.samples.push(at, lag, keep, MAX_SAMPLES);
        }
    }

    pub(crate) fn trend(&self) -> Trend {
        let (values, span) = (trend::spark(&self.samples, SPAN, POINTS), trend::known(&self.samples, SPAN));
        let mut gaps = 0;
        if let Some((newest, _)) = self.samples.newest().filter(|_| !self.gaps.is_empty()) {
            for (back, index) in (0..).zip((0..values.len()).rev()) {
                let at = newest.minus(span / (POINTS - 1) * back);
                gaps |= u64::from(self.gaps.iter().any(|(from, until)| *from < at && at < *until)) << index;
            }
        }
        Trend { values, span, gaps }
    }
}
