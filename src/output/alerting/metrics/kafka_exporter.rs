//! The metrics of danielqsj/kafka_exporter, for existing dashboards and alerts. docs/kafka-exporter.md lists where they
//! differ.

use std::collections::BTreeSet;
use std::fmt;

use super::family::{Families, LabelValue};
use super::groups::{members, partitions, topics};
use crate::diagnosis::evidence::{PartitionLag, PartitionView};
use crate::model::{Column, Name, Partition, Presence, TopicOffsets};
use crate::output::alerting::reading::{GroupReading, Lag, Reading, has_whole_topics};

const GROUP: &str = "consumergroup";

/// The topics that get series of their own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Topics {
    All,
    OfGroups,
}

/// The end of a name, its help, and its value.
type Gauge<Value> = (&'static str, &'static str, Value);
type OfReplicas = fn(&Partition) -> Option<f64>;
type OfOffsets = fn(&TopicOffsets) -> Option<&Column>;

const REPLICAS: [Gauge<OfReplicas>; 5] = [
    ("leader", "Broker id of the leader.", |it| it.leader.map(f64::from)),
    ("leader_is_preferred", "Whether the first replica leads.", |it| {
        Some(it.leader.is_some_and(|id| it.replicas.first() == Some(&id)).into())
    }),
    ("replicas", "Replicas.", |it| Some(it.replicas.len() as f64)),
    ("in_sync_replica", "Replicas that are in sync.", |it| Some(it.isr.len() as f64)),
    ("under_replicated_partition", "Whether a replica is out of sync.", |it| {
        Some((it.isr.len() < it.replicas.len()).into())
    }),
];
const OFFSETS: [Gauge<OfOffsets>; 2] = [
    ("current_offset", "Log end offset.", |it| it.end.as_ref()),
    ("oldest_offset", "Log start offset.", |it| it.start.as_ref()),
];

pub(super) fn write(
    out: &mut Families<'_>,
    reading: &Reading,
    groups: &[GroupReading<'_>],
    covered: Topics,
) -> fmt::Result {
    out.scalar("kafka_brokers", "Brokers that are up.", reading.view.cluster.brokers().map(|count| count as f64))?;
    let brokers = reading.logs.cluster.iter().flat_map(|cluster| &cluster.brokers).map(|(id, broker)| {
        let host = if broker.host.raw().contains(':') { format!("[{}]", broker.host) } else { broker.host.to_string() };
        (
            [("address", LabelValue::Text(format!("{host}:{}", broker.port).into())), ("id", LabelValue::Number(*id))],
            Some(1.0),
        )
    });
    out.gauge("kafka_broker_info", "The address of each broker that is up.", brokers)?;
    write_groups(out, reading, groups)?;
    let read: BTreeSet<&Name> = groups.iter().flat_map(|group| &group.topics).map(|(topic, _)| topic).collect();
    write_topics(out, reading, &|topic| covered == Topics::All || read.contains(topic))
}

fn write_groups(out: &mut Families<'_>, reading: &Reading, groups: &[GroupReading<'_>]) -> fmt::Result {
    // kafka_exporter's filter of topics does not apply to this series.
    let others: Vec<_> = reading.readers_of_other_topics.iter().map(|group| reading.group(group)).collect();
    let sizes = groups.iter().chain(&others).map(|group| ([(GROUP, (&group.view.id).into())], members(group)));
    out.gauge("kafka_consumergroup_members", "Members of a group.", sizes)?;
    let sums = topics(groups, GROUP).map(|(labels, lag)| (labels, lag.records.exact()));
    out.gauge("kafka_consumergroup_lag_sum", "Lag of a group in a topic.", sums)?;
    let records = partitions(reading, groups, GROUP).map(|(labels, _, lag)| (labels, lag.records.exact()));
    out.gauge("kafka_consumergroup_lag", "Lag of a group in a partition.", records)?;

    // A commit comes from the coordinator, so it is known while its partition has no leader.
    let is_current = |partition: &PartitionView, lag: Lag| partition.lag == PartitionLag::NoLeader || lag.unknown == 0;
    let current = partitions(reading, groups, GROUP).filter(|(_, partition, lag)| is_current(partition, *lag));
    let commits = current.map(|(labels, partition, _)| (labels, partition.commit.map(|offset| offset as f64)));
    out.gauge("kafka_consumergroup_current_offset", "Committed offset.", commits)?;
    let sums = groups.iter().filter(|group| has_whole_topics(group.view)).flat_map(|GroupReading { view, .. }| {
        let are_current =
            |rows: &&[PartitionView]| rows.iter().all(|row| is_current(row, reading.lag(view, [row], true)));
        view.partitions.chunk_by(|a, b| a.topic == b.topic).filter(are_current).map(|rows| {
            let sum = rows.iter().filter_map(|row| Some(row.commit? as f64)).reduce(|a, b| a + b);
            ([(GROUP, (&view.id).into()), ("topic", (&rows[0].topic).into())], sum)
        })
    });
    out.gauge("kafka_consumergroup_current_offset_sum", "Sum of the committed offsets in a topic.", sums)
}

fn write_topics(out: &mut Families<'_>, reading: &Reading, is_covered: &dyn Fn(&Name) -> bool) -> fmt::Result {
    let topics =
        reading.logs.topics.iter().filter(|(name, topic)| topic.presence == Presence::Present && is_covered(name));
    let counts = topics.clone().map(|(name, topic)| ([("topic", name.into())], Some(topic.partitions.len() as f64)));
    out.gauge("kafka_topic_partitions", "Partitions of a topic.", counts)?;
    let partitions = topics.flat_map(|(name, topic)| {
        let (label, offsets) = (LabelValue::from(name), reading.logs.offsets.get(name));
        (0..).zip(&topic.partitions).map(move |(number, partition)| {
            let end = offsets.and_then(|it| it.end.as_ref()?.get(number));
            let current = offsets.filter(|_| partition.leader.is_some() && reading.is_current(end.map(|(_, at)| at)));
            ([("topic", label.clone()), ("partition", LabelValue::Number(number))], number, partition, current)
        })
    });
    for (name, help, column) in OFFSETS {
        let series = partitions.clone().map(|(labels, number, _, offsets)| {
            (labels, offsets.and_then(|it| Some(column(it)?.get(number)?.0 as f64)))
        });
        out.gauge(&format!("kafka_topic_partition_{name}"), help, series)?;
    }
    for (name, help, value) in REPLICAS {
        let series = partitions.clone().map(|(labels, _, partition, _)| (labels, value(partition)));
        out.gauge(&format!("kafka_topic_partition_{name}"), help, series)?;
    }
    Ok(())
}
