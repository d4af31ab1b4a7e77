//! The Kafka client across a bad network and against brokers that differ from Apache's. A proxy plays both.
#![allow(clippy::expect_used)]

use std::time::Duration;

use serde_json::{Value, json};

use crate::support::terminal::Terminal;
use crate::support::{
    Collector, DEADLINE, Figures, GroupSpec, Proxy, group, lagtop, run, shared, snapshot, wait_until,
};

const NO_LOG: &str = "--coordinator-log=off";

/// Creates a topic and a group of this name with a lag of 7, and a tunnel to their broker.
fn lagging(name: &str) -> Proxy {
    let kafka = shared();
    kafka.create_topic(name, 2);
    kafka.produce(name, 0, 10);
    kafka.commit_standalone(name, &[(name, 0, 3), (name, 1, 0)]);
    Proxy::tunnel(kafka.bootstrap())
}

#[test]
#[ignore = "long: waits through an outage"]
fn both_clients_agree_with_apaches_tool() {
    let (kafka, proxy) = (shared(), lagging("both.alone"));
    let specs = [
        GroupSpec::classic("both.classic", "cooperative-sticky").instance("i{}").rack("r1"),
        GroupSpec::consumer("both.consumer"),
    ];
    let _members = specs.map(|spec| kafka.start_group(&spec.topics(&["both.alone"]), 2));
    let _worker = kafka.start_group(&GroupSpec::other("both.connect", "connect"), 1);
    let look = |args: &[&str]| {
        let report = snapshot(&proxy.address(), &[&[NO_LOG, "-g", "both.*", &proxy.broker_map()], args].concat());
        (report, proxy.requests().contains_key(&10))
    };
    let ((native, native_looked_up), (fallback, fallback_looked_up)) =
        (look(&[]), look(&["--kafka-client=librdkafka"]));
    assert!(!native_looked_up && fallback_looked_up, "only librdkafka sends FindCoordinator for listed groups");
    for id in ["both.alone", "both.classic", "both.consumer"] {
        let truth = kafka.figures(id);
        assert_eq!(Figures::of_snapshot(group(&native, id)), truth, "native");
        assert_eq!(Figures::of_snapshot(group(&fallback, id)), truth, "librdkafka");
    }
    for (id, count) in [("both.classic", 2), ("both.connect", 1)] {
        let members = |report: &Value| -> Vec<Value> {
            let members = group(report, id)["members"].as_array().expect("members").iter();
            members.map(|member| json!([member["client_id"], member["rack"], member["subscription"]])).collect()
        };
        assert_eq!((members(&native).len(), members(&native)), (count, members(&fallback)));
    }
    assert_eq!(group(&native, "both.classic")["members"][0]["rack"], "r1");
}

#[test]
fn doctor_says_which_client_polls_and_why() {
    let proxy = lagging("which");
    let doctor = |property: &str| {
        let args = ["doctor", "--format=json", "-g", "which", "-b", &proxy.address(), "-X", property];
        let report = run(&mut lagtop(&args)).json();
        crate::support::assert_matches_schema("doctor_output", std::slice::from_ref(&report));
        assert_eq!(report["openssl"], openssl::version::version());
        json!([report["client"], report["fallback_reason"], report["answer"]["ok"]])
    };
    assert_eq!(doctor("reconnect.backoff.ms=10000"), json!(["native", null, true]));
    let reason = "the native client does not honour client.dns.lookup";
    assert_eq!(
        doctor("client.dns.lookup=resolve_canonical_bootstrap_servers_only"),
        json!(["librdkafka", reason, true])
    );
}

#[test]
fn narrow_versions_without_configs_or_the_offsets_topic() {
    const OLDEST: &[[i16; 3]] = &[[2, 2, 2], [3, 4, 4], [9, 3, 3], [10, 1, 1], [15, 1, 1], [16, 1, 1], [18, 0, 3]];
    const SERVERLESS: &[[i16; 3]] = &[[2, 5, 6], [3, 4, 8], [9, 5, 7], [10, 2, 3], [15, 2, 5], [16, 2, 4], [18, 0, 3]];
    for (name, ranges) in [("oldest", OLDEST), ("serverless", SERVERLESS)] {
        let proxy = lagging(name);
        proxy.offer_only(ranges);
        proxy.hide_offsets_topic();
        // The list has another group in its place: Event Hubs leaves stopped groups out.
        proxy.rewrite(16, move |_, body| {
            while let Some(at) = body.windows(name.len()).position(|window| window == name.as_bytes()) {
                body[at] = b'_';
            }
        });
        let report = snapshot(&proxy.address(), &["-g", name, &proxy.broker_map()]);
        assert_eq!((&report["complete"], &group(&report, name)["lag"]), (&json!(true), &json!(7)), "{report:#}");
        assert_eq!(proxy.versions(), ranges.iter().map(|[key, _, max]| (*key, *max)).collect());
    }
}

