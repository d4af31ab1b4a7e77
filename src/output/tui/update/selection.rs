//! `:watch` and `:group`: which groups are watched, and going to one by its name.

use globset::Glob;

use crate::model::Name;
use crate::model::figures::plural;
use crate::model::frame::{Order, Settings};
use crate::model::pattern::split;
use crate::output::tui::state::State;
use crate::output::tui::state::filter::Filter;
use crate::output::tui::update::go::{leave_to_groups, open};
use crate::output::tui::update::{Effect, arrange};

/// Hides the groups of the globs that begin with `!`. Any other globs are a new selection, which begins without hidden ones.
pub(super) fn watch_or_hide(state: &mut State, list: &str, effects: &mut Vec<Effect>) {
    let (hidden, watched): (Vec<&str>, Vec<&str>) = split(list).into_iter().partition(|glob| glob.starts_with('!'));
    let hidden: Vec<Glob> = match hidden.iter().map(|glob| Glob::new(&glob[1..])).collect() {
        Ok(globs) => globs,
        Err(error) => return state.say(format!("bad pattern: {}", error.kind())),
    };
    state.hide(&hidden, !watched.is_empty());
    state.page = None;
    leave_to_groups(state);
    arrange(state, false);
    if watched.is_empty() {
        state.say(format!("{} hidden; :watch * shows all", plural(state.hidden.count(), "group")));
    } else {
        watch(state, vec![if hidden.is_empty() { list.to_owned() } else { watched.join(",") }], effects);
    }
}

/// Replaces the selection, and shows the list of groups.
fn watch(state: &mut State, patterns: Vec<String>, effects: &mut Vec<Effect>) {
    let Some(selection) = &mut state.reselection else { return };
    selection.patterns.clone_from(&patterns);
    state.page = None;
    leave_to_groups(state);
    state.say(format!("asking for {}", Name::new(patterns.join(","))));
    effects.push(Effect::Order(Order::Settings(Settings { groups: patterns, ..Settings::default() })));
}

/// Opens a group. One that is not watched is added to the selection first.
pub(super) fn go_to_group(state: &mut State, id: Name, effects: &mut Vec<Effect>) {
    if state.hidden.contains(&id) {
        state.unhide(&id);
        arrange(state, false);
    }
    if state.view.group(&id).is_none()
        && let Some(selection) = &mut state.reselection
        && let Some(patterns) = selection.adding(id.raw())
    {
        selection.awaited = Some(id);
        return watch(state, patterns, effects);
    }
    select_and_open(state, &id);
}

/// Opens the group that was added, once the view has it.
pub(super) fn open_awaited(state: &mut State) {
    let Some(selection) = &mut state.reselection else { return };
    if let Some(id) = selection.awaited.take_if(|id| state.view.group(id).is_some()) {
        select_and_open(state, &id);
    }
}

/// A group that appears later must not take the screen from the user.
pub(super) fn stop_awaiting(state: &mut State) {
    if let Some(selection) = &mut state.reselection {
        selection.awaited = None;
    }
}

fn select_and_open(state: &mut State, id: &Name) {
    state.page = None;
    leave_to_groups(state);
    // The cursor can only be on a row that the filter lets through.
    if !state.groups.contains(id) {
        state.groups.filter = Filter::default();
        arrange(state, false);
    }
    state.unfold_if_hidden(id);
    // Opening comes first: it keeps a what-if question only if the cursor was on this group.
    open(state, id.clone());
    state.groups.select_key(id);
}
