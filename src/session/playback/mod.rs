//! Going back and forth in time: in recordings, and in what a live dashboard has kept.
//!
//! A view depends on everything that happened before it, so the view of a moment is made by folding the frames before it.
//! That begins at the nearest copy of a monitor, or else at the end of the shortcut over the `distant_past`. A [`Player`] and
//! a command that prints one moment take the same way. If it takes long, the player previews the moment from its last minute.

mod background;
mod constant_delay;
mod crossing;
mod cursor;
mod deck;
mod distant_past;
mod live;
mod moments;
mod preview;
mod relevance;
#[cfg(test)]
mod tests;
mod through;
mod timeline;

use std::collections::VecDeque;
use std::sync::mpsc::RecvTimeoutError;
use std::time::{Duration, Instant};

use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::View;
use crate::input::recording::{Follower, Tape};
use crate::model::At;
use background::attachments;
use crossing::Crossing;
use cursor::Cursor;

pub(crate) use background::{BackgroundRecorder, RecordingState};
pub(crate) use deck::{Answer, Control, Deck, Moment, Place, Speed};
pub(crate) use distant_past::STRETCH;
pub(crate) use moments::{Found, Query};
pub(crate) use through::{play_between, play_every_poll};
pub(crate) use timeline::{MarkKind, Span, Timeline};

/// What a copy of a monitor takes for each partition of a group, in bytes, and what all copies may take.
const PER_PARTITION: usize = 6 << 10;
const COPIES: usize = 128 << 20;
const MOST_COPIES: usize = 64;
/// The least time between two copies, at first.
const DISTANCE: Duration = Duration::from_secs(10);
/// How many views of how many partitions are kept around the moment on screen. A partition takes about 1 KB in each.
const VIEWS: usize = 120;
const VIEWED: usize = 30_000;
/// How long to wait for the whole view of a moment.
const MAX_WAIT: Duration = Duration::from_millis(80);
/// No recording can be folded faster than this many times its own speed, so a longer part is not worth trying.
const FASTEST: u32 = 4000;
/// How many partitions are judged for the timeline. For a longer tape, some polls are left out, but not more than this.
const JUDGED: usize = 1_000_000;
const LONGEST_LEAP: Duration = Duration::from_secs(60);
const SHORTEST_LEAP: Duration = Duration::from_secs(4);

/// Shows any moment of a tape.
pub struct Player {
    /// The monitor before the first frame.
    blank: Monitor,
    tape: Tape,
    timeline: Timeline,
    shown: Run,
    /// The view on screen, in [`Run::views`].
    place: usize,
    /// The moment that was asked for last, and whether its view knows everything before it.
    goal: At,
    whole: bool,
    /// On the way to a whole view.
    coming: Option<Run>,
    crossing: Option<Crossing>,
    /// Every poll of a distant past of so many bytes is judged.
    small_past: u64,
    /// Reads the tape once from its beginning, for the timeline. `None` at the end, and if a live dashboard provides it.
    scout: Option<Cursor>,
    /// The scout at the end of the tape, while a file may make that longer.
    waiting_scout: Option<Cursor>,
    follower: Option<Follower>,
    /// The time of which the scout takes in all polls at once, so that it is done soon. Zero: it takes in each of them.
    leap: Duration,
    /// Places to start from, oldest first.
    copies: Vec<Cursor>,
    distance: Duration,
    /// What belongs to a live dashboard.
    live: Option<live::Live>,
    patience: Duration,
}

/// Successive views, and the cursor that makes the next one. Without a cursor, they are the last ones of a live dashboard.
#[derive(Default)]
struct Run {
    views: VecDeque<View>,
    cursor: Option<Cursor>,
}

impl From<Cursor> for Run {
    fn from(cursor: Cursor) -> Self {
        let view = cursor.seen.then(|| cursor.monitor.view());
        Self { views: view.into_iter().collect(), cursor: Some(cursor) }
    }
}

