//! The verdict on one partition of a group, with the rules in order.

use super::rules::{distance, position, readers, rebalancing, silence, uncommitted, unread, unreadable, unused};
use super::{Finding, Judgement, PartitionSigns};
use crate::evidence::PartitionLag;
use crate::rank::Severity;
use crate::tuning::COMPLETE;

/// The verdict on a partition.
pub fn judge(signs: &PartitionSigns) -> Judgement {
    let completeness = match signs.lag {
        PartitionLag::Unknown | PartitionLag::Stale { .. } => 0.0,
        _ => (signs.commit.watched.as_secs_f64() / COMPLETE.as_secs_f64()).min(1.0),
    };
    Judgement::of(findings(signs), completeness)
}

fn findings(signs: &PartitionSigns) -> Vec<Finding> {
    let without_lag = [unread::find, unused::find, uncommitted::find, position::past_end];
    if let Some(finding) = without_lag.iter().find_map(|find| find(signs)) {
        return vec![finding];
    }
    // Nearly every partition has one finding, and keeps it until the next poll.
    let mut findings = Vec::with_capacity(1);
    let nothing_to_read = if signs.waiting().count == 0 {
        Some(unreadable::open_transaction(signs).unwrap_or_else(distance::caught_up))
    } else {
        unreadable::find(signs)
    };
    if let Some(dormant) = readers::dormant(signs).filter(|_| nothing_to_read.is_none()) {
        return vec![dormant];
    }
    findings.extend([position::lost, position::skipped, position::rewound].iter().filter_map(|find| find(signs)));
    if let Some(finding) = nothing_to_read {
        findings.push(finding);
        findings.extend(readers::nobody_later(signs).filter(|_| signs.waiting().count == 0));
        // A standalone consumer that keeps up has no lag from time to time. Its group is not empty then.
        findings.extend(readers::standalone(signs).filter(|_| signs.commit.unheld));
    } else {
        findings.extend(position::near_loss(signs));
        add_symptom(signs, &mut findings);
    }
    if matches!(signs.lag, PartitionLag::Expired { .. }) {
        // A finding that is in order says nothing beside a loss.
        findings.retain(|finding| finding.severity < Severity::Unknown);
    }
    findings
}

/// Adds how long readable records have waited, and what is known about the cause. A cause names the trouble. It takes
/// the place of the symptom only if its severity follows from that, or is critical.
fn add_symptom(signs: &PartitionSigns, findings: &mut Vec<Finding>) {
    let symptom = distance::find(signs);
    if let Some(finding) = readers::between_runs(signs).filter(|_| symptom.severity > Severity::Warn) {
        return findings.extend([finding, symptom]);
    }
    let cause = silence::last_record(signs).or_else(|| silence::crash_loop(signs));
    if let Some(cause) = cause.or_else(|| readers::nobody(signs, signs.waiting(), &symptom)) {
        return findings.push(cause);
    }
    findings.extend([readers::standalone, silence::find, rebalancing::find].iter().filter_map(|find| find(signs)));
    findings.push(symptom);
}
