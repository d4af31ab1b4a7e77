//! Consumers that keep up, stop, catch up, or commit without a group.

use super::*;

#[test]
fn a_consumer_that_keeps_up_is_ok() {
    // It commits every 4 s, so some lag is always in flight.
    let mut scene = Scene::new(&[&[0], &[1]]);
    let group = scene.for_seconds(300, |scene, second| {
        scene.write(50);
        if second % 4 == 0 {
            scene.read_all();
        }
    });
    assert_eq!(verdict(&group), (Verdict::Ok, Severity::Ok), "{:?}", group.judgement);
    assert_eq!(group.judgement.completeness, 1.0);
    let on_its_way = matches!(
        group.judgement.reasons[0].reason,
        Reason::Distance(Distance::InFlight { lag: Records { count: 1..=200, .. }, threshold: 400 })
    );
    assert!(on_its_way, "two steps of 4 s: {:?}", group.judgement);
    assert!(group.time_lag.at_least().unwrap() <= Duration::from_secs(6), "{}", group.time_lag);
}

/// linkedin/Burrow#287: the lag must not freeze when the consumer stops.
#[test]
fn a_consumer_that_stops_is_stopped_once_its_records_are_old() {
    let mut scene = Scene::new(&[&[0]]);
    scene.for_seconds(100, |scene, _| {
        scene.write(10);
        scene.read_all();
    });
    let mut seen = Vec::new();
    scene.for_seconds(200, |scene, second| {
        scene.write(10);
        let group = scene.monitor.view().groups[0].clone();
        let state = (group.judgement.verdict, group.judgement.severity);
        if seen.last().is_none_or(|(_, last)| *last != state) {
            seen.push((second, state));
        }
        assert!(second < 110 || group.totals.lag > 0, "no last known lag of 0");
    });
    let states: Vec<_> = seen.iter().map(|(_, state)| *state).collect();
    let (ok, critical) = (Severity::Ok, Severity::Critical);
    let expected = [(Verdict::Ok, ok), (Verdict::Stopped, critical)];
    assert_eq!(states, expected, "{seen:?}");
    // It used to commit every 2 s, so a minute without a commit is too long.
    assert!((160..=168).contains(&seen[1].0), "{seen:?}");
    let group = scene.look();
    let reason = group.judgement.reasons[0].reason;
    assert!(
        matches!(reason, Reason::Silence(Silence::Silent { silent, .. }) if silent > Duration::from_secs(190)),
        "{reason:?}"
    );
    assert_eq!(group.totals.lag, 2000);
    assert!(
        matches!(group.time_lag, TimeLag::Known { time, .. } if time.as_secs().abs_diff(202) <= 4),
        "{}",
        group.time_lag
    );
}

/// linkedin/Burrow#237: start offset 7952519 with lag 2107, 24 s later 7952734 with lag 1892.
#[test]
fn a_window_in_which_the_lag_falls_is_no_stop() {
    let mut scene = Scene::new(&[&[0]]);
    scene.ends = vec![7_954_626];
    let group = scene.for_seconds(26, |scene, second| scene.commits = vec![Some(7_952_519 + second * 215 / 24)]);
    assert_eq!(group.totals.lag, 1892);
    // Nothing shows yet how old those records are.
    assert_eq!(group.judgement.rank(), (Severity::Unknown, Verdict::Unknown));
}

#[test]
fn one_that_commits_each_message_has_not_stopped_while_none_comes() {
    let mut scene = Scene::new(&[&[0]]);
    let burst = |scene: &mut Scene| {
        scene.for_seconds(20, |scene, _| {
            scene.write(5);
            scene.read_all();
        })
    };
    burst(&mut scene);
    let quiet = scene.for_seconds(1200, |_, _| {});
    assert_eq!(verdict(&quiet), (Verdict::Ok, Severity::Ok));
    // The first message after a long silence is not an overdue commit.
    scene.ends[0] += 1;
    let one = scene.look();
    assert_eq!(verdict(&one).0, Verdict::Ok, "{:?}", one.judgement);
    burst(&mut scene);
    assert_eq!(verdict(&scene.look()).0, Verdict::Ok);
}

#[test]
#[ignore = "long: simulates hours of polls"]
fn one_that_commits_rarely_has_not_stopped() {
    // It commits everything every 10 minutes.
    let mut scene = Scene::new(&[&[0]]);
    let mut worst = Verdict::Ok;
    scene.for_seconds(7000, |scene, second| {
        scene.write(10);
        if second % 600 == 0 {
            scene.read_all();
        }
        if second > 3000 {
            worst = worst.min(scene.monitor.view().groups[0].judgement.verdict);
        }
    });
    assert_eq!(worst, Verdict::Ok, "its rhythm is known by then");
    let early = Scene::new(&[&[0]]).for_seconds(250, |scene, _| scene.write(10));
    assert_eq!(verdict(&early), (Verdict::Lagging, Severity::Warn), "before, it is behind, and not stopped");
    // When it really stops, twice its usual pause is too long.
    let group = scene.for_seconds(1400, |scene, _| scene.write(10));
    assert_eq!(verdict(&group), (Verdict::Stopped, Severity::Critical));
}

