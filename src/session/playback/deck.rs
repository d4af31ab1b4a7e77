//! A player on a thread of its own, so that keys work while it seeks. It plays, pauses, and goes to other times.

use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::time::{Duration, Instant};

use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use super::live::{between_copies, is_large};
use super::preview::without_history;
use super::{News, Player, Timeline, attachments};
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::View;
use crate::input::recording::{EncodedFrame, Keep, Recorder, Status, Target};
use crate::model::frame::Frame;
use crate::model::{At, Name};

/// The least time between two views while it plays, and between two timelines.
const REDRAW: Duration = Duration::from_millis(100);
const TIMELINE: Duration = Duration::from_millis(500);
/// The time between two looks at a file that may still be written.
const FOLLOW: Duration = Duration::from_secs(1);
/// How long the end waits for a recording.
const LAST_WRITES: Duration = Duration::from_secs(4);
/// How long a live dashboard waits for a busy player to free a view.
const RELEASE_TIMEOUT: Duration = Duration::from_millis(500);
/// How long to look for the next event where the timeline is not known yet.
const SEARCH: Duration = Duration::from_secs(2);
/// How long before the first event a replay begins.
const BEFORE_FIRST: Duration = Duration::from_secs(10);

/// How fast time passes, as a power of two: 0 is as recorded, 3 is eight times as fast, -2 is a quarter.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Speed(i8);

impl Speed {
    const SLOWEST: i8 = -2;
    const FASTEST: i8 = 6;

    /// The next speed up or down.
    #[must_use]
    pub(crate) fn changed(self, faster: bool) -> Self {
        Self((self.0 + if faster { 1 } else { -1 }).clamp(Self::SLOWEST, Self::FASTEST))
    }

    /// The speed that is `times` the recorded one, if there is such a speed.
    pub(crate) fn of(times: f64) -> Option<Self> {
        (Self::SLOWEST..=Self::FASTEST).map(Self).find(|speed| (speed.times() - times).abs() < 1e-6)
    }

    pub(crate) fn times(self) -> f64 {
        2f64.powi(i32::from(self.0))
    }
}

/// Where to go.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Place {
    Time(At),
    /// To the next view, or to the one before.
    Step {
        forward: bool,
    },
    /// To the next event of a group, or of any, or to the one before.
    Event {
        forward: bool,
        group: Option<Name>,
    },
    /// Shortly before the first event, if one comes soon, or else to the beginning.
    First,
}

/// What the user does with the player.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Control {
    Go(Place),
    /// Stop at the current moment, or play on.
    Pause,
    Speed(Speed),
    /// To the next speed up or down.
    Faster(bool),
    /// Show nothing: the dashboard is live again.
    Rest,
    /// Record to a file from now on, beginning with all that is kept. `None` ends the recording.
    Record(Option<Target>),
}

/// What the player gets.
enum Request {
    Control(Control),
    /// The next frame of a live source.
    Frame(std::io::Result<EncodedFrame>),
    /// The view after the last frame.
    Look(Box<View>),
    /// Free the last view, and then drop this sender.
    Release(Sender<()>),
    /// A copy of the monitor after the last frame.
    Copy(Box<Monitor>),
}

/// What the player says.
#[derive(Debug, Clone, PartialEq)]
pub enum Answer {
    Moment(Box<Moment>),
    Timeline(Arc<Timeline>),
    /// There is no event in this direction, or none was found yet.
    NoEvent {
        forward: bool,
        explored: bool,
    },
    /// How the recording is doing; `None` if there is none.
    Recording(Option<Status>),
}

/// A moment of the past.
#[derive(Debug, Clone, PartialEq)]
pub struct Moment {
    pub view: View,
    /// Whether the view knows everything that happened before. If not, a better one may follow.
    pub whole: bool,
    pub playing: bool,
    pub speed: Speed,
    /// Whether it is the last moment.
    pub last: bool,
}

