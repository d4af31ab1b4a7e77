//! What the past costs at the first look: `--workload past`. 100 groups with 20 partitions each are all behind.

use std::thread;
use std::time::{Duration, Instant, SystemTime};

use super::process;
use super::support::{Cluster, Proxy, Running, snapshot};
use super::watcher::lagtop;
use super::{INTERVAL, listed, since};

const GROUPS: usize = 100;
const PARTITIONS: i32 = 20;
/// Seconds between two records, and between two commits.
const EVERY: i64 = 30;
const HOUR: i64 = 3600;

/// Writes the last hour. Each group reads at half the pace of the producers.
fn write(kafka: &Cluster) {
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("after 1970").as_millis() as i64;
    let times: Vec<i64> = (0..HOUR / EVERY).rev().map(|step| now - step * EVERY * 1000).collect();
    for number in 0..GROUPS {
        let (topic, group) = (format!("past-{number:03}"), format!("late-{number:03}"));
        kafka.create_topic(&topic, PARTITIONS as usize);
        (0..PARTITIONS).for_each(|partition| _ = kafka.produce_at(&topic, partition, &times));
        let commits: Vec<_> = (0..).zip(&times).map(|(step, time)| (step / 2, *time)).collect();
        let commits = commits.iter().flat_map(|(offset, time)| {
            let topic = topic.as_str();
            (0..PARTITIONS).map(move |partition| (topic, partition, *offset, *time))
        });
        kafka.commit_at(&group, kafka.partition_of(&group), &commits.collect::<Vec<_>>());
        let newest: Vec<_> = (0..PARTITIONS).map(|partition| (topic.as_str(), partition, HOUR / EVERY / 2)).collect();
        kafka.commit_standalone(&group, &newest);
    }
}

/// Compares a first snapshot that asks for the past with one that does not.
pub(crate) fn measure(kafka: &Cluster, proxy: &Proxy, rounds: usize) {
    write(kafka);
    println!("| first look, median of {rounds} | ms | CPU ms | requests | LAGGING |\n| --- | --- | --- | --- | --- |");
    for history in ["auto", "off"] {
        let command = |address: &str| lagtop(&["snapshot", "-b", address, "--history", history]);
        let mut costs: Vec<(f64, f64)> = Vec::new();
        for _ in 0..rounds {
            let begun = Instant::now();
            let cost = process::run(&mut command(&kafka.bootstrap()));
            costs.push((cost.cpu_ms, begun.elapsed().as_secs_f64() * 1000.0));
        }
        costs.sort_by(|a, b| a.0.total_cmp(&b.0));
        let (cpu, took) = costs[costs.len() / 2];
        let before = proxy.requests();
        process::run(&mut command(&proxy.address()));
        let requests = listed(&since(&before, &proxy.requests()), 1.0);
        let told = snapshot(&kafka.bootstrap(), &["--history", history]);
        let lagging = |group: &&serde_json::Value| group["verdict"] == "LAGGING";
        let lagging = told["groups"].as_array().into_iter().flatten().filter(lagging).count();
        println!("| `--history {history}` | {took:.0} | {cpu:.0} | {requests} | {lagging} |");
    }
    measure_dating(kafka, proxy);
}

/// What the broker does for a lagtop that keeps running while all those commits move, so that it searches at its limit.
fn measure_dating(kafka: &Cluster, proxy: &Proxy) {
    const WINDOW: Duration = Duration::from_secs(30);
    let intervals = WINDOW.div_duration_f64(INTERVAL);
    println!("\n| after the first look, per 5 s | CPU ms on the broker | requests |\n| --- | --- | --- |");
    for (step, history) in [(1, "auto"), (2, "off")] {
        let folder = tempfile::tempdir().expect("a folder");
        let mut record = lagtop(&["record", "-b", &proxy.address(), "--history", history, "-o"]);
        let _recorder = Running::start(record.arg(folder.path().join("past.lagtop")));
        thread::sleep(2 * INTERVAL);
        for number in 0..GROUPS {
            let (topic, offset) = (format!("past-{number:03}"), HOUR / EVERY / 2 + step);
            let commits: Vec<_> = (0..PARTITIONS).map(|partition| (topic.as_str(), partition, offset)).collect();
            kafka.commit_standalone(&format!("late-{number:03}"), &commits);
        }
        thread::sleep(INTERVAL);
        let (requests, cpu_ms) = (proxy.requests(), process::cpu_ms(kafka.broker_pid(1)));
        thread::sleep(WINDOW);
        let cpu_ms = (process::cpu_ms(kafka.broker_pid(1)) - cpu_ms) / intervals;
        let requests = listed(&since(&requests, &proxy.requests()), intervals);
        println!("| `--history {history}` | {cpu_ms:.0} | {requests} |");
    }
}
