//! Reads the coordinator logs, `__consumer_offsets` and `__share_group_state`. It uses assign(), so it joins no group
//! and commits nothing. The reader looks at keys first, so that records of groups that were not selected cost next to
//! nothing. It decodes on its own thread.
//!
//! Like a coordinator that loads its groups, the reader sees only committed records (`read_committed`). An open
//! transaction hides the records after it, even those of other groups. Then the position in [`Message::Positions`]
//! stands still while the high watermark moves on.
#![allow(unsafe_code)]

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::CString;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use rdkafka::bindings as rd;
use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::error::KafkaError;
use rdkafka::message::{BorrowedMessage, Message as _};
use rdkafka::topic_partition_list::{Offset, TopicPartitionList};
use tokio::sync::mpsc;

use super::client::{Client, Context};
use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::error::CallError;
use crate::input::kafka::records::{self, Key, Value, share_state};
use crate::model::{Name, Wall};

/// The usual size of a record without its key and value, with its share of the batch header.
const RECORD_OVERHEAD_BYTES: usize = 16;
/// The most records that are sent at once.
const BATCH: usize = 500;
/// Only one record in this many is timed, which saves two reads of the clock for the others.
const TIMED_EVERY: u32 = 61;
/// The limits of how long a broker holds a fetch.
const MIN_FETCH_WAIT: Duration = Duration::from_millis(100);
const MAX_FETCH_WAIT: Duration = Duration::from_millis(500);
/// How long a reader that has caught up waits for the rest of an answer. librdkafka hands over its partitions one by
/// one, and each would otherwise wake the reader and the collector.
const GATHER: Duration = Duration::from_millis(15);
/// How often the positions are read while nothing arrives. Each read asks librdkafka's main thread for the assignment.
const IDLE_FLUSH_INTERVAL: Duration = Duration::from_secs(1);

/// How the reader fetches. While it catches up, brokers answer at once, since there is enough to read. Later a broker
/// holds a request until there is as much again, or for the fetch wait: that is how late an event may be. Groups commit
/// all the time, so that without `fetch.min.bytes` each commit of the cluster would wake lagtop. It must not exceed
/// `fetch.message.max.bytes`, or a single partition with much to read would be read twice a second.
const FETCH: [(&str, &str); 5] = [
    ("fetch.min.bytes", "262144"),
    ("fetch.message.max.bytes", "262144"),
    // librdkafka takes 400 bytes for each unread record, four times the size of a commit. The first value limits the size
    // of an answer, and it does not fetch while more records than the second wait.
    ("queued.max.messages.kbytes", "1024"),
    ("queued.min.messages", "4000"),
    // How long it then waits until it fetches again. With the default of 1 s, a long log takes six times as long.
    ("fetch.queue.backoff.ms", "10"),
];

/// One of the two logs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Log {
    /// `__consumer_offsets`.
    Groups,
    /// `__share_group_state`.
    Shares,
}

impl Log {
    pub(crate) const BOTH: [Self; 2] = [Self::Groups, Self::Shares];

    pub(crate) fn topic(self) -> &'static str {
        match self {
            Self::Groups => "__consumer_offsets",
            Self::Shares => "__share_group_state",
        }
    }
}

/// A record of a selected group. `value` is `None` for a tombstone, and `Unknown` if it cannot be decoded.
#[derive(Debug)]
pub(crate) enum Record {
    Group { at: Position, key: Key, value: Option<Value> },
    Share { at: Position, key: share_state::Key, value: Option<share_state::Value> },
}

/// Where a record is, and when it was written by its coordinator's clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Position {
    pub partition: i32,
    pub offset: i64,
    pub wall: Wall,
}

/// What the reader sends.
#[derive(Debug)]
pub(crate) enum Message {
    /// Records in the order of each partition.
    Records(Vec<Record>),
    /// These partitions were read to the end of their committed records. Each has the next offset to read, if records
    /// were read.
    CaughtUp(BTreeMap<i32, Option<i64>>),
    /// The next offset to read and the newest high watermark of each partition. The offset is `None` if nothing was
    /// read yet, or nothing since the partition went back.
    Positions(BTreeMap<i32, (Option<i64>, i64)>),
    /// The topic cannot be read because a permission is missing. The reader has ended.
    Failed(CallError),
}

