//! Facts that a collector reports besides members, commits and log end offsets, each checked on a real cluster.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic)]

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use lagtop::internal::diagnosis::{DepartureCause, Verdict, View};
use lagtop::internal::model::{Name, Probe, Scope};
use serde_json::{Value, json};

use crate::support::{
    Cluster, Collector, DEADLINE, Frames, GroupSpec, Proxy, Told, group, lagtop, partition, run, shared, snapshot,
    wait_committed, wait_until,
};

/// The last stable offset and the log end offset of partition 0.
fn ends(told: &Told, topic: &str) -> Result<(i64, i64), String> {
    let offsets = told.facts.offsets.get(&Name::new(topic)).ok_or("no offsets")?;
    let of = |column: &Option<lagtop::internal::model::Column>| column.as_ref()?.get(0).map(|(offset, _)| offset);
    Ok((of(&offsets.stable).ok_or("no last stable offset")?, of(&offsets.end).ok_or("no end")?))
}

fn now_ms() -> i64 {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("after 1970");
    i64::try_from(since.as_millis()).expect("milliseconds")
}

/// A time as RFC 3339 with milliseconds.
fn shown(millis: i64) -> String {
    let at = SystemTime::UNIX_EPOCH + Duration::from_millis(u64::try_from(millis).expect("after 1970"));
    humantime::format_rfc3339_millis(at).to_string()
}

/// The partition's `--probe-time` result.
fn probe(row: &Value, topic: &str, number: i64) -> Value {
    partition(row, topic, number)["probe"].clone()
}

#[test]
fn the_exact_time_lag() {
    let kafka = shared();
    let topic = "f.probe";
    kafka.create_topic(topic, 5);
    let now = now_ms();
    let written = kafka.produce_at(topic, 0, &[now - 7_200_000, now - 600_000, now - 60_000]);
    let future = kafka.produce_at(topic, 1, &[now + 1_800_000]);
    kafka.produce(topic, 2, 4);
    let transaction = kafka.begin(topic);
    transaction.produce(topic, 3, 5);
    transaction.commit();
    kafka.produce_at(topic, 4, &[now - 90_000, now - 80_000]);
    kafka.delete_records(&[(topic, 4, 1)]);
    let stamped = "f.probe.log";
    kafka.create_topic_with(stamped, json!({"partitions": 1, "config": {"message.timestamp.type": "LogAppendTime"}}));
    let appended = kafka.produce_at(stamped, 0, &[now - 7_200_000]);
    kafka.commit_standalone(
        "f.probe.a",
        &[(topic, 0, 1), (topic, 1, 0), (topic, 2, 4), (topic, 3, 5), (topic, 4, 0), (stamped, 0, 0)],
    );
    // Another group has committed another offset in the same partition.
    kafka.commit_standalone("f.probe.b", &[(topic, 0, 0)]);

    let before = now_ms();
    let told = snapshot(&kafka.bootstrap(), &["-g", "f.probe.?", "--probe-time"]);
    let after = now_ms();
    let row = group(&told, "f.probe.a");
    let record = |probe: &Value, (offset, timestamp): (i64, i64), kind: &str| {
        assert_eq!((&probe["record_offset"], &probe["timestamp"]), (&json!(offset), &json!(shown(timestamp))));
        assert_eq!((&probe["timestamp_type"], &probe["nothing_to_read"]), (&json!(kind), &json!(false)));
        let age = probe["age_ms"].as_i64().expect("an age");
        let range = (before - timestamp).max(0)..=(after - timestamp).max(0);
        assert!(range.contains(&age), "{age} is not in {range:?}");
        assert_eq!(probe["clock_skew"], timestamp > after);
    };
    record(&probe(row, topic, 0), written[1], "create_time");
    record(&probe(row, topic, 1), future[0], "create_time");
    assert_eq!(probe(row, topic, 2), Value::Null, "no lag");
    let markers = probe(row, topic, 3);
    let none = (&markers["nothing_to_read"], &markers["age_ms"], &markers["record_offset"]);
    assert_eq!(none, (&json!(true), &json!(0), &Value::Null), "{markers:#}");
    record(&probe(row, topic, 4), (1, now - 80_000), "create_time");
    record(&probe(row, stamped, 0), appended[0], "log_append_time");
    assert!(appended[0].1 >= now, "the broker's clock: {appended:?}");
    record(&probe(group(&told, "f.probe.b"), topic, 0), written[0], "create_time");
    assert_eq!((&told["complete"], &told["problems"]), (&json!(true), &json!([])));

    let told = snapshot(&kafka.bootstrap(), &["-g", "f.probe.a"]);
    assert_eq!(probe(group(&told, "f.probe.a"), topic, 0), Value::Null, "nobody asked");
    let table = |group| run(&mut lagtop(&["snapshot", "-b", &kafka.bootstrap(), "-g", group, "--probe-time"])).out;
    assert!(table("f.probe.a").contains(">=10m"), "a record was deleted before it was read: {}", table("f.probe.a"));
    assert!(table("f.probe.b").contains(" exactly"), "{}", table("f.probe.b"));
}

