//! Untrusted text in files, frames and the configuration must not reach any output unescaped: no control characters, no
//! characters that change the direction of writing, no markup. The tests try every text in every input.
#![allow(clippy::expect_used)]

use std::collections::BTreeSet;

use lagtop::internal::frame::{Frame, Level, Note, Stamped, encode};
use lagtop::internal::model::{
    At, Departure, Event, EventMember, Generation, GroupKind, Name, Problem, Scope, Snapshot, Wall, What,
};
use lagtop::internal::source::{Frames, Options};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::Value;

use crate::support::{lagtop as command, run, terminal::Terminal};

/// Sets the title and the clipboard, clears the screen, reverses the direction of writing, starts a new line, and adds
/// markup.
const EVIL: &str =
    "\u{1b}]0;x\u{7}\u{1b}]52;c;eA==\u{7}\u{9b}2J\u{202e}\u{2066}\u{8}\u{7f}\r\nSPOOFED <b>[x](javascript:y)";

/// Checks that an output contains none of it unescaped.
#[track_caller]
fn harmless(text: &str, of: &str) {
    let raw = |c: char| (c.is_control() && c != '\n') || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    assert!(!text.contains(raw) && !text.contains("\nSPOOFED"), "{of}: {text:?}");
}

/// Runs `lagtop` and checks everything that it prints.
#[track_caller]
fn says(args: &[&str], of: &str) -> String {
    let ran = run(&mut command(args));
    harmless(&ran.out, of);
    harmless(&ran.err, of);
    assert!(ran.code.is_some_and(|code| code <= 2) && !ran.err.contains("panicked"), "{of}: {ran:?}");
    if args.contains(&"markdown") {
        assert!(!ran.out.contains("<b>") && !ran.out.contains("[x](j"), "{of}: {}", ran.out);
    }
    ran.out
}

/// All texts in a document: strings and keys.
fn texts(value: &Value, into: &mut BTreeSet<String>) {
    match value {
        Value::String(text) => _ = into.insert(text.clone()),
        Value::Array(values) => values.iter().for_each(|value| texts(value, into)),
        Value::Object(fields) => {
            for (key, value) in fields {
                into.insert(key.clone());
                texts(value, into);
            }
        }
        _ => {}
    }
}

/// The document with hostile text appended to these texts, wherever they occur.
fn spoiled(value: &Value, which: &BTreeSet<String>) -> Value {
    let spoil = |text: &String| if which.contains(text) { format!("{text}{EVIL}") } else { text.clone() };
    match value {
        Value::String(text) => Value::String(spoil(text)),
        Value::Array(values) => values.iter().map(|value| spoiled(value, which)).collect(),
        Value::Object(fields) => fields
            .iter()
            .map(|(key, value)| (spoil(key), spoiled(value, which)))
            .collect::<serde_json::Map<_, _>>()
            .into(),
        other => other.clone(),
    }
}

/// Makes every text hostile that may be any text.
fn hostile<T: Serialize + DeserializeOwned>(told: &T) -> T {
    let value = serde_json::to_value(told).expect("JSON");
    let mut all = BTreeSet::new();
    texts(&value, &mut all);
    all.retain(|text| {
        let read: Option<T> = serde_json::from_value(spoiled(&value, &[text.clone()].into())).ok();
        // Only free text survives. Fixed words, such as the names of states, fail to parse or are replaced.
        read.is_some_and(|read| serde_json::to_string(&read).is_ok_and(|text| text.contains("SPOOFED")))
    });
    assert!(!all.is_empty(), "{value}");
    serde_json::from_value(spoiled(&value, &all)).expect("the same with other texts")
}

fn member(id: &str) -> EventMember {
    EventMember {
        id: id.into(),
        instance_id: Some(format!("instance of {id}").into()),
        client_id: format!("client of {id}").into(),
        host: format!("host of {id}").into(),
        rack: Some("a rack".into()),
        subscription: Some(vec!["a topic".into(), "another topic".into()].into()),
        regex: Some("a regex".into()),
        assignor: Some("an assignor".into()),
        rebalance_timeout_ms: Some(1000),
        session_timeout_ms: Some(1000),
        held: Some([("a topic".into(), vec![0, 1])].into()),
        ..EventMember::default()
    }
}

