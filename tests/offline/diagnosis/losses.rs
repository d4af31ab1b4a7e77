//! Records that a group will never read, and those that it can still get back.

mod all_clear;
mod ledger;

use lagtop::internal::diagnosis::{GroupView, Severity, Verdict};
use lagtop::internal::report::advice_text;

use super::replay::{END, advises, at, is, is_calm, throughout};
use crate::support::{lagtop, recordings, run};

const METER_STORE: &str = "stopped-past-retention/meter-store";

/// A count in the group's advice from this remedy; zero if there is none.
pub(super) fn figure(group: &GroupView, remedy: &str, name: &str) -> i64 {
    let mut advice = group.advice().iter().filter(|advice| advice.remedy == remedy);
    advice.find_map(|advice| advice.figures().get(name)?.as_i64()).unwrap_or(0)
}

fn resets_to_earliest_in(group: &GroupView, partitions: &str) -> bool {
    group.advice()[0].command().is_some_and(|command| command.contains(partitions) && command.contains("--to-earliest"))
}

fn resets_to_earliest(group: &GroupView) -> bool {
    resets_to_earliest_in(group, "meters:0,1,2")
}

fn says(group: &GroupView, words: &str) -> bool {
    advice_text(&group.advice()[0]).contains(words)
}

#[test]
fn the_reset_is_advised_before_the_consumers_start() {
    throughout(METER_STORE, "07:42:20", "07:42:45", |group| {
        says(group, "Raise retention.ms") && resets_to_earliest(group)
    });
    throughout(METER_STORE, "07:42:55", "07:44:00", |group| {
        says(group, "before the consumers start") && resets_to_earliest(group) && !says(group, "Raise")
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_skip_is_split_into_what_is_gone_and_what_is_left() {
    throughout(METER_STORE, "07:45:00", "07:47:00", |group| {
        says(group, "1.42k records are gone; if it starts at the end, 3.28k skipped records are still in the log")
            && resets_to_earliest(group)
            && !says(group, "Raise")
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_reset_covers_a_partition_with_a_single_expired_offset() {
    let resets_both = |group: &GroupView| group.advice()[0].command().is_some_and(|it| it.contains("probes:0,1"));
    at("relapses/probe-store", "01:43:52", resets_both);
    // Only the first partition was reset, so the consumer skipped the rest of the second.
    at("relapses/probe-store", "01:44:20", |group| {
        says(group, "still in the log") && resets_to_earliest_in(group, "probes:1")
    });
}

#[test]
fn a_skip_of_added_partitions_begins_at_their_log_start_whenever_lagtop_started() {
    throughout("opened-new-partitions-left-alone/gate-count", "01:49:20", "01:50:00", |group| {
        says(group, "auto.offset.reset")
            && resets_to_earliest_in(group, "gate-count:4,5")
            && figure(group, "skipped_records", "possibly_skipped") >= 670
    });
}

#[test]
fn a_quick_first_commit_is_a_warning_and_pages_nobody() {
    throughout("opened-new-partitions-left-alone/gate-count", "01:49:20", "01:50:40", |group| {
        group.judgement.severity == lagtop::internal::diagnosis::Severity::Warn && group.skipped == 0
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_member_that_reads_one_new_partition_from_its_start_has_skipped_no_other() {
    throughout("opened-new-partitions-followed/parcel-scan", "01:48:20", END, |group| {
        !advises(group, "skipped_records")
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_slow_consumer_at_the_log_start_loses_what_it_does_not_read() {
    // Its own log shows 8,900 records that it had never read by then.
    at("relapses/tick-store", "01:56:23", |group| group.skipped.abs_diff(8900) < 200);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_connect_sink_that_resumes_after_retention_gets_no_reset() {
    let name = "connect-past-retention/connect-bill-file";
    throughout(name, "02:02:00", END, |group| group.advice().iter().all(|advice| advice.command().is_none()));
    throughout(name, "02:09:20", "02:13:20", |group| says(group, "skipped records are gone from the log"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_backlog_of_a_topic_that_is_deleted_during_a_recovery_is_lost() {
    throughout("relapses/del-warn", "01:45:40", "01:46:20", |group| says(group, "deleted the topic d4, with 1."));
    at("relapses/del-fine", "01:44:30", is_calm);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn deleting_its_topic_cures_no_critical_group_and_alarms_no_healthy_one() {
    throughout("backlog-deleted/tempdead", "07:39:00", END, |group| group.judgement.severity == Severity::Critical);
    throughout("backlog-deleted/tempdead", "07:40:25", END, |group| says(group, "deleted the topic temp, with 1.27k"));
    throughout("backlog-deleted/tempreader", "07:39:00", END, |group| group.judgement.severity > Severity::Warn);
    let file = recordings::path("backlog-deleted");
    let review = run(&mut lagtop(&["report", &file, "-g", "tempdead", "--format", "markdown"])).out;
    assert!(review.contains("| 1.27k | still open, topic deleted |"), "{review}");
}

#[test]
fn commits_that_vanish_unwatched_are_not_blamed_on_an_acl() {
    throughout("unwatched-death/tempdead", "07:42:31", END, |group| {
        group.hidden.is_none() && advises(group, "vanished_backlog")
    });
}

#[test]
fn members_whose_broker_reports_no_assignments_are_not_idle() {
    throughout("tansu/fine", "0", END, |group| !is(group, Verdict::Stopped) && group.idle == 0);
    throughout("tansu/fine", "07:33:00", END, |group| is(group, Verdict::Ok));
    throughout("tansu/hung", "07:33:45", END, |group| !is_calm(group) && !advises(group, "no_consumers"));
}

#[test]
fn a_wildcard_without_a_limit_does_not_revive_an_abandoned_topic() {
    let file = recordings::path("exporter-start");
    for (flags, code) in [
        ("-g prod-*", 0),
        ("-g prod-moved", 1),
        ("-g prod-{moved,orders}", 1),
        ("-g prod-* --lag 100000", 1),
        ("-g prod-* --critical-lag 1000", 2),
        ("-g prod-* --time-lag 5s", 2),
    ] {
        let ran = run(lagtop(&["check", &file]).args(flags.split(' ')));
        assert_eq!(ran.code, Some(code), "{flags}: {ran:?}");
    }
}
