//! Reads a bounded sample of a partition's records. It uses assign(), so it joins no group and commits nothing. Of a value,
//! only the length leaves this file.
#![allow(unsafe_code)]

use std::collections::BTreeMap;
use std::ffi::CStr;
use std::ops::Range;
use std::ptr;
use std::time::{Duration, Instant};

use rdkafka::bindings as rd;
use rdkafka::consumer::Consumer;
use rdkafka::error::KafkaError;
use rdkafka::message::{BorrowedMessage, Message};
use rdkafka::topic_partition_list::{Offset, TopicPartitionList};

use super::client::Client;
use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::error::{CallError, ErrorKind};
use crate::model::Wall;
use crate::model::sample::{ReadRecord, SampleRequest, SampledRecords};

const MAX_RECORDS: usize = 1000;
const MAX_BYTES: usize = 8 << 20;
/// Each range of offsets is at most this many times as long as all newer ones together.
const GROWTH: i64 = 7;
const MAX_QUEUED_ERRORS: usize = 16;
/// The longest time for each part of a sample: the ends of the log, the newest records, and the record at the commit.
const DEADLINE: Duration = Duration::from_secs(8);

const SETTINGS: &[(&str, &str)] = &[
    ("fetch.message.max.bytes", "1048576"),
    ("queued.max.messages.kbytes", "2048"),
    ("fetch.wait.max.ms", "100"),
    ("fetch.queue.backoff.ms", "10"),
    ("fetch.error.backoff.ms", "50"),
    ("enable.partition.eof", "true"),
    ("auto.offset.reset", "earliest"),
];

pub(crate) struct Sampler(Client);

impl Sampler {
    /// With `read_committed`, it leaves out the records of aborted and open transactions.
    pub(crate) fn connect(properties: &BTreeMap<String, String>, read_committed: bool) -> Result<Self, ConnectError> {
        let mut properties = properties.clone();
        let level = if read_committed { "read_committed" } else { "read_uncommitted" };
        let own = SETTINGS.iter().copied().chain([("isolation.level", level)]);
        properties.extend(own.map(|(key, value)| (key.to_owned(), value.to_owned())));
        Client::connect(&properties).map(Self)
    }

    /// Blocks.
    pub(crate) fn sample(&self, request: &SampleRequest) -> Result<SampledRecords, CallError> {
        let (start, end) = self.log_ends(request)?;
        let deadline = Instant::now() + DEADLINE;
        let newest = read_backwards(start..end, |offsets| {
            let last = offsets.end - 1;
            let mut read =
                self.read(request, offsets.start, deadline, |offset, bytes| offset >= last || bytes > MAX_BYTES)?;
            read.retain(|record| offsets.contains(&record.offset));
            Ok(read)
        })?;
        let read_one = |commit| self.read(request, commit, Instant::now() + DEADLINE, |_, _| true);
        let at_commit = request.commit.map(read_one).transpose()?;
        // A commit past the end of the log makes the client start over at an earlier record.
        let at_commit = at_commit.iter().flatten().find(|record| Some(record.offset) >= request.commit);
        Ok(SampledRecords::of(at_commit, &newest))
    }

    fn log_ends(&self, request: &SampleRequest) -> Result<(i64, i64), CallError> {
        self.0.consumer.fetch_watermarks(request.topic.raw(), request.partition, DEADLINE).map_err(|error| {
            // A login that is refused shows only in the queue.
            let queued = std::iter::from_fn(|| self.0.consumer.poll(Duration::ZERO)?.err()).take(MAX_QUEUED_ERRORS);
            queued.map(|error| failed(&error)).find(|error| error.kind().is_login()).unwrap_or_else(|| failed(&error))
        })
    }

    /// Reads from an offset to the end of the log, or until `is_enough` for a record's offset and the bytes so far.
    fn read(
        &self,
        request: &SampleRequest,
        from: i64,
        deadline: Instant,
        is_enough: impl Fn(i64, usize) -> bool,
    ) -> Result<Vec<ReadRecord>, CallError> {
        let mut assignment = TopicPartitionList::new();
        let added = assignment.add_partition_offset(request.topic.raw(), request.partition, Offset::Offset(from));
        // A new assignment also drops what was fetched for the last one.
        added.and_then(|()| self.0.consumer.assign(&assignment)).map_err(|error| failed(&error))?;
        let (mut records, mut bytes, mut last_error) = (Vec::new(), 0, CallError::Timeout);
        loop {
            let Some(left) = deadline.checked_duration_since(Instant::now()) else { return Err(last_error) };
            match self.0.consumer.poll(left) {
                Some(Ok(message)) => {
                    let record = outline(&message);
                    bytes += record.bytes;
                    records.push(record);
                    if is_enough(message.offset(), bytes) {
                        break;
                    }
                }
                Some(Err(KafkaError::PartitionEOF(_))) => break,
                Some(Err(error)) => match failed(&error) {
                    error if error.kind() == ErrorKind::TopicDenied || error.kind().is_login() => return Err(error),
                    // The client keeps trying.
                    error => last_error = error,
                },
                None => {}
            }
        }
        Ok(records)
    }
}

