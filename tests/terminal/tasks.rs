//! What an on-call engineer asks, and the keys that answer it: at most five, and each of them in the help.

use std::collections::BTreeSet;

use crate::support::terminal::Terminal;

/// A question, the keys that answer it from the first screen, and what is on the screen then.
struct Task {
    question: &'static str,
    keys: &'static [&'static str],
    /// Each of these words or signs must be on the screen.
    answers: &'static [&'static str],
}

const fn task(question: &'static str, keys: &'static [&'static str], answers: &'static [&'static str]) -> Task {
    Task { question, keys, answers }
}

/// The keys as bytes, by their names in the help.
const NAMED: [(&str, &str); 4] = [("Enter", "\r"), ("Tab", "\t"), ("Esc", "\x1b"), ("Right", "\x1b[C")];

/// The tasks on the simulated cluster, where `billing` is in trouble and selected.
const TASKS: [Task; 29] = [
    task("which group is worst, and why", &[], &["VERDICT", "╭ billing: ", "payments-0"]),
    task("since when", &["Enter"], &["What changed", "input rose"]),
    task("when will the lag be gone", &[], &["DRAINS"]),
    task("what would balancing by lag change", &[], &["Load if lag-balanced", "catches up in"]),
    task("who owns a partition", &["Enter", "Tab"], &["PARTITION", "CONSUMER", "payments-0"]),
    task("which offsets does it have", &["Enter", "Tab"], &["COMMIT", "END"]),
    task("who is idle", &[], &[" idle"]),
    task("members now and then", &["Enter"], &["Load now: range", "lag-balanced"]),
    task("two more members", &["Enter", "+", "+"], &["Load with 2 more members"]),
    task("another assignor", &["Enter", "a"], &["Load with ", "Options"]),
    task("rebalances and their causes", &["e"], &["WHY", "joined"]),
    task("metadata changes", &["m"], &["[Topic hash", "A classic group has no hash"]),
    task("every figure", &["d"], &["[Details]", "Next step"]),
    task("find a group by typing", &["/", "b", "i", "l"], &["billing", "1 found"]),
    task("groups that begin with bil", &["/", "b", "i", "l", "*"], &["billing", "1 found"]),
    task("only groups in trouble", &["!"], &["only trouble"]),
    task("one topic and who reads it", &["t"], &["TOPIC", "payments"]),
    task("one host and its members", &["H"], &["HOST", "pay-rswv8"]),
    task("one broker and what it serves", &["b"], &["BROKER", "COORDINATES"]),
    task("the groups there", &["t", "Enter"], &["filter: topic="]),
    task("what happened lately", &["E"], &[" events ", "WHAT"]),
    task("what is missing, and which ACL helps", &["3"], &["needs DESCRIBE"]),
    task("sort by lag", &["s", "l"], &["LAG▼"]),
    task("more columns", &["."], &["GROUP"]),
    task("freeze the screen", &["p"], &["PAUSED"]),
    task("what it looked like before", &["["], &["PAST ", "Esc now"]),
    task("when something last happened", &["{"], &["PAST ", "▼"]),
    task("copy the plan", &["y"], &["sent the plan"]),
    task("another theme", &["T"], &["theme "]),
];

#[test]
fn every_question_has_a_short_answer() {
    let mut terminal = Terminal::start(&["demo"], (140, 40), &[("TZ", "UTC")]);
    terminal.shows("billing");
    // Select the group that the questions are about.
    terminal.press("/billing\r");
    terminal.shows("1 shown");
    terminal.press("\x1b");
    terminal.shows("╭ billing: ");
    terminal.press("??");
    let mut help = terminal.shows("All keys, filters and signs");
    let position = |page: &str| page.lines().find(|line| line.contains("more below")).map(str::to_owned);
    let mut before = position(&help);
    while before.is_some() {
        terminal.press("\x1b[6~");
        let page = terminal.wait("the next page", |page| position(page) != before);
        before = position(&page);
        help.extend(["\n", &page]);
    }
    terminal.press("\x1b");
    let listed: BTreeSet<&str> = help.split_whitespace().collect();
    for Task { question, keys, answers } in TASKS {
        assert!(keys.len() <= 5, "{question}");
        let typed = keys.iter().position(|key| *key == "/").unwrap_or(keys.len());
        for key in keys[..typed].iter().chain(keys.get(typed)) {
            assert!(listed.contains(key), "{question}: {key} is not in the help");
        }
        for key in keys {
            let bytes = NAMED.iter().find(|(name, _)| name == key).map_or(*key, |(_, bytes)| bytes);
            terminal.press(bytes);
        }
        let text = terminal.wait(question, |text| answers.iter().all(|answer| text.contains(answer)));
        assert!(text.contains("SIMULATED"), "{text}");
        // Back to the first screen, with nothing paused or filtered.
        match keys {
            ["p"] => terminal.press("p"),
            ["."] => terminal.press(","),
            _ => {}
        }
        terminal.press("\x1b");
        terminal.press("1");
        terminal.press("\x1b");
        // Esc and a bracket in a row would be the beginning of another key.
        terminal.press("1");
        terminal.wait("the first screen", |text| {
            text.contains("╭ billing: ") && text.contains("10 MIN") && !text.contains("filter:")
        });
    }
    terminal.press("q");
    assert_eq!(terminal.ended(), 0);
}
