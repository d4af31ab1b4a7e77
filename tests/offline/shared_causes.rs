//! Faults of the cluster in every output. Thirteen healthy Java groups were recorded on three brokers of Kafka 4.4:
//!
//! | UTC | what was done |
//! | --- | --- |
//! | 04:57:48 to 05:01:08 | broker 2 answers no Fetch of six groups |
//! | 05:01:53 to 05:04:44 | a rolling restart |
//! | 05:05:14 to 05:09:57 | broker 3 is killed; it has the only replica of `single-2` |
//! | 05:06:20 | `__consumer_offsets` is under `min.insync.replicas`. The recording lacks that setting |
//! | 05:11:35 | an empty cluster answers |
#![allow(clippy::unwrap_used)]

use serde_json::Value;

use crate::support::{Ran, lagtop, recordings, run};

fn on_faults(command: &str, flags: &[&str]) -> Ran {
    run(lagtop(&[command, concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/cluster-faults.lagtop"), "--utc"])
        .args(flags))
}

#[test]
#[ignore = "long: replays whole recordings"]
fn each_fault_is_named_and_no_consumer_is_blamed() {
    for (at, cause, subject, count) in [
        ("04:59:30", "leader", "broker 2", 6),
        ("05:06:04", "no_leader", "broker 3", 3),
        ("05:07:55", "commits_fail", "broker 3", 13),
        ("05:09:40", "commits_fail", "broker 3", 13),
    ] {
        let snapshot = on_faults("snapshot", &["--at", at, "--format", "json"]).json();
        let [found] = &snapshot["shared_causes"].as_array().unwrap()[..] else {
            panic!("{at}: {}", snapshot["shared_causes"])
        };
        let groups = found["groups"].as_array().unwrap();
        assert_eq!((&found["cause"], &found["subject"], groups.len()), (&cause.into(), &subject.into(), count), "{at}");
        for group in snapshot["groups"].as_array().unwrap().iter().filter(|it| groups.contains(&it["group"])) {
            let [first, others @ ..] = &group["advice"].as_array().unwrap()[..] else { panic!("{at}: {group}") };
            assert_eq!(first["remedy"], "shared_cause", "{at}");
            // Beside a guess, the group's own finding stays, with no step that changes anything.
            for advice in others.iter().filter(|it| it["remedy"] != "no_leader") {
                let text = advice["text"].as_str().unwrap();
                assert!(text.starts_with("If the shared cause is wrong") && cause != "no_leader", "{at}: {text}");
                assert!(advice["command"].is_null() && !text.contains("restart"), "{at}: {advice}");
            }
            assert_eq!(group["severity"], "critical");
        }
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn it_comes_first_in_every_output() {
    let at = ["--at", "04:59:30"];
    let snapshot = on_faults("snapshot", &at).out;
    assert!(
        snapshot.starts_with("shared cause: probably broker 2: it leads the 4 partitions in which 6 groups"),
        "{snapshot}"
    );
    assert_eq!(snapshot.matches("Check broker 2").count(), 1, "{snapshot}");
    let check = on_faults("check", &at);
    assert!(
        check.code == Some(2) && check.out.starts_with("LAGTOP CRITICAL - shared cause: probably broker 2"),
        "{check:?}"
    );
    let metrics = on_faults("snapshot", &[&at[..], &["--format", "prometheus"]].concat()).out;
    for series in [
        r#"lagtop_shared_cause_groups{cause="leader",subject="broker 2"} 6"#,
        r#"lagtop_group_cause_info{group="mail",rule="stuck",remedy="shared_cause",shared_cause="leader"} 1"#,
    ] {
        assert!(metrics.contains(series), "{series}: {metrics}");
    }
    let brokers = on_faults("snapshot", &["--at", "05:06:04", "--format", "svg", "--screen", "brokers"]).out;
    let brokers = crate::demo::words(&brokers);
    assert!(["SHARED CAUSE Broker 3 is down", "OUT/s DOWN 3 "].iter().all(|it| brokers.contains(it)), "{brokers}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn events_and_the_report_have_its_start_and_its_end() {
    let lines = on_faults("events", &["--format", "json"]).out;
    let events = lines.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let shared: Vec<_> = events
        .filter(|it| it["event"] == "shared_cause")
        .map(|it| format!("{} {}", it["cause"], it["ended"]))
        .collect();
    assert_eq!(shared[..2], [r#""leader" false"#, r#""leader" true"#]);
    assert_eq!(shared.iter().filter(|it| it.starts_with(r#""commits_fail""#)).count(), 1, "{shared:?}");
    let report = on_faults("report", &["--format", "markdown"]).out;
    let first = report.lines().filter(|line| !line.is_empty()).nth(1).unwrap();
    assert!(first.contains("Shared cause, 04:57") && first.contains("Probably broker 2"), "{report}");
    assert!(!report.contains("groups stopped at offset"), "that partition was offline: {report}");
    assert!(report.contains("Outage, 05:11:07 to 05:11:3"), "until another cluster answered: {report}");
    assert!(
        report.contains("Another cluster answered") && report.contains("13 of 13 groups were in trouble"),
        "{report}"
    );
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_report_gives_the_groups_of_a_shared_cause_one_row_and_one_section() {
    let report = on_faults("report", &["--format", "markdown"]).out;
    let count = |begins: &str| report.lines().filter(|line| line.starts_with(begins)).count();
    assert_eq!((count("| logs-b and 12 more |"), count("| logs-a"), count("## logs-")), (1, 0, 1), "{report}");
    assert_eq!(count("Trouble began in logs-b at 05:01:56, logs-a at"), 1, "{report}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn independent_faults_have_none() {
    // In the first of them, brokers were also restarted and killed, all at once too, and two groups fail at one record.
    for (recording, true_causes) in [("night", &["no_leader", "unreachable", "same_offset"][..]), ("real-names", &[])] {
        let path = recordings::path(recording);
        let lines = run(&mut lagtop(&["events", &path, "--format", "json"])).out;
        assert!(lines.contains("now critical"), "{recording}");
        for event in lines.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()) {
            assert!(
                event["event"] != "shared_cause" || true_causes.contains(&event["cause"].as_str().unwrap()),
                "{event}"
            );
        }
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_selected_group_has_its_verdict_among_all_but_no_cause_that_only_others_show() {
    let groups = |flags: &[&str]| {
        let snapshot = on_faults("snapshot", &[&["--at", "04:59:30", "--format", "json"], flags].concat()).json();
        snapshot["groups"].as_array().unwrap().clone()
    };
    let all = groups(&[]);
    let among_all_and_alone = |severity: &str| {
        let group = all.iter().find(|group| group["severity"] == severity).unwrap();
        (group, groups(&["-g", group["group"].as_str().unwrap()]))
    };
    let (healthy, alone) = among_all_and_alone("ok");
    assert_eq!(alone, std::slice::from_ref(healthy));
    let (critical, alone) = among_all_and_alone("critical");
    for field in ["verdict", "severity", "lag", "time_lag", "reasons"] {
        assert!(!critical[field].is_null() && alone[0][field] == critical[field], "{field}");
    }
    assert_eq!([critical, &alone[0]].map(|group| group["advice"][0]["remedy"] == "shared_cause"), [true, false]);
}
