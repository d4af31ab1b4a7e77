//! Runs the program under test, as a user or a parent process would.

use std::{
    io::Read,
    ops::{Deref, DerefMut},
    process::{Child, Command, Stdio},
    time::{Duration, Instant, SystemTime},
};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

use super::wait::{DEADLINE, wait_until};

/// The path of the program under test. Cargo provides it to tests and benches. Examples do not run the program.
pub(crate) const LAGTOP: &str = match option_env!("CARGO_BIN_EXE_lagtop") {
    Some(path) => path,
    None => "lagtop",
};

/// The result of a run.
#[derive(Debug)]
pub(crate) struct Ran {
    /// The exit code, or `None` if a signal ended the program.
    pub code: Option<i32>,
    pub out: String,
    pub err: String,
    pub took: Duration,
}

impl Ran {
    /// Standard output as JSON.
    #[track_caller]
    pub(crate) fn json(&self) -> Value {
        serde_json::from_str(&self.out).unwrap_or_else(|e| panic!("{e} in {self:?}"))
    }
}

/// A process that ends with the test, however the test ends.
pub(crate) struct Running(Child);

impl Running {
    pub(crate) fn start(command: &mut Command) -> Self {
        Self(command.spawn().unwrap_or_else(|e| panic!("{command:?}: {e}")))
    }
}

impl Deref for Running {
    type Target = Child;

    fn deref(&self) -> &Child {
        &self.0
    }
}

impl DerefMut for Running {
    fn deref_mut(&mut self) -> &mut Child {
        &mut self.0
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// A `lagtop` command with these arguments. It does not inherit any variables that `lagtop` reads.
pub(crate) fn lagtop(args: &[&str]) -> Command {
    let mut command = Command::new(LAGTOP);
    let inherited = std::env::vars_os().map(|(name, _)| name);
    for variable in inherited.filter(|name| name.to_string_lossy().starts_with("LAGTOP_")) {
        command.env_remove(variable);
    }
    // Do not read a developer's own configuration, and leave no state in a real home.
    command.env_remove("XDG_STATE_HOME").env_remove("NO_COLOR").env_remove("KCAT_CONFIG").env("HOME", "/nowhere");
    command.env("XDG_CONFIG_HOME", "/nowhere").stdin(Stdio::null()).args(args);
    command
}

/// Runs a command until it ends.
#[track_caller]
pub(crate) fn run(command: &mut Command) -> Ran {
    let begun = Instant::now();
    let mut running = Running::start(command.stdout(Stdio::piped()).stderr(Stdio::piped()));
    let out = text(running.stdout.take().expect("piped"));
    let err = text(running.stderr.take().expect("piped"));
    let status = wait_until(&format!("{command:?} to end"), DEADLINE, || {
        running.try_wait().expect("its status").ok_or("still running")
    });
    let took = begun.elapsed();
    let read = |text: std::thread::JoinHandle<String>| text.join().expect("its output");
    Ran { code: status.code(), out: read(out), err: read(err), took }
}

fn text(mut from: impl Read + Send + 'static) -> std::thread::JoinHandle<String> {
    std::thread::spawn(move || {
        let mut bytes = Vec::new();
        from.read_to_end(&mut bytes).expect("its output");
        String::from_utf8_lossy(&bytes).into_owned()
    })
}

/// Records the simulated cluster until the file has its whole history and what followed. Returns what `lagtop record` said.
#[track_caller]
pub(crate) fn record_demo(file: &str, args: &[&str]) -> String {
    let begun = humantime::format_rfc3339_millis(SystemTime::now()).to_string();
    let mut command = lagtop(&["record", "--demo", "-i", "500ms", "--output", file]);
    let mut recorder = Running::start(command.args(args).stderr(Stdio::piped()));
    wait_until("the demo in a recording", DEADLINE, || {
        let ran = run(&mut lagtop(&["snapshot", file, "--format", "json"]));
        let report: Value = serde_json::from_str(&ran.out).map_err(|_| ran.err)?;
        let newest = report["taken_at"].as_str().unwrap_or_default();
        if newest > begun.as_str() { Ok(()) } else { Err(newest.to_owned()) }
    });
    kill_process(Pid::from_raw(recorder.id().cast_signed()).expect("a pid"), Signal::INT).expect("a signal");
    let said = text(recorder.stderr.take().expect("piped")).join().expect("its output");
    assert!(recorder.wait().expect("its status").success(), "{said}");
    said
}

/// Runs `lagtop snapshot --format json` with more arguments. It must succeed.
#[track_caller]
pub(crate) fn snapshot(bootstrap: &str, args: &[&str]) -> Value {
    let mut command = lagtop(&["snapshot", "-b", bootstrap, "--format", "json"]);
    if !args.contains(&"--timeout") {
        command.args(["--timeout", "30s"]);
    }
    let ran = run(command.args(args));
    assert_eq!(ran.code, Some(0), "{ran:?}");
    ran.json()
}

/// Waits until a snapshot knows the lag of this many partitions of a group.
#[track_caller]
pub(crate) fn wait_committed(bootstrap: &str, id: &str, partitions: usize) {
    wait_until("the commits", DEADLINE, || {
        let row = group(&snapshot(bootstrap, &["-g", id]), id).clone();
        if row["states"]["known"] == partitions { Ok(()) } else { Err(row.to_string()) }
    });
}

/// The group in a snapshot.
#[track_caller]
pub(crate) fn group<'a>(snapshot: &'a Value, group: &str) -> &'a Value {
    let groups = snapshot["groups"].as_array().expect("groups");
    let found = groups.iter().find(|row| row["group"] == group);
    found.unwrap_or_else(|| panic!("no group {group} in {snapshot:#}"))
}

/// The partition in a group.
#[track_caller]
pub(crate) fn partition<'a>(group: &'a Value, topic: &str, partition: i64) -> &'a Value {
    let rows = group["partitions"].as_array().expect("partitions");
    let found = rows.iter().find(|row| row["topic"] == topic && row["partition"] == partition);
    found.unwrap_or_else(|| panic!("no {topic}-{partition} in {group:#}"))
}

/// The member with this client id in a group.
#[track_caller]
pub(crate) fn member<'a>(group: &'a Value, client_id: &str) -> &'a Value {
    let rows = group["members"].as_array().expect("members");
    let found = rows.iter().find(|row| row["client_id"] == client_id);
    found.unwrap_or_else(|| panic!("no member {client_id} in {group:#}"))
}

/// What `snapshot --format json` prints for an outcome. Without `full`, as with `--brief`.
pub(crate) fn json_report(outcome: &lagtop::internal::report::Outcome, full: bool) -> Value {
    let mut bytes = Vec::new();
    lagtop::internal::report::json::write(&mut bytes, outcome, full).expect("a report");
    serde_json::from_slice(&bytes).expect("JSON")
}
