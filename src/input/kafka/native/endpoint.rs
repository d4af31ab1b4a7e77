//! [`Endpoint`]: the connection to one address. It opens on demand, logs in again in time, and backs off.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::FutureExt;
use futures::future::Shared;
use tokio::sync::{oneshot, watch};
use tokio::time::Instant;

use super::metadata::{self, Directory};
use super::pipeline::{Connection, Pause, Pipeline};
use super::timing::{Backoff, Latency};
use crate::input::kafka::connecting::address::Address;
use crate::input::kafka::connecting::client_errors::{Advertised, ClientErrors};
use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::connecting::dial::{Attempt, Credentials, Dialer, Opened, Reached};
use crate::input::kafka::connecting::obstacle::ConnectionFailure as Failure;
use crate::input::kafka::connecting::properties::Properties;
use crate::input::kafka::error::{CallError, code};
use crate::input::kafka::lock;
use crate::input::kafka::wire::{Request, Transport, Versions, WireError};
use crate::model::Name;

/// librdkafka's default for `receive.message.max.bytes`.
const MAX_RESPONSE_BYTES: u64 = 100_000_000;
/// A connection that lasted this long resets the backoff.
const STABLE_AFTER: Duration = Duration::from_secs(2);
/// Brokers refuse a second re-authentication within a second.
const MIN_SESSION: Duration = Duration::from_millis(1100);

/// What all endpoints of a client share.
pub(super) struct Context {
    dialer: Dialer,
    credentials: Option<Credentials>,
    pub bootstrap: Vec<Address>,
    pub request_timeout: Option<Duration>,
    setup_timeout: Option<Duration>,
    backoff: Backoff,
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

type Opening = Shared<oneshot::Receiver<Result<Connection, CallError>>>;

/// The connection closes when this is dropped.
pub(super) struct Endpoint {
    link: Arc<Link>,
    newest: Mutex<Option<Opening>>,
}

impl Endpoint {
    /// The main connection to an address.
    pub(super) fn new(address: Address, context: Arc<Context>) -> Self {
        Self::with_role(address, context, Role::Main(watch::Sender::new(Stage::Dialing)))
    }

    /// Another connection to the same address.
    pub(super) fn companion(&self) -> Self {
        let Link { address, context, role, .. } = &*self.link;
        Self::with_role(address.clone(), Arc::clone(context), Role::Companion(role.stage_of_main()))
    }

    fn with_role(address: Address, context: Arc<Context>, role: Role) -> Self {
        let link = Link { address, context, role, latency: Mutex::default(), status: Mutex::default() };
        Self { link: Arc::new(link), newest: Mutex::default() }
    }

    pub(super) fn latency(&self) -> &Mutex<Latency> {
        &self.link.latency
    }

    /// The connection, if it is open now.
    pub(super) fn open_connection(&self) -> Option<Connection> {
        let outcome = lock(&self.newest).clone().and_then(FutureExt::now_or_never);
        outcome?.ok()?.ok().filter(Connection::is_open)
    }

    /// Returns once the broker has answered the first request of the newest main connection.
    pub(super) async fn greeted(&self) {
        let _ = self.link.role.stage_of_main().wait_for(|stage| *stage >= Stage::Greeted).await;
    }

    /// Opens the connection in the background, unless it is open or backs off.
    pub(super) fn begin_to_open(&self) {
        let _ = self.opening();
    }

    /// Closes the connection once its calls have ended.
    pub(super) fn close(&self) {
        *lock(&self.newest) = None;
    }

    /// The open connection, or a new one. During a backoff it fails at once, with the last error.
    pub(super) async fn connection(&self) -> Result<Connection, CallError> {
        self.opening()?.await.map_err(|_| CallError::local(code::TRANSPORT, "the connection attempt was aborted"))?
    }

