//! From the page to the recovery: `cargo bench --bench diagnosis -- --paged`, about 14 minutes. Two lagtops start minutes
//! into the commonest faults, one of them as a user whose ACLs allow only DESCRIBE. An operator who knows the truth then
//! fixes some faults. All clients keep their default batch sizes.

mod faults;
mod score;

use std::path::Path;
use std::sync::Mutex;
use std::{fs, thread};

use crate::deployment::Deployment;
use crate::support::{self, Cluster, Running};
use crate::workloads::Workload;
use crate::{default_cluster, now_ms, producer, recording, sleep_until};
use faults::{Fault, Fix};

/// Seconds from the start. The fix comes before a hung member is evicted, five minutes after the onset.
const ONSET_S: i64 = 130;
const OPENED_S: i64 = 340;
const FIXED_S: i64 = 410;
const END_S: i64 = 800;
const WITH_LOG: &str = "paged-log";
const DESCRIBE_ONLY: &str = "paged-describe";
const LOGIN: [&str; 4] = [
    "-Xsecurity.protocol=SASL_PLAINTEXT",
    "-Xsasl.mechanism=PLAIN",
    "-Xsasl.username=on-call",
    "-Xsasl.password=secret",
];

/// With `replay`, scores the run in the folder again.
pub(crate) fn main(folder: &Path, seed: u64, replay: bool) {
    let file = folder.join("paged.json");
    if !replay {
        fs::create_dir_all(folder).expect("the folder");
        let started_ms = run(folder, &faults::all(seed));
        fs::write(&file, serde_json::to_vec(&(seed, started_ms)).unwrap()).expect("paged.json");
    }
    let (seed, started_ms) = serde_json::from_slice(&fs::read(&file).expect("an earlier run")).expect("paged.json");
    for mode in [WITH_LOG, DESCRIBE_ONLY] {
        println!("{}", recording(folder, mode).display());
        score::print(&recording(folder, mode), &faults::all(seed), started_ms);
    }
}

/// Returns the Unix time of second 0, in milliseconds.
fn run(folder: &Path, faults: &[Fault]) -> i64 {
    let kafka = &Cluster::start(&default_cluster().sasl(&[("on-call", "secret")]).acls());
    for resource in ["GROUP", "TOPIC"] {
        kafka.allow("User:on-call", resource, "*", "DESCRIBE");
    }
    let workloads: Vec<Workload> = faults.iter().map(|fault| fault.workload.clone()).collect();
    for workload in &workloads {
        kafka.create_topic(workload.name, workload.partitions());
    }
    eprintln!("running {} workloads for {END_S} s on {}", faults.len(), kafka.bootstrap());
    let inputs: Vec<_> = workloads.iter().map(|workload| Mutex::new(workload.later_input.clone())).collect();
    let started_ms = now_ms();
    let at = move |second: i64| started_ms + second * 1000;
    let record = |mode, bootstrap: String, login: &[&str]| {
        // An existing recording would be continued.
        let _ = fs::remove_file(recording(folder, mode));
        Running::start(support::lagtop(&["record", "-b", &bootstrap, "-o"]).arg(recording(folder, mode)).args(login))
    };
    thread::scope(|scope| {
        for (fault, input) in faults.iter().zip(&inputs) {
            scope.spawn(move || {
                let mut deployment = Deployment::start(kafka, &fault.workload, input, at(ONSET_S));
                sleep_until(at(ONSET_S));
                deployment.onset();
                sleep_until(at(FIXED_S));
                match fault.fix {
                    Fix::Members(members) | Fix::TooFewMembers(members) => deployment.scale_to(members),
                    Fix::Restart => deployment.replace_first_member(),
                    Fix::None => {}
                }
                sleep_until(at(END_S));
                deployment.finish();
            });
        }
        scope.spawn(|| producer::run(&kafka.bootstrap(), &workloads, &inputs, started_ms, ONSET_S..END_S));
        sleep_until(at(OPENED_S));
        let _recorders =
            [record(WITH_LOG, kafka.bootstrap(), &[]), record(DESCRIBE_ONLY, kafka.bootstrap_of("SASL"), &LOGIN)];
        sleep_until(at(END_S));
    });
    started_ms
}
