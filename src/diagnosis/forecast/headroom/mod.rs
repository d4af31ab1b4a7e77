//! How much more input a healthy group can take.
//!
//! A member's capacity shows only under a backlog, so [`HeadroomMemory`] keeps the last one. If the busiest member
//! receives 40 records a second and once read 100, its load is 40 %, and the group can take 2.5 times its input.

mod input;
mod memory;
mod traffic;

pub(crate) use memory::{HeadroomMemory, SteadyRates};
pub(crate) use traffic::Traffic;

use super::{Basis, MemberLoad, MemberLoads, Pace, rounded};
use crate::assign::MemberInput;
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::evidence::learned::capacity::MeasuredCapacity;
use crate::model::Wall;

/// Below this, every load would read 0 %, and the headroom would be no forecast of anything.
pub(crate) const MIN_SHOWN_LOAD: f64 = 0.005;

/// What is known of the spare capacity of a group that keeps up.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum SpareCapacity {
    Measured {
        headroom: Headroom,
        at: Wall,
        /// None of the members that were measured is still there, as after a deployment.
        predates_members: bool,
    },
    Unknown {
        /// The highest input that the group has kept up with, in records per second.
        highest_input: Option<f64>,
    },
    /// Next to nothing arrives.
    NoInput,
}

/// How much input a group can take under an assignment.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Headroom {
    pub(crate) busiest_member: MemberLoad,
    /// The group's records per second: those of the last minutes, or the mean over a cycle of bursts or waves.
    pub input: f64,
    /// A multiple of that input.
    pub factor: f64,
    /// A partition reaches a speed limit of its own before its member is fully busy.
    pub is_limited_by_partition: bool,
}

impl Pace {
    /// The headroom under the assignment that has these loads; `None` without loads or input.
    pub(crate) fn headroom(&self, loads: &MemberLoads) -> Option<Headroom> {
        let (_, busiest_member) = loads.most_loaded_member()?;
        let (input, busiest_partition) = (self.total_input(), self.inputs().fold(0.0, f64::max));
        let of_partition = self.partition_speed.map_or(0.0, |speed| busiest_partition / speed);
        let load = busiest_member.produce_rate_over_capacity.max(of_partition);
        let is_limited_by_partition = of_partition > busiest_member.produce_rate_over_capacity;
        (load >= MIN_SHOWN_LOAD).then_some(Headroom {
            busiest_member,
            input,
            factor: load.recip(),
            is_limited_by_partition,
        })
    }
}

impl Basis {
    /// Gives a group whose records are all fresh its steady input and its remembered capacity, and no backlog, so that
    /// its plans do not depend on the timing of commits. It changes nothing, and returns `None`, if the input is
    /// unknown or more than a member can read.
    pub(crate) fn settle(&mut self, rates: &SteadyRates, partitions: &[PartitionView]) -> Option<SpareCapacity> {
        if rates.input.len() != partitions.len() || self.pace.none.is_some() || !self.pace.unknown_lags.is_empty() {
            return None;
        }
        // The basis has the topics in the order of the partitions.
        let (mut written, mut input) = (self.pace.written.clone(), rates.input.iter());
        for (of_topic, rows) in written.iter_mut().zip(partitions.chunk_by(|a, b| a.topic == b.topic)) {
            for (row, rate) in rows.iter().zip(&mut input) {
                if let Some(own) = of_topic.get_mut(row.partition as usize) {
                    *own = Some(rounded(f64::from(*rate)));
                }
            }
        }
        let mut pace = Pace { written, rebalance: self.pace.rebalance, ..Pace::default() };
        if let Some(measured) = &rates.capacity {
            pace.capacity =
                self.input.members.iter().map(|member| member.id.clone()).zip(self.capacities(measured)).collect();
            pace.partition_speed = measured.partition.map(|speed| rounded(speed.into()));
        }
        let is_overloaded = |member: &MemberInput| {
            pace.capacity.get(&member.id).is_some_and(|capacity| pace.total_write_rate(&member.owned) > Some(*capacity))
        };
        if self.input.members.iter().any(is_overloaded) {
            return None;
        }
        pace.backlog = std::mem::take(&mut self.pace.backlog);
        pace.backlog.iter_mut().for_each(|topic| topic.fill(0));
        self.pace = pace;
        Some(self.spare_capacity(rates))
    }

    fn capacities(&self, measured: &MeasuredCapacity) -> impl Iterator<Item = f64> {
        // Members with other topics do other work, so the median of all says nothing about one of them.
        let assumed =
            if self.input.has_several_pools() { measured.of_slowest_member() } else { measured.median.into() };
        self.input.members.iter().map(move |member| rounded(measured.of_member(&member.id).unwrap_or(assumed)))
    }

    fn spare_capacity(&self, rates: &SteadyRates) -> SpareCapacity {
        let Some(measured) = &rates.capacity else {
            if rates.input.iter().all(|rate| *rate <= 0.0) {
                return SpareCapacity::NoInput;
            }
            return SpareCapacity::Unknown { highest_input: rates.highest_input.map(f64::from) };
        };
        let predates_members = self.input.members.iter().all(|member| measured.of_member(&member.id).is_none());
        self.pace.headroom(&self.current_member_loads()).map_or(SpareCapacity::NoInput, |headroom| {
            SpareCapacity::Measured { headroom, at: measured.at, predates_members }
        })
    }
}
