//! Guards for the promises of docs/reference/compatibility.md. This file checks that stored files still open, and
//! [`interface`] that documented names still exist.
#![allow(clippy::unwrap_used)]

mod client_files;
mod interface;
mod library;

use std::collections::BTreeSet;
use std::fs;

use serde_json::Value;

use crate::support::{lagtop, run};

const RECORDINGS: [&str; 17] = [
    "0030ae0.frames",
    "266deeb.frames",
    "266deeb.lagtop",
    "a8913ff.lagtop",
    "7b0f94a.lagtop",
    "b0fc2fd9.lagtop",
    "8f09a03b.lagtop",
    "c1e4d6b9.lagtop",
    "c1e4d6b9-2.lagtop",
    "42db74e0.lagtop",
    "14cac0ca.lagtop",
    "2c60c8a8.lagtop",
    "86d01158.lagtop",
    "65be96d1.lagtop",
    "96762d89.frames",
    "96762d89.lagtop",
    "d4495af4.lagtop",
];
/// The moment of a8913ff.lagtop that its plan shows.
const A8913FF_AT: &str = "05:23:20 UTC";

fn path(file: &str) -> String {
    format!("{}/tests/data/released/{file}", env!("CARGO_MANIFEST_DIR"))
}

fn read(file: &str) -> String {
    fs::read_to_string(path(file)).unwrap()
}

fn snapshot(file: &str, at: &str) -> Value {
    let ran = run(&mut lagtop(&["snapshot", &path(file), "--at", at, "--format", "json"]));
    assert_eq!((ran.code, ran.err.as_str()), (Some(0), ""), "{file}");
    ran.json()
}

/// Every path to a value, with and without the value's type.
fn json_paths(prefix: &str, value: &Value) -> BTreeSet<String> {
    let mut paths: BTreeSet<String> = match value {
        Value::Object(fields) => {
            fields.iter().flat_map(|(key, value)| json_paths(&format!("{prefix}.{key}"), value)).collect()
        }
        Value::Array(items) => items.iter().flat_map(|item| json_paths(&format!("{prefix}[]"), item)).collect(),
        Value::Null => BTreeSet::new(),
        Value::Bool(_) => [format!("{prefix}: bool")].into(),
        Value::Number(_) => [format!("{prefix}: number")].into(),
        Value::String(_) => [format!("{prefix}: string")].into(),
    };
    paths.insert(prefix.to_owned());
    paths
}

fn json_values(text: &str) -> Vec<Value> {
    serde_json::Deserializer::from_str(text).into_iter().map(Result::unwrap).collect()
}

#[track_caller]
fn assert_has_paths_of(file: &str, outputs: &[Value]) {
    let current: BTreeSet<String> = outputs.iter().flat_map(|output| json_paths("", output)).collect();
    let released: BTreeSet<String> = json_values(&read(file)).iter().flat_map(|value| json_paths("", value)).collect();
    let missing: Vec<_> = released.difference(&current).collect();
    assert!(missing.is_empty(), "{file} has {missing:#?}");
}

#[test]
fn recordings_have_the_same_groups_lags_and_events() {
    for file in RECORDINGS {
        let mut lines = Vec::new();
        let mut describe = |kind: &str, rows: &[Value], fields: &[&str]| {
            // Verdicts are not stored. They follow from today's rules.
            for row in rows.iter().filter(|row| row["event"] != "verdict") {
                lines.push(fields.iter().fold(kind.to_owned(), |line, field| format!("{line} {}", row[field])));
            }
        };
        for group in snapshot(file, "-0s")["groups"].as_array().unwrap() {
            let rows = |pointer| group.pointer(pointer).and_then(Value::as_array).unwrap();
            describe("group", std::slice::from_ref(group), &["group", "type", "lag"]);
            describe("member", rows("/members"), &["member"]);
            describe("partition", rows("/partitions"), &["topic", "partition", "commit", "end", "lag"]);
            describe("rebalance", rows("/rebalances/newest"), &["from", "to", "ended"]);
            describe("event", rows("/events"), &["event", "at"]);
        }
        assert_eq!(lines, read(&format!("{file}.expected")).lines().collect::<Vec<_>>(), "{file}");
    }
}

#[test]
fn a_recording_keeps_the_names_of_members() {
    let snapshot = snapshot("65be96d1.lagtop", "-0s");
    let members = snapshot["groups"].as_array().unwrap().iter().flat_map(|group| group["members"].as_array().unwrap());
    assert_eq!(members.map(|member| &member["host_name"]).collect::<Vec<_>>(), ["shop-node-1"; 4]);
}

#[test]
fn a_recording_keeps_namespaces_and_gateways_and_anonymize_replaces_them() {
    let file = "../pod-names.lagtop";
    let report = snapshot(file, "-0s");
    let member = |id| &crate::support::group(&report, id)["members"][0];
    let found = [&member("cart")["host_name"], &member("cart")["host_namespace"], &member("mail")["via"]];
    assert_eq!(found, ["cart-5f6c-x7k2q", "edge", "gateway-0"]);
    let hidden = run(&mut lagtop(&["snapshot", &path(file), "--format", "json", "--anonymize"])).out;
    assert!(hidden.contains("\"via\": \"host-") && !hidden.contains("gateway") && !hidden.contains("\"edge\""));
}

