//! Groups that leave the selection, which is the set of groups that the user watches. Such a group leaves the view, but
//! the monitor keeps its memory. lagtop saw no recovery, so the group's incident stays open, and continues when the
//! group is selected again.

use std::collections::{BTreeMap, BTreeSet};

use super::Monitor;
use crate::diagnosis::pipeline::memory::GroupMemory;
use crate::diagnosis::rebalances::{GroupEvent, GroupEventKind, Reach};
use crate::model::frame::Extent;
use crate::model::{At, Missing, Name, Problem, Scope, Snapshot, Wall};

/// When the user stops watching many groups at once, at most this many get an event. Thousands of events would push all
/// others out of the list of recent events.
const MAX_DESELECTION_EVENTS: usize = 100;

/// Tracks changes to the set of groups that the user watches.
#[derive(Debug, Clone, Default)]
pub(super) struct GroupSelectionTracker {
    /// The groups that the user has stopped watching, each with the time at which that happened.
    deselected: BTreeMap<Name, Wall>,
    /// The groups that the user watches again, each with the time at which watching had stopped. An entry stays until
    /// lagtop knows how far back it has read `__consumer_offsets`.
    reselected: BTreeMap<Name, Wall>,
    /// When the set of watched groups last changed, as announced by the collector.
    last_change_announced_at: Option<At>,
    /// A change to the set of watched groups that is not applied yet. The next full snapshot shows which groups are no
    /// longer watched.
    pending_change: Option<SelectionChangeCertainty>,
    /// Whether the source was interrupted, and no poll has ended since.
    pub is_source_interrupted: bool,
    /// The last time at which the collector reported that it had read all selected groups.
    all_groups_read_at: Option<At>,
}

/// How certain it is that the set of watched groups has changed. The variants go from least to most certain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum SelectionChangeCertainty {
    /// A new lagtop process has continued the recording, and may watch other groups without announcing it.
    Possible,
    /// The collector has announced that the set of watched groups changed.
    Announced,
}

impl GroupSelectionTracker {
    pub(super) fn has_changed(&self) -> bool {
        self.last_change_announced_at.is_some()
    }

    pub(super) fn has_deselected_groups(&self) -> bool {
        !self.deselected.is_empty()
    }

    pub(super) fn is_deselected(&self, id: &Name) -> bool {
        self.deselected.contains_key(id)
    }

    /// Whether the collector has finished its first read of this group, including the group's history.
    fn is_first_read_complete(&self, memory: &GroupMemory) -> bool {
        memory.first_live_poll_at.is_some() && memory.first_live_poll_at <= self.all_groups_read_at
    }

    /// Stops treating a group as deselected, because the coordinator log has shown the group's deletion.
    pub(super) fn forget_deleted(&mut self, id: &Name) {
        self.deselected.remove(id);
    }
}

impl Monitor {
    /// Whether a group is missing from the view only because the user has stopped watching it.
    pub(crate) fn is_deselected(&self, id: &Name) -> bool {
        self.selection.is_deselected(id)
    }

    /// Checks a new snapshot for a change to the set of watched groups. The collector announces such a change with a
    /// special entry in the snapshot's `problems`, which this function removes.
    pub(super) fn detect_selection_change(&mut self, snapshot: &mut Snapshot, extent: Extent, at: At) {
        let selection = &mut self.selection;
        if let Some(problems) = &mut snapshot.problems
            && let Some(announcement) = problems.extract_if(.., |problem| problem.is_reselection()).next()
            && selection.last_change_announced_at.replace(announcement.since) != Some(announcement.since)
        {
            selection.pending_change = Some(SelectionChangeCertainty::Announced);
            // The history drops events at offsets of the coordinator log that it has passed, but the older events of a
            // newly selected group lie at such offsets. `reselect` makes the history accept them. The call in
            // `apply_pending_selection` would be too late: a live source announces the change at once, in a partial
            // snapshot, and the events may arrive before the first full snapshot.
            self.rebalance_and_event_history.mark_group_selection_changed();
        }
        if extent == Extent::Partial
            && selection.pending_change == Some(SelectionChangeCertainty::Announced)
            && let Some(problems) = &mut snapshot.problems
        {
            continue_outage(self.cluster_state.problems.as_deref().unwrap_or_default(), problems);
        }
        if let Some(progress) = snapshot.progress {
            // A collector that replaces a lost one also counts its polls from 1, but it has the same selection.
            let was_interrupted = std::mem::take(&mut selection.is_source_interrupted);
            if progress.polls < self.view.progress.polls && !was_interrupted {
                selection.pending_change = selection.pending_change.max(Some(SelectionChangeCertainty::Possible));
            }
        }
        if extent == Extent::Full {
            self.apply_pending_selection(snapshot, at);
        }
        if self.selection.has_deselected_groups() {
            let GroupSelectionTracker { deselected, reselected, .. } = &mut self.selection;
            reselected.extend(snapshot.groups.keys().filter_map(|id| deselected.remove_entry(id)));
        }
        if snapshot.progress.is_some_and(|progress| progress.all_seen) {
            self.selection.all_groups_read_at = Some(at);
        }
    }

