//! `--anonymize`: no name of the cluster is left in any output.

use std::collections::BTreeSet;

use lagtop::internal::frame::{Pseudonyms, encode};
use serde_json::Value;

use crate::support::{lagtop as command, record_demo, run, terminal::Terminal};

/// The fields of a snapshot that have names.
const NAMES: [&str; 5] = ["group", "topic", "client_id", "host", "member"];

/// All names in a snapshot.
fn names(value: &Value, into: &mut BTreeSet<String>) {
    match value {
        Value::Array(values) => values.iter().for_each(|value| names(value, into)),
        Value::Object(fields) => {
            for (key, value) in fields {
                match value {
                    Value::String(name) if NAMES.contains(&key.as_str()) => {
                        into.insert(name.trim_start_matches('/').to_owned());
                    }
                    value => names(value, into),
                }
            }
        }
        _ => {}
    }
}

fn print(args: &[&str]) -> String {
    let ran = run(&mut command(args));
    assert_eq!(ran.code, Some(0), "{ran:?}");
    ran.out + &ran.err
}

#[test]
#[ignore = "long: replays whole recordings"]
fn no_output_has_a_name() {
    let mut originals = BTreeSet::new();
    let snapshot = print(&["snapshot", "--demo", "--format", "json"]);
    names(&serde_json::from_str(&snapshot).expect("JSON"), &mut originals);
    assert!(originals.len() > 40 && originals.contains("billing") && originals.contains("payments"), "{originals:?}");
    let unnamed = |text: &str, of: &str| {
        let is_inside = |c: Option<char>| c.is_some_and(char::is_alphanumeric);
        for name in &originals {
            let named = text.match_indices(name.as_str()).any(|(at, _)| {
                let (before, after) = (text[..at].chars().next_back(), text[at + name.len()..].chars().next());
                !is_inside(before) && !is_inside(after)
            });
            assert!(!named, "{of} has {name}: {text}");
        }
    };
    let folder = tempfile::tempdir().expect("a folder");
    let path = |name: &str| folder.path().join(name).display().to_string();
    let (plain, hidden) = (path("1"), path("2"));
    record_demo(&plain, &[]);
    record_demo(&hidden, &["--anonymize=k"]);
    for args in [
        &["snapshot", "--demo", "--anonymize", "--format", "table"][..],
        &["snapshot", "--demo", "--anonymize", "--format", "json"],
        &["snapshot", "--demo", "--anonymize", "--format", "svg", "--screen", "group:billing"],
        &["report", &hidden],
        &["report", "--demo", "--observe", "0s", "--anonymize"],
        &["snapshot", &plain, "--anonymize", "--format", "json"],
        &["snapshot", &plain, "--anonymize", "--format", "svg", "--screen", "group:billing"],
        &["report", &plain, "--anonymize"],
        &["report", &plain, "--anonymize", "--group", "billing", "--format", "markdown"],
    ] {
        unnamed(&print(args), &format!("{args:?}"));
    }
    let terminal = Terminal::start(&["replay", &plain, "--anonymize=k"], (160, 40), &[]);
    unnamed(&terminal.shows("group-"), "replay");
    // The same key gives the same names.
    let group = |args: &[&str]| {
        let text = print(&[args, &["--group", "billing", "--format", "markdown"]].concat());
        text.lines().find_map(|line| line.strip_prefix("## ")).map(str::to_owned)
    };
    let once = group(&["report", &plain, "--anonymize=k"]);
    assert!(once.as_ref().is_some_and(|name| name.starts_with("group")), "{once:?}");
    assert_eq!(once, group(&["report", &plain, "--anonymize=k"]));
    assert_ne!(once, group(&["report", &plain, "--anonymize=other"]));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn every_free_text_is_replaced() {
    let mut pseudonyms = Pseudonyms::new(b"key");
    for mut frame in crate::hostile_text::stream() {
        pseudonyms.hide(&mut frame);
        let mut bytes = Vec::new();
        encode(&frame, &mut bytes).expect("a frame");
        let text = String::from_utf8_lossy(&bytes);
        for original in ["SPOOFED", "a topic", "a rack", "client of", "host of", "instance of", "kafka-1", "10.0."] {
            assert!(!text.contains(original), "{original}: {frame:?}");
        }
    }
}
