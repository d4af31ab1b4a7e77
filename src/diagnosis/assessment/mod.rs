//! How bad is it? [`assess`] decides a group's severity once per poll, by the table in
//! docs/reference/health-rules.md. No other module sets that severity: the rules in [`crate::diagnosis::verdict`] rate single
//! findings, and screens, alerts and advice read the result.
//!
//! | entry | what it decides |
//! | --- | --- |
//! | this file | the group's severity, and the [`SeverityReason`] for it |
//! | [`findings`] | what the verdict rules find in each partition and member |
//! | [`lateness`] | whether unread records exceed a limit |
//! | [`excuse`] | whether late records are acceptable, and until when |
//! | [`own_limit`] | whether the group misses a limit that the user set for it |
//! | [`late_records`] | which late records a failed recovery or the floor makes critical |
//! | [`floor`] | whether a late group gets worse, whatever the forecasts say |
//! | [`input`] | whether the group's topics still receive records |
//! | [`vanished`] | whether a critical backlog disappeared unread, as with a deleted topic |
//! | [`losses`] | how many records the group has lost, and whether it may have skipped some |
//! | [`drain_times`] | the lag trends, and which drain times are reliable enough to show |
//!
//! # Example
//!
//! The oldest unread record of orders-3 is 5 minutes old. The default limit is 1 minute, so the partition is late.
//! Its consumer is catching up, and the rules rate that below a warning. If the backlog will be gone in 10 minutes,
//! which is within the default `--drain-within` of 30 minutes, the partition gets [`LatenessExcuse::Drain`] with a
//! deadline 30 minutes from now. If the backlog needs 45 minutes, or outlasts the deadline, the partition has no
//! excuse, and the group is a warning on the ground [`SeverityReason::SlowDrain`].

pub(crate) mod drain_times;
mod excuse;
pub(crate) mod findings;
mod floor;
mod input;
mod late_records;
mod lateness;
mod losses;
mod own_limit;
#[cfg(test)]
mod tests;
mod uncommitted;
mod vanished;

use std::sync::Arc;
use std::time::Duration;

use crate::diagnosis::evidence::learned::saved::{LastProducedRecord, SavedIncident, VanishedBacklog};
use crate::diagnosis::evidence::ledger::Ledger;
use crate::diagnosis::evidence::limits::rule_book::RuleBook;
use crate::diagnosis::evidence::logs::LogHistories;
use crate::diagnosis::evidence::logs::inflow::ProducerStop;
use crate::diagnosis::evidence::recovery::{GroupBacklog, GroupPhase};
use crate::diagnosis::evidence::{HiddenTopic, NoDrain, PartitionEvidence, TimeLagLimit};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::incident::{Incidents, Timeliness};
use crate::diagnosis::verdict::{Distance, Finding, Judgement, JudgementContext, Readers, Reason, Remark, Unresolved};
use crate::diagnosis::view::{GroupView, PartitionView};
use crate::model::{At, Wall};
use excuse::{ExcuseContext, ExcuseWithDeadline, Excuses, excuse_if_abandoned_or_dormant};
pub(crate) use excuse::{GrantedExcuse, LatenessExcuse};
pub(crate) use floor::BacklogHistory;
use input::ProducerSilence;
use late_records::LateRecords;
pub(crate) use lateness::{BacklogTrend, Lateness, UnreadRecords};
use own_limit::{UserSetLimitStatus, mark_partitions_critical};
pub(crate) use vanished::VanishedBacklogs;

/// The time at which groups are assessed, and the settings and partition log histories that all groups share.
#[derive(Clone, Copy)]
pub(crate) struct AssessmentContext<'a> {
    pub now: At,
    /// The wall-clock time at which monitoring began, which is time 0 of [`At`].
    pub monitoring_started_at: Option<Wall>,
    /// The assessed moment lies before lagtop started, and was reconstructed from historical commits.
    pub is_backfilled_moment: bool,
    /// The `--drain-within` setting: how soon a backlog must be gone to be excused.
    pub drain_within: Duration,
    pub rules: &'a RuleBook,
    pub partition_logs: &'a LogHistories,
}

