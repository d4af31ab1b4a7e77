//! Rebalances: how many there were, how long they took, and why they happened. [`History`] is built from the events of
//! `__consumer_offsets`, and from polls if lagtop cannot read that topic.
//!
//! | file | subject |
//! | --- | --- |
//! | `history` | all groups, one feed, each event once |
//! | `group` | one group: what both protocols share |
//! | `classic`, `epochs` | what generations and epochs mean |
//! | `polled`, `observed` | what polls show |
//! | `transition` | what two generations or two polls show alike |
//! | `cause` | why a rebalance happened, why a member left |
//! | `cost` | what a rebalance cost, and what other assignors would have moved |
//! | `moves` | which partitions moved |
//! | `history_gap` | why a part of a history is missing |
//! | `frequency` | how often, storms, time not Stable |
//! | `restart` | deployments and scaling, which are no storm |
//! | `turnover` | whether someone replaced members, or they only joined again |
//!
//! Events are ordered as in the log. Their times are from the coordinators' clocks, so a duration is only taken between
//! records of the same log partition.

mod cause;
pub(crate) mod change;
mod cost;
mod duration;
mod event;
mod frequency;
mod history;
pub(crate) mod idle;
pub(crate) mod member_name;
pub(crate) mod membership;
mod moves;
mod rebalance;
mod restart;
#[cfg(test)]
mod tests;
mod turnover;

pub use cause::{Cause, CauseKind, Certainty, DepartureCause, DepartureEvidence};
pub(crate) use change::Change;
pub use cost::{COMPARED, Compared, Cost, HourlyCost, Pace};
pub(crate) use duration::rebalance_time;
pub use event::{GroupEvent, GroupEventKind};
pub(crate) use frequency::FIVE_MINUTES;
pub use frequency::{Frequency, SLOTS, Storm};
pub(crate) use history::finished::KEPT as MAX_REBALANCES;
pub use history::gap::HistoryGap;
pub use history::group::ReadAt;
pub use history::polled::Poll;
pub use history::polled_state::Committed;
pub use history::{Asked, History, Reach, Summary};
pub(crate) use idle::IdleReason;
pub use rebalance::{
    DepartedMember, MemberIdentity, Members, Move, Moves, Ongoing, Rebalance, Took, Waiting, in_words, member_label,
};
pub use restart::RollingRestart;
pub(crate) use turnover::Turnover;
