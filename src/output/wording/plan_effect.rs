//! The effect of a plan, short enough for a table.

use crate::diagnosis::evidence::{Drain, MemberForecast};
use crate::diagnosis::forecast::LagSum;
use crate::diagnosis::plan::PlanView;
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::view::GroupView;
use crate::output::look::Look;
use crate::output::wording::figures::{count, plural};
use crate::output::wording::plan;
use crate::output::wording::verdict::{bound, is_quiet};

/// The effect of a plan: a shorter time until the lag is gone or, failing that, a smaller largest lag of a member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum PlanEffect {
    Gain {
        moves: usize,
        now: String,
        then: String,
    },
    Nothing,
    /// The rates are not known, or a recent change has outdated them.
    Unknown,
}

/// Whether a group has a backlog that a plan could be about. Records in flight are uneven, too.
pub(crate) fn has_lag_to_balance(group: &GroupView) -> bool {
    let drains = group.drains.is_some_and(|drains| matches!(drains.group.drain, Drain::In(_) | Drain::Never));
    !is_quiet(group) || (drains && !group.keeps_up())
}

/// The plan if it would help, whatever Do advises and whichever client the group has. The Assignment tab shows any other.
pub(crate) fn shown_plan(group: &GroupView) -> Option<&PlanView> {
    let is_shown = group.is_plan_requested_or_advised() || (has_lag_to_balance(group) && group.would_gain());
    if is_shown { group.plan() } else { group.plan_to_balance_input() }
}

/// The effect of the group's plan, or `None` without a plan, and where balancing is beside the point.
pub(crate) fn plan_effect(group: &GroupView, look: &Look) -> Option<PlanEffect> {
    let (plan, largest_now) = (group.plan()?, group.largest_member_lag()?);
    if !group.would_gain() {
        return without_gain(group);
    }
    // Do says to wait, so the list must not call for yet another change.
    if group.awaits_effect_of_change() && !group.is_plan_requested() {
        return Some(PlanEffect::Unknown);
    }
    let (now, then) = drain_times(group, plan);
    let sooner = match (now.drain, then.drain) {
        (Drain::In(now), Drain::In(then)) => then < now,
        (Drain::Never, Drain::In(_)) => true,
        _ => false,
    };
    let lag = |lag| lag_sum(lag, group, look);
    let (now, then) = if let Some(partial) = group.planned_partial_recovery() {
        (now.to_string(), format!("{} in {}", plan::cured_share(partial), plan::cure_time(partial)))
    } else if sooner {
        (now.to_string(), then.to_string())
    } else {
        (lag(largest_now), lag(plan.largest_member_lag()))
    };
    Some(PlanEffect::Gain { moves: plan.moves, now, then })
}

/// The lag of a member of `group`, with the sign of a bound, or `?`.
pub(crate) fn lag_sum(lag: LagSum, group: &GroupView, look: &Look) -> String {
    let bound = bound(&group.totals, look);
    lag.figure().map_or_else(|| "?".to_owned(), |records| format!("{bound}{}", count(records)))
}

/// The drain time now and under the plan. One that the trend does not confirm yet is marked as an estimate.
pub(crate) fn drain_times(group: &GroupView, plan: &PlanView) -> (MemberForecast, MemberForecast) {
    let (shown, drain) = (group.drains.unwrap_or_default().group, group.drain_at_present_rates());
    (MemberForecast { drain, assumed: shown.assumed || drain != shown.drain }, plan.drains.group)
}

/// Whether a member has no backlog, now or under the plan, and would stay.
pub(crate) fn is_bystander(group: &GroupView, place: usize) -> bool {
    let planned = group.plan().and_then(|plan| plan.members.get(place));
    planned.zip(group.members.get(place)).is_some_and(|(planned, now)| planned.is_unaffected_by_plan(now.drain))
}

/// Whether a consumer is stuck or has stopped. No rate that is still to be measured would change that.
pub(crate) fn is_blocked(group: &GroupView) -> bool {
    matches!(group.judgement.verdict, Verdict::Stalled | Verdict::Stopped)
}

/// What to say of a plan that does not help. Only a group that reads and is behind has the question.
fn without_gain(group: &GroupView) -> Option<PlanEffect> {
    match group.drain_at_present_rates() {
        _ if !matches!(group.judgement.verdict, Verdict::Lagging | Verdict::CatchingUp) => None,
        _ if group.is_plan_ruled_out() => Some(PlanEffect::Nothing),
        Drain::Unknown | Drain::None(_) => Some(PlanEffect::Unknown),
        Drain::Done | Drain::In(_) | Drain::Never => Some(PlanEffect::Nothing),
    }
}

impl PlanEffect {
    pub(crate) fn words(&self, look: &Look) -> String {
        match self {
            Self::Gain { moves, now, then } => format!("{now} {} {then}, {}", look.glyphs().to, plural(*moves, "move")),
            Self::Nothing => "no gain".to_owned(),
            Self::Unknown => "?".to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_group_that_reads_and_is_behind_is_told_what_balancing_does_not_do() {
        let effects = [Verdict::Ok, Verdict::Stalled, Verdict::Stopped, Verdict::Lagging].map(|verdict| {
            let mut group = GroupView::default();
            group.judgement.verdict = verdict;
            without_gain(&group)
        });
        assert_eq!(effects, [None, None, None, Some(PlanEffect::Unknown)]);
    }
}
