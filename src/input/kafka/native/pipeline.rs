//! Pipelining: many callers share one connection, and none waits for another's response before it sends.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::future::OptionFuture;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep_until};

use super::timing::Latency;
use crate::input::kafka::error::{CallError, code};
use crate::input::kafka::lock;
use crate::input::kafka::wire::{Encoded, Request, Response, Transport, Versions, WireError};

/// Enough to hide the round trip from a broker that takes one group a request.
const MAX_IN_FLIGHT: usize = 1000;
/// The longest throttle time that is honoured.
const MAX_THROTTLE: Duration = Duration::from_secs(60);

struct Call {
    request: Encoded,
    reply: oneshot::Sender<Result<Response, CallError>>,
    _place: PlaceInQueue,
}

/// The callers' end of one socket.
#[derive(Clone)]
struct Queue {
    calls: mpsc::UnboundedSender<Call>,
    length: Arc<AtomicUsize>,
}

/// Counts a call until the broker has answered it, even if its caller has given up.
struct PlaceInQueue(Arc<AtomicUsize>);

impl PlaceInQueue {
    fn take(queue: &Queue) -> Self {
        queue.length.fetch_add(1, Relaxed);
        Self(Arc::clone(&queue.length))
    }
}

impl Drop for PlaceInQueue {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Relaxed);
    }
}

/// The callers' end of a connection, and of any extra ones to the same broker. Each closes with its last clone.
#[derive(Clone)]
pub(super) struct Connection {
    own: Queue,
    extras: Vec<Queue>,
    /// A lock that each request holds until it is answered.
    turn: Option<Arc<tokio::sync::Mutex<()>>>,
    pub versions: Arc<Versions>,
}

impl Connection {
    pub(super) fn is_open(&self) -> bool {
        !self.own.calls.is_closed()
    }

    /// Lets requests also take these connections. A load balancer may have led one to a broker with other versions.
    pub(super) fn with_extras(mut self, extras: impl Iterator<Item = Self>) -> Self {
        self.extras.extend(extras.filter(|extra| extra.versions == self.versions).map(|extra| extra.own));
        self
    }

    pub(super) fn is_idle(&self) -> bool {
        self.own.length.load(Relaxed) == 0
    }

    /// Lets the requests that share `turn` go one at a time, so that others can pass them.
    pub(super) fn in_turns(self, turn: Arc<tokio::sync::Mutex<()>>) -> Self {
        Self { turn: Some(turn), ..self }
    }

    pub(super) async fn send(&self, request: Request<'_>) -> Result<Response, CallError> {
        let _turn = OptionFuture::from(self.turn.as_ref().map(|turn| turn.lock())).await;
        // Of equal queues an extra one wins, which leaves this one to the requests that have no choice.
        let open = self.extras.iter().filter(|queue| !queue.calls.is_closed()).chain([&self.own]);
        let queue = open.min_by_key(|queue| queue.length.load(Relaxed)).unwrap_or(&self.own);
        let (reply, response) = oneshot::channel();
        let call = Call { request: self.versions.encode(request)?, reply, _place: PlaceInQueue::take(queue) };
        // If the connection has closed, `reply` is dropped here.
        let _ = queue.calls.send(call);
        response.await.map_err(|_| CallError::local(code::TRANSPORT, "the connection to the broker has closed"))?
    }
}

/// Why [`Pipeline::run`] returned without an error.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Pause {
    /// Nobody can send any more.
    Abandoned,
    /// A request waits for a re-authentication, and none is in flight.
    LoginDue,
}

/// The socket's end of a connection.
pub(super) struct Pipeline {
    pub transport: Transport,
    calls: mpsc::UnboundedReceiver<Call>,
    /// The next call to send.
    waiting: Option<Call>,
    /// By correlation id, oldest first.
    in_flight: VecDeque<(i32, Call)>,
    /// The broker reads no request before this time (KIP-219).
    throttled_until: Instant,
}

