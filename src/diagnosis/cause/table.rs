//! The one table of the causes that lagtop infers. docs/reference/advice.md has the same rows. A cell with one
//! explanation names the cause. The others say that it is unknown, with their suspects and the check that tells them apart.

use super::remedies::{offsets, overload, slowness, stopped, unexplained};
use super::symptoms::BacklogScope::{AllMembers, Partition, ScatteredPartitions, SomeMembers};
use super::symptoms::Commits::{Move, StandStill};
use super::symptoms::shift::RateShift::{
    FewerMembers, Load, SlowerOnItsRecords, SlowerSinceDeployment, SlowerThanBefore, SlowerThanPeers, Unclear,
};
use super::symptoms::{BacklogScope, Commits, Symptoms};
use super::{Answer, Case};

/// `None` if the cell has nothing to say, as for an overload that no option cures. No other cell is tried then.
pub(super) fn look_up(case: &Case<'_>, Symptoms { scope, commits, shift }: Symptoms) -> Option<Answer> {
    match (scope, commits, shift) {
        (Partition(_), StandStill, _) => offsets::stuck_record(case),
        (ScatteredPartitions, StandStill, _) => unexplained::quota_or_stuck_records(case),
        (SomeMembers | AllMembers, StandStill, _) => stopped::silent_members(case),

        (Partition(index), Commits::Unknown, _) => offsets::partition_left_behind(case, &case.partitions[index]),
        (SomeMembers | AllMembers, Commits::Unknown, _) => unexplained::hang_or_long_batch(case),

        (_, Move, FewerMembers(change)) => Some(overload::restore_lost_members(case, &change)),
        (_, Move, SlowerSinceDeployment(change, fall)) => Some(slowness::slow_deployment(case, &change, fall)),
        (Partition(index), Move, SlowerOnItsRecords(speed)) => Some(slowness::costly_records(case, index, speed)),
        (SomeMembers, Move, SlowerThanPeers(slow)) => Some(slowness::slow_member(case, slow)),
        (BacklogScope::Unknown, Move, SlowerThanPeers(slow)) => Some(slowness::member_or_its_records(case, slow)),
        (SomeMembers, Move, SlowerThanBefore(slowdown)) => slowness::members_or_what_they_call(case, slowdown),
        (AllMembers | BacklogScope::Unknown, Move, SlowerThanBefore(slowdown)) => {
            Some(slowness::shared_limit(case, slowdown))
        }

        (_, Move, Load) => overload::cure(case, scope),
        (_, Move, Unclear(doubt)) => overload::check_before_cure(case, scope, &doubt),

        _ => None,
    }
}
