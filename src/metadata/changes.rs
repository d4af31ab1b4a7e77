//! What changed between two observations of topics and brokers, and how each change affects the topic hash (KIP-1101).
//!
//! An effect is what a change *would* do, not what happened: only the coordinator log shows whether a group got a new
//! epoch. A client cannot see everything (see [`Brokers`]), so some effects are unconfirmed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use uuid::Uuid;

use super::brokers::{BrokerState, Brokers, Rack};
use crate::model::Name;

/// A topic as observed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TopicState {
    pub id: Uuid,
    /// The partitions, by number.
    pub partitions: Vec<PartitionState>,
}

/// A partition as observed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PartitionState {
    /// The broker id of the leader, or `None` if there is none.
    pub leader: Option<i32>,
    /// Broker ids in the order of the assignment.
    pub replicas: Vec<i32>,
    /// The broker ids of the in-sync replicas, in any order.
    pub isr: Vec<i32>,
}

/// What was known at one time.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Observation {
    /// The topics by name. `None` means that the topic does not exist. If lagtop could not ask for a topic, the topic
    /// is missing here, and no changes are reported for it.
    pub topics: BTreeMap<Name, Option<Arc<TopicState>>>,
    pub brokers: Brokers,
}

/// A change of a topic or of a broker.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Change {
    Topic { topic: Name, change: TopicChange },
    Broker { id: i32, change: BrokerChange },
}

/// A change of one topic. Partitions that changed in the same way are one change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TopicChange {
    Created {
        id: Uuid,
        partitions: usize,
    },
    Deleted {
        id: Uuid,
    },
    /// The topic was deleted and created again between the observations.
    Recreated {
        from: Uuid,
        to: Uuid,
    },
    /// The number of partitions changed. Kafka only ever adds partitions.
    Partitions {
        from: usize,
        to: usize,
    },
    /// The racks of replicas changed, for all of these causes.
    Racks {
        causes: BTreeSet<RackCause>,
        partitions: Vec<RackDiff>,
    },
    /// Replicas moved to brokers in the same racks.
    MovedWithinRacks {
        partitions: Vec<i32>,
    },
    /// The same replicas have another order, and so another preferred leader.
    ReplicaOrder {
        partitions: Vec<i32>,
    },
    /// Partitions have another leader, lost theirs, or have one again.
    Leader {
        partitions: Vec<LeaderDiff>,
    },
    /// In-sync replicas joined or left.
    InSync {
        partitions: Vec<i32>,
    },
}

/// The leader of one partition before and after.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LeaderDiff {
    pub partition: i32,
    pub from: Option<i32>,
    pub to: Option<i32>,
}

/// Why the racks of a partition's replicas changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RackCause {
    /// Replicas moved to other brokers.
    Reassigned,
    /// The broker was restarted with another `broker.rack`.
    BrokerRack {
        broker: i32,
    },
    Unregistered {
        broker: i32,
    },
    /// A broker that had been unregistered is back.
    Registered {
        broker: i32,
    },
}

/// The rack multiset of one partition before and after, both sorted and without unknown racks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RackDiff {
    pub partition: i32,
    pub from: Vec<Name>,
    pub to: Vec<Name>,
    /// Whether one of the racks was never seen.
    pub unconfirmed: bool,
}

/// A change of one broker.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BrokerChange {
    /// The broker was seen for the first time.
    Appeared {
        rack: Option<Name>,
    },
    /// Clients no longer see the broker. It is still registered, so its rack counts.
    Stopped {
        rack: Option<Name>,
    },
    /// The broker is back with the same rack.
    Started {
        rack: Option<Name>,
    },
    /// The broker is back with another rack.
    Rack {
        from: Option<Name>,
        to: Option<Name>,
    },
    Unregistered {
        rack: Option<Name>,
    },
    /// The broker is back after it had been unregistered.
    Registered {
        rack: Option<Name>,
    },
}

/// How a change affects the hash of a topic, and so the consumer, share and streams groups that subscribe to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    /// The hashed bytes change. This would start a new group epoch.
    ChangesHash,
    KeepsHash,
    /// The effect depends on a rack that was never seen.
    Unconfirmed,
    /// The broker's change affects the hash of the topics with replicas there. Each of them has its own change.
    ByTopic,
}

