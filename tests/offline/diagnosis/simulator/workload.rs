//! Whole workloads from a seed: traffic, keys, costs, members, how they commit, deployments, and up to two faults.

use std::f64::consts::TAU;

use fastrand::Rng;
use serde::{Deserialize, Serialize};

use super::{CommitStyle, Simulation, range};

/// How long a workload runs, in seconds.
pub(crate) const LENGTH: i64 = 3600;

/// Arrivals are random in all of them.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) enum Traffic {
    Even,
    /// On top, the input of `seconds` arrives at once, about once in `every` seconds.
    Bursts {
        seconds: f64,
        every: i64,
    },
    /// The input swings by the share `height`.
    Waves {
        height: f64,
        period: i64,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Fault {
    StuckRecord,
    HangingMember,
    AllMembersDie,
    /// The owner of one partition dies at a record, again and again.
    CrashLoop,
    Unassigned,
    Overload,
    SlowMember,
    HotPartition,
    ExpensivePartition,
    /// Something behind all members is too slow.
    SharedLimit,
    SlowDeployment,
}

impl Fault {
    pub(crate) const ALL: [Self; 11] = [
        Self::StuckRecord,
        Self::HangingMember,
        Self::AllMembersDie,
        Self::CrashLoop,
        Self::Unassigned,
        Self::Overload,
        Self::SlowMember,
        Self::HotPartition,
        Self::ExpensivePartition,
        Self::SharedLimit,
        Self::SlowDeployment,
    ];
}

/// A fault from one second to another.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Episode {
    pub fault: Fault,
    pub from: i64,
    pub until: i64,
    /// It hits this partition, or the member that has it.
    pub partition: usize,
    /// Where it is about capacity, the load over the capacity that it leads to.
    pub overload: f64,
    /// The id of the member that it has hit.
    pub member: u32,
}

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
enum Change {
    Join,
    /// The oldest member, or the newest.
    LeaveOldest,
    LeaveNewest,
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Workload {
    pub simulation: Simulation,
    pub traffic: Traffic,
    pub faults: Vec<Episode>,
    /// The usual input and the mean capacity of a member.
    pub input: f64,
    pub capacity: f64,
    /// By which share members differ from that.
    spread: f64,
    /// What is planned, the latest first.
    changes: Vec<(i64, Change)>,
    next_burst: i64,
}

fn between(rng: &mut Rng, low: f64, high: f64) -> f64 {
    low + (high - low) * rng.f64()
}

impl Workload {
    /// Half of the seeds have no fault, a third has one, and a sixth has two.
    pub(crate) fn new(seed: u64) -> Self {
        let mut workload = Self::healthy(seed);
        let (rng, partitions) = (&mut workload.simulation.rng, workload.simulation.logs.len());
        for _ in 0..[0, 0, 0, 1, 1, 2][rng.usize(..6)] {
            let (fault, from) = (Fault::ALL[rng.usize(..Fault::ALL.len())], rng.i64(300..2700));
            let until = if rng.bool() { from + rng.i64(300..1200) } else { LENGTH + 1 };
            let (partition, overload) = (rng.usize(..partitions), between(rng, 1.1, 2.5));
            if workload.faults.iter().all(|other| other.fault != fault) {
                workload.faults.push(Episode { fault, from, until, partition, overload, member: 0 });
            }
        }
        workload
    }

    /// One fault that begins in the first half of the hour, and stays.
    pub(crate) fn with_one_fault(seed: u64) -> Self {
        let mut workload = Self::healthy(seed);
        let (rng, partitions) = (&mut workload.simulation.rng, workload.simulation.logs.len());
        let (fault, from) = (Fault::ALL[rng.usize(..Fault::ALL.len())], rng.i64(300..LENGTH / 2));
        let (partition, overload) = (rng.usize(..partitions), between(rng, 1.1, 2.5));
        workload.faults.push(Episode { fault, from, until: i64::MAX, partition, overload, member: 0 });
        workload
    }

