//! A coordinator log that is slow, foreign or absent never changes the figures, and its traffic follows the selection.
#![allow(clippy::expect_used)]

use lagtop::internal::kafka::partition_of;
use lagtop::internal::model::{Evidence, LogGap};
use rdkafka::producer::{BaseProducer, BaseRecord, Producer};
use serde_json::json;

use crate::support::fake_members::FakeMembers;
use crate::support::{Cluster, ClusterSpec, DEADLINE, Frames, Proxy, Told, group, lagtop, run, snapshot, wait_until};

const LOG: &str = "__consumer_offsets";
const LOG_PARTITIONS: i32 = 50;
const PARTITIONS: i32 = 20;

/// The steps share a cluster, and the later ones spoil its log.
#[test]
#[ignore = "long: waits for real brokers and clients"]
fn the_log_is_checked() {
    let (proxy, kafka) = Proxy::before(ClusterSpec::one().offsets_partitions(LOG_PARTITIONS as u32));
    kafka.create_topic("t", PARTITIONS as usize);
    kafka.produce("t", 0, 10);
    let mut members = FakeMembers::connect(&kafka.bootstrap(), 2);
    traffic_follows_the_selection(&kafka, &proxy);
    a_throttled_reader_supplies_no_figures(&kafka, &mut members);
    foreign_records_do_not_cover_their_group(&kafka, &mut members);
    an_absent_log_hides_nothing(&kafka, &proxy);
    another_partitioner_is_noticed(&kafka);
}

fn log_partition(group: &str) -> i32 {
    partition_of(group, LOG_PARTITIONS).expect("a partition")
}

fn is_polled(told: &Told, id: &str, gap: LogGap) -> Result<(), String> {
    let description = told.description(id)?;
    let found = (description.evidence, description.log_gap, description.members.len());
    if found == (Evidence::Admin, Some(gap), 2) { Ok(()) } else { Err(format!("{found:?}")) }
}

fn traffic_follows_the_selection(kafka: &Cluster, proxy: &Proxy) {
    let history: Vec<_> = (0..1000).map(|step| ("t", 0, 0, step + 1)).collect();
    // A coordinator reloads its partition after such writes, which would interrupt the faked members.
    let spared = ["slow", "foreign.layout", "foreign.members"].map(log_partition);
    for id in (0..LOG_PARTITIONS).map(|number| format!("busy.{}", char::from(b'@' + number as u8))) {
        if !spared.contains(&log_partition(&id)) {
            kafka.commit_at(&id, log_partition(&id), &history);
        }
    }
    kafka.commit_standalone("busy.A", &[("t", 0, 1)]);
    let bytes = |selection: &str| {
        let before = proxy.response_bytes();
        let report = snapshot(&proxy.address(), &["-g", selection, "--coordinator-log", "require"]);
        assert_eq!(group(&report, "busy.A")["evidence"], "log");
        proxy.response_bytes() - before
    };
    let (one, all) = (bytes("busy.A"), bytes("*"));
    assert!(one * 20 < all, "{one} bytes for one group, {all} for all");
}

fn a_throttled_reader_supplies_no_figures(kafka: &Cluster, members: &mut FakeMembers) {
    let mut slow = members.form("slow", "t", PARTITIONS);
    let frames = Frames::collect(&kafka.bootstrap(), &["-g", "slow", "-X", "client.id=throttled"]);
    frames.until("the log to be read", |told| told.by_log("slow").map(|_| ()));
    frames.keep_views();
    kafka.call("fetch_quota", json!({"client_id": "throttled", "bytes_per_second": 100}));
    let mut offset = 0;
    wait_until("the reader to fall behind", DEADLINE, || {
        offset += 1;
        assert!(members.commit(&mut slow, offset));
        is_polled(&frames.told(), "slow", LogGap::CatchingUp)
    });
    frames.until("the newest commit", |told| match told.commit("slow", "t", 0) {
        Some(commit) if commit == offset => is_polled(told, "slow", LogGap::CatchingUp),
        other => Err(format!("{other:?}")),
    });
    let views = frames.views();
    assert!(views.iter().filter_map(|view| view.groups.first()?.partitions.first()?.commit).is_sorted());
}

