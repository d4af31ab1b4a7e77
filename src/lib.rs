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
//! The other modules make up the program. They are hidden here, but their released paths keep working.

// The map of the code. Data flows one way: kafka → collector → frames → source → monitor → tui | report.
//
// | module | what it holds | may use |
// | --- | --- | --- |
// | `model` | the facts as observed, plain data (pure) | nobody |
// | `frame` | the stream's format: reading, writing, versions (pure) | model |
// | `journal` | lagtop's own warnings, for the dashboard | model |
// | `clock` | the clock that measures how old facts are | model |
// | `text_file` | reads text files, with a size limit | nobody |
// | `set_aside` | renames a file that is in the way | nobody |
// | `assign` | the assignors, plan metrics, moves (pure) | model |
// | `metadata` | topic hash, group hash, metadata changes (pure) | model |
// | `health` | lag states, rates, verdicts, rebalances (pure) | assign, metadata, model |
// | `kafka` | the Kafka clients; the only module with `unsafe` | model, text_file |
// | `collector` | schedules Kafka calls, writes frames | clock, frame, kafka, model |
// | `recording` | recordings: frames in files, compressed | frame, model, set_aside |
// | `playback` | goes back and forth in time | frame, health, model, monitor, recording |
// | `source` | the sources of frames: a live collector, a recording | clock, frame, model, recording |
// | `source::demo` | frames of a simulated cluster | assign, collector, frame, kafka, metadata, model, source |
// | `monitor` | folds frames into a view (pure) | assign, frame, health, metadata, model |
// | `state_file` | keeps what a monitor has learned across restarts | clock, health, model, monitor, set_aside, text_file |
// | `look` | themes, characters, text that fits | model, text_file |
// | `wording` | the sentences of screens and reports (pure) | assign, health, look, metadata, model, monitor |
// | `table` | the columns of screens and reports (pure) | health, look, model, monitor, wording |
// | `tui` | screens | assign, clock, frame, health, journal, look, model, monitor, playback, recording, source, state_file, table, wording |
// | `report` | table, JSON, reviews | assign, frame, health, look, metadata, model, monitor, playback, source, table, wording |
// | `alerting` | check, metrics, exporter, event stream | clock, frame, health, metadata, model, monitor, playback, source, state_file |
// | `cli` | the command line and the configuration file | all |
// | `released` | what only programs written against a release need; others only re-export it | all |
//
// tests/offline/arrows.rs compares this table with the `use crate::` lines. Pure modules have no clock, environment,
// randomness or I/O: time is an argument.

// The simulator of tests/offline also drives private parts, and calls the library by its name.
#[cfg(test)]
extern crate self as lagtop;
#[cfg(test)]
#[path = "../tests/offline/diagnosis"]
#[allow(dead_code, unused_imports)]
mod diagnosis {
    pub(crate) mod simulator;
}

mod alerting;
pub mod assign;
#[doc(hidden)]
pub mod cli;
#[doc(hidden)]
pub mod clock;
#[doc(hidden)]
pub mod collector;
#[doc(hidden)]
pub mod frame;
#[doc(hidden)]
pub mod health;
#[doc(hidden)]
pub mod journal;
#[doc(hidden)]
pub mod kafka;
mod look;
pub mod metadata;
#[doc(hidden)]
pub mod model;
#[doc(hidden)]
pub mod monitor;
#[doc(hidden)]
pub mod playback;
#[doc(hidden)]
pub mod recording;
mod released;
#[doc(hidden)]
pub mod report;
mod set_aside;
#[doc(hidden)]
pub mod source;
mod state_file;
mod table;
mod text_file;
#[doc(hidden)]
pub mod tui;
mod wording;
