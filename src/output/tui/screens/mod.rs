//! The screens. They draw the state and change nothing.

mod assignment;
mod caption;
mod changes;
mod chart;
pub(super) mod clusters;
mod deployments;
mod events;
mod footer;
mod group;
mod group_summary;
mod groups;
mod header;
mod highlights;
mod lanes;
mod moves;
mod options;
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

use crate::output::look::theme::Role;
use crate::output::tui::canvas::{BOLD, Canvas, Frames};
use crate::output::tui::layout;
use crate::output::tui::state::{Focus, Screen, State};
use crate::output::tui::widgets::table::AnyTable;
pub(in crate::output::tui) use group::tab_at;

/// Draws the whole screen into an empty buffer of the state's size.
pub fn draw(state: &State, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(buffer, &state.look, Frames::at(state.size));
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
    // Nobody must take the past of a live dashboard for the present.
    if state.is_past() {
        canvas.border = state.look.style(Role::Warn);
        canvas.focus = canvas.border.patch(BOLD);
    }
    match (state.tab(), &state.page, state.screen()) {
        (Some((tab, id)), ..) => group::draw(canvas, places.body, state, tab, id),
        (None, Some(open), _) => page::draw(canvas, places.body, state, open),
        (None, None, Screen::By(breakdown)) => slices::draw(canvas, places.body, state, *breakdown),
        (None, None, Screen::Problems) => problems::draw(canvas, places.body, state),
        (None, None, Screen::Events) => events::draw(canvas, places.body, state),
        (None, None, Screen::Groups | Screen::Group(_) | Screen::Rebalances(_)) => {
            groups::draw(canvas, places.body, state);
        }
    }
    if let Some(palette) = &state.palette {
        palette::draw(canvas, places.body, palette);
    }
    timeline::draw(canvas, places.timeline, state);
    caption::draw(canvas, places.caption, state);
    footer::draw(canvas, places.footer, state);
}

/// The tables on screen. The one that has the focus comes first.
fn tables(state: &State) -> Vec<Box<dyn AnyTable + '_>> {
    let mut tables: Vec<Box<dyn AnyTable>> = match state.screen() {
        Screen::Groups => vec![Box::new(groups::table(state))],
        Screen::By(breakdown) => {
            return vec![Box::new(slices::table(state, *breakdown)), Box::new(slices::groups(state))];
        }
        Screen::Problems => return vec![Box::new(problems::table(state))],
        Screen::Rebalances(_) => return vec![Box::new(rebalances::table(state))],
        Screen::Events => return vec![Box::new(events::table(state))],
        Screen::Group(_) => Vec::new(),
    };
    if let Some(group) = state.shown_group() {
        tables.push(Box::new(partitions::table(state, group)));
        tables.push(Box::new(partitions::topics(state, group)));
        let index = if state.focused() == Focus::Members { 0 } else { tables.len() };
        tables.insert(index, Box::new(assignment::table(state, group)));
    }
    tables
}

/// Remembers how wide the columns on screen have to be. Call it when the state has changed, before [`draw`].
pub(in crate::output::tui) fn measure(state: &mut State) {
    let measured: Vec<_> = tables(state).iter().map(|table| table.measure()).collect();
    for measured in measured {
        state.widths.take(measured);
    }
}

/// The name of the column at `x` in the focused table, whose titles are in the first line of `area`.
pub(in crate::output::tui) fn column_at(state: &State, area: Rect, x: u16) -> Option<&'static str> {
    tables(state).first()?.column_at(area.width, x.checked_sub(area.x)?)
}
