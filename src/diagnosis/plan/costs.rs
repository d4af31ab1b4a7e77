//! Estimates the processing cost of a record of each topic, if the members' throughput shows that topics differ.
//!
//! A member with a backlog is busy all the time, so its rates times the costs in seconds add up to 1. For a member that
//! keeps up, the sum is less. Members are assumed to be about equally fast. If one cost for all topics cannot explain
//! their throughput, and a cost for each topic can, plans weight records by these costs.

use crate::assign::{MemberInput, TopicPartition};
use crate::diagnosis::forecast::{Basis, Pace};

/// The factor by which a member's speed may differ from the median before lagtop tries a separate cost for each topic.
const SPEED_RATIO_TO_TRY_TOPIC_COSTS: f64 = 1.5;
/// Estimated processing costs per topic are accepted only if they predict every member's speed within this factor.
const MAX_ERROR_FACTOR_OF_COST_FIT: f64 = 1.25;
/// Candidates for the largest fraction of its time that a caught-up member is busy. The estimate of each topic's
/// processing cost tries them in order, and uses the first that explains all members' consume rates.
const CAUGHT_UP_UTILIZATIONS_TO_TRY: [f64; 2] = [0.5, 1.0];
const MAX_COST_FIT_ITERATIONS: usize = 100;
/// The fit has converged once no cost changes by this fraction. Measured rates are far less exact.
const COST_FIT_TOLERANCE: f64 = 0.001;
/// The cap on the estimated processing cost of a record, as a multiple of the cheapest topic's. Beyond that, the cheap
/// records are as good as free.
const MAX_TOPIC_COST_RATIO: f64 = 1000.0;

/// The records per second that a member reads, by topic.
struct MemberThroughput {
    consume_rates_by_topic: Vec<(usize, f64)>,
    /// The member was measured under a backlog, so the rates add up to its capacity.
    is_saturated: bool,
}

impl MemberThroughput {
    /// The sum of the member's rates, each weighted by the cost of a record of its topic.
    fn cost_weighted_consume_rate(&self, costs: &[f64]) -> f64 {
        self.consume_rates_by_topic.iter().map(|(topic, rate)| rate * costs[*topic]).sum()
    }

    /// The natural logarithm of the member's measured speed divided by the speed that `costs` predict. `costs` has the
    /// seconds per record of each topic. `busy` is the largest fraction of its time that a caught-up member works.
    fn ln_actual_over_predicted_speed(&self, costs: &[f64], busy: f64) -> f64 {
        if self.is_saturated {
            self.cost_weighted_consume_rate(costs).ln()
        } else {
            (self.cost_weighted_consume_rate(costs) / busy).ln().max(0.0)
        }
    }
}

impl Basis {
    /// The processing cost of a record of each topic, as a multiple of the cheapest. `None` if nothing shows that they
    /// differ.
    pub(crate) fn relative_record_cost_by_topic(&self) -> Option<Vec<f64>> {
        let typical = self.pace.typical().filter(|typical| *typical > 0.0 && self.input.topics.len() > 1)?;
        let members: Vec<MemberThroughput> =
            self.input.members.iter().filter_map(|member| self.member_throughput(member)).collect();
        let worst = |costs: &[f64], busy| {
            members
                .iter()
                .map(|member| member.ln_actual_over_predicted_speed(costs, busy).abs())
                .fold(0.0, f64::max)
                .exp()
        };
        let equal = vec![1.0 / typical; self.input.topics.len()];
        if worst(&equal, 1.0) <= SPEED_RATIO_TO_TRY_TOPIC_COSTS {
            return None;
        }
        let mut fitted = CAUGHT_UP_UTILIZATIONS_TO_TRY
            .into_iter()
            .map(|busy| (fit_topic_costs(&members, equal.clone(), busy), busy));
        let (costs, _) = fitted.find(|(costs, busy)| worst(costs, *busy) <= MAX_ERROR_FACTOR_OF_COST_FIT)?;
        let cheapest = costs.iter().copied().fold(f64::INFINITY, f64::min);
        Some(costs.into_iter().map(|cost| (cost / cheapest).min(MAX_TOPIC_COST_RATIO)).collect())
    }

