use std::sync::Arc;

use super::*;
use crate::diagnosis::evidence::history::{BacklogHistory, HistoryPoll};
use crate::diagnosis::rebalances::GroupEvent;

fn record(history: &mut BacklogHistory, second: i64, end: i64, lag: i64) {
    let (at, end_offset_sum, flow_lag) = (At(1000 * second), end as f64, lag as f64);
    history.record(
        &HistoryPoll { at, lag, end_offset_sum, flow_lag, ..HistoryPoll::default() },
        Duration::MAX,
        Duration::MAX,
    );
}

fn watch(rates: impl Fn(i64) -> (i64, i64)) -> Flow {
    history_of(rates).flow([].into_iter())
}

/// Polls every 2 s for 20 minutes. `rates` gives input and capacity at each second; commits come every 5 s.
fn history_of(rates: impl Fn(i64) -> (i64, i64)) -> BacklogHistory {
    let (mut history, mut end, mut position, mut commit) = (BacklogHistory::default(), 0, 0, 0);
    for second in 0..1200 {
        let (input, capacity) = rates(second);
        end += input;
        position = end.min(position + capacity);
        if second % 5 == 0 {
            commit = position;
        }
        if second % 2 == 0 {
            record(&mut history, second, end, end - commit);
        }
    }
    history
}

#[test]
fn each_cause_is_found_with_its_time_and_rates() {
    for (after, cause) in
        [((200, 120), RiseCause::InputUp), ((100, 40), RiseCause::OutputDown), ((150, 50), RiseCause::Both)]
    {
        let history = watch(|second| if second < 600 { (100, 120) } else { after });
        let rise = history.explain_lag_rise(Wall(0), &RebalanceSummary::default(), &[], &|who| who.id.clone()).unwrap();
        assert_eq!(rise.cause, cause);
        assert!(rise.began.0.abs_diff(600_000) <= 15_000, "{rise:?}");
        assert!((rise.rates_during.produce_rate - after.0 as f64).abs() < 3.0, "{rise:?}");
        assert!((rise.rates_during.consume_rate - after.1 as f64).abs() < 3.0, "{rise:?}");
    }
}

#[test]
fn an_old_burst_keeps_its_time_beside_a_slow_rise() {
    let history = watch(|second| (if second == 301 { 8000 } else { 11 }, 10));
    let rise = history.explain_lag_rise(Wall(0), &RebalanceSummary::default(), &[], &|who| who.id.clone()).unwrap();
    assert_eq!((rise.cause, rise.began, rise.lag_increase_records / 100), (RiseCause::Burst, Wall(300_000), 80));
}

#[test]
fn no_change_is_claimed_that_was_not_seen() {
    let cause = |history: Flow| {
        history
            .explain_lag_rise(Wall(0), &RebalanceSummary::default(), &[], &|who| who.id.clone())
            .map(|rise| rise.cause)
    };
    let hiccup = |second| if second < 600 || (1000..1004).contains(&second) { 5 } else { 90 };
    assert_eq!(cause(watch(|second| (hiccup(second), 50))), Some(RiseCause::InputUp));
    assert_eq!(cause(watch(|_| (30, 20))), Some(RiseCause::Deficit));
    let overload = |second| (if second < 1100 { 20 } else { 1 }, 10);
    assert_eq!(cause(watch(overload)), Some(RiseCause::Deficit), "no calm time came before");
    assert_eq!(cause(watch(|second| (if second == 0 { 90_000 } else { 10 }, 20))), None, "it only fell");
}

#[test]
fn what_producers_held_back_during_an_outage_is_no_burst() {
    let history = history_of(|second| match second {
        1100..1145 => (0, 0),
        1145 => (4600, 0),
        _ => (100, 110),
    });
    let outage = Outage { began: Wall(1_100_000), ended_or_last_seen_at: Wall(1_144_000), is_over: true };
    let cause = |history: &Flow| {
        history
            .explain_lag_rise(Wall(0), &RebalanceSummary::default(), &[outage], &|who| who.id.clone())
            .map(|rise| rise.cause)
    };
    assert_eq!(cause(&history.flow([].into_iter())), Some(RiseCause::Burst));
    assert_eq!(cause(&history.flow(Outage::spans(&[outage], Wall(0)))), Some(RiseCause::Outage(outage)));
}

#[test]
fn only_an_event_at_that_time_is_named() {
    let history = watch(|second| (100, if second <= 600 { 120 } else { 0 }));
    let said = |at: i64| {
        let what = GroupEventKind::Metadata { subject: "t".into(), text: "6 partitions".into(), deletion: None };
        let event = GroupEvent { group: "g".into(), wall: Wall(at * 1000), log: None, what };
        let summary = RebalanceSummary { side: Arc::new(vec![Arc::new(event)]), ..RebalanceSummary::default() };
        history
            .explain_lag_rise(Wall(0), &summary, &[], &|who| who.id.clone())
            .unwrap()
            .describe_with_time_format(|wall| (wall.0 / 1000).to_string())
    };
    assert!(said(605).starts_with("Output fell from ") && said(605).ends_with("At 605: t: 6 partitions."));
    assert!(!said(300).contains("partitions"));
}

#[test]
fn only_a_commit_that_moved_back_is_a_rewind() {
    let mut history = history_of(|_| (100, 120));
    record(&mut history, 1200, 120_100, 50_000);
    let cause = |rewound_at| {
        let history = Flow { rewound_at, ..history.flow([].into_iter()) };
        history
            .explain_lag_rise(Wall(0), &RebalanceSummary::default(), &[], &|who| who.id.clone())
            .map(|rise| rise.cause)
    };
    assert_eq!([None, Some(At(5000)), Some(At(1_200_000))].map(cause), [None, None, Some(RiseCause::Rewind)]);
}
