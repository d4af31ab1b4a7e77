//! The events of all groups, and the selected one in full below them.

use ratatui::layout::Rect;

use crate::diagnosis::view::View;
use crate::output::look::theme::Role;
use crate::output::table::events::{EventRow, Events};
use crate::output::tui::canvas::{Canvas, Label, Panel};
use crate::output::tui::keymap::Command;
use crate::output::tui::layout;
use crate::output::tui::screens::page;
use crate::output::tui::state::columns::Table;
use crate::output::tui::state::{Focus, State};
use crate::output::tui::widgets::table::Listed;
use crate::output::wording::event::Event;
use crate::output::wording::figures::plural;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let (areas, table, muted) = (layout::of_list(state, area), table(state), canvas.look.style(Role::Muted));
    let folded: usize = state.event_series.values().map(|series| series.count - 1).sum();
    let listed = plural(state.events.len() + folded, "event");
    let title = match state.view.events_forgotten {
        0 => listed,
        older => format!("{listed}, {older} older not listed"),
    };
    let top_right = match folded {
        0 => from(&state.view).to_owned(),
        _ => format!("repeats are folded; a filter ({}) lists each", state.keymap.key(Command::Filter)),
    };
    let panel = Panel { top_right: Label(top_right, muted), ..Panel::titled(title) };
    let inner = table.frame(canvas, areas.table, panel, &state.events);
    if state.events.is_empty() {
        let nothing = match state.events.filter.is_empty() {
            true if state.view.log.is_none() => "No events since start.".to_owned(),
            true => "No events in the part of the coordinator log that was read.".to_owned(),
            false => state.events.filter.nothing("event"),
        };
        return canvas.paragraph(inner, &nothing, muted);
    }
    table.draw(canvas, inner);
    page::selected(canvas, areas.below, state);
}

pub(super) fn table(state: &State) -> Listed<'_, Events> {
    let row = |index: usize| {
        let row = EventRow::new(Event::of(state.view.events.get(index)?), index);
        Some(EventRow { series: state.event_series.get(&index).copied(), ..row })
    };
    let rows =
        state.events.visible().filter_map(|(_, index, selected)| Some((row(index)?, state.is_fresh(), selected)));
    Listed::new(state, rows).of_list(Focus::Events, state.event_sort, Some(Table::Events))
}

/// The source of the events, in words.
fn from(view: &View) -> &'static str {
    match &view.log {
        None => "of all selected groups, seen by polling",
        Some(log) if log.caught_up < log.partitions => {
            "of all selected groups; the coordinator log is still being read"
        }
        Some(_) => "of all selected groups, from the coordinator log",
    }
}
