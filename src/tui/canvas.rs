//! The canvas that screens draw on. It clips everything to its buffer.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::Line;

use crate::look::Look;
use crate::look::text;
use crate::look::theme::Role;

/// A buffer, and the look to draw with.
pub(crate) struct Canvas<'a> {
    buffer: &'a mut Buffer,
    pub look: &'a Look,
}

impl<'a> Canvas<'a> {
    pub(crate) fn new(buffer: &'a mut Buffer, look: &'a Look) -> Self {
        Self { buffer, look }
    }

    /// Draws `text` into at most `max` cells. Returns the column where the next text would start.
    pub(crate) fn put(&mut self, x: u16, y: u16, max: u16, text: &str, style: Style) -> u16 {
        let area = self.buffer.area;
        if y >= area.bottom() || x >= area.right() {
            return x;
        }
        if !text.is_ascii() {
            return self.buffer.set_stringn(x, y, text, usize::from(max), style).0;
        }
        // Most text is ASCII and needs no search for graphemes.
        let mut at = x;
        let end = area.right().min(x.saturating_add(max));
        for character in text.chars().filter(|character| !character.is_ascii_control()) {
            if at >= end {
                break;
            }
            self.buffer[(at, y)].set_char(character).set_style(style);
            at += 1;
        }
        at
    }

    /// Draws `text` right-aligned within `width` cells.
    pub(crate) fn put_right(&mut self, x: u16, y: u16, width: u16, text: &str, style: Style) {
        let used = u16::try_from(text::width(text)).unwrap_or(width).min(width);
        self.put(x + width - used, y, used, text, style);
    }

    /// Draws a styled line into at most `max` cells.
    pub(crate) fn line(&mut self, x: u16, y: u16, max: u16, line: &Line<'_>) {
        let mut at = x;
        for span in &line.spans {
            let room = (x + max).saturating_sub(at);
            at = self.put(at, y, room, &span.content, line.style.patch(span.style));
        }
    }

    /// Adds a style to everything drawn in an area.
    pub(crate) fn style(&mut self, area: Rect, style: Style) {
        let area = area.intersection(self.buffer.area);
        self.buffer.set_style(area, style);
    }

    /// Erases an area.
    pub(crate) fn clear(&mut self, area: Rect) {
        for at in area.intersection(self.buffer.area).positions() {
            self.buffer[at].reset();
        }
        self.style(area, self.look.style(Role::Text));
    }

    /// Marks the selected row with a bar in the margin and a background that keeps the row's colours. Where the theme
    /// or the terminal has no such background, only the name is reversed.
    pub(crate) fn select(&mut self, area: Rect, name: Rect) {
        let selection = self.look.style(Role::Selection);
        if let Some(margin) = area.x.checked_sub(1) {
            self.put(margin, area.y, 1, self.look.glyphs().selected, self.look.style(Role::Accent));
        }
        match selection.bg {
            Some(background) => self.style(area, Style::new().bg(background)),
            None => self.style(name, selection.add_modifier(Modifier::REVERSED)),
        }
    }

    /// Draws a horizontal line.
    pub(crate) fn rule(&mut self, area: Rect) {
        if area.height > 0 {
            let line = self.look.glyphs().horizontal.repeat(usize::from(area.width));
            self.put(area.x, area.y, area.width, &line, self.look.style(Role::Border));
        }
    }

    /// Draws a title within a horizontal line: `── Metadata ──────`.
    pub(crate) fn heading(&mut self, area: Rect, title: &str) {
        if area.height == 0 || area.width < 8 {
            return;
        }
        self.rule(Rect { width: 2, ..area });
        let room = area.width - 5;
        let title = text::head(&self.look.text(title), usize::from(room), self.look.glyphs().ellipsis).into_owned();
        let x = self.put(area.x + 3, area.y, room, &title, Style::new().add_modifier(Modifier::BOLD)) + 1;
        self.rule(Rect { x, width: area.right().saturating_sub(x), ..area });
    }

    /// Draws text, wrapped between words. An ellipsis ends a text that has more lines than the area.
    pub(crate) fn paragraph(&mut self, area: Rect, text: &str, style: Style) {
        let lines = text::wrap(&self.look.text(text), usize::from(area.width));
        let rows = usize::from(area.height);
        for (row, line) in lines.iter().take(rows).enumerate() {
            let y = area.y + row as u16;
            // The last line is filled, or a long word would leave only `Set…` of a sentence.
            let line = if row + 1 == rows { &lines[row..].join(" ") } else { line };
            self.put(
                area.x,
                y,
                area.width,
                &text::head(line, usize::from(area.width), self.look.glyphs().ellipsis),
                style,
            );
        }
    }
}
