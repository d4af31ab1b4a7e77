//! Metadata responses, and the addresses that routing takes from them.

use std::collections::BTreeMap;

use kafka_protocol::messages::metadata_response::MetadataResponseTopic;
use kafka_protocol::messages::{BrokerId, MetadataResponse};

use crate::input::kafka::cluster_client::ClusterMetadata;
use crate::input::kafka::connecting::address::Address;
use crate::input::kafka::error::{CallError, code};
use crate::input::kafka::librdkafka::topics::TopicAnswer;
use crate::input::kafka::wire::{Response, WireError};
use crate::model::{Broker, Name, Partition, Presence, Topic};

/// The cluster as the newest response described it.
#[derive(Debug, Default)]
pub(super) struct Directory {
    pub cluster_id: Option<Name>,
    pub brokers: BTreeMap<i32, Address>,
}

impl Directory {
    pub(super) fn update(&mut self, metadata: &ClusterMetadata) {
        // A broker that is starting knows no brokers yet.
        if !metadata.brokers.is_empty() {
            self.cluster_id.clone_from(&metadata.cluster_id);
            let brokers = metadata.brokers.iter();
            self.brokers = brokers.map(|(id, broker)| (*id, Address::new(broker.host.raw(), broker.port))).collect();
        }
    }
}

pub(super) fn decode(mut response: Response) -> Result<ClusterMetadata, WireError> {
    let metadata: MetadataResponse = response.decode()?;
    let brokers = metadata.brokers.iter().map(|broker| {
        let (host, rack) = (Name::new(&*broker.host), broker.rack.as_deref().map(Name::new));
        Some((broker.node_id.0, Broker { host, port: broker.port.try_into().ok()?, rack, rack_pending: false }))
    });
    Ok(ClusterMetadata {
        cluster_id: metadata.cluster_id.as_deref().map(Name::new),
        controller: known(metadata.controller_id),
        brokers: brokers.collect::<Option<_>>().ok_or_else(|| response.undecodable())?,
        topics: metadata.topics.into_iter().filter_map(named_answer).collect(),
    })
}

fn known(BrokerId(id): BrokerId) -> Option<i32> {
    (id >= 0).then_some(id)
}

/// A bad entry spoils only its own topic. One without a name is the answer to no question.
fn named_answer(topic: MetadataResponseTopic) -> Option<(Name, TopicAnswer)> {
    let name = Name::from_bytes(topic.name.as_ref()?.as_bytes());
    let misnumbered =
        || CallError::Code { code: code::BAD_MESSAGE, text: "its partitions are not numbered from 0".into() };
    Some((name, answer(topic).unwrap_or_else(|| TopicAnswer::Failed(misnumbered()))))
}

/// Returns `None` if the partitions are not numbered from 0.
fn answer(topic: MetadataResponseTopic) -> Option<TopicAnswer> {
    if let Err(error) = CallError::check(topic.error_code) {
        return Some(match i32::from(topic.error_code) {
            code::UNKNOWN_TOPIC_OR_PARTITION | code::INVALID_TOPIC => TopicAnswer::Gone,
            _ if error.is_denied() => TopicAnswer::Denied(error),
            _ => TopicAnswer::Failed(error),
        });
    }
    let ids = |brokers: Vec<BrokerId>| brokers.into_iter().map(|id| id.0).collect();
    let mut partitions = vec![Partition::default(); topic.partitions.len()];
    for partition in topic.partitions {
        *partitions.get_mut(usize::try_from(partition.partition_index).ok()?)? = Partition {
            leader: known(partition.leader_id),
            replicas: ids(partition.replica_nodes),
            isr: ids(partition.isr_nodes),
        };
    }
    let id = Some(topic.topic_id).filter(|id| !id.is_nil());
    Some(TopicAnswer::Described(Box::new(Topic { presence: Presence::Present, id, partitions, ..Topic::default() })))
}

#[cfg(test)]
mod tests {
    use kafka_protocol::messages::TopicName;
    use kafka_protocol::messages::metadata_response::MetadataResponsePartition;

    use super::*;

    #[test]
    fn a_bad_entry_spoils_only_itself() {
        let entries = [(None, 0), (Some("gap"), 7), (Some("orders"), 0)].map(|(name, index)| {
            let partitions = vec![MetadataResponsePartition::default().with_partition_index(index)];
            MetadataResponseTopic::default().with_name(name.map(|it| TopicName(it.into()))).with_partitions(partitions)
        });
        assert!(matches!(
            entries.map(named_answer),
            [None, Some((_, TopicAnswer::Failed(_))), Some((_, TopicAnswer::Described(_)))]
        ));
    }
}