#[test]
fn every_commit_in_a_partition_of_many_groups_gets_its_record() {
    let kafka = shared();
    let (topic, partitions, records) = ("f.probe.many", 3_i32, 40_i64);
    kafka.create_topic(topic, partitions.try_into().unwrap());
    let mut expected = BTreeMap::new();
    for partition in 0..partitions {
        kafka.produce(topic, partition, records.try_into().unwrap());
        for offset in 0..=records {
            expected.insert((Name::new(topic), partition, offset), (offset < records).then_some(offset));
        }
    }
    let places: Vec<_> = expected.keys().rev().cloned().collect();
    let properties = BTreeMap::from([("bootstrap.servers".to_owned(), kafka.bootstrap())]);
    let check = || {
        let probed = lagtop::internal::kafka::probe(&properties, &places, false, DEADLINE).unwrap();
        for (place, record) in &expected {
            let found = probed.get(place).map(|probe| match probe.as_ref().unwrap() {
                Probe::Record { offset, .. } => Some(*offset),
                Probe::NothingToRead => None,
            });
            assert_eq!(found, Some(*record), "{place:?}");
        }
    };
    // Races between librdkafka's threads show when clients compete for the processor.
    std::thread::scope(|scope| (0..12).for_each(|_| _ = scope.spawn(check)));
}

#[test]
fn what_read_committed_cannot_read_is_not_probed() {
    let kafka = shared();
    let topic = "f.aborted";
    kafka.create_topic(topic, 2);
    let aborted = kafka.begin(topic);
    aborted.produce(topic, 0, 5);
    aborted.abort();
    kafka.produce(topic, 0, 1);
    let open = kafka.begin("f.aborted.open");
    open.produce(topic, 1, 3);
    kafka.commit_standalone(topic, &[(topic, 0, 0), (topic, 1, 0)]);
    let read = |isolation: &str| {
        let told = snapshot(&kafka.bootstrap(), &["-g", topic, "--probe-time", "--isolation", isolation]);
        let row = group(&told, topic);
        [0, 1].map(|number| probe(row, topic, number)["record_offset"].clone())
    };
    assert_eq!(read("read_uncommitted"), [json!(0), json!(0)]);
    // Five records and a marker. The other transaction is still open.
    assert_eq!(read("read_committed"), [json!(6), Value::Null]);
    open.commit();
}

/// A read_committed consumer skips the records of an aborted transaction. If they are the last ones, it never commits
/// them.
#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_consumer_with_nothing_to_read_has_not_stopped() {
    let kafka = shared();
    let topic = "f.nothing";
    kafka.create_topic(topic, 1);
    kafka.produce(topic, 0, 3);
    let spec = GroupSpec::classic(topic, "range").topics(&[topic]).config("isolation.level", "read_committed");
    let members = kafka.start_group(&spec, 1);
    members[0].commit_offsets(&[(topic, 0, 3)]);
    let aborted = kafka.begin(topic);
    aborted.produce(topic, 0, 1463);
    aborted.abort();
    let mut watching = Collector::of_group(&kafka.bootstrap(), topic);
    let view = watching.until("what is at a commit that stands still", |view| {
        let lead = view.groups.first().and_then(|group| group.judgement.lead());
        lead.is_some_and(|finding| finding.reason.rule() == "no_records")
    });
    let seen = &view.groups[0];
    assert_eq!((seen.judgement.verdict, seen.totals.lag), (Verdict::Ok, 1464), "{:?}", seen.judgement);
    assert!(seen.totals.at_most(), "{:?}", seen.totals);
}

