//! What lagtop says of a group that keeps up: its balance, its headroom, its deployments and its migration.

use std::sync::LazyLock;

use serde_json::Value;

use super::invariants::seeds;
use super::replay::{END, at, millis, moments, path, throughout};
use super::simulator::headroom::HeadroomScore;
use super::simulator::{CommitStyle, Simulation};
use crate::support::{Ran, group, lagtop, record_demo, run};

/// Three members that read 100 records a second, of which the first receives 60 and the others 15.
fn uneven_group() -> Simulation {
    let mut simulation = Simulation::of(fastrand::Rng::with_seed(1), vec![100.0; 3], 6, 30.0);
    (simulation.style, simulation.burst_seconds, simulation.poll_seconds) = (CommitStyle::All(5), 0, 2);
    simulation.logs.iter_mut().zip([2.0, 2.0, 0.5, 0.5, 0.5, 0.5]).for_each(|(log, weight)| log.weight = weight);
    simulation
}

fn stop_for_two_minutes(simulation: &mut Simulation) {
    for (is_running, seconds) in [(false, 120), (true, 400)] {
        (simulation.running, simulation.restarts) = (is_running, simulation.restarts + 1);
        simulation.watch(seconds);
    }
}

/// The demo's uneven group after its burst. Only a lagtop that has watched that knows the capacity.
static UNEVEN_DEMO: LazyLock<String> = LazyLock::new(|| {
    let file = concat!(env!("CARGO_TARGET_TMPDIR"), "/headroom.lagtop");
    let _ = std::fs::remove_file(file);
    record_demo(file, &["--scenario", "headroom@end", "-g", "billing"]);
    file.to_owned()
});

