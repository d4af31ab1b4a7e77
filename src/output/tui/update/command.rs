//! The commands.

use crate::diagnosis::forecast::MemberView;
use crate::metadata::edit::FORMS;
use crate::model::Name;
use crate::model::frame::Order;
use crate::output::look::theme::Theme;
use crate::output::table::sorting::SortChange;
use crate::output::tui::keymap::Command;
use crate::output::tui::state::clusters::Overview;
use crate::output::tui::state::cursor::{end, page, step};
use crate::output::tui::state::narration::Narration;
use crate::output::tui::state::palette::{INTERVALS, Palette, Run};
use crate::output::tui::state::{Focus, Page, Screen, State, Tab};
use crate::output::tui::update::go::{
    back, follow_caption, leave_to_groups, open_breakdown, open_group, open_rebalances, open_screen, open_selected,
    show, show_metadata, switch_tab,
};
use crate::output::tui::update::{Effect, actions, adopt, arrange, sample, selection, travel};
use crate::session::playback::{Control, Place};

use crate::output::wording::figures::{self, plural};

/// Runs the action of a palette line.
pub(super) fn run(state: &mut State, run: Run, effects: &mut Vec<Effect>) {
    match run {
        Run::Command(command) => obey(state, command, effects),
        Run::Action(invocation) => actions::run(state, invocation, effects),
        Run::Watch(patterns) => selection::watch_or_hide(state, &patterns, effects),
        Run::Again(arguments) => effects.push(Effect::Again(arguments)),
        Run::At(at) => travel::go(state, Place::Time(at), effects),
        Run::Speed(speed) => effects.push(Effect::Travel(Control::Speed(speed))),
        Run::Record(path) => travel::record(state, Some(path), effects),
        Run::Interval(milliseconds) => poll_every(state, milliseconds, effects),
        Run::Theme(name) => state.look.theme = state.look.theme.switched(name),
        Run::Ask(change) => state.ask(change),
        // A form was chosen, and needs its names and numbers.
        Run::WhatIf(text) if FORMS.iter().any(|(form, _)| *form == text) => {
            let start = text.split_inclusive(':').next().unwrap_or_default();
            state.palette = Some(Palette::with_text(state, format!("what-if {start}")));
        }
        Run::WhatIf(text) => match state.foresee(&text) {
            Ok(()) => show(state, Some(Page::WhatIf)),
            Err(error) => state.say(error),
        },
        Run::Sort(name) => sort(state, SortChange::Name(name)),
        Run::Hide(name) => {
            if let Some(table) = state.table() {
                state.columns.hide(table, name);
            }
        }
        Run::Columns(names) => {
            let Some(table) = state.table() else { return };
            if let Err(error) = state.columns.choose(table, &names) {
                state.say(error);
            }
            state.columns.page = 0;
        }
        Run::OpenGroup(id) => selection::go_to_group(state, id, effects),
        Run::Filter(text) => {
            state.page = None;
            // This filter is for the list of groups.
            if text.starts_with("topic=") {
                leave_to_groups(state);
            }
            *state.filter_mut() = state.filter().with_text(text);
            arrange(state, false);
        }
    }
}

