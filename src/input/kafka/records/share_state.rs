//! How far share groups have read (KIP-932): the records of `__share_group_state`. The share coordinator writes them
//! (`org.apache.kafka.coordinator.share`, message specifications of kafka-share-coordinator 4.4.0).
//!
//! A snapshot replaces everything that was known about a partition. Later updates with the same snapshot epoch are
//! merged in the order of the log. Reading the topic needs READ on it. This module only decodes its records.

use uuid::Uuid;

use super::reader::{DecodeError, Field, Reader, message};
use super::{ReadKey, record_types};
use crate::model::Name;

/// The key of both record types: one partition of one share group.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) struct SharePartitionKey {
    pub group: Name,
    pub topic_id: Uuid,
    pub partition: i32,
}

impl ReadKey for SharePartitionKey {
    fn read(r: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self { group: Field::read(r)?, topic_id: Field::read(r)?, partition: Field::read(r)? })
    }
}

message! {
    /// Type 0, `ShareSnapshotValue`: the whole state of one partition.
    pub(crate) struct ShareSnapshotValue {
        snapshot_epoch: i32,
        state_epoch: i32,
        leader_epoch: i32,
        /// The share-partition start offset. All records below it are done. `None` means not initialized.
        start_offset: Option<i64>,
        /// In milliseconds since 1970.
        create_timestamp: i64,
        /// In milliseconds since 1970.
        write_timestamp: i64,
        state_batches: Vec<StateBatch>,
        [
            /// The number of records at or after the start offset that are done. `None` means not tracked.
            0 delivery_complete_count: Option<i32> = None,
        ]
    }
}

message! {
    /// Type 1, `ShareUpdateValue`: what changed since the snapshot of the same snapshot epoch.
    pub(crate) struct ShareUpdateValue {
        snapshot_epoch: i32,
        leader_epoch: i32,
        /// `None` means unchanged.
        start_offset: Option<i64>,
        state_batches: Vec<StateBatch>,
        [
            /// Replaces the previous count.
            0 delivery_complete_count: Option<i32> = None,
        ]
    }
}

message! {
    /// Consecutive records in the same delivery state.
    pub(crate) struct StateBatch {
        first_offset: i64,
        /// Inclusive.
        last_offset: i64,
        /// 0 available, 2 acknowledged, 4 archived (`RecordState`).
        delivery_state: i8,
        delivery_count: i16,
    }
}

impl StateBatch {
    /// Whether nobody will get these records any more: they are acknowledged or archived.
    pub(crate) fn is_done(&self) -> bool {
        matches!(self.delivery_state, 2 | 4)
    }
}

record_types! {
    pub(crate),
    0 ShareSnapshot SharePartitionKey, ShareSnapshotValue, 0;
    1 ShareUpdate SharePartitionKey, ShareUpdateValue, 0;
}
