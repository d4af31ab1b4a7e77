//! Tests of situations that develop over time, from the facts of each poll to the verdict.

#![allow(clippy::float_cmp)] // 0 and 1 are exact

mod advice;
mod consumers;
mod duty;
mod events;
mod excuses;
mod figures;
mod floor;
mod input;
mod invariance;
mod members;
mod records;
mod usage;

use std::collections::BTreeMap;
use std::time::Duration;

use uuid::Uuid;

use crate::diagnosis::evidence::{Direction, PartitionLag, Thresholds, TimeLag};
use crate::diagnosis::monitor::{Monitor, Preferences};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::{Distance, Reason, Records, Remark, Silence};
use crate::diagnosis::view::GroupView;
use crate::model::frame::{Frame, Hello, Stamped};
use crate::model::{
    At, Column, Commit, Commits, Description, Group, GroupKind, GroupState, Listing, Member, Name, NoRecords,
    Partition, Presence, Progress, Snapshot, Topic, TopicOffsets, Wall,
};

/// A group `g` on a topic `t`, polled every 2 s.
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
struct Scene {
    monitor: Monitor,
    poll: u64,
    kind: GroupKind,
    state: GroupState,
    /// The partitions of `t` that each member holds.
    members: Vec<Vec<i32>>,
    /// What all members subscribe to; `None`: not known.
    subscribed: Option<Vec<&'static str>>,
    commits: Vec<Option<i64>>,
    /// Timestamps of the commits, as the coordinator log has them. Empty if there are none.
    committed: Vec<Wall>,
    ends: Vec<i64>,
    starts: Vec<i64>,
    id: u128,
    compacted: Option<bool>,
    retention_ms: Option<i64>,
    stable: Option<Vec<i64>>,
    read_committed: bool,
    /// The second of the coordinator's last answer, if it does not answer now.
    answered: Option<u64>,
    /// The second when log ends were last read, and their values, if they cannot be read now.
    ends_read: Option<(u64, Vec<i64>)>,
    /// Partition 0 has no committed records from the first offset up to the second.
    no_records: Option<(i64, i64)>,
    /// The group's commits were not read yet.
    unread: bool,
    /// The group's members and state were not read yet.
    undescribed: bool,
    /// How many partitions of unselected topics each member holds.
    elsewhere: usize,
    /// No member has ever joined.
    simple: bool,
    assignor: Option<&'static str>,
    /// The time of the first poll, in milliseconds.
    begins: i64,
}

impl Scene {
    /// A group whose members hold these partitions, each read to the end of a log of 1000 records.
    fn new(members: &[&[i32]]) -> Self {
        let members: Vec<Vec<i32>> = members.iter().map(|held| held.to_vec()).collect();
        let count = members.iter().flatten().max().map_or(1, |most| *most as usize + 1);
        Self {
            monitor: Monitor::new(Preferences::default()),
            poll: 0,
            kind: GroupKind::Classic,
            state: if members.is_empty() { GroupState::Empty } else { GroupState::Stable },
            members,
            subscribed: Some(vec!["t"]),
            commits: vec![Some(1000); count],
            committed: Vec::new(),
            ends: vec![1000; count],
            starts: vec![0; count],
            id: 1,
            compacted: Some(false),
            retention_ms: None,
            stable: None,
            read_committed: false,
            answered: None,
            ends_read: None,
            no_records: None,
            unread: false,
            undescribed: false,
            elsewhere: 0,
            simple: false,
            assignor: None,
            begins: 0,
        }
    }

    fn now(&self) -> u64 {
        self.poll * 2
    }

