//! The meaning of keys, pasted text and the mouse: in a prompt, in the palette, and on a screen.

use std::time::Duration;

use ratatui::layout::Position;
use tui_input::{Input, InputRequest};

use crate::output::table::sorting::SortChange;
use crate::output::tui::keymap::key::{Key, Mouse};
use crate::output::tui::keymap::{Command, Place};
use crate::output::tui::layout;
use crate::output::tui::screens;
use crate::output::tui::state::State;
use crate::output::tui::state::palette::Palette;
use crate::output::tui::update::command::{obey, run, sort};
use crate::output::tui::update::go::{show_tab, switch_tab};
use crate::output::tui::update::{Effect, actions, arrange, travel};

/// A second click on the same row within this time opens the row.
const DOUBLE_CLICK: Duration = Duration::from_millis(400);

/// Handles a key.
pub(super) fn press(state: &mut State, key: Key, effects: &mut Vec<Effect>) {
    if let Some(invocation) = state.unconfirmed.take() {
        return effects.extend((key == Key::Char('y')).then_some(Effect::Run(invocation)));
    }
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
    if actions::press(state, key, effects) {
        return;
    }
    match state.keymap.binding(key) {
        Some(binding) if binding.command == Command::NextPane && key == Key::BackTab => switch_tab(state, -1),
        Some(binding) if binding.places.contains(&state.place()) => obey(state, binding.command, effects),
        Some(binding) => {
            let place = match binding.places {
                _ if state.page.is_some() && binding.places.contains(&state.place_below()) => "below this page",
                [Place::Groups] => "on the list of groups",
                [Place::Groups, ..] => "on the list of groups, and in a group",
                _ => "in an open group",
            };
            state.say(format!("{key} ({}) works {place}", binding.name.replace('-', " ")));
        }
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
        key => {
            let text = state.filter().text().to_owned();
            let Some(text) = edited(text, &mut state.behind_cursor, key) else { return };
            text
        }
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
                state.behind_cursor = 0;
                palette = Palette::with_text(state, words);
            }
        }
        key => {
            if let Some(text) = edited(palette.text.clone(), &mut state.behind_cursor, key) {
                palette = Palette::with_text(state, text);
            }
        }
    }
    state.palette = Some(palette);
}

/// What a key does to a line of text, as in a shell.
fn request(key: Key) -> Option<InputRequest> {
    Some(match key {
        Key::Char(character) => InputRequest::InsertChar(character),
        Key::Backspace => InputRequest::DeletePrevChar,
        Key::Delete | Key::Ctrl('d') => InputRequest::DeleteNextChar,
        Key::Left | Key::Ctrl('b') => InputRequest::GoToPrevChar,
        Key::Right | Key::Ctrl('f') => InputRequest::GoToNextChar,
        Key::Home | Key::Ctrl('a') => InputRequest::GoToStart,
        Key::End | Key::Ctrl('e') => InputRequest::GoToEnd,
        Key::Ctrl('w') => InputRequest::DeletePrevWord,
        Key::Ctrl('k') => InputRequest::DeleteTillEnd,
        Key::Ctrl('u') => InputRequest::DeleteLine,
        _ => return None,
    })
}

/// Edits a text and moves its cursor. Returns the text if it has changed.
fn edited(text: String, behind_cursor: &mut usize, key: Key) -> Option<String> {
    let cursor = text.chars().count().saturating_sub(*behind_cursor);
    let mut input = Input::new(text).with_cursor(cursor);
    let has_changed = input.handle(request(key)?).is_some_and(|changed| changed.value);
    *behind_cursor = input.value().chars().count().saturating_sub(input.cursor());
    has_changed.then(|| input.into())
}

/// A text with another one put in at the cursor. A paste may be long, so it is not typed character by character.
fn inserted(text: &str, behind_cursor: usize, pasted: &str) -> String {
    let at = text.char_indices().rev().take(behind_cursor).last().map_or(text.len(), |(at, _)| at);
    [&text[..at], pasted, &text[at..]].concat()
}

/// Handles pasted text, which never counts as keys. It goes into the open prompt or palette, or else into a new filter.
pub(super) fn paste(state: &mut State, text: &str) {
    // Terminals paste line ends as the Enter key sends them.
    let line = text.trim().split(['\r', '\n']).next().unwrap_or_default().replace(char::is_control, "");
    if line.is_empty() {
        return;
    }
    if let Some(palette) = state.palette.take() {
        let text = inserted(&palette.text, state.behind_cursor, &line);
        state.palette = Some(Palette::with_text(state, text));
        return;
    }
    if state.page.is_some() {
        return state.say_briefly("pasted text does nothing here");
    }
    if state.prompt.is_none() {
        state.prompt = Some(state.filter().clone());
    }
    let text = inserted(state.filter().text(), state.behind_cursor, &line);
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
    if state.palette.is_some() {
        return;
    }
    let at = Position { x: column, y: row };
    if let Some((tab, (_, id))) = screens::tab_at(state, at).zip(state.tab()) {
        return show_tab(state, id.clone(), tab);
    }
    let list = layout::focused_table(state);
    if state.page.is_some() || !list.contains(at) {
        return;
    }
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
