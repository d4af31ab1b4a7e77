//! The live source over time: collectors that die, brokers that stop and return, and missing rights.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic)]

use std::{collections::BTreeMap, path::PathBuf};

use lagtop::internal::diagnosis::{Feed, GroupView, Monitor, PartitionLag, Preferences, Verdict, View};
use lagtop::internal::frame::{Frame, Settings};
use lagtop::internal::model::{At, Name};
use lagtop::internal::source::{Input, Source, live};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;

use crate::support::{
    Cluster, ClusterSpec, DEADLINE, Frames, GroupSpec, group, lagtop, partition, run, shared, snapshot, wait_until,
};

/// A live source, and the view that its frames make.
struct Watch {
    runtime: tokio::runtime::Runtime,
    source: Source,
    monitor: Monitor,
    last: At,
    /// The causes of all interruptions so far.
    interrupted: Vec<String>,
    /// A file in which every collector writes its process id on a line.
    pids: PathBuf,
}

impl Watch {
    fn start(kafka: &Cluster, groups: &str) -> Self {
        let pids = kafka.dir().join(format!("pids of {}", groups.replace('*', "all")));
        let properties = BTreeMap::from([("bootstrap.servers".to_owned(), kafka.bootstrap())]);
        let command = ["sh", "-c", "echo $$ >> \"$0\"; exec \"$@\"", &pids.display().to_string()];
        let command = command.into_iter().chain([env!("CARGO_BIN_EXE_lagtop"), "collect", "--orders"]);
        let launch = live::Launch {
            command: command.map(str::to_owned).collect(),
            settings: Settings { properties, groups: vec![groups.into()], interval_ms: 500, ..Settings::default() },
        };
        let runtime = tokio::runtime::Runtime::new().expect("a runtime");
        let source = runtime.block_on(async { live::start(launch) });
        let monitor = Monitor::new(Preferences::default()).with_packed_groups();
        Self { runtime, source, monitor, last: At(0), interrupted: Vec::new(), pids }
    }

    /// Folds frames until the view is as wanted.
    #[track_caller]
    fn until<T>(&mut self, what: &str, mut wanted: impl FnMut(&View) -> Option<T>) -> T {
        let deadline = std::time::Instant::now() + crate::support::scaled(DEADLINE);
        loop {
            let view = self.monitor.view().unpacked();
            if let Some(found) = wanted(&view) {
                return found;
            }
            let left = deadline.saturating_duration_since(std::time::Instant::now());
            let source = &mut self.source;
            let input = self.runtime.block_on(async { tokio::time::timeout(left, source.inputs.recv()).await });
            let Ok(Some(input)) = input else { panic!("waited for {what}; last seen: {view:#?}") };
            match input {
                Input::Frame(frame) => {
                    match &frame {
                        Frame::Full(snapshot) | Frame::Partial(snapshot) => self.ascend(snapshot.at),
                        Frame::Interrupted(cause) => {
                            self.ascend(cause.at);
                            self.interrupted.push(cause.body.to_string());
                        }
                        _ => {}
                    }
                    self.monitor.fold(frame);
                }
                Input::Ended { failure } => panic!("the source has ended: {failure:?}"),
                Input::Sample(_) => panic!("nobody has ordered a sample"),
            }
        }
    }

    fn ascend(&mut self, at: At) {
        assert!(at >= self.last, "{at:?} after {:?}", self.last);
        self.last = at;
    }

    fn pids(&self) -> Vec<i32> {
        let lines = std::fs::read_to_string(&self.pids).unwrap_or_default();
        lines.lines().filter_map(|line| line.parse().ok()).collect()
    }
}

fn lag(view: &View, id: &str) -> Option<u128> {
    let group = view.group(&Name::new(id))?;
    group.totals.has_known().then_some(group.totals.lag)
}

#[test]
fn a_collector_that_dies_is_replaced_and_nothing_is_forgotten() {
    let kafka = shared();
    kafka.create_topic("l.death", 1);
    kafka.produce("l.death", 0, 10);
    kafka.commit_standalone("l.death", &[("l.death", 0, 4)]);
    let mut watch = Watch::start(kafka, "l.death");
    watch.until("the first lag", |view| (lag(view, "l.death") == Some(6)).then_some(()));
    let mut expected = 6;
    for (round, signal) in [Signal::KILL, Signal::ABORT].into_iter().enumerate() {
        let pid = *watch.pids().last().expect("a collector");
        kill_process(Pid::from_raw(pid).expect("a pid"), signal).expect("a signal to the collector");
        let view =
            watch.until("the interruption", |view| matches!(view.feed, Feed::Stale { .. }).then(|| view.clone()));
        assert_eq!(lag(&view, "l.death"), Some(expected), "what was known is kept");
        let said = watch.interrupted.last().expect("a cause");
        assert!(said.contains(&format!("signal {}", signal.as_raw())), "{said}");
        kafka.produce("l.death", 0, 5);
        expected += 5;
        let view = watch.until("new frames", |view| (lag(view, "l.death") == Some(expected)).then(|| view.clone()));
        assert_eq!(view.feed, Feed::Live);
        assert_eq!(watch.pids().len(), round + 2, "one new collector");
    }
    let last = *watch.pids().last().expect("a collector");
    drop(watch);
    wait_until("the last collector to end with its source", DEADLINE, || {
        if crate::support::processes::is_running(&last.to_string()) { Err("it runs") } else { Ok(()) }
    });
}

