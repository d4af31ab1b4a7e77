//! Members with the same subscription are a pool. A Spring application has one for each listener and each retry topic,
//! all in one group. A new member helps only the pool that it joins, and each pool has a speed of its own. So a
//! stuck record or a silent member in one pool leaves the options of the others.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::assign::{Assignor, GroupInput, TopicPartition, what_if};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::evidence::drain_time::drains_within;
use crate::diagnosis::forecast::Basis;
use crate::diagnosis::plan::solver::Solver;
use crate::diagnosis::tuning::HOT_PARTITION_INPUT_FACTOR;
use crate::model::Name;
use crate::model::figures::{and_more, plural};

/// The label of a scale-out option names at most this many subscriptions. With more, it gives only their number.
const MAX_SUBSCRIPTIONS_NAMED_IN_LABEL: usize = 2;

/// How many members to add to one lagging subscription (the members that read the same topics). Stored in saved plans.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct SubscriptionScaleOut {
    pub topics: Vec<Name>,
    pub members: usize,
    pub more_members: usize,
    pub partitions: usize,
    subscription: Vec<u32>,
}

/// The members that share one subscription, and their partitions, before any member is added.
pub(super) struct SubscriptionMembers {
    /// The indexes of these members within the group.
    pub member_indexes: Vec<usize>,
    /// The partitions that these members own now, except hot ones, which no member can drain in time.
    pub partitions_except_hot: Vec<TopicPartition>,
    pub has_hot_partition: bool,
    /// Some partition is much busier than the others, so it matters which partitions share a member.
    pub has_skewed_partition_load: bool,
    /// The capacity of the fastest of these members in records per second, or `None` if unknown. No new member is
    /// assumed to be faster.
    pub fastest_member_capacity: Option<f64>,
    empty_scale_out: SubscriptionScaleOut,
}

impl SubscriptionScaleOut {
    /// The number of members with this subscription after the new ones have joined.
    pub(crate) fn target_member_count(&self) -> usize {
        self.members + self.more_members
    }

    /// Names the subscription by its topics, such as `orders and 2 more`.
    pub(crate) fn topics_label(&self) -> String {
        self.topics.first().map_or_default(|first| format!("{first}{}", and_more(self.topics.len() - 1)))
    }

    /// Describes the scale-out, such as `from 6 to 12 members for rebates`.
    pub(crate) fn describe_scale_out(&self) -> String {
        format!("from {} to {} members for {}", self.members, self.target_member_count(), self.topics_label())
    }

    /// Whether the subscriptions in `pools` are few enough for a label to name each of them.
    pub(crate) fn are_few_enough_to_name(pools: &[Self]) -> bool {
        pools.len() <= MAX_SUBSCRIPTIONS_NAMED_IN_LABEL
    }

    /// Describes the member count of each subscription, such as `3 members for orders, 12 for refunds` or
    /// `24 members in each of 5 pools`. `count` returns the number to show for a subscription.
    pub(crate) fn describe_member_counts(pools: &[Self], count: fn(&Self) -> usize) -> Option<String> {
        let (first, others) = pools.split_first()?;
        let members = plural(count(first), "member");
        Some(if Self::are_few_enough_to_name(pools) {
            let others = others.iter().map(|pool| format!(", {} for {}", count(pool), pool.topics_label()));
            others.fold(format!("{members} for {}", first.topics_label()), |all, next| all + &next)
        } else if others.iter().all(|pool| count(pool) == count(first)) {
            format!("{members} in each of {} pools", pools.len())
        } else {
            format!("{} members in {} pools", pools.iter().map(count).sum::<usize>(), pools.len())
        })
    }

    /// Whether the member count and topic indexes are valid for `group`. Values from a saved plan file need this check.
    pub(in crate::diagnosis::plan) fn is_valid_for(&self, group: &GroupInput) -> bool {
        self.members <= group.members.len()
            && self.subscription.iter().all(|topic| (*topic as usize) < group.topics.len())
    }
}

