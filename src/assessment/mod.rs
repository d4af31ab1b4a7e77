//! How bad is it? [`assess`] decides a group's severity once per poll, in steps 1 to 3 of
//! docs/reference/health-rules.md. No other module sets that severity: the rules in [`crate::verdict`] rate single
//! findings, and screens, alerts and advice read the result.
//!
//! | entry | what it decides |
//! | --- | --- |
//! | this file | the group's severity, and the [`Ground`] for it |
//! | [`findings`] | what the verdict rules find in each partition and member |
//! | [`lateness`] | whether unread records exceed a limit |
//! | [`excuse`] | whether late records are acceptable, and until when |
//! | [`own_limit`] | whether the group misses a limit that the user set for it |
//! | [`input`] | whether the group's topics still receive records |
//! | [`drain_times`] | the lag trends, and which drain times are reliable enough to show |
//!
//! # Example
//!
//! The oldest unread record of orders-3 is 5 minutes old. The default limit is 1 minute, so the partition is late.
//! Its consumer is catching up, and the rules rate that below a warning. If the backlog will be gone in 10 minutes,
//! which is within the default `--drain-within` of 30 minutes, the partition gets [`Excuse::Drain`] with a deadline
//! 30 minutes from now. If the backlog needs 45 minutes, or outlasts the deadline, the partition has no excuse, and the
//! group is a warning on the ground [`Ground::SlowDrain`].

pub(crate) mod drain_times;
mod excuse;
pub(crate) mod findings;
mod input;
mod lateness;
mod own_limit;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use crate::evidence::learned::saved::{LastInput, SavedIncident};
use crate::evidence::limits::rule_book::RuleBook;
use crate::evidence::logs::Logs;
use crate::evidence::logs::inflow::InputStop;
use crate::evidence::{Limit, PartitionEvidence, PartitionLag};
use crate::model::{At, Wall};
use crate::rank::{Severity, Verdict};
use crate::verdict::incident::{Incidents, Timeliness};
use crate::verdict::{Distance, Finding, Judgement, JudgementContext, Readers, Reason, Remark, Unresolved};
use crate::view::{GroupView, PartitionView};
pub(crate) use excuse::{Excuse, GrantedExcuse};
use excuse::{ExcuseClaim, ExcuseContext, Excuses, excuse_if_unused};
use input::InputSilence;
pub(crate) use lateness::{Lateness, Trend, Waiting};
use own_limit::{OwnLimitStatus, mark_late_rows};

/// The time at which groups are assessed, and the settings and partition log histories that all groups share.
#[derive(Clone, Copy)]
pub(crate) struct AssessmentContext<'a> {
    pub now: At,
    /// The wall-clock time at which monitoring began, which is time 0 of [`At`].
    pub started: Option<Wall>,
    /// The assessed moment lies before lagtop started, and was reconstructed from historical commits.
    pub is_past: bool,
    /// The `--drain-within` setting: how soon a backlog must be gone to be excused.
    pub drain_within: Duration,
    pub rules: &'a RuleBook,
    pub logs: &'a Logs,
}

/// The state of one group that an assessment reads and updates, and that the monitor keeps between polls.
pub(crate) struct AssessmentMemory<'a> {
    pub incidents: &'a mut Incidents,
    pub last_input: &'a mut Option<LastInput>,
    /// The group's severity and verdict in the last poll whose lags were not stale.
    pub last_rank_with_fresh_lags: &'a mut Option<(Severity, Verdict)>,
    /// The incident that was open when the previous lagtop process ended, from the state file.
    pub resumed_incident: Option<SavedIncident>,
}

