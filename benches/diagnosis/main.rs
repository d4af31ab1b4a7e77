//! Measures whether lagtop's diagnoses come true: `cargo bench --bench diagnosis`, about 11 minutes. Healthy and faulty
//! groups run side by side on a real broker, while lagtop records them with and without `__consumer_offsets`. The
//! benchmark follows the advice, and watches what happens. docs/reference/accuracy.md has the method and the results.
#![allow(clippy::print_stdout, clippy::print_stderr, clippy::unwrap_used, clippy::expect_used, clippy::panic)]

mod deployment;
mod headroom;
mod paged;
mod planned;
mod producer;
mod replay;
mod score;
#[path = "../../tests/support/mod.rs"]
mod support;
mod worker;
mod workloads;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, Mutex};
use std::time::{Duration, SystemTime};
use std::{fs, thread};

use clap::Parser;
use deployment::{Deployment, Outcome};
use lagtop::internal::diagnosis::View;
use lagtop::internal::model::Wall;
use serde::{Deserialize, Serialize};
use support::{Cluster, ClusterSpec, Running};
use workloads::Workload;

/// Seconds from the start: when faults and bursts begin, when the advice is read and followed, and when the run ends.
const ONSET_S: i64 = 60;
const DIAGNOSIS_S: i64 = 260;
const END_S: i64 = 600;
/// The name of each mode, and its `--coordinator-log`. The advice of the first one is followed.
const MODES: [(&str, &str); 2] = [("log", "require"), ("polling", "off")];

#[derive(Debug, Parser)]
#[allow(clippy::struct_excessive_bools)] // each is a flag
struct Arguments {
    /// The folder for the recordings and for run.json. A new run replaces them.
    #[arg(long, default_value = concat!(env!("CARGO_TARGET_TMPDIR"), "/diagnosis"))]
    folder: PathBuf,
    /// Score the run in the folder again with this build, without a broker.
    #[arg(long)]
    replay: bool,
    /// Only the workloads whose name contains this. The Zipf groups run only if it begins with `zipf`.
    #[arg(long, default_value = "")]
    only: String,
    /// Instead, start lagtop minutes into the faults, and score its first minute and the recovery.
    #[arg(long, conflicts_with = "only")]
    paged: bool,
    /// Instead, raise the input of healthy groups to just below and above their headroom.
    #[arg(long, conflicts_with_all = ["only", "paged", "replay"])]
    headroom: bool,
    /// The seed of the Zipf groups, and of the groups' shapes with `--paged`.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// `cargo bench` passes this option.
    #[arg(long, hide = true)]
    bench: bool,
}

/// What a run knows without lagtop.
#[derive(Debug, Serialize, Deserialize)]
struct Run {
    started_ms: i64,
    outcomes: BTreeMap<String, Outcome>,
}

fn main() {
    let Arguments { folder, replay, only, paged, headroom, seed, .. } = Arguments::parse();
    if headroom {
        return headroom::main(&folder);
    }
    if paged {
        return paged::main(&folder, seed, replay);
    }
    // Each of their plans replays the whole recording, which would take too long beside the other workloads.
    let mut workloads = if only.starts_with("zipf") { planned::workloads(seed) } else { workloads::all() };
    workloads.retain(|workload| workload.name.contains(&only));
    assert!(!workloads.is_empty(), "no workload has {only:?} in its name");
    let file = folder.join("run.json");
    if !replay {
        fs::create_dir_all(&folder).expect("the folder");
        fs::write(&file, serde_json::to_vec(&run(&folder, &workloads)).unwrap()).expect("run.json");
    }
    let run: Run = serde_json::from_slice(&fs::read(&file).expect("run.json of an earlier run")).expect("run.json");
    let started = lagtop::internal::model::rfc3339(Wall(run.started_ms)).unwrap_or_default();
    println!("Second 0 is {started}. The recordings are in {}.\n", folder.display());
    score::print(&folder, &workloads, &run);
}

/// Kafka's defaults, where the tests' cluster has shorter times.
fn default_cluster() -> ClusterSpec {
    ClusterSpec::one()
        .property("group.initial.rebalance.delay.ms", "3000")
        .property("group.min.session.timeout.ms", "6000")
        .property("group.consumer.session.timeout.ms", "45000")
        .property("group.consumer.heartbeat.interval.ms", "5000")
}

fn run(folder: &Path, workloads: &[Workload]) -> Run {
    let kafka = &Cluster::start(&default_cluster());
    for workload in workloads {
        for topic in &workload.worker.topics {
            kafka.create_topic(topic, workload.partitions());
        }
    }
    let _recorders = MODES.map(|(mode, log)| {
        let file = recording(folder, mode);
        // An existing recording would be continued.
        let _ = fs::remove_file(&file);
        Running::start(support::lagtop(&["record", "-b", &kafka.bootstrap(), "--coordinator-log", log, "-o"]).arg(file))
    });
    let started_ms = now_ms();
    let at = move |second: i64| started_ms + second * 1000;
    eprintln!("running {} workloads for {END_S} s", workloads.len());
    let inputs: Vec<_> = workloads.iter().map(|workload| Mutex::new(workload.later_input.clone())).collect();
    let diagnosis = &LazyLock::new(|| {
        let mut newest = View::default();
        replay::play(&recording(folder, MODES[0].0), |view| newest = view);
        newest
    });
    let outcomes = thread::scope(|scope| {
        let operators = workloads.iter().zip(&inputs).map(|(workload, input)| {
            scope.spawn(move || {
                let mut deployment = Deployment::start(kafka, workload, input, at(ONSET_S));
                sleep_until(at(ONSET_S));
                deployment.onset();
                sleep_until(at(DIAGNOSIS_S + 1));
                let group = diagnosis.group(&workload.name.into()).expect("the group in the recording");
                deployment.treat(group, &recording(folder, MODES[0].0));
                sleep_until(at(END_S));
                (workload.name.to_owned(), deployment.finish())
            })
        });
        let operators: Vec<_> = operators.collect();
        producer::run(&kafka.bootstrap(), workloads, &inputs, started_ms, ONSET_S..END_S);
        operators.into_iter().map(|operator| operator.join().expect("a workload that runs to its end")).collect()
    });
    Run { started_ms, outcomes }
}

fn recording(folder: &Path, mode: &str) -> PathBuf {
    folder.join(format!("{mode}.lagtop"))
}

/// Unix time, which the Java process and the recordings share.
fn now_ms() -> i64 {
    Wall::from(SystemTime::now()).0
}

fn sleep_until(unix_ms: i64) {
    thread::sleep(Duration::from_millis(u64::try_from(unix_ms - now_ms()).unwrap_or(0)));
}
