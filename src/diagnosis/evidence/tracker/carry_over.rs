//! The parts of a tracker that outlast a replay of the past, a restart, or skipped polls.

use super::consumer::ConsumerTracker;
use super::track::PartitionTrack;
use super::{GroupPoll, PartitionPoll, Tracker, get_or_insert_by_name, search_by_name};
use crate::diagnosis::evidence::learned::Wait;
use crate::diagnosis::evidence::learned::saved::SavedGroup;
use crate::diagnosis::evidence::ledger::saved::SavedTopic;
use crate::diagnosis::evidence::ledger::{Bookmark, BookmarkKind, KnownTopic, LastSeen, PartitionUse};
use crate::diagnosis::evidence::logs::LogHistories;
use crate::model::{At, Name, Wall};

impl Tracker {
    /// A fresh tracker for replaying the group's history, which keeps the group's learned behavior. Without that, the
    /// replay would mistake the gap between a job's runs for an outage.
    pub(crate) fn for_replay(&self) -> Self {
        Self { learned: self.learned.clone(), usage: self.usage.clone(), ..Self::default() }
    }

    /// After a replay of history, copies from the previous tracker what the replay cannot reconstruct: member
    /// capacities, ongoing waits, the ledger and a recent broker outage.
    pub(crate) fn carry_over_state_from(&mut self, earlier: &Self, now: At) {
        self.has_committed |= earlier.has_committed;
        self.learned.has_ever_committed_log_end = earlier.learned.has_ever_committed_log_end;
        self.start_position = self.start_position.combined_with(earlier.start_position);
        let replayed_ledger = std::mem::replace(&mut self.ledger, earlier.ledger.clone());
        self.ledger.add_replayed(replayed_ledger);
        self.longest_job = earlier.longest_job;
        self.starts_at_oldest_by_default |= earlier.starts_at_oldest_by_default;
        self.keeps_commit_of_old_log |= earlier.keeps_commit_of_old_log;
        self.broker_outage = if earlier.had_recent_broker_outage(now) { earlier.broker_outage } else { None };
        for (topic, tracks) in &mut self.topics {
            let before = search_by_name(&earlier.topics, topic, 0).map_or(&[][..], |index| &earlier.topics[index].1);
            for (index, track) in tracks.iter_mut().enumerate() {
                if let Some((since, until)) = self.broker_outage {
                    track.exclude_outage_from_timers(until.since(since), now);
                    track.lagging_or_unassigned_state.to_mut().backlog.reset_after_outage(true);
                }
                track.carry_over_wait(before.get(index));
            }
        }
        // A replay follows commits. Since when records wait in a partition without one, only watching has shown.
        for (topic, tracks) in &earlier.topics {
            // A partition that the replay has left out must not seem newly gained.
            let replayed = get_or_insert_by_name(&mut self.topics, topic, 0, Vec::new);
            replayed.resize_with(replayed.len().max(tracks.len()), PartitionTrack::default);
            for (index, watched) in tracks.iter().enumerate().filter(|(_, track)| track.awaits_first_commit()) {
                if replayed[index].committed_offset().is_none() {
                    replayed[index] = watched.clone();
                }
            }
        }
        for (id, consumer) in &earlier.members {
            get_or_insert_by_name(&mut self.members, id, 0, || ConsumerTracker::new(consumer.program, None, None, 0.0))
                .progress
                .inherit_capacity(&consumer.progress);
        }
    }

    /// Forgets the measured rates and commit intervals. If polls were minutes apart, every consumer seemed to commit
    /// that rarely, which would excuse a consumer that hangs.
    pub(crate) fn forget_rates_and_commit_intervals(&mut self) {
        (
            self.members,
            self.unassigned_partitions_consumer,
            self.commit_interval,
            self.kept_up_with_before_slowdown,
            self.peak_throughput,
        ) = Default::default();
        self.longest_job = None;
        self.ledger.forget_possible_skips();
        self.learned.forget_usual_commit_pause();
        self.topics.iter_mut().flat_map(|(_, tracks)| tracks).for_each(PartitionTrack::forget_commit_pauses);
    }

