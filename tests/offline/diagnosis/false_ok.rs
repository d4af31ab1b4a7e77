//! A group whose records wait far too long is never OK, whatever it has been through before.

mod combinations;
mod guarantees;
mod history;
mod logs;
mod members;
mod scenario;

use fastrand::Rng;
use lagtop::internal::diagnosis::{Severity, Verdict};

use super::invariants::seeds;
use super::observed::{lacks, says};
use super::production::is_critical;
use super::replay::{END, is, is_calm, path, throughout};
use super::simulator::{CommitStyle, Simulation};
use super::{capacity, describe};
use crate::support::{lagtop, run};

const MINUTE: i64 = 60;
const CYCLE: i64 = 10 * MINUTE;
const CAPACITY: f64 = 60.0;

#[derive(Debug, Clone, Copy, PartialEq)]
enum Design {
    Service,
    /// Its input comes once in two cycles.
    BatchInput,
    Sink,
    Job,
    /// Its input comes once in a cycle, and it has members only while records wait.
    ScaledToZero,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Fault {
    Dead,
    Hung,
    Slow,
    Stuck,
}

/// Runs so many cycles. Returns each poll in which the group looks fine although a record has waited for four cycles. The
/// simulation knows that age from its own logs.
fn false_oks(simulation: &mut Simulation, design: Design, fault: Option<Fault>, cycles: i64) -> Vec<String> {
    let mut found = Vec::new();
    for minute in (0..cycles).flat_map(|_| 0..CYCLE / MINUTE) {
        let has_work = match design {
            Design::Job => minute == 0 || (simulation.running && simulation.age() > MINUTE / 2),
            Design::ScaledToZero => simulation.age() > 0,
            Design::Service | Design::BatchInput | Design::Sink => true,
        };
        match (has_work && fault != Some(Fault::Dead), simulation.running) {
            (true, false) => simulation.start(),
            (runs, _) => simulation.running = runs,
        }
        simulation.consumers[0].hangs = fault == Some(Fault::Hung);
        simulation.consumers[0].capacity = if fault == Some(Fault::Slow) { simulation.input / 5.0 } else { CAPACITY };
        simulation.logs[0].stuck = fault == Some(Fault::Stuck);
        let group = simulation.watch(MINUTE).pop().expect("a poll");
        if simulation.age() > 4 * CYCLE && is_calm(&group) {
            found.push(format!("{} s behind: {}", simulation.age(), describe(&group)));
        }
    }
    found
}

#[test]
#[ignore = "long: simulates hours of polls"]
fn earlier_outages_excuse_no_later_one() {
    let faults = [Fault::Dead, Fault::Hung, Fault::Slow, Fault::Stuck];
    let designs = [Design::Service, Design::BatchInput, Design::Sink, Design::Job, Design::ScaledToZero];
    let cases = designs.into_iter().flat_map(|design| faults.map(|fault| (design, fault)));
    for (seed, (design, fault)) in seeds(20).zip(cases.cycle()) {
        let mut simulation = Simulation::of(Rng::with_seed(seed), vec![CAPACITY], 2, 1.0);
        (simulation.poll_seconds, simulation.fetch_records) = (30, 20);
        simulation.burst_seconds = match design {
            Design::BatchInput => 2 * CYCLE,
            Design::ScaledToZero => CYCLE,
            Design::Service | Design::Sink | Design::Job => 5,
        };
        simulation.style = if design == Design::Sink { CommitStyle::All(CYCLE) } else { CommitStyle::Advanced(5) };
        for outage in 0..3 {
            let (healthy, broken) = (simulation.rng.i64(10..14), simulation.rng.i64(6..9));
            false_oks(&mut simulation, design, None, healthy);
            let found = false_oks(&mut simulation, design, Some(fault), broken);
            assert_eq!(found.first(), None, "seed {seed}, {design:?}, {fault:?}, outage {outage}");
        }
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_listener_that_leaves_while_the_others_stay_is_a_stop() {
    for name in ["two-listeners/shop-stops", "two-listeners/shop-hangs"] {
        throughout(name, "11:26:45", END, |group| is(group, Verdict::Stopped) && is_critical(group));
        throughout(name, "11:31:00", END, says("Check the log of refunds-listener"));
        throughout(name, "0", END, lacks("not_subscribed"));
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_deployment_that_drops_a_topic_is_a_warning_that_says_how_to_end_it() {
    throughout("listeners/order-service", "05:13:30", END, |group| group.judgement.severity == Severity::Warn);
    throughout("listeners/order-service", "05:13:30", END, says("--delete-offsets"));
}

/// Such a topic never becomes abandoned by time alone.
#[test]
#[ignore = "long: replays whole recordings"]
fn a_listener_that_a_deployment_lost_is_remembered() {
    let folder = tempfile::tempdir().unwrap();
    let state = folder.path().join("state.json");
    assert_eq!(run(lagtop(&["snapshot", &path("listeners"), "--state"]).arg(&state)).code, Some(0));
    let saved = std::fs::read_to_string(state).unwrap();
    assert!(saved.contains(r#""lost_listeners":["legacy-carts"]"#), "{saved}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_users_own_abandoned_after_still_ends_a_page() {
    let config = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&config, "[thresholds]\nabandoned-after = \"10m\"\n").unwrap();
    let arguments = ["snapshot", &path("two-listeners"), "-g", "shop-stops", "--format", "json", "--config"];
    let snapshot = run(lagtop(&arguments).arg(config.path())).json();
    assert_eq!(snapshot["groups"][0]["verdict"], "OK");
}

#[test]
fn records_without_a_commit_keep_a_group_from_being_empty() {
    throughout("scaled-to-zero-first/signup-mailer", "11:45:00", "11:45:45", |group| {
        group.judgement.rank() == (Severity::Unknown, Verdict::Unknown)
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn commits_that_are_a_batch_ahead_hide_no_overload() {
    // One member receives 10 records a second, and reads 6.7.
    throughout("long-batch-skew/skew-slow-jn", "11:34:20", "11:36:20", |group| {
        group.judgement.severity <= Severity::Warn
    });
    throughout("long-batch-skew/skew-slow-jn", "11:36:00", "11:40:00", |group| (5.3..8.0).contains(&capacity(group)));
    throughout("long-batch-skew/skew-slow-jn", "11:36:20", "11:40:00", is_critical);
}
