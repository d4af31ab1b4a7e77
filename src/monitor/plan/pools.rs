//! Members with the same subscription are a pool. A Spring application has one for each listener and each retry topic,
//! all in one group. A new member helps only the pool that it joins.

use std::collections::BTreeMap;
use std::time::Duration;

use super::Basis;
use crate::assign::{Assignor, GroupInput, TopicPartition, what_if};
use crate::health::Drain;
use crate::health::tuning::HOT;
use crate::model::Name;
use crate::model::figures::and_more;

/// A pool that is behind, and the members that it gets.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PoolGrowth {
    pub topics: Vec<Name>,
    pub members: usize,
    pub more_members: usize,
    pub partitions: usize,
    subscription: Vec<u32>,
    /// The records per second that it must read to be in time.
    demand: f64,
}

impl PoolGrowth {
    pub(crate) fn target(&self) -> usize {
        self.members + self.more_members
    }

    /// Its topics, such as `orders and 2 more`.
    pub(crate) fn label(&self) -> String {
        self.topics.first().map(|first| format!("{first}{}", and_more(self.topics.len() - 1))).unwrap_or_default()
    }
}

/// The rate at which a partition must be read for its backlog to be gone in time.
pub(super) fn required_rate(input: Option<f64>, backlog: u64, within: Duration) -> f64 {
    input.unwrap_or(0.0) + backlog as f64 / within.as_secs_f64().max(1.0)
}

impl Basis {
    fn demand(&self, tp: TopicPartition, within: Duration) -> f64 {
        required_rate(self.pace.written(tp), self.pace.backlog(tp), within)
    }

    /// Whether the busiest partition with a backlog stands out in its topic. Then only the members that separate it help.
    pub(crate) fn has_busy_partitions(&self, within: Duration) -> bool {
        let demand = |tp| self.demand(tp, within);
        let owned = self.input.members.iter().flat_map(|member| member.owned.iter().copied());
        let behind = owned.filter(|tp| self.pace.backlog(*tp) > 0);
        let Some(busiest) = behind.max_by(|a, b| demand(*a).total_cmp(&demand(*b))) else { return false };
        let partitions = self.input.topics[busiest.topic as usize].count();
        let total: f64 = (0..partitions).map(|partition| demand(TopicPartition { partition, ..busiest })).sum();
        demand(busiest) * f64::from(partitions) > HOT * total
    }

    /// The pools that will be late, or else those with a backlog. Empty if the whole group is one pool.
    pub(crate) fn pools_behind(&self, within: Duration) -> Vec<PoolGrowth> {
        if !self.input.has_several_pools() {
            return Vec::new();
        }
        let mut pools: BTreeMap<Vec<u32>, Vec<usize>> = BTreeMap::new();
        for (index, member) in self.input.members.iter().enumerate() {
            pools.entry(member.pool()).or_default().push(index);
        }
        let forecasts = self.pace.forecast(&self.input, &self.current(), 0).members;
        let is_late = |member: usize| match forecasts[member].drain {
            Drain::In(time) => time > within,
            drain => drain == Drain::Never,
        };
        let has_backlog = |member: usize| self.input.members[member].owned.iter().any(|tp| self.pace.backlog(*tp) > 0);
        let is_any_late = (0..forecasts.len()).any(is_late);
        let is_behind = |member: &usize| if is_any_late { is_late(*member) } else { has_backlog(*member) };
        pools.retain(|_, members| members.iter().any(is_behind));
        let pool = |(subscription, members): (Vec<u32>, Vec<usize>)| {
            let topics = subscription.iter().map(|topic| &self.input.topics[*topic as usize]);
            let owned = members.iter().flat_map(|member| &self.input.members[*member].owned);
            PoolGrowth {
                topics: topics.clone().map(|topic| topic.name.clone()).collect(),
                members: members.len(),
                more_members: 0,
                partitions: topics.map(|topic| topic.count() as usize).sum(),
                demand: owned.map(|tp| self.demand(*tp, within)).sum(),
                subscription,
            }
        };
        pools.into_iter().map(pool).collect()
    }

    /// Deals new members to the pools that are behind, each to the one whose members then have the most to read.
    pub(super) fn grow_pools(&self, more_members: usize, within: Duration) -> Vec<PoolGrowth> {
        let mut pools = if more_members > 0 { self.pools_behind(within) } else { Vec::new() };
        // A pool with a member for each partition has no use for another.
        let need =
            |pool: &PoolGrowth| if pool.target() < pool.partitions { pool.demand / pool.target() as f64 } else { 0.0 };
        for _ in 0..more_members {
            let Some(neediest) = pools.iter_mut().max_by(|a, b| need(a).total_cmp(&need(b))) else { break };
            neediest.more_members += 1;
        }
        pools.retain(|pool| pool.more_members > 0);
        pools
    }

    /// Adds members to `group`, which is this group after other changes. Without a pool that is behind, they get the most
    /// common subscription.
    pub(super) fn with_more_members(&self, group: &GroupInput, count: usize, within: Duration) -> GroupInput {
        let mut grown = what_if::with_more_members(group, count);
        let pools = self.grow_pools(count, within);
        let subscriptions = pools.iter().flat_map(|pool| std::iter::repeat_n(&pool.subscription, pool.more_members));
        for (member, subscription) in grown.members[group.members.len()..].iter_mut().zip(subscriptions) {
            member.topics.clone_from(subscription);
        }
        grown
    }

    /// The size of the group beyond which a new member would get no partition that matters.
    pub(super) fn most_members(&self, assignor: Assignor, within: Duration) -> usize {
        let Some(first) = self.input.members.first() else { return 0 };
        if self.input.has_several_pools() {
            let room = self.pools_behind(within).into_iter().map(|pool| pool.partitions.saturating_sub(pool.members));
            return self.input.members.len() + room.sum::<usize>();
        }
        let sizes = first.topics.iter().map(|topic| self.input.topics[*topic as usize].count() as usize);
        // Range deals each topic by itself.
        if assignor.is_range() { sizes.max().unwrap_or(0) } else { sizes.sum() }
    }
}
