//! How the monitor's cost grows with the cluster, and whether its memory stays flat over a day: `cargo bench --bench growth`.
//! Every group commits in every poll, so all of them are judged again.
#![allow(clippy::print_stdout, clippy::expect_used)]

mod facts;

use std::time::{Duration, Instant};

use lagtop::internal::diagnosis::Monitor;

/// Polls before the first that is measured, so that there is a history.
const BEFORE: u64 = 40;
const MEASURED: u64 = 15;

fn main() {
    // First, since what the big clusters take is not given back to the system.
    soak();
    println!("\n| groups | members | partitions | ms a poll | µs a partition |\n| --- | --- | --- | --- | --- |");
    let shapes = [(10, 4, 200), (100, 4, 20), (1000, 2, 2), (100, 4, 5), (100, 4, 80), (1000, 4, 100), (10_000, 2, 6)];
    for (groups, members, partitions) in shapes {
        let time = fastest(groups, members, partitions);
        let all = groups * partitions;
        let each = time.as_secs_f64() * 1e6 / all as f64;
        println!("| {groups} | {} | {all} | {:.2} | {each:.1} |", groups * members, time.as_secs_f64() * 1e3);
    }
}

/// The fastest of several polls: what else the machine does can only add to it.
fn fastest(groups: usize, members: usize, partitions: usize) -> Duration {
    let mut monitor = Monitor::default().with_packed_groups();
    (0..BEFORE).for_each(|number| monitor.fold(facts::poll(number, groups, members, partitions)));
    let polls = (BEFORE..BEFORE + MEASURED).map(|number| {
        let frame = facts::poll(number, groups, members, partitions);
        let began = Instant::now();
        monitor.fold(frame);
        began.elapsed()
    });
    polls.min().unwrap_or_default()
}

/// A day of polls, one every 2 s, as fast as they can be folded.
fn soak() {
    println!("| hours of polls | resident MB |\n| --- | --- |");
    let mut monitor = Monitor::default().with_packed_groups();
    for hour in 1..=24u64 {
        for number in (hour - 1) * 1800..hour * 1800 {
            monitor.fold(facts::poll(number, 10, 4, 12));
        }
        if [1, 2, 6, 12, 24].contains(&hour) {
            println!("| {hour} | {:.1} |", resident_mb());
        }
    }
}

fn resident_mb() -> f64 {
    let statm = std::fs::read_to_string("/proc/self/statm").expect("Linux");
    let pages: f64 = statm.split(' ').nth(1).and_then(|pages| pages.parse().ok()).expect("a number of pages");
    pages * rustix::param::page_size() as f64 / 1024.0 / 1024.0
}
