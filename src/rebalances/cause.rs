//! Why a rebalance happened, with the evidence and whether it is certain. Also why a member left, which no record says,
//! so that it has to be inferred.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::rebalance::MemberIdentity;
use crate::model::figures::{and_more, duration};
use crate::model::{Departure, GroupDefaults, GroupKind, Name, Wall};

/// One cause of a rebalance.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cause {
    pub kind: CauseKind,
    pub certainty: Certainty,
    /// When the record that shows it was written, or when a poll saw it.
    pub wall: Wall,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Certainty {
    /// A record says so, or polls saw it.
    #[default]
    Certain,
    /// Inferred from the evidence that comes with it.
    Likely,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CauseKind {
    /// Members joined. `first` is the first of them, and [`super::Rebalance::joined`] has the others.
    Joined { first: Arc<MemberIdentity>, members: usize },
    /// Members left. `first` is the first of them, and [`super::Rebalance::gone`] has the others.
    Left { first: Arc<MemberIdentity>, members: usize, why: DepartureEvidence },
    /// A static member is away (member epoch −2) while the group rebalances. That triggers nothing, so it is listed
    /// beside the causes.
    StaticAway(Arc<MemberIdentity>),
    /// A static member came back under another member id. That seldom triggers a rebalance.
    StaticBack(Arc<MemberIdentity>),
    /// Classic: a static member came back, and nothing else explains the new generation. So its session had probably
    /// expired.
    StaticExpired(Arc<MemberIdentity>),
    /// Members changed their subscription, all in the same way.
    Subscription { first: Arc<MemberIdentity>, members: usize, added: Vec<Name>, removed: Vec<Name> },
    /// KIP-848: the group hash (KIP-1101) changed although the subscribed topics are the same. Partitions were added, a
    /// rack changed, or a topic was created or deleted.
    Metadata { from: Option<i64>, to: Option<i64> },
    /// A topic has more partitions than before. This is for groups without a group hash: classic ones, and those that
    /// only polls see. If only the number of assigned partitions changed, it is likely, not certain.
    Partitions { topic: Name, from: usize, to: usize },
    /// The assignor changed. In a classic group that is the chosen one, in other groups the one that a member asks for.
    Assignor { from: Option<Name>, to: Option<Name> },
    /// Cooperative: members gave up partitions in the round before, and have joined again to have them assigned.
    SecondRound,
    /// The cause is unknown. `Certain` means that no record has it: a member joined again, a configuration changed, or
    /// the assignment was computed again. `Likely` means that polls do not show it.
    Untold,
}

impl CauseKind {
    /// Name in reports.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Joined { .. } => "joined",
            Self::Left { .. } => "gone",
            Self::StaticAway(_) => "static_away",
            Self::StaticBack(_) => "static_back",
            Self::StaticExpired(_) => "static_expired",
            Self::Subscription { .. } => "subscription",
            Self::Metadata { .. } => "metadata",
            Self::Partitions { .. } => "partitions",
            Self::Assignor { .. } => "assignor",
            Self::SecondRound => "second_round",
            Self::Untold => "untold",
        }
    }

    /// Merges another cause of the same kind into this one. Returns false if the two differ.
    pub(super) fn merge(&mut self, other: &Self) -> bool {
        match (self, other) {
            (Self::Joined { members, .. }, Self::Joined { members: more, .. })
            | (Self::Left { members, .. }, Self::Left { members: more, .. }) => {
                *members += more;
                true
            }
            (
                Self::Subscription { members, added, removed, .. },
                Self::Subscription { members: more, added: also_added, removed: also_removed, .. },
            ) if added == also_added && removed == also_removed => {
                *members += more;
                true
            }
            (this, other) => this == other,
        }
    }
}

