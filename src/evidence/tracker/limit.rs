//! The limit in force for a partition's records. This is the only place that applies what was
//! [`learned`](crate::evidence::learned). The assessment grants its excuses from the result.

use std::time::Duration;

use super::consumer::{ConsumerState, Reader};
use super::track::Reading;
use super::{AgeTrend, Context, GroupPoll, waits};
use crate::evidence::learned::{DailyRest, Learned, RaisedLimit, WaitKind};
use crate::evidence::{Direction, Thresholds};
use crate::tuning::{FIRST_PATIENCE, LONG_CYCLE, LONGEST_EXCUSED_BACKLOG};

/// The age from which records are late, and where it comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Limit {
    /// `--time-lag` for all groups.
    General(Duration),
    /// The user gave it to this group, so nothing raises it.
    Own(Duration),
    Raised(RaisedLimit),
}

impl Default for Limit {
    fn default() -> Self {
        Self::General(Thresholds::default().time_lag)
    }
}

/// The limits that a group can have in one poll.
pub(super) struct Limits {
    given: Limit,
    /// The usual wait of each kind.
    usual: [Option<Duration>; 3],
    rests: Vec<DailyRest>,
}

/// A commit that stands still although records wait.
#[derive(Clone, Copy)]
pub(super) struct Standstill {
    pub lasting: Duration,
    /// The part of that in which no owner worked on older records.
    pub out_of_turn: Duration,
    pub in_turn: bool,
    /// The pause after which its commits catch up.
    pub rhythm: Duration,
}

/// What the limits allow one partition.
pub(super) struct Allowance {
    pub limit: Limit,
    /// Its consumer commits rarely, and the next commit is not late.
    pub awaits_commit: bool,
    /// The last commit also caught up, so its records are in flight.
    pub in_rhythm: bool,
    /// The usual wait for the next run, if it is a job. That is also known under the user's own limit.
    pub run_period: Option<Duration>,
}

impl Limits {
    pub(super) fn of(learned: &Learned, poll: &GroupPoll<'_>) -> Self {
        let usual = WaitKind::ALL.map(|kind| learned.usual(kind));
        Self { given: poll.limit, usual, rests: learned.waits.daily_rests() }
    }

    fn is_raised_by(&self, learned: RaisedLimit) -> bool {
        matches!(self.given, Limit::General(general) if learned.time() > general)
    }

    fn for_kind(&self, kind: WaitKind) -> Option<RaisedLimit> {
        Some(RaisedLimit::Usual(kind, self.usual[kind as usize]?)).filter(|limit| self.is_raised_by(*limit))
    }

    /// The daily rest of this kind that the partition's wait belongs to, unless that is over.
    fn rest(&self, kind: WaitKind, reading: &Reading<'_>, context: &Context<'_>) -> Option<RaisedLimit> {
        if self.rests.is_empty() {
            return None;
        }
        let (now, age) = (context.poll.wall(context.poll.now), reading.time_lag.at_least().unwrap_or_default());
        // The oldest record gets younger during a drain, but the wait still began where it did.
        let began = now.minus(waits::open_wait(reading, context).map_or(age, |wait| wait.peak.max(age)));
        let of_kind = self.rests.iter().filter(|rest| rest.kind() == kind);
        let (until, length) = of_kind.filter_map(|rest| Some((rest.covers_until(began)?, rest.length()))).max()?;
        (now <= until).then(|| RaisedLimit::Rest { kind, length, limit: age + until.since(now) })
    }

    /// How long a commit may take, if the last commits suggest this time.
    pub(super) fn patience(&self, by_commits: Duration, reading: &Reading<'_>, context: &Context<'_>) -> Duration {
        if let Limit::Own(own) = self.given {
            return by_commits.min(own.max(FIRST_PATIENCE));
        }
        // A job's absence is no reason to wait for a member that hangs.
        let pauses = [self.for_kind(WaitKind::Pause), self.rest(WaitKind::Pause, reading, context)];
        pauses.into_iter().flatten().map(RaisedLimit::time).fold(by_commits, Duration::max)
    }

