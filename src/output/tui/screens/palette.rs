//! The palette at the bottom of the screen: the commands that match the text, each with its key.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::tui::canvas::{Canvas, Panel};
use crate::output::tui::state::palette::Palette;

/// The most lines that the palette shows.
const LINES: u16 = 12;
/// The width of the longest key.
const KEY: u16 = 9;

pub(super) fn draw(canvas: &mut Canvas<'_>, body: Rect, palette: &Palette) {
    if palette.found.is_empty() {
        return;
    }
    let height = ((palette.found.len() as u16).min(LINES) + canvas.frames.rows()).min(body.height);
    let panel = Rect { y: body.bottom() - height, height, ..body };
    canvas.clear(panel);
    let area = Panel { has_focus: true, ..Panel::titled("Commands") }.draw(canvas, panel);
    let rows = usize::from(area.height);
    let top = (palette.selected + 1).saturating_sub(rows);
    let (muted, bold) = (canvas.look.style(Role::Muted), Style::new().add_modifier(Modifier::BOLD));
    let shown = palette.found.iter().enumerate().skip(top).take(rows);
    let widest = shown.clone().map(|(_, entry)| text::width(&canvas.look.text(&entry.words))).max().unwrap_or(0) as u16;
    let words = widest.min(area.width.saturating_sub(KEY + 2) * 2 / 3);
    for ((place, entry), y) in shown.zip(area.y..) {
        let row = Rect { y, height: 1, ..area };
        let ellipsis = canvas.look.glyphs().ellipsis;
        let line = text::shorten(&canvas.look.text(&entry.words), usize::from(words), ellipsis).into_owned();
        canvas.put(area.x, y, words, &line, bold);
        canvas.put(area.x + words + 3, y, KEY, &entry.key, canvas.look.style(Role::Accent));
        let x = area.x + words + KEY + 4;
        let room = area.right().saturating_sub(x);
        let help = text::head(&canvas.look.text(&entry.help), usize::from(room), ellipsis).into_owned();
        canvas.put(x, y, room, &help, muted);
        if place == palette.selected {
            canvas.select(row, row);
        }
    }
}
