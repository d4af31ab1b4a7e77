//! `lagtop collect` as a process: its stream, its orders, how it ends, and where its secrets go.
#![allow(clippy::unwrap_used, clippy::expect_used)]

#[cfg(target_os = "linux")]
mod linux;

use std::{fs::File, io::Read, path::Path, process::Stdio};

use lagtop::internal::diagnosis::{Monitor, Preferences, View};
use lagtop::internal::frame::{Decoder, Frame, Settings};
use lagtop::internal::model::{At, Name, Snapshot};
use rustix::process::{Pid, Signal, kill_process};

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
    let (mut decoder, mut monitor, mut last) =
        (Decoder::default(), Monitor::new(Preferences::default()).with_packed_groups(), At(0));
    decoder.push(bytes);
    while let Some(frame) = decoder.next_frame().expect("a frame of ours") {
        if let Some(at) = frame.at() {
            assert!(at >= last, "{at:?} after {last:?}");
            last = at;
        }
        monitor.fold(frame);
    }
    monitor.view().unpacked()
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
    #[cfg(target_os = "linux")]
    linux::assert_dumps_no_core(collect.id());

    drop(collect.stdin.take());
    assert_eq!(ends(&mut collect), Some(0));
}

fn holds(bytes: &[u8], text: &str) -> bool {
    String::from_utf8_lossy(bytes).contains(text)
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
    let mut report = command(&["snapshot", "-b", &bootstrap, "--format", "json"]);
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