#[test]
fn one_falling_step_does_not_hide_a_growing_lag() {
    let mut scene = Scene::new(&[&[0]]);
    let mut consumed = 0;
    let group = scene.for_seconds(300, |scene, second| {
        scene.write(100);
        if second % 10 == 0 {
            consumed += 600;
            scene.commits = vec![Some(1000 + consumed)];
        }
    });
    assert_eq!(verdict(&group), (Verdict::Lagging, Severity::Critical), "{:?}", group.judgement);
    assert!(matches!(group.judgement.reasons[0].reason, Reason::Distance(Distance::Behind { growing: true, .. })));
}

#[test]
fn one_that_comes_closer_is_catching_up() {
    let mut scene = Scene::new(&[&[0]]);
    scene.for_seconds(150, |scene, _| scene.write(100));
    let gain = |scene: &mut Scene, _| {
        scene.write(10);
        scene.commits = vec![scene.commits[0].map(|commit| commit + 140)];
    };
    let group = scene.for_seconds(50, gain);
    assert_eq!(verdict(&group), (Verdict::CatchingUp, Severity::Warn), "{:?}", group.judgement);
    let group = scene.for_seconds(40, gain);
    assert_eq!(verdict(&group), (Verdict::CatchingUp, Severity::Note), "{:?}", group.judgement);
}

#[test]
fn commits_of_a_group_without_members_are_a_standalone_consumers() {
    let mut scene = Scene::new(&[]);
    scene.commits = vec![Some(10)];
    let first = scene.look();
    assert_eq!(verdict(&first), (Verdict::Stopped, Severity::Warn), "seen once");
    assert_eq!(first.judgement.completeness, 0.0);
    let group = scene.for_seconds(60, |scene, _| {
        scene.write(5);
        scene.commits = vec![scene.commits[0].map(|commit| commit + 30)];
    });
    assert_eq!(group.judgement.verdict, Verdict::CatchingUp, "{:?}", group.judgement);
    assert!(rules(&group).contains(&"standalone") && group.plan().is_none());
    // The standalone consumer stops, too.
    let group = scene.for_seconds(200, |scene, _| scene.write(5));
    assert_eq!(verdict(&group), (Verdict::Stopped, Severity::Critical));
    assert_eq!(rules(&group)[0], "no_members");
}

#[test]
fn a_commit_that_is_set_by_hand_is_no_consumers() {
    let mut scene = Scene::new(&[&[0]]);
    scene.for_seconds(30, |scene, _| {
        scene.write(10);
        scene.read_all();
    });
    (scene.members, scene.state) = (Vec::new(), GroupState::Empty);
    scene.for_seconds(90, |scene, _| scene.write(10));
    for offset in [1500, 200] {
        scene.commits = vec![Some(offset)];
        let group = scene.for_seconds(10, |scene, _| scene.write(10));
        assert!(rules(&group).contains(&"no_members"), "{:?}", group.judgement);
        assert_eq!(verdict(&group), (Verdict::Stopped, Severity::Critical), "{:?}", group.judgement);
    }
}

#[test]
fn a_group_that_never_had_members_has_stopped_once_its_commit_is_overdue() {
    let of = |commits: &[i64]| {
        let mut scene = Scene::new(&[]);
        (scene.simple, scene.commits) = (true, vec![Some(10)]);
        scene.for_seconds(20, |scene, _| scene.write(10));
        for offset in commits {
            scene.commits = vec![Some(*offset)];
            scene.for_seconds(20, |scene, _| scene.write(10));
        }
        let soon = verdict(&scene.look());
        (soon, verdict(&scene.for_seconds(400, |scene, _| scene.write(10))))
    };
    let (unknown, stopped) = ((Verdict::Unknown, Severity::Unknown), Verdict::Stopped);
    assert_eq!(of(&[]), (unknown, (stopped, Severity::Critical)));
    assert_eq!(of(&[200, 300]).1, (stopped, Severity::Critical), "it was seen to read");
}

#[test]
fn retention_does_not_catch_up() {
    let mut scene = Scene::new(&[&[0]]);
    (scene.commits, scene.ends) = (vec![Some(100)], vec![10_000]);
    let group = scene.for_seconds(120, |scene, _| scene.starts[0] += 100);
    assert_eq!(group.partitions[0].lag_trend, Direction::Flat);
    assert!(!rules(&group).contains(&"catching_up"), "{:?}", group.judgement);
}

