//! Causes in a group's offsets: records that it will not read, and commits that are missing or belong to another log.

use serde::Serialize;

use super::{Cause, Millis, PartitionName, Sum};
use crate::diagnosis::evidence::ledger::UnreadKind;
use crate::model::Name;

#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(untagged)]
pub(crate) enum OffsetCause {
    /// Retention has deleted unread records, or is about to.
    Retention(RetentionLoss),
    /// The group's commits have passed records that it did not read.
    SkippedRecords {
        topic: Name,
        partition: i32,
        records: u64,
        gone: u64,
        readable: u64,
        possibly_skipped: u64,
        /// The kind of the range that the advice is about.
        #[serde(skip)]
        kind: UnreadKind,
        /// The group may have read some of the `readable` ones.
        #[serde(skip)]
        is_readable_upper_bound: bool,
    },
    /// A backlog went with its topic, or with the group's offsets.
    VanishedBacklog {
        topic: Name,
        records: Option<Sum>,
        #[serde(skip)]
        other_topics: usize,
        #[serde(skip)]
        is_topic_deleted: bool,
    },
    /// Commits are beyond the end of their logs.
    PastEnd {
        partitions: usize,
        held: Sum,
        #[serde(skip)]
        worst: PartitionName,
        /// lagtop knows where the new log begins, and the group obeys a reset.
        #[serde(skip)]
        is_log_replaced: bool,
    },
    /// `held` counts the records in these partitions.
    NoCommit { partitions: usize, held: Option<Sum> },
    /// `kafka-console-consumer.sh` commits nothing if it has made up the group id.
    ConsoleConsumer { partitions: usize },
    /// Whether the group reads these records depends on its `auto.offset.reset`, which no API shows.
    #[serde(skip)]
    UnknownStart { partitions: usize, records: u128 },
    /// The group keeps offsets in a topic that it no longer reads.
    AbandonedTopic { partitions: usize, records: Sum },
}

#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct RetentionLoss {
    pub topic: Name,
    pub partition: i32,
    pub consumed: Option<f64>,
    /// The throughput that would prevent the loss.
    pub needed: Option<f64>,
    pub time_to_loss_ms: Option<Millis>,
    pub gone: Option<Sum>,
    pub readable: Option<Sum>,
    /// The user has said that the group starts at the end, so it is certain to skip the `readable` records.
    #[serde(skip)]
    pub is_start_known: bool,
}

impl From<OffsetCause> for Cause {
    fn from(cause: OffsetCause) -> Self {
        Self::Offset(cause)
    }
}