/// Runs a command.
pub(super) fn obey(state: &mut State, command: Command, effects: &mut Vec<Effect>) {
    match command {
        Command::Interrupt => effects.push(Effect::Quit),
        Command::Suspend => effects.push(Effect::Suspend),
        Command::Repaint => effects.push(Effect::Repaint),
        Command::Narration if state.narration == Narration::Hidden => {
            state.narration = Narration::Followed;
            follow_caption(state);
        }
        Command::Narration => state.narration = Narration::Hidden,
        Command::Theme => next_theme(state),
        Command::Pause if travel::pause(state, effects) => {}
        Command::Pause => pause(state),
        Command::StepBack => travel::go(state, Place::Step { forward: false }, effects),
        Command::StepForward => travel::go(state, Place::Step { forward: true }, effects),
        Command::PreviousEvent => travel::go_to_event(state, false, effects),
        Command::NextEvent => travel::go_to_event(state, true, effects),
        Command::Record => travel::record(state, None, effects),
        Command::PollNow if state.replay => state.say_briefly("this is a recording: there is nothing to poll"),
        Command::PollNow => effects.push(Effect::Order(Order::PollNow)),
        // The left key means less: less time between polls, less speed.
        Command::Faster if travel::speed(state, false, effects) => {}
        Command::Slower if travel::speed(state, true, effects) => {}
        Command::Faster => interval(state, false, effects),
        Command::Slower => interval(state, true, effects),
        Command::Copy => copy(state, effects),
        Command::Save(_) if state.sample.is_some() => state.say("keys can be personal data, so this page is not saved"),
        Command::Save(format) => effects.push(Effect::Save(format)),
        Command::Groups | Command::Group => {
            state.page = None;
            leave_to_groups(state);
            if command == Command::Group {
                open_group(state);
            }
        }
        Command::By(breakdown) => open_breakdown(state, breakdown),
        Command::Problems => open_screen(state, Screen::Problems),
        Command::Events => open_screen(state, Screen::Events),
        Command::Metadata => show_metadata(state),
        Command::WhatIf => ask_about_metadata(state),
        Command::Rebalances => open_rebalances(state),
        Command::Help => {
            let is_open = matches!(state.page, Some(Page::Help | Page::FullHelp));
            toggle(state, if is_open { Page::FullHelp } else { Page::Help });
        }
        Command::Log => toggle(state, Page::Log),
        Command::Up => step(state, -1),
        Command::Down => step(state, 1),
        Command::PageUp => page(state, -1),
        Command::PageDown => page(state, 1),
        Command::Top => end(state, false),
        Command::Bottom => end(state, true),
        Command::Back | Command::Quit if leaves_cluster(state) => {
            // Its row must not show a screen that stands still.
            travel::live(state, effects);
            if state.paused {
                pause(state);
            }
            state.overview = Overview::Wanted;
        }
        Command::Quit if state.page.is_none() && state.screens.is_empty() && state.overview == Overview::None => {
            effects.push(Effect::Quit);
        }
        Command::Back | Command::Quit => back(state),
        Command::Ask(change) => state.ask(change),
        Command::Open => {
            travel::go_to_selected_event(state, effects);
            open_selected(state);
        }
        Command::Sample => sample::order(state, effects),
        Command::Detail => show_detail(state),
        Command::NextPane => switch_tab(state, 1),
        Command::Filter => open_filter(state),
        Command::Palette => state.palette = Some(Palette::open(state)),
        Command::Mark => mark(state),
        Command::OnlyMarked => {
            let filter = state.filter_mut();
            filter.only_marked = !filter.only_marked;
            arrange(state, false);
        }
        Command::OnlyTrouble => {
            let filter = state.filter_mut();
            filter.only_trouble = !filter.only_trouble;
            arrange(state, false);
        }
        Command::Sort => state.columns.choosing = true,
        Command::Reverse => sort(state, SortChange::Reverse),
        Command::MoreColumns => state.columns.page += 1,
        Command::BackColumns => state.columns.page = state.columns.page.saturating_sub(1),
    }
}

/// Whether one step back leads to the overview of all clusters.
fn leaves_cluster(state: &State) -> bool {
    state.overview != Overview::None && state.page.is_none() && state.screens.is_empty() && state.filter().is_empty()
}

fn next_theme(state: &mut State) {
    state.look.theme = state.look.theme.next();
    let name = state.look.theme.name();
    let said = format!("theme {name}: {}", Theme::what(name));
    state.say(said);
}

fn open_filter(state: &mut State) {
    state.prompt = Some(state.filter().clone());
    if state.screen() == &Screen::Groups {
        state.index.prepare_filter(&state.view.groups);
    }
}

