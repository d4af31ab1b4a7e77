//! The topics and brokers of the metadata watch: their last known state, their hashes, and what changed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use uuid::Uuid;

use crate::metadata::brokers::{BrokerState, Rack};
use crate::metadata::changes::{BrokerChange, Change, Effect, Observation, PartitionState, TopicState, changes};
use crate::metadata::{Brokers, TopicHashes};
use crate::model::{Cluster, Name, Partition, Presence, Snapshot, Topic};
use crate::view::metadata::{MetadataChange, TopicMetadata};

/// The last known topics and brokers.
#[derive(Debug, Clone, Default)]
pub(super) struct Topics {
    pub brokers: Brokers,
    pub hashes: TopicHashes,
    /// Whether the names are pseudonyms.
    pub pseudonyms: bool,
    watched: BTreeMap<Name, Watched>,
    /// Topics that are new or changed, or whose racks changed, since `take_redone` was last called.
    redone: BTreeSet<Name>,
    /// Whether the view of any topic changed since `take_other` was last called.
    other: bool,
}

#[derive(Debug, Clone)]
struct Watched {
    /// `None` if there is no such topic.
    state: Option<Arc<TopicState>>,
    view: Arc<TopicMetadata>,
    /// The hash before its last change.
    before: Option<i64>,
}

/// A change, with the hash of its topic before and after.
pub(super) struct Found {
    pub change: Change,
    pub hash: Option<(i64, i64)>,
}

impl Topics {
    pub(super) fn view(&self, topic: &Name) -> Option<&Arc<TopicMetadata>> {
        self.watched.get(topic).map(|topic| &topic.view)
    }

    /// The topic's hash before its last change.
    pub(super) fn before(&self, topic: &Name) -> Option<i64> {
        self.watched.get(topic)?.before
    }

    pub(super) fn state(&self, topic: &Name) -> Option<&TopicState> {
        self.watched.get(topic)?.state.as_deref()
    }

    /// Remembers the newest change that would change a topic's hash.
    pub(super) fn changed(&mut self, topic: &Name, change: &Arc<MetadataChange>) {
        if let Some(watched) = self.watched.get_mut(topic) {
            Arc::make_mut(&mut watched.view).changed = Some(Arc::clone(change));
            self.other = true;
        }
    }

    pub(super) fn all(&self) -> BTreeMap<Name, Arc<TopicMetadata>> {
        self.watched.iter().map(|(name, topic)| (name.clone(), Arc::clone(&topic.view))).collect()
    }

    /// The topics and brokers as they are known now.
    pub(super) fn observed(&self) -> Observation {
        let topics = self.watched.iter().map(|(name, topic)| (name.clone(), topic.state.clone())).collect();
        Observation { topics, brokers: self.brokers.clone() }
    }

    /// Whether the view of any topic changed since the last call.
    pub(super) fn take_other(&mut self) -> bool {
        std::mem::take(&mut self.other)
    }

    /// Topics that are new or changed, or whose racks changed, since the last call.
    pub(super) fn take_redone(&mut self) -> BTreeSet<Name> {
        std::mem::take(&mut self.redone)
    }

    /// Topics that have a replica on this broker.
    pub(super) fn on_broker(&self, id: i32) -> impl Iterator<Item = &Name> {
        let has = move |topic: &Watched| {
            topic.state.iter().flat_map(|state| &state.partitions).any(|partition| partition.replicas.contains(&id))
        };
        self.watched.iter().filter(move |(_, topic)| has(topic)).map(|(name, _)| name)
    }

    /// Takes in the newest facts. `named` has the topics that may have changed; `None` means any.
    pub(super) fn look(&mut self, facts: &Snapshot, named: Option<&BTreeSet<Name>>) -> Vec<Found> {
        let before = self.brokers.clone();
        if let Some(cluster) = facts.cluster.as_ref().filter(|cluster| !cluster.brokers.is_empty()) {
            self.brokers.observe(racks(cluster));
        }
        if named.is_none() {
            self.watched.retain(|name, _| facts.topics.contains_key(name));
            self.other = true;
            self.hashes.retain(|name| facts.topics.contains_key(name));
        }
        let news = match named {
            Some(named) => named.iter().filter_map(|name| facts.topics.get_key_value(name)).collect::<Vec<_>>(),
            None => facts.topics.iter().collect(),
        };
        self.compare(before, news)
    }

    /// Compares again after lagtop corrected what it knows about brokers. `before` is what it knew.
    pub(super) fn recheck(&mut self, before: Brokers) -> Vec<Found> {
        self.compare(before, Vec::new())
    }

