//! A page over a screen: the help, or the details of one thing. The details of the selected row also fill the space below
//! a table.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::look::theme::Role;
use crate::tui::canvas::Canvas;
use crate::tui::pages::{self, Line};
use crate::tui::state::{Page, State};

/// Draws a page that the user scrolls.
pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, open: &Page) {
    lines(canvas, area, &pages::lines(state, open, usize::from(area.width)), state.page_top);
}

/// Draws as much of the selected row's details as fits.
pub(super) fn selected(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    if let Some(page) = state.selected_page().filter(|_| area.height > 1) {
        lines(canvas, area, &pages::lines(state, &page, usize::from(area.width)), 0);
    }
}

fn lines(canvas: &mut Canvas<'_>, area: Rect, lines: &[Line], top: usize) {
    let key_style = canvas.look.style(Role::Muted);
    for (line, y) in lines.iter().skip(top).zip(area.y..area.bottom()) {
        match line {
            Line::Title(title) => canvas.heading(Rect { y, height: 1, ..area }, title),
            Line::Pair { key, value, indent } => {
                let indent = *indent as u16;
                canvas.put(area.x, y, indent.saturating_sub(1), key, key_style);
                canvas.put(area.x + indent, y, area.width.saturating_sub(indent), value, Style::new());
            }
            Line::Text(text) => {
                canvas.put(area.x, y, area.width, text, Style::new().add_modifier(Modifier::BOLD));
            }
        }
    }
}
