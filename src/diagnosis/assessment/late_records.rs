//! The late records that a consumer can and should read. A failed recovery and the floor make exactly these critical.

use super::excuse::{excuse_if_abandoned_or_dormant, has_excuse_without_forecast, is_blocked_by_open_transaction};
use super::floor::BacklogHistory;
use super::judged::{JudgedGroup, JudgedRow};
use super::lateness::Lateness;
use crate::diagnosis::evidence::recovery::{GroupBacklog, RecoveryPoll};
use crate::diagnosis::evidence::{AgeTrend, PartitionEvidence, PartitionLag, TimeLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::NEGLIGIBLE_LAG;
use crate::diagnosis::verdict::incident::Incidents;
use crate::diagnosis::verdict::{Finding, Reason};
use crate::diagnosis::view::{ObservedGroup, PartitionView};
use crate::model::At;

/// Whether a partition has unread records that a consumer can read, and that one is surely meant to read.
fn has_work(group: &ObservedGroup, row: JudgedRow<'_>, evidence: &PartitionEvidence) -> bool {
    // The rules only warn about records without a consumer if the group may be retired, or may have dropped their topic.
    let may_be_given_up = |finding: &Finding| {
        matches!(finding.reason, Reason::Readers(_))
            && (finding.severity, finding.verdict) == (Severity::Warn, Verdict::Stopped)
    };
    row.lag.records() > Some(NEGLIGIBLE_LAG.unsigned_abs())
        && !is_blocked_by_open_transaction(&row)
        && !evidence.awaits_transaction
        && !row.judgement.reasons.iter().any(may_be_given_up)
        && excuse_if_abandoned_or_dormant(group, &row).is_none()
}

/// The partitions of a group whose records are beyond their limit, without an excuse that rests on facts.
pub(super) struct LateRecords {
    /// Their indexes, in ascending order.
    partitions: Vec<usize>,
    /// The age of the oldest record that the group has to read, whether or not it is late.
    age: TimeLag,
    /// The number of records that the group has to read.
    records: u64,
    /// Whether these figures cover all partitions that lagtop may read. A partial sum would look like progress.
    pub is_complete: bool,
}

impl LateRecords {
    pub(super) fn of(group: &JudgedGroup<'_>, evidence: &[PartitionEvidence], now: At) -> Self {
        let is_unread = |row: &PartitionView| {
            !row.denied
                && matches!(row.lag, PartitionLag::Unknown | PartitionLag::Stale { .. } | PartitionLag::NoLeader)
        };
        let is_complete = group.progress_read && !group.partitions.iter().any(is_unread);
        let mut late = Self { partitions: Vec::new(), age: TimeLag::None, records: 0, is_complete };
        for (index, (row, evidence)) in group.rows().zip(evidence).enumerate() {
            if !has_work(group, row, evidence) {
                continue;
            }
            late.age = TimeLag::longest([late.age, evidence.time_lag]);
            late.records = late.records.saturating_add(row.lag.records().unwrap_or(0));
            if Lateness::of(row, evidence, evidence.time_lag_limit.max_time_lag(), group.thresholds.lag).is_late()
                && !has_excuse_without_forecast(group, &row, evidence, now)
            {
                late.partitions.push(index);
            }
        }
        late
    }

    pub(super) fn contains(&self, partition: usize) -> bool {
        self.partitions.binary_search(&partition).is_ok()
    }

    /// What this poll shows about the group's recovery. `incidents` must not have seen the poll yet.
    pub(super) fn recovery_poll(
        &self,
        group: &ObservedGroup,
        evidence: &[PartitionEvidence],
        backlog: GroupBacklog,
        incidents: &Incidents,
        now: At,
    ) -> RecoveryPoll {
        let late = || self.partitions.iter().copied();
        let is_confirmed = |index: usize| evidence[index].recovery.is_some_and(|share| share.is_confirmed);
        let is_steady = |index: usize| matches!(evidence[index].signs.age_trend, Some(AgeTrend::Steady(_)));
        let pages = |index: usize| {
            let row = &group.partitions[index];
            let unrecovered = incidents.unrecovered_verdict_of(&row.topic, row.partition);
            unrecovered.is_some_and(|(severity, _)| severity == Severity::Critical)
        };
        let is_late = !self.partitions.is_empty();
        RecoveryPoll {
            now,
            backlog,
            is_late,
            is_steady: is_late && late().all(is_steady),
            is_confirmed: late().any(is_confirmed) && late().all(|index| is_confirmed(index) || !pages(index)),
            has_partition_left_behind: late().any(|index| evidence[index].is_left_behind),
            has_paged: incidents.has_paged,
            has_own_limit: late().any(|index| evidence[index].time_lag_limit.is_group_specific()),
        }
    }

    /// Adds this poll to `history`, and returns the partition with the oldest late record if the group gets worse.
    pub(super) fn worsening_partition(
        &self,
        evidence: &[PartitionEvidence],
        history: &mut BacklogHistory,
        now: At,
    ) -> Option<usize> {
        history.observe(self.age, self.records, now);
        let oldest = self.partitions.iter().copied().max_by_key(|index| evidence[*index].time_lag.at_least());
        let late = oldest.map(|index| (evidence[index].time_lag, self.records));
        if history.judge(late, now) { oldest } else { None }
    }
}
