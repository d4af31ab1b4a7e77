//! What of a tracker outlasts a replay of the past, a restart, or polls that were left out.

use super::consumer::Consumer;
use super::track::Track;
use super::{Tracker, entry, position};
use crate::evidence::learned::Wait;
use crate::evidence::learned::saved::SavedGroup;
use crate::model::{At, Name};

impl Tracker {
    /// A tracker for a replay of the past. Without what was learned, the replay would take a job's pause for an outage.
    pub(crate) fn for_replay(&self) -> Self {
        Self { learned: self.learned.clone(), ..Self::default() }
    }

    /// Keeps what a replay of the past cannot know from the tracker that it replaces: capacities, waits, leaps, and
    /// that the brokers were away just now, so that nobody could commit.
    pub(crate) fn inherit(&mut self, earlier: &Self, now: At) {
        self.has_committed |= earlier.has_committed;
        self.learned.has_reached_end = earlier.learned.has_reached_end;
        self.start = self.start.and(earlier.start);
        self.usage = earlier.usage.clone();
        self.broker_outage = earlier.broker_outage.filter(|_| earlier.brokers_were_away(now));
        for (topic, tracks) in &mut self.topics {
            let before = position(&earlier.topics, topic, 0).map_or(&[][..], |index| &earlier.topics[index].1);
            for (index, track) in tracks.iter_mut().enumerate() {
                if let Some((since, until)) = self.broker_outage {
                    track.discount_outage(until.since(since), now);
                    track.trouble.to_mut().backlog.after_outage(true);
                }
                track.inherit(before.get(index));
            }
        }
        // A replay follows commits. Since when records wait in a partition without one, only watching has shown.
        for (topic, tracks) in &earlier.topics {
            for (index, watched) in tracks.iter().enumerate().filter(|(_, track)| track.awaits_first_commit()) {
                let replayed = entry(&mut self.topics, topic, 0, Vec::new);
                replayed.resize_with(replayed.len().max(index + 1), Track::default);
                if replayed[index].offset().is_none() {
                    replayed[index] = watched.clone();
                }
            }
        }
        for (id, consumer) in &earlier.members {
            entry(&mut self.members, id, 0, Consumer::default).progress.inherit_capacity(&consumer.progress);
        }
    }

    /// Forgets its rates and the time between its commits. If polls were minutes apart, every consumer has seemed to commit
    /// that rarely, which would excuse one that hangs.
    pub(crate) fn forget_pace(&mut self) {
        (self.members, self.unassigned, self.cycle, self.slowed_from, self.fastest) = Default::default();
        self.learned.forget_rhythm();
        self.topics.iter_mut().flat_map(|(_, tracks)| tracks).for_each(Track::forget_pauses);
    }

    /// Takes over what a tracker has learned that saw more of the same group.
    pub(crate) fn adopt(&mut self, saved: &SavedGroup) {
        self.learned.adopt(saved.clone().into());
        for (id, consumer) in &mut self.members {
            consumer.kept_up_with = saved.kept_up_with(id).or(consumer.kept_up_with);
        }
    }

    /// When its commits were last read.
    pub(crate) fn last_read(&self) -> Option<At> {
        self.seen
    }

    /// Each partition with its committed offset.
    pub(crate) fn commits(&self) -> impl Iterator<Item = (&Name, i32, Option<i64>)> {
        self.topics.iter().flat_map(|(topic, tracks)| {
            (0..).zip(tracks).map(move |(partition, track)| (topic, partition, track.offset()))
        })
    }

    /// The waits of all its partitions as one.
    pub(crate) fn open_wait(&self) -> Option<Wait> {
        let tracks = self.topics.iter().flat_map(|(_, tracks)| tracks);
        tracks.filter_map(|track| track.trouble.wait).reduce(Wait::join)
    }

    /// The highest input that each member has kept up with.
    pub(crate) fn kept_up_with(&self) -> impl Iterator<Item = (&Name, f64)> {
        self.members.iter().filter_map(|(id, consumer)| Some((id, consumer.kept_up_with?)))
    }
}
