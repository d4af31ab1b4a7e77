//! `check`, `exporter` and `events` on the demo and on recordings.
#![allow(clippy::unwrap_used)]

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::Stdio;

use serde_json::Value;

use crate::support::exporter::{Exporter, exchange, get, process_status, samples};
use crate::support::{DEADLINE, Ran, Running, lagtop, run, wait_until};

fn run_line(line: &str) -> Ran {
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/released/266deeb.lagtop");
    run(lagtop(&[]).args(line.split(' ').map(|word| if word == "FILE" { recording } else { word })))
}

#[test]
#[ignore = "long: waits for timeouts"]
fn check_follows_the_plugin_convention() {
    for (line, code, text) in [
        ("check FILE -g audit", 0, "| lag=80;;;0 "),
        ("check FILE -g audit --warning-lag 80", 0, "LAGTOP OK - audit: OK"),
        ("check FILE -g audit --warning-lag 79 --critical-lag 1k", 1, "lag=80;79;1000;0"),
        ("check FILE -g audit --critical-lag 79", 2, "audit: lag 80, limit 79"),
        ("check FILE -g audit --at +8s --warning-idle 0", 1, "idle members 1, limit 0"),
        ("check FILE -g billing --critical-rebalances 1", 2, "rebalances in 5m 2, limit 1"),
        ("check FILE -g billing --critical-time-lag 5s", 2, "billing: time lag"),
        ("check FILE", 2, "LAGTOP CRITICAL - nightly: STOPPED"),
        ("check FILE -g audit -g typo", 3, "no visible group matches typo"),
        ("check FILE -g audit,typo", 3, "no visible group matches typo"),
        ("check FILE -g audit,nightly", 2, "nightly: STOPPED"),
        ("check FILE --exclude-group *", 3, "no visible consumer group"),
        ("check --demo -g payroll", 3, "no DESCRIBE"),
        ("check --demo -g billing -t no-such-topic", 3, "topic that matches no-such-topic"),
        ("check --no-such-flag", 3, "--no-such-flag"),
        ("--lag many check", 3, "--lag"),
        ("check", 3, "no cluster given"),
        ("check /no/such/file", 3, "No such file"),
        ("check FILE --warning-lag 2 --critical-lag 1", 3, "must not be above"),
    ] {
        let ran = run_line(line);
        assert!(ran.code == Some(code) && ran.out.contains(text) && ran.out.lines().count() == 1, "{line}: {ran:?}");
    }
}

#[test]
fn metrics_agree_with_the_json() {
    let text = run_line("snapshot FILE --format prometheus --per-partition --compat kafka-exporter").out;
    let samples = samples(&text);
    for group in run_line("snapshot FILE --format json").json()["groups"].as_array().unwrap() {
        let (id, lag) = (&group["group"], group["lag"].as_f64());
        assert!(samples.contains_key(&format!("lagtop_group_verdict{{group={id},verdict={}}}", group["verdict"])));
        for family in [
            "lagtop_group_lag_records{",
            "lagtop_topic_lag_records{",
            "lagtop_partition_lag_records{",
            "kafka_consumergroup_lag{consumer",
        ] {
            let series = samples.iter().filter(|(series, _)| series.starts_with(&format!("{family}group={id}")));
            assert_eq!(Some(series.map(|(_, value)| value).sum::<f64>()), lag, "{family} {id}");
        }
    }
}

#[test]
#[ignore = "long: waits for timeouts"]
fn bad_clients_and_many_scrapers_do_no_harm() {
    let exporter = Exporter::start(&mut lagtop(&["exporter", "--demo", "-i", "500ms", "--compat", "kafka-exporter"]));
    let address = exporter.address.as_str();
    let first = samples(&exporter.scrape());
    for kind in ["telemetry", "trends"] {
        assert!(
            first.contains_key(&format!("lagtop_group_lag_records{{group=\"{kind}\"}}")),
            "share and streams: {first:?}"
        );
    }
    assert_eq!(get(address, "/other").unwrap().0, 404);
    assert!(
        exchange(address, "POST /metrics HTTP/1.1\r\nContent-Length: 9999999999\r\n\r\n").unwrap().contains(" 405 ")
    );
    // The server may close the connection before the client has written everything.
    let oversized = exchange(address, &format!("GET /metrics HTTP/1.1\r\nX: {}\r\n\r\n", "x".repeat(100_000)));
    assert!(oversized.ok().is_none_or(|response| response.contains(" 431 ")));
    let connect = |_| {
        let mut stream = TcpStream::connect(address).unwrap();
        stream.write_all(b"GET /met").unwrap();
        stream
    };
    let mut stalled: Vec<TcpStream> = (0..250).map(connect).collect();
    let burst = || {
        std::thread::scope(|scope| {
            (0..100).for_each(|_| _ = scope.spawn(|| assert!(exporter.scrape().contains("lagtop_up"))));
        });
        process_status(exporter.process.id(), "RssAnon:")
    };
    let kib: Vec<_> = std::iter::repeat_with(burst).take(10).collect();
    assert!(kib[9] <= kib[0].map(|first| first + 15_000), "{kib:?}");
    let end = r#"kafka_topic_partition_current_offset{topic="payments",partition="0"}"#;
    wait_until("a newer poll", DEADLINE, || {
        (samples(&exporter.scrape()).get(end) > Some(&first[end])).then_some(()).ok_or("none")
    });
    stalled[249].set_read_timeout(Some(DEADLINE)).unwrap();
    stalled[249].read_to_end(&mut Vec::new()).expect("the server drops a stalled client");

    let ran = run_line(&format!("exporter --demo --listen {address}"));
    assert!(ran.code == Some(1) && ran.err.contains("another port"), "{ran:?}");
    assert_eq!(run_line("exporter --demo --listen 9308").code, Some(2));
}

