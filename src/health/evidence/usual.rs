//! The one figure that can raise a group's limit: the age that it has come back from twice within a week.

use std::time::Duration;

use crate::health::tuning::{PEAK_SPREAD, USUAL_FOR};
use crate::model::At;

const MAX_WAITS: usize = 32;

/// Why records waited. Each excuses those before it: a daily peak excuses no stop, and a sink no absence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum WaitKind {
    /// Commits went on.
    Backlog,
    /// Its consumers committed nothing, as sinks do.
    Pause,
    /// It had no consumers, as a job between its runs.
    Absence,
}

/// The highest age of a time in which records were late.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Wait {
    pub peak: Duration,
    pub kind: WaitKind,
}

impl Wait {
    /// The limit of a group for which this is usual.
    pub(super) fn limit(self) -> Duration {
        self.peak.mul_f64(PEAK_SPREAD)
    }

    pub(super) fn join(self, other: Self) -> Self {
        Self { peak: self.peak.max(other.peak), kind: self.kind.max(other.kind) }
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct WaitHistory {
    /// With their ends, oldest first. One that two later ones reach can never decide, and is dropped.
    waits: Vec<(Wait, At)>,
    /// How long the group has committed on time since its last wait, and when it last did.
    on_time: Duration,
    committed: Option<At>,
    is_waiting: bool,
}

impl WaitHistory {
    /// Takes in a poll: whether any records are late, and whether a commit moved.
    pub(super) fn observe(&mut self, is_waiting: bool, has_advanced: bool, limit: Duration, now: At) {
        if std::mem::replace(&mut self.is_waiting, is_waiting) && !is_waiting {
            (self.on_time, self.committed) = (Duration::ZERO, None);
        } else if has_advanced && !is_waiting {
            self.on_time += self.committed.replace(now).map_or(Duration::ZERO, |last| now.since(last).min(limit));
        }
        self.waits.retain(|(_, ended)| now.since(*ended) <= USUAL_FOR);
    }

    /// Whether a stop of this length may be by design. A service that is down each night still runs most of the time.
    pub(super) fn may_pause_for(&self, time: Duration) -> bool {
        self.on_time < time
    }

    /// Adds the wait of a partition that was late since `began`. Those that overlap are one.
    pub(super) fn came_back(&mut self, wait: Wait, began: At, now: At) {
        if wait.kind > WaitKind::Backlog && !self.may_pause_for(wait.peak) {
            return;
        }
        let overlapping = self.waits.partition_point(|(_, ended)| *ended < began);
        if let Some(&(_, first_ended)) = self.waits.get(overlapping) {
            let joined = self.waits.drain(overlapping..).fold(wait, |all, (other, _)| all.join(other));
            self.waits.push((joined, first_ended));
            return;
        }
        for index in (0..self.waits.len()).rev() {
            let peak = self.waits[index].0.peak;
            let is_reached_twice = self.waits[index + 1..].iter().filter(|(it, _)| it.peak >= peak).count() >= 2;
            if is_reached_twice || self.waits.len() >= MAX_WAITS {
                self.waits.remove(index);
            }
        }
        self.waits.push((wait, now));
    }

    /// The second highest wait.
    pub(super) fn usual(&self) -> Option<Wait> {
        let waits = || self.waits.iter().map(|(wait, _)| *wait).enumerate();
        let (first, highest) = waits().max_by_key(|(_, wait)| wait.peak)?;
        let (_, second) = waits().filter(|(index, _)| *index != first).max_by_key(|(_, wait)| wait.peak)?;
        Some(Wait { kind: second.kind.min(highest.kind), ..second })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    fn minute(minute: u32) -> At {
        At(0).plus(minute * MINUTE)
    }

    /// Adds a wait between two minutes, and returns the usual one in minutes.
    fn wait(history: &mut WaitHistory, kind: WaitKind, from: u32, until: u32) -> Option<u64> {
        history.observe(true, false, MINUTE, minute(from));
        history.came_back(Wait { peak: (until - from) * MINUTE, kind }, minute(from), minute(until));
        history.observe(false, true, MINUTE, minute(until));
        history.usual().map(|usual| usual.peak.as_secs() / 60)
    }

    #[test]
    fn it_is_the_second_highest_of_a_week() {
        let mut history = WaitHistory::default();
        let waits = [(0, 30), (5, 31), (100, 110), (200, 290), (300, 305), (10_200, 10_202)];
        let usual = waits.map(|(from, until)| wait(&mut history, WaitKind::Backlog, from, until));
        assert_eq!(usual, [None, None, Some(10), Some(30), Some(30), Some(5)]);
    }

    #[test]
    fn outages_of_a_service_are_no_schedule() {
        let after_two_nights = |runs_for: u32| {
            let mut history = WaitHistory::default();
            [0, 1440].map(|day| {
                (0..runs_for).for_each(|it| history.observe(false, true, MINUTE, minute(day + it)));
                wait(&mut history, WaitKind::Absence, day + 1000, day + 1420)
            })[1]
        };
        assert_eq!([5, 1000].map(after_two_nights), [Some(420), None]);
    }

    #[test]
    fn one_outage_counts_once_although_short_waits_end_between_its_partitions() {
        let mut history = WaitHistory::default();
        for (began, ended) in [(0, 900), (920, 1000), (0, 1100)] {
            let wait = Wait { peak: Duration::from_secs(ended - began), kind: WaitKind::Backlog };
            history.came_back(wait, At(1000 * began.cast_signed()), At(1000 * ended.cast_signed()));
        }
        assert_eq!(history.usual(), None);
    }
}
