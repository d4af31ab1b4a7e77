//! What was seen comes before what is inferred: everyday situations of real clients, a drill on three brokers, and scripted
//! clusters in which a guess is wrong. The right answers are model-labelled.

use lagtop::internal::diagnosis::{GroupView, Severity, Verdict};
use lagtop::internal::report::advice_text;
use serde_json::Value;

use super::production::is_critical;
use super::remedies;
use super::replay::{END, advises, at, is, moments, path, throughout};
use crate::support::{lagtop, run};

pub(super) fn begins_with(remedy: &'static str) -> impl Fn(&GroupView) -> bool {
    move |group| remedies(group).first() == Some(&remedy)
}

pub(super) fn says(words: &'static str) -> impl Fn(&GroupView) -> bool {
    move |group| group.advice().first().is_some_and(|advice| advice_text(advice).contains(words))
}

pub(super) fn lacks(remedy: &'static str) -> impl Fn(&GroupView) -> bool {
    move |group| !advises(group, remedy)
}

/// All groups of a recording, at its end or at a time. Shared causes need the other groups.
pub(super) fn snapshot(recording: &str, time: Option<&str>) -> Value {
    let mut command = lagtop(&["snapshot", &path(recording), "--format", "json", "--utc"]);
    let ran = run(command.args(time.into_iter().flat_map(|time| ["--at", time])));
    serde_json::from_str(&ran.out).expect("JSON")
}

pub(super) fn group<'a>(snapshot: &'a Value, id: &str) -> &'a Value {
    snapshot["groups"].as_array().and_then(|all| all.iter().find(|it| it["group"] == id)).expect("the group")
}

fn texts<'a>(list: &'a Value, field: &str) -> Vec<&'a str> {
    list.as_array().into_iter().flatten().filter_map(|entry| entry[field].as_str()).collect()
}

