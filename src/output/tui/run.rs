//! The event loop. Input changes the state, and changes are drawn. Only here do source, keys, signals, clock and screen
//! meet.

use std::fs::File;
use std::future::poll_fn;
use std::io;
use std::os::fd::{AsFd, OwnedFd};
use std::process::ExitStatus;
use std::task::Poll;
use std::time::{Duration, SystemTime};

use anyhow::Context;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use rustix::process::{Signal, getpid, kill_current_process_group, kill_process};
use rustix::termios::tcgetwinsize;
use tokio::sync::mpsc::{self, UnboundedReceiver};
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep_until, timeout};

use crate::diagnosis::view::{Feed, View};
use crate::model::frame::Order;
use crate::model::{Name, Wall};
use crate::output::look::Look;
use crate::output::tui::attention::{self, Bell};
use crate::output::tui::keymap::action::Invocation;
use crate::output::tui::keymap::{Command, SavedAs};
use crate::output::tui::options::{Exit, Options, Watched};
use crate::output::tui::picture;
use crate::output::tui::screens::clusters::draw;
use crate::output::tui::state::State;
use crate::output::tui::state::breakdown::Summing;
use crate::output::tui::state::clusters::Clusters;
use crate::output::tui::state::copying::Copied;
use crate::output::tui::state::travel::Travel;
use crate::output::tui::terminal::environment::Environment;
use crate::output::tui::terminal::foreground::{self, Foreground, Pause};
use crate::output::tui::terminal::guard::{Guard, PanicHook};
use crate::output::tui::terminal::input::{self, Reader, Typed};
use crate::output::tui::terminal::output::{BACKGROUND, BELL, Output, Tty, clipboard};
use crate::output::tui::terminal::signals::{SignalWatch, TerminalEvent};
use crate::output::tui::terminal::tmux;
use crate::output::tui::update::clusters::update_all;
use crate::output::tui::update::{Action, Effect, update};
use crate::output::tui::worker::{Update, Worker};
use crate::support::background_writer::BackgroundWriter;
use crate::support::clock::Clock;
use crate::support::journal::Journal;
use crate::support::output_file;

/// Most terminals answer within this time, even remote ones.
const ANSWER: Duration = Duration::from_millis(200);
/// The least time between two frames, unless a key was pressed.
const FRAME: Duration = Duration::from_millis(100);
/// How long a note at the start stays.
const NOTE: Duration = Duration::from_secs(10);