/// The state of one group that an assessment reads and updates, and that the monitor keeps between polls.
pub(crate) struct AssessmentMemory<'a> {
    pub incidents: &'a mut Incidents,
    pub backlog_history: &'a mut BacklogHistory,
    pub vanished_backlogs: &'a mut VanishedBacklogs,
    pub ledger: &'a Ledger,
    pub hidden_topics: &'a [HiddenTopic],
    pub last_produced_record: &'a mut Option<LastProducedRecord>,
    /// The group's severity and verdict in the last poll whose lags were not stale.
    pub last_fresh_severity_and_verdict: &'a mut Option<(Severity, Verdict)>,
    /// The incident that was open when the previous lagtop process ended, from the state file.
    pub incident_from_state_file: Option<SavedIncident>,
}

/// The reasoning behind a group's severity in one poll.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Assessment {
    /// The index of the partition that is most late. `limit` and `lateness` describe this partition.
    pub most_late_partition: Option<usize>,
    pub time_lag_limit: TimeLagLimit,
    pub lateness: Lateness,
    pub excuses: Excuses,
    /// The deadline by which the backlog should have drained, if that deadline has passed.
    pub missed_drain_deadline: Option<At>,
    /// The indexes of the partitions that exceed the limit which the user set for this group.
    pub partitions_over_user_set_limit: Box<[usize]>,
    /// The index of the partition with the oldest late record, if the floor applies because the group gets worse.
    pub worsening_partition: Option<usize>,
    pub phase: GroupPhase,
    /// The unread records in partitions without a commit. No lag includes them, but `lagtop check` counts them.
    pub records_without_commit: Option<UnreadRecords>,
    pub severity_reason: SeverityReason,
    /// Why no assignment of the group has a drain time, if that is so.
    pub no_drain: Option<NoDrain>,
    /// The backlogs that disappeared unread, and keep the group critical.
    pub vanished_backlogs: Box<[VanishedBacklog]>,
    /// What the group has passed without reading; `None` if that is nothing, as for nearly all groups.
    pub ledger: Option<Arc<Ledger>>,
    /// Set if one of the group's topics stopped receiving records, even if that did not decide the severity.
    pub producer_stop: Option<Arc<ProducerStop>>,
    /// The group's severity and verdict in the last poll whose lags were not stale.
    pub last_fresh_severity_and_verdict: Option<(Severity, Verdict)>,
}

/// The reason that decided a group's severity.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum SeverityReason {
    /// The most severe finding of the rules about the group or its partitions.
    #[default]
    Finding,
    /// The group exceeds the limit that the user set for it, and will not be on time within `--drain-within`.
    OwnLimit,
    /// The group is late and gets worse, although no rule and no phase makes it critical.
    GetsWorse,
    /// The group cannot be judged now, so it keeps the severity of an incident that has been open for this long.
    OpenIncident(Duration),
    /// The group's topics have (or may have) received no record for longer than its `max-silence`.
    Silence(ProducerSilence),
    /// The group is late, and there are too few samples to show whether its backlog drains.
    NoTrend,
    /// The group is catching up, but is not known to finish within this time.
    SlowDrain(Duration),
    /// The group is catching up, but the partition with this index has drained too little for a forecast to excuse it.
    UnprovenDrain(usize),
    /// The partition with this index is late and has no excuse, although no rule raised a warning.
    Unexcused(usize),
    /// The group is back within its lag limit, but not yet clearly or long enough to close its incident. The value is
    /// the age of the incident.
    Unrecovered(Duration),
    /// The group has no members, and a partition has records but no commit. The records may or may not be meant for the
    /// group.
    Uncommitted,
    /// The owner of the partition with this index has never committed. It may hang, or have begun at the end of the log.
    MemberWithoutCommit(usize),
    /// A topic has fewer in-sync replicas than `min.insync.replicas`, so its consumers get no new records.
    Starved,
    /// A busy topic has received nothing for this long.
    InputStopped(Duration),
    /// No record is late yet, but the group receives more than it reads.
    FallingBehind,
}

