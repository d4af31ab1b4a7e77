//! How many members a group needs for its lag to fall, or to be gone in time. Each pool is sized by its own input and
//! capacity, and a hot partition asks for no more than a member of its own.

use std::time::Duration;

use super::WORTHWHILE;
use super::cure::{is_within, latest};
use super::pools::{Pool, PoolGrowth, required_rate};
use crate::assign::by_rate::USABLE;
use crate::assign::{Assignor, Protocol, TopicPartition};
use crate::evidence::Drain;
use crate::model::{GroupKind, Name};
use crate::plan::Basis;
use crate::plan::forecast::join_order::other_orders;
use crate::plan::forecast::solver::{Solved, Solver};
use crate::view::GroupView;

/// The number of members that a group needs, if its own assignor deals them their partitions.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Needed {
    /// For the lag to fall; `None` if no number of members is enough.
    pub to_fall: Option<usize>,
    /// For the lag to be gone in time.
    pub in_time: Option<usize>,
    /// More members than this have nothing to do.
    pub most: usize,
}

/// A built-in assignor is blind to load, so one more member can be worse. This many numbers are tried one by one.
const TRIED_IN_TURN: usize = 16;

/// What a number of members must achieve for the partitions of a pool that can be cured.
#[derive(Clone, Copy)]
struct Goal {
    within: Duration,
    needs_headroom: bool,
}

/// How those partitions fare.
#[derive(Clone, Copy)]
struct PoolForecast {
    drain: Drain,
    has_headroom: bool,
}

/// The members that a group needs under an assignor.
pub(super) struct Sizing {
    pub needed: Needed,
    /// The pools that grow. If no number of members works, they have the most that can, and so show that.
    pub growth: Vec<PoolGrowth>,
    /// With them, all that members can cure is cured in time.
    pub is_cure: bool,
}

/// The search for the smallest size of one pool that reaches a goal. It tries [`TRIED_IN_TURN`] sizes, then looks further
/// and further ahead, and then between the last two sizes.
struct Search {
    goal: Goal,
    /// The largest size that is known to be too small, and the smallest that is enough.
    too_few: usize,
    enough: Option<usize>,
    last_in_turn: usize,
    step: usize,
    most: usize,
}

impl Search {
    /// `None` once it has ended.
    fn next_size(&self) -> Option<usize> {
        match self.enough {
            Some(enough) => (enough > self.too_few + 1).then(|| usize::midpoint(self.too_few, enough)),
            None => (self.too_few < self.most).then(|| (self.too_few + self.step).min(self.most)),
        }
    }

    fn record(&mut self, size: usize, is_enough: bool) {
        if is_enough {
            self.enough = Some(size);
            return;
        }
        self.too_few = size;
        if size > self.last_in_turn {
            self.step *= 2;
        }
    }

    /// Ends it at once, for a pool whose size is settled.
    fn settled_at(self, size: usize) -> Self {
        Self { too_few: size, enough: Some(size), ..self }
    }
}

impl Goal {
    fn is_met_by(self, forecast: PoolForecast) -> bool {
        is_within(forecast.drain, self.within) && (forecast.has_headroom || !self.needs_headroom)
    }
}

impl Basis {
    /// The numbers of members that would be enough, if the group's own assignor deals them their partitions. `None` if
    /// the rates or the capacities of its members are not known.
    ///
    /// The numbers leave headroom, unless the partitions allow no number that does.
    pub fn needed(&self, within: Duration) -> Option<Needed> {
        if self.assigns_tasks() {
            // Like range, a task keeps partitions with the same number together.
            let by_range = Self { assignor: Some(Assignor::Range.name().into()), ..self.clone() };
            return by_range.needed(within).filter(|needed| needed.to_fall.is_some());
        }
        let solver = Solver::new(self, None).draining_within(within);
        Some(solver.sizing(self.own_assignor().unwrap_or_default())?.needed)
    }

    /// More members than this have nothing to do.
    pub(in crate::plan) fn readable_partitions(&self) -> usize {
        let read = |topic: &u32| self.input.members.iter().any(|member| member.topics.contains(topic));
        let topics = (0..self.input.topics.len() as u32).filter(read);
        topics.map(|topic| self.input.topics[topic as usize].count() as usize).sum()
    }
}

