//! Deadlines that follow the measured round trip, and the pauses between connection attempts.

use std::time::Duration;

use tokio::time::Instant;

/// What a broker gets for its own work, beside the time on the network.
pub(in crate::kafka) const BASE_TIMEOUT: Duration = Duration::from_secs(3);
/// The default `request.timeout.ms` of Java clients.
const MAX_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a slow response keeps the timeout raised.
const SLOWNESS_MEMORY: Duration = Duration::from_secs(60);

/// How fast one broker answers.
#[derive(Debug, Default)]
pub(super) struct Latency {
    round_trip: Option<Duration>,
    /// The longest recent wait, and when it ended.
    slowest: Option<(Duration, Instant)>,
}

impl Latency {
    pub(super) fn round_trip(&self) -> Duration {
        self.round_trip.unwrap_or_default()
    }

    /// Takes the response time of a request that had none ahead of it. That includes the broker's work, so the
    /// estimate falls at once and rises slowly.
    pub(super) fn record_round_trip(&mut self, sample: Duration) {
        self.round_trip = Some(self.round_trip.map_or(sample, |known| sample.min((known * 7 + sample) / 8)));
    }

    /// Takes a time for which the broker was silent, whether it then answered or timed out.
    pub(super) fn record_wait(&mut self, wait: Duration) {
        if wait >= self.slowest() {
            self.slowest = Some((wait, Instant::now()));
        }
    }

    fn slowest(&self) -> Duration {
        self.slowest.filter(|(_, at)| at.elapsed() < SLOWNESS_MEMORY).map_or(Duration::ZERO, |(wait, _)| wait)
    }

    /// It doubles with each timeout, so that an overloaded broker is read late rather than never.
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
        for seconds in [5, 10, 20, 30, 30] {
            assert_eq!(latency.timeout(), Duration::from_secs(seconds));
            latency.record_wait(latency.timeout());
        }
        tokio::time::advance(SLOWNESS_MEMORY).await;
        assert_eq!(latency.timeout(), Duration::from_secs(5));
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
