//! Forecasts and settings fit the group's client library. The answers for the recordings are model-labelled.

use serde_json::Value;

use super::observed::says;
use super::production::output;
use super::replay::{path, throughout};
use crate::support::{Ran, lagtop, run};

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data");

/// `lagtop plan` for a group of a recording, with flags that are separated by spaces.
pub(super) fn plan(recording: &str, flags: &str) -> String {
    output("plan", recording, &flags.split(' ').collect::<Vec<_>>())
}

fn plan_of_input(text: &str, flags: &[&str]) -> Ran {
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(file.path(), text).expect("an input");
    run(lagtop(&["plan", "--input"]).arg(file.path()).args(flags))
}

/// The forecast and the cost in the row of an option.
pub(super) fn row<'a>(text: &'a str, label: &str) -> &'a str {
    text.lines().find_map(|line| line.trim_start().strip_prefix(label)).expect("a row")
}

#[test]
#[ignore = "long: replays whole recordings"]
fn each_library_gets_the_forecast_of_its_own_round_robin() {
    // Of 12 partitions, 1 and 2 are busy. As text, they are three apart.
    let near = plan("sarama-live", "-g near --at 08:01:50");
    assert!(row(&near, "roundrobin assignor").contains("never drains"), "{near}");

    let one_topic = plan("one-busy-partition", "-g quote-cache --at 08:16:00");
    assert!(row(&one_topic, "roundrobin assignor (recommended)").contains("drains in"), "{one_topic}");
    assert!(one_topic.contains("set GroupBalancers: []kafka.GroupBalancer{kafka.RoundRobin"), "{one_topic}");

    let small_topics = plan("one-partition-topics", "-g shop-feed --at 08:12:00");
    assert!(row(&small_topics, "roundrobin assignor").contains("never drains"), "{small_topics}");
}

#[test]
fn a_flag_or_a_rule_names_the_client() {
    let input = std::fs::read_to_string(format!("{DATA}/plans/cooperative-java.json")).expect("a plan");
    let folder = tempfile::tempdir().expect("a folder");
    let config = folder.path().join("config.toml");
    std::fs::write(&config, "[[thresholds.group]]\nmatch = 'g'\nassume-client = 'sarama'").expect("a configuration");
    let config = config.to_str().expect("UTF-8");
    let round_robin = |flags: &[&str]| row(&plan_of_input(&input, flags).out, "roundrobin assignor").to_owned();
    assert!(round_robin(&[]).contains("drains in"));
    assert!(round_robin(&["--assume-client", "sarama"]).contains("orders-2 and 3 more grow by 36/s"));
    assert!(round_robin(&["--config", config]).contains("orders-2 and 3 more grow by 36/s"));
    assert!(round_robin(&["--config", config, "--assume-client", "java"]).contains("drains in"));

    let spring = plan_of_input(&input, &["--assume-client", "spring", "--format", "properties"]).out;
    let mut settings = spring.lines().filter(|line| !line.starts_with('#')).peekable();
    assert!(settings.peek().is_some() && settings.all(|line| line.starts_with("spring.kafka.consumer.properties.")));
    assert!(!spring.contains("become eager"), "{spring}");

    let misspelt = plan_of_input(&input, &["--assume-client", "serama"]);
    assert!(
        misspelt.code == Some(2) && misspelt.err.contains("choose one of java, librdkafka, sarama"),
        "{misspelt:?}"
    );
}

#[test]
fn the_pinned_result_of_a_built_in_assignor_begins_with_its_class() {
    let input = format!("{DATA}/plans/cooperative-java.json");
    let text = run(&mut lagtop(&["plan", "--input", &input, "--assignor", "roundrobin", "--format", "properties"])).out;
    let first = text.lines().next().expect("a line");
    assert!(
        first.starts_with("# ") && first.contains("=org.apache.kafka.clients.consumer.RoundRobinAssignor"),
        "{text}"
    );
    assert!(text.contains("\npartition.assignment.strategy=lagtop.assignor.PlannedAssignor"), "{text}");
}

#[test]
fn a_connect_sink_on_kip_848_keeps_its_prefix_in_a_saved_plan() {
    let saved = run(&mut lagtop(&["plan", &path("sarama-live"), "-g", "connect-s3", "--format", "json"])).out;
    let again = plan_of_input(&saved, &["--assignor", "range", "--format", "properties"]).out;
    assert!(again.contains("\nconsumer.override.group.remote.assignor=range\n"), "{again}");
}

#[test]
fn a_pasted_topic_without_an_owner_keeps_its_lag() {
    let paste = std::fs::read_to_string(format!("{DATA}/pastes/ownerless-topic.txt")).expect("a paste");
    let json: Value = plan_of_input(&paste, &["--format", "json"]).json();
    let topics = json["input"]["topics"].as_array().expect("topics");
    assert!(topics.iter().any(|topic| topic["topic"] == "old-errors" && topic["lag"][0] == 511_900), "{json}");
    assert!(json["moves"].as_array().expect("moves").iter().all(|moved| moved["topic"] != "old-errors"), "{json}");
    assert!(plan_of_input(&paste, &[]).out.contains("no member owns old-errors: a lag of 511900 stays"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn advice_for_kafka_go_knows_its_defaults() {
    throughout("added-partitions/parcel-scan", "08:12:20", "08:13:40", says("Set WatchPartitionChanges to true"));
    throughout("one-partition-topics/shop-feed", "08:12:00", "08:13:20", says("processes everything again"));
}
