//! Causes in who belongs to a group: members that leave, rebalances that recur or hang, and members that are idle.

use std::time::Duration;

use serde::Serialize;

use super::{Cause, Millis};
use crate::diagnosis::cause::what_changed::TimelineEventKind;
use crate::diagnosis::rebalances::Rhythm;
use crate::model::Name;

/// `who` is the name of the worst member, and `others` counts the further clients with the same trouble.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(untagged)]
pub(crate) enum MembershipCause {
    /// Members were evicted. `longest_ms` is an upper bound of their longest batch.
    SlowPoll {
        removed: usize,
        longest_ms: Option<Millis>,
        limit_ms: Option<Millis>,
        #[serde(skip)]
        who: Name,
        #[serde(skip)]
        others: usize,
        #[serde(skip)]
        eviction: Eviction,
    },
    /// Members lost their session in `rounds` rebalances, and came back within `longest_ms`.
    ExpiredSessions {
        expired: usize,
        longest_ms: Millis,
        session_ms: Millis,
        #[serde(skip)]
        who: Name,
        #[serde(skip)]
        others: usize,
        #[serde(skip)]
        rounds: usize,
    },
    /// A rollout replaced members that did not close their consumers.
    KilledInRollout { expired: usize },
    /// Members shut down and came back, which static ones can do without a rebalance.
    Restarts { restarts: usize, longest_ms: Millis },
    /// `fewest` and `most` are the numbers of members between which an autoscaler swings.
    Recurrence {
        rounds: usize,
        period_ms: Millis,
        pause_ms: Millis,
        fewest: Option<usize>,
        most: Option<usize>,
        #[serde(skip)]
        rhythm: Rhythm,
        /// `None` unless members are in a loop.
        #[serde(skip)]
        who: Option<Name>,
        /// `None` if the pause is too short to measure.
        #[serde(skip)]
        effect: Option<RoundEffect>,
    },
    /// The coordinator waits for a member to join again.
    BlockedRebalance {
        lasting_ms: Millis,
        #[serde(skip)]
        event: TimelineEventKind,
    },
    /// Most rebalances of a storm followed a change of the group's topics.
    NewTopics { rebalances: usize },
    /// Each rebalance pauses all partitions.
    EagerProtocol { rebalances: usize, members: usize, paused: Option<usize>, cooperative_paused: Option<usize> },
    /// Two processes fence each other.
    SharedInstanceId {
        instance_id: Name,
        restarts: usize,
        #[serde(skip)]
        within: Duration,
    },
    /// Two members have no topic in common.
    TwoSubscriptions { topic: Name, other_topic: Name },
    /// Commits keep moving back, away from any rebalance.
    TwoWriters {
        rewinds: usize,
        #[serde(skip)]
        within: Duration,
    },
    /// The assignor leaves members out. kafka-go has none that would use them.
    IdleMembers {
        idle: usize,
        members: usize,
        partitions: usize,
        #[serde(skip)]
        is_kafka_go: bool,
    },
    /// `most` members can have a partition or a task.
    SurplusMembers { surplus: usize, members: usize, most: usize },
    /// Only members without partitions make the group rebalance.
    SurplusMembersLeave {
        most: Option<usize>,
        #[serde(skip)]
        left: usize,
        #[serde(skip)]
        within: Duration,
    },
}

/// What lagtop knows about evictions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Eviction {
    AllAtOnce,
    DespiteRaisedLimit,
    MissedRebalance,
    LatePoll,
    /// Members left and came back in this many rounds, and their limit is unknown. Restarts look the same.
    Suspected {
        rounds: usize,
    },
}

/// What a group does in each round of recurring rebalances.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RoundEffect {
    StandsStill,
    GoesOnReading,
}

impl From<MembershipCause> for Cause {
    fn from(cause: MembershipCause) -> Self {
        Self::Membership(cause)
    }
}
