//! Holds what lagtop said against the truth, and prints the tables of docs/reference/accuracy.md.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lagtop::internal::diagnosis::{Drain, Severity, Verdict};

use crate::deployment::Outcome;
use crate::replay::{self, Sample};
use crate::workloads::{Truth, Workload};
use crate::{DIAGNOSIS_S, END_S, MODES, ONSET_S, Run};

/// A forecast is right within this share of the real drain time.
const TOLERANCE: f64 = 0.15;
/// Forecasts are taken at these times after a burst or a treatment, while at least `SHORTEST_DRAIN_S` remain.
const FORECASTS_S: [i64; 3] = [60, 90, 120];
const SHORTEST_DRAIN_S: i64 = 60;
/// A backlog is gone when no member has processed a late record for this long.
const CALM_S: i64 = 5;
/// The longest time that a restart of a group takes, and the longest gap in a recording.
const SETTLE_S: i64 = 30;
/// Remedies that lose records or stop members, which does harm where they are wrong.
const RISKY: [&str; 6] = ["stuck_record", "past_end", "not_subscribed", "no_leader", "slow_member", "surplus_members"];

/// Each check in its order, with how often it passed and how often it was made in each mode.
#[derive(Default)]
struct Scores {
    checks: Vec<(&'static str, [(usize, usize); 2])>,
    misses: Vec<String>,
}

/// One workload in one mode.
struct Trial<'a> {
    workload: &'a Workload,
    outcome: &'a Outcome,
    samples: &'a [Sample],
    mode: usize,
    started_s: i64,
}

impl Scores {
    /// Counts a check. `miss` says what was wrong, if anything.
    fn add(&mut self, check: &'static str, trial: &Trial<'_>, miss: Option<String>) {
        let index = self.checks.iter().position(|(known, _)| *known == check).unwrap_or_else(|| {
            self.checks.push((check, Default::default()));
            self.checks.len() - 1
        });
        let (passed, made) = &mut self.checks[index].1[trial.mode];
        *passed += usize::from(miss.is_none());
        *made += 1;
        self.misses.extend(miss.map(|miss| format!("| {} | {} | {miss} |", trial.workload.name, MODES[trial.mode].0)));
    }
}