    /// Takes over what another tracker learned from a longer history of the same group.
    pub(crate) fn adopt_learned_behavior(&mut self, saved: &SavedGroup) {
        self.learned.adopt_pauses_and_waits_from(saved.clone().into());
        for (id, consumer) in &mut self.members {
            consumer.kept_up_with = saved.kept_up_with_of(id).or(consumer.kept_up_with);
        }
    }

    /// The ledger and where the group stands, for the next process. `started` is the time of `At(0)`.
    pub(crate) fn saved_ledger(&self, logs: &LogHistories, started: Wall) -> Vec<SavedTopic> {
        let at = self.last_read_at.unwrap_or_default();
        let topics = self.topics.iter().filter_map(|(topic, tracks)| {
            Some((topic, KnownTopic { tag: tracks.first()?.topic, partition_count: tracks.len(), at }))
        });
        let positions = self.topics.iter().flat_map(|(topic, tracks)| {
            let logs = logs.partition_histories(topic);
            (0..).zip(tracks).filter_map(move |(partition, track)| {
                Some((topic, partition, track.bookmark_for_restart(logs.get(partition as usize), at)?))
            })
        });
        self.ledger.to_saved(topics, positions, started)
    }

    /// Notes that the group is meant to read all of the partitions that it has gained between two processes.
    pub(super) fn bookmark_partitions_gained_in_restart(
        &mut self,
        poll: &GroupPoll<'_>,
        partitions: &[PartitionPoll<'_>],
    ) {
        if poll.knows_commits && poll.is_described {
            self.ledger.note_topics_gained_in_restart(partitions.iter().map(|partition| partition.topic), poll.now);
        }
        if !self.ledger.has_topics_before_restart() || self.ledger.awaits_topics_after_restart() {
            return;
        }
        for of_topic in partitions.chunk_by(|a, b| a.topic == b.topic) {
            let topic = of_topic[0].topic;
            let Some(log) = of_topic[0].log.filter(|log| log.newest_end().and(log.newest_start()).is_some()) else {
                continue;
            };
            let Some(known) = self.ledger.take_topic_before_restart(topic) else { continue };
            let is_recreated = known.tag.zip(log.topic_tag()).is_some_and(|(old, new)| old != new);
            for poll in of_topic.iter().skip(if is_recreated { 0 } else { known.partition_count }) {
                let last = LastSeen { at: known.at, state: PartitionUse::Uncommitted, log_start: None, log_end: None };
                // A topic that is only new to the group may be old, and owes it nothing that was deleted before.
                let offset = if known.partition_count == 0 { poll.facts.start.unwrap_or(0) } else { 0 };
                let gained = Bookmark { offset, topic: known.tag, kind: BookmarkKind::BeforeRestart(last) };
                let bookmark = self.ledger.bookmark(topic, poll.partition).or(Some(gained));
                self.ledger.set_bookmark(topic, poll.partition, bookmark);
            }
        }
    }

    /// When the group's commits were last read.
    pub(crate) fn commits_last_read_at(&self) -> Option<At> {
        self.last_read_at
    }

    /// The topics in which the group is known to have read.
    pub(crate) fn topics(&self) -> impl Iterator<Item = &Name> {
        self.topics.iter().map(|(topic, _)| topic)
    }

    /// Each partition with its committed offset.
    pub(crate) fn committed_offsets(&self) -> impl Iterator<Item = (&Name, i32, Option<i64>)> {
        self.topics.iter().flat_map(|(topic, tracks)| {
            (0..).zip(tracks).map(move |(partition, track)| (topic, partition, track.committed_offset()))
        })
    }

    /// The ongoing periods of high time lag in all the group's partitions, merged into one.
    pub(crate) fn open_wait(&self) -> Option<Wait> {
        let tracks = self.topics.iter().flat_map(|(_, tracks)| tracks);
        tracks.filter_map(|track| track.lagging_or_unassigned_state.open_wait).reduce(Wait::merge)
    }

    /// The highest produce rate that each member has kept up with, in records per second.
    pub(crate) fn kept_up_with_by_member(&self) -> impl Iterator<Item = (&Name, f64)> {
        self.members.iter().filter_map(|(id, consumer)| Some((id, consumer.kept_up_with?)))
    }
}
