//! The late records that a consumer can and should read. An open page makes exactly these critical.

use super::excuse::{
    LatenessExcuse, excuse_if_abandoned_or_dormant, excuses_without_forecast, is_blocked_by_open_transaction,
};
use super::floor::{FLOOR_AGE, FloorFinding};
use super::judged::{JudgedGroup, JudgedRow};
use super::lateness::Lateness;
use super::{AssessmentContext, AssessmentMemory};
use crate::diagnosis::evidence::recovery::{GroupBacklog, RecoveryEvent, RecoveryPoll};
use crate::diagnosis::evidence::{AgeTrend, CatchUpForecast, Duty, ObservedGroup, PartitionView, TimeLag};
use crate::diagnosis::rank::Severity;
use crate::diagnosis::tuning::NEGLIGIBLE_LAG;
use crate::diagnosis::verdict::incident::Incidents;
use crate::model::At;

const HOPELESS: Duty = Duty::AlwaysLate { is_spared: false };

/// Whether a partition has unread records that a consumer can read, and that one is surely meant to read.
fn has_work(group: &ObservedGroup, row: JudgedRow<'_>) -> bool {
    row.lag.records() > Some(NEGLIGIBLE_LAG.unsigned_abs())
        && !is_blocked_by_open_transaction(&row)
        && !row.awaits_transaction
        && row.signs.duty != Duty::Unsubscribed
        && excuse_if_abandoned_or_dormant(group, &row).is_none()
}

/// The partitions of a group whose records are beyond their limit, without an excuse that rests on facts.
pub(super) struct LateRecords {
    /// Their indexes, in ascending order.
    partitions: Vec<usize>,
    /// The age of the oldest late record that must be on time; `None` if all are spared.
    due_age: Option<TimeLag>,
    /// The age of the oldest record that the group has to read, whether or not it is late.
    age: TimeLag,
    /// The number of records that the group has to read.
    records: u64,
    /// Whether these figures cover all partitions that lagtop may read. A partial sum would look like progress.
    pub is_complete: bool,
}

impl LateRecords {
    pub(super) fn of(group: &JudgedGroup<'_>, has_paged: bool, now: At) -> Self {
        let is_due = |row: &PartitionView| matches!(row.signs.duty, Duty::InService | HOPELESS);
        let is_complete = group.progress_read && !group.partitions.iter().any(PartitionView::has_failed_read);
        let mut late = Self { partitions: Vec::new(), due_age: None, age: TimeLag::None, records: 0, is_complete };
        for (index, row) in group.rows().enumerate() {
            if !has_work(group, row) {
                continue;
            }
            late.age = TimeLag::longest([late.age, row.time_lag]);
            late.records = late.records.saturating_add(row.lag.records().unwrap_or(0));
            // A fault that returns at each peak is still a fault. Jobs and rhythms keep their limits.
            let has_outgrown_usual_backlog = row.time_lag_limit.is_usual_backlog()
                && is_due(&row)
                && (has_paged || row.time_lag.at_least() > Some(FLOOR_AGE));
            let limit =
                if has_outgrown_usual_backlog { group.thresholds.time_lag } else { row.time_lag_limit.max_time_lag() };
            let is_excused = || {
                excuses_without_forecast(group, &row, now).into_iter().any(|claim| {
                    let is_usual_wait = matches!(claim.excuse, LatenessExcuse::UsualWait(_));
                    claim.is_valid_at(now) && !(is_usual_wait && has_outgrown_usual_backlog)
                })
            };
            if Lateness::of(row, limit, group.thresholds.lag).is_late() && !is_excused() {
                late.partitions.push(index);
                if is_due(&row) {
                    late.due_age = Some(TimeLag::longest(late.due_age.into_iter().chain([row.time_lag])));
                }
            }
        }
        late
    }

    pub(super) fn contains(&self, partition: usize) -> bool {
        self.partitions.binary_search(&partition).is_ok()
    }

