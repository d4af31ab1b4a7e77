//! The members of a group: the current assignment on the left, and the plan on the right. Both halves are one table, so
//! that their rows scroll together and their bars have one scale.

use ratatui::layout::Rect;
use ratatui::style::Style;

use crate::diagnosis::evidence::Drain;
use crate::diagnosis::plan::{BarQuantity, PlanView, PlannedMember};
use crate::diagnosis::rank::Severity;
use crate::diagnosis::view::GroupView;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::table::Priority::Optional;
use crate::output::table::Table;
use crate::output::table::fit::Placed;
use crate::output::table::groups::WITH_WORD;
use crate::output::table::members::{DIVIDER, MemberRow, Members};
use crate::output::tui::canvas::{BOLD, Canvas, Frames, Label, Panel};
use crate::output::tui::keymap::{Change, Command};
use crate::output::tui::state::{Focus, State};
use crate::output::tui::widgets::table::Listed;
use crate::output::wording::figures::plural;
use crate::output::wording::plan_effect::shown_plan;

use crate::output::wording::{plan, verdict};

pub(super) fn table<'a>(state: &'a State, group: &'a GroupView) -> Listed<'a, Members> {
    let is_fresh = state.is_fresh_group(group);
    let (rows, plan) = (state.members.visible(), shown_plan(group));
    let rows = rows.filter_map(|(_, index, selected)| {
        Some((MemberRow { plan, ..MemberRow::at(group, index)? }, is_fresh, selected))
    });
    let mut table = Listed::new(state, rows).of_list(Focus::Members, state.member_sort, None);
    if let Some((last, folded)) = table.rows.last_mut().zip(folded_row(state, group)) {
        last.row = folded;
    }
    table.subject = format!("{} {}", group.id, plan.is_some());
    table.has_tight_names = true;
    // The figure next to a meter is the one that it shows.
    if measure(group) == BarQuantity::Lag {
        table.swapped = &[("load", "lag"), ("planned-load", "planned-lag")];
    }
    // Two bars leave room for one figure each: the one that they show.
    table.priorities = match (plan, measure(group)) {
        (None, _) => &[],
        (Some(_), _) if usize::from(state.size.0) < WITH_WORD => {
            &[("load", Optional(1)), ("planned-load", Optional(1))]
        }
        (Some(_), BarQuantity::Load | BarQuantity::Input) => &[("lag", Optional(1)), ("planned-lag", Optional(4))],
        (Some(_), BarQuantity::Lag) => &[("load", Optional(1)), ("planned-load", Optional(1))],
    };
    table
}

/// The last row on screen stands for all members from there on, if none of them changes. The cursor unfolds it.
fn folded_row<'a>(state: &State, group: &'a GroupView) -> Option<MemberRow<'a>> {
    let last = state.members.window().end.checked_sub(1)?;
    let folded = state.members.len() - last;
    let has_cursor = state.focused() == Focus::Members && state.members.index() == last;
    if has_cursor || !(2..=state.folded_members(group)).contains(&folded) {
        return None;
    }
    let busiest = state.member_rows(group).skip(last).max_by(|a, b| a.meter_value().total_cmp(&b.meter_value()))?;
    Some(MemberRow { folded, ..busiest })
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
    let plan = shown_plan(group).zip(divider);
    let left = plan.map_or(area, |(_, x)| Rect { width: x + 1 - area.x, ..area });
    // The frames of both halves run through the table, so they are drawn after it.
    table.draw_with(canvas, inner, |canvas, row, index, columns| {
        let member = table.rows[index].row;
        let Some(((remark, style), x)) =
            member.remark(canvas.look).zip(x_of(columns, &["bar", "load", "partitions", "lag"]))
        else {
            return;
        };
        let has_state = x_of(columns, &["verdict"]).is_some() && member.member.idle.is_some() && area.width >= 60;
        let remark = if has_state { remark.trim_start_matches("IDLE ") } else { &remark };
        let place = Rect { x, width: divider.map_or(row.right(), |line| line - 1).saturating_sub(x), ..row };
        canvas.clear(place);
        canvas.paragraph(place, remark, style);
    });
    let is_fresh = state.is_fresh_group(group);
    let (window, has_focus) = (state.members.window(), table.has_focus());
    let folded = table.rows.last().map_or(0, |last| last.row.folded.saturating_sub(1));
    let hidden = state.members.len() - window.len() - folded;
    let mut now = Panel { has_focus, ..current(canvas, left, state, group) };
    let why_not = is_fresh.then(|| plan::why_not(group)).flatten();
    if let Some(why_not) = why_not.filter(|_| plan.is_none()) {
        let outcome = &now.footer.0;
        let both = if outcome.is_empty() { why_not } else { format!("{outcome}; {why_not}") };
        now.footer.0 = if canvas.frames == Frames::Whole { both } else { outcome.clone() };
    }
    if hidden > 0 {
        let idle = group.idle.saturating_sub(table.rows.iter().filter(|it| it.row.member.idle.is_some()).count());
        let is_changed = |member: &&PlannedMember| member.gained + member.lost > 0;
        let shows_all_moves = plan.is_some_and(|(plan, _)| {
            let shown = table.rows.iter().filter_map(|shown| shown.row.planned());
            shown.filter(is_changed).count() == plan.members.iter().filter(is_changed).count()
        });
        now.bottom_right = match idle {
            1.. if state.members.filter.is_empty() => {
                Label(format!("{hidden} more, {idle} idle"), canvas.look.style(Role::Highlight))
            }
            _ if shows_all_moves => Label(format!("{hidden} more unchanged"), canvas.look.style(Role::Muted)),
            _ => Label(format!("{hidden} more"), canvas.look.style(Role::Muted)),
        };
    }
    if let Some((plan, x)) = plan {
        let right = Rect { x: x + 1, width: area.right().saturating_sub(x + 1), ..area };
        Panel { has_focus, ..planned(canvas, right, state, group, plan) }.draw(canvas, right);
    }
    now.draw(canvas, left);
    canvas.scrollbar(area, window.start, window.len(), state.members.len() - folded);
    if state.members.is_empty() {
        canvas.paragraph(inner, &state.members.filter.nothing("member"), canvas.look.style(Role::Muted));
    }
}

