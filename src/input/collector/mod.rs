//! The collector asks a cluster and writes frames. It runs in a process of its own.
//!
//! `poll` makes the calls and merges their answers. `log_state` keeps what the coordinator logs say. `output` writes
//! without holding up the polls, `orders` reads the orders of the parent process, `causes` turns failures into
//! problems, `trouble` finds out why no broker can be reached, `sampling` reads records on request, and `selection` holds the globs.

mod causes;
pub(crate) mod log_state;
mod orders;
mod output;
pub(crate) mod permissions;
mod poll;
mod sampling;
mod selection;
mod shared_snapshot;
#[cfg(test)]
mod tests;
mod trouble;

use std::collections::BTreeMap;
use std::io::Write;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use anyhow::Context;
use tokio::sync::mpsc;
use tokio::time::Instant;

use crate::input::kafka::{self, ClusterClient};
use crate::model::frame::{Extent, FORMAT, Frame, Hello, Level, Note, Order, Settings, Stamped};
use crate::model::{At, Cluster, Name, Snapshot, Wall};
use crate::support::clock::Clock;
use output::Sink;
use poll::Interval;
use shared_snapshot::SharedSnapshot;
use trouble::Trouble;

pub(crate) use orders::read as read_orders;
pub(crate) use selection::{PatternError, Selection};
pub(crate) use selection::{glob, leave_out, matchers};

/// The longest time between two full snapshots, so that a reader who joins a recording late catches up.
const FULL_EVERY: Duration = Duration::from_secs(300);
/// A recording, and a dashboard that can go back, remember every figure until the next full snapshot. After this many
/// samples of the past, which take about 2 MB there, that one follows as soon as no more arrive.
const FULL_AFTER_PAST_SAMPLES: usize = 20_000;
/// How long changes in the coordinator log are collected before they are sent.
const PUSH_AFTER: Duration = Duration::from_millis(100);

/// The error when writing fails, unless the reader only closed the pipe.
const UNWRITTEN: &str = "the stream of frames cannot be written";
/// How long a background error counts as the cause of failed calls.
const LATELY: Duration = Duration::from_secs(120);

/// Observes a cluster until the orders end or the reader closes the stream.
pub(crate) async fn run(
    settings: Settings,
    orders: mpsc::Receiver<Order>,
    out: impl Write + Send + 'static,
) -> anyhow::Result<()> {
    let clock = Clock::start();
    let mut output = output::Output::start(out)?;
    let hello = Hello {
        format: FORMAT,
        version: env!("CARGO_PKG_VERSION").to_owned(),
        started: wall_now(),
        cluster: Name::new(settings.cluster()),
        ..Hello::default()
    };
    output.send(Frame::Hello(hello.clone()));
    let mut asked = Asked { interval: Interval::of(&settings), settings, orders, on_screen: None };
    let ended = loop {
        let observed = async {
            // The client outlasts a change of the selection, and so does its login.
            let client = kafka::connect(&asked.settings.properties)?;
            loop {
                match observe(Arc::clone(&client), poll::open_log(), &mut asked, &output, clock).await? {
                    End::Reselected => output.send(Frame::Hello(hello.clone())),
                    End::OtherCluster(id) => break anyhow::Ok(Some(id)),
                    End::Stopped => break Ok(None),
                }
            }
        };
        match observed.await {
            Ok(Some(id)) => {
                // The note also keeps apart the snapshots of the two clusters while they wait for a slow reader.
                let text = format!("now connected to another cluster ({id}); starting over");
                output.send(Frame::Note(Stamped { at: clock.now(), body: Note::new(Level::Warning, text) }));
                let cluster = Some(Cluster { observed_at: clock.now(), id: Some(id), ..Cluster::default() });
                let body = Snapshot { cluster, ..Snapshot::default() };
                output.send(Frame::Partial(Stamped { at: clock.now(), body }));
                (asked.settings.resume, asked.settings.resume_of) = (BTreeMap::new(), None);
            }
            Ok(None) => break Ok(()),
            Err(error) => {
                let note = Note::new(Level::Fatal, error.to_string());
                output.send(Frame::Note(Stamped { at: clock.now(), body: note }));
                break Err(error);
            }
        }
    };
    output.finish().context(UNWRITTEN)?;
    ended
}

/// What the parent process asked for. It stays valid when another cluster answers.
struct Asked {
    settings: Settings,
    orders: mpsc::Receiver<Order>,
    interval: Interval,
    on_screen: Option<Vec<Name>>,
}

/// Why [`observe`] has returned.
#[derive(Debug)]
enum End {
    Stopped,
    /// The cluster with this id answers instead.
    OtherCluster(Name),
    /// The settings have other groups now.
    Reselected,
}

