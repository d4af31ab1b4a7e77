//! Three members receive 40 records a second each and read 25, and lagtop starts late without the coordinator log. Only
//! the past shows whether they need help or have become slower.

use std::sync::Arc;

use fastrand::Rng;
use lagtop::internal::diagnosis::GroupView;
use lagtop::internal::report::advice_text;
use serde_json::Value;

use super::late_start::{is_first_step, printed};
use super::replay::path;
use super::simulator::witness::Comparison;
use super::simulator::{CommitStyle, Simulation};
use crate::demo::words;
use crate::support::{assert_matches_schema, lagtop, run};

const INPUT: f64 = 40.0;
const SPEED: f64 = 25.0;

fn group(speed: f64, input: f64) -> Simulation {
    let mut simulation = Simulation::of(Rng::with_seed(1), vec![speed; 3], 12, input);
    (simulation.style, simulation.reads_log) = (CommitStyle::All(5), false);
    simulation
}

/// The group has kept up for over an hour, and its input has now been too much for five minutes.
fn after_input_rose() -> Simulation {
    let mut simulation = group(SPEED, 15.0);
    simulation.run(4000);
    simulation.input = INPUT;
    simulation.run(300);
    simulation
}

/// The group has kept up for over an hour, and all members have now been too slow for `seconds`.
fn after_slowdown(seconds: i64) -> Simulation {
    let mut simulation = group(2.0 * INPUT, INPUT);
    simulation.run(4000);
    simulation.consumers.iter_mut().for_each(|consumer| consumer.capacity = SPEED);
    simulation.run(seconds);
    simulation
}

fn first_text(group: &GroupView) -> String {
    group.advice().first().map_or_default(advice_text)
}

fn is_told_to_check_first(group: &GroupView) -> bool {
    is_first_step(group, "where_to_look") && first_text(group).contains("Check the database, deployments")
}

fn assert_no_cure_for_load(polls: &[Arc<GroupView>]) {
    for group in polls {
        let is_cure = ["more_members", "skewed_lag", "hot_partition"].iter().any(|cure| is_first_step(group, cure));
        assert!(!is_cure, "{}", first_text(group));
    }
}

#[test]
fn without_a_past_a_rise_and_a_slowdown_get_the_same_check_and_then_the_cure() {
    for mut simulation in [after_input_rose(), after_slowdown(300)] {
        simulation.observer.lacks_history = true;
        let polls = simulation.watch(180);
        assert_no_cure_for_load(&polls);
        let last = polls.last().expect("a poll");
        assert!(is_told_to_check_first(last), "{}", first_text(last));
        assert!(
            first_text(last).contains("If the members are as fast as usual: Scale from 3 to "),
            "{}",
            first_text(last)
        );
        let outcome = lagtop::internal::report::Outcome::of_past(simulation.observer.monitor.view().unpacked());
        let json = serde_json::to_value(lagtop::internal::report::json::snapshot(&outcome)).expect("JSON");
        let options = json["groups"][0]["all_options"].as_array().expect("options");
        assert!(options.iter().any(|option| option["outcome"] == "in_time"), "{options:?}");
    }
}

