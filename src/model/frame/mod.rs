//! The stream between a source and the view: what a frame is, and how it is written and read.
//!
//! A stream is a sequence of frames: a `u32` length (big endian, of what follows), a `u8` kind, then a MessagePack map
//! with named fields. The first frame is [`Hello`]. Readers skip unknown kinds, fields and events, and replace unknown
//! enum values, so an older reader can follow a newer writer of the same [`FORMAT`]. Frames never contain secrets.
//!
//! A reader refuses what even a million partitions would not need, before it allocates: a frame over 256 MiB, 512 MiB
//! of facts, a text over 256 KiB, 200,000 groups, or nesting deeper than 32. The writer never blocks polling: while a
//! reader is slow, snapshots are merged and up to 100,000 events wait. A note says if any were dropped.

pub(crate) mod budget;
mod codec;
pub(crate) mod order;
mod pseudonyms;
mod unknown_variant;

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::model::{At, Event, Name, Past, Snapshot, Wall};

pub(crate) use codec::FrameError;
pub(crate) use codec::{Attachment, Extent, encode_attachment, encode_collector_hello, encode_sample, encode_snapshot};
pub use codec::{Decoder, encode};
pub use order::{Order, Settings};
pub use pseudonyms::Pseudonyms;

/// The version of the stream's format. A reader refuses a stream with another version.
pub const FORMAT: u32 = 1;

/// A frame of the stream.
#[derive(Debug, Clone, PartialEq)]
pub enum Frame {
    Hello(Hello),
    /// Everything that is known. It replaces all earlier frames.
    Full(Stamped<Snapshot>),
    /// What changed. Everything that is missing from it is unchanged.
    Partial(Stamped<Snapshot>),
    /// Something that happened at a known position of the coordinator log.
    Event(Stamped<Event>),
    /// What was before the writer looked, or while it could not. It adds to the snapshots and replaces none.
    Past(Stamped<Past>),
    Note(Stamped<Note>),
    /// No frames arrive for now, for this reason, but the source keeps trying. Sent once a second while that lasts.
    Interrupted(Stamped<Name>),
}

impl Frame {
    /// When it was written, by the stream's clock; `None` for a hello.
    pub fn at(&self) -> Option<At> {
        match self {
            Self::Hello(_) => None,
            Self::Full(snapshot) | Self::Partial(snapshot) => Some(snapshot.at),
            Self::Event(event) => Some(event.at),
            Self::Past(past) => Some(past.at),
            Self::Note(note) => Some(note.at),
            Self::Interrupted(cause) => Some(cause.at),
        }
    }

    pub(crate) fn at_mut(&mut self) -> Option<&mut At> {
        match self {
            Self::Hello(_) => None,
            Self::Full(snapshot) | Self::Partial(snapshot) => Some(&mut snapshot.at),
            Self::Event(event) => Some(&mut event.at),
            Self::Past(past) => Some(&mut past.at),
            Self::Note(note) => Some(&mut note.at),
            Self::Interrupted(cause) => Some(&mut cause.at),
        }
    }

    /// Leaves the other groups out of a snapshot or a past.
    pub(crate) fn retain_groups(&mut self, mut is_kept: impl FnMut(&Name) -> bool) {
        match self {
            Self::Full(snapshot) | Self::Partial(snapshot) => {
                snapshot.body.groups.retain(|id, _| is_kept(id));
                snapshot.body.member_names.retain(|id, _| is_kept(id));
            }
            Self::Past(past) => past.body.groups.retain(|id, _| is_kept(id)),
            _ => {}
        }
    }

    /// Whether the view changes with it. What the others have is shown with the next snapshot.
    pub fn is_shown(&self) -> bool {
        matches!(self, Self::Full(_) | Self::Partial(_) | Self::Interrupted(_))
    }

    /// Adds what a later partial snapshot has to a snapshot. This does nothing to other frames.
    pub(crate) fn add(&mut self, newer: Stamped<Snapshot>) {
        let is_full = matches!(self, Self::Full(_));
        let (Self::Full(known) | Self::Partial(known)) = self else { return };
        known.at = newer.at;
        known.body.apply(newer.body);
        if is_full {
            // A full snapshot does not list deleted groups.
            known.body.gone_groups.clear();
        }
    }

    /// Converts every time in it to another clock, by adding `by`.
    pub(crate) fn shift(&mut self, by: Duration) {
        match self {
            Self::Hello(_) => {}
            Self::Full(snapshot) | Self::Partial(snapshot) => snapshot.shift(by),
            Self::Event(event) => event.at = event.at.plus(by),
            Self::Past(past) => past.shift(by),
            Self::Note(note) => note.at = note.at.plus(by),
            Self::Interrupted(cause) => cause.at = cause.at.plus(by),
        }
    }
}

/// Who writes this stream, and about which cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Hello {
    pub format: u32,
    /// The version of the program that writes the stream.
    pub version: String,
    /// The writer's wall clock at the stream's time 0.
    pub started: Wall,
    /// The user's name for the cluster: its bootstrap servers, or the name of the simulation.
    pub cluster: Name,
    /// Whether this is a simulation without Kafka.
    pub simulated: bool,
    /// Whether the names are pseudonyms.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub pseudonyms: bool,
}

