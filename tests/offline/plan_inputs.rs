//! `lagtop plan` without a cluster: from a paste, a saved plan or a recording.
#![allow(clippy::unwrap_used)]

use serde_json::json;

use crate::demo::words;
use crate::support::{Ran, assert_matches_schema, lagtop, run};

const DESCRIBE: &str = include_str!("../data/describe.txt");

fn plan(text: &str, args: &[&str]) -> Ran {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, text).unwrap();
    run(lagtop(&["plan", "--format", "json", "--input"]).arg(file.path()).args(args))
}

#[test]
fn a_paste_reads_the_same_however_it_was_copied() {
    let clean = plan(DESCRIBE, &[]).json();
    assert_eq!(clean["input"]["topics"][0]["lag"], json!([138, 143, 129]));
    assert_eq!(clean["input"]["members"][1]["owned"], json!({"zebraorders": [0, 1]}));
    let squeezed: Vec<_> = DESCRIBE.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
    for text in [
        format!(
            "[2026-01-01 00:00:00,000] WARN unknown config\nWarning: group 'x' is rebalancing.\n{DESCRIBE}$ exit\n"
        ),
        format!("\u{feff}{}", DESCRIBE.trim().replace('\n', "\r\n")),
        format!("```{}```", DESCRIBE.replace('\n', "\n> ")),
        format!("{{noformat}}{DESCRIBE}{{noformat}}"),
        squeezed.join("\n"),
    ] {
        assert_eq!(plan(&text, &[]).json(), clean, "{text}");
    }
    let blanks = plan(&DESCRIBE.replace("zebrabilling", "zebra illing"), &[]).json();
    assert_eq!(
        (&blanks["input"]["group"], &blanks["input"]["topics"]),
        (&json!("zebra illing"), &clean["input"]["topics"])
    );
}

#[test]
fn a_paste_that_is_ambiguous_or_cut_is_refused() {
    let two = format!("{DESCRIBE}{}", DESCRIBE.replace("zebrabilling", "zebrainvoice"));
    assert_eq!(plan(&two, &["-g", "*invoice"]).json()["input"]["group"], "zebrainvoice");
    for (text, named) in [
        (two, "name one with --group: zebrabilling, zebrainvoice"),
        (DESCRIBE.replace("143             ", "143\n"), "line 4 does not fit"),
        (DESCRIBE.replace("143 ", "1e3 "), "line 4: LAG is \"1e3\""),
        (DESCRIBE.replace(" 2         ", " 4000000000"), "more than 1000000 partitions"),
        ("hello".to_owned(), "kafka-consumer-groups.sh --describe"),
    ] {
        let ran = plan(&text, &[]);
        assert!(ran.code == Some(2) && ran.err.contains(named), "{ran:?}");
    }
}

#[test]
fn a_misspelt_key_gets_a_warning() {
    let saved = plan(DESCRIBE, &[]);
    assert_eq!(plan(&saved.out, &[]).err, "");
    for text in [saved.out.clone(), saved.json()["input"].to_string()] {
        let ran = plan(&text.replace("\"owned\"", "\"onwed\""), &[]);
        assert!(ran.code == Some(0) && ran.err.contains("members.0.onwed"), "{ran:?}");
    }
}

#[test]
fn a_plan_of_a_recording_has_the_lags_of_that_moment() {
    let at = [concat!(env!("CARGO_MANIFEST_DIR"), "/assets/incident.lagtop"), "--at", "19:06:40Z", "--format", "json"];
    let snapshot = run(lagtop(&["snapshot"]).args(at)).json();
    let with_members = snapshot["groups"].as_array().unwrap().iter().filter(|group| group["members"][0].is_object());
    let group = with_members.max_by_key(|group| group["lag"].as_u64()).unwrap();
    let plan = run(lagtop(&["plan", "-g", group["group"].as_str().unwrap()]).args(at)).json();
    let lags = plan["input"]["topics"].as_array().unwrap().iter().flat_map(|topic| topic["lag"].as_array().unwrap());
    assert_eq!(group["lag"], lags.map(|lag| lag.as_u64().unwrap()).sum::<u64>());
    assert_eq!(plan["input"]["taken_at"], snapshot["taken_at"]);
}

#[test]
fn flags_supply_the_name_and_the_members_that_a_paste_lacks() {
    let bare = "TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG\nt 0 0 9 9\nt 1 0 5 5\nt 2 0 4 4\n";
    let ran = plan(bare, &[]);
    assert!(ran.code == Some(2) && ran.err.contains("--members +N"), "{ran:?}");
    let planned = plan(bare, &["-g", "pay", "--members", "+2"]).json();
    assert_eq!((&planned["group"], planned["plan"]["members"].as_array().unwrap().len()), (&json!("pay"), 2));
    assert_eq!(planned["plan"]["largest_lag"], 9);
}

#[test]
fn a_plan_names_its_price() {
    // The hot partition needs a member to itself, so the other gets three of four: 3 × 45/s under even traffic.
    let member =
        |id, owned| json!({"member": id, "rack": id, "subscription": ["t"], "owned": {"t": owned}, "capacity": 100});
    let topic = json!({"topic": "t", "lag": [900, 300, 0, 0], "written": [90, 30, 30, 30], "racks": [["a"], ["a"], ["b"], ["b"]]});
    let members = [member("a", [0, 1]), member("b", [2, 3])];
    let input = json!({"schema": 1, "group": "g", "type": "classic", "assignor": "range", "members": members, "topics": [topic]});
    let notes = plan(&input.to_string(), &[]).json()["plan"]["notes"].to_string();
    assert!(notes.contains("puts b at 135%") && notes.contains("1 partition out of the reader's rack"), "{notes}");
}

