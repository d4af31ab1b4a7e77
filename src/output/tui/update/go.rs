//! Navigation: opening screens and pages, and going back.

use crate::diagnosis::view::Breakdown;
use crate::metadata::changes::Change;
use crate::model::Name;
use crate::output::tui::keymap::Place;
use crate::output::tui::state::filter::Filter;
use crate::output::tui::state::list::AnyList;
use crate::output::tui::state::list::List;
use crate::output::tui::state::narration::Subject;
use crate::output::tui::state::palette::{Palette, term};
use crate::output::tui::state::{Focus, Page, Pane, Screen, State, Tab};
use crate::output::tui::update::arrange;
use crate::output::tui::update::command::run;
use crate::output::wording::breakdown::noun;

pub(super) fn show(state: &mut State, page: Option<Page>) {
    state.groups.keep();
    state.page = page;
    state.page_top = 0;
}

/// Shows a tab of a group. The later ones lie over its first screen.
pub(super) fn show_tab(state: &mut State, id: Name, tab: Tab) {
    state.page = None;
    state.screens.pop_if(|screen| matches!(screen, Screen::Rebalances(_)));
    if *state.screen() != Screen::Group(id.clone()) {
        open(state, id.clone());
    }
    state.has_switched_tabs = true;
    match tab {
        Tab::Assignment => state.pane = Pane::Members,
        Tab::Partitions => state.pane = Pane::Partitions,
        Tab::Rebalances => open_rebalances(state),
        Tab::TopicHash => show(state, Some(Page::Metadata(Some(id)))),
        Tab::Details => show(state, Some(Page::Group(id))),
    }
}

/// Shows the tab that is this many to the right. The list of groups has no tabs, and steps through its highlights instead.
pub(super) fn switch_tab(state: &mut State, by: isize) {
    match state.tab() {
        Some((tab, id)) => show_tab(state, id.clone(), tab.beside(by)),
        None if state.place() == Place::Groups => state.select_highlighted(by > 0),
        None => state.say_briefly("this page has no tabs"),
    }
}

/// Shows the metadata of the open or selected group. The next call shows the changes under all groups, and the one
/// after that closes the page.
pub(super) fn show_metadata(state: &mut State) {
    let group = match state.screen() {
        Screen::Group(id) | Screen::Rebalances(id) => Some(id.clone()),
        Screen::Groups => state.groups.selected().map(|(id, _)| id.clone()),
        Screen::By(_) | Screen::Problems | Screen::Events => None,
    };
    let next = match &state.page {
        Some(Page::Metadata(Some(_))) => Some(Page::Metadata(None)),
        Some(Page::Metadata(None)) => None,
        _ => Some(Page::Metadata(group)),
    };
    show(state, next);
}

/// Opens the selected row, as Enter does.
pub(super) fn open_selected(state: &mut State) {
    if state.page.is_some() {
        return choose_topic(state);
    }
    match state.focused() {
        Focus::Groups => match state.groups.selected().and_then(|(id, _)| state.index.fold_in_row(id)) {
            Some(fold) => state.unfold(fold),
            None => open_group(state),
        },
        Focus::Slices => open_slice(state),
        Focus::Rebalances => unfold(state),
        Focus::Events => {
            if let Some((key, _)) = state.events.selected().cloned().filter(|(key, _)| key.is_of_a_group()) {
                open(state, key.group);
            }
        }
        Focus::Members | Focus::Partitions | Focus::Problems => {
            let page = state.selected_page();
            show(state, page);
        }
    }
}

/// Offers the topics on the metadata page, to list the groups that read one of them.
fn choose_topic(state: &mut State) {
    let mut topics: Vec<Name> = match &state.page {
        Some(Page::Metadata(Some(id))) => {
            let group = state.view.group(id).into_iter();
            group.flat_map(|group| group.metadata.topics.iter().map(|topic| topic.name.clone())).collect()
        }
        Some(Page::WhatIf) => {
            let answer = state.foreseen.as_ref().and_then(|foreseen| foreseen.answer.as_ref().ok());
            answer.into_iter().flat_map(|answer| &answer.changes).map(Change::subject).collect()
        }
        _ => state.view.topics.keys().cloned().collect(),
    };
    topics.dedup();
    if topics.is_empty() {
        return state.say_briefly("no topic here");
    }
    let mut palette = Palette::of_topics(&topics);
    match palette.found.pop() {
        Some(only) if palette.found.is_empty() => run(state, only.run, &mut Vec::new()),
        last => {
            palette.found.extend(last);
            state.palette = Some(palette);
        }
    }
}

/// Goes one step back: closes the page, clears the filter, or leaves the screen. Never quits.
pub(super) fn back(state: &mut State) {
    // To those who go through the tabs, none lies over another.
    if state.has_switched_tabs && state.tab().is_some() && (state.page.is_some() || state.filter().is_empty()) {
        state.page = None;
        state.screens.pop_if(|screen| matches!(screen, Screen::Rebalances(_)));
    }
    if state.page.take().is_some() {
        return;
    }
    if !state.filter().is_empty() && state.screens.last() != Some(&Screen::Groups) {
        *state.filter_mut() = Filter::default();
        arrange(state, false);
        return;
    }
    // The groups of a slice have a filter that belongs to them.
    let left = state.screens.pop();
    if matches!(left, Some(Screen::Group(_))) {
        state.ask_anew();
    }
    let of_slice = left == Some(Screen::Groups);
    if of_slice {
        state.groups.filter = Filter::default();
    }
    // The screen below may show another breakdown.
    state.forget_slices();
    arrange(state, !of_slice);
}

