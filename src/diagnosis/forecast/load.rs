//! The load of a member: its input divided by its capacity. Above 1, its lag grows. This is what a plan balances.

use std::fmt;

use super::{Basis, Pace};
use crate::assign::{Assignment, GroupInput, MemberInput, TopicPartition};

/// How busy a member is under an assignment.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct MemberLoad {
    /// The produce rate of the member's partitions divided by its capacity. Above 1, the member's lag grows.
    pub produce_rate_over_capacity: f64,
    /// The member's capacity was not measured, but assumed from other members.
    pub is_capacity_assumed: bool,
    /// The member keeps up with more than its peers were measured at, so only a lower bound of its capacity is known.
    pub is_upper_bound: bool,
}

/// The load of each member of a group, by member index. Empty if the rates are not known.
#[derive(Debug, Clone, Default)]
pub(crate) struct MemberLoads {
    load_by_member: Vec<Option<MemberLoad>>,
    most_loaded_member: Option<(usize, MemberLoad)>,
}

impl MemberLoads {
    pub(crate) fn load_of_member(&self, member: usize) -> Option<MemberLoad> {
        *self.load_by_member.get(member)?
    }

    /// Whether some member may have far more room than its load shows.
    pub(crate) fn has_upper_bound(&self) -> bool {
        self.load_by_member.iter().flatten().any(|load| load.is_upper_bound)
    }

    /// The index of the most loaded member, and its load.
    pub(crate) fn most_loaded_member(&self) -> Option<(usize, MemberLoad)> {
        self.most_loaded_member
    }
}

impl FromIterator<Option<MemberLoad>> for MemberLoads {
    fn from_iter<I: IntoIterator<Item = Option<MemberLoad>>>(loads: I) -> Self {
        let members: Vec<_> = loads.into_iter().collect();
        let known = members.iter().enumerate().filter_map(|(member, load)| Some((member, (*load)?)));
        Self {
            most_loaded_member: known
                .max_by(|(_, a), (_, b)| a.produce_rate_over_capacity.total_cmp(&b.produce_rate_over_capacity)),
            load_by_member: members,
        }
    }
}

impl Basis {
    /// The load of each member under the current assignment.
    pub(crate) fn current_member_loads(&self) -> MemberLoads {
        self.member_loads(&self.pace, &self.input, &self.current()).into_iter().map(Some).collect()
    }

    /// The load of each member under `assignment`. Empty unless all produce rates and some capacity are known, and the
    /// consumers make progress.
    pub(crate) fn member_loads(&self, pace: &Pace, group: &GroupInput, assignment: &Assignment) -> Vec<MemberLoad> {
        let fastest = pace.capacity.values().copied().reduce(f64::max);
        let load = |((member, assigned), capacity): ((&MemberInput, &Vec<TopicPartition>), Option<f64>)| {
            let input: f64 = assigned.iter().filter_map(|tp| pace.written(*tp)).sum();
            let ratio = (input / capacity.filter(|capacity| *capacity > 0.0)?).max(0.0);
            let is_capacity_assumed = !pace.capacity.contains_key(&member.id);
            Some(MemberLoad {
                produce_rate_over_capacity: ratio,
                is_capacity_assumed,
                is_upper_bound: is_capacity_assumed && capacity > fastest,
            })
        };
        let loads = group.members.iter().zip(&assignment.members).zip(pace.member_capacities(group)).map(load);
        let is_known = pace.none.is_none() && self.knows_all_write_rates();
        if is_known { loads.collect::<Option<_>>().unwrap_or_default() } else { Vec::new() }
    }
}

impl fmt::Display for MemberLoad {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}{:.0}%",
            match (self.is_upper_bound, self.is_capacity_assumed) {
                (true, _) => "<",
                (false, true) => "~",
                (false, false) => "",
            },
            100.0 * self.produce_rate_over_capacity.abs()
        )
    }
}
