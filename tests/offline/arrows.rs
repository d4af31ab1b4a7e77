//! Checks which parts of src/ use which: the wings, the modules in each wing, and so the order of the stages.
#![allow(clippy::unwrap_used, clippy::panic)]

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

/// The sub-rooms of `tui` (folders or files of src/output/tui/), and the sub-rooms that each may use.
const TUI_ARROWS: &[(&str, &[&str])] = &[
    ("canvas", &[]),
    ("keymap", &[]),
    ("state", &["keymap"]),
    ("pages", &["state", "keymap", "canvas"]),
    ("layout", &["pages", "state", "canvas"]),
    ("widgets", &["state", "keymap", "canvas"]),
    ("screens", &["layout", "widgets", "pages", "state", "keymap", "canvas"]),
    ("update", &["screens", "layout", "state", "keymap"]),
    ("picture", &["update", "screens", "state", "keymap"]),
    ("terminal", &["keymap"]),
    ("attention", &["state"]),
    ("worker", &[]),
    ("options", &["state", "keymap"]),
    ("run", &["attention", "options", "worker", "terminal", "picture", "update", "screens", "state", "keymap"]),
];

/// The folders of src/, and the other folders that each may use. `cli` may use all.
const WINGS: &[(&str, &[&str])] = &[
    ("model", &[]),
    ("support", &["model"]),
    ("assign", &["model"]),
    ("metadata", &["model"]),
    ("input", &["model", "support", "assign", "metadata"]),
    ("diagnosis", &["model", "assign", "metadata"]),
    ("session", &["model", "support", "input", "diagnosis"]),
    ("output", &["model", "support", "assign", "metadata", "input", "diagnosis", "session"]),
];

/// The modules of a wing in layers. A module may use only those of earlier layers.
const LAYERS: &[(&str, &str)] = &[
    ("support", "background_writer clock generated_docs journal output_file set_aside subprocess text_file"),
    ("input", "kafka recording → collector → source"),
    (
        "diagnosis",
        "rank tuning → rebalances → evidence → verdict → forecast → assessment → plan → cause → view → pipeline → monitor",
    ),
    ("session", "playback state_file"),
    ("output", "look → wording → table → alerting report tui"),
];

/// The feed of events is kept beside the rebalances, and also has what later stages find.
const HOLDS_LATER_STAGES: &str = "diagnosis/rebalances/event";

const STAGES: [&str; 7] = ["rebalances", "evidence", "forecast", "verdict", "assessment", "plan", "cause"];

/// These have no clock, environment, randomness and I/O: time is an argument.
const PURE: [&str; 6] = ["model", "assign", "metadata", "diagnosis", "output/wording", "output/table"];

/// The files of the library that are not only tests, each as its path in src/ without the extension, and its text.
fn sources() -> Vec<(String, String)> {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let source = |file: PathBuf| {
        let place = file.strip_prefix(&src).unwrap().with_extension("").to_string_lossy().replace('\\', "/");
        (place, fs::read_to_string(file).unwrap())
    };
    let is_library = |place: &str| place.contains('/') && !place.split('/').any(|part| part == "tests");
    files(&src).into_iter().map(source).filter(|(place, _)| is_library(place)).collect()
}

pub(crate) fn files(folder: &Path) -> Vec<PathBuf> {
    let mut out = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            out.extend(files(&path));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            out.push(path);
        }
    }
    out
}

/// The code of a formatted file without its `#[cfg(test)] mod … { … }` blocks.
fn without_test_modules(text: &str) -> String {
    let mut parts = text.split("\n#[cfg(test)]\n");
    let mut code = parts.next().unwrap().to_owned();
    for part in parts {
        let is_module = part.lines().next().is_some_and(|line| line.contains("mod ") && line.ends_with('{'));
        code.push('\n');
        code.push_str(if is_module { part.split_once("\n}").map_or("", |(_, rest)| rest) } else { part });
    }
    code
}

#[test]
fn code_after_a_test_item_is_checked() {
    let code = without_test_modules("a\n#[cfg(test)]\nmod dice;\nb\n#[cfg(test)]\nmod tests {\n    c\n}\nd");
    assert_eq!(code.split_whitespace().collect::<Vec<_>>(), ["a", "mod", "dice;", "b", "d"]);
}

/// The rooms that a file uses as `{root}room`, outside its test module.
pub(crate) fn used(text: &str, root: &str) -> BTreeSet<String> {
    let code = without_test_modules(text);
    let mut rooms = BTreeSet::new();
    for line in code.lines().filter(|line| !line.trim_start().starts_with("//")) {
        for rest in line.split(root).skip(1) {
            if let Some(group) = rest.strip_prefix('{') {
                let names = group.split(['}', ';']).next().unwrap().split(',');
                rooms.extend(names.map(|name| name.trim().split("::").next().unwrap().to_owned()));
            } else {
                rooms.insert(rest.chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect());
            }
        }
    }
    rooms
}

