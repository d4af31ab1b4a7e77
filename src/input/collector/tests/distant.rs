//! How many answers in a row the collector waits for if all brokers are slow. Here each answer takes a second.

use super::*;
use crate::diagnosis::evidence::TimeLag;
use crate::diagnosis::rank::Verdict;

async fn watch_late_group(log_base: Option<i64>) -> Seen {
    let reader = Reader { has_member: true, ..Reader::new("late", 1, "t", Pace::Behind(253)) };
    let mut cluster = Scripted::distant(vec![reader], seconds(1));
    cluster.log_base = log_base;
    watch_for(cluster, 90).await
}

/// The number of answers after which the group first fits `holds`.
fn answers_until(seen: &Seen, holds: impl Fn(&crate::diagnosis::view::GroupView) -> bool) -> Option<i64> {
    let first = seen.views.iter().find(|view| view.group(&"late".into()).is_some_and(|group| holds(group)));
    first.map(|view| view.now.0 / 1000)
}

#[tokio::test(start_paused = true)]
async fn the_lags_do_not_wait_for_the_ages_or_the_log() {
    for log_base in [None, Some(10_000_000)] {
        let seen = watch_late_group(log_base).await;
        // This client asks for the coordinators, which the native one knows from the list.
        assert_eq!(answers_until(&seen, |group| group.shown_lag().is_some()), Some(6), "{log_base:?}");
        let is_dated =
            |age| matches!(age, TimeLag::Known { time, error } if time.abs_diff(seconds(253)) + error < seconds(25));
        let dated = answers_until(&seen, |group| is_dated(group.time_lag));
        assert!(dated.is_some_and(|answers| answers <= 12), "{dated:?}, {log_base:?}");
        assert_eq!(answers_until(&seen, |group| group.judgement.verdict == Verdict::Ok), None);
    }
}

#[tokio::test(start_paused = true)]
async fn the_first_poll_has_the_lags_although_its_first_metadata_included_a_login() {
    let reader = Reader { has_member: true, ..Reader::new("late", 1, "t", Pace::Behind(253)) };
    let mut cluster = Scripted::new(vec![reader], |api, _, now| {
        let has_login = api == Api::Metadata && now < At(500);
        Fate { before: seconds(if has_login { 4 } else { 1 }), ..Fate::default() }
    });
    cluster.answer_time = seconds(1);
    let seen = watch_for(cluster, 30).await;
    let first_poll = seen.views.iter().find(|view| view.progress.polls == 1).expect("a poll");
    assert!(first_poll.group(&"late".into()).is_some_and(|group| group.shown_lag().is_some()));
}

#[tokio::test(start_paused = true)]
async fn a_later_poll_takes_two_answers_and_the_history_still_arrives() {
    let seen = watch_late_group(Some(10_000_000)).await;
    let mut took: Vec<u64> = (40..90).map(|second| seen.at(second).progress.took_ms / 1000).collect();
    took.sort_unstable();
    assert_eq!((took[took.len() / 2], took[took.len() - 1]), (2, 3), "a third for the last stable offsets");
    assert!(seen.others.iter().any(|frame| matches!(frame, Frame::Past(past) if !past.body.groups.is_empty())));
}

#[tokio::test(start_paused = true)]
async fn a_commit_that_jumps_during_the_first_search_is_dated_by_the_next_at_once() {
    let pace = Pace::OneBatch { from: 800, to: 500, second: 7 };
    let reader = Reader { has_member: true, ..Reader::new("late", 1, "t", pace) };
    let seen = watch_for(Scripted::distant(vec![reader], seconds(1)), 60).await;
    let is_dated = |age| matches!(age, TimeLag::Known { time, error } if time < seconds(600) && error < time / 5);
    let dated = answers_until(&seen, |group| is_dated(group.time_lag));
    assert!(dated.is_some_and(|answers| answers <= 13), "{dated:?}");
}

#[tokio::test(start_paused = true)]
async fn a_slow_broker_stays_reported_only_while_its_answers_are_slow() {
    for (usual_ms, stays_reported) in [(1000, true), (250, false)] {
        let usual = Duration::from_millis(usual_ms);
        let mut cluster = Scripted::new(readers(), move |api, _, now| {
            let is_queued = api == Api::OffsetFetch && (At(20_000)..At(30_000)).contains(&now);
            Fate { before: if is_queued { seconds(4) } else { usual }, ..Fate::default() }
        });
        cluster.answer_time = usual;
        let seen = watch_for(cluster, 90).await;
        let is_reported = |second| seen.problems(second).iter().any(|problem| problem.contains("is slow"));
        assert!(!is_reported(19) && (20..40).any(is_reported), "{usual:?}: {:?}", seen.problems(19));
        assert!((50..90).all(|second| is_reported(second) == stays_reported), "{usual:?}: {:?}", seen.problems(89));
    }
}

#[tokio::test(start_paused = true)]
async fn late_answers_over_a_link_that_was_always_slow_are_reported_only_while_they_last() {
    let usual = Duration::from_millis(600);
    let mut cluster = Scripted::new(readers(), move |api, _, now| {
        let is_queued = api == Api::OffsetFetch && (At(100_000)..At(110_000)).contains(&now);
        Fate { before: if is_queued { seconds(4) } else { usual }, ..Fate::default() }
    });
    cluster.answer_time = usual;
    let seen = watch_for(cluster, 150).await;
    let is_reported = |second| seen.problems(second).iter().any(|problem| problem.contains("is slow"));
    assert!(!is_reported(99) && (100..120).any(is_reported), "{:?}", seen.problems(99));
    assert!(!(130..150).any(is_reported), "{:?}", seen.problems(149));
}
