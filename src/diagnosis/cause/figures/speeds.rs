//! Causes of members that commit, but read less than they receive: they got slower, or their load is too high.

use std::time::Duration;

use serde::Serialize;

use super::{Cause, Millis};
use crate::diagnosis::cause::{RateChange, SpeedSource};
use crate::diagnosis::plan::SlowMember;
use crate::diagnosis::rebalances::Change;
use crate::model::Name;

/// A `fall` without a `source` is that of the whole group's throughput.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(untagged)]
pub(crate) enum SpeedCause {
    /// The group fell behind after all its members were replaced.
    SlowDeployment {
        ago_ms: Millis,
        output_before: Option<f64>,
        output: Option<f64>,
        #[serde(skip)]
        change: Change,
    },
    /// No single member stands out.
    SlowerTogether {
        output_before: Option<f64>,
        output: Option<f64>,
        #[serde(skip)]
        slowdown: SharedSlowdown,
    },
    /// A scale-out did not raise the throughput in proportion.
    NoFasterWithMoreMembers {
        members_before: usize,
        members: usize,
        output_before: f64,
        output: f64,
        #[serde(skip)]
        has_risen_a_little: bool,
        /// The program's members work one after the other by default, so no shared limit is needed to explain it.
        #[serde(skip)]
        may_take_turns: bool,
    },
    /// `capacity` is the speed at which this partition is read.
    CostlyRecords { topic: Name, partition: i32, capacity: f64 },
    /// One member is slower than its peers.
    SlowMember {
        member: Name,
        client_id: Name,
        host: Option<Name>,
        capacity: f64,
        peer_rate: f64,
        drain_without_ms: Option<Millis>,
        #[serde(skip)]
        comparison: PeerComparison,
        /// Its commits do not show yet that it is as slow in each of its partitions.
        #[serde(skip)]
        may_be_its_records: bool,
    },
    /// The member that replaced a slow one is slow too.
    #[serde(skip)]
    SlowReplacement(PeerComparison),
    /// One member is slower than it was.
    #[serde(skip)]
    SlowerMember { name: Name, speed: f64, fall: RateChange, source: Option<SpeedSource> },
    /// Some members are slower than they were.
    #[serde(skip)]
    SlowerMembers { late: usize, owners: usize, fall: RateChange, source: Option<SpeedSource> },
    /// The late members are somewhat below their earlier speed.
    #[serde(skip)]
    SlightFall { fall: RateChange, source: SpeedSource },
    /// Members were replaced shortly before an overload, so either may be to blame.
    #[serde(skip)]
    OverloadAfterChange { is_deployment: bool, ago: Duration, has_input_risen: bool },
    /// A peer keeps up with clearly more than the late members read.
    #[serde(skip)]
    FasterPeer { late: f64, peer: f64 },
    /// Nothing shows whether the input rose or the members slowed down.
    #[serde(skip)]
    UnknownUsualSpeed,
    /// One partition receives more than can be read from it.
    HotPartition {
        topic: Name,
        partition: i32,
        share_of_lag: f64,
        written: f64,
        capacity: f64,
        spread_over: usize,
        #[serde(skip)]
        limit: PartitionLimit,
    },
    /// The group has lost members that have not come back.
    #[serde(skip)]
    LostMembers { before: usize, now: usize, ago: Duration },
    /// A job that commits without members reads too little.
    #[serde(skip)]
    OverloadedJob,
    /// Partitions were added in vain.
    #[serde(skip)]
    NoFasterWithMorePartitions,
    /// All late members share a host, and the `idle` members on other hosts have no partitions.
    #[serde(skip)]
    CrowdedHost { host: Name, idle: usize },
}

/// What shows that members slowed down together.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SharedSlowdown {
    Watched {
        late: usize,
        owners: usize,
    },
    /// Timestamps show how fast the partitions were read before lagtop started, but not by how many members.
    Timestamps,
    FutileReplacement,
}

/// A slow member's speed and that of its peers, with its name.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PeerComparison {
    pub name: Name,
    pub speeds: SlowMember,
}

/// What limits the speed at which a hot partition is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PartitionLimit {
    FastestMember,
    /// sarama runs one handler for each partition.
    OwnHandler,
    /// It got no faster when its owner lost other partitions.
    NoFasterAlone,
}

impl From<SpeedCause> for Cause {
    fn from(cause: SpeedCause) -> Self {
        Self::Speed(cause)
    }
}
