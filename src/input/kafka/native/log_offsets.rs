//! ListOffsets at one leader.

use kafka_protocol::messages::ListOffsetsResponse;

use super::batch::{Results, align, fail_all, in_chunks};
use super::broker::Purpose;
use super::pool::Pool;
use crate::input::kafka::Log;
use crate::input::kafka::error::CallError;
use crate::input::kafka::librdkafka::log_offsets::{OffsetSpec, Timed, TimedRecord};
use crate::input::kafka::wire::{Api, LIST_OFFSETS_LAYOUT, Request};
use crate::model::{Name, Wall};

const PARTITIONS_PER_REQUEST: usize = 10_000;
/// A search by time reads from the log, and occupies one of the broker's threads until its request is done.
const SEARCHES_PER_REQUEST: usize = 250;

// The timestamps with a special meaning (`ListOffsetsRequest`).
const LATEST: i64 = -1;
const EARLIEST: i64 = -2;
const MAX_TIMESTAMP: i64 = -3;
const EARLIEST_LOCAL: i64 = -4;
const LATEST_TIERED: i64 = -5;
const EARLIEST_PENDING_UPLOAD: i64 = -6;

pub(super) async fn list(pool: &Pool, leader: i32, partitions: &[(Name, i32)], spec: OffsetSpec) -> Results<i64> {
    let timestamp = if spec == OffsetSpec::Earliest { EARLIEST } else { LATEST };
    let is_of_log = |(topic, _): &(Name, i32)| Log::BOTH.iter().any(|log| log.topic() == topic.raw());
    let purpose = if partitions.iter().all(is_of_log) { Purpose::Background } else { Purpose::Lag };
    offsets(pool, leader, purpose, partitions, timestamp, spec == OffsetSpec::Stable).await
}

pub(super) async fn local_starts(pool: &Pool, leader: i32, partitions: &[(Name, i32)]) -> Results<i64> {
    offsets(pool, leader, Purpose::Background, partitions, EARLIEST_LOCAL, false).await
}

pub(super) async fn are_tiered(pool: &Pool, leader: i32, partitions: &[(Name, i32)]) -> Results<bool> {
    let version = match pool.connection(leader, Purpose::Lag).await {
        Ok(connection) => connection.versions.negotiate(Api::LIST_OFFSETS).unwrap_or_default(),
        Err(error) => return fail_all(partitions.len(), &error),
    };
    // An older version does not rule tiered storage out: Redpanda has it, and its ListOffsets ends at version 6.
    if version < min_version(EARLIEST_LOCAL) {
        return fail_all(partitions.len(), &CallError::unsupported("the broker does not show its local log starts"));
    }
    let ask = async |timestamp| {
        let lookups: Vec<_> = partitions.iter().map(|(topic, partition)| (topic, *partition, timestamp)).collect();
        look_up(pool, leader, Purpose::Lag, &lookups, false).await
    };
    // Either is -1 without tiered storage, and for a new leader that has yet to learn what was uploaded.
    let of_remote =
        if version >= min_version(EARLIEST_PENDING_UPLOAD) { EARLIEST_PENDING_UPLOAD } else { LATEST_TIERED };
    let (remote, local_starts) = tokio::join!(ask(of_remote), ask(EARLIEST_LOCAL));
    let is_in_remote = |remote: &Result<TimedRecord, _>| remote.as_ref().is_ok_and(|remote| remote.offset >= 0);
    let may_have_moved = |(remote, local): (_, &Result<TimedRecord, _>)| {
        !is_in_remote(remote) && local.as_ref().is_ok_and(|local| local.offset > 0)
    };
    // A log start that is read second can only be too high, so that retention never passes for tiering.
    let starts = if remote.iter().zip(&local_starts).any(may_have_moved) { ask(EARLIEST).await } else { Vec::new() };
    let is_tiered = |(index, (remote, local)): (usize, (_, Result<TimedRecord, CallError>))| {
        let (local, start) = (local?.offset, starts.get(index).cloned().transpose()?);
        Ok(is_in_remote(remote) || start.is_some_and(|start| start.offset < local))
    };
    remote.iter().zip(local_starts).enumerate().map(is_tiered).collect()
}

