//! What groups committed before lagtop looked. The records of `__consumer_offsets` show it while they are read. They are
//! thinned out, since the histories of a group need the less of a commit the older it is.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::input::kafka::records::{Key, Value};
use crate::model::{At, CommitTable, Name, PastCommit, Wall, millis};

/// Older commits are not kept, except for the last of them.
const KEPT: Duration = Duration::from_secs(3600);
/// The most partitions of groups whose commits are kept at the usual spacing. Each takes up to 2 KB until they are
/// reported. With more, the commits are further apart, so that all partitions fit into about as much.
const MOST_IN_FULL: usize = 10_000;

/// Commits by topic and partition, oldest first. Their times are those of their records, by the coordinators' clock.
type Trail = BTreeMap<Name, BTreeMap<i32, Vec<PastCommit>>>;

/// What the log says about a group's past.
#[derive(Debug, Default)]
pub(crate) struct GroupTrail {
    pub commits: Trail,
    /// Since when each partition has its current owner.
    pub held: BTreeMap<Name, BTreeMap<i32, Wall>>,
    /// Since when it has no members, if a record has that.
    pub empty: Option<Wall>,
}

/// The commits that were read and not reported yet.
#[derive(Debug, Default)]
pub(super) struct PastCommits {
    groups: BTreeMap<Name, BTreeMap<Name, BTreeMap<i32, Commits>>>,
    partitions: usize,
}

#[derive(Debug, Default)]
struct Commits {
    kept: Vec<PastCommit>,
    /// When the offset last changed.
    moved: Option<Wall>,
}

impl PastCommits {
    /// Reads a record that was written at `wall`, which matters only if it is a commit.
    pub(super) fn read(&mut self, key: &Key, value: Option<&Value>, wall: Wall, now: Wall) {
        let (Key::OffsetCommit(key) | Key::LegacyOffsetCommit(key)) = key else { return };
        let commit = match value {
            Some(Value::OffsetCommit(value) | Value::LegacyOffsetCommit(value)) => value.next_offset(),
            _ => None,
        };
        self.take(&key.group, (&key.topic, key.partition), commit, wall, now);
    }

    /// Takes a commit that was written at `wall`, or `None` if one was deleted. `now` is the time of reading.
    fn take(&mut self, group: &Name, (topic, partition): (&Name, i32), commit: Option<i64>, wall: Wall, now: Wall) {
        let Some(offset) = commit else {
            let topics = self.groups.get_mut(group).and_then(|topics| topics.get_mut(topic));
            let gone = topics.and_then(|partitions| partitions.remove(&partition));
            self.partitions -= usize::from(gone.is_some());
            return;
        };
        let topics = self.groups.entry(group.clone()).or_default();
        let partitions = topics.entry(topic.clone()).or_default();
        self.partitions += usize::from(!partitions.contains_key(&partition));
        let spacing = 2 * self.partitions.div_ceil(MOST_IN_FULL) - 1;
        partitions.entry(partition).or_default().push(offset, wall, now, spacing as u32);
    }

    /// Notes that a group had these commits at `wall`, unless the log has shown any of its commits.
    pub(super) fn had(&mut self, group: &Name, commits: &CommitTable, wall: Wall) {
        if !self.groups.contains_key(group) && commits.iter().all(|(.., commit)| commit.committed_at.is_none()) {
            for (topic, partition, commit) in commits.iter() {
                self.take(group, (topic, partition), Some(commit.offset), wall, wall);
            }
        }
    }

    /// Whether each partition of a group that moved at all once took longer than `limit` for that.
    pub(super) fn has_paused(&self, group: &Name, limit: Duration) -> bool {
        let partitions = self.groups.get(group).into_iter().flat_map(BTreeMap::values).flat_map(BTreeMap::values);
        let longest = partitions.filter_map(|commits| commits.kept.iter().map(|commit| commit.pause_ms).max());
        longest.filter(|pause| *pause > 0).min().is_some_and(|pause| u64::from(pause) > millis(limit))
    }

    pub(super) fn groups(&self) -> impl Iterator<Item = &Name> {
        self.groups.keys()
    }

    /// Partitions in which the group committed further than once.
    pub(super) fn moved(&self, group: &Name) -> impl Iterator<Item = (Name, i32)> {
        let topics = self.groups.get(group).into_iter().flatten();
        let moved = |commits: &Commits| {
            commits.kept.first().map(|commit| commit.offset) != commits.kept.last().map(|commit| commit.offset)
        };
        topics.flat_map(move |(topic, partitions)| {
            let moved = partitions.iter().filter(move |(_, commits)| moved(commits));
            moved.map(|(partition, _)| (topic.clone(), *partition))
        })
    }

    /// The commits of a group. They are forgotten here.
    pub(super) fn remove(&mut self, group: &Name) -> Trail {
        let topics = self.groups.remove(group).unwrap_or_default();
        self.partitions -= topics.values().map(BTreeMap::len).sum::<usize>();
        let commits = |partitions: BTreeMap<i32, Commits>| {
            partitions.into_iter().map(|(partition, commits)| (partition, commits.kept)).collect()
        };
        topics.into_iter().map(|(topic, partitions)| (topic, commits(partitions))).collect()
    }
}

