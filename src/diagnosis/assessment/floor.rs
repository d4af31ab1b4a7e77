//! The floor under all rules: a group that is late and gets worse is critical. [`gets_worse`] compares ages and lags that
//! lagtop has seen. It uses no rate, no forecast and no phase, so a mistake in those cannot hide a broken group.

use std::collections::VecDeque;
use std::time::Duration;

use crate::diagnosis::evidence::TimeLag;
use crate::model::At;

/// Younger records are left to the rules, and the group is compared with itself once and twice this long ago.
const FLOOR_LOOKBACK: Duration = Duration::from_secs(300);
/// Ages and lags saw up and down between commits, so each earlier time stands for the peak this close to it.
const PEAK_RADIUS: Duration = Duration::from_secs(60);
/// An age is clearly higher by this much for each lookback. A group that reads 19 of 20 records ages by more.
const CLEAR_AGE_GAIN: Duration = Duration::from_secs(10);
/// How long the floor outlasts its last finding. Where a recovery leaves it behind, each commit would otherwise end the
/// page, and the next poll bring it back.
const FLOOR_HOLD_TIME: Duration = Duration::from_secs(30);
/// The polls of this many milliseconds share a sample.
const SAMPLE_MILLIS: i64 = 20_000;
/// A group whose records are at most this old needs no samples: it counts as having no backlog.
const MAX_UNSAMPLED_AGE: Duration = Duration::from_secs(60);

/// The age of a group's oldest unread record, and the number of its unread records.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Backlog {
    age: Duration,
    records: u64,
}

impl Backlog {
    fn peak(self, other: Self) -> Self {
        Self { age: self.age.max(other.age), records: self.records.max(other.records) }
    }
}

/// Whether a late backlog is over five minutes old, and clearly older and no smaller than each of the `earlier` ones.
/// The age may be off by `age_error`, because it is interpolated between two samples of the log end.
fn gets_worse(now: Backlog, age_error: Duration, earlier: [Backlog; 2]) -> bool {
    let is_worse_than = |(then, lookbacks): (&Backlog, u32)| {
        now.age > then.age + (lookbacks * CLEAR_AGE_GAIN).max(age_error) && now.records >= then.records
    };
    now.age > FLOOR_LOOKBACK && earlier.iter().zip(1..).all(is_worse_than)
}

/// A group's backlog in the last minutes.
#[derive(Debug, Clone, Default)]
pub(crate) struct BacklogHistory {
    watch: Option<UnbrokenWatch>,
    /// The start of each sample's period, and the peak in that period. The oldest comes first.
    samples: VecDeque<(At, Backlog)>,
    /// When the group was last found to get worse, for as long as that finding holds.
    got_worse_at: Option<At>,
}

/// The time for which lagtop has known the group's backlog without a gap.
#[derive(Debug, Clone, Copy)]
struct UnbrokenWatch {
    since: At,
    last_poll: (At, Backlog),
    /// When the oldest record was written that has waited since the group last had no backlog.
    oldest_written_at: At,
}

impl BacklogHistory {
    /// Records a poll that has read all offsets of the group.
    pub(super) fn observe(&mut self, age: TimeLag, records: u64, now: At) {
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
        self.add_sample(Backlog { age, records }, now);
    }

    /// Records a poll in which the group's commits were unchanged, and this many records arrived.
    pub(crate) fn observe_standstill(&mut self, new_records: u64, now: At) {
        let Some(UnbrokenWatch { last_poll: (at, last), .. }) = self.watch else { return };
        let age = if last.age.is_zero() { last.age } else { last.age + now.since(at) };
        let age = TimeLag::Known { time: age, error: Duration::ZERO };
        self.observe(age, last.records.saturating_add(new_records), now);
    }

