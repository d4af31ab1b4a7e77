//! Recordings of uneven traffic, frameworks and deployments on Kafka 4.4. The truth is how each workload was set up, or
//! what happened next. The conditions are model-labelled.

use lagtop::internal::diagnosis::{Drain, GroupEventKind, GroupView, Severity, SkipCause, Verdict};
use serde_json::Value;

use super::replay::{END, advises, at, is, is_calm, path, throughout};
use super::{drain, rule};
use crate::support::{lagtop, run};

/// The output of a command for a recording.
pub(super) fn output(command: &str, recording: &str, flags: &[&str]) -> String {
    run(lagtop(&[command, &path(recording), "--utc"]).args(flags)).out
}

pub(super) fn is_critical(group: &GroupView) -> bool {
    group.judgement.severity == Severity::Critical
}

fn is_trouble(group: &GroupView) -> bool {
    group.judgement.severity <= Severity::Warn
}

#[test]
#[ignore = "long: replays whole recordings"]
fn records_that_wait_are_trouble_whoever_owns_them() {
    // The only subscriber of a topic joins every 2.5 min and dies.
    throughout("crash-abandoned/backend", "05:18:20", END, is_trouble);
    throughout("crash-abandoned/backend", "05:33:00", END, |group| is_critical(group) && group.totals.lag > 9000);
    // A member subscribes to a topic that was never assigned or read.
    throughout("never-assigned/checkout", "05:06:30", "05:16:00", |it| is_critical(it) && rule(it) == "no_owner");
    // It stopped, and then 5,000 records arrived in one burst.
    throughout("night/zquiet", "05:15:10", "05:33:00", is_critical);
    // It committed until its topic was created again.
    throughout("night/tempcl", "05:16:00", "05:17:30", is_trouble);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_new_owner_has_time_to_come_to_a_partition() {
    // A rolling restart of `benches/diagnosis` ends at 00:49:20. The new owner first reads partition 6 at 00:50:02.
    let is_blamed = |group: &GroupView| is(group, Verdict::Stalled) || advises(group, "stuck_record");
    throughout("handover/zipf-dynamic-2", "00:49:00", END, |group| !is_blamed(group));
    at("handover/zipf-dynamic-2", "00:49:58", is_trouble);
}

#[test]
fn a_first_look_finds_a_stuck_partition_beside_a_backlog() {
    at("stuck-first-look/settlement", END, |group| is(group, Verdict::Stalled));
    at("stuck-first-advice/payment-service", END, |it| is(it, Verdict::Stalled) && !advises(it, "slow_member"));
    // It has been stuck for 13 minutes.
    let report = output("report", "stuck-first-advice", &["--format", "markdown", "--last", "1h"]);
    assert!(report.contains("STALLED for 11m"), "{report}");
    let status = output("check", "stuck-first-advice", &[]);
    assert!(status.contains("incident open for at least 11m"), "{status}");
    let events = output("events", "stuck-first-advice", &[]);
    assert!(
        events.contains("04:59:08 UTC  payment-service  verdict  LAGGING, was OK") && events.contains("stuck for 12m")
    );
    at("stuck-first-advice/payment-service", END, |it| it.incident().is_some_and(|it| it.stuck[0].offset == 900));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn trouble_stays_until_it_is_over() {
    // Its coordinator was killed and frozen, the collector was killed and frozen, and the whole cluster was down.
    throughout("night/lagging", "05:04:00", END, is_critical);
    at("night/lagging", END, |group| group.incidents().len() == 1);
    throughout("night/zcrash", "05:16:00", END, is_critical);
    // Its topic grew, so it rebalanced.
    throughout("real-names/prod.payments.ledger-reconciler.v2", "05:00:10", END, |it| is(it, Verdict::Stalled));
    // Its owner sometimes works on a cheap partition, and loses a tenth of its backlog there.
    throughout("costly", "05:19:00", "05:32:00", is_trouble);
    throughout("costly", "05:25:20", "05:28:00", is_critical);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn an_outage_does_not_erase_the_lag_curve() {
    // No broker answered from 05:20:35 to 05:23:41.
    at("night/lagging", "05:25:00", |group| group.trend_span.as_secs() == 600);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn consumers_that_wait_on_purpose_are_not_critical() {
    throughout("delay", "05:18:00", "05:29:50", |group| {
        group.judgement.reasons[0].reason.to_string() == "steadily 2m behind"
    });
    for group in ["delay", "retry-topic/mailer-retry-160000", "sink-b", "sink", "mirror-target/shipping"] {
        throughout(group, "0", END, |group| !is_critical(group));
    }
    throughout("sink-b", "05:17:00", "05:27:50", is_calm);
    for healthy in ["bursty", "async"] {
        throughout(healthy, "05:15:00", "05:23:20", |group| is(group, Verdict::Ok) && is_calm(group));
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn deployments_and_scaling_are_no_storm() {
    for deployed in ["roll", "surge"] {
        throughout(deployed, "05:14:00", "05:23:20", |group| is(group, Verdict::Ok) && is_calm(group));
    }
    throughout("surge-rollout/parcel-service", "05:08:00", END, |group| is(group, Verdict::Ok));
    throughout("scale-to-zero/thumbnailer", "05:01:00", END, |group| {
        is_calm(group) && !is(group, Verdict::Rebalancing) && !advises(group, "restarts")
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_commit_that_leaps_is_a_loss_and_no_throughput() {
    let skipped = |group: &GroupView, cause: SkipCause, records: std::ops::Range<u64>| {
        let is_it = |what: &GroupEventKind| matches!(what, GroupEventKind::Skipped { cause: c, records: r, .. } if *c == cause && records.contains(r));
        is_trouble(group) && group.rebalances.side.iter().filter(|event| is_it(&event.what)).count() == 1
    };
    // It read 5 records a second, fell off the log, and jumped to the end.
    at("skipped-loss/metrics-writer", "05:18:30", |group| skipped(group, SkipCause::Retention, 3700..4200));
    // It read at most 50 a second.
    at("reset-forward/ledger-reader", "05:06:20", |group| skipped(group, SkipCause::Reset, 27_500..27_900));
    for (recording, time, most) in [("skipped-loss", "05:18:30", 7.0), ("reset-forward", "05:06:20", 60.0)] {
        let snapshot: Value =
            serde_json::from_str(&output("snapshot", recording, &["--at", time, "--format", "json"])).expect("JSON");
        assert!(snapshot["groups"][0]["lag_rise"]["output_before"].as_f64().is_none_or(|rate| rate < most));
    }
    let check = output("check", "skipped-loss", &["--at", "05:17:59"]);
    assert!(check.contains("LAGGING at metrics-0, lost 4.08k records; retention"), "{check}");
    let report = output("report", "skipped-loss", &["--format", "markdown", "--to", "05:19:00"]);
    assert!(report.contains("fell off the log and skipped 4") && report.contains("Highest output: 6/s"), "{report}");
    let metrics = output("snapshot", "reset-forward", &["--format", "prometheus"]);
    assert!(
        metrics.contains(r#"lagtop_group_skipped_records_total{group="ledger-reader",cause="reset"} 27"#),
        "{metrics}"
    );
}

#[test]
fn a_sum_over_some_partitions_is_no_rate() {
    // 24 records a second arrive, and each member reads 5. Only some partitions have a history.
    let capacities_exceed =
        |it: &GroupView, least: f64| it.members.iter().filter_map(|it| it.capacity).all(|it| it > least);
    at("first-cap/cap", END, |it| it.rates.written.is_none_or(|it| it.per_second > 19.0) && capacities_exceed(it, 4.0));
    at("first-two-b/two-b", END, |group| !advises(group, "hot_partition") && capacities_exceed(group, 7.0));
    // It took 590 s more. Four of six partitions have no commit yet.
    at("earliest-b", "05:17:20", |group| !matches!(drain(group), Drain::In(time) if time.as_secs() < 450));
    // It took 367 s more.
    at("earliest", "05:20:20", |group| matches!(drain(group), Drain::In(time) if (310..420).contains(&time.as_secs())));
}

#[test]
fn an_empty_partition_does_not_hide_the_remedy_from_a_first_look() {
    // Two equal members read 14/s each. Four partitions receive 7.5/s each, and the fifth nothing. Five members cured it.
    at("first-empty/slow", END, |group| advises(group, "more_members"));
}

#[test]
fn an_outage_and_a_slow_leak_are_trouble() {
    at("outage", "05:20:20", is_critical);
    throughout("leak", "05:17:00", "05:23:20", |group| is(group, Verdict::Lagging) && is_critical(group));
}
