//! The questions that remedies ask the plan stage, besides its list of options.

use std::time::Duration;

use crate::assign::Assignor;
use crate::diagnosis::plan::Needed;

/// Answers questions that need simulated plans. These are costly, so a remedy asks only if the answer matters.
pub(crate) trait Planner {
    /// The best built-in assignor for the group, as (setting name, setting value, assignor, largest lag of a member).
    /// `None` if no built-in assignor improves on the current assignment.
    fn nearest(&self) -> Option<(&'static str, &'static str, Assignor, u128)>;

    /// How many members the group needs to clear its lag. `within` is the time allowed for that.
    fn needed(&self, within: Duration) -> Option<Needed>;
}
