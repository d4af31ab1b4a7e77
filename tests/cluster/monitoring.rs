//! `exporter`, `check` and `events` beside a real broker and a real Prometheus.
#![allow(clippy::unwrap_used, clippy::expect_used)]

use std::fs::{self, File};
use std::process::{Command, Stdio};
use std::time::{Duration, SystemTime};

use lagtop::internal::model::Wall;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};

use crate::prometheus::{ASSETS, Prometheus};
use crate::support::exporter::{Exporter, get, samples};
use crate::support::{
    Cluster, ClusterSpec, DEADLINE, GroupSpec, Proxy, Running, lagtop, reserved_address, run, shared, wait_until,
};

#[test]
#[ignore = "long: needs Prometheus and Alertmanager"]
fn promtool_accepts_the_metrics_and_the_rules() {
    let metrics = tempfile::NamedTempFile::new().unwrap();
    let text = run(&mut lagtop(&["snapshot", "--demo", "--format", "prometheus", "--per-partition"])).out;
    assert!(text.contains("lagtop_partition_lag_records{"));
    fs::write(&metrics, text).unwrap();
    // Together, the files can outlast the deadline of one command on a busy machine.
    let rule_tests = ["alerts.test.yml", "input.test.yml", "page.test.yml"].map(|file| vec!["test", "rules", file]);
    for args in [vec!["check", "metrics"]].into_iter().chain(rule_tests) {
        let ran = run(Command::new("promtool").args(args).current_dir(ASSETS).stdin(metrics.reopen().unwrap()));
        assert_eq!(ran.code, Some(0), "{ran:?}");
    }
}

#[test]
#[ignore = "long: needs Prometheus and Alertmanager"]
fn alertmanager_pages_the_owner_alone() {
    for (labels, receiver) in [
        (&["alertname=KafkaConsumerGroupCritical", "owner=payments"][..], "payments"),
        (&["alertname=KafkaConsumerGroupCritical"], "on-call"),
        (&["alertname=KafkaConsumerGroupFolded", "owner=payments"], "nobody"),
    ] {
        let mut amtool = Command::new("amtool");
        let ran = run(amtool
            .args(["config", "routes", "test", "--config.file=alertmanager.yml"])
            .args(labels)
            .current_dir(ASSETS));
        assert_eq!(ran.out.trim(), receiver, "{ran:?}");
    }
}

