//! The past: where logs ended, and what groups had committed, before lagtop looked or while it could not. lagtop asks
//! for it or finds it in the coordinator log.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::model::{At, Name, Wall, millis};

/// Log end offsets by topic and partition, oldest first.
pub(crate) type PastEnds = BTreeMap<Name, BTreeMap<i32, Vec<(At, i64)>>>;

/// By topic and partition, the newest timestamp among a log's records, and where the log ended when lagtop asked.
pub(crate) type NewestTimestamps = BTreeMap<Name, BTreeMap<i32, (At, i64)>>;

/// Samples of the past. They are facts about earlier times, not about now.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Past {
    /// Where logs ended. This follows from the timestamps of records, so it is as exact as the clocks of the producers.
    pub ends: PastEnds,
    /// Topics without such samples, and why.
    pub unknown: BTreeMap<Name, NoPast>,
    /// What groups did, from the coordinator log.
    pub groups: BTreeMap<Name, GroupPast>,
    /// The coordinators' clock at the stream's time 0.
    pub coordinators: Wall,
    /// Reported for logs with late commits whose newest record may be older by its timestamp than by its arrival.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub newest_timestamps: NewestTimestamps,
}

/// What a group did.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct GroupPast {
    /// Its commits by topic and partition, oldest first.
    pub commits: BTreeMap<Name, BTreeMap<i32, Vec<PastCommit>>>,
    /// Since when each partition has its current owner, if the log has that.
    pub held: BTreeMap<Name, BTreeMap<i32, At>>,
    /// Since when the group has no members, if the log has that.
    pub empty: Option<At>,
}

/// A commit of the past. Some before it are left out.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "(At, i64, u32, u32)", into = "(At, i64, u32, u32)")]
pub struct PastCommit {
    /// The time of its record.
    pub at: At,
    pub offset: i64,
    /// The number of commits since the last one that is not left out, this one included.
    pub count: u32,
    /// The longest time that it took to move on since then, in milliseconds.
    pub pause_ms: u32,
}

// A tuple is written without the names of its fields, and there may be thousands of commits.
impl From<(At, i64, u32, u32)> for PastCommit {
    fn from((at, offset, count, pause_ms): (At, i64, u32, u32)) -> Self {
        Self { at, offset, count, pause_ms }
    }
}

impl From<PastCommit> for (At, i64, u32, u32) {
    fn from(commit: PastCommit) -> Self {
        (commit.at, commit.offset, commit.count, commit.pause_ms)
    }
}

impl PastCommit {
    /// Adds a commit to those before it, oldest first. The last of them makes room for it if the one before that is
    /// close: within `factor` times the usual spacing.
    pub fn add_to(self, commits: &mut Vec<Self>, now: At, factor: u32) {
        let mut new = self;
        if let [.., before, last] = commits[..]
            && self.at.since(before.at) <= spacing(now.since(last.at)).saturating_mul(factor)
            // The first of several commits of the same offset shows when the group stopped.
            && (last.offset != self.offset || last.offset == before.offset)
        {
            commits.pop();
            new.count = new.count.saturating_add(last.count);
            new.pause_ms = new.pause_ms.max(last.pause_ms);
        }
        commits.push(new);
    }

    /// At most `most` of these commits, which are further apart.
    pub(crate) fn thinned(commits: Vec<Self>, now: At, most: usize) -> Vec<Self> {
        let (mut thinned, mut factor) = (commits, 2_u32);
        while thinned.len() > most && factor < 1 << 16 {
            let mut fewer = Vec::with_capacity(thinned.len());
            for commit in thinned {
                commit.add_to(&mut fewer, now, factor);
            }
            (thinned, factor) = (fewer, factor * 2);
        }
        thinned
    }
}

/// Why the timestamps of a topic do not show where its logs ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NoPast {
    /// Its records have none.
    Untimed,
    /// The newest is in the future.
    Future,
    /// Many records are older than one before them.
    Disordered,
    /// New records have old timestamps, as after a copy from another cluster.
    Older,
    /// Old segments are in remote storage, and could not be searched.
    Remote,
    /// A reason that this version does not know.
    #[serde(other)]
    Other,
}

impl NoPast {
    /// The name in JSON.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Untimed => "untimed",
            Self::Future => "future",
            Self::Disordered => "disordered",
            Self::Older => "older",
            Self::Remote => "remote",
            Self::Other => "other",
        }
    }
}

