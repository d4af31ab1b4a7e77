//! The list of groups, and the selected one below it: which one is in trouble, why, and whether another assignment would
//! help.

use std::ops::Range;

use ratatui::layout::Rect;
use ratatui::style::Style;

use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::view::{Fold, GroupHealthCounts, GroupView, NO_GROUPS, TallyPart};
use crate::model::GroupState;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::table::fit::Placed;
use crate::output::table::groups::{GroupRow, Groups, PLAN_COLUMN, listed};
use crate::output::table::sorting::Sort;
use crate::output::table::{CellContext, Priority, Table as _, notes};
use crate::output::tui::canvas::{BOLD, Canvas, Frames, Label, Panel};
use crate::output::tui::keymap::Command;
use crate::output::tui::layout;
use crate::output::tui::screens::{group, start, tally};
use crate::output::tui::state::columns::Table;
use crate::output::tui::state::filter::Field;
use crate::output::tui::state::{Focus, Freshness, State};
use crate::output::tui::widgets::table::Listed;
use crate::output::wording::figures::plural;
use crate::output::wording::folded;
use crate::output::wording::selection::{NO_READERS, suggestion};
use crate::output::wording::verdict::ShownVerdict;

/// From this width on, the main figures come before the other columns.
const WITH_MAIN_FIGURES: u16 = 120;
/// The priorities from that width on. The first is left out unless a row's highlights need the room of the trend.
static MAIN_FIGURES: [(&str, Priority); 5] = [
    ("trend", Priority::AfterNames(0)),
    ("rebalances", Priority::Essential(4)),
    (PLAN_COLUMN, Priority::Essential(5)),
    ("drains", Priority::Essential(6)),
    ("members", Priority::AfterNames(1)),
];
/// From this width on, one row can show all three highlights beside its time lag.
const WITH_ALL_HIGHLIGHTS: u16 = 80;
/// The priorities while a row needs that room. The time lag says more than the lag in records.
static LAG_GIVES_WAY: [(&str, Priority); 1] = [("lag", Priority::Optional(0))];
/// What names keep beside the main figures, unless highlights need the room. It holds the last two parts of most dotted names.
const LEAST_NAME_WIDTH: usize = 28;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let areas = layout::of_list(state, area);
    if state.freshness() == Freshness::Connecting && state.groups.is_empty() {
        return start::draw(canvas, area, state);
    }
    tally::draw(canvas, areas.above, state);
    let (table, muted) = (table(state), canvas.look.style(Role::Muted));
    let mut panel = Panel {
        top_right: Label(tally::totals(state), muted),
        footer: Label(rest(state, &table).unwrap_or_default(), muted),
        ..Panel::titled(title(state))
    };
    let (window, red) = (state.groups.window(), canvas.look.style(Role::Critical).patch(BOLD));
    if let above @ 1.. = critical_rows(state, 0..window.start) {
        // Only a title is sure of its room.
        panel.title = Label(format!("{above} critical above"), red);
    }
    if let below @ 1.. = critical_rows(state, window.end..state.groups.len()) {
        panel.footer = Label(format!("{} more, {below} critical", state.groups.len() - window.end), red);
    }
    if state.groups.is_empty() {
        let inner = panel.draw(canvas, areas.table.union(areas.below));
        return canvas.paragraph(inner, &nothing(state), Style::new());
    }
    let inner = table.frame(canvas, areas.table, panel, &state.groups);
    table.draw_with(canvas, inner, |canvas, row, index, columns| {
        let shown = &table.rows[index];
        if let Some(fold) = state.index.fold_in_row(&shown.row.group.id) {
            draw_folded_row(canvas, row, fold, state);
        } else {
            draw_highlights_over_trend(canvas, row, shown.row, columns, &shown.context(&table.context()));
        }
    });
    super::highlights::draw(canvas, areas.highlights, state);
    if let Some(group) = state.selected_group() {
        group::draw_in(canvas, &layout::below_list(state, areas.below), state, group);
    }
}

/// How many of these rows would be red.
fn critical_rows(state: &State, rows: Range<usize>) -> usize {
    state.critical_rows.iter().filter(|row| rows.contains(row) && state.is_fresh()).count()
}

/// A row whose highlights or critical notes do not fit into their column gives them the room of its trend. The other rows
/// keep theirs.
fn draw_highlights_over_trend(
    canvas: &mut Canvas<'_>,
    area: Rect,
    row: GroupRow<'_>,
    columns: &[Placed],
    context: &CellContext<'_>,
) {
    let Some([trend, notes]) = trend_and_notes(columns) else { return };
    if notes::width_for_highlights(row, context) > notes.width {
        let place = Rect { x: area.x + trend.x as u16, width: (notes.x + notes.width - trend.x) as u16, ..area };
        canvas.clear(place);
        let cell = notes::cell(row, &context.with_room(place.width.into()));
        canvas.line(place.x, place.y, place.width, &cell.spans.into());
    }
}

/// The last two columns, if they are the trend and the notes.
fn trend_and_notes(columns: &[Placed]) -> Option<[Placed; 2]> {
    let is_pair = |pair: &[Placed; 2]| pair.map(|placed| Groups::COLUMNS[placed.index].name) == ["trend", "notes"];
    columns.last_chunk().copied().filter(is_pair)
}

