//! The exporter as a service, and the way from its page to what it saw.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::os::unix::process::CommandExt;
use std::process::Command;

use rustix::process::{Pid, Signal, geteuid, kill_process, kill_process_group};

use crate::support::exporter::Exporter;
use crate::support::terminal::Terminal;
use crate::support::{DEADLINE, Running, lagtop, run, wait_until};

#[test]
#[ignore = "long: replays whole recordings"]
fn a_recording_is_judged_by_its_own_limits_unless_the_reader_sets_others() {
    let folder = tempfile::tempdir().unwrap();
    let rule = |time: &str| format!("[[thresholds.group]]\nmatch = 'bill*'\ntime-lag = '{time}'");
    for (name, text) in
        [("writer", rule("15s")), ("rule", rule("7s")), ("general", "thresholds.time-lag = '2m'".into())]
    {
        fs::write(folder.path().join(name), text).unwrap();
    }
    let line = "exporter --demo --config writer --time-lag 90s --record r";
    let exporter = Exporter::start(lagtop(&[]).args(line.split(' ')).current_dir(&folder));
    exporter.wait_for("lagtop_recording_written", 1);
    let metrics =
        |flags: &[&str]| run(lagtop(&["snapshot", "r", "--format=prometheus"]).args(flags).current_dir(&folder)).out;
    let limits = |flags: &[&str]| {
        let text = metrics(flags);
        let lines = text.lines().filter(|line| line.starts_with("lagtop_group_time_lag_limit_seconds"));
        let mut limits: Vec<u32> = lines.filter_map(|line| line.rsplit(' ').next()?.parse().ok()).collect();
        limits.sort_unstable();
        limits.truncate(2);
        limits
    };
    wait_until("the recording", DEADLINE, || if limits(&[]).len() == 2 { Ok(()) } else { Err(metrics(&[])) });
    drop(exporter);
    assert_eq!(limits(&[]), [15, 90]);
    assert_eq!(limits(&["--anonymize"]), [15, 90]);
    assert!(!metrics(&["--anonymize"]).contains("bill"));
    assert_eq!(limits(&["--config=general"]), [15, 120]);
    assert_eq!(limits(&["--config=rule"]), [7, 90]);
    assert_eq!(limits(&["--time-lag=5m"]), [300, 300]);
}

#[test]
fn a_replay_opens_the_group_that_the_page_names() {
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/assets/incident.lagtop");
    let open = |group| Terminal::start(&["replay", recording, "--from=-0s", "--open", group], (120, 30), &[]);
    open("orders*enrich").shows("orders-enrich: caught up");
    open("nobody").shows("no group of the recording matches");
}

#[test]
fn the_exporter_goes_on_after_sighup() {
    let exporter = Exporter::start(&mut lagtop(&["exporter", "--demo", "-g", "billing"]));
    kill_process(Pid::from_child(&exporter.process), Signal::HUP).unwrap();
    // Under nohup, the tests pass on a signal that is ignored, and lagtop leaves it so.
    let inherits_nohup = Command::new("sh").args(["-c", "kill -HUP $$"]).status().unwrap().success();
    wait_until("its answer to the signal", DEADLINE, || {
        let said = exporter.stderr();
        if inherits_nohup || said.contains("restart lagtop") { Ok(()) } else { Err(said) }
    });
    exporter.wait_for("lagtop_up", 1);
}

#[test]
#[ignore = "long: waits for timeouts"]
fn a_rotated_token_reaches_the_copy_of_the_units() {
    struct ProcessGroup(Running);
    impl Drop for ProcessGroup {
        fn drop(&mut self) {
            let _ = kill_process_group(Pid::from_child(&self.0), Signal::KILL);
        }
    }
    let units = [
        include_str!("../../assets/monitoring/lagtop-exporter.service"),
        include_str!("../../assets/monitoring/lagtop-exporter@.service"),
    ];
    let [script, of_template] =
        units.map(|unit| unit.split("ExecStartPost=").nth(1).unwrap().split('\'').nth(1).unwrap());
    assert_eq!(script, of_template);
    let (original, copy) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    fs::create_dir(copy.path().join("etc")).unwrap();
    let script = script.replace("$$", "$").replace("%%", "%").replace("/etc/lagtop", original.path().to_str().unwrap());
    let script = if geteuid().is_root() { script } else { script.replace("--clear-groups", "--keep-groups") };
    let mut shell = Command::new("sh");
    let _loop = ProcessGroup(Running::start(
        shell.args(["-c", &script]).env("RUNTIME_DIRECTORY", copy.path()).process_group(0),
    ));
    for token in ["first", "second"] {
        fs::write(original.path().join("token"), token).unwrap();
        wait_until(token, DEADLINE, || {
            fs::read_to_string(copy.path().join("etc/token")).ok().filter(|text| text == token).ok_or("not copied")
        });
    }
}
