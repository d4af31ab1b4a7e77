use super::*;
use crate::diagnosis::rebalances::{GroupEvent, GroupEventKind};
use crate::diagnosis::verdict::{Position, Readers, Records};

#[test]
fn connect_has_its_own_settings_and_status() {
    let mut scene = Scene::new();
    (scene.extras.group, scene.extras.program) = ("connect-orders".into(), "connect".parse().unwrap());
    let nobody = Readers::NoMembers { lag: Records::default(), growing: true };
    scene.finds(Verdict::Stopped, Severity::Critical, nobody, 0);
    assert!(scene.says("no_consumers").unwrap().contains("(GET /connectors/orders/status): a failed task"));

    let mut scene = Scene::new();
    scene.extras.program = "connect".parse().unwrap();
    scene.in_trouble();
    scene.partitions[0].lag = PartitionLag::Known(9000);
    (scene.drain, scene.needed) = (Drain::Never, Some(Needed { to_fall: Some(3), in_time: Some(3), most: 12 }));
    assert!(scene.says("more_members").unwrap().ends_with("Members are added with tasks.max."));
    scene.finds(Verdict::Stalled, Severity::Warn, Position::PastEnd { by: 5 }, 0);
    assert_eq!(scene.advice()[0].found.settings[0].name, "consumer.override.auto.offset.reset");
}

#[test]
fn the_setting_of_a_kip_848_group_has_the_prefix_of_its_framework() {
    for (program, name) in [
        ("connect", "consumer.override.group.remote.assignor"),
        ("spring", "spring.kafka.consumer.properties.group.remote.assignor"),
    ] {
        let mut scene = Scene::new();
        (scene.kind, scene.extras.program) = (GroupKind::Consumer, program.parse().unwrap());
        scene.members[1].idle = Some(crate::diagnosis::rebalances::IdleReason::LeftOut);
        assert_eq!(scene.value(name).as_deref(), Some("uniform"));
    }
}

#[test]
fn retry_topics_wait_and_dead_letter_topics_do_not() {
    for (topic, waits) in
        [("a-retry", true), ("a-retry-160000", true), ("a-dlt", false), ("a.DLT", false), ("a-retry-log", false)]
    {
        let mut scene = Scene::new();
        let behind =
            crate::diagnosis::verdict::Distance::BehindBy { lag: Records::default(), threshold: 1, growing: false };
        scene.finds(Verdict::Lagging, Severity::Warn, behind, 0);
        (scene.partitions[0].topic, scene.partitions[0].lag) = (topic.into(), PartitionLag::Known(9000));
        (scene.drain, scene.needed) = (Drain::Never, Some(Needed { to_fall: Some(3), in_time: Some(3), most: 12 }));
        assert_eq!(scene.remedies(), [if waits { "waits_on_purpose" } else { "more_members" }], "{topic}");
    }
}

#[test]
fn two_applications_share_a_group_id() {
    let topics = |names: &[&str]| Some(names.iter().map(|name| Name::new(*name)).collect());
    let mut scene = Scene::new();
    scene.extras.identities = ["x", "y"].map(|host| MemberIdentity { host: host.into(), ..Default::default() }).into();
    // A deployment adds a topic.
    scene.extras.subscriptions = vec![topics(&["a"]), topics(&["a", "b"])];
    assert_eq!(scene.advice(), []);
    scene.extras.subscriptions[1] = topics(&["b"]);
    assert!(scene.says("shared_group_id").unwrap().starts_with("Some members subscribe to a, others to b"));
    assert!(scene.says("shared_group_id").unwrap().contains("by default it starts at the end, and skips the backlog"));
    scene.extras.identities = vec![MemberIdentity::default(); 2];
    assert_eq!(scene.advice(), [], "one host has a listener for each topic");

    let mut scene = Scene::new();
    scene.finds(Verdict::Rewound, Severity::Warn, Position::Rewound { from: 9, to: 1, ago: seconds(1) }, 0);
    let what =
        GroupEventKind::CommitsBack { partitions: 1, records: 8, topic: "t".into(), partition: 0, from: 9, to: 1 };
    let event = Arc::new(GroupEvent { group: "g".into(), wall: Wall(NOW), log: None, what });
    for expected in ["where_to_look", "where_to_look", "shared_group_id"] {
        Arc::make_mut(&mut scene.rebalances.side).push(event.clone());
        assert_eq!(scene.remedies(), [expected]);
    }
}

#[test]
fn advice_has_the_caveat_of_a_setting_that_it_names() {
    let mut scene = Scene::new();
    scene.extras.program = "clickhouse".parse().unwrap();
    scene.in_trouble();
    scene.partitions[0].lag = PartitionLag::Known(9000);
    (scene.drain, scene.needed) = (Drain::Never, Some(Needed { to_fall: Some(20), in_time: Some(20), most: 24 }));
    assert!(scene.says("more_members").unwrap().contains("than 16 or its number of cores"));

    let mut scene = Scene::new();
    scene.finds(Verdict::Stalled, Severity::Warn, Position::PastEnd { by: 5 }, 0);
    for (program, ending) in [
        ("flink", "scan.startup.mode. By default, it starts at the group's offsets, and fails without them."),
        ("connect", "override.policy=All on the workers."),
        ("clickhouse", "--to-latest skips them."),
    ] {
        scene.extras.program = program.parse().unwrap();
        assert!(scene.says("past_end").unwrap().ends_with(ending), "{program}");
    }
}
