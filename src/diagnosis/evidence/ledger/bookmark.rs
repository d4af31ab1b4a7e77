//! Where a group stood in a partition when lagtop could no longer follow its commit from poll to poll. The next commit is
//! judged from there, by `tracker/track/continuity.rs`.

use crate::diagnosis::evidence::logs::history::{NewLog, TopicTag};
use crate::model::At;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Bookmark {
    /// The commit, or without one the first offset that the group is meant to read.
    pub offset: i64,
    /// The topic that the offset belongs to.
    pub topic: Option<TopicTag>,
    pub kind: BookmarkKind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BookmarkKind {
    /// The commit has expired or was deleted.
    NoCommit { since: At },
    /// The commit was made in the log before this one. `had_reader` is about the time of the change.
    CarriedOver { log: NewLog, had_reader: bool },
    /// An earlier process saw it last.
    BeforeRestart(LastSeen),
}

impl BookmarkKind {
    /// Since when it has waited for a poll to show a commit; `None` if the polls show one.
    pub(super) fn waits_since(self) -> Option<At> {
        match self {
            Self::NoCommit { since } | Self::BeforeRestart(LastSeen { at: since, .. }) => Some(since),
            Self::CarriedOver { .. } => None,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct LastSeen {
    pub at: At,
    pub state: PartitionUse,
    pub log_start: Option<i64>,
    pub log_end: Option<i64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PartitionUse {
    /// A consumer works on a backlog.
    Behind,
    /// It has a commit, and no consumer.
    Stopped,
    Uncommitted,
}

/// What an earlier process knew of a topic. It shows partitions that were added since, and a topic that was recreated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct KnownTopic {
    pub tag: Option<TopicTag>,
    /// Zero for a topic that the group did not read yet.
    pub partition_count: usize,
    pub at: At,
}
