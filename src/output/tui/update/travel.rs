//! Going back and forth in time, and recording.

use std::path::PathBuf;
use std::time::Duration;

use crate::input::recording::Target;
use crate::output::tui::state::event_rows::EventKey;
use crate::output::tui::state::travel::Shown;
use crate::output::tui::state::{Screen, State};
use crate::output::tui::update::{Effect, adopt};
use crate::session::playback::{Answer, Control, Place};

/// Goes to another moment. From the last one that is kept, forward leads back to the live view.
pub(super) fn go(state: &mut State, place: Place, effects: &mut Vec<Effect>) {
    if !state.travel.possible {
        return state.say("the past is not kept: start lagtop with --keep-frames 1h");
    }
    let is_last = state.travel.moment.is_none_or(|moment| moment.last);
    if is_last && matches!(place, Place::Step { forward: true } | Place::Event { forward: true, .. }) {
        if state.replay {
            state.say_briefly("the recording ends here");
        } else if !live(state, effects) {
            state.say_briefly("this is now");
        }
        return;
    }
    state.travel.wanted = true;
    effects.push(Effect::Travel(Control::Go(place)));
}

/// Goes to the next event, or to the one before. On the screen of a group it is an event of that group.
pub(super) fn go_to_event(state: &mut State, forward: bool, effects: &mut Vec<Effect>) {
    let group = state.open_group_id().cloned();
    go(state, Place::Event { forward, group }, effects);
}

/// Goes to the time of the event that is selected on the events screen.
pub(super) fn go_to_selected_event(state: &mut State, effects: &mut Vec<Effect>) {
    if *state.screen() != Screen::Events || state.page.is_some() {
        return;
    }
    let Some((time, started)) = state.selected_event().and_then(EventKey::time).zip(state.view.started) else { return };
    // The coordinator log has events of hours before the first poll.
    if time < started {
        return state.say("that was before lagtop began to watch, so the time stays as it is");
    }
    // Its effect shows in the poll after it.
    go(state, Place::Time(started.when(time).plus(Duration::from_millis(state.interval_ms))), effects);
}

/// Returns from the past to the live view. Returns false if the screen is not in the past.
pub(super) fn live(state: &mut State, effects: &mut Vec<Effect>) -> bool {
    if state.replay || !state.travel.wanted {
        return false;
    }
    (state.travel.wanted, state.travel.moment) = (false, None);
    effects.push(Effect::Travel(Control::Rest));
    if let Some(view) = state.waiting.take() {
        adopt(state, view);
    }
    true
}

/// Plays the past, or stops. Returns false while the dashboard is live.
pub(super) fn pause(state: &mut State, effects: &mut Vec<Effect>) -> bool {
    control(state, Control::Pause, effects)
}

/// Changes the speed of the past. Returns false while the dashboard is live.
pub(super) fn speed(state: &mut State, faster: bool, effects: &mut Vec<Effect>) -> bool {
    control(state, Control::Faster(faster), effects)
}

/// The player knows what it does at the moment. The screen may lag behind it.
fn control(state: &State, control: Control, effects: &mut Vec<Effect>) -> bool {
    if state.travel.moment.is_some() {
        effects.push(Effect::Travel(control));
        return true;
    }
    state.replay
}

/// Starts a recording, or ends it.
pub(super) fn record(state: &mut State, path: Option<PathBuf>, effects: &mut Vec<Effect>) {
    if state.replay {
        return state.say("this is a recording");
    }
    if path.is_none() && state.recording.as_ref().is_some_and(|recording| recording.failure.is_none()) {
        state.say("the recording has ended");
        return effects.push(Effect::Travel(Control::Record(None)));
    }
    let path = path.unwrap_or_else(|| {
        let now = state.wall().map_or_default(|wall| state.look.zone.file_name(wall));
        format!("lagtop-{now}.lagtop").into()
    });
    state.say(format!("recording to {}", path.display()));
    effects.push(Effect::Travel(Control::Record(Some(Target { path, max_size: None }))));
}

/// Takes in what the player says.
pub(super) fn take(state: &mut State, answer: Answer, effects: &mut Vec<Effect>) {
    match answer {
        Answer::Timeline(timeline) => state.travel.timeline = timeline,
        Answer::Recording(status) => state.recording = status,
        Answer::NoEvent { forward, explored } => {
            state.travel.wanted = state.replay || state.travel.moment.is_some();
            match (forward, explored) {
                (true, false) => state.say("no later event found yet: still reading the recording"),
                (true, true) => state.say_briefly("no later event"),
                (false, _) => state.say_briefly("no earlier event"),
            }
        }
        // It is late: the dashboard is live again.
        Answer::Moment(_) if !state.travel.wanted => {}
        Answer::Moment(moment) if moment.playing && moment.last && !state.replay => _ = live(state, effects),
        Answer::Moment(moment) => {
            if state.travel.moment.is_none() && !state.replay {
                // The newest view waits, also if the screen was frozen.
                let live = state.view.clone();
                state.waiting.get_or_insert(live);
                state.paused = false;
            }
            state.travel.moment = Some(Shown::from(&*moment));
            adopt(state, moment.view);
        }
    }
}
