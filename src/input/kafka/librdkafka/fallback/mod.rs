//! [`ClusterClient`] on librdkafka's admin calls, for the logins and properties that the native client lacks.
//!
//! librdkafka asks for one group a request, and knows neither epochs nor share and streams groups.

mod groups;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use futures::future::{join_all, ready};
use tokio::sync::Semaphore;

use crate::input::kafka::cluster_client::{
    Batch, ClusterClient, ClusterMetadata, CommittedOffset, Limits, Offsets, ShareOffset, Single,
};
use crate::input::kafka::error::code;
use crate::input::kafka::native::BASE_TIMEOUT;
use crate::input::kafka::{
    Admin, CallError, Client, ClientErrors, ConnectError, GroupList, Metadata, OffsetSpec, Properties, Resource,
    ResourceConfigs, Timed, TimedRecord, TopicAnswer, lock,
};
use crate::model::{Broker, FlatGroup, GroupKind, Name, Presence, Topic};
use groups::GroupDetails;

const MAX_GROUPS_PER_POLL: usize = 200;
/// If hundreds of calls are made at once, the last ones exceed their deadline.
const CONCURRENT_CALLS_PER_COORDINATOR: usize = 32;
/// librdkafka takes time quadratic in the partitions, topics or resources of a call.
const ITEMS_PER_CALL: usize = 250;

pub(in crate::input::kafka) struct FallbackClient {
    properties: BTreeMap<String, String>,
    errors: ClientErrors,
    handle: Mutex<Handle>,
    details: GroupDetails,
    permits: Mutex<BTreeMap<Option<i32>, Arc<Semaphore>>>,
}

struct Handle {
    client: Client,
    admin: Arc<Admin>,
    /// See [`Client::connect_without_group`].
    can_ask_groups: bool,
}

impl Handle {
    /// A new handle that can ask for groups.
    fn successor(&self, properties: &BTreeMap<String, String>) -> Result<Self, ConnectError> {
        let client = self.client.with_group(properties)?;
        let admin = Arc::new(client.admin(self.admin.timeout()).map_err(ConnectError::client)?);
        Ok(Self { client, admin, can_ask_groups: true })
    }

    /// Closing a client blocks, so it is not left to the last call that still uses it.
    fn close(self) {
        thread::spawn(move || {
            while Arc::strong_count(&self.admin) > 1 {
                thread::sleep(Duration::from_millis(100));
            }
            drop(self);
        });
    }
}

impl FallbackClient {
    pub(in crate::input::kafka) fn new(properties: Properties<'_>) -> Result<Self, ConnectError> {
        let client = Client::connect_without_group(properties.0)?;
        // librdkafka does not reveal the round trip, and a call's time includes opening the connection.
        let handshakes = u32::from(properties.uses_tls()) + u32::from(properties.mechanism().is_some());
        let timeout = properties.request_timeout()?.unwrap_or(BASE_TIMEOUT * (1 + handshakes));
        let admin = Arc::new(client.admin(timeout).map_err(ConnectError::client)?);
        Ok(Self {
            properties: properties.0.clone(),
            errors: client.errors().clone(),
            handle: Mutex::new(Handle { client, admin, can_ask_groups: false }),
            details: GroupDetails::default(),
            permits: Mutex::default(),
        })
    }

    fn admin(&self) -> Arc<Admin> {
        Arc::clone(&lock(&self.handle).admin)
    }

    /// Switches to a client that can ask for groups.
    fn group_admin(&self) -> Result<Arc<Admin>, ConnectError> {
        let mut handle = lock(&self.handle);
        if !handle.can_ask_groups {
            let successor = handle.successor(&self.properties)?;
            std::mem::replace(&mut *handle, successor).close();
        }
        Ok(Arc::clone(&handle.admin))
    }

