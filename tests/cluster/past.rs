//! What a snapshot knows of the past: records and commits with timestamps of the last hour are written in a second.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic)]

mod brokers;
mod fleet;
mod tiered;

use std::ops::Range;
use std::time::{Duration, SystemTime};

use serde_json::{Value, json};

use crate::support::{Cluster, ClusterSpec, group, partition, snapshot};

/// Records a second.
const WRITTEN: i64 = 2;

fn now_ms() -> i64 {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("after 1970");
    i64::try_from(since.as_millis()).expect("milliseconds")
}

/// Writes these records of a log that gets [`WRITTEN`] records a second from `begin` on.
fn write(kafka: &Cluster, (topic, partition): (&str, i32), begin: i64, records: Range<i64>) {
    let times: Vec<i64> = records.map(|record| begin + (record + 1) * 1000 / WRITTEN).collect();
    if !times.is_empty() {
        kafka.produce_at(topic, partition, &times);
    }
}

/// Lets topics have remote storage.
const REMOTE: [(&str, &str); 5] = [
    ("remote.log.storage.system.enable", "true"),
    ("remote.log.storage.manager.class.name", "lagtop.RemoteStorage"),
    ("remote.log.metadata.manager.listener.name", "PLAINTEXT"),
    ("rlmm.config.remote.log.metadata.topic.replication.factor", "1"),
    ("rlmm.config.remote.log.metadata.topic.num.partitions", "1"),
];

/// A group that commits every 5 s. `offset` returns what it had committed so many seconds ago.
fn live_hour(kafka: &Cluster, id: &str, topic: &str, now: i64, offset: impl Fn(i64) -> i64) {
    let ago = |seconds: i64| (topic, 0, offset(seconds), now - seconds * 1000);
    let commits: Vec<_> = (1..720).rev().map(|step| ago(5 * step)).collect();
    kafka.commit_at(id, kafka.partition_of(id), &commits);
    kafka.commit_standalone(id, &[(topic, 0, offset(0))]);
}

fn age(told: &Value, since: &Value) -> f64 {
    let time = |value: &Value| humantime::parse_rfc3339(value.as_str().expect("a time")).expect("a time");
    time(&told["taken_at"]).duration_since(time(since)).expect("the past").as_secs_f64()
}

fn rfc3339(ms: i64) -> Value {
    let since = Duration::from_millis(u64::try_from(ms).expect("after 1970"));
    json!(humantime::format_rfc3339_millis(SystemTime::UNIX_EPOCH + since).to_string())
}

/// Writes topics of many kinds, and groups that are behind there.
fn write_kinds(kafka: &Cluster, now: i64) {
    // Timestamps that say nothing.
    kafka.create_topic("p.future", 1);
    kafka.produce_at("p.future", 0, &[now, now + 3_600_000]);
    kafka.create_topic("p.back", 1);
    kafka.produce_at("p.back", 0, &(0..12_000).map(|record| now - 250 * record).collect::<Vec<_>>());
    kafka.commit_standalone("p.odd", &[("p.future", 0, 0), ("p.back", 0, 6000)]);
    // The time of the broker counts, whatever the producers say. A compacted log has gaps.
    let config = |key: &str, value: &str| json!({"partitions": 1, "config": {key: value}});
    kafka.create_topic_with("p.append", config("message.timestamp.type", "LogAppendTime"));
    kafka.produce_at("p.append", 0, &[now - 3_000_000; 10]);
    kafka.create_topic_with("p.compact", config("cleanup.policy", "compact"));
    kafka.produce_at("p.compact", 0, &(0..360).rev().map(|record| now - 10_000 * record).collect::<Vec<_>>());
    kafka.commit_standalone("p.kinds", &[("p.append", 0, 5), ("p.compact", 0, 180)]);
    kafka.create_topic_with("p.remote", config("remote.storage.enable", "true"));
    write(kafka, ("p.remote", 0), now - 3_600_000, 0..100);
    kafka.commit_standalone("p.remote", &[("p.remote", 0, 0)]);
}

