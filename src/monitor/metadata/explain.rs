//! The search for the input behind a stored group hash. Clients do not see all of that input, so lagtop tries values.

use std::collections::BTreeSet;

use super::group::Memory;
use super::topics::Topics;
use crate::metadata::brokers::BrokerState;
use crate::metadata::{Brokers, group_hash, topic_hash};
use crate::model::Name;
use crate::view::metadata::Explanation;

/// The most combinations of broker states to try.
const MOST: usize = 256;

/// The result of the search.
pub(super) enum Found {
    /// Some brokers differ from what clients can see: they are unregistered, or have racks that were never seen.
    Brokers(Brokers),
    Reason(Explanation),
}

/// The explanation for the hash `stored` of this group.
pub(super) fn explain(memory: &Memory, topics: &Topics, stored: i64) -> Found {
    if let Some(brokers) = brokers(memory, topics, stored) {
        return Found::Brokers(brokers);
    }
    let existing: Vec<(&Name, i64)> =
        memory.topics().iter().filter_map(|topic| Some((topic, topics.hashes.get(topic)?))).collect();
    let with = |other: usize, hash: Option<i64>| {
        let hashes = existing
            .iter()
            .enumerate()
            .filter_map(|(place, (topic, known))| Some((*topic, if place == other { hash? } else { *known })));
        group_hash(hashes)
    };
    for (place, (topic, _)) in existing.iter().enumerate() {
        if topics.before(topic).is_some_and(|before| with(place, Some(before)) == stored) {
            return Found::Reason(Explanation::Before((*topic).clone()));
        }
        if with(place, None) == stored {
            return Found::Reason(Explanation::Without((*topic).clone()));
        }
    }
    Found::Reason(Explanation::None)
}

/// The broker states that give the stored hash; `None` if no combination does, or more than one.
fn brokers(memory: &Memory, topics: &Topics, stored: i64) -> Option<Brokers> {
    let states = memory.topics().iter().filter_map(|topic| Some((topic, topics.state(topic)?)));
    let states: Vec<_> = states.collect();
    let replicas = || states.iter().flat_map(|(_, state)| &state.partitions).flat_map(|partition| &partition.replicas);
    let unseen: BTreeSet<i32> = replicas()
        .copied()
        .filter(|id| {
            topics
                .brokers
                .get(*id)
                .is_none_or(|broker| broker.standing == BrokerState::LastSeen && broker.rack.is_some())
        })
        .collect();
    if unseen.is_empty() {
        return None;
    }
    // Try each known broker as last seen and as unregistered. Try each unknown one with every rack and with none.
    let mut tried = vec![topics.brokers.clone()];
    for id in unseen {
        let mut more = Vec::new();
        for brokers in &tried {
            let racks: Vec<Name> = brokers.racks().cloned().collect();
            match brokers.get(id) {
                Some(_) => {
                    more.push(brokers.clone());
                    let mut gone = brokers.clone();
                    gone.unregister(id);
                    more.push(gone);
                }
                None => {
                    for rack in racks.into_iter().map(Some).chain([None]) {
                        let mut guess = brokers.clone();
                        guess.infer(id, rack);
                        more.push(guess);
                    }
                }
            }
        }
        if more.len() > MOST {
            return None;
        }
        tried = more;
    }
    let makes_it = |brokers: &Brokers| {
        let hashes = states.iter().map(|(topic, state)| (*topic, topic_hash(&brokers.input(topic, state))));
        group_hash(hashes) == stored
    };
    let mut right = tried.into_iter().filter(makes_it);
    let one = right.next()?;
    right.next().is_none().then_some(one)
}
