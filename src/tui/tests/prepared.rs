//! The thread that draws makes no plan and no advice for a large group.

use super::*;
use crate::frame::{Frame, Hello, Stamped};
use crate::model::{
    Column, Commit, Commits, Description, Group, GroupKind, GroupState, Listing, Member, Partition, Presence, Snapshot,
    Topic, TopicOffsets,
};
use crate::monitor::Monitor;

const PARTITIONS: i32 = 200;

/// A poll of four members that read 10 records a second from each partition. The first one's receive twice as many.
fn poll(second: i64) -> Frame {
    let at = At(second * 1000);
    let member = |number: i32| Member {
        id: format!("m-{number}").into(),
        subscription: Some(vec!["t".into()].into()),
        assignment: Some([("t".into(), (50 * number..50 * (number + 1)).collect())].into()),
        ..Member::default()
    };
    let members = (0..4).map(member).collect();
    let commits = (0..PARTITIONS).map(|number| (number, Commit { offset: 10 * second, ..Commit::default() }));
    let group = Group {
        kind: GroupKind::Classic,
        description: Some(Description { state: GroupState::Stable, members, ..Description::default() }),
        described_at: Some(at),
        commits: Some(Commits { topics: [("t".into(), commits.collect())].into() }),
        commits_at: Some(at),
        ..Group::default()
    };
    let partitions = vec![Partition { leader: Some(1), ..Partition::default() }; PARTITIONS as usize];
    let values = (0..PARTITIONS).map(|number| Some(second * if number < 50 { 20 } else { 10 })).collect();
    let offsets = TopicOffsets { end: Some(Column { at, values, ..Column::default() }), ..TopicOffsets::default() };
    let body = Snapshot {
        listing: Some(Listing { complete: true, ..Listing::default() }),
        topics: [("t".into(), Topic { presence: Presence::Present, partitions, ..Topic::default() })].into(),
        offsets: [("t".into(), offsets)].into(),
        groups: [("g".into(), group)].into(),
        ..Snapshot::default()
    };
    Frame::Full(Stamped { at, body })
}

#[test]
fn drawing_an_overloaded_group_leaves_nothing_to_make() {
    let mut monitor = Monitor::default().packing();
    monitor.fold(Frame::Hello(Hello::default()));
    (0..240).step_by(5).for_each(|second| monitor.fold(poll(second)));
    let view = monitor.view();
    let group = &view.groups[0];
    // What is made on demand prints as `<uninit>` until then.
    let unmade = || format!("{group:?}").matches("<uninit>").count();
    let unprepared = unmade();
    crate::tui::worker::prepare(group);
    let prepared = unmade();
    assert!(prepared != unprepared && !group.unpacked().advice().is_empty());
    let mut bench = Bench::with(view.clone(), (160, 50));
    for keys in ["", "\n", "\t", "\n"] {
        bench.go(keys);
        bench.buffer();
        assert_eq!(unmade(), prepared, "after {keys:?}");
    }
}
