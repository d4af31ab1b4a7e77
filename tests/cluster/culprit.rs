//! From a cause to its culprit on a real broker: the names of members, actions, samples of keys, and the deadline.
#![allow(clippy::unwrap_used, clippy::print_stdout)]

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use rdkafka::ClientConfig;
use rdkafka::message::{Header, OwnedHeaders};
use rdkafka::producer::{BaseProducer, BaseRecord, Producer};
use serde_json::{Value, json};

use crate::support::exporter::{Exporter, samples};
use crate::support::fake_members::FakeMembers;
use crate::support::processes::first_child;
use crate::support::terminal::Terminal;
use crate::support::{Cluster, ClusterSpec, DEADLINE, LAGTOP, group, lagtop, run, shared, snapshot, wait_until};

const F2: &str = "\x1bOQ";
const POLL: Duration = Duration::from_secs(1);
const HOT_KEY: &str = "customer-4711";

/// Two members, on 127.0.0.2 and 127.0.0.3. One does not read its partition, which is number 1.
fn group_with_hanging_member(kafka: &Cluster, id: &str) -> FakeMembers {
    kafka.create_topic(id, 2);
    kafka.produce(id, 1, 50);
    let mut members = FakeMembers::connect_from(&kafka.bootstrap(), &["127.0.0.2", "127.0.0.3"]);
    let mut formed = members.form(id, id, 2);
    assert!(members.commit_each(&mut formed, |partition| 7 * i64::from(partition)));
    members
}

fn write(folder: &Path, name: &str, text: &str) -> String {
    fs::write(folder.join(name), text).unwrap();
    folder.join(name).display().to_string()
}

fn host_names(report: &Value, id: &str) -> Vec<String> {
    let members = group(report, id)["members"].as_array().unwrap().iter();
    let mut names: Vec<String> = members.map(|member| format!("{} {}", member["host"], member["host_name"])).collect();
    names.sort();
    names
}

