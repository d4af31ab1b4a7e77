//! Finds an input that comes in bursts or waves. Between two of them, any consumer seems to gain on its backlog.
//!
//! Both shapes look alike in the *surplus*: the records that have arrived, minus those that an even input would have
//! brought. The surplus is lowest just before each burst or crest, so one cycle lies between two such troughs.

use std::sync::OnceLock;
use std::time::Duration;

use crate::diagnosis::evidence::{Rate, Samples};
use crate::diagnosis::tuning::NOISE_STANDARD_DEVIATIONS;
use crate::model::At;

/// How far back lagtop searches for cycles. Two bursts half an hour apart always fit.
const CYCLE_LOOKBACK: Duration = Duration::from_mins(65);
/// A swing must be worth the mean input of this time. A smaller one makes no record late, and evens out within the
/// window of a rate.
const MIN_SWING: Duration = Duration::from_secs(60);

/// A search reads every sample, and cycles take minutes, so it is repeated only this often.
const SEARCH_INTERVAL_MILLIS: i64 = 30_000;

/// The last whole cycle of a log's input.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct InputCycle {
    /// Records per second.
    pub mean_rate: f64,
    pub period: Duration,
    /// When the next burst or crest begins, if the cycle repeats itself.
    pub next_rise_at: At,
}

/// The result of the last search, with the time up to which it read the samples. All groups that read the log share it.
#[derive(Debug, Clone, Default)]
pub(super) struct CycleSearch(OnceLock<(At, Option<InputCycle>)>);

/// Always equal, because the result follows from the samples.
impl PartialEq for CycleSearch {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for CycleSearch {}

impl CycleSearch {
    /// The result of [`last_cycle`] for the samples of `ends`, as of the last search that was due by `now`.
    pub(super) fn last_cycle(&self, ends: &Samples, now: At) -> Option<InputCycle> {
        let until = last_search_due_by(now);
        let search = || last_cycle(ends.between(until.minus(CYCLE_LOOKBACK), until));
        let (searched_until, cycle) = *self.0.get_or_init(|| (until, search()));
        if searched_until == until { cycle } else { search() }
    }

    /// Forgets the result if a new sample belongs among those that were searched, or if the next search is due.
    pub(super) fn observe_sample(&mut self, at: At) {
        if self.0.get().is_some_and(|(until, _)| at <= *until || last_search_due_by(at) != *until) {
            self.0.take();
        }
    }
}

/// Searches are due at fixed times, so that a result does not depend on which group has asked first.
fn last_search_due_by(now: At) -> At {
    At(now.0.saturating_sub(now.0.rem_euclid(SEARCH_INTERVAL_MILLIS)))
}

/// The cycle between the last two troughs. `ends` holds log end offsets, oldest first. `None` after a single burst, and
/// once the next one is a whole cycle overdue.
fn last_cycle(ends: impl DoubleEndedIterator<Item = (At, i64)> + Clone) -> Option<InputCycle> {
    let rate = |(from, before): (At, i64), (until, after): (At, i64)| {
        Rate::from_records_in_window(after.saturating_sub(before), until.since(from)).per_second
    };
    let (oldest, newest) = (ends.clone().next()?, ends.clone().next_back()?);
    let mean = rate(oldest, newest);
    let surplus = |(at, end): (At, i64)| end.abs_diff(oldest.1) as f64 - mean * at.since(oldest.0).as_secs_f64();
    let by_chance = NOISE_STANDARD_DEVIATIONS * (newest.1.abs_diff(oldest.1) as f64).sqrt();
    let min_swing = by_chance.max(mean * MIN_SWING.as_secs_f64());

    let mut last_two_troughs = [None; 2];
    // The lowest sample since the last peak while the surplus falls, and the highest since the last trough otherwise.
    let (mut extreme, mut is_falling) = (oldest, true);
    for sample in ends {
        let change = surplus(sample) - surplus(extreme);
        let reversal = if is_falling { change } else { -change };
        if reversal <= 0.0 {
            extreme = sample;
        } else if reversal > min_swing {
            // The samples may begin in the middle of a rise.
            if is_falling && extreme != oldest {
                last_two_troughs = [last_two_troughs[1], Some(extreme)];
            }
            (extreme, is_falling) = (sample, !is_falling);
        }
    }
    let [Some(earlier), Some(latest)] = last_two_troughs else { return None };
    let period = latest.0.since(earlier.0);
    let next_rise_at = latest.0.plus(period);
    (newest.0.since(next_rise_at) <= period).then(|| InputCycle {
        mean_rate: rate(earlier, latest),
        period,
        next_rise_at,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The mean rate of the last cycle, after an hour in which so many records arrive in each minute.
    fn per_cycle(input: impl Fn(i64) -> i64) -> Option<f64> {
        let ends = (0..=60).map(|minute| (At(60_000 * minute), (0..minute).map(&input).sum()));
        last_cycle(ends).map(|cycle| cycle.mean_rate)
    }

    #[test]
    fn only_bursts_that_recur_and_go_on_have_a_cycle() {
        let every_ten_until = |last: i64| per_cycle(|minute| if minute % 10 == 2 && minute <= last { 6000 } else { 0 });
        assert_eq!([52, 42, 32, 2].map(every_ten_until), [Some(10.0), Some(10.0), None, None]);
        assert_eq!(per_cycle(|_| 600), None);
        assert_eq!(per_cycle(|minute| if minute == 50 { 60_000 } else { 600 }), None);
        assert_eq!(per_cycle(|minute| i64::from(minute % 7 == 0)), None);
    }

    #[test]
    fn a_gentle_wave_has_a_cycle_and_a_change_of_level_has_none() {
        assert_eq!(per_cycle(|minute| if minute % 20 < 10 { 4800 } else { 7200 }), Some(100.0));
        assert_eq!(per_cycle(|minute| if minute < 30 { 4800 } else { 7200 }), None);
        assert_eq!(per_cycle(|minute| if minute < 30 { 7200 } else { 4800 }), None);
    }
}
