//! The thread that draws makes no plan and no advice for a large group, and none to sort by.

use std::sync::Arc;

use super::*;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::GroupView;
use crate::model::frame::{Frame, Hello, Stamped};
use crate::model::{
    Column, Commit, Commits, Description, Group, GroupKind, GroupState, Listing, Member, Partition, Presence, Snapshot,
    Topic, TopicOffsets,
};

/// A poll of four members. The first reads 10 records a second from each partition, and these receive `input`. The others
/// keep up with 2.
fn poll(second: i64, count: i32, input: i64) -> Frame {
    let each = count / 4;
    let at = At(second * 1000);
    let member = |number: i32| Member {
        id: format!("m-{number}").into(),
        subscription: Some(vec!["t".into()].into()),
        assignment: Some([("t".into(), (each * number..each * (number + 1)).collect())].into()),
        ..Member::default()
    };
    let members = (0..4).map(member).collect();
    let read = |number: i32| if number < each { 10 } else { 2 };
    let commits = (0..count).map(|number| (number, Commit { offset: read(number) * second, ..Commit::default() }));
    let group = Group {
        kind: GroupKind::Classic,
        description: Some(Description { state: GroupState::Stable, members, ..Description::default() }),
        described_at: Some(at),
        commits: Some(Commits { topics: [("t".into(), commits.collect())].into() }),
        commits_at: Some(at),
        ..Group::default()
    };
    let partitions = vec![Partition { leader: Some(1), ..Partition::default() }; count as usize];
    let values = (0..count).map(|number| Some(second * if number < each { input } else { 2 })).collect();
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

fn view_of(partitions: i32, input: i64) -> View {
    let mut monitor = Monitor::default().with_packed_groups();
    monitor.fold(Frame::Hello(Hello::default()));
    (0..240).step_by(5).for_each(|second| monitor.fold(poll(second, partitions, input)));
    monitor.view()
}

#[test]
fn drawing_an_overloaded_group_leaves_nothing_to_make() {
    let view = view_of(200, 20);
    assert_prepared(&view, &[]);
    assert!(!view.groups[0].unpacked().advice().is_empty());
}

#[test]
fn drawing_a_group_that_keeps_up_leaves_nothing_to_make() {
    assert_prepared(&view_of(600, 10), &["g".into()]);
}

#[test]
fn sorting_by_gain_makes_plans_elsewhere() {
    let view = || {
        let mut view = view_of(8, 15);
        let mut even = GroupView::clone(&view_of(8, 10).groups[0]);
        even.id = "even".into();
        view.groups.insert(0, Arc::new(even));
        view
    };
    let first = |bench: &Bench| bench.state.groups.visible().next().unwrap().0.to_string();
    let [mut deferred, mut inline] = [view(), view()].map(|view| Bench::with(view, (160, 50)));
    deferred.state.summing = crate::output::tui::state::breakdown::Summing::Due;
    assert!(deferred.state.begin_ranking().is_none());
    deferred.go("sy");
    inline.go("sy");
    let plans = format!("{:?}", deferred.state.view.groups[1].lazy_plan);
    assert!(plans.contains("cached_plan: OnceLock(<uninit>)"), "{plans}");
    assert_eq!([first(&deferred), first(&inline)], ["even", "g"]);

    let work = deferred.state.begin_ranking().unwrap();
    deferred.state.take_ranked(work());
    assert!(deferred.state.begin_ranking().is_none());
    assert_eq!(first(&deferred), "g");

    deferred.act(Action::View(Box::new(view())));
    assert_eq!(first(&deferred), "g", "the order stays until the next one is known");
    let late = deferred.state.begin_ranking().unwrap();
    deferred.go("sg");
    deferred.state.take_ranked(late());
    assert_eq!(first(&deferred), "even");
}

fn assert_prepared(view: &View, on_screen: &[Name]) {
    let group = &view.groups[0];
    // What is made on demand prints as `<uninit>` until then.
    let printed = || format!("{group:?}");
    let unprepared = printed();
    crate::output::tui::worker::prepare(view, on_screen);
    let prepared = printed();
    assert!(prepared != unprepared, "nothing was made");
    let mut bench = Bench::with(view.clone(), (160, 50));
    for keys in ["", "\n", "\t", "\n"] {
        bench.go(keys);
        bench.buffer();
        assert!(printed() == prepared, "more was made after {keys:?}");
    }
}