fn plan_of_demo(question: &[&str]) -> Ran {
    run(lagtop(&["plan", &UNEVEN_DEMO, "-g", "billing"]).args(question))
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_plan_of_a_healthy_group_does_not_change_with_the_timing_of_commits() {
    let mut simulation = uneven_group();
    simulation.watch(300);
    let owners: Vec<Vec<_>> =
        simulation.watch(300).iter().map(|group| (0..6).map(|index| group.planned_owner(index)).collect()).collect();
    assert!(owners.iter().all(|now| *now == owners[0]), "{owners:?}");
    assert_ne!(owners[0][0], owners[0][1], "the two busy partitions are parted");
}

#[test]
#[ignore = "long: simulates many workloads"]
fn even_traffic_gets_no_moves_however_few_its_records() {
    for input in [0.5, 3.0, 300.0] {
        let mut simulation = Simulation::of(fastrand::Rng::with_seed(2), vec![10.0 * input; 3], 12, input);
        (simulation.style, simulation.fetch_records) = (CommitStyle::All(5), 500);
        simulation.watch(120);
        for group in simulation.watch(300) {
            let rates = group.basis.as_ref().map(|basis| &basis.pace);
            assert_eq!(group.plan().map(|plan| plan.moves), Some(0), "{input}: {} {rates:?}", super::describe(&group));
        }
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_short_stop_measures_the_headroom_which_then_follows_the_input() {
    let mut simulation = uneven_group();
    assert!(simulation.watch(200).iter().all(|group| group.headroom().is_none()));
    stop_for_two_minutes(&mut simulation);
    for (input, truth) in [(30.0, 100.0 / 60.0), (15.0, 100.0 / 30.0), (42.0, 100.0 / 84.0)] {
        simulation.input = input;
        let factor = simulation.watch(100).pop().and_then(|group| group.headroom()).expect("a headroom").factor;
        assert!((factor / truth - 1.0).abs() < 0.15, "{factor} at {input}");
    }
    simulation.input = 75.0;
    simulation.watch(60);
    assert!(simulation.watch(60).iter().all(|group| group.headroom().is_none()), "it does not keep up");
}

#[test]
fn a_capacity_is_forgotten_once_the_members_read_more() {
    let mut simulation = uneven_group();
    simulation.watch(200);
    stop_for_two_minutes(&mut simulation);
    simulation.consumers.iter_mut().for_each(|consumer| consumer.capacity = 1000.0);
    simulation.input = 90.0;
    let last = simulation.watch(120).pop().expect("a poll");
    assert!(last.headroom().is_none() && last.plan().is_some(), "{:?}", last.headroom());
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_state_file_keeps_the_capacity_and_a_deployment_dates_it() {
    let folder = tempfile::tempdir().expect("a folder");
    let (recording, state) = (path("workweek"), folder.path().join("state.json"));
    let snapshot =
        run(lagtop(&["snapshot", &recording, "-g", "checkout", "--format", "json", "--state"]).arg(&state)).json();
    let headroom = &group(&snapshot, "checkout")["headroom"];
    // Each of three members receives 4 records a second, and needs 100 ms for one.
    assert!((headroom["busiest_load"].as_f64().expect("a load") - 0.4).abs() < 0.03, "{headroom}");
    assert_eq!(headroom["predates_members"], true, "the last deployment made no backlog");

    // The same capacity, as a run before the recording would have saved it.
    let mut saved: Value = serde_json::from_slice(&std::fs::read(&state).expect("a state")).expect("JSON");
    let checkout = &mut saved["groups"]["checkout"];
    let earlier = checkout["seen"].as_i64().expect("a time") - 3_600_000;
    checkout["capacity"]["at"] = earlier.into();
    *checkout = serde_json::json!({ "seen": earlier, "capacity": checkout["capacity"] });
    std::fs::write(&state, saved.to_string()).expect("a state");
    let line = ["snapshot", &recording, "--at", "18:22:30Z", "-g", "checkout", "--format", "json", "--state"];
    let snapshot = run(lagtop(&line).arg(&state)).json();
    let resumed = &group(&snapshot, "checkout")["headroom"];
    assert!((resumed["factor"].as_f64().expect("a factor") - 2.5).abs() < 0.25, "{resumed}");
    assert_ne!(resumed["measured_at"], headroom["measured_at"]);
    let snapshot =
        run(&mut lagtop(&["snapshot", &recording, "--at", "18:36:00Z", "-g", "checkout", "--format", "json"])).json();
    assert_eq!(group(&snapshot, "checkout")["headroom"]["predates_members"], false);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_headroom_is_left_out_while_it_is_unknown() {
    let has_headroom = |at, format, name| {
        run(&mut lagtop(&["snapshot", &path("workweek"), "--at", at, "-g", "checkout", "--format", format]))
            .out
            .contains(name)
    };
    for (format, name) in [("json", "\"headroom\""), ("prometheus", "lagtop_group_headroom_ratio{")] {
        // Before any backlog, while it falls behind, and after it has caught up.
        let shown = ["18:22:00Z", "18:32:00Z", "18:35:00Z"].map(|at| has_headroom(at, format, name));
        assert_eq!(shown, [false, false, true], "{format}");
    }
    let refused = run(&mut lagtop(&["plan", "--demo", "--scenario", "headroom", "-g", "billing", "--traffic", "2x"]));
    assert!(refused.code == Some(2) && refused.err.contains("a minute or two"), "{refused:?}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn more_traffic_gets_the_options_that_it_needs() {
    let within = plan_of_demo(&["--traffic", "2x"]).out;
    assert!(within.contains("and keep up") && !within.contains("Options"), "{within}");
    let beyond = plan_of_demo(&["--traffic", "3x"]).out;
    assert!(beyond.contains("and fall behind") && beyond.contains("roundrobin assignor (recommended)"), "{beyond}");
    let hopeless = plan_of_demo(&["--traffic", "20x"]).out;
    assert!(hopeless.contains("more partitions") && !hopeless.contains("recommended"), "{hopeless}");
    let report = plan_of_demo(&["--traffic", "5x", "--members", "+4", "--format", "json"]).json();
    assert_eq!([&report["current"]["drains"]["drain"], &report["plan"]["drains"]["drain"]], ["never", "in"]);
    assert!(report["plan"]["assumptions"].to_string().contains("share no limit"), "{}", report["plan"]);

    // The saved input is the group as it is, so the same question gets the same answer.
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&file, report.to_string()).expect("a file");
    let again =
        run(lagtop(&["plan", "--traffic", "5x", "--members", "+4", "--format", "json", "--input"]).arg(file.path()));
    assert_eq!(again.json()["headroom"], report["headroom"]);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn kafka_5337_goes_by_the_lag_alone() {
    let mut report = plan_of_demo(&["--assignor", "lag-based", "--format", "json"]).json();
    let moves = report["moves"].take();
    report["input"]["topics"][0]["written"] = Value::Null;
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&file, report.to_string()).expect("a file");
    let without_rates =
        run(lagtop(&["plan", "--assignor", "lag-based", "--format", "json", "--input"]).arg(file.path()));
    assert!(moves[0].is_object() && without_rates.json()["moves"] == moves, "{moves}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_deployment_keeps_its_row_and_a_canary_gets_none() {
    let later = moments("workweek/checkout", "18:26:00", "18:32:00");
    let first = later[0].1.deployments();
    let [rollout] = first else { panic!("{first:?}") };
    assert_eq!(
        (rollout.began.0 % 86_400_000 / 1000, rollout.members, rollout.rebalances),
        (millis("18:23:23") / 1000, 3, 6)
    );
    assert!(rollout.standstill.is_some_and(|it| (5..15).contains(&it.time.as_secs())) && rollout.peak_lag > Some(0));
    assert!(later.iter().all(|(_, group)| group.deployments() == first));
    at("workweek/checkout", END, |group| {
        let second = &group.deployments()[1];
        // The third rollout is cooperative.
        let standstill = |index: usize| group.deployments()[index].standstill.expect("a time").time;
        assert!(3 * standstill(2) < standstill(0));
        group.deployments()[0] == *rollout && second.speed_after.is_some_and(|speed| (9.0..11.0).contains(&speed))
    });
    // A member exits 30 s after each start.
    throughout("workweek/fraud", "18:26:00", END, |group| group.deployments().is_empty());

    let review =
        run(&mut lagtop(&["report", &path("workweek"), "-g", "checkout", "--utc", "--format", "markdown"])).out;
    assert!(review.contains("3 deployments") && review.contains("| 18:23:23 |"), "{review}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn static_members_are_deployed_without_a_rebalance() {
    at("static-new-partitions-off/fare-meter", "11:43:00", |group| {
        let [rollout] = group.deployments() else { panic!("{:?}", group.deployments()) };
        (rollout.members, rollout.rebalances, rollout.standstill) == (2, 0, None)
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn evictions_are_not_counted_as_a_deployment() {
    throughout("poll-loop/claim-scoring", "19:31:00", END, |group| group.deployments().is_empty());
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_migration_counts_the_members_on_kip_848_until_all_are() {
    let migrated = |at| {
        let line = ["snapshot", "--demo", "--scenario", at, "-g", "inventory-sync", "--format", "json"];
        group(&run(&mut lagtop(&line)).json(), "inventory-sync")["kip848_members"].as_u64()
    };
    assert_eq!(
        ["migration", "migration@22s", "migration@38s", "migration@end"].map(migrated),
        [None, Some(1), Some(2), None]
    );
}

#[test]
#[ignore = "long: simulates many groups"]
fn the_headroom_comes_true() {
    let scores: Vec<HeadroomScore> = seeds(40).map(HeadroomScore::of).collect();
    let shown: Vec<_> = scores.iter().filter_map(|score| Some((score, score.shown?))).collect();
    let close = shown.iter().filter(|(score, shown)| score.is_close(*shown)).count();
    assert!(3 * shown.len() >= scores.len() && 10 * close >= 8 * shown.len(), "{close} of {shown:#?}");
    assert!(shown.iter().filter(|(score, shown)| score.is_far_too_high(*shown)).count() <= 1, "{shown:#?}");
}
