//! The verdict on one partition of a group, with the rules in order.

use super::rules::{distance, position, readers, rebalancing, silence, uncommitted, unread, unreadable, unused};
use super::{Finding, Judgement, PartitionSigns};
use crate::diagnosis::evidence::PartitionLag;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::tuning::COMPLETE;

/// Applies the rules to one partition of a group, and returns the partition's verdict.
pub(crate) fn judge(signs: &PartitionSigns) -> Judgement {
    let completeness = match signs.lag {
        PartitionLag::Unknown | PartitionLag::Stale { .. } => 0.0,
        _ => (signs.commit.watched.as_secs_f64() / COMPLETE.as_secs_f64()).min(1.0),
    };
    Judgement::from_findings(apply_rules(signs), completeness)
}

fn apply_rules(signs: &PartitionSigns) -> Vec<Finding> {
    let without_lag = [
        unread::find_unavailable_offsets,
        unused::find_unused_partition,
        uncommitted::find_missing_commit,
        position::find_commit_past_log_end,
    ];
    if let Some(finding) = without_lag.iter().find_map(|find| find(signs)) {
        return vec![finding];
    }
    // Nearly every partition has one finding, and keeps it until the next poll.
    let mut findings = Vec::with_capacity(1);
    let nothing_to_read = if signs.unread_records().count == 0 {
        Some(unreadable::find_open_transaction(signs).unwrap_or_else(distance::caught_up_finding))
    } else {
        unreadable::find_lag_without_readable_records(signs)
    };
    let has_lost_records = matches!(signs.lag, PartitionLag::Expired { lost: 2.., .. });
    if (nothing_to_read.is_none() || has_lost_records)
        && let Some(dormant) = readers::find_dormant_group(signs)
    {
        // The losses of a dormant group count, but never page. Nobody misses those of a generated id.
        let severity = dormant.severity;
        let lost = position::find_lost_records(signs).filter(|_| has_lost_records && severity == Severity::Warn);
        return [dormant].into_iter().chain(lost.map(|lost| Finding { severity, ..lost })).collect();
    }
    findings.extend(
        [position::find_lost_records, position::find_skipped_records, position::find_commit_rewind]
            .iter()
            .filter_map(|find| find(signs)),
    );
    if let Some(finding) = nothing_to_read {
        findings.push(finding);
        if signs.unread_records().count == 0 {
            findings.extend(readers::find_unassigned_without_lag(signs));
        }
        // A standalone consumer that keeps up has no lag from time to time. Its group is not empty then.
        if signs.commit.unheld {
            findings.extend(readers::find_standalone_consumer(signs));
        }
    } else {
        findings.extend(position::find_imminent_retention_loss(signs));
        add_backlog_findings(signs, &mut findings);
    }
    if matches!(signs.lag, PartitionLag::Expired { .. }) {
        // Beside lost records, a finding that is OK or unknown would only distract.
        findings.retain(|finding| finding.severity < Severity::Unknown);
    }
    findings
}

/// Adds the findings for a partition with readable unread records: one about how long they have waited, and others
/// about why. If the cause is a missing consumer, a crash loop or an unread last record, only that cause is added.
fn add_backlog_findings(signs: &PartitionSigns, findings: &mut Vec<Finding>) {
    let symptom = distance::judge_partition_lag(signs);
    if symptom.severity > Severity::Warn
        && let Some(finding) = readers::find_scheduled_job_between_runs(signs)
    {
        return findings.extend([finding, symptom]);
    }
    let cause = silence::find_unread_last_record(signs).or_else(|| silence::find_crash_loop(signs));
    if let Some(cause) = cause.or_else(|| readers::find_missing_consumer(signs, signs.unread_records(), &symptom)) {
        return findings.push(cause);
    }
    findings.extend(
        [readers::find_standalone_consumer, silence::find_overdue_commit, rebalancing::find_long_rebalance]
            .iter()
            .filter_map(|find| find(signs)),
    );
    findings.push(symptom);
}