/// What the reader counts, so that it skips no record silently.
#[derive(Debug, Default)]
pub(crate) struct Counts {
    pub read: AtomicU64,
    /// Records of groups that were not selected.
    pub dropped: AtomicU64,
    /// Records with a type or version that lagtop does not know.
    pub unknown: AtomicU64,
    /// Records that could not be decoded.
    pub damaged: AtomicU64,
    /// Those of the unknown and damaged records that are not sent, so that no group shows their loss.
    pub skipped: AtomicU64,
    /// The time spent looking at keys and decoding, in nanoseconds, estimated from a sample.
    pub decoding: AtomicU64,
}

/// A running reader. It ends when dropped.
pub(crate) struct LogReader {
    pub messages: mpsc::Receiver<Message>,
    pub counts: Arc<Counts>,
    log: Log,
    stop: Arc<AtomicBool>,
    /// The size of all records that were read.
    bytes: Arc<AtomicU64>,
    thread: Option<JoinHandle<()>>,
    consumer: Arc<BaseConsumer<Context>>,
}

/// Returns whether records of this group are wanted.
pub(super) type Wanted = Box<dyn Fn(&str) -> bool + Send>;

impl LogReader {
    /// Reads `log` from the given offset of each partition. Brokers collect records for `fetch_wait`, or answer at once if it is `None`.
    pub(crate) fn start(
        properties: &BTreeMap<String, String>,
        log: Log,
        from: &BTreeMap<i32, i64>,
        wanted: Wanted,
        fetch_wait: Option<Duration>,
    ) -> Result<Self, ConnectError> {
        let mut properties = properties.clone();
        let wait = fetch_wait.unwrap_or_default().clamp(MIN_FETCH_WAIT, MAX_FETCH_WAIT);
        properties.insert("fetch.wait.max.ms".to_owned(), wait.as_millis().to_string());
        let fixed = [("isolation.level", "read_committed"), ("enable.partition.eof", "true")];
        for (name, value) in fixed.into_iter().chain(FETCH).chain([("auto.offset.reset", "earliest")]) {
            properties.insert(name.to_owned(), value.to_owned());
        }
        if fetch_wait.is_none() {
            properties.insert("fetch.min.bytes".to_owned(), "1".to_owned());
        }
        let client = Client::connect(&properties)?;
        client.consumer.assign(&places(log, from)?).map_err(ConnectError::client)?;
        let (sender, messages) = mpsc::channel(16);
        let (stop, counts) = (Arc::new(AtomicBool::new(false)), Arc::new(Counts::default()));
        let consumer = Arc::clone(&client.consumer);
        let bytes = Arc::<AtomicU64>::default();
        let reader = Reader {
            bytes: Arc::clone(&bytes),
            consumer: client.consumer,
            log,
            wanted,
            sender,
            stop: Arc::clone(&stop),
            counts: Arc::clone(&counts),
            batch: Vec::new(),
            unread: from.keys().copied().collect(),
            ended: BTreeSet::new(),
            sent: BTreeMap::new(),
        };
        let thread = std::thread::Builder::new().name("coordinator-log".into()).spawn(move || reader.run());
        let thread = thread.map_err(|error| ConnectError::Client(Name::from(error.to_string())))?;
        Ok(Self { messages, counts, log, stop, bytes, thread: Some(thread), consumer })
    }

    /// The average size of the records so far, before compression.
    pub(crate) fn bytes_per_record(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed) / self.counts.read.load(Ordering::Relaxed).max(1)
    }

    /// Reads more partitions, each from the given offset.
    pub(crate) fn add(&self, from: &BTreeMap<i32, i64>) -> Result<(), ConnectError> {
        self.consumer.incremental_assign(&places(self.log, from)?).map_err(ConnectError::client)
    }
}

/// Partitions of a log, with the offsets at which to start.
fn places(log: Log, from: &BTreeMap<i32, i64>) -> Result<TopicPartitionList, ConnectError> {
    let mut places = TopicPartitionList::with_capacity(from.len());
    for (partition, offset) in from {
        places.add_partition_offset(log.topic(), *partition, Offset::Offset(*offset)).map_err(ConnectError::client)?;
    }
    Ok(places)
}

