//! The floor under all rules: a group that is late and gets no better is critical. [`Floor::judge`] compares ages
//! and lags that lagtop has seen. It uses no rate, no forecast and no phase, so a mistake in those cannot hide a broken
//! group.
//!
//! This is the fourth guarantee of the manual. It applies to a record that is beyond its limit and older than
//! [`FLOOR_AGE`]. A learned absence, pause or rhythm raises that limit, but a learned backlog does not, because a fault
//! that returns at each peak looks like a usual peak. Every excuse but the drain's still counts. The floor leaves out
//! a lag of one or two records, records behind an open transaction, dormant groups, and topics that a group has dropped.
//!
//! It needs ten minutes of watching, and exact ages, which lagtop has for records that are younger than `--keep`.
//!
//! A member that drains its partitions in turn leaves one of them ageing. If that one passes five minutes after the
//! page has ended, the floor can bring the page back until the partition's turn comes.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use crate::diagnosis::evidence::TimeLag;
use crate::diagnosis::evidence::history::{BacklogHistory, DETAILED_SPAN, MAX_DETAILED_STEP, Peak};
use crate::diagnosis::evidence::learned::saved::{SavedBacklogHistory, Seconds};
use crate::model::At;

/// Younger records are left to the rules, and the group is compared with itself once and twice this long ago.
pub(super) const FLOOR_AGE: Duration = Duration::from_secs(300);
/// Ages and lags saw up and down between commits, so each earlier time stands for the peak this close to it.
const PEAK_RADIUS: Duration = Duration::from_secs(60);
/// While a page is open, the present stands for the peak in this time. Where a recovery leaves the floor behind, each
/// commit would otherwise end the page, and the next poll bring it back.
const RECENT_PEAK_TIME: Duration = Duration::from_secs(30);
/// An age is clearly different by this much in five minutes. A group that reads 19 of 20 records ages by more.
const CLEAR_AGE_CHANGE: Duration = Duration::from_secs(10);
/// The state file has little room, so the samples of this time share a peak there.
const SAVED_PERIOD: Duration = Duration::from_secs(60);
/// A group whose records are at most this old has no peak: it counts as having no backlog. A burst must have a
/// peak within [`PEAK_RADIUS`], or its drain would later seem to be a rise from nothing.
const MAX_UNSAMPLED_AGE: Duration = PEAK_RADIUS.saturating_sub(MAX_DETAILED_STEP);

/// The age of a group's oldest unread record, and the number of its unread records.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Backlog {
    age: Duration,
    records: u64,
}

impl Backlog {
    fn highest_in(history: &BacklogHistory, times: RangeInclusive<At>) -> Self {
        let peaks = history.peaks().filter(|(at, _)| times.contains(at));
        let peak = peaks.map(|(_, peak)| peak).fold(Peak::default(), Peak::max);
        Self { age: peak.age(), records: peak.records() }
    }

    /// Whether the age is lower by more than `margin`, or the records are fewer by more than arrive in that time. A young
    /// backlog may be a burst, which says little about the input, so it counts as the input of [`FLOOR_AGE`].
    fn is_clearly_lower_than(self, earlier: Self, margin: Duration) -> bool {
        let share = margin.div_duration_f64(earlier.age.max(FLOOR_AGE));
        self.age + margin < earlier.age || (self.records as f64) < earlier.records as f64 * (1.0 - share)
    }

    fn is_clearly_worse_than(self, earlier: Self, margin: Duration) -> bool {
        self.age > earlier.age + margin && self.records >= earlier.records
    }
}

/// Why the floor makes a group critical.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FloorFinding {
    /// Its oldest record is clearly older, and its backlog no smaller, than five and ten minutes ago.
    GetsWorse,
    /// It must be on time, and neither its age nor its backlog is clearly lower than five or ten minutes ago.
    NoBetter,
}

