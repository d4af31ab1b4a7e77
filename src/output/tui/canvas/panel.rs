//! Panels: each subject on a screen has a frame, whose title says the conclusion if there is one.

use ratatui::layout::{Margin, Rect};
use ratatui::style::Style;
use ratatui::symbols::border;
use ratatui::text::Line;
use ratatui::widgets::{Block, Borders, Scrollbar, ScrollbarOrientation, ScrollbarState, StatefulWidget};

use super::{BOLD, Canvas};
use crate::output::look::theme::Role;
use crate::output::look::{Charset, text};

/// The least columns and rows of a screen with whole frames.
const WITH_FRAMES: (u16, u16) = (60, 16);
/// A label has a space on each side.
const LABEL_PADDING: usize = 2;

const ASCII: border::Set<'static> = border::Set {
    top_left: "+",
    top_right: "+",
    bottom_left: "+",
    bottom_right: "+",
    vertical_left: "|",
    vertical_right: "|",
    horizontal_top: "-",
    horizontal_bottom: "-",
};

/// How much of their frames panels have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Frames {
    Whole,
    /// On a small screen, a panel has only the line with its title.
    TitleOnly,
}

impl Frames {
    pub(crate) fn at((columns, rows): (u16, u16)) -> Self {
        if columns >= WITH_FRAMES.0 && rows >= WITH_FRAMES.1 { Self::Whole } else { Self::TitleOnly }
    }

    /// The rows that a frame takes.
    pub(crate) fn rows(self) -> u16 {
        if self == Self::Whole { 2 } else { 1 }
    }

    /// The room in a panel. The column to its left is for the mark of the selected row.
    pub(crate) fn inner(self, panel: Rect) -> Rect {
        let (left, right) = if self == Self::Whole { (2, 2) } else { (1, 0) };
        Rect {
            x: panel.x + left.min(panel.width),
            y: panel.y + panel.height.min(1),
            width: panel.width.saturating_sub(left + right),
            height: panel.height.saturating_sub(self.rows()),
        }
    }

    /// The cells that the labels on one edge of a panel have.
    pub(crate) fn label_room(self, panel: Rect) -> usize {
        usize::from(panel.width.saturating_sub(if self == Self::Whole { 2 } else { 0 })).saturating_sub(LABEL_PADDING)
    }
}

/// Words on a frame. They may be empty.
#[derive(Debug, Clone, Default)]
pub(crate) struct Label(pub String, pub Style);

/// The labels of a panel, one for each corner. Those on the right are left out if they do not fit.
#[derive(Debug, Clone, Default)]
pub(crate) struct Panel {
    pub title: Label,
    pub top_right: Label,
    pub footer: Label,
    pub bottom_right: Label,
    /// The keys act on this panel.
    pub has_focus: bool,
}

impl Panel {
    pub(crate) fn titled(title: impl Into<String>) -> Self {
        Self { title: Label(title.into(), BOLD), ..Self::default() }
    }

    /// Draws the frame, and returns the room in it.
    pub(crate) fn draw(self, canvas: &mut Canvas<'_>, area: Rect) -> Rect {
        let (look, frames) = (canvas.look, canvas.frames);
        let set = if look.charset == Charset::Ascii { ASCII } else { border::ROUNDED };
        let style = if self.has_focus { canvas.focus } else { canvas.border };
        let room = frames.label_room(area);
        // A label must not inherit the frame's colour.
        let line = |words: &str, style: Style| {
            Line::styled(format!(" {words} "), Style::reset().patch(look.style(Role::Text)).patch(style))
        };
        let edge = |Label(left, left_style): Label, Label(right, right_style): Label| {
            let (left, right) = (look.text(&left), look.text(&right));
            let fits = both_fit(&left, &right, room);
            let left = (!left.is_empty()).then(|| line(&text::head(&left, room, look.glyphs().ellipsis), left_style));
            left.into_iter().chain((fits && !right.is_empty()).then(|| line(&right, right_style).right_aligned()))
        };
        let block = Block::new().border_set(set).border_style(style);
        let block = if frames == Frames::Whole {
            let block = edge(self.title, self.top_right).fold(block.borders(Borders::ALL), Block::title_top);
            edge(self.footer, self.bottom_right).fold(block, Block::title_bottom)
        } else {
            let right = if self.footer.0.is_empty() { self.top_right } else { self.footer };
            edge(self.title, right).fold(block.borders(Borders::TOP), Block::title_top)
        };
        canvas.widget(block, area);
        frames.inner(area)
    }
}

/// Whether two labels have room on one edge.
fn both_fit(left: &str, right: &str, room: usize) -> bool {
    text::width(left) + LABEL_PADDING + 1 + text::width(right) <= room
}

impl Canvas<'_> {
    /// Draws a scrollbar on the frame of a panel that shows `shown` of `all` rows, from the row `top` on.
    pub(crate) fn scrollbar(&mut self, panel: Rect, top: usize, shown: usize, all: usize) {
        let area = panel.inner(Margin::new(0, 1)).intersection(self.buffer.area);
        if shown >= all || self.frames != Frames::Whole || area.is_empty() {
            return;
        }
        let mut position = ScrollbarState::new(all - shown + 1).viewport_content_length(shown).position(top);
        let bar = Scrollbar::new(ScrollbarOrientation::VerticalRight).begin_symbol(None).end_symbol(None);
        bar.track_symbol(None).thumb_symbol(self.look.sign("┃", "#")).render(area, self.buffer, &mut position);
    }
}
