//! All topics, hosts or brokers, and below them the groups of the selected one.

use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;

use crate::look::text;
use crate::look::theme::Role;
use crate::monitor::view::{Breakdown, Slice};
use crate::tui::canvas::Canvas;
use crate::tui::layout;
use crate::tui::screens::{found, group_cells, tally};
use crate::tui::state::State;
use crate::tui::state::columns::{Table, TableColumn};
use crate::tui::state::rows::slices::{SliceColumn, kind};
use crate::tui::widgets::table::{self, Column, Fit, cell};
use crate::wording::figures::{plural, rate};
use crate::wording::verdict::{self, ShownVerdict, WORD};

/// The least width with room for the verdict's word.
const WITH_WORD: u16 = 59;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, breakdown: Breakdown) {
    let places = layout::slices(state, area);
    tally::draw(canvas, places.tally, state);
    if state.awaits_slices() {
        return canvas.paragraph(places.table, "Adding up the partitions.", Style::new());
    }
    let (slices, list) = &state.slices;
    if list.is_empty() {
        let what = kind(breakdown).word;
        let nothing = if list.filter.is_empty() { format!("No {what}s yet.") } else { list.filter.nothing(what) };
        return canvas.paragraph(places.table, &nothing, Style::new());
    }
    let columns = columns(state, breakdown, places.table.width).columns;
    table::head(canvas, places.table, &columns, state.columns.choosing);
    for ((_, place, selected), y) in list.visible().zip(places.table.y + 1..places.table.bottom()) {
        let Some(slice) = slices.get(place) else { continue };
        table::row(canvas, (area.x, y), &columns, |id, width| content(state, breakdown, slice, id, width));
        let row = Rect { y, height: 1, ..area };
        table::mark(canvas, row, &columns, &SliceColumn::Name, (selected, state.is_fresh()));
    }
    let Some(slice) = state.selected_slice().filter(|_| places.below.height > 2) else { return };
    let title = Rect { height: 1, ..places.below };
    canvas.heading(title, &heading(state, breakdown, slice));
    let groups = Rect { y: title.y + 1, height: places.below.height - 1, ..places.below };
    let rows = state.slice_groups().map(|group| (group, false));
    group_cells::draw(canvas, groups, state, rows);
}

/// The title above the groups of a slice: `orders: 3 groups`, `broker 2, kafka-2:9092, rack b: 12 groups`.
fn heading(state: &State, breakdown: Breakdown, slice: &Slice) -> String {
    let name = state.look.full(&slice.name);
    let mut words = if breakdown == Breakdown::Brokers { format!("broker {name}") } else { name.into_owned() };
    let node = slice.name.raw().parse().ok().and_then(|id: i32| state.view.cluster.nodes.get(&id));
    if let Some(node) = node.filter(|_| breakdown == Breakdown::Brokers) {
        words = format!("{words}, {}:{}", state.look.full(&node.host), node.port);
        if let Some(rack) = &node.rack {
            words = format!("{words}, rack {}", state.look.full(rack));
        }
    }
    format!("{words}: {}", plural(slice.groups.len(), "group"))
}

/// The widths that the rows on screen need, by the names of columns.
pub(super) fn needed(state: &State) -> Vec<(&'static str, u16)> {
    let (slices, list) = &state.slices;
    let slices = || list.visible().filter_map(|(_, place, _)| slices.get(place));
    let name = slices().map(|slice| text::width(&slice.name.safe())).max().unwrap_or(0);
    let lag = slices().map(|slice| text::width(&verdict::total(&slice.totals, &state.look))).max().unwrap_or(0);
    vec![(SliceColumn::Name.spec().name, name.min(60) as u16), (SliceColumn::Lag.spec().name, lag as u16)]
}

pub(super) fn columns(state: &State, breakdown: Breakdown, width: u16) -> Fit<SliceColumn> {
    let table = state.table().unwrap_or(Table::Topics);
    let needs = |column: SliceColumn| state.widths.of(table, column.spec().name);
    let column = |id, width| Column::new(id, state.slice_sort, width);
    let verdict = column(SliceColumn::Verdict, if width < WITH_WORD { 1 } else { 2 + WORD }).stays();
    let verdict = if width < WITH_WORD { verdict.titled("") } else { verdict };
    let name = needs(SliceColumn::Name).max(8);
    let brokers = breakdown == Breakdown::Brokers;
    let members = !brokers;
    let ranked = [
        Some(verdict),
        Some(column(SliceColumn::Name, name).or(18).stays().titled(kind(breakdown).title)),
        Some(column(SliceColumn::Lag, needs(SliceColumn::Lag).clamp(6, 8)).right()),
        Some(column(SliceColumn::Behind, 8).right()),
        Some(column(SliceColumn::Groups, 20).or(8)),
        members.then(|| column(SliceColumn::Members, 14).or(8)),
        brokers.then(|| column(SliceColumn::Coordinates, 12).right()),
        Some(column(SliceColumn::Partitions, 11).right()),
        Some(column(SliceColumn::In, 6).right()),
        Some(column(SliceColumn::Out, 6).right()),
    ];
    table::fit(ranked.into_iter().flatten().collect(), table, &state.columns, width)
}

fn content(state: &State, breakdown: Breakdown, slice: &Slice, id: SliceColumn, width: u16) -> Line<'static> {
    let look = &state.look;
    let plain = Style::new();
    match id {
        SliceColumn::Verdict => {
            let (severity, verdict) = slice.worst;
            let shown = ShownVerdict { severity, verdict };
            let shown = if state.is_fresh() { shown } else { ShownVerdict::UNKNOWN };
            cell(shown.words(width), look.style(shown.role()))
        }
        SliceColumn::Name => {
            let field = kind(breakdown).field;
            let name = look.name(&slice.name, usize::from(width));
            found(look, &state.slices.1.filter, field, name, plain)
        }
        SliceColumn::Groups => {
            let all = slice.groups.len();
            match slice.in_trouble {
                0 => cell(all.to_string(), plain),
                trouble => {
                    let words = format!("{all} ({trouble} in trouble)");
                    let words = if words.len() > usize::from(width) { format!("{all} ({trouble})") } else { words };
                    cell(words, look.style(Role::Warn))
                }
            }
        }
        SliceColumn::Coordinates => cell(slice.coordinates.to_string(), plain),
        SliceColumn::Partitions => cell(slice.partitions.to_string(), plain),
        SliceColumn::Lag => cell(verdict::total(&slice.totals, look), plain),
        SliceColumn::Behind => cell(verdict::behind(slice.time_lag, slice.totals.behind().is_some(), look), plain),
        SliceColumn::In => cell(rate(slice.rates.written), plain),
        SliceColumn::Out => cell(rate(slice.rates.consumed), plain),
        SliceColumn::Members if slice.idle > 0 => {
            cell(format!("{:>3} ({} idle)", slice.members, slice.idle), look.style(Role::Accent))
        }
        SliceColumn::Members => cell(format!("{:>3}", slice.members), plain),
    }
}