/// A running player. Dropping it ends the thread.
pub(crate) struct Deck {
    /// `None` at the end.
    requests: Option<Sender<Request>>,
    answers: UnboundedReceiver<Answer>,
    /// Disconnected when the thread has ended.
    ended: Receiver<()>,
    /// How much of the past a live dashboard wants to go back to.
    kept: Duration,
    /// Whether a recording was asked for.
    records: bool,
    /// When the monitor of a live dashboard was last copied.
    copied: Option<At>,
    /// Whether the player has a view that must not outlive its groups in the dashboard.
    has_large_view: bool,
}

impl Deck {
    /// Plays a recording from a place on.
    pub(crate) fn play(player: Player, from: Place) -> std::io::Result<Self> {
        Self::start(player, Some(from), None, Duration::ZERO)
    }

    /// Keeps the past of a live dashboard, and records it if asked to. `blank` has seen no frame yet.
    pub(crate) fn live(blank: Monitor, keep: Keep, recorder: Option<Recorder>) -> std::io::Result<Self> {
        Self::start(Player::live(blank, keep), None, recorder, keep.time)
    }

    fn start(player: Player, from: Option<Place>, recorder: Option<Recorder>, kept: Duration) -> std::io::Result<Self> {
        let records = recorder.is_some();
        let (requests, received) = mpsc::channel();
        let (answer, answers) = unbounded_channel();
        let (alive, ended) = mpsc::channel::<()>();
        let mut runner = Runner {
            player,
            answer,
            recorder,
            status: None,
            shown: None,
            playing: None,
            speed: Speed::default(),
            timeline_sent: Instant::now(),
            is_timeline_new: true,
        };
        std::thread::Builder::new().name("player".into()).spawn(move || {
            let _alive = alive;
            if let Some(place) = from {
                runner.playing = Some((Instant::now(), At::default()));
                runner.go(place);
            }
            runner.run(&received);
        })?;
        Ok(Self { requests: Some(requests), answers, ended, kept, records, copied: None, has_large_view: false })
    }

    /// Whether the dashboard can go to another time.
    pub(crate) fn has_past(&self) -> bool {
        !self.kept.is_zero()
    }

    fn ask(&self, request: Request) {
        let _ = self.requests.as_ref().map(|requests| requests.send(request));
    }

    /// Does what the user wants. A recording begins with what `monitor` knows if nothing else is kept.
    pub(crate) fn control(&mut self, control: Control, monitor: &Monitor) {
        let starts = matches!(control, Control::Record(Some(_)));
        if matches!(control, Control::Record(_)) {
            self.records = starts;
        }
        self.ask(Request::Control(control));
        if starts && self.kept.is_zero() {
            self.ask(Request::Frame(EncodedFrame::new(&monitor.facts())));
        }
    }

    /// The next answer; `None` if the thread has ended.
    pub(crate) async fn answer(&mut self) -> Option<Answer> {
        self.answers.recv().await
    }

    /// Keeps a frame of a live source, and records it.
    pub(crate) fn keep(&self, frame: &Frame) {
        if self.has_large_view && matches!(frame, Frame::Full(_) | Frame::Partial(_)) {
            let (done, released) = mpsc::channel();
            self.ask(Request::Release(done));
            let _ = released.recv_timeout(RELEASE_TIMEOUT);
        }
        // A later recording needs to know whose frames they are.
        if self.records || !self.kept.is_zero() || matches!(frame, Frame::Hello(_)) {
            self.ask(Request::Frame(EncodedFrame::new(frame)));
        }
    }

    /// Keeps a monitor's limits and what it has learned, right after a full snapshot.
    pub(crate) fn keep_attachments(&self, monitor: &Monitor) {
        if self.records || self.has_past() {
            attachments(monitor).for_each(|attachment| self.ask(Request::Frame(attachment)));
        }
    }

    /// Takes in the view after a frame that is shown, and sometimes a copy of its monitor.
    pub(crate) fn look(&mut self, monitor: &Monitor) {
        if self.kept.is_zero() {
            return;
        }
        let view = monitor.view();
        self.has_large_view = is_large(&view);
        let is_due = |between| self.copied.is_none_or(|copied| view.now.since(copied) >= between);
        let copy = between_copies(&view, self.kept).is_some_and(is_due).then(|| Box::new(monitor.clone()));
        if copy.is_some() {
            self.copied = Some(view.now);
        }
        self.ask(Request::Look(Box::new(view)));
        if let Some(copy) = copy {
            self.ask(Request::Copy(copy));
        }
    }
}

