use super::*;
use crate::diagnosis::cause::lag_rise::{LagRise, RiseCause};
use crate::diagnosis::evidence::TimeLag;
use crate::diagnosis::evidence::history::ProduceConsumeRates;
use crate::diagnosis::rebalances::{Change, MemberReplacementCause};
use crate::diagnosis::verdict::{Distance, Rebalancing, Remark, Silence, Unresolved};

/// Two members of 500 records a second are behind, and eight would keep up.
fn overloaded() -> Scene {
    let mut scene = Scene::new();
    scene.in_trouble();
    scene.partitions.iter_mut().for_each(|partition| partition.lag = PartitionLag::Known(9000));
    scene.extras.backlogs = vec![Backlog { exists: true, age: seconds(300), ..Backlog::default() }; 2];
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
        member_replacement_cause: MemberReplacementCause::Deliberate,
        before: Some(before),
        after,
        is_in_open_incident: true,
        ..Change::default()
    }
}

fn output_fell(began: i64) -> LagRise {
    let (before, during) = (
        ProduceConsumeRates { produce_rate: 2000.0, consume_rate: 2000.0 },
        ProduceConsumeRates { produce_rate: 2000.0, consume_rate: 1000.0 },
    );
    let (cause, lasted) = (RiseCause::OutputDown, seconds(180));
    LagRise {
        cause,
        began: Wall(began),
        onset: crate::diagnosis::cause::lag_rise::Onset::Seen,
        lasted,
        lag_increase_records: 18_000,
        rates_before: Some(before),
        rates_during: during,
        coinciding_event: None,
    }
}

#[test]
fn a_scale_out_is_tried_awaited_and_judged() {
    let mut scene = overloaded();
    let untested = "Scale from 2 to 8 members, to clear the lag within 30m. If the throughput has not risen at 4, stop";
    assert!(scene.says("more_members").unwrap().starts_with(untested));
    scene.extras.changes = vec![change((1, 2), 0, 1000.0, None)];
    assert_eq!(scene.remedies(), ["await_effect"]);
    scene.extras.changes[0].after = Some(1020.0);
    assert_eq!(scene.remedies(), ["shared_limit"]);
    assert!(
        scene
            .says("shared_limit")
            .unwrap()
            .starts_with("Probably a shared limit: 2 members read no more than 1 did (1.02k/s). Check the")
    );
    let quota = |id: Option<&str>, bytes_per_second| crate::model::FetchQuota {
        client_id: id.map(Name::new),
        bytes_per_second,
    };
    scene.extras.fetch_quotas = [quota(None, 5_000_000), quota(Some("pay"), 2000)].into();
    assert!(scene.says("shared_limit").unwrap().contains("or the default fetch quota of 5MB/s."));
    scene.extras.identities = vec![MemberIdentity { client_id: "pay".into(), ..MemberIdentity::default() }];
    assert!(scene.says("shared_limit").unwrap().contains("or pay's fetch quota of 2kB/s."));
    scene.extras.changes[0].before = Some(500.0);
    assert_eq!(
        scene.says("more_members").unwrap(),
        "Scale from 2 to 8 members, to clear the lag within 30m.".to_owned() + OR_CONCURRENCY
    );
}

#[test]
fn a_group_that_cannot_apply_the_plan_is_told_that_its_load_is_uneven() {
    let mut scene = overloaded();
    let is_told = [Outcome::Helps, Outcome::InTime].map(|outcome| {
        let planned = row(plan::PlannedChange::Assignor(Assignor::LagBalanced, 0), seconds(120));
        scene.rows = vec![PlanOption { outcome, obstacle: Some(plan::ChangeObstacle::BrokerAssigns), ..planned }];
        advice_text(&scene.advice()[0]).contains("The load is uneven")
    });
    assert_eq!(is_told, [false, true]);
}

#[test]
fn a_deployment_is_blamed_until_its_members_have_been_faster_or_were_rolled_back() {
    let mut scene = overloaded();
    let deployed = change((2, 2), 2, 2000.0, Some(1000.0));
    scene.extras.changes = vec![Change { is_in_open_incident: false, precedes_open_incident: true, ..deployed }];
    scene.extras.lag_rise = Some(output_fell(NOW - 190_000));
    assert_eq!(scene.remedies(), ["slow_deployment"]);
    assert!(scene.says("slow_deployment").unwrap().contains("with the deployment 3m ago. Roll back"));
    scene.extras.changes[0].member_replacement_cause = MemberReplacementCause::Unexplained;
    assert!(scene.says("slow_deployment").unwrap().contains("all members 3m ago. Check whether that was a deployment"));
    scene.extras.kept_up_with = vec![Some(1000.0); 2];
    assert_eq!(causes(&scene), ["shared_limit", "more_members"]);
    scene.extras.kept_up_with = Vec::new();
    scene.extras.changes.push(Change { began: Wall(NOW - 70_000), ..change((2, 2), 2, 1000.0, Some(1000.0)) });
    assert_eq!(scene.remedies(), ["shared_limit"]);
}