    pub(super) fn apply(
        &self,
        reading: &Reading<'_>,
        owner: &ConsumerState<'_>,
        standstill: Standstill,
        context: &Context<'_>,
    ) -> Allowance {
        let (track, given, now) = (&*reading.track, self.given.time(), context.poll.now);
        let age = reading.age.unwrap_or_default().time;
        let by_rhythm = RaisedLimit::Rhythm(standstill.rhythm);
        let awaits_commit = standstill.rhythm >= LONG_CYCLE
            && reading.offset.is_some()
            && (owner.reader != Reader::Nobody || track.unassigned_for(now) <= given)
            && standstill.lasting <= by_rhythm.time();
        // An outage is no silence, but it hides what commits did meanwhile. Only the age shows that they kept up.
        let is_vouched = age <= by_rhythm.time() + given / 2 || track.away_within(age, now).is_none();
        let is_allowed = age <= given || !self.given.is_own();
        let in_rhythm = awaits_commit && is_vouched && is_allowed && track.had_caught_up(standstill.rhythm, given);
        let raised = if in_rhythm && self.is_raised_by(by_rhythm) {
            Some(by_rhythm)
        } else {
            self.by_usual_wait(reading, owner, standstill, context)
        };
        // Runs that commit nothing are failed starts.
        let run_period = self.usual[WaitKind::Absence as usize]
            .filter(|usual| Limit::usual_stop_covers(*usual, standstill.out_of_turn))
            .or_else(|| Some(self.rest(WaitKind::Absence, reading, context)?.usual_wait()?.1));
        Allowance { limit: raised.map_or(self.given, Limit::Raised), awaits_commit, in_rhythm, run_period }
    }

    /// Each usual wait excuses only its own kind.
    fn by_usual_wait(
        &self,
        reading: &Reading<'_>,
        owner: &ConsumerState<'_>,
        standstill: Standstill,
        context: &Context<'_>,
    ) -> Option<RaisedLimit> {
        let age = reading.time_lag.at_least().unwrap_or_default();
        // At a first look, a commit that has not moved yet may be that of a sink.
        let is_paused = !standstill.in_turn && (reading.track.moved.is_none() || standstill.lasting > age / 2);
        // The drain after a stop belongs to that stop.
        let (so_far, peak) = waits::open_wait(reading, context).map(|wait| (wait.kind, wait.peak)).unzip();
        let applies = |kind: &WaitKind| match kind {
            WaitKind::Backlog => !owner.stands_still && !context.poll.is_absent(),
            WaitKind::Pause => (is_paused || so_far == Some(*kind)) && owner.reader != Reader::Nobody,
            WaitKind::Absence => context.poll.is_absent() || so_far == Some(*kind),
        };
        let kinds = || WaitKind::ALL.into_iter().filter(applies);
        // A wait that has exceeded its limit is a fault until it ends. A run that leaves a part of it does not cure it.
        let usual = kinds().filter_map(|kind| self.for_kind(kind)).filter(|limit| peak <= Some(limit.time()));
        let rests =
            kinds().filter_map(|kind| self.rest(kind, reading, context)).filter(|rest| self.is_raised_by(*rest));
        usual.chain(rests).max_by_key(|limit| limit.time())
    }
}

/// A usual wait that a backlog is still within.
#[derive(Clone, Copy)]
pub(super) struct UsualWait {
    kind: WaitKind,
    peak: Duration,
}

impl Limit {
    pub(crate) fn time(self) -> Duration {
        match self {
            Self::General(time) | Self::Own(time) => time,
            Self::Raised(raised) => raised.time(),
        }
    }

    pub(crate) fn is_own(self) -> bool {
        matches!(self, Self::Own(_))
    }

    /// Whether a wait is within the limit of a group that usually stops for `usual`.
    pub(crate) fn usual_stop_covers(usual: Duration, wait: Duration) -> bool {
        wait <= RaisedLimit::Usual(WaitKind::Absence, usual).time()
    }

    /// The usual wait that covers records which are at least `age` old, and probably `likely_age`.
    pub(super) fn usual_wait(self, age: Duration, likely_age: Duration) -> Option<UsualWait> {
        let Self::Raised(raised) = self else { return None };
        let (kind, peak) = raised.usual_wait()?;
        // A lower bound within the limit does not show that a backlog is.
        let age = if kind == WaitKind::Backlog { likely_age } else { age };
        (age <= self.time()).then_some(UsualWait { kind, peak })
    }
}

impl UsualWait {
    /// The trend of a backlog within this wait. `by_rates` is the direction that its owner's rates show.
    pub(super) fn age_trend(self, has_grown: bool, by_rates: Option<Direction>, age: Duration) -> AgeTrend {
        if has_grown {
            // A usual wait only delays the page for a backlog that grows. Until then it is a warning.
            return if age > LONGEST_EXCUSED_BACKLOG { AgeTrend::Growing } else { AgeTrend::Unsettled };
        }
        // The marks need a few commits to show growth. Until then, the rates must rule it out.
        let may_grow =
            self.kind == WaitKind::Backlog && !matches!(by_rates, Some(Direction::Falling | Direction::Flat));
        if may_grow { AgeTrend::Unsettled } else { AgeTrend::Usual(self.peak) }
    }
}
