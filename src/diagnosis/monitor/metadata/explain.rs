//! Searches for the metadata that gives a stored group hash. Clients cannot see all of that metadata, so lagtop tries
//! values.

use std::collections::BTreeSet;

use super::group::GroupHashTracker;
use super::topics::KnownTopics;
use crate::diagnosis::view::Explanation;
use crate::metadata::brokers::BrokerState;
use crate::metadata::{Brokers, group_hash, topic_hash};
use crate::model::Name;

/// The most combinations of broker racks and registration states that lagtop tries in order to reproduce a group's
/// stored metadata hash.
const MAX_BROKER_STATE_COMBINATIONS_TRIED: usize = 256;

/// Why the metadata hash (KIP-1101) that the coordinator stored for a group differs from the one that lagtop computed.
pub(super) enum MismatchCause {
    /// These broker states give the stored hash: some brokers are unregistered, or have racks that lagtop never saw.
    Brokers(Brokers),
    Reason(Explanation),
}

/// Finds out why the coordinator's metadata hash (`stored`) differs from lagtop's. Recomputes the hash with other
/// broker states, and with one topic outdated or missing, until the hashes match.
pub(super) fn find_hash_mismatch_cause(memory: &GroupHashTracker, topics: &KnownTopics, stored: i64) -> MismatchCause {
    if let Some(brokers) = broker_states_matching_hash(memory, topics, stored) {
        return MismatchCause::Brokers(brokers);
    }
    let existing: Vec<(&Name, i64)> =
        memory.topics().iter().filter_map(|topic| Some((topic, topics.hashes.get(topic)?))).collect();
    let hash_with = |replaced: usize, hash: Option<i64>| {
        let hashes = existing
            .iter()
            .enumerate()
            .filter_map(|(index, (topic, known))| Some((*topic, if index == replaced { hash? } else { *known })));
        group_hash(hashes)
    };
    for (index, (topic, _)) in existing.iter().enumerate() {
        if topics.previous_hash(topic).is_some_and(|before| hash_with(index, Some(before)) == stored) {
            return MismatchCause::Reason(Explanation::Before((*topic).clone()));
        }
        if hash_with(index, None) == stored {
            return MismatchCause::Reason(Explanation::Without((*topic).clone()));
        }
    }
    MismatchCause::Reason(Explanation::None)
}

/// Guesses the racks and registration states of offline brokers so that the group's metadata hash equals `stored`, the
/// coordinator's hash. Returns `None` unless exactly one guess matches.
fn broker_states_matching_hash(memory: &GroupHashTracker, topics: &KnownTopics, stored: i64) -> Option<Brokers> {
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
        if more.len() > MAX_BROKER_STATE_COMBINATIONS_TRIED {
            return None;
        }
        tried = more;
    }
    let gives_stored_hash = |brokers: &Brokers| {
        let hashes = states.iter().map(|(topic, state)| (*topic, topic_hash(&brokers.input(topic, state))));
        group_hash(hashes) == stored
    };
    let mut matching = tried.into_iter().filter(gives_stored_hash);
    let one = matching.next()?;
    matching.next().is_none().then_some(one)
}
