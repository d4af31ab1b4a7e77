//! Advice that follows from minutes of polls.

use super::*;
use crate::diagnosis::assessment::SeverityReason;
use crate::diagnosis::cause::Advice;
use crate::diagnosis::evidence::Drain;
use crate::model::Cluster;
use crate::output::wording::advice::text as advice_text;

fn remedies(advice: &[Advice]) -> Vec<&str> {
    advice.iter().map(|advice| advice.remedy).collect()
}

/// Two members that read 120 records a second each, while 400 come.
fn falls_behind(scene: &mut Scene) {
    scene.write(100);
    scene.commits.iter_mut().flatten().for_each(|commit| *commit += 120);
}

#[test]
fn a_growing_lag_needs_as_many_members_as_its_assignor_can_use() {
    let scene = || Scene { assignor: Some("range"), ..Scene::new(&[&[0, 1], &[2, 3]]) };
    let mut watched = scene();
    let group = watched.for_seconds(180, |scene, _| falls_behind(scene));
    assert_eq!(verdict(&group), (Verdict::Lagging, Severity::Critical));
    // With four members each has one partition, which gets 100 records a second.
    assert_eq!(remedies(group.advice()), ["more_members"], "{:#?}", group.advice());
    assert_eq!(advice_text(&group.advice()[0]), "Scale from 2 to 4 members, to clear the lag in 6m.");
    let first = scene().for_seconds(30, |scene, _| falls_behind(scene));
    assert_eq!(remedies(first.advice()), [""; 0], "30 s of data");

    let mut off = scene();
    off.monitor = Monitor::new(Preferences { advice: false, ..Preferences::default() });
    assert_eq!(off.for_seconds(180, |scene, _| falls_behind(scene)).advice(), []);
}

#[test]
fn a_cluster_that_was_just_replaced_gets_no_advice() {
    let mut scene = Scene { assignor: Some("range"), ..Scene::new(&[&[0, 1], &[2, 3]]) };
    let answers = |scene: &mut Scene, id: &str| {
        let cluster = Some(Cluster { id: Some(id.into()), ..Cluster::default() });
        let body = Snapshot { cluster, ..Snapshot::default() };
        scene.monitor.fold(Frame::Partial(Stamped { at: At(scene.now() as i64 * 1000), body }));
    };
    scene.look();
    answers(&mut scene, "old");
    assert_eq!(scene.for_seconds(180, |scene, _| falls_behind(scene)).advice().len(), 1);
    answers(&mut scene, "new");
    let group = scene.for_seconds(300, |scene, _| falls_behind(scene));
    assert_eq!((group.judgement.verdict, group.advice().len()), (Verdict::Lagging, 0));
    assert_eq!(scene.for_seconds(320, |scene, _| falls_behind(scene)).advice().len(), 1);
}

#[test]
fn a_member_that_hangs_is_not_expected_to_drain_at_its_old_speed() {
    let mut scene = Scene { assignor: Some("range"), ..Scene::new(&[&[0, 1]]) };
    scene.write(10_000);
    let read = |scene: &mut Scene, _| {
        scene.write(10);
        scene.commits.iter_mut().flatten().for_each(|commit| *commit += 100);
    };
    let group = scene.for_seconds(130, read);
    assert_eq!((group.judgement.verdict, group.members[0].capacity), (Verdict::CatchingUp, Some(100.0)));
    let mut silent_polls = 0;
    for _ in 0..45 {
        scene.write(10);
        let group = scene.look();
        if group.members[0].is_silent(&group.partitions) {
            if group.judgement.verdict != Verdict::Stopped {
                silent_polls += 1;
                assert!(advice_text(&group.advice()[0]).contains("m0 has committed nothing"), "{:#?}", group.advice());
            }
            assert_eq!(group.plan_options().all_rows(), [], "at {} s", scene.now());
            assert!(!matches!(group.drain_at_present_rates(), Drain::In(_)), "at {} s", scene.now());
        }
    }
    assert!(silent_polls > 0, "the member is silent for a while before it counts as stopped");
}

#[test]
fn a_drain_that_has_only_begun_is_not_called_slow() {
    let reasons = |backlog: i64| {
        let mut scene = Scene::new(&[&[0]]);
        scene.for_seconds(200, |scene, _| scene.write(backlog / 200));
        let mut reasons: Vec<SeverityReason> = Vec::new();
        for _ in 0..200 {
            scene.write(10);
            scene.commits.iter_mut().flatten().for_each(|commit| *commit += 120);
            let group = scene.look();
            if verdict(&group) == (Verdict::CatchingUp, Severity::Warn) {
                reasons.push(group.severity_assessment().severity_reason);
            }
        }
        reasons.retain(|reason| *reason != SeverityReason::Finding);
        reasons.dedup();
        reasons
    };
    // 50 records a second are gained, so these take 20 and 40 minutes.
    assert_eq!(reasons(60_000), [SeverityReason::UnprovenDrain(0)]);
    let slow = SeverityReason::SlowDrain(Duration::from_mins(30));
    assert_eq!(reasons(120_000), [SeverityReason::UnprovenDrain(0), slow]);
}
