//! A group's severity: the first reason in [`SeverityInputs::decide_severity`] that fits decides it.
//! docs/reference/health-rules.md#severity has the summary for users.

use std::time::Duration;

use super::excuse::Excuses;
use super::input::ProducerSilence;
use super::{AssessmentContext, PageReason, uncommitted};
use crate::diagnosis::evidence::ObservedGroup;
use crate::diagnosis::evidence::logs::inflow::ProducerStop;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::incident::Incidents;
use crate::diagnosis::verdict::{Distance, Finding, Judgement, Reason, Remark, Unresolved};
use crate::model::At;

/// The reason that decided a group's severity.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum SeverityReason {
    /// The most severe finding of the rules about the group or its partitions.
    #[default]
    Finding,
    /// The group exceeds the limit that the user set for it, and will not be on time within `--drain-within`.
    OwnLimit,
    /// The group's page keeps it critical, although no rule finds that now.
    Page(PageReason),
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

/// The facts from which [`Self::decide_severity`] derives a group's severity.
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(super) struct SeverityInputs<'a> {
    /// The findings of the rules, with the severity and verdict of the most severe finding.
    pub findings: &'a Judgement,
    pub excuses: &'a Excuses,
    pub exceeds_user_set_limit: bool,
    /// Set if only the page makes the group critical.
    pub page_reason: Option<PageReason>,
    pub producer_silence: Option<ProducerSilence>,
    pub producer_stop: Option<&'a ProducerStop>,
    pub has_topic_under_min_isr: bool,
    /// The last severity of the topics that lagtop can no longer see, and when their trouble began.
    pub hidden_trouble: Option<(Severity, At)>,
    pub is_overloaded: bool,
    pub incidents: &'a Incidents,
}

impl SeverityInputs<'_> {
    /// Returns the group's severity, its verdict and the reason for them. The most severe reasons are checked first.
    pub(super) fn decide_severity(
        &self,
        group: &ObservedGroup,
        conditions: &AssessmentContext<'_>,
    ) -> (Severity, Verdict, SeverityReason) {
        let (found, verdict) = self.findings.rank();
        if self.exceeds_user_set_limit {
            return (Severity::Critical, verdict, SeverityReason::OwnLimit);
        }
        if let Some(reason) = self.page_reason {
            return (Severity::Critical, verdict, SeverityReason::Page(reason));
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
                    if group.partitions[partition].recovery.and_then(|share| share.drains_in).is_some() =>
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
        if self.is_overloaded {
            return (Severity::Note, verdict, SeverityReason::FallingBehind);
        }
        (found, verdict, SeverityReason::Finding)
    }
}

impl SeverityReason {
    /// The finding that states this reason, unless the rules' own `findings` do.
    fn own_finding(
        self,
        (severity, verdict): (Severity, Verdict),
        findings: &Judgement,
        group: &ObservedGroup,
    ) -> Option<Finding> {
        let about = |partition, reason: Reason| Some(Finding { partition, ..Finding::new(severity, verdict, reason) });
        let restated = |finding: &Finding| Finding { verdict, severity, ..finding.clone() };
        match self {
            Self::Finding | Self::OwnLimit | Self::Page(_) | Self::InputStopped(_) => None,
            Self::OpenIncident(lasting) | Self::Unrecovered(lasting) => {
                about(None, Unresolved { verdict, severity, lasting, time: group.time_lag }.into())
            }
            Self::Silence(silence) => about(None, Remark::no_input(silence.duration).into()),
            Self::Starved => about(None, Remark::Problems { count: group.problems.len() }.into()),
            Self::Unexcused(index) => {
                let (time, threshold) = (group.partitions[index].time_lag, group.thresholds.time_lag);
                about(Some(index), Distance::Behind { time, estimate: None, threshold, growing: false }.into())
            }
            Self::MemberWithoutCommit(index) => {
                about(Some(index), uncommitted::missing_commit(&group.partitions[index]))
            }
            Self::Uncommitted => {
                let possible = findings.reasons.iter().filter(|finding| !self.contradicts(finding));
                possible.min_by_key(|finding| finding.verdict != verdict).map(restated)
            }
            // These have no sentence of their own, so the gravest finding speaks for them.
            Self::NoTrend | Self::SlowDrain(_) | Self::UnprovenDrain(_) | Self::FallingBehind => {
                findings.lead().filter(|lead| !matches!(lead.reason, Reason::Remark(_))).map(restated)
            }
        }
    }

    /// Whether a finding of the rules would claim more than is known for this reason.
    fn contradicts(self, finding: &Finding) -> bool {
        match self {
            Self::Uncommitted => matches!(finding.reason, Reason::Readers(_)),
            Self::MemberWithoutCommit(_) => finding.reason == Distance::CaughtUp.into(),
            _ => false,
        }
    }

    /// Builds the group's [`Judgement`]: this reason's own finding, and then the other findings as the rules made them.
    pub(super) fn to_judgement(
        self,
        (severity, verdict): (Severity, Verdict),
        findings: Judgement,
        unread_ranges: Option<Finding>,
        group: &ObservedGroup,
    ) -> Judgement {
        let own = self.own_finding((severity, verdict), &findings, group);
        let Judgement { mut reasons, completeness, .. } = findings;
        reasons.retain(|finding| {
            !self.contradicts(finding) && own.as_ref().is_none_or(|own| own.reason != finding.reason)
        });
        reasons.splice(..0, own);
        if let Self::InputStopped(lasting) = self {
            reasons.push(Finding::new(severity, verdict, Remark::no_input(lasting)));
        }
        let (severity, verdict) = match unread_ranges {
            Some(warning) if warning.severity == Severity::Warn && severity > Severity::Warn => {
                let verdict = warning.verdict;
                reasons.insert(0, warning);
                (Severity::Warn, verdict)
            }
            Some(note) => {
                reasons.push(note);
                (if severity == Severity::Ok { Severity::Note } else { severity }, verdict)
            }
            None => (severity, verdict),
        };
        Judgement { verdict, severity, completeness, reasons }
    }
}
