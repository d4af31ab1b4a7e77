//! Reads single records at given offsets. It uses assign(), so it joins no group and commits nothing.
//!
//! It calls librdkafka's own poll, because rdkafka's does not return the topic of an error or of a partition's end.
#![allow(unsafe_code)]

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rdkafka::bindings as rd;
use rdkafka::bindings::rd_kafka_timestamp_type_t as Kind;
use rdkafka::consumer::Consumer;
use rdkafka::error::KafkaResult;
use rdkafka::topic_partition_list::{Offset, TopicPartitionList, TopicPartitionListElem};

use super::c_values::name;
use super::client::Client;
use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::error::CallError;
use crate::model::{Name, Probe, RecordTime, TimestampType, Wall};

/// Topic, partition, and the lowest offset of the wanted record.
pub(crate) type Place = (Name, i32, i64);

/// The first data record at or after each place, or why it cannot be read. Places without an
/// answer in time are missing.
pub(crate) type Probed = BTreeMap<Place, Result<Probe, CallError>>;

/// Properties that make a fetch of one record small. A batch larger than `fetch.message.max.bytes` comes whole only
/// if it is the first in a response. Otherwise librdkafka asks again for more, which takes a second each time
/// unless the backoffs are short.
const SMALL: &[(&str, &str)] = &[
    ("fetch.message.max.bytes", "65536"),
    ("fetch.max.bytes", "4194304"),
    ("message.max.bytes", "1000000"),
    ("queued.max.messages.kbytes", "16384"),
    ("fetch.wait.max.ms", "100"),
    ("fetch.queue.backoff.ms", "10"),
    ("fetch.error.backoff.ms", "10"),
    ("queued.min.messages", "1"),
    ("enable.partition.eof", "true"),
    ("auto.offset.reset", "earliest"),
];

/// How long librdkafka's own thread may take to accept a seek. No broker is involved.
const SEEK_TIMEOUT: Duration = Duration::from_secs(5);

/// Reads one record at each place, for at most `deadline`. With `read_committed` it ignores records of aborted and
/// open transactions. Blocks.
pub fn probe(
    properties: &BTreeMap<String, String>,
    places: &[Place],
    read_committed: bool,
    deadline: Duration,
) -> Result<Probed, ConnectError> {
    if places.is_empty() {
        return Ok(Probed::new());
    }
    let until = Instant::now() + deadline;
    let mut properties = properties.clone();
    let level = if read_committed { "read_committed" } else { "read_uncommitted" };
    for (key, value) in SMALL.iter().chain(&[("isolation.level", level)]) {
        properties.insert((*key).to_owned(), (*value).to_owned());
    }
    let client = Client::connect(&properties)?;
    super::hooks::forward_log(&client.consumer);
    // Several groups may read a partition. Its offsets are read in ascending order.
    let mut waiting: BTreeMap<(Name, i32), BTreeSet<i64>> = BTreeMap::new();
    for (topic, partition, offset) in places {
        waiting.entry((topic.clone(), *partition)).or_default().insert(*offset);
    }
    let mut assignment = TopicPartitionList::with_capacity(waiting.len());
    for ((topic, partition), offsets) in &waiting {
        if let Some(first) = offsets.first() {
            assignment
                .add_partition_offset(topic.raw(), *partition, Offset::Offset(*first))
                .map_err(ConnectError::client)?;
        }
    }
    // librdkafka starts an assigned partition on its own thread, and that races with a seek, pause or resume from this
    // one: the partition may never be fetched. So there is one assignment, and a partition moves only after it has answered.
    client.consumer.assign(&assignment).map_err(ConnectError::client)?;
    let mut probed = Probed::new();
    while !waiting.is_empty() && Instant::now() < until {
        let Some((key, answer)) = next(&client) else { continue };
        let Some(offsets) = waiting.get_mut(&key) else { continue };
        let (topic, partition) = &key;
        for (offset, answer) in settle(offsets, answer) {
            probed.insert((topic.clone(), *partition, offset), answer);
        }
        // After a failed seek, the next record would pass for the wanted one.
        if offsets.first().is_none_or(|offset| seek(&client, topic, *partition, *offset).is_err()) {
            let mut done = TopicPartitionList::with_capacity(1);
            done.add_partition(topic.raw(), *partition);
            // If the pause fails, a few more records are read.
            let _ = client.consumer.pause(&done);
            waiting.remove(&key);
        }
    }
    Ok(probed)
}

