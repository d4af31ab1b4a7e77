//! The verdicts on a member and on a group. They follow from those on their partitions, and from signs of the whole.

use std::time::Duration;

use super::rules::{rebalancing, remarks, unread};
use super::{Distance, Finding, Hidden, Judgement, Readers, Reason, Rebalancing, Records, Unread, Unused};
use crate::evidence::PartitionLag;
use crate::rank::{Severity, Verdict};
use crate::tuning::LONG_UNREAD;

/// What decides the verdict on a group besides its partitions.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct GroupSigns {
    /// Whether the members and the state were read.
    pub described: bool,
    /// Whether such a group commits offsets by partition, so that its progress can be known.
    pub reads_partitions: bool,
    /// Whether only `__consumer_offsets` shows the group's progress, and lagtop cannot read it.
    pub needs_log: bool,
    pub members: usize,
    /// Members without partitions.
    pub idle: usize,
    /// The number of members that have only partitions without new records, and the place of the first. This is set
    /// only if other members get new records.
    pub nothing_arrives: Option<(usize, usize)>,
    /// The most partitions that one member has. `largest` is that member's place, and `owned` is how many all members
    /// have.
    pub most: usize,
    pub largest: usize,
    pub owned: usize,
    /// How long the group has been rebalancing, and whether it may be longer.
    pub rebalancing: Option<(Duration, bool)>,
    /// The number of rebalances within the window of a storm; `None` if there is no storm.
    pub storm: Option<(usize, Duration)>,
    /// The number of members whose assignment cannot be decoded.
    pub undecodable: usize,
    /// The number of facts about the group that lagtop could not get.
    pub problems: usize,
    /// What missing ACLs may hide of the group.
    pub hidden: Option<Hidden>,
}

impl GroupSigns {
    /// The signs of a single member.
    pub fn of_member() -> Self {
        Self { described: true, reads_partitions: true, members: 1, ..Self::default() }
    }
}

/// A partition's place in the group, its state, and its verdict.
pub type Grouped<'a> = (usize, &'a PartitionLag, &'a Judgement);

/// The verdict on a member, from the partitions that it has. `hidden` is set if lagtop may not describe the topics of
/// some of them.
pub fn judge_member<'a>(held: impl IntoIterator<Item = Grouped<'a>>, hidden: Option<Hidden>) -> Judgement {
    judge_group(&GroupSigns { hidden, ..GroupSigns::of_member() }, held)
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
pub fn judge_group<'a>(signs: &GroupSigns, partitions: impl IntoIterator<Item = Grouped<'a>>) -> Judgement {
    let (mut findings, completeness) = gathered(partitions);
    let known = signs.described && signs.reads_partitions && signs.hidden.is_none();
    let completeness = completeness.unwrap_or(if known { 1.0 } else { 0.0 });
    findings.extend(rebalancing::find_in_group(signs));
    findings.extend(unread::find_in_group(signs));
    tell_rebalance_once(&mut findings);
    let (mut verdict, mut severity) = decided(&findings, signs);
    if signs.hidden.is_some() && matches!(verdict, Verdict::Ok | Verdict::Empty) {
        (verdict, severity) = (Verdict::Unknown, Severity::Unknown);
    }
    if let Some(hidden) = signs.hidden.filter(|_| verdict == Verdict::Unknown) {
        findings.push(Finding::new(Severity::Unknown, verdict, Unread::Hidden(hidden)));
    }
    if verdict == Verdict::Empty && !findings.is_empty() {
        let reason = Readers::NoMembers { lag: Records::default(), growing: false };
        findings.push(Finding::new(severity, verdict, reason));
    }
    findings.extend(remarks::find(signs).map(|remark| Finding::new(Severity::Note, verdict, remark)));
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

/// Merges a rebalance into one finding. The group and its partitions all report it, and the highest severity counts.
fn tell_rebalance_once(findings: &mut Vec<Finding>) {
    let is = |finding: &Finding| matches!(finding.reason, Reason::Rebalancing(Rebalancing::Ongoing { .. }));
    let Some(severity) = findings.iter().filter(|finding| is(finding)).map(|finding| finding.severity).min() else {
        return;
    };
    findings.retain(|finding| !is(finding) || finding.partition.is_none());
    findings.iter_mut().filter(|finding| is(finding)).for_each(|finding| finding.severity = severity);
}

/// Whether a finding keeps the group from being OK although the others are OK. Its lag is not known, or has no trend
/// yet.
fn keeps_open(finding: &Finding) -> bool {
    match finding.reason {
        Reason::Distance(Distance::WatchedShortly { .. } | Distance::NoTrend { .. }) | Reason::Unresolved(_) => true,
        Reason::Unread(Unread::NotRead) => finding.partition.is_some(),
        Reason::Unread(Unread::Stale { since }) => since > LONG_UNREAD,
        _ => false,
    }
}

/// The verdict and severity that follow from the findings that count.
fn decided(findings: &[Finding], signs: &GroupSigns) -> (Verdict, Severity) {
    let counts = |finding: &&Finding| match finding.verdict {
        Verdict::Unknown => finding.severity == Severity::Critical || keeps_open(finding),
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

/// The findings of all partitions, and the mean completeness of the partitions that count; `None` if none counts.
/// Findings with the same rule and verdict become one, with the sum of their records.
fn gathered<'a>(partitions: impl IntoIterator<Item = Grouped<'a>>) -> (Vec<Finding>, Option<f64>) {
    let key = |finding: &Finding| (finding.severity, finding.verdict, finding.reason.rule());
    let mut findings: Vec<(Finding, Records)> = Vec::with_capacity(1);
    let (mut complete, mut counted) = (0.0, 0usize);
    for (place, lag, judgement) in partitions {
        if !matches!(lag, PartitionLag::TopicGone | PartitionLag::PartitionGone | PartitionLag::Abandoned { .. }) {
            complete += judgement.completeness;
            counted += 1;
        }
        for finding in &judgement.reasons {
            let mut new = Finding { partition: Some(place), ..finding.clone() };
            let records = new.reason.records().map_or_else(Records::default, |records| *records);
            let index = findings.binary_search_by_key(&key(finding), |(known, _)| key(known)).unwrap_or_else(|index| {
                findings.insert(index, (Finding { count: 0, ..new.clone() }, Records::default()));
                index
            });
            let (known, sum) = &mut findings[index];
            let count = known.count + 1;
            if new.reason.size() > known.reason.size() {
                *known = new;
            }
            known.count = count;
            *sum += records;
        }
    }
    let completeness = (counted > 0).then(|| complete / counted as f64);
    let findings = findings.into_iter().map(|(mut finding, sum)| {
        finding.reason.records().into_iter().for_each(|records| *records = sum);
        finding
    });
    (findings.collect(), completeness)
}
