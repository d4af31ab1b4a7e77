//! Compares the cost of watching a cluster with other tools, all at the same time: `cargo bench --bench peers --
//! --kminion PATH --kafkatop PATH --apache`. It starts a real Kafka with a workload, lets every program watch it, and
//! prints the CPU time per 5 s, the memory, and the requests by API key. docs/reference/benchmarks.md has the results.
#![allow(clippy::print_stdout, clippy::print_stderr, clippy::unwrap_used, clippy::expect_used, clippy::panic)]

mod first_lags;
mod first_look;
mod fleet;
mod kafka_exporter;
mod latency;
mod process;
mod quiet;
mod side_by_side;
mod simulated;
#[path = "../../tests/support/mod.rs"]
mod support;
mod training;
mod watcher;
mod workload;

use std::path::PathBuf;
use std::time::Duration;

use clap::Parser;
use fleet::Fleet;
use support::{Cluster, ClusterSpec, Proxy, Requests};
use watcher::Watcher;
use workload::{A, B, Shape};

/// How often every program reads its figures.
const INTERVAL: Duration = Duration::from_secs(5);
/// How long the groups take to come to rest.
const SETTLES: Duration = Duration::from_secs(30);

#[derive(Debug, Parser)]
#[allow(clippy::struct_excessive_bools, reason = "flags")]
struct Arguments {
    /// Path of the lagtop to measure, instead of the one that Cargo builds. Several are compared side by side.
    #[arg(long)]
    lagtop: Vec<PathBuf>,
    /// The ways in which lagtop watches.
    #[arg(long, default_value = "log-off,log-on,defaults,exporter", value_delimiter = ',', value_parser = side_by_side::WAYS.map(|(way, _)| way))]
    ways: Vec<String>,
    /// Also time one look with this much added to each round trip, such as 80ms. Needs faked members.
    #[arg(long, value_parser = humantime::parse_duration)]
    delay: Option<Duration>,
    /// Only run the groups with faked members, to profile a program beside them.
    #[arg(long)]
    serve: bool,
    /// Path of kminion.
    #[arg(long)]
    kminion: Option<PathBuf>,
    /// Path of kafka_exporter, for the workloads compat-series and compat-cost.
    #[arg(long)]
    kafka_exporter: Option<PathBuf>,
    /// Path of kafkatop.
    #[arg(long)]
    kafkatop: Option<PathBuf>,
    /// Also run Apache's ConsumerGroupCommand.
    #[arg(long)]
    apache: bool,
    /// Workloads: N, storm-N, zipf-N, dormant-N, large or overloaded with faked members, a or b with real consumers,
    /// first-lags, keys, past, quiet, training.
    #[arg(long, default_value = "100", value_delimiter = ',')]
    workload: Vec<String>,
    /// How long the programs watch before they are measured.
    #[arg(long, default_value = "3m", value_parser = humantime::parse_duration)]
    warm_up: Duration,
    /// How long the programs watch, in seconds.
    #[arg(long, default_value_t = 60)]
    window: u64,
    /// Runs of each program that reads the figures once and ends. With 0, requests are not counted either.
    #[arg(long, default_value_t = 5)]
    rounds: usize,
    /// `cargo bench` passes this option.
    #[arg(long, hide = true)]
    bench: bool,
}

impl Arguments {
    fn binaries(&self) -> Vec<PathBuf> {
        if self.lagtop.is_empty() { vec![watcher::binary().to_owned()] } else { self.lagtop.clone() }
    }
}

fn main() {
    let arguments = Arguments::parse();
    if let Some(path) = arguments.lagtop.last() {
        watcher::BINARY.get_or_init(|| path.clone());
    }
    for workload in &arguments.workload {
        match workload.as_str() {
            "a" => measure(A, &arguments),
            "b" => measure(B, &arguments),
            "compat-series" => kafka_exporter::compare_series(&arguments),
            "compat-cost" => kafka_exporter::compare_cost(&arguments),
            "first-lags" => first_lags::measure(&arguments),
            "keys" => simulated::measure(&arguments),
            "past" => measure_past(arguments.rounds),
            "quiet" => quiet::measure(&cluster().1, Duration::from_secs(arguments.window)),
            "training" => training::run(),
            other => measure_fleet(Fleet::parse(other).expect("a workload that --help names"), &arguments),
        }
    }
}

