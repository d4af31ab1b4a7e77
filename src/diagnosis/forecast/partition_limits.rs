//! Partitions with a speed limit of their own, which no assignment and no further member lifts.
//!
//! Forecasts take a member's capacity to be shared among its partitions, so that one of them is read faster once the
//! others are gone. That is false for a consumer with one handler for each partition. sarama is built that way, so its
//! partitions are presumed to be limited until they show otherwise. For any other client, the limit must be seen.
//!
//! For example, a member reads orders-0 at 5/s and its other partitions at 8/s. After a rebalance, the others take only
//! 4.5/s, and orders-0 is still behind at 5/s. With a shared capacity, it would have got 8.5/s.

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::assign::TopicPartition;
use crate::assign::program::Program;
use crate::diagnosis::evidence::{ObservedGroup, PartitionLag, PartitionView};
use crate::diagnosis::tuning::RELATIVE_RATE_NOISE;
use crate::model::{Name, Wall};

/// How long a partition's consume rate must be measured, and how old its unread records must be, before that rate
/// counts as evidence of a speed limit. Shorter measurements are distorted by single commits.
const MIN_SPEED_MEASUREMENT_TIME: Duration = Duration::from_secs(20);
/// A partition counts as speed-limited if it gets no faster although its owner has less other work. This is the
/// smallest drop in that other work that counts, as a fraction of the partition's consume rate.
const FREED_RATE_RATIO_TO_PROVE_LIMIT: f64 = 0.5;

/// The highest rate at which any member can read one partition, such as with one handler thread for each partition.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(crate) struct PartitionSpeedLimit {
    pub partition: TopicPartition,
    pub per_second: f64,
    /// The limit was observed: the partition was read no faster after its owner had less other work. If false, the
    /// limit is only presumed from the client library.
    pub is_seen: bool,
}

/// The limit of one partition in records per second. `limits` is sorted by partition.
pub(crate) fn speed_limit_of(partition: TopicPartition, limits: &[PartitionSpeedLimit]) -> Option<f64> {
    let index = limits.binary_search_by_key(&partition, |limit| limit.partition).ok()?;
    Some(limits[index].per_second)
}

/// How fast each partition of a group has been read during its current backlog.
#[derive(Debug, Clone, Default)]
pub(crate) struct SpeedHistory {
    /// The consume rate history of each partition, grouped by topic, in the order of the group's partitions.
    partition_speeds_by_topic: Vec<(Name, Vec<Option<PartitionSpeeds>>)>,
    /// Whether a member's partitions compete for one resource, such as a lock or a core. Set once a partition was read
    /// faster after its owner had less other work.
    do_partitions_share_capacity: bool,
}

/// The consumption speeds of one partition during its current backlog.
#[derive(Debug, Clone, Copy)]
struct PartitionSpeeds {
    latest_sample: SpeedSample,
    /// Among the samples from earlier assignments, the one in which the partition's owner was busiest with its other
    /// partitions.
    sample_with_busiest_owner: Option<SpeedSample>,
    highest_consume_rate: f64,
    /// The partition's observed speed limit in records per second: the consume rate that did not rise when its owner
    /// had less other work.
    observed_consume_rate_limit: Option<f64>,
}

/// The consumption speed of one partition in one poll, in records per second.
#[derive(Debug, Clone, Copy)]
struct SpeedSample {
    consume_rate: f64,
    /// The records per second that the partition's owner read from its other partitions at the same time.
    owner_rate_on_other_partitions: f64,
    /// When the last rebalance before this sample ended, which identifies the assignment.
    last_rebalance_ended_at: Option<Wall>,
}

/// A member's total records per second, and the number of its partitions with a backlog, in one poll.
#[derive(Clone, Copy, Default)]
struct MemberWorkload {
    throughput: f64,
    partitions_with_backlog: usize,
}

impl SpeedHistory {
    /// Records the speeds of one poll, and returns the known limits, sorted by partition.
    pub(crate) fn observe(&mut self, group: &ObservedGroup, program: &Program) -> Arc<[PartitionSpeedLimit]> {
        let topics: Vec<&[PartitionView]> = group.partitions.chunk_by(|a, b| a.topic == b.topic).collect();
        let shapes = topics.iter().map(|rows| (&rows[0].topic, rows.len()));
        if shapes.clone().ne(self.partition_speeds_by_topic.iter().map(|(topic, tracks)| (topic, tracks.len()))) {
            self.partition_speeds_by_topic =
                shapes.map(|(topic, partitions)| (topic.clone(), vec![None; partitions])).collect();
        }
        let (member_workloads, min_age) =
            (member_workloads(group), MIN_SPEED_MEASUREMENT_TIME.min(group.thresholds.time_lag / 2));
        let assigned_at = group.rebalances.list.first().map(|rebalance| rebalance.ended);
        for (rows, (_, tracks)) in topics.iter().zip(&mut self.partition_speeds_by_topic) {
            for (row, track) in rows.iter().zip(tracks.iter_mut()) {
                if !may_have_backlog(row) {
                    *track = None;
                }
                let Some((speed, owner)) = consume_rate_under_backlog(row, min_age)
                    .zip(row.owner.and_then(|index| member_workloads.get(index)))
                else {
                    continue;
                };
                let sample = SpeedSample {
                    consume_rate: speed,
                    owner_rate_on_other_partitions: owner.throughput - speed,
                    last_rebalance_ended_at: assigned_at,
                };
                let track = track.get_or_insert(PartitionSpeeds {
                    latest_sample: sample,
                    sample_with_busiest_owner: None,
                    highest_consume_rate: speed,
                    observed_consume_rate_limit: None,
                });
                track.record(
                    sample,
                    owner.partitions_with_backlog == 1 || speed > sample.owner_rate_on_other_partitions,
                );
            }
            self.do_partitions_share_capacity |= has_any_partition_sped_up(tracks);
        }
        self.partition_speed_limits(
            &topics,
            program.reads_partitions_in_parallel() && !self.do_partitions_share_capacity,
        )
    }

