//! `lagtop plan` for real groups. The plan must agree with the snapshot, and a saved plan must give the same result
//! without a cluster.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic)]

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::support::{self, GroupSpec, Member, lagtop, run, shared, wait_until};

/// Creates a topic of eight partitions with very different lags, and a group of three members that has committed offset
/// 0 in each.
fn lagging(spec: &GroupSpec, id: &str) -> Vec<Member> {
    let kafka = shared();
    kafka.create_topic(id, 8);
    for (partition, count) in [400, 10, 300, 20, 250, 5, 90, 1].into_iter().enumerate() {
        kafka.produce(id, partition as i32, count);
    }
    let members = kafka.start_group(&spec.clone().topics(&[id]), 3);
    let owned = wait_until("the members to know their partitions", support::DEADLINE, || {
        let owned: Vec<_> = members.iter().map(|member| member.info().assignment).collect();
        if owned.iter().map(Vec::len).sum::<usize>() == 8 { Ok(owned) } else { Err(format!("{owned:?}")) }
    });
    for (member, owned) in members.iter().zip(owned) {
        let offsets: Vec<_> = owned.iter().map(|(topic, partition)| (topic.as_str(), *partition, 0)).collect();
        member.commit_offsets(&offsets);
    }
    members
}

/// The JSON report of `lagtop plan` for a group.
#[track_caller]
fn plan(id: &str, args: &[&str]) -> Value {
    let bootstrap = shared().bootstrap();
    let mut command = lagtop(&["plan", "-b", &bootstrap, "-g", id, "--format", "json", "--observe", "0s"]);
    let ran = run(command.args(["--timeout", "30s"]).args(args));
    assert_eq!(ran.code, Some(0), "{ran:?}");
    ran.json()
}

fn rows(value: &Value) -> &Vec<Value> {
    value.as_array().expect("rows")
}

/// Checks what must be true for every plan: only subscribers own partitions, each partition has one owner, and the
/// figures agree with each other.
#[track_caller]
fn sound(report: &Value) {
    let input = &report["input"];
    let subscribed: BTreeMap<&str, &Value> = rows(&input["members"])
        .iter()
        .map(|member| (member["member"].as_str().expect("an id"), &member["subscription"]))
        .collect();
    let mut owner: BTreeMap<(String, u64), String> = BTreeMap::new();
    for member in rows(&input["members"]) {
        for (topic, owned) in member["owned"].as_object().expect("owned") {
            for partition in rows(owned) {
                let key = (topic.clone(), partition.as_u64().expect("a number"));
                let id = member["member"].as_str().expect("an id").to_owned();
                assert_eq!(owner.insert(key, id), None, "owned twice now");
            }
        }
    }
    let mut handed_over = 0;
    for moved in rows(&report["moves"]) {
        let (topic, to) = (moved["topic"].as_str().expect("a topic"), moved["to"].as_str().expect("an id"));
        let allowed = subscribed.get(to).is_none_or(|topics| rows(topics).iter().any(|known| known == topic));
        assert!(allowed, "{to} does not subscribe to {topic}");
        let key = (topic.to_owned(), moved["partition"].as_u64().expect("a number"));
        let from = owner.insert(key, to.to_owned());
        assert_eq!(moved["from"].as_str(), from.as_deref());
        handed_over += u64::from(from.is_some());
    }
    assert_eq!(report["plan"]["moves"], handed_over);
    let lag = |topic: &str, partition: u64| {
        let row = rows(&input["topics"]).iter().find(|row| row["topic"] == topic).expect("the topic");
        row["lag"][partition as usize].as_u64().unwrap_or(0)
    };
    for member in rows(&report["plan"]["members"]) {
        let held = owner.iter().filter(|(_, owner)| member["member"] == owner.as_str());
        let lags: Vec<u64> = held.map(|((topic, partition), _)| lag(topic, *partition)).collect();
        assert_eq!((&member["partitions"], &member["lag"]), (&json!(lags.len()), &json!(lags.iter().sum::<u64>())));
    }
    let largest = rows(&report["plan"]["members"]).iter().filter_map(|member| member["lag"].as_u64()).max();
    assert_eq!(report["plan"]["largest_lag"].as_u64(), largest);
}

