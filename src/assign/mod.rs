//! The assignors: pure functions from a group as it is to a possible assignment, with its cost.
//!
//! Each assignor has its own file. [`Assignor`] lists them all. They read a [`GroupInput`] and return an
//! [`Assignment`]. [`metrics`] and [`moves`] rate an assignment, and [`what_if`] changes the group first. There
//! is no clock, environment, randomness or I/O here. There is also no estimate of how fast members consume:
//! `by_rate` is given the rates, and the drain forecast is in `diagnosis`.
//!
//! Names appear only where Java sorts by them. Everything else uses indexes: a member is its index in
//! [`GroupInput::members`], and a topic its index in [`GroupInput::topics`].

pub mod assignment;
pub mod assignor;
pub(crate) mod by_rate;
pub(crate) mod client;
pub(crate) mod client_model;
pub mod cooperative_sticky;
mod coordinator;
#[cfg(test)]
mod dice;
mod flat;
pub mod input;
pub mod java_hash;
pub mod lag_balanced;
pub mod lag_based;
pub mod metrics;
pub mod moves;
pub(crate) mod program;
pub mod range;
pub mod roundrobin;
pub mod server_range;
pub mod share_simple;
pub mod sticky;
pub(crate) mod switch;
pub mod uniform;
pub mod uniform_heterogeneous;
pub mod what_if;

pub use assignment::Assignment;
pub use assignor::{AssignError, Assignor, Protocol};
pub use input::{FormerMember, GroupInput, MemberInput, TopicInput, TopicPartition};
