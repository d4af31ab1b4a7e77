//! Assignments, plans, rates and forecasts as JSON, for snapshots and for `lagtop plan`.

use serde::Serialize;

use crate::assign::metrics::Metrics;
use crate::assign::switch::Setup;
use crate::diagnosis::evidence::{Drain, DrainView, MemberForecast, Outlook, Rate, Rates};
use crate::diagnosis::forecast::{AHEAD, Headroom, LagSum, SpareCapacity, rounded};
use crate::diagnosis::plan::{Fit, MemberChange, PlanView, Way};
use crate::diagnosis::view::GroupView;
use crate::model::{Name, millis, rfc3339};

/// Records per second.
#[derive(Debug, Serialize)]
pub struct RatesRow {
    written: Option<RateRow>,
    consumed: Option<RateRow>,
}

#[derive(Debug, Serialize)]
struct RateRow {
    per_second: f64,
    window_ms: u64,
}

#[derive(Debug, Serialize)]
pub struct DrainRow {
    /// `done`, `in`, `never`, `none`, `unknown`.
    drain: &'static str,
    /// Only with `in`.
    ms: Option<u64>,
    /// The time is based on an assumed capacity.
    assumed: bool,
    /// Only with `none`: why there is no drain time.
    reason: Option<&'static str>,
}

#[derive(Debug, Serialize)]
pub struct GroupDrainRow {
    #[serde(flatten)]
    drain: DrainRow,
    /// The member that finishes last.
    last: Option<Name>,
    /// How many of the `of` members have a measured capacity.
    measured: usize,
    of: usize,
    /// The time that is added for a rebalance.
    rebalance_ms: Option<u64>,
    /// A forecast of the members' lag.
    ahead: Vec<Ahead>,
}

#[derive(Debug, Serialize)]
struct Ahead {
    in_ms: u64,
    largest_lag: u128,
    largest_over_mean: Option<f64>,
    /// A capacity is assumed.
    assumed: bool,
}

#[derive(Debug, Serialize)]
pub struct Judged {
    largest_lag: Option<u128>,
    /// The lag of some partitions is unknown.
    at_least: bool,
    largest_over_mean: Option<f64>,
    lag_variation: Option<f64>,
    partitions_over_mean: Option<f64>,
    idle: usize,
    lower_bound: u128,
    /// `largest_lag` ÷ `lower_bound`.
    over_bound: Option<f64>,
}

#[derive(Debug, Serialize)]
pub struct Plan {
    assignor: &'static str,
    moves: usize,
    forced_moves: usize,
    #[serde(flatten)]
    judged: Judged,
    drains: GroupDrainRow,
    members: Vec<PlannedMember>,
    frontier: Vec<Point>,
    /// `built_in`, `own_class`, `not_this_protocol`.
    fit: &'static str,
    hash_order: bool,
    /// lagtop does not know the group's own assignor. This is the plan that the group would have if it used `assignor`.
    if_used: bool,
    approximate: bool,
    pauses: Option<PausesRow>,
    notes: Vec<String>,
    assumptions: Vec<String>,
}

/// Which partitions pause on the way to the plan.
#[derive(Debug, Serialize)]
struct PausesRow {
    partitions: usize,
    of: usize,
    rebalances: usize,
}

#[derive(Debug, Serialize)]
struct PlannedMember {
    member: Name,
    /// `stays`, `new`, `leaves`.
    presence: &'static str,
    partitions: usize,
    #[serde(flatten)]
    lag: MemberLag,
    gained: usize,
    lost: usize,
    drains: DrainRow,
}

#[derive(Debug, Serialize)]
pub(in crate::output::report) struct MemberLag {
    lag: Option<u128>,
    /// The lag of some of its partitions is unknown.
    at_least: bool,
}

impl From<LagSum> for MemberLag {
    fn from(sum: LagSum) -> Self {
        Self { lag: sum.figure(), at_least: sum.is_lower_bound }
    }
}

#[derive(Debug, Serialize)]
struct Point {
    moves: u32,
    largest_lag: u128,
    even: bool,
}

/// How much input a group that keeps up can take.
#[derive(Debug, Serialize)]
pub(in crate::output::report) struct HeadroomRow {
    /// Records per second.
    input: f64,
    /// A multiple of that input.
    factor: f64,
    busiest_load: f64,
    planned_factor: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    measured_at: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    predates_members: Option<bool>,
}

impl HeadroomRow {
    pub(in crate::output::report) fn new(now: Headroom, planned: Option<Headroom>) -> Self {
        Self {
            input: rounded(now.input),
            factor: rounded(now.factor),
            busiest_load: rounded(now.busiest_member.produce_rate_over_capacity),
            planned_factor: planned.map(|planned| rounded(planned.factor)),
            measured_at: None,
            predates_members: None,
        }
    }

