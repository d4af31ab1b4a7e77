//! The live source: a collector in a child process, which is started again with backoff whenever it dies or falls
//! silent. librdkafka can abort its process when a broker drops. That must not touch the terminal, or lose what
//! is known.

use std::collections::VecDeque;
use std::process::{ExitStatus, Stdio};
use std::time::{Duration, Instant};

use tokio::io::{AsyncBufRead, AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use super::backoff::Backoff;
use super::keyboard::{Keyboard, Refusal};
use super::reselection::Reselection;
use super::watchdog::{POLL_TIMEOUT, Watchdog};
use super::{Input, Source};
use crate::input::kafka::TOKEN_COMMAND;
use crate::model::figures::duration;
use crate::model::frame::{Decoder, Frame, Level, Order, Settings, Stamped};
use crate::model::sample::{Sample, SampleRequest};
use crate::model::{At, Name, name};
use crate::support::clock::Clock;
use crate::support::subprocess::{self, Purpose};

/// How a collector is started.
#[derive(Debug, Clone)]
pub struct Launch {
    /// The program and its arguments, including `collect --orders`.
    pub command: Vec<String>,
    /// The settings, which are the first order.
    pub settings: Settings,
}

/// Starts a collector and keeps one running until the source is dropped.
pub fn start(launch: Launch) -> Source {
    start_with(launch, Keyboard::Free)
}

/// The same for a dashboard, whose command may ask for a passphrase or a host key. This returns when the first collector
/// has answered or ended. Later ones cannot read the terminal.
pub(crate) async fn start_before_dashboard(launch: Launch) -> Source {
    let (keyboard, returned) = Keyboard::lend(launch.command.first().map_or("", String::as_str));
    let source = start_with(launch, keyboard);
    returned.await;
    source
}

fn start_with(launch: Launch, keyboard: Keyboard) -> Source {
    let (inputs, receiver) = mpsc::channel(64);
    let (orders, order_receiver) = mpsc::channel(64);
    let (clock, reselection) = (Clock::start(), Reselection::new(launch.settings.groups.clone()));
    let keeper = Keeper {
        launch,
        inputs,
        orders: order_receiver,
        clock,
        on_screen: None,
        greeted: false,
        keyboard,
        reselection,
    };
    tokio::spawn(keeper.run());
    Source { inputs: receiver, orders }
}

/// How long a collector that is no longer wanted may take to end by itself.
const GRACE: Duration = Duration::from_millis(300);

/// Why a collector no longer runs.
enum Death {
    /// The source was dropped.
    Unwanted,
    /// A new one would fail in the same way.
    Final(Name),
    /// A new one may work.
    Lost(Name),
}

/// Why the exchange with a collector ended.
enum End {
    /// The source was dropped.
    Unwanted,
    /// The collector closed its output. A cause means that a new collector would fail in the same way.
    Closed(Option<Name>),
    /// The collector has sent nothing, or has taken no order, for this long.
    Silent(Duration),
}

/// A collector that has got its first orders.
struct Process {
    child: Child,
    stdin: ChildStdin,
    stdout: BufReader<ChildStdout>,
    last_words: JoinHandle<Vec<String>>,
    /// When it was started, by the source's clock.
    offset: At,
}

struct Keeper {
    launch: Launch,
    inputs: mpsc::Sender<Input>,
    orders: mpsc::Receiver<Order>,
    /// The source's own clock. The times in every collector's frames are converted to it.
    clock: Clock,
    on_screen: Option<Vec<Name>>,
    greeted: bool,
    keyboard: Keyboard,
    reselection: Reselection,
}

impl Keeper {
    fn now(&self) -> At {
        self.clock.now()
    }

    async fn run(mut self) {
        let mut backoff = Backoff::default();
        loop {
            let started = Instant::now();
            let death = match self.start_collector().await {
                Ok(process) => self.attend(process).await,
                Err(error) => {
                    let program = self.launch.command.first().map_or_default(String::as_str);
                    let text = format!("cannot start collector \"{}\": {error}", name::safe(program));
                    if self.greeted { Death::Lost(Name::from(text)) } else { Death::Final(Name::from(text)) }
                }
            };
            self.keyboard.take_back();
            match death {
                Death::Unwanted => return,
                Death::Final(cause) => {
                    let _ = self.inputs.send(Input::Ended { failure: Some(cause) }).await;
                    return;
                }
                Death::Lost(cause) => {
                    tracing::warn!("{cause}; starting a new one");
                    if !self.wait(backoff.after(started.elapsed()), &cause).await {
                        return;
                    }
                }
            }
        }
    }

    fn spawn(&self) -> std::io::Result<Child> {
        let (program, arguments) = self.launch.command.split_first().ok_or(std::io::ErrorKind::NotFound)?;
        // The collector passes its environment on to the token command.
        let token_command = self.launch.settings.properties.get(TOKEN_COMMAND);
        let commands: Vec<&str> = self.launch.command.iter().chain(token_command).map(String::as_str).collect();
        let mut command = Command::from(subprocess::command(program, Purpose::Login(&commands)));
        self.keyboard.restrict(&mut command);
        command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true);
        command.spawn()
    }

    /// Waits before the next start, and reports once a second that nothing new has come. Returns false if the source is
    /// no longer wanted.
    async fn wait(&mut self, wait: Duration, cause: &Name) -> bool {
        let until = tokio::time::Instant::now() + wait;
        loop {
            let interrupted = Frame::Interrupted(Stamped { at: self.now(), body: cause.clone() });
            if self.inputs.send(Input::Frame(interrupted)).await.is_err() {
                return false;
            }
            let tick = (tokio::time::Instant::now() + Duration::from_secs(1)).min(until);
            tokio::select! {
                () = tokio::time::sleep_until(tick) => if tick >= until { return true },
                order = self.orders.recv() => match order {
                    None | Some(Order::Stop) => return false,
                    Some(order) => self.remember(&order),
                },
            }
        }
    }

    /// Remembers the orders that a new collector will need.
    fn remember(&mut self, order: &Order) {
        match order {
            Order::Interval(millis) => self.launch.settings.choose_interval(*millis),
            Order::OnScreen(groups) => self.on_screen.clone_from(groups),
            Order::Settings(settings) => self.launch.settings.groups.clone_from(&settings.groups),
            Order::PollNow | Order::Sample(_) | Order::Stop => {}
        }
    }

    /// Remembers how far this collector has read the coordinator log, so that a new one can go on from there.
    fn follow(&mut self, frame: &Frame) {
        let (Frame::Full(snapshot) | Frame::Partial(snapshot)) = frame else { return };
        let settings = &mut self.launch.settings;
        let id = snapshot.body.cluster.as_ref().and_then(|cluster| cluster.id.clone());
        if id.is_some() && id != settings.resume_of {
            settings.resume.clear();
            settings.resume_of = id;
        }
        if let Some(log) = &snapshot.body.log {
            settings.resume.clone_from(&log.next);
        }
    }

    async fn start_collector(&mut self) -> std::io::Result<Process> {
        let mut child = self.spawn()?;
        let (Some(mut stdin), Some(stdout), Some(stderr)) =
            (child.stdin.take(), child.stdout.take(), child.stderr.take())
        else {
            return Err(std::io::Error::other("it has no pipes"));
        };
        let last_words = tokio::spawn(listen(stderr, self.keyboard.clone()));
        let offset = self.now();
        let first = [Order::Settings(self.launch.settings.clone()), Order::OnScreen(self.on_screen.clone())];
        for order in &first {
            if write(&mut stdin, order).await.is_err() {
                break;
            }
        }
        self.reselection.expect_hello(&self.launch.settings.groups);
        Ok(Process { child, stdin, stdout: BufReader::new(stdout), last_words, offset })
    }

    /// Talks to one collector until it ends.
    async fn attend(&mut self, Process { child, mut stdin, mut stdout, last_words, offset }: Process) -> Death {
        let end = self.relay(&mut stdin, &mut stdout, offset).await;
        drop(stdin);
        drop(stdout);
        let status = reap(child, if matches!(end, End::Closed(_)) { Duration::from_secs(2) } else { GRACE }).await;
        match end {
            End::Unwanted => return Death::Unwanted,
            End::Closed(Some(cause)) => return Death::Final(cause),
            End::Silent(silence) => {
                let cause = format!("the collector was silent for {}, so lagtop replaces it", duration(silence));
                return Death::Lost(Name::from(cause));
            }
            End::Closed(None) => {}
        }
        let words = tokio::time::timeout(Duration::from_millis(500), last_words).await;
        let words = words.ok().and_then(Result::ok).unwrap_or_default();
        let cause = obituary(status, &words);
        let with_remedy = |remedy: &str| Name::from(format!("{}; {remedy}", cause.raw().trim_end_matches('.')));
        match self.keyboard.note_refusal(status, &words) {
            Some(Refusal::NeedsKey) => return Death::Lost(with_remedy("add your key to ssh-agent")),
            Some(Refusal::UnverifiedHost) => return Death::Lost(with_remedy("check the host's key with ssh")),
            Some(Refusal::NeedsAnswer) => {
                return Death::Final(with_remedy(
                    "start lagtop again to log in, and use ssh-agent to let it reconnect",
                ));
            }
            None => {}
        }
        // Before the first frame, these exit codes mean bad usage or configuration (2), or a command that cannot run.
        match status.and_then(|status| status.code()) {
            Some(2 | 126 | 127) if !self.greeted => Death::Final(cause),
            _ => Death::Lost(cause),
        }
    }

    /// Passes on frames and orders until one side ends.
    async fn relay(&mut self, stdin: &mut ChildStdin, stdout: &mut BufReader<ChildStdout>, offset: At) -> End {
        let mut decoder = Decoder::default();
        let mut buffer = vec![0; 64 << 10];
        let mut watchdog = Watchdog::new(Duration::from_millis(self.launch.settings.interval_ms));
        let mut fatal = None;
        loop {
            if self.reselection.is_due(&self.launch.settings.groups)
                && let Some(end) = self.reselect(stdin, decoder.writer_reselects()).await
            {
                return end;
            }
            tokio::select! {
                read = stdout.read(&mut buffer) => {
                    let Ok(length @ 1..) = read else { return End::Closed(fatal) };
                    decoder.push(&buffer[..length]);
                    match self.pass_frames(&mut decoder, offset, &mut watchdog).await {
                        Ok(cause) => fatal = cause.or(fatal),
                        Err(end) => return end,
                    }
                    for sample in decoder.take_samples() {
                        let _ = self.inputs.send(Input::Sample(sample)).await;
                    }
                    watchdog.reset();
                }
                order = self.orders.recv() => {
                    if let Some(Order::Sample(requests)) = order.as_ref().filter(|_| !decoder.writer_samples()) {
                        self.refuse_samples(requests).await;
                        continue;
                    }
                    if let Some(order) = &order { watchdog.observe_order(order); }
                    // The pipe to a frozen collector fills up.
                    match tokio::time::timeout(POLL_TIMEOUT, self.pass_order(order, stdin)).await {
                        Ok(true) => {}
                        Ok(false) => return End::Unwanted,
                        Err(_) => return End::Silent(POLL_TIMEOUT),
                    }
                }
                silence = watchdog.expired(), if !self.keyboard.is_lent() => return End::Silent(silence),
            }
        }
    }

    async fn refuse_samples(&self, requests: &[SampleRequest]) {
        for request in requests.iter().cloned() {
            let records = Err("this collector's lagtop is too old to read a sample; upgrade it".into());
            let _ = self.inputs.send(Input::Sample(Sample { request, records })).await;
        }
    }

    /// Orders the wanted selection. Returns how the exchange with this collector ends, if it does.
    async fn reselect(&mut self, stdin: &mut ChildStdin, collector_reselects: bool) -> Option<End> {
        if !collector_reselects {
            tracing::warn!("the selection is unchanged: this collector's lagtop is too old to change it; upgrade it");
            self.launch.settings.groups = self.reselection.watched().to_vec();
            return None;
        }
        self.reselection.expect_hello(&self.launch.settings.groups);
        let order = Order::Settings(self.launch.settings.clone());
        tokio::time::timeout(POLL_TIMEOUT, write(stdin, &order)).await.is_err().then_some(End::Silent(POLL_TIMEOUT))
    }

    /// Passes on all complete frames. Returns the cause if one of them says that the collector cannot go on.
    async fn pass_frames(
        &mut self,
        decoder: &mut Decoder,
        offset: At,
        watchdog: &mut Watchdog,
    ) -> Result<Option<Name>, End> {
        let mut fatal = None;
        loop {
            let frame = decoder.next_frame().map_err(|error| {
                End::Closed(Some(Name::from(format!("cannot read the collector's output: {error}"))))
            })?;
            let Some(mut frame) = frame else { return Ok(fatal) };
            self.greeted = true;
            if self.keyboard.is_lent() {
                // The first collector's clock has only just begun. Counting the prompts would put the next one's times ahead.
                self.clock = Clock::start();
                self.keyboard.take_back();
            }
            self.follow(&frame);
            watchdog.observe_frame(&frame);
            if let Frame::Note(note) = &frame
                && note.body.level == Level::Fatal
            {
                fatal = Some(note.body.text.clone());
            }
            // From the collector's clock to the source's.
            frame.shift(offset.since(At::default()));
            let announcement = self.reselection.announce_in(&mut frame);
            for frame in [frame].into_iter().chain(announcement) {
                self.inputs.send(Input::Frame(frame)).await.map_err(|_| End::Unwanted)?;
            }
        }
    }

    /// Passes on an order. Returns false if it is the last one: an order to stop, or `None` if the source was dropped.
    async fn pass_order(&mut self, order: Option<Order>, stdin: &mut ChildStdin) -> bool {
        let Some(order) = order else { return false };
        self.remember(&order);
        // `reselect` passes on a new selection when the collector is ready for it.
        if !matches!(order, Order::Settings(_)) && write(stdin, &order).await.is_err() {
            // The pipe is broken, so the stream ends next.
            tracing::debug!("an order did not reach the collector");
        }
        order != Order::Stop
    }
}

