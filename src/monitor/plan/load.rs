//! The load of a member: its input divided by its capacity. Above 1, its lag grows. This is what a plan balances.

use std::fmt;

use super::Basis;
use crate::assign::{Assignment, GroupInput, TopicPartition};
use crate::health::Pace;

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct MemberLoad {
    pub ratio: f64,
    /// The capacity is that of other members.
    pub is_assumed: bool,
}

/// The loads of a group's members, by their index. Empty if the rates are not known.
#[derive(Debug, Clone, Default)]
pub(crate) struct Loads {
    members: Vec<Option<MemberLoad>>,
    highest: Option<(usize, MemberLoad)>,
}

impl Loads {
    pub(crate) fn of(&self, member: usize) -> Option<MemberLoad> {
        *self.members.get(member)?
    }

    /// The index of the most loaded member, and its load.
    pub(crate) fn highest(&self) -> Option<(usize, MemberLoad)> {
        self.highest
    }
}

impl FromIterator<Option<MemberLoad>> for Loads {
    fn from_iter<I: IntoIterator<Item = Option<MemberLoad>>>(loads: I) -> Self {
        let members: Vec<_> = loads.into_iter().collect();
        let known = members.iter().enumerate().filter_map(|(member, load)| Some((member, (*load)?)));
        Self { highest: known.max_by(|(_, a), (_, b)| a.ratio.total_cmp(&b.ratio)), members }
    }
}

impl Basis {
    /// Those of the current assignment.
    pub(super) fn loads(&self) -> Loads {
        self.member_loads(&self.pace, &self.input, &self.current()).into_iter().map(Some).collect()
    }

    /// Empty unless all inputs and some capacity are known, and the consumers make progress.
    pub(super) fn member_loads(&self, pace: &Pace, group: &GroupInput, assignment: &Assignment) -> Vec<MemberLoad> {
        let load = |((member, held), capacity): ((&crate::assign::MemberInput, &Vec<TopicPartition>), Option<f64>)| {
            let input: f64 = held.iter().filter_map(|tp| pace.written(*tp)).sum();
            let ratio = (input / capacity.filter(|capacity| *capacity > 0.0)?).max(0.0);
            Some(MemberLoad { ratio, is_assumed: !pace.capacity.contains_key(&member.id) })
        };
        let loads = group.members.iter().zip(&assignment.members).zip(pace.capacities(group)).map(load);
        let is_known = pace.none.is_none() && self.knows_input();
        is_known.then(|| loads.collect::<Option<_>>()).flatten().unwrap_or_default()
    }
}

impl fmt::Display for MemberLoad {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{:.0}%", if self.is_assumed { "~" } else { "" }, 100.0 * self.ratio.abs())
    }
}
