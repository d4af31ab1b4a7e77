//! Every name that the documentation of the latest release shows still exists.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::fmt::Write;
use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use clap::{Arg, Command, CommandFactory};
use regex::Regex;
use serde_json::Value;

use super::{json_values, library, path, read};
use crate::arrows::files;
use crate::support::{lagtop, run};

const BASELINE: &str = "interface.txt";
/// `--help` hides these flags, but the manual shows them.
const HIDDEN_BUT_DOCUMENTED: [&str; 1] = ["cost"];

/// Names by their subject, such as the flags of `command snapshot`. A name has no blanks.
#[derive(Debug, Default)]
pub(super) struct Interface(BTreeMap<String, BTreeSet<String>>);

impl Interface {
    pub(super) fn add(&mut self, subject: &str, name: &str) {
        self.0.entry(subject.to_owned()).or_default().insert(name.split_whitespace().collect());
    }

    pub(super) fn has_subject(&self, subject: &str) -> bool {
        self.0.contains_key(subject)
    }

    fn parse(text: &str) -> Self {
        let mut interface = Self::default();
        for (subject, names) in text.lines().map(|line| line.split_once(": ").unwrap()) {
            names.split(' ').for_each(|name| interface.add(subject, name));
        }
        interface
    }

    fn text(&self) -> String {
        let mut text = String::new();
        for (subject, names) in &self.0 {
            writeln!(text, "{subject}: {}", names.iter().map(String::as_str).collect::<Vec<_>>().join(" ")).unwrap();
        }
        text
    }

    fn without(&self, other: &Self) -> Self {
        let mut rest = Self::default();
        for (subject, names) in &self.0 {
            let other_names = other.0.get(subject).cloned().unwrap_or_default();
            names.difference(&other_names).for_each(|name| rest.add(subject, name));
        }
        rest
    }
}

#[test]
fn every_documented_name_of_the_release_exists() {
    let mut current = Interface::default();
    let mut root = lagtop::internal::cli::Args::command();
    root.build();
    add_command(&mut current, &root, &[]);
    add_other_variables(&mut current);
    add_exit_codes(&mut current);
    add_configuration_keys(&mut current);
    add_dashboard_keys(&mut current);
    add_schema(&mut current);
    add_printed_json(&mut current);
    add_metrics(&mut current);
    library::add_items(&mut current);

    let gone = Interface::parse(&read(BASELINE)).without(&current).text();
    assert!(gone.is_empty(), "these names are gone; see tests/data/released/README.md\n{gone}");
    if std::env::var_os("UPDATE_BASELINE").is_some() {
        fs::write(path(BASELINE), current.text()).unwrap();
    }
}

#[test]
fn a_lost_name_and_a_lost_subject_are_found_and_a_new_name_is_not() {
    let released = Interface::parse("command plan: --group --input\nkey quit: q\n");
    let current = Interface::parse("command plan: --group --new\n");
    assert_eq!(released.without(&current).text(), "command plan: --input\nkey quit: q\n");
}

/// Adds a command with its flags, their values and variables, and its subcommands. `words` lead to the command.
fn add_command(interface: &mut Interface, command: &Command, words: &[&str]) {
    let subject = [&["command lagtop"], words].concat().join(" ");
    let is_documented =
        |arg: &&Arg| !arg.is_hide_set() || arg.get_long().is_some_and(|long| HIDDEN_BUT_DOCUMENTED.contains(&long));
    for arg in command.get_arguments().filter(is_documented) {
        let name = arg.get_long().map_or("OPERAND".to_owned(), |long| format!("--{long}"));
        interface.add(&subject, &name);
        if let Some(short) = arg.get_short() {
            interface.add(&subject, &format!("-{short}={name}"));
        }
        for value in arg.get_possible_values().iter().filter(|value| !value.is_hide_set()) {
            interface.add(&subject, &format!("{name}={}", value.get_name()));
        }
        if let Some(long) = arg.get_long() {
            add_variable_of_flag(interface, long, words);
        }
    }
    for subcommand in command.get_subcommands().filter(|subcommand| subcommand.get_name() != "help") {
        interface.add(&subject, subcommand.get_name());
        add_command(interface, subcommand, &[words, &[subcommand.get_name()]].concat());
    }
}

/// Adds the variable of a flag, if the command reads it. It shows that by repeating or refusing the value.
fn add_variable_of_flag(interface: &mut Interface, flag: &str, command: &[&str]) {
    let variable = format!("LAGTOP_{}", flag.replace('-', "_").to_uppercase());
    let is_known = interface.0.get("variables").is_some_and(|variables| variables.contains(&variable));
    if is_known || ["help", "orders", "version"].contains(&flag) {
        return;
    }
    let shown_by_config =
        ["bootstrap-server", "command-config", "config", "kcat-config", "profile", "property", "state"];
    let is_read = if shown_by_config.contains(&flag) {
        let value = if flag == "property" { "client.id=marker:1" } else { "marker:1" };
        let ran = run(lagtop(&["config", "show"]).env(&variable, value));
        ran.out.contains("marker:1") || ran.err.contains("marker:1")
    } else {
        let ran = run(lagtop(command).env(&variable, OsStr::from_bytes(b"\xff")));
        ran.err.contains(&format!("{variable} is not UTF-8"))
    };
    if is_read {
        interface.add("variables", &variable);
    }
}