fn failed(error: &KafkaError) -> CallError {
    CallError::local(error.rdkafka_error_code().map_or(-1, |code| code as i32), error.to_string())
}

/// The newest records of a log, without a gap, and newest first. Kafka reads only forwards, and the sizes of records are
/// not known beforehand, so this reads ever longer ranges, each before the last. `read` may stop once it has more than
/// [`MAX_BYTES`].
fn read_backwards(
    log: Range<i64>,
    mut read: impl FnMut(Range<i64>) -> Result<Vec<ReadRecord>, CallError>,
) -> Result<Vec<ReadRecord>, CallError> {
    let (mut newest, mut bytes, mut from) = (Vec::<ReadRecord>::new(), 0, log.end);
    while from > log.start && newest.len() < MAX_RECORDS && bytes < MAX_BYTES {
        let covered = log.end - from;
        let mut length = covered.saturating_mul(GROWTH).max(1);
        if !newest.is_empty() {
            // Compaction and transactions leave offsets without records.
            let fitting = ((MAX_BYTES - bytes) * newest.len() / bytes.max(1)).min(MAX_RECORDS - newest.len());
            length = length.min(covered.saturating_mul(fitting as i64) / newest.len() as i64);
        }
        if length == 0 {
            break;
        }
        let offsets = from.saturating_sub(length).max(log.start)..from;
        let older = match read(offsets.clone()) {
            Ok(older) => older,
            Err(error) if newest.is_empty() => return Err(error),
            Err(_) => break,
        };
        let older_bytes: usize = older.iter().map(|record| record.bytes).sum();
        // A read that has stopped early lacks the newest records of its range.
        if older_bytes > MAX_BYTES && older.last().is_some_and(|last| last.offset < from - 1) {
            break;
        }
        newest.extend(older.into_iter().rev());
        (bytes, from) = (bytes + older_bytes, offsets.start);
    }
    newest.truncate(MAX_RECORDS);
    Ok(newest)
}

fn outline(message: &BorrowedMessage<'_>) -> ReadRecord {
    let headers = headers(message);
    let header_bytes: usize = headers.iter().map(|(name, bytes)| name.len() + bytes).sum();
    ReadRecord {
        offset: message.offset(),
        time: message.timestamp().to_millis().map(Wall),
        bytes: message.key_len() + message.payload_len() + header_bytes,
        key: message.key().map(<[u8]>::to_vec),
        header_names: headers.into_iter().map(|(name, _)| name).collect(),
    }
}

/// The name of each header, and the length of its value. rdkafka's own iterator panics on a name that is not UTF-8.
fn headers(message: &BorrowedMessage<'_>) -> Vec<(String, usize)> {
    let (mut list, mut headers) = (ptr::null_mut(), Vec::new());
    let (mut name, mut value, mut bytes) = (ptr::null(), ptr::null(), 0);
    // SAFETY: the list and its names belong to the message, which is alive. A call that succeeds sets its arguments, and a
    // name ends with a zero.
    unsafe {
        if rd::rd_kafka_message_headers(message.ptr(), &raw mut list) as i32 != 0 {
            return headers;
        }
        while rd::rd_kafka_header_get_all(list, headers.len(), &raw mut name, &raw mut value, &raw mut bytes) as i32
            == 0
        {
            headers.push((CStr::from_ptr(name).to_string_lossy().into_owned(), bytes));
        }
    }
    headers
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The offsets in a sample of a log of 100,000 offsets. `size_at` is `None` for an offset without a record.
    fn sampled(size_at: impl Fn(i64) -> Option<usize>) -> Vec<i64> {
        let read = |offsets: Range<i64>| {
            let mut read_bytes = 0;
            let sizes = offsets.filter_map(|offset| Some((offset, size_at(offset)?)));
            let within_limit = sizes.take_while(|(_, bytes)| {
                read_bytes += bytes;
                read_bytes - bytes <= MAX_BYTES
            });
            let record = |(offset, bytes)| ReadRecord { offset, time: None, bytes, key: None, header_names: vec![] };
            Ok(within_limit.map(record).collect())
        };
        read_backwards(0..100_000, read).unwrap().iter().map(|record| record.offset).collect()
    }

    #[test]
    fn a_sample_is_the_end_of_the_log_whatever_the_sizes() {
        let newest = |count: usize| (0..100_000).rev().take(count).collect::<Vec<i64>>();
        assert_eq!(sampled(|_| Some(100)), newest(MAX_RECORDS));
        assert_eq!(sampled(|_| Some(50_000)), newest(MAX_BYTES / 50_000));
        assert_eq!(sampled(|_| Some(2 * MAX_BYTES)), newest(1));
        assert_eq!(sampled(|offset| Some(if offset < 99_900 { 1 << 20 } else { 100 })), newest(64));
        let compacted = sampled(|offset| (offset % 50 == 0).then_some(100));
        assert_eq!((compacted.len(), compacted[0]), (MAX_RECORDS, 99_950));
        assert!(sampled(|_| None).is_empty());
    }
}
