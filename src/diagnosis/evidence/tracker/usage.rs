//! What lagtop remembers of a group's comings and goings, and what it had not read when its offsets expired.

use super::Tracker;
use super::standing_backlog::StandingBacklog;
use super::track::PartitionTrack;
use crate::diagnosis::evidence::ledger::Ledger;
use crate::diagnosis::tuning::MAX_CHANGE_TO_INCIDENT_DELAY;
use crate::model::{At, Name, Wall};

/// What lagtop remembers to decide a group's [duty](super::duty).
#[derive(Debug, Clone, Default)]
pub(crate) struct GroupUsage {
    /// When lagtop first polled the group.
    pub(super) first_seen_at: Option<Wall>,
    /// Set for a group that lagtop saw appear, for as long as it may be a leftover.
    pub(super) first_run: Option<FirstRun>,
    pub(super) stopped_by_commit: Option<At>,
    pub(super) stopped_by_records: Option<At>,
    pub(super) standing_backlog: StandingBacklog,
    /// Whether commits have expired or were deleted while records waited behind them.
    has_lost_commits_with_lag: bool,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum FirstRun {
    Began(At),
    Ended(At),
}

/// What lagtop remembers about a deleted group, in case it returns.
#[derive(Debug, Clone)]
pub(crate) struct DeletedGroup {
    first_seen_at: Option<Wall>,
    ledger: Ledger,
}

impl GroupUsage {
    pub(crate) fn first_seen_at(&self) -> Option<Wall> {
        self.first_seen_at
    }
}

impl Tracker {
    /// Notes that the cluster lists this group for the first time, after it had listed all others.
    pub(crate) fn note_appearance(&mut self, now: At) {
        if self.usage.first_seen_at.is_none() && self.learned.state_before_restart.is_none() {
            self.usage.first_run = Some(FirstRun::Began(now));
        }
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

    /// `None` if the group had read everything.
    pub(crate) fn into_deleted_group(mut self) -> Option<DeletedGroup> {
        self.expire_topics(|_| true);
        self.usage.has_lost_commits_with_lag.then(|| DeletedGroup {
            first_seen_at: self.usage.first_seen_at,
            ledger: self.ledger.without_running_total(),
        })
    }

    pub(crate) fn continue_deleted_group(&mut self, group: DeletedGroup) {
        (self.usage, self.ledger) =
            (GroupUsage { first_seen_at: group.first_seen_at, ..GroupUsage::default() }, group.ledger);
    }
}
