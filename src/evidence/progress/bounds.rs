//! The speed of a member whose commits may be a batch ahead of its work, as with auto-commit in Java's KIP-848 client.
//!
//! That client commits only when it polls. The work that is done by then ends at this commit at the most. At the least, it
//! ends at the commit before, or a batch before this one. So each pair of commits limits the speed from both sides.

use super::series::Sample;
use crate::tuning::{LATENCY_SECONDS, POLL_BATCH};

/// The seconds by which the time between two commits may be wrong, besides what polls add.
const TIMING_ERROR: f64 = 0.5;
/// Two commits cannot tell a slow member from one that paused once.
const MIN_COMMITS: usize = 3;
/// The largest error of a capacity, as a share of it.
const MAX_ERROR: f64 = 0.2;

/// Records per second.
#[derive(Debug, Clone, Copy)]
pub(super) struct SpeedBounds {
    pub least: f64,
    pub most: f64,
    /// The index of the oldest sample that they rest on.
    pub first: usize,
}

impl SpeedBounds {
    /// Reaches back from the newest sample for as long as the member had work, and one speed fits all its commits.
    pub(super) fn of(samples: &[Sample]) -> Option<Self> {
        let surely_done = |index: usize| samples[index - 1].consumed.max(samples[index].consumed - POLL_BATCH);
        let has_work = |index: &usize| {
            let (before, sample) = (&samples[index - 1], &samples[*index]);
            let input = (sample.written - before.written) / sample.at.since(before.at).as_secs_f64();
            sample.lag > input * (LATENCY_SECONDS + sample.error)
        };
        let mut bounds = Self { least: 0.0, most: f64::INFINITY, first: samples.len() };
        for first in (1..samples.len()).rev().take_while(has_work) {
            let (from, mut narrowed) = (&samples[first], Self { first, ..bounds });
            for (later, to) in samples.iter().enumerate().skip(first + 1) {
                let seconds = to.at.since(from.at).as_secs_f64();
                let (shortest, longest) = (seconds - TIMING_ERROR - to.error, seconds + TIMING_ERROR + from.error);
                narrowed.least = narrowed.least.max((surely_done(later) - from.consumed) / longest);
                narrowed.most = narrowed.most.min((to.consumed - surely_done(first)) / shortest.max(f64::EPSILON));
            }
            if narrowed.least > narrowed.most {
                break;
            }
            bounds = narrowed;
        }
        (samples.len() - bounds.first >= MIN_COMMITS).then_some(bounds)
    }

    pub(super) fn middle(self) -> f64 {
        self.least.midpoint(self.most)
    }

    pub(super) fn error(self) -> f64 {
        self.most - self.middle()
    }

    /// Whether the middle is exact enough for a capacity.
    pub(super) fn are_narrow(self) -> bool {
        self.error() <= MAX_ERROR * self.middle()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::At;

    #[test]
    fn the_bounds_hold_whichever_commits_are_ahead() {
        for seed in 0..200 {
            let mut rng = fastrand::Rng::with_seed(seed);
            let (speed, mut done) = (2.0 + 20.0 * rng.f64(), 0.0);
            let commit = |_| {
                let (batch, mut sample) = (f64::from(rng.u32(100..=500)), Sample::default());
                (sample.at, sample.lag) = (At((1000.0 * done / speed) as i64), 1000.0);
                sample.consumed = if rng.bool() { done + batch } else { done };
                done += batch;
                sample
            };
            let bounds = SpeedBounds::of(&(0..8).map(commit).collect::<Vec<_>>()).unwrap();
            assert!((bounds.least..=bounds.most).contains(&speed), "seed {seed}: {speed} in {bounds:?}");
            assert!(bounds.first == 1 && bounds.error() < speed / 2.0, "seed {seed}: {speed} in {bounds:?}");
        }
    }
}
