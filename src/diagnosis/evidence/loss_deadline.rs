//! The one function that says when retention begins to delete a partition's unread records. The rule `near_loss`, the
//! excuse for a drain, the screens and the metric all read its result.
//!
//! The result is the earliest time at the present input and speed. Kafka deletes a segment only once its newest record is
//! due, and checks only every few minutes, so the real loss comes somewhat later.
//!
//! For example, `retention.ms` is 4 min, and 8,000 records arrived at once 3 min ago. A consumer that reads 20 a second has
//! 4,400 of them left, and needs 220 s. They all expire in 60 s, so that is the deadline, although the backlog drains.

use std::time::Duration;

use super::logs::history::Kept;
use super::retention::Limit;
use super::{LogHistory, Retention};
use crate::model::{At, Wall};

/// The share of its measured speed that a consumer is counted on for. A deadline rests on the difference between input and
/// speed, which a small error in either changes greatly.
pub(crate) const TRUSTED_SHARE_OF_SPEED: f64 = 0.9;

/// When unread records are first deleted, on the clock `T`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LossDeadline<T = Wall> {
    /// A bound: nothing is lost before this time.
    From(T),
    /// No bound: one limit gives this time, but another limit, or the age of some records, is unknown.
    FromOrSooner(T),
    /// The topic keeps everything, or the group reaches each record before it expires.
    Never,
    Unknown,
}

impl<T: Ord> LossDeadline<T> {
    pub(crate) fn time(self) -> Option<T> {
        match self {
            Self::From(time) | Self::FromOrSooner(time) => Some(time),
            Self::Never | Self::Unknown => None,
        }
    }

    pub(crate) fn earlier(self, other: Self) -> Self {
        use LossDeadline::{From, FromOrSooner, Never, Unknown};
        match (self, other) {
            (Never, any) | (any, Never) => any,
            (Unknown, Unknown) => Unknown,
            (From(a), From(b)) => From(a.min(b)),
            (From(at) | FromOrSooner(at), Unknown) | (Unknown, From(at) | FromOrSooner(at)) => FromOrSooner(at),
            (From(a) | FromOrSooner(a), From(b) | FromOrSooner(b)) => FromOrSooner(a.min(b)),
        }
    }

    fn or_sooner(self) -> Self {
        self.earlier(Self::Unknown)
    }
}

impl LossDeadline<At> {
    pub(crate) fn on_wall_clock(self, started: Wall) -> LossDeadline {
        match self {
            Self::From(at) => LossDeadline::From(started.at(at)),
            Self::FromOrSooner(at) => LossDeadline::FromOrSooner(started.at(at)),
            Self::Never => LossDeadline::Never,
            Self::Unknown => LossDeadline::Unknown,
        }
    }
}

/// A partition's unread records, and how their consumer gets on. Rates are in records per second.
#[derive(Clone, Copy)]
pub(crate) struct Backlog<'a> {
    pub log: &'a LogHistory,
    pub first_unread: i64,
    pub records: u64,
    pub input: Option<f64>,
    /// The speed in this partition that the consumer is counted on for; zero if none is measured.
    pub speed: f64,
    /// When the consumer will have cleared all its partitions, in whichever order it reads them.
    pub drains_in: Option<Duration>,
    /// Whether the moves of the log's start show retention at work. A purge or compaction also moves it.
    pub does_start_show_retention: bool,
    /// Whether the topic's timestamps are known to be older than its records.
    pub has_old_timestamps: bool,
    pub now: At,
}

