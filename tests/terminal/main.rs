//! Tests of `lagtop` in a pseudo-terminal, on the simulated cluster. They need neither Kafka nor Java.

mod dashboard;
mod glance;
mod reports;
mod ssh;
mod stalled;
#[path = "../support/mod.rs"]
mod support;
mod tasks;
mod tmux;
mod travel;
mod tutorial;
