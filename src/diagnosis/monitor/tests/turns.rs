//! Which groups take turns beyond the budget, and what they show in between.

use std::sync::Arc;

use super::at_rest::{Facts, frame};
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::view::GroupView;
use crate::model::frame::{Frame, Hello};
use crate::model::{At, Name};

const END: i64 = 900;
/// It lies between two turns.
const CHANGE_AT: i64 = 304;

struct Poll {
    second: i64,
    is_judged: bool,
    group: Arc<GroupView>,
}

fn watch(mut monitor: Monitor, facts: impl Fn(i64) -> Facts) -> Vec<Poll> {
    monitor.fold(Frame::Hello(Hello::default()));
    let poll = |second: i64| {
        monitor.fold(frame(second, facts(second), (second > 0).then(|| facts(second - 2))));
        let turn = monitor.group_memories[&Name::new("g")].last_turn.as_ref();
        let is_judged = turn.is_none_or(|turn| turn.at == At(1000 * second));
        Poll { second, is_judged, group: Arc::clone(&monitor.view.groups[0]) }
    };
    (0..END).step_by(2).map(poll).collect()
}

/// Checks that every poll has the lags of a monitor within its budget, and that packing changes nothing.
fn watch_in_turns(facts: impl Fn(i64) -> Facts) -> Vec<Poll> {
    let lags = |group: &GroupView| {
        let rows = group.partition_rows();
        let rows: Vec<_> = rows.iter().map(|row| (row.commit, row.end, row.end_at, row.lag, row.time_lag)).collect();
        (group.totals.lag, group.time_lag, group.trend.clone(), group.observed_at(), rows)
    };
    let members = |group: &GroupView| group.members.iter().map(|it| (it.totals.lag, it.time_lag)).collect::<Vec<_>>();
    let always = watch(Monitor::default(), &facts);
    let packed = watch(Monitor::default().with_partition_budget(1).with_packed_groups(), &facts);
    let in_turns = watch(Monitor::default().with_partition_budget(1), &facts);
    for ((always, packed), Poll { second, group, .. }) in always.iter().zip(&packed).zip(&in_turns) {
        assert!(always.is_judged);
        assert_eq!(lags(group), lags(&always.group), "at {second} s");
        assert_eq!(members(group), members(&always.group), "at {second} s");
        assert_eq!(lags(&packed.group), lags(group), "at {second} s");
        assert_eq!(packed.group.unpacked().assessed, group.assessed, "at {second} s");
        assert_eq!(packed.group.unpacked().advice(), group.advice(), "at {second} s");
    }
    in_turns
}

fn judged(polls: &[Poll], seconds: std::ops::Range<i64>) -> Vec<i64> {
    polls.iter().filter(|poll| poll.is_judged && seconds.contains(&poll.second)).map(|poll| poll.second).collect()
}

fn first(polls: &[Poll], is_it: impl Fn(&GroupView) -> bool) -> i64 {
    polls.iter().find(|poll| poll.second >= CHANGE_AT && is_it(&poll.group)).expect("such a poll").second
}

fn is_critical(group: &GroupView) -> bool {
    group.judgement.severity == Severity::Critical
}

/// It commits every 6 s.
fn keeping_up(second: i64) -> Facts {
    Facts { ends: [100 + 10 * second; 2], commit: 100 + 60 * (second / 6), has_member: true, ..Facts::default() }
}

fn slowing_down(second: i64) -> Facts {
    let commit = keeping_up(second.min(CHANGE_AT)).commit + 6 * ((second - CHANGE_AT).max(0) / 6);
    Facts { commit, ..keeping_up(second) }
}

type Change = fn(Facts) -> Facts;

#[test]
fn a_group_that_keeps_up_is_judged_every_ten_seconds() {
    let turns = judged(&watch_in_turns(keeping_up), 100..END);
    assert!(turns.len() == 80 && turns.is_sorted_by(|earlier, later| later - earlier == 10), "{turns:?}");
}

#[test]
fn a_late_group_is_judged_in_every_poll_until_it_has_been_critical_for_a_minute() {
    let polls = watch_in_turns(slowing_down);
    let late = first(&polls, |group| group.time_lag.at_least() > Some(group.thresholds.time_lag));
    let critical = first(&polls, is_critical);
    let settled = critical + 60;
    assert_eq!(judged(&polls, late..settled), (late..settled).step_by(2).collect::<Vec<_>>());
    assert_eq!(judged(&polls, settled..settled + 30), [settled, settled + 10, settled + 20]);
    assert!(critical <= first(&watch(Monitor::default(), slowing_down), is_critical) + 10);
}

#[test]
fn a_critical_group_that_catches_up_is_judged_at_once() {
    let turn = judged(&watch_in_turns(slowing_down), 800..END)[0];
    let polls = watch_in_turns(|second| if second < turn + 4 { slowing_down(second) } else { keeping_up(second) });
    assert_eq!(judged(&polls, turn..turn + 5), [turn, turn + 4]);
}

#[test]
fn news_that_may_change_a_verdict_does_not_wait_for_the_turn() {
    assert!(judged(&watch_in_turns(keeping_up), CHANGE_AT..CHANGE_AT + 1).is_empty());
    let changes: [(&str, Change); 5] = [
        ("the member leaves", |facts| Facts { has_member: false, ..facts }),
        ("the log start passes the commit", |facts| Facts { start: facts.ends[0] - 5, ..facts }),
        ("the commit goes back", |facts| Facts { commit: facts.commit - 200, ..facts }),
        ("the log is cut", |facts| Facts { ends: facts.ends.map(|end| end - 25), ..facts }),
        ("the coordinator is silent", |facts| Facts { is_unanswered: true, ..facts }),
    ];
    for (name, change) in changes {
        let polls = watch_in_turns(|it| if it < CHANGE_AT { keeping_up(it) } else { change(keeping_up(it)) });
        assert_eq!(judged(&polls, CHANGE_AT..CHANGE_AT + 1), [CHANGE_AT], "{name}");
    }
}

#[test]
fn a_critical_group_takes_no_turns_while_retention_nears_its_records() {
    let turns = |retention_seconds: i64| {
        let polls = watch_in_turns(|it| Facts { retention_ms: Some(1000 * retention_seconds), ..slowing_down(it) });
        judged(&polls, 800..END).len()
    };
    assert_eq!([turns(86_400), turns(1200)], [10, 50]);
}
