//! Everything that lagtop learns about a group, in one value. Nothing else may excuse records that are older than
//! `--time-lag`.
//!
//! All times are by the wall clock, so that they are still valid after a restart ([`saved`]), and each excuse expires.
//! The [`tracker`](super::tracker) supplies the observations.
//!
//! These rules keep learning from hiding a fault:
//!
//! - A limit applies only to the kind of wait that it was learned from, and never to a group with a limit of its own.
//! - A wait counts only if the group then caught up without an offset reset.
//! - Regular runs do not count while the last one has left records unread that were waiting when it began, because a
//!   restart loop is as regular as a job.
//! - A late backlog that keeps growing is at least a warning.
//! - A group that has run as a service keeps only its daily rest and punctual absences, so its third outage pages like
//!   the first.

pub(crate) mod capacity;
mod rest;
pub(crate) mod saved;
mod waits;

use std::fmt;
use std::time::Duration;

use crate::diagnosis::tuning::{
    AGE_MARGIN, COMMIT_PAUSE_DECAY_DIVISOR, COMMIT_PAUSE_TOLERANCE_FACTOR, LEARNED_WAIT_RETENTION,
    MAX_EXCUSED_BACKLOG_AGE, USUAL_WAIT_TOLERANCE_FACTOR,
};
use crate::model::figures::duration;
use crate::model::{Name, Wall};
pub(crate) use rest::DailyDowntime;
use saved::SavedGroup;
use waits::WaitHistory;
pub(crate) use waits::{Wait, WaitKind};

/// What lagtop has learned to be normal for one group: its commit pauses, its waits and its schedule.
#[derive(Debug, Clone, Default)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct LearnedBehavior {
    usual_commit_pause: Option<UsualCommitPause>,
    pub waits: WaitHistory,
    /// The time between the runs of a periodic batch job, inferred from the group's rebalances. `__consumer_offsets`
    /// reveals this time before lagtop has watched a run.
    pub time_between_job_runs: Option<Duration>,
    /// When lagtop last saw members or a commit.
    pub last_had_consumers_at: Option<Wall>,
    /// Whether the group ran once and briefly, or the group of a newer instance has taken over.
    pub is_leftover: bool,
    /// Whether the backlog that the group has always had neither keeps its age, nor drains within a day.
    pub is_backlog_hopeless: bool,
    /// The observed delays of the retry topics whose names give none.
    pub retry_delays: Vec<(Name, Duration)>,
    /// Whether a member has ever committed the log end offset. That rules out the off-by-one bug of committing the last
    /// processed offset instead of the next one.
    pub has_ever_committed_log_end: bool,
    /// Whether the group has ever committed a record in time while none was late. A backfill and a group that
    /// delays all its records never do.
    pub was_seen_on_time: bool,
    /// Whether the group has had members, and now commits without any.
    pub assigns_itself: bool,
    /// The group's state as the previous lagtop process saved it, including the incident that was open then.
    pub state_before_restart: Option<Box<SavedGroup>>,
}

/// A group's usual pause between commits: the longest pause after which its next commit regularly clears the lag.
#[derive(Debug, Clone, Copy)]
struct UsualCommitPause {
    pause: Duration,
    last_confirmed_at: Wall,
    /// Whether lagtop polled too rarely to measure the pause, so that the real time between commits may be shorter.
    is_limited_by_poll_interval: bool,
}

impl LearnedBehavior {
    /// The group's usual pause between commits; zero while none is known.
    pub(crate) fn usual_commit_pause(&self) -> Duration {
        self.usual_commit_pause.map_or(Duration::ZERO, |rhythm| rhythm.pause)
    }

    /// Updates the usual pause between commits, after a commit that ended a pause of length `pause` and cleared the
    /// lag. `elapsed` is the time since the previous poll. `is_polled` is false in a replay of history, where every
    /// commit is known.
    pub(super) fn observe_commit_pause(&mut self, pause: Duration, elapsed: Duration, is_polled: bool, now: Wall) {
        // A sink that commits by size pauses longest at night, so shorter pauses only wear the rhythm down.
        let known = self
            .usual_commit_pause
            .filter(|rhythm| !rhythm.is_limited_by_poll_interval)
            .map_or(Duration::ZERO, |rhythm| rhythm.pause);
        let pause = pause.max(known.saturating_sub(elapsed.max(pause) / COMMIT_PAUSE_DECAY_DIVISOR));
        self.usual_commit_pause = Some(UsualCommitPause {
            pause,
            last_confirmed_at: now,
            is_limited_by_poll_interval: is_polled && pause <= elapsed,
        });
    }