impl SubscriptionMembers {
    pub(super) fn scale_out_to(&self, members: usize) -> SubscriptionScaleOut {
        SubscriptionScaleOut {
            more_members: members.saturating_sub(self.member_indexes.len()),
            ..self.empty_scale_out.clone()
        }
    }

    /// The member count beyond which a new member with this subscription would get no partition.
    pub(super) fn max_useful_members(&self, group: &GroupInput, assignor: Assignor) -> usize {
        // Range assigns each topic separately, so the largest topic sets the limit.
        if !assignor.is_range() {
            return self.empty_scale_out.partitions;
        }
        self.empty_scale_out
            .subscription
            .iter()
            .map(|topic| group.topics[*topic as usize].count() as usize)
            .max()
            .unwrap_or(0)
    }
}

/// The records per second at which a partition must be read to clear its backlog in the time `within`. `input` is the
/// partition's produce rate.
pub(in crate::diagnosis::plan) fn consume_rate_to_drain_within(
    input: Option<f64>,
    backlog: u64,
    within: Duration,
) -> f64 {
    input.unwrap_or(0.0) + backlog as f64 / within.as_secs_f64().max(1.0)
}

impl Basis {
    /// Whether the busiest partition with a backlog needs over 1.5 times the mean rate of its topic. More members then
    /// help only if they separate that partition from others.
    pub(crate) fn has_skewed_partition_load(&self, within: Duration) -> bool {
        let demand = |tp| consume_rate_to_drain_within(self.pace.written(tp), self.pace.backlog(tp), within);
        let owned = self.input.members.iter().flat_map(|member| member.owned.iter().copied());
        let behind = owned.filter(|tp| self.pace.backlog(*tp) > 0);
        let Some(busiest) = behind.max_by(|a, b| demand(*a).total_cmp(&demand(*b))) else { return false };
        let partitions = self.input.topics[busiest.topic as usize].count();
        let total: f64 = (0..partitions).map(|partition| demand(TopicPartition { partition, ..busiest })).sum();
        demand(busiest) * f64::from(partitions) > HOT_PARTITION_INPUT_FACTOR * total
    }

    /// The subscriptions whose members are behind, each with 0 members to add. Empty if all members have the same
    /// subscription.
    pub(crate) fn lagging_subscriptions(&self, within: Duration) -> Vec<SubscriptionScaleOut> {
        if !self.input.has_several_pools() {
            return Vec::new();
        }
        Solver::new(self, None)
            .with_drain_time_target(within)
            .lagging_subscriptions()
            .into_iter()
            .map(|pool| pool.empty_scale_out)
            .collect()
    }
}

