//! Reports: the view without a terminal. `json` is for programs, `table` for people. `incident` reviews a recording.

pub(crate) mod clusters;
pub(crate) mod document;
pub(crate) mod hash;
pub(crate) mod incident;
pub mod json;
pub(crate) mod plan;
pub(crate) mod progress;
pub(crate) mod samples;
pub mod table;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io::Write;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use tokio::time::Instant;

use crate::diagnosis::evidence::{PartitionLag, PartitionView};
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::{Feed, GroupView, View};
use crate::input::source::{Input, Source};
use crate::model::figures::plural;
use crate::model::frame::budget::Budget;
use crate::model::frame::{Frame, Order};
use crate::model::{Missing, Name, Problem, Scope, Wall, millis};
use crate::output::wording::selection::suggestion;
use table::Contents;

/// What a report has seen of a source.
#[derive(Debug)]
pub struct Outcome {
    pub view: View,
    pub taken_at: Wall,
    /// Every selected group was seen, with everything that there is to know about it.
    pub complete: bool,
    /// Groups that disappeared while lagtop watched: they expired, or were deleted.
    pub gone: Vec<VanishedGroup>,
    /// `None` unless the user asked for them.
    pub samples: Option<Vec<samples::GroupSample>>,
}

impl Outcome {
    /// What was known at a moment of a recording.
    pub fn of_past(view: View) -> Self {
        let taken_at = view.wall(view.now).unwrap_or_default();
        Self { taken_at, complete: seen(&view) == Completeness::All, gone: Vec::new(), samples: None, view }
    }
}

/// A group that disappeared, and the last view that had it.
#[derive(Debug, Clone)]
pub struct VanishedGroup {
    pub group: Arc<GroupView>,
    pub view: View,
}

impl VanishedGroup {
    /// How long the group has been gone, at most. `now` is a later view.
    pub(crate) fn lasting(&self, now: &View) -> Duration {
        now.now.since(self.view.now)
    }
}

/// Reads a saved input, or a whole report that has one under `input`.
fn saved<T: DeserializeOwned>(text: &str) -> serde_json::Result<T> {
    #[derive(Deserialize)]
    struct Whole<T> {
        #[serde(default = "Option::default")]
        input: Option<T>,
    }

    let budget = Budget::of_an_input();
    let is_report = serde_json::from_str::<Whole<IgnoredAny>>(text).is_ok_and(|whole| whole.input.is_some());
    let input = if is_report { budget.json::<Whole<T>>(text)?.input } else { None };
    input.map_or_else(|| budget.json(text), Ok)
}

/// How a report is printed. `--help` shows the comments on the variants.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, clap::ValueEnum)]
pub enum Format {
    /// For people.
    #[default]
    Table,
    /// For programs: schema in docs/reference/snapshot-json.md.
    Json,
}

/// What a snapshot is printed as.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Shape {
    Table,
    Markdown,
    /// `full` has every field.
    Json {
        full: bool,
    },
}

/// The time between two polls that a report asks for.
const PAUSE: Duration = Duration::from_millis(250);
/// How long to wait for the other brokers after one of them refused a login or a TLS handshake.
const REFUSED: Duration = Duration::from_secs(2);

/// How long a report goes on watching once it has seen everything.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Stay {
    /// At most this long. Zero means not at all.
    pub time: Duration,
    /// The time between two polls.
    pub interval: Duration,
}

/// How long a report waits for its groups.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Timeout {
    pub limit: Duration,
    /// How much of the first poll's time does not count. To a distant cluster, the logins alone take seconds.
    pub first_poll: Duration,
}

/// Watches a source until every selected group was seen, or until the timeout has passed. Does not wait for groups that
/// only appear after someone acts, because a right is missing or a login is refused.
///
/// Then goes on until `enough` is true or the time of `stay` is over. Waits for groups that appear meanwhile, as it does
/// at the start. Ends with what is known when `interrupted` completes.
pub(crate) async fn observe(
    mut source: Source,
    monitor: &mut Monitor,
    timeout: Timeout,
    stay: Stay,
    enough: impl Fn(&View) -> bool,
    interrupted: impl Future<Output = ()>,
) -> Outcome {
    let outcome = watch(&mut source, monitor, timeout, stay, enough, interrupted).await;
    source.end().await;
    outcome
}

