//! The look of screens and reports: theme, characters, time zone, and text that fits.

pub(crate) mod bar;
pub(crate) mod colour;
pub(crate) mod meter;
pub(crate) mod names;
pub(crate) mod text;
pub(crate) mod theme;

use std::borrow::Cow;

use ratatui::style::Style;

use crate::model::name::safe;
use crate::model::{Name, Zone};
use crate::output::look::theme::{Role, Theme};

/// Which characters the terminal can show.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Charset {
    #[default]
    Unicode,
    Ascii,
}

/// The characters to draw with.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Glyphs {
    pub ellipsis: &'static str,
    pub at_least: &'static str,
    pub at_most: &'static str,
    pub about: &'static str,
    /// Stands between an old and a new value.
    pub to: &'static str,
    /// Marks live data.
    pub live: &'static str,
    /// Marks the selected row, in the left margin.
    pub selected: &'static str,
    pub rising: &'static str,
    pub falling: &'static str,
    /// One to eight eighths of a cell, filled from the left. They are thin, so that the bars of two rows do not touch.
    pub bar: [&'static str; 8],
    /// One to eight eighths of a cell, filled from below.
    pub spark: [&'static str; 8],
    pub horizontal: &'static str,
    pub vertical: &'static str,
    pub ascending: &'static str,
    pub descending: &'static str,
}

static UNICODE: Glyphs = Glyphs {
    ellipsis: "…",
    at_least: "≥",
    at_most: "≤",
    about: "≈",
    to: "→",
    live: "●",
    selected: "▌",
    rising: "▲",
    falling: "▼",
    bar: ["╸", "╸", "╸", "╸", "╸", "━", "━", "━"],
    spark: ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"],
    horizontal: "─",
    vertical: "│",
    ascending: "▲",
    descending: "▼",
};

static ASCII: Glyphs = Glyphs {
    ellipsis: "~",
    at_least: ">=",
    at_most: "<=",
    about: "~",
    to: "->",
    live: "*",
    selected: ">",
    rising: "^",
    falling: "v",
    bar: [" ", " ", " ", "=", "=", "=", "=", "="],
    spark: ["_", "_", ".", "-", "=", "+", "*", "#"],
    horizontal: "-",
    vertical: "|",
    ascending: "^",
    descending: "v",
};

/// Everything that a screen needs to know about the terminal and its user.
#[derive(Debug, Clone)]
pub struct Look {
    pub theme: Theme,
    pub charset: Charset,
    /// The time zone of all times on screen.
    pub zone: Zone,
}

impl Look {
    /// For printed tables: ASCII without colours.
    pub(crate) fn plain() -> Self {
        Self { theme: Theme::mono(), charset: Charset::Ascii, zone: Zone::default() }
    }

    pub(crate) fn glyphs(&self) -> &'static Glyphs {
        match self.charset {
            Charset::Unicode => &UNICODE,
            Charset::Ascii => &ASCII,
        }
    }

    pub(crate) fn style(&self, role: Role) -> Style {
        self.theme.style(role)
    }

    /// The first sign, or the second if the terminal has only ASCII.
    pub(crate) fn sign(&self, unicode: &'static str, ascii: &'static str) -> &'static str {
        if self.charset == Charset::Ascii { ascii } else { unicode }
    }

    /// Marks the time of an event, in a chart and on the timeline.
    pub(crate) fn event_mark(&self) -> &'static str {
        self.sign("◆", "o")
    }

    /// Whether colour alone tells a critical verdict from a warning.
    pub(crate) fn has_colours(&self) -> bool {
        let colours = |role| (self.style(role).fg, self.style(role).bg);
        colours(Role::Critical) != colours(Role::Warn)
    }

    /// An untrusted name in at most `max` cells: escaped, and shortened in the middle.
    pub(crate) fn name(&self, name: &Name, max: usize) -> String {
        let shown = self.full(name);
        text::shorten(&shown, max, self.glyphs().ellipsis).into_owned()
    }

    /// Names that are shown together, each in at most `max` cells. No two look alike.
    pub(crate) fn names<'a>(&self, all: impl IntoIterator<Item = &'a Name>, max: usize) -> Vec<String> {
        let full: Vec<_> = all.into_iter().map(|name| self.full(name)).collect();
        names::abbreviate(&full.iter().map(AsRef::as_ref).collect::<Vec<_>>(), max, self.glyphs().ellipsis)
    }

    /// An untrusted name in full, escaped.
    pub(crate) fn full<'a>(&self, name: &'a Name) -> Cow<'a, str> {
        self.printable(name.safe())
    }

    /// Any other text, escaped for this terminal. It is safe to escape a text twice.
    pub(crate) fn text<'a>(&self, text: &'a str) -> Cow<'a, str> {
        let text = safe(text);
        if self.charset == Charset::Unicode || text.is_ascii() {
            return text;
        }
        Cow::Owned(text::ascii(&text::plain_signs(&text)).into_owned())
    }

    fn printable<'a>(&self, text: Cow<'a, str>) -> Cow<'a, str> {
        if self.charset == Charset::Unicode || text.is_ascii() {
            return text;
        }
        Cow::Owned(text::ascii(&text).into_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_escaped_before_they_are_measured() {
        let look = Look { theme: Theme::mono(), charset: Charset::Unicode, zone: Zone::default() };
        assert_eq!(look.name(&Name::new("\x1b]0;x\x07"), 40), "\\x1b]0;x\\x07");
        assert_eq!(text::width(&look.name(&Name::new("\x1b]0;x\x07"), 6)), 6);
        let look = Look { charset: Charset::Ascii, ..look };
        assert!(look.name(&Name::new("组组组组组组"), 10).is_ascii());
    }
}
