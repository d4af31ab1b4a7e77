//! The commands, one module each. A command takes its own arguments and the settings, and uses no other command.

pub(super) mod check;
pub(super) mod collect;
pub(super) mod completions;
pub(super) mod config;
pub(super) mod dashboard;
pub(super) mod demo;
pub(super) mod doctor;
pub(super) mod events;
pub(super) mod exporter;
pub(super) mod hash;
pub(super) mod man;
pub(super) mod plan;
pub(super) mod profiles;
pub(super) mod record;
pub(super) mod replay;
pub(super) mod report;
pub(super) mod snapshot;
pub(super) mod themes;
