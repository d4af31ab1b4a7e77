//! Whether records still arrive in a topic. A group whose producers have died has no lag, and looks fine.

use std::time::Duration;

use crate::model::{At, Name};

/// The shortest time without new records after which a topic's producers count as stopped. Producers that write in
/// batches pause for less.
const MIN_IDLE_TIME_FOR_PRODUCER_STOP: Duration = Duration::from_secs(60);
/// Producers count as stopped only after this multiple of their longest pause of the last day. So a topic that is
/// written every ten minutes never counts as stopped.
const PRODUCER_STOP_TO_LONGEST_PAUSE_RATIO: u32 = 2;
/// How long the longest pause of a topic's producers is remembered.
const LONGEST_PRODUCER_PAUSE_RETENTION: Duration = Duration::from_hours(24);
/// Producers count as stopped only if their earlier rate would have yielded at least this many records in the meantime.
/// A shorter pause may be chance.
const MIN_MISSED_RECORDS_FOR_PRODUCER_STOP: f64 = 20.0;
/// The produce rate before producers stop is averaged over at least this time, and about twice this time at most.
const RATE_WINDOW: Duration = Duration::from_secs(300);

/// The sum of a topic's log end offsets at a time.
type LogEndSum = (At, i128);

/// The producer activity of one topic: when its log end offsets last grew, and how long its producers usually pause.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ProducerActivity {
    first_read_at: At,
    last_read_at: At,
    /// The sample at which the log ends were last seen to grow.
    last_growth: LogEndSum,
    /// Two earlier samples of the summed log end offsets, from which the produce rate is computed.
    rate_samples: [LogEndSum; 2],
    /// The length of the producers' longest recent pause, and when that pause ended.
    longest_pause: (Duration, At),
}

/// A period without new records that is unusually long for a topic.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct ProducerStop {
    pub topic: Name,
    pub since: At,
    pub duration: Duration,
    /// The topic's produce rate before its producers stopped, in records per second.
    pub produce_rate_before_stop: f64,
}

impl ProducerActivity {
    pub(crate) fn new(first: LogEndSum) -> Self {
        let (at, rate_samples) = (first.0, [first; 2]);
        Self {
            first_read_at: at,
            last_read_at: at,
            last_growth: first,
            rate_samples,
            longest_pause: (Duration::ZERO, at),
        }
    }

    pub(crate) fn first_read_at(&self) -> At {
        self.first_read_at
    }

    pub(crate) fn last_read_at(&self) -> At {
        self.last_read_at
    }

    /// Whether lagtop has seen a record arrive in the topic. If not, its producers may have stopped before lagtop
    /// started.
    pub(crate) fn has_seen_new_records(&self) -> bool {
        self.last_growth.0 > self.first_read_at
    }

    /// The sum of the topic's log end offsets.
    pub(crate) fn log_end_offset_sum(&self) -> i128 {
        self.last_growth.1
    }

    /// The samples of the topic's log ends that are still kept, oldest first.
    pub(crate) fn samples(&self) -> [LogEndSum; 4] {
        [self.rate_samples[0], self.rate_samples[1], self.last_growth, (self.last_read_at, self.last_growth.1)]
    }

    pub(crate) fn observe(&mut self, (at, records): LogEndSum) {
        if at <= self.last_read_at {
            return;
        }
        if records < self.last_growth.1 {
            // Another log has taken the name.
            *self = Self::new((at, records));
        } else if records > self.last_growth.1 {
            if self.last_growth.1 == 0 {
                // The time before a topic's first record is no pause of its producers, and no part of their rate.
                *self = Self { first_read_at: self.first_read_at, ..Self::new((self.last_read_at, 0)) };
            }
            let (longest, ended) = self.longest_pause;
            if self.time_without_new_records() >= longest || at.since(ended) > LONGEST_PRODUCER_PAUSE_RETENTION {
                self.longest_pause = (self.time_without_new_records(), at);
            }
            self.last_growth = (at, records);
            if at.since(self.rate_samples[1].0) >= RATE_WINDOW {
                self.rate_samples = [self.rate_samples[1], self.last_growth];
            }
        }
        self.last_read_at = at;
    }

    /// How long no record has arrived. Time in which the log ends could not be read does not count.
    pub(crate) fn time_without_new_records(&self) -> Duration {
        self.last_read_at.since(self.last_growth.0)
    }

    /// The ongoing stop of the topic's producers; `None` if records arrive, or the pause is usual for the topic.
    pub(crate) fn current_producer_stop(&self, topic: &Name) -> Option<ProducerStop> {
        let (lasting, (since, records), (from, earlier)) =
            (self.time_without_new_records(), self.last_growth, self.rate_samples[0]);
        if lasting < MIN_IDLE_TIME_FOR_PRODUCER_STOP.max(PRODUCER_STOP_TO_LONGEST_PAUSE_RATIO * self.longest_pause.0)
            || since.since(from) < MIN_IDLE_TIME_FOR_PRODUCER_STOP
        {
            return None;
        }
        let before = (records - earlier) as f64 / since.since(from).as_secs_f64();
        (before * lasting.as_secs_f64() >= MIN_MISSED_RECORDS_FOR_PRODUCER_STOP).then(|| ProducerStop {
            topic: topic.clone(),
            since,
            duration: lasting,
            produce_rate_before_stop: before,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The stop after two hours in which so many records arrive in each second.
    fn stop(input: impl Fn(i64) -> i128) -> Option<(u64, u64)> {
        let (mut inflow, mut records) = (ProducerActivity::new((At(0), 0)), 0);
        for second in 1..=7200 {
            records += input(second);
            inflow.observe((At(1000 * second), records));
        }
        inflow
            .current_producer_stop(&Name::new("t"))
            .map(|stop| (stop.duration.as_secs(), stop.produce_rate_before_stop as u64))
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
        let mut inflow = ProducerActivity::new((At(0), 0));
        inflow.observe((At(100_000), 500));
        assert_eq!(inflow.time_without_new_records(), Duration::ZERO);
        inflow.observe((At(900_000), 900));
        assert_eq!((inflow.time_without_new_records(), inflow.longest_pause.0), (Duration::ZERO, Duration::ZERO));
    }
}
