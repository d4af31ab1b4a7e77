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

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fleet {
    /// This many classic groups of 5 members read one topic each, and keep up.
    Healthy(usize),
    /// The same groups are an hour behind, read half of their input, and rebalance in turn.
    Storm(usize),
    /// They never had members, and committed an hour ago.
    Dormant(usize),
    /// One KIP-848 group of 500 members reads all topics, and keeps up.
    Large,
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
    /// Reads `1000`, `storm-1000`, `dormant-5000` or `large`.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        match text.split_once('-') {
            Some(("storm", groups)) => groups.parse().ok().map(Self::Storm),
            Some(("dormant", groups)) => groups.parse().ok().map(Self::Dormant),
            _ if text == "large" => Some(Self::Large),
            _ => text.parse().ok().map(Self::Healthy),
        }
    }

    /// The members of each group.
    pub(crate) fn members(self) -> usize {
        match self {
            Self::Healthy(_) | Self::Storm(_) => MEMBERS,
            Self::Dormant(_) => 0,
            Self::Large => LARGE_MEMBERS,
        }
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
        let is_storm = matches!(self, Self::Storm(_));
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
                    assert!(members.commit(group, rounds.load(Relaxed)), "a commit was refused");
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
                    (0..=usize::from(is_storm)).for_each(|_| kafka.produce_each(&topics, PARTITIONS));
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
            Self::Healthy(groups) | Self::Storm(groups) => {
                let form = |number: usize| members.form(&group(number), &topics[number % TOPICS], partitions);
                (first..groups).step_by(COMMITTERS).map(form).collect()
            }
            Self::Large if first == 0 => vec![members.form_kip848(&group(0), LARGE_MEMBERS, topics, partitions)],
            Self::Large | Self::Dormant(_) => Vec::new(),
        }
    }

    fn write_past(self, kafka: &Cluster, topics: &[String]) {
        if !matches!(self, Self::Storm(_) | Self::Dormant(_)) {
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
