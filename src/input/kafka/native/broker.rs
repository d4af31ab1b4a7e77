//! [`Broker`]: the pool of connections to one address. A broker serves the requests of a connection one by one, so five
//! requests to a busy broker take five times its delay.
//!
//! A quick broker gets one connection, and a second one while lagtop searches. A slow one gets up to [`MAX_CONNECTIONS`],
//! which open one at a time. Any connection can carry any request, so the pool works at every size. Every second one is
//! kept for the polls.

use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::Instant;

use super::link::{Context, Ended, Link};
use super::pipeline::Connection;
use super::timing::Latency;
use crate::input::kafka::connecting::address::Address;
use crate::input::kafka::connecting::client_errors::Advertised;
use crate::input::kafka::connecting::obstacle::ConnectionFailure as Failure;
use crate::input::kafka::error::CallError;
use crate::input::kafka::lock;

/// Four are enough for the requests that a poll sends together. A search occupies one of the broker's threads, of which it
/// has eight by default.
const MAX_CONNECTIONS: usize = 8;
/// For how long the connection for searches stays open after the last one.
const SEARCH_MEMORY: Duration = Duration::from_secs(60);
/// A connection that lasted this long resets the backoff.
const STABLE_AFTER: Duration = Duration::from_secs(2);
/// The other address may waste one attempt while the connections that give way still close.
const BACKOFFS_TO_GIVE_WAY: u32 = 3;
/// By this time, all clients have noticed that a broker which refuses connections is going down.
const OUTAGE_SHOWS_WITHIN: Duration = Duration::from_secs(1);

/// What a request is for, which decides the connections that it prefers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// What a lag is made of: metadata, groups, commits, and the offsets of their logs.
    Lag,
    /// What only adds to the figures. It stays on one connection, so that it never holds up all others.
    Background,
    /// Lookups by timestamp, which may read from disk or object storage.
    Search,
}

/// Its connections close when this is dropped.
pub(super) struct Broker {
    address: Address,
    context: Arc<Context>,
    state: Mutex<State>,
    /// Announces that an attempt to connect has ended.
    attempts: watch::Sender<()>,
    /// Held by the search that shares the polls' only connection.
    search_turn: Arc<tokio::sync::Mutex<()>>,
}

#[derive(Default)]
struct State {
    /// Oldest first.
    open: Vec<Open>,
    /// How many connections are being opened, and whether the broker has yet to accept the newest.
    opening: usize,
    is_dialing: bool,
    /// What the last attempt or connection measured. The next one begins with it.
    latency: Latency,
    /// The size of the pool during the pause after a refusal.
    reduced_size: Option<usize>,
    searched_at: Option<Instant>,
    /// Whether the address has ever worked. If so, a failure is an outage and not a wrong address.
    was_reached: bool,
    /// The failures in a row that left the pool empty, and the pause after the last.
    failures: u32,
    backoff: Option<(Instant, CallError)>,
    /// Whether the last of them was a connection that the broker sent away.
    has_hung_up: bool,
}

struct Open {
    connection: Connection,
    latency: Arc<Mutex<Latency>>,
}

impl State {
    /// The connections whose speed is that of the broker. A search is slow by itself, and more of them would not help.
    fn of_polls(&self) -> impl Iterator<Item = &Open> {
        self.open.iter().step_by(2)
    }

    fn of_searches(&self) -> impl Iterator<Item = &Open> {
        self.open.iter().skip(1).step_by(2)
    }

    fn is_slow(&self) -> bool {
        self.latency.is_slow() || self.of_polls().any(|open| lock(&open.latency).is_slow())
    }

    fn wanted_size(&self) -> usize {
        let is_searching = self.searched_at.is_some_and(|at| at.elapsed() < SEARCH_MEMORY);
        if self.is_slow() { MAX_CONNECTIONS } else { 1 + usize::from(is_searching) }
    }

    fn backoff(&self) -> Option<&CallError> {
        self.backoff.as_ref().filter(|(end, _)| Instant::now() < *end).map(|(_, error)| error)
    }
}

impl Broker {
    pub(super) fn new(address: Address, context: Arc<Context>) -> Self {
        let (state, attempts, search_turn) = Default::default();
        Self { address, context, state, attempts, search_turn }
    }

    pub(super) fn is_connected(&self) -> bool {
        lock(&self.state).open.iter().any(|open| open.connection.is_open())
    }

