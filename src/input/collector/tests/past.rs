//! The history from before the first poll.

use std::collections::BTreeSet;

use super::cluster::BEFORE;
use super::*;
use crate::diagnosis::evidence::TimeLag;
use crate::diagnosis::rank::Verdict;
use crate::model::Past;

fn pasts(seen: &Seen) -> impl Iterator<Item = &Past> {
    seen.others.iter().filter_map(|frame| if let Frame::Past(past) = frame { Some(&past.body) } else { None })
}

#[tokio::test(start_paused = true)]
async fn every_lagging_partition_gets_its_past_whole_groups_at_a_time_and_the_worst_first() {
    const PARTITIONS: usize = 600;
    let readers =
        [("a", 100), ("b", 300), ("c", 200)].map(|(id, behind)| Reader::new(id, 1, id, Pace::Stopped(behind)));
    // Each batch takes a while, and longer at one leader.
    let fate =
        |broker: i32| Fate { after: Duration::from_millis(if broker == 3 { 100 } else { 50 }), ..Fate::default() };
    let mut cluster = Scripted::new(readers.into(), move |_, broker, _| fate(broker));
    cluster.partitions = PARTITIONS as i32;
    let cluster = Arc::new(cluster);
    let seen = watch(&cluster, 2, tokio::time::sleep(seconds(5))).await;

    let reported = pasts(&seen).flat_map(|past| &past.ends).map(|(topic, ends)| (topic.raw(), ends.len()));
    assert_eq!(reported.collect::<Vec<_>>(), [("b", PARTITIONS), ("c", PARTITIONS), ("a", PARTITIONS)]);
    assert_eq!(cluster.searches.lock().unwrap().iter().map(Vec::len).max(), Some(250));
    for group in &seen.at(5).groups {
        let is_timed = |time_lag| matches!(time_lag, TimeLag::Known { time, .. } if time > seconds(90));
        assert!(group.partitions.iter().all(|partition| is_timed(partition.time_lag)), "{}", group.id);
    }
}

#[tokio::test(start_paused = true)]
async fn a_commit_that_moves_through_the_past_keeps_its_age_within_a_tenth() {
    let reader = |id, behind| Reader { has_member: true, ..Reader::new(id, 1, id, Pace::Behind(behind)) };
    let mut cluster = Scripted::new(vec![reader("a", 400), reader("b", 800)], |_, _, _| Fate::default());
    cluster.partitions = 60;
    let seen = watch_for(cluster, 420).await;
    for (second, (id, behind)) in (20..420).step_by(20).flat_map(|second| [(second, ("a", 400)), (second, ("b", 800))])
    {
        let age = seen.at(second).group(&id.into()).unwrap().time_lag;
        let is_close = |time: Duration, error| time.abs_diff(seconds(behind)).max(error) <= seconds(behind / 10 + 1);
        assert!(matches!(age, TimeLag::Known { time, error } if is_close(time, error)), "{id} at {second} s: {age:?}");
    }
    let later = pasts(&seen).skip(1).flat_map(|past| &past.ends);
    let searched: Vec<&str> = later.flat_map(|(topic, logs)| logs.keys().map(|_| topic.raw())).collect();
    assert_eq!(searched, [["b"; 60], ["a"; 60]].concat(), "the worst first, and each once");
}

#[tokio::test(start_paused = true)]
async fn the_first_look_ends_with_the_history_and_not_with_the_next_interval() {
    let fate = |is_history| Fate { before: seconds(if is_history { 5 } else { 0 }), ..Fate::default() };
    let mut cluster = Scripted::new(readers(), move |api, _, at| fate(api == Api::Fetch && at < At(1000)));
    cluster.log_base = Some(10_000_000);
    let seen = watch(&Arc::new(cluster), 60, tokio::time::sleep(seconds(100))).await;
    let progress = |second| seen.at(second).progress;
    assert_eq!([2, 10].map(|second| progress(second).all_seen), [false, true]);
    assert_eq!([59, 100].map(|second| progress(second).polls - progress(10).polls), [0, 1]);
}