impl Backlog<'_> {
    pub(crate) fn loss_deadline(&self, retention: Retention) -> LossDeadline<At> {
        let mut deadline = self.reaches_limits(retention);
        if matches!(deadline, LossDeadline::Unknown | LossDeadline::FromOrSooner(_)) {
            deadline = deadline.earlier(self.is_overtaken_by_log_start());
        }
        let drained_at = self.drains_in.map(|time| self.now.plus(time));
        match deadline {
            LossDeadline::From(at) if drained_at.is_some_and(|drained| drained <= at) => LossDeadline::Never,
            LossDeadline::FromOrSooner(at) if drained_at.is_some_and(|drained| drained <= at) => LossDeadline::Unknown,
            _ => deadline,
        }
    }

    fn reaches_limits(&self, retention: Retention) -> LossDeadline<At> {
        let has_size_limit = retention.size.value().is_some();
        let timestamp_lag = self.log.timestamp_lag_from(self.first_unread);
        let max_age = retention.max_age().map(|age| age.saturating_sub(timestamp_lag.unwrap_or_default()));
        // Under a size limit, a first step of the start is no surprise. Otherwise it may be DeleteRecords.
        let kept =
            self.log.kept().filter(|kept| self.does_start_show_retention && (kept.is_repeated || has_size_limit));
        let were_deleted_young = kept.is_some_and(|kept| match retention.time {
            Limit::At(_) => kept.deleted_within.is_some() && kept.deleted_within < max_age,
            Limit::Unlimited => true,
            Limit::Unknown => false,
        });

        let by_age = match max_age {
            Some(age) if self.has_old_timestamps && timestamp_lag.is_none() => self.reaches_age(age).or_sooner(),
            Some(age) => self.reaches_age(age),
            None => LossDeadline::Never,
        };
        // Old timestamps, or a program that calls DeleteRecords, can delete what the settings would keep.
        let by_observed_age = if retention.time == Limit::Unknown || (were_deleted_young && !has_size_limit) {
            kept.and_then(|kept| kept.time).map_or(LossDeadline::Unknown, |age| self.reaches_age(age))
        } else {
            LossDeadline::Never
        };
        // Only the log's start shows how many records fit into `retention.bytes`.
        let by_size = match kept.and_then(|kept| least_records_kept(kept, retention)) {
            _ if retention.size == Limit::Unlimited => LossDeadline::Never,
            Some(limit) if (self.records as f64) < limit => self.reaches_size(limit),
            Some(_) if were_deleted_young => LossDeadline::From(self.now),
            // If the records were deleted by age, the log may have room for any number.
            _ => LossDeadline::Unknown,
        };
        by_age.earlier(by_observed_age).earlier(by_size)
    }

    /// The first expiry of a record that the consumer has not reached by then. Records between two samples of the log end
    /// all count as old as the oldest of them.
    fn reaches_age(&self, max_age: Duration) -> LossDeadline<At> {
        let Some(oldest) = self.log.write_time_of(self.first_unread) else { return LossDeadline::Unknown };
        let is_read_by = |expiry: At, records: u64| records as f64 <= self.speed * expiry.since(self.now).as_secs_f64();
        let Some(oldest_written) = oldest.earliest else {
            // The age is only a lower bound, so the oldest records may expire at any time before this.
            let latest_expiry = oldest.latest.plus(max_age);
            let undated = self.log.end_at(oldest.latest).map_or(self.records, |end| end.abs_diff(self.first_unread));
            let is_at_risk = !is_read_by(latest_expiry, undated);
            return if is_at_risk { LossDeadline::FromOrSooner(latest_expiry) } else { LossDeadline::Unknown };
        };
        // Most backlogs are far from their limit, and need no walk through their samples.
        if !is_read_by(oldest_written.plus(max_age), self.records) {
            let missed = self
                .log
                .arrivals_from(self.first_unread)
                .find(|(written, end)| !is_read_by(written.plus(max_age), end.abs_diff(self.first_unread)));
            if let Some((written, _)) = missed {
                return LossDeadline::From(written.plus(max_age));
            }
        }
        // A record that arrives later waits for the backlog of its time, and then expires `max_age` after its arrival.
        match self.reaches_size(self.speed * max_age.as_secs_f64()) {
            LossDeadline::From(written) => LossDeadline::From(written.plus(max_age)),
            other => other,
        }
    }

    /// When the backlog grows to this many records.
    fn reaches_size(&self, limit: f64) -> LossDeadline<At> {
        let mean_of_waves = self.log.input_cycle(self.now).map(|cycle| cycle.mean_rate);
        let expected_input = self.input.into_iter().chain(mean_of_waves).reduce(f64::max);
        if expected_input.is_some_and(|input| input < self.speed) {
            return LossDeadline::Never;
        }
        // A lull must not put the deadline off.
        let oldest = self.log.write_time_of(self.first_unread).filter(|written| written.earliest.is_some());
        let age = oldest.map(|written| self.now.since(written.estimate)).filter(|age| !age.is_zero());
        let mean_input = age.map(|age| self.records as f64 / age.as_secs_f64());
        let Some(input) = expected_input.into_iter().chain(mean_input).reduce(f64::max) else {
            return LossDeadline::Unknown;
        };
        self.closes(limit - self.records as f64, input - self.speed).map_or(LossDeadline::Unknown, LossDeadline::From)
    }

    /// The estimate for a backlog whose dates or limits are unknown. The start passes a burst at once, so this is no bound.
    fn is_overtaken_by_log_start(&self) -> LossDeadline<At> {
        let start = self.log.newest_start().filter(|_| self.does_start_show_retention);
        let overtaken_at = start
            .zip(self.log.start_speed())
            .and_then(|((_, start), speed)| self.closes(self.first_unread as f64 - start as f64, speed - self.speed));
        overtaken_at.map_or(LossDeadline::Unknown, LossDeadline::FromOrSooner)
    }

    /// `None` unless the gap of so many records shrinks.
    fn closes(&self, gap: f64, per_second: f64) -> Option<At> {
        let time = Duration::try_from_secs_f64(gap.max(0.0) / per_second).ok().filter(|_| per_second > 0.0)?;
        Some(self.now.plus(time))
    }
}

