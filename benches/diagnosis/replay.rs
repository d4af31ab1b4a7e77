//! What lagtop said during a run, from its recording.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::Path;

use lagtop::internal::diagnosis::{Drain, Monitor, Preferences, Severity, Verdict, View};
use lagtop::internal::recording::Stream;

use crate::planned;

/// What lagtop said about a group in one view.
#[derive(Debug, Clone)]
pub(crate) struct Sample {
    /// Seconds since the start of the run.
    pub second: i64,
    pub verdict: Verdict,
    pub severity: Severity,
    pub remedies: Vec<&'static str>,
    pub drain: Drain,
    /// Shortly before a treatment: the drain time that the what-if predicts for it, in seconds.
    pub predicted_s: Option<f64>,
    pub rise: Option<&'static str>,
    pub lag: Option<u128>,
    pub idle: usize,
    pub rebalances: usize,
    /// Whether the members own the sets of a plan that was applied.
    pub has_planned_sets: bool,
}

/// Calls `on_view` with each view, also between polls. The recorder may still be writing, so the file may end anywhere.
pub(crate) fn play(recording: &Path, mut on_view: impl FnMut(View)) {
    let mut stream = Stream::open(File::open(recording).expect("a recording")).expect("a recording");
    let mut monitor = Monitor::new(Preferences::default()).with_packed_groups();
    while let Ok(Some(frame)) = stream.next_frame() {
        let is_shown = frame.is_shown();
        monitor.fold(frame);
        if is_shown {
            on_view(monitor.view().unpacked());
        }
    }
}

/// The samples of each group, oldest first.
pub(crate) fn samples(recording: &Path, run: &crate::Run) -> BTreeMap<String, Vec<Sample>> {
    let mut samples: BTreeMap<String, Vec<Sample>> = BTreeMap::new();
    play(recording, |view| {
        let now_ms = view.wall(view.now).expect("a clock").0;
        let second = (now_ms - run.started_ms) / 1000;
        for group in view.groups.iter().filter(|_| second < crate::END_S) {
            let treatment = run.outcomes.get(group.id.raw()).and_then(|outcome| outcome.treatment.as_ref());
            let plan = treatment.and_then(|treatment| treatment.plan.as_ref());
            let imminent = treatment.filter(|treatment| (0..10_000).contains(&(treatment.at_ms - now_ms)));
            samples.entry(group.id.to_string()).or_default().push(Sample {
                second,
                verdict: group.judgement.verdict,
                severity: group.judgement.severity,
                remedies: group.advice().iter().map(|advice| advice.remedy).collect(),
                drain: group.drains.unwrap_or_default().group.drain,
                predicted_s: imminent.and_then(|treatment| treatment.prediction(group)),
                rise: group.lag_rise.as_ref().map(lagtop::internal::diagnosis::LagRise::cause),
                lag: group.totals.behind(),
                idle: group.idle,
                has_planned_sets: plan.is_some_and(|(printed, _)| planned::are_owned(&printed.sets(), group)),
                rebalances: group.rebalances.total,
            });
        }
    });
    samples
}
