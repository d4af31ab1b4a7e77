//! Where in time the screen is: live, in the past of a live dashboard, or in a recording.

use std::sync::Arc;
use std::time::Duration;

use crate::model::At;
use crate::output::tui::state::State;
use crate::session::playback::{Moment, Speed, Timeline};

const DAY: Duration = Duration::from_hours(24);

/// The part of the dashboard's state that is about time.
#[derive(Debug, Clone, Default)]
pub struct Travel {
    /// Whether there is a past to go to.
    pub possible: bool,
    /// The moment on screen; `None` while the dashboard is live.
    pub moment: Option<Shown>,
    /// Whether a moment was asked for. Later answers are for a dashboard that is live again.
    pub wanted: bool,
    pub timeline: Arc<Timeline>,
}

/// What is known of the moment on screen, besides its view.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shown {
    /// Whether the view knows everything that happened before.
    pub whole: bool,
    pub playing: bool,
    pub speed: Speed,
    /// Whether it is the last moment.
    pub last: bool,
}

impl From<&Moment> for Shown {
    fn from(moment: &Moment) -> Self {
        let Moment { whole, playing, speed, last, .. } = *moment;
        Self { whole, playing, speed, last }
    }
}

impl Travel {
    pub(crate) fn new(replay: bool, has_past: bool) -> Self {
        Self { possible: replay || has_past, wanted: replay, ..Self::default() }
    }

    /// How far the stream's clock has moved on since the view on screen arrived, `passed` ago by ours.
    pub(crate) fn passed(&self, passed: Duration) -> Duration {
        match self.moment {
            None => passed,
            Some(Shown { playing: true, last: false, speed, .. }) => passed.mul_f64(speed.times()),
            Some(_) => Duration::ZERO,
        }
    }
}

impl State {
    /// Whether the screen of a live dashboard shows the past.
    pub(crate) fn is_past(&self) -> bool {
        self.travel.moment.is_some() && !self.replay
    }
}

/// The moment that a text means: a time such as `03:12`, or one relative to the moment on screen, such as `-5m`. A time of
/// day is meant within the range if that is shorter than a day, and else near the moment on screen.
pub(crate) fn moment(text: &str, state: &State) -> Option<At> {
    let now = state.view.now;
    let relative = |time: &str| humantime::parse_duration(time.trim()).ok();
    if let Some(back) = text.strip_prefix(['-', '−']) {
        return relative(back).map(|back| now.minus(back));
    }
    if let Some(on) = text.strip_prefix('+') {
        return relative(on).map(|on| now.plus(on));
    }
    let started = state.view.started?;
    let (first, last) = state.travel.timeline.range.unwrap_or((now, now));
    let near = if last.since(first) < DAY { first.plus(last.since(first) / 2) } else { now };
    let wall = state.look.zone.read(text, started.at(near))?;
    Some(started.when(wall))
}