    fn add_sample(&mut self, backlog: Backlog, now: At) {
        let needed_from = now.minus(2 * FLOOR_LOOKBACK + PEAK_RADIUS);
        while self.samples.front().is_some_and(|(at, _)| *at < needed_from) {
            self.samples.pop_front();
        }
        if backlog.age <= MAX_UNSAMPLED_AGE {
            if self.samples.is_empty() {
                self.samples.shrink_to_fit();
            }
            return;
        }
        let period = At(now.0.saturating_sub(now.0.rem_euclid(SAMPLE_MILLIS)));
        match self.samples.back_mut() {
            Some((at, peak)) if *at == period => *peak = peak.peak(backlog),
            _ => self.samples.push_back((period, backlog)),
        }
    }

    fn peak_around(&self, time: At) -> Backlog {
        let period =
            time.minus(PEAK_RADIUS)..=time.plus(PEAK_RADIUS).minus(Duration::from_millis(SAMPLE_MILLIS as u64));
        let samples = self.samples.iter().filter(|(at, _)| period.contains(at));
        samples.map(|(_, backlog)| *backlog).fold(Backlog::default(), Backlog::peak)
    }

    /// Decides whether the floor makes the group critical. `late` has the age of its oldest late record and the number
    /// of its unread records, if it is late. It takes ten minutes of watching to tell.
    pub(super) fn judge(&mut self, late: Option<(TimeLag, u64)>, now: At) -> bool {
        let is_watched = self.watch.is_some_and(|watch| {
            now.since(watch.since) >= 2 * FLOOR_LOOKBACK && now.since(watch.last_poll.0) <= FLOOR_LOOKBACK
        });
        let is_worse = |(age, records): (TimeLag, u64)| {
            let error = if let TimeLag::Known { error, .. } = age { error } else { Duration::ZERO };
            let earlier = [1, 2].map(|times| self.peak_around(now.minus(times * FLOOR_LOOKBACK)));
            gets_worse(Backlog { age: age.at_least().unwrap_or_default(), records }, error, earlier)
        };
        self.got_worse_at = match late {
            Some(late) if is_watched && is_worse(late) => Some(now),
            Some(_) => self.got_worse_at.filter(|at| now.since(*at) < FLOOR_HOLD_TIME),
            None => None,
        };
        self.is_worsening()
    }

    /// What [`Self::judge`] has found last.
    pub(crate) fn is_worsening(&self) -> bool {
        self.got_worse_at.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The minutes in which the floor applies to a group that receives 100 records a second for an hour. `age` gives the
    /// age of its oldest record at each second.
    fn critical_minutes(age: impl Fn(u64) -> u64) -> Vec<u64> {
        critical_minutes_with_error(Duration::from_secs(2), age)
    }

    fn critical_minutes_with_error(error: Duration, age: impl Fn(u64) -> u64) -> Vec<u64> {
        let mut history = BacklogHistory::default();
        let mut minutes = Vec::new();
        for second in (0..3600).step_by(2) {
            let time_lag = TimeLag::Known { time: Duration::from_secs(age(second)), error };
            let records = 100 * age(second);
            let now = At(1000 * second as i64);
            history.observe(time_lag, records, now);
            if history.judge(Some((time_lag, records)), now) {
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
    fn a_steady_sawtooth_and_a_drain_are_left_to_the_rules() {
        assert_eq!(critical_minutes(|second| 1200 + second % 110), [0; 0]);
        assert_eq!(critical_minutes(|second| 3000 - second / 2), [0; 0]);
    }

    #[test]
    fn a_rise_within_the_error_of_the_age_is_not_clear() {
        let delay = |second| if second < 1800 { 1800 } else { 1850 };
        assert_eq!(critical_minutes_with_error(Duration::from_secs(60), delay), [0; 0]);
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
        let mut history = BacklogHistory::default();
        for second in 0..1800 {
            let bound = TimeLag::MoreThan(Duration::from_secs(second));
            let now = At(1000 * second as i64);
            history.observe(bound, 9000, now);
            assert!(!history.judge(Some((bound, 9000)), now), "{second}");
        }
    }
}
