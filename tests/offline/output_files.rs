//! What lagtop writes is private when it is new, and never takes the place of a file of another kind.
#![allow(clippy::unwrap_used)]

use std::fs::{self, File, Permissions};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

use crate::support::{Ran, lagtop, run};

const RECORDING: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/released/266deeb.lagtop");
const STATE: &[u8] = include_bytes!("../data/released/86d01158.state.json");
/// The tests would time out if a refusal came after the observation.
const LONG_REPORT: &str = "report --demo --observe 1h";

/// Runs a command line in a folder. `RECORDING` stands for that file.
fn run_in(folder: &TempDir, line: &str) -> Ran {
    let words = line.split(' ').map(|word| if word == "RECORDING" { RECORDING } else { word });
    run(lagtop(&[]).args(words).current_dir(folder))
}

#[track_caller]
fn assert_succeeds(folder: &TempDir, line: &str) {
    let ran = run_in(folder, line);
    assert_eq!(ran.code, Some(0), "{line}: {ran:?}");
}

#[track_caller]
fn assert_refused(folder: &TempDir, line: &str, message: &str) {
    let ran = run_in(folder, line);
    assert!(ran.code == Some(2) && ran.err.contains(message), "{line}: {ran:?}");
}

fn mode(path: &Path) -> u32 {
    path.metadata().unwrap().permissions().mode() & 0o777
}

#[test]
fn no_output_changes_a_file_of_another_kind() {
    let folder = tempfile::tempdir().unwrap();
    let files = [
        ("a recording", "night.lagtop.1", fs::read(RECORDING).unwrap()),
        ("a recording", "night.log", fs::read(RECORDING).unwrap()),
        ("a report", "review.md", b"# Consumer groups of prod\n".to_vec()),
        ("a log", "log", b"2027-01-05T16:03:29.123456Z  INFO lagtop: started\n".to_vec()),
        ("a state file", "state.json", STATE.to_vec()),
        ("", "client.properties", b"bootstrap.servers=broker:9092\n".to_vec()),
        ("", "index.html", b"<!DOCTYPE html>\n<title>Our team</title>\n".to_vec()),
        ("", "notes.md", b"# Postmortem\n\n# Consumer groups of prod\n".to_vec()),
    ];
    let writers = [
        ("a report", format!("{LONG_REPORT} -o")),
        ("a log", format!("{LONG_REPORT} --log-file")),
        ("a recording", "record --demo -o".to_owned()),
    ];
    for (own_kind, name, content) in &files {
        fs::write(folder.path().join(name), content).unwrap();
        for (kind, line) in writers.iter().filter(|(kind, _)| kind != own_kind) {
            assert_refused(&folder, &format!("{line} {name}"), &format!("is not {kind}; choose another file"));
        }
        assert_eq!(&fs::read(folder.path().join(name)).unwrap(), content, "{name}");
    }
    symlink("state.json", folder.path().join("link.html")).unwrap();
    assert_refused(&folder, &format!("{LONG_REPORT} -o link.html"), "is not a report");
}

#[test]
fn a_report_that_cannot_be_written_is_refused_at_once() {
    let folder = tempfile::tempdir().unwrap();
    symlink("missing/r.html", folder.path().join("link.html")).unwrap();
    for (path, message) in [(".", "is not a report"), ("missing/r.html", "create the folder"), ("link.html", "create")]
    {
        assert_refused(&folder, &format!("{LONG_REPORT} -o {path}"), message);
    }
}

#[test]
fn a_report_that_fails_leaves_no_file() {
    let folder = tempfile::tempdir().unwrap();
    assert_eq!(run_in(&folder, "report RECORDING -g no-such-group -o r.html").code, Some(1));
    assert_eq!(fs::read_dir(&folder).unwrap().count(), 0);
}

/// Writes a report while no file may grow beyond a few kilobytes. A write then fails halfway, as it does on a full disk.
fn report_on_full_disk(folder: &TempDir, name: &str) {
    let script = r#"trap '' XFSZ; ulimit -f 2; exec "$0" report "$1" -o "$2""#;
    let mut shell = Command::new("sh");
    shell.args(["-c", script, env!("CARGO_BIN_EXE_lagtop"), RECORDING, name]).env_clear().current_dir(folder);
    let ran = run(&mut shell);
    assert!(ran.code == Some(1) && ran.err.contains("cannot be written: File too large"), "{ran:?}");
}