/// `None` if a single segment may be all that the log has.
fn least_records_kept(kept: Kept, retention: Retention) -> Option<f64> {
    let by_steps = kept.records.saturating_sub(kept.shortest_step) as f64;
    let share_within_limit = retention.size.value().zip(retention.segment.value());
    let by_limits = share_within_limit.map_or(0.0, |(size, segment)| size as f64 / (size as f64 + segment as f64));
    Some(by_steps.max(kept.records as f64 * by_limits)).filter(|records| *records > 0.0)
}

#[cfg(test)]
mod tests {
    use super::LossDeadline::{From, FromOrSooner, Never, Unknown};
    use super::*;

    const HALF_HOUR: Retention =
        Retention { time: Limit::At(1_800_000), size: Limit::Unlimited, segment: Limit::At(1000) };
    const NOW: At = At(3_600_000);

    fn minutes(from_now: i64) -> At {
        At(NOW.0 + 60_000 * from_now)
    }

    /// An hour of a log, by its end and its start in each minute.
    fn log(end: impl Fn(i64) -> i64, start: impl Fn(i64) -> i64) -> LogHistory {
        let mut log = LogHistory::default();
        for minute in 0..=60 {
            log.end(minutes(minute - 60), end(minute), Duration::MAX);
            log.start(minutes(minute - 60), start(minute), Duration::from_hours(1));
        }
        log
    }

    /// Ten records arrive each second.
    fn even_log(start: impl Fn(i64) -> i64) -> LogHistory {
        log(|minute| 600 * minute, start)
    }

