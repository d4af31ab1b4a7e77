//! Continues from the state that an earlier process saved, and builds the state for the next process.
//! [`crate::session::state_file`] reads and writes the file.
//!
//! Nobody observes the time between the two processes. An incident stays open through that time, and records get older,
//! but lagtop learns nothing from it.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::Monitor;
use crate::diagnosis::assessment::Floor;
use crate::diagnosis::evidence::TimeLag;
use crate::diagnosis::evidence::learned::saved::{SavedGroup, SavedLimit, SavedPartition};
use crate::diagnosis::evidence::ledger::saved::SavedTopic;
use crate::diagnosis::pipeline::memory::GroupMemory;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::tuning::{COMPLETE, PAGES_AFTER, VANISHED_GROUP_RETENTION};
use crate::diagnosis::verdict::incident::Incidents;
use crate::model::group_id::is_console_consumer;
use crate::model::{At, Name, Wall};

/// The most partitions of one group that are saved for the next run of lagtop, worst first. The limit is exceeded if
/// that is needed to save one partition of each topic that has a problem.
const MAX_SAVED_PARTITIONS_PER_GROUP: usize = 8;
/// The most groups that the monitor remembers after they disappeared from the cluster with a critical severity.
const MAX_VANISHED_GROUPS_KEPT: usize = 1000;
/// How far the clocks of two runs of lagtop may differ. The replay of a recording ignores saved state that is newer
/// than the replayed time by more than this.
const MAX_CLOCK_SKEW: Duration = Duration::from_secs(300);

/// After a longer time without a look at a group, only what was learned counts, and the trouble that it still has.
const MAX_BRIDGED_GAP: Duration = Duration::from_hours(24);

/// What lagtop has learned about the groups of one cluster. Recordings store this type, so its field names must not
/// change.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct SavedState {
    pub cluster_id: Option<Name>,
    pub groups: BTreeMap<Name, SavedGroup>,
}

/// The saved state of groups that the cluster has not listed yet, or no longer lists.
#[derive(Debug, Clone, Default)]
pub(super) struct UnlistedGroups {
    /// The saved states of all clusters, kept until the cluster's id shows which state applies.
    saved_states_of_all_clusters: Option<Arc<Vec<SavedState>>>,
    /// The saved states of the groups that the user did not select at startup, kept in case the user selects them
    /// later.
    saved_states_of_unselected_groups: Option<Arc<Vec<SavedState>>>,
    /// Whether the data comes from a live cluster, as opposed to a recording. With a live cluster, saved state that is
    /// dated in the future is still used, because it only means that a clock is wrong.
    is_source_live_cluster: bool,
    /// The groups whose saved entries are newer than the replayed recording. The replay must not overwrite those
    /// entries.
    groups_saved_later_than_replay: BTreeSet<Name>,
    /// The saved groups that the cluster has not listed yet. Clones of a monitor share this state.
    saved_groups_not_yet_listed: Option<Arc<SavedState>>,
    /// The groups restored from saved state whose saved record timestamps must still be copied into the offset history
    /// of their partitions.
    groups_with_timestamps_to_restore: Vec<Name>,
    /// The groups that disappeared from the cluster while their severity was critical.
    vanished_critical_groups: BTreeMap<Name, SavedGroup>,
}

impl UnlistedGroups {
    /// Called for a group that the cluster no longer lists. Remembers the group if its severity was critical until it
    /// disappeared. `started` is the wall-clock time at which monitoring started.
    pub(super) fn remember_if_critical(&mut self, id: &Name, memory: &GroupMemory, started: Wall, now: At) {
        if memory.incidents.was_critical_until_it_vanished(now) {
            self.add_vanished(
                id,
                SavedGroup::new(&memory.evidence_tracker.learned, None, started.at(now)),
                started.at(now),
            );
        }
    }