/// Adds a topic to a group. Whoever may not describe it still learns the past of the others.
fn a_hidden_topic_hides_no_other(kafka: &Cluster) {
    kafka.create_topic("p.secret", 1);
    kafka.produce("p.secret", 0, 10);
    kafka.commit_standalone("p.slow", &[("p.secret", 0, 0)]);
    let rights = [("TOPIC", "p.hour", "DESCRIBE"), ("TOPIC", "__consumer_offsets", "READ"), ("GROUP", "*", "DESCRIBE")];
    for (resource, name, operation) in rights {
        kafka.allow("User:ann", resource, name, operation);
    }
    let login =
        ["security.protocol=sasl_plaintext", "sasl.mechanism=PLAIN", "sasl.username=ann", "sasl.password=secret"];
    let args = ["-g", "p.slow"].into_iter().chain(login.iter().flat_map(|property| ["-X", property]));
    let told = snapshot(&kafka.bootstrap_of("SASL"), &args.collect::<Vec<_>>());
    let slow = group(&told, "p.slow");
    assert_eq!((&slow["verdict"], &slow["trend"]), (&json!("LAGGING"), &json!("rising")), "{slow:#}");
    assert!(!slow["history"]["since"].is_null(), "{slow:#}");
    assert_eq!(partition(slow, "p.secret", 0)["lag"], Value::Null, "{slow:#}");
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_first_snapshot_knows_the_last_hour() {
    let spec = ClusterSpec::one().sasl(&[("ann", "secret")]).acls();
    let kafka = Cluster::start(&REMOTE.iter().fold(spec, |spec, (key, value)| spec.property(key, value)));
    let now = now_ms();
    let end = 3600 * WRITTEN;
    kafka.create_topic("p.hour", 1);
    write(&kafka, ("p.hour", 0), now - 3_600_000, 0..end);
    // 20 minutes ago one group began to read at half the pace, and another one stopped.
    live_hour(&kafka, "p.slow", "p.hour", now, |ago| end - WRITTEN * ago - WRITTEN * (1200 - ago).max(0) / 2);
    live_hour(&kafka, "p.stuck", "p.hour", now, |ago| end - WRITTEN * ago.max(1200));
    live_hour(&kafka, "p.fine", "p.hour", now, |ago| end - WRITTEN * ago);
    write_kinds(&kafka, now);

    let told = snapshot(&kafka.bootstrap(), &["-g", "p.*"]);
    assert_eq!(told["complete"], true, "{told:#}");
    let slow = group(&told, "p.slow");
    let row = partition(slow, "p.hour", 0);
    assert_eq!((&slow["verdict"], &slow["severity"]), (&json!("LAGGING"), &json!("critical")), "{slow:#}");
    assert_eq!((&slow["trend"], &slow["completeness"]), (&json!("rising"), &json!(1.0)));
    let number = |value: &Value| value.as_f64().unwrap_or_else(|| panic!("{value} is no number: {slow:#}"));
    let about = |value: f64, truth: f64, error: f64| assert!((value - truth).abs() <= error, "{value}, not {truth}");
    // On a busy machine the snapshot is taken a while after the last record. That time counts, too.
    let late = age(&told, &rfc3339(now));
    let rates = |name: &str| number(&row["rates"][name]["per_second"]);
    let slower = |truth: f64| truth * 10.0 / (10.0 + late) - 0.2..truth + 0.3;
    assert!(slower(WRITTEN as f64).contains(&rates("written")), "{late} s late: {slow:#}");
    assert!(slower(WRITTEN as f64 / 2.0).contains(&rates("consumed")), "{late} s late: {slow:#}");
    about(number(&row["time_lag"]["ms"]) / 1000.0, 600.0 + late, 40.0);
    // It was behind for longer than a minute two minutes after it slowed down.
    about(age(&told, &slow["since"]), 1080.0 + late, 120.0);
    let history = slow["lag_history"].as_array().expect("the last ten minutes");
    about(number(&history[0]), WRITTEN as f64 * 300.0, 80.0);
    let stuck = group(&told, "p.stuck");
    assert_eq!(stuck["verdict"], "STOPPED", "{stuck:#}");
    assert_eq!(group(&told, "p.fine")["verdict"], "EMPTY", "no members, and no lag");
    let odd = group(&told, "p.odd");
    let unused = json!([
        {"topic": "p.back", "reason": "disordered", "text": "its timestamps are out of order"},
        {"topic": "p.future", "reason": "future", "text": "its timestamps are in the future"},
    ]);
    assert_eq!((&odd["history"]["not_used"], &odd["history"]["since"]), (&unused, &Value::Null), "{odd:#}");
    let remote = partition(group(&told, "p.remote"), "p.remote", 0);
    about(number(&remote["time_lag"]["ms"]) / 1000.0, 3600.0 + late, 200.0);
    let kinds = group(&told, "p.kinds");
    let behind = |topic: &str| number(&partition(kinds, topic, 0)["time_lag"]["ms"]) / 1000.0;
    about(behind("p.append"), 0.0, 60.0 + late);
    about(behind("p.compact"), 1800.0 + late, 120.0);

    a_hidden_topic_hides_no_other(&kafka);

    let without = snapshot(&kafka.bootstrap(), &["-g", "p.slow", "--history", "off"]);
    let slow = group(&without, "p.slow");
    // One sample shows neither that a consumer without a membership goes on, nor that records arrive.
    assert_eq!((&slow["severity"], &slow["history"]["since"]), (&json!("unknown"), &Value::Null), "{slow:#}");
}

/// lagtop asks for the past of 250 partitions. Each group gets its share of them.
#[test]
#[ignore = "long: waits for real brokers and clients"]
fn many_groups_that_are_behind_are_all_known_at_once() {
    const GROUPS: i32 = 15;
    const EACH: i32 = 20;
    let kafka = Cluster::start(&ClusterSpec::one());
    kafka.create_topic("p.wide", (GROUPS * EACH) as usize);
    let now = now_ms();
    let times: Vec<i64> = (0..120).rev().map(|step| now - 5_000 * step).collect();
    (0..GROUPS * EACH).for_each(|partition| _ = kafka.produce_at("p.wide", partition, &times));
    for number in 0..GROUPS {
        let (id, held) = (format!("p.wide-{number:02}"), number * EACH..(number + 1) * EACH);
        // It reads at half the pace of the producers.
        let commits = (0..)
            .zip(&times)
            .flat_map(|(step, time)| held.clone().map(move |partition| ("p.wide", partition, step / 2, *time)));
        kafka.commit_at(&id, kafka.partition_of(&id), &commits.collect::<Vec<_>>());
        kafka.commit_standalone(&id, &held.map(|partition| ("p.wide", partition, 60)).collect::<Vec<_>>());
    }
    let told = snapshot(&kafka.bootstrap(), &["-g", "p.wide-*"]);
    for number in 0..GROUPS {
        let group = group(&told, &format!("p.wide-{number:02}"));
        assert_eq!((&group["verdict"], &group["severity"]), (&json!("LAGGING"), &json!("critical")), "{group:#}");
    }
}