fn seek(client: &Client, topic: &Name, partition: i32, offset: i64) -> KafkaResult<()> {
    let mut position = TopicPartitionList::with_capacity(1);
    position.add_partition_offset(topic.raw(), partition, Offset::Offset(offset))?;
    client
        .consumer
        .seek_partitions(position, SEEK_TIMEOUT)?
        .elements()
        .iter()
        .try_for_each(TopicPartitionListElem::error)
}

/// Removes the offsets that `answer` decides, and returns each with its result. It answers a fetch at the lowest of them.
fn settle(offsets: &mut BTreeSet<i64>, answer: Result<Probe, CallError>) -> Vec<(i64, Result<Probe, CallError>)> {
    let (last, answer) = match answer {
        // The lowest offset is beyond the end of the log, so the topic was deleted and created again.
        Ok(Probe::Record { offset, .. }) if offsets.first().is_some_and(|first| offset < *first) => {
            (i64::MAX, Err(CallError::Code { code: 1, text: Name::new("the offset is not in the log any more") }))
        }
        Ok(Probe::Record { offset, .. }) => (offset, answer),
        // Nothing follows the end of a log, and librdkafka reports an error only once.
        Ok(Probe::NothingToRead) | Err(_) => (i64::MAX, answer),
    };
    let (settled, left): (BTreeSet<i64>, _) = offsets.iter().partition(|offset| **offset <= last);
    *offsets = left;
    settled.into_iter().map(|offset| (offset, answer.clone())).collect()
}

/// The next answer about a partition, if one arrives within 50 ms.
fn next(client: &Client) -> Option<((Name, i32), Result<Probe, CallError>)> {
    // SAFETY: the handle is alive. A message that is not NULL is ours: it is read and destroyed here. Its topic may be
    // NULL (an error of the client as a whole), and belongs to the message.
    unsafe {
        let message = rd::rd_kafka_consumer_poll(client.consumer.client().native_ptr(), 50);
        let told = message.as_ref()?;
        let topic = if told.rkt.is_null() { None } else { name(rd::rd_kafka_topic_name(told.rkt)) };
        let mut kind = Kind::RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
        let millis = rd::rd_kafka_message_timestamp(message, &raw mut kind);
        let (code, partition, offset) = (told.err, told.partition, told.offset);
        rd::rd_kafka_message_destroy(message);
        let kind = match kind {
            Kind::RD_KAFKA_TIMESTAMP_NOT_AVAILABLE => None,
            Kind::RD_KAFKA_TIMESTAMP_CREATE_TIME => Some(TimestampType::CreateTime),
            Kind::RD_KAFKA_TIMESTAMP_LOG_APPEND_TIME => Some(TimestampType::LogAppendTime),
        };
        let answer = match code as i32 {
            0 => {
                let time = kind.map(|kind| RecordTime { wall: Wall(millis), kind }).filter(|time| time.wall.0 >= 0);
                Ok(Probe::Record { offset, time })
            }
            // _PARTITION_EOF
            -191 => Ok(Probe::NothingToRead),
            // UNKNOWN_TOPIC_OR_PARTITION, TOPIC_AUTHORIZATION_FAILED, _UNKNOWN_TOPIC, _UNKNOWN_PARTITION
            3 | 29 | -188 | -190 => Err(CallError::new(code, None)),
            // Other errors may be temporary, and the client keeps trying.
            _ => return None,
        };
        Some(((topic?, partition), answer))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_settles_every_offset_up_to_its_record() {
        let settled = |answer| {
            let mut offsets = BTreeSet::from([3, 5, 9]);
            let results = settle(&mut offsets, Ok(answer));
            (results.into_iter().map(|(offset, result)| (offset, result.ok())).collect::<Vec<_>>(), offsets.len())
        };
        let [after_a_gap, of_a_new_log] = [5, 0].map(|offset| Probe::Record { offset, time: None });
        assert_eq!(settled(after_a_gap), (vec![(3, Some(after_a_gap)), (5, Some(after_a_gap))], 1));
        assert_eq!(settled(of_a_new_log), (vec![(3, None), (5, None), (9, None)], 0));
        let end = Some(Probe::NothingToRead);
        assert_eq!(settled(Probe::NothingToRead), (vec![(3, end), (5, end), (9, end)], 0));
    }
}
