//! Groups with faked members, in one of several shapes. They read 100 topics of 20 partitions, and commit once an
//! interval.

use std::sync::Barrier;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering::Relaxed};
use std::thread;
use std::time::{Duration, Instant, SystemTime};

use super::INTERVAL;
use super::support::Cluster;
use super::support::fake_members::{FakeGroup, FakeMembers};

const MEMBERS: usize = 5;
const LARGE_MEMBERS: usize = 500;
const TOPICS: usize = 100;
const PARTITIONS: usize = 20;
/// A broker answers one request of a connection at a time.
const COMMITTERS: usize = 16;
const REBALANCES_PER_SECOND: usize = 40;
/// The records in each partition of a shape with a backlog at the start: one a minute.
const BACKLOG: i64 = 60;
/// The records that each partition gets in an interval, by Zipf's law, and those that a member can read.
const ZIPF_INPUT: [i64; PARTITIONS] = [12, 7, 6, 5, 4, 3, 3, 3, 3, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 1];
const ZIPF_CAPACITY: i64 = 15;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fleet {
    /// This many classic groups of 5 members read one topic each, and keep up.
    Healthy(usize),
    /// The same groups are an hour behind, read half of their input, and rebalance in turn.
    Storm(usize),
    /// A storm with uneven partitions, which a better assignment would just drain.
    Zipf(usize),
    /// They never had members, and committed an hour ago.
    Dormant(usize),
    /// One KIP-848 group of 500 members reads all topics, and keeps up.
    Large,
    /// That group is an hour behind, and reads half of its input.
    Overloaded,
}

/// Sets a flag when dropped, so that a panic also stops the threads.
struct StopOnDrop<'a>(&'a AtomicBool);

impl Drop for StopOnDrop<'_> {
    fn drop(&mut self) {
        self.0.store(true, Relaxed);
    }
}

fn group(number: usize) -> String {
    format!("group-{number:04}")
}

