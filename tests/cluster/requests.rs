//! The requests that `lagtop` sends to a broker, recorded by a proxy: none may write or join a group.

#![allow(clippy::expect_used)]

use std::collections::{BTreeMap, BTreeSet};
use std::process::Stdio;
use std::time::Instant;

use ::lagtop::internal::frame::Settings;

use crate::support::terminal::Terminal;
use crate::support::{
    Cluster, ClusterSpec, Collector, DEADLINE, GroupSpec, Proxy, Running, group, lagtop, run, snapshot, wait_until,
};

/// The only requests that `lagtop` may send. None of them joins a group, commits, produces or changes anything.
const ALLOWED: [(i16, &str); 19] = [
    (1, "Fetch"),
    (2, "ListOffsets"),
    (3, "Metadata"),
    (9, "OffsetFetch"),
    (10, "FindCoordinator"),
    (15, "DescribeGroups"),
    (16, "ListGroups"),
    (17, "SaslHandshake"),
    (18, "ApiVersions"),
    (23, "OffsetForLeaderEpoch"),
    (32, "DescribeConfigs"),
    (36, "SaslAuthenticate"),
    (48, "DescribeClientQuotas"),
    (60, "DescribeCluster"),
    (69, "ConsumerGroupDescribe"),
    (75, "DescribeTopicPartitions"),
    (77, "ShareGroupDescribe"),
    (89, "StreamsGroupDescribe"),
    (90, "DescribeShareGroupOffsets"),
];

