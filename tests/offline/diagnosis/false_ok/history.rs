//! Days in the life of one group, in steps of minutes. The simulator is too fine for that, and has only one topic.

use fastrand::Rng;
use lagtop::internal::frame::Frame;
use lagtop::internal::model::{At, Description, Member, Name};

use super::logs::{Log, frame};

/// All times here are minutes since a midnight.
pub(super) const HOUR: i64 = 60;
pub(super) const DAY: i64 = 24 * HOUR;
const ORDERS: &str = "orders";
const REFUNDS: &str = "refunds";

#[derive(Debug, Clone, Copy)]
pub(super) enum Story {
    /// Refunds are quiet from the first hour until `returns`. In the second hour, their listener closes, or a deployment
    /// drops it.
    QuietSpell { returns: i64, is_deployment: bool },
    /// The consumer never finds the partitions that are added after half an hour.
    AddedPartitions { added: usize, assigns_itself: bool },
    /// All input comes in the first minute of a period, and the consumer can read this share of it.
    Bursts { period: i64, percent: i64 },
    /// An hourly job is down in the first three nights, from `evening` to `morning`. Later it dies.
    NightOutages { evening: i64, morning: i64, death: i64 },
}

pub(super) struct History {
    pub story: Story,
    /// The minutes between two polls.
    pub step: i64,
    pub length: i64,
    pub now: i64,
    /// Records per minute and partition.
    input: i64,
    logs: Vec<Log>,
}

impl History {
    /// The seeds take the stories in turn.
    pub(super) fn new(seed: u64) -> Self {
        let mut rng = Rng::with_seed(seed);
        let is_variant = seed / 4 % 2 == 1;
        let (story, step, length) = match seed % 4 {
            0 => {
                let returns = rng.i64(27..40) * HOUR;
                (Story::QuietSpell { returns, is_deployment: is_variant }, 5, returns + 3 * HOUR)
            }
            1 => (Story::AddedPartitions { added: rng.usize(1..4), assigns_itself: !is_variant }, 1, 2 * HOUR),
            2 => {
                // Nothing shows that a burst will recur if the last one is over an hour ago.
                let period = if is_variant { rng.i64(10..=20) } else { rng.i64(70..90) };
                (Story::Bursts { period, percent: rng.i64(92..=96) }, 1, 8 * HOUR)
            }
            _ => {
                let (evening, morning) = (rng.i64(21..=23) * HOUR, rng.i64(6..=9) * HOUR);
                let death = 3 * DAY + if is_variant { evening } else { rng.i64(12..=16) * HOUR };
                (Story::NightOutages { evening, morning, death }, 5, 4 * DAY + 13 * HOUR)
            }
        };
        let topics: &[&str] = if matches!(story, Story::QuietSpell { .. }) { &[ORDERS, REFUNDS] } else { &[ORDERS] };
        let logs =
            topics.iter().flat_map(|topic| [*topic; 2]).map(|topic| Log { topic, ends: Vec::new(), commit: Some(0) });
        Self { story, step, length, now: 0, input: 100 * rng.i64(1..20), logs: logs.collect() }
    }

    /// The number of each consumer that runs, with its topic.
    fn consumers(&self) -> Vec<(i64, &'static str)> {
        match self.story {
            Story::QuietSpell { .. } if self.now < 2 * HOUR => vec![(1, ORDERS), (2, REFUNDS)],
            Story::QuietSpell { is_deployment: true, .. } => vec![(3, ORDERS)],
            Story::NightOutages { evening, morning, death } => {
                let hour = self.now - self.now % HOUR;
                let runs = self.now - hour < 2 * self.step && hour <= death;
                let is_down = hour > morning && !(morning..=evening).contains(&(hour % DAY));
                if runs && !is_down { vec![(self.now / HOUR, ORDERS)] } else { Vec::new() }
            }
            _ => vec![(1, ORDERS)],
        }
    }

    pub(super) fn advance(&mut self) {
        self.now += self.step;
        if let Story::AddedPartitions { added, .. } = self.story
            && self.now == HOUR / 2
        {
            self.logs.extend((0..added).map(|_| Log { topic: ORDERS, ends: Vec::new(), commit: None }));
        }
        let (now, consumers) = (self.now, self.consumers());
        for log in &mut self.logs {
            let (minutes, capacity) = match self.story {
                Story::QuietSpell { returns, .. } if log.topic == REFUNDS && (HOUR..returns).contains(&now) => (0, 0),
                Story::Bursts { period, percent } => {
                    (period * i64::from(now % period == 5), self.input * percent / 100)
                }
                _ => (self.step, i64::MAX),
            };
            if minutes > 0 {
                log.ends.push((now, log.end() + minutes * self.input));
            }
            if consumers.iter().any(|(_, topic)| *topic == log.topic) {
                log.commit = log.commit.map(|commit| commit + log.unread().min(capacity));
            }
        }
    }

    /// How long the oldest unread record has waited at least, and its number of unread records, for each partition.
    pub(super) fn waits(&self) -> impl Iterator<Item = (i64, i64)> {
        self.logs.iter().map(|log| (log.age_of(log.commit.unwrap_or(0), self.now), log.unread()))
    }

    pub(super) fn age(&self) -> i64 {
        self.waits().map(|(age, _)| age).max().unwrap_or(0)
    }

    pub(super) fn backlog(&self) -> i64 {
        self.logs.iter().map(Log::unread).sum()
    }

    pub(super) fn frame(&self) -> Frame {
        let simple = matches!(self.story, Story::AddedPartitions { assigns_itself: true, .. });
        let members = self.consumers().into_iter().filter(|_| !simple).map(|(number, topic)| Member {
            id: Name::new(format!("consumer-{number}")),
            subscription: Some([Name::new(topic)].into_iter().collect()),
            assignment: Some([(topic.into(), vec![0, 1])].into()),
            ..Member::default()
        });
        let description = Description { simple, members: members.collect(), ..Description::default() };
        frame(At(60_000 * self.now), 60_000 * self.step as u64, &self.logs, description)
    }
}
