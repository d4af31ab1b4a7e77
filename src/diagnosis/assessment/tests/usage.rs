//! Groups that are away for long: dormant, overtaken by retention, or expired.

use super::*;
use crate::diagnosis::evidence::limits::rule_book::GroupRule;
use crate::output::wording::advice::text as advice_text;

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
        let rule = GroupRule::without_settings(globset::Glob::new(pattern).unwrap());
        let monitor = Monitor::with_group_rules(Preferences::default(), vec![rule]);
        Scene { monitor, commits: vec![Some(10)], committed: vec![Wall(1)], ..Scene::new(&[]) }.look().is_dormant()
    };
    assert_eq!(["other", "*", "g", "g*"].map(is_dormant), [true, true, false, false]);
}

#[test]
fn a_dormant_group_with_unread_records_stays_a_warning_and_its_losses_count() {
    let dormant = |commit, start| {
        let mut scene = Scene { commits: vec![Some(commit)], committed: vec![Wall(1)], ..Scene::new(&[]) };
        scene.starts = vec![start];
        let group = scene.for_seconds(600, |_, _| {});
        assert!(group.incident().is_none(), "{:?}", group.incident());
        (verdict(&group), rules(&group))
    };
    let warning = (Verdict::Stopped, Severity::Warn);
    assert_eq!(dormant(10, 0), (warning, vec!["dormant"]));
    assert_eq!([dormant(10, 500), dormant(10, 1000)], [0, 1].map(|_| (warning, vec!["dormant", "lost"])));
    assert_eq!(dormant(1000, 0).0, (Verdict::Empty, Severity::Ok));
}

#[test]
fn a_stop_is_critical_even_if_no_more_records_arrive() {
    let mut scene = Scene { commits: vec![Some(10)], ..Scene::new(&[]) };
    assert_eq!(verdict(&scene.for_seconds(70, |_, _| {})), (Verdict::Stopped, Severity::Critical));
}

#[test]
fn the_age_announces_a_loss_before_the_log_start_moves() {
    let warns = |compacted, seconds| {
        let scene = Scene { retention_ms: Some(1_900_000), compacted: Some(compacted), ..Scene::new(&[&[0]]) };
        rules(&stopped(scene, seconds).look()).contains(&"near_loss")
    };
    assert_eq!([warns(false, 930), warns(false, 1010), warns(true, 1010)], [false, true, false]);
}

#[test]
fn a_group_that_returns_at_the_log_end_after_it_expired_may_have_skipped_records() {
    let unread = |log_end, first_commit| {
        let mut scene = stopped(Scene::new(&[&[0]]), 200);
        let body = Snapshot { gone_groups: ["g".into()].into(), ..Snapshot::default() };
        scene.monitor.fold(Frame::Partial(Stamped { at: scene.monitor.now(), body }));
        (scene.members, scene.state, scene.commits, scene.ends) =
            (vec![vec![0]], GroupState::Stable, vec![None], vec![log_end]);
        scene.for_seconds(20, |_, _| ());
        scene.commits = vec![Some(first_commit)];
        let group = scene.for_seconds(10, |_, _| ());
        let rule = rules(&group).into_iter().find(|rule| rule.ends_with("skipped"));
        (group.skipped, group.unread_counts().possibly_skipped, rule)
    };
    assert_eq!(unread(5000, 5000), (0, 3700, Some("maybe_skipped")));
    assert_eq!(unread(5000, 500), (0, 0, None));
    assert_eq!(unread(50_001_300, 50_001_300), (50_000_000, 0, Some("skipped")), "nobody reads that quickly");
}