impl Assessment {
    /// How long the group's topics have received no record, if that silence decided the severity.
    pub(crate) fn reported_time_without_new_records(&self) -> Option<Duration> {
        match self.severity_reason {
            SeverityReason::Silence(ProducerSilence { duration: lasting, .. })
            | SeverityReason::InputStopped(lasting) => Some(lasting),
            _ => None,
        }
    }
}

impl GroupView {
    /// Whether the group pages because a recovery missed its forecast, and the lost ground is not regained.
    pub(crate) fn has_failed_recovery(&self) -> bool {
        self.judgement.severity == Severity::Critical && self.severity_assessment().phase.failure().is_some()
    }

    /// The reasons why the group's late records raise no warning. Empty if the group is a warning or critical anyway.
    pub(crate) fn lateness_excuses(&self) -> &[GrantedExcuse] {
        if self.judgement.severity > Severity::Warn { &self.severity_assessment().excuses.granted } else { &[] }
    }

    /// The reason why the group's oldest unread record raises no warning, although it is late.
    pub(crate) fn excuse_for_oldest_unread_record(&self) -> Option<&GrantedExcuse> {
        self.lateness_excuses().iter().max_by_key(|granted| granted.unread_records.oldest_record_age.at_least())
    }

    /// The reason why the group's late records are accepted, if a summary should show it. That is the case when the
    /// first finding would call the group fine without mentioning those records.
    pub(crate) fn excuse_to_show_in_summary(&self) -> Option<&GrantedExcuse> {
        let hides_wait = match self.judgement.lead()?.reason {
            Reason::Distance(Distance::CaughtUp | Distance::InFlight { .. } | Distance::Within { .. })
            | Reason::Uncommitted(_)
            | Reason::Unreadable(_)
            | Reason::Unused(_)
            | Reason::Readers(Readers::Standalone) => true,
            Reason::Readers(Readers::NoMembers { lag, .. }) => lag.count == 0,
            _ => false,
        };
        if hides_wait { self.excuse_for_oldest_unread_record() } else { None }
    }
}

