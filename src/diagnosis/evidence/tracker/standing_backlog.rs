//! The backlog of a group that has always been late. A fixed delay keeps its age, and a backfill is gone within a day.
//! Any other such backlog is hopeless. A group that reads 99 of 100 records shows that only over hours.

use std::collections::VecDeque;
use std::time::Duration;

use super::track::PartitionReading;
use super::{GroupPoll, Tracker};
use crate::model::At;

/// Ages and lags saw up and down between commits, so the backlog is compared by its ranges in periods of this length.
const PERIOD: Duration = Duration::from_mins(10);
/// Three hours. After that, a fixed delay that was changed is constant again.
const MAX_PERIODS: usize = 18;
const MIN_TIME_TO_DOUBT: Duration = Duration::from_mins(30);
/// An age that creeps looks constant in less time.
const MIN_TIME_TO_TRUST: Duration = Duration::from_hours(2);
const CLEAR_AGE_CHANGE: Duration = Duration::from_secs(30);
const MAX_BACKFILL_TIME: Duration = Duration::from_hours(24);

#[derive(Debug, Clone, Copy)]
struct Period {
    began: At,
    /// The range of the age of the oldest unread record.
    youngest: Duration,
    oldest: Duration,
    fewest_records: u64,
}

impl Period {
    fn has_same_age_as(self, earlier: Self) -> bool {
        let margin = CLEAR_AGE_CHANGE.max(earlier.oldest.saturating_sub(earlier.youngest) / 2);
        self.youngest.abs_diff(earlier.youngest) <= margin || self.oldest.abs_diff(earlier.oldest) <= margin
    }

    /// The records decide, because those of one burst get older until the last is read.
    fn drains_in_time_since(self, earlier: Self) -> bool {
        let gained = earlier.fewest_records.saturating_sub(self.fewest_records) as f64;
        gained * MAX_BACKFILL_TIME.div_duration_f64(self.began.since(earlier.began)) >= self.fewest_records as f64
    }
}

/// Oldest first. The last period is still open.
#[derive(Debug, Clone, Default)]
pub(super) struct StandingBacklog(VecDeque<Period>);

impl StandingBacklog {
    /// Takes in a poll. Returns whether the backlog is hopeless, if a period has ended that shows it.
    fn observe(&mut self, age: Duration, records: u64, now: At) -> Option<bool> {
        if let Some(open) = self.0.back_mut().filter(|open| now.since(open.began) < PERIOD) {
            (open.youngest, open.oldest) = (open.youngest.min(age), open.oldest.max(age));
            open.fewest_records = open.fewest_records.min(records);
            return None;
        }
        let is_hopeless = self.is_hopeless();
        if self.0.len() == MAX_PERIODS {
            self.0.pop_front();
        }
        self.0.push_back(Period { began: now, youngest: age, oldest: age, fewest_records: records });
        is_hopeless
    }

    fn is_hopeless(&self) -> Option<bool> {
        let last = *self.0.back()?;
        let mut earlier = self.0.iter().filter(|period| last.began.since(period.began) >= MIN_TIME_TO_DOUBT);
        let (first, latest) = (*earlier.clone().next()?, *earlier.next_back()?);
        // The latest shows a cure within half an hour.
        if last.drains_in_time_since(first) || last.drains_in_time_since(latest) {
            return Some(false);
        }
        if last.has_same_age_as(first) {
            return (last.began.since(first.began) >= MIN_TIME_TO_TRUST).then_some(false);
        }
        Some(true)
    }
}

impl Tracker {
    /// Takes in the partitions whose backlog has always been there.
    pub(super) fn observe_standing_backlog(&mut self, backlogs: &[&PartitionReading<'_>], poll: &GroupPoll<'_>) {
        if poll.is_history_replay {
            return;
        }
        let age = backlogs.iter().filter_map(|reading| reading.oldest_unread_record_age).map(|age| age.time).max();
        match age {
            // A lower bound rises with the time watched, whatever the group does.
            _ if backlogs.iter().any(|reading| reading.commit_predates_log_history()) => {}
            Some(age) if age > poll.thresholds.time_lag => {
                let records = backlogs.iter().map(|reading| reading.lag_in_records()).fold(0, u64::saturating_add);
                let judged = self.usage.standing_backlog.observe(age, records, poll.now);
                self.learned.is_backlog_hopeless = judged.unwrap_or(self.learned.is_backlog_hopeless);
            }
            // No backlog may only mean that the offsets could not be read.
            None if !self.learned.was_seen_on_time => {}
            _ => (self.usage.standing_backlog, self.learned.is_backlog_hopeless) = Default::default(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The first minute in which a backlog is hopeless. `backlog` gives its age in seconds and its records at each second.
    fn hopeless_after(backlog: impl Fn(u64) -> (u64, u64)) -> Option<u64> {
        let mut history = StandingBacklog::default();
        let is_hopeless = |second: &u64| {
            let (age, records) = backlog(*second);
            // It commits every 20 s.
            let (age, records) = (Duration::from_secs(age + second % 20), records + 100 * (second % 20));
            history.observe(age, records, At(1000 * second.cast_signed())) == Some(true)
        };
        (0..6 * 3600).step_by(5).find(is_hopeless).map(|second| second / 60)
    }

    #[test]
    fn an_age_that_creeps_or_needs_days_is_hopeless_within_two_hours() {
        let even = |age: u64| (age, 100 * age);
        assert_eq!(hopeless_after(|second| even(3600 + second / 100)), Some(70));
        assert_eq!(hopeless_after(|second| even(7200 - second / 100)), Some(70));
    }

    #[test]
    fn a_fixed_delay_and_a_backfill_are_not() {
        assert_eq!(hopeless_after(|second| (1800, 100_000 + 10 * second)), None, "the input rises");
        assert_eq!(hopeless_after(|second| (30_000 - second / 2, 3_000_000 - 50 * second)), None);
        assert_eq!(hopeless_after(|second| (3600 + second, 5_000_000 - 100 * second)), None, "one burst");
    }
}
