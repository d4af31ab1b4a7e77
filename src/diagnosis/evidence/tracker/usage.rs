//! Whether a group is still in use, and what it had not read when its offsets expired.

use std::time::Duration;

use super::track::PartitionTrack;
use super::{Dormancy, GroupPoll, Tracker};
use crate::diagnosis::evidence::ledger::Ledger;
use crate::diagnosis::tuning::{DORMANT_AFTER, MAX_CHANGE_TO_INCIDENT_DELAY};
use crate::model::group_id::is_throwaway;
use crate::model::{At, GroupState, Name, Wall};

/// What lagtop remembers to decide whether a group is still in use.
#[derive(Debug, Clone, Default)]
pub(crate) struct GroupUsage {
    /// When lagtop first polled the group.
    first_seen_at: Option<Wall>,
    /// Whether another group with a generated id has replaced this group.
    pub is_replaced_by_newer_group: bool,
    /// The timestamp of the group's newest commit, and when a poll last reported that timestamp.
    newest_commit: Option<(Wall, At)>,
    /// Whether commits have expired or were deleted while records waited behind them.
    has_lost_commits_with_lag: bool,
}

/// What lagtop remembers about a deleted group, in case it returns.
#[derive(Debug, Clone)]
pub(crate) struct DeletedGroup {
    usage: GroupUsage,
    ledger: Ledger,
}

impl GroupUsage {
    pub(crate) fn first_seen_at(&self) -> Option<Wall> {
        self.first_seen_at
    }
}

impl Tracker {
    /// Updates the group's usage with one poll, and returns why the group is dormant, if it is. `has_reader` says that
    /// a consumer commits without being a member.
    pub(super) fn observe_usage(
        &mut self,
        poll: &GroupPoll<'_>,
        has_reader: bool,
        last_commit_age: Duration,
        newest_commit: Option<Wall>,
    ) -> Option<Dormancy> {
        let is_alive = has_reader || !poll.description.members.is_empty();
        if !poll.is_history_replay {
            let now = poll.wall_time_at(poll.now);
            self.usage.first_seen_at.get_or_insert(now);
            self.usage.is_replaced_by_newer_group &= !is_alive;
            self.usage.newest_commit = newest_commit.map(|time| (time, poll.now)).or(self.usage.newest_commit);
            self.learned.last_had_consumers_at = is_alive.then_some(now).or(self.learned.last_had_consumers_at);
        }
        if is_alive || poll.description.state != GroupState::Empty {
            return None;
        }
        // No consumer comes back to a generated id, so there is nothing that could end its incident.
        if self.usage.is_replaced_by_newer_group || is_throwaway(poll.id) {
            return Some(Dormancy::Throwaway);
        }
        let last_commit_age = last_commit_age.max(self.remembered_commit_age(poll).unwrap_or_default());
        let unused_for = last_commit_age.min(poll.time_since_rebalance().unwrap_or(Duration::MAX));
        // A service that died on Friday looks retired on Sunday. Time alone must not resolve its page.
        let is_missed =
            self.learned.last_had_consumers_at.is_some() || poll.is_explicitly_selected || poll.has_lasting_incident;
        (unused_for >= DORMANT_AFTER && !is_missed).then_some(Dormancy::Unused(unused_for))
    }

    /// The age of the group's newest commit as remembered from an earlier poll; `None` if a commit has moved since.
    /// After the collector restarts, commit times are unknown until it has read `__consumer_offsets`, and a long-unused
    /// group would otherwise seem to have just stopped.
    fn remembered_commit_age(&self, poll: &GroupPoll<'_>) -> Option<Duration> {
        let (committed, known_at) = self.usage.newest_commit?;
        let has_moved =
            self.topics.iter().flat_map(|(_, tracks)| tracks).any(|track| track.commit_moved_at > Some(known_at));
        (!has_moved).then(|| poll.wall_time_at(poll.now).since(committed))
    }

    /// Whether another group may be this group's successor, as when each run generates a new group id. `other` is when
    /// that group appeared. Two groups that ran at the same time for long are unrelated.
    pub(crate) fn may_be_replaced_by_group_seen_at(&self, other: Wall) -> bool {
        // Of the time before this process, it is not known which groups ran side by side.
        let alive = self
            .learned
            .last_had_consumers_at
            .filter(|alive| self.usage.first_seen_at.is_some_and(|appeared| *alive >= appeared));
        alive.is_none_or(|alive| {
            Some(other) > self.usage.first_seen_at && other >= alive.minus(MAX_CHANGE_TO_INCIDENT_DELAY)
        })
    }

    /// Drops the state of the topics whose committed offsets are gone, and remembers where the group stood in
    /// them.
    pub(super) fn expire_topics(&mut self, is_gone: impl Fn(&Name) -> bool) {
        let now = self.last_read_at.unwrap_or_default();
        for (topic, tracks) in self.topics.extract_if(.., |(topic, _)| is_gone(topic)) {
            for (partition, track) in (0..).zip(tracks) {
                self.usage.has_lost_commits_with_lag |= track.has_unread_records();
                let bookmark = self.ledger.bookmark(&topic, partition).or_else(|| track.bookmark_without_commit(now));
                self.ledger.set_bookmark(&topic, partition, bookmark);
            }
        }
    }

    /// The group's lag in a topic when that was last known; `None` if this process has never known it.
    pub(crate) fn last_known_lag_in(&self, topic: &Name) -> Option<u64> {
        let (_, tracks) = self.topics.iter().find(|(name, _)| name == topic)?;
        tracks.iter().filter_map(PartitionTrack::last_known_lag).reduce(u64::saturating_add)
    }

    /// The topics in which a member reads a backlog that has been late, and is not gone yet.
    pub(crate) fn topics_with_late_backlog(&self) -> impl Iterator<Item = &Name> {
        let has_late_backlog = |track: &PartitionTrack| {
            let state = &track.lagging_or_unassigned_state;
            state.open_wait.is_some() && state.unassigned.is_none()
        };
        self.topics.iter().filter(move |(_, tracks)| tracks.iter().any(has_late_backlog)).map(|(topic, _)| topic)
    }

    /// `None` if the group had read everything, or was replaced.
    pub(crate) fn into_deleted_group(mut self) -> Option<DeletedGroup> {
        self.expire_topics(|_| true);
        (self.usage.has_lost_commits_with_lag && !self.usage.is_replaced_by_newer_group)
            .then(|| DeletedGroup { usage: self.usage, ledger: self.ledger.without_running_total() })
    }

    pub(crate) fn continue_deleted_group(&mut self, group: DeletedGroup) {
        (self.usage, self.ledger) = (GroupUsage { has_lost_commits_with_lag: false, ..group.usage }, group.ledger);
    }
}
