//! Guards for the promises of docs/reference/compatibility.md.
#![allow(clippy::unwrap_used)]

mod client_files;
mod hidden_surface;
// The releases were frozen on Linux, and name an item that only exists there.
#[cfg(target_os = "linux")]
mod library_paths;

/// It never runs. It stops compiling when a released field, variant, signature or trait is gone or has changed.
#[allow(warnings, clippy::all, clippy::pedantic, clippy::restriction)]
#[cfg(target_os = "linux")]
mod frozen_program {
    include!("../../data/released/a8913ff.api.rs");

    mod later {
        include!("../../data/released/7b0f94a.api.rs");
    }
}

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fs;
use std::os::unix::ffi::OsStrExt;

use serde_json::Value;

use crate::support::{lagtop, run};

const RECORDINGS: [&str; 11] = [
    "0030ae0.frames",
    "266deeb.frames",
    "266deeb.lagtop",
    "a8913ff.lagtop",
    "7b0f94a.lagtop",
    "b0fc2fd9.lagtop",
    "8f09a03b.lagtop",
    "c1e4d6b9.lagtop",
    "42db74e0.lagtop",
    "14cac0ca.lagtop",
    "2c60c8a8.lagtop",
];
/// The moment of a8913ff.lagtop that its snapshot, plan and metrics show.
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
#[ignore = "long: a sweep over every release"]
fn the_default_snapshot_has_every_json_path() {
    // Reasons and events have fields of their own, so this needs several moments.
    let moments = ["+0s", "+5s", "+15s", "-0s"];
    let mut outputs: Vec<Value> = RECORDINGS.iter().flat_map(|file| moments.map(|at| snapshot(file, at))).collect();
    outputs.extend(moments.map(|at| snapshot("../version-1.lagtop", at)));
    // Only this one has a group that was judged on its past.
    outputs.push(snapshot("../damaged/intact.lagtop", "+0s"));
    outputs.push(snapshot("a8913ff.lagtop", A8913FF_AT));
    // This group needs more members.
    outputs.push(snapshot("../recordings/overload/turn-batch.lagtop", "00:36:30Z"));
    for release in [
        "0030ae0", "266deeb", "a8913ff", "7b0f94a", "b0fc2fd9", "8f09a03b", "c1e4d6b9", "42db74e0", "14cac0ca",
        "2c60c8a8",
    ] {
        assert_has_paths_of(&format!("{release}.snapshot.json"), &outputs);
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
    assert_eq!(plan["current"], json_values(&read(file))[0]["current"]);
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
    ] {
        let (file, recording) = (format!("{release}.plan.json"), path(&format!("{release}.lagtop")));
        let plan = run(&mut lagtop(&["plan", "--input", &path(&file), "--format", "json"])).json();
        assert_eq!(plan["current"], json_values(&read(&file))[0]["current"]);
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
}

#[test]
#[ignore = "long: a sweep over every release"]
fn events_have_every_json_path() {
    let events = |file| json_values(&run(&mut lagtop(&["events", &path(file), "--format", "json"])).out);
    assert_has_paths_of("a8913ff.events.jsonl", &["a8913ff.lagtop", "266deeb.lagtop"].map(events).concat());
    assert_has_paths_of("7b0f94a.events.jsonl", &events("7b0f94a.lagtop"));
    assert_has_paths_of("b0fc2fd9.events.jsonl", &events("b0fc2fd9.lagtop"));
    assert_has_paths_of("8f09a03b.events.jsonl", &events("8f09a03b.lagtop"));
    assert_has_paths_of("c1e4d6b9.events.jsonl", &events("c1e4d6b9.lagtop"));
    assert_has_paths_of("42db74e0.events.jsonl", &events("42db74e0.lagtop"));
    assert_has_paths_of("14cac0ca.events.jsonl", &events("14cac0ca.lagtop"));
    assert_has_paths_of("2c60c8a8.events.jsonl", &events("2c60c8a8.lagtop"));
}

/// The type of each metric, and each metric with the names of its labels.
fn metric_shapes(exposition: &str) -> BTreeSet<String> {
    let shape = |line: &str| {
        if line.starts_with('#') {
            return line.starts_with("# TYPE").then(|| line.to_owned());
        }
        // Every second piece is the value of a label.
        Some(line.rsplit_once(' ')?.0.split('"').step_by(2).collect())
    };
    exposition.lines().filter_map(shape).collect()
}

#[test]
fn metrics_have_their_types_and_labels() {
    for (release, at) in [
        ("a8913ff", A8913FF_AT),
        ("7b0f94a", "-0s"),
        ("b0fc2fd9", "+90s"),
        ("8f09a03b", "-0s"),
        ("c1e4d6b9", "-0s"),
        ("42db74e0", "-0s"),
        ("14cac0ca", "-0s"),
        ("2c60c8a8", "-0s"),
    ] {
        let flags =
            ["--format", "prometheus", "--per-partition", "--per-member", "--compat", "kafka-exporter", "--at", at];
        let current = metric_shapes(&run(lagtop(&["snapshot", &path(&format!("{release}.lagtop"))]).args(flags)).out);
        let released = metric_shapes(&read(&format!("{release}.metrics.txt")));
        assert!(released.contains("lagtop_topic_lag_records{group=,topic=}"), "{released:#?}");
        let missing: Vec<_> = released.difference(&current).collect();
        assert!(missing.is_empty(), "{missing:#?}");
    }
}

fn flags() -> String {
    ["", "a8913ff.", "7b0f94a.", "8f09a03b.", "c1e4d6b9.", "42db74e0.", "14cac0ca."]
        .map(|release| read(&format!("{release}flags.txt")))
        .concat()
}

/// A line of flags.txt.
struct Flag<'a> {
    /// The long name first.
    names: Vec<&'a str>,
    values: Vec<&'a str>,
    commands: Vec<Vec<&'a str>>,
}

