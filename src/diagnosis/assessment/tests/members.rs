//! Members that are idle, unknown, own quiet partitions, or own too many.

use super::*;

#[test]
fn idle_members_of_kafka_streams_are_told_by_tasks() {
    let mut scene = Scene::new(&[&[0], &[1], &[]]);
    scene.assignor = Some("stream");
    scene.commits = vec![Some(400), Some(40)];
    let group = scene.look();
    assert!(group.plan().is_none(), "it would tear tasks apart");
    assert_eq!(group.no_plan(), Some("no plan: Kafka Streams assigns whole tasks"));
    let reason = group.members[2].idle.map(|reason| reason.to_string());
    assert_eq!(reason.as_deref(), Some("3 members, only 2 tasks"));
    scene.assignor = Some("com.example.Own");
    let group = scene.look();
    assert!(group.plan().is_some_and(|plan| plan.if_used), "{:?}", group.plan());
    scene.assignor = Some("range");
    assert!(!scene.look().plan().unwrap().if_used);
}

#[test]
fn nobody_is_idle_while_assignments_are_made() {
    let mut scene = Scene::new(&[&[], &[], &[]]);
    scene.commits = vec![Some(400)];
    assert_eq!(scene.look().idle, 3, "the assignment is made, and gives them nothing");
    for state in [GroupState::PreparingRebalance, GroupState::CompletingRebalance, GroupState::Assigning] {
        scene.state = state;
        let group = scene.look();
        assert_eq!((group.idle, group.metrics.as_ref().map(|metrics| metrics.idle)), (0, None), "{state}");
        assert!(group.members.iter().all(|member| member.idle.is_none()), "{state}");
        assert!(group.members.iter().all(|member| member.judgement.verdict == Verdict::Rebalancing), "{state}");
        assert!(!rules(&group).contains(&"idle"), "{state}");
    }
}

#[test]
fn members_of_whom_nothing_is_known_are_not_ok() {
    let of = |scene: &mut Scene| {
        let judgement = scene.look().members[0].judgement.clone();
        (judgement.verdict, judgement.completeness, judgement.reasons[0].reason.rule())
    };
    let mut connect = Scene::new(&[&[0]]);
    connect.kind = GroupKind::Other(Name::new("connect"));
    assert_eq!(of(&mut connect), (Verdict::Unknown, 0.0, "no_offsets"));
    // All partitions that it holds are of topics that were not selected.
    let mut elsewhere = Scene::new(&[&[]]);
    elsewhere.elsewhere = 3;
    assert_eq!(of(&mut elsewhere), (Verdict::Unknown, 0.0, "not_read"));
    assert_eq!(of(&mut Scene::new(&[&[]])), (Verdict::Empty, 1.0, "nothing"), "an idle one does nothing wrong");
}

#[test]
fn a_group_whose_members_were_not_read_is_not_empty() {
    let mut scene = Scene::new(&[]);
    scene.undescribed = true;
    assert_eq!(verdict(&scene.look()), (Verdict::Ok, Severity::Ok), "it has read everything, whoever it is");
    let mut scene = Scene { undescribed: true, unread: true, ..Scene::new(&[]) };
    assert_eq!(verdict(&scene.look()), (Verdict::Unknown, Severity::Unknown));
}

#[test]
fn a_group_whose_commits_were_not_read_does_not_read_nothing() {
    for kind in [GroupKind::Classic, GroupKind::Share, GroupKind::Streams] {
        let mut scene = Scene { kind: kind.clone(), unread: true, ..Scene::new(&[]) };
        let group = scene.look();
        assert_eq!((verdict(&group).0, rules(&group)), (Verdict::Unknown, vec!["not_read"]), "{kind}");
    }
}

