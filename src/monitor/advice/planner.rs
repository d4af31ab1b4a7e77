//! What advice learns from plans besides the list of options.

use std::time::Duration;

use crate::assign::Assignor;

/// Questions that take time to answer. A remedy asks them only if the answer matters.
pub trait Planner {
    /// The built-in assignor that comes nearest to the plan: its setting, and the largest lag of a member under it.
    /// `None` if none is better than the current assignment.
    fn nearest(&self) -> Option<(&'static str, &'static str, Assignor, u128)>;

    /// How many members the group needs.
    fn needed(&self, within: Duration) -> Option<Needed>;
}

/// The number of members that a group needs, if its own assignor deals them their partitions.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Needed {
    /// For the lag to fall; `None` if no number of members is enough.
    pub to_fall: Option<usize>,
    /// For the lag to be gone in time.
    pub in_time: Option<usize>,
    /// More members than this have nothing to do.
    pub most: usize,
}

/// A member that is much slower than those that read the same topics. Rates are records per second.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct SlowMember {
    /// Its index among the members.
    pub member: usize,
    pub capacity: f64,
    /// The median peer's capacity if `peer_measured`, or else a lower bound of it.
    pub peer_rate: f64,
    pub peer_measured: bool,
    /// How many other members are slow, too.
    pub also_slow: usize,
    /// Whether all normal peers can handle their input.
    pub peers_keep_up: bool,
}
