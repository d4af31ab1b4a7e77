//! Values over time in bounded memory. The older the samples, the further apart they are.

use std::collections::VecDeque;
use std::time::Duration;

use crate::model::At;

/// How many of the newest samples are searched one by one before a binary search is used.
const LINEAR_SEARCH_SAMPLES: usize = 8;

/// A ring of values, oldest first. Each takes 16 bytes.
///
/// If a value does not change, the ring keeps only its first and last sample, which loses nothing. Once the ring is
/// full, each new sample replaces an older one, chosen so that the gaps between samples grow with their age. The oldest
/// sample stays until it expires, so the ring still knows how long a value has been the same.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Samples {
    ring: VecDeque<(At, i64)>,
}

impl Samples {
    /// Adds a value with the time `at`, replacing any samples from that time on. `keep` is the maximum age of a sample,
    /// and `most` is the maximum number of samples (at least 3).
    pub(crate) fn push(&mut self, at: At, value: i64, keep: Duration, most: usize) {
        while self.ring.back().is_some_and(|(newest, _)| *newest >= at) {
            self.ring.pop_back();
        }
        let same = |index: usize| self.ring.get(index).is_some_and(|(_, known)| *known == value);
        let len = self.ring.len();
        if len >= 2 && same(len - 1) && same(len - 2) {
            self.ring.pop_back();
        }
        if self.ring.len() >= most.max(3) {
            self.drop_most_redundant_sample(at);
        }
        self.ring.push_back((at, value));
        self.drop_expired(at, keep);
    }

    /// Drops the samples that are older than the maximum age `keep`. If the value is the same in the next sample, the
    /// oldest sample is instead moved forward to that age.
    fn drop_expired(&mut self, now: At, keep: Duration) {
        let old = |at: At| now.since(at) > keep;
        while let (Some((oldest, value)), Some((next, after))) = (self.ring.front().copied(), self.ring.get(1).copied())
            && old(oldest)
        {
            self.ring.pop_front();
            let begins = now.minus(keep);
            if value == after && begins < next {
                self.ring.push_front((begins, value));
            }
        }
    }

    /// Drops the sample with the smallest gap between its neighbours, relative to its age. This runs for every
    /// partition in every poll, so the ratios are compared without a division.
    fn drop_most_redundant_sample(&mut self, now: At) {
        let ring = self.ring.make_contiguous();
        let (mut least, mut least_gap, mut least_age) = (1, 1.0, 0.0);
        for (index, three) in ring.windows(3).enumerate() {
            let (gap, age) = (three[2].0.0 as f64 - three[0].0.0 as f64, now.0 as f64 - three[1].0.0 as f64);
            if gap * least_age < least_gap * age {
                (least, least_gap, least_age) = (index + 1, gap, age);
            }
        }
        // Closing the gap from behind keeps the ring contiguous.
        ring.copy_within(least + 1.., least);
        self.ring.pop_back();
    }