/// icanbwell/fhir-server#2539: the group is Stable, but the partition is unassigned.
#[test]
fn a_partition_without_owner_in_a_stable_group_is_told() {
    let mut scene = Scene::new(&[&[0]]);
    (scene.commits, scene.ends) = (vec![Some(1000), Some(900)], vec![1000, 1000]);
    let group = scene.look();
    assert_eq!((verdict(&group), rules(&group)[0]), ((Verdict::Stopped, Severity::Warn), "no_owner"));
    let group = scene.for_seconds(70, |scene, _| {
        scene.write(5);
        scene.commits[0] = Some(scene.ends[0]);
    });
    assert_eq!(verdict(&group), (Verdict::Stopped, Severity::Critical), "and more arrives");
}

#[test]
fn owners_of_empty_partitions_are_named_and_say_so_themselves() {
    let mut scene = Scene::new(&[&[0], &[1], &[2, 3]]);
    let group = scene.for_seconds(60, |scene, _| {
        scene.ends[0] += 20;
        scene.read_all();
        // The log is empty. Many consumers commit nothing then.
        (scene.ends[1], scene.commits[1]) = (0, None);
    });
    let reason = group.judgement.reasons.iter().map(|finding| finding.reason);
    let named = Reason::from(Remark::NothingArrives { members: 2, first: 1 });
    assert_eq!(reason.filter(|reason| *reason == named).count(), 1, "{:?}", group.judgement);
    let quiet: Vec<bool> = group.members.iter().map(crate::diagnosis::forecast::MemberView::is_quiet).collect();
    assert_eq!(quiet, [false, true, true]);
    let own = &group.members[2].judgement;
    assert_eq!((own.verdict, own.severity), (Verdict::Ok, Severity::Note), "{own:?}");
    assert_eq!(own.reasons.last().unwrap().reason, Reason::from(Remark::NothingArrives { members: 1, first: 2 }));
    // One remark is enough, however often the member is judged.
    assert_eq!(own.reasons.len(), 2, "{own:?}");
    let busy = &group.members[0].judgement;
    assert_eq!((busy.verdict, busy.severity, busy.reasons.len()), (Verdict::Ok, Severity::Ok, 1), "{busy:?}");
    // All partitions receive records, so no member is named any more.
    let group = scene.for_seconds(60, |scene, _| {
        scene.write(10);
        scene.read_all();
    });
    assert!(!group.members.iter().any(crate::diagnosis::forecast::MemberView::is_quiet), "{:?}", group.judgement);
}

#[test]
fn the_member_that_owns_most_is_named() {
    let mut scene = Scene::new(&[&[0], &[1, 2, 3, 4, 5, 6], &[7]]);
    let group = scene.look();
    let uneven = Reason::from(Remark::Uneven { partitions: 6, of: 8, members: 3, member: 1 });
    let of = |judgement: &crate::diagnosis::verdict::Judgement| {
        judgement.reasons.iter().any(|finding| finding.reason == uneven)
    };
    assert!(of(&group.judgement), "{:?}", group.judgement);
    let own: Vec<bool> = group.members.iter().map(|member| of(&member.judgement)).collect();
    assert_eq!(own, [false, true, false]);
}

#[test]
fn a_streams_groups_assignment_is_judged_and_has_no_alternative() {
    let mut scene = Scene::new(&[&[0, 1, 2, 3], &[4]]);
    (scene.kind, scene.ends[4]) = (GroupKind::Streams, 1600);
    let group = scene.look();
    assert!(!rules(&group).contains(&"uneven"), "not twice a fair share");
    let metrics = group.metrics.as_ref().unwrap();
    assert_eq!((metrics.largest_lag, metrics.lag_over_mean, metrics.partitions_over_mean), (600, Some(2.0), Some(1.6)));
    assert!(group.plan().is_none() && group.basis.is_none());
    scene.members.extend([Vec::new(), Vec::new()]);
    let group = scene.look();
    let uneven = Reason::from(Remark::Uneven { partitions: 4, of: 5, members: 4, member: 0 });
    assert!(group.judgement.reasons.iter().any(|finding| finding.reason == uneven), "{:?}", group.judgement);
}