/// Draws the line that says why Do advises something else than the right half.
pub(super) fn draw_recommendation(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) {
    if area.is_empty() {
        return;
    }
    let Some(other) = state.recommended_instead(group) else { return };
    let (sentence, key) = (plan::recommended_instead(group, other), state.keymap.key(Command::Ask(Change::Assignor)));
    let can_draw = !key.is_empty() && group.what_if_question_for(other).is_some();
    let with_key = |form: &String| if can_draw { format!("{form} Press {key} to draw that.") } else { form.clone() };
    let cut = text::head(&sentence[1], area.width.into(), canvas.look.glyphs().ellipsis).into_owned();
    let words =
        text::first_fitting(sentence.iter().map(with_key).chain(sentence.clone()).chain([cut]), area.width.into());
    canvas.put(area.x, area.y, area.width, &canvas.look.text(&words), Style::new());
}

fn measure(group: &GroupView) -> BarQuantity {
    group.bar_chart(shown_plan(group).is_some()).bar_quantity()
}

/// The style of a forecast: only one that never ends is a reason to act.
fn outcome_style(canvas: &Canvas<'_>, group: &GroupView, drain: Drain) -> Style {
    let is_trouble = drain == Drain::Never && group.judgement.severity <= Severity::Warn;
    if is_trouble { canvas.look.style(verdict::shape_role(group)) } else { BOLD }
}

fn current(canvas: &Canvas<'_>, area: Rect, state: &State, group: &GroupView) -> Panel {
    let (look, muted) = (canvas.look, canvas.look.style(Role::Muted));
    if !group.kind.reads_partitions() {
        let footer = Label(format!("{} groups commit no offsets, so they have no lag and no plan", group.kind), muted);
        return Panel { footer, ..Panel::titled("Members") };
    }
    let drain = group.drains.unwrap_or_default().group.drain;
    let outcome = plan::outcome_now(group).filter(|_| state.is_fresh_group(group)).unwrap_or_default();
    let of = if group.last_generation { " of the last generation" } else { "" };
    let (title, members) =
        (plan::title_now(group, measure(group), look), format!("{}{of}", plural(group.members_now(), "member")));
    // The lists have bare numbers if there is one topic, so the frame names it.
    let on_topic = group.bar_chart(false).only_topic().map(|topic| format!("{members} on {}", look.full(topic)));
    let room = canvas.frames.label_room(area).saturating_sub(text::width(&title) + " ─ ".chars().count());
    Panel {
        top_right: Label(on_topic.filter(|words| text::width(words) <= room).unwrap_or(members), muted),
        footer: Label(outcome, outcome_style(canvas, group, drain)),
        ..Panel::titled(title)
    }
}

fn planned(canvas: &Canvas<'_>, area: Rect, state: &State, group: &GroupView, plan: &PlanView) -> Panel {
    let room = canvas.frames.label_room(area);
    let title = text::first_fitting(
        [
            plan::title_then(group, plan, measure(group)),
            plan::question(&plan.question),
            plan.assignor.to_string(),
            "then".to_owned(),
        ],
        room,
    );
    let [whole, short] = plan::outcome_then(group, plan);
    let outcome = match canvas.frames {
        _ if !state.is_fresh_group(group) => String::new(),
        Frames::Whole if text::width(&whole) > room => short,
        _ => whole,
    };
    let cures_part = group.planned_partial_recovery().is_some() && group.would_gain();
    let style = if cures_part { BOLD } else { outcome_style(canvas, group, plan.drains.group.drain) };
    Panel {
        top_right: Label(plan::caveat(group, plan).unwrap_or_default().to_owned(), canvas.look.style(Role::Muted)),
        footer: Label(outcome, style),
        ..Panel::titled(title)
    }
}
