//! The time from a group's first late record to its recovery, and the deadline for draining its backlog in that time.

use std::time::Duration;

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

/// The deadline by which a group that exceeds its time-lag limit must have drained its backlog. Until then, lagtop
/// tolerates the excess.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct BacklogDrainDeadline {
    pub due: At,
    /// The lowest backlog, in records, since the first deadline was set.
    pub lowest_backlog: u64,
}

/// The period from when a group first exceeds its time-lag limit until the group has recovered.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct OverTimeLagLimitPeriod {
    /// The time of the last poll in which the group exceeded its time-lag limit, or may still have exceeded it; `None`
    /// once the group has recovered.
    last_late_at: Option<At>,
    pub(super) deadline: Option<BacklogDrainDeadline>,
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

    /// The deadline until which a group may exceed its time-lag limit while its backlog drains. `within` is the time
    /// that a new deadline allows. After a missed deadline, the group gets a new one only if its backlog is at a new
    /// low, so a backlog that merely dips with the produce rate gets no extension.
    pub(crate) fn drain_deadline(self, backlog: Option<u64>, within: Duration, now: At) -> At {
        match self.deadline {
            Some(promise) if now <= promise.due || backlog.is_none_or(|backlog| backlog >= promise.lowest_backlog) => {
                promise.due
            }
            _ => now.plus(within),
        }
    }

    /// Records a poll's backlog, in records, to track its lowest value. `promised` is the drain deadline to store, and
    /// is set if the group's time lag was tolerated in that poll because the backlog was draining.
    pub(crate) fn update_drain_deadline(&mut self, backlog: Option<u64>, promised: Option<At>) {
        let lowest_backlog =
            self.deadline.map(|promise| promise.lowest_backlog).into_iter().chain(backlog).min().unwrap_or(u64::MAX);
        self.deadline = promised
            .or(self.deadline.map(|promise| promise.due))
            .map(|due| BacklogDrainDeadline { due, lowest_backlog });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_broken_promise_is_renewed_only_at_a_new_low_or_after_a_recovery() {
        let (minute, mut spell) = (|minute: i64| At(60_000 * minute), OverTimeLagLimitPeriod::default());
        let mut deadline = |(now, backlog, timeliness)| {
            spell.record_timeliness(timeliness, minute(now));
            let deadline = spell.drain_deadline(Some(backlog), Duration::from_mins(30), minute(now));
            spell.update_drain_deadline(Some(backlog), (timeliness == Timeliness::Late).then_some(deadline));
            deadline.0 / 60_000
        };
        let late = [(0, 900), (20, 500), (31, 600), (40, 500), (50, 499), (81, 700)];
        assert_eq!(late.map(|(now, backlog)| deadline((now, backlog, Timeliness::Late))), [30, 30, 30, 30, 80, 80]);
        assert_eq!(deadline((81, 600, Timeliness::OnTime)), 80);
        assert_eq!(deadline((82, 600, Timeliness::OnTime)), 112);
    }
}
