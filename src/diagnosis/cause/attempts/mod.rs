//! What was changed during an incident, and what came of it. The advice, "What changed" and the review all read this list,
//! so a step that did not help is not given again.
//!
//! For example, a stuck member is restarted at 03:10. The attempt is pending until the new member's throughput is known. If
//! that is no higher, and the group is as late as before, it did not help, and the advice no longer offers a restart.
//!
//! Timeouts show only in `__consumer_offsets`, or in a KIP-848 group's configuration. Without those, a raised timeout
//! looks like a plain restart.

mod effect;
pub(super) mod forecast;
pub(super) mod pending;

use std::sync::Arc;
use std::time::Duration;

use self::forecast::MissedForecast;
use super::{Advice, ExplainedGroup, catalog};
use crate::diagnosis::evidence::{Direction, Drain, ObservedGroup, PartitionView, SkipCause};
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::{Change, DepartureCause, DepartureEvidence, GroupEventKind};
use crate::diagnosis::tuning::{COMPLETE, PATIENCE};
use crate::model::{MemberLog, Name, Wall};

/// How long a raised timeout is remembered, whether or not its incident has ended.
const TIMEOUT_MEMORY: Duration = Duration::from_secs(3600);
/// How many members must leave under a raised timeout to show that it is no cure. One may still be of the rollout.
const DEPARTURES_TO_REFUTE_TIMEOUT: usize = 2;

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Attempt {
    pub at: Wall,
    pub step: Step,
    pub outcome: AttemptOutcome,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Step {
    /// Members were restarted, added or stopped, or got another assignor.
    Members(Change),
    Timeout {
        kind: Timeout,
        from: Duration,
        to: Duration,
    },
    Partitions(AddedPartitions),
    Reset,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Timeout {
    Session,
    PollInterval,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct AddedPartitions {
    pub at: Wall,
    pub topic: Name,
    /// The topic's number of partitions since then.
    pub count: usize,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum AttemptOutcome {
    Pending,
    Helped,
    DidNotHelp(Failure),
}

/// What shows that an attempt did not help.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Failure {
    /// The group is as late as before, and no faster.
    NoGain,
    MissedForecast(Arc<MissedForecast>),
    /// Members have left this often under the new timeout.
    StillLeaving(usize),
}

impl AttemptOutcome {
    /// Its name in JSON.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Helped => "helped",
            Self::DidNotHelp(_) => "did_not_help",
        }
    }

    /// `None` while it is pending.
    pub(crate) fn words(&self) -> Option<&'static str> {
        match self {
            Self::Pending => None,
            Self::Helped => Some("helped"),
            Self::DidNotHelp(_) => Some("did not help"),
        }
    }
}

impl Attempt {
    pub(crate) fn has_failed(&self) -> bool {
        matches!(self.outcome, AttemptOutcome::DidNotHelp(_))
    }

    pub(crate) fn change(&self) -> Option<&Change> {
        if let Step::Members(change) = &self.step { Some(change) } else { None }
    }
}

impl Step {
    /// Whether the step can cure the cause that the advice names. If not, it is no news that it did not help.
    pub(super) fn could_cure(&self, cause: &Advice) -> bool {
        use catalog::{
            BROKER_TROUBLE, CRASH_LOOP, HOT_PARTITION, MORE_MEMBERS, NO_INPUT, NO_LEADER, OPEN_TRANSACTION,
            PARTITION_LEFT_BEHIND, SILENT_MEMBERS, SKEWED_LAG, STUCK_RECORD,
        };
        // A step that could have cured either of two suspects tells the user something about them.
        let causes = match cause.suspect() {
            Some(suspect) => [suspect, cause.found.alternative.unwrap_or(suspect)],
            None => [cause.remedy; 2],
        };
        let is_one_of =
            |remedies: &[super::Remedy]| causes.iter().all(|cause| remedies.iter().any(|remedy| remedy.name == *cause));
        let is_stop = is_one_of(&[STUCK_RECORD, PARTITION_LEFT_BEHIND, SILENT_MEMBERS, CRASH_LOOP]);
        match self {
            _ if is_one_of(&[NO_LEADER, NO_INPUT, OPEN_TRANSACTION, BROKER_TROUBLE]) => false,
            // A new version can mend anything in the consumers.
            Self::Members(change) if change.replaces_all_members() || change.members.0 == 0 => true,
            Self::Members(change) if change.replaced > 0 => {
                change.members.1 > change.members.0 || !is_one_of(&[MORE_MEMBERS, SKEWED_LAG, HOT_PARTITION])
            }
            Self::Members(_) | Self::Partitions(_) => !is_stop,
            Self::Timeout { .. } | Self::Reset => true,
        }
    }
}