/// Runs a saved plan again without a cluster, from the whole report and from its input only.
#[track_caller]
fn replayed(report: &Value, args: &[&str]) {
    let folder = tempfile::tempdir().expect("a folder");
    for (name, text) in [("report.json", report.to_string()), ("input.json", report["input"].to_string())] {
        let file = folder.path().join(name);
        std::fs::write(&file, text).expect("a file");
        let file = file.display().to_string();
        let ran = run(lagtop(&["plan", "--input", &file, "--format", "json"]).args(args));
        assert_eq!(ran.code, Some(0), "{ran:?}");
        assert_eq!(ran.json(), *report, "{name}");
    }
}

#[test]
fn a_classic_group() {
    let _members = lagging(&GroupSpec::classic("p.classic", "range"), "p.classic");
    let report = plan("p.classic", &[]);
    sound(&report);
    replayed(&report, &[]);
    assert_eq!((&report["type"], &report["current"]["assignor"]), (&json!("classic"), &json!("range")));
    // Range assigns 400 + 10 + 300, 20 + 250 + 5 and 90 + 1.
    assert_eq!((&report["current"]["largest_lag"], &report["plan"]["assignor"]), (&json!(710), &json!("lag-balanced")));
    let (largest, bound) = (&report["plan"]["largest_lag"], &report["plan"]["lower_bound"]);
    assert_eq!((bound.as_u64(), report["plan"]["fit"].as_str()), (Some(400), Some("own_class")), "{report:#}");
    assert!(largest.as_u64() <= Some(420), "{report:#}");
    // Each point of the frontier must match a plan with that limit of moves.
    let frontier = rows(&report["plan"]["frontier"]);
    assert!(frontier.len() > 1, "{report:#}");
    for point in frontier {
        let most = point["moves"].to_string();
        let held = plan("p.classic", &["--max-moves", &most]);
        sound(&held);
        assert!(held["plan"]["moves"].as_u64() <= point["moves"].as_u64(), "{held:#}");
        assert!(
            held["plan"]["largest_lag"].as_f64() <= point["largest_lag"].as_f64().map(|lag| lag * 1.01),
            "{held:#}"
        );
        replayed(&held, &["--max-moves", &most]);
    }
    // The suggested setting belongs to the group's protocol.
    assert_eq!(report["way"]["property"], "partition.assignment.strategy");
    assert!(report["way"]["largest_lag"].as_u64() < Some(710), "{report:#}");
}

#[test]
fn a_kip_848_group_with_other_members() {
    let _members = lagging(&GroupSpec::consumer("p.next").remote_assignor("range"), "p.next");
    let fewer = plan("p.next", &["--members", "-1", "--assignor", "uniform"]);
    sound(&fewer);
    replayed(&fewer, &["--members=-1", "--assignor", "uniform"]);
    let presence = |report: &Value, what: &str| {
        rows(&report["plan"]["members"]).iter().filter(|member| member["presence"] == what).count()
    };
    assert_eq!((presence(&fewer, "stays"), presence(&fewer, "leaves")), (2, 1));
    assert_eq!(
        (&fewer["way"]["property"], &fewer["way"]["value"]),
        (&json!("group.remote.assignor"), &json!("uniform"))
    );
    assert_eq!((&fewer["way"]["exact"], &fewer["plan"]["hash_order"]), (&json!(true), &json!(true)));
    let more = plan("p.next", &["--members", "+2", "--partitions", "p.next=12"]);
    sound(&more);
    replayed(&more, &["--members", "+2", "--partitions", "p.next=12"]);
    assert_eq!((presence(&more, "new"), &more["plan"]["fit"]), (2, &json!("not_this_protocol")));
    let partitions: u64 = rows(&more["plan"]["members"]).iter().filter_map(|m| m["partitions"].as_u64()).sum();
    assert_eq!(partitions, 12);
    let one = more["input"]["members"][0]["member"].as_str().expect("an id");
    let without = plan("p.next", &["--without", one]);
    sound(&without);
    assert_eq!(presence(&without, "leaves"), 1);
}

