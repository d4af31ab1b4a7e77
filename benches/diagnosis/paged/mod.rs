//! From the page to the recovery: `cargo bench --bench diagnosis -- --paged`, about 14 minutes. Six lagtops start minutes
//! into the commonest faults. Half of them log in as a user whose ACLs allow only DESCRIBE, and four reach the broker
//! through a proxy that delays each answer. An operator who knows the truth then
//! fixes some faults. All clients keep their default batch sizes.

mod faults;
mod score;

use std::path::Path;
use std::sync::Mutex;
use std::time::Duration;
use std::{fs, thread};

use crate::deployment::Deployment;
use crate::support::{self, Cluster, Proxy, Running};
use crate::workloads::Workload;
use crate::{default_cluster, now_ms, producer, recording, sleep_until};
use faults::{Fault, Fix};

/// Seconds from the start. The fix comes before a hung member is evicted, five minutes after the onset.
const ONSET_S: i64 = 130;
const OPENED_S: i64 = 340;
const FIXED_S: i64 = 410;
const END_S: i64 = 800;
/// The name of each recording, whether its user has only DESCRIBE, and the delay of each answer in milliseconds.
const MODES: [(&str, bool, u64); 6] = [
    ("paged-log", false, 0),
    ("paged-describe", true, 0),
    ("paged-log-250ms", false, 250),
    ("paged-describe-250ms", true, 250),
    ("paged-log-1s", false, 1000),
    ("paged-describe-1s", true, 1000),
];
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
    for (mode, ..) in MODES {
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
        for topic in &workload.worker.topics {
            kafka.create_topic(topic, workload.partitions());
        }
    }
    eprintln!("running {} workloads for {END_S} s on {}", faults.len(), kafka.bootstrap());
    let inputs: Vec<_> = workloads.iter().map(|workload| Mutex::new(workload.later_input.clone())).collect();
    let started_ms = now_ms();
    let at = move |second: i64| started_ms + second * 1000;
    let record = |(mode, has_only_describe, delay_ms)| {
        let (bootstrap, login) =
            if has_only_describe { (kafka.bootstrap_of("SASL"), &LOGIN[..]) } else { (kafka.bootstrap(), &[][..]) };
        // An existing recording would be continued.
        let _ = fs::remove_file(recording(folder, mode));
        let mut command = support::lagtop(&["record", "-b", &bootstrap, "-o"]);
        command.arg(recording(folder, mode)).args(login);
        let proxy = (delay_ms > 0).then(|| Proxy::tunnel(bootstrap));
        if let Some(proxy) = &proxy {
            proxy.slow_down_all(Duration::from_millis(delay_ms));
            command.arg(proxy.broker_map());
        }
        (Running::start(&mut command), proxy)
    };
    thread::scope(|scope| {
        for (fault, input) in faults.iter().zip(&inputs) {
            scope.spawn(move || {
                let mut deployment = Deployment::start(kafka, &fault.workload, input, at(ONSET_S));
                sleep_until(at(ONSET_S));
                deployment.onset();
                sleep_until(at(FIXED_S));
                match fault.fix {
                    Fix::Members(factor) => deployment.scale_to(factor * fault.workload.members),
                    Fix::OneMember => deployment.scale_to(1),
                    Fix::Restart => deployment.replace_first_member(),
                    Fix::None => {}
                }
                sleep_until(at(END_S));
                deployment.finish();
            });
        }
        scope.spawn(|| producer::run(&kafka.bootstrap(), &workloads, &inputs, started_ms, ONSET_S..END_S));
        sleep_until(at(OPENED_S));
        let _recorders = MODES.map(record);
        sleep_until(at(END_S));
    });
    started_ms
}