impl Trial<'_> {
    fn at(&self, second: i64) -> &Sample {
        let sample = self.samples.iter().rfind(|sample| sample.second <= second);
        sample.filter(|sample| second - sample.second < SETTLE_S).expect("a recording of the whole run")
    }

    /// Describes the samples for which `wrong` names something.
    fn ever(&self, wrong: impl Fn(&Sample) -> Option<String>) -> Option<String> {
        let mut seconds: BTreeMap<String, Vec<i64>> = BTreeMap::new();
        for (what, second) in self.samples.iter().filter_map(|sample| Some((wrong(sample)?, sample.second))) {
            seconds.entry(what).or_default().push(second);
        }
        let each =
            seconds.iter().map(|(what, at)| format!("{what} in {} views, {}-{} s", at.len(), at[0], at[at.len() - 1]));
        each.reduce(|a, b| format!("{a}; {b}"))
    }

    /// The first remedy, or the verdict if there is none.
    fn diagnosis(sample: &Sample) -> &'static str {
        sample.remedies.first().copied().unwrap_or(sample.verdict.word())
    }

    fn treated_s(&self) -> Option<i64> {
        Some(self.outcome.treatment.as_ref()?.at_ms / 1000 - self.started_s)
    }

    /// When the applications had worked off the backlog that they had at `from`.
    fn drained_s(&self, from: i64) -> Option<i64> {
        let settled = self.started_s + from + SETTLE_S;
        let end = |late: &BTreeSet<i64>| {
            let is_last = |second: &i64| late.range(second + 1..=second + CALM_S).next().is_none();
            late.range(settled..=settled + CALM_S).next()?;
            late.range(settled..).copied().find(is_last)
        };
        // A plan leaves some members little to spare. One that has caught up may be late again after any hiccup.
        let Outcome { late_seconds, late_by_member, .. } = self.outcome;
        let last =
            if self.workload.follows_plan() { late_by_member.iter().filter_map(end).max() } else { end(late_seconds) };
        let last = last? - self.started_s;
        (last + CALM_S < END_S).then_some(last)
    }

    fn score(&self, scores: &mut Scores) {
        let (truth, diagnosed) = (self.workload.truth, self.at(DIAGNOSIS_S));
        let expected = match truth {
            Truth::Healthy => None,
            Truth::Needs(remedy) => Some(remedy),
            Truth::Stopped => Some("no_consumers"),
            Truth::Reveals(remedies) => {
                let said = [diagnosed, self.at(END_S)].map(Self::diagnosis);
                let miss =
                    said.iter().all(|it| !remedies.contains(it)).then(|| format!("`{}`, then `{}`", said[0], said[1]));
                return scores.add("right first or second remedy for a hidden limit", self, miss);
            }
        };
        match expected {
            None => {
                let reads = self.at(END_S).verdict == Verdict::Ok && self.at(END_S).lag.is_some();
                scores.add(
                    "healthy groups that are OK at the end",
                    self,
                    (!reads).then(|| format!("{} at the end", self.at(END_S).verdict)),
                );
                let critical = |sample: &Sample| {
                    (sample.severity == Severity::Critical).then(|| format!("critical {}", sample.verdict))
                };
                scores.add("healthy groups that were never critical", self, self.ever(critical));
                // To wait is right for a burst that drains.
                let advised = |sample: &Sample| {
                    sample.remedies.first().filter(|it| **it != "draining").map(|remedy| format!("needless `{remedy}`"))
                };
                scores.add("healthy groups that got no advice but to wait", self, self.ever(advised));
            }
            Some(expected) if self.mode == 0 || !self.workload.needs_log => {
                let said = Self::diagnosis(diagnosed);
                scores.add(
                    "right first remedy",
                    self,
                    (said != expected).then(|| format!("`{said}`, not `{expected}`")),
                );
                let other = |sample: &Sample| {
                    let first = sample
                        .remedies
                        .first()
                        .filter(|first| ![expected, "where_to_look"].contains(first) && sample.second <= DIAGNOSIS_S);
                    first.map(|remedy| format!("`{remedy}` first"))
                };
                scores.add("no other first remedy before that", self, self.ever(other));
            }
            Some(_) => {}
        }
        let harmful = |sample: &Sample| {
            let wrong = sample.remedies.iter().find(|remedy| RISKY.contains(remedy) && Some(**remedy) != expected);
            wrong.map(|remedy| format!("harmful `{remedy}`"))
        };
        scores.add("groups that never got harmful advice", self, self.ever(harmful));
        if let Some(rise) = self.workload.rise {
            let said = diagnosed.rise.unwrap_or("none");
            scores.add(
                "right reason why the lag rose",
                self,
                (said != rise).then(|| format!("rise `{said}`, not `{rise}`")),
            );
        }
        self.score_forecasts(scores);
    }

    fn score_forecasts(&self, scores: &mut Scores) {
        let burst = (self.workload.truth == Truth::Healthy && !self.workload.burst.is_empty()).then_some(ONSET_S);
        // An application that keeps stalling or restarting has no backlog that ends.
        let steady = self.workload.worker.stall_ms.is_none() && self.workload.worker.lifetime_ms == 0;
        let Some(from) = self.treated_s().or(burst).filter(|_| steady) else { return };
        let Some(drained) = self.drained_s(from) else { return };
        for sample in FORECASTS_S.map(|after| self.at(from + after)) {
            let (second, real) = (sample.second, drained - sample.second);
            if real < SHORTEST_DRAIN_S {
                continue;
            }
            let withheld = matches!(sample.drain, Drain::Unknown | Drain::None(_));
            scores.add("drain time given", self, withheld.then(|| format!("no drain time at {second} s")));
            if !withheld {
                let right = matches!(sample.drain, Drain::In(time) if is_close(time.as_secs_f64(), real));
                let miss = (!right).then(|| format!("drain time {} at {second} s, really {real} s", sample.drain));
                scores.add("drain time within 15 %", self, miss);
            }
        }
    }

    /// Whether the treatment ended the symptom, by offsets and members alone.
    fn is_cured(&self) -> bool {
        let (treated, settled, end) = (self.at(DIAGNOSIS_S), self.at(DIAGNOSIS_S + 120), self.at(END_S));
        // What arrives between two commits of Kafka Streams.
        let in_flight = 35.0 * self.workload.later_input.iter().sum::<f64>();
        let drains = end.lag.is_some_and(|lag| lag as f64 <= in_flight || Some(2 * lag) < treated.lag);
        drains && end.idle == 0 && end.rebalances == settled.rebalances
    }

    /// Scores what came of following the advice, and returns the cells about it.
    fn score_treatment(&self, scores: &mut Scores) -> String {
        let Some((treatment, at)) = self.outcome.treatment.as_ref().zip(self.treated_s()) else {
            return "| |".to_owned();
        };
        if matches!(self.workload.truth, Truth::Reveals(_)) {
            return format!("{} | then `{}` |", treatment.action, Self::diagnosis(self.at(END_S)));
        }
        let cured = self.is_cured();
        scores.add(
            "advice that worked when followed",
            self,
            (!cured).then(|| format!("not cured by {}", treatment.action)),
        );
        if treatment.plan.is_some() {
            let has_sets = self.at(at + SETTLE_S).has_planned_sets && self.at(END_S).has_planned_sets;
            scores.add("groups that got the planned sets", self, (!has_sets).then(|| "other sets".to_owned()));
        }
        let left = self.at(END_S).remedies.first();
        scores.add("no advice left at the end", self, left.map(|remedy| format!("`{remedy}` at the end")));
        let times = self.samples.iter().rev().find_map(|sample| sample.predicted_s).map(|predicted| {
            let real = self.drained_s(at).map(|drained| drained - at);
            let shown = real.map_or_else(|| format!("over {}", END_S - at), |real| real.to_string());
            let times = format!("{predicted:.0} s, {shown} s");
            // A prediction beyond the end of the run is only known to be wrong if the lag drained.
            if real.is_some() || predicted * (1.0 + TOLERANCE) < (END_S - at) as f64 {
                let miss =
                    (!real.is_some_and(|real| is_close(predicted, real))).then(|| format!("what-if, real: {times}"));
                let check = if treatment.plan.is_some() {
                    "printed drain time within 15 %"
                } else {
                    "what-if drain time within 15 %"
                };
                scores.add(check, self, miss);
            }
            if let Some(((least, most), real)) = treatment.plan.as_ref().and_then(|(plan, _)| plan.likely_s).zip(real) {
                let holds = least <= real as f64 && most.is_none_or(|most| real as f64 <= most);
                let miss = (!holds).then(|| format!("{least:.0} s to {most:.0?} s, really {real} s"));
                scores.add("drained within the printed range", self, miss);
            }
            times
        });
        let restart = treatment.plan.as_ref().map_or_default(|(_, ms)| format!(", restart of {} s", ms / 1000));
        format!("{}{restart} | {} | {}", treatment.action, if cured { "yes" } else { "no" }, times.unwrap_or_default())
    }
}

