//! A proxy between a client and a broker. It records the API key of every request, and imitates distance, packet
//! loss and the quirks of managed services. TLS passes unread, so only delay and loss apply to it.
//!
//! `Proxy::tunnel` works with any running cluster, through `--broker-map`.
//!
//! `Proxy::before` starts a cluster with a proxy in front of it. For other listeners, the broker has to advertise the
//! proxy's address. So start the proxy first, then the cluster with `ClusterSpec::advertise(listener, proxy.port())`, and
//! then call `Proxy::forward` with the listener's real address.

use std::{
    collections::{BTreeMap, BTreeSet},
    io::{self, Read, Write},
    net::{Shutdown, TcpListener, TcpStream},
    sync::{Arc, Mutex, mpsc},
    time::{Duration, Instant},
};

use super::{
    cluster::{Cluster, ClusterSpec},
    tool::lock,
    wait::{DEADLINE, wait_until},
};

/// The number of requests by API key.
pub(crate) type Requests = BTreeMap<i16, usize>;

/// The proxy. Its threads end with their connections, and the listener ends with the process.
pub(crate) struct Proxy {
    listener: TcpListener,
    seen: Arc<Mutex<Seen>>,
}

/// Changes a response, from after its correlation id. It gets the version of the request.
type Rewrite = Box<dyn FnMut(i16, &mut Vec<u8>) + Send>;

#[derive(Default)]
struct Seen {
    broker: String,
    accepted: usize,
    response_bytes: usize,
    round_trip: Duration,
    /// How long the broker seems to work on each request with this API key.
    slow: BTreeMap<i16, Duration>,
    /// The same for all other requests.
    answer_time: Duration,
    drops_packets: bool,
    hides_offsets_topic: bool,
    rewrites: BTreeMap<i16, Rewrite>,
    /// The API key and the version of all requests.
    versions: BTreeSet<(i16, i16)>,
    /// The SaslAuthenticate requests, each with the number of its connection.
    logins: Vec<(usize, String)>,
    requests: Requests,
    swallowed: BTreeSet<i16>,
    /// Whether nobody gets through.
    cut: bool,
    /// Both ends of the open connections, by their numbers.
    connections: BTreeMap<usize, [TcpStream; 2]>,
    /// The most connections that may be open, and how many were closed for being beyond that.
    limit: Option<usize>,
    refused: usize,
    /// The API keys and versions of forwarded requests without an answer, by connection and correlation id.
    unanswered: BTreeMap<(usize, [u8; 4]), (i16, i16)>,
}

impl Proxy {
    /// Starts a cluster of one broker, and a proxy in front of a plain listener of its own.
    pub(crate) fn before(spec: ClusterSpec) -> (Self, Cluster) {
        let proxy = Self::bind();
        let kafka = Cluster::start(&spec.listener("PROXIED", "PLAINTEXT").advertise("PROXIED", proxy.port()));
        proxy.forward(kafka.address_of(1, "PROXIED"));
        (proxy, kafka)
    }

    /// Starts a proxy to a broker that does not advertise it. Clients need [`Self::broker_map`].
    pub(crate) fn tunnel(broker: String) -> Self {
        let proxy = Self::bind();
        proxy.forward(broker);
        proxy
    }

    /// The flag that sends all connections to the broker through this proxy.
    pub(crate) fn broker_map(&self) -> String {
        format!("--broker-map={}={}", lock(&self.seen).broker, self.address())
    }

