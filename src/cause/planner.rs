//! What advice learns from plans besides the list of options.

use std::time::Duration;

use crate::assign::Assignor;
use crate::plan::options::needed::Needed;

/// Questions that take time to answer. A remedy asks them only if the answer matters.
pub trait Planner {
    /// The built-in assignor that comes nearest to the plan: its setting, and the largest lag of a member under it.
    /// `None` if none is better than the current assignment.
    fn nearest(&self) -> Option<(&'static str, &'static str, Assignor, u128)>;

    /// How many members the group needs.
    fn needed(&self, within: Duration) -> Option<Needed>;
}