#[test]
#[ignore = "long: needs Prometheus and Alertmanager"]
fn alerts_and_checks_follow_an_incident() {
    let (kafka, folder) = (Cluster::start(&ClusterSpec::one()), tempfile::tempdir().unwrap());
    let bootstrap = kafka.bootstrap();
    let watch = |command: &str| lagtop(&[command, "-b", &bootstrap, "-i", "500ms", "--time-lag", "2s"]);
    let check = |args: &[&str], code: i32, text: &str| {
        let ran = run(watch("check").args(args));
        assert!(ran.code == Some(code) && ran.out.contains(text), "{ran:?}");
    };
    for topic in ["payments", "archive"] {
        kafka.create_topic(topic, 2);
        kafka.produce(topic, 0, 10);
    }
    let billing = GroupSpec::consumer("billing").topics(&["payments"]).commit_after_poll();
    let mut members = kafka.start_group(&billing, 1);
    let awkward = "a \"b\"|\\c\nd";
    kafka.alter_offsets(awkward, &[("archive", 0, 3), ("archive", 1, 0)]);
    let behind = kafka.start_group(&GroupSpec::consumer("behind").topics(&["archive"]), 1);
    behind[0].commit_offsets(&[("archive", 0, 4), ("archive", 1, 0)]);
    let recording = tempfile::NamedTempFile::new().unwrap();
    let exporter =
        Exporter::start(watch("exporter").args(["--compat", "kafka-exporter", "--record"]).arg(recording.path()));
    let prometheus = Prometheus::start(folder.path(), &exporter.address);
    let lines = folder.path().join("events");
    let _events = Running::start(
        watch("events").args(["-g", "billing"]).stdout(File::create(&lines).unwrap()).stderr(Stdio::null()),
    );

    check(&["-g", "billing", "--wait", "1m"], 0, "LAGTOP OK - billing");
    assert_eq!(prometheus.wait_for("lagtop_group_lag_records == 7")["metric"]["group"], awkward);
    prometheus.wait_for(r#"sum(kafka_consumergroup_lag{consumergroup="behind"}) == 6"#);
    let dashboard: Value =
        serde_json::from_reader(File::open(format!("{ASSETS}/grafana-dashboard.json")).unwrap()).unwrap();
    let query = |target: &Value| {
        target["expr"].as_str().unwrap().replace("$instance", &exporter.address).replace("$group", ".*")
    };
    let (of_trouble, others): (Vec<_>, Vec<_>) =
        dashboard["panels"].as_array().unwrap().iter().partition(|panel| panel["title"] == "Groups in trouble");
    for target in others.iter().flat_map(|panel| panel["targets"].as_array().unwrap()) {
        prometheus.wait_for(&query(target));
    }

    // The consumer stops, and comes back.
    let alert = r#"ALERTS{alertname="KafkaConsumerGroupCritical",alertstate="firing",group="billing"}"#;
    members.pop().unwrap().close();
    kafka.produce("payments", 0, 50);
    prometheus.wait_for(alert);
    let cause = r#"lagtop_group_diagnosis_info{group="billing",cause="records have no consumer"}"#;
    prometheus.wait_for(&format!("{} and on (group, cause) {cause}", query(&of_trouble[0]["targets"][0])));
    let (_, alerts) = get(&prometheus.address, "/api/v1/alerts").unwrap();
    assert!(alerts.contains(&format!("lagtop -b '{bootstrap}' --group='billing'")), "{alerts}");
    check(&["-g", "billing"], 2, "billing: STOPPED");
    let wait_for_events = |text: &str, count: usize| {
        wait_until(text, DEADLINE, || {
            let lines = fs::read_to_string(&lines).unwrap();
            if lines.matches(text).count() == count { Ok(()) } else { Err(lines) }
        });
    };
    wait_for_events("billing  verdict  STOPPED", 1);

    // The alert keeps firing while collectors are killed, until Prometheus has seen an outage of some seconds.
    let since = || {
        prometheus.wait_for(r#"ALERTS_FOR_STATE{alertname="KafkaConsumerGroupCritical",group="billing"}"#)["value"][1]
            .clone()
    };
    let (firing_since, mut restarts) = (since(), 0);
    let mut kill_collector = || {
        kill_process(Pid::from_raw(exporter.collector().cast_signed()).unwrap(), Signal::KILL).unwrap();
        restarts += 1;
        exporter.wait_for("lagtop_collector_restarts_total", restarts);
    };
    while prometheus.query("count_over_time((lagtop_up == 0)[1m:1s]) >= 3").is_err() {
        kill_collector();
    }
    prometheus.wait_for(r#"lagtop_group_severity{group="billing",severity="critical"}"#);
    assert_eq!(since(), firing_since);

    // It also keeps firing while the coordinator is killed.
    kafka.kill_broker(1);
    prometheus.wait_for("lagtop_up == 0");
    kafka.start_brokers();
    prometheus.wait_for(r#"lagtop_group_severity{group="billing",severity="critical"} and on () lagtop_up == 1"#);
    assert_eq!(since(), firing_since);
    members.push(kafka.join(&billing, 1));
    prometheus.wait_for(&format!(r#"lagtop_group_lag_records{{group="billing"}} == 0 unless on (group) {alert}"#));
    wait_for_events("billing  rebalance", 2);

    // Counters outlast a collector, and count nothing twice.
    kafka.create_partitions("payments", 3);
    let counters = [
        r#"lagtop_group_rebalances_total{group="billing",cause="joined"}"#,
        r#"lagtop_group_hash_changes_total{group="billing"}"#,
    ];
    exporter.wait_for(counters[1], 1);
    kill_collector();
    let text = exporter.wait_for("lagtop_complete", 1);
    assert!(counters.iter().all(|counter| text.contains(&format!("{counter} 1\n"))), "{text}");
    assert!(exporter.stderr().contains("the cluster is back"), "{}", exporter.stderr());

    kafka.kill_broker(1);
    prometheus.wait_for(r#"ALERTS{alertname="LagtopNoData",alertstate="firing"}"#);
    prometheus.wait_for(r#"lagtop_up == 0 unless on () count({__name__=~".+_lag.*"})"#);
    prometheus.wait_for(r#"min_over_time(lagtop_group_lag_records{group="behind"}[10m]) == 6"#);
    assert_eq!(["/healthz", "/readyz"].map(|path| get(&exporter.address, path).unwrap().0), [200, 503]);
    check(&["--timeout", "1s"], 3, "LAGTOP UNKNOWN");
}

#[test]
#[ignore = "long: needs Prometheus and Alertmanager"]
fn an_exporter_that_is_killed_loses_no_page_and_adds_none() {
    let (kafka, folder) = (shared(), tempfile::tempdir().unwrap());
    let path = folder.path().join("state.json");
    kafka.create_topic("resumed.t", 1);
    let [service, job] = ["resumed.service", "resumed.job"]
        .map(|id| kafka.start_group(&GroupSpec::consumer(id).topics(&["resumed.t"]).commit_after_poll(), 1));
    for members in [&service, &job] {
        members[0].commit_offsets(&[("resumed.t", 0, 0)]);
    }
    // The job has come back twice from an absence of an hour.
    let now = Wall::from(SystemTime::now()).0;
    let learned = json!({ "seen": now, "waits": [["absence", 3600, now - 3_600_000], ["absence", 3600, now]] });
    let state = json!({ "lagtop_state": 1, "cluster_id": kafka.id(), "groups": { "resumed.job": learned } });
    fs::write(&path, state.to_string()).unwrap();
    // In a file, the limit is the general one. Without history, a new process could not tell these two groups apart.
    let config = folder.path().join("config.toml");
    let keys = "groups = ['resumed.*']\nhistory = 'off'\ncoordinator-log = 'off'\nthresholds.time-lag = '2s'";
    fs::write(&config, format!("state = '{}'\n{keys}", path.display())).unwrap();
    let watch =
        |command| lagtop(&[command, "-b", &kafka.bootstrap(), "-i", "500ms", "--config", config.to_str().unwrap()]);
    let address = reserved_address().to_string();
    let mut exporter = Exporter::start_at(&mut watch("exporter"), &address);
    let prometheus = Prometheus::start(folder.path(), &address);
    service.into_iter().chain(job).for_each(crate::support::Member::close);
    kafka.produce("resumed.t", 0, 50);
    prometheus
        .wait_for(r#"ALERTS{alertname="KafkaConsumerGroupCritical",alertstate="firing",group="resumed.service"}"#);
    let since =
        || prometheus.wait_for(r#"ALERTS_FOR_STATE{alertname="KafkaConsumerGroupCritical"}"#)["value"][1].clone();
    let firing_since = since();

    // The first signal lets it save at once. The second finds what it saved at its start.
    for signal in [Signal::TERM, Signal::KILL] {
        kill_process(Pid::from_child(&exporter.process), signal).unwrap();
        exporter.process.wait().unwrap();
        prometheus.wait_for("up == 0");
        exporter = Exporter::start_at(&mut watch("exporter"), &address);
        prometheus.wait_for(r#"lagtop_group_severity{group="resumed.service",severity="critical"}"#);
        prometheus.wait_for(r#"lagtop_group_severity{group="resumed.job",severity="note"}"#);
        prometheus.wait_for(r#"lagtop_group_time_lag_limit_seconds{group="resumed.job"} == 5400"#);
        assert_eq!(since(), firing_since);
    }
    assert!(prometheus.query(r#"last_over_time(ALERTS{alertname=~".*Critical",group="resumed.job"}[1h])"#).is_err());
    let beside = run(&mut watch("check"));
    assert!(beside.code == Some(2) && beside.out.contains("1 of 2 groups critical"), "{beside:?}");
    assert!(beside.err.contains("only reads it"), "{beside:?}");
}

#[test]
#[ignore = "long: waits through an outage"]
fn a_scrape_causes_no_request_a_slow_broker_is_read_and_an_outage_ends() {
    const LIST_OFFSETS: i16 = 2;
    const OFFSET_FETCH: i16 = 9;
    let kafka = shared();
    let proxy = Proxy::tunnel(kafka.bootstrap());
    kafka.create_topic("scraped.t", 1);
    kafka.produce("scraped.t", 0, 10);
    kafka.alter_offsets("scraped.g", &[("scraped.t", 0, 1)]);
    let start = |interval| {
        let mut command = lagtop(&["exporter", "-b", &kafka.bootstrap(), &proxy.broker_map(), "-g", "scraped.g"]);
        let exporter = Exporter::start(command.args(["-i", interval, "--coordinator-log", "off"]));
        exporter.wait_for(r#"lagtop_group_lag_records{group="scraped.g"}"#, 9);
        exporter
    };
    let exporter = start("1m");
    let (before, first) = (proxy.requests()[&OFFSET_FETCH], exporter.scrape());
    // The age of the data differs once the cached body has expired.
    wait_until("a new body", DEADLINE, || if exporter.scrape() == first { Err("the same") } else { Ok(()) });
    assert_eq!(proxy.requests()[&OFFSET_FETCH], before);

    let exporter = start("500ms");
    let connections = proxy.connections();
    proxy.slow_down(LIST_OFFSETS, Duration::from_secs(2));
    kafka.produce("scraped.t", 0, 1);
    wait_until("the new lag, the problem, and connections beside the slow one", DEADLINE, || {
        let text = exporter.scrape();
        let samples = samples(&text);
        let lag = *samples.get(r#"lagtop_group_lag_records{group="scraped.g"}"#).expect(&text);
        (lag > 9.0 && samples["lagtop_problems"] > 0.0 && proxy.connections() >= connections + 2)
            .then_some(())
            .ok_or(text)
    });
    proxy.slow_down(LIST_OFFSETS, Duration::ZERO);
    // The throttle time follows the tags of the header.
    proxy.rewrite(OFFSET_FETCH, |_, body| body[1..5].copy_from_slice(&200_i32.to_be_bytes()));
    let text = run(&mut lagtop(&["doctor", "-b", &kafka.bootstrap(), &proxy.broker_map(), "-g", "scraped.g"])).out;
    assert!(text.contains("slow    answers    throttled by broker 1"), "{text}");
    proxy.cut();
    assert!(!exporter.wait_for("lagtop_up", 0).contains("lag_records{"));
    proxy.mend();
    exporter.wait_for(r#"lagtop_group_lag_records{group="scraped.g"}"#, 10);
    let stderr = exporter.stderr();
    assert!(stderr.contains("cannot read the cluster") && stderr.contains("the cluster is back"), "{stderr}");
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn compat_covers_topics_that_no_group_reads_until_they_are_deleted() {
    let kafka = shared();
    for topic in ["compat.read", "compat.dlt"] {
        kafka.create_topic(topic, 2);
        kafka.produce(topic, 1, 7);
    }
    let members = kafka.start_group(&GroupSpec::consumer("compat").topics(&["compat.read"]), 1);
    members[0].commit_offsets(&[("compat.read", 0, 0), ("compat.read", 1, 4)]);
    let flags = ["-b", &kafka.bootstrap(), "--compat=kafka-exporter", "--per-member", "-tcompat.*"];
    let exporter = Exporter::start(lagtop(&["exporter"]).args(flags));
    for (name, value) in [
        ("current_offset", 7),
        ("oldest_offset", 0),
        ("leader", 1),
        ("leader_is_preferred", 1),
        ("replicas", 1),
        ("in_sync_replica", 1),
        ("under_replicated_partition", 0),
    ] {
        exporter.wait_for(&format!(r#"kafka_topic_partition_{name}{{topic="compat.dlt",partition="1"}}"#), value);
    }
    exporter.wait_for(&format!(r#"kafka_broker_info{{address="{}",id="1"}}"#, kafka.bootstrap()), 1);
    exporter.wait_for(r#"kafka_consumergroup_current_offset_sum{consumergroup="compat",topic="compat.read"}"#, 4);
    let text = exporter.wait_for(
        r#"lagtop_member_lag_records{group="compat",topic="compat.read",client_id="compat-0",host="127.0.0.1"}"#,
        3,
    );
    assert!(!text.contains("topic=\"__consumer_offsets\""), "-t narrows: {text}");
    let text = run(lagtop(&["snapshot", "--format=prometheus", "-gcompat"]).args(flags)).out;
    assert!(text.contains("replicas{topic=\"compat.read\"") && !text.contains("compat.dlt"), "-g narrows: {text}");
    kafka.delete_topic("compat.dlt");
    wait_until("the topic's series to end", DEADLINE, || {
        let text = exporter.scrape();
        if text.contains("compat.dlt") { Err(text) } else { Ok(()) }
    });
}
