//! lagtop starts minutes into a fault. `paged-describe` begins at 08:09:35 without the coordinator log, and its groups are
//! called FAULT-CLIENT.

use lagtop::internal::diagnosis::{GroupView, Severity};
use lagtop::internal::report::advice_text;

use super::remedies;
use super::replay::{at, path, throughout};
use crate::support::{lagtop, run};

pub(super) fn printed(recording: &str, command: &str, arguments: &[&str]) -> String {
    run(lagtop(&[command, &path(recording)]).args(arguments).env("TZ", "UTC")).out
}

pub(super) fn is_first_step(group: &GroupView, remedy: &str) -> bool {
    remedies(group).first() == Some(&remedy)
}

/// Whether the first advice has this remedy, or says that the cause is unknown and suspects this one first.
pub(super) fn names_or_suspects(group: &GroupView, remedy: &str) -> bool {
    group.advice().first().is_some_and(|first| first.suspect().unwrap_or(first.remedy) == remedy)
}

#[test]
#[ignore = "long: replays whole recordings"]
fn with_describe_alone_the_cause_is_named_in_half_a_minute_and_stays() {
    for (group, remedy) in [
        ("hung-java", "silent_members"),
        ("dbdown-kip848", "silent_members"),
        ("poison-rd", "left_behind"),
        ("skew-java", "skewed_lag"),
        ("surge-java", "more_members"),
    ] {
        throughout(&format!("paged-describe/{group}"), "08:10:05", "08:10:35", |group| is_first_step(group, remedy));
    }
    // Its members read only a little less than the timestamps prove.
    throughout("paged-describe/slowdb-rd", "08:10:05", "08:10:35", |group| names_or_suspects(group, "shared_limit"));
    throughout("paged-describe/slowpod-rd", "08:10:05", "08:10:35", |group| names_or_suspects(group, "slow_member"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn no_costly_step_comes_before_its_evidence() {
    throughout("paged-describe/slowdb-java", "08:09:35", "08:11:45", |group| {
        let checks_database =
            group.advice().first().is_some_and(|first| advice_text(first).contains("Check the database"));
        group.advice().is_empty() || is_first_step(group, "shared_limit") || checks_database
    });
    for healthy in ["sink-java", "longbatch-java", "backfill-kip848"] {
        throughout(&format!("paged-describe/{healthy}"), "08:09:35", "08:11:45", |group| {
            group.judgement.severity != Severity::Critical
                && group.advice().iter().all(|advice| !advice_text(advice).contains("restart it"))
        });
    }
}

#[test]
fn a_table_without_trends_points_to_observe() {
    let last_line = |time| printed("paged-describe", "snapshot", &["-g", "surge-rd", "--at", time]);
    assert!(last_line("08:09:38").ends_with("--observe 30s\n"), "{}", last_line("08:09:38"));
    assert!(!last_line("08:10:05").contains("--observe"));
}

#[test]
fn a_rise_between_distant_samples_has_no_exact_time() {
    at("opened-late/label-print", "08:01:30", |group| group.lag_rise.is_some());
    let json: serde_json::Value =
        serde_json::from_str(&printed("opened-late", "snapshot", &["--format", "json"])).expect("JSON");
    let text = json["groups"][0]["lag_rise"]["text"].as_str().expect("a text");
    assert!(text.contains(" between ") && !text.contains(" at "), "{text}");
}

#[test]
fn a_loose_bound_is_one_age_with_the_unread_input_beside_it() {
    let table = printed("old-backlog", "snapshot", &[]);
    assert!(table.contains("more than 18m36s behind, with 31m06s of input unread"), "{table}");
    assert_eq!(table.matches("18m36s").count(), 2, "{table}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_review_counts_a_stop_from_its_start() {
    let review = printed("six-faults", "report", &["-g", "web-mailer", "--format", "markdown"]);
    assert!(review.contains("STOPPED for 6m") && review.contains("from 07:35:0"), "{review}");
}

#[test]
fn a_page_that_has_lost_its_exact_age_leads_with_an_estimate() {
    throughout("opened-age/span-index", "07:40:00", "07:40:20", |group| {
        let lead = group.judgement.lead().map_or_default(|lead| lead.reason.to_string());
        group.judgement.severity == Severity::Critical && lead.contains("of input unread")
    });
}
