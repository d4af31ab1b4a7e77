//! Recoveries that fail, stops that began before lagtop started, and what ACLs hide. The recordings `rewind-loop` and
//! `stuck-in-recovery` are of scripted clusters, and the others of real clients on Kafka 4.4.
//! The conditions are model-labelled.

use lagtop::internal::diagnosis::{Severity, Verdict};

use super::observed::{lacks, says};
use super::production::is_critical;
use super::replay::{END, advises, at, is, is_calm, path, throughout};
use crate::demo::words;
use crate::support::{lagtop, run};

#[test]
fn a_page_returns_when_a_group_that_gained_reads_less_than_it_receives() {
    at("relapses/scan-index", "01:50:30", |group| is(group, Verdict::CatchingUp));
    throughout("relapses/scan-index", "01:55:00", "01:58:00", is_critical);
    at("relapses/scan-index", "01:55:00", says("The last recovery failed"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn restarts_and_rewinds_do_not_end_a_page() {
    throughout("rewind-loop/billing", "00:39:00", END, is_critical);
    throughout("relapses/cache-warm", "01:49:50", "01:51:22", is_critical);
    at("relapses/job-run", "01:57:05", is_critical);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_rewind_loop_pages_under_the_users_own_limit_and_why_says_so() {
    let recording = path("rewind-loop");
    let at = ["-g", "billing", "--time-lag", "5m", "--at", "01:00:50 UTC"];
    assert_eq!(run(lagtop(&["check", &recording]).args(at)).code, Some(2));
    let screen = run(lagtop(&["snapshot", &recording, "--format", "svg", "--screen", "group:billing"]).args(at)).out;
    let text = words(&screen);
    assert!(text.contains("Why The recovery failed."), "{text}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_partition_that_sticks_ends_the_recovery() {
    throughout("stuck-in-recovery/billing", "00:42:00", END, |group| is_critical(group) && lacks("draining")(group));
}

#[test]
fn a_consumer_that_keeps_pace_by_losing_records_is_not_catching_up() {
    throughout("relapses/tick-store", "01:47:00", "01:55:00", |group| {
        is_critical(group) && !is(group, Verdict::CatchingUp) && advises(group, "retention")
    });
}

#[test]
fn a_stop_from_before_the_start_pages_after_two_minutes() {
    throughout("opened-database-down/stock-save", "01:48:00", "01:50:40", is_critical);
    // The members were restarted, and each got as far as the next bad record.
    throughout("opened-new-schema/claim-intake", "01:50:20", "01:52:40", is_critical);
}

#[test]
fn members_within_a_batch_at_their_speed_have_not_stopped() {
    throughout("opened-slow-database/index-load", "0", "01:49:20", |group| !is(group, Verdict::Stopped));
}

#[test]
fn a_connect_sink_is_overdue_after_three_missed_commits() {
    throughout("connect-blocked/connect-audit-file", "01:52:20", "01:58:40", is_calm);
    throughout("connect-blocked/connect-audit-file", "01:58:40", "02:01:00", |group| !is_critical(group));
    throughout("connect-blocked/connect-audit-file", "02:01:40", "02:07:40", is_critical);
}

#[test]
fn a_worker_is_not_overdue_before_the_longest_job_of_its_group() {
    // The first job that is twice as long as any before it looks like a hang.
    at("long-jobs/clip-render", "01:44:00", is_critical);
    throughout("long-jobs/clip-render", "01:44:20", END, |group| !is_critical(group));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_topic_that_an_acl_hides_keeps_its_severity() {
    let cases = [("acl-listener", Severity::Warn), ("acl-dead", Severity::Critical), ("acl-two", Severity::Critical)];
    for (id, severity) in cases {
        let name = format!("rights-change/{id}");
        throughout(&name, "01:47:50", "01:49:30", |group| group.judgement.severity == severity);
        throughout(&name, "01:48:10", "01:49:10", |group| {
            is(group, Verdict::Unknown) && group.hidden.is_some() && lacks("commits_nothing")(group)
        });
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_group_that_an_acl_hides_keeps_its_severity_and_the_data_is_incomplete() {
    let snapshot = |at| run(&mut lagtop(&["snapshot", &path("rights-change"), "--format", "json", "--at", at])).json();
    let hidden = snapshot("01:51:00 UTC");
    let group = |id: &str| hidden["groups"].as_array().unwrap().iter().find(|group| group["group"] == id).unwrap();
    assert_eq!(hidden["complete"], false);
    assert_eq!([&group("acl-dead")["severity"], &group("orders-ok")["severity"]], ["critical", "unknown"]);
    assert!(group("acl-dead").to_string().contains("an ACL may hide it"), "{}", group("acl-dead"));
    // The group read on while lagtop could not see it.
    assert!(!snapshot("01:52:30 UTC").to_string().contains("an offset reset skipped"));
}
