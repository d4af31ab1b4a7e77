//! Commits: record types 0 and 1 of `__consumer_offsets`. The key has the group, the topic and the partition.

use uuid::Uuid;

use super::DecodeError;
use super::reader::{Field, Reader};
use crate::model::Name;

/// `OffsetCommitValue`, versions 0 to 4, and `LegacyOffsetCommitValue` version 0, which has the same fields.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub struct OffsetCommitValue {
    /// The offset as written; see [`Self::next_offset`].
    pub offset: i64,
    /// The leader epoch of the last consumed record (KIP-320).
    pub leader_epoch: Option<i32>,
    /// Text that the client added to the commit.
    pub metadata: Name,
    /// In milliseconds since 1970, by the coordinator's clock or, if the client sent a time, by the client's.
    pub commit_timestamp: i64,
    /// In milliseconds since 1970. Only in version 1, which the coordinator writes if the client asked for a retention.
    pub expire_timestamp: Option<i64>,
    /// The id of the topic that the commit belongs to (KIP-848). `None` below version 4.
    pub topic_id: Option<Uuid>,
}

impl OffsetCommitValue {
    /// The next offset that the group will read. A client may commit any number, but brokers and Apache's tools treat a
    /// negative one as no commit.
    pub(crate) fn next_offset(&self) -> Option<i64> {
        Some(self.offset).filter(|offset| *offset >= 0)
    }

    pub(super) fn read(r: &mut Reader<'_>, version: i16) -> Result<Self, DecodeError> {
        r.set_flexible(version >= 4);
        let offset = i64::read(r)?;
        let leader_epoch = if version >= 3 { Field::read(r)? } else { None };
        let metadata = Name::read(r)?;
        let commit_timestamp = i64::read(r)?;
        let expire_timestamp = if version == 1 { Field::read(r)? } else { None };
        let mut topic_id = None;
        r.tags(|tag, field| {
            if tag == 0 {
                topic_id = Field::read(field)?;
            }
            Ok(tag == 0)
        })?;
        Ok(Self { offset, leader_epoch, metadata, commit_timestamp, expire_timestamp, topic_id })
    }
}
