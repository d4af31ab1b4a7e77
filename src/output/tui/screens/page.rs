//! A page in a panel: the help, the details of one thing, or what changed the hash. The details of the selected row also
//! fill the space below a table.

use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::widgets::{Row, Table};

use crate::diagnosis::view::GroupView;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::tui::canvas::{BOLD, Canvas, Label, Panel};
use crate::output::tui::keymap::Command;
use crate::output::tui::layout::GroupAreas;
use crate::output::tui::pages::{self, Line};
use crate::output::tui::state::{Page, State};
use crate::output::wording::hash_changes;

/// Draws a page that the user scrolls.
pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, open: &Page) {
    let panel = match open {
        Page::Help => {
            let more = format!("Press {} again for all keys, filters and signs", state.keymap.key(Command::Help));
            Panel { footer: Label(more, Style::new()), ..Panel::titled("Help") }
        }
        Page::FullHelp => Panel::titled("All keys, filters and signs"),
        Page::Log => Panel::titled("Log"),
        Page::Sample(..) => Panel::titled("Sample of records"),
        Page::WhatIf => Panel::titled("What if"),
        Page::Metadata(_) => hash_panel(canvas, "What changed a hash, in all groups", state, None),
        Page::Group(_) | Page::Member(..) | Page::Partition(..) | Page::Problem(_) | Page::Event(_) => {
            Panel::titled("Details")
        }
    };
    scrolled(canvas, area, state, open, panel);
}

fn hash_panel(canvas: &Canvas<'_>, title: &str, state: &State, group: Option<&GroupView>) -> Panel {
    let harmless = hash_changes::changes(&state.view, group, canvas.look).harmless;
    Panel { footer: Label(harmless.unwrap_or_default(), canvas.look.style(Role::Muted)), ..Panel::titled(title) }
}

/// Draws the tab about a group's hash.
pub(super) fn topic_hash(canvas: &mut Canvas<'_>, areas: &GroupAreas, state: &State, group: &GroupView) {
    let (past, future) = if hash_changes::is_hashed(group) {
        ("What changed the hash", "What would change it")
    } else {
        ("Changes of topics that rebalanced it", "What would rebalance it")
    };
    let panel = hash_panel(canvas, past, state, Some(group));
    scrolled(canvas, areas.page, state, &Page::Metadata(Some(group.id.clone())), panel);
    let (look, key) = (canvas.look, state.keymap.key(Command::WhatIf));
    let footer = Label(format!("Press {key} to simulate another change"), look.style(Role::Muted));
    let inner = Panel { footer, ..Panel::titled(future) }.draw(canvas, areas.outlook);

    let widest = state.hash_outlook.iter().map(|(change, _)| text::width(change)).max().unwrap_or(0) as u16;
    let width = widest.min(inner.width / 2);
    let rows = state.hash_outlook.iter().map(|(change, effect)| {
        let change = text::shorten(&look.text(change), width.into(), look.glyphs().ellipsis).into_owned();
        Row::new([change, look.text(effect).into_owned()])
    });
    canvas.widget(Table::new(rows, [Length(width), Fill(1)]).column_spacing(3), inner);
}

fn scrolled(canvas: &mut Canvas<'_>, area: Rect, state: &State, open: &Page, panel: Panel) {
    let below = if state.page_below > 0 { format!("{} more below", state.page_below) } else { String::new() };
    let panel = Panel { bottom_right: Label(below, canvas.look.style(Role::Muted)), has_focus: true, ..panel };
    let inner = panel.draw(canvas, area);
    let all = pages::lines(state, open, inner.width.into());
    canvas.scrollbar(area, state.page_top, inner.height.into(), all.len());
    lines(canvas, inner, all.get(state.page_top..).unwrap_or_default());
}

/// Draws as much of the selected row's details as fits. Their first heading is the title of the panel.
pub(super) fn selected(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let Some(page) = state.selected_page().filter(|_| !area.is_empty()) else { return };
    let all = pages::lines(state, &page, canvas.frames.inner(area).width.into());
    let (title, rest) = match &all[..] {
        [Line::Title(title), rest @ ..] => (title.as_str(), rest),
        all => ("Details", all),
    };
    let inner = Panel::titled(title).draw(canvas, area);
    lines(canvas, inner, rest);
}

fn lines(canvas: &mut Canvas<'_>, area: Rect, lines: &[Line]) {
    let key_style = canvas.look.style(Role::Muted);
    for (line, y) in lines.iter().zip(area.y..area.bottom()) {
        match line {
            Line::Title(title) => canvas.paragraph(Rect { y, height: 1, ..area }, title, BOLD),
            Line::Pair { key, value, indent } => {
                let indent = *indent as u16;
                canvas.put(area.x, y, indent.saturating_sub(1).min(area.width), key, key_style);
                canvas.put(area.x + indent, y, area.width.saturating_sub(indent), value, Style::new());
            }
            Line::Text(text) => _ = canvas.put(area.x, y, area.width, text, Style::new()),
        }
    }
}