    fn opening(&self) -> Result<Opening, CallError> {
        let mut newest = lock(&self.newest);
        let is_usable = |opening: &Opening| match opening.clone().now_or_never() {
            None => true,
            Some(outcome) => matches!(outcome, Ok(Ok(connection)) if connection.is_open()),
        };
        if let Some(opening) = newest.clone().filter(is_usable) {
            return Ok(opening);
        }
        if let Some((_, error)) = lock(&self.link.status).backoff.as_ref().filter(|(end, _)| Instant::now() < *end) {
            return Err(error.clone());
        }
        self.link.role.announce(Stage::Dialing);
        // A task of its own, so that a slow login goes on when its first caller gives up.
        let (opened, opening) = oneshot::channel();
        tokio::spawn(Arc::clone(&self.link).serve(newest.is_some(), opened));
        Ok(newest.insert(opening.shared()).clone())
    }
}

/// How far the newest main connection to an address has got.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Dialing,
    Greeted,
    LoggedIn,
}

/// Only the main connection examines and reports failures. The others wait for its login before they send their own, so
/// that a wrong password is tried once and not eight times, which could lock the account.
enum Role {
    Main(watch::Sender<Stage>),
    Companion(watch::Receiver<Stage>),
}

impl Role {
    fn is_main(&self) -> bool {
        matches!(self, Self::Main(_))
    }

    fn stage_of_main(&self) -> watch::Receiver<Stage> {
        match self {
            Self::Main(stage) => stage.subscribe(),
            Self::Companion(stage) => stage.clone(),
        }
    }

    fn announce(&self, stage: Stage) {
        if let Self::Main(sender) = self {
            sender.send_replace(stage);
        }
    }

    /// Returns whether the credentials may be sent, after waiting for at most `timeout`.
    async fn await_turn_to_log_in(&self, timeout: Duration) -> bool {
        let mut stage = self.stage_of_main();
        let logged_in = async { stage.wait_for(|stage| *stage == Stage::LoggedIn).await.is_ok() };
        self.is_main() || tokio::time::timeout(timeout, logged_in).await.unwrap_or(false)
    }
}

/// The part of an endpoint that its connection task uses.
struct Link {
    address: Address,
    context: Arc<Context>,
    role: Role,
    latency: Mutex<Latency>,
    status: Mutex<Status>,
}

#[derive(Default)]
struct Status {
    /// Whether the address has ever worked. If so, a failure is an outage and not a wrong address.
    was_reached: bool,
    failures: u32,
    backoff: Option<(Instant, CallError)>,
}