#[test]
fn an_autoscaler_gets_no_number_for_a_group_that_fell_behind_without_a_rise() {
    let metrics = printed("opened-slow-database", "snapshot", &["--at", "01:47:40", "--format", "prometheus"]);
    let has_series = |name: &str| metrics.contains(&format!("{name}{{group=\"index-load\""));
    assert!(has_series("lagtop_group_lag_records") && !has_series("lagtop_group_members_needed"), "{metrics}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn no_output_recommends_the_option_that_waits_for_the_check() {
    let output = |command, flags: &[&str]| {
        printed("opened-slow-database", command, &[&["--at", "01:47:40", "-g", "index-load"], flags].concat())
    };
    let screen =
        |size| words(&output("snapshot", &["--format", "svg", "--size", size, "--screen", "group:index-load"]));
    for (text, expected) in [
        (screen("80x24"), "Options, if the check finds nothing"),
        (screen("160x50"), "Options, if the check finds nothing OPTION DRAINS IN MOVES WHAT IT TAKES ▶ 9 members"),
        (output("plan", &[]), "9 members (after a check)"),
        (output("plan", &[]), "First check the database"),
    ] {
        assert!(text.contains(expected) && !text.to_lowercase().contains("recommended"), "{text}");
    }
}

#[test]
fn a_plan_recommends_nothing_while_the_cause_is_being_measured() {
    for (at, marked) in [("01:46:50", "roundrobin assignor (provisional)"), ("01:47:05", "9 members (provisional)")] {
        let plan = printed("opened-slow-database", "plan", &["--at", at, "-g", "index-load"]);
        assert!(plan.contains(marked) && plan.contains("--observe 5m") && !plan.contains("recommended"), "{plan}");
    }
}

#[test]
fn json_recommends_nothing_that_the_text_does_not() {
    for (at, mark) in [("01:47:05", "provisional"), ("01:47:40", "after_check")] {
        let json = |command| -> Value {
            let text = printed("opened-slow-database", command, &["--at", at, "-g", "index-load", "--format", "json"]);
            serde_json::from_str(&text).expect("JSON")
        };
        let (snapshot, plan) = (json("snapshot"), json("plan"));
        assert_matches_schema("plan_output", std::slice::from_ref(&plan));
        let file = tempfile::NamedTempFile::new().expect("a file");
        std::fs::write(&file, plan.to_string()).expect("a saved plan");
        let reopened = run(lagtop(&["plan", "--format", "json", "--input"]).arg(file.path())).json();
        for output in [&snapshot["groups"][0], &plan, &reopened] {
            let options = output["all_options"].as_array().expect("a list");
            let marks: Vec<&str> = options.iter().filter_map(|option| option["mark"].as_str()).collect();
            assert_eq!(marks, [mark], "{options:#?}");
            assert!(options.iter().all(|option| option["recommended"] == false), "{options:#?}");
        }
    }
}

#[test]
fn a_plan_recommends_no_restart_for_a_healthy_group_whose_rates_are_unknown() {
    let plan = printed("answers-in-250ms-describe", "plan", &["--at", "+10s", "-g", "calm-spring"]);
    assert!(plan.contains("roundrobin assignor (provisional)") && !plan.contains("recommended"), "{plan}");
}

#[test]
fn a_client_that_cannot_follow_a_plan_is_told_the_check_before_its_best_option() {
    let flags = ["--at", "01:48:35", "-g", "surge-rd", "--format", "properties"];
    let refusal = run(lagtop(&["plan", &path("answers-in-1s")]).args(flags).env("TZ", "UTC")).err;
    assert!(refusal.contains("deployments and lost members. The best that it can do: 4 members"), "{refusal}");
}

#[test]
fn a_job_without_members_gets_the_check_unless_its_input_rose() {
    for (mut simulation, has_input_risen) in [(after_slowdown(300), false), (after_input_rose(), true)] {
        simulation.standalone = true;
        let polls = simulation.watch(180);
        let last = polls.last().expect("a poll");
        assert!(first_text(last).contains("Raise the job's parallelism"), "{}", first_text(last));
        assert_eq!(is_told_to_check_first(last), !has_input_risen, "{}", first_text(last));
    }
}

#[test]
fn a_rise_that_timestamps_show_gets_the_cure_at_once() {
    let polls = after_input_rose().watch(60);
    assert!(!polls.iter().any(|group| is_told_to_check_first(group)));
    assert!(is_first_step(polls.last().expect("a poll"), "more_members"));
}

#[test]
fn the_cure_names_a_slowdown_too_unless_the_members_were_seen_to_keep_up() {
    let mut watched = group(SPEED, 15.0);
    watched.watch(600);
    watched.input = INPUT;
    for (mut simulation, is_late_start) in [(after_input_rose(), true), (watched, false)] {
        let polls = simulation.watch(300);
        let last = polls.last().expect("a poll");
        assert!(is_first_step(last, "more_members"), "{}", first_text(last));
        assert_eq!(first_text(last).contains("may also have slowed down"), is_late_start, "{}", first_text(last));
    }
}

#[test]
fn a_rise_after_the_start_does_not_explain_the_backlog_from_before_it() {
    let mut simulation = after_slowdown(300);
    simulation.observer.lacks_history = true;
    simulation.input = SPEED;
    simulation.watch(120);
    simulation.input = INPUT;
    let polls = simulation.watch(240);
    assert_no_cure_for_load(&polls);
    assert!(is_told_to_check_first(polls.last().expect("a poll")));
}

#[test]
fn a_group_that_is_still_ok_at_the_start_may_have_slowed_before_it() {
    let mut simulation = after_slowdown(20);
    simulation.observer.lacks_history = true;
    let polls = simulation.watch(360);
    assert_no_cure_for_load(&polls);
    assert!(is_told_to_check_first(polls.last().expect("a poll")));
}

#[test]
fn a_slowdown_that_is_older_than_the_known_past_gets_the_check() {
    let polls = after_slowdown(7200).watch(60);
    assert_no_cure_for_load(&polls);
    assert!(is_told_to_check_first(polls.last().expect("a poll")));
}

#[test]
fn a_young_topic_gets_the_cure_only_if_its_members_were_never_faster() {
    let at_first_record = |speed| {
        let mut simulation = group(speed, INPUT);
        simulation.input = 0.0;
        simulation.run(4000);
        simulation.input = INPUT;
        simulation
    };
    // The simulated search by time has a sample 15 minutes back, which must still find the logs empty.
    let mut always_slow = at_first_record(SPEED);
    always_slow.run(895);
    let polls = always_slow.watch(180);
    let last = polls.last().expect("a poll");
    assert!(is_first_step(last, "more_members"), "{}", first_text(last));

    // So short a time of keeping up barely shows in the commits, and the first speeds are too rough to show it at all.
    let mut slowed = at_first_record(2.0 * INPUT);
    slowed.run(240);
    slowed.consumers.iter_mut().for_each(|consumer| consumer.capacity = SPEED);
    slowed.run(655);
    assert_no_cure_for_load(&slowed.watch(180));
}

#[test]
fn the_cure_follows_once_a_scale_out_has_helped_too_little() {
    let mut simulation = after_input_rose();
    simulation.observer.lacks_history = true;
    assert!(is_told_to_check_first(simulation.watch(180).last().expect("a poll")));
    simulation.join(SPEED);
    let polls = simulation.watch(300);
    let last = polls.last().expect("a poll");
    assert!(is_first_step(last, "more_members"), "{}", first_text(last));
}

#[test]
fn a_partition_whose_owner_once_read_it_in_time_is_not_hot() {
    // Its owner receives more than its peers, so no comparison with them shows it to be slow.
    let mut simulation = Simulation::of(Rng::with_seed(1), vec![2.0 * INPUT; 3], 3, 10.0);
    (simulation.style, simulation.reads_log) = (CommitStyle::All(5), false);
    simulation.logs[0].weight = INPUT / 10.0;
    simulation.run(4000);
    simulation.consumers[0].capacity = SPEED;
    simulation.run(300);
    let polls = simulation.watch(120);
    assert_no_cure_for_load(&polls);
    let last = polls.last().expect("a poll");
    assert!(
        is_first_step(last, "where_to_look") && first_text(last).contains("down from at least"),
        "{}",
        first_text(last)
    );
}

#[test]
fn a_slow_member_is_only_replaced_once_it_has_read_a_second_partition() {
    for (fetch_records, is_replaced) in [(1_000_000, false), (50, true)] {
        let mut simulation = group(2.0 * INPUT, INPUT);
        simulation.fetch_records = fetch_records;
        simulation.run(4000);
        simulation.consumers[0].capacity = INPUT / 20.0;
        simulation.run(600);
        let polls = simulation.watch(90);
        let last = polls.last().expect("a poll");
        assert_eq!(polls.iter().any(|group| is_first_step(group, "slow_member")), is_replaced, "{}", first_text(last));
        assert_eq!(first_text(last).contains("Take thread dumps of c001-0"), !is_replaced, "{}", first_text(last));
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn slow_answers_do_not_hide_a_hot_partition() {
    let run = Comparison::of(86_000_247);
    assert!(run.costly_steps.contains(&"hot_partition") && run.unwitnessed_steps.is_empty(), "{run}");
}

#[test]
fn the_extra_members_of_a_rollout_that_lagtop_starts_in_are_not_asked_back() {
    let mut simulation = after_slowdown(120);
    simulation.observer.lacks_history = true;
    simulation.join(SPEED);
    simulation.run(5);
    simulation.watch(10);
    simulation.leave(0);
    assert_no_cure_for_load(&simulation.watch(300));
}

#[test]
fn an_ordinary_swing_of_the_input_is_no_proof_of_an_overload() {
    // The members slow down just as the input rises by a third.
    let mut simulation = group(2.0 * INPUT, 0.72 * INPUT);
    simulation.run(4000);
    simulation.consumers.iter_mut().for_each(|consumer| consumer.capacity = 0.75 * INPUT);
    simulation.input = INPUT;
    simulation.run(600);
    let polls = simulation.watch(180);
    assert_no_cure_for_load(&polls);
    assert!(is_told_to_check_first(polls.last().expect("a poll")));
}

#[test]
fn members_that_read_less_than_a_peer_keeps_up_with_are_no_reason_to_scale() {
    // Two of six members are slow. It takes half a minute until most of their peers show that.
    super::replay::throughout("opened-two-slow-members/geo-tag", "0", "18:29:00", |group| {
        group.advice().is_empty() || super::late_start::names_or_suspects(group, "slow_member")
    });
}
