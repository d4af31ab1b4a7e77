//! Runs the search for shared causes over the groups of a view, and gives each group its cause.

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use crate::diagnosis::cause::shared_cause::search::{ClusterPoll, SharedCauseTracker};
use crate::diagnosis::cause::shared_cause::{BrokerOrHost, CommonFactor, HealthyPeers, symptoms};
use crate::diagnosis::rebalances::GroupEvent;
use crate::diagnosis::rebalances::member_name::host_without_leading_slash;
use crate::diagnosis::view::{GroupView, View};
use crate::model::Name;

/// Returns an event for each cause or outage that began or ended.
pub(super) fn find_and_assign(tracker: &mut SharedCauseTracker, view: &mut View) -> Vec<GroupEvent> {
    let index = |groups: &[Arc<GroupView>], id: &Name| groups.binary_search_by(|group| group.id.cmp(id)).ok();
    let cluster = ClusterPoll {
        now: view.now,
        started: view.started,
        poll_interval: Duration::from_millis(view.progress.interval_ms),
        brokers: &view.cluster.nodes,
        problems: &view.problems,
    };
    let replicas = tracker.begin_search(&cluster, view.replica_fault(), |id| index(&view.groups, id).is_some());
    let peers = HealthyGroups { view, tracker, groups: OnceCell::new(), cached_counts_by_location: Default::default() };
    let found = tracker.search(replicas, &peers, view.now);
    let groups = &mut view.groups;
    tracker.end_search(found, &cluster, |id, cause| {
        if let Some(index) = index(groups, id).filter(|index| groups[*index].shared_cause() != cause) {
            let group = Arc::make_mut(&mut groups[index]);
            group.set_shared_cause(cause.cloned());
            group.drop_derived_views();
        }
    })
}

struct HealthyGroups<'a> {
    view: &'a View,
    tracker: &'a SharedCauseTracker,
    groups: OnceCell<Vec<&'a GroupView>>,
    /// The cached counts of healthy partitions, groups or members for each broker or host, indexed by [`CommonFactor`].
    cached_counts_by_location: [OnceCell<BTreeMap<BrokerOrHost, usize>>; 3],
}

impl<'a> HealthyGroups<'a> {
    fn healthy_groups(&self) -> &[&'a GroupView] {
        let consumes = |group: &&GroupView| symptoms::is_being_consumed(group.rates.consumed, group.time_lag);
        let groups = self.view.groups.iter().map(Arc::as_ref).filter(consumes);
        self.groups.get_or_init(|| groups.filter(|group| !self.tracker.has_symptoms(&group.id)).collect())
    }
}

impl HealthyPeers for HealthyGroups<'_> {
    fn group_count(&self) -> usize {
        self.healthy_groups().len()
    }

    fn counts_by_location(&self, factor: CommonFactor) -> &BTreeMap<BrokerOrHost, usize> {
        self.cached_counts_by_location[factor as usize].get_or_init(|| {
            let mut locations = BTreeMap::new();
            let mut count = |location: BrokerOrHost| *locations.entry(location).or_default() += 1;
            for group in self.healthy_groups() {
                match factor {
                    CommonFactor::Leader => group.partition_leaders().map(BrokerOrHost::Broker).for_each(&mut count),
                    CommonFactor::Coordinator => {
                        group.coordinator.into_iter().map(BrokerOrHost::Broker).for_each(&mut count);
                    }
                    CommonFactor::Host => {
                        let hosts =
                            group.member_summaries().filter_map(|member| host_without_leading_slash(member.named_host));
                        hosts.map(BrokerOrHost::Host).for_each(&mut count);
                    }
                }
            }
            locations
        })
    }
}
