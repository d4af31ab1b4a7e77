//! Older brokers. Every figure must equal what the tools of that Kafka version print, both with the coordinator log and
//! with admin calls only.
#![allow(clippy::expect_used, clippy::panic)]

use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;

use crate::support::{self, Cluster, ClusterSpec, Figures, GroupSpec, MemberFigures, PartitionFigures, Row};
use crate::support::{group, lagtop, partition, rows, run, snapshot};

/// A cluster with records and with groups of every kind that its version supports.
struct World {
    kafka: Cluster,
    _members: Vec<support::Member>,
}

fn world(version: &str) -> World {
    let kafka = Cluster::start(&ClusterSpec::one().version(version));
    kafka.create_topic("t", 4);
    kafka.create_topic("u", 1);
    for (partition, count) in [(0, 33), (1, 50), (2, 7)] {
        kafka.produce("t", partition, count);
    }
    kafka.produce("u", 0, 12);
    kafka.commit_standalone("lone", &[("t", 0, 0)]);
    kafka.alter_offsets("set", &[("t", 1, 20)]);
    kafka.alter_offsets("ahead", &[("t", 1, 20), ("t", 2, 70)]);

    let range = kafka.start_group(&GroupSpec::classic("range", "range").topics(&["t", "u"]), 2);
    range[0].commit_offsets(&[("t", 0, 3), ("t", 1, 50)]);
    let fixed = kafka.start_group(&GroupSpec::classic("fixed", "sticky").topics(&["t"]).instance("i{}"), 2);
    let idle = kafka.start_group(&GroupSpec::classic("idle", "roundrobin").topics(&["u"]), 2);
    let spec = GroupSpec::classic("left", "cooperative-sticky").topics(&["t"]);
    let left = kafka.start_group(&spec, 1);
    left[0].commit_offsets(&[("t", 0, 30), ("t", 3, 0)]);
    drop(left);
    kafka.wait_stable(&spec, 0);
    let mut members: Vec<_> = range.into_iter().chain(fixed).chain(idle).collect();
    if version.starts_with("4.") {
        let new = kafka.start_group(&GroupSpec::consumer("new").topics(&["t", "u"]), 2);
        kafka.wait_stable(&GroupSpec::consumer("new").topics(&["t", "u"]), 2);
        members.extend(new);
    }
    World { kafka, _members: members }
}

/// Parses a row of the table of group states. Before Kafka 4.0 the cell of the assignor may be empty.
fn state(line: &str) -> (String, i64, Option<String>, String, usize) {
    let (before, after) = line.split_once(')').expect("a coordinator's id");
    let id = before.rsplit_once('(').expect("a coordinator's id").1.parse().expect("a number");
    let words: Vec<&str> = after.split_whitespace().filter(|word| *word != "-").collect();
    let (assignor, state, members) = match words[..] {
        [state, members] => (None, state, members),
        [assignor, state, members] => (Some(assignor.to_owned()), state, members),
        _ => panic!("{line:?}"),
    };
    let name = line.split_whitespace().next().expect("a group").to_owned();
    (name, id, assignor, state.to_owned(), members.parse().expect("a number"))
}

/// The figures that the cluster's own tools print, by group. These tools do not print the type, the instance ids, and
/// whether a member has ever joined. Those come from the Java admin client.
fn truth(kafka: &Cluster) -> BTreeMap<String, Figures> {
    let printed = kafka.own_consumer_groups(&[
        &["--list"],
        &["--describe", "--all-groups", "--state"],
        &["--describe", "--all-groups", "--members"],
        &["--describe", "--all-groups", "--offsets"],
    ]);
    let states = printed.lines().filter(|line| line.contains("127.0.0.1:")).map(state);
    // The rows of the other tables are read by their column names.
    let tables = printed.split("\n\n").filter(|table| !table.contains("COORDINATOR"));
    let rows: Vec<Row> = tables.flat_map(|table| rows(table.trim_start())).collect();
    let figures: BTreeMap<String, Figures> = states
        .map(|(id, coordinator, assignor, state, count)| {
            let rows = rows.iter().filter(|row| row.text("GROUP") == id);
            let (members, offsets): (Vec<&Row>, Vec<&Row>) = rows.partition(|row| row.0.contains_key("#PARTITIONS"));
            let partitions = partitions(&offsets);
            let java = kafka.describe(&id);
            let members: BTreeMap<_, _> = members.iter().map(|row| member(row, &partitions, &java)).collect();
            assert_eq!(members.len(), count, "{id}\n{printed}");
            let figures = Figures {
                kind: java.kind.to_lowercase(),
                state,
                assignor,
                simple: java.simple == Some(true),
                coordinator,
                members,
                // The lag is negative if the commit is past the end, which leaves nothing to read.
                total: partitions.values().filter_map(|row| row.raw).filter(|raw| *raw > 0).sum(),
                partitions,
            };
            (id, figures)
        })
        .collect();
    let listed = printed.lines().take_while(|line| !line.is_empty()).map(str::to_owned);
    assert_eq!(listed.collect::<BTreeSet<_>>(), figures.keys().cloned().collect(), "{printed}");
    figures
}