fn assert_keeps_values(saved: &Value, now: &Value) {
    match (saved, now) {
        (Value::Object(saved), _) => saved.iter().for_each(|(key, value)| assert_keeps_values(value, &now[key])),
        (Value::Array(saved), Value::Array(now)) if saved.len() == now.len() => {
            saved.iter().zip(now).for_each(|(saved, now)| assert_keeps_values(saved, now));
        }
        _ => assert_eq!(saved, now),
    }
}

#[test]
#[ignore = "long: a sweep over every release"]
fn a_saved_plan_opens_with_every_json_path() {
    let file = "0030ae0.plan.json";
    let plan = run(&mut lagtop(&["plan", "--input", &path(file), "--format", "json"])).json();
    assert_eq!((&plan["group"], &plan["current"]["largest_lag"]), (&"billing".into(), &5280.into()));
    assert_has_paths_of(file, &[plan]);

    let file = "a8913ff.plan.json";
    let plan = run(&mut lagtop(&["plan", "--input", &path(file), "--format", "json"])).json();
    // Later releases have added fields.
    assert_keeps_values(&json_values(&read(file))[0]["current"], &plan["current"]);
    let recorded = ["plan", &path("a8913ff.lagtop"), "-g", "skew", "--at", A8913FF_AT, "--format", "json"];
    // Only a plan that leaves a lag has a ratio of lags later.
    let by_range = run(lagtop(&recorded).args(["--assignor", "range"])).json();
    assert_has_paths_of(file, &[plan, run(&mut lagtop(&recorded)).json(), by_range]);

    for (release, group, at) in [
        ("7b0f94a", "billing", "-0s"),
        ("b0fc2fd9", "pay-billing", "+90s"),
        ("8f09a03b", "billing", "-0s"),
        ("c1e4d6b9", "billing", "-0s"),
        ("42db74e0", "billing", "-0s"),
        ("14cac0ca", "skewed", "-0s"),
        ("2c60c8a8", "mail-send", "-0s"),
        ("86d01158", "mail-send", "-0s"),
        ("65be96d1", "checkout-payments", "-0s"),
        ("96762d89", "billing", "-0s"),
        ("d4495af4", "audit", "-0s"),
    ] {
        let (file, recording) = (format!("{release}.plan.json"), path(&format!("{release}.lagtop")));
        let plan = run(&mut lagtop(&["plan", "--input", &path(&file), "--format", "json"])).json();
        assert_keeps_values(&json_values(&read(&file))[0]["current"], &plan["current"]);
        let recorded = run(&mut lagtop(&["plan", &recording, "-g", group, "--at", at, "--format", "json"])).json();
        assert_has_paths_of(&file, &[plan, recorded]);
    }
}

#[test]
fn plan_properties_have_their_keys() {
    let keys =
        |text: &str| text.lines().filter_map(|line| Some(line.split_once('=')?.0.to_owned())).collect::<Vec<_>>();
    let plan = ["plan", &path("a8913ff.lagtop"), "-g", "skew", "--at", A8913FF_AT, "--format", "properties"];
    assert_eq!(keys(&run(&mut lagtop(&plan)).out), keys(&read("7b0f94a.plan.properties")));
    let plan = ["plan", "--input", &path("96762d89.plan.json"), "--format", "properties"];
    assert_eq!(keys(&run(&mut lagtop(&plan)).out), keys(&read("96762d89.plan.properties")));
}

#[test]
fn a_snapshot_and_its_events_have_every_json_path() {
    // That release took a constant lag for a gap in its history. The second recording has a real one.
    let night = path("../recordings/many-groups/night.lagtop");
    let after_outage = run(&mut lagtop(&["snapshot", &night, "--at", "05:23:50Z", "--format", "json"])).json();
    assert_has_paths_of("96762d89.snapshot.json", &[snapshot("96762d89.lagtop", "-0s"), after_outage]);
    let events = run(&mut lagtop(&["events", &path("96762d89.lagtop"), "--format", "json"])).out;
    assert_has_paths_of("96762d89.events.jsonl", &json_values(&events));
}

#[test]
fn configuration_keys_and_themes_are_read() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("client.properties"), "client.id=from-the-file").unwrap();
    for release in ["266deeb", "a8913ff", "7b0f94a", "8f09a03b", "14cac0ca", "65be96d1"] {
        fs::write(folder.path().join("config.toml"), read(&format!("{release}.config.toml"))).unwrap();
        let mut show = lagtop(&["config", "show", "--config", "config.toml", "-P", "test"]);
        let ran = run(show.current_dir(&folder).env("KAFKA_PASSWORD", "p"));
        let expected = ["test1:9092", "from-the-file", "orders-*", "10000"];
        assert!(ran.code == Some(0) && expected.iter().all(|text| ran.out.contains(text)), "{ran:?}");
    }
    for release in ["266deeb", "42db74e0"] {
        let (recording, theme) = (path(&format!("{release}.lagtop")), path(&format!("{release}.theme.toml")));
        let ran = run(&mut lagtop(&["snapshot", &recording, "--format", "svg", "--theme", &theme]));
        assert!(ran.code == Some(0) && ran.out.contains("billing"), "{ran:?}");
    }
}
