//! No combination of client, start, input and fault gives a false OK, or two different forecasts.

use lagtop::frame::{Frame, Hello};
use lagtop::health::{Drain, Verdict};
use lagtop::monitor::view::{GroupView, View};
use lagtop::monitor::{Monitor, Preferences};
use lagtop::report::{Outcome, json};
use serde_json::Value;

use super::MINUTE;
use super::scenario::{Client, Fault, Input, Run, Scenario, Start};
use crate::diagnosis::invariants::seeds;
use crate::diagnosis::production::is_critical;
use crate::diagnosis::replay::{is, is_calm};
use crate::diagnosis::{describe, drain, remedies};

/// Longer than the longest batch that lagtop waits for, and than a period of the bursts.
const TIME_TO_NOTICE: i64 = 15 * MINUTE;

/// The view after each minute of an hour.
fn each_minute(scenario: Scenario, mut inspect: impl FnMut(&Run, View)) {
    let (mut run, mut monitor) = (Run::new(scenario), Monitor::new(Preferences::default()));
    monitor.fold(Frame::Hello(Hello::default()));
    while run.now < 60 * MINUTE {
        let frame = run.next_frame();
        if run.now < scenario.watched_from {
            continue;
        }
        monitor.fold(frame);
        let view = monitor.view();
        if run.now % MINUTE == 0 {
            inspect(&run, view);
        }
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

/// Compares the group's drain time with the advice, the excuse and the option to leave it as it is.
fn second_forecast(view: View) -> Option<&'static str> {
    let never_drains = drain(&view.groups[0]) == Drain::Never;
    if never_drains && remedies(&view.groups[0]).contains(&"draining") {
        return Some("the advice to wait");
    }
    let report: Value =
        serde_json::from_str(&json::text(&Outcome::of_past(view), true).expect("a report")).expect("JSON");
    let group = &report["groups"][0];
    let list = |field: &str| group[field].as_array().into_iter().flatten();
    if never_drains && list("excuses").any(|excuse| excuse["excuse"] == "drain") {
        return Some("the excuse for a drain");
    }
    let unchanged = list("all_options").find(|option| option["change"] == "none")?;
    let differs = |field: &&str| unchanged["drains"][field] != group["drains"][field];
    (group["drains"]["drain"] != "none" && ["drain", "ms"].iter().any(differs)).then_some("another time for leaving it")
}

#[test]
#[ignore = "long: simulates days"]
fn no_combination_gives_a_false_ok_or_a_second_forecast() {
    let mut failures = Vec::new();
    for seed in seeds(150) {
        let (scenario, mut first_failure) = (Scenario::draw(seed), None);
        each_minute(scenario, |run, view| {
            let context = format!("seed {seed}, {scenario:?}, at {} s: {}", run.now, describe(&view.groups[0]));
            if let Some(failure) = wrong_severity(scenario, run, &view.groups[0]).or_else(|| second_forecast(view)) {
                first_failure.get_or_insert(format!("{failure}: {context}"));
            }
        });
        failures.extend(first_failure);
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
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
fn turns_in_a_drain_do_not_delay_the_report_of_a_hang() {
    holds_after(2, (Start::Behind, Input::Even, Fault::OneHung), |group| is(group, Verdict::Stopped));
}

#[test]
fn a_lull_promises_no_drain_if_the_mean_input_exceeds_the_capacity() {
    for input in [Input::Bursts, Input::Waves] {
        holds_after(40, (Start::Behind, input, Fault::Slow { percent: 90 }), |group| drain(group) == Drain::Never);
    }
}