impl Change {
    pub fn effect(&self) -> Effect {
        match self {
            Self::Topic { change, .. } => change.effect(),
            Self::Broker { change, .. } => change.effect(),
        }
    }
}

impl TopicChange {
    /// Whether the number of partitions changes. Only this makes every client of a classic group rejoin.
    pub fn changes_count(&self) -> bool {
        matches!(self, Self::Created { .. } | Self::Deleted { .. } | Self::Recreated { .. } | Self::Partitions { .. })
    }

    pub fn effect(&self) -> Effect {
        match self {
            Self::Created { .. } | Self::Deleted { .. } | Self::Recreated { .. } | Self::Partitions { .. } => {
                Effect::ChangesHash
            }
            Self::Racks { partitions, .. } if partitions.iter().all(|p| p.unconfirmed) => Effect::Unconfirmed,
            Self::Racks { .. } => Effect::ChangesHash,
            Self::MovedWithinRacks { .. } | Self::ReplicaOrder { .. } | Self::Leader { .. } | Self::InSync { .. } => {
                Effect::KeepsHash
            }
        }
    }
}

impl BrokerChange {
    pub fn effect(&self) -> Effect {
        match self {
            Self::Appeared { .. } | Self::Stopped { .. } | Self::Started { .. } => Effect::KeepsHash,
            Self::Rack { .. } | Self::Unregistered { .. } | Self::Registered { .. } => Effect::ByTopic,
        }
    }
}

/// All changes from one observation to a later one, first brokers by id, then topics by name.
pub fn changes(before: &Observation, after: &Observation) -> Vec<Change> {
    let brokers = after.brokers.iter().filter_map(|(id, _)| {
        let change = broker_change(id, &before.brokers, &after.brokers)?;
        Some(Change::Broker { id, change })
    });
    let topics = after.topics.iter().flat_map(|(topic, now)| {
        let changes = match (before.topics.get(topic), now) {
            (None, _) | (Some(None), None) => Vec::new(),
            (Some(None), Some(now)) => vec![TopicChange::Created { id: now.id, partitions: now.partitions.len() }],
            (Some(Some(was)), None) => vec![TopicChange::Deleted { id: was.id }],
            (Some(Some(was)), Some(now)) if was.id != now.id => {
                vec![TopicChange::Recreated { from: was.id, to: now.id }]
            }
            (Some(Some(was)), Some(now)) => topic_changes(was, now, before, after),
        };
        changes.into_iter().map(|change| Change::Topic { topic: topic.clone(), change })
    });
    brokers.chain(topics).collect()
}

fn broker_change(id: i32, before: &Brokers, after: &Brokers) -> Option<BrokerChange> {
    let now = after.get(id)?;
    let rack = now.rack.clone();
    let Some(was) = before.get(id) else {
        return (now.standing == BrokerState::Up).then_some(BrokerChange::Appeared { rack });
    };
    match (was.standing, now.standing) {
        (BrokerState::Unregistered, BrokerState::Up) => Some(BrokerChange::Registered { rack }),
        (BrokerState::Up | BrokerState::LastSeen | BrokerState::Inferred, BrokerState::Unregistered) => {
            Some(BrokerChange::Unregistered { rack })
        }
        (_, BrokerState::Up) if was.rack != now.rack => Some(BrokerChange::Rack { from: was.rack.clone(), to: rack }),
        (BrokerState::LastSeen | BrokerState::Inferred, BrokerState::Up) => Some(BrokerChange::Started { rack }),
        (BrokerState::Up, BrokerState::LastSeen) => Some(BrokerChange::Stopped { rack }),
        _ => None,
    }
}

