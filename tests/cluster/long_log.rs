//! A coordinator log that is too long to read whole.
#![allow(clippy::expect_used, clippy::panic)]

use lagtop::internal::frame::{History, Settings};
use rustix::process::Signal;

use crate::support::{
    Cluster, ClusterSpec, DEADLINE, Frames, GroupSpec, Offset, happened, rebalances, told, wait_until,
};

/// Writes enough commits that `lagtop` does not read the whole log.
fn lengthen(kafka: &Cluster) {
    kafka.create_topic("many", 1000);
    for round in 0..=500 {
        let commits: Vec<Offset> = (0..1000).map(|partition| ("many", partition, round)).collect();
        kafka.alter_offsets("filler", &commits);
    }
}

/// The records of these groups are older than the history that is read.
#[test]
#[ignore = "long: waits for real brokers and clients"]
fn share_and_streams_groups_are_known_whatever_is_left_out_of_the_log() {
    let kafka = Cluster::start(&ClusterSpec::one());
    kafka.create_topic("t", 2);
    // An id whose records are in another partition than the long one, or in the same.
    let id = |prefix: &str, beside: bool| {
        let mut ids = (0..).map(|number| format!("{prefix}.{number}"));
        ids.find(|id| (kafka.partition_of(id) != kafka.partition_of("filler")) == beside).expect("one of many")
    };
    let (share, streams, new) = (id("share", true), id("streams", true), id("new", false));
    let specs = [GroupSpec::share(&share), GroupSpec::streams(&streams)].map(|spec| spec.topics(&["t"]));
    let _members: Vec<_> = specs.iter().flat_map(|spec| kafka.start_group(spec, 1)).collect();
    lengthen(&kafka);
    let settings = Settings { history: History::Last(1), ..Settings::default() };
    let live = Frames::live_with(&kafka, "*", settings);
    let fallback = Frames::collect(&kafka.bootstrap(), &["--log-history", "1s", "--kafka-client", "librdkafka"]);
    for id in [&share, &streams] {
        live.frames().until("the group by polls", |told| kafka.agrees(id, told.description(id)?));
        fallback.until("the group by its whole partition", |told| kafka.agrees(id, told.by_log(id)?));
    }
    drop(fallback);
    // The first record also shows which partitions the quiet groups are in.
    let _new = kafka.start_group(&GroupSpec::share(&new).topics(&["t"]), 2);
    for id in [&share, &streams, &new] {
        live.frames().until("the group with the log", |told| kafka.agrees(id, told.by_log(id)?));
    }
    let log = live.frames().told().facts.log.expect("progress");
    assert!(log.skipped > 0, "nothing was left out: {log:?}");
}

/// The log is too long to read whole. The requested history starts after the events that happened between the two
/// collectors.
#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_new_collector_goes_on_where_the_one_before_was() {
    let kafka = Cluster::start(&ClusterSpec::one());
    kafka.create_topic("t", 4);
    lengthen(&kafka);
    let live = Frames::live_with(&kafka, "*", Settings { history: History::Last(1), ..Settings::default() });
    live.frames().until("a part of the log to be read", |told| match &told.facts.log {
        Some(log) if log.partitions > 0 && log.caught_up == log.partitions && log.skipped > 500_000 => Ok(()),
        other => Err(format!("{other:?}")),
    });
    let spec = GroupSpec::consumer("g").topics(&["t"]);
    let mut members = kafka.start_group(&spec, 1);
    for number in [1, 2] {
        wait_until("the group to be told as it is", DEADLINE, || {
            let ours = live.frames().told().by_log("g")?.clone();
            kafka.agrees("g", &ours)
        });
        // A stopped collector misses what happens now.
        live.kill(Signal::STOP);
        members.push(kafka.join(&spec, number));
        kafka.wait_stable(&spec, 2);
        members.remove(0).close();
        kafka.wait_stable(&spec, 1);
        live.kill(Signal::KILL);
    }
    let records = wait_until("the same events", DEADLINE, || {
        let (told, records) = (told(&live.frames().told().events("g")), kafka.group_records(1, "g"));
        let truth = happened(&records);
        if told == truth { Ok(records) } else { Err(format!("{told:#?}, but {truth:#?}")) }
    });
    wait_until("the rebalances to be counted", DEADLINE, || {
        let view = live.frames().view();
        let past = view.group(&"g".into()).map(|group| (group.rebalances.total, group.rebalances.lower_bound));
        if past == Some((rebalances(&records).len(), false)) { Ok(()) } else { Err(format!("{past:?}")) }
    });
    assert_eq!(live.frames().told().notes, Vec::<String>::new());
}
