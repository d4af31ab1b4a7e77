use super::*;
use crate::diagnosis::rebalances::{HourlyCost, IdleReason};

#[test]
fn a_skewed_lag_needs_another_assignment() {
    let mut scene = Scene::new();
    scene.in_trouble();
    scene.drain = Drain::Never;
    scene.plan = Some(Plan {
        moves: 2,
        largest: (107_000, 48_000),
        drain: Drain::In(seconds(160)),
        gains: true,
        assignor: Assignor::RoundRobin,
    });
    scene.nearest = Some(("partition.assignment.strategy", "Sticky", Assignor::Sticky, 59_000));
    let said = scene.says("skewed_lag").unwrap();
    assert!(said.starts_with("Switch to the roundrobin assignor: drains in 2m40s (now never), 2 moves."), "{said}");
    assert_eq!(
        scene.value("partition.assignment.strategy").as_deref(),
        Some("org.apache.kafka.clients.consumer.RoundRobinAssignor,org.apache.kafka.clients.consumer.RangeAssignor")
    );
    scene.plan = None;
    scene.rows = vec![PlanOption {
        moved_partition_count: 2,
        ..row(plan::PlannedChange::Assignor(Assignor::LagBalanced, 1), seconds(160))
    }];
    let expected = "Apply the lag-balanced plan with lagtop's Java assignor and add 1 member: drains in 2m40s (now \
    never), \
                    2 moves.";
    assert_eq!(scene.says("skewed_lag").unwrap(), expected);
    let command = "lagtop plan -b b:9092 -g 'my group' --members +1 --format properties";
    assert_eq!(scene.advice()[0].command(), Some(command));
    scene.extras.program = Program::of_library(Client::Unknown);
    scene.rows.push(PlanOption { added_members: 10, ..row(plan::PlannedChange::Members(12), seconds(60)) });
    assert!(scene.says("skewed_lag").unwrap().ends_with("Clients other than Java: 12 members (drains in 1m)."));
    scene.judgement.severity = Severity::Note;
    assert_eq!(scene.says("skewed_lag"), None, "moving partitions of a group that is fine helps nobody");
}

#[test]
fn frequent_rebalances_need_another_protocol() {
    let mut scene = Scene::new();
    scene.rebalances.frequency.per_hour = 8;
    let said = scene.says("eager_protocol").unwrap();
    assert!(said.contains("it pauses only the partitions that move, not all 2 members."), "{said}");
    let cost = HourlyCost { moved: 20, paused: 48, would_move: Some([20, 30, 8, 9, 8]), ..HourlyCost::default() };
    scene.rebalances.cost = Some(cost);
    assert!(scene.says("eager_protocol").unwrap().contains("81% fewer pauses"));
    scene.assignor = Some("cooperative-sticky".into());
    assert_eq!(scene.says("eager_protocol"), None);
    scene.assignor = Some("stream".into());
    assert_eq!(scene.says("eager_protocol"), None, "Kafka Streams");
    scene.assignor = Some("range".into());
    scene.rebalances.frequency.per_hour = 4;
    assert_eq!(scene.says("eager_protocol"), None);
}

#[test]
fn several_small_topics_need_an_assignor_over_all() {
    let mut scene = Scene::new();
    scene.members[1].idle = Some(IdleReason::LeftOut);
    let said = scene.says("small_topics").unwrap();
    assert!(
        said.starts_with("Switch to the cooperative-sticky assignor, to use the 1 member that range leaves out."),
        "{said}"
    );
    (scene.kind, scene.assignor) = (GroupKind::Consumer, Some("range".into()));
    assert!(scene.says("small_topics").is_some());
    assert_eq!(scene.value("group.remote.assignor").as_deref(), Some("uniform"));
    scene.assignor = Some("uniform".into());
    assert_eq!(scene.says("small_topics"), None);
}

#[test]
fn an_assignor_is_named_as_the_client_spells_it_and_only_if_it_has_it() {
    let mut scene = Scene::new();
    scene.rebalances.frequency.per_hour = 8;
    scene.extras.program = Program::of_library(Client::Librdkafka);
    assert_eq!(scene.value("partition.assignment.strategy").as_deref(), Some("cooperative-sticky"));
    assert!(scene.says("eager_protocol").unwrap().contains("Stop all members first"));
    scene.extras.program = Program::of_library(Client::FranzGo);
    assert_eq!(scene.value("kgo.Balancers").as_deref(), Some("kgo.CooperativeStickyBalancer(),kgo.RangeBalancer()"));
    scene.extras.program = Program::of_library(Client::Unknown);
    assert_eq!((scene.remedies(), scene.value("partition.assignment.strategy")), (vec!["eager_protocol"], None));
    for client in [Client::KafkaGo, Client::KafkaJs, Client::Aiokafka, Client::KafkaPython { version: (2, 0) }] {
        scene.extras.program = Program::of_library(client);
        assert_eq!(scene.advice(), [], "{client:?}");
    }
}
