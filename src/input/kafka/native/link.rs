//! [`Link`]: the life of one connection. It is opened, logs in again in time, and ends.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::time::Instant;

use super::metadata::{self, Directory};
use super::pipeline::{Connection, Pause, Pipeline};
use super::timing::{Backoff, Latency};
use crate::input::kafka::connecting::address::Address;
use crate::input::kafka::connecting::admission::Admission;
use crate::input::kafka::connecting::client_errors::ClientErrors;
use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::connecting::dial::{Attempt, Credentials, Dialer, Opened, Reached};
use crate::input::kafka::connecting::obstacle::ConnectionFailure as Failure;
use crate::input::kafka::connecting::properties::Properties;
use crate::input::kafka::error::code;
use crate::input::kafka::lock;
use crate::input::kafka::wire::{Request, Transport, Versions, WireError};
use crate::model::Name;

/// librdkafka's default for `receive.message.max.bytes`.
const MAX_RESPONSE_BYTES: u64 = 100_000_000;
/// Brokers refuse a second re-authentication within a second.
const MIN_SESSION: Duration = Duration::from_millis(1100);

/// What all connections of a client share.
pub(super) struct Context {
    pub dialer: Dialer,
    pub admission: Arc<Admission>,
    credentials: Option<Credentials>,
    pub bootstrap: Vec<Address>,
    pub request_timeout: Option<Duration>,
    setup_timeout: Option<Duration>,
    pub backoff: Backoff,
    max_response_bytes: usize,
    pub errors: ClientErrors,
    pub directory: Mutex<Directory>,
}

impl Context {
    pub(super) fn new(properties: Properties<'_>) -> Result<Self, ConnectError> {
        let [first, max] = properties.reconnect_backoff(Backoff::DEFAULT.first, Backoff::DEFAULT.max)?;
        let request_timeout = properties.request_timeout()?;
        Ok(Self {
            dialer: Dialer::new(properties)?,
            admission: Admission::shared(properties),
            credentials: Credentials::new(properties)?,
            bootstrap: properties.bootstrap()?,
            request_timeout,
            setup_timeout: properties.millis("socket.connection.setup.timeout.ms")?,
            backoff: Backoff { first, max },
            max_response_bytes: properties.number("receive.message.max.bytes")?.unwrap_or(MAX_RESPONSE_BYTES) as usize,
            errors: ClientErrors::default(),
            directory: Mutex::default(),
        })
    }
}

pub(super) struct Link {
    pub address: Address,
    pub context: Arc<Context>,
    pub latency: Arc<Mutex<Latency>>,
    /// Whether its pool had no other connection. Only then is a failure examined.
    pub is_only: bool,
    /// Whether the address has worked before.
    pub was_reached: bool,
}

/// A connection that is ready for requests.
pub(super) struct Session {
    pipeline: Pipeline,
    versions: Arc<Versions>,
    peer: SocketAddr,
    login_due: Option<Instant>,
}

/// A connection that has broken, with the calls that it has not answered.
pub(super) struct Ended {
    pub pipeline: Pipeline,
    pub failure: Failure,
    pub peer: SocketAddr,
}

impl Link {
    /// Runs a connection to its end. Returns `None` if nobody needs it any more.
    pub(super) async fn run(&self, session: Session) -> Option<Ended> {
        let Session { mut pipeline, versions, mut peer, mut login_due } = session;
        let failure = loop {
            match pipeline.run(&self.latency, self.context.request_timeout, login_due).await {
                Ok(Pause::Abandoned) => return None,
                Ok(Pause::LoginDue) => match self.log_in(&mut pipeline.transport, &versions).await {
                    Ok(next) => login_due = next,
                    Err(failure) if self.context.admission.paused_login().is_some() => break failure,
                    // A broker refuses a new principal on an open connection, but takes it on a new one. No request
                    // is in flight, and those that wait move to the new connection.
                    Err(failure) => match self.reopen().await {
                        Ok((new, next)) if new.versions == *versions => {
                            tracing::debug!("reconnected, because {}", Name::new(&failure.obstacle.cause));
                            (pipeline.transport, peer, login_due) = (new.transport, new.peer, next);
                        }
                        // The waiting requests are encoded for the broker as it was before a restart.
                        Ok(_) => break self.explain(&WireError::Closed),
                        Err(failure) => break failure,
                    },
                },
                Err(error) => break self.explain(&error),
            }
        };
        Some(Ended { pipeline, failure, peer })
    }

