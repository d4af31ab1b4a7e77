//! The only place where the state changes. [`update`] takes an action and returns the effects that the event loop has
//! to carry out. It is pure: the time is an argument.

mod actions;
pub(super) mod clusters;
mod command;
mod go;
mod sample;
mod selection;
mod travel;
mod typed;

use std::ffi::OsString;
use std::time::Duration;

use crate::diagnosis::view::View;
use crate::model::Name;
use crate::model::frame::Order;
use crate::model::sample::Sample;
use crate::output::tui::keymap::SavedAs;
use crate::output::tui::keymap::action::Invocation;
use crate::output::tui::keymap::key::{Key, Mouse};
use crate::output::tui::layout;
use crate::output::tui::screens;
use crate::output::tui::state::list::AnyList;
use crate::output::tui::state::narration::Narration;
use crate::output::tui::state::{Page, Screen, State};
use crate::session::playback::{Answer, Control};
use crate::support::journal::Logged;

/// Input to the dashboard.
#[derive(Debug, Clone, PartialEq)]
pub enum Action {
    Key(Key),
    /// Pasted text.
    Paste(String),
    Mouse(Mouse),
    /// The terminal reported its background colour: red, green, blue.
    Background([u8; 3]),
    /// A newer view.
    View(Box<View>),
    /// lagtop's own warnings, oldest first.
    Logged(Vec<Logged>),
    /// A message for the footer, about an effect.
    Said(String),
    /// Columns and rows.
    Resize(u16, u16),
    /// The player says something about the past, or about a recording.
    Past(Answer),
    Sample(Sample),
    /// Sent once a second.
    Tick,
}

/// Something that the event loop has to do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    Order(Order),
    /// Go to another time, or record.
    Travel(Control),
    /// Copy to the clipboard.
    Copy(String),
    /// Write what is on screen to a file, or copy it, and report that with [`Action::Said`].
    Save(SavedAs),
    /// Redraw the whole screen.
    Repaint,
    Suspend,
    /// Lend the terminal to a command of the user.
    Run(Invocation),
    /// Start lagtop again with these arguments.
    Again(Vec<OsString>),
    Quit,
}

/// Applies an action that happened at `now` on the dashboard's clock.
pub fn update(state: &mut State, action: Action, now: Duration) -> Vec<Effect> {
    state.now = now;
    let open_tab = |state: &State| state.tab().map(|(tab, id)| (tab, id.clone()));
    let (before, tab_before) = (state.screen().clone(), open_tab(state));
    let (mut effects, was_touring) =
        (Vec::new(), state.narration == Narration::Followed && state.view.caption.is_some());
    if matches!(action, Action::Key(_) | Action::Paste(_) | Action::Mouse(_)) {
        selection::stop_awaiting(state);
        if state.narration == Narration::Followed {
            state.narration = Narration::Shown;
        }
    }
    match action {
        Action::Key(key) => typed::press(state, key, &mut effects),
        Action::Paste(text) => typed::paste(state, &text),
        Action::Mouse(mouse) => typed::mouse(state, mouse, &mut effects),
        Action::Background(rgb) => state.look.theme = state.look.theme.on_background(rgb),
        Action::View(view) if state.paused || state.travel.moment.is_some() => state.waiting = Some(*view),
        Action::View(view) => adopt(state, *view),
        Action::Logged(logged) => state.logged = logged,
        Action::Said(text) => state.say(text),
        Action::Resize(columns, rows) => {
            state.size = (columns, rows);
            effects.push(Effect::Repaint);
        }
        Action::Past(answer) => travel::take(state, answer, &mut effects),
        Action::Sample(answer) => sample::take(state, answer),
        Action::Tick => {
            if state.held {
                arrange(state, true);
            }
        }
    }
    // The tour has scrolled the list to its group. Behind that group's screen, the worst groups would seem filtered out.
    if was_touring && state.paused && state.tab().is_some() {
        state.groups.end(false, now);
    }
    if *state.screen() != before {
        (state.columns.page, state.columns.choosing) = (0, false);
    }
    state.has_switched_tabs &= state.open_group_id().is_some();
    if open_tab(state) != tab_before {
        state.update_tab();
    }
    if state.prompt.is_none() && state.palette.is_none() {
        state.behind_cursor = 0;
    }
    state.sample.take_if(|_| !matches!(state.page, Some(Page::Sample(..))));
    state.follow_selection();
    layout::fit(state);
    screens::measure(state);
    tell_what_is_on_screen(state, &mut effects);
    effects
}

/// Rebuilds the rows of every list and fits them to the screen.
fn arrange(state: &mut State, hold: bool) {
    state.arrange(hold);
    layout::fit(state);
}

fn adopt(state: &mut State, view: View) {
    if view.progress.interval_ms != state.view.progress.interval_ms {
        state.interval_ms = view.progress.interval_ms;
    }
    let is_said = view.caption != state.view.caption;
    state.replace_view(view);
    state.adopted_at = state.now;
    state.ask_again();
    state.foresee_again();
    state.update_tab();
    arrange(state, true);
    selection::open_awaited(state);
    if is_said && state.narration == Narration::Followed {
        go::follow_caption(state);
    }
}

/// The most groups of a topic, a host or a broker that count as on screen.
const SLICE: usize = 50;

/// Tells the source which groups are on screen, if they have changed. The source polls those in every poll.
fn tell_what_is_on_screen(state: &mut State, effects: &mut Vec<Effect>) {
    let mut names: Vec<Name> = match state.screen() {
        Screen::Group(id) | Screen::Rebalances(id) => vec![id.clone()],
        Screen::Groups => state.groups.visible().map(|(id, _, _)| id.clone()).collect(),
        Screen::By(_) => state.slice_groups().take(SLICE).map(|group| group.id.clone()).collect(),
        Screen::Problems | Screen::Events => return,
    };
    names.sort_unstable();
    if names != state.on_screen && !(names.is_empty() && state.view.groups.is_empty()) {
        state.on_screen.clone_from(&names);
        effects.push(Effect::Order(Order::OnScreen(Some(names))));
    }
}
