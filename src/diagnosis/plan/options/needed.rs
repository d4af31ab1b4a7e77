//! How many members a group needs for its lag to fall, or to be gone in time. Each pool is sized by its own input and
//! capacity, and a hot partition asks for no more than a member of its own.

use std::time::Duration;

use super::WORTHWHILE_NEW_TO_OLD_DRAIN_RATIO;
use super::pools::{SubscriptionMembers, SubscriptionScaleOut, consume_rate_to_drain_within};
use crate::assign::by_rate::USABLE;
use crate::assign::{Assignor, Protocol, TopicPartition};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::evidence::drain_time::{drains_within, longest_drain};
use crate::diagnosis::forecast::Basis;
use crate::diagnosis::plan::PlannedGroup;
use crate::diagnosis::plan::solver::join_order::assignments_by_join_order;
use crate::diagnosis::plan::solver::{Solution, Solver};
use crate::model::{GroupKind, Name, TopicSet};

/// How many members a group needs under its current assignor.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub(crate) struct Needed {
    /// The fewest members with which the lag falls; `None` if no number of members is enough.
    pub to_fall: Option<usize>,
    /// The fewest members with which the lag is gone within the given time; `None` if no number is enough.
    pub in_time: Option<usize>,
    /// The number of subscribed partitions. Any members beyond this number would be idle.
    pub most: usize,
}

/// How many consecutive member counts are tried before the search takes larger steps. A built-in assignor ignores load,
/// so one more member can make things worse.
const MEMBER_COUNTS_TRIED_ONE_BY_ONE: usize = 16;

/// The goal of a search for a member count: clear the lag within a time, optionally with spare capacity. Hot
/// partitions, which no member can drain in time, are exempt.
#[derive(Clone, Copy)]
struct MemberCountGoal {
    drain_within: Duration,
    needs_headroom: bool,
}

/// The drain time of the members with one subscription, and whether they have spare capacity. Hot partitions, which no
/// member can drain in time, are ignored.
#[derive(Clone, Copy)]
struct SubscriptionForecast {
    drain: Drain,
    has_headroom: bool,
}

/// The result of the search for how many members a group needs under one assignor.
pub(super) struct GroupSizing {
    pub members_needed: Needed,
    /// How many new members each subscription gets. If no number is enough, each is scaled to its largest useful size,
    /// so that the user sees that scaling does not help.
    pub scale_outs_by_subscription: Vec<SubscriptionScaleOut>,
    /// Whether the scale-out clears the lag in time, except in partitions that no member could drain in time.
    pub drains_in_time: bool,
}

/// The search for the fewest members that one subscription needs to reach a goal. It tries
/// [`MEMBER_COUNTS_TRIED_ONE_BY_ONE`] consecutive sizes, then doubles its step until a size is enough, and then
/// bisects.
struct MemberCountSearch {
    goal: MemberCountGoal,
    /// The largest member count that is known to be too small.
    largest_failed_size: usize,
    /// The smallest member count that is known to reach the goal.
    smallest_sufficient_size: Option<usize>,
    last_size_tried_one_by_one: usize,
    step: usize,
    max_size: usize,
}

impl MemberCountSearch {
    /// The member count to try next, or `None` once the search has ended.
    fn next_size(&self) -> Option<usize> {
        match self.smallest_sufficient_size {
            Some(smallest_sufficient_size) => (smallest_sufficient_size > self.largest_failed_size + 1)
                .then(|| usize::midpoint(self.largest_failed_size, smallest_sufficient_size)),
            None => (self.largest_failed_size < self.max_size)
                .then(|| (self.largest_failed_size + self.step).min(self.max_size)),
        }
    }

    fn record(&mut self, size: usize, is_enough: bool) {
        if is_enough {
            self.smallest_sufficient_size = Some(size);
            return;
        }
        self.largest_failed_size = size;
        if size > self.last_size_tried_one_by_one {
            self.step *= 2;
        }
    }

