//! The topics and brokers of the metadata watch: their last known state, their hashes, and what changed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use uuid::Uuid;

use crate::diagnosis::view::{MetadataChange, TopicMetadata};
use crate::metadata::brokers::{BrokerState, Rack};
use crate::metadata::changes::{BrokerChange, Change, Effect, Observation, PartitionState, TopicState, changes};
use crate::metadata::{Brokers, TopicHashes};
use crate::model::{Cluster, Name, Partition, Presence, Snapshot, Topic};

/// The last known metadata of the topics and brokers, with the hash of each topic.
#[derive(Debug, Clone, Default)]
pub(super) struct KnownTopics {
    pub brokers: Brokers,
    pub hashes: TopicHashes,
    /// Whether topic names were replaced by pseudonyms, from which no real hash can be computed.
    pub are_topic_names_anonymized: bool,
    by_name: BTreeMap<Name, KnownTopic>,
    /// The topics whose hashes were recomputed or removed since the last call of `take_topics_with_recomputed_hash`.
    topics_with_recomputed_hash: BTreeSet<Name>,
    /// Whether the view of any topic has changed since the last call of `take_view_changed`.
    has_view_changed: bool,
}

#[derive(Debug, Clone)]
struct KnownTopic {
    /// The topic's id and partitions; `None` if the topic does not exist.
    state: Option<Arc<TopicState>>,
    view: Arc<TopicMetadata>,
    /// The topic's hash before the topic's last change.
    previous_hash: Option<i64>,
}

/// A metadata change, with the hash of the changed topic before and after.
pub(super) struct DetectedChange {
    pub change: Change,
    pub old_and_new_topic_hash: Option<(i64, i64)>,
}

impl KnownTopics {
    pub(super) fn view(&self, topic: &Name) -> Option<&Arc<TopicMetadata>> {
        self.by_name.get(topic).map(|topic| &topic.view)
    }

    /// The topic's hash before its last change.
    pub(super) fn previous_hash(&self, topic: &Name) -> Option<i64> {
        self.by_name.get(topic)?.previous_hash
    }

    pub(super) fn state(&self, topic: &Name) -> Option<&TopicState> {
        self.by_name.get(topic)?.state.as_deref()
    }

    /// Stores `change` as the newest change that affects the topic's hash.
    pub(super) fn set_last_change(&mut self, topic: &Name, change: &Arc<MetadataChange>) {
        if let Some(by_name) = self.by_name.get_mut(topic) {
            Arc::make_mut(&mut by_name.view).changed = Some(Arc::clone(change));
            self.has_view_changed = true;
        }
    }

    pub(super) fn views(&self) -> BTreeMap<Name, Arc<TopicMetadata>> {
        self.by_name.iter().map(|(name, topic)| (name.clone(), Arc::clone(&topic.view))).collect()
    }

    /// The last known state of all topics and brokers.
    pub(super) fn topic_and_broker_states(&self) -> Observation {
        let topics = self.by_name.iter().map(|(name, topic)| (name.clone(), topic.state.clone())).collect();
        Observation { topics, brokers: self.brokers.clone() }
    }

    /// Whether the view of any topic changed since the last call.
    pub(super) fn take_view_changed(&mut self) -> bool {
        std::mem::take(&mut self.has_view_changed)
    }

    /// The topics whose hashes were recomputed or removed since the last call.
    pub(super) fn take_topics_with_recomputed_hash(&mut self) -> BTreeSet<Name> {
        std::mem::take(&mut self.topics_with_recomputed_hash)
    }

    /// Topics that have a replica on this broker.
    pub(super) fn topics_on_broker(&self, id: i32) -> impl Iterator<Item = &Name> {
        let has_replica = move |topic: &KnownTopic| {
            topic.state.iter().flat_map(|state| &state.partitions).any(|partition| partition.replicas.contains(&id))
        };
        self.by_name.iter().filter(move |(_, topic)| has_replica(topic)).map(|(name, _)| name)
    }

    /// Stores the newest metadata, and returns the changes. `named` lists the topics that may have changed; `None`
    /// means all.
    pub(super) fn update(&mut self, facts: &Snapshot, named: Option<&BTreeSet<Name>>) -> Vec<DetectedChange> {
        let before = self.brokers.clone();
        if let Some(cluster) = facts.cluster.as_ref().filter(|cluster| !cluster.brokers.is_empty()) {
            self.brokers.observe(broker_racks(cluster));
        }
        if named.is_none() {
            self.by_name.retain(|name, _| facts.topics.contains_key(name));
            self.has_view_changed = true;
            self.hashes.retain(|name| facts.topics.contains_key(name));
        }
        let topics = match named {
            Some(named) => named.iter().filter_map(|name| facts.topics.get_key_value(name)).collect::<Vec<_>>(),
            None => facts.topics.iter().collect(),
        };
        self.detect_changes(before, topics)
    }

    /// Returns the metadata changes that result after lagtop has corrected its guess about the racks or registration of
    /// offline brokers. `before` holds the brokers as they were before the correction.
    pub(super) fn changes_from_corrected_brokers(&mut self, before: Brokers) -> Vec<DetectedChange> {
        self.detect_changes(before, Vec::new())
    }

