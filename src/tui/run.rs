//! The event loop. Input changes the state, and changes are drawn. Only here do source, keys, signals, clock and screen
//! meet.

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Write};
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::fs::OpenOptionsExt;
use std::time::{Duration, SystemTime};

use anyhow::Context;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Color;
use rustix::process::{Signal, getpid, kill_current_process_group, kill_process};
use rustix::termios::tcgetwinsize;
use tokio::sync::mpsc::{self, UnboundedReceiver};
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep_until, timeout};

use crate::clock::Clock;
use crate::frame::Order;
use crate::journal::Journal;
use crate::look::theme::Theme;
use crate::look::{Charset, Look};
use crate::model::{Name, Wall, Zone};
use crate::monitor::Monitor;
use crate::monitor::view::{Feed, View};
use crate::playback::Deck;
use crate::source::Source;
use crate::state_file::StateFile;
use crate::tui::keymap::SavedAs;
use crate::tui::keymap::map::Keymap;
use crate::tui::picture;
use crate::tui::screens::draw;
use crate::tui::state::State;
use crate::tui::state::breakdown::Summing;
use crate::tui::state::columns::Columns;
use crate::tui::state::travel::Travel;
use crate::tui::terminal::guard::{Guard, PanicHook};
use crate::tui::terminal::input::{self, Typed};
use crate::tui::terminal::output::{BACKGROUND, Output, Tty, clipboard};
use crate::tui::terminal::signals::{SignalWatch, TerminalEvent};
use crate::tui::update::{Action, Effect, update};
use crate::tui::worker::{Update, Worker};
use crate::wording::plan_properties;

/// Most terminals answer within this time, even remote ones.
const ANSWER: Duration = Duration::from_millis(200);
/// The least time between two frames, unless a key was pressed.
const FRAME: Duration = Duration::from_millis(100);
/// How long a note at the start stays.
const NOTE: Duration = Duration::from_secs(10);

/// How the dashboard looks and behaves.
#[allow(clippy::struct_excessive_bools)] // each is a setting of its own
pub struct Options {
    pub theme: Theme,
    /// How long to wait for the terminal's background colour, to switch to a light theme if it is light. Later answers
    /// are ignored: colours must not change for no visible reason.
    pub ask_background: Option<Duration>,
    pub charset: Charset,
    /// The time zone of all times on screen.
    pub zone: Zone,
    /// Captures the mouse: clicks select, the wheel moves the selection.
    pub mouse: bool,
    /// The key bindings.
    pub keymap: Keymap,
    /// The columns that the user has chosen.
    pub columns: Columns,
    /// lagtop's own warnings.
    pub journal: Journal,
    /// The name of the cluster until the cluster reports its own.
    pub label: Name,
    /// The poll interval in milliseconds, until the source reports another.
    pub interval_ms: u64,
    /// What the palette can switch to.
    pub profiles: Vec<Profile>,
    /// The name of the profile in use, and its colour.
    pub profile: Option<(Name, Option<Color>)>,
    /// Leaves out the groups that read none of the selected topics.
    pub selects_topics: bool,
    /// The source is a recording.
    pub replay: bool,
    /// Stdin carries frames, so keys come from /dev/tty.
    pub keys_from_tty: bool,
    /// What to say at the start.
    pub note: Option<String>,
}

/// Settings for another cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Profile {
    pub name: Name,
    /// The arguments with which lagtop opens the dashboard on that cluster.
    pub arguments: Vec<OsString>,
}

/// How the dashboard ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Exit {
    /// The user chose another profile: lagtop starts again with these arguments.
    Again(Vec<OsString>),
    /// The user quit.
    Quit,
    Signal(i32),
    /// The terminal went away.
    Gone,
    /// The source failed before there was anything to show.
    Failed,
}

impl Exit {
    /// The exit code of the process.
    pub fn code(&self) -> u8 {
        match self {
            Self::Quit | Self::Again(_) => 0,
            Self::Signal(signal) => u8::try_from(128 + signal).unwrap_or(u8::MAX),
            Self::Gone => 129,
            Self::Failed => 2,
        }
    }
}

