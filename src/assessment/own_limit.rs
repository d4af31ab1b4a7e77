//! The limit that the user gave a group. Late records are critical, whatever the rules and the learned limits say. This file
//! has all exceptions.

use super::excuse::{Claim, is_behind_transaction, set_aside};
use super::lateness::Lateness;
use crate::evidence::{OnTimeSoon, PartitionEvidence};
use crate::model::At;
use crate::rank::{Severity, Verdict};
use crate::verdict::{Distance, Finding, Judgement, Reason};
use crate::view::GroupView;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum OwnLimit {
    /// Also if it has none.
    Kept,
    /// Records are late, but will be on time when its drain is due.
    Promised,
    /// The partitions with these indexes are late.
    Missed(Box<[usize]>),
}

impl OwnLimit {
    pub(super) fn of(group: &GroupView, evidence: &[PartitionEvidence], drain: Claim, now: At) -> Self {
        let is_late = |index: &usize| {
            let (row, evidence) = (&group.partitions[*index], &evidence[*index]);
            // Records that a transaction has just released were not readable before.
            let is_readable = !is_behind_transaction(row) && !evidence.awaits_transaction;
            evidence.limit.is_own()
                && Lateness::of(row, evidence, evidence.limit.time(), group.thresholds.lag).is_late()
                && is_readable
                && set_aside(group, row).is_none()
        };
        // A partition that its owner passes over does not share that owner's forecast.
        let drains = |index: &usize| {
            let findings = &group.partitions[*index].judgement.reasons;
            findings.iter().any(|finding| finding.verdict == Verdict::CatchingUp)
                && evidence[*index].on_time_soon != OnTimeSoon::No
        };
        let late: Box<[usize]> = (0..evidence.len()).filter(is_late).collect();
        if late.is_empty() {
            Self::Kept
        } else if drain.holds_at(now) && late.iter().all(drains) {
            Self::Promised
        } else {
            Self::Missed(late)
        }
    }
}

/// Makes the partitions with these indexes critical. Their members and the incident follow them.
pub(super) fn mark_late_rows(group: &mut GroupView, late: &[usize]) {
    let threshold = group.thresholds.time_lag;
    for index in late {
        let Some(row) = group.partitions.get_mut(*index) else { continue };
        if row.judgement.severity == Severity::Critical {
            continue;
        }
        let Judgement { mut reasons, completeness, .. } = std::mem::take(&mut row.judgement);
        // The age is enough, so it does not matter that a trend is missing.
        reasons.retain(|finding| finding.verdict != Verdict::Unknown);
        let symptom = reasons.iter_mut().find(|finding| {
            matches!(finding.verdict, Verdict::Stopped | Verdict::Stalled)
                || matches!(finding.reason, Reason::Distance(_))
        });
        if let Some(symptom) = symptom {
            symptom.severity = Severity::Critical;
        } else {
            let behind = Distance::Behind { time: row.time_lag, estimate: None, threshold, growing: false };
            reasons.push(Finding::new(Severity::Critical, Verdict::Lagging, behind));
        }
        row.judgement = Judgement::of(reasons, completeness);
    }
}