    fn partition_speed_limits(&self, topics: &[&[PartitionView]], is_presumed: bool) -> Arc<[PartitionSpeedLimit]> {
        let mut limits = Vec::new();
        for (topic, (rows, (_, tracks))) in (0..).zip(topics.iter().zip(&self.partition_speeds_by_topic)) {
            // The handlers of a topic run the same code. One that reads less than another may be waiting for a fetch.
            let fastest_handler = tracks.iter().flatten().map(|track| track.highest_consume_rate).fold(0.0, f64::max);
            for (row, track) in rows.iter().zip(tracks) {
                let (Some(track), Ok(partition)) = (track, u32::try_from(row.partition)) else { continue };
                if let Some(per_second) = track.observed_consume_rate_limit.or(is_presumed.then_some(fastest_handler)) {
                    let (partition, is_seen) =
                        (TopicPartition { topic, partition }, track.observed_consume_rate_limit.is_some());
                    limits.push(PartitionSpeedLimit { partition, per_second, is_seen });
                }
            }
        }
        limits.into()
    }
}

impl PartitionSpeeds {
    /// Records a consume rate sample, and updates the partition's speed limit. A limit is inferred only if
    /// `is_main_work` is true: the partition is its owner's only backlog, or most of what the owner reads.
    fn record(&mut self, sample: SpeedSample, is_main_work: bool) {
        let before = std::mem::replace(&mut self.latest_sample, sample);
        if before.last_rebalance_ended_at != sample.last_rebalance_ended_at
            && self
                .sample_with_busiest_owner
                .is_none_or(|other| other.owner_rate_on_other_partitions < before.owner_rate_on_other_partitions)
        {
            self.sample_with_busiest_owner = Some(before);
        }
        self.highest_consume_rate = self.highest_consume_rate.max(sample.consume_rate);
        let is_same_speed = |other: f64| (sample.consume_rate - other).abs() <= RELATIVE_RATE_NOISE * other;
        if is_main_work && self.rate_when_owner_was_busier().is_some_and(is_same_speed) {
            self.observed_consume_rate_limit = Some(sample.consume_rate);
        }
        // A new release of the application may have made the handler faster.
        self.observed_consume_rate_limit.take_if(|limit| sample.consume_rate > (1.0 + RELATIVE_RATE_NOISE) * *limit);
    }

    /// The partition's consume rate at the time when its owner was busiest with other partitions. `None` unless the
    /// owner now has so much less other work that the partition should have sped up.
    fn rate_when_owner_was_busier(&self) -> Option<f64> {
        let most_crowded = self.sample_with_busiest_owner?;
        (most_crowded.owner_rate_on_other_partitions - self.latest_sample.owner_rate_on_other_partitions
            >= FREED_RATE_RATIO_TO_PROVE_LIMIT * most_crowded.consume_rate)
            .then_some(most_crowded.consume_rate)
    }
}

/// Whether some partition of a topic is read clearly faster, now that its owner has less other work, than any partition
/// of the topic was read before.
fn has_any_partition_sped_up(tracks: &[Option<PartitionSpeeds>]) -> bool {
    let tracks = || tracks.iter().flatten();
    let fastest_before =
        tracks().filter_map(|track| Some(track.sample_with_busiest_owner?.consume_rate)).fold(0.0, f64::max);
    tracks().any(|track| {
        track.rate_when_owner_was_busier().is_some()
            && track.latest_sample.consume_rate > (1.0 + FREED_RATE_RATIO_TO_PROVE_LIMIT / 2.0) * fastest_before
    })
}

/// Whether a partition has a backlog, or a lag that cannot be read. A failed read must not erase the speed history.
pub(crate) fn may_have_backlog(row: &PartitionView) -> bool {
    row.signs.owner_trend.is_some() || matches!(row.lag, PartitionLag::Unknown | PartitionLag::Stale { .. })
}

/// The records per second at which a partition is read, if its unread records are at least `min_age` old. Without such
/// a backlog, the consume rate only mirrors the produce rate.
fn consume_rate_under_backlog(row: &PartitionView, min_age: Duration) -> Option<f64> {
    let rate = row.rates.consumed?;
    let is_saturated = row.signs.owner_trend.is_some()
        && !row.may_delay_records_on_purpose
        && row.time_lag.at_least() >= Some(min_age);
    (is_saturated && rate.per_second > 0.0 && rate.window >= MIN_SPEED_MEASUREMENT_TIME).then_some(rate.per_second)
}

fn member_workloads(group: &ObservedGroup) -> Vec<MemberWorkload> {
    let mut member_workloads = vec![MemberWorkload::default(); group.membership.member_count];
    for row in &group.partitions {
        if let Some(owner) = row.owner.and_then(|index| member_workloads.get_mut(index)) {
            owner.throughput += row.rates.consumed.map_or(0.0, |rate| rate.per_second);
            owner.partitions_with_backlog += usize::from(row.signs.owner_trend.is_some());
        }
    }
    member_workloads
}