/// Waits until the collector has ended, and kills it if that takes longer than `grace`.
async fn reap(mut child: Child, grace: Duration) -> Option<ExitStatus> {
    let status = tokio::time::timeout(grace, child.wait()).await;
    if status.is_err() {
        let _ = tokio::time::timeout(Duration::from_secs(1), child.kill()).await;
    }
    status.ok()?.ok()
}

async fn write(stdin: &mut ChildStdin, order: &Order) -> std::io::Result<()> {
    let mut line = serde_json::to_vec(order)?;
    line.push(b'\n');
    stdin.write_all(&line).await?;
    stdin.flush().await
}

/// The most bytes that are kept of a line of the child's stderr.
const LONGEST_LINE: usize = 4 << 10;

/// Copies the child's stderr to our log. Returns the last lines.
async fn listen(stderr: impl AsyncRead + Unpin, keyboard: Keyboard) -> Vec<String> {
    let mut stderr = BufReader::new(stderr);
    let mut last = VecDeque::new();
    while let Some(line) = next_line(&mut stderr).await {
        let line = name::safe(String::from_utf8_lossy(&line).trim_end()).into_owned();
        tracing::info!(target: "collector", "{line}");
        keyboard.show(&line);
        if last.len() == 5 {
            last.pop_front();
        }
        last.push_back(line);
    }
    last.into()
}