    fn compare(&mut self, brokers: Brokers, news: Vec<(&Name, &Topic)>) -> Vec<Found> {
        let mut before = Observation { topics: BTreeMap::new(), brokers };
        let mut after = Observation { topics: BTreeMap::new(), brokers: self.brokers.clone() };
        for (name, topic) in news {
            let now = match (topic.presence, topic.id) {
                (Presence::Present, Some(id)) => Some(Arc::new(state_of(id, topic))),
                (Presence::Gone, _) => None,
                (Presence::Denied, _) => {
                    self.redone.extend(self.watched.remove(name).map(|_| name.clone()));
                    self.hashes.remove(name);
                    continue;
                }
                // What was known stays until the topic is read with its id.
                (Presence::Present | Presence::Unknown, _) => continue,
            };
            let known = self.watched.get(name);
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
            self.other = true;
            for (name, topic) in &self.watched {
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
            self.put(name.clone(), state);
            hashes.insert(name.clone(), was.unwrap_or(0)..self.hashes.get(&name).unwrap_or(0));
        }
        let with_hash = |change: Change| {
            let hash = match &change {
                Change::Topic { topic, .. } if change.effect() != Effect::KeepsHash => hashes.get(topic),
                _ => None,
            };
            Found { hash: hash.map(|hash| (hash.start, hash.end)), change }
        };
        found.into_iter().map(with_hash).collect()
    }

    /// Stores the state of a topic, and computes its hash with the current racks.
    fn put(&mut self, name: Name, state: Option<Arc<TopicState>>) {
        let was = self.hashes.get(&name);
        let known = self.watched.remove(&name);
        let mut view = if let Some(state) = &state {
            let hash = Some(self.hashes.put(self.brokers.input(&name, state)));
            TopicMetadata { hash, ..describe(&name, state, &self.brokers) }
        } else {
            self.hashes.remove(&name);
            TopicMetadata { name: name.clone(), presence: Presence::Gone, ..TopicMetadata::default() }
        };
        view.changed = known.as_ref().and_then(|known| known.view.changed.clone());
        let before = if was == view.hash { known.and_then(|known| known.before) } else { was };
        self.redone.insert(name.clone());
        self.other = true;
        self.watched.insert(name, Watched { state, view: Arc::new(view), before });
    }

    /// The memory that topics take, in bytes. Used to measure the watch.
    pub(super) fn heap_size(&self) -> usize {
        let partition = |partition: &PartitionState| {
            size_of::<PartitionState>() + size_of::<i32>() * (partition.replicas.capacity() + partition.isr.capacity())
        };
        let topic = |topic: &Watched| {
            let states = topic.state.iter().flat_map(|state| &state.partitions).map(partition).sum::<usize>();
            states + size_of::<Watched>() + size_of::<TopicMetadata>() + size_of::<i32>() * topic.view.one_rack.len()
        };
        self.hashes.heap_size() + self.watched.values().map(topic).sum::<usize>()
    }
}

/// A topic that exists, and where its replicas are. Its hash and its changes are not set.
pub fn describe(name: &Name, state: &TopicState, brokers: &Brokers) -> TopicMetadata {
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
    let mut on: BTreeMap<i32, usize> = BTreeMap::new();
    for (number, partition) in (0i32..).zip(&state.partitions) {
        for id in &partition.replicas {
            *on.entry(*id).or_default() += 1;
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
    for (id, replicas) in on {
        let Some(broker) = brokers.get(id) else { continue };
        let rack = broker.rack.clone().filter(|_| broker.standing != BrokerState::Unregistered);
        *racks.entry(rack).or_default() += replicas;
        if broker.standing == BrokerState::Inferred {
            view.inferred.insert(id);
        }
    }
    view.racks = racks.into_iter().collect();
    view
}

/// The racks of the brokers that clients see, without brokers whose rack was not read yet.
fn racks(cluster: &Cluster) -> impl Iterator<Item = (i32, Option<Name>)> {
    cluster.brokers.iter().filter(|(_, broker)| !broker.rack_pending).map(|(id, broker)| (*id, broker.rack.clone()))
}

fn state_of(id: Uuid, topic: &Topic) -> TopicState {
    let partition =
        |it: &Partition| PartitionState { leader: it.leader, replicas: it.replicas.clone(), isr: it.isr.clone() };
    TopicState { id, partitions: topic.partitions.iter().map(partition).collect() }
}