    /// Ends the search with `size` as its result, for a subscription whose member count is already known.
    fn finished_with_size(self, size: usize) -> Self {
        Self { largest_failed_size: size, smallest_sufficient_size: Some(size), ..self }
    }
}

impl MemberCountGoal {
    fn is_met_by(self, forecast: SubscriptionForecast) -> bool {
        drains_within(forecast.drain, self.drain_within) && (forecast.has_headroom || !self.needs_headroom)
    }
}

impl Basis {
    /// How many members the group needs under its current assignor to clear its lag in the time `within`. `None` if the
    /// produce rates or the members' capacities are not known.
    ///
    /// The member counts include spare capacity whenever the number of partitions allows it.
    pub(crate) fn needed(&self, within: Duration) -> Option<Needed> {
        if self.assigns_tasks() {
            // Like range, a task keeps partitions with the same number together.
            let by_range = Self { assignor: Some(Assignor::Range.name().into()), ..self.clone() };
            return by_range.needed(within).filter(|needed| needed.to_fall.is_some());
        }
        let solver = Solver::new(self, None).with_drain_time_target(within);
        Some(solver.search_members_needed(self.current_assignor().unwrap_or_default())?.members_needed)
    }

    /// The number of partitions in all topics that some member subscribes to. Any members beyond that would be idle.
    pub(in crate::diagnosis::plan) fn subscribed_partition_count(&self) -> usize {
        let read = |topic: &u32| self.input.members.iter().any(|member| member.topics.contains(topic));
        let topics = (0..self.input.topics.len() as u32).filter(read);
        topics.map(|topic| self.input.topics[topic as usize].count() as usize).sum()
    }
}

impl PlannedGroup {
    /// Whether some number of members would make the lag fall, if the members are as fast as the errors of their
    /// measured capacities allow. False for a group with partition speed limits, which no capacity lifts.
    pub(crate) fn may_keep_up_with_more_members(&self, within: Duration) -> bool {
        let Some(basis) = self.basis.as_deref().filter(|_| self.partition_speed_limits().is_empty()) else {
            return false;
        };
        let (mut fastest, errors) = (basis.clone(), self.capacity_error_margins());
        for (member, capacity) in &mut fastest.pace.capacity {
            *capacity += errors.get(member).copied().unwrap_or(0.0);
        }
        fastest.needed(within).is_some_and(|needed| needed.to_fall.is_some())
    }

    /// The largest number of members that can each get a partition. `None` for share groups and Kafka Streams, and for
    /// a group with several topics whose assignor is unknown.
    pub(crate) fn max_useful_members(&self) -> Option<usize> {
        let topics = self.partitions.chunk_by(|a, b| a.topic == b.topic).map(|rows| (&rows[0].topic, rows.len()));
        self.max_useful_members_for(self.members.iter().map(|member| member.subscription.as_ref()), topics)
    }

    /// The same for members with these `subscriptions`, and for `topics` with their partition counts.
    pub(crate) fn max_useful_members_for<'a>(
        &self,
        subscriptions: impl Iterator<Item = Option<&'a TopicSet>>,
        topics: impl Iterator<Item = (&'a Name, usize)> + Clone,
    ) -> Option<usize> {
        let name = self.assignor.as_ref().map(Name::raw);
        let protocol = match self.kind {
            GroupKind::Classic if name != Some("stream") => Protocol::Classic,
            GroupKind::Consumer => Protocol::Consumer,
            _ => return None,
        };
        let mut subscriptions: Vec<_> = subscriptions.collect();
        subscriptions.dedup();
        let is_read = |topic: &Name| {
            subscriptions.iter().any(|subscription| subscription.is_none_or(|topics| topics.contains(topic)))
        };
        let sizes = topics.filter(|(topic, _)| subscriptions.is_empty() || is_read(topic)).map(|(_, size)| size);
        // A group that is scaled to zero shows no assignor, and the sum would allow idle pods under range.
        if name.is_none_or(str::is_empty) && sizes.clone().count() > 1 {
            return None;
        }
        let is_range = name.and_then(|name| Assignor::of_group(protocol, name)).is_some_and(Assignor::is_range);
        if is_range && subscriptions.len() <= 1 { sizes.max() } else { sizes.reduce(|a, b| a + b) }
    }
}

