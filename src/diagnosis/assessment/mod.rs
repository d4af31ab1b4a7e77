//! How bad is it? [`assess`] decides a group's severity once per poll, as summed up in
//! docs/reference/health-rules.md. No other module sets that severity: the rules in [`crate::diagnosis::verdict`] rate
//! single findings, and screens, alerts and advice read the result.
//!
//! | entry | what it decides |
//! | --- | --- |
//! | this file | the steps of an assessment, in their order |
//! | [`severity`] | the group's severity, and the [`SeverityReason`] for it |
//! | [`result`], [`reasoning`] | the [`AssessedGroup`], and the part of it that explains the severity |
//! | [`consumers`], [`verdict_since`] | what it says about its consumers, and how long its verdict has held |
//! | [`judged`] | which partitions are worse than the rules have found |
//! | [`members`] | the verdicts on members, and the findings about the whole group |
//! | [`lateness`] | whether unread records exceed a limit |
//! | [`excuse`] | whether late records are acceptable, and until when |
//! | [`own_limit`] | whether the group misses a limit that the user set for it |
//! | [`late_records`] | which late records an open page keeps critical |
//! | [`floor`] | whether a late group gets no better, whatever the forecasts say |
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
//! excuse, and the group is a warning on the ground [`SeverityReason::SlowDrain`]. If it has paged for this backlog, and
//! was on time before, it stays critical instead.

mod consumers;
mod drain_times;
mod excuse;
mod floor;
mod input;
mod judged;
mod late_records;
mod lateness;
mod losses;
mod members;
mod own_limit;
mod reasoning;
mod result;
mod severity;
#[cfg(test)]
mod tests;
mod uncommitted;
mod vanished;
mod verdict_since;

use std::sync::Arc;
use std::time::Duration;

use crate::diagnosis::evidence::history::BacklogHistory;
use crate::diagnosis::evidence::learned::saved::{LastProducedRecord, SavedIncident};
use crate::diagnosis::evidence::ledger::Ledger;
use crate::diagnosis::evidence::limits::rule_book::RuleBook;
use crate::diagnosis::evidence::logs::LogHistories;
use crate::diagnosis::evidence::{GroupEvidence, HiddenTopic, ObservedGroup, PartitionView, TimeLag};
use crate::diagnosis::forecast::GroupForecast;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::incident::{Incidents, JudgedPartition, Timeliness};
use crate::diagnosis::verdict::{Distance, Judgement, PartitionFindings};
use crate::model::{At, Wall};
use drain_times::MemberAssessments;
use drain_times::is_overloaded;
use excuse::{ExcuseContext, ExcuseWithDeadline, Excuses, excuse_if_abandoned_or_dormant};
pub(crate) use excuse::{GrantedExcuse, LatenessExcuse};
pub(crate) use floor::{Floor, FloorFinding};
pub(crate) use judged::JudgedRow;
use judged::{JudgedGroup, RaisedVerdicts};
use late_records::LateRecords;
pub(crate) use late_records::PageReason;
pub(crate) use lateness::{BacklogTrend, Lateness, UnreadRecords};
use members::CombinedFindings;
pub(crate) use reasoning::SeverityReasoning;
pub(crate) use result::{AssessedGroup, Assessment};
use severity::SeverityInputs;
pub(crate) use severity::SeverityReason;
pub(crate) use vanished::VanishedBacklogs;
pub(crate) use verdict_since::VerdictSince;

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
    /// How long closed incidents are kept.
    pub incident_retention: Duration,
    pub rules: &'a RuleBook,
    pub partition_logs: &'a LogHistories,
}

/// The state of one group that an assessment reads and updates, and that the monitor keeps between polls.
pub(crate) struct AssessmentMemory<'a> {
    pub incidents: &'a mut Incidents,
    pub verdict_since: &'a mut VerdictSince,
    /// Only the floor writes here, to note its peaks.
    pub backlog_history: &'a mut BacklogHistory,
    pub floor: &'a mut Floor,
    pub vanished_backlogs: &'a mut VanishedBacklogs,
    pub ledger: &'a Ledger,
    pub hidden_topics: &'a [HiddenTopic],
    pub last_produced_record: &'a mut Option<LastProducedRecord>,
    /// The group's severity and verdict in the last poll whose lags were not stale.
    pub last_fresh_severity_and_verdict: &'a mut Option<(Severity, Verdict)>,
    /// The incident that was open when the previous lagtop process ended, from the state file.
    pub incident_from_state_file: Option<SavedIncident>,
}

