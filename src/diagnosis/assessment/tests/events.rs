//! What the event feed says about verdicts.

use super::*;

#[test]
fn another_verdict_is_told_once_it_holds() {
    let mut scene = Scene::new(&[&[0]]);
    let keep_up = |scene: &mut Scene, _: i64| {
        scene.write(10);
        scene.read_all();
    };
    scene.for_seconds(100, keep_up);
    scene.for_seconds(70, |scene, _| scene.write(10));
    scene.for_seconds(20, keep_up);
    let told = feed(&scene);
    assert_eq!(told.len(), 2, "two seconds of LAGGING in between are not: {told:?}");
    assert!(
        told[0].1.starts_with("STOPPED, was OK, now critical: t-0: no commit for 1m0") && told[0].0 >= 160,
        "{told:?}"
    );
    assert_eq!(told[1], (170, "OK, was STOPPED: t-0: caught up".to_owned()));
    // A rebalance has a line of its own, so the feed does not report it as a verdict, too.
    scene.state = GroupState::PreparingRebalance;
    scene.for_seconds(20, keep_up);
    scene.state = GroupState::Stable;
    scene.for_seconds(20, keep_up);
    assert!(feed(&scene).iter().all(|(_, line)| !line.contains("REBALANCING")), "{:?}", feed(&scene));
}

#[test]
fn what_a_rebalance_leaves_is_told_where_it_was_the_first_that_held() {
    let mut scene = Scene::new(&[&[0]]);
    scene.state = GroupState::PreparingRebalance;
    scene.for_seconds(40, |scene, _| scene.write(10));
    (scene.members, scene.state) = (Vec::new(), GroupState::Empty);
    scene.for_seconds(20, |scene, _| scene.write(10));
    let told = feed(&scene);
    assert!(
        told.len() == 2
            && told[0].1.starts_with("REBALANCING, now warn")
            && told[1].1.starts_with("STOPPED, was REBALANCING: t-0: no consumers"),
        "{told:?}"
    );
}

#[test]
fn commits_that_polls_saw_moving_back_are_told_once() {
    let mut scene = Scene::new(&[&[0, 1]]);
    scene.for_seconds(10, |_, _| {});
    scene.commits = vec![Some(400), Some(900)];
    scene.for_seconds(10, |_, _| {});
    let back =
        |scene: &Scene| feed(scene).into_iter().filter(|(_, line)| line.starts_with("commit of")).collect::<Vec<_>>();
    assert_eq!(
        back(&scene),
        [(10, "commit of t-0 moved back from 1000 to 400 (and 1 more partition, 700 records in all)".to_owned())]
    );
    scene.commits = vec![Some(100), Some(900)];
    scene.look();
    assert_eq!(back(&scene).len(), 2);
}

#[test]
fn a_topic_that_loses_its_last_subscriber_is_told() {
    let mut scene = Scene::new(&[&[0]]);
    scene.look();
    // During a rebalance all members are away for a moment.
    (scene.state, scene.subscribed) = (GroupState::PreparingRebalance, Some(vec!["other"]));
    scene.look();
    assert!(feed(&scene).is_empty());
    scene.state = GroupState::Stable;
    scene.look();
    scene.look();
    let told: Vec<_> = feed(&scene).into_iter().filter(|(_, line)| line.contains("subscribes")).collect();
    assert_eq!(told, [(4, "no member subscribes to t any more".to_owned())]);
}

#[test]
fn changes_of_metadata_are_in_the_feed_of_the_groups_that_they_concern() {
    let mut scene = Scene::new(&[&[0]]);
    scene.look();
    scene.ends.push(0);
    scene.starts.push(0);
    scene.commits.push(None);
    scene.look();
    let told: Vec<_> = feed(&scene).into_iter().filter(|(_, line)| line.contains("partitions")).collect();
    assert_eq!(told, [(2, "t: 1 -> 2 partitions".to_owned())]);
    scene.look();
    assert_eq!(feed(&scene).iter().filter(|(_, line)| line.starts_with("t: ")).count(), 1, "once");
}
