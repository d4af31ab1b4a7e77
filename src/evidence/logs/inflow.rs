//! Whether records still arrive in a topic. A group whose producers have died has no lag, and looks fine.

use std::time::Duration;

use crate::model::{At, Name};

/// Producers that write in batches pause for less.
const SHORTEST_STOP: Duration = Duration::from_secs(60);
/// A stop is this many times as long as the longest pause of the last day, so that a topic which is written every ten
/// minutes has none.
const LONGER_THAN_USUAL: u32 = 2;
const PAUSES_COUNT_FOR: Duration = Duration::from_secs(24 * 3600);
/// With fewer records missing, the silence may be chance.
const LEAST_MISSING: f64 = 20.0;
/// The input before a stop is the mean over one to two of these times.
const RATE_WINDOW: Duration = Duration::from_secs(300);

/// The sum of a topic's log end offsets at a time.
type Sample = (At, i128);

#[derive(Debug, Clone, Copy)]
pub(crate) struct Inflow {
    first_read: At,
    last_read: At,
    /// The first sample that had all records so far.
    last_growth: Sample,
    /// Two earlier samples, for the rate.
    checkpoints: [Sample; 2],
    /// With the time at which it ended.
    longest_pause: (Duration, At),
}

/// A time without input that is unusual for a topic.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct InputStop {
    pub topic: Name,
    pub since: At,
    pub lasting: Duration,
    /// Records per second.
    pub before: f64,
}

impl Inflow {
    pub(crate) fn new(first: Sample) -> Self {
        let (at, checkpoints) = (first.0, [first; 2]);
        Self { first_read: at, last_read: at, last_growth: first, checkpoints, longest_pause: (Duration::ZERO, at) }
    }

    pub(crate) fn first_read(&self) -> At {
        self.first_read
    }

    pub(crate) fn last_read(&self) -> At {
        self.last_read
    }

    /// Whether a record is known to have arrived. If not, the silence may be longer than it seems.
    pub(crate) fn has_grown(&self) -> bool {
        self.last_growth.0 > self.first_read
    }

    /// The sum of its log end offsets.
    pub(crate) fn records(&self) -> i128 {
        self.last_growth.1
    }

    /// The samples that it has kept, oldest first.
    pub(crate) fn samples(&self) -> [Sample; 4] {
        [self.checkpoints[0], self.checkpoints[1], self.last_growth, (self.last_read, self.last_growth.1)]
    }

    pub(crate) fn observe(&mut self, (at, records): Sample) {
        if at <= self.last_read {
            return;
        }
        if records < self.last_growth.1 {
            // Another log has taken the name.
            *self = Self::new((at, records));
        } else if records > self.last_growth.1 {
            if self.last_growth.1 == 0 {
                // The time before a topic's first record is no pause of its producers, and no part of their rate.
                *self = Self { first_read: self.first_read, ..Self::new((self.last_read, 0)) };
            }
            let (longest, ended) = self.longest_pause;
            if self.silence() >= longest || at.since(ended) > PAUSES_COUNT_FOR {
                self.longest_pause = (self.silence(), at);
            }
            self.last_growth = (at, records);
            if at.since(self.checkpoints[1].0) >= RATE_WINDOW {
                self.checkpoints = [self.checkpoints[1], self.last_growth];
            }
        }
        self.last_read = at;
    }

    /// For how long nothing is known to have arrived. A time in which the log ends could not be read is no silence.
    pub(crate) fn silence(&self) -> Duration {
        self.last_read.since(self.last_growth.0)
    }

    pub(crate) fn stop(&self, topic: &Name) -> Option<InputStop> {
        let (lasting, (since, records), (from, earlier)) = (self.silence(), self.last_growth, self.checkpoints[0]);
        if lasting < SHORTEST_STOP.max(LONGER_THAN_USUAL * self.longest_pause.0) || since.since(from) < SHORTEST_STOP {
            return None;
        }
        let before = (records - earlier) as f64 / since.since(from).as_secs_f64();
        (before * lasting.as_secs_f64() >= LEAST_MISSING).then(|| InputStop {
            topic: topic.clone(),
            since,
            lasting,
            before,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The stop after two hours in which so many records arrive in each second.
    fn stop(input: impl Fn(i64) -> i128) -> Option<(u64, u64)> {
        let (mut inflow, mut records) = (Inflow::new((At(0), 0)), 0);
        for second in 1..=7200 {
            records += input(second);
            inflow.observe((At(1000 * second), records));
        }
        inflow.stop(&Name::new("t")).map(|stop| (stop.lasting.as_secs(), stop.before as u64))
    }

    #[test]
    fn input_has_stopped_once_a_minute_of_it_is_missing() {
        let until = |end: i64| stop(|second| if second <= end { 2000 } else { 0 });
        assert_eq!([6120, 7170, 7200].map(until), [Some((1080, 2000)), None, None]);
    }

    #[test]
    fn usual_pauses_and_rare_records_are_no_stop() {
        let batches = |end: i64| stop(|second| if second % 600 == 1 && second <= end { 60_000 } else { 0 });
        assert_eq!([7200, 5000].map(batches), [None, Some((2399, 100))]);
        assert_eq!(stop(|second| i128::from(second % 50 == 0 && second <= 7000)), None);
        assert_eq!(stop(|_| 0), None);
    }

    #[test]
    fn a_time_without_answers_is_no_silence() {
        let mut inflow = Inflow::new((At(0), 0));
        inflow.observe((At(100_000), 500));
        assert_eq!(inflow.silence(), Duration::ZERO);
        inflow.observe((At(900_000), 900));
        assert_eq!((inflow.silence(), inflow.longest_pause.0), (Duration::ZERO, Duration::ZERO));
    }
}
