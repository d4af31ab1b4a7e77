//! Partitions with a speed limit of their own, which no assignment and no further member lifts.
//!
//! Forecasts take a member's capacity to be shared among its partitions, so that one of them is read faster once the others
//! are gone. That is false for a consumer with one handler for each partition. sarama is built that way, so its partitions
//! are presumed to be limited until they show otherwise. For any other client, the limit must be seen.
//!
//! For example, a member reads orders-0 at 5/s and its other partitions at 8/s. After a rebalance, the others take only
//! 4.5/s, and orders-0 is still behind at 5/s. With a shared capacity, it would have got 8.5/s.

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::assign::TopicPartition;
use crate::assign::client::Client;
use crate::evidence::PartitionLag;
use crate::model::{Name, Wall};
use crate::tuning::RATE_NOISE;
use crate::view::{GroupView, PartitionView};

/// A rate over less time follows the steps of single commits. Records that have waited less may be in flight.
const MIN_EVIDENCE_TIME: Duration = Duration::from_secs(20);
/// The neighbours that a partition has lost must have taken this share of its own speed. With less, a new owner that is a
/// little slower than the old one would look like a limit.
const MIN_FREED_SHARE: f64 = 0.5;

#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(crate) struct PartitionLimit {
    pub partition: TopicPartition,
    pub per_second: f64,
    /// It was read no faster after it lost its neighbours. Otherwise only its client suggests the limit.
    pub is_seen: bool,
}

/// How fast the partitions of a group were read during their present backlogs.
#[derive(Debug, Clone, Default)]
pub(super) struct SpeedHistory {
    /// In the order of the view's partitions, and so of its basis.
    topics: Vec<(Name, Vec<Option<Track>>)>,
    /// A partition got faster without its neighbours, so the handlers of a member share a lock, a pool or a core. That a quiet
    /// partition is behind too shows no such thing: sarama fetches no more until the busy one has taken the last response.
    has_shared_limit: bool,
}

#[derive(Debug, Clone, Copy)]
struct Track {
    latest: Sample,
    /// From an earlier assignment: the one in which its neighbours took the most.
    crowded: Option<Sample>,
    fastest: f64,
    /// The speed at which it stayed after it lost its neighbours.
    limit: Option<f64>,
}

/// Speeds are records per second.
#[derive(Debug, Clone, Copy)]
struct Sample {
    speed: f64,
    /// What its owner read from other partitions meanwhile.
    neighbours: f64,
    /// The end of the last rebalance before it.
    assigned_at: Option<Wall>,
}

/// A member's partitions in one poll.
#[derive(Clone, Copy, Default)]
struct Owner {
    throughput: f64,
    backlogs: usize,
}

impl SpeedHistory {
    /// Takes in a poll, and returns the limits, sorted.
    pub(super) fn observe(&mut self, group: &GroupView, client: Client) -> Arc<[PartitionLimit]> {
        let topics: Vec<&[PartitionView]> = group.partitions.chunk_by(|a, b| a.topic == b.topic).collect();
        let shapes = topics.iter().map(|rows| (&rows[0].topic, rows.len()));
        if shapes.clone().ne(self.topics.iter().map(|(topic, tracks)| (topic, tracks.len()))) {
            self.topics = shapes.map(|(topic, partitions)| (topic.clone(), vec![None; partitions])).collect();
        }
        let (owners, min_age) = (owners(group), MIN_EVIDENCE_TIME.min(group.thresholds.time_lag / 2));
        let assigned_at = group.rebalances.list.first().map(|rebalance| rebalance.ended);
        for (rows, (_, tracks)) in topics.iter().zip(&mut self.topics) {
            for (row, track) in rows.iter().zip(tracks.iter_mut()) {
                track.take_if(|_| !may_have_backlog(row));
                let Some((speed, owner)) =
                    saturated_speed(row, min_age).zip(row.owner.and_then(|index| owners.get(index)))
                else {
                    continue;
                };
                let sample = Sample { speed, neighbours: owner.throughput - speed, assigned_at };
                let track = track.get_or_insert(Track { latest: sample, crowded: None, fastest: speed, limit: None });
                track.record(sample, owner.backlogs == 1 || speed > sample.neighbours);
            }
            self.has_shared_limit |= has_any_gained(tracks);
        }
        self.limits(&topics, client == Client::Sarama && !self.has_shared_limit)
    }

