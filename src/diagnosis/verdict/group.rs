//! The verdicts on a member and on a group. They follow from the verdicts on the partitions, and from facts about the
//! whole group.

use std::time::Duration;

use super::rules::{Rule, rebalancing, remarks, unread};
use super::{Distance, Finding, Judgement, Readers, Reason, Rebalancing, Records, Unread, Unused};
use crate::diagnosis::evidence::{Hidden, PartitionLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::MAX_STALE_OFFSETS_TIME;

/// The facts about a whole group that decide its verdict, besides the verdicts on its partitions.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct GroupSigns {
    /// Whether lagtop has read the group's members and state.
    pub described: bool,
    /// Whether this type of group commits offsets by partition, so that its progress can be known.
    pub reads_partitions: bool,
    /// Whether only `__consumer_offsets` shows the group's progress, and lagtop cannot read it.
    pub needs_log: bool,
    pub members: usize,
    /// The number of members without partitions.
    pub idle: usize,
    /// The number of members that own only partitions without new records, and the index of the first such member.
    /// `None` unless other members get new records.
    pub nothing_arrives: Option<(usize, usize)>,
    /// The most partitions that one member owns.
    pub most: usize,
    /// The index of the member that owns the most partitions.
    pub largest: usize,
    /// The number of partitions that all members own together.
    pub owned: usize,
    /// How long the group has been rebalancing, and whether that duration is only a lower bound.
    pub rebalancing: Option<(Duration, bool)>,
    /// The number of recent rebalances and the time window in which they were counted; `None` unless they reach the
    /// threshold of `--storm`.
    pub storm: Option<(usize, Duration)>,
    /// The number of members whose assignment cannot be decoded.
    pub undecodable: usize,
    /// Whether the group's records in `__consumer_offsets` cannot be decoded.
    pub lacks_history: bool,
    /// How many pieces of information about the group lagtop failed to get from the cluster.
    pub problems: usize,
    /// The part of the group that lagtop may be unable to see for lack of ACLs; `None` if nothing is hidden.
    pub hidden: Option<Hidden>,
}

impl GroupSigns {
    /// The facts for judging a single member as if it were a group of one.
    pub(crate) fn of_member() -> Self {
        Self { described: true, reads_partitions: true, members: 1, ..Self::default() }
    }
}

/// A partition's index in its group, its lag, and its verdict.
pub(crate) type Grouped<'a> = (usize, &'a PartitionLag, &'a Judgement);

/// The verdict on a member, from the partitions that the member owns. `hidden` is set if lagtop lacks DESCRIBE on the
/// topics of some of those partitions.
pub(crate) fn judge_member<'a>(assigned: impl IntoIterator<Item = Grouped<'a>>, hidden: Option<Hidden>) -> Judgement {
    judge_group(&GroupSigns { hidden, ..GroupSigns::of_member() }, assigned)
}

