//! Groups and their members, in Kafka's own terms.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Deserializer, Serialize};
use uuid::Uuid;

use crate::model::{At, Commits, HostName, Name, NoRecords, Probes, ShareOffsets, TopicSet};

/// Partitions by topic, in ascending order.
pub type TopicPartitions = BTreeMap<Name, Vec<i32>>;

/// Partitions by topic id, for topics without a known name.
pub(crate) type PartitionsById = BTreeMap<Uuid, Vec<i32>>;

/// A member's partitions in topics whose ids have no known name. Such topics were just created, or are deleted or
/// hidden. These partitions are kept apart, so that an id is never mistaken for a name.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Unnamed {
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub held: PartitionsById,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub target: PartitionsById,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub pending: PartitionsById,
}

impl Unnamed {
    /// The number of partitions that it has now.
    pub fn count(&self) -> usize {
        self.held.values().map(Vec::len).sum()
    }

    pub fn ids(&self) -> impl Iterator<Item = Uuid> {
        self.held.keys().chain(self.target.keys()).chain(self.pending.keys()).copied()
    }
}

/// A selected group. In a partial snapshot, `None` means unchanged.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Group {
    pub kind: GroupKind,
    /// The state from the list of groups.
    pub listed_state: Option<GroupState>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub description: Option<Description>,
    /// When the description was last confirmed, even if it is not repeated here.
    pub described_at: Option<At>,
    /// When the call was made that confirmed the description. `None` if no call did, or if the collector is older.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub description_asked_at: Option<At>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub commits: Option<Commits>,
    /// When the commits were last read, even if they are not repeated here.
    pub commits_at: Option<At>,
    /// How long the call took that ended at `commits_at`, in milliseconds, if it was slow. It goes with that field.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub commits_took_ms: Option<u32>,
    /// Share groups: how far they have read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub share: Option<ShareOffsets>,
    /// The records at its commits, if the user asked for them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub probes: Option<Probes>,
    /// Where offsets after its commits are known to contain no committed record. The first value, even an empty one, says
    /// that lagtop has read at the group's commits in quiet logs, as far as it may.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub no_records: Option<BTreeMap<Name, BTreeMap<i32, NoRecords>>>,
    /// The configuration of a KIP-848, share or streams group (`GroupConfig`), including the brokers' defaults. `None`
    /// for other groups, and if it was not read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub configs: Option<BTreeMap<Name, Name>>,
}

impl Group {
    /// The session timeout in the group's configuration, in milliseconds. `None` if it is not known, or if the members
    /// choose it (classic).
    pub fn session_timeout_ms(&self) -> Option<i32> {
        let (_, value) = self.configs.iter().flatten().find(|(key, _)| key.raw().ends_with(".session.timeout.ms"))?;
        value.raw().parse().ok()
    }

    /// The topics that it has committed to, owns, is assigned, requires or subscribes to. Topics may repeat.
    pub fn topics(&self) -> impl Iterator<Item = &Name> {
        let committed = self.commits.iter().flat_map(|commits| commits.topics.keys());
        let shared = self.share.iter().flat_map(|share| share.topics.keys());
        committed.chain(shared).chain(self.description.iter().flat_map(Description::topics))
    }
}

/// The kind of a group, by the protocol of its members.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum GroupKind {
    #[default]
    Unknown,
    /// A group with the classic protocol and protocol type `consumer`, or without members and protocol.
    Classic,
    /// A KIP-848 group.
    Consumer,
    /// A KIP-932 group.
    Share,
    /// A KIP-1071 group.
    Streams,
    /// A share group or a streams group. The admin calls do not say which.
    ShareOrStreams,
    /// A group with the classic protocol and another protocol type: `connect`, `sr`, …
    Other(Name),
}

impl GroupKind {
    /// Whether each partition belongs to one member and members commit offsets, so that lag and a plan make sense.
    pub fn is_consumer(&self) -> bool {
        matches!(self, Self::Classic | Self::Consumer)
    }

    /// Whether its progress can be known, from commits or from share offsets. Also true while the kind is unknown.
    pub fn reads_partitions(&self) -> bool {
        !matches!(self, Self::ShareOrStreams | Self::Other(_))
    }
}

