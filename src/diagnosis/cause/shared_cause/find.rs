//! The rules that find shared causes. Unless the metadata shows the fault, a rule needs groups whose trouble began
//! together, and a healthy broker, host or group to compare them with.
//!
//! While the cluster rejects commits, it is blamed for every group that has stopped committing, even one whose
//! consumers also hang. With `--history off`, nothing dates trouble from before lagtop's start, so only the metadata
//! can explain it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::{Fault, ReplicaFault, SharedCause};
use crate::model::{At, Name};

/// The trouble of two groups always counts as simultaneous if it began within this time, which is one session timeout.
const MIN_SIMULTANEOUS_ONSET_WINDOW: Duration = Duration::from_secs(45);
/// The largest gap between the starts of two groups' trouble that can still count as simultaneous. Older start times
/// are known less exactly, so the tolerance grows with their age up to this limit.
const MAX_SIMULTANEOUS_ONSET_WINDOW: Duration = Duration::from_secs(180);
/// The fraction of all affected partitions, groups or members that one broker or host must have to be blamed.
const MIN_TROUBLE_SHARE_TO_BLAME_LOCATION: f64 = 0.8;
/// A broker or host is blamed only if chance alone would concentrate the trouble there with at most this probability.
const MAX_COINCIDENCE_PROBABILITY: f64 = 0.05;
/// The fewest groups that must stop together for lagtop to suspect a cluster-wide problem. Fewer are probably one
/// application.
const MIN_GROUPS_FOR_MASS_STOP: usize = 3;
/// If groups on this many different topics stop within [`SUDDEN_STOP_WINDOW`], that is no coincidence, however many
/// other groups keep running.
const MIN_TOPICS_FOR_SUDDEN_MASS_STOP: usize = 5;
/// Groups that stop committing within this time of each other count as stopping at once. Clients commit every 5 s by
/// default.
const SUDDEN_STOP_WINDOW: Duration = Duration::from_secs(10);
/// How long after a fault began a group may stop and still be attributed to the fault. A group on a quiet topic only
/// shows the fault when its next record arrives.
const MAX_DELAY_FROM_FAULT_TO_TROUBLE: Duration = Duration::from_secs(600);

/// What troubled groups may have in common: a partition leader, a coordinator, or a consumer host.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CommonFactor {
    Leader,
    Coordinator,
    Host,
}

/// A broker that leads a partition or coordinates a group, or a host that runs a member.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum BrokerOrHost {
    Broker(i32),
    Host(Name),
}

/// Whether a group's committed offsets are advancing.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum CommitProgress {
    #[default]
    Move,
    /// lagtop has seen no commit advance, but has only just begun to watch.
    Unseen,
    StandStill,
}

/// A partition with records that are not being read in time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct AffectedPartition {
    pub topic: Name,
    pub partition: i32,
    /// The broker id of the partition's leader. `None` if the partition has no leader.
    pub leader: Option<i32>,
    /// The partition's committed offset, if that offset has stopped advancing.
    pub stopped_at_offset: Option<i64>,
}

/// The signs of trouble in one group. Its records need not be late yet, because groups with one cause do not all become
/// late at the same moment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct Symptoms {
    /// The group's severity is warn or critical.
    pub is_in_trouble: bool,
    /// The group is in trouble, and its verdict says that consumption has stopped.
    pub has_provably_stopped: bool,
    /// The group's only problem is that one of its topics is under `min.insync.replicas`.
    pub reads_topic_under_min_isr: bool,
    pub trouble_began_at: Option<At>,
    pub commit_progress: CommitProgress,
    /// The group has members, or lost them only after its commits had stopped.
    pub has_members: bool,
    /// The group's lag rose because the produce rate of its topics rose.
    pub has_input_risen: bool,
    pub coordinator: Option<i32>,
    pub affected_partitions: Vec<AffectedPartition>,
    /// The broker id of the leader of each partition that the group reads without trouble.
    pub leaders_of_healthy_partitions: Vec<i32>,
    /// The host of each member that owns an affected partition.
    pub hosts_of_affected_members: Vec<Name>,
    /// The host of each member that owns partitions, none of which is affected.
    pub healthy_hosts: Vec<Name>,
}

/// The healthy, consuming groups, with which the search for shared causes compares the troubled groups. They are
/// counted only on demand.
pub(crate) trait HealthyPeers {
    fn group_count(&self) -> usize;

