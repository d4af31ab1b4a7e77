//! The lines below a group's members: the outcome of the current and the planned assignment, how to get there, and what
//! the plan assumes. Statistics are on the details page.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::assign::metrics::Metrics;
use crate::health::Drain;
use crate::look::text;
use crate::look::theme::Role;
use crate::monitor::plan::Loads;
use crate::monitor::view::{DrainView, GroupView};
use crate::tui::canvas::Canvas;
use crate::wording::figures::{count, drain_range, plural};
use crate::wording::plan_effect::{is_blocked, no_gain, shown_plan};
use crate::wording::{member, plan, verdict};

/// Draws the lines that fit. `line` is the position of the line between the two assignments.
pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, group: &GroupView, line: Option<u16>) {
    let Some(current) = group.metrics.as_ref().filter(|_| area.height > 0) else { return };
    let look = canvas.look;
    let (bold, muted) = (Style::new().add_modifier(Modifier::BOLD), look.style(Role::Muted));
    let bound = verdict::bound(&group.totals, look);
    let figures = |outcome: Option<String>, loads: Option<&Loads>, metrics: &Metrics| -> Vec<String> {
        let load = loads.and_then(Loads::highest).map(|(_, load)| format!("highest load {load}"));
        [outcome, load, Some(format!("largest lag {bound}{}", count(metrics.largest_lag)))]
            .into_iter()
            .flatten()
            .collect()
    };
    let drains = group.drains.unwrap_or_default();
    let now = match group.drain_range {
        Some(range) => Some(format!("drains in {}", drain_range(range))),
        None if group.is_falling_behind() => Some("falls behind".to_owned()),
        None => outcome(&drains).filter(|_| !verdict::is_quiet(group)),
    };
    let room = line.map_or(area.width, |line| line.saturating_sub(area.x + 1));
    let style = if verdict::is_quiet(group) { muted } else { bold };
    let end = canvas.put(area.x, area.y, room, &fitting(&figures(now, Some(group.loads()), current), room), style);
    let shown = shown_plan(group);
    if let Some((plan, line)) = shown.zip(line) {
        canvas.put(line, area.y, 1, look.glyphs().vertical, look.style(Role::Border));
        let moves = if plan.moves == 0 { "no moves needed".to_owned() } else { plural(plan.moves, "move") };
        let room = area.right().saturating_sub(line + 2);
        let figures = [vec![moves], figures(outcome(&plan.drains), group.planned_loads(), &plan.metrics)].concat();
        canvas.put(line + 2, area.y, room, &fitting(&figures, room), bold);
    } else if let Some(wordings) = no_gain(group).filter(|_| shown.is_none()) {
        let room = area.right().saturating_sub(end);
        let words = text::first_fitting(wordings.map(|words| format!(". {words}.")), usize::from(room));
        canvas.put(end, area.y, room, &words, muted);
    }
    let width = usize::from(area.width);
    let name = |index| member::label_at(group, Some(index)).map_or_else(String::new, |name| look.name(&name, 40));
    let lead = if drains.group.drain == Drain::Never { "" } else { "No drain time: " };
    let is_moot = verdict::is_quiet(group) || (drains.group.drain == Drain::Unknown && is_blocked(group));
    let lines = [
        (group.plan().map(|plan| plan::way(group, plan, width)), Style::new()),
        (drains.why(name).filter(|_| !is_moot).map(|why| format!("{lead}{why}.")), muted),
        (
            shown
                .and_then(|plan| plan.drains.why(name).filter(|why| Some(why) != drains.why(name).as_ref()))
                .map(|why| format!("Under the plan: {why}.")),
            muted,
        ),
        (shown.map(plan::notes), muted),
    ];
    let mut y = area.y + 1;
    for (words, style) in lines {
        let words = words.unwrap_or_default();
        let height = text::wrap(&words, width).len().min(usize::from(area.bottom() - y)) as u16;
        canvas.paragraph(Rect { y, height, ..area }, &words, style);
        y += height;
    }
}

/// `None` if nothing is left to drain. A group in trouble may still have a lag then, such as one without an owner.
fn outcome(drains: &DrainView) -> Option<String> {
    Some(match drains.group.drain {
        Drain::Done => return None,
        Drain::In(_) => format!("drains in {}", drains.group),
        Drain::Never if drains.group.assumed => "probably never drains".to_owned(),
        Drain::Never => "never drains".to_owned(),
        Drain::None(_) | Drain::Unknown => "drain time unknown".to_owned(),
    })
}

/// As many figures as fit. None is cut.
fn fitting(figures: &[String], room: u16) -> String {
    text::first_fitting((1..=figures.len()).rev().map(|shown| figures[..shown].join(", ")), usize::from(room))
}
