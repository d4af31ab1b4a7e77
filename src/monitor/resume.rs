//! Continues where another process has stopped, and tells what the next one needs. `state_file` does the reading and writing.
//!
//! The time between the two processes is unobserved. An incident stays open through it, and records get older, but
//! nothing is learned from it.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::Monitor;
use super::memory::GroupMemory;
use crate::evidence::TimeLag;
use crate::evidence::learned::saved::{SavedGroup, SavedPartition};
use crate::model::group_id::is_throwaway;
use crate::model::{At, Name, Wall};
use crate::rank::Severity;
use crate::tuning::{COMPLETE, PAGES_AFTER, USUAL_FOR, VANISHED_FOR};
use crate::verdict::incident::Incidents;

/// The most partitions that are saved of a group, unless more of its topics are in trouble. The worst decide its verdict,
/// and the rules find the others again.
const MAX_SAVED_PARTITIONS: usize = 8;
/// The most vanished groups that are remembered.
const MAX_VANISHED: usize = 1000;
/// How far the clocks of two processes may differ. What was saved later than that belongs to the future of a recording.
const CLOCK_TOLERANCE: Duration = Duration::from_secs(300);

/// What lagtop knows about the groups of one cluster. Recordings store it, so its fields keep their names.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct SavedState {
    pub cluster_id: Option<Name>,
    pub groups: BTreeMap<Name, SavedGroup>,
}

/// What is known of groups that are not listed.
#[derive(Debug, Clone, Default)]
pub(super) struct Unlisted {
    /// The states of all clusters, until one has answered.
    candidates: Option<Arc<Vec<SavedState>>>,
    /// The same for the groups outside the first selection, until that changes.
    unselected: Option<Arc<Vec<SavedState>>>,
    /// On a live cluster, an entry from the future only shows that a clock is wrong.
    is_live: bool,
    /// The groups whose entries are later than the recording's beginning. This run knows less of them than the file does.
    from_future: BTreeSet<Name>,
    /// The saved groups that have not appeared yet. Copies of a monitor share them.
    awaited: Option<Arc<SavedState>>,
    /// The resumed groups whose logs have not been told yet when their oldest records were written.
    undated: Vec<Name>,
    /// The groups that vanished while they were critical.
    vanished: BTreeMap<Name, SavedGroup>,
}

impl Unlisted {
    /// Takes in a group that the cluster no longer lists.
    pub(super) fn remove(&mut self, id: &Name, memory: &GroupMemory, started: Wall, now: At) {
        if memory.incidents.was_critical_to_the_end(now) {
            self.add_vanished(id, SavedGroup::new(&memory.tracker.learned, None, started.at(now)), started.at(now));
        }
    }

    fn take_awaited(&mut self, cluster_id: Option<&Name>, is_reselected: bool) -> Option<Arc<SavedState>> {
        let is_own = |state: &SavedState| state.cluster_id.as_ref() == cluster_id;
        let own = |all: Arc<Vec<SavedState>>| Arc::unwrap_or_clone(all).into_iter().find(is_own);
        let of_file = self.candidates.take().and_then(own);
        let awaited = self.awaited.take().filter(|state| is_own(state)).or(of_file.map(Arc::new));
        if is_reselected && let Some(mut all) = self.unselected.take().and_then(own) {
            all.groups.extend(awaited.into_iter().flat_map(|state| Arc::unwrap_or_clone(state).groups));
            return Some(Arc::new(all));
        }
        awaited
    }

    fn add_vanished(&mut self, id: &Name, mut saved: SavedGroup, now: Wall) {
        if !saved.vanished {
            (saved.vanished, saved.seen, saved.incident, saved.partitions) = (true, now, None, Vec::new());
        }
        if self.vanished.len() < MAX_VANISHED {
            self.vanished.insert(id.clone(), saved);
        }
    }
}

impl Monitor {
    /// The same monitor, but it continues from the state of its cluster. All groups in it must be selected: one
    /// that was critical and is not listed counts as vanished.
    pub(crate) fn resuming_any(mut self, states: Vec<SavedState>, is_live: bool) -> Self {
        (self.unlisted.candidates, self.unlisted.is_live) = (Some(Arc::new(states)), is_live);
        self
    }

    /// The same monitor with the saved groups that a later selection may add.
    pub(crate) fn with_unselected(mut self, states: Vec<SavedState>) -> Self {
        self.unlisted.unselected = Some(Arc::new(states));
        self
    }

