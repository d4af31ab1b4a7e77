//! Why a rebalance happened, with the evidence and whether it is certain. Also why a member left, which no record says,
//! so that it has to be inferred.
//!
//! In a streams group, a changed topology may be blamed on changed topic metadata.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::MemberIdentity;
use crate::model::figures::{and_more, duration};
use crate::model::{Departure, GroupDefaults, GroupKind, Name, Wall};

/// One event that triggered a rebalance, such as a member that joined.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cause {
    pub kind: CauseKind,
    pub certainty: Certainty,
    /// When the coordinator wrote the record that shows the cause, or when a poll saw the cause.
    pub wall: Wall,
}

/// Whether lagtop observed a cause or only inferred it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Certainty {
    /// A record in `__consumer_offsets` states the cause, or polls saw it.
    #[default]
    Certain,
    /// lagtop inferred the cause from indirect evidence, such as the time of a member's last commit.
    Likely,
}

/// What triggered a rebalance.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CauseKind {
    /// Members joined. `first` is the first of them, and [`super::Rebalance::joined`] has the others.
    Joined { first: Arc<MemberIdentity>, members: usize },
    /// Members left. `first` is the first of them, and [`super::Rebalance::gone`] has the others.
    Left { first: Arc<MemberIdentity>, members: usize, why: DepartureEvidence },
    /// A static member is away (member epoch −2) while the group rebalances. An absence triggers no rebalance, so it is
    /// listed in [`super::Rebalance::beside`].
    StaticAway(Arc<MemberIdentity>),
    /// A static member came back under another member id. That seldom triggers a rebalance.
    StaticBack(Arc<MemberIdentity>),
    /// A static member of a classic group came back, and nothing else explains the new generation. So the member's
    /// session had probably expired.
    StaticExpired(Arc<MemberIdentity>),
    /// Members changed their subscription, all in the same way.
    Subscription { first: Arc<MemberIdentity>, members: usize, added: Vec<Name>, removed: Vec<Name> },
    /// KIP-848: the group hash (KIP-1101) changed although the subscribed topics are the same. Partitions were added, a
    /// rack changed, or a topic was created or deleted.
    Metadata { from: Option<i64>, to: Option<i64> },
    /// A topic has more partitions than before. This cause is for groups without a group hash: classic groups, and
    /// groups that only polls see. If only the number of assigned partitions changed, the cause is likely, not certain.
    Partitions { topic: Name, from: usize, to: usize },
    /// The assignor changed: the one that a classic group has chosen, or the one that a member of another kind of group
    /// asks for.
    Assignor { from: Option<Name>, to: Option<Name> },
    /// The second round of a cooperative rebalance: members revoked partitions in the round before, and have joined
    /// again so that those partitions get new owners.
    SecondRound,
    /// The cause is unknown. With [`Certainty::Certain`], Kafka writes no record for the cause: a member joined again,
    /// a configuration changed, or the assignment was computed again. With [`Certainty::Likely`], lagtop had only
    /// polls, which do not show the cause.
    Untold,
}

impl CauseKind {
    /// The name of this kind of cause in JSON reports, such as `joined`.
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