impl Link {
    /// Opens a connection, hands it over, and runs it to its end.
    async fn serve(self: Arc<Self>, is_reconnect: bool, opened: oneshot::Sender<Result<Connection, CallError>>) {
        let (Opened { transport, versions, mut peer }, mut login_due) = match self.open(is_reconnect).await {
            Ok(ready) => ready,
            Err(failure) => {
                let _ = opened.send(Err(self.back_off(&failure)));
                return;
            }
        };
        let (versions, opened_at) = (Arc::new(versions), Instant::now());
        let (mut pipeline, connection) = Pipeline::new(transport, Arc::clone(&versions));
        lock(&self.status).was_reached = true;
        if self.role.is_main() {
            self.context.errors.resolved(&self.address);
        }
        let _ = opened.send(Ok(connection));
        let failure = loop {
            match pipeline.run(&self.latency, self.context.request_timeout, login_due).await {
                Ok(Pause::Abandoned) => return,
                Ok(Pause::LoginDue) => match self.log_in(&mut pipeline.transport, &versions).await {
                    Ok(next) => login_due = next,
                    // A broker refuses a new principal on an open connection, but takes it on a new one. No request
                    // is in flight, and those that wait move to the new connection.
                    Err(failure) => match self.open(true).await {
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
        if opened_at.elapsed() >= STABLE_AFTER {
            lock(&self.status).failures = 0;
            // Brokers and load balancers close idle connections.
            if pipeline.is_idle() {
                tracing::debug!("while idle, {}", failure.obstacle.cause);
                return;
            }
        }
        self.context.dialer.demote(peer);
        pipeline.fail(&self.back_off(&failure));
    }

    fn attempt(&self) -> Attempt<'_> {
        let Context { dialer, setup_timeout, directory, .. } = &*self.context;
        let timeout = setup_timeout.unwrap_or_else(|| lock(&self.latency).timeout());
        let diagnose = self.role.is_main() && lock(directory).brokers.is_empty();
        Attempt { dialer, address: &self.address, timeout, diagnose }
    }

    async fn open(&self, is_reconnect: bool) -> Result<(Opened, Option<Instant>), Failure> {
        let (attempt, mut reached) = (self.attempt(), Reached::default());
        let opened = attempt.open(&mut reached).await;
        let last_step = reached.steps.last().map_or(Duration::ZERO, |step| step.took);
        let mut opened = match opened {
            Ok(opened) => opened,
            Err(failure) if reached.is_unreachable() => return Err(self.explain_unreachable(failure)),
            Err(failure) => {
                lock(&self.latency).record_wait(last_step);
                return Err(failure);
            }
        };
        // Through a tunnel, only a request shows the distance: the TCP handshake ends at the tunnel.
        lock(&self.latency).record_round_trip(last_step);
        self.role.announce(Stage::Greeted);
        let login_due = self.prepare(&attempt, &mut opened, is_reconnect).await;
        let login_due = login_due.inspect_err(|_| self.context.dialer.demote(opened.peer))?;
        Ok((opened, login_due))
    }

    /// Makes a new connection ready for requests. Returns when to log in again.
    async fn prepare(
        &self,
        attempt: &Attempt<'_>,
        Opened { transport, versions, .. }: &mut Opened,
        is_reconnect: bool,
    ) -> Result<Option<Instant>, Failure> {
        let login_due = self.log_in(transport, versions).await?;
        self.role.announce(Stage::LoggedIn);
        transport.max_response_bytes = self.context.max_response_bytes;
        // After a reconnect another cluster may answer, which must be known before any of its data is.
        if (attempt.diagnose || is_reconnect)
            && let Err(error) = self.identify_cluster(transport, versions).await
        {
            // A listener that wants a login closes the connection here, without a word.
            if attempt.diagnose
                && error.code() == code::TRANSPORT
                && let Some(obstacle) = attempt.examine().await.obstacle().filter(|obstacle| obstacle.lasting)
            {
                return Err(Failure { code: code::AUTHENTICATION, obstacle: obstacle.clone() });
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
        if !self.role.await_turn_to_log_in(attempt.timeout).await {
            return Err(self.explain(&WireError::Timeout));
        }
        let lifetime = self.timed(login.authenticate(&identity)).await?;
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
    fn unproven_broker(&self) -> Option<i32> {
        if lock(&self.status).was_reached || self.context.bootstrap.contains(&self.address) {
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

    /// Reports a failure and starts the pause before the next attempt. Returns the error for the callers.
    fn back_off(&self, failure: &Failure) -> CallError {
        let advertised = self.unproven_broker().map(|broker| Advertised { broker, address: self.address.to_string() });
        let (cause, remedy) = (&failure.obstacle.cause, &failure.obstacle.remedy);
        // While other brokers answer, this text is all that the user sees.
        let text = if advertised.is_some() { format!("{cause}; {remedy}") } else { cause.clone() };
        let error = CallError::local(failure.code, text);
        if self.role.is_main() {
            self.context.errors.report(&self.address, failure, advertised);
        }
        let mut status = lock(&self.status);
        let pause = self.context.backoff.pause(if failure.obstacle.lasting { u32::MAX } else { status.failures });
        status.failures = status.failures.saturating_add(1);
        status.backoff = Some((Instant::now() + pause, error.clone()));
        error
    }
}
