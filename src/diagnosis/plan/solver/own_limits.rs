//! Applies the [speed limits of single partitions](crate::diagnosis::forecast::partition_limits) to a forecast.

use super::{Solution, Solver};
use crate::assign::TopicPartition;
use crate::assign::program::Program;
use crate::diagnosis::forecast::Basis;
use crate::diagnosis::forecast::partition_limits::{PartitionSpeedLimit, speed_limit_of};
use crate::diagnosis::tuning::{RELATIVE_RATE_NOISE, SLOW_MEMBER_SPEED_RATIO};

impl Basis {
    /// Whether a member only seems slow because it has fewer busy partitions than its peers. With one handler for each
    /// partition, a member that reads 5/s from one is as fast as a peer that reads 15/s from three.
    pub(crate) fn is_as_fast_per_partition_as_peers(&self, member: usize, limits: &[PartitionSpeedLimit]) -> bool {
        let limit = |tp: &TopicPartition| speed_limit_of(*tp, limits);
        // A partition without a backlog is read at least as fast as it is written.
        let speed = |tp: &TopicPartition| if self.pace.backlog(*tp) > 0 { limit(tp) } else { self.pace.written(*tp) };
        let Some(own) = self.input.members[member].owned.iter().filter_map(limit).reduce(f64::max) else {
            return false;
        };
        self.input
            .members
            .iter()
            .flat_map(|peer| &peer.owned)
            .filter_map(speed)
            .all(|other| own >= SLOW_MEMBER_SPEED_RATIO * other)
    }
}

impl Solver<'_> {
    /// The records per second at which a partition is read at most, whoever owns it.
    pub(in crate::diagnosis::plan) fn partition_speed_limit(&self, partition: TopicPartition) -> Option<f64> {
        speed_limit_of(partition, self.partition_speed_limits)
    }

    /// A partition's speed limit, multiplied by the relative processing cost of its topic, like all rates of the
    /// solver.
    pub(in crate::diagnosis::plan) fn cost_weighted_speed_limit(&self, partition: TopicPartition) -> Option<f64> {
        let cost = self.record_cost_by_topic.as_ref().and_then(|costs| costs.get(partition.topic as usize));
        Some(self.partition_speed_limit(partition)? * cost.unwrap_or(&1.0))
    }

    /// The indexes of the members that are behind only because of the limits of their partitions.
    pub(in crate::diagnosis::plan) fn members_at_partition_limit(&self, solved: &Solution<'_>) -> Vec<usize> {
        if self.partition_speed_limits.is_empty() {
            return Vec::new();
        }
        let members =
            solved.assignment.members.iter().zip(self.cost_weighted_rates.member_capacities(&solved.what_if_group));
        let limited = members
            .enumerate()
            .filter(|(_, (partitions, capacity))| self.is_behind_only_by_speed_limit(partitions, *capacity));
        limited.map(|(member, _)| member).collect()
    }

    /// Whether a member is behind only because of a partition's speed limit. Its other partitions are then not late,
    /// although the member as a whole receives more than it reads.
    fn is_behind_only_by_speed_limit(&self, partitions: &[TopicPartition], capacity: Option<f64>) -> bool {
        if !partitions
            .iter()
            .any(|tp| self.cost_weighted_rates.backlog(*tp) > 0 && self.partition_speed_limit(*tp).is_some())
        {
            return false;
        }
        // sarama's quiet partitions wait for the fetches of a busy neighbour, and catch up at once when that is cured.
        if self.program.is_some_and(Program::reads_partitions_in_parallel) {
            return true;
        }
        let readable = |partition: &TopicPartition| {
            self.cost_weighted_rates
                .written(*partition)
                .unwrap_or(0.0)
                .min(self.cost_weighted_speed_limit(*partition).unwrap_or(f64::INFINITY))
        };
        // The capacity was measured at these same limits, so the sum equals the capacity except for noise.
        capacity.is_some_and(|capacity| {
            partitions.iter().map(readable).sum::<f64>() <= (1.0 + RELATIVE_RATE_NOISE) * capacity
        })
    }
}
