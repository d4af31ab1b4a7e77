use std::time::Duration;

use super::*;

#[test]
fn creation_then_the_first_generation() {
    let mut log = Log::new();
    log.at(1000, [created()]);
    // Generation 1 never synced.
    log.at(3000, [generation(2, vec![holding("a", &[0, 1]), holding("b", &[2])], &[])]);
    assert_eq!(log.side(), ["group created"]);
    let first = log.only();
    assert_eq!((first.from, first.to, first.missed), (Some(0), Some(2), 1));
    assert_eq!(first.joined.count, 2);
    assert_eq!(causes(&first), ["client-a @10.0.0.1 and 1 more joined"]);
    assert_eq!(moved(&first), (0, 3, 0, 3));
    assert_eq!(first.took, Took::AtLeast(Duration::ZERO));
    assert_eq!(first.log, Some((0, 2)));
    let summary = log.summary(4000);
    assert_eq!((summary.total, summary.total_lower_bound, summary.lower_bound), (1, false, false));
    assert_eq!(summary.since, Some(Wall(1000)));
}

#[test]
fn the_first_record_that_is_no_beginning_is_not_counted() {
    let mut log = Log::new();
    log.at(1000, [generation(7, vec![holding("a", &[0, 1])], &[])]);
    assert!(log.list().is_empty());
    let summary = log.summary(2000);
    assert!(summary.total_lower_bound && summary.lower_bound);
    // An hour later the last hour is covered all the same.
    assert!(!log.summary(1000 + 3_600_000).lower_bound);
    assert!(log.summary(999 + 3_600_000).lower_bound);
    log.at(5000, [generation(8, vec![holding("a", &[0]), holding("b", &[1])], &[])]);
    let next = log.only();
    assert_eq!((next.from, next.to, next.missed), (Some(7), Some(8), 0));
    assert_eq!(moves(&next), ["t-1 a>b"]);
    assert_eq!(moved(&next), (1, 0, 0, 2));
}

#[test]
fn the_first_record_of_an_old_broker_is_generation_1() {
    let mut log = Log::new();
    log.at(1000, [generation(1, vec![holding("a", &[0])], &[])]);
    assert_eq!(log.only().from, Some(0));
    assert!(!log.summary(2000).total_lower_bound);
}

#[test]
fn a_member_that_goes_leaves_its_partitions_to_others() {
    let mut log = Log::new();
    log.at(0, [created(), generation(1, vec![holding("a", &[0, 1]), holding("b", &[2, 3])], &[])]);
    let joined_at = Some(Wall(9_800));
    let members = vec![holding("b", &[0, 1, 2, 3])];
    let departure = Departure { member: member("a"), last_commit: Some(Wall(9_000)), lag_waiting: Some(true) };
    log.at(10_000, [what(Generation { generation: 2, joined_at, members, gone: vec![departure], ..consumer() })]);
    let second = log.last();
    assert_eq!(second.took, Took::AtLeast(Duration::from_millis(200)));
    assert_eq!((second.began, second.ended), (Wall(9_800), Wall(10_000)));
    assert_eq!(moves(&second), ["t-0 a>b", "t-1 a>b"]);
    assert_eq!(moved(&second), (2, 0, 0, 4));
    assert_eq!(
        causes(&second),
        ["client-a @10.0.0.1 left (probably closed by its application; last commit 0.8s before)"]
    );
    log.at(20_000, [generation(3, vec![], &["b"])]);
    assert!(log.last().emptied);
    assert_eq!(moved(&log.last()), (0, 0, 4, 4));
    // The group was empty and starts over, so its partitions are newly assigned.
    log.at(30_000, [generation(4, vec![holding("c", &[0, 1, 2, 3])], &[])]);
    assert_eq!(moved(&log.last()), (0, 4, 0, 4));
}