#[test]
fn a_commit_that_moves_before_the_new_members_have_partitions_may_be_a_reset() {
    let possibly_skipped = |waiting_polls: u64, state_at_commit: GroupState| {
        let mut scene = stopped(Scene::new(&[&[0]]), 200);
        (scene.members, scene.state) = (vec![vec![]], GroupState::PreparingRebalance);
        (0..waiting_polls).for_each(|_| drop(scene.look()));
        if state_at_commit == GroupState::Stable {
            (scene.members, scene.state) = (vec![vec![0]], state_at_commit);
        }
        scene.read_all();
        scene.look();
        (scene.members, scene.state) = (vec![vec![0]], GroupState::Stable);
        let group = scene.for_seconds(20, |_, _| ());
        (group.unread_counts().possibly_skipped, verdict(&group).1)
    };
    assert_eq!(possibly_skipped(0, GroupState::PreparingRebalance), (2000, Severity::Warn));
    assert_eq!(possibly_skipped(1, GroupState::Stable).0, 0, "an owner may have read them");
}

#[test]
fn a_certain_and_a_possible_skip_add_up_to_a_bound() {
    let mut scene = stopped(Scene::new(&[&[0]]), 200);
    (scene.members, scene.state) = (vec![vec![]], GroupState::PreparingRebalance);
    scene.read_all();
    scene.look();
    (scene.members, scene.state) = (vec![vec![0]], GroupState::Stable);
    let mut scene = stopped(scene, 300);
    scene.read_all();
    let assert_says = |scene: &mut Scene, words: &str| {
        let group = scene.for_seconds(10, |_, _| ());
        let texts: Vec<_> = group.advice().iter().map(advice_text).collect();
        assert!(texts.iter().any(|text| text.starts_with(words)), "{texts:?}");
    };
    assert_says(&mut scene, "Up to 5k skipped records are still in the log");
    // The possible skip is from offset 1300 to 3300, and the certain one from 3600 to 6600.
    scene.starts = vec![2300];
    assert_says(&mut scene, "Up to 4k skipped records are still in the log");
}

#[test]
fn two_resets_to_one_offset_are_no_commit_that_keeps_returning() {
    let mut scene = stopped(Scene::new(&[&[0]]), 10);
    for _ in 0..2 {
        (scene.members, scene.state, scene.commits) = (Vec::new(), GroupState::Empty, vec![Some(100)]);
        assert!(rules(&scene.for_seconds(10, |_, _| ())).contains(&"rewound"));
        (scene.members, scene.state) = (vec![vec![0]], GroupState::Stable);
        let group = scene.for_seconds(30, |scene, _| scene.read_all());
        assert!(!rules(&group).contains(&"rewound"), "{:?}", rules(&group));
    }
}

#[test]
fn a_job_that_commits_without_joining_gets_no_reset() {
    let advises_reset = |simple| {
        let mut scene = Scene { simple, commits: vec![Some(100)], starts: vec![400], ..Scene::new(&[]) };
        let mentions_reset =
            |group: GroupView| group.advice().iter().any(|advice| advice.found.step.repeated.is_some());
        let before_start = mentions_reset(scene.for_seconds(400, |scene, _| scene.write(10)));
        scene.read_all();
        [before_start, mentions_reset(scene.look())]
    };
    assert_eq!([false, true].map(advises_reset), [[true; 2], [false; 2]]);
}

/// A member that has read 100 records a second passes ten minutes of backlog at once.
#[test]
fn a_leap_is_a_loss_only_if_no_recovery_explains_it() {
    let rule_after_leap = |healthy_input: i64| {
        let mut scene = Scene::new(&[&[0]]);
        scene.for_seconds(200, |scene, _| {
            scene.write(healthy_input);
            scene.read_all();
        });
        scene.for_seconds(600, |scene, _| {
            scene.write(300);
            scene.commits[0] = scene.commits[0].map(|commit| commit + 200);
        });
        scene.read_all();
        rules(&scene.look()).into_iter().find(|rule| rule.ends_with("skipped"))
    };
    assert_eq!([50, 300].map(rule_after_leap), [Some("skipped"), Some("maybe_skipped")]);
}

#[test]
fn a_change_of_severity_is_an_event() {
    let feed = feed(&stopped(Scene::new(&[&[0]]), 90));
    assert_eq!(feed.iter().filter(|(_, line)| line.starts_with("STOPPED, now critical: ")).count(), 1, "{feed:?}");
}