    /// The samples from the last one whose value is at most `value` up to the newest. The values must ascend.
    pub(super) fn samples_since_last_at_or_below(&self, value: i64) -> impl Iterator<Item = (At, i64)> + '_ {
        // Most commits are near the end, where the samples are in the processor's cache.
        let near_end = self.ring.iter().rev().take(LINEAR_SEARCH_SAMPLES).position(|(_, sampled)| *sampled <= value);
        let above = match near_end {
            Some(newer) => self.ring.len() - newer,
            // Each poll asks when the first records of a log were written. A binary search would read the whole ring.
            None if self.ring.get(1).is_some_and(|(_, second)| *second > value) => 0,
            None => self.ring.partition_point(|(_, sampled)| *sampled <= value),
        };
        self.ring.range(above.saturating_sub(1)..).copied()
    }

    /// The samples from the time `from` up to and including the time `until`, oldest first.
    pub(super) fn between(&self, from: At, until: At) -> impl DoubleEndedIterator<Item = (At, i64)> + Clone + '_ {
        let first = self.ring.iter().take_while(|(at, _)| *at < from).count();
        let newer = self.ring.range(first..).rev().take_while(|(at, _)| *at > until).count();
        self.ring.range(first..self.ring.len() - newer).copied()
    }

    /// Drops the samples before `at`.
    pub(crate) fn forget_before(&mut self, at: At) {
        let value = self.interpolate_backwards(at, Duration::ZERO).next().flatten();
        self.ring.retain(|(sampled, _)| *sampled > at);
        if let Some(value) = value {
            self.ring.push_front((at, value as i64));
        }
    }

    pub(crate) fn clear(&mut self) {
        self.ring.clear();
    }

    pub(crate) fn newest(&self) -> Option<(At, i64)> {
        self.ring.back().copied()
    }

    pub(crate) fn oldest(&self) -> Option<(At, i64)> {
        self.ring.front().copied()
    }

    /// All samples as pairs of time and value, oldest first.
    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = (At, i64)> + ExactSizeIterator + '_ {
        self.ring.iter().copied()
    }

    /// An endless series of interpolated values that starts at the time `from` and goes back in time by `step` for each
    /// item. Times after the newest sample give its value, and times before the oldest give `None`.
    pub(crate) fn interpolate_backwards(&self, from: At, step: Duration) -> impl Iterator<Item = Option<f64>> + '_ {
        // Most times are recent, where the samples are in the processor's cache.
        let is_recent = self.ring.iter().rev().nth(LINEAR_SEARCH_SAMPLES).is_none_or(|(at, _)| *at <= from);
        let mut next = if is_recent { self.ring.len() } else { self.ring.partition_point(|(at, _)| *at <= from) };
        (0u32..).map(move |back| {
            let at = from.minus(step * back);
            while next > 0 && self.ring[next - 1].0 > at {
                next -= 1;
            }
            self.interpolate_before(next, at)
        })
    }

    /// The interpolated value at each of the times, which must ascend. This takes one pass over the samples.
    pub(super) fn interpolate_at(&self, times: impl Iterator<Item = At>) -> impl Iterator<Item = Option<f64>> {
        let mut next = 0;
        times.map(move |at| {
            while self.ring.get(next).is_some_and(|(sampled, _)| *sampled <= at) {
                next += 1;
            }
            self.interpolate_before(next, at)
        })
    }

    /// The value at the time `at`. `next` is the index of the first sample after that time.
    fn interpolate_before(&self, next: usize, at: At) -> Option<f64> {
        let (before, value) = *self.ring.get(next.checked_sub(1)?)?;
        // Logs are polled together, so the times of one are mostly samples of the others, too.
        let Some((after, next)) = self.ring.get(next).filter(|(_, next)| *next != value && at > before) else {
            return Some(value as f64);
        };
        let part = at.since(before).as_secs_f64() / after.since(before).as_secs_f64().max(0.001);
        Some(value as f64 + (*next as f64 - value as f64) * part)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const HOUR: Duration = Duration::from_secs(3600);

    fn filled(samples: impl IntoIterator<Item = (i64, i64)>, most: usize) -> Samples {
        let mut ring = Samples::default();
        for (at, value) in samples {
            ring.push(At(at), value, HOUR, most);
        }
        ring
    }

    fn value(ring: &Samples, at: i64) -> Option<f64> {
        ring.interpolate_backwards(At(at), Duration::ZERO).next().flatten()
    }

    #[test]
    fn a_value_that_stays_needs_two_samples() {
        let ring = filled([(0, 5), (1000, 5), (2000, 5), (3000, 5), (4000, 9), (5000, 9)], 10);
        assert_eq!(
            ring.iter().map(|(at, value)| (at.0, value)).collect::<Vec<_>>(),
            [(0, 5), (3000, 5), (4000, 9), (5000, 9)]
        );
        assert_eq!((value(&ring, 2500), value(&ring, 3500), value(&ring, 9000)), (Some(5.0), Some(7.0), Some(9.0)));
        assert_eq!(value(&filled([(10, 1)], 10), 9), None);
        let back: Vec<_> = ring.interpolate_backwards(At(5000), Duration::from_millis(1500)).take(5).collect();
        assert_eq!(back, [Some(9.0), Some(7.0), Some(5.0), Some(5.0), None]);
    }

    #[test]
    fn a_period_includes_the_samples_at_both_ends() {
        let ring = filled([(0, 1), (10, 2), (20, 3), (30, 4)], 10);
        let values = |from, until| ring.between(At(from), At(until)).map(|(_, value)| value).collect::<Vec<_>>();
        assert_eq!([values(10, 20), values(-5, 99)], [vec![2, 3], vec![1, 2, 3, 4]]);
        assert_eq!([values(11, 19), values(31, 99), values(-9, -1)], [[0; 0]; 3]);
    }

    #[test]
    fn a_value_that_stays_for_longer_than_anything_is_kept_is_known_for_that_long() {
        let ring = filled((0..7200).map(|second| (second * 1000, i64::from(second >= 10))), 10);
        let kept: Vec<_> = ring.iter().map(|(at, value)| (at.0, value)).collect();
        assert_eq!(kept, [(3_599_000, 1), (7_199_000, 1)]);
    }

    #[test]
    fn the_older_the_coarser_and_no_older_than_wanted() {
        let ring = filled((0..3600).map(|poll| (poll * 2000, poll)), 128);
        assert_eq!(ring.iter().len(), 128);
        let times: Vec<i64> = ring.iter().map(|(at, _)| at.0).collect();
        assert!(7_198_000 - times[0] <= 3_600_000 && 7_198_000 - times[0] > 3_400_000, "{}", times[0]);
        for pair in times.windows(2) {
            let (gap, age) = (pair[1] - pair[0], 7_198_000 - pair[0]);
            assert!(gap <= (age / 8).max(2000), "{gap} of {age}");
        }
    }

    proptest! {
        #[test]
        fn one_pass_gives_the_same_values_as_a_search_for_each(
            samples in proptest::collection::btree_map(0i64..100, 0i64..5, 0..30),
        ) {
            let ring = filled(samples, 20);
            let searched: Vec<_> = (-5..105).map(|at| value(&ring, at)).collect();
            prop_assert_eq!(ring.interpolate_at((-5..105).map(At)).collect::<Vec<_>>(), searched);
        }

        #[test]
        fn times_ascend_and_memory_is_bounded(
            samples in proptest::collection::vec((-50_000i64..50_000, -5i64..5), 0..300),
        ) {
            let ring = filled(samples.clone(), 20);
            prop_assert!(ring.iter().len() <= 20);
            prop_assert!(ring.iter().zip(ring.iter().skip(1)).all(|(a, b)| a.0 < b.0));
            if let Some((at, value)) = samples.last() {
                prop_assert_eq!(ring.newest(), Some((At(*at), *value)));
            }
        }
    }
}
