//! The row of one partition of a group: its offsets, and what the polls so far show about it.

use std::ops::{Deref, DerefMut};

use super::{PartitionEvidence, PartitionLag, Rate};
use crate::model::sample::SampleRequest;
use crate::model::{At, Name, SharePartition};

/// It dereferences to its evidence, which has the lag, the rates and the signs of the commit.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PartitionView {
    pub topic: Name,
    pub partition: i32,
    pub commit: Option<i64>,
    pub start: Option<i64>,
    pub end: Option<i64>,
    /// When lagtop read the log end offset that the lag is computed from.
    pub end_at: Option<At>,
    /// Whether `commit` and `end` were read at different times, so that the lag is not `end - commit`.
    pub is_unpaired: bool,
    /// The last stable offset. The value may be older than `end`.
    pub stable: Option<i64>,
    /// How many records of the lag may not exist, because of compaction, transactions or a slow broker.
    pub doubtful: u64,
    /// The number of offsets, from the committed offset on, at which lagtop read the log and found no committed record.
    pub without_records: u64,
    /// A share group's progress in the partition; `None` for other kinds of group.
    pub share: Option<SharePartition>,
    /// The member to which the partition is assigned, as an index into the group's members.
    pub owner: Option<usize>,
    /// Whether lagtop lacks the DESCRIBE permission on the partition's topic.
    pub denied: bool,
    /// Whether any member subscribes to the partition's topic; `None` if some subscriptions are unknown.
    pub subscribed: Option<bool>,
    /// The broker id of the leader.
    pub leader: Option<i32>,
    pub evidence: PartitionEvidence,
}

impl Deref for PartitionView {
    type Target = PartitionEvidence;

    fn deref(&self) -> &PartitionEvidence {
        &self.evidence
    }
}

impl DerefMut for PartitionView {
    fn deref_mut(&mut self) -> &mut PartitionEvidence {
        &mut self.evidence
    }
}

/// The rates at which records are written and consumed. A rate is `None` until it was measured for long enough.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Rates {
    pub written: Option<Rate>,
    pub consumed: Option<Rate>,
}

impl PartitionView {
    pub(crate) fn sample_request(&self) -> SampleRequest {
        let commit = self.commit.or(self.share.and_then(|share| share.position()));
        let commit = commit.filter(|_| self.lag.behind() > Some(0));
        SampleRequest { topic: self.topic.clone(), partition: self.partition, commit }
    }

    /// The partition's lag minus the records that count as lag only because the consumer's next commit is not due yet.
    pub(crate) fn lag_excluding_commit_delay(&self) -> Option<u64> {
        Some(self.lag.records()?.saturating_sub(self.rates.since_commit))
    }

    /// Whether lagtop may read the partition, but has no current lag for it.
    pub(crate) fn has_failed_read(&self) -> bool {
        !self.denied && matches!(self.lag, PartitionLag::Stale { .. } | PartitionLag::NoLeader | PartitionLag::Unknown)
    }

    /// How many records retention can delete before it reaches the committed offset.
    pub(crate) fn to_log_start(&self) -> Option<u64> {
        u64::try_from(self.commit?.checked_sub(self.start?)?).ok()
    }

    /// The log end offset minus the committed offset, as `kafka-consumer-groups.sh` prints the lag. Negative for a
    /// commit past the log end; `None` if the two offsets were read at different times.
    pub fn raw(&self) -> Option<i64> {
        if self.is_unpaired || matches!(self.lag, PartitionLag::Stale { .. }) {
            return None;
        }
        Some(self.end? - self.commit?)
    }
}
