//! Checks the history that record timestamps give against observed log end offsets and against commits.
//!
//! Producers may stamp records with the time of the event, not of the write. Such a topic seems to have been silent up
//! to now, so a consumer that falls behind would seem to drain an old backlog. Only a growing log reveals the error.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::diagnosis::evidence::logs::LogHistories;
use crate::model::{At, GroupPast, Name, NoPast, Past};

/// The shortest period without produced records that lagtop can detect by looking up a topic's offsets by timestamp.
const MIN_DETECTABLE_TOPIC_IDLE_TIME: Duration = Duration::from_secs(55);
/// lagtop looks up offsets by timestamp for the last hour. A topic without records for this long counts as idle for
/// that whole hour.
const IDLE_TIME_SPANNING_TIMESTAMP_SEARCH: Duration = Duration::from_secs(3500);
/// If record timestamps say that a topic is idle, but its log grows soon after the first poll, lagtop distrusts the
/// timestamps. "Soon" is a tenth of the apparent idle time, and at most this long.
const MAX_IDLE_TOPIC_VERIFICATION_TIME: Duration = Duration::from_secs(60);
/// If a topic has no record timestamp in the last hour, lagtop watches it for this long to confirm that it is idle.
/// Only then does lagtop reconstruct the lag history of a running group that reads the topic.
const TIME_TO_CONFIRM_TOPIC_IS_IDLE: Duration = Duration::from_secs(5);
/// A group counts as running if its committed offset advanced within this time.
const MAX_COMMIT_AGE_OF_RUNNING_GROUP: Duration = Duration::from_mins(11);
/// How far the clocks of producers and coordinators may differ.
const MAX_CLOCK_SKEW: Duration = Duration::from_secs(30);

/// Checks past log end offsets, which lagtop derives from record timestamps, against observed offsets and commits.
/// Delays the use of a group's history until the check is done.
#[derive(Debug, Clone, Default)]
pub(super) struct RecordTimestampValidator {
    apparently_idle_topics: BTreeMap<Name, ApparentlyIdleTopic>,
    /// The commit histories of groups that read an apparently idle topic. They are used only after the topic was
    /// watched for [`TIME_TO_CONFIRM_TOPIC_IS_IDLE`].
    history_awaiting_validation: Past,
    /// The topics whose records were committed before their timestamps. Later searches come without commits.
    topics_ahead_of_commits: BTreeSet<Name>,
}

/// A topic whose timestamps say that nothing was written lately.
#[derive(Debug, Clone)]
struct ApparentlyIdleTopic {
    watched_since: At,
    idleness_verification_time: Duration,
    /// Whether the topic has no record with a timestamp in the last hour.
    has_no_timestamp_in_last_hour: bool,
    /// Each partition's number, and the log end offset at which the partition seems to have stopped growing.
    end_offsets_by_partition: Vec<(i32, i64)>,
}

impl RecordTimestampValidator {
    /// Removes from `past` the offset history that observations contradict, and delays or releases the commit histories
    /// that wait for this check. Call this before `past` is applied to `logs`. Returns the topics whose timestamps
    /// proved too old, each with the time from which lagtop has observed its log end offsets.
    pub(super) fn remove_unreliable_history(
        &mut self,
        past: &mut Past,
        logs: &LogHistories,
        now: At,
    ) -> Vec<(Name, At)> {
        for (topic, ends) in &past.ends {
            if let Some(silence) = ApparentlyIdleTopic::detect_from_end_offset_history(topic, ends, logs, now) {
                self.apparently_idle_topics.entry(topic.clone()).or_insert(silence);
            }
        }
        let mut disproved = Vec::new();
        self.apparently_idle_topics.retain(|topic, silence| {
            let until = silence.watched_since.plus(silence.idleness_verification_time);
            let grew = |(partition, end): &(i32, i64)| {
                logs.partition_history(topic, *partition)
                    .and_then(|log| log.end_at(until))
                    .is_some_and(|watched| watched > *end)
            };
            let grew = silence.end_offsets_by_partition.iter().any(grew);
            if grew {
                disproved.push((topic.clone(), silence.watched_since));
                past.unknown.insert(topic.clone(), NoPast::Older);
            }
            !grew && now < until
        });
        let ahead = |(topic, ends): &(&Name, &EndOffsetHistoryByPartition)| {
            self.topics_ahead_of_commits.contains(*topic)
                || past.groups.values().any(|group| commits_precede_record_timestamps(group, topic, ends))
        };
        let ahead: Vec<Name> = past.ends.iter().filter(ahead).map(|(topic, _)| topic.clone()).collect();
        for topic in ahead.iter().chain(disproved.iter().map(|(topic, _)| topic)) {
            past.ends.remove(topic);
            past.unknown.entry(topic.clone()).or_insert(NoPast::Future);
        }
        self.topics_ahead_of_commits.extend(ahead);
        if !past.groups.is_empty() {
            self.history_awaiting_validation.coordinators = past.coordinators;
            self.history_awaiting_validation.groups.append(&mut past.groups);
        }
        let groups = std::mem::take(&mut self.history_awaiting_validation.groups);
        (self.history_awaiting_validation.groups, past.groups) =
            groups.into_iter().partition(|(_, group)| self.must_defer_backfill(group, now));
        past.coordinators = self.history_awaiting_validation.coordinators;
        disproved
    }

