//! No combination of client, start, input and fault gives a false OK or a false forecast, or breaks the fourth
//! guarantee.

use lagtop::internal::diagnosis::{Drain, GroupView, Monitor, Preferences, Verdict, View};
use lagtop::internal::frame::{Frame, Hello};
use lagtop::internal::report::Outcome;

use super::MINUTE;
use super::scenario::{Client, Fault, Input, POLL_INTERVAL, Run, Scenario, Start};
use crate::diagnosis::invariants::seeds;
use crate::diagnosis::production::is_critical;
use crate::diagnosis::replay::{is, is_calm};
use crate::diagnosis::{describe, drain, remedies};
use crate::support::json_report;

/// Longer than the longest batch that lagtop waits for, and than a period of the bursts.
const TIME_TO_NOTICE: i64 = 15 * MINUTE;

/// The default for a large selection. A step of the scenario then has two polls.
const SLOW_DEFAULT_INTERVAL: i64 = 5;

/// The view after the first poll of each step of an hour. `interval` is in seconds.
fn each_poll(scenario: Scenario, interval: i64, mut inspect: impl FnMut(&Run, View)) {
    let mut run = Run::new(scenario);
    let mut monitor = Monitor::new(Preferences::default()).with_packed_groups();
    monitor.fold(Frame::Hello(Hello::default()));
    while run.now < 60 * MINUTE {
        run.step();
        if run.now < scenario.watched_from {
            continue;
        }
        for (number, frame) in run.polls(interval).enumerate() {
            monitor.fold(frame);
            if number == 0 {
                inspect(&run, monitor.view().unpacked());
            }
        }
    }
}

fn each_minute(scenario: Scenario, mut inspect: impl FnMut(&Run, View)) {
    each_poll(scenario, POLL_INTERVAL, |run, view| {
        if run.now % MINUTE == 0 {
            inspect(run, view);
        }
    });
}

/// The true age and lag at each poll at which lagtop can know them, for the fourth guarantee.
#[derive(Default)]
struct Backlogs(Vec<(i64, i64, i64)>);

impl Backlogs {
    /// Takes in a poll, and returns whether the group is clearly further behind than five and ten minutes ago.
    fn gets_worse(&mut self, run: &Run, watched_from: i64) -> bool {
        // Without timestamps, lagtop has only a lower bound for the age of a record that was there at its start.
        let known = run.age_and_lag().filter(|(age, _)| run.now - age > watched_from + MINUTE / 2);
        let Some((age, lag)) = known else {
            self.0.clear();
            return false;
        };
        self.0.push((run.now, age, lag));
        let is_worse_than = |minutes_ago: i64| {
            let mut around = self.0.iter().filter(|(at, ..)| (run.now - minutes_ago * MINUTE - at).abs() <= MINUTE);
            around.all(|(_, age_then, lag_then)| age > age_then + (MINUTE / 2).max(age / 20) && lag >= *lag_then)
        };
        run.now - self.0[0].0 >= 11 * MINUTE && age > 6 * MINUTE && is_worse_than(5) && is_worse_than(10)
    }
}

fn wrong_severity(scenario: Scenario, run: &Run, group: &GroupView) -> Option<&'static str> {
    let Some(fault) = scenario.fault else {
        let is_never_late =
            matches!(scenario.start, Start::CaughtUp | Start::NewAtLatest) && scenario.input != Input::Bursts;
        return (is_never_late && is_critical(group)).then_some("a false page");
    };
    let is_late = run.age().min(run.now - scenario.fault_at.max(scenario.watched_from)) > TIME_TO_NOTICE;
    let drains =
        matches!(fault, Fault::Slow { .. }) && scenario.input == Input::Backfill && is(group, Verdict::CatchingUp);
    // Nothing connects a group without members or commits with the topic.
    let never_ran = group.members.is_empty() && !run.has_commits();
    // A working member with one quiet partition that has no commit looks like one that began at the end.
    let seems_to_skip = fault == Fault::OneStuckPartition
        && scenario.input == Input::Backfill
        && scenario.watched_from > 0
        && group.partitions[0].commit.is_none();
    (is_late && is_calm(group) && !drains && !never_ran && !seems_to_skip).then_some("a false OK")
}

/// Compares the group's drain time with the advice and the excuse, and that time and the one of the option to leave the
/// group as it is with the time that the simulated members really need.
fn false_forecast(scenario: Scenario, run: &Run, view: View) -> Option<&'static str> {
    let never_drains = drain(&view.groups[0]) == Drain::Never;
    if never_drains && remedies(&view.groups[0]).contains(&"draining") {
        return Some("the advice to wait");
    }
    let report = json_report(&Outcome::of_past(view), true);
    let group = &report["groups"][0];
    let list = |field: &str| group[field].as_array().into_iter().flatten();
    if never_drains && list("excuses").any(|excuse| excuse["excuse"] == "drain") {
        return Some("the excuse for a drain");
    }
    let has_constant_rates = scenario.input == Input::Even
        && run.age_and_lag().is_some()
        && match scenario.fault {
            Some(Fault::Slow { .. }) => !(0..TIME_TO_NOTICE).contains(&(run.now - scenario.fault_at)),
            fault => fault.is_none() || run.now < scenario.fault_at,
        };
    let unchanged = list("all_options").filter(|option| option["change"] == "none");
    let mut forecasts = unchanged.chain([group]).filter_map(|of| Some(of["drains"]["ms"].as_f64()? / 1000.0));
    let is_right = |seconds: f64| run.drain_time().is_some_and(|truth| (seconds - truth).abs() <= 0.25 * truth + 60.0);
    (has_constant_rates && !forecasts.all(is_right)).then_some("a false drain time")
}