/// The reasoning behind a group's severity in one poll.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Assessment {
    /// The index of the partition that is most late. `limit` and `lateness` describe this partition.
    pub partition: Option<usize>,
    pub limit: Limit,
    pub lateness: Lateness,
    pub excuses: Excuses,
    /// The deadline by which the backlog should have drained, if that deadline has passed.
    pub overdue_drain: Option<At>,
    /// The indexes of the partitions that exceed the limit which the user set for this group.
    pub beyond_own_limit: Box<[usize]>,
    /// The unread records in partitions without a commit. No lag includes them, but `lagtop check` counts them.
    pub uncommitted: Option<Waiting>,
    pub ground: Ground,
    /// Set if one of the group's topics stopped receiving records, even if that did not decide the severity.
    pub input_stop: Option<Arc<InputStop>>,
    /// The group's severity and verdict in the last poll whose lags were not stale.
    pub last_rank_with_fresh_lags: Option<(Severity, Verdict)>,
}

/// The reason that decided a group's severity.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Ground {
    /// The most severe finding of the rules about the group or its partitions.
    #[default]
    Finding,
    /// The group exceeds the limit that the user set for it, and will not be on time within `--drain-within`.
    OwnLimit,
    /// The group cannot be judged now, so it keeps the severity of an incident that has been open for this long.
    OpenIncident(Duration),
    /// The group's topics have (or may have) received no record for longer than its `max-silence`.
    Silence(InputSilence),
    /// The group is late, and there are too few samples to show whether its backlog drains.
    NoTrend,
    /// The group is catching up, but is not known to finish within this time.
    SlowDrain(Duration),
    /// The partition with this index is late and has no excuse, although no rule raised a warning.
    Unexcused(usize),
    /// The group is back within its lag limit, but not yet clearly or long enough to close its incident. The value is
    /// the age of the incident.
    Unrecovered(Duration),
    /// The group has no members, and a partition has records but no commit. The records may or may not be meant for the
    /// group.
    Uncommitted,
    /// A topic has fewer in-sync replicas than `min.insync.replicas`, so its consumers get no new records.
    Starved,
    /// A busy topic has received nothing for this long.
    InputStopped(Duration),
    /// No record is late yet, but the group receives more than it reads.
    FallingBehind,
}

impl Assessment {
    /// How long the group's topics have received no record, if that silence decided the severity.
    pub(crate) fn silence(&self) -> Option<Duration> {
        match self.ground {
            Ground::Silence(InputSilence { lasting, .. }) | Ground::InputStopped(lasting) => Some(lasting),
            _ => None,
        }
    }
}

impl GroupView {
    /// The reasons why the group's late records raise no warning. Empty if the group is a warning or critical anyway.
    pub(crate) fn excuses(&self) -> &[GrantedExcuse] {
        if self.judgement.severity > Severity::Warn { &self.assessment().excuses.granted } else { &[] }
    }

    /// The reason why the group's oldest unread record raises no warning, although it is late.
    pub(crate) fn main_excuse(&self) -> Option<&GrantedExcuse> {
        self.excuses().iter().max_by_key(|granted| granted.waiting.age.at_least())
    }

    /// The reason why the group's late records are accepted, if a summary should show it. That is the case when the
    /// first finding would call the group fine without mentioning those records.
    pub(crate) fn excuse_replacing_first_finding(&self) -> Option<&GrantedExcuse> {
        let hides_wait = match self.judgement.lead()?.reason {
            Reason::Distance(Distance::CaughtUp | Distance::InFlight { .. } | Distance::Within { .. })
            | Reason::Uncommitted(_)
            | Reason::Unreadable(_)
            | Reason::Unused(_)
            | Reason::Readers(Readers::Standalone) => true,
            Reason::Readers(Readers::NoMembers { lag, .. }) => lag.count == 0,
            _ => false,
        };
        if hides_wait { self.main_excuse() } else { None }
    }
}

