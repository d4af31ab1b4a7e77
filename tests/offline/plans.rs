//! What `lagtop plan` recommends and prints for groups with known rates.
#![allow(clippy::unwrap_used)]

use std::fs::File;

use lagtop::internal::diagnosis::{Monitor, Preferences};
use lagtop::internal::model::Zone;
use lagtop::internal::recording::Stream;
use lagtop::internal::report::advice_text;
use lagtop::internal::tui::picture::{self, Shot};
use lagtop::internal::tui::{Charset, Look, Theme};
use serde_json::{Value, json};

use crate::support::{Ran, group, lagtop, run};

const NEVER_DRAINS: &str = include_str!("../data/plans/never-drains.json");
/// Four Java members of 10 records a second on range, and 25 a second with Zipf keys.
const ZIPF: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/assignment/pzipf.lagtop");

fn plan(input: &str, args: &[&str]) -> Ran {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, input).unwrap();
    run(lagtop(&["plan", "--input"]).arg(file.path()).args(args))
}

#[test]
fn the_moves_that_matter_come_first_and_statistics_on_request() {
    let text = plan(NEVER_DRAINS, &[]).out;
    assert!(text.contains("With lag-balanced: about 4m, 2 moves"), "{text}");
    let first = text.lines().skip_while(|line| !line.starts_with("Moves")).nth(1).unwrap();
    assert!(first.contains("(backlog 6500"), "{text}");
    assert!(!text.contains("max / mean") && plan(NEVER_DRAINS, &["--stats"]).out.contains("max / mean"));
}

#[test]
fn the_settings_name_each_set_and_keep_the_old_assignor_for_the_restart() {
    let text =
        plan(&NEVER_DRAINS.replace("\"member\": \"c\"", "\"member\": \"c\\né\""), &["--format", "properties"]).out;
    let settings: Vec<&str> = text.lines().filter(|line| !line.starts_with('#')).collect();
    let classes = "lagtop.assignor.PlannedAssignor,org.apache.kafka.clients.consumer.RangeAssignor";
    assert_eq!(settings[0], format!("partition.assignment.strategy={classes}"));
    assert_eq!(
        settings[5..],
        ["lagtop.plan.3.member=c\\u000a\\u00e9", "lagtop.plan.3.partitions=payments-0,payments-5"]
    );
    assert_eq!(settings.len(), 7, "{text}");
}

#[test]
fn a_group_that_cannot_follow_a_plan_is_told_what_it_can_do() {
    let mut input: Value = serde_json::from_str(NEVER_DRAINS).unwrap();
    for (number, member) in input["members"].as_array_mut().unwrap().iter_mut().enumerate() {
        member["member"] = json!(format!("rdkafka-7a90c4d1-2b6e-4f38-8c15-00000000000{number}"));
    }
    let ran = plan(&input.to_string(), &["--format", "properties"]);
    assert!(ran.code == Some(2) && ran.err.contains("uses librdkafka. The best that it can do: "), "{ran:?}");
}

#[test]
fn a_kip_848_group_gets_the_downgrade_only_as_comments() {
    let mut input: Value = serde_json::from_str(&NEVER_DRAINS.replace("classic", "consumer")).unwrap();
    let ran = plan(&input.to_string(), &["--format", "properties"]);
    assert!(ran.code == Some(0) && ran.err.contains("group.protocol=classic, which lagtop does not recommend"));
    assert_eq!(plan(&input.to_string(), &[]).err, "");
    let printed = ran.out;
    assert!(printed.starts_with("# The best option for billing: 6 members"), "{printed}");
    assert!(printed.contains("\n#group.protocol=classic") && printed.contains("\n#lagtop.plan.1."), "{printed}");
    assert!(printed.lines().all(|line| line.is_empty() || line.starts_with('#')), "{printed}");
    // Range separates the two partitions of the first member.
    input["assignor"] = json!("uniform");
    input["topics"] = json!([{"topic": "t", "lag": [900, 0, 900, 0], "written": [7, 1, 7, 1]}]);
    let member = |id, owned| json!({"member": id, "subscription": ["t"], "owned": {"t": owned}, "capacity": 10});
    input["members"] = json!([member("a", [0, 2]), member("b", [1, 3])]);
    let ran = plan(&input.to_string(), &["--format", "properties"]);
    assert_eq!(ran.err, "");
    let printed = ran.out;
    let settings: Vec<&str> = printed.lines().filter(|line| !line.starts_with('#') && !line.is_empty()).collect();
    assert_eq!(settings, ["group.remote.assignor=range"]);
    assert!(printed.contains("\n#group.protocol=classic"), "{printed}");
}

