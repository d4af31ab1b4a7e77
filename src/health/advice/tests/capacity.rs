use super::*;
use crate::health::TimeLag;
use crate::health::changes::Change;
use crate::health::lag_rise::{Flow, LagRise, RiseCause};
use crate::health::verdict::{Distance, Remark, Silence, Unresolved};

/// Two members of 500 records a second are behind, and eight would keep up.
fn overloaded() -> Scene {
    let mut scene = Scene::new();
    scene.in_trouble();
    scene.partitions.iter_mut().for_each(|partition| partition.lag = PartitionLag::Known(9000));
    scene.context.backlogs = vec![Backlog { exists: true, age: seconds(300), ..Backlog::default() }; 2];
    (scene.drain, scene.needed) = (Drain::Never, Some(Needed { to_fall: Some(8), in_time: Some(8), most: 12 }));
    scene
}

fn change(members: (usize, usize), replaced: usize, before: f64, after: Option<f64>) -> Change {
    let (began, ended) = (Wall(NOW - 200_000), Wall(NOW - 180_000));
    Change {
        began,
        ended,
        members,
        replaced,
        before: Some(before),
        after,
        is_in_open_incident: true,
        ..Change::default()
    }
}

fn output_fell(began: i64) -> LagRise {
    let (before, during) = (Flow { input: 2000.0, output: 2000.0 }, Flow { input: 2000.0, output: 1000.0 });
    let (cause, lasted) = (RiseCause::OutputDown, seconds(180));
    LagRise { cause, began: Wall(began), lasted, records: 18_000, before: Some(before), during, event: None }
}

#[test]
fn a_scale_out_is_tried_awaited_and_judged() {
    let mut scene = overloaded();
    assert!(scene.says("more_members").unwrap().contains("Try 4 first"));
    scene.context.changes = vec![change((1, 2), 0, 1000.0, None)];
    assert_eq!(scene.remedies(), ["await_effect"]);
    scene.context.changes[0].after = Some(1020.0);
    assert_eq!(scene.remedies(), ["shared_limit"]);
    assert!(scene.says("shared_limit").unwrap().starts_with("2 members read no more than 1 did (1.02k/s). Check the"));
    let quota = |id: Option<&str>, bytes_per_second| crate::model::FetchQuota {
        client_id: id.map(Name::new),
        bytes_per_second,
    };
    scene.context.fetch_quotas = [quota(None, 5_000_000), quota(Some("pay"), 2000)].into();
    assert!(scene.says("shared_limit").unwrap().ends_with("or the default fetch quota of 5MB/s."));
    scene.context.identities = vec![MemberIdentity { client_id: "pay".into(), ..MemberIdentity::default() }];
    assert!(scene.says("shared_limit").unwrap().ends_with("or pay's fetch quota of 2kB/s."));
    scene.context.changes[0].before = Some(500.0);
    assert_eq!(scene.says("more_members").unwrap(), "8 members would clear the lag within 30m (now 2).");
}

#[test]
fn a_fall_of_the_output_is_blamed_on_a_deployment_only_at_its_time() {
    let mut scene = overloaded();
    scene.context.changes = vec![Change { is_in_open_incident: false, ..change((2, 2), 2, 2000.0, Some(1000.0)) }];
    scene.context.lag_rise = Some(output_fell(NOW - 190_000));
    assert_eq!(scene.remedies(), ["slow_deployment"]);
    assert!(scene.says("slow_deployment").unwrap().contains("with the deployment 3m ago. Roll it back"));
    scene.context.lag_rise = Some(output_fell(NOW - 900_000));
    scene.needed = Some(Needed { to_fall: Some(3), in_time: Some(3), most: 12 });
    assert_eq!(scene.remedies(), ["more_members"]);
    assert!(scene.says("more_members").unwrap().contains("But its output fell"));
    // The rollback has not helped.
    scene.context.lag_rise = Some(output_fell(NOW - 190_000));
    scene.context.changes.push(Change { began: Wall(NOW - 70_000), ..change((2, 2), 2, 1000.0, Some(1000.0)) });
    assert_eq!(scene.remedies(), ["more_members"]);
}

