//! A plan in one line: what was asked, and how to get there.

use crate::assign::Assignor;
use crate::look::text;
use crate::monitor::Question;
use crate::monitor::plan::{Change, PlanOption};
use crate::monitor::view::{Fit, GroupView, PlanView};
use crate::wording::figures::{capital, plural};
use crate::wording::plan_effect::shown_plan;

/// The what-if question, such as `sticky, 2 more members`.
pub(crate) fn question(question: &Question) -> String {
    let mut words = vec![question.assignor.to_string()];
    words.extend(members(question));
    if let Some(moves) = question.max_moves {
        words.push(format!("at most {}", plural(moves as usize, "move")));
    }
    words.join(", ")
}

/// Such as `2 more members`.
pub(crate) fn members(question: &Question) -> Option<String> {
    let by = question.members.unsigned_abs() as usize;
    (by > 0).then(|| plural(by, if question.members > 0 { "more member" } else { "fewer member" }))
}

/// The name of a plan for a title, such as `roundrobin +1`.
pub(crate) fn name(plan: &PlanView) -> String {
    match plan.question.members {
        0 => plan.assignor.to_string(),
        members => format!("{} {members:+}", plan.assignor),
    }
}

/// What the group can do or, for a what-if, how to get to the planned assignment.
pub(crate) fn way(group: &GroupView, plan: &PlanView, room: usize) -> String {
    if !group.is_plan_requested() && !group.options().is_empty() {
        let wordings = (1..=group.options().len()).rev().map(|shown| options(&group.options()[..shown]));
        return text::first_fitting(wordings, room);
    }
    if shown_plan(group).is_none() {
        return String::new();
    }
    let client = group.client();
    let mut words = match group.setup().instruction(plan.assignor) {
        _ if plan.fit == Fit::NotThisProtocol => String::new(),
        _ if plan.assignor.is_built_in() && group.setup().assignor == Some(plan.assignor) => String::new(),
        _ if plan.moves == 0 && !plan.assignor.is_built_in() => "No moves needed.".to_owned(),
        None => format!("Not available for {}.", client.name()),
        Some(_) if plan.assignor == Assignor::LagBalanced => "To apply it: d has the command.".to_owned(),
        Some(_) if client.knows_value(plan.assignor) || !plan.assignor.is_built_in() => {
            "To apply it: d has the setting.".to_owned()
        }
        Some(_) => format!("Select the client's {} assignor.", plan.assignor),
    };
    if plan.fit == Fit::NotThisProtocol {
        words.insert_str(0, "Not available for this group's protocol. ");
    }
    if plan.approximate {
        words.insert_str(0, "Approximate. ");
    }
    words
}

/// A change and its effect.
pub(crate) fn option(option: &PlanOption) -> String {
    match option.change {
        Change::Without(_) => format!("stop the slow member ({})", option.effect()),
        Change::Replace(_) => format!("replace the slow member ({})", option.effect()),
        Change::Assignor(assignor, 0) => format!("{assignor} ({})", option.effect()),
        Change::Assignor(assignor, more) => {
            format!("{assignor} and {} ({})", plural(more, "more member"), option.effect())
        }
        Change::Members(_) => format!("{} ({})", option.change, option.effect()),
    }
}

/// What the group can do, the recommended change first. The details page has the settings.
fn options(options: &[PlanOption]) -> String {
    format!("Options: {}.", options.iter().map(option).collect::<Vec<_>>().join(", "))
}

/// The plan's notes and assumptions.
pub(crate) fn notes(plan: &PlanView) -> String {
    let mut said: Vec<String> = plan.notes.iter().map(|note| format!("{}.", capital(note))).collect();
    if !plan.assumptions.is_empty() {
        said.push(format!("Assumes: {}.", plan.assumptions.join("; ")));
    }
    said.join(" ")
}
