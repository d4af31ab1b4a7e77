//! The simulated cluster: its books are right, and it says what a collector would say.

use std::collections::BTreeMap;
use std::time::Duration;

use super::cast::{GROUPS, HIDDEN, TOPICS};
use super::*;
use crate::model::frame::Frame;
use crate::model::{At, Evidence, GroupKind, GroupState, Presence, Snapshot};

const NIGHT: Wall = Wall(1_700_000_000_000);

/// A cluster that is watched from the beginning of a scenario on.
fn frames(scenario: &str, options: Options) -> Frames {
    let scenario = scenario.parse().unwrap();
    Frames::new(Options { scenario, started: NIGHT, history: Duration::ZERO, ..options })
}

fn seconds(seconds: u64) -> At {
    At::default().plus(Duration::from_secs(seconds))
}

fn facts(frame: &Frame) -> &Snapshot {
    match frame {
        Frame::Full(stamped) | Frame::Partial(stamped) => &stamped.body,
        other => panic!("{other:?}"),
    }
}

#[test]
#[ignore = "long: simulates hours of polls"]
fn the_same_seed_gives_the_same_frames() {
    let watch = |seed, step: usize| {
        let mut frames = frames("storm", Options { seed, ..Options::default() });
        let mut told = Vec::new();
        for second in (0..=60).step_by(step) {
            let facts = frames.poll(seconds(second));
            told.extend(frames.happened().into_iter().filter(|frame| !matches!(frame, Frame::Note(_))));
            if second % 20 == 0 {
                told.push(facts);
            }
        }
        told
    };
    let first = watch(7, 1);
    assert!(first.len() > 10, "{}", first.len());
    assert_eq!(first, watch(7, 1));
    assert_ne!(first, watch(8, 1));
    let end = |step| {
        let mut frames = frames("storm", Options::default());
        (0..=60).step_by(step).for_each(|second| _ = frames.poll(seconds(second)));
        facts(&frames.poll(seconds(60))).offsets.clone()
    };
    assert_eq!(end(1), end(20), "no matter how often somebody looks");
}

#[test]
fn partial_frames_add_up_to_what_is_there() {
    let mut frames = frames("crash", Options::default());
    let (mut known, mut partial) = (Snapshot::default(), 0);
    for second in (0..400).step_by(2) {
        let frame = frames.poll(seconds(second));
        match &frame {
            Frame::Full(full) => known = full.body.clone(),
            Frame::Partial(news) => {
                partial += 1;
                known.apply(news.body.clone());
            }
            other => panic!("{other:?}"),
        }
    }
    assert!(partial > 190);
    let all = frames.poll(seconds(400));
    known.apply(facts(&all).clone());
    let end = |topic: &str| known.offsets[topic].end.as_ref().unwrap().values.clone();
    let simulated = &frames.simulation.cluster;
    for topic in simulated.topics.iter().filter(|topic| topic.role.name != HIDDEN) {
        assert_eq!(end(topic.role.name), topic.logs.iter().map(|log| Some(log.end)).collect::<Vec<_>>());
    }
    assert_eq!(known.groups.len(), GROUPS.len());
}

/// Whatever happens in the tour and hours after it, a partition has one owner, and no commit is past the end.
#[test]
#[ignore = "long: simulates hours of polls"]
fn the_books_are_right() {
    let mut frames = frames("tour", Options::default());
    let mut ends: BTreeMap<(Name, usize), i64> = BTreeMap::new();
    for second in (0..300).step_by(1).chain((300..10_800).step_by(60)) {
        frames.poll(seconds(second));
        let seen = &frames.known;
        for (topic, offsets) in &seen.offsets {
            for (number, end) in offsets.end.as_ref().unwrap().values.iter().enumerate() {
                let before = ends.insert((topic.clone(), number), end.unwrap()).unwrap_or(0);
                assert!(before <= end.unwrap());
            }
        }
        for (name, group) in seen.groups.iter().filter(|(_, group)| group.kind != GroupKind::Share) {
            let members = group.description.iter().flat_map(|description| &description.members);
            let held = members.flat_map(|member| member.assignment.iter().flatten());
            let mut owned: Vec<_> =
                held.flat_map(|(topic, numbers)| numbers.iter().map(move |number| (topic, *number))).collect();
            let count = owned.len();
            owned.sort_unstable();
            owned.dedup();
            assert_eq!(owned.len(), count, "{name} at {second} s: a partition has two owners");
            for (topic, commits) in group.commits.iter().flat_map(|commits| &commits.topics) {
                let Some(offsets) = seen.offsets.get(topic) else { continue };
                for (number, commit) in commits {
                    let (end, _) = offsets.end.as_ref().unwrap().get(*number).unwrap();
                    assert!(commit.offset <= end, "{name} {topic}-{number}");
                }
            }
        }
    }
    let lag = |group: &str, topic: &str| {
        let (commits, ends) =
            (&frames.known.groups[group].commits.as_ref().unwrap().topics[topic], &frames.known.offsets);
        let lag = |(number, commit): (&i32, &crate::model::Commit)| {
            ends[topic].end.as_ref().unwrap().get(*number).unwrap().0 - commit.offset
        };
        commits.iter().map(lag).sum::<i64>()
    };
    for (group, topic) in [("checkout", "carts"), ("orders-enrich", "orders"), ("shipping", "parcels")] {
        assert!(lag(group, topic) < 50_000, "{group}: {}", lag(group, topic));
    }
}

