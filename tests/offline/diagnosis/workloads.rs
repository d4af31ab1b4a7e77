//! Seeded workloads. The seed chooses members, partitions, rates, fetch sizes, commit style, and what lagtop may read.

use lagtop::internal::diagnosis::{Direction, Drain, GroupView, Severity, Verdict};
use lagtop::internal::model::NoPast;

use super::simulator::{CommitStyle, Simulation};
use super::{describe, drain, rule};

/// The cases of one workload. `LAGTOP_TEST_SEEDS` asks for more.
pub(super) fn cases(headroom: f64) -> impl Iterator<Item = Simulation> {
    let seeds = std::env::var("LAGTOP_TEST_SEEDS").map_or(16, |seeds| seeds.parse().expect("a number"));
    (0..seeds).map(move |seed| Simulation::new(seed, headroom))
}

/// Watches for this many seconds, and checks every poll.
#[track_caller]
pub(super) fn always(simulation: &mut Simulation, seconds: i64, holds: impl Fn(&GroupView) -> bool) {
    let polls = simulation.watch(seconds);
    let wrong: Vec<usize> = (0..polls.len()).filter(|poll| !holds(&polls[*poll])).collect();
    assert!(wrong.is_empty(), "{}: polls {wrong:?}: {}", simulation.setup(), describe(&polls[wrong[0]]));
}

fn is(verdict: Verdict) -> impl Fn(&GroupView) -> bool {
    move |group| group.judgement.verdict == verdict
}

fn is_steady(group: &GroupView) -> bool {
    group.judgement.verdict == Verdict::Ok && group.direction == Direction::Flat
}

