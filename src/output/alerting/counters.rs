//! Counts of events since the start. They live in the exporter's process, so they outlast a collector.

use std::collections::BTreeMap;

use super::events::EventCursor;
use crate::diagnosis::evidence::SkipCause;
use crate::diagnosis::rebalances::{CauseKind, DepartureCause, GroupEventKind, Rebalance};
use crate::diagnosis::view::View;
use crate::model::Name;

/// Every cause has a series from the start, because `increase()` misses the first step of a new one.
pub(super) const CAUSES: [&str; 8] =
    ["joined", "left", "crashed", "slow_poll", "gone", "subscription", "metadata", "other"];

#[derive(Debug, Clone, Default)]
pub(super) struct GroupCounts {
    pub rebalances: BTreeMap<&'static str, u64>,
    pub metadata_changes: u64,
    pub skipped_records: BTreeMap<SkipCause, u64>,
}

#[derive(Debug, Default)]
pub(super) struct Counters {
    cursor: EventCursor,
    pub groups: BTreeMap<Name, GroupCounts>,
}

impl Counters {
    pub(super) fn observe(&mut self, view: &View) {
        for event in self.cursor.advance(view).into_iter().filter(|event| !event.what.is_cluster_event()) {
            let counts = self.groups.entry(event.group).or_default();
            match event.what {
                GroupEventKind::Rebalance(rebalance) => *counts.rebalances.entry(cause(&rebalance)).or_default() += 1,
                GroupEventKind::Metadata { .. } => counts.metadata_changes += 1,
                GroupEventKind::Skipped { cause, records, .. } => {
                    *counts.skipped_records.entry(cause).or_default() += records;
                }
                _ => {}
            }
        }
        self.groups.retain(|group, _| self.cursor.remembers(group));
    }
}

/// The one of [`CAUSES`] that began a rebalance.
fn cause(rebalance: &Rebalance) -> &'static str {
    match rebalance.causes.first().map(|cause| &cause.kind) {
        Some(CauseKind::Joined { .. } | CauseKind::StaticBack(_)) => "joined",
        Some(CauseKind::Left { why, .. }) => match why.verdict {
            DepartureCause::Left => "left",
            DepartureCause::Crashed => "crashed",
            DepartureCause::SlowPoll | DepartureCause::MissedRebalance => "slow_poll",
            _ => "gone",
        },
        Some(CauseKind::StaticAway(_) | CauseKind::StaticExpired(_)) => "gone",
        Some(CauseKind::Subscription { .. }) => "subscription",
        Some(CauseKind::Metadata { .. } | CauseKind::Partitions { .. }) => "metadata",
        _ => "other",
    }
}