/// How many cells the highlights of a row would lack, even with the room of its trend.
fn missing_room_for_highlights(table: &Listed<'_, Groups>, state: &State) -> usize {
    let (context, screen) = (table.context(), Rect::new(0, 0, state.size.0, state.size.1));
    let needed = table.rows.iter().map(|shown| notes::width_for_highlights(shown.row, &shown.context(&context))).max();
    let Some(needed @ 1..) = needed else { return 0 };
    let columns = table.fit(Frames::at(state.size).inner(screen).width);
    let room = match (trend_and_notes(&columns), columns.last()) {
        (Some([trend, notes]), _) => notes.x + notes.width - trend.x,
        (None, Some(last)) if state.size.0 >= WITH_MAIN_FIGURES && Groups::COLUMNS[last.index].name == "notes" => {
            last.width
        }
        _ => return 0,
    };
    needed.saturating_sub(room)
}

fn draw_folded_row(canvas: &mut Canvas<'_>, row: Rect, fold: Fold, state: &State) {
    let (severity, role) =
        if fold == Fold::Dormant { (Severity::Warn, Role::Warn) } else { (Severity::Critical, Role::Critical) };
    let verdict = ShownVerdict { severity, verdict: Verdict::Stopped };
    let sentence = verdict.marked(&folded::backlogs(fold, state.counts.folded(fold), canvas.look), canvas.look);
    let with_key = format!("{sentence}; {} lists them", state.keymap.key(Command::Open));
    let fitting = if text::width(&with_key) <= usize::from(row.width) { with_key } else { sentence };
    canvas.clear(row);
    canvas.paragraph(row, &fitting, canvas.look.style(role));
}

/// `16 groups`, or `3 of at least 16 groups`.
fn title(state: &State) -> String {
    let Some(listing) = state.view.listing else { return "Groups".to_owned() };
    let (selected, total) = (state.view.groups.len(), listing.total.max(state.view.groups.len()));
    match (listing.complete, selected == total) {
        (true, true) => plural(total, "group"),
        (true, false) => format!("{selected} of {total} groups"),
        (false, _) => format!("{selected} of at least {total} groups"),
    }
}

/// That the groups which do not fit are fine, if that is so.
fn rest(state: &State, table: &Listed<'_, Groups>) -> Option<String> {
    let (counts, hidden) = (state.counts, state.groups.len() - table.rows.len());
    let shown: GroupHealthCounts =
        table.rows.iter().map(|it| TallyPart::of(it.row.group)).collect::<Vec<_>>().iter().collect();
    let unlisted = |fold| {
        let is_folded = table.rows.iter().any(|it| state.index.fold_in_row(&it.row.group.id) == Some(fold));
        if is_folded { counts.folded(fold).groups.saturating_sub(shown.folded(fold).groups) } else { 0 }
    };
    let shows_all_trouble = (shown.warning, shown.unknown, shown.catching_up)
        == (counts.warning, counts.unknown, counts.catching_up)
        && shown.critical + unlisted(Fold::FoundStopped) == counts.critical
        && shown.dormant.groups + unlisted(Fold::Dormant) == counts.dormant.groups;
    let verb = if hidden == 1 { "is" } else { "are" };
    (hidden > 0 && shows_all_trouble && state.is_fresh()).then(|| format!("{hidden} more {verb} ok"))
}

pub(super) fn table(state: &State) -> Listed<'_, Groups> {
    let rows = state.groups.visible();
    let groups = rows.filter_map(|(_, index, selected)| Some((listed(state.view.groups.get(index)?), selected)));
    let mut table = table_of(state, groups);
    if state.size.0 < WITH_ALL_HIGHLIGHTS || missing_room_for_highlights(&table, state) == 0 {
        return table;
    }
    if state.size.0 < WITH_MAIN_FIGURES {
        table.priorities = &LAG_GIVES_WAY;
    } else {
        table.priorities = &MAIN_FIGURES;
        table.least_name_width = LEAST_NAME_WIDTH.saturating_sub(missing_room_for_highlights(&table, state));
    }
    table
}

/// A table of these groups, each with whether it is selected.
pub(super) fn table_of<'a>(
    state: &'a State,
    groups: impl Iterator<Item = (&'a GroupView, bool)>,
) -> Listed<'a, Groups> {
    let has_default_columns =
        state.columns.of(Table::Groups).is_none() && state.columns.page == 0 && state.group_sort == Sort::default();
    let groups: Vec<_> = groups.collect();
    let omits_type = has_default_columns && groups.iter().all(|(group, _)| group.state == GroupState::Stable);
    let row = |(group, is_selected): (&'a GroupView, bool)| {
        let is_marked = state.marked.contains(&group.id);
        let omits_state = has_default_columns && group.state == GroupState::Stable;
        (
            GroupRow { is_marked, omits_state, omits_type, ..GroupRow::of(group) },
            state.is_fresh_group(group),
            is_selected,
        )
    };
    let mut table =
        Listed::new(state, groups.into_iter().map(row)).of_list(Focus::Groups, state.group_sort, Some(Table::Groups));
    table.field = Some(Field::Group);
    if state.size.0 >= WITH_MAIN_FIGURES {
        table.priorities = &MAIN_FIGURES[1..];
        table.least_name_width = LEAST_NAME_WIDTH;
    }
    table
}

/// Why the table is empty.
fn nothing(state: &State) -> String {
    if !state.filter().is_empty() {
        return state.filter().nothing("group");
    }
    if state.hidden.count() > 0 {
        return "All groups are hidden. :watch * shows them again.".to_owned();
    }
    match state.view.listing {
        None => "Nothing read yet.".to_owned(),
        Some(listing) if !listing.complete => {
            "No group matches the selection yet. The list of groups is incomplete; 3 shows why.".to_owned()
        }
        Some(listing) if listing.total > 0 => match suggestion(&state.view) {
            Some(near) => format!("No group matches --group; {near}"),
            None if state.selects_topics => NO_READERS.to_owned(),
            None => "No group matches --group and --exclude-group.".to_owned(),
        },
        Some(_) => NO_GROUPS.to_owned(),
    }
}