    fn attempt(&self) -> Attempt<'_> {
        let Context { dialer, setup_timeout, directory, .. } = &*self.context;
        let timeout = setup_timeout.unwrap_or_else(|| lock(&self.latency).timeout());
        let diagnose = self.is_only && lock(directory).brokers.is_empty();
        Attempt { dialer, address: &self.address, timeout, diagnose }
    }

    /// Opens a socket, and returns once the broker has answered the first request.
    pub(super) async fn dial(&self) -> Result<Opened, Failure> {
        if let Some(failure) = self.context.admission.paused_login() {
            return Err(failure);
        }
        let mut reached = Reached::default();
        let opened = self.attempt().open(&mut reached).await;
        let last_step = reached.steps.last().map_or(Duration::ZERO, |step| step.took);
        match opened {
            Ok(opened) => {
                // Through a tunnel, only a request shows the distance: the TCP handshake ends at the tunnel.
                lock(&self.latency).record_round_trip(last_step);
                Ok(opened)
            }
            Err(failure) if reached.is_unreachable() => Err(self.explain_unreachable(failure)),
            Err(failure) => {
                lock(&self.latency).record_wait(last_step);
                Err(failure)
            }
        }
    }

    /// Makes a new connection ready for requests.
    pub(super) async fn prepare(&self, mut opened: Opened) -> Result<(Session, Connection), Failure> {
        let login_due = self.introduce(&mut opened, self.was_reached).await?;
        let versions = Arc::new(opened.versions);
        let (pipeline, connection) = Pipeline::new(opened.transport, Arc::clone(&versions));
        Ok((Session { pipeline, versions, peer: opened.peer, login_due }, connection))
    }

    async fn reopen(&self) -> Result<(Opened, Option<Instant>), Failure> {
        let mut opened = self.dial().await?;
        let login_due = self.introduce(&mut opened, true).await?;
        Ok((opened, login_due))
    }

    /// Logs in, and finds out which cluster answers. Returns when to log in again.
    async fn introduce(&self, opened: &mut Opened, is_reconnect: bool) -> Result<Option<Instant>, Failure> {
        let (attempt, Opened { transport, versions, peer }) = (self.attempt(), opened);
        let demote = |_: &Failure| self.context.dialer.demote(*peer);
        let login_due = self.log_in(transport, versions).await.inspect_err(demote)?;
        transport.max_response_bytes = self.context.max_response_bytes;
        // After a reconnect another cluster may answer, which must be known before any of its data is.
        if (attempt.diagnose || is_reconnect)
            && let Err(error) = self.identify_cluster(transport, versions).await
        {
            self.context.dialer.demote(*peer);
            // A listener that wants a login closes the connection here, without a word.
            if attempt.diagnose
                && error.code() == code::TRANSPORT
                && let Some(obstacle) = attempt.examine().await.obstacle().filter(|obstacle| obstacle.lasting)
            {
                return Err(Failure::lasting(code::AUTHENTICATION, &obstacle.cause, &obstacle.remedy));
            }
            return Err(self.explain(&error));
        }
        Ok(login_due)
    }

    async fn identify_cluster(&self, transport: &mut Transport, versions: &Versions) -> Result<(), WireError> {
        let request = versions.encode(Request::Metadata(Some(&[])))?;
        let timeout = self.context.request_timeout.unwrap_or_else(|| lock(&self.latency).timeout());
        let metadata = metadata::decode(self.timed(transport.call(&request, timeout)).await?)?;
        lock(&self.context.directory).update(&metadata);
        Ok(())
    }

    /// Logs in if the protocol has a login. Returns when to do so again.
    async fn log_in(&self, transport: &mut Transport, versions: &Versions) -> Result<Option<Instant>, Failure> {
        let Some(credentials) = &self.context.credentials else { return Ok(None) };
        let identity = credentials.current().await?;
        let attempt = self.attempt();
        let mut login = attempt.login(transport, versions);
        self.timed(login.choose_mechanism(&identity)).await?;
        let admission = &self.context.admission;
        let _turn = admission.turn_to_log_in().await?;
        let lifetime = self.timed(login.authenticate(&identity)).await.inspect_err(|failure| {
            if failure.code == code::AUTHENTICATION {
                admission.login_refused(failure);
            }
        })?;
        admission.login_accepted();
        // Later than a token's refresh at 80 %, so that the next login has a new token.
        Ok(lifetime.and_then(|lifetime| Instant::now().checked_add(lifetime.mul_f64(0.85).max(MIN_SESSION))))
    }

    /// Runs a step, and allows more time at the next attempt if it fails slowly.
    async fn timed<T, E>(&self, step: impl Future<Output = Result<T, E>>) -> Result<T, E> {
        let started = Instant::now();
        step.await.inspect_err(|_| lock(&self.latency).record_wait(started.elapsed()))
    }

    fn explain(&self, error: &WireError) -> Failure {
        let cause = format!("{} {error}", self.address);
        let remedy = match error {
            WireError::Unsupported(_) => return Failure::lasting(error.code(), cause, "try --kafka-client librdkafka"),
            WireError::Timeout => "check the network, and whether the broker hangs or is overloaded",
            WireError::Closed | WireError::Io(_) => "check whether the broker is restarting",
            _ => "check what lies between lagtop and the broker, or try --kafka-client librdkafka",
        };
        Failure::transient(error.code(), cause, remedy)
    }

    /// The id of the broker, if the address comes from the cluster and has never worked.
    pub(super) fn unproven_broker(&self) -> Option<i32> {
        if self.was_reached || self.context.bootstrap.contains(&self.address) {
            return None;
        }
        lock(&self.context.directory).brokers.iter().find(|(_, address)| **address == self.address).map(|(id, _)| *id)
    }

    fn explain_unreachable(&self, failure: Failure) -> Failure {
        let Some(broker) = self.unproven_broker() else { return failure };
        let (address, cause) = (self.address.to_string(), &failure.obstacle.cause);
        let cause = match cause.strip_prefix(&address) {
            Some(rest) if rest.contains("refused") => rest.to_owned(),
            _ => format!(", but {cause}"),
        };
        let cause = format!("the bootstrap server answered; broker {broker} advertises {address}{cause}");
        Failure::transient(failure.code, cause, self.context.dialer.map.remedy(broker, &self.address))
    }
}