#[test]
fn a_moved_coordinator_is_looked_up_again() {
    const NOT_COORDINATOR: u8 = 16;
    let proxy = lagging("moved.once");
    let mut is_first = true;
    proxy.rewrite(9, move |_, body| {
        // The response ends with the group's error code and two empty lists of tags.
        if let ([.., code, _, _], true) = (&mut body[..], std::mem::take(&mut is_first)) {
            *code = NOT_COORDINATOR;
        }
    });
    let args = ["collect", "-i", "500ms", NO_LOG, "-g", "moved.once", "-b", &proxy.address(), &proxy.broker_map()];
    let mut collector = Collector::start(&mut lagtop(&args));
    collector.until("the commits", |view| view.groups.first().is_some_and(|group| group.totals.known == 2));
    assert!(proxy.requests().contains_key(&10), "{:?}", proxy.requests());
}

#[test]
#[ignore = "long: waits through an outage"]
fn dropped_packets_are_reported_and_polling_resumes() {
    let proxy = lagging("dropped");
    let args = ["collect", "-i", "500ms", NO_LOG, "-g", "dropped", "-b", &proxy.address(), &proxy.broker_map()];
    let mut collector = Collector::start(lagtop(&args).args(["-X", "request.timeout.ms=3000"]));
    collector.until("the group", |view| view.progress.all_seen && view.problems.is_empty());
    proxy.drop_packets(true);
    collector.until("the silence", |view| view.problems.iter().any(|problem| problem.cause.raw().contains("answer")));
    proxy.drop_packets(false);
    collector.until("the recovery", |view| view.problems.is_empty());
}

#[test]
#[ignore = "long: waits through an outage"]
fn both_clients_recover_from_closed_connections() {
    let proxy = lagging("closed");
    for client in ["--kafka-client=auto", "--kafka-client=librdkafka"] {
        let args =
            ["collect", "-i", "500ms", NO_LOG, client, "-g", "closed", "-b", &proxy.address(), &proxy.broker_map()];
        let mut collector = Collector::start(&mut lagtop(&args));
        let lag = collector.until("the group", |view| view.progress.all_seen && view.problems.is_empty()).groups[0]
            .totals
            .lag;
        proxy.cut();
        collector.until("the outage", |view| !view.problems.is_empty());
        shared().produce("closed", 0, 5);
        proxy.mend();
        collector.until("the new lag", |view| view.groups[0].totals.lag == lag + 5 && view.problems.is_empty());
    }
}

/// librdkafka gives up a lookup without ending the call, and tries again only when a connection opens or closes.
#[test]
#[ignore = "long: waits through an outage"]
fn librdkafka_recovers_from_a_lost_coordinator_lookup() {
    const FIND_COORDINATOR: i16 = 10;
    const COORDINATOR_NOT_AVAILABLE: i16 = 15;
    let proxy = lagging("lost-lookup");
    let args = ["collect", "-i", "500ms", NO_LOG, "-g", "lost-lookup*", "-b", &proxy.address(), &proxy.broker_map()];
    let mut collector = Collector::start(lagtop(&args).arg("--kafka-client=librdkafka"));
    collector.until("settled connections", |view| view.progress.all_seen && view.progress.polls >= 5);
    proxy.rewrite(FIND_COORDINATOR, |_, body| body[4..6].copy_from_slice(&COORDINATOR_NOT_AVAILABLE.to_be_bytes()));
    shared().commit_standalone("lost-lookup.new", &[("lost-lookup", 0, 6)]);
    collector.until("the timeout", |view| view.groups.get(1).is_some_and(|group| !group.problems.is_empty()));
    proxy.rewrite(FIND_COORDINATOR, |_, _| {});
    collector.until("the lag", |view| view.groups[1].totals.lag == 4);
}