#[test]
fn a_paste_gets_the_list_of_options_or_says_what_it_lacks() {
    let text = |name: &str, args: &[&str]| {
        let path = format!("{}/tests/data/pastes/{name}.txt", env!("CARGO_MANIFEST_DIR"));
        let ran = run(lagtop(&["plan", "--input", &path]).args(args));
        ran.out + &ran.err
    };
    for (said, expected) in [
        (text("plain", &[]), "roundrobin assignor (recommended)  largest member lag 910"),
        (text("no-commit", &[]), "Drains now: unknown"),
        (text("no-commit", &[]), "up to 2710 records have no commit"),
        (text("no-commit", &["--assume-reset=latest"]), "Drains now: 0s"),
        (text("members-verbose", &[]), "--describe --group NAME"),
    ] {
        assert!(said.contains(expected), "{said}");
    }
}

fn plan_of_paste(name: &str) -> String {
    let ran =
        run(&mut lagtop(&["plan", "--input", &format!("{}/tests/data/pastes/{name}", env!("CARGO_MANIFEST_DIR"))]));
    assert_eq!(ran.code, Some(0), "{ran:?}");
    ran.out
}

#[test]
fn a_single_member_is_offered_more_members_and_no_assignor() {
    let plan = plan_of_paste("one-member.txt");
    assert!(plan.contains("--members +N") && !plan.contains("roundrobin assignor"), "{plan}");
    assert!(!plan_of_paste("plain.txt").contains("single member"));
}

#[test]
fn a_markdown_table_needs_no_outer_bars() {
    let plan = plan_of_paste("markdown.txt");
    assert!(plan.contains("sorter-2-bbbb -> sorter-1-aaaa") && plan.contains("1600"), "{plan}");
}

#[test]
fn the_partitions_that_an_excerpt_leaves_out_take_one_line() {
    let plan = plan_of_paste("excerpt.txt");
    assert!(plan.contains("375 partitions have neither") && !plan.contains("unassigned ->"), "{plan}");
}

#[test]
fn a_paste_without_an_assignor_keeps_the_defaults_for_the_rolling_restart() {
    let text = plan_of_paste("plain.txt");
    assert!(text.contains("set partition.assignment.strategy=roundrobin,range (This assumes"), "{text}");
    let json = plan(include_str!("../data/pastes/plain.txt"), &["--assignor", "roundrobin"]).json();
    assert_eq!(json["options"][0]["value"], "roundrobin,range");
    assert_eq!(json["way"]["value"], "roundrobin,range");
}

#[test]
fn an_unknown_lag_is_never_shown_as_zero() {
    // The brokers gave no log end for partitions 1 and 2, which are one of a member's two and all of the other's.
    let paste = DESCRIBE
        .replace("152             143", "-               -  ")
        .replace("152             129", "-               -  ");
    let saved = plan(&paste, &[]);
    let json = saved.json();
    assert_matches_schema("plan_output", std::slice::from_ref(&json));
    assert_eq!(plan(&saved.out, &[]).json(), json);
    for assignment in [&json["current"], &json["plan"]] {
        let members = assignment["members"].as_array().unwrap().iter();
        let lags: Vec<_> = members.map(|member| json!([member["lag"], member["at_least"]])).collect();
        assert_eq!(lags, [json!([null, true]), json!([138, true])]);
        assert_eq!(assignment["members"][0]["drains"]["reason"], "not_known");
        assert!(assignment["at_least"] == true && assignment["largest_over_mean"].is_null(), "{assignment}");
    }
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, &paste).unwrap();
    for (format, bound) in [("table", ">=138"), ("markdown", "≥138")] {
        let text = run(lagtop(&["plan", "--stats", "--format", format, "--input"]).arg(file.path())).out;
        let row = |name: &str| text.lines().find(|line| line.contains(name) && line.contains(['>', '→'])).unwrap();
        assert_eq!(row("zebraclient2").matches('?').count(), 2, "{text}");
        assert_eq!(row("zebrainst").matches(bound).count(), 2, "{text}");
        assert!(text.contains("largest member lag at least 138") && !text.contains(" 0s"), "{text}");
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_partition_without_a_leader_makes_the_lag_of_its_member_a_bound() {
    let output = |command, flags: &[&str]| {
        let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/cluster-faults.lagtop");
        run(lagtop(&[command, recording, "--at", "05:06:04Z", "-g", "logs-b"]).args(flags))
    };
    let plan = output("plan", &["--format", "json"]).json();
    assert_eq!(plan["input"]["topics"][0]["unknown_lag"], json!([2]));
    let snapshot = output("snapshot", &["--format", "json"]).json();
    for assignment in [&plan["current"], &plan["plan"], &snapshot["groups"][0]["plan"]] {
        let member = &assignment["members"][0];
        assert_eq!([&member["lag"], &member["at_least"]], [&json!(20), &json!(true)]);
    }
    let screen =
        words(&output("snapshot", &["--format", "svg", "--size", "160x120", "--screen", "details:logs-b"]).out);
    assert!(screen.contains("largest member lag ≥20 → ≥20") && screen.contains("the mean unknown"), "{screen}");
}
