//! The time from a group's first late record to its recovery.

use crate::diagnosis::tuning::RECOVERS_AFTER;
use crate::model::At;

/// Whether a whole group is within its time-lag limit in one poll. The worst variant comes last.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timeliness {
    /// No unread record is older than half the limit, or the last commit left no backlog and the next commit is not
    /// due.
    CaughtUp,
    OnTime,
    Unknown,
    Late,
}

/// The period from when a group first exceeds its time-lag limit until the group has recovered.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct OverTimeLagLimitPeriod {
    /// The time of the last poll in which the group exceeded its time-lag limit, or may still have exceeded it; `None`
    /// once the group has recovered.
    last_late_at: Option<At>,
}

impl OverTimeLagLimitPeriod {
    /// Records whether the group was within its time-lag limit in a poll. A time lag just under the limit counts as a
    /// recovery only after a minute, because a single commit can briefly bring any group under the limit.
    pub(crate) fn record_timeliness(&mut self, timeliness: Timeliness, now: At) {
        match timeliness {
            Timeliness::Late => self.last_late_at = Some(now),
            Timeliness::Unknown => self.last_late_at = self.last_late_at.and(Some(now)),
            Timeliness::OnTime if self.last_late_at.is_some_and(|late| now.since(late) < RECOVERS_AFTER) => {}
            Timeliness::OnTime | Timeliness::CaughtUp => *self = Self::default(),
        }
    }

    pub(super) fn has_recovered(self) -> bool {
        self.last_late_at.is_none()
    }
}
