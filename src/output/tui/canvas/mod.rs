//! The canvas that screens draw on. It clips everything to its buffer.

mod panel;

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::Line;
use ratatui::widgets::Widget;

use crate::output::look::Look;
use crate::output::look::text;
use crate::output::look::theme::Role;
pub(crate) use panel::{Frames, Label, Panel};

pub(crate) const BOLD: Style = Style::new().add_modifier(Modifier::BOLD);

/// A buffer, and the look to draw with.
pub(crate) struct Canvas<'a> {
    buffer: &'a mut Buffer,
    pub look: &'a Look,
    pub frames: Frames,
    /// The style of the frames that do not have the focus.
    pub border: Style,
    /// That of the panel with the focus.
    pub focus: Style,
}

impl<'a> Canvas<'a> {
    pub(crate) fn new(buffer: &'a mut Buffer, look: &'a Look, frames: Frames) -> Self {
        Self { buffer, look, frames, border: look.style(Role::Border), focus: look.style(Role::Accent) }
    }

    pub(crate) fn widget(&mut self, widget: impl Widget, area: Rect) {
        let area = area.intersection(self.buffer.area);
        if !area.is_empty() {
            widget.render(area, self.buffer);
        }
    }

    /// Draws `text` into at most `max` cells. Returns the column where the next text would start.
    pub(crate) fn put(&mut self, x: u16, y: u16, max: u16, text: &str, style: Style) -> u16 {
        let area = self.buffer.area;
        if y >= area.bottom() || x >= area.right() || max == 0 {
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
            Some(background) => {
                let screen = self.look.style(Role::Text).bg.unwrap_or_default();
                for at in area.intersection(self.buffer.area).positions() {
                    // The blocks of a bar have backgrounds of their own.
                    if self.buffer[at].bg == screen {
                        self.buffer[at].set_bg(background);
                    }
                }
            }
            None => self.style(name, selection.add_modifier(Modifier::REVERSED)),
        }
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
