//! Checks the JSON and the metrics against their documentation.
#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::{Path, PathBuf};

use regex::Regex;
use serde_json::{Value, json};

use crate::support::{assert_matches_schema, lagtop as command, run, schema_error};

/// The output of a command line, whose paths are relative to the repository.
fn output(line: &str) -> String {
    run(command(&[]).args(line.split(' ')).current_dir(env!("CARGO_MANIFEST_DIR"))).out
}

fn documents(line: &str) -> Vec<Value> {
    let text = output(&format!("{line} --format json"));
    serde_json::Deserializer::from_str(&text).into_iter().map(Result::unwrap).collect()
}

fn example(page: &str) -> Value {
    serde_json::from_str(page.split("```json").nth(1).unwrap().split("```").next().unwrap()).unwrap()
}

#[test]
fn every_output_matches_the_schema() {
    for (definition, line) in [
        ("snapshot", "snapshot --demo"),
        ("snapshot", "snapshot tests/data/released/a8913ff.lagtop"),
        ("snapshot", "snapshot tests/data/released/266deeb.lagtop --brief"),
        ("plan_output", "plan --demo --scenario skew@end -g billing --partitions payments=14"),
        ("plan_output", "plan --input tests/data/plans/never-drains.json"),
        ("hash_output", "hash --demo --what-if partitions:orders=+2 --cost"),
        ("events_line", "events assets/incident.lagtop"),
    ] {
        assert_matches_schema(definition, &documents(line));
    }
}

#[test]
fn the_examples_match_the_schema_until_they_are_spoiled() {
    assert_matches_schema("hash_input", &[example(include_str!("../../docs/reference/metadata-hash.md"))]);
    let snapshot = example(include_str!("../../docs/reference/snapshot-json.md"));
    assert_matches_schema("snapshot", std::slice::from_ref(&snapshot));
    for (field, value) in [("undocumented", json!(1)), ("lag", json!("7")), ("verdict", json!("FINE"))] {
        let mut spoiled = snapshot.clone();
        spoiled["groups"][0]["members"][0][field] = value;
        assert!(schema_error("snapshot", &[spoiled]).is_some_and(|error| error.contains(field)), "{field}");
    }
}

#[test]
fn the_sample_of_a_snapshot_has_the_figures_that_its_command_prints() {
    fn assert_within(part: &Value, whole: &Value) {
        match part {
            Value::Object(fields) => fields.iter().for_each(|(name, field)| assert_within(field, &whole[name])),
            Value::Array(items) => items.iter().enumerate().for_each(|(place, it)| assert_within(it, &whole[place])),
            _ => assert_eq!(part, whole),
        }
    }
    let printed = output("snapshot --demo --scenario skew@end -g billing --format json");
    let printed: Value = serde_json::from_str(&printed).unwrap();
    assert_within(&example(include_str!("../../docs/reference/snapshot-json.md"))["groups"], &printed["groups"]);
}

