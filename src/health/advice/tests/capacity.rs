use super::*;
use crate::health::changes::Change;
use crate::health::lag_rise::{Flow, LagRise, RiseCause};
use crate::health::verdict::Distance;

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
    assert_eq!(scene.remedies(), ["waits_on_purpose"]);
    let text = scene.says("waits_on_purpose").unwrap();
    assert!(text.contains(r#"match = "mail[[]eu[]]", time-lag = "3m". Otherwise one more member"#), "{text}");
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