#[test]
fn what_cannot_be_planned_is_said() {
    let bootstrap = shared().bootstrap();
    let said = |args: &[&str], code: i32, words: &str| {
        let ran = run(lagtop(&["plan"]).args(args));
        assert_eq!((ran.code, ran.out.as_str()), (Some(code), ""), "{ran:?}");
        assert!(ran.err.contains(words), "{words} in {}", ran.err);
    };
    said(&["-b", &bootstrap, "-g", "p.no-such", "--timeout", "30s"], 1, "group p.no-such not found");
    said(&["-b", &bootstrap, "-g", "p.no-such*", "--timeout", "30s"], 1, "group p.no-such* not found");
    said(&["-b", &bootstrap], 2, "--group");
    said(&["--input", "/no/such/file"], 2, "/no/such/file");
    said(&["--demo", "-g", "billing", "--members", "2"], 2, "+2");
    said(&["--demo", "-g", "billing", "--assignor", "best"], 2, "lag-balanced");
    said(&["--demo", "-g", "billing", "--observe", "0s", "--without", "nobody"], 2, "its members are pay-1-");
    said(
        &["--demo", "-g", "billing", "--observe", "0s", "--max-moves", "1", "--assignor", "sticky"],
        2,
        "lag-balanced",
    );
    said(&["--demo", "-g", "mirror", "--observe", "0s"], 1, "no members");
}

#[test]
fn people_get_a_table_or_markdown() {
    let args = ["plan", "--demo", "-g", "checkout", "--observe", "0s", "--stats"];
    let table = run(&mut lagtop(&args));
    for words in ["checkout  classic  range now", "SIMULATED", "Moves: 0", "largest member lag"] {
        assert!(table.out.contains(words), "{words} in {}", table.out);
    }
    assert!(!table.out.contains("How to get there"), "no move needs no steps: {}", table.out);
    let with_moves = run(&mut lagtop(&["plan", "--demo", "-g", "billing", "--observe", "0s"]));
    assert!(with_moves.out.contains("How to get there"), "{}", with_moves.out);
    let markdown = run(lagtop(&args).args(["--format", "markdown"]));
    assert!(markdown.out.starts_with("## checkout") && markdown.out.contains("| MEMBER"), "{}", markdown.out);
}

#[test]
fn the_java_assignor_passes_the_vectors() {
    let vectors =
        std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/vectors/lag_based.jsonl")).unwrap();
    assert_ne!(vectors, "");
    for line in vectors.lines() {
        let vector: Value = serde_json::from_str(line).unwrap();
        assert_eq!(shared().call("lag_based", vector.clone()), vector["expected"], "{line}");
    }
}

/// The partitions of each member of a group with one topic, after `moves`. Member ids change in a restart.
fn partition_sets(report: &Value, moves: &[Value]) -> Vec<Vec<u64>> {
    let topic = report["group"].as_str().unwrap();
    let of_member = |member: &Value| {
        let stays = |partition: &&Value| moves.iter().all(|moved| moved["partition"] != **partition);
        let gained = moves.iter().filter(|moved| moved["to"] == member["member"]).map(|moved| &moved["partition"]);
        let all = rows(&member["owned"][topic]).iter().filter(stays).chain(gained);
        let mut partitions: Vec<u64> = all.filter_map(Value::as_u64).collect();
        partitions.sort_unstable();
        partitions
    };
    let mut sets: Vec<_> = rows(&report["input"]["members"]).iter().map(of_member).collect();
    sets.sort();
    sets
}

#[test]
fn a_group_that_switches_to_the_java_assignor_gets_the_predicted_partitions() {
    let id = "p.switch";
    // Client ids like Java's default ones.
    let spec = |assignor: &str| GroupSpec::classic(id, assignor).client_id("consumer-p.switch-{}").topics(&[id]);
    let members = lagging(&spec("range"), id);
    let before = plan(id, &["--assignor", "lag-based"]);
    let predicted = partition_sets(&before, rows(&before["moves"]));
    assert_ne!(predicted, partition_sets(&before, &[]));
    let balanced = plan(id, &[]);
    assert!(balanced["plan"]["assignor"] == "lag-balanced" && !rows(&balanced["moves"]).is_empty(), "{balanced:#}");
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, balanced.to_string()).unwrap();
    let settings = run(lagtop(&["plan", "--format", "properties", "--input"]).arg(file.path())).out;
    members.into_iter().for_each(Member::close);

    let switched = |timeout_ms: &str| {
        let spec = spec("lagtop.assignor.LagBasedAssignor").config("lag.assignor.timeout.ms", timeout_ms);
        let members = shared().start_group(&spec.config("session.timeout.ms", "45000"), 3);
        let after = plan(id, &[]);
        assert_eq!((&after["current"]["assignor"], &after["plan"]["if_used"]), (&json!("lag-based"), &json!(false)));
        members.into_iter().for_each(Member::close);
        partition_sets(&after, &[])
    };
    assert_eq!(switched("30000"), predicted);
    assert_eq!(switched("0"), [vec![0, 3, 6], vec![1, 4, 7], vec![2, 5]], "an even split without the lags");

    let settings = settings.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once('='));
    let _members = shared().start_group(&settings.fold(spec("range"), |spec, (key, value)| spec.config(key, value)), 3);
    let after = plan(id, &[]);
    assert_eq!(after["current"]["assignor"], "lag-balanced", "{after:#}");
    assert_eq!(partition_sets(&after, &[]), partition_sets(&balanced, rows(&balanced["moves"])));
}

