//! Diagnoses held against the truth: recordings of real clients, and simulated consumers.

#![allow(clippy::expect_used)]

mod incidents;
mod simulator;
mod workloads;

use lagtop::health::verdict::Distance;
use lagtop::health::{Direction, Drain, Judgement, Reason, TimeLag, Verdict};
use lagtop::monitor::view::GroupView;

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

/// Checks what holds for every group at every moment.
fn assert_consistent(group: &GroupView) {
    let members = group.members.iter().map(|it| (&it.judgement, it.direction, it.drain.drain, it.drain_range));
    let whole = (&group.judgement, group.direction, drain(group), group.drain_range);
    for (judgement, trend, drain, range) in members.chain([whole]) {
        let verdict_agrees = match judgement.lead().map(|lead| lead.reason) {
            Some(Reason::Distance(Distance::Behind { growing: true, .. })) => trend == Direction::Rising,
            Some(Reason::Distance(Distance::Behind { .. })) => trend == Direction::Flat,
            _ => judgement.verdict != Verdict::CatchingUp || trend == Direction::Falling,
        };
        let drain_agrees = match drain {
            Drain::In(time) => {
                trend == Direction::Falling && range.is_some_and(|(low, high)| low < time && time < high)
            }
            Drain::Never => trend != Direction::Falling,
            _ => range.is_none(),
        };
        assert!(verdict_agrees && drain_agrees, "{}: {trend:?} {drain:?} {range:?} {judgement:?}", group.id);
    }
    if group.partitions.iter().any(|partition| matches!(partition.time_lag, TimeLag::MoreThan(_))) {
        assert!(matches!(group.time_lag, TimeLag::MoreThan(_)), "{}: {:?}", group.id, group.time_lag);
    }
}
