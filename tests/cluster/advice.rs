//! What advice claims of Kafka, tried on a real broker.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic)]

use std::time::Duration;

use lagtop::internal::diagnosis::{Preferences, Thresholds};
use lagtop::internal::frame::Settings;
use lagtop::internal::report::{Outcome, json};
use serde_json::Value;

use crate::support::{Collector, DEADLINE, GroupSpec, group, shared, wait_until};

/// The advice for a group with this name, as JSON, once it is given.
fn given(collector: &mut Collector, id: &str, remedy: &str) -> Value {
    let view = collector.until(remedy, |view| {
        view.group(&id.into()).is_some_and(|group| group.advice().iter().any(|advice| advice.remedy == remedy))
    });
    let outcome = Outcome {
        view,
        taken_at: std::time::SystemTime::now().into(),
        complete: true,
        gone: Vec::new(),
        samples: None,
    };
    let report = serde_json::to_value(json::snapshot(&outcome)).unwrap();
    let advice = group(&report, id)["advice"].as_array().unwrap().iter().find(|row| row["remedy"] == remedy).cloned();
    advice.expect("the advice")
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn an_open_transaction_ends_where_the_advice_says() {
    let (kafka, id) = (shared(), "a.open");
    kafka.create_topic(id, 1);
    kafka.produce(id, 0, 10);
    let _members = kafka.start_group(&GroupSpec::classic(id, "range").topics(&[id]).commit_after_poll(), 1);
    let transaction = kafka.begin(id);
    transaction.produce(id, 0, 5);
    // Nobody waits a minute for a test.
    let default = Thresholds { time_lag: Duration::from_secs(1), ..Thresholds::default() };
    let preferences = Preferences { thresholds: default, ..Preferences::default() };
    let settings = Settings { groups: vec![id.to_owned()], ..Settings::default() };
    let mut collector = Collector::watching(&kafka.bootstrap(), settings, preferences);
    let advice = given(&mut collector, id, "open_transaction");
    let offset = advice["start_offset"].to_string();
    let partition = ["--topic", id, "--partition", "0"];
    let producers = kafka.as_printed(advice["command"].as_str().unwrap());
    assert!(producers.out.contains("ProducerEpoch") && producers.out.contains(&offset), "{producers:?}\n{advice:#}");
    assert_eq!(kafka.last_stable_offset(id, 0).to_string(), offset);
    let aborted = kafka.transactions(&[&["abort"], &partition[..], &["--start-offset", &offset]].concat());
    assert_eq!(aborted.code, 0, "{aborted:?}");
    wait_until("the stable offset to move", DEADLINE, || match kafka.last_stable_offset(id, 0) {
        stable if stable.to_string() == offset => Err("it stands still"),
        _ => Ok(()),
    });
    transaction.abort();
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_reset_runs_as_printed() {
    let (kafka, id, topic) = (shared(), "a.past the end's", "a.past");
    kafka.create_topic(topic, 1);
    kafka.produce(topic, 0, 10);
    kafka.commit_standalone(id, &[(topic, 0, 50)]);
    let settings = Settings { groups: vec![id.to_owned()], ..Settings::default() };
    let mut collector = Collector::watching(&kafka.bootstrap(), settings, Preferences::default());
    let printed = kafka.as_printed(given(&mut collector, id, "past_end")["command"].as_str().unwrap());
    assert_eq!(printed.code, 0, "{printed:?}");
    collector.until("the reset", |view| view.groups[0].partitions[0].commit == Some(0));
}
