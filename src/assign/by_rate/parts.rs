//! [`Part`]: members and partitions that can be planned without the rest of their group, because they share no topic
//! with it. A Spring application has one for each listener.

use super::Rates;
use super::packing::{Instance, NOBODY};
use crate::assign::lag_balanced::problem::Problem;

/// The most pairs of member and topic for which the search keeps each topic spread.
const MAX_SPREAD: usize = 1_000_000;

/// Members, topics and partitions by their numbers in the [`Problem`]. An [`Instance`] numbers them by their index here.
pub(super) struct Part {
    /// Ascending.
    pub members: Vec<u32>,
    topics: Vec<u32>,
    /// Ascending, and so topic by topic.
    pub partitions: Vec<u32>,
}

impl Part {
    pub(super) fn whole(problem: &Problem) -> Self {
        Self::of(problem, (0..problem.members as u32).collect(), problem.named.clone())
    }

    /// The smallest parts. Two topics are in one part if some member subscribes to both.
    pub(super) fn split(problem: &Problem) -> Vec<Self> {
        if problem.equal {
            return vec![Self::whole(problem)];
        }
        let mut other_members: Vec<u32> = (0..problem.members as u32).collect();
        let mut other_topics = problem.named.clone();
        let mut parts = Vec::new();
        while let Some(first) = other_topics.pop() {
            let (mut members, mut topics, mut visited) = (Vec::new(), vec![first], 0);
            while let Some(&topic) = topics.get(visited) {
                for member in other_members.extract_if(.., |member| problem.reads(*member, topic)) {
                    topics.extend(other_topics.extract_if(.., |other| problem.reads(member, *other)));
                    members.push(member);
                }
                visited += 1;
            }
            members.sort_unstable();
            topics.sort_unstable_by_key(|topic| problem.flat.of_topic(*topic).start);
            parts.push(Self::of(problem, members, topics));
        }
        parts
    }

    fn of(problem: &Problem, members: Vec<u32>, topics: Vec<u32>) -> Self {
        let partitions = topics.iter().flat_map(|topic| problem.flat.of_topic(*topic)).collect();
        Self { members, topics, partitions }
    }

    /// The part's entries of `capacities`, which is in the order of the group's members.
    pub(super) fn capacities(&self, problem: &Problem, capacities: &[f64]) -> Vec<f64> {
        self.members.iter().map(|member| capacities[problem.by_rank[*member as usize] as usize]).collect()
    }

    pub(super) fn instance(&self, problem: &Problem, rates: &Rates<'_>, max_moves: Option<u32>) -> Instance {
        let demand = |number: u32| (rates.demand)(problem.flat.partition(number));
        let capacity = |member: &u32| rates.capacities[problem.by_rank[*member as usize] as usize];
        let home = |number: &u32| {
            let index = self.members.binary_search(&problem.homes[*number as usize]);
            index.map_or(NOBODY, |index| index as u32)
        };
        let share = |topic: &u32| {
            let input: f64 = problem.flat.of_topic(*topic).map(|number| demand(number).input).sum();
            let subscribers = self.members.iter().filter(|member| problem.reads(**member, *topic));
            input / subscribers.map(capacity).sum::<f64>().max(f64::MIN_POSITIVE)
        };
        let pairs = self.members.len() * self.topics.len();
        let spreads = rates.spreads_topics && self.topics.len() > 1 && pairs <= MAX_SPREAD;
        let topics = (0..).zip(&self.topics);
        Instance {
            demands: self.partitions.iter().map(|number| demand(*number)).collect(),
            homes: self.partitions.iter().map(home).collect(),
            topics: topics.flat_map(|(index, topic)| problem.flat.of_topic(*topic).map(move |_| index)).collect(),
            pins: Vec::new(),
            capacities: self.capacities(problem, rates.capacities),
            subscriptions: self.subscriptions(problem),
            shares: if spreads { self.topics.iter().map(share).collect() } else { Vec::new() },
            even_inputs: Vec::new(),
            max_moves: max_moves.map_or(usize::MAX, |max| max.saturating_sub(problem.forced) as usize),
        }
    }

    /// See [`Instance::subscriptions`].
    fn subscriptions(&self, problem: &Problem) -> Vec<Vec<bool>> {
        let of_member = |member: &u32| {
            let member = *member;
            self.topics.iter().map(move |topic| problem.reads(member, *topic))
        };
        if problem.equal || self.members.iter().flat_map(of_member).all(|is_subscribed| is_subscribed) {
            return Vec::new();
        }
        self.members.iter().map(|member| of_member(member).collect()).collect()
    }
}
