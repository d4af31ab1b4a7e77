//! Checks that the pictures of the README show the screens as they are now.

use std::fs;
use std::path::Path;

use crate::support::{lagtop as command, run};

/// The words of a picture. A changed figure or bar does not outdate it.
fn words(svg: &str) -> Vec<&str> {
    let texts = svg.split("</text>").filter_map(|line| line.rsplit_once('>'));
    let texts = texts.flat_map(|(_, text)| text.split(|c: char| !c.is_alphabetic()));
    texts.filter(|word| word.len() > 2).collect()
}

#[test]
fn the_pictures_are_up_to_date() {
    let checkout = Path::new(env!("CARGO_MANIFEST_DIR"));
    let assets = checkout.join("assets");
    let script = fs::read_to_string(assets.join("make")).expect("assets/make");
    let drawn: Vec<&str> = script.lines().filter_map(|line| line.strip_prefix("draw ")).collect();
    assert!(drawn.len() >= 5, "{script}");
    // The demo has the time of day in its sentences. The test of the tutorial covers those screens.
    for line in drawn.into_iter().filter(|line| !line.contains("--demo")) {
        let mut args = line.split_whitespace();
        let name = args.next().expect("a name");
        let args: Vec<&str> = ["snapshot", "--format", "svg"].into_iter().chain(args).collect();
        let picture = fs::read_to_string(assets.join(format!("{name}.svg"))).expect("a picture");
        let now = run(command(&args).env("TZ", "UTC").current_dir(checkout)).out;
        assert_eq!(words(&picture), words(&now), "assets/{name}.svg is out of date: run assets/make and look at it");
    }
}

#[test]
fn the_first_picture_shows_idle_members_a_storm_and_a_hash_change() {
    let shown = words(include_str!("../../assets/groups-dark.svg"));
    for word in ["idle", "storm", "hash", "Why", "balanced", "MOVES"] {
        assert!(shown.contains(&word), "{word}: {shown:?}");
    }
}

#[test]
fn a_grown_topic_is_told_with_the_rebalance_that_came_before_lagtop_noticed_it() {
    let shown = words(include_str!("../../assets/incident-dark.svg")).join(" ");
    assert!(shown.contains("payments grew from partitions") && shown.contains("which rebalanced"), "{shown}");
}
