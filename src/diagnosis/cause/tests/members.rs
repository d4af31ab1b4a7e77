use super::*;
use crate::diagnosis::rebalances::IdleReason;

#[test]
fn members_without_a_partition_of_their_own_are_counted() {
    let mut scene = Scene::new();
    scene.members.push(scene.members[0].clone());
    let idle = IdleReason::MoreMembersThanPartitions { members: 3, partitions: 2 };
    scene.members[2].idle = Some(idle);
    let said = scene.says("surplus_members").unwrap();
    assert!(said == "Stop 1 member, or add 1 partition: 1 of 3 members is surplus.", "{said}");
    assert_eq!(scene.value("partitions").as_deref(), Some("3"));
    scene.members[2].idle_assumed = true;
    assert_eq!(scene.says("surplus_members"), None, "others may subscribe to something else");
}

#[test]
fn a_lag_that_grows_needs_more_members() {
    let mut scene = Scene::new();
    scene.in_trouble();
    scene.partitions[0].lag = PartitionLag::Known(1000);
    scene.drain = Drain::Never;
    scene.needed = Some(Needed { to_fall: Some(3), in_time: Some(5), most: 6 });
    let said = scene.says("more_members").unwrap();
    assert!(said.starts_with("Scale from 2 to 5 members, to clear the lag within 30m."), "{said}");
    assert!(said.contains("If the throughput has not risen at 3, stop and look for a slow database"), "{said}");
    scene.needed = Some(Needed { to_fall: Some(6), in_time: None, most: 6 });
    assert!(scene.says("more_members").unwrap().starts_with("Scale from 2 to 6 members, to shrink the lag."));
    scene.needed = Some(Needed { to_fall: None, in_time: None, most: 6 });
    assert!(scene.says("more_members").unwrap().starts_with("Add partitions and members, or speed up"));
    // Another assignment is enough.
    scene.plan = Some(Plan { drain: Drain::In(seconds(600)), gains: true, ..Plan::default() });
    assert_eq!(scene.says("more_members"), None);
    scene.plan = None;
    scene.drain = Drain::In(seconds(1000));
    assert_eq!(scene.says("more_members"), None, "it is gone in time");
    scene.drain = Drain::In(seconds(7200));
    scene.needed = Some(Needed { to_fall: Some(3), in_time: Some(4), most: 6 });
    assert_eq!(
        scene.says("more_members").unwrap(),
        "Scale from 2 to 4 members, to clear the lag within 30m.".to_owned() + OR_CONCURRENCY
    );
    scene.rows = vec![PlanOption { added_members: 2, ..row(plan::PlannedChange::Members(4), seconds(2880)) }];
    assert!(scene.says("more_members").unwrap().contains("to clear the lag in 48m."), "as the option says");
    scene.partitions[0].lag = PartitionLag::Known(6);
    assert_eq!(scene.says("more_members"), None, "a retry topic that is read with a delay");
}

#[test]
fn a_slow_member_is_named_instead_of_asking_for_more() {
    let mut scene = Scene::new();
    scene.in_trouble();
    scene.partitions[0].lag = PartitionLag::Known(1000);
    (scene.drain, scene.needed) = (Drain::Never, Some(Needed { to_fall: Some(6), in_time: Some(12), most: 12 }));
    scene.extras.identities = vec![MemberIdentity { host: "/10.0.0.7".into(), ..MemberIdentity::default() }];
    let slow =
        SlowMember { capacity: 4.0, median_peer_consume_rate: 8.0, peers_keep_up: true, ..SlowMember::default() };
    scene.slow_member = Some(slow);
    scene.extras.has_read_one_partition = true;
    assert_eq!(scene.remedies(), ["where_to_look"], "the records of its only partition may cost more");
    let text = scene.says("where_to_look").unwrap();
    assert!(text.contains("Take thread dumps of a on 10.0.0.7: it or its records"), "{text}");
    scene.extras.has_read_one_partition = false;
    assert_eq!(
        scene.says("slow_member").unwrap(),
        "Probably a slow member: a reads 4/s, the others at least 8/s. Check or replace a on 10.0.0.7. If its \
         replacement is as slow, the cause is in its host or its records."
    );
    assert_eq!(scene.remedies(), ["slow_member"]);
}

#[test]
fn idle_members_that_restarted_are_surplus_only_while_one_is_idle_or_away() {
    let mut scene = Scene::new();
    let idle = DepartureEvidence { idle: true, back_after: Some(seconds(2)), ..DepartureEvidence::default() };
    for client in ["a", "b"] {
        scene.went(client, DepartureCause::CannotTell, &idle);
    }
    let mut remedies = |joined| {
        for rebalance in Arc::make_mut(&mut scene.rebalances.list).iter_mut().map(Arc::make_mut) {
            (rebalance.ended, rebalance.joined.count) = (Wall(NOW - 100_000), joined);
        }
        scene.remedies()
    };
    assert_eq!(remedies(0), ["surplus_members"]);
    assert!(remedies(1).is_empty());
}