    /// For each broker or host, counts the healthy partitions that it leads, groups that it coordinates, or members
    /// that it runs. `factor` selects which of the three.
    fn counts_by_location(&self, factor: CommonFactor) -> &BTreeMap<BrokerOrHost, usize>;
}

/// A group's index in the list of groups with symptoms, and its symptoms.
type TroubledGroup<'a> = (usize, &'a Symptoms);

/// Finds the faults that several groups share. Each comes with the groups that it affects, as indexes into `symptoms`.
/// A group gets at most one cause.
pub(crate) fn find_shared_causes(
    replicas: ReplicaFault,
    symptoms: &[&Symptoms],
    peers: &impl HealthyPeers,
    now: At,
) -> Vec<(SharedCause, Vec<usize>)> {
    let mut search = CauseSearch {
        groups_without_cause: symptoms.iter().copied().enumerate().collect(),
        causes_with_group_indexes: Vec::new(),
    };
    let moving =
        || peers.group_count() + symptoms.iter().filter(|group| group.commit_progress == CommitProgress::Move).count();
    search.blame_missing_replicas(replicas, moving);
    let mut by_onset: Vec<TroubledGroup<'_>> =
        search.unexplained_groups().filter(|(_, group)| group.trouble_began_at.is_some()).collect();
    by_onset.sort_by_key(|(_, group)| group.trouble_began_at);
    let is_together = |(_, a): &TroubledGroup<'_>, (_, b): &TroubledGroup<'_>| {
        a.trouble_began_at.zip(b.trouble_began_at).is_some_and(|(a, b)| {
            b.since(a) <= (now.since(a) / 20).clamp(MIN_SIMULTANEOUS_ONSET_WINDOW, MAX_SIMULTANEOUS_ONSET_WINDOW)
        })
    };
    for wave in by_onset.chunk_by(is_together).filter(|wave| wave.len() > 1) {
        search.blame_produce_rate_jump(wave);
        for factor in [CommonFactor::Leader, CommonFactor::Coordinator, CommonFactor::Host] {
            search.blame_broker_or_host(wave, factor, peers);
        }
        search.blame_mass_stop(wave, moving);
    }
    search.blame_bad_record();
    search.causes_with_group_indexes
}

struct CauseSearch<'a> {
    /// The groups that have no cause yet, by their index.
    groups_without_cause: BTreeMap<usize, &'a Symptoms>,
    causes_with_group_indexes: Vec<(SharedCause, Vec<usize>)>,
}

