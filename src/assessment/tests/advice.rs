//! Advice that follows from minutes of polls.

use super::*;
use crate::cause::Advice;
use crate::model::Cluster;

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
    assert_eq!(group.advice()[0].text(), "Scale from 2 to 4 members, to clear the lag in 6m.");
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