    /// Merges another cause into this one if both describe the same event, by adding up their member counts. Returns
    /// whether the causes were merged.
    pub(super) fn merge_if_same_event(&mut self, other: &Self) -> bool {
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
    /// A copy of the cause whose member prints as a short display name, without client id or host. The closure `name`
    /// supplies that name.
    pub(crate) fn with_member_display_name(&self, name: impl FnOnce(&MemberIdentity) -> Name) -> Self {
        let mut cause = self.clone();
        if let Some(who) = cause.member_mut() {
            *who = Arc::new(MemberIdentity { id: name(who), ..MemberIdentity::default() });
        }
        cause
    }

    pub(super) fn member_mut(&mut self) -> Option<&mut Arc<MemberIdentity>> {
        match &mut self.kind {
            CauseKind::Joined { first: who, .. }
            | CauseKind::Left { first: who, .. }
            | CauseKind::Subscription { first: who, .. }
            | CauseKind::StaticAway(who)
            | CauseKind::StaticBack(who)
            | CauseKind::StaticExpired(who) => Some(who),
            _ => None,
        }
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
            CauseKind::Left { first, members: 1, why } if why.verdict == DepartureCause::MissedRebalance => {
                write!(f, "{first} was removed at the rebalance timeout")
            }
            CauseKind::Left { first, members: 1, why } => write!(f, "{first} left ({why})"),
            CauseKind::Left { first, members, why } if why.verdict == DepartureCause::MissedRebalance => {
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

/// The evidence for why a member left, and the cause that lagtop infers. The cause is certain only for a static member
/// that was away before. A slow poll sends the same leave request as a close, and an expired session leaves the same
/// tombstone.
// Each flag is a fact of its own.
#[allow(clippy::struct_excessive_bools)]
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DepartureEvidence {
    /// Why the member left its group, as lagtop infers it from the rest of this evidence.
    pub verdict: DepartureCause,
    /// The time from the member's last commit until the member was gone; `None` if no commit of the member is known.
    pub quiet: Option<Duration>,
    /// By how much the time since the member's last commit (`quiet`) may be overestimated, because polls give only
    /// approximate times. Zero if a record in `__consumer_offsets` shows the departure.
    pub quiet_error: Duration,
    /// Whether other members left in the same generation. The rebalance may have waited for their sessions to expire,
    /// so the time since this member's last commit points to a crash only if it is at least a whole session timeout.
    pub held_up: bool,
    /// Whether the member had no partitions when it left.
    pub idle: bool,
    /// Whether the member's partitions had unread records when it left; `None` if not known.
    pub lag_waiting: Option<bool>,
    /// Whether the next owner of one of the member's partitions soon committed a higher offset. If so, the member had
    /// left records unread, or records arrived soon afterwards.
    pub went_on: bool,
    /// Whether the member is a static member that had gone away before (member epoch −2) and did not come back in time.
    pub was_away: bool,
    pub rebalance_timeout: Option<Duration>,
    pub session_timeout: Option<Duration>,
    /// Whether `session_timeout` comes from the configuration of the group or the brokers, because no record has the
    /// member's own timeout.
    pub session_default: bool,
    /// The shortest session timeout that the broker allows. lagtop uses this bound if the member's own session timeout
    /// is not known.
    pub session_least: Option<Duration>,
    /// How long after the departure a member with the same client id and host joined; `None` if none joined within two
    /// rebalance timeouts.
    pub back_after: Option<Duration>,
}

/// Why a member left its group.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum DepartureCause {
    #[default]
    CannotTell,
    /// The member closed its consumer, unsubscribed, or was shut down cleanly.
    Left,
    /// The member's session expired: its process crashed, was killed, or was cut off from the coordinator.
    Crashed,
    /// The member did not poll within `max.poll.interval.ms`.
    SlowPoll,
    /// The coordinator removed the member at the rebalance timeout, although its last commit was too recent for a slow
    /// poll.
    MissedRebalance,
    /// The member's session expired, or it exceeded `max.poll.interval.ms`. The time since its last commit fits both
    /// causes.
    CrashedOrSlowPoll,
}

impl DepartureCause {
    /// Whether the member was alive, but too busy to stay in its group.
    pub(crate) fn is_eviction(self) -> bool {
        matches!(self, Self::SlowPoll | Self::MissedRebalance)
    }

    /// The name of the cause in JSON reports, such as `slow_poll`.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::CannotTell => "cannot_tell",
            Self::Left => "left",
            Self::Crashed => "crashed",
            Self::SlowPoll | Self::MissedRebalance => "slow_poll",
            Self::CrashedOrSlowPoll => "crashed_or_slow_poll",
        }
    }
}

/// The longest time from a member's last commit to the record of its clean departure. `close()` commits, but a classic
/// group writes its record only after the other members have joined again, which takes a heartbeat (3 s) and a sync.
pub(super) const MAX_COMMIT_TO_CLEAN_LEAVE_TIME: Duration = Duration::from_secs(10);
/// The longest time from the commit in `close()` until the coordinator removes the member.
const MAX_CONSUMER_CLOSE_DURATION: Duration = Duration::from_secs(2);
/// The slack that is added to a timeout when it is compared with the time from a member's last commit to its departure.
/// The Java client commits only every 5 s (`auto.commit.interval.ms`), and the departure is recorded only after the
/// other members have joined again.
const DEPARTURE_DETECTION_MARGIN: Duration = Duration::from_secs(15);
/// The most by which an eviction comes later than the poll interval after the last commit. A member that was silent for
/// longer went on polling, and left for another reason.
const MAX_EVICTION_DELAY: Duration = Duration::from_secs(60);
/// The rebalance timeout of a member whose record has none. This is Java's default of `max.poll.interval.ms`.
const DEFAULT_REBALANCE_TIMEOUT: Duration = Duration::from_secs(300);

/// When a member left its group, and how exact that time is.
#[derive(Debug, Clone, Copy)]
pub(super) struct DepartureTime {
    pub wall: Wall,
    /// By how much the time since the member's last commit may be overestimated.
    pub uncertainty: Duration,
    /// Whether other members left at the same time. See [`DepartureEvidence::held_up`].
    pub left_with_others: bool,
}

impl From<Wall> for DepartureTime {
    fn from(wall: Wall) -> Self {
        Self { wall, uncertainty: Duration::ZERO, left_with_others: false }
    }
}

impl DepartureEvidence {
    /// Collects the evidence for why a member left. `was_away` is true for a static member that had left temporarily
    /// (member epoch −2). If no record has the session timeout, the brokers' default for this kind of group is used.
    pub(super) fn from_departure(
        departure: &Departure,
        left: DepartureTime,
        partition_count: Option<usize>,
        was_away: bool,
        (defaults, kind): (&GroupDefaults, Option<&GroupKind>),
    ) -> Self {
        let quiet = departure.last_commit.map(|commit| left.wall.since(commit));
        let mut why = Self {
            quiet,
            quiet_error: quiet.map_or(Duration::ZERO, |quiet| quiet.min(left.uncertainty)),
            held_up: left.left_with_others,
            idle: partition_count == Some(0),
            lag_waiting: departure.lag_waiting,
            was_away,
            rebalance_timeout: timeout_from_millis(departure.member.rebalance_timeout_ms),
            session_timeout: timeout_from_millis(departure.member.session_timeout_ms),
            ..Self::default()
        };
        why.apply_broker_defaults(defaults, kind.unwrap_or(&GroupKind::Unknown));
        why
    }

