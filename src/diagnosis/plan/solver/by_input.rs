//! The lag-balanced plan of a group that keeps up. Its lag is noise, so the plan balances its members' loads instead, or
//! their input while no capacity is known.

use std::borrow::Cow;

use super::{Solution, Solver};
use crate::assign::by_rate::{self, Demand, Rates};
use crate::assign::{Assignment, GroupInput, TopicPartition};

/// A plan must take this share off the busiest member's load. Otherwise the group is balanced.
const MIN_GAIN: f64 = 0.1;
/// The assignment that reads this many seconds of input soonest has the lowest highest load, whatever the number.
const SECONDS_OF_INPUT: f64 = 3600.0;

impl<'a> Solver<'a> {
    /// `None` if nothing arrives.
    pub(super) fn plan_by_input(&self, asked: &Cow<'a, GroupInput>, max_moves: Option<u32>) -> Option<Solution<'a>> {
        let pace = &self.basis.pace;
        let total = pace.total_input();
        if total <= 0.0 {
            return None;
        }
        let capacities: Vec<f64> = pace.member_capacities(asked).map(|capacity| capacity.unwrap_or(total)).collect();
        let highest_load = |assignment: &Assignment| {
            let members = assignment.members.iter().zip(&capacities);
            members.map(|(owned, capacity)| pace.total_write_rate(owned).unwrap_or(0.0) / capacity).fold(0.0, f64::max)
        };
        let current = Assignment::current(asked);
        let may_stay = matches!(asked, Cow::Borrowed(_))
            && current.len() == self.basis.subscribed_partition_count()
            && self.basis.owns_only_subscribed_topics();
        let worthwhile_load = if may_stay { (1.0 - MIN_GAIN) * highest_load(&current) } else { f64::INFINITY };
        // Most groups of a cluster are balanced, and need no search.
        if lowest_possible_load(pace.inputs().collect(), &capacities) <= worthwhile_load {
            let demand = |tp: TopicPartition| Demand {
                input: 0.0,
                backlog: SECONDS_OF_INPUT * pace.written(tp).unwrap_or(0.0).max(0.0),
            };
            let rates = Rates {
                demand: &demand,
                capacities: &capacities,
                forecast_capacities: None,
                hot: &[],
                spreads_topics: true,
                drain_within: f64::MAX,
            };
            let (plan, _) = by_rate::plan(asked, &rates, max_moves);
            if highest_load(&plan) <= worthwhile_load {
                return Some(self.forecast_assignment(asked.clone(), plan));
            }
        }
        may_stay.then(|| self.forecast_assignment(asked.clone(), current))
    }
}

/// No assignment gives its busiest member a lower load than an even spread, the busiest partition, or the fewest
/// partitions that some member must have.
fn lowest_possible_load(mut inputs: Vec<f64>, capacities: &[f64]) -> f64 {
    inputs.sort_unstable_by(f64::total_cmp);
    let fastest = capacities.iter().copied().fold(0.0, f64::max);
    let quietest: f64 = inputs.iter().take(inputs.len().div_ceil(capacities.len().max(1))).sum();
    let even = inputs.iter().sum::<f64>() / capacities.iter().sum::<f64>();
    even.max(inputs.last().copied().unwrap_or(0.0).max(quietest) / fastest)
}