/// Events of a group, which together contain every kind of text.
fn events(group: &Name) -> Vec<Event> {
    let departure = Departure { member: member("m0"), ..Departure::default() };
    let generation = |number: i32, members: &[&str]| Generation {
        generation: number,
        protocol_type: "consumer".into(),
        protocol: Some(format!("protocol {number}").into()),
        members: members.iter().map(|id| member(id)).collect(),
        gone: if number > 1 { vec![departure.clone()] } else { Vec::new() },
        ..Generation::default()
    };
    let back = What::CommitBack { topic: "a topic".into(), partition: 0, from: 9, to: 1 };
    let kind = GroupKind::Consumer;
    let whats = [
        What::Generation(Box::new(generation(1, &["m0", "m1"]))),
        What::Generation(Box::new(generation(2, &["m1", "m2"]))),
        back,
        What::Member(Box::new(member("m3"))),
        What::GroupEpoch { kind, epoch: 3, hash: Some(1) },
        What::MemberGone(Box::new(departure)),
    ];
    let event = |(offset, what): (i64, What)| Event {
        group: group.clone(),
        wall: Wall(1_700_000_000_000 + 1000 * offset),
        log: (0, offset),
        what,
    };
    (0..).zip(whats).map(event).collect()
}

/// The stream of a malicious collector: every free text is hostile.
pub(crate) fn stream() -> Vec<Frame> {
    let at = At(1000);
    let Frame::Hello(hello) = Frames::hello(Wall(1_700_000_000_000)) else { return Vec::new() };
    let Frame::Full(Stamped { body: mut facts, .. }) = Frames::new(Options::default()).poll(at) else {
        return Vec::new();
    };
    // After a single poll, it is the worst group, so the dashboard selects it.
    let group = Name::new("mirror");
    let scopes = [
        Scope::Cluster,
        Scope::Topic("a topic".into()),
        Scope::Partition("a topic".into(), 0),
        Scope::Group(group.clone()),
    ];
    let problem = |scope: Scope| Problem {
        scope,
        missing: "a fact".into(),
        cause: "a cause".into(),
        remedy: Some("a remedy".into()),
        lasting: false,
        since: At(0),
    };
    facts.problems.get_or_insert_default().extend(scopes.map(problem));
    let mut frames = vec![Frame::Hello(hostile(&hello))];
    frames.extend(events(&group).iter().map(|event| Frame::Event(Stamped { at, body: hostile(event) })));
    frames.push(Frame::Note(Stamped { at, body: hostile(&Note::new(Level::Warning, "a note")) }));
    frames.push(Frame::Full(Stamped { at, body: hostile::<Snapshot>(&facts) }));
    frames
}

/// Writes the frames to a file in a new folder.
fn recorded(frames: &[Frame]) -> (tempfile::TempDir, String) {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("stream");
    let mut bytes = Vec::new();
    for frame in frames {
        encode(frame, &mut bytes).expect("a frame");
    }
    std::fs::write(&file, bytes).expect("a file");
    let name = file.display().to_string();
    (folder, name)
}

#[test]
#[ignore = "long: spoils every text of an input"]
fn frames_in_reports() {
    let (_folder, file) = recorded(&stream());
    let collector = format!("sh -c 'cat {file}; exec cat >/dev/null'");
    let from = ["--collector", &collector, "-b", "127.0.0.1:1", "--timeout", "1s"];
    let report = |args: &[&str]| says(&[args, &from].concat(), &format!("{args:?}"));
    for format in ["table", "markdown", "json"] {
        let out = report(&["snapshot", "--format", format]);
        assert!(out.contains("SPOOFED") && out.contains("a remedy"), "{out}");
    }
    for format in ["table", "json"] {
        assert!(report(&["hash", "--group", "billing*", "--format", format]).contains("SPOOFED"));
    }
    for format in ["table", "markdown", "json"] {
        assert!(report(&["plan", "--group", "billing*", "--observe", "0s", "--format", format]).contains("SPOOFED"));
    }
    for format in ["html", "markdown"] {
        let out = says(&["report", &file, "--group", "*", "--format", format], format);
        assert!(out.contains("SPOOFED") && !out.contains("<b>x"), "{out}");
    }
    let picture = report(&["snapshot", "--format", "svg"]);
    assert!(picture.contains("SPOOFED") && !picture.contains("<b>"), "{picture}");
    // The cause that ends a collector is printed, too.
    let fatal = Frame::Note(Stamped { at: At(0), body: hostile(&Note::new(Level::Fatal, "a cause")) });
    let (_folder, file) = recorded(&[stream().remove(0), fatal]);
    let collector = format!("sh -c 'cat {file}; exec cat >/dev/null'");
    says(&["snapshot", "--collector", &collector, "-b", "127.0.0.1:1"], "a fatal note");
}

