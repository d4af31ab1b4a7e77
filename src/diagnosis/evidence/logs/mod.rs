//! The logs that groups read: the history of their ends and starts, kept once for all groups.

pub(crate) mod history;
pub(crate) mod inflow;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::LogHistory;
use crate::model::past::NewestTimestamps;
use crate::model::{At, Column, Name, PastEnds, Snapshot, Topic};
use inflow::ProducerActivity;

/// Samples of log ends never expire, and are only thinned out. If they expired, the age of very old records would stop
/// growing.
const LOG_END_RETENTION: Duration = Duration::MAX;

/// The history of every partition of the topics that groups read.
#[derive(Debug, Clone, Default)]
pub(crate) struct LogHistories {
    topics: BTreeMap<Name, TopicLogs>,
}

#[derive(Debug, Clone, Default)]
struct TopicLogs {
    /// The history of each partition, indexed by partition number.
    partitions: Vec<LogHistory>,
    producer_activity: Option<ProducerActivity>,
    /// The last known `retention.ms` and `retention.bytes`, with `u64::MAX` for no limit.
    retention: [Option<u64>; 2],
    was_retention_raised: bool,
}

/// Whether a topic's oldest records are being deleted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum LogStartTrend {
    #[default]
    Advancing,
    /// No log start has moved while lagtop watched. That proves little, since Kafka deletes whole segments.
    Still,
    StillSinceRetentionWasRaised,
}

impl TopicLogs {
    /// Notices a raised retention, after which the earlier speed of the log starts predicts nothing.
    fn observe_retention(&mut self, topic: &Topic) {
        for (known, configured) in self.retention.iter_mut().zip([topic.retention_ms, topic.retention_bytes]) {
            let Some(limit) = configured.map(|limit| u64::try_from(limit).unwrap_or(u64::MAX)) else { continue };
            if known.replace(limit).is_some_and(|before| limit > before) {
                self.was_retention_raised = true;
                self.partitions.iter_mut().for_each(LogHistory::forget_start_offsets);
            }
        }
    }

    /// Records the sum of the topic's log end offsets. The sum gets the time of the oldest of these reads, because only
    /// up to then is it known for all partitions whether records arrived.
    fn observe_producer_activity(&mut self, mut ends: impl Iterator<Item = Option<(i64, At)>>) {
        let sum = ends.try_fold((At(i64::MAX), 0), |(oldest, sum): (At, i128), read| {
            read.map(|(end, at)| (oldest.min(at), sum + i128::from(end)))
        });
        if let Some(sample) = sum
            && !self.partitions.is_empty()
        {
            self.producer_activity.get_or_insert_with(|| ProducerActivity::new(sample)).observe(sample);
        }
    }

    /// Extends the topic's producer activity into the past, with the log end offsets at these times. Times after its
    /// first known sample are ignored.
    fn backfill_producer_activity(&mut self, times: BTreeSet<At>) {
        let Some(known) =
            self.producer_activity.filter(|known| times.first().is_some_and(|at| *at < known.first_read_at()))
        else {
            return;
        };
        let partitions = &self.partitions;
        let sum_at =
            |at: At| Some((at, partitions.iter().map(|log| log.end_at(at).map(i128::from)).sum::<Option<_>>()?));
        let mut samples = times.into_iter().filter(|at| *at < known.first_read_at()).filter_map(sum_at);
        if let Some(mut inflow) = samples.next().map(ProducerActivity::new) {
            samples.chain(known.samples()).for_each(|sample| inflow.observe(sample));
            self.producer_activity = Some(inflow);
        }
    }
}

impl LogHistories {
    /// Replaces the history of these topics by the more detailed history in `other`.
    pub(crate) fn replace_topics_from(&mut self, other: Self, topics: &BTreeSet<Name>) {
        self.topics.extend(other.topics.into_iter().filter(|(name, _)| topics.contains(name)));
    }

