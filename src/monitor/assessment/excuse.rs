//! Why a partition with late records may be less than a warning. This file grants every excuse, from the partition's
//! evidence. No finding of a rule grants one, so a rule that overlooks late records cannot make a group OK.
//!
//! An excuse only lifts that floor. It never lowers the severity of a finding.

use std::mem::discriminant;
use std::time::Duration;

use crate::health::evidence::{Limit, PartitionEvidence, Recovery, is_held};
use crate::health::learned::RaisedLimit;
use crate::health::tuning::LONG_TRANSACTION;
use crate::health::{AgeTrend, Dormancy, PartitionLag, TimeLag, Verdict};
use crate::model::figures::duration;
use crate::monitor::view::{GroupView, PartitionView};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Excuse {
    /// Nobody has read the topic for this long.
    Abandoned(Duration),
    Dormant,
    GeneratedId,
    /// An open transaction holds the commit, and may stay open for this long.
    Transaction(Duration),
    /// One record waits, and the client may commit one offset too low.
    LastRecord,
    /// The partition has no commit, and none is due.
    NoCommit,
    /// The last commit caught up, and the next one is not late.
    Rhythm,
    UsualWait(RaisedLimit),
    /// The backlog will be gone within this time.
    Drain(Duration),
    /// The records are only late by the time in which the brokers did not answer.
    Outage,
    /// A consumer that assigns itself shows only by its commits. lagtop waits this long for one.
    FirstCommit(Duration),
}

impl Excuse {
    /// The excuse of a late partition, if it has one.
    fn grant(group: &GroupView, row: &PartitionView, evidence: &PartitionEvidence, within: Duration) -> Option<Self> {
        let (signs, given) = (&evidence.signs, group.thresholds.time_lag);
        let age = evidence.time_lag.at_least().unwrap_or_default();
        if matches!(row.lag, PartitionLag::Abandoned { .. }) {
            return Some(Self::Abandoned(group.thresholds.abandoned_after));
        }
        if let Some(dormancy) = signs.dormancy {
            return Some(if dormancy == Dormancy::Throwaway { Self::GeneratedId } else { Self::Dormant });
        }
        let drain =
            matches!(evidence.recovery, Recovery::Within(time) if time <= within).then_some(Self::Drain(within));
        // Whatever caused a backlog that is being worked off, only the time to its end can excuse it.
        if row.judgement.verdict == Verdict::CatchingUp {
            return drain;
        }
        let longest_transaction = LONG_TRANSACTION.max(given);
        if is_behind_transaction(row) && row.open_for.at_least() <= Some(longest_transaction) {
            return Some(Self::Transaction(longest_transaction));
        }
        if has_only_last_record(row) && (signs.silent <= signs.patience || signs.in_turn) {
            return Some(Self::LastRecord);
        }
        if row.commit.is_none() && (signs.in_turn || row.owner.is_none() || !signs.group_committed) {
            return Some(Self::NoCommit);
        }
        if evidence.rates.in_flight {
            return Some(Self::Rhythm);
        }
        if let (Limit::Raised(raised), Some(AgeTrend::Usual(_))) = (evidence.limit, signs.age_trend)
            && age <= raised.time()
        {
            return Some(Self::UsualWait(raised));
        }
        if drain.is_some() {
            return drain;
        }
        if signs.away.is_some_and(|away| age.saturating_sub(away.time) <= given) {
            return Some(Self::Outage);
        }
        let awaits_reader = group.simple && !signs.unheld && signs.arrives && signs.watched <= signs.patience;
        awaits_reader.then_some(Self::FirstCommit(signs.patience))
    }