/// Shows the dashboard until the user quits, a signal ends it, the terminal goes away, or there will be nothing to
/// show. Restores the terminal in all of these cases, and on errors and panics. Returns the last view, too.
///
/// The deck plays a recording, or keeps the past of a live source.
pub async fn run(source: Source, deck: Deck, monitor: Monitor, options: Options) -> anyhow::Result<(Exit, View)> {
    run_saving(source, deck, monitor, StateFile::default(), options).await
}

/// [`run`], which keeps the monitor's state in a file.
pub(crate) async fn run_saving(
    source: Source,
    deck: Deck,
    monitor: Monitor,
    state_file: StateFile,
    options: Options,
) -> anyhow::Result<(Exit, View)> {
    let keys = keys(options.keys_from_tty).context("cannot open the terminal for keys")?;
    let screen = || -> io::Result<File> { Ok(File::from(rustix::io::dup(rustix::stdio::stdout())?)) };
    let guard = Guard::new(rustix::io::dup(&keys)?, screen()?, options.mouse);
    let hook = PanicHook::install(&guard);
    let (tell_happenings, happenings) = mpsc::unbounded_channel();
    let (tell_keys, pressed) = mpsc::unbounded_channel();
    let watch = SignalWatch::start(rustix::io::dup(&keys)?, guard.clone(), tell_happenings)?;
    guard.enter().context("cannot set up the terminal")?;
    input::start(keys, tell_keys)?;
    let look = Look { theme: options.theme, charset: options.charset, zone: options.zone };
    let mut dashboard = Dashboard {
        orders: source.orders.clone(),
        state: State {
            message: options.note.map(|note| (note, NOTE)),
            replay: options.replay,
            travel: Travel::new(options.replay, deck.has_past()),
            keymap: options.keymap,
            profiles: options.profiles,
            profile: options.profile,
            selects_topics: options.selects_topics,
            columns: options.columns,
            summing: Summing::Due,
            ..State::new(look, options.label, options.interval_ms, size())
        },
        output: Output::new(Tty(screen()?)),
        guard: guard.clone(),
        clock: Clock::start(),
        orders_lost: Vec::new(),
        worker: Worker::start(source, deck, monitor, state_file)?,
        journal: options.journal,
        resumed: false,
        background_until: options.ask_background.map(|within| Instant::now() + within),
    };
    let result = dashboard.run(happenings, pressed).await;
    guard.restore();
    let view = dashboard.worker.end().await?;
    drop(watch);
    drop(hook);
    match result {
        Err(error) if is_gone(&error) => Ok((Exit::Gone, view)),
        result => result.context("cannot write to the terminal").map(|exit| (exit, view)),
    }
}

/// Whether a failed write means that the terminal went away.
fn is_gone(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::BrokenPipe)
        || matches!(rustix::io::Errno::from_io_error(error), Some(rustix::io::Errno::IO | rustix::io::Errno::BADF))
}

/// The terminal that keys come from.
fn keys(from_tty: bool) -> io::Result<OwnedFd> {
    if from_tty {
        return Ok(OwnedFd::from(File::options().read(true).write(true).open("/dev/tty")?));
    }
    Ok(rustix::io::dup(rustix::stdio::stdin())?)
}

/// The columns and rows of the terminal that the dashboard draws on.
fn size() -> (u16, u16) {
    tcgetwinsize(rustix::stdio::stdout().as_fd()).map_or((0, 0), |size| (size.ws_col, size.ws_row))
}

struct Dashboard {
    worker: Worker,
    orders: mpsc::Sender<Order>,
    state: State,
    output: Output<Tty>,
    guard: Guard,
    clock: Clock,
    journal: Journal,
    /// Orders that the source had no room for.
    orders_lost: Vec<Order>,
    /// How long the terminal may still report its background. `None` if it was not asked, or has answered.
    background_until: Option<Instant>,
    /// The dashboard suspended itself and is back. The SIGCONT that follows needs no reaction.
    resumed: bool,
}

/// What the loop does next.
enum Next {
    /// Draw at once.
    Draw,
    /// Draw once the last frame is old enough.
    DrawLater,
    End(Exit),
}