/// A round waits for all members. For a crashed one it waits until the session expires. A member that closed in the
/// meantime seems to have been silent just as long.
#[test]
fn who_went_with_others_may_have_waited_for_them() {
    let why = |quiet: i64, others: &[&str]| {
        let mut log = Log::new();
        let all = ["a", "b", "c"].into_iter().zip([&[0][..], &[1], &[2]]).map(|(id, held)| holding(id, held));
        log.at(0, [created(), generation(1, all.collect(), &[])]);
        let departure =
            Departure { member: member("a"), last_commit: Some(Wall(100_000 - quiet)), lag_waiting: Some(true) };
        let others = others.iter().map(|id| Departure { member: member(id), ..Departure::default() });
        let gone: Vec<Departure> = [departure].into_iter().chain(others).collect();
        let members = vec![holding("b", &[0, 1, 2])];
        log.at(100_000, [what(Generation { generation: 2, members, gone, ..consumer() })]);
        log.last().gone.list[0].why.verdict
    };
    assert_eq!((why(44_000, &["c"]), why(45_000, &["c"])), (DepartureCause::CannotTell, DepartureCause::Crashed));
    assert_eq!(why(2_000, &["c"]), DepartureCause::Left);
}

#[test]
fn the_same_generation_again_is_a_static_restart() {
    let mut log = Log::new();
    let with = |id: &str| EventMember { held: Some(held(&[0, 1])), ..fixed(id, "i") };
    log.at(0, [created(), generation(1, vec![with("a")], &[])]);
    log.at(5000, [generation(1, vec![with("a2")], &["a"])]);
    assert_eq!(log.list().len(), 1);
    assert_eq!(log.side(), ["group created", "static member client-a2 (i) @10.0.0.1 restarted"]);
    // It continues under the new id.
    log.at(9000, [generation(2, vec![with("a2"), holding("b", &[])], &[])]);
    assert_eq!(causes(&log.last()), ["client-b @10.0.0.1 joined"]);
    // It comes back with a rebalance that nothing else explains, so its session had expired. It neither left nor
    // joined.
    log.at(12_000, [generation(3, vec![with("a3"), holding("b", &[])], &["a2"])]);
    let last = log.last();
    assert_eq!(causes(&last), ["probably the session of static member client-a2 (i) @10.0.0.1 expired"]);
    assert_eq!(beside(&last), ["static member client-a3 (i) @10.0.0.1 came back"]);
    assert_eq!((last.joined.count, last.gone.count), (0, 0));
    assert_eq!(moved(&last), (0, 0, 0, 2));
    // It had committed right before, so its session had not expired.
    let gone = vec![Departure { member: with("a3"), last_commit: Some(Wall(15_000)), lag_waiting: None }];
    let members = vec![with("a4"), holding("b", &[])];
    log.at(16_000, [what(Generation { generation: 4, members, gone, ..consumer() })]);
    assert_eq!(causes(&log.last()), ["cause not recorded"]);
    // If there is another cause, the return is listed beside it.
    log.at(20_000, [generation(5, vec![with("a5"), holding("b", &[]), holding("c", &[])], &["a4"])]);
    let last = log.last();
    assert_eq!(causes(&last), ["client-c @10.0.0.1 joined"]);
    assert_eq!(beside(&last), ["static member client-a5 (i) @10.0.0.1 came back"]);
    let text = "client-c @10.0.0.1 joined (also: static member client-a5 (i) @10.0.0.1 came back)";
    assert_eq!(GroupEventKind::Rebalance(Arc::new(last)).to_string(), text);
}

#[test]
fn a_topic_that_was_dropped_makes_no_second_round() {
    let mut log = Log::new();
    let round = |generation, members| {
        let protocol = Some("cooperative-sticky".into());
        what(Generation { generation, protocol, members, ..consumer() })
    };
    let of = |topics: &[&str], partitions: &[i32]| EventMember {
        subscription: Some(topics.iter().map(|topic| Name::from(*topic)).collect()),
        ..holding("a", partitions)
    };
    log.at(0, [created(), round(1, vec![of(&["t", "u"], &[0, 1])])]);
    log.at(1000, [round(2, vec![of(&["u"], &[])])]);
    assert_eq!(moves(&log.last()), ["t-0 a>-", "t-1 a>-"]);
    log.at(2000, [round(3, vec![of(&["u"], &[])])]);
    assert_eq!(causes(&log.last()), ["cause not recorded"], "nothing that was free was handed out");
    // The topic is wanted again. Its partitions are newly assigned.
    log.at(3000, [round(4, vec![of(&["t", "u"], &[0, 1])])]);
    assert_eq!(moved(&log.last()), (0, 2, 0, 2));
    // A member that had to revoke joins again, whatever the leader assigns then.
    log.at(4000, [round(5, vec![of(&["t", "u"], &[0])]), round(6, vec![of(&["t", "u"], &[0])])]);
    assert_eq!(causes(&log.last()), ["probably second round of a cooperative rebalance"]);
    // After that, a free partition is no second round while it stays free, even if its topic is wanted.
    log.at(4500, [round(7, vec![of(&["t", "u"], &[0])])]);
    assert_eq!(causes(&log.last()), ["cause not recorded"]);
    log.at(5000, [round(8, vec![of(&["t", "u"], &[0, 1])])]);
    assert_eq!(causes(&log.last()), ["probably second round of a cooperative rebalance"]);
}

