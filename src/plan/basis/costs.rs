//! What a record of each topic costs, where the members' throughput shows that topics differ.
//!
//! A member with a backlog is busy all the time, so its rates times the costs add up to 1. A member that keeps up is busy
//! for less. If members of about equal speed cannot explain that with one cost for all topics, and can with a cost for
//! each, plans count records by those costs.

use crate::assign::{MemberInput, TopicPartition};
use crate::plan::Basis;
use crate::plan::forecast::Pace;

/// Speeds that differ from the typical one by more than this factor need an explanation.
const UNEQUAL: f64 = 1.5;
/// Costs explain them if no speed then differs by more than this.
const EXPLAINED: f64 = 1.25;
/// How busy members that keep up are at most. The first value that fits the other members counts.
const BUSY: [f64; 2] = [0.5, 1.0];
const ROUNDS: usize = 100;
/// Any cheaper record costs as good as nothing.
const MAX_RATIO: f64 = 1000.0;

/// The records per second that a member reads, by topic.
struct Throughput {
    rates: Vec<(usize, f64)>,
    is_saturated: bool,
}

impl Throughput {
    fn work(&self, costs: &[f64]) -> f64 {
        self.rates.iter().map(|(topic, rate)| rate * costs[*topic]).sum()
    }

    /// The logarithm of the factor by which it is faster than a typical member would be at these costs.
    fn misfit(&self, costs: &[f64], busy: f64) -> f64 {
        if self.is_saturated { self.work(costs).ln() } else { (self.work(costs) / busy).ln().max(0.0) }
    }
}

impl Basis {
    /// The cost of a record of each topic, as a multiple of the cheapest. `None` if nothing shows that they differ.
    pub(crate) fn topic_costs(&self) -> Option<Vec<f64>> {
        let typical = self.pace.typical().filter(|typical| *typical > 0.0 && self.input.topics.len() > 1)?;
        let members: Vec<Throughput> = self.input.members.iter().filter_map(|member| self.throughput(member)).collect();
        let worst =
            |costs: &[f64], busy| members.iter().map(|it| it.misfit(costs, busy).abs()).fold(0.0, f64::max).exp();
        let equal = vec![1.0 / typical; self.input.topics.len()];
        if worst(&equal, 1.0) <= UNEQUAL {
            return None;
        }
        let mut fitted = BUSY.into_iter().map(|busy| (fit(&members, equal.clone(), busy), busy));
        let (costs, _) = fitted.find(|(costs, busy)| worst(costs, *busy) <= EXPLAINED)?;
        let cheapest = costs.iter().copied().fold(f64::INFINITY, f64::min);
        Some(costs.into_iter().map(|cost| (cost / cheapest).min(MAX_RATIO)).collect())
    }

    /// The pace in records of the cheapest topic.
    pub(in crate::plan) fn weighted_pace(&self, costs: &[f64]) -> Pace {
        let mut pace = self.pace.clone();
        for ((written, backlog), cost) in pace.written.iter_mut().zip(&mut pace.backlog).zip(costs) {
            written.iter_mut().flatten().for_each(|rate| *rate *= cost);
            for records in backlog {
                *records = (*records as f64 * cost).round() as u64;
            }
        }
        for member in &self.input.members {
            if let Some((capacity, throughput)) = pace.capacity.get_mut(&member.id).zip(self.throughput(member)) {
                *capacity = throughput.work(costs);
            }
        }
        pace
    }

    /// `None` if it reads nothing, or is behind without a measured capacity.
    fn throughput(&self, member: &MemberInput) -> Option<Throughput> {
        let rates = |of: &dyn Fn(TopicPartition) -> Option<f64>| {
            let rates = member.owned.iter().filter_map(|tp| Some((tp.topic as usize, of(*tp).filter(|it| *it > 0.0)?)));
            Some(rates.collect::<Vec<_>>()).filter(|rates| !rates.is_empty())
        };
        let written = || rates(&|tp| self.pace.written(tp));
        let Some(capacity) = self.pace.capacity.get(&member.id) else {
            self.pace.keeps_up_with(&member.owned).filter(|input| *input > 0.0)?;
            return Some(Throughput { rates: written()?, is_saturated: false });
        };
        let consumed = |tp: TopicPartition| *self.pace.consumed.get(tp.topic as usize)?.get(tp.partition as usize)?;
        let mut rates = rates(&consumed).or_else(written).filter(|_| *capacity > 0.0)?;
        let scale = capacity / rates.iter().map(|(_, rate)| rate).sum::<f64>();
        for (_, rate) in &mut rates {
            *rate *= scale;
        }
        Some(Throughput { rates, is_saturated: true })
    }
}

/// Corrects each topic's cost, again and again, by the misfits of the members that spend their time on it.
fn fit(members: &[Throughput], mut costs: Vec<f64>, busy: f64) -> Vec<f64> {
    for _ in 0..ROUNDS {
        let mut corrections = vec![(0.0, 0.0); costs.len()];
        for member in members {
            let (work, misfit) = (member.work(&costs), member.misfit(&costs, busy));
            for (topic, rate) in member.rates.iter().filter(|_| member.is_saturated || misfit > 0.0) {
                let share = rate * costs[*topic] / work;
                corrections[*topic].0 += share * misfit;
                corrections[*topic].1 += share;
            }
        }
        for (cost, (misfit, weight)) in costs.iter_mut().zip(corrections).filter(|(_, (_, weight))| *weight > 0.0) {
            *cost *= (-0.5 * misfit / weight).exp();
        }
    }
    costs
}
