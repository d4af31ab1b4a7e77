//! Classic groups: record type 2 of `__consumer_offsets`, with one record for each generation.
//!
//! The record contains each member's subscription and assignment as bytes of the group's protocol type. For `consumer`
//! see [`super::consumer_protocol`]. Other types (`connect`, …) are not decoded.

use super::DecodeError;
use super::reader::{Bytes, Field, Reader};
use crate::model::Name;

/// `GroupMetadataValue`, versions 0 to 4.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub struct GroupMetadataValue {
    /// `consumer`, `connect`, …; empty for a group that only commits.
    pub protocol_type: Name,
    pub generation: i32,
    /// The chosen protocol. For consumers this is the assignor.
    pub protocol: Option<Name>,
    /// The member id of the leader.
    pub leader: Option<Name>,
    /// The end of the join phase, in milliseconds since 1970. From version 2.
    pub current_state_timestamp: Option<i64>,
    pub members: Vec<MemberMetadata>,
}

/// One member of a [`GroupMetadataValue`].
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub struct MemberMetadata {
    pub member_id: Name,
    /// Set for a static member. From version 3.
    pub group_instance_id: Option<Name>,
    pub client_id: Name,
    pub client_host: Name,
    /// In milliseconds. From version 1.
    pub rebalance_timeout: Option<i32>,
    /// In milliseconds.
    pub session_timeout: i32,
    /// A ConsumerProtocolSubscription, if the protocol type is `consumer`.
    pub subscription: Bytes,
    /// A ConsumerProtocolAssignment, if the protocol type is `consumer`.
    pub assignment: Bytes,
}

impl GroupMetadataValue {
    pub(super) fn read(r: &mut Reader<'_>, version: i16) -> Result<Self, DecodeError> {
        r.set_flexible(version >= 4);
        let value = Self {
            protocol_type: Field::read(r)?,
            generation: Field::read(r)?,
            protocol: Field::read(r)?,
            leader: Field::read(r)?,
            current_state_timestamp: if version >= 2 { Field::read(r)? } else { None },
            members: read_members(r, version)?,
        };
        r.tags(|_, _| Ok(false))?;
        Ok(value)
    }
}

/// The only version that Redpanda writes.
const REDPANDA_VERSION: i16 = 3;

/// Reads the members in Apache Kafka's layout, or else in Redpanda's. Nothing in a record says which one it has.
fn read_members(r: &mut Reader<'_>, version: i16) -> Result<Vec<MemberMetadata>, DecodeError> {
    let at_members = r.clone();
    let members = r.array_of(MemberMetadata::MIN, |r| MemberMetadata::read(r, version));
    // In a large record of Redpanda, Apache's layout may find lengths that fit. It then leaves bytes over.
    if version != REDPANDA_VERSION || (members.is_ok() && r.remaining() == 0) {
        return members;
    }
    read_redpanda_members(at_members).map_or(members, Ok)
}

/// Redpanda repeats the version before each member (`member_state::encode` in its group_metadata.cc). Returns `None`
/// unless that layout accounts for every byte.
fn read_redpanda_members(mut r: Reader<'_>) -> Option<Vec<MemberMetadata>> {
    let members = r.array_of(MemberMetadata::MIN, |r| {
        let has_version = r.i16()? == REDPANDA_VERSION;
        has_version.then(|| MemberMetadata::read(r, REDPANDA_VERSION)).transpose()
    });
    if r.remaining() > 0 {
        return None;
    }
    members.ok()?.into_iter().collect()
}

impl MemberMetadata {
    /// The size of the shortest form in any version: three strings, one number and two byte arrays.
    const MIN: usize = 9;

    fn read(r: &mut Reader<'_>, version: i16) -> Result<Self, DecodeError> {
        let member = Self {
            member_id: Field::read(r)?,
            group_instance_id: if version >= 3 { Field::read(r)? } else { None },
            client_id: Field::read(r)?,
            client_host: Field::read(r)?,
            rebalance_timeout: if version >= 1 { Field::read(r)? } else { None },
            session_timeout: Field::read(r)?,
            subscription: Field::read(r)?,
            assignment: Field::read(r)?,
        };
        r.tags(|_, _| Ok(false))?;
        Ok(member)
    }
}