#[test]
fn a_cooperative_rebalance_hands_over_in_two_rounds() {
    hands_over_in_two_rounds("cooperative-sticky");
    hands_over_in_two_rounds("stream");
}

fn hands_over_in_two_rounds(protocol: &str) {
    let mut log = Log::new();
    let round = |generation, members| {
        let protocol = Some(protocol.into());
        what(Generation { generation, protocol, members, ..consumer() })
    };
    log.at(0, [created(), round(1, vec![holding("a", &[0, 1])])]);
    log.at(1000, [round(2, vec![holding("a", &[0]), holding("b", &[])])]);
    assert_eq!(moves(&log.last()), ["t-1 a>-"]);
    assert_eq!(moved(&log.last()), (0, 0, 1, 2));
    log.at(1500, [round(3, vec![holding("a", &[0]), holding("b", &[1])])]);
    let last = log.last();
    assert_eq!(causes(&last), ["probably second round of a cooperative rebalance"]);
    assert_eq!(moves(&last), ["t-1 a>b"]);
    // Another member may join in between.
    log.at(2000, [round(4, vec![holding("a", &[0]), holding("b", &[])])]);
    log.at(2500, [round(5, vec![holding("a", &[0]), holding("b", &[]), holding("c", &[1])])]);
    let told = ["client-c @10.0.0.1 joined", "probably second round of a cooperative rebalance"];
    assert_eq!(causes(&log.last()), told);
}

#[test]
fn subscription_assignor_and_partition_count_are_told() {
    let mut log = Log::new();
    log.at(0, [created(), generation(1, vec![holding("a", &[0, 1])], &[])]);
    log.at(1000, [generation(2, vec![holding("a", &[0, 1, 2])], &[])]);
    assert_eq!(causes(&log.last()), ["t went from 2 to 3 partitions"]);
    let other = EventMember { subscription: Some(vec!["u".into()].into()), ..holding("a", &[]) };
    log.at(2000, [generation(3, vec![other.clone()], &[])]);
    assert_eq!(causes(&log.last()), ["subscription of client-a @10.0.0.1 changed: +u -t"]);
    let sticky = Generation { generation: 4, protocol: Some("sticky".into()), members: vec![other], ..consumer() };
    log.at(3000, [what(sticky.clone())]);
    assert_eq!(causes(&log.last()), ["assignor changed from range to sticky"]);
    log.at(4000, [what(Generation { generation: 5, ..sticky })]);
    assert_eq!(causes(&log.last()), ["cause not recorded"]);
}

#[test]
fn more_partitions_are_a_cause_beside_others() {
    let mut log = Log::new();
    log.at(0, [created(), generation(1, vec![holding("a", &[0, 1])], &[])]);
    log.at(1000, [generation(2, vec![holding("a", &[0, 2]), holding("b", &[1])], &[])]);
    assert_eq!(causes(&log.last()), ["client-b @10.0.0.1 joined", "t went from 2 to 3 partitions"]);
    // This is certain only if all partitions were assigned before. An assignor may have left some out.
    log.at(2000, [generation(3, vec![holding("a", &[0]), holding("b", &[2])], &[])]);
    log.at(3000, [generation(4, vec![], &["a", "b"])]);
    log.at(4000, [generation(5, vec![holding("a", &[0, 2])], &[])]);
    log.at(5000, [generation(6, vec![holding("a", &[0, 2, 3])], &[])]);
    assert_eq!(causes(&log.last()), ["probably t went from 2 to 3 partitions"]);
    log.at(6000, [generation(7, vec![holding("a", &[0, 2, 3]), holding("b", &[4])], &[])]);
    assert_eq!(causes(&log.last()), ["client-b @10.0.0.1 joined"]);
    // A partition between two members of a cooperative group is not a new one.
    let round = |generation, members| {
        let protocol = Some("cooperative-sticky".into());
        what(Generation { generation, protocol, members, ..consumer() })
    };
    let mut log = Log::new();
    log.at(0, [created(), round(1, vec![holding("a", &[0, 1])])]);
    log.at(1000, [round(2, vec![holding("a", &[0]), holding("b", &[])])]);
    log.at(1500, [round(3, vec![holding("a", &[0]), holding("b", &[1])])]);
    assert_eq!(causes(&log.last()), ["probably second round of a cooperative rebalance"]);
}

