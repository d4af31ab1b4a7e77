//! The members of a group, as the records of the coordinator log describe them.

use super::topics::Held;
use crate::model::{EventMember, MemberEpoch, Name, PartitionTable, Tasks, TopicPartitions, Wall};

/// A group of the classic protocol, as in its last GroupMetadata record.
#[derive(Debug, Clone, Default)]
pub(super) struct Classic {
    pub generation: i32,
    /// Whether no member has ever joined the group.
    pub simple: bool,
    pub protocol: Option<Name>,
    pub members: Vec<ClassicMember>,
}

/// A member of a classic group.
#[derive(Debug, Clone)]
pub(super) struct ClassicMember {
    /// Everything but its partitions.
    pub who: EventMember,
    /// `None` if its partitions cannot be decoded.
    pub assignment: Option<PartitionTable>,
    /// The generation that it named when it joined.
    pub joined_from: Option<i32>,
    pub since: OwnedSince,
}

impl ClassicMember {
    pub(super) fn new(mut who: EventMember) -> Self {
        let assignment = who.held.take().as_ref().map(PartitionTable::from);
        Self { who, assignment, joined_from: None, since: OwnedSince::default() }
    }

    /// The form that events use.
    pub(super) fn to_model(&self) -> EventMember {
        EventMember { held: self.assignment.as_ref().map(PartitionTable::to_model), ..self.who.clone() }
    }
}

/// A member of a KIP-848, share or streams group.
#[derive(Debug, Clone, Default)]
pub(super) struct LogMember {
    pub who: EventMember,
    pub classic_protocol: bool,
    /// The member epoch, the state, the partitions that it keeps, and those that it must still give up.
    pub current: Option<Current>,
    pub target: Option<Held>,
    pub tasks: Option<Tasks>,
    pub target_tasks: Option<Tasks>,
    pub process: Name,
    /// Since when it has had each partition.
    pub since: OwnedSince,
    /// The epoch at which a static member left, while it is away.
    pub left_at: Option<MemberEpoch>,
}

/// What a member has now.
#[derive(Debug, Clone, Default)]
pub(super) struct Current {
    /// `None` if only a poll described the member.
    pub epoch: Option<MemberEpoch>,
    pub state: MemberState,
    pub held: Held,
    pub pending: Held,
}

/// How far a member has come to its target assignment.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum MemberState {
    #[default]
    Stable,
    /// It must still give up partitions.
    Unrevoked,
    /// It waits for partitions that others must give up.
    Unreleased,
    Unknown,
}

impl MemberState {
    /// `org.apache.kafka.coordinator.group.modern.MemberState` counts from 0. The enum of the same name for
    /// streams groups counts from 1.
    pub(super) fn of(raw: i8, stable: i8) -> Self {
        match raw.checked_sub(stable) {
            Some(0) => Self::Stable,
            Some(1) => Self::Unrevoked,
            Some(2) => Self::Unreleased,
            _ => Self::Unknown,
        }
    }
}

/// Since when a member has had each partition, sorted by topic and partition.
#[derive(Debug, Clone, Default)]
pub(super) struct OwnedSince(Box<[(Name, i32, Wall)]>);

impl OwnedSince {
    pub(super) fn get(&self, topic: &Name, partition: i32) -> Option<Wall> {
        let index = self.0.binary_search_by(|row| (&row.0, row.1).cmp(&(topic, partition))).ok()?;
        Some(self.0[index].2)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &(Name, i32, Wall)> {
        self.0.iter()
    }

    /// The times for a new assignment. Partitions that are new to the member count from `wall`.
    pub(super) fn reassigned(&self, assignment: &TopicPartitions, wall: Wall) -> Self {
        let partitions =
            assignment.iter().flat_map(|(topic, numbers)| numbers.iter().map(move |number| (topic, *number)));
        let mut rows: Box<[_]> = partitions
            .map(|(topic, number)| (topic.clone(), number, self.get(topic, number).unwrap_or(wall)))
            .collect();
        rows.sort_unstable();
        Self(rows)
    }
}