    /// What it rests on.
    pub(crate) fn evidence(self) -> String {
        match self {
            Self::Abandoned(time) => format!("no member has subscribed to its topic or read it for {}", duration(time)),
            Self::Dormant => "the group has had no members or commits for a day, and was never seen alive".to_owned(),
            Self::GeneratedId => "the group has a generated id, to which no consumer returns".to_owned(),
            Self::Transaction(_) => "an open transaction holds its records back".to_owned(),
            Self::LastRecord => "only one record waits, and the client may commit one too low".to_owned(),
            Self::NoCommit => "it has no commit, so its consumer may not begin with these records".to_owned(),
            Self::Rhythm => "its last commit caught up, and the group commits this rarely".to_owned(),
            Self::UsualWait(limit) => limit.to_string(),
            Self::Drain(_) => "a tenth of its backlog is gone, and its owner still gains".to_owned(),
            Self::Outage => "its commits could not be read for a part of that time".to_owned(),
            Self::FirstCommit(_) => "a consumer that assigns itself may commit rarely".to_owned(),
        }
    }

    /// When it ends.
    pub(crate) fn expiry(self) -> String {
        match self {
            Self::Abandoned(_) => "when a member subscribes again".to_owned(),
            Self::Dormant | Self::GeneratedId => "when a consumer joins or commits".to_owned(),
            Self::Transaction(time) => format!("when the transaction has been open for {}", duration(time)),
            Self::LastRecord => "with the next record, or when the commit is overdue".to_owned(),
            Self::NoCommit => "when an owner that commits passes it over".to_owned(),
            Self::Rhythm => "when the next commit is late, or does not catch up".to_owned(),
            Self::UsualWait(limit) => format!("when the backlog grows or is {} old", duration(limit.time())),
            Self::Drain(within) => format!("when the rest would take longer than {}", duration(within)),
            Self::Outage => "when the records are late without that time".to_owned(),
            Self::FirstCommit(time) => format!("when lagtop has watched for {}", duration(time)),
        }
    }
}

/// The late partitions of a group, by their indexes.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Excuses {
    /// Each kind of excuse, with the first partition that has it.
    pub granted: Box<[(usize, Excuse)]>,
    /// The partition with the oldest record among those without an excuse.
    pub refused: Option<usize>,
}

impl Excuses {
    /// `within` is `--drain-within`.
    pub(super) fn of(group: &GroupView, evidence: &[PartitionEvidence], within: Duration) -> Self {
        let (mut granted, mut refused) = (Vec::<(usize, Excuse)>::new(), None);
        let rows = group.partitions.iter().zip(evidence).enumerate();
        for (index, (row, evidence)) in rows.filter(|(_, (_, evidence))| needs_excuse(group, evidence)) {
            match Excuse::grant(group, row, evidence, within) {
                Some(excuse) if granted.iter().any(|(_, known)| discriminant(known) == discriminant(&excuse)) => {}
                Some(excuse) => granted.push((index, excuse)),
                None => refused = refused.max(Some((evidence.time_lag.at_least(), index))),
            }
        }
        Self { granted: granted.into(), refused: refused.map(|(_, index)| index) }
    }
}

/// Whether a partition is beyond `--time-lag` or `--lag`. While its age is only a lower bound, lag ÷ input counts, too.
fn needs_excuse(group: &GroupView, evidence: &PartitionEvidence) -> bool {
    if evidence.control_record || evidence.time_lag == TimeLag::None {
        return false;
    }
    let (limits, records) = (group.thresholds, evidence.lag.records().unwrap_or(0));
    let estimate = evidence.time_lag.estimate(records.into(), evidence.rates.written);
    let age = evidence.time_lag.at_least().max(estimate.filter(|_| !evidence.rates.in_flight));
    age > Some(limits.time_lag) || limits.lag.is_some_and(|most| records > most)
}

/// Whether its offsets may hold nothing that the group could and should read. Not even the user's own limit pages for that.
pub(super) fn may_owe_nothing(row: &PartitionView) -> bool {
    matches!(row.lag, PartitionLag::Abandoned { .. }) || is_behind_transaction(row) || has_only_last_record(row)
}

fn is_behind_transaction(row: &PartitionView) -> bool {
    let to_end = row.raw().and_then(|raw| u64::try_from(raw).ok());
    to_end.is_some_and(|to_end| is_held(to_end, row.open_transaction, row.without_records))
}

fn has_only_last_record(row: &PartitionView) -> bool {
    row.signs.record_found && row.lag.records() == Some(1) && row.owner.is_some()
}
