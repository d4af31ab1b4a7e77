//! What a piece of advice has found, and the figures of its step, as data. The names of the fields are those of the JSON.

use std::time::Duration;

use serde::{Serialize, Serializer};

use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::verdict::u128_to_json;
use crate::model::{Name, millis};

/// What lagtop found. Rates are in records per second.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
#[serde(untagged)]
pub(crate) enum Cause {
    /// The advice has no figures about its cause.
    #[default]
    Unmeasured,
    Shared {
        shared_cause: &'static str,
        groups: usize,
        subject: Option<Name>,
    },
    NoLeader {
        partitions: usize,
    },
    Retention(RetentionLoss),
    SkippedRecords {
        topic: Name,
        partition: i32,
        records: u64,
        gone: u64,
        readable: u64,
        possibly_skipped: u64,
    },
    VanishedBacklog {
        topic: Name,
        records: Option<Sum>,
    },
    InputStopped {
        topic: Name,
        before: f64,
    },
    Outage {
        outage_ms: Millis,
    },
    BrokerTrouble {
        broker: i32,
    },
    SlowPoll {
        removed: usize,
        longest_ms: Option<Millis>,
        limit_ms: Option<Millis>,
    },
    BlockedRebalance {
        lasting_ms: Millis,
    },
    SharedInstanceId {
        instance_id: Name,
        restarts: usize,
    },
    Restoring {
        partitions: usize,
    },
    LongBatch {
        longest_ms: Millis,
        limit_ms: Millis,
    },
    Handover {
        joined: usize,
        lasting_ms: Millis,
    },
    /// `offset` is where the worst partition stands still. `partitions` counts all that do, if they were counted.
    StuckCommit {
        topic: Name,
        partition: i32,
        offset: i64,
        partitions: Option<usize>,
    },
    ScatteredStop {
        topic: Name,
        partition: i32,
        offset: i64,
        partitions: usize,
    },
    PastEnd {
        partitions: usize,
        held: Sum,
    },
    OpenTransaction {
        topic: Name,
        partition: i32,
        open_ms: Millis,
        start_offset: i64,
    },
    SilentMembers {
        members: usize,
        member: Option<Name>,
        host: Option<Name>,
    },
    /// The only late member has not committed for a while, but is not overdue.
    QuietMember {
        member: Name,
    },
    TwoSubscriptions {
        topic: Name,
        other_topic: Name,
    },
    TwoWriters {
        rewinds: usize,
    },
    NoConsumers {
        partitions: usize,
        topic: Name,
        held: Option<Sum>,
    },
    NewPartitions {
        held: Sum,
    },
    /// `fewest` and `most` are the numbers of members between which an autoscaler swings.
    Recurrence {
        rounds: usize,
        period_ms: Millis,
        pause_ms: Millis,
        fewest: Option<usize>,
        most: Option<usize>,
    },
    ConstantDelay {
        level_ms: Option<Millis>,
    },
    Draining {
        drain_ms: Option<Millis>,
    },
    RecentChange {
        ago_ms: Millis,
    },
    SlowDeployment {
        ago_ms: Millis,
        output_before: Option<f64>,
        output: Option<f64>,
    },
    SlowerTogether {
        output_before: Option<f64>,
        output: Option<f64>,
    },
    NoFasterWithMoreMembers {
        members_before: usize,
        members: usize,
        output_before: f64,
        output: f64,
    },
    CostlyRecords {
        topic: Name,
        partition: i32,
        capacity: f64,
    },
    SlowMember {
        member: Name,
        client_id: Name,
        host: Option<Name>,
        capacity: f64,
        peer_rate: f64,
        drain_without_ms: Option<Millis>,
    },
    HotPartition {
        topic: Name,
        partition: i32,
        share_of_lag: f64,
        written: f64,
        capacity: f64,
        spread_over: usize,
    },
    ExpiredSessions {
        expired: usize,
        longest_ms: Option<Millis>,
        session_ms: Option<Millis>,
    },
    Restarts {
        restarts: usize,
        longest_ms: Millis,
    },
    EagerProtocol {
        rebalances: usize,
        members: usize,
        paused: Option<usize>,
        cooperative_paused: Option<usize>,
    },
    IdleMembers {
        idle: usize,
        members: usize,
        partitions: usize,
    },
    SurplusMembers {
        surplus: Option<usize>,
        members: Option<usize>,
        most: Option<usize>,
    },
    NewTopics {
        rebalances: usize,
    },
    NoCommit {
        partitions: usize,
        held: Option<Sum>,
    },
    AbandonedTopic {
        partitions: usize,
        records: Sum,
    },
}

