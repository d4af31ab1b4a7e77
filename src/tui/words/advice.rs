//! What would help a group, in sentences.

use crate::assign::Assignor;
use crate::health::Drain;
use crate::health::advice::Advice;
use crate::monitor::view::{Fit, GroupView, PlanView};
use crate::tui::look::Look;
use crate::tui::words::figures::{capital, count, plural};
use crate::tui::words::verdict;

/// The greatest width of a name.
const PART: usize = 24;
/// The most that is shown. The details page has all of it.
const SHOWN: usize = 2;
/// Advice that says what another assignment would do, or that makes one pointless.
const OF_THE_PLAN: [&str; 6] =
    ["skewed_lag", "hot_partition", "slow_member", "more_members", "stuck_record", "slow_poll"];

/// The advice for a group, the most urgent first, and what its plan would do.
pub(crate) fn sentences(group: &GroupView, look: &Look) -> Vec<String> {
    // A what-if question replaces the plan that the advice is about.
    let asked = group.plan().filter(|plan| !plan.question.is_plain() || plan.assignor != Assignor::default());
    let given = group.advice().iter().filter(|advice| asked.is_none() || advice.remedy != "skewed_lag");
    let mut says: Vec<String> = given.clone().take(SHOWN).map(|advice| sentence(advice, look)).collect();
    let more = given.clone().count().saturating_sub(SHOWN);
    if more > 0 {
        says.push(format!("{more} more (d)."));
    }
    let told = asked.is_none() && given.clone().any(|advice| OF_THE_PLAN.contains(&advice.remedy));
    // A plan that the group cannot have is no advice.
    let available = |plan: &&PlanView| asked.is_some() || plan.fit != Fit::NotThisProtocol || !group.would_gain();
    if let Some(plan) = group.plan().filter(|_| !told).filter(available) {
        let place = if asked.is_some() { 0 } else { says.len() };
        says.insert(place, of_plan(group, plan, look));
    }
    says.extend(group.no_plan().map(|why| format!("{}.", capital(why))));
    says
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
            Assignor::LagBalanced | Assignor::LagBased => "Balancing by lag would not help.".to_owned(),
            other => format!("Assigning by {other} would not help."),
        };
    }
    let (bound, to) = (verdict::bound(&group.totals, look), look.glyphs().to);
    let now = group.metrics.as_ref().map_or(0, |metrics| metrics.largest_lag);
    let (now, then) = (count(now), count(plan.metrics.largest_lag));
    let (before, after) = (group.drains.unwrap_or_default().group, plan.drains.group);
    let drains = match (before.drain, after.drain) {
        (_, Drain::Unknown | Drain::None(_) | Drain::Done) | (Drain::Unknown | Drain::None(_), _) => String::new(),
        _ => format!(", drain time {before} {to} {after}"),
    };
    let moves = plural(plan.moves, "partition");
    let would = if plan.if_used { format!("If it used {assignor}, it") } else { capital(assignor.name()) };
    format!("{would} would move {moves}: largest member lag {bound}{now} {to} {bound}{then}{drains}.")
}