fn is_close(predicted_s: f64, real_s: i64) -> bool {
    (predicted_s - real_s as f64).abs() <= TOLERANCE * real_s as f64
}

pub(crate) fn print(folder: &Path, workloads: &[Workload], run: &Run) {
    let samples = MODES.map(|(mode, _)| replay::samples(&crate::recording(folder, mode), run));
    let mut scores = Scores::default();
    println!(
        "| fault | log | polling | done | cured | drain time: what-if, real |\n| --- | --- | --- | --- | --- | --- |"
    );
    for workload in workloads {
        let Some(outcome) = run.outcomes.get(workload.name) else { continue };
        let started_s = run.started_ms / 1000;
        let trials =
            [0, 1].map(|mode| Trial { workload, outcome, samples: &samples[mode][workload.name], mode, started_s });
        for trial in &trials {
            trial.score(&mut scores);
        }
        let treatment = trials[0].score_treatment(&mut scores);
        if workload.truth != Truth::Healthy {
            let [log, polling] = trials.map(|trial| Trial::diagnosis(trial.at(DIAGNOSIS_S)));
            println!("| {} | `{log}` | `{polling}` | {treatment} |", workload.name);
        }
    }
    println!("\n| check | log | polling |\n| --- | --- | --- |");
    for (check, counts) in &scores.checks {
        let [log, polling] =
            counts.map(|(passed, made)| if made == 0 { String::new() } else { format!("{passed} of {made}") });
        println!("| {check} | {log} | {polling} |");
    }
    println!("\n| workload | mode | miss |\n| --- | --- | --- |\n{}", scores.misses.join("\n"));
}