#[test]
fn a_group_that_lost_all_its_members_is_no_standalone_consumer() {
    let mut scene = Scene::new(&[&[0]]);
    scene.for_seconds(60, |scene, _| {
        scene.write(10);
        scene.read_all();
    });
    // The last commit arrives with the news that all members left.
    (scene.state, scene.members) = (GroupState::Empty, Vec::new());
    scene.read_all();
    let group = scene.for_seconds(4, |scene, _| scene.write(10));
    assert_eq!(verdict(&group), (Verdict::Stopped, Severity::Note), "it may restart: {:?}", group.judgement);
    assert_eq!(rules(&group)[0], "no_members");
    let group = scene.for_seconds(66, |scene, _| scene.write(10));
    assert_eq!(verdict(&group), (Verdict::Stopped, Severity::Critical), "{:?}", group.judgement);
    let told = feed(&scene);
    assert_eq!(told.iter().filter(|(_, line)| line.contains("STOPPED, was OK")).count(), 1, "{told:?}");
    assert!(told.iter().all(|(_, line)| !line.contains("was STOPPED")), "{told:?}");
}

#[test]
fn a_stalled_partition_is_told_from_a_consumer_that_stopped() {
    let mut scene = Scene::new(&[&[0, 1]]);
    let read = |scene: &mut Scene, only_first: bool| {
        scene.write(10);
        let (first, second) = (Some(scene.ends[0]), Some(scene.ends[1]));
        scene.commits = vec![first, if only_first { scene.commits[1] } else { second }];
    };
    scene.for_seconds(60, |scene, _| read(scene, false));
    let group = scene.for_seconds(100, |scene, _| read(scene, true));
    assert_eq!(verdict(&group), (Verdict::Stalled, Severity::Critical));
    assert_eq!(group.judgement.reasons[0].partition, Some(1));
    assert_eq!(group.members[0].judgement.verdict, Verdict::Stalled);
    assert_eq!(group.partition_judgements[0].verdict, Verdict::Ok);
    let group = scene.for_seconds(100, |scene, _| scene.write(10));
    assert_eq!(group.judgement.verdict, Verdict::Stopped, "now nothing moves");
}

#[test]
fn one_that_takes_its_partitions_in_turn_leaves_none_of_them() {
    let mut scene = Scene::new(&[&[0, 1]]);
    scene.for_seconds(60, |scene, _| {
        scene.write(10);
        scene.read_all();
    });
    // It reads 200 records every 2 s, from one partition for 80 s and then from the other.
    let in_turn = |scene: &mut Scene, second: i64| {
        let turn = usize::from(second / 80 % 2 == 1);
        let end = scene.ends[turn];
        scene.commits[turn] = scene.commits[turn].map(|commit| end.min(commit + 200));
    };
    let mut seen = Vec::new();
    let mut look = |scene: &mut Scene, per_second: i64| {
        for _ in 0..200 {
            scene.write(per_second);
            in_turn(scene, scene.now() as i64);
            seen.push(scene.look());
        }
        std::mem::take(&mut seen)
    };
    let more = look(&mut scene, 100);
    let behind: Vec<_> = more[110..].iter().map(|group| (verdict(group), rules(group)[0])).collect();
    assert!(
        behind.iter().all(|now| *now == ((Verdict::Lagging, Severity::Critical), "behind")),
        "{:?}",
        behind.iter().map(|entry| entry.1).collect::<Vec<_>>()
    );
    let less = look(&mut scene, 5);
    assert!(less[65..].iter().all(|group| verdict(group) == (Verdict::CatchingUp, Severity::Note)));
    // Only its input has fallen, so the recovery begins when a tenth is gone. The page ends a minute later.
    let began = less.iter().position(|group| group.judgement.verdict == Verdict::CatchingUp).unwrap();
    let share = less[began].totals.lag as f64 / less[0].totals.lag as f64;
    assert!((0.87..=0.91).contains(&share), "{share}");
    let turned = less.iter().position(|group| group.judgement.severity != Severity::Critical).unwrap();
    assert_eq!(turned - began, 30, "polls of 2 s");
    // A partition that is left out once its owner has time to spare is stuck.
    let group = scene.for_seconds(400, |scene, _| {
        scene.write(200);
        scene.commits[0] = Some(scene.ends[0]);
    });
    assert_eq!((verdict(&group).0, rules(&group)[0]), (Verdict::Stalled, "stuck"), "{:?}", group.judgement);
}

#[test]
fn a_commit_that_is_made_again_and_does_not_move_is_stuck() {
    let mut scene = Scene::new(&[&[0]]);
    scene.committed = vec![Wall(5_000_000)];
    scene.for_seconds(60, |scene, _| {
        scene.write(10);
        scene.read_all();
        scene.committed[0].0 += 2000;
    });
    let group = scene.for_seconds(100, |scene, _| {
        scene.write(10);
        scene.committed[0].0 += 2000;
    });
    assert_eq!(verdict(&group), (Verdict::Stalled, Severity::Critical), "{:?}", group.judgement);
    assert_eq!(rules(&group)[0], "repeats");
}
