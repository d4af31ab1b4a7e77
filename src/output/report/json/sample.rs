//! The samples of `--probe-keys`.

use serde::Serialize;

use crate::model::sample::{RecordKey, RecordOutline};
use crate::model::{Name, rfc3339};
use crate::output::report::samples::GroupSample;

#[derive(Debug, Serialize)]
pub(super) struct SampleRow {
    group: Name,
    topic: Name,
    partition: i32,
    /// Why nothing was read. The other fields are then null or empty.
    error: Option<Name>,
    records: Option<usize>,
    first_offset: Option<i64>,
    last_offset: Option<i64>,
    earliest_time: Option<String>,
    latest_time: Option<String>,
    distinct_keys: Option<usize>,
    median_bytes: Option<usize>,
    keys: Vec<CountedKey>,
    at_commit: Option<RecordRow>,
}

#[derive(Debug, Serialize)]
struct CountedKey {
    key: Option<KeyRow>,
    records: usize,
}

/// One of `text` and `hex` has its beginning.
#[derive(Debug, Serialize)]
struct KeyRow {
    text: Option<Name>,
    hex: Option<Name>,
    excerpt: Option<Name>,
    bytes: usize,
}

#[derive(Debug, Serialize)]
struct RecordRow {
    offset: i64,
    time: Option<String>,
    bytes: usize,
    key: Option<KeyRow>,
    header_names: Vec<Name>,
}

fn key_row(key: &RecordKey) -> Option<KeyRow> {
    match key.clone() {
        RecordKey::Null => None,
        RecordKey::Text { head, bytes, excerpt } => Some(KeyRow { text: Some(head), hex: None, excerpt, bytes }),
        RecordKey::Binary { head, bytes, excerpt } => Some(KeyRow { text: None, hex: Some(head), excerpt, bytes }),
    }
}

pub(super) fn row(GroupSample { group, sample }: &GroupSample) -> SampleRow {
    let read = sample.records.as_ref().ok();
    let keys = read.iter().flat_map(|read| &read.commonest_keys);
    let record = |record: &RecordOutline| RecordRow {
        offset: record.offset,
        time: record.time.and_then(rfc3339),
        bytes: record.bytes,
        key: key_row(&record.key),
        header_names: record.header_names.clone(),
    };
    let (first_offset, last_offset) = read.and_then(|read| read.offsets).unzip();
    let (earliest, latest) = read.and_then(|read| read.times).unzip();
    SampleRow {
        group: group.clone(),
        topic: sample.request.topic.clone(),
        partition: sample.request.partition,
        error: sample.records.as_ref().err().cloned(),
        records: read.map(|read| read.count),
        first_offset,
        last_offset,
        earliest_time: earliest.and_then(rfc3339),
        latest_time: latest.and_then(rfc3339),
        distinct_keys: read.map(|read| read.distinct_keys),
        median_bytes: read.and_then(|read| read.median_bytes),
        keys: keys.map(|(key, records)| CountedKey { key: key_row(key), records: *records }).collect(),
        at_commit: read.and_then(|read| read.at_commit.as_ref()).map(record),
    }
}