fn states(group: &GroupView) -> Vec<(i32, &'static str)> {
    group.partitions.iter().map(|partition| (partition.partition, partition.lag.name())).collect()
}

#[test]
#[ignore = "long: waits through an outage"]
fn a_dead_broker_takes_only_its_own_partitions_along() {
    let kafka = Cluster::start(&ClusterSpec::three());
    kafka.create_topic_with("t", json!({"replicas": [[1], [2], [3]]}));
    (0..3).for_each(|partition| _ = kafka.produce("t", partition, 10));
    for id in ["g-1", "g-2", "g-3", "g-4"] {
        kafka.commit_standalone(id, &[("t", 0, 0), ("t", 1, 0), ("t", 2, 0)]);
    }
    let mut watch = Watch::start(&kafka, "g-*");
    watch.until("all lags", |view| {
        let all = ["g-1", "g-2", "g-3", "g-4"].iter().all(|id| lag(view, id) == Some(30));
        all.then_some(())
    });
    kafka.kill_broker(3);
    kafka.produce("t", 0, 5);
    watch.until("only the dead broker's partition to be unknown", |view| {
        // A log end offset that could not be read must be missing, never older than a commit.
        let ends = || view.groups.iter().flat_map(|group| &group.partitions).filter_map(|partition| partition.end);
        assert!(ends().all(|end| end >= 10), "{:?}", ends().collect::<Vec<_>>());
        let all = view
            .groups
            .iter()
            .all(|group| states(group) == [(0, "known"), (1, "known"), (2, "no leader")] && group.totals.lag == 25);
        (all && view.groups.len() == 4).then_some(())
    });
    // Data from the other brokers must stay current.
    for more in [1, 2] {
        kafka.produce("t", 1, 10);
        watch.until("news from the living", |view| {
            view.groups.iter().all(|group| group.totals.lag == 25 + 10 * more).then_some(())
        });
    }
    kafka.start_broker(3, &[]);
    kafka.wait_topic("t");
    kafka.produce("t", 2, 1);
    watch.until("the broker's partition to be known again", |view| {
        let back = view.groups.iter().all(|group| {
            group.partitions.iter().all(|p| matches!(p.lag, PartitionLag::Known(_))) && group.totals.lag == 56
        });
        (back && view.feed == Feed::Live).then_some(())
    });
    watch.until("no problem to be left", |view| view.problems.is_empty().then_some(()));
}

