//! The forecast to which a recovering group is held, and what breaks it.

use std::time::Duration;

use super::RecoveryPoll;
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::evidence::drain_time::Demand;
use crate::diagnosis::tuning::RECOVERS_AFTER;
use crate::model::At;

/// A forecast is missed if the backlog falls at less than this share of its pace. Early forecasts are rough.
const MIN_SHARE_OF_FORECAST_GAIN: f64 = 0.5;
/// A suspended page returns if no forecast has been in time for this long. That leaves new members the time to be
/// measured after a rebalance. A backlog that grows meanwhile breaks its promise sooner.
const MAX_TIME_WITHOUT_FORECAST: Duration = Duration::from_secs(300);

/// A backlog, and the rates at which it is expected to drain, in records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct DrainForecast {
    pub made_at: At,
    pub backlog: f64,
    pub throughput: f64,
    pub input: f64,
}

impl DrainForecast {
    /// How long the backlog still takes; [`Duration::MAX`] if the rates are too rough to show a surplus.
    pub(crate) fn time_left(self, now: At) -> Duration {
        let demand = Demand { backlog: self.backlog, input: Some(self.input), speed_limit: None };
        match demand.drain_time_at(self.throughput) {
            Drain::In(time) => time.saturating_sub(now.since(self.made_at)),
            Drain::Done => Duration::ZERO,
            _ => Duration::MAX,
        }
    }

    /// The largest backlog with which the forecast still counts as coming true.
    pub(crate) fn allowed_backlog(self, now: At) -> f64 {
        let promised_gain = (self.throughput - self.input) * now.since(self.made_at).as_secs_f64();
        self.backlog - MIN_SHARE_OF_FORECAST_GAIN * promised_gain
    }
}

/// The backlog of all of a group's consumers in one poll.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct GroupBacklog {
    /// The unread records, without those that only wait for a regular commit.
    pub records: u64,
    /// By how many records chance, uncommitted work and a recurring burst of input may inflate that figure.
    pub imprecision: f64,
    /// The records per second that the recovering members are forecast to read.
    pub throughput: f64,
    /// The records per second that those members are forecast to receive.
    pub input: f64,
    /// Whether a member with a backlog has no verdict on its pace yet, as after a rebalance.
    pub has_unmeasured_member: bool,
}

/// What the members' confirmed recoveries promise for their group.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Promise {
    /// The forecast as of the backlog's lowest point.
    pub low: DrainForecast,
    /// When the group must be on time. It is set by the first forecast within `--drain-within`.
    pub due: Option<At>,
    /// When the group was last expected to be on time soon enough. While that is set, its page is suspended.
    pub in_time_at: Option<At>,
}

impl Promise {
    pub(super) fn made_in(poll: &RecoveryPoll) -> Self {
        Self { low: poll.forecast(), due: None, in_time_at: None }.renewed_by(poll)
    }

    /// The time until which a drain excuses late records. Only a backlog that is still reaching new lows gets a second
    /// one, so that one that merely dips with its input does not.
    pub(super) fn deadline(self, drain_within: Duration, now: At) -> At {
        let has_new_low = now.since(self.low.made_at) <= RECOVERS_AFTER;
        self.due.filter(|due| now <= *due || !has_new_low).unwrap_or(now.plus(drain_within))
    }

    pub(super) fn renewed_by(self, poll: &RecoveryPoll) -> Self {
        let low = lowest_forecast(self.low, poll.forecast());
        if !poll.is_late {
            return Self { low, due: None, ..self };
        }
        let deadline = Self { low, ..self }.deadline(poll.drain_within, poll.now);
        let is_soon_enough = (poll.drains_in_time && poll.now <= deadline) || !poll.must_be_on_time;
        let in_time_at = if is_soon_enough && (poll.is_confirmed || self.in_time_at.is_some()) {
            Some(poll.now)
        } else {
            self.in_time_at.filter(|at| poll.now.since(*at) <= MAX_TIME_WITHOUT_FORECAST)
        };
        Self { low, due: (poll.drains_in_time || self.due.is_some()).then_some(deadline), in_time_at }
    }

    /// A job whose run only gets back within its limit still owes the rest, if it is late again.
    pub(super) fn is_broken_by(self, poll: &RecoveryPoll) -> bool {
        poll.is_late && poll.is_measured && is_missed(lowest_forecast(self.low, poll.forecast()), poll)
    }
}

/// Only a new low moves a promise on. Its pace follows the members' forecasts, but between two lows it can only fall, as
/// when one of the members has finished.
fn lowest_forecast(promise: DrainForecast, latest: DrainForecast) -> DrainForecast {
    let is_new_low = latest.backlog < promise.backlog;
    let gain = |forecast: DrainForecast| forecast.throughput - forecast.input;
    // New members have no forecast yet.
    let has_new_pace = latest.throughput > 0.0 && (is_new_low || gain(latest) < gain(promise));
    let pace = if has_new_pace { latest } else { promise };
    let low = if is_new_low { latest } else { promise };
    DrainForecast { throughput: pace.throughput, input: pace.input, ..low }
}

fn is_missed(promise: DrainForecast, poll: &RecoveryPoll) -> bool {
    // A rebalance pauses a group, and the next step after a fix often causes one. A burst of input has the same effect.
    // The group gets a minute to make up for either, unless it has lost more than it can read in that time.
    let is_recent = poll.now.since(promise.made_at) < RECOVERS_AFTER;
    let grace = if is_recent { promise.throughput * RECOVERS_AFTER.as_secs_f64() } else { 0.0 };
    let allowed = promise.allowed_backlog(poll.now) + grace + poll.backlog.imprecision;
    let records = poll.backlog.records as f64;
    // The imprecision can hide a slow loss for minutes. It is no excuse once every member's own rates have refuted its
    // forecast.
    let is_withdrawn = poll.backlog.throughput == 0.0 && !poll.backlog.has_unmeasured_member;
    poll.has_partition_left_behind
        || records > allowed.max(0.0)
        || (is_withdrawn && !is_recent && records > promise.backlog)
}