/// A proxy that counts requests, and the cluster behind it.
fn cluster() -> (Proxy, Cluster) {
    let mut spec = ClusterSpec::one().offsets_partitions(50).property("group.consumer.max.size", "2000");
    // On two cores, it takes minutes until 500 members have joined.
    for (name, value) in [("session.timeout.ms", "1800000"), ("heartbeat.interval.ms", "15000")] {
        for bound in ["", "max."] {
            spec = spec.property(&format!("group.consumer.{bound}{name}"), value);
        }
    }
    Proxy::before(spec)
}

fn measure_past(rounds: usize) {
    let (proxy, kafka) = cluster();
    first_look::measure(&kafka, &proxy, rounds);
}

fn measure_fleet(fleet: Fleet, arguments: &Arguments) {
    let (proxy, kafka) = cluster();
    fleet.run(&kafka, || {
        println!("\n## {fleet:?}\n");
        if arguments.serve {
            proxy.delay(arguments.delay.unwrap_or_default());
            println!("At {}, and behind the proxy at {}. Enter ends it.", kafka.bootstrap(), proxy.address());
            return drop(std::io::stdin().lines().next());
        }
        side_by_side::measure(&kafka.bootstrap(), arguments);
        side_by_side::first_verdicts(&kafka, &proxy, arguments);
        if arguments.rounds == 0 {
            return;
        }
        latency::one_look(&kafka.bootstrap(), fleet.members(), Duration::ZERO, arguments);
        latency::oldest_figure(&kafka.bootstrap());
        requests(&proxy, arguments);
        if let Some(delay) = arguments.delay {
            proxy.delay(delay);
            latency::one_look(&proxy.address(), fleet.members(), delay, arguments);
        }
    });
}

fn measure(shape: Shape, arguments: &Arguments) {
    let (proxy, kafka) = cluster();
    eprintln!("{}: starting {} members", shape.name, shape.groups * shape.members);
    let _running = shape.start(&kafka);
    // The broker is busy with hundreds of members that join.
    std::thread::sleep(SETTLES);
    println!("\n## Workload {}: {shape:?}\n", shape.name);
    side_by_side::measure(&kafka.bootstrap(), arguments);
    latency::one_look(&kafka.bootstrap(), shape.members, Duration::ZERO, arguments);
    requests(&proxy, arguments);
}

/// Records the requests of each program, one after the other, through the proxy.
fn requests(proxy: &Proxy, arguments: &Arguments) {
    let (address, window) = (proxy.address(), 2 * INTERVAL);
    println!("\n| requests by API key | |\n| --- | --- |");
    for (way, flags) in &side_by_side::WAYS[..2] {
        watched(way, &Watcher::collector(watcher::binary(), &address, flags), proxy, window);
    }
    if let Some(path) = &arguments.kminion {
        watched("kminion (admin API)", &Watcher::kminion(path, &address), proxy, window);
    }
}

fn watched(name: &str, watcher: &Watcher, proxy: &Proxy, window: Duration) {
    let watch = |time: Duration| watcher::watch(&[watcher], time, INTERVAL);
    watch(window);
    let before = proxy.requests();
    watch(window);
    let polls = window.as_secs_f64() / INTERVAL.as_secs_f64();
    println!("| {name}, per {} s | {} |", INTERVAL.as_secs(), listed(&since(&before, &proxy.requests()), polls));
}

fn since(before: &Requests, after: &Requests) -> Requests {
    let new = |(key, count): (&i16, &usize)| (*key, count - before.get(key).copied().unwrap_or(0));
    after.iter().map(new).filter(|(_, count)| *count > 0).collect()
}

fn listed(requests: &Requests, polls: f64) -> String {
    let total = requests.values().sum::<usize>() as f64 / polls;
    let each: Vec<String> =
        requests.iter().map(|(key, count)| format!("{key}: {:.1}", *count as f64 / polls)).collect();
    format!("{total:.1} ({})", each.join(", "))
}