#[test]
#[ignore = "long: waits until records are late"]
fn a_first_check_tells_an_aborted_tail_from_a_stuck_consumer() {
    const FETCH: i16 = 1;
    let kafka = shared();
    let [healthy, stuck] = ["f.tail.aborted", "f.tail.committed"];
    let _members = [healthy, stuck].map(|id| {
        kafka.create_topic(id, 1);
        let spec = GroupSpec::classic(id, "range").topics(&[id]).config("isolation.level", "read_committed");
        let members = kafka.start_group(&spec, 1);
        // A consumer with a known rhythm is overdue after a minute.
        let mut watching = Collector::of_group(&kafka.bootstrap(), id);
        for _ in 0..12 {
            let next = kafka.produce(id, 0, 3) + 1;
            members[0].commit_offsets(&[(id, 0, next)]);
            watching.until("the commit", |view| view.groups[0].partitions[0].commit == Some(next));
        }
        let transaction = kafka.begin(id);
        transaction.produce(id, 0, 40);
        if id == healthy {
            transaction.abort();
        } else {
            transaction.commit();
        }
        members
    });
    let check = |id: &str, args: &[&str]| run(lagtop(&["check", "-g", id]).args(args));
    let broker = format!("-b{}", kafka.bootstrap());
    Collector::of_group(&kafka.bootstrap(), stuck)
        .until("late records", |view| view.groups[0].time_lag.at_least() > Some(Duration::from_secs(70)));

    let of_stuck = check(stuck, &[&broker]);
    assert!(of_stuck.code == Some(2) && of_stuck.out.contains("STOPPED"), "{of_stuck:?}");
    let report = snapshot(&kafka.bootstrap(), &["-g", stuck]);
    assert_eq!(group(&report, stuck)["verdict"], "STOPPED", "a snapshot waits for the fetch and the past: {report:#}");
    for log in ["auto", "off"] {
        let of_healthy = check(healthy, &[&broker, "--coordinator-log", log]);
        assert!(of_healthy.code == Some(0) && of_healthy.out.contains("nothing to read"), "{log}: {of_healthy:?}");
        let report = snapshot(&kafka.bootstrap(), &["-g", healthy, "--coordinator-log", log]);
        let row = group(&report, healthy);
        assert_eq!((&row["verdict"], &row["incidents"]), (&json!("OK"), &json!([])), "{log}: {row:#}");
    }
    // A fetch that fails excuses nothing. Without the log, the time of the last commit is unknown, so there is no page yet.
    let proxy = Proxy::tunnel(kafka.bootstrap());
    proxy.swallow(FETCH);
    let report = snapshot(&proxy.address(), &["-g", stuck, "--coordinator-log", "off", &proxy.broker_map()]);
    assert_eq!((&group(&report, stuck)["verdict"], &report["complete"]), (&json!("LAGGING"), &json!(true)));
    assert!(proxy.requests().contains_key(&FETCH));
}

#[test]
fn more_lag_than_is_probed_is_told() {
    let kafka = shared();
    let topic = "f.many";
    kafka.create_topic(topic, 100);
    (0..100).for_each(|number| _ = kafka.produce(topic, number, 1));
    let offsets: Vec<_> = (0..100).map(|number| (topic, number, 0)).collect();
    (10..31).for_each(|id| kafka.alter_offsets(&format!("f.many.{id}"), &offsets));
    let told = snapshot(&kafka.bootstrap(), &["-g", "f.many.*", "--probe-time"]);
    let groups = told["groups"].as_array().expect("groups");
    let rows = groups.iter().flat_map(|group| group["partitions"].as_array().expect("partitions"));
    assert_eq!(rows.filter(|row| row["probe"]["record_offset"] == 0).count(), 2000);
    let problems = told["problems"].as_array().expect("problems");
    assert_eq!(problems.len(), 1, "{problems:#?}");
    let cause = problems[0]["cause"].as_str().expect("a cause");
    assert!(cause.starts_with("skipped 100 partitions with lag"), "{cause}");
    assert_eq!(problems[0]["remedy"], "select fewer groups or topics");
}

