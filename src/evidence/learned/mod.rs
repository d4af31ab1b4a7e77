//! All that lagtop learns about a group, in one value. Nothing else may excuse records that are older than `--time-lag`.
//!
//! Its times are those of the wall clock, so that it still holds in the next process ([`saved`]), and each excuse expires.
//! The tracker in `evidence` feeds it. docs/reference/health-rules.md states the rules that keep it from hiding a fault.

mod rest;
pub(crate) mod saved;
mod waits;

use std::fmt;
use std::time::Duration;

use crate::model::Wall;
use crate::model::figures::duration;
use crate::tuning::{AGE_MARGIN, LONGEST_EXCUSED_BACKLOG, PEAK_SPREAD, RHYTHM_MARGIN, RHYTHM_MEMORY, USUAL_FOR};
pub(crate) use rest::DailyRest;
use saved::SavedGroup;
use waits::WaitHistory;
pub(crate) use waits::{Wait, WaitKind};

#[derive(Debug, Clone, Default)]
pub(crate) struct Learned {
    rhythm: Option<Rhythm>,
    pub waits: WaitHistory,
    /// The time from run to run of a job, by its rebalances. The coordinator log shows it before lagtop has watched a run.
    pub run_period: Option<Duration>,
    /// When the group last had members, or a consumer that assigns itself.
    pub alive: Option<Wall>,
    /// A member has committed the end of a log, so its commits are not one too low.
    pub has_reached_end: bool,
    /// What the process before this one knew at its end, with the incident that was open then.
    pub resumed: Option<Box<SavedGroup>>,
}

/// The longest pause after which the group's commits catch up again and again.
#[derive(Debug, Clone, Copy)]
struct Rhythm {
    pause: Duration,
    confirmed: Wall,
    /// Polls were that far apart, so the pause may have been any shorter one.
    is_of_polls: bool,
}

impl Learned {
    /// Zero while none is known.
    pub(crate) fn rhythm(&self) -> Duration {
        self.rhythm.map_or(Duration::ZERO, |rhythm| rhythm.pause)
    }

    /// Takes in a pause after which a commit caught up. `elapsed` is the time since the poll before. A moment of the
    /// past is not `is_polled`: its commits are known one by one.
    pub(super) fn confirm_pause(&mut self, pause: Duration, elapsed: Duration, is_polled: bool, now: Wall) {
        // A sink that commits by size pauses longest at night, so shorter pauses only wear the rhythm down.
        let known = self.rhythm.filter(|rhythm| !rhythm.is_of_polls).map_or(Duration::ZERO, |rhythm| rhythm.pause);
        let pause = pause.max(known.saturating_sub(elapsed.max(pause) / RHYTHM_MEMORY));
        self.rhythm = Some(Rhythm { pause, confirmed: now, is_of_polls: is_polled && pause <= elapsed });
    }

    /// Takes over the limits of the same group at the same time. What is under way stays its own.
    pub(super) fn adopt(&mut self, other: Self) {
        (self.rhythm, self.waits.waits) = (other.rhythm, other.waits.waits);
        self.waits.since_pause.time = other.waits.since_pause.time;
        self.waits.since_absence.time = other.waits.since_absence.time;
        self.waits.runs_on_input = other.waits.runs_on_input;
        self.has_reached_end |= other.has_reached_end;
    }

    pub(super) fn forget_rhythm(&mut self) {
        self.rhythm = None;
    }

    /// Forgets what the group has not shown for a week.
    pub(super) fn expire(&mut self, now: Wall) {
        self.rhythm.take_if(|rhythm| now.since(rhythm.confirmed) > USUAL_FOR);
        self.waits.expire(now);
    }

    /// The wait of this kind that is usual for the group.
    pub(crate) fn usual(&self, kind: WaitKind) -> Option<Duration> {
        // The period only stands in for waits that lagtop has not watched. Regular input makes regular runs, too.
        let period = self.run_period.filter(|_| kind == WaitKind::Absence && !self.waits.runs_on_input);
        let period = period.filter(|period| self.waits.may_be_by_design(kind, *period));
        self.waits.usual(kind).max(period)
    }
}

/// A limit above `--time-lag`, and what lagtop has learned to justify it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RaisedLimit {
    /// The group has come back twice from such a wait.
    Usual(WaitKind, Duration),
    /// Its commits catch up after a pause of this length.
    Rhythm(Duration),
    /// The group has twice rested for `length` in these hours. The records will be `limit` old when it is overdue.
    Rest { kind: WaitKind, length: Duration, limit: Duration },
}

impl RaisedLimit {
    /// The age up to which records are on time.
    pub(crate) fn time(self) -> Duration {
        match self {
            // Otherwise an overload that is a little worse each day would raise its own limit for ever.
            Self::Usual(WaitKind::Backlog, peak) => peak.mul_f64(PEAK_SPREAD).min(LONGEST_EXCUSED_BACKLOG),
            Self::Usual(_, peak) => peak.mul_f64(PEAK_SPREAD),
            Self::Rhythm(pause) => pause.mul_f64(RHYTHM_MARGIN) + AGE_MARGIN,
            Self::Rest { limit, .. } => limit,
        }
    }

    /// The kind and the length of the waits that it was learned from.
    pub(crate) fn usual_wait(self) -> Option<(WaitKind, Duration)> {
        match self {
            Self::Usual(kind, length) | Self::Rest { kind, length, .. } => Some((kind, length)),
            Self::Rhythm(_) => None,
        }
    }
}

/// What the limit rests on.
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
        }
    }
}
