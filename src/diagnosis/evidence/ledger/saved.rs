//! What a state file stores of a group's ledger, and of where the group stood. This is a stored format: fields may be added,
//! but none may change its name or its meaning.

use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::{Bookmark, BookmarkKind, KnownTopic, LastRewind, LastSeen, Ledger, PartitionUse, UnreadKind, UnreadRange};
use crate::diagnosis::evidence::Rewound;
use crate::diagnosis::evidence::logs::history::{NewLog, TopicTag};
use crate::model::{Name, Wall};

/// A partition, its commit, and the start and the end of its log. A large incident has many, so they have no field names.
type SavedPosition = (i32, i64, Option<i64>, Option<i64>);

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct SavedTopic {
    pub topic: Name,
    #[serde(skip_serializing_if = "Option::is_none")]
    tag: Option<TopicTag>,
    /// The number of its partitions; `None` if the group has no commits in it any more.
    #[serde(skip_serializing_if = "Option::is_none")]
    partitions: Option<usize>,
    /// The time of the following positions, if that is before the group's own `seen`.
    #[serde(skip_serializing_if = "Option::is_none")]
    seen: Option<Wall>,
    /// The partitions whose consumer works on a backlog. One that keeps up has nothing to lose.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    behind: Vec<SavedPosition>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    stopped: Vec<SavedPosition>,
    /// The partitions without a commit, each with the first offset that the group is meant to read.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    uncommitted: Vec<SavedPosition>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    carried: Vec<SavedCarriedCommit>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    unread: Vec<SavedRange>,
    /// A partition, and a range after its commit that the group had read before a rewind.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    read_ahead: Vec<(i32, i64, i64)>,
    /// The same for a range that it had possibly skipped.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    maybe_read_ahead: Vec<(i32, i64, i64)>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    repeated_rewinds: Vec<SavedRewind>,
}

/// The last rewind of a commit that keeps returning to one offset.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
struct SavedRewind {
    partition: i32,
    from: i64,
    to: i64,
    at: Wall,
    /// When the commit was last at `to`.
    away_since: Wall,
}

/// A commit from the log before the present one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
struct SavedCarriedCommit {
    partition: i32,
    commit: i64,
    /// The lowest and the highest offset at which the new records may begin.
    new_from: (i64, i64),
    /// Where the old log ended, if it was truncated. Otherwise the topic was recreated.
    old_end: Option<i64>,
    had_reader: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
struct SavedRange {
    partition: i32,
    kind: UnreadKind,
    records: u64,
    /// Those of its offsets that belong to the present log. The second is the first after the range.
    offsets: (i64, i64),
    at: Wall,
}

impl SavedTopic {
    /// A topic of which only one commit is known, as in the state files of releases that kept no ledger.
    pub(crate) fn with_commit(topic: &Name, partition: i32, commit: i64, is_stopped: bool) -> Self {
        let mut saved = Self { topic: topic.clone(), ..Self::default() };
        if is_stopped { &mut saved.stopped } else { &mut saved.behind }.push((partition, commit, None, None));
        saved
    }

    pub(crate) fn has_unread_ranges(&self) -> bool {
        !self.unread.is_empty()
    }

    /// Leaves out what only bridges the time in which no process watches.
    pub(crate) fn without_positions(self) -> Option<Self> {
        let saved = Self { behind: Vec::new(), stopped: Vec::new(), partitions: None, ..self };
        (saved != Self { topic: saved.topic.clone(), tag: saved.tag, seen: saved.seen, ..Self::default() })
            .then_some(saved)
    }

    /// Notes that its positions are of this time, because it goes into an entry that may be newer.
    pub(crate) fn date(&mut self, seen: Wall) {
        self.seen.get_or_insert(seen);
    }