impl fmt::Display for GroupKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unknown => f.pad("unknown"),
            Self::Classic => f.pad("classic"),
            Self::Consumer => f.pad("consumer"),
            Self::Share => f.pad("share"),
            Self::Streams => f.pad("streams"),
            Self::ShareOrStreams => f.pad("share or streams"),
            Self::Other(protocol_type) => fmt::Display::fmt(protocol_type, f),
        }
    }
}

/// Group states of all protocols (`org.apache.kafka.common.GroupState`).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum GroupState {
    #[default]
    Unknown,
    Empty,
    Stable,
    PreparingRebalance,
    CompletingRebalance,
    Assigning,
    Reconciling,
    NotReady,
    Dead,
}

impl GroupState {
    /// Whether the assignment is still being decided, so that a member without partitions means nothing.
    pub(crate) fn is_assigning(self) -> bool {
        matches!(self, Self::PreparingRebalance | Self::CompletingRebalance | Self::Assigning)
    }

    /// Whether a classic group is between two generations.
    pub(crate) fn is_between_generations(self) -> bool {
        matches!(self, Self::PreparingRebalance | Self::CompletingRebalance)
    }

    /// Kafka's name for the state.
    pub fn name(self) -> &'static str {
        match self {
            Self::Unknown => "Unknown",
            Self::Empty => "Empty",
            Self::Stable => "Stable",
            Self::PreparingRebalance => "PreparingRebalance",
            Self::CompletingRebalance => "CompletingRebalance",
            Self::Assigning => "Assigning",
            Self::Reconciling => "Reconciling",
            Self::NotReady => "NotReady",
            Self::Dead => "Dead",
        }
    }

    /// The state with this name in Kafka, or Unknown for any other name.
    pub fn named(name: &str) -> Self {
        let states = [
            Self::Empty,
            Self::Stable,
            Self::PreparingRebalance,
            Self::CompletingRebalance,
            Self::Assigning,
            Self::Reconciling,
            Self::NotReady,
            Self::Dead,
        ];
        states.into_iter().find(|state| state.name() == name).unwrap_or_default()
    }
}

impl fmt::Display for GroupState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

/// Where a fact about a group comes from.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Evidence {
    /// Admin calls, which return the state at the time of the call.
    #[default]
    Admin,
    /// The coordinator log, `__consumer_offsets`.
    Log,
}

/// Why the coordinator log lacks the newest facts of a group.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LogGap {
    /// The reader is behind.
    CatchingUp,
    /// An open transaction hides newer records.
    Held,
    /// The partition cannot be read, or the group's records cannot be decoded.
    Failed,
}

/// A group as its coordinator describes it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Description {
    pub evidence: Evidence,
    pub state: GroupState,
    /// The chosen assignor. For classic groups this is the protocol name, for KIP-848 groups the server-side assignor.
    pub assignor: Option<Name>,
    /// The broker id of the coordinator.
    pub coordinator: Option<i32>,
    /// The generation (classic) or the group epoch (KIP-848, share, streams). Only the log has the generation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub epoch: Option<i32>,
    /// The epoch that the target assignment was computed for (KIP-848, share, streams).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub assignment_epoch: Option<i32>,
    /// The group hash (KIP-1101) that the coordinator stored with the group epoch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stored_hash: Option<i64>,
    /// Streams groups: the epoch of the topology.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub topology_epoch: Option<i32>,
    /// Streams groups: the topics that the topology requires. The group hash is computed from them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub topology_topics: Option<Vec<Name>>,
    /// Why the log lacks the newest facts of this group, although lagtop reads it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub log_gap: Option<LogGap>,
    /// Whether no member has ever joined it, because its consumers assign partitions to themselves. Kafka calls
    /// this a simple consumer group.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub simple: bool,
    #[serde(deserialize_with = "members")]
    pub members: Vec<Member>,
}

/// Reads members. Those with the same subscription share it.
fn members<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Member>, D::Error> {
    let mut members = Vec::<Member>::deserialize(deserializer)?;
    TopicSet::share(members.iter_mut().filter_map(|member| member.subscription.as_mut()));
    Ok(members)
}