impl Timeout {
    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::Session => "session timeout",
            Self::PollInterval => "poll interval",
        }
    }

    /// Its value for a member that has left.
    pub(super) fn of_departure(self, why: &DepartureEvidence) -> Option<Duration> {
        if self == Self::Session { why.session_timeout } else { why.rebalance_timeout }
    }

    /// Whether a member may have left by exceeding it.
    fn explains(self, cause: DepartureCause) -> bool {
        cause == DepartureCause::CrashedOrSlowPoll
            || if self == Self::Session { cause == DepartureCause::Crashed } else { cause.is_eviction() }
    }
}

/// The number of partitions in each topic of a group, and when they rose, for as long as it has an incident.
#[derive(Debug, Clone, Default)]
pub(super) struct PartitionCounts {
    counts: Vec<(Name, usize)>,
    pub added: Vec<AddedPartitions>,
}

impl PartitionCounts {
    pub(super) fn observe(&mut self, group: &ObservedGroup, has_incident: bool, now: Wall) {
        if !has_incident {
            *self = Self::default();
            return;
        }
        for rows in group.partitions.chunk_by(|a, b| a.topic == b.topic) {
            let (topic, count) = (&rows[0].topic, rows.len());
            match self.counts.binary_search_by(|(known, _)| known.cmp(topic)) {
                Ok(index) if count > self.counts[index].1 => {
                    self.counts[index].1 = count;
                    // Rows with a commit are only those that a new collector had not read yet.
                    if rows[count - 1].commit.is_none() {
                        self.added.push(AddedPartitions { at: now, topic: topic.clone(), count });
                    }
                }
                Ok(_) => {}
                Err(index) => self.counts.insert(index, (topic.clone(), count)),
            }
        }
    }
}

impl ExplainedGroup {
    /// The attempts to cure the group, oldest first.
    pub(crate) fn attempts(&self) -> &[Attempt] {
        self.cache.attempts.get_or_init(|| {
            let (now, monotonic_now) = self.advice_context.as_ref().map_or_default(|it| (it.now, it.monotonic_now));
            let timeouts =
                [Timeout::Session, Timeout::PollInterval].into_iter().flat_map(|kind| self.raises_of(kind, now));
            let partitions = self.added_partitions.iter().map(|added| {
                let is_unread = |row: &PartitionView| row.topic == added.topic && row.owner.is_none();
                let outcome = if self.partitions.iter().any(is_unread) {
                    AttemptOutcome::Pending
                } else {
                    self.outcome_since(added.at, now)
                };
                Attempt { at: added.at, step: Step::Partitions(added.clone()), outcome }
            });
            let opened = self.incident().map(|incident| now.minus(monotonic_now.since(incident.began)));
            let resets = self.rebalances.side.iter().filter(|event| opened.is_some_and(|opened| event.wall > opened));
            let resets =
                resets.filter(|event| matches!(event.what, GroupEventKind::Skipped { cause: SkipCause::Reset, .. }));
            let resets = resets.map(|event| Attempt {
                at: event.wall,
                step: Step::Reset,
                outcome: self.outcome_since(event.wall, now),
            });
            let mut attempts: Vec<Attempt> =
                self.changes_of_members(now).chain(timeouts).chain(partitions).chain(resets).collect();
            attempts.sort_by_key(|attempt| attempt.at);
            attempts
        })
    }

    /// False for an attempt that failed, but could not have cured the group's cause anyway.
    pub(crate) fn is_outcome_telling(&self, attempt: &Attempt) -> bool {
        attempt.outcome != AttemptOutcome::DidNotHelp(Failure::NoGain)
            || self.root_cause_advice().is_none_or(|cause| attempt.step.could_cure(cause))
    }