impl GroupView {
    /// The most members that can get a partition, also of a group that is packed or scaled to zero. `None` if its members
    /// share partitions, or get whole tasks.
    pub(crate) fn max_members(&self) -> Option<usize> {
        let name = self.assignor.as_ref().map(Name::raw);
        let protocol = match self.kind {
            GroupKind::Classic if name != Some("stream") => Protocol::Classic,
            GroupKind::Consumer => Protocol::Consumer,
            _ => return None,
        };
        let mut subscriptions: Vec<_> = self.member_summaries().map(|member| member.subscription).collect();
        subscriptions.dedup();
        let is_read = |topic: &Name| subscriptions.iter().any(|it| it.is_none_or(|topics| topics.contains(topic)));
        let topics = self.topic_summaries();
        let sizes = topics.iter().filter(|it| subscriptions.is_empty() || is_read(&it.name)).map(|it| it.partitions);
        // A group that is scaled to zero shows no assignor, and the sum would allow idle pods under range.
        if name.is_none_or(str::is_empty) && sizes.clone().count() > 1 {
            return None;
        }
        let is_range = name.and_then(|name| Assignor::of_group(protocol, name)).is_some_and(Assignor::is_range);
        if is_range && subscriptions.len() <= 1 { sizes.max() } else { sizes.reduce(|a, b| a + b) }
    }
}

