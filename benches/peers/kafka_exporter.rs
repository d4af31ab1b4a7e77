//! `--compat kafka-exporter` beside the original: whether their series are equal, and what each costs.

use std::collections::{BTreeMap, BTreeSet};
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::json;

use super::fleet::Fleet;
use super::support::exporter::{get, samples};
use super::support::{Cluster, ClusterSpec, DEADLINE, GroupSpec, Running, reserved_address, wait_until};
use super::watcher::{self, Watcher};
use super::{Arguments, cluster, listed, process, since};

const SCRAPE_INTERVAL: Duration = Duration::from_secs(15);

fn original(arguments: &Arguments, bootstrap: &str) -> Watcher {
    let port = reserved_address().port();
    let mut command = Command::new(arguments.kafka_exporter.as_ref().expect("--kafka-exporter PATH"));
    command.args([format!("--kafka.server={bootstrap}"), format!("--web.listen-address=127.0.0.1:{port}")]);
    let process = Running::start(command.stderr(Stdio::null()));
    wait_until("kafka_exporter", DEADLINE, || {
        get(&format!("127.0.0.1:{port}"), "/healthz").map_err(|error| error.to_string())
    });
    Watcher::Exporter { process, port }
}

fn imitation(bootstrap: &str) -> Watcher {
    Watcher::exporter(watcher::binary(), bootstrap, &["--compat=kafka-exporter"])
}

/// The `kafka_` series, with their labels sorted.
fn series(exporter: &Watcher) -> BTreeMap<String, f64> {
    let Watcher::Exporter { port, .. } = exporter else { panic!("no exporter") };
    let all = samples(&get(&format!("127.0.0.1:{port}"), "/metrics").unwrap().1);
    let sorted = |(series, value): (String, f64)| {
        let mut parts: Vec<&str> = series.split_terminator(['{', ',', '}']).collect();
        parts[1..].sort_unstable();
        (parts.join(" "), value)
    };
    all.into_iter().filter(|(series, _)| series.starts_with("kafka_")).map(sorted).collect()
}

/// Prints each series that differs, on three brokers of which one is stopped. Nothing moves meanwhile.
pub(crate) fn compare_series(arguments: &Arguments) {
    let kafka = Cluster::start(&ClusterSpec::three());
    for (topic, replicas) in [("orders", 3), ("orders.DLT", 3), ("purged", 3), ("single", 1)] {
        kafka.create_topic_with(topic, json!({"partitions": 3, "replication": replicas}));
        for partition in 0..3 {
            kafka.produce(topic, partition, 10);
        }
    }
    let _members = [GroupSpec::classic("classic", "range"), GroupSpec::consumer("kip848")].map(|spec| {
        let members = kafka.start_group(&spec.topics(&["orders"]), 1);
        members[0].commit_offsets(&[("orders", 0, 1), ("orders", 1, 2), ("orders", 2, 10)]);
        members
    });
    kafka.alter_offsets("uncommitted", &[("orders", 0, 4)]);
    for (group, topic, offset) in [("past-end", "orders", 99), ("purged", "purged", 2), ("leaderless", "single", 3)] {
        kafka.alter_offsets(
            group,
            &[0, 1, 2].map(|partition| (topic, partition, if partition == 0 { offset } else { 5 })),
        );
    }
    kafka.delete_records(&[("purged", 0, 6)]);
    let bootstrap = kafka.bootstrap().split(',').next().unwrap().to_owned();
    let exporters = [original(arguments, &bootstrap), imitation(&bootstrap)];
    kafka.stop_broker(3);
    // The original keeps Metadata for 30 s.
    thread::sleep(Duration::from_secs(35));
    let [theirs, ours] = exporters.each_ref().map(series);
    let all: BTreeSet<&String> = theirs.keys().chain(ours.keys()).collect();
    let (equal, others): (Vec<_>, Vec<_>) = all.into_iter().partition(|it| theirs.get(*it) == ours.get(*it));
    println!("{} series are equal.\n\n| series | kafka_exporter | lagtop |\n| --- | --- | --- |", equal.len());
    for series in others {
        println!("| {series} | {:?} | {:?} |", theirs.get(series), ours.get(series));
    }
}

/// 1,000 groups and 10,000 partitions. The two take turns, since one proxy counts the requests of both.
pub(crate) fn compare_cost(arguments: &Arguments) {
    let (proxy, kafka) = cluster();
    // The groups read 2,000 partitions.
    for number in 0..16 {
        kafka.create_topic(&format!("unread-{number}"), 500);
    }
    Fleet::Healthy(1000).run(&kafka, || {
        println!(
            "| for each scrape | CPU ms | PSS MB | seconds to the next | requests |\n| --- | --- | --- | --- | --- |"
        );
        let measure = |name: &str, exporter: Watcher| {
            let (own, child) = exporter.pids();
            let sum = |figure: fn(u32) -> f64| figure(own) + child.map_or(0.0, figure);
            watcher::watch(&[&exporter], SCRAPE_INTERVAL, SCRAPE_INTERVAL);
            let (cpu, requests, began) = (sum(process::cpu_ms), proxy.requests(), Instant::now());
            watcher::watch(&[&exporter], Duration::from_secs(arguments.window), SCRAPE_INTERVAL);
            let scrapes = arguments.window.div_ceil(SCRAPE_INTERVAL.as_secs()) as f64;
            let (cpu, period) = ((sum(process::cpu_ms) - cpu) / scrapes, began.elapsed().as_secs_f64() / scrapes);
            let requests = listed(&since(&requests, &proxy.requests()), scrapes);
            println!("| {name} | {cpu:.0} | {:.0} | {period:.0} | {requests} |", sum(process::pss_mb));
        };
        measure("lagtop", imitation(&proxy.address()));
        measure("kafka_exporter", original(arguments, &proxy.address()));
    });
}
