//! [`Pool`]: the connections to a cluster, by broker id or to whichever broker answers.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tokio::time::{Instant, timeout};

use super::endpoint::{Context, Endpoint};
use super::metadata;
use super::pipeline::Connection;
use super::timing::BASE_TIMEOUT;
use crate::input::kafka::cluster_client::{ClusterMetadata, Limits};
use crate::input::kafka::connecting::address::Address;
use crate::input::kafka::error::{CallError, code};
use crate::input::kafka::lock;
use crate::input::kafka::wire::Request;
use crate::model::{IntoMap, Name};

/// How long a request that any broker can answer waits, beside the round trips, before it also goes to the next one.
const HEDGE_DELAY: Duration = Duration::from_millis(750);
/// How long such requests stay with one broker. Changing at each would make metadata jump back and forth, and never
/// changing would keep the outdated view of a broker that is cut off from its controller.
const PREFERENCE_LIFETIME: Duration = Duration::from_secs(30);

/// A broker works through a connection's requests one by one, so slow ones get their own connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Lane {
    Poll,
    /// What a lag is made of: metadata and the list of groups, members and commits, last stable offsets, and log end
    /// offsets. These lanes share the connection of the polls until the broker is slow.
    Cluster,
    Groups,
    Stables,
    Ends,
    /// Lookups by timestamp, which may read from disk or object storage.
    Search,
}

pub(super) struct Pool {
    pub context: Arc<Context>,
    /// By address, so that a bootstrap connection also serves the broker that advertises its address.
    endpoints: Mutex<BTreeMap<(Address, Lane), Arc<Endpoint>>>,
    preferred: Mutex<Option<(Address, Instant)>>,
}

impl Pool {
    pub(super) fn new(context: Context) -> Self {
        Self { context: Arc::new(context), endpoints: Mutex::default(), preferred: Mutex::default() }
    }

    fn endpoint(&self, address: &Address, lane: Lane) -> Arc<Endpoint> {
        let create = || Arc::new(Endpoint::new(address.clone(), Arc::clone(&self.context)));
        Arc::clone(lock(&self.endpoints).entry((address.clone(), lane)).or_insert_with(create))
    }

    /// The ids of the brokers that are up. There is at least one.
    pub(super) async fn broker_ids(&self) -> Result<Vec<i32>, CallError> {
        let known = || lock(&self.context.directory).brokers.keys().copied().collect::<Vec<_>>();
        if known().is_empty() {
            // The first connection fills the directory, unless its broker is still starting.
            self.ask_any(|_| async { Ok(()) }).await?;
        }
        if known().is_empty() {
            self.metadata(Some(&[])).await?;
        }
        Ok(known())
    }

    pub(super) async fn connection(&self, broker: i32, lane: Lane) -> Result<Connection, CallError> {
        let address = lock(&self.context.directory).brokers.get(&broker).cloned();
        let address = address.ok_or_else(|| CallError::local(code::TRANSPORT, format!("broker {broker} is down")))?;
        self.connection_to(&address, lane).await
    }

    async fn connection_to(&self, address: &Address, lane: Lane) -> Result<Connection, CallError> {
        // Only one lane tries to reach a broker that is down.
        let connection = self.endpoint(address, Lane::Poll).connection().await?;
        match lane {
            Lane::Search => self.endpoint(address, lane).connection().await,
            // A broker that takes no more connections is still read.
            _ if lane != Lane::Poll && self.is_slow(address) => {
                Ok(self.endpoint(address, lane).connection().await.unwrap_or(connection))
            }
            _ => Ok(connection),
        }
    }

    /// Whether any lane of the polls to this address is slow. If none is, the extra ones are closed.
    fn is_slow(&self, address: &Address) -> bool {
        let mut endpoints = lock(&self.endpoints);
        let mut lanes = endpoints.iter().filter(|((of, lane), _)| of == address && *lane != Lane::Search);
        let is_slow = lanes.any(|(_, endpoint)| lock(endpoint.latency()).is_slow());
        if !is_slow {
            endpoints.retain(|(of, lane), _| of != address || matches!(lane, Lane::Poll | Lane::Search));
        }
        is_slow
    }

