//! The events of all groups, and the selected one in full below them.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::Line;

use crate::health::rebalances::{GroupEvent, GroupEventKind};
use crate::look::Look;
use crate::look::text;
use crate::look::theme::Role;
use crate::monitor::view::View;
use crate::tui::canvas::Canvas;
use crate::tui::layout;
use crate::tui::screens::{page, rebalances};
use crate::tui::state::State;
use crate::tui::state::columns::{Table, TableColumn};
use crate::tui::state::event_rows::EventColumn;
use crate::tui::widgets::table::{self, Column, Fit, cell};
use crate::wording::event::{self, Event};
use crate::wording::figures::plural;
use crate::wording::time;
use crate::wording::verdict::ShownVerdict;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let places = layout::events(state, area);
    head(canvas, places.tally, state);
    if state.events.is_empty() {
        let nothing = match state.events.filter.is_empty() {
            true if state.view.log.is_none() => "No events since start.".to_owned(),
            true => "No events in the part of the coordinator log that was read.".to_owned(),
            false => state.events.filter.nothing("event"),
        };
        canvas.paragraph(places.table, &nothing, canvas.look.style(Role::Muted));
        return;
    }
    let columns = columns(state, places.table.width).columns;
    table::head(canvas, places.table, &columns, state.columns.choosing);
    for ((event, selected), y) in visible(state).zip(places.table.y + 1..places.table.bottom()) {
        table::row(canvas, (area.x, y), &columns, |id, width| content(state, event, id, usize::from(width)));
        let row = Rect { y, height: 1, ..area };
        table::mark(canvas, row, &columns, &EventColumn::Group, (selected, state.is_fresh()));
    }
    page::selected(canvas, places.below, state);
}

/// The events on screen, and whether each is selected.
fn visible(state: &State) -> impl Iterator<Item = (&GroupEvent, bool)> {
    let visible = state.events.visible();
    visible.filter_map(|(_, place, selected)| Some((&**state.view.events.get(place)?, selected)))
}

/// The widths that the rows on screen need, by the names of columns.
pub(super) fn needed(state: &State) -> Vec<(&'static str, u16)> {
    let (now, zone) = (state.wall(), &state.look.zone);
    let group = visible(state).map(|(event, _)| text::width(&event.group.safe())).max().unwrap_or(0);
    let time = visible(state).map(|(event, _)| zone.time(event.wall, now).len()).max().unwrap_or(0);
    vec![(EventColumn::Group.spec().name, group.min(60) as u16), (EventColumn::Time.spec().name, time as u16)]
}

pub(super) fn columns(state: &State, width: u16) -> Fit<EventColumn> {
    let needs = |column: EventColumn| state.widths.of(Table::Events, column.spec().name);
    let column = |id, width| Column::new(id, state.event_sort, width);
    let title = time::title(&state.look, state.wall());
    let time = needs(EventColumn::Time).max(title.len() as u16 + 1);
    let ranked = vec![
        column(EventColumn::Time, time).titled(title).stays(),
        column(EventColumn::Group, needs(EventColumn::Group).max(6)).or(16).stays(),
        column(EventColumn::What, width).or(rebalances::cause_width(width.saturating_sub(4))),
        column(EventColumn::Event, 14),
    ];
    table::fit(ranked, Table::Events, &state.columns, width)
}

fn content(state: &State, event: &GroupEvent, id: EventColumn, width: usize) -> Line<'static> {
    let look = &state.look;
    match id {
        EventColumn::Time => cell(look.zone.time(event.wall, state.wall()), Style::new()),
        // This event is not about a group.
        EventColumn::Group if matches!(event.what, GroupEventKind::OtherCluster { .. }) => cell("", Style::new()),
        EventColumn::Group => cell(look.name(&event.group, width), Style::new()),
        EventColumn::Event => cell(event::kind(&event.what), style(look, &event.what)),
        EventColumn::What => {
            let what = rebalances::what(state, &Event::of(event), width);
            cell(what, style(look, &event.what))
        }
    }
}

fn head(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    if area.height == 0 {
        return;
    }
    let look = canvas.look;
    let bold = Style::new().add_modifier(Modifier::BOLD);
    let listed = plural(state.events.len(), "event");
    let count = match state.view.events_forgotten {
        0 => listed,
        older => format!("{listed}, {older} older not listed"),
    };
    let x = canvas.put(area.x, area.y, area.width, &count, bold) + 2;
    let room = area.right().saturating_sub(x);
    let from = text::head(from(&state.view), usize::from(room), look.glyphs().ellipsis).into_owned();
    canvas.put(x, area.y, room, &from, look.style(Role::Muted));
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

fn style(look: &Look, what: &GroupEventKind) -> Style {
    match *what {
        GroupEventKind::Verdict { severity, to: verdict, .. } => look.style(ShownVerdict { severity, verdict }.role()),
        GroupEventKind::Rebalance(_) | GroupEventKind::Created | GroupEventKind::StaticRestarted(_) => Style::new(),
        GroupEventKind::Metadata { .. }
        | GroupEventKind::Deleted
        | GroupEventKind::TypeChanged { .. }
        | GroupEventKind::StaticAway(_) => look.style(Role::Accent),
        GroupEventKind::CommitsBack { .. } | GroupEventKind::Skipped { .. } | GroupEventKind::TopicLeft { .. } => {
            look.style(Role::Warn)
        }
        GroupEventKind::OtherCluster { .. } => look.style(Role::Critical),
    }
}