/// The first version of ListOffsets that knows this timestamp. An older broker would take it for a time before 1970, and
/// return its oldest record.
fn min_version(timestamp: i64) -> i16 {
    match timestamp {
        MAX_TIMESTAMP => 7,
        EARLIEST_LOCAL => 8,
        LATEST_TIERED => 9,
        EARLIEST_PENDING_UPLOAD => 11,
        _ => 0,
    }
}

pub(super) async fn find(pool: &Pool, leader: i32, wanted: &[((Name, i32), Timed)]) -> Results<Option<TimedRecord>> {
    let lookups: Vec<_> = wanted
        .iter()
        .map(|((topic, partition), timed)| match timed {
            Timed::Since(time) => (topic, *partition, time.0.max(0)),
            Timed::Newest => (topic, *partition, MAX_TIMESTAMP),
        })
        .collect();
    let found = look_up(pool, leader, Purpose::Search, &lookups, false).await.into_iter();
    found.map(|record| Ok(Some(record?).filter(|record| record.offset >= 0 && record.time.0 >= 0))).collect()
}

async fn offsets(
    pool: &Pool,
    leader: i32,
    purpose: Purpose,
    partitions: &[(Name, i32)],
    timestamp: i64,
    read_committed: bool,
) -> Results<i64> {
    let lookups: Vec<_> = partitions.iter().map(|(topic, partition)| (topic, *partition, timestamp)).collect();
    let found = look_up(pool, leader, purpose, &lookups, read_committed).await.into_iter();
    let no_offset = || CallError::unsupported("the broker reports no such offset");
    found.map(|record| Some(record?.offset).filter(|offset| *offset >= 0).ok_or_else(no_offset)).collect()
}

/// The offset and the timestamp that the leader returns for each lookup. Either may be -1.
async fn look_up(
    pool: &Pool,
    leader: i32,
    purpose: Purpose,
    lookups: &[(&Name, i32, i64)],
    read_committed: bool,
) -> Results<TimedRecord> {
    let connection = &match pool.connection(leader, purpose).await {
        Ok(connection) => connection,
        Err(error) => return fail_all(lookups.len(), &error),
    };
    let version = connection.versions.negotiate(Api::LIST_OFFSETS).unwrap_or_default();
    let is_supported = |timestamp| version >= min_version(timestamp);
    let supported: Vec<_> = lookups.iter().copied().filter(|lookup| is_supported(lookup.2)).collect();
    let size = if purpose == Purpose::Search { SEARCHES_PER_REQUEST } else { PARTITIONS_PER_REQUEST };
    let results = in_chunks(&supported, size, |partitions| async move {
        let body = connection
            .send(Request::ListOffsets { partitions, read_committed })
            .await?
            .decode_up_to(LIST_OFFSETS_LAYOUT)?;
        Ok(records(partitions, &body))
    });
    let mut results = results.await.into_iter();
    let too_old = CallError::unsupported("the broker's version of ListOffsets lacks this lookup");
    let result = |timestamp| if is_supported(timestamp) { results.next() } else { Some(Err(too_old.clone())) };
    lookups.iter().map(|lookup| lookup.2).filter_map(result).collect()
}

fn records(asked: &[(&Name, i32, i64)], body: &ListOffsetsResponse) -> Results<TimedRecord> {
    let answers = body.topics.iter().flat_map(|topic| {
        topic.partitions.iter().map(|row| {
            let record = TimedRecord { offset: row.offset, time: Wall(row.timestamp) };
            ((topic.name.as_str(), row.partition_index), CallError::check(row.error_code).map(|()| record))
        })
    });
    align(asked.iter().map(|(topic, partition, _)| (topic.raw(), *partition)), answers)
}
