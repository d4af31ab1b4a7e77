//! The consuming applications. librdkafka consumers are threads of this process. Java consumers and Kafka Streams run
//! in the cluster's tool process (tests/java, `Worker`).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::{ClientConfig, Message, TopicPartitionList};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::support::Tool;
use crate::{now_ms, sleep_until};

const RESTART_DELAY: Duration = Duration::from_secs(5);
/// Sleeps are collected up to this length, which saves wake-ups.
const SLEEP_MS: i64 = 100;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Library {
    #[default]
    Java,
    Librdkafka,
    Streams,
    StreamsRepartition,
}

/// How an application behaves. It cannot process a record that has a key: that is the poison record.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct WorkerSpec {
    pub library: Library,
    pub topics: Vec<String>,
    pub config: BTreeMap<String, String>,
    /// The time for one record before `onset_ms` (Unix time), and from then on.
    pub cost_ms: i64,
    pub later_cost_ms: i64,
    pub onset_ms: i64,
    /// A record that is older when it is processed was part of a backlog.
    pub late_ms: i64,
    /// Exit at the poison record and start again. Otherwise its partition stays there, and the others go on.
    pub exit_on_poison: bool,
    /// Java: commit the partitions of each batch.
    pub commit_batches: bool,
    /// Java: restart after this time, unless it is 0.
    pub lifetime_ms: i64,
    /// librdkafka: one record takes this long, every so many milliseconds.
    pub stall_ms: Option<(i64, i64)>,
    /// librdkafka: after the onset, only this partition's records have the later cost.
    pub costly_partition: Option<i32>,
    /// librdkafka: after the onset, members work one at a time. This is until when one of them does.
    #[serde(skip)]
    pub shared_until_ms: Option<Arc<Mutex<i64>>>,
}

/// What an application knows about itself.
#[derive(Debug, Clone, Default, Deserialize)]
pub(crate) struct WorkerState {
    /// The Unix seconds in which it processed a late record.
    pub late_seconds: BTreeSet<i64>,
    pub last_partition: i32,
}

#[derive(Default)]
pub(crate) struct Shared {
    stopping: AtomicBool,
    state: Mutex<WorkerState>,
}

pub(crate) enum Worker {
    Jvm { tool: Tool, number: Value },
    Thread { shared: Arc<Shared>, thread: JoinHandle<()> },
}

impl Worker {
    pub(crate) fn start(tool: &Tool, spec: WorkerSpec) -> Self {
        if spec.library != Library::Librdkafka {
            return Self::Jvm { tool: tool.clone(), number: tool.call("worker_start", json!(spec)) };
        }
        let shared = Arc::new(Shared::default());
        let own = Arc::clone(&shared);
        let thread = thread::spawn(move || {
            while consume(&spec, &own) == Exit::Crashed {
                thread::sleep(RESTART_DELAY);
            }
        });
        Self::Thread { shared, thread }
    }

    pub(crate) fn state(&self) -> WorkerState {
        match self {
            Self::Jvm { tool, number } => serde_json::from_value(tool.call("worker_state", number.clone())).unwrap(),
            Self::Thread { shared, .. } => shared.state.lock().unwrap().clone(),
        }
    }

    /// Closes the consumer, and waits for that.
    pub(crate) fn stop(self) {
        match self {
            Self::Jvm { tool, number } => drop(tool.call("worker_stop", number)),
            Self::Thread { shared, thread } => {
                shared.stopping.store(true, Ordering::Relaxed);
                thread.join().expect("a consumer that accepts its settings");
            }
        }
    }
}

#[derive(PartialEq, Eq)]
enum Exit {
    Stopped,
    Crashed,
}

fn consume(spec: &WorkerSpec, shared: &Shared) -> Exit {
    let consumer: BaseConsumer =
        spec.config.clone().into_iter().collect::<ClientConfig>().create().expect("a consumer");
    consumer.subscribe(&spec.topics.iter().map(String::as_str).collect::<Vec<_>>()).expect("a subscription");
    let stores_offsets = spec.config.contains_key("enable.auto.offset.store");
    let (mut busy_until, mut next_stall) = (0, spec.onset_ms);
    while !shared.stopping.load(Ordering::Relaxed) {
        let Some(Ok(record)) = consumer.poll(Duration::from_secs(1)) else { continue };
        if record.key().is_some() {
            if spec.exit_on_poison {
                return Exit::Crashed;
            }
            let mut partition = TopicPartitionList::new();
            partition.add_partition(record.topic(), record.partition());
            consumer.pause(&partition).expect("a pause");
            continue;
        }
        let now = now_ms();
        let mut state = shared.state.lock().unwrap();
        state.last_partition = record.partition();
        if record.timestamp().to_millis().is_some_and(|written| now - written > spec.late_ms) {
            state.late_seconds.insert(now / 1000);
        }
        drop(state);
        let cost = match spec.stall_ms {
            Some((stall, every)) if now >= next_stall => {
                next_stall = now + every;
                stall
            }
            _ if now < spec.onset_ms || spec.costly_partition.is_some_and(|it| it != record.partition()) => {
                spec.cost_ms
            }
            _ => spec.later_cost_ms,
        };
        // Makes up for late wake-ups, so the capacity also holds on a busy machine.
        busy_until = busy_until.max(now - 2 * SLEEP_MS) + cost;
        if let Some(mut shared) =
            spec.shared_until_ms.as_ref().filter(|_| now >= spec.onset_ms).map(|it| it.lock().unwrap())
        {
            *shared = (*shared).max(now - 2 * SLEEP_MS) + cost;
            busy_until = *shared;
        }
        // A member that hangs must still be able to stop.
        while busy_until - now >= SLEEP_MS && now_ms() < busy_until && !shared.stopping.load(Ordering::Relaxed) {
            sleep_until(busy_until.min(now_ms() + 1000));
        }
        if stores_offsets {
            // Fails if the partition was revoked. Its next owner then reads the record again.
            let _ = consumer.store_offset_from_message(&record);
        }
    }
    Exit::Stopped
}
