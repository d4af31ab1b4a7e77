//! Losses that a poll does not show by itself. The true counts are from the logs of the consumers.

use std::path::Path;

use serde_json::Value;

use super::*;

fn skipped(group: &GroupView, name: &str) -> i64 {
    figure(group, "skipped_records", name)
}

fn lost(group: &GroupView) -> i64 {
    skipped(group, "records") - skipped(group, "possibly_skipped")
}

fn reset(group: &GroupView) -> &str {
    let mut commands = group.advice().iter().filter_map(|advice| advice.command());
    commands.find(|command| command.contains("--reset-offsets")).unwrap_or_default()
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_jump_is_judged_when_the_log_start_has_been_read() {
    throughout("trims-and-resets/trim-latest", "14:40:10", END, |group| {
        skipped(group, "records").abs_diff(1055) < 20 && reset(group).contains("--to-earliest") && !is_calm(group)
    });
    throughout("trims-and-resets/trim-earliest", "14:40:10", END, |group| {
        lost(group).abs_diff(370) < 20 && skipped(group, "readable") == 0
    });
}

#[test]
fn one_reset_covers_two_losses() {
    throughout("trims-and-resets/two-losses", "14:40:20", END, |group| {
        skipped(group, "readable").abs_diff(1116) < 40 && reset(group).contains("twice-a,1,298")
    });
}

#[test]
fn a_second_reset_is_no_consumer() {
    at("trims-and-resets/fare-twice", "14:39:48", |group| !is(group, Verdict::Ok));
    throughout("trims-and-resets/fare-twice", "14:39:42", END, |group| lost(group) == 996);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn neither_an_undone_rewind_nor_an_aborted_transaction_nor_compaction_is_a_loss() {
    for id in ["route-replay", "pay-aborted", "price-cache"] {
        throughout(&format!("trims-and-resets/{id}"), "0", END, |group| group.skipped == 0);
    }
    at("trims-and-resets/route-replay", "14:40:30", |group| !advises(group, "skipped_records"));
}

#[test]
fn a_recreated_topic_is_read_from_its_start() {
    throughout("trims-and-resets/remade-stopped", "14:40:20", END, |group| {
        reset(group).contains("'remade:0,1' --to-earliest") && figure(group, "vanished_backlog", "records") == 902
    });
}

#[test]
fn a_truncation_costs_the_unread_end_of_the_old_log() {
    throughout("unclean-election/deal-behind", "14:55:40", "14:57:20", |group| {
        (400..=601).contains(&lost(group)) && skipped(group, "records") >= 601
    });
    throughout("unclean-election/deal-live", "0", END, |group| !advises(group, "skipped_records"));
}

/// The log was cut back to 390.
#[test]
fn a_commit_of_the_old_log_is_reset_to_before_the_cut_even_after_the_log_has_passed_it() {
    throughout("unclean-election/deal-stopped", "14:55:40", END, |group| {
        let offset = reset(group).split("deals,0,").nth(1).and_then(|rest| rest.split(['\'', ' ']).next());
        let offset: i64 = offset.and_then(|offset| offset.parse().ok()).unwrap_or(-1);
        (250..=390).contains(&offset) && group.judgement.severity <= Severity::Warn
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_topic_that_a_running_group_gains_is_like_an_added_partition() {
    throughout("opened-pattern-new-topic/tenant-feed", "14:33:44", "14:35:00", |group| {
        skipped(group, "possibly_skipped").abs_diff(691) < 30 && group.judgement.severity == Severity::Warn
    });
    let file = recordings::path("opened-pattern-new-topic");
    let snapshot = |flags: &[&str]| run(lagtop(&["snapshot", &file, "--at", "14:34:00Z"]).args(flags)).out;
    let gauge = "lagtop_group_possibly_skipped_records{group=\"tenant-feed\"}";
    assert!(snapshot(&["--format", "prometheus"]).contains(&format!("{gauge} 7")));
    assert!(snapshot(&["--assume-reset", "latest"]).contains("an offset reset skipped 7"));
    assert!(snapshot(&["--format", "prometheus", "--assume-reset", "earliest"]).contains(&format!("{gauge} 0")));
}

/// A group half a minute after the exporter was started again with this state.
fn resumed(state: &Path, id: &str) -> Value {
    let (file, folder) = (recordings::path("trims-and-resets-resumed"), tempfile::tempdir().expect("a folder"));
    let copy = folder.path().join("state.json");
    std::fs::copy(state, &copy).expect("a copy");
    let ran = run(lagtop(&["snapshot", &file, "--format", "json", "--at", "14:41:14Z", "-g", id, "--state"]).arg(copy));
    serde_json::from_str::<Value>(&ran.out).expect("JSON")["groups"][0].clone()
}

fn advice_on_skip(group: &Value) -> &Value {
    let mut all = group["advice"].as_array().expect("a list").iter();
    all.find(|advice| advice["remedy"] == "skipped_records").unwrap_or(&Value::Null)
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_restart_keeps_the_losses_and_judges_its_gap() {
    let folder = tempfile::tempdir().expect("a folder");
    let state = folder.path().join("state.json");
    run(lagtop(&["check", &recordings::path("trims-and-resets"), "--at", "14:40:25Z", "--state"]).arg(&state));
    let group = resumed(&state, "fare-twice");
    assert!(group["severity"] == "warn" && advice_on_skip(&group)["readable"] == 996, "{group}");
    let group = resumed(&state, "gap-loss");
    let advice = advice_on_skip(&group);
    assert!(advice["gone"] == 500 && advice["records"].as_u64() >= Some(1544), "{advice}");
}

#[test]
fn a_state_without_a_ledger_still_shows_what_was_lost() {
    let state = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/trims-and-resets.state.json");
    assert_eq!(resumed(&state, "remade-slow")["severity"], "critical");
    assert_eq!(advice_on_skip(&resumed(&state, "gap-loss"))["gone"], 500);
}