#[test]
#[ignore = "long: waits through an outage"]
fn a_coordinator_that_is_gone_leaves_the_list_incomplete() {
    let kafka = Cluster::start(&ClusterSpec::three().property("offsets.topic.replication.factor", "1"));
    kafka.create_topic_with("t", json!({"replicas": [[1]]}));
    kafka.produce("t", 0, 10);
    let id = |partition: i32| {
        let mut ids = (0..).map(|number| format!("gone.{number}"));
        ids.find(|id| kafka.partition_of(id) == partition).expect("an id")
    };
    // Four partitions on three brokers, one replica each.
    let topics = kafka.call("topics", json!({"topics": ["__consumer_offsets"]}));
    let led = |wanted: &dyn Fn(i64) -> bool| {
        let rows = topics[0]["partitions"].as_array().expect("partitions");
        let of = |row: &serde_json::Value| row["leader"].as_i64().filter(|leader| wanted(*leader));
        let mut found = (0..).zip(rows).filter_map(|(number, row)| Some((number, of(row)?)));
        found.next().expect("a partition")
    };
    let (gone, dead) = led(&|leader| leader != 1);
    let (lost, kept) = (id(gone), id(led(&|leader| leader != dead).0));
    let dead = usize::try_from(dead).expect("a broker");
    kafka.commit_standalone(&lost, &[("t", 0, 1)]);
    kafka.commit_standalone(&kept, &[("t", 0, 2)]);
    kafka.kill_broker(dead);
    // The broker may have led two of these partitions: "__consumer_offsets-1, -3 have no leader".
    let said = |text: &str| text.contains(&format!("__consumer_offsets-{gone}")) && text.contains(" no leader");
    let by_polls = |args: &[&str]| {
        let mut command =
            lagtop(&["snapshot", "-b", &kafka.bootstrap(), "--coordinator-log", "off", "--timeout", "6s"]);
        run(command.args(args))
    };
    let told = wait_until("the leader to be missed", DEADLINE, || {
        let ran = by_polls(&["--format", "json"]);
        let told: serde_json::Value = serde_json::from_str(&ran.out).map_err(|error| format!("{error}: {ran:?}"))?;
        let problems = told["problems"].as_array().cloned().unwrap_or_default();
        // At first the other brokers still name the dead one as the leader, and the cause is that it does not answer.
        let of_it = |problem: &&serde_json::Value| {
            let cause = problem["cause"].as_str().unwrap_or_default();
            problem["missing"] == "complete list of groups" && said(cause)
        };
        let of_it = problems.iter().find(of_it).cloned();
        let known = group_of(&told, &kept).is_some_and(|row| row["lag"] == 8);
        of_it.filter(|_| known).map(|problem| (told.clone(), problem)).ok_or(format!("{told:#}"))
    });
    let (told, problem) = told;
    let cause = problem["cause"].as_str().expect("a cause");
    assert!(cause.contains(&format!("broker {dead}")), "{cause}");
    assert_eq!((&told["complete"], group_of(&told, &lost)), (&json!(false), None));
    let ran = by_polls(&["-g", &lost]);
    assert_eq!(ran.code, Some(1), "{ran:?}");
    assert!(ran.err.contains("the list is not complete") && said(&ran.err), "{ran:?}");
    assert!(!ran.err.contains("none of the"), "{ran:?}");
    kafka.start_broker(dead, &[]);
    wait_until("the group to be there", DEADLINE, || {
        let ran = by_polls(&["-g", &lost, "--format", "json"]);
        if ran.code == Some(0) && ran.json()["complete"] == true { Ok(()) } else { Err(format!("{ran:?}")) }
    });
    // A deleted group must disappear from the list and from the count at the same time.
    let frames = Frames::collect(&kafka.bootstrap(), &[]);
    frames.until("the groups by the log", |told| told.by_log(&kept).and_then(|_| told.by_log(&lost)).map(|_| ()));
    kafka.delete_group(&kept);
    frames.until("the group to go", |told| {
        if told.group(&kept).is_ok() {
            return Err("still there".to_owned());
        }
        let total = told.facts.listing.map(|listing| listing.total);
        assert_eq!(total, Some(told.facts.groups.len()), "{:?}", told.facts.groups.keys());
        Ok(())
    });
}

#[test]
#[ignore = "long: waits through an outage"]
fn another_cluster_at_the_same_address_begins_anew() {
    let mut kafka = Cluster::start(&ClusterSpec::one());
    let fill = |kafka: &Cluster, end: usize, commit: i64| {
        kafka.create_topic("t", 1);
        kafka.produce("t", 0, end);
        kafka.commit_standalone("g", &[("t", 0, commit)]);
    };
    fill(&kafka, 1300, 1000);
    let mut watch = Watch::start(&kafka, "g");
    watch.until("the first lag", |view| (lag(view, "g") == Some(300)).then_some(()));
    let before = Name::new(kafka.id());
    kafka.replace();
    let after = Name::new(kafka.id());
    fill(&kafka, 10, 10);
    let view = watch.until("the other cluster's group", |view| {
        // Data of the old cluster must never affect a verdict in the new one.
        if view.cluster.id.as_ref() == Some(&after) {
            let verdicts = view.groups.iter().map(|group| group.judgement.verdict);
            let wrong = verdicts.filter(|verdict| matches!(verdict, Verdict::Stalled | Verdict::Rewound));
            assert_eq!(wrong.count(), 0, "{:?}", view.groups);
        }
        (lag(view, "g") == Some(0)).then(|| view.clone())
    });
    let switched = view.switched.expect("another cluster");
    assert_eq!((switched.from, switched.to), (before.clone(), after.clone()));
    let said: Vec<_> = view.events.iter().map(|event| event.what.to_string()).collect();
    assert!(said.contains(&format!("another cluster answers: {after}, not {before}")), "{said:?}");
    assert!(!said.iter().any(|line| line.contains("moved back")), "{said:?}");
}

/// The group in a snapshot, if it is there.
fn group_of<'a>(told: &'a serde_json::Value, id: &str) -> Option<&'a serde_json::Value> {
    told["groups"].as_array()?.iter().find(|row| row["group"] == id)
}

