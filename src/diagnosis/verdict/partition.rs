//! The verdict on one partition of a group, with the rules in order.

use super::rules::{distance, position, readers, rebalancing, silence, uncommitted, unread, unreadable, unused};
use super::{Finding, Judgement, RuleInput};
use crate::diagnosis::evidence::{Dormancy, Duty, PartitionLag};
use crate::diagnosis::rank::Severity;
use crate::diagnosis::tuning::COMPLETE;

/// Applies the rules to one partition of a group, and returns the partition's verdict.
pub(crate) fn judge(partition: &RuleInput<'_>) -> Judgement {
    let completeness = match partition.lag {
        PartitionLag::Unknown | PartitionLag::Stale { .. } => 0.0,
        _ => (partition.signs.watched.as_secs_f64() / COMPLETE.as_secs_f64()).min(1.0),
    };
    let mut findings = apply_rules(partition);
    if partition.signs.duty == Duty::Unsubscribed {
        for finding in &mut findings {
            finding.severity = finding.severity.max(Severity::Warn);
        }
    }
    Judgement::from_findings(findings, completeness)
}

fn apply_rules(partition: &RuleInput<'_>) -> Vec<Finding> {
    let without_lag = [
        unread::find_unavailable_offsets,
        unused::find_unused_partition,
        uncommitted::find_missing_commit,
        position::find_commit_past_log_end,
    ];
    if let Some(finding) = without_lag.iter().find_map(|find| find(partition)) {
        return vec![finding];
    }
    // Nearly every partition has one finding, and keeps it until the next poll.
    let mut findings = Vec::with_capacity(1);
    let nothing_to_read = if partition.unread_records().count == 0 {
        Some(unreadable::find_open_transaction(partition).unwrap_or_else(distance::caught_up_finding))
    } else {
        unreadable::find_lag_without_readable_records(partition)
    };
    let has_lost_records = matches!(partition.lag, PartitionLag::Expired { lost: 2.., .. });
    if (nothing_to_read.is_none() || has_lost_records)
        && let Some(dormant) = readers::find_dormant_group(partition)
    {
        // The losses of a dormant group count, but never page. Nobody misses those of a console consumer.
        let is_missed = has_lost_records && partition.signs.duty.dormancy() != Some(Dormancy::Console);
        let lost = if is_missed { position::find_lost_records(partition) } else { None };
        return [dormant].into_iter().chain(lost.map(|lost| Finding { severity: Severity::Warn, ..lost })).collect();
    }
    findings.extend(
        [position::find_lost_records, position::find_skipped_records, position::find_commit_rewind]
            .iter()
            .filter_map(|find| find(partition)),
    );
    if let Some(finding) = nothing_to_read {
        findings.push(finding);
        if partition.unread_records().count == 0 {
            findings.extend(readers::find_unassigned_without_lag(partition));
        }
        // A standalone consumer that keeps up has no lag from time to time. Its group is not empty then.
        if partition.signs.unheld {
            findings.extend(readers::find_standalone_consumer(partition));
        }
    } else {
        findings.extend(position::find_imminent_retention_loss(partition));
        add_backlog_findings(partition, &mut findings);
    }
    if matches!(partition.lag, PartitionLag::Expired { .. }) {
        // Beside lost records, a finding that is OK or unknown would only distract.
        findings.retain(|finding| finding.severity < Severity::Unknown);
    }
    findings
}

/// Adds the findings for a partition with readable unread records: one about how long they have waited, and others
/// about why. If the cause is a missing consumer, a crash loop or an unread last record, only that cause is added.
fn add_backlog_findings(partition: &RuleInput<'_>, findings: &mut Vec<Finding>) {
    let symptom = distance::judge_partition_lag(partition);
    if symptom.severity > Severity::Warn
        && let Some(finding) = readers::find_scheduled_job_between_runs(partition)
    {
        return findings.extend([finding, symptom]);
    }
    let cause = silence::find_unread_last_record(partition).or_else(|| silence::find_crash_loop(partition));
    if let Some(cause) =
        cause.or_else(|| readers::find_missing_consumer(partition, partition.unread_records(), &symptom))
    {
        return findings.push(cause);
    }
    findings.extend(
        [readers::find_standalone_consumer, silence::find_overdue_commit, rebalancing::find_long_rebalance]
            .iter()
            .filter_map(|find| find(partition)),
    );
    findings.push(symptom);
}