    fn take_not_yet_listed(&mut self, cluster_id: Option<&Name>, is_reselected: bool) -> Option<Arc<SavedState>> {
        let is_own = |state: &SavedState| state.cluster_id.as_ref() == cluster_id;
        let own = |all: Arc<Vec<SavedState>>| Arc::unwrap_or_clone(all).into_iter().find(is_own);
        let of_file = self.saved_states_of_all_clusters.take().and_then(own);
        let not_yet_listed =
            self.saved_groups_not_yet_listed.take().filter(|state| is_own(state)).or(of_file.map(Arc::new));
        if is_reselected && let Some(mut all) = self.saved_states_of_unselected_groups.take().and_then(own) {
            all.groups.extend(not_yet_listed.into_iter().flat_map(|state| Arc::unwrap_or_clone(state).groups));
            return Some(Arc::new(all));
        }
        not_yet_listed
    }

    fn add_vanished(&mut self, id: &Name, mut saved: SavedGroup, now: Wall) {
        if !saved.vanished {
            (saved.vanished, saved.seen, saved.incident, saved.partitions) = (true, now, None, Vec::new());
        }
        if self.vanished_critical_groups.len() < MAX_VANISHED_GROUPS_KEPT {
            self.vanished_critical_groups.insert(id.clone(), saved);
        }
    }
}

impl Monitor {
    /// Makes the monitor continue from the saved state of its cluster; `states` has one entry for each cluster.
    /// `is_live` is false for a recording. The state must hold only selected groups, because a saved critical group
    /// that does not appear is reported as vanished.
    pub(crate) fn resuming_from_saved_states(mut self, states: Vec<SavedState>, is_live: bool) -> Self {
        (self.unlisted_groups.saved_states_of_all_clusters, self.unlisted_groups.is_source_live_cluster) =
            (Some(Arc::new(states)), is_live);
        self
    }

    /// Gives the monitor the saved states of unselected groups, for use if a later selection adds those groups.
    pub(crate) fn with_saved_unselected_groups(mut self, states: Vec<SavedState>) -> Self {
        self.unlisted_groups.saved_states_of_unselected_groups = Some(Arc::new(states));
        self
    }

    /// Prepares a monitor that has fast-forwarded through a recording to process every poll again. The groups in
    /// `state` restart from their saved state. Other groups keep their incidents and record ages, but forget their
    /// rates and commit intervals. The next snapshot must be a full one.
    pub(crate) fn restart_groups_from_saved_state(&mut self, state: SavedState) {
        self.group_memories.retain(|id, _| !state.groups.contains_key(id));
        self.group_memories.values_mut().for_each(|memory| memory.evidence_tracker.forget_rates_and_commit_intervals());
        self.unlisted_groups.saved_groups_not_yet_listed = Some(Arc::new(state));
    }

    /// Takes over the group memories of `other`, a monitor that has processed every poll of those groups up to now. The
    /// next snapshot must be full.
    pub(crate) fn take_over_groups(&mut self, mut other: Self) {
        for (id, mut memory) in other.group_memories {
            if let Some(not_yet_listed) = &mut self.unlisted_groups.saved_groups_not_yet_listed {
                Arc::make_mut(not_yet_listed).groups.remove(&id);
            }
            self.rebalance_and_event_history.move_group_history_from(&id, &mut other.rebalance_and_event_history);
            memory.require_verdict();
            self.group_memories.insert(id, memory);
        }
        self.logs.replace_topics_from(other.logs, &other.cluster_state.offsets.into_keys().collect());
        self.shared_causes.broker_history = other.shared_causes.broker_history;
    }

    /// Schedules `state` to replace what the monitor has learned, at the time `at`. `state` comes from a monitor that
    /// processed every poll up to that time.
    pub(crate) fn schedule_saved_state(&mut self, at: At, state: SavedState) {
        self.saved_state_to_apply_later = Some((at, Arc::new(state)));
    }

