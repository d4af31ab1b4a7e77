//! Members of KIP-848, share and streams groups in the coordinator log: what each record changes.

use super::group::{LogGroup, Surroundings};
use super::membership::{Current, LogMember, MemberState};
use super::topics::{Held, TopicRef};
use crate::input::kafka::records::consumer_group::{
    AssignedTopicPartitions, ClassicMemberMetadata, TopicPartitions as ById,
};
use crate::input::kafka::records::streams_group::{AssignedTaskIds, TaskIds};
use crate::input::kafka::records::{Key, Value};
use crate::model::{EventMember, GroupKind, MemberEpoch, Name, Tasks, TopicPartitions, What};

impl LogGroup {
    /// Applies records about one member of a KIP-848, share or streams group.
    pub(super) fn apply_member(&mut self, key: &Key, value: Option<Value>, around: &Surroundings<'_>) -> Option<What> {
        match (key, value) {
            (
                Key::ConsumerGroupMemberMetadata(key)
                | Key::ShareGroupMemberMetadata(key)
                | Key::StreamsGroupMemberMetadata(key),
                value,
            ) => match value {
                Some(value) => self.describe(&key.member_id, value),
                None => Some(self.remove(&key.member_id, around)),
            },
            (
                Key::ConsumerGroupTargetAssignmentMember(key)
                | Key::ShareGroupTargetAssignmentMember(key)
                | Key::StreamsGroupTargetAssignmentMember(key),
                Some(value),
            ) => {
                self.set_target(&key.member_id, value);
                None
            }
            (
                Key::ConsumerGroupCurrentMemberAssignment(key)
                | Key::ShareGroupCurrentMemberAssignment(key)
                | Key::StreamsGroupCurrentMemberAssignment(key),
                Some(value),
            ) => {
                let current = self.current(&key.member_id, value)?;
                Some(self.at_epoch(&key.member_id, current, around))
            }
            // The tombstone of a current or target assignment is written together with that of its member.
            _ => None,
        }
    }

    /// Stores who a member is and what it subscribes to. Returns `None` if that was known.
    fn describe(&mut self, id: &Name, value: Value) -> Option<What> {
        let member = self.member(id);
        let who = match value {
            Value::ConsumerGroupMemberMetadata(value) => {
                let speaks_classic = |classic: &ClassicMemberMetadata| {
                    classic.session_timeout_ms > 0 || !classic.supported_protocols.is_empty()
                };
                let classic = value.classic_member_metadata.filter(speaks_classic);
                member.classic_protocol = classic.is_some();
                EventMember {
                    instance_id: value.instance_id,
                    rack: value.rack_id,
                    client_id: value.client_id,
                    host: value.client_host,
                    subscription: Some(value.subscribed_topic_names.into()),
                    regex: value.subscribed_topic_regex.filter(|regex| !regex.is_empty()),
                    assignor: value.server_assignor,
                    rebalance_timeout_ms: value.rebalance_timeout_ms,
                    session_timeout_ms: classic.map(|classic| classic.session_timeout_ms),
                    ..EventMember::default()
                }
            }
            Value::ShareGroupMemberMetadata(value) => EventMember {
                rack: value.rack_id,
                client_id: value.client_id,
                host: value.client_host,
                subscription: Some(value.subscribed_topic_names.into()),
                ..EventMember::default()
            },
            Value::StreamsGroupMemberMetadata(value) => {
                member.process = value.process_id;
                EventMember {
                    instance_id: value.instance_id,
                    rack: value.rack_id,
                    client_id: value.client_id,
                    host: value.client_host,
                    rebalance_timeout_ms: value.rebalance_timeout_ms,
                    ..EventMember::default()
                }
            }
            _ => return None,
        };
        let who = EventMember { id: id.clone(), ..who };
        if member.who == who {
            return None;
        }
        member.who = who.clone();
        Some(What::Member(Box::new(who)))
    }

    /// Removes a member whose records were deleted.
    fn remove(&mut self, id: &Name, around: &Surroundings<'_>) -> What {
        let member = self.members.remove(id).unwrap_or_default();
        let by_id = self.owned(&member.current.unwrap_or_default());
        let (held, unnamed) = around.names.named(&by_id);
        self.named_by_id = Some(by_id);
        let who = EventMember { id: id.clone(), held: Some(held), unnamed, ..member.who };
        What::MemberGone(Box::new(self.departure(who, &member.since, around)))
    }

