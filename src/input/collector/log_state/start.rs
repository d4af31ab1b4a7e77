//! Where to start reading a log: at its beginning if it fits into the budget, else some hours back at most.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::model::Wall;
use crate::model::frame::order::History;

/// How much history is downloaded unless the user asks for a time. A log of this size is read whole in any case.
const BUDGET_BYTES: i64 = 20_000_000;
/// The most offsets that are read for a time that the user asked for, and to go on where the last reader was.
const LONGEST: i64 = 2_000_000;
/// The most offsets of a longer log that a report reads. It asks for each group, too, and looks only once.
const GLANCE: i64 = 100_000;
/// This many partitions with the groups that are worst off get about half of the budget.
pub(crate) const FAVOURED: usize = 5;

/// How much may be read.
#[derive(Debug, Clone, Default)]
pub(crate) struct Limits {
    pub history: History,
    /// The estimated size of a record.
    pub record_bytes: i64,
    /// Whether lagtop goes on watching. A report does not.
    pub follows: bool,
    /// At most [`FAVOURED`] partitions with groups in trouble.
    pub favoured: BTreeSet<i32>,
}

impl Limits {
    /// The number of offsets that fit into the budget.
    fn budget(&self) -> i64 {
        BUDGET_BYTES / self.record_bytes.max(1)
    }

    fn max_offsets(&self) -> i64 {
        match (self.history == History::default(), self.follows) {
            (true, true) => self.budget(),
            (true, false) => self.budget().min(GLANCE),
            (false, true) => LONGEST,
            (false, false) => GLANCE,
        }
    }

    /// How far back offsets must be looked up by time, or `None` if the log is read whole.
    pub(crate) fn needs_times(&self, bounds: &BTreeMap<i32, (i64, i64)>) -> Option<Duration> {
        let length: i64 = bounds.values().map(|(start, end)| end - start).sum();
        match self.history {
            History::Last(millis) if length > self.budget() => Some(Duration::from_millis(millis)),
            _ => None,
        }
    }
}

/// Where to start reading, and what that skips.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Plan {
    /// How many partitions of the topic are left out, because they have no selected group.
    pub unselected: usize,
    pub from: BTreeMap<i32, i64>,
    /// The ends of the partitions before reading started. A reader that has come this far has caught up.
    pub until: BTreeMap<i32, i64>,
    /// When the history begins that the user asked for. `None` if the whole log is read.
    pub since: Option<Wall>,
    /// Partitions in which a limit cuts off a part of that history.
    pub limited: BTreeSet<i32>,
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
        self.limited.extend(other.limited);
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
        self.limited.retain(|partition| selected.contains(partition));
        self.unselected = count - self.until.len() - self.absent.len();
        let skipped = || self.from.iter().map(|(partition, first)| (*partition, first - bounds[partition].0));
        self.complete = skipped().filter(|(_, skipped)| *skipped == 0).map(|(partition, _)| partition).collect();
        self.skipped = skipped().map(|(_, skipped)| skipped).sum();
        self.whole = self.skipped == 0;
    }

    /// Since when each partition is read that is not read whole. `None` where only its first record will show that.
    pub(super) fn begins(&self) -> impl Iterator<Item = (i32, Option<Wall>)> {
        let cut = self.from.keys().filter(|partition| !self.whole && !self.complete.contains(partition));
        cut.map(|partition| (*partition, self.since.filter(|_| !self.limited.contains(partition))))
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
                self.limited.remove(partition);
            }
        }
        self.whole = self.skipped == 0;
    }
}

