//! Checks that the pictures of the README show the screens as they are now.

use std::fs;
use std::path::Path;

use crate::support::{lagtop as command, run};

/// The words of a picture. A changed figure or bar does not outdate it.
fn words(svg: &str) -> Vec<&str> {
    let texts = svg.split("</text>").filter_map(|line| line.rsplit_once('>'));
    texts.flat_map(|(_, text)| words_of(text)).collect()
}

/// Shorter words are mostly the units of figures.
fn words_of(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphabetic()).filter(|word| word.len() > 2 || *word == "Do")
}

const SKEW: &str = "Why Uneven load: pay gets more than it can read. Others have room";
const MOVE: &str = "Do Move partitions with the lag-balanced plan";
const SLOW_POLL: [&str; 2] = ["Why fraud and more probably took up to between polls", "Do Raise max.poll.interval.ms"];

/// How the Why and Do lines of a picture begin, without their figures. Drawing the pictures again does not change these.
fn answers(picture: &str) -> Vec<&'static str> {
    match picture {
        "groups-dark" | "groups-light" => vec![SKEW, MOVE],
        "showcase-dark" | "showcase-light" => {
            vec!["Why Uneven load: invoicing gets more than it can read. Others have room", MOVE]
        }
        "tutorial/worst" | "tutorial/plan" => vec![
            "Why Uneven load: billing gets more than it can read. Others have room",
            "Do Switch to the roundrobin assignor",
        ],
        "tutorial/idle" => {
            vec!["Why members idle: the assignor gave it nothing", "Do Switch to the roundrobin assignor"]
        }
        "tutorial/storm" => SLOW_POLL.into(),
        "tutorial/hash" => vec!["Do Nothing"],
        "tutorial/cure" => vec!["Why Input rose", "Do Wait: the backlog drains in"],
        "tour" => [
            [SKEW, MOVE],
            ["Why Input rose", "Do Add partitions and members"],
            SLOW_POLL,
            ["Why Input rose from", "Do Raise retention.bytes"],
            ["Why A transaction has been open", "Do Find the producer that blocks ledger"],
            ["Why Cannot describe topic salaries", "Do Needs DESCRIBE on topic salaries"],
        ]
        .concat(),
        _ => Vec::new(),
    }
}

#[test]
#[ignore = "long: draws every picture"]
fn the_pictures_are_up_to_date_and_have_the_right_why_and_do() {
    let checkout = Path::new(env!("CARGO_MANIFEST_DIR"));
    let assets = checkout.join("assets");
    let script = fs::read_to_string(assets.join("make")).expect("assets/make");
    let drawn: Vec<&str> = script.lines().filter_map(|line| line.strip_prefix("draw ")).collect();
    assert!(drawn.len() >= 5, "{script}");
    for line in drawn {
        let mut args = line.split_whitespace();
        let name = args.next().expect("a name");
        let args: Vec<&str> = ["snapshot", "--format", "svg"].into_iter().chain(args).collect();
        let picture = fs::read_to_string(assets.join(format!("{name}.svg"))).expect("a picture");
        let now = run(command(&args).env("TZ", "UTC").current_dir(checkout)).out;
        assert!(!answers(name).is_empty(), "add the Why and Do of {name} to this test");
        for shown in [&now, &picture].map(|svg| words(svg).join(" ")) {
            for answer in answers(name) {
                assert!(
                    shown.contains(&words_of(answer).collect::<Vec<_>>().join(" ")),
                    "{name} lacks {answer:?}: {shown}"
                );
            }
        }
        // The demo has the time of day in its sentences. The test of the tutorial covers those screens.
        if !line.contains("--demo") {
            assert_eq!(
                words(&picture),
                words(&now),
                "assets/{name}.svg is out of date: run assets/make and look at it"
            );
        }
    }
}

#[test]
fn the_first_picture_shows_the_three_highlights() {
    let shown = words(include_str!("../../assets/groups-dark.svg"));
    for word in ["idle", "rebalances", "hash", "Why", "balanced", "MOVES"] {
        assert!(shown.contains(&word), "{word}: {shown:?}");
    }
}

#[test]
fn a_grown_topic_is_told_with_the_rebalance_that_came_before_lagtop_noticed_it() {
    let line = "snapshot assets/incident.lagtop --format svg --at -10s --screen group:billing --size 120x40";
    let shown = words(&run(command(&[]).args(line.split(' ')).current_dir(env!("CARGO_MANIFEST_DIR"))).out).join(" ");
    assert!(shown.contains("Uneven load") && shown.contains("Do Move partition with the lag balanced plan"), "{shown}");
    assert!(shown.contains("payments grew from partitions") && shown.contains("which rebalanced"), "{shown}");
}