impl Drop for LogReader {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Release);
        // The thread may be waiting for room in the channel, so close it first.
        self.messages.close();
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

struct Reader {
    consumer: Arc<BaseConsumer<Context>>,
    log: Log,
    wanted: Wanted,
    sender: mpsc::Sender<Message>,
    stop: Arc<AtomicBool>,
    /// The size of all records that were read.
    bytes: Arc<AtomicU64>,
    counts: Arc<Counts>,
    batch: Vec<Record>,
    /// Partitions that were not read to their end yet.
    unread: BTreeSet<i32>,
    /// Partitions that were read to their end, and that the collector does not know of yet.
    ended: BTreeSet<i32>,
    /// The last positions that were sent.
    sent: BTreeMap<i32, (Option<i64>, i64)>,
}

/// The error if the channel is closed because the receiver was dropped.
struct Closed;

impl Reader {
    fn run(mut self) {
        while !self.stop.load(Ordering::Acquire) && self.read().and_then(|()| self.flush()).is_ok() {}
    }

    /// Waits for the next answer of a broker, and takes all that it brought.
    fn read(&mut self) -> Result<(), Closed> {
        let (consumer, began) = (Arc::clone(&self.consumer), Instant::now());
        let first = loop {
            if let Some(first) = consumer.poll(Duration::from_millis(200)) {
                break first;
            }
            if began.elapsed() >= IDLE_FLUSH_INTERVAL || self.stop.load(Ordering::Acquire) {
                return Ok(());
            }
        };
        self.take(first)?;
        let mut may_wait = self.unread.is_empty();
        for _ in 1..BATCH {
            match consumer.poll(Duration::ZERO) {
                Some(next) => self.take(next)?,
                None if may_wait => {
                    std::thread::sleep(GATHER);
                    may_wait = false;
                }
                None => break,
            }
        }
        Ok(())
    }

    fn take(&mut self, polled: Result<BorrowedMessage<'_>, KafkaError>) -> Result<(), Closed> {
        match polled {
            Ok(message) => {
                let size = message.key_len() + message.payload_len() + RECORD_OVERHEAD_BYTES;
                self.bytes.fetch_add(size as u64, Ordering::Relaxed);
                let began = (message.offset() % i64::from(TIMED_EVERY) == 0).then(Instant::now);
                self.batch.extend(record(self.log, &message, &self.wanted, &self.counts));
                if let Some(spent) = began.map(|began| began.elapsed() * TIMED_EVERY) {
                    self.counts.decoding.fetch_add(u64::try_from(spent.as_nanos()).unwrap_or(0), Ordering::Relaxed);
                }
                Ok(())
            }
            Err(KafkaError::PartitionEOF(partition)) => {
                self.unread.remove(&partition);
                self.ended.insert(partition);
                Ok(())
            }
            Err(error) => self.take_error(&error),
        }
    }

    fn take_error(&mut self, error: &KafkaError) -> Result<(), Closed> {
        use rdkafka::types::RDKafkaErrorCode as Code;
        let code = error.rdkafka_error_code();
        // The reader needs no coordinator, so a missing right on its own group, which it never joins, costs nothing.
        if code == Some(Code::GroupAuthorizationFailed) {
            return Ok(());
        }
        if let Some(code @ Code::TopicAuthorizationFailed) = code {
            self.flush()?;
            let failed = CallError::Code { code: code as i32, text: Name::from(code.to_string()) };
            self.tell(Message::Failed(failed))?;
            return Err(Closed);
        }
        // The broker is probably down. The client keeps trying.
        tracing::debug!("{}: {error}", self.log.topic());
        Ok(())
    }

    /// Sends the records, and after them which partitions were read to their end, and the positions.
    fn flush(&mut self) -> Result<(), Closed> {
        if !self.batch.is_empty() {
            let next = Vec::with_capacity(self.batch.len());
            let batch = std::mem::replace(&mut self.batch, next);
            self.tell(Message::Records(batch))?;
        }
        let (ended, positions) = (std::mem::take(&mut self.ended), self.positions());
        if !ended.is_empty() {
            let next = |partition: i32| positions.get(&partition).and_then(|(next, _)| *next);
            self.tell(Message::CaughtUp(ended.into_iter().map(|partition| (partition, next(partition))).collect()))?;
        }
        // A poll may be waiting for the position, which also moves over records that are not sent.
        if positions == self.sent {
            return Ok(());
        }
        self.sent.clone_from(&positions);
        self.tell(Message::Positions(positions))
    }