impl Drop for Deck {
    /// Waits for the end of a recording.
    fn drop(&mut self) {
        self.requests = None;
        let _ = self.ended.recv_timeout(LAST_WRITES);
    }
}

struct Runner {
    player: Player,
    answer: UnboundedSender<Answer>,
    recorder: Option<Recorder>,
    /// The last status of the recording that was sent.
    status: Option<Status>,
    /// When the moment on screen was sent; `None` while the dashboard is live.
    shown: Option<Instant>,
    /// While it plays: a moment of our clock, and the time of the recording that belongs to it.
    playing: Option<(Instant, At)>,
    speed: Speed,
    timeline_sent: Instant,
    is_timeline_new: bool,
}

impl Runner {
    fn run(mut self, requests: &Receiver<Request>) {
        let mut idle = false;
        loop {
            let due = self.due();
            let wait = match due {
                // Work ahead only while no request waits and nothing is due.
                _ if !idle => Duration::ZERO,
                Some(due) => due.saturating_duration_since(Instant::now()),
                None if self.player.follower.is_some() => FOLLOW,
                None => Duration::from_secs(3600),
            };
            match requests.recv_timeout(wait) {
                Ok(request) => {
                    self.obey(request);
                    idle = false;
                    continue;
                }
                Err(RecvTimeoutError::Disconnected) => return self.end_recording(),
                Err(RecvTimeoutError::Timeout) => {}
            }
            if due.is_some_and(|due| due <= Instant::now()) {
                self.play();
                continue;
            }
            if idle && due.is_none() && self.player.follow() {
                // The moment on screen is no longer the last one.
                self.show();
            }
            // A live dashboard shows nothing of this.
            let news = self.shown.and_then(|_| self.player.improve());
            idle = news.is_none();
            self.is_timeline_new |= news == Some(News::Timeline);
            if news == Some(News::View) {
                self.show();
            }
            if self.is_timeline_new && self.shown.is_some() && (idle || self.timeline_sent.elapsed() >= TIMELINE) {
                self.send_timeline();
            }
        }
    }

    fn obey(&mut self, request: Request) {
        match request {
            Request::Control(control) => self.control(control),
            Request::Frame(frame) => self.add(frame),
            Request::Look(view) => {
                self.player.look(*view);
                self.is_timeline_new = true;
            }
            Request::Release(_done) => self.player.release_views(),
            Request::Copy(monitor) => self.player.copy(*monitor),
        }
        let status = self.recorder.as_ref().map(Recorder::status);
        if status != self.status {
            self.status.clone_from(&status);
            let _ = self.answer.send(Answer::Recording(status));
        }
    }

    fn control(&mut self, control: Control) {
        match control {
            Control::Go(place) => self.go(place),
            Control::Pause => {
                self.playing = self.playing.is_none().then(|| (Instant::now(), self.player.at()));
                self.show();
            }
            Control::Speed(speed) => self.set_speed(speed),
            Control::Faster(faster) => self.set_speed(self.speed.changed(faster)),
            Control::Rest => (self.shown, self.playing) = (None, None),
            Control::Record(None) => self.end_recording(),
            Control::Record(Some(target)) => {
                self.end_recording();
                if let Err(error) = self.begin_recording(target) {
                    self.refuse_recording(&error);
                }
            }
        }
    }

    fn add(&mut self, frame: std::io::Result<EncodedFrame>) {
        if let (Ok(EncodedFrame::Hello(hello)), Some(recorder)) = (&frame, &self.recorder)
            && let Err(error) = recorder.check_source(hello, None)
        {
            self.refuse_recording(&error);
        }
        match (frame.and_then(|frame| self.player.add(frame)), &mut self.recorder) {
            (Ok(pieces), Some(recorder)) => pieces.into_iter().for_each(|piece| recorder.write(piece)),
            (Ok(_), None) => {}
            (Err(error), _) => tracing::warn!("a frame is not kept: {error}"),
        }
    }

