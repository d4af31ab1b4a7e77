//! The faults of the whole cluster. Its groups carry their causes, and the view shows what Metadata says about replicas.

use std::sync::Arc;
use std::time::Duration;

use super::View;
use crate::diagnosis::cause::shared_cause::{Fault, ReplicaFault, SharedCause};
use crate::model::{Problem, ReplicaProblem};

/// How long lagtop gives no advice after its address starts leading to another cluster. Offsets from the old cluster,
/// and consumers that have not moved yet, would look like faults.
const ADVICE_PAUSE_AFTER_CLUSTER_SWITCH: Duration = Duration::from_secs(600);

impl View {
    /// The faults that affect several groups or the whole cluster, the most serious first.
    pub(crate) fn shared_causes(&self) -> Vec<Arc<SharedCause>> {
        let mut causes: Vec<Arc<SharedCause>> = Vec::new();
        for cause in self.groups.iter().filter_map(|group| group.shared_cause()) {
            if !causes.iter().any(|tracked| Arc::ptr_eq(tracked, cause) || cause.is_same_fault_as(tracked)) {
                causes.push(Arc::clone(cause));
            }
        }
        let has_replicas = causes.iter().any(|cause| matches!(cause.fault, Fault::Replicas(_)));
        let replicas = (!has_replicas).then(|| self.replica_fault()).filter(ReplicaFault::is_worth_reporting);
        let switched = if self.has_just_switched_cluster() { self.switched.as_ref() } else { None };
        let another = switched.map(|switch| Fault::AnotherCluster { from: switch.from.clone(), to: switch.to.clone() });
        causes.extend(
            replicas
                .map(Fault::Replicas)
                .into_iter()
                .chain(another)
                .map(SharedCause::without_affected_groups)
                .map(Arc::new),
        );
        causes.sort_by_key(|cause| {
            (cause.affected_group_count == 0, !cause.is_broker_fault(), std::cmp::Reverse(cause.affected_group_count))
        });
        causes
    }

    pub(crate) fn has_just_switched_cluster(&self) -> bool {
        self.switched.as_ref().is_some_and(|switched| self.now.since(switched.at) < ADVICE_PAUSE_AFTER_CLUSTER_SWITCH)
    }

    pub(crate) fn replica_fault(&self) -> ReplicaFault {
        ReplicaFault {
            down_broker_ids: self.offline_brokers_with_replicas().into_iter().collect(),
            out_of_sync_broker_ids: self
                .out_of_sync_brokers()
                .filter(|id| self.cluster.nodes.contains_key(id))
                .collect(),
            topics_under_min_isr: self.problems.iter().filter_map(Problem::starved_topic).cloned().collect(),
            offsets_topic_meets_min_isr: self
                .scopes_with_replica_problem(ReplicaProblem::SpareOutOfSync)
                .next()
                .is_some(),
            ..ReplicaFault::default()
        }
    }
}
