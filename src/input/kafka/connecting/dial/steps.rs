//! The steps up to the login, and what the failure of each means.

use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::timeout;

use super::sasl::Login;
use super::tls::{self, Certificate, Fault, Tls};
use crate::input::kafka::connecting::address::{Address, BrokerMap};
use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::connecting::obstacle::{ConnectionFailure as Failure, Obstacle};
use crate::input::kafka::connecting::properties::Properties;
use crate::input::kafka::error::code::{BAD_MESSAGE, RESOLVE, SSL, TRANSPORT};
use crate::input::kafka::lock;
use crate::input::kafka::wire::{Request, Socket, Transport, Versions, WireError};

/// How long one IP address of a host may stay silent before the next one is tried beside it.
const NEXT_ADDRESS_DELAY: Duration = Duration::from_millis(750);
/// A resolver waits 5 s for a name server before it asks the next one.
const MIN_RESOLVE_TIMEOUT: Duration = Duration::from_secs(12);
/// More failed IP addresses than a large cluster has at one time.
const MAX_FAILED_PEERS: usize = 256;

/// A step on the way to a broker.
#[derive(Debug, Clone)]
pub(crate) struct Step {
    pub name: &'static str,
    pub found: Result<String, Obstacle>,
    pub took: Duration,
}

/// How far a connection gets.
#[derive(Debug, Clone, Default)]
pub(crate) struct Reached {
    /// The steps that were tried. Only the last one can have failed.
    pub steps: Vec<Step>,
    /// What the broker showed, its own certificate first.
    pub chain: Vec<Certificate>,
    pub versions: Option<Versions>,
}

impl Reached {
    pub(crate) fn obstacle(&self) -> Option<&Obstacle> {
        self.steps.last()?.found.as_ref().err()
    }

    /// Whether no socket could be opened.
    pub(crate) fn is_unreachable(&self) -> bool {
        !self.steps.iter().any(|step| step.name == "connect" && step.found.is_ok())
    }
}

/// The result of a step, and the same in words.
type Outcome<T> = Result<(T, String), Failure>;

async fn record<T>(
    steps: &mut Vec<Step>,
    name: &'static str,
    step: impl Future<Output = Outcome<T>>,
) -> Result<T, Failure> {
    let started = Instant::now();
    let outcome = step.await;
    let found = outcome.as_ref().map(|(_, text)| text.clone()).map_err(|failure| failure.obstacle.clone());
    steps.push(Step { name, found, took: started.elapsed() });
    outcome.map(|(value, _)| value)
}

/// The settings that all connections to a cluster share.
pub(in crate::input::kafka) struct Dialer {
    pub map: BrokerMap,
    tls: Option<Tls>,
    mechanism: Option<String>,
    client_id: String,
    keepalive: bool,
    is_wanted_family: fn(&SocketAddr) -> bool,
    /// Whether a server has already closed a connection at the first request.
    was_hung_up_on: AtomicBool,
    /// The IP addresses at which a connection has failed, the latest last.
    failed_peers: Mutex<Vec<SocketAddr>>,
}

impl Dialer {
    pub(in crate::input::kafka) fn new(properties: Properties<'_>) -> Result<Self, ConnectError> {
        let family = properties.get("broker.address.family").map(|family| family.trim().to_ascii_lowercase());
        Ok(Self {
            map: properties.broker_map()?,
            tls: properties.uses_tls().then(|| Tls::new(properties)).transpose()?,
            mechanism: properties.mechanism().map(str::to_owned),
            client_id: properties.get("client.id").unwrap_or("lagtop").to_owned(),
            keepalive: properties.flag("socket.keepalive.enable").unwrap_or(true),
            is_wanted_family: match family.as_deref() {
                Some("v4") => SocketAddr::is_ipv4,
                Some("v6") => SocketAddr::is_ipv6,
                _ => |_| true,
            },
            was_hung_up_on: AtomicBool::new(false),
            failed_peers: Mutex::default(),
        })
    }

    /// Makes this the last of its host's IP addresses to be tried.
    pub(in crate::input::kafka) fn demote(&self, peer: SocketAddr) {
        let mut failed = lock(&self.failed_peers);
        failed.retain(|other| *other != peer);
        if failed.len() == MAX_FAILED_PEERS {
            failed.remove(0);
        }
        failed.push(peer);
    }

    async fn open_socket(&self, address: SocketAddr) -> io::Result<TcpStream> {
        let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
        socket.set_keepalive(self.keepalive)?;
        socket.set_nodelay(true)?;
        socket.connect(address).await
    }
}

/// A connection that is ready for the login.
pub(in crate::input::kafka) struct Opened {
    pub transport: Transport,
    pub versions: Versions,
    pub peer: SocketAddr,
}