/// Decides where to start. `bounds` has the start and end of each partition. `since` has the first offset of each
/// partition within the history, if any record is that young. `resume` is how far the partitions were read before.
pub(crate) fn plan(
    bounds: &BTreeMap<i32, (i64, i64)>,
    limits: &Limits,
    since: &BTreeMap<i32, i64>,
    resume: &BTreeMap<i32, i64>,
) -> Plan {
    let is_whole = limits.needs_times(bounds).is_none();
    // All counts are of offsets before the end.
    let counts = |first: &dyn Fn(&i32) -> Option<i64>| -> BTreeMap<i32, i64> {
        let count = |partition, (start, end): (i64, i64)| end - first(partition).unwrap_or(end).clamp(start, end);
        bounds.iter().map(|(partition, bounds)| (*partition, count(partition, *bounds))).collect()
    };
    let wanted = counts(&|partition| if is_whole { Some(0) } else { since.get(partition).copied() });
    let history = share(&wanted, if is_whole { i64::MAX } else { limits.max_offsets() }, &limits.favoured);
    let unread = share(&counts(&|partition| resume.get(partition).copied()), LONGEST, &limits.favoured);
    let read = |partition: &i32| history[partition].max(unread[partition]);
    let from: BTreeMap<i32, i64> = bounds.iter().map(|(number, (_, end))| (*number, end - read(number))).collect();
    let limited = wanted.iter().filter(|(number, count)| read(number) < **count).map(|(number, _)| *number).collect();
    let skipped = from.iter().map(|(partition, first)| first - bounds[partition].0).sum();
    let missed =
        |(partition, next): (&i32, &i64)| from.get(partition).is_some_and(|first| first > next).then_some(*partition);
    let missed = resume.iter().filter_map(missed).collect();
    let until = bounds.iter().map(|(partition, (_, end))| (*partition, *end)).collect::<BTreeMap<_, _>>();
    Plan { from, until, limited, whole: skipped == 0, skipped, missed, ..Plan::default() }
}

