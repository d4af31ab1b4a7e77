//! [`Resolver`]: the step before each of librdkafka's name lookups. It applies the broker map, paces reconnects, and holds
//! them back while the [`Admission`] forbids them.
//!
//! While all brokers are down, librdkafka bootstraps again and again, and forgets its backoff each time. A longer
//! `reconnect.backoff.ms` would slow that down, but it also delays the first fetch of a healthy client.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::{Duration, Instant};

use crate::input::kafka::connecting::address::{Address, BrokerMap};
use crate::input::kafka::connecting::admission::{Admission, Seat};
use crate::input::kafka::connecting::client_errors::{ClientErrors, address_in};
use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::connecting::obstacle::{ConnectionFailure, blames_connection_rate, spares_credentials};
use crate::input::kafka::connecting::properties::Properties;
use crate::input::kafka::error::code::AUTHENTICATION;
use crate::input::kafka::lock;

/// A healthy client looks an address up as bootstrap server, as broker and as coordinator.
const BURST: u32 = 5;
/// The time between two lookups of an address after the burst.
const INTERVAL: Duration = Duration::from_secs(3);
/// How often a refused login is reported again during its pause, so that it stays the cause of what cannot be read.
const REMINDER_INTERVAL: Duration = Duration::from_secs(30);
const CLOSE_CHECK_INTERVAL: Duration = Duration::from_millis(50);

/// What a client is for. One that only fetches records gives way at a broker's limit on connections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Work {
    Polls,
    Fetches,
}

#[derive(Default)]
pub(super) struct Resolver {
    map: BrokerMap,
    /// A token bucket for each address, kept as the time at which it is full again.
    full_at: Mutex<BTreeMap<Address, Instant>>,
    client: OnceLock<Weak<dyn Send + Sync>>,
    admission: Arc<Admission>,
    errors: ClientErrors,
    /// The addresses that the client has dialled, and where nothing has failed since. `None` for [`Work::Polls`].
    seats: Option<Mutex<BTreeMap<Address, Seat>>>,
}

impl Resolver {
    pub(super) fn new(properties: Properties<'_>, errors: ClientErrors, work: Work) -> Result<Self, ConnectError> {
        let (map, admission) = (properties.broker_map()?, Admission::shared(properties));
        Ok(Self { map, admission, errors, seats: (work == Work::Fetches).then(Mutex::default), ..Self::default() })
    }

    /// Names the client. Closing it joins its threads, so that must end their pauses.
    pub(super) fn attach<T: Send + Sync + 'static>(&self, client: &Arc<T>) {
        let client: Weak<T> = Arc::downgrade(client);
        let _ = self.client.set(client);
    }

    /// The address to look up, or `None` if the client is closing. Blocks the broker's thread until it may connect.
    pub(super) fn resolve<'a>(&'a self, advertised: &'a Address) -> Option<&'a Address> {
        let started = Instant::now();
        let pause = self.pause(advertised, started).mul_f64(1.0 + fastrand::f64() / 4.0);
        let mut reminded = started;
        while !self.is_closing() {
            match self.admission.paused_login() {
                Some(failure) if reminded.elapsed() >= REMINDER_INTERVAL => {
                    self.errors.push(failure.code, &failure.obstacle.cause);
                    reminded = Instant::now();
                }
                None if started.elapsed() >= pause && !self.must_give_way(advertised) => {
                    if let Some(seats) = &self.seats {
                        lock(seats).insert(advertised.clone(), self.admission.seat(advertised));
                    }
                    return Some(self.map.reachable(advertised));
                }
                _ => std::thread::sleep(CLOSE_CHECK_INTERVAL),
            }
        }
        None
    }

    /// Whether the client is being closed, which fails the lookups that wait here.
    pub(super) fn is_closing(&self) -> bool {
        self.client.get().is_some_and(|client| client.strong_count() == 0)
    }

    fn must_give_way(&self, address: &Address) -> bool {
        self.seats.is_some() && self.admission.is_full(address)
    }

    /// Takes an error of the client's connections, whose text is all that librdkafka tells.
    pub(super) fn take_failure(&self, text: &str) {
        if text.contains("SASL authentication error") && !spares_credentials(text) {
            self.admission.login_refused(&ConnectionFailure::lasting(AUTHENTICATION, text, "check the credentials"));
        }
        let Some((seats, address)) = self.seats.as_ref().zip(address_in(text).and_then(|it| it.parse().ok())) else {
            return;
        };
        if let Some(seat) = lock(seats).remove(&address) {
            seat.lose();
        }
        let is_early = ["APIVERSION_QUERY", "SSL_HANDSHAKE"].iter().any(|state| text.contains(state));
        if is_early || blames_connection_rate(text) {
            self.admission.connection_refused(&address);
        }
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
