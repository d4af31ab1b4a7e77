//! Going back in time with the keys, live and in a recording.

use crate::support::terminal::Terminal;

/// Presses keys and waits until the screen says all of this.
fn press(terminal: &mut Terminal, keys: &str, shows: &[&str]) {
    terminal.press(keys);
    terminal.wait(keys, |text| shows.iter().all(|words| text.contains(words)));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_keys_of_time() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("r").display().to_string();
    let mut terminal = Terminal::start(&["demo", "-i", "500ms"], (120, 40), &[("TZ", "UTC")]);
    // The demo begins with an hour of history. Captions come after it.
    terminal.shows("any key: look around");
    press(&mut terminal, "[", &["PAST ", "Esc now", "SIMULATED"]);
    terminal.press(":at -5m\r");
    // The older the history, the further apart are its polls.
    let minutes = ["(−5m", "(−6m", "(−7m"];
    terminal.wait("a view of five minutes ago", |text| minutes.iter().any(|ago| text.contains(ago)));
    press(&mut terminal, "{", &["PAST "]);
    press(&mut terminal, "p", &[" x1"]);
    press(&mut terminal, ">", &[" x2"]);
    // Every screen works there.
    press(&mut terminal, "/billing\r", &["1 shown"]);
    for (keys, shows) in
        [("\r", "now: range"), ("+", "1 more member"), ("e", "WHY"), ("m", "[Topic hash"), ("3", "needs")]
    {
        press(&mut terminal, keys, &[shows, "PAST "]);
    }
    terminal.press("\x1b");
    terminal.wait("the live screen", |text| !text.contains("PAST ") && text.contains("every 500ms"));
    // The recording begins with all that was kept.
    press(&mut terminal, &format!(":record {file}\r"), &["REC ", " kB"]);
    press(&mut terminal, "R", &["the recording has ended"]);
    terminal.press("\x03");
    assert_eq!(terminal.ended(), 0);

    let mut terminal = Terminal::start(&["replay", &file, "--from", "start"], (120, 40), &[("TZ", "UTC")]);
    terminal.shows("p pause");
    press(&mut terminal, "p", &["p play"]);
    assert!(!terminal.text().contains("has no end"), "{}", terminal.text());
    press(&mut terminal, ":at +55m\r", &["LAGGING"]);
    press(&mut terminal, ":speed 64\r", &["p play"]);
    press(&mut terminal, "p", &["the end"]);
    press(&mut terminal, "]", &["the recording ends here"]);
    terminal.press("q");
    assert_eq!(terminal.ended(), 0);
}