/// One attempt to connect.
pub(in crate::input::kafka) struct Attempt<'a> {
    pub dialer: &'a Dialer,
    /// The advertised address, which the certificate must name.
    pub address: &'a Address,
    /// The limit of each step.
    pub timeout: Duration,
    /// Whether the settings are still in doubt. Then a failure is examined with a second connection.
    pub diagnose: bool,
}

impl Attempt<'_> {
    /// Opens a connection, and records each step in `reached`.
    pub(in crate::input::kafka) async fn open(&self, reached: &mut Reached) -> Result<Opened, Failure> {
        let addresses = record(&mut reached.steps, "resolve", self.resolve()).await?;
        self.open_any(addresses, reached).await
    }

    /// Tries one IP address after another until a broker answers: a load balancer accepts TCP even if nothing is behind
    /// it. The failure that it returns is that of the address that got furthest.
    pub(super) async fn open_any(&self, mut peers: Vec<SocketAddr>, reached: &mut Reached) -> Result<Opened, Failure> {
        peers.sort_by_cached_key(|peer| lock(&self.dialer.failed_peers).iter().position(|failed| failed == peer));
        let (resolved, mut furthest) = (reached.clone(), None::<(Reached, Failure)>);
        loop {
            let failure = match record(&mut reached.steps, "connect", self.connect(&peers)).await {
                Ok((stream, peer)) => match self.greet(stream, peer, reached).await {
                    Ok(opened) => return Ok(opened),
                    Err(failure) => {
                        self.dialer.demote(peer);
                        peers.retain(|other| *other != peer);
                        failure
                    }
                },
                Err(failure) => {
                    peers.clear();
                    failure
                }
            };
            let progress = |reached: &Reached| (reached.steps.len(), reached.chain.len());
            let (steps, failure) = match furthest.take() {
                Some(earlier) if progress(&earlier.0) >= progress(reached) => earlier,
                _ => (reached.clone(), failure),
            };
            if peers.is_empty() {
                *reached = steps;
                return Err(failure);
            }
            (*reached, furthest) = (resolved.clone(), Some((steps, failure)));
        }
    }

    /// The steps between TCP and the login.
    async fn greet(&self, stream: TcpStream, peer: SocketAddr, reached: &mut Reached) -> Result<Opened, Failure> {
        let Reached { steps, chain, .. } = reached;
        let socket = match &self.dialer.tls {
            Some(tls) => record(steps, "TLS", self.encrypt(tls, stream, peer, chain)).await?,
            None => Box::new(stream),
        };
        let mut transport = Transport::new(socket, &self.dialer.client_id);
        let versions = record(steps, "Kafka", self.ask_versions(&mut transport, peer)).await?;
        Ok(Opened { transport, versions, peer })
    }

    /// Takes all steps, but only names the login mechanism.
    pub(in crate::input::kafka) async fn examine(&self) -> Reached {
        let mut reached = Reached::default();
        if let Ok(Opened { mut transport, versions, .. }) = self.open(&mut reached).await {
            let mut login = self.login(&mut transport, &versions);
            let mechanism = self.dialer.mechanism.as_deref();
            let handshake = async {
                match login.handshake(mechanism).await {
                    // Tansu offers mechanisms on a listener that works without a login.
                    Err(_) if mechanism.is_none() && self.answers_without_login().await => {
                        Ok(((), "not needed".to_owned()))
                    }
                    outcome => Ok(((), outcome?)),
                }
            };
            let _ = record(&mut reached.steps, "login", handshake).await;
            reached.versions = Some(versions);
        }
        reached
    }

    /// Whether the listener answers Metadata without a login. That takes a new connection, because a broker closes one
    /// after a failed handshake.
    async fn answers_without_login(&self) -> bool {
        let Ok(Opened { mut transport, versions, .. }) = self.open(&mut Reached::default()).await else { return false };
        let Ok(request) = versions.encode(Request::Metadata(Some(&[]))) else { return false };
        transport.call(&request, self.timeout).await.is_ok()
    }

    pub(in crate::input::kafka) fn login<'a>(
        &'a self,
        transport: &'a mut Transport,
        versions: &'a Versions,
    ) -> Login<'a> {
        let encrypted = self.dialer.tls.is_some();
        Login { transport, versions, address: self.address, encrypted, timeout: self.timeout }
    }

    async fn resolve(&self) -> Outcome<Vec<SocketAddr>> {
        let Address { host, port } = self.dialer.map.reachable(self.address);
        let lookup = timeout(self.timeout.max(MIN_RESOLVE_TIMEOUT), tokio::net::lookup_host((host.raw(), *port))).await;
        let addresses: Vec<_> = lookup.into_iter().flatten().flatten().filter(self.dialer.is_wanted_family).collect();
        if addresses.is_empty() {
            let remedy = "check the name, and whether this machine needs a VPN or an entry in /etc/hosts";
            return Err(Failure::transient(RESOLVE, format!("the host name {host} cannot be resolved"), remedy));
        }
        let text: Vec<String> = addresses.iter().map(|address| address.ip().to_string()).collect();
        Ok((addresses, text.join(", ")))
    }

    async fn connect(&self, addresses: &[SocketAddr]) -> Outcome<(TcpStream, SocketAddr)> {
        let (mut untried, mut running) = (addresses.iter(), FuturesUnordered::new());
        let mut failed = (self.address.to_string(), io::Error::from(io::ErrorKind::AddrNotAvailable));
        loop {
            if let Some(&peer) = untried.next() {
                running.push(async move { (peer, self.socket(peer).await) });
            }
            match timeout(NEXT_ADDRESS_DELAY, running.next()).await {
                Ok(Some((peer, Ok(stream)))) => return Ok(((stream, peer), peer.to_string())),
                Ok(Some((peer, Err(error)))) => failed = (peer.to_string(), error),
                Ok(None) => break,
                Err(_) => {}
            }
        }
        let (peer, error) = failed;
        let at = if peer == self.address.to_string() { peer } else { format!("{} ({peer})", self.address) };
        let (cause, remedy) = match error.kind() {
            io::ErrorKind::ConnectionRefused => {
                (format!("{at}: Connection refused"), "nothing listens there: check host and port")
            }
            io::ErrorKind::TimedOut => {
                (format!("{at} does not answer"), "check whether a firewall or a missing VPN is in the way")
            }
            _ => (format!("{at} cannot be reached: {error}"), "check the route to it, and the VPN"),
        };
        Err(Failure::transient(TRANSPORT, cause, remedy))
    }

    async fn socket(&self, peer: SocketAddr) -> io::Result<TcpStream> {
        timeout(self.timeout, self.dialer.open_socket(peer)).await?
    }

    async fn encrypt(
        &self,
        tls: &Tls,
        stream: TcpStream,
        peer: SocketAddr,
        chain: &mut Vec<Certificate>,
    ) -> Outcome<Box<dyn Socket>> {
        let address = self.address;
        let mut stream = tls.wrap(stream, &address.host).map_err(|error| {
            Failure::lasting(SSL, format!("{address}: TLS cannot start: {error}"), "check the host name")
        })?;
        let handshake = timeout(self.timeout, Pin::new(&mut stream).connect()).await;
        *chain = tls::peer_chain(stream.ssl());
        let cause = match (handshake, tls::fault(stream.ssl())) {
            (_, Some(fault)) => return Err(self.distrusted(fault, chain)),
            (Ok(Ok(())), None) => {
                let version = stream.ssl().version_str().to_owned();
                return Ok((Box::new(stream), version));
            }
            (Ok(Err(error)), None) => error.to_string(),
            (Err(_), None) => return Err(self.no_answer()),
        };
        if self.diagnose && self.speaks_plaintext(peer).await {
            let other = if self.dialer.mechanism.is_some() { "sasl_plaintext" } else { "plaintext" };
            let remedy = format!("set security.protocol={other}, or use the broker's TLS port");
            return Err(Failure::lasting(SSL, format!("{address} speaks Kafka without TLS"), remedy));
        }
        Err(if cause.contains("wrong version number") {
            let cause = format!("what answers at {address} speaks neither TLS nor Kafka");
            Failure::lasting(SSL, cause, "check host and port")
        } else if self.diagnose || cause.contains("alert") {
            let remedy = "check host and port, and whether the broker asks for a client certificate";
            Failure::lasting(SSL, format!("{address}: the TLS handshake failed: {cause}"), remedy)
        } else {
            self.hung_up()
        })
    }

    async fn speaks_plaintext(&self, peer: SocketAddr) -> bool {
        let Ok(stream) = self.socket(peer).await else { return false };
        Versions::ask(&mut Transport::new(Box::new(stream), &self.dialer.client_id), self.timeout).await.is_ok()
    }

    async fn speaks_tls(&self, peer: SocketAddr) -> bool {
        let Ok(stream) = self.socket(peer).await else { return false };
        let Ok(mut stream) = Tls::without_authorities().and_then(|tls| tls.wrap(stream, &self.address.host)) else {
            return false;
        };
        let _ = timeout(self.timeout, Pin::new(&mut stream).connect()).await;
        tls::fault(stream.ssl()).is_some()
    }

    fn distrusted(&self, fault: Fault, chain: &[Certificate]) -> Failure {
        let own = chain.first();
        let issuer = chain.last().map_or("?", |last| last.issuer.as_str());
        let now = jiff::Timestamp::now().strftime("%Y-%m-%d %H:%M UTC");
        let clock = format!("renew it, or set this machine's clock, which says {now}");
        let (cause, remedy) = match fault {
            Fault::Missing => (
                "is missing: the cipher suite is anonymous".to_owned(),
                "add :!aNULL to ssl.cipher.suites, and check that this address is your broker".to_owned(),
            ),
            Fault::Expired => (format!("expired at {}", day(own.map(|own| own.until))), clock),
            Fault::NotYetValid => (format!("is not valid before {}", day(own.map(|own| own.from))), clock),
            Fault::OtherName => {
                let names = own.map(|own| own.valid_names().join(", ")).filter(|names| !names.is_empty());
                let names = names.unwrap_or_else(|| "no name".to_owned());
                let cause = format!("is for another name: {names}, not {}", self.address.host);
                (
                    cause,
                    "connect by a name in the certificate, or have the broker's certificate name this one".to_owned(),
                )
            }
            Fault::UnknownAuthority => (
                format!("is signed by an unknown authority: {issuer}"),
                format!("put the certificate of {issuer} into a PEM file, and set ssl.ca.location to it"),
            ),
            Fault::Other(text) => {
                (format!("cannot be verified: {text}"), "check the certificate of the broker".to_owned())
            }
        };
        Failure::lasting(SSL, format!("{}: the broker's certificate {cause}", self.address), remedy)
    }

    async fn ask_versions(&self, transport: &mut Transport, peer: SocketAddr) -> Outcome<Versions> {
        let address = self.address;
        let error = match Versions::ask(transport, self.timeout).await {
            Ok(versions) => {
                let text = format!("Kafka {}", versions.release());
                return Ok((versions, text));
            }
            Err(WireError::Timeout) => return Err(self.no_answer()),
            Err(error) => error,
        };
        let text = error.to_string();
        Err(match &self.dialer.tls {
            // With TLS 1.3 a broker refuses a client's certificate only after the handshake.
            Some(tls) if text.contains("alert") => self.client_refused(tls, alert_of(&text)),
            None if self.diagnose && self.speaks_tls(peer).await => {
                let other = if self.dialer.mechanism.is_some() { "sasl_ssl" } else { "ssl, or sasl_ssl with a login" };
                Failure::lasting(SSL, format!("{address} speaks TLS"), format!("set security.protocol={other}"))
            }
            _ if error.code() == TRANSPORT => self.hung_up(),
            _ => {
                let cause = format!("what answers at {address} does not speak Kafka");
                Failure::lasting(BAD_MESSAGE, cause, "check host and port")
            }
        })
    }

    fn client_refused(&self, tls: &Tls, alert: &str) -> Failure {
        let (cause, remedy) = match tls.client_certificate() {
            None => (
                "asks for a client certificate".to_owned(),
                "set ssl.certificate.location and ssl.key.location (or ssl.keystore.location)",
            ),
            Some(own) if own.until < jiff::Timestamp::now().as_second() => (
                format!("refuses your certificate, which expired at {}", day(Some(own.until))),
                "renew it, and name the new one in ssl.certificate.location",
            ),
            Some(_) => (
                format!("refuses your certificate: {alert}"),
                "check that an authority of the broker has signed it, and its dates",
            ),
        };
        Failure::lasting(SSL, format!("{} {cause}", self.address), remedy)
    }

    fn no_answer(&self) -> Failure {
        let remedy = "check whether the broker hangs or is overloaded, and whether this is a Kafka port";
        Failure::transient(TRANSPORT, format!("{} accepted the connection but does not answer", self.address), remedy)
    }

    fn hung_up(&self) -> Failure {
        let cause = format!("{}: closed the connection at the first request", self.address);
        let remedy =
            "check host and port: that may be no Kafka port, or the broker is stopping or at its connection limit";
        let mut failure = Failure { is_hang_up: true, ..Failure::transient(TRANSPORT, cause, remedy) };
        // A broker that stops closes a connection, too, but then accepts no second one.
        failure.obstacle.lasting = self.diagnose && self.dialer.was_hung_up_on.swap(true, Ordering::Relaxed);
        failure
    }
}

/// A time in seconds since the Unix epoch.
fn day(seconds: Option<i64>) -> String {
    let time = seconds.and_then(|seconds| jiff::Timestamp::from_second(seconds).ok());
    time.map_or_else(String::new, |time| time.strftime("%Y-%m-%d %H:%M UTC").to_string())
}

/// The words of a TLS alert, such as `unknown ca`.
fn alert_of(error: &str) -> &str {
    error.split_once("alert ").map_or(error, |(_, alert)| alert.split([':', ')']).next().unwrap_or(alert))
}