    /// Stores a member's target assignment.
    fn set_target(&mut self, id: &Name, value: Value) {
        match value {
            Value::ConsumerGroupTargetAssignmentMember(value) | Value::ShareGroupTargetAssignmentMember(value) => {
                self.member(id).target = Some(by_id(&value.topic_partitions));
            }
            Value::StreamsGroupTargetAssignmentMember(value) => {
                self.member(id).target_tasks = Some(Tasks {
                    active: tasks(&value.active_tasks),
                    standby: tasks(&value.standby_tasks),
                    warmup: tasks(&value.warmup_tasks),
                    process: Name::default(),
                });
            }
            _ => {}
        }
    }

    /// What a member has now, and at which epoch.
    fn current(&mut self, id: &Name, value: Value) -> Option<Current> {
        let current = match value {
            Value::ConsumerGroupCurrentMemberAssignment(value) => Current {
                epoch: Some(MemberEpoch(value.member_epoch)),
                state: MemberState::of(value.state, 0),
                held: assigned(&value.assigned_partitions),
                pending: assigned(&value.partitions_pending_revocation),
            },
            Value::ShareGroupCurrentMemberAssignment(value) => Current {
                epoch: Some(MemberEpoch(value.member_epoch)),
                state: MemberState::of(value.state, 0),
                held: by_id(&value.assigned_partitions),
                pending: Held::new(),
            },
            Value::StreamsGroupCurrentMemberAssignment(value) => {
                let now = Tasks {
                    active: assigned_tasks(&value.active_tasks),
                    standby: assigned_tasks(&value.standby_tasks),
                    warmup: assigned_tasks(&value.warmup_tasks),
                    process: Name::default(),
                };
                let current = Current {
                    epoch: Some(MemberEpoch(value.member_epoch)),
                    state: MemberState::of(value.state, 1),
                    held: self.topics_of(&now.active),
                    pending: self.topics_of(&assigned_tasks(&value.active_tasks_pending_revocation)),
                };
                self.member(id).tasks = Some(now);
                current
            }
            _ => return None,
        };
        Some(current)
    }

    /// The partitions of a member as its coordinator describes them. They include those that it must still give up,
    /// except in streams groups.
    pub(super) fn owned(&self, current: &Current) -> Held {
        let mut owned = current.held.clone();
        for (topic, partitions) in current.pending.iter().filter(|_| self.kind != GroupKind::Streams) {
            owned.entry(topic.clone()).or_default().extend(partitions);
        }
        owned
    }

    fn member(&mut self, id: &Name) -> &mut LogMember {
        let member = self.members.entry(id.clone()).or_default();
        member.who.id = id.clone();
        member
    }

    fn at_epoch(&mut self, id: &Name, current: Current, around: &Surroundings<'_>) -> What {
        let owned = self.owned(&current);
        let (epoch, settled) = (current.epoch.unwrap_or_default(), current.state == MemberState::Stable);
        let (held, unnamed) = around.names.named(&owned);
        self.named_by_id = Some(owned);
        let member = self.member(id);
        member.since = member.since.reassigned(&held, around.wall);
        let before = member.current.replace(current).and_then(|before| before.epoch);
        if epoch == MemberEpoch::AWAY && before.is_some_and(|before| before != MemberEpoch::AWAY) {
            member.left_at = before;
        }
        What::MemberEpoch { member: id.clone(), epoch, settled, held, unnamed }
    }

    /// The partitions that streams tasks read: for each source topic of a subtopology, the
    /// partition with the task's number.
    pub(super) fn topics_of(&self, tasks: &TopicPartitions) -> Held {
        let mut held = Held::new();
        for (subtopology, numbers) in tasks {
            let topology = self.topology.iter().flat_map(|topology| &topology.subtopologies);
            for subtopology in topology.filter(|candidate| candidate.subtopology_id == *subtopology) {
                let sources = subtopology.source_topics.iter();
                for topic in sources.chain(subtopology.repartition_source_topics.iter().map(|topic| &topic.name)) {
                    held.insert(TopicRef::Named(topic.clone()), numbers.clone());
                }
            }
        }
        held
    }
}

fn by_id(topics: &[ById]) -> Held {
    topics.iter().map(|topic| (TopicRef::Id(topic.topic_id), topic.partitions.clone())).collect()
}

fn assigned(topics: &[AssignedTopicPartitions]) -> Held {
    topics.iter().map(|topic| (TopicRef::Id(topic.topic_id), topic.partitions.clone())).collect()
}

fn tasks(tasks: &[TaskIds]) -> TopicPartitions {
    tasks.iter().map(|task| (task.subtopology_id.clone(), task.partitions.clone())).collect()
}

fn assigned_tasks(tasks: &[AssignedTaskIds]) -> TopicPartitions {
    tasks.iter().map(|task| (task.subtopology_id.clone(), task.partitions.clone())).collect()
}
