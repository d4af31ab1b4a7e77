//! The admin calls of librdkafka as async functions. There is one result queue and one thread that waits on it. Each
//! call has a one-shot channel, which travels through librdkafka as the call's opaque pointer.
//!
//! librdkafka sends exactly one event for each call, even after a timeout. Everything in a result belongs to the event,
//! so results are copied into model data before the event's guard is dropped.
#![allow(unsafe_code)]

use std::collections::BTreeMap;
use std::ffi::c_void;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use rdkafka::bindings as rd;
use rdkafka::consumer::{BaseConsumer, Consumer};
use tokio::sync::oneshot;
use tokio::sync::oneshot::error::TryRecvError;

use super::c_values::name;
use super::client::{Client, Context};
use crate::input::kafka::error::CallError;
use crate::model::Name;

/// How long to wait for librdkafka's event after librdkafka's own timeout.
const GRACE: Duration = Duration::from_millis(500);
/// librdkafka's own timeout for calls that a coordinator answers, the longest that it allows. If it is over before
/// librdkafka has found the coordinator, librdkafka aborts the process when it finds it (confluentinc/librdkafka#4605).
const UNLIMITED: Duration = Duration::from_secs(3600);
/// After this many deadlines, such a call counts as lost rather than slow.
const DEADLINES_UNTIL_LOST: u32 = 4;

/// The admin calls, made through one client.
pub(crate) struct Admin {
    queue: Queue,
    /// The deadline of one call.
    timeout: Duration,
    /// Calls about a group that nobody waits for any more, since their deadline is over.
    late: Mutex<BTreeMap<(u32, Name), PendingCall>>,
    has_lost_call: AtomicBool,
    stop: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
    /// This field is last, so that it outlives the queue.
    consumer: Arc<BaseConsumer<Context>>,
}

struct PendingCall {
    submitted_at: Instant,
    receiver: oneshot::Receiver<Event>,
}

/// The queue on which results arrive.
#[derive(Clone, Copy)]
struct Queue(*mut rd::rd_kafka_queue_t);

// SAFETY: librdkafka's queues are thread-safe; `Admin` destroys it after the thread that reads it has ended.
unsafe impl Send for Queue {}
// SAFETY: as above.
unsafe impl Sync for Queue {}

/// One result, destroyed with the guard.
pub(super) struct Event(*mut rd::rd_kafka_event_t);

// SAFETY: an event belongs to the thread that took it from the queue, and can be passed to another one.
unsafe impl Send for Event {}

impl Event {
    pub(super) fn raw(&self) -> *mut rd::rd_kafka_event_t {
        self.0
    }
}

impl Drop for Event {
    fn drop(&mut self) {
        // SAFETY: the pointer came from `rd_kafka_queue_poll` and is destroyed once.
        unsafe { rd::rd_kafka_event_destroy(self.0) }
    }
}

/// The options of one call. Dropping the guard frees them.
pub(super) struct Options(*mut rd::rd_kafka_AdminOptions_t);

impl Options {
    pub(super) fn raw(&self) -> *mut rd::rd_kafka_AdminOptions_t {
        self.0
    }
}

impl Drop for Options {
    fn drop(&mut self) {
        // SAFETY: created by `rd_kafka_AdminOptions_new`, freed once; calls copy their options.
        unsafe { rd::rd_kafka_AdminOptions_destroy(self.0) }
    }
}

impl Admin {
    /// `timeout` is the deadline of each call.
    pub(crate) fn new(client: &Client, timeout: Duration) -> std::io::Result<Self> {
        let consumer = Arc::clone(&client.consumer);
        // SAFETY: the handle is alive: `consumer` keeps it so for as long as the queue.
        let queue = Queue(unsafe { rd::rd_kafka_queue_new(consumer.client().native_ptr()) });
        let stop = Arc::new(AtomicBool::new(false));
        let thread = {
            let (stop, consumer) = (Arc::clone(&stop), Arc::clone(&consumer));
            std::thread::Builder::new().name("kafka-results".into()).spawn(move || serve(queue, &stop, &consumer))?
        };
        Ok(Self {
            queue,
            timeout,
            late: Mutex::default(),
            has_lost_call: AtomicBool::new(false),
            stop,
            thread: Some(thread),
            consumer,
        })
    }

    pub(crate) fn timeout(&self) -> Duration {
        self.timeout
    }

    /// Whether a call to a coordinator was lost since this was last asked. librdkafka resumes a failed lookup only when a
    /// connection opens or closes, and its cache may keep a broker that it has retired. Only a new client is sure to recover.
    pub(super) fn take_lost_call(&self) -> bool {
        self.has_lost_call.swap(false, Ordering::Relaxed)
    }

    pub(super) fn rk(&self) -> *mut rd::rd_kafka_t {
        self.consumer.client().native_ptr()
    }

    pub(super) fn consumer(&self) -> Arc<BaseConsumer<Context>> {
        Arc::clone(&self.consumer)
    }

    /// Makes a call and returns a future with its result. `submit` gets the handle, the options and the queue, and must
    /// make exactly one call with them. No raw pointer lives across an await.
    pub(super) fn call<T>(
        &self,
        op: rd::rd_kafka_admin_op_t,
        submit: impl FnOnce(*mut rd::rd_kafka_t, &Options, *mut rd::rd_kafka_queue_t),
        read: impl FnOnce(&Event) -> Result<T, CallError>,
    ) -> impl Future<Output = Result<T, CallError>> {
        let receiver = self.submit(op, self.timeout, submit);
        let deadline = self.timeout + GRACE;
        async move {
            // The sender is dropped without an answer only when the client closes.
            let Ok(Ok(event)) = tokio::time::timeout(deadline, receiver).await else {
                return Err(CallError::Timeout);
            };
            answer(&event, read)
        }
    }

