//! A daily rest: an absence or a pause that recurs at one time of day, in a service, or in a job whose cycle is far
//! shorter. A rest excuses only those hours. One that is longer than a day, such as a weekend, recurs each week.

use std::time::Duration;

use super::waits::{PastWait, WaitKind};
use crate::model::Wall;

/// A downtime that recurs daily, such as the nights of a job, inferred from two long waits at the same time of day.
/// Only the hours that both waits cover count, because one wait may have begun or ended as an outage.
#[derive(Debug, Clone, Copy)]
pub(crate) struct DailyDowntime {
    pub(super) waits: [PastWait; 2],
    /// How much earlier the downtime may begin, and how much later it may end. For a job, that is its usual limit.
    pub(super) tolerance: Duration,
}

impl DailyDowntime {
    pub(crate) fn kind(self) -> WaitKind {
        self.waits[0].kind
    }

    pub(crate) fn length(self) -> Duration {
        self.waits[0].peak_time_lag.min(self.waits[1].peak_time_lag)
    }

    /// The time by which a record that was produced at the time `written` must be consumed, allowing for the job's
    /// daily downtime; `None` if the record is already late when the downtime begins.
    ///
    /// An hourly job is off from 22:00 to 06:00, and its usual limit is 90 min. A record produced at 20:30 or later may
    /// wait until 07:30. A record produced at noon gets no extra time, even if it is still unread at night.
    pub(crate) fn consume_deadline_for_record(self, written: Wall) -> Option<Wall> {
        let cycle = self.waits[0].cycle().min(self.waits[1].cycle());
        let [first, second] = self.waits.map(|wait| {
            let opens = wait.began.minus(self.tolerance);
            let since_opening = written.0.saturating_sub(opens.0).rem_euclid(cycle.as_millis() as i64);
            let remaining = wait.ended.since(opens).checked_sub(Duration::from_millis(since_opening as u64))?;
            Some(written.plus(remaining).plus(self.tolerance))
        });
        Some(first?.min(second?))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: Duration = Duration::from_secs(3600);

    #[test]
    fn it_covers_the_hours_that_both_waits_had() {
        let hour = |hour: u32| Wall(0).plus(hour * HOUR);
        let wait = |from, until| PastWait {
            kind: WaitKind::Absence,
            peak_time_lag: (until - from) * HOUR,
            began: hour(from),
            ended: hour(until),
        };
        // From 22:00 to 07:00, and from 18:00 to 06:00.
        let rest = DailyDowntime { waits: [wait(22, 31), wait(42, 54)], tolerance: HOUR };
        let until =
            [72 + 12, 72 + 19, 72 + 21, 96 + 5, 96 + 7].map(|written| rest.consume_deadline_for_record(hour(written)));
        assert_eq!(until, [None, None, Some(hour(96 + 7)), Some(hour(96 + 7)), None]);
    }
}
