//! The logs and commits of a made-up group `shop`, and the frame that shows them to lagtop.

use std::collections::BTreeMap;

use lagtop::internal::frame::{Frame, Stamped};
use lagtop::internal::model::{
    At, Cluster, Column, Commit, Commits, Description, Group, GroupKind, GroupState, Listing, Name, Partition,
    Presence, Progress, Snapshot, Topic, TopicOffsets,
};

pub(super) struct Log {
    pub topic: &'static str,
    /// Each time at which records arrived, with the end after it.
    pub ends: Vec<(i64, i64)>,
    pub commit: Option<i64>,
}

impl Log {
    pub(super) fn end(&self) -> i64 {
        self.ends.last().map_or(0, |(_, end)| *end)
    }

    pub(super) fn unread(&self) -> i64 {
        self.end() - self.commit.unwrap_or(0)
    }

    /// Zero if the record has not been written yet.
    pub(super) fn age_of(&self, offset: i64, now: i64) -> i64 {
        let index = self.ends.partition_point(|(_, end)| *end <= offset);
        self.ends.get(index).map_or(0, |(written, _)| now - written)
    }
}

/// What a collector without the coordinator log would send.
pub(super) fn frame(at: At, interval_ms: u64, logs: &[Log], description: Description) -> Frame {
    let topics = || logs.chunk_by(|a, b| a.topic == b.topic).map(|logs| (Name::new(logs[0].topic), logs));
    let state = if description.members.is_empty() { GroupState::Empty } else { GroupState::Stable };
    let commits = |logs: &[Log]| -> BTreeMap<i32, Commit> {
        let commit = |log: &Log| Some(Commit { offset: log.commit?, ..Commit::default() });
        (0..).zip(logs).filter_map(|(partition, log)| Some((partition, commit(log)?))).collect()
    };
    let group = Group {
        kind: GroupKind::Classic,
        description: Some(Description { state, ..description }),
        described_at: Some(at),
        commits: Some(Commits { topics: topics().map(|(name, logs)| (name, commits(logs))).collect() }),
        commits_at: Some(at),
        ..Group::default()
    };
    let metadata = |logs: &[Log]| Topic {
        presence: Presence::Present,
        partitions: vec![Partition { leader: Some(1), ..Partition::default() }; logs.len()],
        ..Topic::default()
    };
    let offsets = |logs: &[Log]| {
        let column = |of: fn(&Log) -> i64| {
            Some(Column { at, values: logs.iter().map(|log| Some(of(log))).collect(), ..Column::default() })
        };
        TopicOffsets { start: column(|_| 0), end: column(Log::end), stable: None }
    };
    let polls = at.0 as u64 / interval_ms;
    let body = Snapshot {
        cluster: Some(Cluster::default()),
        listing: Some(Listing { complete: true, ..Listing::default() }),
        progress: Some(Progress { polls, all_seen: true, interval_ms, ..Progress::default() }),
        topics: topics().map(|(name, logs)| (name, metadata(logs))).collect(),
        offsets: topics().map(|(name, logs)| (name, offsets(logs))).collect(),
        groups: [("shop".into(), group)].into(),
        ..Snapshot::default()
    };
    Frame::Full(Stamped { at, body })
}
