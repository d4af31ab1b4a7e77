//! Why a partition with late records may be less than a warning. This file grants every excuse, from the partition's
//! evidence. No finding of a rule grants one, so a rule that overlooks late records cannot make a group OK.
//!
//! Each excuse comes with its deadline, and [`Claim::holds_at`] enforces them all. An excuse only lifts the floor of a
//! warning. It never lowers the severity of a finding.

use std::fmt;
use std::mem::discriminant;
use std::time::Duration;

use super::lateness::{Lateness, Waiting};
use crate::evidence::learned::RaisedLimit;
use crate::evidence::{AgeTrend, Dormancy, Limit, PartitionEvidence, PartitionLag, Recovery, is_held};
use crate::model::At;
use crate::model::figures::{count, duration};
use crate::rank::Verdict;
use crate::tuning::LONG_TRANSACTION;
use crate::view::{GroupView, PartitionView};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Excuse {
    /// Nobody has read the topic for this long.
    Abandoned(Duration),
    Dormant,
    GeneratedId,
    /// An open transaction holds the commit.
    Transaction,
    /// One record waits, and the client may commit one offset too low.
    LastRecord,
    /// The partition has no commit, and none is due.
    NoCommit,
    /// The last commit caught up, and the next one is not late.
    Rhythm,
    UsualWait(RaisedLimit),
    /// The backlog will be gone within `--drain-within`.
    Drain,
    /// The records are only late by the time in which the brokers did not answer.
    Outage,
    /// A consumer that assigns itself shows only by its commits.
    FirstCommit,
}

impl Excuse {
    /// Its name in JSON, and its few words in the row of a group.
    pub(crate) fn names(self) -> (&'static str, &'static str) {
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

    /// What it rests on.
    pub(crate) fn evidence(self) -> String {
        match self {
            Self::Abandoned(time) => format!("no member has subscribed to the topic or read it for {}", duration(time)),
            Self::Dormant => "the group has had no members or commits for a day, and was never seen alive".to_owned(),
            Self::GeneratedId => "the group has a generated id, to which no consumer returns".to_owned(),
            Self::Transaction => "an open transaction holds the records back".to_owned(),
            Self::LastRecord => "the client may commit one offset too low".to_owned(),
            Self::NoCommit => "the partition has no commit, and none is due yet".to_owned(),
            Self::Rhythm => "the group commits this rarely, and its last commit left no backlog".to_owned(),
            Self::UsualWait(limit) => limit.to_string(),
            Self::Drain => "a tenth of the backlog is gone, and the rest drains in time".to_owned(),
            Self::Outage => "the commits could not be read for a part of that time".to_owned(),
            Self::FirstCommit => "a consumer that assigns itself may commit rarely".to_owned(),
        }
    }
}

/// An excuse for which there is evidence, and the last moment at which it holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Claim {
    pub excuse: Excuse,
    /// `None` only for what is [`set_aside`]. That ends when a consumer returns.
    pub deadline: Option<At>,
}

impl Claim {
    pub(super) fn until(excuse: Excuse, deadline: At) -> Self {
        Self { excuse, deadline: Some(deadline) }
    }

    pub(super) fn holds_at(self, now: At) -> bool {
        self.deadline.is_none_or(|deadline| now <= deadline)
    }
}

/// What is the same for all partitions of a group in one poll.
#[derive(Clone, Copy)]
pub(super) struct Terms {
    pub now: At,
    pub drain_within: Duration,
    /// The drain that the group has promised, or may promise now.
    pub drain: Claim,
}

/// The excuses that a late partition has evidence for, in the order in which they are tried.
fn claims(group: &GroupView, row: &PartitionView, evidence: &PartitionEvidence, terms: Terms) -> Vec<Claim> {
    if let Some(excuse) = set_aside(group, row) {
        return vec![Claim { excuse, deadline: None }];
    }
    let drains = matches!(evidence.recovery, Recovery::Within(time) if time <= terms.drain_within);
    let drain = drains.then_some(terms.drain);
    // Whatever caused a backlog that is being worked off, only the time to its end can excuse it.
    if row.judgement.verdict == Verdict::CatchingUp {
        return drain.into_iter().collect();
    }
    let (signs, given) = (&evidence.signs, group.thresholds.time_lag);
    let age = evidence.time_lag.at_least().unwrap_or_default();
    // An excuse for something that has lasted `so_far`, and may last `at_most`.
    let lasting = |excuse, so_far, at_most| Claim::until(excuse, terms.now.minus(so_far).plus(at_most));
    let mut claims = Vec::new();
    if is_behind_transaction(row) {
        let open_for = row.open_for.at_least().unwrap_or_default();
        claims.push(lasting(Excuse::Transaction, open_for, LONG_TRANSACTION.max(given)));
    }
    if signs.record_found && row.lag.records() == Some(1) && row.owner.is_some() {
        let silent = if signs.in_turn { signs.silent.min(signs.stalled_for) } else { signs.silent };
        claims.push(lasting(Excuse::LastRecord, silent, signs.patience));
    }
    if matches!(row.lag, PartitionLag::NoCommit { .. }) && (signs.in_turn || row.owner.is_none()) {
        // A consumer that has not found a partition goes on committing its others. A job or a sink that has not committed
        // since the records became late gets its usual time.
        let has_committed_elsewhere = signs.group_committed && group.last_commit_age + given < age;
        let at_most = if has_committed_elsewhere { given } else { evidence.limit.time().max(given + signs.patience) };
        claims.push(lasting(Excuse::NoCommit, age, at_most));
    }
    if evidence.rates.in_flight {
        claims.push(lasting(Excuse::Rhythm, signs.stalled_for, evidence.limit.time()));
    }
    if let (Limit::Raised(raised), Some(AgeTrend::Usual(_))) = (evidence.limit, signs.age_trend) {
        claims.push(lasting(Excuse::UsualWait(raised), age, raised.time()));
    }
    claims.extend(drain);
    if let Some(away) = signs.away {
        claims.push(lasting(Excuse::Outage, age, away.time + given));
    }
    if group.simple && !signs.unheld && signs.arrives {
        claims.push(lasting(Excuse::FirstCommit, signs.watched, signs.patience));
    }
    claims
}