/// Decides a group's severity and verdict, and stores them in the view. [`findings::begin`] must have run first.
pub(crate) fn assess(
    group: &mut GroupView,
    evidence: &[PartitionEvidence],
    at: JudgementContext,
    memory: &mut AssessmentMemory<'_>,
    conditions: &AssessmentContext<'_>,
) {
    // Steps 1 and 2 of health-rules.md: the limit, and whether records are late. Each partition has its own limit.
    let (now, drain_within) = (conditions.now, conditions.drain_within);
    let lateness_of = |index: usize| {
        Lateness::of(&group.partitions[index], &evidence[index], evidence[index].limit.time(), group.thresholds.lag)
    };
    let partition = (0..evidence.len()).max_by_key(|index| (lateness_of(*index), evidence[*index].time_lag.at_least()));
    let limit = partition.map_or_else(|| conditions.rules.of(&group.id).limit(), |index| evidence[index].limit);
    let lateness = partition.map(lateness_of).unwrap_or_default();
    memory.incidents.spell.follow(timeliness(group, evidence), now);
    let backlog = total_backlog_if_complete(group);
    let drain = ExcuseClaim::until(Excuse::Drain, memory.incidents.spell.drain_deadline(backlog, drain_within, now));
    let excuses = Excuses::of(group, evidence, ExcuseContext { now, drain_within, drain });

    // Step 3: the severity. A limit that the user set comes first, and makes each late partition critical.
    let own_limit = OwnLimitStatus::of(group, evidence, drain, now);
    let drains_to_own_limit = own_limit == OwnLimitStatus::DrainsInTime;
    let beyond_own_limit = if let OwnLimitStatus::Missed(late) = own_limit { late } else { Box::default() };
    mark_late_rows(group, &beyond_own_limit);
    // A partition's earlier trouble stays until something shows a recovery.
    findings::carry_over_unresolved_problems(group, evidence, memory.incidents, conditions.now);
    let findings = findings::judge_members(group, at);
    drain_times::finish(group, findings.verdict);
    // The state of logs and replicas is known only for the present.
    let is_present = !conditions.is_past;
    let input_stop = if is_present { input::busiest_stopped_topic(group, conditions).map(Arc::new) } else { None };
    let has_readers = at.membership.count > 0 || (group.simple && findings.verdict == Verdict::Ok);
    let signs = SeverityInputs {
        findings: &findings,
        excuses: &excuses,
        misses_own_limit: !beyond_own_limit.is_empty(),
        silence: if is_present { input::track_input_silence(group, memory, conditions) } else { None },
        input_stop: if has_readers { input_stop.as_deref() } else { None },
        has_topic_under_min_isr: is_present
            && has_readers
            && group.problems.iter().any(|problem| problem.starved_topic().is_some()),
        incidents: memory.incidents,
    };
    let (severity, verdict, ground) = signs.decide(group, conditions);
    // The drain deadline starts only when it lowers the severity. Otherwise it could run out while the group pages.
    let is_promised = (drains_to_own_limit && severity > Severity::Critical)
        || (excuses.has_drain_excuse() && severity > Severity::Warn);
    memory.incidents.spell.update_drain_deadline(backlog, if is_promised { drain.deadline } else { None });

    group.judgement = ground.to_judgement(severity, verdict, findings, group);
    if severity > Severity::Warn && !excuses.granted.is_empty() {
        // Events and JSON quote the findings, and this one speaks only for the other partitions.
        group.judgement.reasons.retain(|finding| finding.reason != Distance::CaughtUp.into());
    }
    if group.totals.stale == 0 || group.totals.has_known() {
        *memory.last_rank_with_fresh_lags = Some((severity, verdict));
    }
    group.lazy_advice.assessment = Assessment {
        partition,
        limit,
        lateness,
        excuses,
        overdue_drain: if drain.holds_at(now) { None } else { drain.deadline },
        beyond_own_limit,
        uncommitted: records_without_commit(group, evidence),
        ground,
        input_stop,
        last_rank_with_fresh_lags: *memory.last_rank_with_fresh_lags,
    };
}