#[test]
fn the_cause_follows_from_whose_speed_fell() {
    let mut scene = overloaded();
    let mut answer_with = |kept_up_with: [f64; 2]| {
        scene.extras.kept_up_with = kept_up_with.map(Some).into();
        let [cause, alternative] = causes(&scene);
        [scene.remedies()[0].to_owned(), cause, alternative]
    };
    let [check, cure] = ["where_to_look", "more_members"];
    assert_eq!(answer_with([570.0, 570.0]), [check, "shared_limit", cure], "it may be a slowdown or an overload");
    assert_eq!(answer_with([540.0, 540.0])[0], cure, "so small a fall may be an error of either figure");
    assert_eq!(answer_with([900.0, 900.0]), ["shared_limit", "shared_limit", cure]);
    scene.extras.backlogs[0] = Backlog::default();
    assert_eq!(scene.remedies(), ["where_to_look"], "no peer is known to be faster");
    assert!(scene.says("where_to_look").unwrap().starts_with("b reads 500/s, and has kept up with 900/s before."));
    scene.extras.backlogs[1].costly_speed = Some(20.0);
    assert!(scene.says("costly_records").unwrap().starts_with("Records of t-1 probably cost more than others"));
    (scene.extras.backlogs[1].costly_speed, scene.extras.backlogs[1].slowest_before) = (None, Some(520.0));
    assert_eq!(scene.remedies(), ["costly_records"], "its former owner was as slow");
    // The group reads more than before its lag rose, as at the peak of a wave.
    let (before, during) = (
        ProduceConsumeRates { produce_rate: 50.0, consume_rate: 50.0 },
        ProduceConsumeRates { produce_rate: 200.0, consume_rate: 100.0 },
    );
    scene.extras.lag_rise = Some(LagRise {
        cause: RiseCause::InputUp,
        rates_before: Some(before),
        rates_during: during,
        ..output_fell(NOW)
    });
    assert_eq!(scene.remedies(), ["where_to_look"], "more input does not explain that b got slower");
    scene.extras.kept_up_with = vec![Some(570.0); 2];
    assert_eq!(scene.remedies(), ["more_members"]);
}

#[test]
fn a_steady_age_gets_the_configuration_that_accepts_it() {
    let mut scene = overloaded();
    scene.extras.group = "mail[eu]".into();
    let steady = Distance::Steady { level: seconds(120), threshold: seconds(60) };
    scene.finds(Verdict::Lagging, Severity::Warn, steady, 0);
    assert_eq!(scene.remedies(), ["more_members"], "other partitions of the topic are read at once");
    scene.extras.backlogs[0].may_wait = true;
    assert_eq!(scene.remedies(), ["more_members"], "it is slightly too slow");
    scene.drain = Drain::Unknown;
    assert_eq!(scene.remedies(), ["waits_on_purpose"]);
    let text = scene.says("waits_on_purpose").unwrap();
    assert!(text.contains("spare capacity. Check whether its members are busy; if they wait, set"), "{text}");
    assert_eq!(
        scene.advice()[0].suggested_config_lines(),
        Some("[[thresholds.group]]\nmatch = \"mail[[]eu[]]\"\ntime-lag = \"3m\"")
    );
    scene.extras.changes = vec![change((1, 2), 0, 1000.0, Some(1000.0))];
    assert!(scene.says("waits_on_purpose").unwrap().starts_with("Going from 1 to 2 members did not cut the delay"));
}

#[test]
fn housekeeping_is_no_answer_to_trouble() {
    let mut scene = Scene::new();
    let idle = Some(crate::diagnosis::rebalances::IdleReason::MoreMembersThanPartitions { members: 3, partitions: 2 });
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
    let idle = Some(crate::diagnosis::rebalances::IdleReason::MoreMembersThanPartitions { members: 3, partitions: 2 });
    scene.members.push(Member { idle, ..Member::default() });
    let (severity, lasting, time) = (Severity::Warn, seconds(200), TimeLag::Unknown);
    let cases = [(Verdict::Lagging, &["more_members"][..]), (Verdict::Stopped, &["where_to_look", "surplus_members"])];
    for (verdict, remedies) in cases {
        scene.judgement.reasons.clear();
        scene.finds(verdict, severity, Unresolved { verdict, severity, lasting, time }, 0);
        scene.finds(verdict, severity, Remark::Idle { members: 1, of: 3 }, 0);
        assert_eq!(scene.remedies(), remedies);
    }
}