    /// Switches to a new client if that reaches the cluster. It knows only the bootstrap servers, which may be down.
    async fn reconnect(&self) {
        let successor = lock(&self.handle).successor(&self.properties);
        let mut spare = match successor {
            Ok(successor) => successor,
            Err(error) => return tracing::warn!("cannot replace a client that lost a call: {error}"),
        };
        if spare.admin.metadata().await.is_ok() {
            std::mem::swap(&mut *lock(&self.handle), &mut spare);
        }
        spare.close();
    }

    /// Makes a call about a group once its coordinator has room for it.
    async fn ask_coordinator<T, F>(&self, group: &Name, call: impl FnOnce(Arc<Admin>) -> F) -> Result<T, CallError>
    where
        F: Future<Output = Result<T, CallError>>,
    {
        let create = || Arc::new(Semaphore::new(CONCURRENT_CALLS_PER_COORDINATOR));
        let permits = Arc::clone(lock(&self.permits).entry(self.details.coordinator(group)).or_insert_with(create));
        let _permit = permits.acquire().await;
        call(self.group_admin().map_err(|error| CallError::local(code::TRANSPORT, error.to_string()))?).await
    }
}

/// Plain Metadata, with the racks and topic ids of two calls that need a controller and may fail alone.
async fn metadata(admin: Arc<Admin>, topics: Option<&[Name]>) -> Result<ClusterMetadata, CallError> {
    let Metadata { topics: mut partitions, brokers } = admin.metadata().await?;
    let names: Vec<Name> = topics.map_or_else(|| partitions.keys().cloned().collect(), <[Name]>::to_vec);
    let calls: Vec<_> = names.chunks(ITEMS_PER_CALL).map(|chunk| admin.describe_topics(chunk)).collect();
    let (cluster, described) = tokio::join!(admin.describe_cluster(), join_all(calls));
    let cluster = cluster.unwrap_or_default();
    let mut described: BTreeMap<Name, TopicAnswer> = described.into_iter().flatten().flatten().collect();
    let topics = names.into_iter().map(|name| {
        let answer = match (partitions.remove(&name), described.remove(&name)) {
            (Some(partitions), answer) => {
                let id = if let Some(TopicAnswer::Described(topic)) = answer { topic.id } else { None };
                let (presence, id) = (Presence::Present, id.filter(|id| !id.is_nil()));
                TopicAnswer::Described(Box::new(Topic { presence, id, partitions, ..Topic::default() }))
            }
            (None, answer) => answer.unwrap_or(TopicAnswer::Failed(CallError::Timeout)),
        };
        (name, answer)
    });
    let brokers = brokers.into_iter().map(|(id, (host, port))| {
        (id, cluster.brokers.get(&id).cloned().unwrap_or(Broker { host, port, rack: None, rack_pending: true }))
    });
    let (brokers, topics) = (brokers.collect(), topics.collect());
    Ok(ClusterMetadata { cluster_id: admin.cluster_id(), controller: cluster.controller, brokers, topics })
}

type ByPartition<T> = Result<BTreeMap<(Name, i32), Result<T, CallError>>, CallError>;

/// The result of each partition, from the answers to chunks of [`ITEMS_PER_CALL`].
fn in_order<'a, T: Clone>(
    partitions: impl Iterator<Item = &'a (Name, i32)>,
    answers: &[ByPartition<T>],
) -> Vec<Result<T, CallError>> {
    let result = |(index, partition): (usize, _)| match &answers[index / ITEMS_PER_CALL] {
        Ok(answer) => answer.get(partition).cloned().unwrap_or(Err(CallError::Timeout)),
        Err(error) => Err(error.clone()),
    };
    partitions.enumerate().map(result).collect()
}

fn unsupported<'a, T: Clone + Send + 'a>(count: usize, what: &str) -> Batch<'a, T> {
    Box::pin(ready(vec![Err(CallError::unsupported(format!("librdkafka cannot ask for {what}"))); count]))
}

