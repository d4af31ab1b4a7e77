//! The age above which records are late, and where that limit comes from.

use std::time::Duration;

use crate::diagnosis::evidence::Thresholds;
use crate::diagnosis::evidence::learned::{RaisedLimit, WaitKind};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TimeLagLimit {
    /// The `--time-lag` that applies to all groups.
    General(Duration),
    /// A limit that the user set for this group. Nothing that lagtop learns raises such a limit.
    Own(Duration),
    /// A limit above `--time-lag` that lagtop has learned from the group's past.
    Raised(RaisedLimit),
}

impl Default for TimeLagLimit {
    fn default() -> Self {
        Self::General(Thresholds::default().time_lag)
    }
}

impl TimeLagLimit {
    pub(crate) fn max_time_lag(self) -> Duration {
        match self {
            Self::General(time) | Self::Own(time) => time,
            Self::Raised(raised) => raised.max_time_lag(),
        }
    }

    pub(crate) fn is_group_specific(self) -> bool {
        matches!(self, Self::Own(_))
    }

    /// How long the records are meant to wait, because they are in a retry topic.
    pub(crate) fn retry_delay(self) -> Duration {
        if let Self::Raised(RaisedLimit::RetryDelay { delay, .. }) = self { delay } else { Duration::ZERO }
    }

    /// Whether the limit was learned from backlogs of running consumers, and not from a job or a rhythm.
    pub(crate) fn is_usual_backlog(self) -> bool {
        matches!(self, Self::Raised(RaisedLimit::Usual(WaitKind::Backlog, _)))
    }

    /// Whether a wait of the length `wait` is still normal for a periodic job. `usual` is its usual time between runs.
    pub(crate) fn is_normal_gap_between_job_runs(usual: Duration, wait: Duration) -> bool {
        wait <= RaisedLimit::Usual(WaitKind::Absence, usual).max_time_lag()
    }
}
