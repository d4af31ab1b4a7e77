//! A plan in one line: what was asked, how to get there, and what each number of moves achieves.

use crate::assign::Assignor;
use crate::monitor::Question;
use crate::monitor::plan::{Change, PlanOption};
use crate::monitor::view::{Fit, GroupView, PlanView};
use crate::tui::words::figures::{capital, count, plural};

/// The most points of the frontier that are shown.
const POINTS: usize = 7;

/// The what-if question, such as `sticky, 2 more members`.
pub(crate) fn question(question: &Question) -> String {
    let mut words = vec![question.assignor.to_string()];
    let by = question.members.unsigned_abs() as usize;
    match question.members {
        0 => {}
        1.. => words.push(plural(by, "more member")),
        _ => words.push(plural(by, "fewer member")),
    }
    if let Some(moves) = question.max_moves {
        words.push(format!("at most {}", plural(moves as usize, "move")));
    }
    words.join(", ")
}

/// How to get to the planned assignment and, if there is room, what each number of moves achieves.
pub(crate) fn way(group: &GroupView, plan: &PlanView, room: usize) -> String {
    if plan.question == Question::of(Assignor::default()) && !group.options().is_empty() {
        return options(group.options());
    }
    let mut words = match group.way() {
        None if plan.moves == 0 => "No moves needed.".to_owned(),
        None => "No built-in assignor beats the current assignment.".to_owned(),
        Some(way) if way.exact => match group.client().setting(way.assignor) {
            Some((property, value)) if group.client().knows_value(way.assignor) => format!("Set {property}={value}."),
            _ => format!("Select the client's {} assignor.", way.assignor),
        },
        Some(way) if way.same => {
            format!("Built-in {} gives the same result.", way.assignor)
        }
        Some(way) => {
            let (largest, moves) = (count(way.largest_lag), plural(way.moves, "move"));
            format!("Nearest built-in: {}, largest {largest}, {moves}.", way.assignor)
        }
    };
    if plan.fit == Fit::NotThisProtocol {
        words.insert_str(0, "Not available for this group's protocol. ");
    }
    if plan.approximate {
        words.insert_str(0, "Approximate. ");
    }
    let points = plan.frontier.len();
    let fits = |line: &String| words.len() + 1 + line.len() <= room;
    if points > 1
        && let Some(line) = (2..=points.min(POINTS)).rev().map(|shown| frontier(plan, shown)).find(fits)
    {
        words.push(' ');
        words.push_str(&line);
    }
    words
}

/// What the group can do, best first. The details page has the settings.
fn options(options: &[PlanOption]) -> String {
    let one = |option: &PlanOption| match option.change {
        Change::Without(_) => format!("stop the slow member ({})", option.effect()),
        Change::Replace(_) => format!("replace the slow member ({})", option.effect()),
        Change::Assignor(assignor) => format!("{assignor} ({})", option.effect()),
        Change::Members(_) => format!("{} ({})", option.change, option.effect()),
    };
    format!("Options: {}.", options.iter().map(one).collect::<Vec<_>>().join(", "))
}

/// `shown` points of the frontier, including the first and the last, such as `Largest by moves: 0: 107k, 2: 59k,
/// [4: 48k]`.
fn frontier(plan: &PlanView, shown: usize) -> String {
    let points = &plan.frontier;
    let places = (0..shown).map(|place| place * (points.len() - 1) / (shown - 1));
    let points = places.filter_map(|place| points.get(place)).map(|point| {
        let words = format!("{}: {}", point.moves, count(point.largest_lag));
        if point.moves as usize == plan.moves { format!("[{words}]") } else { words }
    });
    format!("Largest by moves: {}.", points.collect::<Vec<_>>().join(", "))
}

/// The plan's notes and assumptions.
pub(crate) fn notes(plan: &PlanView) -> String {
    let mut said: Vec<String> = plan.notes.iter().map(|note| format!("{}.", capital(note))).collect();
    if !plan.assumptions.is_empty() {
        said.push(format!("Assumes: {}.", plan.assumptions.join("; ")));
    }
    said.join(" ")
}
