//! The members of a group: their table, the plan's name above its half, and what is said in place of figures.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::health::Verdict;
use crate::look::text;
use crate::look::theme::Role;
use crate::monitor::view::{GroupView, MemberView};
use crate::table::fit::Placed;
use crate::table::members::{MemberRow, Members};
use crate::table::{Context, Table};
use crate::tui::canvas::Canvas;
use crate::tui::state::{Focus, State};
use crate::tui::widgets::table::Listed;
use crate::wording::plan;
use crate::wording::plan_effect::shown_plan;

pub(super) fn table<'a>(state: &'a State, group: &'a GroupView) -> Listed<'a, Members> {
    let is_fresh = state.is_fresh_group(group);
    let rows = state.members.visible();
    let rows = rows.filter_map(|(_, index, selected)| Some((MemberRow::at(group, index)?, is_fresh, selected)));
    let mut table = Listed::new(state, rows).of_list(Focus::Members, state.member_sort, None);
    table.subject = format!("{} {}", group.id, shown_plan(group).is_some());
    table
}

/// Draws the members. Returns the position of the line between the current assignment and the plan, if there is one.
pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) -> Option<u16> {
    let table = table(state, group);
    let x_of = |columns: &[Placed], names: &[&str]| {
        let first = columns.iter().find(|placed| names.contains(&Members::COLUMNS[placed.index].name));
        first.map(|placed| area.x + placed.x as u16)
    };
    let columns = table.draw_with(canvas, area, |canvas, row, index, columns| {
        let member = table.rows[index].row;
        let Some(((remark, role), x)) = member.remark().zip(x_of(columns, &["partitions", "lag"])) else { return };
        let room = x_of(columns, &["divider"]).map_or(row.right(), |line| line - 1).saturating_sub(x);
        // The details have the reason, too.
        let is_cut = member.member.idle.is_some() && text::width(&remark) > usize::from(room);
        let place = Rect { x, width: room, ..row };
        canvas.clear(place);
        canvas.paragraph(place, if is_cut { "IDLE" } else { &remark }, canvas.look.style(role));
    });
    let (muted, mut below) = (canvas.look.style(Role::Muted), area.y + 1 + table.rows.len() as u16);
    let rest = |y: u16| Rect { y, height: area.bottom().saturating_sub(y), ..area };
    let line = x_of(&columns, &["divider"]);
    if state.members.is_empty() {
        canvas.paragraph(rest(below), &state.members.filter.nothing("member"), muted);
    } else if table.rows.len() < state.members.len() && below < area.bottom() {
        canvas.put(area.x + 2, below, area.width, &more(&table, state, group), muted);
        below += 1;
    }
    if !group.kind.reads_partitions() {
        let explained = format!("Groups of type {} commit no offsets, so they have no lag and no plan.", group.kind);
        canvas.paragraph(rest(below + 1), &explained, muted);
    }
    let (plan, line) = shown_plan(group).zip(line)?;
    // The name matters more than the titles that it covers.
    let (x, name) = (line + 2, plan::name(plan));
    let context = Context::new(&state.look, &state.view, state.view.now, 0);
    let titles = columns.iter().filter_map(|placed| {
        let column = &Members::COLUMNS[placed.index];
        let width = crate::table::title_width(&column.title(&table.rows, &context));
        let indent = if column.is_right { placed.width.saturating_sub(width) } else { 0 };
        (width > 0).then_some(area.x + (placed.x + indent) as u16)
    });
    let free: Vec<u16> = titles.filter(|title| *title >= x).map(|title| title - x).collect();
    let room = free.first().map_or(usize::MAX, |free| usize::from(free.saturating_sub(1)));
    let names = [format!("THEN {name}"), name, plan.assignor.to_string()];
    let name = names.iter().find(|name| name.len() <= room).unwrap_or(&names[2]);
    let covered = free.into_iter().find(|free| usize::from(*free) >= name.len());
    let place = Rect { x, width: covered.unwrap_or(area.right().saturating_sub(x)), height: 1, ..area };
    canvas.clear(place);
    canvas.put(x, area.y, place.width, name, Style::new().add_modifier(Modifier::BOLD));
    canvas.put(line, area.y, 1, canvas.look.glyphs().vertical, canvas.look.style(Role::Border));
    Some(line)
}

/// Counts the members that do not fit.
fn more(table: &Listed<'_, Members>, state: &State, group: &GroupView) -> String {
    let rows = || table.rows.iter().map(|shown| shown.row);
    let idle = group.idle.saturating_sub(rows().filter(|row| row.member.idle.is_some()).count());
    let about = match idle {
        1.. if state.members.filter.is_empty() => format!(", {idle} idle"),
        _ if count_fine(group.members.iter())
            == group.members.len() - table.rows.len() + count_fine(rows().map(|row| row.member)) =>
        {
            ", all OK".to_owned()
        }
        _ => String::new(),
    };
    format!("+{} more{about}", state.members.len() - table.rows.len())
}

fn count_fine<'a>(members: impl Iterator<Item = &'a MemberView>) -> usize {
    members.filter(|member| member.judgement.verdict == Verdict::Ok).count()
}