fn foreign_records_do_not_cover_their_group(kafka: &Cluster, members: &mut FakeMembers) {
    let ids = ["foreign.layout", "foreign.members"];
    for id in ids {
        let mut group = members.form(id, "t", PARTITIONS);
        assert!(members.commit(&mut group, 0));
    }
    let string = |text: &str| [&(text.len() as i16).to_be_bytes(), text.as_bytes()].concat();
    let key = [vec![0, 2], string(ids[0])].concat();
    let head = [vec![0, 3], string("consumer"), vec![0, 0, 0, 9], string("range"), string("m"), vec![0; 8]];
    // No broker writes this version before each member.
    let member = [vec![0, 9], string("member"), vec![255, 255], string("client"), string("host"), vec![0; 16]];
    let value = [head.concat(), vec![0, 0, 0, 1], member.concat()].concat();
    let mut config = rdkafka::ClientConfig::new();
    // Brokers let this client id write to internal topics.
    config.set("bootstrap.servers", kafka.bootstrap()).set("client.id", "__admin_client");
    let producer: BaseProducer = config.create().expect("a producer");
    producer.send(BaseRecord::to(LOG).partition(log_partition(ids[0])).key(&key).payload(&value)).expect("a queue");
    producer.flush(DEADLINE).expect("a broker");
    kafka.member_at(ids[1], log_partition(ids[1]), "t", 1);
    let frames = Frames::collect(&kafka.bootstrap(), &["-g", "foreign.*"]);
    let report = snapshot(&kafka.bootstrap(), &["-g", "foreign.*"]);
    for id in ids {
        frames.until("the log not to count", |told| is_polled(told, id, LogGap::Failed));
        let row = group(&report, id);
        assert_eq!((row["members"].as_array().map(Vec::len), &row["lag"]), (Some(2), &json!(10)), "{row:#}");
    }
}

fn an_absent_log_hides_nothing(kafka: &Cluster, proxy: &Proxy) {
    kafka.commit_standalone("empty", &[("t", 0, 10)]);
    proxy.hide_offsets_topic();
    let report = snapshot(&proxy.address(), &["-g", "empty"]);
    assert_eq!((&report["complete"], &group(&report, "empty")["lag"]), (&json!(true), &json!(0)), "{report:#}");
    assert_ne!(group(&report, "empty")["verdict"], "UNKNOWN");
    assert_eq!(report["problems"][0]["cause"], "the cluster has no such topic");
    let required = run(&mut lagtop(&["snapshot", "-b", &proxy.address(), "--coordinator-log", "require"]));
    assert!(required.code != Some(0) && required.err.contains("no such topic"), "{required:?}");
    let checkup = run(&mut lagtop(&["doctor", "-b", &proxy.address(), "--format", "json"])).json();
    let mut features = checkup["features"].as_array().into_iter().flatten();
    let history = features.find(|feature| feature["name"].as_str().is_some_and(|name| name.starts_with("history")));
    assert_eq!(history.expect("the feature")["works"], "no", "{checkup:#}");
}

/// A running coordinator keeps the old number of partitions, so Java's hash now points to the wrong one.
fn another_partitioner_is_noticed(kafka: &Cluster) {
    kafka.create_partitions(LOG, LOG_PARTITIONS as usize + 1);
    assert_ne!(partition_of("slow", LOG_PARTITIONS + 1), Some(log_partition("slow")));
    let report = snapshot(&kafka.bootstrap(), &["-g", "slow", "--coordinator-log", "require"]);
    let row = group(&report, "slow");
    assert_eq!((&row["evidence"], row["members"].as_array().map(Vec::len)), (&json!("log"), Some(2)), "{row:#}");
}