    fn add_bookmark(&mut self, partition: i32, bookmark: Bookmark) {
        let Bookmark { offset, topic, kind } = bookmark;
        // A bookmark of an earlier topic must not pass for one of the present topic.
        if self.partitions.is_some() && self.tag != topic && topic.is_some() {
            return;
        }
        self.tag = self.tag.or(topic);
        match kind {
            BookmarkKind::NoCommit { .. } => self.uncommitted.push((partition, offset, None, None)),
            BookmarkKind::CarriedOver { log, had_reader } => self.carried.push(SavedCarriedCommit {
                partition,
                commit: offset,
                new_from: (log.earliest_first_offset, log.latest_first_offset),
                old_end: log.truncated_end,
                had_reader,
            }),
            BookmarkKind::BeforeRestart(LastSeen { state, log_start, log_end, .. }) => match state {
                PartitionUse::Behind => &mut self.behind,
                PartitionUse::Stopped => &mut self.stopped,
                PartitionUse::Uncommitted => &mut self.uncommitted,
            }
            .push((partition, offset, log_start, log_end)),
        }
    }
}

impl Ledger {
    /// The stored form. `topics` and `positions` are those of the last poll, and `started` is the time of `At(0)`.
    pub(crate) fn to_saved<'a>(
        &self,
        topics: impl Iterator<Item = (&'a Name, KnownTopic)>,
        positions: impl Iterator<Item = (&'a Name, i32, Bookmark)>,
        started: Wall,
    ) -> Vec<SavedTopic> {
        fn of_topic<'s>(all: &'s mut BTreeMap<Name, SavedTopic>, topic: &Name) -> &'s mut SavedTopic {
            all.entry(topic.clone()).or_insert_with(|| SavedTopic { topic: topic.clone(), ..SavedTopic::default() })
        }
        let mut all = BTreeMap::new();
        let unseen = self.topics_before_restart.iter().map(|(topic, known)| (topic.clone(), *known));
        for (topic, known) in topics.map(|(topic, known)| (topic.clone(), known)).chain(unseen) {
            let saved = of_topic(&mut all, &topic);
            (saved.tag, saved.partitions) = (known.tag, Some(known.partition_count));
        }
        for (topic, known) in &self.topics_before_restart {
            of_topic(&mut all, topic).date(started.at(known.at));
        }
        for (topic, partition, position) in positions {
            if self.bookmark(topic, partition).is_none() {
                of_topic(&mut all, topic).add_bookmark(partition, position);
            }
        }
        for (&(ref topic, partition), entry) in &self.partitions {
            let saved = of_topic(&mut all, topic);
            if let Some(bookmark) = entry.bookmark {
                saved.add_bookmark(partition, bookmark);
                if let Some(since) = bookmark.kind.waits_since() {
                    saved.date(started.at(since));
                }
            }
            let stored = |offsets: &Range<i64>| (partition, offsets.start, offsets.end);
            saved.read_ahead.extend(entry.read_ahead.iter().map(stored));
            saved.maybe_read_ahead.extend(entry.maybe_read_ahead.iter().map(stored));
            let repeated = entry.last_rewind.filter(|last| last.rewind.is_repeated);
            saved.repeated_rewinds.extend(repeated.map(|LastRewind { rewind, away_since }| SavedRewind {
                partition,
                from: rewind.from,
                to: rewind.to,
                at: started.at(rewind.at),
                away_since: started.at(away_since),
            }));
            saved.unread.extend(entry.ranges.iter().map(|range| SavedRange {
                partition,
                kind: range.kind,
                records: range.records,
                offsets: (range.offsets.start, range.offsets.end),
                at: started.at(range.at),
            }));
        }
        all.into_values().collect()
    }

    /// Continues from what an earlier process saved, which last read the group at `seen`. That process has counted these
    /// losses, so the running total leaves them out.
    pub(crate) fn restore(&mut self, topics: &[SavedTopic], seen: Wall, started: Wall) {
        let downtime = started.since(seen);
        for saved in topics {
            let (topic, tag, at) = (&saved.topic, saved.tag, started.when(saved.seen.unwrap_or(seen)));
            if let Some(partition_count) = saved.partitions {
                self.topics_before_restart.insert(topic.clone(), KnownTopic { tag, partition_count, at });
            }
            for (state, positions) in [
                (PartitionUse::Behind, &saved.behind),
                (PartitionUse::Stopped, &saved.stopped),
                (PartitionUse::Uncommitted, &saved.uncommitted),
            ] {
                for &(partition, offset, log_start, log_end) in positions {
                    let kind = BookmarkKind::BeforeRestart(LastSeen { at, state, log_start, log_end });
                    self.set_bookmark(topic, partition, Some(Bookmark { offset, topic: tag, kind }));
                }
            }
            for &SavedCarriedCommit { partition, commit, new_from, old_end, had_reader } in &saved.carried {
                let (earliest_first_offset, latest_first_offset) = new_from;
                let log = NewLog { earliest_first_offset, latest_first_offset, truncated_end: old_end };
                let kind = BookmarkKind::CarriedOver { log, had_reader };
                self.set_bookmark(topic, partition, Some(Bookmark { offset: commit, topic: tag, kind }));
            }
            for &(partition, from, until) in &saved.read_ahead {
                self.entry(topic, partition).read_ahead.push(from..until);
            }
            for &(partition, from, until) in &saved.maybe_read_ahead {
                self.entry(topic, partition).maybe_read_ahead.push(from..until);
            }
            for &SavedRewind { partition, from, to, at, away_since } in &saved.repeated_rewinds {
                let rewind = Rewound { from, to, at: started.when(at), is_repeated: true };
                let last = LastRewind { rewind, away_since: started.when(away_since) };
                self.entry(topic, partition).last_rewind = Some(last.after_restart(downtime));
            }
            for &SavedRange { partition, kind, records, offsets: (from, until), at } in &saved.unread {
                let range = UnreadRange { kind, records, offsets: from..until, at: started.when(at) };
                self.entry(topic, partition).ranges.push(range);
            }
        }
    }
}