    fn tell(&self, message: Message) -> Result<(), Closed> {
        self.sender.blocking_send(message).map_err(|_| Closed)
    }

    /// The position and the cached high watermark of each partition, if they are known.
    fn positions(&self) -> BTreeMap<i32, (Option<i64>, i64)> {
        let Ok(positions) = self.consumer.position() else { return BTreeMap::new() };
        let topic = CString::new(self.log.topic()).unwrap_or_default();
        let known = |partition: i32, next: Offset| {
            let next = match next {
                Offset::Offset(next) => Some(next),
                _ => None,
            };
            let (mut low, mut high) = (-1, -1);
            // SAFETY: the handle is alive, the string is valid for the call, and both results are plain integers.
            let code = unsafe {
                let rk = self.consumer.client().native_ptr();
                rd::rd_kafka_get_watermark_offsets(rk, topic.as_ptr(), partition, &raw mut low, &raw mut high)
            };
            (CallError::from_code(code).is_none() && high >= 0).then_some((partition, (next, high)))
        };
        let assigned = positions.elements();
        assigned.iter().filter_map(|place| known(place.partition(), place.offset())).collect()
    }
}

/// The record in a message, if it belongs to a wanted group and its key can be decoded.
fn record(log: Log, message: &BorrowedMessage<'_>, wanted: &Wanted, counts: &Counts) -> Option<Record> {
    counts.read.fetch_add(1, Ordering::Relaxed);
    let key = message.key().unwrap_or_default();
    let at = Position {
        partition: message.partition(),
        offset: message.offset(),
        wall: Wall(message.timestamp().to_millis().unwrap_or(0)),
    };
    let outcome = (|| {
        if !wanted(&records::peek_group(key)?) {
            counts.dropped.fetch_add(1, Ordering::Relaxed);
            return Ok(None);
        }
        let payload = message.payload();
        Ok::<_, records::DecodeError>(match log {
            Log::Groups => {
                let key = Key::decode(key)?;
                let value = Value::decode(&key, payload)?.map(|decoded| decoded.value);
                Some(Record::Group { at, key, value })
            }
            Log::Shares => {
                let key = share_state::Key::decode(key)?;
                let value = share_state::Value::decode(&key, payload)?.map(|decoded| decoded.value);
                Some(Record::Share { at, key, value })
            }
        })
    })();
    let undecoded = match outcome {
        Ok(record) => {
            let unknown = match &record {
                Some(Record::Group { key, value, .. }) => {
                    matches!(key, Key::Unknown { .. }) || matches!(value, Some(Value::Unknown { .. }))
                }
                Some(Record::Share { key, value, .. }) => {
                    matches!(key, share_state::Key::Unknown { .. })
                        || matches!(value, Some(share_state::Value::Unknown { .. }))
                }
                None => false,
            };
            if !unknown {
                return record;
            }
            counts.unknown.fetch_add(1, Ordering::Relaxed);
            record
        }
        Err(error) => {
            // A broker with another record layout would fill the journal.
            if counts.damaged.fetch_add(1, Ordering::Relaxed) == 0 {
                tracing::warn!("{}-{} at {}: {error}", log.topic(), at.partition, at.offset);
            }
            let version =
                message.payload().and_then(<[u8]>::first_chunk).map_or(-1, |bytes| i16::from_be_bytes(*bytes));
            Key::decode(key).ok().map(|key| {
                let value = Some(Value::Unknown { record_type: key.record_type(), version });
                Record::Group { at, key, value }
            })
        }
    };
    let has_group = matches!(&undecoded, Some(Record::Group { key, .. }) if key.group_id().is_some());
    if log == Log::Groups && has_group {
        return undecoded;
    }
    counts.skipped.fetch_add(1, Ordering::Relaxed);
    None
}
