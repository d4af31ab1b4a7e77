//! The records that the coordinators of KIP-848, share and streams groups write (`GroupCoordinatorRecordHelpers`), in
//! the form in which the collector reads them.

use uuid::Uuid;

use super::cast::Protocol;
use crate::input::kafka::records::consumer_group::{
    AssignedTopicPartitions, ClassicMemberMetadata, ConsumerGroupCurrentMemberAssignmentValue,
    ConsumerGroupMemberMetadataValue, ConsumerGroupMetadataValue, TargetAssignmentMemberValue,
    TargetAssignmentMetadataValue, TopicPartitions,
};
use crate::input::kafka::records::share_group::{
    ShareGroupCurrentMemberAssignmentValue, ShareGroupMemberMetadataValue, ShareGroupMetadataValue,
};
use crate::input::kafka::records::streams_group::{
    AssignedTaskIds, StreamsGroupCurrentMemberAssignmentValue, StreamsGroupMemberMetadataValue,
    StreamsGroupMetadataValue, StreamsGroupTargetAssignmentMemberValue, StreamsGroupTopologyValue, Subtopology,
    TaskIds,
};
use crate::input::kafka::records::{GroupKey, Key, MemberKey, Value};
use crate::model::{Name, Wall};

/// A record: its key, and its value or a tombstone.
pub(super) type Written = (Key, Option<Value>);

/// Partitions by topic id.
pub(super) type ById = Vec<(Uuid, Vec<i32>)>;

/// Who a member is.
pub(super) struct Who {
    pub id: Name,
    pub instance: Option<Name>,
    pub client: Name,
    pub host: Name,
    pub rack: Option<Name>,
    /// `max.poll.interval.ms`.
    pub longest_poll_ms: i32,
}

/// What a member has, as its coordinator knows it.
pub(super) struct Current {
    pub epoch: i32,
    pub previous: i32,
    /// 0 stable, 1 has to give up partitions, 2 waits for partitions.
    pub state: i8,
    pub assigned: ById,
    pub revoking: ById,
}

/// Writes the records of one group.
pub(super) struct Records<'a> {
    pub protocol: Protocol,
    pub group: &'a Name,
}

/// The subtopology of a streams group. The demo's application has only one.
const SUBTOPOLOGY: &str = "0";