    /// The connections for a request, after opening the first if there is none. During a backoff it fails at once, with
    /// the last error.
    pub(super) async fn connection(self: &Arc<Self>, purpose: Purpose) -> Result<Connection, CallError> {
        let mut attempts = self.attempts.subscribe();
        loop {
            {
                let mut state = lock(&self.state);
                if purpose == Purpose::Search {
                    state.searched_at = Some(Instant::now());
                }
                self.resize(&mut state);
                if let Some(connection) = self.choose(&state, purpose) {
                    return Ok(connection);
                }
                if let Some(error) = state.backoff().filter(|_| state.open.is_empty()) {
                    return Err(error.clone());
                }
            }
            // The sender lives as long as `self`.
            let _ = attempts.changed().await;
            let state = lock(&self.state);
            if let Some((_, error)) = state.backoff.as_ref().filter(|_| state.open.is_empty()) {
                return Err(error.clone());
            }
        }
    }

    /// `None` if the request has to wait for a connection that is being opened.
    fn choose(&self, state: &State, purpose: Purpose) -> Option<Connection> {
        let first = state.open.first()?.connection.clone();
        let connection = |open: &Open| open.connection.clone();
        match (purpose, state.open.get(1)) {
            (Purpose::Background, _) => Some(first),
            (Purpose::Lag, _) if !state.is_slow() => Some(first),
            (Purpose::Lag, _) => {
                let idle = state.of_searches().filter(|open| open.connection.is_idle());
                Some(first.with_extras(state.of_polls().skip(1).chain(idle).map(connection)))
            }
            (Purpose::Search, Some(second)) => {
                Some(connection(second).with_extras(state.of_searches().skip(1).map(connection)))
            }
            (Purpose::Search, None) if state.opening > 0 => None,
            // A poll then waits for one search at most.
            (Purpose::Search, None) => Some(first.in_turns(Arc::clone(&self.search_turn))),
        }
    }

    /// Closes the connections that are not wanted, once their calls have ended, or begins to open one more.
    fn resize(self: &Arc<Self>, state: &mut State) {
        let admission = &self.context.admission;
        state.open.retain(|open| open.connection.is_open());
        let is_full = admission.is_full(&self.address);
        // One place is left to the other clients on this host, which share its limit.
        state.reduced_size = is_full.then(|| state.reduced_size.unwrap_or(state.open.len().saturating_sub(1).max(1)));
        let size = state.wanted_size().min(state.reduced_size.unwrap_or(MAX_CONNECTIONS));
        state.open.truncate(size);
        let may_open = match state.open.len() + state.opening {
            0 => state.backoff().is_none(),
            count => count < size && !is_full && state.backoff().is_none() && admission.paused_login().is_none(),
        };
        if may_open && !state.is_dialing {
            let link = Link {
                address: self.address.clone(),
                context: Arc::clone(&self.context),
                latency: Arc::new(Mutex::new(state.latency.inherited())),
                is_only: state.open.len() + state.opening == 0,
                was_reached: state.was_reached,
            };
            (state.opening, state.is_dialing) = (state.opening + 1, true);
            // A task of its own, so that a slow login goes on when its first caller gives up.
            tokio::spawn(Self::serve(Arc::downgrade(self), link));
        }
    }

    /// Opens a connection, adds it to the pool, and runs it to its end.
    async fn serve(broker: Weak<Self>, link: Link) {
        let update = |change: &mut dyn FnMut(&Arc<Self>, &mut State)| {
            if let Some(broker) = broker.upgrade() {
                change(&broker, &mut lock(&broker.state));
                broker.attempts.send_replace(());
            }
        };
        let give_up = |failure: &Failure, was_dialing: bool| {
            update(&mut |broker, state| {
                (state.opening, state.is_dialing) = (state.opening - 1, state.is_dialing && !was_dialing);
                broker.attempt_failed(state, &link, failure);
            });
        };
        let greeted = match link.dial().await {
            Ok(greeted) => greeted,
            Err(failure) => return give_up(&failure, true),
        };
        let seat = link.context.admission.seat(&link.address);
        // The first answer shows whether the broker is slow, so the next connection can open while this one logs in.
        update(&mut |broker, state| {
            (state.is_dialing, state.backoff) = (false, None);
            if link.is_only {
                state.latency = lock(&link.latency).inherited();
            }
            broker.resize(state);
        });
        let (session, connection) = match link.prepare(greeted).await {
            Ok(ready) => ready,
            Err(failure) => {
                seat.lose();
                return give_up(&failure, false);
            }
        };
        let (mut open, opened_at) = (Some(Open { connection, latency: Arc::clone(&link.latency) }), Instant::now());
        link.context.errors.resolved(&link.address);
        update(&mut |_, state| {
            (state.opening, state.was_reached, state.backoff) = (state.opening - 1, true, None);
            state.open.extend(open.take());
        });
        drop(open);
        let Some(Ended { pipeline, failure, peer }) = link.run(session).await else { return };
        seat.lose();
        let is_stable = opened_at.elapsed() >= STABLE_AFTER;
        let mut error = CallError::local(failure.code, &failure.obstacle.cause);
        // Brokers and load balancers close idle connections.
        let is_harmless = is_stable && pipeline.is_idle();
        update(&mut |broker, state| {
            state.open.retain(|open| !Arc::ptr_eq(&open.latency, &link.latency));
            if is_stable {
                state.failures = 0;
            }
            if !is_harmless && state.open.is_empty() {
                error = broker.back_off(state, &link, &failure);
            } else if !is_stable {
                // Some proxies accept a connection beyond their limit, and close it later.
                broker.context.admission.connection_refused(&broker.address);
            }
        });
        tracing::debug!("{}", failure.obstacle.cause);
        if !is_harmless {
            link.context.dialer.demote(peer);
        }
        pipeline.fail(&error);
    }