impl Solver<'_> {
    /// Groups the members by subscription, and returns the subscriptions that are candidates for a scale-out. These are
    /// the late ones that more members could help, or else all late ones, or else those with a backlog.
    pub(super) fn lagging_subscriptions(&self) -> Vec<SubscriptionMembers> {
        let group = &self.basis.input;
        let capacities: Vec<Option<f64>> = self.cost_weighted_rates.member_capacities(group).collect();
        let mut pools: BTreeMap<Vec<u32>, Vec<usize>> = BTreeMap::new();
        if group.has_several_pools() {
            for (index, member) in group.members.iter().enumerate() {
                pools.entry(member.pool()).or_default().push(index);
            }
            let is_behind = self.which_members_are_behind();
            pools.retain(|_, members| members.iter().any(|member| is_behind[*member]));
        } else if let Some(first) = group.members.first() {
            pools.insert(first.pool(), (0..group.members.len()).collect());
        }
        let pool = |(subscription, members): (Vec<u32>, Vec<usize>)| {
            let topics = subscription.iter().map(|topic| &group.topics[*topic as usize]);
            let owned = members.iter().flat_map(|member| group.members[*member].owned.iter().copied());
            let (hot, curable): (Vec<_>, _) = owned.partition(|partition| self.is_hot(*partition));
            let rates = curable.iter().map(|tp| {
                consume_rate_to_drain_within(
                    self.cost_weighted_rates.written(*tp),
                    self.cost_weighted_rates.backlog(*tp),
                    self.drain_within,
                )
            });
            let stands_out = rates.clone().fold(0.0, f64::max) * curable.len() as f64
                > HOT_PARTITION_INPUT_FACTOR * rates.sum::<f64>();
            SubscriptionMembers {
                has_skewed_partition_load: stands_out || !hot.is_empty(),
                partitions_except_hot: curable,
                has_hot_partition: !hot.is_empty(),
                fastest_member_capacity: members.iter().filter_map(|member| capacities[*member]).reduce(f64::max),
                empty_scale_out: SubscriptionScaleOut {
                    topics: topics.clone().map(|topic| topic.name.clone()).collect(),
                    members: members.len(),
                    more_members: 0,
                    partitions: topics.map(|topic| topic.count() as usize).sum(),
                    subscription,
                },
                member_indexes: members,
            }
        };
        pools.into_iter().map(pool).collect()
    }

    /// For each member, whether it is late in a way that a reassignment could fix. If no member is, this marks all late
    /// members, and if none is late, those with a backlog.
    fn which_members_are_behind(&self) -> Vec<bool> {
        let now = self.current_solution();
        let is_late =
            |drain: Drain| matches!(drain, Drain::In(_) | Drain::Never) && !drains_within(drain, self.drain_within);
        let can_be_helped: Vec<bool> = self.member_drains_except_hot_partitions(&now).map(is_late).collect();
        if can_be_helped.contains(&true) {
            return can_be_helped;
        }
        let are_late: Vec<bool> = now.forecast.members.iter().map(|member| is_late(member.drain)).collect();
        if are_late.contains(&true) {
            return are_late;
        }
        now.assignment
            .members
            .iter()
            .map(|owned| owned.iter().any(|tp| self.cost_weighted_rates.backlog(*tp) > 0))
            .collect()
    }

    /// Distributes the new members of a what-if question over the lagging subscriptions, each to the one that is then
    /// the most loaded. Empty if all members have the same subscription.
    pub(in crate::diagnosis::plan) fn distribute_new_members(&self, more_members: usize) -> Vec<SubscriptionScaleOut> {
        if more_members == 0 || !self.basis.input.has_several_pools() {
            return Vec::new();
        }
        let with_work = |pool: SubscriptionMembers| {
            let rate = |tp: &TopicPartition| {
                consume_rate_to_drain_within(
                    self.cost_weighted_rates.written(*tp),
                    self.cost_weighted_rates.backlog(*tp),
                    self.drain_within,
                )
            };
            // The work is measured in members. Without rates, every member counts as equally fast.
            let work = pool.partitions_except_hot.iter().map(rate).sum::<f64>()
                / pool.fastest_member_capacity.unwrap_or(1.0).max(f64::EPSILON);
            (pool.empty_scale_out, work + f64::from(u8::from(pool.has_hot_partition)))
        };
        let mut pools: Vec<(SubscriptionScaleOut, f64)> =
            self.lagging_subscriptions().into_iter().map(with_work).collect();
        // A pool with a member for each partition has no use for another.
        let load = |(pool, work): &(SubscriptionScaleOut, f64)| {
            if pool.target_member_count() < pool.partitions { work / pool.target_member_count() as f64 } else { 0.0 }
        };
        for _ in 0..more_members {
            let Some((busiest, _)) = pools.iter_mut().max_by(|a, b| load(a).total_cmp(&load(b))) else { break };
            busiest.more_members += 1;
        }
        pools.into_iter().map(|(pool, _)| pool).filter(|pool| pool.more_members > 0).collect()
    }
}

/// Returns `group` with `count` new members. `pools` says how many get each subscription, and any others get the most
/// common subscription.
pub(in crate::diagnosis::plan) fn with_more_members(
    group: &GroupInput,
    count: usize,
    pools: &[SubscriptionScaleOut],
) -> GroupInput {
    let mut grown = what_if::with_more_members(group, count);
    let subscriptions = pools.iter().flat_map(|pool| std::iter::repeat_n(&pool.subscription, pool.more_members));
    for (member, subscription) in grown.members[group.members.len()..].iter_mut().zip(subscriptions) {
        member.topics.clone_from(subscription);
    }
    grown
}
