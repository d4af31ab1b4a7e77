//! Share groups (KIP-932): record types 10, 11, 14 and 15 of `__consumer_offsets`. Types 12 and 13 have the same form
//! as for consumer groups. [`super::share_state`] has how far a share group has read.

use uuid::Uuid;

use super::consumer_group::TopicPartitions;
use super::reader::message;
use crate::model::Name;

message! {
    /// Type 10, `ShareGroupMemberMetadataValue`.
    pub struct ShareGroupMemberMetadataValue {
        rack_id: Option<Name>,
        client_id: Name,
        client_host: Name,
        subscribed_topic_names: Vec<Name>,
    }
}

message! {
    /// Type 11, `ShareGroupMetadataValue`, with one record for each new group epoch.
    pub struct ShareGroupMetadataValue {
        /// The group epoch.
        epoch: i32,
        /// The group hash that this epoch was computed from (KIP-1101).
        metadata_hash: i64,
    }
}

message! {
    /// Type 14, `ShareGroupCurrentMemberAssignmentValue`.
    pub struct ShareGroupCurrentMemberAssignmentValue {
        /// -1 means that the member leaves.
        member_epoch: i32,
        previous_member_epoch: i32,
        /// 0 means stable (`MemberState`).
        state: i8,
        assigned_partitions: Vec<TopicPartitions>,
    }
}

message! {
    /// Type 15, `ShareGroupStatePartitionMetadataValue`: the partitions for which the share coordinator keeps state.
    pub struct ShareGroupStatePartitionMetadataValue {
        initializing_topics: Vec<TopicPartitionsInfo>,
        initialized_topics: Vec<TopicPartitionsInfo>,
        deleting_topics: Vec<TopicInfo>,
    }
}

message! {
    /// Partitions of one topic, with its name at that time.
    pub struct TopicPartitionsInfo {
        topic_id: Uuid,
        topic_name: Name,
        partitions: Vec<i32>,
    }
}

message! {
    /// A topic whose share state is being deleted.
    pub struct TopicInfo {
        topic_id: Uuid,
        topic_name: Name,
    }
}