    /// Prepares for every poll, after it has seen only a few. The groups of this state start again from it. The others keep
    /// their ages and incidents, but not the pace that those polls suggested. The next snapshot must be full.
    pub(crate) fn restart_groups(&mut self, state: SavedState) {
        self.memory.retain(|id, _| !state.groups.contains_key(id));
        self.memory.values_mut().for_each(|memory| memory.tracker.forget_pace());
        self.unlisted.awaited = Some(Arc::new(state));
    }

    /// Continues the groups of a monitor that has judged every poll of them up to now. The next snapshot must be full.
    pub(crate) fn take_over_groups(&mut self, mut other: Self) {
        for (id, mut memory) in other.memory {
            if let Some(awaited) = &mut self.unlisted.awaited {
                Arc::make_mut(awaited).groups.remove(&id);
            }
            self.history.take_over(&id, &mut other.history);
            memory.rest = None;
            self.memory.insert(id, memory);
        }
        self.logs.take_over(other.logs, &other.facts.offsets.into_keys().collect());
        self.shared_causes.brokers = other.shared_causes.brokers;
    }

    /// At this time, it replaces what it has learned with what a monitor had learned by then that saw every poll.
    pub(crate) fn adopt_at(&mut self, at: At, state: SavedState) {
        self.to_adopt = Some((at, Arc::new(state)));
    }

    pub(super) fn adopt_if_due(&mut self, now: At) {
        let Some((_, state)) = self.to_adopt.take_if(|(at, _)| *at <= now) else { return };
        for (id, saved) in &state.groups {
            if let Some(memory) = self.memory.get_mut(id) {
                memory.tracker.adopt(saved);
                memory.rest = None;
            }
        }
    }

    /// The groups that vanished within the last day while they were critical. Their offsets expired, or were deleted.
    pub(crate) fn vanished(&self) -> Vec<Name> {
        self.unlisted.vanished.keys().cloned().collect()
    }

    pub(super) fn wall_now(&self) -> Wall {
        self.view.wall(self.view.now).unwrap_or_default()
    }

    /// Whether every listed group was asked for.
    pub(crate) fn has_seen_all(&self) -> bool {
        self.facts.progress.is_some_and(|progress| progress.all_seen)
    }

    /// Gives the groups that have appeared what was saved of them.
    pub(super) fn resume_groups(&mut self, at: At) {
        let started = self.view.started.unwrap_or_default();
        let now = started.at(at);
        self.unlisted.vanished.retain(|_, saved| now.since(saved.seen) <= VANISHED_FOR);
        let mut appeared: Vec<(Name, SavedGroup)> =
            take_if(&mut self.unlisted.vanished, |id| self.groups.contains_key(id));
        if let Some(cluster) = &self.facts.cluster
            // The first snapshots may have the brokers, but no id yet.
            && (cluster.id.is_some() || self.has_seen_all())
            && let Some(awaited) = self.unlisted.take_awaited(cluster.id.as_ref(), self.selection.has_changed())
        {
            let mut awaited = Arc::unwrap_or_clone(awaited);
            let Unlisted { is_live, from_future, .. } = &mut self.unlisted;
            awaited.groups.retain(|id, saved| {
                let is_later = !*is_live && saved.seen > now.plus(CLOCK_TOLERANCE);
                from_future.extend(is_later.then(|| id.clone()));
                !is_later && !saved.is_expired(now)
            });
            appeared.extend(take_if(&mut awaited.groups, |id| self.groups.contains_key(id)));
            // Once the selection has changed, a group that is not listed may just be outside it.
            if self.has_seen_all()
                && self.facts.listing.is_some_and(|listing| listing.complete)
                && !self.selection.has_changed()
            {
                for (id, saved) in awaited.groups.into_iter().filter(|(_, saved)| has_vanished(saved, now)) {
                    self.unlisted.add_vanished(&id, saved, now);
                }
            } else {
                self.unlisted.awaited = Some(Arc::new(awaited));
            }
        }
        for (id, saved) in appeared {
            let memory = self.memory.entry(id.clone()).or_default();
            if let Some(incidents) = Incidents::resume(&saved, started) {
                memory.incidents = incidents;
            }
            memory.last_input = saved.last_input;
            memory.lost_listeners.clone_from(&saved.lost_listeners);
            memory.tracker.learned = saved.into();
            self.unlisted.undated.push(id);
        }
    }

