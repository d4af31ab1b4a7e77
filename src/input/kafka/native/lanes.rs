//! [`Lanes`]: the connections to one address. A broker serves the requests of a connection one by one, so five requests
//! to a busy broker take five times its delay. A quick broker gets one connection for the polls and one for searches. A
//! slow one gets up to [`CONNECTIONS_PER_LANE`] for each, and every request takes the one with the shortest queue.

use std::sync::Arc;
use std::time::Duration;

use super::endpoint::{Context, Endpoint};
use super::pipeline::Connection;
use crate::input::kafka::connecting::address::Address;
use crate::input::kafka::error::CallError;
use crate::input::kafka::lock;

/// Enough for the requests that a poll sends together. A search occupies one of the broker's threads, of which it has
/// eight by default.
const CONNECTIONS_PER_LANE: usize = 4;

/// What a request is for, which decides the connections that it may take.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Lane {
    /// What a lag is made of: metadata, groups, commits, and the offsets of their logs.
    Lag,
    /// What only adds to the figures. It stays on the main connection, so that it never holds up all others.
    Background,
    /// Lookups by timestamp, which may read from disk or object storage.
    Search,
}

pub(super) struct Lanes {
    main: Endpoint,
    search: Endpoint,
    extra_for_lag: [Endpoint; CONNECTIONS_PER_LANE - 1],
    extra_for_search: [Endpoint; CONNECTIONS_PER_LANE - 1],
}

impl Lanes {
    pub(super) fn new(address: Address, context: Arc<Context>) -> Self {
        let main = Endpoint::new(address, context);
        Self {
            search: main.companion(),
            extra_for_lag: std::array::from_fn(|_| main.companion()),
            extra_for_search: std::array::from_fn(|_| main.companion()),
            main,
        }
    }

    pub(super) fn main(&self) -> &Endpoint {
        &self.main
    }

    pub(super) async fn connection(&self, lane: Lane) -> Result<Connection, CallError> {
        // Only the main connection tries to reach a broker that is down. Its first answer shows whether the broker is
        // slow, so the others can connect while it logs in.
        let mut opening = std::pin::pin!(self.main.connection());
        let main = tokio::select! {
            biased;
            opened = &mut opening => opened?,
            () = self.main.greeted() => {
                self.open_or_close_extras();
                opening.await?
            }
        };
        self.open_or_close_extras();
        let (first, extras) = match lane {
            Lane::Background => return Ok(main),
            Lane::Lag => (main, &self.extra_for_lag),
            Lane::Search => (self.search.connection().await?, &self.extra_for_search),
        };
        // Nobody waits for an extra connection, so a broker that takes no more of them is still read.
        Ok(first.with_extras(extras.iter().filter_map(Endpoint::open_connection)))
    }

    fn open_or_close_extras(&self) {
        let extras = self.extra_for_lag.iter().chain(&self.extra_for_search);
        if self.of_polls().any(|endpoint| lock(endpoint.latency()).is_slow()) {
            extras.chain([&self.search]).for_each(Endpoint::begin_to_open);
        } else {
            extras.for_each(Endpoint::close);
        }
    }

    /// The connections whose speed is that of the broker. A search is slow by itself, and more of them would not help.
    fn of_polls(&self) -> impl Iterator<Item = &Endpoint> {
        [&self.main].into_iter().chain(&self.extra_for_lag)
    }

    /// How long the broker usually takes to answer; `None` until it has answered.
    pub(super) fn answer_time(&self) -> Option<Duration> {
        let in_use = self.of_polls().filter(|endpoint| endpoint.open_connection().is_some());
        let times: Vec<Duration> = in_use.filter_map(|endpoint| lock(endpoint.latency()).answer_time()).collect();
        times.iter().sum::<Duration>().checked_div(times.len() as u32)
    }

    /// The longest pause by which the broker has lately throttled a connection.
    pub(super) fn throttle(&self) -> Option<Duration> {
        let all = self.of_polls().chain([&self.search]).chain(&self.extra_for_search);
        all.filter_map(|endpoint| lock(endpoint.latency()).throttle()).max()
    }
}
