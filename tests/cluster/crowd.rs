//! Three incidents on a cluster with a past, for a login that may only DESCRIBE.
//!
//! `LAGTOP_TEST_SCALE=10` gives 1,500 groups, the default limit, and ten minutes of watching.
#![allow(clippy::unwrap_used)]

use std::sync::atomic::{AtomicBool, AtomicI64, Ordering::Relaxed};
use std::time::{Duration, SystemTime};

use lagtop::internal::model::Wall;
use serde_json::json;

use crate::prometheus::Prometheus;
use crate::support::exporter::Exporter;
use crate::support::fake_members::FakeMembers;
use crate::support::terminal::Terminal;
use crate::support::{Cluster, ClusterSpec, DEADLINE, lagtop, run, wait_until};

const INCIDENTS: [&str; 3] = ["overloaded", "stuck", "dies"];
const OLD_TOPICS: i64 = 3;
/// The old topics have had a record every ten minutes for a week.
const RECORDS_PER_DAY: i64 = 144;
const OLD_RECORDS: i64 = 7 * RECORDS_PER_DAY;

/// Creates the groups that are no incident. Returns how many of them stopped over a day ago.
fn create_crowd(kafka: &Cluster, members: &mut FakeMembers, scale: i64) -> usize {
    let now = Wall::from(SystemTime::now()).0;
    let times: Vec<i64> = (1..=OLD_RECORDS).rev().map(|back| now - back * 600_000).collect();
    for topic in (0..OLD_TOPICS).map(|number| format!("old-{number}")) {
        kafka.create_topic_with(&topic, json!({"partitions": 1, "replication": 1, "config": {"retention.ms": "-1"}}));
        kafka.produce_at(&topic, 0, &times);
    }
    let retired = (0..90 * scale).map(|number| (format!("retired-{number}"), 1 + number * OLD_RECORDS / (90 * scale)));
    let jobs = (0..15 * scale).map(|number| (format!("job-{number}"), 1 + number % 6));
    let generated = (0..15 * scale / 2).map(|number| match number % 2 {
        0 => (format!("console-consumer-{number}"), 20),
        _ => (format!("anonymous.{}", uuid::Uuid::from_u128(number.unsigned_abs().into())), 20),
    });
    let stopped: Vec<(String, i64)> = retired.chain(jobs).chain(generated).collect();
    let healthy = (stopped.len() + INCIDENTS.len()..150 * scale as usize).map(|number| (format!("fine-{number}"), 0));
    for (number, (id, unread)) in (0..).zip(stopped.iter().cloned().chain(healthy)) {
        let mut group = members.form(&id, &format!("old-{}", number % OLD_TOPICS), 1);
        assert!(members.commit(&mut group, OLD_RECORDS - unread));
        if unread > 0 {
            members.leave(group);
        }
    }
    stopped.iter().filter(|(_, unread)| *unread > RECORDS_PER_DAY + 1).count()
}

/// Runs the three services until `is_over`. They fail in the second that `fail_in` counts down to.
fn run_services(kafka: &Cluster, fail_in: &AtomicI64, is_over: &AtomicBool) {
    let mut members = FakeMembers::connect(&kafka.bootstrap(), 1);
    let [mut overloaded, mut stuck, dies] = INCIDENTS.map(|id| members.form(id, "live", 2));
    let (mut dies, mut healthy_end) = (Some(dies), 0);
    while !is_over.load(Relaxed) {
        let end = 1 + kafka.produce("live", 0, 40).min(kafka.produce("live", 1, 40));
        if fail_in.fetch_sub(1, Relaxed) > 0 {
            healthy_end = end;
            assert!(dies.as_mut().is_none_or(|group| members.commit(group, end)));
        } else if let Some(group) = dies.take() {
            members.leave(group);
        }
        assert!(members.commit(&mut overloaded, healthy_end + (end - healthy_end) / 4));
        assert!(members.commit_each(&mut stuck, |partition| if partition == 0 { healthy_end } else { end }));
        std::thread::sleep(Duration::from_secs(1));
    }
}

/// Ends the services even if the test fails.
struct EndOnDrop<'a>(&'a AtomicBool);

impl Drop for EndOnDrop<'_> {
    fn drop(&mut self) {
        self.0.store(true, Relaxed);
    }
}

#[test]
#[ignore = "long: needs Prometheus and Alertmanager"]
fn the_live_incidents_are_on_the_first_screen_and_among_few_alerts() {
    let scale: i64 = std::env::var("LAGTOP_TEST_SCALE").map_or(1, |scale| scale.parse().unwrap());
    let kafka = Cluster::start(&ClusterSpec::one().sasl(&[("guest", "right")]).acls());
    for resource in ["GROUP", "TOPIC"] {
        kafka.allow("User:guest", resource, "*", "DESCRIBE");
    }
    kafka.create_topic("live", 2);
    let dormant = create_crowd(&kafka, &mut FakeMembers::connect(&kafka.bootstrap(), 1), scale);
    let (address, limit) = (kafka.bootstrap_of("SASL"), format!("{}s", (6 * scale).max(15)));
    let login =
        ["security.protocol=sasl_plaintext", "sasl.mechanism=PLAIN", "sasl.username=guest", "sasl.password=right"];
    let mut flags = vec!["-b", &address, "--time-lag", &limit];
    flags.extend(login.into_iter().flat_map(|property| ["-X", property]));
    let (fail_in, is_over, folder) = (AtomicI64::new(i64::MAX), AtomicBool::new(false), tempfile::tempdir().unwrap());
    std::thread::scope(|scope| {
        scope.spawn(|| run_services(&kafka, &fail_in, &is_over));
        let _end = EndOnDrop(&is_over);
        let exporter = Exporter::start(lagtop(&["exporter"]).args(&flags));
        let prometheus = Prometheus::start(folder.path(), &exporter.address);
        let dashboard = Terminal::start(&flags, (80, 24), &[]);
        dashboard.shows("dormant groups");
        prometheus.wait_for(r#"count(lagtop_group_severity{group=~"overloaded|stuck|dies",severity="ok"}) == 3"#);
        fail_in.store(6 * scale, Relaxed);

        let pages = r#"last_over_time(ALERTS{severity="critical",alertstate="firing"}[1h])"#;
        let of_incidents = pages.replace('{', r#"{group=~"overloaded|stuck|dies","#);
        let patience = DEADLINE * (2 + scale as u32);
        wait_until("three pages", patience, || prometheus.query(&format!("count({of_incidents}) == 3")));
        let watched = format!("count_over_time(lagtop_up[1h]) >= {}", 60 * scale);
        wait_until("a minute for each 150 groups", patience, || prometheus.query(&watched));
        let fired: Vec<_> = prometheus.series(pages).unwrap().iter().map(|it| it["metric"].to_string()).collect();
        println!("{} critical alerts:\n{}", fired.len(), fired.join("\n"));
        assert!(fired.len() <= 10);
        prometheus.wait_for(r#"ALERTS{alertname="KafkaConsumerGroupsFoundStopped"}"#);
        prometheus.wait_for(&format!(r#"sum(lagtop_group_dormant{{group=~"retired.*"}}) >= {dormant}"#));

        let screen = dashboard.wait("the incidents above the folded rows", |screen| {
            let above = screen.split_once("found stopped at the start").map_or("", |(above, _)| above);
            screen.contains("3 critical") && INCIDENTS.iter().all(|id| above.contains(id))
        });
        println!("{screen}");
        let checked = run(lagtop(&["check"]).args(&flags));
        assert!(checked.code == Some(2) && checked.out.contains("were found stopped"), "{checked:?}");
    });
}
