//! An incident on a real cluster, recorded while it happens. The recording must tell the same as the cluster itself.
#![allow(clippy::unwrap_used, clippy::expect_used)]

use std::fs::{self, File};
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process, kill_process_group};
use serde_json::{Value, json};

use crate::connecting::secured;
use crate::support::{
    DEADLINE, GroupSpec, LAGTOP, Proxy, Running, group, lagtop, run, shared, snapshot, wait_committed, wait_until,
};

/// What a report says about the rebalances of `billing`.
fn rebalances(report: &Value) -> Value {
    let all = group(report, "billing")["rebalances"]["newest"].as_array().expect("rebalances");
    let told = |rebalance: &Value| json!([rebalance["from"], rebalance["to"], rebalance["causes"], rebalance["moves"]]);
    all.iter().map(told).collect()
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn an_incident_is_replayed_with_the_same_causes() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("incident.lagtop");
    let file = path.to_str().unwrap();
    let kafka = shared();
    let bootstrap = kafka.bootstrap();
    for (topic, partitions) in [("payments", 6), ("orders", 4)] {
        kafka.create_topic(topic, partitions);
    }
    let healthy = GroupSpec::consumer("orders-enrich").topics(&["orders"]).commit_after_poll();
    let _healthy = kafka.start_group(&healthy, 2);
    // The first member has both busy partitions, and cannot keep up.
    let billing = GroupSpec::classic("billing", "range").topics(&["payments"]).commit_after_poll();
    let billing = billing.client_id("pay-{}").slowly(20, Duration::from_millis(400));
    let mut members = kafka.start_group(&billing, 3);
    let selected = ["-g", "billing", "-g", "orders-enrich"];
    let mut recorder = Running::start(lagtop(&["record", "-b", &bootstrap, "--output", file]).args(selected));
    let (alive, over) = mpsc::channel::<()>();
    std::thread::scope(|scope| {
        // Dropped at the end, also if something here fails.
        let _alive = alive;
        scope.spawn(move || {
            while over.recv_timeout(Duration::from_secs(1)) == Err(mpsc::RecvTimeoutError::Timeout) {
                for partition in 0..6 {
                    kafka.produce("payments", partition, if partition < 2 { 45 } else { 12 });
                }
                (0..4).for_each(|partition| _ = kafka.produce("orders", partition, 20));
            }
        });
        // Without a commit, nothing tells a crash.
        wait_committed(&bootstrap, "billing", 6);
        (0..2).for_each(|partition| _ = kafka.produce("payments", partition, 4000));
        members.pop().unwrap().abandon();
        kafka.wait_stable(&billing, 2);
        members.extend([kafka.join(&billing, 3), kafka.join(&billing, 4)]);
        kafka.wait_stable(&billing, 4);
        kafka.create_partitions("payments", 8);
        kafka.wait_stable(&billing, 4);
    });
    let (mut live, mut played) = (Value::Null, Value::Null);
    // A recording that is still being written can be read, too.
    wait_until("the recording to tell what the cluster tells", DEADLINE, || {
        live = rebalances(&snapshot(&bootstrap, &["-g", "billing"]));
        played = rebalances(&run(&mut lagtop(&["snapshot", file, "--format", "json"])).json());
        if live == played { Ok(()) } else { Err(format!("{live:#}\n{played:#}")) }
    });
    assert!(live.as_array().unwrap().len() >= 4 && live.to_string().contains("probably crashed"), "{live:#}");

    kill_process(Pid::from_raw(recorder.id().cast_signed()).unwrap(), Signal::INT).unwrap();
    let status = wait_until("the recorder to end", DEADLINE, || recorder.try_wait().unwrap().ok_or("it runs"));
    assert!(status.success(), "{status:?}");
    let report = run(&mut lagtop(&["report", file, "--group", "billing", "--format", "markdown"]));
    assert!(
        report.out.contains("probably crashed") && report.out.contains("went from 6 to 8 partitions"),
        "{report:?}"
    );

    // The cluster still knows what happened before lagtop looked.
    let mut late = lagtop(&["report", "-b", &bootstrap, "-g", "billing", "--last", "1h", "--format", "markdown"]);
    let late = run(late.args(["--observe", "1s"]));
    assert!(late.out.contains("probably crashed") && late.out.contains("lagtop watched from"), "{late:?}");
}

