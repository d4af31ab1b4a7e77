//! The calls to Kafka: which are in flight, which are due, what they answer, and how long that takes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use tokio::task::{Id, JoinError, JoinSet};
use tokio::time::Instant;

use super::group_table::{GroupOffsets, GroupResponse};
use super::schedule;
use crate::input::collector::log_state::start::Plan;
use crate::input::kafka::{
    CallError, ClusterClient, ClusterMetadata, GroupList, Limits, Log, OffsetSpec, Probed, Refusals, ResourceConfigs,
    SLOW_ANSWER, TimedRecord, TopicAnswer,
};
use crate::model::{At, Name, NoPast, Wall};

/// How long a poll waits for a call before it goes on without the answer. A call that takes longer is slow.
pub(super) const MAX_WAIT: Duration = Duration::from_millis(1500);
/// The same for the first poll, which has nothing to show without the answers.
const FIRST_PATIENCE: Duration = Duration::from_secs(4);
/// What each group adds to the time for describing the groups.
const MAX_WAIT_PER_GROUP: Duration = Duration::from_micros(500);
/// The round trips that a call gets on top, and those of a call that may have to connect and log in first.
const ROUND_TRIPS: u32 = 2;
const ROUND_TRIPS_TO_CONNECT: u32 = 10;
/// No network is slower. A longer round trip is the broker's own delay.
const MAX_ROUND_TRIP: Duration = Duration::from_millis(500);
/// How long an answer says how slow its broker is, if the call is not made again.
const TIMING_LIFETIME: Duration = Duration::from_secs(10);

/// A call to Kafka. The same call is never in flight twice.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Call {
    /// ListGroups at every broker.
    Listing,
    /// Metadata of the brokers and of the topics that the selected groups read.
    Metadata,
    /// Metadata of all topics, for the names of topic ids in the log.
    TopicNames,
    Configs,
    Quotas,
    /// The coordinators of groups that are new or have failed.
    Coordinators,
    /// Descriptions and offsets of one coordinator's groups.
    Groups(Option<i32>),
    /// ListOffsets at one leader.
    Offsets(i32, OffsetSpec),
    /// Which partitions of one leader have tiered storage.
    Tiering(i32),
    /// ListOffsets by time at one leader.
    Past(i32),
    /// The same for commits that have moved on. Nothing waits for it.
    Dating(i32),
    /// ListOffsets for the newest timestamps at one leader. Nothing waits for it.
    NewestTimestamps(i32),
    /// The records at the commits.
    Probe,
    /// The records at commits that do not move.
    Standstill,
    /// Where to start reading a coordinator log.
    LogStart(Log),
    /// ListOffsets for the partitions of a coordinator log at one leader.
    LogOffsets(Log, i32, OffsetSpec),
}

/// The answer to a call, with what lagtop asked for.
pub(super) enum Answer {
    Listing(Result<GroupList, CallError>),
    Metadata(Result<ClusterMetadata, CallError>),
    TopicNames(Result<ClusterMetadata, CallError>),
    /// The answers of one broker, one per chunk.
    Configs(Vec<Result<ResourceConfigs, CallError>>),
    /// `None` if they could not be read.
    Quotas(Option<Vec<crate::model::FetchQuota>>),
    Coordinators(Vec<(Name, Result<Option<i32>, CallError>)>),
    Groups(Vec<(Name, GroupResponse)>),
    Offsets(LeaderOffsets),
    /// For each partition that one leader was asked about, its topic and whether it is tiered.
    Tiering(Vec<(Name, Result<bool, CallError>)>),
    /// What one leader said about the past of its logs.
    Past(i32, Result<PastEnds, CallError>),
    Dating(Result<PastEnds, CallError>),
    NewestTimestamps(Vec<((Name, i32), TimedRecord)>),
    Probe(Result<Probed, Name>),
    Standstill(Probed),
    LogStart(Log, Result<LogStart, CallError>),
    LogOffsets(Log, OffsetSpec, Vec<LogOffset>),
}

