//! `lag-balanced` where rates are known: the assignment under which the last member catches up soonest.
//!
//! A member with backlog B, input λ and capacity μ catches up within T if λ + B ÷ T ≤ μ. For a given T that is bin
//! packing, which `packing` solves by local search. `search` bisects T, and then saves moves. It is a heuristic:
//! docs/reference/assignors.md says how far from the optimum it was seen. The same group always gives the same plan.
//!
//! One hopeless part must not end the search for the others. So `parts` plans pools that share no topic one by one, and
//! `hot` gives a hot partition a member of its own.

mod hot;
mod packing;
mod parts;
mod search;
#[cfg(test)]
mod tests;

use super::assignment::Assignment;
use super::input::{GroupInput, TopicPartition};
use super::lag_balanced::problem::Problem;
pub(crate) use hot::HotPartition;
pub(crate) use packing::Demand;
use packing::{Instance, NOBODY, Requirements};
use parts::Part;
use search::Best;
pub(crate) use search::{FEW_MOVES, Outcome, USABLE};

/// A plan that also holds under even traffic may take this many times as long as the quickest one.
const LASTING_SLOWDOWN: f64 = 2.0;

/// How fast a group's partitions fill, and its members read.
pub(crate) struct Rates<'a> {
    pub demand: &'a dyn Fn(TopicPartition) -> Demand,
    /// Records per second, in the order of the group's members.
    pub capacities: &'a [f64],
    /// The capacities that the forecast will show, if `capacities` are more cautious.
    pub forecast_capacities: Option<&'a [f64]>,
    /// The partitions that are planned apart.
    pub hot: &'a [HotPartition],
    /// A record of one topic may cost more than one of another, by an unknown factor. So a member that has more than its
    /// share of a topic gets no more of it.
    pub spreads_topics: bool,
    /// The longest drain time that is accepted for a plan that lasts, in seconds.
    pub drain_within: f64,
}

/// The plan with at most `max_moves` moves. Forced moves count first, and the plan makes them even if there are more.
/// The outcome is that of the worst part, without the hot partitions.
pub(crate) fn plan(group: &GroupInput, rates: &Rates<'_>, max_moves: Option<u32>) -> (Assignment, Outcome) {
    let problem = Problem::of(group);
    if problem.members == 0 || problem.homes.is_empty() {
        return (Assignment::empty(group.members.len()), Outcome::Drains);
    }
    // Pools compete for a limited number of moves, so one search must see them all.
    let parts = if max_moves.is_some() { vec![Part::whole(&problem)] } else { Part::split(&problem) };
    let attempts: Vec<_> = parts.iter().map(|part| hot::attempts(part, &problem, rates, max_moves)).collect();
    let bests: Vec<Best<'_>> = attempts.iter().map(hot::Attempts::best).collect();
    // Parts that are in time need not finish before the slowest of them. That saves moves.
    let times = bests.iter().map(Best::drain_time);
    let soon_enough = times.filter(|time| *time <= rates.drain_within).fold(0.0, f64::max);
    let mut owners = vec![NOBODY; problem.homes.len()];
    for (part, best) in parts.iter().zip(&bests) {
        let capacities = part.capacities(&problem, rates.forecast_capacities.unwrap_or(rates.capacities));
        let chosen = lasting_or_simplest(best, &capacities, soon_enough, rates.drain_within);
        let chosen = chosen.without_needless_moves(best, capacities);
        for (partition, owner) in part.partitions.iter().zip(chosen) {
            owners[*partition as usize] = part.members[owner as usize];
        }
    }
    let outcome = bests.iter().map(|best| best.outcome).max().unwrap_or(Outcome::Drains);
    (problem.assignment(&owners), outcome)
}

/// The plan that the local search chose for one part.
struct Choice {
    owners: Vec<u32>,
    /// The longest drain time that it would have accepted, in seconds.
    time_limit: f64,
}

impl Choice {
    /// The owners under the plan with the fewest moves that is about as quick in the forecast, and no less safe.
    fn without_needless_moves(self, best: &Best<'_>, mut forecast_capacities: Vec<f64>) -> Vec<u32> {
        let instance = best.packing.instance();
        let moved = (0..).zip(&self.owners).filter(|(partition, owner)| instance.is_away(*partition, **owner));
        if best.outcome == Outcome::Grows || moved.count() > FEW_MOVES {
            return self.owners;
        }
        let packing = best.packing.clone().with_owners(&self.owners);
        // A hot partition takes all of its member's capacity.
        for member in instance.pins.iter().filter(|member| **member != NOBODY) {
            forecast_capacities[*member as usize] = instance.capacities[*member as usize];
        }
        let unused_tolerance = self.time_limit / packing.drain_time();
        let even_inputs = even_inputs(instance);
        let requirements = Requirements {
            drain_seconds: self.time_limit.min(unused_tolerance * packing.drain_time_at(&forecast_capacities)),
            capacities: &forecast_capacities,
            usable: best.outcome.usable_share(),
            max_partitions: packing.largest_partition_count(),
            even_inputs: packing.keeps_up_with(&even_inputs).then_some(&even_inputs),
        };
        packing.with_fewer_moves(requirements).unwrap_or(self.owners)
    }
}

/// `soon_enough` and `drain_within` are seconds.
fn lasting_or_simplest(best: &Best<'_>, forecast_capacities: &[f64], soon_enough: f64, drain_within: f64) -> Choice {
    let (quick, simplest) = (best.packing.instance(), best.simplest(soon_enough));
    let deadline = drain_within.min(LASTING_SLOWDOWN * best.drain_time().max(soon_enough));
    let is_unconstrained = quick.max_moves == usize::MAX && quick.pins.is_empty();
    // Hot keys come and go, and an assignment stays. A member with many quiet partitions would be the next to fall behind.
    // That is itself a precaution, so it is judged by the likely capacities, and not by the cautious ones.
    let even_inputs = even_inputs(quick);
    if best.outcome == Outcome::Drains
        && is_unconstrained
        && best.drain_time() <= deadline
        && !simplest.keeps_up_at(&even_inputs, forecast_capacities)
        && let Some(lasting) = (Instance { even_inputs, ..quick.clone() }).best_lasting(deadline)
    {
        return Choice { owners: lasting.simplest(soon_enough).owners, time_limit: lasting.time_limit(soon_enough) };
    }
    Choice { owners: simplest.owners, time_limit: best.time_limit(soon_enough) }
}

/// For each partition, the mean input of its topic. Keys move between partitions, but never between topics.
fn even_inputs(instance: &Instance) -> Vec<f64> {
    let mut even = Vec::with_capacity(instance.demands.len());
    for same_topic in instance.topics.chunk_by(|a, b| a == b) {
        let demands = &instance.demands[even.len()..][..same_topic.len()];
        let mean = demands.iter().map(|demand| demand.input).sum::<f64>() / demands.len() as f64;
        even.extend(std::iter::repeat_n(mean, demands.len()));
    }
    even
}
