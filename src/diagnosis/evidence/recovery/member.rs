//! How far one member has got with its backlog. It ends with that member, and `tracker/member_phase.rs` has its steps.

use std::time::Duration;

use super::DrainForecast;
use crate::model::At;

/// How far one consumer has got with its backlog.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) enum MemberPhase {
    /// It has no backlog, or nothing shows that the backlog drains.
    #[default]
    NoRecovery,
    Stalled,
    /// It commits again after a stall, and its new speed is not measured yet.
    Checking,
    /// It is clearly faster than it was, but its rates still include the slow time.
    SpedUp {
        since: At,
        speed_before: f32,
    },
    /// A change of its pace has led to no recovery. This lasts as long as the backlog, so that a speed that swings is
    /// waited for only once.
    NotEnough,
    Recovering(RecoveryCourse),
}

impl MemberPhase {
    pub(crate) fn recovery(self) -> Option<RecoveryCourse> {
        if let Self::Recovering(course) = self { Some(course) } else { None }
    }
}

/// A member's recovery that is under way.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct RecoveryCourse {
    pub began: At,
    /// Whether it has held for a minute, or for the usual time between commits if that is longer.
    pub is_confirmed: bool,
    /// The consumer's lowest speed under this backlog, if it is clearly faster now.
    pub speed_before: Option<f32>,
    /// Whether its late partitions have all been seen to gain. After that, one that waits for its turn follows its owner.
    pub has_reached_all_partitions: bool,
    /// The longest that one of them has waited for its commit.
    pub longest_turn: Duration,
    pub forecast: DrainForecast,
}

/// What a member's recovery means for one of its partitions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RecoveryShare {
    pub is_confirmed: bool,
    /// Whether the owner's forecast has its backlog gone within `--drain-within`.
    pub is_in_time: bool,
    /// How long the owner's backlog still takes. Set only once this partition is seen to gain, too.
    pub drains_in: Option<Duration>,
}
