//! Groups that are away for long: dormant, overtaken by retention, or expired.

use super::*;
use crate::evidence::Rule;

/// A group that kept up, and has had no members for this many seconds.
fn stopped(mut scene: Scene, seconds: u64) -> Scene {
    scene.for_seconds(30, |scene, _| {
        scene.write(10);
        scene.read_all();
    });
    (scene.members, scene.state) = (Vec::new(), GroupState::Empty);
    scene.for_seconds(seconds, |scene, _| scene.write(10));
    scene
}

#[test]
fn a_group_that_the_user_named_is_never_dormant() {
    let is_dormant = |pattern: &str| {
        let groups = globset::Glob::new(pattern).unwrap().compile_matcher();
        let rules = vec![Rule { groups, lag: None, time_lag: None, abandoned_after: None, reset: None }];
        let monitor =
            Monitor::new(Preferences { thresholds: Rules { rules, ..Rules::default() }, ..Preferences::default() });
        Scene { monitor, commits: vec![Some(10)], committed: vec![Wall(1)], ..Scene::new(&[]) }.look().is_dormant()
    };
    assert_eq!(["other", "*", "g", "g*"].map(is_dormant), [true, true, false, false]);
}

#[test]
fn the_age_announces_a_loss_before_the_log_start_moves() {
    let warns = |compacted, seconds| {
        let scene = Scene { retention_ms: Some(1_900_000), compacted: Some(compacted), ..Scene::new(&[&[0]]) };
        rules(&stopped(scene, seconds).look()).contains(&"near_loss")
    };
    assert_eq!([warns(false, 990), warns(false, 1010), warns(true, 1010)], [false, true, false]);
}

#[test]
fn a_group_that_returns_at_the_log_end_after_it_expired_has_skipped_records() {
    let skipped = |first_commit| {
        let mut scene = stopped(Scene::new(&[&[0]]), 200);
        let body = Snapshot { gone_groups: ["g".into()].into(), ..Snapshot::default() };
        scene.monitor.fold(Frame::Partial(Stamped { at: scene.monitor.now(), body }));
        (scene.members, scene.state, scene.commits, scene.ends) =
            (vec![vec![0]], GroupState::Stable, vec![None], vec![5000]);
        scene.look();
        scene.commits = vec![Some(first_commit)];
        let group = scene.for_seconds(10, |_, _| ());
        (group.skipped, rules(&group).contains(&"skipped"))
    };
    assert_eq!([5000, 500].map(skipped), [(3700, true), (0, false)]);
}

#[test]
fn a_change_of_severity_is_an_event() {
    let feed = feed(&stopped(Scene::new(&[&[0]]), 90));
    assert_eq!(feed.iter().filter(|(_, line)| line.starts_with("STOPPED, now critical: ")).count(), 1, "{feed:?}");
}