    pub(super) fn apply_scheduled_state(&mut self, now: At) {
        let Some((_, state)) = self.saved_state_to_apply_later.take_if(|(at, _)| *at <= now) else { return };
        for (id, saved) in &state.groups {
            if let Some(memory) = self.group_memories.get_mut(id) {
                memory.evidence_tracker.adopt_learned_behavior(saved);
                memory.headroom.restore(saved);
                memory.require_verdict();
            }
        }
    }

    /// The ids of the groups that vanished within the last day while they were critical, because their offsets expired
    /// or were deleted.
    pub(crate) fn vanished_critical_groups(&self) -> Vec<Name> {
        self.unlisted_groups.vanished_critical_groups.keys().cloned().collect()
    }

    pub(super) fn wall_now(&self) -> Wall {
        self.view.wall(self.view.now).unwrap_or_default()
    }

    /// Whether the collector has requested the data of every listed group at least once.
    pub(crate) fn has_polled_every_group(&self) -> bool {
        self.cluster_state.progress.is_some_and(|progress| progress.all_seen)
    }

    /// Restores the saved incidents and learned limits of the groups that the cluster now lists.
    pub(super) fn restore_saved_groups(&mut self, at: At) {
        let started = self.view.started.unwrap_or_default();
        let now = started.at(at);
        self.unlisted_groups
            .vanished_critical_groups
            .retain(|_, saved| now.since(saved.seen) <= VANISHED_GROUP_RETENTION);
        let mut appeared: Vec<(Name, SavedGroup)> = self
            .unlisted_groups
            .vanished_critical_groups
            .extract_if(.., |id, _| self.groups.contains_key(id))
            .collect();
        if let Some(cluster) = &self.cluster_state.cluster
            // The first snapshots may have the brokers, but no id yet.
            && (cluster.id.is_some() || self.has_polled_every_group())
            && let Some(not_yet_listed) =
                self.unlisted_groups.take_not_yet_listed(cluster.id.as_ref(), self.selection.has_changed())
        {
            let mut not_yet_listed = Arc::unwrap_or_clone(not_yet_listed);
            let UnlistedGroups {
                is_source_live_cluster: is_live,
                groups_saved_later_than_replay: saved_after_recording,
                ..
            } = &mut self.unlisted_groups;
            not_yet_listed.groups.retain(|id, saved| {
                let is_later = !*is_live && saved.seen > now.plus(MAX_CLOCK_SKEW);
                saved_after_recording.extend(is_later.then(|| id.clone()));
                !is_later && !saved.is_expired(now)
            });
            // Only its commits show whether a group still has the trouble that it had before a long gap.
            appeared.extend(not_yet_listed.groups.extract_if(.., |id, saved| {
                self.groups.get(id).is_some_and(|group| {
                    now.since(saved.seen) <= MAX_BRIDGED_GAP || group.commits.is_some() || !group.kind.is_consumer()
                })
            }));
            // Once the selection has changed, a group that is not listed may just be outside it.
            if self.has_polled_every_group()
                && self.cluster_state.listing.is_some_and(|listing| listing.complete)
                && !self.selection.has_changed()
            {
                for (id, saved) in not_yet_listed.groups.into_iter().filter(|(_, saved)| has_vanished(saved, now)) {
                    self.unlisted_groups.add_vanished(&id, saved, now);
                }
            } else {
                self.unlisted_groups.saved_groups_not_yet_listed = Some(Arc::new(not_yet_listed));
            }
        }
        for (id, mut saved) in appeared {
            let memory = self.group_memories.entry(id.clone()).or_default();
            if now.since(saved.seen) > MAX_BRIDGED_GAP
                && let Some(group) = self.groups.get(&id)
            {
                let has_members = !group.members_and_assignments.outline.members.is_empty();
                saved.forget_all_but_lasting_trouble(has_members, |topic, partition| {
                    Some(group.commits.as_ref()?.get(topic, partition)?.offset)
                });
            } else {
                memory.evidence_tracker.ledger.restore(&saved.take_ledger(), saved.seen, started);
            }
            if saved.all_topics {
                memory.evidence_tracker.ledger.knew_all_topics_at(started.when(saved.seen));
            }
            if let Some(incidents) = Incidents::restore_from_saved(&saved, started) {
                memory.incidents = incidents;
            }
            if let Some(history) = &saved.recent_backlog {
                memory.floor = Floor::from_saved(history, &mut memory.backlog_history, started.when(saved.seen));
            }
            memory.last_produce_activity = saved.last_input;
            memory.headroom.restore(&saved);
            memory.vanished_backlogs.list.clone_from(&saved.vanished_backlogs);
            memory.topics_without_consumer.clone_from(&saved.lost_listeners);
            memory.evidence_tracker.learned = saved.into();
            self.unlisted_groups.groups_with_timestamps_to_restore.push(id);
        }
    }