    /// Copies the usual commit pause, the past periods of high lag and the uptimes from another record of the same
    /// group. A downtime that is in progress is left unchanged.
    pub(super) fn adopt_pauses_and_waits_from(&mut self, other: Self) {
        (self.usual_commit_pause, self.waits.waits) = (other.usual_commit_pause, other.waits.waits);
        self.waits.uptime_since_commit_pause.time = other.waits.uptime_since_commit_pause.time;
        self.waits.uptime_since_group_was_empty.time = other.waits.uptime_since_group_was_empty.time;
        self.waits.starts_when_records_arrive = other.waits.starts_when_records_arrive;
        self.waits.served_until = other.waits.served_until;
        self.has_ever_committed_log_end |= other.has_ever_committed_log_end;
        self.was_seen_on_time |= other.was_seen_on_time;
    }

    /// The shortest delay that a topic's partitions show is the one that is intended.
    pub(super) fn note_retry_delay(&mut self, topic: &Name, delay: Duration) {
        match self.retry_delays.iter_mut().find(|(known, _)| known == topic) {
            Some((_, known)) => *known = delay.min(*known),
            None => self.retry_delays.push((topic.clone(), delay)),
        }
    }

    pub(super) fn forget_usual_commit_pause(&mut self) {
        self.usual_commit_pause = None;
    }

    /// Forgets the usual commit pause and the past periods of high lag once they are 15 days old.
    pub(super) fn forget_expired_observations(&mut self, now: Wall) {
        self.usual_commit_pause.take_if(|rhythm| now.since(rhythm.last_confirmed_at) > LEARNED_WAIT_RETENTION);
        self.waits.forget_expired_waits(now);
    }

    /// How long the group's records usually wait for this cause; `None` if such waits are unusual for the group.
    pub(crate) fn usual_wait_length(&self, kind: WaitKind) -> Option<Duration> {
        // The period only stands in for waits that lagtop has not watched. Regular input makes regular runs, too.
        let may_be_scheduled = kind == WaitKind::Absence && !self.waits.starts_when_records_arrive;
        let period = if may_be_scheduled { self.time_between_job_runs } else { None };
        let period = period.filter(|period| self.waits.may_be_intentional_wait(kind, *period));
        self.waits.usual_wait_length(kind).max(period)
    }
}

/// A time lag limit higher than `--time-lag`, with the past behavior of the group that justifies it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RaisedLimit {
    /// The group has twice caught up after its records waited this long for this cause.
    Usual(WaitKind, Duration),
    /// The group's commits regularly catch up after a pause of this length.
    Rhythm(Duration),
    /// The group has twice stopped for `length` at this time of day. Its records will be `limit` old when the current
    /// stop is overdue.
    Rest { kind: WaitKind, length: Duration, limit: Duration },
    /// The consumer of a retry topic leaves each record alone for `delay`, and `limit` is that plus `--time-lag`.
    RetryDelay { delay: Duration, limit: Duration },
}

impl RaisedLimit {
    /// The age up to which records are on time.
    pub(crate) fn max_time_lag(self) -> Duration {
        match self {
            // Otherwise an overload that is a little worse each day would raise its own limit for ever.
            Self::Usual(WaitKind::Backlog, peak) => {
                peak.mul_f64(USUAL_WAIT_TOLERANCE_FACTOR).min(MAX_EXCUSED_BACKLOG_AGE)
            }
            Self::Usual(_, peak) => peak.mul_f64(USUAL_WAIT_TOLERANCE_FACTOR),
            Self::Rhythm(pause) => pause.mul_f64(COMMIT_PAUSE_TOLERANCE_FACTOR) + AGE_MARGIN,
            Self::Rest { limit, .. } | Self::RetryDelay { limit, .. } => limit,
        }
    }

    /// The cause and the length of the past waits that justify this limit; `None` if a rhythm or a retry
    /// delay justifies it instead.
    pub(crate) fn usual_wait(self) -> Option<(WaitKind, Duration)> {
        match self {
            Self::Usual(kind, length) | Self::Rest { kind, length, .. } => Some((kind, length)),
            Self::Rhythm(_) | Self::RetryDelay { .. } => None,
        }
    }
}

/// Prints the observation that justifies the limit.
impl fmt::Display for RaisedLimit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Usual(WaitKind::Backlog, peak) => write!(f, "it has twice recovered from {} behind", duration(peak)),
            // The length of an absence does not show how often it comes.
            Self::Usual(WaitKind::Absence, peak) => write!(f, "it has twice come back after about {}", duration(peak)),
            Self::Usual(WaitKind::Pause, pause) | Self::Rhythm(pause) => {
                write!(f, "its commits are up to {} apart", duration(pause))
            }
            Self::Rest { length, .. } => write!(f, "it has twice rested for about {} in these hours", duration(length)),
            Self::RetryDelay { delay, .. } => write!(f, "its retry topic delays records by {}", duration(delay)),
        }
    }
}