/// What the floor knows besides the peaks in the group's history.
#[derive(Debug, Clone, Default)]
pub(crate) struct Floor {
    watch: Option<UnbrokenWatch>,
}

/// The time for which lagtop has known the group's backlog without a gap.
#[derive(Debug, Clone, Copy)]
struct UnbrokenWatch {
    since: At,
    last_poll: (At, Backlog),
    /// When the oldest record was written that has waited since the group last had no backlog.
    oldest_written_at: At,
}

impl Floor {
    /// Records a poll that has read all offsets of the group.
    pub(super) fn observe(&mut self, history: &mut BacklogHistory, age: TimeLag, records: u64, now: At) {
        let (age, error) = match age {
            TimeLag::Known { time, error } => (time, error),
            // A lower bound rises with the time watched, whatever the group does.
            TimeLag::MoreThan(bound) if bound > MAX_UNSAMPLED_AGE => return,
            _ => (Duration::ZERO, Duration::ZERO),
        };
        // After a rewind or a new subscription, the group has older records than have ever waited for it. It has not
        // fallen behind on them. A second rewind to the same offset brings nothing older, and so starts nothing anew.
        let has_new_backlog =
            |watch: &UnbrokenWatch| now.minus(age).plus(error + PEAK_RADIUS) < watch.oldest_written_at;
        let watch =
            self.watch.filter(|watch| now.since(watch.last_poll.0) <= 2 * PEAK_RADIUS && !has_new_backlog(watch));
        let written_at = now.minus(age);
        let oldest_written_at = match watch {
            Some(watch) if age > MAX_UNSAMPLED_AGE => watch.oldest_written_at.min(written_at),
            _ => written_at,
        };
        let since = watch.map_or(now, |watch| watch.since);
        self.watch = Some(UnbrokenWatch { since, last_poll: (now, Backlog { age, records }), oldest_written_at });
        if age > MAX_UNSAMPLED_AGE {
            history.note_peak(Peak::new(age, records));
        }
    }

    /// Records a poll in which the group's commits were unchanged, and this many records arrived.
    pub(crate) fn observe_standstill(&mut self, history: &mut BacklogHistory, new_records: u64, now: At) {
        let Some(UnbrokenWatch { last_poll: (at, last), .. }) = self.watch else { return };
        let age = if last.age.is_zero() { last.age } else { last.age + now.since(at) };
        let age = TimeLag::Known { time: age, error: Duration::ZERO };
        self.observe(history, age, last.records.saturating_add(new_records), now);
    }

    /// The peaks as the state file stores them, for a group that was last read at `seen`.
    pub(crate) fn to_saved(&self, history: &BacklogHistory, seen: At) -> Option<SavedBacklogHistory> {
        let mut by_period = BTreeMap::<u64, Peak>::new();
        for (at, peak) in history.peaks().filter(|(at, _)| seen.since(*at) < DETAILED_SPAN) {
            let highest = by_period.entry(seen.since(at).as_secs() / SAVED_PERIOD.as_secs()).or_default();
            *highest = highest.max(peak);
        }
        let watch = self.watch.filter(|_| !by_period.is_empty())?;
        let peaks = by_period.into_iter().rev().map(|(periods, peak)| {
            (SAVED_PERIOD.mul_f64(periods as f64 + 0.5).into(), peak.age().into(), peak.records())
        });
        Some(SavedBacklogHistory { watched: seen.since(watch.since).into(), peaks: peaks.collect() })
    }

    /// Continues the watch of an earlier process. After a long restart, it begins anew as after any other gap.
    pub(crate) fn from_saved(saved: &SavedBacklogHistory, history: &mut BacklogHistory, seen: At) -> Self {
        let restored = |&(ago, age, records): &(Seconds, Seconds, u64)| {
            (seen.minus(ago.into()), Backlog { age: age.into(), records })
        };
        let peaks = || saved.peaks.iter().map(restored);
        history.carry_peaks(peaks().map(|(at, peak)| (at, Peak::new(peak.age, peak.records))));
        let oldest_written_at = peaks().map(|(at, peak)| at.minus(peak.age)).min();
        let watch = peaks().next_back().zip(oldest_written_at).map(|((_, last), oldest_written_at)| UnbrokenWatch {
            since: seen.minus(saved.watched.into()),
            last_poll: (seen, last),
            oldest_written_at,
        });
        Self { watch }
    }

