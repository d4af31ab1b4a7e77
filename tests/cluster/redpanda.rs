//! Redpanda's differences, imitated by a proxy. Writing its group record into a running Kafka can stop that coordinator, so
//! the proxy rewrites the Fetch responses instead.
#![allow(clippy::unwrap_used)]

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, SystemTime};

use bytes::{Buf, Bytes, BytesMut};
use kafka_protocol::messages::{FetchResponse, ListOffsetsResponse};
use kafka_protocol::protocol::{Decodable, HeaderVersion};
use kafka_protocol::records::{Compression, RecordBatchDecoder, RecordBatchEncoder, RecordEncodeOptions};
use lagtop::internal::diagnosis::{Severity, Verdict, View};
use serde_json::{Value, json};

use crate::support::{Collector, DEADLINE, GroupSpec, Proxy, group, lagtop, run, shared, snapshot, wait_until};

const FETCH: i16 = 1;
const LIST_OFFSETS: i16 = 2;
/// What Redpanda writes before each member.
const REDPANDA_VERSION: i16 = 3;
/// What no broker writes there.
const UNKNOWN_VERSION: i16 = 9;

/// A response from after its correlation id.
fn decode<R: Decodable + HeaderVersion>(body: &Bytes, version: i16) -> R {
    // A flexible header ends with an empty list of tags.
    let tags = usize::from(R::header_version(version) >= 1);
    R::decode(&mut body.slice(tags..), version).unwrap()
}

/// A proxy whose group records have this version before each member.
fn proxy_with_member_version(member_version: i16) -> Proxy {
    let proxy = Proxy::tunnel(shared().bootstrap());
    proxy.rewrite(FETCH, move |version, body| {
        assert!(version >= 12, "Fetch v{version} has no compact lengths");
        let original = Bytes::from(body.clone());
        let response: FetchResponse = decode(&original, version);
        // `kafka-protocol` encodes responses only with its broker side. The records are slices of the body, so they can be
        // replaced where they are, the last ones first.
        let partitions = response.responses.iter().flat_map(|topic| &topic.partitions);
        for records in partitions.filter_map(|partition| partition.records.as_ref()).rev() {
            if !records.is_empty() {
                let start = records.as_ptr().addr() - original.as_ptr().addr();
                let new = rewrite_batches(records.clone(), member_version);
                let old = start - compact_length(records.len()).len()..start + records.len();
                body.splice(old, compact_length(new.len()).into_iter().chain(new));
            }
        }
    });
    proxy
}

fn compact_length(length: usize) -> Vec<u8> {
    let (mut rest, mut bytes) = (length + 1, Vec::new());
    while rest >= 0x80 {
        bytes.push(rest as u8 | 0x80);
        rest >>= 7;
    }
    bytes.push(rest as u8);
    bytes
}

fn rewrite_batches(mut batches: Bytes, member_version: i16) -> BytesMut {
    let mut rewritten = BytesMut::new();
    // A response may end within a batch.
    while let Ok(mut batch) = RecordBatchDecoder::decode(&mut batches) {
        for record in &mut batch.records {
            if record.key.as_ref().is_some_and(|key| key.starts_with(&[0, 2])) {
                record.value = record.value.take().map(|value| with_member_version(&value, member_version));
            }
        }
        let options = RecordEncodeOptions { version: 2, compression: Compression::None };
        RecordBatchEncoder::encode(&mut rewritten, &batch.records, &options).unwrap();
    }
    rewritten
}

/// Puts a version before each member of a `GroupMetadataValue`.
fn with_member_version(value: &[u8], member_version: i16) -> Bytes {
    let skip_strings = |rest: &mut &[u8], count| {
        for _ in 0..count {
            let length = rest.get_i16().max(0);
            rest.advance(length as usize);
        }
    };
    let mut rest = value;
    assert_eq!(rest.get_i16(), 3);
    // The protocol type, the generation, the protocol, the leader and a timestamp.
    skip_strings(&mut rest, 1);
    rest.advance(4);
    skip_strings(&mut rest, 2);
    rest.advance(8);
    let members = rest.get_i32();
    let mut rewritten = value[..value.len() - rest.len()].to_vec();
    for _ in 0..members {
        let member = rest;
        // Three ids, the host, two timeouts, the subscription and the assignment.
        skip_strings(&mut rest, 4);
        rest.advance(8);
        for _ in 0..2 {
            let length = rest.get_i32();
            rest.advance(length as usize);
        }
        rewritten.extend(member_version.to_be_bytes().iter().chain(&member[..member.len() - rest.len()]));
    }
    rewritten.into()
}

fn history_feature(args: &[&str]) -> Value {
    let checkup = run(lagtop(&["doctor", "--format", "json"]).args(args)).json();
    checkup["features"].as_array().unwrap().iter().find(|feature| feature["name"] == "history").unwrap().clone()
}

