//! Tests of `lagtop` on real brokers. The `support` module starts them, and explains how a test gets a cluster.

mod advice;
mod apache_files;
mod chaos;
mod client_files;
mod collector;
mod connecting;
mod coordinator_log;
mod dashboard;
mod facts;
mod features;
mod harness;
mod health;
mod live;
mod log_checks;
mod log_trust;
mod logins;
mod long_log;
mod metadata;
mod migration;
mod monitoring;
mod network;
mod outage;
mod packages;
mod past;
mod plan;
mod polling;
mod rebalance_counts;
mod rebalances;
mod recording;
mod requests;
mod rights;
mod secrets;
mod snapshot;
#[path = "../support/mod.rs"]
mod support;
mod versions;
