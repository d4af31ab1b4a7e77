//! What proves a recovery.

use super::damping::Rank;
use super::*;
use crate::health::Direction;

const THRESHOLD: Duration = Duration::from_secs(60);
const LAGGING: Rank = (Severity::Warn, Verdict::Lagging);

fn known(seconds: u64) -> TimeLag {
    TimeLag::Known { time: Duration::from_secs(seconds), error: Duration::ZERO }
}

fn second(second: u64) -> At {
    At(0).plus(Duration::from_secs(second))
}

fn draining_backlog(oldest: TimeLag) -> GroupBacklog {
    GroupBacklog {
        oldest,
        trend: Direction::Falling,
        threshold: THRESHOLD,
        overdue: Overdue::default(),
        is_overdue: true,
        has_new_owners: false,
        awaits_new_owner: false,
        has_unmoved: false,
        is_nearly_gone: false,
        is_gone: false,
    }
}

/// Shows a group's only partition to `incidents`, with a commit that moves each second.
fn review(incidents: &mut Incidents, at: u64, lag: u64, (severity, verdict): Rank, reason: Distance) -> Judgement {
    let (Distance::Behind { time, .. } | Distance::CatchingUp { time, .. }) = reason else { unreachable!() };
    let reasons = vec![Finding::new(severity, verdict, reason)];
    let (judgement, topic) = (Judgement { verdict, severity, completeness: 1.0, reasons }, Name::new("t"));
    let judged =
        Judged { topic: &topic, partition: 0, commit: Some(at as i64), lag, time_lag: time, judgement: &judgement };
    incidents.review_partitions([judged].into_iter(), second(at));
    judgement
}

/// The severity of the group when the rules say that its partition drains.
fn drains(incidents: &mut Incidents, at: u64, lag: u64, age: TimeLag) -> Severity {
    let judgement = review(incidents, at, lag, DRAINING, Distance::CatchingUp { time: age, estimate: None });
    let overdue = Overdue { partitions: 1, lag: lag.into(), has_commit: true };
    incidents.review_group(judgement, &GroupBacklog { overdue, ..draining_backlog(age) }, second(at)).severity
}

#[test]
fn an_age_that_is_not_known_to_be_lower_proves_nothing_until_the_lag_has_halved() {
    let severity_at = |lag, age| {
        let mut incidents = Incidents::default();
        let behind = Distance::Behind { time: known(600), estimate: None, threshold: THRESHOLD, growing: false };
        review(&mut incidents, 0, 1000, LAGGING, behind);
        drains(&mut incidents, 1, lag, age)
    };
    assert_eq!(severity_at(800, known(500)), Severity::Note);
    let [short, long] = [20, 500].map(|seconds| TimeLag::MoreThan(Duration::from_secs(seconds)));
    for age in [known(700), short, long, TimeLag::Unknown] {
        assert_eq!([800, 500].map(|lag| severity_at(lag, age)), [Severity::Warn, Severity::Note], "{age:?}");
    }
}

#[test]
fn a_backlog_that_was_only_seen_to_drain_is_a_warning_once_it_has_risen_twice_in_a_row() {
    let mut incidents = Incidents::default();
    let severities = [(0, 1000), (30, 1100), (60, 900), (90, 950), (120, 1000)]
        .map(|(at, lag)| drains(&mut incidents, at, lag, known(600)));
    assert_eq!(severities, [Severity::Note, Severity::Note, Severity::Note, Severity::Note, Severity::Warn]);
}

#[test]
fn a_milder_verdict_must_hold_for_longer_after_each_relapse() {
    let (mut damping, backlog, mut now) = (Damping::default(), draining_backlog(known(70)), 0);
    let holds = [(); 5].map(|()| {
        assert_eq!(damping.hold(LAGGING, &backlog, true, second(now)), None, "a worse verdict shows at once");
        let held = (1..2000).find(|held| damping.hold(DRAINING, &backlog, true, second(now + held)).is_none());
        now += 2000;
        held
    });
    assert_eq!(holds, [10, 120, 480, 900, 900].map(Some));
}