#[test]
#[ignore = "long: waits through an outage"]
fn no_connection_is_opened_during_the_backoff() {
    let proxy = lagging("backoff");
    let args = ["collect", "-i", "500ms", NO_LOG, "-g", "backoff", "-b", &proxy.address(), &proxy.broker_map()];
    let mut collector = Collector::start(lagtop(&args).args(["-X", "reconnect.backoff.ms=600000"]));
    collector.until("the group", |view| view.progress.all_seen && view.problems.is_empty());
    let before = proxy.connections();
    proxy.cut();
    let polls = collector.until("the outage", |view| !view.problems.is_empty()).progress.polls;
    collector.until("more polls", |view| view.progress.polls >= polls + 5);
    assert!(proxy.connections() <= before + 1, "{before}, then {}", proxy.connections());
}

#[test]
fn the_users_request_timeout_applies() {
    let proxy = lagging("impatient");
    proxy.delay(Duration::from_millis(300));
    let args = ["collect", NO_LOG, "-g", "impatient", "-b", &proxy.address(), "-X", "request.timeout.ms=50"];
    let view = Collector::start(&mut lagtop(&args)).until("a timeout", |view| !view.problems.is_empty());
    assert!(view.groups.is_empty() && view.problems[0].cause.raw().contains("answer"), "{:?}", view.problems);
}

#[test]
#[ignore = "long: waits for a timeout"]
fn a_plan_without_any_lag_is_an_error_instead_of_zeros() {
    const LIST_OFFSETS: i16 = 2;
    let proxy = lagging("unanswered");
    let _member = shared().start_group(&GroupSpec::classic("unanswered.readers", "range").topics(&["unanswered"]), 1);
    let args =
        ["plan", NO_LOG, "-g", "unanswered.readers", "--observe=0s", "-b", &proxy.address(), &proxy.broker_map()];
    assert_eq!(run(&mut lagtop(&args)).code, Some(0));
    proxy.swallow(LIST_OFFSETS);
    let refused = run(&mut lagtop(&args));
    assert_eq!((refused.code, refused.out.as_str()), (Some(1), ""));
    assert!(refused.err.contains("none of its lags arrived in time; pass a longer --timeout"), "{}", refused.err);
}

#[test]
fn a_garbled_response_costs_at_most_a_collector_restart() {
    let proxy = lagging("garbled");
    let file = tempfile::NamedTempFile::new().expect("a file");
    let log = format!("--log-file={}", file.path().display());
    let args = ["-i", "500ms", NO_LOG, "-g", "garb*", "-b", &proxy.address(), &proxy.broker_map(), &log];
    proxy.rewrite(3, |_, body| body.truncate(body.len() / 2));
    let mut terminal = Terminal::start(&args, (200, 40), &[]);
    terminal.shows("Metadata response that cannot be decoded");
    // An array of four billion brokers. Whether reserving that aborts the collector depends on the system.
    let (sender, sent) = std::sync::mpsc::channel();
    proxy.rewrite(3, move |_, body| {
        *body = vec![0, 0, 0, 0, 0, 0xff, 0xff, 0xff, 0xff, 0x0f];
        let _ = sender.send(());
    });
    for _ in 0..2 {
        sent.recv_timeout(crate::support::scaled(DEADLINE)).expect("another attempt");
    }
    terminal.wait("a message", |text| text.contains("collector") || text.contains("cannot be decoded"));
    proxy.rewrite(3, |_, _| {});
    terminal.shows("garbled");
    wait_until("the cause in the log", DEADLINE, || {
        let text = std::fs::read_to_string(&file).expect("the log");
        if text.contains("cannot be decoded") { Ok(()) } else { Err(text) }
    });
    terminal.press("q");
    assert_eq!(terminal.ended(), 0);
}

#[test]
fn a_response_above_the_limit_is_refused() {
    let proxy = lagging("oversized");
    proxy.rewrite(3, |_, body| body.resize(2_000_000, 0));
    let args = ["collect", "-b", &proxy.address(), "-X", "receive.message.max.bytes=1500000"];
    Collector::start(&mut lagtop(&args)).until("the refusal", |view| {
        view.problems.iter().any(|problem| problem.cause.raw().contains("2000004 bytes, above the limit of 1500000"))
    });
}
