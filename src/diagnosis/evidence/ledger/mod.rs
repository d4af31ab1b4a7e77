//! The ledger of a group: for each partition, the ranges of offsets that the group has passed without reading them. The
//! counter, the events, the advice, its reset and the review all read it. `tracker/track/skips.rs` and `continuity.rs`
//! write it.
//!
//! A range enters it when the commit has moved past that range. Until then, a commit below the log start shows its loss by
//! itself, as [`PartitionLag::Expired`](super::PartitionLag::Expired). It stays for the group's current incident, and
//! while it [needs advice](UnreadRange::needs_advice).
//!
//! | entry | subject |
//! | --- | --- |
//! | `range` | an unread range, and its kinds |
//! | `jump` | a step that waits for a read of the log start |
//! | `bookmark` | where the group stood when its commit expired, its log was replaced, or lagtop stopped |
//! | `rewind` | a commit that keeps returning to one offset |
//! | `saved` | the stored form |

mod bookmark;
mod jump;
mod range;
mod rewind;
pub(crate) mod saved;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::Range;

pub(crate) use bookmark::{Bookmark, BookmarkKind, KnownTopic, LastSeen, PartitionUse};
pub(crate) use jump::{Jump, StartAtEnd, UnreadOffsets};
pub(crate) use range::{SkipReason, UnreadCounts, UnreadKind, UnreadRange};
use range::{intersection, subtract};
pub(crate) use rewind::CommitRead;
use rewind::LastRewind;

use super::Skip;
use super::logs::history::NewLog;
use crate::diagnosis::tuning::{LEARNED_WAIT_RETENTION, SKIP_WARNING_DURATION, UNREAD_RANGE_RETENTION};
use crate::model::{At, Name};