    pub(super) fn of_group(group: &GroupView) -> Option<Self> {
        let SpareCapacity::Measured { headroom, at, predates_members } = group.spare_capacity? else { return None };
        let row = Self::new(headroom, group.planned_headroom());
        Some(Self { measured_at: rfc3339(at), predates_members: Some(predates_members), ..row })
    }
}

/// An assignor that Kafka ships and that gives the plan, or comes close to it.
#[derive(Debug, Serialize)]
pub struct WayRow {
    property: String,
    value: String,
    assignor: &'static str,
    exact: bool,
    same: bool,
    largest_lag: Option<u128>,
    moves: usize,
}

pub fn rates(rates: Rates) -> RatesRow {
    RatesRow { written: rates.written.map(rate), consumed: rates.consumed.map(rate) }
}

fn rate(rate: Rate) -> RateRow {
    RateRow { per_second: rate.per_second, window_ms: millis(rate.window) }
}

pub fn drain(forecast: MemberForecast) -> DrainRow {
    let (drain, ms) = match forecast.drain {
        Drain::Done => ("done", None),
        Drain::In(time) => ("in", Some(millis(time))),
        Drain::Never => ("never", None),
        Drain::None(_) => ("none", None),
        Drain::Unknown => ("unknown", None),
    };
    let reason = if let Drain::None(why) = forecast.drain { Some(why.name()) } else { None };
    DrainRow { drain, ms, assumed: forecast.assumed, reason }
}

/// The forecast for a group. `called` returns the id of the member at an index.
pub fn group_drain(drains: &DrainView, called: impl Fn(usize) -> Option<Name>) -> GroupDrainRow {
    let ahead = AHEAD.into_iter().zip(drains.ahead).filter_map(|(time, outlook)| {
        let Outlook { largest_lag, over_mean, assumed } = outlook?;
        Some(Ahead { in_ms: millis(time), largest_lag, largest_over_mean: over_mean, assumed })
    });
    GroupDrainRow {
        drain: drain(drains.group),
        last: drains.last.and_then(called),
        measured: drains.measured,
        of: drains.of,
        rebalance_ms: drains.rebalance.map(millis),
        ahead: ahead.collect(),
    }
}

pub fn judged(metrics: &Metrics, has_unknown_lag: bool) -> Judged {
    // A ratio of two lower bounds is no bound at all.
    let ratio = |ratio: Option<f64>| if has_unknown_lag { None } else { ratio };
    Judged {
        largest_lag: LagSum { records: metrics.largest_lag, is_lower_bound: has_unknown_lag }.figure(),
        at_least: has_unknown_lag,
        largest_over_mean: ratio(metrics.lag_over_mean),
        lag_variation: ratio(metrics.lag_variation),
        partitions_over_mean: metrics.partitions_over_mean,
        idle: metrics.idle,
        lower_bound: metrics.lower_bound,
        over_bound: ratio(metrics.over_bound),
    }
}

pub fn plan(plan: &PlanView) -> Plan {
    let members = plan.members.iter().map(|member| PlannedMember {
        member: member.id.clone(),
        presence: match member.presence {
            MemberChange::Stays => "stays",
            MemberChange::New => "new",
            MemberChange::Leaves => "leaves",
        },
        partitions: member.partitions,
        lag: member.lag_sum().into(),
        gained: member.gained,
        lost: member.lost,
        drains: drain(member.drain),
    });
    let has_unknown_lag = plan.largest_member_lag().is_lower_bound;
    let frontier = if has_unknown_lag { &[] } else { plan.frontier.as_slice() };
    Plan {
        assignor: plan.assignor.name(),
        moves: plan.moves,
        forced_moves: plan.forced,
        judged: judged(&plan.metrics, has_unknown_lag),
        drains: group_drain(&plan.drains, |place| Some(plan.members.get(place)?.id.clone())),
        members: members.collect(),
        frontier: frontier
            .iter()
            .map(|point| Point { moves: point.moves, largest_lag: point.largest_lag, even: point.even })
            .collect(),
        fit: match plan.fit {
            Fit::BuiltIn => "built_in",
            Fit::OwnClass => "own_class",
            Fit::NotThisProtocol => "not_this_protocol",
        },
        hash_order: plan.hash_order,
        if_used: plan.if_used,
        approximate: plan.approximate,
        pauses: plan.pauses.map(|pauses| PausesRow {
            partitions: pauses.partitions,
            of: pauses.of,
            rebalances: pauses.rebalances,
        }),
        notes: plan.notes.clone(),
        assumptions: plan.assumptions.clone(),
    }
}

/// The row of a way, with the setting that a running group can be restarted with.
pub(crate) fn way(way: &Way, setup: Setup, has_unknown_lag: bool) -> WayRow {
    let Way { property, value, assignor, exact, same, largest_lag, moves } = *way;
    let value = setup.value(assignor).unwrap_or_else(|| value.to_owned());
    let largest_lag = LagSum { records: largest_lag, is_lower_bound: has_unknown_lag }.figure();
    WayRow { property: property.to_owned(), value, assignor: assignor.name(), exact, same, largest_lag, moves }
}
