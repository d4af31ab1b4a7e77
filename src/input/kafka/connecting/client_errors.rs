//! Recent connection errors of either client.

use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::address::{Address, server_address};
use super::connect_error;
use super::obstacle::{ConnectionFailure, Obstacle, spares_credentials};
use crate::input::kafka::error::ErrorKind;
use crate::input::kafka::error::code::TRANSPORT;
use crate::input::kafka::lock;
use crate::model::Name;

/// Errors of the background connections, newest last.
#[derive(Clone, Default)]
pub(crate) struct ClientErrors {
    told: Arc<Mutex<VecDeque<Told>>>,
    /// How many errors there were, including repeated ones.
    count: Arc<AtomicU64>,
    /// The addresses that the user gave: `HOST:PORT`.
    bootstrap: Arc<[String]>,
    /// What a closer look has found out about an error, by its text.
    found: Arc<Mutex<Option<(Name, Obstacle)>>>,
}

/// An error of a background connection.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ClientError {
    pub kind: ErrorKind,
    /// `HOST:PORT/ID: cause`.
    pub text: Name,
    /// Whether another connection to the same broker failed in the same way. It is unknown how often: librdkafka
    /// reports an error twice and then not for half a minute.
    pub again: bool,
    /// The address that a broker advertises, if the error is about one that the user did not give.
    pub advertised: Option<Advertised>,
    /// What a closer look has found out.
    pub obstacle: Option<Obstacle>,
}

/// The address of a broker from its `advertised.listeners`. The client got it from a broker that it
/// reached at another address.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Advertised {
    pub broker: i32,
    /// `HOST:PORT`.
    pub address: String,
}

impl ClientError {
    /// The `HOST:PORT` that it is about, or `None` if it is about all brokers.
    pub(crate) fn address(&self) -> Option<&str> {
        address_in(self.text.raw())
    }
}

/// The `HOST:PORT` that an error of librdkafka is about.
pub(in crate::input::kafka) fn address_in(text: &str) -> Option<&str> {
    // The connection to a coordinator has a name of its own before the address.
    let (who, _) = text.trim_start_matches("GroupCoordinator: ").split_once(": ")?;
    let who = who.rsplit_once("://").map_or(who, |(_, address)| address);
    let address = who.rsplit_once('/').map_or(who, |(address, _)| address);
    address.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok()).map(|_| address)
}

impl Advertised {
    /// Finds the address in an error's text, `HOST:PORT/ID: cause`. If only the bootstrap address of a broker is
    /// known, the text has no id.
    fn of(text: &str, bootstrap: &[String]) -> Option<Self> {
        let (who, _) = text.split_once(": ")?;
        let (address, id) = who.rsplit_once('/')?;
        // With TLS or SASL: `ssl://HOST:PORT/ID`.
        let address = address.rsplit_once("://").map_or(address, |(_, address)| address).to_lowercase();
        let broker = id.parse().ok().filter(|_| !bootstrap.contains(&address))?;
        Some(Self { broker, address })
    }
}

/// `HOST:PORT` of each bootstrap server, as librdkafka writes them.
fn addresses(servers: &str) -> Arc<[String]> {
    servers.split(',').map(|server| server_address(server).to_lowercase()).collect()
}

struct Told {
    at: Instant,
    code: i32,
    text: Name,
    times: usize,
    diagnosis: Option<Diagnosis>,
}

/// What the native client knows about a failure. For librdkafka, this is read from the error's text.
struct Diagnosis {
    address: Address,
    obstacle: Obstacle,
    advertised: Option<Advertised>,
}

/// An error's text without the parts that differ each time, as in `(after 3ms in state UP, 1 identical error(s)
/// suppressed)`. The state stays.
fn without_time(text: &str) -> String {
    let Some((told, rest)) = text.rsplit_once(" (after ") else { return text.to_owned() };
    let state = rest.split_once(" in state ").map_or("", |(_, state)| state.trim_end_matches(')'));
    let state = state.split(',').next().unwrap_or_default();
    if state.is_empty() { told.to_owned() } else { format!("{told} (in state {state})") }
}

