//! What keeps a group with late records below a warning, and what ends that.

use super::*;
use crate::diagnosis::evidence::Reset;
use crate::diagnosis::evidence::limits::rule_book::RuleBook;
use crate::output::wording::advice::text as advice_text;

fn excuses(group: &GroupView) -> Vec<String> {
    group
        .severity_assessment()
        .excuses
        .granted
        .iter()
        .map(|granted| format!("{:?}", granted.earliest_expiring_excuse.excuse))
        .collect()
}

#[test]
fn the_rhythm_of_a_sink_excuses_it_until_a_commit_is_late() {
    let mut scene = Scene::new(&[&[0]]);
    let group = scene.for_seconds(580, |scene, second| {
        scene.write(10);
        if second % 120 == 0 {
            scene.read_all();
        }
    });
    assert_eq!((excuses(&group), group.judgement.severity), (vec!["Rhythm".to_owned()], Severity::Ok));
    let group = scene.for_seconds(120, |scene, _| scene.write(10));
    assert_eq!((excuses(&group), group.severity_assessment().excuses.worst_unexcused_partition), (vec![], Some(0)));
    assert!(group.judgement.severity <= Severity::Warn);
}

#[test]
#[ignore = "long: simulates a day"]
fn a_day_without_a_subscriber_ends_its_warning() {
    for hangs_first in [false, true] {
        let mut scene = Scene::new(&[&[0, 1]]);
        scene.for_seconds(400, |scene, _| {
            scene.write(10);
            if !hangs_first {
                scene.read_all();
            }
        });
        (scene.members, scene.subscribed) = (vec![vec![]], Some(vec!["other"]));
        let group = scene.for_seconds(700, |scene, _| scene.write(10));
        assert_eq!(group.judgement.severity, Severity::Warn);
        let group = scene.for_seconds(24 * 3600, |_, _| {});
        assert_eq!(group.judgement.severity, Severity::Note);
        assert_eq!(excuses(&group), ["Abandoned(86400s)"]);
    }
}

#[test]
fn an_age_just_under_the_limit_ends_an_incident_only_after_a_minute() {
    let mut scene = Scene::new(&[&[0]]);
    let behind_by = |seconds: i64| {
        move |scene: &mut Scene, _| {
            scene.write(10);
            scene.commits[0] = scene.commits[0].max(Some(scene.ends[0] - 10 * seconds));
        }
    };
    scene.for_seconds(60, behind_by(0));
    assert!(scene.for_seconds(80, behind_by(70)).incident().is_some());
    let group = scene.for_seconds(10, behind_by(56));
    assert_eq!((verdict(&group), rules(&group)[0]), ((Verdict::Lagging, Severity::Warn), "unresolved"));
    let group = scene.for_seconds(60, behind_by(56));
    assert_eq!((group.judgement.verdict, group.incident()), (Verdict::Ok, None));

    assert!(scene.for_seconds(80, behind_by(70)).incident().is_some());
    assert_eq!(scene.for_seconds(2, behind_by(0)).incident(), None, "it has caught up");
}

#[test]
fn what_arrives_in_a_partition_without_a_commit_is_counted_and_not_excused_for_long() {
    let mut scene = Scene::new(&[]);
    (scene.simple, scene.commits, scene.ends, scene.starts) = (true, vec![Some(1000), None], vec![1000; 2], vec![0; 2]);
    let group = scene.for_seconds(100, |scene, _| {
        scene.write(10);
        scene.commits[0] = Some(scene.ends[0]);
    });
    assert_eq!(verdict(&group), (Verdict::Lagging, Severity::Warn));
    assert_eq!(group.severity_assessment().records_without_commit.map(|waiting| waiting.records), Some(980));
    let advice = advice_text(&group.advice()[0]);
    assert!(advice.contains("Check whether its consumers are assigned t-1"), "{advice}");
}

/// A member reads 100/s of a backlog in partition 0, which receives 10/s, and has not reached partition 1. That one
/// holds `held` records, and receives `per_second` more. The scene ends before those new records are late.
fn with_unreached_partition(held: i64, (per_second, from_second): (i64, i64), reset: Option<Reset>) -> GroupView {
    let mut scene = Scene::new(&[&[0, 1]]);
    let mut rules = RuleBook::default();
    rules.has_default_auto_offset_reset = reset.is_some();
    let preferences = Preferences { reset: reset.unwrap_or_default(), ..Preferences::default() };
    scene.monitor = Monitor::with_rules(preferences, rules.into());
    (scene.ends, scene.commits) = (vec![19_000, held], vec![Some(1000), None]);
    scene.for_seconds(90, |scene, second| {
        scene.ends[0] += 2 * 10;
        scene.ends[1] += if second < from_second { 0 } else { 2 * per_second };
        scene.commits[0] = scene.commits[0].map(|commit| commit + 2 * 100);
    })
}

#[test]
fn a_drain_is_not_excused_if_a_partition_without_a_commit_prevents_it() {
    let overloaded = with_unreached_partition(1000, (120, 0), None);
    assert_eq!((excuses(&overloaded), verdict(&overloaded)), (vec![], (Verdict::Lagging, Severity::Warn)));
    for reset in [None, Some(Reset::Earliest)] {
        let slow = with_unreached_partition(500_000, (10, 40), reset);
        assert_eq!((excuses(&slow), verdict(&slow)), (vec![], (Verdict::CatchingUp, Severity::Warn)), "{reset:?}");
    }
}

#[test]
fn a_drain_is_excused_if_it_has_time_for_the_partitions_without_a_commit() {
    for (held, per_second, reset) in [(1000, 10, None), (0, 0, None), (500_000, 10, Some(Reset::Latest))] {
        // The recovery has had its minute before the new records are late.
        let group = with_unreached_partition(held, (per_second, 40), reset);
        let expected = (vec!["Drain".to_owned()], (Verdict::CatchingUp, Severity::Note));
        assert_eq!((excuses(&group), verdict(&group)), expected, "{held} records");
    }
}

#[test]
fn a_member_that_hangs_a_second_time_is_not_taken_for_a_sink() {
    let mut scene = Scene::new(&[&[0]]);
    let group = scene.for_seconds(480, |scene, second| {
        scene.write(10);
        if matches!(second, ..100 | 250..390) {
            scene.read_all();
        }
    });
    let advice: Vec<_> = group.advice().iter().map(advice_text).collect();
    assert_eq!((verdict(&group), group.incidents().len()), ((Verdict::Stopped, Severity::Critical), 1));
    assert!(advice[0].contains("thread dump") && !advice[0].contains("sink"), "{advice:?}");
}

#[test]
fn a_restart_does_not_turn_a_stuck_record_into_a_restoration() {
    let mut scene = Scene::new(&[&[0, 1], &[2]]);
    scene.assignor = Some("stream");
    let pass_over_first = |scene: &mut Scene, second| {
        let stuck = scene.commits[0];
        scene.write(10);
        scene.read_all();
        if second > 60 {
            scene.commits[0] = stuck;
        }
    };
    assert_eq!(scene.for_seconds(300, pass_over_first).advice()[0].remedy, "stuck_record");
    scene.members.reverse();
    assert_eq!(scene.for_seconds(300, pass_over_first).advice()[0].remedy, "stuck_record");
}
