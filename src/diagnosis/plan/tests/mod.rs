mod by_rates;
mod parts;
mod recommendation;

use std::collections::BTreeMap;
use std::time::Duration;

use super::view::Fit;
use super::view::MemberChange::{Leaves, New, Stays};
use super::*;
use crate::assign::client::Client;
use crate::assign::{GroupInput, MemberInput, Protocol, TopicInput, TopicPartition};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::forecast::Pace;

fn tp(topic: u32, partition: u32) -> TopicPartition {
    TopicPartition { topic, partition }
}

/// Three members on one topic; the first has most of the lag.
fn basis(protocol: Protocol) -> Basis {
    let lags = vec![600, 300, 200, 90, 50, 10];
    let owned = [vec![tp(0, 0), tp(0, 1)], vec![tp(0, 2), tp(0, 3)], vec![tp(0, 4), tp(0, 5)]];
    let member = |(place, owned): (usize, Vec<TopicPartition>)| MemberInput {
        id: format!("m{place}").into(),
        topics: vec![0],
        owned,
        ..MemberInput::default()
    };
    let topic = TopicInput { name: "t".into(), partitions: Some(6), lags: lags.clone(), ..TopicInput::default() };
    let input = GroupInput {
        members: owned.into_iter().enumerate().map(member).collect(),
        topics: vec![topic],
        ..GroupInput::default()
    };
    let pace = Pace {
        written: vec![vec![Some(1.0); 6]],
        backlog: vec![lags],
        capacity: BTreeMap::from([("m0".into(), 12.0)]),
        rebalance: Some(Duration::from_secs(2)),
        ..Pace::default()
    };
    Basis { protocol: Some(protocol), assignor: Some("range".into()), input, pace, ..Basis::default() }
}

/// The same group before any capacity is known.
fn without_rates(protocol: Protocol) -> Basis {
    let mut basis = basis(protocol);
    basis.pace.capacity.clear();
    basis
}

fn terms(program: &'static Program) -> OptionRatingSettings {
    OptionRatingSettings { program, drain_within: Duration::from_mins(30) }
}

fn asked(assignor: Assignor) -> Question {
    Question::of(assignor)
}

#[test]
fn the_plan_stands_beside_the_assignment_now() {
    let basis = basis(Protocol::Classic);
    let now = basis.now(&[]);
    assert_eq!((now.metrics.largest_lag, now.drains.group.drain), (900, Drain::In(Duration::from_secs(90))));
    assert_eq!((now.drains.measured, now.drains.of, now.drains.rebalance), (1, 3, None));
    let answer = basis.answer(&asked(Assignor::LagBalanced)).unwrap();
    let plan = &answer.plan;
    assert_eq!((plan.metrics.lower_bound, plan.metrics.largest_lag, plan.moves), (600, 600, 1));
    assert_eq!(plan.metrics.largest_lag, plan.frontier.last().unwrap().largest_lag);
    assert_eq!(plan.frontier[0].largest_lag, 900);
    assert_eq!(plan.drains.rebalance, Some(Duration::from_secs(2)));
    let Drain::In(time) = plan.drains.group.drain else { panic!("{plan:?}") };
    assert_eq!(time.as_secs(), 2 + 54, "the rebalance, and (600 + 2) ÷ (12 − 1)");
    assert!(plan.drains.group.assumed && plan.assumptions[0].contains("(1 of 3 measured)"), "{:?}", plan.assumptions);
    assert_eq!((0..6).map(|partition| answer.owner(0, partition).unwrap()).collect::<Vec<_>>(), [0, 2, 1, 1, 2, 2]);
    assert_eq!((answer.owner(0, 6), answer.owner(1, 0), answer.owner(0, -1)), (None, None, None));
}