impl ClientErrors {
    pub(in crate::input::kafka) fn of(properties: &BTreeMap<String, String>) -> Self {
        let servers = ["bootstrap.servers", "metadata.broker.list"].map(|name| properties.get(name));
        let servers = servers.into_iter().flatten().next().map(String::as_str);
        Self { bootstrap: addresses(servers.unwrap_or_default()), ..Self::default() }
    }

    /// Remembers what a closer look at an error has found out.
    pub(crate) fn explain(&self, error: &ClientError, obstacle: Obstacle) {
        *self.found.lock().unwrap_or_else(PoisonError::into_inner) = Some((error.text.clone(), obstacle));
    }

    /// How many errors there were. After an error, the client may be connected to another broker or cluster.
    pub(crate) fn count(&self) -> u64 {
        self.count.load(Ordering::Relaxed)
    }

    /// Stores an error. Returns whether it is new: librdkafka repeats "all brokers are down" many times a second.
    pub(in crate::input::kafka) fn push(&self, code: i32, text: &str) -> bool {
        let code = if spares_credentials(text) { TRANSPORT } else { code };
        self.store(code, text, None)
    }

    /// Stores a failure of the native client.
    pub(in crate::input::kafka) fn report(
        &self,
        address: &Address,
        failure: &ConnectionFailure,
        advertised: Option<Advertised>,
    ) {
        let cause = &failure.obstacle.cause;
        let diagnosis = Diagnosis { address: address.clone(), obstacle: failure.obstacle.clone(), advertised };
        if self.store(failure.code, &format!("{address}: {cause}"), Some(diagnosis)) {
            tracing::warn!("{}", Name::new(cause));
        }
    }

    /// Forgets the native client's failures at an address that works again.
    pub(in crate::input::kafka) fn resolved(&self, address: &Address) {
        lock(&self.told).retain(|told| told.diagnosis.as_ref().is_none_or(|diagnosis| diagnosis.address != *address));
    }

    fn store(&self, code: i32, text: &str, diagnosis: Option<Diagnosis>) -> bool {
        self.count.fetch_add(1, Ordering::Relaxed);
        let text = without_time(text);
        let at = Instant::now();
        let mut errors = self.told.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(last) = errors.back_mut().filter(|last| last.code == code && last.text.raw() == text) {
            last.at = at;
            last.times += 1;
            last.diagnosis = diagnosis;
            return false;
        }
        errors.push_back(Told { at, code, text: Name::from(text), times: 1, diagnosis });
        if errors.len() > 50 {
            errors.pop_front();
        }
        true
    }

    /// The newest error no older than `age`. A login or TLS failure comes before lost connections, since it causes
    /// them. "All brokers are down" comes last, since it names no cause.
    pub(crate) fn newest(&self, age: Duration) -> Option<ClientError> {
        let errors = self.told.lock().unwrap_or_else(PoisonError::into_inner);
        let recent = || errors.iter().rev().filter(|told| told.at.elapsed() <= age);
        let login = recent().find(|told| ErrorKind::of(told.code).is_login());
        let cause = || recent().find(|told| told.code != ALL_BROKERS_DOWN);
        let newest = login.or_else(cause).or_else(|| recent().next())?;
        let same = recent().filter(|told| told.code == newest.code && told.text == newest.text);
        let again = same.map(|told| told.times).sum::<usize>() > 1;
        let advertised = Advertised::of(newest.text.raw(), &self.bootstrap);
        let found = self.found.lock().unwrap_or_else(PoisonError::into_inner);
        let obstacle = found.as_ref().filter(|(text, _)| *text == newest.text).map(|(_, found)| found.clone());
        let kind = ErrorKind::of(newest.code);
        let mut error = ClientError { kind, text: newest.text.clone(), again, advertised, obstacle };
        if let Some(Diagnosis { obstacle, advertised, .. }) = &newest.diagnosis {
            (error.obstacle, error.advertised) = (Some(obstacle.clone()), advertised.clone());
        } else if error.obstacle.is_none() {
            error.obstacle = connect_error::of_login(error.text.raw(), error.address());
        }
        Some(error)
    }
}

