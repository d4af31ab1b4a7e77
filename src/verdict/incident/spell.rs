//! The time from a group's first late record to its recovery, and the drain that it has promised in that time.

use std::time::Duration;

use crate::model::At;
use crate::tuning::RECOVERS_AFTER;

/// How a whole group stands against its limit in one poll. The worst comes last.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timeliness {
    /// No record is older than half the limit, or the last commit caught up and the next is not due.
    CaughtUp,
    OnTime,
    Unknown,
    Late,
}

/// lagtop has accepted late records because they drain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct DrainPromise {
    pub due: At,
    /// The lowest backlog since the first promise.
    pub low: u64,
}

#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct LateSpell {
    /// The last poll that did not show the group on time. `None` once it has recovered.
    last_late: Option<At>,
    pub(super) promise: Option<DrainPromise>,
}

impl LateSpell {
    /// Takes in a poll. An age just under the limit is no recovery: one commit of a batch gets any group there.
    pub(crate) fn follow(&mut self, timeliness: Timeliness, now: At) {
        match timeliness {
            Timeliness::Late => self.last_late = Some(now),
            Timeliness::Unknown => self.last_late = self.last_late.and(Some(now)),
            Timeliness::OnTime if self.last_late.is_some_and(|late| now.since(late) < RECOVERS_AFTER) => {}
            Timeliness::OnTime | Timeliness::CaughtUp => *self = Self::default(),
        }
    }

    pub(super) fn has_recovered(self) -> bool {
        self.last_late.is_none()
    }

    /// Until when a drain may excuse the group. After a broken promise that time has passed, and only a backlog below all
    /// earlier ones gets a new one. A backlog that falls in each lull, and never as far as before, does not.
    pub(crate) fn drain_deadline(self, backlog: Option<u64>, within: Duration, now: At) -> At {
        match self.promise {
            Some(promise) if now <= promise.due || backlog.is_none_or(|backlog| backlog >= promise.low) => promise.due,
            _ => now.plus(within),
        }
    }

    /// Takes in the backlog of a poll, and the deadline of the drain that excused the group in it.
    pub(crate) fn follow_drain(&mut self, backlog: Option<u64>, promised: Option<At>) {
        let low = self.promise.map(|promise| promise.low).into_iter().chain(backlog).min().unwrap_or(u64::MAX);
        self.promise = promised.or(self.promise.map(|promise| promise.due)).map(|due| DrainPromise { due, low });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_broken_promise_is_renewed_only_at_a_new_low_or_after_a_recovery() {
        let (minute, mut spell) = (|minute: i64| At(60_000 * minute), LateSpell::default());
        let mut deadline = |(now, backlog, timeliness)| {
            spell.follow(timeliness, minute(now));
            let deadline = spell.drain_deadline(Some(backlog), Duration::from_secs(1800), minute(now));
            spell.follow_drain(Some(backlog), (timeliness == Timeliness::Late).then_some(deadline));
            deadline.0 / 60_000
        };
        let late = [(0, 900), (20, 500), (31, 600), (40, 500), (50, 499), (81, 700)];
        assert_eq!(late.map(|(now, backlog)| deadline((now, backlog, Timeliness::Late))), [30, 30, 30, 30, 80, 80]);
        assert_eq!(deadline((81, 600, Timeliness::OnTime)), 80);
        assert_eq!(deadline((82, 600, Timeliness::OnTime)), 112);
    }
}
