//! Probes: the record that a group reads next, for an exact time lag.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::model::{Name, Wall};

/// A log that has not grown for this long may end in an aborted transaction. The collector fetches at a commit there at
/// once, and the diagnosis waits for that.
pub(crate) const MIN_QUIET_TIME: Duration = Duration::from_secs(10);

/// The records at a group's commits, for partitions with lag. If a partition is missing, a problem says why.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Probes {
    /// When reading started, by the collector's clock. Ages are relative to this time.
    pub at: Wall,
    #[serde(deserialize_with = "super::if_known::by_partition")]
    pub topics: BTreeMap<Name, BTreeMap<i32, Probe>>,
}

/// The first data record at or after a commit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Probe {
    Record {
        offset: i64,
        /// `None` if the record has no timestamp (message format 0).
        time: Option<RecordTime>,
    },
    /// There is no record to read. The lag consists of control records (transaction markers), of records that
    /// compaction removed, or, with read_committed, of records in open or aborted transactions.
    NothingToRead,
}

/// Offsets without a committed record. They belong to aborted transactions or markers, or
/// compaction removed their records.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct NoRecords {
    /// A group's commit, or the log start offset if that is higher.
    pub from: i64,
    /// The first offset that may have a committed record.
    pub until: i64,
}

/// A record's timestamp, and which clock wrote it (`message.timestamp.type`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordTime {
    pub wall: Wall,
    pub kind: TimestampType,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TimestampType {
    /// The producer's clock, or any value that the producer set.
    #[default]
    CreateTime,
    /// The broker's clock.
    LogAppendTime,
}

/// How old the next record of a group is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Age {
    pub age: Duration,
    /// Whether the timestamp is in the future, because its clock is ahead of the collector's.
    pub clock_skew: bool,
}

impl Probe {
    /// The time lag at `at`, by the collector's clock. It is zero if there is nothing to read, and `None` if
    /// the record has no timestamp.
    pub(crate) fn age(&self, at: Wall) -> Option<Age> {
        match self {
            Self::NothingToRead => Some(Age::default()),
            Self::Record { time, .. } => {
                let age = at.0.saturating_sub(time.as_ref()?.wall.0);
                let clock_skew = age < 0;
                Some(Age { age: Duration::from_millis(u64::try_from(age).unwrap_or(0)), clock_skew })
            }
        }
    }
}

impl Probes {
    pub(crate) fn get(&self, topic: &Name, partition: i32) -> Option<Probe> {
        self.topics.get(topic)?.get(&partition).copied()
    }

    /// The largest time lag. `None` if no record with a timestamp was read and no partition is
    /// known to have nothing to read.
    pub(crate) fn oldest(&self) -> Option<Age> {
        self.topics.values().flat_map(BTreeMap::values).filter_map(|probe| probe.age(self.at)).max()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_age_is_never_negative() {
        let record = |wall: i64| {
            let time = Some(RecordTime { wall: Wall(wall), kind: TimestampType::CreateTime });
            Probe::Record { offset: 7, time }.age(Wall(10_000)).unwrap()
        };
        let age = |millis, clock_skew| Age { age: Duration::from_millis(millis), clock_skew };
        assert_eq!(record(4_000), age(6_000, false));
        assert_eq!(record(10_000), age(0, false));
        assert_eq!(record(130_000), age(0, true));
        assert_eq!(record(i64::MAX), age(0, true));
        assert_eq!(record(-1), age(10_001, false));
        assert_eq!(Probe::NothingToRead.age(Wall(0)), Some(Age::default()));
        assert_eq!(Probe::Record { offset: 7, time: None }.age(Wall(0)), None);
    }
}