fn partitions(rows: &[&Row]) -> BTreeMap<(String, i64), PartitionFigures> {
    let held = rows.iter().filter_map(|row| {
        // A member without partitions also has a row.
        let number = row.number("PARTITION")?;
        let figures = PartitionFigures {
            commit: row.number("CURRENT-OFFSET"),
            end: row.number("LOG-END-OFFSET"),
            raw: row.number("LAG"),
            owner: Some(row.text("CONSUMER-ID").to_owned()).filter(|owner| owner != "-"),
        };
        Some(((row.text("TOPIC").to_owned(), number), figures))
    });
    held.collect()
}

fn member(
    row: &Row,
    partitions: &BTreeMap<(String, i64), PartitionFigures>,
    java: &support::GroupDescription,
) -> (String, MemberFigures) {
    let id = row.text("CONSUMER-ID").to_owned();
    let held = partitions.iter().filter(|(_, figures)| figures.owner.as_ref() == Some(&id));
    let held: Vec<_> =
        held.map(|((topic, number), _)| (topic.clone(), i32::try_from(*number).expect("fits"))).collect();
    assert_eq!(row.number("#PARTITIONS"), Some(held.len() as i64), "{row:?}");
    let told = java.members.iter().find(|member| member.id == id).expect("the same member");
    let figures = MemberFigures {
        client_id: row.text("CLIENT-ID").to_owned(),
        host: row.text("HOST").to_owned(),
        instance: told.instance.clone(),
        partitions: held,
    };
    (id, figures)
}

/// Checks that every figure equals that of the version's own tools, with and without the coordinator log, and that
/// `doctor` names the `release` and misses nothing.
fn agrees(version: &str, release: &str) {
    let world = world(version);
    let kafka = &world.kafka;
    let theirs = truth(kafka);
    for args in [&[][..], &["--coordinator-log", "off"]] {
        let told = snapshot(&kafka.bootstrap(), args);
        let rows = told["groups"].as_array().expect("groups");
        let names = rows.iter().filter_map(|row| row["group"].as_str());
        assert_eq!(names.collect::<Vec<_>>(), theirs.keys().collect::<Vec<_>>(), "{version} {args:?}");
        for (id, theirs) in &theirs {
            assert_eq!(&Figures::of_snapshot(group(&told, id)), theirs, "{version} {args:?}");
        }
        assert_eq!((&told["complete"], &told["problems"]), (&json!(true), &json!([])), "{version} {args:?}");
        let lag = |id: &str| group(&told, id)["lag"].as_i64();
        assert_eq!((lag("lone"), lag("set")), (Some(33), Some(30)), "{version} {args:?}");
        let ahead = partition(group(&told, "ahead"), "t", 2);
        assert_eq!(ahead["state"], "past end", "{version} {args:?} {ahead:#}");
    }
    let told = run(&mut lagtop(&["doctor", "--format", "json", "-b", &kafka.bootstrap()])).json();
    let features = told["features"].as_array().expect("features").iter();
    let missing: Vec<_> = features.filter(|feature| feature["works"] != "yes").collect();
    assert_eq!((&told["brokers"][0]["release"], missing), (&json!(release), vec![]), "{version}");
}

#[test]
#[ignore = "long: starts an older broker"]
fn kafka_2_8_with_zookeeper() {
    agrees("2.8.2", "2.8 or later");
}

#[test]
#[ignore = "long: starts an older broker"]
fn kafka_3_3() {
    agrees("3.3.2", "3.3");
}

#[test]
#[ignore = "long: starts an older broker"]
fn kafka_3_7() {
    agrees("3.7.2", "3.7");
}

#[test]
#[ignore = "long: starts an older broker"]
fn kafka_3_9() {
    agrees("3.9.2", "3.9");
}

#[test]
#[ignore = "long: starts an older broker"]
fn kafka_4_0() {
    agrees("4.0.0", "4.0");
}
