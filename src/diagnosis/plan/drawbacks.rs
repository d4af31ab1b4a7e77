//! The disadvantages of a plan that remain after the backlog is gone.

use super::solver::{Solution, Solver};
use crate::assign::TopicPartition;
use crate::assign::moves::{Move, Owner};
use crate::model::Name;
use crate::model::figures::plural;

/// The lasting disadvantages of a plan: an overloaded member once traffic evens out, and reads across racks.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Drawbacks {
    /// The id and load of the most overloaded member, if every partition of a topic received the same traffic.
    member_overloaded_by_even_traffic: Option<(Name, f64)>,
    partitions_moved_out_of_rack: usize,
}

impl Drawbacks {
    pub(in crate::diagnosis::plan) fn of(solver: &Solver<'_>, plan: &Solution<'_>) -> Self {
        Self {
            member_overloaded_by_even_traffic: member_overloaded_by_even_traffic(solver, plan),
            partitions_moved_out_of_rack: partitions_moved_out_of_rack(plan),
        }
    }

    /// Describes each drawback in a sentence that begins in lower case. `name_of` maps a member id to its display name.
    pub(crate) fn sentences(&self, name_of: &dyn Fn(&Name) -> Name) -> Vec<String> {
        let overload = self.member_overloaded_by_even_traffic.as_ref().map(|(id, load)| {
            format!("if the traffic evens out, the plan puts {} at {:.0}%", name_of(id), 100.0 * load)
        });
        let racks = (self.partitions_moved_out_of_rack > 0).then(|| {
            format!(
                "the plan moves {} out of the reader's rack",
                plural(self.partitions_moved_out_of_rack, "partition")
            )
        });
        overload.into_iter().chain(racks).collect()
    }
}

/// How many partitions have a replica in their consumer's rack now (KIP-392), but would not under the plan.
pub(in crate::diagnosis::plan) fn partitions_moved_out_of_rack(plan: &Solution<'_>) -> usize {
    let group = &*plan.what_if_group;
    let is_local = |member: u32, tp: TopicPartition| {
        let racks = group.topics[tp.topic as usize].racks.get(tp.partition as usize)?;
        Some(racks.contains(&group.members[member as usize].rack?))
    };
    let leaves_rack = |moved: &&Move| match moved.from {
        Owner::Member(from) => {
            [from, moved.to].map(|member| is_local(member, moved.partition)) == [Some(true), Some(false)]
        }
        Owner::Former(_) => false,
    };
    plan.moves.voluntary.iter().filter(leaves_rack).count()
}

fn member_overloaded_by_even_traffic(solver: &Solver<'_>, plan: &Solution<'_>) -> Option<(Name, f64)> {
    // Only a plan by rates gives up even partition counts.
    if !plan.is_planned_by_rates || plan.moves.count() == 0 {
        return None;
    }
    let topics = solver.cost_weighted_rates.written.iter().zip(&plan.what_if_group.topics);
    let means: Vec<f64> =
        topics.map(|(rates, topic)| rates.iter().flatten().sum::<f64>() / f64::from(topic.count().max(1))).collect();
    let members = plan
        .what_if_group
        .members
        .iter()
        .zip(&plan.assignment.members)
        .zip(solver.cost_weighted_rates.member_capacities(&plan.what_if_group));
    let loads = members.filter_map(|((member, assigned), capacity)| {
        let input: f64 = assigned.iter().filter_map(|tp| means.get(tp.topic as usize)).sum();
        Some((&member.id, input / capacity.filter(|capacity| *capacity > 0.0)?))
    });
    let (id, load) = loads.max_by(|a, b| a.1.total_cmp(&b.1))?;
    (load >= 1.0).then(|| (id.clone(), load))
}
