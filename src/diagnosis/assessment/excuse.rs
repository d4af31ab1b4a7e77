//! Excuses: the reasons why a partition with late records may be rated below a warning. This file grants every excuse,
//! from the partition's evidence. No rule can grant one, so a rule that overlooks late records cannot make a group OK.
//!
//! Each excuse has a deadline, which [`ExcuseWithDeadline::is_valid_at`] enforces. Late records are at least a warning,
//! and an excuse only removes that minimum. It never lowers the severity of a finding.

use std::fmt;
use std::mem::discriminant;
use std::time::Duration;

use super::judged::{JudgedGroup, JudgedRow};
use super::lateness::{Lateness, UnreadRecords};
use crate::diagnosis::evidence::drain_time::drains_within;
use crate::diagnosis::evidence::learned::RaisedLimit;
use crate::diagnosis::evidence::{
    AgeTrend, Dormancy, Drain, ObservedGroup, PartitionLag, PartitionView, TimeLagLimit, is_blocked_by_transaction,
};
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::tuning::LONG_TRANSACTION;
use crate::model::At;
use crate::model::figures::{count, duration};

/// A reason why records that are older than the time-lag limit do not raise a warning.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LatenessExcuse {
    /// No member has subscribed to the topic or read it for this long.
    Abandoned(Duration),
    /// The group had stopped over a day before lagtop began, or is a leftover.
    Dormant,
    /// A console consumer generated the group's id, so no consumer will return to the group.
    GeneratedId,
    /// An open transaction keeps a `read_committed` consumer from reading further.
    Transaction,
    /// The lag is one record, and the client may commit the last offset that it read instead of the next one.
    LastRecord,
    /// The partition has no committed offset, and its first commit is not due yet.
    NoCommit,
    /// The group commits rarely: its last commit left no backlog, and the next commit is not overdue.
    Rhythm,
    /// The records have waited no longer than is usual for this group, or than its retry topic delays them.
    UsualWait(RaisedLimit),
    /// The backlog will be gone within `--drain-within`.
    Drain,
    /// The records are late only by the time during which the brokers did not answer.
    Outage,
    /// A consumer that uses `assign()` is visible only by its commits, and lagtop has not watched long enough to see
    /// one.
    FirstCommit,
}

impl LatenessExcuse {
    /// The excuse's name in JSON, and its short label in the group table.
    pub(crate) fn json_name_and_label(self) -> (&'static str, &'static str) {
        match self {
            Self::Abandoned(_) => ("abandoned", "abandoned"),
            Self::Dormant => ("dormant", "dormant"),
            Self::GeneratedId => ("generated_id", "generated id"),
            Self::Transaction => ("transaction", "open transaction"),
            Self::LastRecord => ("last_record", "last record"),
            Self::NoCommit => ("no_commit", "no commit yet"),
            Self::Rhythm => ("rhythm", "commits rarely"),
            Self::UsualWait(_) => ("usual_wait", "usual wait"),
            Self::Drain => ("drain", "drains in time"),
            Self::Outage => ("outage", "after an outage"),
            Self::FirstCommit => ("first_commit", "no commit yet"),
        }
    }

    /// The evidence for the excuse, as a clause that follows "accepted because".
    pub(crate) fn describe_evidence(self) -> String {
        match self {
            Self::Abandoned(time) => format!("no member has subscribed to the topic or read it for {}", duration(time)),
            Self::Dormant => "the group is dormant, so no consumer is expected to return".to_owned(),
            Self::GeneratedId => "the group has a generated id, to which no consumer returns".to_owned(),
            Self::Transaction => "an open transaction holds the records back".to_owned(),
            Self::LastRecord => "the client may commit one offset too low".to_owned(),
            Self::NoCommit => "the partition has no commit, and none is due yet".to_owned(),
            Self::Rhythm => "the group commits this rarely, and its last commit left no backlog".to_owned(),
            Self::UsualWait(limit) => limit.to_string(),
            Self::Drain => "the backlog has been falling for a minute, and will be gone in time".to_owned(),
            Self::Outage => "the commits could not be read for a part of that time".to_owned(),
            Self::FirstCommit => "a consumer that assigns itself may commit rarely".to_owned(),
        }
    }
}

/// A reason to accept a partition's late records without a warning, with the time at which that reason expires.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ExcuseWithDeadline {
    pub excuse: LatenessExcuse,
    /// When the excuse expires. `None` for an abandoned topic or a dormant group, whose excuse lasts until a consumer
    /// returns.
    pub deadline: Option<At>,
}

impl ExcuseWithDeadline {
    pub(super) fn until(excuse: LatenessExcuse, deadline: At) -> Self {
        Self { excuse, deadline: Some(deadline) }
    }

