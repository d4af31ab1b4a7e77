use super::*;
use crate::diagnosis::evidence::TimeLag;
use crate::diagnosis::evidence::retention::Limit;
use crate::diagnosis::verdict::{Position, Unread, Unreadable};

#[test]
fn a_hot_partition_needs_its_keys_spread() {
    let mut scene = Scene::new();
    scene.in_trouble();
    scene.partitions[0].lag = PartitionLag::Known(96_000);
    scene.partitions[1].lag = PartitionLag::Known(4000);
    scene.partitions[0].written = Some(1200.0);
    let said = scene.says("hot_partition").unwrap();
    assert!(said.starts_with("Hot partition: t-0 receives 1.2k/s, and a member reads 500/s"), "{said}");
    assert!(said.contains("Spread its keys over 3 partitions"), "{said}");
    scene.members[1].capacity = Some(1500.0);
    assert_eq!(scene.says("hot_partition"), None, "another member could read it");
    scene.members[1].capacity = Some(500.0);
    // Alone it could be read, so another assignment may help.
    scene.partitions[0].written = Some(400.0);
    assert_eq!(scene.says("hot_partition"), None);
    scene.partitions[0].written = None;
    assert_eq!(scene.says("hot_partition"), None, "not known");
}

#[test]
fn records_that_are_about_to_be_lost_need_a_faster_reader_or_a_longer_retention() {
    let mut scene = Scene::new();
    let time = seconds(600);
    scene.finds(Verdict::Lagging, Severity::Critical, Position::NearLoss { time }, 1);
    (scene.partitions[1].time_to_loss, scene.drain) = (Some(time), Drain::In(seconds(3600)));
    scene.partitions[1].retention =
        Retention { time: Limit::At(6 * 3_600_000), size: Limit::Unlimited, segment: Limit::Unknown };
    scene.partitions[1].lag = PartitionLag::Known(600);
    let said = scene.says("retention").unwrap();
    assert!(said.starts_with("Raise retention.ms to 9h (now 6h): unread records are deleted in about 10m."), "{said}");
    assert!(said.ends_with("Or read t-1 at 101/s (now 100/s)."), "{said}");
    scene.drain = Drain::Never;
    assert!(scene.says("retention").unwrap().starts_with("Raise retention.ms (now 6h): "));
    assert_eq!(scene.value("retention.ms"), None, "no retention is long enough");
    scene.judgement.reasons.clear();
    scene.finds(Verdict::Lagging, Severity::Critical, Position::Lost { records: 7.into() }, 1);
    assert!(scene.says("retention").unwrap().contains("Deleted records cannot be recovered"));
    scene.judgement.reasons.clear();
    assert_eq!(scene.says("retention"), None);
}

/// With `retention.ms=-1`, only `retention.bytes` deletes records, or a program.
#[test]
fn the_setting_that_deletes_the_records_is_the_one_to_raise() {
    let mut scene = Scene::new();
    let time = seconds(600);
    scene.finds(Verdict::Lagging, Severity::Critical, Position::NearLoss { time }, 1);
    (scene.partitions[1].time_to_loss, scene.drain) = (Some(time), Drain::In(seconds(3600)));
    // The log holds 720,000 records, and 360,000 more arrive within the hour: 1.5 times as many.
    (scene.partitions[1].start, scene.partitions[1].commit) = (Some(0), Some(500));
    (scene.partitions[1].end, scene.partitions[1].written) = (Some(720_000), Some(100.0));
    let mut with = |time: i64, size: i64| {
        let [time, size, segment] = [time, size, 1_000_000_000].map(|value| Limit::of(Some(value)));
        scene.partitions[1].retention = Retention { time, size, segment };
        (scene.says("retention").unwrap(), scene.value("retention.ms"), scene.value("retention.bytes"))
    };
    let (said, ms, bytes) = with(-1, 9_000_000_000);
    assert!(said.starts_with("Raise retention.bytes to 18GB (now 9GB): "), "{said}");
    assert_eq!((ms, bytes.as_deref()), (None, Some("18000000000")));
    let (said, ms, bytes) = with(6 * 3_600_000, 9_000_000_000);
    assert!(said.starts_with("Raise retention.ms to 9h (now 6h) and retention.bytes to 18GB (now 9GB): "), "{said}");
    assert!(ms.is_some() && bytes.is_some());
    let (said, ms, bytes) = with(-1, -1);
    assert!(said.starts_with("Stop the program that calls DeleteRecords"), "{said}");
    assert_eq!((ms, bytes), (None, None));
    scene.partitions[1].retention = Retention::default();
    assert!(scene.says("retention").unwrap().starts_with("Raise retention.ms and retention.bytes: "));
}

#[test]
fn a_transaction_that_is_open_for_long_is_named_by_its_offset() {
    let mut scene = Scene::new();
    let mut open = |severity, time| {
        let open_for = TimeLag::Known { time: seconds(time), error: seconds(2) };
        scene.judgement.reasons.clear();
        scene.finds(Verdict::Ok, severity, Unreadable::OpenTransaction { to_end: 5.into(), open_for }, 0);
        (scene.partitions[0].open_for, scene.partitions[0].stable) = (open_for, Some(995));
        scene.says("open_transaction")
    };
    let said = open(Severity::Note, 120).unwrap();
    assert!(said.starts_with("Find the producer that blocks t-0 at offset 995:"), "{said}");
    assert_eq!(open(Severity::Ok, 20), None);
    assert!(open(Severity::Note, 1200).unwrap().ends_with("b:9092 find-hanging --topic t --partition 0"));
    let advice = &scene.advice()[0];
    assert!(advice.check_command().unwrap().contains("find-hanging"));
    assert!(advice.command().unwrap().ends_with("b:9092 abort --topic t --partition 0 --start-offset 995"));
}

#[test]
fn a_partition_without_a_leader_needs_a_broker() {
    let mut scene = Scene::new();
    scene.finds(Verdict::Unknown, Severity::Critical, Unread::NoLeader, 0);
    assert!(scene.says("no_leader").unwrap().contains("would lose records"));
    assert_eq!(Scene::new().says("no_leader"), None);
}