/// Decides a group's severity and verdict, and stores them in the view. [`findings::prepare_and_judge_partitions`] must
/// have run first.
pub(crate) fn assess(
    group: &mut GroupView,
    evidence: &[PartitionEvidence],
    consumers_backlog: GroupBacklog,
    at: JudgementContext,
    memory: &mut AssessmentMemory<'_>,
    conditions: &AssessmentContext<'_>,
) {
    // First the limit, and whether records are late. Each partition has its own limit.
    let (now, drain_within) = (conditions.now, conditions.drain_within);
    let lateness_of = |index: usize| {
        Lateness::of(
            &group.partitions[index],
            &evidence[index],
            evidence[index].time_lag_limit.max_time_lag(),
            group.thresholds.lag,
        )
    };
    let partition = (0..evidence.len()).max_by_key(|index| (lateness_of(*index), evidence[*index].time_lag.at_least()));
    let limit = partition.map_or_else(
        || conditions.rules.settings_for_group(&group.id).time_lag_limit(),
        |index| evidence[index].time_lag_limit,
    );
    let lateness = partition.map(lateness_of).unwrap_or_default();
    memory.incidents.late_period.record_timeliness(worst_partition_timeliness(group, evidence), now);
    let backlog = if memory.hidden_topics.is_empty() { total_backlog_if_complete(group) } else { None };
    let drain = ExcuseWithDeadline::until(
        LatenessExcuse::Drain,
        memory.incidents.late_period.drain_deadline(backlog, drain_within, now),
    );
    let excuses = Excuses::of(group, evidence, ExcuseContext { now, drain_within, draining_excuse: drain });

    // Then the severity. A limit that the user set comes first, and makes each late partition critical.
    let own_limit = UserSetLimitStatus::of(group, evidence, drain, now);
    let drains_to_own_limit = own_limit == UserSetLimitStatus::DrainsInTime;
    let beyond_own_limit = if let UserSetLimitStatus::Missed(late) = own_limit { late } else { Box::default() };
    mark_partitions_critical(group, &beyond_own_limit);
    // The state of logs and replicas is known only for the present, and past ages and lags are interpolated.
    let is_present = !conditions.is_backfilled_moment;
    // A partition's earlier trouble stays until something shows a recovery, and returns if that recovery fails.
    let late = LateRecords::of(group, evidence, now);
    if late.is_complete {
        let poll = late.recovery_poll(group, evidence, consumers_backlog, memory.incidents, now);
        let phase = memory.incidents.phase.next(&poll);
        // The incident of a consumer that waits on purpose never closes, but what it once paged for is over.
        memory.incidents.has_paged &= !poll.is_steady;
        // The interpolated backlogs of the past may make a promise, but only a measured one can break it.
        if is_present || phase.failure() == memory.incidents.phase.failure() {
            memory.incidents.phase = phase;
        }
    }
    findings::carry_over_unresolved_problems(group, evidence, &late, memory.hidden_topics, memory.incidents, now);
    // The floor comes after all that, so that nothing can overrule it.
    let worsening_partition = if is_present && late.is_complete {
        late.worsening_partition(evidence, memory.backlog_history, now)
    } else {
        None
    };
    let is_critical_only_by_floor = worsening_partition.is_some()
        && group.partitions.iter().all(|row| row.judgement.severity != Severity::Critical);
    mark_partitions_critical(group, worsening_partition.as_slice());
    let mut findings = findings::judge_members(group, at);
    let no_drain = drain_times::set_trends_and_drain_ranges(group, findings.verdict);
    let wall = conditions.monitoring_started_at.unwrap_or_default().at(now);
    let vanished_backlogs =
        if is_present { memory.vanished_backlogs.report(group, &mut findings, wall) } else { Box::default() };
    let input_stop =
        if is_present { input::busiest_topic_with_producer_stop(group, conditions).map(Arc::new) } else { None };
    let has_readers = at.membership.member_count > 0 || (group.simple && findings.verdict == Verdict::Ok);
    let signs = SeverityInputs {
        findings: &findings,
        evidence,
        excuses: &excuses,
        exceeds_user_set_limit: !beyond_own_limit.is_empty(),
        is_critical_only_by_floor,
        producer_silence: if is_present { input::track_producer_silence(group, memory, conditions) } else { None },
        producer_stop: if has_readers { input_stop.as_deref() } else { None },
        has_topic_under_min_isr: is_present
            && has_readers
            && group.problems.iter().any(|problem| problem.starved_topic().is_some()),
        hidden_trouble: memory.incidents.trouble_in(memory.hidden_topics),
        incidents: memory.incidents,
    };
    let (severity, verdict, ground) = signs.decide_severity(group, conditions);
    // The drain deadline starts only when it lowers the severity. Otherwise it could run out while the group pages.
    let is_promised = (drains_to_own_limit && severity > Severity::Critical)
        || (excuses.has_drain_excuse() && severity > Severity::Warn);
    memory.incidents.late_period.update_drain_deadline(backlog, if is_promised { drain.deadline } else { None });

    group.judgement = ground.to_judgement(severity, verdict, findings, group);
    if severity > Severity::Warn && !excuses.granted.is_empty() {
        // Events and JSON quote the findings, and this one speaks only for the other partitions.
        group.judgement.reasons.retain(|finding| finding.reason != Distance::CaughtUp.into());
    }
    losses::note_possible_skips(group, memory.ledger, now);
    if group.totals.stale == 0 || group.totals.has_known() {
        *memory.last_fresh_severity_and_verdict = Some((severity, verdict));
    }
    group.lazy_advice.assessment = Assessment {
        most_late_partition: partition,
        time_lag_limit: limit,
        lateness,
        excuses,
        missed_drain_deadline: if drain.is_valid_at(now) { None } else { drain.deadline },
        partitions_over_user_set_limit: beyond_own_limit,
        worsening_partition,
        phase: memory.incidents.phase,
        records_without_commit: records_without_commit(group, evidence),
        severity_reason: ground,
        no_drain,
        vanished_backlogs,
        ledger: (!memory.ledger.is_empty()).then(|| Arc::new(memory.ledger.clone())),
        producer_stop: input_stop,
        last_fresh_severity_and_verdict: *memory.last_fresh_severity_and_verdict,
    };
}

