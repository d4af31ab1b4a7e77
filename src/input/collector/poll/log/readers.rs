//! The readers of the coordinator logs. They start when a log can be read, and again after they ended.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use thiserror::Error;
use tokio::sync::mpsc::Receiver;
use tokio::time::Instant;

use super::budget::{self, Budget};
use super::feed::{Feed, OpenLog};
use super::start::{Search, find_start};
use super::wanted;
use crate::input::collector::causes::{self, Cause};
use crate::input::collector::log_state::start::Plan;
use crate::input::collector::permissions::Permission;
use crate::input::collector::poll::calls::{Answer, Call, Calls, LogStart};
use crate::input::collector::poll::schedule;
use crate::input::collector::poll::state::ClusterState;
use crate::input::collector::wall_now;
use crate::input::kafka::{CallError, ConnectError, Log, Message};
use crate::model::frame::order::{History, LogMode, PastMode, Settings};
use crate::model::frame::{Gap, Level, Note};
use crate::model::{At, LogProgress, Missing, Name, Presence, Scope, millis};

/// How long a report waits for the history with `--coordinator-log auto`. Its figures do not depend on it.
const HISTORY_TIMEOUT: Duration = Duration::from_secs(5);

/// Why a log is not read.
#[derive(Debug, Error)]
pub(crate) enum Unavailable {
    #[error("the cluster has no such topic")]
    Absent,
    #[error("not authorized to read it")]
    Denied,
    #[error("stopped following it: it grows by {:.1} MB/s, and the budget is {} MB/s", .0 / 1e6, budget::BYTES_PER_SECOND / 1e6)]
    OverBudget(f64),
    #[error("broker {0} limits connections, and the polls need them")]
    NoRoom(i32),
    #[error(transparent)]
    Request(CallError),
    #[error(transparent)]
    Client(ConnectError),
}

impl From<CallError> for Unavailable {
    fn from(error: CallError) -> Self {
        if error.is_denied() { Self::Denied } else { Self::Request(error) }
    }
}

/// The readers of both logs.
pub(crate) struct Readers {
    open: OpenLog,
    groups: Reading,
    shares: Reading,
    /// How far the previous reader or collector read the partitions of `__consumer_offsets`.
    resume: BTreeMap<i32, i64>,
    /// `cluster.id` of the cluster that `resume` belongs to.
    resume_of: Option<Name>,
    /// A broker that refuses further connections.
    full_broker: Option<i32>,
    /// Notes about partitions that went back or could not be resumed.
    notes: Vec<Note>,
}

/// One log.
#[derive(Default)]
struct Reading {
    /// The reader, while the log is read.
    running: Option<Running>,
    /// A reader that tries a denied log again. Through a slow broker that takes many seconds, in which the log must not
    /// look as if it were catching up. So this reader only counts once it has fetched.
    on_trial: Option<Running>,
    unavailable: Option<Unavailable>,
    /// Whether no partition was catching up when the groups were last published.
    is_settled: bool,
}

struct Running {
    reader: Box<dyn Feed>,
    plan: Plan,
    started: Instant,
    budget: Budget,
}

impl Running {
    fn close(self) {
        // librdkafka takes a while to close.
        tokio::task::spawn_blocking(move || drop(self));
    }
}

impl Reading {
    fn messages(&mut self) -> Option<&mut Receiver<Message>> {
        Some(self.running.as_mut().or(self.on_trial.as_mut())?.reader.messages())
    }
}

impl Readers {
    pub(in crate::input::collector::poll) fn new(settings: &Settings, open: OpenLog) -> Self {
        Self {
            open,
            groups: Reading::default(),
            shares: Reading::default(),
            resume: settings.resume.clone(),
            resume_of: settings.resume_of.clone(),
            full_broker: None,
            notes: Vec::new(),
        }
    }

    fn of(&self, log: Log) -> &Reading {
        match log {
            Log::Groups => &self.groups,
            Log::Shares => &self.shares,
        }
    }

    fn of_mut(&mut self, log: Log) -> &mut Reading {
        match log {
            Log::Groups => &mut self.groups,
            Log::Shares => &mut self.shares,
        }
    }

