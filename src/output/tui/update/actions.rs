//! The user's own commands.

use crate::output::tui::keymap::action::Invocation;
use crate::output::tui::keymap::key::Key;
use crate::output::tui::state::State;
use crate::output::tui::update::Effect;

/// Runs the action with this key. Returns false if there is none.
pub(super) fn press(state: &mut State, key: Key, effects: &mut Vec<Effect>) -> bool {
    let Some(action) = state.keymap.actions().iter().find(|action| action.key == key) else { return false };
    match state.invocation(action) {
        Ok(invocation) => run(state, invocation, effects),
        Err(refusal) => state.say(format!("{}: {refusal}", action.name)),
    }
    true
}

/// The names of another time may be those of other pods now, and a recording may come from anyone.
pub(super) fn run(state: &mut State, mut invocation: Invocation, effects: &mut Vec<Effect>) {
    if !state.is_live() {
        invocation.doubt = Some(invocation.doubt.map_or("Not live".to_owned(), |doubt| format!("Not live. {doubt}")));
    }
    if invocation.doubt.is_some() {
        state.unconfirmed = Some(invocation);
    } else {
        effects.push(Effect::Run(invocation));
    }
}
