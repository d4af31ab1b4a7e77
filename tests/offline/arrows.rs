//! Checks the map of rooms in src/lib.rs: a room may use only the rooms that its row names.
#![allow(clippy::unwrap_used, clippy::panic)]

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// The sub-rooms of `tui` (folders or files of src/tui/), and the sub-rooms that each may use.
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

/// Files whose released types hold what later stages find, so that they may name those stages.
const HOLD_LATER_STAGES: [&str; 2] = ["view/group", "rebalances/event"];

/// A row of the table in src/lib.rs.
struct Room {
    /// The folder or file in src/.
    place: String,
    is_stage: bool,
    /// Whether the room has no clock, environment, randomness and I/O.
    pure: bool,
    /// The rooms that it may use, or `None` for all.
    may_use: Option<BTreeSet<String>>,
}

/// Reads the table in src/lib.rs.
fn rooms() -> Vec<Room> {
    let map = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("src/lib.rs")).unwrap();
    let row = |line: &str| {
        let cells: Vec<&str> = line.strip_prefix("// | `")?.trim_end_matches(" |").split(" | ").collect();
        let [room, what, may_use] = cells[..] else { panic!("not a row of three cells: {line}") };
        let may_use = match may_use {
            "all" => None,
            "nobody" => Some(BTreeSet::new()),
            rooms => Some(rooms.split(", ").map(str::to_owned).collect()),
        };
        let place = room.trim_end_matches('`').replace("::", "/");
        Some(Room { place, is_stage: what.starts_with("stage: "), pure: what.contains("(pure)"), may_use })
    };
    let mut rooms: Vec<Room> = map.lines().filter_map(row).collect();
    let mut stages_above = Vec::new();
    for room in &mut rooms {
        if let Some(may_use) = &mut room.may_use
            && may_use.remove("the stages above")
        {
            may_use.extend(stages_above.iter().cloned());
        }
        if room.is_stage {
            stages_above.push(room.place.clone());
        }
    }
    let of_code =
        map.lines().filter_map(|line| line.trim_start_matches("pub ").strip_prefix("mod ")?.strip_suffix(';'));
    for module in of_code {
        assert!(rooms.iter().any(|room| room.place == module), "{module} is not in the table of src/lib.rs");
    }
    for other in rooms.iter().filter_map(|room| room.may_use.as_ref()).flatten() {
        assert!(rooms.iter().any(|room| room.place == *other), "{other} is no room");
    }
    rooms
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
fn rooms_use_what_their_arrows_name() {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let rooms = rooms();
    let mut wrong = Vec::new();
    for file in files(&src) {
        let place = file.strip_prefix(&src).unwrap().with_extension("");
        let place = place.to_string_lossy().replace('\\', "/");
        // These files contain only tests.
        if place.ends_with("/tests") || place.contains("/tests/") || place == "lib" || place == "main" {
            continue;
        }
        let inside = |room: &str| place == room || place.starts_with(&format!("{room}/"));
        let room = rooms.iter().filter(|room| inside(&room.place)).max_by_key(|room| room.place.len());
        let Room { place: room, may_use, .. } = room.unwrap_or_else(|| panic!("{place} belongs to no room"));
        let own = room.split('/').next().unwrap();
        let Some(allowed) = may_use else { continue };
        // What has moved leaves a re-export.
        let text = fs::read_to_string(&file).unwrap().replace("pub use crate::released::", "");
        for other in used(&text, "crate::") {
            let is_held = HOLD_LATER_STAGES.contains(&place.as_str())
                && (other == "rank" || rooms.iter().any(|room| room.is_stage && room.place == other));
            if other != own && !allowed.contains(&other) && !other.is_empty() && !is_held {
                wrong.push(format!("{place} uses {other}, which is no arrow of {room}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn only_released_code_uses_the_former_paths_of_the_stages() {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    for file in files(&src).iter().filter(|file| !file.starts_with(src.join("released"))) {
        let text = fs::read_to_string(file).unwrap();
        for path in ["crate::health", "monitor::view", "monitor::plan", "monitor::metadata::view::", "monitor::what_if"]
        {
            assert!(!text.contains(path), "{} uses {path}", file.display());
        }
    }
}

#[test]
fn sub_rooms_of_tui_use_what_their_arrows_name() {
    let tui = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/tui");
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
        for other in used(&fs::read_to_string(&file).unwrap(), "crate::tui::").into_iter().filter(is_room) {
            if other != own && !allowed.contains(&other.as_str()) {
                wrong.push(format!("tui/{place} uses {other}, which is no arrow of {own}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// An area of a poll (a file or folder of src/collector/poll/) may use the shared modules, but no other area.
#[test]
fn areas_of_a_poll_know_no_other_area() {
    let shared = ["calls", "group_table", "schedule", "state"];
    let poll = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/collector/poll");
    let mut wrong = Vec::new();
    for file in files(&poll) {
        let place = file.strip_prefix(&poll).unwrap().with_extension("");
        let place = place.to_string_lossy().replace('\\', "/");
        let own = place.split('/').next().unwrap();
        let root = if place.contains('/') { "crate::collector::poll::" } else { "super::" };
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
        let calls_c = file.starts_with(src.join("kafka/librdkafka"));
        assert!(calls_c || !text.contains("unsafe_code"), "{} allows unsafe code", file.display());
    }
}

#[test]
fn pure_rooms_have_no_clock_environment_randomness_or_io() {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let pure: Vec<Room> = rooms().into_iter().filter(|room| room.pure).collect();
    assert!(pure.len() >= 6);
    for room in pure {
        let folder = src.join(room.place);
        let files = if folder.is_dir() { files(&folder) } else { vec![folder.with_extension("rs")] };
        let has_only_tests =
            |file: &Path| file.strip_prefix(&src).unwrap().iter().any(|part| part == "tests" || part == "tests.rs");
        for file in files.iter().filter(|file| !has_only_tests(file)) {
            let text = fs::read_to_string(file).unwrap();
            let code = without_test_modules(&text);
            for word in ["Instant::now", "SystemTime::now", "std::env", "std::fs", "std::io", "std::net", "rand::"] {
                assert!(!code.contains(word), "{} uses {word}", file.display());
            }
        }
    }
}
