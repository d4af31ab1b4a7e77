//! Feeds a group's [`FlowHistory`], and asks it why the lag rose.

use std::time::Duration;

use super::{FlowHistory, LagRise};
use crate::cause::what_changed::Outage;
use crate::evidence::{Drain, PartitionLag};
use crate::model::Wall;
use crate::rank::{Severity, Verdict};
use crate::view::{GroupView, PartitionView};

/// Adds the offsets of a poll. A consumer that commits rarely counts as of its commits: between them, its output would
/// seem to be 0.
pub(crate) fn record(history: &mut FlowHistory, partitions: &[PartitionView], skipped: u64, keep: Duration) {
    let rewinds = partitions.iter().filter_map(|it| Some(it.signs.rewound?.at));
    history.rewound_at = rewinds.chain(history.rewound_at).max();
    let awaits_commit = |it: &PartitionView| it.rates.awaits_commit;
    let is_news = history.has_new_commits(partitions.iter().filter_map(|it| it.commit));
    let is_late = |it: &PartitionView| it.lag.records() > Some(0) && !awaits_commit(it);
    if !is_news && partitions.iter().any(awaits_commit) && !partitions.iter().any(is_late) {
        return;
    }
    if let Some(at) = partitions.iter().filter_map(|partition| partition.end_at).max() {
        // Retention does not read.
        let unread = |partition: &PartitionView| match partition.lag {
            PartitionLag::Expired { lost, readable } => Some(lost.saturating_add(readable)),
            _ => partition.lag_at_commit(),
        };
        let known = partitions.iter().filter_map(|partition| partition.end.zip(unread(partition)));
        history.record(at, known, skipped, keep);
    }
}

/// Why the lag of a judged group rose. Records in flight between two commits need no explanation.
pub(crate) fn explain(
    history: &mut FlowHistory,
    group: &GroupView,
    outages: &[Outage],
    started: Wall,
) -> Option<LagRise> {
    for outage in outages {
        history.bridge(started.when(outage.began), started.when(outage.caught_up_at()));
    }
    let has_backlog = match group.judgement.verdict {
        Verdict::Lagging | Verdict::CatchingUp | Verdict::Stalled | Verdict::Stopped => true,
        Verdict::Unknown => group.judgement.severity <= Severity::Warn,
        Verdict::Rebalancing if group.judgement.severity == Severity::Critical => true,
        Verdict::Empty => false,
        _ => group.drains.is_some_and(|drains| !matches!(drains.group.drain, Drain::Done | Drain::Unknown)),
    };
    has_backlog.then(|| history.explain(started, &group.rebalances, outages, &|who| group.name_of(who))).flatten()
}