/// Observes one selection of groups in one cluster.
async fn observe(
    client: Arc<dyn ClusterClient>,
    open_log: poll::OpenLog,
    asked: &mut Asked,
    output: &impl Sink,
    clock: Clock,
) -> anyhow::Result<End> {
    let settings = &asked.settings;
    let selection = Selection::new(settings)?;
    let errors = client.errors().clone();
    let mut trouble = Trouble { errors, clock, properties: settings.properties.clone(), told: None, looking: None };
    let mut poller = poll::Poller::new(client, open_log, settings.clone(), selection, clock);
    (poller.interval, poller.on_screen) = (asked.interval, asked.on_screen.clone());
    let (mut last_full, mut past_samples) = (None, 0);
    let mut next_poll = Some(Instant::now());
    let mut forced = false;
    let mut sampling = sampling::Sampling::default();
    loop {
        if forced || next_poll.is_some_and(|at| at <= Instant::now() || poller.can_complete_first_look()) {
            let began = Instant::now();
            let partial = polled(&mut poller, std::mem::take(&mut forced), &mut trouble, output).await;
            let at = clock.now();
            // Check this before sending the facts: a report that waits for complete facts must not accept these.
            if let Some(cause) = poller.required_log_refused() {
                anyhow::bail!("{cause}");
            }
            if let Some(id) = poller.another_cluster() {
                return Ok(End::OtherCluster(id));
            }
            // Send events before the snapshot, so that a view of the snapshot includes them.
            let new_samples = send_events(&mut poller, output, clock);
            past_samples += new_samples;
            let full_due = last_full.is_none_or(|last: At| at.since(last) >= FULL_EVERY)
                || (new_samples == 0 && past_samples >= FULL_AFTER_PAST_SAMPLES);
            if full_due && poller.has_listed() {
                (last_full, past_samples) = (Some(at), 0);
                drop(partial);
                output.send_snapshot(Extent::Full, at, poller.full());
            } else {
                output.send_snapshot(Extent::Partial, at, partial);
            }
            next_poll = (!poller.interval.is_zero()).then(|| (began + poller.interval.get()).max(Instant::now()));
        }
        while let Some(partial) = poller.poll_late_groups().await {
            if let Some(id) = poller.another_cluster() {
                return Ok(End::OtherCluster(id));
            }
            past_samples += send_events(&mut poller, output, clock);
            output.send_snapshot(Extent::Partial, clock.now(), partial);
        }
        let unreached = !poller.has_listed();
        let has_delta = poller.has_late_delta();
        let wait = next_poll.map_or(Duration::from_secs(3600), |at| at.saturating_duration_since(Instant::now()));
        tokio::select! {
            () = tokio::time::sleep(wait) => {}
            () = output.closed() => return Ok(End::Stopped),
            order = asked.orders.recv() => match order {
                None | Some(Order::Stop) => return Ok(End::Stopped),
                Some(Order::PollNow) => forced = true,
                Some(Order::Sample(requests)) => sampling.order(requests),
                Some(Order::OnScreen(groups)) => {
                    asked.on_screen.clone_from(&groups);
                    poller.on_screen = groups;
                }
                Some(Order::Interval(millis)) => {
                    asked.interval = Interval::Chosen(Duration::from_millis(millis));
                    poller.interval = asked.interval;
                    next_poll = (!asked.interval.is_zero()).then(Instant::now);
                }
                Some(Order::Settings(Settings { groups, resume, resume_of, .. })) => {
                    asked.settings = Settings { groups, resume, resume_of, ..asked.settings.clone() };
                    return Ok(End::Reselected);
                }
            },
            Some(samples) = sampling.answers(&asked.settings) => samples.into_iter().for_each(|it| output.send_sample(it)),
            problem = trouble.next(), if unreached => output.send(problem),
            () = poller.listen() => {}
            // Changes in the log are sent without waiting for the next poll.
            () = tokio::time::sleep(PUSH_AFTER), if has_delta => {
                if let Some(id) = poller.another_cluster() {
                    return Ok(End::OtherCluster(id));
                }
                past_samples += send_events(&mut poller, output, clock);
                if let Some(body) = poller.late_delta() {
                    output.send_snapshot(Extent::Partial, clock.now(), body);
                }
            }
        }
    }
}

/// Runs one poll. Until a broker has answered, connection errors are sent while the poll goes on.
async fn polled(poller: &mut poll::Poller, forced: bool, trouble: &mut Trouble, output: &impl Sink) -> SharedSnapshot {
    let listed = poller.has_listed();
    let poll = poller.poll(forced);
    tokio::pin!(poll);
    loop {
        tokio::select! {
            partial = &mut poll => return partial,
            problem = trouble.next(), if !listed => output.send(problem),
        }
    }
}

/// Sends notes, events and the past. Returns how many samples of the past that were.
fn send_events(poller: &mut poll::Poller, output: &impl Sink, clock: Clock) -> usize {
    for note in poller.take_notes() {
        output.send(Frame::Note(Stamped { at: clock.now(), body: note }));
    }
    for event in poller.take_events() {
        output.send(Frame::Event(Stamped { at: clock.now(), body: event }));
    }
    let Some(past) = poller.take_past() else { return 0 };
    let samples = past.sample_count();
    output.send(Frame::Past(Stamped { at: clock.now(), body: past }));
    samples
}

fn wall_now() -> Wall {
    Wall::from(SystemTime::now())
}