#[test]
fn a_recording_keeps_the_names_of_members_and_anonymize_replaces_them() {
    let (kafka, id, folder) = (shared(), "culprit-names", tempfile::tempdir().unwrap());
    let _members = group_with_hanging_member(kafka, id);
    let hosts = write(folder.path(), "hosts", "127.0.0.2 pay-quick\n127.0.0.3 pay-hung\n");
    let expected = [r#""/127.0.0.2" "pay-quick""#, r#""/127.0.0.3" "pay-hung""#];
    for source in [hosts.clone(), format!("command:cat {hosts}")] {
        assert_eq!(host_names(&snapshot(&kafka.bootstrap(), &["-g", id, "--member-names", &source]), id), expected);
    }

    let recording = folder.path().join("names.lagtop").display().to_string();
    let flags = ["-b", &kafka.bootstrap(), "-g", id, "-i", "500ms", "--member-names", &hosts];
    assert_eq!(run(lagtop(&["record", "-o", &recording, "--for", "3s"]).args(flags)).code, Some(0));
    fs::remove_file(&hosts).unwrap();
    assert_eq!(host_names(&run(&mut lagtop(&["snapshot", &recording, "--format", "json"])).json(), id), expected);
    let hidden = run(&mut lagtop(&["snapshot", &recording, "--format", "json", "--anonymize"])).out;
    assert!(hidden.contains(r#""host_name": "host-"#) && !hidden.contains("pay-"), "{hidden}");

    let empty = write(folder.path(), "empty", "");
    let ran = run(&mut lagtop(&["snapshot", "-b", &kafka.bootstrap(), "-g", id, "--member-names", &empty]));
    assert!(ran.code == Some(0) && ran.err.contains("the file has no names"), "{ran:?}");
    let failing = ["snapshot", "-b", &kafka.bootstrap(), "-g", id, "--member-names", "command:false"];
    let ran = run(&mut lagtop(&failing));
    assert_eq!((ran.code, ran.err.matches("member-names: the command ended").count()), (Some(0), 1), "{ran:?}");
}

#[test]
fn one_key_runs_an_action_on_the_late_member() {
    let (kafka, id, folder) = (shared(), "culprit-action", tempfile::tempdir().unwrap());
    let _members = group_with_hanging_member(kafka, id);
    let report = snapshot(&kafka.bootstrap(), &["-g", id]);
    let mut members = group(&report, id)["members"].as_array().unwrap().iter();
    let late = members.find(|member| member["lag"] == 43).unwrap()["host"].as_str().unwrap().trim_start_matches('/');
    let other = if late == "127.0.0.2" { "127.0.0.3" } else { "127.0.0.2" };
    let pods =
        format!("test other 1/1 Running 0 2d {other} node\nshop pay-7d4b9 1/1 Running 3 (5m ago) 2d {late} node\n");
    let hosts = write(folder.path(), "pods", &pods);
    let script = write(
        folder.path(),
        "show",
        r#"printf '[%s]' "$@" "$PASSWORD"; echo ready; read -r typed; echo "got $typed"; read -r status; exit "$status""#,
    );
    let command = json!(["sh", script, "{namespace}/{member}", "{host}", "{topic}-{partition}@{offset}"]);
    let config = write(folder.path(), "config", &format!("[[action]]\nkey = 'F2'\nname = 'logs'\ncommand = {command}"));
    let recording = folder.path().join("action.lagtop");
    let flags = ["-b", &kafka.bootstrap(), "-g", id, "-i", "500ms", "--time-lag", "1s", "--member-names", &hosts];
    let more = ["--config", &config, "--record", recording.to_str().unwrap(), "-X", "sasl.password=env:PASSWORD"];
    let environment = [("PASSWORD", "hunter2"), ("PATH", "/usr/bin:/bin")];
    let mut terminal = Terminal::start(&[&flags[..], &more].concat(), (80, 24), &environment);
    terminal.shows("F2 logs");
    let collector = first_child(terminal.pid());

    terminal.press(F2);
    terminal.shows(&format!("[shop/pay-7d4b9][{late}][{id}-1@7][]ready"));
    terminal.press("q\r");
    terminal.shows("got q");
    let size = || fs::metadata(&recording).unwrap().len();
    let before = size();
    wait_until("the recording to grow", DEADLINE, || if size() > before { Ok(()) } else { Err(before) });
    terminal.press("3\r");
    assert!(terminal.shows("logs failed with exit status 3. Press a key").contains("got q"));
    terminal.press("q");
    terminal.shows("F2 logs");

    terminal.press(F2);
    terminal.wait("the second run", |text| text.matches("ready").count() == 2);
    terminal.is_lent();
    terminal.press("\x1a\x03");
    terminal.shows("F2 logs");
    assert_eq!(first_child(terminal.pid()), collector, "Ctrl-C has ended only the command");

    terminal.press(&format!("p{F2}"));
    terminal.shows("Not live. y runs: sh");
    terminal.press("nq");
    assert_eq!(terminal.ended(), 0);
    assert_eq!(terminal.written().matches("ready").count(), 2);
    terminal.restored();
}

#[test]
fn no_command_gets_a_secret_of_any_profile_or_a_descriptor() {
    let (kafka, id, folder) = (shared(), "culprit-secrets", tempfile::tempdir().unwrap());
    let _members = group_with_hanging_member(kafka, id);
    let path = |name: &str| folder.path().join(name).display().to_string();
    write(folder.path(), "pw", "hidden-in-file");
    write(folder.path(), "client.properties", "sasl.jaas.config=${env:JAAS}");
    let config = "[profile.test.properties]\nsasl.password = '@/dev/fd/3'\nssl.key.password = '@${HOME}/pw'\n\
                  [profile.prod.properties]\nsasl.password = '${PROD}'\n\
                  [profile.java]\ncommand-config = 'client.properties'";
    let config = write(folder.path(), "config", config);
    let spy = write(folder.path(), "spy", r#"{ env; cat <&3; } > "$1.part"; mv "$1.part" "$1"; shift; exec "$@""#);
    let lookup = format!("command:sh {spy} {} echo 127.0.0.2 pod", path("lookup"));
    let collector = format!("sh {spy} {} {LAGTOP}", path("collector"));
    let mut command = std::process::Command::new("sh");
    command.args(["-c", r#"exec "$@" 3< "$HOME/pw""#, "sh", LAGTOP, "snapshot", "--config", &config, "-P", "test"]);
    command.args(["-b", &kafka.bootstrap(), "-g", id, "--member-names", &lookup, "--collector", &collector]);
    command.envs([("HOME", &*path("")), ("PROD", "hidden-1"), ("JAAS", "hidden-2"), ("OTHER", "kept")]);
    assert_eq!(run(&mut command).code, Some(0));
    for child in ["lookup", "collector"] {
        let seen = wait_until("the command's report", DEADLINE, || fs::read_to_string(path(child)));
        let has = |start: &str| seen.lines().any(|line| line.starts_with(start));
        assert!(has("HOME=") && has("OTHER=kept") && !seen.contains("hidden-"), "{child}");
    }
}

#[test]
fn the_members_behind_a_gateway_do_not_get_its_name() {
    let (kafka, folder) = (shared(), tempfile::tempdir().unwrap());
    let id = |number: usize| format!("culprit-gateway-{number}");
    kafka.create_topic("culprit-gateway", 1);
    kafka.produce("culprit-gateway", 0, 50);
    let mut members = FakeMembers::connect_from(&kafka.bootstrap(), &["127.0.0.9"]);
    for number in 0..11 {
        let mut formed = members.form(&id(number), "culprit-gateway", 1);
        assert!(members.commit(&mut formed, 7));
    }
    let hosts = write(folder.path(), "hosts", "127.0.0.9 edge-proxy\n");
    let flags = ["-g", "culprit-gateway-*", "--member-names", &hosts];
    let report = snapshot(&kafka.bootstrap(), &flags);
    let first = group(&report, &id(0));
    assert_eq!((&first["members"][0]["via"], &first["members"][0]["host_name"]), (&json!("edge-proxy"), &Value::Null));
}

/// Writes 1,000 compressed records in ten transactions, of which 600 have the hot key. The first is large.
fn produce_keys(bootstrap: &str, topic: &str) {
    let mut config = ClientConfig::new();
    config.set("bootstrap.servers", bootstrap).set("compression.type", "zstd").set("transactional.id", topic);
    let producer: BaseProducer = config.create().unwrap();
    producer.init_transactions(DEADLINE).unwrap();
    let (huge, value) = (vec![b'h'; 20_000], "secret-value".repeat(10));
    for number in 0..1000 {
        if number % 100 == 0 {
            producer.begin_transaction().unwrap();
        }
        let value = value.repeat(if number == 0 { 1000 } else { 1 });
        let headers = OwnedHeaders::new().insert(Header { key: "trace\x1b[2J", value: Some("secret-header") });
        let record = BaseRecord::<[u8], str>::to(topic).partition(0).payload(&value).headers(headers);
        let record = match number % 10 {
            0..6 => record.key(HOT_KEY.as_bytes()),
            6 | 7 => record.key(&[0, 0, 255, 1][..]),
            8 => record.key(&huge[..]),
            _ => record,
        };
        producer.send(record).map_err(|(error, _)| error).unwrap();
        if number % 100 == 99 {
            producer.commit_transaction(DEADLINE).unwrap();
        }
    }
}

#[test]
fn a_sample_has_the_hot_key_and_the_record_at_the_commit_and_no_file_gets_a_key() {
    let (kafka, id, folder) = (shared(), "culprit-keys", tempfile::tempdir().unwrap());
    kafka.create_topic(id, 1);
    produce_keys(&kafka.bootstrap(), id);
    kafka.commit_standalone(id, &[(id, 0, 0)]);
    let report = snapshot(&kafka.bootstrap(), &["-g", id, "--probe-keys", "--collector", LAGTOP]);
    let sample = &report["samples"][0];
    let keys = sample["keys"].as_array().unwrap();
    let share = |key: &Value| 10 * key["records"].as_u64().unwrap() + 500;
    assert_eq!(keys.iter().map(|key| share(key) / 1000).collect::<Vec<_>>(), [6, 2, 1, 1], "{sample}");
    assert_eq!((&keys[0]["key"]["text"], &keys[1]["key"]["hex"]), (&json!(HOT_KEY), &json!("0000ff01")));
    assert!(keys.iter().any(|key| key["key"].is_null()) && keys.iter().any(|key| key["key"]["bytes"] == 20_000));
    assert!(sample["at_commit"]["bytes"].as_u64() > Some(120_000) && sample["median_bytes"].as_u64() < Some(200));
    assert_eq!(sample["at_commit"]["header_names"], json!(["trace\x1b[2J"]));
    let table = run(&mut lagtop(&["snapshot", "-b", &kafka.bootstrap(), "-g", id, "--probe-keys"])).out;
    assert!(table.contains(HOT_KEY) && !table.contains('\x1b'), "{table}");
    assert!(!format!("{report}{table}").contains("secret-"));
    let refused = run(&mut lagtop(&["snapshot", "-b", &kafka.bootstrap(), "--probe-keys", "--anonymize"]));
    assert!(refused.code == Some(2) && refused.err.contains("cannot hide keys"), "{refused:?}");

    let [recording, state, log] = ["keys.lagtop", "state.json", "keys.log"].map(|it| folder.path().join(it));
    let [recording, state, log] = [&recording, &state, &log].map(|path| path.to_str().unwrap());
    let flags = ["-b", &kafka.bootstrap(), "-g", id, "--record", recording, "--state", state, "--log-file", log];
    let mut terminal = Terminal::start(&flags, (80, 24), &[("LAGTOP_LOG", "trace")]);
    terminal.wait("the lag", |text| text.lines().any(|line| line.contains(id) && line.contains("1.01k")));
    terminal.press("K");
    terminal.shows(HOT_KEY);
    terminal.press("w");
    terminal.shows("this page is not saved");
    terminal.press("\x03");
    assert_eq!(terminal.ended(), 0);
    let mut frames = Vec::with_capacity(1 << 24);
    zstd_safe::decompress(&mut frames, &fs::read(recording).unwrap()).unwrap();
    // Each file has the words of a run that has worked.
    for (bytes, words) in [(frames, id), (fs::read(state).unwrap(), id), (fs::read(log).unwrap(), "collector")] {
        let text = String::from_utf8_lossy(&bytes);
        assert!(text.contains(words) && !text.contains(HOT_KEY), "{text}");
    }
}

#[test]
fn a_sample_of_large_records_is_from_the_end_of_the_log() {
    let (kafka, id) = (shared(), "culprit-large");
    kafka.create_topic(id, 1);
    let mut config = ClientConfig::new();
    let producer: BaseProducer = config.set("bootstrap.servers", kafka.bootstrap()).create().unwrap();
    let value = vec![0; 50_000];
    for number in 0..400 {
        let record = BaseRecord::to(id).key(if number < 200 { "old" } else { HOT_KEY }).payload(&value);
        producer.send(record).map_err(|(error, _)| error).unwrap();
    }
    producer.flush(DEADLINE).unwrap();
    kafka.commit_standalone(id, &[(id, 0, 0)]);
    let sample = &snapshot(&kafka.bootstrap(), &["-g", id, "--probe-keys"])["samples"][0];
    assert_eq!((&sample["distinct_keys"], &sample["keys"][0]["key"]["text"]), (&json!(1), &json!(HOT_KEY)), "{sample}");
    assert_eq!((&sample["first_offset"], &sample["last_offset"]), (&json!(233), &json!(399)));
}

fn login(user: &str) -> Vec<String> {
    let name = format!("sasl.username={user}");
    let properties = ["security.protocol=sasl_plaintext", "sasl.mechanism=PLAIN", "sasl.password=right", &name];
    properties.iter().flat_map(|property| ["-X".to_owned(), (*property).to_owned()]).collect()
}

#[test]
#[ignore = "long: waits for retention"]
fn the_deadline_is_never_later_than_the_first_loss_and_a_sample_names_its_acl() {
    let spec = ClusterSpec::one().property("log.retention.check.interval.ms", "1000");
    let spec = spec.property("log.initial.task.delay.ms", "0").sasl(&[("configs", "right"), ("describe", "right")]);
    let (kafka, id) = (Cluster::start(&spec.acls()), "deadline");
    for (resource, operation) in [("GROUP", "DESCRIBE"), ("TOPIC", "DESCRIBE")] {
        kafka.allow("User:configs", resource, "*", operation);
        kafka.allow("User:describe", resource, "*", operation);
    }
    kafka.allow("User:configs", "TOPIC", "*", "DESCRIBE_CONFIGS");
    let config = json!({ "retention.ms": "45000", "segment.ms": "5000" });
    kafka.create_topic_with(id, json!({ "partitions": 1, "replication": 1, "config": config }));
    kafka.commit_standalone(id, &[(id, 0, 0)]);
    let flags = ["-b", &kafka.bootstrap_of("SASL"), "-g", id, "-i", "1s", "--time-lag", "5s"];
    let exporters =
        ["configs", "describe"].map(|user| Exporter::start(lagtop(&["exporter"]).args(flags).args(login(user))));
    let deadline = |exporter: &Exporter| {
        let asked_at = Instant::now();
        let values = samples(&exporter.scrape());
        let (_, seconds) = values.iter().find(|(name, _)| name.starts_with("lagtop_group_time_to_loss_seconds"))?;
        // +Inf would be later than any loss.
        Some(asked_at + Duration::from_secs_f64(seconds.min(86_400.0)))
    };
    // The group keeps up until retention has deleted its first segments, and then stops.
    let (mut commit, mut deadlines) = (0, [Vec::new(), Vec::new()]);
    wait_until("the first loss", 5 * DEADLINE, || {
        let (last, (start, _)) = (kafka.produce(id, 0, 10), kafka.ends(id, 0));
        if start == 0 {
            commit = last + 1;
            kafka.commit_standalone(id, &[(id, 0, commit)]);
        }
        if start > commit {
            return Ok(());
        }
        deadlines.iter_mut().zip(&exporters).for_each(|(all, it)| all.extend(deadline(it).filter(|_| start > 0)));
        Err(format!("the log starts at {start}, and the commit is {commit}"))
    });
    let lost_at = Instant::now();
    // Without the topic's settings, lagtop may have seen too few deletions for a bound. The metric is then left out.
    assert!(!deadlines[0].is_empty());
    for (user, deadlines) in ["configs", "describe"].iter().zip(deadlines) {
        for deadline in deadlines {
            assert!(deadline <= lost_at + POLL, "{user}: {:?} late", deadline - lost_at);
        }
    }

    let probe = ["snapshot", "-b", &kafka.bootstrap_of("SASL"), "--probe-keys"];
    let table = run(lagtop(&probe).args(login("describe"))).out;
    assert!(table.contains("needs READ on topic deadline"), "{table}");
}