    /// A group that keeps up. Its busiest member is 30 to 75 % busy on average. A wave takes it up to 115 %, and a burst
    /// takes it up to 150 s.
    pub(crate) fn healthy(seed: u64) -> Self {
        let mut rng = Rng::with_seed(seed);
        let members = rng.usize(1..=6);
        let partitions = members * rng.usize(1..=4) + rng.usize(..2);
        let input = [3.0, 10.0, 40.0, 300.0][rng.usize(..4)];
        let skew = if rng.bool() { 0.0 } else { between(&mut rng, 0.3, 1.2) };
        let mut weights: Vec<f64> = (1..=partitions).map(|rank| (rank as f64).powf(-skew)).collect();
        rng.shuffle(&mut weights);
        let mean = weights.iter().sum::<f64>() / partitions as f64;

        let (mut changes, mut most) = (Vec::new(), members);
        if rng.usize(..3) == 0 {
            plan_deployment(&mut changes, rng.i64(300..3000), members, &mut rng);
        }
        if rng.usize(..5) == 0 {
            let (more, up) = (rng.usize(1..=members), rng.i64(300..2400));
            let down = up + rng.i64(180..900);
            changes.extend(
                (0..more as i64).flat_map(|n| [(up + 5 * n, Change::Join), (down + 10 * n, Change::LeaveNewest)]),
            );
            most += more;
        }
        changes.sort_by_key(|(second, _)| -second);

        let load = |count, member| range(partitions, count, member).map(|it| weights[it] / mean).sum::<f64>();
        let busiest =
            (members..=most).flat_map(|count| (0..count).map(move |member| load(count, member))).fold(0.0, f64::max);
        let (busy, spread) = (between(&mut rng, 0.3, 0.75), [0.0, 0.1, 0.3][rng.usize(..3)]);
        let slow_records = [0.0, 0.0, 0.1][rng.usize(..3)];
        let capacity =
            busiest * input * members as f64 / partitions as f64 / busy / (1.0 - spread) / (1.0 - slow_records);
        let traffic = match rng.usize(..3) {
            0 => Traffic::Even,
            1 => {
                let drain = between(&mut rng, 10.0, 150.0);
                Traffic::Bursts { seconds: drain * (1.0 - busy) / busy, every: rng.i64(3 * drain as i64..1200) }
            }
            _ => Traffic::Waves {
                height: between(&mut rng, 0.3, 0.9).min(1.15 / busy - 1.0),
                period: rng.i64(240..1800),
            },
        };
        let capacities = (0..members).map(|_| capacity * between(&mut rng, 1.0 - spread, 1.0 + spread)).collect();
        let mut simulation = Simulation::of(rng, capacities, partitions, input);
        simulation.logs.iter_mut().zip(&weights).for_each(|(log, weight)| log.weight = weight / mean);
        (simulation.slow_records, simulation.poll_seconds) = (slow_records, 2);
        let rng = &mut simulation.rng;
        match rng.usize(..10) {
            0..3 => simulation.style = CommitStyle::Poll,
            3 => simulation.style = CommitStyle::All(rng.i64(30..=300)),
            4 => {
                let seconds = rng.i64(60..=300);
                let records = input * members as f64 / partitions as f64 * seconds as f64 * between(rng, 0.5, 3.0);
                simulation.style = CommitStyle::Sink { records: records as i64, seconds };
            }
            5 => simulation.delay_seconds = rng.i64(30..=300),
            _ => {}
        }
        let next_burst = simulation.rng.i64(60..600);
        Self { simulation, traffic, faults: Vec::new(), input, capacity, spread, changes, next_burst }
    }

    pub(crate) fn describe(&self) -> String {
        let Simulation { logs, consumers, style, delay_seconds, slow_records, fetch_records, reads_log, .. } =
            &self.simulation;
        let faults: Vec<_> = self.faults.iter().map(|it| (it.fault, it.from, it.until, it.partition)).collect();
        format!(
            "{} partitions, {} members, {}/s each, {:.1?}, {style:?}, delay {delay_seconds}, slow {slow_records}, fetch \
             {fetch_records}, log {reads_log}, {faults:?}",
            logs.len(),
            consumers.len(),
            self.input,
            self.traffic
        )
    }

    /// Lets time pass.
    pub(crate) fn run(&mut self, seconds: i64) {
        for _ in 0..seconds {
            let now = self.simulation.seconds();
            while let Some((_, change)) = self.changes.pop_if(|(second, _)| *second <= now) {
                match change {
                    Change::Join => self.add_member(),
                    _ if self.simulation.consumers.is_empty() => {}
                    Change::LeaveOldest => self.simulation.leave(0),
                    Change::LeaveNewest => self.simulation.leave(self.simulation.consumers.len() - 1),
                }
            }
            (0..self.faults.len()).for_each(|index| self.apply(index, now));
            self.simulation.input = self.input;
            match self.traffic {
                Traffic::Waves { height, period } => {
                    self.simulation.input *= 1.0 + height * (TAU * now as f64 / period as f64).sin();
                }
                Traffic::Bursts { seconds, every } if now >= self.next_burst => {
                    self.simulation.write(seconds);
                    self.next_burst = now + self.simulation.rng.i64(every / 2..every * 3 / 2);
                }
                _ => {}
            }
            self.simulation.run(1);
        }
    }