impl<'a> Flag<'a> {
    fn parse(line: &'a str) -> Self {
        let (flag, commands) = line.split_once(' ').unwrap();
        let (names, values) = flag.split_once('=').unwrap_or((flag, ""));
        let words = |command: &'a str| command.split('/').filter(|word| *word != "dashboard").collect();
        Self {
            names: names.split('|').collect(),
            values: values.split('|').collect(),
            commands: commands.split(' ').map(words).collect(),
        }
    }
}

#[test]
#[ignore = "long: starts lagtop for every flag"]
fn commands_take_their_flags() {
    // The parser refuses an unknown flag or value before it gets to --help.
    let accepts = |command: &[&str], name: &str, value: &str| {
        let word = if value.is_empty() { name.to_owned() } else { format!("{name}={value}") };
        lagtop(command).args([&word, "--help"]).output().unwrap().status.success()
    };
    assert!(!accepts(&["snapshot"], "--no-such-flag", "") && !accepts(&["snapshot"], "--format", "none"));
    for Flag { names, values, commands } in flags().lines().map(Flag::parse) {
        for command in &commands {
            assert!(names.iter().all(|name| accepts(command, name, values[0])), "{command:?} {names:?}");
        }
        assert!(values[1..].iter().all(|value| accepts(&commands[0], names[0], value)), "{names:?} {values:?}");
    }
}

#[test]
#[ignore = "long: starts lagtop for every variable"]
fn variables_are_read() {
    let connection = ["--bootstrap-server", "--command-config", "--config", "--kcat-config", "--profile", "--property"];
    let without_variable = ["--orders", "--version"];
    for Flag { names, commands, .. } in flags().lines().map(Flag::parse) {
        let variable = format!("LAGTOP_{}", names[0][2..].replace('-', "_").to_uppercase());
        if connection.contains(&names[0]) {
            let value = if names[0] == "--property" { "client.id=marker:1" } else { "marker:1" };
            let ran = run(lagtop(&["config", "show"]).env(&variable, value));
            assert!(ran.out.contains("marker:1") || ran.err.contains("marker:1"), "{variable}: {ran:?}");
        } else if !without_variable.contains(&names[0]) {
            let subject: &[&str] = if commands[0] == ["plan"] && names[0] != "--input" { &["-g", "g"] } else { &[] };
            let command = if names[0] == "--input" { &commands[1] } else { &commands[0] };
            let ran = run(lagtop(command).args(subject).env(&variable, OsStr::from_bytes(b"\xff")));
            let (code, message) = if command == &["check"] { (3, &ran.out) } else { (2, &ran.err) };
            assert!(ran.code == Some(code) && message.contains(&variable), "{variable}: {ran:?}");
        }
    }
}

#[test]
fn configuration_keys_and_themes_are_read() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("client.properties"), "client.id=from-the-file").unwrap();
    for release in ["266deeb", "a8913ff", "7b0f94a", "8f09a03b", "14cac0ca"] {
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

#[test]
#[allow(deprecated)]
fn the_first_interface_of_the_simulation_works() {
    let at = lagtop::model::At(60_000);
    let mut simulation = lagtop::source::demo::Simulation::new(1);
    let before = simulation.snapshot(at);
    simulation.advance(std::time::Duration::from_secs(60));
    let commits =
        |snapshot: &lagtop::model::Snapshot| snapshot.groups[&lagtop::model::Name::new("billing")].commits.clone();
    assert_ne!(commits(&before), commits(&simulation.snapshot(at)));
}