#[test]
fn a_group_that_drains_in_time_is_told_to_wait() {
    let mut scene = overloaded();
    scene.extras.lag_rise = Some(output_fell(NOW - 190_000));
    scene.plan = Some(Plan { drain: Drain::In(seconds(30)), gains: true, ..Plan::default() });
    (scene.judgement.verdict, scene.drain) = (Verdict::CatchingUp, Drain::In(seconds(60)));
    assert_eq!(scene.remedies(), ["draining"]);
    let text = scene.says("draining").unwrap();
    assert_eq!(text, "Throughput fell from 2k/s to 1k/s for 3m. Wait: the backlog drains in 1m.");
}

#[test]
fn a_scale_out_is_not_advised_again_until_it_has_helped() {
    let mut scene = overloaded();
    let long_ago = Wall(NOW - 400_000);
    scene.extras.changes = vec![Change { ended: long_ago, ..change((1, 2), 0, 1000.0, None) }];
    assert_eq!(scene.remedies(), ["where_to_look"], "its effect is still not measured");
    scene.extras.changes = vec![change((2, 5), 0, 1000.0, None)];
    assert_eq!(scene.remedies(), ["more_members"], "members without partitions are no change");
    scene.extras.changes = vec![change((1, 2), 0, 1000.0, Some(1000.0)), change((2, 5), 0, 1000.0, Some(1000.0))];
    assert_eq!(scene.remedies(), ["shared_limit"]);
}

#[test]
fn a_replacement_is_not_replaced_but_another_slow_member_is() {
    let mut scene = overloaded();
    let who = |id: &str| MemberIdentity { id: id.into(), ..MemberIdentity::default() };
    scene.extras.changes = vec![change((2, 2), 1, 1000.0, Some(1000.0))];
    let joined = Members { count: 1, list: vec![Arc::new(who("b"))] };
    let rebalance = Rebalance { began: scene.extras.changes[0].began, joined, ..Rebalance::default() };
    Arc::make_mut(&mut scene.rebalances.list).push(Arc::new(rebalance));
    let is_blamed = [0, 1].map(|member| {
        let slow = SlowMember {
            member_index: member,
            capacity: 50.0,
            median_peer_consume_rate: 500.0,
            peers_keep_up: true,
            ..SlowMember::default()
        };
        scene.slow_member = Some(slow);
        scene.says("slow_member").is_some()
    });
    assert_eq!(is_blamed, [true, false]);
    let check = scene.says("where_to_look").unwrap();
    assert!(check.starts_with("The replacement is slow too: ") && !check.contains("add members"), "{check}");
    scene.slow_member = scene.slow_member.map(|slow| SlowMember { peers_keep_up: false, ..slow });
    assert_eq!(scene.remedies(), ["shared_limit"], "the peers are behind too");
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
    scene.extras.changes = vec![change((1, 1), 1, 0.0, None)];
    assert_eq!(causes(&scene), ["stuck_record", "costly_records"]);
    assert!(scene.says("silent_members").unwrap().starts_with("a has stopped, although a member was replaced."));
}

#[test]
fn a_silent_member_is_not_restarted_if_one_record_explains_it_as_well() {
    let mut scene = overloaded();
    let silent = Silence::Silent { silent: seconds(300), patience: seconds(60) };
    scene.finds(Verdict::Stopped, Severity::Critical, silent, 0);
    let action = |scene: &Scene| advice::step(&scene.advice()[0]);
    let check_only = "Check the log or a thread dump of a: it hangs, or waits at offset 1000.";
    assert_eq!(action(&scene), check_only);
    scene.double_partitions();
    assert_eq!(action(&scene), "Check the log or a thread dump of a, then restart it.");
    (scene.partitions[2].lag, scene.partitions[2].written) = (PartitionLag::Known(0), Some(0.0));
    assert_eq!(action(&scene), check_only, "a partition without records shows nothing about its owner");
}

#[test]
fn a_new_owner_is_not_blamed_for_the_silence_before_it() {
    let mut scene = overloaded();
    let silent = Silence::Silent { silent: seconds(300), patience: seconds(60) };
    scene.finds(Verdict::Stopped, Severity::Critical, silent, 0);
    scene.extras.backlogs[0].new_owners = 1;
    let first_remedies = [90_000, 130_000].map(|ago| {
        scene.rebalances.list = Arc::new(vec![Arc::new(Rebalance { ended: Wall(NOW - ago), ..Rebalance::default() })]);
        scene.remedies()[0]
    });
    assert_eq!(first_remedies, ["await_effect", "where_to_look"]);
    assert_eq!(causes(&scene), ["silent_members", "stuck_record"]);
}