    /// Whether the group's records are no longer late, or it gains on them.
    fn has_turned(&self) -> bool {
        self.judgement.severity > Severity::Warn || self.judgement.verdict == Verdict::CatchingUp
    }

    /// The outcome of a step that has no measure of its own. A rebalance that followed it delays its effect.
    fn outcome_since(&self, at: Wall, now: Wall) -> AttemptOutcome {
        let next_rebalance =
            self.rebalances.list.iter().rev().map(|rebalance| rebalance.ended).find(|ended| *ended >= at);
        match now.since(next_rebalance.unwrap_or(at)) {
            _ if self.has_turned() => AttemptOutcome::Helped,
            ago if ago < PATIENCE => AttemptOutcome::Pending,
            _ => AttemptOutcome::DidNotHelp(Failure::NoGain),
        }
    }

    fn changes_of_members(&self, now: Wall) -> impl Iterator<Item = Attempt> {
        self.changes.iter().enumerate().filter_map(move |(index, change)| {
            let outcome = self.outcome_of(change, index + 1 == self.changes.len(), now)?;
            Some(Attempt { at: change.began, step: Step::Members(change.clone()), outcome })
        })
    }

    /// `None` if the change was no attempt at a cure.
    fn outcome_of(&self, change: &Change, is_last: bool, now: Wall) -> Option<AttemptOutcome> {
        // Members that went may have crashed. Nothing shows that anyone meant that as a cure.
        let is_loss = change.members.1 < change.members.0 && change.assignor.is_none() && !change.is_deployment();
        let is_recent = now.since(change.ended) < PATIENCE;
        if is_last
            && is_recent
            && change.is_in_open_incident
            && self.has_effect(change)
            && self.is_effect_unclear(change)
        {
            return Some(AttemptOutcome::Pending);
        }
        Some(match self.last_missed_forecast.as_ref().filter(|_| is_last) {
            Some(missed) => AttemptOutcome::DidNotHelp(Failure::MissedForecast(Arc::clone(missed))),
            None if !change.is_in_open_incident => return None,
            None if change.has_raised_consume_rate() => AttemptOutcome::Helped,
            None if is_loss => return None,
            None if is_last && self.has_turned() => AttemptOutcome::Helped,
            None if is_recent && change.after.is_none() => AttemptOutcome::Pending,
            None => AttemptOutcome::DidNotHelp(Failure::NoGain),
        })
    }

    /// New members without partitions change nothing, and fewer members are no reason to wait.
    fn has_effect(&self, change: &Change) -> bool {
        change.members.1 >= change.members.0
            && (change.replaced > 0 || change.assignor.is_some() || self.owner_counts_if_increased(change).is_some())
    }

    /// Whether the group neither drains in time since `change`, nor is seen to need another step.
    fn is_effect_unclear(&self, change: &Change) -> bool {
        let is_too_slow =
            self.advice_context.as_ref().is_some_and(|context| context.drains_too_late(self.drain_at_present_rates()));
        if self.judgement.severity > Severity::Warn || (self.has_turned() && !is_too_slow) {
            return false;
        }
        let Some(throughput) = change.after else { return true };
        let loses = |member: &MemberView| member.direction == Direction::Rising && member.drain.drain == Drain::Never;
        let holds_its_own = !self.has_turned()
            && self.last_missed_forecast.is_none()
            && self.members.iter().any(|member| matches!(member.direction, Direction::Flat | Direction::Falling))
            && !self.members.iter().any(loses);
        // Under a new assignment, each member's rates need some minutes to forget the old one. Until then they would
        // advise yet another plan, although the group gains as a whole.
        throughput > self.input_of_owned_partitions() && (change.assignor.is_some() || holds_its_own)
    }

