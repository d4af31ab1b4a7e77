//! The speed of a member whose commits may be a batch ahead of its work, as with auto-commit in Java's KIP-848 client.
//!
//! That client commits only when it polls. The finished work then ends at the new commit at most, and at least at the
//! previous commit or one batch before the new one. So each pair of commits bounds the speed from both sides.

use super::series::CommitSample;
use super::speed::SpeedRange;
use crate::diagnosis::tuning::{DEFAULT_MAX_POLL_RECORDS, MAX_CAUGHT_UP_LATENCY_SECONDS};

/// The assumed error, in seconds, of the measured time between two commits. The error from polling is added to it.
const COMMIT_TIMING_ERROR_SECONDS: f64 = 0.5;
/// The fewest commits needed to bound a member's consume rate. Two commits cannot distinguish a slow member from one
/// that paused once.
const MIN_COMMITS_FOR_RATE_BOUNDS: usize = 3;

/// The lowest and the highest consume rate that are consistent with a member's commits, in records per second.
#[derive(Debug, Clone, Copy)]
pub(super) struct ConsumeRateBounds {
    pub speed: SpeedRange,
    /// The index of the oldest sample that the bounds are based on.
    pub first_sample_index: usize,
}

impl ConsumeRateBounds {
    /// Computes the bounds from the newest samples, going back for as long as the member had work and one speed fits
    /// all its commits. `None` if that leaves too few commits.
    pub(super) fn from_commit_samples(samples: &[CommitSample]) -> Option<Self> {
        let surely_done = |index: usize| {
            samples[index - 1]
                .total_records_consumed
                .max(samples[index].total_records_consumed - DEFAULT_MAX_POLL_RECORDS)
        };
        let has_work = |index: &usize| {
            let (before, sample) = (&samples[index - 1], &samples[*index]);
            let input = (sample.total_records_produced - before.total_records_produced)
                / sample.at.since(before.at).as_secs_f64();
            sample.lag > input * (MAX_CAUGHT_UP_LATENCY_SECONDS + sample.time_uncertainty_seconds)
        };
        let mut bounds = Self {
            speed: SpeedRange { min: 0.0, max: f64::INFINITY, has_only_bounds: true },
            first_sample_index: samples.len(),
        };
        for first_sample in (1..samples.len()).rev().take_while(has_work) {
            let (from, mut narrowed) = (&samples[first_sample], Self { first_sample_index: first_sample, ..bounds });
            for (later, to) in samples.iter().enumerate().skip(first_sample + 1) {
                let seconds = to.at.since(from.at).as_secs_f64();
                let (shortest, longest) = (
                    seconds - COMMIT_TIMING_ERROR_SECONDS - to.time_uncertainty_seconds,
                    seconds + COMMIT_TIMING_ERROR_SECONDS + from.time_uncertainty_seconds,
                );
                narrowed.speed.min =
                    narrowed.speed.min.max((surely_done(later) - from.total_records_consumed) / longest);
                narrowed.speed.max = narrowed
                    .speed
                    .max
                    .min((to.total_records_consumed - surely_done(first_sample)) / shortest.max(f64::EPSILON));
            }
            if narrowed.speed.min > narrowed.speed.max {
                break;
            }
            bounds = narrowed;
        }
        (samples.len() - bounds.first_sample_index >= MIN_COMMITS_FOR_RATE_BOUNDS).then_some(bounds)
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
                let (batch, mut sample) = (f64::from(rng.u32(100..=500)), CommitSample::default());
                (sample.at, sample.lag) = (At((1000.0 * done / speed) as i64), 1000.0);
                sample.total_records_consumed = if rng.bool() { done + batch } else { done };
                done += batch;
                sample
            };
            let bounds = ConsumeRateBounds::from_commit_samples(&(0..8).map(commit).collect::<Vec<_>>()).unwrap();
            assert!((bounds.speed.min..=bounds.speed.max).contains(&speed), "seed {seed}: {speed} in {bounds:?}");
            assert!(
                bounds.first_sample_index == 1 && bounds.speed.error() < speed / 2.0,
                "seed {seed}: {speed} in {bounds:?}"
            );
        }
    }
}