/// Fails with the first fault of each scenario. Returns in how many polls the fourth guarantee applied.
fn check_every_poll(scenarios: impl Iterator<Item = (u64, Scenario)>, interval: i64) -> usize {
    let mut failures = Vec::new();
    let mut guaranteed_polls = 0;
    for (seed, scenario) in scenarios {
        let mut backlogs = Backlogs::default();
        let mut first_failure = None;
        each_poll(scenario, interval, |run, view| {
            let group = view.groups[0].clone();
            let gets_worse = backlogs.gets_worse(run, scenario.watched_from);
            guaranteed_polls += usize::from(gets_worse);
            let failure = if gets_worse && !is_critical(&group) {
                Some("no page although it gets worse")
            } else if run.now % MINUTE == 0 {
                wrong_severity(scenario, run, &group).or_else(|| false_forecast(scenario, run, view))
            } else {
                None
            };
            if let Some(failure) = failure {
                let context = format!("seed {seed}, {scenario:?}, at {} s: {}", run.now, describe(&group));
                first_failure.get_or_insert(format!("{failure}: {context}"));
            }
        });
        failures.extend(first_failure);
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    guaranteed_polls
}

#[test]
#[ignore = "long: simulates days"]
fn no_combination_gives_a_false_ok_or_a_false_forecast() {
    assert!(check_every_poll(seeds(150).map(|seed| (seed, Scenario::draw(seed))), POLL_INTERVAL) > 1000);
}

#[test]
#[ignore = "long: simulates days"]
fn no_combination_gives_a_false_ok_or_a_false_forecast_at_the_interval_of_a_large_selection() {
    assert!(check_every_poll(seeds(150).map(|seed| (seed, Scenario::draw(seed))), SLOW_DEFAULT_INTERVAL) > 1000);
}

#[test]
#[ignore = "long: simulates days"]
fn no_recovery_that_fails_gives_a_false_ok_or_hides_that_a_group_gets_worse() {
    // These faults are defined by the mean input, which a backfill lacks.
    let relapsing = seeds(80)
        .map(|seed| (seed, Scenario { fault: Some(Fault::draw_relapse(seed)), ..Scenario::draw(seed) }))
        .filter(|(_, scenario)| scenario.input != Input::Backfill);
    assert!(check_every_poll(relapsing, POLL_INTERVAL) > 500);
}

/// Asserts that the group of a librdkafka client fulfils a condition from so many minutes after its fault.
#[track_caller]
fn holds_after(minutes: i64, (start, input, fault): (Start, Input, Fault), holds: impl Fn(&GroupView) -> bool) {
    let scenario = Scenario {
        client: Client::Librdkafka,
        start,
        input,
        fault: Some(fault),
        fault_at: 10 * MINUTE,
        mean_input: 200,
        watched_from: 0,
    };
    each_minute(scenario, |run, view| {
        let group = &view.groups[0];
        assert!(run.now < scenario.fault_at + minutes * MINUTE || holds(group), "{} s: {}", run.now, describe(group));
    });
}

#[test]
fn a_member_that_hangs_before_its_first_commit_pages_in_a_quiet_topic() {
    holds_after(7, (Start::NewAtEarliest, Input::Backfill, Fault::OneHung), is_critical);
}

#[test]
fn a_member_that_hung_in_a_backfill_before_lagtop_started_is_not_ok() {
    let (start, input, fault) = (Start::NewAtEarliest, Input::Backfill, Some(Fault::OneHung));
    let (fault_at, watched_from) = (10 * MINUTE, 40 * MINUTE);
    let scenario =
        Scenario { client: Client::Librdkafka, start, input, fault, fault_at, watched_from, mean_input: 200 };
    each_minute(scenario, |_, view| assert!(is(&view.groups[0], Verdict::Unknown), "{}", describe(&view.groups[0])));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn turns_in_a_drain_do_not_delay_the_report_of_a_hang() {
    holds_after(2, (Start::Behind, Input::Even, Fault::OneHung), |group| is(group, Verdict::Stopped));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_lull_promises_no_drain_if_the_mean_input_exceeds_the_capacity() {
    for input in [Input::Bursts, Input::Waves] {
        holds_after(40, (Start::Behind, input, Fault::Slow { percent: 90 }), |group| drain(group) == Drain::Never);
    }
}
