//! A process that continues from a saved state, beside one that never stopped.

use fastrand::Rng;

use super::*;
use crate::diagnosis::assessment::{PageReason, SeverityReason};
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::view::GroupView;
use crate::model::Snapshot;
use crate::model::frame::{Frame, Stamped};
use crate::offline_tests::simulator::workload::{Episode, Fault, Workload};
use crate::offline_tests::simulator::{CommitStyle, Observer, Simulation};

const MINUTE: i64 = 60;

/// A new process with the state of this one, as a file would have it.
fn restarted(observer: &Observer) -> Observer {
    let mut state = observer.monitor.saved_state().unwrap();
    state.groups = serde_json::from_str(&serde_json::to_string(&state.groups).unwrap()).unwrap();
    Observer::with(Monitor::default().resuming_from_saved_states(vec![state], false))
}

/// What an alert would make of it.
fn alert_level(severity: Severity) -> Severity {
    severity.min(Severity::Note)
}

/// Whether the group has left the floor, which keeps its page for some seconds more so that it does not flap. A new process
/// may lack the exact ages of those seconds.
fn is_held_by_earlier_peak(group: &GroupView) -> bool {
    matches!(group.severity_assessment().severity_reason, SeverityReason::Page(PageReason::Floor(_)))
        && group.time_lag.is_at_most(Duration::from_secs(300))
}

/// Restarts lagtop after every `stride` polls, and compares each new process with the old one a minute later.
#[derive(Default)]
struct Restarts {
    whole: Observer,
    /// When each is compared, and the mildest severity of the old process since its start.
    pending: Vec<(i64, Severity, Observer)>,
    polls: usize,
    /// The severities without and with the restart.
    results: Vec<(Severity, Severity)>,
    /// The polls at which a new process eased trouble that the old one has had ever since the restart.
    eased: Vec<String>,
}

impl Restarts {
    fn poll(&mut self, simulation: &Simulation, stride: usize) {
        let whole = self.whole.poll(simulation, simulation.reads_log);
        let expected = whole.judgement.severity;
        self.pending.retain_mut(|(due, lasting, observer)| {
            let judgement = &observer.poll(simulation, simulation.reads_log).judgement;
            let severity = judgement.severity;
            *lasting = expected.max(*lasting);
            if !is_held_by_earlier_peak(&whole) {
                if alert_level(severity) > alert_level(*lasting) {
                    self.eased.push(format!("{}: {lasting:?} became {:?}", simulation.setup(), judgement.lead()));
                }
                self.results.extend((simulation.seconds() >= *due).then_some((expected, severity)));
            }
            simulation.seconds() < *due
        });
        self.polls += 1;
        if self.polls.is_multiple_of(stride) {
            self.pending.push((simulation.seconds() + MINUTE, expected, restarted(&self.whole)));
        }
    }

    fn count(&self, holds: impl Fn(Severity, Severity) -> bool) -> usize {
        self.results.iter().filter(|(expected, severity)| holds(*expected, *severity)).count()
    }
}

/// Trends and rates are not saved, so new trouble may become critical some polls later. The new process has
/// also replayed the past, which shows some faults sooner.
#[test]
#[ignore = "long: simulates many workloads"]
fn a_restart_loses_no_page_and_seldom_changes_the_severity() {
    let seeds = std::env::var("LAGTOP_TEST_SEEDS").map_or(11, |seeds| seeds.parse().unwrap());
    let mut all = Restarts::default();
    for (seed, fault) in (0..seeds).zip(Fault::ALL.into_iter().cycle()) {
        let (mut workload, mut restarts) = (Workload::healthy(seed), Restarts::default());
        workload.faults.push(Episode { fault, from: 400, until: 1200, partition: 0, overload: 2.0, member: 0 });
        workload.simulation.poll_seconds = 5;
        for _ in 0..300 {
            workload.run(5);
            restarts.poll(&workload.simulation, 13);
            if workload.simulation.seconds() < 400 {
                let invented =
                    restarts.count(|expected, severity| severity == Severity::Critical && expected != severity);
                assert_eq!(invented, 0, "seed {seed} has no fault yet");
            }
        }
        all.results.extend(restarts.results);
        all.eased.extend(restarts.eased);
    }
    let critical = all.count(|expected, _| expected == Severity::Critical);
    let lost = all.count(|expected, severity| expected == Severity::Critical && severity > Severity::Warn);
    let same = all.count(|expected, severity| alert_level(expected) == alert_level(severity));
    let figures = format!("{same} of {} are the same; {lost} of {critical} critical ones look fine", all.results.len());
    println!("{figures}");
    assert!(all.eased.is_empty(), "{:#?}", all.eased);
    assert!(critical > 50 && lost == 0 && 100 * same >= 90 * all.results.len(), "{figures}");
}