/// The whole log counts with `earliest` alone.
#[test]
fn partitions_without_a_commit_count_by_their_reset_policy() {
    let basis = Basis { uncommitted: vec![(tp(0, 5), 5000)], ..without_rates(Protocol::Classic) };
    let largest = |reset: Reset| {
        let basis = basis.clone().with_reset(reset);
        let plan = basis.answer(&asked(Assignor::LagBalanced)).unwrap().plan;
        assert!(plan.assumptions[0].contains(reset.name()), "{:?}", plan.assumptions);
        (basis.now(&[]).metrics.largest_lag, plan.metrics.largest_lag)
    };
    assert_eq!((largest(Reset::Latest), largest(Reset::None)), ((900, 600), (900, 600)));
    assert_eq!(largest(Reset::Earliest), (5050, 5050));
}

#[test]
fn the_outlook_stands_beside_the_drain_time() {
    let basis = basis(Protocol::Classic);
    let [soon, later] = basis.now(&[]).drains.ahead;
    // The first member has 900, gets 2 a second and reads 12.
    assert_eq!((soon.unwrap().largest_lag, later.unwrap().largest_lag), (0, 0));
    let slower = Basis { pace: Pace { capacity: BTreeMap::from([("m0".into(), 1.0)]), ..basis.pace.clone() }, ..basis };
    let soon = slower.now(&[]).drains.ahead[0].unwrap();
    assert_eq!((soon.largest_lag, soon.assumed), (900 + 600, true));
    assert!(slower.answer(&asked(Assignor::LagBased)).unwrap().plan.drains.ahead[0].unwrap().largest_lag < 1500);
}

#[test]
fn members_that_leave_and_come_keep_their_places() {
    let basis = basis(Protocol::Classic);
    let without = Question { without: vec!["m1".into()], members: 2, ..Question::default() };
    let plan = basis.answer(&without).unwrap().plan;
    let members: Vec<_> = plan.members.iter().map(|member| (member.id.raw(), member.presence)).collect();
    assert_eq!(members, [("m0", Stays), ("m1", Leaves), ("m2", Stays), ("new-1", New), ("new-2", New)]);
    assert_eq!((plan.members[1].partitions, plan.members[1].lost, plan.forced), (0, 2, 2));
    assert_eq!(plan.metrics.loads.len(), 4);
    assert_eq!(plan.members.iter().map(|member| member.partitions).sum::<usize>(), 6);
    assert!(plan.drains.last.is_none_or(|last| plan.members[last].presence != Leaves));
    // The frontier counts forced moves, and no plan can do with fewer.
    assert!(plan.frontier.iter().all(|point| point.moves >= 2));
    let held = Question { max_moves: Some(0), ..without };
    assert_eq!(basis.answer(&held).unwrap().plan.moves, 2);
}

#[test]
fn questions_without_sense_are_refused() {
    let basis = basis(Protocol::Classic);
    let refused = |question: Question| basis.answer(&question).unwrap_err().to_string();
    let max_moves = Question { max_moves: Some(1), ..asked(Assignor::Range) };
    assert!(refused(max_moves).contains("not range"));
    assert!(refused(Question { members: -3, ..Question::default() }).contains("cannot remove 3 of"));
    assert!(refused(Question { members: i32::MIN, ..Question::default() }).contains("cannot remove"));
    assert!(refused(Question { without: vec!["x".into()], ..Question::default() }).contains("no member x"));
    assert!(refused(Question { partitions: vec![("t".into(), 2)], ..Question::default() }).contains("6 partitions"));
}