    pub(super) fn is_valid_at(self, now: At) -> bool {
        self.deadline.is_none_or(|deadline| now <= deadline)
    }
}

/// The values that all partitions of a group share when lagtop decides whether their late records are acceptable.
#[derive(Clone, Copy)]
pub(super) struct ExcuseContext {
    pub now: At,
    pub drain_within: Duration,
    /// The excuse (a reason not to warn) for partitions whose backlog is draining, with the group's deadline to finish.
    pub draining_excuse: ExcuseWithDeadline,
}

/// The possible reasons not to warn about a partition's late records, in the order in which they are tried.
fn candidate_excuses(group: &JudgedGroup<'_>, row: JudgedRow<'_>, terms: ExcuseContext) -> Vec<ExcuseWithDeadline> {
    if let Some(excuse) = excuse_if_abandoned_or_dormant(group, &row) {
        return vec![ExcuseWithDeadline { excuse, deadline: None }];
    }
    let drains = row.recovery.and_then(|share| share.drains_in).is_some_and(|time| time <= terms.drain_within);
    // The member's forecast also knows the limits of single partitions.
    let is_held_up = row.owner.and_then(|owner| group.forecast.members.get(owner)).is_some_and(|member| {
        matches!(member.drain.drain, Drain::In(_) | Drain::Never)
            && !drains_within(member.drain.drain, terms.drain_within)
    });
    let drain = (drains && !is_held_up && !row.loses_records_before_drain).then_some(terms.draining_excuse);
    // A backlog that is draining is excused only if it will be gone in time, whatever caused it.
    if row.judgement.verdict == Verdict::CatchingUp {
        return drain.into_iter().collect();
    }
    let mut candidates = excuses_without_forecast(group, &row, terms.now);
    candidates.extend(drain);
    candidates
}

/// The possible excuses that rest only on what lagtop has seen.
pub(super) fn excuses_without_forecast(group: &ObservedGroup, row: &PartitionView, now: At) -> Vec<ExcuseWithDeadline> {
    let (signs, given) = (&row.signs, group.thresholds.time_lag);
    // A lower bound would put a deadline off by the part of the age that lagtop has not seen.
    let estimate =
        row.lag.records().and_then(|lag| row.time_lag.estimate_from_produce_rate(lag.into(), row.rates.written));
    let age = row.time_lag.at_least().max(estimate).unwrap_or(signs.watched);
    // An excuse for something that has lasted `so_far`, and may last `at_most`.
    let lasting = |excuse, so_far, at_most| ExcuseWithDeadline::until(excuse, now.minus(so_far).plus(at_most));
    let mut candidate_excuses = Vec::new();
    // A transaction that is only known to be some minutes old may have been open for hours.
    if is_blocked_by_open_transaction(row)
        && let Some(open_for) = row.open_transaction_age.known()
    {
        candidate_excuses.push(lasting(LatenessExcuse::Transaction, open_for, LONG_TRANSACTION.max(given)));
    }
    if signs.record_found && row.lag.records() == Some(1) && row.owner.is_some() {
        let silent = if signs.in_turn { signs.silent.min(signs.stalled_for) } else { signs.silent };
        candidate_excuses.push(lasting(LatenessExcuse::LastRecord, silent, signs.patience));
    }
    if matches!(row.lag, PartitionLag::NoCommit { .. }) && (signs.in_turn || row.owner.is_none()) {
        // A consumer that has not found a partition goes on committing its others. A job or a sink that has not
        // committed since the records became late gets its usual time.
        let has_committed_elsewhere = signs.group_committed && group.last_commit_age + given < age;
        let at_most =
            if has_committed_elsewhere { given } else { row.time_lag_limit.max_time_lag().max(given + signs.patience) };
        candidate_excuses.push(lasting(LatenessExcuse::NoCommit, age, at_most));
    }
    if row.rates.in_flight {
        candidate_excuses.push(lasting(LatenessExcuse::Rhythm, signs.stalled_for, row.time_lag_limit.max_time_lag()));
    }
    if let TimeLagLimit::Raised(raised) = row.time_lag_limit
        && (matches!(signs.age_trend, Some(AgeTrend::Usual(_))) || matches!(raised, RaisedLimit::RetryDelay { .. }))
    {
        candidate_excuses.push(lasting(LatenessExcuse::UsualWait(raised), age, raised.max_time_lag()));
    }
    if let Some(away) = signs.away {
        candidate_excuses.push(lasting(LatenessExcuse::Outage, age, away.time + given));
    }
    if group.simple && !signs.unheld && signs.arrives {
        candidate_excuses.push(lasting(LatenessExcuse::FirstCommit, signs.watched, signs.patience));
    }
    candidate_excuses
}

