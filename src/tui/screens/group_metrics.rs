//! The lines below a group's members: the metrics of the current and the planned assignment, how to get there, and what
//! the plan assumes.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::assign::metrics::Metrics;
use crate::health::Drain;
use crate::monitor::view::{DrainView, GroupView, PlanView};
use crate::tui::look::canvas::Canvas;
use crate::tui::look::text;
use crate::tui::look::theme::Role;
use crate::tui::words::figures::{count, drain, drain_range, outlook, plural, ratio, variation};
use crate::tui::words::member;
use crate::tui::words::plan;
use crate::tui::words::verdict;

/// Draws the metrics of both assignments, and what the plan assumes. `middle` is the column of the line between them.
pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, group: &GroupView, middle: u16) {
    let Some(current) = &group.metrics else { return };
    if area.height == 0 {
        return;
    }
    let look = canvas.look;
    let (bold, muted) = (Style::new().add_modifier(Modifier::BOLD), look.style(Role::Muted));
    let bound = verdict::bound(&group.totals, look);
    let largest = |metrics: &Metrics| {
        let optimal = match metrics.over_bound {
            Some(over) if over < 1.005 => ", optimal".to_owned(),
            Some(over) => format!(", {over:.1} times the optimum"),
            None => String::new(),
        };
        format!("largest {bound}{}{optimal}", count(metrics.largest_lag))
    };
    let right = area.right();
    let mut line = |row: u16, left: &[String], other: Option<Vec<String>>| {
        if row >= area.height {
            return;
        }
        let y = area.y + row;
        let room = if other.is_some() { middle.saturating_sub(area.x) } else { area.width };
        let style = if row == 0 { bold } else { muted };
        canvas.put(area.x, y, room, &fitting(left, room), style);
        if let Some(other) = other {
            canvas.put(middle + 1, y, 1, look.glyphs().vertical, look.style(Role::Border));
            let x = middle + 3;
            let room = right.saturating_sub(x);
            canvas.put(x, y, room, &fitting(&other, room), style);
        }
    };
    let drains = |drains: &DrainView| format!("drains {}", drain(drains.group));
    let why = |drains: &DrainView| {
        let label = |place| {
            member::label_at(group, Some(place)).map_or_else(String::new, |label| look.full(&label).into_owned())
        };
        drains.why(label)
    };
    let plan = group.plan();
    let mut now = vec![largest(current)];
    now.extend(group.drains.as_ref().map(drains));
    let then = |plan: &PlanView| {
        let moves = if plan.moves == 0 { "no moves needed".to_owned() } else { plural(plan.moves, "move") };
        vec![moves, largest(&plan.metrics), drains(&plan.drains)]
    };
    line(0, &now, plan.map(then));
    let (left, other) = (middle.saturating_sub(area.x), right.saturating_sub(middle + 3));
    let now = evenness(current, group.drains.as_ref(), if plan.is_some() { left } else { area.width });
    line(1, &now, plan.map(|plan| evenness(&plan.metrics, Some(&plan.drains), other)));
    let range = group.drain_range.map(|range| format!("likely drains in {}", drain_range(range)));
    let now: Vec<String> = group.drains.as_ref().and_then(why).or(range).into_iter().collect();
    line(2, &now, plan.map(|plan| why(&plan.drains).into_iter().collect()));
    let Some(plan) = plan else { return };
    let mut below = Rect { y: area.y + 3, height: area.height.saturating_sub(3), ..area };
    let said = plan::notes(plan);
    if below.height > u16::from(!said.is_empty()) {
        let way = plan::way(group, plan, usize::from(area.width));
        let way = text::head(&way, usize::from(area.width), look.glyphs().ellipsis).into_owned();
        canvas.put(below.x, below.y, below.width, &way, Style::new());
        below = Rect { y: below.y + 1, height: below.height - 1, ..below };
    }
    canvas.paragraph(below, &said, look.style(Role::Muted));
}

/// How even an assignment is now and, if there is a backlog and room, in an hour.
fn evenness(metrics: &Metrics, drains: Option<&DrainView>, room: u16) -> Vec<String> {
    let mean = format!("max/mean {}", ratio(metrics.lag_over_mean));
    let variation = format!("cv {}", variation(metrics.lag_variation));
    let idle = format!("idle {}", metrics.idle);
    let later = drains.and_then(|drains| {
        let [_, later] = drains.ahead;
        later.filter(|later| drains.group.drain != Drain::Done || later.largest_lag > 0)
    });
    let later = later.map(|later| format!("in 1h {}", outlook(later)));
    match later.filter(|later| mean.len() + idle.len() + later.len() + 4 <= usize::from(room)) {
        Some(later) => vec![mean, idle, later, variation],
        None => vec![mean, variation, idle],
    }
}

/// As many figures as fit. None is cut.
fn fitting(figures: &[String], room: u16) -> String {
    let mut line = String::new();
    for figure in figures {
        let gap = if line.is_empty() { "" } else { "  " };
        if line.len() + gap.len() + figure.len() > usize::from(room) {
            break;
        }
        line.push_str(gap);
        line.push_str(figure);
    }
    line
}
