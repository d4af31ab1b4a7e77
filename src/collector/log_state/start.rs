//! Where to start reading a log: at its beginning if it is short, else some hours back at most.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::frame::order::History;

/// A log with at most this many offsets is read whole, even if the user asked for less
/// history. It takes about a second.
const SHORT: i64 = 500_000;
const LONGEST: i64 = 2_000_000;
/// The most offsets of a longer log that a report reads. It asks for each group, too, and looks only once.
const GLANCE: i64 = 100_000;

/// The most offsets that are read, unless the user asked for all history.
pub(crate) fn most(follows: bool) -> i64 {
    if follows { LONGEST } else { GLANCE }
}

/// Where to start reading, and what that skips.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Plan {
    /// How many partitions of the topic are left out, because they have no selected group.
    pub unselected: usize,
    pub from: BTreeMap<i32, i64>,
    /// The ends of the partitions before reading started. A reader that has come this far has caught up.
    pub until: BTreeMap<i32, i64>,
    /// Whether the limit on offsets cuts off a part of the history that the user asked for.
    pub is_limited: bool,
    /// Whether nothing is skipped.
    pub whole: bool,
    /// How many offsets are skipped. There are fewer records, since compaction leaves gaps.
    pub skipped: i64,
    /// Partitions whose records between `resume` and `from` were deleted or are skipped.
    pub missed: Vec<i32>,
    /// Partitions that had no leader or did not answer. They are read later.
    pub absent: BTreeSet<i32>,
    /// Partitions that are read from their first record, whatever is skipped in the others.
    pub complete: BTreeSet<i32>,
}

impl Plan {
    /// Adds the plan for partitions that were absent or not selected.
    pub(crate) fn add(&mut self, other: Self) {
        let count = self.partition_count();
        self.absent.extend(other.absent);
        self.absent.retain(|partition| !other.until.contains_key(partition));
        self.from.extend(other.from);
        self.until.extend(other.until);
        self.is_limited |= other.is_limited;
        self.whole &= other.whole;
        self.skipped += other.skipped;
        self.complete.extend(other.complete);
        self.unselected = count.saturating_sub(self.until.len() + self.absent.len());
    }

    /// The number of partitions of the topic.
    pub(crate) fn partition_count(&self) -> usize {
        self.until.len() + self.absent.len() + self.unselected
    }

    /// Leaves out all other partitions. The selected ones keep the history that they have in the plan for all.
    pub(crate) fn select(&mut self, selected: &BTreeSet<i32>, bounds: &BTreeMap<i32, (i64, i64)>) {
        let count = self.partition_count();
        self.from.retain(|partition, _| selected.contains(partition));
        self.until.retain(|partition, _| selected.contains(partition));
        self.absent.retain(|partition| selected.contains(partition));
        self.missed.retain(|partition| selected.contains(partition));
        self.unselected = count - self.until.len() - self.absent.len();
        let skipped = || self.from.iter().map(|(partition, first)| (*partition, first - bounds[partition].0));
        self.complete = skipped().filter(|(_, skipped)| *skipped == 0).map(|(partition, _)| partition).collect();
        self.skipped = skipped().map(|(_, skipped)| skipped).sum();
        self.whole = self.skipped == 0;
    }

    /// How many offsets there were to read, and how many of them are left. `next` has the next offset of each partition.
    pub(crate) fn left(&self, next: &BTreeMap<i32, i64>) -> (u64, u64) {
        let ranges =
            self.from.iter().filter_map(|(partition, from)| Some((partition, *from, *self.until.get(partition)?)));
        let (mut all, mut left) = (0, 0);
        for (partition, from, until) in ranges {
            let next = next.get(partition).map_or(from, |next| (*next).max(from));
            all += u64::try_from(until - from).unwrap_or(0);
            left += u64::try_from(until - next).unwrap_or(0);
        }
        (all, left)
    }

