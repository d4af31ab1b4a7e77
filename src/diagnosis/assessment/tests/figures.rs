//! Figures that lose their basis: after an outage, after a commit moved back, and when a consumer stands still.

use super::*;
use crate::diagnosis::evidence::{Drain, NoDrain};

/// A consumer with this backlog. It reads 50 records a second while 10 a second are written.
fn with_backlog(records: i64) -> Scene {
    let mut scene = Scene::new(&[&[0]]);
    scene.ends[0] += records;
    scene.for_seconds(60, catches_up);
    scene
}

fn catches_up(scene: &mut Scene, _: i64) {
    scene.write(10);
    scene.commits[0] = scene.commits[0].map(|commit| commit + 100);
}

#[test]
fn time_in_which_nobody_looked_counts_for_nobody() {
    let mut scene = Scene::new(&[&[0]]);
    scene.for_seconds(100, |scene, _| {
        scene.write(10);
        scene.commits[0] = Some(scene.ends[0] - 15);
    });
    // No broker answers for five minutes. Before that, the consumer was 15 records behind.
    scene.poll += 150;
    scene.ends[0] += 3000;
    let first = scene.look();
    assert_eq!((verdict(&first).0, rules(&first)[0]), (Verdict::Unknown, "watched_shortly"), "{:?}", first.judgement);
    assert!(first.partitions[0].time_lag.at_least().unwrap() >= Duration::from_secs(300), "it is so old in truth");
    assert!(first.partitions[0].signs.silent <= Duration::from_secs(2));
    let group = scene.for_seconds(50, |_, _| {});
    assert_eq!(verdict(&group).0, Verdict::Unknown, "{:?}", group.judgement);
    // The consumer does not come back.
    let group = scene.for_seconds(30, |_, _| {});
    assert_eq!((verdict(&group).0, rules(&group)[0]), (Verdict::Stopped, "silent"), "{:?}", group.judgement);
}

#[test]
fn a_commit_that_moves_back_begins_a_new_trend() {
    let mut scene = with_backlog(10_000);
    let group = scene.look();
    assert_eq!((group.direction, group.partitions[0].lag_trend), (Direction::Falling, Direction::Falling));
    scene.commits[0] = scene.commits[0].map(|commit| commit - 1500);
    for _ in 0..4 {
        let group = scene.look();
        assert_eq!((group.direction, group.partitions[0].lag_trend), (Direction::Unknown, Direction::Unknown));
    }
    let group = scene.for_seconds(20, catches_up);
    assert_eq!((group.direction, group.partitions[0].lag_trend), (Direction::Falling, Direction::Falling));
}

#[test]
fn other_partitions_and_a_gap_begin_a_new_trend() {
    let mut scene = Scene::new(&[&[0, 1]]);
    (scene.ends[0], scene.commits[1]) = (9000, None);
    let group = scene.for_seconds(60, |scene, _| scene.commits[0] = scene.commits[0].map(|commit| commit + 100));
    assert_eq!(group.direction, Direction::Falling);
    // Now the lag of partition 1 is known, and that of partition 0 is not. The number of partitions stays the same.
    (scene.commits[0], scene.commits[1], scene.ends[1]) = (None, Some(1000), 1400);
    let group = scene.look();
    assert_eq!((group.direction, group.trend.last()), (Direction::Unknown, Some(&400)));

    let mut scene = with_backlog(10_000);
    scene.poll += 100;
    scene.ends[0] += 5000;
    let group = scene.look();
    let partition = &group.partitions[0];
    assert_eq!((group.direction, partition.lag_trend), (Direction::Unknown, Direction::Unknown));
    // The curve has 60 s before the gap of 200 s.
    assert_eq!((group.trend.len(), group.trend_gaps.trailing_zeros(), group.trend_gaps.count_ones()), (60, 14, 45));
}

#[test]
fn there_is_no_time_to_drain_without_ground() {
    let drains = |group: &GroupView| {
        let plan = group.plan().unwrap();
        let member = group.members[0].drain;
        assert_eq!((plan.drains.group.drain, plan.members[0].drain.drain), (member.drain, member.drain));
        assert_eq!(group.drains.unwrap().group.drain, member.drain);
        member.drain
    };
    let mut scene = with_backlog(10_000);
    assert!(matches!(drains(&scene.look()), Drain::In(_)));

    // The consumer stands still.
    let group = scene.for_seconds(400, |scene, _| scene.write(10));
    assert_eq!((verdict(&group).0, drains(&group)), (Verdict::Stopped, Drain::None(NoDrain::Stopped)));
    assert_eq!(group.drains.unwrap().why(|_| String::new()).as_deref(), Some("no consumer commits"));
    let question = crate::diagnosis::plan::Question { members: 1, ..crate::diagnosis::plan::Question::default() };
    let asked = crate::diagnosis::view::what_if(&group, &question).unwrap();
    assert_eq!(asked.plan().unwrap().drains.group.drain, Drain::None(NoDrain::Stopped));

    // The commit moves back. The rate is known again after three steps and 10 s.
    let mut scene = with_backlog(10_000);
    scene.commits[0] = scene.commits[0].map(|commit| commit - 1500);
    let group = scene.look();
    assert_eq!(drains(&group), Drain::None(NoDrain::Rewound), "{:?}", group.judgement);
    assert!(matches!(drains(&scene.for_seconds(14, catches_up)), Drain::In(_)));

    // Some of the records may not exist.
    let mut scene = with_backlog(10_000);
    scene.compacted = Some(true);
    assert_eq!(drains(&scene.look()), Drain::None(NoDrain::UpperBound));

    // The log end offset cannot be read.
    let mut scene = with_backlog(10_000);
    scene.ends_read = Some((scene.now() - 2, scene.ends.clone()));
    let group = scene.look();
    assert_eq!((drains(&group), group.totals.at_least()), (Drain::None(NoDrain::NotKnown), true));
}
