//! Simulated days: outages that last or recur, jobs, sinks and daily peaks.

use lagtop::internal::diagnosis::Severity;

use super::production::is_critical;
use super::replay::is_calm;
use super::rule;
use super::simulator::{CommitStyle, Simulation};
use super::workloads::always;

const HOUR: i64 = 3600;

/// One member on two partitions, polled each minute.
fn small_group(headroom: f64) -> Simulation {
    let mut simulation = Simulation::of(fastrand::Rng::with_seed(1), vec![4.0 * headroom], 2, 4.0);
    (simulation.poll_seconds, simulation.burst_seconds, simulation.fetch_records) = (60, 5, 20);
    (simulation.style, simulation.reads_log) = (CommitStyle::Advanced(5), true);
    simulation
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_service_that_died_is_still_critical_on_the_third_day() {
    let mut simulation = small_group(2.0);
    simulation.watch(1200);
    simulation.running = false;
    simulation.watch(120);
    always(&mut simulation, 50 * HOUR, is_critical);
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_service_that_is_down_each_night_pages_each_night() {
    let mut simulation = small_group(5.0);
    for _ in 0..3 {
        simulation.start();
        simulation.watch(17 * HOUR);
        simulation.running = false;
        simulation.watch(120);
        always(&mut simulation, 7 * HOUR, is_critical);
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_job_is_excused_after_two_runs_but_not_beyond_its_own_limit() {
    for own_limit in [None, Some(300)] {
        let mut simulation = small_group(30.0);
        if let Some(limit) = own_limit {
            simulation.set_own_limit(limit);
        }
        for run in 0..4 {
            simulation.start();
            simulation.watch(180);
            simulation.running = false;
            simulation.watch(360);
            always(&mut simulation, HOUR - 540, |it| is_critical(it) == (run < 2 || own_limit.is_some()));
        }
        simulation.watch(HOUR * 2 / 3);
        always(&mut simulation, HOUR, is_critical);
    }
}

#[test]
fn an_hourly_sink_is_never_critical_within_its_limit() {
    let mut simulation = small_group(2.0);
    simulation.style = CommitStyle::All(HOUR);
    simulation.set_own_limit(7200);
    always(&mut simulation, 3 * HOUR + 60, |it| !is_critical(it));
    simulation.consumers[0].hangs = true;
    always(&mut simulation, 2 * HOUR - 180, is_calm);
    simulation.watch(240);
    always(&mut simulation, HOUR, is_critical);
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_daily_peak_of_ten_minutes_pages_each_day_and_excuses_no_stop() {
    let mut simulation = small_group(2.0);
    for day in 0..3 {
        simulation.watch(23 * HOUR);
        simulation.input = 12.0;
        let peak = simulation.watch(HOUR / 2).pop().expect("a poll");
        assert_eq!((peak.judgement.severity, rule(&peak)), (Severity::Critical, "behind"), "day {day}");
        simulation.input = 4.0;
    }
    simulation.watch(HOUR);
    simulation.running = false;
    simulation.watch(120);
    always(&mut simulation, 600, is_critical);
}

#[test]
fn a_drain_of_hours_is_a_warning_until_its_last_half_hour() {
    let mut simulation = small_group(2.0);
    simulation.write(4.0 * HOUR as f64);
    simulation.watch(300);
    always(&mut simulation, 3 * HOUR, |it| it.judgement.severity == Severity::Warn);
    simulation.watch(HOUR * 2 / 3);
    always(&mut simulation, HOUR, is_calm);
}
