//! The second answer: after a step that failed, and while a disturbance recurs.

use lagtop::internal::diagnosis::{GroupView, Severity, Verdict};
use lagtop::internal::report::advice_text;

use super::invariants::seeds;
use super::observed::{begins_with, lacks, says};
use super::replay::{END, at, is, is_calm, throughout};
use super::simulator::follow::first_remedies;
use super::simulator::relapse::{Recurring, Setback, UselessFix};
use crate::support::{group, lagtop, recordings, run};

/// For how long the manual says that lagtop may advise a wait, in seconds.
const LONGEST_WAIT: i64 = 300;

fn never_says(words: &'static str) -> impl Fn(&GroupView) -> bool {
    move |group| !group.advice().iter().any(|advice| advice_text(advice).contains(words))
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_crash_loop_is_the_cause_of_the_lag_until_it_is_mended() {
    // From 14:35:30 to 14:46:30, one Java member dies 15 s after each start.
    throughout("crash-loop/label-print", "14:39:40", "14:46:00", |group| {
        begins_with("crash_loop")(group) && says("the group stands still for")(group) && !is(group, Verdict::CatchingUp)
    });
    // It never commits its last partition, whose records are sound.
    throughout("crash-loop/label-print", "14:39:40", END, never_says("skip it"));
    throughout("crash-loop/label-print", "14:50:00", END, lacks("crash_loop"));
    at("crash-loop/label-print", "14:53:00", is_calm);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_crash_loop_shows_without_the_coordinator_log() {
    throughout("opened-shared-id-crash-loop/backend", "14:35:00", "14:37:40", begins_with("crash_loop"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_member_that_dies_before_its_first_commit_is_no_slow_poller() {
    // With DESCRIBE alone. One member of each group is killed 15 s after it got its partitions, until 06:13:18. All members
    // were restarted at 06:09:58, in vain.
    for name in ["killed-members/rd-loop", "killed-members/java-loop"] {
        throughout(name, "06:08:30", "06:13:30", |group| {
            begins_with("crash_loop")(group) && never_says("skip it")(group)
        });
        at(name, END, |group| !group.advice().iter().any(|advice| advice_text(advice).contains("Pay-2")));
    }
}

#[test]
fn a_slow_replacement_beside_a_fast_peer_is_no_shared_limit() {
    // With DESCRIBE alone. One of two librdkafka members reads 5 records a second, and the other 25. The slow one is replaced
    // at 12:14:48 by one that is as slow, and that gets the other partitions. It is mended at 12:19:20.
    throughout("slow-replacement/price-cache", "12:13:40", "12:14:45", begins_with("slow_member"));
    throughout("slow-replacement/price-cache", "12:16:40", "12:19:15", says("The replacement is slow too"));
    throughout("slow-replacement/price-cache", "0", END, |group| {
        lacks("shared_limit")(group) && never_says("add members")(group)
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_commit_that_keeps_returning_blames_its_record_until_it_stays_away() {
    // With DESCRIBE alone. A Java member of a KIP-848 group auto-commits, and seeks back to a failing record from 15:21:47 to
    // 15:39:47. Its commit moves back to offset 300 five times, the second time at 15:23:33.
    let name = "returning-commit/points-java";
    throughout(name, "15:23:35", "15:44:45", says("offset 300"));
    throughout(name, "15:23:35", END, |group| lacks("shared_limit")(group) && lacks("shared_group_id")(group));
    throughout(name, "15:24:00", "15:44:45", |group| group.judgement.severity == Severity::Critical);
    throughout(name, "15:45:05", END, |group| is_calm(group) && lacks("left_behind")(group));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_longer_session_is_advised_once() {
    // A member crashes every half minute. The session was raised at 14:21:41 and at 14:24:36.
    at("shop/fraud-scoring", "14:20:00", begins_with("session_timeout"));
    throughout("shop/fraud-scoring", "14:24:08", "14:26:51", lacks("session_timeout"));
    at("shop/fraud-scoring", "14:24:08", says("A session timeout of 20s did not help"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_longer_session_is_still_advised_for_a_member_that_freezes() {
    // A process freezes for 11 s, with a session of 6 s. It has the advised timeout from 14:36.
    throughout("short-session/sensor-log", "14:32:00", "14:35:40", begins_with("session_timeout"));
    throughout("short-session/sensor-log", "14:41:00", END, |group| is_calm(group) && lacks("crash_loop")(group));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn an_autoscaler_is_no_deployment() {
    // From 14:26:50 to 14:38, the group has between 3 and 6 members.
    throughout("autoscaler-flaps/geo-enrich", "14:33:00", "14:37:40", |group| {
        group.judgement.severity == Severity::Warn && begins_with("autoscaler")(group)
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn restarts_of_a_whole_group_and_evictions_are_neither_an_autoscaler_nor_a_crash_loop() {
    for name in ["shop/stock-sync", "crash-loop-off/invoice-api"] {
        throughout(name, "0", END, lacks("autoscaler"));
    }
    for name in ["clickhouse-overload/ch-clicks", "poll-848/poll-848", "invoices/invoices"] {
        throughout(name, "0", END, lacks("crash_loop"));
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_restart_that_did_not_help_is_not_advised_again() {
    // The owner of a poisoned record was restarted at 14:24:00.
    at("shop/stock-sync", "14:23:40", says("restart that member"));
    throughout("shop/stock-sync", "14:25:58", "14:26:45", |group| {
        says("A restart did not help")(group) && never_says("restart that member")(group)
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn what_changed_says_what_came_of_an_attempt() {
    let file = recordings::path("shop");
    let report = run(&mut lagtop(&["snapshot", &file, "--at", "14:24:08Z", "--format", "json"])).json();
    let changes = group(&report, "fraud-scoring")["what_changed"].as_array().expect("a list").clone();
    let raise = changes.iter().find(|change| change["kind"] == "timeout");
    assert!(raise.is_some_and(|raise| raise["outcome"] == "did_not_help"), "{changes:#?}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_partition_that_waits_for_its_turn_is_not_stuck() {
    // The broker was down until 14:28:59, and the members drain their partitions one after the other.
    for id in ["shop/checkout-payments", "shop/price-cache", "shop/warehouse-picking"] {
        throughout(id, "14:29:00", "14:33:50", lacks("stuck_record"));
    }
    throughout("shop/stock-sync", "14:20:00", "14:23:40", begins_with("stuck_record"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_hot_key_alone_needs_no_assignor() {
    at("shop/fraud-scoring", "14:36:35", |group| begins_with("hot_partition")(group) && never_says("Java")(group));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn more_partitions_come_with_their_risks_and_are_not_asked_for_twice() {
    // Three members share one partition. More were added at 14:20:07, and have no owner until 14:22:08.
    let name = "too-few-partitions/sms-send";
    throughout(name, "14:18:20", "14:20:00", |group| says("auto.offset.reset")(group) && says("keys move")(group));
    throughout(name, "14:20:20", "14:21:00", begins_with("await_effect"));
    throughout(name, "14:20:20", "14:22:00", |group| {
        never_says("Add partitions")(group) && !is(group, Verdict::CatchingUp)
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn one_busy_host_comes_before_more_partitions() {
    throughout("opened-one-host-has-all/media-scan", "14:19:20", "14:20:00", says("run on the host 127.0.0.11"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_pauses_of_a_rollout_are_no_missed_forecast() {
    throughout("range-many-topics/order-sync", "14:22:40", "14:25:20", never_says("rose only"));
}

#[test]
#[ignore = "long: simulates hours of polls"]
fn a_disturbance_that_recurs_is_named_and_never_waited_for() {
    let runs: Vec<Recurring> = seeds(40).map(Recurring::of).collect();
    for run in &runs {
        assert!(run.waits_after_third == 0 && run.recoveries_after_third == 0, "{run:?}");
        assert!(run.is_named && !run.is_named_after_cure, "{run:?}");
    }
}

#[test]
#[ignore = "long: simulates hours of polls"]
fn a_useless_fix_is_not_advised_again_and_its_wait_ends() {
    let runs: Vec<UselessFix> = seeds(40).filter_map(UselessFix::of).collect();
    for setback in Setback::ALL {
        assert!(runs.iter().any(|run| run.setback == setback), "the first step for {setback:?} was never taken");
    }
    for run in &runs {
        assert!(run.repeated.is_none() && run.waited_seconds <= LONGEST_WAIT, "{run:?}");
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_cause_that_was_named_for_a_while_does_not_become_unknown_with_the_next_commit() {
    // One partition's records cost more. Its owner is fast or slow, depending on where its last batch was from.
    let remedies = first_remedies(115_000_242);
    let spells: Vec<_> = remedies.chunk_by(|a, b| a.1 == b.1).map(|polls| (polls[0].0, polls[0].1)).collect();
    assert!(spells.iter().any(|(_, remedy)| *remedy == "costly_records"), "{spells:?}");
    let wavers = |spells: &[(i64, &str)]| {
        matches!(spells, [(named, "costly_records"), (lost, "where_to_look"), (back, "costly_records")]
            if lost - named > 20 && back - lost < 50)
    };
    assert!(!spells.windows(3).any(wavers), "{spells:?}");
}