#[test]
fn on_a_real_group_the_plan_and_the_advice_hold_still() {
    let mut stream = Stream::open(File::open(ZIPF).unwrap()).unwrap();
    let mut monitor = Monitor::new(Preferences::default()).with_packed_groups();
    let (mut polls, mut plans, mut remedies) = (0, Vec::new(), Vec::new());
    while let Some(frame) = stream.next_frame().unwrap() {
        let is_shown = frame.is_shown();
        monitor.fold(frame);
        let view = monitor.view().unpacked();
        // From 05:24:00 to 05:32:20 UTC.
        let second = view.wall(view.now).map_or(0, |wall| wall.0 / 1000 % 86_400);
        if let Some(group) = view.groups.first().filter(|_| is_shown && (19_440..19_940).contains(&second)) {
            polls += 1;
            plans.push((0..group.partitions.len()).map(|index| group.planned_owner(index)).collect::<Vec<_>>());
            remedies
                .push(group.advice().first().map(|advice| advice_text(advice).split(':').next().unwrap().to_owned()));
        }
    }
    plans.dedup();
    remedies.dedup();
    assert!(polls > 200 && plans.len() <= 4, "{} plans in {polls} polls", plans.len());
    assert_eq!(remedies, [Some("Apply the lag-balanced plan with lagtop's Java assignor".to_owned())]);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn snapshot_plan_and_a_saved_plan_agree_until_its_figures_are_changed() {
    let at = [ZIPF, "--at", "05:30:00Z", "--format", "json"];
    let report = run(lagtop(&["plan", "-g", "pzipf"]).args(at)).json();
    assert_eq!(report["plan"], run(lagtop(&["snapshot"]).args(at)).json()["groups"][0]["plan"]);
    assert_eq!(plan(&report.to_string(), &["--format", "json"]).json(), report);
    let mut input = report["input"].clone();
    input["members"][0]["capacity"] = json!(1000);
    let changed = plan(&input.to_string(), &["--format", "json"]).json();
    assert!(changed["input"]["held"].is_null() && changed["moves"] != report["moves"], "{changed:#}");
}

#[test]
fn in_the_demo_lag_alone_picks_a_wrong_move() {
    let args = ["plan", "--demo", "--scenario", "skew@end", "-g", "billing", "--format", "json"];
    let mut input = run(&mut lagtop(&args)).json()["input"].clone();
    let with_rates = input.clone();
    input["members"].as_array_mut().unwrap().iter_mut().for_each(|member| member["capacity"] = Value::Null);
    let drain_after_plan_for = |input: &Value| {
        let mut moved = with_rates.clone();
        for step in plan(&input.to_string(), &["--format", "json"]).json()["moves"].as_array().unwrap() {
            for member in moved["members"].as_array_mut().unwrap() {
                let is_receiver = member["member"] == step["to"];
                let owned = member["owned"]["payments"].as_array_mut().unwrap();
                owned.retain(|partition| *partition != step["partition"]);
                owned.extend(is_receiver.then(|| step["partition"].clone()));
            }
        }
        plan(&moved.to_string(), &["--format", "json"]).json()["current"]["drains"]["drain"].clone()
    };
    assert_eq!([&input, &with_rates].map(drain_after_plan_for), ["never", "in"]);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_right_half_shows_lag_balanced_and_who_receives_the_backlog() {
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/many-groups/real-names.lagtop");
    let mut stream = Stream::open(File::open(recording).unwrap()).unwrap();
    let (mut monitor, group) =
        (Monitor::new(Preferences::default()).with_packed_groups(), "prod.payments.ledger-writer.v2");
    while monitor.view().unpacked().group(&group.into()).is_none_or(|group| group.advice().is_empty()) {
        monitor.fold(stream.next_frame().unwrap().unwrap());
    }
    let look = Look { theme: Theme::mono(), charset: Charset::Ascii, zone: Zone::default() };
    let shot = Shot { screen: format!("group:{group}").parse().ok(), timeline: None, size: (80, 24), look };
    let svg = picture::shoot(vec![monitor.view().unpacked()], &shot).unwrap();
    let text = crate::demo::words(&svg);
    for words in [
        "Switch to the roundrobin assignor",
        "Load if lag-balanced",
        "#2034",
        "#eeda",
        "69 a setting",
        "3 moves; about 9m",
    ] {
        assert!(text.contains(words), "{words} in {text}");
    }
}

#[test]
fn more_members_can_be_worse_under_range() {
    let printed = plan(include_str!("../data/plans/too-many.json"), &["--format", "json"]).json();
    let scaled = printed["options"].as_array().expect("options").iter().find(|it| it["change"] == "members");
    assert_eq!(scaled.expect("more members")["members"], 10, "{printed:#}");
}

#[test]
fn settings_for_connect_have_its_prefix() {
    let printed = plan(include_str!("../data/plans/connect.plan.json"), &["--format", "properties"]).out;
    let mut settings = printed.lines().filter(|line| !line.starts_with('#'));
    assert!(settings.clone().count() > 1 && settings.all(|it| it.starts_with("consumer.override.")), "{printed}");
}

#[test]
fn the_command_for_a_plan_runs_as_printed() {
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/assignment/pzipf.lagtop");
    let snapshot = run(&mut lagtop(&["snapshot", recording, "--at", "05:24:00", "--utc", "--format", "json"])).json();
    let command = snapshot["groups"][0]["advice"][0]["command"].as_str().expect("a command");
    let words: Vec<&str> = command.split(' ').collect();
    assert_eq!(words[..3], ["lagtop", "plan", "-b"]);
    // The recording stands for the cluster.
    let printed = run(lagtop(&["plan", recording, "--at", "05:24:00", "--utc"]).args(&words[4..]));
    assert!(printed.out.contains("lagtop.plan.1.partitions="), "{printed:?}");
}

#[test]
fn more_members_are_told_with_and_without_the_plan() {
    let text = plan(NEVER_DRAINS, &["--members", "+1"]).out;
    assert!(
        text.contains("With lag-balanced") && text.contains("With 1 more member alone, still under range"),
        "{text}"
    );
}

#[test]
fn the_type_may_have_capitals_and_an_unknown_one_is_named() {
    let mut input: Value = serde_json::from_str(NEVER_DRAINS).unwrap();
    let mut with_type = |kind| {
        input["type"] = json!(kind);
        plan(&input.to_string(), &[])
    };
    let [usual, capitals, unknown] = ["classic", "CLASSIC", "clasic"].map(&mut with_type);
    assert_eq!((capitals.out, capitals.err), (usual.out, usual.err));
    assert!(unknown.err.contains("write classic or consumer"), "{unknown:?}");
}

/// The README's picture is of this moment, and its text compares these options.
#[test]
fn the_plan_in_the_readme_is_the_best_option_and_cures_the_group() {
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/assets/zipf.lagtop");
    let pictured =
        run(&mut lagtop(&["plan", recording, "--at", "20:54:50Z", "-g", "invoicing", "--format", "json"])).json();
    let options = pictured["all_options"].as_array().unwrap();
    let option = |field: &str, value: Value| options.iter().find(|option| option[field] == value).unwrap();
    let drain_ms = |option: &Value| option["drains"]["ms"].as_f64().unwrap();
    let balanced = option("assignor", json!("lag-balanced"));
    assert!(balanced["recommended"] == true && balanced["moves"] == 3, "{options:#?}");
    assert_eq!(option("assignor", json!("roundrobin"))["drains"]["drain"], "never");
    let slowdown = drain_ms(option("members", json!(6))) / drain_ms(balanced);
    assert!((2.7..3.3).contains(&slowdown), "{options:#?}");

    let end = run(&mut lagtop(&["snapshot", recording, "--format", "json"])).json();
    let invoicing = group(&end, "invoicing");
    assert!(invoicing["assignor"] == "lag-balanced" && invoicing["verdict"] == "OK", "{invoicing:#}");
}

/// The plan was applied at 20:55:45, so the rates at 20:56:20 are still partly those of the old assignment.
#[test]
fn no_further_moves_are_called_for_while_the_advice_is_to_wait_for_the_last_ones() {
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/assets/zipf.lagtop");
    let list = |at: &str| run(&mut lagtop(&["snapshot", recording, "--at", at, "-g", "invoicing"])).out;
    let (before, after) = (list("20:54:50Z"), list("20:56:20Z"));
    assert!(before.contains("3 moves"), "{before}");
    assert!(after.contains("no gain") && !after.contains("moves"), "{after}");
}

const SIX_FAULTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/paged/six-faults.lagtop");

#[test]
#[ignore = "long: replays whole recordings"]
fn the_plan_has_no_needless_move_and_its_option_keeps_to_the_same_limit() {
    for (flags, moves) in [(&[][..], 2), (&["--max-moves", "1"], 1)] {
        let mut command = lagtop(&["plan", SIX_FAULTS, "--at", "07:40:05Z", "-g", "pay-billing", "--format", "json"]);
        let plan = run(command.args(flags)).json();
        assert_eq!(plan["moves"].as_array().unwrap().len(), moves);
        let mut options = plan["all_options"].as_array().unwrap().iter();
        assert_eq!(options.find(|option| option["assignor"] == "lag-balanced").unwrap()["moves"], moves);
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_review_compares_assignors_once_for_a_group_and_counts_a_returning_member_once() {
    let review = run(&mut lagtop(&["report", SIX_FAULTS, "-g", "pay-fraud", "--format", "markdown"])).out;
    assert_eq!(review.matches("would have moved").count(), 1, "{review}");
    assert!(review.contains("1 member left 9 times"), "{review}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_shorter_drain_time_takes_more_members_also_in_a_saved_group() {
    let shop = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/many-groups/shop.lagtop");
    let observed =
        |args: &[&str]| run(lagtop(&["plan", shop, "--at", "14:20:30Z", "-g", "warehouse-picking"]).args(args)).out;
    let saved = observed(&["--drain-within", "3m", "--format", "json"]);
    for (text, members) in [
        (observed(&[]), 3),
        (observed(&["--drain-within", "3m"]), 6),
        (plan(&saved, &[]).out, 6),
        (plan(&saved, &["--drain-within", "30m"]).out, 3),
    ] {
        assert!(text.contains(&format!(" {members} members (recommended)")), "{members}: {text}");
    }
    let table = run(&mut lagtop(&["snapshot", shop, "--at", "14:20:30Z", "-g", "warehouse-picking"])).out;
    assert!(table.contains("too few members; 1m26s behind"), "{table}");
}