    /// Reads these partitions from their first record. `bounds` has the start and end of each.
    pub(crate) fn complete(&mut self, partitions: &BTreeSet<i32>, bounds: &BTreeMap<i32, (i64, i64)>) {
        for partition in partitions {
            if let Some((first, (start, _))) = self.from.get_mut(partition).zip(bounds.get(partition)) {
                self.skipped -= std::mem::replace(first, *start) - start;
                self.complete.insert(*partition);
            }
        }
        self.whole = self.skipped == 0;
    }
}

/// Decides where to start. `bounds` has the start and end of each partition. `since` has the first offset of each
/// partition within the history, if any record is that young. `resume` is how far the partitions were read before, and
/// `most` is how many offsets may be read.
pub(crate) fn plan(
    bounds: &BTreeMap<i32, (i64, i64)>,
    history: History,
    since: &BTreeMap<i32, i64>,
    resume: &BTreeMap<i32, i64>,
    most: i64,
) -> Plan {
    let length: i64 = bounds.values().map(|(start, end)| end - start).sum();
    let all = length <= SHORT || history == History::All;
    let first = |(partition, (start, end)): (&i32, &(i64, i64))| {
        let since = if all { *start } else { since.get(partition).copied().unwrap_or(*end) };
        (*partition, resume.get(partition).map_or(since, |next| since.min(*next)).clamp(*start, *end))
    };
    let mut from: BTreeMap<i32, i64> = bounds.iter().map(first).collect();
    let wanted: i64 = from.iter().map(|(partition, first)| bounds[partition].1 - first).sum();
    let is_limited = wanted > most && !all;
    if is_limited {
        // Each partition gives up the same share of its oldest part.
        for (partition, first) in &mut from {
            let end = bounds[partition].1;
            *first = end - (end - *first) * (most / 1000) / (wanted / 1000).max(1);
        }
    }
    let skipped = from.iter().map(|(partition, first)| first - bounds[partition].0).sum();
    let missed =
        |(partition, next): (&i32, &i64)| from.get(partition).is_some_and(|first| first > next).then_some(*partition);
    let missed = resume.iter().filter_map(missed).collect();
    let until = bounds.iter().map(|(partition, (_, end))| (*partition, *end)).collect();
    Plan { from, until, is_limited, whole: skipped == 0, skipped, missed, ..Plan::default() }
}