    fn attempt_failed(&self, state: &mut State, link: &Link, failure: &Failure) {
        let has_others = !state.open.is_empty() || state.opening > 0;
        // Without a connection of its own, the pool may have lost its place to the reader of the coordinator log.
        let may_be_limit = has_others || failure.is_hang_up;
        if may_be_limit && self.context.admission.paused_login().is_none() {
            self.context.admission.connection_refused(&self.address);
        }
        if state.open.is_empty() && (link.is_only || state.opening == 0) {
            self.back_off(state, link, failure);
        } else {
            tracing::debug!("no further connection: {}", failure.obstacle.cause);
        }
    }

    /// Reports the failure that left the pool empty, and starts the pause before the next attempt. Returns the error for
    /// the callers.
    fn back_off(&self, state: &mut State, link: &Link, failure: &Failure) -> CallError {
        let unproven = link.unproven_broker().filter(|_| !state.was_reached);
        let advertised = unproven.map(|broker| Advertised { broker, address: self.address.to_string() });
        let (cause, remedy) = (&failure.obstacle.cause, &failure.obstacle.remedy);
        // While other brokers answer, this text is all that the user sees.
        let text = if advertised.is_some() { format!("{cause}; {remedy}") } else { cause.clone() };
        let error = CallError::local(failure.code, text);
        self.context.errors.report(&self.address, failure, advertised);
        let pause = self.context.backoff.pause(if failure.obstacle.lasting { u32::MAX } else { state.failures });
        state.failures = state.failures.saturating_add(1);
        state.backoff = Some((Instant::now() + pause, error.clone()));
        (state.latency, state.has_hung_up) = (lock(&link.latency).inherited(), failure.is_hang_up);
        error
    }

    pub(super) fn has_hung_up(&self) -> bool {
        lock(&self.state).has_hung_up
    }

    /// Closes all connections once their calls have ended.
    pub(super) fn close(&self) {
        lock(&self.state).open.clear();
    }

    /// Closes the connections for the sake of another address, whose refusal is `error`. None opens again until that one
    /// has had its next attempt, or the two would keep taking the last place from each other.
    pub(super) fn give_way(&self, error: &CallError) {
        let mut state = lock(&self.state);
        if !state.open.is_empty() {
            state.open.clear();
            state.backoff = Some((Instant::now() + BACKOFFS_TO_GIVE_WAY * self.context.backoff.max, error.clone()));
        }
    }

    /// Whether the broker refuses further connections while an older one works.
    pub(super) fn limits_connections(&self) -> bool {
        let state = lock(&self.state);
        self.context.admission.connection_refusal(&self.address).is_some_and(|refusal| match &state.open[..] {
            [] => refusal.since.elapsed() >= OUTAGE_SHOWS_WITHIN,
            open => open.iter().any(|open| lock(&open.latency).answered_at > Some(refusal.since)),
        })
    }

    /// The round trip, and how long a connection may stay silent.
    pub(super) fn round_trip_and_timeout(&self) -> (Duration, Duration) {
        let state = lock(&self.state);
        let of = |latency: &Latency| (latency.round_trip(), latency.answer_timeout());
        state.open.first().map_or_else(|| of(&state.latency), |open| of(&lock(&open.latency)))
    }

    /// How long the broker usually takes to answer; `None` until it has answered.
    pub(super) fn answer_time(&self) -> Option<Duration> {
        let state = lock(&self.state);
        let times: Vec<Duration> = state.of_polls().filter_map(|open| lock(&open.latency).answer_time()).collect();
        times.iter().sum::<Duration>().checked_div(times.len() as u32)
    }

    /// The longest pause by which the broker has lately throttled a connection.
    pub(super) fn throttle(&self) -> Option<Duration> {
        lock(&self.state).open.iter().filter_map(|open| lock(&open.latency).throttle()).max()
    }
}
