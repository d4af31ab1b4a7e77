//! The table of ACLs in docs/reference/requests.md, line by line: without an ACL, exactly what it is for is missing, and named.
#![allow(clippy::expect_used)]

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use serde_json::Value;

use crate::support::{Cluster, ClusterSpec, DEADLINE, GroupSpec, lagtop, run, wait_until};

/// A right: the kind of resource, its name, the operation.
type Right = (&'static str, &'static str, &'static str);

const ALL: [Right; 9] = [
    ("GROUP", "*", "DESCRIBE"),
    ("TOPIC", "t", "DESCRIBE"),
    ("TOPIC", "__consumer_offsets", "READ"),
    ("TOPIC", "__share_group_state", "READ"),
    ("CLUSTER", "kafka-cluster", "DESCRIBE"),
    ("TOPIC", "t", "DESCRIBE_CONFIGS"),
    ("CLUSTER", "kafka-cluster", "DESCRIBE_CONFIGS"),
    ("TOPIC", "t", "READ"),
    ("GROUP", "*", "DESCRIBE_CONFIGS"),
];

/// What `doctor` says that a user cannot see: the feature, how much of it is left, and what it needs.
type Lost = BTreeSet<(String, String, String)>;

fn command(kafka: &Cluster, words: &[&str], user: &str) -> Command {
    let login = ["security.protocol=sasl_plaintext", "sasl.mechanism=PLAIN", "sasl.password=right"];
    let mut command = lagtop(words);
    command.args(["--format", "json", "-b", &kafka.bootstrap_of("SASL"), "-X", &format!("sasl.username={user}")]);
    command.args(login.iter().flat_map(|property| ["-X", property]));
    command
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

fn lost(kafka: &Cluster, user: &str) -> Result<Lost, String> {
    let ran = run(&mut command(kafka, &["doctor"], user));
    if ran.code != Some(0) {
        return Err(format!("{ran:?}"));
    }
    let told = ran.json();
    let of = |feature: &Value| {
        let needs: Vec<String> = feature["needs"].as_array().into_iter().flatten().map(text).collect();
        (text(&feature["name"]), text(&feature["works"]), needs.join("; "))
    };
    let features = told["features"].as_array().into_iter().flatten();
    let mut features: Vec<_> = features.map(of).collect();
    let (name, works, needs) = features.pop().expect("features");
    assert_eq!(name, "history, epochs, share and streams groups", "the name in 0.1.0");
    assert!(features.contains(&("history".to_owned(), works, needs)));
    Ok(features.into_iter().filter(|(_, works, _)| works != "yes").collect())
}

/// The columns of each group's row.
type Rows = BTreeMap<String, BTreeMap<&'static str, String>>;

/// The rows, and what would fill their gaps.
fn rows(kafka: &Cluster, user: &str, log: &str) -> (Rows, String) {
    let told = run(&mut command(kafka, &["snapshot", "--coordinator-log", log, "--timeout", "30s"], user)).json();
    let column = |row: &Value, name: &'static str| match &row[name] {
        Value::Array(list) => (name, list.len().to_string()),
        Value::Null => (name, "-".to_owned()),
        Value::Object(counts) => {
            let some = counts.iter().filter(|(_, count)| **count != 0);
            (name, some.map(|(state, count)| format!("{count} {state}")).collect::<Vec<_>>().join(" "))
        }
        value => (name, text(value)),
    };
    let row = |row: &Value| {
        let columns = ["type", "state", "members", "lag", "states"].map(|name| column(row, name));
        (text(&row["group"]), columns.into())
    };
    let list = |name: &str| told[name].as_array().cloned().unwrap_or_default();
    let needs: BTreeSet<String> = list("problems").iter().map(|problem| text(&problem["remedy"])).collect();
    (list("groups").iter().map(row).collect(), needs.into_iter().collect::<Vec<_>>().join("; "))
}

/// What is missing on the rows, compared with those of a user who has every right.
fn gaps((whole, _): &(Rows, String), (rows, needs): &(Rows, String)) -> String {
    let gap = |(group, columns): (&String, &BTreeMap<&str, String>)| {
        let Some(seen) = rows.get(group) else { return format!(" {group} is not listed.") };
        let other = columns.iter().filter(|(name, value)| seen[*name] != **value);
        let other: Vec<String> = other.map(|(name, _)| format!("{name} {:?}", seen[name])).collect();
        if other.is_empty() { String::new() } else { format!(" {group}: {}.", other.join(", ")) }
    };
    match whole.iter().map(gap).collect::<String>() {
        gaps if gaps.is_empty() => " nothing".to_owned(),
        gaps => format!("{gaps} {needs}").trim_end().to_owned(),
    }
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_missing_right_costs_what_it_is_for_and_nothing_else() {
    let names: Vec<String> = (0..=ALL.len()).map(|without| format!("without{without}")).collect();
    let users: Vec<(&str, &str)> = names.iter().map(|name| (name.as_str(), "right")).collect();
    let kafka = Cluster::start(&ClusterSpec::one().property("broker.rack", "a").sasl(&users).acls());
    kafka.create_topic("t", 1);
    kafka.produce("t", 0, 10);
    kafka.commit_standalone("g", &[("t", 0, 1)]);
    let _share = kafka.start_group(&GroupSpec::share("s").topics(&["t"]), 1);
    for (without, user) in names.iter().enumerate() {
        // READ has DESCRIBE in it.
        let implied = |at: usize| without == 1 && at == 7;
        for (at, (resource, name, operation)) in ALL.iter().enumerate() {
            if at != without && !implied(at) {
                kafka.allow(&format!("User:{user}"), resource, name, operation);
            }
        }
    }
    // ACLs take effect with a delay.
    let all = &names[ALL.len()];
    wait_until("all rights to hold", DEADLINE, || {
        lost(&kafka, all).and_then(|lost| if lost.is_empty() { Ok(()) } else { Err(format!("{lost:#?}")) })
    });
    let whole = wait_until("both groups", DEADLINE, || {
        let seen = rows(&kafka, all, "auto");
        let known = seen.0.len() == 2 && seen.0.values().all(|row| !row["states"].is_empty());
        if known { Ok(seen) } else { Err(format!("{seen:?}")) }
    });
    let without_log = rows(&kafka, all, "off");
    let told: Vec<String> = std::thread::scope(|scope| {
        let look = |without: usize| {
            let ((resource, name, operation), user) = (ALL[without], &names[without]);
            let lost = lost(&kafka, user).expect("a cluster that answers");
            let lines = lost.iter().map(|(feature, works, needs)| format!("  {works}: {feature}: {needs}\n"));
            let (with_log, off) = (rows(&kafka, user, "auto"), rows(&kafka, user, "off"));
            format!(
                "without {operation} on {resource} {name}\n{}  missing on rows:{}\n  with admin calls alone:{}\n",
                lines.collect::<String>(),
                gaps(&whole, &with_log),
                gaps(&without_log, &off)
            )
        };
        let looking: Vec<_> = (0..ALL.len()).map(|without| scope.spawn(move || look(without))).collect();
        looking.into_iter().map(|look| look.join().expect("an answer")).collect()
    });
    insta::assert_snapshot!(told.concat());
}
