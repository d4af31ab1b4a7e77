//! Decoders for what the coordinators of Kafka 4.4 write: `__consumer_offsets` (this file), `__share_group_state`
//! ([`share_state`]), and the consumers' own protocol inside classic groups ([`consumer_protocol`]).
//!
//! The decoders take bytes and return plain data. They read a record in two steps, so that a record of a group that was
//! not selected costs only a look at its key: [`peek_group`] or [`Key::decode`] first, then [`Value::decode`]. A null
//! value is a tombstone and decodes to `None`. Record types and versions that lagtop does not know become
//! [`Key::Unknown`] and [`Value::Unknown`], and lagtop counts and shows them. Broken bytes are a [`DecodeError`].
//!
//! Source: `CoordinatorRecordType` and the message specifications of kafka-group-coordinator 4.4.0. There is one file
//! for each family of records. Structs have the names of the Java classes, and fields those of the schema.

pub(crate) mod classic;
pub(crate) mod consumer_group;
pub(crate) mod consumer_protocol;
pub(crate) mod offsets;
mod reader;
pub(crate) mod share_group;
pub(crate) mod share_state;
pub(crate) mod streams_group;

use std::borrow::Cow;

use reader::Field;
pub(in crate::input::kafka) use reader::Reader;
pub(crate) use reader::{Bytes, DecodeError};

use crate::model::Name;
use crate::model::name::java_hash;
use classic::GroupMetadataValue;
use consumer_group::{
    ConsumerGroupCurrentMemberAssignmentValue, ConsumerGroupMemberMetadataValue, ConsumerGroupMetadataValue,
    ConsumerGroupPartitionMetadataValue, ConsumerGroupRegularExpressionValue, TargetAssignmentMemberValue,
    TargetAssignmentMetadataValue,
};
use offsets::OffsetCommitValue;
use share_group::{
    ShareGroupCurrentMemberAssignmentValue, ShareGroupMemberMetadataValue, ShareGroupMetadataValue,
    ShareGroupStatePartitionMetadataValue,
};
use streams_group::{
    StreamsGroupCurrentMemberAssignmentValue, StreamsGroupMemberMetadataValue, StreamsGroupMetadataValue,
    StreamsGroupTargetAssignmentMemberValue, StreamsGroupTopologyValue,
};

/// A decoded value, and what was skipped in it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Decoded<V> {
    pub value: V,
    /// The number of tagged fields that were skipped, because a newer Kafka added them.
    pub unknown_tags: usize,
}

/// The key of a record about a whole group.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct GroupKey {
    pub group: Name,
}

/// The key of a commit.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct OffsetKey {
    pub group: Name,
    pub topic: Name,
    pub partition: i32,
}

/// The key of a record about one member.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct MemberKey {
    pub group: Name,
    pub member_id: Name,
}

/// The key of a resolved regex subscription.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct RegexKey {
    pub group: Name,
    pub regular_expression: Name,
}

/// Reads the fields of a key after its record type. Keys are never flexible.
trait ReadKey: Sized {
    fn read(r: &mut Reader<'_>) -> Result<Self, DecodeError>;
}

impl ReadKey for GroupKey {
    fn read(r: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self { group: Field::read(r)? })
    }
}

impl ReadKey for OffsetKey {
    fn read(r: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self { group: Field::read(r)?, topic: Field::read(r)?, partition: Field::read(r)? })
    }
}

impl ReadKey for MemberKey {
    fn read(r: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self { group: Field::read(r)?, member_id: Field::read(r)? })
    }
}

impl ReadKey for RegexKey {
    fn read(r: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self { group: Field::read(r)?, regular_expression: Field::read(r)? })
    }
}