/// The verdict on a group.
///
/// The most severe partition decides, with these exceptions:
///
/// - A partition with an unknown lag makes a group UNKNOWN if the others are OK. So does one that was not read for
///   long, and one whose lag has no trend yet.
/// - A partition without a leader is UNKNOWN and critical, so it outranks all but critical problems.
/// - A partition that is empty, gone or abandoned never decides.
/// - A remark raises the severity to a note, but does not change the verdict.
/// - If missing ACLs may hide something, OK and EMPTY become UNKNOWN.
/// - If the group's history cannot be decoded, OK is UNKNOWN until polls have watched the group for a minute.
pub(crate) fn judge_group<'a>(signs: &GroupSigns, partitions: impl IntoIterator<Item = Grouped<'a>>) -> Judgement {
    let (mut findings, completeness) = merge_partition_findings(partitions);
    let known = signs.described && signs.reads_partitions && signs.hidden.is_none();
    let completeness = completeness.unwrap_or(if known { 1.0 } else { 0.0 });
    findings.extend(rebalancing::find_ongoing_rebalance_and_storm(signs));
    findings.extend(unread::find_unavailable_group_data(signs));
    merge_rebalance_findings(&mut findings);
    let (mut verdict, mut severity) = decide_group_verdict(&findings, signs);
    if signs.hidden.is_some() && matches!(verdict, Verdict::Ok | Verdict::Empty) {
        (verdict, severity) = (Verdict::Unknown, Severity::Unknown);
    }
    if let Some(hidden) = signs.hidden
        && verdict == Verdict::Unknown
    {
        findings.push(Finding::new(Severity::Unknown, verdict, Unread::Hidden(hidden)));
    }
    // In a single poll, a crash loop looks like a healthy group.
    if signs.lacks_history && completeness < 1.0 && verdict == Verdict::Ok {
        (verdict, severity) = (Verdict::Unknown, Severity::Unknown);
        findings.push(Finding::new(severity, verdict, Unread::HistoryNotDecodable));
    }
    if verdict == Verdict::Empty && !findings.is_empty() {
        let reason = Readers::NoMembers { lag: Records::default(), growing: false };
        findings.push(Finding::new(severity, verdict, reason));
    }
    findings.extend(remarks::remarks_on_group(signs).map(|remark| Finding::new(Severity::Note, verdict, remark)));
    if severity == Severity::Ok && findings.iter().any(|finding| finding.severity == Severity::Note) {
        severity = Severity::Note;
    }
    if findings.is_empty() {
        findings.push(Finding::new(severity, verdict, Unused::Nothing));
    }
    findings.sort_by_key(|finding| {
        let decides = finding.verdict == verdict && !matches!(finding.reason, Reason::Remark(_));
        // `caught_up` comes last, since it says less than how far behind other partitions are.
        let hidden = matches!(finding.reason, Reason::Unread(Unread::Hidden(_)));
        (!decides, !hidden, finding.severity, finding.verdict, finding.reason == Distance::CaughtUp.into())
    });
    findings.shrink_to_fit();
    Judgement { verdict, severity, completeness, reasons: findings }
}

/// Merges the findings of an ongoing rebalance into one, with the highest severity. The group and each of its
/// partitions report the same rebalance.
fn merge_rebalance_findings(findings: &mut Vec<Finding>) {
    let is_ongoing = |finding: &Finding| matches!(finding.reason, Reason::Rebalancing(Rebalancing::Ongoing { .. }));
    let Some(severity) = findings.iter().filter(|finding| is_ongoing(finding)).map(|finding| finding.severity).min()
    else {
        return;
    };
    findings.retain(|finding| !is_ongoing(finding) || finding.partition.is_none());
    findings.iter_mut().filter(|finding| is_ongoing(finding)).for_each(|finding| finding.severity = severity);
}

/// Whether a finding makes the group UNKNOWN even if all other partitions are OK, because a partition's lag is not
/// known or has no trend yet.
fn prevents_ok_verdict(finding: &Finding) -> bool {
    match finding.reason {
        Reason::Distance(Distance::WatchedShortly { .. } | Distance::NoTrend { .. }) | Reason::Unresolved(_) => true,
        Reason::Unread(Unread::NotRead | Unread::NotFetched) => finding.partition.is_some(),
        Reason::Unread(Unread::Stale { since }) => since > MAX_STALE_OFFSETS_TIME,
        _ => false,
    }
}

