//! `lagtop report`: an incident on one page, from a recording.

use std::fs::File;

use crate::support::{lagtop as command, record_demo, recordings, run};

/// What the report of the simulated cluster's first ten minutes says.
#[track_caller]
fn report(file: &str, args: &[&str]) -> String {
    let ran = run(command(&["report", file, "--utc"]).args(args));
    assert_eq!((ran.code, ran.err.as_str()), (Some(0), ""), "{ran:?}");
    ran.out
}

#[test]
#[ignore = "long: replays whole recordings"]
fn an_incident_is_one_page() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("night.lagtop");
    let file = path.display().to_string();
    record_demo(&file, &[]);
    let page = report(&file, &[]);
    for part in ["<h1>Consumer groups of demo</h1>", "billing", "Load if lag-balanced", "Assignments of", "<svg"] {
        assert!(page.contains(part), "{part}: {page}");
    }
    let storm = report(&file, &["--group", "fraud-check"]);
    assert!(storm.contains("would have moved"), "{storm}");
    // It runs nothing and loads nothing.
    for part in ["<script", "://", "src=", "@import", "url("] {
        assert!(!page.contains(part), "{part}: {page}");
    }
    let text = report(&file, &["--group", "audit", "--format", "markdown"]);
    assert!(text.contains("## audit\n\n- **Impact:** No trouble") && !text.contains("billing"), "{text}");
    let last = report(&file, &["--last", "10m", "--format", "markdown"]);
    assert!(last.contains("· 10m ·"), "{last}");
    // From a pipe, it is the same.
    let piped = run(command(&["report", "-", "--utc"]).stdin(File::open(&path).expect("a recording")));
    assert!(piped.out == page, "{piped:?}");
    for (args, code, named) in [
        (&["--group", "nobody"][..], 1, "none of the 16 groups in the recording matches"),
        (&["--from", "2100-01-02T00:00", "--to", "2100-01-01T00:00"], 2, "--from is later than --to"),
        (&["--from", "2100-01-01T00:00"], 1, "nothing was recorded"),
        (&["--to", "2000-01-01T00:00"], 1, "nothing was recorded"),
        (&["--from", "soon"], 2, "write 03:12"),
    ] {
        let ran = run(command(&["report", &file]).args(args));
        assert!(ran.code == Some(code) && ran.err.contains(named), "{ran:?}");
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_cluster_tells_what_happened_lately() {
    let live =
        |args: &[&str]| run(command(&["report", "--demo", "--observe", "0s", "--format", "markdown"]).args(args));
    let hour = live(&[]);
    assert!(
        hour.code == Some(0) && hour.out.contains("· 1h ·") && hour.out.contains("**Impact:** LAGGING for"),
        "{hour:?}"
    );
    let short = live(&["--last", "5m", "--group", "audit"]);
    assert!(short.out.contains("· 5m ·") && short.out.contains("**Impact:** No trouble"), "{short:?}");
    let unknown = live(&["--group", "nobody"]);
    assert!(unknown.code == Some(1) && unknown.err.contains("no group of the cluster matches"), "{unknown:?}");
    let nobody = run(&mut command(&["report", "-b", "127.0.0.1:1", "--timeout", "1s"]));
    assert!(nobody.code == Some(1) && nobody.out.is_empty() && nobody.err.contains("could not be read"), "{nobody:?}");
    let nothing = run(&mut command(&["report"]));
    assert!(nothing.code == Some(2) && nothing.err.contains("no cluster given"), "{nothing:?}");
}

#[test]
fn it_begins_with_cause_impact_and_remedy_and_draws_rates_under_the_lag() {
    let page = report(&recordings::path("pill-exit"), &[]);
    let mut rest = page.as_str();
    for part in [
        "<th>CAUSE",
        "did not get past offset 150",
        "Cause:",
        "offset 150 of tick-1",
        "Impact:",
        "STALLED for",
        "Remedy:",
        "Search the",
        "Lag of pill-exit",
        "Input and output of",
        "curve input\" d=\"M",
        "h.5",
    ] {
        assert!(rest.contains(part), "{part}: {rest}");
        rest = rest.split_once(part).map_or("", |(_, after)| after);
    }
}

#[test]
fn the_cause_is_not_taken_from_the_peak_after_the_fix() {
    // The slow member was stopped, and the lag peaked six seconds later on a healthy one.
    let text = report(&recordings::path("slow-drop"), &["--format", "markdown"]);
    assert!(
        text.contains("**Cause:** Probably a slow member: c1 read 4/s")
            && text.contains("**Remedy:** Check or replace c1"),
        "{text}"
    );
}

#[test]
fn an_incident_that_has_ended_still_lists_what_changed() {
    let text = report(&recordings::path("slow-drop"), &["--format", "markdown"]);
    assert!(
        text.contains("Over at") && text.lines().any(|it| it.contains("**Changed:**") && it.contains("members")),
        "{text}"
    );
}

#[test]
#[ignore = "long: replays whole recordings"]
fn many_groups_in_trouble_take_at_most_3000_words() {
    let night = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/many-groups/night.lagtop");
    let text = run(&mut command(&["report", night, "--utc", "--format", "markdown"])).out;
    assert!((1500..=3000).contains(&text.split_whitespace().count()), "{text}");
    assert!(text.contains("Not listed: ") && text.contains("more groups. For any of them, add --group"), "{text}");
    assert_eq!(text.matches("stopped at offset 50 of evil-0\n").count(), 1, "{text}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_table_says_what_ended_an_incident_and_what_it_lost() {
    for (recording, row) in [("skipped-loss", "| 23.4k | still open |"), ("reset-forward", "| 27.7k |")] {
        let file = recordings::path(recording);
        let text = run(&mut command(&["report", &file, "--format", "markdown"])).out;
        assert!(
            text.lines().skip_while(|line| !line.starts_with("| ---")).nth(1).is_some_and(|it| it.contains(row)),
            "{text}"
        );
    }
}

#[test]
fn a_section_has_the_recommended_assignment_beside_the_current_one() {
    let ran = run(&mut command(&["report", "--demo", "--scenario=skew@end", "--observe=0s", "-g", "billing"]));
    assert!(ran.out.contains("BY LAG THEN"), "{ran:?}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn an_incident_ends_with_the_change_that_helped_or_with_its_group() {
    let night = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/many-groups/night.lagtop");
    let text = run(&mut command(&["report", night, "-g", "deleteme", "--format", "markdown"])).out;
    assert!(text.contains("| group deleted or expired |"), "{text}");
    for (name, ending) in [("slow-drop", "members |"), ("pill-exit", "| 0 | still open |")] {
        let text = report(&recordings::path(name), &["--format", "markdown"]);
        assert!(text.lines().any(|row| row.starts_with(&format!("| {name} |")) && row.ends_with(ending)), "{text}");
    }
}

#[test]
fn the_page_goes_to_the_file_that_is_named() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("night.html");
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/offsets/skipped-loss.lagtop");
    let ran = run(command(&["report", recording, "-o"]).arg(&file));
    assert!(ran.code == Some(0) && ran.out.is_empty(), "{ran:?}");
    assert!(std::fs::read_to_string(file).unwrap().contains("metrics-writer"));
}

#[test]
fn the_review_of_the_showcase_has_the_cure_and_the_whole_time_of_catching_up() {
    let showcase = concat!(env!("CARGO_MANIFEST_DIR"), "/assets/showcase.lagtop");
    let review = run(&mut command(&["report", showcase, "--format", "markdown"])).out;
    for expected in ["Uneven load: billing-1", "CATCHING UP for 2m", "assignor roundrobin, deployment"] {
        assert!(review.contains(expected), "{expected}: {review}");
    }
}

/// Release 0.7.0 started again for `:watch`, and continued the recording without announcing the new selection.
#[test]
#[ignore = "long: replays whole recordings"]
fn a_group_that_left_the_selection_has_an_open_incident_and_is_not_deleted() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/restarted-selection.lagtop");
    let review = run(&mut command(&["report", file, "--utc", "--to", "08:11:12", "--format", "markdown"])).out;
    for id in ["tickets", "ledger"] {
        let row = review.lines().find(|row| row.starts_with(&format!("| {id} |"))).unwrap();
        assert!(row.ends_with("| still open, no longer watched |"), "{review}");
        assert!(review.contains(&format!("{id} was no longer watched after 08:11:00.")), "{review}");
    }
    assert!(!review.contains("Over at"), "{review}");
    let events = run(&mut command(&["events", file, "--utc"])).out;
    assert!(events.contains("08:11:02 UTC  ledger  unwatched  no longer watched"), "{events}");
    assert!(!events.lines().any(|line| line.contains(" 08:11:02 ") && line.contains("deleted")), "{events}");
}

#[test]
fn an_announced_selection_is_an_event_and_no_problem() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/reselected-1.lagtop");
    let review = report(file, &["--group", "ledger", "--format", "markdown"]);
    assert!(review.contains("| still open, no longer watched |") && !review.contains("cluster: no"), "{review}");
    assert_eq!(review.matches("- ledger was not watched from").count(), 2, "{review}");
    let events = run(&mut command(&["events", file, "--format", "json"])).out;
    let count = |name: &str| events.matches(&format!(r#""event":"{name}""#)).count();
    assert_eq!([count("unwatched"), count("deleted")], [6, 0], "{events}");
}
