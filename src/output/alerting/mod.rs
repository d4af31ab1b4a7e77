//! Monitoring without a terminal: `check`, the exporter and the event stream. They read the dashboard's view, so an alert
//! and the screen agree. docs/monitoring.md is the manual.
//!
//! A screen can mark a figure as old or partial, but a number in Prometheus has no marks. [`reading`] therefore decides
//! once which figures are current and whole.

pub(crate) mod check;
mod counters;
pub(crate) mod events;
pub(crate) mod exporter;
pub(crate) mod metrics;
mod page;
pub(crate) mod reading;
mod server;
mod suggestions;
#[cfg(test)]
mod tests;
pub(crate) mod watcher;
