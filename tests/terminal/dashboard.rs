//! The dashboard in a pseudo-terminal, on the simulated cluster. It must start, react to keys, and restore the terminal
//! however it ends.

use rustix::process::Signal;

use crate::support::{self, terminal::Terminal};

const SMALL: (u16, u16) = (80, 24);

#[test]
fn groups_appear_keys_work_and_q_restores() {
    let mut terminal = Terminal::start(&["demo"], SMALL, &[]);
    terminal.shows("SIMULATED");
    terminal.shows("billing");
    terminal.press("/billing\r");
    terminal.wait("only billing", |text| !text.contains("checkout") && text.contains("billing"));
    terminal.press("\r");
    terminal.shows("Load if lag-balanced");
    terminal.shows("[Assignment]");
    terminal.press("\t\r");
    terminal.shows("owner now");
    terminal.press("qq\x1b");
    terminal.shows("checkout");
    terminal.press("?");
    terminal.shows("All groups");
    terminal.press("q");
    terminal.press("q");
    assert_eq!(terminal.ended(), 0);
    terminal.restored();
}

#[test]
fn the_title_has_the_counts_and_the_bell_rings_only_if_asked_for() {
    for (flag, rings) in [("--bell", true), ("--bell=false", false)] {
        let mut terminal = Terminal::start(&["demo", "-g", "billing", flag], SMALL, &[]);
        terminal.shows("1 critical");
        terminal.press("q");
        terminal.ended();
        terminal.restored();
        let written = terminal.written().replace("\x1b]11;?\x07", "");
        let (before, after) = written.split_once("\x1b[22;0t").expect("the title is saved");
        assert!(!before.contains("\x1b]0;") && after.contains("\x1b]0;SIMULATED: 1 critical"), "{written:?}");
        assert_eq!(written.contains('\x07'), rings, "{flag}");
    }
}

#[test]
fn sizes_change_and_nothing_breaks() {
    let mut terminal = Terminal::start(&["demo"], SMALL, &[]);
    terminal.shows("billing");
    for (columns, rows) in [(172, 18), (10, 11), (1, 1), (100, 5), (160, 50), (40, 10)] {
        terminal.resize(columns, rows);
        for key in ["\r", "\t", "\x1b", "?", "\x1b"] {
            terminal.press(key);
        }
    }
    terminal.shows("billing");
    terminal.resize(15, 4);
    terminal.shows("too small");
    terminal.press("q");
    assert_eq!(terminal.ended(), 0);
    terminal.restored();
}

#[test]
fn signals_restore_the_terminal() {
    for (signal, code) in [(Signal::TERM, 143), (Signal::INT, 130), (Signal::QUIT, 131), (Signal::HUP, 129)] {
        let mut terminal = Terminal::start(&["demo"], SMALL, &[]);
        terminal.shows("billing");
        terminal.signal(signal);
        assert_eq!(terminal.ended(), code);
        terminal.restored();
    }
}

#[test]
fn a_stopped_dashboard_comes_back() {
    let mut terminal = Terminal::start(&["demo"], SMALL, &[]);
    terminal.shows("billing");
    terminal.signal(Signal::TSTP);
    terminal.restored();
    terminal.signal(Signal::CONT);
    terminal.shows("billing");
    terminal.press("q");
    assert_eq!(terminal.ended(), 0);
    terminal.restored();
}

#[test]
fn a_terminal_that_goes_away_ends_the_program() {
    let mut terminal = Terminal::start(&["demo"], SMALL, &[]);
    terminal.shows("billing");
    // The next frame comes within a second. It makes the reader stop, and then the other end of the terminal is closed.
    terminal.vanish();
    terminal.ended();
}

/// Nothing reads the output, as on a stalled link, so the write blocks. A signal must still end the program.
#[test]
fn a_signal_ends_a_blocked_write() {
    let mut terminal = Terminal::start(&["demo"], SMALL, &[]);
    terminal.shows("billing");
    terminal.stall();
    // Each key redraws the whole screen. Together that is far more than the terminal buffers.
    for _ in 0..60 {
        terminal.press("\x0c");
    }
    terminal.signal(Signal::TERM);
    assert_eq!(terminal.ended(), 143);
}

