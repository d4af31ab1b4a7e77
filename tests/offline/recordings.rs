//! Recordings: written by `lagtop record` and by the dashboard, read by `lagtop replay`.

use std::path::Path;

use crate::support::{group, lagtop as command, record_demo, run, terminal::Terminal};

#[test]
fn what_is_recorded_is_replayed() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("night.lagtop");
    let file = path.display().to_string();
    assert!(record_demo(&file, &["-g", "billing"]).ends_with(" kB\n"));
    // An existing recording is continued.
    let once = std::fs::metadata(&path).expect("a file").len();
    let timed = run(&mut command(&["record", "--demo", "-g", "billing", "--for", "1s", "--output", &file]));
    assert_eq!(timed.code, Some(0), "{timed:?}");
    let twice = std::fs::metadata(&path).expect("a file").len();
    assert!(twice > once);
    // As after a crash.
    std::fs::File::options().write(true).open(&path).and_then(|file| file.set_len(twice - 10)).expect("a shorter file");
    let terminal = Terminal::start(&["replay", &file], (120, 40), &[]);
    terminal.shows("REPLAY");
    terminal.shows("has no end");
    let screen = terminal.shows("billing");
    assert!(!screen.contains("orders-enrich"), "{screen}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn any_moment_is_a_snapshot() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("night.lagtop");
    let file = path.display().to_string();
    record_demo(&file, &[]);
    let snapshot = |args: &[&str]| run(command(&["snapshot", &file]).args(args));
    let [begins, ends] = ["+0s", "-0s"].map(|at| snapshot(&["--at", at, "--format", "json"]).json());
    // The demo begins with an hour of history, in which billing has caught up.
    let billing = |report: &serde_json::Value| group(report, "billing")["verdict"].clone();
    assert!(
        billing(&begins) != billing(&ends) && begins["taken_at"].as_str() < ends["taken_at"].as_str(),
        "{begins:#}"
    );
    assert_eq!(snapshot(&["--format", "json"]).json(), ends);
    let table = snapshot(&["--group", "audit"]).out;
    assert!(table.contains("audit") && !table.contains("billing"), "{table}");
    let picture = snapshot(&["--format", "svg", "--screen", "group:billing", "--at", "-10m"]).out;
    assert!(picture.contains("REPLAY") && picture.contains("payments"), "{picture}");
    let moving = snapshot(&["--format", "svg", "--at", "-20m", "--at", "-1s"]).out;
    assert!(moving.contains("@keyframes"), "{moving}");
    for (args, named) in [
        (&["--at", "2000-01-01T00:00"][..], "the recording is from"),
        (&["--at", "soon"], "write 03:12"),
        (&["--at", "-5m", "--at", "-1m"], "only --format svg"),
        (&["--interval", "5s"], "cannot be used with"),
    ] {
        let ran = snapshot(args);
        assert!(ran.code == Some(2) && ran.err.contains(named), "{ran:?}");
    }
}

/// Recordings that earlier versions of lagtop have written, and those that the README shows.
#[test]
#[ignore = "long: replays whole recordings"]
fn older_recordings_open() {
    let checkout = Path::new(env!("CARGO_MANIFEST_DIR"));
    for (file, known) in [
        ("tests/data/version-1.lagtop", "billing"),
        ("tests/data/version-1.frames", "billing"),
        ("assets/tour.lagtop", "payroll"),
        ("assets/incident.lagtop", "orders-enrich"),
        ("assets/zipf.lagtop", "invoicing"),
    ] {
        let path = checkout.join(file).display().to_string();
        let report = run(&mut command(&["snapshot", &path, "--format", "json"])).json();
        let group = group(&report, known);
        assert!(group["partitions"].as_array().is_some_and(|partitions| !partitions.is_empty()), "{file}: {group:#}");
        Terminal::start(&["replay", &path], (120, 40), &[]).shows("REPLAY");
    }
}

#[test]
fn the_dashboard_records() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("r").display().to_string();
    let mut terminal = Terminal::start(&["demo", "--record", &path], (120, 40), &[]);
    assert!(terminal.shows(" kB").contains("REC "));
    terminal.shows("billing");
    terminal.press("q");
    assert_eq!(terminal.ended(), 0);
    Terminal::start(&["replay", &path], (120, 40), &[]).shows("billing");
}

#[test]
fn no_other_file_is_written_over() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("thesis.txt");
    std::fs::write(&path, "chapter one").expect("a file");
    let path = path.display().to_string();
    for (args, named) in [
        (&["--output", &path][..], &[&path, "cannot be written", "is not a recording"][..]),
        (&["--output", "/no/such/folder/r"], &["/no/such/folder/r", "No such file"]),
        (&["--output", &path, "--max-size", "5"], &["--max-size", "write 500MB"]),
    ] {
        let ran = run(command(&["record", "--demo"]).args(args));
        assert_eq!(ran.code, Some(2), "{ran:?}");
        assert!(named.iter().all(|text| ran.err.contains(text)), "{ran:?}");
    }
    assert_eq!(std::fs::read_to_string(&path).expect("a text"), "chapter one");
}