impl Cause {
    /// The cause with its member printed as `name` alone.
    pub(crate) fn renamed(&self, name: impl FnOnce(&MemberIdentity) -> Name) -> Self {
        let mut cause = self.clone();
        if let CauseKind::Joined { first: who, .. }
        | CauseKind::Left { first: who, .. }
        | CauseKind::Subscription { first: who, .. }
        | CauseKind::StaticAway(who)
        | CauseKind::StaticBack(who)
        | CauseKind::StaticExpired(who) = &mut cause.kind
        {
            *who = Arc::new(MemberIdentity { id: name(who), ..MemberIdentity::default() });
        }
        cause
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.certainty == Certainty::Likely && self.kind != CauseKind::Untold {
            f.write_str("probably ")?;
        }
        let and_more = |members: usize| and_more(members.saturating_sub(1));
        match &self.kind {
            CauseKind::Joined { first, members } => write!(f, "{first}{} joined", and_more(*members)),
            CauseKind::Left { first, members: 1, why } if why.missed_rebalance() => {
                write!(f, "{first} was removed at the rebalance timeout")
            }
            CauseKind::Left { first, members: 1, why } => write!(f, "{first} left ({why})"),
            CauseKind::Left { first, members, why } if why.missed_rebalance() => {
                write!(f, "{first}{} were removed at the rebalance timeout", and_more(*members))
            }
            CauseKind::Left { first, members, .. } => write!(f, "{first}{} left", and_more(*members)),
            CauseKind::StaticAway(who) => write!(f, "static member {who} is away"),
            CauseKind::StaticBack(who) => write!(f, "static member {who} came back"),
            CauseKind::StaticExpired(who) => write!(f, "the session of static member {who} expired"),
            CauseKind::Subscription { first, members, added, removed } => {
                write!(f, "subscription of {first}{} changed:", and_more(*members))?;
                for (sign, topics) in [('+', added), ('-', removed)] {
                    for topic in topics.iter().take(3) {
                        write!(f, " {sign}{topic}")?;
                    }
                    if topics.len() > 3 {
                        write!(f, " {sign}{} more", topics.len() - 3)?;
                    }
                }
                Ok(())
            }
            CauseKind::Metadata { .. } => f.write_str("topic hash changed"),
            CauseKind::Partitions { topic, from, to } => write!(f, "{topic} went from {from} to {to} partitions"),
            CauseKind::Assignor { from, to } => {
                let word = |name: &Option<Name>| name.as_ref().map_or_else(|| "none".to_owned(), ToString::to_string);
                write!(f, "assignor changed from {} to {}", word(from), word(to))
            }
            CauseKind::SecondRound => f.write_str("second round of a cooperative rebalance"),
            CauseKind::Untold if self.certainty == Certainty::Likely => f.write_str("cause not visible to polls"),
            CauseKind::Untold => f.write_str("cause not recorded"),
        }
    }
}

/// Why a member left. This is certain only for a static member that was away before. A slow poll sends the same leave
/// request as a close, and an expired session leaves the same tombstone.
// Each flag is a fact of its own.
#[allow(clippy::struct_excessive_bools)]
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DepartureEvidence {
    pub verdict: DepartureCause,
    /// The time from its last commit until it was gone; `None` if no commit of its own is known.
    pub quiet: Option<Duration>,
    /// How much shorter `quiet` may be, if only polls saw the departure.
    pub quiet_error: Duration,
    /// Whether others left in the same generation. The rebalance may have waited for their sessions to expire. So
    /// `quiet` points to a crash only if it is at least a whole session timeout.
    pub held_up: bool,
    /// Whether it had no partitions.
    pub idle: bool,
    /// Whether records were waiting in its partitions; `None` if not known.
    pub lag_waiting: Option<bool>,
    /// Whether the next owner of one of its partitions soon committed further. If so, records were waiting there, or
    /// came soon.
    pub went_on: bool,
    /// Whether it is a static member that had gone away before (member epoch −2) and did not come back in time.
    pub was_away: bool,
    pub rebalance_timeout: Option<Duration>,
    pub session_timeout: Option<Duration>,
    /// Whether the session timeout is the one in the configuration of the group or the brokers, because no record has it.
    pub session_default: bool,
    /// The shortest session timeout that the broker allows, if no other is known.
    pub session_least: Option<Duration>,
    /// How much later a member with the same client id and host joined, if that was within two rebalance timeouts.
    pub back_after: Option<Duration>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum DepartureCause {
    #[default]
    CannotTell,
    /// It closed, unsubscribed, or was shut down cleanly.
    Left,
    /// Its session expired. It crashed, was killed, or was cut off from the coordinator.
    Crashed,
    /// It did not poll within `max.poll.interval.ms`, or did not join a rebalance within that time.
    SlowPoll,
    /// Its session expired or its poll was slow. The times fit both.
    CrashedOrSlowPoll,
}

impl DepartureCause {
    /// Name in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::CannotTell => "cannot_tell",
            Self::Left => "left",
            Self::Crashed => "crashed",
            Self::SlowPoll => "slow_poll",
            Self::CrashedOrSlowPoll => "crashed_or_slow_poll",
        }
    }
}