    fn limits(&self, topics: &[&[PartitionView]], is_presumed: bool) -> Arc<[PartitionLimit]> {
        let mut limits = Vec::new();
        for (topic, (rows, (_, tracks))) in (0..).zip(topics.iter().zip(&self.topics)) {
            for (row, track) in rows.iter().zip(tracks) {
                let (Some(track), Ok(partition)) = (track, u32::try_from(row.partition)) else { continue };
                if let Some(per_second) = track.limit.or(is_presumed.then_some(track.fastest)) {
                    let (partition, is_seen) = (TopicPartition { topic, partition }, track.limit.is_some());
                    limits.push(PartitionLimit { partition, per_second, is_seen });
                }
            }
        }
        limits.into()
    }
}

impl Track {
    /// `is_main_work` says that the partition is its owner's only backlog, or most of what that reads. Among several busy
    /// partitions, each one's share varies so much that two speeds could be equal by chance.
    fn record(&mut self, sample: Sample, is_main_work: bool) {
        let before = std::mem::replace(&mut self.latest, sample);
        if before.assigned_at != sample.assigned_at
            && self.crowded.is_none_or(|other| other.neighbours < before.neighbours)
        {
            self.crowded = Some(before);
        }
        self.fastest = self.fastest.max(sample.speed);
        let is_same_speed = |other: f64| (sample.speed - other).abs() <= RATE_NOISE * other;
        if is_main_work && self.speed_when_crowded().is_some_and(is_same_speed) {
            self.limit = Some(sample.speed);
        }
        // A release may have made its handler faster.
        self.limit.take_if(|limit| sample.speed > (1.0 + RATE_NOISE) * *limit);
    }

    /// Its earlier speed, if it has since lost so many neighbours that a shared capacity would show.
    fn speed_when_crowded(&self) -> Option<f64> {
        let crowded = self.crowded?;
        (crowded.neighbours - self.latest.neighbours >= MIN_FREED_SHARE * crowded.speed).then_some(crowded.speed)
    }
}

/// Whether a partition of a topic lost its neighbours, and is now read clearly faster than any of them was before.
fn has_any_gained(tracks: &[Option<Track>]) -> bool {
    let tracks = || tracks.iter().flatten();
    let fastest_before = tracks().filter_map(|track| Some(track.crowded?.speed)).fold(0.0, f64::max);
    tracks().any(|track| {
        track.speed_when_crowded().is_some() && track.latest.speed > (1.0 + MIN_FREED_SHARE / 2.0) * fastest_before
    })
}

/// A lag that cannot be read ends no backlog.
pub(super) fn may_have_backlog(row: &PartitionView) -> bool {
    row.signs.owner_trend.is_some() || matches!(row.lag, PartitionLag::Unknown | PartitionLag::Stale { .. })
}

/// How fast a partition is read, if records have waited all the while. Otherwise its speed is only that of its input.
fn saturated_speed(row: &PartitionView, min_age: Duration) -> Option<f64> {
    let rate = row.rates.consumed?;
    let is_saturated = row.signs.owner_trend.is_some() && !row.may_wait && row.time_lag.at_least() >= Some(min_age);
    (is_saturated && rate.per_second > 0.0 && rate.window >= MIN_EVIDENCE_TIME).then_some(rate.per_second)
}

fn owners(group: &GroupView) -> Vec<Owner> {
    let mut owners = vec![Owner::default(); group.members.len()];
    for row in &group.partitions {
        if let Some(owner) = row.owner.and_then(|index| owners.get_mut(index)) {
            owner.throughput += row.rates.consumed.map_or(0.0, |rate| rate.per_second);
            owner.backlogs += usize::from(row.signs.owner_trend.is_some());
        }
    }
    owners
}