impl Commits {
    /// `spacing` is a multiple of the usual one.
    fn push(&mut self, offset: i64, wall: Wall, now: Wall, spacing: u32) {
        let last = self.kept.last().copied();
        let moves = last.is_none_or(|last| last.offset != offset);
        let pause = self.moved.filter(|_| moves).map_or(Duration::ZERO, |moved| wall.since(moved));
        if moves {
            self.moved = Some(wall);
        }
        let pause_ms = u32::try_from(millis(pause)).unwrap_or(u32::MAX);
        let (commit, now) = (PastCommit { at: At(wall.0), offset, count: 1, pause_ms }, At(now.0));
        if last.is_some_and(|last| now.since(last.at) > KEPT) && now.since(commit.at) > KEPT {
            // What was committed before the time that is kept matters only as the state at its beginning.
            self.kept = vec![PastCommit { pause_ms: 0, ..commit }];
        } else {
            commit.add_to(&mut self.kept, now, spacing);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Wall = Wall(1_000_000_000_000);

    /// What is kept of commits at these ages in seconds.
    fn commits(commits: impl IntoIterator<Item = (u64, i64)>) -> Vec<PastCommit> {
        let mut past = PastCommits::default();
        for (age, offset) in commits {
            past.take(&"g".into(), (&"t".into(), 0), Some(offset), NOW.minus(Duration::from_secs(age)), NOW);
        }
        assert_eq!(past.partitions, 1);
        let commits = past.remove(&"g".into())["t"][&0].clone();
        assert_eq!((past.partitions, past.groups().count()), (0, 0));
        commits
    }

    #[test]
    fn the_older_the_coarser_and_the_longest_pause_stays() {
        // It commits every 5 s for three hours, but 20 minutes ago it paused for 100 s.
        let ages = (0..2160).rev().map(|step| 5 * step).filter(|age| !(1200..1300).contains(age));
        let commits = commits(ages.map(|age| (age, 10_800 - age as i64)));
        assert!((60..100).contains(&commits.len()), "{}", commits.len());
        let ages: Vec<u64> = commits.iter().map(|trace| At(NOW.0).since(trace.at).as_secs()).collect();
        assert!((3600..=3605).contains(&ages[0]) && ages[ages.len() - 4..] == [15, 10, 5, 0], "{ages:?}");
        for pair in ages.windows(2).filter(|pair| pair[1] > 1300 || pair[0] < 1200) {
            assert!(pair[0] - pair[1] <= 5 + pair[0] / 16, "{pair:?}");
        }
        let mut pauses: Vec<u32> = commits.iter().skip(1).map(|trace| trace.pause_ms / 1000).collect();
        pauses.sort_unstable();
        assert_eq!((pauses[0], pauses[pauses.len() - 2], pauses[pauses.len() - 1]), (5, 5, 105));
    }

    #[test]
    fn with_many_partitions_each_keeps_fewer_commits_and_none_is_left_out() {
        let (mut past, group, topic) = (PastCommits::default(), Name::new("g"), Name::new("t"));
        (1..=2 * MOST_IN_FULL as i32).for_each(|partition| past.take(&group, (&topic, partition), Some(0), NOW, NOW));
        for step in 0..720 {
            past.take(&group, (&topic, 0), Some(step), Wall(NOW.0 - 5000 * (719 - step)), NOW);
        }
        let kept = &past.remove(&group)["t"];
        assert!(kept.len() > 2 * MOST_IN_FULL && (10..30).contains(&kept[&0].len()), "{}", kept[&0].len());
    }

    #[test]
    fn the_same_offset_again_is_no_move() {
        let commits = commits([(50, 7), (40, 7), (30, 7), (20, 9)]);
        let told: Vec<_> = commits.iter().map(|trace| (trace.offset, trace.pause_ms)).collect();
        assert_eq!(told, [(7, 0), (7, 0), (7, 0), (9, 30_000)]);
    }

    #[test]
    fn a_group_has_paused_only_if_all_its_moving_partitions_have() {
        let (mut past, group, topic) = (PastCommits::default(), Name::new("g"), Name::new("t"));
        let mut commit = |partition: i32, ages: &[u64]| {
            for (offset, age) in (0..).zip(ages) {
                past.take(&group, (&topic, partition), Some(offset), NOW.minus(Duration::from_secs(*age)), NOW);
            }
            past.has_paused(&group, Duration::from_secs(15))
        };
        assert_eq!([commit(0, &[500]), commit(1, &[65, 5, 0]), commit(2, &[10, 5, 0])], [false, true, false]);
    }

    #[test]
    fn a_deleted_commit_leaves_nothing() {
        let mut past = PastCommits::default();
        past.take(&"g".into(), (&"t".into(), 0), Some(5), NOW, NOW);
        past.take(&"g".into(), (&"t".into(), 1), Some(5), NOW, NOW);
        past.take(&"g".into(), (&"t".into(), 0), None, NOW, NOW);
        assert_eq!(past.partitions, 1);
        assert_eq!(past.remove(&"g".into())["t"].keys().collect::<Vec<_>>(), [&1]);
        past.take(&"g".into(), (&"t".into(), 0), None, NOW, NOW);
        assert_eq!(past.partitions, 0);
    }
}
