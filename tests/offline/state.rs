//! `--state` on the command line: which commands read and write the file, and what trouble with it does. The exporter's
//! recording follows the same rules.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::process::Command;

use serde_json::Value;

use crate::support::exporter::Exporter;
use crate::support::{DEADLINE, LAGTOP, lagtop, run, wait_until};

/// Its group `nightly` is critical.
const RECORDING: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/released/266deeb.lagtop");

#[test]
fn each_command_that_judges_saves_the_open_incident_when_it_ends() {
    for command in ["check", "events", "report", "snapshot"] {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("state.json");
        let ran = run(lagtop(&[command, RECORDING, "--state"]).arg(&path));
        let state: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
        assert_eq!(state["groups"]["nightly"]["incident"]["worst"], "Critical", "{command}");
        assert!(!ran.err.contains("state"), "{ran:?}");
    }
}

#[test]
fn only_the_flag_applies_to_a_recording_or_a_simulation() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("config.toml"), "state = 'by-key'").unwrap();
    for source in [RECORDING, "--demo"] {
        let mut command = lagtop(&["snapshot", source, "--config", "config.toml"]);
        assert!(run(command.env("LAGTOP_STATE", "by-variable").current_dir(&folder)).out.contains("billing"));
    }
    assert_eq!(fs::read_dir(&folder).unwrap().count(), 1);
    let shown = run(lagtop(&["config", "show", "--config", "config.toml"]).current_dir(&folder));
    assert!(shown.out.contains("by-key"), "{shown:?}");
    for line in [&["doctor", "--state", "s"][..], &["snapshot", RECORDING, "--anonymize", "--state", "s"]] {
        let ran = run(lagtop(line).current_dir(&folder));
        assert!(ran.code == Some(2) && ran.err.contains("--state has no use"), "{ran:?}");
    }
}

#[test]
fn a_full_disk_is_a_warning_and_changes_no_result() {
    let folder = tempfile::tempdir().unwrap();
    let script = r#"ulimit -f 0; exec "$0" check "$1" --state state.json --config /dev/null"#;
    let ran = run(Command::new("sh").args(["-c", script, LAGTOP, RECORDING]).current_dir(&folder));
    assert!(ran.code == Some(2) && ran.out.contains("nightly: STOPPED"), "{ran:?}");
    assert!(ran.err.contains("state.json is not written"), "{ran:?}");
    assert!(!folder.path().join("state.json").exists() && !folder.path().join("state.json.new").exists());
}

#[test]
#[ignore = "long: waits for timeouts"]
fn a_metric_says_whether_the_exporter_saves_its_state() {
    let folder = tempfile::tempdir().unwrap();
    let start = |file: &str| Exporter::start(lagtop(&["exporter", "--demo", "--state", file]).current_dir(&folder));
    let text = start("state.json").wait_for("lagtop_state_saved", 1);
    assert!(text.contains("lagtop_group_time_lag_limit_seconds{group=\"billing\"} 60"), "{text}");
    let exporter = start("no/such/folder/state.json");
    assert!(exporter.wait_for("lagtop_state_saved", 0).contains("lagtop_up 1"));
    assert!(exporter.stderr().contains("is not written"), "{}", exporter.stderr());
}

#[test]
#[ignore = "long: waits for timeouts"]
fn the_exporter_records_and_goes_on_if_it_cannot() {
    let folder = tempfile::tempdir().unwrap();
    let start = |file: &str| Exporter::start(lagtop(&["exporter", "--demo", "--record", file]).current_dir(&folder));
    let exporter = start("night.lagtop");
    exporter.wait_for("lagtop_recording_written", 1);
    let snapshot = || run(lagtop(&["snapshot", "night.lagtop"]).current_dir(&folder));
    wait_until("the groups in the recording", DEADLINE, || {
        let ran = snapshot();
        if ran.out.contains("billing") { Ok(()) } else { Err(ran.err) }
    });

    fs::write(folder.path().join("thesis"), "my thesis").unwrap();
    let exporter = start("thesis");
    exporter.wait_for("lagtop_up", 1);
    exporter.wait_for("lagtop_recording_written", 0);
    assert!(exporter.stderr().contains("is not a recording"), "{}", exporter.stderr());
    assert_eq!(fs::read(folder.path().join("thesis")).unwrap(), b"my thesis");
}

#[test]
#[ignore = "long: waits for timeouts"]
fn the_exporter_waits_for_a_lock_and_sets_aside_what_does_not_fit() {
    let folder = tempfile::tempdir().unwrap();
    let path = |name: &str| folder.path().join(name);
    fs::copy(RECORDING, path("night.lagtop")).unwrap();
    fs::write(path("night.lagtop.1"), "").unwrap();
    std::os::unix::fs::symlink("night.lagtop", path("link")).unwrap();
    let lock = fs::File::open(path("night.lagtop")).unwrap();
    lock.lock().unwrap();
    let exporter =
        Exporter::start(lagtop(&["exporter", "--demo", "--record", "link", "--max-size", "1GB"]).current_dir(&folder));
    exporter.wait_for("lagtop_up", 1);
    exporter.wait_for("lagtop_recording_written", 0);
    lock.unlock().unwrap();
    assert!(exporter.wait_for("lagtop_recording_written", 1).contains("/night.lagtop\"} 1"));
    assert_eq!(fs::read(path("night.lagtop.old")).unwrap(), fs::read(RECORDING).unwrap());
    assert!(path("link").is_symlink() && path("night.lagtop.1.old").exists());
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_report_reads_the_earlier_part_and_says_what_it_does_not_cover() {
    let (folder, data) =
        (tempfile::tempdir().unwrap(), std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data"));
    fs::copy(data.join("recordings/overload/twelve-on-five.lagtop"), folder.path().join("night")).unwrap();
    fs::copy(data.join("recordings/slowdown/slow-drop.lagtop"), folder.path().join("night.1")).unwrap();
    let report =
        |from| run(lagtop(&["report", "night", "--format", "markdown", "--from", from]).current_dir(&folder)).out;
    let [long, short] = ["2020-01-01T00:00", "+1m"].map(report);
    assert!(long.contains("slow-drop") && long.contains("Not covered: 2020-01-01"), "{long}");
    let newer = run(lagtop(&["report", "night", "--format", "markdown"]).current_dir(&folder)).out;
    assert!(!newer.contains("slow-drop") && newer.contains("Not covered: the time before"), "{newer}");
    assert!(!short.contains("slow-drop") && !short.contains("Not covered"), "{short}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn check_is_not_ok_after_its_state_was_lost() {
    let folder = tempfile::tempdir().unwrap();
    let healthy = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/offsets/uuid-groups.lagtop");
    let check =
        || run(lagtop(&["check", healthy, "--at", "05:10:00 UTC", "--state", "state"]).current_dir(&folder)).code;
    assert_eq!(check(), Some(0));
    fs::write(folder.path().join("state"), r#"{"lagtop_state":1,"gro"#).unwrap();
    assert_eq!([check(), check()], [Some(3); 2]);
    fs::remove_file(folder.path().join("state.old")).unwrap();
    assert_eq!(check(), Some(0));
}
