//! A scripted cluster whose collector changes its selection.

use super::*;
use crate::diagnosis::rank::Severity;
use crate::model::frame::{Frame, Hello, Pseudonyms, Stamped};
use crate::model::{
    Cluster, Column, Commit, Commits, Description, Event, Generation, Group, GroupKind, GroupState, Listing,
    LogProgress, Member, Partition, Presence, Problem, Progress, Topic, TopicOffsets, What,
};

const MINUTE: i64 = 60_000;
const DAY: i64 = 1440 * MINUTE;
const STARTED: i64 = 1_700_000_000_000;
/// `ledger` dies in the second minute, `retired` has not committed for three days, and `sorter` is healthy.
const ALL: &str = "ledger retired sorter";
const DEATH: i64 = 2 * MINUTE;

struct Run {
    monitor: Monitor,
    now: i64,
    polls: u64,
    selected: &'static str,
    total: usize,
    changed_at: Option<At>,
    pseudonyms: Option<Pseudonyms>,
}

impl Run {
    fn start(monitor: Monitor, selected: &'static str) -> Self {
        let mut run = Self { monitor, now: 0, polls: 0, selected, total: 3, changed_at: None, pseudonyms: None };
        run.fold(Frame::Hello(Hello { started: Wall(STARTED), ..Hello::default() }));
        run
    }

    fn fold(&mut self, mut frame: Frame) {
        if let Some(pseudonyms) = &mut self.pseudonyms {
            pseudonyms.hide(&mut frame);
        }
        self.monitor.fold(frame);
    }

    /// As with a real collector, the first poll has not read the coordinator log, so its commits have no times.
    fn group(&self, id: &str) -> Group {
        let committed = match id {
            "ledger" => self.now.min(DEATH),
            "retired" => -3 * DAY,
            _ => self.now,
        };
        let mut description = Description { state: GroupState::Empty, ..Description::default() };
        if committed == self.now {
            description.state = GroupState::Stable;
            let assignment = Some([("t".into(), [0].into())].into());
            description.members.push(Member { id: "m".into(), assignment, ..Member::default() });
        }
        let committed_at = (self.polls > 1).then_some(Wall(STARTED + committed));
        let commit = Commit { offset: 3 * DAY + committed, committed_at, ..Commit::default() };
        let mut commits = Commits::default();
        commits.topics.insert("t".into(), [(0, commit)].into());
        Group {
            kind: GroupKind::Classic,
            described_at: Some(At(self.now)),
            description: Some(description),
            commits_at: Some(At(self.now)),
            commits: Some(commits),
            ..Group::default()
        }
    }

    fn poll(&mut self, count: usize) -> &mut Self {
        for _ in 0..count {
            (self.now, self.polls) = (self.now + MINUTE / 2, self.polls + 1);
            let at = At(self.now);
            let end = Some(Column { at, asked: Some(at), values: vec![Some(3 * DAY + self.now)], ..Column::default() });
            let partitions = vec![Partition { leader: Some(1), ..Partition::default() }];
            let body = Snapshot {
                cluster: Some(Cluster { id: Some("c".into()), ..Cluster::default() }),
                listing: Some(Listing { observed_at: at, total: self.total, complete: true }),
                progress: Some(Progress {
                    polls: self.polls,
                    all_seen: self.polls > 1,
                    interval_ms: 30_000,
                    ..Progress::default()
                }),
                log: Some(LogProgress {
                    observed_at: at,
                    partitions: 1,
                    caught_up: 1,
                    history_ms: Some(10 * MINUTE as u64),
                    ..LogProgress::default()
                }),
                topics: [("t".into(), Topic { presence: Presence::Present, partitions, ..Topic::default() })].into(),
                offsets: [("t".into(), TopicOffsets { end, ..TopicOffsets::default() })].into(),
                groups: self.selected.split_whitespace().map(|id| (Name::new(id), self.group(id))).collect(),
                problems: Some(self.changed_at.map(Problem::reselection).into_iter().collect()),
                ..Snapshot::default()
            };
            self.fold(Frame::Full(Stamped { at, body }));
        }
        self
    }

    /// Another collector or process begins, and nothing says that its selection differs.
    fn restart(&mut self, selected: &'static str) -> &mut Self {
        (self.selected, self.polls) = (selected, 0);
        self
    }

    fn select(&mut self, selected: &'static str) -> &mut Self {
        self.changed_at = Some(At(self.now));
        self.restart(selected)
    }

    /// Sends the record of a generation of a group. Its offset in the log is its minute.
    fn generation(&mut self, group: &str, minute: i64) {
        let what = What::Generation(Box::new(Generation {
            generation: minute as i32,
            protocol_type: "consumer".into(),
            ..Generation::default()
        }));
        let body = Event { group: group.into(), wall: Wall(STARTED + minute * MINUTE), log: (0, minute), what };
        self.fold(Frame::Event(Stamped { at: At(self.now), body }));
    }

    fn is_critical(&self, id: &str) -> bool {
        self.monitor.view().group(&id.into()).unwrap().judgement.severity == Severity::Critical
    }