/// What the members own after each rebalance under a plan of three sets for topic `t`.
fn planned_rounds(partitions: usize, owned: &Value) -> Vec<BTreeMap<String, Vec<usize>>> {
    let config = json!({
        "lagtop.plan.1.partitions": "t-0", "lagtop.plan.1.member": "fast",
        "lagtop.plan.2.partitions": "t-1, t-2", "lagtop.plan.3.partitions": "t-3,t-4,t-5,gone-0",
    });
    let rounds = shared().call("planned", json!({"config": config, "partitions": partitions, "owned": owned}));
    serde_json::from_value(rounds).unwrap()
}

#[test]
fn the_planned_assignor_gives_a_set_to_its_member_or_to_who_owns_most_of_it() {
    let rounds = planned_rounds(6, &json!({"a": [3, 4], "b": [0, 1], "c": [2, 5]}));
    let expected = json!([{"a": [3, 4], "b": [0], "c": [2]}, {"a": [3, 4, 5], "b": [0], "c": [1, 2]}]);
    assert_eq!(json!(rounds), expected);
    let named = planned_rounds(6, &json!({"a": [0, 1], "b": [2, 3], "fast": [4, 5]})).pop().unwrap();
    assert_eq!(json!(named), json!({"a": [1, 2], "b": [3, 4, 5], "fast": [0]}));
    let one_missing = planned_rounds(6, &json!({"a": [1, 2], "fast": [0]})).pop().unwrap();
    assert_eq!(json!(one_missing), json!({"a": [1, 2, 3, 5], "fast": [0, 4]}), "the hot partition's owner comes last");
    let settled = json!({"a": [1, 3], "b": [0, 2]});
    assert_eq!(json!(planned_rounds(4, &settled)), json!([settled]), "two equal claims move nothing");
}

#[test]
fn the_planned_assignor_follows_released_properties() {
    let properties = include_str!("../data/released/7b0f94a.plan.properties").replace("skew-", "t-");
    let config: BTreeMap<&str, &str> = properties.lines().filter_map(|line| line.split_once('=')).collect();
    let owned = json!({"consumer-t-1": [], "consumer-t-2": [], "consumer-t-3": [], "consumer-t-4": []});
    let rounds = shared().call("planned", json!({"config": config, "partitions": 12, "owned": owned}));
    assert_eq!((&rounds[0]["consumer-t-1"], &rounds[0]["consumer-t-2"]), (&json!([0]), &json!([3, 4, 5])));
}

#[test]
fn the_planned_assignor_copes_with_other_members_and_partitions() {
    let mut random = fastrand::Rng::with_seed(1);
    for _ in 0..300 {
        let (members, partitions) = (random.usize(1..7), random.usize(1..12));
        let mut before: BTreeMap<String, Vec<usize>> = (0..members).map(|it| (format!("m{it}"), Vec::new())).collect();
        for partition in 0..partitions {
            before.values_mut().nth(random.usize(..=members)).into_iter().for_each(|owned| owned.push(partition));
        }
        let rounds = planned_rounds(partitions, &json!(before));
        assert!(rounds.len() <= 4, "{before:?}: {rounds:?}");
        for after in &rounds {
            let is_free =
                |id: &String, partition| before.iter().all(|(other, owned)| other == id || !owned.contains(partition));
            assert!(after.iter().all(|(id, owned)| owned.iter().all(|it| is_free(id, it))), "{before:?}: {after:?}");
            before.clone_from(after);
        }
        let mut all: Vec<usize> = before.values().flatten().copied().collect();
        all.sort_unstable();
        assert_eq!(all, (0..partitions).collect::<Vec<_>>());
        assert_eq!(before.values().filter(|owned| !owned.is_empty()).count(), members.min(partitions), "{before:?}");
    }
}
