//! The calls to Kafka: which are in flight, which are due, and what they answer.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::task::{Id, JoinError, JoinSet};

use super::group_table::GroupResponse;
use super::schedule;
use crate::collector::log_state::start::Plan;
use crate::kafka::{
    CallError, ClusterClient, ClusterMetadata, GroupList, Limits, Log, OffsetSpec, Probed, ResourceConfigs, TopicAnswer,
};
use crate::model::{At, Name, NoPast, Wall};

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
    /// The coordinators of groups that are new or have failed.
    Coordinators,
    /// Descriptions and offsets of one coordinator's groups.
    Groups(Option<i32>),
    /// ListOffsets at one leader.
    Offsets(i32, OffsetSpec),
    /// ListOffsets by time at one leader.
    Past(i32),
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
    Coordinators(Vec<(Name, Result<Option<i32>, CallError>)>),
    Groups(Vec<(Name, GroupResponse)>),
    Offsets(LeaderOffsets),
    /// What one leader said about the past of its logs.
    Past(i32, Result<PastEnds, CallError>),
    Probe(Result<Probed, Name>),
    Standstill(Probed),
    LogStart(Log, Result<LogStart, CallError>),
    LogOffsets(Log, OffsetSpec, Vec<LogOffset>),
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

pub(super) type Reply = (Call, Answer);

/// All calls, made through one client.
pub(super) struct Calls {
    client: Arc<dyn ClusterClient>,
    running: JoinSet<Reply>,
    in_flight: BTreeMap<Call, Id>,
    /// When each call was last made.
    asked: BTreeMap<Call, Instant>,
    /// Calls that failed the last time. They are due again soon.
    failed: BTreeSet<Call>,
    poll_began: Instant,
}

impl Calls {
    pub(super) fn new(client: Arc<dyn ClusterClient>) -> Self {
        Self {
            client,
            running: JoinSet::new(),
            in_flight: BTreeMap::new(),
            asked: BTreeMap::new(),
            failed: BTreeSet::new(),
            poll_began: Instant::now(),
        }
    }

    pub(super) fn begin_poll(&mut self) {
        self.poll_began = Instant::now();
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
        self.failed.remove(&call);
        self.asked.insert(call.clone(), Instant::now());
        let answer = request(Arc::clone(&self.client));
        let of = call.clone();
        let task = self.running.spawn(async move { (of, answer.await) });
        self.in_flight.insert(call, task.id());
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
            self.in_flight.retain(|_, task| *task != error.id());
        };
        ended.map_err(panicked).ok()
    }

    /// Marks a call as answered, so that it may be made again.
    pub(super) fn done(&mut self, call: &Call) {
        self.in_flight.remove(call);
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

    /// Whether any of the `wanted` calls is in flight.
    pub(super) fn any_in_flight(&self, wanted: impl Fn(&Call) -> bool) -> bool {
        self.in_flight.keys().any(wanted)
    }

    /// Whether this poll made the call. A poll does not wait again for a call that an earlier poll gave up on.
    pub(super) fn is_of_this_poll(&self, call: &Call) -> bool {
        self.asked.get(call).is_some_and(|at| *at >= self.poll_began)
    }
}
