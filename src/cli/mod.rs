//! The command line. Settings flow one way:
//!
//! ```text
//! args, environment, config → resolve → settings → commands
//! ```
//!
//! `resolve` decides which of a flag, a variable and a key of the configuration file wins, in the same way for every
//! command. `settings` is the result. `commands` has a file for each command; they share `sources`, `recordings`,
//! `terminal` and `logging`. An error in the input names its remedy, and the exit code is 2.

pub(crate) mod args;
pub(crate) mod client_files;
mod clusters;
mod commands;
mod config;
mod connection;
mod default_state;
mod error;
mod harden;
mod help;
#[cfg(target_os = "linux")]
mod hide;
mod input;
mod logging;
mod named;
mod outputs;
mod parse;
mod property;
mod recorded_limits;
mod recordings;
mod resolve;
pub mod run;
mod secret_variables;
mod settings;
mod signals;
mod sources;
mod terminal;

pub use args::Args;
pub use harden::harden;
#[cfg(target_os = "linux")]
pub use hide::hide_secrets;

#[cfg(test)]
pub(crate) use config::assert_is_configuration;
