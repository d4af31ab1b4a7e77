//! What polls show without the coordinator log, and how many requests they take.
#![allow(clippy::expect_used)]

use lagtop::internal::frame::LogMode;
use lagtop::internal::frame::Settings;
use serde_json::{Value, json};

use crate::support::fake_members::FakeMembers;
use crate::support::{
    ClusterSpec, Collector, DEADLINE, Figures, Frames, GroupSpec, Proxy, Requests, group, member, partition, shared,
    snapshot, wait_until,
};

const LOG_OFF: [&str; 2] = ["--coordinator-log", "off"];

fn equal<T: PartialEq + std::fmt::Debug>(ours: &T, theirs: &T) -> Result<(), String> {
    if ours == theirs { Ok(()) } else { Err(format!("{ours:#?}, but {theirs:#?}")) }
}

#[test]
fn every_kind_of_group_equals_apaches_tools_with_both_clients() {
    let (kafka, topic) = (shared(), "po.kinds");
    kafka.create_topic(topic, 2);
    kafka.produce(topic, 0, 20);
    let ids = ["po.kinds.classic", "po.kinds.consumer", "po.kinds.share", "po.kinds.streams"];
    let [classic, consumer, share, streams] = ids;
    kafka.alter_config("GROUP", share, "share.auto.offset.reset", "earliest");
    let specs = [
        GroupSpec::classic(classic, "range").rack("r{}"),
        GroupSpec::consumer(consumer).rack("r{}"),
        GroupSpec::share(share).rack("r{}").commit_after_poll(),
        GroupSpec::streams(streams),
    ];
    let mut members = specs.map(|spec| kafka.start_group(&spec.topics(&[topic]), 1));
    members[..2].iter().for_each(|group| group[0].commit_offsets(&[(topic, 0, 5)]));
    let take = |args: &[&str]| snapshot(&kafka.bootstrap(), &[&["-g", "po.kinds.*"], args].concat());

    let frames = Frames::collect(&kafka.bootstrap(), &["-g", "po.kinds.*", LOG_OFF[0], LOG_OFF[1]]);
    for id in ids {
        wait_until(id, DEADLINE, || kafka.agrees(id, frames.told().description(id)?));
    }
    let report = take(&LOG_OFF);
    for id in [classic, consumer, share] {
        let row = member(group(&report, id), &format!("{id}-0"));
        assert_eq!((&row["rack"], &row["subscription"]), (&json!("r0"), &json!([topic])), "{row:#}");
    }
    let printed = kafka.consumer_groups(&["--describe", "--group", consumer, "--state", "--verbose"]);
    assert_eq!(group(&report, consumer)["epoch"], printed.rows[0].number("GROUP-EPOCH").expect("an epoch"));
    assert_eq!(group(&report, streams)["members"][0]["log"]["tasks"]["active"], json!({"0": [0, 1]}));

    for (log, ids) in [("off", &ids[..2]), ("require", &ids[..])] {
        let figures = |args: &[&str]| {
            let report = take(args);
            let mut figures: Vec<_> = ids.iter().map(|id| Figures::of_snapshot(group(&report, id))).collect();
            // Neither librdkafka nor the log knows the assignors of share and streams groups.
            figures[2..].iter_mut().for_each(|figures| figures.assignor = None);
            figures
        };
        wait_until("both clients to agree", DEADLINE, || {
            equal(&figures(&LOG_OFF), &figures(&["--kafka-client", "librdkafka", "--coordinator-log", log]))
        });
    }

    let backlog = |report: &Value| group(report, share)["backlog"].as_i64();
    wait_until("the share group to finish", DEADLINE, || equal(&backlog(&take(&LOG_OFF)), &Some(0)));
    members[2].remove(0).close();
    kafka.produce(topic, 0, 30);
    wait_until("the share group's lag", DEADLINE, || {
        let rows = kafka.share_groups(&["--describe", "--group", share, "--offsets"]).rows;
        let theirs = rows.iter().find(|row| row.number("PARTITION") == Some(0)).ok_or("no row")?;
        equal(&theirs.number("LAG"), &Some(30))?;
        for report in [take(&LOG_OFF), take(&["--kafka-client", "librdkafka"])] {
            let start = partition(group(&report, share), topic, 0)["share_start"].as_i64();
            equal(&(start, backlog(&report)), &(theirs.number("START-OFFSET"), Some(30)))?;
        }
        Ok::<_, String>(())
    });
    let blind = take(&["--kafka-client", "librdkafka", LOG_OFF[0], LOG_OFF[1]]);
    assert_eq!((&report["complete"], &blind["complete"]), (&json!(true), &json!(false)), "{blind:#}");
}