/// The changes of a topic that was not created again.
fn topic_changes(was: &TopicState, now: &TopicState, before: &Observation, after: &Observation) -> Vec<TopicChange> {
    let mut racks: BTreeMap<BTreeSet<RackCause>, Vec<RackDiff>> = BTreeMap::new();
    let [mut within, mut order, mut in_sync] = [const { Vec::new() }; 3];
    let mut leader = Vec::new();
    for (partition, (was, now)) in (0i32..).zip(was.partitions.iter().zip(&now.partitions)) {
        if was.leader != now.leader {
            leader.push(LeaderDiff { partition, from: was.leader, to: now.leader });
        }
        if sorted(&was.isr) != sorted(&now.isr) {
            in_sync.push(partition);
        }
        let moved = sorted(&was.replicas) != sorted(&now.replicas);
        if !moved && was.replicas != now.replicas {
            order.push(partition);
        }
        if let Some((causes, diff)) = rack_change(partition, was, now, &before.brokers, &after.brokers) {
            racks.entry(causes).or_default().push(diff);
        } else if moved {
            within.push(partition);
        }
    }
    let mut changes = Vec::new();
    let (from, to) = (was.partitions.len(), now.partitions.len());
    if from != to {
        changes.push(TopicChange::Partitions { from, to });
    }
    changes.extend(racks.into_iter().map(|(causes, partitions)| TopicChange::Racks { causes, partitions }));
    let mut keep = |some: bool, change| changes.extend(some.then_some(change));
    keep(!within.is_empty(), TopicChange::MovedWithinRacks { partitions: within });
    keep(!order.is_empty(), TopicChange::ReplicaOrder { partitions: order });
    keep(!leader.is_empty(), TopicChange::Leader { partitions: leader });
    keep(!in_sync.is_empty(), TopicChange::InSync { partitions: in_sync });
    changes
}

fn sorted(ids: &[i32]) -> Vec<i32> {
    let mut ids = ids.to_vec();
    ids.sort_unstable();
    ids
}

/// The difference of the rack multisets of a partition, if there is one, and why.
fn rack_change(
    partition: i32,
    was: &PartitionState,
    now: &PartitionState,
    before: &Brokers,
    after: &Brokers,
) -> Option<(BTreeSet<RackCause>, RackDiff)> {
    let from = Multiset::of(&was.replicas, before, after);
    let to = Multiset::of(&now.replicas, after, before);
    if from == to {
        return None;
    }
    let mut causes = BTreeSet::new();
    // Compare as if only the replicas had moved.
    if Multiset::of(&now.replicas, before, after) != from {
        causes.insert(RackCause::Reassigned);
    }
    for &broker in &now.replicas {
        match broker_change(broker, before, after) {
            Some(BrokerChange::Rack { .. }) => causes.insert(RackCause::BrokerRack { broker }),
            Some(BrokerChange::Unregistered { rack: Some(_) }) => causes.insert(RackCause::Unregistered { broker }),
            Some(BrokerChange::Registered { rack: Some(_) }) => causes.insert(RackCause::Registered { broker }),
            _ => false,
        };
    }
    let unconfirmed = !from.unknown.is_empty() || !to.unknown.is_empty();
    let names = |racks: Vec<&Name>| racks.into_iter().cloned().collect();
    Some((causes, RackDiff { partition, from: names(from.racks), to: names(to.racks), unconfirmed }))
}

/// The sorted racks of replicas, and the brokers among them whose rack was never seen.
#[derive(PartialEq, Eq)]
struct Multiset<'a> {
    racks: Vec<&'a Name>,
    unknown: Vec<i32>,
}

impl<'a> Multiset<'a> {
    /// Looks up the racks. If a rack is unknown in `brokers`, it comes from the `other` observation, since
    /// learning a rack is not a change.
    fn of(replicas: &[i32], brokers: &'a Brokers, other: &'a Brokers) -> Self {
        let (mut racks, mut unknown) = (Vec::new(), Vec::new());
        for &id in replicas {
            match (brokers.rack(id), other.rack(id)) {
                (Rack::Known(rack), _) | (Rack::Unknown, Rack::Known(rack)) => racks.extend(rack),
                (Rack::Unknown, Rack::Unknown) => unknown.push(id),
            }
        }
        racks.sort_by(|a, b| a.cmp_utf16(b));
        unknown.sort_unstable();
        Self { racks, unknown }
    }
}

#[cfg(test)]
mod tests;