    pub(crate) fn bind() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        Self { listener, seen: Arc::default() }
    }

    pub(crate) fn port(&self) -> u16 {
        self.listener.local_addr().expect("an address").port()
    }

    /// The address for clients.
    pub(crate) fn address(&self) -> String {
        format!("127.0.0.1:{}", self.port())
    }

    /// Forwards all connections to a broker from now on.
    pub(crate) fn forward(&self, to: String) {
        let listener = self.listener.try_clone().expect("a second handle");
        let seen = Arc::clone(&self.seen);
        lock(&seen).broker.clone_from(&to);
        std::thread::spawn(move || {
            for (connection, client) in listener.incoming().flatten().enumerate() {
                lock(&seen).accepted += 1;
                let Ok(broker) = TcpStream::connect(&to) else { continue };
                let mut state = lock(&seen);
                if state.limit.is_some_and(|limit| state.connections.len() >= limit) {
                    state.refused += 1;
                } else if !state.cut {
                    let ends = [&broker, &client].map(|end| end.try_clone().expect("a second handle"));
                    state.connections.insert(connection, ends);
                    let seen = Arc::clone(&seen);
                    std::thread::spawn(move || serve(&client, &broker, connection, &seen));
                }
            }
        });
    }

    /// Adds this round trip to everything, and once more to a new connection, for its TCP handshake.
    pub(crate) fn delay(&self, round_trip: Duration) {
        lock(&self.seen).round_trip = round_trip;
    }

    /// Holds each request with this API key back, as a busy broker does. Those behind it on its connection wait, too.
    pub(crate) fn slow_down(&self, key: i16, delay: Duration) {
        lock(&self.seen).slow.insert(key, delay);
    }

    /// The same for all requests.
    pub(crate) fn slow_down_all(&self, delay: Duration) {
        lock(&self.seen).answer_time = delay;
    }

    /// Drops everything without closing a connection, as a firewall does. A connection that lost a packet stays silent.
    pub(crate) fn drop_packets(&self, drops: bool) {
        lock(&self.seen).drops_packets = drops;
    }

    /// Makes `__consumer_offsets` a topic that does not exist.
    pub(crate) fn hide_offsets_topic(&self) {
        lock(&self.seen).hides_offsets_topic = true;
    }

    /// Changes each response with this API key from now on.
    pub(crate) fn rewrite(&self, key: i16, rewrite: impl FnMut(i16, &mut Vec<u8>) + Send + 'static) {
        lock(&self.seen).rewrites.insert(key, Box::new(rewrite));
    }

    /// Makes the broker offer only these API keys, each from its lowest to its highest version.
    pub(crate) fn offer_only(&self, ranges: &'static [[i16; 3]]) {
        self.rewrite(18, move |version, body| {
            assert!(version >= 3, "ApiVersions v{version} has another layout");
            *body = vec![0, 0, ranges.len() as u8 + 1];
            for range in ranges {
                body.extend(range.iter().flat_map(|number| number.to_be_bytes()).chain([0]));
            }
            body.extend([0; 5]);
        });
    }

    /// The number of connections that clients have opened.
    pub(crate) fn connections(&self) -> usize {
        lock(&self.seen).accepted
    }

    /// The size of all responses so far.
    pub(crate) fn response_bytes(&self) -> usize {
        lock(&self.seen).response_bytes
    }

    /// The API key and the version of all requests so far.
    pub(crate) fn versions(&self) -> BTreeSet<(i16, i16)> {
        lock(&self.seen).versions.clone()
    }

    /// The SaslAuthenticate requests so far, each with the number of its connection.
    pub(crate) fn logins(&self) -> Vec<(usize, String)> {
        lock(&self.seen).logins.clone()
    }

    /// Drops requests with this API key from now on. Returns once all earlier ones are answered.
    pub(crate) fn swallow(&self, key: i16) {
        lock(&self.seen).swallowed.insert(key);
        wait_until("the requests before to be answered", DEADLINE, || {
            let waiting = lock(&self.seen).unanswered.values().filter(|waiting| waiting.0 == key).count();
            if waiting == 0 { Ok(()) } else { Err(waiting.to_string()) }
        });
    }

    /// Forwards requests with this API key again.
    pub(crate) fn pass(&self, key: i16) {
        lock(&self.seen).swallowed.remove(&key);
    }

    /// Closes all connections and refuses new ones, until [`Self::mend`].
    pub(crate) fn cut(&self) {
        let mut seen = lock(&self.seen);
        seen.cut = true;
        std::mem::take(&mut seen.connections).into_values().for_each(hang_up);
    }

    /// Closes each new connection beyond this number, as a broker does with `max.connections.per.ip`.
    pub(crate) fn limit(&self, connections: usize) {
        lock(&self.seen).limit = Some(connections);
    }

    /// Closes the oldest connection, and gives its place and all free ones to other clients.
    pub(crate) fn displace_oldest(&self) {
        let mut seen = lock(&self.seen);
        hang_up(seen.connections.pop_first().expect("a connection").1);
        seen.limit = Some(seen.connections.len());
    }

    /// The number of connections that are open now.
    pub(crate) fn open_connections(&self) -> usize {
        lock(&self.seen).connections.len()
    }

    /// The number of connections that were beyond the limit.
    pub(crate) fn refused(&self) -> usize {
        lock(&self.seen).refused
    }

    /// Lets connections through again.
    pub(crate) fn mend(&self) {
        lock(&self.seen).cut = false;
    }

    /// All requests so far.
    pub(crate) fn requests(&self) -> Requests {
        lock(&self.seen).requests.clone()
    }
}