/// A body with the time on the stream's monotonic clock at which it was written.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Stamped<T> {
    pub at: At,
    pub body: T,
}

/// A message for the user.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Note {
    pub level: Level,
    pub text: Name,
    /// The events that are missing because of it.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "crate::model::if_known::option")]
    pub gap: Option<Gap>,
    /// If this is a caption of the frames that follow: the screen that shows it, named as in `lagtop snapshot --screen`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shows: Option<Name>,
}

impl Note {
    pub fn new(level: Level, text: impl Into<Name>) -> Self {
        Self { level, text: text.into(), gap: None, shows: None }
    }
}

/// Why events are missing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Gap {
    /// The reader of the stream was too slow, and events of these groups were dropped. `newest` is the time of
    /// the newest dropped event.
    Dropped { groups: Vec<Name>, newest: Wall },
    /// A partition of the coordinator log went back to this offset, as after an unclean leader election. The records
    /// from there on are lost, and new records take their offsets.
    Cut { partition: i32, offset: i64 },
    /// A partition of the coordinator log could not be resumed: the records in between were deleted, or there were too
    /// many. `until` is when reading continued.
    Skipped { partition: i32, until: Wall },
    /// The stream does not begin here: no event from before `until` is in it, although its writer had read them.
    Before { until: Wall },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Level {
    Info,
    Warning,
    /// The collector cannot continue, and a new one would fail in the same way, because the usage or
    /// the configuration is wrong.
    Fatal,
}

impl Stamped<Past> {
    /// Converts every time to another clock, by adding `by`.
    pub(crate) fn shift(&mut self, by: Duration) {
        self.at = self.at.plus(by);
        self.body.shift(by);
    }
}

impl Stamped<Snapshot> {
    /// Converts every time in the snapshot to another clock, by adding `by`.
    pub(crate) fn shift(&mut self, by: Duration) {
        let shift = |at: &mut At| *at = at.plus(by);
        shift(&mut self.at);
        let body = &mut self.body;
        body.cluster.iter_mut().for_each(|cluster| shift(&mut cluster.observed_at));
        body.listing.iter_mut().for_each(|listing| shift(&mut listing.observed_at));
        if let Some(log) = &mut body.log {
            shift(&mut log.observed_at);
            log.shares_at.iter_mut().for_each(shift);
            if let Some((asked, answered)) = &mut log.states {
                shift(asked);
                shift(answered);
            }
        }
        body.topics.values_mut().for_each(|topic| shift(&mut topic.observed_at));
        for offsets in body.offsets.values_mut() {
            for column in [&mut offsets.start, &mut offsets.end, &mut offsets.stable].into_iter().flatten() {
                shift(&mut column.at);
                column.asked.iter_mut().for_each(shift);
                column.older.values_mut().for_each(shift);
            }
        }
        for group in body.groups.values_mut() {
            group.described_at.iter_mut().for_each(shift);
            group.description_asked_at.iter_mut().for_each(shift);
            group.commits_at.iter_mut().for_each(shift);
            if let Some(share) = &mut group.share {
                shift(&mut share.at);
                share
                    .topics
                    .values_mut()
                    .flat_map(BTreeMap::values_mut)
                    .flat_map(|state| &mut state.until)
                    .for_each(shift);
            }
        }
        body.problems.iter_mut().flatten().for_each(|problem| shift(&mut problem.since));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{Column, Group, LogProgress, Problem, Scope, ShareOffsets, SharePartition, Topic, TopicOffsets};

    /// This happens to the stream of a collector that started later than the source.
    #[test]
    fn every_time_is_moved() {
        let at = At(1);
        let column = || Some(Column { at, asked: Some(at), older: [(0, at)].into(), ..Column::default() });
        let until = SharePartition { until: Some(at), ..SharePartition::default() };
        let group = Group {
            described_at: Some(at),
            description_asked_at: Some(at),
            commits_at: Some(at),
            share: Some(ShareOffsets {
                at,
                topics: [("t".into(), [(0, until)].into())].into(),
                ..ShareOffsets::default()
            }),
            ..Group::default()
        };
        let offsets = TopicOffsets { start: column(), end: column(), stable: column() };
        let problem = Problem {
            scope: Scope::Cluster,
            missing: "".into(),
            cause: Name::default(),
            remedy: None,
            since: at,
            lasting: false,
        };
        let body = Snapshot {
            cluster: Some(crate::model::Cluster { observed_at: at, ..crate::model::Cluster::default() }),
            listing: Some(crate::model::Listing { observed_at: at, ..crate::model::Listing::default() }),
            log: Some(LogProgress {
                observed_at: at,
                shares_at: Some(at),
                states: Some((at, at)),
                ..LogProgress::default()
            }),
            topics: [("t".into(), Topic { observed_at: at, ..Topic::default() })].into(),
            offsets: [("t".into(), offsets)].into(),
            groups: [("g".into(), group)].into(),
            problems: Some(vec![problem]),
            ..Snapshot::default()
        };
        let mut moved = Stamped { at, body };
        let before = format!("{moved:?}");
        moved.shift(Duration::from_millis(41));
        assert_eq!(before.matches("At(1)").count(), 23);
        assert_eq!(format!("{moved:?}"), before.replace("At(1)", "At(42)"));
    }
}
