//! Streams groups (KIP-1071): record types 17, 19 and 21 to 23 of `__consumer_offsets`. Type 20 has the same
//! form as for consumer groups.

use super::DecodeError;
use super::reader::{Field, Reader, message};
use crate::model::Name;

message! {
    /// Type 17, `StreamsGroupMetadataValue`, with one record for each new group epoch.
    pub struct StreamsGroupMetadataValue {
        /// The group epoch.
        epoch: i32,
        /// The group hash of the topics that the topology requires (KIP-1101).
        metadata_hash: i64,
        [
            0 validated_topology_epoch: Option<i32> = None,
            /// The configs of the last assignment. An absent tag means empty, not null.
            1 last_assignment_configs: Option<Vec<KeyValue>> = Some(Vec::new()),
            2 stored_description_topology_epoch: Option<i32> = None,
            3 failed_description_topology_epoch: Option<i32> = None,
        ]
    }
}

message! {
    /// A key with its value, for configs and client tags.
    pub struct KeyValue {
        key: Name,
        value: Name,
    }
}

message! {
    /// Type 19, `StreamsGroupMemberMetadataValue`.
    pub struct StreamsGroupMemberMetadataValue {
        /// Set for a static member.
        instance_id: Option<Name>,
        rack_id: Option<Name>,
        client_id: Name,
        client_host: Name,
        /// In milliseconds.
        rebalance_timeout_ms: Option<i32>,
        topology_epoch: i32,
        /// The same id for all members in one process.
        process_id: Name,
        /// The address for interactive queries.
        user_endpoint: Option<Endpoint>,
        client_tags: Vec<KeyValue>,
    }
}

message! {
    /// Where the application can be queried.
    pub struct Endpoint {
        host: Name,
        port: u16,
    }
}

/// Outside a tag, this is an int8 (negative for null), followed by the struct.
impl Field for Option<Endpoint> {
    const MIN: usize = 1;
    fn read(r: &mut Reader<'_>) -> Result<Self, DecodeError> {
        (r.i8()? >= 0).then(|| Field::read(r)).transpose()
    }
}

message! {
    /// Type 21, `StreamsGroupTargetAssignmentMemberValue`: the target tasks of one member.
    pub struct StreamsGroupTargetAssignmentMemberValue {
        active_tasks: Vec<TaskIds>,
        standby_tasks: Vec<TaskIds>,
        warmup_tasks: Vec<TaskIds>,
    }
}

message! {
    /// Tasks of one subtopology.
    pub struct TaskIds {
        subtopology_id: Name,
        partitions: Vec<i32>,
    }
}

message! {
    /// Type 22, `StreamsGroupCurrentMemberAssignmentValue`: the current tasks of one member.
    pub struct StreamsGroupCurrentMemberAssignmentValue {
        /// -1 means that the member leaves, -2 that a static member is away.
        member_epoch: i32,
        previous_member_epoch: i32,
        /// 0 stable, 1 unrevoked tasks, 2 unreleased tasks, 127 unknown (streams `MemberState`).
        state: i8,
        active_tasks: Vec<AssignedTaskIds>,
        standby_tasks: Vec<AssignedTaskIds>,
        warmup_tasks: Vec<AssignedTaskIds>,
        active_tasks_pending_revocation: Vec<AssignedTaskIds>,
        standby_tasks_pending_revocation: Vec<AssignedTaskIds>,
        warmup_tasks_pending_revocation: Vec<AssignedTaskIds>,
    }
}

message! {
    /// Tasks of one subtopology, and the member epoch at which each was assigned.
    pub struct AssignedTaskIds {
        subtopology_id: Name,
        partitions: Vec<i32>,
        [
            /// In the order of `partitions`. Null if the broker did not track them. An absent tag is empty, not null.
            0 assignment_epochs: Option<Vec<i32>> = Some(Vec::new()),
        ]
    }
}

message! {
    /// Type 23, `StreamsGroupTopologyValue`: what the application reads and writes.
    pub struct StreamsGroupTopologyValue {
        /// The topology epoch.
        epoch: i32,
        subtopologies: Vec<Subtopology>,
    }
}

message! {
    /// A part of a topology whose tasks are assigned together.
    pub struct Subtopology {
        subtopology_id: Name,
        source_topics: Vec<Name>,
        source_topic_regex: Vec<Name>,
        state_changelog_topics: Vec<TopologyTopic>,
        repartition_sink_topics: Vec<Name>,
        repartition_source_topics: Vec<TopologyTopic>,
        copartition_groups: Vec<CopartitionGroup>,
    }
}

message! {
    /// An internal topic (`TopicInfo`).
    pub struct TopologyTopic {
        name: Name,
        /// 0 means that the source topics determine the number.
        partitions: i32,
        replication_factor: i16,
        topic_configs: Vec<KeyValue>,
    }
}

message! {
    /// Topics that must have equal partition counts, as indexes into the lists of the subtopology.
    pub struct CopartitionGroup {
        source_topics: Vec<i16>,
        source_topic_regex: Vec<i16>,
        repartition_source_topics: Vec<i16>,
    }
}
