//! The demo: a simulated cluster, for trying `lagtop` without Kafka. It runs the real assignors, its coordinators write
//! real records, and the collector's own code reads them. So everything behind a [`Source`] is the real thing.
//!
//! | file | what it has |
//! | --- | --- |
//! | `cast` | the brokers, topics and groups, as tables |
//! | `scenes` | what happens to them, one scene a file |
//! | `simulation` | the clock of the simulated world |
//! | `cluster`, `topic` | brokers, logs, producers, retention |
//! | `group`, `classic`, `epochs` | clients, and the two kinds of protocols |
//! | `records`, `log` | the records of coordinators, and the log that has them |
//! | `facts`, `frames` | what a collector would report |
//!
//! All of that is pure: [`Frames`] gives the same frames for the same seed and times. Only this file has a clock.

mod cast;
mod classic;
mod cluster;
mod epochs;
mod facts;
mod frames;
mod group;
mod ids;
mod keys;
mod log;
mod records;
mod scenes;
mod simulation;
#[cfg(test)]
mod tests;
mod topic;

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

use super::{Input, Source};
use crate::model::frame::order::{Isolation, LogMode};
use crate::model::frame::{Frame, Order};
use crate::model::{Name, Problem, Wall, millis};

pub use frames::Frames;
pub use scenes::Scenario;

/// Milliseconds since the scenario began. What was before has a negative time.
type Time = i64;

/// The simulation's step.
const TICK: Time = 500;

/// A filter for groups or topics, by name.
pub(crate) type Selected = Arc<dyn Fn(&Name) -> bool + Send + Sync>;

#[derive(Clone)]
pub struct Options {
    /// The time between polls. Zero means to poll only when ordered.
    pub interval: Duration,
    /// The seed for ids, offsets and the variation in what producers write. What happens is always the same.
    pub seed: u64,
    pub scenario: Scenario,
    /// How many seconds pass in the simulation for each second.
    pub speed: u32,
    /// Whether the frames have captions that say what happens.
    pub captions: bool,
    /// Whether the members have the names of pods, as with `--member-names`.
    pub names_members: bool,
    /// The groups to watch; `None`: all.
    pub groups: Option<Selected>,
    /// The topics whose partitions count; `None`: all.
    pub topics: Option<Selected>,
    /// What to report about a selection that has no group.
    pub near_miss: Option<Problem>,
    /// Topics that are reported even if no group reads them.
    pub named: Vec<Name>,
    /// Whether to read the coordinator log.
    pub log: LogMode,
    pub isolation: Isolation,
    /// How much history there is when the demo starts, at most an hour.
    pub history: Duration,
    /// The wall clock at the stream's time 0. [`start`] sets it.
    pub started: Wall,
}

/// The ids of the simulated groups.
pub(crate) fn group_ids() -> impl Iterator<Item = &'static str> + Clone {
    cast::GROUPS.iter().map(|role| role.name)
}

const HISTORY: Duration = Duration::from_secs(3600);
/// The least time between two polls in the history.
const CLOSE: Duration = Duration::from_secs(5);
/// The time between two polls since the scenario began, if the demo starts later.
const SINCE: Duration = Duration::from_secs(2);

impl Default for Options {
    fn default() -> Self {
        Self {
            interval: Duration::from_secs(2),
            seed: 1,
            scenario: Scenario::default(),
            speed: 1,
            captions: false,
            names_members: false,
            groups: None,
            topics: None,
            near_miss: None,
            named: Vec::new(),
            log: LogMode::default(),
            isolation: Isolation::default(),
            history: HISTORY,
            started: Wall::default(),
        }
    }
}

/// Starts the simulation in real time, on the current tokio runtime. It ends when [`Source::inputs`] is dropped, or
/// with [`Order::Stop`].
pub(crate) fn start(options: Options) -> Source {
    let (to_reader, inputs) = mpsc::channel(16);
    let (orders, received) = mpsc::channel(16);
    tokio::spawn(run(options, to_reader, received));
    Source { inputs, orders }
}

