//! `lagtop collect` as a process: its stream, its orders, how it ends, and where its secrets go.
#![allow(clippy::unwrap_used, clippy::expect_used)]

use std::{fs::File, io::Read, net::TcpListener, os::unix::fs::MetadataExt, path::Path, process::Stdio};

use lagtop::frame::{Decoder, Frame, Settings};
use lagtop::model::{At, Name, Snapshot};
use lagtop::monitor::{Monitor, Preferences, view::View};
use rustix::process::{Pid, Signal, getpid, kill_process, set_child_subreaper};

use crate::support::{
    Cluster, ClusterSpec, Collector, DEADLINE, GroupSpec, Running, group, lagtop as command, run, shared, snapshot,
    wait_until,
};

fn signal(process: &Running, signal: Signal) {
    let pid = Pid::from_raw(i32::try_from(process.id()).expect("a pid")).expect("a pid");
    kill_process(pid, signal).expect("a signal");
}

/// Folds every complete frame in the bytes into a view. Checks that the times never go back.
fn view_of(bytes: &[u8]) -> View {
    let (mut decoder, mut monitor, mut last) = (Decoder::default(), Monitor::new(Preferences::default()), At(0));
    decoder.push(bytes);
    while let Some(frame) = decoder.next_frame().expect("a frame of ours") {
        if let Some(at) = frame.at() {
            assert!(at >= last, "{at:?} after {last:?}");
            last = at;
        }
        monitor.fold(frame);
    }
    monitor.view()
}

#[test]
fn a_recording_is_read_back() {
    let kafka = shared();
    kafka.create_topic("c.recorded", 2);
    kafka.produce("c.recorded", 1, 30);
    kafka.commit_standalone("c.recorded", &[("c.recorded", 0, 0), ("c.recorded", 1, 10)]);
    let file = kafka.dir().join("c.recording");
    let bootstrap = kafka.bootstrap();
    let mut collect = command(&["collect", "-b", &bootstrap, "-g", "c.recorded", "-i", "500ms"]);
    let mut collect = Running::start(collect.stdout(File::create(&file).expect("a file")));
    let lag = |view: &View| view.group(&Name::new("c.recorded")).map(|group| group.totals.lag);
    let recorded = |wanted: u128| {
        wait_until("the recording to tell the lag", DEADLINE, || {
            let view = view_of(&std::fs::read(&file).expect("the recording"));
            if lag(&view) == Some(wanted) { Ok(view.progress.polls) } else { Err(format!("{view:?}")) }
        })
    };
    let before = recorded(20);
    kafka.produce("c.recorded", 0, 5);
    assert!(recorded(25) > before);
    // Not SIGINT: a shell may ignore it for background jobs, and child processes inherit that.
    signal(&collect, Signal::TERM);
    ends(&mut collect);
}

/// A busy share group writes records all the time, and many of them change nothing.
#[test]
#[ignore = "long: waits for real brokers and clients"]
fn what_is_told_between_polls_is_new() {
    let kafka = shared();
    kafka.create_topic("c.share", 1);
    let spec = GroupSpec::share("c.share").topics(&["c.share"]);
    let _members = kafka.start_group(&spec, 1);
    let mut collect = command(&["collect", "-b", &kafka.bootstrap(), "-g", "c.share", "-i", "2s"]);
    let mut collect = Running::start(collect.stdout(Stdio::piped()));
    let mut stream = collect.stdout.take().expect("piped");
    let (mut decoder, mut buffer, mut facts) = (Decoder::default(), vec![0; 64 << 10], Snapshot::default());
    // A newer observation time alone is not a change.
    let timeless = |facts: &Snapshot| {
        let mut facts = facts.clone();
        for group in facts.groups.values_mut() {
            (group.described_at, group.commits_at) = (None, None);
            group.share.iter_mut().for_each(|share| share.at = At::default());
        }
        facts
    };
    let mut polls = 0;
    while polls < 8 {
        kafka.produce("c.share", 0, 1);
        let length = stream.read(&mut buffer).expect("a stream");
        decoder.push(&buffer[..length]);
        while let Some(frame) = decoder.next_frame().expect("a frame of ours") {
            let (Frame::Full(told) | Frame::Partial(told)) = frame else { continue };
            let (between, before) = (told.body.progress.is_none(), timeless(&facts));
            polls = told.body.progress.map_or(polls, |progress| progress.polls);
            let said = format!("{:?}", told.body);
            facts.apply(told.body);
            assert!(!between || timeless(&facts) != before, "{said}");
        }
    }
}