/// The longest time between a clean departure and the commit before it. `close()` commits, but a classic group writes
/// its record only after the others have joined again. That takes a heartbeat (3 s) and a sync.
pub(super) const RIGHT_BEFORE: Duration = Duration::from_secs(10);
/// The longest time from the commit of `close()` until the coordinator lets the member go.
const AT_ONCE: Duration = Duration::from_secs(2);
/// How late a departure may be noticed. Java commits every 5 s (`auto.commit.interval.ms`), and the others have to join
/// again.
const SLACK: Duration = Duration::from_secs(15);
/// The rebalance timeout if the record has none. This is Java's default of `max.poll.interval.ms`.
const REBALANCE_TIMEOUT: Duration = Duration::from_secs(300);

/// When a member was gone, and how exact that is.
#[derive(Debug, Clone, Copy)]
pub(super) struct DepartureTime {
    pub wall: Wall,
    /// How much shorter the time since its last commit may be.
    pub error: Duration,
    /// Whether others left at the same time. See [`DepartureEvidence::held_up`].
    pub held_up: bool,
}

impl From<Wall> for DepartureTime {
    fn from(wall: Wall) -> Self {
        Self { wall, error: Duration::ZERO, held_up: false }
    }
}

impl DepartureEvidence {
    /// The evidence for why a member left. `held` is the number of partitions it had. `defaults` and `kind` give the
    /// session timeout if no record has it.
    pub(super) fn of(
        departure: &Departure,
        left: DepartureTime,
        held: Option<usize>,
        was_away: bool,
        (defaults, kind): (&GroupDefaults, Option<&GroupKind>),
    ) -> Self {
        let quiet = departure.last_commit.map(|commit| left.wall.since(commit));
        let mut why = Self {
            quiet,
            quiet_error: quiet.map_or(Duration::ZERO, |quiet| quiet.min(left.error)),
            held_up: left.held_up,
            idle: held == Some(0),
            lag_waiting: departure.lag_waiting,

            was_away,
            rebalance_timeout: timeout(departure.member.rebalance_timeout_ms),
            session_timeout: timeout(departure.member.session_timeout_ms),
            ..Self::default()
        };
        why.times_out(defaults, kind.unwrap_or(&GroupKind::Unknown));
        why
    }

    /// Notes that a member with the same client id and host has joined.
    pub(super) fn is_back(&mut self, after: Duration) {
        self.back_after = Some(after);
        self.judge();
    }

    /// Notes that the next owner of one of its partitions committed further.
    pub(super) fn goes_on(&mut self) {
        self.went_on = true;
        self.judge();
    }

    /// Applies the brokers' configuration, which may arrive after the departure. Returns whether that changed the
    /// evidence.
    pub(super) fn times_out(&mut self, defaults: &GroupDefaults, kind: &GroupKind) -> bool {
        let before = self.clone();
        if self.session_timeout.is_none() || self.session_default {
            let default = timeout(defaults.session_timeout_ms(kind));
            (self.session_timeout, self.session_default) = (default, default.is_some());
            self.session_least = timeout(defaults.least_session_timeout_ms(kind));
        }
        self.judge();
        *self != before
    }

    /// How long after the departure a return still counts as evidence.
    pub(super) fn return_window(&self) -> Duration {
        2 * self.rebalance_timeout.unwrap_or(REBALANCE_TIMEOUT)
    }

    pub fn certainty(&self) -> Certainty {
        if self.was_away { Certainty::Certain } else { Certainty::Likely }
    }

    /// Whether its last commit is too recent for its session to have expired.
    pub(super) fn was_alive(&self) -> bool {
        let earliest = self.session_timeout.or(self.session_least).map(earliest_end);
        self.quiet.zip(earliest).is_some_and(|(quiet, earliest)| quiet < earliest)
    }

    /// Notes that it was gone at the end of a rebalance that lasted its whole timeout. The coordinator waits that long
    /// only for a member that keeps its session and does not join, and then removes it. But of several members, one may
    /// have shut down at the start, so each must show that it lived until the end.
    pub(super) fn outlasted_rebalance(&mut self) {
        let timeouts = self.session_timeout.zip(self.rebalance_timeout);
        let kept_its_session = timeouts.is_some_and(|(session, rebalance)| session + SLACK <= rebalance);
        if self.verdict == DepartureCause::Left || (!self.held_up && kept_its_session) {
            self.verdict = DepartureCause::SlowPoll;
        }
    }

