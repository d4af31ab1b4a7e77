use std::collections::BTreeMap;
use std::sync::Arc;

use super::check::{Check, Limit, Measure, Status};
use super::counters::Counters;
use super::events::EventCursor;
use super::metrics::{Extras, Scrape};
use super::reading::Reading;
use crate::diagnosis::assessment::UnreadRecords;
use crate::diagnosis::evidence::{Hidden, PartitionEvidence, PartitionLag, PartitionView, TimeLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::Rebalance;
use crate::diagnosis::verdict::Judgement;
use crate::diagnosis::view::{Feed, GroupView, View};
use crate::model::{At, GroupState, Listing, Progress, Wall};

/// A healthy group `g` with a lag of 5 in each of the topics `a` and `b`, after `change`.
fn view(change: impl FnOnce(&mut GroupView)) -> View {
    let partition = |topic: &str| PartitionView {
        topic: topic.into(),
        end_at: Some(At(0)),
        evidence: PartitionEvidence { lag: PartitionLag::Known(5), ..PartitionEvidence::default() },
        ..PartitionView::default()
    };
    let mut group = GroupView::named("g");
    group.state = GroupState::Stable;
    group.described_at = Some(At(0));
    group.progress_read = true;
    group.partitions = vec![partition("a"), partition("b")];
    group.partition_judgements = vec![Judgement::default(); 2];
    group.judgement = Judgement { verdict: Verdict::Ok, severity: Severity::Ok, ..Judgement::default() };
    change(&mut group);
    View {
        started: Some(Wall(0)),
        feed: Feed::Live,
        listing: Some(Listing { complete: true, ..Listing::default() }),
        progress: Progress { all_seen: true, interval_ms: 2000, ..Progress::default() },
        groups: vec![Arc::new(group)],
        ..View::default()
    }
}

fn status_and_metrics(reading: Reading) -> (Status, String) {
    let status = Check::default().evaluate(&reading).status;
    let extras = Extras { partitions: true, members: true, kafka_exporter: Some(super::metrics::Topics::All) };
    (
        status,
        Scrape {
            is_state_saved: None,
            recording: None,
            reading,
            has_all_topics: true,
            group_patterns: Vec::new(),
            counts: BTreeMap::new(),
            suggestions: super::suggestions::Suggestions::default(),
            collector_restarts: None,
            extras,
        }
        .render()
        .unwrap(),
    )
}

/// Topic `b` has got a partition, in which 90 records have waited for over 700 s without a commit.
fn with_added_partition() -> Reading {
    let age = TimeLag::MoreThan(std::time::Duration::from_secs(700));
    Reading::from(view(|group| {
        group.partitions.iter_mut().for_each(|partition| partition.time_lag = TimeLag::None);
        let added = PartitionView {
            partition: 1,
            evidence: PartitionEvidence {
                lag: PartitionLag::NoCommit { held: Some(90) },
                unread_records_without_commit: 90,
                time_lag: age,
                ..group.partitions[1].evidence
            },
            ..group.partitions[1].clone()
        };
        group.partitions.push(added);
        group.partition_judgements.push(Judgement::default());
        group.reasoning.records_without_commit = Some(UnreadRecords { records: 90, oldest_record_age: age });
    }))
}

#[test]
fn the_metrics_count_records_without_a_commit_and_give_their_age_only_as_a_bound() {
    let (_, text) = status_and_metrics(with_added_partition());
    for series in [
        r#"lagtop_group_lag_records{group="g"} 100"#,
        r#"lagtop_topic_lag_records{group="g",topic="b"} 95"#,
        r#"kafka_consumergroup_lag_sum{consumergroup="g",topic="b"} 95"#,
        r#"lagtop_partition_lag_records{group="g",topic="b",partition="1"} 90"#,
        r#"lagtop_group_time_lag_lower_bound_seconds{group="g"} 700"#,
        r#"lagtop_topic_time_lag_seconds{group="g",topic="a"} 0"#,
        r#"lagtop_group_complete{group="g"} 0"#,
        "lagtop_incomplete_groups 1",
        "lagtop_complete 1",
    ] {
        assert!(text.lines().any(|line| line == series), "{series} in {text}");
    }
    for absent in ["lagtop_group_time_lag_seconds{", r#"lagtop_topic_time_lag_seconds{group="g",topic="b"}"#] {
        assert!(!text.contains(absent), "{text}");
    }
}

#[test]
fn the_limits_of_check_count_records_without_a_commit() {
    let reading = with_added_partition();
    let status = |(measure, critical)| {
        let limits = vec![Limit { measure, warning: None, critical: Some(critical) }];
        Check { limits, ..Check::default() }.evaluate(&reading).status
    };
    let limits = [(Measure::Lag, 99.0), (Measure::Lag, 100.0), (Measure::TimeLag, 600.0), (Measure::TimeLag, 800.0)];
    assert_eq!(limits.map(status), [Status::Critical, Status::Ok, Status::Critical, Status::Unknown]);
}

#[test]
fn a_partial_sum_does_not_pass_for_a_whole_one() {
    let (status, text) = status_and_metrics(view(|_| {}).into());
    assert!(status == Status::Ok && text.contains("lagtop_group_lag_records{group=\"g\"} 10\n"), "{text}");
    assert!(!text.contains("time_lag_seconds{") && !text.contains("per_second{"), "{text}");
    let faults: [fn(&mut GroupView); 5] = [
        |group| group.partitions[1].lag = PartitionLag::Unknown,
        |group| group.partitions[1].lag = PartitionLag::NoLeader,
        |group| group.partitions[1].lag = PartitionLag::Stale { last: 5, since: At(0) },
        |group| group.partitions[1].end_at = Some(At(-60_000)),
        |group| group.hidden = group.partitions.pop().map(|_| Hidden::Topics(1)),
    ];
    for fault in faults {
        let (status, text) = status_and_metrics(view(fault).into());
        let present = ["lower_bound_records{group=\"g\"} 5\n", "topic=\"a\"} 5\n", "lagtop_incomplete_groups 1\n"];
        let absent = ["lagtop_group_lag_records{", "topic=\"b\"", "verdict=\"OK\""];
        assert!(
            present.iter().all(|part| text.contains(part)) && !absent.iter().any(|part| text.contains(part)),
            "{text}"
        );
        assert_eq!(status, Status::Unknown);
    }
}

#[test]
fn a_silent_collector_is_no_data() {
    let (status, text) = status_and_metrics(Reading { now: At(12_000), ..view(|_| {}).into() });
    assert!(
        text.contains("lagtop_up 0\n") && text.contains("age_seconds 12\n") && !text.contains("records{"),
        "{text}"
    );
    assert_eq!(status, Status::Unknown);
}

#[test]
fn an_incomplete_list_hides_all_but_a_critical_group() {
    for (severity, expected) in
        [(Severity::Ok, Status::Unknown), (Severity::Warn, Status::Unknown), (Severity::Critical, Status::Critical)]
    {
        let view = View { listing: Some(Listing::default()), ..view(|group| group.judgement.severity = severity) };
        assert_eq!(status_and_metrics(view.into()).0, expected);
    }
}

#[test]
fn a_lower_bound_can_break_a_limit_but_not_meet_it() {
    let reading =
        view(|group| group.partitions[0].time_lag = TimeLag::MoreThan(std::time::Duration::from_secs(9))).into();
    for (measure, limit, expected) in [
        (Measure::TimeLag, 8.0, Status::Critical),
        (Measure::TimeLag, 10.0, Status::Unknown),
        (Measure::Rebalances, 1.0, Status::Unknown),
    ] {
        let limits = vec![Limit { measure, warning: None, critical: Some(limit) }];
        assert_eq!(Check { limits, ..Check::default() }.evaluate(&reading).status, expected);
    }
}

#[test]
fn a_gate_needs_members_and_no_backlog() {
    for (state, time_lag, expected) in [
        (GroupState::Stable, TimeLag::None, Status::Ok),
        (GroupState::Empty, TimeLag::None, Status::Critical),
        (GroupState::Stable, TimeLag::MoreThan(std::time::Duration::from_secs(20)), Status::Critical),
    ] {
        let view = view(|group| {
            group.partitions.pop();
            (group.state, group.partitions[0].time_lag) = (state, time_lag);
        });
        assert_eq!(Check { is_gate: true, ..Check::default() }.evaluate(&view.into()).status, expected);
    }
}

#[test]
fn names_stay_text() {
    let reading = view(|group| group.id = "a\"} 1\n|x=1\u{1b}[2J".into()).into();
    let line = Check::default().evaluate(&reading).to_string();
    assert!(line.matches('|').count() == 1 && !line.contains(char::is_control), "{line}");
    let (_, text) = status_and_metrics(reading);
    assert!(text.contains(r#"{group="a\"} 1\n|x=1"#) && !text.contains('\u{1b}'), "{text}");
}

/// A view with rebalances, newest first, each given by its time and its offset in the log.
fn with_rebalances(list: &[(i64, Option<i64>)]) -> View {
    let rebalance = |&(at, offset): &(i64, Option<i64>)| {
        Arc::new(Rebalance {
            began: Wall(at),
            ended: Wall(at + 5),
            log: offset.map(|offset| (0, offset)),
            ..Rebalance::default()
        })
    };
    view(|group| group.rebalances.list = Arc::new(list.iter().map(rebalance).collect()))
}

#[test]
fn a_rebalance_is_reported_once_whoever_saw_it() {
    let mut cursor = EventCursor::default();
    let logged = [(30, Some(3)), (9, Some(2)), (-100, Some(1))];
    let lists = [&logged[2..], &[(10, None)], &logged[1..], &logged, &[(31, None), (10, None)], &logged];
    assert_eq!(lists.map(|list| cursor.advance(&with_rebalances(list)).len()), [0, 1, 0, 1, 0, 0]);
}

#[test]
fn counters_outlast_an_outage_but_not_their_group() {
    let (mut counters, listed) = (Counters::default(), with_rebalances(&[(10, Some(1))]));
    let mut count_after = |view: View, minutes: i64| {
        counters.observe(&View { now: At(minutes * 60_000), ..view });
        counters.groups.values().map(|counts| counts.rebalances["other"]).next()
    };
    assert_eq!(count_after(listed.clone(), 1), Some(1));
    assert_eq!(count_after(View::default(), 60), Some(1));
    assert_eq!(count_after(listed.clone(), 61), Some(1));
    assert_eq!(count_after(View { groups: Vec::new(), ..listed.clone() }, 70), None);
    assert_eq!(count_after(listed, 71), None, "its old history is not counted again");
}
