//! What lagtop remembers of a real cluster if nobody names a state file.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::support::exporter::Exporter;
use crate::support::{DEADLINE, GroupSpec, lagtop, run, shared, wait_until};

fn command(home: &Path, args: &[&str]) -> Command {
    let mut command = lagtop(args);
    command.args(["-b", &shared().bootstrap()]).env("HOME", home);
    command
}

fn state_files(home: &Path) -> Vec<PathBuf> {
    let files = fs::read_dir(home.join(".local/state/lagtop")).into_iter().flatten().map(|file| file.unwrap().path());
    files.filter(|path| path.extension().is_some_and(|extension| extension == "json")).collect()
}

#[test]
fn a_check_beside_an_exporter_remembers_its_own_group_in_a_private_file() {
    let (kafka, home) = (shared(), tempfile::tempdir().unwrap());
    let [watched, checked] = ["remembered-watched", "remembered-checked"].map(|id| {
        kafka.create_topic(id, 1);
        kafka.produce(id, 0, 5);
        kafka.start_group(&GroupSpec::classic(id, "range").topics(&[id]), 1)[0].commit_offsets(&[(id, 0, 1)]);
        id
    });
    let check = |flags: &[&str]| run(command(home.path(), &["check", "-g", checked, "--time-lag", "1s"]).args(flags));
    check(&["--state", "off"]);
    run(&mut command(home.path(), &["snapshot", "-g", checked, "--anonymize"]));
    run(lagtop(&["snapshot", "--demo"]).env("HOME", home.path()));
    assert_eq!(fs::read_dir(&home).unwrap().count(), 0);

    let exporter = Exporter::start(&mut command(home.path(), &["exporter", "-g", watched]));
    let file = wait_until("the exporter's state", DEADLINE, || state_files(home.path()).pop().ok_or("no file"));
    let ran = wait_until("a page", DEADLINE, || Some(check(&[])).filter(|ran| ran.code == Some(2)).ok_or("no page"));
    let state: serde_json::Value = serde_json::from_slice(&fs::read(&file).unwrap()).unwrap();
    assert_eq!(state["groups"][checked]["incident"]["worst"], "Critical", "{state}");
    assert!(state["groups"][watched].is_object() && ran.err.is_empty(), "{state} {ran:?}");
    assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    assert!(!exporter.scrape().contains("\nlagtop_state_saved"));
}

#[test]
fn trouble_with_the_default_file_is_a_line_of_doctor_and_no_alarm() {
    let (kafka, home, id) = (shared(), tempfile::tempdir().unwrap(), "remembered-damaged");
    kafka.create_topic(id, 1);
    kafka.commit_standalone(id, &[(id, 0, 0)]);
    let assert_calm = |home: &Path| {
        let ran = run(&mut command(home, &["check", "-g", id]));
        assert!(ran.code == Some(0) && ran.err.is_empty(), "{ran:?}");
    };
    let assert_doctor_says = |home: &Path, words: &str| {
        let ran = run(&mut command(home, &["doctor", "-g", id]));
        assert!(ran.out.lines().any(|line| line.starts_with("state file: ") && line.contains(words)), "{ran:?}");
    };
    assert_calm(home.path());
    fs::write(&state_files(home.path())[0], "{\"lagtop_st").unwrap();
    assert_doctor_says(home.path(), "it is damaged");
    assert_calm(home.path());
    assert_doctor_says(home.path(), "was set aside");

    let (missing, blocked) = (home.path().join("missing"), tempfile::tempdir().unwrap());
    fs::write(blocked.path().join(".local"), "").unwrap();
    for (home, words) in [(&*missing, "there is no home"), (blocked.path(), "it cannot be")] {
        assert_calm(home);
        assert_doctor_says(home, words);
    }
    assert!(!missing.exists());
}