impl<'a> CauseSearch<'a> {
    fn unexplained_groups(&self) -> impl Iterator<Item = TroubledGroup<'a>> {
        self.groups_without_cause.iter().map(|(index, symptoms)| (*index, *symptoms))
    }

    /// The groups in `wave` that have no cause yet and satisfy the predicate. A wave is a set of groups whose trouble
    /// began together.
    fn unexplained_groups_among(
        &self,
        wave: &[TroubledGroup<'a>],
        predicate: impl Fn(&Symptoms) -> bool,
    ) -> Vec<TroubledGroup<'a>> {
        wave.iter()
            .copied()
            .filter(|(index, group)| self.groups_without_cause.contains_key(index) && predicate(group))
            .collect()
    }

    /// The groups that have no cause yet, satisfy the predicate, and got into trouble at most
    /// [`MAX_DELAY_FROM_FAULT_TO_TROUBLE`] after the first group in `wave`. A wave is a set of groups whose trouble
    /// began together.
    fn unexplained_groups_starting_with(
        &self,
        wave: &[TroubledGroup<'a>],
        predicate: impl Fn(&Symptoms) -> bool,
    ) -> Vec<TroubledGroup<'a>> {
        let Some(start) = wave.first().and_then(|(_, first)| first.trouble_began_at) else { return Vec::new() };
        let is_in_time = |onset: At| (start..=start.plus(MAX_DELAY_FROM_FAULT_TO_TROUBLE)).contains(&onset);
        self.unexplained_groups()
            .filter(|(_, group)| group.trouble_began_at.is_some_and(is_in_time) && predicate(group))
            .collect()
    }

    fn record_cause(&mut self, fault: Fault, groups: &[TroubledGroup<'a>]) {
        let began = groups.iter().filter_map(|(_, group)| group.trouble_began_at).min();
        let indexes: Vec<usize> =
            groups.iter().filter_map(|(index, _)| self.groups_without_cause.remove(index).and(Some(*index))).collect();
        self.causes_with_group_indexes
            .push((SharedCause { fault, affected_group_count: indexes.len(), began }, indexes));
    }

    /// Blames missing replicas for the trouble of the groups that they affect. If `min.insync.replicas` is unknown,
    /// they are blamed for failing commits only if most groups have stopped. `moving` counts the groups that still
    /// commit.
    fn blame_missing_replicas(&mut self, mut fault: ReplicaFault, moving: impl Fn() -> usize) {
        let is_known = fault.is_offsets_topic_under_min_isr();
        let is_blocked = |group: &Symptoms| {
            group.has_members
                && (group.commit_progress == CommitProgress::StandStill
                    || (is_known && group.commit_progress == CommitProgress::Unseen))
        };
        let blocked: Vec<&Symptoms> =
            self.groups_without_cause.values().copied().filter(|group| is_blocked(group)).collect();
        let is_certain_or_likely = is_known || are_commits_likely_refused(&fault, &blocked, moving);
        fault.groups_unable_to_commit = if is_certain_or_likely { blocked.len() } else { 0 };
        let leaderless =
            |group: &'a Symptoms| group.affected_partitions.iter().filter(|partition| partition.leader.is_none());
        fault.leaderless_partition_count =
            count_distinct_partitions(self.unexplained_groups().flat_map(|(_, group)| leaderless(group)));
        let suffers = |group: &'a Symptoms| {
            group.reads_topic_under_min_isr
                || (fault.groups_unable_to_commit > 0 && is_blocked(group))
                || leaderless(group).next().is_some()
        };
        let groups: Vec<_> = self.unexplained_groups().filter(|(_, group)| suffers(group)).collect();
        // One group says for itself that it lacks a leader.
        if fault.is_worth_reporting() || groups.len() > 1 {
            self.record_cause(Fault::Replicas(fault), &groups);
        }
    }

    fn blame_produce_rate_jump(&mut self, wave: &[TroubledGroup<'a>]) {
        let mut readers: BTreeMap<&Name, Vec<TroubledGroup<'a>>> = BTreeMap::new();
        for troubled in self.unexplained_groups_among(wave, |group| group.has_input_risen) {
            for same in troubled.1.affected_partitions.chunk_by(|a, b| a.topic == b.topic) {
                readers.entry(&same[0].topic).or_default().push(troubled);
            }
        }
        for (topic, groups) in readers {
            let groups = self.unexplained_groups_among(&groups, |group| group.is_in_trouble);
            if groups.len() > 1 {
                self.record_cause(Fault::InputJump { topic: topic.clone() }, &groups);
            }
        }
    }

    fn blame_broker_or_host(&mut self, wave: &[TroubledGroup<'a>], factor: CommonFactor, peers: &impl HealthyPeers) {
        let wave = self.unexplained_groups_among(wave, |group| !group.has_input_risen);
        let Some(location) = location_with_most_trouble(&wave, factor, peers) else { return };
        let is_there = |group: &Symptoms| group.suspect_locations(factor).contains(&location);
        let is_only_there = |group: &Symptoms| {
            is_there(group) && group.suspect_locations(factor).iter().all(|other| *other == location)
        };
        let groups: BTreeMap<usize, &Symptoms> = self
            .unexplained_groups_among(&wave, is_there)
            .into_iter()
            .chain(self.unexplained_groups_starting_with(&wave, is_only_there))
            .collect();
        let fault = match (factor, &location) {
            (_, BrokerOrHost::Host(host)) => Fault::Host { host: host.clone() },
            (CommonFactor::Leader, &BrokerOrHost::Broker(broker)) => Fault::Leader {
                broker,
                partitions: count_distinct_partitions(
                    groups.values().flat_map(|group| group.partitions_led_by(broker)),
                ),
            },
            (_, &BrokerOrHost::Broker(broker)) => Fault::Coordinator { broker },
        };
        self.record_cause(fault, &groups.into_iter().collect::<Vec<_>>());
    }

    fn blame_mass_stop(&mut self, wave: &[TroubledGroup<'a>], moving: impl Fn() -> usize) {
        let has_stopped = |group: &Symptoms| group.has_members && group.commit_progress == CommitProgress::StandStill;
        let stopped = self.unexplained_groups_among(wave, has_stopped);
        let is_proven = stopped.iter().any(|(_, group)| group.has_provably_stopped);
        let is_most = || {
            stopped.len() >= MIN_GROUPS_FOR_MASS_STOP
                && does_trouble_span_several_topics(&stopped)
                && stopped.len() > moving()
        };
        if is_proven && (is_sudden_mass_stop(&stopped) || is_most()) {
            let groups = self.unexplained_groups_starting_with(&stopped, has_stopped);
            self.record_cause(Fault::Standstill { active: groups.len() + moving() }, &groups);
        }
    }

    /// Blames a single record if several groups stop at its offset. A group counts only if it shares exactly one
    /// stalled offset with others, because groups that stopped at the log end share all their offsets.
    fn blame_bad_record(&mut self) {
        let mut readers: BTreeMap<_, Vec<TroubledGroup<'a>>> = BTreeMap::new();
        for troubled in self.unexplained_groups().filter(|(_, group)| group.has_members) {
            troubled.1.stalled_commit_offsets().for_each(|stop| readers.entry(stop).or_default().push(troubled));
        }
        readers.retain(|_, groups| groups.len() > 1);
        for (&(topic, partition, offset), groups) in &readers {
            let groups = self.unexplained_groups_among(groups, |group| {
                group.stalled_commit_offsets().filter(|stop| readers.contains_key(stop)).count() == 1
            });
            if groups.len() > 1 && groups.iter().any(|(_, group)| group.has_provably_stopped) {
                self.record_cause(Fault::SameOffset { topic: topic.clone(), partition, offset }, &groups);
            }
        }
    }
}

/// Whether missing replicas of `__consumer_offsets` probably keep these groups from committing.
fn are_commits_likely_refused(fault: &ReplicaFault, blocked: &[&Symptoms], moving: impl Fn() -> usize) -> bool {
    if fault.offsets_topic_meets_min_isr || fault.brokers_to_repair().0.is_empty() {
        return false;
    }
    // Commits stop at once when a broker dies, and the controller takes some seconds to fence it.
    let stopped_with_broker = |group: &&&Symptoms| {
        group
            .trouble_began_at
            .zip(fault.down_since)
            .is_none_or(|(onset, lost)| lost.since(onset) <= MAX_SIMULTANEOUS_ONSET_WINDOW)
    };
    let witnesses = blocked.iter().filter(stopped_with_broker).count();
    // With `--group`, one group that hangs is all groups.
    witnesses > 1 && witnesses > moving() && blocked.iter().any(|group| group.has_provably_stopped)
}

/// Whether groups on many different topics stopped within seconds of each other. `stopped` must be sorted by when each
/// group's trouble began.
fn is_sudden_mass_stop(stopped: &[TroubledGroup<'_>]) -> bool {
    let mut topics = BTreeSet::new();
    let of_own_topic = stopped
        .iter()
        .filter(|(_, group)| group.affected_partitions.first().is_some_and(|first| topics.insert(&first.topic)));
    let onsets: Vec<At> = of_own_topic.filter_map(|(_, group)| group.trouble_began_at).collect();
    onsets
        .windows(MIN_TOPICS_FOR_SUDDEN_MASS_STOP)
        .any(|run| run[MIN_TOPICS_FOR_SUDDEN_MASS_STOP - 1].since(run[0]) <= SUDDEN_STOP_WINDOW)
}

/// Whether all affected members run on one host, while members on other hosts are healthy. An assignor can give such a
/// member exactly the partitions of one leader, and one hung pod is then a simpler cause than the broker.
fn is_trouble_confined_to_one_host(groups: &[TroubledGroup<'_>]) -> bool {
    let hosts: BTreeSet<&Name> = groups.iter().flat_map(|(_, group)| &group.hosts_of_affected_members).collect();
    let well: BTreeSet<&Name> = groups.iter().flat_map(|(_, group)| &group.healthy_hosts).collect();
    // Behind a NAT address, all members seem to be on one host. One member of each group may still be one pod.
    let is_one_member =
        |(_, group): &TroubledGroup<'_>| group.hosts_of_affected_members.len() == 1 && !group.healthy_hosts.is_empty();
    hosts.len() == 1 && !well.is_empty() && (hosts.is_disjoint(&well) || groups.iter().all(is_one_member))
}

/// The broker or host on which the trouble of these groups is concentrated, if chance is unlikely to explain that.
fn location_with_most_trouble(
    wave: &[TroubledGroup<'_>],
    factor: CommonFactor,
    peers: &impl HealthyPeers,
) -> Option<BrokerOrHost> {
    let mut troubled: BTreeMap<BrokerOrHost, usize> = BTreeMap::new();
    wave.iter()
        .flat_map(|(_, group)| group.suspect_locations(factor))
        .for_each(|location| *troubled.entry(location).or_default() += 1);
    let all: usize = troubled.values().sum();
    let (location, there) = troubled.into_iter().max_by_key(|(_, count)| *count)?;
    let involved: Vec<_> =
        wave.iter().copied().filter(|(_, group)| group.suspect_locations(factor).contains(&location)).collect();
    let is_trouble = involved
        .iter()
        .any(|(_, group)| group.is_in_trouble && (factor != CommonFactor::Coordinator || group.has_provably_stopped));
    if (there as f64) < MIN_TROUBLE_SHARE_TO_BLAME_LOCATION * all as f64 || involved.len() < 2 || !is_trouble {
        return None;
    }
    if factor == CommonFactor::Leader && is_trouble_confined_to_one_host(&involved) {
        return None;
    }
    let own: Vec<BrokerOrHost> = wave.iter().flat_map(|(_, group)| group.healthy_locations(factor)).collect();
    let (own_there, others) =
        (own.iter().filter(|other| **other == location).count(), peers.counts_by_location(factor));
    let well_there = own_there + others.get(&location).copied().unwrap_or(0);
    // A broker may fail only some clients. Readers of one partition are one witness against it.
    let (witnesses, spared) = match (factor, &location) {
        (CommonFactor::Leader, BrokerOrHost::Broker(id)) => {
            (count_distinct_partitions(involved.iter().flat_map(|(_, group)| group.partitions_led_by(*id))), own_there)
        }
        _ => (if does_trouble_span_several_topics(&involved) { involved.len() } else { 1 }, well_there),
    };
    let (size, total) = (there + well_there, all + own.len() + others.values().sum::<usize>());
    let chance: f64 = (1..witnesses).map(|drawn| (size - drawn) as f64 / (total - drawn) as f64).product();
    (there > spared && chance <= MAX_COINCIDENCE_PROBABILITY).then_some(location)
}

/// Whether the groups have trouble in more than one topic.
fn does_trouble_span_several_topics(groups: &[TroubledGroup<'_>]) -> bool {
    let mut topics = groups.iter().flat_map(|(_, group)| &group.affected_partitions).map(|partition| &partition.topic);
    topics.next().is_some_and(|first| topics.any(|topic| topic != first))
}

fn count_distinct_partitions<'a>(partitions: impl Iterator<Item = &'a AffectedPartition>) -> usize {
    partitions.map(|affected| (&affected.topic, affected.partition)).collect::<BTreeSet<_>>().len()
}

impl Symptoms {
    fn partitions_led_by(&self, broker: i32) -> impl Iterator<Item = &AffectedPartition> {
        self.affected_partitions.iter().filter(move |partition| partition.leader == Some(broker))
    }

    fn stalled_commit_offsets(&self) -> impl Iterator<Item = (&Name, i32, i64)> {
        self.affected_partitions
            .iter()
            .filter_map(|affected| Some((&affected.topic, affected.partition, affected.stopped_at_offset?)))
    }

    /// The brokers or hosts that could be causing this group's trouble in the role `factor`. Brokers are suspected only
    /// if the group has members, and its coordinator only if all its commits have stopped.
    fn suspect_locations(&self, factor: CommonFactor) -> Vec<BrokerOrHost> {
        match factor {
            CommonFactor::Host => self.hosts_of_affected_members.iter().cloned().map(BrokerOrHost::Host).collect(),
            _ if !self.has_members => Vec::new(),
            CommonFactor::Leader => self
                .affected_partitions
                .iter()
                .filter_map(|partition| partition.leader)
                .map(BrokerOrHost::Broker)
                .collect(),
            CommonFactor::Coordinator if self.commit_progress == CommitProgress::StandStill => {
                self.coordinator.map(BrokerOrHost::Broker).into_iter().collect()
            }
            CommonFactor::Coordinator => Vec::new(),
        }
    }

    fn healthy_locations(&self, factor: CommonFactor) -> Vec<BrokerOrHost> {
        match factor {
            CommonFactor::Host => self.healthy_hosts.iter().cloned().map(BrokerOrHost::Host).collect(),
            CommonFactor::Leader => {
                self.leaders_of_healthy_partitions.iter().copied().map(BrokerOrHost::Broker).collect()
            }
            CommonFactor::Coordinator if self.commit_progress == CommitProgress::Move => {
                self.coordinator.map(BrokerOrHost::Broker).into_iter().collect()
            }
            CommonFactor::Coordinator => Vec::new(),
        }
    }
}
