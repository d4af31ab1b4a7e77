//! What consumers exchange inside the classic protocol: ConsumerProtocolSubscription and ConsumerProtocolAssignment
//! (`org.apache.kafka.clients.consumer.internals.ConsumerProtocol`), and the user data of the two sticky assignors.
//! These bytes are in JoinGroup and SyncGroup requests, and therefore in
//! [`MemberMetadata`](super::classic::MemberMetadata) and in the answer of DescribeGroups.
//!
//! The decoders know versions 0 to 3. Like Java, they read a later version as version 3 and ignore what follows. The
//! bytes have this form only in groups with protocol type `consumer`.

use super::DecodeError;
use super::reader::{Bytes, Field, Reader};
use crate::model::Name;

/// Partitions of one topic, by name.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct TopicPartitions {
    pub topic: Name,
    pub partitions: Vec<i32>,
}

/// This form is not flexible. A string takes at least two bytes, and a count takes four.
impl Field for TopicPartitions {
    const MIN: usize = 6;
    fn read(r: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self { topic: Field::read(r)?, partitions: Field::read(r)? })
    }
}

/// ConsumerProtocolSubscription: what a member sends when it joins.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Subscription {
    pub topics: Vec<Name>,
    /// The assignor's own bytes.
    pub user_data: Option<Bytes>,
    /// The partitions that the member owned when it joined. From version 1, and empty for eager assignors.
    pub owned_partitions: Vec<TopicPartitions>,
    /// The generation in which the member owned them. From version 2.
    pub generation_id: Option<i32>,
    /// From version 3.
    pub rack_id: Option<Name>,
}

impl Subscription {
    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        let (mut r, version) = start(bytes)?;
        Ok(Self {
            topics: Field::read(&mut r)?,
            user_data: Field::read(&mut r)?,
            // kafka-go says version 1, and ends after the user data.
            owned_partitions: if version > 1 || (version == 1 && r.remaining() > 0) {
                Field::read(&mut r)?
            } else {
                Vec::new()
            },
            generation_id: if version >= 2 { Field::read(&mut r)? } else { None },
            rack_id: if version >= 3 { Field::read(&mut r)? } else { None },
        })
    }
}

/// ConsumerProtocolAssignment: what the leader assigned to a member.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Assignment {
    pub assigned_partitions: Vec<TopicPartitions>,
    /// The assignor's own bytes.
    pub user_data: Option<Bytes>,
}

impl Assignment {
    /// Decodes an assignment. Empty bytes mean that the leader assigned nothing to the member.
    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        if bytes.is_empty() {
            return Ok(Self { assigned_partitions: Vec::new(), user_data: None });
        }
        let (mut r, _) = start(bytes)?;
        Ok(Self { assigned_partitions: Field::read(&mut r)?, user_data: Field::read(&mut r)? })
    }

    /// The partitions in these bytes, in ascending order. The error is the number of bytes, if they cannot be decoded.
    pub(crate) fn partitions(bytes: &[u8]) -> Result<crate::model::TopicPartitions, usize> {
        let assignment = Self::decode(bytes).map_err(|_| bytes.len())?;
        let mut held = crate::model::TopicPartitions::new();
        for topic in assignment.assigned_partitions {
            held.entry(topic.topic).or_default().extend(topic.partitions);
        }
        for numbers in held.values_mut() {
            numbers.sort_unstable();
        }
        Ok(held)
    }
}

fn start(bytes: &[u8]) -> Result<(Reader<'_>, i16), DecodeError> {
    let mut r = Reader::new(bytes);
    let version = r.i16()?;
    if version < 0 {
        return Err(DecodeError::Version { version });
    }
    Ok((r, version))
}

/// The generation in the user data of `cooperative-sticky` (`CooperativeStickyAssignor`, schema v0).
pub(crate) fn cooperative_sticky_generation(user_data: &[u8]) -> Result<Option<i32>, DecodeError> {
    Field::read(&mut Reader::new(user_data))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_subscription_of_kafka_go_ends_after_the_user_data() {
        let bytes = b"\0\x01\0\0\0\x02\0\x02wa\0\x02wb\xff\xff\xff\xff";
        assert_eq!(Subscription::decode(bytes).map(|read| read.topics), Ok(vec!["wa".into(), "wb".into()]));
        assert!(Subscription::decode(&[&bytes[..], &[0, 0]].concat()).is_err());
    }

    #[test]
    fn cooperative_sticky_has_only_a_generation() {
        assert_eq!(cooperative_sticky_generation(&[0, 0, 1, 0]), Ok(Some(256)));
        assert_eq!(cooperative_sticky_generation(&[0xff; 4]), Ok(None));
        assert!(cooperative_sticky_generation(&[0, 0, 1]).is_err());
    }

    #[test]
    fn an_assignment_that_is_cut_is_not_an_empty_one() {
        let whole = [0, 0, 0, 0, 0, 1, 0, 1, b't', 0, 0, 0, 2, 0, 0, 0, 7, 0, 0, 0, 3, 0xff, 0xff, 0xff, 0xff];
        let held = crate::model::TopicPartitions::from([("t".into(), vec![3, 7])]);
        assert_eq!(Assignment::partitions(&whole), Ok(held));
        assert_eq!(Assignment::partitions(&whole[..13]), Err(13));
        assert_eq!(Assignment::partitions(&[0, 0, 0x7f, 0xff, 0xff, 0xff, 0, 3]), Err(8));
        assert_eq!(Assignment::partitions(&[]), Ok(crate::model::TopicPartitions::new()));
    }

    #[test]
    fn versions_below_zero_are_refused_and_an_empty_assignment_is_one() {
        assert_eq!(Subscription::decode(&[0xff, 0xff]), Err(DecodeError::Version { version: -1 }));
        assert_eq!(Assignment::decode(&[]).map(|a| a.assigned_partitions), Ok(Vec::new()));
        assert!(Subscription::decode(&[]).is_err());
    }
}
