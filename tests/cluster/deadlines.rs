//! The time to loss against a real broker's retention.
#![allow(clippy::unwrap_used)]

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use serde_json::json;

use crate::support::exporter::{Exporter, samples};
use crate::support::{Cluster, ClusterSpec, DEADLINE, GroupSpec, lagtop, shared, wait_until};

const POLL: Duration = Duration::from_secs(1);

fn time_to_loss(metrics: &str) -> Option<f64> {
    samples(metrics).into_iter().find(|(name, _)| name.starts_with("lagtop_group_time_to_loss_seconds")).map(|it| it.1)
}

#[test]
#[ignore = "long: waits for retention"]
fn a_burst_that_drains_too_slowly_is_critical_and_has_a_deadline_before_its_loss() {
    let spec = ClusterSpec::one().property("log.retention.check.interval.ms", "1000");
    let (kafka, id) = (Cluster::start(&spec.property("log.initial.task.delay.ms", "0")), "burst");
    let config = json!({ "retention.ms": "60000", "segment.ms": "5000" });
    kafka.create_topic_with(id, json!({ "partitions": 1, "replication": 1, "config": config }));
    let flags = ["-b", &kafka.bootstrap(), "-g", id, "-i", "1s", "--time-lag", "10s"];
    let exporter = Exporter::start(lagtop(&["exporter"]).args(flags));
    let spec = GroupSpec::classic(id, "range").topics(&[id]).config("auto.offset.reset", "earliest");
    let _members = kafka.start_group(&spec.commit_after_poll().slowly(20, Duration::from_secs(1)), 1);
    kafka.produce(id, 0, 20);
    exporter.wait_for(r#"lagtop_group_lag_records{group="burst"}"#, 0);
    let burst_end = kafka.produce(id, 0, 3000);
    let (mut deadlines, mut last_scrape) = (Vec::new(), String::new());
    wait_until("retention to delete the burst", 5 * DEADLINE, || {
        let scraped_at = Instant::now();
        let metrics = exporter.scrape();
        // Kafka closes a segment only when a record arrives.
        kafka.produce(id, 0, 1);
        if kafka.ends(id, 0).0 >= burst_end {
            return Ok(());
        }
        deadlines.extend(
            time_to_loss(&metrics).map(|seconds| Duration::try_from_secs_f64(seconds).map(|it| scraped_at + it)),
        );
        last_scrape = metrics;
        Err("the burst is still in the log")
    });
    let lost_at = Instant::now();
    assert!(last_scrape.contains("severity=\"critical\"") && last_scrape.contains("near_loss"), "{last_scrape}");
    let latest = deadlines.into_iter().map(|deadline| deadline.expect("a time, and not +Inf")).max().unwrap();
    assert!(latest <= lost_at + POLL, "{:?} late", latest - lost_at);
    println!("the latest deadline was {:.1?} early", lost_at.saturating_duration_since(latest));
}

#[test]
#[ignore = "long: waits until a commit is late"]
fn records_with_old_timestamps_have_an_earlier_deadline_before_any_is_deleted() {
    let (kafka, id) = (shared(), "deadline-mirror");
    kafka.create_topic_with(id, json!({ "partitions": 1, "config": { "retention.ms": "3600000" } }));
    kafka.commit_standalone(id, &[(id, 0, 0)]);
    let exporter = Exporter::start(lagtop(&["exporter"]).args(["-b", &kafka.bootstrap(), "-g", id, "-i", "1s"]));
    exporter.wait_for(r#"lagtop_group_lag_records{group="deadline-mirror"}"#, 0);
    wait_until("a deadline ten minutes after the first record", 5 * DEADLINE, || {
        let stamped = SystemTime::now() - Duration::from_mins(50);
        kafka.produce_at(id, 0, &[stamped.duration_since(UNIX_EPOCH).unwrap().as_millis() as i64]);
        match time_to_loss(&exporter.scrape()) {
            Some(seconds) if (1.0..=600.0).contains(&seconds) => Ok(()),
            other => Err(format!("{other:?}")),
        }
    });
}