/// Unread records that retention has deleted, or is about to.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct RetentionLoss {
    pub topic: Name,
    pub partition: i32,
    pub consumed: Option<f64>,
    /// The throughput that would prevent the loss.
    pub needed: Option<f64>,
    pub time_to_loss_ms: Option<Millis>,
    pub gone: Option<Sum>,
    pub readable: Option<Sum>,
}

/// The figures of the advised step. One cause can have several steps: a hot partition's may be to add members.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
pub(crate) struct StepFigures {
    #[serde(flatten)]
    pub scale_out: ScaleOut,
    pub assignor: Option<&'static str>,
    pub moves: Option<usize>,
    pub more_members: Option<usize>,
    pub largest_lag: Option<Sum>,
    pub planned_largest_lag: Option<Sum>,
    /// Under the best built-in assignor.
    pub nearest_largest_lag: Option<Sum>,
    /// How many partitions are late, and how many of them the step cures, if that is not all.
    pub late: Option<usize>,
    pub cured: Option<usize>,
    /// The records that the group will or may read twice after an offset reset.
    pub repeated: Option<u64>,
    pub maybe_repeated: Option<u64>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize)]
pub(crate) struct ScaleOut {
    /// Set if only the members of this topic are counted.
    pub topic: Option<Name>,
    pub members: Option<usize>,
    pub most: Option<usize>,
    pub target: Option<usize>,
    /// At this many members, the throughput must have risen.
    pub first_step: Option<usize>,
    pub to_fall: Option<usize>,
    pub in_time: Option<usize>,
    pub drain_within_ms: Option<Millis>,
    pub partitions_needed: Option<usize>,
    /// The host on which all late members run.
    pub host: Option<Name>,
}

/// A duration, which JSON gives in milliseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Millis(pub Duration);

impl Serialize for Millis {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u64(millis(self.0))
    }
}

/// A sum of records, which may not fit into a JSON integer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Sum(pub u128);

impl Serialize for Sum {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        u128_to_json(self.0).serialize(serializer)
    }
}

impl Cause {
    pub(super) fn stuck_commit(row: &PartitionView, offset: i64, partitions: Option<usize>) -> Self {
        Self::StuckCommit { topic: row.topic.clone(), partition: row.partition, offset, partitions }
    }

    /// The one partition that it is about.
    pub(crate) fn partition(&self) -> Option<(&Name, i32)> {
        match self {
            Self::Retention(RetentionLoss { topic, partition, .. })
            | Self::SkippedRecords { topic, partition, .. }
            | Self::StuckCommit { topic, partition, .. }
            | Self::ScatteredStop { topic, partition, .. }
            | Self::OpenTransaction { topic, partition, .. }
            | Self::CostlyRecords { topic, partition, .. }
            | Self::HotPartition { topic, partition, .. } => Some((topic, *partition)),
            _ => None,
        }
    }

    /// The id of the member that it is about.
    pub(crate) fn member(&self) -> Option<&Name> {
        match self {
            Self::SilentMembers { member, .. } => member.as_ref(),
            Self::QuietMember { member } | Self::SlowMember { member, .. } => Some(member),
            _ => None,
        }
    }
}