impl Solver<'_> {
    /// Searches for the number of members that each lagging subscription needs under `assignor`. `None` if the rates
    /// are not known.
    pub(super) fn search_members_needed(&self, assignor: Assignor) -> Option<GroupSizing> {
        let pools = self.lagging_subscriptions();
        let are_rates_known = self.cost_weighted_rates.none.is_none() && self.basis.knows_all_write_rates();
        if !are_rates_known || pools.is_empty() || pools.iter().any(|pool| pool.fastest_member_capacity <= Some(0.0)) {
            return None;
        }
        let in_time = MemberCountGoal { drain_within: self.drain_within, needs_headroom: true };
        let searches = pools.iter().map(|pool| self.start_member_count_search(assignor, pool, in_time, 1)).collect();
        let mut sizes = self.fewest_members_per_subscription(assignor, &pools, searches);
        let drains_in_time = !sizes.contains(&None);
        if !drains_in_time {
            sizes = self.fewest_members_for_near_best_drain(assignor, &pools, &sizes);
        }
        let most = self.basis.subscribed_partition_count();
        let Some(all_sizes) = sizes.iter().copied().collect::<Option<Vec<usize>>>() else {
            let is_any_helped = sizes.iter().any(Option::is_some);
            let size = |(pool, size): (&SubscriptionMembers, &Option<usize>)| match size {
                Some(size) => *size,
                None if is_any_helped => pool.member_indexes.len(),
                None => pool.max_useful_members(&self.basis.input, assignor),
            };
            let growth = scale_outs_for_member_counts(&pools, pools.iter().zip(&sizes).map(size));
            return Some(GroupSizing {
                members_needed: Needed { to_fall: None, in_time: None, most },
                scale_outs_by_subscription: growth,
                drains_in_time,
            });
        };
        // These two numbers are about the whole lag, with that of hot partitions.
        let whole = self
            .solve_for_member_counts(assignor, &pools, &all_sizes)
            .map_or(Drain::Unknown, |solved| solved.group_drain_time());
        let in_all = |sizes: &[usize]| {
            self.basis.input.members.len() + added_members(&scale_outs_for_member_counts(&pools, sizes.iter().copied()))
        };
        let falls = drains_within(whole, Duration::MAX);
        let needed = Needed {
            to_fall: falls.then(|| in_all(&self.fewest_members_for_falling_lag(assignor, &pools, &all_sizes))),
            in_time: drains_within(whole, self.drain_within).then(|| in_all(&all_sizes)),
            most,
        };
        Some(GroupSizing {
            members_needed: needed,
            scale_outs_by_subscription: scale_outs_for_member_counts(&pools, all_sizes.into_iter()),
            drains_in_time,
        })
    }

    /// The fewest new members, at most `most_added`, with which `assignor` drains all but the hot partitions in time.
    pub(super) fn fewest_new_members_with_assignor(
        &self,
        assignor: Assignor,
        most_added: usize,
    ) -> Option<Vec<SubscriptionScaleOut>> {
        let pools = self.lagging_subscriptions();
        // The switch alone may cure one pool of several.
        let least_added = usize::from(pools.len() == 1);
        let search = |pool: &SubscriptionMembers| {
            let search = self.start_member_count_search(
                assignor,
                pool,
                MemberCountGoal { drain_within: self.drain_within, needs_headroom: true },
                least_added,
            );
            MemberCountSearch {
                max_size: search.max_size.min(pool.member_indexes.len().saturating_add(most_added)),
                ..search
            }
        };
        let sizes = self.fewest_members_per_subscription(assignor, &pools, pools.iter().map(search).collect());
        let growth =
            scale_outs_for_member_counts(&pools, sizes.into_iter().collect::<Option<Vec<usize>>>()?.into_iter());
        (1..=most_added).contains(&added_members(&growth)).then_some(growth)
    }

    /// For each subscription in `pools`, the fewest members that drain about as fast as one member per partition. This
    /// is the fallback for subscriptions whose entry in `sizes` is `None`, because no member count is fast enough.
    fn fewest_members_for_near_best_drain(
        &self,
        assignor: Assignor,
        pools: &[SubscriptionMembers],
        sizes: &[Option<usize>],
    ) -> Vec<Option<usize>> {
        let most = |pool: &SubscriptionMembers| {
            pool.max_useful_members(&self.basis.input, assignor).max(pool.member_indexes.len())
        };
        let largest: Vec<usize> = pools.iter().zip(sizes).map(|(pool, size)| size.unwrap_or(most(pool))).collect();
        let Some(solved) = self.solve_for_member_counts(assignor, pools, &largest) else { return sizes.to_vec() };
        let bests = self.forecasts_by_subscription(&solved, pools, &largest);
        let search = |(index, pool): (usize, &SubscriptionMembers)| {
            let best = bests[index];
            // Allow half of a worthwhile gain, so that the smaller size is never markedly slower than the best.
            let near_best = match best.drain {
                Drain::In(time) => {
                    time.div_f64(f64::midpoint(WORTHWHILE_NEW_TO_OLD_DRAIN_RATIO, 1.0)).max(self.drain_within)
                }
                _ => self.drain_within,
            };
            let search = self.start_member_count_search(
                assignor,
                pool,
                MemberCountGoal { drain_within: near_best, needs_headroom: best.has_headroom },
                1,
            );
            match sizes[index] {
                Some(size) => search.finished_with_size(size),
                None if drains_within(best.drain, Duration::MAX) => search,
                None => MemberCountSearch { max_size: 0, ..search },
            }
        };
        let found =
            self.fewest_members_per_subscription(assignor, pools, pools.iter().enumerate().map(search).collect());
        let or_largest = |(index, size): (usize, Option<usize>)| {
            let can_grow = largest[index] > pools[index].member_indexes.len();
            size.or((can_grow && drains_within(bests[index].drain, Duration::MAX)).then_some(largest[index]))
        };
        found.into_iter().enumerate().map(or_largest).collect()
    }

    /// For each subscription in `pools`, the fewest members with which its lag falls at all. `sizes` are member counts
    /// that are known to be enough, and bound the search.
    fn fewest_members_for_falling_lag(
        &self,
        assignor: Assignor,
        pools: &[SubscriptionMembers],
        sizes: &[usize],
    ) -> Vec<usize> {
        let falls = MemberCountGoal { drain_within: Duration::MAX, needs_headroom: true };
        let search = |(pool, size): (&SubscriptionMembers, &usize)| MemberCountSearch {
            max_size: size - 1,
            ..self.start_member_count_search(assignor, pool, falls, 1)
        };
        let found =
            self.fewest_members_per_subscription(assignor, pools, pools.iter().zip(sizes).map(search).collect());
        found.into_iter().zip(sizes).map(|(fewer, size)| fewer.unwrap_or(*size)).collect()
    }

    fn start_member_count_search(
        &self,
        assignor: Assignor,
        pool: &SubscriptionMembers,
        goal: MemberCountGoal,
        least_added: usize,
    ) -> MemberCountSearch {
        let first = self.member_count_lower_bound(pool, goal).max(pool.member_indexes.len() + least_added);
        MemberCountSearch {
            goal,
            largest_failed_size: first - 1,
            smallest_sufficient_size: None,
            last_size_tried_one_by_one: first.saturating_add(if assignor.is_built_in() {
                MEMBER_COUNTS_TRIED_ONE_BY_ONE
            } else {
                0
            }),
            step: 1,
            max_size: pool.max_useful_members(&self.basis.input, assignor).max(pool.member_indexes.len()),
        }
    }

    /// A lower bound on the members that one subscription needs to reach `goal`. Starting the search there saves most
    /// assignor runs.
    fn member_count_lower_bound(&self, pool: &SubscriptionMembers, goal: MemberCountGoal) -> usize {
        let fastest = pool.fastest_member_capacity.unwrap_or(f64::INFINITY);
        let least_for = |rate: &dyn Fn(TopicPartition) -> f64, limit: f64| {
            let mut rates: Vec<f64> = pool.partitions_except_hot.iter().map(|partition| rate(*partition)).collect();
            rates.sort_unstable_by(|a, b| b.total_cmp(a));
            let by_total = (rates.iter().sum::<f64>() / limit).ceil() as usize;
            let sizes: Vec<usize> = (1..=rates.len()).collect();
            by_total.max(1 + sizes.partition_point(|size| busiest_member_rate_lower_bound(&rates, *size) > limit))
        };
        let in_time = least_for(
            &|tp| {
                consume_rate_to_drain_within(
                    self.cost_weighted_rates.written(tp),
                    self.cost_weighted_rates.backlog(tp),
                    goal.drain_within,
                )
            },
            fastest,
        );
        let usable = if goal.needs_headroom { USABLE * fastest } else { fastest };
        let with_headroom = least_for(&|tp| self.cost_weighted_rates.written(tp).unwrap_or(0.0), usable + 1e-9);
        in_time.max(with_headroom).saturating_add(usize::from(pool.has_hot_partition))
    }

    /// Runs the `searches`, one for each subscription in `pools`, and returns the fewest members that reach each goal.
    /// One assignor run tries a member count for every subscription at once.
    fn fewest_members_per_subscription(
        &self,
        assignor: Assignor,
        pools: &[SubscriptionMembers],
        mut searches: Vec<MemberCountSearch>,
    ) -> Vec<Option<usize>> {
        let goals: Vec<MemberCountGoal> = searches.iter().map(|search| search.goal).collect();
        loop {
            if searches.iter().all(|search| search.next_size().is_none()) {
                return searches.into_iter().map(|search| search.smallest_sufficient_size).collect();
            }
            let size = |(search, pool): (&MemberCountSearch, &SubscriptionMembers)| {
                search.next_size().or(search.smallest_sufficient_size).unwrap_or(pool.member_indexes.len())
            };
            let sizes: Vec<usize> = searches.iter().zip(pools).map(size).collect();
            let are_enough = self.which_member_counts_reach_goals(assignor, pools, &sizes, &goals);
            for (search, is_enough) in searches.iter_mut().zip(are_enough) {
                if let Some(size) = search.next_size() {
                    search.record(size, is_enough);
                }
            }
        }
    }

    fn solve_for_member_counts(
        &self,
        assignor: Assignor,
        pools: &[SubscriptionMembers],
        sizes: &[usize],
    ) -> Option<Solution<'_>> {
        self.solve_with_new_members(assignor, scale_outs_for_member_counts(pools, sizes.iter().copied())).ok()
    }

    /// For each subscription in `pools`, whether its member count in `sizes` reaches its goal, in whichever order the
    /// new members join.
    fn which_member_counts_reach_goals(
        &self,
        assignor: Assignor,
        pools: &[SubscriptionMembers],
        sizes: &[usize],
        goals: &[MemberCountGoal],
    ) -> Vec<bool> {
        let Some(solved) = self.solve_for_member_counts(assignor, pools, sizes) else {
            return vec![false; pools.len()];
        };
        let reached_by = |solved: &Solution<'_>| {
            let forecasts = self.forecasts_by_subscription(solved, pools, sizes).into_iter();
            forecasts.zip(goals).map(|(forecast, goal)| goal.is_met_by(forecast))
        };
        let mut are_reached: Vec<bool> = reached_by(&solved).collect();
        let mut assignments_by_join_order =
            assignments_by_join_order(&solved.what_if_group, self.basis.input.members.len(), assignor);
        // Partitions that are all alike may go to any member.
        while pools.iter().zip(&are_reached).any(|(pool, is_reached)| pool.has_skewed_partition_load && *is_reached)
            && let Some(assignment) = assignments_by_join_order.next()
        {
            let other = self.forecast_assignment(solved.what_if_group.clone(), assignment);
            are_reached.iter_mut().zip(reached_by(&other)).for_each(|(is_reached, again)| *is_reached &= again);
        }
        are_reached
    }

    fn forecasts_by_subscription(
        &self,
        solved: &Solution<'_>,
        pools: &[SubscriptionMembers],
        sizes: &[usize],
    ) -> Vec<SubscriptionForecast> {
        let drains: Vec<Drain> = self.member_drains_except_hot_partitions(solved).collect();
        let headroom: Vec<bool> = self.headroom_by_member(solved).collect();
        // New members follow the present ones, pool by pool.
        let mut first_new = self.basis.input.members.len();
        let forecast = |(pool, size): (&SubscriptionMembers, &usize)| {
            let new = first_new..first_new + size.saturating_sub(pool.member_indexes.len());
            first_new = new.end;
            let mut members = pool.member_indexes.iter().copied().chain(new);
            SubscriptionForecast {
                drain: longest_drain(members.clone().map(|member| drains[member])),
                has_headroom: members.all(|member| headroom[member]),
            }
        };
        pools.iter().zip(sizes).map(forecast).collect()
    }
}