pub(super) fn is_running(group: &GroupView) -> bool {
    !matches!(group.judgement.verdict, Verdict::Stalled | Verdict::Stopped)
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_group_that_keeps_up_is_flat_and_has_only_a_lower_bound() {
    for mut simulation in cases(2.0) {
        simulation.watch(40);
        always(&mut simulation, 100, |group| {
            is_steady(group) && group.members.iter().all(|it| it.capacity.is_none() && it.capacity_at_least.is_some())
        });
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_backlog_drains_when_it_was_said_to() {
    let (mut all, mut close, mut in_range) = (0, 0, 0);
    for mut simulation in cases(1.5).chain(cases(3.0)) {
        simulation.write(1500.0);
        let late_start = simulation.rng.bool();
        simulation.run(if late_start { 320 } else { 0 });
        let seconds = if late_start && simulation.reads_log { 0 } else { 90 };
        always(&mut simulation, seconds, is_running);
        always(&mut simulation, 20, is(Verdict::CatchingUp));
        let group = simulation.watch(0).remove(0);
        let truth = simulation.run_until_drained();
        all += 1;
        if let (Drain::In(time), Some((low, high))) = (drain(&group), group.drain_range) {
            close += usize::from((time.as_secs_f64() / truth - 1.0).abs() <= 0.15);
            in_range += usize::from((low.as_secs_f64()..=high.as_secs_f64()).contains(&truth));
        }
    }
    eprintln!("of {all} drain times, {close} are within 15 %, and {in_range} ranges hold the truth");
    assert!(10 * close >= 9 * all && 10 * in_range >= 9 * all);
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_drain_range_holds_four_times_in_five_if_the_input_wanders() {
    let (mut all, mut given, mut held) = (0, 0, 0);
    for mut simulation in [1.25, 1.5, 2.0].into_iter().flat_map(cases) {
        simulation.write(300.0);
        let range = simulation.watch(110).pop().and_then(|group| group.drain_range);
        simulation.input *= if simulation.rng.bool() { 0.9 } else { 1.1 };
        all += 1;
        if let Some((low, high)) = range {
            given += 1;
            held += usize::from((low.as_secs_f64()..=high.as_secs_f64()).contains(&simulation.run_until_drained()));
        }
    }
    eprintln!("of {all} ranges, {given} are given, and {held} hold");
    assert!(2 * given >= all && 5 * held >= 4 * given);
}

#[test]
#[ignore = "long: simulates many workloads"]
fn an_overloaded_group_never_drains_and_no_partition_is_stuck() {
    for mut simulation in cases(0.6) {
        simulation.write(600.0);
        always(&mut simulation, 100, is_running);
        let truth: Vec<f64> = simulation.consumers.iter().map(|consumer| consumer.capacity).collect();
        always(&mut simulation, 260, |group| {
            let mut errors =
                group.members.iter().zip(&truth).map(|(it, truth)| it.capacity.unwrap_or(0.0) / truth - 1.0);
            is(Verdict::Lagging)(group) && drain(group) == Drain::Never && errors.all(|error| error.abs() < 0.12)
        });
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn capacity_follows_a_member_that_slows_down() {
    for mut simulation in cases(2.0) {
        simulation.write(600.0);
        simulation.watch(60);
        simulation.consumers[0].capacity /= 5.0;
        simulation.watch(80);
        let truth = simulation.consumers[0].capacity;
        always(&mut simulation, 20, |group| {
            group.direction == Direction::Rising && group.members[0].capacity.is_some_and(|it| it < 1.2 * truth)
        });
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn bursts_do_not_hide_an_overload() {
    for mut simulation in cases(0.6) {
        simulation.burst_seconds = simulation.rng.i64(20..90);
        simulation.write(300.0);
        simulation.watch(2 * simulation.burst_seconds + 60);
        always(&mut simulation, 100, is(Verdict::Lagging));
    }
}

/// Bursts this close together are shorter than a cycle of the input, so the window of the rates must span them.
#[test]
#[ignore = "long: simulates many workloads"]
fn a_backlog_that_drains_between_short_bursts_keeps_its_verdict() {
    for mut simulation in cases(1.5) {
        simulation.burst_seconds = simulation.rng.i64(30..90);
        simulation.write(600.0);
        simulation.watch(3 * simulation.burst_seconds + 60);
        always(&mut simulation, 200, is(Verdict::CatchingUp));
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn bursts_that_are_worked_off_raise_no_alarm() {
    for mut simulation in cases(3.0) {
        simulation.burst_seconds = simulation.rng.i64(10..100);
        always(&mut simulation, 240, |group| group.judgement.severity > Severity::Warn);
    }
}

/// With a backlog, a batch takes these consumers two minutes.
#[test]
#[ignore = "long: simulates many workloads"]
fn a_first_long_batch_is_no_hang_but_an_endless_one_is() {
    for hangs in [false, true] {
        for mut simulation in cases(2.0).take(8) {
            (simulation.input, simulation.style) = (2.0, CommitStyle::Batch(120));
            simulation.fetch_records = (480 * simulation.consumers.len() / simulation.logs.len()) as i64;
            simulation.consumers.iter_mut().for_each(|consumer| consumer.capacity = 4.0);
            simulation.watch(60);
            simulation.write(600.0);
            if hangs {
                simulation.run(1);
                simulation.consumers[0].capacity = 0.0;
                simulation.watch(310);
            }
            always(&mut simulation, 300, |group| (group.judgement.severity == Severity::Critical) == hangs);
        }
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_partition_is_stuck_if_its_owner_has_time_to_spare() {
    for mut simulation in cases(2.0) {
        simulation.watch(30);
        simulation.logs[1].stuck = true;
        simulation.watch(80);
        // A later backlog elsewhere is no excuse.
        simulation.write(60.0);
        always(&mut simulation, 30, |group| rule(group) == "stuck" && group.judgement.reasons[0].partition == Some(1));
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn owners_that_die_at_once_are_in_a_crash_loop_and_evicted_ones_are_not() {
    for (lifetime, crashes) in [(2, true), (30, false)] {
        for mut simulation in cases(2.0).take(6) {
            simulation.poll_seconds = 2;
            simulation.watch(30);
            simulation.logs.iter_mut().for_each(|log| log.stuck = true);
            for restart in 1..=8 {
                simulation.running = false;
                simulation.watch(10);
                (simulation.running, simulation.restarts) = (true, restart);
                always(&mut simulation, lifetime, |group| restart < 6 || (rule(group) == "crash_loop") == crashes);
            }
        }
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_quiet_topic_does_not_hide_a_hang() {
    for mut simulation in cases(100.0).take(6) {
        (simulation.burst_seconds, simulation.poll_seconds) = (600, 10);
        simulation.watch(2000);
        simulation.logs.iter_mut().for_each(|log| log.stuck = true);
        simulation.watch(500);
        always(&mut simulation, 0, |group| !is_running(group));
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn rare_commits_are_judged_from_the_second_on() {
    for (headroom, healthy) in [(3.0, true), (0.5, false)] {
        for mut simulation in cases(headroom) {
            let cycle = simulation.rng.i64(90..=600);
            (simulation.style, simulation.poll_seconds) = (CommitStyle::All(cycle), cycle / 15);
            simulation.standalone = simulation.rng.bool();
            simulation.watch(2 * cycle + cycle / 5);
            always(&mut simulation, 2 * cycle, |it| if healthy { is_steady(it) } else { is(Verdict::Lagging)(it) });
        }
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_log_start_that_follows_the_commit_is_no_loss() {
    for mut simulation in cases(0.8) {
        for _ in 0..5 {
            always(&mut simulation, 30, |group| {
                group.judgement.reasons.iter().all(|it| it.reason.rule() != "near_loss")
            });
            simulation.logs.iter_mut().for_each(|log| log.start = log.commits[log.commits.len() - 1].1);
        }
    }
}

#[test]
fn event_time_invents_no_history() {
    for mut simulation in cases(0.6) {
        (simulation.event_time, simulation.burst_seconds) = (true, 2);
        simulation.run(400);
        always(&mut simulation, 60, |group| group.lived_since.is_none() && !is(Verdict::CatchingUp)(group));
        always(&mut simulation, 0, |group| is(Verdict::Lagging)(group) && group.no_past[0].1 == NoPast::Older);
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_scheduled_job_is_stopped_only_when_it_misses_a_run() {
    for mut simulation in cases(20.0) {
        let pause = simulation.rng.i64(120..300);
        simulation.poll_seconds = 10;
        for run in 0..4 {
            (simulation.running, simulation.restarts) = (true, run);
            always(&mut simulation, 40, |group| run < 3 || (is(Verdict::Ok)(group) && group.advice().is_empty()));
            simulation.running = false;
            always(&mut simulation, pause, |group| run < 2 || group.judgement.severity > Severity::Warn);
        }
        simulation.watch(pause);
        always(&mut simulation, 0, |group| group.judgement.rank() == (Severity::Critical, Verdict::Stopped));
    }
}
