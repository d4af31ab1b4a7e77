//! The footer: key hints, an open prompt, or a message.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use crate::output::look::theme::Role;
use crate::output::look::{Look, text};
use crate::output::tui::canvas::{BOLD, Canvas};
use crate::output::tui::keymap::key::Key;
use crate::output::tui::keymap::{Binding, Command, Place};
use crate::output::tui::state::clusters::Overview;
use crate::output::tui::state::{State, Tab};

/// On a narrower screen, the hints for the speed and for copying a name would push out those of the screen itself.
const WITH_MINOR_HINTS: u16 = 100;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    if area.height == 0 {
        return;
    }
    if let Some(invocation) = &state.unconfirmed {
        let doubt = invocation.doubt.as_deref().unwrap_or_default();
        let question = canvas.look.text(&format!("{doubt}. y runs: {}", invocation.shown())).into_owned();
        let question = text::shorten(&question, usize::from(area.width), canvas.look.glyphs().ellipsis).into_owned();
        canvas.put(area.x, area.y, area.width, &question, canvas.look.style(Role::Accent).patch(BOLD));
        return;
    }
    if let Some(palette) = &state.palette {
        return prompt(
            canvas,
            area,
            ":",
            (&palette.text, state.behind_cursor),
            "Enter runs it  Tab completes  Esc closes",
        );
    }
    if state.prompt.is_some() {
        let typed = state.filter().text();
        let help = if typed.is_empty() {
            "a name, a verdict, topic:pay host:10.0 idle: billing* !test".to_owned()
        } else {
            format!("{} found  Enter keeps  Esc clears", state.focused_list().shown())
        };
        return prompt(canvas, area, "/", (typed, state.behind_cursor), &help);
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
    hints(canvas, area, state);
}

/// Draws the first hints that fit. That of the help always stands at the right end.
fn hints(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let place = state.place();
    let here = state.keymap.hints(place);
    let here = here.filter_map(|(key, binding)| Some((binding.command, key.to_string(), word(state, binding)?)));
    let (help, others): (Vec<_>, Vec<_>) = here.partition(|(command, ..)| *command == Command::Help);
    let spans = |(key, word): (String, String)| hint(canvas.look, &key, &word);
    let help: Line<'_> = help.into_iter().flat_map(|(_, key, word)| spans((key, word))).collect();
    let room = (usize::from(area.width) + 2).saturating_sub(help.width());
    let mut line = Line::default();
    let is_below_overview = state.overview != Overview::None && place == Place::Groups && state.screens.is_empty();
    let up = (is_below_overview && !state.is_past()).then(|| (state.keymap.key(Command::Back), "all clusters"));
    for hint in up
        .into_iter()
        .chain(in_the_past(state))
        .map(|(key, word)| (key, word.to_owned()))
        .chain(state.offered_actions().map(|(action, _)| (action.key.to_string(), action.name.clone())))
        .chain(others.into_iter().map(|(_, key, word)| (key, word)))
        .map(spans)
    {
        if line.width() + hint.iter().map(Span::width).sum::<usize>() > room {
            break;
        }
        line.extend(hint);
    }
    canvas.widget(line, area);
    canvas.widget(help, Rect { x: area.x + room as u16, width: area.width.saturating_sub(room as u16), ..area });
}

pub(super) fn hint(look: &Look, key: &str, word: &str) -> [Span<'static>; 2] {
    let key = Span::styled(look.text(key).into_owned(), look.style(Role::Accent).patch(BOLD));
    [key, Span::styled(format!(" {word}  "), look.style(Role::Muted))]
}

/// The hint of a command. `None` if it has nothing to work on.
fn word(state: &State, binding: &Binding) -> Option<String> {
    let tab = state.tab().map(|(tab, _)| tab);
    let group = state.tab().map_or_else(|| state.shown_group(), |(_, id)| state.group(id));
    let applies = match binding.command {
        Command::NextPane if state.place() == Place::Groups => {
            return state.has_highlights().then(|| "highlights".to_owned());
        }
        Command::NextPane => tab.is_some(),
        Command::Sample => tab == Some(Tab::Partitions) && !state.replay,
        // The keys for the past have their own hint for it.
        Command::Pause => in_the_past(state).is_empty(),
        Command::Quit => state.overview == Overview::None,
        Command::Ask(_) => tab != Some(Tab::Partitions) && group.is_some_and(|group| group.basis.is_some()),
        Command::Copy => match state.copied() {
            Some((copied, _)) => return Some(format!("copy {}", copied.name())),
            None => state.page.is_none() && state.size.0 >= WITH_MINOR_HINTS,
        },
        _ => true,
    };
    applies.then(|| binding.hint.0.to_owned())
}

/// The keys that lead to other times, while the screen is not live.
fn in_the_past(state: &State) -> Vec<(String, &'static str)> {
    let Some(moment) = state.travel.moment.filter(|_| state.page.is_none()) else { return Vec::new() };
    let keys = |one, other| format!("{} {}", state.keymap.key(one), state.keymap.key(other));
    let mut hints = vec![
        (keys(Command::StepBack, Command::StepForward), "step"),
        (keys(Command::PreviousEvent, Command::NextEvent), "event"),
        (state.keymap.key(Command::Pause), if moment.playing { "pause" } else { "play" }),
    ];
    let has_room = state.size.0 >= WITH_MINOR_HINTS;
    hints.extend((moment.playing && has_room).then(|| (keys(Command::Faster, Command::Slower), "speed")));
    if !state.replay {
        hints.insert(0, (Key::Esc.to_string(), "now"));
    }
    hints
}

/// Draws a prompt: the typed text with its cursor, and a hint.
fn prompt(canvas: &mut Canvas<'_>, area: Rect, sign: &str, (typed, behind_cursor): (&str, usize), help: &str) {
    let at = typed.char_indices().rev().take(behind_cursor).last().map_or(typed.len(), |(at, _)| at);
    let [before, behind] = [&typed[..at], &typed[at..]].map(|part| canvas.look.text(part).into_owned());
    // Of a text that is too long, show the part where the user is typing.
    let room = usize::from(area.width).saturating_sub(2);
    let start = before.char_indices().map(|(place, _)| place).find(|place| text::width(&before[*place..]) <= room);
    let x = canvas.put(area.x, area.y, 1, sign, canvas.look.style(Role::Accent));
    let cursor = canvas.put(x, area.y, area.width, &before[start.unwrap_or(before.len())..], Style::new());
    let end = canvas.put(cursor, area.y, area.right().saturating_sub(cursor), &behind, Style::new());
    canvas.style(Rect { x: cursor, width: 1, ..area }, Style::new().add_modifier(Modifier::REVERSED));
    if usize::from(area.right().saturating_sub(end)) > help.len() + 3 {
        canvas.put_right(area.x, area.y, area.width, help, canvas.look.style(Role::Muted));
    }
}