/// Rates each partition that is still in use as caught up, on time, unknown or late, and returns the worst rating. That
/// rating decides when an incident closes.
fn worst_partition_timeliness(group: &GroupView, evidence: &[PartitionEvidence]) -> Timeliness {
    let of_partition = |(row, evidence): (&PartitionView, &PartitionEvidence)| {
        let (limit, most) = (evidence.time_lag_limit.max_time_lag(), group.thresholds.lag);
        match Lateness::of(row, evidence, limit / 2, most.map(|most| most / 2)) {
            Lateness::NothingWaits | Lateness::OnTime => Timeliness::CaughtUp,
            _ if excuse_if_abandoned_or_dormant(group, row).is_some() => Timeliness::CaughtUp,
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
fn records_without_commit(group: &GroupView, evidence: &[PartitionEvidence]) -> Option<UnreadRecords> {
    let rows = group.partitions.iter().zip(evidence);
    let counted = rows.filter(|(row, evidence)| {
        evidence.unread_records_without_commit > 0 && excuse_if_abandoned_or_dormant(group, row).is_none()
    });
    counted.map(|(_, evidence)| UnreadRecords::of(evidence)).reduce(UnreadRecords::combine)
}

/// The facts from which [`Self::decide_severity`] derives a group's severity.
struct SeverityInputs<'a> {
    /// The findings of the rules, with the severity and verdict of the most severe finding.
    findings: &'a Judgement,
    evidence: &'a [PartitionEvidence],
    excuses: &'a Excuses,
    exceeds_user_set_limit: bool,
    is_critical_only_by_floor: bool,
    producer_silence: Option<ProducerSilence>,
    producer_stop: Option<&'a ProducerStop>,
    has_topic_under_min_isr: bool,
    /// The last severity of the topics that lagtop can no longer see, and when their trouble began.
    hidden_trouble: Option<(Severity, At)>,
    incidents: &'a Incidents,
}

impl SeverityInputs<'_> {
    /// Returns the group's severity, its verdict and the reason for them. The most severe reasons are checked first.
    fn decide_severity(
        &self,
        group: &GroupView,
        conditions: &AssessmentContext<'_>,
    ) -> (Severity, Verdict, SeverityReason) {
        let (found, verdict) = self.findings.rank();
        if self.exceeds_user_set_limit {
            return (Severity::Critical, verdict, SeverityReason::OwnLimit);
        }
        if self.is_critical_only_by_floor {
            return (Severity::Critical, verdict, SeverityReason::GetsWorse);
        }
        if found == Severity::Critical {
            return (found, verdict, SeverityReason::Finding);
        }
        if let Some(silence) = self.producer_silence.filter(|silence| silence.duration > silence.max_silence) {
            return (Severity::Critical, Verdict::Empty, SeverityReason::Silence(silence));
        }
        if let Some((severity, began)) = self.hidden_trouble.filter(|(severity, _)| *severity < found) {
            return (severity, Verdict::Unknown, SeverityReason::OpenIncident(conditions.now.since(began)));
        }
        // A restart of the coordinator or of lagtop must not close an incident.
        let is_unread = self.findings.lacks_current_offsets() && !group.totals.has_known();
        if verdict == Verdict::Unknown
            && let Some(open) = self.incidents.open_incident()
            && let Some(severity) = self.incidents.worst_unrecovered_severity(is_unread)
            && severity < found
        {
            return (severity, verdict, SeverityReason::OpenIncident(conditions.now.since(open.began)));
        }
        // A late group counts as lagging until its trend shows that the backlog drains.
        if verdict == Verdict::Unknown && self.findings.is_late_without_known_lag_trend() {
            return (Severity::Warn, Verdict::Lagging, SeverityReason::NoTrend);
        }
        if found == Severity::Warn {
            return (found, verdict, SeverityReason::Finding);
        }
        if let Some(partition) = self.excuses.worst_unexcused_partition {
            return match verdict {
                Verdict::CatchingUp
                    if self.evidence[partition].recovery.and_then(|share| share.drains_in).is_some() =>
                {
                    (Severity::Warn, verdict, SeverityReason::SlowDrain(conditions.drain_within))
                }
                Verdict::CatchingUp => (Severity::Warn, verdict, SeverityReason::UnprovenDrain(partition)),
                _ => (Severity::Warn, verdict.min(Verdict::Lagging), SeverityReason::Unexcused(partition)),
            };
        }
        // Kafka does not advance the high watermark of such a topic, so consumers get nothing and seem caught up.
        if self.has_topic_under_min_isr {
            return (Severity::Warn, Verdict::Unknown, SeverityReason::Starved);
        }
        if verdict == Verdict::Empty && group.partitions.iter().any(uncommitted::has_records_without_commit) {
            return (Severity::Unknown, Verdict::Unknown, SeverityReason::Uncommitted);
        }
        if verdict != Verdict::Ok {
            return (found, verdict, SeverityReason::Finding);
        }
        if let Some(open) = self.incidents.incident_awaiting_recovery() {
            return (Severity::Warn, Verdict::Lagging, SeverityReason::Unrecovered(conditions.now.since(open.began)));
        }
        if let Some(partition) = uncommitted::partition_of_member_without_commit(group) {
            return (Severity::Unknown, Verdict::Unknown, SeverityReason::MemberWithoutCommit(partition));
        }
        // A healthy group's unread records are recent. Without any, `max-silence` may have passed before lagtop
        // started.
        if let Some(silence) = self.producer_silence.filter(|silence| silence.is_lower_bound && group.totals.lag == 0) {
            return (Severity::Unknown, Verdict::Unknown, SeverityReason::Silence(silence));
        }
        // lagtop cannot know whether the producers are meant to pause.
        if let Some(stop) = self.producer_stop {
            return (Severity::Note, verdict, SeverityReason::InputStopped(stop.duration));
        }
        // Nothing is late yet, but it will be. That must not look like a group that keeps up.
        if group.is_overloaded() {
            return (Severity::Note, verdict, SeverityReason::FallingBehind);
        }
        (found, verdict, SeverityReason::Finding)
    }
}

impl SeverityReason {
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
            Self::Finding | Self::OwnLimit | Self::GetsWorse => {}
            Self::OpenIncident(lasting) | Self::Unrecovered(lasting) => {
                lead_with(Unresolved { verdict, severity, lasting, time: group.time_lag }.into());
            }
            Self::Silence(silence) => lead_with(Remark::no_input(silence.duration).into()),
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
            Self::MemberWithoutCommit(index) => {
                lead_with(uncommitted::missing_commit(&group.partitions[index]));
                reasons[0].partition = Some(index);
                reasons.retain(|finding| finding.reason != Distance::CaughtUp.into());
            }
            Self::Starved => lead_with(Remark::Problems { count: group.problems.len() }.into()),
            Self::InputStopped(lasting) => reasons.push(Finding::new(severity, verdict, Remark::no_input(lasting))),
            // These have no rule of their own, so the gravest findings stand for them.
            Self::NoTrend | Self::SlowDrain(_) | Self::UnprovenDrain(_) | Self::FallingBehind => {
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
