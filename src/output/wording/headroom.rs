//! How much more a healthy group can take, and what it would need for more.

use crate::diagnosis::forecast::{Headroom, SpareCapacity, Traffic};
use crate::diagnosis::plan::{AssignmentSide, NO_SHARED_LIMIT, PlanView, PlannedChange};
use crate::diagnosis::view::GroupView;
use crate::model::Wall;
use crate::model::figures::{capital, rate};
use crate::output::look::Look;
use crate::output::wording::plan;

pub(crate) const NO_OPTION_HELPS: &str =
    "No number of members would help: it would need more partitions, or faster members";
pub(crate) const BALANCED: &str = "balanced: no move would gain a tenth";

/// Such as `2.5 times`. It is rounded down, because too much headroom is the worse error.
pub(crate) fn times(headroom: Headroom) -> String {
    // Without the margin, 1 ÷ 0.4 could become 2.4.
    let factor = headroom.factor + 1e-6;
    if factor < 10.0 {
        format!("{:.1} times", (10.0 * factor).floor() / 10.0)
    } else {
        format!("{} times", factor.floor())
    }
}

/// The headroom under the current assignment, and under a `planned` one with its name.
pub(crate) fn comparison(now: Headroom, planned: Option<(&str, Headroom)>) -> String {
    let load = now.busiest_member;
    let limit = if now.is_limited_by_partition { "but by its busiest partition," } else { "so" };
    let then = planned.map_or_default(|(name, then)| format!(". {}: {}", capital(name), times(then)));
    format!("The busiest member is at {load}, {limit} the group can take {} this input{then}", times(now))
}

/// The same at another input.
pub(crate) fn at_traffic(traffic: Traffic, headroom: Headroom) -> String {
    let load = headroom.busiest_member;
    let outcome = match headroom.factor < 1.0 {
        true if headroom.is_limited_by_partition => ", but a partition would receive more than it can be read at",
        true => ", and fall behind",
        false => ", and keep up",
    };
    format!("At {traffic} the input, the busiest member would be at {load}{outcome}")
}

/// `None` unless the group keeps up, and has input.
pub(crate) fn sentence(group: &GroupView, now: Option<Wall>, look: &Look) -> Option<String> {
    let when = |at, predates_members| {
        let before = if predates_members { ", before its members were replaced" } else { "" };
        format!("at {}{before}", look.zone.minute(at, now))
    };
    Some(match group.spare_capacity? {
        SpareCapacity::Measured { at, predates_members, .. } if group.traffic().is_some() => {
            format!("The capacity was measured {}", when(at, predates_members))
        }
        SpareCapacity::Measured { headroom, at, predates_members } => {
            let name = group.plan_to_balance_input().map(|plan| plan::question(&plan.question));
            let planned = name.as_deref().zip(group.planned_headroom());
            format!("{}. Measured {}", comparison(headroom, planned), when(at, predates_members))
        }
        SpareCapacity::Unknown { highest_input } => {
            let seen = highest_input.map_or_default(|input| format!(", but it has kept up with {}", rate(input)));
            format!("Its capacity is unknown{seen}. Stopping its consumers for a minute or two would measure it")
        }
        SpareCapacity::NoInput => return None,
    })
}

/// What the group would need at the input that the user asked about.
pub(crate) fn step_for_traffic(group: &GroupView) -> Option<String> {
    let headroom = group.headroom_at_traffic()?;
    let outcome = at_traffic(group.traffic()?, headroom);
    let best = group.plan_options().marked().filter(|best| best.change != PlannedChange::Leave);
    Some(match best {
        Some(best) if best.recovery_forecast.partial_recovery.is_some() => {
            format!("{outcome}. A partition would be too busy for any member, so its keys must be spread.")
        }
        Some(best) if best.added_members > 0 => {
            format!("{outcome}. It would need {}; {NO_SHARED_LIMIT}.", best.label())
        }
        Some(best) => format!("{outcome}. It would need the {}.", best.label()),
        None if headroom.factor < 1.0 => format!("{outcome}. {NO_OPTION_HELPS}."),
        None => format!("{outcome}."),
    })
}

/// What a plan does for a group that keeps up, or for one at another input. The second wording is for a narrow panel.
pub(crate) fn effect_of(group: &GroupView, plan: &PlanView) -> Option<[String; 2]> {
    if let Some(then) = group.planned_headroom() {
        return Some(match plan.question.traffic {
            _ if then.factor < 1.0 => ["falls behind"; 2].map(str::to_owned),
            Some(_) => ["keeps up"; 2].map(str::to_owned),
            None => [format!("can take {} this input", times(then)), format!("can take {}", times(then))],
        });
    }
    let share = 100.0 * group.bar_chart(true).highest_input_share(AssignmentSide::Planned);
    (share > 0.0).then(|| [format!("the busiest member gets {share:.0}%"), format!("at most {share:.0}%")])
}
