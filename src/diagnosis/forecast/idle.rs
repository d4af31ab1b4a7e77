//! Why a member has no partitions. That takes the group as an assignor sees it, and so is part of this stage.

use super::Basis;
use crate::diagnosis::evidence::ObservedGroup;
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::rebalances::IdleReason;
use crate::diagnosis::rebalances::idle::AssignmentState;
use crate::model::{GroupKind, GroupState, Name};

/// Whether a member without partitions counts as idle. It does not while assignments are being made.
pub(super) fn can_have_idle_members(group: &ObservedGroup) -> bool {
    !group.state.is_assigning() && group.wait_for_second_cooperative_round.is_none()
}

pub(super) fn explain_idle_members(members: &mut [MemberView], group: &ObservedGroup, basis: &Basis) {
    if !can_have_idle_members(group) {
        return;
    }
    let are_subscriptions_assumed = members.iter().any(|member| member.subscription.is_none());
    let member_count = members.len();
    let active_tasks = members.iter().map(MemberView::active_tasks).sum();
    for (index, member) in members.iter_mut().enumerate().filter(|(_, member)| member.is_idle()) {
        let state = assignment_state(group, member);
        let reason = match &member.log {
            Some(log) if group.kind == GroupKind::Streams => {
                IdleReason::of_tasks(&log.tasks.clone().unwrap_or_default(), member_count, active_tasks, state)
            }
            _ if basis.assigns_tasks() => IdleReason::of_unknown_tasks(member_count, basis.tasks(), state),
            _ => IdleReason::of(&basis.input, index, state),
        };
        let is_waiting = reason == IdleReason::LeftOut && has_new_unassigned_partitions(group, member);
        let reason = if is_waiting { IdleReason::AwaitsMetadataRefresh } else { reason };
        member.idle = Some(reason);
        member.idle_assumed = are_subscriptions_assumed && reason.needs_subscriptions();
    }
}

/// Whether a topic that this member of a classic group subscribes to has owners for its first partitions, but not for
/// its last. Clients see added partitions only at their next metadata refresh, which may take five minutes.
fn has_new_unassigned_partitions(group: &ObservedGroup, member: &MemberView) -> bool {
    let is_subscribed =
        |topic: &Name| member.subscription.as_ref().is_none_or(|topics| topics.binary_search(topic).is_ok());
    let mut topics = group.partitions.chunk_by(|a, b| a.topic == b.topic);
    group.kind == GroupKind::Classic
        && topics.any(|rows| match rows {
            [first, .., last] => first.owner.is_some() && last.owner.is_none() && is_subscribed(&first.topic),
            _ => false,
        })
}

/// How far a member without partitions has progressed in the group's rebalance.
fn assignment_state(group: &ObservedGroup, member: &MemberView) -> AssignmentState {
    let epoch = member.log.as_ref().and_then(|log| log.epoch).map(|epoch| epoch.0);
    let awaits = member.awaits.as_ref().map_or(0, Vec::len);
    let behind = epoch.zip(group.assignment_epoch).is_some_and(|(epoch, assignment)| (0..assignment).contains(&epoch));
    match group.state {
        _ if awaits > 0 => AssignmentState::Awaits(awaits),
        GroupState::Stable => AssignmentState::Settled,
        GroupState::NotReady => AssignmentState::NotReady,
        // The member has reached its target, which is empty, even if others have not reached theirs.
        GroupState::Reconciling if epoch.is_some() && epoch == group.epoch => AssignmentState::Settled,
        GroupState::Reconciling | GroupState::Assigning if behind || epoch == Some(0) => AssignmentState::Joined,
        _ => AssignmentState::Rebalancing,
    }
}
