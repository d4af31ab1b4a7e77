use super::*;

/// A group on range with members of 100 records a second. Each partition has an input and a backlog.
pub(super) fn group(members: usize, partitions: &[(f64, u64)]) -> Basis {
    let each = (partitions.len() / members) as u32;
    let member = |index: u32| MemberInput {
        id: format!("m{index}").into(),
        topics: vec![0],
        owned: (index * each..(index + 1) * each).map(|partition| tp(0, partition)).collect(),
        ..MemberInput::default()
    };
    let lags: Vec<u64> = partitions.iter().map(|(_, backlog)| *backlog).collect();
    let count = Some(lags.len() as u32);
    let topics = vec![TopicInput { name: "t".into(), partitions: count, lags: lags.clone(), ..TopicInput::default() }];
    let input = GroupInput { members: (0..members as u32).map(member).collect(), topics, ..GroupInput::default() };
    let pace = Pace {
        written: vec![partitions.iter().map(|(input, _)| Some(*input)).collect()],
        backlog: vec![lags],
        capacity: BTreeMap::from([("m0".into(), 100.0)]),
        ..Pace::default()
    };
    Basis { protocol: Some(Protocol::Classic), assignor: Some("range".into()), input, pace, ..Basis::default() }
}

#[test]
fn a_member_with_fewer_busy_handlers_is_not_slow() {
    use crate::diagnosis::forecast::partition_limits::PartitionSpeedLimit;

    let basis = group(2, &[(7.0, 500), (0.0, 0), (7.0, 500), (7.0, 500)]);
    let limits = |own| {
        [(0, own), (2, 5.0), (3, 5.0)].map(|(number, per_second)| PartitionSpeedLimit {
            partition: tp(0, number),
            per_second,
            is_seen: false,
        })
    };
    assert_eq!([5.0, 2.0].map(|own| basis.is_as_fast_per_partition_as_peers(0, &limits(own))), [true, false]);
    assert!(!basis.is_as_fast_per_partition_as_peers(0, &[]));
}

fn plan(basis: &Basis) -> view::PlanView {
    basis.answer(&Question::default()).unwrap().plan
}

fn says(texts: &[String], words: &str) -> bool {
    texts.iter().any(|text| text.contains(words))
}

#[test]
fn lag_in_flight_moves_nothing() {
    let mut basis = group(2, &[(10.0, 0); 4]);
    basis.input.topics[0].lags = vec![50, 40, 1, 2];
    assert_eq!(plan(&basis).moves, 0);
    basis.pace.capacity.clear();
    assert_eq!(plan(&basis).moves, 0);
    basis.pace.written[0][0] = None;
    assert_eq!(plan(&basis).moves, 2, "without rates, it may be a backlog");
}

#[test]
fn a_gain_that_the_rebalance_eats_is_not_worth_a_move() {
    let mut basis = group(2, &[(30.0, 400), (30.0, 400), (1.0, 0), (1.0, 0)]);
    assert_eq!(plan(&basis).moves, 1);
    basis.pace.rebalance = Some(Duration::from_secs(15));
    assert_eq!(plan(&basis).moves, 0);
}

#[test]
fn the_plan_says_what_it_could_not_do_and_that_counts_are_uneven() {
    let notes =
        |inputs: [f64; 4]| plan(&group(2, &[(inputs[0], 900), (inputs[1], 900), (inputs[2], 0), (inputs[3], 0)])).notes;
    assert!(says(&notes([88.0, 40.0, 10.0, 10.0]), "uneven on purpose: 1 to 3"));
    assert!(says(&notes([60.0, 60.0, 37.0, 37.0]), "less than 5 %"));
    assert!(says(&notes([90.0, 90.0, 30.0, 30.0]), "grows most slowly"));
    assert_eq!(notes([60.0, 60.0, 30.0, 30.0]), ["all 4 partitions pause during the rebalance"]);
}

/// m0 has two cheap partitions, and the only partitions of topics a and b. It reads this many records a second of each.
fn with_small_topics(cheap: f64, small: f64) -> Basis {
    let mut basis = group(4, &[[(10.0, 300); 2], [(10.0, 0); 2], [(10.0, 0); 2], [(10.0, 0); 2]].concat());
    basis.pace.consumed = vec![vec![Some(cheap); 8]];
    for (topic, name) in [(1, "a"), (2, "b")] {
        let lags = vec![100];
        basis.input.topics.push(TopicInput { name: name.into(), partitions: Some(1), lags, ..TopicInput::default() });
        basis.input.members.iter_mut().for_each(|member| member.topics.push(topic));
        basis.input.members[0].owned.push(tp(topic, 0));
        basis.pace.written.push(vec![Some(0.75)]);
        basis.pace.consumed.push(vec![Some(small)]);
        basis.pace.backlog.push(vec![100]);
    }
    basis.pace.capacity.insert("m0".into(), 2.0 * (cheap + small));
    basis
}

#[test]
fn expensive_topics_are_split_if_the_throughput_shows_their_cost() {
    let basis = with_small_topics(5.0, 0.5);
    let Answer { plan, .. } = &basis.answer(&Question::default()).unwrap();
    let owners = [1, 2].map(|topic| basis.answer(&Question::default()).unwrap().owner(topic, 0));
    assert_ne!(owners[0], owners[1]);
    assert!(matches!(plan.drains.group.drain, Drain::In(_)), "{plan:?}");
    assert!(says(&plan.assumptions, "times as much as one of t"), "{:?}", plan.assumptions);
}

#[test]
fn topics_cost_the_same_unless_something_shows_otherwise() {
    let basis = with_small_topics(9.5, 0.7);
    assert_eq!(basis.relative_record_cost_by_topic(), None);
    // A slow member reads the same mix as the others.
    let mut slow = with_small_topics(5.0, 0.5);
    slow.input.members[0].owned.truncate(2);
    assert_eq!(slow.relative_record_cost_by_topic(), None);
    let mut roomy = basis;
    roomy.pace.written[0][4..].fill(Some(1.0));
    assert!(says(&plan(&roomy).assumptions, "records of all topics cost the same"));
}