    /// Decides whether the floor makes a late group critical, after [`Self::observe`] has recorded the poll. `age` is
    /// that of its oldest late record. Unless it `must_improve`, only getting worse counts. It takes ten minutes of
    /// watching to tell.
    pub(super) fn judge(
        &self,
        history: &BacklogHistory,
        age: TimeLag,
        must_improve: bool,
        is_page_open: bool,
        now: At,
    ) -> Option<FloorFinding> {
        let TimeLag::Known { time, error } = age else { return None };
        let UnbrokenWatch { since, last_poll: (polled_at, polled), .. } = self.watch?;
        if polled_at != now || now.since(since) < 2 * FLOOR_AGE {
            return None;
        }
        let present = if is_page_open {
            Backlog::highest_in(history, now.minus(RECENT_PEAK_TIME)..=now)
        } else {
            // It is rounded as the earlier ones are.
            Backlog { age: time, records: Peak::new(time, polled.records).records() }
        };
        if present.age <= FLOOR_AGE {
            return None;
        }
        let peak_around = |time: At| Backlog::highest_in(history, time.minus(PEAK_RADIUS)..=time.plus(PEAK_RADIUS));
        // The age is interpolated between two samples of the log end, and may be off by their distance.
        let mut earlier = [1, 2]
            .map(|times| (peak_around(now.minus(times * FLOOR_AGE)), (times * CLEAR_AGE_CHANGE).max(error)))
            .into_iter();
        if earlier.clone().all(|(then, margin)| present.is_clearly_worse_than(then, margin)) {
            return Some(FloorFinding::GetsWorse);
        }
        // Ten minutes ago alone would not do. It may lie before a short stop, and a consumer that then drains its
        // partitions in turn would page again whenever one of them has waited for five minutes.
        let is_better = earlier.any(|(then, margin)| present.is_clearly_lower_than(then, margin));
        (must_improve && !is_better).then_some(FloorFinding::NoBetter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnosis::evidence::history::HistoryPoll;

    #[derive(Default)]
    struct Watched {
        floor: Floor,
        history: BacklogHistory,
    }

    impl Watched {
        fn observe(&mut self, age: TimeLag, records: u64, now: At) {
            let poll = HistoryPoll { at: now, lag: records.cast_signed(), ..HistoryPoll::default() };
            self.history.record(&poll, Duration::MAX, Duration::ZERO);
            self.floor.observe(&mut self.history, age, records, now);
        }

        fn judge(&self, age: TimeLag, must_improve: bool, is_page_open: bool, now: At) -> Option<FloorFinding> {
            self.floor.judge(&self.history, age, must_improve, is_page_open, now)
        }
    }

    /// The minutes in which the floor applies to a group that receives 100 records a second for an hour. `age` gives the
    /// age of its oldest record at each second.
    fn critical_minutes(age: impl Fn(u64) -> u64) -> Vec<u64> {
        critical_minutes_with(Duration::from_secs(2), false, age)
    }

    fn critical_minutes_of_service(age: impl Fn(u64) -> u64) -> Vec<u64> {
        critical_minutes_with(Duration::from_secs(2), true, age)
    }

    fn critical_minutes_with(error: Duration, must_improve: bool, age: impl Fn(u64) -> u64) -> Vec<u64> {
        let mut history = Watched::default();
        let mut minutes = Vec::new();
        for second in (0..3600).step_by(2) {
            let time_lag = TimeLag::Known { time: Duration::from_secs(age(second)), error };
            let records = 100 * age(second);
            let now = At(1000 * second as i64);
            history.observe(time_lag, records, now);
            if history.judge(time_lag, must_improve, false, now).is_some() {
                minutes.push(second / 60);
            }
        }
        minutes.dedup();
        minutes
    }

    #[test]
    fn a_group_that_reads_19_of_20_records_is_critical_after_ten_minutes() {
        assert_eq!(critical_minutes(|second| 1200 + second / 20), (10..60).collect::<Vec<_>>());
    }

    #[test]
    fn a_saved_history_decides_at_once_unless_the_restart_took_long() {
        let age = TimeLag::Known { time: Duration::from_mins(20), error: Duration::ZERO };
        let mut history = Watched::default();
        (0..=900).step_by(5).for_each(|second| history.observe(age, 5000, At(1000 * second)));
        let saved = history.floor.to_saved(&history.history, At(900_000)).unwrap();
        let after_restart_of = |seconds: i64| {
            let mut history = Watched::default();
            history.floor = Floor::from_saved(&saved, &mut history.history, At(-1000 * seconds));
            history.observe(age, 5000, At(0));
            history.judge(age, true, true, At(0))
        };
        assert_eq!([30, 180].map(after_restart_of), [Some(FloorFinding::NoBetter), None]);
    }

    #[test]
    fn a_steady_sawtooth_and_a_drain_are_left_to_the_rules() {
        assert_eq!(critical_minutes(|second| 1200 + second % 110), [0; 0]);
        assert_eq!(critical_minutes(|second| 3000 - second / 2), [0; 0]);
    }

    #[test]
    fn a_group_that_was_once_on_time_is_critical_unless_it_clearly_gains() {
        let after_ten_minutes: Vec<u64> = (10..60).collect();
        assert_eq!(critical_minutes_of_service(|_| 1200), after_ten_minutes);
        assert_eq!(critical_minutes_of_service(|second| 1200 - second / 100), after_ten_minutes);
        assert_eq!(critical_minutes_of_service(|second| 1200 - second / 10), [0; 0]);
        assert_eq!(critical_minutes_of_service(|_| 290), [0; 0]);
    }

    #[test]
    fn a_burst_that_drains_is_better_although_nothing_waited_ten_minutes_ago() {
        let mut history = Watched::default();
        for second in (0..2400_u64).step_by(2) {
            let age = second.saturating_sub(1200);
            let records = if age == 0 { 0 } else { 200_000 - 100 * age };
            let time_lag = TimeLag::Known { time: Duration::from_secs(age), error: Duration::ZERO };
            let now = At(1000 * second as i64);
            history.observe(time_lag, records, now);
            assert_eq!(history.judge(time_lag, true, false, now), None, "{second}");
        }
    }

    #[test]
    fn a_rise_within_the_error_of_the_age_is_not_clear() {
        let delay = |second| if second < 1800 { 1800 } else { 1850 };
        assert_eq!(critical_minutes_with(Duration::from_secs(60), false, delay), [0; 0]);
        assert_eq!(critical_minutes(delay).first(), Some(&30));
    }

    #[test]
    fn one_rewind_is_no_worsening_but_a_loop_of_them_is() {
        let since_rewind = |second: u64| second.checked_sub(1200);
        assert_eq!(critical_minutes(|second| since_rewind(second).map_or(0, |since| 3000 - since)), [0; 0]);
        let looping = critical_minutes(|second| since_rewind(second).map_or(0, |since| 900 + since - since % 100 * 2));
        assert_eq!(looping.first(), Some(&30));
    }

    #[test]
    fn a_lower_bound_is_not_compared() {
        let mut history = Watched::default();
        for second in 0..1800 {
            let bound = TimeLag::MoreThan(Duration::from_secs(second));
            let now = At(1000 * second as i64);
            history.observe(bound, 9000, now);
            assert_eq!(history.judge(bound, true, true, now), None, "{second}");
        }
    }
}