/// Runs the dashboard and each command of `lagtop help` that takes a cluster, so that no new command is left out.
fn run_every_command(proxy: &Proxy) {
    let (address, folder) = (proxy.address(), tempfile::tempdir().expect("a folder"));
    let help = run(&mut lagtop(&["help"])).out;
    let lines = help.lines().skip_while(|line| *line != "Commands:").skip(1).take_while(|line| !line.is_empty());
    let names = lines.filter(|line| !line.starts_with("   ")).filter_map(|line| line.split_whitespace().next());
    // The help hides this one.
    let names = names.chain(["collect"]);
    let names: Vec<_> = names.filter(|name| run(&mut lagtop(&["help", name])).out.contains("  -b, --")).collect();
    assert!(names.contains(&"snapshot") && names.contains(&"collect"), "{names:?}");
    let count = |key: i16| proxy.requests().get(&key).copied().unwrap_or(0);
    for name in names {
        let args: &[&str] = match name {
            "snapshot" => &["--kafka-client=librdkafka"],
            "plan" => &["-g", "classic"],
            "hash" => &["--topic", "t", "absent"],
            "check" => &["--timeout=10s"],
            "report" => &["--observe=1s"],
            "record" => &["-i", "500ms", "--output=recording"],
            "exporter" => &["-i", "500ms", "--listen=127.0.0.1:0"],
            "collect" | "events" => &["-i", "500ms"],
            _ => &[],
        };
        let (metadata, log_ends) = (count(3), count(2));
        let mut command = lagtop(&[name, "-b", &address]);
        command.args(args).current_dir(&folder);
        if args.contains(&"-i") {
            let _running = Running::start(command.stdout(Stdio::null()).stderr(Stdio::null()));
            wait_until("several polls", DEADLINE, || if count(2) > log_ends + 15 { Ok(()) } else { Err(name) });
        } else {
            let ran = run(&mut command);
            assert!(count(3) > metadata, "{name} has not asked the broker: {ran:?}");
        }
    }
    Terminal::start(&["-b", &address], (120, 40), &[]).shows("alone");
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn only_requests_that_read() {
    let (plain, sasl) = (Proxy::bind(), Proxy::bind());
    let spec = ClusterSpec::one().sasl(&[("ann", "secret")]).listener("PROXIED", "PLAINTEXT");
    let spec = spec.advertise("PROXIED", plain.port()).advertise("SASL", sasl.port());
    let kafka = Cluster::start(&spec.property("auto.create.topics.enable", "true"));
    plain.forward(kafka.address_of(1, "PROXIED"));
    sasl.forward(kafka.address_of(1, "SASL"));

    kafka.create_topic("t", 4);
    (0..4).for_each(|partition| _ = kafka.produce("t", partition, 10));
    let mut members = Vec::new();
    for spec in [GroupSpec::classic("classic", "cooperative-sticky"), GroupSpec::consumer("consumer")] {
        members.extend(kafka.start_group(&spec.topics(&["t"]), 2));
    }
    for spec in [GroupSpec::share("share"), GroupSpec::streams("streams")] {
        members.extend(kafka.start_group(&spec.topics(&["t"]), 1));
    }
    members.extend(kafka.start_group(&GroupSpec::other("connect", "connect"), 1));
    kafka.commit_standalone("alone", &[("t", 0, 3)]);
    kafka.alter_offsets("odd", &[("t", 1, 1000), ("t", 2, 4), ("t", 3, 1)]);
    kafka.delete_records(&[("t", 3, 5)]);

    let told = snapshot(&plain.address(), &["--probe-time"]);
    assert_eq!(told["groups"].as_array().map(Vec::len), Some(7), "{told:#}");
    let login = ["-X", "security.protocol=sasl_plaintext", "-X", "sasl.mechanism=PLAIN", "-X", "sasl.username=ann"];
    let told = snapshot(&sasl.address(), &[&login[..], &["-X", "sasl.password=secret"]].concat());
    assert_eq!(group(&told, "alone")["lag"], 7);
    let told = snapshot(&plain.address(), &["--coordinator-log", "off"]);
    assert_eq!(group(&told, "alone")["lag"], 7);
    run_every_command(&plain);
    let absent = kafka.try_call("topics", serde_json::json!({"topics": ["absent"]}));
    assert!(absent.is_err(), "asking for a topic has created it: {absent:?}");
    let mut collector = Collector::with_orders(&plain.address(), Settings::default());
    for round in 5..9 {
        // Change something between the polls.
        kafka.create_partitions("t", round);
        members.pop();
        collector.poll();
    }
    // A new leader epoch makes the client check whether the records it has read are still there. A reader that is new, or
    // has read nothing yet, has nothing to check, so the epoch may have to change again.
    let mut restarted: Option<Instant> = None;
    wait_until("the leader epochs to be asked", DEADLINE, || {
        if restarted.is_none_or(|at| at.elapsed() > DEADLINE / 3) {
            kafka.stop_broker(1);
            kafka.start_broker(1, &[]);
            restarted = Some(Instant::now());
        }
        collector.poll();
        if plain.requests().contains_key(&23) { Ok(()) } else { Err("not yet") }
    });
    drop(collector);

    let mut used = plain.requests();
    for (key, count) in sasl.requests() {
        *used.entry(key).or_default() += count;
    }
    let known: BTreeMap<i16, &str> = ALLOWED.into();
    for (key, count) in &used {
        let name = known.get(key);
        println!("{key:3} {count:4} {}", name.unwrap_or(&"NOT ALLOWED"));
    }
    let strangers: BTreeSet<_> = used.keys().filter(|key| !known.contains_key(key)).collect();
    assert!(strangers.is_empty(), "these requests are not in the list: {strangers:?}");
    for expected in [1, 2, 3, 9, 10, 15, 16, 17, 32, 36, 69, 77, 89, 90] {
        assert!(used.contains_key(&expected), "the proxy has not seen {expected}: {used:?}");
    }
}

#[test]
fn the_manual_lists_them() {
    let page = include_str!("../../docs/reference/requests.md");
    let table =
        page.split("| API key | |").nth(1).expect("the table").trim_start().split("\n\n").next().expect("its rows");
    let cells = table.lines().filter_map(|row| row.split('|').nth(1)).flat_map(|cell| cell.split(", "));
    let keys = cells.filter_map(|cell| cell.trim().split_once(' '));
    let listed: BTreeMap<i16, &str> = keys.filter_map(|(key, name)| Some((key.parse().ok()?, name))).collect();
    assert_eq!(listed, BTreeMap::from(ALLOWED));
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_cluster_without_groups_gets_no_topic_from_us() {
    let (proxy, kafka) = Proxy::before(ClusterSpec::one().without_offsets_topic());
    kafka.create_topic("t", 1);
    let told = snapshot(&proxy.address(), &[]);
    assert_eq!(told["groups"], serde_json::json!([]), "{told:#}");
    assert!(!proxy.requests().contains_key(&10), "it asks for a coordinator: {:?}", proxy.requests());
    let made = kafka.try_call("topics", serde_json::json!({"topics": ["__consumer_offsets"]}));
    assert!(made.is_err(), "{made:?}");
    // The first group creates the topic.
    let mut collector = Collector::with_orders(&proxy.address(), Settings::default());
    collector.poll();
    kafka.commit_standalone("first", &[("t", 0, 0)]);
    wait_until("the first group", DEADLINE, || match collector.poll().groups.first() {
        Some(group) if group.totals.known == 1 => Ok(()),
        other => Err(format!("{other:?}")),
    });
}
