//! What the metadata of a view says about brokers that are down and replicas that are out of sync.

use std::collections::BTreeSet;

use super::View;
use crate::model::{ReplicaProblem, Scope};

impl View {
    /// The brokers that have replicas of the groups' topics or of `__consumer_offsets`, and are not in the cluster.
    pub(crate) fn offline_brokers_with_replicas(&self) -> BTreeSet<i32> {
        // The rack of a broker that is down is never certain.
        let replicas =
            self.topics.values().flat_map(|topic| topic.last_seen.iter().chain(&topic.unknown).chain(&topic.inferred));
        let is_down = |id: &i32| !self.cluster.nodes.is_empty() && !self.cluster.nodes.contains_key(id);
        replicas.copied().chain(self.out_of_sync_brokers()).filter(is_down).collect()
    }

    pub(crate) fn out_of_sync_brokers(&self) -> impl Iterator<Item = i32> {
        let kinds = [ReplicaProblem::OutOfSync, ReplicaProblem::SpareOutOfSync];
        kinds.into_iter().flat_map(|kind| self.scopes_with_replica_problem(kind)).filter_map(|scope| match scope {
            Scope::Broker(id) => Some(*id),
            _ => None,
        })
    }

    pub(crate) fn scopes_with_replica_problem(&self, kind: ReplicaProblem) -> impl Iterator<Item = &Scope> {
        self.problems
            .iter()
            .filter(move |problem| ReplicaProblem::of(&problem.missing) == Some(kind))
            .map(|problem| &problem.scope)
    }
}
