//! A group's recent lag at evenly spaced times, for its sparkline and its chart.

use std::time::Duration;

use super::BacklogHistory;

const CHART_POINTS: u32 = 60;
/// The longest period that a chart covers.
const CHART_SPAN: Duration = Duration::from_secs(600);

#[derive(Debug, Default)]
pub(crate) struct LagChart {
    /// Oldest first.
    pub total_lags: Vec<u64>,
    pub span: Duration,
    /// Bit `n` is set if `total_lags[n]` lies in a period without data.
    pub missing_data_bitmask: u64,
}

impl BacklogHistory {
    pub(crate) fn chart(&self) -> LagChart {
        let Some((oldest, newest)) = self.samples.first().zip(self.samples.last()) else { return LagChart::default() };
        let span = newest.at.since(oldest.at).min(CHART_SPAN);
        let points = if span.is_zero() { 1 } else { CHART_POINTS };
        let step = span / (CHART_POINTS - 1);
        let mut chart = LagChart { total_lags: vec![0; points as usize], span, missing_data_bitmask: 0 };
        let mut before = self.samples.len() - 1;
        for index in (0..points).rev() {
            let at = newest.at.minus(step * (points - 1 - index));
            while before > 0 && self.samples[before].at > at {
                before -= 1;
            }
            let from = &self.samples[before];
            let rise = self.samples.get(before + 1).map_or(0.0, |to| {
                (to.lag - from.lag) as f64 * (at.0 - from.at.0) as f64 / (to.at.0 - from.at.0) as f64
            });
            chart.total_lags[index as usize] = (from.lag as f64 + rise + 0.5) as u64;
            let is_missing = self.gaps.iter().any(|(from, until)| *from < at && at < *until);
            chart.missing_data_bitmask |= u64::from(is_missing) << index;
        }
        chart
    }
}
