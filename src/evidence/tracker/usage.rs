//! Whether a group is still in use, and what it had not read when its offsets expired.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use super::track::Reading;
use super::{Context, Dormancy, GroupPoll, Tracker};
use crate::model::group_id::is_throwaway;
use crate::model::{At, GroupState, Name, Wall};
use crate::tuning::{CHANGE_LEAD, DORMANT_AFTER};

#[derive(Debug, Clone, Default)]
pub(crate) struct Usage {
    /// Its first poll.
    appeared: Option<Wall>,
    /// Another group with a generated id has taken its place.
    pub is_superseded: bool,
    /// The time of its newest commit, and when a poll last had that.
    newest_commit: Option<(Wall, At)>,
    /// By topic and partition, until that has a commit again.
    expired: BTreeMap<(Name, i32), Range<i64>>,
}

impl Usage {
    pub(crate) fn appeared(&self) -> Option<Wall> {
        self.appeared
    }

    /// Checks the first commits after its offsets expired for skipped records.
    pub(super) fn resume(&mut self, readings: &mut [Reading<'_>], context: &Context<'_>) {
        if self.expired.is_empty() {
            return;
        }
        for reading in readings.iter_mut().filter(|it| it.offset.is_some()) {
            if let Some(unread) = self.expired.remove(&(reading.poll.topic.clone(), reading.poll.partition)) {
                reading.find_skip_after_expiry(&unread, context);
            }
        }
    }

    /// Remembers what waited behind a commit that is gone.
    pub(super) fn expire(&mut self, topic: &Name, partition: i32, unread: Option<Range<i64>>) {
        self.expired.extend(unread.map(|unread| ((topic.clone(), partition), unread)));
    }
}

impl Tracker {
    /// Takes in a poll, and returns whether the group is dormant. `has_reader` says that a consumer commits without being
    /// a member.
    pub(super) fn observe_usage(
        &mut self,
        poll: &GroupPoll<'_>,
        has_reader: bool,
        last_commit_age: Duration,
        newest_commit: Option<Wall>,
    ) -> Option<Dormancy> {
        let is_alive = has_reader || !poll.description.members.is_empty();
        if !poll.is_past {
            let now = poll.wall(poll.now);
            self.usage.appeared.get_or_insert(now);
            self.usage.is_superseded &= !is_alive;
            self.usage.newest_commit = newest_commit.map(|time| (time, poll.now)).or(self.usage.newest_commit);
            self.learned.alive = is_alive.then_some(now).or(self.learned.alive);
        }
        if is_alive || poll.description.state != GroupState::Empty {
            return None;
        }
        let last_commit_age = last_commit_age.max(self.remembered_commit_age(poll).unwrap_or_default());
        let unused_for = last_commit_age.min(poll.since_rebalance().unwrap_or(Duration::MAX));
        // A service that died on Friday looks retired on Sunday. Time alone must not resolve its page.
        let is_missed = self.learned.alive.is_some() || poll.is_named || poll.has_lasting_incident;
        if unused_for >= DORMANT_AFTER && !is_missed {
            return Some(Dormancy::Unused(unused_for));
        }
        // No consumer comes back to a generated id, so there is nothing that could end its incident.
        (self.usage.is_superseded || is_throwaway(poll.id)).then_some(Dormancy::Throwaway)
    }

    /// A collector that starts over has no times of commits until it has read the coordinator log. In that moment a dormant
    /// group would seem to have stopped, and the incident of its first look would reopen as a lasting one.
    fn remembered_commit_age(&self, poll: &GroupPoll<'_>) -> Option<Duration> {
        let (committed, known_at) = self.usage.newest_commit?;
        let has_moved = self.topics.iter().flat_map(|(_, tracks)| tracks).any(|track| track.moved > Some(known_at));
        (!has_moved).then(|| poll.wall(poll.now).since(committed))
    }

    /// Whether a group that appeared at this time may have come in its place. One that ran beside it for long has not.
    pub(crate) fn may_precede(&self, other: Wall) -> bool {
        // Of the time before this process, it is not known which groups ran side by side.
        let alive = self.learned.alive.filter(|alive| self.usage.appeared.is_some_and(|appeared| *alive >= appeared));
        alive.is_none_or(|alive| Some(other) > self.usage.appeared && other >= alive.minus(CHANGE_LEAD))
    }

    /// Drops the tracks of these topics, whose commits are gone.
    pub(super) fn expire_topics(&mut self, is_gone: impl Fn(&Name) -> bool) {
        for (topic, tracks) in self.topics.extract_if(.., |(topic, _)| is_gone(topic)) {
            (0..).zip(tracks).for_each(|(partition, track)| self.usage.expire(&topic, partition, track.unread()));
        }
    }

    /// What to remember of a group that is gone, in case it returns; `None` if it had read everything.
    pub(crate) fn into_expired(mut self) -> Option<Usage> {
        self.expire_topics(|_| true);
        Some(self.usage).filter(|usage| !usage.expired.is_empty() && !usage.is_superseded)
    }
}
