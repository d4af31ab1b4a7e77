//! Whether a group is still in use, and what it had not read when its offsets expired.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use super::track::Reading;
use super::{Context, Dormancy, GroupPoll, Tracker};
use crate::health::membership;
use crate::health::tuning::{CHANGE_LEAD, DORMANT_AFTER};
use crate::model::{At, GroupState, Name};

#[derive(Debug, Clone, Default)]
pub(crate) struct Usage {
    /// Its first poll.
    appeared: Option<At>,
    /// The last poll in which it had members, or a consumer that assigns itself.
    alive: Option<At>,
    /// Another group with a generated id has taken its place.
    pub is_superseded: bool,
    /// By topic and partition, until that has a commit again.
    expired: BTreeMap<(Name, i32), Range<i64>>,
}

impl Usage {
    /// Takes in a poll. `has_reader` says that a consumer commits without being a member.
    pub(super) fn observe(
        &mut self,
        poll: &GroupPoll<'_>,
        has_reader: bool,
        last_commit_age: Duration,
    ) -> Option<Dormancy> {
        let is_alive = has_reader || !poll.description.members.is_empty();
        if !poll.is_past {
            self.appeared.get_or_insert(poll.now);
            self.alive = is_alive.then_some(poll.now).or(self.alive);
            self.is_superseded &= !is_alive;
        }
        if is_alive || poll.description.state != GroupState::Empty {
            return None;
        }
        let unused_for = last_commit_age.min(poll.since_rebalance().unwrap_or(Duration::MAX));
        if unused_for >= DORMANT_AFTER && self.alive.is_none() && !poll.is_named {
            return Some(Dormancy::Unused(unused_for));
        }
        (self.is_superseded || membership::is_throwaway(poll.id)).then_some(Dormancy::Throwaway)
    }

    pub(crate) fn appeared(&self) -> Option<At> {
        self.appeared
    }

    /// Whether a group that appeared at this time may have come in its place. One that ran beside it for long has not.
    pub(crate) fn may_precede(&self, other: At) -> bool {
        self.alive.is_none_or(|alive| Some(other) > self.appeared && other >= alive.minus(CHANGE_LEAD))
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