impl Answer {
    /// Whether the call ended without a broker's response, by a timeout or a lost connection.
    fn is_lost(&self) -> bool {
        fn lost<T>(result: &Result<T, CallError>) -> bool {
            result.as_ref().is_err_and(|error| !error.is_of_broker() && !error.is_unsupported())
        }
        match self {
            Self::Listing(list) => list.as_ref().map_or(true, |list| !list.errors.is_empty()),
            Self::Metadata(metadata) | Self::TopicNames(metadata) => lost(metadata),
            Self::Configs(chunks) => chunks.iter().any(lost),
            Self::Coordinators(found) => found.iter().any(|(_, coordinator)| lost(coordinator)),
            Self::Groups(responses) => responses.first().is_some_and(|(_, response)| {
                lost(&response.description)
                    || matches!(&response.offsets, GroupOffsets::Committed(offsets) if lost(offsets))
            }),
            Self::Offsets(answer) => answer.offsets.first().is_some_and(|(_, offset)| lost(offset)),
            Self::Tiering(answers) => answers.first().is_some_and(|(_, answer)| lost(answer)),
            Self::Past(_, ends) | Self::Dating(ends) => lost(ends),
            Self::LogStart(_, start) => lost(start),
            Self::LogOffsets(.., offsets) => offsets.is_empty(),
            Self::Quotas(_) | Self::NewestTimestamps(_) | Self::Probe(_) | Self::Standstill(_) => false,
        }
    }
}

/// One leader's answer to ListOffsets.
pub(super) struct LeaderOffsets {
    pub leader: i32,
    pub spec: OffsetSpec,
    pub requested_at: At,
    /// Sorted by topic.
    pub offsets: Vec<((Name, i32), Result<i64, CallError>)>,
}

/// Where logs ended at times of the past, oldest first, or why their timestamps do not show that.
pub(super) type PastEnds = BTreeMap<(Name, i32), Result<Vec<(Wall, i64)>, NoPast>>;

/// Where to start reading a log, and the names of topic ids.
pub(super) struct LogStart {
    pub plan: Plan,
    pub topics: BTreeMap<Name, TopicAnswer>,
}

/// An offset of a partition of a coordinator log.
pub(super) struct LogOffset {
    pub partition: i32,
    /// The reader's position when lagtop sent the request.
    pub position: i64,
    pub offset: i64,
}

/// A call that has ended.
pub(super) struct Reply {
    pub call: Call,
    pub answer: Answer,
    /// How long it took, without the time in which the collector was paused.
    pub took: Duration,
}

struct InFlight {
    task: Id,
    since: Instant,
    /// The number of the poll that made the call.
    poll: u64,
}

/// How a call ended the last time.
struct Timing {
    took: Duration,
    ended: Instant,
    is_lost: bool,
    /// Whether it was slow the time before.
    was_slow: bool,
}

/// A call that takes longer than it should.
pub(super) struct SlowCall<'a> {
    pub call: &'a Call,
    pub takes: Duration,
    /// Whether `takes` is how long it has been in flight.
    pub is_waiting: bool,
    /// Whether it was slow twice in a row.
    pub is_repeated: bool,
}

/// All calls, made through one client.
pub(super) struct Calls {
    client: Arc<dyn ClusterClient>,
    running: JoinSet<Reply>,
    in_flight: BTreeMap<Call, InFlight>,
    /// When each call was last made.
    asked: BTreeMap<Call, Instant>,
    /// Calls that failed the last time. They are due again soon.
    failed: BTreeSet<Call>,
    timings: BTreeMap<Call, Timing>,
    poll: u64,
    /// The most groups that a poll has asked for.
    pub group_count: usize,
}

impl Calls {
    pub(super) fn new(client: Arc<dyn ClusterClient>) -> Self {
        Self {
            client,
            running: JoinSet::new(),
            in_flight: BTreeMap::new(),
            asked: BTreeMap::new(),
            failed: BTreeSet::new(),
            timings: BTreeMap::new(),
            poll: 0,
            group_count: 0,
        }
    }

    pub(super) fn begin_poll(&mut self) {
        self.poll += 1;
    }