    fn backlog(log: &LogHistory, records: u64, speed: f64) -> Backlog<'_> {
        Backlog {
            log,
            first_unread: log.newest_end().unwrap() - records as i64,
            records,
            input: Some(10.0),
            speed,
            drains_in: None,
            does_start_show_retention: true,
            has_old_timestamps: false,
            now: NOW,
        }
    }

    #[test]
    fn an_even_backlog_nears_the_limit_more_slowly_while_it_is_read() {
        let log = even_log(|_| 0);
        let deadlines = [0.0, 5.0, 20.0].map(|speed| backlog(&log, 5400, speed).loss_deadline(HALF_HOUR));
        assert_eq!(deadlines, [From(minutes(21)), From(minutes(42)), Never]);
    }

    #[test]
    fn a_burst_expires_at_once_although_it_drains() {
        let log = log(|minute| if minute > 35 { 20_000 } else { 0 }, |_| 0);
        let deadline = |speed| Backlog { input: Some(0.0), ..backlog(&log, 12_000, speed) }.loss_deadline(HALF_HOUR);
        assert_eq!([deadline(30.0), deadline(50.0)], [From(minutes(5)), Never]);
    }

    #[test]
    fn a_partition_that_waits_for_its_turn_is_safe_only_if_its_owner_is_done_in_time() {
        let log = even_log(|_| 0);
        let deadline = |drain| Backlog { drains_in: Some(Duration::from_mins(drain)), ..backlog(&log, 5400, 0.0) };
        assert_eq!([20, 22].map(|drain| deadline(drain).loss_deadline(HALF_HOUR)), [Never, From(minutes(21))]);
    }

    #[test]
    fn an_age_that_is_only_a_lower_bound_proves_nothing() {
        let log = log(|minute| 1000 + 600 * minute, |_| 0);
        let kept_for = |hours: u64| Retention { time: Limit::At(3_600_000 * hours), ..HALF_HOUR };
        assert_eq!(backlog(&log, 36_500, 50.0).loss_deadline(kept_for(9)), Unknown);
        assert_eq!(backlog(&log, 36_500, 0.0).loss_deadline(kept_for(2)), FromOrSooner(minutes(60)));
    }

    #[test]
    fn old_timestamps_bring_the_deadline_forward() {
        let mut log = even_log(|_| 0);
        let deadline =
            |log: &LogHistory| Backlog { has_old_timestamps: true, ..backlog(log, 5400, 0.0) }.loss_deadline(HALF_HOUR);
        assert_eq!(deadline(&log), FromOrSooner(minutes(21)));
        log.observe_newest_timestamp(minutes(-20), 600 * 55);
        log.observe_newest_timestamp(NOW, 600 * 60);
        assert_eq!(deadline(&log), From(minutes(6)), "the older records were 15 min old when they arrived");
    }

    #[test]
    fn a_start_that_keeps_deleting_young_records_overrules_the_setting() {
        let repeated = even_log(|minute| 600 * (minute - 15).max(0));
        let deadline = backlog(&repeated, 5400, 0.0).loss_deadline(HALF_HOUR);
        assert!(matches!(deadline, From(at) if (minutes(2)..=minutes(6)).contains(&at)), "{deadline:?}");
        let trimmed_once = even_log(|minute| if minute > 58 { 27_000 } else { 0 });
        assert_eq!(backlog(&trimmed_once, 5400, 0.0).loss_deadline(HALF_HOUR), From(minutes(21)));
        assert_eq!(backlog(&trimmed_once, 5400, 0.0).loss_deadline(Retention::default()), Unknown);
    }

    #[test]
    fn a_size_limit_counts_once_the_start_has_moved() {
        let limits = Retention { size: Limit::At(9000), ..HALF_HOUR };
        assert_eq!(backlog(&even_log(|_| 0), 5400, 0.0).loss_deadline(limits), FromOrSooner(minutes(21)));
        // Each step leaves 10,200 records of those that were there a minute before.
        let moving = even_log(|minute| 600 * (minute - 18).max(0));
        assert_eq!(backlog(&moving, 5400, 0.0).loss_deadline(limits), From(minutes(7)));
    }

    #[test]
    fn without_the_settings_a_backlog_larger_than_the_log_has_ever_been_is_no_certain_loss() {
        let log = log(|minute| 600 * minute + 50_000 * (minute / 60), |minute| 600 * (minute - 30).max(0));
        assert_eq!(backlog(&log, 50_000, 500.0).loss_deadline(Retention::default()), Unknown);
    }
}
