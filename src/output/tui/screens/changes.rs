//! What changed for a group. It names the time of each mark in the chart.

use ratatui::layout::Rect;
use ratatui::style::Style;

use crate::diagnosis::view::GroupView;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::tui::canvas::{BOLD, Canvas, Panel};
use crate::output::tui::state::State;
use crate::output::wording::changes::{MAX_LISTED, RecentChange, recent};

/// The width of `◆ 03:04  `.
const INDENT: u16 = 9;

/// The changes that have room in the panel.
pub(super) fn listed(canvas: &Canvas<'_>, area: Rect, state: &State, group: &GroupView) -> Vec<RecentChange> {
    let rows = usize::from(canvas.frames.inner(area).height).min(MAX_LISTED);
    state.wall().filter(|_| rows > 0).map_or_default(|now| recent(group, rows, now, canvas.look))
}

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, changes: &[RecentChange]) {
    let (look, muted) = (canvas.look, canvas.look.style(Role::Muted));
    let inner = Panel::titled("What changed").draw(canvas, area);

    let width = inner.width.saturating_sub(INDENT);
    // Each change has a row. Those that are left go to the first ones that need more.
    let (mut y, mut spare) = (inner.y, usize::from(inner.height).saturating_sub(changes.len()));
    for change in changes {
        let more = text::wrap(&look.text(&change.words), width.into()).len().saturating_sub(1).min(spare);
        let (height, time) = (1 + more as u16, look.zone.minute(change.at, state.wall()));
        let x = canvas.put(inner.x, y, inner.width, look.event_mark(), Style::new());
        canvas.put(x + 1, y, inner.right().saturating_sub(x + 1), &time, muted);
        let style = if change.explains { BOLD } else { Style::new() };
        canvas.paragraph(Rect { x: inner.x + INDENT, y, width, height }, &change.words, style);
        (y, spare) = (y + height, spare - more);
    }
}
