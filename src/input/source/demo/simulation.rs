//! The simulated cluster. It is pure and deterministic: the same seed, scenario and time give the same facts, no matter
//! how that time was split into steps.

use std::collections::BTreeMap;

use fastrand::Rng;

use super::cast::{DELETED, GROUPS, Protocol};
use super::cluster::Cluster;
use super::group::{Around, Client, Group};
use super::log::CoordinatorLog;
use super::scenes::{ClientEvent, Happening, PartitionEvent, Scenario, Scheduled};
use super::{TICK, Time};
use crate::input::kafka::records::offsets::OffsetCommitValue;
use crate::input::kafka::records::{Key, OffsetKey, Value};
use crate::model::{Name, Wall};

/// When the simulation starts, in milliseconds: long enough before the history that all groups commit by then.
pub(super) const START: Time = -3_660_000;
/// When the groups were created, and how long their first members need to share out the partitions.
const FOUNDED: Time = START - 3 * 86_400_000;
const SETTLED: Time = 30_000;
/// How long a client needs to restart.
const RESTART: Time = 4000;

pub(super) struct Simulation {
    random: Rng,
    pub(super) cluster: Cluster,
    pub(super) groups: Vec<Group>,
    pub(super) log: CoordinatorLog,
    /// What will happen, in order of time. Things that happen at the same time keep their order.
    script: BTreeMap<(Time, usize), Scheduled>,
    now: Time,
}

impl Simulation {
    /// `zero` is the wall clock at time 0.
    pub(super) fn new(seed: u64, scenario: &Scenario, zero: Wall) -> Self {
        let mut random = Rng::with_seed(seed);
        let cluster = Cluster::new(&mut random);
        let mut log = CoordinatorLog::new(zero);
        for topic in &cluster.topics {
            log.state.names.learn(topic.id, &topic.name);
        }
        log.set_leaders(&cluster);
        let groups = GROUPS.iter().map(|role| Group::new(role, &cluster)).collect();
        let script = scenario.happenings().into_iter().enumerate();
        let script = script.map(|(place, happening)| ((happening.at.max(START), place), happening));
        let mut simulation = Self { random, cluster, groups, log, script: script.collect(), now: START };
        simulation.found();
        simulation
    }

    /// Creates the groups, long ago.
    fn found(&mut self) {
        let Self { random, cluster, groups, log, .. } = self;
        for now in (FOUNDED..FOUNDED + SETTLED).step_by(TICK as usize) {
            for group in groups.iter_mut() {
                let mut around = Around { now, cluster, log, random };
                if now == FOUNDED {
                    (0..group.role.members).for_each(|slot| group.start(slot, group.role.protocol, &mut around));
                }
                group.advance(&mut around);
            }
            log.follow(now, cluster);
        }
        let (group, topic, offsets) = DELETED;
        for (partition, offset) in (0..).zip(offsets) {
            let key = OffsetKey { group: Name::new(group), topic: Name::new(topic), partition };
            let value = OffsetCommitValue {
                offset,
                leader_epoch: Some(0),
                metadata: Name::default(),
                commit_timestamp: log.wall(FOUNDED).0,
                expire_timestamp: None,
                topic_id: None,
            };
            log.write(FOUNDED, (Key::OffsetCommit(key), Some(Value::OffsetCommit(value))));
        }
        log.follow(FOUNDED + SETTLED, cluster);
    }

    /// Lets the simulation run until this time.
    pub(super) fn advance(&mut self, until: Time) {
        while self.now + TICK <= until {
            self.now += TICK;
            while let Some(next) = self.script.first_entry().filter(|next| next.key().0 <= self.now) {
                let (_, place) = *next.key();
                let Scheduled { at, what, every } = next.remove();
                self.happen(what);
                if every > 0 {
                    self.script.insert((at + every, place), Scheduled { at: at + every, what, every });
                }
            }
            let Self { random, cluster, groups, log, now, .. } = self;
            // Consumers go first: what is being written right now is always in flight.
            for group in groups {
                group.advance(&mut Around { now: *now, cluster, log, random });
            }
            for topic in &mut cluster.topics {
                topic.advance(random);
            }
            log.follow(*now, cluster);
        }
    }

    fn happen(&mut self, what: &Happening) {
        let Self { random, cluster, groups, log, now, .. } = self;
        match *what {
            Happening::Client(name, slot, event) => {
                let mut around = Around { now: *now, cluster, log, random };
                if let Some(group) = named(groups, name) {
                    follow(group, slot, event, &mut around);
                }
            }
            Happening::Partition(name, number, event) => {
                let topic = cluster.topics.iter_mut().find(|topic| topic.role.name == name);
                let logs = topic.into_iter().flat_map(|topic| topic.logs.iter_mut().enumerate());
                let logs = logs.filter(|(place, _)| number.is_none_or(|number| number == *place));
                logs.for_each(|(_, log)| match event {
                    PartitionEvent::Receives(rate) => log.rate = rate,
                    PartitionEvent::IsLedBy(broker) => log.leader = Some(broker),
                    PartitionEvent::BeginsTransaction => log.open = Some(log.end),
                    PartitionEvent::EndsTransaction => log.open = None,
                });
            }
            Happening::AddPartitions(topic, count) => cluster.add_partitions(topic, count),
            Happening::ServesFetches(id, serves) => cluster.hung = (!serves).then_some(id),
            Happening::StopBroker(id) => {
                cluster.stop(id);
                log.set_leaders(cluster);
            }
            Happening::StartBroker(id, rack) => {
                cluster.start(id, rack);
                log.set_leaders(cluster);
            }
        }
    }
}

fn named<'a>(groups: &'a mut [Group], name: &str) -> Option<&'a mut Group> {
    groups.iter_mut().find(|group| group.role.name == name)
}

/// Something happens to a client.
fn follow(group: &mut Group, slot: u32, event: ClientEvent, around: &mut Around<'_>) {
    match event {
        ClientEvent::Starts => group.start(slot, group.protocol, around),
        ClientEvent::Crashes => group.set(slot, Client::Dead(around.now + group.role.session * 1000)),
        ClientEvent::IsSlow(seconds) => group.set(slot, Client::Busy(around.now + seconds * 1000)),
        ClientEvent::Upgrades => {
            group.stop(slot, around);
            group.coming.push((around.now + RESTART, slot, Protocol::Consumer));
        }
    }
}