#[test]
fn the_page_of_the_metrics_is_up_to_date() {
    const UPDATE: &str = "UPDATE_DOCS=1 cargo test --test offline the_page_of_the_metrics";
    let text = output(
        "snapshot tests/data/released/266deeb.lagtop --format prometheus --per-partition --per-member --compat kafka-exporter",
    );
    // That snapshot has no series of these, and a header has no labels.
    let mut labels: BTreeMap<&str, Vec<&str>> = BTreeMap::from([
        ("lagtop_group_owner_info", vec!["group", "owner", "runbook"]),
        ("lagtop_group_found_stopped", vec!["group"]),
        ("lagtop_group_unsubscribed_lost_records", vec!["group"]),
        ("lagtop_group_vanished", vec!["group"]),
        ("lagtop_group_members_needed", vec!["group"]),
        ("lagtop_group_headroom_ratio", vec!["group"]),
        ("lagtop_pattern_unmatched", vec!["pattern"]),
        ("lagtop_recording_info", vec!["path"]),
        ("lagtop_shared_cause_groups", vec!["cause", "subject"]),
    ]);
    for (name, rest) in text.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once('{')) {
        labels.insert(name, rest.split("\",").filter_map(|pair| Some(pair.split_once("=\"")?.0)).collect());
    }
    let mut page = format!(
        "# Metrics\n\n<!-- generated: {UPDATE} -->\nThese are the metrics of [`lagtop exporter`](../monitoring.md#exporter).\n\n"
    );
    page += "| metric | labels | meaning |\n| --- | --- | --- |\n";
    for (name, help) in text.lines().filter_map(|line| line.strip_prefix("# HELP ")?.split_once(' ')) {
        assert!(
            labels.contains_key(name) || !(name.contains("group_") || name.ends_with("_info")),
            "{name} lacks its labels"
        );
        writeln!(page, "| `{name}` | {} | {help} |", labels.get(name).map_or_default(|it| it.join(", "))).unwrap();
    }
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/reference/metrics.md");
    if std::env::var_os("UPDATE_DOCS").is_some() {
        std::fs::write(path, &page).unwrap();
    }
    assert_eq!(std::fs::read_to_string(path).unwrap(), page, "run {UPDATE}");
}

#[test]
fn a_partition_takes_at_most_a_kilobyte() {
    let report = run(&mut command(&["snapshot", "--demo", "--format", "json", "--brief"])).json();
    let partitions =
        report["groups"].as_array().into_iter().flatten().filter_map(|group| group["partitions"].as_array());
    let sizes: Vec<usize> = partitions.flatten().map(|partition| partition.to_string().len()).collect();
    assert!(sizes.len() > 20 && sizes.iter().all(|size| *size <= 1024), "{sizes:?}");
}

fn files_below(folder: &Path) -> Vec<PathBuf> {
    let entries = folder.read_dir().unwrap().map(|entry| entry.unwrap().path());
    entries.flat_map(|path| if path.is_dir() { files_below(&path) } else { vec![path] }).collect()
}

#[test]
fn every_link_of_the_manual_and_the_program_leads_somewhere() {
    let (root, read) = (Path::new(env!("CARGO_MANIFEST_DIR")), |path: &Path| std::fs::read_to_string(path).unwrap());
    let (link, printed) = (Regex::new(r"\]\(([^:)#]*)#?([\w-]*)\)").unwrap(), Regex::new(r"docs/[\w/-]+\.md").unwrap());
    let anchor = |heading: &str| {
        heading.trim_start_matches(['#', ' ']).to_lowercase().replace(['`', '?', ',', '\''], "").replace(' ', "-")
    };
    let pages = ["README.md", "CHANGELOG.md", "CONTRIBUTING.md"].map(|page| root.join(page));
    for page in files_below(&root.join("docs")).into_iter().chain(pages) {
        for (whole, [path, section]) in link.captures_iter(&read(&page)).map(|found| found.extract()) {
            let target = if path.is_empty() { page.clone() } else { page.with_file_name(path) };
            let has_section = || read(&target).lines().any(|line| line.starts_with('#') && anchor(line) == section);
            assert!(target.exists() && (section.is_empty() || has_section()), "{}: {whole}", page.display());
        }
    }
    for source in files_below(&root.join("src")) {
        for page in printed.find_iter(&read(&source)) {
            assert!(root.join(page.as_str()).exists(), "{}: {}", source.display(), page.as_str());
        }
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_guides_show_what_their_commands_print() {
    let pages = [include_str!("../../docs/monitoring.md"), include_str!("../../docs/apply-a-plan.md")].concat();
    let samples: Vec<&str> = pages.split("$ lagtop ").skip(1).filter_map(|rest| rest.split("```").next()).collect();
    assert!(samples.len() >= 3);
    for (line, shown) in samples.iter().filter_map(|sample| sample.split_once('\n')) {
        let printed = output(line);
        assert!(shown.split("...\n").all(|part| printed.contains(part)), "lagtop {line} prints:\n{printed}");
    }
}
