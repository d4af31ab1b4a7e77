//! The time to the first lags of 30 groups while the broker is busy: `--workload first-lags`. A proxy holds each request
//! back for a fixed time, and serves those of a connection one by one, as a broker does.

use std::time::{Duration, Instant};

use super::fleet::Fleet;
use super::support::{self, Collector};
use super::watcher::{Watcher, lagtop};
use super::{Arguments, cluster, process};

const GROUPS: usize = 30;
const DELAYS_MS: [u64; 3] = [0, 100, 1000];

pub(crate) fn measure(arguments: &Arguments) {
    let (proxy, kafka) = cluster();
    Fleet::parse(&GROUPS.to_string()).expect("a fleet").run(&kafka, || {
        println!("| each answer takes | program | seconds to the first lags |\n| --- | --- | --- |");
        for delay in DELAYS_MS.map(Duration::from_millis) {
            proxy.slow_down_all(delay);
            let print = |name: &str, seconds: f64| println!("| {delay:?} | {name} | {seconds:.2} |");
            print("lagtop", seconds_until_ready(|| collector_with_lags(&proxy.address())));
            if let Some(path) = &arguments.kminion {
                print("kminion", seconds_until_ready(|| Watcher::kminion(path, &proxy.address())));
            }
            if arguments.apache {
                let cost = process::run(&mut support::consumer_group_command(&proxy.address()));
                print("kafka-consumer-groups.sh", cost.seconds);
            }
        }
        proxy.slow_down_all(Duration::ZERO);
    });
}

/// The dashboard draws each of these frames at once.
fn collector_with_lags(bootstrap: &str) -> Collector {
    let mut collector = Collector::start(&mut lagtop(&["collect", "-b", bootstrap]));
    collector.until("the lags", |view| view.groups.iter().filter(|group| group.totals.has_known()).count() >= GROUPS);
    collector
}

/// The time to end the program does not count.
fn seconds_until_ready<Program>(start: impl FnOnce() -> Program) -> f64 {
    let began = Instant::now();
    let _running = start();
    began.elapsed().as_secs_f64()
}