#[test]
fn a_kip_848_group_changes_its_topic_and_vanishes() {
    let (kafka, id, old, new) = (shared(), "po.moved", "po.moved.old", "po.moved.new");
    kafka.create_topic(old, 1);
    kafka.create_topic(new, 1);
    let spec = GroupSpec::consumer(id).topics(&[old]);
    let mut members = kafka.start_group(&spec, 1);
    members[0].commit_offsets(&[(old, 0, 0)]);
    let settings = Settings { groups: vec![id.into()], log: LogMode::Off, ..Settings::default() };
    let mut collector = Collector::with_orders(&kafka.bootstrap(), settings);
    members[0].subscribe(&[new]);
    kafka.wait_stable(&spec.clone().topics(&[new]), 1);
    kafka.produce(old, 0, 1000);
    let view = wait_until("the rebalance to end", DEADLINE, || {
        Some(collector.poll()).filter(|view| view.groups[0].rebalances.total > 0).ok_or("none has ended")
    });
    let moved = &view.groups[0];
    assert_eq!((moved.rebalances.total, moved.rebalances.total_lower_bound), (1, false), "{:#?}", moved.rebalances);
    let report = snapshot(&kafka.bootstrap(), &["-g", id, LOG_OFF[0], LOG_OFF[1]]);
    let row = group(&report, id);
    assert_eq!(row["severity"], "note", "{row:#}");
    assert_eq!(partition(row, old, 0)["signs"]["subscribed"], false);
    members.remove(0).close();
    kafka.wait_stable(&spec, 0);
    kafka.delete_group(id);
    assert_eq!(collector.poll().groups, [] as [std::sync::Arc<lagtop::internal::diagnosis::GroupView>; 0]);
}

/// The fewest requests of each kind in a few polls. The first ones also ask for what is read only once.
fn requests_of_a_poll(proxy: &Proxy, glob: &str, count: usize, log: LogMode) -> Requests {
    let settings = Settings { groups: vec![glob.into()], log, ..Settings::default() };
    let mut collector = Collector::with_orders(&proxy.address(), settings);
    let mut fewest = Requests::new();
    for _ in 0..4 {
        let (before, asked) = (proxy.requests(), collector.view().now);
        let view = collector.poll();
        let fresh = view.groups.iter().filter(|group| log != LogMode::Off || group.commits_at >= Some(asked));
        assert_eq!(fresh.count(), count, "every poll reads every group");
        for (key, after) in proxy.requests() {
            let sent = after - before.get(&key).unwrap_or(&0);
            fewest.entry(key).and_modify(|fewest| *fewest = sent.min(*fewest)).or_insert(sent);
        }
    }
    // The log's Fetch requests do not depend on polls.
    fewest.retain(|key, sent| *sent > 0 && *key != 1);
    fewest
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn the_requests_of_a_poll() {
    let (proxy, kafka) = Proxy::before(ClusterSpec::one());
    kafka.create_topic("t", 6);
    kafka.call("fetch_quota", serde_json::json!({"client_id": "throttled", "bytes_per_second": 2048}));
    let mut members = FakeMembers::connect(&kafka.bootstrap(), 1);
    for number in 0..250 {
        let mut group = members.form(&format!("group-{number:03}"), "t", 6);
        assert!(members.commit(&mut group, 0));
    }
    // docs/reference/requests.md has the same figures.
    for (log, list_offsets) in [(LogMode::Off, 3), (LogMode::Require, 4)] {
        for (glob, count) in [("group-000", 1), ("*", 250)] {
            let expected = Requests::from([(2, list_offsets), (3, 1), (9, 1), (15, 1), (16, 1)]);
            assert_eq!(requests_of_a_poll(&proxy, glob, count, log), expected, "{count} groups, {log:?}");
        }
    }

    // In a cluster of this size, lagtop lists groups only once a minute if all selected ones are named.
    let frames = Frames::collect(&proxy.address(), &["-g", "unlisted", LOG_OFF[0], LOG_OFF[1]]);
    frames.until("the list", |told| told.facts.listing.ok_or_else(String::new));
    assert!(frames.told().facts.groups.is_empty());
    let quota = lagtop::internal::model::FetchQuota { client_id: Some("throttled".into()), bytes_per_second: 2048 };
    frames.until("the quota", |told| {
        equal(&told.facts.cluster.as_ref().and_then(|it| it.fetch_quotas.first()), &Some(&quota))
    });
    proxy.swallow(16);
    kafka.commit_standalone("unlisted", &[("t", 0, 0)]);
    frames.until("the group that no list has", |told| equal(&told.commit("unlisted", "t", 0), &Some(0)));
}
