//! Reports that are printed to a terminal.

use crate::support::terminal::Terminal;
use crate::support::{lagtop, run};

#[test]
fn the_table_fits_a_terminal_and_keeps_its_columns_in_a_pipe() {
    let mut terminal = Terminal::start(&["snapshot", "--demo"], (80, 100), &[]);
    let text = terminal.shows("problem: cannot describe topic");
    assert_eq!(terminal.ended(), 0);
    assert!(text.contains("WHY") && text.contains("(payments-") && !text.contains("ASSIGNOR"), "{text}");
    let written = terminal.written();
    assert!(written.split(['\r', '\n']).all(|line| line.chars().count() <= 80), "{written}");
    assert!(run(&mut lagtop(&["snapshot", "--demo"])).out.contains("ASSIGNOR"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn advice_leaves_the_table_on_a_small_terminal() {
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/many-groups/real-names.lagtop");
    let mut terminal = Terminal::start(&["snapshot", recording], (80, 24), &[]);
    let text = terminal.shows("For all advice in full");
    assert!(terminal.ended() == 0 && text.contains("STALLED      prod.payments.ledger-reconciler"), "{text}");
}

#[test]
fn a_slow_command_shows_progress_and_erases_it() {
    // It accepts connections and never answers.
    let silent = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = silent.local_addr().expect("an address").to_string();
    let commands = [&["snapshot"][..], &["plan"], &["hash"], &["report", "--format", "markdown"]];
    let commands = commands.map(|name| [name, &["-b", &address, "-g", "g", "--timeout", "5s"]].concat());
    let terminals = commands.each_ref().map(|args| Terminal::start(args, (200, 24), &[]));
    let piped = run(&mut lagtop(&commands[0]));
    assert!(piped.err.contains("could not be read") && !piped.err.contains('\x1b'), "{piped:?}");
    for mut terminal in terminals {
        let text = terminal.shows("could not be read");
        assert_eq!(terminal.ended(), 1);
        let progress = "lagtop: connecting (";
        assert!(terminal.written().contains(progress) && !text.contains(progress), "{:?}", terminal.written());
    }
}

#[test]
fn a_page_of_html_does_not_flood_a_terminal() {
    let mut terminal = Terminal::start(&["report", "--demo"], (200, 24), &[]);
    let text = terminal.shows("add -o report.html");
    assert!(terminal.ended() == 2 && !text.contains("<html"), "{text}");
}