/// The group's verdict and severity. The most severe finding decides, apart from the exceptions that [`judge_group`]
/// lists.
fn decide_group_verdict(findings: &[Finding], signs: &GroupSigns) -> (Verdict, Severity) {
    let counts = |finding: &&Finding| match finding.verdict {
        Verdict::Unknown => finding.severity == Severity::Critical || prevents_ok_verdict(finding),
        Verdict::Empty => false,
        Verdict::Rebalancing => finding.severity <= Severity::Warn,
        _ => true,
    };
    // A note on a partition that is OK does not outrank one that is unknown.
    let rank = |finding: &&Finding| (finding.verdict == Verdict::Ok, finding.severity, finding.verdict);
    let gravest = findings.iter().filter(counts).min_by_key(rank);
    let unknown = findings.iter().any(|finding| finding.verdict == Verdict::Unknown);
    let standalone = findings
        .iter()
        .any(|finding| matches!(finding.reason, Reason::Readers(Readers::Standalone | Readers::BetweenRuns { .. })));
    match gravest {
        // A routine rebalance is the verdict only if there is no other.
        Some(Finding { severity: Severity::Unknown, .. }) if signs.rebalancing.is_some() => {
            (Verdict::Rebalancing, Severity::Unknown)
        }
        Some(finding) if finding.verdict != Verdict::Ok => (finding.verdict, finding.severity),
        None if signs.rebalancing.is_some() => (Verdict::Rebalancing, Severity::Note),
        _ if signs.rebalancing.is_some() => (Verdict::Ok, Severity::Ok),
        None if unknown => (Verdict::Unknown, Severity::Unknown),
        // There is nothing to read, or there is no consumer and no lag.
        None if signs.described && signs.reads_partitions => (Verdict::Empty, Severity::Ok),
        _ if signs.described && signs.members == 0 && !standalone => (Verdict::Empty, Severity::Ok),
        _ => (Verdict::Ok, Severity::Ok),
    }
}

/// Merges the findings of all partitions: findings with the same rule, verdict and severity become one, with the sum of
/// their records. Also returns the mean completeness of the partitions that are neither gone nor abandoned, or `None`
/// if there is no such partition.
fn merge_partition_findings<'a>(partitions: impl IntoIterator<Item = Grouped<'a>>) -> (Vec<Finding>, Option<f64>) {
    let mut merged: Vec<MergedFinding<'_>> = Vec::new();
    let (mut complete, mut counted) = (0.0, 0usize);
    for (index_in_group, lag, judgement) in partitions {
        if !matches!(lag, PartitionLag::TopicGone | PartitionLag::PartitionGone | PartitionLag::Abandoned { .. }) {
            complete += judgement.completeness;
            counted += 1;
        }
        for finding in &judgement.reasons {
            let new = MergedFinding::of(finding, index_in_group);
            match merged.iter_mut().find(|known| known.kind == new.kind) {
                Some(known) => known.add(&new),
                None => merged.push(new),
            }
        }
    }
    merged
        .sort_unstable_by_key(|MergedFinding { kind: (severity, verdict, rule), .. }| (*severity, *verdict, rule.name));
    let completeness = (counted > 0).then(|| complete / counted as f64);
    (merged.iter().map(MergedFinding::to_finding).collect(), completeness)
}

/// The findings of one rule with the same severity and verdict, in several partitions.
struct MergedFinding<'a> {
    kind: (Severity, Verdict, &'static Rule),
    /// The index and the finding of the partition that is affected most.
    worst: (usize, &'a Finding),
    magnitude_of_worst: u128,
    partition_count: usize,
    total_records: Records,
}

impl<'a> MergedFinding<'a> {
    fn of(finding: &'a Finding, partition: usize) -> Self {
        let mut reason = finding.reason;
        let records = reason.records().copied();
        Self {
            kind: (finding.severity, finding.verdict, reason.rule_definition()),
            worst: (partition, finding),
            magnitude_of_worst: records.map_or_else(|| reason.problem_size(), |records| records.count),
            partition_count: 1,
            total_records: records.unwrap_or_default(),
        }
    }

    fn add(&mut self, other: &Self) {
        if other.magnitude_of_worst > self.magnitude_of_worst {
            (self.worst, self.magnitude_of_worst) = (other.worst, other.magnitude_of_worst);
        }
        self.partition_count += other.partition_count;
        self.total_records += other.total_records;
    }

    fn to_finding(&self) -> Finding {
        let (partition, worst) = self.worst;
        let mut finding = Finding { partition: Some(partition), count: self.partition_count, ..worst.clone() };
        if let Some(records) = finding.reason.records() {
            *records = self.total_records;
        }
        finding
    }
}