#[test]
fn an_exporter_whose_topic_matches_nothing_is_incomplete() {
    for (topic, complete) in [("payments", 1), ("no-such-topic", 0)] {
        let exporter = Exporter::start(&mut lagtop(&["exporter", "--demo", "-g", "billing", "-t", topic]));
        exporter.wait_for("lagtop_complete", complete);
        assert_eq!(exporter.stderr().contains(&format!("matches {topic}")), complete == 0);
    }
}

#[test]
fn a_critical_group_of_other_topics_is_not_counted_as_ok() {
    const SELECTION: &str = "--demo -g audit,rep* -t audit-log";
    assert_eq!(run_line("check --demo -g reports").code, Some(2));
    let ran = run_line(&format!("check {SELECTION}"));
    assert!(ran.code == Some(3) && ran.out.contains("that reads a selected topic matches rep*"), "{ran:?}");
    let ran = run_line("check --demo -g {audit,reports} -t audit-log");
    assert!(ran.code == Some(0) && ran.out.contains("groups_ok=1;"), "{ran:?}");

    let exporter = Exporter::start(lagtop(&["exporter", "--compat", "kafka-exporter"]).args(SELECTION.split(' ')));
    let printed = run_line(&format!("snapshot {SELECTION} --format prometheus --compat kafka-exporter")).out;
    for text in [exporter.wait_for("lagtop_complete", 1), printed] {
        let of_other_group: Vec<String> =
            samples(&text).into_keys().filter(|series| series.contains("\"rep")).collect();
        assert_eq!(
            of_other_group,
            [r#"kafka_consumergroup_members{consumergroup="reports"}"#, r#"lagtop_pattern_unmatched{pattern="rep*"}"#]
        );
    }
}

#[test]
fn a_pattern_without_a_match_has_its_own_metric_and_hides_no_gap() {
    const UNMATCHED: &str = "lagtop_pattern_unmatched";
    let exporter = Exporter::start(&mut lagtop(&["exporter", "--demo", "-g", "billing,batch-*", "-g", "batch-*"]));
    let scraped = exporter.wait_for("lagtop_complete", 1);
    let unmatched: Vec<&str> = scraped.lines().filter(|line| line.starts_with(UNMATCHED)).collect();
    assert_eq!(unmatched, [r#"lagtop_pattern_unmatched{pattern="batch-*"} 1"#]);
    for (selection, complete, unmatched) in [
        ("FILE -g audit", 1.0, 0),
        ("FILE -g audit,batch-*", 1.0, 1),
        ("FILE -g typo,batch-*", 0.0, 2),
        ("FILE -g audit,batch-* --anonymize", 1.0, 0),
        ("--demo -g payroll,batch-*", 0.0, 1),
    ] {
        let samples = samples(&run_line(&format!("snapshot --format prometheus {selection}")).out);
        let count = samples.keys().filter(|series| series.starts_with(UNMATCHED)).count();
        assert_eq!((samples["lagtop_complete"], count), (complete, unmatched), "{selection}");
    }
}

#[test]
fn a_recording_has_each_event_once() {
    let ran = run_line("events FILE -g billing --format json");
    let events: Vec<Value> = ran.out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let kinds: Vec<_> =
        events.iter().filter_map(|event| event["event"].as_str()).filter(|kind| *kind != "verdict").collect();
    assert_eq!(kinds, ["created", "rebalance", "rebalance", "metadata"]);
    assert_eq!((&events[1]["group"], &events[1]["rebalance"]["to"]), (&"billing".into(), &1.into()));
    let text = run_line("events FILE -g billing --utc").out;
    assert!(
        text.lines().count() == events.len() && text.contains("billing  metadata  pay: 6 -> 8 partitions"),
        "{text}"
    );
    assert_eq!(run_line("events FILE -g typo").code, Some(1));
}

#[test]
fn events_end_quietly_when_their_reader_does() {
    let mut events = Running::start(lagtop(&["events", "--demo"]).stdout(Stdio::piped()).stderr(Stdio::piped()));
    BufReader::new(events.stdout.take().unwrap()).lines().next().unwrap().unwrap();
    assert!(wait_until("the end", DEADLINE, || events.try_wait().unwrap().ok_or("it runs")).success());
    assert_eq!(std::io::read_to_string(events.stderr.take().unwrap()).unwrap(), "");
}

#[test]
fn a_group_that_matches_nothing_gets_a_suggestion() {
    for line in ["snapshot FILE -g bill", "snapshot --demo -g biling"] {
        let ran = run_line(line);
        assert!(ran.code == Some(1) && ran.err.contains("did you mean \"billing\"?"), "{line}: {ran:?}");
    }
}

#[test]
fn every_command_names_a_misspelt_pattern_beside_a_right_one_and_keeps_its_exit_code() {
    let recording = crate::support::recordings::path("new-group-backlog");
    let said = |args: &[&str]| {
        let ran = run(lagtop(args).arg(&recording));
        (ran.code, ran.out + &ran.err)
    };
    for (command, expected) in [("snapshot", 0), ("events", 0), ("report", 0), ("check", 3)] {
        let (code, text) = said(&[command, "-g", "seven,biling"]);
        assert!(
            code == Some(expected) && text.contains("biling") && text.contains("did you mean \"billing\"?"),
            "{command}: {text}"
        );
    }
    let (_, metrics) = said(&["snapshot", "--format", "prometheus", "-g", ".*"]);
    assert!(metrics.contains("lagtop_complete 0"), "{metrics}");
}