    fn detect_changes(&mut self, brokers: Brokers, topics: Vec<(&Name, &Topic)>) -> Vec<DetectedChange> {
        let mut before = Observation { topics: BTreeMap::new(), brokers };
        let mut after = Observation { topics: BTreeMap::new(), brokers: self.brokers.clone() };
        for (name, topic) in topics {
            let now = match (topic.presence, topic.id) {
                (Presence::Present, Some(id)) => Some(Arc::new(topic_state_of(id, topic))),
                (Presence::Gone, _) => None,
                (Presence::Denied, _) => {
                    self.topics_with_recomputed_hash.extend(self.by_name.remove(name).map(|_| name.clone()));
                    self.hashes.remove(name);
                    continue;
                }
                // What was known stays until the topic is read with its id.
                (Presence::Present | Presence::Unknown, _) => continue,
            };
            let known = self.by_name.get(name);
            if known.is_some_and(|known| known.state == now) {
                continue;
            }
            if let Some(known) = known {
                before.topics.insert(name.clone(), known.state.clone());
            }
            after.topics.insert(name.clone(), now);
        }
        let racks_changed = before.brokers != after.brokers;
        if racks_changed {
            self.has_view_changed = true;
            for (name, topic) in &self.by_name {
                if !after.topics.contains_key(name) {
                    before.topics.insert(name.clone(), topic.state.clone());
                    after.topics.insert(name.clone(), topic.state.clone());
                }
            }
        }
        if after.topics.is_empty() && !racks_changed {
            return Vec::new();
        }
        // The first brokers that lagtop sees are not a change.
        let first = before.brokers.is_empty();
        let mut found = changes(&before, &after);
        found.retain(|change| {
            !(first && matches!(change, Change::Broker { change: BrokerChange::Appeared { .. }, .. }))
        });
        let mut hashes = BTreeMap::new();
        for (name, state) in after.topics {
            let was = self.hashes.get(&name);
            self.store_topic(name.clone(), state);
            hashes.insert(name.clone(), was.unwrap_or(0)..self.hashes.get(&name).unwrap_or(0));
        }
        let with_hash = |change: Change| {
            let hash = match &change {
                Change::Topic { topic, .. } if change.effect() != Effect::KeepsHash => hashes.get(topic),
                _ => None,
            };
            DetectedChange { old_and_new_topic_hash: hash.map(|hash| (hash.start, hash.end)), change }
        };
        found.into_iter().map(with_hash).collect()
    }

    /// Stores the state of a topic, and computes its hash with the current racks.
    fn store_topic(&mut self, name: Name, state: Option<Arc<TopicState>>) {
        let was = self.hashes.get(&name);
        let known = self.by_name.remove(&name);
        let mut view = if let Some(state) = &state {
            let hash = Some(self.hashes.put(self.brokers.input(&name, state)));
            TopicMetadata { hash, ..describe(&name, state, &self.brokers) }
        } else {
            self.hashes.remove(&name);
            TopicMetadata { name: name.clone(), presence: Presence::Gone, ..TopicMetadata::default() }
        };
        view.changed = known.as_ref().and_then(|known| known.view.changed.clone());
        let previous_hash = if was == view.hash { known.and_then(|known| known.previous_hash) } else { was };
        self.topics_with_recomputed_hash.insert(name.clone());
        self.has_view_changed = true;
        self.by_name.insert(name, KnownTopic { state, view: Arc::new(view), previous_hash });
    }
}

/// Builds the view of an existing topic, with the racks of its replicas. The fields `hash` and `changed` stay empty.
pub(crate) fn describe(name: &Name, state: &TopicState, brokers: &Brokers) -> TopicMetadata {
    let certainty = brokers.certainty(state);
    let mut view = TopicMetadata {
        name: name.clone(),
        presence: Presence::Present,
        id: Some(state.id),
        partitions: state.partitions.len(),
        last_seen: certainty.last_seen,
        unknown: certainty.unknown,
        ..TopicMetadata::default()
    };
    let mut replicas_by_broker: BTreeMap<i32, usize> = BTreeMap::new();
    for (number, partition) in (0i32..).zip(&state.partitions) {
        for id in &partition.replicas {
            *replicas_by_broker.entry(*id).or_default() += 1;
        }
        let mut racks = partition.replicas.iter().map(|id| match brokers.rack(*id) {
            Rack::Known(rack) => rack,
            Rack::Unknown => None,
        });
        let first = racks.next().flatten();
        if partition.replicas.len() > 1 && first.is_some() && racks.all(|rack| rack == first) {
            view.one_rack.push(number);
        }
    }
    let mut racks: BTreeMap<Option<Name>, usize> = BTreeMap::new();
    for (id, replicas) in replicas_by_broker {
        let Some(broker) = brokers.get(id) else { continue };
        let rack = if broker.standing == BrokerState::Unregistered { None } else { broker.rack.clone() };
        *racks.entry(rack).or_default() += replicas;
        if broker.standing == BrokerState::Inferred {
            view.inferred.insert(id);
        }
    }
    view.racks = racks.into_iter().collect();
    view
}

/// The id and rack of each live broker. Brokers whose rack lagtop has not read yet are left out.
fn broker_racks(cluster: &Cluster) -> impl Iterator<Item = (i32, Option<Name>)> {
    cluster.brokers.iter().filter(|(_, broker)| !broker.rack_pending).map(|(id, broker)| (*id, broker.rack.clone()))
}

fn topic_state_of(id: Uuid, topic: &Topic) -> TopicState {
    let partition = |partition: &Partition| PartitionState {
        leader: partition.leader,
        replicas: partition.replicas.clone(),
        isr: partition.isr.clone(),
    };
    TopicState { id, partitions: topic.partitions.iter().map(partition).collect() }
}