#[test]
fn who_could_use_what_and_how() {
    let classic = without_rates(Protocol::Classic);
    let consumer = without_rates(Protocol::Consumer);
    let fits = |basis: &Basis| Assignor::ALL.map(|assignor| basis.fit(assignor) == Fit::BuiltIn);
    assert_eq!(fits(&classic), [false, false, true, true, true, true, false, false, false]);
    assert_eq!(fits(&consumer), [false, false, false, false, false, false, true, true, false]);
    assert_eq!(
        (classic.fit(Assignor::LagBased), consumer.fit(Assignor::LagBased)),
        (Fit::OwnClass, Fit::NotThisProtocol)
    );
    let way = |basis: &Basis, assignor| basis.way_for(&basis.answer(&asked(assignor)).unwrap().plan, basis.program());
    let exact = way(&classic, Assignor::Range).unwrap();
    assert_eq!((exact.property, exact.exact, exact.moves), ("partition.assignment.strategy", true, 0));
    let exact = way(&consumer, Assignor::ServerRange).unwrap();
    assert_eq!((exact.property, exact.value, exact.exact), ("group.remote.assignor", "range", true));
    // Round robin: 600 + 90, 300 + 50, 200 + 10.
    let nearest = way(&classic, Assignor::LagBalanced).unwrap();
    assert_eq!((nearest.assignor, nearest.exact, nearest.largest_lag), (Assignor::RoundRobin, false, 690));
    // Range and uniform change nothing, so no built-in assignor is better.
    assert_eq!(way(&consumer, Assignor::LagBalanced), None);
    let notes = |basis: &Basis, assignor| basis.answer(&asked(assignor)).unwrap().plan.notes.join("; ");
    assert!(notes(&consumer, Assignor::LagBalanced).contains("the broker assigns KIP-848 groups"));
    assert!(notes(&classic, Assignor::Uniform).contains("members assign classic groups"));
    assert!(notes(&classic, Assignor::Sticky).contains("hash table"));
    assert_eq!(notes(&classic, Assignor::LagBalanced), "all 6 partitions pause during the rebalance");
}

#[test]
fn lag_based_says_where_it_goes_topic_by_topic() {
    let mut basis = without_rates(Protocol::Classic);
    basis.input.topics = (0..3)
        .map(|topic| TopicInput {
            name: format!("t{topic}").into(),
            partitions: Some(1),
            lags: vec![100],
            ..TopicInput::default()
        })
        .collect();
    for (place, member) in basis.input.members.iter_mut().enumerate() {
        (member.topics, member.owned) = (vec![0, 1, 2], vec![tp(place as u32, 0)]);
    }
    let plan = |assignor| basis.answer(&asked(assignor)).unwrap().plan;
    let lag_based = plan(Assignor::LagBased);
    assert_eq!(lag_based.metrics.largest_lag, 300, "all to one");
    assert!(lag_based.notes[0].contains("one member gets 3 partitions, another 0"), "{:?}", lag_based.notes);
    assert!(plan(Assignor::LagBalanced).notes.is_empty());
}

#[test]
fn a_coordinator_does_not_mind_a_topic_that_is_gone() {
    let mut basis = basis(Protocol::Consumer);
    basis.input.topics.push(TopicInput { name: "gone".into(), ..TopicInput::default() });
    basis.input.members[0].topics.push(1);
    assert!(basis.answer(&asked(Assignor::Uniform)).is_ok());
}

#[test]
fn a_built_in_assignor_that_gives_the_same_is_named() {
    let mut basis = without_rates(Protocol::Classic);
    // One hot partition and five that are nearly empty, all unassigned. An assignor that takes turns does as well as
    // the plan.
    let lags = vec![1_000_000, 1, 1, 1, 1, 1];
    basis.input.topics[0].lags.clone_from(&lags);
    basis.input.members.iter_mut().for_each(|member| member.owned.clear());
    let plan = basis.answer(&asked(Assignor::LagBalanced)).unwrap().plan;
    assert_eq!((plan.metrics.largest_lag, plan.moves), (1_000_001, 0));
    let way = basis.way_for(&plan, basis.program()).unwrap();
    assert_eq!((way.assignor, way.same, way.exact, way.largest_lag, way.moves), {
        (Assignor::Range, true, false, 1_000_001, 0)
    });
    // An assignor with less even counts or more moves does not do as well.
    let basis = without_rates(Protocol::Classic);
    let plan = basis.answer(&asked(Assignor::LagBalanced)).unwrap().plan;
    let way = basis.way_for(&plan, basis.program()).unwrap();
    assert!(!way.same && way.largest_lag > plan.metrics.largest_lag, "{way:?}");
}