#[test]
fn a_full_disk_leaves_the_earlier_report_and_no_other_file() {
    const EARLIER: &str = "# Consumer groups of prod\n\nThe earlier report.\n";
    let folder = tempfile::tempdir().unwrap();
    let path = |name: &str| folder.path().join(name);
    for name in ["plain", "linked"] {
        fs::write(path(name), EARLIER).unwrap();
    }
    fs::hard_link(path("linked"), path("other-name")).unwrap();
    for name in ["plain", "linked", "new"] {
        report_on_full_disk(&folder, name);
    }
    let contents: Vec<String> =
        fs::read_dir(&folder).unwrap().map(|entry| fs::read_to_string(entry.unwrap().path()).unwrap()).collect();
    assert_eq!(contents, [EARLIER; 3]);
}

#[test]
fn a_report_with_a_hard_link_is_replaced_under_both_names() {
    let folder = tempfile::tempdir().unwrap();
    File::create(folder.path().join("review")).unwrap();
    fs::hard_link(folder.path().join("review"), folder.path().join("other-name")).unwrap();
    // The second report is longer than the first, and the third is shorter.
    for format in ["markdown", "html", "markdown"] {
        let report = format!("report RECORDING --format {format}");
        assert_succeeds(&folder, &format!("{report} -o review"));
        assert_eq!(fs::read_to_string(folder.path().join("other-name")).unwrap(), run_in(&folder, &report).out);
    }
}

#[test]
fn new_files_are_private() {
    let folder = tempfile::tempdir().unwrap();
    assert_succeeds(&folder, "report --demo --observe 0s -o r.html --log-file log");
    assert_succeeds(&folder, "record --demo -g billing --for 1s -o night.lagtop");
    for name in ["r.html", "log", "night.lagtop"] {
        assert_eq!(mode(&folder.path().join(name)), 0o600, "{name}");
    }
}

#[test]
fn a_report_replaces_an_empty_file_or_a_report_and_keeps_its_mode_and_links() {
    let folder = tempfile::tempdir().unwrap();
    let (file, link) = (folder.path().join("review"), folder.path().join("latest"));
    File::create(&file).unwrap().set_permissions(Permissions::from_mode(0o644)).unwrap();
    symlink(&file, &link).unwrap();
    for format in ["html", "markdown", "html"] {
        let report = format!("report RECORDING --format {format}");
        assert_succeeds(&folder, &format!("{report} -o latest"));
        assert_eq!(fs::read_to_string(&file).unwrap(), run_in(&folder, &report).out);
    }
    assert!(link.is_symlink() && mode(&file) == 0o644);
}

#[test]
fn standard_output_may_be_a_pipe_or_a_file_that_is_continued() {
    let folder = tempfile::tempdir().unwrap();
    let report = run_in(&folder, "report RECORDING -o /dev/stdout --log-file /dev/null").out;
    assert!(report.starts_with("<!DOCTYPE html>"), "{report}");

    let mail = folder.path().join("mail");
    fs::write(&mail, "Dear team,\n").unwrap();
    let continued = File::options().append(true).open(&mail).unwrap();
    let mut command = lagtop(&["report", RECORDING, "-o", "/dev/stdout", "--log-file", "/dev/stderr"]);
    let errors = folder.path().join("errors");
    fs::write(&errors, "cron started\n").unwrap();
    command.stdout(continued).stderr(File::options().append(true).open(&errors).unwrap());
    assert!(command.status().unwrap().success());
    assert_eq!(fs::read_to_string(mail).unwrap(), format!("Dear team,\n{report}"));
}

#[test]
fn a_log_is_continued() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("shared.log"), "a line of another program\n").unwrap();
    for name in ["own", "own", "shared.log"] {
        let before = fs::read(folder.path().join(name)).unwrap_or_default();
        // The collector fails, which is logged.
        let ran = run_in(&folder, &format!("snapshot -b broker:9092 --collector false --timeout 1s --log-file {name}"));
        let after = fs::read(folder.path().join(name)).unwrap();
        assert!(after.starts_with(&before) && after.len() > before.len(), "{name}: {ran:?}");
    }
}

#[test]
fn two_outputs_cannot_share_a_new_file() {
    let folder = tempfile::tempdir().unwrap();
    for (line, flags) in [
        ("record --demo -o new --log-file ./new", "--output and --log-file"),
        ("report --demo --observe 1h -o new --state new", "--output and --state"),
        ("demo --record new --log-file new", "--record and --log-file"),
    ] {
        assert_refused(&folder, line, flags);
    }
    assert_eq!(fs::read_dir(&folder).unwrap().count(), 0);
}