impl Records<'_> {
    fn of_group(&self) -> GroupKey {
        GroupKey { group: self.group.clone() }
    }

    fn of_member(&self, id: &Name) -> MemberKey {
        MemberKey { group: self.group.clone(), member_id: id.clone() }
    }

    /// Who a member is, and what it subscribes to. `classic` is set for a member that still uses the classic protocol.
    pub(super) fn member(&self, who: &Who, topics: Vec<Name>, classic: Option<ClassicMemberMetadata>) -> Written {
        let (key, rack_id) = (self.of_member(&who.id), who.rack.clone());
        let (client_id, client_host) = (who.client.clone(), who.host.clone());
        let rebalance_timeout_ms = Some(who.longest_poll_ms);
        match self.protocol {
            Protocol::Share => {
                let value =
                    ShareGroupMemberMetadataValue { rack_id, client_id, client_host, subscribed_topic_names: topics };
                (Key::ShareGroupMemberMetadata(key), Some(Value::ShareGroupMemberMetadata(value)))
            }
            Protocol::Streams => {
                let value = StreamsGroupMemberMetadataValue {
                    instance_id: None,
                    rack_id,
                    process_id: client_id.clone(),
                    client_id,
                    client_host,
                    rebalance_timeout_ms,
                    topology_epoch: 0,
                    user_endpoint: None,
                    client_tags: Vec::new(),
                };
                (Key::StreamsGroupMemberMetadata(key), Some(Value::StreamsGroupMemberMetadata(value)))
            }
            Protocol::Classic | Protocol::Consumer | Protocol::Standalone => {
                let value = ConsumerGroupMemberMetadataValue {
                    instance_id: who.instance.clone(),
                    rack_id,
                    client_id,
                    client_host,
                    subscribed_topic_names: topics,
                    subscribed_topic_regex: None,
                    rebalance_timeout_ms,
                    server_assignor: None,
                    classic_member_metadata: Some(classic.unwrap_or_default()),
                };
                (Key::ConsumerGroupMemberMetadata(key), Some(Value::ConsumerGroupMemberMetadata(value)))
            }
        }
    }

    /// The tombstones of a member.
    pub(super) fn gone(&self, id: &Name) -> [Written; 3] {
        let key = || self.of_member(id);
        let keys = match self.protocol {
            Protocol::Share => [
                Key::ShareGroupCurrentMemberAssignment(key()),
                Key::ShareGroupTargetAssignmentMember(key()),
                Key::ShareGroupMemberMetadata(key()),
            ],
            Protocol::Streams => [
                Key::StreamsGroupCurrentMemberAssignment(key()),
                Key::StreamsGroupTargetAssignmentMember(key()),
                Key::StreamsGroupMemberMetadata(key()),
            ],
            Protocol::Classic | Protocol::Consumer | Protocol::Standalone => [
                Key::ConsumerGroupCurrentMemberAssignment(key()),
                Key::ConsumerGroupTargetAssignmentMember(key()),
                Key::ConsumerGroupMemberMetadata(key()),
            ],
        };
        keys.map(|key| (key, None))
    }

    /// A new group epoch, and the group hash that it was computed from.
    pub(super) fn epoch(&self, epoch: i32, metadata_hash: i64) -> Written {
        let key = self.of_group();
        match self.protocol {
            Protocol::Share => {
                let value = ShareGroupMetadataValue { epoch, metadata_hash };
                (Key::ShareGroupMetadata(key), Some(Value::ShareGroupMetadata(value)))
            }
            Protocol::Streams => {
                let value = StreamsGroupMetadataValue {
                    epoch,
                    metadata_hash,
                    validated_topology_epoch: Some(0),
                    last_assignment_configs: None,
                    stored_description_topology_epoch: None,
                    failed_description_topology_epoch: None,
                };
                (Key::StreamsGroupMetadata(key), Some(Value::StreamsGroupMetadata(value)))
            }
            Protocol::Classic | Protocol::Consumer | Protocol::Standalone => {
                let value = ConsumerGroupMetadataValue { epoch, metadata_hash };
                (Key::ConsumerGroupMetadata(key), Some(Value::ConsumerGroupMetadata(value)))
            }
        }
    }

    /// The epoch that the target assignment was computed for.
    pub(super) fn assigned(&self, epoch: i32, wall: Wall) -> Written {
        let (key, value) =
            (self.of_group(), TargetAssignmentMetadataValue { assignment_epoch: epoch, assignment_timestamp: wall.0 });
        match self.protocol {
            Protocol::Share => {
                (Key::ShareGroupTargetAssignmentMetadata(key), Some(Value::ShareGroupTargetAssignmentMetadata(value)))
            }
            Protocol::Streams => (
                Key::StreamsGroupTargetAssignmentMetadata(key),
                Some(Value::StreamsGroupTargetAssignmentMetadata(value)),
            ),
            Protocol::Classic | Protocol::Consumer | Protocol::Standalone => (
                Key::ConsumerGroupTargetAssignmentMetadata(key),
                Some(Value::ConsumerGroupTargetAssignmentMetadata(value)),
            ),
        }
    }

    /// The target assignment of a member.
    pub(super) fn target(&self, id: &Name, partitions: &ById) -> Written {
        let (key, topic_partitions) = (self.of_member(id), by_id(partitions));
        match self.protocol {
            Protocol::Share => {
                let value = TargetAssignmentMemberValue { topic_partitions };
                (Key::ShareGroupTargetAssignmentMember(key), Some(Value::ShareGroupTargetAssignmentMember(value)))
            }
            Protocol::Streams => {
                let active_tasks = tasks(partitions);
                let active_tasks =
                    active_tasks.map(|(subtopology_id, partitions)| TaskIds { subtopology_id, partitions });
                let value = StreamsGroupTargetAssignmentMemberValue {
                    active_tasks: active_tasks.collect(),
                    standby_tasks: Vec::new(),
                    warmup_tasks: Vec::new(),
                };
                (Key::StreamsGroupTargetAssignmentMember(key), Some(Value::StreamsGroupTargetAssignmentMember(value)))
            }
            Protocol::Classic | Protocol::Consumer | Protocol::Standalone => {
                let value = TargetAssignmentMemberValue { topic_partitions };
                (Key::ConsumerGroupTargetAssignmentMember(key), Some(Value::ConsumerGroupTargetAssignmentMember(value)))
            }
        }
    }

    /// What a member has now.
    pub(super) fn current(&self, id: &Name, current: &Current) -> Written {
        let key = self.of_member(id);
        let Current { epoch: member_epoch, previous: previous_member_epoch, state, ref assigned, ref revoking } =
            *current;
        match self.protocol {
            Protocol::Share => {
                let value = ShareGroupCurrentMemberAssignmentValue {
                    member_epoch,
                    previous_member_epoch,
                    state,
                    assigned_partitions: by_id(assigned),
                };
                (Key::ShareGroupCurrentMemberAssignment(key), Some(Value::ShareGroupCurrentMemberAssignment(value)))
            }
            Protocol::Streams => {
                let value = StreamsGroupCurrentMemberAssignmentValue {
                    member_epoch,
                    previous_member_epoch,
                    // The states of streams members count from 1.
                    state: state + 1,
                    active_tasks: assigned_tasks(assigned),
                    standby_tasks: Vec::new(),
                    warmup_tasks: Vec::new(),
                    active_tasks_pending_revocation: assigned_tasks(revoking),
                    standby_tasks_pending_revocation: Vec::new(),
                    warmup_tasks_pending_revocation: Vec::new(),
                };
                (Key::StreamsGroupCurrentMemberAssignment(key), Some(Value::StreamsGroupCurrentMemberAssignment(value)))
            }
            Protocol::Classic | Protocol::Consumer | Protocol::Standalone => {
                let value = ConsumerGroupCurrentMemberAssignmentValue {
                    member_epoch,
                    previous_member_epoch,
                    state,
                    assigned_partitions: assigned_by_id(assigned),
                    partitions_pending_revocation: assigned_by_id(revoking),
                };
                (
                    Key::ConsumerGroupCurrentMemberAssignment(key),
                    Some(Value::ConsumerGroupCurrentMemberAssignment(value)),
                )
            }
        }
    }

    /// The topology of a streams application that reads these topics.
    pub(super) fn topology(&self, topics: Vec<Name>) -> Written {
        let subtopology = Subtopology {
            subtopology_id: Name::new(SUBTOPOLOGY),
            source_topics: topics,
            source_topic_regex: Vec::new(),
            state_changelog_topics: Vec::new(),
            repartition_sink_topics: Vec::new(),
            repartition_source_topics: Vec::new(),
            copartition_groups: Vec::new(),
        };
        let value = StreamsGroupTopologyValue { epoch: 0, subtopologies: vec![subtopology] };
        (Key::StreamsGroupTopology(self.of_group()), Some(Value::StreamsGroupTopology(value)))
    }
}

fn by_id(partitions: &ById) -> Vec<TopicPartitions> {
    let topic = |(topic_id, partitions): &(Uuid, Vec<i32>)| TopicPartitions {
        topic_id: *topic_id,
        partitions: partitions.clone(),
    };
    partitions.iter().map(topic).collect()
}

fn assigned_by_id(partitions: &ById) -> Vec<AssignedTopicPartitions> {
    let topic = |(topic_id, partitions): &(Uuid, Vec<i32>)| AssignedTopicPartitions {
        topic_id: *topic_id,
        partitions: partitions.clone(),
        assignment_epochs: None,
    };
    partitions.iter().map(topic).collect()
}

/// The tasks that read these partitions. The application reads one topic.
fn tasks(partitions: &ById) -> impl Iterator<Item = (Name, Vec<i32>)> {
    partitions.iter().map(|(_, partitions)| (Name::new(SUBTOPOLOGY), partitions.clone()))
}

fn assigned_tasks(partitions: &ById) -> Vec<AssignedTaskIds> {
    let task = |(subtopology_id, partitions)| AssignedTaskIds { subtopology_id, partitions, assignment_epochs: None };
    tasks(partitions).map(task).collect()
}