impl Dashboard {
    async fn run(
        &mut self,
        mut happenings: UnboundedReceiver<TerminalEvent>,
        mut keys: UnboundedReceiver<Typed>,
    ) -> io::Result<Exit> {
        let mut ticks = interval(Duration::from_secs(1));
        ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
        if self.background_until.is_some() {
            self.output.send(BACKGROUND)?;
        }
        self.draw()?;
        let mut drawn = Instant::now();
        let mut due = false;
        let (mut summing, mut answering, mut ranking) = (JoinSet::new(), JoinSet::new(), JoinSet::new());
        loop {
            if answering.is_empty()
                && let Some(work) = self.state.begin_answering()
            {
                answering.spawn_blocking(work);
            }
            if summing.is_empty()
                && let Some(work) = self.state.begin_summing()
            {
                summing.spawn_blocking(work);
            }
            if ranking.is_empty()
                && let Some(work) = self.state.begin_ranking()
            {
                ranking.spawn_blocking(work);
                due = true;
            }
            // Signals first, then keys: a flood of frames must not delay the keys.
            let next = tokio::select! {
                biased;
                Some(happening) = happenings.recv() => self.happened(happening)?,
                Some(typed) = keys.recv() => self.typed(typed)?,
                () = sleep_until(drawn + FRAME), if due => Next::Draw,
                Some(answered) = answering.join_next() => {
                    self.state.take_answer(answered?);
                    self.act(Action::Tick, Next::Draw)?
                }
                Some(summed) = summing.join_next() => {
                    self.state.take_summed(summed?);
                    self.act(Action::Tick, Next::Draw)?
                }
                Some(ranked) = ranking.join_next() => {
                    self.state.take_ranked(ranked?);
                    self.act(Action::Tick, Next::DrawLater)?
                }
                Some(update) = self.worker.updates.recv() => match update {
                    Update::Groups(groups) => {
                        self.state.replace_off_screen(groups);
                        continue;
                    }
                    Update::View(view) => self.show(view)?,
                    Update::Past(answer) => self.act(Action::Past(answer), Next::Draw)?,
                },
                _ = ticks.tick() => self.act(Action::Tick, Next::DrawLater)?,
            };
            match next {
                Next::End(exit) => {
                    // Read the terminal's answer before leaving. Otherwise the shell would take it as typed text.
                    let awaited = self.background_until.is_some_and(|until| Instant::now() < until);
                    if awaited && exit == Exit::Quit {
                        let _ = timeout(ANSWER, keys.recv()).await;
                    }
                    return Ok(exit);
                }
                Next::DrawLater if drawn.elapsed() < FRAME => due = true,
                Next::Draw | Next::DrawLater => {
                    if !self.guard.is_entered() {
                        // The panic hook has restored the terminal and printed its message. Do not draw over it.
                        return Err(io::Error::other("part of the program panicked"));
                    }
                    self.draw()?;
                    (drawn, due) = (Instant::now(), false);
                }
            }
        }
    }

    fn draw(&mut self) -> io::Result<()> {
        let state = &self.state;
        self.output.frame(state.size, |buffer| draw(state, buffer)).map(|_| ())
    }

    fn happened(&mut self, happening: TerminalEvent) -> io::Result<Next> {
        match happening {
            TerminalEvent::Fatal(signal) => Ok(Next::End(Exit::Signal(signal))),
            TerminalEvent::Gone => Ok(Next::End(Exit::Gone)),
            TerminalEvent::Suspend => self.suspend(),
            TerminalEvent::Continued if std::mem::take(&mut self.resumed) => Ok(Next::DrawLater),
            TerminalEvent::Continued => {
                // Another program may have changed the terminal while this one was stopped.
                self.guard.restore();
                self.come_back()
            }
            TerminalEvent::Resized => {
                let (columns, rows) = size();
                self.act(Action::Resize(columns, rows), Next::Draw)
            }
        }
    }

    fn typed(&mut self, typed: Typed) -> io::Result<Next> {
        let action = match typed {
            Typed::Key(key) => Action::Key(key),
            Typed::Paste(text) => Action::Paste(text),
            Typed::Mouse(mouse) => Action::Mouse(mouse),
            Typed::Background(rgb) => {
                if self.background_until.take().is_none_or(|until| until < Instant::now()) {
                    return Ok(Next::DrawLater);
                }
                Action::Background(rgb)
            }
        };
        self.act(action, Next::Draw)
    }