/// The backlog that went with a deleted topic. It has no offsets any more, and the state file keeps only its size.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct DeletedBacklog {
    pub records: u64,
    pub at: At,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct PartitionEntry {
    /// Oldest first.
    ranges: Vec<UnreadRange>,
    /// The offsets after the commit that the group had read before a rewind. Passing them again loses nothing.
    read_ahead: Vec<Range<i64>>,
    /// Those that it had only possibly skipped. Passing them again leaves that doubt.
    maybe_read_ahead: Vec<Range<i64>>,
    /// The jumps that no read of the log start has followed yet, oldest first.
    open_jumps: Vec<Jump>,
    bookmark: Option<Bookmark>,
    last_rewind: Option<LastRewind>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Ledger {
    /// Only the partitions that have something to remember.
    partitions: BTreeMap<(Name, i32), PartitionEntry>,
    deleted_topics: BTreeMap<Name, DeletedBacklog>,
    /// The topics of the state file that no poll has shown yet.
    topics_before_restart: BTreeMap<Name, KnownTopic>,
    /// When the process before this one saw that the group read no other topics. The first poll takes it out.
    all_topics_known_at: Option<At>,
    /// From when ranges belong to the current incident; `None` before the first poll.
    incident_since: Option<At>,
    /// All ranges that were ever added. Counters and rates need a sum that never falls.
    running_total: UnreadCounts,
}

impl Ledger {
    /// Whether it has anything for a view of the group.
    pub(crate) fn has_findings(&self) -> bool {
        let is_carried = |bookmark: Bookmark| matches!(bookmark.kind, BookmarkKind::CarriedOver { .. });
        !self.deleted_topics.is_empty()
            || self.partitions.values().any(|entry| !entry.ranges.is_empty() || entry.bookmark.is_some_and(is_carried))
    }

    fn get(&self, topic: &Name, partition: i32) -> Option<&PartitionEntry> {
        if self.partitions.is_empty() { None } else { self.partitions.get(&(topic.clone(), partition)) }
    }

    fn get_mut(&mut self, topic: &Name, partition: i32) -> Option<&mut PartitionEntry> {
        if self.partitions.is_empty() { None } else { self.partitions.get_mut(&(topic.clone(), partition)) }
    }

    fn entry(&mut self, topic: &Name, partition: i32) -> &mut PartitionEntry {
        self.partitions.entry((topic.clone(), partition)).or_default()
    }

    /// Enters those of these offsets that the group has not read before, and returns whether there are any.
    pub(crate) fn add(&mut self, topic: &Name, partition: i32, kind: UnreadKind, offsets: Range<i64>, at: At) -> bool {
        if offsets.is_empty() {
            return false;
        }
        let entry = self.get(topic, partition);
        let (read, maybe_read) = entry.map_or((&[][..], &[][..]), |it| (&it.read_ahead, &it.maybe_read_ahead));
        let unread = subtract(offsets.clone(), read.iter().chain(maybe_read).cloned()).into_iter().map(|it| (kind, it));
        let doubt = UnreadKind::PossiblySkipped(kind.skip_reason().unwrap_or(SkipReason::Unobserved));
        let in_doubt = maybe_read.iter().map(|maybe| (doubt, intersection(maybe, &offsets)));
        let ranges: Vec<UnreadRange> =
            unread.chain(in_doubt).filter_map(|(kind, offsets)| UnreadRange::new(kind, offsets, at)).collect();
        let has_any = !ranges.is_empty();
        for range in ranges {
            self.add_range(topic, partition, range);
        }
        has_any
    }

    fn add_range(&mut self, topic: &Name, partition: i32, mut range: UnreadRange) {
        self.running_total.add(range.kind, range.records);
        let since = self.incident_since;
        let ranges = &mut self.entry(topic, partition).ranges;
        // A slow consumer at the log start loses records again and again, for days. Nothing needs their offsets.
        if range.kind == UnreadKind::Gone {
            for earlier in
                ranges.extract_if(.., |earlier| earlier.kind == UnreadKind::Gone && Some(earlier.at) >= since)
            {
                range.records = range.records.saturating_add(earlier.records);
            }
        }
        ranges.push(range);
    }

    /// Notes that the commit has advanced to this offset.
    pub(crate) fn advance(&mut self, topic: &Name, partition: i32, commit: i64) {
        let Some(entry) = self.get_mut(topic, partition) else { return };
        for ahead in [&mut entry.read_ahead, &mut entry.maybe_read_ahead] {
            ahead.retain_mut(|offsets| {
                offsets.start = offsets.start.max(commit);
                !Range::is_empty(offsets)
            });
        }
    }

    /// Notes that the commit has moved back over these offsets. The group will read those that it had skipped after all,
    /// and has read the others.
    pub(crate) fn rewind(&mut self, topic: &Name, partition: i32, over: Range<i64>) {
        let entry = self.entry(topic, partition);
        let unread = entry.ranges.iter().map(|range| range.offsets.clone());
        entry.read_ahead.extend(subtract(over.clone(), unread));
        let in_doubt = entry.ranges.iter().filter(|range| !range.kind.is_lost());
        entry
            .maybe_read_ahead
            .extend(in_doubt.map(|range| intersection(&range.offsets, &over)).filter(|it| !it.is_empty()));
        for range in &mut entry.ranges {
            if let Some(again) = range.readable_offsets(Some(over.start)) {
                range.records = range.records.saturating_sub(again.end.abs_diff(again.start));
                range.offsets.end = again.start;
            }
        }
        entry.ranges.retain(|range| range.records > 0);
        entry.open_jumps.retain(|jump| jump.to <= over.start);
    }

    /// Takes out the ranges since `since` that were in doubt only because the consumer might have started at the end.
    pub(crate) fn rule_out_start_at_end(&mut self, topic: &Name, partition: i32, since: At) {
        let Some(entry) = self.get_mut(topic, partition) else { return };
        entry.ranges.retain(|range| {
            use SkipReason::{ExpiredCommit, MissingCommit};
            range.at < since || !matches!(range.kind, UnreadKind::PossiblySkipped(ExpiredCommit | MissingCommit))
        });
    }

    /// Puts the resets since `since` in doubt, because they may be the commits of a consumer that assigns itself.
    pub(crate) fn doubt_resets(&mut self, topic: &Name, partition: i32, since: At) {
        let ranges = self.get_mut(topic, partition).into_iter().flat_map(|entry| &mut entry.ranges);
        for range in
            ranges.filter(|range| range.at >= since && range.kind.skip_reason() == Some(SkipReason::OffsetReset))
        {
            range.kind = UnreadKind::PossiblySkipped(SkipReason::Leap);
        }
    }

    /// Notes that a partition has a new log, in which the offsets from `first_new` on are other records.
    pub(crate) fn forget_offsets_from(&mut self, topic: &Name, partition: i32, first_new: i64) {
        let Some(entry) = self.get_mut(topic, partition) else { return };
        let ahead = entry.read_ahead.iter_mut().chain(&mut entry.maybe_read_ahead);
        for offsets in entry.ranges.iter_mut().map(|range| &mut range.offsets).chain(ahead) {
            *offsets = offsets.start.min(first_new)..offsets.end.min(first_new);
        }
        entry.open_jumps.clear();
        entry.last_rewind = None;
    }

    pub(crate) fn keep_open(&mut self, topic: &Name, partition: i32, jump: Jump) {
        self.entry(topic, partition).open_jumps.push(jump);
    }

    pub(crate) fn has_open_jumps(&self, topic: &Name, partition: i32) -> bool {
        self.get(topic, partition).is_some_and(|entry| !entry.open_jumps.is_empty())
    }

    /// Takes out the open jumps that were made by `log_start_read_at`.
    pub(crate) fn take_jumps_before(&mut self, topic: &Name, partition: i32, log_start_read_at: At) -> Vec<Jump> {
        let Some(entry) = self.get_mut(topic, partition) else { return Vec::new() };
        entry.open_jumps.extract_if(.., |jump| jump.at <= log_start_read_at).collect()
    }

    /// Takes out the leap that a jump was taken for while its log start was unknown.
    pub(crate) fn withdraw_possible_leap(&mut self, topic: &Name, partition: i32, jump: &Jump) {
        if let Some(entry) = self.get_mut(topic, partition) {
            entry.ranges.retain(|range| range.at != jump.at || range.kind.is_lost());
        }
    }

    pub(crate) fn bookmark(&self, topic: &Name, partition: i32) -> Option<Bookmark> {
        self.get(topic, partition)?.bookmark
    }

    pub(crate) fn set_bookmark(&mut self, topic: &Name, partition: i32, bookmark: Option<Bookmark>) {
        self.entry(topic, partition).bookmark = bookmark;
    }

    /// The log into which a partition's commit was carried over from the one before.
    pub(crate) fn log_after_commit(&self, topic: &Name, partition: i32) -> Option<NewLog> {
        if let BookmarkKind::CarriedOver { log, .. } = self.bookmark(topic, partition)?.kind { Some(log) } else { None }
    }

    /// Notes that the group read no topics but those of the state file at this time.
    pub(crate) fn knew_all_topics_at(&mut self, at: At) {
        self.all_topics_known_at = Some(at);
    }

    /// Notes those of the group's present `topics` that it has gained between two processes. A skip in one that is older than
    /// its advice would be over, had lagtop watched it.
    pub(crate) fn note_topics_gained_in_restart<'a>(&mut self, topics: impl Iterator<Item = &'a Name>, now: At) {
        let Some(at) = self.all_topics_known_at.take().filter(|at| now.since(*at) <= UNREAD_RANGE_RETENTION) else {
            return;
        };
        for topic in topics {
            self.topics_before_restart.entry(topic.clone()).or_insert(KnownTopic { tag: None, partition_count: 0, at });
        }
    }

    pub(crate) fn awaits_topics_after_restart(&self) -> bool {
        self.all_topics_known_at.is_some()
    }

    pub(crate) fn take_topic_before_restart(&mut self, topic: &Name) -> Option<KnownTopic> {
        self.topics_before_restart.remove(topic)
    }

    pub(crate) fn has_topics_before_restart(&self) -> bool {
        !self.topics_before_restart.is_empty()
    }

    /// Sets what went with a topic. `None` takes that back, because the topic turned out to be there still.
    pub(crate) fn set_deleted_backlog(&mut self, topic: &Name, backlog: Option<DeletedBacklog>) {
        match backlog {
            Some(backlog) => self.deleted_topics.insert(topic.clone(), backlog),
            None => self.deleted_topics.remove(topic),
        };
    }

    /// Forgets what is neither part of the incident that began at `incident_since`, nor needs advice any more.
    pub(crate) fn forget_old(&mut self, incident_since: At, now: At, log_start: impl Fn(&Name, i32) -> Option<i64>) {
        self.incident_since = Some(incident_since);
        let is_old = |since: At| now.since(since) > LEARNED_WAIT_RETENTION;
        self.topics_before_restart.retain(|_, known| !is_old(known.at));
        self.partitions.retain(|(topic, partition), entry| {
            entry
                .ranges
                .retain(|range| range.at >= incident_since || range.needs_advice(log_start(topic, *partition), now));
            // A group that reads by pattern may outlive any number of topics.
            entry.bookmark.take_if(|bookmark| {
                bookmark.kind.waits_since().is_some_and(is_old) && log_start(topic, *partition).is_none()
            });
            entry.open_jumps.retain(|jump| now.since(jump.at) <= SKIP_WARNING_DURATION);
            entry.last_rewind.take_if(|last| is_old(last.away_since));
            *entry != PartitionEntry::default()
        });
        self.deleted_topics.retain(|_, backlog| backlog.at >= incident_since);
    }

    /// Forgets the ranges that are only possible, which polls that are minutes apart find in healthy groups too.
    pub(crate) fn forget_possible_skips(&mut self) {
        self.partitions.values_mut().for_each(|entry| entry.ranges.retain(|range| range.kind.is_lost()));
    }

    /// The ledger for a group that is created again, whose counters begin at zero.
    pub(crate) fn without_running_total(self) -> Self {
        Self { running_total: UnreadCounts::default(), ..self }
    }

    /// Adds what a replay of the past has found. A replay does not know the log starts of the past, so a partition that
    /// lagtop has watched skip keeps its own ranges, unless they only guess at a reset that the replay has seen.
    pub(crate) fn add_replayed(&mut self, replayed: Self) {
        for ((topic, partition), found) in replayed.partitions {
            let own = self.entry(&topic, partition);
            if found.ranges.iter().any(|range| range.kind == UnreadKind::Skipped(SkipReason::OffsetReset)) {
                own.ranges.retain(|range| range.kind != UnreadKind::PossiblySkipped(SkipReason::OffsetReset));
            }
            if own.read_ahead.is_empty() && own.maybe_read_ahead.is_empty() {
                (own.read_ahead, own.maybe_read_ahead) = (found.read_ahead, found.maybe_read_ahead);
            }
            own.last_rewind = own.last_rewind.or(found.last_rewind);
            if own.ranges.is_empty() {
                found.ranges.into_iter().for_each(|range| self.add_range(&topic, partition, range));
            }
        }
    }

    pub(crate) fn ranges_of(&self, topic: &Name, partition: i32) -> &[UnreadRange] {
        self.get(topic, partition).map_or(&[], |entry| &entry.ranges)
    }

    pub(crate) fn is_in_current_incident(&self, range: &UnreadRange) -> bool {
        Some(range.at) >= self.incident_since
    }

    /// What a partition has lost in the current incident, if its commit has passed some of that within the last five
    /// minutes.
    pub(crate) fn recent_loss(&self, topic: &Name, partition: i32, now: At) -> Option<Skip> {
        let ranges = self.ranges_of(topic, partition).iter();
        let mut lost = ranges.filter(|range| range.kind.is_lost() && self.is_in_current_incident(range));
        let newest = lost.next_back().filter(|newest| newest.is_recent(now))?;
        let records = lost.map(|range| range.records).fold(newest.records, u64::saturating_add);
        Some(Skip { records, cause: newest.kind.cause(), at: newest.at })
    }

    /// The records in the ranges and the deleted topics of the current incident.
    pub(crate) fn counts(&self) -> UnreadCounts {
        let mut counts = UnreadCounts::default();
        let ranges = self.partitions.values().flat_map(|entry| &entry.ranges);
        for range in ranges.filter(|range| self.is_in_current_incident(range)) {
            counts.add(range.kind, range.records);
        }
        for backlog in self.deleted_topics.values() {
            counts.add(UnreadKind::Gone, backlog.records);
        }
        counts
    }

    pub(crate) fn running_total(&self) -> UnreadCounts {
        self.running_total
    }
}