#[tokio::test(start_paused = true)]
async fn a_subscription_without_a_commit_gets_the_age_of_its_oldest_record() {
    let readers = vec![Reader::new("new", 1, "t", Pace::Never)];
    let seen = watch_for(Scripted::new(readers, |_, _, _| Fate::default()), 5).await;
    let ends: Vec<_> = pasts(&seen).flat_map(|past| past.ends["t"].values()).collect();
    let first_written = ends.iter().map(|ends| ends.iter().find(|(_, end)| *end > 0).unwrap().0.0.abs() + 500);
    assert_eq!((ends.len(), first_written.map(|millis| millis / 1000).collect()), (3, BTreeSet::from([BEFORE])));
}

#[tokio::test(start_paused = true)]
async fn groups_that_keep_up_are_ok_after_a_short_search_and_only_the_others_get_their_past() {
    let readers = [("well", Pace::Behind(3)), ("late", Pace::Behind(20)), ("hung", Pace::Stopped(900))];
    let readers = readers.map(|(id, pace)| Reader { has_member: true, ..Reader::new(id, 1, id, pace) });
    let mut cluster = Scripted::new(readers.into(), |_, _, _| Fate::default());
    (cluster.partitions, cluster.log_base) = (100, Some(10_000_000));
    let cluster = Arc::new(cluster);
    let seen = watch(&cluster, 2, tokio::time::sleep(seconds(5))).await;

    let first = seen.at(1);
    assert_eq!(first.group(&"well".into()).unwrap().judgement.verdict, Verdict::Ok);
    assert!(first.group(&"hung".into()).unwrap().time_lag.at_least() > Some(seconds(800)));
    let searches = cluster.searches.lock().unwrap();
    let asked = |topic: &str| searches.iter().flatten().filter(|log| **log == (topic.into(), 0)).count();
    assert!(asked("well") == 4 && asked("late") >= 10, "{}, {}", asked("well"), asked("late"));
    let replayed: BTreeSet<&str> = pasts(&seen).flat_map(|past| past.groups.keys()).map(Name::raw).collect();
    assert_eq!(replayed, ["hung", "late"].into());
}

#[tokio::test(start_paused = true)]
async fn groups_that_have_caught_up_get_the_past_of_their_logs_if_those_are_few() {
    for (partitions, with_past) in [(3, 3), (300, 0)] {
        let reader = Reader { has_member: true, ..Reader::new("done", 1, "t", Pace::Behind(-60)) };
        let mut cluster = Scripted::new(vec![reader], |_, _, _| Fate::default());
        cluster.partitions = partitions;
        let seen = watch_for(cluster, 5).await;
        assert_eq!(pasts(&seen).flat_map(|past| past.ends["t"].keys()).count(), with_past);
    }
}

#[tokio::test(start_paused = true)]
async fn a_group_without_a_commit_in_the_whole_history_is_stopped_at_once() {
    let verdict = async |log_base| {
        let readers =
            vec![Reader::new("old", 1, "t", Pace::Forgotten(1500)), Reader::new("g", 1, "u", Pace::Behind(0))];
        let mut cluster = Scripted::new(readers, |_, _, _| Fate::default());
        cluster.log_base = log_base;
        watch_for(cluster, 5).await.at(5).group(&"old".into()).unwrap().judgement.verdict
    };
    assert_eq!(verdict(Some(10_000_000)).await, Verdict::Stopped);
    assert_eq!(verdict(None).await, Verdict::Unknown, "without the log, it may only commit rarely");
}

#[tokio::test(start_paused = true)]
async fn one_full_snapshot_follows_a_large_past_and_none_a_small_one() {
    for (partitions, is_large) in [(3, false), (3500, true)] {
        let fate = |_, _, _| Fate { after: Duration::from_millis(50), ..Fate::default() };
        let mut cluster = Scripted::new(vec![Reader::new("g", 1, "t", Pace::Stopped(900))], fate);
        cluster.partitions = partitions;
        let seen = watch_for(cluster, 20).await;
        let samples: usize = pasts(&seen).map(Past::sample_count).sum();
        assert_eq!(samples >= FULL_AFTER_PAST_SAMPLES, is_large, "{samples}");
        assert_eq!(seen.full_snapshots.len(), 1 + usize::from(is_large));
        let last_past = seen.others.iter().rfind(|frame| matches!(frame, Frame::Past(_))).and_then(Frame::at);
        assert!(!is_large || seen.full_snapshots.last().copied() > last_past);
    }
}
