//! Share and streams groups with the log.

use std::time::Duration;

use lagtop::internal::model::{GroupState, Name, TopicSet};

use super::{agree, history, member, names, watch};
use crate::support::{self, DEADLINE, Frames, GroupSpec, shared, snapshot, wait_until};

#[test]
fn a_share_group_and_its_backlog() {
    let kafka = shared();
    kafka.create_topic("cl.share", 2);
    let id = "cl.share";
    kafka.alter_config("GROUP", id, "share.auto.offset.reset", "earliest");
    (0..2).for_each(|partition| _ = kafka.produce(id, partition, 20));
    let frames = watch(kafka, id);
    let spec = GroupSpec::share(id).topics(&[id]).commit_after_poll().rack("r{}");
    let mut members = kafka.start_group(&spec, 2);
    let (ours, _) = agree(kafka, &frames, id);
    assert_eq!(ours.state, GroupState::Stable);
    assert_eq!(member(&ours, "cl.share-1").subscription, names(&[id]));
    assert_eq!(member(&ours, "cl.share-1").rack, Some(Name::new("r1")));
    let backlogs = || {
        let printed = kafka.share_groups(&["--describe", "--group", id, "--offsets"]);
        let rows = printed.rows.into_iter();
        let mut rows: Vec<_> =
            rows.map(|row| (row.number("PARTITION"), row.number("START-OFFSET"), row.number("LAG"))).collect();
        rows.sort_unstable();
        rows
    };
    let told = |told: &support::Told| {
        let offsets = told.group(id)?.share.as_ref().ok_or("no share offsets")?;
        let ends = told.facts.offsets.get(&Name::new(id)).and_then(|offsets| offsets.end.as_ref()).ok_or("no ends")?;
        let rows = offsets.topics.get(&Name::new(id)).ok_or("no such topic")?.iter().map(|(partition, state)| {
            let end = ends.get(*partition).map(|(end, _)| end);
            let lag = end.and_then(|end| state.backlog(end)).map(|lag| lag as i64);
            (Some(i64::from(*partition)), state.start, lag)
        });
        Ok::<Vec<_>, String>(rows.collect())
    };
    let equal = |wanted: &dyn Fn(i64) -> bool| {
        wait_until("the backlogs to be the broker's", DEADLINE, || {
            let (ours, theirs) = (told(&frames.told())?, backlogs());
            let total: i64 = theirs.iter().filter_map(|(_, _, lag)| *lag).sum();
            let all = theirs.len() == 2 && theirs.iter().all(|(_, _, lag)| lag.is_some());
            if ours == theirs && all && wanted(total) { Ok(()) } else { Err(format!("{ours:?}, but {theirs:?}")) }
        });
    };
    equal(&|total| total == 0);
    for member in &members {
        member.stall(Duration::from_secs(3600));
        // A member answers between polls, so its last poll has ended.
        member.info();
    }
    kafka.produce(id, 1, 30);
    equal(&|total| total == 30);
    members.remove(1).close();
    kafka.wait_stable(&spec, 1);
    agree(kafka, &frames, id);
    members[0].stall(Duration::ZERO);
    equal(&|total| total == 0);
    let report = snapshot(&kafka.bootstrap(), &["-g", id]);
    let row = support::group(&report, id);
    for (number, start, _) in backlogs() {
        let partitions = row["partitions"].as_array().expect("partitions").iter();
        let ours = partitions.filter(|partition| partition["partition"].as_i64() == number);
        let ours: Vec<_> = ours.map(|partition| partition["share_start"].as_i64()).collect();
        assert_eq!(ours, [start], "{row:#}");
    }
    drop(members);
    kafka.wait_stable(&spec, 0);
    agree(kafka, &frames, id);
    history(kafka, &frames, id);
}

#[test]
fn a_streams_group_and_its_tasks() {
    let kafka = shared();
    kafka.create_topic("cl.streams", 4);
    let id = "cl.streams-app";
    let frames = watch(kafka, id);
    let spec = GroupSpec::streams(id).topics(&["cl.streams"]).stateful();
    let mut members = kafka.start_group(&spec, 2);
    let (ours, theirs) = agree(kafka, &frames, id);
    assert_eq!(ours.topology_topics.clone().map(TopicSet::from), names(&["cl.streams"]));
    for member in &ours.members {
        let told = theirs.members.iter().find(|told| told.id == member.id.raw()).expect("the same member");
        let tasks = member.log.as_ref().and_then(|log| log.tasks.clone()).expect("tasks");
        let count: usize = tasks.active.values().map(Vec::len).sum();
        assert_eq!(count, told.tasks.as_ref().expect("tasks")["active"].len());
        let read: usize = member.assignment.iter().flatten().map(|(_, numbers)| numbers.len()).sum();
        assert_eq!((read, count), (2, 2), "a task reads its partition");
    }
    let report = snapshot(&kafka.bootstrap(), &["-g", id]);
    let told = support::group(&report, id)["topology_epoch"].as_i64();
    assert_eq!((told, told.is_some()), (theirs.topology_epoch.map(i64::from), true), "{report:#}");
    let printed = kafka.streams_groups(&["--describe", "--group", id, "--members", "--verbose"]);
    for row in &printed.rows {
        let ours = ours.members.iter().find(|member| member.id.raw() == row.text("MEMBER")).expect("the same member");
        let log = ours.log.as_ref().expect("the log's facts");
        assert_eq!(row.number("MEMBER-EPOCH"), log.epoch.map(|epoch| epoch.0.into()), "{}", printed.out);
    }
    members.remove(1).close();
    kafka.wait_stable(&spec, 1);
    agree(kafka, &frames, id);
    drop(members);
    kafka.wait_stable(&spec, 0);
    agree(kafka, &frames, id);
    history(kafka, &frames, id);
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_streams_group_is_not_ready_while_a_source_topic_is_missing() {
    let kafka = shared();
    kafka.create_topic("cl.there", 2);
    let is = |id: &str, frames: &Frames, state: &str| {
        let (ours, _) = agree(kafka, frames, id);
        assert_eq!(ours.state.name(), state);
        let printed = kafka.streams_groups(&["--describe", "--group", id, "--state"]);
        assert_eq!(printed.rows[0].text("STATE"), state, "{}", printed.out);
        let report = snapshot(&kafka.bootstrap(), &["-g", id, "--coordinator-log", "require"]);
        assert_eq!(support::group(&report, id)["state"], state, "{report:#}");
    };
    for there_at_first in [false, true] {
        let topic = format!("cl.missing.{there_at_first}");
        let id = &format!("cl.unready.{there_at_first}");
        let frames = watch(kafka, id);
        // The client would soon give up and leave. Stopped, it stays in the group until its session expires.
        kafka.alter_config("GROUP", id, "streams.session.timeout.ms", "60000");
        let process = kafka.process();
        let spec = GroupSpec::streams(id).topics(&[&topic, "cl.there"]);
        if there_at_first {
            kafka.create_topic(&topic, 2);
        }
        let member = process.join(&spec, 0);
        if there_at_first {
            kafka.wait_stable(&spec, 1);
            is(id, &frames, "Stable");
            kafka.delete_topic(&topic);
        }
        wait_until("the group not to be ready", DEADLINE, || {
            let theirs = kafka.try_describe(id)?.ok_or("no such group")?;
            if theirs.state == "NotReady" { Ok(()) } else { Err(format!("{theirs:?}")) }
        });
        process.pause();
        is(id, &frames, "NotReady");
        history(kafka, &frames, id);
        process.kill();
        drop(member);
    }
}
