//! The rules that keep what lagtop learns from hiding a fault, each for seeded workloads.

use fastrand::Rng;
use lagtop::internal::diagnosis::{GroupView, Severity, TimeLag, Verdict};

use super::invariants::seeds;
use super::observed::says;
use super::production::is_critical;
use super::replay::{END, is_calm, path, throughout};
use super::simulator::{CommitStyle, Observer, Simulation};
use super::workloads::always;
use super::{describe, rule};
use crate::support::{lagtop, run};

const MINUTE: i64 = 60;
const HOUR: i64 = 3600;
const INPUT: f64 = 4.0;

/// One member on two partitions, with one of the usual ways to commit.
fn group(seed: u64, headroom: f64) -> Simulation {
    let mut simulation = Simulation::of(Rng::with_seed(seed), vec![INPUT * headroom], 2, INPUT);
    (simulation.poll_seconds, simulation.fetch_records) = (20, 20);
    simulation
}

/// Lets a job run and then stay away, so many times.
fn run_job(simulation: &mut Simulation, runs: usize, away: i64) {
    for _ in 0..runs {
        simulation.start();
        simulation.watch(4 * MINUTE);
        simulation.running = false;
        simulation.watch(away);
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_late_backlog_that_grows_is_never_ok_and_pages_beyond_five_minutes() {
    for seed in seeds(3) {
        let mut simulation = group(seed, 8.0);
        let (mut length, mut delayed) = (simulation.rng.i64(8..12) * MINUTE, 0);
        // Each overload is short enough to look usual after those before it.
        while length < 2 * HOUR {
            simulation.consumers[0].capacity = INPUT * 0.3;
            for _ in 0..length / MINUTE {
                let group = simulation.watch(MINUTE).pop().expect("a poll");
                let (age, severity) = (simulation.age(), group.judgement.severity);
                let is_right =
                    (age < 2 * MINUTE || severity <= Severity::Warn) && (age < 6 * MINUTE || is_critical(&group));
                assert!(is_right, "seed {seed}, {age} s behind: {}", describe(&group));
                delayed += usize::from(age > 3 * MINUTE && severity == Severity::Warn);
            }
            simulation.consumers[0].capacity = INPUT * 8.0;
            simulation.watch(length / 5 + 5 * MINUTE);
            length += length / 5;
        }
        assert!(delayed > 10, "seed {seed}: a usual wait delayed the page in {delayed} minutes");
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn an_absence_excuses_the_next_one_and_its_drain_but_no_hang() {
    for seed in seeds(4) {
        // With the larger headroom, the first commit of a run catches up, as that of a sink does.
        let mut simulation = group(seed, [30.0, 3000.0][seed as usize % 2]);
        let away = simulation.rng.i64(30..90) * MINUTE;
        run_job(&mut simulation, 3, away);
        simulation.start();
        always(&mut simulation, 4 * MINUTE, is_calm);
        simulation.running = false;
        always(&mut simulation, away / 2, is_calm);
        simulation.start();
        simulation.consumers[0].hangs = true;
        simulation.watch(6 * MINUTE);
        always(&mut simulation, away, is_critical);
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_pause_excuses_no_absence() {
    for seed in seeds(2) {
        let mut simulation = group(seed, 3.0);
        simulation.style = CommitStyle::All(simulation.rng.i64(15..40) * MINUTE);
        simulation.watch(2 * HOUR);
        always(&mut simulation, HOUR, is_calm);
        simulation.running = false;
        simulation.watch(3 * MINUTE);
        always(&mut simulation, 10 * MINUTE, is_critical);
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_group_that_has_since_run_for_longer_than_it_stopped_has_no_schedule() {
    for seed in seeds(3) {
        let mut simulation = group(seed, 30.0);
        let away = simulation.rng.i64(20..50) * MINUTE;
        run_job(&mut simulation, 3, away);
        assert_eq!(rule(&simulation.watch(20)[0]), "between_runs");
        simulation.start();
        simulation.watch(away + 10 * MINUTE);
        simulation.running = false;
        simulation.watch(2 * MINUTE);
        always(&mut simulation, away, is_critical);
    }
}

/// What a healthy group does in each quarter of an hour.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Routine {
    Service,
    Sink,
    Job,
    /// A batch makes it late for a minute or two.
    BurstyService,
    /// It is away, or hangs, for two minutes.
    RestartingService,
    RetryingService,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Outage {
    Dead,
    Hung,
}

impl Outage {
    fn begin(self, simulation: &mut Simulation) {
        (simulation.running, simulation.consumers[0].hangs) = (self == Self::Hung, self == Self::Hung);
    }

    fn last(self, simulation: &mut Simulation, seconds: i64) {
        self.begin(simulation);
        simulation.watch(seconds);
        simulation.consumers[0].hangs = false;
        if self == Self::Dead {
            simulation.start();
        }
    }
}

impl Routine {
    fn run(self, simulation: &mut Simulation, quarters: i64) {
        for _ in 0..quarters {
            let end = simulation.seconds() + 15 * MINUTE;
            simulation.watch(4 * MINUTE);
            match self {
                Self::Service | Self::Sink => {}
                Self::Job => Outage::Dead.last(simulation, 9 * MINUTE),
                Self::BurstyService => simulation.write(HOUR as f64),
                Self::RestartingService => Outage::Dead.last(simulation, 2 * MINUTE),
                Self::RetryingService => Outage::Hung.last(simulation, 2 * MINUTE),
            }
            simulation.watch(end - simulation.seconds());
        }
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_wait_excuses_only_its_own_kind() {
    use Routine::{BurstyService, Job, RestartingService, RetryingService, Service, Sink};
    let routines = [Service, Sink, Job, BurstyService, RestartingService, RetryingService];
    let pairs = routines.into_iter().flat_map(|routine| [(routine, Outage::Dead), (routine, Outage::Hung)]);
    // Absences are a job's own kind.
    let pairs = pairs.filter(|pair| *pair != (Job, Outage::Dead));
    for (seed, (routine, outage)) in seeds(11).zip(pairs.cycle()) {
        let mut simulation = group(seed, 30.0);
        if routine == Sink {
            simulation.style = CommitStyle::All(simulation.rng.i64(2..6) * MINUTE);
        }
        let length = simulation.rng.i64(30..45) * MINUTE;
        routine.run(&mut simulation, 2);
        for _ in 0..2 {
            outage.last(&mut simulation, length);
            routine.run(&mut simulation, if routine == Job { 12 } else { 7 });
        }
        outage.begin(&mut simulation);
        simulation.watch(20 * MINUTE);
        for group in simulation.watch(length) {
            assert!(is_critical(&group), "seed {seed}, {routine:?}, {outage:?}: {}", describe(&group));
        }
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn commits_that_are_ahead_of_the_work_teach_nothing() {
    for seed in seeds(6) {
        let mut simulation = group(seed, 1.0);
        (simulation.style, simulation.poll_seconds, simulation.fetch_records) = (CommitStyle::Background, 4, 100_000);
        simulation.consumers[0].capacity = 2.0 * INPUT;
        simulation.watch(2 * MINUTE);
        simulation.consumers[0].capacity = INPUT / (1.3 + simulation.rng.f64());
        always(&mut simulation, 30 * MINUTE, |group| rule(group) != "usual_peak");
        always(&mut simulation, 10 * MINUTE, is_critical);
    }
    // A Java KIP-848 group with default settings at 149 % load. Later its database is down.
    let is_excused = |group: &GroupView| group.judgement.reasons.iter().any(|it| it.reason.rule() == "usual_peak");
    throughout("sale-later/sale", "19:30:00", "19:40:00", |group| !is_excused(group));
    throughout("sale-later/sale", "19:36:54", "19:38:14", is_critical);
    throughout("sale-later/sale", "20:11:34", END, |group| group.judgement.severity <= Severity::Warn);
}

#[test]
#[ignore = "long: simulates many workloads"]
fn an_open_incident_never_becomes_dormant() {
    for seed in seeds(2) {
        // lagtop first looks when the service has been dead for hours.
        let mut simulation = group(seed, 2.0);
        (simulation.reads_log, simulation.poll_seconds, simulation.burst_seconds) = (seed % 2 == 0, 120, 5);
        simulation.run(10 * MINUTE);
        simulation.running = false;
        let dead_for = simulation.rng.i64(1..20) * HOUR;
        simulation.run(dead_for);
        simulation.watch(10 * MINUTE);
        always(&mut simulation, 25 * HOUR, is_critical);
    }
}

#[test]
fn the_line_of_check_says_how_to_set_a_retired_group_aside() {
    let check = |flags: &[&str]| run(lagtop(&["check", &path("retired"), "-g", "billing*"]).args(flags));
    assert!(check(&[]).out.contains("if it is retired, set it aside with --exclude-group"));
    assert_eq!(check(&["--exclude-group", "billing-v1"]).code, Some(0));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn lag_divided_by_input_neither_pages_nor_is_an_age() {
    for seed in seeds(4) {
        // A burst of 40 minutes' input has just arrived, and lagtop has no history that could date it.
        let mut simulation = group(seed, 0.5);
        (simulation.poll_seconds, simulation.running) = (2, seed % 2 == 0);
        simulation.write(40.0 * MINUTE as f64);
        simulation.observer = Observer::default();
        let polls = simulation.watch(56);
        for group in &polls {
            let text = group.judgement.lead().map_or_default(|lead| lead.reason.to_string());
            assert!(
                !is_critical(group) && !is_calm(group) && !text.contains("behind by"),
                "{text}: {}",
                describe(group)
            );
            assert!(matches!(group.time_lag, TimeLag::MoreThan(_) | TimeLag::Unknown), "{:?}", group.time_lag);
        }
        // The page comes when the records are known to be late, and the backlog has been seen to grow since.
        simulation.watch(4 * MINUTE);
        always(&mut simulation, MINUTE, is_critical);
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_job_that_never_finishes_its_backlog_has_one_incident() {
    for own_limit in [None, Some(40 * 60)] {
        let mut simulation = group(1, 15.0);
        if let Some(limit) = own_limit {
            simulation.set_own_limit(limit);
        }
        run_job(&mut simulation, 3, 26 * MINUTE);
        // Each run now reads 24 of the 30 minutes that arrive.
        simulation.consumers[0].capacity = INPUT * 6.0;
        let mut polls = Vec::new();
        for _ in 0..12 {
            simulation.start();
            polls.extend(simulation.watch(4 * MINUTE));
            simulation.running = false;
            polls.extend(simulation.watch(26 * MINUTE));
        }
        let mut beginnings: Vec<_> = polls.iter().filter_map(|group| Some(group.incident()?.began)).collect();
        beginnings.dedup();
        assert_eq!(beginnings.len(), 1, "{beginnings:?}");
        // Once its records stay late, no run interrupts the page.
        let last_runs = &polls[polls.len() * 3 / 4..];
        assert!(last_runs.iter().all(|group| is_critical(group) && group.judgement.verdict != Verdict::CatchingUp));
    }
}

/// Each run gains too briefly for a forecast, so no recovery fails, and no record outlasts the 225 s that a job with this
/// period may take. Only what the runs leave unread gives the loop away.
#[test]
fn a_restart_loop_is_not_learned_as_a_schedule() {
    for (headroom, is_job) in [(2.6, false), (6.0, true)] {
        let mut simulation = group(1, headroom);
        simulation.poll_seconds = 5;
        simulation.watch(MINUTE);
        for round in 0..6 {
            simulation.running = false;
            let group = simulation.watch(100).pop().expect("a poll");
            assert!(simulation.age() < 225 && !says("recovery failed")(&group), "round {round}: {}", describe(&group));
            assert!(round < 4 || is_critical(&group) != is_job, "round {round}: {}", describe(&group));
            simulation.start();
            simulation.watch(50);
        }
    }
}