    /// The group's rates, backlogs and capacities, with each record weighted by its topic's processing cost. `costs`
    /// has one factor per topic, which is 1 for the cheapest topic.
    pub(in crate::diagnosis::plan) fn rates_weighted_by_topic_cost(&self, costs: &[f64]) -> Pace {
        let mut pace = self.pace.clone();
        for ((written, backlog), cost) in pace.written.iter_mut().zip(&mut pace.backlog).zip(costs) {
            written.iter_mut().flatten().for_each(|rate| *rate *= cost);
            for records in backlog {
                *records = (*records as f64 * cost).round() as u64;
            }
        }
        for member in &self.input.members {
            if let Some((capacity, throughput)) = pace.capacity.get_mut(&member.id).zip(self.member_throughput(member))
            {
                *capacity = throughput.cost_weighted_consume_rate(costs);
            }
        }
        pace
    }

    /// The rates at which a member reads each topic. `None` if the member reads nothing, or has a backlog but no
    /// measured capacity.
    fn member_throughput(&self, member: &MemberInput) -> Option<MemberThroughput> {
        let rates = |of: &dyn Fn(TopicPartition) -> Option<f64>| {
            let rates =
                member.owned.iter().filter_map(|tp| Some((tp.topic as usize, of(*tp).filter(|rate| *rate > 0.0)?)));
            Some(rates.collect::<Vec<_>>()).filter(|rates| !rates.is_empty())
        };
        let written = || rates(&|tp| self.pace.written(tp));
        let Some(capacity) = self.pace.capacity.get(&member.id) else {
            self.pace.capacity_proven_by_keeping_up(&member.owned).filter(|input| *input > 0.0)?;
            return Some(MemberThroughput { consume_rates_by_topic: written()?, is_saturated: false });
        };
        let consumed = |tp: TopicPartition| *self.pace.consumed.get(tp.topic as usize)?.get(tp.partition as usize)?;
        let has_capacity = *capacity > 0.0;
        if !has_capacity {
            return None;
        }
        let mut rates = rates(&consumed).or_else(written)?;
        let scale = capacity / rates.iter().map(|(_, rate)| rate).sum::<f64>();
        for (_, rate) in &mut rates {
            *rate *= scale;
        }
        Some(MemberThroughput { consume_rates_by_topic: rates, is_saturated: true })
    }
}

/// Estimates the seconds that a record of each topic takes to process, by iterating from the initial guess `costs`.
/// `busy` is the largest fraction of its time that a caught-up member works.
fn fit_topic_costs(members: &[MemberThroughput], mut costs: Vec<f64>, busy: f64) -> Vec<f64> {
    for _ in 0..MAX_COST_FIT_ITERATIONS {
        let mut corrections = vec![(0.0, 0.0); costs.len()];
        for member in members {
            let (weighted_rate, log_speed_error) =
                (member.cost_weighted_consume_rate(&costs), member.ln_actual_over_predicted_speed(&costs, busy));
            let constrains_costs = member.is_saturated || log_speed_error > 0.0;
            if !constrains_costs {
                continue;
            }
            for (topic, rate) in &member.consume_rates_by_topic {
                let share = rate * costs[*topic] / weighted_rate;
                corrections[*topic].0 += share * log_speed_error;
                corrections[*topic].1 += share;
            }
        }
        let mut largest_step: f64 = 0.0;
        for (cost, (log_speed_error, weight)) in
            costs.iter_mut().zip(corrections).filter(|(_, (_, weight))| *weight > 0.0)
        {
            let step = -0.5 * log_speed_error / weight;
            *cost *= step.exp();
            largest_step = largest_step.max(step.abs());
        }
        if largest_step < COST_FIT_TOLERANCE {
            break;
        }
    }
    costs
}
