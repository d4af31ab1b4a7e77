//! The verdict on one partition of a group, with the rules in order.

use super::{COMPLETE, Finding, Judgement, PartitionSigns, Severity};
use super::{distance, position, readers, rebalancing, silence, uncommitted, unread, unreadable, unused};
use crate::health::PartitionLag;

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
    let Some(lost) = position::lost(signs) else { return behind(signs) };
    // A finding that is in order says nothing beside a loss.
    let others = behind(signs).into_iter().filter(|other| other.severity < Severity::Unknown);
    std::iter::once(lost).chain(others).collect()
}

/// The findings for a partition with a lag, or with a share group's backlog.
fn behind(signs: &PartitionSigns) -> Vec<Finding> {
    // Nearly every partition has one finding, and keeps it until the next poll.
    let mut findings = Vec::with_capacity(1);
    findings.extend(position::rewound(signs));
    if signs.waiting().count == 0 {
        findings.push(unreadable::open_transaction(signs).unwrap_or_else(distance::caught_up));
        findings.extend(readers::nobody_later(signs));
        // A standalone consumer that keeps up has no lag from time to time. Its group is not empty then.
        findings.extend(readers::standalone(signs).filter(|_| signs.commit.unheld));
        return findings;
    }
    findings.extend(position::near_loss(signs));
    if let Some(finding) = readers::between_runs(signs) {
        findings.push(finding);
        findings.push(unreadable::find(signs).unwrap_or_else(|| distance::find(signs)));
        return findings;
    }
    let decisive = [unreadable::find, silence::last_record, silence::crash_loop, readers::nobody];
    // How far behind it is says nothing if there is nothing to read, or no consumer.
    if let Some(finding) = decisive.iter().find_map(|find| find(signs)) {
        findings.push(finding);
        return findings;
    }
    findings.extend(readers::standalone(signs));
    findings.extend(rebalancing::find(signs).or_else(|| silence::find(signs)));
    findings.push(distance::find(signs));
    findings
}