/// How far back offsets must be looked up by time, or `None` if the plan needs no times.
pub(crate) fn needs_times(bounds: &BTreeMap<i32, (i64, i64)>, history: History) -> Option<Duration> {
    let length: i64 = bounds.values().map(|(start, end)| end - start).sum();
    match history {
        History::Last(millis) if length > SHORT => Some(Duration::from_millis(millis)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NONE: BTreeMap<i32, i64> = BTreeMap::new();
    const SIX_HOURS: History = History::Last(6 * 3600 * 1000);

    #[test]
    fn a_short_log_is_read_whole() {
        let bounds = BTreeMap::from([(0, (10, 100_000)), (1, (0, 0))]);
        assert_eq!(needs_times(&bounds, SIX_HOURS), None);
        let plan = plan(&bounds, SIX_HOURS, &NONE, &NONE, LONGEST);
        let until = BTreeMap::from([(0, 100_000), (1, 0)]);
        assert_eq!(plan, Plan { from: BTreeMap::from([(0, 10), (1, 0)]), until, whole: true, ..Plan::default() });
    }

    #[test]
    fn what_is_left_is_counted_over_all_partitions() {
        let (from, until) = (BTreeMap::from([(0, 10), (1, 0), (2, 5)]), BTreeMap::from([(0, 110), (1, 50), (2, 5)]));
        let plan = Plan { from, until, ..Plan::default() };
        assert_eq!(plan.left(&NONE), (150, 150));
        assert_eq!(plan.left(&BTreeMap::from([(0, 60), (1, 200)])), (150, 50));
    }

    #[test]
    fn a_long_log_is_read_from_the_time_on() {
        let bounds = BTreeMap::from([(0, (0, 600_000)), (1, (50, 200_050)), (2, (0, 7))]);
        assert_eq!(needs_times(&bounds, SIX_HOURS), Some(Duration::from_secs(6 * 3600)));
        assert_eq!(needs_times(&bounds, History::All), None);
        let since = BTreeMap::from([(0, 590_000), (1, 3)]);
        let bounded = plan(&bounds, SIX_HOURS, &since, &NONE, LONGEST);
        assert_eq!(bounded.from, BTreeMap::from([(0, 590_000), (1, 50), (2, 7)]));
        assert_eq!((bounded.whole, bounded.skipped), (false, 590_007));
        assert!(plan(&bounds, History::All, &since, &NONE, LONGEST).whole);
    }

    #[test]
    fn some_partitions_are_read_from_their_beginning() {
        let bounds = BTreeMap::from([(0, (0, 600_000)), (1, (50, 200_050))]);
        let mut plan = plan(&bounds, SIX_HOURS, &BTreeMap::from([(0, 590_000)]), &NONE, LONGEST);
        assert_eq!((plan.from[&1], plan.skipped), (200_050, 790_000));
        plan.complete(&[1, 7].into(), &bounds);
        assert_eq!((&plan.from, plan.skipped), (&BTreeMap::from([(0, 590_000), (1, 50)]), 590_000));
        assert_eq!((plan.whole, &plan.complete), (false, &BTreeSet::from([1])));
        plan.complete(&[0].into(), &bounds);
        assert!(plan.whole);
    }

    #[test]
    fn a_busy_log_is_cut_to_two_million() {
        let bounds = BTreeMap::from([(0, (0, 6_000_000)), (1, (0, 2_000_000))]);
        let cut = plan(&bounds, SIX_HOURS, &BTreeMap::from([(0, 0), (1, 0)]), &NONE, LONGEST);
        let read: i64 = cut.from.iter().map(|(partition, first)| bounds[partition].1 - first).sum();
        assert!((1_990_000..=2_000_000).contains(&read), "{read}");
        assert!(!cut.whole && cut.is_limited);
        let mut one = cut.clone();
        one.select(&[1].into(), &bounds);
        assert_eq!((one.partition_count(), one.skipped, one.from), (2, cut.from[&1], [(1, cut.from[&1])].into()));
    }

    #[test]
    fn reading_goes_on_where_it_was() {
        let bounds = BTreeMap::from([(0, (0, 600_000)), (1, (50, 200_050)), (2, (0, 9)), (3, (0, 7))]);
        let since = BTreeMap::from([(0, 590_000), (1, 200_000)]);
        // Partition 0 was ahead of the history, 1 was behind it, 2 has no record within it, and 3 went back.
        let resume = BTreeMap::from([(0, 599_000), (1, 150_000), (2, 4), (3, 8)]);
        let from_there = plan(&bounds, SIX_HOURS, &since, &resume, LONGEST);
        assert_eq!(from_there.from, BTreeMap::from([(0, 590_000), (1, 150_000), (2, 4), (3, 7)]));
        assert_eq!((from_there.whole, from_there.missed), (false, vec![]));
        // Some records were deleted.
        let resume = BTreeMap::from([(0, 599_000), (1, 49), (9, 0)]);
        let gone = plan(&bounds, SIX_HOURS, &since, &resume, LONGEST);
        assert_eq!((gone.from[&1], gone.missed), (50, vec![1]));
        let whole = plan(&bounds, History::All, &NONE, &resume, LONGEST);
        assert_eq!((whole.whole, whole.missed), (true, vec![1]));
    }

    #[test]
    fn too_much_to_go_on_is_left_out() {
        let bounds = BTreeMap::from([(0, (0, 6_000_000)), (1, (0, 2_000_000))]);
        let resume = BTreeMap::from([(0, 1_000_000), (1, 2_000_000)]);
        let cut = plan(&bounds, SIX_HOURS, &NONE, &resume, LONGEST);
        assert_eq!((cut.missed, cut.from[&1]), (vec![0], 2_000_000));
        let read: i64 = cut.from.iter().map(|(partition, first)| bounds[partition].1 - first).sum();
        assert!((1_990_000..=2_000_000).contains(&read), "{read}");
    }
}
