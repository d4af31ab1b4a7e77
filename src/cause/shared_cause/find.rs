//! The rules that find shared causes. Apart from what Metadata shows, each needs trouble that began together, and
//! contrast: something comparable that is well.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::{Fault, ReplicaFault, SharedCause};
use crate::model::{At, Name};

/// Trouble began together if it began this close: a session timeout. The longer ago, the less exactly that is known.
const TOGETHER: (Duration, Duration) = (Duration::from_secs(45), Duration::from_secs(180));
/// Trouble follows a place that has this share of it, unless chance puts it there more often than `BY_CHANCE`.
const CONCENTRATED: f64 = 0.8;
const BY_CHANCE: f64 = 0.05;
/// Fewer groups that stop together are probably one application.
const MIN_STANDSTILL: usize = 3;
/// Groups on this many topics do not stop within [`AT_ONCE`] by chance, however many others go on.
const MANY_TOPICS: usize = 5;
/// Stops this close together count as simultaneous: clients commit every 5 s by default.
const AT_ONCE: Duration = Duration::from_secs(10);
/// A group on a quiet topic shows a fault only with its next record. One that stops even later has its own cause.
const LATEST_JOIN: Duration = Duration::from_secs(600);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Axis {
    Leader,
    Coordinator,
    Host,
}

/// Where a partition, a group or a member is.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Place {
    Broker(i32),
    Host(Name),
}

/// What the commits of a whole group do.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Commits {
    #[default]
    Move,
    /// None was seen to move, but lagtop has only just begun to watch.
    Unseen,
    StandStill,
}

/// A partition whose records wait.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Affected {
    pub topic: Name,
    pub partition: i32,
    /// `None` if it has no leader.
    pub leader: Option<i32>,
    /// Its commit, if that stands still.
    pub stopped_at: Option<i64>,
}

/// What is wrong with a group. Its records need not be late yet, because groups do not become late at the same moment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct Symptoms {
    /// It is a warning or critical, and its verdict says that consumption has stopped.
    pub is_in_trouble: bool,
    pub is_proven_stop: bool,
    /// All that is wrong with it is that a topic is under `min.insync.replicas`.
    pub is_starved: bool,
    pub onset: Option<At>,
    pub commits: Commits,
    /// It has members, or lost them only after its commits stood still.
    pub has_members: bool,
    /// Its lag rose because its input did.
    pub has_more_input: bool,
    pub coordinator: Option<i32>,
    pub partitions: Vec<Affected>,
    /// The leader of each partition that it reads well.
    pub well_leaders: Vec<i32>,
    /// The host of each member with an affected partition, and of each other one.
    pub hosts: Vec<Name>,
    pub well_hosts: Vec<Name>,
}

/// The groups that consume and have no symptoms. A pass over them is only made when a rule needs the contrast.
pub(crate) trait Peers {
    fn groups(&self) -> usize;

    /// How many of their partitions, of them, or of their members are in each place.
    fn places(&self, axis: Axis) -> &BTreeMap<Place, usize>;
}

/// A group's index among those with symptoms.
type Patient<'a> = (usize, &'a Symptoms);

/// The causes, each with the indexes of its groups. A group has one cause at most.
pub(crate) fn find(
    replicas: ReplicaFault,
    symptoms: &[&Symptoms],
    peers: &impl Peers,
    now: At,
) -> Vec<(SharedCause, Vec<usize>)> {
    let mut search = Search { open: symptoms.iter().copied().enumerate().collect(), found: Vec::new() };
    let moving = || peers.groups() + symptoms.iter().filter(|it| it.commits == Commits::Move).count();
    search.blame_replicas(replicas, moving);
    let mut by_onset: Vec<Patient<'_>> = search.remaining().filter(|(_, it)| it.onset.is_some()).collect();
    by_onset.sort_by_key(|(_, it)| it.onset);
    let is_together = |(_, a): &Patient<'_>, (_, b): &Patient<'_>| {
        a.onset.zip(b.onset).is_some_and(|(a, b)| b.since(a) <= (now.since(a) / 20).clamp(TOGETHER.0, TOGETHER.1))
    };
    for wave in by_onset.chunk_by(is_together).filter(|wave| wave.len() > 1) {
        search.blame_input(wave);
        for axis in [Axis::Leader, Axis::Coordinator, Axis::Host] {
            search.blame_place(wave, axis, peers);
        }
        search.blame_standstill(wave, moving);
    }
    search.blame_records();
    search.found
}

