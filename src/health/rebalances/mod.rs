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
mod classic;
mod cost;
mod draft;
mod duration;
mod epochs;
mod event;
mod finished;
mod frequency;
mod group;
mod history;
mod history_gap;
mod members;
mod moves;
mod observed;
mod polled;
mod polled_state;
mod rebalance;
mod restart;
#[cfg(test)]
mod tests;
mod transition;
mod turnover;

pub use cause::{Cause, CauseKind, Certainty, DepartureCause, DepartureEvidence};
pub use cost::{COMPARED, Compared, Cost, HourlyCost, Pace};
pub(crate) use duration::rebalance_time;
pub use event::{GroupEvent, GroupEventKind};
pub(crate) use finished::KEPT as MAX_REBALANCES;
pub(crate) use frequency::FIVE_MINUTES;
pub use frequency::{Frequency, SLOTS, Storm};
pub use group::ReadAt;
pub use history::{Asked, History, Reach, Summary};
pub use history_gap::HistoryGap;
pub use polled::Poll;
pub use polled_state::Committed;
pub use rebalance::{
    DepartedMember, MemberIdentity, Members, Move, Moves, Ongoing, Rebalance, Took, Waiting, in_words, member_label,
};
pub use restart::RollingRestart;
pub(crate) use turnover::Turnover;

// Released names. Enums are re-exported, because variants cannot be imported through an alias.
#[doc(hidden)]
pub use self::{DepartureCause as Departed, GroupEventKind as Happened, HistoryGap as Missing};

#[allow(deprecated)]
pub use crate::released::names::{Gone, Happening, Seen, Who, Why};