impl fmt::Display for NoPast {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Untimed => "its records have no timestamps",
            Self::Future => "its timestamps are in the future",
            Self::Disordered => "its timestamps are out of order",
            Self::Older => "its timestamps are older than its records",
            Self::Remote => "its old segments in remote storage were not searched",
            Self::Other => "its timestamps cannot be used",
        })
    }
}

impl Past {
    /// The number of its log ends and commits.
    pub(crate) fn sample_count(&self) -> usize {
        let ends = self.ends.values().flat_map(BTreeMap::values).map(Vec::len);
        let commits = self.groups.values().flat_map(|group| group.commits.values()).flat_map(BTreeMap::values);
        ends.chain(commits.map(Vec::len)).sum()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.ends.is_empty() && self.unknown.is_empty() && self.groups.is_empty() && self.newest_timestamps.is_empty()
    }

    /// Adds samples of other logs and groups. Those of the same ones are replaced.
    pub(crate) fn add(&mut self, newer: Self) {
        let Self { ends, unknown, groups, coordinators, newest_timestamps } = newer;
        for (topic, partitions) in ends {
            self.ends.entry(topic).or_default().extend(partitions);
        }
        for (topic, partitions) in newest_timestamps {
            self.newest_timestamps.entry(topic).or_default().extend(partitions);
        }
        self.unknown.extend(unknown);
        self.groups.extend(groups);
        self.coordinators = coordinators;
    }

    /// Converts every time to another clock, by adding `by`.
    pub(crate) fn shift(&mut self, by: Duration) {
        let shift = |at: &mut At| *at = at.plus(by);
        let ends = self.ends.values_mut().flat_map(BTreeMap::values_mut).flatten();
        let timestamps = self.newest_timestamps.values_mut().flat_map(BTreeMap::values_mut);
        ends.chain(timestamps).for_each(|(at, _)| shift(at));
        for group in self.groups.values_mut() {
            let commits = group.commits.values_mut().flat_map(BTreeMap::values_mut).flatten();
            commits.for_each(|commit| shift(&mut commit.at));
            group.held.values_mut().flat_map(BTreeMap::values_mut).for_each(shift);
            group.empty.iter_mut().for_each(shift);
        }
        self.coordinators = self.coordinators.minus(by);
    }
}

/// How far apart samples of the past are that were this long ago.
pub(crate) fn spacing(age: Duration) -> Duration {
    Duration::from_millis((millis(age) / 16).max(3000))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_time_is_moved_and_commits_keep_theirs() {
        let at = At(-5000);
        let commit = PastCommit { at, offset: 7, count: 1, pause_ms: 0 };
        let group = GroupPast {
            commits: [("t".into(), [(0, vec![commit])].into())].into(),
            held: [("t".into(), [(0, at)].into())].into(),
            empty: Some(at),
        };
        let mut past = Past {
            ends: [("t".into(), [(0, vec![(at, 9)])].into())].into(),
            groups: [("g".into(), group)].into(),
            coordinators: Wall(60_000),
            ..Past::default()
        };
        let (before, written) = (format!("{past:?}"), past.coordinators.at(at));
        past.shift(Duration::from_secs(7));
        assert_eq!(before.matches("At(-5000)").count(), 4);
        assert_eq!(format!("{past:?}"), before.replace("At(-5000)", "At(2000)").replace("60000", "53000"));
        assert_eq!(past.coordinators.at(At(2000)), written);
    }

    #[test]
    fn commits_are_thinned_out_until_they_fit() {
        let commit = |second: i64| PastCommit { at: At(second * 1000), offset: second, count: 1, pause_ms: 5000 };
        let commits: Vec<PastCommit> = (-720..=0).map(|step| commit(5 * step)).collect();
        let fewer = PastCommit::thinned(commits.clone(), At(0), 16);
        assert!((8..=16).contains(&fewer.len()), "{fewer:?}");
        assert_eq!((fewer[0], fewer[fewer.len() - 1].at), (commits[0], At(0)));
        assert!(fewer.iter().all(|commit| commit.pause_ms == 5000), "{fewer:?}");
        assert_eq!(fewer.iter().map(|commit| commit.count).sum::<u32>(), 721);
        assert_eq!(PastCommit::thinned(commits.clone(), At(0), 721), commits);
    }

    #[test]
    fn a_reason_of_another_version_is_kept_as_one() {
        assert_eq!(serde_json::from_str::<NoPast>("\"remote\"").unwrap(), NoPast::Remote);
        assert_eq!(serde_json::from_str::<NoPast>("\"new\"").unwrap(), NoPast::Other);
    }
}
