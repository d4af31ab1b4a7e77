//! `lag-balanced` where rates are known: the assignment under which the last member catches up soonest.
//!
//! A member with backlog B, input λ and capacity μ catches up within T if λ + B ÷ T ≤ μ. For a given T that is bin
//! packing, which `packing` solves by local search. `search` bisects T, and then saves moves. It is a heuristic:
//! docs/reference/assignors.md says how far from the optimum it was seen. The same group always gives the same plan.

mod packing;
mod search;
#[cfg(test)]
mod tests;

use super::assignment::Assignment;
use super::input::{GroupInput, TopicPartition};
use super::lag_balanced::problem::Problem;
pub(crate) use packing::Demand;
use packing::Instance;
pub(crate) use search::{Outcome, USABLE};

/// The most pairs of member and topic for which the search keeps each topic spread.
const MAX_SPREAD: usize = 1_000_000;
/// A plan that also holds under even traffic may take this many times as long as the quickest one.
const LASTING_SLOWDOWN: f64 = 2.0;

/// How fast a group's partitions fill, and its members read.
pub(crate) struct Rates<'a> {
    pub demand: &'a dyn Fn(TopicPartition) -> Demand,
    /// Records per second, in the order of the group's members.
    pub capacities: &'a [f64],
    /// A record of one topic may cost more than one of another, by an unknown factor. So a member that has more than its
    /// share of a topic gets no more of it.
    pub spreads_topics: bool,
    /// The longest drain time that is accepted for a plan that lasts, in seconds.
    pub drain_within: f64,
}

/// The plan with at most `max_moves` moves. Forced moves count first, and the plan makes them even if there are more.
pub(crate) fn plan(group: &GroupInput, rates: &Rates<'_>, max_moves: Option<u32>) -> (Assignment, Outcome) {
    let problem = Problem::of(group);
    if problem.members == 0 || problem.homes.is_empty() {
        return (Assignment::empty(group.members.len()), Outcome::Drains);
    }
    let reads = |member, topic| problem.reads(member, topic);
    let quick = instance(&problem, rates, &reads, max_moves);
    let best = quick.best();
    let (simplest, even_inputs) = (best.simplest(), even_inputs(&problem, &quick.demands));
    let deadline = rates.drain_within.min(LASTING_SLOWDOWN * best.packing.drain_time());
    // Hot keys come and go, and an assignment stays. A member with many quiet partitions would be the next to fall behind.
    let has_choice = best.outcome == Outcome::Drains && max_moves.is_none() && best.packing.drain_time() <= deadline;
    if has_choice && !simplest.keeps_up_with(&even_inputs) {
        let lasting = Instance { even_inputs, ..instance(&problem, rates, &reads, None) };
        if let Some(best) = lasting.best_lasting(deadline) {
            return (problem.assignment(&best.simplest().owners), best.outcome);
        }
    }
    (problem.assignment(&simplest.owners), best.outcome)
}

/// For each partition, the mean input of its topic. Keys move between partitions, but never between topics.
fn even_inputs(problem: &Problem, demands: &[Demand]) -> Vec<f64> {
    let mean = |topic: u32| {
        let inputs = problem.flat.of_topic(topic).map(|number| demands[number as usize].input);
        inputs.clone().sum::<f64>() / inputs.count().max(1) as f64
    };
    let means: Vec<f64> = (0..problem.topics as u32).map(mean).collect();
    (0..demands.len() as u32).map(|number| means[problem.flat.topic(number) as usize]).collect()
}

fn instance<'a>(
    problem: &'a Problem,
    rates: &Rates<'_>,
    reads: &'a dyn Fn(u32, u32) -> bool,
    max_moves: Option<u32>,
) -> Instance<'a> {
    let numbers = 0..problem.flat.len() as u32;
    let demands: Vec<Demand> = numbers.clone().map(|number| (rates.demand)(problem.flat.partition(number))).collect();
    let capacities: Vec<f64> = problem.by_rank.iter().map(|member| rates.capacities[*member as usize]).collect();
    let share = |topic: u32| {
        let input: f64 = problem.flat.of_topic(topic).map(|number| demands[number as usize].input).sum();
        let subscribers = (0..).zip(&capacities).filter(|(member, _)| reads(*member, topic));
        input / subscribers.map(|(_, capacity)| capacity).sum::<f64>().max(f64::MIN_POSITIVE)
    };
    let spreads = rates.spreads_topics && problem.named.len() > 1 && problem.members * problem.topics <= MAX_SPREAD;
    Instance {
        shares: if spreads { (0..problem.topics as u32).map(share).collect() } else { Vec::new() },
        demands,
        even_inputs: Vec::new(),
        homes: &problem.homes,
        topics: numbers.map(|number| problem.flat.topic(number)).collect(),
        capacities,
        reads: (!problem.equal).then_some(reads),
        max_moves: max_moves.map_or(usize::MAX, |max| max.saturating_sub(problem.forced) as usize),
    }
}
