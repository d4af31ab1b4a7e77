//! What a piece of advice has found, and the figures of its step, as data. `output/wording/why/` words each cause.
//!
//! The names of the fields are those of the JSON. A field or a variant that serde skips is only for the sentences.
//! Rates are in records per second.

mod external;
mod membership;
mod offsets;
mod speeds;
mod stops;
mod waits;

use std::fmt;
use std::time::Duration;

use serde::{Serialize, Serializer};

use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::verdict::u128_to_json;
use crate::model::{Name, millis};
pub(crate) use external::ExternalCause;
pub(crate) use membership::{Eviction, MembershipCause, RoundEffect};
pub(crate) use offsets::{OffsetCause, RetentionLoss};
pub(crate) use speeds::{PartitionLimit, PeerComparison, SharedSlowdown, SpeedCause};
pub(crate) use stops::{SilenceSign, StopCause, StuckSign};
pub(crate) use waits::{BacklogOrigin, DelaySign, NewPace, RecentEvent, RestoreSign, WaitCause};

/// What lagtop found.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
#[serde(untagged)]
pub(crate) enum Cause {
    /// The advice is only a step.
    #[default]
    Unmeasured,
    External(ExternalCause),
    Offset(OffsetCause),
    Stop(StopCause),
    Membership(MembershipCause),
    Speed(SpeedCause),
    Wait(WaitCause),
}

impl Cause {
    /// The one partition that it is about.
    pub(crate) fn partition(&self) -> Option<(&Name, i32)> {
        match self {
            Self::External(ExternalCause::OpenTransaction { topic, partition, .. })
            | Self::Offset(
                OffsetCause::Retention(RetentionLoss { topic, partition, .. })
                | OffsetCause::SkippedRecords { topic, partition, .. },
            )
            | Self::Stop(
                StopCause::StuckCommit { topic, partition, .. } | StopCause::ScatteredStop { topic, partition, .. },
            )
            | Self::Speed(
                SpeedCause::CostlyRecords { topic, partition, .. } | SpeedCause::HotPartition { topic, partition, .. },
            ) => Some((topic, *partition)),
            _ => None,
        }
    }

    /// The id of the member that it is about.
    pub(crate) fn member(&self) -> Option<&Name> {
        match self {
            Self::Stop(StopCause::SilentMembers { member, .. }) => member.as_ref(),
            Self::Stop(StopCause::QuietMember { member, .. }) | Self::Speed(SpeedCause::SlowMember { member, .. }) => {
                Some(member)
            }
            _ => None,
        }
    }
}

/// A partition, which prints in Kafka's usual form: `payments-3`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PartitionName(Name, i32);

impl PartitionView {
    pub(crate) fn name(&self) -> PartitionName {
        PartitionName(self.topic.clone(), self.partition)
    }
}

impl fmt::Display for PartitionName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.0, self.1)
    }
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
