//! Causes that need only time: a long batch, a change whose effect is still open, or a backlog that drains.

use std::time::Duration;

use serde::Serialize;

use super::{Cause, Millis, PartitionName};
use crate::diagnosis::cause::attempts::{AddedPartitions, Timeout};
use crate::diagnosis::cause::what_changed::TimelineEventKind;
use crate::diagnosis::cause::{Disturbance, RateChange};
use crate::diagnosis::rebalances::Change;
use crate::model::Name;

#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(untagged)]
pub(crate) enum WaitCause {
    /// A Kafka Streams application may be restoring its state. `partitions` wait for a new member's first commit.
    Restoring {
        partitions: usize,
        #[serde(skip)]
        sign: RestoreSign,
    },
    /// Members that were evicted have a longer poll interval now, which has not passed yet.
    LongBatch { longest_ms: Millis, limit_ms: Millis },
    /// The client commits only after a whole fetch. It has been silent for `longest_ms`.
    FetchedBatch { longest_ms: Millis, limit_ms: Millis },
    /// KIP-848 members wait for partitions that their owners have not given up yet.
    Handover { joined: usize, lasting_ms: Millis },
    /// Records wait for a constant time, perhaps on purpose.
    ConstantDelay {
        level_ms: Option<Millis>,
        #[serde(skip)]
        sign: DelaySign,
    },
    /// The group gains on its backlog.
    Draining {
        drain_ms: Option<Millis>,
        #[serde(skip)]
        origin: Option<BacklogOrigin>,
    },
    /// Something happened whose effect lagtop has yet to measure.
    RecentChange {
        ago_ms: Millis,
        #[serde(skip)]
        event: RecentEvent,
    },
    /// Late members have only just sped up or resumed.
    #[serde(skip)]
    NewPace(NewPace),
    /// The timeout that the members missed in a storm was raised.
    #[serde(skip)]
    RaisedTimeout { kind: Timeout, to: Duration },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum RestoreSign {
    /// The first partition that its new owner has not committed.
    NoCommit(PartitionName),
    /// The name of a member that has no active task yet.
    NoActiveTask(Name),
}

/// What suggests that a delay is intended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DelaySign {
    RetryTopic,
    CommitsWithoutMembers,
    FutileScaleOut { from: usize, to: usize },
    SteadyAge,
}

/// What made a backlog.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum BacklogOrigin {
    Rewind { ago: Duration },
    NoMembers { lasted: Duration },
    Event(TimelineEventKind),
    ThroughputFell { fall: RateChange, lasted: Duration },
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum RecentEvent {
    Members(Change),
    Partitions(AddedPartitions),
    Disturbance(Disturbance),
    /// All members were replaced, and `moving` partitions drain while the others wait for their turn.
    Fix {
        change: Change,
        moving: usize,
    },
}

/// Late members that have sped up or commit again.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct NewPace {
    /// The name of the first.
    pub who: Name,
    pub others: usize,
    /// `None` if it was not committing before, or if its new speed is unknown.
    pub speed: Option<RateChange>,
}

impl From<WaitCause> for Cause {
    fn from(cause: WaitCause) -> Self {
        Self::Wait(cause)
    }
}