/// Opens the screen that the caption is about.
pub(super) fn follow_caption(state: &mut State) {
    let Some(subject) = state.caption_subject() else { return };
    if subject.group().is_some_and(|id| state.view.group(id).is_none()) {
        return;
    }
    state.page = None;
    leave_to_groups(state);
    if let Some(id) = subject.group() {
        state.groups.select_key(id);
    }
    match subject {
        Subject::List(_) => {}
        Subject::Tab(Tab::Rebalances, _) => open_rebalances(state),
        Subject::Tab(Tab::TopicHash, id) => show(state, Some(Page::Metadata(Some(id)))),
        Subject::Tab(..) => {
            open_group(state);
            state.pane = Pane::Members;
        }
        Subject::Metadata => show(state, Some(Page::Metadata(None))),
        Subject::Screen(Screen::By(breakdown)) => open_breakdown(state, breakdown),
        Subject::Screen(screen) => open_screen(state, screen),
    }
}

pub(super) fn leave_to_groups(state: &mut State) {
    state.screens.clear();
}

/// Lists the groups of the selected topic, host or broker.
fn open_slice(state: &mut State) {
    let Some((slice, noun)) = state.selected_slice().zip(state.breakdown().map(noun)) else { return };
    state.groups.filter =
        Filter::new(if slice.name.is_empty() { format!("!{noun}:") } else { format!("{noun}={}", term(&slice.name)) });
    state.screens.push(Screen::Groups);
    arrange(state, false);
}

/// Opens a breakdown. The key of the hosts goes on to the owners, if there are any.
pub(super) fn open_breakdown(state: &mut State, breakdown: Breakdown) {
    let shows_hosts = state.breakdown() == Some(Breakdown::Hosts) && state.page.is_none();
    let goes_on_to_owners = breakdown == Breakdown::Hosts && shows_hosts && state.has_owners();
    open_screen(state, Screen::By(if goes_on_to_owners { Breakdown::Owners } else { breakdown }));
}

/// Opens a screen that does not belong to a group.
pub(super) fn open_screen(state: &mut State, screen: Screen) {
    state.page = None;
    if *state.screen() != screen {
        // From one breakdown to another is no step deeper.
        if matches!((&screen, state.screens.last()), (Screen::By(_), Some(Screen::By(_)))) {
            state.screens.pop();
        }
        if matches!(screen, Screen::By(_)) {
            state.forget_slices();
            state.slices.1 = List::default();
        }
        state.screens.push(screen);
        arrange(state, true);
    }
}

pub(super) fn open_group(state: &mut State) {
    if let Some((id, _)) = state.groups.selected().cloned() {
        open(state, id);
    }
}

pub(super) fn open(state: &mut State, id: Name) {
    state.groups.keep();
    // A question that was asked on the list stays.
    if state.groups.selected().is_none_or(|(selected, _)| *selected != id) {
        state.ask_anew();
    }
    state.screens.push(Screen::Group(id));
    state.members = List::default();
    state.partitions = List::default();
    let members = state.open_group().is_some_and(|group| !group.members.is_empty() || !group.kind.reads_partitions());
    state.pane = if members { Pane::Members } else { Pane::Partitions };
    arrange(state, true);
}

/// Opens the rebalances of the open or selected group. On the events screen it selects and unfolds the selected event.
pub(super) fn open_rebalances(state: &mut State) {
    let event = match state.screen() {
        Screen::Events => state.events.selected().map(|(key, _)| key.clone()),
        _ => None,
    };
    let group = match state.screen() {
        Screen::Rebalances(id) | Screen::Group(id) => Some(id.clone()),
        Screen::Events => event.as_ref().filter(|event| event.is_of_a_group()).map(|event| event.group.clone()),
        Screen::Groups | Screen::Problems => state.groups.selected().map(|(id, _)| id.clone()),
        Screen::By(_) => None,
    };
    let Some(id) = group else { return };
    state.groups.keep();
    state.page = None;
    let screen = Screen::Rebalances(id);
    if *state.screen() == screen {
        return;
    }
    state.screens.push(screen);
    (state.rebalances, state.expanded) = (List::default(), event.iter().cloned().collect());
    arrange(state, true);
    if let Some(event) = event {
        state.rebalances.select_key(&(event, 0));
    }
}

/// Unfolds the selected event, or folds it again.
fn unfold(state: &mut State) {
    let Some(((key, _), _)) = state.rebalances.selected().cloned() else { return };
    if !state.expanded.remove(&key) {
        state.expanded.insert(key.clone());
    }
    state.rebalances.select_key(&(key, 0));
    arrange(state, false);
}