#[test]
#[ignore = "long: replays whole recordings"]
fn members_that_left_are_brought_back_and_the_rest_are_not_called_slow() {
    let connector = "failed-tasks/connect-warehouse-sink";
    throughout(connector, "19:32:17", "19:33:17", says("4 members became 2"));
    at(connector, "19:40:57", says("the connector's status"));
    throughout("dead-threads/logstash-app", "19:31:57", "19:32:57", says("6 members became 3"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn what_changed_is_in_json_and_in_the_report() {
    let snapshot = snapshot("failed-tasks", Some("19:33:00"));
    let changed = &group(&snapshot, "connect-warehouse-sink")["what_changed"];
    assert_eq!((texts(changed, "text"), &changed[0]["explains"]), (vec!["4 to 2 members"], &Value::Bool(true)));
    let report = run(&mut lagtop(&["report", &path("poll-loop"), "--format", "markdown"])).out;
    assert!(report.contains("probably after too long between two polls"), "{report}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_rebalance_that_does_not_end_is_the_cause() {
    let name = |recording: &str| format!("blocked-rebalance{recording}/campaign-sender");
    throughout(&name(""), "19:29:37", "19:32:17", begins_with("blocked_rebalance"));
    at(&name(""), "19:32:47", lacks("silent_members"));
    at(&name("-off"), "19:28:37", begins_with("blocked_rebalance"));
    at(&name("-first"), END, |group| is(group, Verdict::Rebalancing) && is_critical(group));
    at(&name("-first-off"), END, |group| is(group, Verdict::Rebalancing));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn evictions_after_a_burst_are_slow_polls_and_the_advice_gets_time_to_work() {
    throughout("poll-loop/claim-scoring", "19:32:37", "19:35:57", begins_with("slow_poll"));
    throughout("poll-loop/claim-scoring", "19:43:57", "19:46:37", begins_with("long_batch"));
    throughout("invoices/invoices", "19:37:14", "19:37:54", says("max.poll.interval.ms"));
    throughout("invoices/invoices", "19:41:54", "19:42:54", lacks("left_behind"));
    throughout("orders/orders", "19:39:14", "19:39:34", |group| remedies(group) == ["await_effect"]);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_new_group_that_reads_from_the_start_neither_pages_nor_waits_on_purpose() {
    throughout("backfill-848/search-indexer", "0", END, |group| !is_critical(group));
    throughout("backfill-classic/audit-archiver", "19:48:57", "19:51:17", |it| is(it, Verdict::CatchingUp));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_cheapest_cure_comes_first_and_alone() {
    throughout("small-topics/logstash-audit", "19:30:47", "19:31:07", lacks("more_members"));
    throughout("small-topics/logstash-audit", "19:30:47", "19:31:07", begins_with("small_topics"));
    throughout("two-assignors/sms-gateway", "19:30:17", "19:31:17", |it| remedies(it) == ["skewed_lag"]);
    at("slow-database-first/ledger-writer", END, says("Probably a shared limit"));
}

#[test]
fn a_log_that_ends_in_an_aborted_transaction_is_not_judged_before_the_fetch() {
    for name in ["aborted-tail/payout-log", "aborted-tail-off/payout-log"] {
        throughout(name, "0", END, |group| group.judgement.severity > Severity::Warn && lacks("silent_members")(group));
        at(name, "18:49:20", |group| is(group, Verdict::Unknown));
        at(name, END, |group| is(group, Verdict::Ok));
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn no_step_does_harm_unannounced() {
    throughout("new-partitions/presence", "19:29:17", "19:31:37", says("records may be skipped"));
    throughout("new-partitions/presence", "19:29:17", "19:31:37", says("Stop all members"));
    throughout("autoscaled/thumbnailer", "19:30:17", "19:37:37", lacks("restarts"));
    throughout("clicks/clicks", "19:53:14", "19:53:54", lacks("session_timeout"));
    at("static-gone/fare-stream", "19:31:17", says("until its session"));
    at("flink/billing", END, |group| {
        group.advice()[0].check_command().is_some_and(|command| command.contains("find-hanging"))
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_lost_coordinator_and_a_slow_leader_are_causes() {
    throughout("brokers/signup", "19:51:34", "19:52:14", says("Broker 2, its coordinator, was lost"));
    throughout("brokers/billing", "19:56:34", "19:57:34", says("the network of broker 1"));
    throughout("brokers/geo", "19:53:24", "19:53:44", begins_with("stuck_record"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn half_of_the_groups_stopping_at_once_is_one_cause_and_each_keeps_its_finding_without_a_reset() {
    let snapshot = snapshot("database-outage", Some("20:02:34"));
    assert_eq!(texts(&snapshot["shared_causes"], "cause"), ["standstill"]);
    let advice = &group(&snapshot, "search")["advice"];
    assert_eq!(texts(advice, "remedy"), ["shared_cause", "silent_members"]);
    assert!(texts(advice, "text")[0].contains("probably") && texts(advice, "command").is_empty(), "{advice}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn no_broker_is_blamed_for_members_that_hang() {
    for (recording, causes) in [("stripe", &[][..]), ("broker-restarts", &["broker_down"]), ("observers", &[])] {
        let snapshot = snapshot(recording, None);
        assert_eq!(texts(&snapshot["shared_causes"], "cause"), causes, "{recording}");
        assert!(texts(&group(&snapshot, "billing")["advice"], "text")[0].contains("shop-"), "{recording}");
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn two_offsets_of_one_partition_are_two_causes_and_one_series() {
    assert_eq!(texts(&snapshot("two-offsets", None)["shared_causes"], "cause"), ["same_offset"; 2]);
    let metrics = run(&mut lagtop(&["snapshot", &path("two-offsets"), "--format", "prometheus"])).out;
    let series: Vec<&str> = metrics.lines().filter(|line| line.starts_with("lagtop_shared_cause_groups")).collect();
    assert!(matches!(series[..], [only] if only.ends_with(" 4")), "{series:?}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn readers_of_a_topic_under_its_minimum_are_not_called_caught_up() {
    let ran = run(&mut lagtop(&["check", &path("minisr")]));
    assert!(ran.code != Some(0) && ran.out.contains("readers get no new records"), "{ran:?}");
    let snapshot = snapshot("minisr", None);
    let [starved, other] = ["billing", "well0"].map(|id| group(&snapshot, id));
    assert_eq!([&starved["verdict"], &starved["severity"], &other["verdict"]], ["UNKNOWN", "warn", "OK"]);
    assert_eq!(texts(&starved["advice"], "remedy"), ["shared_cause"]);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_member_that_cannot_do_what_its_peers_do_is_the_cause_for_advice_and_plan() {
    for recording in ["weak", "weakhot"] {
        assert_eq!(texts(&group(&snapshot(recording, None), "billing")["advice"], "remedy"), ["slow_member"]);
        let plan = run(&mut lagtop(&["plan", &path(recording), "-g", "billing"])).out;
        assert!(plan.contains("replace slow member 10.0.0.1 (recommended)"), "{plan}");
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn what_new_partitions_may_have_skipped_is_counted() {
    // The truth is 1,080. The few records that were read before the first commit count, too.
    at("new-partitions/presence", "19:33:00", |group| {
        super::losses::figure(group, "skipped_records", "possibly_skipped").abs_diff(1080) <= 10
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn groups_that_stop_in_the_same_minute_list_each_other() {
    let snapshot = snapshot("database-outage", Some("20:02:34"));
    assert!(texts(&group(&snapshot, "search")["what_changed"], "kind").contains(&"other_groups"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_name_in_the_configuration_runs_nothing_in_a_shell() {
    let (snapshot, folder) = (snapshot("odd-waits", None), tempfile::tempdir().expect("a folder"));
    for id in ["$(touch PWNED)", "`touch PWNED`"] {
        let lines = texts(&group(&snapshot, id)["advice"], "configuration")[0];
        std::process::Command::new("sh").args(["-c", lines]).current_dir(&folder).output().expect("a shell");
        assert!(!folder.path().join("PWNED").exists(), "{lines}");
        let parsed: toml::Table = lines.parse().expect("TOML");
        assert_eq!(parsed["thresholds"]["group"][0]["match"].as_str(), Some(id));
    }
}

fn first_says(words: &'static str) -> impl Fn(&GroupView) -> bool {
    move |group| group.advice().first().is_some_and(|advice| advice_text(advice).contains(words))
}

#[test]
#[ignore = "long: replays whole recordings"]
fn members_that_keep_leaving_come_before_a_record_or_a_slow_call() {
    // Each worker opens a consumer for ten records, and always reads the first of its two partitions.
    throughout("consumer-per-batch/task-pull", "18:23:20", "18:29:00", begins_with("crash_loop"));
    throughout("opened-consumer-per-batch-one-partition/meter-read", "18:27:20", "18:30:00", |group| {
        !first_says("slow calls")(group)
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_long_rebalance_of_static_members_may_wait_for_ids_that_are_gone() {
    throughout("static-ghosts/event-ingest", "18:25:00", "18:33:20", first_says("group.instance.id"));
    throughout("static-ghosts/event-ingest", "18:29:20", "18:33:20", |group| !first_says("up to")(group));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_topic_that_was_created_again_is_named() {
    throughout("topic-recreated/price-cache", "18:26:00", "18:30:00", first_says("created again"));
    at("topic-recreated-java/audit-copy", "18:24:40", first_says("created again"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn two_slow_members_are_named_although_the_input_rose() {
    // In single polls, one of the other members seems to be behind, too.
    let polls = moments("two-slow-members/geo-tag", "18:26:20", "18:29:00");
    let named = polls.iter().filter(|(_, group)| begins_with("slow_member")(group)).count();
    assert!(10 * named >= 9 * polls.len() && named > 0, "{named} of {}", polls.len());
}

#[test]
#[ignore = "long: replays whole recordings"]
fn no_step_stops_members_while_another_adds_partitions_for_them() {
    throughout("idle-beside-overload/mail-out", "18:26:40", "18:29:00", |group| remedies(group) == ["more_members"]);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn more_partitions_are_not_advised_again_while_the_input_spreads() {
    // The topic grew from two to four partitions at 18:30:06, which is enough.
    throughout("partitions-just-added/mail-out", "18:30:20", "18:33:00", |group| !first_says("Add partitions")(group));
}
