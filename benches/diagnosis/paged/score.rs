//! Compares one recording of a late start with the truth.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use lagtop::internal::diagnosis::{GroupView, Severity, TimeLag, Verdict, View};
use lagtop::internal::model::Wall;
use lagtop::internal::report::{Outcome, json};

use super::faults::{Fault, Fix};
use super::{END_S, FIXED_S, ONSET_S, OPENED_S};
use crate::replay;
use crate::workloads::Workload;

const STEP_S: i64 = 10;
const COSTLY_REMEDIES: [&str; 6] =
    ["more_members", "skewed_lag", "slow_member", "stuck_record", "slow_deployment", "hot_partition"];

/// The last view before each multiple of [`STEP_S`].
struct Views {
    by_second: BTreeMap<i64, View>,
    started_ms: i64,
}

impl Views {
    fn of(&self, fault: &Fault, from_s: i64, until_s: i64) -> impl Iterator<Item = (i64, &GroupView)> {
        let views = self.by_second.range(from_s..=until_s);
        views.filter_map(|(second, view)| Some((*second, &**view.group(&fault.workload.name.into())?)))
    }

    fn seconds_at(&self, wall: Wall) -> f64 {
        (wall.0 - self.started_ms) as f64 / 1000.0
    }

    /// How long the group's oldest unread record had waited in the view of this second, by the producer's schedule.
    fn true_age_s(&self, fault: &Fault, second: i64) -> Option<f64> {
        let (view, (_, group)) = (self.by_second.get(&second)?, self.of(fault, second, second).next()?);
        Some(self.seconds_at(view.wall(view.now)?) - oldest_write_time_s(&fault.workload, group)?)
    }
}

pub(super) fn print(recording: &Path, faults: &[Fault], started_ms: i64) {
    let mut views = Views { by_second: BTreeMap::new(), started_ms };
    let (mut first_lags, mut first_ages) = (None, None);
    replay::play(recording, |view| {
        let second = views.seconds_at(view.wall(view.now).expect("a clock")) as i64;
        let holds_for_all = |holds: fn(&GroupView) -> bool| {
            (view.groups.len() == faults.len() && view.groups.iter().all(|group| holds(group))).then_some(view.now.0)
        };
        first_lags = first_lags.or_else(|| holds_for_all(|group| group.totals.has_known()));
        first_ages = first_ages.or_else(|| holds_for_all(is_age_within_a_tenth));
        views.by_second.insert((second / STEP_S + 1) * STEP_S, view);
    });
    println!("milliseconds until all groups have lags: {first_lags:?}, and ages within a tenth: {first_ages:?}");
    print_first_look(&views, faults);
    print_recoveries(&views, faults);
    println!();
}

/// For an age of less than a minute, the error of a minute's is enough.
fn is_age_within_a_tenth(group: &GroupView) -> bool {
    match group.time_lag {
        TimeLag::Known { time, error } => 10 * error <= time.max(Duration::from_secs(60)),
        time_lag => time_lag == TimeLag::None,
    }
}

fn print_first_look(views: &Views, faults: &[Fault]) {
    for watched_s in [30, 60] {
        let (troubled, at) = (faults.iter().filter(|fault| !fault.causes.is_empty()), OPENED_S + watched_s);
        print_count(&format!("the right cause after {watched_s} s"), troubled, |fault| {
            views.of(fault, at, at).any(|(_, group)| step_and_cause(group).iter().any(|it| fault.causes.contains(it)))
        });
    }
    print_count("no wrong costly step", faults.iter(), |fault| {
        let mut steps = views.of(fault, OPENED_S, FIXED_S).map(|(_, group)| step_and_cause(group)[0]);
        steps.all(|step| !COSTLY_REMEDIES.contains(&step) || fault.causes.contains(&step))
    });
    print_count("no false OK", faults.iter().filter(|fault| !fault.causes.is_empty()), |fault| {
        views.of(fault, OPENED_S, FIXED_S).all(|(_, group)| group.judgement.verdict != Verdict::Ok)
    });
    let errors = faults.iter().flat_map(|fault| {
        views.of(fault, OPENED_S + 30, FIXED_S + 180).filter_map(|(second, group)| {
            let truth = views.true_age_s(fault, second)?;
            let shown = group.time_lag.at_least().unwrap_or_default().as_secs_f64();
            (truth > 60.0).then(|| 100.0 * (shown - truth).abs() / truth)
        })
    });
    print_spread("the error of BEHIND, in percent", errors.collect());
    let snapshot = serde_json::to_value(json::snapshot(&Outcome::of_past(views.by_second[&(OPENED_S + 60)].clone())));
    let groups = snapshot.expect("JSON")["groups"].as_array().cloned().unwrap_or_default();
    let changes = groups.iter().filter_map(|group| group["what_changed"].as_array()).flatten();
    let rises = changes.filter(|change| change["kind"] == "input_up").map(|change| {
        let at = humantime::parse_rfc3339(change["at"].as_str().expect("a time")).expect("a time");
        (views.seconds_at(at.into()) - ONSET_S as f64).abs()
    });
    print_spread("the error of the time at which the input rose, in seconds", rises.collect());
}

