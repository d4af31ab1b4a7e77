//! A snapshot: facts as observed, full or partial.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::model::{At, Cluster, Group, HostName, Name, Problem, Topic, TopicOffsets};

/// Facts as observed. In a *partial* snapshot, a missing map entry or a `None` means that nothing changed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Snapshot {
    pub cluster: Option<Cluster>,
    pub listing: Option<Listing>,
    pub progress: Option<Progress>,
    pub log: Option<LogProgress>,
    pub topics: BTreeMap<Name, Topic>,
    pub offsets: BTreeMap<Name, TopicOffsets>,
    /// Only the selected groups.
    pub groups: BTreeMap<Name, Group>,
    /// Groups that are no longer listed (only in partial snapshots).
    pub gone_groups: BTreeSet<Name>,
    /// All current problems. They replace the earlier list.
    pub problems: Option<Vec<Problem>>,
    /// A partial snapshot has only the new ones.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub member_names: MemberNames,
}

/// The names of the hosts of members, as `--member-names` found them when each member appeared. By group and member id.
pub(crate) type MemberNames = BTreeMap<Name, BTreeMap<Name, HostName>>;

/// The list of groups. Only the selected ones become [`Group`]s.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Listing {
    pub observed_at: At,
    /// The number of groups of every kind in the cluster.
    pub total: usize,
    /// False if a broker did not answer, so that there may be more groups.
    pub complete: bool,
}

/// How far the coordinator log was read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LogProgress {
    pub observed_at: At,
    /// When lagtop last asked which classic groups are rebalancing, and when the answer arrived. No record has that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub states: Option<(At, At)>,
    /// When the log of share groups, `__share_group_state`, was read to its end, or `None` if it is not read.
    pub shares_at: Option<At>,
    /// The number of partitions of `__consumer_offsets` that lagtop reads: those with selected groups.
    pub partitions: usize,
    /// How many of them were read to their end.
    pub caught_up: usize,
    /// Partitions in which an open transaction hides newer records.
    pub held: Vec<i32>,
    /// Whether the log was read from its beginning, so that no history is missing.
    pub whole: bool,
    /// How many offsets are older than the part that is read. There may be fewer records.
    pub skipped: u64,
    /// How much history is read, in milliseconds. `None` for all, or while the budget decides and it is not known yet.
    pub history_ms: Option<u64>,
    /// How many offsets were to be read when reading began, and how many of them are left.
    pub to_read: u64,
    pub left: u64,
    /// The next offset to read, by partition. All events before it were sent. A new collector continues from there.
    pub next: BTreeMap<i32, i64>,
    /// How many records were read, and how many of those belonged to other groups, had an unknown type or
    /// version, or were damaged.
    pub read: u64,
    pub dropped: u64,
    pub unknown: u64,
    pub damaged: u64,
    /// The time spent looking at keys and decoding, in milliseconds.
    pub decoding_ms: u64,
}

/// How far the collector has come.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Progress {
    /// The number of finished polls.
    pub polls: u64,
    /// Whether lagtop has asked for every selected group at least once, and each has answered or failed.
    pub all_seen: bool,
    /// The poll interval in milliseconds.
    pub interval_ms: u64,
    /// How long the last poll took, in milliseconds.
    pub took_ms: u64,
    /// How long the slowest broker takes to return commits or log end offsets, in milliseconds. 0 if none is slow.
    #[serde(skip_serializing_if = "is_zero")]
    pub delay_ms: u64,
    /// Whether the consumers use `isolation.level=read_committed`. They can read up to the last stable offset.
    pub read_committed: bool,
}

#[allow(clippy::trivially_copy_pass_by_ref)] // serde's signature
fn is_zero(millis: &u64) -> bool {
    *millis == 0
}

impl Snapshot {
    /// Applies everything that `newer` contains. This folds partial snapshots into the known facts, and merges partial
    /// snapshots that wait for a slow reader.
    pub fn apply(&mut self, newer: Snapshot) {
        let Snapshot { cluster, listing, progress, log, topics, offsets, groups, gone_groups, problems, member_names } =
            newer;
        replace(&mut self.cluster, cluster);
        replace(&mut self.listing, listing);
        replace(&mut self.progress, progress);
        replace(&mut self.log, log);
        replace(&mut self.problems, problems);
        self.topics.extend(topics);
        for (group, names) in member_names {
            self.member_names.entry(group).or_default().extend(names);
        }
        for (name, newer) in offsets {
            self.offsets.entry(name).or_default().apply(newer);
        }
        for name in gone_groups {
            self.groups.remove(&name);
            self.gone_groups.insert(name);
        }
        for (name, group) in groups {
            self.gone_groups.remove(&name);
            self.groups.entry(name).or_default().apply(group);
        }
    }
}

impl Group {
    /// Applies the fields that `newer` contains.
    pub(crate) fn apply(&mut self, newer: Group) {
        self.kind = newer.kind;
        replace(&mut self.listed_state, newer.listed_state);
        replace(&mut self.description, newer.description);
        replace(&mut self.described_at, newer.described_at);
        replace(&mut self.description_asked_at, newer.description_asked_at);
        replace(&mut self.commits, newer.commits);
        if newer.commits_at.is_some() {
            (self.commits_at, self.commits_took_ms) = (newer.commits_at, newer.commits_took_ms);
        }
        replace(&mut self.share, newer.share);
        replace(&mut self.probes, newer.probes);
        replace(&mut self.no_records, newer.no_records);
        replace(&mut self.configs, newer.configs);
    }
}

fn replace<T>(known: &mut Option<T>, newer: Option<T>) {
    if newer.is_some() {
        *known = newer;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{Commits, Description, GroupKind};

    fn with_group(name: &str, group: Group) -> Snapshot {
        Snapshot { groups: BTreeMap::from([(Name::new(name), group)]), ..Snapshot::default() }
    }

    #[test]
    fn what_a_partial_snapshot_does_not_name_is_unchanged() {
        let mut known = with_group("a", Group { description: Some(Description::default()), ..Group::default() });
        known.apply(with_group(
            "a",
            Group { kind: GroupKind::Classic, commits: Some(Commits::default()), ..Group::default() },
        ));
        let group = &known.groups["a"];
        assert!(group.description.is_some() && group.commits.is_some());
        assert_eq!(group.kind, GroupKind::Classic);
    }

    #[test]
    fn a_gone_group_leaves_and_may_come_back() {
        let mut known = with_group("a", Group::default());
        known.apply(Snapshot { gone_groups: [Name::new("a")].into(), ..Snapshot::default() });
        assert!(known.groups.is_empty());
        assert_eq!(known.gone_groups, [Name::new("a")].into());
        known.apply(with_group("a", Group::default()));
        assert!(known.groups.contains_key("a") && known.gone_groups.is_empty());
    }
}