    /// The brokers that have throttled a connection lately, each with its longest pause.
    pub(super) fn throttles(&self) -> BTreeMap<i32, Duration> {
        let brokers = lock(&self.context.directory).brokers.clone();
        let endpoints = lock(&self.endpoints);
        let longest = |address: &Address| {
            let lanes = endpoints.iter().filter(|((of, _), _)| of == address);
            lanes.filter_map(|(_, endpoint)| lock(endpoint.latency()).throttle()).max()
        };
        brokers.iter().filter_map(|(id, address)| Some((*id, longest(address)?))).into_map()
    }

    /// Runs `ask` on one broker after another until it succeeds. It does not wait long for a silent one.
    pub(super) async fn ask_any<T, F>(&self, ask: impl Fn(Connection) -> F) -> Result<T, CallError>
    where
        F: Future<Output = Result<T, CallError>>,
    {
        let (mut untried, mut running) = (self.candidates().into_iter(), FuturesUnordered::new());
        let (ask, mut first_error) = (&ask, None);
        loop {
            if let Some(address) = untried.next() {
                running.push(async move {
                    let connection = self.connection_to(&address, Lane::Cluster).await?;
                    Ok((ask(connection).await?, address))
                });
            }
            match timeout(HEDGE_DELAY + self.limits().round_trip * 4, running.next()).await {
                Ok(Some(Ok((answer, address)))) => {
                    let mut preferred = lock(&self.preferred);
                    if preferred.as_ref().is_none_or(|(known, _)| *known != address) {
                        *preferred = Some((address, Instant::now()));
                    }
                    return Ok(answer);
                }
                Ok(Some(Err(error))) => first_error = first_error.or(Some(error)),
                Ok(None) => return Err(first_error.unwrap_or_else(|| CallError::local(code::TRANSPORT, "no server"))),
                Err(_) => {}
            }
        }
    }

    /// All addresses, best first. The bootstrap servers stay, because all brokers may come back at new addresses.
    fn candidates(&self) -> Vec<Address> {
        let mut brokers: Vec<Address> = lock(&self.context.directory).brokers.values().cloned().collect();
        fastrand::shuffle(&mut brokers);
        let preferred = lock(&self.preferred).clone();
        let others = self.context.bootstrap.iter().filter(|address| !brokers.contains(address));
        let mut candidates: Vec<Address> = brokers.iter().chain(others).cloned().collect();
        candidates.sort_by_cached_key(|address| {
            let rank = match preferred.as_ref().filter(|(preferred, _)| preferred == address) {
                Some((_, since)) if since.elapsed() < PREFERENCE_LIFETIME => 0,
                None => 1,
                Some(_) => 2,
            };
            (!self.endpoint(address, Lane::Poll).is_connected(), !brokers.contains(address), rank)
        });
        candidates
    }

    pub(super) async fn metadata(&self, topics: Option<&[Name]>) -> Result<ClusterMetadata, CallError> {
        let ask = |connection: Connection| async move {
            let metadata = metadata::decode(connection.send(Request::Metadata(topics)).await?)?;
            if metadata.brokers.is_empty() {
                return Err(CallError::local(code::TRANSPORT, "the cluster reports no live broker"));
            }
            Ok(metadata)
        };
        let metadata = self.ask_any(ask).await?;
        let mut directory = lock(&self.context.directory);
        directory.update(&metadata);
        lock(&self.endpoints).retain(|(address, _), _| {
            directory.brokers.values().chain(&self.context.bootstrap).any(|current| current == address)
        });
        Ok(metadata)
    }

    pub(super) fn limits(&self) -> Limits {
        let endpoints = lock(&self.endpoints);
        let polled = endpoints.iter().filter(|((_, lane), _)| *lane == Lane::Poll);
        let (round_trip, timeout) =
            polled.fold((Duration::ZERO, BASE_TIMEOUT), |(round_trip, timeout), (_, endpoint)| {
                let latency = lock(endpoint.latency());
                (round_trip.max(latency.round_trip()), timeout.max(latency.answer_timeout()))
            });
        Limits {
            round_trip,
            request_timeout: self.context.request_timeout.unwrap_or(timeout),
            max_groups_per_poll: None,
        }
    }
}