#[test]
fn kafka_streams_has_no_plan_and_an_unknown_assignor_a_condition() {
    let mut basis = basis(Protocol::Classic);
    assert!(!basis.answer(&asked(Assignor::LagBalanced)).unwrap().plan.if_used);
    basis.assignor = Some("com.example.Own".into());
    let plan = basis.answer(&asked(Assignor::LagBalanced)).unwrap().plan;
    assert!(plan.if_used && plan.notes.iter().any(|note| note.contains("if it used lag-balanced")), "{plan:?}");
    basis.assignor = Some("stream".into());
    assert_eq!(basis.answer(&asked(Assignor::LagBalanced)).unwrap_err(), QuestionError::Tasks);
    assert_eq!(basis.answer(&asked(Assignor::Range)).unwrap_err(), QuestionError::Tasks);
    // Topics a and b have two partitions each and are joined: two tasks.
    let topic = basis.input.topics[0].clone();
    basis.input.topics.push(TopicInput { name: "b".into(), ..topic });
    basis.input.members[0].owned = vec![tp(0, 0), tp(1, 0)];
    basis.input.members[1].owned = vec![tp(0, 1), tp(1, 1)];
    basis.input.members[2].owned = Vec::new();
    assert_eq!(basis.tasks(), 2);
}

#[test]
fn the_frontier_of_the_largest_lags_is_not_capped() {
    let mut basis = without_rates(Protocol::Classic);
    basis.input.topics[0].lags = vec![9_200_000_000_000_000_000, 9_200_000_000_000_000_000, 0, 0, 0, 0];
    let plan = basis.answer(&asked(Assignor::LagBalanced)).unwrap().plan;
    let largest: Vec<u128> = plan.frontier.iter().map(|point| point.largest_lag).collect();
    assert_eq!(largest, [18_400_000_000_000_000_000, 9_200_000_000_000_000_000]);
    assert_eq!(plan.metrics.largest_lag, 9_200_000_000_000_000_000);
}

#[test]
fn a_plan_says_what_pauses_on_the_way() {
    let pauses = |protocol, own: &str, assignor| {
        let plan = Basis { assignor: Some(own.into()), ..basis(protocol) }.answer(&asked(assignor)).unwrap().plan;
        let pauses = plan.pauses?;
        assert!(plan.notes.iter().any(|note| *note == pauses.to_sentence()), "{:?}", plan.notes);
        Some((pauses.partitions == plan.moves, pauses.partitions, pauses.rebalances))
    };
    let by_lag = Assignor::LagBalanced;
    assert_eq!(pauses(Protocol::Classic, "range", by_lag), Some((false, 6, 1)), "eager: all of them");
    let Some((true, moves, 2)) = pauses(Protocol::Classic, "cooperative-sticky", by_lag) else { panic!("two rounds") };
    assert_eq!(pauses(Protocol::Consumer, "uniform", by_lag), Some((true, moves, 1)));
    assert_eq!(pauses(Protocol::Classic, "mine", by_lag), None, "lagtop does not know how it works");
    assert_eq!(pauses(Protocol::Classic, "range", Assignor::Range), None, "nothing moves");
}

fn changes(basis: &Basis, program: &'static Program) -> Vec<PlannedChange> {
    let mut options = basis.options(&basis.search_options(terms(program)), terms(program));
    if let Some(slow) = basis.slow_member(&CapacityErrorMargins::new()) {
        options = options.with_slow_member_options(basis, &slow);
    }
    options.helpful_options_best_first().map(|option| option.change.clone()).collect()
}

#[test]
fn options_are_what_the_client_and_the_protocol_have() {
    let [planned, round_robin] =
        [Assignor::LagBalanced, Assignor::RoundRobin].map(|assignor| PlannedChange::Assignor(assignor, 0));
    let classic = basis(Protocol::Classic);
    assert_eq!(changes(&classic, Program::JAVA), [round_robin.clone(), planned]);
    // With four members, kafka-go's range gives the first one a single partition, and Java's gives it two.
    assert_eq!(
        changes(&classic, Program::of_library(Client::KafkaGo)),
        [round_robin.clone(), PlannedChange::Members(4)]
    );
    assert_eq!(changes(&classic, Program::LIBRDKAFKA), [round_robin]);
    assert_eq!(changes(&basis(Protocol::Consumer), Program::JAVA), []);
}

