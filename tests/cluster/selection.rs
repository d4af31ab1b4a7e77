//! `:watch` and `:group` in a dashboard that records a real cluster.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::Path;
use std::time::{SystemTime, UNIX_EPOCH};

use serde_json::Value;

use crate::support::terminal::Terminal;
use crate::support::{DEADLINE, GroupSpec, LAGTOP, lagtop, run, shared, sshd, wait_until};

const CHANGES: usize = 20;

/// Creates `PREFIX.idle`, and `PREFIX.dead`, whose member has left a backlog of ten minutes.
fn create_groups(prefix: &str) {
    let (kafka, topic) = (shared(), format!("{prefix}.topic"));
    kafka.create_topic(&topic, 1);
    let now = i64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis()).unwrap();
    kafka.produce_at(&topic, 0, &(0..60).map(|step| now - 600_000 + step * 10_000).collect::<Vec<_>>());
    let member =
        kafka.start_group(&GroupSpec::classic(&format!("{prefix}.dead"), "range").topics(&[&topic]), 1).remove(0);
    member.commit_offsets(&[(&topic, 0, 1)]);
    member.close();
    kafka.alter_offsets(&format!("{prefix}.idle"), &[(&topic, 0, 60)]);
}

fn start_dashboard(prefix: &str, folder: &Path, more: &[&str]) -> Terminal {
    let (recording, state) =
        (folder.join("recording").display().to_string(), folder.join("state").display().to_string());
    let (bootstrap, groups) = (shared().bootstrap(), format!("{prefix}.*"));
    let args = ["-b", &bootstrap, "-g", &groups, "-i", "500ms", "--record", &recording, "--state", &state];
    Terminal::start(&[&args, more].concat(), (160, 40), &[("PATH", "/usr/bin:/bin")])
}

/// Drops the dead group and adds it again, ten times. The collector has written its process id to `FOLDER/pid`.
fn change_the_selection(mut terminal: Terminal, prefix: &str, folder: &Path) {
    let (dead, idle) = (format!("{prefix}.dead"), format!("{prefix}.idle"));
    let saved_incident = || {
        let state: Value = serde_json::from_slice(&fs::read(folder.join("state")).ok()?).ok()?;
        Some(state["groups"][&dead]["incident"].clone()).filter(Value::is_object)
    };
    let incident = wait_until("the incident", DEADLINE, || saved_incident().ok_or("none is saved"));
    let pids = [terminal.pid().to_string(), fs::read_to_string(folder.join("pid")).unwrap()];
    let open_descriptors = || pids.each_ref().map(|pid| crate::support::processes::open_descriptors(pid.trim()));
    let before = open_descriptors();
    for _ in 0..CHANGES / 2 {
        terminal.press(&format!(":watch {idle}\r"));
        terminal.wait("the other group alone", |text| !text.contains(&dead) && text.contains(&idle));
        terminal.press(&format!(":group {dead}\r"));
        terminal.wait("the open group", |text| text.contains("STOPPED") && text.contains("Esc back"));
    }
    wait_until("no more descriptors", DEADLINE, || {
        let after = open_descriptors();
        if after[0] <= before[0] && after[1] <= before[1] {
            Ok(())
        } else {
            Err(format!("{before:?} became {after:?}"))
        }
    });
    assert_eq!(fs::read_to_string(folder.join("pid")).unwrap(), pids[1], "it is the same collector");
    terminal.press("E");
    let feed = terminal.shows("no longer watched");
    assert!(feed.contains("joined") && !feed.contains("deleted"), "{feed}");
    terminal.press("\x03");
    assert_eq!(terminal.ended(), 0);

    assert_eq!(saved_incident().unwrap()["began"], incident["began"]);
    let read = |args: &[&str]| run(lagtop(args).arg(folder.join("recording"))).out;
    let events = read(&["events"]);
    let count = |name: &str| events.matches(&format!("  {dead}  {name}  ")).count();
    assert_eq!(["unwatched", "deleted", "rebalance"].map(count), [CHANGES / 2, 0, 2], "{events}");
    let review = read(&["report", "--format", "markdown"]);
    let rows: Vec<&str> = review.lines().filter(|row| row.starts_with(&format!("| {dead} |"))).collect();
    assert!(rows.len() == 1 && rows[0].ends_with("| still open |"), "{review}");
}

#[test]
fn twenty_changes_keep_the_incident_the_history_and_the_descriptors() {
    create_groups("local");
    let folder = tempfile::tempdir().unwrap();
    let collector = format!(r#"sh -c 'echo $$ >{}/pid; exec "$0" "$@"' '{LAGTOP}'"#, folder.path().display());
    change_the_selection(start_dashboard("local", folder.path(), &["--collector", &collector]), "local", folder.path());
}

#[test]
#[ignore = "long: needs sshd"]
fn twenty_changes_need_one_ssh_login() {
    create_groups("remote");
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().display();
    let command = format!("ForceCommand echo $$ >{path}/pid; exec '{LAGTOP}' collect --orders");
    let _sshd =
        sshd::start(folder.path(), "secret", &format!("AuthenticationMethods publickey\nLogLevel ERROR\n{command}"));
    let collector = format!("ssh -F {path}/ssh_config -o StrictHostKeyChecking=accept-new jump lagtop");
    let mut terminal = start_dashboard("remote", folder.path(), &["--collector", &collector]);
    terminal.shows("Enter passphrase");
    terminal.press("secret\r");
    change_the_selection(terminal, "remote", folder.path());
}
