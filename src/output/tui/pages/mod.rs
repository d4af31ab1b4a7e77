//! The lines of a page, laid out in two columns. The help is a page, too.

mod detail;
mod detail_advice;
mod detail_assessment;
mod detail_deadlines;
mod detail_event;
mod detail_group;
pub(super) mod detail_log;
mod detail_metadata;
mod detail_plan;
mod detail_verdict;
mod help;
mod sample;
pub(super) mod summary;
mod topic_hash;
mod what_if;

use crate::output::look::Look;
use crate::output::look::names::abbreviate;
use crate::output::look::text;
use crate::support::journal::Logged;

use crate::output::tui::state::{Page, State};

/// A title, a sentence, or a key with its value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Entry {
    Title(String),
    Text(String),
    Pair(String, String),
}

impl Entry {
    pub(super) fn new(key: impl Into<String>, value: impl Into<String>) -> Self {
        Self::Pair(key.into(), value.into())
    }

    pub(super) fn title(title: impl Into<String>) -> Self {
        Self::Title(title.into())
    }

    pub(super) fn text(text: impl Into<String>) -> Self {
        Self::Text(text.into())
    }

    /// Entries below a title, or nothing if there are none.
    pub(super) fn section(title: &str, entries: Vec<Self>) -> Vec<Self> {
        if entries.is_empty() { entries } else { [vec![Self::title(title)], entries].concat() }
    }
}

/// A line on the screen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Line {
    Title(String),
    Text(String),
    /// The value starts at `indent`. A long one continues on the next line, without a key.
    Pair {
        key: String,
        value: String,
        indent: usize,
    },
}

/// The lines of a page at a width.
pub(super) fn lines(state: &State, page: &Page, width: usize) -> Vec<Line> {
    let entries = match page {
        Page::Help => help::brief(state),
        Page::FullHelp => help::full(state),
        Page::Log => log(state),
        Page::Sample(group, ..) => sample::entries(state, group),
        Page::WhatIf => what_if::entries(state),
        Page::Metadata(id) => topic_hash::entries(state, id.as_ref()),
        page => detail::entries(state, page),
    };
    laid_out(&entries, width, &state.look)
}

/// lagtop's own warnings, newest first.
fn log(state: &State) -> Vec<Entry> {
    let entry = |logged: &Logged| {
        let times = if logged.times > 1 { format!(" ({} times)", logged.times) } else { String::new() };
        Entry::new(state.look.zone.time(logged.wall, state.wall()), format!("{}{times}", logged.text))
    };
    let mut entries = vec![Entry::title("Warnings of lagtop itself")];
    entries.extend(state.logged.iter().rev().map(entry));
    if state.logged.is_empty() {
        entries.push(Entry::text("None since start."));
    }
    entries.push(Entry::title("Log file"));
    entries.push(Entry::text("--log-file FILE keeps a log with more details."));
    entries
}

fn laid_out(entries: &[Entry], width: usize, look: &Look) -> Vec<Line> {
    let keys = entries.iter().filter_map(|entry| match entry {
        Entry::Title(_) | Entry::Text(_) => None,
        Entry::Pair(key, _) => Some(look.text(key)),
    });
    let keys: Vec<_> = keys.collect();
    let indent = keys.iter().map(|key| text::width(key)).max().unwrap_or(0).min(width / 3).min(60) + 2;
    let keys: Vec<&str> = keys.iter().map(AsRef::as_ref).collect();
    let mut keys = abbreviate(&keys, indent - 2, look.glyphs().ellipsis).into_iter();
    let mut lines = Vec::new();
    for entry in entries {
        match entry {
            Entry::Title(title) => {
                lines.extend((!lines.is_empty()).then(|| Line::Text(String::new())));
                lines.push(Line::Title(title.clone()));
            }
            Entry::Text(text) => lines.extend(text::wrap(&look.text(text), width).into_iter().map(Line::Text)),
            Entry::Pair(_, value) => {
                let key = keys.next().unwrap_or_default();
                let mut values = text::wrap(&look.text(value), width.saturating_sub(indent)).into_iter();
                lines.push(Line::Pair { key, value: values.next().unwrap_or_default(), indent });
                lines.extend(values.map(|value| Line::Pair { key: String::new(), value, indent }));
            }
        }
    }
    lines
}