impl Pipeline {
    pub(super) fn new(transport: Transport, versions: Arc<Versions>) -> (Self, Connection) {
        let (sender, calls) = mpsc::unbounded_channel();
        let pipeline =
            Self { transport, calls, waiting: None, in_flight: VecDeque::new(), throttled_until: Instant::now() };
        let own = Queue { calls: sender, length: Arc::default() };
        (pipeline, Connection { own, extras: Vec::new(), turn: None, versions })
    }

    /// Sends requests and delivers responses. The timeout limits the broker's silence, not a request's whole time, so
    /// a long queue or a large response on a slow link does not fail.
    pub(super) async fn run(
        &mut self,
        latency: &Mutex<Latency>,
        fixed_timeout: Option<Duration>,
        login_due: Option<Instant>,
    ) -> Result<Pause, WireError> {
        let (mut silent_since, mut measures_round_trip) = (Instant::now(), false);
        loop {
            let now = Instant::now();
            let is_throttled = now < self.throttled_until;
            if self.waiting.is_some() && !is_throttled {
                if login_due.is_some_and(|due| now >= due) {
                    if self.in_flight.is_empty() {
                        return Ok(Pause::LoginDue);
                    }
                } else if let Some(call) = self.waiting.take().filter(|call| !call.reply.is_closed()) {
                    if self.in_flight.is_empty() {
                        (silent_since, measures_round_trip) = (now, true);
                    }
                    self.in_flight.push_back((self.transport.enqueue(&call.request)?, call));
                }
            }
            silent_since = silent_since.max(self.throttled_until);
            let timeout = {
                let mut latency = lock(latency);
                latency.silent_since = (!self.in_flight.is_empty()).then_some(silent_since);
                fixed_timeout.unwrap_or_else(|| latency.answer_timeout())
            };
            tokio::select! {
                // Calls come first, so that those made together leave in one packet.
                biased;
                call = self.calls.recv(), if self.waiting.is_none() && self.in_flight.len() < MAX_IN_FLIGHT => {
                    let Some(call) = call else { return Ok(Pause::Abandoned) };
                    self.waiting = Some(call);
                }
                transferred = self.transport.transfer() => {
                    transferred?;
                    if !self.in_flight.is_empty() {
                        lock(latency).record_wait(silent_since.elapsed());
                    }
                    if std::mem::take(&mut measures_round_trip) {
                        lock(latency).record_round_trip(silent_since.elapsed());
                    }
                    silent_since = Instant::now();
                    self.deliver(latency)?;
                }
                () = sleep_until(self.throttled_until), if is_throttled => {}
                () = sleep_until(silent_since + timeout), if !self.in_flight.is_empty() => {
                    lock(latency).record_wait(timeout);
                    return Err(WireError::Timeout);
                }
            }
        }
    }

    fn deliver(&mut self, latency: &Mutex<Latency>) -> Result<(), WireError> {
        while let Some((id, frame)) = self.transport.next_frame()? {
            let position = self.in_flight.iter().position(|(sent, _)| *sent == id).ok_or(WireError::Unsolicited)?;
            lock(latency).answered_at = Some(Instant::now());
            let response = Response::to(&self.in_flight[position].1.request, frame)?;
            if let Ok(millis @ 1..) = response.peek().i32() {
                tracing::debug!("a broker throttles lagtop for {millis} ms");
                let pause = Duration::from_millis(millis as u64).min(MAX_THROTTLE);
                lock(latency).record_throttle(pause);
                self.throttled_until = Instant::now() + pause;
            }
            // Brokers answer in order, so an earlier request was lost on the way.
            let mut response = Some(response);
            for (_, call) in self.in_flight.drain(..=position).rev() {
                let _ = call.reply.send(response.take().ok_or(CallError::Timeout));
            }
        }
        Ok(())
    }

    pub(super) fn is_idle(&self) -> bool {
        self.in_flight.is_empty() && self.waiting.is_none()
    }

