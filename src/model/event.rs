//! Events: what happened at a known position of the coordinator log, `__consumer_offsets`. Each event stands for one
//! record. It adds only what earlier records show, such as who left or when a commit was last seen. Other modules
//! decide what events mean together, such as a rebalance.

use serde::{Deserialize, Serialize};

use crate::model::{GroupKind, HostName, MemberEpoch, Name, PartitionsById, TopicPartitions, TopicSet, Wall};

/// An event. Ordinary commits are not events.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    pub group: Name,
    /// The record's timestamp, by the clock of the coordinator that wrote it.
    pub wall: Wall,
    /// Partition and offset in the coordinator log. They identify an event that arrives twice.
    pub log: (i32, i64),
    pub what: What,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum What {
    /// Classic protocol: a GroupMetadata record. If it repeats the last generation, a static member came back.
    /// Generation 0 without members means that the group was created.
    Generation(Box<Generation>),
    /// KIP-848, share, streams: the group has a new epoch.
    GroupEpoch {
        kind: GroupKind,
        epoch: i32,
        /// The group hash (KIP-1101) that the epoch was computed from. `None` means that there is no topic, or
        /// that the broker is older.
        hash: Option<i64>,
    },
    /// The coordinator computed the target assignment of this epoch.
    AssignmentEpoch { epoch: i32 },
    /// A member joined, or changed its subscription or its identity.
    Member(Box<EventMember>),
    /// The current assignment of a member, and its epoch.
    MemberEpoch {
        member: Name,
        epoch: MemberEpoch,
        /// Whether the member has done everything that the group asked of it (`MemberState` 0).
        settled: bool,
        /// The member's partitions, including those that it must still give up.
        held: TopicPartitions,
        /// The same for topics whose ids had no known name then.
        #[serde(default, skip_serializing_if = "PartitionsById::is_empty")]
        unnamed: PartitionsById,
    },
    /// A member left.
    MemberGone(Box<Departure>),
    /// The group was deleted.
    GroupGone,
    /// A commit moved back: `from` > `to`.
    CommitBack { topic: Name, partition: i32, from: i64, to: i64 },
    /// Soon after a member left, another one committed further in one of its partitions. So records were waiting there,
    /// or arrived soon. This event is sent only if no log end offset was known when the member left.
    WentOn { member: Name },
    /// A record that cannot be decoded. The group's later records give no events, because they build on this one.
    Undecodable,
}

/// A GroupMetadata record with members.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Generation {
    pub generation: i32,
    pub protocol_type: Name,
    /// The chosen assignor.
    pub protocol: Option<Name>,
    /// The end of the join phase (`currentStateTimestamp`), by the coordinator's clock.
    pub joined_at: Option<Wall>,
    pub members: Vec<EventMember>,
    /// Members of the previous record that are missing from this one.
    pub gone: Vec<Departure>,
}

/// A member as a record describes it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct EventMember {
    pub id: Name,
    pub instance_id: Option<Name>,
    pub client_id: Name,
    pub host: Name,
    /// The name that a lookup has found for `host`. Frames carry it in [`Snapshot::member_names`](super::Snapshot).
    #[serde(skip)]
    pub host_name: Option<HostName>,
    pub rack: Option<Name>,
    /// The subscribed topics, or `None` if the record does not contain them.
    pub subscription: Option<TopicSet>,
    /// The regex that it subscribes to (RE2J).
    pub regex: Option<Name>,
    /// The server-side assignor that it asks for.
    pub assignor: Option<Name>,
    /// In milliseconds. Only classic members also have a session timeout.
    pub rebalance_timeout_ms: Option<i32>,
    pub session_timeout_ms: Option<i32>,
    /// Classic protocol: the partitions that the leader assigned to it in this generation. `None` if the record does
    /// not contain them or they cannot be decoded.
    pub held: Option<TopicPartitions>,
    /// The size of its assignment in bytes, if that cannot be decoded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub undecodable: Option<usize>,
    /// Its partitions in topics whose ids had no known name then.
    #[serde(skip_serializing_if = "PartitionsById::is_empty")]
    pub unnamed: PartitionsById,
}

/// A member that left, and what the log last showed about it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Departure {
    pub member: EventMember,
    /// When one of its partitions was last committed while it had the partition.
    pub last_commit: Option<Wall>,
    /// Whether one of its partitions had a commit below the last known log end offset. `None` if none was known.
    pub lag_waiting: Option<bool>,
}