#[test]
fn round_robin_is_not_offered_where_it_would_fail_in_kafka_python() {
    let mut basis = basis(Protocol::Classic);
    basis.input.members[2].topics.clear();
    let obstacle = |version| {
        basis.obstacle_to_assignor_switch(Assignor::RoundRobin, Program::of_library(Client::KafkaPython { version }))
    };
    assert_eq!(obstacle((2, 2)), None);
    assert_eq!(obstacle((2, 3)).unwrap().to_string(), "fails in kafka-python if subscriptions differ");
}

#[test]
fn a_member_count_has_headroom() {
    let mut basis = basis(Protocol::Classic);
    basis.input.members.truncate(2);
    // Three members would get 11.8 records a second each, and can read 12.
    basis.pace.written = vec![vec![Some(5.9); 6]];
    assert_eq!(basis.needed(Duration::from_hours(24)).unwrap().to_fall, Some(6));
}

#[test]
fn a_slow_member_is_stopped_only_if_the_others_have_room() {
    let mut basis = basis(Protocol::Classic);
    let mut with = |capacities: [f64; 3]| {
        basis.pace.capacity = ["m0", "m1", "m2"].map(Name::new).into_iter().zip(capacities).collect();
        changes(&basis, Program::JAVA)
    };
    let (replace, stop) = (PlannedChange::Replace("m0".into()), PlannedChange::Without("m0".into()));
    assert!(!with([10.0, 12.0, 12.0]).contains(&replace));
    assert_eq!(with([1.0, 12.0, 12.0]), [replace.clone(), stop]);
    assert_eq!(with([1.0, 3.0, 3.0]), [replace]);
}

#[test]
fn no_option_blames_a_member_that_one_more_commit_would_clear() {
    let mut basis = basis(Protocol::Classic);
    basis.pace.capacity = ["m0", "m1", "m2"].map(Name::new).into_iter().zip([7.0, 12.0, 12.0]).collect();
    let is_blamed =
        |error| basis.slow_member(&[("m0".into(), error)].into()).is_some_and(|slow| slow.member_index == 0);
    assert_eq!([1.0, 4.0].map(is_blamed), [true, false]);
}

#[test]
fn a_switch_to_saramas_round_robin_is_approximate_where_its_versions_disagree() {
    use crate::assign::client::Client;
    use crate::assign::client_model::ClientModel;
    let is_approximate = |partitions: u32, client| {
        let mut basis = basis(Protocol::Classic);
        (basis.input.topics[0].partitions, basis.input.topics[0].lags) =
            (Some(partitions), vec![1; partitions as usize]);
        basis.why_plan_is_approximate(Assignor::RoundRobin, ClientModel { client, fits: true }).is_some()
    };
    assert!(is_approximate(12, Client::Sarama));
    assert!(!is_approximate(6, Client::Sarama) && !is_approximate(12, Client::Java));
}

#[test]
fn a_what_if_is_approximate_if_the_current_assignment_is_not_reproduced() {
    let mut basis = basis(Protocol::Classic);
    let approximate = |basis: &Basis, assignor| basis.answer(&asked(assignor)).unwrap().plan.approximate;
    assert!(!approximate(&basis, Assignor::Range));
    basis.assignor = Some("roundrobin".into());
    assert!(approximate(&basis, Assignor::Range) && !approximate(&basis, Assignor::LagBalanced));
}

#[test]
fn no_assignor_is_offered_that_would_overload_a_member_without_a_backlog() {
    let mut basis = basis(Protocol::Classic);
    basis.pace.backlog = vec![vec![600, 300, 0, 0, 0, 0]];
    assert!(changes(&basis, Program::LIBRDKAFKA).contains(&PlannedChange::Assignor(Assignor::RoundRobin, 0)));
    // Roundrobin puts these two together.
    (basis.pace.written[0][2], basis.pace.written[0][5]) = (Some(8.0), Some(8.0));
    assert!(!changes(&basis, Program::LIBRDKAFKA).contains(&PlannedChange::Assignor(Assignor::RoundRobin, 0)));
}