/// An excuse that holds, with all partitions that have its kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Granted {
    /// That of the partition whose deadline comes first.
    pub claim: Claim,
    /// The index of that partition.
    pub partition: usize,
    pub waiting: Waiting,
}

/// `12k records have waited for 40m; accepted because it has twice come back after about 55m`.
impl fmt::Display for Granted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.waiting.records {
            1 => f.write_str("1 record has waited")?,
            records => write!(f, "{} records have waited", count(records))?,
        }
        let lasting = self.waiting.age.lasting().unwrap_or_else(|| "for an unknown time".to_owned());
        write!(f, " {lasting}; accepted because {}", self.claim.excuse.evidence())
    }
}

/// The late partitions of a group.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Excuses {
    pub granted: Box<[Granted]>,
    /// The index of the partition with the oldest record among those without an excuse.
    pub refused: Option<usize>,
}

impl Excuses {
    pub(super) fn of(group: &GroupView, evidence: &[PartitionEvidence], terms: Terms) -> Self {
        let (mut granted, mut refused) = (Vec::<Granted>::new(), None);
        for (partition, (row, evidence)) in group.partitions.iter().zip(evidence).enumerate() {
            let lateness = Lateness::of(row, evidence, group.thresholds.time_lag, group.thresholds.lag);
            // At a first look, the records of an abandoned topic may have no known age. No lag shows them either.
            let is_unseen = lateness == Lateness::Unknown && matches!(row.lag, PartitionLag::Abandoned { .. });
            if lateness < Lateness::Estimated && !is_unseen {
                continue;
            }
            let waiting = Waiting::of(evidence);
            let Some(claim) = claims(group, row, evidence, terms).into_iter().find(|claim| claim.holds_at(terms.now))
            else {
                refused = refused.max(Some((waiting.age.at_least(), partition)));
                continue;
            };
            match granted.iter_mut().find(|known| discriminant(&known.claim.excuse) == discriminant(&claim.excuse)) {
                Some(known) => {
                    known.waiting = known.waiting.and(waiting);
                    if claim.deadline < known.claim.deadline {
                        (known.claim, known.partition) = (claim, partition);
                    }
                }
                None => granted.push(Granted { claim, partition, waiting }),
            }
        }
        Self { granted: granted.into(), refused: refused.map(|(_, partition)| partition) }
    }

    pub(super) fn has_drain(&self) -> bool {
        self.granted.iter().any(|granted| granted.claim.excuse == Excuse::Drain)
    }
}

/// Why nobody is meant to read a partition, if that is so.
pub(super) fn set_aside(group: &GroupView, row: &PartitionView) -> Option<Excuse> {
    if is_in_abandoned_topic(group, row) {
        return Some(Excuse::Abandoned(group.thresholds.abandoned_after));
    }
    Some(if row.signs.dormancy? == Dormancy::Throwaway { Excuse::GeneratedId } else { Excuse::Dormant })
}

/// Only a partition with a commit has the state "abandoned". The others of its topic go with it.
fn is_in_abandoned_topic(group: &GroupView, row: &PartitionView) -> bool {
    let is_abandoned = |row: &PartitionView| matches!(row.lag, PartitionLag::Abandoned { .. });
    if group.totals.abandoned == 0 || !matches!(row.lag, PartitionLag::NoCommit { .. }) {
        return is_abandoned(row);
    }
    let first = group.partitions.partition_point(|other| other.topic < row.topic);
    group.partitions[first..].iter().take_while(|other| other.topic == row.topic).any(is_abandoned)
}

pub(super) fn is_behind_transaction(row: &PartitionView) -> bool {
    let to_end = row.raw().and_then(|raw| u64::try_from(raw).ok());
    to_end.is_some_and(|to_end| is_held(to_end, row.open_transaction, row.without_records))
}
