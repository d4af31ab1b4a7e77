//! Lookups by time in a tiered topic share a queue of 100 places with the consumers' remote fetches.

use serde_json::json;

use super::{REMOTE, now_ms};
use crate::support::{Cluster, ClusterSpec, group, snapshot};

const PARTITIONS: i32 = 300;

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn tiered_partitions_are_dated_without_overflowing_the_brokers_queue() {
    let spec = ClusterSpec::one().sasl(&[("ann", "secret")]).acls();
    let kafka = Cluster::start(&REMOTE.iter().fold(spec, |spec, (key, value)| spec.property(key, value)));
    kafka.create_topic_with("tiered", json!({"partitions": PARTITIONS, "config": {"remote.storage.enable": "true"}}));
    let now = now_ms();
    let times: Vec<i64> = (0..120).rev().map(|step| now - 5_000 * step).collect();
    (0..PARTITIONS).for_each(|partition| _ = kafka.produce_at("tiered", partition, &times));
    kafka.commit_standalone("tiered", &(0..PARTITIONS).map(|partition| ("tiered", partition, 20)).collect::<Vec<_>>());
    for resource in ["TOPIC", "GROUP"] {
        kafka.allow("User:ann", resource, "tiered", "DESCRIBE");
    }
    let login = ["-Xsecurity.protocol=sasl_plaintext", "-Xsasl.mechanism=PLAIN", "-Xsasl.username=ann"];
    let describe_alone = [&login[..], &["-Xsasl.password=secret"]].concat();
    for (listener, args) in [
        ("SASL", describe_alone.clone()),
        ("SASL", [&describe_alone[..], &["--kafka-client=librdkafka"]].concat()),
        // This user may also read the topic's configuration.
        ("PLAINTEXT", Vec::new()),
    ] {
        let report = snapshot(&kafka.bootstrap_of(listener), &[&["-g", "tiered"], &args[..]].concat());
        assert_eq!(kafka.broker_log(1).matches("RejectedExecutionException").count(), 0, "{args:?}");
        let rows = group(&report, "tiered")["partitions"].as_array().expect("partitions");
        // The record at the commit was 495 s old when it was written.
        let age = (now_ms() - times[20]) as f64;
        let is_dated = |ms: &f64| (0.9 * 495_000.0..1.1 * age).contains(ms);
        let dated = rows.iter().filter_map(|row| row["time_lag"]["ms"].as_f64()).filter(is_dated).count();
        assert_eq!(dated, PARTITIONS as usize, "{args:?}");
    }
}