impl Run {
    /// Goes to the next view on the way to a moment. Returns true if there is none.
    fn is_at(&mut self, at: At, tape: &Tape) -> bool {
        let Some(cursor) = &mut self.cursor else { return true };
        if (!self.views.is_empty() && cursor.next_at(tape).is_none_or(|next| next > at)) || !cursor.step(tape) {
            return true;
        }
        // Such views have seen too little to be gone back to.
        self.views.retain(|view| cursor.settled_at <= Some(view.now));
        keep(&mut self.views, cursor.monitor.view(), VIEWED);
        false
    }
}

impl Player {
    /// A player at the first moment of the tape. `blank` has seen no frame yet. `follower` reads the file that may make the
    /// tape longer.
    pub fn new(tape: Tape, blank: Monitor, follower: Option<Follower>) -> Self {
        let first = Cursor::new(blank.clone(), tape.numbers().start);
        let mut player = Self {
            blank,
            tape,
            timeline: Timeline::default(),
            shown: Run::default(),
            place: 0,
            goal: At::default(),
            whole: true,
            coming: None,
            crossing: None,
            small_past: distant_past::SMALL_PAST_BYTES,
            copies: vec![first.clone()],
            scout: Some(first),
            waiting_scout: None,
            follower,
            leap: Duration::ZERO,
            distance: DISTANCE,
            live: None,
            patience: MAX_WAIT,
        };
        player.explore();
        if let Some(scout) = &player.scout {
            player.leap = leap(&player.tape, &scout.monitor.view());
        }
        player.seek(At::default());
        player
    }

    /// The view of the moment.
    pub fn view(&self) -> View {
        self.shown.views.get(self.place).cloned().unwrap_or_default()
    }

    /// The time of the moment.
    pub fn at(&self) -> At {
        self.shown.views.get(self.place).map_or_else(At::default, |view| view.now)
    }

    /// Whether the view knows everything that happened before. If not, [`Self::improve`] is on the way to one that does.
    pub(crate) fn is_whole(&self) -> bool {
        self.whole
    }

    /// What is known of the tape so far.
    pub(crate) fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    /// When the next view was made; `None` at the end.
    pub(crate) fn next_at(&mut self) -> Option<At> {
        if let Some(next) = self.shown.views.get(self.place + 1) {
            return Some(next.now);
        }
        match &mut self.shown.cursor {
            Some(cursor) => cursor.next_at(&self.tape),
            None => self.live.as_ref()?.after(self.at()),
        }
    }

    /// Goes to the next view. Returns false at the end.
    pub(crate) fn forward(&mut self) -> bool {
        if self.place + 1 == self.shown.views.len() {
            if self.shown.cursor.is_none() {
                // The dashboard may have seen more since.
                let (at, Some(live)) = (self.at(), &self.live) else { return false };
                let Some(next) = live.after(at) else { return false };
                if place_of(&live.recent, at).is_some() {
                    self.seek(next);
                    return true;
                }
                self.find(at);
            }
            let Some(cursor) = &mut self.shown.cursor else { return false };
            if !cursor.step(&self.tape) {
                return false;
            }
            keep(&mut self.shown.views, cursor.monitor.view(), VIEWED);
            self.place = self.shown.views.len() - 1;
        } else {
            self.place += 1;
        }
        self.goal = self.at();
        true
    }

    /// Goes to the view before this one.
    pub(crate) fn back(&mut self) {
        match self.place.checked_sub(1) {
            Some(before) => (self.place, self.goal) = (before, self.shown.views[before].now),
            None => self.seek(self.at().minus(Duration::from_millis(1))),
        }
    }

    /// Goes to the last view that was made at `at` or before, or else to the first one.
    pub fn seek(&mut self, at: At) {
        self.goal = at;
        let recent = self.live.as_ref().and_then(|live| Some((live.recent.clone(), place_of(&live.recent, at)?)));
        if let Some((views, place)) = recent {
            (self.shown, self.place) = (Run { views, cursor: None }, place);
            (self.whole, self.coming) = (true, None);
        } else if self.whole
            && let Some(place) = place_of(&self.shown.views, at)
            && place + 1 < self.shown.views.len()
        {
            self.place = place;
        } else {
            self.find(at);
        }
    }

