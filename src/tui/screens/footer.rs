//! The footer: key hints, an open prompt, or a message.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::look::text;
use crate::look::theme::Role;
use crate::tui::canvas::Canvas;
use crate::tui::keymap::Command;
use crate::tui::keymap::key::Key;
use crate::tui::screens::hidden;
use crate::tui::state::State;
use crate::wording::figures::plural;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    if area.height == 0 {
        return;
    }
    if let Some(palette) = &state.palette {
        return prompt(canvas, area, ":", &palette.text, "Enter runs it  Tab completes  Esc closes");
    }
    if state.prompt.is_some() {
        let typed = state.filter().text();
        let help = if typed.is_empty() {
            "a name, a verdict, topic:pay host:10.0 idle: billing* !test".to_owned()
        } else {
            format!("{} found  Enter keeps  Esc clears", state.focused_list().shown())
        };
        return prompt(canvas, area, "/", typed, &help);
    }
    if let Some(message) = state.message() {
        let message = canvas.look.text(message).into_owned();
        let message = text::shorten(&message, usize::from(area.width), canvas.look.glyphs().ellipsis).into_owned();
        canvas.put(area.x, area.y, area.width, &message, canvas.look.style(Role::Accent));
        return;
    }
    if state.columns.choosing {
        let help = "Sort by: press the marked letter  Left Right another column  S reverse  Enter done";
        canvas.put(area.x, area.y, area.width, help, canvas.look.style(Role::Accent));
        return;
    }
    let muted = canvas.look.style(Role::Muted);
    let mut right = area.right();
    let hidden = if state.page.is_some() { 0 } else { hidden(state) };
    if hidden > 0 {
        let more = format!("{} {}", state.keymap.key(Command::MoreColumns), plural(hidden, "more column"));
        right = right.saturating_sub(more.len() as u16 + 2);
        canvas.put_right(area.x, area.y, area.width, &more, canvas.look.style(Role::Accent));
    }
    if state.page.is_some() && state.page_below > 0 {
        let below = format!("{} more below", state.page_below);
        right = right.saturating_sub(below.len() as u16 + 2);
        canvas.put_right(area.x, area.y, area.width, &below, canvas.look.style(Role::Accent));
    }
    let mut x = area.x;
    for (key, word) in in_the_past(state).into_iter().chain(state.keymap.hints(state.place())) {
        let key = canvas.look.text(&key).into_owned();
        if usize::from(x) + text::width(&key) + word.len() + 1 > usize::from(right) {
            break;
        }
        x = canvas.put(x, area.y, area.width, &key, Style::new().add_modifier(Modifier::BOLD)) + 1;
        x = canvas.put(x, area.y, area.width, word, muted) + 2;
    }
}

/// The keys that lead to other times, while the screen is not live.
fn in_the_past(state: &State) -> Vec<(String, &'static str)> {
    let Some(moment) = state.travel.moment.filter(|_| state.page.is_none()) else { return Vec::new() };
    let keys = |one, other| format!("{} {}", state.keymap.key(one), state.keymap.key(other));
    let mut hints = vec![
        (keys(Command::StepBack, Command::StepForward), "step"),
        (keys(Command::PreviousEvent, Command::NextEvent), "event"),
        (state.keymap.key(Command::Pause), if moment.playing { "stop" } else { "play" }),
        (keys(Command::Faster, Command::Slower), "speed"),
    ];
    if !state.replay {
        hints.insert(0, (Key::Esc.to_string(), "now"));
    }
    hints
}

/// Draws a prompt: the typed text, and a hint.
fn prompt(canvas: &mut Canvas<'_>, area: Rect, sign: &str, typed: &str, help: &str) {
    let typed = canvas.look.text(typed).into_owned();
    // Of a text that is too long, show the end, where the user is typing.
    let room = usize::from(area.width).saturating_sub(2);
    let start = typed.char_indices().map(|(place, _)| place).find(|place| text::width(&typed[*place..]) <= room);
    let x = canvas.put(area.x, area.y, 1, sign, canvas.look.style(Role::Accent));
    let x = canvas.put(x, area.y, area.width, &typed[start.unwrap_or(typed.len())..], Style::new());
    canvas.put(x, area.y, 1, " ", Style::new().add_modifier(Modifier::REVERSED));
    if usize::from(area.right().saturating_sub(x)) > help.len() + 3 {
        canvas.put_right(area.x, area.y, area.width, help, canvas.look.style(Role::Muted));
    }
}