    /// Copies the saved timestamps of unconsumed records into the offset history of their partitions. Does nothing
    /// until every group has been polled, so that the collector's own lookup of offsets by timestamp is applied first.
    pub(super) fn restore_saved_record_timestamps(&mut self) {
        if !self.has_polled_every_group() {
            return;
        }
        for id in std::mem::take(&mut self.unlisted_groups.groups_with_timestamps_to_restore) {
            let saved = self
                .group_memories
                .get(&id)
                .and_then(|memory| memory.evidence_tracker.learned.state_before_restart.as_deref());
            let Some((saved, started)) = saved.zip(self.view.started) else { continue };
            for SavedPartition { topic, partition, commit, written, .. } in &saved.partitions {
                let current =
                    self.groups.get(&id).and_then(|group| Some(group.commits.as_ref()?.get(topic, *partition)?.offset));
                // Another commit may be in another log of the same name.
                if let Some((commit, (written, is_exact))) =
                    commit.filter(|saved| Some(*saved) == current).zip(*written)
                {
                    self.logs.set_record_write_time((topic, *partition, commit), started.when(written), is_exact);
                }
            }
        }
    }

    /// The state to save so that the next run of lagtop can continue from it; `None` until the cluster has answered.
    pub(crate) fn saved_state(&self) -> Option<SavedState> {
        let cluster_id = self.view.cluster.id.clone();
        let started = self.view.started?;
        let has_cluster_answered =
            cluster_id.is_some() || (self.has_polled_every_group() && self.cluster_state.cluster.is_some());
        if !has_cluster_answered {
            return None;
        }
        // No process will see the id of a console consumer again.
        let lasting = self.group_memories.iter().filter(|(id, _)| !is_console_consumer(id));
        let watched = lasting.filter_map(|(id, memory)| {
            let saved = self.save_group(memory, started)?;
            Some((id.clone(), saved.with_all_topics(self.knows_all_topics_of(id))))
        });
        let groups = watched.chain(self.unlisted_groups.vanished_critical_groups.clone()).map(|(id, mut saved)| {
            saved.limit = Some(self.limit_to_save(&id));
            (id, saved)
        });
        Some(SavedState { cluster_id, groups: groups.collect() })
    }

    pub(crate) fn limit_to_save(&self, group: &Name) -> SavedLimit {
        SavedLimit::of(&self.rules.settings_for_group(group))
    }

    /// [`Self::saved_state`] for a recording, whose polls show where each group stands.
    pub(crate) fn state_to_record(&self) -> Option<SavedState> {
        let mut state = self.saved_state()?;
        for saved in state.groups.values_mut() {
            saved.ledger =
                std::mem::take(&mut saved.ledger).into_iter().filter_map(SavedTopic::without_positions).collect();
            (saved.all_topics, saved.limit) = (false, None);
        }
        Some(state)
    }

    /// [`Self::saved_state`] without the groups for which the state file has newer entries.
    pub(crate) fn state_to_write_to_file(&self) -> Option<SavedState> {
        let mut state = self.saved_state()?;
        state.groups.retain(|id, _| !self.unlisted_groups.groups_saved_later_than_replay.contains(id));
        Some(state)
    }

