//! Producers that stop.

use std::sync::Arc;

use super::*;
use crate::diagnosis::evidence::limits::rule_book::{GroupRule, RuleBook};
use crate::offline_tests::simulator::{Observer, Simulation};
use crate::output::look::Look;
use crate::output::wording::group_summary::summary;

/// The simulation counts its input for each member.
fn input(simulation: &Simulation) -> f64 {
    2000.0 / simulation.consumers.len() as f64
}

/// A group that keeps up with 2,000 records a second.
fn busy(max_silence: Option<Duration>) -> Simulation {
    let mut simulation = Simulation::new(1, 1.0);
    simulation.consumers.iter_mut().for_each(|consumer| consumer.capacity = 10_000.0);
    simulation.input = input(&simulation);
    simulation.observer = Observer::with(monitor(max_silence));
    simulation
}

fn monitor(max_silence: Option<Duration>) -> Monitor {
    let rule = GroupRule {
        max_time_without_new_records: max_silence,
        ..GroupRule::without_settings(globset::Glob::new("g").unwrap())
    };
    Monitor::with_rules(Preferences::default(), Arc::new(RuleBook::new(Thresholds::default(), vec![rule], Vec::new())))
}

fn after(simulation: &mut Simulation, seconds: i64) -> Arc<GroupView> {
    simulation.watch(seconds).pop().unwrap()
}

#[test]
fn a_stop_is_a_note_with_the_rate_before_it() {
    let mut simulation = busy(None);
    assert_eq!(after(&mut simulation, 600).judgement.severity, Severity::Ok);
    simulation.input = 0.0;
    let group = after(&mut simulation, 1080);
    let said = summary(&group, true, None, &Look::plain());
    assert_eq!(group.judgement.rank(), (Severity::Note, Verdict::Ok));
    assert_eq!(said.why.as_deref(), Some("No input for 18m; it was 2k/s"));
    assert_eq!(said.action.as_deref(), Some("Check the producers of t, unless they are meant to pause"));
    simulation.input = input(&simulation);
    assert_eq!(after(&mut simulation, 20).judgement.severity, Severity::Ok);
}

#[test]
fn a_silence_over_the_limit_is_critical_until_records_arrive() {
    let mut simulation = busy(Some(Duration::from_secs(600)));
    simulation.watch(300);
    simulation.input = 0.0;
    assert_eq!(after(&mut simulation, 580).judgement.severity, Severity::Note);
    let group = after(&mut simulation, 40);
    assert_eq!((group.judgement.rank(), group.advice()[0].remedy), ((Severity::Critical, Verdict::Empty), "no_input"));
    simulation.input = input(&simulation);
    let group = after(&mut simulation, 20);
    assert!(group.judgement.severity == Severity::Ok && group.incident().is_none(), "{:?}", group.judgement);
}

#[test]
fn a_first_look_finds_a_silence_in_the_past() {
    for (silent, severity) in [(300, Severity::Note), (1200, Severity::Critical)] {
        let mut simulation = busy(Some(Duration::from_secs(600)));
        simulation.run(1800);
        simulation.input = 0.0;
        simulation.run(silent);
        assert_eq!(after(&mut simulation, 2).judgement.severity, severity, "{silent} s");
    }
}

#[test]
fn a_group_with_a_limit_is_not_ok_before_any_input_was_seen() {
    let mut simulation = busy(Some(Duration::from_hours(3)));
    simulation.run(600);
    simulation.input = 0.0;
    simulation.run(2 * 3600);
    let group = after(&mut simulation, 20);
    assert_eq!((group.judgement.verdict, group.advice()[0].remedy), (Verdict::Unknown, "no_input"));
    simulation.input = input(&simulation);
    assert_eq!(after(&mut simulation, 20).judgement.rank(), (Severity::Ok, Verdict::Ok));
}

#[test]
fn a_silence_outlasts_a_restart_unless_records_arrived_meanwhile() {
    let limit = Some(Duration::from_secs(600));
    // The seconds of silence at the restart, whether the file is of 0.5.0, and the seconds of input after it.
    for (silent, is_old_file, written) in [(700, false, 0.0), (700, true, 0.0), (500, false, 0.0), (700, false, 1.0)] {
        let mut simulation = busy(limit);
        simulation.watch(60);
        simulation.input = 0.0;
        simulation.watch(silent);
        let mut state = simulation.observer.monitor.saved_state().unwrap();
        state.groups.values_mut().for_each(|group| _ = group.last_input.take_if(|_| is_old_file));
        simulation.input = 100.0;
        simulation.write(written);
        simulation.input = 0.0;
        simulation.run(120);
        simulation.observer = Observer::with(monitor(limit).resuming_from_saved_states(vec![state], false));
        simulation.observer.lacks_history = true;
        for group in simulation.watch(60) {
            assert_eq!(group.judgement.severity == Severity::Critical, written == 0.0, "{silent} s, {is_old_file}");
        }
    }
}
