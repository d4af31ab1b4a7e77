//! A lagtop that knows less may say less, but never something else. These recordings are of runs on Kafka 4.4, and
//! begin minutes into their faults. In most, a proxy has delayed each answer. The groups are called FAULT-CLIENT, after
//! how they were set up.

use lagtop::internal::diagnosis::{Drain, TimeLag, Verdict};
use lagtop::internal::report::advice_text;

use super::drain;
use super::invariants::seeds;
use super::late_start::is_first_step;
use super::observed::snapshot;
use super::replay::{advises, at, is, moments, path, throughout};
use super::simulator::witness::Comparison;
use crate::demo::words;
use crate::support::{lagtop, run};

#[test]
#[ignore = "long: replays whole recordings"]
fn a_lower_bound_on_the_age_makes_no_group_ok() {
    for group in ["skew-java", "slowpod-rd", "surge-rd"] {
        throughout(&format!("answers-in-1s/{group}"), "01:46:53", "01:48:13", |group| !is(group, Verdict::Ok));
    }
}

#[test]
fn slow_answers_cast_doubt_on_seconds_of_a_backlog_and_leave_it_a_forecast() {
    at("answers-in-1s/skew-rd", "01:48:10", |group| {
        (1..group.totals.lag / 5).contains(&group.totals.doubtful)
            && drain(group) == Drain::Never
            && is_first_step(group, "skewed_lag")
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_link_that_was_slow_from_the_start_is_a_problem_but_no_change_and_no_cause() {
    let snapshot = snapshot("answers-in-1s", Some("01:48:10"));
    assert!(snapshot["problems"].to_string().contains("broker 1 is slow"), "{}", snapshot["problems"]);
    for group in snapshot["groups"].as_array().expect("groups") {
        let said = format!("{} {}", group["what_changed"], group["advice"]);
        assert!(!said.contains("broker_slow") && !said.contains("broker_trouble"), "{}: {said}", group["group"]);
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_sum_of_upper_bounds_is_shown_as_one() {
    let is_bound = |recording| {
        let picture = run(&mut lagtop(&["snapshot", &path(recording), "--at=01:48:10Z", "--format=svg"])).out;
        let text = words(&picture);
        let total = regex::Regex::new(r" lag (≤?)[\d.]+k, in ").expect("a pattern").captures(&text).expect("the total");
        !total[1].is_empty()
    };
    assert_eq!(["answers-in-1s", "answers-in-250ms"].map(is_bound), [true, false]);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_skewed_group_is_not_told_to_scale_out_through_a_slow_broker() {
    for group in ["skew-rd", "skew-spring"] {
        let name = format!("answers-in-250ms-describe/{group}");
        throughout(&name, "01:46:53", "01:48:13", |group| !advises(group, "more_members"));
        at(&name, "01:47:53", |group| is_first_step(group, "skewed_lag"));
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_rough_first_capacity_is_no_reason_to_add_partitions() {
    // In this run, each answer takes 1 s. A member reads 12.5/s, and two of its partitions receive 10/s each. Its first two
    // commits give 9.3/s, give or take 0.9/s.
    let name = "rough-first-capacity/skew-java";
    throughout(name, "11:06:40", "11:07:40", |group| !advises(group, "more_members"));
    at(name, "11:07:40", |group| is_first_step(group, "skewed_lag"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_recovery_that_lagtop_has_just_found_gets_no_costly_step() {
    throughout("answers-in-250ms/backfill-rd", "01:46:53", "01:48:13", |group| !advises(group, "more_members"));
    throughout("opened-in-recovery/slowdb-kip848", "01:51:13", "01:52:33", |group| !advises(group, "more_members"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn advice_calls_a_lower_bound_on_an_age_a_bound() {
    let polls = moments("answers-in-250ms-describe/poison-rd", "01:46:53", "01:48:13");
    let with_bounds = polls.iter().filter(|(_, group)| matches!(group.time_lag, TimeLag::MoreThan(_)));
    let texts = with_bounds.flat_map(|(_, group)| group.advice()).map(advice_text);
    let ages: Vec<_> = texts.filter(|text| text.contains("stands still at a record")).collect();
    assert!(!ages.is_empty() && ages.iter().all(|text| text.contains("waited for more than")), "{ages:?}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_backlog_from_before_the_start_is_no_new_fall_and_no_reason_to_scale_out() {
    // The database has limited the group since 01:40:50, and lagtop starts at 01:46:00. A batch takes over two minutes.
    throughout("opened-slow-database/index-load", "01:46:00", "01:49:40", |group| {
        group.lag_rise.is_none() && !is_first_step(group, "more_members")
    });
    at("opened-slow-database/index-load", "01:47:40", super::observed::says("Check the database"));
}

#[test]
#[ignore = "long: simulates hours of polls"]
fn a_lagtop_with_handicaps_never_calls_a_group_ok_that_its_witness_pages() {
    // In the first added workload, a group that commits rarely loses all its members before the second lagtop starts. In
    // the others, a burst arrives in its first seconds, or lasts for half a minute.
    let all: Vec<Comparison> = seeds(120).chain([73_000_052, 81_000_226, 233]).map(Comparison::of).collect();
    let wrong: Vec<String> = all.iter().filter(|run| !run.false_oks.is_empty()).map(ToString::to_string).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(all.iter().filter(|run| !run.costly_steps.is_empty()).count() > 10, "the second lagtop never advises");
    let costly: usize = all.iter().map(|run| run.costly_steps.len()).sum();
    let unwitnessed: usize = all.iter().map(|run| run.unwitnessed_steps.len()).sum();
    let runs: Vec<String> =
        all.iter().filter(|run| !run.unwitnessed_steps.is_empty()).map(ToString::to_string).collect();
    assert!(
        1000 * unwitnessed <= 84 * costly,
        "the witness never gave {unwitnessed} of {costly}:\n{}",
        runs.join("\n")
    );
}