#[test]
fn wings_use_what_their_arrows_name() {
    let mut wrong = Vec::new();
    for (place, text) in sources() {
        let own = place.split('/').next().unwrap();
        let allowed: Vec<&str> = match WINGS.iter().find(|(wing, _)| *wing == own) {
            Some((_, allowed)) => allowed.to_vec(),
            None if own == "cli" => WINGS.iter().map(|(wing, _)| *wing).collect(),
            None => panic!("{place} belongs to no wing"),
        };
        for other in used(&text, "crate::") {
            if other != own && !other.is_empty() && !allowed.contains(&other.as_str()) {
                wrong.push(format!("{place} uses {other}, which is no arrow of {own}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_module_uses_only_earlier_layers_of_its_wing() {
    let mut wrong = Vec::new();
    for (place, text) in &sources() {
        let holds_later_stages = place == HOLDS_LATER_STAGES;
        let mut parts = place.split('/');
        let wing = parts.next().unwrap();
        let own = parts.next().unwrap();
        let Some((_, layers)) = LAYERS.iter().find(|(name, _)| *name == wing && own != "mod") else { continue };
        let layer_of = |module: &str| {
            let layer = layers.split(" → ").position(|layer| layer.split(' ').any(|name| name == module));
            layer.unwrap_or_else(|| panic!("{place}: {wing}::{module} is in no layer"))
        };
        let mut others = used(text, &format!("crate::{wing}::"));
        // At the top of a module, `super` is the wing.
        if matches!(parts.next(), None | Some("mod")) {
            others.extend(used(text, "super::"));
        }
        others.retain(|other| !(holds_later_stages && STAGES.contains(&other.as_str())));
        for other in others {
            if other != own && !other.is_empty() && layer_of(&other) >= layer_of(own) {
                wrong.push(format!("{place} uses {other}, which does not come before {own}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// The stages read each other's results, and so cannot overwrite them.
#[test]
fn no_stage_gets_an_earlier_result_to_change() {
    for (place, text) in sources() {
        let is_stage = STAGES.iter().any(|stage| place.starts_with(&format!("diagnosis/{stage}/")));
        let code = without_test_modules(&text);
        let takes = |result: &&str| code.contains(&format!(": &mut {result}"));
        assert!(!is_stage || !["ObservedGroup", "AssessedGroup", "PlannedGroup"].iter().any(takes), "{place}");
    }
}

#[test]
fn no_family_of_remedies_depends_on_itself() {
    let family = |(place, text): (String, String)| {
        Some((place.strip_prefix("diagnosis/cause/remedies/")?.to_owned(), used(&text, "super::")))
    };
    let mut families: BTreeMap<String, BTreeSet<String>> = sources().into_iter().filter_map(family).collect();
    assert!(families.values().any(|uses| !uses.is_empty()));
    while let Some(lowest) = families.iter().find(|(_, uses)| uses.iter().all(|other| !families.contains_key(other))) {
        families.remove(&lowest.0.clone());
    }
    assert!(families.is_empty(), "{families:?}");
}

/// A parent and its children may use each other. An item counts for the file that defines it, whoever exports it.
#[test]
fn no_file_of_the_tracker_imports_one_that_imports_it() {
    let in_tracker = |(place, text): (String, String)| {
        let module = place.strip_prefix("diagnosis/evidence/tracker/")?.trim_end_matches("mod").to_owned();
        Some((module, without_test_modules(&text)))
    };
    let files: BTreeMap<String, String> = sources().into_iter().filter_map(in_tracker).collect();
    let words = |text: &str| -> Vec<String> {
        text.split(|c: char| !c.is_alphanumeric() && c != '_').map(String::from).collect()
    };
    let mut homes = BTreeMap::new();
    for (file, code) in &files {
        for line in code.lines().filter(|line| line.starts_with("pub")).map(words) {
            let item = line.windows(2).find(|pair| ["struct", "enum", "fn", "const", "mod"].contains(&&*pair[0]));
            homes.extend(item.filter(|pair| pair[0] != "mod").map(|pair| (pair[1].clone(), file)));
        }
        homes.insert(file.trim_end_matches('/').rsplit('/').next().unwrap().to_owned(), file);
    }
    let imports_of = |file: &String| -> BTreeSet<&String> {
        let statements = files[file].split("\nuse ").skip(1).map(|rest| rest.split(';').next().unwrap());
        let own = statements
            .filter_map(|it| it.strip_prefix("super::").or(it.strip_prefix("crate::diagnosis::evidence::tracker::")));
        let imported = own.flat_map(words).filter(|word| !word.is_empty()).filter_map(|word| homes.get(&word).copied());
        imported
            .filter(|other| *other != file && !((other.is_empty() || other.ends_with('/')) && file.starts_with(*other)))
            .collect()
    };
    let mut imports: BTreeMap<&String, _> =
        files.keys().filter(|file| !file.is_empty()).map(|file| (file, imports_of(file))).collect();
    assert!(imports[&"commit_stall".to_owned()].contains(&"track/backlog".to_owned()));
    while let Some((lowest, _)) = imports.iter().find(|(_, uses)| uses.iter().all(|other| !imports.contains_key(other)))
    {
        let lowest = *lowest;
        imports.remove(lowest);
    }
    assert!(imports.is_empty(), "{imports:#?}");
}

/// Any other way to start a program would pass secrets on to it.
#[test]
fn one_function_starts_every_program() {
    let starts = sources().into_iter().filter(|(_, text)| without_test_modules(text).contains("Command::new("));
    // The dashboard also replaces its own process, to switch profiles.
    assert_eq!(
        BTreeSet::from_iter(starts.map(|(place, _)| place)),
        ["cli/terminal", "support/subprocess"].map(String::from).into()
    );
}

#[test]
fn later_wings_know_a_cluster_only_by_its_frames() {
    for (place, text) in sources() {
        let inputs = used(&text, "crate::input::");
        let is_later_wing = place.starts_with("session/") || place.starts_with("output/");
        assert!(!is_later_wing || !(inputs.contains("kafka") || inputs.contains("collector")), "{place}: {inputs:?}");
    }
}

#[test]
fn sub_rooms_of_tui_use_what_their_arrows_name() {
    let tui = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/output/tui");
    let mut wrong = Vec::new();
    for file in files(&tui) {
        let place = file.strip_prefix(&tui).unwrap().with_extension("");
        let place = place.to_string_lossy().replace('\\', "/");
        let own = place.split('/').next().unwrap();
        if own == "mod" || own == "tests" {
            continue;
        }
        let arrows = TUI_ARROWS.iter().find(|(room, _)| *room == own);
        let (_, allowed) = arrows.unwrap_or_else(|| panic!("tui/{place} belongs to no sub-room"));
        // A name in upper case is an item that tui itself exports to all its sub-rooms.
        let is_room = |name: &String| name.starts_with(char::is_lowercase);
        for other in used(&fs::read_to_string(&file).unwrap(), "crate::output::tui::").into_iter().filter(is_room) {
            if other != own && !allowed.contains(&other.as_str()) {
                wrong.push(format!("tui/{place} uses {other}, which is no arrow of {own}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// An area of a poll (a file or folder of src/input/collector/poll/) may use the shared modules, but no other area.
#[test]
fn areas_of_a_poll_know_no_other_area() {
    let shared = ["calls", "group_table", "schedule", "state"];
    let poll = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/input/collector/poll");
    let mut wrong = Vec::new();
    for file in files(&poll) {
        let place = file.strip_prefix(&poll).unwrap().with_extension("");
        let place = place.to_string_lossy().replace('\\', "/");
        let own = place.split('/').next().unwrap();
        let root = if place.contains('/') { "crate::input::collector::poll::" } else { "super::" };
        for other in used(&fs::read_to_string(&file).unwrap(), root) {
            if own != "mod" && !shared.contains(&other.as_str()) {
                wrong.push(format!("collector/poll/{place} uses {other}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn unsafe_code_lives_in_one_folder() {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    for file in files(&src) {
        let text = fs::read_to_string(&file).unwrap();
        let calls_c = file.starts_with(src.join("input/kafka/librdkafka"));
        assert!(calls_c || !text.contains("unsafe_code"), "{} allows unsafe code", file.display());
    }
}

#[test]
fn pure_modules_have_no_clock_environment_randomness_or_io() {
    let sources = sources();
    for folder in PURE {
        let mut inside = sources.iter().filter(|(place, _)| place.starts_with(&format!("{folder}/"))).peekable();
        assert!(inside.peek().is_some(), "src/{folder} is gone");
        for (place, text) in inside {
            let code = without_test_modules(text);
            for word in ["Instant::now", "SystemTime::now", "std::env", "std::fs", "std::io", "std::net", "rand::"] {
                assert!(!code.contains(word), "{place} uses {word}");
            }
        }
    }
}

/// That module keeps new files private, and leaves files of another kind alone.
#[test]
fn only_output_file_creates_files() {
    let creates = |text: &str| {
        let code = without_test_modules(text);
        ["File::create", "fs::write", "fs::copy", ".create(true)", ".create_new(true)", ".truncate(true)"]
            .iter()
            .any(|call| code.contains(call))
    };
    let places: BTreeSet<String> =
        sources().into_iter().filter(|(_, text)| creates(text)).map(|(place, _)| place).collect();
    // Only tests compile `generated_docs`.
    assert_eq!(Vec::from_iter(places), ["support/generated_docs", "support/output_file"]);
}
