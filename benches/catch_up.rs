//! Measures how fast the coordinator log is read: fills `__consumer_offsets` with commits and reads it from its beginning,
//! then adds more. At the end it also reads it with one group selected, and with none. `cargo bench --bench catch_up`.
#![allow(clippy::print_stdout, clippy::expect_used)]

#[path = "../tests/support/mod.rs"]
mod support;

use std::time::Instant;

use support::{Cluster, ClusterSpec, Frames, Offset};

const PARTITIONS: usize = 1000;
const GROUPS: usize = 50;
const LENGTHS: [usize; 4] = [100_000, 500_000, 1_000_000, 2_000_000];

fn main() {
    let kafka = Cluster::start(&ClusterSpec::one());
    kafka.create_topic("t", PARTITIONS);
    println!("| records | groups | s | records a second | decoding |\n| --- | --- | --- | --- | --- |");
    let mut written = 0;
    for length in LENGTHS {
        write(&kafka, written / PARTITIONS..length / PARTITIONS);
        written = length;
        read(&kafka, "all", "*");
    }
    read(&kafka, "one of 50", "g7");
    read(&kafka, "none", "none");
}

/// Each round is a commit of every partition.
fn write(kafka: &Cluster, rounds: std::ops::Range<usize>) {
    for round in rounds {
        let at = i64::try_from(round).expect("fits");
        let partitions = 0..i32::try_from(PARTITIONS).expect("fits");
        let commits: Vec<Offset> = partitions.map(|partition| ("t", partition, at)).collect();
        kafka.alter_offsets(&format!("g{}", round % GROUPS), &commits);
    }
}

fn read(kafka: &Cluster, what: &str, groups: &str) {
    let begun = Instant::now();
    let frames = Frames::collect(&kafka.bootstrap(), &["-g", groups, "--log-history", "all"]);
    let log = frames.until("the log to be read", |told| match &told.facts.log {
        Some(log) if log.partitions > 0 && log.caught_up == log.partitions => Ok(log.clone()),
        other => Err(format!("{other:?}")),
    });
    let took = begun.elapsed().as_secs_f64();
    let decoding = log.decoding_ms as f64 / 1000.0;
    println!("| {} | {what} | {took:.1} | {:.0} | {decoding:.2} s |", log.read, log.read as f64 / took);
}