    /// Moves the group's recovery on by this poll. Returns why the page keeps the late records critical, if
    /// it does. The incidents must not have seen the poll yet.
    pub(super) fn update_recovery(
        &self,
        group: &ObservedGroup,
        backlog: GroupBacklog,
        memory: &mut AssessmentMemory<'_>,
        conditions: &AssessmentContext<'_>,
    ) -> Option<PageReason> {
        let (now, incidents, history) = (conditions.now, &mut *memory.incidents, &mut *memory.backlog_history);
        let late = || self.partitions.iter().map(|index| &group.partitions[*index]);
        let is_late = !self.partitions.is_empty();
        let has_own_limit = late().any(|partition| partition.time_lag_limit.is_group_specific());
        let must_be_on_time = self.due_age.is_some() || has_own_limit;
        let mut floor = None;
        // A partial sum would look like progress, so the page stays as it is.
        if self.is_complete {
            let was_page_open = incidents.recovery.is_page_open();
            let has_steady_age =
                |partition: &PartitionView| matches!(partition.signs.age_trend, Some(AgeTrend::Steady(_)));
            incidents.recovery = incidents.recovery.next(RecoveryEvent::Polled(&RecoveryPoll {
                now,
                drain_within: conditions.drain_within,
                backlog,
                is_measured: !conditions.is_backfilled_moment,
                is_late,
                is_steady: is_late && late().all(has_steady_age),
                must_be_on_time,
                has_own_limit,
                is_confirmed: self.is_recovery_confirmed(group, incidents),
                has_partition_left_behind: late().any(|partition| partition.is_left_behind),
                drains_in_time: late().all(drains_in_time),
            }));
            if !conditions.is_backfilled_moment {
                memory.floor.observe(history, self.age, self.records, now);
                let oldest = late().map(|partition| partition.time_lag).max_by_key(|age| age.at_least());
                // Under its own limit, a group that gets no better is critical anyway, and one that drains in time is not.
                // A spared backlog need not get better, so its age must not page for a brief delay in another topic.
                let is_old = |age: TimeLag| age.at_least() >= oldest.and_then(TimeLag::at_least).min(Some(FLOOR_AGE));
                let must_improve = !has_own_limit && self.due_age.is_some_and(is_old);
                floor = oldest.and_then(|age| memory.floor.judge(history, age, must_improve, was_page_open, now));
            }
        }
        match floor {
            Some(finding) => Some(PageReason::Floor(finding)),
            None if !incidents.recovery.has_paged() && late().any(|partition| partition.signs.duty == HOPELESS) => {
                Some(PageReason::NotOnTimeSoon)
            }
            None if !is_late || !incidents.recovery.is_page_open() => None,
            None if incidents.recovery.pages_for_failure() => Some(PageReason::FailedRecovery),
            // The partitions of any other group stop paging one by one, as each turns or settles.
            None => must_be_on_time.then_some(PageReason::NotOnTimeSoon),
        }
    }

    /// Whether the members' recoveries are confirmed, and cover every late partition that pages.
    fn is_recovery_confirmed(&self, group: &ObservedGroup, incidents: &Incidents) -> bool {
        let late = || self.partitions.iter().copied();
        let is_confirmed = |index: usize| group.partitions[index].recovery.is_some_and(|share| share.is_confirmed);
        let pages = |index: usize| {
            let row = &group.partitions[index];
            let unrecovered = incidents.unrecovered_verdict_of(&row.topic, row.partition);
            unrecovered.is_some_and(|(severity, _)| severity == Severity::Critical)
        };
        late().any(is_confirmed) && late().all(|index| is_confirmed(index) || !pages(index))
    }
}

/// Whether a late partition shares in a recovery that will be on time within `--drain-within`. Under a limit of hours,
/// that is long before the backlog is gone.
fn drains_in_time(partition: &PartitionView) -> bool {
    !partition.loses_records_before_drain
        && partition
            .recovery
            .is_some_and(|share| share.is_in_time || partition.catch_up_forecast == CatchUpForecast::Surely)
}

/// Why a group's page keeps its late records critical, whatever the rules find in them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PageReason {
    Floor(FloorFinding),
    FailedRecovery,
    /// The group is not expected to be on time within `--drain-within`.
    NotOnTimeSoon,
}
