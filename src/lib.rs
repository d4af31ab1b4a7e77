//! Kafka's partition assignors and its metadata hash, as pure functions. They are the core of `lagtop`, a `top` for
//! consumer groups, and are tested against the output of Kafka's own classes.
//!
//! # Compare assignors
//!
//! [`assign`] has the client-side and server-side assignors, and one that balances lag.
//!
//! ```
//! use lagtop::assign::{Assignor, GroupInput, MemberInput, TopicInput, metrics::Metrics};
//!
//! let member = |id: &str| MemberInput { id: id.into(), topics: vec![0], ..MemberInput::default() };
//! let lags = vec![900, 800, 10, 20];
//! let orders = TopicInput { name: "orders".into(), partitions: Some(4), lags, ..TopicInput::default() };
//! let group = GroupInput { members: vec![member("a"), member("b")], topics: vec![orders], ..GroupInput::default() };
//!
//! let range = Assignor::Range.assign(&group)?;
//! let balanced = Assignor::LagBalanced.assign(&group)?;
//! assert_eq!(Metrics::of(&group, &range).largest_lag, 1700);
//! assert_eq!(Metrics::of(&group, &balanced).largest_lag, 910);
//! # Ok::<(), lagtop::assign::AssignError>(())
//! ```
//!
//! # Predict a rebalance
//!
//! [`metadata`] computes the hash of KIP-1101. The coordinator rebalances a group when its hash changes.
//!
//! ```
//! use lagtop::metadata::{TopicInput, group_hash, topic_hash};
//!
//! // A topic with one partition, whose replicas are in these racks.
//! let hash = |racks: [&str; 2]| {
//!     let topic = TopicInput::new(uuid::Uuid::from_u128(7), "orders".into(), [racks.map(Some)]);
//!     group_hash([(topic.name(), topic_hash(&topic))])
//! };
//! assert_eq!(hash(["east", "west"]), hash(["west", "east"]));
//! assert_ne!(hash(["east", "west"]), hash(["east", "north"]));
//! ```
//!
//! Later releases keep what this documentation shows. The rest of the crate is the program, and can change in any
//! release.

// Data flows one way: input → diagnosis → output. Each wing's mod.rs says what goes in and what comes out, and
// docs/ARCHITECTURE.md has the whole picture.
pub mod assign;
mod cli;
mod diagnosis;
mod input;
#[doc(hidden)]
pub mod internal;
pub mod metadata;
// Only `Name` and `GroupKind` are public here, because the signatures of the library name them.
#[doc(hidden)]
pub mod model;
mod output;
mod session;
mod support;

// The simulator of tests/offline also drives private parts, and calls the library by its name.
#[cfg(test)]
extern crate self as lagtop;
#[cfg(test)]
#[path = "../tests/offline/diagnosis"]
#[allow(dead_code, unused_imports)]
mod offline_tests {
    pub(crate) mod simulator;
}