/// The cause and its alternative in the first piece of advice.
fn causes(scene: &Scene) -> [String; 2] {
    let first = &scene.advice()[0];
    [first.found.likelier_cause, first.found.alternative].map(|name| name.unwrap_or(first.remedy).to_owned())
}

#[test]
fn without_capacities_the_advice_has_only_a_first_step() {
    let mut scene = overloaded();
    (scene.drain, scene.needed) = (Drain::Unknown, None);
    scene.members.iter_mut().for_each(|member| member.capacity = None);
    let no_trend = Distance::NoTrend { time: TimeLag::Unknown, threshold: seconds(60), watched: seconds(90) };
    scene.finds(Verdict::Lagging, Severity::Warn, no_trend, 0);
    assert_eq!(scene.remedies(), ["where_to_look"], "nothing shows a cause");
    scene.partitions.iter_mut().for_each(|partition| partition.written = Some(200.0));
    assert!(scene.says("more_members").unwrap().starts_with("Add partitions and members"));
    scene.partitions.push(Partition { number: 2, owner: Some(0), ..scene.partitions[1].clone() });
    assert!(scene.says("more_members").unwrap().starts_with("Scale from 2 to 3 members first"));

    scene.partitions.pop();
    scene.extras.backlogs[0] = Backlog::default();
    scene.extras.backlogs[1].silent = seconds(290);
    assert_eq!(causes(&scene), ["silent_members", "stuck_record"]);
    assert!(scene.says("where_to_look").unwrap().starts_with("b has committed nothing for 4m50s."));
    scene.extras.fetch_quotas = [crate::model::FetchQuota { client_id: None, bytes_per_second: 2000 }].into();
    assert!(scene.says("where_to_look").unwrap().ends_with("Or the default fetch quota of 2kB/s holds it back."));
    scene.extras.identities = vec![MemberIdentity::default(); 2];
    assert!(scene.advice()[0].found.cause.member().is_some());
    scene.extras.identities.clear();

    // The same owner keeps up with its other partition.
    scene.partitions[0].owner = Some(1);
    assert!(scene.says("left_behind").unwrap().starts_with("t-1 has not moved for 4m50s"));
    assert_eq!(
        (causes(&scene), scene.advice()[0].command()),
        (["stuck_record", "costly_records"].map(String::from), None)
    );
    let advice = &scene.advice()[0];
    assert!(
        advice.is_cause_unknown() && advice.rules_out_reassignment(),
        "either record would move with its partition"
    );
}

#[test]
fn a_member_that_slowed_is_not_blamed_while_its_peers_are_as_slow() {
    let mut scene = overloaded();
    scene.extras.kept_up_with = vec![Some(500.0), Some(900.0)];
    scene.extras.lag_rise = Some(output_fell(NOW - 190_000));
    assert_eq!(scene.remedies(), ["where_to_look"]);
    assert_eq!(causes(&scene), ["slow_member", "shared_limit"]);
}

#[test]
fn owner_after_owner_at_one_offset_stays_the_cause_when_the_verdict_changes() {
    let silent = Silence::Silent { silent: seconds(300), patience: seconds(60) };
    let storm = Rebalancing::Storm { count: 12, window: seconds(300) };
    for (verdict, reason) in [(Verdict::Stopped, Reason::from(silent)), (Verdict::Rebalancing, storm.into())] {
        let mut scene = overloaded();
        scene.finds(verdict, Severity::Critical, reason, 1);
        assert_eq!(scene.says("left_behind"), None);
        scene.extras.backlogs[1].new_owners = 3;
        assert!(
            advice_text(&scene.advice()[0]).starts_with("3 new owners have not moved t-1 past offset 1000"),
            "{verdict:?}"
        );
    }
}

#[test]
fn idle_members_are_the_cause_only_of_an_overload_that_has_settled() {
    let mut scene = overloaded();
    scene.members.push(Member { idle: Some(crate::diagnosis::rebalances::IdleReason::LeftOut), ..Member::default() });
    assert_eq!(scene.remedies(), ["small_topics"]);
    let rebalance = Rebalance { began: Wall(NOW - 12_000), ended: Wall(NOW - 10_000), ..Rebalance::default() };
    scene.rebalances.list = Arc::new(vec![Arc::new(rebalance)]);
    assert_eq!(scene.remedies(), ["await_effect"]);
    (scene.rebalances, scene.drain) =
        (RebalanceSummary::default(), Drain::None(crate::diagnosis::evidence::NoDrain::Uncertain));
    scene.members.iter_mut().for_each(|member| member.capacity = Some(100.0));
    assert_eq!(scene.remedies(), ["where_to_look", "small_topics"]);
}

