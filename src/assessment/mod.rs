//! How bad it is. [`assess`] decides that once for each group and poll, in the steps of docs/reference/health-rules.md. No other file
//! sets a group's severity: rules rate single findings, and screens, alerts and advice read the result.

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
use crate::verdict::{Distance, Finding, JudgedAt, Judgement, Readers, Reason, Remark, Unresolved};
use crate::view::{GroupView, PartitionView};
use excuse::{Claim, Excuses, Terms, set_aside};
pub(crate) use excuse::{Excuse, Granted};
use input::InputSilence;
pub(crate) use lateness::{Lateness, Trend, Waiting};
use own_limit::OwnLimit;
use own_limit::mark_late_rows;

/// The moment of an assessment, and the settings and logs that all groups share.
#[derive(Clone, Copy)]
pub(crate) struct Conditions<'a> {
    pub now: At,
    /// The wall clock at the stream's time 0.
    pub started: Option<Wall>,
    /// This is a moment before lagtop watched.
    pub is_past: bool,
    pub drain_within: Duration,
    pub rules: &'a RuleBook,
    pub logs: &'a Logs,
}

/// What an assessment carries from one poll of a group to the next.
pub(crate) struct Remembered<'a> {
    pub incidents: &'a mut Incidents,
    pub last_input: &'a mut Option<LastInput>,
    /// The severity and the verdict when the lags were last fresh.
    pub fresh_rank: &'a mut Option<(Severity, Verdict)>,
    /// The incident that was open when the process before this one ended.
    pub resumed_incident: Option<SavedIncident>,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Assessment {
    /// The index of the partition that is worst off. The limit and the lateness are its.
    pub partition: Option<usize>,
    pub limit: Limit,
    pub lateness: Lateness,
    pub excuses: Excuses,
    /// When a drain was due that it did not finish.
    pub overdue_drain: Option<At>,
    /// The indexes of the partitions that make it miss its own limit.
    pub beyond_own_limit: Box<[usize]>,
    /// What waits in partitions without a commit. That is in no lag, but counts against the limits of `check`.
    pub uncommitted: Option<Waiting>,
    pub ground: Ground,
    /// One of its topics receives nothing any more, whether or not that decides.
    pub input_stop: Option<Arc<InputStop>>,
    /// Its severity and verdict when its lags were last fresh.
    pub fresh_rank: Option<(Severity, Verdict)>,
}

/// What a group's severity rests on.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Ground {
    /// The gravest finding about it or its partitions.
    #[default]
    Finding,
    /// It is beyond the limit that the user gave it, and will not be on time within `--drain-within`.
    OwnLimit,
    /// It cannot be judged now, and an incident has been open for this long.
    OpenIncident(Duration),
    /// Its input is, or may be, silent for longer than its `max-silence`.
    Silence(InputSilence),
    NoTrend,
    /// It catches up, but is not known to be done within this time.
    SlowDrain(Duration),
    /// The partition with this index is late and has no excuse, although no rule objects.
    Unexcused(usize),
    /// It is on time, but only just, and not for long. Its incident has been open for this long.
    Unrecovered(Duration),
    /// It has no members, and a partition has records but no commit. Nothing shows whether they were meant to be read.
    Uncommitted,
    /// A topic is under `min.insync.replicas`.
    Starved,
    /// A busy topic has received nothing for this long.
    InputStopped(Duration),
    FallingBehind,
}

impl Assessment {
    /// For how long there was no input, if that is the ground.
    pub(crate) fn silence(&self) -> Option<Duration> {
        match self.ground {
            Ground::Silence(InputSilence { lasting, .. }) | Ground::InputStopped(lasting) => Some(lasting),
            _ => None,
        }
    }
}

impl GroupView {
    /// A released struct gets no new field, so it is kept beside the advice.
    pub(crate) fn assessment(&self) -> &Assessment {
        &self.lazy_advice.assessment
    }

    /// Why its late records are no warning. Beside trouble, an excuse would only confuse.
    pub(crate) fn excuses(&self) -> &[Granted] {
        if self.judgement.severity > Severity::Warn { &self.assessment().excuses.granted } else { &[] }
    }