    /// Tells the logs when the records were written that have waited since the last process. That waits for the collector's
    /// own search, which is checked against what was watched.
    pub(super) fn date_resumed_records(&mut self) {
        if !self.has_seen_all() {
            return;
        }
        for id in std::mem::take(&mut self.unlisted.undated) {
            let saved = self.memory.get(&id).and_then(|memory| memory.tracker.learned.resumed.as_deref());
            let Some((saved, started)) = saved.zip(self.view.started) else { continue };
            for SavedPartition { topic, partition, commit, written, .. } in &saved.partitions {
                let current =
                    self.groups.get(&id).and_then(|group| Some(group.commits.as_ref()?.get(topic, *partition)?.offset));
                // Another commit may be in another log of the same name.
                if let Some((commit, (written, is_exact))) =
                    commit.filter(|saved| Some(*saved) == current).zip(*written)
                {
                    self.logs.date_record((topic, *partition, commit), started.when(written), is_exact);
                }
            }
        }
    }

    /// What the next process needs. `None` before the cluster has answered.
    pub(crate) fn saved_state(&self) -> Option<SavedState> {
        let cluster_id = self.view.cluster.id.clone();
        let started = self
            .view
            .started
            .filter(|_| cluster_id.is_some() || (self.has_seen_all() && self.facts.cluster.is_some()))?;
        // No process will see a generated id again.
        let lasting = self.memory.iter().filter(|(id, _)| !is_throwaway(id));
        let watched = lasting.filter_map(|(id, memory)| Some((id.clone(), self.save_group(memory, started)?)));
        Some(SavedState { cluster_id, groups: watched.chain(self.unlisted.vanished.clone()).collect() })
    }

    /// The same without the groups of which the state file knows more.
    pub(crate) fn state_for_file(&self) -> Option<SavedState> {
        let mut state = self.saved_state()?;
        state.groups.retain(|id, _| !self.unlisted.from_future.contains(id));
        Some(state)
    }

    fn save_group(&self, memory: &GroupMemory, started: Wall) -> Option<SavedGroup> {
        let GroupMemory { tracker, incidents, .. } = memory;
        let Some(seen) = tracker.last_read() else { return tracker.learned.resumed.as_deref().cloned() };
        let partitions = tracker.commits().filter_map(|(topic, partition, commit)| {
            let age =
                self.logs.log(topic, partition).zip(commit).map(|(log, commit)| log.time_lag(commit, seen, COMPLETE));
            // Younger records will have been read by the time of the next start, or be no older than that shows.
            let written = age.and_then(|age| {
                let waited = age.at_least().filter(|waited| *waited >= COMPLETE)?;
                Some((started.at(seen.minus(waited)), matches!(age, TimeLag::Known { .. })))
            });
            let trouble = incidents.trouble_of(topic, partition);
            (written.is_some() || trouble.is_some()).then(|| SavedPartition {
                topic: topic.clone(),
                partition,
                commit,
                written,
                trouble,
            })
        });
        let mut partitions: Vec<SavedPartition> = partitions.collect();
        partitions
            .sort_by_key(|it| (it.trouble.is_none(), it.trouble, Reverse(it.written.map(|(wall, _)| Reverse(wall)))));
        // The next run may read only one of the topics, so the worst partition of each is always kept.
        let mut topics = BTreeSet::new();
        let (mut partitions, others): (Vec<_>, Vec<_>) =
            partitions.into_iter().partition(|it| it.trouble.is_some() && topics.insert(it.topic.clone()));
        partitions.extend(others);
        partitions.truncate(MAX_SAVED_PARTITIONS.max(topics.len()));
        let saved = SavedGroup::new(&tracker.learned, tracker.open_wait(), started.at(seen));
        let mut saved = saved.with_speeds(tracker.kept_up_with());
        saved.last_input = memory.last_input;
        saved.lost_listeners = memory.lost_listeners.iter().take(MAX_SAVED_PARTITIONS).cloned().collect();
        (saved.incident, saved.partitions) = (incidents.save(started), partitions);
        Some(saved)
    }
}

/// Whether a saved group that is not listed counts as vanished.
fn has_vanished(saved: &SavedGroup, now: Wall) -> bool {
    if saved.vanished {
        return now.since(saved.seen) <= VANISHED_FOR;
    }
    now.since(saved.seen) <= USUAL_FOR
        && saved
            .incident
            .is_some_and(|it| it.latest.0 == Severity::Critical && saved.seen.since(it.began) >= PAGES_AFTER)
}

fn take_if(groups: &mut BTreeMap<Name, SavedGroup>, is_wanted: impl Fn(&Name) -> bool) -> Vec<(Name, SavedGroup)> {
    let ids: Vec<Name> = groups.keys().filter(|id| is_wanted(id)).cloned().collect();
    ids.iter().filter_map(|id| groups.remove_entry(id)).collect()
}

#[cfg(test)]
mod tests;