/// Decides a group's severity and verdict, and opens or closes its incident.
pub(crate) fn assess(
    observed: &ObservedGroup,
    evidence: &GroupEvidence,
    forecast: &GroupForecast,
    findings: &PartitionFindings,
    memory: &mut AssessmentMemory<'_>,
    conditions: &AssessmentContext<'_>,
) -> Assessment {
    let now = conditions.now;
    let group = JudgedGroup { observed, forecast, findings, raised: RaisedVerdicts::default() };
    let is_estimate = conditions.is_backfilled_moment && is_late_only_by_interpolated_age(&group);
    let assessment = if is_estimate && memory.incidents.open_incident().is_none() {
        // An estimate opens no incident, so this moment stays UNKNOWN.
        *memory.verdict_since = VerdictSince::default();
        memory.incidents.record_observation_gap();
        Assessment::default()
    } else {
        let assessment = assess_poll(group, evidence, memory, conditions);
        memory.incidents.record_group_verdict(
            &assessment.judgement,
            age_beyond_retry_delays(observed),
            now,
            conditions.incident_retention,
        );
        Assessment { incidents: memory.incidents.list(), ..assessment }
    };
    let since = assessment.open_incident().and_then(|incident| incident.verdicts.last()).map_or(now, |span| span.at);
    *memory.verdict_since = memory.verdict_since.then(assessment.judgement.verdict, since);
    Assessment { standing: *memory.verdict_since, ..assessment }
}

/// The assessment without the incidents, which must then take in its verdict.
fn assess_poll(
    mut group: JudgedGroup<'_>,
    evidence: &GroupEvidence,
    memory: &mut AssessmentMemory<'_>,
    conditions: &AssessmentContext<'_>,
) -> Assessment {
    let AssessmentContext { now, drain_within, .. } = *conditions;
    let partitions = &group.observed.partitions;
    // The state of logs and replicas is known only for the present, and past ages and lags are interpolated.
    let is_present = !conditions.is_backfilled_moment;

    // First the limit, and whether records are late. Each partition has its own limit.
    let lateness_of = |index: usize| {
        let limit = partitions[index].time_lag_limit.max_time_lag();
        Lateness::of(group.row(index), limit, group.thresholds.lag)
    };
    let most_late_partition =
        (0..partitions.len()).max_by_key(|index| (lateness_of(*index), partitions[*index].time_lag.at_least()));
    let time_lag_limit = most_late_partition.map_or_else(
        || conditions.rules.settings_for_group(&group.id).time_lag_limit(),
        |index| partitions[index].time_lag_limit,
    );
    let lateness = most_late_partition.map_or_default(lateness_of);
    memory.incidents.late_period.record_timeliness(worst_partition_timeliness(&group), now);
    let drain_deadline = memory.incidents.recovery.drain_deadline(drain_within, now);
    let drain = ExcuseWithDeadline::until(LatenessExcuse::Drain, drain_deadline);
    let excuses = Excuses::of(&group, ExcuseContext { now, drain_within, draining_excuse: drain });

    // Then the partitions. A limit that the user set comes first, and makes each late one critical.
    let beyond_own_limit = own_limit::partitions_beyond(&group, drain, now);
    group.make_critical(&beyond_own_limit);
    // A partition's earlier trouble stays until something shows a recovery, and so does the group's page.
    let is_critical_by_rules = group.rows().any(|row| row.judgement.severity == Severity::Critical);
    let late = LateRecords::of(&group, memory.incidents.recovery.has_paged(), now);
    let page_reason = late.update_recovery(&group, evidence.backlog, memory, conditions);
    carry_over_unresolved_problems(&mut group, page_reason.map(|_| &late), memory, now);

    // Then the members, and the group.
    let CombinedFindings { by_member, of_group: mut findings } = members::combine_findings(&group);
    let members = MemberAssessments::of(&group, by_member, findings.verdict);
    let wall = conditions.monitoring_started_at.unwrap_or_default().at(now);
    let vanished_backlogs =
        if is_present { memory.vanished_backlogs.report(&group, &mut findings, wall) } else { Box::default() };
    let producer_stop =
        if is_present { input::busiest_topic_with_producer_stop(&group, conditions).map(Arc::new) } else { None };
    let has_readers = group.membership.member_count > 0 || (group.simple && findings.verdict == Verdict::Ok);
    let inputs = SeverityInputs {
        findings: &findings,
        excuses: &excuses,
        exceeds_user_set_limit: !beyond_own_limit.is_empty(),
        page_reason: if is_critical_by_rules { None } else { page_reason },
        producer_silence: if is_present { input::track_producer_silence(&group, memory, conditions) } else { None },
        producer_stop: if has_readers { producer_stop.as_deref() } else { None },
        has_topic_under_min_isr: is_present
            && has_readers
            && group.problems.iter().any(|problem| problem.starved_topic().is_some()),
        hidden_trouble: memory.incidents.trouble_in(memory.hidden_topics),
        is_overloaded: is_overloaded(members.direction, members.drains),
        incidents: memory.incidents,
    };
    let (severity, verdict, severity_reason) = inputs.decide_severity(&group, conditions);

    if severity > Severity::Warn && !excuses.granted.is_empty() {
        // Events and JSON quote the findings, and this one speaks only for the other partitions.
        findings.reasons.retain(|finding| finding.reason != Distance::CaughtUp.into());
    }
    let unread_ranges = losses::find_unread_ranges(&group, memory.ledger, (severity, verdict), now);
    let judgement = severity_reason.to_judgement((severity, verdict), findings, unread_ranges, &group);
    if group.totals.stale == 0 || group.totals.has_known() {
        *memory.last_fresh_severity_and_verdict = Some(judgement.rank());
    }
    let reasoning = SeverityReasoning {
        most_late_partition,
        time_lag_limit,
        lateness,
        excuses,
        missed_drain_deadline: (!drain.is_valid_at(now)).then_some(drain_deadline),
        partitions_over_user_set_limit: beyond_own_limit,
        recovery: memory.incidents.recovery,
        records_without_commit: records_without_commit(&group),
        severity_reason,
        no_drain: members.no_drain,
        vanished_backlogs,
        ledger: memory.ledger.has_findings().then(|| Arc::new(memory.ledger.clone())),
        producer_stop,
        last_fresh_severity_and_verdict: *memory.last_fresh_severity_and_verdict,
    };
    Assessment { judgement, reasoning, raised_verdicts: group.raised, members, ..Assessment::default() }
}

