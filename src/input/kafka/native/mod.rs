//! lagtop's own client. It batches requests by coordinator and leader, and pipelines them.
//!
//! From the socket up: `pipeline` shares one connection, `link` opens and runs it, `broker` has those to one broker,
//! `pool` picks the broker, and `coordinators` routes groups. The other files each hold one kind of request.

mod batch;
mod broker;
mod configs;
mod coordinators;
mod describe;
mod description;
mod group_offsets;
mod link;
mod log_offsets;
mod metadata;
mod pipeline;
mod pool;
mod quotas;
mod timing;
mod twins;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

pub(super) use timing::BASE_TIMEOUT;

use foldhash::HashMap;

use super::{
    Batch, ClientErrors, ClusterClient, ClusterMetadata, CommittedOffset, ConnectError, GroupList, Limits, OffsetSpec,
    Offsets, Properties, Refusals, Resource, ResourceConfigs, ShareOffset, Single, Timed, TimedRecord, lock,
};
use crate::model::{FlatGroup, GroupKind, Name};
use broker::Broker;
use coordinators::Coordinators;
use describe::Descriptions;
use pool::Pool;
use twins::Twins;

pub(super) struct NativeClient {
    pool: Pool,
    coordinators: Coordinators,
    descriptions: Descriptions,
    twins: Twins,
}

impl NativeClient {
    pub(super) fn new(properties: Properties<'_>) -> Result<Self, ConnectError> {
        let pool = Pool::new(link::Context::new(properties)?);
        Ok(Self {
            pool,
            coordinators: Coordinators::default(),
            descriptions: Descriptions::default(),
            twins: Twins::new(properties)?,
        })
    }
}

impl ClusterClient for NativeClient {
    fn metadata<'a>(&'a self, topics: Option<&'a [Name]>) -> Single<'a, ClusterMetadata> {
        Box::pin(self.pool.metadata(topics))
    }

    fn list_groups(&self) -> Single<'_, GroupList> {
        Box::pin(async {
            let list = self.coordinators.list_groups(&self.pool, &self.twins).await?;
            self.descriptions.retain(|group| self.coordinators.knows(group));
            Ok(list)
        })
    }

    fn coordinators<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Option<i32>> {
        Box::pin(async {
            self.coordinators.find(&self.pool, groups).await.into_iter().map(|id| id.map(Some)).collect()
        })
    }

    fn describe_groups<'a>(&'a self, groups: &'a [(Name, GroupKind)]) -> Batch<'a, Arc<FlatGroup>> {
        let names: Vec<Name> = groups.iter().map(|(group, _)| group.clone()).collect();
        let hints: HashMap<_, _> = groups.iter().map(|(group, kind)| (group, kind)).collect();
        Box::pin(async move {
            let describe = |connection, broker, groups| self.descriptions.describe(connection, broker, groups, &hints);
            self.coordinators.route(&self.pool, &names, describe).await
        })
    }

    fn committed_offsets<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Offsets<CommittedOffset>> {
        let fetch = |connection, _, groups| group_offsets::committed(connection, groups);
        Box::pin(self.coordinators.route(&self.pool, groups, fetch))
    }

    fn share_offsets<'a>(&'a self, groups: &'a [Name]) -> Batch<'a, Offsets<ShareOffset>> {
        let fetch = |connection, _, groups| group_offsets::of_share_groups(connection, groups);
        Box::pin(self.coordinators.route(&self.pool, groups, fetch))
    }

    fn list_offsets<'a>(&'a self, leader: i32, partitions: &'a [(Name, i32)], spec: OffsetSpec) -> Batch<'a, i64> {
        Box::pin(log_offsets::list(&self.pool, leader, partitions, spec))
    }

    fn local_log_starts<'a>(&'a self, leader: i32, partitions: &'a [(Name, i32)]) -> Batch<'a, i64> {
        Box::pin(log_offsets::local_starts(&self.pool, leader, partitions))
    }

    fn are_tiered<'a>(&'a self, leader: i32, partitions: &'a [(Name, i32)]) -> Batch<'a, bool> {
        Box::pin(log_offsets::are_tiered(&self.pool, leader, partitions))
    }

    fn find_records<'a>(&'a self, leader: i32, wanted: &'a [((Name, i32), Timed)]) -> Batch<'a, Option<TimedRecord>> {
        Box::pin(log_offsets::find(&self.pool, leader, wanted))
    }

    fn describe_configs<'a>(&'a self, wanted: &'a [(Resource, &'a [&'a str])]) -> Single<'a, ResourceConfigs> {
        Box::pin(configs::describe(&self.pool, wanted))
    }

    fn fetch_quotas(&self) -> Single<'_, Vec<crate::model::FetchQuota>> {
        Box::pin(quotas::describe(&self.pool))
    }

    fn cluster_id(&self) -> Option<Name> {
        lock(&self.pool.context.directory).cluster_id.clone()
    }

    fn errors(&self) -> &ClientErrors {
        &self.pool.context.errors
    }

    fn limits(&self) -> Limits {
        self.pool.limits()
    }

    fn throttles(&self) -> BTreeMap<i32, Duration> {
        self.pool.by_broker(Broker::throttle)
    }

    fn refusals(&self) -> Refusals {
        let limited = self.pool.by_broker(|broker| broker.limits_connections().then_some(()));
        let login = self.pool.context.admission.refused_login().map(|failure| failure.obstacle);
        Refusals { connections: limited.into_keys().collect(), login }
    }

    fn answer_times(&self) -> BTreeMap<i32, Duration> {
        self.pool.by_broker(Broker::answer_time)
    }
}
