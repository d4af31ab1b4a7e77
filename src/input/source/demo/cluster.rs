//! The simulated brokers: their racks, who leads which partition, and the group hashes that follow from both.

use std::collections::BTreeMap;

use fastrand::Rng;

use super::cast::{RACKS, TOPICS};
use super::topic::Topic;
use crate::metadata::{TopicInput, group_hash, topic_hash};
use crate::model::Name;

pub(super) struct Cluster {
    pub brokers: BTreeMap<i32, Broker>,
    pub topics: Vec<Topic>,
    /// Counts the changes that may change a topic hash.
    pub version: u64,
    /// The broker that answers no fetch.
    pub hung: Option<i32>,
}

pub(super) struct Broker {
    /// The controller remembers the rack of a broker that is down.
    pub rack: &'static str,
    pub is_up: bool,
}

impl Cluster {
    pub(super) fn new(random: &mut Rng) -> Self {
        let brokers = (1..).zip(RACKS).map(|(id, rack)| (id, Broker { rack, is_up: true })).collect();
        let topics = TOPICS.iter().enumerate().map(|(place, role)| Topic::new(role, place, random)).collect();
        Self { brokers, topics, version: 1, hung: None }
    }

    pub(super) fn is_up(&self, broker: i32) -> bool {
        self.brokers.get(&broker).is_some_and(|broker| broker.is_up)
    }

    /// The brokers that are up.
    pub(super) fn up(&self) -> impl Iterator<Item = (&i32, &Broker)> {
        self.brokers.iter().filter(|(_, broker)| broker.is_up)
    }

    /// The leader of a partition of an internal topic, which has a replica on each broker.
    pub(super) fn coordinator(&self, partition: i32) -> Option<i32> {
        let count = self.brokers.len() as i32;
        let replicas = (0..count).map(|next| (partition + next) % count + 1);
        replicas.into_iter().find(|broker| self.is_up(*broker))
    }

    /// Stops a broker. The next replica in sync leads its partitions.
    pub(super) fn stop(&mut self, id: i32) {
        if let Some(broker) = self.brokers.get_mut(&id) {
            broker.is_up = false;
        }
        for log in self.topics.iter_mut().flat_map(|topic| &mut topic.logs) {
            log.in_sync.retain(|replica| *replica != id);
            if log.leader == Some(id) {
                log.leader = log.in_sync.first().copied();
            }
        }
    }

    /// Starts a broker, perhaps in another rack. Its replicas catch up, but others go on leading.
    pub(super) fn start(&mut self, id: i32, rack: &'static str) {
        self.brokers.insert(id, Broker { rack, is_up: true });
        self.version += 1;
        for log in self.topics.iter_mut().flat_map(|topic| &mut topic.logs) {
            if log.replicas.contains(&id) && !log.in_sync.contains(&id) {
                log.in_sync.push(id);
                log.leader = log.leader.or(Some(id));
            }
        }
    }

    pub(super) fn add_partitions(&mut self, topic: &str, count: usize) {
        if let Some((place, topic)) = self.topics.iter_mut().enumerate().find(|(_, other)| other.role.name == topic) {
            (0..count).for_each(|_| topic.grow(place));
            self.version += 1;
        }
    }

    /// The hash over these topics, as a group coordinator computes it (KIP-1101).
    pub(super) fn hash(&self, topics: &[usize]) -> i64 {
        let rack = |replica: &i32| self.brokers.get(replica).map(|broker| broker.rack);
        let hashes = topics.iter().filter_map(|place| self.topics.get(*place)).map(|topic| {
            let racks = topic.logs.iter().map(|log| log.replicas.iter().map(rack));
            (&topic.name, topic_hash(&TopicInput::new(topic.id, topic.name.clone(), racks)))
        });
        group_hash(hashes)
    }

    /// The log end offset of a partition.
    pub(super) fn end(&self, topic: &Name, partition: i32) -> Option<i64> {
        let topic = self.topics.iter().find(|other| other.name == *topic)?;
        Some(topic.logs.get(usize::try_from(partition).ok()?)?.end)
    }
}
