//! Deadlines that follow the measured round trip, and the pauses between connection attempts.

use std::time::Duration;

use tokio::time::Instant;

use crate::input::kafka::SLOW_ANSWER;

/// What a broker gets for its own work, beside the time on the network.
pub(in crate::input::kafka) const BASE_TIMEOUT: Duration = Duration::from_secs(3);
/// The same on a connection that works. Closing it fails all its requests, and does not make a busy broker faster.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(12);
/// The default `request.timeout.ms` of Java clients.
const MAX_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a slow response keeps the timeout raised.
const SLOWNESS_MEMORY: Duration = Duration::from_secs(60);
/// A broker is slow if it stays silent for longer than this even once.
const SLOW: Duration = Duration::from_secs(1);
/// Shorter throttles delay nothing that a user would notice.
const MIN_THROTTLE: Duration = Duration::from_millis(100);
/// How long a throttle counts as current after it has ended.
const THROTTLE_MEMORY: Duration = Duration::from_secs(10);

/// How fast one broker answers.
#[derive(Debug, Clone, Default)]
pub(super) struct Latency {
    round_trip: Option<Duration>,
    /// The mean of the recent response times, with the broker's work.
    answer_time: Option<Duration>,
    /// When that mean was last above [`SLOW_ANSWER`].
    was_slow_at: Option<Instant>,
    /// The longest recent wait, and when it ended.
    slowest: Option<(Duration, Instant)>,
    /// Since when the broker owes an answer, not counting a throttle.
    pub silent_since: Option<Instant>,
    /// When it last sent anything.
    pub answered_at: Option<Instant>,
    /// The last throttle, and when it ends.
    throttle: Option<(Duration, Instant)>,
}

impl Latency {
    /// What the next connection to the same broker begins with.
    pub(super) fn inherited(&self) -> Self {
        Self { silent_since: None, answered_at: None, ..self.clone() }
    }

    pub(super) fn round_trip(&self) -> Duration {
        self.round_trip.unwrap_or_default()
    }

    pub(super) fn answer_time(&self) -> Option<Duration> {
        self.answer_time
    }

    /// Takes the response time of a request that had none ahead of it. That includes the broker's work, so the
    /// round trip falls at once and rises slowly, and not at all with a slow answer.
    pub(super) fn record_round_trip(&mut self, sample: Duration) {
        let next = |known| sample.min(if sample > SLOW { known } else { (known * 7 + sample) / 8 });
        self.round_trip = Some(self.round_trip.map_or(sample, next));
        self.answer_time = Some(self.answer_time.map_or(sample, |known| (known * 3 + sample) / 4));
        if self.answer_time > Some(SLOW_ANSWER) {
            self.was_slow_at = Some(Instant::now());
        }
    }

    /// Takes a time for which the broker was silent, whether it then answered or timed out.
    pub(super) fn record_wait(&mut self, wait: Duration) {
        // A wait that the timeout only just allows must keep it raised.
        if wait * 2 >= self.slowest() {
            self.slowest = Some((wait, Instant::now()));
        }
    }

    fn slowest(&self) -> Duration {
        self.slowest.filter(|(_, at)| at.elapsed() < SLOWNESS_MEMORY).map_or(Duration::ZERO, |(wait, _)| wait)
    }

    /// Whether the broker has kept requests waiting lately, or does so now. The memory saves a broker near the threshold
    /// from a new login every few seconds.
    pub(super) fn is_slow(&self) -> bool {
        self.was_slow_at.is_some_and(|at| at.elapsed() < SLOWNESS_MEMORY)
            || self.slowest() > SLOW
            || self.silent_since.is_some_and(|since| since.elapsed() > SLOW)
    }

    pub(super) fn record_throttle(&mut self, pause: Duration) {
        if pause >= MIN_THROTTLE {
            self.throttle = Some((pause, Instant::now() + pause));
        }
    }

    /// For how long the broker has lately held requests back.
    pub(super) fn throttle(&self) -> Option<Duration> {
        self.throttle.filter(|(_, end)| end.elapsed() < THROTTLE_MEMORY).map(|(pause, _)| pause)
    }

    /// How long an open connection may stay silent.
    pub(super) fn answer_timeout(&self) -> Duration {
        self.timeout().max(ANSWER_TIMEOUT)
    }

    /// The time for each step of opening a connection. It doubles with each timeout, so that an overloaded broker is read late rather than never.
    pub(super) fn timeout(&self) -> Duration {
        (BASE_TIMEOUT + self.round_trip() * 4).max(self.slowest() * 2).min(MAX_TIMEOUT)
    }
}

/// Exponential backoff with up to 25 % of jitter on top.
#[derive(Debug, Clone, Copy)]
pub(super) struct Backoff {
    pub first: Duration,
    pub max: Duration,
}

impl Backoff {
    pub(super) const DEFAULT: Self = Self { first: Duration::from_millis(250), max: Duration::from_secs(2) };

    pub(super) fn pause(self, earlier_failures: u32) -> Duration {
        let pause = self.first.saturating_mul(2u32.saturating_pow(earlier_failures)).min(self.max);
        pause.mul_f64(1.0 + fastrand::f64() / 4.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_timeout_follows_distance_and_slowness() {
        let mut latency = Latency::default();
        latency.record_round_trip(Duration::from_secs(2));
        latency.record_round_trip(Duration::from_millis(500));
        latency.record_round_trip(Duration::from_secs(10));
        for seconds in [5, 10, 20, 30, 30] {
            assert_eq!(latency.timeout(), Duration::from_secs(seconds));
            latency.record_wait(latency.timeout());
        }
        tokio::time::advance(SLOWNESS_MEMORY).await;
        assert_eq!(latency.timeout(), Duration::from_secs(5));
    }

    #[tokio::test(start_paused = true)]
    async fn a_broker_is_slow_until_it_has_been_quick_for_a_minute() {
        let mut latency = Latency::default();
        for (millis, is_slow) in [(5, false), (250, false), (250, true), (5, true), (5, true)] {
            latency.record_round_trip(Duration::from_millis(millis));
            assert_eq!(latency.is_slow(), is_slow, "{latency:?}");
        }
        tokio::time::advance(SLOWNESS_MEMORY).await;
        assert!(!latency.is_slow());
    }

    #[test]
    fn pauses_double_up_to_the_limit_and_differ() {
        fastrand::seed(1);
        for (failures, least) in [(0, 250), (1, 500), (3, 2000), (u32::MAX, 2000)] {
            let pause = Backoff::DEFAULT.pause(failures);
            assert!((least..=least * 5 / 4).contains(&pause.as_millis()), "{pause:?}");
            assert_ne!(pause, Backoff::DEFAULT.pause(failures));
        }
    }
}
