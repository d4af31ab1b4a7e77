//! Finds when the input of a log rose, from a few samples of its end offset. The collector uses this to decide which
//! times to ask for, and the cause stage to tell the user.
//!
//! Offsets over time form a line that bends upwards where the input rose. Tilted by a rate between the old and the new
//! one, that line is lowest at the bend.

use std::time::Duration;

use super::Wall;

/// A smaller rise is an ordinary swing of traffic.
const MIN_RISE_FACTOR: f64 = 1.25;
/// By how many standard deviations of random arrivals the two rates must differ. The search picks the most striking of
/// many samples, so the usual three would be too few.
const MIN_STANDARD_DEVIATIONS: f64 = 4.0;
/// The shortest time over which a rate counts, since producers write in batches.
const MIN_RATE_SPAN: Duration = Duration::from_secs(30);
/// One lookup by time gives two samples: the time that was asked for, and that of the next record.
const SAME_LOOKUP: Duration = Duration::from_secs(2);

/// A rise of the input that still lasts. Rates are in records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct InputRise {
    /// The sample that is nearest to the rise.
    pub at: Wall,
    /// The samples on both sides of that one. The input rose between them.
    pub between: (Wall, Wall),
    pub before: f64,
    pub after: f64,
}

impl InputRise {
    /// `ends` are log end offsets, oldest first.
    pub(crate) fn find(ends: &[(Wall, i64)]) -> Option<Self> {
        // The time before the first record is no time of low input.
        let ends = &ends[ends.iter().rposition(|(_, end)| *end == 0).unwrap_or(0)..];
        let (first, last) = (*ends.first()?, *ends.last()?);
        let seconds = |from: (Wall, i64), to: (Wall, i64)| to.0.since(from.0).as_secs_f64();
        let rate = |from: (Wall, i64), to: (Wall, i64)| to.1.saturating_sub(from.1) as f64 / seconds(from, to);
        let inner = ends.iter().copied().filter(|(at, _)| at.since(first.0).min(last.0.since(*at)) >= MIN_RATE_SPAN);
        let lowest_when_tilted = |slope: f64| {
            let height = |sample: &(Wall, i64)| (rate(first, *sample) - slope) * seconds(first, *sample);
            inner.clone().min_by(|a, b| height(a).total_cmp(&height(b)))
        };
        // The overall mean is near the old rate after a recent rise, so noise would move the bend. The second pass
        // tilts by the middle of the two rates.
        let rough = lowest_when_tilted(rate(first, last))?;
        let bend = lowest_when_tilted(rate(first, rough).midpoint(rate(rough, last)))?;
        let (before, after) = (rate(first, bend), rate(bend, last));
        let noise = (before / seconds(first, bend) + after / seconds(bend, last)).sqrt();
        let is_clear = after > MIN_RISE_FACTOR * before && after - before > MIN_STANDARD_DEVIATIONS * noise;
        let still_lasts = rate(inner.clone().next_back()?, last) > before.midpoint(after);
        let earlier = ends.iter().rfind(|(at, _)| bend.0.since(*at) > SAME_LOOKUP)?;
        let later = ends.iter().find(|(at, _)| at.since(bend.0) > SAME_LOOKUP)?;
        (is_clear && still_lasts).then_some(Self { at: bend.0, between: (earlier.0, later.0), before, after })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn find(ends: &[(i64, i64)]) -> Option<InputRise> {
        InputRise::find(&ends.iter().map(|(second, end)| (Wall(1000 * second), *end)).collect::<Vec<_>>())
    }

    #[test]
    fn a_rise_lies_between_the_samples_beside_the_bend() {
        let rise = find(&[(0, 100), (600, 6100), (700, 7100), (800, 10_100), (900, 13_100)]);
        let between = (Wall(600_000), Wall(800_000));
        assert_eq!(rise, Some(InputRise { at: Wall(700_000), between, before: 10.0, after: 30.0 }));
    }

    #[test]
    fn a_new_topic_a_burst_and_a_few_more_records_are_no_rise() {
        assert_eq!(find(&[(0, 0), (600, 0), (700, 1000), (800, 2000), (900, 3000)]), None);
        assert_eq!(find(&[(0, 100), (600, 6100), (700, 27_100), (800, 28_100), (900, 29_100)]), None);
        assert_eq!(find(&[(0, 100), (600, 112), (700, 116), (800, 120), (900, 124)]), None);
    }
}