    /// Makes the view of a moment.
    fn find(&mut self, at: At) {
        let deadline = Instant::now() + self.patience;
        (self.goal, self.coming) = (at, None);
        let near = at.minus(self.patience.saturating_mul(FASTEST));
        let is_near = |cursor: &Cursor| cursor.at() >= near;
        while self.scout.as_ref().is_some_and(is_near)
            && self.is_ahead(at)
            && Instant::now() < deadline
            && self.explore()
        {}
        if !self.is_ahead(at) {
            self.coming = self.nearest(at).filter(is_near).map(Run::from);
        }
        while self.coming.is_some() && Instant::now() < deadline {
            if self.approach() {
                return;
            }
        }
        self.show(Cursor::preview(self.blank.clone(), &self.tape, at).into(), false);
    }

    /// Whether the scout is on the way to the whole view of a moment.
    fn is_ahead(&mut self, at: At) -> bool {
        let tape = &self.tape;
        self.scout
            .as_mut()
            .filter(|_| self.leap.is_zero())
            .is_some_and(|scout| scout.at() < at && scout.next_at(tape).is_some_and(|next| next <= at))
    }

    /// Works ahead while nothing else is to do: towards the whole view of the moment, then on the timeline. Returns what
    /// is new, or `None` if there is nothing left to do.
    pub(crate) fn improve(&mut self) -> Option<News> {
        if self.whole || self.is_ahead(self.goal) {
            return self.explore().then_some(News::Timeline);
        }
        if self.coming.is_none() {
            // A live dashboard of a large cluster keeps no copies, so it judges all that it has kept.
            let nearest =
                self.nearest(self.goal).unwrap_or_else(|| Cursor::new(self.blank.clone(), self.tape.numbers().start));
            // A live dashboard's tape is short, and loses its beginning meanwhile.
            if self.live.is_none() && self.is_far(nearest.at()) {
                return Some(self.poll_shortcut());
            }
            self.coming = Some(nearest.into());
        }
        Some(if self.approach() { News::View } else { News::Nothing })
    }

    /// Whether the shortcut is a quicker way to the goal than every poll from this time on.
    fn is_far(&self, from: At) -> bool {
        distant_past::is_far(&self.tape, from, self.goal, self.small_past)
    }

    /// Waits a little for the shortcut to the goal, or works on the timeline meanwhile.
    fn poll_shortcut(&mut self) -> News {
        let patience = if self.is_explored() { MAX_WAIT } else { Duration::ZERO };
        let start = || Crossing::start(&self.tape, &self.blank, self.goal, self.small_past);
        let crossing = self.crossing.take().unwrap_or_else(start);
        match crossing.wait(patience) {
            // The user may have gone elsewhere since.
            Ok(cursor) if cursor.settled_at > Some(self.goal) || self.is_far(crossing.goal) => {}
            Ok(cursor) => self.coming = Some(cursor.into()),
            Err(RecvTimeoutError::Disconnected) => self.small_past = u64::MAX,
            Err(RecvTimeoutError::Timeout) => {
                self.crossing = Some(crossing);
                return if self.explore() { News::Timeline } else { News::Nothing };
            }
        }
        News::Nothing
    }

    /// Goes one view further on the way to the whole one. Returns true when that is on screen.
    fn approach(&mut self) -> bool {
        let Some(mut coming) = self.coming.take() else { return false };
        if coming.cursor.as_ref().is_some_and(|cursor| cursor.is_behind(&self.tape)) {
            return false;
        }
        if coming.is_at(self.goal, &self.tape) {
            self.show(coming, true);
            return true;
        }
        if let Some(cursor) = &coming.cursor {
            self.remember(cursor);
        }
        self.coming = Some(coming);
        false
    }

    fn show(&mut self, run: Run, whole: bool) {
        self.place = run.views.len().saturating_sub(1);
        (self.shown, self.whole) = (run, whole);
    }