/// Reads a value after its version. Values that are flexible in every version ignore the version.
trait ReadValue: Sized {
    fn read_value(r: &mut Reader<'_>, version: i16) -> Result<Self, DecodeError>;
}

impl<T: Field> ReadValue for T {
    fn read_value(r: &mut Reader<'_>, _version: i16) -> Result<Self, DecodeError> {
        r.set_flexible(true);
        T::read(r)
    }
}

impl ReadValue for OffsetCommitValue {
    fn read_value(r: &mut Reader<'_>, version: i16) -> Result<Self, DecodeError> {
        Self::read(r, version)
    }
}

impl ReadValue for GroupMetadataValue {
    fn read_value(r: &mut Reader<'_>, version: i16) -> Result<Self, DecodeError> {
        Self::read(r, version)
    }
}

/// Defines `Key`, `Value` and their decoding in one table. Columns: type id, name, key, value, newest value version.
macro_rules! record_types {
    ($visibility:vis, $($id:literal $name:ident $key:ty, $value:ty, $newest:literal;)*) => {
        /// The key of a record: its type, and the group or member that it describes.
        #[derive(Debug, Clone, PartialEq, Eq, Hash)]
        $visibility enum Key {
            $(#[doc = concat!("Record type ", $id, ".")] $name($key),)*
            /// A record type that this version of lagtop does not know.
            Unknown { record_type: i16 },
        }

        /// The value of a record that is not a tombstone.
        #[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
        #[serde(untagged)]
        $visibility enum Value {
            $(#[doc = concat!("Of record type ", $id, ", versions 0 to ", $newest, ".")] $name($value),)*
            /// A record type or value version that this version of lagtop does not know.
            Unknown { record_type: i16, version: i16 },
        }

        impl Key {
            /// Reads the key of a record.
            $visibility fn decode(key: &[u8]) -> Result<Self, $crate::input::kafka::records::DecodeError> {
                let mut r = Reader::new(key);
                match r.i16()? {
                    $($id => <$key>::read(&mut r).map(Self::$name),)*
                    record_type => Ok(Self::Unknown { record_type }),
                }
            }

            /// Kafka's number for the record type: the int16 at the start of the key.
            $visibility fn record_type(&self) -> i16 {
                match self {
                    $(Self::$name(_) => $id,)*
                    Self::Unknown { record_type } => *record_type,
                }
            }

            /// The group that the record belongs to, or `None` if the type is unknown.
            $visibility fn group_id(&self) -> Option<&Name> {
                match self {
                    $(Self::$name(key) => Some(&key.group),)*
                    Self::Unknown { .. } => None,
                }
            }
        }

        impl Value {
            /// Reads the value of the record with this key. Returns `None` for a tombstone.
            $visibility fn decode(
                key: &Key,
                value: Option<&[u8]>,
            ) -> Result<Option<$crate::input::kafka::records::Decoded<Self>>, $crate::input::kafka::records::DecodeError> {
                use $crate::input::kafka::records::ReadValue;
                let Some(value) = value else { return Ok(None) };
                let mut r = Reader::new(value);
                let version = r.i16()?;
                let value = match key {
                    $(Key::$name(_) if (0..=$newest).contains(&version) => {
                        Self::$name(<$value>::read_value(&mut r, version)?)
                    })*
                    _ => Self::Unknown { record_type: key.record_type(), version },
                };
                Ok(Some($crate::input::kafka::records::Decoded { value, unknown_tags: r.unknown_tags() }))
            }
        }
    };
}
use record_types;

record_types! {
    pub,
    0 LegacyOffsetCommit OffsetKey, OffsetCommitValue, 0;
    1 OffsetCommit OffsetKey, OffsetCommitValue, 4;
    2 GroupMetadata GroupKey, GroupMetadataValue, 4;
    3 ConsumerGroupMetadata GroupKey, ConsumerGroupMetadataValue, 0;
    4 ConsumerGroupPartitionMetadata GroupKey, ConsumerGroupPartitionMetadataValue, 0;
    5 ConsumerGroupMemberMetadata MemberKey, ConsumerGroupMemberMetadataValue, 0;
    6 ConsumerGroupTargetAssignmentMetadata GroupKey, TargetAssignmentMetadataValue, 0;
    7 ConsumerGroupTargetAssignmentMember MemberKey, TargetAssignmentMemberValue, 0;
    8 ConsumerGroupCurrentMemberAssignment MemberKey, ConsumerGroupCurrentMemberAssignmentValue, 0;
    10 ShareGroupMemberMetadata MemberKey, ShareGroupMemberMetadataValue, 0;
    11 ShareGroupMetadata GroupKey, ShareGroupMetadataValue, 0;
    12 ShareGroupTargetAssignmentMetadata GroupKey, TargetAssignmentMetadataValue, 0;
    13 ShareGroupTargetAssignmentMember MemberKey, TargetAssignmentMemberValue, 0;
    14 ShareGroupCurrentMemberAssignment MemberKey, ShareGroupCurrentMemberAssignmentValue, 0;
    15 ShareGroupStatePartitionMetadata GroupKey, ShareGroupStatePartitionMetadataValue, 0;
    16 ConsumerGroupRegularExpression RegexKey, ConsumerGroupRegularExpressionValue, 0;
    17 StreamsGroupMetadata GroupKey, StreamsGroupMetadataValue, 0;
    19 StreamsGroupMemberMetadata MemberKey, StreamsGroupMemberMetadataValue, 0;
    20 StreamsGroupTargetAssignmentMetadata GroupKey, TargetAssignmentMetadataValue, 0;
    21 StreamsGroupTargetAssignmentMember MemberKey, StreamsGroupTargetAssignmentMemberValue, 0;
    22 StreamsGroupCurrentMemberAssignment MemberKey, StreamsGroupCurrentMemberAssignmentValue, 0;
    23 StreamsGroupTopology GroupKey, StreamsGroupTopologyValue, 0;
}

/// The group id in a key of either topic. It does not decode the rest, and it copies nothing if the id is UTF-8.
/// Every known key starts with its type and its group. For an unknown type the result is a guess;
/// [`Key::decode`] shows the type.
pub fn peek_group(key: &[u8]) -> Result<Cow<'_, str>, DecodeError> {
    let mut r = Reader::new(key);
    r.i16()?;
    let group = r.str()?;
    Ok(str::from_utf8(group).map_or_else(|_| String::from_utf8_lossy(group), Cow::Borrowed))
}

/// The partition of `__consumer_offsets` that has a group's records: `Utils.abs(groupId.hashCode()) % partitions`
/// (`GroupMetadataManager.partitionFor`), where `Utils.abs(Integer.MIN_VALUE)` is 0. Returns `None` without partitions.
pub fn partition_of(group_id: &str, partitions: i32) -> Option<i32> {
    java_hash(group_id).checked_abs().unwrap_or(0).checked_rem(partitions)
}

#[cfg(test)]
mod tests;