    /// The events with this name, each as its group.
    fn events(&self, name: &str) -> Vec<String> {
        let events = self.monitor.view().events;
        events.iter().rev().filter(|event| event.what.name() == name).map(|event| event.group.to_string()).collect()
    }
}

#[test]
fn an_incident_stays_open_while_its_group_is_not_watched() {
    let mut run = Run::start(Monitor::default(), "ledger sorter");
    let incident = |run: &Run| run.monitor.view().group(&"ledger".into()).unwrap().incident().cloned().unwrap();
    let before = incident(run.poll(20));
    run.select("sorter").poll(5);
    assert_eq!((run.events("unwatched"), run.events("deleted")), (vec!["ledger".to_owned()], vec![]));
    let view = run.monitor.view();
    assert!(view.groups.len() == 1 && view.problems.is_empty() && run.monitor.vanished_critical_groups().is_empty());
    assert!(run.monitor.saved_state().unwrap().groups[&Name::new("ledger")].incident.is_some());

    run.now += 29 * 60 * MINUTE;
    run.select(ALL).poll(3);
    assert!(run.is_critical("ledger") && !run.monitor.is_deselected(&"ledger".into()));
    assert_eq!(incident(&run).began, before.began);
}

#[test]
fn a_group_that_is_missing_when_all_are_selected_is_gone() {
    let mut run = Run::start(Monitor::default(), ALL);
    run.poll(20).select("sorter").poll(2).total = 2;
    run.select("retired sorter").poll(2);
    assert_eq!(run.monitor.vanished_critical_groups(), [Name::new("ledger")]);
}

#[test]
fn no_look_at_a_retired_group_makes_it_critical() {
    for polls_of_first_look in [1, 10] {
        let mut run = Run::start(Monitor::default(), "sorter");
        run.poll(3).select("retired sorter").poll(polls_of_first_look);
        for selected in ["sorter", "retired", ALL] {
            run.select(selected).poll(10);
        }
        assert!(!run.is_critical("retired"), "{polls_of_first_look}");
        assert_eq!(run.monitor.saved_state().unwrap().groups[&Name::new("retired")].incident, None);
    }
}

#[test]
fn an_added_group_continues_its_saved_incident_and_a_dropped_one_has_not_vanished() {
    let saved = Run::start(Monitor::default(), ALL).poll(20).monitor.saved_state().unwrap();
    let mut adding = Run::start(
        Monitor::default().resuming_from_saved_states(vec![], true).with_saved_unselected_groups(vec![saved.clone()]),
        "sorter",
    );
    adding.now = 2 * DAY;
    assert!(adding.poll(3).select(ALL).poll(3).is_critical("ledger"));

    let mut dropping = Run::start(Monitor::default().resuming_from_saved_states(vec![saved], true), ALL);
    dropping.now = 2 * DAY;
    assert_eq!(dropping.select("sorter").poll(3).monitor.vanished_critical_groups(), []);
    assert!(dropping.select(ALL).poll(3).is_critical("ledger"));
}

#[test]
fn without_an_announcement_only_another_process_can_have_left_a_group_out() {
    let outcome = |is_interrupted: bool, total: usize| {
        let mut run = Run::start(Monitor::default(), "ledger sorter");
        run.poll(20).total = total;
        if is_interrupted {
            run.fold(Frame::Interrupted(Stamped { at: At(run.now), body: "the collector ended".into() }));
        }
        run.restart("sorter").poll(2);
        (run.events("unwatched").len(), run.monitor.vanished_critical_groups().len())
    };
    assert_eq!([outcome(false, 3), outcome(false, 2), outcome(true, 3)], [(1, 0), (0, 1), (0, 1)]);
}

#[test]
fn pseudonyms_keep_the_announcement() {
    let mut run = Run::start(Monitor::default(), "selection sorter");
    run.pseudonyms = Some(Pseudonyms::new(b"key"));
    // As many polls follow as there were before, so that only the announcement shows the change.
    run.poll(1).select("sorter").poll(1);
    assert!(run.events("unwatched").len() == 1 && run.monitor.view().problems.is_empty());
}

#[test]
fn a_group_gets_the_events_that_were_passed_over_and_says_if_some_are_missing() {
    for (polls_away, is_complete) in [(10, true), (40, false)] {
        let mut run = Run::start(Monitor::default(), "ledger sorter");
        run.generation("ledger", 1);
        run.poll(4).select("sorter").poll(polls_away).generation("sorter", 5);
        run.select("ledger sorter").poll(1);
        for (group, minute) in [("ledger", 1), ("ledger", 3), ("sorter", 5), ("ledger", 3)] {
            run.generation(group, minute);
        }
        assert_eq!(run.poll(1).monitor.view().group(&"ledger".into()).unwrap().rebalances.total, 2);
        let missing = |id: &str| run.monitor.view().group(&id.into()).unwrap().rebalances.missing;
        assert_eq!((missing("ledger").is_none(), missing("sorter")), (is_complete, None));
    }
}
