//! [`ClusterClient`]: the read-only requests of a poll, whichever client sends them.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;

use super::connecting::client_errors::ClientErrors;
use super::connecting::obstacle::Obstacle;
use super::error::CallError;
use super::librdkafka::configs::{Resource, ResourceConfigs};
use super::librdkafka::groups::GroupList;
use super::librdkafka::log_offsets::{OffsetSpec, Timed, TimedRecord};
use super::librdkafka::topics::TopicAnswer;
use crate::model::{Broker, FlatGroup, GroupKind, Name};

/// A broker whose answers usually take longer than this is busy or distant. It is then worth more connections and more
/// requests to save round trips. A broker in the same data centre needs a few milliseconds.
pub(crate) const SLOW_ANSWER: Duration = Duration::from_millis(80);

/// A call with one result.
pub(crate) type Single<'a, T> = BoxFuture<'a, Result<T, CallError>>;

/// A call with one result for each item asked for, in the same order. Each item fails alone.
pub(crate) type Batch<'a, T> = BoxFuture<'a, Vec<Result<T, CallError>>>;

/// A read-only connection to a cluster.
///
/// Calls take any number of distinct items and may run at the same time. Each has its own deadline and may be dropped early.
/// A call about groups ends with its slowest coordinator: to keep coordinators independent, split the groups by
/// [`Self::coordinators`] first.
pub(crate) trait ClusterClient: Send + Sync {
    /// The brokers and these topics, or all visible topics for `None`. Never creates a topic.
    fn metadata<'a>(&'a self, topics: Option<&'a [Name]>) -> Single<'a, ClusterMetadata>;

    /// The groups of all kinds on all brokers. Fails only if no broker answers.
    fn list_groups(&self) -> Single<'_, GroupList>;

    /// The broker id of each group's coordinator, or `None` if the client does not reveal it.
    ///
    /// Listed groups cost no request. Any call about another group sends FindCoordinator, which makes a broker create
    /// `__consumer_offsets` if the cluster has never had a group.
    fn coordinators<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Option<i32>>;

    /// The kind, state and members (sorted by id) of each group. The given kind is a hint and may be unknown or
    /// outdated. A group that does not exist has an unknown kind and the state `Dead`.
    ///
    /// The native client returns the same `Arc` for as long as a group's answer does not change.
    fn describe_groups<'a>(&'a self, groups: &'a [(Name, GroupKind)]) -> Batch<'a, Arc<FlatGroup>>;

    /// All committed offsets of each classic, KIP-848 or streams group.
    fn committed_offsets<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Offsets<CommittedOffset>>;

    /// The start offsets and lags of each share group.
    fn share_offsets<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Offsets<ShareOffset>>;

    /// An offset of each of these distinct partitions of one leader. Requests are smallest if they are sorted.
    fn list_offsets<'a>(&'a self, leader: i32, partitions: &'a [(Name, i32)], spec: OffsetSpec) -> Batch<'a, i64>;

    /// The first offset on the leader's own disk (KIP-405). Records below it are in tiered storage.
    fn local_log_starts<'a>(&'a self, leader: i32, partitions: &'a [(Name, i32)]) -> Batch<'a, i64>;

    /// Whether each of these partitions has tiered storage, which needs only DESCRIBE. Before Kafka 4.2, that shows only
    /// once a segment has been copied there.
    fn are_tiered<'a>(&'a self, leader: i32, partitions: &'a [(Name, i32)]) -> Batch<'a, bool>;

    /// Finds a record by timestamp in each of these distinct partitions of one leader. `None` means there is none.
    fn find_records<'a>(&'a self, leader: i32, wanted: &'a [((Name, i32), Timed)]) -> Batch<'a, Option<TimedRecord>>;

    /// The named configuration values of each resource. The request goes to the one broker among the resources.
    fn describe_configs<'a>(&'a self, wanted: &'a [(Resource, &'a [&'a str])]) -> Single<'a, ResourceConfigs>;

    /// The fetch quotas of client ids, and the defaults. librdkafka cannot ask for them.
    fn fetch_quotas(&self) -> Single<'_, Vec<crate::model::FetchQuota>> {
        Box::pin(async { Ok(Vec::new()) })
    }

    /// `cluster.id` as the newest connection or Metadata response reported it. Does not wait.
    fn cluster_id(&self) -> Option<Name>;

    /// Recent connection errors. Those of the native client come with their cause and remedy in `obstacle`.
    fn errors(&self) -> &ClientErrors;

    /// How much and how fast this client can be asked at present.
    fn limits(&self) -> Limits;

    /// The brokers that have throttled this client lately (KIP-219), each with its longest pause.
    fn throttles(&self) -> BTreeMap<i32, Duration> {
        BTreeMap::new()
    }

    /// What the brokers refuse, beside the connections that are open. librdkafka does not tell.
    fn refusals(&self) -> Refusals {
        Refusals::default()
    }

    /// How long each broker usually takes to answer a poll's request, with the network. librdkafka does not tell.
    fn answer_times(&self) -> BTreeMap<i32, Duration> {
        BTreeMap::new()
    }
}

/// The answer of [`ClusterClient::refusals`].
#[derive(Debug, Clone, Default)]
pub(crate) struct Refusals {
    /// The brokers that take no further connection.
    pub connections: Vec<i32>,
    /// Why the last login was refused.
    pub login: Option<Obstacle>,
}

/// What a scheduler must know about a client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Limits {
    /// The measured round trip to the most distant broker; zero until it is known.
    pub round_trip: Duration,
    /// How long a broker may stay silent before a request fails. Opening a connection takes up to eight more round
    /// trips.
    pub request_timeout: Duration,
    /// How many groups a poll should ask for, if the client cannot batch them.
    pub max_groups_per_poll: Option<usize>,
}

/// The answer of [`ClusterClient::metadata`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct ClusterMetadata {
    pub cluster_id: Option<Name>,
    pub controller: Option<i32>,
    /// The brokers that are up, at their advertised addresses.
    pub brokers: BTreeMap<i32, Broker>,
    /// Each topic has its partitions and, if the broker has one, its id.
    pub topics: BTreeMap<Name, TopicAnswer>,
}

/// A group's offsets, sorted by topic and partition. Topics that may not be described are missing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Offsets<P> {
    /// No topic's list is empty.
    pub topics: Vec<(Name, Vec<P>)>,
    /// The partitions whose offset could not be read.
    pub failed: Vec<(Name, i32, CallError)>,
}

impl<P> Default for Offsets<P> {
    fn default() -> Self {
        Self { topics: Vec::new(), failed: Vec::new() }
    }
}

/// A group's commit in one partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CommittedOffset {
    pub partition: i32,
    pub offset: i64,
    pub leader_epoch: Option<i32>,
}

/// A share group's progress in one partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ShareOffset {
    pub partition: i32,
    /// The share-partition start offset, or `None` until a member has read the partition.
    pub start: Option<i64>,
    /// The broker's own count of unfinished records (KIP-1226). Brokers before 4.2 report none.
    pub lag: Option<i64>,
}