    fn show(&mut self, view: Box<View>) -> io::Result<Next> {
        // A setting is wrong. The shell is the place to say so, next to what was typed.
        if view.listing.is_none() && matches!(view.feed, Feed::Failed { .. }) {
            return Ok(Next::End(Exit::Failed));
        }
        self.act(Action::View(view), Next::DrawLater)
    }

    fn act(&mut self, action: Action, next: Next) -> io::Result<Next> {
        let logged = self.journal.news().map(Action::Logged);
        let actions = logged.into_iter().chain([action]);
        let effects: Vec<Effect> =
            actions.flat_map(|action| update(&mut self.state, action, self.clock.elapsed())).collect();
        for order in std::mem::take(&mut self.orders_lost) {
            self.order(order);
        }
        for effect in effects {
            match effect {
                Effect::Order(order) => self.order(order),
                Effect::Travel(control) => _ = self.worker.controls.send(control),
                Effect::Copy(text) => self.output.send(&clipboard(&text))?,
                Effect::Save(format) => {
                    let said = self.save(format).unwrap_or_else(|error| format!("cannot save the screen: {error}"));
                    update(&mut self.state, Action::Said(said), self.clock.elapsed());
                }
                Effect::Repaint => self.output.forget(),
                // Stop the whole process group, as the terminal would: the rest of a pipeline stops, too.
                Effect::Suspend => kill_current_process_group(Signal::TSTP)?,
                Effect::Again(arguments) => return Ok(Next::End(Exit::Again(arguments))),
                Effect::Quit => return Ok(Next::End(Exit::Quit)),
            }
        }
        Ok(next)
    }

    /// Writes the screen to a new file in the current directory, or copies it. Returns a message that says so.
    fn save(&mut self, format: SavedAs) -> io::Result<String> {
        let (width, height) = self.state.size;
        let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width, height });
        draw(&self.state, &mut buffer);
        let (kind, content) = match format {
            SavedAs::Text => ("txt", picture::plain(&buffer)),
            SavedAs::Picture => ("svg", picture::svg(&[buffer], &self.state.look.theme, "lagtop")),
            SavedAs::Clipboard => {
                self.output.send(&clipboard(&picture::for_channel(&self.state, &buffer)))?;
                return Ok("copied the summary and the screen".to_owned());
            }
        };
        let stem = format!("lagtop-{}", self.state.look.zone.file_name(Wall::from(SystemTime::now())));
        let write = |kind: &str, content: &str| {
            let name = format!("{stem}.{kind}");
            File::options().write(true).create_new(true).mode(0o600).open(&name)?.write_all(content.as_bytes())?;
            io::Result::Ok(name)
        };
        let group = self.state.shown_group().filter(|group| self.state.is_fresh_group(group));
        let saved = write(kind, &content)?;
        Ok(match group.filter(|_| format == SavedAs::Text).and_then(plan_properties::of_shown) {
            Some(plan) => format!("saved {saved}, and the plan as {}", write("properties", &plan)?),
            None => format!("saved {saved}"),
        })
    }

    /// Sends an order without blocking. If the source has no room, the order waits for the next action.
    fn order(&mut self, order: Order) {
        if let Order::OnScreen(Some(groups)) = &order {
            self.worker.on_screen.send_replace(groups.clone());
        }
        if let Err(mpsc::error::TrySendError::Full(order)) = self.orders.try_send(order) {
            self.orders_lost.retain(|lost| std::mem::discriminant(lost) != std::mem::discriminant(&order));
            self.orders_lost.push(order);
        }
    }

    /// Stops the process, and returns when it is continued.
    fn suspend(&mut self) -> io::Result<Next> {
        self.guard.restore();
        kill_process(getpid(), Signal::STOP)?;
        self.resumed = true;
        self.come_back()
    }

    fn come_back(&mut self) -> io::Result<Next> {
        self.guard.enter()?;
        self.output.forget();
        let (columns, rows) = size();
        self.act(Action::Resize(columns, rows), Next::Draw)
    }
}