impl ClusterClient for FallbackClient {
    fn metadata<'a>(&'a self, topics: Option<&'a [Name]>) -> Single<'a, ClusterMetadata> {
        Box::pin(async move {
            let metadata = metadata(self.admin(), topics).await?;
            // Only now is it known that no outage explains the loss.
            if self.admin().take_lost_call() {
                self.reconnect().await;
            }
            Ok(metadata)
        })
    }

    fn list_groups(&self) -> Single<'_, GroupList> {
        Box::pin(self.details.list(self.admin()))
    }

    fn coordinators<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Option<i32>> {
        Box::pin(ready(groups.iter().map(|group| Ok(self.details.coordinator(group))).collect()))
    }

    fn describe_groups<'a>(&'a self, groups: &'a [(Name, GroupKind)]) -> Batch<'a, Arc<FlatGroup>> {
        Box::pin(join_all(
            groups.iter().map(|(group, kind)| {
                self.ask_coordinator(group, move |admin| self.details.describe(admin, group, kind))
            }),
        ))
    }

    fn committed_offsets<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Offsets<CommittedOffset>> {
        let calls = groups.iter().map(|group| self.ask_coordinator(group, move |admin| groups::commits(admin, group)));
        Box::pin(join_all(calls))
    }

    fn share_offsets<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Offsets<ShareOffset>> {
        unsupported(groups.len(), "the offsets of share groups")
    }

    fn list_offsets<'a>(&'a self, _: i32, partitions: &'a [(Name, i32)], spec: OffsetSpec) -> Batch<'a, i64> {
        Box::pin(async move {
            let admin = self.admin();
            let calls: Vec<_> =
                partitions.chunks(ITEMS_PER_CALL).map(|chunk| admin.list_offsets(chunk, spec)).collect();
            let answers = join_all(calls).await;
            in_order(partitions.iter(), &answers)
        })
    }

    fn local_log_starts<'a>(&'a self, _: i32, partitions: &'a [(Name, i32)]) -> Batch<'a, i64> {
        unsupported(partitions.len(), "the local log start")
    }

    fn are_tiered<'a>(&'a self, _: i32, partitions: &'a [(Name, i32)]) -> Batch<'a, bool> {
        unsupported(partitions.len(), "the offsets of tiered storage")
    }

    fn find_records<'a>(&'a self, _: i32, wanted: &'a [((Name, i32), Timed)]) -> Batch<'a, Option<TimedRecord>> {
        Box::pin(async move {
            let admin = self.admin();
            let calls: Vec<_> = wanted.chunks(ITEMS_PER_CALL).map(|chunk| admin.find_records(chunk)).collect();
            let answers = join_all(calls).await;
            in_order(wanted.iter().map(|(partition, _)| partition), &answers)
        })
    }

    fn describe_configs<'a>(&'a self, wanted: &'a [(Resource, &'a [&'a str])]) -> Single<'a, ResourceConfigs> {
        let broker = wanted.iter().find(|(resource, _)| matches!(resource, Resource::Broker(_)));
        Box::pin(async move {
            let mut configs = ResourceConfigs::new();
            for chunk in wanted.chunks(ITEMS_PER_CALL) {
                // Without a broker among its resources, a call would wait for the controller.
                let mut resources = chunk.to_vec();
                resources.extend(broker.filter(|broker| !chunk.contains(broker)).cloned());
                configs.extend(self.admin().describe_configs(&resources).await?);
            }
            Ok(configs)
        })
    }

    fn cluster_id(&self) -> Option<Name> {
        self.admin().cluster_id()
    }

    fn errors(&self) -> &ClientErrors {
        &self.errors
    }

    fn limits(&self) -> Limits {
        Limits {
            round_trip: Duration::ZERO,
            request_timeout: self.admin().timeout(),
            max_groups_per_poll: Some(MAX_GROUPS_PER_POLL),
        }
    }
}