/// Divides `total` offsets among partitions. Each gets an equal share, a favoured one a larger one, and what a quiet one
/// does not need goes to the others.
fn share(wanted: &BTreeMap<i32, i64>, mut total: i64, favoured: &BTreeSet<i32>) -> BTreeMap<i32, i64> {
    let extra = (wanted.len() / FAVOURED) as i64;
    let weight = |partition: &i32| 1 + if favoured.contains(partition) { extra } else { 0 };
    let mut order: Vec<_> = wanted.iter().collect();
    order.sort_by_key(|(partition, count)| *count / weight(partition));
    let mut weights: i64 = wanted.keys().map(weight).sum();
    let all_fit = wanted.values().sum::<i64>() <= total;
    let take = |(partition, count): (&i32, &i64)| {
        let granted = (total / weights * weight(partition)).min(*count);
        (total, weights) = (total - granted, weights - weight(partition));
        (*partition, granted)
    };
    if all_fit { wanted.clone() } else { order.into_iter().map(take).collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NONE: BTreeMap<i32, i64> = BTreeMap::new();
    const SIX_HOURS: History = History::Last(6 * 3600 * 1000);

    fn limits(history: History) -> Limits {
        Limits { history, record_bytes: 100, follows: true, ..Limits::default() }
    }

    fn read(plan: &Plan) -> Vec<i64> {
        plan.from.iter().map(|(partition, first)| plan.until[partition] - first).collect()
    }

    #[test]
    fn a_short_log_is_read_whole() {
        let bounds = BTreeMap::from([(0, (10, 100_000)), (1, (0, 0))]);
        assert_eq!(limits(SIX_HOURS).needs_times(&bounds), None);
        let plan = plan(&bounds, &limits(SIX_HOURS), &NONE, &NONE);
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
        assert_eq!(limits(SIX_HOURS).needs_times(&bounds), Some(Duration::from_hours(6)));
        assert_eq!(limits(History::All).needs_times(&bounds), None);
        let since = BTreeMap::from([(0, 590_000), (1, 3)]);
        let bounded = plan(&bounds, &limits(History::Last(1)), &since, &NONE);
        assert_eq!(bounded.from, BTreeMap::from([(0, 590_000), (1, 50), (2, 7)]));
        assert_eq!((bounded.whole, bounded.skipped), (false, 590_007));
        assert!(plan(&bounds, &limits(History::All), &since, &NONE).whole);
    }

    #[test]
    fn some_partitions_are_read_from_their_beginning() {
        let bounds = BTreeMap::from([(0, (0, 600_000)), (1, (50, 200_050))]);
        let mut plan = plan(&bounds, &limits(SIX_HOURS), &BTreeMap::from([(0, 590_000)]), &NONE);
        assert_eq!((plan.from[&1], plan.skipped), (200_050, 790_000));
        plan.complete(&[1, 7].into(), &bounds);
        assert_eq!((&plan.from, plan.skipped), (&BTreeMap::from([(0, 590_000), (1, 50)]), 590_000));
        assert_eq!((plan.whole, &plan.complete), (false, &BTreeSet::from([1])));
        plan.complete(&[0].into(), &bounds);
        assert!(plan.whole);
    }

    #[test]
    fn the_budget_goes_to_groups_in_trouble_first_and_leaves_quiet_partitions_whole() {
        let bounds: BTreeMap<_, _> = (0..50).map(|it| (it, (0, if it == 0 { 700 } else { 1_000_000 }))).collect();
        let since = (0..50).map(|partition| (partition, 0)).collect();
        let limits = Limits { favoured: (45..50).collect(), ..limits(SIX_HOURS) };
        let mut cut = plan(&bounds, &limits, &since, &NONE);
        let counts = read(&cut);
        assert!((199_000..=200_000).contains(&counts.iter().sum::<i64>()), "{counts:?}");
        assert_eq!((counts[0], counts[1] / 100, counts[49] / 1000), (700, 20, 22));
        cut.select(&[0, 1].into(), &bounds);
        assert_eq!(cut.begins().collect::<Vec<_>>(), [(1, None)]);
        let long_names = plan(&bounds, &Limits { record_bytes: 200, ..limits }, &since, &NONE);
        assert!(read(&long_names).iter().sum::<i64>() <= 100_000);
    }

    #[test]
    fn a_time_that_the_user_asks_for_is_cut_to_two_million() {
        let bounds = BTreeMap::from([(0, (0, 6_000_000)), (1, (0, 2_000_000))]);
        let cut = plan(&bounds, &limits(History::Last(3_600_000)), &BTreeMap::from([(0, 0), (1, 0)]), &NONE);
        let read: i64 = cut.from.iter().map(|(partition, first)| bounds[partition].1 - first).sum();
        assert!((1_990_000..=2_000_000).contains(&read), "{read}");
        assert!(!cut.whole && cut.limited.len() == 2);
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
        let from_there = plan(&bounds, &limits(SIX_HOURS), &since, &resume);
        assert_eq!(from_there.from, BTreeMap::from([(0, 590_000), (1, 150_000), (2, 4), (3, 7)]));
        assert_eq!((from_there.whole, from_there.missed), (false, vec![]));
        // Some records were deleted.
        let resume = BTreeMap::from([(0, 599_000), (1, 49), (9, 0)]);
        let gone = plan(&bounds, &limits(SIX_HOURS), &since, &resume);
        assert_eq!((gone.from[&1], gone.missed), (50, vec![1]));
        let whole = plan(&bounds, &limits(History::All), &NONE, &resume);
        assert_eq!((whole.whole, whole.missed), (true, vec![1]));
    }

    #[test]
    fn too_much_to_go_on_is_left_out() {
        let bounds = BTreeMap::from([(0, (0, 6_000_000)), (1, (0, 2_000_000))]);
        let resume = BTreeMap::from([(0, 1_000_000), (1, 2_000_000)]);
        let cut = plan(&bounds, &limits(SIX_HOURS), &NONE, &resume);
        assert_eq!((cut.missed, cut.from[&1]), (vec![0], 2_000_000));
        let read: i64 = cut.from.iter().map(|(partition, first)| bounds[partition].1 - first).sum();
        assert!((1_990_000..=2_000_000).contains(&read), "{read}");
    }
}