impl Description {
    /// The topics that the group requires, or that its members own, are assigned or subscribe to. Topics may repeat.
    pub(crate) fn topics(&self) -> impl Iterator<Item = &Name> {
        let assignments = self.members.iter().flat_map(|member| member.assignment.iter().chain(&member.target));
        let required = self.topology_topics.iter().flatten();
        required.chain(assignments.flat_map(BTreeMap::keys)).chain(self.subscriptions().flatten())
    }

    /// The known subscriptions of the members. One that many members share appears only once or a few times.
    pub fn subscriptions(&self) -> impl Iterator<Item = &TopicSet> {
        TopicSet::distinct(self.members.iter().filter_map(|member| member.subscription.as_ref()))
    }

    /// Whether the facts come from the log and are the newest.
    pub(crate) fn follows_log(&self) -> bool {
        self.evidence == Evidence::Log && self.log_gap.is_none()
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Member {
    pub id: Name,
    /// `group.instance.id`, which only static members have.
    pub instance_id: Option<Name>,
    pub client_id: Name,
    pub host: Name,
    /// The name that a lookup has found for `host`. Frames carry it in [`Snapshot::member_names`](super::Snapshot).
    #[serde(skip)]
    pub host_name: Option<HostName>,
    pub rack: Option<Name>,
    /// The subscribed topics, or `None` if they are unknown.
    pub subscription: Option<TopicSet>,
    /// Classic groups: the generation that the member named when it joined (in ConsumerProtocolSubscription, or in the
    /// user data of cooperative-sticky). The sticky assignors use it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub joined_from: Option<i32>,
    /// The partitions that the member has now, or `None` if they cannot be decoded (another protocol type).
    pub assignment: Option<TopicPartitions>,
    /// The size of its assignment in bytes, if that cannot be decoded. Then the member's partitions are unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub undecodable: Option<usize>,
    /// The target assignment of a KIP-848 member.
    pub target: Option<TopicPartitions>,
    /// Its epoch, tasks and timeouts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub log: Option<Box<MemberLog>>,
    /// The number of its partitions in topics that were not selected. They are missing from `assignment`.
    #[serde(skip_serializing_if = "is_none")]
    pub elsewhere: usize,
    /// Its partitions in topics whose ids have no known name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unnamed: Option<Box<Unnamed>>,
}

impl Member {
    /// The name of its own host if a lookup has found one, and else the address.
    pub(crate) fn named_host(&self) -> &Name {
        self.host_name.as_ref().and_then(HostName::own).unwrap_or(&self.host)
    }

    /// The number of its partitions that are missing from its assignment.
    pub fn others(&self) -> usize {
        self.elsewhere + self.unnamed.as_ref().map_or(0, |unnamed| unnamed.count())
    }
}

#[allow(clippy::trivially_copy_pass_by_ref)] // serde's signature
fn is_none(count: &usize) -> bool {
    *count == 0
}

/// The epoch that a member of a KIP-848, share or streams group has reached. It is the group's epoch once the member
/// has done everything that the group asked of it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct MemberEpoch(pub i32);

impl MemberEpoch {
    /// A static member is away and may come back.
    pub const AWAY: Self = Self(-2);
}

impl fmt::Display for MemberEpoch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// A member's details. Only the coordinator log has its timeouts and the assignor that it asks for.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct MemberLog {
    pub epoch: Option<MemberEpoch>,
    /// Partitions that it must still give up, because the target assigns them to others.
    pub pending_revocation: TopicPartitions,
    /// Whether it waits for partitions that others have not given up yet (`MemberState` 2).
    pub waits: bool,
    /// The regex that it subscribes to (RE2J).
    pub regex: Option<Name>,
    /// The server-side assignor that it asks for.
    pub assignor: Option<Name>,
    pub rebalance_timeout_ms: Option<i32>,
    pub session_timeout_ms: Option<i32>,
    /// Whether it is a member of a KIP-848 group that still uses the classic protocol.
    pub classic_protocol: bool,
    /// The tasks of a streams member, by kind.
    pub tasks: Option<Tasks>,
}

/// The tasks of a streams member, as partitions by subtopology.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Tasks {
    pub active: TopicPartitions,
    pub standby: TopicPartitions,
    pub warmup: TopicPartitions,
    /// The member's process. Standby tasks go to another process.
    pub process: Name,
}