    /// Whether the timeline is known to the end of the tape.
    pub(crate) fn is_explored(&self) -> bool {
        self.scout.is_none()
    }

    /// Takes in what was written to the file since. Returns whether there is anything.
    fn follow(&mut self) -> bool {
        let has_grown = self.follower.as_mut().is_some_and(|follower| follower.catch_up(&mut self.tape));
        if has_grown {
            self.scout = self.scout.take().or(self.waiting_scout.take());
        }
        has_grown
    }

    /// Reads on for the timeline. Returns false at the end of the tape.
    fn explore(&mut self) -> bool {
        let Some(mut scout) = self.scout.take() else { return false };
        let Some(next) = scout.next_at(&self.tape) else {
            self.waiting_scout = self.follower.as_ref().map(|_| scout);
            return false;
        };
        if self.leap.is_zero() {
            scout.step(&self.tape);
            self.remember(&scout);
        } else {
            scout.leap(&self.tape, next.max(scout.at().plus(self.leap)));
        }
        self.timeline.look(&scout.monitor.view(), self.leap);
        self.scout = Some(scout);
        true
    }

    /// Keeps a copy of a monitor, unless there is one shortly before it.
    fn remember(&mut self, cursor: &Cursor) {
        let later = self.copies.partition_point(|copy| copy.at() <= cursor.at());
        let before = later.checked_sub(1).and_then(|place| self.copies.get(place));
        if before.is_some_and(|before| cursor.at().since(before.at()) < self.distance) {
            return;
        }
        self.copies.insert(later, cursor.clone());
        if self.copies.len() > affordable(&cursor.monitor.view(), COPIES).clamp(1, MOST_COPIES) {
            // Drop every other one, but not the first.
            let mut places = 0..;
            self.copies.retain(|_| places.next().is_some_and(|place| place % 2 == 0));
            self.distance *= 2;
        }
    }

    /// The nearest place to start from for a whole view.
    fn nearest(&self, at: At) -> Option<Cursor> {
        let shown = self.shown.cursor.as_ref().filter(|_| self.whole);
        let scout = self.scout.as_ref().filter(|_| self.leap.is_zero());
        let all = self.copies.iter().chain(shown).chain(scout).filter(|cursor| !cursor.is_behind(&self.tape));
        // One that has seen nothing is at the beginning.
        let before = all.filter(|cursor| !cursor.seen || (cursor.at() <= at && cursor.settled_at <= Some(at)));
        before.max_by_key(|cursor| (cursor.seen, cursor.at())).cloned()
    }
}

/// What [`Player::improve`] has changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum News {
    Nothing,
    Timeline,
    View,
}

/// The time of which all polls are taken in at once, so that judging a whole tape with such views does not take long.
/// Zero: each poll is judged.
fn leap(tape: &Tape, view: &View) -> Duration {
    let (begins, ends) = tape.range();
    let polls = JUDGED / partitions(view).max(1);
    let leap = ends.since(begins) / u32::try_from(polls.max(1)).unwrap_or(u32::MAX);
    if leap < SHORTEST_LEAP { Duration::ZERO } else { leap.min(LONGEST_LEAP) }
}

/// The number of partitions of all groups. A group that was not read yet takes as much room as one.
fn partitions(view: &View) -> usize {
    view.groups.iter().map(|group| group.partition_count().max(1)).sum()
}

/// How many copies of a monitor with this view fit into `bytes`.
fn affordable(view: &View, bytes: usize) -> usize {
    bytes / (partitions(view).max(1) * PER_PARTITION)
}

/// Adds a view, and drops the oldest ones if they have more than so many partitions together.
fn keep(views: &mut VecDeque<View>, view: View, viewed: usize) {
    let most = (viewed / partitions(&view).max(1)).clamp(1, VIEWS);
    views.push_back(view);
    views.drain(..views.len().saturating_sub(most));
}

/// The last of the views that was made at `at` or before.
fn place_of(views: &VecDeque<View>, at: At) -> Option<usize> {
    views.partition_point(|view| view.now <= at).checked_sub(1)
}