/// [`observe`] that leaves the source running.
pub(crate) async fn watch(
    source: &mut Source,
    monitor: &mut Monitor,
    Timeout { limit: timeout, first_poll }: Timeout,
    stay: Stay,
    enough: impl Fn(&View) -> bool,
    interrupted: impl Future<Output = ()>,
) -> Outcome {
    let last_deadline = Instant::now() + first_poll + timeout;
    let mut deadline = last_deadline;
    let mut over = None;
    let mut refused = None;
    let mut progress = Completeness::Waiting;
    let mut polls = 0;
    let mut most_facts = 0;
    let (mut before, mut gone) = (View::default(), BTreeMap::new());
    tokio::pin!(interrupted);
    loop {
        let waking = over.filter(|over| *over > Instant::now());
        let until = [Some(deadline), refused, waking].into_iter().flatten().min().unwrap_or(deadline);
        let input = tokio::select! {
            biased;
            () = &mut interrupted => break,
            input = source.inputs.recv() => input,
            () = tokio::time::sleep_until(until) => if Some(until) == waking { None } else { break },
        };
        match input {
            // Thousands of events arrive while a history is read, and none of them shows before the next snapshot.
            Some(Input::Frame(frame @ Frame::Event(_))) => {
                monitor.fold(frame);
                continue;
            }
            Some(Input::Frame(frame)) => {
                // Old views of groups only matter if some go. Otherwise they would double the memory.
                if matches!(&frame, Frame::Partial(delta) if delta.body.gone_groups.is_empty()) {
                    before.groups.clear();
                }
                // A slow broker is still sending the ages of the records, so it is worth waiting on.
                if matches!(frame, Frame::Past(_)) && over.is_none() {
                    deadline = last_deadline;
                }
                monitor.fold(frame);
            }
            Some(Input::Ended { failure }) => {
                monitor.ended(failure);
                progress = seen(&monitor.view());
                break;
            }
            None if source.inputs.is_closed() => break,
            Some(Input::Sample(_)) | None => {}
        }
        let view = monitor.view();
        progress::set(|| match over {
            Some(_) => format!("measuring rates for up to {}s", stay.time.as_secs()),
            None => progress::reading(&view),
        });
        // A poll does not wait for a slow broker, so the members, the commits and the log ends may come polls apart.
        let facts = count_facts(&view);
        if facts > most_facts && over.is_none() {
            (most_facts, deadline) = (facts, last_deadline);
        }
        if view.progress.polls > 0 && over.is_none() {
            deadline = deadline.min(Instant::now() + timeout);
        }
        note_gone(&mut gone, &before, &view);
        before = view.clone();
        if matches!(view.feed, Feed::Failed { .. }) {
            break;
        }
        progress = seen(&view);
        if progress != Completeness::Waiting && !monitor.unconfirmed_past_end() {
            let now = Instant::now();
            if stay.time.is_zero() || enough(&view) || over.is_some_and(|over| over <= now) {
                break;
            }
            if over.is_none() {
                tracing::info!("everything read; watching for {:?} more", stay.time);
                over = Some(now + stay.time);
                deadline = now + stay.time + timeout;
                let interval = millis(stay.interval);
                let _ = source.orders.send(Order::Interval(interval)).await;
            }
        }
        refused = match connection(&view) {
            Some(problem) if problem.lasting => refused.or_else(|| Some(Instant::now() + REFUSED)),
            _ => None,
        };
        // One poll was not enough, so ask for another. The collector makes its first poll by itself and, if it has an
        // interval, all others, too.
        if view.progress.polls != polls && view.progress.interval_ms == 0 && over.is_none() {
            polls = view.progress.polls;
            if polls > 1 {
                tokio::time::sleep_until(deadline.min(Instant::now() + PAUSE)).await;
            }
            let _ = source.orders.send(Order::PollNow).await;
        }
    }
    progress::set(|| "preparing the output".to_owned());
    let complete = progress == Completeness::All && !monitor.unconfirmed_past_end();
    let gone = gone.into_values().collect();
    Outcome { view: monitor.view(), taken_at: SystemTime::now().into(), complete, gone, samples: None }
}