impl Solver<'_> {
    /// `None` without rates.
    pub(super) fn sizing(&self, assignor: Assignor) -> Option<Sizing> {
        let pools = self.pools_behind();
        let are_rates_known = self.pace.none.is_none() && self.basis.knows_input();
        if !are_rates_known || pools.is_empty() || pools.iter().any(|pool| pool.fastest <= Some(0.0)) {
            return None;
        }
        let in_time = Goal { within: self.within, needs_headroom: true };
        let searches = pools.iter().map(|pool| self.search(assignor, pool, in_time, 1)).collect();
        let mut sizes = self.fewest(assignor, &pools, searches);
        let is_cure = !sizes.contains(&None);
        if !is_cure {
            sizes = self.fewest_near_best(assignor, &pools, &sizes);
        }
        let most = self.basis.readable_partitions();
        let Some(all_sizes) = sizes.iter().copied().collect::<Option<Vec<usize>>>() else {
            let is_any_helped = sizes.iter().any(Option::is_some);
            let size = |(pool, size): (&Pool, &Option<usize>)| match size {
                Some(size) => *size,
                None if is_any_helped => pool.members.len(),
                None => pool.most_members(&self.basis.input, assignor),
            };
            let growth = growth(&pools, pools.iter().zip(&sizes).map(size));
            return Some(Sizing { needed: Needed { to_fall: None, in_time: None, most }, growth, is_cure });
        };
        // These two numbers are about the whole lag, with that of hot partitions.
        let whole = self.solve_for_sizes(assignor, &pools, &all_sizes).map_or(Drain::Unknown, |solved| solved.drain());
        let in_all =
            |sizes: &[usize]| self.basis.input.members.len() + added_members(&growth(&pools, sizes.iter().copied()));
        let falls = is_within(whole, Duration::MAX);
        let needed = Needed {
            to_fall: falls.then(|| in_all(&self.fewest_to_fall(assignor, &pools, &all_sizes))),
            in_time: is_within(whole, self.within).then(|| in_all(&all_sizes)),
            most,
        };
        Some(Sizing { needed, growth: growth(&pools, all_sizes.into_iter()), is_cure })
    }

    /// The fewest new members, at most `most_added`, with which another assignor cures in time all that can be cured.
    pub(super) fn fewest_with_switch(&self, assignor: Assignor, most_added: usize) -> Option<Vec<PoolGrowth>> {
        let pools = self.pools_behind();
        // The switch alone may cure one pool of several.
        let least_added = usize::from(pools.len() == 1);
        let search = |pool: &Pool| {
            let search = self.search(assignor, pool, Goal { within: self.within, needs_headroom: true }, least_added);
            Search { most: search.most.min(pool.members.len().saturating_add(most_added)), ..search }
        };
        let sizes = self.fewest(assignor, &pools, pools.iter().map(search).collect());
        let growth = growth(&pools, sizes.into_iter().collect::<Option<Vec<usize>>>()?.into_iter());
        (1..=most_added).contains(&added_members(&growth)).then_some(growth)
    }

    /// For each pool without a size, the fewest members that do about as well as one for each partition. One large
    /// backlog can make every count late, and one busy partition can leave every count without headroom.
    fn fewest_near_best(&self, assignor: Assignor, pools: &[Pool], sizes: &[Option<usize>]) -> Vec<Option<usize>> {
        let most = |pool: &Pool| pool.most_members(&self.basis.input, assignor).max(pool.members.len());
        let largest: Vec<usize> = pools.iter().zip(sizes).map(|(pool, size)| size.unwrap_or(most(pool))).collect();
        let Some(solved) = self.solve_for_sizes(assignor, pools, &largest) else { return sizes.to_vec() };
        let bests = self.forecasts_by_pool(&solved, pools, &largest);
        let search = |(index, pool): (usize, &Pool)| {
            let best = bests[index];
            // Half of a marked gain, so that the smaller count does not give one away.
            let near_best = match best.drain {
                Drain::In(time) => time.div_f64(f64::midpoint(WORTHWHILE, 1.0)).max(self.within),
                _ => self.within,
            };
            let search = self.search(assignor, pool, Goal { within: near_best, needs_headroom: best.has_headroom }, 1);
            match sizes[index] {
                Some(size) => search.settled_at(size),
                None if is_within(best.drain, Duration::MAX) => search,
                None => Search { most: 0, ..search },
            }
        };
        let found = self.fewest(assignor, pools, pools.iter().enumerate().map(search).collect());
        let or_largest = |(index, size): (usize, Option<usize>)| {
            let can_grow = largest[index] > pools[index].members.len();
            size.or((can_grow && is_within(bests[index].drain, Duration::MAX)).then_some(largest[index]))
        };
        found.into_iter().enumerate().map(or_largest).collect()
    }

    /// The fewest members with which the lag of each pool falls at all. It does with `sizes`.
    fn fewest_to_fall(&self, assignor: Assignor, pools: &[Pool], sizes: &[usize]) -> Vec<usize> {
        let falls = Goal { within: Duration::MAX, needs_headroom: true };
        let search = |(pool, size): (&Pool, &usize)| Search { most: size - 1, ..self.search(assignor, pool, falls, 1) };
        let found = self.fewest(assignor, pools, pools.iter().zip(sizes).map(search).collect());
        found.into_iter().zip(sizes).map(|(fewer, size)| fewer.unwrap_or(*size)).collect()
    }

    fn search(&self, assignor: Assignor, pool: &Pool, goal: Goal, least_added: usize) -> Search {
        let first = self.least_members(pool, goal).max(pool.members.len() + least_added);
        Search {
            goal,
            too_few: first - 1,
            enough: None,
            last_in_turn: first.saturating_add(if assignor.is_built_in() { TRIED_IN_TURN } else { 0 }),
            step: 1,
            most: pool.most_members(&self.basis.input, assignor).max(pool.members.len()),
        }
    }

    /// Fewer members cannot reach the goal under any assignment. That spares most runs of the assignor.
    fn least_members(&self, pool: &Pool, goal: Goal) -> usize {
        let fastest = pool.fastest.unwrap_or(f64::INFINITY);
        let least_for = |rate: &dyn Fn(TopicPartition) -> f64, limit: f64| {
            let mut rates: Vec<f64> = pool.curable.iter().map(|partition| rate(*partition)).collect();
            rates.sort_unstable_by(|a, b| b.total_cmp(a));
            let by_total = (rates.iter().sum::<f64>() / limit).ceil() as usize;
            let sizes: Vec<usize> = (1..=rates.len()).collect();
            by_total.max(1 + sizes.partition_point(|size| least_peak_input(&rates, *size) > limit))
        };
        let in_time =
            least_for(&|tp| required_rate(self.pace.written(tp), self.pace.backlog(tp), goal.within), fastest);
        let usable = if goal.needs_headroom { USABLE * fastest } else { fastest };
        let with_headroom = least_for(&|tp| self.pace.written(tp).unwrap_or(0.0), usable + 1e-9);
        in_time.max(with_headroom).saturating_add(usize::from(pool.has_hot_partition))
    }

    /// The smallest size of each pool that reaches its goal. One run of the assignor tries a size for every pool, so the
    /// number of runs does not grow with the number of pools.
    fn fewest(&self, assignor: Assignor, pools: &[Pool], mut searches: Vec<Search>) -> Vec<Option<usize>> {
        let goals: Vec<Goal> = searches.iter().map(|search| search.goal).collect();
        loop {
            if searches.iter().all(|search| search.next_size().is_none()) {
                return searches.into_iter().map(|search| search.enough).collect();
            }
            let size =
                |(search, pool): (&Search, &Pool)| search.next_size().or(search.enough).unwrap_or(pool.members.len());
            let sizes: Vec<usize> = searches.iter().zip(pools).map(size).collect();
            let are_enough = self.reach_goals(assignor, pools, &sizes, &goals);
            for (search, is_enough) in searches.iter_mut().zip(are_enough) {
                if let Some(size) = search.next_size() {
                    search.record(size, is_enough);
                }
            }
        }
    }

    fn solve_for_sizes(&self, assignor: Assignor, pools: &[Pool], sizes: &[usize]) -> Option<Solved<'_>> {
        self.solve_grown(assignor, growth(pools, sizes.iter().copied())).ok()
    }

    /// For each pool, whether its size reaches its goal, in whichever order the new members join.
    fn reach_goals(&self, assignor: Assignor, pools: &[Pool], sizes: &[usize], goals: &[Goal]) -> Vec<bool> {
        let Some(solved) = self.solve_for_sizes(assignor, pools, sizes) else { return vec![false; pools.len()] };
        let reached_by = |solved: &Solved<'_>| {
            let forecasts = self.forecasts_by_pool(solved, pools, sizes).into_iter();
            forecasts.zip(goals).map(|(forecast, goal)| goal.is_met_by(forecast))
        };
        let mut are_reached: Vec<bool> = reached_by(&solved).collect();
        let mut other_orders = other_orders(&solved.asked, self.basis.input.members.len(), assignor);
        // Partitions that are all alike may go to any member.
        while pools.iter().zip(&are_reached).any(|(pool, is_reached)| pool.is_uneven && *is_reached)
            && let Some(assignment) = other_orders.next()
        {
            let other = self.judge(solved.asked.clone(), assignment);
            are_reached.iter_mut().zip(reached_by(&other)).for_each(|(is_reached, again)| *is_reached &= again);
        }
        are_reached
    }

    fn forecasts_by_pool(&self, solved: &Solved<'_>, pools: &[Pool], sizes: &[usize]) -> Vec<PoolForecast> {
        let drains: Vec<Drain> = self.curable_drains(solved).collect();
        let headroom: Vec<bool> = self.headroom(solved).collect();
        // New members follow the present ones, pool by pool.
        let mut first_new = self.basis.input.members.len();
        let forecast = |(pool, size): (&Pool, &usize)| {
            let new = first_new..first_new + size.saturating_sub(pool.members.len());
            first_new = new.end;
            let mut members = pool.members.iter().copied().chain(new);
            PoolForecast {
                drain: latest(members.clone().map(|member| drains[member])),
                has_headroom: members.all(|member| headroom[member]),
            }
        };
        pools.iter().zip(sizes).map(forecast).collect()
    }
}