fn small_group(seed: u64) -> Simulation {
    let mut simulation = Simulation::of(Rng::with_seed(seed), vec![120.0], 2, 4.0);
    (simulation.poll_seconds, simulation.reads_log) = (20, seed.is_multiple_of(2));
    simulation
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_job_and_a_sink_keep_their_limits_at_any_poll() {
    for seed in 0..4 {
        let (mut simulation, mut restarts, is_job) = (small_group(seed), Restarts::default(), seed < 2);
        if !is_job {
            simulation.style = CommitStyle::All(20 * MINUTE);
        }
        for poll in 0..4 * 60 {
            match poll % 60 {
                0 if is_job => simulation.start(),
                9 if is_job => simulation.running = false,
                _ => {}
            }
            simulation.run(20);
            restarts.poll(&simulation, if poll < 150 { usize::MAX } else { 1 });
        }
        let calm = restarts.count(|expected, severity| expected > Severity::Warn && severity > Severity::Warn);
        assert!(calm > 80 && calm == restarts.results.len(), "seed {seed}: {:?}", restarts.results);
    }
}

#[test]
fn what_a_member_has_kept_up_with_holds_after_a_restart_but_not_for_another_member() {
    let mut simulation = small_group(0);
    simulation.watch(10 * MINUTE);
    let (mut same, mut other) = (restarted(&simulation.observer), restarted(&simulation.observer));
    let kept_up_with = |observer: &mut Observer, simulation: &Simulation| {
        observer.poll(simulation, false).members[0].kept_up_with.map(f64::round)
    };
    simulation.run(20);
    let expected = kept_up_with(&mut simulation.observer.clone(), &simulation);
    assert_eq!(expected, Some(4.0));
    assert_eq!(kept_up_with(&mut same, &simulation), expected);
    simulation.running = false;
    simulation.run(20);
    simulation.start();
    simulation.run(20);
    assert_eq!(kept_up_with(&mut other, &simulation), None);
}

/// A service that was seen to die, and the state of that process.
fn dead_service() -> (Simulation, SavedState) {
    let mut simulation = small_group(0);
    simulation.watch(5 * MINUTE);
    simulation.running = false;
    simulation.watch(10 * MINUTE);
    let state = simulation.observer.monitor.saved_state().unwrap();
    (simulation, state)
}

#[test]
fn a_service_that_died_before_the_restart_is_not_dormant_and_its_records_keep_their_age() {
    let (mut simulation, state) = dead_service();
    simulation.run(26 * 60 * MINUTE);
    assert!(Observer::default().poll(&simulation, true).is_dormant());
    let group =
        Observer::with(Monitor::default().resuming_from_saved_states(vec![state], false)).poll(&simulation, true);
    assert_eq!(group.judgement.severity, Severity::Critical);
    assert!(
        group.time_lag.at_least().unwrap().as_secs().abs_diff(simulation.age() as u64) < 30,
        "{:?}",
        group.time_lag
    );
    assert!((6 * MINUTE..7 * MINUTE).contains(&(group.incident().unwrap().began.0 / 1000)));
}

#[test]
fn a_restart_remembers_that_a_group_was_on_time_and_so_keeps_its_page() {
    let mut simulation = Simulation::of(Rng::with_seed(1), vec![60.0], 2, 20.0);
    (simulation.poll_seconds, simulation.fetch_records, simulation.reads_log) = (10, 20, false);
    simulation.watch(2 * MINUTE);
    simulation.running = false;
    simulation.watch(3 * MINUTE);
    simulation.start();
    simulation.consumers[0].capacity = 20.0;
    simulation.watch(2 * MINUTE);
    simulation.observer = restarted(&simulation.observer);
    let polls = simulation.watch(30 * MINUTE);
    assert!(polls.iter().all(|group| group.judgement.severity == Severity::Critical));
}

#[test]
fn a_resumed_incident_stays_open_until_the_group_is_read() {
    let (mut simulation, state) = dead_service();
    simulation.start();
    simulation.run(10 * MINUTE);
    let mut observer = Observer::with(Monitor::default().resuming_from_saved_states(vec![state], false));
    observer.monitor.fold(Frame::Hello(crate::model::frame::Hello {
        started: crate::offline_tests::simulator::observer::EPOCH,
        ..Default::default()
    }));
    let mut body = simulation.snapshot(true, 1);
    body.groups.values_mut().for_each(|group| (group.commits, group.commits_at) = (None, None));
    observer.monitor.fold(Frame::Full(Stamped { at: At(1000 * simulation.seconds()), body }));
    assert_eq!(observer.monitor.view.groups[0].judgement.severity, Severity::Critical);
    simulation.observer = observer;
    // Nothing shows that it has read the backlog that went while lagtop was away.
    let group = simulation.watch(MINUTE).pop().unwrap();
    assert_eq!((group.judgement.severity, group.judgement.reasons[0].reason.rule()), (Severity::Warn, "maybe_skipped"));
    let group = simulation.watch(6 * MINUTE).pop().unwrap();
    assert_eq!((group.judgement.severity, group.incident()), (Severity::Note, None));
}

#[test]
fn a_recovery_that_was_accepted_need_not_prove_itself_again_after_a_restart() {
    let (mut simulation, _) = dead_service();
    (simulation.poll_seconds, simulation.reads_log) = (5, false);
    simulation.watch(120 * MINUTE);
    simulation.start();
    let recovering = (Severity::Note, Verdict::CatchingUp);
    assert_eq!(simulation.watch(80).pop().unwrap().judgement.rank(), recovering);
    simulation.observer = restarted(&simulation.observer);
    assert_eq!(simulation.watch(35).pop().unwrap().judgement.rank(), recovering);
}

#[test]
fn a_restart_of_lagtop_forgets_neither_a_promise_nor_its_failure() {
    let severity_after =
        |simulation: &mut Simulation, seconds| simulation.watch(seconds).pop().unwrap().judgement.severity;
    let mut simulation = Simulation::of(Rng::with_seed(1), vec![150.0], 2, 100.0);
    (simulation.style, simulation.fetch_records, simulation.poll_seconds) = (CommitStyle::All(5), 200, 5);
    simulation.watch(MINUTE);
    simulation.running = false;
    simulation.watch(4 * MINUTE);
    simulation.start();
    assert_eq!(severity_after(&mut simulation, 2 * MINUTE), Severity::Note);

    // The backlog then rises by far less than a tenth.
    simulation.observer = restarted(&simulation.observer);
    simulation.consumers[0].capacity = 95.0;
    assert_eq!(severity_after(&mut simulation, 2 * MINUTE), Severity::Critical);

    // It loses 6,000 records more, and then gains 30 a second.
    simulation.running = false;
    simulation.watch(MINUTE);
    simulation.observer = restarted(&simulation.observer);
    simulation.consumers[0].capacity = 130.0;
    simulation.start();
    assert_eq!(severity_after(&mut simulation, 3 * MINUTE), Severity::Critical);
    assert!(severity_after(&mut simulation, 3 * MINUTE) > Severity::Critical);
}

#[test]
fn the_state_of_another_cluster_or_of_the_future_is_not_used() {
    let (mut simulation, state) = dead_service();
    simulation.run(26 * 60 * MINUTE);
    let is_dormant = |state| {
        Observer::with(Monitor::default().resuming_from_saved_states(vec![state], false))
            .poll(&simulation, true)
            .is_dormant()
    };
    assert!(is_dormant(SavedState { cluster_id: Some("other".into()), ..state.clone() }));
    for days in [-400, 2] {
        let mut state = state.clone();
        state.groups.values_mut().for_each(|group| group.seen.0 += days * 86_400_000);
        assert!(is_dormant(state), "{days}");
    }
}

#[test]
fn a_critical_group_that_vanishes_is_reported_for_a_day_or_until_it_returns() {
    let (simulation, state) = dead_service();
    let without_group = |monitor: &mut Monitor, later: i64| {
        let body = Snapshot { groups: BTreeMap::new(), ..simulation.snapshot(true, 1000) };
        monitor.fold(Frame::Full(Stamped { at: At(1000 * (simulation.seconds() + later)), body }));
        monitor.vanished_critical_groups()
    };
    let new_process = |state| {
        let mut monitor = Monitor::default().resuming_from_saved_states(vec![state], false);
        monitor.view.started = simulation.observer.monitor.view.started;
        monitor
    };
    let (mut watching, group) = (simulation.observer.clone(), [Name::new("g")]);
    assert_eq!(without_group(&mut watching.monitor, 20), group);
    assert_eq!(without_group(&mut new_process(state), 20), group, "it vanished between two processes");
    let mut next = new_process(watching.monitor.saved_state().unwrap());
    assert_eq!(without_group(&mut next, 23 * 60 * MINUTE), group);
    assert_eq!(without_group(&mut next, 25 * 60 * MINUTE), []);
    watching.poll(&simulation, true);
    assert_eq!(watching.monitor.vanished_critical_groups(), []);

    let mut healthy = small_group(0);
    healthy.watch(15 * MINUTE);
    assert_eq!(without_group(&mut healthy.observer.monitor, 20), []);
}