    /// Records that a member with the same client id and host joined the group. `after` is the time from the departure
    /// to that join.
    pub(super) fn record_rejoin(&mut self, after: Duration) {
        self.back_after = Some(after);
        self.update_cause();
    }

    /// Records that the next owner of one of the departed member's partitions committed a higher offset.
    pub(super) fn record_commit_by_next_owner(&mut self) {
        self.went_on = true;
        self.update_cause();
    }

    /// Takes the session timeout from the brokers' configuration, which may arrive after the departure. Returns whether
    /// the evidence changed.
    pub(super) fn apply_broker_defaults(&mut self, defaults: &GroupDefaults, kind: &GroupKind) -> bool {
        let before = self.clone();
        if self.session_timeout.is_none() || self.session_default {
            let default = timeout_from_millis(defaults.session_timeout_ms(kind));
            (self.session_timeout, self.session_default) = (default, default.is_some());
            self.session_least = timeout_from_millis(defaults.least_session_timeout_ms(kind));
        }
        self.update_cause();
        *self != before
    }

    /// How long after the departure a joining member with the same client id and host still counts as the same process.
    pub(super) fn max_time_to_rejoin(&self) -> Duration {
        2 * self.rebalance_timeout.unwrap_or(DEFAULT_REBALANCE_TIMEOUT)
    }

    pub fn certainty(&self) -> Certainty {
        if self.was_away { Certainty::Certain } else { Certainty::Likely }
    }

    /// Whether the member's last commit is too recent for its session to have expired.
    pub(super) fn left_before_session_could_expire(&self) -> bool {
        let earliest = self.session_timeout.or(self.session_least).map(earliest_session_expiry);
        self.quiet.zip(earliest).is_some_and(|(quiet, earliest)| quiet < earliest)
    }

