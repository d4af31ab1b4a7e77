//! Feeds a group's [`FlowHistory`], and asks it why the lag rose.

use std::time::Duration;

use super::view::{GroupView, PartitionView};
use crate::health::lag_rise::{FlowHistory, LagRise};
use crate::health::{Drain, PartitionLag, Severity, Verdict};
use crate::model::Wall;

/// Adds the offsets of a poll.
pub(super) fn record(history: &mut FlowHistory, partitions: &[PartitionView], skipped: u64, keep: Duration) {
    if let Some(at) = partitions.iter().filter_map(|partition| partition.end_at).max() {
        // Retention does not read.
        let unread = |partition: &PartitionView| match partition.lag {
            PartitionLag::Expired { lost, readable } => Some(lost.saturating_add(readable)),
            lag => lag.records(),
        };
        let known = partitions.iter().filter_map(|partition| partition.end.zip(unread(partition)));
        history.record(at, known, skipped, keep);
    }
}

/// Why the lag of a judged group rose. Records in flight between two commits need no explanation.
pub(super) fn explain(history: &FlowHistory, group: &GroupView, started: Wall) -> Option<LagRise> {
    let has_backlog = match group.judgement.verdict {
        Verdict::Lagging | Verdict::CatchingUp | Verdict::Stalled | Verdict::Stopped => true,
        Verdict::Unknown => group.judgement.severity <= Severity::Warn,
        Verdict::Empty => false,
        _ => group.drains.is_some_and(|drains| !matches!(drains.group.drain, Drain::Done | Drain::Unknown)),
    };
    has_backlog.then(|| history.explain(started, &group.rebalances, &|who| group.name_of(who))).flatten()
}