    fn begin_recording(&mut self, target: Target) -> std::io::Result<()> {
        let mut recorder = Recorder::start(target)?;
        if let Some(hello) = self.player.hello() {
            recorder.check_source(hello, None)?;
        }
        self.player.begin_recording().for_each(|piece| recorder.write(piece));
        self.recorder = Some(recorder);
        Ok(())
    }

    fn refuse_recording(&mut self, error: &std::io::Error) {
        (self.recorder, self.status) = (None, None);
        let status = Status { failure: Some(error.to_string()), ..Status::default() };
        let _ = self.answer.send(Answer::Recording(Some(status)));
    }

    fn set_speed(&mut self, speed: Speed) {
        self.speed = speed;
        self.restart_clock();
        self.show();
    }

    fn go(&mut self, place: Place) {
        let now = if self.shown.is_some() { self.player.at() } else { self.player.newest() };
        match place {
            Place::Time(at) => self.player.seek(at),
            Place::Step { forward: true } => _ = self.player.forward(),
            Place::Step { forward: false } if self.shown.is_some() => self.player.back(),
            Place::Step { forward: false } => self.player.seek(now.minus(Duration::from_millis(1))),
            Place::Event { forward, group } => {
                let next = self.search(|timeline| timeline.next(now, group.as_ref(), forward).map(|mark| mark.at));
                let Some(at) = next else {
                    let _ = self.answer.send(Answer::NoEvent { forward, explored: self.player.is_explored() });
                    return;
                };
                self.player.seek(at);
            }
            Place::First => {
                let first = self.search(|timeline| timeline.marks(None).next().map(|mark| mark.at));
                self.player.seek(first.unwrap_or_default().minus(BEFORE_FIRST));
            }
        }
        self.restart_clock();
        if self.shown.is_none() {
            self.send_timeline();
        }
        self.show();
    }

    /// Looks for something on the timeline, and makes more of it if it is not there yet.
    fn search(&mut self, find: impl Fn(&Timeline) -> Option<At>) -> Option<At> {
        let deadline = Instant::now() + SEARCH;
        loop {
            let found = find(self.player.timeline());
            if found.is_some() || Instant::now() > deadline || !self.player.explore() {
                return found;
            }
        }
    }

    fn end_recording(&mut self) {
        if let Some(mut recorder) = self.recorder.take()
            && let Ok(Some(piece)) = self.player.flush()
        {
            recorder.write(piece);
        }
    }

    fn restart_clock(&mut self) {
        if self.playing.is_some() {
            self.playing = Some((Instant::now(), self.player.at()));
        }
    }

    /// When the next view is due; `None` if nothing plays, or at the end.
    fn due(&mut self) -> Option<Instant> {
        let (begun, at) = self.playing?;
        let next = self.player.next_at()?;
        Some(begun + next.since(at).div_f64(self.speed.times()))
    }

    /// Goes to the next view. Sends it, unless it is late and the last one is new.
    fn play(&mut self) {
        self.player.forward();
        let due = self.due();
        let is_late = due.is_some_and(|due| due <= Instant::now());
        if !is_late || self.shown.is_none_or(|sent| sent.elapsed() >= REDRAW) {
            self.show();
        }
        // A computer that is too slow plays as fast as it can, and does not hurry afterwards.
        if due.is_some_and(|due| due + Duration::from_secs(1) < Instant::now()) {
            self.restart_clock();
        }
    }

    fn show(&mut self) {
        let (view, last) = (self.player.view(), self.player.next_at().is_none());
        let view = if self.player.is_whole() { view } else { without_history(view) };
        self.shown = Some(Instant::now());
        let moment =
            Moment { view, last, whole: self.player.is_whole(), playing: self.playing.is_some(), speed: self.speed };
        let _ = self.answer.send(Answer::Moment(Box::new(moment)));
    }

    fn send_timeline(&mut self) {
        (self.is_timeline_new, self.timeline_sent) = (false, Instant::now());
        let _ = self.answer.send(Answer::Timeline(Arc::new(self.player.timeline().clone())));
    }
}