    /// Closes the readers while a broker refuses further connections. Each holds up to three at one broker.
    pub(in crate::input::collector::poll) fn give_way(&mut self, calls: &Calls, state: &mut ClusterState) {
        self.full_broker = calls.refusals().connections.first().copied();
        let Some(broker) = self.full_broker else { return };
        for log in Log::BOTH {
            match self.of(log).unavailable {
                // These would outlast the limit.
                Some(Unavailable::Absent | Unavailable::Denied | Unavailable::OverBudget(_)) => self.end(log, state),
                _ if wanted::is_wanted(log, state) => self.give_up(log, Unavailable::NoRoom(broker), state),
                _ => {}
            }
        }
    }

    /// Finds where to start reading the partitions that are wanted and not read yet.
    pub(in crate::input::collector::poll) fn ask(&mut self, calls: &mut Calls, state: &mut ClusterState) {
        // How far another cluster's log was read is of no use here.
        if calls.cluster_id().is_some_and(|id| self.resume_of.take_if(|of| *of != id).is_some()) {
            self.resume.clear();
        }
        if self.groups.running.as_ref().is_some_and(|running| wanted::needs_older_records(&running.plan, state)) {
            self.restart(Log::Groups, calls, state);
        }
        for log in Log::BOTH {
            if !wanted::is_wanted(log, state) || self.must_not_start(log) {
                continue;
            }
            match state.presence(log.topic()) {
                // A broker that has just started knows no topics yet.
                Presence::Gone if self.of(log).running.is_none() => self.give_up(log, Unavailable::Absent, state),
                Presence::Denied => self.give_up(log, Unavailable::Denied, state),
                Presence::Present => self.ask_start(log, calls, state),
                Presence::Gone | Presence::Unknown => {}
            }
        }
    }

    fn must_not_start(&self, log: Log) -> bool {
        self.full_broker.is_some() || matches!(self.of(log).unavailable, Some(Unavailable::OverBudget(_)))
    }

    /// The partitions that are wanted, have a leader, and are not read yet.
    fn unread(&self, log: Log, state: &ClusterState) -> BTreeSet<i32> {
        let Some(Running { plan, .. }) = &self.of(log).running else { return wanted::partitions(log, state) };
        let mut partitions = if plan.unselected == 0 { plan.absent.clone() } else { wanted::partitions(log, state) };
        let topic = Name::new(log.topic());
        partitions.retain(|partition| !plan.from.contains_key(partition) && state.leader(&topic, *partition).is_some());
        partitions
    }

    fn ask_start(&mut self, log: Log, calls: &mut Calls, state: &mut ClusterState) {
        if self.of_mut(log).unavailable.take_if(|why| matches!(why, Unavailable::Absent)).is_some() {
            state.problems.cleared(Scope::Topic(Name::new(log.topic())), &missing(log));
        }
        let Reading { running, unavailable, .. } = self.of(log);
        let is_lasting = matches!(unavailable, Some(Unavailable::Denied | Unavailable::Client(_)));
        if !calls.is_due(&Call::LogStart(log), if is_lasting { schedule::DENIED } else { schedule::LOG_START }) {
            return;
        }
        let selected = self.unread(log, state);
        if selected.is_empty() {
            return;
        }
        // The share log holds the current state, however old its records are, so it is always read whole.
        let (history, resume) = match log {
            Log::Groups => (state.settings.history, self.resume.clone()),
            Log::Shares => (History::All, BTreeMap::new()),
        };
        let search = Search {
            log,
            limits: wanted::limits(history, state),
            leaders: state
                .partitions
                .get(log.topic())
                .into_iter()
                .flatten()
                .map(|partition| partition.leader)
                .collect(),
            resume,
            // Without the READ ACL, this is tried again every minute.
            needs_topic_ids: running.is_none() && !is_lasting,
            selected,
            complete: wanted::whole_partitions(state),
        };
        calls.ask(
            Call::LogStart(log),
            |client| async move { Answer::LogStart(log, find_start(&*client, search).await) },
        );
    }

    pub(in crate::input::collector::poll) fn take_start(
        &mut self,
        log: Log,
        answer: Result<LogStart, CallError>,
        state: &mut ClusterState,
    ) {
        if self.must_not_start(log) {
            return;
        }
        match answer.map_err(Unavailable::from).and_then(|start| self.assign(log, start, state)) {
            Ok(()) => {}
            // The other partitions go on, and a later poll asks again.
            Err(error) if self.of(log).running.is_some() => tracing::debug!("{}: {error}", log.topic()),
            Err(error) => self.give_up(log, error, state),
        }
    }