#[test]
fn other_protocol_types_have_members_and_no_moves() {
    let mut log = Log::new();
    let connect = |generation, ids: &[&str]| {
        let members = ids.iter().map(|id| EventMember { subscription: None, ..member(id) }).collect();
        what(Generation { generation, protocol_type: "connect".into(), members, ..Generation::default() })
    };
    log.at(0, [created(), connect(1, &["a"]), connect(2, &["a", "b"])]);
    assert_eq!(log.last().moves, None);
    assert_eq!(causes(&log.last()), ["client-b @10.0.0.1 joined"]);
}

#[test]
fn a_lower_generation_is_another_group() {
    let mut log = Log::new();
    log.at(0, [generation(9, vec![holding("a", &[0])], &[])]);
    log.at(1000, [generation(1, vec![holding("b", &[0])], &[])]);
    assert!(log.list().is_empty());
    log.at(2000, [generation(2, vec![holding("b", &[0]), holding("c", &[])], &[])]);
    assert_eq!(log.only().joined.count, 1);
}

#[test]
fn deletion_and_a_new_beginning() {
    let mut log = Log::new();
    log.at(0, [created(), generation(1, vec![holding("a", &[0])], &[]), generation(2, vec![], &["a"])]);
    log.at(1000, [What::GroupGone]);
    log.at(2000, [created(), generation(1, vec![holding("b", &[0])], &[])]);
    assert_eq!(log.side(), ["group created", "group deleted", "group created"]);
    assert_eq!((log.last().from, log.last().to), (Some(0), Some(1)));
    assert_eq!(moved(&log.last()), (0, 1, 0, 1));
}

/// Six consumers go from generation 320 to 631 in three hours.
#[test]
fn a_storm_of_hundreds() {
    let mut log = Log::new();
    let (hours, first, last) = (3 * 3_600_000_i64, 320, 631);
    for number in first..=last {
        let wall = i64::from(number - first) * hours / i64::from(last - first);
        let members = (0..6).map(|place| holding(&format!("m{place}"), &[(place + number) % 6])).collect();
        log.at(wall, [generation(number, members, &[])]);
    }
    let summary = log.summary(hours);
    assert_eq!(summary.total, 311);
    assert!((103..=104).contains(&summary.frequency.per_hour), "{}", summary.frequency.per_hour);
    assert_eq!(summary.frequency.per_5min, 9);
    assert!(summary.frequency.storm.is_some() && !summary.lower_bound && summary.total_lower_bound);
    // The oldest slot is only partly within the hour.
    let strip = summary.frequency.strip.iter().sum::<u32>();
    assert!((102..=104).contains(&strip), "{strip}");
}

#[test]
fn a_name_that_is_found_later_stands_in_the_rebalances_of_its_member() {
    let mut log = Log::new();
    log.at(1000, [created(), generation(1, vec![holding("a", &[0])], &[])]);
    log.at(2000, [generation(2, vec![holding("b", &[0])], &["a"])]);
    let pod = crate::model::HostName::of_address("pay-7d4b9".into());
    log.history.name_members(&"g".into(), &[("a".into(), pod.clone())].into());
    let [joined, left] = [0, 1].map(|index| Arc::clone(&log.list()[index]));
    assert_eq!(causes(&joined), ["client-a @pay-7d4b9 joined"]);
    assert_eq!(left.gone.list[0].who.host_name, Some(pod.clone()));
    assert_eq!(left.moves.as_ref().unwrap().list[0].from.as_ref().unwrap().host_name, Some(pod));
    assert_eq!(left.joined.list[0].host_name, None);
    assert_eq!(log.history.feed().iter().filter(|event| event.what.to_string().contains("@pay-7d4b9")).count(), 2);
}
