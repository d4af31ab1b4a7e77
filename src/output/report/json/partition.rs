//! The partitions of a group.

use serde::Serialize;

use super::probe::{self, ProbeRow};
use super::{health, plans};
use crate::diagnosis::evidence::{PartitionLag, Rates};
use crate::diagnosis::view::GroupView;
use crate::model::{At, Name};

#[derive(Debug, Serialize)]
pub(super) struct PartitionRow {
    topic: Name,
    partition: i32,
    commit: Option<i64>,
    start: Option<i64>,
    end: Option<i64>,
    /// The last stable offset.
    stable: Option<i64>,
    state: &'static str,
    /// Records that can still be read; `null` if that is not known.
    lag: Option<u64>,
    /// Records of the lag that may not exist.
    doubtful: u64,
    /// Records that an open transaction holds back.
    open_transaction: u64,
    /// How long the oldest of them has waited.
    open_for: health::TimeLagRow,
    /// Records deleted before they were read.
    lost: Option<u64>,
    /// How far the commit is past the end.
    past_end: Option<u64>,
    /// Records in the log, if the group has no commit.
    held: Option<u64>,
    /// Share groups: records that are not done.
    backlog: Option<u64>,
    /// Share groups: the share-partition start offset. Everything below it is done.
    share_start: Option<i64>,
    /// Log end offset − committed offset, as Apache's own tool prints it.
    raw: Option<i64>,
    owner: Option<Name>,
    planned_owner: Option<Name>,
    rates: plans::RatesRow,
    /// The lag is in flight between two commits: there is no backlog.
    in_flight: bool,
    time_lag: health::TimeLagRow,
    trend: &'static str,
    #[serde(flatten)]
    health: health::VerdictRow,
    signs: health::SignsRow,
    /// `null` if there is no lag, or if lagtop did not or could not read the record.
    probe: Option<ProbeRow>,
}

pub(super) fn row(group: &GroupView, place: usize, now: At) -> PartitionRow {
    let partition = &group.partitions[place];
    let member = |place: Option<usize>| place.map(|place| group.members[place].id.clone());
    let (mut lost, mut past_end, mut held, mut backlog) = (None, None, None, None);
    match partition.lag {
        PartitionLag::Expired { lost: records, .. } => lost = Some(records),
        PartitionLag::PastEnd { by } => past_end = Some(by),
        PartitionLag::Backlog(records) => backlog = Some(records),
        PartitionLag::NoCommit { held: records } | PartitionLag::NotInitialised { held: records } => held = records,
        _ => {}
    }
    PartitionRow {
        topic: partition.topic.clone(),
        partition: partition.partition,
        commit: partition.commit,
        start: partition.start,
        end: partition.end,
        stable: partition.stable,
        state: partition.lag.name(),
        lag: partition.lag.readable(),
        doubtful: partition.doubtful,
        open_transaction: partition.records_behind_open_transaction,
        open_for: health::time_lag(partition.open_transaction_age),
        lost,
        past_end,
        held,
        backlog,
        share_start: partition.share.and_then(|share| share.start),
        raw: partition.raw(),
        owner: member(partition.owner),
        planned_owner: member(group.planned_owner(place)),
        rates: plans::rates(Rates { written: partition.rates.written, consumed: partition.rates.consumed }),
        in_flight: partition.rates.in_flight,
        time_lag: health::time_lag(partition.time_lag),
        trend: health::direction(partition.lag_trend),
        health: health::verdict(group.judgement_of(partition), group),
        signs: health::signs(partition, now),
        probe: group.probes.as_ref().and_then(|probes| {
            let found = probes.get(&partition.topic, partition.partition)?;
            Some(probe::row(found, probes.at))
        }),
    }
}
