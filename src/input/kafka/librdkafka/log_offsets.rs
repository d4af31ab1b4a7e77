//! ListOffsets: where the logs of partitions start and end, and which record was written at a time.
#![allow(unsafe_code)]

use std::collections::BTreeMap;
use std::ffi::CString;

use rdkafka::bindings as rd;
use rdkafka::bindings::rd_kafka_admin_op_t as Op;

use super::admin::{Admin, slice};
use super::c_values::name;
use super::groups::c_string;
use crate::input::kafka::error::CallError;
use crate::model::{Name, Wall};

/// Which offset of the log to ask for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum OffsetSpec {
    /// Log start offset.
    Earliest,
    /// The last stable offset, where `isolation.level=read_committed` ends.
    Stable,
    /// High watermark.
    Latest,
}

/// The offset or the error of each partition that lagtop asked for.
pub(crate) type LogOffsets = BTreeMap<(Name, i32), Result<i64, CallError>>;

/// Which record to look for by its timestamp.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timed {
    /// The first record that is no older than this.
    Since(Wall),
    /// The record with the newest timestamp. Brokers before 3.0 return the first record instead.
    Newest,
}

/// A record that was found by its timestamp.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct TimedRecord {
    pub offset: i64,
    pub time: Wall,
}

/// For each partition, the record or `None` if there is no such record.
pub(crate) type TimedRecords = BTreeMap<(Name, i32), Result<Option<TimedRecord>, CallError>>;

/// What a broker said about one partition.
struct Answer {
    partition: (Name, i32),
    offset: i64,
    /// The timestamp of the record at the offset, if lagtop asked for a record by time.
    timestamp: i64,
    error: Option<CallError>,
}

impl Admin {
    /// ListOffsets for some partitions. librdkafka takes time quadratic in their number, so ask for at most a few
    /// hundred in a call. If all have the same leader, the call is one request.
    pub(crate) async fn list_offsets(
        &self,
        partitions: &[(Name, i32)],
        spec: OffsetSpec,
    ) -> Result<LogOffsets, CallError> {
        let offset = match spec {
            OffsetSpec::Earliest => rd::rd_kafka_OffsetSpec_t::RD_KAFKA_OFFSET_SPEC_EARLIEST,
            OffsetSpec::Stable | OffsetSpec::Latest => rd::rd_kafka_OffsetSpec_t::RD_KAFKA_OFFSET_SPEC_LATEST,
        };
        let asked = partitions.iter().map(|(topic, partition)| Ok((c_string(topic)?, *partition, offset as i64)));
        let answers = self.ask_offsets(asked.collect::<Result<_, CallError>>()?, spec == OffsetSpec::Stable).await?;
        Ok(answers.into_iter().map(|answer| (answer.partition, told(answer.offset, answer.error))).collect())
    }

    /// Finds records by their timestamps. The same limits hold as for [`Self::list_offsets`], and a partition may be
    /// asked for only once in a call. The broker looks into the time index of the log, so it reads few records.
    pub(crate) async fn find_records(&self, wanted: &[((Name, i32), Timed)]) -> Result<TimedRecords, CallError> {
        let asked = wanted.iter().map(|((topic, partition), timed)| {
            let spec = match timed {
                Timed::Since(wall) => wall.0.max(0),
                Timed::Newest => rd::rd_kafka_OffsetSpec_t::RD_KAFKA_OFFSET_SPEC_MAX_TIMESTAMP as i64,
            };
            Ok((c_string(topic)?, *partition, spec))
        });
        let answers = self.ask_offsets(asked.collect::<Result<_, CallError>>()?, false).await?;
        Ok(answers.into_iter().map(|answer| (answer.partition.clone(), found(answer))).collect())
    }

