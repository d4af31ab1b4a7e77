//! Offsets: what groups committed, and where logs start and end.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::model::{At, Name, Wall};

/// All commits of a group from one answer.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Commits {
    pub topics: BTreeMap<Name, BTreeMap<i32, Commit>>,
}

/// A committed offset: the offset of the next record to read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Commit {
    pub offset: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leader_epoch: Option<i32>,
    /// When it was committed, by the coordinator's clock. Only the coordinator log has this time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub committed_at: Option<Wall>,
}

/// How far a share group has read, from `__share_group_state` (KIP-932).
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ShareOffsets {
    pub at: At,
    /// A missing partition is not initialized: no member has read it since the group subscribed to the topic.
    pub topics: BTreeMap<Name, BTreeMap<i32, SharePartition>>,
    /// Whether a part of `__share_group_state` could not be read. Then nothing is known about a missing partition.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub incomplete: bool,
}

/// One partition of a share group.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SharePartition {
    /// The share-partition start offset. All records below it are done. `None` means not initialized, which happens
    /// when a member first reads the partition.
    pub start: Option<i64>,
    /// How many records at or above the start offset are done.
    pub done: Option<i32>,
    /// The first record that is not done, if that is above the start offset. The start offset may stay behind until a
    /// member reads again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unread_from: Option<i64>,
    /// Since when the partition of `__share_group_state` that has this state cannot be read, or `None` if it can.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<At>,
}

impl SharePartition {
    /// Where the group reads next: the first record that is not done. `None` if the partition is not initialized.
    pub(crate) fn position(&self) -> Option<i64> {
        self.unread_from.or(self.start)
    }

    /// The broker's lag: end − start − done. `None` if one of them is unknown.
    pub fn backlog(&self, end: i64) -> Option<u64> {
        let backlog = end.saturating_sub(self.start?).saturating_sub(i64::from(self.done?));
        Some(u64::try_from(backlog).unwrap_or(0))
    }
}

/// The log offsets of one topic. In a partial snapshot, `None` means unchanged.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TopicOffsets {
    /// Log start offsets (ListOffsets earliest).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub start: Option<Column>,
    /// High watermarks (ListOffsets latest, read_uncommitted).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub end: Option<Column>,
    /// Last stable offsets (ListOffsets latest, read_committed). lagtop reads them before `end`, so that none is
    /// above an end of the same poll. While producers write, they may be below the end even without a
    /// transaction. lagtop reads them together with the log starts. With read_committed, or while a transaction
    /// is open, it reads them in each poll.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stable: Option<Column>,
}

/// One kind of offset for every partition of a topic, and when it was read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Column {
    /// When lagtop asked for the newest value. The broker read it at that time or later.
    pub at: At,
    /// Values from before this time are outdated: lagtop asked for them again, and the call failed. Older collectors
    /// set it for every call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub asked: Option<At>,
    /// The values by partition number. `None` means never read.
    pub values: Vec<Option<i64>>,
    /// Partitions whose value is older than `at`, because it could not be read again.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub older: BTreeMap<i32, At>,
}

impl Column {
    /// Whether no call has failed since a value from that time.
    pub(crate) fn answers(&self, at: At) -> bool {
        self.asked.is_none_or(|asked| at >= asked)
    }

    /// The value of a partition and when it was read.
    pub fn get(&self, partition: i32) -> Option<(i64, At)> {
        let value = usize::try_from(partition).ok().and_then(|index| self.values.get(index).copied().flatten())?;
        Some((value, self.older.get(&partition).copied().unwrap_or(self.at)))
    }
}

impl TopicOffsets {
    /// Applies the columns that `newer` contains.
    pub(crate) fn apply(&mut self, newer: TopicOffsets) {
        for (known, newer) in
            [(&mut self.start, newer.start), (&mut self.end, newer.end), (&mut self.stable, newer.stable)]
        {
            if newer.is_some() {
                *known = newer;
            }
        }
    }
}