async fn run(mut options: Options, reader: mpsc::Sender<Input>, mut orders: mpsc::Receiver<Order>) {
    let (mut interval, history, speed) = (options.interval, options.history, options.speed);
    options.started = wall_now().minus(history);
    if reader.send(Input::Frame(Frames::hello(options.started))).await.is_err() {
        return;
    }
    let mut frames = Frames::new(options);
    for polled in frames.history() {
        while !reader.is_closed() {
            tokio::select! {
                ready = reader.reserve() => {
                    if ready.is_err() || send(polled, &reader).await.is_err() {
                        return;
                    }
                    break;
                }
                // Take orders while the history is sent, so that their sender never has to wait.
                Some(order) = orders.recv() => match order {
                    Order::Stop => return,
                    Order::Interval(ms) => interval = Duration::from_millis(ms),
                    Order::PollNow | Order::OnScreen(_) | Order::Settings(_) | Order::Sample(_) => {}
                },
            }
        }
    }
    (frames.live, frames.interval_ms) = (true, millis(interval * speed));
    let began = Instant::now();
    let mut due = Some(began);
    let mut may_order = true;
    loop {
        let mut now = due;
        tokio::select! {
            () = reader.closed() => return,
            () = at(due) => {}
            order = orders.recv(), if may_order => match order {
                Some(Order::Stop) => return,
                Some(Order::PollNow) => now = None,
                Some(Order::Interval(ms)) => {
                    interval = Duration::from_millis(ms);
                    frames.interval_ms = millis(interval * speed);
                    due = (ms > 0).then(Instant::now);
                    continue;
                }
                Some(Order::Sample(requests)) => {
                    for request in requests {
                        let sample = keys::sample(&frames.simulation.cluster.topics, request);
                        let _ = reader.send(Input::Sample(sample)).await;
                    }
                    continue;
                }
                Some(Order::OnScreen(_) | Order::Settings(_)) => continue,
                None => {
                    may_order = false;
                    continue;
                }
            },
        }
        // If the reader is slow, it gets the newest facts, not a queue of old ones.
        if reader.reserve().await.is_err() {
            return;
        }
        // A poll counts as made when it was due, so that the same seed gives the same figures.
        let now = now.filter(|due| due.elapsed() < interval.max(CLOSE)).unwrap_or_else(Instant::now);
        if send(frames.look(history + (now - began) * speed), &reader).await.is_err() {
            return;
        }
        due = (!interval.is_zero()).then(|| now + interval);
    }
}

async fn send(frames: Vec<Frame>, reader: &mpsc::Sender<Input>) -> Result<(), ()> {
    for frame in frames {
        reader.send(Input::Frame(frame)).await.map_err(|_| ())?;
    }
    Ok(())
}

/// The polls of the history: when each is made, and the time until the next one. The older, the further apart, as in all
/// histories. `from` is how long ago the scenario began.
fn polls(history: Duration, from: Duration) -> Vec<(Duration, Duration)> {
    const RECENT: Duration = Duration::from_secs(300);
    let (mut polls, mut left) = (Vec::new(), history);
    while !left.is_zero() {
        // Rare polls look like rare commits. The last ones are closer, so that no group still has such a rhythm.
        let parts = if left > from + RECENT { 5 } else { 15 };
        let coarse = CLOSE.max(Duration::from_secs(left.as_secs() / parts)).min(left.saturating_sub(from));
        let step = if left <= from { SINCE } else { coarse };
        polls.push((history.saturating_sub(left), step.min(left)));
        left = left.saturating_sub(step);
    }
    polls
}

async fn at(due: Option<Instant>) {
    match due {
        Some(due) => sleep_until(due).await,
        None => std::future::pending().await,
    }
}

fn wall_now() -> Wall {
    Wall::from(SystemTime::now())
}
