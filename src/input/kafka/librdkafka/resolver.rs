//! [`Resolver`]: the step before each of librdkafka's name lookups. It applies the broker map and paces reconnects.
//!
//! While all brokers are down, librdkafka bootstraps again and again, and forgets its backoff each time. A longer
//! `reconnect.backoff.ms` would slow that down, but it also delays the first fetch of a healthy client.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::{Duration, Instant};

use crate::input::kafka::connecting::address::{Address, BrokerMap};
use crate::input::kafka::lock;

/// A healthy client looks an address up as bootstrap server, as broker and as coordinator.
const BURST: u32 = 5;
/// The time between two lookups of an address after the burst.
const INTERVAL: Duration = Duration::from_secs(3);
const CLOSE_CHECK_INTERVAL: Duration = Duration::from_millis(50);

#[derive(Default)]
pub(super) struct Resolver {
    map: BrokerMap,
    /// A token bucket for each address, kept as the time at which it is full again.
    full_at: Mutex<BTreeMap<Address, Instant>>,
    client: OnceLock<Weak<dyn Send + Sync>>,
}

impl Resolver {
    pub(super) fn new(map: BrokerMap) -> Self {
        Self { map, ..Self::default() }
    }

    /// Names the client. Closing it joins its threads, so that must end their pauses.
    pub(super) fn attach<T: Send + Sync + 'static>(&self, client: &Arc<T>) {
        let client: Weak<T> = Arc::downgrade(client);
        let _ = self.client.set(client);
    }

    /// The address to look up. Blocks the broker's thread if it asks too often.
    pub(super) fn resolve<'a>(&'a self, advertised: &'a Address) -> &'a Address {
        let started = Instant::now();
        let pause = self.pause(advertised, started).mul_f64(1.0 + fastrand::f64() / 4.0);
        while started.elapsed() < pause && self.client.get().is_some_and(|client| client.strong_count() > 0) {
            std::thread::sleep(CLOSE_CHECK_INTERVAL);
        }
        self.map.reachable(advertised)
    }

    fn pause(&self, address: &Address, now: Instant) -> Duration {
        let mut buckets = lock(&self.full_at);
        buckets.retain(|_, full_at| *full_at > now);
        let full_at = buckets.entry(address.clone()).or_insert(now);
        *full_at = (*full_at + INTERVAL).min(now + INTERVAL * (BURST + 1));
        full_at.saturating_duration_since(now + INTERVAL * BURST)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_address_is_paced_after_a_burst() {
        let (resolver, start) = (Resolver::default(), Instant::now());
        let pause =
            |host, second| resolver.pause(&Address::new(host, 1), start + Duration::from_secs(second)).as_secs();
        assert_eq!([0, 0, 0, 0, 0, 0, 3, 7].map(|second| pause("a", second)), [0, 0, 0, 0, 0, 3, 3, 2]);
        assert_eq!((pause("b", 7), pause("a", 60)), (0, 0));
    }
}
