//! One hopeless partition does not end the options for the others. The answers for the recordings are model-labelled.

use lagtop::internal::diagnosis::GroupView;
use serde_json::Value;

use super::observed::{begins_with, says};
use super::production::output;
use super::replay::{at, throughout};
use crate::support::{lagtop, run};

#[test]
#[ignore = "long: replays whole recordings"]
fn do_names_the_cure_for_the_others_and_then_the_step_for_the_hot_partition() {
    let name = "hot-key/order-service";
    let during_skew = |holds: &dyn Fn(&GroupView) -> bool| throughout(name, "08:03:40", "08:04:40", holds);
    during_skew(&begins_with("hot_partition"));
    during_skew(&says("Apply the lag-balanced plan with lagtop's Java assignor: all partitions but 1 catch up in"));
    during_skew(&says("Then spread the keys of orders-41, which still grows by 12/s."));
    during_skew(&|group: &GroupView| group.would_gain());
    // By now the hot partition has a member of its own.
    throughout(name, "08:15:00", "08:16:00", |group| says("Spread its keys over 2")(group) && !group.would_gain());
}

#[test]
#[ignore = "long: replays whole recordings"]
fn so_it_does_under_kip_848_and_where_one_partition_only_takes_longer() {
    throughout("hot-key/order-service-848", "08:03:40", "08:04:40", says("all partitions but 1 catch up in"));
    throughout("hot-key/tenant-sync", "08:03:40", "08:04:40", begins_with("skewed_lag"));
    at("hot-key/tenant-sync", "08:04:00", says("all partitions but 1 catch up in"));
    at("hot-key/tenant-sync", "08:04:00", says("But tenants-17 takes 55m."));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_slightly_lower_output_beside_a_hot_partition_is_no_shared_limit() {
    // Two of twelve members are behind at their usual speed, and the group's output went from 157/s to 152/s.
    throughout("hot-key/order-service-848", "08:10:00", "08:16:00", begins_with("hot_partition"));
}

#[test]
fn a_measured_skew_is_the_cause_although_the_group_was_restarted() {
    throughout("skew-after-restart/media-jobs", "08:12:00", "08:13:40", begins_with("skewed_lag"));
}

#[test]
fn a_plan_gives_both_answers_if_the_start_is_unknown() {
    let plan =
        |flags: &[&str]| output("plan", "unknown-start", &[&["-g", "indexer", "--at", "12:15:20"], flags].concat());
    let text = plan(&[]);
    let (earliest, latest) = text.split_once("If it starts at latest").expect("two answers");
    assert!(earliest.contains("Drains now: 43m") && earliest.contains("roundrobin assignor (recommended)"), "{text}");
    assert!(latest.contains("Drains now: 22m") && latest.contains("leave it (recommended)"), "{text}");
    assert!(!text.contains("not measured"), "{text}");

    let saved = plan(&["--format", "json"]);
    let json: Value = serde_json::from_str(&saved).expect("JSON");
    assert_eq!(json["current"]["drains"]["reason"], "not_known");
    assert!(json["all_options"].as_array().expect("a list").iter().all(|row| row["recommended"] == false));
    assert_eq!(json["by_start"]["earliest"]["plan"]["moves"], 1);

    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(file.path(), saved).expect("a saved plan");
    let again = |flags: &[&str]| run(lagtop(&["plan", "--input"]).arg(file.path()).args(flags)).out;
    assert_eq!(again(&[]), text);
    let given = again(&["--assume-reset", "earliest"]);
    assert!(given.contains("Drains now: 43m") && !given.contains("If it starts"), "{given}");
}

#[test]
fn each_row_counts_its_own_moves_out_of_the_rack() {
    let input = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/plans/racks.json");
    let text = run(&mut lagtop(&["plan", "--input", input])).out;
    let row = |label: &str| text.lines().find(|line| line.trim_start().starts_with(label)).expect("a row");
    assert!(row("roundrobin assignor (recommended)").ends_with("; 8 moves out of the reader's rack"), "{text}");
    assert!(row("lag-balanced assignor").ends_with("; 1 move out of the reader's rack"), "{text}");
}

/// Three librdkafka members read 1,000 partitions, of which one gets twice what a member can read.
#[test]
#[ignore = "long: replays whole recordings"]
fn hundreds_of_members_are_not_advised_to_leave_a_hot_partition_alone() {
    let table = output("snapshot", "hot-in-wide-topic", &[]);
    assert!(table.contains("Spread its keys over 3 partitions") && !table.contains("1000 members"), "{table}");
    let plan = output("plan", "hot-in-wide-topic", &["-g", "svc-hotwide"]);
    assert!(plan.contains("OPTION") && !plan.contains("members (recommended)"), "{plan}");
}
