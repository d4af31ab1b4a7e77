//! The metric names of danielqsj/kafka_exporter, for existing dashboards. Where that writes -1, there is no series.

use std::collections::BTreeMap;
use std::fmt;

use super::family::Families;
use super::groups::{members, partition_labels, partitions, topics};
use crate::alerting::reading::{GroupReading, Reading};
use crate::model::Presence;

const GROUP: &str = "consumergroup";

pub(super) fn write(out: &mut Families<'_>, reading: &Reading, groups: &[GroupReading<'_>]) -> fmt::Result {
    let offset = |offset: Option<i64>| offset.map(|offset| offset as f64);
    out.scalar("kafka_brokers", "Brokers that are up.", reading.view.cluster.brokers().map(|count| count as f64))?;
    let sizes = groups.iter().map(|group| ([(GROUP, (&group.view.id).into())], members(group)));
    out.gauge("kafka_consumergroup_members", "Members of a group.", sizes)?;
    let sums = topics(groups, GROUP).map(|(labels, lag)| (labels, lag.records.exact()));
    out.gauge("kafka_consumergroup_lag_sum", "Lag of a group in a topic.", sums)?;
    let current = || partitions(reading, groups, GROUP).filter(|(.., lag)| lag.unknown == 0);
    let records = current().map(|(labels, _, lag)| (labels, lag.records.exact()));
    out.gauge("kafka_consumergroup_lag", "Lag of a group in a partition.", records)?;
    let commits = current().map(|(labels, partition, _)| (labels, offset(partition.commit)));
    out.gauge("kafka_consumergroup_current_offset", "Committed offset.", commits)?;

    let present = reading.view.topics.values().filter(|topic| topic.presence == Presence::Present);
    let counts = present.map(|topic| ([("topic", (&topic.name).into())], Some(topic.partitions as f64)));
    out.gauge("kafka_topic_partitions", "Partitions of a topic.", counts)?;
    let read = groups.iter().flat_map(|group| &group.view.partitions).filter(|log| reading.is_current(log.end_at));
    let logs: BTreeMap<_, _> = read.map(|log| ((&log.topic, log.partition), log)).collect();
    let ends = logs.values().map(|log| (partition_labels(log), offset(log.end)));
    out.gauge("kafka_topic_partition_current_offset", "Log end offset.", ends)?;
    let starts = logs.values().map(|log| (partition_labels(log), offset(log.start)));
    out.gauge("kafka_topic_partition_oldest_offset", "Log start offset.", starts)
}