/// Shows the dashboard until the user quits, a signal ends it, the terminal goes away, or there will be nothing to
/// show. Restores the terminal in all of these cases, and on errors and panics. Returns the last view of each cluster, too.
///
/// `overview` is the title of the overview, if there are several clusters.
pub(crate) async fn run(
    watched: Vec<Watched>,
    overview: Option<Name>,
    options: Options,
) -> anyhow::Result<(Exit, Vec<View>)> {
    let keys = keys(options.keys_from_tty).context("cannot open the terminal for keys")?;
    let screen = || -> io::Result<File> { Ok(File::from(rustix::io::dup(rustix::stdio::stdout())?)) };
    let guard = Guard::new(rustix::io::dup(&keys)?, screen()?, options.mouse);
    let has_title = Environment::read(options.keys_from_tty).ignores_unknown_sequences();
    if has_title {
        guard.save_title();
    }
    let hook = PanicHook::install(&guard);
    let (tell_happenings, happenings) = mpsc::unbounded_channel();
    let (tell_keys, pressed) = mpsc::unbounded_channel();
    let watch = SignalWatch::start(rustix::io::dup(&keys)?, guard.clone(), tell_happenings)?;
    guard.enter().context("cannot set up the terminal")?;
    let lender = Lender { terminal: keys.try_clone()?, reader: input::start(keys, tell_keys)? };
    let look = Look { theme: options.theme, charset: options.charset, zone: options.zone };
    let (mut states, mut links) = (Vec::new(), Vec::new());
    for Watched {
        source,
        deck,
        monitor,
        state_file,
        label,
        profile,
        interval_ms,
        selects_topics,
        reselection,
        has_bell,
    } in watched
    {
        states.push(State {
            message: options.note.clone().map(|note| (note, NOTE)),
            replay: options.replay,
            travel: Travel::new(options.replay, deck.has_past()),
            keymap: options.keymap.clone(),
            profiles: options.profiles.clone(),
            profile,
            selects_topics,
            reselection,
            columns: options.columns.clone(),
            summing: Summing::Due,
            start_at: monitor.group_to_open_at_start(),
            ..State::new(look.clone(), label, interval_ms, size())
        });
        let orders = source.orders.clone();
        let worker = Worker::start(source, deck, monitor, state_file)?;
        links.push(Link { orders, orders_lost: Vec::new(), worker, bell: has_bell.then(Bell::default) });
    }
    let terminal = BackgroundWriter::start(Tty(screen()?))?;
    let mut dashboard = Dashboard {
        clusters: Clusters::new(states, overview),
        links,
        output: Output::new(terminal.clone()),
        terminal,
        guard: guard.clone(),
        lender,
        foreground: None,
        pause: None,
        clock: Clock::start(),
        journal: options.journal,
        resumed: false,
        needs_terminal_setup: false,
        has_title,
        background_until: options.ask_background.map(|within| Instant::now() + within),
    };
    let result = dashboard.run(happenings, pressed).await;
    drop((dashboard.foreground, dashboard.pause));
    // The workers end first: if the terminal hangs, a signal ends the process while it waits below.
    let endings: Vec<_> = dashboard.links.into_iter().map(|link| link.worker.end()).collect();
    // The rest of a picture must not land in the user's shell.
    dashboard.terminal.idle().await;
    guard.restore();
    let views = futures::future::try_join_all(endings).await?;
    drop(watch);
    drop(hook);
    match result {
        Err(error) if is_gone(&error) => Ok((Exit::Gone, views)),
        result => result.context("cannot write to the terminal").map(|exit| (exit, views)),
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

/// The way to a cluster's worker and source.
struct Link {
    worker: Worker,
    orders: mpsc::Sender<Order>,
    /// Orders that the source had no room for.
    orders_lost: Vec<Order>,
    /// `None` unless the user wants a bell for this cluster.
    bell: Option<Bell>,
}

impl Link {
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
}

/// The next update of any cluster, with its index. They take turns after `last`, so that a busy one delays no other.
async fn next_update(links: &mut [Link], last: usize) -> (usize, Update) {
    poll_fn(|context| {
        let mut in_turn = (last + 1..links.len()).chain(0..=last);
        let ready = in_turn.find_map(|index| match links[index].worker.updates.poll_recv(context) {
            Poll::Ready(update) => Some((index, update?)),
            Poll::Pending => None,
        });
        ready.map_or(Poll::Pending, Poll::Ready)
    })
    .await
}

/// What it takes to lend the terminal to a command of the user.
struct Lender {
    terminal: OwnedFd,
    reader: Reader,
}

/// Waits for the end of the command, if there is one.
async fn end_of(foreground: &mut Option<Foreground>) -> Option<io::Result<ExitStatus>> {
    Some(foreground.as_mut()?.ended().await)
}

struct Dashboard {
    clusters: Clusters,
    /// In the order of the clusters.
    links: Vec<Link>,
    output: Output<BackgroundWriter>,
    /// The queue behind `output`. Workers wait for this loop, so the loop never waits for the terminal.
    terminal: BackgroundWriter,
    guard: Guard,
    lender: Lender,
    /// The command that has the terminal. The loop goes on meanwhile, but draws nothing.
    foreground: Option<Foreground>,
    /// The wait for a key after that command has failed. Nothing is drawn then, either.
    pause: Option<Pause>,
    clock: Clock,
    journal: Journal,
    /// How long the terminal may still report its background. `None` if it was not asked, or has answered.
    background_until: Option<Instant>,
    /// The dashboard suspended itself and is back. The SIGCONT that follows needs no reaction.
    resumed: bool,
    /// The terminal's modes must be set again before the next picture.
    needs_terminal_setup: bool,
    /// Whether the terminal can be sent a title.
    has_title: bool,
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
        let mut awaits_terminal = false;
        let (mut summing, mut answering, mut ranking) = (JoinSet::new(), JoinSet::new(), JoinSet::new());
        let mut last_updated = 0;
        loop {
            let shown = self.clusters.selected();
            let state = &mut self.clusters.states[shown];
            if answering.is_empty()
                && let Some(work) = state.begin_answering()
            {
                answering.spawn_blocking(move || (shown, work()));
            }
            if summing.is_empty()
                && let Some(work) = state.begin_summing()
            {
                summing.spawn_blocking(move || (shown, work()));
            }
            if ranking.is_empty()
                && let Some(work) = state.begin_ranking()
            {
                ranking.spawn_blocking(move || (shown, work()));
                due = true;
            }
            let is_lent = self.foreground.is_some();
            // Signals first, then keys: a flood of frames must not delay the keys.
            let next = tokio::select! {
                biased;
                Some(happening) = happenings.recv() => self.happened(happening)?,
                Some(typed) = keys.recv(), if !is_lent => self.typed(typed)?,
                Some(ended) = end_of(&mut self.foreground) => {
                    let name = self.foreground.take().map_or_default(|command| command.name.clone());
                    self.command_ended(foreground::failure(&name, ended))?
                }
                () = self.terminal.idle(), if awaits_terminal => Next::Draw,
                () = sleep_until(drawn + FRAME), if due && !awaits_terminal => Next::Draw,
                Some(answered) = answering.join_next() => {
                    let (index, answered) = answered?;
                    self.clusters.states[index].take_answer(answered);
                    self.act(Action::Tick, Next::Draw)?
                }
                Some(summed) = summing.join_next() => {
                    let (index, summed) = summed?;
                    self.clusters.states[index].take_summed(summed);
                    self.act(Action::Tick, Next::Draw)?
                }
                Some(ranked) = ranking.join_next() => {
                    let (index, ranked) = ranked?;
                    self.clusters.states[index].take_ranked(ranked);
                    self.act(Action::Tick, Next::DrawLater)?
                }
                (index, update) = next_update(&mut self.links, last_updated) => {
                    last_updated = index;
                    match update {
                        Update::Groups(groups) => {
                            self.clusters.states[index].replace_off_screen(groups);
                            continue;
                        }
                        Update::View(view) => self.show(index, view)?,
                        Update::Sample(sample) => self.act_on(index, Action::Sample(sample), Next::Draw)?,
                        Update::Past(answer) => self.act_on(index, Action::Past(answer), Next::Draw)?,
                    }
                }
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
                Next::Draw | Next::DrawLater if !self.has_screen() => (due, awaits_terminal) = (false, false),
                Next::DrawLater if drawn.elapsed() < FRAME => due = true,
                // A terminal that has not taken the last picture gets only the newest one, when it is back.
                Next::Draw | Next::DrawLater if !self.terminal.is_idle() => awaits_terminal = true,
                Next::Draw | Next::DrawLater => {
                    if !self.guard.is_entered() {
                        // The panic hook has restored the terminal and printed its message. Do not draw over it.
                        return Err(io::Error::other("part of the program panicked"));
                    }
                    self.draw()?;
                    (drawn, due, awaits_terminal) = (Instant::now(), false, false);
                }
            }
        }
    }

    fn draw(&mut self) -> io::Result<()> {
        if std::mem::take(&mut self.needs_terminal_setup) {
            self.guard.restore();
            self.guard.enter()?;
            self.output.forget();
        }
        let clusters = &self.clusters;
        if self.has_title {
            self.output.set_title(attention::title(clusters))?;
        }
        self.output.frame(clusters.state().size, |buffer| draw(clusters, buffer)).map(|_| ())
    }

    fn happened(&mut self, happening: TerminalEvent) -> io::Result<Next> {
        match happening {
            TerminalEvent::Fatal(signal) => Ok(Next::End(Exit::Signal(signal))),
            TerminalEvent::Gone => Ok(Next::End(Exit::Gone)),
            TerminalEvent::Suspend | TerminalEvent::Continued if !self.has_screen() => Ok(Next::DrawLater),
            TerminalEvent::Suspend => self.suspend(),
            TerminalEvent::Continued if std::mem::take(&mut self.resumed) => Ok(Next::DrawLater),
            TerminalEvent::Continued => {
                // Another program may have changed the terminal while this one was stopped.
                self.needs_terminal_setup = true;
                self.happened(TerminalEvent::Resized)
            }
            TerminalEvent::Resized => {
                let (columns, rows) = size();
                self.act(Action::Resize(columns, rows), Next::Draw)
            }
        }
    }

    fn typed(&mut self, typed: Typed) -> io::Result<Next> {
        let action = match typed {
            Typed::Key(_) if self.pause.is_some() => return self.take_terminal_back(),
            _ if self.pause.is_some() => return Ok(Next::DrawLater),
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

    fn show(&mut self, index: usize, view: Box<View>) -> io::Result<Next> {
        // A setting is wrong. The shell is the place to say so, next to what was typed. Among several, its row says it.
        if view.listing.is_none() && matches!(view.feed, Feed::Failed { .. }) && self.clusters.title.is_none() {
            return Ok(Next::End(Exit::Failed));
        }
        // The bell follows the source and not the screen, so it also rings while that is paused or in the past.
        if let Some(bell) = &mut self.links[index].bell
            && bell.observe(&view, &self.clusters.states[index])
        {
            self.output.send(BELL)?;
        }
        self.act_on(index, Action::View(view), Next::DrawLater)
    }

    /// Applies what the user, the terminal or the clock has done.
    fn act(&mut self, action: Action, next: Next) -> io::Result<Next> {
        let effects = update_all(&mut self.clusters, action, self.clock.elapsed());
        self.carry_out(effects, next)
    }

    /// Applies the news of one cluster.
    fn act_on(&mut self, index: usize, action: Action, next: Next) -> io::Result<Next> {
        let effects = update(&mut self.clusters.states[index], action, self.clock.elapsed());
        self.carry_out(effects.into_iter().map(|effect| (index, effect)).collect(), next)
    }

    /// Each effect comes with the index of its cluster.
    fn carry_out(&mut self, mut effects: Vec<(usize, Effect)>, next: Next) -> io::Result<Next> {
        if let Some(logged) = self.journal.news() {
            effects.extend(update_all(&mut self.clusters, Action::Logged(logged), self.clock.elapsed()));
        }
        for link in &mut self.links {
            for order in std::mem::take(&mut link.orders_lost) {
                link.order(order);
            }
        }
        for (index, effect) in effects {
            match effect {
                Effect::Order(order) => self.links[index].order(order),
                Effect::Travel(control) => _ = self.links[index].worker.controls.send(control),
                Effect::Copy(text) => {
                    let what = std::mem::take(&mut self.clusters.states[index].last_copied);
                    let said = self.copy(&what, &text)?;
                    self.clusters.states[index].say(said);
                }
                Effect::Save(format) => {
                    let said = self.save(format).unwrap_or_else(|error| format!("cannot save the screen: {error}"));
                    update(&mut self.clusters.states[index], Action::Said(said), self.clock.elapsed());
                }
                Effect::Repaint => self.output.forget(),
                // Stop the whole process group, as the terminal would: the rest of a pipeline stops, too.
                Effect::Suspend => kill_current_process_group(Signal::TSTP)?,
                Effect::Run(invocation) => self.lend_terminal(invocation)?,
                Effect::Again(arguments) => return Ok(Next::End(Exit::Again(arguments))),
                Effect::Quit => return Ok(Next::End(Exit::Quit)),
            }
        }
        Ok(next)
    }

    /// Returns a message that claims no more than is known: no terminal says whether it has taken the text.
    fn copy(&mut self, what: &str, text: &str) -> io::Result<String> {
        if tmux::load_buffer(text) {
            return Ok(format!("copied {what} to tmux"));
        }
        self.output.send(&clipboard(text))?;
        let save = self.clusters.state().keymap.key(Command::Save(SavedAs::Text));
        Ok(format!("sent {what} to the terminal; if it does not paste, {save} saves it"))
    }

    /// The screen as it is saved.
    fn screen(&self) -> Buffer {
        let (width, height) = self.clusters.state().size;
        let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width, height });
        draw(&self.clusters, &mut buffer);
        buffer
    }

    /// Writes the screen to a new file in the current directory, or copies it. Returns a message that says so.
    fn save(&mut self, format: SavedAs) -> io::Result<String> {
        let buffer = self.screen();
        let state = self.clusters.state();
        let (kind, content) = match format {
            SavedAs::Text => ("txt", picture::plain(&buffer)),
            SavedAs::Picture => ("svg", picture::svg(&[buffer], &state.look.theme, "lagtop")),
            SavedAs::Clipboard => {
                return self.copy("the summary and the screen", &picture::for_channel(state, &buffer));
            }
        };
        let stem = format!("lagtop-{}", state.look.zone.file_name(Wall::from(SystemTime::now())));
        let write = |kind: &str, content: &str| {
            let name = format!("{stem}.{kind}");
            output_file::write_new(name.as_ref(), content.as_bytes())?;
            io::Result::Ok(name)
        };
        let copied = state.copied().filter(|_| self.clusters.is_open && format == SavedAs::Text);
        let saved = write(kind, &content)?;
        Ok(match copied.and_then(|(copied, group)| Some((copied, copied.text(group)?))) {
            Some((copied, text)) => {
                let kind = if copied == Copied::Step { "step.txt" } else { "properties" };
                format!("saved {saved}, and {} as {}", copied.name(), write(kind, &text)?)
            }
            None => format!("saved {saved}"),
        })
    }

    fn lend_terminal(&mut self, invocation: Invocation) -> io::Result<()> {
        self.terminal.wait_until_idle(Duration::MAX);
        self.lender.reader.set_paused(true);
        self.guard.restore();
        let name = invocation.name.clone();
        match Foreground::start(invocation, &self.lender.terminal) {
            Ok(command) => self.foreground = Some(command),
            Err(error) => {
                let shown = self.clusters.selected();
                self.clusters.states[shown].say_until_key(format!("{name} cannot be run: {error}"));
                self.take_terminal_back()?;
            }
        }
        Ok(())
    }

    fn has_screen(&self) -> bool {
        self.foreground.is_none() && self.pause.is_none()
    }

    /// The output of a command that has failed says why, so it stays until a key is pressed.
    fn command_ended(&mut self, failure: Option<String>) -> io::Result<Next> {
        let Some(failure) = failure else { return self.take_terminal_back() };
        self.pause = Some(Pause::begin(&self.lender.terminal)?);
        self.lender.reader.set_paused(false);
        self.output.send(format!("\r\n{failure}. Press a key to return to lagtop.\r\n").as_bytes())?;
        Ok(Next::DrawLater)
    }

    fn take_terminal_back(&mut self) -> io::Result<Next> {
        self.pause = None;
        self.guard.enter()?;
        self.lender.reader.set_paused(false);
        self.output.forget();
        // Only the command was told if the window changed.
        self.happened(TerminalEvent::Resized)
    }

    /// Stops the process, and returns when it is continued.
    fn suspend(&mut self) -> io::Result<Next> {
        self.terminal.wait_until_idle(Duration::MAX);
        self.guard.restore();
        // A hang-up also ends the wait for a stalled terminal. No shell is left then to continue a stopped process.
        if self.guard.has_hung_up() {
            return self.happened(TerminalEvent::Gone);
        }
        kill_process(getpid(), Signal::STOP)?;
        self.resumed = true;
        self.guard.enter()?;
        self.output.forget();
        self.happened(TerminalEvent::Resized)
    }
}
