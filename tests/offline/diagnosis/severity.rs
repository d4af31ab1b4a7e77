//! What the user's own limit means, and what does not ease an incident. The right answers are model-labelled.

use fastrand::Rng;
use lagtop::internal::diagnosis::{Severity, Verdict};

use super::invariants::seeds;
use super::production::is_critical;
use super::replay::{advises, is_calm, throughout};
use super::simulator::Simulation;
use super::workloads::always;
use super::{describe, rule};

const MINUTE: i64 = 60;
const INPUT: f64 = 100.0;

/// A service with its own limit of ten minutes.
fn service(seed: u64, headroom: f64) -> Simulation {
    let mut simulation = Simulation::of(Rng::with_seed(seed), vec![INPUT * headroom], 2, INPUT);
    (simulation.poll_seconds, simulation.fetch_records) = (10, 200);
    simulation.set_own_limit(600);
    simulation.watch(3 * MINUTE);
    simulation
}

#[test]
#[ignore = "long: replays whole recordings"]
fn beyond_its_own_limit_a_steady_or_slowly_draining_group_is_critical() {
    for (seed, headroom) in seeds(3).zip([1.0, 1.03, 1.2].into_iter().cycle()) {
        let mut simulation = service(seed, headroom);
        simulation.running = false;
        simulation.watch(40 * MINUTE);
        simulation.start();
        always(&mut simulation, 100 * MINUTE, |group| {
            is_critical(group) && group.members[0].judgement.severity == Severity::Critical
        });
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_burst_beyond_its_own_limit_is_critical_until_it_will_be_on_time_within_the_drain_time() {
    for seed in seeds(3) {
        let mut simulation = service(seed, 2.0);
        // It gains a minute of input each minute, and is on time when ten are left: after 80 min.
        simulation.write(90.0 * MINUTE as f64);
        simulation.watch(11 * MINUTE);
        always(&mut simulation, 36 * MINUTE, is_critical);
        simulation.watch(9 * MINUTE);
        always(&mut simulation, 22 * MINUTE, |group| {
            !is_critical(group) && group.judgement.verdict == Verdict::CatchingUp
        });
        let group = simulation.watch(5 * MINUTE).pop().expect("a poll");
        assert!(is_calm(&group), "{}", describe(&group));
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_burst_that_will_soon_be_on_time_never_pages() {
    for seed in seeds(3) {
        let mut simulation = service(seed, 2.0);
        simulation.write(35.0 * MINUTE as f64);
        always(&mut simulation, 40 * MINUTE, |group| !is_critical(group));
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn an_incident_does_not_ease_while_the_partition_that_opened_it_is_stuck() {
    // Spring retries one record for ever. After a restart, the member reads its other partition first.
    throughout("endless-retry/payout-booker", "12:05:40", "12:16:00", is_critical);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_long_transaction_is_a_warning_and_its_end_is_no_hang() {
    let group = "open-transaction-some/ledger-view";
    throughout(group, "12:04:00", "12:09:20", is_calm);
    throughout(group, "12:09:40", "12:11:30", |it| {
        (it.judgement.severity, rule(it)) == (Severity::Warn, "open_transaction")
    });
    throughout(group, "12:11:30", "12:12:00", |group| !is_critical(group));
    throughout(group, "12:12:00", "12:15:00", is_calm);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_time_before_a_first_record_is_no_pause_of_the_input() {
    throughout("beacons/beacons", "12:26:37", "12:32:57", |group| advises(group, "no_input"));
}
