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
// | `background_writer` | writes to a terminal without waiting for it | nobody |
// | `assign` | the assignors, plan metrics, moves (pure) | model |
// | `metadata` | topic hash, group hash, metadata changes (pure) | model |
// | `tuning` | the main numbers of the stages (pure) | nobody |
// | `rank` | `Verdict` and `Severity` (pure) | nobody |
// | `rebalances` | stage: who came and went, and who is idle? (pure) | assign, model, tuning |
// | `evidence` | stage: what do the offsets show? (pure) | assign, model, rank, tuning, the stages above |
// | `verdict` | stage: what do the rules find, and which incidents are open? (pure) | model, rank, tuning, the stages above |
// | `view` | stage: what does a screen get to see? (pure) | assign, metadata, model, rank, the stages above |
// | `assessment` | stage: how bad is it? (pure) | assign, model, rank, tuning, the stages above |
// | `plan` | stage: what would help? (pure) | assign, model, rank, tuning, the stages above |
// | `cause` | stage: why, and what is the next step? (pure) | assign, model, rank, tuning, the stages above |
// | `monitor` | folds frames into a view, and calls the stages (pure) | assign, frame, metadata, model, rank, tuning, the stages above |
// | `kafka` | the Kafka clients; the only module with `unsafe` | model, text_file |
// | `collector` | schedules Kafka calls, writes frames | clock, frame, kafka, model |
// | `recording` | recordings: frames in files, compressed | frame, model, set_aside |
// | `playback` | goes back and forth in time | frame, model, monitor, rank, recording, the stages above |
// | `source` | the sources of frames: a live collector, a recording | clock, frame, model, recording |
// | `source::demo` | frames of a simulated cluster | assign, collector, frame, kafka, metadata, model, source |
// | `state_file` | keeps what a monitor has learned across restarts | clock, model, monitor, set_aside, text_file, the stages above |
// | `look` | themes, characters, text that fits | model, text_file |
// | `wording` | the sentences of screens and reports (pure) | assign, look, metadata, model, monitor, rank, tuning, the stages above |
// | `table` | the columns of screens and reports (pure) | look, model, rank, tuning, wording, the stages above |
// | `tui` | screens | assign, background_writer, clock, frame, journal, look, metadata, model, monitor, playback, rank, recording, source, state_file, table, tuning, wording, the stages above |
// | `report` | table, JSON, reviews | assign, frame, look, metadata, model, monitor, playback, rank, source, table, tuning, wording, the stages above |
// | `alerting` | check, metrics, exporter, event stream | clock, frame, metadata, model, monitor, playback, rank, source, state_file, tuning, the stages above |
// | `cli` | the command line and the configuration file | all |
// | `generated_docs` | for tests: writes the generated parts of the manual | nobody |
// | `released` | what only programs written against a release need; others only re-export it | all |
//
// tests/offline/arrows.rs compares this table with the `use crate::` lines. Pure modules have no clock, environment,
// randomness or I/O: time is an argument. Two files may name later stages, because their released types hold what those
// find: view/group.rs and rebalances/event.rs.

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
mod assessment;
pub mod assign;
mod background_writer;
mod cause;
#[doc(hidden)]
pub mod cli;
#[doc(hidden)]
pub mod clock;
#[doc(hidden)]
pub mod collector;
mod evidence;
#[doc(hidden)]
pub mod frame;
#[cfg(test)]
mod generated_docs;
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
mod plan;
#[doc(hidden)]
pub mod playback;
mod rank;
mod rebalances;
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
mod tuning;
mod verdict;
mod view;
mod wording;

#[doc(hidden)]
pub use released::health;
