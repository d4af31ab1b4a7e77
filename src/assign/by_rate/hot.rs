//! Gives each hot partition a member of its own, so that the others are planned without it.
//!
//! The partition is pinned to that member and asks nothing of it, and the member has no capacity left. The usual search
//! then moves its other partitions away, as far as other members have room. For example, with members that read 100/s,
//! `[150, 60] [10, 10]` is searched as `[0, 60]` on a capacity of 0 beside `[10, 10]` on 100, and the 60 moves.

use super::Rates;
use super::packing::{Demand, Instance, NOBODY};
use super::parts::Part;
use super::search::{Best, TOLERANCE};
use crate::assign::TopicPartition;
use crate::assign::lag_balanced::problem::Problem;

/// The capacity of a member with a hot partition, in records per second. It is not 0, so that drain times stay finite
/// and rounding errors are no overload.
const NO_ROOM: f64 = 1e-6;

/// A partition that no member reads in time, even if it has no other.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct HotPartition {
    pub partition: TopicPartition,
    /// How long it takes alone on the fastest member. Infinite if it never catches up.
    pub seconds: f64,
}

/// The two ways to plan a part.
pub(super) struct Attempts {
    /// Every hot partition has its own member. That may leave too few members for the others, so it only counts if they
    /// drain within these seconds, which the quickest hot partition takes.
    apart: Option<(Instance, f64)>,
    /// Only those that never catch up are set aside, and no member is emptied for them.
    fallback: Instance,
}

pub(super) fn attempts(part: &Part, problem: &Problem, rates: &Rates<'_>, max_moves: Option<u32>) -> Attempts {
    let instance = part.instance(problem, rates, max_moves);
    let in_part = |hot: &HotPartition| {
        let index = part.partitions.binary_search(&problem.flat.number(hot.partition)?).ok()?;
        Some((index, hot.seconds))
    };
    let mut hot: Vec<(usize, f64)> = rates.hot.iter().filter_map(in_part).collect();
    hot.sort_by(|(_, a), (_, b)| b.total_cmp(a));
    let apart = match (hot.last(), max_moves) {
        (Some((_, quickest)), None) => {
            let all = hot.iter().map(|(partition, _)| *partition);
            Some((instance.clone().setting_aside(all, Receiver::AnyMember), *quickest))
        }
        _ => None,
    };
    let hopeless = hot.iter().filter(|(_, seconds)| seconds.is_infinite()).map(|(partition, _)| *partition);
    let receiver = if max_moves.is_some() { Receiver::Nobody } else { Receiver::IdleMember };
    Attempts { apart, fallback: instance.setting_aside(hopeless, receiver) }
}

impl Attempts {
    pub(super) fn best(&self) -> Best<'_> {
        if let Some((apart, seconds)) = &self.apart
            && let Some(best) = apart.best_draining()
            && best.drain_time() <= *seconds
        {
            return best;
        }
        self.fallback.best()
    }
}

/// Who may take a hot partition from its present owner.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Receiver {
    AnyMember,
    IdleMember,
    Nobody,
}

impl Instance {
    fn setting_aside(mut self, hot: impl Iterator<Item = usize>, receiver: Receiver) -> Self {
        let mut counts = vec![0_usize; self.capacities.len()];
        for home in self.homes.iter().filter(|home| **home != NOBODY) {
            counts[*home as usize] += 1;
        }
        for partition in hot {
            let Some(owner) = self.owner_of_hot(partition, &counts, receiver) else { continue };
            if let Some(count) = counts.get_mut(self.homes[partition] as usize) {
                *count -= usize::from(owner != self.homes[partition]);
            }
            self.pins.resize(self.demands.len(), NOBODY);
            self.pins[partition] = owner;
            self.demands[partition] = Demand::default();
            self.capacities[owner as usize] = NO_ROOM;
        }
        self
    }

    /// `counts` are the partitions that each member has now. `None` leaves the partition to the usual search.
    fn owner_of_hot(&self, partition: usize, counts: &[usize], receiver: Receiver) -> Option<u32> {
        let home = self.homes[partition];
        let is_free = |member: u32| self.capacities[member as usize] > NO_ROOM;
        let spare = |member: u32| (self.capacities[member as usize] - self.demands[partition].input).max(0.0);
        let may_receive = |member: &u32| match receiver {
            _ if !is_free(*member) || !self.reads(*member, partition as u32) => false,
            Receiver::AnyMember => true,
            Receiver::IdleMember => counts[*member as usize] == 0,
            Receiver::Nobody => false,
        };
        // Each partition of the receiver has to move, so among equally fast members the emptiest is best.
        let fastest = (0..self.capacities.len() as u32)
            .filter(may_receive)
            .min_by(|a, b| spare(*b).total_cmp(&spare(*a)).then(counts[*a as usize].cmp(&counts[*b as usize])));
        match fastest {
            _ if home == NOBODY => fastest,
            Some(other) if !is_free(home) => Some(other),
            // A member must not lose its last partition. The search can swap it for one of the faster member's.
            Some(other) if spare(other) > TOLERANCE * spare(home) => (counts[home as usize] > 1).then_some(other),
            _ => Some(home),
        }
    }
}