    /// The brokers that throttle lagtop, and for how long they hold a request back.
    pub(super) fn throttles(&self) -> BTreeMap<i32, Duration> {
        self.client.throttles()
    }

    pub(super) fn refusals(&self) -> Refusals {
        self.client.refusals()
    }

    pub(super) fn limits(&self) -> Limits {
        self.client.limits()
    }

    /// `cluster.id` of the cluster that answers now.
    pub(super) fn cluster_id(&self) -> Option<Name> {
        self.client.cluster_id()
    }

    /// Whether `call` is due: not in flight, and not made within `every`, or a shorter time after a failure.
    pub(super) fn is_due(&self, call: &Call, every: Duration) -> bool {
        let every = if self.failed.contains(call) { every.min(schedule::FAILED) } else { every };
        !self.is_in_flight(call) && self.asked.get(call).is_none_or(|at| at.elapsed() >= every)
    }

    /// Makes a call. Its answer comes through [`Self::next`].
    pub(super) fn ask<F>(&mut self, call: Call, request: impl FnOnce(Arc<dyn ClusterClient>) -> F)
    where
        F: Future<Output = Answer> + Send + 'static,
    {
        self.spawn(call, Box::pin(request(Arc::clone(&self.client))));
    }

    /// The future is boxed, because each type of future would get its own copy of the runtime's code for a task.
    fn spawn(&mut self, call: Call, answer: BoxFuture<'static, Answer>) {
        self.failed.remove(&call);
        let since = Instant::now();
        self.asked.insert(call.clone(), since);
        let of = call.clone();
        let task = self.running.spawn(async move {
            let (answer, took) = timed(answer).await;
            Reply { call: of, answer, took }
        });
        self.in_flight.insert(call, InFlight { task: task.id(), since, poll: self.poll });
    }

    /// The next answer, or `None` if a call ended without one. Never resolves while no call is in flight.
    pub(super) async fn next(&mut self) -> Option<Reply> {
        match self.running.join_next().await {
            Some(ended) => self.reply(ended),
            None => std::future::pending().await,
        }
    }

    /// An answer that has already arrived.
    pub(super) fn try_next(&mut self) -> Option<Reply> {
        let ended = self.running.try_join_next()?;
        self.reply(ended)
    }

    fn reply(&mut self, ended: Result<Reply, JoinError>) -> Option<Reply> {
        let panicked = |error: JoinError| {
            tracing::error!("a call ended badly: {error}");
            self.in_flight.retain(|_, flight| flight.task != error.id());
        };
        ended.map_err(panicked).ok()
    }

    /// Marks a call as answered, so that it may be made again. Returns whether the newest poll made it.
    pub(super) fn done(&mut self, Reply { call, answer, took }: &Reply) -> bool {
        let was_slow = self.timings.get(call).is_some_and(|last| !last.is_lost && last.took > self.slow_after(call));
        let timing = Timing { took: *took, ended: Instant::now(), is_lost: answer.is_lost(), was_slow };
        self.timings.insert(call.clone(), timing);
        self.in_flight.remove(call).is_some_and(|flight| flight.poll == self.poll)
    }

    /// Makes `call` due at once.
    pub(super) fn repeat(&mut self, call: &Call) {
        self.asked.remove(call);
    }

    /// Schedules a rare call again after it failed. An unanswered call is due at once, others soon, so that the
    /// problem does not outlast its cause. A denied call keeps its interval, since brokers log each denial.
    pub(super) fn repeat_failed(&mut self, call: &Call, error: &CallError) {
        if !error.is_of_broker() {
            self.repeat(call);
        } else if !error.is_denied() {
            self.failed.insert(call.clone());
        }
    }

    pub(super) fn is_in_flight(&self, call: &Call) -> bool {
        self.in_flight.contains_key(call)
    }

    /// The calls that are in flight for the first time, and for how long.
    pub(super) fn unanswered(&self) -> impl Iterator<Item = (&Call, Duration)> {
        let first = self.in_flight.iter().filter(|(call, _)| !self.timings.contains_key(call));
        first.map(|(call, flight)| (call, flight.since.elapsed()))
    }
}

