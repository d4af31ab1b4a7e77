//! Whether a late backlog grows or drains. This decides if a consumer that still commits is critical.
//!
//! It uses no throughput and no timer. The backlog of a consumer is taken at its commits, so that batches leave no sawtooth,
//! and compared with its own high and low marks. Each partition keeps its part of the marks, so they outlast a rebalance.

use std::time::Duration;

use crate::tuning::{AGE_MARGIN, CHANCE, FIRST_RISE, TURN, TURN_IN_LULL};

/// The worst comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Course {
    /// It rose above its low mark while its records got older. Only a turn ends this.
    Growing,
    Undecided,
    /// It fell a tenth below its high mark.
    Draining,
}

/// A consumer's backlog at one of its commits.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Sample {
    pub records: u64,
    /// By how many records a commit may be ahead of the work.
    pub error: u64,
    /// The least and the most that its oldest record may have waited; `None` while it is not late.
    pub age: Option<(Duration, Duration)>,
    /// The records that arrive within the limit. A share of a day's backlog would take hours to arrive.
    pub within_limit: Option<u64>,
    /// Records arrive more slowly now than those in the backlog did.
    pub is_lull: bool,
    /// It began before a restart of lagtop, which no longer knows whether it grew, or at what input.
    pub is_resumed: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Marks {
    pub course: Course,
    high: u64,
    low: u64,
    /// The lowest age since the low mark; `None` before the first late commit.
    youngest: Option<Duration>,
}

impl Marks {
    pub(crate) fn at(records: u64) -> Self {
        Self { course: Course::Undecided, high: records, low: records, youngest: None }
    }

    /// The marks of two partitions together.
    pub(crate) fn join(self, other: Self) -> Self {
        Self {
            course: self.course.min(other.course),
            high: self.high.saturating_add(other.high),
            low: self.low.saturating_add(other.low),
            youngest: self.youngest.max(other.youngest),
        }
    }

    /// The marks of a partition with `records`, when those of its consumer have become `whole` at a backlog of `total`.
    pub(crate) fn as_part(self, records: u64, whole: Self, total: u64) -> Self {
        let mark = |own, of_whole| if of_whole == total { records } else { own };
        Self { high: mark(self.high, whole.high), low: mark(self.low, whole.low), ..whole }
    }

    pub(crate) fn was_late(self) -> bool {
        self.youngest.is_some()
    }

    /// Whether a tenth is gone since the high mark.
    pub(crate) fn has_fallen_to(self, records: u64) -> bool {
        records < self.high && self.high - records >= self.high / TURN
    }

    /// The marks of a consumer that has stopped. Its backlog must turn from here.
    pub(crate) fn at_standstill(self, records: u64) -> Self {
        Self { course: self.course.min(Course::Undecided), high: records, ..self }
    }

    pub(crate) fn at_commit(self, Sample { records, error, age, within_limit, is_lull, is_resumed }: Sample) -> Self {
        let high = self.high.max(records);
        let at_low = |course| Self { course, high, low: records, youngest: age.map(|(_, most)| most) };
        let Some((youngest, (least, most))) = self.youngest.zip(age) else {
            return at_low(if self.has_fallen_to(records) { Course::Draining } else { Course::Undecided });
        };
        let rise = records.saturating_sub(self.low);
        let has_risen_by = |step: u64| rise > step.max(by_chance(self.low));
        let (tenth, is_older) = (self.low / TURN, least > youngest + AGE_MARGIN);
        let at_high = |course| Self { course, high: records, ..self };
        let first_rise = (self.low / FIRST_RISE).min(within_limit.unwrap_or(u64::MAX)).max(error.min(tenth));
        let turn = if is_resumed || (is_lull && self.course == Course::Growing) { TURN_IN_LULL } else { TURN };
        let has_turned = high - records >= high / turn && high - records > error.max(by_chance(high));
        match self.course {
            Course::Draining if has_risen_by(tenth.max(error)) => {
                at_high(if is_older { Course::Growing } else { Course::Undecided })
            }
            Course::Undecided if is_older && has_risen_by(first_rise) => at_high(Course::Growing),
            Course::Growing | Course::Undecided if has_turned => at_low(Course::Draining),
            course if rise == 0 => at_low(course),
            _ => Self { high, youngest: Some(youngest.min(most)), ..self },
        }
    }
}

/// How far random arrivals move a backlog. Below 900 records, that is more than a tenth.
fn by_chance(records: u64) -> u64 {
    (CHANCE * (records as f64).sqrt()) as u64
}

#[cfg(test)]
mod tests {
    use super::Course::{Draining, Growing, Undecided};
    use super::*;

    fn late(records: u64, seconds: u64) -> Sample {
        let age = Duration::from_secs(seconds);
        Sample { records, age: Some((age, age)), ..Sample::default() }
    }

    /// The course after each commit. 100 records arrive in a second.
    fn courses<const N: usize>(backlogs: [u64; N], adjust: impl Fn(Sample) -> Sample) -> [Course; N] {
        let mut marks = Marks::at(backlogs[0]);
        backlogs.map(|records| {
            marks = marks.at_commit(adjust(late(records, records / 100)));
            marks.course
        })
    }

    #[test]
    fn it_turns_by_a_tenth() {
        assert_eq!(
            courses([20_000, 21_000, 21_100, 30_000, 27_001, 27_001, 27_000, 29_700, 29_701], |it| it),
            [Undecided, Undecided, Growing, Growing, Growing, Growing, Draining, Draining, Growing]
        );
    }

    #[test]
    fn a_lull_must_take_a_quarter() {
        let in_lull = |it| Sample { is_lull: true, ..it };
        assert_eq!(courses([20_000, 40_000, 30_001, 30_000], in_lull), [Undecided, Growing, Growing, Draining]);
    }

    #[test]
    fn more_records_of_the_same_age_are_no_growth() {
        assert_eq!(courses([20_000, 40_000], |it| late(it.records, 200)), [Undecided; 2]);
    }

    #[test]
    fn growth_before_it_is_late_does_not_count() {
        let late_from = |it: Sample| Sample { age: it.age.filter(|_| it.records > 6000), ..it };
        assert_eq!(courses([100, 5000, 50_000, 49_000], late_from), [Undecided; 4]);
    }

    #[test]
    fn a_huge_backlog_grows_once_it_has_lost_the_limit_again() {
        let with_input = |it| Sample { within_limit: Some(6000), ..it };
        assert_eq!(courses([1_000_000, 1_006_000, 1_006_001], with_input), [Undecided, Undecided, Growing]);
    }

    #[test]
    fn a_batch_that_is_committed_early_is_no_turn() {
        let early = |it| Sample { error: 500, ..it };
        assert_eq!(courses([1000, 3000, 2500, 2499], early), [Undecided, Growing, Growing, Draining]);
    }

    #[test]
    fn a_new_owner_goes_on_from_the_marks_of_its_partitions() {
        let whole = Marks::at(10_000).at_commit(late(10_000, 100)).at_commit(late(30_000, 300));
        let part = Marks::at(5000).as_part(20_000, whole, 30_000).join(Marks::at(0));
        assert_eq!([18_001, 18_000].map(|records| part.at_commit(late(records, 300)).course), [Growing, Draining]);
    }

    #[test]
    fn what_drained_before_a_stop_must_turn_again() {
        let stopped = Marks::at(10_000).at_commit(late(5000, 100)).at_standstill(5200);
        assert_eq!([5000, 4680].map(|records| stopped.at_commit(late(records, 100)).course), [Undecided, Draining]);
    }
}
