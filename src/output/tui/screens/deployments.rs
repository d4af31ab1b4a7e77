//! The deployments of a group, the newest first.

use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;
use ratatui::widgets::{Row, Table};

use crate::diagnosis::view::GroupView;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::tui::canvas::{Canvas, Label, Panel};
use crate::output::tui::state::State;
use crate::output::wording::deployment::{STANDSTILL, TITLES, cells};

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) {
    if area.is_empty() {
        return;
    }
    let (look, muted) = (canvas.look, canvas.look.style(Role::Muted));
    let room = usize::from(canvas.frames.inner(area).height).saturating_sub(1);
    let older = group.deployments().len().saturating_sub(room);
    let top_right = Label(if older > 0 { format!("{older} older") } else { STANDSTILL.to_owned() }, muted);
    let inner = Panel { top_right, ..Panel::titled("Deployments") }.draw(canvas, area);

    let newest = group.deployments().iter().rev().take(room).map(|row| (cells(row, state.wall(), look), Style::new()));
    let rows: Vec<_> = std::iter::once((TITLES.map(str::to_owned), muted)).chain(newest).collect();
    let last = TITLES.len() - 1;
    let width = |column: usize| rows.iter().map(|(cells, _)| text::width(&cells[column])).max().unwrap_or(0) as u16;
    let widths: Vec<_> = (0..last).map(|column| Length(width(column))).chain([Fill(1)]).collect();
    let rows = rows.into_iter().map(|(cells, style)| {
        let line = |(column, cell)| {
            if (1..last).contains(&column) { Line::from(cell).right_aligned() } else { Line::from(cell) }
        };
        Row::new(cells.into_iter().enumerate().map(line)).style(style)
    });
    canvas.widget(Table::new(rows, widths).column_spacing(2), inner);
}
