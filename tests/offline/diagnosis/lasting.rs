//! Trouble that lasts or returns must keep its page with default settings. Each case has a healthy twin.

use std::time::Duration;

use fastrand::Rng;
use lagtop::internal::diagnosis::{GroupView, Severity, Verdict};
use lagtop::internal::report::advice_text;

use super::invariants::seeds;
use super::production::is_critical;
use super::replay::is_calm;
use super::simulator::{CommitStyle, Simulation};
use super::workloads::always;
use super::{describe, rule};

const MINUTE: i64 = 60;
const HOUR: i64 = 3600;
const INPUT: f64 = 20.0;

/// One member on two partitions, which can read three times its input.
fn service(seed: u64) -> Simulation {
    let mut simulation = Simulation::of(Rng::with_seed(seed), vec![3.0 * INPUT], 2, INPUT);
    (simulation.poll_seconds, simulation.fetch_records, simulation.style) = (10, 20, CommitStyle::All(5));
    simulation
}

/// A service that was on time, was then down for `outage`, and now reads `pace` times its input.
fn after_outage(seed: u64, outage: i64, pace: f64) -> Simulation {
    let mut simulation = service(seed);
    simulation.watch(5 * MINUTE);
    simulation.running = false;
    simulation.watch(outage);
    simulation.start();
    simulation.consumers[0].capacity = pace * INPUT;
    simulation
}

