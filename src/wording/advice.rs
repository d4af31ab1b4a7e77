//! What would help a group, in sentences.

use crate::assign::Assignor;
use crate::health::Drain;
use crate::health::advice::Advice;
use crate::look::Look;
use crate::monitor::view::{GroupView, PlanView};
use crate::wording::figures::{capital, count, plural};
use crate::wording::plan_effect::drain_times;
use crate::wording::verdict;

/// The greatest width of a name.
const PART: usize = 40;

/// The first thing to do for a group.
pub(crate) struct NextStep {
    /// The cause that it removes, if the advice names one.
    pub cause: Option<String>,
    pub action: String,
    /// How many more pieces of advice there are.
    pub more: usize,
}

/// The answer to a what-if question, or else the most urgent advice.
pub(crate) fn next_step(group: &GroupView, look: &Look) -> Option<NextStep> {
    let all = group.advice();
    // Secondary advice does not explain why a group is in trouble.
    let diagnosis = all.first().filter(|advice| !advice.is_secondary() || verdict::is_quiet(group));
    let (cause, action) = diagnosis.and_then(|advice| advice.brief(|name| look.name(name, PART))).unzip();
    if let Some(plan) = group.plan().filter(|_| group.is_plan_requested()) {
        return Some(NextStep { cause, action: of_plan(group, plan, look), more: all.len() });
    }
    let first = all.first()?;
    Some(NextStep { cause, action: action.unwrap_or_else(|| sentence(first, look)), more: all.len() - 1 })
}

/// One piece of advice.
pub(crate) fn sentence(advice: &Advice, look: &Look) -> String {
    advice.shortened(|name| look.name(name, PART))
}

/// What the plan would change, or that it would not help.
fn of_plan(group: &GroupView, plan: &PlanView, look: &Look) -> String {
    let assignor = plan.assignor;
    if !group.would_gain() {
        return match assignor {
            _ if plan.question.max_moves.is_some() => {
                format!("{} would not help.", capital(&plural(plan.moves, "move")))
            }
            Assignor::LagBalanced | Assignor::LagBased => "Balancing by lag would not help.".to_owned(),
            other => format!("Assigning by {other} would not help."),
        };
    }
    let (bound, to) = (verdict::bound(&group.totals, look), look.glyphs().to);
    let now = group.metrics.as_ref().map_or(0, |metrics| metrics.largest_lag);
    let (now, then) = (count(now), count(plan.metrics.largest_lag));
    let (before, after) = drain_times(group, plan);
    let drains = match (before.drain, after.drain) {
        (_, Drain::Unknown | Drain::None(_) | Drain::Done) | (Drain::Unknown | Drain::None(_), _) => String::new(),
        _ => format!(", drain time {before} {to} {after}"),
    };
    let moves = plural(plan.moves, "partition");
    let would = if plan.if_used { format!("If it used {assignor}, it") } else { capital(assignor.name()) };
    format!("{would} would move {moves}: largest member lag {bound}{now} {to} {bound}{then}{drains}.")
}