#[test]
fn a_steady_age_gets_the_configuration_that_accepts_it() {
    let mut scene = overloaded();
    scene.context.group = "mail[eu]".into();
    let steady = Distance::Steady { level: seconds(120), threshold: seconds(60) };
    scene.finds(Verdict::Lagging, Severity::Warn, steady, 0);
    assert_eq!(scene.remedies(), ["more_members"], "other partitions of the topic are read at once");
    scene.context.backlogs[0].may_wait = true;
    assert_eq!(scene.remedies(), ["waits_on_purpose"]);
    let text = scene.says("waits_on_purpose").unwrap();
    assert!(text.contains("Add a member. If the delay is intended"), "{text}");
    assert_eq!(
        scene.advice()[0].configuration(),
        Some("[[thresholds.group]]\nmatch = \"mail[[]eu[]]\"\ntime-lag = \"3m\"")
    );
    scene.context.changes = vec![change((1, 2), 0, 1000.0, Some(1000.0))];
    assert!(scene.says("waits_on_purpose").unwrap().starts_with("The age is the same with 2 members as with 1"));
}

#[test]
fn housekeeping_is_no_answer_to_trouble() {
    let mut scene = Scene::new();
    let idle = Some(crate::health::IdleReason::MoreMembersThanPartitions { members: 3, partitions: 2 });
    scene.members.push(Member { idle, ..Member::default() });
    assert!(!scene.advice()[0].is_secondary());
    for verdict in [Verdict::Stalled, Verdict::Stopped, Verdict::Lagging, Verdict::Rewound, Verdict::Rebalancing] {
        scene.judgement.reasons.clear();
        scene.finds(verdict, Severity::Warn, Distance::CaughtUp, 0);
        assert_eq!(scene.remedies(), ["where_to_look", "surplus_members"]);
    }
}

#[test]
fn trouble_that_is_carried_is_not_answered_by_a_remark() {
    let mut scene = overloaded();
    let idle = Some(crate::health::IdleReason::MoreMembersThanPartitions { members: 3, partitions: 2 });
    scene.members.push(Member { idle, ..Member::default() });
    let (severity, lasting, time) = (Severity::Warn, seconds(200), TimeLag::Unknown);
    for (verdict, first) in [(Verdict::Lagging, "more_members"), (Verdict::Stopped, "where_to_look")] {
        scene.judgement.reasons.clear();
        scene.finds(verdict, severity, Unresolved { verdict, severity, lasting, time }, 0);
        scene.finds(verdict, severity, Remark::Idle { members: 1, of: 3 }, 0);
        assert_eq!(scene.remedies(), [first, "surplus_members"]);
    }
    assert_eq!(causes(&scene), ["costly_records", "silent_members"]);
}

#[test]
fn a_backlog_that_drains_gets_no_cause_while_its_verdict_is_held() {
    let mut scene = overloaded();
    scene.context.kept_up_with = vec![None; 2];
    let (verdict, severity, time) = (Verdict::Lagging, Severity::Warn, TimeLag::Unknown);
    scene.finds(verdict, severity, Unresolved { verdict, severity, lasting: seconds(200), time }, 0);
    let catching_up = Distance::CatchingUp { time, estimate: None };
    scene.judgement.reasons.push(Finding::new(Severity::Note, Verdict::CatchingUp, catching_up));
    scene.drain = Drain::In(seconds(60));
    scene.context.fetch_quotas = [crate::model::FetchQuota { client_id: None, bytes_per_second: 1024 }].into();
    let text = scene.says("where_to_look").unwrap();
    assert_eq!(text, "Its backlog has begun to drain. Watch the next commits before you change anything.");
    // Another partition is still behind.
    scene.finds(verdict, severity, Distance::Steady { level: seconds(300), threshold: seconds(60) }, 1);
    assert_eq!(causes(&scene), ["more_members", "shared_limit"]);
}

#[test]
fn a_scale_out_is_not_advised_again_until_it_has_helped() {
    let mut scene = overloaded();
    scene.context.kept_up_with = vec![None; 2];
    scene.finds(
        Verdict::Lagging,
        Severity::Critical,
        Distance::Steady { level: seconds(300), threshold: seconds(60) },
        0,
    );
    let long_ago = Wall(NOW - 400_000);
    scene.context.changes = vec![Change { ended: long_ago, ..change((1, 2), 0, 1000.0, None) }];
    assert_eq!(causes(&scene), ["shared_limit", "costly_records"]);
    assert_eq!(scene.remedies(), ["where_to_look"], "its effect is still not measured");
    scene.context.changes = vec![change((4, 5), 0, 1000.0, Some(990.0))];
    assert_eq!(scene.remedies(), ["where_to_look"], "the step is too small to prove a shared limit");
    assert!(scene.says("where_to_look").unwrap().starts_with("The last members got no partitions."));
    // The last members got no partitions.
    scene.context.changes = vec![change((1, 2), 0, 1000.0, Some(1000.0)), change((2, 5), 0, 1000.0, Some(1000.0))];
    assert_eq!(scene.remedies(), ["shared_limit"]);
}

