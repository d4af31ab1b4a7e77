//! Whether the headroom comes true: `cargo bench --bench diagnosis -- --headroom`, about 18 minutes. Groups with uneven
//! keys stop once. Their input then rises to 0.85 and to 1.15 times what lagtop says that they can take. That is
//! repeated under the lag-balanced plan, and after a restart of lagtop.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Mutex;
use std::thread;

use crate::deployment::Deployment;
use crate::support::exporter::{Exporter, samples};
use crate::support::{Cluster, lagtop, run};
use crate::worker::Library::{Java, Librdkafka};
use crate::workloads::{Workload, group};
use crate::{default_cluster, now_ms, producer, sleep_until};

/// Records per second for each partition. A member reads 50, and range gives the first two to one member.
const UNEVEN_KEYS: [f64; 6] = [14.0, 10.0, 4.0, 3.0, 3.0, 2.0];
const MEMBERS: usize = 3;
/// Seconds from the start.
const STOP_S: i64 = 50;
const RETURN_S: i64 = 120;
const RESTART_S: i64 = 750;
const READINGS_S: [(i64, &str); 3] = [(260, "after the stop"), (560, "after the plan"), (840, "after a restart")];
/// How long each of the two inputs lasts.
const STEP_S: i64 = 90;
const END_S: i64 = 1025;

fn workloads() -> [Workload; 3] {
    [
        // A full batch would hold up each rebalance for 10 s.
        group("java", Java, MEMBERS, &UNEVEN_KEYS).set("max.poll.records", "20"),
        group("java-848", Java, MEMBERS, &UNEVEN_KEYS).set("max.poll.records", "20").kip848(),
        group("librdkafka", Librdkafka, MEMBERS, &UNEVEN_KEYS),
    ]
}

struct Watcher<'a> {
    kafka: &'a Cluster,
    state: &'a Path,
    exporter: Mutex<Option<Exporter>>,
}

impl Watcher<'_> {
    fn restart(&self) {
        let mut exporter = self.exporter.lock().unwrap();
        drop(exporter.take());
        // Without the past, only the state file knows the capacity.
        let line = ["exporter", "-b", &self.kafka.bootstrap(), "--coordinator-log", "off", "--state"];
        *exporter = Some(Exporter::start(lagtop(&line).arg(self.state)));
    }

    fn headroom(&self, group: &str) -> Option<f64> {
        let metrics = samples(&self.exporter.lock().unwrap().as_ref()?.scrape());
        metrics.get(&format!("lagtop_group_headroom_ratio{{group=\"{group}\"}}")).copied()
    }

    /// Only a classic Java group can follow a plan. The others get the built-in assignor that parts busy neighbours.
    fn settings_to_balance(&self, workload: &Workload) -> BTreeMap<String, String> {
        if workload.worker.library == Librdkafka {
            return [("partition.assignment.strategy".to_owned(), "roundrobin,range".to_owned())].into();
        }
        let line = ["plan", "-b", &self.kafka.bootstrap(), "-g", workload.name, "--format", "properties", "--state"];
        let printed = run(lagtop(&line).arg(self.state)).out;
        let settings = printed.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once('='));
        settings.map(|(key, value)| (key.to_owned(), value.to_owned())).collect()
    }
}

pub(crate) fn main(folder: &Path) {
    let (kafka, workloads) = (&Cluster::start(&default_cluster()), &workloads());
    for workload in workloads {
        kafka.create_topic(workload.name, workload.partitions());
    }
    std::fs::create_dir_all(folder).expect("the folder");
    let state = folder.join("headroom.json");
    let _ = std::fs::remove_file(&state);
    let watcher = &Watcher { kafka, state: &state, exporter: Mutex::default() };
    watcher.restart();
    let (started_ms, inputs) = (now_ms(), workloads.each_ref().map(|workload| Mutex::new(workload.input.clone())));
    println!("| group | reading | headroom | at 0.85 times that | at 1.15 times |\n| --- | --- | --- | --- | --- |");
    thread::scope(|scope| {
        for (workload, input) in workloads.iter().zip(&inputs) {
            scope.spawn(move || operate(watcher, workload, input, started_ms));
        }
        scope.spawn(move || {
            sleep_until(started_ms + RESTART_S * 1000);
            watcher.restart();
        });
        producer::run(&kafka.bootstrap(), workloads, &inputs, started_ms, 0..END_S);
    });
}

fn operate(watcher: &Watcher<'_>, workload: &Workload, input: &Mutex<Vec<f64>>, started_ms: i64) {
    let wait_for = |second: i64| sleep_until(started_ms + second * 1000);
    let multiply_input = |factor: f64| *input.lock().unwrap() = UNEVEN_KEYS.map(|rate| factor * rate).into();
    let mut deployment = Deployment::start(watcher.kafka, workload, input, started_ms);
    for (second, members) in [(STOP_S, 0), (RETURN_S, MEMBERS)] {
        wait_for(second);
        deployment.scale_to(members);
    }
    for (round, (second, name)) in READINGS_S.into_iter().enumerate() {
        // The plan is made while the input is still the usual one, and applied after the first round.
        wait_for(second - 20);
        let settings = if round == 0 { watcher.settings_to_balance(workload) } else { BTreeMap::new() };
        wait_for(second);
        let Some(headroom) = watcher.headroom(workload.name) else {
            println!("| {} | {name} | unknown | | |", workload.name);
            continue;
        };
        let [below, above] = [(1, 0.85), (2, 1.15)].map(|(step, share)| {
            multiply_input(share * headroom);
            wait_for(second + step * STEP_S);
            // The members themselves know whether the records that they read in the last seconds had waited.
            if deployment.was_late_since(now_ms() / 1000 - 10) { "falls behind" } else { "keeps up" }
        });
        println!("| {} | {name} | {headroom:.2} | {below} | {above} |", workload.name);
        multiply_input(1.0);
        if !settings.is_empty() {
            deployment.restart_in_turn(settings, |_| sleep_until(now_ms() + 7000));
        }
    }
    deployment.finish();
}
