//! Losses that an estimate can hide: bursts, old timestamps, leaps over many partitions, and resets during a restart.

use lagtop::internal::diagnosis::{GroupView, Severity};

use super::super::replay::{advises, throughout};
use crate::support::{lagtop, recordings, run};

fn is_told_to_keep_records(group: &GroupView) -> bool {
    group.judgement.severity == Severity::Critical && advises(group, "retention") && !advises(group, "draining")
}

fn snapshot(recording: &str, arguments: &[&str]) -> String {
    run(lagtop(&["snapshot"]).arg(recordings::path(recording)).args(arguments)).out
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_draining_burst_or_wave_is_critical_before_it_expires() {
    throughout("retention-deadlines/load-burst", "18:31:05", "18:33:00", is_told_to_keep_records);
    throughout("retention-deadlines/load-wave", "18:32:00", "18:33:50", is_told_to_keep_records);
    throughout("retention-deadlines/depot-keep", "18:31:20", "18:35:00", |group| !advises(group, "retention"));
}

#[test]
fn a_log_start_that_deletes_young_records_brings_the_deadline_forward() {
    let report = snapshot("retention-deadlines", &["-g", "replica-old", "--at", "18:31:00Z", "--format", "json"]);
    let report: serde_json::Value = serde_json::from_str(&report).unwrap();
    let left = &report["groups"][0]["partitions"][0]["signs"]["time_to_loss_ms"];
    assert!(left.as_u64().unwrap() <= 46_000, "the first loss came at 18:31:46: {left}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_group_that_soon_loses_records_ranks_first_in_its_severity_and_has_the_time_in_its_notes() {
    let table = snapshot("retention-deadlines", &["--at", "18:32:30Z"]);
    let row = |group: &str| table.lines().enumerate().find(|(_, line)| line.contains(group)).unwrap();
    assert!(row("load-wave").0 < row("depot-keep").0, "{table}");
    assert!(row("load-wave").1.contains("may lose records in") && !row("depot-keep").1.contains("may lose"), "{table}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_leap_is_judged_by_the_sum_over_the_partitions_of_its_member() {
    let has_skipped = |group: &GroupView| advises(group, "skipped_records");
    throughout("leap-over-many-partitions/tu-leap-critical", "18:48:00", "18:48:40", has_skipped);
    throughout("leap-over-many-partitions/tu-recover-fast", "18:48:10", "18:48:50", |group| !has_skipped(group));
}

#[test]
fn a_reset_during_a_restart_reaches_the_metrics_of_the_alerts() {
    let metrics = |recording: &str, at: &str| {
        let state = tempfile::NamedTempFile::new().unwrap();
        std::fs::copy(format!("tests/data/{recording}.state.json"), &state).unwrap();
        snapshot(recording, &["--state", state.path().to_str().unwrap(), "--at", at, "--format", "prometheus"])
    };
    let seen_in_log = metrics("reset-during-restart", "18:49:25Z");
    let unseen = metrics("reset-and-start-during-restart", "18:24:50Z");
    for (metrics, line) in [
        (&seen_in_log, r#"lagtop_group_skipped_records_total{group="tax-reset",cause="reset"} 879"#),
        (&seen_in_log, r#"lagtop_group_recently_skipped_records{group="tax-reset"} 879"#),
        (&seen_in_log, r#"lagtop_group_recently_skipped_records{group="tax-back"} 0"#),
        (&unseen, r#"lagtop_group_severity{group="gap-reset",severity="warn"} 1"#),
        (&unseen, r#"lagtop_group_recently_skipped_records{group="gap-reset"} 0"#),
        (&unseen, r#"lagtop_group_possibly_skipped_records{group="calm"} 0"#),
    ] {
        assert!(metrics.contains(line), "{line}");
    }
    assert!(!unseen.contains(r#"lagtop_group_possibly_skipped_records{group="gap-reset"} 0"#));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_doubt_about_less_than_a_minute_of_input_does_not_lead_the_advice() {
    throughout("moved-topic/user-sync", "18:23:00", "18:23:40", |group| {
        advises(group, "skipped_records") && group.advice()[0].remedy != "skipped_records"
    });
}