/// `_ALL_BROKERS_DOWN`.
const ALL_BROKERS_DOWN: i32 = -187;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_that_a_broker_advertises_is_told_from_one_that_was_given() {
        let bootstrap = addresses("SSL://One.prod:9094, two, [::1]:9095");
        assert_eq!(*bootstrap, ["one.prod:9094", "two:9092", "[::1]:9095"].map(str::to_owned));
        let of = |text: &str| Advertised::of(text, &bootstrap).map(|at| (at.broker, at.address));
        assert_eq!(of("inner:9092/1: Failed to resolve 'inner:9092'"), Some((1, "inner:9092".into())));
        assert_eq!(of("ssl://inner:9094/12: Connect to ipv4#1.2.3.4:9094 failed"), Some((12, "inner:9094".into())));
        for given in ["one.prod:9094/1: Disconnected", "two:9092/bootstrap: Connect failed", "1/1 brokers are down"] {
            assert_eq!(of(given), None, "{given}");
        }
    }

    #[test]
    fn an_error_names_its_address() {
        let address = |text: &str| {
            let error = ClientError {
                kind: ErrorKind::Other,
                text: Name::new(text),
                again: false,
                advertised: None,
                obstacle: None,
            };
            error.address().map(str::to_owned)
        };
        assert_eq!(address("sasl_ssl://h:1/bootstrap: Disconnected").as_deref(), Some("h:1"));
        assert_eq!(address("[::1]:9092/3: Connect to ipv6#[::1]:9092 failed").as_deref(), Some("[::1]:9092"));
        assert_eq!(address("1/1 brokers are down"), None);
    }

    #[test]
    fn a_new_principal_is_no_refused_login() {
        let errors = ClientErrors::default();
        let text =
            "h:1/1: SASL authentication error: Cannot change principals during re-authentication from User.a: User.b";
        errors.push(-169, text);
        assert_eq!(errors.newest(Duration::from_secs(60)).unwrap().kind, ErrorKind::Disconnected);
    }

    #[test]
    fn the_newest_cause_wins_over_its_consequences() {
        let errors = ClientErrors::default();
        let newest = || errors.newest(Duration::from_secs(60)).map(|newest| newest.text.raw().to_owned());
        let text = |text: &str| Some(text.to_owned());
        assert_eq!(newest(), None);
        errors.push(ALL_BROKERS_DOWN, "1/1 brokers are down");
        assert_eq!(newest(), text("1/1 brokers are down"));
        errors.push(-195, "Connection refused");
        errors.push(ALL_BROKERS_DOWN, "1/1 brokers are down");
        assert_eq!(newest(), text("Connection refused"));
        assert!((0..100).all(|_| !errors.push(ALL_BROKERS_DOWN, "1/1 brokers are down")));
        assert_eq!(newest(), text("Connection refused"));
        let newest_again = || errors.newest(Duration::from_secs(60)).is_some_and(|newest| newest.again);
        errors.push(-195, "h:1/1: Disconnected (after 3ms in state UP)");
        assert!(!newest_again());
        errors.push(ALL_BROKERS_DOWN, "1/1 brokers are down");
        errors.push(-195, "h:1/1: Disconnected (after 25ms in state UP, 1 identical error(s) suppressed)");
        assert!(newest_again());
        errors.push(-195, "h:1/1: Disconnected (after 2ms in state SSL_HANDSHAKE)");
        assert!(!newest_again(), "another way");
        errors.push(-169, "Authentication failed");
        errors.push(-195, "Disconnected");
        assert_eq!(newest(), text("Authentication failed"));
    }
}
