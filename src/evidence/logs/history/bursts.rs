//! The mean rate of an input that comes in bursts. Between two bursts, any consumer seems to gain on its backlog.

use std::sync::OnceLock;
use std::time::Duration;

use crate::evidence::{Rate, Samples};
use crate::model::At;
use crate::tuning::{MAX_LULL_INPUT_FACTOR, MIN_BURST_INPUT_FACTOR, NOISE_STANDARD_DEVIATIONS};

/// How far back lagtop searches for recurring bursts of produced records. Two bursts half an hour apart always fit.
const BURST_LOOKBACK: Duration = Duration::from_secs(3900);

/// The result of the first search for bursts in a log's present samples. Each group that reads the log asks for the
/// same result in a poll, and a search reads every sample.
#[derive(Debug, Clone, Default)]
pub(super) struct BurstSearch(OnceLock<(At, Option<f64>)>);

/// Always equal, because the result follows from the samples.
impl PartialEq for BurstSearch {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for BurstSearch {}

impl BurstSearch {
    /// The result of [`produce_rate_over_last_burst_cycle`] for the samples of `ends` up to `now`.
    pub(super) fn produce_rate_over_last_cycle(&self, ends: &Samples, now: At) -> Option<f64> {
        let search = || produce_rate_over_last_burst_cycle(ends.between(now.minus(BURST_LOOKBACK), now));
        let (searched_at, rate) = *self.0.get_or_init(|| (now, search()));
        if searched_at == now { rate } else { search() }
    }
}

/// The mean produce rate, in records per second, between the starts of the last two bursts. `ends` holds log end
/// offsets, oldest first. `None` after a single burst, and once the next burst is a whole cycle overdue.
fn produce_rate_over_last_burst_cycle(ends: impl DoubleEndedIterator<Item = (At, i64)> + Clone) -> Option<f64> {
    let rate = |(from, before): (At, i64), (until, after): (At, i64)| {
        Rate::from_records_in_window(after.saturating_sub(before), until.since(from)).per_second
    };
    let (oldest, newest) = (ends.clone().next()?, ends.clone().next_back()?);
    let mean = rate(oldest, newest);
    let (mut last_two_starts, mut is_lull) = ([None; 2], true);
    for (from, to) in ends.clone().zip(ends.skip(1)) {
        let (records, expected) = (to.1.abs_diff(from.1) as f64, mean * to.0.since(from.0).as_secs_f64());
        // In a quiet topic, each single record is far above the mean.
        if is_lull && records > MIN_BURST_INPUT_FACTOR * expected + NOISE_STANDARD_DEVIATIONS * expected.max(1.0).sqrt()
        {
            last_two_starts = [last_two_starts[1], Some(from)];
            is_lull = false;
        } else if records < MAX_LULL_INPUT_FACTOR * expected {
            is_lull = true;
        }
    }
    let [Some(earlier), Some(latest)] = last_two_starts else { return None };
    (newest.0.since(latest.0) <= 2 * latest.0.since(earlier.0)).then(|| rate(earlier, latest))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The input per cycle after an hour in which so many records arrive in each minute.
    fn per_cycle(input: impl Fn(i64) -> i64) -> Option<f64> {
        let ends = (0..=60).map(|minute| (At(60_000 * minute), (0..minute).map(&input).sum()));
        produce_rate_over_last_burst_cycle(ends)
    }

    #[test]
    fn only_bursts_that_recur_and_go_on_have_a_cycle() {
        let every_ten_until = |last: i64| per_cycle(|minute| if minute % 10 == 2 && minute <= last { 6000 } else { 0 });
        assert_eq!([52, 42, 32, 2].map(every_ten_until), [Some(10.0), Some(10.0), None, None]);
        assert_eq!(per_cycle(|_| 600), None);
        assert_eq!(per_cycle(|minute| if minute == 50 { 60_000 } else { 600 }), None);
        assert_eq!(per_cycle(|minute| i64::from(minute % 7 == 0)), None);
    }
}