fn is_not_critical(group: &GroupView) -> bool {
    !is_critical(group)
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_group_that_only_keeps_pace_after_an_outage_keeps_its_page() {
    // The shorter outage leaves it too young for the floor.
    for (seed, outage) in seeds(2).zip([3 * MINUTE, 20 * MINUTE].into_iter().cycle()) {
        always(&mut after_outage(seed, outage, 1.0), 50 * MINUTE, is_critical);
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_drain_ends_the_page_only_once_it_will_be_done_in_time() {
    for seed in seeds(2) {
        // It gains 15 s a minute, and so needs two hours.
        let mut simulation = after_outage(seed, 30 * MINUTE, 1.25);
        always(&mut simulation, 70 * MINUTE, is_critical);
        simulation.watch(32 * MINUTE);
        always(&mut simulation, 30 * MINUTE, is_not_critical);
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_quick_drain_ends_the_page() {
    for seed in seeds(2) {
        let mut simulation = after_outage(seed, 30 * MINUTE, 3.0);
        simulation.watch(5 * MINUTE);
        always(&mut simulation, 20 * MINUTE, is_not_critical);
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_group_that_was_never_on_time_pages_neither_for_a_delay_nor_for_a_slow_drain() {
    for seed in seeds(2) {
        let mut retrying = service(seed);
        retrying.delay_seconds = 10 * MINUTE;
        retrying.run(20 * MINUTE);
        retrying.watch(15 * MINUTE);
        always(&mut retrying, 30 * MINUTE, |group| group.judgement.severity == Severity::Warn);

        let mut backfill = service(seed);
        (backfill.running, backfill.reads_log, backfill.consumers[0].capacity) = (false, false, 1.3 * INPUT);
        backfill.run(50 * MINUTE);
        backfill.start();
        backfill.watch(10 * MINUTE);
        always(&mut backfill, 30 * MINUTE, is_not_critical);
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_retry_topic_may_stay_late_beside_a_topic_that_must_be_on_time() {
    for (seed, (topic, may_wait)) in seeds(2).zip([("t-retry", true), ("t-audit", false)].into_iter().cycle()) {
        let (mut main, mut other) = (service(seed), service(seed + 1));
        (other.input, other.delay_seconds) = (0.0, 8 * MINUTE);
        main.watch_beside(&mut other, topic, 5 * MINUTE);
        other.input = INPUT;
        main.watch_beside(&mut other, topic, 20 * MINUTE);
        for group in main.watch_beside(&mut other, topic, 15 * MINUTE) {
            assert_eq!(is_critical(&group), !may_wait, "seed {seed}: {}", describe(&group));
        }
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_retry_topic_that_is_always_late_does_not_excuse_the_other_topic() {
    for seed in seeds(2) {
        let (mut main, mut retries) = (service(seed), service(seed + 1));
        retries.delay_seconds = 8 * MINUTE;
        main.observer.lacks_history = true;
        main.run(10 * MINUTE);
        retries.run(10 * MINUTE);
        main.watch_beside(&mut retries, "t-retry", 20 * MINUTE);
        main.consumers[0].capacity = 0.1 * INPUT;
        main.watch_beside(&mut retries, "t-retry", 10 * MINUTE);
        main.consumers[0].capacity = INPUT;
        for group in main.watch_beside(&mut retries, "t-retry", 25 * MINUTE) {
            assert!(is_critical(&group), "seed {seed}: {}", describe(&group));
        }
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_fault_that_begins_between_two_distant_polls_is_no_usual_peak() {
    for (seed, gap) in seeds(4).zip([20, 50, 100, 240].into_iter().cycle()) {
        let mut simulation = service(seed);
        for (capacity, seconds) in [(3.0, 3 * MINUTE), (0.5, 8 * MINUTE), (3.0, 5 * MINUTE)].repeat(2) {
            simulation.consumers[0].capacity = capacity * INPUT;
            simulation.watch(seconds);
        }
        simulation.consumers[0].capacity = 0.3 * INPUT;
        simulation.watch((90 - gap).max(0));
        simulation.run(gap);
        // A commit is up to five seconds behind.
        let is_late = |group: &GroupView| group.time_lag.at_least() > Some(Duration::from_secs(70));
        always(&mut simulation, 3 * MINUTE, |group| !is_late(group) || !is_calm(group));
    }
}

#[test]
fn a_recovery_may_be_a_dip_until_it_has_held() {
    let polls = after_outage(1, 10 * MINUTE, 3.0).watch(4 * MINUTE);
    let waits = polls.iter().filter_map(|group| group.advice().first().map(advice_text));
    let mut doubts: Vec<bool> =
        waits.filter(|text| text.contains("the backlog drains in")).map(|text| text.contains("may be a dip")).collect();
    doubts.dedup();
    assert_eq!(doubts, [true, false]);
}

#[test]
#[ignore = "long: simulates hours"]
fn a_group_that_reads_99_of_100_records_pages_beyond_five_minutes() {
    for seed in seeds(2) {
        let mut simulation = service(seed);
        simulation.watch(5 * MINUTE);
        simulation.consumers[0].capacity = 0.99 * INPUT;
        while simulation.age() < 6 * MINUTE {
            simulation.watch(10 * MINUTE);
        }
        always(&mut simulation, HOUR, is_critical);
    }
}

#[test]
#[ignore = "long: simulates hours"]
fn a_usual_peak_excuses_five_minutes_at_most() {
    for (seed, (overload, pages)) in seeds(2).zip([(5 * MINUTE, false), (25 * MINUTE, true)].into_iter().cycle()) {
        let mut simulation = service(seed);
        let mut peak = || {
            simulation.consumers[0].capacity = 3.0 * INPUT;
            simulation.watch(30 * MINUTE);
            simulation.consumers[0].capacity = 0.5 * INPUT;
            simulation.watch(overload).pop().expect("a poll")
        };
        let [.., fourth] = [peak(), peak(), peak(), peak()];
        assert_eq!(is_critical(&fourth), pages, "seed {seed}: {}", describe(&fourth));
    }
}

#[test]
#[ignore = "long: simulates hours"]
fn the_third_outage_of_a_service_pages_and_the_third_rest_of_a_job_does_not() {
    for (seed, (run, is_job)) in seeds(2).zip([(25 * MINUTE, false), (6 * MINUTE, true)].into_iter().cycle()) {
        let mut simulation = service(seed);
        simulation.consumers[0].capacity = 50.0 * INPUT;
        for outage in [HOUR, HOUR, 3 * MINUTE] {
            simulation.start();
            simulation.watch(run);
            simulation.running = false;
            simulation.watch(outage);
        }
        always(&mut simulation, 50 * MINUTE, if is_job { is_calm } else { is_critical });
    }
}

#[test]
fn a_consumer_that_assigns_itself_is_not_stopped_before_its_commit_is_overdue() {
    for (seed, input) in seeds(2).zip([0.0, INPUT].into_iter().cycle()) {
        let mut simulation = service(seed);
        (simulation.standalone, simulation.reads_log) = (true, false);
        simulation.run(5 * MINUTE);
        simulation.running = false;
        simulation.run(3 * MINUTE);
        simulation.input = input;
        always(&mut simulation, 4 * MINUTE, |group| group.judgement.verdict != Verdict::Stopped);
        simulation.watch(2 * MINUTE);
        always(&mut simulation, 5 * MINUTE, |group| is_critical(group) && rule(group) == "no_members");
    }
}