/// The age of the group's oldest unread record, without the time for which a retry topic is meant to delay it.
fn age_beyond_retry_delays(group: &ObservedGroup) -> TimeLag {
    let TimeLag::Known { error, .. } = group.time_lag else { return group.time_lag };
    let beyond = |row: &PartitionView| Some(row.time_lag.at_least()?.saturating_sub(row.time_lag_limit.retry_delay()));
    if group.partitions.iter().all(|row| row.time_lag_limit.retry_delay().is_zero()) {
        return group.time_lag;
    }
    TimeLag::Known { time: group.partitions.iter().filter_map(beyond).max().unwrap_or_default(), error }
}

/// Whether all partitions that seem late do so only by an interpolated record age. This applies to moments before
/// lagtop started, which are reconstructed from historical commits.
fn is_late_only_by_interpolated_age(group: &JudgedGroup<'_>) -> bool {
    let is_troubled =
        |judgement: &Judgement| judgement.severity <= Severity::Warn || judgement.verdict == Verdict::CatchingUp;
    let mut troubled = group.rows().filter(|row| is_troubled(row.judgement)).peekable();
    troubled.peek().is_some() && troubled.all(|row| row.is_late_only_by_interpolation)
}

/// Adds to each partition's judgement any earlier problem from which the partition has not yet recovered. The
/// `paging` records are critical in any case.
fn carry_over_unresolved_problems(
    group: &mut JudgedGroup<'_>,
    paging: Option<&LateRecords>,
    memory: &mut AssessmentMemory<'_>,
    now: At,
) {
    // A new collector may not have read the commits yet.
    if !group.progress_read {
        return;
    }
    let judged = group.rows().enumerate().map(|(index, row)| JudgedPartition {
        topic: &row.view.topic,
        partition: row.partition,
        commit: row.commit,
        evidence: &row.view.evidence,
        judgement: row.judgement,
        is_held_by_page: paging.is_some_and(|late| late.contains(index)),
    });
    for (index, unresolved) in memory.incidents.update_troubled_partitions(judged, memory.hidden_topics, now) {
        group.keep_unresolved(index, unresolved);
    }
}

/// Rates each partition that is still in use as caught up, on time, unknown or late, and returns the worst rating. That
/// rating decides when an incident closes.
fn worst_partition_timeliness(group: &JudgedGroup<'_>) -> Timeliness {
    let of_partition = |row: JudgedRow<'_>| {
        let limit = row.time_lag_limit.max_time_lag();
        let most = group.thresholds.lag;
        match Lateness::of(row, (limit + row.time_lag_limit.retry_delay()) / 2, most.map(|most| most / 2)) {
            // One commit that is a batch ahead brings even an overloaded consumer close to the end.
            Lateness::NothingWaits | Lateness::OnTime if row.may_hide_late_records => Timeliness::OnTime,
            Lateness::NothingWaits | Lateness::OnTime => Timeliness::CaughtUp,
            _ if excuse_if_abandoned_or_dormant(group, &row).is_some() => Timeliness::CaughtUp,
            _ => match Lateness::of(row, limit, most) {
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
    group.rows().map(of_partition).fold(at_best, Timeliness::max)
}

/// Whether the committed offsets and log end offsets of all the group's partitions were read.
fn are_all_offsets_read(group: &ObservedGroup) -> bool {
    group.progress_read && !group.totals.at_least()
}

/// The unread records in partitions without a commit, except in abandoned topics and dormant groups.
fn records_without_commit(group: &ObservedGroup) -> Option<UnreadRecords> {
    let rows = group.partitions.iter();
    let counted = rows
        .filter(|row| row.unread_records_without_commit > 0 && excuse_if_abandoned_or_dormant(group, row).is_none());
    counted.map(|row| UnreadRecords::of(row)).reduce(UnreadRecords::combine)
}