    /// The excuse of its oldest records.
    pub(crate) fn main_excuse(&self) -> Option<&Granted> {
        self.excuses().iter().max_by_key(|granted| granted.waiting.age.at_least())
    }

    /// That excuse, if the first finding would call the group fine without a word about the records that wait.
    pub(crate) fn excuse_instead_of_lead(&self) -> Option<&Granted> {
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

/// Assesses a group whose partitions have their findings, and gives it its judgement.
pub(crate) fn assess(
    group: &mut GroupView,
    evidence: &[PartitionEvidence],
    at: JudgedAt,
    memory: &mut Remembered<'_>,
    conditions: &Conditions<'_>,
) {
    // 1 and 2. The limit in force, and whether records are late. Each partition has the limit for its kind of wait.
    let (now, drain_within) = (conditions.now, conditions.drain_within);
    let lateness_of = |index: usize| {
        Lateness::of(&group.partitions[index], &evidence[index], evidence[index].limit.time(), group.thresholds.lag)
    };
    let partition = (0..evidence.len()).max_by_key(|index| (lateness_of(*index), evidence[*index].time_lag.at_least()));
    let limit = partition.map_or_else(|| conditions.rules.of(&group.id).limit(), |index| evidence[index].limit);
    let lateness = partition.map(lateness_of).unwrap_or_default();
    memory.incidents.spell.follow(timeliness(group, evidence), now);
    let backlog = whole_backlog(group);
    let drain = Claim::until(Excuse::Drain, memory.incidents.spell.drain_deadline(backlog, drain_within, now));
    let excuses = Excuses::of(group, evidence, Terms { now, drain_within, drain });

    // 3. The severity. The user's own limit comes first, and makes each late partition critical.
    let own_limit = OwnLimit::of(group, evidence, drain, now);
    let drains_to_own_limit = own_limit == OwnLimit::Promised;
    let beyond_own_limit = if let OwnLimit::Missed(late) = own_limit { late } else { Box::default() };
    mark_late_rows(group, &beyond_own_limit);
    // A partition's earlier trouble stays until something shows a recovery.
    findings::carry_unresolved(group, evidence, memory.incidents, conditions.now);
    let findings = findings::judge_members(group, at);
    drain_times::finish(group, findings.verdict);
    // Logs and replicas are only known as they are now.
    let is_present = !conditions.is_past;
    let input_stop = is_present.then(|| input::stop(group, conditions)).flatten().map(Arc::new);
    let has_readers = at.membership.count > 0 || (group.simple && findings.verdict == Verdict::Ok);
    let signs = Signs {
        findings: &findings,
        excuses: &excuses,
        misses_own_limit: !beyond_own_limit.is_empty(),
        silence: is_present.then(|| input::follow_silence(group, memory, conditions)).flatten(),
        input_stop: input_stop.as_deref().filter(|_| has_readers),
        is_starved: is_present && has_readers && group.problems.iter().any(|problem| problem.starved_topic().is_some()),
        incidents: memory.incidents,
    };
    let (severity, verdict, ground) = signs.decide(group, conditions);
    // A drain is promised only when it spares the group something, or its time would run out during a page.
    let is_promised =
        (drains_to_own_limit && severity > Severity::Critical) || (excuses.has_drain() && severity > Severity::Warn);
    memory.incidents.spell.follow_drain(backlog, if is_promised { drain.deadline } else { None });

    group.judgement = ground.word(severity, verdict, findings, group);
    if severity > Severity::Warn && !excuses.granted.is_empty() {
        // Events and JSON quote the findings, and this one speaks only for the other partitions.
        group.judgement.reasons.retain(|finding| finding.reason != Distance::CaughtUp.into());
    }
    if group.totals.stale == 0 || group.totals.has_known() {
        *memory.fresh_rank = Some((severity, verdict));
    }
    group.lazy_advice.assessment = Assessment {
        partition,
        limit,
        lateness,
        excuses,
        overdue_drain: if drain.holds_at(now) { None } else { drain.deadline },
        beyond_own_limit,
        uncommitted: uncommitted(group, evidence),
        ground,
        input_stop,
        fresh_rank: *memory.fresh_rank,
    };
}

/// How the partitions that someone is meant to read stand against their limits.
fn timeliness(group: &GroupView, evidence: &[PartitionEvidence]) -> Timeliness {
    let of_partition = |(row, evidence): (&PartitionView, &PartitionEvidence)| {
        let (limit, most) = (evidence.limit.time(), group.thresholds.lag);
        match Lateness::of(row, evidence, limit / 2, most.map(|most| most / 2)) {
            Lateness::NothingWaits | Lateness::OnTime => Timeliness::CaughtUp,
            _ if set_aside(group, row).is_some() => Timeliness::CaughtUp,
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
    let at_best = if is_whole(group) { Timeliness::CaughtUp } else { Timeliness::Unknown };
    group.partitions.iter().zip(evidence).map(of_partition).fold(at_best, Timeliness::max)
}

/// Whether the commits and the log ends of all its partitions were read.
fn is_whole(group: &GroupView) -> bool {
    group.progress_read && !group.totals.at_least()
}

/// A partition that cannot be read must not pass for a new low.
fn whole_backlog(group: &GroupView) -> Option<u64> {
    if is_whole(group) { group.totals.behind()?.try_into().ok() } else { None }
}

fn uncommitted(group: &GroupView, evidence: &[PartitionEvidence]) -> Option<Waiting> {
    let rows = group.partitions.iter().zip(evidence);
    let counted = rows.filter(|(row, evidence)| evidence.uncommitted > 0 && set_aside(group, row).is_none());
    counted.map(|(_, evidence)| Waiting::of(evidence)).reduce(Waiting::and)
}

/// What the severity follows from.
struct Signs<'a> {
    /// What the rules found, with the rank of the gravest finding.
    findings: &'a Judgement,
    excuses: &'a Excuses,
    misses_own_limit: bool,
    silence: Option<InputSilence>,
    input_stop: Option<&'a InputStop>,
    is_starved: bool,
    incidents: &'a Incidents,
}

impl Signs<'_> {
    /// The first ground that holds. The gravest come first, so none needs to correct another.
    fn decide(&self, group: &GroupView, conditions: &Conditions<'_>) -> (Severity, Verdict, Ground) {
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
        // That a coordinator or lagtop restarts must not resolve a page.
        let is_unread = self.findings.is_unread() && !group.totals.has_known();
        if verdict == Verdict::Unknown
            && let Some(open) = self.incidents.open()
            && let Some(severity) = self.incidents.unresolved_severity(is_unread)
            && severity < found
        {
            return (severity, verdict, Ground::OpenIncident(conditions.now.since(open.began)));
        }
        // A group that is late lags until something shows that it drains.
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
        // Kafka holds the high watermark of such a topic: consumers get nothing, and look caught up.
        if self.is_starved {
            return (Severity::Warn, Verdict::Unknown, Ground::Starved);
        }
        if verdict == Verdict::Empty && group.partitions.iter().any(may_be_unread) {
            return (Severity::Unknown, Verdict::Unknown, Ground::Uncommitted);
        }
        if verdict != Verdict::Ok {
            return (found, verdict, Ground::Finding);
        }
        if let Some(open) = self.incidents.awaiting_recovery() {
            return (Severity::Warn, Verdict::Lagging, Ground::Unrecovered(conditions.now.since(open.began)));
        }
        // Records that wait for a healthy group are young. Without any, `max-silence` may have passed before lagtop looked.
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

fn may_be_unread(row: &PartitionView) -> bool {
    matches!(row.lag, PartitionLag::NoCommit { held: Some(1..) }) && row.signs.dormancy.is_none()
}

impl Ground {
    /// The released form of a decision: the findings, with this ground among them.
    fn word(self, severity: Severity, verdict: Verdict, findings: Judgement, group: &GroupView) -> Judgement {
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
