//! The effect of a plan, short enough for a table.

use crate::assign::Assignor;
use crate::health::Drain;
use crate::look::Look;
use crate::look::text;
use crate::monitor::view::{GroupView, PlanView};
use crate::wording::figures::{count, plural};

/// The effect of a plan: a shorter time until the lag is gone or, failing that, a smaller largest lag of a member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum PlanEffect {
    Gain { moves: usize, now: String, then: String },
    Nothing,
}

/// Whether the user asked for this plan, with a what-if question or `--assignor`.
pub(crate) fn is_requested(plan: &PlanView) -> bool {
    !plan.question.is_plain() || plan.assignor != Assignor::default()
}

/// The plan, if its moves are worth showing: they would help, or the user asked for them.
pub(crate) fn shown_plan(group: &GroupView) -> Option<&PlanView> {
    group.plan().filter(|plan| is_requested(plan) || group.would_gain())
}

/// The effect of the group's plan, or `None` without a plan.
pub(crate) fn plan_effect(group: &GroupView, look: &Look) -> Option<PlanEffect> {
    let (plan, metrics) = (group.plan()?, group.metrics.as_ref()?);
    if !group.would_gain() {
        return Some(PlanEffect::Nothing);
    }
    let (now, then) = (group.drains.unwrap_or_default().group, plan.drains.group);
    let sooner = match (now.drain, then.drain) {
        (Drain::In(now), Drain::In(then)) => then < now,
        (Drain::Never, Drain::In(_)) => true,
        _ => false,
    };
    let at_most = if group.totals.at_most() { look.glyphs().at_most } else { "" };
    let lag = |lag| format!("{at_most}{}", count(lag));
    let (now, then) = if sooner {
        (now.to_string(), then.to_string())
    } else {
        (lag(metrics.largest_lag), lag(plan.metrics.largest_lag))
    };
    Some(PlanEffect::Gain { moves: plan.moves, now, then })
}

impl PlanEffect {
    /// The longest wording that fits. Figures are never cut off.
    pub(crate) fn words(&self, width: usize, look: &Look) -> String {
        let Self::Gain { moves, now, then } = self else { return "no gain".to_owned() };
        let (moves, to) = (plural(*moves, "move"), look.glyphs().to);
        let forms = [format!("{now} {to} {then}, {moves}"), format!("{now} {to} {then}"), format!("{to} {then}")];
        forms.into_iter().find(|form| text::width(form) <= width).unwrap_or(moves)
    }
}