impl Seen {
    /// What the broker gets for a request. After its length, a request has its key, version and correlation id.
    fn request(&mut self, connection: usize, mut message: Vec<u8>) -> Option<Vec<u8>> {
        let [_, _, _, _, a, b, c, d, correlation @ ..] = *message.first_chunk::<12>()?;
        let (key, version) = (i16::from_be_bytes([a, b]), i16::from_be_bytes([c, d]));
        *self.requests.entry(key).or_default() += 1;
        self.versions.insert((key, version));
        if key == 36 {
            self.logins.push((connection, String::from_utf8_lossy(&message).into_owned()));
        }
        if self.swallowed.contains(&key) {
            return None;
        }
        self.unanswered.insert((connection, correlation), (key, version));
        self.hide(&mut message);
        Some(message)
    }

    /// What the client gets for a response. After its length, a response has the correlation id of its request.
    fn response(&mut self, connection: usize, mut message: Vec<u8>) -> Option<Vec<u8>> {
        let [_, _, _, _, correlation @ ..] = *message.first_chunk::<8>()?;
        let (key, version) = self.unanswered.remove(&(connection, correlation))?;
        self.response_bytes += message.len();
        self.hide(&mut message);
        let Some(rewrite) = self.rewrites.get_mut(&key) else { return Some(message) };
        let mut body = message.split_off(8);
        rewrite(version, &mut body);
        Some([&(body.len() as u32 + 4).to_be_bytes()[..], &correlation, &body].concat())
    }

    /// Swaps the name of the offsets topic with that of a topic that does not exist.
    fn hide(&self, message: &mut [u8]) {
        const NAMES: [&[u8]; 2] = [b"__consumer_offsets", b"__no_such_topic___"];
        for at in (0..message.len()).take_while(|_| self.hides_offsets_topic) {
            if let Some(found) = NAMES.iter().position(|name| message[at..].starts_with(name)) {
                message[at..at + NAMES[0].len()].copy_from_slice(NAMES[1 - found]);
            }
        }
    }
}

/// Runs one connection until a side hangs up.
fn serve(client: &TcpStream, broker: &TcpStream, connection: usize, seen: &Mutex<Seen>) {
    const TLS_HANDSHAKE: u8 = 22;
    let round_trip = lock(seen).round_trip;
    std::thread::sleep(round_trip);
    let mut first = [0];
    let is_tls = client.peek(&mut first).is_ok() && first == [TLS_HANDSHAKE];
    let direction = |from: &TcpStream, to: &TcpStream, change: fn(&mut Seen, usize, Vec<u8>) -> Option<Vec<u8>>| {
        let (sender, receiver) = mpsc::channel();
        std::thread::scope(|scope| {
            scope.spawn(|| deliver(receiver, to));
            let mut is_lost = false;
            while let Ok(bytes) = read(from, is_tls) {
                let mut seen = lock(seen);
                is_lost |= seen.drops_packets;
                let bytes = if is_tls { Some(bytes) } else { change(&mut seen, connection, bytes) };
                if let Some(bytes) = bytes.filter(|_| !is_lost) {
                    let key = (!is_tls && std::ptr::eq(from, client)).then(|| i16::from_be_bytes([bytes[4], bytes[5]]));
                    let work = key.map_or_default(|key| seen.slow.get(&key).copied().unwrap_or(seen.answer_time));
                    let _ = sender.send((Instant::now() + seen.round_trip / 2, work, bytes));
                }
            }
            drop(sender);
        });
    };
    std::thread::scope(|scope| {
        scope.spawn(|| direction(client, broker, Seen::request));
        direction(broker, client, Seen::response);
    });
    let mut seen = lock(seen);
    seen.unanswered.retain(|(of, _), _| *of != connection);
    seen.connections.remove(&connection);
}

fn hang_up(ends: [TcpStream; 2]) {
    for end in ends {
        let _ = end.shutdown(Shutdown::Both);
    }
}

/// Writes each piece when it is due and its own delay has passed, and hangs up after the last.
fn deliver(pieces: mpsc::Receiver<(Instant, Duration, Vec<u8>)>, mut to: &TcpStream) {
    let _ = to.set_nodelay(true);
    let _ = pieces.into_iter().try_for_each(|(due, delay, bytes)| {
        std::thread::sleep(due.saturating_duration_since(Instant::now()) + delay);
        to.write_all(&bytes)
    });
    let _ = to.shutdown(Shutdown::Both);
}

/// Reads one Kafka message or one TLS record, including its header.
fn read(mut from: &TcpStream, is_tls: bool) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; if is_tls { 5 } else { 4 }];
    from.read_exact(&mut bytes)?;
    let length = bytes[if is_tls { 3 } else { 0 }..].iter().fold(0, |length, byte| length << 8 | u64::from(*byte));
    from.take(length).read_to_end(&mut bytes)?;
    Ok(bytes)
}
