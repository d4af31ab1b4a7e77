//! Asks where the coordinator logs end, so that each poll knows whether their readers are current.

use std::collections::BTreeMap;

use tokio::time::Instant;

use crate::input::collector::causes::Cause;
use crate::input::collector::poll::calls::{Answer, Call, Calls, LogOffset};
use crate::input::collector::poll::state::ClusterState;
use crate::input::kafka::{Log, OffsetSpec};
use crate::model::{Missing, Name, Scope};

/// Distrusts the readers until they have reached new watermarks.
pub(in crate::input::collector::poll) fn expire_watermarks(state: &mut ClusterState) {
    for log in Log::BOTH {
        let trust = state.log.trust_mut(log);
        trust.positions().into_keys().for_each(|partition| trust.expire_watermark(partition));
    }
}

/// Asks for the high watermarks. The groups' answers must have arrived.
pub(in crate::input::collector::poll) fn ask_watermarks(calls: &mut Calls, state: &mut ClusterState) {
    expire_watermarks(state);
    for log in Log::BOTH {
        update_leaders(log, state);
        let readable = state.log.trust(log).watermarks().map(|(partition, _)| partition);
        ask(log, OffsetSpec::Latest, readable, calls, state);
    }
}

/// Asks whether an open transaction is why a reader has not reached the watermark.
pub(in crate::input::collector::poll) fn ask_last_stable_offsets(calls: &mut Calls, state: &ClusterState) {
    for log in Log::BOTH {
        let trust = state.log.trust(log);
        ask(log, OffsetSpec::Stable, trust.behind(), calls, state);
        if trust.watermarks().any(|(_, watermark)| watermark.is_none()) {
            // The leader may have moved.
            calls.repeat(&Call::Metadata);
        }
    }
}

fn ask(log: Log, spec: OffsetSpec, partitions: impl Iterator<Item = i32>, calls: &mut Calls, state: &ClusterState) {
    let topic = Name::new(log.topic());
    let mut by_leader: BTreeMap<i32, Vec<(Name, i32)>> = BTreeMap::new();
    for (leader, partition) in partitions.filter_map(|number| Some((state.leader(&topic, number)?, number))) {
        by_leader.entry(leader).or_default().push((topic.clone(), partition));
    }
    by_leader.retain(|leader, _| !calls.is_in_flight(&Call::LogOffsets(log, *leader, spec)));
    for (leader, partitions) in by_leader {
        let positions = state.log.trust(log).positions();
        calls.ask(Call::LogOffsets(log, leader, spec), |client| async move {
            let offsets = client.list_offsets(leader, &partitions, spec).await;
            let offsets = partitions.into_iter().zip(offsets).filter_map(|((_, partition), offset)| {
                Some(LogOffset { partition, position: *positions.get(&partition)?, offset: offset.ok()? })
            });
            Answer::LogOffsets(log, spec, offsets.collect())
        });
    }
}

pub(in crate::input::collector::poll) fn take_offsets(
    log: Log,
    spec: OffsetSpec,
    offsets: Vec<LogOffset>,
    state: &mut ClusterState,
) {
    let trust = state.log.trust_mut(log);
    for LogOffset { partition, position, offset } in offsets {
        if spec == OffsetSpec::Stable {
            trust.set_last_stable_offset(partition, offset, Instant::now());
        } else {
            trust.set_watermark(partition, position, offset);
        }
    }
}

pub(in crate::input::collector::poll) fn is_reading_history(state: &ClusterState) -> bool {
    Log::BOTH.into_iter().any(|log| state.log.trust(log).is_reading_history())
}

pub(in crate::input::collector::poll) fn is_about_to_catch_up(state: &ClusterState) -> bool {
    Log::BOTH.into_iter().any(|log| state.log.trust(log).is_about_to_catch_up())
}

/// Stores who leads the partitions of a log. Partitions that cannot be read become a problem.
fn update_leaders(log: Log, state: &mut ClusterState) {
    let now = state.clock.now();
    if let Some(partitions) = state.partitions.get(log.topic()) {
        state.log.set_leaders(log, partitions.iter().map(|partition| partition.leader), now);
    }
    let missing = match log {
        Log::Groups => Missing::GroupsOfPartitions,
        Log::Shares => Missing::ShareOffsetsOfPartitions,
    };
    let (scope, trust) = (Scope::Topic(Name::new(log.topic())), state.log.trust(log));
    let lost: Vec<_> = trust.unreadable().filter(|_| trust.is_read()).collect();
    match unreadable(&lost) {
        None => state.problems.cleared(scope, &missing),
        Some(text) => {
            state.problems.set(scope, missing, Cause { text: Name::from(text), remedy: None, lasting: false }, now);
        }
    }
}

/// Which partitions cannot be read and why, such as `partition 2 has no leader`. Each flag means "has no leader".
fn unreadable(lost: &[(i32, bool)]) -> Option<String> {
    let of = |leaderless: bool, one: &str, more: &str| {
        let numbers = lost.iter().filter(|(_, without)| *without == leaderless);
        let numbers: Vec<String> = numbers.map(|(number, _)| number.to_string()).collect();
        match numbers.len() {
            0 => None,
            1 => Some(format!("partition {} {one}", numbers[0])),
            _ => Some(format!("partitions {} {more}", numbers.join(", "))),
        }
    };
    let parts = [of(true, "has no leader", "have no leader"), of(false, "was not read yet", "were not read yet")];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    (!parts.is_empty()).then(|| parts.join("; "))
}
