//! Reads a bounded sample of a partition's records. It uses assign(), so it joins no group and commits nothing. Of a value,
//! only the length leaves this file.
#![allow(unsafe_code)]

use std::collections::BTreeMap;
use std::ffi::CStr;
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
/// The longest time for each of the two reads of a sample.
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
        let newest = self.read(request, Offset::OffsetTail(MAX_RECORDS as i64), MAX_RECORDS)?;
        let at_commit = request.commit.map(|commit| self.read(request, Offset::Offset(commit), 1)).transpose()?;
        // A commit past the end of the log makes the client start over at an earlier record.
        let at_commit = at_commit.iter().flatten().find(|record| Some(record.offset) >= request.commit);
        Ok(SampledRecords::of(at_commit, &newest))
    }

    fn read(&self, request: &SampleRequest, from: Offset, most: usize) -> Result<Vec<ReadRecord>, CallError> {
        let failed = |error: KafkaError| {
            CallError::local(error.rdkafka_error_code().map_or(-1, |code| code as i32), error.to_string())
        };
        let mut assignment = TopicPartitionList::new();
        assignment.add_partition_offset(request.topic.raw(), request.partition, from).map_err(failed)?;
        // A new assignment also drops what was fetched for the last one.
        self.0.consumer.assign(&assignment).map_err(failed)?;
        let (began, mut records, mut bytes, mut last_error) = (Instant::now(), Vec::new(), 0, CallError::Timeout);
        while records.len() < most && bytes < MAX_BYTES {
            let Some(left) = DEADLINE.checked_sub(began.elapsed()) else {
                return if records.is_empty() { Err(last_error) } else { Ok(records) };
            };
            match self.0.consumer.poll(left) {
                Some(Ok(message)) => {
                    let record = outline(&message);
                    bytes += record.bytes;
                    records.push(record);
                }
                Some(Err(KafkaError::PartitionEOF(_))) => break,
                Some(Err(error)) => match failed(error) {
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
