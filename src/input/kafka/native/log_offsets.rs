//! ListOffsets at one leader.

use kafka_protocol::messages::ListOffsetsResponse;

use super::batch::{Results, align, fail_all, in_chunks};
use super::lanes::Lane;
use super::pool::Pool;
use crate::input::kafka::Log;
use crate::input::kafka::error::CallError;
use crate::input::kafka::librdkafka::log_offsets::{OffsetSpec, Timed, TimedRecord};
use crate::input::kafka::wire::{Api, Request};
use crate::model::{Name, Wall};

const PARTITIONS_PER_REQUEST: usize = 10_000;
/// A search by time reads from the log, and occupies one of the broker's threads until its request is done.
const SEARCHES_PER_REQUEST: usize = 250;

// The timestamps with a special meaning (`ListOffsetsRequest`).
const LATEST: i64 = -1;
const EARLIEST: i64 = -2;
const MAX_TIMESTAMP: i64 = -3;
const EARLIEST_LOCAL: i64 = -4;

pub(super) async fn list(pool: &Pool, leader: i32, partitions: &[(Name, i32)], spec: OffsetSpec) -> Results<i64> {
    let timestamp = if spec == OffsetSpec::Earliest { EARLIEST } else { LATEST };
    let is_of_log = |(topic, _): &(Name, i32)| Log::BOTH.iter().any(|log| log.topic() == topic.raw());
    let lane = if partitions.iter().all(is_of_log) { Lane::Background } else { Lane::Lag };
    offsets(pool, leader, lane, partitions, timestamp, spec == OffsetSpec::Stable).await
}

pub(super) async fn local_starts(pool: &Pool, leader: i32, partitions: &[(Name, i32)]) -> Results<i64> {
    offsets(pool, leader, Lane::Background, partitions, EARLIEST_LOCAL, false).await
}

pub(super) async fn find(pool: &Pool, leader: i32, wanted: &[((Name, i32), Timed)]) -> Results<Option<TimedRecord>> {
    let lookups: Vec<_> = wanted
        .iter()
        .map(|((topic, partition), timed)| match timed {
            Timed::Since(time) => (topic, *partition, time.0.max(0)),
            Timed::Newest => (topic, *partition, MAX_TIMESTAMP),
        })
        .collect();
    let found = look_up(pool, leader, Lane::Search, &lookups, false).await.into_iter();
    found.map(|record| Ok(Some(record?).filter(|record| record.offset >= 0 && record.time.0 >= 0))).collect()
}

async fn offsets(
    pool: &Pool,
    leader: i32,
    lane: Lane,
    partitions: &[(Name, i32)],
    timestamp: i64,
    read_committed: bool,
) -> Results<i64> {
    let lookups: Vec<_> = partitions.iter().map(|(topic, partition)| (topic, *partition, timestamp)).collect();
    let found = look_up(pool, leader, lane, &lookups, read_committed).await.into_iter();
    let no_offset = || CallError::unsupported("the broker reports no such offset");
    found.map(|record| Some(record?.offset).filter(|offset| *offset >= 0).ok_or_else(no_offset)).collect()
}

/// The offset and the timestamp that the leader returns for each lookup. Either may be -1.
async fn look_up(
    pool: &Pool,
    leader: i32,
    lane: Lane,
    lookups: &[(&Name, i32, i64)],
    read_committed: bool,
) -> Results<TimedRecord> {
    let connection = &match pool.connection(leader, lane).await {
        Ok(connection) => connection,
        Err(error) => return fail_all(lookups.len(), &error),
    };
    let version = connection.versions.negotiate(Api::LIST_OFFSETS).unwrap_or_default();
    // An older broker would take these for times before 1970, and return its oldest record.
    let is_supported = |timestamp| match timestamp {
        MAX_TIMESTAMP => version >= 7,
        EARLIEST_LOCAL => version >= 8,
        _ => true,
    };
    let supported: Vec<_> = lookups.iter().copied().filter(|lookup| is_supported(lookup.2)).collect();
    let size = if lane == Lane::Search { SEARCHES_PER_REQUEST } else { PARTITIONS_PER_REQUEST };
    let results = in_chunks(&supported, size, |partitions| async move {
        let body = connection.send(Request::ListOffsets { partitions, read_committed }).await?.decode()?;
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
