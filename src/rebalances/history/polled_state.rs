//! The commits that the last poll showed, in flat arrays.

use crate::model::{Name, Wall};

/// A commit as a poll read it.
#[derive(Debug, Clone, Copy)]
pub struct Committed<'a> {
    pub topic: &'a Name,
    pub partition: i32,
    pub offset: i64,
    /// Whether records wait behind it; `None` if not known.
    pub lag_waiting: Option<bool>,
}

/// A commit as successive polls saw it.
#[derive(Debug, Clone)]
pub(super) struct PolledCommit {
    partition: i32,
    offset: i64,
    /// When a poll first saw this offset, if a poll before did not. Polls do not show when the same offset is committed
    /// again.
    pub wall: Option<Wall>,
    /// When the offset before it was last seen.
    pub after: Option<Wall>,
    pub lag_waiting: Option<bool>,
}

/// The commits of one poll.
#[derive(Debug)]
pub(super) struct PolledCommits {
    read_at: Wall,
    /// Sorted by topic and partition.
    topics: Box<[(Name, Box<[PolledCommit]>)]>,
}

impl PolledCommits {
    pub(super) fn new(commits: &[Committed<'_>], read_at: Wall, previous: Option<&Self>) -> Self {
        let commit = |&Committed { topic, partition, offset, lag_waiting }: &Committed<'_>| {
            let (wall, after) = match previous.and_then(|previous| previous.get(topic, partition)) {
                Some(before) if before.offset == offset => (before.wall, before.after),
                _ => previous.map(|previous| (read_at, previous.read_at)).unzip(),
            };
            PolledCommit { partition, offset, wall, after, lag_waiting }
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