    /// Adds partitions to the reader, which starts with the first ones.
    fn assign(
        &mut self,
        log: Log,
        LogStart { plan, topics }: LogStart,
        state: &mut ClusterState,
    ) -> Result<(), Unavailable> {
        state.learn_topic_ids(&topics);
        if let Some(running) = &mut self.of_mut(log).running {
            running.reader.add(&plan.from).map_err(Unavailable::Client)?;
            running.plan.add(plan.clone());
            state.log.add(log, &plan);
            self.await_catching_up(log, &plan, state);
            return Ok(());
        }
        let reader = (self.open)(log, &plan.from, &state.settings, &state.selection).map_err(Unavailable::Client)?;
        let started = Instant::now();
        let running = Running { reader, plan, started, budget: Budget::new(started) };
        if !matches!(self.of(log).unavailable, Some(Unavailable::Denied)) {
            self.begin(log, running, state);
        } else if let Some(unanswered) = self.of_mut(log).on_trial.replace(running) {
            unanswered.close();
        }
        Ok(())
    }

    /// Makes `running` the reader of a log that is not being read.
    fn begin(&mut self, log: Log, running: Running, state: &mut ClusterState) {
        match log {
            Log::Groups => state.log.begin(&running.plan),
            Log::Shares => state.log.begin_shares(&running.plan),
        }
        self.await_catching_up(log, &running.plan, state);
        self.of_mut(log).running = Some(running);
    }

    /// Distrusts the partitions that the reader has just been given.
    fn await_catching_up(&mut self, log: Log, plan: &Plan, state: &mut ClusterState) {
        self.of_mut(log).is_settled = false;
        // The plan may be older than this poll's commits.
        plan.from.keys().for_each(|partition| state.log.trust_mut(log).expire_watermark(*partition));
        self.note_missed(log, plan);
    }

    /// Notes the partitions that could not be resumed. Their events in between are lost.
    fn note_missed(&mut self, log: Log, plan: &Plan) {
        let until = wall_now();
        for partition in plan.missed.iter().copied().filter(|_| log == Log::Groups) {
            let text = format!(
                "could not resume partition {partition} of {}: records were deleted, or too many; events are missing",
                log.topic()
            );
            let gap = Some(Gap::Skipped { partition, until });
            self.notes.push(Note { gap, ..Note::new(Level::Warning, text) });
        }
    }

    /// Stops reading a log, and reports why.
    fn give_up(&mut self, log: Log, why: Unavailable, state: &mut ClusterState) {
        self.end(log, state);
        let scope = Scope::Topic(Name::new(log.topic()));
        let lasting = |remedy| Cause { text: Name::from(why.to_string()), remedy, lasting: true };
        let authorizer = state.problems.authorizer();
        let cause = match &why {
            // Apache Kafka creates the topics for the first group.
            Unavailable::Absent if log == Log::Shares || state.listed_groups == 0 => None,
            Unavailable::Absent | Unavailable::Client(_) => Some(lasting(None)),
            Unavailable::Denied => {
                let [read, describe] =
                    [Permission::ReadTopic, Permission::DescribeTopic].map(|permission| authorizer.name(permission));
                Some(lasting(Some(format!("needs {read} and {describe} on topic {}", log.topic()))))
            }
            Unavailable::OverBudget(_) => {
                Some(lasting(Some("select fewer groups, or use --coordinator-log require".to_owned())))
            }
            Unavailable::NoRoom(_) => Some(Cause { lasting: false, ..lasting(None) }),
            Unavailable::Request(error) => Some(causes::explain(&scope, error, authorizer)),
        };
        if let Some(cause) = cause {
            state.problems.set(scope, missing(log), cause, state.clock.now());
        }
        self.of_mut(log).unavailable = Some(why);
    }