#[test]
fn a_recording_under_nohup_survives_a_hang_up_and_a_second_recorder() {
    let (kafka, folder) = (shared(), tempfile::tempdir().unwrap());
    kafka.create_topic("nohup.t", 1);
    kafka.produce("nohup.t", 0, 10);
    kafka.alter_offsets("nohup.g", &[("nohup.t", 0, 0)]);
    let record = ["record", "-b", &kafka.bootstrap(), "-g", "nohup.g", "-i", "500ms", "-o", "r"];
    let mut nohup = Command::new("nohup");
    nohup.arg(LAGTOP).args(record).env("XDG_CONFIG_HOME", "/nowhere").current_dir(&folder);
    let mut recorder = Running::start(nohup.stdout(Stdio::null()).stderr(Stdio::null()).process_group(0));
    let pid = Pid::from_child(&recorder);
    let replay = |at: &str| run(lagtop(&["snapshot", "r", "--format", "json", "--at", at]).current_dir(&folder));
    let wait_for_lag = |lag: u64| {
        wait_until("the lag in the recording", DEADLINE, || {
            let report: Value = serde_json::from_str(&replay("-0s").out).unwrap_or_default();
            if report["groups"][0]["lag"] == lag { Ok((report["taken_at"].clone(), lag)) } else { Err(report) }
        })
    };
    let before = wait_for_lag(10);

    kill_process_group(pid, Signal::HUP).unwrap();
    let second = run(lagtop(&record).args(["--for", "1s"]).current_dir(&folder));
    assert!(second.code == Some(2) && second.err.contains("another lagtop is recording"), "{second:?}");
    kafka.produce("nohup.t", 0, 5);
    let after = wait_for_lag(15);

    kill_process(pid, Signal::TERM).unwrap();
    assert!(recorder.wait().unwrap().success());
    for (at, lag) in [before, after] {
        let ran = replay(at.as_str().unwrap());
        assert_eq!((ran.err.as_str(), &ran.json()["groups"][0]["lag"]), ("", &json!(lag)));
    }
}

#[test]
fn a_recorder_says_when_the_cluster_goes_and_returns() {
    let (kafka, folder) = (shared(), tempfile::tempdir().unwrap());
    let proxy = Proxy::tunnel(kafka.bootstrap());
    kafka.create_topic("away.t", 1);
    kafka.alter_offsets("away.g", &[("away.t", 0, 0)]);
    let stderr = folder.path().join("stderr");
    let mut record = lagtop(&["record", "-b", &kafka.bootstrap(), &proxy.broker_map(), "-g", "away.g", "-o", "r"]);
    record.args(["-i", "500ms"]).current_dir(&folder).stderr(File::create(&stderr).unwrap());
    let mut recorder = Running::start(&mut record);
    wait_until("the group in the recording", DEADLINE, || {
        let ran = run(lagtop(&["snapshot", "r"]).current_dir(&folder));
        if ran.out.contains("away.g") { Ok(()) } else { Err(ran.err) }
    });
    let wait_for_last_line = |text: &str| {
        wait_until(text, DEADLINE, || {
            let messages = fs::read_to_string(&stderr).unwrap();
            if messages.lines().last().is_some_and(|line| line.contains(text)) { Ok(()) } else { Err(messages) }
        });
    };

    proxy.cut();
    wait_for_last_line("cannot read the cluster");
    proxy.mend();
    wait_for_last_line("the cluster is back after");

    kill_process(Pid::from_child(&recorder), Signal::TERM).unwrap();
    assert!(recorder.wait().unwrap().success());
}

#[test]
fn a_wrong_password_is_named_and_fails_a_timed_recording() {
    let (servers, folder) = (secured().bootstrap_of("SASL"), tempfile::tempdir().unwrap());
    let login = ["security.protocol=sasl_plaintext", "sasl.mechanism=PLAIN", "sasl.username=ann", "sasl.password=no"];
    let mut record = lagtop(&["record", "-b", &servers, "--for", "1s", "-o", "r"]);
    let ran = run(record.args(login.map(|property| format!("-X{property}"))).current_dir(&folder));
    assert_eq!(ran.code, Some(1), "{ran:?}");
    let last = ran.err.lines().last().unwrap();
    assert!(last.contains("nothing was read") && last.contains("authentication failed"), "{ran:?}");
}

#[test]
fn a_changed_bootstrap_list_is_followed_but_no_other_cluster_is_replaced() {
    let (folder, bootstrap) = (tempfile::tempdir().unwrap(), shared().bootstrap());
    let record = |servers: &str, file: &str| {
        let line = ["record", "-b", servers, "-g", "none", "--for", "3s", "--max-size", "1MB", "-o", file];
        run(lagtop(&line).current_dir(&folder))
    };
    assert_eq!(record(&bootstrap, "own.1").code, Some(0));
    let continued = record(&format!("{bootstrap},{bootstrap}"), "own");
    assert_eq!(continued.code, Some(0), "{continued:?}");
    let of_other = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/cluster-faults.lagtop");
    std::fs::copy(of_other, folder.path().join("other.1")).unwrap();
    let refused = record(&bootstrap, "other");
    assert!(refused.code == Some(2) && refused.err.contains("would replace"), "{refused:?}");
    let is_written = ["own", "other"].map(|file| folder.path().join(file).metadata().unwrap().len() > 0);
    assert_eq!(is_written, [true, false]);
}