    /// Whether the group has commits, and neither an ACL nor a failed request hides one of its topics.
    fn knows_all_topics_of(&self, id: &Name) -> bool {
        let index = self.view.groups.binary_search_by(|group| group.id.cmp(id));
        index
            .map(|index| &self.view.groups[index])
            .is_ok_and(|group| group.hidden.is_none() && group.totals.has_known() && !group.totals.has_unknown())
    }

    fn save_group(&self, memory: &GroupMemory, started: Wall) -> Option<SavedGroup> {
        let GroupMemory { evidence_tracker: tracker, incidents, .. } = memory;
        let Some(seen) = tracker.commits_last_read_at() else {
            let saved = tracker.learned.state_before_restart.as_deref()?;
            return Some(SavedGroup::clone(saved).with_ledger(tracker.saved_ledger(&self.logs, started)));
        };
        let partitions = tracker.committed_offsets().filter_map(|(topic, partition, commit)| {
            let age = self
                .logs
                .partition_history(topic, partition)
                .zip(commit)
                .map(|(log, commit)| log.time_lag(commit, seen, COMPLETE));
            // Younger records will have been read by the time of the next start, or be no older than that shows.
            let written = age.and_then(|age| {
                let waited = age.at_least().filter(|waited| *waited >= COMPLETE)?;
                Some((started.at(seen.minus(waited)), matches!(age, TimeLag::Known { .. })))
            });
            let trouble = incidents.unrecovered_verdict_of(topic, partition);
            (written.is_some() || trouble.is_some()).then(|| SavedPartition {
                topic: topic.clone(),
                partition,
                commit,
                written,
                trouble,
            })
        });
        let mut partitions: Vec<SavedPartition> = partitions.collect();
        partitions.sort_by_key(|partition| {
            (partition.trouble.is_none(), partition.trouble, Reverse(partition.written.map(|(wall, _)| Reverse(wall))))
        });
        // The next run may read only one of the topics, so the worst partition of each is always kept.
        let mut topics = BTreeSet::new();
        let (mut partitions, others): (Vec<_>, Vec<_>) = partitions
            .into_iter()
            .partition(|partition| partition.trouble.is_some() && topics.insert(partition.topic.clone()));
        partitions.extend(others);
        partitions.truncate(MAX_SAVED_PARTITIONS_PER_GROUP.max(topics.len()));
        let saved = SavedGroup::new(&tracker.learned, tracker.open_wait(), started.at(seen));
        let mut saved = memory.headroom.save(saved.with_rates_kept_up_with(tracker.kept_up_with_by_member()));
        saved.last_input = memory.last_produce_activity;
        // One is enough to keep the alert open, and a group's line in the file has a limit.
        saved.vanished_backlogs.extend(memory.vanished_backlogs.largest().cloned());
        saved.lost_listeners =
            memory.topics_without_consumer.iter().take(MAX_SAVED_PARTITIONS_PER_GROUP).cloned().collect();
        (saved.incident, saved.partitions) = (incidents.open_incident_to_save(started), partitions);
        saved.recent_backlog = saved.incident.and_then(|_| memory.floor.to_saved(&memory.backlog_history, seen));
        Some(saved.with_ledger(tracker.saved_ledger(&self.logs, started)))
    }
}

/// Whether a saved group that the cluster no longer lists should be reported as vanished. That is so if the group was
/// recently seen with a lasting critical incident, or was recently marked as vanished.
fn has_vanished(saved: &SavedGroup, now: Wall) -> bool {
    if saved.vanished {
        return now.since(saved.seen) <= VANISHED_GROUP_RETENTION;
    }
    now.since(saved.seen) <= MAX_BRIDGED_GAP
        && saved.incident.is_some_and(|incident| {
            incident.latest.0 == Severity::Critical && saved.seen.since(incident.began) >= PAGES_AFTER
        })
}

#[cfg(test)]
mod tests;