    /// ListOffsets for topics and partitions, each with the protocol's own number for what to ask for.
    async fn ask_offsets(
        &self,
        asked: Vec<(CString, i32, i64)>,
        committed_only: bool,
    ) -> Result<Vec<Answer>, CallError> {
        let isolation = if committed_only {
            rd::rd_kafka_IsolationLevel_t::RD_KAFKA_ISOLATION_LEVEL_READ_COMMITTED
        } else {
            rd::rd_kafka_IsolationLevel_t::RD_KAFKA_ISOLATION_LEVEL_READ_UNCOMMITTED
        };
        self.call(
            Op::RD_KAFKA_ADMIN_OP_LISTOFFSETS,
            // SAFETY: the list is made here, copied by the call and destroyed here; each added element is valid until
            // the next one is added. The error object of the option would be ours: it is freed.
            |rk, options, queue| unsafe {
                let list = rd::rd_kafka_topic_partition_list_new(i32::try_from(asked.len()).unwrap_or(0));
                for (topic, partition, spec) in &asked {
                    let element = rd::rd_kafka_topic_partition_list_add(list, topic.as_ptr(), *partition);
                    (*element).offset = *spec;
                }
                let refused = rd::rd_kafka_AdminOptions_set_isolation_level(options.raw(), isolation);
                if !refused.is_null() {
                    rd::rd_kafka_error_destroy(refused);
                }
                rd::rd_kafka_ListOffsets(rk, list, options.raw(), queue);
                rd::rd_kafka_topic_partition_list_destroy(list);
            },
            |event| {
                // SAFETY: the event is of this call, so the cast holds; infos and elements belong to the event.
                unsafe {
                    let result = rd::rd_kafka_event_ListOffsets_result(event.raw());
                    let mut count = 0;
                    let infos = rd::rd_kafka_ListOffsets_result_infos(result, &raw mut count);
                    Ok(slice(infos.cast_const(), count).iter().filter_map(|info| answer(*info)).collect())
                }
            },
        )
        .await
    }
}

/// # Safety
/// `info` must belong to a living ListOffsets event.
unsafe fn answer(info: *const rd::rd_kafka_ListOffsetsResultInfo_t) -> Option<Answer> {
    // SAFETY: the caller's promise; the element belongs to the info.
    let (element, timestamp) = unsafe {
        let element = rd::rd_kafka_ListOffsetsResultInfo_topic_partition(info).as_ref()?;
        (element, rd::rd_kafka_ListOffsetsResultInfo_timestamp(info))
    };
    let partition = (name(element.topic)?, element.partition);
    Some(Answer { partition, offset: element.offset, timestamp, error: CallError::from_code(element.err) })
}

/// The offset, or an error if there is none. If the broker goes down during the call, librdkafka 2.12 returns
/// RD_KAFKA_OFFSET_INVALID (−1001) without an error.
fn told(offset: i64, error: Option<CallError>) -> Result<i64, CallError> {
    match error {
        Some(error) => Err(error),
        None if offset < 0 => Err(CallError::Timeout),
        None => Ok(offset),
    }
}

/// The record that a broker found. If there is none, it returns −1 for the offset.
fn found(answer: Answer) -> Result<Option<TimedRecord>, CallError> {
    if answer.offset == -1 && answer.error.is_none() {
        return Ok(None);
    }
    let offset = told(answer.offset, answer.error)?;
    Ok((answer.timestamp >= 0).then_some(TimedRecord { offset, time: Wall(answer.timestamp) }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_offset_is_a_failure() {
        assert_eq!(told(0, None), Ok(0));
        assert_eq!(told(81, None), Ok(81));
        for none in [-1, -1001] {
            assert_eq!(told(none, None), Err(CallError::Timeout), "{none}");
        }
        let refused = CallError::Code { code: 29, text: "refused".into() };
        assert_eq!(told(-1001, Some(refused.clone())), Err(refused));
    }
    #[test]
    fn no_record_is_an_answer() {
        let answer = |offset, timestamp, error| found(Answer { partition: ("t".into(), 0), offset, timestamp, error });
        assert_eq!(answer(7, 5000, None), Ok(Some(TimedRecord { offset: 7, time: Wall(5000) })));
        assert_eq!(answer(-1, -1, None), Ok(None));
        assert_eq!(answer(7, -1, None), Ok(None), "a record without a timestamp");
        assert_eq!(answer(-1001, -1, None), Err(CallError::Timeout), "the broker went down");
        assert_eq!(answer(-1, -1, Some(CallError::Timeout)), Err(CallError::Timeout));
    }
}