    /// Records that the member was missing after a rebalance that lasted its whole timeout, and concludes an eviction
    /// where that fits. The coordinator waits that long only for a member that keeps its session but does not rejoin.
    /// If several members are missing, the conclusion applies only to those whose last commit was recent.
    pub(super) fn record_rebalance_timeout(&mut self) {
        let timeouts = self.session_timeout.zip(self.rebalance_timeout);
        let kept_its_session =
            timeouts.is_some_and(|(session, rebalance)| session + DEPARTURE_DETECTION_MARGIN <= rebalance);
        if self.verdict == DepartureCause::Left || (!self.held_up && kept_its_session) {
            let delays = self.quiet.zip(self.slow_poll_eviction_delay_range());
            let fits_poll = !self.idle && delays.is_some_and(|(quiet, (earliest, _))| quiet >= earliest);
            let is_slow_poll = fits_poll || self.rebalance_timeout.is_none();
            self.verdict = if is_slow_poll { DepartureCause::SlowPoll } else { DepartureCause::MissedRebalance };
        }
    }

    /// The shortest and the longest time from a member's last commit to its eviction for a slow poll. A member makes
    /// that commit in its last poll or, with librdkafka, a little later.
    pub(crate) fn slow_poll_eviction_delay_range(&self) -> Option<(Duration, Duration)> {
        let delay = |timeout: Duration| (timeout / 2).clamp(DEPARTURE_DETECTION_MARGIN, MAX_EVICTION_DELAY);
        self.rebalance_timeout.map(|timeout| (timeout / 10 * 9, timeout + delay(timeout)))
    }

    /// Whether the member's last commit suggests an eviction for a slow poll, although it still polled `polled_before`
    /// its departure, which is too late for one.
    pub(super) fn only_seems_evicted(&self, polled_before: Duration) -> bool {
        let range = self.quiet.zip(self.slow_poll_eviction_delay_range());
        range
            .is_some_and(|(quiet, (earliest, latest))| polled_before < earliest && (earliest..=latest).contains(&quiet))
    }

    fn update_cause(&mut self) {
        // Only a session timeout that lagtop learns later can cast doubt on an eviction.
        if !self.verdict.is_eviction() || self.session_default {
            self.verdict = self.infer_cause();
        }
    }

    fn infer_cause(&self) -> DepartureCause {
        if self.was_away {
            return DepartureCause::Left;
        }
        // A member commits nothing for partitions that it does not have.
        if self.idle {
            return DepartureCause::CannotTell;
        }
        let Some(quiet) = self.quiet else { return DepartureCause::CannotTell };
        let least = quiet.saturating_sub(self.quiet_error);
        // The last commit may come after the last heartbeat, or up to an auto-commit interval before it.
        let earliest = |timeout: Duration| if self.held_up { timeout } else { earliest_session_expiry(timeout) };
        let session = self
            .session_timeout
            .map(|timeout| (earliest(timeout), timeout + DEPARTURE_DETECTION_MARGIN.max(timeout / 2)));
        let poll = self.slow_poll_eviction_delay_range();
        let too_soon = |range: (Duration, Duration)| quiet < range.0;
        if quiet <= MAX_COMMIT_TO_CLEAN_LEAVE_TIME
            && self.left_before_session_could_expire()
            && poll.is_none_or(too_soon)
        {
            return DepartureCause::Left;
        }
        // Where polls cannot time the last commit, it may also have been that of a clean shutdown.
        let may_have_left = !self.quiet_error.is_zero() && least <= MAX_CONSUMER_CLOSE_DURATION;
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
fn earliest_session_expiry(session: Duration) -> Duration {
    session / 3 * 2
}

/// Converts a timeout in milliseconds from a record; `None` if the timeout is absent, zero or negative.
pub(super) fn timeout_from_millis(millis: Option<i32>) -> Option<Duration> {
    millis.and_then(|millis| u64::try_from(millis).ok()).filter(|millis| *millis > 0).map(Duration::from_millis)
}

impl fmt::Display for DepartureEvidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.verdict {
            DepartureCause::Left if self.was_away => return f.write_str("did not come back in time"),
            DepartureCause::Left => f.write_str("probably closed by its application")?,
            DepartureCause::Crashed => f.write_str("probably crashed or lost its connection")?,
            DepartureCause::MissedRebalance => {
                f.write_str("removed at the rebalance timeout")?;
            }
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