#[test]
fn configurations_of_topics_and_brokers() {
    let kafka = shared();
    let policies = [("delete", false), ("compact", true), ("compact,delete", true)];
    let topic = |policy: &str| format!("f.config.{}", policy.replace(',', "-"));
    for (policy, _) in policies {
        let config = json!({"cleanup.policy": policy, "retention.ms": "-1", "retention.bytes": "5000000"});
        let config = json!({"partitions": 1, "config": config});
        kafka.create_topic_with(&topic(policy), config);
        kafka.commit_standalone("f.config", &[(&topic(policy), 0, 0)]);
    }
    let frames = Frames::collect(&kafka.bootstrap(), &["-g", "f.config"]);
    frames.until("the configurations", |told| {
        let read = |policy| told.facts.topics.get(&Name::from(topic(policy)));
        let compacted = |policy| read(policy)?.compacted;
        for (policy, expected) in policies {
            if compacted(policy) != Some(expected) {
                return Err(format!("{policy}: {:?}", compacted(policy)));
            }
            assert_eq!(read(policy).and_then(|topic| topic.deletes), Some(policy.contains("delete")), "{policy}");
            let retention = read(policy).map(|topic| (topic.retention_ms, topic.retention_bytes));
            assert_eq!(retention, Some((Some(-1), Some(5_000_000))), "{policy}");
            assert!(read(policy).is_some_and(|topic| topic.segment_bytes > Some(0)), "{policy}");
        }
        let defaults = told.facts.cluster.as_ref().ok_or("no cluster")?.group_defaults;
        let session = Some(3000);
        assert_eq!(defaults.consumer_session_timeout_ms, session, "{defaults:?}");
        assert_eq!(defaults.share_session_timeout_ms, session, "{defaults:?}");
        assert_eq!(defaults.streams_session_timeout_ms, session, "{defaults:?}");
        Ok(())
    });
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_killed_member_whose_session_timeout_is_the_brokers() {
    let kafka = shared();
    let id = "f.killed";
    kafka.create_topic(id, 2);
    let spec = GroupSpec::consumer(id).topics(&[id]).commit_after_poll();
    let process = kafka.process();
    let _dies = process.join(&spec, 1);
    let _stays = kafka.join(&spec, 0);
    kafka.wait_stable(&spec, 2);
    for partition in 0..2 {
        kafka.produce(id, partition, 10);
    }
    wait_committed(&kafka.bootstrap(), id, 2);
    let mut watching = Collector::of_group(&kafka.bootstrap(), id);
    process.kill();
    for partition in 0..2 {
        kafka.produce(id, partition, 10);
    }
    let newest = |view: &View| Some(Arc::clone(view.groups.first()?.rebalances.list.first()?));
    let view = watching.until("the member to go", |view| newest(view).is_some_and(|last| last.gone.count == 1));
    let why = newest(&view).expect("a rebalance").gone.list[0].why.clone();
    assert_eq!((why.verdict, why.lag_waiting), (DepartureCause::Crashed, Some(true)), "{why:?}");
    assert_eq!((why.session_timeout, why.session_default), (Some(Duration::from_secs(3)), true), "{why:?}");
    let said = why.to_string();
    assert!(said.contains("probably crashed or lost its connection") && said.contains("as configured"), "{said}");
}

#[test]
fn an_open_transaction_holds_the_last_stable_offset() {
    let kafka = shared();
    for isolation in ["read_uncommitted", "read_committed"] {
        let topic = format!("f.stable.{isolation}");
        kafka.create_topic(&topic, 1);
        kafka.produce(&topic, 0, 3);
        kafka.commit_standalone(&topic, &[(&topic, 0, 1)]);
        let transaction = kafka.begin(&topic);
        transaction.produce(&topic, 0, 5);
        let frames = Frames::collect(&kafka.bootstrap(), &["-g", &topic, "--isolation", isolation]);
        let told = |wanted: (i64, i64)| {
            frames.until("offsets", |told| match ends(told, &topic)? {
                ends if ends == wanted => Ok(()),
                other => Err(format!("{other:?}, not {wanted:?}")),
            });
        };
        told((3, 8));
        assert_eq!(kafka.last_stable_offset(&topic, 0), 3);
        let read_committed = frames.told().facts.progress.expect("progress").read_committed;
        assert_eq!(read_committed, isolation == "read_committed");
        transaction.produce(&topic, 0, 2);
        told((3, 10));
        transaction.commit();
        // The transaction's marker has an offset, too.
        told((11, 11));
        if read_committed {
            kafka.produce(&topic, 0, 1);
            told((12, 12));
        }
    }
}

#[test]
fn an_assignment_that_is_none_is_not_an_empty_one() {
    let kafka = shared();
    for (id, assignment, bytes) in [("f.cut", "00000000000100057400000001", 13), ("f.huge", "00007fffffff0003", 8)] {
        kafka.create_topic(id, 1);
        kafka.produce(id, 0, 10);
        kafka.commit_standalone(id, &[(id, 0, 4)]);
        let _member = kafka.join(&GroupSpec::raw(id, id, assignment), 0);
        for log in ["auto", "off"] {
            // The timeout is longer than this test waits. The command must not wait for data that will never arrive.
            let args = ["-g", id, "--coordinator-log", log, "--timeout", "10m"];
            let told = wait_until("the member", DEADLINE, || {
                let told = snapshot(&kafka.bootstrap(), &args);
                let row = group(&told, id);
                let stable = row["state"] == "Stable" && row["members"].as_array().is_some_and(|rows| rows.len() == 1);
                if stable { Ok(told) } else { Err(row.to_string()) }
            });
            let row = group(&told, id);
            let member = &row["members"][0];
            assert_eq!((&member["partitions"], &member["undecodable_bytes"]), (&Value::Null, &json!(bytes)), "{log}");
            assert_eq!((&member["idle"], &member["verdict"]), (&Value::Null, &json!("UNKNOWN")), "{member:#}");
            let said = &member["reasons"][0]["text"];
            assert_eq!(said, &json!(format!("cannot decode its assignment ({bytes} bytes)")), "{log}");
            assert_eq!((&row["plan"], &row["lag"]), (&Value::Null, &json!(6)), "{row:#}");
            let problems: Vec<_> =
                row["problems"].as_array().expect("problems").iter().map(|it| &it["missing"]).collect();
            assert_eq!(problems, ["assignments of some members"]);
            let reasons = row["reasons"].as_array().expect("reasons");
            let rules: Vec<_> = reasons.iter().map(|reason| reason["rule"].as_str().expect("a rule")).collect();
            assert!(rules.contains(&"owners_unknown") && !rules.contains(&"no_owner"), "{rules:?}");
            assert!(!rules.contains(&"idle"), "{rules:?}");
            assert_eq!(told["complete"], true, "{log}: {told:#}");
        }
        let ran = run(lagtop(&["plan", "-b", &kafka.bootstrap(), "-g", id]).args(["--observe", "0s"]));
        assert!(ran.err.contains("owners unknown: member") && ran.code != Some(0), "{ran:?}");
    }
}

/// Sends an OffsetCommit request (version 2) as a standalone consumer. Unlike Apache's clients, it commits any number.
fn commit_raw(kafka: &Cluster, id: &str, topic: &str, offsets: &[i64]) {
    let text = |text: &str| [&(text.len() as i16).to_be_bytes()[..], text.as_bytes()].concat();
    let mut body = [&[0, 8, 0, 2, 0, 0, 0, 7][..], &text("raw"), &text(id)].concat();
    body.extend((-1i32).to_be_bytes());
    body.extend(text(""));
    body.extend((-1i64).to_be_bytes());
    body.extend(1i32.to_be_bytes());
    body.extend(text(topic));
    body.extend((offsets.len() as i32).to_be_bytes());
    for (partition, offset) in (0i32..).zip(offsets) {
        body.extend(partition.to_be_bytes());
        body.extend(offset.to_be_bytes());
        body.extend((-1i16).to_be_bytes());
    }
    let mut broker = TcpStream::connect(kafka.bootstrap()).unwrap();
    broker.write_all(&[&(body.len() as i32).to_be_bytes()[..], &body].concat()).unwrap();
    let mut length = [0; 4];
    broker.read_exact(&mut length).unwrap();
    let mut answer = vec![0; u32::from_be_bytes(length) as usize];
    broker.read_exact(&mut answer).unwrap();
    // The correlation id, the topics, the topic's name, and then the number and error code of each partition.
    let partitions = &answer[4 + 4 + 2 + topic.len() + 4..];
    assert!(partitions.chunks(6).all(|partition| partition[4..] == [0, 0]), "{answer:?}");
}

#[test]
fn a_negative_commit_is_no_commit() {
    let kafka = shared();
    let topic = "f.negative";
    kafka.create_topic(topic, 4);
    (0..4).for_each(|partition| _ = kafka.produce(topic, partition, 100));
    commit_raw(kafka, topic, topic, &[40, -1, -2, -1001]);
    for log in ["auto", "off"] {
        let told = snapshot(&kafka.bootstrap(), &["-g", topic, "--coordinator-log", log]);
        let row = group(&told, topic);
        assert_eq!(row["lag"], 60, "{row:#}");
        let states: Vec<&Value> = row["partitions"].as_array().unwrap().iter().map(|row| &row["state"]).collect();
        // A partition without a valid commit is still listed, because the group has a commit in its topic.
        assert!(states[0] == "known" && states[1..].iter().all(|state| *state == "no commit"), "{row:#}");
        assert_eq!(row["states"]["expired"], 0, "{row:#}");
    }
    let rows = kafka.consumer_groups(&["--describe", "--group", topic, "--offsets"]).rows;
    let lag: i64 = rows.iter().filter_map(|row| row.number("LAG")).sum();
    assert_eq!(lag, 60, "Apache's tool says the same");
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn an_id_without_a_name_is_not_a_deleted_topic() {
    let kafka = shared();
    let id = "f.created";
    kafka.create_topic("f.created.0", 1);
    let spec = GroupSpec::consumer(id).pattern("f\\.created\\..*");
    let (members, replacement) = (kafka.start_group(&spec, 1), std::cell::OnceCell::new());
    let frames = Frames::collect(&kafka.bootstrap(), &["-g", id]);
    let held = |told: &Told| {
        // On a loaded machine a call may time out. That is a problem of the cluster, not of the group.
        let wrong = told.facts.problems.iter().flatten().find(|problem| problem.scope != Scope::Cluster);
        assert_eq!(wrong, None, "{:#?} {:?}", told.facts.problems, told.facts.groups);
        let description = told.by_log(id)?;
        // Java's client sometimes loses its membership when one of its topics is deleted, and never joins again.
        if description.members.is_empty() && kafka.describe(id).members.is_empty() {
            replacement.get_or_init(|| kafka.join(&spec, 1));
        }
        let member = description.members.first().ok_or_else(|| {
            format!(
                "no member in {description:?}; broker: {:?}; client: {:?}",
                kafka.try_describe(id),
                members[0].info()
            )
        })?;
        let names: Vec<String> = member.assignment.iter().flat_map(|held| held.keys()).map(Name::to_string).collect();
        assert!(names.iter().all(|name| name.starts_with("f.created.")), "{names:?}");
        Ok::<usize, String>(names.len())
    };
    let holds = |count: usize| {
        frames.until(&format!("{count} topics"), |told| match held(told)? {
            held if held == count => Ok(()),
            other => Err(other.to_string()),
        });
    };
    holds(1);
    // The group gets a new topic before any client has asked for its name.
    kafka.create_topic("f.created.1", 1);
    holds(2);
    kafka.delete_topic("f.created.1");
    holds(1);
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_topic_that_is_created_again_is_another_one() {
    let kafka = shared();
    let topic = "f.again";
    kafka.create_topic(topic, 2);
    kafka.commit_standalone(topic, &[(topic, 0, 0)]);
    let frames = Frames::collect(&kafka.bootstrap(), &["-g", topic, "--coordinator-log", "off"]);
    let id =
        |told: &Told| told.facts.topics.get(&Name::new(topic)).and_then(|topic| topic.id).ok_or("no id".to_owned());
    let mut before = None;
    frames.until("its id", |told| id(told).map(|id| before = Some(id)));
    kafka.delete_topic(topic);
    kafka.create_topic(topic, 2);
    // Deleting the old topic also deleted the group's commits.
    kafka.commit_standalone(topic, &[(topic, 0, 0)]);
    frames.until("its new id", |told| match id(told)? {
        same if Some(same) == before => Err(format!("still {same}")),
        _ => Ok(()),
    });
    let lines: Vec<_> = frames.view().metadata_feed.iter().map(|line| line.change.what.to_string()).collect();
    assert!(!lines.is_empty() && !lines.iter().any(|line| line.contains("another order")), "{lines:?}");
}