#[test]
#[ignore = "long: waits through an outage"]
fn a_missing_right_takes_only_its_own_facts_along() {
    let kafka = Cluster::start(&ClusterSpec::one().sasl(&[("ann", "secret")]).acls());
    for topic in ["a", "b", "c"] {
        kafka.create_topic(topic, 1);
        kafka.produce(topic, 0, 10);
    }
    let open = GroupSpec::consumer("open").topics(&["a", "b"]);
    let half = GroupSpec::classic("half", "range").topics(&["b", "c"]);
    let _open = kafka.start_group(&open, 2);
    let _half = kafka.start_group(&half, 1);
    kafka.commit_standalone("closed", &[("a", 0, 1)]);
    kafka.commit_standalone("plain", &[("a", 0, 1), ("b", 0, 2)]);
    // The user has no rights on topic c. One group has its only commit there, the other one of two.
    kafka.commit_standalone("dark", &[("c", 0, 1)]);
    kafka.commit_standalone("dim", &[("a", 0, 10), ("c", 0, 1)]);
    let rights = [
        ("CLUSTER", "kafka-cluster"),
        ("GROUP", "open"),
        ("GROUP", "half"),
        ("GROUP", "plain"),
        ("GROUP", "dark"),
        ("GROUP", "dim"),
        ("TOPIC", "a"),
        ("TOPIC", "b"),
    ];
    for (resource, name) in rights {
        kafka.allow("User:ann", resource, name, "DESCRIBE");
    }
    let login = ["-X", "security.protocol=sasl_plaintext", "-X", "sasl.mechanism=PLAIN", "-X", "sasl.username=ann"];
    // The timeout is longer than this test waits. The command must not wait for data that a missing right hides.
    let login = [&login[..], &["-X", "sasl.password=secret", "--timeout", "10m"]].concat();
    // ACLs take effect with a delay.
    let told = wait_until("the rights to hold", DEADLINE, || {
        let told = snapshot(&kafka.bootstrap_of("SASL"), &login);
        let known = told["groups"].as_array().is_some_and(|groups| groups.len() == 6);
        if known && group(&told, "plain")["lag"] == 17 { Ok(told) } else { Err(format!("{told:#}")) }
    });
    for (id, lag, said) in [
        ("dark", json!(null), "no commits visible; topics you may not DESCRIBE are hidden"),
        ("dim", json!(0), "topics you may not DESCRIBE are hidden; it may have commits there"),
    ] {
        let row = group(&told, id);
        assert_eq!((&row["verdict"], &row["lag"]), (&json!("UNKNOWN"), &lag), "{row:#}");
        let reason = &row["reasons"][0];
        assert_eq!((&reason["rule"], &reason["text"]), (&json!("hidden"), &json!(said)), "{row:#}");
    }
    let row = group(&told, "open");
    assert_eq!((&row["state"], &row["problems"]), (&json!("Stable"), &json!([])));
    assert_eq!(row["members"].as_array().map(Vec::len), Some(2));
    let row = group(&told, "half");
    assert_eq!((&row["state"], &row["assignor"]), (&json!("Stable"), &json!("range")));
    assert_eq!(partition(row, "c", 0)["state"], "unknown");
    assert_eq!(partition(row, "b", 0)["end"], 10);
    let said = |row: &serde_json::Value, right: &str| {
        let problems = row["problems"].as_array().expect("problems");
        assert!(problems.iter().any(|problem| problem["remedy"] == right), "{right} in {row:#}");
    };
    said(row, "needs DESCRIBE on topic c");
    let row = group(&told, "closed");
    said(row, "needs DESCRIBE on group closed");
    assert_eq!((&row["lag"], &row["partitions"]), (&json!(null), &json!([])));
    assert_eq!(told["complete"], false, "{told:#}");
    // Reading a record needs READ on the topic, not only DESCRIBE.
    let probed = snapshot(&kafka.bootstrap_of("SASL"), &[&login[..], &["--probe-time"]].concat());
    let row = group(&probed, "plain");
    for topic in ["a", "b"] {
        said(row, &format!("needs READ on topic {topic}"));
        assert_eq!((&partition(row, topic, 0)["probe"], &partition(row, topic, 0)["end"]), (&json!(null), &json!(10)));
    }
    // A missing right on configurations is reported once for the cluster, not for each group.
    let problems = told["problems"].as_array().expect("problems");
    for remedy in ["needs DESCRIBE_CONFIGS on the topics", "needs DESCRIBE_CONFIGS on the cluster"] {
        let of_it: Vec<_> = problems.iter().filter(|problem| problem["remedy"] == remedy).collect();
        assert_eq!(of_it.len(), 1, "{remedy}: {problems:#?}");
        assert_eq!(of_it[0]["scope"], "cluster");
    }
}