    /// The next message of either log. Never resolves while no log is read.
    pub(in crate::input::collector::poll) async fn next(&mut self) -> (Log, Option<Message>) {
        match (self.groups.messages(), self.shares.messages()) {
            (Some(groups), Some(shares)) => tokio::select! {
                message = groups.recv() => (Log::Groups, message),
                message = shares.recv() => (Log::Shares, message),
            },
            (Some(groups), None) => (Log::Groups, groups.recv().await),
            (None, Some(shares)) => (Log::Shares, shares.recv().await),
            (None, None) => std::future::pending().await,
        }
    }

    /// Takes a message of a reader, or `None` if it has ended.
    pub(in crate::input::collector::poll) fn take_message(
        &mut self,
        log: Log,
        message: Option<Message>,
        state: &mut ClusterState,
    ) {
        match message {
            None => self.end(log, state),
            Some(Message::Failed(error)) => self.give_up(log, error.into(), state),
            Some(message) => {
                // Only a fetch proves that the log can be read.
                if let Some(admitted) = self.of_mut(log).on_trial.take() {
                    self.begin(log, admitted, state);
                }
                if self.of_mut(log).unavailable.take().is_some() {
                    state.problems.cleared(Scope::Topic(Name::new(log.topic())), &missing(log));
                }
                let offsets = &state.published.offsets;
                let end = |topic: &Name, partition: i32| Some(offsets.get(topic)?.end.as_ref()?.get(partition)?.0);
                state.log.take(log, message, &end);
            }
        }
    }

    /// Ends a reader. The next one goes on from where it stopped.
    fn end(&mut self, log: Log, state: &mut ClusterState) {
        if let Some(on_trial) = self.of_mut(log).on_trial.take() {
            on_trial.close();
        }
        let Some(running) = self.of_mut(log).running.take() else { return };
        running.close();
        if log == Log::Groups {
            self.resume.extend(state.log.resume());
        }
        state.log.stop(log);
    }

    /// Starts to read a log again, from where a new collector would.
    fn restart(&mut self, log: Log, calls: &mut Calls, state: &mut ClusterState) {
        self.end(log, state);
        calls.repeat(&Call::LogStart(log));
    }

    /// Reads `__consumer_offsets` again after no broker answered for a while. It has what groups committed meanwhile.
    pub(in crate::input::collector::poll) fn reread_history(&mut self, calls: &mut Calls, state: &mut ClusterState) {
        if state.settings.past != PastMode::Off && self.groups.running.is_some() {
            self.restart(Log::Groups, calls, state);
            self.ask(calls, state);
        }
    }

    /// Restarts a reader that has stalled or whose log was truncated, and stops one that exceeds the budget.
    pub(in crate::input::collector::poll) fn supervise(&mut self, calls: &mut Calls, state: &mut ClusterState) {
        let now = Instant::now();
        // With librdkafka, the log costs less than the requests that would replace it.
        let has_budget = state.settings.log == LogMode::Auto && state.is_batched;
        for log in Log::BOTH {
            let Some(Running { reader, budget, .. }) = &mut self.of_mut(log).running else { continue };
            let trust = state.log.trust_mut(log);
            let excess = budget.excess(trust.appended(), reader.bytes_per_record(), now).filter(|_| has_budget);
            let truncations = trust.take_truncations();
            if let Some(rate) = excess {
                let why = Unavailable::OverBudget(rate);
                self.notes.push(Note::new(Level::Warning, format!("{}: {why}", log.topic())));
                self.give_up(log, why, state);
            } else if !truncations.is_empty() {
                self.restart(log, calls, state);
            } else if trust.is_stalled(now) {
                self.restart(log, calls, state);
                let text = format!("the reader of {} stalled; restarting it", log.topic());
                self.notes.push(Note::new(Level::Warning, text));
            }
            self.of_mut(log).is_settled = state.log.trust(log).is_settled();
            for (partition, offset) in truncations {
                let text = format!(
                    "partition {partition} of {} lost its records from offset {offset} on (unclean leader election?)",
                    log.topic()
                );
                // The share log yields only state, no events.
                let gap = (log == Log::Groups).then_some(Gap::Cut { partition, offset });
                if gap.is_some() {
                    self.resume.entry(partition).and_modify(|next| *next = offset.min(*next));
                }
                self.notes.push(Note { gap, ..Note::new(Level::Warning, text) });
            }
        }
    }

    pub(in crate::input::collector::poll) fn take_notes(&mut self) -> Vec<Note> {
        std::mem::take(&mut self.notes)
    }

