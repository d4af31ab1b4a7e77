//! The exporter's memory for an hour beside a real broker, with and without `__consumer_offsets`. Each second, two groups
//! with new names appear and the two oldest of 40 are deleted. Needs Linux. `LAGTOP_BENCH_BINARY` names another build.
#![allow(clippy::expect_used, clippy::print_stdout)]

#[path = "../tests/support/mod.rs"]
mod support;

use std::process::Command;
use std::time::{Duration, Instant};

use support::exporter::{Exporter, process_status, samples};
use support::{Cluster, ClusterSpec, LAGTOP};

const SECONDS: u64 = 3600;
const GROUPS: u64 = 40;

fn main() {
    if !std::env::args().any(|argument| argument == "--bench") {
        return;
    }
    let kafka = Cluster::start(&ClusterSpec::one());
    kafka.create_topic("t", 4);
    let binary = std::env::var("LAGTOP_BENCH_BINARY").unwrap_or_else(|_| LAGTOP.to_owned());
    let exporters = ["auto", "off"].map(|log| {
        let args = ["exporter", "-b", &kafka.bootstrap(), "-i", "5s", "--per-partition", "--coordinator-log", log];
        Exporter::start(Command::new(&binary).env_clear().args(args))
    });
    println!("minute, groups so far; with and without the log: series, exporter KiB, collector KiB (anonymous RSS)");
    let began = Instant::now();
    for second in 0..=SECONDS {
        let end = kafka.produce("t", 0, 1);
        for group in [2 * second, 2 * second + 1] {
            kafka.alter_offsets(&format!("g{group}"), &[("t", 0, end), ("t", 1, 0), ("t", 2, 0), ("t", 3, 0)]);
            if let Some(oldest) = group.checked_sub(GROUPS) {
                kafka.delete_group(&format!("g{oldest}"));
            }
        }
        if second % 5 == 0 {
            let [with_log, without_log] = exporters.each_ref().map(measure);
            if second % 120 == 0 {
                println!("{:3} {:5} {with_log} {without_log}", second / 60, 2 * second);
            }
        }
        std::thread::sleep(Duration::from_secs(second + 1).saturating_sub(began.elapsed()));
    }
}

fn measure(exporter: &Exporter) -> String {
    let series = samples(&exporter.scrape()).len();
    let [own, collector] = [exporter.process.id(), exporter.collector()]
        .map(|pid| process_status(pid, "RssAnon:").expect("a running process"));
    format!("{series:8} {own:6} {collector:6}")
}
