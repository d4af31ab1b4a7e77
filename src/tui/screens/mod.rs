//! The screens. They draw the state and change nothing.

mod caption;
mod events;
mod footer;
mod group;
mod group_cells;
mod group_members;
mod group_metrics;
mod group_summary;
mod groups;
mod header;
mod page;
mod palette;
mod partitions;
mod problems;
mod rebalances;
mod slices;
mod start;
mod tally;
mod timeline;

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::look::Look;
use crate::look::theme::Role;
use crate::tui::canvas::Canvas;
use crate::tui::layout;
use crate::tui::pages::metadata;
use crate::tui::state::columns::{Table, TableColumn};
use crate::tui::state::filter::{Field, Filter};
use crate::tui::state::{Focus, Page, Screen, State};
use crate::tui::widgets::table::{self, Fit};

/// Draws the whole screen into an empty buffer of the state's size.
pub fn draw(state: &State, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(buffer, &state.look);
    let canvas = &mut canvas;
    let text = state.look.style(Role::Text);
    if text != Style::new() {
        canvas.style(Rect { x: 0, y: 0, width: state.size.0, height: state.size.1 }, text);
    }
    if layout::is_too_small(state.size) {
        let (columns, rows) = state.size;
        canvas.put(0, 0, columns, &format!("too small ({columns}x{rows})"), Style::new());
        return;
    }
    let places = layout::frame(state);
    header::draw(canvas, places.header, state);
    header::banner(canvas, places.banner, state);
    if state.is_past() {
        timeline::frame(canvas, places.body);
    }
    match (&state.page, state.screen()) {
        (Some(Page::Metadata(group)), _) => metadata::draw(canvas, places.body, state, group.as_ref()),
        (Some(open), _) => page::draw(canvas, places.body, state, open),
        (None, Screen::Groups) => groups::draw(canvas, places.body, state),
        (None, Screen::By(breakdown)) => slices::draw(canvas, places.body, state, *breakdown),
        (None, Screen::Group(id)) => group::draw(canvas, places.body, state, id),
        (None, Screen::Problems) => problems::draw(canvas, places.body, state),
        (None, Screen::Rebalances(id)) => rebalances::draw(canvas, places.body, state, id),
        (None, Screen::Events) => events::draw(canvas, places.body, state),
    }
    if let Some(palette) = &state.palette {
        palette::draw(canvas, places.body, palette);
    }
    timeline::draw(canvas, places.timeline, state);
    caption::draw(canvas, places.caption, state);
    footer::draw(canvas, places.footer, state);
}

/// Remembers how wide the columns on screen have to be. Call it when the state has changed, before [`draw`].
pub(in crate::tui) fn measure(state: &mut State) {
    let (size, shown) = (state.size, state.shown_group().map(|group| group.id.clone()));
    let filter = state.filter().text().to_owned();
    let group = |state: &State| state.shown_group().map(|group| partitions::needed(state, group)).unwrap_or_default();
    match state.screen() {
        Screen::Groups => {
            let rows = state.groups.visible().filter_map(|(_, place, _)| state.view.groups.get(place));
            let needed = group_cells::needed(state, rows.map(|group| &**group.unpacked()));
            state.widths.take(Table::Groups, (size, filter), needed);
            let needed = group(state);
            state.widths.take(Table::Partitions, (size, shown), needed);
        }
        Screen::By(_) => {
            let table = state.table().unwrap_or(Table::Topics);
            let needed = slices::needed(state);
            let of_groups = group_cells::needed(state, state.slice_groups().take(usize::from(size.1)));
            state.widths.take(table, (size, filter), needed);
            state.widths.take(Table::Groups, (size, table), of_groups);
        }
        Screen::Group(_) => {
            let needed = group(state);
            state.widths.take(Table::Partitions, (size, shown), needed);
        }
        Screen::Problems => {
            let needed = problems::needed(state);
            state.widths.take(Table::Problems, (size, filter), needed);
        }
        Screen::Rebalances(_) => {
            let needed = rebalances::needed(state);
            state.widths.take(Table::Rebalances, (size, filter, shown), needed);
        }
        Screen::Events => {
            let needed = events::needed(state);
            state.widths.take(Table::Events, (size, filter), needed);
        }
    }
}

/// The name of the column at `x` in the focused table, whose titles are in the first line of `area`.
pub(in crate::tui) fn column_at(state: &State, area: Rect, x: u16) -> Option<&'static str> {
    fn named<C: TableColumn>(fit: &Fit<C>, x: u16) -> Option<&'static str> {
        table::at(&fit.columns, x).map(|column| column.spec().name)
    }
    let within = x.checked_sub(area.x)?;
    match (state.screen(), state.focused()) {
        (Screen::Groups, _) => named(&group_cells::columns(state, area.width), within),
        (Screen::By(breakdown), _) => named(&slices::columns(state, *breakdown, area.width), within),
        (Screen::Group(_), Focus::Members) => {
            group_members::column_at(area, state.open_group()?, x).map(|column| column.spec().name)
        }
        (Screen::Group(_), _) => named(&partitions::columns(state, state.open_group()?, area.width), within),
        (Screen::Problems, _) => named(&problems::columns(state, area.width), within),
        (Screen::Rebalances(_), _) => named(&rebalances::columns(state, state.open_group()?, area.width), within),
        (Screen::Events, _) => named(&events::columns(state, area.width), within),
    }
}

/// The number of columns of the focused table that do not fit.
fn hidden(state: &State) -> usize {
    let width = layout::frame(state).body.width;
    match (state.screen(), state.open_group()) {
        (Screen::Groups, _) => group_cells::columns(state, width).hidden,
        (Screen::By(breakdown), _) => slices::columns(state, *breakdown, width).hidden,
        (Screen::Group(_), Some(group)) => partitions::columns(state, group, width).hidden,
        (Screen::Problems, _) => problems::columns(state, width).hidden,
        (Screen::Rebalances(_), Some(group)) => rebalances::columns(state, group, width).hidden,
        (Screen::Events, _) => events::columns(state, width).hidden,
        (Screen::Group(_) | Screen::Rebalances(_), None) => 0,
    }
}

/// A cell that marks what the filter has matched.
fn found(look: &Look, filter: &Filter, field: Field, text: String, style: Style) -> Line<'static> {
    let marks = filter.marks(field, &text);
    if marks.is_empty() {
        return Line::styled(text, style);
    }
    let mut spans = Vec::with_capacity(2 * marks.len() + 1);
    let mut from = 0;
    for mark in marks {
        spans.push(Span::raw(text[from..mark.start].to_owned()));
        spans.push(Span::styled(text[mark.clone()].to_owned(), look.style(Role::Found)));
        from = mark.end;
    }
    spans.push(Span::raw(text[from..].to_owned()));
    Line::from(spans).style(style)
}