#[test]
fn a_replacement_that_changed_nothing_points_to_what_all_members_call() {
    let mut scene = overloaded();
    scene.context.changes = vec![change((2, 2), 1, 1000.0, Some(1000.0))];
    assert_eq!(causes(&scene), ["more_members", "shared_limit"]);
    assert!(scene.says("more_members").unwrap().contains("But a new member changed nothing: first check the database"));
}

#[test]
fn a_replacement_is_not_replaced_but_another_slow_member_is() {
    let mut scene = overloaded();
    let who = |id: &str| MemberIdentity { id: id.into(), ..MemberIdentity::default() };
    scene.context.identities = vec![who("old"), who("new")];
    scene.context.changes = vec![change((2, 2), 1, 1000.0, Some(1000.0))];
    let joined = Members { count: 1, list: vec![Arc::new(who("new"))] };
    let rebalance = Rebalance { began: scene.context.changes[0].began, joined, ..Rebalance::default() };
    Arc::make_mut(&mut scene.rebalances.list).push(Arc::new(rebalance));
    let is_blamed = [0, 1].map(|member| {
        let slow =
            SlowMember { member, capacity: 50.0, peer_rate: 500.0, peers_keep_up: true, ..SlowMember::default() };
        scene.context.slow_member = Some(slow);
        scene.says("slow_member").is_some()
    });
    assert_eq!(is_blamed, [true, false]);
}

#[test]
fn a_silent_member_is_restarted_once() {
    let mut scene = overloaded();
    scene.partitions[1].owner = Some(0);
    scene.finds(
        Verdict::Stopped,
        Severity::Critical,
        Silence::Silent { silent: seconds(300), patience: seconds(60) },
        0,
    );
    assert!(scene.says("silent_members").unwrap().contains("then restart it"));
    scene.context.changes = vec![change((1, 1), 1, 0.0, None)];
    assert_eq!(causes(&scene), ["stuck_record", "costly_records"]);
    assert!(scene.says("silent_members").unwrap().starts_with("a has stopped, although a member was replaced."));
}

#[test]
fn a_new_owner_is_not_blamed_for_the_silence_before_it() {
    let mut scene = overloaded();
    let silent = Silence::Silent { silent: seconds(300), patience: seconds(60) };
    scene.finds(Verdict::Stopped, Severity::Critical, silent, 0);
    scene.context.backlogs[0].new_owners = 1;
    let first_remedies = [15_000, 90_000].map(|ago| {
        scene.rebalances.list = Arc::new(vec![Arc::new(Rebalance { ended: Wall(NOW - ago), ..Rebalance::default() })]);
        scene.remedies()[0]
    });
    assert_eq!(first_remedies, ["where_to_look", "silent_members"]);
}

/// The cause and its alternative in the first piece of advice.
fn causes(scene: &Scene) -> [String; 2] {
    let first = &scene.advice()[0];
    let figure = |name| match first.found.figures.iter().find(|(it, _)| *it == name) {
        Some((_, Figure::Name(remedy))) => remedy.to_string(),
        _ => first.remedy.to_owned(),
    };
    [figure("cause"), figure("alternative")]
}

#[test]
fn a_member_is_not_blamed_for_an_input_that_nobody_has_handled() {
    let mut scene = overloaded();
    (scene.drain, scene.needed) = (Drain::Unknown, None);
    scene.members.iter_mut().for_each(|member| member.capacity = None);
    let no_trend = Distance::NoTrend { time: TimeLag::Unknown, threshold: seconds(60), watched: seconds(90) };
    scene.finds(Verdict::Lagging, Severity::Warn, no_trend, 1);
    (scene.context.backlogs[0], scene.context.kept_up_with) = (Backlog::default(), vec![None; 2]);
    assert_eq!(causes(&scene), ["slow_member", "costly_records"], "both have the same input");
    scene.partitions[1].written = Some(200.0);
    assert_eq!(causes(&scene), ["hot_partition", "slow_member"]);
    scene.partitions.push(Partition { number: 2, ..scene.partitions[1].clone() });
    scene.context.backlogs.push(scene.context.backlogs[1]);
    assert_eq!(causes(&scene), ["skewed_lag", "slow_member"]);
    assert!(scene.says("where_to_look").unwrap().starts_with("b receives 400/s, the others at most 100/s. Even out"));
    for kept_up_with in [[Some(400.0), None], [None, Some(400.0)]] {
        scene.context.kept_up_with = kept_up_with.into();
        assert_eq!(causes(&scene), ["slow_member", "costly_records"], "{kept_up_with:?}");
    }
}

