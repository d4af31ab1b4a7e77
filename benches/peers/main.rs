//! Compares the cost of watching a cluster with other tools, all at the same time: `cargo bench --bench peers --
//! --kminion PATH --kafkatop PATH --apache`. It starts a real Kafka with a workload, lets every program watch it, and
//! prints the CPU time per 5 s, the peak memory, and the requests by API key. docs/benchmarks.md has the results.
#![allow(clippy::print_stdout, clippy::print_stderr, clippy::unwrap_used, clippy::expect_used, clippy::panic)]

mod first_look;
mod fleet;
mod latency;
mod process;
mod quiet;
#[path = "../../tests/support/mod.rs"]
mod support;
mod watcher;
mod workload;

use std::path::PathBuf;
use std::time::Duration;

use clap::Parser;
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
    /// Path of the lagtop to measure, instead of the one that Cargo builds.
    #[arg(long)]
    lagtop: Option<PathBuf>,
    /// Also time one look with this much added to each round trip, such as 80ms. Needs faked members.
    #[arg(long, value_parser = humantime::parse_duration)]
    delay: Option<Duration>,
    /// Only run the groups with faked members, to profile a program beside them.
    #[arg(long)]
    serve: bool,
    /// Path of kminion.
    #[arg(long)]
    kminion: Option<PathBuf>,
    /// Also run `lagtop exporter`.
    #[arg(long)]
    exporter: bool,
    /// Path of kafkatop.
    #[arg(long)]
    kafkatop: Option<PathBuf>,
    /// Also run Apache's ConsumerGroupCommand.
    #[arg(long)]
    apache: bool,
    /// Workloads: a number of groups with faked members, a or b with real consumers, past, quiet.
    #[arg(long, default_value = "100", value_delimiter = ',')]
    workload: Vec<String>,
    /// How long the programs watch, in seconds.
    #[arg(long, default_value_t = 60)]
    window: u64,
    /// Runs of each program that reads the figures once and ends.
    #[arg(long, default_value_t = 5)]
    rounds: usize,
    /// `cargo bench` passes this option.
    #[arg(long, hide = true)]
    bench: bool,
}

fn main() {
    let arguments = Arguments::parse();
    if let Some(path) = &arguments.lagtop {
        watcher::BINARY.get_or_init(|| path.clone());
    }
    for workload in &arguments.workload {
        match workload.as_str() {
            "a" => measure(A, &arguments),
            "b" => measure(B, &arguments),
            "past" => measure_past(arguments.rounds),
            "quiet" => quiet::measure(&cluster().1, Duration::from_secs(arguments.window)),
            other => measure_fleet(other.parse().expect("a workload: a number, a, b, past or quiet"), &arguments),
        }
    }
}

/// A proxy that counts requests, and the cluster behind it.
fn cluster() -> (Proxy, Cluster) {
    let mut spec = ClusterSpec::one().offsets_partitions(50).property("group.consumer.max.size", "2000");
    // On two cores, it takes minutes until 500 members have joined.
    for (name, value) in [("session.timeout.ms", "300000"), ("heartbeat.interval.ms", "15000")] {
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

fn measure_fleet(groups: usize, arguments: &Arguments) {
    let (proxy, kafka) = cluster();
    fleet::run(&kafka, groups, || {
        println!("\n## {groups} groups\n");
        if arguments.serve {
            proxy.delay(arguments.delay.unwrap_or_default());
            println!("At {}, and behind the proxy at {}. Enter ends it.", kafka.bootstrap(), proxy.address());
            return drop(std::io::stdin().lines().next());
        }
        side_by_side(&kafka.bootstrap(), Duration::from_secs(arguments.window), arguments);
        latency::one_look(&kafka.bootstrap(), fleet::MEMBERS, Duration::ZERO, arguments);
        latency::oldest_figure(&kafka.bootstrap());
        requests(&proxy, arguments);
        if let Some(delay) = arguments.delay {
            proxy.delay(delay);
            latency::one_look(&proxy.address(), fleet::MEMBERS, delay, arguments);
        }
    });
}

fn measure(shape: Shape, arguments: &Arguments) {
    let (proxy, kafka) = cluster();
    eprintln!("{}: starting {} members", shape.name, shape.groups * shape.members);
    let _running = shape.start(&kafka);
    // The broker is busy with hundreds of members that join.
    std::thread::sleep(SETTLES);
    let window = Duration::from_secs(arguments.window);
    println!("\n## Workload {}: {shape:?}\n", shape.name);
    side_by_side(&kafka.bootstrap(), window, arguments);
    latency::one_look(&kafka.bootstrap(), shape.members, Duration::ZERO, arguments);
    requests(&proxy, arguments);
}

fn watchers(bootstrap: &str, arguments: &Arguments) -> Vec<(&'static str, Watcher)> {
    let interval = format!("{}s", INTERVAL.as_secs());
    let mut all = vec![
        ("lagtop, log off", Watcher::dashboard(bootstrap, &interval, "off")),
        ("lagtop, log on", Watcher::dashboard(bootstrap, &interval, "require")),
    ];
    if let Some(path) = &arguments.kminion {
        all.push(("kminion (admin API)", Watcher::kminion(path, bootstrap)));
    }
    if arguments.exporter {
        all.push(("lagtop exporter, log off", Watcher::exporter(bootstrap, &interval)));
    }
    all
}

/// Runs all watchers at the same time.
fn side_by_side(bootstrap: &str, window: Duration, arguments: &Arguments) {
    let mut watchers = watchers(bootstrap, arguments);
    // Do not measure what they read only once, at the start.
    let settle = |time: Duration| {
        watcher::watch(&watchers.iter().map(|(_, watcher)| watcher).collect::<Vec<_>>(), time, INTERVAL);
    };
    settle(Duration::from_secs(20));
    let mut rows: Vec<(String, u32)> = Vec::new();
    for (name, watcher) in &watchers {
        let (own, child) = watcher.pids();
        rows.push(((*name).to_owned(), own));
        rows.extend(child.map(|child| (format!("{name}: its collector"), child)));
    }
    let before: Vec<f64> = rows.iter().map(|(_, pid)| process::cpu_ms(*pid)).collect();
    let began = std::time::Instant::now();
    settle(window);
    let took = began.elapsed();
    println!("| watching | CPU ms per {} s | peak MB |\n| --- | --- | --- |", INTERVAL.as_secs());
    for ((name, pid), before) in rows.iter().zip(before) {
        // kminion works for each scrape, and lagtop by the clock.
        let window = if name.starts_with("kminion") { window } else { took };
        let each = (process::cpu_ms(*pid) - before) * INTERVAL.as_secs_f64() / window.as_secs_f64();
        println!("| {name} | {each:.1} | {:.0} |", process::peak_kb(*pid) as f64 / 1024.0);
    }
    watchers.truncate(1);
    if let (_, Watcher::Dashboard(terminal)) = &mut watchers[0] {
        latency::keys(terminal);
    }
}

/// Records the requests of each program, one after the other, through the proxy.
fn requests(proxy: &Proxy, arguments: &Arguments) {
    let (address, window) = (proxy.address(), 2 * INTERVAL);
    println!("\n| requests by API key | |\n| --- | --- |");
    let interval = format!("{}s", INTERVAL.as_secs());
    let collectors =
        [("lagtop collect", &[][..]), ("lagtop collect --coordinator-log off", &["--coordinator-log", "off"])];
    for (name, more) in collectors {
        watched(name, &Watcher::collector(&address, &interval, more), proxy, window);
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
