//! The user's settings for the view.

use std::time::Duration;

use crate::assign::Assignor;
use crate::diagnosis::evidence::{Reset, Thresholds};
use crate::diagnosis::rebalances::Storm;
use crate::diagnosis::tuning::DRAIN_WITHIN;

/// The user's settings for the view.
#[derive(Debug, Clone)]
pub struct Preferences {
    /// Where a consumer is assumed to start in a partition without a committed offset, as with `auto.offset.reset`.
    pub reset: Reset,
    /// The assignor that computes the proposed assignment, which is shown next to the current one.
    pub assignor: Assignor,
    /// How many rebalances, within what time, count as a rebalance storm.
    pub storm: Storm,
    /// The lag thresholds of the groups for which no rule sets others.
    pub thresholds: Thresholds,
    /// How far back the history of lags and commits reaches.
    pub keep: Duration,
    /// Whether screens and reports recommend actions.
    pub advice: bool,
    /// The time within which a backlog should be gone. The advice says how many members are needed to meet this time.
    pub drain_within: Duration,
}

impl Default for Preferences {
    fn default() -> Self {
        Self {
            reset: Reset::default(),
            assignor: Assignor::default(),
            storm: Storm::default(),
            thresholds: Thresholds::default(),
            keep: KEEP,
            advice: true,
            drain_within: DRAIN_WITHIN,
        }
    }
}

/// How far back the history of lags and commits reaches by default.
pub(crate) const KEEP: Duration = Duration::from_secs(3600);