#[test]
#[ignore = "long: spoils every text of an input"]
fn frames_on_the_dashboard() {
    let (_folder, file) = recorded(&stream());
    let mut terminal = Terminal::start(&["replay", &file], (160, 50), &[]);
    terminal.shows("\\x1b]0;x");
    // Every screen and page: of all groups, of one group, of its rebalances, of one rebalance, and of its metadata.
    for keys in
        ["?", "\u{1b}", "3", "E", "\r", "1", "d", "\u{1b}", "\r", "d", "\u{1b}", "\t", "d", "\u{1b}", "m", "1", "e"]
    {
        let before = terminal.text();
        terminal.press(keys);
        terminal.wait("another screen", |text| text != before);
    }
    terminal.press("\r\u{3}");
    terminal.ended();
    // `lagtop` itself sends two kinds of OSC sequence here: its question for the background colour, and titles.
    let written = terminal.written().replacen("\u{1b}]11;?\u{7}", "", 1);
    for rest in written.split("\u{1b}]0;").skip(1) {
        let (title, _) = rest.split_once("\u{1b}\\").expect("the end of a title");
        assert!(title.is_empty() || title.ends_with(" - lagtop") && !title.contains(char::is_control), "{title:?}");
    }
    let written = written.replace("\u{1b}]0;", "");
    let raw = ["\u{1b}]", "\u{7}", "\u{9b}", "\u{202e}", "\u{2066}", "\u{8}", "\u{7f}"];
    let found = raw.into_iter().find(|evil| written.contains(evil));
    assert_eq!(found, None, "{written:?}");
}

/// Makes one text hostile at a time, so that none is hidden behind the error of another.
fn each_text(document: &Value, mut tried: impl FnMut(&Value, &str)) {
    let mut all = BTreeSet::new();
    texts(document, &mut all);
    for text in all {
        tried(&spoiled(document, &[text.clone()].into()), &text);
    }
}

#[test]
#[ignore = "long: spoils every text of an input"]
fn inputs_of_plan_and_hash() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("input.json");
    let name = file.display().to_string();
    let demo = says(&["plan", "--demo", "--group", "billing", "--observe", "0s", "--format", "json"], "the demo");
    let mut plan: Value = serde_json::from_str(&demo).expect("JSON");
    let input = plan["input"].as_object_mut().expect("an input");
    input["members"].as_array_mut().expect("members").truncate(2);
    let replicas = serde_json::json!({"topics": [{"name": "t", "id": "AAAAAAAAAAAAAAAAAAAAAQ", "partitions": [["a", "b"]]}], "groups": {"g": ["t"]}});
    for (command, document, formats) in
        [("plan", &plan["input"], &["table", "markdown"][..]), ("hash", &replicas, &["table", "json"])]
    {
        each_text(document, |spoiled, text| {
            std::fs::write(&file, spoiled.to_string()).expect("a file");
            for format in formats {
                says(&[command, "--input", &name, "--format", format], &format!("{command} {format}: {text}"));
            }
        });
    }
}

#[test]
#[ignore = "long: spoils every text of an input"]
fn the_configuration() {
    let docs = include_str!("../../docs/reference/configuration.md");
    let example = docs.split("```toml").nth(1).and_then(|rest| rest.split("```").next()).expect("an example");
    let example: toml::Table = example.parse().expect("TOML");
    let mut example = serde_json::to_value(example).expect("JSON");
    example["properties"] =
        serde_json::json!({"sasl.username": "me", "client.id": "mine", "security.protocol": "plaintext"});
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("config.toml");
    let name = file.display().to_string();
    each_text(&example, |spoiled, text| {
        std::fs::write(&file, toml::to_string(spoiled).expect("TOML")).expect("a file");
        says(&["snapshot", "--demo", "--config", &name], text);
        // The simulated cluster does not use these.
        if spoiled["properties"] != example["properties"] || spoiled["bootstrap-server"] != example["bootstrap-server"]
        {
            says(&["snapshot", "--timeout", "1s", "--config", &name], text);
        }
    });
}
