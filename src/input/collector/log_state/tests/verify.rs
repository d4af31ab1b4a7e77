//! The log against polls.

use super::*;
use crate::model::CommitTable;

fn polled(ids: &[&str]) -> Description {
    let member = |id: &&str| Member {
        id: (*id).into(),
        client_id: "polled".into(),
        assignment: Some([("t".into(), vec![0])].into()),
        ..Member::default()
    };
    let members = ids.iter().map(member).collect();
    Description { state: GroupState::Stable, epoch: Some(3), members, ..Description::default() }
}

fn commits(offsets: &[i64]) -> CommitTable {
    let mut table = CommitTable::default();
    for (partition, &offset) in (0..).zip(offsets) {
        table.insert(&"t".into(), partition, Commit { offset, ..Commit::default() });
    }
    table
}

#[test]
fn the_log_never_moves_a_polled_commit_back() {
    let mut log = Writer::new(true);
    let before = log.state.sequence();
    (0..3).for_each(|partition| _ = log.commit(partition, Some(50)));
    let annotated = |requested| {
        let mut table = commits(&[40, 50, 60]);
        log.group().annotate_commits(&mut table, requested);
        table.iter().map(|(.., commit)| (commit.offset, commit.committed_at.is_some())).collect::<Vec<_>>()
    };
    assert_eq!(annotated(before), [(50, true), (50, true), (60, false)]);
    assert_eq!(annotated(log.state.sequence()), [(40, false), (50, true), (60, false)], "the poll is newer");
}

#[test]
fn other_members_are_a_contradiction_unless_a_newer_record_explains_them() {
    let mut log = Writer::new(true);
    log.commit(0, Some(1));
    let before = log.state.sequence();
    assert!(log.group().contradicts(&polled(&["a"]), before), "the log has only commits");
    log.generation(1, &[("b", &[1]), ("a", &[0])]);
    assert!(!log.group().contradicts(&polled(&["a"]), before));
    assert!(log.group().contradicts(&polled(&["a"]), log.state.sequence()));
    assert!(!log.group().contradicts(&polled(&["a", "b"]), log.state.sequence()));
}

#[test]
fn an_undecodable_record_ends_the_coverage_and_the_events_of_its_group() {
    let mut log = Writer::new(true);
    log.generation(1, &[("a", &[0])]);
    assert_eq!(log.state.gap(&"g".into()), None);
    let unknown = Value::Unknown { record_type: 2, version: 3 };
    assert_eq!(log.write(Key::GroupMetadata(group()), Some(unknown)), [What::Undecodable]);
    assert_eq!(log.generation(3, &[]), []);
    assert_eq!(log.state.gap(&"g".into()), Some(LogGap::Failed));
}

#[test]
fn a_group_lives_where_its_records_are() {
    let mut log = Writer::new(true);
    let empty = BTreeMap::from([(0, 0), (1, 0)]);
    log.state.begin(&start::Plan { from: empty.clone(), until: empty, whole: true, ..start::Plan::default() });
    assert_eq!(log.state.partition(&"g".into()), Some(1), "Java's hash of \"g\" is 103");
    log.commit(0, Some(1));
    assert_eq!((log.state.partition(&"g".into()), log.state.gap(&"g".into())), (Some(0), None));
    assert_eq!((log.state.partitioner, log.state.partition(&"h".into())), (Partitioner::Other, None));
}

#[test]
fn a_partial_log_annotates_a_poll_and_learns_older_members_from_it() {
    let mut log = Writer::new(false);
    log.join("new", false);
    log.epoch(3);
    let poll = polled(&["new", "old"]);
    log.state.group_mut(&"g".into()).backfill(&GroupKind::Consumer, &poll, &commits(&[9]));
    assert!(!log.group().has_all_members());
    let annotated = log.group().annotate(poll.clone(), &log.state.names);
    let timeouts: Vec<_> = annotated.members.iter().map(|it| it.log.as_ref().unwrap().rebalance_timeout_ms).collect();
    assert_eq!((annotated.stored_hash, timeouts), (Some(7), vec![Some(300_000), None]));
    let mut deleted = CommitTable::default();
    log.group().annotate_commits(&mut deleted, log.state.sequence());
    assert!(deleted.is_empty(), "a backfilled commit is no current figure");
    let What::MemberGone(gone) = only(log.write(Key::ConsumerGroupMemberMetadata(member("old")), None)) else {
        panic!("no departure")
    };
    assert_eq!(gone.member.client_id.raw(), "polled");
    assert!(matches!(only(log.commit(0, Some(4))), What::CommitBack { from: 9, to: 4, .. }));
}