#[test]
fn without_a_capacity_the_two_causes_follow_from_who_is_behind() {
    let mut scene = overloaded();
    (scene.drain, scene.needed) = (Drain::Unknown, None);
    scene.members.iter_mut().for_each(|member| member.capacity = None);
    let no_trend = Distance::NoTrend { time: TimeLag::Unknown, threshold: seconds(60), watched: seconds(90) };
    scene.finds(Verdict::Lagging, Severity::Warn, no_trend, 0);
    scene.context.kept_up_with = vec![Some(100.0); 2];
    assert_eq!(causes(&scene), ["shared_limit", "costly_records"]);
    scene.context.kept_up_with = vec![Some(50.0); 2];
    assert_eq!(causes(&scene), ["more_members", "shared_limit"]);
    scene.context.backlogs[0] = Backlog::default();
    assert_eq!(causes(&scene), ["hot_partition", "more_members"]);
    scene.context.kept_up_with = vec![Some(100.0); 2];
    assert_eq!(causes(&scene), ["slow_member", "costly_records"]);
    scene.context.changes = vec![Change { precedes_open_incident: true, ..change((2, 2), 2, 200.0, Some(200.0)) }];
    assert_eq!(causes(&scene), ["slow_member", "costly_records"], "this version has kept up");
    let (before, during) = (Flow { input: 100.0, output: 100.0 }, Flow { input: 200.0, output: 100.0 });
    scene.context.lag_rise =
        Some(LagRise { cause: RiseCause::InputUp, before: Some(before), during, ..output_fell(NOW) });
    assert_eq!(causes(&scene), ["hot_partition", "more_members"], "the rise of the lag shows more input");
    (scene.context.lag_rise, scene.context.kept_up_with) = (None, vec![None; 2]);
    assert_eq!(causes(&scene), ["slow_deployment", "more_members"]);
    scene.context.lag_rise = Some(output_fell(NOW - 190_000));
    assert_eq!(causes(&scene), ["slow_deployment", "costly_records"]);
    scene.context.changes = vec![change((2, 2), 1, 200.0, Some(200.0))];
    assert_eq!(causes(&scene), ["costly_records", "shared_limit"]);
    scene.context.backlogs[1].silent = seconds(290);
    assert_eq!(causes(&scene), ["silent_members", "stuck_record"]);
    assert!(scene.says("where_to_look").unwrap().starts_with("b has committed nothing for 4m50s."));
    scene.context.fetch_quotas = [crate::model::FetchQuota { client_id: None, bytes_per_second: 2000 }].into();
    assert!(scene.says("where_to_look").unwrap().ends_with("Or the default fetch quota of 2kB/s holds it back."));

    // The same owner keeps up with its other partition.
    scene.partitions[0].owner = Some(1);
    assert!(scene.says("left_behind").unwrap().starts_with("t-1 has not moved for 4m50s"));
    assert_eq!(
        (causes(&scene), scene.advice()[0].command()),
        (["stuck_record", "costly_records"].map(String::from), None)
    );
}

#[test]
fn a_member_that_has_kept_up_with_more_is_slow_and_its_version_is_not_to_blame() {
    let mut scene = overloaded();
    scene.context.identities = vec![MemberIdentity::default(); 2];
    scene.context.changes = vec![Change { is_in_open_incident: false, ..change((2, 2), 2, 2000.0, Some(1000.0)) }];
    scene.context.lag_rise = Some(output_fell(NOW - 190_000));
    scene.context.backlogs[0] = Backlog::default();
    scene.context.kept_up_with = vec![Some(900.0); 2];
    assert_eq!(scene.remedies()[0], "slow_member");
    assert!(scene.says("slow_member").unwrap().contains("it reads 500/s, and has kept up with 900/s before"));
    scene.partitions[0].owner = Some(1);
    assert_eq!(causes(&scene), ["slow_member", "shared_limit"], "no other member rules out what it calls");
    let idle = scene.members.pop();
    scene.partitions.iter_mut().for_each(|partition| partition.owner = Some(0));
    assert_eq!(causes(&scene), ["more_members", "shared_limit"], "a second member tells, and may cure");
    scene.members.extend(idle);
    scene.partitions.iter_mut().for_each(|partition| partition.owner = Some(1));
    scene.context.changes = vec![change((1, 1), 1, 500.0, Some(500.0))];
    assert_eq!(scene.remedies(), ["more_members"], "the one before was replaced while it kept up");
    scene.context.backlogs[1].slowest_before = Some(900.0);
    assert_eq!(causes(&scene), ["costly_records", "shared_limit"], "another one is as slow");
    (scene.context.changes, scene.context.kept_up_with) = (Vec::new(), vec![Some(570.0); 2]);
    assert_eq!(scene.remedies(), ["more_members"], "so small a fall may be an error of either figure");
}
