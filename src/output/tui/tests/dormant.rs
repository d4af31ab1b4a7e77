//! Dormant groups, and those that were found stopped: one row for each kind, below the services in trouble.

use std::collections::BTreeMap;

use super::*;
use crate::diagnosis::monitor::Monitor;
use crate::model::frame::Frame;
use crate::model::{Commit, Commits, Description, Group, GroupKind, GroupState, Wall};

/// The incident, and so many groups that last committed long before it.
fn with_dormant_groups(count: usize, size: (u16, u16)) -> Bench {
    with_stopped_groups(count, |_| Wall(1), size)
}

/// The incident, and so many groups that were found stopped. A higher number has stopped later.
fn with_found_groups(count: usize, size: (u16, u16)) -> Bench {
    let Frame::Hello(hello) = incident::hello() else { unreachable!() };
    with_stopped_groups(count, |number| Wall(hello.started.0 - 36_000_000 + 60_000 * number as i64), size)
}

fn with_stopped_groups(count: usize, last_commit: impl Fn(usize) -> Wall, size: (u16, u16)) -> Bench {
    let mut monitor = Monitor::default();
    monitor.fold(incident::hello());
    for poll in 0..30 {
        let Frame::Full(mut full) = incident::full(poll) else { continue };
        let topic = full.body.groups[&Name::new("billing")].commits.as_ref().unwrap().topics.first_key_value().unwrap();
        let old =
            |at| topic.1.keys().map(move |number| (*number, Commit { committed_at: Some(at), ..Commit::default() }));
        let group = |at| Group {
            kind: GroupKind::Classic,
            description: Some(Description { state: GroupState::Empty, ..Description::default() }),
            described_at: Some(full.at),
            commits: Some(Commits { topics: BTreeMap::from([(topic.0.clone(), old(at).collect())]) }),
            commits_at: Some(full.at),
            ..Group::default()
        };
        let stopped: Vec<_> =
            (0..count).map(|it| (Name::new(format!("old-{it:03}")), group(last_commit(it)))).collect();
        full.body.groups.extend(stopped);
        monitor.fold(Frame::Full(full));
    }
    Bench::with(monitor.view(), size)
}

#[test]
fn hundreds_of_dormant_groups_take_one_row_that_says_what_they_may_be() {
    for size in [(80, 24), (160, 50)] {
        let (mut bench, without) = (with_dormant_groups(200, size), with_dormant_groups(0, size));
        assert_eq!(bench.state.groups.len(), without.state.groups.len() + 1);
        assert_eq!(bench.state.counts.warning, without.state.counts.warning);
        bench.state.groups.select_key(&Name::new("old-000"));
        bench.later(400);
        bench.assert_shows(&["200 dormant groups, retired or dead: ", " unread, 1M lost"]);
        let counts = bench.state.counts;
        assert!(bench.state.groups.index() >= counts.critical + counts.warning + counts.unknown);
    }
}

#[test]
fn enter_lists_the_dormant_groups_and_esc_folds_them() {
    let mut bench = with_dormant_groups(200, (120, 40));
    let folded = bench.state.groups.len();
    bench.state.groups.select_key(&Name::new("old-000"));
    bench.key(Key::Enter);
    assert_eq!(bench.state.groups.len(), 200);
    bench.assert_shows(&["old-001", "set it aside with --exclude-group"]);
    bench.key(Key::Esc);
    assert_eq!(bench.state.groups.len(), folded);
}

#[test]
fn a_folded_group_opens_by_its_name() {
    let mut bench = with_dormant_groups(200, (120, 40));
    bench.go(":group old-150\n");
    assert_eq!(*bench.state.screen(), Screen::Group(Name::new("old-150")));
    assert_eq!(bench.state.groups.selected().map(|(id, _)| id.raw()), Some("old-150"));
}

#[test]
fn beyond_ten_the_groups_that_were_found_stopped_share_the_row_after_the_critical_services() {
    let without = with_found_groups(0, (80, 24));
    let (rows, services) = (without.state.groups.len(), without.state.counts.critical);
    assert_eq!(with_found_groups(10, (80, 24)).state.groups.len(), rows + 10);
    let mut bench = with_found_groups(11, (80, 24));
    assert_eq!(bench.state.groups.len(), rows + 1);
    bench.state.groups.select_key(&Name::new("old-010"));
    assert_eq!(bench.state.groups.index(), services, "the youngest stop leads");
    bench.later(400);
    bench.assert_shows(&["11 found stopped", "11 groups found stopped at the start: "]);
    bench.key(Key::Enter);
    assert_eq!(bench.state.groups.len(), 11);
}
