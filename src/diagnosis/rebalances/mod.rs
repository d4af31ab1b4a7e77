//! Who came and went, and who is idle? This stage finds a group's rebalances: how many there were, how long they took,
//! and why they happened. [`History`] builds them from the events of `__consumer_offsets` ("the log"), or from polls if
//! lagtop cannot read that topic.
//!
//! | entry | subject |
//! | --- | --- |
//! | `rebalance`, `event` | the plain data: a rebalance, and the other events of a group |
//! | `history/` | turns events and polls into rebalances, for all groups |
//! | `cause` | why a rebalance happened, and why a member left |
//! | `moves` | which partitions moved |
//! | `cost` | what a rebalance cost, and what other assignors would have moved |
//! | `duration` | how long the next rebalance is likely to take |
//! | `frequency` | how often a group rebalances, and whether that is a storm |
//! | `restart` | deployments, scaling and the runs of a job, which are no storm |
//! | `change`, `turnover` | a change of the members or the assignor, and whether someone made it on purpose |
//! | `membership` | scheduled jobs, crash loops, and topics whose last subscriber left |
//! | `idle` | why a member has no partitions |
//! | `member_name` | the shortest unique name of a member |
//!
//! # Example
//!
//! Two members of a KIP-848 group own 6 partitions, and read the 300 records a second that arrive. A third member
//! joins, and the group epoch rises from 7 to 8. After 6 s, all three members have reached epoch 8 and own 2 partitions
//! each. This gives one [`Rebalance`] with the cause [`CauseKind::Joined`], which took exactly 6 s and moved 2
//! partitions. Under KIP-848 only the moved partitions pause, so the [`Cost`] is 300/s × 6 s × 2/6 = 600 records that
//! were not consumed. Five unplanned rebalances within 5 minutes would be a [`Storm`].
//!
//! Events keep the order of the log. Their times are from the coordinators' clocks, so a duration is only taken between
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
mod rhythm;
#[cfg(test)]
mod tests;
mod turnover;

pub(crate) use cause::{Cause, CauseKind, DepartureEvidence};
pub use cause::{Certainty, DepartureCause};
pub(crate) use change::Change;
pub(crate) use cost::{COMPARED, Compared, Cost, HourlyCost, Pace};
pub(crate) use duration::typical_rebalance_duration;
pub(crate) use event::GroupEvent;
pub use event::{GroupEventKind, TopicDeletion};
pub(crate) use frequency::{Frequency, Storm};
pub(crate) use history::History;
pub(crate) use history::finished::MAX_REBALANCES;
pub use history::gap::HistoryGap;
pub(crate) use history::group::ReadAt;
pub(crate) use history::polled::Poll;
pub(crate) use history::polled_state::Committed;
pub(crate) use history::summary::{Asked, Reach, RebalanceSummary};
pub(crate) use idle::IdleReason;
pub(crate) use rebalance::{DepartedMember, Members, Move, Moves, Ongoing, Waiting, in_words};
pub use rebalance::{MemberIdentity, Rebalance, Took};
pub(crate) use restart::RollingRestart;
pub(crate) use rhythm::{Rhythm, RhythmKind};
pub(crate) use turnover::MemberReplacementCause;