    pub(crate) fn add_member(&mut self) {
        let capacity = self.capacity * between(&mut self.simulation.rng, 1.0 - self.spread, 1.0 + self.spread);
        self.simulation.join(capacity);
    }

    /// The member that has a partition.
    pub(crate) fn owner(&self, partition: usize) -> Option<usize> {
        self.simulation.consumers.iter().position(|consumer| consumer.partitions.contains(&partition))
    }

    /// The mean work per second that a partition needs.
    pub(crate) fn load(&self, partition: usize) -> f64 {
        let (simulation, log) = (&self.simulation, &self.simulation.logs[partition]);
        let bursts = if let Traffic::Bursts { seconds, every } = self.traffic { seconds / every as f64 } else { 0.0 };
        let work = self.input * simulation.shares as f64 / simulation.logs.len() as f64 * log.weight * log.cost;
        work * (1.0 + bursts) / (1.0 - simulation.slow_records)
    }

    /// A member's load over its capacity.
    pub(crate) fn utilisation(&self, member: usize) -> f64 {
        let consumer = &self.simulation.consumers[member];
        consumer.partitions.iter().map(|partition| self.load(*partition)).sum::<f64>() / consumer.capacity
    }

    /// Begins, continues or ends a fault.
    fn apply(&mut self, index: usize, now: i64) {
        let Episode { fault, from, until, partition, overload, member } = self.faults[index];
        let begins = now == from;
        if fault == Fault::CrashLoop && (from..until).contains(&now) {
            self.simulation.logs[partition].stuck = true;
            // Its supervisor starts it again, and it dies within 3 s of having the partition.
            if let Some(owner) = self.owner(partition).filter(|_| (now - from) % 30 == 0) {
                self.simulation.leave(owner);
                self.changes.push((now + 25, Change::Join));
                self.changes.sort_by_key(|(second, _)| -second);
            }
        }
        if !begins && now != until {
            return;
        }
        let (members, owner) = (0..self.simulation.consumers.len(), self.owner(partition));
        let busiest = members.map(|member| self.utilisation(member)).fold(f64::EPSILON, f64::max);
        let factor = match fault {
            _ if !begins => 1.0 / overload,
            Fault::Overload | Fault::SlowDeployment => overload / busiest.max(0.1),
            Fault::SlowMember => owner.map_or(1.0, |owner| overload / self.utilisation(owner)),
            Fault::HotPartition | Fault::ExpensivePartition => {
                overload * self.capacity * (1.0 + self.spread) / self.load(partition)
            }
            _ => 1.0,
        };
        let total: f64 = (0..self.simulation.logs.len()).map(|partition| self.load(partition)).sum();
        let simulation = &mut self.simulation;
        let member = if begins { owner.map_or(0, |owner| simulation.consumers[owner].id) } else { member };
        (self.faults[index].member, self.faults[index].overload) = (member, factor);
        let hit = simulation.consumers.iter_mut().find(|consumer| consumer.id == member);
        match fault {
            Fault::StuckRecord | Fault::CrashLoop => simulation.logs[partition].stuck = begins,
            Fault::HangingMember => hit.into_iter().for_each(|consumer| consumer.hangs = begins),
            Fault::SlowMember => hit.into_iter().for_each(|consumer| consumer.capacity /= factor),
            Fault::AllMembersDie => (simulation.running, simulation.restarts) = (!begins, simulation.restarts + 1),
            Fault::Unassigned => {
                simulation.logs[partition].unowned = begins;
                simulation.rebalance();
            }
            Fault::Overload => self.input *= factor,
            Fault::HotPartition => simulation.logs[partition].weight *= factor,
            Fault::ExpensivePartition => simulation.logs[partition].cost *= factor,
            Fault::SharedLimit => simulation.shared_limit = if begins { total / overload } else { f64::MAX },
            Fault::SlowDeployment => {
                self.capacity /= factor;
                plan_deployment(&mut self.changes, now, simulation.consumers.len(), &mut simulation.rng);
                self.changes.sort_by_key(|(second, _)| -second);
            }
        }
    }
}

/// Replaces every member: one or two at a time, and the old or the new one first.
fn plan_deployment(changes: &mut Vec<(i64, Change)>, from: i64, members: usize, rng: &mut Rng) {
    let (gap, in_pod) = (rng.i64(4..20), if members.is_multiple_of(2) { rng.usize(1..=2) } else { 1 });
    let order = if rng.bool() { [Change::Join, Change::LeaveOldest] } else { [Change::LeaveOldest, Change::Join] };
    for member in 0..members {
        let start = from + (member / in_pod) as i64 * 3 * gap;
        changes.extend([(start, order[0]), (start + gap, order[1])]);
    }
}