    /// Why `__consumer_offsets` cannot be read.
    pub(in crate::input::collector::poll) fn unavailable(&self) -> Option<&Unavailable> {
        self.groups.unavailable.as_ref()
    }

    /// Whether a report should stop waiting for the logs.
    pub(in crate::input::collector::poll) fn is_settled(&self, state: &ClusterState) -> bool {
        let Settings { log: mode, history, .. } = state.settings;
        let is_optional = mode == LogMode::Auto && history == History::default() && state.is_batched;
        Log::BOTH.into_iter().filter(|log| wanted::is_wanted(*log, state)).all(|log| match self.of(log) {
            Reading { unavailable: Some(_), .. } => true,
            Reading { running: Some(running), .. } if is_optional && running.started.elapsed() > HISTORY_TIMEOUT => {
                true
            }
            Reading { running, is_settled, .. } => {
                let is_known = state.presence(log.topic()) == Presence::Present;
                is_known && (*is_settled || running.is_none()) && self.unread(log, state).is_empty()
            }
        })
    }

    /// Whether the reader of `log` skipped records that could not be decoded, and whose group it does not know.
    pub(in crate::input::collector::poll) fn has_skipped_records(&self, log: Log) -> bool {
        self.of(log).running.as_ref().is_some_and(|running| running.reader.counts().skipped.load(Relaxed) > 0)
    }

    /// Makes a problem of those records.
    pub(in crate::input::collector::poll) fn report_skipped_records(&self, state: &mut ClusterState) {
        for (log, missing) in [(Log::Groups, Missing::GroupRecords), (Log::Shares, Missing::ShareRecords)] {
            let scope = Scope::Topic(Name::new(log.topic()));
            if self.has_skipped_records(log) {
                let text = Name::new("lagtop cannot decode some of its records");
                state.problems.set(scope, missing, Cause { text, remedy: None, lasting: false }, state.clock.now());
            } else {
                state.problems.cleared(scope, &missing);
            }
        }
    }

    /// Reports how far `__consumer_offsets` was read. `polled` is when this poll asked for the groups, and when it had
    /// their answers.
    pub(in crate::input::collector::poll) fn publish_progress(&self, polled: (At, At), state: &mut ClusterState) {
        let Some(Running { reader, plan, .. }) = &self.groups.running else {
            // Nothing is left to wait for.
            let unfinished = state.published.log.clone().filter(|log| log.left > 0 || log.caught_up > 0);
            state.delta.log = unfinished.map(|log| LogProgress { left: 0, caught_up: 0, held: Vec::new(), ..log });
            return;
        };
        let (counts, trust, previous) = (reader.counts(), state.log.trust(Log::Groups), state.published.log.as_ref());
        let any_answered = trust.watermarks().any(|(_, watermark)| watermark.is_some());
        let previous = previous.filter(|_| !any_answered);
        let (partitions, caught_up, held) = state.log.progress();
        let next = state.log.resume();
        let (to_read, left) = plan.left(&next);
        state.delta.log = Some(LogProgress {
            observed_at: previous.map_or_else(|| state.clock.now(), |previous| previous.observed_at),
            states: previous.map_or(Some(polled), |previous| previous.states),
            // Each poll repeats the offsets of share groups with their time.
            shares_at: None,
            partitions,
            caught_up,
            held,
            whole: plan.whole,
            skipped: u64::try_from(plan.skipped).unwrap_or(0),
            history_ms: match state.settings.history {
                History::All => None,
                History::Last(millis) if plan.limited.is_empty() => Some(millis),
                History::Last(_) => state.log.reaches_back_to().map(|begin| millis(state.clock.wall().since(begin))),
            },
            to_read,
            left,
            next,
            read: counts.read.load(Relaxed),
            dropped: counts.dropped.load(Relaxed),
            unknown: counts.unknown.load(Relaxed),
            damaged: counts.damaged.load(Relaxed),
            decoding_ms: counts.decoding.load(Relaxed) / 1_000_000,
        });
    }
}

/// What is missing without the log.
fn missing(log: Log) -> Missing {
    match log {
        Log::Groups => Missing::CoordinatorLog,
        Log::Shares => Missing::ShareOffsets,
    }
}