#[test]
fn poor_terminals_get_ascii_or_a_word() {
    let mut plain = Terminal::start(&["demo"], SMALL, &[("LANG", "C"), ("NO_COLOR", "1")]);
    plain.shows("billing");
    plain.shows("VERDICTv");
    let written = plain.written();
    assert!(written.is_ascii());
    assert!(!written.contains("\x1b[m"), "a bare reset cancels bold and reverse");
    for colour in ["\x1b[31m", "\x1b[32m", "\x1b[38;"] {
        assert!(!written.contains(colour));
    }
    plain.press("q");
    plain.ended();
    let mut dumb = Terminal::start(&["demo"], SMALL, &[("TERM", "dumb")]);
    dumb.shows("lagtop snapshot");
    assert_eq!(dumb.ended(), 2);
    assert!(!dumb.written().contains('\x1b'));
}

#[test]
fn where_nobody_looks_it_says_so() {
    let piped = support::lagtop(&["demo"]).output().expect("lagtop runs");
    assert_eq!(piped.status.code(), Some(2));
    let said = String::from_utf8_lossy(&piped.stderr);
    assert!(piped.stdout.is_empty() && said.contains("lagtop snapshot") && !said.contains('\x1b'), "{said}");
}

#[test]
fn a_cluster_that_is_not_there_is_a_banner_and_retried() {
    let port = support::reserved_address().port();
    let mut terminal = Terminal::start(&["-b", &format!("127.0.0.1:{port}")], (100, 30), &[]);
    let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let text = terminal.wait("a banner with the cause", |text| words(text).contains("Connection refused"));
    assert!(text.contains(&port.to_string()), "{text}");
    terminal.press("q");
    assert_eq!(terminal.ended(), 1);
    terminal.shows("could not be read");
}

/// The reason must stay in the terminal, with the exit code of a wrong configuration.
#[test]
fn a_dashboard_that_cannot_start_says_why() {
    for (property, named) in [
        ("security.protocol=SASLSSL", "security.protocol"),
        ("no.such.property=1", "no.such.property"),
        ("ssl.ca.location=/no/such/ca.pem", "ssl.ca.location"),
    ] {
        let protocol = if property.starts_with("ssl.") { "security.protocol=ssl" } else { "client.id=x" };
        let mut terminal = Terminal::start(&["-b", "127.0.0.1:1", "-X", protocol, "-X", property], (100, 30), &[]);
        assert_eq!(terminal.ended(), 2, "{property}");
        terminal.shows("lagtop: ");
        terminal.shows(named);
    }
}

#[test]
fn a_password_is_asked_for_without_echo() {
    let login = ["-X", "security.protocol=sasl_plaintext", "-X", "sasl.mechanism=PLAIN", "-X", "sasl.username=me"];
    let args = ["snapshot", "-b", "127.0.0.1:1", "--timeout", "1s", "-X", "sasl.password=prompt"];
    let mut terminal = Terminal::start(&[&args[..], &login].concat(), (100, 30), &[]);
    terminal.shows("sasl.password: ");
    terminal.hides_input();
    terminal.press("hunter2\r");
    terminal.shows("Connection refused");
    assert_eq!(terminal.ended(), 1);
    assert!(!terminal.written().contains("hunter2"));
}

#[test]
fn another_profile_is_another_cluster() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("config.toml");
    let profile = |name: &str, port| format!("[profile.{name}]\nbootstrap-server = \"127.0.0.1:{port}\"\n");
    std::fs::write(&file, profile("east", 1) + &profile("west", 2)).unwrap();
    let mut terminal = Terminal::start(&["--config", file.to_str().unwrap(), "-P", "east"], (100, 30), &[]);
    assert!(terminal.shows("127.0.0.1:1").lines().next().unwrap().contains(" east "));
    terminal.press(":profile w");
    terminal.shows("start again with this profile");
    terminal.press("\r");
    terminal.wait("the other cluster", |text| text.contains("127.0.0.1:2") && !text.contains("127.0.0.1:1"));
    terminal.press("q");
    assert_eq!(terminal.ended(), 1, "no cluster was read");
}
