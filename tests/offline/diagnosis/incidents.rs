//! Recordings of real clients on Kafka 4.4. The truth is how each workload was set up, or what happened next. The
//! conditions are model-labelled. A recording whose name ends in `-off` has no `__consumer_offsets`.

use lagtop::internal::diagnosis::{Direction, Drain, GroupView, Severity, Tally, TallyPart, Verdict};
use lagtop::internal::report::advice_text;

use super::replay::{END, advises, at, frames, is, is_calm, moments, path, replay, throughout};
use super::{capacity, describe, drain, remedies, rule};
use crate::support::{lagtop as command, run};

/// Each of these members reads 20 records a second.
#[test]
#[ignore = "long: replays whole recordings"]
fn capacity_is_what_a_member_reads() {
    let right = |group: &GroupView| (18.0..=22.0).contains(&capacity(group));
    throughout("turn-batch", "00:32:30", END, |group| right(group) && drain(group) == Drain::Never);
    at("turn-batch", "00:36:30", |group| advises(group, "more_members"));
    at("need-classic-off/need-classic", "00:29:11", |group| right(group) && drain(group) == Drain::Never);
    at("need-848-first/need-848", "00:42:55", |group| right(group) && !advises(group, "skewed_lag"));
    // The broker was away twice.
    throughout("hot-partition/hot", "00:27:00", END, right);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn only_a_partition_that_is_stuck_is_stalled() {
    let without_stuck_record = [
        "abandoned-groups",
        "burst-java-848",
        "bursts",
        "checkpoints",
        "five-clients-off",
        "hot-partition",
        "idle-members",
        "leave-and-crash",
        "lost-marker",
        "need-848-first",
        "need-classic-off",
        "ok-commit60",
        "ok-steady",
        "poll-848",
        "poll-auto",
        "poll-nocommit",
        "returns-off",
        "scale-out",
        "slow-drop",
        "slow-member-java",
        "slow-rd-watched",
        "slowb-plan",
        "streams-repartition",
        "turn-batch",
        "waits-its-turn-1kb",
    ];
    for name in without_stuck_record {
        let moments = replay(frames(name, None));
        // `nightly` has a commit past the end of its log.
        let is_stuck = |id: &str| id.starts_with("poison-") || id == "nightly";
        for (time, group) in moments.iter().filter(|(_, group)| !is_stuck(group.id.raw())) {
            assert!(!is(group, Verdict::Stalled), "{name}/{} at {time}: {}", group.id, describe(group));
        }
    }
    let waits = |group: &GroupView| !advises(group, "stuck_record");
    at("waits-its-turn-1kb/parcel-worker", END, |group| is(group, Verdict::CatchingUp) && waits(group));
    at("slowb-plan", "00:35:00", waits);
    let blames_offset_150 = |group: &GroupView| {
        let blamed = group.judgement.lead().and_then(|lead| lead.partition);
        is(group, Verdict::Stalled) && blamed.is_some_and(|index| group.partitions[index].commit == Some(150))
    };
    throughout("pill-exit", "00:27:10", "00:34:00", blames_offset_150);
    // Each owner commits its other partitions as it exits. That is no reset.
    at("pill-exit", END, |group| group.skipped == 0);
    throughout("pill-retry", "00:33:50", "00:53:00", blames_offset_150);
    at("pill-retry", END, |group| blames_offset_150(group) && advises(group, "stuck_record"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_root_cause_is_the_first_remedy() {
    let first = |group: &GroupView, remedy: &str| remedies(group).first() == Some(&remedy);
    at("pill-exit", "00:29:08", |group| first(group, "stuck_record"));
    at("pill-retry", "00:59:50", |group| is(group, Verdict::Stalled) && remedies(group) == ["stuck_record"]);
    // c1 reads 4 records a second and the others 20. Without it, the lag drained in 146 s.
    at("slow-drop", "00:42:20", |group| first(group, "slow_member"));
    at("hot-partition/hot", "00:27:07", |group| first(group, "hot_partition") && !advises(group, "skewed_lag"));
    // The advice was followed by then.
    at("poll-auto", "00:37:00", |group| !advises(group, "slow_poll"));
    // Its members are evicted before their first automatic commit.
    at("poll-nocommit", "00:46:25", |group| advises(group, "slow_poll") && !advises(group, "commits_nothing"));
    // Eight members on 5 + 2 partitions: range leaves out two of the three that are idle.
    at("idle-members/c-rd-range", END, |group| advises(group, "small_topics"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn settings_work_with_the_groups_client() {
    let says = |group: &GroupView, words: &str| {
        group.advice().iter().any(|advice| format!("{} {advice:?}", advice_text(advice)).contains(words))
    };
    // Batches take 15 s. The storm went on at 20 s and ended at 40 s.
    at("poll-848", "00:29:08", |group| {
        let advice = group.advice().iter().find(|advice| advice.remedy == "slow_poll");
        advice.and_then(|advice| advice.found.settings[0].value.as_ref()?.parse::<u64>().ok()) >= Some(30_000)
    });
    at("idle-members/c-rd-range", END, |it| says(it, "roundrobin,range") && !says(it, "org.apache.kafka"));
    at("leave-and-crash/c-kafkago-rr", END, |group| !says(group, "CooperativeSticky"));
    at("slow-rd-watched/slow-rd", END, |group| says(group, "max.poll.interval.ms"));
}

/// From the diagnosis benchmark, with the Java client's default settings.
#[test]
fn large_and_uneven_batches_keep_their_estimate() {
    // KIP-848: it reads 50 records a second, and its commits are off by up to a batch of 500.
    throughout("burst-java-848", "03:27:20", "03:30:00", |group| (48.0..=52.0).contains(&capacity(group)));
    // It reads 10 a second, and its batches grow from 5 s to 50 s.
    throughout("slow-member-java", "03:27:30", "03:29:25", |it| is(it, Verdict::Lagging) && drain(it) == Drain::Never);
}

/// The group grew from one member to three. Each reads 50 records a second.
#[test]
#[ignore = "long: replays whole recordings"]
fn commits_in_the_background_make_no_member_look_slow() {
    throughout("scale-out/overload-java-848", "0", END, |it| !advises(it, "slow_member") && !advises(it, "skewed_lag"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_group_between_two_cooperative_rounds_is_neither_stopped_nor_too_large() {
    throughout("scale-out/overload-streams", "0", END, |it| {
        !is(it, Verdict::Stopped) && !advises(it, "surplus_members")
    });
}

/// The two slow members have the same client id and host.
#[test]
fn polls_tell_slow_polls_from_restarts_and_lost_sessions() {
    at("returns-off/slow-poll-java-848", END, |group| remedies(group) == ["slow_poll"]);
    throughout("returns-off/slow-poll-java-848", "0", END, |group| !advises(group, "session_timeout"));
    at("returns-off/restarts-java", END, |group| remedies(group) == ["restarts"]);
}

/// The record is in partition 1, but its owner also has partition 0.
#[test]
fn every_partition_of_a_crash_loop_is_named() {
    let mut moments = moments("scale-out/poison-exit-java", "0", END).into_iter();
    let (_, group) = moments.find(|(_, group)| advises(group, "stuck_record")).expect("the advice");
    let text = advice_text(&group.advice()[0]);
    assert!(text.contains("offset 301 of") && text.contains("offset 306 of") && !text.contains("reset"), "{text}");
}

#[test]
fn polls_find_a_crash_loop_whose_members_they_never_see() {
    throughout("pill-unseen-off/poison-exit-java", "03:27:00", "03:29:00", |group| rule(group) == "crash_loop");
}

/// These clients commit only after a batch, which takes 25 s or more with a backlog.
#[test]
#[ignore = "long: replays whole recordings"]
fn a_burst_in_a_long_batch_is_no_overload() {
    for client in ["aio", "ck", "go", "js", "kp"] {
        let name = format!("five-clients-off/burst-{client}");
        throughout(&name, "0", END, |group| {
            group.judgement.severity != Severity::Critical && group.advice().iter().all(|it| it.remedy == "draining")
        });
        throughout(&name, "19:33:25", "19:36:00", |group| is(group, Verdict::CatchingUp));
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_slow_member_is_named_with_every_client_and_never_stopped() {
    for client in ["aio", "ck", "go", "js", "kp"] {
        let name = format!("five-clients-off/slow-{client}");
        // The commits of these two do not show yet that the member is as slow in each of its partitions.
        let may_be_suspect = ["ck", "kp"].contains(&client);
        throughout(&name, "19:33:25", "19:36:40", |it| {
            let is_suspect = it.advice().len() == 1 && it.advice()[0].suspect() == Some("slow_member");
            is(it, Verdict::Lagging) && (remedies(it) == ["slow_member"] || (may_be_suspect && is_suspect))
        });
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_backlog_that_new_members_take_over_is_not_in_flight() {
    throughout("five-clients-off/over-js", "19:33:25", "19:38:15", |group| rule(group) != "in_flight");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn no_plan_is_offered_for_a_member_that_hangs() {
    at("five-clients-off/poison-kp", "19:35:00", |group| is(group, Verdict::Stopped) && !group.would_gain());
    let file = path("five-clients-off");
    let screen = ["--format", "svg", "--screen", "group:poison-kp", "--at", "19:35 UTC"];
    let picture = run(command(&["snapshot", &file]).args(screen)).out;
    let words: Vec<&str> =
        picture.lines().filter_map(|line| line.strip_suffix("</text>")?.rsplit('>').next()).collect();
    let text = words.join(" ");
    assert!(
        text.contains("1 of 2 members hangs")
            && text.contains("thread dump of 127.0.0.1#039d")
            && !text.contains(" on 127."),
        "{text}"
    );
}

/// kafkajs retries for ten seconds before it leaves.
#[test]
#[ignore = "long: replays whole recordings"]
fn polls_find_a_crash_loop_of_kafkajs() {
    throughout("five-clients-off/poison-js", "19:34:40", END, |group| rule(group) == "crash_loop");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn ordinary_situations_raise_no_alarm() {
    throughout("streams-repartition/tally-app", "00:41:11", END, |it| is(it, Verdict::Ok) && remedies(it).is_empty());
    at("lost-marker/marker-expired", END, |group| is_calm(group) && !advises(group, "retention"));
    at("bursts/burst-worker", "00:43:56", |group| is(group, Verdict::CatchingUp));
    // Two commits fell into outages of the broker.
    throughout("ok-commit60", "0", END, |it| it.judgement.severity != Severity::Critical || rule(it) == "no_leader");
    throughout("ok-steady", "0", END, |group| group.judgement.severity != Severity::Critical);
    at("ok-steady", "00:51:00", |group| group.direction == Direction::Flat);
    throughout("ok-steady", "0", "00:53:00", |group| matches!(group.direction, Direction::Flat | Direction::Unknown));
}

#[test]
fn jobs_are_judged_from_checkpoint_to_checkpoint() {
    for healthy in ["checkpoints/ckpt-1m", "checkpoints/ckpt-3m", "checkpoints/ckpt-10m"] {
        at(healthy, END, |group| is(group, Verdict::Ok) && is_calm(group) && group.direction == Direction::Flat);
    }
    at("checkpoints/ckpt-half", END, |group| is(group, Verdict::Lagging) && drain(group) == Drain::Never);
    at("checkpoints/ckpt-dead", END, |group| group.judgement.rank() == (Severity::Critical, Verdict::Stopped));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn closed_console_consumers_are_dormant() {
    at("abandoned-groups/console-consumer-10007", END, |group| is_calm(group) && group.is_dormant());
    let table = run(&mut command(&["snapshot", &path("abandoned-groups")])).out;
    let dormant = table.matches("dormant: ").count();
    assert!(dormant > 30 && table.contains(&format!("  {dormant} dormant")), "{table}");
}

#[test]
fn the_header_counts_input_like_output() {
    let moments = replay(frames("checkpoints", None));
    let newest = moments.iter().rev().take(5);
    let parts: Vec<TallyPart> = newest.map(|(_, group)| TallyPart::of(group)).collect();
    let rates = parts.iter().collect::<Tally>().rates;
    // Five groups read one topic of 10 records a second. One has stopped, and one reads half.
    let rates = [rates.written, rates.consumed].map(|rate| rate.expect("a rate").per_second.round() as u64);
    assert_eq!(rates, [50, 35]);
}