/// The pools that get new members at these sizes.
fn growth(pools: &[Pool], sizes: impl Iterator<Item = usize>) -> Vec<PoolGrowth> {
    pools.iter().zip(sizes).map(|(pool, size)| pool.grown_to(size)).filter(|pool| pool.more_members > 0).collect()
}

pub(in crate::plan) fn added_members(pools: &[PoolGrowth]) -> usize {
    pools.iter().map(|pool| pool.more_members).sum()
}

/// Under any assignment, some member gets at least this input. By the pigeonhole principle, one has k + 1 of the
/// k × `members` + 1 busiest partitions. `inputs` descend.
fn least_peak_input(inputs: &[f64], members: usize) -> f64 {
    let lasts = (0..inputs.len()).step_by(members.max(1));
    lasts.enumerate().map(|(k, last)| inputs[last - k..=last].iter().sum()).fold(0.0, f64::max)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_assignment_has_a_lower_peak_input_than_the_bound() {
        assert_eq!([2, 3, 5].map(|members| least_peak_input(&[4.0; 5], members) as u32), [12, 8, 4]);
        let mut random = fastrand::Rng::with_seed(1);
        for _ in 0..200 {
            let mut inputs: Vec<f64> = (0..random.usize(1..7)).map(|_| f64::from(random.u8(..20))).collect();
            inputs.sort_unstable_by(|a, b| b.total_cmp(a));
            let members = random.usize(1..4);
            for assignment in 0..members.pow(inputs.len() as u32) {
                let mut loads = vec![0.0; members];
                (0..).zip(&inputs).for_each(|(digit, input)| loads[assignment / members.pow(digit) % members] += input);
                assert!(loads.iter().any(|load| *load >= least_peak_input(&inputs, members)), "{inputs:?} {members}");
            }
        }
    }
}
