//! Follows docs/tutorial.md: runs its commands, presses its keys, and waits for what it says that the reader sees.
//!
//! The reader types what follows "Press" or "Type" in backticks, and must then see each text that is in double quotes.
#![allow(clippy::unwrap_used)]

use regex::Regex;

use crate::support::terminal::Terminal;
use crate::support::{lagtop, run};

#[test]
fn the_keys_of_the_tutorial_show_what_it_says() {
    let (folder, mut terminal, mut steps) = (tempfile::tempdir().unwrap(), None, 0);
    let step = Regex::new(
        r#"(?m)^lagtop (?<command>(?:demo|replay|report) .*)|(?i:press|type)\s`(?<keys>[^`]+)`|"(?<seen>[^"]+)""#,
    );
    for step in step.unwrap().captures_iter(include_str!("../../docs/tutorial.md")) {
        let part = |name| step.name(name).map(|text| text.as_str().replace('\n', " "));
        if let Some(command) = part("command") {
            let absolute = |word: &str| word.replace("assets/", concat!(env!("CARGO_MANIFEST_DIR"), "/assets/"));
            let words: Vec<String> = command.split(' ').map(absolute).collect();
            let words: Vec<&str> = words.iter().map(String::as_str).collect();
            if words[0] == "report" {
                assert_eq!(run(lagtop(&words).current_dir(&folder)).code, Some(0));
            } else {
                terminal.insert(Terminal::start(&words, (100, 30), &[])).shows("billing");
            }
        } else if let Some(keys) = part("keys") {
            // The tutorial says once that Enter ends a command.
            let keys = if keys.starts_with(':') { keys + "\r" } else { keys.replace("Enter", "\r") };
            terminal.as_mut().unwrap().press(&keys);
        } else if let Some(seen) = part("seen") {
            terminal.as_mut().unwrap().shows(&seen);
            steps += 1;
        }
    }
    assert!(steps >= 10, "{steps}");
    assert!(std::fs::read_to_string(folder.path().join("review.html")).unwrap().contains("billing"));
}

#[test]
fn the_demo_shows_nothing_of_its_warm_up() {
    let terminal = Terminal::start(&["demo", "--scenario", "skew@end", "--no-captions"], (100, 30), &[]);
    let first = terminal.shows("billing");
    assert!(first.contains(" 1 critical") && first.contains("Uneven load"), "{first}");
}
