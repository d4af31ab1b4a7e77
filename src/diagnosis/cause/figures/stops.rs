//! Causes of commits that stand still: at one offset, in silent members, or for lack of a reader.

use std::time::Duration;

use serde::Serialize;

use super::{Cause, PartitionName, Sum};
use crate::diagnosis::evidence::{PartitionView, TimeLag};
use crate::diagnosis::rebalances::Change;
use crate::model::Name;

#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(untagged)]
pub(crate) enum StopCause {
    /// `offset` is where the worst partition stands still. `partitions` counts all that do, if they were counted.
    StuckCommit {
        topic: Name,
        partition: i32,
        offset: i64,
        partitions: Option<usize>,
        #[serde(skip)]
        sign: StuckSign,
    },
    /// Several new owners in a row have not moved a commit, which is not overdue yet.
    #[serde(skip)]
    StuckAcrossOwners { partition: PartitionName, offset: i64, owners: usize },
    /// Some partitions of several members wait. `topic`, `partition` and `offset` are those of the first.
    ScatteredStop {
        topic: Name,
        partition: i32,
        offset: i64,
        partitions: usize,
        #[serde(skip)]
        all_partitions: usize,
    },
    /// `member` and `host` are those of the worst, if one stands out.
    SilentMembers {
        members: usize,
        member: Option<Name>,
        host: Option<Name>,
        #[serde(skip)]
        sign: SilenceSign,
    },
    /// The only late member has not committed for a while, but is not overdue.
    QuietMember {
        member: Name,
        #[serde(skip)]
        name: Name,
        #[serde(skip)]
        lasting: Duration,
    },
    /// A program that commits by a timer has left out a commit.
    #[serde(skip)]
    MissedCommit,
    /// Each commit comes after a long pause, and reaches the end of its log.
    #[serde(skip)]
    RareCommits,
    /// Nobody reads these partitions.
    NoConsumers {
        partitions: usize,
        topic: Name,
        held: Option<Sum>,
        /// One of the three causes below, or [`Cause::Unmeasured`].
        #[serde(skip)]
        reason: Box<Cause>,
    },
    /// Partitions have neither an owner nor a commit. `held` counts their records.
    NewPartitions {
        held: Sum,
        #[serde(skip)]
        first: PartitionName,
        #[serde(skip)]
        others: usize,
    },
    /// The last member that subscribed to a topic has left, and the others stayed.
    #[serde(skip)]
    LastReaderLeft { who: Name, topic: Name },
    /// The last members had committed nothing for this long when they left.
    #[serde(skip)]
    BlockedBeforeLeaving(Duration),
}

/// What lagtop saw of a commit that stands still.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum StuckSign {
    EveryOwnerStops,
    OwnerStops(Name),
    /// Its consumer assigns itself, and may be gone.
    SelfAssigned,
    OwnerCommitsRarely,
    /// It gets few records, and its sink commits only when a buffer is full.
    SinkMayBuffer,
    /// It has not moved for this long, while its owner keeps up elsewhere.
    Unmoved(Duration),
    /// The same, if only the age of its next record shows that.
    OldRecord(TimeLag),
    KeepsReturning,
}

/// How members fell silent. A name is that of the worst member.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum SilenceSign {
    StayInGroup(Name),
    KeepRejoining { worst: PartitionName },
    StoppedTogether { ago: Duration },
    EndedWithChange { change: Change, ago: Duration },
    AgainUnderNewOwners,
    DespiteReplacement(Name),
    SinceBeforeStart { name: Name, lasting: Duration },
}

impl StopCause {
    pub(in crate::diagnosis::cause) fn stuck_commit(
        row: &PartitionView,
        offset: i64,
        partitions: Option<usize>,
        sign: StuckSign,
    ) -> Self {
        Self::StuckCommit { topic: row.topic.clone(), partition: row.partition, offset, partitions, sign }
    }
}

impl From<StopCause> for Cause {
    fn from(cause: StopCause) -> Self {
        Self::Stop(cause)
    }
}
