//! Topics and their partitions.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::model::At;

/// Where coordinators store groups and their commits.
pub(crate) const OFFSETS_TOPIC: &str = "__consumer_offsets";

/// A topic id as Kafka prints it: base64 for URLs, without padding.
pub(crate) fn print_id(id: Uuid) -> String {
    URL_SAFE_NO_PAD.encode(id.as_bytes())
}

/// A topic id as Kafka prints it, or as a UUID in hexadecimal digits.
pub(crate) fn parse_id(text: &str) -> Option<Uuid> {
    if text.len() != 22 {
        return Uuid::parse_str(text).ok();
    }
    Uuid::from_slice(&URL_SAFE_NO_PAD.decode(text).ok()?).ok()
}

/// A topic that a selected group has committed to, owns or subscribes to, or that the user named.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Topic {
    pub observed_at: At,
    pub presence: Presence,
    /// The topic id (KIP-516), unknown until DescribeTopics has answered.
    pub id: Option<Uuid>,
    /// The partitions, by number.
    pub partitions: Vec<Partition>,
    /// Whether `cleanup.policy` contains `compact`. Then offsets are missing within the log, and a lag is an upper
    /// bound. `None` means unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub compacted: Option<bool>,
    /// Whether `cleanup.policy` contains `delete`, without which the limits below delete nothing. `None` means unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deletes: Option<bool>,
    /// `retention.ms`; −1 means that there is no limit. `None` means unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retention_ms: Option<i64>,
    /// `retention.bytes` of each partition; −1 means that there is no limit. `None` means unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retention_bytes: Option<i64>,
    /// `segment.bytes`. A partition may hold one segment more than its limit. `None` means unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub segment_bytes: Option<i64>,
}

/// Whether the topic exists, as far as lagtop is allowed to know.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Presence {
    /// No broker has answered yet.
    #[default]
    Unknown,
    Present,
    /// The topic does not exist, according to the cluster.
    Gone,
    /// lagtop is not allowed to describe the topic, so it is unknown whether it exists.
    Denied,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Partition {
    /// The broker id of the leader, or `None` while the partition has none.
    pub leader: Option<i32>,
    /// Broker ids in the order of the assignment. The first is the preferred leader.
    pub replicas: Vec<i32>,
    /// The broker ids of the in-sync replicas.
    pub isr: Vec<i32>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_printed_as_kafka_prints_them() {
        // org.apache.kafka.common.Uuid: METADATA_TOPIC_ID and ONE_UUID.
        assert_eq!(print_id(Uuid::from_u128(1)), "AAAAAAAAAAAAAAAAAAAAAQ");
        let id = Uuid::from_u128(0x0123_4567_89ab_cdef_fedc_ba98_7654_3210);
        assert_eq!(print_id(id), "ASNFZ4mrze_-3LqYdlQyEA");
        for id in [Uuid::nil(), Uuid::max(), id] {
            assert_eq!(parse_id(&print_id(id)), Some(id));
            assert_eq!(parse_id(&id.to_string()), Some(id));
        }
        for bad in ["", "AAAAAAAAAAAAAAAAAAAAAB", "AAAAAAAAAAAAAAAAAAAA+Q", "hello"] {
            assert_eq!(parse_id(bad), None, "{bad}");
        }
    }
}