    fn must_defer_backfill(&self, group: &GroupPast, now: At) -> bool {
        group.commits.iter().any(|(topic, partitions)| {
            let unconfirmed = |silence: &ApparentlyIdleTopic| {
                silence.has_no_timestamp_in_last_hour
                    && now.since(silence.watched_since) < TIME_TO_CONFIRM_TOPIC_IS_IDLE
            };
            let mut steps = partitions.values().flat_map(|commits| commits.windows(2));
            self.apparently_idle_topics.get(topic).is_some_and(unconfirmed)
                && steps.any(|step| {
                    step[1].offset > step[0].offset && now.since(step[1].at) <= MAX_COMMIT_AGE_OF_RUNNING_GROUP
                })
        })
    }
}

type EndOffsetHistoryByPartition = BTreeMap<i32, Vec<(At, i64)>>;

impl ApparentlyIdleTopic {
    /// The period without writes that the timestamps of all these partitions suggest; `None` if there is no such
    /// period, or if lagtop has already observed the topic for a while.
    fn detect_from_end_offset_history(
        topic: &Name,
        partitions: &EndOffsetHistoryByPartition,
        logs: &LogHistories,
        now: At,
    ) -> Option<Self> {
        let mut silence = Self {
            watched_since: now,
            idleness_verification_time: MAX_IDLE_TOPIC_VERIFICATION_TIME,
            has_no_timestamp_in_last_hour: true,
            end_offsets_by_partition: Vec::new(),
        };
        for (partition, ends) in partitions {
            let (log, (last, end)) = (logs.partition_history(topic, *partition)?, *ends.last()?);
            let watched_since = log.known_since()?;
            if now.since(last) < MIN_DETECTABLE_TOPIC_IDLE_TIME
                || now.since(watched_since) > MAX_IDLE_TOPIC_VERIFICATION_TIME
                || end < log.end_at(watched_since)?
            {
                return None;
            }
            let (since, _) = ends.iter().find(|(_, earlier)| *earlier == end)?;
            silence.watched_since = silence.watched_since.min(watched_since);
            silence.idleness_verification_time = silence.idleness_verification_time.min(now.since(*since) / 10);
            silence.has_no_timestamp_in_last_hour &=
                ends[0].1 == end || now.since(*since) >= IDLE_TIME_SPANNING_TIMESTAMP_SEARCH;
            silence.end_offsets_by_partition.push((*partition, end));
        }
        Some(silence)
    }
}

/// Whether the group committed records before the time at which, by their timestamps, the records were written.
fn commits_precede_record_timestamps(group: &GroupPast, topic: &Name, ends: &EndOffsetHistoryByPartition) -> bool {
    group.commits.get(topic).into_iter().flatten().any(|(partition, commits)| {
        let ends = ends.get(partition).map_or(&[][..], Vec::as_slice);
        // Offsets that were reset, or copied from another cluster, prove nothing.
        let plausible = commits.is_sorted_by_key(|commit| commit.offset);
        let mut read = commits.windows(2).filter(|step| step[1].offset > step[0].offset).map(|step| step[1]);
        plausible
            && read.any(|commit| {
                let later = ends.iter().find(|(at, _)| *at >= commit.at.plus(MAX_CLOCK_SKEW));
                later.is_some_and(|(_, end)| *end < commit.offset)
            })
    })
}