    /// Each time that a timeout was raised after members had exceeded it.
    fn raises_of(&self, kind: Timeout, now: Wall) -> Vec<Attempt> {
        let recent = self.rebalances.list.iter().rev().filter(|rebalance| now.since(rebalance.ended) < TIMEOUT_MEMORY);
        let departures =
            recent.flat_map(|rebalance| rebalance.gone.list.iter().map(|gone| (rebalance.ended, &gone.why)));
        let exceeded = departures.filter(|(_, why)| kind.explains(why.verdict));
        let exceeded: Vec<(Wall, Duration)> =
            exceeded.filter_map(|(at, why)| Some((at, kind.of_departure(why)?))).collect();
        let series: Vec<&[(Wall, Duration)]> = exceeded.chunk_by(|a, b| a.1 == b.1).collect();
        let raise = |(index, before): (usize, &&[(Wall, Duration)])| {
            let (last_departure, from) = *before.last()?;
            let after = series.get(index + 1).copied().unwrap_or_default();
            let to =
                after.first().map(|(_, timeout)| *timeout).or_else(|| self.timeout(kind)).filter(|to| *to > from)?;
            let rollout = self.rebalances.list.iter().rev().find(|it| it.began > last_departure && it.joined.count > 0);
            let at = rollout.map_or(last_departure, |rebalance| rebalance.began);
            let outcome = match after.chunk_by(|a, b| a.0 == b.0).count() {
                left if left >= DEPARTURES_TO_REFUTE_TIMEOUT => AttemptOutcome::DidNotHelp(Failure::StillLeaving(left)),
                0 if now.since(at) >= PATIENCE.max(to + COMPLETE) => AttemptOutcome::Helped,
                _ => AttemptOutcome::Pending,
            };
            Some(Attempt { at, step: Step::Timeout { kind, from, to }, outcome })
        };
        series.iter().enumerate().filter_map(raise).collect()
    }

    /// The shortest such timeout that a member has now.
    pub(super) fn timeout(&self, kind: Timeout) -> Option<Duration> {
        let of =
            |log: &MemberLog| if kind == Timeout::Session { log.session_timeout_ms } else { log.rebalance_timeout_ms };
        let of_members = self.members.iter().filter_map(|member| of(member.log.as_ref()?)?.try_into().ok()).min();
        let configured = || {
            let mut configs = self.configs.iter().flatten().filter(|_| kind == Timeout::Session);
            configs.find(|(key, _)| key.raw().ends_with(".session.timeout.ms"))?.1.raw().parse().ok()
        };
        of_members.or_else(configured).map(Duration::from_millis)
    }

    /// The last time that this timeout was raised: its new value, and what came of that.
    pub(super) fn last_raise_of(&self, wanted: Timeout) -> Option<(Duration, &AttemptOutcome)> {
        self.attempts().iter().rev().find_map(|attempt| match attempt.step {
            Step::Timeout { kind, to, .. } if kind == wanted => Some((to, &attempt.outcome)),
            _ => None,
        })
    }

    /// The last change of the members or the assignor, if it has missed its forecast.
    pub(crate) fn missed_forecast(&self) -> Option<&MissedForecast> {
        self.attempts().iter().find_map(|attempt| match &attempt.outcome {
            AttemptOutcome::DidNotHelp(Failure::MissedForecast(missed)) => Some(&**missed),
            _ => None,
        })
    }

    /// Whether the group's last change added members, and the throughput did not rise as forecast.
    pub(crate) fn was_last_scale_out_ineffective(&self) -> bool {
        self.missed_forecast().is_some_and(|missed| missed.was_scale_out_ineffective)
    }

    /// The group's assignor, if all members were replaced during the incident, and that changed nothing. A user who follows
    /// the advice to switch sees this if the application sets the assignor itself.
    pub(super) fn assignor_that_outlasted_deployment(&self) -> Option<&Name> {
        let changes =
            self.attempts().iter().rev().filter_map(|attempt| Some((attempt.change()?, attempt.has_failed())));
        let was_in_vain = changes.take_while(|(change, _)| change.assignor.is_none()).any(|(change, has_failed)| {
            has_failed && change.replaces_all_members() && change.members.0 == change.members.1
        });
        if was_in_vain { self.assignor.as_ref() } else { None }
    }

    /// Whether added partitions have their owners, and did not help.
    pub(super) fn were_partitions_added_in_vain(&self) -> bool {
        self.attempts().iter().any(|attempt| matches!(attempt.step, Step::Partitions(_)) && attempt.has_failed())
    }
}
