//! What makes Kafka's group coordinator start a rebalance when topics or racks change (KIP-1101). This module
//! computes the topic hash and the group hash. It also finds the metadata changes between two observations, and
//! how each affects the hash.
//!
//! [`what_if`] says what a change would do before it is made.
//!
//! The code is pure. Only groups of the consumer (KIP-848), share and streams protocols have the hash. For classic
//! groups the clients decide, and that is not covered here. `docs/reference/metadata-hash.md` has the costs.

pub mod brokers;
mod cache;
pub mod changes;
pub mod cost;
pub mod edit;
mod hash;
mod input;
pub mod what_if;
mod words;

use crate::model::GroupKind;

pub use brokers::Brokers;
pub use cache::TopicHashes;
pub use hash::{group_hash, topic_hash};
pub use input::TopicInput;

/// Whether groups of this kind have a hash; `None` if the kind is not known.
pub fn has_hash(kind: &GroupKind) -> Option<bool> {
    match kind {
        GroupKind::Consumer | GroupKind::Share | GroupKind::Streams | GroupKind::ShareOrStreams => Some(true),
        GroupKind::Classic | GroupKind::Other(_) => Some(false),
        GroupKind::Unknown => None,
    }
}