/// The scale-outs that bring each subscription in `pools` to its member count in `sizes`. Those that add no member are
/// left out.
fn scale_outs_for_member_counts(
    pools: &[SubscriptionMembers],
    sizes: impl Iterator<Item = usize>,
) -> Vec<SubscriptionScaleOut> {
    pools.iter().zip(sizes).map(|(pool, size)| pool.scale_out_to(size)).filter(|pool| pool.more_members > 0).collect()
}

pub(in crate::diagnosis::plan) fn added_members(pools: &[SubscriptionScaleOut]) -> usize {
    pools.iter().map(|pool| pool.more_members).sum()
}

/// A lower bound on the total rate of the busiest member, however partitions are assigned to `members` members.
/// `inputs` has each partition's rate, in descending order. By the pigeonhole principle, some member has k + 1 of the k
/// × `members` + 1 busiest partitions.
fn busiest_member_rate_lower_bound(inputs: &[f64], members: usize) -> f64 {
    let lasts = (0..inputs.len()).step_by(members.max(1));
    lasts.enumerate().map(|(k, last)| inputs[last - k..=last].iter().sum()).fold(0.0, f64::max)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_assignment_has_a_lower_peak_input_than_the_bound() {
        assert_eq!([2, 3, 5].map(|members| busiest_member_rate_lower_bound(&[4.0; 5], members) as u32), [12, 8, 4]);
        let mut random = fastrand::Rng::with_seed(1);
        for _ in 0..200 {
            let mut inputs: Vec<f64> = (0..random.usize(1..7)).map(|_| f64::from(random.u8(..20))).collect();
            inputs.sort_unstable_by(|a, b| b.total_cmp(a));
            let members = random.usize(1..4);
            for assignment in 0..members.pow(inputs.len() as u32) {
                let mut loads = vec![0.0; members];
                (0..).zip(&inputs).for_each(|(digit, input)| loads[assignment / members.pow(digit) % members] += input);
                assert!(
                    loads.iter().any(|load| *load >= busiest_member_rate_lower_bound(&inputs, members)),
                    "{inputs:?} {members}"
                );
            }
        }
    }
}