/// The next line, or as much of it as is kept; `None` at the end.
async fn next_line(from: &mut (impl AsyncBufRead + Unpin)) -> Option<Vec<u8>> {
    let mut line = Vec::new();
    let mut read_any = false;
    loop {
        let bytes = from.fill_buf().await.ok()?;
        if bytes.is_empty() {
            return read_any.then_some(line);
        }
        read_any = true;
        let end = bytes.iter().position(|byte| *byte == b'\n');
        let text = &bytes[..end.unwrap_or(bytes.len())];
        line.extend_from_slice(&text[..text.len().min(LONGEST_LINE - line.len())]);
        let used = text.len() + usize::from(end.is_some());
        from.consume(used);
        if end.is_some() {
            return Some(line);
        }
    }
}

/// Why the collector ended, in words.
fn obituary(status: Option<ExitStatus>, words: &[String]) -> Name {
    use std::os::unix::process::ExitStatusExt;
    let how = match status {
        Some(status) => match (status.code(), status.signal()) {
            (Some(code), _) => format!("the collector ended with exit code {code}"),
            (None, Some(signal)) => format!("the collector was ended by signal {signal}"),
            (None, None) => "the collector ended".to_owned(),
        },
        None => "the collector closed its output".to_owned(),
    };
    match words.last() {
        Some(last) => Name::from(format!("{how}: {last}")),
        None => Name::from(how),
    }
}

#[cfg(test)]
mod tests;
