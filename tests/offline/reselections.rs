//! A change of the selection moves no time: neither that of an outage, nor that of what happened unwatched.

use crate::support::{lagtop, recordings, run};

#[test]
#[ignore = "long: replays whole recordings"]
fn an_outage_keeps_its_beginning() {
    let events = run(lagtop(&["events", &recordings::path("watch-in-outage")]).env("TZ", "UTC")).out;
    let outage: Vec<&str> = events.lines().filter(|line| line.contains("unreachable")).collect();
    assert!(outage.len() == 2 && outage[0].contains("07:43:44") && outage[1].ends_with("for 1m02s"), "{outage:#?}");
}

#[test]
fn a_death_while_unwatched_has_a_span_and_no_time() {
    let file = recordings::path("unwatched-death");
    let review = run(lagtop(&["report", &file, "-g", "later", "--format", "markdown"]).env("TZ", "UTC")).out;
    assert!(review.contains("Between 07:40:13 and 07:42:30, it went from 1 to 0 members"), "{review}");
    assert!(review.contains("| later | ≤07:42:30 |"), "{review}");
}