    /// Applies a pending change to the set of watched groups. Groups that are missing from the snapshot `full` then
    /// count as unwatched rather than deleted.
    fn apply_pending_selection(&mut self, full: &Snapshot, at: At) {
        let change = self.selection.pending_change.take();
        let missing =
            || self.group_memories.keys().filter(|id| !full.groups.contains_key(*id) && !self.is_deselected(id));
        let total = full.listing.filter(|listing| listing.complete).map(|listing| listing.total);
        let has_every_group = total.is_some_and(|total| total <= full.groups.len());
        let has_changed = match change {
            None => false,
            Some(SelectionChangeCertainty::Announced) => true,
            // Had they been deleted between the two processes, the cluster would have that many fewer groups.
            Some(SelectionChangeCertainty::Possible) => {
                total.zip(self.cluster_state.listing).is_some_and(|(total, before)| {
                    !has_every_group && before.total.saturating_sub(total) < missing().count()
                })
            }
        };
        if has_every_group {
            self.selection.deselected.retain(|id, _| full.groups.contains_key(id));
        } else if has_changed {
            self.deselect(&missing().cloned().collect(), at);
        }
        if has_changed {
            // This call is for `SelectionChangeCertainty::Possible`: no frame announces that change, so the call in
            // `detect_selection_change` did not run, and only this full snapshot reveals the change. Without the call,
            // the history would drop the older events of newly selected groups as repeats. After an announced change,
            // the call has no effect, because `reselect` sets a flag that is never cleared.
            self.rebalance_and_event_history.mark_group_selection_changed();
            self.coordinator_log_coverage = Reach::Unknown;
            for memory in self.group_memories.values_mut() {
                memory.was_read_before_selection_changed = self.selection.is_first_read_complete(memory);
            }
        }
    }

    fn deselect(&mut self, groups: &BTreeSet<Name>, at: At) {
        let wall = self.view.wall(at).unwrap_or_default();
        self.selection.deselected.extend(groups.iter().map(|id| (id.clone(), wall)));
        self.shared_causes.forget_causes_of(groups);
        let mut by_urgency: Vec<&Name> = groups.iter().collect();
        by_urgency.sort_by_key(|id| {
            self.group_memories.get(*id).is_none_or(|memory| memory.incidents.open_incident().is_none())
        });
        for id in by_urgency.into_iter().take(MAX_DESELECTION_EVENTS) {
            let what = GroupEventKind::Unwatched;
            self.rebalance_and_event_history.add_cluster_event(GroupEvent { group: id.clone(), wall, log: None, what });
        }
        for id in groups {
            self.rebalance_and_event_history.mark_unwatched(id);
            if let Some(memory) = self.group_memories.get_mut(id) {
                memory.incidents.record_observation_gap();
                memory.verdict_since.record_observation_gap();
            }
            // A retired group seems to have stopped until the coordinator log is read. If it leaves before that, the
            // incident from that short read must not age into a lasting one.
            if let Some(memory) = self.group_memories.get_mut(id)
                && !self.selection.is_first_read_complete(memory)
                && memory.evidence_tracker.learned.last_had_consumers_at.is_none()
                && memory.evidence_tracker.learned.state_before_restart.is_none()
                && !memory.has_incident_old_enough_to_page(at)
            {
                **memory = GroupMemory::default();
            }
        }
    }

    /// Marks the rebalance history of each reselected group as incomplete, if lagtop has not read the coordinator log
    /// back to the time at which the group left the selection.
    pub(super) fn mark_history_gaps_of_reselected(&mut self) {
        if self.coordinator_log_coverage == Reach::Unknown {
            return;
        }
        for (id, left) in std::mem::take(&mut self.selection.reselected) {
            if let Reach::Since(read_from) = self.coordinator_log_coverage
                && read_from > left
            {
                self.rebalance_and_event_history.record_gap_while_unwatched(&id, read_from);
            }
        }
    }
}

/// Keeps a lost connection among the `problems`, with its first time. The collector starts afresh for each selection, and
/// takes a while to notice that no broker answers. Only its first full snapshot shows that one does.
fn continue_outage(earlier: &[Problem], problems: &mut Vec<Problem>) {
    let is_outage = |problem: &Problem| problem.scope == Scope::Cluster && problem.missing == Missing::Connection;
    let Some(outage) = earlier.iter().find(|problem| is_outage(problem)) else { return };
    match problems.iter_mut().find(|problem| is_outage(problem)) {
        Some(noticed_again) => noticed_again.since = noticed_again.since.min(outage.since),
        None => problems.insert(0, outage.clone()),
    }
}

#[cfg(test)]
mod tests;
