//! The members of a group: the current assignment on the left, and the plan on the right. Both halves are one table, so
//! that their rows scroll together and their bars have one scale.

use ratatui::layout::Rect;
use ratatui::style::Style;

use crate::assign::Assignor;
use crate::health::{Drain, Severity};
use crate::look::text;
use crate::look::theme::Role;
use crate::monitor::view::{GroupView, PlanView};
use crate::table::Table;
use crate::table::fit::Placed;
use crate::table::members::{DIVIDER, MemberRow, Members};
use crate::tui::canvas::{BOLD, Canvas, Frames, Label, Panel};
use crate::tui::keymap::{Change, Command};
use crate::tui::state::{Focus, State};
use crate::tui::widgets::table::Listed;
use crate::wording::figures::plural;

use crate::wording::{plan, verdict};

pub(super) fn table<'a>(state: &'a State, group: &'a GroupView) -> Listed<'a, Members> {
    let is_fresh = state.is_fresh_group(group);
    let (rows, plan) = (state.members.visible(), state.drawn_plan(group));
    let rows = rows.filter_map(|(_, index, selected)| {
        Some((MemberRow { plan, ..MemberRow::at(group, index)? }, is_fresh, selected))
    });
    let mut table = Listed::new(state, rows).of_list(Focus::Members, state.member_sort, None);
    table.subject = format!("{} {} {}", group.id, plan.is_some(), group.offers_plan());
    table
}

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) {
    if area.is_empty() {
        return;
    }
    let (table, inner) = (table(state, group), canvas.frames.inner(area));
    let x_of = |columns: &[Placed], names: &[&str]| {
        let first = columns.iter().find(|placed| names.contains(&Members::COLUMNS[placed.index].name));
        first.map(|placed| inner.x + placed.x as u16)
    };
    let divider = x_of(&table.fit(inner.width), &[DIVIDER]);
    let plan = state.drawn_plan(group).zip(divider);
    let left = plan.map_or(area, |(_, x)| Rect { width: x + 1 - area.x, ..area });
    // The frames of both halves run through the table, so they are drawn after it.
    table.draw_with(canvas, inner, |canvas, row, index, columns| {
        let member = table.rows[index].row;
        let Some(((remark, role), x)) = member.remark().zip(x_of(columns, &["bar", "load", "partitions", "lag"]))
        else {
            return;
        };
        let has_state = x_of(columns, &["verdict"]).is_some() && member.member.idle.is_some() && area.width >= 60;
        let remark = if has_state { remark.trim_start_matches("IDLE ") } else { &remark };
        let place = Rect { x, width: divider.map_or(row.right(), |line| line - 1).saturating_sub(x), ..row };
        canvas.clear(place);
        canvas.paragraph(place, remark, canvas.look.style(role));
    });
    let is_fresh = state.is_fresh_group(group);
    let (window, has_focus) = (state.members.window(), table.has_focus());
    let hidden = state.members.len() - window.len();
    let mut now = Panel { has_focus, ..current(canvas, group, is_fresh) };
    let why_not = is_fresh.then(|| plan::why_not(group, &state.keymap.key(Command::Ask(Change::Assignor)))).flatten();
    if let Some(why_not) = why_not.filter(|_| plan.is_none()) {
        let outcome = &now.footer.0;
        let both = if outcome.is_empty() { why_not } else { format!("{outcome}; {why_not}") };
        now.footer.0 = if canvas.frames == Frames::Whole { both } else { outcome.clone() };
    }
    if hidden > 0 {
        let idle = group.idle.saturating_sub(table.rows.iter().filter(|it| it.row.member.idle.is_some()).count());
        let idle = if idle > 0 && state.members.filter.is_empty() { format!(", {idle} idle") } else { String::new() };
        now.bottom_right = Label(format!("{hidden} more{idle}"), canvas.look.style(Role::Muted));
    }
    now.draw(canvas, left);
    if let Some((plan, x)) = plan {
        let right = Rect { x: x + 1, width: area.right().saturating_sub(x + 1), ..area };
        Panel { has_focus, ..planned(canvas, right, group, plan, is_fresh) }.draw(canvas, right);
    }
    canvas.scrollbar(area, window.start, window.len(), state.members.len());
    if state.members.is_empty() {
        canvas.paragraph(inner, &state.members.filter.nothing("member"), canvas.look.style(Role::Muted));
    }
}

/// A bar means load once that is known.
fn measure(group: &GroupView) -> &'static str {
    if group.loads().highest().is_some() { "Load" } else { "Lag" }
}

/// The style of a forecast: only one that never ends is a reason to act.
fn outcome_style(canvas: &Canvas<'_>, group: &GroupView, drain: Drain) -> Style {
    let is_trouble = drain == Drain::Never && group.judgement.severity <= Severity::Warn;
    if is_trouble { canvas.look.style(verdict::shape_role(group)) } else { BOLD }
}

fn current(canvas: &Canvas<'_>, group: &GroupView, is_fresh: bool) -> Panel {
    let (look, muted) = (canvas.look, canvas.look.style(Role::Muted));
    if !group.kind.reads_partitions() {
        let footer = Label(format!("{} groups commit no offsets, so they have no lag and no plan", group.kind), muted);
        return Panel { footer, ..Panel::titled("Members") };
    }
    let assignor = group.assignor.as_ref().map(|name| format!(": {}", look.name(name, 24))).unwrap_or_default();
    let drain = group.drains.unwrap_or_default().group.drain;
    let outcome = plan::outcome_now(group).filter(|_| is_fresh).unwrap_or_default();
    let of = if group.last_generation { " of the last generation" } else { "" };
    Panel {
        top_right: Label(format!("{}{of}", plural(group.members_now(), "member")), muted),
        footer: Label(outcome, outcome_style(canvas, group, drain)),
        ..Panel::titled(format!("{} now{assignor}", measure(group)))
    }
}

fn planned(canvas: &Canvas<'_>, area: Rect, group: &GroupView, plan: &PlanView, is_fresh: bool) -> Panel {
    let (room, question) = (canvas.frames.label_room(area), plan::question(&plan.question));
    let is_own = group.own_assignor() == Some(plan.assignor);
    let change = plan::members(&plan.question).filter(|_| is_own && plan.assignor != Assignor::LagBalanced);
    let subject = match change {
        Some(members) => format!("with {members}"),
        None if plan.assignor == Assignor::LagBalanced => format!("if {question}"),
        None => format!("with {question}"),
    };
    let titles = if group.advised_switch().is_some() && !group.shows_plan() {
        [format!("For comparison: {question}"), format!("vs. {question}")]
    } else {
        [format!("{} {subject}", measure(group)), question]
    };
    let title = text::first_fitting(titles, room);
    let outcome = if is_fresh { plan::outcome_then(group, plan) } else { String::new() };
    let outcome = match canvas.frames {
        Frames::Whole if text::width(&outcome) > room => outcome.replace("catches up in ", ""),
        _ => outcome,
    };
    Panel {
        top_right: Label(plan::caveat(group, plan).unwrap_or_default().to_owned(), canvas.look.style(Role::Muted)),
        footer: Label(outcome, outcome_style(canvas, group, plan.drains.group.drain)),
        ..Panel::titled(if title.is_empty() { plan.assignor.to_string() } else { title })
    }
}