fn print_recoveries(views: &Views, faults: &[Fault]) {
    let has_fix = |fault: &Fault| matches!(fault.fix, Fix::Members(_) | Fix::Restart);
    // Twice the members are not always enough: an assignor may still give some of them more than they can read.
    let is_cured = |fault: &Fault| {
        let age_s = |second| views.true_age_s(fault, second).expect("commits");
        has_fix(fault) && age_s(END_S) < age_s(FIXED_S)
    };
    let fixed = faults.iter().filter(|fault| has_fix(fault));
    print_count("fixes after which the oldest record is younger at the end", fixed, is_cured);
    let (cured, uncured): (Vec<&Fault>, Vec<&Fault>) = faults.iter().partition(|fault| is_cured(fault));
    let is_draining = |group: &GroupView| matches!(group.judgement.verdict, Verdict::CatchingUp | Verdict::Ok);
    let first = |fault, holds: &dyn Fn(&GroupView) -> bool| {
        views.of(fault, FIXED_S, END_S).find(|(_, group)| holds(group)).map_or(END_S, |(second, _)| second)
    };
    let times_until = |holds| cured.iter().copied().map(|fault| (first(fault, holds) - FIXED_S) as f64).collect();
    let is_calm = |group: &GroupView| is_draining(group) && group.judgement.severity > Severity::Critical;
    print_spread("seconds from the fix to CATCHING UP", times_until(&is_draining));
    print_spread("seconds from the fix to the end of the page", times_until(&is_calm));
    print_count("no relapse while it drains", cured.iter().copied(), |fault| {
        let draining = || views.of(fault, first(fault, &is_draining), END_S).map(|(_, group)| group);
        draining().all(is_draining) && draining().is_sorted_by_key(|group| group.judgement.severity.min(Severity::Note))
    });
    print_count("no false recovery", uncured.into_iter().filter(|fault| !fault.causes.is_empty()), |fault| {
        !views.of(fault, OPENED_S, END_S).any(|(_, group)| is_draining(group))
    });
}

/// The remedy of a group's own first advice, and the cause that it names. Either may be empty.
fn step_and_cause(group: &GroupView) -> [&str; 2] {
    let Some(first) = group.advice().iter().find(|advice| advice.remedy != "shared_cause") else { return [""; 2] };
    [first.remedy, first.likelier_cause().unwrap_or_default()]
}

/// When the producer wrote the oldest record that the group has not committed.
fn oldest_write_time_s(workload: &Workload, group: &GroupView) -> Option<f64> {
    let rates = workload.input.iter().zip(&workload.later_input).cycle();
    let times = group.partitions.iter().zip(rates).filter_map(|(row, (before, after))| {
        let (commit, at_onset) = (row.commit? as f64, before * ONSET_S as f64);
        Some((commit.min(at_onset) / before + (commit - at_onset).max(0.0) / after).floor())
    });
    times.reduce(f64::min)
}

fn print_count<'a>(title: &str, faults: impl Iterator<Item = &'a Fault>, holds: impl Fn(&'a Fault) -> bool) {
    let (held, missed): (Vec<_>, Vec<_>) = faults.partition(|fault| holds(fault));
    let names: Vec<&str> = missed.iter().map(|fault| fault.workload.name).collect();
    println!("{title}: {} of {}; missed: {names:?}", held.len(), held.len() + missed.len());
}

fn print_spread(title: &str, mut values: Vec<f64>) {
    values.sort_by(f64::total_cmp);
    match values.last() {
        Some(most) => {
            println!("{title}: median {:.1}, at most {most:.1}, of {}", values[values.len() / 2], values.len());
        }
        None => println!("{title}: no values"),
    }
}