/// Rates each partition that is still in use as caught up, on time, unknown or late, and returns the worst rating. That
/// rating decides when an incident closes.
fn timeliness(group: &GroupView, evidence: &[PartitionEvidence]) -> Timeliness {
    let of_partition = |(row, evidence): (&PartitionView, &PartitionEvidence)| {
        let (limit, most) = (evidence.limit.time(), group.thresholds.lag);
        match Lateness::of(row, evidence, limit / 2, most.map(|most| most / 2)) {
            Lateness::NothingWaits | Lateness::OnTime => Timeliness::CaughtUp,
            _ if excuse_if_unused(group, row).is_some() => Timeliness::CaughtUp,
            _ => match Lateness::of(row, evidence, limit, most) {
                Lateness::Late(_) => Timeliness::Late,
                // After a restart, records that are hours old may only be known to be seconds old.
                Lateness::Estimated | Lateness::Unknown if row.lag.records().is_some() => Timeliness::Unknown,
                // A sink is past half its limit in every cycle.
                _ if row.rates.in_flight && row.rates.awaits_commit => Timeliness::CaughtUp,
                _ => Timeliness::OnTime,
            },
        }
    };
    let at_best = if are_all_offsets_read(group) { Timeliness::CaughtUp } else { Timeliness::Unknown };
    group.partitions.iter().zip(evidence).map(of_partition).fold(at_best, Timeliness::max)
}

/// Whether the committed offsets and log end offsets of all the group's partitions were read.
fn are_all_offsets_read(group: &GroupView) -> bool {
    group.progress_read && !group.totals.at_least()
}

/// The group's total backlog in records. `None` if a partition could not be read, because a partial sum would look like
/// progress.
fn total_backlog_if_complete(group: &GroupView) -> Option<u64> {
    if are_all_offsets_read(group) { group.totals.behind()?.try_into().ok() } else { None }
}

/// The unread records in partitions without a commit, except in abandoned topics and dormant groups.
fn records_without_commit(group: &GroupView, evidence: &[PartitionEvidence]) -> Option<Waiting> {
    let rows = group.partitions.iter().zip(evidence);
    let counted = rows.filter(|(row, evidence)| evidence.uncommitted > 0 && excuse_if_unused(group, row).is_none());
    counted.map(|(_, evidence)| Waiting::of(evidence)).reduce(Waiting::combine)
}

/// The facts from which [`Self::decide`] derives a group's severity.
struct SeverityInputs<'a> {
    /// The findings of the rules, with the severity and verdict of the most severe finding.
    findings: &'a Judgement,
    excuses: &'a Excuses,
    misses_own_limit: bool,
    silence: Option<InputSilence>,
    input_stop: Option<&'a InputStop>,
    has_topic_under_min_isr: bool,
    incidents: &'a Incidents,
}

