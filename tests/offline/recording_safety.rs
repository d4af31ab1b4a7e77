//! A recording is whole, or lagtop says what is missing. The files of tests/data/damaged have no block checksums.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::process::Command;

use tempfile::TempDir;

use crate::support::{LAGTOP, Ran, lagtop, reserved_address, run, terminal::Terminal};

const REAL: &str = "released/266deeb.lagtop";

fn fixture(name: &str) -> Vec<u8> {
    fs::read(format!("{}/tests/data/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

/// A folder with one file.
fn folder_with(name: &str, bytes: &[u8]) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join(name), bytes).unwrap();
    folder
}

fn run_in(folder: &TempDir, line: &str) -> Ran {
    run(lagtop(&[]).args(line.split(' ')).current_dir(folder).env("TZ", "UTC"))
}

#[test]
#[ignore = "long: replays whole recordings"]
fn damage_is_reported_with_its_time_span() {
    // A byte in the first snapshot, and the version in the head of the third block.
    for offset in [8905, 29_616] {
        let mut bytes = fixture("damaged/intact.lagtop");
        bytes[offset] ^= 4;
        let ran = run_in(&folder_with("r", &bytes), "report r --format markdown");
        let says_so = |text: &str| text.contains("r is damaged: no data from 2026-12-25") && text.contains("(5m");
        assert!(ran.code == Some(0) && says_so(&ran.err) && ran.out.contains("is damaged"), "{}", ran.err);
    }
    let ran = run_in(&folder_with("r", &fixture("damaged/two-recorders.lagtop")), "snapshot r");
    assert!(ran.code == Some(0) && ran.err.contains("r is damaged: no data after"), "{ran:?}");
}

#[test]
fn blocks_that_are_stamped_out_of_order_are_read_whole() {
    let folder = folder_with("r", &fixture("damaged/blocks-out-of-order.lagtop"));
    let [first, last] = ["+0s", "-0s"].map(|at| {
        let ran = run_in(&folder, &format!("snapshot r --format json --at {at}"));
        assert_eq!(ran.err, "");
        humantime::parse_rfc3339(ran.json()["taken_at"].as_str().unwrap()).unwrap()
    });
    assert!(last.duration_since(first).unwrap().as_secs() > 180);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_times_that_lagtop_prints_are_in_the_recording() {
    for name in ["damaged/blocks-out-of-order.lagtop", REAL] {
        let folder = folder_with("r", &fixture(name));
        let snapshot = |at: &str| {
            run(lagtop(&["snapshot", "r", "--format", "json", "--at", at]).current_dir(&folder).env("TZ", "UTC"))
        };
        let refused = snapshot("2000-01-01T00:00").err;
        let (begins, ends) = refused.trim().split_once(" is from ").unwrap().1.split_once(" to ").unwrap();
        for at in [begins, ends] {
            let view = snapshot(at).json();
            assert_eq!(snapshot(view["taken_at"].as_str().unwrap()).json(), view, "{name} at {at}");
        }
    }
}

#[test]
fn an_anonymous_report_has_no_path() {
    let folder = folder_with("acme-prod", &fixture(REAL)[..6000]);
    let ran = run_in(&folder, "report acme-prod --anonymize --format markdown");
    assert!(ran.out.contains("recording 1 has no end") && !format!("{ran:?}").contains("acme"), "{ran:?}");
}

#[test]
fn files_of_another_origin_are_left_alone() {
    for (name, bytes, flags, message) in [
        ("r", fixture(REAL), "--demo", "this would be a recording of the demo"),
        ("r", fixture("version-1.lagtop"), "--demo --anonymize", "this would be an anonymized"),
        ("r.1", b"my thesis".to_vec(), "--demo --max-size 1MB", "would replace r.1"),
        ("r.1", fixture(REAL), "--demo --max-size 1MB", "would replace r.1"),
    ] {
        let folder = folder_with(name, &bytes);
        let ran = run_in(&folder, &format!("record --for 1s -o r {flags}"));
        assert!(ran.code == Some(2) && ran.err.contains(message), "{ran:?}");
        assert!(fs::read(folder.path().join(name)).unwrap() == bytes, "{flags}");
    }
    let folder = folder_with("r", &fixture(REAL));
    let path = folder.path().join("r");
    Terminal::start(&["demo", "--record", path.to_str().unwrap()], (200, 40), &[]).shows("a recording of the demo");
    assert!(fs::read(path).unwrap() == fixture(REAL));
}

#[test]
fn a_file_size_limit_gives_a_message() {
    let folder = tempfile::tempdir().unwrap();
    let script = "ulimit -f 1; exec \"$0\" record --demo --for 1s -o r";
    let ran = run(Command::new("/bin/sh").env_clear().args(["-c", script, LAGTOP]).current_dir(&folder));
    assert!(ran.code == Some(1) && ran.err.contains("File too large"), "{ran:?}");
}

#[test]
fn an_unreachable_cluster_is_reported_at_once_and_fails_the_run() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("r");
    let closed = reserved_address().to_string();
    let mut terminal = Terminal::start(&["record", "-b", &closed, "-o", path.to_str().unwrap()], (200, 24), &[]);
    terminal.shows("cannot read the cluster");
    terminal.shows("kB (Ctrl-C stops)");
    terminal.press("\x03");
    assert!(!terminal.shows("nothing was read from the cluster").contains("recorded"));
    assert_eq!(terminal.ended(), 1);
}