fn ends(process: &mut Running) -> Option<i32> {
    let ended = || process.try_wait().expect("a status").ok_or("still running");
    wait_until("the collector to end", DEADLINE, ended).code()
}

#[test]
fn it_ends_when_nobody_reads_any_more() {
    let bootstrap = shared().bootstrap();
    let mut collect = Collector::start(&mut command(&["collect", "-b", &bootstrap, "-i", "500ms"]));
    collect.until("a poll", |view| view.progress.polls > 0);
    assert_eq!(ends(&mut collect.let_go()), Some(0));
}

#[test]
fn orders_decide_and_signals_do_not() {
    let kafka = shared();
    kafka.create_topic("c.orders", 1);
    kafka.commit_standalone("c.orders", &[("c.orders", 0, 0)]);
    let settings = Settings { groups: vec!["c.orders".into()], ..Settings::default() };
    let mut collect = Collector::with_orders(&kafka.bootstrap(), settings);
    let polls = collect.view().progress.polls;
    for ignored in [Signal::INT, Signal::TSTP] {
        signal(&collect, ignored);
    }
    kafka.produce("c.orders", 0, 7);
    // The timer is off, so only an order starts a poll.
    let view = collect.poll();
    assert_eq!(view.progress.polls, polls + 1);
    assert_eq!(view.group(&Name::new("c.orders")).expect("the group").totals.lag, 7);
    let limits = std::fs::read_to_string(format!("/proc/{}/limits", collect.id())).expect("limits");
    let core: Vec<_> = limits.lines().find(|l| l.starts_with("Max core")).expect("a line").split_whitespace().collect();
    assert_eq!(core[4..6], ["0", "0"], "{limits}");

    drop(collect.stdin.take());
    assert_eq!(ends(&mut collect), Some(0));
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

fn holds(bytes: &[u8], text: &str) -> bool {
    String::from_utf8_lossy(bytes).contains(text)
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

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn passwords_work_and_stay_out_of_recordings() {
    // A semicolon would end the broker's own list of users.
    let password = "a,b=d|e 7Gq";
    let kafka = Cluster::start(&ClusterSpec::one().sasl(&[("ann", password)]));
    kafka.add_scram_user("SCRAM-SHA-512", "sam", "a,b\"c;d=e\\7Gq");
    kafka.create_topic("t", 1);
    kafka.commit_standalone("g", &[("t", 0, 0)]);
    let file = kafka.dir().join("password");
    std::fs::write(&file, password).expect("a file");
    let (bootstrap, from_file) = (kafka.bootstrap_of("SASL"), format!("sasl.password=@{}", file.display()));
    let plain = ["-X", "security.protocol=sasl_plaintext", "-X", "sasl.mechanism=PLAIN", "-X", "sasl.username=ann"];
    let told = snapshot(&bootstrap, &[&plain[..], &["-X", &from_file]].concat());
    assert_eq!(group(&told, "g")["lag"], 0);

    let scram =
        ["-X", "security.protocol=sasl_plaintext", "-X", "sasl.mechanism=SCRAM-SHA-512", "-X", "sasl.username=sam"];
    let mut report = command(&["snapshot", "-b", &bootstrap, "--format", "json", "--full"]);
    report.args(scram).args(["-X", "sasl.password=env:LAGTOP_TEST_SECRET"]);
    let ran = run(report.env("LAGTOP_TEST_SECRET", "a,b\"c;d=e\\7Gq"));
    assert_eq!(group(&ran.json(), "g")["lag"], 0, "{ran:?}");

    let recording = kafka.dir().join("recording");
    let (out, log) = (File::create(&recording).expect("a file"), kafka.dir().join("collect.log"));
    let mut collect = command(&["collect", "-b", &bootstrap, "-i", "500ms", "-X", &from_file]);
    // Includes librdkafka's own debug log.
    collect.args(plain).args(["-X", "debug=all"]).env("LAGTOP_LOG", "trace");
    let collect = Running::start(collect.stdout(out).stderr(File::create(&log).expect("a file")));
    let read = |path: &Path| std::fs::read(path).expect("a file");
    wait_until("two polls", DEADLINE, || match view_of(&read(&recording)).progress.polls {
        0 | 1 => Err("too few"),
        _ => Ok(()),
    });
    drop(collect);
    assert!(!holds(&read(&recording), password), "the recording holds the password");
    assert!(!holds(&read(&log), password), "the log holds the password");
    assert!(holds(&read(&log), "librdkafka"), "the log is there");
}