/// How many groups, lists of members, sets of commits and lags are known. The count stands still while a broker hangs,
/// although the others keep answering.
fn count_facts(view: &View) -> usize {
    let of_group = |group: &GroupView| {
        let lags = group.partitions.iter().filter(|partition| partition.lag != PartitionLag::Unknown).count();
        1 + usize::from(group.described_at.is_some()) + usize::from(group.commits_at.is_some()) + lags
    };
    view.groups.iter().map(|group| of_group(group)).sum()
}

/// Remembers the groups that were in `before` and are not in `view`, until they come back.
fn note_gone(gone: &mut BTreeMap<Name, VanishedGroup>, before: &View, view: &View) {
    // After a switch to another cluster, the old groups are not gone. lagtop just does not see them any more.
    if before.switched != view.switched {
        return gone.clear();
    }
    gone.retain(|id, _| view.group(id).is_none());
    for group in before.groups.iter().filter(|group| view.group(&group.id).is_none()) {
        gone.insert(group.id.clone(), VanishedGroup { group: Arc::clone(group), view: before.clone() });
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Completeness {
    /// More may still arrive.
    Waiting,
    /// Waiting does not bring what is missing.
    AllThatMay,
    All,
}

fn seen(view: &View) -> Completeness {
    if !view.progress.all_seen || !view.listing.is_some_and(|listing| listing.complete) {
        return Completeness::Waiting;
    }
    view.groups.iter().map(|group| completeness_of(group)).min().unwrap_or(Completeness::All)
}

/// How much was seen of a group: its members, its commits, and the log ends of what it reads.
fn completeness_of(group: &GroupView) -> Completeness {
    // With librdkafka, only the log describes share and streams groups.
    let is_unavailable = group.problems.is_empty() && !group.kind.is_consumer();
    let lasts = |missing: &Missing| group.problems.iter().any(|problem| problem.lasting && problem.missing == *missing);
    let fact = |known: bool, missing: &Missing| match known {
        true => Completeness::All,
        false if is_unavailable || lasts(missing) => Completeness::AllThatMay,
        false => Completeness::Waiting,
    };
    let hidden = |topic: &Name| {
        let of_topic = |problem: &&Problem| problem.lasting && problem.scope == Scope::Topic(topic.clone());
        group.problems.iter().any(|problem| of_topic(&problem))
    };
    let unknown = |partition: &&PartitionView| match partition.lag {
        PartitionLag::Unknown => true,
        PartitionLag::Stale { .. } => partition.leader.is_some(),
        _ => false,
    };
    let ends = group.partitions.iter().filter(unknown);
    let ends = ends.map(|partition| {
        if is_unavailable || hidden(&partition.topic) { Completeness::AllThatMay } else { Completeness::Waiting }
    });
    let ends = ends.min().unwrap_or(Completeness::All);
    let group_facts = fact(group.described_at.is_some(), &Missing::Members)
        .min(fact(group.progress_read || !group.kind.reads_partitions(), &Missing::Commits));
    // Waiting does not show what missing rights hide.
    let visible = if group.hidden.is_some() { Completeness::AllThatMay } else { Completeness::All };
    group_facts.min(ends).min(visible)
}

/// Why lagtop cannot reach any broker, if none has answered yet.
fn connection(view: &View) -> Option<&Problem> {
    let of_cluster = |problem: &&Problem| problem.scope == Scope::Cluster;
    // Everything else that is missing follows from a missing connection, so that problem comes first.
    let of_cluster = view.problems.iter().filter(of_cluster);
    of_cluster.min_by_key(|problem| problem.missing != Missing::Connection).filter(|_| view.listing.is_none())
}

/// Prints a report to stdout and the reason for a failure to stderr. Returns the exit code: 0 on success, 1 if no group
/// could be read, 2 if the configuration is at fault.
pub(crate) fn print(outcome: &Outcome, shape: Shape) -> anyhow::Result<ExitCode> {
    print_with(outcome, shape, Contents::default())
}

/// The same, with other contents of the table.
pub(crate) fn print_with(outcome: &Outcome, shape: Shape, contents: Contents) -> anyhow::Result<ExitCode> {
    let (code, message) = verdict(outcome);
    outcome.view.precompute_plans_and_advice();
    match shape {
        // There is nothing to report. For people the message says it all, but a program still gets what is known,
        // unless the configuration is at fault.
        _ if matches!(outcome.view.feed, Feed::Failed { .. }) => {}
        Shape::Table | Shape::Markdown if outcome.view.listing.is_none() => {}
        Shape::Json { full } => {
            progress::finish();
            ignore_closed_pipe(json::write(&mut std::io::stdout().lock(), outcome, full))?;
        }
        Shape::Table => print_text(table::Snapshot::new(outcome, contents).text(terminal_size()))?,
        Shape::Markdown => print_text(table::Snapshot::new(outcome, contents).document().markdown())?,
    }
    progress::finish();
    if let Some(message) = message {
        let _ = writeln!(std::io::stderr(), "lagtop: {message}");
    }
    Ok(ExitCode::from(code))
}

/// The columns and rows of stdout, if it is a terminal that knows its size.
fn terminal_size() -> Option<(usize, usize)> {
    let size = rustix::termios::tcgetwinsize(std::io::stdout()).ok()?;
    (size.ws_col > 0).then_some((size.ws_col.into(), size.ws_row.into()))
}

/// Prints a text to stdout.
pub(crate) fn print_text(text: impl AsRef<[u8]>) -> std::io::Result<()> {
    progress::finish();
    let mut out = std::io::stdout().lock();
    ignore_closed_pipe(out.write_all(text.as_ref()).and_then(|()| out.flush()))
}

fn ignore_closed_pipe(written: std::io::Result<()>) -> std::io::Result<()> {
    match written {
        // The reader has seen enough, as in `lagtop snapshot | head`.
        Err(error) if error.kind() == std::io::ErrorKind::BrokenPipe => Ok(()),
        written => written,
    }
}

/// The exit code, and the message for stderr.
pub(crate) fn verdict(outcome: &Outcome) -> (u8, Option<String>) {
    let view = &outcome.view;
    if let Some((code, message)) = unread(view) {
        return (code, Some(message));
    }
    let listing = view.listing.unwrap_or_default();
    if view.groups.is_empty() && !listing.complete && outcome.gone.is_empty() {
        let listed = plural(listing.total, "group");
        return (1, Some(format!("no group matches the selection among {listed} listed groups: {}", gap(view))));
    }
    if view.groups.is_empty() && listing.total > 0 && outcome.gone.is_empty() {
        let near = suggestion(view).map_or_default(|remedy| format!("; {remedy}"));
        return (1, Some(format!("none of the {} groups matches the selection{near}", listing.total)));
    }
    let read = |group: &GroupView| group.described_at.is_some() || group.commits_at.is_some();
    let any = view.groups.is_empty() || view.groups.iter().any(|group| read(group) || !group.kind.is_consumer());
    (u8::from(!any), (!any).then(|| "no group could be read; see the problems".to_owned()))
}

/// The exit code and the cause if nothing could be read: 2 if the configuration is at fault, else 1.
pub(crate) fn unread(view: &View) -> Option<(u8, String)> {
    if let Feed::Failed { cause } = &view.feed {
        return Some((2, cause.to_string()));
    }
    if view.listing.is_some() {
        return None;
    }
    let why = match (connection(view), &view.feed) {
        (Some(problem), _) => problem.to_string(),
        (None, Feed::Stale { cause, .. }) => cause.to_string(),
        (None, _) => "no answer yet".to_owned(),
    };
    Some((1, format!("{} could not be read: {why}", or(&view.cluster.name, "the cluster"))))
}

/// Why the list of groups may be incomplete.
pub(crate) fn gap(view: &View) -> String {
    let of_cluster = |wanted: &[Missing]| {
        view.problems.iter().find(|problem| problem.scope == Scope::Cluster && wanted.contains(&problem.missing))
    };
    let problem = of_cluster(&[Missing::Groups, Missing::SomeGroups]).or_else(|| of_cluster(&[Missing::Connection]));
    let why = problem.map_or_default(|problem| format!(", {problem}"));
    format!("the list is not complete{why}")
}

fn or<'a>(name: &'a Name, otherwise: &'a str) -> std::borrow::Cow<'a, str> {
    if name.is_empty() { otherwise.into() } else { name.safe() }
}
