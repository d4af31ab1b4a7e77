//! What only several partitions together show.

use std::time::Duration;

use super::{AgeTrend, PartitionEvidence, PartitionPoll};
use crate::diagnosis::evidence::{Direction, TimeLag};

/// If at least half of a topic's partitions have a steady time lag, marks its other partitions with a similar time lag
/// as steady too. A consumer that delays records on purpose does so for a whole topic, but a partition with few records
/// is slow to show that.
pub(super) fn spread_steady_time_lag_across_topic(
    evidence: &mut [PartitionEvidence],
    partitions: &[PartitionPoll<'_>],
    time_lag: Duration,
) {
    let mut rest = evidence;
    for same in partitions.chunk_by(|a, b| a.topic == b.topic) {
        let of_topic;
        (of_topic, rest) = rest.split_at_mut(same.len());
        let level = |partition: &PartitionEvidence| match partition.signs.age_trend {
            Some(AgeTrend::Steady(level)) => Some(level),
            _ => None,
        };
        let (steady, lowest) = (of_topic.iter().filter_map(level).count(), of_topic.iter().filter_map(level).min());
        let Some(lowest) = lowest else { continue };
        let is_common = 2 * steady >= of_topic.len();
        let keeps_up = |partition: &PartitionEvidence| {
            partition.signs.age_trend.is_none() && partition.rates.consumed.is_some_and(|rate| rate.per_second > 0.0)
        };
        let may_wait = !of_topic.iter().any(keeps_up);
        for partition in of_topic {
            let is_level =
                matches!(partition.time_lag, TimeLag::Known { time, .. } if time.abs_diff(lowest) <= time_lag);
            let signs = &mut partition.signs;
            if is_common && is_level && matches!(signs.age_trend, Some(AgeTrend::Growing | AgeTrend::Unsettled)) {
                (signs.age_trend, signs.owner_trend) = (Some(AgeTrend::Steady(lowest)), Some(Direction::Flat));
            }
            partition.may_delay_records_on_purpose = may_wait && level(partition).is_some();
        }
    }
}

/// Attributes a consumer crash loop only to the partitions that lost the most owners.
pub(super) fn settle_crash_loops(evidence: &mut [PartitionEvidence]) {
    // An owner that dies at one record also stops its other partitions, but those get other owners, too.
    if let Some(most_owners) = evidence.iter().filter_map(|partition| partition.signs.crash_loop).max() {
        for PartitionEvidence { signs, .. } in evidence {
            signs.crash_loop.take_if(|owners| *owners != most_owners);
        }
    }
}
