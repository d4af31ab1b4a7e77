//! A terminal that takes no output must not stop a recording.
#![allow(clippy::unwrap_used)]

use std::time::{Duration, SystemTime};

use rustix::process::Signal;

use crate::support::terminal::Terminal;
use crate::support::{DEADLINE, lagtop, run, wait_until};

/// Waits until the recording has more new polls than any queue in front of the screen holds.
fn wait_for_more_polls(file: &str) {
    let until = humantime::format_rfc3339_millis(SystemTime::now() + Duration::from_secs(4)).to_string();
    wait_until("more polls in the recording", DEADLINE, || {
        let ran = run(&mut lagtop(&["snapshot", file, "--format", "json"]));
        let report: serde_json::Value = serde_json::from_str(&ran.out).map_err(|_| ran.err)?;
        let newest = report["taken_at"].as_str().unwrap_or_default();
        if newest > until.as_str() { Ok(()) } else { Err(newest.to_owned()) }
    });
}

/// Runs a command whose last flag names its recording, and blocks its terminal once that shows `greeting`.
fn records_while_blocked(command: &[&str], greeting: &str, meanwhile: impl FnOnce(&mut Terminal)) {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("night.lagtop").display().to_string();
    let mut terminal = Terminal::start(&[command, &[&file, "-i", "500ms", "-g", "billing"]].concat(), (80, 24), &[]);
    terminal.shows(greeting);
    terminal.set_blocked(true);
    wait_for_more_polls(&file);
    meanwhile(&mut terminal);
    terminal.signal(Signal::TERM);
    terminal.ended();
    assert_eq!(run(&mut lagtop(&["snapshot", &file])).err, "", "the recording has its end");
}

#[test]
fn the_dashboard_records_on_and_draws_afresh_when_the_terminal_is_back() {
    records_while_blocked(&["demo", "--record"], "billing", |terminal| {
        terminal.press(":typed-meanwhile");
        terminal.set_blocked(false);
        terminal.shows("typed-meanwhile");
        terminal.set_blocked(true);
    });
}

#[test]
fn a_hang_up_ends_a_dashboard_that_waits_to_suspend() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("night.lagtop").display().to_string();
    let mut terminal = Terminal::start(&["demo", "--record", &file, "-i", "500ms", "-g", "billing"], (80, 24), &[]);
    terminal.shows("billing");
    // The terminal can only hang up once its reader has let go of it, which takes another frame.
    terminal.stall();
    wait_for_more_polls(&file);
    terminal.set_blocked(true);
    terminal.press("\x1a");
    // The dashboard takes no more polls once it waits to suspend.
    let size = || std::fs::metadata(&file).unwrap().len();
    wait_until("the recording to pause", DEADLINE, || {
        let before = size();
        std::thread::sleep(Duration::from_secs(3));
        if size() == before { Ok(()) } else { Err("it grows".to_owned()) }
    });
    terminal.vanish();
    terminal.ended();
    assert_eq!(run(&mut lagtop(&["snapshot", &file])).err, "", "the recording has its end");
}

#[test]
fn record_goes_on_without_its_status_line() {
    records_while_blocked(&["record", "--demo", "--output"], "Ctrl-C stops", |_| {});
}

#[test]
fn the_exporter_records_although_it_cannot_say_where_it_listens() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("night.lagtop").display().to_string();
    let mut command = portable_pty::CommandBuilder::new("/bin/sh");
    let script = r#"read go; exec "$0" exporter --demo -i 500ms -g billing --listen 127.0.0.1:0 --record "$1""#;
    command.args(["-c", script, crate::support::LAGTOP, &file]);
    let mut terminal = Terminal::run(command, (80, 24), &[]);
    terminal.set_blocked(true);
    terminal.press("\n");
    wait_for_more_polls(&file);
    terminal.set_blocked(false);
    terminal.shows("serving http://");
}