    /// Whether the coordinator removed it at the end of a rebalance. The released causes have no name for that, so it is
    /// a slow poll that its last commit does not account for.
    pub(crate) fn missed_rebalance(&self) -> bool {
        let fits_poll = self.quiet.zip(self.poll_expiry()).is_some_and(|(quiet, (earliest, _))| quiet >= earliest);
        self.verdict == DepartureCause::SlowPoll && self.rebalance_timeout.is_some() && (self.idle || !fits_poll)
    }

    /// The least and the most time from its last commit to an eviction. A member makes that commit in its last poll or,
    /// with librdkafka, a little later.
    fn poll_expiry(&self) -> Option<(Duration, Duration)> {
        self.rebalance_timeout.map(|timeout| (timeout / 10 * 9, timeout + SLACK.max(timeout / 2)))
    }

    fn judge(&mut self) {
        // Only a session timeout that lagtop learns later can cast doubt on an eviction.
        if self.verdict != DepartureCause::SlowPoll || self.session_default {
            self.verdict = self.word();
        }
    }

    fn word(&self) -> DepartureCause {
        if self.was_away {
            return DepartureCause::Left;
        }
        // A member commits nothing for partitions that it does not have.
        let Some(quiet) = self.quiet.filter(|_| !self.idle) else { return DepartureCause::CannotTell };
        let least = quiet.saturating_sub(self.quiet_error);
        // The last commit may come after the last heartbeat, or up to an auto-commit interval before it.
        let earliest = |timeout: Duration| if self.held_up { timeout } else { earliest_end(timeout) };
        let session = self.session_timeout.map(|timeout| (earliest(timeout), timeout + SLACK.max(timeout / 2)));
        let poll = self.poll_expiry();
        let too_soon = |range: (Duration, Duration)| quiet < range.0;
        if quiet <= RIGHT_BEFORE && self.was_alive() && poll.is_none_or(too_soon) {
            return DepartureCause::Left;
        }
        // Where polls cannot time the last commit, it may also have been that of a clean shutdown.
        let may_have_left = !self.quiet_error.is_zero() && least <= AT_ONCE;
        if self.lag_waiting == Some(false) || may_have_left {
            return DepartureCause::CannotTell;
        }
        let about = |range: Option<(Duration, Duration)>| range.is_some_and(|(min, max)| min <= quiet && least <= max);
        let waited = self.lag_waiting == Some(true) || self.went_on;
        // A return is evidence by itself, even if no log end offset of that time is known.
        let back = self.back_after.is_some();
        match (about(session), about(poll)) {
            (true, true) if back || waited => DepartureCause::CrashedOrSlowPoll,
            (true, false) if waited => DepartureCause::Crashed,
            (false, true) if back => DepartureCause::SlowPoll,
            _ => DepartureCause::CannotTell,
        }
    }
}

/// The shortest time from a member's last commit to the end of its session. Heartbeats renew the session, and come at
/// least three times per session timeout.
fn earliest_end(session: Duration) -> Duration {
    session / 3 * 2
}

/// A timeout from a record, in milliseconds; `None` if it is 0 or less.
pub(super) fn timeout(millis: Option<i32>) -> Option<Duration> {
    millis.and_then(|millis| u64::try_from(millis).ok()).filter(|millis| *millis > 0).map(Duration::from_millis)
}

impl fmt::Display for DepartureEvidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.verdict {
            DepartureCause::Left if self.was_away => return f.write_str("did not come back in time"),
            DepartureCause::Left => f.write_str("probably closed by its application")?,
            DepartureCause::Crashed => f.write_str("probably crashed or lost its connection")?,
            DepartureCause::SlowPoll if self.missed_rebalance() => f.write_str("removed at the rebalance timeout")?,
            DepartureCause::SlowPoll => f.write_str("probably exceeded max.poll.interval.ms")?,
            DepartureCause::CrashedOrSlowPoll => f.write_str("probably crashed or exceeded max.poll.interval.ms")?,
            DepartureCause::CannotTell => f.write_str("cause unknown")?,
        }
        let most = if self.quiet_error.is_zero() { "" } else { "at most " };
        match self.quiet {
            _ if self.idle => return f.write_str("; it had no partitions"),
            Some(quiet) => write!(f, "; last commit {most}{} before", duration(quiet))?,
            None => return f.write_str("; no commit known"),
        }
        let crashed = matches!(self.verdict, DepartureCause::Crashed | DepartureCause::CrashedOrSlowPoll);
        match self.session_timeout {
            Some(session) if self.session_default && crashed => {
                write!(f, "; session timeout {} (as configured)", duration(session))
            }
            _ => Ok(()),
        }
    }
}