#[test]
#[ignore = "long: a crash loop takes half a minute to show"]
fn a_crash_loop_shows_in_redpandas_records_and_in_polls_if_the_records_are_undecodable() {
    const ID: &str = "rp.crash";
    let kafka = shared();
    kafka.create_topic(ID, 1);
    let proxies = [REDPANDA_VERSION, UNKNOWN_VERSION].map(proxy_with_member_version);
    let places = proxies.each_ref().map(|proxy| [format!("-b{}", proxy.address()), proxy.broker_map()]);
    let [of_redpanda, undecodable] = places.each_ref().map(|[address, map]| [address.as_str(), map, "-g", ID]);
    let mut polling = Collector::start(lagtop(&["collect", "-i", "500ms"]).args(undecodable));

    let spec = GroupSpec::classic(ID, "range").topics(&[ID]);
    let has_members = |count| {
        move |view: &View| {
            view.groups
                .first()
                .is_some_and(|group| group.members.len() == count && !group.state.name().contains("Rebalance"))
        }
    };
    let mut crashes = 0;
    wait_until("polls to find the crash loop", 2 * DEADLINE, || {
        kafka.produce(ID, 0, 5);
        let member = kafka.start_group(&spec, 1).remove(0);
        if crashes == 0 {
            member.commit_offsets(&[(ID, 0, 2)]);
        }
        let view = polling.until("the member", has_members(1));
        member.close();
        polling.until("the member to be gone", has_members(0));
        crashes += 1;
        let judgement = &view.groups[0].judgement;
        let is_found = judgement.reasons.iter().any(|finding| finding.reason.rule() == "crash_loop");
        if is_found && judgement.severity <= Severity::Warn { Ok(()) } else { Err(format!("{judgement:?}")) }
    });
    let last = kafka.start_group(&spec, 1);

    let read = |args: &[&str]| run(lagtop(&["snapshot", "--format", "json"]).args(args)).json();
    let report = read(&of_redpanda);
    let row = group(&report, ID);
    assert_eq!((&row["evidence"], &report["problems"]), (&json!("log"), &json!([])), "{report:#}");
    let count = |row: &Value| json!([row["rebalances"]["total"], row["rebalances"]["total_lower_bound"]]);
    assert_eq!(count(row), count(group(&snapshot(&kafka.bootstrap(), &["-g", ID]), ID)));
    assert_eq!(count(row)[0], 2 * crashes + 1);
    assert!(row["reasons"].as_array().unwrap().iter().any(|reason| reason["rule"] == "crash_loop"), "{row:#}");
    assert_eq!(history_feature(&of_redpanda)["works"], "yes");

    let report = read(&undecodable);
    let row = group(&report, ID);
    assert_eq!((count(row), &row["rebalances"]["evidence"]), (json!([0, true]), &json!("polling")), "{row:#}");
    assert_eq!(report["problems"][0]["missing"], "complete history", "{report:#}");
    assert_ne!(row["verdict"], "OK", "{row:#}");
    let history = history_feature(&undecodable);
    assert!(history["works"] == "partly" && history["needs"].to_string().contains("cannot decode"), "{history}");
    let checked = run(lagtop(&["check", "--critical-rebalances", "1000", "--timeout", "5s"]).args(undecodable));
    assert!(checked.code != Some(0) && checked.out.contains("rebalances=U;"), "{checked:?}");

    // Once the loop has ended, polls are enough to call the group healthy.
    last[0].commit_offsets(&[(ID, 0, kafka.ends(ID, 0).1)]);
    polling.until("the recovery", |view| view.groups[0].judgement.verdict == Verdict::Ok);
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn without_configurations_any_topic_of_redpanda_may_be_tiered() {
    const ID: &str = "rp.tiered";
    const PARTITIONS: i32 = 30;
    // Redpanda's versions, without DescribeConfigs.
    const VERSIONS: &[[i16; 3]] = &[[2, 1, 6], [3, 4, 12], [9, 3, 8], [10, 1, 4], [15, 1, 5], [16, 1, 4], [18, 0, 3]];
    let kafka = shared();
    kafka.create_topic(ID, PARTITIONS as usize);
    let written = SystemTime::now() - Duration::from_mins(10);
    let written = written.duration_since(SystemTime::UNIX_EPOCH).unwrap().as_millis() as i64;
    (0..PARTITIONS).for_each(|partition| _ = kafka.produce_at(ID, partition, &[written; 3]));
    kafka.commit_standalone(ID, &(0..PARTITIONS).map(|partition| (ID, partition, 1)).collect::<Vec<_>>());
    let proxy = Proxy::tunnel(kafka.bootstrap());
    proxy.offer_only(VERSIONS);
    let most_lookups = Arc::new(AtomicUsize::new(0));
    let counted = Arc::clone(&most_lookups);
    proxy.rewrite(LIST_OFFSETS, move |version, body| {
        let response: ListOffsetsResponse = decode(&body.clone().into(), version);
        // Only a lookup by time returns a timestamp.
        let found = response.topics.iter().flat_map(|topic| &topic.partitions).filter(|row| row.timestamp >= 0);
        counted.fetch_max(found.count(), Ordering::Relaxed);
    });
    let report = snapshot(&proxy.address(), &["-g", ID, "--coordinator-log", "off", &proxy.broker_map()]);
    assert_eq!(group(&report, ID)["time_lag"]["state"], "known", "{report:#}");
    assert_eq!(most_lookups.load(Ordering::Relaxed), 20);
}