    /// Polls once, and returns the group.
    fn look(&mut self) -> GroupView {
        let at = At(self.begins + self.poll as i64 * 2000);
        self.poll += 1;
        let column = |values: &[i64]| {
            Some(Column { at, values: values.iter().map(|value| Some(*value)).collect(), ..Column::default() })
        };
        let offsets = TopicOffsets {
            start: column(&self.starts),
            end: match &self.ends_read {
                None => column(&self.ends),
                Some((read, ends)) => {
                    column(ends).map(|column| Column { at: At(*read as i64 * 1000), asked: Some(at), ..column })
                }
            },
            stable: self.stable.as_deref().and_then(column),
        };
        let topic = Topic {
            observed_at: at,
            presence: Presence::Present,
            id: Some(Uuid::from_u128(self.id)),
            partitions: vec![Partition { leader: Some(1), ..Partition::default() }; self.ends.len()],
            compacted: self.compacted,
            retention_ms: self.retention_ms,
            ..Topic::default()
        };
        let name = || Name::new("t");
        let subscription = self.subscribed.as_ref().map(|topics| topics.iter().copied().map(Name::new).collect());
        let members = self.members.iter().enumerate().map(|(place, held)| Member {
            id: Name::new(format!("m{place}")),
            client_id: Name::new(format!("m{place}")),
            assignment: Some(BTreeMap::from([(name(), held.clone())])),
            subscription: subscription.clone(),
            elsewhere: self.elsewhere,
            ..Member::default()
        });
        let commits = self.commits.iter().enumerate().filter_map(|(number, offset)| {
            let committed_at = self.committed.get(number).copied();
            Some((number as i32, Commit { offset: (*offset)?, committed_at, ..Commit::default() }))
        });
        let group = Group {
            kind: self.kind.clone(),
            listed_state: Some(self.state),
            description: (!self.undescribed).then(|| Description {
                state: self.state,
                simple: self.simple,
                assignor: self.assignor.map(Name::new),
                members: members.collect(),
                ..Description::default()
            }),
            described_at: (!self.undescribed).then_some(at),
            commits: (!self.unread).then(|| Commits { topics: BTreeMap::from([(name(), commits.collect())]) }),
            commits_at: (!self.unread).then(|| self.answered.map_or(at, |seconds| At(seconds as i64 * 1000))),
            no_records: self
                .no_records
                .map(|(from, until)| BTreeMap::from([(name(), BTreeMap::from([(0, NoRecords { from, until })]))])),
            ..Group::default()
        };
        let progress = Progress {
            polls: self.poll,
            all_seen: true,
            interval_ms: 2000,
            read_committed: self.read_committed,
            ..Progress::default()
        };
        let body = Snapshot {
            listing: Some(Listing { complete: true, ..Listing::default() }),
            progress: Some(progress),
            topics: BTreeMap::from([(name(), topic)]),
            offsets: BTreeMap::from([(name(), offsets)]),
            groups: BTreeMap::from([(Name::new("g"), group)]),
            ..Snapshot::default()
        };
        if self.poll == 1 {
            self.monitor.fold(Frame::Hello(Hello { started: Wall(1_000_000_000_000), ..Hello::default() }));
            self.monitor.fold(Frame::Full(Stamped { at, body }));
        } else {
            self.monitor.fold(Frame::Partial(Stamped { at, body }));
        }
        (*self.monitor.view().groups[0]).clone()
    }

    /// Polls for this many seconds. Before each poll, `then` gets the second and can change the scene.
    fn for_seconds(&mut self, seconds: u64, mut then: impl FnMut(&mut Self, i64)) -> GroupView {
        let until = self.now() + seconds;
        let mut view = None;
        while self.now() < until {
            then(self, self.now() as i64);
            view = Some(self.look());
        }
        view.unwrap_or_else(|| self.look())
    }

    /// Writes this many records a second to every partition.
    fn write(&mut self, per_second: i64) {
        self.ends.iter_mut().for_each(|end| *end += 2 * per_second);
    }

    /// Reads every partition to the end.
    fn read_all(&mut self) {
        self.commits = self.ends.iter().map(|end| Some(*end)).collect();
    }
}

fn rules(group: &GroupView) -> Vec<&'static str> {
    group.judgement.reasons.iter().map(|finding| finding.reason.rule()).collect()
}

fn verdict(group: &GroupView) -> (Verdict, Severity) {
    (group.judgement.verdict, group.judgement.severity)
}

/// The event feed, oldest first: seconds since the start, and the line.
fn feed(scene: &Scene) -> Vec<(i64, String)> {
    let events = scene.monitor.view().events;
    events.iter().rev().map(|event| ((event.wall.0 - 1_000_000_000_000) / 1000, event.what.to_string())).collect()
}
