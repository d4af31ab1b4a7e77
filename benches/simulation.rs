//! Scores verdicts and advice on seeded workloads: `cargo bench --bench simulation -- FIRST COUNT`.
//! A further argument runs only one part: `verdicts`, `advice`, `skew`, `recovery`, `witness` or `headroom`.
//! The seeds that miss a goal follow each table. docs/reference/accuracy.md has the method and the results.
#![allow(clippy::print_stdout, clippy::expect_used, dead_code, unused_imports)]

#[path = "../tests/offline/diagnosis"]
mod diagnosis {
    pub(crate) mod simulator;
}

use std::collections::BTreeSet;
use std::num::NonZero;

use diagnosis::simulator::follow::Followed;
use diagnosis::simulator::headroom::HeadroomScore;
use diagnosis::simulator::incident::IncidentScore;
use diagnosis::simulator::score::{Score, Watch};
use diagnosis::simulator::skew::{Effect, FirstStep};
use diagnosis::simulator::witness::Comparison;
use diagnosis::simulator::workload::{Fault, Traffic};

/// A condition with its name.
type Named<T> = (&'static str, fn(&T) -> bool);

/// The result for each seed, on all cores.
fn for_seeds<T: Send>(first: u64, count: u64, run: impl Fn(u64) -> T + Copy + Send) -> Vec<T> {
    let threads = std::thread::available_parallelism().map_or(1, NonZero::get);
    std::thread::scope(|scope| {
        let part = |thread| {
            scope.spawn(move || (first..first + count).skip(thread).step_by(threads).map(run).collect::<Vec<T>>())
        };
        let parts: Vec<_> = (0..threads).map(part).collect();
        parts.into_iter().flat_map(|part| part.join().expect("no panic")).collect()
    })
}

fn row(check: &str, part: usize, whole: usize) {
    println!("| {check} | {part} of {whole} | {:.3} % |", 100.0 * part as f64 / whole.max(1) as f64);
}

fn heading(title: &str, first: u64, count: u64) {
    println!("\n{title}: seeds {first} to {}\n\n| check | count | share |\n| --- | --- | --- |", first + count - 1);
}

/// Whether a third of its polls had trouble.
fn is_lasting(score: &Score) -> bool {
    3 * score.trouble >= score.polls.max(1)
}

fn verdicts(watch: Watch, first: u64, count: u64) {
    heading(&format!("{watch:?}"), first, count);
    let scores = for_seeds(first, count, |seed| Score::of(watch, seed, |_, _, _| ()));
    let sum = |among: fn(&Score) -> bool, of: fn(&Score) -> usize| scores.iter().filter(|it| among(it)).map(of).sum();
    let kinds: [Named<Score>; 2] = [("keep up", |it| it.keeps_up), ("have no fault", |it| it.is_healthy)];
    for (kind, among) in kinds {
        row(
            &format!("groups that {kind}: critical for two minutes"),
            sum(among, |it| it.paged.into()),
            sum(among, |_| 1),
        );
        row(&format!("groups that {kind}: critical polls"), sum(among, |it| it.critical), sum(among, |it| it.polls));
    }
    row("polls with trouble that look fine", sum(|_| true, |it| it.false_ok), sum(|_| true, |it| it.trouble));
    row("groups with such a poll", sum(|it| it.false_ok > 0, |_| 1), sum(|it| it.trouble > 0, |_| 1));
    row(
        "polls with grave trouble that are not critical",
        sum(|_| true, |it| it.missed_page),
        sum(|_| true, |it| it.grave),
    );
    row(
        "groups that keep up: late for two minutes",
        sum(|it| it.keeps_up, |it| it.paged_by_age.into()),
        sum(|it| it.keeps_up, |_| 1),
    );
    row("lasting faults that page", sum(is_lasting, |it| it.paged.into()), sum(is_lasting, |_| 1));
    println!();
    for score in
        scores.iter().filter(|it| (it.keeps_up && it.paged) || (is_lasting(it) && !it.paged) || it.false_ok > 0)
    {
        println!("- {score:?}");
    }
}

fn advice(first: u64, count: u64) {
    heading("Advice", first, count);
    let followed: Vec<Followed> = for_seeds(first, count, Followed::of).into_iter().flatten().collect();
    let checks: [Named<Followed>; 7] = [
        ("the cause that is named first is right", |it| it.is_first_right),
        ("it is unknown", |it| it.is_first_unknown),
        ("it is wrong", |it| !it.is_first_right && !it.is_first_unknown),
        ("the first advice names the cause, as one of two", |it| it.named_by == Some(1)),
        ("the first or the second does", |it| it.named_by.is_some()),
        ("advice is harmful", |it| it.is_harmful),
        ("advice that failed is repeated", |it| it.is_repeated),
    ];
    for (check, holds) in checks {
        row(check, followed.iter().filter(|it| holds(it)).count(), followed.len());
    }
    let first_cause = |name: &str, is_meant: &dyn Fn(Fault) -> bool| {
        let meant = || followed.iter().filter(|it| is_meant(it.fault));
        row(&format!("first cause: {name}"), meant().filter(|it| it.is_first_right).count(), meant().count());
    };
    first_cause("slow groups", &|fault| fault >= Fault::Overload);
    for kind in Fault::ALL {
        first_cause(&format!("{kind:?}"), &|fault| fault == kind);
    }
    let named = || followed.iter().filter(|it| !it.is_first_unknown);
    for remedy in named().map(|it| it.steps[0]).collect::<BTreeSet<_>>() {
        let first = || named().filter(|it| it.steps[0] == remedy);
        row(
            &format!("right when it is first: {remedy}"),
            first().filter(|it| it.is_first_right).count(),
            first().count(),
        );
    }
    println!();
    for fault in followed.iter().filter(|it| it.named_by.is_none() || it.is_harmful || it.is_repeated) {
        println!("- {fault:?}");
    }
}

fn skew(first: u64, count: u64) {
    heading("Skewed groups", first, count);
    let steps = for_seeds(first, count, FirstStep::of);
    let curable = || steps.iter().filter(|step| step.fewest_members.is_some());
    row("some option drains in time", curable().count(), steps.len());
    let kinds: [Named<FirstStep>; 10] = [
        ("all", |_| true),
        ("Java", |step| step.shape.is_java && !step.shape.is_kip_848),
        ("librdkafka", |step| !step.shape.is_java && !step.shape.is_kip_848),
        ("KIP-848", |step| step.shape.is_kip_848),
        ("backlog", |step| step.shape.is_backlog),
        ("steady input", |step| !step.shape.is_backlog),
        ("new group", |step| step.shape.is_new),
        ("several pools", |step| step.shape.pools > 1),
        ("overloaded pools", |step| step.shape.has_overloaded_pools),
        ("a hot partition", |step| step.shape.has_hot_partition),
    ];
    for (kind, is_meant) in kinds {
        let meant = || curable().filter(|step| is_meant(step));
        row(
            &format!("the first step drains: {kind}"),
            meant().filter(|step| step.effect <= Effect::Drains).count(),
            meant().count(),
        );
    }
    let checks: [Named<FirstStep>; 3] = [
        ("the first step is in time", |step| step.effect == Effect::InTime),
        ("twice the members drain", |step| step.doubling <= Effect::Drains),
        ("twice the members are in time", |step| step.doubling == Effect::InTime),
    ];
    for (check, holds) in checks {
        row(check, curable().filter(|step| holds(step)).count(), curable().count());
    }
    row("a sentence contradicts the list", steps.iter().filter_map(|step| step.contradiction).count(), steps.len());
    let sum = |of: fn(&FirstStep) -> usize| curable().map(of).sum::<usize>();
    let (added, fewest) = (sum(|step| step.added_members), sum(|step| step.fewest_members.unwrap_or(0)));
    println!(
        "\nMembers added: {added}. The fewest that would do: {fewest}. Doubling adds {}.\n",
        sum(|it| it.doubling_adds)
    );
    for step in steps
        .iter()
        .filter(|it| (it.fewest_members.is_some() && it.effect == Effect::Fails) || it.contradiction.is_some())
    {
        println!("- {step:?}");
    }
}

fn recovery(first: u64, count: u64) {
    heading("Whole incidents", first, count);
    let (cured, uncured): (Vec<_>, Vec<_>) =
        for_seeds(first, count, IncidentScore::of).into_iter().flatten().partition(|incident| incident.is_cured);
    let relapses = cured.iter().filter(|incident| incident.has_relapsed);
    let false_hopes = uncured.iter().filter(|incident| incident.catching_up_after.is_some());
    let false_ends = uncured.iter().filter(|incident| incident.page_ended_after.is_some());
    row("true recoveries with a relapse", relapses.clone().count(), cured.len());
    row("fixes that were too small, but got CATCHING UP", false_hopes.clone().count(), uncured.len());
    row("fixes that were too small, but ended the page", false_ends.clone().count(), uncured.len());
    let print_times = |until: &str, time: fn(&IncidentScore) -> Option<i64>| {
        let mut times: Vec<Option<i64>> = cured.iter().map(time).collect();
        times.sort_unstable_by_key(|time| time.unwrap_or(i64::MAX));
        let [median, most] = [50, 90].map(|percent| times.get(times.len() * percent / 100).copied().flatten());
        println!("\nSeconds from the fix until {until}: median {median:?}, nine in ten within {most:?}");
    };
    print_times("CATCHING UP", |incident| incident.catching_up_after);
    print_times("the page ends", |incident| incident.page_ended_after);
    print_times("no record is late (the baseline)", |incident| incident.on_time_after);
    for incident in relapses.chain(false_hopes).chain(false_ends) {
        println!("- {incident:?}");
    }
}

fn witness(first: u64, count: u64) {
    heading("A lagtop with handicaps, beside a witness", first, count);
    let all = for_seeds(first, count, Comparison::of);
    let sum = |of: fn(&Comparison) -> usize| all.iter().map(of).sum::<usize>();
    row("runs with a false OK", sum(|run| usize::from(!run.false_oks.is_empty())), all.len());
    row(
        "costly steps that the witness never gave",
        sum(|run| run.unwitnessed_steps.len()),
        sum(|run| run.costly_steps.len()),
    );
    row(
        "those of them that name the true fault",
        sum(|run| run.right_unwitnessed_steps),
        sum(|run| run.unwitnessed_steps.len()),
    );
    println!();
    for run in all.iter().filter(|run| !run.false_oks.is_empty() || !run.unwitnessed_steps.is_empty()) {
        println!("- {run}");
    }
}

fn headroom(first: u64, count: u64) {
    heading("The headroom after a short stop", first, count);
    let all = for_seeds(first, count, HeadroomScore::of);
    let kinds: [Named<HeadroomScore>; 4] = [
        ("all", |_| true),
        ("even input", |it| matches!(it.traffic, Traffic::Even)),
        ("bursts", |it| matches!(it.traffic, Traffic::Bursts { .. })),
        ("waves", |it| matches!(it.traffic, Traffic::Waves { .. })),
    ];
    for (kind, is_meant) in kinds {
        let meant = || all.iter().filter(|score| is_meant(score));
        let shown = || meant().filter_map(|score| Some((score, score.shown?)));
        let count = |holds: fn(&HeadroomScore, f64) -> bool| shown().filter(|(score, it)| holds(score, *it)).count();
        row(&format!("{kind}: gets a headroom"), shown().count(), meant().count());
        row(&format!("{kind}: within 15 %"), count(HeadroomScore::is_close), shown().count());
        row(&format!("{kind}: over a quarter too high"), count(HeadroomScore::is_far_too_high), shown().count());
        let of_factor = count(|score, _| score.factor.is_some_and(|factor| score.is_close(factor)));
        row(
            &format!("{kind}: the factor alone is within 15 % of the one for the mean input"),
            of_factor,
            shown().count(),
        );
        row(&format!("{kind}: the baseline is within 15 %"), count(|it, _| it.is_close(it.if_even)), shown().count());
    }
    println!();
    for score in all.iter().filter(|score| score.shown.is_some_and(|shown| !score.is_close(shown))) {
        println!("- {score:?}");
    }
}

fn main() {
    let numbers: Vec<u64> = std::env::args().filter_map(|argument| argument.parse().ok()).collect();
    let (first, count) = if let [first, count] = numbers[..] { (first, count) } else { (0, 200) };
    let parts: Vec<String> = std::env::args()
        .filter(|it| ["verdicts", "advice", "skew", "recovery", "witness", "headroom"].contains(&it.as_str()))
        .collect();
    let is_wanted = |name: &str| parts.is_empty() || parts.iter().any(|part| part == name);
    if is_wanted("verdicts") {
        let [with, without] = [true, false].map(|has_history| Watch::FirstLook { has_history });
        for watch in [Watch::Hour, with, without, Watch::Disturbed, Watch::Night] {
            verdicts(watch, first, count);
        }
    }
    if is_wanted("advice") {
        advice(first, count);
    }
    if is_wanted("recovery") {
        recovery(first, count);
    }
    if is_wanted("witness") {
        witness(first, count);
    }
    if is_wanted("headroom") {
        headroom(first, count);
    }
    if is_wanted("skew") {
        skew(first, count);
    }
}
