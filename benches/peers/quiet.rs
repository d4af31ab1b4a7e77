//! What the dashboard costs beside a cluster in which nothing happens, and how soon it answers a key: `--workload quiet`.

use std::thread;
use std::time::Duration;

use super::support::Cluster;
use super::{process, watcher};

const GROUPS: usize = 20;
const PARTITIONS: i32 = 12;
/// Times are shown in seconds at first, and later in minutes.
const SETTLES: Duration = Duration::from_secs(60);

pub(crate) fn measure(kafka: &Cluster, window: Duration) {
    for number in 0..GROUPS {
        let topic = format!("rest-{number:02}");
        kafka.create_topic(&topic, PARTITIONS as usize);
        kafka.produce(&topic, 0, 100);
        let end = |partition: i32| if partition == 0 { 100 } else { 0 };
        let commits = (0..PARTITIONS).map(|partition| (topic.as_str(), partition, end(partition)));
        kafka.commit_standalone(&format!("resting-{number:02}"), &commits.collect::<Vec<_>>());
    }
    let mut terminal = watcher::in_terminal(watcher::binary(), &["-b", &kafka.bootstrap()], (80, 24));
    terminal.shows("resting-00");
    thread::sleep(SETTLES);
    let pids: Vec<u32> = process::children(terminal.pid()).into_iter().chain([terminal.pid()]).collect();
    let cpu = || pids.iter().map(|pid| process::cpu_ms(*pid)).sum::<f64>();
    let (cpu_before, written) = (cpu(), terminal.bytes_written());
    thread::sleep(window);
    let seconds = window.as_secs_f64();
    let (share, bytes) = ((cpu() - cpu_before) / seconds / 10.0, terminal.bytes_written() - written);
    println!("| nothing happens | |\n| --- | --- |");
    println!("| CPU time of dashboard and collector | {share:.2} % of a core |");
    println!("| written to the terminal | {:.0} bytes a second |", bytes as f64 / seconds);
    super::latency::keys(&mut terminal);
}