    /// Like [`Self::call`], for a call that the coordinator of `group` answers. librdkafka goes on with it after the
    /// deadline, so the next call waits for the same answer.
    pub(super) async fn call_coordinator<T>(
        &self,
        op: rd::rd_kafka_admin_op_t,
        group: &Name,
        submit: impl FnOnce(*mut rd::rd_kafka_t, &Options, *mut rd::rd_kafka_queue_t),
        read: impl FnOnce(&Event) -> Result<T, CallError>,
    ) -> Result<T, CallError> {
        let call = (op as u32, group.clone());
        let late = || self.late.lock().unwrap_or_else(PoisonError::into_inner);
        let mut before = late().remove(&call);
        // An answer that has arrived in the meantime is too old.
        let mut pending =
            before.take_if(|before| matches!(before.receiver.try_recv(), Err(TryRecvError::Empty))).unwrap_or_else(
                || PendingCall { submitted_at: Instant::now(), receiver: self.submit(op, UNLIMITED, submit) },
            );
        match tokio::time::timeout(self.timeout + GRACE, &mut pending.receiver).await {
            Ok(Ok(event)) => answer(&event, read),
            Ok(Err(_)) => Err(CallError::Timeout),
            Err(_) => {
                let is_lost = pending.submitted_at.elapsed() / DEADLINES_UNTIL_LOST >= self.timeout;
                self.has_lost_call.fetch_or(is_lost, Ordering::Relaxed);
                late().insert(call, pending);
                Err(CallError::Timeout)
            }
        }
    }

    fn submit(
        &self,
        op: rd::rd_kafka_admin_op_t,
        timeout: Duration,
        submit: impl FnOnce(*mut rd::rd_kafka_t, &Options, *mut rd::rd_kafka_queue_t),
    ) -> oneshot::Receiver<Event> {
        let (sender, receiver) = oneshot::channel::<Event>();
        let timeout = i32::try_from(timeout.as_millis()).unwrap_or(i32::MAX);
        let mut why = [0; 256];
        // SAFETY: the handle is alive; the options are checked for NULL by the assertion of librdkafka itself (it
        // aborts when out of memory). `why` is as long as we say. The opaque pointer is a box that `serve` takes back
        // from the call's only event.
        let options = unsafe {
            let options = Options(rd::rd_kafka_AdminOptions_new(self.rk(), op));
            rd::rd_kafka_AdminOptions_set_request_timeout(options.raw(), timeout, why.as_mut_ptr(), why.len());
            rd::rd_kafka_AdminOptions_set_opaque(options.raw(), Box::into_raw(Box::new(sender)).cast::<c_void>());
            options
        };
        submit(self.rk(), &options, self.queue.0);
        receiver
    }
}

/// What an event says: the error of the whole call, or what `read` finds.
fn answer<T>(event: &Event, read: impl FnOnce(&Event) -> Result<T, CallError>) -> Result<T, CallError> {
    // SAFETY: the event is alive; the string belongs to it.
    let (code, text) =
        unsafe { (rd::rd_kafka_event_error(event.raw()), name(rd::rd_kafka_event_error_string(event.raw()))) };
    match CallError::from_code(code) {
        Some(_) => Err(CallError::new(code, text)),
        None => read(event),
    }
}

impl Drop for Admin {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Release);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
        // SAFETY: the only reader has ended; the handle is still alive.
        unsafe { rd::rd_kafka_queue_destroy(self.queue.0) }
    }
}

/// Runs on the result thread. Passes each event to the call that waits for it, and serves the callbacks of the client.
fn serve(queue: Queue, stop: &AtomicBool, consumer: &BaseConsumer<Context>) {
    while !stop.load(Ordering::Acquire) {
        // SAFETY: the queue is destroyed only after this thread has ended.
        let event = unsafe { rd::rd_kafka_queue_poll(queue.0, 100) };
        if event.is_null() {
            // Errors and logs arrive on the consumer's own queue, one per poll. There are no messages,
            // since nothing is assigned.
            for _ in 0..8 {
                let _ = consumer.poll(Duration::ZERO);
            }
            continue;
        }
        // SAFETY: not NULL, ours from here on.
        let (event, opaque) = unsafe { (Event(event), rd::rd_kafka_event_opaque(event)) };
        if !opaque.is_null() {
            // SAFETY: `submit` made this box for this call, and the call has this one event.
            let sender = unsafe { Box::from_raw(opaque.cast::<oneshot::Sender<Event>>()) };
            let _ = sender.send(event);
        }
    }
}

/// Borrows a C array of pointers as a slice. The slice is empty for NULL or no elements.
///
/// # Safety
/// `array` must be NULL or point to `count` pointers that live for `'a`.
pub(super) unsafe fn slice<'a, T>(array: *const *const T, count: usize) -> &'a [*const T] {
    if array.is_null() || count == 0 {
        return &[];
    }
    // SAFETY: the caller's promise.
    unsafe { std::slice::from_raw_parts(array, count) }
}
