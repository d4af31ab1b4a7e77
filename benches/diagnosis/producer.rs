//! One producer for all workloads. It writes once a second.

use std::ops::Range;
use std::sync::Mutex;
use std::time::Duration;

use rdkafka::ClientConfig;
use rdkafka::producer::{BaseRecord, DefaultProducerContext, Producer, ThreadedProducer};

use crate::workloads::Workload;
use crate::{now_ms, sleep_until};

/// Writes from `started_ms` to the end of the run. `later_inputs` has each workload's rates in the seconds of `faulty`.
pub(crate) fn run(
    bootstrap: &str,
    workloads: &[Workload],
    later_inputs: &[Mutex<Vec<f64>>],
    started_ms: i64,
    faulty: Range<i64>,
) {
    let producer: ThreadedProducer<DefaultProducerContext> = ClientConfig::new()
        .set("bootstrap.servers", bootstrap)
        .set("queue.buffering.max.messages", "1000000")
        .set("linger.ms", "50")
        .create()
        .expect("a producer");
    // The fraction of a record that each partition is still owed.
    let mut owed: Vec<Vec<f64>> = workloads.iter().map(|workload| vec![1.0; workload.input.len()]).collect();
    for second in 0..faulty.end {
        sleep_until(started_ms + second * 1000);
        for ((workload, later), owed) in workloads.iter().zip(later_inputs).zip(&mut owed) {
            let rates = if second < faulty.start { workload.input.clone() } else { later.lock().unwrap().clone() };
            let payload = vec![b'x'; workload.record_bytes];
            let send = |index: usize, key: Option<&'static str>| {
                let (own, partition) = (index / workload.partitions(), index % workload.partitions());
                let topics = &workload.worker.topics;
                for topic in if workload.follows_plan() { &topics[own..=own] } else { topics } {
                    let record = BaseRecord::to(topic).partition(partition as i32).payload(&payload);
                    let record = BaseRecord { key, ..record.timestamp(now_ms() - workload.event_age_ms) };
                    producer.send(record).map_err(|(error, _)| error).expect("room in the producer's queue");
                }
            };
            for (partition, (owed, rate)) in owed.iter_mut().zip(rates).enumerate() {
                let burst = workload.burst.get(partition).filter(|_| second == faulty.start);
                *owed += rate + f64::from(burst.copied().unwrap_or(0));
                (0..*owed as u32).for_each(|_| send(partition, None));
                *owed = owed.fract();
            }
            if second == faulty.start && workload.has_poison() {
                send(1, Some("poison"));
            }
        }
    }
    producer.flush(Duration::from_secs(30)).expect("all records written");
}