#[test]
fn only_what_is_selected_is_told() {
    let groups: Selected = Arc::new(|name| ["billing", "payroll"].contains(&name.raw()));
    let mut some = frames("tour", Options { groups: Some(groups), ..Options::default() });
    let frame = some.poll(seconds(20));
    let told = facts(&frame);
    assert!(told.groups.keys().map(Name::raw).eq(["billing", "payroll"]));
    assert!(told.topics.keys().map(Name::raw).eq(["payments", HIDDEN]));
    assert_eq!((&told.topics[HIDDEN].presence, told.offsets.len()), (&Presence::Denied, 1));
    assert_eq!(
        (told.problems.as_ref().map(Vec::len), told.listing.map(|listing| listing.total)),
        (Some(1), Some(GROUPS.len()))
    );
    let of =
        |frame: &Frame| if let Frame::Event(event) = frame { event.body.group.raw().to_owned() } else { String::new() };
    assert!(some.happened().iter().all(|frame| ["billing", "payroll"].contains(&&*of(frame))));
    let topics: Selected = Arc::new(|name| name.raw() != "stock-eu");
    let named = vec![Name::new("sensors")];
    let groups: Selected = Arc::new(|name| name.raw() == "inventory-sync");
    let options = Options { topics: Some(topics), groups: Some(groups), named, ..Options::default() };
    let frame = frames("tour", options).poll(seconds(0));
    let told = facts(&frame);
    assert!(told.topics.keys().map(Name::raw).eq(["sensors", "stock-asia", "stock-us"]));
    let members = &told.groups["inventory-sync"].description.as_ref().unwrap().members;
    assert_eq!(members.iter().map(|member| member.elsewhere).sum::<usize>(), 2);
}

#[test]
fn without_the_log_there_is_what_admin_calls_say() {
    let mut frames = frames("partitions", Options { log: LogMode::Off, ..Options::default() });
    let frame = frames.poll(seconds(30));
    let told = facts(&frame);
    assert!(told.log.is_none() && frames.happened().is_empty());
    let orders = told.groups["orders-enrich"].description.as_ref().unwrap();
    assert_eq!(
        (orders.evidence, orders.epoch, orders.stored_hash, orders.members.len()),
        (Evidence::Admin, None, None, 4)
    );
    assert!(orders.members.iter().all(|member| member.subscription.is_none() && member.log.is_none()));
    assert_eq!(told.groups["telemetry"].kind, GroupKind::ShareOrStreams);
    assert!(told.groups["trends"].description.is_none());
}

#[test]
fn every_kind_of_group_is_there() {
    let frame = frames("tour", Options::default()).poll(seconds(0));
    let told = facts(&frame);
    let kinds = told.groups.values().map(|group| group.kind.to_string());
    let kinds: std::collections::BTreeSet<String> = kinds.collect();
    assert_eq!(kinds.into_iter().collect::<Vec<_>>(), ["classic", "consumer", "share", "streams"]);
    for (name, group) in &told.groups {
        let description = group.description.as_ref().unwrap();
        assert_eq!(description.evidence, Evidence::Log, "{name}");
        let expected = if name.raw() == "mirror" { GroupState::Empty } else { GroupState::Stable };
        assert_eq!(description.state, expected, "{name}");
    }
    assert!(TOPICS.iter().all(|role| GROUPS.iter().any(|group| group.topics.contains(&role.name))));
    assert!(GROUPS.iter().all(|role| role.speed * TICK >= 1000), "it reads at least one record in each step");
}

#[tokio::test]
async fn a_started_demo_honours_orders() {
    let mut source = start(Options { interval: Duration::ZERO, history: Duration::ZERO, ..Options::default() });
    let Some(Input::Frame(Frame::Hello(hello))) = source.inputs.recv().await else { panic!("no hello") };
    assert!(hello.simulated && hello.cluster == Name::new("demo"));
    let mut last = At::default();
    let mut polls = 0;
    let orders = [Order::OnScreen(None), Order::PollNow, Order::Interval(10)];
    while polls < 5 {
        let Some(Input::Frame(frame)) = source.inputs.recv().await else { panic!("no frame") };
        let at = frame.at().unwrap();
        assert!(at >= last);
        last = at;
        if let Frame::Full(stamped) | Frame::Partial(stamped) = frame {
            polls += 1;
            assert!(polls > 1 || stamped.body.progress.unwrap().interval_ms == 0);
            if polls == 1 {
                for order in orders.clone() {
                    source.orders.send(order).await.unwrap();
                }
            }
        }
    }
    source.orders.send(Order::Stop).await.unwrap();
    while source.inputs.recv().await.is_some() {}
}

#[tokio::test]
async fn a_demo_that_nobody_reads_ends() {
    let Source { inputs, orders } = start(Options::default());
    drop(inputs);
    orders.closed().await;
}