#[test]
fn a_forecast_without_a_recovery_is_no_reason_to_wait() {
    // The backlog has grown, and the input may only be in a lull.
    let mut scene = overloaded();
    scene.drain = Drain::In(seconds(300));
    assert_eq!(scene.remedies(), ["where_to_look"]);
    scene.extras.kept_up_with = vec![Some(1000.0); 2];
    assert_eq!(scene.remedies(), ["shared_limit"]);
    (scene.judgement.verdict, scene.judgement.severity) = (Verdict::CatchingUp, Severity::Warn);
    assert_eq!(scene.remedies(), ["draining"]);
}

#[test]
fn a_scale_in_to_a_number_that_was_enough_does_not_explain_less_output() {
    let mut scene = overloaded();
    scene.extras.lag_rise = Some(output_fell(NOW - 190_000));
    let mut remedies = |read_by_two| {
        let changes = [change((2, 4), 0, read_by_two, Some(200.0)), change((4, 2), 0, 200.0, Some(120.0))];
        scene.extras.changes = changes.map(|change| Change { is_in_open_incident: false, ..change }).into();
        scene.remedies()
    };
    assert_eq!([remedies(120.0), remedies(200.0)], [["more_members"], ["shared_limit"]]);
}

#[test]
fn a_deployment_just_before_it_became_critical_leaves_the_cause_open() {
    let mut scene = overloaded();
    scene.extras.changes = vec![change((2, 2), 2, 1100.0, Some(1000.0))];
    assert_eq!(scene.remedies(), ["more_members"]);
    scene.extras.changes[0].precedes_open_incident = true;
    assert_eq!(scene.remedies(), ["where_to_look"]);
}

#[test]
fn a_slowdown_of_few_members_is_no_proof_of_a_shared_limit() {
    let mut scene = overloaded();
    scene.double_partitions();
    scene.members.extend_from_within(..);
    scene.partitions.iter_mut().enumerate().for_each(|(index, partition)| partition.owner = Some(index));
    scene.extras.kept_up_with = vec![Some(900.0); 4];
    assert_eq!(scene.remedies(), ["where_to_look"]);
    assert_eq!(causes(&scene), ["shared_limit", "slow_member"]);
    assert!(
        advice_text(&scene.advice()[0])
            .starts_with("2 of 4 members are late, and their speed fell from 1.8k/s to 1k/s.")
    );
    scene.extras.backlogs.extend_from_within(..1);
    assert_eq!(scene.remedies(), ["shared_limit"]);
}

#[test]
fn an_unknown_cause_has_suspects_that_fit_where_the_backlog_is() {
    let mut scene = overloaded();
    (scene.drain, scene.needed) = (Drain::Unknown, None);
    assert_eq!(scene.remedies(), ["where_to_look"]);
    assert_eq!(causes(&scene), ["shared_limit", "more_members"]);
    scene.extras.backlogs[0] = Backlog::default();
    assert_eq!(causes(&scene), ["slow_member", "skewed_lag"]);
    assert!(advice_text(&scene.advice()[0]).contains("Check whether b is slower than its peers"));
}

#[test]
fn a_change_only_fails_to_help_if_it_could_have_cured_the_cause() {
    use crate::diagnosis::cause::attempts::Step;
    let [scale_out, restart, deployment] = [((2, 4), 0), ((2, 2), 1), ((2, 2), 2)]
        .map(|(members, replaced)| Step::Members(change(members, replaced, 0.0, None)));
    let could_cure = |remedy| {
        let cause = Advice { remedy, source: "", found: Found::default() };
        [&scale_out, &restart, &deployment].map(|step| step.could_cure(&cause))
    };
    assert_eq!(could_cure("stuck_record"), [false, true, true]);
    assert_eq!(could_cure("more_members"), [true, false, true]);
    assert_eq!(could_cure("open_transaction"), [false; 3]);
    assert_eq!(could_cure("where_to_look"), [true; 3]);
    let could_cure_either = |first, second| {
        let found = Found { likelier_cause: Some(first), alternative: Some(second), ..Found::default() };
        scale_out.could_cure(&Advice { remedy: "where_to_look", source: "", found })
    };
    assert!(!could_cure_either("silent_members", "stuck_record"));
    assert!(could_cure_either("shared_limit", "more_members"));
}
