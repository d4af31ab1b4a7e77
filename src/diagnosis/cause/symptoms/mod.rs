//! The three measurements that [the table](super::table) reads: where the backlog is, whether its commits move, and what
//! changed. Each can be unknown.

pub(super) mod doubt;
pub(super) mod held;
pub(super) mod partition;
pub(super) mod shift;
pub(super) mod stop;

use super::Case;
use crate::diagnosis::plan::SlowMember;
use shift::Shift;

/// Where the backlog is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    /// The partition with this index falls behind by itself, whoever owns it.
    Partition(usize),
    /// Many partitions of several members, beside others that go on.
    ScatteredPartitions,
    /// One member, or up to half of them.
    SomeMembers,
    AllMembers,
    /// No member is late, or nothing tells a slow member from one of its partitions.
    Unknown,
}

/// Whether the commits of the backlog move.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Commits {
    Move,
    /// They are overdue.
    StandStill,
    /// They have not moved for a while, but one long batch could take as long.
    Unknown,
}

#[derive(Debug, Clone)]
pub(crate) struct Symptoms {
    pub(super) place: Place,
    pub(super) commits: Commits,
    pub(super) shift: Shift,
}

impl Symptoms {
    pub(super) fn measure(case: &Case<'_>) -> Self {
        // Speeds mean nothing without commits.
        if let Some((place, commits)) = stop::measure(case) {
            return Self { place, commits, shift: Shift::Unknown };
        }
        let current = Self::of_slowdown(case);
        if let Some(held) = case.context.held_symptoms.as_deref()
            && current.as_ref().is_none_or(|current| !current.replaces(held))
        {
            return held.clone();
        }
        current.unwrap_or_else(|| {
            let place = partition::hot_partition(case).map_or_else(|| Place::of_late_members(case), Place::Partition);
            let load = || doubt::doubt_about_load(case, place).map_or(Shift::Load, Shift::Unclear);
            Self { place, commits: Commits::Move, shift: if case.are_speeds_known { load() } else { Shift::Unknown } }
        })
    }

    /// `None` unless the members are fewer or slower than they should be. This runs no search for options.
    fn of_slowdown(case: &Case<'_>) -> Option<Self> {
        let shift = Shift::of_slowdown(case)?;
        let sole_member = shift.sole_slower_member();
        let (place, shift) = match (sole_member.and_then(|member| partition::costly_partition(case, member)), shift) {
            (Some((partition, speed)), _) => (Place::Partition(partition), Shift::SlowerOnItsRecords(speed)),
            (None, Shift::SlowerThanPeers(slow)) if !is_member_at_fault(case, slow) => {
                (Place::Unknown, Shift::SlowerThanPeers(slow))
            }
            (None, shift) if sole_member.is_some() => (Place::SomeMembers, shift),
            (None, shift) => (Place::of_late_members(case), shift),
        };
        Some(Self { place, commits: Commits::Move, shift })
    }
}

/// Whether no single partition explains why the member is slower than its peers.
fn is_member_at_fault(case: &Case<'_>, slow: SlowMember) -> bool {
    slow.other_slow_members > 0 || case.member_progress(slow.member_index).is_equally_fast_in_its_partitions
}

impl Place {
    fn of_late_members(case: &Case<'_>) -> Self {
        Self::of_members(case.member_speeds.lagging_owners().count(), case.member_speeds.owners.len())
    }

    fn of_members(late: usize, owners: usize) -> Self {
        match late {
            0 => Self::Unknown,
            2.. if 2 * late > owners => Self::AllMembers,
            _ => Self::SomeMembers,
        }
    }
}
