//! The load of a member: its input divided by its capacity. Above 1, its lag grows. This is what a plan balances.

use std::fmt;
use std::time::Duration;

use super::Pace;
use crate::assign::{Assignment, GroupInput, MemberInput, TopicPartition};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::plan::{Basis, PlanView, PlannedMember};

/// The lowest and the highest factor by which a member's real capacity may differ from its measured capacity.
const MEASURED_CAPACITY_FACTOR_RANGE: (f64, f64) = (0.96, 1.04);
/// The lowest and the highest factor by which an unmeasured member's capacity may differ from the assumed one. The
/// range leans upwards, because only members that fell behind are measured, and those tend to be slow.
const ASSUMED_CAPACITY_FACTOR_RANGE: (f64, f64) = (0.95, 1.2);

/// The shortest and the longest likely drain time. The longest is [`Duration::MAX`] if the lag may never drain.
pub(crate) type DrainRange = (Duration, Duration);

/// How busy a member is under an assignment.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct MemberLoad {
    /// The produce rate of the member's partitions divided by its capacity. Above 1, the member's lag grows.
    pub produce_rate_over_capacity: f64,
    /// The member's capacity was not measured, but assumed from other members.
    pub is_capacity_assumed: bool,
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

    /// The index of the most loaded member, and its load.
    pub(crate) fn most_loaded_member(&self) -> Option<(usize, MemberLoad)> {
        self.most_loaded_member
    }

    /// The shortest and the longest likely drain time of a plan whose members have these loads. A member drains with
    /// its spare capacity, so at a load of 90 %, a capacity that is 5 % higher cuts the time by a third.
    pub(crate) fn drain_range(&self, plan: &PlanView) -> Option<DrainRange> {
        let Drain::In(_) = plan.drains.group.drain else { return None };
        let pause = plan.drains.rebalance.unwrap_or_default();
        let of_member = |(member, load): (&PlannedMember, &Option<MemberLoad>)| {
            let (Drain::In(time), Some(load)) = (member.drain.drain, load) else { return None };
            let (slower, faster) =
                if load.is_capacity_assumed { ASSUMED_CAPACITY_FACTOR_RANGE } else { MEASURED_CAPACITY_FACTOR_RANGE };
            let at = |capacity: f64| {
                let seconds = time.as_secs_f64() * (1.0 - load.produce_rate_over_capacity)
                    / (capacity - load.produce_rate_over_capacity);
                Duration::try_from_secs_f64(seconds).map_or(Duration::MAX, |time| time.saturating_add(pause))
            };
            Some((at(faster), at(slower)))
        };
        plan.members.iter().zip(&self.load_by_member).filter_map(of_member).reduce(|a, b| (a.0.max(b.0), a.1.max(b.1)))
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
    pub(in crate::diagnosis::plan) fn current_member_loads(&self) -> MemberLoads {
        self.member_loads(&self.pace, &self.input, &self.current()).into_iter().map(Some).collect()
    }

    /// The load of each member under `assignment`. Empty unless all produce rates and some capacity are known, and the
    /// consumers make progress.
    pub(in crate::diagnosis::plan) fn member_loads(
        &self,
        pace: &Pace,
        group: &GroupInput,
        assignment: &Assignment,
    ) -> Vec<MemberLoad> {
        let load = |((member, assigned), capacity): ((&MemberInput, &Vec<TopicPartition>), Option<f64>)| {
            let input: f64 = assigned.iter().filter_map(|tp| pace.written(*tp)).sum();
            let ratio = (input / capacity.filter(|capacity| *capacity > 0.0)?).max(0.0);
            Some(MemberLoad {
                produce_rate_over_capacity: ratio,
                is_capacity_assumed: !pace.capacity.contains_key(&member.id),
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
            if self.is_capacity_assumed { "~" } else { "" },
            100.0 * self.produce_rate_over_capacity.abs()
        )
    }
}