impl Fleet {
    /// Reads `1000`, `storm-1000`, `zipf-1000`, `dormant-5000`, `large` or `overloaded`.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        match text.split_once('-') {
            Some(("storm", groups)) => groups.parse().ok().map(Self::Storm),
            Some(("zipf", groups)) => groups.parse().ok().map(Self::Zipf),
            Some(("dormant", groups)) => groups.parse().ok().map(Self::Dormant),
            _ if text == "large" => Some(Self::Large),
            _ if text == "overloaded" => Some(Self::Overloaded),
            _ => text.parse().ok().map(Self::Healthy),
        }
    }

    /// The members of each group.
    pub(crate) fn members(self) -> usize {
        match self {
            Self::Healthy(_) | Self::Storm(_) | Self::Zipf(_) => MEMBERS,
            Self::Dormant(_) => 0,
            Self::Large | Self::Overloaded => LARGE_MEMBERS,
        }
    }

    /// The records that a partition gets in an interval. No partition gets more than the one before it.
    fn input(self, partition: usize) -> i64 {
        match self {
            Self::Zipf(_) => ZIPF_INPUT[partition],
            Self::Storm(_) | Self::Overloaded => 2,
            Self::Healthy(_) | Self::Dormant(_) | Self::Large => 1,
        }
    }

    /// Where a partition is committed after so many intervals.
    fn offset(self, partition: usize, rounds: i64) -> i64 {
        if !matches!(self, Self::Zipf(_)) {
            return rounds;
        }
        let share = PARTITIONS / MEMBERS;
        let of_owner: i64 = ZIPF_INPUT[partition / share * share..][..share].iter().sum();
        let written = rounds * self.input(partition);
        (written * ZIPF_CAPACITY / of_owner).min(BACKLOG + written)
    }

    /// Runs `measure` beside the groups, and a producer that writes to every partition.
    pub(crate) fn run(self, kafka: &Cluster, measure: impl FnOnce()) {
        let topics: Vec<String> = (0..TOPICS).map(|number| format!("bench-{number:03}")).collect();
        for topic in &topics {
            kafka.create_topic(topic, PARTITIONS);
        }
        self.write_past(kafka, &topics);
        let (stop, rounds, formed) = (AtomicBool::new(false), AtomicI64::new(0), Barrier::new(COMMITTERS + 1));
        let repeat = |work: &mut dyn FnMut()| {
            while !stop.load(Relaxed) {
                let began = Instant::now();
                work();
                thread::sleep(INTERVAL.saturating_sub(began.elapsed()));
            }
        };
        let is_storm = matches!(self, Self::Storm(_) | Self::Zipf(_));
        let commit = &|first: usize| {
            let mut members = FakeMembers::connect(&kafka.bootstrap(), MEMBERS);
            let mut groups = self.form(&mut members, first, &topics);
            for group in &mut groups {
                members.commit(group, 0);
            }
            formed.wait();
            thread::sleep(INTERVAL * first as u32 / COMMITTERS as u32);
            let mut turns = (0..groups.len()).cycle();
            let in_all = REBALANCES_PER_SECOND * INTERVAL.as_secs() as usize * usize::from(is_storm);
            let rebalances = (first..in_all).step_by(COMMITTERS).len();
            repeat(&mut || {
                let began = Instant::now();
                for group in &mut groups {
                    let offset = |partition| self.offset(partition as usize, rounds.load(Relaxed));
                    assert!(members.commit_each(group, offset), "a commit was refused");
                }
                for (step, turn) in (0..rebalances).zip(&mut turns) {
                    thread::sleep((INTERVAL * step as u32 / rebalances as u32).saturating_sub(began.elapsed()));
                    members.rebalance(&mut groups[turn]);
                }
            });
        };
        thread::scope(|scope| {
            let _stop = StopOnDrop(&stop);
            for first in 0..COMMITTERS {
                scope.spawn(move || commit(first));
            }
            scope.spawn(|| {
                repeat(&mut || {
                    for record in 0..self.input(0) {
                        kafka.produce_each(&topics, (0..PARTITIONS).filter(|it| self.input(*it) > record).count());
                    }
                    rounds.fetch_add(1, Relaxed);
                });
            });
            formed.wait();
            measure();
        });
    }

    /// The groups of one committer.
    fn form(self, members: &mut FakeMembers, first: usize, topics: &[String]) -> Vec<FakeGroup> {
        let partitions = PARTITIONS as i32;
        match self {
            Self::Healthy(groups) | Self::Storm(groups) | Self::Zipf(groups) => {
                let form = |number: usize| members.form(&group(number), &topics[number % TOPICS], partitions);
                (first..groups).step_by(COMMITTERS).map(form).collect()
            }
            Self::Large | Self::Overloaded if first == 0 => {
                vec![members.form_kip848(&group(0), LARGE_MEMBERS, topics, partitions)]
            }
            Self::Large | Self::Overloaded | Self::Dormant(_) => Vec::new(),
        }
    }

    fn write_past(self, kafka: &Cluster, topics: &[String]) {
        if matches!(self, Self::Healthy(_) | Self::Large) {
            return;
        }
        let ago = |minutes: i64| {
            let time = SystemTime::now() - Duration::from_secs(60 * minutes.unsigned_abs());
            time.duration_since(SystemTime::UNIX_EPOCH).expect("after 1970").as_millis() as i64
        };
        let times: Vec<i64> = (0..BACKLOG).rev().map(ago).collect();
        for topic in topics {
            (0..PARTITIONS as i32).for_each(|partition| _ = kafka.produce_at(topic, partition, &times));
        }
        if let Self::Dormant(groups) = self {
            for number in 0..groups {
                let topic = topics[number % TOPICS].as_str();
                let commits: Vec<_> = (0..PARTITIONS as i32).map(|it| (topic, it, 0, ago(BACKLOG))).collect();
                kafka.commit_at(&group(number), kafka.partition_of(&group(number)), &commits);
            }
            // The coordinator learns of them when it loads its log.
            for id in kafka.ids() {
                kafka.stop_broker(id);
            }
            kafka.start_brokers();
        }
    }
}
