//! Notices a collector that runs but sends nothing: it is stopped or hangs, or the connection to its machine is dead.

use std::time::Duration;

use tokio::time::{Instant, sleep_until};

use crate::model::frame::{Frame, Order};

/// How long a poll may take. It waits only briefly for each call, whatever the brokers do.
pub(super) const POLL_TIMEOUT: Duration = Duration::from_secs(30);
/// The same for the first poll, which connects and logs in.
const FIRST_POLL_TIMEOUT: Duration = Duration::from_secs(90);
/// Silence is counted in these steps, so that a time in which this process was stopped, too, counts only as one.
const STEP: Duration = Duration::from_secs(5);

/// Watches one collector.
#[derive(Debug)]
pub(super) struct Watchdog {
    interval: Duration,
    has_polled: bool,
    /// Whether a poll is under way that no interval brings: the first, or one that was ordered.
    awaits_poll: bool,
    silence: Duration,
    next_step: Instant,
}

impl Watchdog {
    pub(super) fn new(interval: Duration) -> Self {
        let next_step = Instant::now() + STEP;
        Self { interval, has_polled: false, awaits_poll: true, silence: Duration::ZERO, next_step }
    }

    /// Notes that the collector has sent something.
    pub(super) fn reset(&mut self) {
        (self.silence, self.next_step) = (Duration::ZERO, Instant::now() + STEP);
    }

    pub(super) fn observe_frame(&mut self, frame: &Frame) {
        // A collector starts over for another selection.
        if matches!(frame, Frame::Hello(_)) {
            *self = Self::new(self.interval);
        }
        if matches!(frame, Frame::Full(snapshot) | Frame::Partial(snapshot) if snapshot.body.progress.is_some()) {
            (self.has_polled, self.awaits_poll) = (true, false);
        }
    }

    pub(super) fn observe_order(&mut self, order: &Order) {
        let starts_poll = match order {
            Order::Interval(millis) => {
                self.interval = Duration::from_millis(*millis);
                *millis > 0
            }
            Order::PollNow => true,
            Order::Settings(_) | Order::OnScreen(_) | Order::Sample(_) | Order::Stop => false,
        };
        if starts_poll && !std::mem::replace(&mut self.awaits_poll, true) {
            self.reset();
        }
    }

    /// How long the collector may be silent, or `None` if it has no reason to send anything.
    fn limit(&self) -> Option<Duration> {
        match self {
            Self { has_polled: false, .. } => Some(FIRST_POLL_TIMEOUT),
            Self { awaits_poll: true, .. } => Some(POLL_TIMEOUT),
            _ => (!self.interval.is_zero()).then(|| self.interval.saturating_add(POLL_TIMEOUT)),
        }
    }

    /// Waits until the collector has been silent for too long, and returns for how long. This is cancel safe.
    pub(super) async fn expired(&mut self) -> Duration {
        let Some(limit) = self.limit() else { return std::future::pending().await };
        while self.silence < limit {
            sleep_until(self.next_step).await;
            (self.silence, self.next_step) = (self.silence + STEP, Instant::now() + STEP);
        }
        self.silence
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::{advance, timeout};

    use super::*;
    use crate::model::frame::Stamped;
    use crate::model::{At, Progress, Snapshot};

    fn after_a_poll(interval: u64) -> Watchdog {
        let mut watchdog = Watchdog::new(Duration::from_secs(interval));
        let body = Snapshot { progress: Some(Progress::default()), ..Snapshot::default() };
        watchdog.observe_frame(&Frame::Partial(Stamped { at: At(0), body }));
        watchdog
    }

    /// After how many seconds it expires, if that is within `limit` seconds.
    async fn expiry(watchdog: &mut Watchdog, limit: u64) -> Option<u64> {
        let began = Instant::now();
        timeout(Duration::from_secs(limit), watchdog.expired()).await.ok().map(|_| began.elapsed().as_secs())
    }

    #[tokio::test(start_paused = true)]
    async fn silence_is_a_fault_only_while_a_poll_is_due() {
        assert_eq!(expiry(&mut after_a_poll(2), 3600).await, Some(35));
        assert_eq!(expiry(&mut after_a_poll(600), 3600).await, Some(630));
        for interval in [0, 600] {
            let mut watchdog = after_a_poll(interval);
            assert_eq!(expiry(&mut watchdog, 500).await, None);
            watchdog.observe_order(&Order::PollNow);
            assert_eq!(expiry(&mut watchdog, 20).await, None);
            watchdog.observe_order(&Order::PollNow);
            assert_eq!(expiry(&mut watchdog, 3600).await, Some(10), "another order buys no time");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_pause_of_both_processes_is_no_silence() {
        let mut watchdog = after_a_poll(2);
        advance(Duration::from_secs(3600)).await;
        assert_eq!(expiry(&mut watchdog, 3600).await, Some(30));
    }
}