struct Search<'a> {
    /// The groups without a cause so far.
    open: BTreeMap<usize, &'a Symptoms>,
    found: Vec<(SharedCause, Vec<usize>)>,
}

impl<'a> Search<'a> {
    fn remaining(&self) -> impl Iterator<Item = Patient<'a>> {
        self.open.iter().map(|(index, symptoms)| (*index, *symptoms))
    }

    /// The groups of a wave that have no cause yet, and of which this holds.
    fn among(&self, wave: &[Patient<'a>], holds: impl Fn(&Symptoms) -> bool) -> Vec<Patient<'a>> {
        wave.iter().copied().filter(|(index, it)| self.open.contains_key(index) && holds(it)).collect()
    }

    /// The groups of which this holds, from the start of a wave on. A quiet topic takes a while to show a fault.
    fn since(&self, wave: &[Patient<'a>], holds: impl Fn(&Symptoms) -> bool) -> Vec<Patient<'a>> {
        let Some(start) = wave.first().and_then(|(_, first)| first.onset) else { return Vec::new() };
        let is_in_time = |onset: At| (start..=start.plus(LATEST_JOIN)).contains(&onset);
        self.remaining().filter(|(_, it)| it.onset.is_some_and(is_in_time) && holds(it)).collect()
    }

    fn blame(&mut self, fault: Fault, groups: &[Patient<'a>]) {
        let began = groups.iter().filter_map(|(_, it)| it.onset).min();
        let indexes: Vec<usize> =
            groups.iter().filter_map(|(index, _)| self.open.remove(index).and(Some(*index))).collect();
        self.found.push((SharedCause { fault, groups: indexes.len(), began }, indexes));
    }

    /// If the minimum of in-sync replicas is unknown, a lost replica explains a stop of most groups.
    fn blame_replicas(&mut self, mut fault: ReplicaFault, moving: impl Fn() -> usize) {
        let is_known = fault.refuses_commits();
        let is_blocked = |it: &Symptoms| {
            it.has_members && (it.commits == Commits::StandStill || (is_known && it.commits == Commits::Unseen))
        };
        let blocked: Vec<&Symptoms> = self.open.values().copied().filter(|it| is_blocked(it)).collect();
        let is_certain_or_likely = is_known || is_likely_refusal(&fault, &blocked, moving);
        fault.blocked = if is_certain_or_likely { blocked.len() } else { 0 };
        let leaderless = |it: &'a Symptoms| it.partitions.iter().filter(|partition| partition.leader.is_none());
        fault.leaderless = distinct(self.remaining().flat_map(|(_, it)| leaderless(it)));
        let suffers = |it: &'a Symptoms| {
            it.is_starved || (fault.blocked > 0 && is_blocked(it)) || leaderless(it).next().is_some()
        };
        let groups: Vec<_> = self.remaining().filter(|(_, it)| suffers(it)).collect();
        // One group says for itself that it lacks a leader.
        if fault.is_fault() || groups.len() > 1 {
            self.blame(Fault::Replicas(fault), &groups);
        }
    }

    fn blame_input(&mut self, wave: &[Patient<'a>]) {
        let mut readers: BTreeMap<&Name, Vec<Patient<'a>>> = BTreeMap::new();
        for patient in self.among(wave, |it| it.has_more_input) {
            for same in patient.1.partitions.chunk_by(|a, b| a.topic == b.topic) {
                readers.entry(&same[0].topic).or_default().push(patient);
            }
        }
        for (topic, groups) in readers {
            let groups = self.among(&groups, |it| it.is_in_trouble);
            if groups.len() > 1 {
                self.blame(Fault::InputJump { topic: topic.clone() }, &groups);
            }
        }
    }

    fn blame_place(&mut self, wave: &[Patient<'a>], axis: Axis, peers: &impl Peers) {
        let wave = self.among(wave, |it| !it.has_more_input);
        let Some(place) = concentration(&wave, axis, peers) else { return };
        let is_there = |it: &Symptoms| it.places(axis).contains(&place);
        let is_only_there = |it: &Symptoms| is_there(it) && it.places(axis).iter().all(|other| *other == place);
        let groups: BTreeMap<usize, &Symptoms> =
            self.among(&wave, is_there).into_iter().chain(self.since(&wave, is_only_there)).collect();
        let fault = match (axis, &place) {
            (_, Place::Host(host)) => Fault::Host { host: host.clone() },
            (Axis::Leader, &Place::Broker(broker)) => {
                Fault::Leader { broker, partitions: distinct(groups.values().flat_map(|it| it.led_by(broker))) }
            }
            (_, &Place::Broker(broker)) => Fault::Coordinator { broker },
        };
        self.blame(fault, &groups.into_iter().collect::<Vec<_>>());
    }

    fn blame_standstill(&mut self, wave: &[Patient<'a>], moving: impl Fn() -> usize) {
        let has_stopped = |it: &Symptoms| it.has_members && it.commits == Commits::StandStill;
        let stopped = self.among(wave, has_stopped);
        let is_proven = stopped.iter().any(|(_, it)| it.is_proven_stop);
        let is_most = || stopped.len() >= MIN_STANDSTILL && are_unrelated(&stopped) && stopped.len() > moving();
        if is_proven && (is_sudden(&stopped) || is_most()) {
            let groups = self.since(&stopped, has_stopped);
            self.blame(Fault::Standstill { active: groups.len() + moving() }, &groups);
        }
    }

    /// Groups that stopped while they were caught up agree in all their commits, so only a single match counts.
    fn blame_records(&mut self) {
        let mut readers: BTreeMap<_, Vec<Patient<'a>>> = BTreeMap::new();
        for patient in self.remaining().filter(|(_, it)| it.has_members) {
            patient.1.stops().for_each(|stop| readers.entry(stop).or_default().push(patient));
        }
        readers.retain(|_, groups| groups.len() > 1);
        for (&(topic, partition, offset), groups) in &readers {
            let groups = self.among(groups, |it| it.stops().filter(|stop| readers.contains_key(stop)).count() == 1);
            if groups.len() > 1 && groups.iter().any(|(_, it)| it.is_proven_stop) {
                self.blame(Fault::SameOffset { topic: topic.clone(), partition, offset }, &groups);
            }
        }
    }
}

/// Whether missing replicas of `__consumer_offsets` probably keep these groups from committing.
fn is_likely_refusal(fault: &ReplicaFault, blocked: &[&Symptoms], moving: impl Fn() -> usize) -> bool {
    if fault.commits_are_safe || fault.brokers().0.is_empty() {
        return false;
    }
    // Commits stop at once when a broker dies, and the controller takes some seconds to fence it.
    let stopped_with_broker = |group: &&&Symptoms| {
        group.onset.zip(fault.down_since).is_none_or(|(onset, lost)| lost.since(onset) <= TOGETHER.1)
    };
    let witnesses = blocked.iter().filter(stopped_with_broker).count();
    // With `--group`, one group that hangs is all groups.
    witnesses > 1 && witnesses > moving() && blocked.iter().any(|group| group.is_proven_stop)
}

/// Whether groups on many different topics stopped within seconds. `stopped` is sorted by onset.
fn is_sudden(stopped: &[Patient<'_>]) -> bool {
    let mut topics = BTreeSet::new();
    let of_own_topic =
        stopped.iter().filter(|(_, group)| group.partitions.first().is_some_and(|it| topics.insert(&it.topic)));
    let onsets: Vec<At> = of_own_topic.filter_map(|(_, group)| group.onset).collect();
    onsets.windows(MANY_TOPICS).any(|run| run[MANY_TOPICS - 1].since(run[0]) <= AT_ONCE)
}

/// Whether all the trouble is in members on one host, while members on other hosts are well. An assignor can give such a
/// member exactly the partitions of one leader, and one hung pod is the simpler cause.
fn is_one_host(groups: &[Patient<'_>]) -> bool {
    let hosts: BTreeSet<&Name> = groups.iter().flat_map(|(_, group)| &group.hosts).collect();
    let well: BTreeSet<&Name> = groups.iter().flat_map(|(_, group)| &group.well_hosts).collect();
    // Behind a NAT address, all members seem to be on one host. One member of each group may still be one pod.
    let is_one_member = |(_, group): &Patient<'_>| group.hosts.len() == 1 && !group.well_hosts.is_empty();
    hosts.len() == 1 && !well.is_empty() && (hosts.is_disjoint(&well) || groups.iter().all(is_one_member))
}

/// The place that the trouble of a wave follows.
fn concentration(wave: &[Patient<'_>], axis: Axis, peers: &impl Peers) -> Option<Place> {
    let mut troubled: BTreeMap<Place, usize> = BTreeMap::new();
    wave.iter().flat_map(|(_, it)| it.places(axis)).for_each(|place| *troubled.entry(place).or_default() += 1);
    let all: usize = troubled.values().sum();
    let (place, there) = troubled.into_iter().max_by_key(|(_, count)| *count)?;
    let involved: Vec<_> = wave.iter().copied().filter(|(_, it)| it.places(axis).contains(&place)).collect();
    let is_trouble =
        involved.iter().any(|(_, it)| it.is_in_trouble && (axis != Axis::Coordinator || it.is_proven_stop));
    if (there as f64) < CONCENTRATED * all as f64 || involved.len() < 2 || !is_trouble {
        return None;
    }
    if axis == Axis::Leader && is_one_host(&involved) {
        return None;
    }
    let own: Vec<Place> = wave.iter().flat_map(|(_, it)| it.well_places(axis)).collect();
    let (own_there, others) = (own.iter().filter(|it| **it == place).count(), peers.places(axis));
    let well_there = own_there + others.get(&place).copied().unwrap_or(0);
    // A broker may fail only some clients. Readers of one partition are one witness against it.
    let (witnesses, spared) = match (axis, &place) {
        (Axis::Leader, Place::Broker(id)) => (distinct(involved.iter().flat_map(|(_, it)| it.led_by(*id))), own_there),
        _ => (if are_unrelated(&involved) { involved.len() } else { 1 }, well_there),
    };
    let (size, total) = (there + well_there, all + own.len() + others.values().sum::<usize>());
    let chance: f64 = (1..witnesses).map(|drawn| (size - drawn) as f64 / (total - drawn) as f64).product();
    (there > spared && chance <= BY_CHANCE).then_some(place)
}

/// Whether the groups have trouble in more than one topic.
fn are_unrelated(groups: &[Patient<'_>]) -> bool {
    let mut topics = groups.iter().flat_map(|(_, it)| &it.partitions).map(|it| &it.topic);
    topics.next().is_some_and(|first| topics.any(|topic| topic != first))
}

fn distinct<'a>(partitions: impl Iterator<Item = &'a Affected>) -> usize {
    partitions.map(|it| (&it.topic, it.partition)).collect::<BTreeSet<_>>().len()
}

impl Symptoms {
    fn led_by(&self, broker: i32) -> impl Iterator<Item = &Affected> {
        self.partitions.iter().filter(move |it| it.leader == Some(broker))
    }

    fn stops(&self) -> impl Iterator<Item = (&Name, i32, i64)> {
        self.partitions.iter().filter_map(|it| Some((&it.topic, it.partition, it.stopped_at?)))
    }

    /// Where its trouble is. A broker stops no group that has no members, and a coordinator stops all of its commits.
    fn places(&self, axis: Axis) -> Vec<Place> {
        match axis {
            Axis::Host => self.hosts.iter().cloned().map(Place::Host).collect(),
            _ if !self.has_members => Vec::new(),
            Axis::Leader => self.partitions.iter().filter_map(|it| it.leader).map(Place::Broker).collect(),
            Axis::Coordinator => self
                .coordinator
                .filter(|_| self.commits == Commits::StandStill)
                .map(Place::Broker)
                .into_iter()
                .collect(),
        }
    }

    fn well_places(&self, axis: Axis) -> Vec<Place> {
        match axis {
            Axis::Host => self.well_hosts.iter().cloned().map(Place::Host).collect(),
            Axis::Leader => self.well_leaders.iter().copied().map(Place::Broker).collect(),
            Axis::Coordinator => {
                self.coordinator.filter(|_| self.commits == Commits::Move).map(Place::Broker).into_iter().collect()
            }
        }
    }
}
