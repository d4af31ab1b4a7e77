//! Tests that need neither a broker nor a terminal: vectors made by Kafka's own classes, the command line, the map of
//! rooms.

mod arrows;
mod bad_input;
mod cli_layers;
mod configuration;
mod demo;
mod diagnosis;
mod documented;
mod fleet;
mod hostile_text;
mod monitoring;
mod oracle;
mod output_files;
mod page;
mod pictures;
mod plan_inputs;
mod plans;
mod pseudonyms;
mod recording_safety;
mod recordings;
mod released;
#[path = "../../examples/replay_diff/difference.rs"]
mod replay_diff;
mod reselections;
mod reviews;
mod shared_causes;
mod state;
#[path = "../support/mod.rs"]
mod support;
