//! Asks for the members and offsets of the selected groups, in one batch for each coordinator.

use std::collections::{BTreeMap, BTreeSet};

use tokio::time::Instant;

use super::calls::{Answer, Call, Calls};
use super::group_table::{GroupEntry, GroupOffsets, GroupResponse, Route};
use super::schedule;
use super::state::ClusterState;
use crate::input::kafka::{CallError, ClusterClient, Log};
use crate::model::{GroupKind, GroupState, Name, Presence};

/// Whether this poll should ask for a group.
fn is_due(group: &GroupEntry, forced: bool, is_batched: bool) -> bool {
    let has_rested = |time| group.requested.is_none_or(|at| at.elapsed() >= time);
    // librdkafka needs several requests for each group, so it skips those that the log covers and that are at rest.
    let is_covered = || {
        let is_rebalancing = group.listed_state.is_none_or(GroupState::is_between_generations);
        group.follows_log() && !group.is_dirty && !is_rebalancing && !has_rested(schedule::COVERED_GROUP)
    };
    // A broker that lacks the request may be upgraded, or the group may move to another.
    group.has_request(is_batched)
        && (!group.is_unsupported || forced || has_rested(schedule::FAILED))
        && (!group.is_denied || forced || has_rested(schedule::DENIED))
        && (is_batched || !is_covered())
}

/// Looks up the coordinators of groups that are new or have failed. For listed groups the client knows them already.
pub(super) fn find_coordinators(forced: bool, calls: &mut Calls, state: &mut ClusterState) {
    // FindCoordinator would make a cluster that has never had a group create `__consumer_offsets`.
    if state.listed_groups > 0 || state.presence(Log::Groups.topic()) == Presence::Present {
        state.selection.named_groups().for_each(|name| _ = state.groups.entry(&name));
    }
    let needs_route = |group: &GroupEntry| group.route == Route::Unknown && is_due(group, forced, state.is_batched);
    let names: Vec<Name> =
        state.groups.entries_mut().filter(|(_, group)| needs_route(group)).map(|(name, _)| name.clone()).collect();
    if !names.is_empty() && !calls.is_in_flight(&Call::Coordinators) {
        calls.ask(Call::Coordinators, |client| async move {
            let coordinators = client.coordinators(&names).await;
            Answer::Coordinators(names.into_iter().zip(coordinators).collect())
        });
    }
}

pub(super) fn take_coordinators(answers: Vec<(Name, Result<Option<i32>, CallError>)>, state: &mut ClusterState) {
    let (now, log_sequence) = (state.clock.now(), state.log.sequence());
    for (name, answer) in answers {
        let group = state.groups.entry(&name);
        match answer {
            Ok(coordinator) => group.route = Route::Coordinator(coordinator),
            Err(error) => {
                group.requested = Some(Instant::now());
                let (description, offsets) = (Err(error.clone()), GroupOffsets::Committed(Err(error)));
                store(group, GroupResponse { requested_at: now, received_at: now, log_sequence, description, offsets });
            }
        }
    }
}

/// Asks for every group that is due. A client that cannot batch gets those on screen, and of the others those that
/// have waited longest.
pub(super) fn ask(forced: bool, on_screen: Option<&[Name]>, calls: &mut Calls, state: &mut ClusterState) {
    let due = state.groups.entries_mut().filter_map(|(name, group)| {
        let Route::Coordinator(coordinator) = group.route else { return None };
        let is_free = !calls.is_in_flight(&Call::Groups(coordinator));
        (is_free && is_due(group, forced, state.is_batched)).then_some((coordinator, name, group))
    });
    let mut due: Vec<_> = due.collect();
    if let Some(limit) = calls.limits().max_groups_per_poll {
        let on_screen: BTreeSet<&Name> = on_screen.into_iter().flatten().collect();
        due.sort_by_key(|(_, name, group)| (!on_screen.contains(name), group.requested));
        due.truncate(due.partition_point(|(_, name, _)| on_screen.contains(name)) + limit);
    }
    calls.group_count = calls.group_count.max(due.len());
    let now = Instant::now();
    let mut batches: BTreeMap<Option<i32>, Vec<(Name, GroupKind)>> = BTreeMap::new();
    for (coordinator, name, group) in due {
        group.requested = Some(now);
        batches.entry(coordinator).or_default().push((name.clone(), group.kind.clone()));
    }
    let (clock, requested_at, log_sequence) = (state.clock, state.clock.now(), state.log.sequence());
    for (coordinator, groups) in batches {
        calls.ask(Call::Groups(coordinator), |client| async move {
            let (descriptions, offsets) = tokio::join!(client.describe_groups(&groups), offsets(&*client, &groups));
            let received_at = clock.now();
            let responses = descriptions.into_iter().zip(offsets).map(|(description, offsets)| GroupResponse {
                requested_at,
                received_at,
                log_sequence,
                description,
                offsets,
            });
            Answer::Groups(groups.into_iter().map(|(name, _)| name).zip(responses).collect())
        });
    }
}

/// The offsets of each group, from the request for its kind.
async fn offsets(client: &dyn ClusterClient, groups: &[(Name, GroupKind)]) -> Vec<GroupOffsets> {
    let (mut committing, mut sharing) = (Vec::new(), Vec::new());
    for (name, kind) in groups.iter().filter(|(_, kind)| kind.reads_partitions()) {
        if *kind == GroupKind::Share { &mut sharing } else { &mut committing }.push(name.clone());
    }
    let (committed, shared) = tokio::join!(client.committed_offsets(&committing), client.share_offsets(&sharing));
    let (mut committed, mut shared) = (committed.into_iter(), shared.into_iter());
    let offsets = groups.iter().map(|(_, kind)| match kind {
        GroupKind::Share => shared.next().map(GroupOffsets::Share),
        kind if kind.reads_partitions() => committed.next().map(GroupOffsets::Committed),
        _ => None,
    });
    offsets.map(|offsets| offsets.unwrap_or(GroupOffsets::NotRequested)).collect()
}

/// Stores responses until they are merged. The log end offsets are read afterwards.
pub(super) fn take(responses: Vec<(Name, GroupResponse)>, state: &mut ClusterState) {
    state.has_group_responses = true;
    for (name, response) in responses {
        if response.description.is_ok() {
            state.last_response_at = state.last_response_at.max(response.received_at);
        }
        store(state.groups.entry(&name), response);
    }
}

fn store(group: &mut GroupEntry, response: GroupResponse) {
    let error = response.description.as_ref().err();
    let has_offsets = matches!(response.offsets, GroupOffsets::Committed(Ok(_)) | GroupOffsets::Share(Ok(_)));
    group.is_denied = error.is_some_and(CallError::is_denied) && !has_offsets;
    group.is_unsupported = error.is_some_and(CallError::is_unsupported) && !has_offsets;
    match &response.description {
        Ok(described) if described.outline.coordinator.is_some() => {
            group.route = Route::Coordinator(described.outline.coordinator);
        }
        Ok(_) => {}
        Err(_) => group.route = Route::Unknown,
    }
    group.response = Some(response);
}
