//! Dormant groups with unread records: one row for all of them, below the live trouble.

use std::collections::BTreeMap;

use super::*;
use crate::diagnosis::monitor::Monitor;
use crate::model::frame::Frame;
use crate::model::{Commit, Commits, Description, Group, GroupKind, GroupState, Wall};

/// The incident, and so many groups that last committed long before it.
fn with_dormant_groups(count: usize, size: (u16, u16)) -> Bench {
    let mut monitor = Monitor::default();
    monitor.fold(incident::hello());
    for poll in 0..30 {
        let Frame::Full(mut full) = incident::full(poll) else { continue };
        let topic = full.body.groups[&Name::new("billing")].commits.as_ref().unwrap().topics.first_key_value().unwrap();
        let old = topic.1.keys().map(|number| (*number, Commit { committed_at: Some(Wall(1)), ..Commit::default() }));
        let group = Group {
            kind: GroupKind::Classic,
            description: Some(Description { state: GroupState::Empty, ..Description::default() }),
            described_at: Some(full.at),
            commits: Some(Commits { topics: BTreeMap::from([(topic.0.clone(), old.collect())]) }),
            commits_at: Some(full.at),
            ..Group::default()
        };
        full.body.groups.extend((0..count).map(|number| (Name::new(format!("old-{number:03}")), group.clone())));
        monitor.fold(Frame::Full(full));
    }
    Bench::with(monitor.view(), size)
}

#[test]
fn hundreds_of_dormant_groups_take_one_row_that_says_how_to_set_them_aside() {
    for size in [(80, 24), (160, 50)] {
        let (mut bench, without) = (with_dormant_groups(200, size), with_dormant_groups(0, size));
        assert_eq!(bench.state.groups.len(), without.state.groups.len() + 1);
        assert_eq!(bench.state.counts.warning, without.state.counts.warning);
        bench.state.groups.select_key(&Name::new("old-000"));
        bench.later(400);
        bench.assert_shows(&["200 dormant groups: ", " unread, 1M lost. Set aside with --exclude-group"]);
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
