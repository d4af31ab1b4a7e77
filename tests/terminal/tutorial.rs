//! Follows docs/tutorial.md: runs its commands, presses its keys, and waits for what it says that the reader sees.
#![allow(clippy::unwrap_used)]

use crate::support::terminal::Terminal;
use crate::support::{lagtop, run};

#[test]
fn the_keys_of_the_tutorial_show_what_it_says() {
    let (folder, mut terminal, mut steps) = (tempfile::tempdir().unwrap(), None, 0);
    for line in include_str!("../../docs/tutorial.md").lines() {
        if let Some(command) = line.strip_prefix("lagtop ") {
            let absolute = |word: &str| word.replace("assets/", concat!(env!("CARGO_MANIFEST_DIR"), "/assets/"));
            let words: Vec<String> = command.split(' ').map(absolute).collect();
            let words: Vec<&str> = words.iter().map(String::as_str).collect();
            if words[0] == "report" {
                assert_eq!(run(lagtop(&words).current_dir(&folder)).code, Some(0));
            } else {
                terminal.insert(Terminal::start(&words, (100, 30), &[])).shows("billing");
            }
        } else if let [keys, seen] = line.trim_matches('|').split('|').collect::<Vec<_>>()[..]
            && seen.contains('"')
        {
            let terminal = terminal.as_mut().unwrap();
            terminal.press(&keys.split('`').skip(1).step_by(2).collect::<String>().replace("Enter", "\r"));
            for words in seen.split('"').skip(1).step_by(2) {
                terminal.shows(words);
            }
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
