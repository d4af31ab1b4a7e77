//! What proves a recovery.

use super::*;
use crate::health::Drain;

const THRESHOLD: Duration = Duration::from_secs(60);

fn known(seconds: u64) -> TimeLag {
    TimeLag::Known { time: Duration::from_secs(seconds), error: Duration::ZERO }
}

/// The severity of a draining group whose only partition had a lag of 1,000 and an age of 10 minutes while it was behind.
fn severity_at(lag: u64, age: TimeLag) -> Severity {
    let (mut incidents, topic) = (Incidents::default(), Name::new("t"));
    let mut review = |commit, lag, time_lag, severity, verdict, reason: Distance| {
        let reasons = vec![Finding::new(severity, verdict, reason)];
        let judgement = Judgement { verdict, severity, completeness: 1.0, reasons };
        let judged = Judged { topic: &topic, partition: 0, commit: Some(commit), lag, time_lag, judgement: &judgement };
        incidents.review_partitions([judged].into_iter(), At(0));
        judgement
    };
    let behind = Distance::Behind { time: known(600), estimate: None, threshold: THRESHOLD, growing: false };
    review(0, 1000, known(600), Severity::Warn, Verdict::Lagging, behind);
    let draining = Distance::CatchingUp { time: age, estimate: None };
    let judgement = review(500, lag, age, Severity::Note, Verdict::CatchingUp, draining);
    let backlog = GroupBacklog {
        oldest: age,
        trend: Direction::Falling,
        drain: Drain::Unknown,
        overdue: Overdue::default(),
        has_new_owners: false,
        awaits_new_owner: false,
        has_unmoved: false,
        is_gone: false,
    };
    incidents.review_group(judgement, backlog, THRESHOLD, At(0)).severity
}

#[test]
fn an_age_that_is_not_known_to_be_lower_proves_nothing_until_the_lag_has_halved() {
    assert_eq!(severity_at(800, known(500)), Severity::Note);
    let [short, long] = [20, 500].map(|seconds| TimeLag::MoreThan(Duration::from_secs(seconds)));
    for age in [known(700), short, long, TimeLag::Unknown] {
        assert_eq!([800, 500].map(|lag| severity_at(lag, age)), [Severity::Warn, Severity::Note], "{age:?}");
    }
}
