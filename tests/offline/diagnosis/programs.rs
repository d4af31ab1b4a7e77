//! The advice fits the program that runs the group. These are recordings of off-the-shelf programs on Kafka 4.4.

use lagtop::internal::diagnosis::GroupView;
use lagtop::internal::report::advice_text;

use super::late_start::is_first_step;
use super::observed::says;
use super::replay::{advises, at, throughout};

fn never_says(words: &str) -> impl Fn(&GroupView) -> bool {
    move |group| !group.advice().iter().any(|advice| advice_text(advice).contains(words))
}

#[test]
fn clickhouse_gets_more_consumers_only_with_a_thread_for_each() {
    let table = "clickhouse-overload/ch-clicks";
    throughout(table, "02:06:00", "02:07:00", says("kafka_num_consumers"));
    throughout(table, "02:06:00", "02:07:00", says("kafka_thread_per_consumer=1"));
    // One consumer read 20 records a second from 02:05, and so did two from 02:08.
    throughout(table, "02:09:20", "02:10:00", |group| {
        let change = group.changes.last().expect("a scale-out");
        says("kafka_thread_per_consumer=1")(group) && change.before.is_none_or(|before| before > 17.0)
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_member_that_kept_rejoining_was_not_evicted_for_a_slow_poll() {
    throughout("clickhouse-overload/ch-clicks", "02:05:00", "02:05:40", |group| !advises(group, "slow_poll"));
}

#[test]
fn a_job_without_members_needs_parallelism_and_no_partitions() {
    // It has 2 readers for 6 partitions.
    throughout("flink-slow-sink/fraud-score", "02:02:20", "02:07:40", says("job's parallelism"));
    throughout("flink-slow-sink/fraud-score", "02:02:20", "02:07:40", never_says("Add partitions"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn an_assignor_that_a_deployment_did_not_change_gives_way_to_the_next_option() {
    // Quix Streams overwrites the setting. Both processes had restarted with it by 02:04:15.
    at("quix-skew/sensor-agg", "02:03:10", says("Switch to the roundrobin assignor"));
    throughout("quix-skew/sensor-agg", "02:06:00", "02:09:00", |group| {
        is_first_step(group, "skewed_lag") && says("Scale from 2 to")(group) && says("is still range")(group)
    });
}

#[test]
fn faststream_is_not_offered_the_java_class() {
    throughout("faststream-skew/notify-push", "02:02:00", "02:04:00", |group| {
        says("3 members")(group) && never_says("Java")(group)
    });
}

#[test]
fn the_end_of_a_first_incident_is_no_usual_peak() {
    throughout("faststream-skew/notify-push", "02:06:00", "02:09:00", |group| {
        !group.judgement.reasons.iter().any(|finding| finding.reason.to_string().contains("usual for this group"))
    });
}

#[test]
fn a_connect_sink_that_misses_a_commit_may_be_blocked() {
    let sink = "connect-blocked/connect-audit-file";
    throughout(sink, "02:00:20", "02:03:00", never_says("match a filter"));
    at(sink, "02:00:20", says("/connectors/audit-file/status"));
}