/// How long calls take.
impl Calls {
    fn slow_after(&self, call: &Call) -> Duration {
        let groups = if matches!(call, Call::Groups(_)) { self.group_count } else { 0 };
        MAX_WAIT + MAX_WAIT_PER_GROUP * groups as u32
    }

    fn round_trip(&self) -> Duration {
        self.limits().round_trip.min(MAX_ROUND_TRIP)
    }

    /// How long each broker usually takes to answer one request.
    pub(super) fn answer_times(&self) -> BTreeMap<i32, Duration> {
        self.client.answer_times()
    }

    /// How long even the quickest broker takes to answer. A single slow broker is left to [`Self::deadline`].
    pub(super) fn answer_time(&self) -> Duration {
        self.answer_times().into_values().min().unwrap_or_default()
    }

    /// Whether each answer that a poll waits for delays the lags noticeably.
    pub(super) fn are_answers_slow(&self) -> bool {
        self.answer_time() > SLOW_ANSWER
    }

    /// The time on the network for something that may have to connect and log in first.
    pub(super) fn time_to_connect(&self) -> Duration {
        self.round_trip() * ROUND_TRIPS_TO_CONNECT
    }

    /// The calls of this poll that are in flight. A poll does not wait for a call that an earlier poll gave up on.
    pub(super) fn of_this_poll(&self) -> impl Iterator<Item = &Call> {
        self.in_flight.iter().filter(|(_, flight)| flight.poll == self.poll).map(|(call, _)| call)
    }

    /// Until when the poll waits for the `wanted` calls. It does not wait at all for one that came too late the last
    /// time: that would only make the facts of the other brokers older.
    pub(super) fn deadline(&self, wanted: impl Fn(&Call) -> bool) -> Option<Instant> {
        let deadlines = self.of_this_poll().filter(|call| wanted(call)).filter_map(|call| {
            let usual = self.slow_after(call);
            let patience = match self.timings.get(call) {
                // An earlier call of the first poll may have included the login, so its time says little.
                _ if self.poll == 1 => usual.max(FIRST_PATIENCE) + self.time_to_connect(),
                None => usual + self.time_to_connect(),
                Some(last) => {
                    Some(usual + self.round_trip() * ROUND_TRIPS).filter(|patience| last.took <= *patience)?
                }
            };
            Some(self.in_flight[call].since + patience)
        });
        deadlines.max()
    }

    /// The calls that were slow lately, or are now. A call that failed is not slow: it has a problem of its own.
    pub(super) fn slow(&self) -> impl Iterator<Item = SlowCall<'_>> {
        let recent = self
            .timings
            .iter()
            .filter(|(call, last)| !self.is_in_flight(call) && last.ended.elapsed() < TIMING_LIFETIME);
        self.in_flight.keys().chain(recent.map(|(call, _)| call)).filter_map(|call| {
            let (last, limit) = (self.timings.get(call), self.slow_after(call));
            let took = last.map_or(Duration::ZERO, |last| last.took);
            let waited = self.in_flight.get(call).map_or(Duration::ZERO, |flight| flight.since.elapsed());
            let is_repeated = took > limit && (waited > limit || last.is_some_and(|last| last.was_slow));
            let slow = SlowCall { call, takes: took.max(waited), is_waiting: waited > took, is_repeated };
            (slow.takes > limit && last.is_none_or(|last| !last.is_lost)).then_some(slow)
        })
    }
}

/// Awaits an answer. Also returns how long that took while the process ran: a pause counts as one second at most.
pub(super) async fn timed<T>(answer: impl Future<Output = T>) -> (T, Duration) {
    const TICK: Duration = Duration::from_secs(1);
    let (mut answer, mut took) = (std::pin::pin!(answer), Duration::ZERO);
    loop {
        let began = Instant::now();
        let answered = tokio::time::timeout(TICK, &mut answer).await;
        took += began.elapsed().min(TICK);
        if let Ok(answer) = answered {
            return (answer, took);
        }
    }
}
