//! Groups that leave the selection. They leave the view, but the monitor keeps all that it knows of them. Nothing was seen
//! to recover, so their incidents stay open, and go on when they are selected again.

use std::collections::{BTreeMap, BTreeSet};

use super::Monitor;
use super::memory::GroupMemory;
use crate::frame::Extent;
use crate::model::{At, Name, Snapshot, Wall};
use crate::rebalances::{GroupEvent, GroupEventKind, Reach};

/// The most groups that get an event when they leave together. Thousands would push all other events out of the feed.
const MAX_EVENTS_PER_CHANGE: usize = 100;

/// What is known about changes of the selection.
#[derive(Debug, Clone, Default)]
pub(super) struct Selection {
    /// The groups that are no longer watched, and since when.
    deselected: BTreeMap<Name, Wall>,
    /// The same for those that are back, until it is known how far back the coordinator log was read for them.
    returned: BTreeMap<Name, Wall>,
    /// The time of the last change that the frames have announced.
    announced_at: Option<At>,
    /// The next full snapshot shows which groups it has left out.
    pending: Option<Change>,
    /// No poll has ended since the source was interrupted.
    pub is_interrupted: bool,
    /// The last time at which a collector had seen everything about its groups.
    all_seen_at: Option<At>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Change {
    /// Another process continues the recording, with a selection that no frame names.
    Possible,
    Announced,
}

impl Selection {
    pub(super) fn has_changed(&self) -> bool {
        self.announced_at.is_some()
    }

    pub(super) fn has_deselected_groups(&self) -> bool {
        !self.deselected.is_empty()
    }

    pub(super) fn is_deselected(&self, id: &Name) -> bool {
        self.deselected.contains_key(id)
    }

    /// Whether a collector has sent all that it could find about this group, including its past.
    fn has_had_first_look(&self, memory: &GroupMemory) -> bool {
        memory.first_watched.is_some() && memory.first_watched <= self.all_seen_at
    }

    /// Notes that the coordinator log has shown the deletion of a group.
    pub(super) fn forget_deleted(&mut self, id: &Name) {
        self.deselected.remove(id);
    }
}

impl Monitor {
    /// Whether a group is missing from the view only because it has left the selection.
    pub(crate) fn is_deselected(&self, id: &Name) -> bool {
        self.selection.is_deselected(id)
    }

    /// Takes in a snapshot before it is applied, and takes the announcement of a change out of its problems.
    pub(super) fn follow_selection(&mut self, news: &mut Snapshot, extent: Extent, at: At) {
        let selection = &mut self.selection;
        if let Some(problems) = &mut news.problems
            && let Some(announcement) = problems.extract_if(.., |problem| problem.is_reselection()).next()
            && selection.announced_at.replace(announcement.since) != Some(announcement.since)
        {
            selection.pending = Some(Change::Announced);
            self.history.reselect();
        }
        if let Some(progress) = news.progress {
            // A collector that replaces a lost one also counts its polls from 1, but it has the same selection.
            let was_interrupted = std::mem::take(&mut selection.is_interrupted);
            if progress.polls < self.view.progress.polls && !was_interrupted {
                selection.pending = selection.pending.max(Some(Change::Possible));
            }
        }
        if extent == Extent::Full {
            self.compare_selection(news, at);
        }
        if self.selection.has_deselected_groups() {
            let Selection { deselected, returned, .. } = &mut self.selection;
            returned.extend(news.groups.keys().filter_map(|id| deselected.remove_entry(id)));
        }
        if news.progress.is_some_and(|progress| progress.all_seen) {
            self.selection.all_seen_at = Some(at);
        }
    }

    /// Finds the groups that a full snapshot lacks because of the selection.
    fn compare_selection(&mut self, full: &Snapshot, at: At) {
        let change = self.selection.pending.take();
        let missing = || self.memory.keys().filter(|id| !full.groups.contains_key(*id) && !self.is_deselected(id));
        let total = full.listing.filter(|listing| listing.complete).map(|listing| listing.total);
        let has_every_group = total.is_some_and(|total| total <= full.groups.len());
        let has_changed = match change {
            None => false,
            Some(Change::Announced) => true,
            // Had they been deleted between the two processes, the cluster would have that many fewer groups.
            Some(Change::Possible) => total.zip(self.facts.listing).is_some_and(|(total, before)| {
                !has_every_group && before.total.saturating_sub(total) < missing().count()
            }),
        };
        if has_every_group {
            self.selection.deselected.retain(|id, _| full.groups.contains_key(id));
        } else if has_changed {
            self.deselect(&missing().cloned().collect(), at);
        }
        if has_changed {
            self.history.reselect();
            self.reach = Reach::Unknown;
            for memory in self.memory.values_mut() {
                memory.predates_selection = self.selection.has_had_first_look(memory);
            }
        }
    }

    fn deselect(&mut self, groups: &BTreeSet<Name>, at: At) {
        let wall = self.view.wall(at).unwrap_or_default();
        self.selection.deselected.extend(groups.iter().map(|id| (id.clone(), wall)));
        self.shared_causes.forget_causes_of(groups);
        let mut by_urgency: Vec<&Name> = groups.iter().collect();
        by_urgency.sort_by_key(|id| self.memory.get(*id).is_none_or(|memory| memory.incidents.open().is_none()));
        for id in by_urgency.into_iter().take(MAX_EVENTS_PER_CHANGE) {
            let what = GroupEventKind::unwatched();
            self.history.add_of_cluster(GroupEvent { group: id.clone(), wall, log: None, what });
        }
        for id in groups {
            // A retired group seems to have stopped until the coordinator log is read. If it leaves before that, the
            // incident of this glance must not age into a lasting one.
            if let Some(memory) = self.memory.get_mut(id)
                && !self.selection.has_had_first_look(memory)
                && memory.tracker.learned.alive.is_none()
                && memory.tracker.learned.resumed.is_none()
                && !memory.has_lasting_incident(at)
            {
                **memory = GroupMemory::default();
            }
        }
    }

    /// Marks the history of each group that is back as incomplete, if the log was not read from the time that it left.
    pub(super) fn check_returned_groups(&mut self) {
        if self.reach == Reach::Unknown {
            return;
        }
        for (id, left) in std::mem::take(&mut self.selection.returned) {
            if let Reach::Since(read_from) = self.reach
                && read_from > left
            {
                self.history.skipped_while_deselected(&id, read_from);
            }
        }
    }
}

#[cfg(test)]
mod tests;
