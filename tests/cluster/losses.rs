//! Records that are deleted unread on a real broker, and the advice that saves the rest.
#![allow(clippy::unwrap_used)]

use rustix::process::{Pid, Signal, kill_process};

use crate::support::exporter::{Exporter, samples};
use crate::support::{DEADLINE, GroupSpec, group, lagtop, run, shared, snapshot, wait_until};

#[test]
fn after_the_advised_reset_a_latest_consumer_reads_all_that_is_left() {
    let (kafka, id) = (shared(), "losses-expired");
    kafka.create_topic(id, 2);
    (0..2).for_each(|partition| _ = kafka.produce(id, partition, 100));
    kafka.commit_standalone(id, &[(id, 0, 10), (id, 1, 90)]);
    kafka.delete_records(&[(id, 0, 30)]);
    // A group that has only committed may be a job that restores a checkpoint, and would ignore a reset.
    let report = snapshot(&kafka.bootstrap(), &["-g", id]);
    let advice = &group(&report, id)["advice"][0];
    assert!(advice["text"].to_string().contains("--assume-client") && advice["command"].is_null(), "{advice}");
    let report = snapshot(&kafka.bootstrap(), &["-g", id, "--assume-client", "java"]);
    kafka.as_printed(group(&report, id)["advice"][0]["command"].as_str().unwrap());
    let spec = GroupSpec::classic(id, "range").topics(&[id]).config("auto.offset.reset", "latest").commit_after_poll();
    let members = kafka.start_group(&spec, 1);
    wait_until("the group to catch up", DEADLINE, || {
        let lag = group(&snapshot(&kafka.bootstrap(), &["-g", id]), id)["lag"].clone();
        if lag == 0 { Ok(()) } else { Err(lag) }
    });
    assert_eq!(members[0].info().polled, 70 + 10);
}

/// No other group reads the topic, so the collector has to ask about it once more.
#[test]
fn the_backlog_of_a_deleted_topic_is_lost_and_stays_so_after_a_restart() {
    let (kafka, id, kept) = (shared(), "losses-deleted", "losses-kept");
    for topic in [id, kept] {
        kafka.create_topic(topic, 1);
        kafka.produce(topic, 0, 100);
    }
    kafka.commit_standalone(id, &[(id, 0, 10), (kept, 0, 100)]);
    let folder = tempfile::tempdir().unwrap();
    let state = folder.path().join("state.json").display().to_string();
    let flags = ["-b", &kafka.bootstrap(), "-g", id, "--time-lag", "2s", "-i", "500ms", "--state", &state];
    let mut exporter = Exporter::start(lagtop(&["exporter"]).args(flags));
    let shows = |words: &str| {
        wait_until(words, DEADLINE, || if exporter.scrape().contains(words) { Ok(()) } else { Err(exporter.scrape()) });
    };
    shows("severity=\"critical\"");
    kafka.delete_topic(id);
    shows("=\"lost\"");
    kill_process(Pid::from_child(&exporter.process), Signal::TERM).unwrap();
    exporter.process.wait().unwrap();
    let ran = run(lagtop(&["check"]).args(flags));
    assert!(ran.code == Some(2) && ran.out.contains("90 records were deleted"), "{ran:?}");
}

#[test]
fn a_reset_and_a_start_while_the_exporter_is_down_reach_the_metrics_of_the_alerts() {
    let (kafka, id) = (shared(), "losses-restart");
    kafka.create_topic(id, 1);
    let spec =
        GroupSpec::classic(id, "range").topics(&[id]).config("auto.offset.reset", "earliest").commit_after_poll();
    let folder = tempfile::tempdir().unwrap();
    let state = folder.path().join("state.json").display().to_string();
    let flags = ["-b", &kafka.bootstrap(), "-g", id, "--time-lag", "2s", "-i", "500ms", "--state", &state];
    let start_exporter = || Exporter::start(lagtop(&["exporter"]).args(flags));
    let members = kafka.start_group(&spec, 1);
    kafka.produce(id, 0, 10);
    let mut exporter = start_exporter();
    exporter.wait_for(r#"lagtop_group_lag_records{group="losses-restart"}"#, 0);
    drop(members);
    exporter.wait_for(r#"lagtop_group_members{group="losses-restart"}"#, 0);
    kafka.produce(id, 0, 900);
    // Until its records are late, the group looks like a job between two runs, whose next commit is no reset.
    exporter.wait_for(r#"lagtop_group_severity{group="losses-restart",severity="critical"}"#, 1);
    kill_process(Pid::from_child(&exporter.process), Signal::TERM).unwrap();
    exporter.process.wait().unwrap();
    kafka.alter_offsets(id, &[(id, 0, 910)]);
    let members = kafka.start_group(&spec, 1);
    let exporter = start_exporter();
    wait_until("the skipped records", DEADLINE, || {
        let values = samples(&exporter.scrape());
        let gauges = ["possibly", "recently"].map(|it| format!("lagtop_group_{it}_skipped_records{{group=\"{id}\"}}"));
        let records: f64 = gauges.iter().filter_map(|gauge| values.get(gauge)).sum();
        if records as u64 == 900 { Ok(()) } else { Err(exporter.scrape()) }
    });
    assert_eq!(members[0].info().polled, 0);
}
