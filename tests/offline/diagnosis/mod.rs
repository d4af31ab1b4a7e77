//! Diagnoses held against the truth: recordings of real clients, and simulated consumers.

#![allow(clippy::expect_used)]

mod agreement;
mod attempts;
mod busy;
mod causes;
mod clients;
mod days;
mod false_ok;
mod fixes;
mod forecasts;
mod healthy;
mod incidents;
mod invariants;
mod lasting;
mod late_start;
mod learned;
mod losses;
mod members;
mod observed;
mod parts;
mod production;
mod programs;
mod promises;
mod recovery;
mod relapses;
mod remedies;
mod replay;
mod severity;
mod simulator;
mod skew;
mod stops;
mod turnover;
mod unproven_load;
mod workloads;

use lagtop::internal::diagnosis::{Drain, GroupView, Judgement};

fn drain(group: &GroupView) -> Drain {
    group.drains.unwrap_or_default().group.drain
}

fn rule(group: &GroupView) -> &'static str {
    group.judgement.lead().map_or("", |lead| lead.reason.rule())
}

/// The highest capacity of a member.
fn capacity(group: &GroupView) -> f64 {
    group.members.iter().filter_map(|member| member.capacity).fold(0.0, f64::max)
}

fn remedies(group: &GroupView) -> Vec<&'static str> {
    group.advice().iter().map(|advice| advice.remedy).collect()
}

fn describe(group: &GroupView) -> String {
    let Judgement { verdict, severity, .. } = group.judgement;
    let (rule, trend, drain, capacity) = (rule(group), group.direction, drain(group), capacity(group));
    format!("{verdict} {severity:?} {rule}, {trend:?}, lag {}, {drain:.0?}, capacity {capacity:.1}", group.totals.lag)
}
