//! Advice on recordings whose truth is known, and on simulated groups that follow it. The conditions are model-labelled.

use lagtop::internal::diagnosis::GroupView;
use lagtop::internal::report::advice_text;

use super::production::output;
use super::replay::{END, advises, at, throughout};
use super::simulator::follow::Followed;
use super::simulator::workload::Fault;

fn begins_with(group: &GroupView, remedy: &str, words: &str) -> bool {
    group.advice().first().is_some_and(|advice| advice.remedy == remedy && advice_text(advice).contains(words))
}

#[test]
fn the_last_member_to_show_that_a_database_has_recovered_is_not_slow() {
    // Two Java KIP-848 members were equally slow, until their database was repaired at 19:39:34.
    throughout("database-recovers/ledger", "19:39:24", "19:40:04", |it| {
        begins_with(it, "shared_limit", "slowed together") || begins_with(it, "await_effect", "sped up")
    });
    at("database-recovers/ledger", "19:39:34", |it| begins_with(it, "shared_limit", "slowed together"));
    at("database-recovers/ledger", "19:40:04", |it| begins_with(it, "await_effect", "sped up"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn advice_that_failed_is_not_given_again() {
    // All members together are capped at 15 records a second. There were 3, and are 12 since 05:33.
    throughout("cap", "05:33:10", "05:35:30", |group| begins_with(group, "await_effect", "3 to 12 members"));
    throughout("cap", "05:36:00", END, |it| {
        begins_with(it, "shared_limit", "12 members read no more than 3 did (15/s)")
    });
    let report = output("report", "cap", &["--format", "markdown"]);
    assert!(report.contains("(3 → 12 members): 15/s → 15/s"), "{report}");
    // The owner of an expensive partition was replaced.
    at("costly", "05:36:20", |group| begins_with(group, "costly_records", "Records of costly-2 probably cost more"));
    // It delays its records by 120 s, with 2 members and with 4.
    throughout("delay", "05:18:00", END, |group| {
        begins_with(group, "waits_on_purpose", "time-lag")
            && group.advice()[0].found.settings[0].value.as_deref() == Some("3m")
    });
    at("delay", "05:35:50", |group| {
        begins_with(group, "waits_on_purpose", "from 2 to 4 members did not cut the delay")
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn advice_that_deletes_skips_or_stops_needs_evidence() {
    throughout("crash-abandoned/backend", "0", END, |group| !advises(group, "not_subscribed"));
    // The idle member holds the only standby of a task.
    throughout("streams-standby/visit-stats", "0", END, |group| !advises(group, "surplus_members"));
    throughout("quota", "05:19:00", "05:23:20", |it| {
        begins_with(it, "where_to_look", "quota")
            && it.advice()[0].suspect() == Some("fetch_quota")
            && it.advice()[0].command().is_none()
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_first_advice_answers_the_verdict() {
    // The owner of one partition hangs, and three other members are idle.
    at("real-names/prod.notifications.email-sender.v1", "05:05:30", |it| {
        begins_with(it, "where_to_look", "thread dump") && it.advice()[0].suspect() == Some("silent_members")
    });
    at("never-assigned/checkout", "05:16:00", |group| begins_with(group, "shared_group_id", "two applications"));
    at("two-b", "05:31:50", |group| begins_with(group, "stuck_record", "two-b-6"));
    // Its records wait no longer than its name says.
    throughout("retry-topic/mailer-retry-160000", "05:02:00", END, |it| it.advice().is_empty());
    throughout("mirror-target/shipping", "05:08:00", "05:42:00", |it| {
        it.advice().iter().all(|it| advice_text(it).contains("MirrorMaker"))
    });
    for (group, remedy) in [("hot", "hot_partition"), ("leak", "more_members"), ("skew", "skewed_lag")] {
        at(group, "05:23:20", |group| begins_with(group, remedy, ""));
    }
    at("slow", "05:23:20", |group| super::late_start::names_or_suspects(group, "slow_member"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn common_situations_get_their_own_advice() {
    let cases = [
        // The input rose, and the output with it. Then partitions and members were doubled.
        ("maxed/maxed", "05:04:39", "05:08:59", "more_members", "Add partitions"),
        ("clicks-off/clicks", "05:07:39", "05:08:39", "skewed_lag", ""),
        ("one-partition/ingest-consumer", "05:21:40", "05:23:20", "hot_partition", "ingest-transactions-0"),
        ("gone/gone", "05:12:49", "05:12:57", "draining", "had no members"),
        ("replay/stock-projector", "05:18:18", "05:19:00", "draining", "moved back"),
        // KIP-848 members that need 100 s for a batch hand over to three new ones.
        ("sale/sale", "05:16:09", "05:18:09", "handover", "Wait"),
        ("sale/sale", "05:21:09", "05:21:29", "handover", "Wait"),
        // All members were blocked by their output, and evicted.
        ("output-down/logstash", "05:16:00", "05:19:40", "no_consumers", "blocked"),
        ("output-down/logstash", "05:21:50", "05:22:00", "slow_poll", "blocked at once"),
        // A release dropped one listener of an application that has one for each topic.
        ("listeners/order-service", "05:13:30", "05:20:30", "no_consumers", "legacy-carts"),
        ("oom/pdf-worker", "05:24:50", "05:25:00", "session_timeout", "crashes"),
        ("fetch-stops/notifier", "05:14:50", "05:15:00", "stuck_record", "restart"),
    ];
    for (name, from, until, remedy, words) in cases {
        throughout(name, from, until, |group| begins_with(group, remedy, words));
    }
    throughout("maxed/maxed", "05:13:39", "05:14:39", |it| {
        it.judgement.verdict == lagtop::internal::diagnosis::Verdict::CatchingUp && !advises(it, "more_members")
    });
    // Members fail at a record, and join again every few seconds.
    at("malformed/clickhouse-bids", "05:16:00", |it| begins_with(it, "silent_members", "a record that fails"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn members_of_equal_speed_are_not_slow() {
    throughout("ramp", "05:22:00", "05:29:20", |group| !advises(group, "slow_member"));
    // The two owners of an expensive topic are behind.
    throughout("mixed", "05:21:00", "05:27:20", |group| {
        !advises(group, "slow_member") && !advises(group, "shared_limit")
    });
    let blames_records = |group: &GroupView| {
        let suspects = group.advice()[0].figures();
        begins_with(group, "costly_records", "mixed.video")
            || ["cause", "alternative"].iter().any(|key| suspects.get(*key).is_some_and(|it| it == "costly_records"))
    };
    let polls = super::replay::moments("mixed", "05:21:00", "05:27:20");
    let blaming = polls.iter().filter(|(_, group)| blames_records(group)).count();
    assert!(10 * blaming >= 8 * polls.len(), "{blaming} of {}", polls.len());
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_scale_out_is_not_advised_again_before_rare_commits_show_its_effect() {
    // The second one follows a deployment closely.
    for seed in [1_200_380, 1_200_879] {
        let followed = Followed::pinned(seed).expect("trouble");
        assert!((followed.steps.len() == 2 || followed.named_by == Some(1)) && !followed.is_repeated, "{followed:?}");
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn following_the_advice_finds_the_cause() {
    let all: Vec<Followed> = (0..6).filter_map(Followed::of).collect();
    for Followed { seed, fault, steps, named_by, is_harmful, is_repeated, .. } in &all {
        // Causes that only rates show are scored by `cargo bench --bench simulation`.
        let has_stopped = *fault < Fault::Overload;
        assert!(!is_harmful && !is_repeated && (*named_by == Some(1) || !has_stopped), "{seed}: {fault:?} {steps:?}");
    }
    assert!(all.iter().any(|it| it.fault < Fault::Overload), "{all:?}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn only_owners_that_stop_during_the_trouble_point_to_a_record() {
    // A member hangs soon after a deployment, before its first commit. And the only member keeps dying at a record.
    for seed in [9_100_664, 9_100_833] {
        let followed = Followed::pinned(seed).expect("trouble");
        assert!(followed.is_first_right, "{followed:?}");
    }
}