/// Opens the palette for a question about the metadata, with the changes that were asked about before.
fn ask_about_metadata(state: &mut State) {
    let before = state.foreseen.as_ref().map(|foreseen| foreseen.edits.iter().map(ToString::to_string));
    let before = before.map_or_else(String::new, |edits| edits.collect::<Vec<_>>().join(" "));
    state.palette = Some(Palette::with_text(state, format!("what-if {before}")));
}

/// Shows everything about the open group, or else about the selected row.
fn show_detail(state: &mut State) {
    let page = match state.tab() {
        Some((tab, id)) if tab != Tab::Rebalances => Some(Page::Group(id.clone())),
        _ => state.selected_page(),
    };
    show(state, page);
}

/// Opens a page, or closes it if it is open.
fn toggle(state: &mut State, page: Page) {
    let open = state.page.as_ref() != Some(&page);
    show(state, open.then_some(page));
}

/// Changes the order of the focused list.
pub(super) fn sort(state: &mut State, change: SortChange) {
    if state.sort(change) {
        arrange(state, false);
    }
}

fn pause(state: &mut State) {
    state.paused = !state.paused;
    if !state.paused
        && let Some(view) = state.waiting.take()
    {
        adopt(state, view);
    }
}

/// Switches to the next longer or shorter poll interval.
fn interval(state: &mut State, slower: bool, effects: &mut Vec<Effect>) {
    let now = state.interval_ms;
    let next = if slower {
        INTERVALS.into_iter().find(|interval| *interval > now)
    } else {
        INTERVALS.into_iter().rev().find(|interval| *interval < now)
    };
    match next {
        Some(next) => poll_every(state, next, effects),
        None => state.say_briefly(format!(
            "{} is the {} interval",
            figures::interval(now),
            if slower { "longest" } else { "shortest" }
        )),
    }
}

fn poll_every(state: &mut State, milliseconds: u64, effects: &mut Vec<Effect>) {
    state.interval_ms = milliseconds;
    effects.push(Effect::Order(Order::Interval(milliseconds)));
}

/// Toggles the mark of the selected group and moves to the next one.
fn mark(state: &mut State) {
    let Some((id, _)) = state.groups.selected().cloned() else { return };
    if !state.marked.remove(&id) {
        state.marked.insert(id);
    }
    if state.groups.filter.only_marked {
        arrange(state, true);
    } else {
        step(state, 1);
    }
}

fn copy(state: &mut State, effects: &mut Vec<Effect>) {
    if let Some((what, text)) = state.copied().and_then(|(copied, group)| Some((copied.name(), copied.text(group)?))) {
        return send_to_clipboard(state, what.to_owned(), text, effects);
    }
    let name: Option<Name> = match state.focused() {
        Focus::Groups if !state.marked.is_empty() => {
            let names: Vec<String> = state.marked.iter().map(ToString::to_string).collect();
            return send_to_clipboard(state, plural(names.len(), "name"), names.join("\n"), effects);
        }
        Focus::Groups => state.groups.selected().map(|(id, _)| id.clone()),
        Focus::Members => {
            let member = state.members.selected().and_then(|(_, place)| state.open_group()?.members.get(*place));
            member.map(MemberView::name)
        }
        Focus::Partitions => state.partitions.selected().map(|((topic, _), _)| topic.clone()),
        Focus::Problems => state.problems.selected().map(|((scope, _), _)| Name::new(scope.to_string())),
        Focus::Slices => state.selected_slice().map(|slice| slice.name.clone()),
        Focus::Rebalances | Focus::Events => state.selected_event().map(|key| key.group.clone()),
    };
    match name {
        // Copy the escaped name. A control byte in the clipboard would run in the next shell that the user pastes it into.
        Some(name) => send_to_clipboard(state, name.to_string(), name.to_string(), effects),
        None => state.say_briefly("nothing is selected"),
    }
}

/// Only the event loop learns where the text went, so it words the message.
fn send_to_clipboard(state: &mut State, what: String, text: String, effects: &mut Vec<Effect>) {
    state.last_copied = what;
    effects.push(Effect::Copy(text));
}
