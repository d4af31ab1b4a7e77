//! Which groups are meant to be on time.

use super::*;
use crate::diagnosis::evidence::limits::rule_book::GroupRule;
use crate::diagnosis::view::Fold;
use crate::model::Past;

const HOUR: i64 = 3_600_000;

fn naming(pattern: &str) -> Monitor {
    let rule = GroupRule::without_settings(globset::Glob::new(pattern).unwrap());
    Monitor::with_group_rules(Preferences::default(), vec![rule])
}

fn rank(group: &GroupView) -> (Severity, Option<Fold>) {
    (group.judgement.severity, group.fold())
}

/// A group without members, of whose stop only the age of its oldest unread record tells.
fn stopped_before_start(age_ms: i64) -> Scene {
    let mut scene = Scene { commits: vec![Some(10)], ..Scene::new(&[]) };
    scene.look();
    let ends = [("t".into(), [(0, vec![(At(-age_ms - 1), 10), (At(-age_ms), 11)])].into())].into();
    scene.monitor.fold(Frame::Past(Stamped { at: At(1), body: Past { ends, ..Past::default() } }));
    scene
}

fn stop(scene: &mut Scene) {
    (scene.members, scene.state) = (Vec::new(), GroupState::Empty);
}

fn keep_up(scene: &mut Scene, seconds: u64) {
    (scene.members, scene.state) = (vec![vec![0]], GroupState::Stable);
    scene.for_seconds(seconds, |scene, _| {
        scene.write(10);
        scene.read_all();
    });
}

fn after_stop(scene: &mut Scene) -> (Severity, Option<Fold>) {
    stop(scene);
    rank(&scene.for_seconds(90, |scene, _| scene.write(10)))
}

#[test]
fn the_oldest_unread_record_dates_a_stop_and_ageing_ends_no_page() {
    let after_minutes = |age_ms| rank(&stopped_before_start(age_ms).for_seconds(180, |_, _| {}));
    assert_eq!(after_minutes(25 * HOUR), (Severity::Warn, Some(Fold::Dormant)));
    assert_eq!(after_minutes(24 * HOUR - 30_000), (Severity::Critical, Some(Fold::FoundStopped)));
}

#[test]
fn a_recent_commit_outweighs_an_old_record() {
    let mut scene = stopped_before_start(100 * HOUR);
    scene.committed = vec![Wall(1_000_000_000_000 - HOUR)];
    assert_eq!(rank(&scene.look()), (Severity::Critical, Some(Fold::FoundStopped)));
}

#[test]
fn a_group_that_lagtop_has_seen_run_is_in_service() {
    let mut scene = stopped_before_start(100 * HOUR);
    keep_up(&mut scene, 10);
    assert_eq!(after_stop(&mut scene), (Severity::Critical, None));
}

/// A group that lagtop sees appear, and run for this many seconds.
fn new_group(monitor: Monitor, seconds: u64) -> Scene {
    let mut scene = Scene { monitor, poll: 1, ..Scene::new(&[&[0]]) };
    scene.monitor.fold(Frame::Hello(Hello { started: Wall(1_000_000_000_000), ..Hello::default() }));
    let body = Snapshot {
        listing: Some(Listing { complete: true, ..Listing::default() }),
        progress: Some(Progress { polls: 1, all_seen: true, interval_ms: 2000, ..Progress::default() }),
        ..Snapshot::default()
    };
    scene.monitor.fold(Frame::Full(Stamped { at: At(0), body }));
    keep_up(&mut scene, seconds);
    scene
}

#[test]
fn only_one_short_run_of_a_new_group_leaves_a_leftover() {
    let (leftover, in_service) = ((Severity::Warn, Some(Fold::Dormant)), (Severity::Critical, None));
    let mut scene = new_group(naming("*"), 120);
    assert_eq!(after_stop(&mut scene), leftover);
    keep_up(&mut scene, 20);
    assert_eq!(after_stop(&mut scene), in_service, "it came back");
    assert_eq!(after_stop(&mut new_group(naming("*"), 920)), in_service);
    assert_eq!(["g*", "g"].map(|pattern| after_stop(&mut new_group(naming(pattern), 120))), [leftover, in_service]);
}

#[test]
fn a_leftover_is_a_note_while_its_records_are_on_time() {
    let mut scene = new_group(naming("*"), 120);
    stop(&mut scene);
    assert_eq!(scene.for_seconds(30, |scene, _| scene.write(10)).judgement.severity, Severity::Note);
}

#[test]
fn a_new_group_that_hangs_before_it_leaves_is_in_service() {
    let mut scene = new_group(naming("*"), 120);
    scene.for_seconds(50, |scene, _| scene.write(10));
    assert_eq!(after_stop(&mut scene), (Severity::Critical, None));
}

#[test]
fn a_dropped_topic_and_its_losses_page_only_if_the_user_named_the_group() {
    let with_loss = |pattern| {
        let mut scene = Scene { monitor: naming(pattern), subscribed: Some(vec!["other"]), ..Scene::new(&[&[]]) };
        scene.for_seconds(90, |scene, _| scene.write(10));
        scene.starts = vec![1100];
        let group = scene.look();
        (group.judgement.severity, group.totals.lost, group.lost_in_dropped_topics)
    };
    assert_eq!(["*", "g"].map(with_loss), [(Severity::Warn, 100, 100), (Severity::Critical, 100, 0)]);
}

#[test]
fn a_group_that_returns_without_a_topic_no_longer_pages_for_it() {
    let mut scene = Scene::new(&[&[0]]);
    keep_up(&mut scene, 20);
    assert_eq!(after_stop(&mut scene).0, Severity::Critical);
    (scene.members, scene.state, scene.subscribed) = (vec![vec![]], GroupState::Stable, Some(vec!["other"]));
    assert_eq!(scene.for_seconds(20, |scene, _| scene.write(10)).judgement.severity, Severity::Warn);
}
