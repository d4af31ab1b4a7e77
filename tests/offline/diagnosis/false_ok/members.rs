//! What stops one member says nothing about the others.

use lagtop::internal::diagnosis::{Drain, Monitor, Preferences, Verdict, View};
use lagtop::internal::frame::{Frame, Hello};
use lagtop::internal::model::{At, Description, Member, Name};
use lagtop::internal::report::Outcome;

use super::MINUTE;
use super::logs::{Log, frame};
use crate::diagnosis::{describe, drain};
use crate::support::json_report;

const POLL_INTERVAL: i64 = 5;
const PARTITIONS: i32 = 4;

/// Watches a member of `orders` and one of `refunds` for so many minutes. Each partition receives 10 records a second.
/// `reads` gives the records per second that are read at a time from a topic's partition.
fn watch(minutes: i64, reads: impl Fn(i64, &str, i32) -> i64) -> View {
    let topics = ["orders", "refunds"];
    let empty_logs = |topic| (0..PARTITIONS).map(move |_| Log { topic, ends: Vec::new(), commit: Some(0) });
    let mut logs: Vec<Log> = topics.into_iter().flat_map(empty_logs).collect();
    let members = topics.map(|topic| Member {
        id: Name::new(format!("rdkafka-{topic}")),
        client_id: "rdkafka".into(),
        subscription: Some([Name::new(topic)].into_iter().collect()),
        assignment: Some([(topic.into(), (0..PARTITIONS).collect())].into()),
        ..Member::default()
    });
    let description = Description { members: members.into(), assignor: Some("range".into()), ..Description::default() };
    let mut monitor = Monitor::new(Preferences::default()).with_packed_groups();
    monitor.fold(Frame::Hello(Hello::default()));
    for now in (1..=minutes * MINUTE / POLL_INTERVAL).map(|poll| poll * POLL_INTERVAL) {
        for (log, partition) in logs.iter_mut().zip((0..PARTITIONS).cycle()) {
            log.ends.push((now, 10 * now));
            log.commit =
                log.commit.map(|commit| log.end().min(commit + POLL_INTERVAL * reads(now, log.topic, partition)));
        }
        monitor.fold(frame(At(1000 * now), 1000 * POLL_INTERVAL as u64, &logs, description.clone()));
        monitor.view();
    }
    monitor.view().unpacked()
}

#[test]
fn a_stuck_record_leaves_the_options_of_another_pool() {
    let view = watch(10, |now, topic, partition| match topic {
        "orders" => 7,
        _ if partition == 0 && now > 5 * MINUTE => 0,
        _ => 20,
    });
    assert_eq!(view.groups[0].judgement.verdict, Verdict::Stalled);
    assert!(!matches!(drain(&view.groups[0]), Drain::In(_)));
    let report = json_report(&Outcome::of_past(view), true);
    let options = report["groups"][0]["all_options"].as_array().unwrap();
    assert!(options.iter().any(|option| option["change"] == "members" && option["partial"].is_object()), "{options:?}");
    assert!(options.iter().all(|option| option["drains"]["drain"] != "in"), "{options:?}");
}

#[test]
fn after_a_stop_of_several_members_no_waiting_partition_is_suspected() {
    let view = watch(22, |now, _, partition| match now / MINUTE {
        ..5 => 20,
        20.. if partition < 2 => 50,
        _ => 0,
    });
    assert_eq!(view.groups[0].judgement.verdict, Verdict::CatchingUp, "{}", describe(&view.groups[0]));
}
