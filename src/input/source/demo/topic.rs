//! A simulated topic. Producers write to its logs, and retention moves their starts.

use fastrand::Rng;
use uuid::Uuid;

use super::TICK;
use super::cast::{RACKS, TopicRole};
use super::ids;
use crate::model::Name;

pub(super) struct Topic {
    pub role: &'static TopicRole,
    pub name: Name,
    pub id: Uuid,
    pub logs: Vec<Log>,
}

/// The log of a partition. Its end never falls.
pub(super) struct Log {
    /// Broker ids in the order of the assignment.
    pub replicas: Vec<i32>,
    pub in_sync: Vec<i32>,
    pub leader: Option<i32>,
    pub start: i64,
    pub end: i64,
    /// Records per second that producers write.
    pub rate: u64,
    /// The first offset of an open transaction. Consumers with `read_committed` stop there.
    pub open: Option<i64>,
    /// How much of the next record is written, in units of 1/[`WHOLE`].
    part: u64,
}

/// How many segments of a log retention keeps.
pub(super) const SEGMENTS: i64 = 40;

/// One record in the unit of [`Log::part`]: records per second × milliseconds × percent.
const WHOLE: u64 = 1000 * 100;

impl Topic {
    /// `place` is the topic's place in the cast, which decides where its replicas are.
    pub(super) fn new(role: &'static TopicRole, place: usize, random: &mut Rng) -> Self {
        let mut topic = Self { role, name: Name::new(role.name), id: ids::uuid(random), logs: Vec::new() };
        for _ in 0..role.partitions {
            topic.grow(place);
        }
        for log in &mut topic.logs {
            log.start = random.i64(100_000..4_100_000);
            log.end = log.start + role.kept;
        }
        topic
    }

    /// Adds an empty partition.
    pub(super) fn grow(&mut self, place: usize) {
        let replica = |next: usize| ((place + self.logs.len() + next) % RACKS.len()) as i32 + 1;
        let replicas: Vec<i32> = (0..RACKS.len()).map(replica).collect();
        self.logs.push(Log {
            leader: replicas.first().copied(),
            in_sync: replicas.clone(),
            replicas,
            start: 0,
            end: 0,
            rate: self.role.rate,
            open: None,
            part: 0,
        });
    }

    /// Producers write for one tick.
    pub(super) fn advance(&mut self, random: &mut Rng) {
        for log in self.logs.iter_mut().filter(|log| log.leader.is_some()) {
            // Producers are not steady: they write between 80 % and 120 % of the rate.
            let percent = random.u64(80..=120);
            log.part += log.rate * TICK as u64 * percent;
            log.end += (log.part / WHOLE) as i64;
            log.part %= WHOLE;
            // Retention deletes whole segments at once.
            if log.end - log.start > self.role.kept + self.role.kept / SEGMENTS {
                log.start = log.end - self.role.kept;
            }
        }
    }
}

impl Log {
    /// The offset up to which a consumer can read.
    pub(super) fn readable(&self, committed_only: bool) -> i64 {
        self.open.filter(|_| committed_only).unwrap_or(self.end)
    }
}