    /// Records the newest log start, log end and last stable offsets of these topics. `keep` is how long samples of the
    /// log start are retained.
    pub(crate) fn record_log_offsets<'a>(
        &mut self,
        facts: &Snapshot,
        topics: impl IntoIterator<Item = &'a Name>,
        keep: Duration,
    ) {
        for name in topics {
            let Some(topic) = facts.topics.get(name) else { continue };
            let known = self.topics.entry(name.clone()).or_default();
            known.partitions.resize_with(topic.partitions.len(), LogHistory::default);
            if let Some(id) = topic.id {
                known.partitions.iter_mut().for_each(|log| log.set_topic_id(id));
            }
            known.observe_retention(topic);
            let Some(offsets) = facts.offsets.get(name) else { continue };
            let read = |column: &Option<Column>, number: usize| column.as_ref()?.get(i32::try_from(number).ok()?);
            for (number, log) in known.partitions.iter_mut().enumerate() {
                if let Some((end, at)) = read(&offsets.end, number) {
                    if let Some((stable, at)) = read(&offsets.stable, number) {
                        log.stable(at, stable, end);
                    }
                    log.end(at, end, LOG_END_RETENTION);
                }
                if let Some((start, at)) = read(&offsets.start, number) {
                    log.start(at, start, keep);
                }
            }
            known.observe_producer_activity((0..topic.partitions.len()).map(|number| read(&offsets.end, number)));
        }
    }

    /// Adds the log end offsets that were found for past times, by topic and partition.
    pub(crate) fn backfill_log_end_offsets(&mut self, ends: &PastEnds) {
        for (topic, partitions) in ends {
            let Some(known) = self.topics.get_mut(topic) else { continue };
            for (number, ends) in partitions {
                if let Some(log) = usize::try_from(*number).ok().and_then(|number| known.partitions.get_mut(number)) {
                    log.recall(ends, LOG_END_RETENTION);
                }
            }
            // All partitions were asked about the same times.
            known.backfill_producer_activity(partitions.values().take(1).flatten().map(|(at, _)| *at).collect());
        }
    }

    pub(crate) fn record_newest_timestamps(&mut self, timestamps: &NewestTimestamps) {
        for (topic, partitions) in timestamps {
            let Some(known) = self.topics.get_mut(topic) else { continue };
            for (number, (timestamp, end)) in partitions {
                if let Some(log) = usize::try_from(*number).ok().and_then(|number| known.partitions.get_mut(number)) {
                    log.observe_newest_timestamp(*timestamp, *end);
                }
            }
        }
    }

    /// Records the write time of the record at an offset, if the record is older than the history of its log. If
    /// `is_exact` is false, the given time is only the latest possible one.
    pub(crate) fn set_record_write_time(
        &mut self,
        (topic, partition, offset): (&Name, i32, i64),
        written: At,
        is_exact: bool,
    ) {
        let topic = self.topics.get_mut(topic);
        let Some(log) = topic.and_then(|topic| topic.partitions.get_mut(usize::try_from(partition).ok()?)) else {
            return;
        };
        if log.write_time_of(offset).is_some_and(|known| known.earliest.is_none() && written < known.latest) {
            let ends = [(At(written.0.saturating_sub(1)), offset), (written, offset.saturating_add(1))];
            log.recall(&ends[usize::from(!is_exact)..], LOG_END_RETENTION);
        }
    }

    /// Drops the samples of a topic's log ends that are older than `at`.
    pub(crate) fn forget_before(&mut self, topic: &Name, at: At) {
        let logs = self.topics.get_mut(topic).into_iter().flat_map(|topic| &mut topic.partitions);
        logs.for_each(|log| log.forget_before(at));
    }

    /// Drops the history of topics that lagtop no longer polls.
    pub(crate) fn forget_unpolled_topics(&mut self, facts: &Snapshot) {
        if self.topics.len() > facts.topics.len() {
            self.topics.retain(|name, _| facts.topics.contains_key(name));
        }
    }

    pub(crate) fn log_start_trend(&self, topic: &Name) -> LogStartTrend {
        match self.topics.get(topic) {
            Some(logs) if logs.partitions.iter().any(LogHistory::has_start_moved) => LogStartTrend::Advancing,
            Some(logs) if logs.was_retention_raised => LogStartTrend::StillSinceRetentionWasRaised,
            _ => LogStartTrend::Still,
        }
    }

    pub(crate) fn producer_activity(&self, topic: &Name) -> Option<&ProducerActivity> {
        self.topics.get(topic)?.producer_activity.as_ref()
    }

    /// The history of one partition.
    pub(crate) fn partition_history(&self, topic: &Name, partition: i32) -> Option<&LogHistory> {
        self.partition_histories(topic).get(usize::try_from(partition).ok()?)
    }

    /// The history of a topic's partitions, by partition number.
    pub(crate) fn partition_histories(&self, topic: &Name) -> &[LogHistory] {
        self.topics.get(topic).map_or(&[], |topic| &topic.partitions)
    }
}
