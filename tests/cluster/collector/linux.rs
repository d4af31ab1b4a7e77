//! What only Linux can show about the collector's process, with /proc, /dev/full or a subreaper.

use std::{net::TcpListener, os::unix::fs::MetadataExt};

use rustix::process::{getpid, set_child_subreaper};

use super::*;

pub(super) fn assert_dumps_no_core(pid: u32) {
    let limits = std::fs::read_to_string(format!("/proc/{pid}/limits")).expect("limits");
    let core: Vec<_> = limits.lines().find(|l| l.starts_with("Max core")).expect("a line").split_whitespace().collect();
    assert_eq!(core[4..6], ["0", "0"], "{limits}");
}

#[test]
fn a_stream_that_cannot_be_written_is_an_error() {
    let full = File::options().write(true).open("/dev/full").expect("/dev/full");
    let mut collect = command(&["collect", "-b", "127.0.0.1:1"]);
    let mut collect = Running::start(collect.stdout(full).stderr(Stdio::piped()));
    let mut said = String::new();
    collect.stderr.take().expect("piped").read_to_string(&mut said).expect("its last words");
    assert_eq!(ends(&mut collect), Some(1), "{said}");
    assert!(said.contains("lagtop: the stream of frames cannot be written: No space left on device"), "{said}");
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_log_that_cannot_be_written_ends_nothing() {
    let full = || File::options().write(true).open("/dev/full").expect("/dev/full");
    // Nothing listens at this address, so librdkafka has much to log.
    let mut collect = command(&["collect", "-b", "127.0.0.1:1", "-i", "500ms", "-X", "debug=broker"]);
    let mut collect = Collector::start(collect.env("LAGTOP_LOG", "trace").stderr(full()));
    collect.until("two polls", |view| view.progress.polls > 1);
    drop(collect);
    // If the error message cannot be written, the exit code still reports the failure.
    let mut mistaken = Running::start(command(&["collect", "-b", "::1:29096"]).stderr(full()));
    assert_eq!(ends(&mut mistaken), Some(2));

    let demo = ["snapshot", "--demo", "--observe", "1s", "--log-file"];
    let ran = run(command(&demo).arg("/dev/full"));
    assert_eq!((ran.code, ran.err.as_str()), (Some(0), ""));
    let dir = tempfile::tempdir().expect("a directory");
    let log = dir.path().join("log");
    assert_eq!(run(command(&demo).arg(&log)).code, Some(0));
    let facts = std::fs::metadata(&log).expect("a log");
    assert_eq!((facts.mode() & 0o777, facts.len() > 0), (0o600, true));
}

#[test]
fn a_report_waits_for_the_end_of_its_collector() {
    // Orphaned processes become children of this one, and remain until it waits for them.
    set_child_subreaper(Some(getpid())).expect("to be told of orphans");
    let dir = tempfile::tempdir().expect("a directory");
    let pids = dir.path().join("pids");
    let this = env!("CARGO_BIN_EXE_lagtop");
    let collector = format!("sh -c 'echo $$ >> {}; exec {this} \"$@\"' sh", pids.display());
    let bootstrap = shared().bootstrap();
    for (args, code) in [
        (&["snapshot", "-b", &bootstrap][..], 0),
        (&["hash", "-b", &bootstrap, "--group", "nobody"], 1),
        (&["plan", "-b", &bootstrap, "--group", "nobody"], 1),
        (&["snapshot", "-b", "127.0.0.1:1", "--timeout", "1s"], 1),
    ] {
        let ran = run(command(args).args(["--collector", &collector]));
        assert_eq!(ran.code, Some(code), "{ran:?}");
        let pids = std::fs::read_to_string(&pids).expect("a collector's process id");
        let pid = pids.lines().last().expect("a line");
        assert!(!Path::new("/proc").join(pid).exists(), "{args:?}: {pid} is still there");
    }
}

/// The command line and environment of every process that this one may read.
fn processes() -> Vec<(u32, Vec<u8>)> {
    let entries = std::fs::read_dir("/proc").expect("/proc").flatten();
    let pids = entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    pids.map(|pid: u32| {
        let read = |what: &str| std::fs::read(format!("/proc/{pid}/{what}")).unwrap_or_default();
        (pid, [read("cmdline"), b"\0".to_vec(), read("environ")].concat())
    })
    .collect()
}

fn parent_of(pid: u32) -> Option<u32> {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    stat.rsplit_once(')')?.1.split_whitespace().nth(1)?.parse().ok()
}

#[test]
fn secrets_are_in_no_command_line_and_no_childs_environment() {
    // Nothing answers at this address, so the report waits. Its collector gets the settings as soon as it connects.
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address").to_string();
    let dir = tempfile::tempdir().expect("a directory");
    let file = dir.path().join("password");
    std::fs::write(&file, "in-a-file-7Gq\n").expect("a file");
    let password = format!("sasl.password=@{}", file.display());
    let mut report =
        command(&["snapshot", "-b", &address, "--timeout", "5m", "-X", "security.protocol=sasl_plaintext"]);
    report.args(["-X", "sasl.mechanism=PLAIN", "-X", "sasl.username=ann", "-X", &password]);
    report.args(["-X", "ssl.key.password=env:LAGTOP_TEST_SECRET"]).env("LAGTOP_TEST_SECRET", "in-the-environment-7Gq");
    let report = Running::start(report.stdout(Stdio::null()).stderr(Stdio::null()));
    let _connection = listener.accept().expect("a connection");

    let all = processes();
    let child = all.iter().find(|(pid, _)| parent_of(*pid) == Some(report.id())).expect("a collector");
    assert!(holds(&child.1, "collect\0--orders\0"), "{:?}", String::from_utf8_lossy(&child.1));
    for (pid, bytes) in &all {
        assert!(!holds(bytes, "in-a-file-7Gq"), "process {pid} shows the secret");
        // The report itself has the variable, because this test sets it. No other process may have it.
        assert!(*pid == report.id() || !holds(bytes, "in-the-environment-7Gq"), "process {pid} shows the secret");
    }
}
