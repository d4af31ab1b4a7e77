//! The commits that the last poll showed, in flat arrays.

use crate::model::{Name, Wall};

/// The committed offset of one partition, as a poll read it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Committed<'a> {
    pub topic: &'a Name,
    pub partition: i32,
    pub offset: i64,
    /// Whether the partition has unread records after this offset; `None` if not known.
    pub lag_waiting: Option<bool>,
}

/// The committed offset of one partition, with the two polls between which it was committed.
#[derive(Debug, Clone)]
pub(super) struct PolledCommit {
    partition: i32,
    offset: i64,
    /// When a poll first saw this offset; `None` if the very first poll saw it already. Polls do not show when the same
    /// offset is committed again.
    pub first_seen_at: Option<Wall>,
    /// When a poll last saw the previous offset. The commit was made after this time.
    pub previous_offset_last_seen_at: Option<Wall>,
    pub has_lag: Option<bool>,
}

/// All committed offsets of a group in one poll.
#[derive(Debug)]
pub(super) struct PolledCommits {
    read_at: Wall,
    /// The commits of each topic, sorted by topic and partition for binary search.
    topics: Box<[(Name, Box<[PolledCommit]>)]>,
}

impl PolledCommits {
    pub(super) fn new(commits: &[Committed<'_>], read_at: Wall, previous: Option<&Self>) -> Self {
        let commit = |&Committed { topic, partition, offset, lag_waiting }: &Committed<'_>| {
            let (first_seen_at, previous_seen_at) = match previous.and_then(|previous| previous.get(topic, partition)) {
                Some(before) if before.offset == offset => (before.first_seen_at, before.previous_offset_last_seen_at),
                _ => previous.map(|previous| (read_at, previous.read_at)).unzip(),
            };
            PolledCommit {
                partition,
                offset,
                first_seen_at,
                previous_offset_last_seen_at: previous_seen_at,
                has_lag: lag_waiting,
            }
        };
        let mut sorted = commits.to_vec();
        sorted.sort_unstable_by_key(|commit| (commit.topic, commit.partition));
        let topics = sorted.chunk_by(|a, b| a.topic == b.topic);
        Self {
            read_at,
            topics: topics.map(|rows| (rows[0].topic.clone(), rows.iter().map(commit).collect())).collect(),
        }
    }

    pub(super) fn get(&self, topic: &Name, partition: i32) -> Option<&PolledCommit> {
        let (_, rows) = &self.topics[self.topics.binary_search_by(|(name, _)| name.cmp(topic)).ok()?];
        rows.get(rows.binary_search_by_key(&partition, |row| row.partition).ok()?)
    }
}
