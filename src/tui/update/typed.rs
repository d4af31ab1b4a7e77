//! The meaning of keys, pasted text and the mouse: in a prompt, in the palette, and on a screen.

use std::time::Duration;

use ratatui::layout::{Position, Rect};

use crate::table::sorting::SortChange;
use crate::tui::keymap::Command;
use crate::tui::keymap::key::{Key, Mouse};
use crate::tui::layout;
use crate::tui::screens;
use crate::tui::state::palette::Palette;
use crate::tui::state::{Pane, Screen, State};
use crate::tui::update::command::{obey, run, sort};
use crate::tui::update::{Effect, arrange, travel};

/// A second click on the same row within this time opens the row.
const DOUBLE_CLICK: Duration = Duration::from_millis(400);

/// Handles a key.
pub(super) fn press(state: &mut State, key: Key, effects: &mut Vec<Effect>) {
    if state.palette.is_some() {
        return palette(state, key, effects);
    }
    if state.prompt.is_some() {
        return prompt(state, key);
    }
    state.message = None;
    if state.columns.choosing {
        return choose_order(state, key, effects);
    }
    if key == Key::Esc && state.page.is_none() && travel::live(state, effects) {
        return;
    }
    match state.keymap.binding(key) {
        Some(binding) if binding.places.contains(&state.place()) => obey(state, binding.command, effects),
        Some(binding) => state.say_briefly(format!("{key} ({}) does nothing here", binding.name.replace('-', " "))),
        None => {
            let help = state.keymap.key(Command::Help);
            state.say_briefly(format!("{key} does nothing; {help} shows the keys"));
        }
    }
}

/// Handles a key while the user chooses a column to sort by.
fn choose_order(state: &mut State, key: Key, effects: &mut Vec<Effect>) {
    match key {
        Key::Right | Key::Tab | Key::Char('s') => sort(state, SortChange::Beside(1)),
        Key::Left | Key::BackTab => sort(state, SortChange::Beside(-1)),
        Key::Char('S') => sort(state, SortChange::Reverse),
        Key::Up | Key::Down => obey(state, if key == Key::Up { Command::Up } else { Command::Down }, effects),
        Key::Char(letter) => {
            state.columns.choosing = false;
            if state.sort(SortChange::Letter(letter.to_ascii_lowercase())) {
                arrange(state, false);
            } else {
                state.say_briefly(format!("no column has the letter {letter}"));
            }
        }
        _ => state.columns.choosing = false,
    }
}

/// Handles a key while the filter prompt is open.
fn prompt(state: &mut State, key: Key) {
    let text = match key {
        Key::Enter => {
            state.prompt = None;
            // The row that was searched for stays selected when the filter is cleared.
            state.focused_list_mut().keep();
            return;
        }
        Key::Esc => {
            state.prompt = None;
            String::new()
        }
        Key::Ctrl('c') => {
            if let Some(before) = state.prompt.take() {
                *state.filter_mut() = before;
            }
            return arrange(state, false);
        }
        Key::Up | Key::Down => {
            return obey(state, if key == Key::Up { Command::Up } else { Command::Down }, &mut Vec::new());
        }
        key => match edited(state.filter().text(), key) {
            Some(text) => text,
            None => return,
        },
    };
    *state.filter_mut() = state.filter().with_text(text);
    arrange(state, false);
}

/// Handles a key while the palette is open.
fn palette(state: &mut State, key: Key, effects: &mut Vec<Effect>) {
    let Some(mut palette) = state.palette.take() else { return };
    match key {
        Key::Esc | Key::Ctrl('c') => return,
        Key::Backspace if palette.text.is_empty() => return,
        Key::Enter => {
            match palette.found.into_iter().nth(palette.selected) {
                Some(entry) => run(state, entry.run, effects),
                None => state.say(format!("no command matches \"{}\"", palette.text)),
            }
            return;
        }
        Key::Up | Key::BackTab => palette.step(-1),
        Key::Down => palette.step(1),
        // Completes the text with the selected line.
        Key::Tab => {
            if let Some(words) = palette.found.get(palette.selected).map(|entry| entry.words.clone()) {
                palette = Palette::with_text(state, words);
            }
        }
        key => {
            if let Some(text) = edited(&palette.text, key) {
                palette = Palette::with_text(state, text);
            }
        }
    }
    state.palette = Some(palette);
}

/// The text after an editing key, or `None` if the key does not edit.
fn edited(text: &str, key: Key) -> Option<String> {
    Some(match key {
        Key::Char(c) => format!("{text}{c}"),
        Key::Backspace => text.chars().take(text.chars().count().saturating_sub(1)).collect(),
        Key::Ctrl('w') => text.trim_end().rfind(' ').map_or("", |end| &text[..=end]).to_owned(),
        Key::Ctrl('u') => String::new(),
        _ => return None,
    })
}

/// Handles pasted text, which never counts as keys. It goes into the open prompt or palette, or else into a new filter.
pub(super) fn paste(state: &mut State, text: &str) {
    // Terminals paste line ends as the Enter key sends them.
    let line = text.trim().split(['\r', '\n']).next().unwrap_or_default().replace(char::is_control, "");
    if line.is_empty() {
        return;
    }
    if let Some(palette) = state.palette.take() {
        let text = format!("{}{line}", palette.text);
        state.palette = Some(Palette::with_text(state, text));
        return;
    }
    if state.page.is_some() {
        return state.say_briefly("pasted text does nothing here");
    }
    if state.prompt.is_none() {
        state.prompt = Some(state.filter().clone());
    }
    let text = format!("{}{line}", state.filter().text());
    *state.filter_mut() = state.filter().with_text(text);
    arrange(state, false);
}

/// Handles the mouse. The wheel moves the selection, a click selects a row, and a double click opens it.
pub(super) fn mouse(state: &mut State, mouse: Mouse, effects: &mut Vec<Effect>) {
    let (column, row) = match mouse {
        Mouse::WheelUp => return obey(state, Command::Up, effects),
        Mouse::WheelDown => return obey(state, Command::Down, effects),
        Mouse::Click { column, row } => (column, row),
    };
    if state.page.is_some() || state.palette.is_some() {
        return;
    }
    let Some(list) = list_at(state, Position { x: column, y: row }) else { return };
    // The first line has the column titles.
    let Some(place) = row.checked_sub(list.y + 1) else {
        if let Some(name) = screens::column_at(state, list, column) {
            sort(state, SortChange::Name(name));
        }
        return;
    };
    let now = state.now;
    if !state.focused_list_mut().click(usize::from(place), now) {
        return;
    }
    let twice = state.clicked.take().is_some_and(|(before, at)| before == row && now < at + DOUBLE_CLICK);
    if twice {
        obey(state, Command::Open, effects);
    } else {
        state.clicked = Some((row, now));
    }
}

/// The list at this position. On the group screen, the pane that was clicked gets the focus.
fn list_at(state: &mut State, at: Position) -> Option<Rect> {
    let body = layout::frame(state).body;
    let list = match state.screen() {
        Screen::Groups => layout::groups(state, body).table,
        Screen::Group(_) => {
            let places = layout::group(state, state.open_group(), body);
            let members = places.members.contains(at);
            if members || places.partitions.contains(at) {
                state.pane = if members { Pane::Members } else { Pane::Partitions };
            }
            if members { places.members } else { places.partitions }
        }
        Screen::By(_) => layout::slices(state, body).table,
        Screen::Problems => layout::problems(state, body).table,
        Screen::Rebalances(_) => layout::rebalances(state, body).table,
        Screen::Events => layout::events(state, body).table,
    };
    list.contains(at).then_some(list)
}