impl SeverityInputs<'_> {
    /// Returns the group's severity, its verdict and the reason for them. The most severe reasons are checked first.
    fn decide(&self, group: &GroupView, conditions: &AssessmentContext<'_>) -> (Severity, Verdict, Ground) {
        let (found, verdict) = self.findings.rank();
        if self.misses_own_limit {
            return (Severity::Critical, verdict, Ground::OwnLimit);
        }
        if found == Severity::Critical {
            return (found, verdict, Ground::Finding);
        }
        if let Some(silence) = self.silence.filter(|silence| silence.lasting > silence.max_silence) {
            return (Severity::Critical, Verdict::Empty, Ground::Silence(silence));
        }
        // A restart of the coordinator or of lagtop must not close an incident.
        let is_unread = self.findings.is_unread() && !group.totals.has_known();
        if verdict == Verdict::Unknown
            && let Some(open) = self.incidents.open()
            && let Some(severity) = self.incidents.unresolved_severity(is_unread)
            && severity < found
        {
            return (severity, verdict, Ground::OpenIncident(conditions.now.since(open.began)));
        }
        // A late group counts as lagging until its trend shows that the backlog drains.
        if verdict == Verdict::Unknown && self.findings.awaits_trend() {
            return (Severity::Warn, Verdict::Lagging, Ground::NoTrend);
        }
        if found == Severity::Warn {
            return (found, verdict, Ground::Finding);
        }
        if let Some(partition) = self.excuses.refused {
            return match verdict {
                Verdict::CatchingUp => (Severity::Warn, verdict, Ground::SlowDrain(conditions.drain_within)),
                _ => (Severity::Warn, verdict.min(Verdict::Lagging), Ground::Unexcused(partition)),
            };
        }
        // Kafka does not advance the high watermark of such a topic, so consumers get nothing and seem caught up.
        if self.has_topic_under_min_isr {
            return (Severity::Warn, Verdict::Unknown, Ground::Starved);
        }
        if verdict == Verdict::Empty && group.partitions.iter().any(has_records_without_commit) {
            return (Severity::Unknown, Verdict::Unknown, Ground::Uncommitted);
        }
        if verdict != Verdict::Ok {
            return (found, verdict, Ground::Finding);
        }
        if let Some(open) = self.incidents.awaiting_recovery() {
            return (Severity::Warn, Verdict::Lagging, Ground::Unrecovered(conditions.now.since(open.began)));
        }
        // A healthy group's unread records are recent. Without any, `max-silence` may have passed before lagtop
        // started.
        if let Some(silence) = self.silence.filter(|silence| silence.at_least && group.totals.lag == 0) {
            return (Severity::Unknown, Verdict::Unknown, Ground::Silence(silence));
        }
        // lagtop cannot know whether the producers are meant to pause.
        if let Some(stop) = self.input_stop {
            return (Severity::Note, verdict, Ground::InputStopped(stop.lasting));
        }
        // Nothing is late yet, but it will be. That must not look like a group that keeps up.
        if group.is_overloaded() {
            return (Severity::Note, verdict, Ground::FallingBehind);
        }
        (found, verdict, Ground::Finding)
    }
}

/// Whether a partition of a group that is not dormant has records but no committed offset.
fn has_records_without_commit(row: &PartitionView) -> bool {
    matches!(row.lag, PartitionLag::NoCommit { held: Some(1..) }) && row.signs.dormancy.is_none()
}

impl Ground {
    /// Builds the group's final [`Judgement`] with the given severity and verdict. The rules' `findings` are adjusted
    /// so that they state this reason for the severity.
    fn to_judgement(self, severity: Severity, verdict: Verdict, findings: Judgement, group: &GroupView) -> Judgement {
        let gravest = findings.rank();
        let Judgement { mut reasons, completeness, .. } = findings;
        let mut lead_with = |reason: Reason| {
            reasons.retain(|finding| finding.reason != reason);
            reasons.insert(0, Finding::new(severity, verdict, reason));
        };
        match self {
            Self::Finding | Self::OwnLimit => {}
            Self::OpenIncident(lasting) | Self::Unrecovered(lasting) => {
                lead_with(Unresolved { verdict, severity, lasting, time: group.time_lag }.into());
            }
            Self::Silence(silence) => lead_with(Remark::no_input(silence.lasting).into()),
            Self::Unexcused(index) => {
                let (time, threshold) = (group.partitions[index].time_lag, group.thresholds.time_lag);
                lead_with(Distance::Behind { time, estimate: None, threshold, growing: false }.into());
                reasons[0].partition = Some(index);
            }
            Self::Uncommitted => {
                reasons.retain(|finding| !matches!(finding.reason, Reason::Readers(_)));
                reasons.sort_by_key(|finding| finding.verdict != verdict);
                reasons.iter_mut().take(1).for_each(|lead| lead.severity = severity);
            }
            Self::Starved => lead_with(Remark::Problems { count: group.problems.len() }.into()),
            Self::InputStopped(lasting) => reasons.push(Finding::new(severity, verdict, Remark::no_input(lasting))),
            // These have no rule of their own, so the gravest findings stand for them.
            Self::NoTrend | Self::SlowDrain(_) | Self::FallingBehind => {
                for finding in &mut reasons {
                    if (finding.severity, finding.verdict) == gravest && !matches!(finding.reason, Reason::Remark(_)) {
                        (finding.severity, finding.verdict) = (severity, verdict);
                    }
                }
            }
        }
        Judgement { verdict, severity, completeness, reasons }
    }
}
