//! [`Pool`]: the connections to a cluster, by broker id or to whichever broker answers.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tokio::time::{Instant, timeout};

use super::broker::{Broker, Purpose};
use super::link::Context;
use super::metadata;
use super::pipeline::Connection;
use super::timing::BASE_TIMEOUT;
use crate::input::kafka::cluster_client::{ClusterMetadata, Limits};
use crate::input::kafka::connecting::address::Address;
use crate::input::kafka::error::{CallError, code};
use crate::input::kafka::lock;
use crate::input::kafka::wire::Request;
use crate::model::Name;

/// How long a request that any broker can answer waits, beside the round trips, before it also goes to the next one.
const HEDGE_DELAY: Duration = Duration::from_millis(750);
/// How long such requests stay with one broker. Changing at each would make metadata jump back and forth, and never
/// changing would keep the outdated view of a broker that is cut off from its controller.
const PREFERENCE_LIFETIME: Duration = Duration::from_secs(30);

pub(super) struct Pool {
    pub context: Arc<Context>,
    /// By address, so that a bootstrap connection also serves the broker that advertises its address.
    brokers: Mutex<BTreeMap<Address, Arc<Broker>>>,
    preferred: Mutex<Option<(Address, Instant)>>,
}

impl Pool {
    pub(super) fn new(context: Context) -> Self {
        Self { context: Arc::new(context), brokers: Mutex::default(), preferred: Mutex::default() }
    }

    fn broker_at(&self, address: &Address) -> Arc<Broker> {
        let create = || Arc::new(Broker::new(address.clone(), Arc::clone(&self.context)));
        Arc::clone(lock(&self.brokers).entry(address.clone()).or_insert_with(create))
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

    pub(super) async fn connection(&self, broker: i32, purpose: Purpose) -> Result<Connection, CallError> {
        let address = lock(&self.context.directory).brokers.get(&broker).cloned();
        let address = address.ok_or_else(|| CallError::local(code::TRANSPORT, format!("broker {broker} is down")))?;
        let broker = self.broker_at(&address);
        let connection = broker.connection(purpose).await;
        if let Err(error) = &connection
            && broker.has_hung_up()
        {
            self.bootstrap_only().iter().for_each(|bootstrap| bootstrap.give_way(error));
        }
        connection
    }

    /// The addresses that no broker advertises. A bootstrap server is one of the brokers by another name, so its connections
    /// count towards that one's limit.
    fn bootstrap_only(&self) -> Vec<Arc<Broker>> {
        let advertised: Vec<Address> = lock(&self.context.directory).brokers.values().cloned().collect();
        let brokers = lock(&self.brokers);
        brokers
            .iter()
            .filter(|(address, _)| !advertised.contains(address))
            .map(|(_, broker)| Arc::clone(broker))
            .collect()
    }

    /// A measurement of each broker that has one.
    pub(super) fn by_broker<T>(&self, measure: fn(&Broker) -> Option<T>) -> BTreeMap<i32, T> {
        let addresses = lock(&self.context.directory).brokers.clone();
        let brokers = lock(&self.brokers);
        addresses.iter().filter_map(|(id, address)| Some((*id, measure(brokers.get(address)?)?))).collect()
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
                    let connection = self.broker_at(&address).connection(Purpose::Lag).await?;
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
            (!self.broker_at(address).is_connected(), !brokers.contains(address), rank)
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
        let advertised: Vec<Address> = {
            let mut directory = lock(&self.context.directory);
            directory.update(&metadata);
            directory.brokers.values().cloned().collect()
        };
        lock(&self.brokers)
            .retain(|address, _| advertised.contains(address) || self.context.bootstrap.contains(address));
        if advertised.iter().any(|address| self.broker_at(address).is_connected()) {
            self.bootstrap_only().iter().for_each(|bootstrap| bootstrap.close());
        }
        Ok(metadata)
    }

    pub(super) fn limits(&self) -> Limits {
        let (round_trip, timeout) = lock(&self.brokers)
            .values()
            .map(|broker| broker.round_trip_and_timeout())
            .fold((Duration::ZERO, BASE_TIMEOUT), |(round_trip, timeout), next| {
                (round_trip.max(next.0), timeout.max(next.1))
            });
        Limits {
            round_trip,
            request_timeout: self.context.request_timeout.unwrap_or(timeout),
            max_groups_per_poll: None,
        }
    }
}