/// Adds the variables without a flag, such as `NO_COLOR`, that the manual names and the code has as a string.
fn add_other_variables(interface: &mut Interface) {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let code: String = files(&root.join("src")).iter().map(|file| fs::read_to_string(file).unwrap()).collect();
    let variable = Regex::new(r"`\$?([A-Z]+(?:_[A-Z]+)+)[`=]").unwrap();
    for page in ["connect.md", "ssh.md", "reference/client-files.md", "reference/configuration.md"] {
        let text = fs::read_to_string(root.join("docs").join(page)).unwrap();
        for (_, [name]) in variable.captures_iter(&text).map(|found| found.extract()) {
            if code.contains(&format!("\"{name}\"")) {
                interface.add("variables", name);
            }
        }
    }
}

fn add_exit_codes(interface: &mut Interface) {
    // The collector `false` ends at once, like one that cannot reach its host.
    for (command, case, flags) in [
        ("snapshot", "read", "86d01158.lagtop"),
        ("snapshot", "unreadable", "-b broker:9092 --collector false --timeout 1s"),
        ("snapshot", "usage", "--no-such-flag"),
        ("check", "ok", "86d01158.lagtop -g orders-ok"),
        ("check", "warning", "86d01158.lagtop -g lease-848 --warning-lag 0"),
        ("check", "critical", "86d01158.lagtop -g ledger-dead"),
        ("check", "unmatched", "86d01158.lagtop -g no-such-group"),
        ("check", "usage", "--no-such-flag"),
    ] {
        let code = run(lagtop(&[command]).args(flags.split(' ')).current_dir(path(""))).code.unwrap();
        interface.add(&format!("exit {command}"), &format!("{case}={code}"));
    }
}

/// The example has every key, and some of them in comments.
fn add_configuration_keys(interface: &mut Interface) {
    let key = Regex::new(r"^(?:# )?([a-z-]+) = ").unwrap();
    let mut table = "top";
    for line in run(&mut lagtop(&["config", "example"])).out.lines() {
        if line.starts_with('[') {
            table = line.split(' ').next().unwrap();
            interface.add("config tables", table);
        } else if let Some(found) = key.captures(line) {
            interface.add(&format!("config {table}"), &found[1]);
        }
    }
}

fn add_dashboard_keys(interface: &mut Interface) {
    for (keys, binding) in lagtop::internal::tui::Keymap::default().all() {
        interface.add("dashboard commands", binding.name);
        for key in keys {
            interface.add("dashboard keys", &format!("{}={key}", binding.name));
        }
    }
}

fn add_schema(interface: &mut Interface) {
    let schema: Value = serde_json::from_str(include_str!("../../../docs/schema.json")).unwrap();
    for (name, definition) in schema["$defs"].as_object().unwrap() {
        add_schema_node(interface, &format!("schema {name}"), "", definition);
    }
}

/// Adds `field:type` and `field=value` for a field of the schema and for those within it.
fn add_schema_node(interface: &mut Interface, subject: &str, field: &str, node: &Value) {
    let list = |keyword: &str| match &node[keyword] {
        Value::Array(values) => values.iter().collect(),
        value => vec![value],
    };
    // A field that is never null any more breaks no reader.
    for kind in list("type").into_iter().chain(list("$ref")).filter_map(Value::as_str).filter(|kind| *kind != "null") {
        interface.add(subject, &format!("{field}:{}", kind.trim_start_matches("#/$defs/")));
    }
    for value in list("enum").into_iter().filter_map(Value::as_str) {
        interface.add(subject, &format!("{field}={}", value.replace(' ', "+")));
    }
    for base in node["allOf"].as_array().into_iter().flatten() {
        add_schema_node(interface, subject, field, base);
    }
    for (name, property) in node["properties"].as_object().into_iter().flatten() {
        add_schema_node(interface, subject, format!("{field}.{name}").trim_start_matches('.'), property);
    }
    for (keyword, mark) in [("items", "[]"), ("additionalProperties", "{}")] {
        if let Some(element) = node.get(keyword) {
            add_schema_node(interface, subject, &format!("{field}{mark}"), element);
        }
    }
}

/// The schema requires few fields, so it would not notice that lagtop has stopped printing one of the others.
fn add_printed_json(interface: &mut Interface) {
    let recording = path("86d01158.lagtop");
    for (command, flags) in [("snapshot", &[][..]), ("events", &[]), ("plan", &["-g", "mail-send"])] {
        let printed = run(lagtop(&[command, &recording, "--format", "json"]).args(flags)).out;
        for document in json_values(&printed) {
            add_fields(interface, &format!("printed {command}"), &document);
        }
    }
}

fn add_fields(interface: &mut Interface, subject: &str, value: &Value) {
    for item in value.as_array().into_iter().flatten() {
        add_fields(interface, subject, item);
    }
    // A map of racks has the key "" for brokers without one.
    for (name, field) in value.as_object().into_iter().flatten().filter(|(name, _)| !name.is_empty()) {
        interface.add(subject, name);
        add_fields(interface, &format!("{subject}.{name}"), field);
    }
}

/// A header has no labels. Those come from the page of the metrics, which another test compares with the output.
fn add_metrics(interface: &mut Interface) {
    let flags = ["--format", "prometheus", "--per-partition", "--per-member", "--compat", "kafka-exporter"];
    let exposition = run(lagtop(&["snapshot", &path("86d01158.lagtop")]).args(flags)).out;
    for (name, kind) in exposition.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.split_once(' ')) {
        interface.add(&format!("metric {name}"), &format!("type={kind}"));
    }
    let row = Regex::new(r"(?m)^\| `(\w+)` \| ([\w, ]+) \|").unwrap();
    for found in row.captures_iter(include_str!("../../../docs/reference/metrics.md")) {
        found[2].split(", ").for_each(|label| interface.add(&format!("metric {}", &found[1]), label));
    }
}