    /// Closes the connection and fails all its calls.
    pub(super) fn fail(mut self, error: &CallError) {
        self.calls.close();
        let queued = std::iter::from_fn(|| self.calls.try_recv().ok());
        for call in self.in_flight.into_iter().map(|(_, call)| call).chain(self.waiting).chain(queued) {
            let _ = call.reply.send(Err(error.clone()));
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::future::join_all;
    use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream};
    use tokio::time::sleep;

    use super::*;

    /// A connection, and the broker's end of its socket. The tests run on a simulated clock.
    fn connect() -> (Connection, DuplexStream) {
        let (near, far) = tokio::io::duplex(64);
        let transport = Transport::new(Box::new(near), "test");
        let (mut pipeline, connection) = Pipeline::new(transport, Arc::new(Versions::up_to(&[(16, 1)])));
        tokio::spawn(async move {
            if let Err(error) = pipeline.run(&Mutex::default(), None, None).await {
                pipeline.fail(&error.into());
            }
        });
        (connection, far)
    }

    /// Reads a request and returns a response to it.
    async fn response(broker: &mut DuplexStream, throttle_ms: i32) -> Vec<u8> {
        let mut request = vec![0; broker.read_u32().await.unwrap() as usize];
        broker.read_exact(&mut request).await.unwrap();
        [&8i32.to_be_bytes(), &request[4..8], &throttle_ms.to_be_bytes()].concat()
    }

    async fn errors(connection: &Connection, calls: usize) -> Vec<Option<CallError>> {
        join_all((0..calls).map(|_| connection.send(Request::ListGroups))).await.into_iter().map(Result::err).collect()
    }

    #[tokio::test(start_paused = true)]
    async fn requests_leave_together_and_a_slow_link_is_no_timeout() {
        let (connection, mut broker) = connect();
        let trickle = async {
            let mut responses = Vec::new();
            for _ in 0..20 {
                responses.extend(response(&mut broker, 0).await);
            }
            for byte in responses {
                sleep(Duration::from_secs(1)).await;
                broker.write_u8(byte).await.unwrap();
            }
        };
        assert_eq!(tokio::join!(errors(&connection, 20), trickle).0, vec![None; 20]);
        assert_eq!(errors(&connection, 1).await, [Some(CallError::Timeout)]);
        assert!(!connection.is_open());
    }

    #[tokio::test(start_paused = true)]
    async fn a_throttled_connection_waits_and_does_not_time_out() {
        let (connection, mut broker) = connect();
        tokio::spawn(async move {
            for _ in 0..3 {
                let bytes = response(&mut broker, 20_000).await;
                broker.write_all(&bytes).await.unwrap();
            }
        });
        let started = Instant::now();
        for seconds in [0, 20, 40] {
            assert_eq!((errors(&connection, 1).await, started.elapsed().as_secs()), (vec![None], seconds));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_broker_that_becomes_slow_keeps_its_connection() {
        let (connection, mut broker) = connect();
        tokio::spawn(async move {
            // Slowly rising delays, and then steady ones for longer than one of them is remembered.
            for seconds in [0, 10, 19].into_iter().chain([18; 11]) {
                let bytes = response(&mut broker, 0).await;
                sleep(Duration::from_secs(seconds)).await;
                broker.write_all(&bytes).await.unwrap();
            }
        });
        for _ in 0..14 {
            assert_eq!(errors(&connection, 1).await, [None]);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn requests_take_the_shortest_queue() {
        let to_busy_broker = || {
            let (connection, mut broker) = connect();
            tokio::spawn(async move {
                loop {
                    let bytes = response(&mut broker, 0).await;
                    sleep(Duration::from_secs(1)).await;
                    broker.write_all(&bytes).await.unwrap();
                }
            });
            connection
        };
        let connection = to_busy_broker().with_extras([to_busy_broker(), to_busy_broker()].into_iter());
        for (calls, seconds) in [(3, 1), (1, 1), (6, 2)] {
            let started = Instant::now();
            assert_eq!((errors(&connection, calls).await, started.elapsed().as_secs()), (vec![None; calls], seconds));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_lost_request_fails_alone() {
        let (connection, mut broker) = connect();
        let answer_second = async {
            response(&mut broker, 0).await;
            let bytes = response(&mut broker, 0).await;
            broker.write_all(&bytes).await.unwrap();
        };
        assert_eq!(tokio::join!(errors(&connection, 2), answer_second).0, [Some(CallError::Timeout), None]);
    }
}
