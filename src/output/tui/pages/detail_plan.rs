//! The figures of a group's assignment, each beside the same figure under the plan.

use crate::assign::metrics::Metrics;
use crate::diagnosis::evidence::DrainView;
use crate::diagnosis::forecast::LagSum;
use crate::diagnosis::plan::{Fit, PlanView, PlannedChange};
use crate::diagnosis::view::GroupView;
use crate::output::look::Look;
use crate::output::tui::pages::{Entry, detail_advice};
use crate::output::wording::figures::{duration, likely_time, ratio, round_time};
use crate::output::wording::{member, plan};

pub(super) fn of_group(group: &GroupView, look: &Look) -> Vec<Entry> {
    let Some((now, largest_now)) = group.metrics.as_ref().zip(group.largest_member_lag()) else { return Vec::new() };
    let (plan, arrow) = (group.plan(), look.glyphs().to);
    let joined =
        |now: String, then: Option<String>| then.into_iter().fold(now, |now, then| format!("{now} {arrow} {then}"));
    let both = |figure: fn(&Metrics) -> String| joined(figure(now), plan.map(|plan| figure(&plan.metrics)));
    let lag = |lag: LagSum| lag.cell(look.glyphs().at_least, |records| records.to_string());
    let largest = joined(lag(largest_now), plan.map(|plan| lag(plan.largest_member_lag())));
    let skew = both(|metrics| ratio(metrics.lag_over_mean));
    let evenness = if largest_now.is_lower_bound {
        "unknown, as is the lag of some partitions".to_owned()
    } else {
        format!("{skew} times as much")
    };
    let mut entries = vec![
        Entry::title(joined("Assignment now".to_owned(), plan.map(|plan| format!("under {}", plan.assignor)))),
        Entry::new("largest member lag", format!("{largest}; no assignment gets below {}", now.lower_bound)),
        Entry::new("compared with the mean", evenness),
    ];
    if now.idle > 0 || plan.is_some_and(|plan| plan.metrics.idle > 0) {
        entries.push(Entry::new("idle members", both(|metrics| metrics.idle.to_string())));
    }
    // The plan's forecast takes the members' speeds as they are, and the diagnosis may say that those would change.
    let forecast = if group.is_plan_ruled_out() { None } else { plan.map(|plan| &plan.drains) };
    if let Some(drains) = &group.drains {
        let time = match plan::advised_wait(group) {
            Some(time) => format!("about {} if the rates hold", round_time(time)),
            None => group.drain_range.map_or_else(|| drains.group.to_string(), likely_time),
        };
        entries.push(Entry::new("drains now", with_basis(time, group, drains)));
    }
    if let Some(plan) = plan {
        let drains = forecast.map_or_else(
            || "the plan would not cure the cause".to_owned(),
            |drains| {
                let time = group.planned_drain_range().map_or_else(|| drains.group.to_string(), likely_time);
                with_basis(time, group, drains)
            },
        );
        entries.push(Entry::new("drains under the plan", drains));
        entries.extend(of_moves(group, plan));
        entries.extend(plan.notes.iter().map(|note| Entry::new("note", note.clone())));
        entries.extend(of_assumptions(plan));
    }
    entries
}

/// A drain time, and what the forecast is based on.
fn with_basis(time: String, group: &GroupView, drains: &DrainView) -> String {
    let called = |place| member::label_at(group, Some(place)).map_or_else(String::new, |label| label.to_string());
    let mut words = vec![time];
    words.extend(drains.why(called));
    words.push(format!("capacity of {} of {} members measured", drains.measured, drains.of));
    words.extend(drains.rebalance.map(|time| format!("includes {} for the rebalance", duration(time))));
    words.join("; ")
}

/// How to get to the plan.
fn of_moves(group: &GroupView, plan: &PlanView) -> Vec<Entry> {
    let mut entries = vec![Entry::new("moves", format!("{}; {}", plan.moves, plan.fit.words()))];
    // The first point and the last are the two assignments themselves.
    if plan.frontier.len() > 2 && !plan.largest_member_lag().is_lower_bound {
        let points = plan.frontier.iter().map(|point| format!("{}: {}", point.moves, point.largest_lag));
        entries.push(Entry::new("largest lag by moves", points.collect::<Vec<_>>().join(", ")));
    }
    let change = PlannedChange::Assignor(plan.assignor, plan.question.members.max(0).unsigned_abs() as usize);
    let is_among_options =
        group.plan_options().options_to_display().any(|option| option.change == change && option.is_advisable());
    if plan.fit != Fit::NotThisProtocol && !is_among_options {
        entries.extend(detail_advice::instruction(group, &change).map(|setting| Entry::new("set", setting)));
    }
    entries
}

pub(super) fn of_assumptions(plan: &PlanView) -> impl Iterator<Item = Entry> {
    plan.assumptions.iter().map(|assumption| Entry::new("assumes", assumption.clone()))
}
