//! The three measurements that [the table](super::table) reads: where the backlog is, whether its commits move, and what
//! changed. Each can be unknown.

pub(super) mod doubt;
pub(super) mod held;
pub(super) mod partition;
pub(super) mod shift;
pub(super) mod stop;

use super::Case;
use crate::diagnosis::plan::SlowMember;
use shift::RateShift;

/// Where the backlog is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum BacklogScope {
    /// The partition with this index falls behind by itself, whoever owns it.
    Partition(usize),
    /// Many partitions of several members, beside others that go on.
    ScatteredPartitions,
    /// One member, or up to half of them.
    SomeMembers,
    /// More than half of them.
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
    pub(super) scope: BacklogScope,
    pub(super) commits: Commits,
    pub(super) shift: RateShift,
}

impl Symptoms {
    /// `None` unless a backlog waits for commits. Speeds mean nothing without those.
    pub(super) fn of_stop(case: &Case<'_>) -> Option<Self> {
        let (scope, commits) = stop::measure(case)?;
        Some(Self { scope, commits, shift: RateShift::Unknown })
    }

    pub(super) fn of_moving_commits(case: &Case<'_>) -> Self {
        let current = Self::of_slowdown(case);
        if let Some(held) = case.context.held_symptoms.as_deref()
            && current.as_ref().is_none_or(|current| !current.replaces(held))
        {
            return held.clone();
        }
        current.unwrap_or_else(|| {
            let scope = partition::hot_partition(case)
                .map_or_else(|| BacklogScope::of_late_members(case), BacklogScope::Partition);
            let load = || doubt::doubt_about_load(case, scope).map_or(RateShift::Load, RateShift::Unclear);
            Self {
                scope,
                commits: Commits::Move,
                shift: if case.are_speeds_known { load() } else { RateShift::Unknown },
            }
        })
    }

    /// `None` unless the members are fewer or slower than they should be. This runs no search for options.
    fn of_slowdown(case: &Case<'_>) -> Option<Self> {
        let shift = RateShift::of_slowdown(case)?;
        let sole_member = shift.sole_slower_member();
        let (scope, shift) = match (sole_member.and_then(|member| partition::costly_partition(case, member)), shift) {
            (Some((partition, speed)), _) => (BacklogScope::Partition(partition), RateShift::SlowerOnItsRecords(speed)),
            (None, RateShift::SlowerThanPeers(slow)) if !is_member_at_fault(case, slow) => {
                (BacklogScope::Unknown, RateShift::SlowerThanPeers(slow))
            }
            (None, shift) if sole_member.is_some() => (BacklogScope::SomeMembers, shift),
            (None, shift) => (BacklogScope::of_late_members(case), shift),
        };
        Some(Self { scope, commits: Commits::Move, shift })
    }
}

/// Whether no single partition explains why the member is slower than its peers.
fn is_member_at_fault(case: &Case<'_>, slow: SlowMember) -> bool {
    slow.other_slow_members > 0 || case.member_progress(slow.member_index).is_equally_fast_in_its_partitions
}

impl BacklogScope {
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