/// One kind of excuse (a reason not to warn about late records) that is in force, with totals for the partitions that
/// it covers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct GrantedExcuse {
    /// Among the partitions that have this kind of excuse, the excuse that expires first.
    pub earliest_expiring_excuse: ExcuseWithDeadline,
    /// The index of the partition whose excuse expires first.
    pub earliest_expiring_partition: usize,
    /// The unread records of all partitions that have this kind of excuse.
    pub unread_records: UnreadRecords,
}

/// Formats as `12k records have waited for 40m; accepted because it has twice come back after about 55m`.
impl fmt::Display for GrantedExcuse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.unread_records.records {
            1 => f.write_str("1 record has waited")?,
            records => write!(f, "{} records have waited", count(records))?,
        }
        let lasting =
            self.unread_records.oldest_record_age.lasting().unwrap_or_else(|| "for an unknown time".to_owned());
        write!(f, " {lasting}; accepted because {}", self.earliest_expiring_excuse.excuse.describe_evidence())
    }
}

/// The accepted reasons not to warn about a group's late partitions, and the worst late partition that has no such
/// reason.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Excuses {
    pub granted: Box<[GrantedExcuse]>,
    /// Among the late partitions without an excuse, the index of the one with the oldest unread record.
    pub worst_unexcused_partition: Option<usize>,
}

impl Excuses {
    pub(super) fn of(group: &JudgedGroup<'_>, terms: ExcuseContext) -> Self {
        let (mut granted, mut refused) = (Vec::<GrantedExcuse>::new(), None);
        for (partition, row) in group.rows().enumerate() {
            let lateness = Lateness::of(row, group.thresholds.time_lag, group.thresholds.lag);
            // In the first poll, the records of an abandoned topic may have no known age, and no lag includes them.
            let is_unseen = lateness == Lateness::Unknown && matches!(row.lag, PartitionLag::Abandoned { .. });
            if lateness < Lateness::Estimated && !is_unseen {
                continue;
            }
            let waiting = UnreadRecords::of(&row);
            let Some(claim) =
                candidate_excuses(group, row, terms).into_iter().find(|claim| claim.is_valid_at(terms.now))
            else {
                refused = refused.max(Some((waiting.oldest_record_age.at_least(), partition)));
                continue;
            };
            match granted
                .iter_mut()
                .find(|known| discriminant(&known.earliest_expiring_excuse.excuse) == discriminant(&claim.excuse))
            {
                Some(known) => {
                    known.unread_records = known.unread_records.combine(waiting);
                    if claim.deadline < known.earliest_expiring_excuse.deadline {
                        (known.earliest_expiring_excuse, known.earliest_expiring_partition) = (claim, partition);
                    }
                }
                None => granted.push(GrantedExcuse {
                    earliest_expiring_excuse: claim,
                    earliest_expiring_partition: partition,
                    unread_records: waiting,
                }),
            }
        }
        Self { granted: granted.into(), worst_unexcused_partition: refused.map(|(_, partition)| partition) }
    }
}

/// The reason not to warn about a partition that no consumer is meant to read: its topic is abandoned, or its group is
/// dormant.
pub(super) fn excuse_if_abandoned_or_dormant(group: &ObservedGroup, row: &PartitionView) -> Option<LatenessExcuse> {
    if is_in_abandoned_topic(group, row) {
        return Some(LatenessExcuse::Abandoned(group.thresholds.abandoned_after));
    }
    Some(if row.signs.duty.dormancy()? == Dormancy::Console {
        LatenessExcuse::GeneratedId
    } else {
        LatenessExcuse::Dormant
    })
}

/// Whether a partition's topic is abandoned. Only partitions with a commit are marked as abandoned, so a partition
/// without one follows the other partitions of its topic.
fn is_in_abandoned_topic(group: &ObservedGroup, row: &PartitionView) -> bool {
    let is_abandoned = |row: &PartitionView| matches!(row.lag, PartitionLag::Abandoned { .. });
    if group.totals.abandoned == 0 || !matches!(row.lag, PartitionLag::NoCommit { .. }) {
        return is_abandoned(row);
    }
    let first = group.partitions.partition_point(|other| other.topic < row.topic);
    group.partitions[first..].iter().take_while(|other| other.topic == row.topic).any(is_abandoned)
}

/// Whether an open transaction keeps the consumer from reading the rest of a partition.
pub(super) fn is_blocked_by_open_transaction(row: &PartitionView) -> bool {
    let to_end = row.raw().and_then(|raw| u64::try_from(raw).ok());
    to_end.is_some_and(|to_end| {
        is_blocked_by_transaction(to_end, row.records_behind_open_transaction, row.without_records)
    })
}
